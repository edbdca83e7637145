# SPDX-License-Identifier: Apache-2.0
"""A folder with the metadata topic's ID, or a quorum-state and no other ID, is a copy of the metadata log, whatever its name."""
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.cases import unpack_case
from kit.commands import TESTDATA, kmeta, kmeta_json, run, shell

ASKINGS = ['info'], ['verify'], ['verify', '--only=start'], ['verify', '--release=3.9'], ['verify', '--before-start']
RENAMED = "at risk: the only voter's metadata log was renamed"
NAMES = (f'{METADATA}.bak', f'{METADATA}.bak-2027-01-05', 'old', 'saved-1', '__cluster_metadata-7',
         f'__cluster_metadata-7/{METADATA}', f'backup/{METADATA}')


def forms_of(home: str) -> list[str]:
    kmeta('collect', '--out=collected.tar', home)
    run('tar', 'cf', 'packed.tar', home)
    return [home, 'collected.tar', 'packed.tar']


def only_voter(name: str) -> Path:
    """Returns the log of node-5 under that name."""
    unpack_case('dated-log-is-rebuilt-as-a-topic')
    log = Path('node-5', name)
    log.parent.mkdir(exist_ok=True)
    return Path('node-5', NAMES[1]).rename(log)


@pytest.mark.parametrize('name', NAMES)
def test_the_only_voter_is_not_ready_beside_its_log(name):
    only_voter(name)
    for address in forms_of('node-5'):
        for words in ASKINGS:
            said = kmeta(*words, address, statuses=(1,)).stdout
            assert said.startswith(RENAMED) and f'rename {name} back' in said.replace("'", '') and 'kmeta recover' not in said


@pytest.mark.parametrize('gone', ['quorum-state', 'partition.metadata'])
def test_either_file_shows_the_copy(gone):
    (only_voter('saved-1') / gone).unlink()
    assert kmeta('node-5', statuses=(1,)).stdout.startswith(RENAMED)


@pytest.mark.parametrize('case', ['only-voter-waits-for-a-leader', 'start-check-is-clean-beside-a-renamed-log'])
def test_the_configured_voters_agree(case):
    unpack_case(case)
    for words in ASKINGS:
        assert kmeta(*words, '--static-voters=5', 'node-5', statuses=(1,)).stdout.startswith(RENAMED)
    kmeta('verify', '--before-start', '--static-voters=4,5,6', 'node-5')


def test_an_earlier_recovery_excuses_no_renamed_log():
    only_voter(f'{METADATA}.bak')
    aside = Path('node-5/__cluster_metadata-1')
    made.write_metadata(aside, f'{0:020}.log', made.control_batch([made.leader_change(5, [4, 5, 6])], 0, 1))
    (aside / 'recovered').write_text('0 0 0\n')
    for words in ASKINGS:
        assert f'rename {METADATA}.bak back' in kmeta(*words, 'node-5', statuses=(1,)).stdout


def test_a_recovery_may_leave_the_former_only_voter_without_a_log():
    log = only_voter(f'__cluster_metadata-1/{METADATA}')
    (log.parent / 'recovered').write_text('0 0 0\n')
    kmeta('verify', '--before-start', 'node-5')
    kmeta('verify', '--before-start', '--static-voters=5', 'node-5', statuses=(1,))


def test_a_bootstrap_snapshot_is_no_log():
    only_voter('old')
    Path('node-5', METADATA).mkdir()
    shutil.copy('node-5/bootstrap.checkpoint', Path('node-5', METADATA, f'{0:020}-{0:010}.checkpoint'))
    assert kmeta('verify', '--before-start', 'node-5', statuses=(1,)).stdout.startswith(RENAMED)


def test_an_election_names_the_voters_although_no_state_can_be_loaded():
    unpack_case('guard-refuses-one-of-three-voters-beside-its-renamed-log')
    kmeta('verify', '--before-start', '--release=3.6', '--role=controller', 'node')


@pytest.mark.parametrize(('first', 'last', 'status'), [([1, 2, 3], [1], 1), ([1], [1, 2, 3], 0)])
def test_the_last_valid_election_counts(first, last, status):
    home = Path('node')
    made.write_node(home, 1)
    made.write_metadata(home, f'{0:020}.log', made.control_batch([made.leader_change(1, first)], 0, 1) +
                        batch([made.NO_OP], offset=1)[:-1] + b'x' + made.control_batch([made.leader_change(1, last)], 2, 2))
    (home / METADATA).rename(home / f'{METADATA}.bak')
    kmeta('verify', '--before-start', home, statuses=(status,))


def test_a_corrupt_snapshot_names_its_voters():
    home, voters = Path('node'), made.dynamic_voters({number: bytes([number]) * 16 for number in (1, 2, 3)})
    made.write_node(home, 1)
    made.write_metadata(home, f'{9:020}-{1:010}.checkpoint', made.checkpoint(voters, [made.feature('metadata.version', 25)],
                                                                             1)[:-99])
    (home / METADATA).rename(home / f'{METADATA}.bak')
    kmeta('verify', '--before-start', home)


