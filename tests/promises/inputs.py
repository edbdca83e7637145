# SPDX-License-Identifier: Apache-2.0
"""inputs.py: the stored nodes and their damaged copies, the questions that scripts ask about them, and how to ask one."""

import atexit
import gzip
import itertools
import os
import pathlib
import random
import re
import shlex
import shutil
import subprocess
import tarfile

HERE = pathlib.Path(__file__).resolve().parent
TESTDATA = HERE.parents[1] / 'testdata'
LOG = '__cluster_metadata-0'

TIMEOUT = 120
# The dump of this case is too large to compare.
TOO_LARGE = 'record-with-millions-of-fields'
DEAD = 'dead-disk'
DENIED = 'no-access-to-'
AS_PLAIN_USER = [] if os.geteuid() else ['setpriv', '--bounding-set=-dac_override,-dac_read_search', '--inh-caps=-all']
HEALTHY = TESTDATA / 'situations/healthy-quorum'

# IN stands for the inputs, which otherwise come last. OUT is a new path.
OF_DISKS = ('verify -o json', 'verify --checksum-only -o json', 'info -o json', 'info --partitions -o json',
            'verify -o prometheus', 'verify --before-start -o json',
            'report -o json', 'salvage -o json --out=OUT', 'recover -o json --out=OUT')
OF_ONE_LOG = ('dump -o json --batch', 'image -o json', 'image --problems -o json', 'image --names --kind=topic -o json',
              'history -o json IN brokers', 'history --leaders -o json', 'diff -o json IN@start IN', 'stat -o json')
OF_ONE_LOG += ('dump -o kafka', 'history -o csv IN *', 'image -o csv --checkpoints',
               *(f'image -o csv --kind={kind}' for kind in ('topic', 'partition', 'broker', 'config', 'acl', 'quota')))
OF_SQL = ('sql -o json IN "select * from topics"', 'sql -o csv IN "select * from partitions"',
          'sql -o json IN "select type, count(*), max(offset), sum(length(topic)) as names from records group by 1"')
OF_ONE_LOG += OF_SQL
OF_FILES = ('verify -o json', 'info -o json', 'report -o json', 'salvage -o json --out=OUT', 'recover -o json --out=OUT',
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
            commands.absolute() / ('kmeta' if name in ('kmeta', 'recover') else f'kmeta-{name}'),
            *['recover'] * (name == 'recover')]  # a base of release 1 has no kmeta-recover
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
