# SPDX-License-Identifier: Apache-2.0
"""Three combined nodes have two log.dirs and a separate metadata.log.dir each, and some have lost the latter."""
import json
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.commands import kmeta, shell
from kit.hosts import SERVERS, VOTERS, port, voters_setting
from kit.person import summary_in

NODES = 1, 2, 3
CONFIGS = [f'{node}.properties' for node in NODES]
OPTIONS = [f'--config={name}' for name in CONFIGS]
SEGMENT = f'{0:020}.log'
ABSENT = 'at risk: the metadata directory of nodes 2 and 3 is not among the inputs'
KNOWN, LATE = b'\x22' * 16, b'\x33' * 16


def directory_id(node, name):
    return f'node {node}: {name}'.ljust(16).encode()


def configure(node, data=('d1', 'd2'), is_dynamic=True):
    home = Path(f'n{node}').absolute()
    quorum = f'{SERVERS}=localhost:{port(1)}' if is_dynamic else f'{VOTERS}={voters_setting(NODES)}'
    Path(f'{node}.properties').write_text(
        f'process.roles=broker,controller\nnode.id={node}\ncontroller.listener.names=CONTROLLER\n{quorum}\n'
        f'listeners=PLAINTEXT://localhost:{9000 + node},CONTROLLER://localhost:{port(node)}\n'
        f'log.dirs={",".join(str(home / name) for name in data)}\nmetadata.log.dir={home}/meta\n')


def write_data(node, name, folders):
    home = Path(f'n{node}', name)
    made.write_node(home, node, directory_id(node, name))
    for topic, uuid in folders.items():
        made.write_folder(home / f'{topic}-0', uuid, {0: 0})
        (home / f'{topic}-0' / SEGMENT).write_bytes(batch([b'message'], offset=0, epoch=0))
    for kind in 'replication', 'recovery-point':
        made.write_offsets(home / f'{kind}-offset-checkpoint', {(topic, 0): 1 for topic in folders})


def make_cluster(lost, is_dynamic=True, registered=('d1', 'd2'), has_late_topic=False):
    """The late topic is in no log, so that any disk that was not given may have more of it."""
    voters = made.dynamic_voters({node: directory_id(node, 'meta') for node in NODES}, lambda node: (b'localhost', port(node)))
    controls = [made.leader_change(1, NODES), *voters * is_dynamic]
    records = [made.feature('metadata.version', 21),
               *(made.broker(node, False, *(directory_id(node, name) for name in registered)) for node in NODES),
               made.topic('known', KNOWN),
               made.partition(KNOWN, 0, NODES, NODES, 0, [directory_id(node, 'd1') for node in NODES])]
    state = {'leaderId': 1, 'leaderEpoch': 1, 'votedId': -1, 'data_version': int(is_dynamic)} | (
        {'votedDirectoryId': 'A' * 22} if is_dynamic else
        {'clusterId': '', 'appliedOffset': 0, 'currentVoters': [{'voterId': node} for node in NODES]})
    for node in NODES:
        configure(node, is_dynamic=is_dynamic)
        write_data(node, 'd1', {'known': KNOWN} | ({'late': LATE} if has_late_topic and node == 3 else {}))
        write_data(node, 'd2', {})
        home = Path(f'n{node}/meta')
        if node in lost:
            home.mkdir()
            continue
        made.write_node(home, node, directory_id(node, 'meta'))
        made.write_metadata(home, SEGMENT, made.control_batch(controls, 0, 1) + batch(records, offset=len(controls), epoch=1))
        made.write_metadata(home, 'quorum-state', json.dumps(state).encode())


def answer(*words, status=1):
    return summary_in(kmeta('info', '--json', *words, statuses=(status,)))


def kinds(summary):
    return [step['kind'] for step in summary['steps']]


def recover(*more, status, without=''):
    disks = [path for node in NODES for name in ('d1', 'd2') if (path := f'n{node}/{name}') != without]
    return kmeta('recover', '-n', '--voters=1,2,3', *OPTIONS, 'n1/meta', *disks, *more, statuses=(status,)).stdout