def test_a_dated_copy_does_not_block_a_controller():
    unpack_case('dated-copy-of-the-log-blocks-a-controller')
    for address in forms_of('node-1'):
        for words in ['info'], ['verify'], ['verify', '--before-start']:
            assert 'partition' not in kmeta(*words, address).stdout.replace(' partitions\n', '')


@pytest.mark.usefixtures('without_sync')
@pytest.mark.parametrize('gone', ['quorum-state', 'partition.metadata'])
def test_a_dated_copy_is_no_topic_of_a_broker_or_its_recovery(gone):
    shutil.copytree(TESTDATA / 'nodes/single', 'node')
    home, = (log.parent for log in Path('node').rglob(METADATA))
    (shutil.copytree(home / METADATA, home / 'saved-2027-01-05') / gone).unlink()
    kmeta('verify', '--before-start', home)
    shell(f'kmeta recover --out=new --past-holes --voters=1 -o sh {home} >new.sh && sh new.sh {home}')
    assert kmeta_json('image', home)[0]['topics'].keys() == kmeta_json('image', TESTDATA / 'nodes/single')[0]['topics'].keys()


def broker_with_a_stray_file() -> Path:
    """Returns a partition directory of "node" into which somebody has copied a quorum-state."""
    home, topic = Path('node'), b'orders'.ljust(16)
    records = [made.feature('metadata.version', 25), made.broker(1, False), made.topic('orders', topic),
               made.partition(topic, 0, [1], [1], 0, [])]
    made.write_node(home, 1, bytes([1] * 16))
    made.write_metadata(home, f'{0:020}.log',
                        made.control_batch([made.leader_change(1, [1])], 0, 1) + batch(records, offset=1))
    made.write_folder(home / 'orders-0', topic, {0: 0})
    (home / 'orders-0' / f'{0:020}.log').write_bytes(made.message(0, 0, -1))
    (home / 'orders-0/quorum-state').write_text('{}')
    return home / 'orders-0'


def test_a_quorum_state_does_not_hide_the_replica_of_a_topic():
    broker_with_a_stray_file()
    made.write_offsets(Path('node/replication-offset-checkpoint'), {('orders', 0): 1})
    for address in forms_of('node'):
        for words in ['info'], ['verify'], ['verify', '--before-start']:
            kmeta(*words, address)
        assert 'all 1 partition directories match' in kmeta('info', '--partitions', address).stdout


@pytest.mark.usefixtures('without_sync')
def test_the_script_sees_a_new_partition_that_has_a_quorum_state():
    partition = broker_with_a_stray_file()
    shell('kmeta recover --out=new --voters=1 -o sh node >new.sh')
    late = shutil.copytree(partition, Path('node/late-0'))
    (late / 'partition.metadata').write_text(f'version: 0\ntopic_id: {made.text_of(b"late".ljust(16))}')
    assert 'has changed since the plan was made' in run('sh', 'new.sh', 'node', statuses=(2,)).stderr


@pytest.mark.usefixtures('without_sync')
@pytest.mark.parametrize(('topic_id', 'is_copy'), [
    ('A' * 21 + 'Q', True), ('A' * 10 + 'x' * 11 + 'Q', True), ('x' * 10 + 'A' * 11 + 'x', True), ('x' * 21, True),
    ('A' * 9 + 'x' * 12 + 'Q', False), ('A' * 10 + 'x' * 11 + 'A', False), ('x' * 21 + 'w\r', False)])
def test_the_script_agrees_on_which_ids_are_those_of_topics(topic_id, is_copy):
    other = shutil.copytree(broker_with_a_stray_file(), Path('node/saved-0'))
    (other / 'partition.metadata').write_text(f'version: 0\ntopic_id: {topic_id}\n')
    shell('kmeta recover --out=new --voters=1 -o sh node >new.sh || [ $? = 1 ]; ACCEPT_RISKS=yes sh new.sh node')
    assert ('saved' in kmeta_json('image', 'node')[0]['topics']) != is_copy


def collected_names(*directories: str) -> list[str]:
    kmeta('collect', '--out=collected.tar', *directories)
    return run('tar', 'tf', 'collected.tar').stdout.split()


def test_collect_takes_only_the_files_of_a_log_from_a_copy():
    (only_voter(NAMES[0]) / 'client.properties').write_text('ssl.key.password=hunter2')
    names = {Path(name).name for name in collected_names('node-5')}
    assert 'quorum-state' in names and 'client.properties' not in names


def test_collect_leaves_a_copy_on_another_disk_of_a_sound_node():
    shell(f'cp -r {TESTDATA}/nodes/two-disks/* .; chmod -R u+w .; cp -r data/{METADATA} more/{NAMES[1]}')
    assert [name.split('/')[0] for name in collected_names('data', 'more') if name.endswith('.log')] == ['node-1.disk1']
