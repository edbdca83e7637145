# SPDX-License-Identifier: Apache-2.0
"""Every field and record of the newest imported release reaches every command. The cases come from tools/schemas.txt."""
import re
import struct
from collections import namedtuple
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch, compact, unsigned
from kit.commands import PROJECT, kmeta, kmeta_json

Field = namedtuple('Field', 'name type tag default')
Layout = namedtuple('Layout', 'type version fields')
UUID, SEGMENT = bytes(range(16)), f'{0:020}.log'
NUMBERS = {'bool': '>b', 'int8': '>b', 'int16': '>h', 'int32': '>i', 'int64': '>q', 'float64': '>d'}
SAMPLES = {'[]int32': [12, 11], '[]uuid': [bytes([7] * 16), bytes([8] * 16)], 'uuid': UUID, 'string': 'User:a', 'bytes': 'a'}
LEVEL = int(re.findall(r'{ "[\d.]+", \d+, (\d+), \d+ }', (PROJECT / 'libkmeta/core/record/releases.c').read_text())[-1])


def newest_layouts():
    store = (PROJECT / 'tools/schemas.txt').read_text()
    heads = re.findall(r'(?m)^layout metadata (\d+) (\d+) (\w+) \S+\.\. .*\n((?: .*\n)*)', store)
    return {name: Layout(int(number), int(version), [
        Field(field[0].lower() + field[1:], *rest)
        for field, *rest in re.findall(r'(?m)^  (\w+) (\S+)(?: nullable)?(?: tag=(\d+))?(?: default=(\S+))?', body)])
        for number, version, name, body in heads}


LAYOUTS = newest_layouts()


def encoded(kind, value):
    if kind.startswith('[]'):
        return made.array([encoded(kind[2:], each) for each in value])
    return struct.pack(NUMBERS[kind], value) if kind in NUMBERS else value if kind == 'uuid' else compact(value.encode())


def sample(field):
    return 1 if field.type in NUMBERS else SAMPLES.get(field.type, [])


def record(name, /, **values):
    layout = LAYOUTS[name]
    tags = sorted((int(f.tag), encoded(f.type, values[f.name])) for f in layout.fields if f.tag and f.name in values)
    return (bytes([1, layout.type, layout.version]) +
            b''.join(encoded(f.type, values.get(f.name, sample(f))) for f in layout.fields if not f.tag) +
            unsigned(len(tags)) + b''.join(unsigned(tag) + unsigned(len(data)) + data for tag, data in tags))


def write_log(*last):
    """Returns the point before the last records."""
    first = [made.feature('metadata.version', LEVEL), made.feature('eligible.leader.replicas.version', 1),
             made.broker(11, False), made.broker(12, False), made.topic('orders', UUID),
             made.partition(UUID, 0, [11, 12], [11, 12], 5)]
    made.write_node(Path('node'), 11)
    made.write_metadata(Path('node'), SEGMENT, made.control_batch([made.leader_change(11, [11])], 0, 1) +
                        b''.join(batch([each], offset=offset) for offset, each in enumerate([*first, *last], 1)))
    return f'node@{len(first) + 1}'


def partitions(address):
    lines = kmeta_json('dump', '--type=PARTITION_RECORD', address)
    return [line['data'] for line in lines]


@pytest.mark.parametrize('field', [f for f in LAYOUTS['PARTITION_CHANGE_RECORD'].fields if f.tag], ids=lambda f: f.name)
def test_a_changed_field_is_the_same_in_diff_history_and_a_snapshot(field):
    value = 2**40 if field.type == 'int64' else sample(field)
    before = write_log(record('PARTITION_CHANGE_RECORD', partitionId=0, **{field.name: value}))
    written = kmeta_json('dump', '--tail=1', 'node')[0]['data'][field.name]
    changed = kmeta_json('diff', before, 'node', statuses=(1,))[0]['fields']
    assert changed[field.name][1] == written
    assert kmeta_json('history', 'node', 'orders/0')[-1]['fields'] == changed
    kmeta('recover', '--out=new.checkpoint', 'node', statuses=(0, 1))
    assert partitions('new.checkpoint')[0][field.name] == written


def test_a_simulated_broker_loss_keeps_the_tagged_numbers():
    write_log()
    numbers = [f.name for f in LAYOUTS['PARTITION_RECORD'].fields if f.tag and f.type in NUMBERS]
    before, after = (kmeta_json('image', *words, 'node')[0]['topics']['orders']['partitions']['0']
                     for words in ([], ['--without=11']))
    assert (before['leader'], after['leader']) == (11, 12)
    assert numbers and [before.get(name) for name in numbers] == [after.get(name) for name in numbers]


def test_a_partition_that_a_recovery_adds_has_the_default_of_each_tagged_field():
    write_log()
    made.write_folder(Path('node/late-0'), bytes(range(1, 17)), {0: 0})
    Path('node/late-0', SEGMENT).write_bytes(made.message(0, 0, -1))
    kmeta('recover', '--voters=11', '--force', '--out=new', 'node', statuses=(0, 1))
    added = partitions(next(Path('new').glob('*/*.checkpoint')))[0]
    assert added['topicId'] != made.text_of(UUID)
    assert not [f.name for f in LAYOUTS['PARTITION_RECORD'].fields if f.tag and f.name in added]


# A record that another one undoes holds state.
@pytest.mark.parametrize('name', [name for name in LAYOUTS if f'REMOVE_{name}' in LAYOUTS and name != 'TOPIC_RECORD'])
class TestEntity:
    def test_the_report_names_it(self, name):
        write_log(record(name))
        assert kmeta_json('report', 'node')[-2]['event'] != 'other'

    def test_an_undo_changes_it_or_says_that_it_does_not(self, name):
        before = write_log(record(name))
        done = kmeta('diff', '-o', 'sh', 'node', before, statuses=(0, 1))
        kind = kmeta_json('diff', before, 'node', statuses=(1,))[0]['entity']
        assert re.search(rf'\b{kind}s?/', done.stdout + done.stderr)

    def test_a_rewind_does_not_invent_it(self, name):
        before = write_log(record(name))
        kind = kmeta_json('diff', before, 'node', statuses=(1,))[0]['entity']
        kmeta('recover', f'--out={8:020}-{1:010}.checkpoint', 'node', statuses=(0, 1))
        made.write_metadata(Path('aged'), f'{8:020}-{1:010}.checkpoint', next(Path().glob('*.checkpoint')).read_bytes())
        made.write_metadata(Path('aged'), f'{7:020}.log', batch([record(name)], offset=7))
        assert not kmeta('image', '--partial', 'aged@7', kind, statuses=(0, 1)).stdout
