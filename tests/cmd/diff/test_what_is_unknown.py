# SPDX-License-Identifier: Apache-2.0
"""A diff with unknown values is an answer if a change is certain, and never calls states equal that may differ."""
from pathlib import Path

import pytest
from kit import aging, made
from kit.batches import METADATA, batch
from kit.commands import kmeta, kmeta_json

A, B = (bytes([number]) * 16 for number in (1, 2))
FIRST = [made.feature('metadata.version', 20), *(made.broker(node, False) for node in (1, 2)), made.topic('orders', A),
         *(made.partition(A, number, [1, 2], [1, 2], 0) for number in range(3))]
START = 100
SINCE = f'--since={START}'
SHRINK, SETTING = made.partition_change(A, 0, isr=[1]), made.config(2, 'orders', 'retention.ms', '1')


def write_logs(*values):
    aging.write_logs({**dict(enumerate(FIRST)), **dict(enumerate(values, START))}, START, 200, 210)


# ---- retention ----

def test_what_is_known_to_differ_or_was_set_is_listed_and_the_rest_counted():
    write_logs(SHRINK, SETTING, made.topic('new', B))
    rest = 'not listed: 1 partition with unknown values; use --partial to list them'
    assert kmeta('diff', SINCE, 'aged', statuses=(1,)).stdout.splitlines() == [
        f'+ topics/new  topicId={made.text_of(B)}', '~ configs/topic/orders/retention.ms  value (unknown) -> 1', rest]
    said = kmeta('diff', '--json', SINCE, 'aged', statuses=(1,))
    assert said.stdout.count('\n') == 2 and rest in said.stderr
    assert len(kmeta_json('diff', '--partial', SINCE, 'aged', statuses=(1,))) == 3


@pytest.mark.parametrize('form', ['--quiet', '--summary', '--stat', '--json', '--name-only'])
@pytest.mark.parametrize(('values', 'options', 'status'), [
    ([SHRINK], [], 1), ([SETTING], [], 2), ([SETTING, made.config(2, 'orders', 'retention.ms', None)], [], 2),
    ([SETTING], ['--only=acls'], 0), ([SETTING, SHRINK], ['--only=configs'], 2),
    ([made.partition_change(A, 0, replicas=[2, 1])], ['--only=topics'], 2)])
def test_the_status_is_1_only_if_a_selected_change_is_certain(values, options, status, form):
    write_logs(*values)
    kmeta('diff', form, *options, SINCE, 'aged', statuses=(status,))


def test_a_value_that_only_the_longer_of_two_logs_knows_is_not_listed_as_set():
    aging.write_logs({**dict(enumerate(FIRST)), 50: SETTING, 150: SETTING}, START, 200, 210)
    done = kmeta('diff', 'whole@120', 'aged@120', statuses=(2,))
    assert 'retention.ms' not in done.stdout and 'not listed: 1 config with unknown values' in done.stdout


def test_values_that_two_backups_both_lack_may_differ():
    """Between the backups the replicas change, which neither of them still shows."""
    values = {**dict(enumerate(FIRST)), 150: made.partition_change(A, 0, replicas=[2, 1]),
              **dict.fromkeys((120, 320), made.partition_change(A, 0, replicas=[1, 2]))}
    aging.write_logs(values, START, 130, 400)
    Path('aged').rename('first')
    aging.age('whole', 300, 390)
    for options in [], ['--summary'], ['--stat'], ['--partial']:
        assert 'epochs' not in kmeta('diff', *options, 'first@110', 'aged@310', statuses=(1,)).stdout
    assert 'replicas [1,2] -> [2,1]' in kmeta('diff', 'whole@110', 'whole@310', statuses=(1,)).stdout


def test_missing_records_keep_status_2():
    write_logs(SHRINK, made.topic('new', B))
    made.write_metadata(Path('aged'), f'{0:020}.log', b''.join(batch([each], offset=at) for at, each in enumerate(FIRST)))
    assert '+ topics/new' in kmeta('diff', SINCE, 'aged', statuses=(2,)).stdout


