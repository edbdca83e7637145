# SPDX-License-Identifier: Apache-2.0
"""A node that is empty or has lost records passes kmeta verify --before-start only by the running quorum, or by a person."""
import contextlib
import os
import shutil
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.commands import PROJECT, TESTDATA, kmeta, shell
from kit.person import summary_in

TOPIC, DISK, NEW_DISK = (name.ljust(16) for name in (b'orders', b'old disk', b'new disk'))
NODE, FOLDER, SEGMENT = Path('node'), Path('node/orders-0'), f'{0:020}.log'
DELETED = Path(f'{FOLDER}.{"a" * 32}-delete')
LED_BY_OTHER = [made.fence(2), made.partition_change(TOPIC, 0, isr=[3], leader=3)]
LEADERLESS = [made.fence(2), made.partition_without_isr(TOPIC, 0, [2])]
PASSED = 'ready: the running quorum shows that nothing depends on this node'


def write_log(home, later=(), replicas=(2, 3), isr=None, controls=(), epoch=1):
    """Broker 2 leads, until the `later` records."""
    records = [made.feature('metadata.version', 25), made.broker(2, False, DISK), made.broker(3, False, bytes([3] * 16)),
               made.topic('orders', TOPIC), made.partition(TOPIC, 0, replicas, isr or replicas, 0)]
    write_records(home, [*records, *later], controls, epoch)


def write_records(home, records, controls=(), epoch=1):
    controls = [made.leader_change(1, [1]), *controls]
    made.write_metadata(home, SEGMENT, made.control_batch(controls, 0, epoch) + batch(records, offset=len(controls), epoch=epoch))


def write_broker(**log):
    made.write_node(NODE, 2, DISK)
    write_log(NODE, **log)
    made.write_folder(FOLDER, TOPIC, {0: 0})
    (FOLDER / SEGMENT).write_bytes(b''.join(made.message(n, 0, -1) for n in range(4)))
    made.write_offsets(NODE / 'replication-offset-checkpoint', {('orders', 0): 4})
    made.write_offsets(NODE / 'recovery-point-offset-checkpoint', {('orders', 0): 0})


