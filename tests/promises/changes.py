#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs two builds, and shows every kind of difference that a person would notice.

NEW and OLD are directories with commands; make changes BASE=COMMIT builds both. The status, standard output and
standard error are compared byte for byte, in a pipe and on terminals. Only scratch paths, random IDs and the time of
the run are masked. Files that a command writes are not compared. Generated inputs stay in NEW/changes.

A group of wording shows the lines with phrases that no other group has shown, so a message appears once. Any other
group shows the beginning of its first difference. Run a group's command with both builds to see the rest.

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
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple, Optional

import inputs
import shapes
from questions import INPUTS, PIPE, Question, questions_of, sampled
from shapes import Hunk

OUTPUTS = 'output', 'standard error'
MASKS = (
    re.compile(rb'(?<=\.id=)[\w-]{22}'),
    re.compile(rb'(?m)^(kmeta_verify_\w+_seconds\S* )\S+$'),
    # A log without records ends now.
    re.compile(rb'(?<=@)[-\d]{10}T[\d:.]{12}(?=\+00:00: formatted)'),
    # A progress bar appears after a second.
    re.compile(rb'(?:\r[^\r\n]*\x1b\[K)+'),
)
PAGER = 'echo "(pager)"; cat'
WORDING = 'wording of COMMANDS'
REPEATS = 3
# Of each side of a hunk.
SHOWN_LINES = 2
SHOWN_INPUTS = 8

# The status, and the OUTPUTS.
Answer = tuple[str, ...]


class Difference(NamedTuple):
    subject: str
    hunk: Hunk
    # For wording, the phrases that changed. Any other difference joins the group of the first trait that has one.
    traits: tuple[object, ...]


@dataclasses.dataclass
class Group:
    subject: str
    example: Question
    lines: list[str] = dataclasses.field(default_factory=list)
    questions: set[Question] = dataclasses.field(default_factory=set)


# ---- answers ----


def read_terminal(terminal: int) -> Iterator[bytes]:
    try:
        while select.select([terminal], [], [], inputs.TIMEOUT)[0] and (chunk := os.read(terminal, 1 << 16)):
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
            process.wait(inputs.TIMEOUT)
        except subprocess.TimeoutExpired:
            process.kill()
    return process.returncode, shown.replace(b'\r\n', b'\n'), b''


def masked(output: bytes, scratch: str) -> str:
    for mask in MASKS:
        output = mask.sub(rb'\1' * mask.groups, output)
    return output.decode(errors='backslashreplace').replace(scratch, 'SCRATCH')


def answer(build: Path, question: Question, scratch: str) -> Answer:
    os.mkdir(scratch)
    Path(scratch, 'KEY').write_text('a fixed key gives fixed pseudonyms')
    line = inputs.command_line(build, question.words, question.paths, scratch)
    variables = {**inputs.surroundings(question.paths[0], scratch)['env'], 'LC_ALL': 'C.UTF-8', 'TERM': 'xterm-256color',
                 'KMETA_PAGER': PAGER, 'PATH': os.defpath}
    run = functools.partial(run_on_terminal, size=question.terminal) if question.terminal else inputs.run_in_pipe
    status, *outputs = run(line, env=variables, cwd=scratch)
    shutil.rmtree(scratch)
    return str(status), *(masked(output, scratch) for output in outputs)


def answers(builds: Iterable[Path], question: Question) -> list[Answer]:
    """All builds get the same scratch path, since a terminal may wrap it."""
    with tempfile.TemporaryDirectory() as parent:
        return [answer(build, question, f'{parent}/s') for build in builds]


def is_repeatable(builds: tuple[Path, Path], question: Question) -> bool:
    found = answers(builds * REPEATS, question)
    return found[0] != found[1] and found == found[:2] * REPEATS


# ---- differences ----


def command_of(question: Question) -> str:
    words = question.words.split()
    return words[0] if words[0] != 'kmeta' or words[1] == 'IN' else words[1]


def piped_text(build: Path, question: Question) -> str:
    piped = (question._replace(terminal=PIPE, words=question.words + more) for more in ('', ' -v'))
    return '\n'.join(part for each in piped for part in answers([build], each)[0])


