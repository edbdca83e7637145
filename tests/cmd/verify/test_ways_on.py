# SPDX-License-Identifier: Apache-2.0
"""A node that is empty or has lost records passes kmeta verify --before-start only by the running quorum, or by a person."""
import contextlib
import os
import re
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
from kit.commands import PROJECT, TESTDATA, environment, kmeta, run, shell
from kit.person import summary_in

TOPIC, DISK, NEW_DISK = (name.ljust(16) for name in (b'orders', b'old disk', b'new disk'))
SCRATCH, PAYMENTS = (name.ljust(16) for name in (b'scratch', b'payments'))
NODE, FOLDER, SEGMENT = Path('node'), Path('node/orders-0'), f'{0:020}.log'
DELETED = Path(f'{FOLDER}.{"a" * 32}-delete')
LED_BY_OTHER = [made.fence(2), made.partition_change(TOPIC, 0, isr=[3], leader=3)]
LEADERLESS = [made.fence(2), made.partition_without_isr(TOPIC, 0, [2])]
ELR = made.feature('eligible.leader.replicas.version', 1)
ACCEPTED = 'ready: this start was accepted with --accept-start'
NOT_COMPARED = 'not compared with the quorum'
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


@contextlib.contextmanager
def closed_port():
    """Yields an address of this test at which nobody listens."""
    with socket.socket() as bound:
        bound.bind(('127.0.0.1', 0))
        yield f'127.0.0.1:{bound.getsockname()[1]}'


def guard(status, *words, node=NODE, **options):
    done = kmeta('verify', '--before-start', '--json', *words, node, statuses=(status,), **options)
    return {**summary_in(done), 'errors': done.stderr}


def answer(status, *words, options=(), node=NODE):
    with serving(*options) as address:
        return guard(status, f'--ask-quorum={address}', '--timeout=400ms' if status else '--timeout=20s', *words, node=node)


def ask(status, *words, **more):
    """Returns the verdict and standard error."""
    summary = answer(status, *words, **more)
    return summary['verdict'] + summary['errors']


def accepting(refusal):
    return f'--accept-start={refusal["steps"][-1]["code"]}'


def unpack(case, name):
    run('tar', 'xmf', TESTDATA / 'cases' / case / name)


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


def test_a_leader_without_a_high_watermark_clears_nothing():
    replace_volume()
    write_log(Path('quorum'), LEADERLESS)
    first_start = f'--accept-start={code_of()}'
    Path('committed').write_text('-1')
    for words in [], [first_start]:
        assert 'has not sent all committed records' in ask(1, *words, options=['--high-watermark=committed'])


def test_a_loss_waits_for_a_controller_to_listen_but_other_commands_do_not():
    replace_volume()
    with closed_port() as address:
        began = time.monotonic()
        assert 'no controller answers' in guard(1, f'--ask-quorum={address}', '--timeout=2s')['verdict']
        assert time.monotonic() - began >= 2
        assert 'Connection refused' in kmeta('topics', '--timeout=1h', address, statuses=(2,), timeout=30).stderr


WAITS_FOR_2 = made.partition_without_isr(TOPIC, 0, [2], [3])


@pytest.mark.parametrize(('later', 'is_clean', 'status'), [
    ([WAITS_FOR_2], False, 0),
    ([made.partition_without_isr(TOPIC, 0, [4], [4])], True, 0),
    ([WAITS_FOR_2], True, 1),
    ([made.partition_without_isr(TOPIC, 0, [4], [2])], False, 1),
    ([made.partition_change(TOPIC, 0, isr=[2, 4], leader=-1)], False, 1),
    ([made.partition_without_isr(TOPIC, 0, [2])], False, 1),
    ([WAITS_FOR_2, made.fence(3)], False, 1),
    ([WAITS_FOR_2, made.controlled_shutdown(3)], False, 1),
    ([WAITS_FOR_2, made.config(2, 'orders', 'unclean.leader.election.enable', 'true')], False, 1)],
    ids=['leaves the ELR', 'not in the ELR', 'stays in the ELR', 'last known leader', 'in the ISR', 'nobody is awaited',
         'no live replica', 'the live replica is stopping', 'unclean elections'])
def test_a_loss_passes_if_kafka_cannot_elect_the_broker(later, is_clean, status):
    write_broker(replicas=[2, 3, 4])
    (lose_flushed_records if is_clean else reset)()
    write_log(Path('quorum'), [ELR, made.fence(2), *later], [2, 3, 4])
    assert ('no other live broker leads orders-0' if status else PASSED) in ask(status)


@pytest.mark.parametrize(('later', 'isr', 'is_clean', 'is_safe'), [
    ([ELR], [2, 3], False, True), ([], [2, 3], False, False), ([ELR], [2], False, False), ([ELR], [2, 3], True, False)],
    ids=['ELR', 'no ELR', 'last in sync', 'clean-shutdown file'])
