# SPDX-License-Identifier: Apache-2.0
"""What kmeta verify --before-start says about partitions, new volumes and disks that Kafka cannot write to."""
import json
import os
import re
import shutil
from collections import Counter, namedtuple
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch, batches
from kit.commands import BIN, TESTDATA, kmeta, run
from kit.person import summary_in
from kit.trials import lots, told

CASES = TESTDATA / 'cases'
TOPIC, LOG_DISK, DATA_DISK = (name.ljust(16) for name in (b'orders', b'first disk', b'second disk'))
RECORDS = 4
OTHERS_MUST_LEAD = ['keep-stopped', 'start-if-led', 'name-more', 'elect-unclean', 'accept-start']
ONLY_REPLICA = ['restore-partitions', 'accept-start']

Broker = namedtuple('Broker', 'replicas electable is_led loss kept flushed is_clean names_disks leftover snapshot voters')


def check(status, *words):
    """Returns the codes of the findings that are more than notes, and the summary."""
    done = kmeta('verify', '--before-start', '--json', *words, statuses=(status,))
    findings = map(json.loads, done.stdout.splitlines()[:-1])
    return {each['code'] for each in findings if each['severity'] != 'note'}, summary_in(done)


def kinds(summary):
    return [step['kind'] for step in summary.get('steps', ())]


def copy_case(name):
    shutil.copytree(CASES / name, '.', dirs_exist_ok=True)


def tear(lot, disk):
    segment = max((disk / METADATA).glob('[0-9]' * 20 + '.log'))
    whole = [*batches(segment)]
    torn = batch([made.NO_OP], offset=whole[-1].end if whole else int(segment.stem), epoch=whole[-1].epoch if whole else 1)
    with segment.open('ab') as file:
        file.write(torn[:lot.randrange(1, len(torn))])


# ---- made-up brokers ----

def draw_broker(lot):
    replicas = lot.choice([[2], [2, 3], [3, 2, 4]])
    return Broker(replicas, lot.sample(replicas, lot.randint(1, len(replicas))), lot.random() < .7,
                  lot.choice([None, 'end', 'end', 'end', 'segment', 'folder', 'disk']),
                  lot.randrange(RECORDS), lot.randrange(RECORDS + 1), lot.random() < .3, lot.random() < .7,
                  lot.choice([None, None, None, 'old', 'old', 'new', 'untimed']), lot.random() < .6,
                  lot.choice([[1], [1, 2, 3], [2]]))


def write_log(b):
    directories = [DATA_DISK if node == 2 else bytes([node] * 16) for node in b.replicas] * b.names_disks
    records = [made.feature('metadata.version', 25), made.broker(2, False, *[LOG_DISK, DATA_DISK] * b.names_disks),
               *(made.broker(node, False, *[bytes([node] * 16)] * b.names_disks) for node in (3, 4)),
               made.topic('orders', TOPIC), made.partition(TOPIC, 0, b.replicas, b.electable, 0, directories)]
    last = made.NO_OP if b.is_led else made.partition_without_isr(TOPIC, 0, b.electable)
    start = 100 * b.snapshot
    if b.snapshot:
        made.write_metadata(Path('log'), f'{start:020}-{1:010}.checkpoint', made.checkpoint([], records, 1))
    made.write_metadata(Path('log'), f'{start:020}.log', made.control_batch([made.leader_change(b.voters[0], b.voters)], start, 1)
                        + batch([last] if b.snapshot else [*records, last], offset=start + 1))