def wordless(subject: str, hunk: Hunk, question: Question, *causes: object) -> Difference:
    """Each command has a group for the subject, unless another has shown the same cause."""
    return Difference(subject, hunk, (*causes, (subject, command_of(question))))


def with_phrases(reworded: set[str], hunks: Iterable[Hunk]) -> Iterator[tuple[Hunk, tuple[str, ...]]]:
    """A long hunk comes again without its reworded lines, so that a message does not hide a changed table beside it."""
    for hunk in hunks:
        phrases = shapes.phrases_among(reworded, hunk)
        yield hunk, phrases
        if phrases and min(map(len, rest := shapes.without(phrases, hunk))) > SHOWN_LINES and rest.old != rest.new:
            yield rest, ()


def screen_differences(old: str, new: str, question: Question, builds: tuple[Path, Path]) -> Iterator[Difference]:
    old_known, new_known = map(shapes.vocabulary, builds)
    # A row more or less scrolls any text into view, so only what one build cannot print is wording. A single word may be
    # in a program by chance.
    reworded = {each for each in shapes.changed_phrases(old, new, old_known, new_known)
                if ' ' in each and each[1:] not in (new_known if each[0] == '-' else old_known)}
    hunks = list(shapes.hunks(old, new))
    # Empty rows only make up for the others.
    for hunk, phrases in with_phrases(reworded, [each for each in hunks if ''.join(each.old + each.new).strip()] or hunks):
        if phrases:
            yield Difference(WORDING, hunk, phrases)
        elif hunk.old == old.split('\n')[:1]:
            yield wordless('header of browse', hunk, question)
        elif shapes.wordless_change(hunk) == 'layout':
            yield wordless('layout of a screen', hunk, question)
        else:
            # Many keys lead to the same view, and most screens have the log above it.
            yield wordless(f'screen of {shlex.split(question.words)[-1]}', hunk, question, shapes.opening(hunk, old_known))


def text_differences(part: str, old: str, new: str, question: Question, builds: tuple[Path, Path]) -> Iterator[Difference]:
    reworded, from_pipe = shapes.changed_phrases(old, new, *map(shapes.vocabulary, builds)), set()
    if question.terminal and any(each[0] == '+' for each in reworded):
        # A terminal that shows more of the old text would otherwise list every message.
        from_pipe = reworded & shapes.signed_phrases('+ ' + piped_text(builds[0], question))
    # Lines that are wrapped anew may be split into hunks at the wrong places.
    whole = shapes.wordless_change(Hunk([old], [new]))
    for hunk, phrases in with_phrases(reworded - from_pipe, shapes.hunks(old, new)):
        if phrases:
            yield Difference(WORDING, hunk, phrases)
            continue
        kind = whole if whole == 'layout' else shapes.wordless_change(hunk)
        kind = 'more of the piped text' if not hunk.old and shapes.phrases_among(from_pipe, hunk) else kind
        subject = f'{kind} in the {part} of COMMANDS, on {"a terminal" if question.terminal else "a pipe"}'
        # All commands share the code for terminals, and these kinds of change lose no text.
        is_shared = question.terminal and kind in ('colors', 'layout', 'more of the piped text')
        yield Difference(subject, hunk, (subject,)) if is_shared else wordless(subject, hunk, question)


def refusal(old: str, new: str, builds: tuple[Path, Path]) -> Optional[Difference]:
    """If a new message is the whole answer, what each command no longer prints is no further change."""
    if not re.fullmatch(r'kmeta.*\n', new):
        return None
    hunk = Hunk(shapes.lines_of(old), shapes.lines_of(new))
    gained = shapes.phrases_among(shapes.changed_phrases(old, new, frozenset(), shapes.vocabulary(builds[1])), hunk)
    return Difference(WORDING, hunk, gained) if gained else None


def differences(old: Answer, new: Answer, question: Question, builds: tuple[Path, Path]) -> Iterator[Difference]:
    if old[0] != new[0]:
        cause = old[0], new[0], question.paths
        yield wordless(f'status of COMMANDS, from {old[0]} to {new[0]}', Hunk([], []), question, cause)
    if old != new and (refused := refusal(''.join(old[1:]), ''.join(new[1:]), builds)):
        yield refused
        return
    for part, before, after in zip(OUTPUTS, old[1:], new[1:]):
        if before != after and part == 'output' and question.words.startswith('browse --print'):
            yield from screen_differences(before, after, question, builds)
        elif before != after:
            yield from text_differences(part, before, after, question, builds)


