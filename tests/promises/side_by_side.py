#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the commands of the latest release beside the new ones, and lists what a script would notice.

usage: side_by_side.py [--inputs=KIND]... [--only=REGEX] [--corrected=FILE] NEW OLD      (make check-released calls it)

NEW and OLD are directories with commands. The inputs are all that testdata stores, with its aged nodes, and damaged copies,
which stay in NEW/side-by-side; --only chooses among questions and inputs.

A difference is another exit status, or another value in JSON, CSV, metrics or the format of kafka-dump-log. New keys
and columns break nothing, and where an answer replaces a failure, only the status is compared.
Sentences for people are not compared, except for the beginning of a verdict. The status is 1 if no rule in
corrected.txt excuses a difference, or if a rule excuses another number of them than it states. No rule excuses a JSON
value of another type, or another status for the healthy quorum.
"""

import argparse
import atexit
import concurrent.futures
import csv
import dataclasses
import difflib
import gzip
import io
import itertools
import json
import os
import pathlib
import random
import re
import shlex
import shutil
import subprocess
import sys
import tarfile
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
TESTDATA = HERE.parents[1] / 'testdata'
LOG = '__cluster_metadata-0'

# The keys of JSON whose values are sentences for people.
SENTENCES = {'before', 'damage', 'detail', 'effects', 'error', 'first', 'loss', 'message', 'next', 'order', 'remarks',
             'report', 'stateUnknown', 'text'}
ABSENT = '(absent)'
TIMEOUT = 120
# 1.3.0 takes gigabytes and minutes for this case.
TOO_LARGE = 'record-with-millions-of-fields'
OTHER_TYPE = ' (another type)'
DEAD = 'dead-disk'
DENIED = 'no-access-to-'
AS_PLAIN_USER = [] if os.geteuid() else ['setpriv', '--bounding-set=-dac_override,-dac_read_search', '--inh-caps=-all']
HEALTHY = TESTDATA / 'situations/healthy-quorum'

# IN stands for the inputs, which otherwise come last. OUT is a new path.
OF_DISKS = ('verify -o json', 'verify --checksum-only -o json', 'info -o json', 'info --partitions -o json',
            'verify -o prometheus', 'verify --before-start -o json',
            'report -o json', 'salvage -o json --out=OUT', 'snapshot -o json --out=OUT')
OF_ONE_LOG = ('dump -o json --batch', 'image -o json', 'image --problems -o json', 'image --names --kind=topic -o json',
              'history -o json IN brokers', 'history --leaders -o json', 'diff -o json IN@start IN', 'stat -o json')
OF_ONE_LOG += ('dump -o kafka', 'history -o csv IN *', 'image -o csv --checkpoints',
               *(f'image -o csv --kind={kind}' for kind in ('topic', 'partition', 'broker', 'config', 'acl', 'quota')))
OF_SQL = ('sql -o json IN "select * from topics"', 'sql -o csv IN "select * from partitions"',
          'sql -o json IN "select type, count(*), max(offset), sum(length(topic)) as names from records group by 1"')
OF_ONE_LOG += OF_SQL
OF_FILES = ('verify -o json', 'info -o json', 'report -o json', 'salvage -o json --out=OUT', 'snapshot -o json --out=OUT',
            'dump -o json --names', 'image -o json', 'image -o csv --kind=topic', 'history -o json IN brokers',
            'diff -o json', 'stat -o json', 'sql -o json IN "select log, count(*) from records group by 1"', *OF_SQL)
# Most of an aged node's log precedes its oldest snapshot, where values are unknown.
OF_THE_PAST = ('history -o json IN *', 'history --elections -o json', 'image --partial -o json IN@start',
               'image --partial -o json IN@end-1d', 'image --partial --problems -o json IN@end-1d',
               'diff --partial -o json IN@start IN', 'diff --partial --summary -o json IN@end-1d IN',
               'diff --partial --only=topic -o json IN@end-1d IN')
OF_TEXTS = ('verify -o json', 'info -o json')

NAMED = ('real/kraft-4.3-full/node-1', 'cases/ghost-config-by-kafka', 'situations/healthy-quorum/node-1')

# One node of each is damaged. The questions are about that node, and about all.
CLUSTERS = ('real/kraft-4.3-full/node-[123]', 'situations/healthy-quorum/node-*', 'real/upgrade-chain/final/node-1',
            'nodes/single/data')


# ---- inputs: each is a list of paths, and the questions to ask about it ----


def of_nodes(paths):
    return paths, OF_DISKS + (OF_ONE_LOG if len(paths) == 1 else ())


def stored_inputs(_place):
    paths = [pathlib.Path(top, name) for top, folders, files in os.walk(TESTDATA) for name in folders + files
             if name.endswith(('metadata-0', '.properties', '.log', '.checkpoint'))]
    nodes = sorted({path.parent for path in paths if path.name in (LOG, '@metadata-0', 'meta.properties')})
    for node in nodes:
        yield of_nodes([node])
    for parent, group in itertools.groupby(sorted(nodes, key=lambda node: node.parent), lambda node: node.parent):
        together = list(group)
        if len(together) > 1 and parent.parent != TESTDATA:
            yield of_nodes(together)
    folders = {path.parent for path in paths
               if re.fullmatch(r'\d.*\.(log|checkpoint)', path.name) and TOO_LARGE not in path.parts}
    known = set(nodes)
    for folder in sorted(each for each in folders if known.isdisjoint((each, *each.parents))):
        yield of_nodes([folder])
    for text in sorted({*(path for path in paths if path.suffix == '.properties'), *TESTDATA.glob('outputs/*.txt')}):
        if text.name != 'meta.properties':
            yield [text], OF_TEXTS


def aged_inputs(place):
    for archive in sorted(TESTDATA.glob('aged/*.tar.xz')):
        folder = place / archive.name.removesuffix('.tar.xz')
        with tarfile.open(archive) as packed:
            packed.extractall(folder)
        for log in sorted(folder.glob(f'*/{LOG}')):
            yield [log.parent], OF_DISKS + OF_ONE_LOG + OF_THE_PAST


def named_inputs(place):
    """One or several files of a node, in its directory and as loose copies."""
    for node in NAMED:
        logs, snapshots = (sorted((TESTDATA / node / LOG).glob(pattern)) for pattern in ('*.log', '*.checkpoint'))
        forms = (logs, snapshots, logs + snapshots, logs[:2], logs[-2:], logs[::2], snapshots[:1] + logs,
                 snapshots[-1:] + logs[-2:], *([file] for file in logs + snapshots))
        for number, files in enumerate(dict.fromkeys(tuple(form) for form in forms if form)):
            folder = place / f'loose-{node.replace("/", "-")}-{number}'
            folder.mkdir()
            yield files, OF_FILES
            yield [pathlib.Path(shutil.copy(file, folder)) for file in files], OF_FILES


def flip(path, lot):
    data = bytearray(path.read_bytes())
    data[lot.randrange(len(data))] ^= 1 << lot.randrange(8)
    path.write_bytes(data)


def cut(path, lot):
    os.truncate(path, lot.randrange(path.stat().st_size))


def zero(path, _):
    path.write_bytes(bytes(path.stat().st_size))


def remove(path, _):
    path.unlink()


def fall_behind(node):
    """Takes the last batch off a sound log, as if its node had stopped before the others."""
    segment = max(node.glob(f'{LOG}/*.log'))
    data, last, end = segment.read_bytes(), 0, 0
    while end < len(data):
        last, end = end, end + 12 + int.from_bytes(data[end + 8:end + 12], 'big')
    os.truncate(segment, last)


def accidents(nodes):
    """Yields a harm and its file: a bit in each segment, and each harm for one file of each kind."""
    for node in nodes:
        yield from ((flip, node, path) for path in sorted(node.glob(f'{LOG}/*.log')))
    for pattern in (f'{LOG}/*.log', f'{LOG}/*.checkpoint', f'{LOG}/quorum-state', 'meta.properties'):
        files = [(node, path) for node in nodes for path in sorted(node.glob(pattern))]
        for harm in (flip, cut, zero, remove) if files else ():
            yield harm, *random.Random(pattern + harm.__name__).choice(files)


def damaged_inputs(place):
    unread = shutil.ignore_patterns('*.dump.txt', 'expected-*')
    for number, cluster in enumerate(CLUSTERS):
        nodes = sorted(TESTDATA.glob(cluster))
        for harm, victim, path in dict.fromkeys(accidents(nodes)):
            where = place / f'{number}-{victim.name}-{harm.__name__}-{path.name}'
            copies = [shutil.copytree(node, where / node.name, ignore=unread) for node in nodes]
            harm(where / path.relative_to(victim.parent), random.Random(where.name))
            yield of_nodes([where / victim.name])
            if len(copies) > 1:
                yield of_nodes(copies)
            if len(copies) > 1 and harm is flip:
                behind = shutil.copytree(where, f'{where}-behind')
                fall_behind(pathlib.Path(behind, next(node.name for node in nodes if node != victim)))
                yield of_nodes([pathlib.Path(behind, node.name) for node in nodes])


def gzip_with_garbage(place):
    segment = min(TESTDATA.glob(f'nodes/single/data/{LOG}/*.log'))
    folder = place / 'gzip-with-garbage'
    folder.mkdir()
    (folder / f'{segment.name}.gz').write_bytes(gzip.compress(segment.read_bytes()) + b'garbage')
    return [folder], ('dump -o json', 'verify -o json')


def lost_mount(place):
    (place / 'mount').mkdir()
    settings = place / 'lost-mount.properties'
    settings.write_text((TESTDATA / 'settings/single.properties').read_text() + f'\nlog.dirs={place}/mount/data\n')
    return [settings], OF_TEXTS


def corrupt_snapshot_inputs(place):
    """A node whose only segment starts after offset 0, beside a valid and beside a corrupt snapshot."""
    source = TESTDATA / NAMED[0]
    for name in 'valid-snapshot', 'corrupt-snapshot':
        node = shutil.copytree(source, place / name, ignore=shutil.ignore_patterns('0*'))
        later = sorted(source.glob(f'{LOG}/*.log'))[1:]
        segment = node / LOG / later[0].name
        segment.write_bytes(b''.join(path.read_bytes() for path in later))
        snapshot = pathlib.Path(shutil.copy(max(source.glob(f'{LOG}/*.checkpoint')), node / LOG))
        if name == 'corrupt-snapshot':
            flip(snapshot, random.Random(name))
        yield of_nodes([node])
        for files in [segment], [snapshot], [snapshot, segment], [segment, source]:
            yield files, OF_FILES


def unreadable_inputs(place):
    """A node with two disks, of which one fails with EIO."""
    for name in 'data', 'more':
        node = shutil.copytree(TESTDATA / 'nodes/two-disks', place / f'unreadable-{name}')
        (node / name).rename(node / DEAD)
        subprocess.run(['cc', '-D_GNU_SOURCE', '-shared', '-fPIC', '-o', node.with_suffix('.so'),
                        HERE.parent / 'kit/scripts/read_error.c'], check=True)
        yield of_nodes([node])
        yield of_nodes(sorted(node.iterdir()))


def denied_inputs(place):
    """Real permissions hide one thing at a time."""
    two, full = TESTDATA / 'nodes/two-disks', TESTDATA / NAMED[0]
    for name, source, pattern in (('disk', two, 'more'), ('folder', two, 'private'), ('lost-and-found', two, 'lost+found'),
                                  ('partition', two, '*/orders-1'), ('offsets', two, 'more/replication-offset-checkpoint'),
                                  ('snapshots', full, f'{LOG}/*.checkpoint')):
        node = shutil.copytree(source, place / f'{DENIED}{name}', ignore=shutil.ignore_patterns('*.dump.txt', 'expected-*'))
        if not any(node.glob(pattern)):
            (node / pattern).mkdir()
        for path in node.glob(pattern):
            # Otherwise a user could not delete the build directory.
            atexit.register(path.chmod, path.stat().st_mode)
            path.chmod(0)
        yield of_nodes([node])
        if source == two:
            yield of_nodes([node / 'data', node / 'more'])


INPUTS = {'stored': stored_inputs, 'aged': aged_inputs, 'named': named_inputs, 'snapshot': corrupt_snapshot_inputs,
          'unreadable': unreadable_inputs, 'denied': denied_inputs,
          'damaged': lambda place: [*damaged_inputs(place), gzip_with_garbage(place), lost_mount(place)]}


# ---- answers ----


def surroundings(path, scratch):
    """Returns the environment and the working directory of a command."""
    for node in path, path.parent:
        if (node / DEAD).is_dir():
            pathlib.Path(scratch, 'failing').touch()
            return {'env': {'TZ': 'UTC', 'LD_PRELOAD': node.with_suffix('.so'), 'BAD_PATH': DEAD}, 'cwd': scratch}
    return {'env': {'TZ': 'UTC'}}


def command_line(commands: pathlib.Path, question: str, paths: list[pathlib.Path], scratch: str) -> list[object]:
    """A question begins with the name of a command's own program, or else with "kmeta"."""
    name, *words = shlex.split(question if 'IN' in question else question + ' IN')
    line = [*(AS_PLAIN_USER if any(DENIED in str(path) for path in paths) else ()),
            commands.absolute() / (name if name == 'kmeta' else f'kmeta-{name}')]
    for word in words:
        if 'IN' in word:
            line += [word.replace('IN', str(path)) for path in paths]
        else:
            line.append(word.replace('OUT', f'{scratch}/out'))
    return line