def write_broker(b):
    for home, directory in ('log', LOG_DISK), ('data', b'new disk'.ljust(16) if b.loss == 'disk' else DATA_DISK):
        shutil.rmtree(home, ignore_errors=True)
        made.write_node(Path(home), 2, directory)
    write_log(b)
    if b.leftover:
        made.write_folder(Path('log/gone-0'), b'gone'.ljust(16), {0: 0})
        time = {'old': TIME, 'new': TIME + 1, 'untimed': -1}[b.leftover]
        Path(f'log/gone-0/{0:020}.log').write_bytes(batch([b'message'], epoch=0, time=time))
    if b.loss == 'disk':
        return
    made.write_offsets(Path('data/replication-offset-checkpoint'), {('orders', 0): RECORDS})
    made.write_offsets(Path('data/recovery-point-offset-checkpoint'), {('orders', 0): b.flushed})
    if b.is_clean:
        Path('data/.kafka_cleanshutdown').touch()
    if b.loss != 'folder':
        made.write_folder(Path('data/orders-0'), TOPIC, {0: 0})
        Path(f'data/orders-0/{0:020}.log').write_bytes(
            b''.join(made.message(n, 0, -1) for n in range(b.kept if b.loss else RECORDS)))
    if b.loss == 'segment':
        Path(f'data/orders-0/{0:020}.log').rename(f'data/orders-0/{0:020}.index')


def has_lost_last_in_sync(b):
    return bool(b.loss) and len(b.replicas) > 1 and (b.electable == [2] if b.is_led else 2 in b.electable)


def expected_codes(b):
    codes = set()
    # Without directory IDs, a disk without any partition looks replaced.
    is_disk_lost = b.loss == 'disk' or (b.loss == 'folder' and not b.names_disks)
    if has_lost_last_in_sync(b) or ((b.loss == 'segment' or is_disk_lost) and 2 in b.electable):
        codes.add('missing-partition')
    elif b.loss == 'end' and 2 in b.electable:
        codes.add('missing-partition' if b.is_clean or b.kept < b.flushed else 'unflushed-records')
    elif b.loss in ('end', 'segment') and not b.is_clean and 2 not in b.voters:
        codes.add('unflushed-records')
    if b.leftover:
        codes.add('leftover-partition' if b.leftover == 'old' and b.snapshot and b.voters != [2] else 'stray-partition')
    return codes


def test_the_verdict_on_partitions_follows_the_manual_with_and_without_a_torn_batch():
    seen = Counter()
    for number, lot in lots(300, lambda: len(seen) == 4):
        b = draw_broker(lot)
        with told(number, [b]):
            write_broker(b)
            expected = expected_codes(b)
            status = int(bool(expected & {'missing-partition', 'stray-partition'})
                         or ('unflushed-records' in expected and len(b.replicas) > 1))
            codes, summary = check(status, '--release=4.0', 'log', 'data')
            assert codes == expected
            if 'missing-partition' in codes and 'stray-partition' not in codes:
                ways = [kind for kind in OTHERS_MUST_LEAD if kind != 'start-if-led' or b.voters != [2]]
                assert kinds(summary) == (ways if len(b.replicas) > 1 else ONLY_REPLICA)
            else:
                assert 'elect-unclean' not in kinds(summary)
            tear(lot, Path('log'))
            torn_codes, torn_summary = check(status, '--release=4.0', 'log', 'data')
            assert (torn_codes, kinds(torn_summary)) == (codes | {'truncated'}, kinds(summary))
            seen.update(expected)


def write_config(*directories):
    Path('server.properties').write_text(
        'process.roles=broker\nnode.id=2\ncontroller.quorum.voters=1@localhost:9191\ncontroller.listener.names=C\n'
        f'listeners=PLAINTEXT://:9092\nlog.dirs={",".join(str(Path(each).absolute()) for each in directories)}\n')


def test_the_status_is_the_same_for_a_config_a_parent_and_the_directories():
    write_config('log', 'data')
    for number, lot in lots(100):
        b = draw_broker(lot)._replace(loss=lot.choice(['disk', 'disk', None]), voters=[1], leftover=None)
        with told(number, [b]):
            write_broker(b)
            is_empty = b.loss and lot.random() < .7
            if is_empty:
                Path('data/meta.properties').unlink()
            for words in ['log', 'data'], ['server.properties'], ['.']:
                check(int(bool(expected_codes(b) or (is_empty and b.names_disks))), '--release=4.0', *words)


