# SPDX-License-Identifier: Apache-2.0
"""Problems and reports of states that Kafka's own tests produce, and ordinary clusters rarely do."""
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import TIME
from kit.commands import TESTDATA, kmeta, kmeta_json

CASES = TESTDATA / 'cases'
MAY_BE_EMPTY = 'restarted with a log directory missing, so its replica may be empty'


def problems(log):
    return {each['code']: each['message'] for each in kmeta_json('image', '--problems', log, statuses=(0, 1)) if 'code' in each}


def report(*words):
    return kmeta('report', *words, statuses=(0, 1)).stdout


@pytest.mark.parametrize(('case', 'count'), [('blames-the-ready-brokers', 2), ('without-brokers-is-copying', 0)])
def test_a_migration_that_waits_blames_no_registered_broker(case, count):
    found = problems(CASES / f'pre-migration-{case}/node')
    assert f'(state: pre-migration); {count} brokers registered.' in found['migration-unfinished']
    assert 'Keep the brokers in ZooKeeper mode' in found['migration-unfinished']
    assert not any('KRaft mode' in message for message in found.values())


def test_a_controller_that_never_becomes_active():
    shutil.copytree(CASES / 'controller-that-never-activates-is-well/node', 'node')
    assert 'none wrote metadata.version' in problems('node')['election-storm']
    assert 'election-storm' not in problems('node@2')
    assert kmeta_json('stat', 'node')[0]['highestRelease'] is None


def test_the_records_of_a_dynamic_quorum_do_not_count_as_elections():
    election = made.leader_change(1, [1])
    log = made.control_batch([election, *made.dynamic_voters({1: b'1' * 16})], 0, 1)
    log += b''.join(made.control_batch([election], epoch + 1, epoch, TIME + epoch * 3600_000) for epoch in (2, 3))
    made.write_metadata(Path('node'), f'{0:020}.log', log)
    assert 'election-storm' in problems('node') and 'election-storm' not in problems('node@4')


def test_a_broker_that_assigns_its_replica_before_it_registers_a_new_disk():
    node = CASES / 'wiped-broker-returns-before-fencing/node'
    assert MAY_BE_EMPTY in kmeta('info', node).stdout
    for since in 0, 138:
        assert MAY_BE_EMPTY in report(f'--since={since}', node)


def test_a_change_of_disks_counts_only_during_the_outage():
    node = CASES / 'old-disk-change-taints-a-crash/node'
    elections = {line.split()[2]: MAY_BE_EMPTY in line
                 for line in report('-v', node).splitlines() if ' unclean-election ' in line}
    assert not elections['@736'] and elections['@1402']
    said = kmeta('image', '--problems', node).stdout
    assert '(unclean-election): broker 24' in said and MAY_BE_EMPTY not in said


def test_the_summary_names_a_changed_replication_factor():
    assert 'reassigned to broker 0 from broker 3; RF lowered in 1 move; RF raised in 1 move\n' in report(
        '--summary', '--since=32', CASES / 'report-hides-a-lower-rf/node')


def test_a_huge_quota_is_valid():
    assert kmeta('verify', CASES / 'quota-without-limit/node').stdout.startswith('clean')
