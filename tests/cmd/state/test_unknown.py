# SPDX-License-Identifier: Apache-2.0
"""A count or a value that may be unknown is never printed as a fact."""

import re
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json

CASES = TESTDATA / 'cases'
SAMPLE = TESTDATA / 'real/kraft-4.3-full/node-1'
LAST_SEGMENT = f'{730:020}.log'


def node_of(case):
    return CASES / case / 'node'


def event_at(offset, case, status=0):
    (event,) = (each for each in kmeta_json('report', node_of(case), statuses=(status,)) if each.get('offset') == offset)
    return event


# ---- inputs without a base ----


def test_the_counts_of_a_lone_segment_are_lower_bounds():
    shutil.copy(SAMPLE / METADATA / LAST_SEGMENT, '.')
    text = kmeta('report', '--summary', LAST_SEGMENT).stdout
    assert 'at least 30 partitions are under-replicated' in text
    assert 'topics ? -> 43+' in text
    cells = kmeta('topics', '--partial', '--csv', '--columns=under-replicated', f'{LAST_SEGMENT}@1100').stdout.split()
    assert set(cells[1:]) == {'?', '3'}


def test_an_empty_late_segment_is_no_empty_cluster():
    Path('node').mkdir()
    Path('node', f'{1174:020}.log').touch()
    assert 'starts at offset 1174' in kmeta('topics', 'node', statuses=(2,)).stderr
    assert not kmeta('image', '--problems', 'node', statuses=(2,)).stdout


def test_a_renamed_snapshot_has_an_unknown_offset():
    shutil.copy(next((SAMPLE / METADATA).glob(f'{580:020}-*.checkpoint')), 'before.checkpoint')
    assert re.match(r'state +@\?,', kmeta('image', 'before.checkpoint').stdout)
    if (BIN / 'kmeta-sql').exists():
        assert kmeta_json('sql', 'before.checkpoint', 'select end_offset from state') == [{'end_offset': None}]


def test_a_filtered_dump_has_no_invented_outage():
    dump = CASES / 'report-of-a-filtered-dump-invents-an-outage/changes.json'
    after = kmeta_json('report', dump, statuses=(2,))[-1]['summary']['after']
    assert (after['fenced'], 'fenced' in after['unknown']) == (0, True)


def test_a_dump_shows_that_a_hidden_password_was_set_again():
    Path('log.json').write_text(kmeta('dump', '--json', node_of('history-of-a-dump-omits-a-new-password')).stdout)
    assert [each['offset'] for each in kmeta_json('history', 'log.json', 'User:alice')] == [70, 113]


# ---- before the oldest snapshot ----


def test_a_diff_without_records_between_its_points_is_certain():
    node = node_of('diff-fails-on-a-certain-answer')
    assert not kmeta('diff', '--json', f'{node}@515', f'{node}@517', may_be_silent=True).stdout
    assert kmeta('diff', '--json', '--partial', f'{node}@515', node, statuses=(1,)).stdout


def test_the_counts_of_a_diff_keep_unknown_values_apart():
    node = node_of('stat-of-a-diff-counts-unknown-as-changed')
    (row,) = kmeta_json('diff', '--stat', f'{node}@15', node, statuses=(2,))
    assert (row['added'], row['changed'], row['withUnknownValues']) == (0, 0, 3)


def test_the_statistics_of_a_range_have_the_level_of_the_snapshot():
    (row,) = kmeta_json('stat', '--until=end-1h', node_of('stat-of-a-range-loses-the-metadata-version'))
    assert row['metadataVersion'] == 14


def test_the_removal_of_a_config_that_may_not_have_been_set_is_marked():
    rows = kmeta_json('history', node_of('history-removes-a-config-that-was-not-set'), 'configs/broker')
    assert [each['unknown'] for each in rows if each['offset'] == 123] == [['change']]


def test_a_retired_broker_is_no_error():
    assert event_at(582, 'retired-broker-is-an-error-after-retention')['severity'] == 'warning'


def test_a_running_reassignment_does_not_begin_again():
    assert event_at(101, 'running-reassignment-begins-again')['event'] == 'reassignment-changed'


