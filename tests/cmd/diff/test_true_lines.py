# SPDX-License-Identifier: Apache-2.0
"""Each line of diff's summary is true, also if a state precedes the oldest snapshot."""
import pytest
from kit import aging, made
from kit.commands import TESTDATA, kmeta, kmeta_json

A, B = (bytes([number]) * 16 for number in (1, 2))
FIRST = [made.feature('metadata.version', 20), *(made.broker(node, False) for node in (1, 2, 3, 4)), made.topic('orders', A),
         *(made.partition(A, number, [1, 2, 3], [1, 2, 3], 0) for number in range(3))]
BEFORE, AFTER = 100, 150


def write_logs(earlier, between, later=()):
    """The records precede BEFORE, lie between the two points, and follow AFTER. The snapshot follows them all."""
    values = {**dict(enumerate([*FIRST, *earlier])), **dict(enumerate(between, BEFORE)), **dict(enumerate(later, AFTER))}
    aging.write_logs(values, BEFORE, 200, 210)


def words_for(node, options, is_reversed):
    points = [f'{node}@{BEFORE}', f'{node}@{AFTER}']
    return '--summary', '--partial', *options, *(reversed(points) if is_reversed else points)


def summary(node, *options, is_reversed=False):
    lines = kmeta('diff', *words_for(node, options, is_reversed), statuses=(0, 1)).stdout.splitlines()
    return [' '.join(line.split()) for line in lines if line.startswith(('  ', 'not'))]


# ---- a state before the oldest snapshot ----


def test_a_new_epoch_is_a_restart_unless_the_incarnation_is_known_to_be_the_same():
    write_logs([], [made.fence(1), made.broker(1, False, incarnation=8, epoch=101), made.broker(2, False, epoch=102)])
    assert summary('whole') == ['~ 1 restarted', '~ 2 registered again']
    assert summary('aged')[0] == summary('aged', is_reversed=True)[0] == '~ 1 restarted'


def test_a_change_from_an_unknown_leader_is_no_epoch_change():
    """The ISR of partition 1 is unknown at both points, so it did not change."""
    write_logs([], [made.partition_leader(A, 0, 2), made.partition_change(A, 1)], [made.partition_change(A, 1, isr=[1, 2])])
    assert summary('aged') == ['not listed: 1 epoch change, 1 entity with unknown values (-v lists everything)']


def test_groups_keep_the_mark_of_an_unproven_removal():
    key, names = 'leader.replication.throttled.replicas', [f'topic-{number}' for number in range(8)]
    topics = [made.topic(name, bytes([number + 10]) * 16) for number, name in enumerate(names)]
    write_logs([*topics, *(made.config(2, name, key, '0:1') for name in names[:4])],
               [*(made.config(2, name, key, '0:1') for name in names[4:]), *(made.config(2, name, key, None) for name in names)])
    assert summary('aged') == [f'~ 4 topics {key} possibly removed: topic-4, topic-5, topic-6, ...',
                               f'~ 4 topics {key} removed, previous value unknown: topic-0, topic-1, topic-2, ...']


def test_an_addition_with_unknown_values_says_so():
    topics = [bytes([number + 10]) * 16 for number in range(14)]
    write_logs([made.acl(B, 2, 'orders', 3, 'User:a', '*', 3, 3), *(made.topic(f'gone-{each[0]}', each) for each in topics)],
               [made.config(2, 'orders', 'segment.ms', '1'), made.config(2, 'orders', 'segment.ms', None),
                b'\x01\x13\x00' + B + b'\x00', *map(made.remove_topic, topics)])
    lines = summary('aged', is_reversed=True)
    assert lines[0] == '~ orders segment.ms may be set, value unknown'
    assert lines[1].startswith('+ 14 topics name unknown: ?')
    assert lines[2:] == [f'+ {made.text_of(B)} details unknown']


# ---- health ----


def entry(node, name, *options):
    return next(each for each in kmeta_json('diff', *words_for(node, options, False), statuses=(1,)) if each['name'] == name)


def test_only_a_broker_that_is_back_in_the_isr_has_recovered():
    moved = made.partition_change(A, 0, isr=[1, 2, 4], replicas=[1, 2, 4])
    write_logs([made.partition_change(A, 0, isr=[1, 2])], [moved])
    assert summary('whole')[0] == '~ recovered 1 partition: orders/0'
    assert entry('whole', 'recovered')['fields']['brokers'] == []
    write_logs([made.partition_change(A, 0, isr=[], leader=-1)], [moved, made.partition_leader(A, 0, 1)])
    assert entry('whole', 'recovered')['fields']['brokers'] == [1, 2]


def test_an_unknown_isr_omits_no_broker():
    """The leader is known at both points, since the second one comes first."""
    write_logs([], [made.partition_leader(A, 0, 1), made.partition_leader(A, 0, -1)], [made.partition_change(A, 0, isr=[1])])
    points = f'aged@{BEFORE + 2}', f'aged@{BEFORE + 1}'
    assert kmeta_json('diff', '--summary', '--partial', *points, statuses=(1,))[0]['fields']['brokers'] == [1, 2, 3]


