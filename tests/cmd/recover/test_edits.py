# SPDX-License-Identifier: Apache-2.0
"""kmeta recover with a snapshot that was edited as JSON: the edit is in the result, and costs no records."""
import json
import os
import shlex
import shutil
from pathlib import Path

import pytest
from kit.commands import TESTDATA, kmeta

CASE = TESTDATA / 'cases/edit-passes-the-hold'
NODE = CASE / 'node'
FULL = TESTDATA / 'real/kraft-4.3-full'
ALONE = ('--node-id=1', '--cluster-id=a1B2c3D4e5F6g7H8i9J0kQ')


def edit(log, change):
    """`change` gets the type and the fields of each record of the newest snapshot, and returns True to remove it."""
    dump = kmeta('dump', '--checkpoint', '--json', '--batch', '--show-secrets', log).stdout
    records = [json.loads(line) for line in dump.splitlines()]
    for each in records:
        del each['batch']['crc']
    Path('edited.json').write_text(''.join(json.dumps(each) + '\n' for each in records if not change(each['type'], each['data'])))


def edit_latest(change):
    kmeta('recover', '--exact', '--out=latest', NODE)
    edit('latest', change)


def recover(*words, status=0):
    done = kmeta('recover', '--out=new', 'edited.json', *words, statuses=(status,))
    assert Path('new').exists() == (status < 2)
    return done.stdout + done.stderr


def held():
    return {row.split(',')[1] for row in kmeta('configs', '-o', 'csv', 'new').stdout.splitlines() if 'max.compaction.lag' in row}


def is_config(kind, _data):
    return kind == 'CONFIG_RECORD'


def test_removed_configs_are_held_and_listed():
    edit_latest(is_config)
    said = recover(NODE)
    assert held() == {'ledger', 'prices', '__consumer_offsets'}
    assert 'differs from the metadata on disk: - configs/topic/ledger/retention.ms' in said
    former = said.split('previous values: ')[1]
    assert 'ledger retention.ms=-1' in former and 'prices cleanup.policy=compact' in former


def test_salvage_has_no_hold_and_warns_even_if_quiet():
    edit_latest(is_config)
    assert 'may delete records' in kmeta('salvage', '-q', '--out=new', 'edited.json', statuses=(1,)).stderr


def test_a_harmless_edit_needs_no_hold():
    edit_latest(lambda _, data: data.get('name') == 'compression.type')
    assert not recover('-q', NODE) and not held()


def test_without_the_disks_all_topics_are_held_and_quiet_says_so():
    edit_latest(is_config)
    assert 'may be outdated' in recover('-q', *ALONE, status=1)
    assert held() == {'ledger', 'prices', '__consumer_offsets'}


@pytest.mark.parametrize('is_truncated', [False, True], ids=['zeroed', 'truncated'])
@pytest.mark.parametrize('percent', [0, 5, 20, 50, 90])
def test_removed_configs_are_held_if_the_metadata_on_disk_is_corrupt(percent, is_truncated):
    edit_latest(is_config)
    log = Path(shutil.copytree(NODE, 'node')) / '__cluster_metadata-0'
    for path in (*log.glob('*.log'), *log.glob('*.checkpoint')):
        data = path.read_bytes()
        at = len(data) * percent // 100
        path.write_bytes(data[:at] if is_truncated else data[:at] + bytes(100) + data[at + 100:])
    kmeta('recover', '--out=new', 'edited.json', 'node', statuses=(0, 1))
    assert held() == {'ledger', 'prices', '__consumer_offsets'}


def lagging_node(end):
    """A copy of the node whose log ends cleanly at this offset, like that of a follower."""
    log = Path(shutil.copytree(NODE, 'node')) / '__cluster_metadata-0'
    next(log.glob('*.checkpoint')).unlink()
    first_lost = json.loads(kmeta('dump', '--json', '--batch', f'--offset={end}', NODE).stdout)
    os.truncate(next(log.glob('*.log')), first_lost['batch']['position'])
    return 'node'


@pytest.mark.parametrize('end', [10, 27, 31, 58, 68])
def test_disks_that_end_before_the_dump_cannot_validate_it(end):
    edit_latest(is_config)
    said = recover('-q', lagging_node(end))
    assert held() == {'ledger', 'prices', '__consumer_offsets'}
    assert 'older than another input' in said


def test_an_earlier_point_does_not_let_older_disks_validate_a_dump():
    edit_latest(is_config)
    recover(f'{lagging_node(58)}@56')
    assert held() == {'ledger', 'prices', '__consumer_offsets'}


def test_quiet_does_not_hide_a_risk():
    assert 'at risk' in kmeta('recover', '-q', '--no-hold', '--ignore=config', '--out=new', NODE, statuses=(1,)).stderr