def reset():
    os.truncate(FOLDER / SEGMENT, (FOLDER / SEGMENT).stat().st_size // 2)


def replace_volume(node=2):
    shutil.rmtree(NODE, ignore_errors=True)
    made.write_node(NODE, node, NEW_DISK)


def lose_flushed_records():
    reset()
    (NODE / '.kafka_cleanshutdown').touch()


def lose_log_and_records():
    reset()
    shutil.rmtree(NODE / METADATA)


def move_log_aside():
    (NODE / '__cluster_metadata-1').mkdir()
    (NODE / METADATA).rename(NODE / '__cluster_metadata-1' / METADATA)


def replace_by_empty_folder(name):
    FOLDER.rename(name)
    made.write_folder(FOLDER, TOPIC, {})
    (FOLDER / SEGMENT).touch()
    made.write_offsets(NODE / 'replication-offset-checkpoint', {('orders', 0): 0})


LOSSES = {
    'stray beside an empty folder': lambda: replace_by_empty_folder(f'{FOLDER}.{"a" * 32}-stray'),
    'deletion beside an empty folder': lambda: replace_by_empty_folder(DELETED),
    'host reset': reset,
    'new volume': replace_volume,
    'flushed records': lose_flushed_records,
    'folder': lambda: (shutil.rmtree(FOLDER), made.write_folder(NODE / 'other-0', NEW_DISK, {})),
    'deletion': lambda: FOLDER.rename(DELETED),
    'log and records': lose_log_and_records,
    'records beside a moved log': lambda: (reset(), move_log_aside()),
}


@contextlib.contextmanager
def serving(*options):
    """Yields the address of a controller with the log in 'quorum'."""
    with subprocess.Popen([sys.executable, PROJECT / 'tests/kit/scripts/fake_controller.py', f'--cluster={made.CLUSTER}',
                           *options, f'quorum/{METADATA}'], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as controller:
        try:
            yield f'localhost:{int(controller.stdout.readline())}'
        finally:
            controller.kill()


def guard(status, *words, node=NODE):
    done = kmeta('verify', '--before-start', '--json', *words, node, statuses=(status,))
    return {**summary_in(done), 'errors': done.stderr}


def ask(status, *words, options=(), node=NODE):
    """Returns the verdict and standard error."""
    with serving(*options) as address:
        summary = guard(status, f'--ask-quorum={address}', '--timeout=400ms' if status else '--timeout=20s', *words, node=node)
    return summary['verdict'] + summary['errors']


def code_of(*words, node=NODE):
    step = guard(1, *words, node=node)['steps'][-1]
    assert step['kind'] == 'accept-start' and f'--accept-start={step["code"]} ' in step['text']
    return step['code']


# ---- the running quorum ----

@pytest.mark.parametrize('loss', LOSSES)
def test_a_loss_passes_only_if_another_broker_leads(loss):
    write_broker()
    LOSSES[loss]()
    steps = ' '.join(step['text'] for step in guard(1)['steps'])
    assert '--ask-quorum' in steps and '--accept-start' in steps and 'kmeta on all nodes' in steps
    write_log(Path('quorum'), LEADERLESS)
    assert 'no other live broker leads orders-0' in ask(1)
    write_log(Path('quorum'), LED_BY_OTHER)
    assert ask(0) == PASSED


@pytest.mark.parametrize(('later', 'reason'), [
    (LED_BY_OTHER[1:], 'broker 2 is not fenced yet'),
    ([*LED_BY_OTHER, made.fence(3)], 'no other live broker leads'),
    ([made.fence(2)], 'no other live broker leads'),
    ([made.unregister(2), made.remove_topic(TOPIC)], 'no other live broker leads')])
def test_states_that_clear_nothing(later, reason):
    write_broker()
    reset()
    write_log(Path('quorum'), later)
    assert reason in ask(1)


@pytest.mark.parametrize(('later', 'status'), [
    ([made.remove_topic(TOPIC)], 0),
    ([made.partition_change(TOPIC, 0, isr=[3], leader=3, replicas=[3])], 0),
    ([made.partition_change(TOPIC, 0, isr=[3], leader=-1, replicas=[3])], 1),
    ([], 1)], ids=['deleted', 'moved', 'moved, but without a leader', 'still here'])
def test_the_deletion_of_an_only_copy(later, status):
    write_broker(replicas=[2])
    FOLDER.rename(DELETED)
    write_log(Path('quorum'), [made.fence(2), *later], [2])
    ask(status)


@pytest.mark.parametrize('epoch', [1, 2], ids=['shorter', 'older'])
def test_a_quorum_that_is_behind_the_node_clears_nothing(epoch):
    write_broker(later=[made.NO_OP] * 5 * (epoch == 1), epoch=epoch)
    reset()
    write_log(Path('quorum'), LED_BY_OTHER)
    assert 'its log ends before that of this node' in ask(1)


def test_the_guard_waits_for_the_fencing():
    write_broker()
    reset()
    write_log(Path('quorum'))
    with Path('quorum', METADATA, SEGMENT).open('ab') as log:
        log.write(batch(LED_BY_OTHER, offset=6, epoch=1))
    Path('committed').write_text('6')
    Path('later').write_text('8')
    with serving('--high-watermark=committed') as address:
        fencing = threading.Timer(1, Path('later').rename, ['committed'])
        began = time.monotonic()
        fencing.start()
        assert guard(0, f'--ask-quorum={address}')['verdict'] == PASSED
    assert time.monotonic() - began >= 1


@pytest.mark.parametrize(('options', 'reason'), [
    (['--faults=silent'], 'no leader of this cluster has answered'),
    (['--faults=close'], 'no leader of this cluster has answered'),
    (['--leader=-1'], 'no known leader'),
    (['--node=2', '--leader=2'], "its leader has this node's ID"),
    ([f'--cluster={"B" * 22}'], 'cluster ID mismatch'),
    ([f'--cluster={"B" * 22}', '--faults=no-alter'], 'INCONSISTENT_CLUSTER_ID'),
    ([f'--cluster={"B" * 22}', '--release=3.3'], 'INCONSISTENT_CLUSTER_ID'),
    (['--faults=unauthorized'], 'CLUSTER_ACTION')])
def test_quorums_that_clear_nothing(options, reason):
    replace_volume()
    write_log(Path('quorum'), LED_BY_OTHER)
    assert reason in ask(1, options=options)


@pytest.mark.parametrize('options', [['--faults=no-alter'], ['--release=3.3']])
def test_a_quorum_need_not_tell_its_id(options):
    replace_volume()
    write_log(Path('quorum'), LED_BY_OTHER)
    assert ask(0, options=options) == PASSED


@pytest.mark.parametrize(('password', 'status', 'said'), [('right', 0, PASSED), ('wrong', 1, 'Authentication failed')])
def test_a_login(password, status, said):
    replace_volume()
    write_log(Path('quorum'), LED_BY_OTHER)
    Path('client').write_text('security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config='
                              'org.apache.kafka.common.security.plain.PlainLoginModule required '
                              f'username="a" password="{password}";')
    assert said in ask(status, '--command-config=client', options=['--login=PLAIN:a:right'])


def test_only_a_loss_opens_a_connection():
    write_broker()
    with socket.create_server(('127.0.0.1', 0)) as listener:
        words = f'--ask-quorum=127.0.0.1:{listener.getsockname()[1]}', '--timeout=100ms'
        listener.setblocking(False)
        guard(0, *words)
        move_log_aside()
        guard(0, *words)
        with pytest.raises(BlockingIOError):
            listener.accept()
        reset()
        guard(1, *words)
        listener.accept()[0].close()
    assert 'no leader of this cluster has answered' in guard(1, *words)['verdict']


def test_an_only_replica_passes_with_unflushed_records_alone():
    write_broker(replicas=[2])
    write_log(Path('quorum'), LEADERLESS, [2])
    reset()
    assert 'no other disk can lose any' in guard(0)['verdict']
    shutil.rmtree(NODE / METADATA)
    ask(0)
    (NODE / '.kafka_cleanshutdown').touch()
    ask(1)
    replace_volume()
    ask(1)


def test_a_broker_without_its_log_may_lead_whole_partitions():
    """As after a recovery by hand."""
    write_broker()
    shutil.rmtree(NODE / METADATA)
    guard(1)
    write_log(Path('quorum'), LEADERLESS)
    ask(0)


def test_the_log_of_a_reset_broker_does_not_prove_that_it_may_not_lead():
    write_broker(isr=[3])
    reset()
    guard(1)
    (NODE / '.kafka_cleanshutdown').touch()
    guard(0)


def test_a_new_data_disk_beside_a_moved_log():
    write_broker()
    move_log_aside()
    made.write_node(Path('more'), 2, NEW_DISK)
    guard(1, 'more')
    made.write_offsets(Path('more/replication-offset-checkpoint'), {})
    guard(0, 'more')


def test_a_new_broker_needs_only_a_quorum():
    replace_volume(4)
    write_log(Path('quorum'), LEADERLESS)
    assert ask(0) == PASSED


@pytest.mark.parametrize(('voters', 'status'), [([4], 1), ([1, 4, 5], 0)], ids=['standalone', 'one of three'])
def test_a_formatted_voter(voters, status):
    replace_volume(4)
    made.write_metadata(NODE, f'{0:020}-{0:010}.checkpoint',
                        made.checkpoint(made.dynamic_voters({n: NEW_DISK if n == 4 else bytes([n] * 16) for n in voters}),
                                        [made.feature('metadata.version', 25)], 0))
    write_log(Path('quorum'))
    assert ('--no-initial-controllers' in str(guard(1)['steps'])) == bool(status)
    assert ('would not join that quorum' in ask(status)) == bool(status)


@pytest.mark.parametrize(('role', 'is_named', 'is_dynamic', 'reason'), [
    ('broker', True, True, None), ('controller', True, False, None),
    ('controller', True, True, 'must be formatted before this check'), ('broker', False, False, 'its cluster are unknown')])
def test_an_unformatted_volume_needs_its_config(role, is_named, is_dynamic, reason):
    NODE.mkdir()
    write_log(Path('quorum'), controls=made.dynamic_voters({1: bytes([1] * 16)}) * is_dynamic)
    with serving() as address:
        assert 'its cluster are unknown' in guard(1, f'--ask-quorum={address}')['verdict']
        first = address if is_named else 'other:9093'
        quorum = f'bootstrap.servers={first}' if is_dynamic else f'voters=1@{first}' + ',4@host:9093' * (role == 'controller')
        Path('server.properties').write_text(
            f'process.roles={role}\nnode.id=4\ncontroller.quorum.{quorum}\ncontroller.listener.names=CONTROLLER\n'
            f'listeners={"PLAINTEXT" if role == "broker" else "CONTROLLER"}://host:9093\nlog.dirs={NODE.absolute()}\n')
        assert (reason or PASSED) in guard(int(bool(reason)), f'--ask-quorum={address}', node='server.properties')['verdict']


@pytest.mark.parametrize(('release', 'status'), [('3.6', 1), ('3.9', 0)])
def test_an_unknown_topic_passes_only_if_kafka_renames_it(release, status):
    made.write_node(NODE, 2)
    made.write_metadata(NODE, f'{100:020}-{1:010}.checkpoint', made.checkpoint([], [made.feature('metadata.version', 14)], 1))
    made.write_metadata(NODE, f'{100:020}.log', made.control_batch([made.leader_change(1, [1])], 100, 1))
    made.write_folder(FOLDER, TOPIC, {0: 0})
    (FOLDER / SEGMENT).write_bytes(made.message(0, 0, -1))
    assert ('the start deletes partitions' in guard(status, f'--release={release}')['verdict']) == bool(status)
    guard(1)


# ---- a person ----

@pytest.mark.parametrize('loss', LOSSES)
def test_a_code_accepts_one_start(loss):
    write_broker()
    LOSSES[loss]()
    code = code_of()
    for other in '', '$(ACCEPT)', 'yes', code[:-1]:
        guard(1, f'--accept-start={other}')
    assert 'was accepted' in guard(0, f'--accept-start=0123456789ab,{code}', '--ask-quorum=nowhere.invalid:1')['verdict']
    done = kmeta('verify', '--before-start', '-q', f'--accept-start={code}', NODE)
    assert not done.stdout + done.stderr
    time.sleep(0.02)
    (NODE / '.lock').touch()
    guard(1, f'--accept-start={code}')


def test_a_code_does_not_accept_a_further_loss():
    write_broker()
    reset()
    code = code_of()
    reset()
    guard(1, f'--accept-start={code}')


@pytest.mark.parametrize('is_formatted', [False, True])
def test_a_code_does_not_accept_the_same_volume_after_a_wipe(is_formatted):
    def wipe():
        shell('rm -rf volume/data/*')
        if is_formatted:
            shutil.copy2(NODE / 'meta.properties', 'volume/data')

    replace_volume()
    Path('volume/data').mkdir(parents=True)
    wipe()
    code = code_of(node='volume')
    shell('chmod -R g+w volume')
    guard(0, f'--accept-start={code}', node='volume')
    time.sleep(0.02)
    Path('volume/data/records').touch()
    wipe()
    guard(1, f'--accept-start={code}', node='volume')


def test_nobody_clears_a_fault_that_has_a_repair():
    write_broker()
    reset()
    code = code_of()
    with (NODE / METADATA / SEGMENT).open('r+b') as log:
        log.seek(-3, os.SEEK_END)
        log.write(b'bad')
    write_log(Path('quorum'), LED_BY_OTHER)
    assert ask(1, f'--accept-start={code}').startswith('damaged')
    assert 'accept-start' not in str(guard(1)['steps'])


def test_an_only_voter_without_its_log_gets_no_code():
    shutil.copytree(TESTDATA / 'nodes/single/data', NODE, ignore=shutil.ignore_patterns(METADATA))
    assert 'accept-start' not in str(guard(1, '--static-voters=1')['steps'])


def test_an_only_voter_that_would_drop_a_topic_gets_no_code():
    shutil.copytree(TESTDATA / 'nodes/single/data', NODE)
    made.write_folder(NODE / 'unknown-0', TOPIC, {0: 0})
    (NODE / 'unknown-0' / SEGMENT).write_bytes(made.message(0, 0, -1))
    refusal = guard(1)
    assert 'stray' in refusal['verdict'] and 'accept-start' not in str(refusal['steps'])


def test_a_second_quorum_is_not_ready():
    made.write_node(NODE, 1, DISK)
    write_records(NODE, [made.feature('metadata.version', 25)], made.dynamic_voters({1: DISK}))
    for epoch, status in (2, 0), (108, 1):
        (NODE / METADATA / 'quorum-state').write_text(
            f'{{"leaderId":-1,"leaderEpoch":{epoch},"votedId":-1,"votedDirectoryId":"{"A" * 22}","data_version":1}}')
        assert ('an epoch of other voters' in guard(status)['verdict']) == bool(status)
        assert ('an epoch of other voters' in kmeta(NODE).stdout) == bool(status)


@pytest.mark.parametrize(('cluster', 'voters'), [('combined-3.9.2', '1,2,3'), ('jbod-4.3.1', '5')])
def test_a_recovery_answers_for_the_disks_that_it_has_compared(without_sync, cluster, voters):
    shell(f'tar xf {TESTDATA}/clusters/{cluster}.tar.gz crash')
    for segment in Path('crash').glob('*/[a-z]*/*.log'):
        os.truncate(segment, segment.stat().st_size // 2)
    nodes = [sorted(Path('crash').glob(f'node-{node}*')) for node in (1, 2, 3)]
    for first, *more in nodes:
        guard(1, *more, node=first)
    Path('plan.sh').write_text(kmeta('recover', f'--voters={voters}', '--out=new', '-o', 'sh', 'crash', statuses=(0, 1)).stdout)
    shell('ACCEPT_RISKS=yes sh plan.sh crash/*')
    for first, *more in nodes:
        guard(0, *more, node=first)


@pytest.mark.parametrize(('words', 'said'), [
    (['--ask-quorum=host:1'], 'requires --before-start'), (['--accept-start=1'], 'requires --before-start'),
    (['--before-start', '--ask-quorum=host'], 'expected HOST:PORT'),
    (['--before-start', '--ask-quorum=host:1', '--timeout=soon'], 'expected a duration')])
def test_mistakes_show_on_a_sound_node(words, said):
    write_broker()
    assert said in kmeta('verify', *words, NODE, statuses=(2,)).stderr
