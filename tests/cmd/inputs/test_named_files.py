# SPDX-License-Identifier: Apache-2.0
"""FILES AS INPUTS in kmeta(7), for every command that kmeta help lists. The whole directory gives the right answers."""
import dataclasses
import functools
import re
import shutil
from pathlib import Path

import pytest
from kit.batches import METADATA, resealed
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json

pytestmark = pytest.mark.sweep
NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
EMPTY, SNAPSHOT = sorted(path.name for path in (NODE / METADATA).glob('*.checkpoint'))
A, B, C, D = SEGMENTS = sorted(path.name for path in (NODE / METADATA).glob('*.log'))
ENDS = {EMPTY: 0, SNAPSHOT: 580, A: 310, B: 730, C: 1148, D: 1174}
ALARM = re.compile(r'\b(damaged|corrupt)\b')
ANY = {'statuses': (0, 1, 2)}

# The files, and whether they have a state.
SHAPES = {'segments': (SEGMENTS, True), 'snapshots': ([EMPTY, SNAPSHOT], True), 'snapshot': ([SNAPSHOT], True),
          'all': ([*SEGMENTS, EMPTY, SNAPSHOT], True), 'start': ([A, B], True), 'middle': ([B, C], False),
          'snapshot and rest': ([SNAPSHOT, B, C, D], True), 'snapshot and next': ([B, SNAPSHOT], True),
          'older snapshot': ([EMPTY, *SEGMENTS], True)}


@dataclasses.dataclass
class Files:
    folder: Path
    names: list
    has_state: bool

    def __post_init__(self):
        self.paths = [self.folder / name for name in self.names]
        self.end = max(map(ENDS.get, self.names))
        self.is_loose = self.folder.name != METADATA
        self.is_behind = not self.is_loose and self.end < ENDS[D]
        self.offsets = [offset for name in self.names if name in SEGMENTS for offset in range(int(name[:20]), ENDS[name])]

    def state(self, *words, then=()):
        """Returns the output of a command that needs a state, or None after a rightful refusal."""
        done = kmeta(*words, *self.paths, *then, statuses=(0,) if self.has_state else (2,))
        assert not ALARM.search(done.stderr)
        assert not self.has_state or ('for the latest state' in done.stderr) == self.is_behind
        return done.stdout if self.has_state else None


@functools.cache
def truth(end, *words):
    return kmeta(*words, f'{NODE}@{end}').stdout


def same_state(path, end):
    return kmeta('image', '-o', 'hash', path).stdout[:64] == truth(end, 'image', '-o', 'hash')[:64]


def judge_dump(f):
    assert kmeta('dump', '--json', *f.paths).stdout == ''.join(kmeta('dump', '--json', path).stdout for path in f.paths)


def judge_diff(f):
    done = kmeta('diff', '--json', '--only=topics', *f.paths, **ANY)
    assert not ALARM.search(done.stderr)
    assert done.returncode == (1 if f.names == [EMPTY, SNAPSHOT] or (f.names == SEGMENTS and not f.is_loose) else 2)


def judge_browse(f):
    screen = kmeta('browse', '--print', '--size=200x30', '--command=G', *f.paths).stdout
    assert not ALARM.search(screen.partition('\n')[0])
    assert not f.offsets or str(f.end - 1) in screen


def judge_verify(f):
    assert kmeta_json('verify', *f.paths)[-1]['summary']['bytes'] >= sum(path.stat().st_size for path in f.paths)


def judge_info(f):
    node, last = kmeta_json('info', *f.paths)
    assert node['endOffset'] == (f.end if f.is_loose or len(f.names) == 1 else ENDS[D])
    assert not [step for step in last['summary']['steps'] if step['kind'] != 'cure-cause' and '--out' in str(step)]


def judge_report(f):
    summary = kmeta_json('report', *f.paths, statuses=(0, 1))[-1]['summary']
    assert len(summary['nodes']) == 1
    assert not f.has_state or summary['after']['topics'] == truth(f.end, 'topics', '-o', 'csv').count('\n') - 1


def judge_image(f):
    assert f.state('topics', '-o', 'csv') in (None, truth(f.end, 'topics', '-o', 'csv'))


def judge_history(f):
    def changes(*inputs):
        rows = kmeta_json('history', *inputs, 'topics/orders', statuses=(0, 1) if f.has_state else (2,))
        return [row for row in rows if row['by'] and ENDS[SNAPSHOT] <= row['offset'] < f.end]
    assert changes(*f.paths) == (changes(NODE) if f.has_state else [])


def judge_sql(f):
    query = "select offset from records where topic = 'orders' and type = 'PARTITION_CHANGE_RECORD'"
    if f.has_state or not f.is_loose:
        assert kmeta_json('sql', *f.paths, query, statuses=(0, 1)) == [
            row for row in kmeta_json('sql', NODE, query) if row['offset'] in f.offsets]
    if not f.has_state and not f.is_loose:
        assert len(kmeta_json('sql', *f.paths, 'select distinct log from records')) == len(f.paths)