@pytest.mark.parametrize('replicas', [[2], [2, 1]], ids=str)
def test_a_broker_without_the_records_does_not_become_leader(replicas):
    edit_latest(lambda kind, data: kind == 'PARTITION_RECORD' and data.update(
        replicas=replicas, isr=replicas, leader=2, directories=['A' * 22] * len(replicas)))
    assert 'ledger-0' in recover(NODE, status=2)


def test_an_outdated_isr_does_not_justify_a_new_leader():
    def set_isr(*isr):
        return lambda kind, data: kind == 'PARTITION_RECORD' and data.update(
            replicas=[1, 2], isr=isr, leader=isr[0], eligibleLeaderReplicas=[], lastKnownElr=[], directories=['A' * 22] * 2)

    edit(NODE, set_isr(1, 2))
    kmeta('salvage', '--out=older', 'edited.json', statuses=(1,))
    shutil.copytree(NODE, 'node', ignore=shutil.ignore_patterns('__*'))
    shutil.move('older/__cluster_metadata-0', 'node')
    edit_latest(set_isr(2))
    assert 'may lose acknowledged records in ledger-0' in recover('--exact', 'node', status=1)


@pytest.mark.parametrize(('name', 'value', 'status'), [
    ('retention.ms', '30d', 2), ('retention.ms', '-2', 2), ('retention.ms', ' 30 ', 0), ('cleanup.policy', 'compacted', 2),
    ('cleanup.policy', 'compact, delete', 0), ('remote.storage.enable', 'yes', 2), ('segment.bytes', str(2 ** 31), 2),
    ('leader.replication.throttled.replicas', '1', 2), ('leader.replication.throttled.replicas', '0:1, 1:1', 0)])
def test_config_values_are_validated(name, value, status):
    edit(NODE, lambda _, data: data.get('name') == 'retention.ms' and data.update(name=name, value=value))
    assert (f"invalid config for topic 'ledger': {name}" in recover(NODE, status=status)) == bool(status)


def test_an_edit_of_an_older_snapshot_names_the_newest():
    nodes = sorted(FULL.glob('node-*'))
    kmeta('recover', '--exact', '--out=older', f'{nodes[0]}@310', statuses=(0, 1))
    edit('older', lambda _, data: data.get('name') == 'max.message.bytes')
    assert max(path.name for path in FULL.glob('node-*/*/*.checkpoint')) in recover(*nodes, status=2)
    assert 'at risk: a newer snapshot' in recover('--force', *nodes, status=1)


def test_an_edit_that_the_log_overrides_names_a_way_that_works():
    def set_rack(kind, data):
        return kind == 'REGISTER_BROKER_RECORD' and data.update(rack='east')

    edit(NODE, set_rack)
    kmeta(*shlex.split(recover(NODE, status=2).split('instead: kmeta ')[1]))
    edit('latest', set_rack)
    recover(NODE)
    assert 'east' in kmeta('brokers', 'new').stdout


def test_a_removed_topic_does_not_come_back_silently():
    topic_id = (NODE / 'ledger-0/partition.metadata').read_text().split()[-1]
    edit_latest(lambda _, data: data.get('topicId') == topic_id or data.get('resourceName') == 'ledger')
    assert 'ledger' in recover(NODE, status=2)


def test_a_wildcard_of_ignore_stays_within_one_part_of_the_path():
    assert "cleanup.policy' not found" in kmeta('recover', '-n', '--ignore=configs/*/cleanup.policy', NODE, statuses=(2,)).stderr
    assert 'left out: configs/topic/prices/cleanup.policy\n' in kmeta('recover', '-n', '--ignore=configs/topic/p*', NODE).stdout


def test_an_unusable_edit_is_not_replaced_by_the_disks():
    edit(NODE, is_config)
    text = Path('edited.json').read_text()
    Path('edited.json').write_text(text + text.splitlines()[2])
    assert 'after the footer' in recover(NODE, status=2)


def test_an_edited_leader_is_not_dropped_silently():
    edit(NODE, lambda kind, data: kind == 'PARTITION_RECORD' and data.update(leader=-1, leaderRecoveryState=1))
    assert 'override your edit' in recover(NODE, status=2)


def test_an_edit_is_not_dropped_when_retention_has_deleted_its_original():
    kmeta('recover', '--exact', '--out=older', f'{FULL}/node-1@310', statuses=(0, 1))
    edit('older', lambda _, data: data.get('name') == 'max.message.bytes')
    log = Path(shutil.copytree(FULL / 'node-1', 'node')) / '__cluster_metadata-0'
    for path in log.glob(f'{0:020}*'):
        path.unlink()
    assert 'a newer snapshot' in recover('node', status=2)
