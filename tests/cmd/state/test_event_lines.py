# SPDX-License-Identifier: Apache-2.0
"""The lines of a report's events say only what is true."""
import itertools
import re
import struct
from pathlib import Path

from kit import aging, made
from kit.batches import TIME, batch
from kit.commands import TESTDATA, kmeta, kmeta_json

A = bytes([1]) * 16
FIRST = [made.feature('metadata.version', 20), *(made.broker(node, False) for node in (1, 2, 3)), made.topic('orders', A),
         *(made.partition(A, number, [1, 2, 3], [1, 2, 3], 0) for number in range(2))]
START = 100


def write_logs(*values, first=FIRST):
    aging.write_logs({**dict(enumerate(first)), **dict(enumerate(values, START))}, START, 200, 210)


def line_of(word, *options, node='whole'):
    said = kmeta('report', f'--since={START}', *(options or ('--summary', '-v')), node).stdout
    return next(line for line in said.splitlines()[1:] if word in line)


def rows():
    """The merged events of a page."""
    return re.findall(r'<td class="what">(.*?)</td>', kmeta('report', '-o', 'html', f'--since={START}', 'whole').stdout)


def row_of(words):
    return next(row for row in rows() if row.startswith(words))


def test_an_unregistered_broker_is_neither_still_down_nor_back():
    write_logs(made.fence(2), made.unregister(2))
    assert line_of('broker-fenced').endswith('stopped on purpose')
    assert line_of('broker-fenced', '-v', '--only=broker-fenced').endswith('stopped on purpose')
    write_logs(made.fence(2), made.fence(3), made.unregister(2))
    assert row_of('broker fenced').endswith('; 1 of 2 still down at the end')


def test_an_incident_that_goes_on_does_not_call_an_unregistered_broker_still_down():
    write_logs(made.fence(2), made.fence(3), made.unregister(2))
    assert line_of('broker-fenced', '--summary', '--verbose').endswith('; 1 of 2 still down at the end')


def test_a_broker_that_returns_after_its_unregistration_is_counted_once():
    write_logs(made.fence(2), made.fence(3), made.unregister(2), made.broker(2, True), made.unfence(2))
    assert row_of('broker fenced').endswith('back after at least 4s; 1 of 2 still down at the end')


def test_a_merged_line_counts_changes():
    write_logs(*(made.partition_leader(A, 0, leader) for leader in (-1, 1, -1, 1, -1)),
               *(made.partition_change(A, 1, replicas=order) for order in ([2, 1, 3], [1, 2, 3], [2, 1, 3])))
    assert ': 3 leaders lost' in row_of('leaders lost')
    assert row_of('replicas reordered').endswith(': 3 partition changes')
    assert ': 1 partition lost its leader' in line_of('leaders-lost', '-v')
    assert line_of('replicas-reordered', '-v').endswith(': 1 partition')


def test_created_topics_count_partitions():
    topics = [bytes([number]) * 16 for number in (2, 3)]
    values = [[made.topic(f'new-{each[0]}', each), made.partition(each, 0, [1], [1], 0)] for each in topics]
    made.write_metadata(Path('whole'), f'{START:020}.log',
                        b''.join(batch(each, offset=START + 2 * at) for at, each in enumerate(values)))
    assert row_of('topic created') == 'topic created  topics/new-2, topics/new-3 (2 events): 2 partitions'


def test_a_merged_line_names_its_entities_or_says_that_there_are_more():
    def users(*names):
        write_logs(*(made.quota(f'[["user", "{name}"]]', rate) for rate, name in enumerate(names, 1)))
        return row_of('quota').replace('quotas/user:', '')

    assert users('a', 'a').startswith('quota  a (2 events)  producer_byte_rate=1')
    assert users('a', 'b', 'a', 'c', 'b') == 'quota  a, b, c (5 events)'
    assert users('a', 'b', 'c', 'd') == 'quota  a, b, c, ... (4 events)'


def test_a_long_list_has_every_event_and_calls_no_broker_still_down_that_returns():
    count = 4500
    values = [*FIRST, made.fence(3), *(made.quota('[["user", "a"]]', rate) for rate in range(count)), made.unfence(3)]
    made.write_metadata(Path('long'), f'{0:020}.log', b''.join(batch([each], offset=at) for at, each in enumerate(values)))
    said = kmeta('report', '-v', 'long').stdout
    assert re.findall(r'(?m)^. \S+ +@(\d+) ', said) == [str(each['offset']) for each in kmeta_json('report', 'long')[:-1]]
    assert said.count(' quota ') == count and 'still down' not in said and '1 broker was fenced' in said