def run_in_pipe(line: list[object], **options: object) -> tuple[object, bytes, bytes]:
    try:
        done = subprocess.run(line, stdin=subprocess.DEVNULL, capture_output=True, timeout=TIMEOUT, **options)
    except subprocess.TimeoutExpired:
        return 'none', b'', b''
    return done.returncode, done.stdout, done.stderr


def ask(commands, question, paths):
    """Returns the status, the output, and whether the command line was refused."""
    with tempfile.TemporaryDirectory() as scratch:
        status, output, errors = run_in_pipe(command_line(commands, question, paths, scratch), **surroundings(paths[0], scratch))
    return status, output.replace(scratch.encode(), b'SCRATCH'), errors.endswith(b' --help)\n')


def beginning(verdict):
    """The rest of a verdict is text for people, which may change."""
    return re.split('[:;,]', str(verdict))[0]


def without_sentences(members):
    for key, value in members.items():
        if isinstance(value, str) and key == 'verdict':
            members[key] = beginning(value)
        elif isinstance(value, str) and (key in SENTENCES or key == 'cause' and ' ' in value):
            # The cause of a problem is a name, and that of an explanation is a sentence.
            members[key] = '...'
        elif isinstance(value, list) and key in SENTENCES and all(isinstance(each, str) for each in value):
            members[key] = ['...']
        elif isinstance(value, str) and key == 'command':
            # A step that writes a new meta.properties may draw a random id.
            members[key] = re.sub(r'\.id=[\w-]{22}', '.id=...', value)
    return members


