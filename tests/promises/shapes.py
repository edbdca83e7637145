# SPDX-License-Identifier: Apache-2.0
"""shapes.py: splits the difference between two answers into hunks, and gives alike hunks the same shape."""
import difflib
import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

COLOR = re.compile(r'\x1b\[[\d;]*m')
# Numbers, paths, IDs and most names have a digit, a slash or an inner dot.
NAME = re.compile(r'[\w.+/…-]*(?:[\d/…]|\w\.\w)[\w.+/…-]*')
WORD = re.compile(r'[A-Za-z_]+(?:-[A-Za-z_]+)*')
# Aligning lines takes quadratic time.
MOST_ALIGNED = 2000


class Hunk(NamedTuple):
    context: list[str]
    old: list[str]
    new: list[str]


def vocabulary(*builds: Path) -> frozenset[str]:
    """Returns the words in the programs. Any other word in an answer is a name from the input."""
    texts = {text for build in builds for path in build.glob('kmeta*') if path.is_file()
             for text in re.findall(rb'[ -~]{3,}', path.read_bytes())}
    return frozenset(WORD.findall(re.sub(rb'%[-.*\d]*[lzh]*[a-z]', b' ', b' '.join(texts)).decode()))


def hunks(old: str, new: str) -> Iterator[Hunk]:
    before, after = old.split('\n'), new.split('\n')
    first = next((number for number, pair in enumerate(zip(before, after)) if pair[0] != pair[1]), min(len(before), len(after)))
    before, after = (lines[max(first - 1, 0):][:MOST_ALIGNED] for lines in (before, after))
    for kind, start, end, new_start, new_end in difflib.SequenceMatcher(None, before, after).get_opcodes():
        if kind != 'equal':
            yield Hunk(before[max(start - 1, 0):start], before[start:end], after[new_start:new_end])


def changed_words(old: str, new: str, known: frozenset[str]) -> frozenset[str]:
    """Returns the words of the programs that became more or less frequent, each with its sign."""
    before, after = (Counter(word for word in WORD.findall(NAME.sub(' ', COLOR.sub('', text))) if word in known)
                     for text in (old, new))
    return frozenset((*(f'-{word}' for word in before - after), *(f'+{word}' for word in after - before)))


def wordless_change(old: str, new: str) -> str:
    """Names a change that leaves the words of the programs as they were."""
    before, after = COLOR.sub('', old), COLOR.sub('', new)
    if before == after and old != new:
        return 'colors'
    if Counter(''.join(before.split())) == Counter(''.join(after.split())):
        return 'layout'
    if re.sub(r'\d+', '0', before).split() == re.sub(r'\d+', '0', after).split():
        return 'numbers'
    return 'names or punctuation'