@pytest.mark.parametrize(('suffix', 'changes', 'log_disk', 'code'), [
    ('delete', {}, LOG_DISK, 'leftover-partition'),
    ('delete', {}, b'new disk'.ljust(16), 'partition-put-aside'),
    ('delete', {'is_clean': True}, LOG_DISK, 'partition-put-aside'),
    ('delete', {'voters': [1, 2, 3]}, LOG_DISK, 'partition-put-aside'),
    ('stray', {}, LOG_DISK, 'partition-put-aside')])
def test_only_a_broker_that_was_reset_may_be_ahead_of_its_log(suffix, changes, log_disk, code):
    write_broker(Broker([2, 3], [2, 3], True, None, 0, 0, False, True, None, False, [1])._replace(**changes))
    Path('data/orders-0').rename(f'data/orders-0.{"a" * 32}-{suffix}')
    properties = Path('log/meta.properties')
    properties.write_text(properties.read_text().replace(made.text_of(LOG_DISK), made.text_of(log_disk)))
    assert code in check(1, '--release=4.0', 'log', 'data')[0]


# ---- the disks of real servers ----

def test_a_disk_that_died_in_a_power_cut_blocks_with_one_entry():
    words = '--release=4.3', '--role=broker', CASES / 'disk-lost-in-a-power-cut-is-ready'
    summary = check(1, *words)[1]
    assert kinds(summary) == OTHERS_MUST_LEAD and summary['errors'] == 8
    assert kmeta('verify', '--before-start', *words, statuses=(1,)).stdout.count('missing-partition') == 1
    assert '--ask-quorum' in summary['steps'][1]['text']


def test_the_command_that_checks_the_leaders():
    step = summary_in(kmeta('info', '--json', CASES / 'replaced-first-disk-is-told-to-just-start', statuses=(1,)))['steps'][1]
    assert 'no output is not a pass' in step['text']
    assert step['command'].splitlines()[0].endswith(' --describe')
    lines = [f'Leader: {leader}\tReplicas: 2,3\n' for leader in ('none', 2, 3, 21)]
    assert run('sh', '-c', step['command'].split(' | ')[1], input=''.join(lines)).stdout == ''.join(lines[:2])


def test_each_lost_directory_has_its_entry():
    gone = [bytes([n] * 16) for n in (1, 2)]
    made.write_node(Path('log'), 2, LOG_DISK)
    records = [made.feature('metadata.version', 25), made.broker(2, False, *gone), made.topic('orders', TOPIC),
               *(made.partition(TOPIC, n, [2], [2], 0, [gone[n % 2]]) for n in range(100))]
    made.write_metadata(Path('log'), f'{0:020}.log', batch(records))
    said = kmeta('verify', '--before-start', 'log', statuses=(1,)).stdout
    assert re.findall(r'missing-partition.* ID (\S+) .*: orders-(\d).* and 40 more', said) == [
        (made.text_of(each), str(n)) for n, each in enumerate(gone)]


@pytest.mark.parametrize(('given', 'codes'), [(DATA_DISK, set()), (b'new disk'.ljust(16), {'missing-partition'})])
def test_a_replica_without_an_assigned_directory_may_have_been_on_any_lost_one(given, codes):
    made.write_node(Path('log'), 2, LOG_DISK)
    made.write_node(Path('data'), 2, given)
    records = [made.feature('metadata.version', 25), made.broker(2, False, LOG_DISK, DATA_DISK), made.topic('orders', TOPIC),
               made.partition(TOPIC, 0, [2], [2], 0, [bytes(16)])]
    made.write_metadata(Path('log'), f'{0:020}.log', batch(records))
    assert check(len(codes), 'log', 'data')[0] == codes


def test_a_dropped_volume_blocks_unless_its_partitions_were_moved():
    assert kinds(check(1, CASES / 'dropped-volume-is-ready/node')[1]) == ONLY_REPLICA
    check(0, CASES / 'dropped-volume-is-ready/moved')