def test_stat_marks_the_partitions_of_a_deleted_topic_as_a_lower_bound():
    write_logs(made.remove_topic(A))
    words = '--stat', '--partial', '--only=partitions', SINCE
    assert kmeta('diff', *words, 'aged', statuses=None).stdout == (
        'partition     0 added, 0 removed, 0 changed; lower bounds, since some values are unknown\n')
    assert 'removed' in kmeta_json('diff', *words, 'aged', statuses=None)[0]['unknown']
    assert kmeta('diff', *words, 'whole', statuses=(1,)).stdout == 'partition     0 added, 3 removed, 0 changed\n'


def test_the_config_of_a_topic_without_a_name_keeps_its_mark_in_a_group():
    topics = {f'gone-{number}': bytes([number + 10]) * 16 for number in range(5)}
    values = [*(made.config(2, name, 'segment.ms', '1') for name in topics), *map(made.remove_topic, topics.values())]
    aging.write_logs({**dict(enumerate([*FIRST, *(made.topic(*each) for each in topics.items())])),
                      **dict(enumerate(values, START))}, START, 200, 210)
    lines = kmeta('diff', '--summary', f'aged@{START}', f'aged@{START + 5}', statuses=None).stdout.splitlines()
    assert ['topic unknown' in line for line in lines if 'gone-0' in line] == [True]


# ---- tagged fields ----

def tagged(value):
    return FIRST[-1][:-1] + bytes([1, 100, 1, value])


def as_snapshot(name, *values):
    Path(f'{name}.checkpoint').write_bytes(made.checkpoint([], [*FIRST[:-1], values[-1]], 1))
    return f'{name}.checkpoint'


def as_log(name, *values):
    made.write_metadata(Path(name), f'{0:020}.log', b''.join(
        batch([each], offset=at) for at, each in enumerate([*FIRST[:-1], *values, made.NO_OP])))
    return name


def as_node(name, *values):
    made.write_metadata(Path(name), f'{50:020}.log', batch([made.NO_OP], offset=50))
    Path(as_snapshot(name, *values)).rename(f'{name}/{METADATA}/{50:020}-0000000001.checkpoint')
    return name


@pytest.mark.parametrize('first', [as_snapshot, as_log, as_node])
@pytest.mark.parametrize('second', [as_snapshot, as_log, as_node])
def test_states_are_equal_only_if_their_unknown_tags_are(first, second):
    one = first('one', tagged(1))
    kmeta('diff', one, second('same', tagged(2), tagged(1)))
    for other in second('other', tagged(2)), second('none', tagged(1), FIRST[-1]):
        assert 'unknown tagged fields may differ' in kmeta('diff', one, other, statuses=(2,)).stderr
        kmeta('diff', '--accept-unknown', one, other)
        kmeta('diff', '--only=configs', one, other)
        kmeta('diff', '--topic=orders/0', one, other)


def test_tags_between_two_points_count_unless_something_else_differs():
    log = as_log('log', tagged(1), made.NO_OP, tagged(2), SETTING)
    end = len(FIRST)
    kmeta('diff', f'{log}@{end}', f'{log}@{end + 1}')
    kmeta('diff', f'{log}@{end}', f'{log}@{end + 2}', statuses=(2,))
    kmeta('diff', f'{log}@{end}', log, statuses=(1,))


def test_tags_of_a_later_snapshot_count_before_it():
    for name, value in ('x', 1), ('y', 2):
        made.write_metadata(Path(name), f'{40:020}.log', b''.join(batch([made.NO_OP], offset=n) for n in range(40, 60)))
        Path(name, METADATA, f'{50:020}-{1:010}.checkpoint').write_bytes(made.checkpoint([], [*FIRST[:-1], tagged(value)], 1))
    kmeta('diff', 'x@45', 'y@45', statuses=(2,))
    kmeta('diff', 'x@45', 'x@55')


def test_tags_that_a_dump_hides_are_equal_only_within_one_record():
    Path('a.json').write_text(kmeta('dump', '--json', as_log('a', tagged(1), made.NO_OP, tagged(2))).stdout)
    Path('b.json').write_text(kmeta('dump', '--json', as_log('b', tagged(1), made.NO_OP, tagged(3))).stdout)
    end = len(FIRST)
    kmeta('diff', f'a.json@{end}', f'a.json@{end + 1}')
    kmeta('diff', f'a.json@{end}', 'a.json', statuses=(2,))
    kmeta('diff', 'a.json', 'b.json', statuses=(2,))