def parse_line(line):
    try:
        return json.loads(line, object_hook=without_sentences)
    except ValueError:
        return line


def rows(question, output):
    text = output.decode(errors='backslashreplace')
    if '-o prometheus' in question:
        samples = re.findall(r'(?m)^(kmeta_.*) (\S+)$', text)
        return [{name: value for name, value in samples if not re.match(r'kmeta_verify_\w+_seconds', name)}]
    if '-o csv' in question:
        # Scripts count columns, so the position belongs to the key.
        table = list(csv.reader(io.StringIO(text.replace('\0', '\\0'), newline='')))
        return [{f'{n + 1}:{name}': cell for n, (name, cell) in enumerate(zip(table[0], row))} for row in table]
    return [parse_line(line) for line in text.split('\n') if line]


def aligned(old, new):
    """Pairs the elements of two lists, so that one more or less is a single difference."""
    if len(old) == len(new):
        yield from enumerate(zip(old, new))
        return
    if all(rows and isinstance(rows[-1], dict) and 'summary' in rows[-1] for rows in (old, new)):
        yield from aligned(old[:-1], new[:-1])
        yield len(old) - 1, (old[-1], new[-1])
        return
    matcher = difflib.SequenceMatcher(None, list(map(json.dumps, old)), list(map(json.dumps, new)))
    for _, old_start, old_end, new_start, new_end in matcher.get_opcodes():
        yield from enumerate(itertools.zip_longest(old[old_start:old_end], new[new_start:new_end], fillvalue=ABSENT), old_start)