def compare(builds: tuple[Path, Path], question: Question) -> list[Difference]:
    return list(differences(*answers(builds, question), question, builds))


# ---- groups ----


def excerpt(hunk: Hunk) -> list[str]:
    """Starts at the first lines that differ in more than their spaces, if there are any."""
    same = shapes.count_same(*(list(map(shapes.squeezed, side)) for side in hunk))
    start = same if same < max(map(len, hunk)) else 0
    return shapes.signed_lines(Hunk(*(side[start:start + SHOWN_LINES] for side in hunk)))


def telling_lines(hunk: Hunk, phrases: set[str]) -> Iterator[str]:
    """Yields the first line of each side, and the first line with each phrase."""
    for number, line in enumerate(shapes.signed_lines(hunk)):
        rest = phrases - shapes.signed_phrases(line)
        if rest != phrases or number in (0, len(hunk.old)):
            yield line
        phrases = rest


def wording_groups(found: dict[Question, list[Difference]]) -> list[Group]:
    """Shows each changed phrase once, and not again for each command, width and combination of optional clauses."""
    unseen = {question: {phrase for each in own for phrase in each.traits} for question, own in found.items()}
    groups, by_phrase = [], {}
    while unseen := {question: rest for question, phrases in unseen.items() if (rest := phrases - by_phrase.keys())}:
        # Pipes come first, because their messages are not wrapped.
        example = max(unseen, key=lambda question: (not question.terminal, len(unseen[question])))
        groups.append(group := Group(WORDING, example, questions={example}))
        for _, hunk, phrases in found[example]:
            if rest := phrases - by_phrase.keys():
                by_phrase.update(dict.fromkeys(rest, group))
                group.lines += telling_lines(hunk, rest)
    for question, own in found.items():
        for each in own:
            by_phrase[each.traits[0]].questions.add(question)
    # The changes for one input often have one cause.
    return sorted(groups, key=lambda group: group.example.paths)


def grouped(found: Iterable[tuple[Question, Difference]]) -> list[Group]:
    groups, by_trait, reworded = [], {}, defaultdict(list)
    for question, difference in found:
        subject, hunk, traits = difference
        if subject == WORDING:
            reworded[question].append(difference)
            continue
        group = next((by_trait[trait] for trait in traits if trait in by_trait), None)
        if not group:
            groups.append(group := Group(subject, question, excerpt(hunk)))
            by_trait[traits[-1]] = group
        # A command that joins another's group for one cause still needs its own for the next.
        by_trait.setdefault(traits[0], group)
        group.questions.add(question)
    return sorted(groups, key=lambda group: group.subject) + wording_groups(reworded)


# ---- the report ----


def visible(line: str) -> str:
    return re.sub(r'[\x00-\x08\x0a-\x1f\x7f-\x9f]', lambda found: f'\\x{ord(found[0]):02x}', line.replace(f'{Path.cwd()}/', ''))


def other_inputs(group: Group) -> list[str]:
    """A status has no diff, and whether it is wanted depends on the input."""
    others = sorted({each.paths for each in group.questions} - {group.example.paths})
    lines = [f'  also for {shlex.join(map(str, paths))}' for paths in others[:SHOWN_INPUTS]]
    return lines + [f'  and for {len(others) - len(lines)} more'] * (len(others) > len(lines))


def print_group(group: Group, new: Path, repeats: bool) -> None:
    question = group.example
    line = inputs.command_line(new, question.words, question.paths, 'SCRATCH')
    commands = ', '.join(sorted({command_of(each) for each in group.questions}))
    print(f'==== {len(group.questions)} x {group.subject.replace("COMMANDS", commands)}' + ': NOT REPEATABLE' * (not repeats))
    print('$', shlex.join(visible(str(word)) for word in line)
          + f'    # on a terminal of {question.terminal}' * bool(question.terminal))
    for text in group.lines or other_inputs(group):
        print(visible(text if group.subject.startswith('colors') else shapes.COLOR.sub('', text)))
    print()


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
    # The time of a fork server's children would not count as ours.
    with multiprocessing.get_context('fork').Pool() as pool:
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
