# SPDX-License-Identifier: Apache-2.0
"""The verdict identifies every damaged directory, and names the earliest fault."""
import itertools
import re
import shutil
from pathlib import Path

import pytest
from kit.batches import METADATA, batches
from kit.commands import TESTDATA, kmeta

pytestmark = pytest.mark.sweep
CLUSTER = TESTDATA / 'real/kraft-4.3-full'
ORIGINS = {'live': CLUSTER / 'node-1', 'saved': CLUSTER / 'node-1', 'second': CLUSTER / 'node-2', 'third': CLUSTER / 'node-3',
           'data': TESTDATA / 'nodes/two-disks/data', 'more': TESTDATA / 'nodes/two-disks/more'}
INPUTS = ['live saved', 'live saved second', 'live second third', 'data more']
SUBSETS = [(names, set(damaged)) for names in map(str.split, INPUTS) for count in (1, 2, 3)
           for damaged in itertools.combinations(names, count) if 'more' not in damaged]


def copy(*names):
    for name in names:
        shutil.copytree(ORIGINS[name], name)


def corrupt(path):
    batch = [*batches(path)][-2]
    data = bytearray(batch.path.read_bytes())
    data[batch.end_position - 1] ^= 1
    batch.path.write_bytes(data)


@pytest.mark.parametrize('command', ['info', 'verify'])
@pytest.mark.parametrize('names, damaged', SUBSETS)
def test_the_first_line_identifies_the_damaged_directories(command, names, damaged):
    copy(*names)
    for name in damaged:
        corrupt(Path(name, METADATA))
    line = kmeta(command, *names, statuses=(1,)).stdout.splitlines()[0]
    by_id = {'2': 'second', '3': 'third', **({} if 'saved' in names else {'1': 'live'})}
    named = {*re.findall(r'\w+', line), *map(by_id.get, re.findall(r'^node (\d):', line))}
    assert named & set(names) == damaged
    assert len(damaged) > 1 or not re.search(r'\balso\b', line)


@pytest.mark.parametrize('words', [['info'], ['verify'], ['verify', '--only=start'], ['verify', '--role=broker']])
def test_a_lost_segment_is_named_instead_of_the_record_that_needs_it(words):
    copy('live')
    for path in Path('live', METADATA).glob(f'{310:020}.*'):
        path.unlink()
    assert re.match('  records are missing: .* 730, .* 309', kmeta(*words, 'live', statuses=(1,)).stdout.splitlines()[1])


def test_browse_has_the_verdict_of_verify_for_every_broker():
    disks = {path.parents[1] for path in TESTDATA.rglob('partition.metadata') if path.parent.name != METADATA}
    with_log = [disk for disk in sorted(disks) if any(path.stat().st_size for path in disk.glob(f'{METADATA}/*.log'))]
    assert len(with_log) > 20
    # Before Kafka 3.7, a broker registers no directories.
    shutil.copytree(TESTDATA / 'real/kraft-3.3/node-1', 'old')
    Path('old/orders-0').mkdir()
    for disk in [*with_log, 'old']:
        verdict = kmeta('verify', disk, statuses=(0, 1, 2)).stdout
        screen = kmeta('browse', '--print', disk, statuses=(0, 1)).stdout
        assert re.search(r'\w+', screen)[0] == re.search(r'\w+', verdict)[0], disk


def test_a_corrupt_old_snapshot_is_harmless_beside_other_nodes():
    copy('live', 'second', 'third')
    corrupt(min(Path('live', METADATA).glob('*.checkpoint')))
    assert 'Kafka will not read it' in kmeta('verify', 'live', 'second', 'third', statuses=(1,)).stdout


def test_the_word_has_its_color_after_a_path():
    copy('live', 'second', 'third')
    corrupt(Path('live', METADATA))
    Path('live/meta.properties').unlink()
    line = kmeta('info', '--color=always', 'live', 'second', 'third', statuses=(1,)).stdout.splitlines()[0]
    assert '\x1b[1;31mdamaged' in line
    assert line.count('live') == 1