LOSSES = pytest.mark.parametrize('loss', [':', 'rmdir n2/meta', 'mkdir n2/meta/lost+found', 'echo new disk >n2/meta/README'])


@LOSSES
@pytest.mark.parametrize('is_dynamic', [True, False])
def test_the_steps_for_a_lost_quorum_lead_to_a_recovery(loss, is_dynamic, without_sync):
    make_cluster((2, 3), is_dynamic)
    shell(loss)
    summary = answer(*CONFIGS)
    assert summary['verdict'].startswith('no majority: the quorum is lost')
    assert [each['nodeId'] for each in summary['elections']] == [1] and 'directory.id' not in str(summary['remarks'])
    assert kinds(summary) == ['name-more', 'recover-if-lost', 'check', 'run-script', 'ask-again']
    assert 'before you format anything' in summary['first']
    shell('mkdir -p n2/meta; rm -f n2/meta/README')
    recovery, check, install = (step['command'] for step in summary['steps'][1:-1])
    shell(recovery, statuses=(1,))
    assert 'ACCEPT_RISKS=yes' in shell(check, statuses=(2,)).stderr
    shell(f'export ACCEPT_RISKS=yes\n{check}\n{install}')
    assert all(Path(f'n{node}/meta', METADATA).exists() for node in NODES)
    answer(*CONFIGS, status=0)


def test_a_voter_that_was_not_given_may_keep_the_quorum():
    make_cluster((2,))
    verdict = answer(*CONFIGS[:2])['verdict']
    assert verdict.startswith('no majority') and 'lost' not in verdict


@LOSSES
@pytest.mark.parametrize('is_dynamic', [True, False])
def test_one_lost_disk_is_no_all_clear(loss, is_dynamic):
    make_cluster((2,), is_dynamic)
    shell(loss)
    summary = answer(*CONFIGS)
    assert summary['verdict'].startswith('cannot start') and kinds(summary) == ['keep-stopped', 'format', 'ask-again']
    assert ('--no-initial-controllers' in summary['steps'][1]['command']) == is_dynamic


def test_a_lost_directory_has_no_vote_among_static_voters():
    make_cluster((2, 3), is_dynamic=False)
    assert [(each['canWin'], each['votes']) for each in answer(*CONFIGS)['elections']] == [(False, 1)]


def test_a_lost_directory_may_have_had_the_last_record():
    make_cluster((2,), is_dynamic=False)
    with Path('n1/meta', METADATA, SEGMENT).open('ab') as log:
        log.write(batch([made.topic('late', LATE)], offset=7, epoch=1))
    assert 'node 1 loses offset 7 (possibly replicated to a majority)' in kmeta('info', *CONFIGS, statuses=(1,)).stdout


@pytest.mark.parametrize('is_dynamic', [True, False])
def test_no_step_waits_for_a_leader_that_needs_the_lost_directory(is_dynamic):
    make_cluster((2,), is_dynamic)
    Path('n3/meta', METADATA, 'quorum-state').write_text('junk')
    assert kinds(answer(*CONFIGS))[0] == 'recover'


def test_a_lost_directory_beside_an_empty_voter_gets_a_recovery():
    make_cluster((2,), is_dynamic=False)
    shutil.rmtree(Path('n3/meta', METADATA))
    assert 'recover-if-lost' in kinds(answer(*CONFIGS))


def test_a_node_alone_cannot_start():
    make_cluster((2,))
    summary = answer('2.properties')
    assert summary['verdict'].startswith('cannot start') and 'stray' not in str(summary['remarks'])
    assert kinds(summary)[:4] == ['keep-stopped', 'name-more', 'format', 'start-if-led']


def test_copies_do_not_show_that_the_disk_is_lost():
    make_cluster((2,))
    shell('mkdir copy; mv n? copy')
    summary = answer(*OPTIONS, *Path('copy').glob('*/d?'), 'copy/n1/meta', 'copy/n3/meta')
    assert summary['verdict'].startswith('at risk') and 'not in the input for node 2' in summary['verdict']
    assert kinds(summary)[0] == 'name-more'