def test_a_ticket_has_room_for_a_deleted_topic():
    write_logs(*(made.config(2, 'orders', f'key.{number}', '1') for number in range(70)), made.remove_topic(A))
    said = kmeta('report', '-o', 'markdown', f'--since={START}', 'whole').stdout
    assert 'topic orders: deleted' in said and 'more; use -o text' in said


def test_many_deleted_topics_leave_room_for_an_incident():
    topics = {bytes([number + 2]) * 16: first + second for number, (first, second) in enumerate(itertools.product(
        ['pay', 'log', 'usr', 'ads', 'geo', 'crm'], ['ments', 'stream', 'feed', 'data', 'sink', 'queue', 'bus', 'hub']))}
    values = [*FIRST, *(made.topic(name, uuid) for uuid, name in topics.items()),
              *(made.partition(uuid, 0, [1], [1], 0) for uuid in topics)]
    later = [*map(made.remove_topic, topics), made.partition_change(A, 0, isr=[1, 2])]
    made.write_metadata(Path('node'), f'{0:020}.log', batch(values) + b''.join(
        batch([each], offset=len(values) + n, time=TIME + 7200000 * (n + 1)) for n, each in enumerate(later)))
    said = kmeta('report', '-o', 'markdown', 'node').stdout
    assert 'topic payments: deleted' in said and '(ongoing) broker 3 fell out of sync' in said


def test_a_known_shrink_after_an_unknown_one_is_counted():
    write_logs(*(made.partition_change(A, number, isr=isr) for isr in ([1, 2], [1, 2, 3], [1, 2]) for number in (0, 1)))
    assert 'at least 2 partitions still under-replicated' in kmeta('report', 'aged').stdout


def test_a_start_that_repeats_the_cordoned_directories_is_routine():
    node = TESTDATA / 'real/kraft-4.4/node-1'
    events = kmeta_json('report', node)[:-1]
    repeats = [each for each in events if 'repeats the cordoned' in each.get('detail', '')]
    assert {each['event'] for each in repeats} == {'broker-changed'}
    assert 'directories-changed' not in {each['event'] for each in events}
    assert {each['episode'] for each in kmeta_json('report', '--summary', f'--offset={repeats[0]["offset"]}', node)
            if each.get('events', {}).get('broker-changed')} == {'routine'}


def test_an_isr_that_was_unknown_is_not_said_to_have_shrunk():
    """Both ISRs grow from one replica to two."""
    write_logs(*(made.partition_change(A, number, isr=[1, 2]) for number in (0, 1)),
               *(made.partition_change(A, number, isr=[1, 2, 3]) for number in (0, 1)),
               first=[*FIRST, *(made.partition_change(A, number, isr=[1]) for number in (0, 1))])
    said = kmeta('report', '--summary', '-v', 'aged').stdout
    assert 'isr-changed' in said and not re.search(r'fell out of sync|\d partitions? under-replicated', said)


def test_one_assignment_of_directories_counts_changes():
    def assign(*directories):
        value = made.array(directories)
        return b'\x01\x05\x01' + struct.pack('>i', 0) + A + bytes([1, 8, len(value)]) + value
    write_logs(assign(*[A] * 3))
    assert ': 1 partition change' in line_of('directories-assigned')


def test_an_outage_without_a_fencing_begins_with_a_registration():
    assert 'broker 2 registered' in kmeta('report', '--summary', TESTDATA / 'cases/registration-before-the-snapshot').stdout


def test_a_change_of_voters_names_those_that_left_or_joined():
    sets = [9, 7, 1], [9, 1], [9, 1, 5], [5, 3]
    records = [made.dynamic_voters({node: bytes([node]) * 16 for node in each})[1] for each in sets]
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(
        made.control_batch([record], offset, 1) for offset, record in enumerate(records)))
    assert [each['detail'] for each in kmeta_json('report', 'node')[:-1]] == [
        'voters=[9,7,1]', 'voter 7 left; voters=[9,1]', 'voter 5 joined; voters=[9,1,5]',
        'voters 1 and 9 left; voter 3 joined; voters=[5,3]']


def test_an_empty_rack_differs_from_none():
    write_logs(made.broker(1, True, incarnation=8, rack=''), made.broker(2, True, incarnation=8))
    events = kmeta_json('report', f'--since={START}', 'whole')[:-1]
    assert ['changed: rack' in each['detail'] for each in events if each['event'] == 'broker-restarted'] == [True, False]
