# SPDX-License-Identifier: Apache-2.0
"""Diff tells whether the leaders are back, and prints the file that puts the replicas back."""
import json
from pathlib import Path

import pytest
from kit import aging, made
from kit.batches import batch
from kit.commands import kmeta, kmeta_json

A, B, C = (bytes([number]) * 16 for number in (1, 2, 3))
CLUSTER = [made.feature('metadata.version', 20), *(made.broker(node, False) for node in (1, 2, 3, 4))]
FIRST = [*CLUSTER, made.topic('orders', A),
         *(made.partition(A, number, each, each, 0) for number, each in enumerate(([1, 2], [3, 1], [3, 2])))]
START = 100


def write_logs(*values):
    aging.write_logs({**dict(enumerate(FIRST)), **dict(enumerate(values, START))}, START, 200, 210)


def begin(number, old, new):
    adding, removing = [each for each in new if each not in old], [each for each in old if each not in new]
    return made.partition_change(A, number, replicas=[*new, *removing], adding=adding, removing=removing)


def end(number, new):
    return made.partition_change(A, number, isr=new, leader=new[0], replicas=new, adding=[], removing=[])


# ---- leaders ----

def imbalance(*words):
    return [each for each in kmeta_json('diff', '--summary', *words, statuses=(0, 1)) if each['name'] == 'imbalance']


def test_the_summary_names_the_broker_that_lost_most_leaders():
    write_logs(made.partition_leader(A, 0, 2), made.partition_leader(A, 1, 1), made.partition_leader(A, 2, 2),
               made.partition_leader(A, 0, 1), made.partition_leader(A, 1, 3), made.partition_leader(A, 2, 3))
    [entry] = imbalance(f'whole@{START}', f'whole@{START + 3}')
    assert entry['text'] == '0 -> 3 partitions not on their preferred leader; broker 3 leads 2 -> 0'
    assert entry['fields'] == {'partitions': [0, 3], 'broker': 3, 'leads': [2, 0]}
    assert imbalance('--topic=orders/0', f'whole@{START}', f'whole@{START + 3}')[0]['fields'] == {
        'partitions': [0, 1], 'broker': 1, 'leads': [1, 0]}
    assert imbalance(f'whole@{START + 3}', 'whole')[0]['fields']['partitions'] == [3, 0]
    assert not imbalance(f'whole@{START}', 'whole')
    assert not imbalance('--ignore=leader', f'whole@{START}', f'whole@{START + 3}')


def test_an_unknown_leader_is_no_imbalance():
    write_logs(made.partition_leader(A, 0, 2), made.partition_leader(A, 0, 1), made.partition_leader(A, 1, 1))
    assert not imbalance(f'aged@{START}', 'aged')
    assert imbalance(f'aged@{START + 1}', 'aged')[0]['fields'].items() >= {
        'partitions': [1, 0], 'unknown': ['partitions', 'broker', 'leads']}.items()


def test_only_topics_shows_the_harm_of_a_moved_partition_and_then_counts_all():
    write_logs(made.partition_change(A, 0, replicas=[1, 4], isr=[1]), made.partition_change(A, 1, isr=[3]),
               made.partition_leader(A, 2, -1))
    said = kmeta('diff', '--summary', '--only=topic', f'whole@{START}', 'whole', statuses=(1,)).stdout
    assert [line for line in said.splitlines() if '!' in line] == [
        '  ! under-replicated  2 partitions missing brokers 1 and 4: orders/0, orders/1']
    assert not kmeta('diff', '--summary', '--only=topic', f'whole@{START + 1}', 'whole').stdout


# ---- replicas ----

def reassignment(*words, status=1):
    return kmeta('diff', '-o', 'reassignment', *words, statuses=(status,))


def moves(said):
    document = json.loads(said.stdout)
    return {f'{each["topic"]}/{each["partition"]}': each['replicas'] for each in document['partitions']}


def test_the_file_has_the_moved_partitions_in_the_order_of_the_second_state():
    write_logs(begin(0, [1, 2], [4, 2]), end(0, [4, 2]), made.partition_change(A, 1, replicas=[1, 3]),
               made.partition_leader(A, 2, 2))
    assert reassignment('whole', f'whole@{START}').stdout == (
        '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2]},'
        '{"topic":"orders","partition":1,"replicas":[3,1]}]}\n')
    assert not reassignment('whole', f'whole@{START}').stderr
    forward = reassignment(f'whole@{START}', 'whole')
    assert moves(forward) == {'orders/0': [4, 2], 'orders/1': [1, 3]} and 'is not an undo' in forward.stderr
    assert moves(reassignment('--topic=orders/1', 'whole', f'whole@{START}')) == {'orders/1': [3, 1]}
    assert 'kmeta diff -o reassignment' in kmeta('diff', '-o', 'sh', 'whole', f'whole@{START}', statuses=(1,)).stderr