def test_without_a_quorum_the_refusal_says_who_answers_and_when_the_start_is_safe(later, isr, is_clean, is_safe):
    write_broker(later=later, isr=isr)
    (lose_flushed_records if is_clean else reset)()
    write_log(Path('quorum'))
    with serving('--leader=-1') as running, closed_port() as down:
        refusal = guard(1, f'--ask-quorum={down},{running}', '--timeout=1s')
    assert f'controllers that answer: {running};' in refusal['verdict']
    steps = ' '.join(step['text'] for step in refusal['steps'])
    assert 'Keep the hosts up' in steps
    assert ('The start is safe if' in steps) == steps.endswith('Those members are broker 3 on host-3') == is_safe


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


# ---- old copies ----

STOPPED = [made.controlled_shutdown(2), made.partition_without_isr(TOPIC, 0, [2], [2]), made.fence(2)]
REGISTERED = [*STOPPED[1:], made.broker(2, True, DISK, incarnation=8, epoch=40)]
LED_AGAIN = [made.partition_change(TOPIC, 0, isr=[2], leader=2), STOPPED[1]]
LED_BY_3 = made.partition_change(TOPIC, 0, isr=[3], leader=3)


@pytest.mark.parametrize(('own', 'live', 'is_clean', 'status'), [
    ([], [], False, 0),
    ([], STOPPED[1:], False, 0),
    ([], STOPPED, False, 1),
    ([], STOPPED, True, 0),
    (STOPPED[:1], STOPPED, False, 0),
    ([], [*STOPPED, LED_BY_3], False, 0),
    ([], REGISTERED, False, 0),
    ([], [*REGISTERED, LED_BY_3, made.partition_without_isr(TOPIC, 0, [3], [3]), made.fence(3)], False, 0),
    (STOPPED[1:], [*REGISTERED, *LED_AGAIN], True, 1),
    ([], [*REGISTERED, made.controlled_shutdown(2, 40)], True, 1),
    ([], [made.broker(2, False, DISK, incarnation=8, epoch=40)], False, 1),
    ([], [*REGISTERED, *LED_AGAIN, LED_BY_3], True, 0)],
    ids=['not yet fenced', 'killed', 'copy from the same run', 'stopped', 'killed in its shutdown', 'copy, but led by another',
         'died in a start', 'died in a start after others led', 'copy from an earlier run', 'copy that missed a shutdown',
         'copy of a running broker', 'earlier copy, but led by another'])
def test_a_sound_node_is_refused_if_it_is_an_old_copy_that_may_lead(own, live, is_clean, status):
    write_broker(later=own)
    if is_clean:
        (NODE / '.kafka_cleanshutdown').touch()
    write_log(Path('quorum'), live)
    verdict = ask(status)
    assert NOT_COMPARED not in verdict and ('old copy' in verdict or not status)


def test_a_real_old_copy_needs_a_code():
    unpack('guard-with-a-quorum-passes-an-old-copy', 'disks.tar.xz')
    Path('quorum').rename(METADATA)
    Path('quorum').mkdir()
    Path(METADATA).rename(f'quorum/{METADATA}')
    options = ['--cluster=DrillDrillDrillDrillAA']
    assert NOT_COMPARED not in ask(0, options=options, node='current')
    only_replica = answer(1, options=options, node='old')
    assert 'old copy' in only_replica['verdict'] and 'only replica of __consumer_offsets-1' in only_replica['verdict']
    others = answer(1, accepting(only_replica), options=options, node='old')
    assert 'no other live broker leads ledger-0' in others['verdict']
    assert 'was accepted' in ask(0, accepting(others), options=options, node='old')


@pytest.mark.parametrize(('options', 'reason'), [
    (['--faults=silent'], 'no leader'), (['--leader=-1'], 'no known leader'), (['--faults=unauthorized'], 'CLUSTER_ACTION'),
    ([f'--cluster={"B" * 22}'], 'cluster ID mismatch'), (['--high-watermark=committed'], 'all committed records')])
def test_a_sound_node_passes_soon_without_an_answer_and_says_so(options, reason):
    write_broker()
    write_log(Path('quorum'), STOPPED)
    Path('committed').write_text('-1')
    with serving(*options) as address:
        verdict = guard(0, f'--ask-quorum={address}', '--timeout=1h', timeout=30)['verdict']
    assert NOT_COMPARED in verdict and reason in verdict


