# SPDX-License-Identifier: Apache-2.0
"""The commands name the broker that failed, count every harm, and conclude nothing from an unknown value."""
import csv

import pytest
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json

CASES = TESTDATA / 'cases'
ISOLATED = CASES / 'followers-are-blamed-for-their-leader'
LOG = TESTDATA / 'real/kraft-4.3-full/node-1'


def node_of(case):
    return CASES / case / 'node'


def report(*words):
    """Returns the events by offset, and the summary."""
    *events, last = kmeta_json('report', *words)
    return {event['offset']: event for event in events}, last['summary']


# ---- the report ----


@pytest.mark.parametrize(('words', 'verdict'), [
    ([ISOLATED / 'after'], 'Leader 3 lost its in-sync followers, 6 partitions were below min.insync.replicas;'),
    ([node_of('flapping-is-nothing-wrong')], 'Broker 2 fell out of sync, 9 partitions were below min.insync.replicas;'),
    (['--until=100', node_of('flapping-is-nothing-wrong')], 'Nothing went wrong:'),
    (['--since=300', node_of('one-loss-is-counted-twice')], '1 partition may have lost records, 1 broker crashed;'),
    (['--offset=385..392', node_of('rewound-crash-is-nothing-wrong')], 'No problems in the known part of the state:'),
    (['--offset=378..392', node_of('rewound-crash-is-nothing-wrong')], '1 broker crashed;'),
    (['--offset=160..171', node_of('rewound-disk-failure-is-nothing-wrong')], '1 log directory was lost;'),
    (['--offset=156..157', node_of('rewound-data-loss-is-a-restart')], '1 partition may have lost records;'),
    (['--offset=103', node_of('rewound-unclean-election-is-clean')], 'Data loss cannot be ruled out;')])
def test_the_verdict_counts_every_harm_once(words, verdict):
    assert report(*words)[1]['verdict'].startswith(verdict)


def test_an_event_names_the_leader_that_dropped_several_followers():
    assert report(ISOLATED / 'after')[0][126]['detail'] == 'leader 3 dropped several followers'


@pytest.mark.parametrize(('case', 'offset', 'expected'), [
    ('rewound-crash-is-nothing-wrong', 380, ('broker-restarted', 'error')),
    ('rewound-disk-failure-is-nothing-wrong', 164, ('directory-lost', 'error')),
    ('rewound-data-loss-is-a-restart', 156, ('broker-restarted', 'error')),
    ('rewound-disk-failure-is-nothing-wrong', 134, ('broker-restarted', 'warning')),
    ('rewound-unclean-election-is-clean', 103, ('reassignment-changed', 'warning'))])
def test_an_event_before_the_oldest_snapshot_is_judged_by_its_records(case, offset, expected):
    events, summary = report(node_of(case))
    assert (events[offset]['event'], events[offset]['severity']) == expected
    assert summary['underMinIsr']['unknown'] == ['partitions', 'milliseconds']


def test_a_loss_in_another_distribution_assumes_apache_kafka():
    assert 'assumes Apache Kafka' in report('--accept-unknown', node_of('move-on-shared-storage-is-data-loss'))[1]['verdict']
    assert 'assumes Apache Kafka' not in report(node_of('one-loss-is-counted-twice'))[1]['verdict']


# ---- history ----


def test_an_election_that_may_have_lost_records_is_not_called_clean():
    words = '--unclean', '--offset=103', node_of('rewound-unclean-election-is-clean')
    election, = kmeta_json('history', *words)
    assert (election['unclean'], election['unknown']) == (True, ['unclean'])
    assert kmeta('history', *words).stdout.endswith('  possibly unclean\n')
    assert [row['unclean'] for row in csv.DictReader(kmeta('history', '-o', 'csv', *words).stdout.splitlines())] == ['?']
    if (BIN / 'kmeta-sql').exists():
        assert kmeta_json('sql', words[-1], 'select unclean from history where "offset" = 103') == [{'unclean': None}]