# ---- beside a hole ----


def test_a_returning_broker_has_not_crashed():
    assert event_at(525, 'returning-broker-is-called-crashed', status=2)['event'] == 'broker-registered'


@pytest.mark.parametrize(
    ('case', 'options', 'words'),
    [
        ('clean-stop-after-a-hole-is-an-outage', ['--summary'], 'broker 14 fenced (it may have been down already)'),
        ('ended-transaction-is-still-open', [], 'its end is missing'),
    ],
)
def test_an_event_says_what_the_hole_hides(case, options, words):
    assert words in kmeta('report', *options, node_of(case), statuses=(2,)).stdout


def test_lost_bytes_are_never_taken_for_no_ops():
    done = kmeta('configs', '--all', node_of('config-batch-passes-for-no-ops'), 'orders', statuses=(2,))
    assert (done.stdout, 'known up to @30' in done.stderr) == ('', True)


def test_a_second_node_does_not_shorten_the_report():
    def offsets(*nodes):
        rows = kmeta_json('report', *(CASES / 'second-node-shortens-the-report' / node for node in nodes), statuses=(2,))
        return {each['offset'] for each in rows if each.get('event') not in (None, 'no-op')}

    assert offsets('a', 'b') >= offsets('a') > {689}


# ---- what was checked ----


def test_a_fenced_leader_is_no_leader():
    assert '2 leaderless' in kmeta('topics', node_of('tables-find-nothing-wrong-with-a-dead-leader')).stdout


def test_a_broker_without_an_open_directory_is_a_problem():
    assert '(broker-cordoned)' in kmeta('image', '--problems', node_of('all-directories-cordoned-is-no-problem')).stdout


def test_the_move_of_a_diskless_topic_is_clean():
    rows = kmeta_json('report', '--accept-unknown', node_of('move-of-a-diskless-topic-is-unclean'))
    assert rows[-1]['summary']['verdict'].startswith('No broker was fenced')


def test_the_headline_counts_the_restarts_of_its_lines():
    *lines, last = kmeta_json('report', '--summary', CASES / 'crash-and-restart')
    assert 'brokers restarted 19 times, 8 restarts had no controlled shutdown' in last['summary']['verdict']
    listed = [each['text'] for each in lines if 'without a controlled shutdown' in each['text']]
    assert [text.split(' fenced')[0].split(' crashed')[0].split(' restarted')[0] for text in listed] == [
        'brokers 21 and 23',
        'broker 21',
        'brokers 21, 22, 23 and 24',
    ]
    assert listed[0].endswith('3 restarts in all')


def test_an_unknown_acl_hides_no_wildcard_acl():
    any_group = made.acl(b'g' * 16, 3, '*', 3, 'User:bob', '*', 3, 3)
    remove_acl = b'\x01\x13\x00' + b'u' * 16 + b'\x00'
    log = b''.join(batch([value], offset=10 + at) for at, value in enumerate([any_group, made.NO_OP, remove_acl]))
    made.write_metadata(Path('node'), f'{10:020}.log', log)
    made.write_metadata(Path('node'), f'{13:020}-{1:010}.checkpoint',
                        made.checkpoint([], [made.feature('metadata.version', 20), any_group], 1))
    rows = kmeta('acls', '--partial', 'node@12', 'billing').stdout.splitlines()[1:]
    assert [row.split()[0] for row in rows] == ['User:bob', '?']


def test_a_topic_counts_a_partition_for_each_of_its_problems():
    rows = kmeta('topics', '--csv', '--columns=topic,wrong', f'{CASES}/crash-and-restart@80').stdout.splitlines()
    assert rows[1:] == [
        'audit-74,"2 leaderless, 2 under-min-isr, 2 under-replicated"',
        'quotes-37,"2 under-replicated"',
        'quotes-97,"2 under-min-isr, 3 under-replicated"',
    ]


def test_a_headline_has_no_total_of_unclean_restarts_that_its_lines_do_not_count():
    last = kmeta_json('report', '--since=82', '--until=219', CASES / 'crash-and-restart')[-1]
    assert 'brokers restarted 5 times, 1 broker shut down;' in last['summary']['verdict']
