#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs two builds, and shows every kind of difference that a person would notice.

NEW and OLD are directories with commands; make changes BASE=COMMIT builds both. The status, standard output and
standard error are compared byte for byte, in a pipe and on terminals. Only scratch paths, random IDs and the time of
the run are masked. Files that a command writes are not compared. Generated inputs stay in NEW/changes.

SWEEP_PERCENT (10) is the share of the inputs that each question gets, and SEED (1) chooses them.
Differences are there to be read, and are no failure. The status is 1 if a build does not repeat its own answer, or if
nothing was asked.
"""
import argparse
import dataclasses
import fcntl
import functools
import multiprocessing
import os
import re
import select
import shlex
import shutil
import struct
import subprocess
import sys
import tempfile
import termios
import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

import shapes
import side_by_side as released
from questions import INPUTS, PIPE, Question, questions_of, sampled
from shapes import Hunk

PARTS = 'status', 'output', 'standard error'
MASKS = (
    re.compile(rb'(?<=\.id=)[\w-]{22}'),
    re.compile(rb'(?m)^(kmeta_verify_\w+_seconds\S* )\S+$'),
    # A log without records ends now.
    re.compile(rb'(?<=@)[-\d]{10}T[\d:.]{12}(?=\+00:00: formatted)'),
    # A progress bar appears after a second.
    re.compile(rb'(?:\r[^\r\n]*\x1b\[K)+'),
)
PAGER = 'echo "(pager)"; cat'
SCREEN = 'screen of '
REPEATS = 3
SHOWN_LINES, SHOWN_COLUMNS = 6, 170


class Difference(NamedTuple):
    subject: str
    words: frozenset[str]
    hunk: Hunk


@dataclasses.dataclass
class Group:
    example: Question
    difference: Difference
    questions: set[Question] = dataclasses.field(default_factory=set)


# ---- answers ----


def read_terminal(terminal: int) -> Iterator[bytes]:
    try:
        while select.select([terminal], [], [], released.TIMEOUT)[0] and (chunk := os.read(terminal, 1 << 16)):
            yield chunk
    except OSError:
        # Linux reports the end of the last writer as EIO.
        return


def run_on_terminal(line: list[object], size: str, **options: object) -> tuple[object, bytes, bytes]:
    """Both outputs share the terminal, so their order counts too."""
    columns, rows = map(int, size.split('x'))
    ours, theirs = os.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack('4H', rows, columns, 0, 0))
    with subprocess.Popen(line, stdin=theirs, stdout=theirs, stderr=theirs, start_new_session=True, **options) as process:
        os.close(theirs)
        shown = b''.join(read_terminal(ours))
        os.close(ours)
        try:
            process.wait(released.TIMEOUT)
        except subprocess.TimeoutExpired:
            process.kill()
    return process.returncode, shown.replace(b'\r\n', b'\n'), b''


def masked(output: bytes, scratch: str) -> str:
    for mask in MASKS:
        output = mask.sub(rb'\1' * mask.groups, output)
    return output.decode(errors='backslashreplace').replace(scratch, 'SCRATCH')


def answer(build: Path, question: Question, scratch: str) -> tuple[str, ...]:
    os.mkdir(scratch)
    Path(scratch, 'KEY').write_text('a fixed key gives fixed pseudonyms')
    line = released.command_line(build, question.words, question.paths, scratch)
    variables = {**released.surroundings(question.paths[0], scratch)['env'], 'LC_ALL': 'C.UTF-8', 'TERM': 'xterm-256color',
                 'KMETA_PAGER': PAGER, 'PATH': os.defpath}
    run = functools.partial(run_on_terminal, size=question.terminal) if question.terminal else released.run_in_pipe
    status, *outputs = run(line, env=variables, cwd=scratch)
    shutil.rmtree(scratch)
    return str(status), *(masked(output, scratch) for output in outputs)


def answers(builds: Iterable[Path], question: Question) -> list[tuple[str, ...]]:
    """All builds get the same scratch path, since a terminal may wrap it."""
    with tempfile.TemporaryDirectory() as parent:
        return [answer(build, question, f'{parent}/s') for build in builds]


def is_repeatable(builds: tuple[Path, Path], question: Question) -> bool:
    found = answers(builds * REPEATS, question)
    return found[0] != found[1] and found == found[:2] * REPEATS


# ---- groups ----


def command_of(question: Question) -> str:
    words = question.words.split()
    return words[0] if words[0] != 'kmeta' or words[1] == 'IN' else words[1]


@functools.cache
def known_words(builds: tuple[Path, Path]) -> frozenset[str]:
    return shapes.vocabulary(*builds)


def words_in_pipe(builds: tuple[Path, Path], question: Question) -> frozenset[str]:
    """Returns the words of the old build's longer answers, as changed_words() names them if they are added."""
    piped = (question._replace(terminal=PIPE, words=question.words + more) for more in ('', ' -v'))
    text = '\n'.join(part for each in piped for part in answers(builds[:1], each)[0])
    return shapes.changed_words('', text, known_words(builds))