def test_a_broker_without_its_log_starts_only_if_others_lead():
    summary = check(1, CASES / 'replaced-first-disk-is-told-to-just-start')[1]
    assert summary['verdict'] == 'at risk: the node has partitions, but its metadata log is missing'
    assert kinds(summary)[1:6] == ['start-if-led', 'name-more', 'recover', 'check', 'run-script']
    assert 'only if other brokers lead each of its partitions that is on none' in summary['steps'][1]['text']
    assert 'has no data' in check(1, CASES / 'replaced-first-disk-is-told-to-just-start/vol0')[1]['verdict']


def test_a_deletion_that_the_log_lost_in_a_reset_needs_the_quorum():
    assert check(1, CASES / 'host-reset-after-a-deletion-blocks-the-start')[0] == {'unflushed-records', 'leftover-partition'}


def test_no_loss_is_forecast_for_a_future_replica_or_an_old_quorum_state():
    shutil.copytree(TESTDATA / 'nodes/two-disks', 'node')
    folder = max(Path('node').glob('*/[a-z]*-0/*.log'), key=os.path.getsize).parent
    future = folder.rename(f'{folder}.{"a" * 32}-future')
    assert check(1, 'node')[1]['verdict'] == 'at risk: a broker has only the future replica of a partition'
    future.rename(folder)
    state = Path('node/data', METADATA, 'quorum-state')
    state.write_text(json.dumps(json.loads(state.read_text()) | {'leaderEpoch': 0}))
    assert check(1, 'node')[1]['verdict'].endswith(', but quorum-state is older than the log')


def test_a_replaced_disk_of_the_last_replica_in_sync_blocks():
    _, summary = check(1, '--release=4.3', '--role=broker', CASES / 'replaced-disk-of-last-replica-is-ready')
    assert kinds(summary) == ['keep-stopped', 'restore-partitions', *OTHERS_MUST_LEAD[1:]]
    run('sh', '-c', summary['steps'][4]['command'].splitlines()[0])
    assert json.loads(Path('election.json').read_text()) == {
        'partitions': [{'topic': 'ledger', 'partition': 1}, {'topic': 'table', 'partition': 0}]}


@pytest.mark.parametrize(('case', 'status', 'code', 'warning'), [
    ('host-reset-blocks-the-start', 1, 'unflushed-records', 'cannot see whether others have them'),
    ('deleted-topic-blocks-the-start', 0, 'leftover-partition', 'deleted topics')])
def test_what_a_start_may_cure_is_a_warning_here_and_still_an_error_of_verify(case, status, code, warning):
    codes, summary = check(status, CASES / case)
    assert codes == {code} and warning in summary['verdict']
    kmeta('verify', CASES / case, statuses=(1,))


def test_a_torn_batch_hides_no_stray_partition():
    assert check(1, CASES / 'torn-batch-hides-stray-partitions')[0] == {'truncated', 'stray-partition'}


def test_appending_part_of_a_batch_never_changes_the_status():
    """A log that ends before its newest snapshot is left out, since a cut there may have lost later records."""
    logs = sorted(log for folder in ('cases', 'nodes', 'situations') for log in (TESTDATA / folder).rglob(METADATA)
                  if any(log.glob('*.log')) and 'checkpoint-newer-than-log' not in log.parts)
    for number, lot in lots(150):
        log = lot.choice(logs)
        with told(number, [log]):
            shutil.rmtree('node', ignore_errors=True)
            shutil.copytree(log.parent, 'node')
            status = kmeta('verify', '--before-start', 'node', statuses=None).returncode
            tear(lot, Path('node'))
            kmeta('verify', '--before-start', 'node', statuses=(status,))


