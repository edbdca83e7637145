# SPDX-License-Identifier: Apache-2.0
"""After a hole, topics get their names from snapshots, and each part of a search is a part of the whole."""
import json
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch
from kit.commands import TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

NO_OP = b'\x01\x14\x00\x00'
NODE = Path('node')


def uuid(name):
    return name.lower().encode().ljust(16, b'.')


def create(name):
    return [made.topic(name, uuid(name)), made.partition(uuid(name), 0, [1, 2], [1, 2], 0)]


def change(name):
    return [made.partition_leader(uuid(name), 0, 2)]


class Log:
    """Builds a node, and knows the true name in each partition change."""

    def __init__(self):
        shutil.rmtree(NODE, ignore_errors=True)
        self.data, self.end, self.alive, self.changes = b'', 0, [], {}
        self.add([NO_OP] * 2)

    def add(self, values, harm=None, time=TIME):
        data = batch(values, offset=self.end, time=time)
        self.data += harm(data) if harm else data
        self.end += len(values)

    def create(self, name, **how):
        self.alive.append(name)
        self.add(create(name), **how)

    def change(self, name, **how):
        self.changes[self.end] = name
        self.add(change(name), **how)

    def remove(self, name, **how):
        self.alive.remove(name)
        self.add([made.remove_topic(uuid(name))], **how)

    def snapshot(self, cut=0):
        content = made.checkpoint([], [value for name in self.alive for value in create(name)], 1)
        made.write_metadata(NODE, f'{self.end:020}-{1:010}.checkpoint', content[:cut or None])

    def write(self):
        made.write_metadata(NODE, f'{0:020}.log', self.data)


def lose(_):
    return b''


def spoil(data):
    """Changes the checksum, and a name's first letter if there is one."""
    return data[:17] + bytes([data[17] ^ 1]) + data[18:].replace(b'T', b'X', 1)


def names_in(rows):
    return {row['offset']: row['topic'] for row in rows}


def dumped(*words):
    return names_in(kmeta_json('dump', '--names', '--type=PARTITION_CHANGE', *words, NODE, statuses=None))


def selected(order=''):
    query = f"select offset, topic from records where type = 'PARTITION_CHANGE_RECORD' {order}"
    return names_in(kmeta_json('sql', '--salvage', NODE, query, statuses=None))


@pytest.mark.parametrize('harm', [lose, spoil])
def test_all_readers_take_names_from_the_snapshots_in_and_after_a_hole(harm):
    log = Log()
    log.create('Tgone', harm=harm)
    log.snapshot()
    log.create('Tkept', harm=harm)
    for name in 'Tgone', 'Tkept':
        log.change(name)
    log.remove('Tgone')
    log.snapshot(cut=100)
    log.add([NO_OP])
    log.snapshot()
    log.write()
    first = min(log.changes)
    assert dumped('--salvage') == dumped('--salvage', '--reverse') == dumped(f'--offset={first}..') == log.changes
    assert selected() == selected('order by offset desc') == log.changes
    for filters in (), ('--topic=T*',):
        counted = kmeta_json('stat', *filters, NODE, statuses=None)[0]['topics']
        assert sorted(topic['topic'] for topic in counted) == ['Tgone', 'Tkept']
    screen = kmeta('browse', '--print', '--size=150x30', '--command=G', NODE, statuses=None).stdout
    history = kmeta('history', '--partial', NODE, 'topics/*', statuses=None).stdout
    assert all(f'{name}/0' in text for name in ('Tgone', 'Tkept') for text in (screen, history))


def test_a_corrupt_batch_names_a_topic_only_when_salvaging():
    log = Log()
    log.create('Tonly', harm=spoil)
    log.add([NO_OP])
    log.change('Tonly')
    log.write()
    [offset] = log.changes
    assert dumped('--salvage') == dumped('--salvage', f'--offset={offset}') == selected() == {offset: 'Xonly'}
    assert dumped(f'--offset={offset}') == {offset: None}
    assert 'topic name is unknown' in kmeta('dump', '--topic=Tonly', f'--offset={offset}', NODE, statuses=None).stderr


def test_a_corrupt_batch_neither_renames_nor_deletes_a_topic():
    log = Log()
    log.create('Tsafe')
    log.add([*create('Tsafe'), made.remove_topic(uuid('Tsafe'))], harm=spoil)
    log.change('Tsafe')
    log.write()
    assert dumped('--salvage') == dumped('--salvage', '--reverse') == selected() == log.changes