def differences_in(part: str, old: str, new: str, question: Question, builds: tuple[Path, Path]) -> Iterator[Difference]:
    command, known = command_of(question), known_words(builds)
    if part == 'status':
        yield Difference(f'status of {command}, from {old} to {new}', frozenset(), Hunk([], [old], [new]))
        return
    hunks = list(shapes.hunks(old, new))
    if command == 'browse' and part == 'output':
        # A row more or less scrolls any words into view, so a screen's shape is its keys, or the frame around the view.
        for hunk in hunks:
            is_header = not hunk.context and len(hunk.old) == 1
            yield Difference('header of browse' if is_header else SCREEN + shlex.split(question.words)[-1], frozenset(), hunk)
        return
    medium = 'a terminal' if question.terminal else 'a pipe'
    # Words that only moved to another hunk are no change of wording.
    changed = shapes.changed_words(old, new, known)
    # A terminal that shows more of the old text would otherwise give a group for each message.
    piped = words_in_pipe(builds, question) if changed and question.terminal else frozenset()
    for hunk in hunks:
        before, after = '\n'.join(hunk.old), '\n'.join(hunk.new)
        kind = shapes.wordless_change(before, after)
        # The halves of a word that is wrapped elsewhere may be words too.
        words = changed & shapes.changed_words(before, after, known) if changed and kind != 'layout' else frozenset()
        if words - piped:
            yield Difference('wording', words - piped, hunk)
        else:
            kind = 'more of the piped text' if words else kind
            yield Difference(f'{kind} in the {part} of {command}, on {medium}', frozenset(), hunk)


def compare(builds: tuple[Path, Path], question: Question) -> list[Difference]:
    return [each for part, old, new in zip(PARTS, *answers(builds, question)) if old != new
            for each in differences_in(part, old, new, question, builds)]


def is_alike(one: Difference, other: Difference) -> bool:
    """The optional clauses of a message would otherwise give a group for each combination."""
    return one.subject == other.subject and 3 * len(one.words & other.words) >= 2 * len(one.words | other.words)


def grouped(found: Iterable[tuple[Question, Difference]]) -> list[Group]:
    groups, by_shape, by_row = [], {}, {}
    for question, difference in found:
        shape = difference.subject, difference.words
        # Most screens have the log above their view, and its changed rows belong to the first such screen.
        rows = difference.hunk.new if difference.subject.startswith(SCREEN) else []
        group = by_row[rows[0]] if rows and all(row in by_row for row in rows) else by_shape.get(shape)
        if not group:
            group = next((each for each in groups if is_alike(each.difference, difference)), None)
            if not group:
                groups.append(group := Group(question, difference))
            by_shape[shape] = group
        by_row.update(dict.fromkeys(rows, group))
        group.questions.add(question)
    return sorted(groups, key=lambda group: (group.difference.subject, -len(group.questions)))


# ---- the report ----


def visible(line: str) -> str:
    return re.sub(r'[\x00-\x1f\x7f-\x9f]', lambda found: f'\\x{ord(found[0]):02x}', line)


