# SPDX-License-Identifier: Apache-2.0
"""Accidents of a dynamic quorum, from the disks and archives of Kafka 4.4.0."""
import json
import subprocess
import sys
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch, batches
from kit.cases import unpack, unpack_case
from kit.commands import PROJECT, kmeta, shell
from kit.person import summary_in

NODES = 'node-1', 'node-2', 'node-3'


def summary(*inputs):
    return summary_in(kmeta('info', '--json', *inputs, statuses=(0, 1)))


def change_json(path, changes):
    path.write_text(json.dumps(json.loads(path.read_text()) | changes))


def test_the_guard_names_standalone_on_a_formatted_volume():
    unpack_case('guard-passes-a-reformatted-volume-silently')
    said = kmeta('verify', '--before-start', 'node-1', statuses=(1,)).stdout
    assert all(words in said for words in ('unless the node is new', '--standalone', '--no-initial-controllers', 'all nodes'))


def test_the_directories_of_a_takeover_lead_to_all_topics():
    unpack_case('takeover-hides-the-stray-partitions')
    step, = (step for step in summary(*NODES)['steps'] if step['kind'] == 'recover')
    assert 'no log has the topics' in step['text']
    assert 'Their replication factor is now 2' in shell(step['command'], statuses=(0, 1)).stderr
    assert 'ledger' in kmeta('topics', 'new').stdout


def test_a_running_quorum_shows_its_counts():
    unpack_case('takeover-hides-the-stray-partitions')
    with subprocess.Popen([sys.executable, PROJECT / 'tests/kit/scripts/fake_controller.py', f'node-1/{METADATA}'],
                          stdout=subprocess.PIPE) as controller:
        try:
            said = kmeta('info', f'127.0.0.1:{int(controller.stdout.readline())}', statuses=(0, 1)).stdout
        finally:
            controller.kill()
    assert 'topics 0, with 0 partitions' in ' '.join(said.split())


def test_restored_internal_topics_have_a_replication_factor():
    unpack('clusters/combined-3.9.2.tar.gz')
    shell(f'rm -r crash/*/{METADATA}')
    shell('for folder in crash/*/orders-?; do mv $folder ${folder%/*}/__share_group_state-${folder##*-}; done')
    said = kmeta('recover', '-n', '--voters=1,2,3', 'crash', statuses=(0, 1)).stdout
    assert '__share_group_state. Their replication factor is now ' in said


@pytest.mark.parametrize(('pattern', 'changes', 'waits'), [
    ('node-1*/collect.json', {}, True), ('node-1*/collect.json', {'stopped': True}, True),
    ('node-[12]*/collect.json', {'stopped': True}, False), ('node-1*/*/quorum-state', {'leaderId': 1}, False)])
def test_a_running_majority_without_a_leader_is_waiting(pattern, changes, waits):
    unpack_case('running-voters-without-a-leader-are-well')
    shell('for archive in ?.tar; do tar --no-same-owner -xf $archive; done')
    for path in Path().glob(pattern):
        change_json(path, changes)
    told = summary(*sorted(Path().glob('node-*')))
    assert told['verdict'].startswith('waiting') == waits
    assert not waits or '--config' in told['steps'][1]['text']
    assert not waits or ['://' in each for each in told['steps'][0]['text'].split(' at ')[1].split(',')] == [True] * 3


def test_the_recovery_names_the_controllers_that_survive_the_only_voter():
    unpack_case('recovery-names-only-the-dead-voter')
    assert '--voters=1,2,3 ' in str(summary('node-2', 'node-3')['steps'])


def test_a_former_leader_has_a_tail():
    unpack_case('diff-is-silent-on-diverged-logs')
    assert 'the logs diverge at offset 3' in kmeta('diff', 'node-1', 'node-2', statuses=(1,)).stderr
    assert 'diverge' not in kmeta('diff', 'node-1@30', 'node-2', statuses=(0, 1)).stderr
    assert summary('node-1', 'node-2')['verdict'].startswith('at risk: node 2 has the newest log')


def test_a_later_epoch_does_not_hide_committed_records():
    unpack_case('later-epoch-hides-committed-records')
    said = kmeta('info', 'node-1', 'node-2', statuses=(1,)).stdout
    assert said.startswith('at risk') and 'not replicated to a majority' not in said