def data_directories():
    return sorted(Path().glob('n?/d?'))


def test_a_data_directory_does_not_stand_in_for_a_dynamic_voter(without_sync):
    make_cluster((2, 3))
    summary = answer('n1/meta', *data_directories())
    assert summary['verdict'] == 'no majority: the metadata directory is not in the input for nodes 2 and 3'
    assert [each['nodeId'] for each in summary['elections']] == [1]
    assert 'NODE=2 sh new.sh "${DIR:?}"' in summary['steps'][-2]['command']


def test_a_dynamic_voter_whose_metadata_directory_was_left_out_is_not_replaced():
    make_cluster(())
    summary = answer('n1/meta', 'n3/meta', *data_directories())
    assert 'not in the input for node 2' in summary['verdict'] and kinds(summary)[0] == 'name-more'


def test_a_static_voter_without_a_config_may_have_its_log_elsewhere():
    make_cluster((2, 3), is_dynamic=False)
    assert 'not in the input; if it was deleted' in answer('n1/meta', *data_directories())['verdict']


def test_formatted_nodes_without_static_voters_are_no_candidates():
    make_cluster((2, 3))
    for node in 2, 3:
        Path(f'n{node}/meta').rmdir()
        made.write_node(Path(f'n{node}/meta'), node, directory_id(node, 'new'))
    assert answer(*CONFIGS)['verdict'].startswith('no majority')
    for node in 2, 3:
        configure(node, is_dynamic=False)
    assert 'can be elected with an empty log' in answer(*CONFIGS)['verdict']


@pytest.mark.parametrize('more', [[], ['n2/meta', 'n3/meta']])
def test_a_recovery_needs_no_partitions_from_a_separate_directory(more):
    make_cluster((2, 3), has_late_topic=True)
    said = recover(*more, status=1)
    risk, = {line for line in said.splitlines() if line.startswith('at risk')}
    assert risk.startswith(ABSENT) and 'not given: the metadata logs from controllers 2 and 3' in said


def test_an_absent_directory_is_a_risk_without_a_config_too():
    make_cluster((2, 3))
    assert ABSENT in kmeta('recover', '-n', '--voters=1,2,3', 'n1/meta', *data_directories(), statuses=(1,)).stdout


def test_a_majority_of_the_logs_has_all_that_an_absent_directory_has():
    make_cluster((2,))
    recover('n3/meta', status=0)


@pytest.mark.parametrize('registered', [('d1', 'd2'), ('d1',)])
def test_a_data_directory_is_still_missed(registered):
    make_cluster((2, 3), registered=registered, has_late_topic=True)
    assert 'at risk: late-0' in recover(status=1, without='n2/d2')


def test_a_given_metadata_directory_does_not_count_twice():
    make_cluster((2, 3), registered=('d1',), has_late_topic=True)
    Path('n2/meta').rmdir()
    made.write_node(Path('copy'), 2, directory_id(2, 'new'))
    assert 'at risk: late-0' in recover('copy', status=1, without='n2/d2')


def test_a_metadata_directory_among_the_log_dirs_had_partitions():
    make_cluster((2, 3), has_late_topic=True)
    configure(2, data=('meta', 'd1', 'd2'))
    assert 'at risk: late-0' in recover(status=1)


def test_a_metadata_directory_that_was_among_the_log_dirs_had_partitions():
    make_cluster((2, 3), registered=('meta', 'd1', 'd2'), has_late_topic=True)
    assert 'at risk: late-0' in recover(status=1)


def test_a_log_that_was_only_left_out_is_still_missed():
    make_cluster((3,), has_late_topic=True)
    recover(status=1)


def test_a_second_lost_disk_does_not_ask_for_the_config_again():
    make_cluster((2, 3))
    shutil.rmtree('n2/d2')
    summary = answer(*CONFIGS)
    assert '--config=FILE' not in str(summary['steps'])
    assert 'it lacks a disk of broker 2' in recover(status=1, without='n2/d2')