def diff_lines(difference: Difference) -> Iterator[str]:
    """Long lines are shown from shortly before their first difference."""
    has_colors = difference.subject.startswith('colors')
    context, old, new = ([visible(line if has_colors else shapes.COLOR.sub('', line)).replace(f'{Path.cwd()}/', '')
                          for line in lines] for lines in difference.hunk)
    same = len(os.path.commonprefix([old[0], new[0]])) if old and new else 0
    for sign, lines in (' ', context), ('-', old), ('+', new):
        for number, line in enumerate(lines[:SHOWN_LINES]):
            if sign != ' ' and not number and len(line) > SHOWN_COLUMNS and same > SHOWN_COLUMNS // 2:
                line = '[...]' + line[same - SHOWN_COLUMNS // 4:]
            yield f'{sign} {line[:SHOWN_COLUMNS]}{"[...]" * (len(line) > SHOWN_COLUMNS)}'
        if len(lines) > SHOWN_LINES:
            yield f'{sign} [{len(lines) - SHOWN_LINES} more]'


def print_group(group: Group, new: Path, repeats: bool) -> None:
    question = group.example
    line = released.command_line(new, question.words, question.paths, 'SCRATCH')
    commands = ', '.join(sorted({command_of(each) for each in group.questions}))
    print(f'==== {len(group.questions)} x {group.difference.subject}' + f' of {commands}' * bool(group.difference.words)
          + ': NOT REPEATABLE' * (not repeats))
    print('$', shlex.join(str(word).replace(f'{Path.cwd()}/', '') for word in line)
          + f'    # on a terminal of {question.terminal}' * bool(question.terminal))
    print(*diff_lines(group.difference), '', sep='\n')


def with_progress(questions: list[Question]) -> Iterator[Question]:
    for number, question in enumerate(questions, 1):
        if sys.stderr.isatty():
            print('\r\x1b[K' + f'{number} of {len(questions)}' * (number < len(questions)), end='', file=sys.stderr, flush=True)
        yield question


# ---- main ----


def backdate(place: Path) -> None:
    """A command takes a file that was just written for that of a running node."""
    before = time.time() - 3600
    for top, _, names in os.walk(place):
        for path in (Path(top, name) for name in names):
            if path.lstat().st_mtime > before:
                os.utime(path, (before, before), follow_symlinks=False)


def choose_questions(given: argparse.Namespace) -> list[Question]:
    percent, seed = int(os.environ.get('SWEEP_PERCENT') or 10), os.environ.get('SEED') or '1'
    place = given.new.absolute() / 'changes'
    shutil.rmtree(place, ignore_errors=True)
    place.mkdir()
    chosen = []
    for kind in given.inputs or INPUTS:
        chosen += sampled((each for each in questions_of(kind, INPUTS[kind](place))
                           if re.search(given.only, f'{each.words} {each.paths[0]}')), percent, seed)
    backdate(place)
    names = {each.words.split()[0] for each in chosen} - {'kmeta'}
    missing = {name for name in names if not all((build / f'kmeta-{name}').exists() for build in (given.new, given.old))}
    if missing:
        print(f'not compared, because a build lacks them: {", ".join(sorted(missing))}')
    return [each for each in chosen if command_of(each) not in missing]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--inputs', action='append', choices=INPUTS, help='only these kinds of input')
    parser.add_argument('--only', default='', metavar='REGEX', help='only questions whose words or first path match')
    parser.add_argument('new', type=Path, metavar='NEW')
    parser.add_argument('old', type=Path, metavar='OLD')
    given = parser.parse_args()
    builds = given.old, given.new
    for build in builds:
        if not (build / 'kmeta').exists():
            parser.error(f'{build} has no commands')
    asked = choose_questions(given)
    with multiprocessing.Pool() as pool:
        results = zip(with_progress(asked), pool.imap(functools.partial(compare, builds), asked, 8))
        groups = grouped((question, each) for question, found in results for each in found)
        examples = list({group.example for group in groups})
        repeats = dict(zip(examples, pool.map(functools.partial(is_repeatable, builds), examples)))
        pool.close()
        pool.join()
    for group in groups:
        print_group(group, given.new, repeats[group.example])
    unrepeatable = sum(not repeats[group.example] for group in groups)
    print(f'{len(asked)} questions in {sum(os.times()[:4]):.0f} CPU seconds:',
          f'{len({each for group in groups for each in group.questions})} differ, in {len(groups)} groups'
          + f', of which {unrepeatable} are not repeatable' * bool(unrepeatable))
    return 1 if unrepeatable or not asked else 0


if __name__ == '__main__':
    sys.exit(main())