def test_a_sound_node_needs_no_temporary_directory():
    write_broker()
    with closed_port() as address:
        summary = guard(0, f'--ask-quorum={address}', env=environment(TMPDIR='missing'))
        assert NOT_COMPARED in summary['verdict'] and 'temporary directory' in summary['verdict']
        done = kmeta('verify', '--before-start', '-q', f'--ask-quorum={address}', '--timeout=100ms', NODE)
    assert not done.stdout + done.stderr


def test_a_controller_and_a_node_without_its_log_open_no_connection():
    write_broker()
    with socket.create_server(('127.0.0.1', 0)) as listener:
        words = f'--ask-quorum=127.0.0.1:{listener.getsockname()[1]}', '--timeout=100ms'
        listener.setblocking(False)
        guard(0, '--role=controller', *words)
        move_log_aside()
        assert NOT_COMPARED in guard(0, *words)['verdict']
        with pytest.raises(BlockingIOError):
            listener.accept()


# ---- a person ----

def test_a_first_start_code_is_void_beside_a_leader():
    replace_volume()
    code = f'--accept-start={code_of()}'
    write_log(Path('quorum'), LEADERLESS)
    assert 'no other live broker leads orders-0' in ask(1, code)
    assert ask(0, code, '--timeout=400ms', options=['--leader=-1']).startswith(ACCEPTED)
    write_log(Path('quorum'), LED_BY_OTHER)
    assert ask(0, code) == PASSED


def test_the_code_of_an_unformatted_volume_needs_no_quorum():
    NODE.mkdir()
    write_log(Path('quorum'), LEADERLESS)
    assert ask(0, f'--accept-start={code_of()}').startswith(ACCEPTED)


def test_a_first_start_code_lasts_until_the_log_has_a_record():
    case = 'first-start-code-is-spent-without-a-record'
    unpack(case, 'formatted.tar.gz')
    code = f'--accept-start={code_of()}'
    unpack(case, 'after-exit.tar.gz')
    assert guard(0, code)['verdict'] == ACCEPTED
    write_records(NODE, [made.NO_OP])
    assert 'was accepted' not in kmeta('verify', '--before-start', code, NODE, statuses=(0, 1)).stdout
    shutil.rmtree(NODE / '__cluster_metadata-0')
    guard(1, code)


def test_a_code_covers_only_the_partitions_of_its_refusal():
    payments = [made.topic('payments', PAYMENTS), made.partition(PAYMENTS, 0, [2, 3], [2], 0)]
    replace_volume()
    write_log(Path('quorum'), LEADERLESS)
    code = accepting(answer(1))
    assert ask(0, code) == ACCEPTED
    write_log(Path('quorum'), [*payments, *LEADERLESS])
    assert 'orders-0 and 1 more' in ask(1, code)
    write_log(Path('quorum'), [*payments, *LED_BY_OTHER])
    assert 'payments-0' in ask(1, code)


def test_a_code_from_the_disks_alone_covers_what_they_show():
    write_broker()
    reset()
    code = f'--accept-start={code_of()}'
    write_log(Path('quorum'), LEADERLESS)
    assert ask(0, code) == ACCEPTED
    write_log(Path('quorum'), [made.topic('payments', PAYMENTS), made.partition(PAYMENTS, 0, [2, 3], [2], 0), *LEADERLESS])
    assert ask(0, accepting(answer(1, code))) == ACCEPTED


def test_a_lost_only_replica_is_named_at_once_and_its_code_leaves_the_rest_to_the_quorum():
    scratch = [made.topic('scratch', SCRATCH), made.partition(SCRATCH, 0, [2], [2], 0)]
    replace_volume()
    write_log(Path('quorum'), scratch)
    with serving() as address:
        refusal = guard(1, f'--ask-quorum={address}', '--timeout=1h', timeout=30)
    assert refusal['verdict'].endswith('the only replica of scratch-0') and 'once more' in refusal['steps'][-1]['text']
    code = accepting(refusal)
    unfenced = answer(1, code)
    assert 'not fenced yet' in unfenced['verdict'] and 'accept-start' not in str(unfenced['steps'])
    write_log(Path('quorum'), [*scratch, *LEADERLESS])
    assert ask(1, code).endswith('no other live broker leads orders-0')
    write_log(Path('quorum'), [*scratch, *LED_BY_OTHER])
    assert ask(0, code) == ACCEPTED
    guard(1, code)
    ask(1, code, options=['--leader=-1'])


@pytest.mark.parametrize('options', [['--node=2', '--leader=2'], ['--high-watermark=committed']])
def test_a_quorum_that_cannot_clear_the_node_leaves_a_code(options):
    replace_volume()
    write_log(Path('quorum'), LED_BY_OTHER)
    Path('committed').write_text('-1')
    assert ask(0, accepting(answer(1, options=options)), '--timeout=400ms', options=options) == ACCEPTED