def judge_stat(f):
    assert sum(row['records'] for row in kmeta_json('stat', *f.paths) if row['address'].endswith('.log')) == len(f.offsets)


def judge_redact(f):
    kmeta('redact', f'--out={f.names[0]}', *f.paths, statuses=(2,) if len(f.names) > 1 else (0,))


def judge_salvage(f):
    done = kmeta('salvage', '-q', '--out=new', *f.paths, statuses=(int(f.is_behind),) if f.has_state else (2,))
    assert not f.has_state or (same_state('new', f.end) and ('not in the named files' in done.stderr) == f.is_behind)


def judge_recover(f):
    assert f.state('recover', '--exact', '--out=new.checkpoint') is None or same_state('new.checkpoint', f.end)


# Fetch and collect take no such files, and snapshot is recover.
COMMANDS = [name for name in re.findall(r'(?m)^  ([a-z]+)  +[a-z]', kmeta('help').stdout)
            if name not in ('fetch', 'collect', 'snapshot') and (name == 'recover' or (BIN / f'kmeta-{name}').exists())]


def copies(folder, *names):
    Path(folder).mkdir(parents=True)
    return [Path(shutil.copyfile(NODE / METADATA / name, Path(folder, name))) for name in names]


@pytest.mark.parametrize('is_loose', [False, True])
@pytest.mark.parametrize('shape', SHAPES)
def test_every_command(shape, is_loose):
    names, has_state = SHAPES[shape]
    files = Files(copies('downloads', *names)[0].parent if is_loose else NODE / METADATA, names, has_state)
    assert len(COMMANDS) >= 10
    for command in COMMANDS:
        globals()[f'judge_{command}'](files)


@pytest.mark.parametrize('command', ['salvage', 'recover'])
def test_every_format_states_the_lost_end(command):
    lost, files = 'offsets 730..1173 are not in the named files', [NODE / METADATA / name for name in (A, B)]
    for style in ('text', 'json', 'sh'):
        done = kmeta(command, f'--out={style}', '-o', style, *files, statuses=(1,))
        assert lost in done.stdout and (style != 'json' or '"lost":true' in done.stdout)
    assert lost in kmeta(command, '-q', '--dry-run', *files, statuses=(1,)).stderr
    assert lost not in kmeta(command, '--dry-run', *files, NODE.parent / 'node-2', **ANY).stdout


def test_a_snapshot_that_was_left_out_gives_neither_state_nor_names():
    bad, *named = copies('log', SNAPSHOT, EMPTY, *SEGMENTS)
    bad.write_bytes(resealed(bad.read_bytes().replace(b'\7orders', b'\7orderQ')))
    assert 'orderQ' in kmeta('dump', f'log/{C}').stdout
    assert 'orderQ' not in kmeta('dump', *named).stdout
    if 'sql' in COMMANDS:
        assert 'orderQ' not in kmeta('sql', f'log/{A}', f'log/{C}', 'select distinct topic from records').stdout
    kmeta('recover', '--exact', '--out=new.checkpoint', *named)
    assert same_state('new.checkpoint', ENDS[D])


def test_a_renamed_snapshot_names_the_topics_of_a_segment():
    [snapshot], [segment] = copies('a', SNAPSHOT), copies('b', C)
    words = 'dump', '--topic=orders', '--type=PARTITION_CHANGE'
    assert kmeta(*words, segment, snapshot.rename('old.bin')).stdout == kmeta(*words, NODE / METADATA / C).stdout


@pytest.mark.skipif('browse' not in COMMANDS, reason='built without kmeta-browse')
@pytest.mark.parametrize('names', [[B], [B, C], [SNAPSHOT, B]])
def test_browse_finds_the_names_beside_the_files(names):
    screen = kmeta('browse', '--print', '--size=200x30', '--topic=tiny', *(NODE / METADATA / name for name in names)).stdout
    assert re.search(r'312 .*REMOVE_TOPIC +tiny', screen)


def test_the_only_segment_of_a_node_is_its_log():
    _, segment = copies(f'node/{METADATA}', SNAPSHOT, B)
    assert kmeta('topics', '-o', 'csv', segment).stdout == truth(ENDS[B], 'topics', '-o', 'csv')


@pytest.mark.parametrize('command', ['info', 'verify'])
def test_sound_consecutive_segments_need_no_salvage(command):
    first, _ = copies('downloads', B, C)
    assert 'salvage' not in kmeta(command, 'downloads', statuses=(1,)).stdout
    first.write_bytes(first.read_bytes().replace(b'after', b'aFter'))
    assert 'salvage' in kmeta('info', 'downloads', statuses=(1,)).stdout