def test_a_broker_may_start_after_the_install_script_until_it_has_written():
    copy_case('recovered-broker-may-not-start')
    for node in 'node-1', 'broker-2':
        shutil.rmtree(Path(node, METADATA))
    Path('fix.sh').write_text(kmeta('recover', '--voters=1', '--out=new', '-o', 'sh', 'backup', 'node-1', 'broker-2').stdout)
    check(1, 'broker-2')
    for words, status in (['broker-2'], 0), (['undo', 'broker-2'], 1), (['broker-2'], 0):
        run('sh', 'fix.sh', *words)
        check(status, 'broker-2')
    with Path(f'broker-2/ledger-0/{0:020}.log').open('ab') as segment:
        segment.write(made.message(500, 0, -1))
    check(1, 'broker-2')


def format_second_disk(first_letter):
    Path('more').mkdir(exist_ok=True)
    properties = Path('broker-2/meta.properties').read_text()
    Path('more/meta.properties').write_text(re.sub('directory.id=.', f'directory.id={first_letter}', properties))


def recover_with_second_disk():
    """The script runs only on the first disk."""
    format_second_disk('A')
    for node in 'node-1', 'broker-2':
        shutil.rmtree(Path(node, METADATA))
    Path('fix.sh').write_text(kmeta('recover', '--voters=1', '--out=new', '-o', 'sh', 'backup', 'node-1', 'broker-2', 'more',
                                    statuses=(0, 1)).stdout)
    run('env', 'ACCEPT_RISKS=yes', 'sh', 'fix.sh', 'broker-2')


def test_a_recovery_clears_the_other_directories_as_it_has_read_them():
    copy_case('recovered-broker-may-not-start')
    recover_with_second_disk()
    check(0, 'broker-2', 'more')
    format_second_disk('B')
    assert 'have lost records' in check(1, 'broker-2', 'more')[1]['verdict']


def test_a_recovery_does_not_clear_a_directory_that_was_emptied_since():
    copy_case('recovered-broker-may-not-start')
    Path('more').mkdir()
    shutil.move('broker-2/ledger-0', 'more')
    recover_with_second_disk()
    check(0, 'broker-2', 'more')
    shutil.rmtree('more/ledger-0')
    assert 'have lost records' in check(1, 'broker-2', 'more')[1]['verdict']


def test_an_old_release_needs_a_padded_snapshot_if_its_log_ends_earlier():
    log = Path(shutil.copytree(TESTDATA / 'real/kraft-3.3/node-1', 'node'), METADATA)
    with next(log.glob('*656-*.checkpoint')).open('ab') as snapshot:
        snapshot.write(bytes(4096))
    for path in [*log.glob('*282.*'), *log.glob('*656.*'), *log.glob('*773.*')]:
        path.unlink()
    assert check(1, '--release=3.5', 'node')[1]['verdict'].startswith('cannot start')


# ---- volumes ----

def test_a_tree_without_regular_files_is_empty():
    for name in 'lost+found/file', '.snapshot/file', 'data/.keep':
        Path('volume', name).parent.mkdir(parents=True)
        Path('volume', name).touch()
    assert 'has no data' in check(1, 'volume')[1]['verdict']
    Path('volume/data', METADATA).mkdir()
    assert 'has no data' in check(1, 'volume')[1]['verdict']
    Path('volume/data', METADATA).rmdir()
    assert 'registered log directories' in check(1, TESTDATA / 'nodes/two-disks/data', 'volume')[1]['verdict']
    Path('volume/data/link').symlink_to('nowhere')
    check(2, 'volume')


@pytest.mark.parametrize('replaced', ['empty', 'absent', 'formatted'])
def test_directories_and_their_config_give_the_same_steps(replaced):
    copy_case('replaced-disk-of-last-replica-is-ready')
    if replaced != 'formatted':
        shutil.rmtree('vol1/kafka-log2')
    if replaced == 'empty':
        Path('vol1/kafka-log2').mkdir()
    write_config(*(f'vol{n}/kafka-log2' for n in range(3)))
    of_config, of_directories = check(1, 'server.properties')[1], check(1, '--role=broker', 'vol0', 'vol1', 'vol2')[1]
    assert of_config['steps'][:-1] == of_directories['steps'][:-1] and kinds(of_config) == kinds(of_directories)
    assert of_config['verdict'].split(' is empty')[-1] == of_directories['verdict'].split(' is empty')[-1]