@pytest.mark.parametrize('loss', LOSSES)
def test_a_code_accepts_one_start(loss):
    write_broker()
    LOSSES[loss]()
    code = code_of()
    for other in '', '$(ACCEPT)', 'yes', code[:-1]:
        guard(1, f'--accept-start={other}')
    with closed_port() as address:
        passed = guard(0, f'--accept-start=0123456789ab,{code}', f'--ask-quorum={address}', '--timeout=100ms')
    assert 'was accepted' in passed['verdict']
    done = kmeta('verify', '--before-start', '-q', f'--accept-start={code}', NODE)
    assert not done.stdout + done.stderr
    time.sleep(0.02)
    (NODE / ('meta.properties' if loss == 'new volume' else '.lock')).touch()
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
            shutil.copy(NODE / 'meta.properties', 'volume/data')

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
@pytest.mark.parametrize('was_flushed', [False, True])
def test_a_recovery_answers_for_the_disks_that_it_has_compared(without_sync, cluster, voters, was_flushed):
    shell(f'tar xf {TESTDATA}/clusters/{cluster}.tar.gz crash')
    for watermarks in Path('crash').glob('*/replication-offset-checkpoint') if was_flushed else ():
        shutil.copy(watermarks, watermarks.with_name('recovery-point-offset-checkpoint'))
    for segment in Path('crash').glob('*/[a-z]*/*.log'):
        os.truncate(segment, segment.stat().st_size // 2)
    nodes = [sorted(Path('crash').glob(f'node-{node}*')) for node in (1, 2, 3)]
    for first, *more in nodes:
        guard(1, *more, node=first)
    Path('plan.sh').write_text(kmeta('recover', f'--voters={voters}', '--out=new', '-o', 'sh', 'crash', statuses=(0, 1)).stdout)
    shell('ACCEPT_RISKS=yes sh plan.sh crash/*')
    for first, *more in nodes:
        guard(0, *more, node=first)


def recover_from_power_cut(*nodes):
    unpack('guard-refuses-the-leader-that-recover-chose', 'disks.tar.gz')
    done = kmeta('recover', '--voters=1,2,3', '--out=new', '-o', 'sh', *nodes, statuses=(1,))
    Path('plan.sh').write_text(done.stdout)
    return done.stderr


def test_a_recovery_names_the_records_that_no_disk_has_and_its_leaders_pass(without_sync):
    nodes = 'node-1', 'node-2', 'node-3'
    said = recover_from_power_cut(*nodes)
    assert re.search(r'lost: no given disk has at least 2\d\d acknowledged records of ledger-0, ledger-1, ledger-2:', said)
    shell('STOPPED=yes sh plan.sh')
    for node in nodes:
        guard(0, node=node)
    segment = Path('node-3/ledger-2', SEGMENT)
    os.truncate(segment, segment.stat().st_size // 2)
    guard(1, node='node-3')


def test_equally_short_replicas_get_a_recovery_that_ends_the_alarm(without_sync):
    unpack('guard-refuses-the-leader-that-recover-chose', 'disks.tar.gz')
    nodes = 'node-1', 'node-2', 'node-3'
    shutil.copy(Path('node-1/ledger-2', SEGMENT), 'node-3/ledger-2')
    steps = summary_in(kmeta('info', '--json', *nodes, statuses=(1,)))['steps']
    assert [step['kind'] for step in steps[:2]] == ['restore-partitions', 'recover']
    assert 'lost: no given disk has' in shell(steps[1]['command'], statuses=(1,)).stderr
    shell('STOPPED=yes sh new.sh')
    assert kmeta('info', *nodes, statuses=(0,)).stdout.startswith('clean')
    for node in nodes:
        guard(0, node=node)


def test_a_recovery_does_not_answer_for_a_disk_that_it_has_not_read(without_sync):
    assert 'no given disk has' not in recover_from_power_cut('--force', 'node-1', 'node-2')
    shell('STOPPED=yes ACCEPT_RISKS=yes ACCEPT_UNREAD=3 sh plan.sh node-3')
    guard(1, node='node-3')


def test_an_outdated_release_option_is_named():
    write_broker()
    assert 'remove --release' in guard(1, '--release=3.9')['steps'][0]['text']


@pytest.mark.parametrize(('words', 'said'), [
    (['--ask-quorum=host:1'], 'requires --before-start'), (['--accept-start=1'], 'requires --before-start'),
    (['--before-start', '--ask-quorum=host'], 'expected HOST:PORT'),
    (['--before-start', '--ask-quorum=host:1', '--timeout=soon'], 'expected a duration')])
def test_mistakes_show_on_a_sound_node(words, said):
    write_broker()
    assert said in kmeta('verify', *words, NODE, statuses=(2,)).stderr