def test_a_range_of_times_has_the_names_of_batches_that_it_skips():
    log = Log()
    for name in 'Ta', 'Tb':
        log.add([NO_OP], time=TIME + 9000)
        log.create(name)
        log.change(name, time=TIME + 9000)
    log.write()
    assert dumped(f'--time=@{TIME + 9000}..') == selected(f'and timestamp >= {TIME + 9000}') == log.changes


def test_repeated_look_ups_of_a_deletion_have_its_name():
    log = Log()
    log.create('Tonce')
    log.remove('Tonce')
    log.write()
    query = 'select topic from json_each(?) cross join records on offset = value'.replace('?', "'[2,3,4,4,4,3]'")
    assert [row['topic'] for row in kmeta_json('sql', NODE, query)] == ['Tonce'] * 6


def write_random_log(rng):
    log = Log()
    for number in range(60):
        how = {'harm': rng.choice([None] * 8 + [spoil, spoil, lose])}
        match rng.randrange(8) if log.alive else 0:
            case 0 | 1:
                log.create(f'T{number}', **how)
            case 2:
                log.remove(rng.choice(log.alive), **how)
            case 3 if rng.random() < 0.4:
                log.snapshot(cut=rng.choice([0, 0, 100]))
            case _:
                log.change(rng.choice(log.alive), **how)
    log.write()
    return log.end


def check_parts(path, search, tail, first):
    def lines(*words, source=path, **options):
        return kmeta('dump', '-q', '--salvage', '--json', '--names', search, *words, source, statuses=None,
                     may_be_silent=True, **options).stdout.splitlines()

    def later(given):
        return [line for line in given if json.loads(line)['offset'] >= first]

    whole = lines()
    assert whole
    assert lines('--reverse') == whole[::-1]
    assert lines(f'--tail={tail}') == whole[-tail:]
    assert lines(f'--offset={first}..') == later(whole)
    segment = min(path.rglob('*.log'))
    with segment.open('rb') as once, segment.open('rb') as again:
        assert lines(f'--offset={first}..', source='-', stdin=once) == later(lines(source='-', stdin=again))


def test_ranges_tails_and_reversed_searches_are_parts_of_the_whole():
    for number, rng in lots(300, fewest=6):
        end = write_random_log(rng)
        search, tail, first = rng.choice(['--topic=T*,X*', '--grep=T']), rng.randint(1, 40), rng.randrange(end)
        with told(number, [search, f'tail {tail}, from {first}']):
            check_parts(NODE / METADATA, search, tail, first)


@pytest.mark.parametrize(('tail', 'first'), [(30, 157), (150, 100)])
def test_the_parts_of_a_search_have_the_names_of_a_salvaged_batch(tail, first):
    check_parts(TESTDATA / 'faults/bitflip-crc', '--grep=bulk', tail, first)


def test_no_ops_with_names_are_printed_as_if_one_by_one():
    made.write_metadata(NODE, f'{0:020}.log', b''.join(batch([NO_OP], offset=n, time=TIME + 499 * n) for n in range(1300)))
    for zone in 'UTC', 'Asia/Kolkata':
        words = 'dump', '--json', '--names', NODE
        assert kmeta(*words, env={'TZ': zone}).stdout == kmeta(*words, '--limit=9999', env={'TZ': zone}).stdout


@pytest.mark.parametrize(('fault', 'tails'), [
    ('bitflip-base-offset', [100, 105, 157, 170]), ('offset-backwards', [2, 3]), ('offset-duplicate', [2]),
    ('offset-negative', [2, 8]), ('offset-delta-not-increasing', [2]), ('offset-overflow', [1, 2])])
def test_a_tail_is_the_end_of_the_whole_even_if_offsets_go_back(fault, tails):
    def records(*words):
        return kmeta_json('dump', '--salvage', *words, TESTDATA / 'faults' / fault, statuses=(0, 2))

    whole = [(each['offset'], each['timestamp']) for each in records()]
    for tail in tails:
        assert [(each['offset'], each['timestamp']) for each in records(f'--tail={tail}')] == whole[-tail:] != []


def test_a_tail_has_only_its_own_batch_headers_if_the_last_batch_ends_before_it_begins():
    sound = b''.join(batch([made.NO_OP], offset=offset) for offset in range(9))
    Path('odd.log').write_bytes(sound + batch([made.NO_OP], offset=9, last_delta=-5))
    said = kmeta('dump', '--tail=1', '-o', 'kafka', 'odd.log', statuses=(0, 2)).stdout
    assert [line.split()[1] for line in said.splitlines() if line.startswith('baseOffset')] == ['9']