def test_an_empty_data_volume_blocks_without_directory_ids():
    copy_case('empty-data-volume-depends-on-the-operand')
    Path('volumes/data').mkdir()
    write_config('volumes/log', 'volumes/data')
    for words in ['volumes/log', 'volumes/data'], ['server.properties'], ['volumes']:
        assert check(1, *words)[0] >= {'missing-partition'}


def test_a_newer_release_is_checked_as_the_newest():
    node = TESTDATA / 'nodes/single/data'
    assert 'does not know Kafka 9.1.2' in kmeta('verify', '--before-start', '-q', '--release=9.1.2', node).stderr
    for words in ['--release=9.1'], ['--before-start', '--release=3.1'], ['--before-start', '--release=9.1x']:
        assert 'unknown or unsupported release' in kmeta('verify', *words, node, statuses=(2,)).stderr


@pytest.fixture(name='as_user')
def fixture_as_user():
    """Copies a node of root to 'data', and returns the command that verifies it as another user."""
    if os.geteuid() or not shutil.which('setpriv'):
        pytest.skip('needs root and setpriv')
    shutil.copytree(TESTDATA / 'nodes/single/data', 'data')
    shutil.copy(BIN / 'kmeta-verify', 'kmeta-verify')
    run('chmod', '-R', 'a+rX', '.')
    # The parents of this directory are closed to the user, so it gets another path.
    as_user = ('unshare', '--mount', 'sh', '-c', 'mount --bind . /mnt && cd /mnt && exec "$@"', 'sh', 'setpriv', '--reuid=65534',
               '--regid=65534', '--clear-groups', './kmeta-verify', '--json')
    if run(*as_user, 'data', statuses=None).returncode:
        pytest.skip('needs the right to mount')
    return as_user


def test_an_unreadable_directory_is_not_empty(as_user):
    Path('volume/data').mkdir(parents=True)
    run('chown', '-R', '65534', 'volume')
    run(*as_user, '--before-start', 'volume', statuses=(1,))
    Path('volume/data').chmod(0)
    run(*as_user, '--before-start', 'volume', statuses=(2,))


def test_files_that_the_user_cannot_write_block(as_user):
    step, = summary_in(run(*as_user, '--before-start', 'data', statuses=(1,)))['steps']
    assert step['kind'] == 'change-owner'
    run('sh', '-c', step['command'].replace('/mnt/', ''))
    run(*as_user, '--before-start', 'data')


def test_the_files_of_another_user_are_not_taken_from_it_first(as_user):
    run('chown', '-R', '1234', 'data')
    summary = summary_in(run(*as_user, '--before-start', 'data', statuses=(1,)))
    assert kinds(summary) == ['make-readable', 'change-owner'] and 'as user 1234' in summary['steps'][0]['text']


def test_a_full_volume_beside_the_metadata_log_blocks():
    shutil.copytree(TESTDATA / 'nodes/two-disks', 'node')
    Path('volume').mkdir()
    if run('unshare', '--mount', 'mount', '-t', 'tmpfs', 'disk', 'volume', statuses=None).returncode:
        pytest.skip('needs the right to mount')
    on_full_volume = ('unshare', '--mount', 'sh', '-c', 'mount -t tmpfs -o size=1m disk volume && cp -R node/more volume && '
                      '! cat /dev/zero >volume/filler && exec "$@"', 'sh',
                      BIN / 'kmeta-verify', '--json', 'node/data', 'volume/more')
    run(*on_full_volume)
    step, = summary_in(run(*on_full_volume, '--before-start', statuses=(1,)))['steps']
    assert (step['kind'], step['command']) == ('make-room', 'df -h volume/more')
