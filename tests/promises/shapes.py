# SPDX-License-Identifier: Apache-2.0
"""shapes.py: splits the difference between two answers into hunks, and finds the phrases that changed in them.

A phrase is up to four words in a row that a program contains. Anything else in an answer comes from the input.
"""
import difflib
import functools
import itertools
import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

COLOR = re.compile(r'\x1b\[[\d;]*m')
# Numbers, paths, IDs, variables and most names have a digit, one of these signs or an inner dot. A command's name
# begins each of its messages.
NAME = re.compile(r'(?<![\w.+/…-])[\w.+/…-]*(?:[\d/…_$]|\w\.\w)[\w.+/…-]*|kmeta[- ]\w+(?=: )')
WORDS = re.compile(r'[A-Za-z]+(?:[- ][A-Za-z]+)*')
# With shorter phrases, a reworded message could consist of phrases that changed in others too.
LONGEST_PHRASE = 4
LONGEST_LINE = 170
# Up to the end of a clause or of a member of JSON, else of the last word that fits, else as much as fits.
PIECE = re.compile('|'.join(f'.{{1,{LONGEST_LINE}}}{end}' for end in (r'?(?:[.;] |,(?=["{])|$)', ' ', '')))
# Aligning lines takes quadratic time.
MOST_ALIGNED = 2000


class Hunk(NamedTuple):
    old: list[str]
    new: list[str]


def phrases_in(text: str) -> Iterator[str]:
    for words in map(str.split, WORDS.findall(NAME.sub('0', COLOR.sub('', text)))):
        for start in range(len(words)):
            yield from itertools.accumulate(words[start:start + LONGEST_PHRASE], '{} {}'.format)


@functools.cache
def vocabulary(build: Path) -> frozenset[str]:
    texts = {text for path in build.glob('kmeta*') if path.is_file() for text in re.findall(rb'[ -~]{3,}', path.read_bytes())}
    return frozenset(phrases_in(re.sub(rb'%[-.*\d]*[lzh]*[a-z]', b'%', b'\n'.join(texts)).decode()))


def lines_of(text: str) -> list[str]:
    """Splits long lines, so that a hunk has only the pieces that changed."""
    return [piece for line in text.split('\n')
            for piece in (PIECE.findall(line) if len(COLOR.sub('', line)) > LONGEST_LINE else [line])]


def count_same(before: list[str], after: list[str]) -> int:
    """How many lines are equal at the start."""
    return next((number for number, pair in enumerate(zip(before, after)) if pair[0] != pair[1]), min(len(before), len(after)))


def hunks(old: str, new: str) -> Iterator[Hunk]:
    before, after = lines_of(old), lines_of(new)
    # A line may have come to end just where it is split.
    if before == after:
        before, after = old.split('\n'), new.split('\n')
    first = count_same(before, after)
    last = first + MOST_ALIGNED
    aligned = Hunk(before[first:last], after[first:last])
    for kind, start, end, new_start, new_end in difflib.SequenceMatcher(None, *aligned).get_opcodes():
        if kind != 'equal':
            yield Hunk(aligned.old[start:end], aligned.new[new_start:new_end])
    if before[last:] != after[last:]:
        yield Hunk(before[last:], after[last:])


def squeezed(text: str) -> str:
    return ''.join(COLOR.sub('', text).split())


def signed_lines(hunk: Hunk) -> list[str]:
    return [f'{sign} {line}' for sign, lines in zip('-+', hunk) for line in lines]


def signed_phrases(line: str) -> set[str]:
    """Takes one of signed_lines()."""
    return {line[0] + phrase for phrase in phrases_in(line[2:])}


def changed_phrases(old: str, new: str, old_known: frozenset[str], new_known: frozenset[str]) -> set[str]:
    """Returns the phrases that became less or more frequent, each with its sign."""
    before, after = ((Counter(phrases_in(text)), squeezed(text)) for text in (old, new))
    return {sign + phrase
            for sign, known, (own, text), (others, other) in (('-', old_known, before, after), ('+', new_known, after, before))
            for phrase in known.intersection(own - others)
            # A line that ends elsewhere splits other phrases and words.
            if text.count(squeezed(phrase)) > other.count(squeezed(phrase))}


def phrases_among(changed: set[str], hunk: Hunk) -> tuple[str, ...]:
    """Returns the longest first. A hunk that is only wrapped anew has none, whatever it shares with a changed message."""
    if not changed or wordless_change(hunk) in ('colors', 'layout'):
        return ()
    found = changed.intersection(itertools.chain(*map(signed_phrases, signed_lines(hunk))))
    return tuple(sorted(found, key=lambda phrase: (-len(phrase), phrase)))


def without(phrases: tuple[str, ...], hunk: Hunk) -> Hunk:
    """Leaves out the lines with these phrases."""
    return Hunk(*([line for line in lines if signed_phrases(f'{sign} {line}').isdisjoint(phrases)]
                  for sign, lines in zip('-+', hunk)))


def opening(hunk: Hunk, known: frozenset[str]) -> tuple[str, ...]:
    """Returns the first two words of a hunk that are no names. In a table, they are usually its heading."""
    words = (each for line in hunk.old + hunk.new for each in phrases_in(line) if ' ' not in each and each in known)
    return tuple(itertools.islice(words, 2))


def wordless_change(hunk: Hunk) -> str:
    """Names a change that leaves the words of the programs as they were."""
    old, new = map('\n'.join, hunk)
    before, after = COLOR.sub('', old), COLOR.sub('', new)
    if before == after and old != new:
        return 'colors'
    if squeezed(old) == squeezed(new):
        return 'layout'
    if re.sub(r'\d+', '0', before).split() == re.sub(r'\d+', '0', after).split():
        return 'numbers'
    return 'names or punctuation'
