# SPDX-License-Identifier: Apache-2.0
"""Problems, tables and restarts count the same partitions, and none assumes a min.insync.replicas."""
import json
import subprocess
import sys
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.commands import PROJECT, TESTDATA, kmeta, kmeta_json

CASES = TESTDATA / 'cases'
UPGRADED = CASES / 'upgrade-and-crash/node'
TWO_DOWN = CASES / 'monitor-assumes-a-minimum-of-one/node'
ONE_REPLICA = f'{CASES}/assumed-minimum-in-kafkas-filters/node@44'
MONITOR = 'image', '--problems', '--strict', '--severity=error'


def listed(*words):
    return kmeta('partitions', '--no-headers', *words, statuses=(0, 1)).stdout.splitlines()


def test_a_cause_counts_partitions_as_the_tables_do():
    state = f'{UPGRADED}@1200'
    assert [len(listed(option, state)) for option in ('--leaderless', '--under-min-isr', '--under-replicated')] == [2, 5, 48]
    assert ('2 partitions have no leader (their only replica is offline), 5 are below min.insync.replicas, '
            '48 are under-replicated') in kmeta('image', '--problems', state).stdout


def test_a_restart_counts_what_the_simulation_gives_and_stays_safe():
    state = f'{UPGRADED}@1661'
    [row] = kmeta_json('image', '--restart=2', state)
    after = json.loads(kmeta('partitions', '--json', '--without=2', state).stdout)['rows']
    assert row['loseLeader']['count'] == sum(p['leader'] < 0 for p in after) == 2
    assert row['belowMinimum']['count'] == sum(p['leader'] >= 0 and p['underMinIsr'] is True for p in after) == 3
    assert row['safe'] and [each['count'] for each in row['avoidable'].values()] == [0, 0]


def test_a_monitor_fails_if_an_unknown_minimum_may_be_missed():
    assert '6 partitions may be below min.insync.replicas' in kmeta(*MONITOR, TWO_DOWN, statuses=(1,)).stdout
    assert kmeta_json(*MONITOR, TWO_DOWN, statuses=(1,))[-1]['summary']['unknownMinimum'] == 6
    assert kmeta_json(*MONITOR, '--min-isr=2', TWO_DOWN, statuses=(1,))[-1]['summary']['errors'] == 6


@pytest.mark.parametrize('words', [['--min-isr=1', TWO_DOWN], [f'{TWO_DOWN}@23'], [f'{TWO_DOWN}@16']])
def test_a_monitor_passes_with_a_known_minimum_or_one_broker_down(words):
    assert kmeta_json(*MONITOR, *words)[-1]['summary']['unknownMinimum'] == 0


@pytest.mark.parametrize('command', ['info', 'report'])
def test_every_list_of_problems_names_an_unknown_minimum(command):
    assert 'may be below min.insync.replicas' in kmeta(command, TWO_DOWN).stdout


@pytest.mark.parametrize(('option', 'minimum'), [('--under-min-isr-partitions', 2), ('--at-min-isr-partitions', 1)])
def test_the_filters_of_kafka_topics_need_the_minimum(option, minimum):
    assert '2 partitions could not be evaluated' in kmeta('partitions', option, ONE_REPLICA, statuses=(1,)).stderr
    assert len(listed(option, f'--min-isr={minimum}', ONE_REPLICA)) == 2


def test_a_leaderless_partition_is_below_any_minimum():
    assert len(listed('--under-min-isr-partitions', '--without=1', ONE_REPLICA)) == 2


@pytest.mark.parametrize(('lag', 'quorum'), [(0, 'stays'), (60000, 'lost')])
def test_a_running_quorum_tells_whether_its_dedicated_controllers_run(lag, quorum):
    made.write_metadata(Path('node'), f'{0:020}.log', made.control_batch([made.leader_change(1, [1, 2, 3])], 0, 1) +
                        batch([made.feature('metadata.version', 20), made.broker(1, False)], offset=1))
    assert kmeta_json('image', '--restart=1', 'node', statuses=(1,))[0]['quorum'] == 'may-be-lost'
    words = sys.executable, PROJECT / 'tests/kit/scripts/fake_controller.py', f'--lag={lag}', f'node/{METADATA}'
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as server:
        try:
            [row] = kmeta_json('image', '--restart=1', f'localhost:{int(server.stdout.readline())}', statuses=(0, 1))
        finally:
            server.kill()
    assert (row['quorum'], row['safe']) == (quorum, quorum == 'stays')