def has_other_type(old, new):
    """Any value may be null, and a list may lose or gain an element."""
    types = [float if type(value) is int else type(value) for value in (old, new) if value not in (None, ABSENT)]
    return len(set(types)) > 1


def changed_values(key, old, new):
    if json.dumps(old) == json.dumps(new):
        return
    if isinstance(old, dict) and isinstance(new, dict):
        for name, member in old.items():
            yield from changed_values(f'{key}.{name}', member, new.get(name, ABSENT))
    elif isinstance(old, list) and isinstance(new, list):
        for number, pair in aligned(old, new):
            yield from changed_values(f'{key}[{number}]', *pair)
    else:
        yield key, old, new


def value_differences(question, old, new):
    # No script relies on a command line that was refused.
    if old[2]:
        return
    if old[0] != new[0]:
        yield 'status', old[0], new[0]
    is_new_answer = old[0] == 2 and (new[0] != 2 or not old[1])
    if old[1] != new[1] and not is_new_answer:
        yield from changed_values('', rows(question, old[1]), rows(question, new[1]))


def compare(new, old, paths, question):
    """Returns each difference as its place, its new value in JSON, its inputs, and whether a rule may excuse it."""
    def portable(text):
        return str(text).replace(f'{new.absolute()}/', '').replace(f'{TESTDATA.parent}/', '')

    inputs = [portable(path) for path in paths]
    is_healthy = all(HEALTHY in path.parents for path in paths)
    return [(portable(f'{question} {" ".join(inputs)}: {key} {json.dumps(before)}'),
             portable(json.dumps(after)) + OTHER_TYPE * has_other_type(before, after), inputs,
             not has_other_type(before, after) and not (is_healthy and key == 'status'))
            for key, before, after in value_differences(question, ask(old, question, paths), ask(new, question, paths))]