@pytest.mark.parametrize(('changes', 'status'), [
    ({}, 1), ({'votedDirectoryId': 'OldOldOldOldOldOldOldA'}, 0), ({'votedId': 3}, 0)])
def test_only_its_own_vote_blocks_a_removed_voter(changes, status):
    unpack_case('removed-controller-voted-for-itself')
    change_json(Path('node', METADATA, 'quorum-state'), changes)
    assert ('bad-quorum-state' in kmeta('verify', '--before-start', 'node', statuses=(status,)).stdout) == bool(status)
    assert 'bad-quorum-state' not in kmeta('verify', 'node@5', statuses=(0, 1)).stdout


def test_the_error_of_a_removed_voter_is_explained():
    unpack_case('removed-controller-voted-for-itself')
    line = next(line for line in Path('server.log').read_text().splitlines() if 'must be in the set of voters' in line)
    assert 'vote for itself' in ' '.join(kmeta('verify', f'--explain={line}').stdout.split())
    assert 'quorum-state' in kmeta('info', 'server.log', statuses=(1,)).stdout


def kinds_of(told):
    return [step['kind'] for step in told['steps']]


def test_voters_beyond_the_damage_spare_the_cluster():
    unpack_case('damage-before-add-controller-stops-the-cluster')
    told = summary('node-1')
    assert [voter['id'] for voter in told['voters']] == [1, 2, 3]
    assert kinds_of(told) == ['change-files', 'ask-again'] and told['steps'][0]['needsLeader']
    assert 'a sole voter elects itself' in str(told) and 'add-controller' not in str(told)


@pytest.mark.parametrize('is_early', [False, True], ids=['registered before', 'registered after'])
def test_a_damaged_lone_voter_asks_for_the_other_controllers(is_early):
    unpack_case('damage-before-add-controller-stops-the-cluster')
    kept = [each for each in batches(f'node-1/{METADATA}') if each.offset <= 62]
    data = bytearray(b''.join(each.data for each in kept))
    data[kept[3].position - 1] ^= is_early
    kept[0].path.write_bytes(data)
    told = summary('node-1')
    assert kinds_of(told)[:2] == ['name-more', 'recover'] and 'controllers 2 and 3' in told['steps'][0]['text']
    assert 'add-controller' not in str(told)


def test_a_controller_starts_once_its_log_is_aside():
    unpack_case('damage-before-add-controller-stops-the-cluster')
    Path('server.properties').write_text(
        'process.roles=controller\nnode.id=1\nlog.dirs=node-1\nlisteners=CONTROLLER://127.0.0.1:9191\n'
        'controller.listener.names=CONTROLLER\ncontroller.quorum.bootstrap.servers=127.0.0.1:9192\n')
    shell(summary('node-1')['steps'][0]['command'])
    assert kinds_of(summary('node-1')) == kinds_of(summary('server.properties')) == ['start-if-led']
    said = kmeta('verify', '--before-start', 'server.properties').stdout
    assert said.startswith('ready') and 'controller.quorum.voters' not in said
    assert 'controller.quorum.voters' in kmeta('verify', '--release=3.8', 'server.properties', statuses=(1,)).stdout


def test_a_log_that_is_corrupt_before_its_snapshot_votes_as_the_snapshot_says():
    """Kafka drops the records after the snapshot, in which the second voter was added."""
    def voters(*nodes):
        return made.dynamic_voters({node: bytes([node] * 16) for node in nodes})

    records = [made.feature('metadata.version', 21)]
    first = made.control_batch([made.leader_change(1, [1]), *voters(1)], 0, 1)
    log = [first, batch(records, offset=3, epoch=1), batch([made.NO_OP], offset=4, epoch=1),
           made.control_batch(voters(1, 2)[1:], 5, 1)]
    for node in 1, 2:
        home = Path(f'node-{node}')
        made.write_node(home, node, bytes([node] * 16))
        own = [first, log[1][:-1] + b'\xff', *log[2:]] if node == 1 else log
        made.write_metadata(home, f'{0:020}.log', b''.join(own))
        made.write_metadata(home, f'{5:020}-{1:010}.checkpoint', made.checkpoint(voters(1), records, 1))
    assert 'before the damage, its log lists this node as the only voter' in kmeta('node-1', 'node-2', statuses=(1,)).stdout