def test_the_end_of_an_outage_is_told():
    write_logs([made.partition_change(A, number, isr=[1], leader=-1) for number in (0, 1)],
               [made.partition_leader(A, 0, 1), made.partition_leader(A, 1, 1), made.partition_change(A, 2, isr=[1])])
    assert summary('whole')[0].endswith('orders/2; 2 have a leader again')
    assert summary('whole', '--ignore=leader')[0].endswith('orders/2')


RAISED = '! under-replicated 3 partitions missing broker 3: orders/2, orders/0, orders/1; 3 are below min.insync.replicas'


@pytest.mark.parametrize('resource', [(2, 'orders'), (4, '')])
def test_a_higher_minimum_shows_the_partitions_that_fell_below_it(resource):
    write_logs([made.partition_change(A, number, isr=[1, 2]) for number in (0, 1)],
               [made.config(*resource, 'min.insync.replicas', '3'), made.partition_change(A, 2, isr=[1, 2])])
    assert summary('whole')[0] == RAISED
    assert entry('whole', 'under-replicated')['changes'] == 1
    assert sum('topics/orders/' in line for line in summary('whole', '-v')) == 1
    assert summary('whole', '--exclude=topics/orders/0')[0].startswith('! under-replicated 2 partitions')
    assert summary('whole', '--only=partitions')[0].startswith('! under-replicated 1 partition ')
    for option in '--only=configs', '--ignore=isr', '--by-name':
        assert [line[0] for line in summary('whole', option) if 'min.insync' in line] in (['~'], ['+'])
    assert all(not line.startswith('!') for line in summary('aged')[1:])


def test_a_partition_that_was_below_its_minimum_or_has_no_leader_has_not_fallen():
    write_logs([made.config(2, 'orders', 'min.insync.replicas', '2'), made.partition_change(A, 0, isr=[1]),
                made.partition_change(A, 1, isr=[1, 2], leader=-1), made.partition_change(A, 2, isr=[1, 2])],
               [made.config(2, 'orders', 'min.insync.replicas', '3')])
    assert summary('whole')[0] == '! under-replicated 1 partition missing broker 3: orders/2; 1 is below min.insync.replicas'
    assert summary('aged') == ['~ orders min.insync.replicas=3, previous value unknown']


def test_a_new_partition_in_recovery_had_an_unclean_election():
    write_logs([], [made.partition(A, 3, [1], [1], 0)[:-1] + b'\x01\x00\x01\x01', made.partition(A, 4, [1], [1], 0)])
    assert summary('whole')[0] == '! unclean-election 1 partition with possible data loss on broker 1: orders/3'


# ---- the replication factor ----


def test_a_lower_factor_shows_beside_a_partition_that_had_it_already():
    write_logs([made.partition_change(A, 0, isr=[1], replicas=[1])],
               [made.partition_change(A, number, isr=[1], replicas=[1]) for number in (1, 2)])
    assert summary('whole')[0].startswith('~ orders RF 1-3 -> 1; 2 partitions reassigned')
    assert summary('whole', '--by-name') == ['~ orders RF 1-3 -> 1']
    assert entry('whole', 'orders')['fields']['replicationFactor'] == [1, 1]
    points = '--by-name', f'whole@{BEFORE}', f'whole@{AFTER}'
    assert kmeta('diff', *points, statuses=(1,)).stdout == (
        '~ topics/orders  replicationFactor 1-3 -> 1, partitionsPerFactor 1:1,3:2 -> 1:3\n')
    assert kmeta_json('diff', *points, statuses=(1,))[0]['fields'] == {
        'replicationFactor': [1, 1], 'partitionsPerFactor': [{'1': 1, '3': 2}, {'1': 3}]}


def test_a_partition_whose_move_is_unknown_does_not_lower_the_highest_factor():
    write_logs([made.partition_change(A, number, isr=[1], replicas=[1]) for number in (0, 1)],
               [made.partition_change(A, 0, replicas=[1]), made.partition_change(A, 0, isr=[2], replicas=[2]),
                made.partition_change(A, 2, removing=[], adding=[])])
    lines = kmeta_json('diff', '--summary', '--partial', f'aged@{BEFORE + 1}', f'aged@{AFTER}', statuses=(1,))
    assert [list(each['fields']) for each in lines if each['name'] == 'orders'] == [['reassigned']]


def test_a_move_that_got_another_target_keeps_the_factor():
    write_logs([], [made.partition_change(A, 0, replicas=[1, 2, 5, 3, 4], removing=[3, 4], adding=[5])])
    assert 'RF' not in entry('whole', 'orders')['text']
    assert entry('whole', 'orders')['fields']['reassigning']['partitions'] == 1


# ---- groups ----


@pytest.mark.parametrize(('count', 'named'), [(12, ', '.join(map(str, range(11, 23)))), (13, '11, 12, 13, ...')])
def test_a_small_group_of_brokers_names_all(count, named):
    nodes = range(11, 11 + count)
    write_logs([made.broker(node, False) for node in nodes], [made.fence(node) for node in nodes])
    assert summary('whole') == [f'~ {count} brokers fenced: {named}']


@pytest.mark.parametrize('form', ['--quiet', '--summary', '--stat', '--json', '--output=text'])
def test_a_config_that_precedes_its_topic_is_a_change_of_topics_in_every_form(form):
    node = TESTDATA / 'real/kraft-3.3/node-1'
    assert kmeta('diff', '--only=topic', form, f'{node}@9', f'{node}@10', statuses=None).returncode == 1