# ---- corrections ----


def is_stated(value: object, stated: object) -> bool:
    if isinstance(stated, dict) and stated:
        return isinstance(value, dict) and all(is_stated(value.get(key, ABSENT), each) for key, each in stated.items())
    if isinstance(stated, str) and stated.endswith(' ...'):
        return isinstance(value, str) and value.startswith(stated.removesuffix('...'))
    return value == stated


@dataclasses.dataclass
class Rule:
    scope: str  # a number of differences, or inputs with commas between them
    pattern: re.Pattern
    values: list[object]
    excused: int = 0

    def matches(self, where: str, value: str, inputs: list[str]) -> bool:
        return ((self.scope.isdigit() or set(inputs) <= set(self.scope.split(','))) and bool(self.pattern.search(where))
                and any(is_stated(json.loads(value), stated) for stated in self.values))

    def is_miscounted(self, asked_all: bool) -> bool:
        if not self.scope.isdigit():
            return asked_all and not self.excused
        return self.excused != int(self.scope) if asked_all else self.excused > int(self.scope)


def corrections(path):
    for number, line in enumerate(path.read_text().splitlines(), 1):
        if not line or line[0] == '#':
            continue
        found = re.fullmatch(r'(\d+|(?:testdata|side-by-side)/\S+) +(.+?)(?: -> (.+))?', line)
        if not found:
            sys.exit(f'{path}:{number}: a rule must begin with its inputs, or with the number of differences that it excuses')
        try:
            yield Rule(found[1], re.compile(found[2]), json.loads(f'[{found[3]}]' if found[3] else ''))
        except ValueError:
            sys.exit(f'{path}:{number}: a rule must end with " -> " and its new values in JSON')


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--inputs', action='append', choices=INPUTS)
    parser.add_argument('--only', default='')
    parser.add_argument('--corrected', type=pathlib.Path, default=HERE / 'corrected.txt')
    parser.add_argument('new', type=pathlib.Path)
    parser.add_argument('old', type=pathlib.Path)
    given = parser.parse_args()
    rules = list(corrections(given.corrected))
    place = given.new.absolute() / 'side-by-side'
    shutil.rmtree(place, ignore_errors=True)
    place.mkdir()
    inputs = [each for kind in given.inputs or INPUTS for each in INPUTS[kind](place)]
    asked = [(paths, question) for paths, questions in inputs for question in questions
             if any(re.search(given.only, f'{question} {path}') for path in paths)]
    unknown = 0
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        for lines in pool.map(lambda each: compare(given.new, given.old, *each), asked):
            for where, value, names, is_excusable in lines:
                if rule := next((rule for rule in rules if is_excusable and rule.matches(where, value, names)), None):
                    rule.excused += 1
                else:
                    unknown += 1
                    print(f'{where} -> {value}', flush=True)
    miscounted = [rule for rule in rules if rule.is_miscounted(not given.inputs and not given.only)]
    for rule in miscounted:
        print(f'{given.corrected.name}: {rule.excused} differences match the rule: {rule.scope} {rule.pattern.pattern}')
    print(f'{len(asked)} questions: {sum(rule.excused for rule in rules)} corrected results, {unknown} other differences')
    return 1 if unknown or miscounted or not asked else 0


if __name__ == '__main__':
    sys.exit(main())