def test_without_a_difference_nothing_is_printed_even_during_a_move():
    write_logs(begin(0, [1, 2], [4, 2]), made.partition_change(A, 0, isr=[1]))
    said = reassignment('whole', f'whole@{START + 1}', status=0)
    assert not said.stdout and 'no replicas differ' in said.stderr


def test_a_move_in_the_first_state_needs_additional_even_if_it_is_not_listed():
    write_logs(begin(0, [1, 2], [4, 2]), end(1, [4, 1]))
    one, both = (reassignment(*options, 'whole', f'whole@{START}') for options in (['--topic=orders/1'], []))
    assert '--additional' in one.stderr and '--cancel' not in one.stderr
    assert moves(both) == {'orders/0': [1, 2], 'orders/1': [3, 1]} and '--cancel' in both.stderr


def test_a_move_that_only_removes_is_taken_back_although_the_replicas_are_equal():
    write_logs(made.partition_change(A, 0, removing=[2]))
    assert moves(reassignment('whole', f'whole@{START}')) == {'orders/0': [1, 2]}


def test_a_partition_inside_a_move_is_left_out_with_the_point_before_it():
    write_logs(begin(0, [1, 2], [3, 2]), end(0, [3, 2]), begin(0, [3, 2], [4, 2]), begin(0, [3, 2], [1, 2]), end(0, [1, 2]),
               end(1, [4, 1]))
    said = reassignment('whole', f'whole@{START + 4}')
    assert moves(said) == {'orders/1': [3, 1]}
    assert 'left out orders/0: the second state is inside a reassignment' in said.stderr and f'use @{START + 2},' in said.stderr
    assert moves(reassignment('whole', f'whole@{START + 2}'))['orders/0'] == [3, 2]


@pytest.mark.parametrize(('later', 'reason'), [
    ([], 'not in the first state'),
    ([made.topic('orders', B), made.partition(B, 0, [4], [4], 0)], 'the topic has another ID in the first state')])
def test_a_deleted_or_recreated_topic_is_left_out_and_named(later, reason):
    write_logs(made.remove_topic(A), *later)
    said = reassignment('whole', f'whole@{START}')
    assert not said.stdout and f'left out orders/0, orders/1, orders/2: {reason}\n' in said.stderr


def test_a_broker_that_is_not_registered_is_refused():
    write_logs(end(0, [1, 4]), end(2, [3, 4]), made.unregister(2))
    said = reassignment('whole', f'whole@{START}', status=2)
    assert not said.stdout and 'orders/0 needs broker 2, which is not registered' in said.stderr


def test_a_fenced_broker_is_named():
    write_logs(end(0, [1, 4]), made.fence(2))
    assert 'broker 2 is fenced in the first state' in reassignment('whole', f'whole@{START}').stderr


def test_unknown_replicas_are_refused_and_known_ones_of_a_partial_state_are_not():
    write_logs(end(0, [4, 2]), made.partition_change(A, 1, isr=[3]), end(0, [3, 4]))
    said = reassignment('aged', f'aged@{START}', status=2)
    assert not said.stdout and 'the replicas of orders/0 are unknown in the second state' in said.stderr
    assert 'unknown in the first state' in reassignment(f'aged@{START}', 'aged', status=2).stderr
    assert moves(reassignment('aged', f'aged@{START + 1}')) == {'orders/0': [4, 2]}


def test_a_hole_is_refused():
    write_logs(end(0, [4, 2]))
    made.write_metadata(Path('whole'), f'{300:020}.log', batch([end(1, [4, 1])], offset=300))
    assert not reassignment('whole', f'whole@{START}', status=2).stdout


def test_more_partitions_than_a_controller_applies_are_refused():
    for name, replicas in ('a', [1]), ('b', [2]):
        partitions = [made.partition(A, number, replicas, replicas, 0) for number in range(10_000)]
        Path(f'{name}.checkpoint').write_bytes(made.checkpoint([], [
            *CLUSTER, made.topic('big', A), *partitions, made.topic('one', B), made.partition(B, 0, replicas, replicas, 0)], 1))
    said = reassignment('a.checkpoint', 'b.checkpoint', status=2)
    assert not said.stdout and '10001 partitions differ' in said.stderr and '--topic' in said.stderr
    assert len(moves(reassignment('--topic=big', 'a.checkpoint', 'b.checkpoint'))) == 10_000


@pytest.mark.parametrize('option', ['--by-name', '--stat', '--summary', '--name-only', '--limit=1', '--only=acls'])
def test_options_that_would_falsify_the_file_are_refused(option):
    assert '-o reassignment' in reassignment(option, 'a', 'b', status=2).stderr
