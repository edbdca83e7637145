# SPDX-License-Identifier: Apache-2.0
"""The printed steps use the metadata files that Kafka does not see, because logrotate or gzip has renamed them."""
import bz2
import gzip
import lzma
import re
import shlex
import shutil
from pathlib import Path

import pytest
from kit.batches import METADATA, batch, batches, end_of
from kit.cases import WITHOUT_RIGHTS, unpack_case
from kit.commands import BIN, TESTDATA, environment, kmeta, kmeta_json, run, shell
from kit.made import NO_OP
from kit.person import summary_in

pytestmark = pytest.mark.usefixtures('without_sync')
SEGMENT = Path('node', METADATA, f'{0:020}.log')
CAUTION = 'Leave out a file that is not from this cluster'
IGNORED = 'Kafka ignores compressed files, so decompress them before a start'


def steps_of(*inputs):
    return summary_in(kmeta('info', '--json', *inputs, statuses=(0, 1)))['steps']


def files_in_recovery(*inputs):
    """Returns what follows .log in the names of the files that the printed recovery reads."""
    step, = (step for step in steps_of(*inputs) if step['kind'] == 'recover')
    found = [word.rpartition('.log')[2] for word in shlex.split(step['command']) if METADATA in word]
    assert (CAUTION in step['text']) == bool(found)
    return found


def salvage_advice(*inputs):
    return summary_in(kmeta('salvage', '-n', '--json', *inputs, statuses=(1,)))['steps'][-1]


def follow(*inputs):
    """Returns the recovered state. No step may rename or change a file before the recovery has read it."""
    steps = [step for step in steps_of(*inputs) if step['command']]
    assert [step['kind'] for step in steps] == ['recover', 'check', 'run-script']
    for step in steps:
        shell(step['command'], statuses=(0, 1))
    return kmeta_json('image', 'new')[0]


def end_of_result():
    snapshot, = Path('new', METADATA).glob('*.checkpoint')
    return int(snapshot.name[:20])


def beside(suffix, data):
    Path(f'{SEGMENT}{suffix}').write_bytes(data)


@pytest.fixture
def log(own_directory):
    """The batches of a single node, whose segment is empty. They end at offset 42."""
    unpack_case('rotated-segment-is-passed-over')
    Path(f'{SEGMENT}.1').rename(SEGMENT)
    found = [each.data for each in batches(SEGMENT.parent)]
    SEGMENT.write_bytes(b'')
    return found


# ---- rotated segments ----

@pytest.mark.parametrize(('suffix', 'pack'), [
    ('.1', bytes), ("-it's $old", bytes), ('.1.gz', gzip.compress), ('.gz', gzip.compress)])
def test_a_renamed_segment_is_recovered(log, suffix, pack):
    beside(suffix, pack(b''.join(log)))
    assert files_in_recovery('node') == [suffix]
    follow('node')
    assert end_of_result() == 42 and all(user in kmeta('acls', 'node').stdout for user in ('orders-app', 'payments-app'))


@pytest.mark.parametrize('ending', ['.1.log', '-20270104.log'])
def test_a_renamed_segment_that_kept_its_extension_is_recovered(log, ending):
    SEGMENT.with_name(SEGMENT.stem + ending).write_bytes(b''.join(log))
    follow('node')
    assert end_of_result() == 42 and 'payments-app' in kmeta('acls', 'node').stdout


@pytest.mark.parametrize('folder', [METADATA, 'orders-0'])
def test_a_copy_whose_name_stops_kafka_is_moved_but_not_called_needless(log, folder):
    SEGMENT.write_bytes(b''.join(log))
    copy = Path('node', folder, f'{SEGMENT.stem}-copy.log')
    for data, words in (b'rotated\n' * 20, 'Kafka does not need it'), (log[3], 'keep it: it has records'):
        copy.write_bytes(data)
        step, _ = steps_of('node')
        assert words in step['text']
    shell(step['command'])
    assert not copy.exists() and steps_of('node')[0]['kind'] == 'all-well'


def test_a_copied_and_truncated_segment_keeps_the_records_of_both_files():
    unpack_case('copied-and-truncated-segment-is-passed-over')
    follow('node')
    assert end_of_result() == 26 and 'orders-app' in kmeta('acls', 'node').stdout
    assert Path('new/release.sh').exists()


@pytest.mark.parametrize('zeros', [1, 700, 17 << 20])
def test_a_second_copytruncate_leaves_zeros_in_the_copy(log, zeros):
    beside('.2', b''.join(log[:8]))
    beside('.1', bytes(zeros) + b''.join(log[8:-2]))
    SEGMENT.write_bytes(bytes(4000) + b''.join(log[-2:]))
    assert files_in_recovery('node') == ['.1', '.2']
    follow('node')
    assert end_of_result() == 42 and 'payments-app' in kmeta('acls', 'node').stdout


def test_the_empty_logs_of_crashed_voters_have_no_finding():
    unpack_case('rotated-segments-of-crashed-voters')
    assert files_in_recovery('node-1', 'node-2', 'node-3') == ['.1'] * 3
    assert follow('node-1', 'node-2', 'node-3')['brokers'].keys() == {'1', '2', '3'}


def test_only_a_file_that_begins_like_the_segment_counts(log):
    whole = b''.join(log)
    for suffix, data in {'.deleted': whole, '.swap': whole, '.later': b''.join(log[1:]), '.text': b'rotated\n' * 20,
                         '.zeros': bytes(9000), '.garbage': b'\0\1' + whole, '.corrupt': log[0][:-1] + b'x' + whole,
                         '.empty': b'', '.torn': log[0][:-1]}.items():
        beside(suffix, data)
    Path(f'{SEGMENT}.d').mkdir()
    SEGMENT.with_name(f'{9:020}.log.1').write_bytes(bytes(100) + whole)
    SEGMENT.with_name('old.log.1').write_bytes(whole)
    assert files_in_recovery('node') == []


def test_a_copy_of_another_log_does_not_count(log):
    SEGMENT.write_bytes(b''.join(log[:8]))
    beside('.same', b''.join(log))
    beside('.other', batch([NO_OP], offset=0) + b''.join(log[1:]))
    beside('.middle', bytes(100) + b''.join(log[10:]))
    assert files_in_recovery('node') == ['.same']


@pytest.mark.parametrize('zeroed', [lambda log: 200, lambda log: len(b''.join(log[:8])) + 8], ids=['a part', 'an offset'])
def test_a_copy_of_another_log_does_not_count_beside_a_zeroed_start(log, zeroed):
    whole = b''.join(log)
    SEGMENT.write_bytes(bytes(zeroed(log)) + whole[zeroed(log):])
    beside('.same', whole)
    beside('.before', log[0])
    beside('.after', bytes(100) + log[-1])
    beside('.other', b''.join(batch([NO_OP], offset=offset) for offset in range(42)))
    beside('.other-batches', batch([NO_OP] * 42, offset=0))
    assert files_in_recovery('node') == ['.after', '.before', '.same']


def test_the_zeros_of_many_rotations_are_read_once(log):
    late = bytes(250000) + b''.join(log[8:])
    SEGMENT.write_bytes(late)
    for number in range(30):
        beside(f'.{number}', late)
    assert shell('ulimit -t 4; kmeta node', statuses=(1,)).stdout.count(f'{SEGMENT}.') == 30


def test_a_file_is_not_read_twice(log):
    SEGMENT.unlink()
    beside('.gz', gzip.compress(b''.join(log[:8]) + bytes(99) + b''.join(log[10:])))
    assert files_in_recovery('node') == []
    beside('.1', b''.join(log[:8] + log[10:]))
    assert salvage_advice('node', f'{SEGMENT}.1')['command'].count(f'{SEGMENT}.1') == 1


def test_the_backup_of_a_sound_log_gets_no_step(log):
    SEGMENT.write_bytes(b''.join(log))
    beside('.bak', b''.join(log[:8]))
    assert [step['kind'] for step in steps_of('node')] == ['all-well']
    shutil.copytree('node/orders-0', 'node/unknown-0')
    Path('node/unknown-0/partition.metadata').write_text('version: 0\ntopic_id: UnknownUnknownUnknownA')
    assert files_in_recovery('node') == []


def test_an_archive_has_its_rotated_segments(log):
    beside('.1', b''.join(log))
    kmeta('collect', '--out=node.tar', 'node')
    shell(next(step['command'] for step in steps_of('node.tar') if step['kind'] == 'recover'))
    assert end_of_result() == 42


def test_salvage_passes_them_to_its_recovery(log):
    SEGMENT.write_bytes(b''.join(log[:8] + log[10:]))
    beside('.1', b''.join(log))
    step = salvage_advice('node')
    assert step['command'].endswith(f' node {SEGMENT}.1') and CAUTION in step['text']


# ---- a rotated segment behind a snapshot ----

def guard_status():
    return kmeta('verify', '--before-start', 'node', statuses=(0, 1)).returncode


def test_a_crashed_node_does_not_start_from_the_snapshot_before_its_rotated_segment():
    unpack_case('rotated-segment-behind-a-snapshot')
    assert guard_status() == 1 and 'log-was-longer' in kmeta('verify', 'node', statuses=(1,)).stdout
    words = 'recover', '-n', '--out=new', '--voters=1', 'node'
    assert 'lost: records from offset 251 onward' in kmeta(*words, statuses=(1,)).stdout
    kmeta(*words, f'{SEGMENT}.1')
    follow('node')
    assert re.search(r'ledger +retention.ms +-1', kmeta('configs', 'node').stdout)
    shutil.copy(next(Path('node').glob(f'*/{METADATA}/*.log.1')), SEGMENT.parent)
    assert guard_status() == 0


@pytest.mark.parametrize(('suffix', 'pack'), [('.1', bytes), ('.1.gz', gzip.compress), ('.1.xz', lzma.compress)])
def test_only_a_copy_with_records_beside_an_empty_segment_shows_a_loss(suffix, pack):
    unpack_case('rotated-segment-behind-a-snapshot')
    whole = Path(f'{SEGMENT}.1').read_bytes()
    Path(f'{SEGMENT}.1').unlink()
    beside(suffix, pack(b''))
    assert guard_status() == 0
    beside(suffix, pack(whole))
    assert guard_status() == 1
    SEGMENT.write_bytes(whole)
    assert guard_status() == 0
    SEGMENT.with_name(f'{end_of(SEGMENT):020}.log').touch()
    assert guard_status() == 0


# ---- rotated segments that kmeta cannot read ----

@pytest.mark.parametrize(('suffix', 'pack'), [
    ('.xz', lzma.compress), ("-it's.xz", lzma.compress), ('.1.bz2', bz2.compress), ('.1.gz', lzma.compress),
    ('.1', lzma.compress)])
def test_an_unreadable_compression_is_undone_before_the_recovery(log, suffix, pack):
    beside(suffix, pack(b''.join(log)))
    step, again = steps_of('node')
    assert (step['kind'], again['kind']) == ('by-hand', 'ask-again')
    if not shutil.which(step['command'].split()[0]):
        pytest.skip('needs bzip2')
    shell(step['command'])
    assert files_in_recovery('node') == [f'{suffix}.unpacked']
    follow('node')
    assert end_of_result() == 42


def test_an_unreadable_compression_is_no_dead_end(log):
    beside('.1', b''.join(log))
    beside('.1.xz', lzma.compress(b''.join(log)))
    beside('.2.xz', lzma.compress(b'')[:6] + b'corrupt' * 20)
    step, _ = steps_of('node')
    assert step['command'] == f'xz -dc {SEGMENT}.2.xz >{SEGMENT}.2.xz.unpacked'
    shell(step['command'], statuses=(1,))
    assert files_in_recovery('node') == ['.1']


def test_an_unreadable_compression_is_only_named_where_nothing_can_be_written(log):
    beside('.1.xz', lzma.compress(b''.join(log)))
    run('tar', 'cf', 'node.tar', 'node')
    SEGMENT.parent.chmod(0o555)
    for address in 'node', 'node.tar':
        said = run(*WITHOUT_RIGHTS, BIN / 'kmeta', address, statuses=(1,)).stdout
        assert re.search(rf'(?s)decompress a copy of [^\n]*{SEGMENT}.1.xz.*\n    kmeta recover ', said)
    SEGMENT.parent.chmod(0o755)


# ---- rotated segments of partitions ----

@pytest.fixture
def partition(log):
    """The segment of a single node's partition, after logrotate has renamed it. The metadata log is valid."""
    SEGMENT.write_bytes(b''.join(log))
    segment = Path('node/orders-0', SEGMENT.name)
    segment.rename(f'{segment}.1')
    segment.touch()
    return segment


def recovery_of(*inputs):
    return kmeta('recover', '-n', '--out=new', '--voters=1', *inputs, statuses=(0, 1))


def restore() -> None:
    """Runs the printed commands until the node is well."""
    for _ in range(4):
        step, *_ = steps_of('node')
        if step['kind'] == 'all-well':
            return
        assert guard_status() == 1
        shell(step['command'])
    raise AssertionError(step)


def packed_forms() -> list[str]:
    Path('collected.tar').unlink(missing_ok=True)
    kmeta('collect', '--out=collected.tar', 'node')
    run('tar', 'cSf', 'node.tar', 'node')
    return ['collected.tar', 'node.tar']


@pytest.mark.parametrize('ending, blocks', [('.log.1', False), ('.1.log', False), ('-20270104.log', True)])
def test_a_rotated_partition_is_not_called_lost(partition, ending, blocks):
    rotated = Path(f'{partition}.1').rename(partition.with_name(partition.stem + ending))
    for address in 'node', *packed_forms():
        for words in ['info'], ['verify', '--before-start']:
            said = kmeta(*words, address, statuses=(1,)).stdout
            assert re.search(rf'restore the records of partitions from \S*/{rotated.name}', said)
            assert ('\n    dd ' in said) == (address == 'node') and 'records are lost, because' not in said
        done = recovery_of(address)
        risk, = {line for line in done.stdout.splitlines() if rotated.name in line and line.startswith('at risk')}
        assert done.returncode == 1 and 'Restore them, and then recover again' in risk
        assert ('which Kafka ignores' in risk) != blocks == ('move such files out of the log directory' in risk)
    records = rotated.read_bytes()
    restore()
    assert partition.read_bytes() == records


def later_batches(count: int) -> list[bytes]:
    return [batch([b'newer' * 20], offset=10 + number, epoch=0) for number in range(count)]


@pytest.mark.parametrize('is_stopped', [False, True])
@pytest.mark.parametrize(('suffix', 'pack'), [('', bytes), ('.gz', gzip.compress), ('.gz', lzma.compress)])
def test_the_printed_steps_undo_several_copytruncates(partition, is_stopped, suffix, pack):
    oldest, (middle, newest) = Path(f'{partition}.1').read_bytes(), later_batches(2)
    Path(f'{partition}.1').write_bytes(b'')
    Path(f'{partition}.2{suffix}').write_bytes(pack(bytes(len(oldest)) + middle))
    Path(f'{partition}.10{suffix}').write_bytes(pack(oldest))
    partition.write_bytes(bytes(len(oldest + middle)) + newest)
    Path('node/.kafka_cleanshutdown').unlink(missing_ok=True)
    if is_stopped:
        Path('node/.kafka_cleanshutdown').touch()
    for address in packed_forms():
        assert steps_of(address)[0]['kind'] == 'restore-partitions'
    restore()
    assert partition.read_bytes() == oldest + middle + newest


def test_no_printed_command_writes_over_records(partition):
    oldest, (middle, newest) = Path(f'{partition}.1').read_bytes(), later_batches(2)
    partition.write_bytes(bytes(len(oldest) - 99) + newest)
    assert not steps_of('node')[0]['command'] and guard_status() == 1
    partition.write_bytes(oldest + bytes(len(middle)) + newest)
    assert 'a gap remains' in steps_of('node')[0]['text'] and guard_status() == 1


def test_a_gap_that_no_file_fills_leads_to_a_recovery(partition):
    oldest, (middle, newest) = Path(f'{partition}.1').read_bytes(), later_batches(2)
    partition.write_bytes(oldest + bytes(len(middle)) + newest)
    assert [step['kind'] for step in steps_of('node')][:2] == ['restore-partitions', 'recover']


def test_no_printed_command_restores_a_corrupt_batch(partition):
    oldest, (middle, newest) = Path(f'{partition}.1').read_bytes(), later_batches(2)
    Path(f'{partition}.1').write_bytes(oldest[:70] + b'XXXX' + oldest[74:] + middle)
    assert [(step['kind'], bool(step['command'])) for step in steps_of('node')][:2] == [('restore-partitions', False),
                                                                                        ('recover', True)]
    Path(f'{partition}.1').write_bytes(oldest + middle[:-4] + b'XXXX' + newest)
    restore()
    assert partition.read_bytes() == oldest


def test_the_restore_of_a_compacted_partition_has_a_condition(partition):
    assert 'deleted keys' not in steps_of('node')[0]['text']
    Path('node/cleaner-offset-checkpoint').write_text('0\n1\norders 0 4\n')
    assert 'deleted keys' in steps_of('node')[0]['text']


def test_a_rotated_segment_counts_beyond_the_watermark(partition):
    shutil.copy(f'{partition}.1', partition)
    partition.with_name(f'{10:020}.log.1').write_bytes(later_batches(1)[0])
    assert guard_status() == 1
    restore()
    assert partition.with_name(f'{10:020}.log').read_bytes() == later_batches(1)[0]


def test_an_older_segment_that_was_renamed_is_missed_unless_kafka_has_deleted_it(partition):
    partition.unlink()
    partition.with_name(f'{10:020}.log').write_bytes(later_batches(1)[0])
    assert guard_status() == 1
    Path('node/log-start-offset-checkpoint').write_text('0\n1\norders 0 10\n')
    assert guard_status() == 0


@pytest.mark.parametrize('data', [b'baseOffset: 0\n' * 20, gzip.compress(str(list(range(99))).encode()), bytes(300000)],
                         ids=['text', 'compressed text', 'zeros'])
def test_only_its_content_says_what_a_rotated_file_holds(partition, data):
    Path(f'{partition}.1').write_bytes(data)
    for address in 'node', *packed_forms():
        assert 'records are lost, because' in kmeta(address, statuses=(1,)).stdout
        assert f'{partition.name}.1' not in recovery_of(address).stdout


@pytest.mark.parametrize('size', [0, 60])
def test_a_rotated_file_without_room_for_a_batch_has_no_records(partition, size):
    rotated = Path(f'{partition}.1')
    rotated.write_bytes(rotated.read_bytes()[:size])
    assert rotated.name not in recovery_of('node').stdout
    assert 'records are lost, because' in kmeta('node', statuses=(1,)).stdout


def test_a_rotated_partition_is_named_before_a_printed_recovery(partition):
    beside('.1', SEGMENT.read_bytes())
    SEGMENT.write_bytes(b'')
    step, _ = steps_of('node')
    assert f'{partition}.1' in step['text']
    shell(step['command'])
    assert steps_of('node')[0]['kind'] == 'recover'


def test_the_zeros_of_a_copied_and_truncated_partition_do_not_reach_its_watermark(partition):
    older = Path(f'{partition}.1').read_bytes()
    partition.write_bytes(bytes(len(older)) + batch([b'newer'], offset=10, epoch=0))
    assert f'no replica has may be in {partition}.1,' in recovery_of('node').stdout


def test_a_copy_beside_a_complete_partition_is_no_risk(partition):
    shutil.copy(f'{partition}.1', partition)
    assert recovery_of('node').returncode == 0 and steps_of('node')[0]['kind'] == 'all-well'
    partition.write_bytes(partition.read_bytes() + later_batches(1)[0][:-3])
    assert [steps_of(address)[0]['kind'] for address in ('node', *packed_forms())] == ['all-well'] * 3


@pytest.mark.parametrize(('case', 'home', 'topic'), [
    ('copied-and-truncated-partition-is-ready', 'node', 'ledger'),
    ('partition-that-begins-with-zeros-is-ready', 'node-1', 'quiet-0')])
def test_real_partitions_are_restored_after_copytruncate(case, home, topic):
    unpack_case(case)
    Path(home).rename('node')
    for words in ['info'], ['verify'], ['verify', '--before-start']:
        assert topic in kmeta(*words, 'node', statuses=(1,)).stdout
    restore()
    for segment in Path('node').glob(f'{topic}*/*.log'):
        found = list(batches(segment))
        assert [each.offset for each in found] == [0, *(each.end for each in found[:-1])]


def test_collected_archives_name_the_rotated_files_of_all_replicas():
    unpack_case('collect-hides-rotated-partitions')
    archives = [f'{number}.tar' for number in (1, 2, 3)]
    for archive in archives:
        kmeta('collect', f'--out={archive}', f'node-{archive[0]}')
    assert '.log.1' in kmeta(*archives, statuses=(1,)).stdout
    assert 'clicks-0' in kmeta('recover', '-n', '--voters=1,2,3', *archives, statuses=(1,)).stdout


@pytest.mark.skipif(not shutil.which('bzip2'), reason='needs bzip2')
def test_a_misnamed_compression_keeps_its_records():
    unpack_case('rotated-segment-misnamed-gz-is-passed-over')
    shell(steps_of('node')[0]['command'])
    follow('node')
    assert {'orders-app', 'payments-app'} <= set(re.findall(r'\w+-app', kmeta('acls', 'new').stdout))


# ---- compressed files ----

def decompressions(said):
    return re.findall(r'(?m)^    (\w+ -dk.*)', said)


@pytest.mark.parametrize('compress', ['gzip', 'zstd -q --rm', 'lz4 -qm --rm'])
def test_each_compressed_file_has_a_command(compress):
    home = Path("-it's a node")
    shutil.copytree(TESTDATA / 'real/kraft-4.3-full/node-1', home)
    plain = {path: path.read_bytes() for pattern in ('*.log', '*.checkpoint') for path in (home / METADATA).glob(pattern)}
    run(*compress.split(), *(path.absolute() for path in plain))
    packed = set(home.rglob('*'))
    assert kmeta('verify', '--', home).stdout.startswith(f'clean: {IGNORED}\n')
    said = kmeta('info', '--', home, statuses=(1,)).stdout
    assert said.startswith(f'clean: {IGNORED}\n') and said.endswith('then: run kmeta again\n')
    assert len(decompressions(said)) == len(plain) > 3
    shell('\n'.join(decompressions(said)))
    assert set(home.rglob('*')) == packed | plain.keys() and all(path.read_bytes() == plain[path] for path in plain)
    assert IGNORED not in kmeta('info', '--', home).stdout


def test_every_node_and_archive_gets_the_step():
    nodes = [f'node-{number}' for number in (1, 2, 3)]
    for node in nodes:
        shutil.copytree(TESTDATA / 'real/kraft-4.3-full' / node, node)
    shell(f'gzip node-[23]/{METADATA}/{0:020}.log && tar cf 3.tar node-3')
    second, third, again = steps_of('node-1', 'node-2', '3.tar')
    assert (second['nodes'], third['nodes'], again['kind']) == ([2], [3], 'ask-again')
    shell(f'{second["command"]}\n{third["command"]}', env=environment(DIR='node-3'))
    assert all(Path(node, METADATA, SEGMENT.name).exists() for node in nodes)


@pytest.mark.parametrize('words', [['info'], ['verify', '--before-start']])
@pytest.mark.parametrize('tail', [b'', batch([NO_OP], offset=42)[:-3]], ids=['whole', 'torn'])
def test_no_start_is_advised_before_decompressing(log, words, tail):
    SEGMENT.unlink()
    beside('.gz', gzip.compress(b''.join(log) + tail))
    said = kmeta(*words, 'node', statuses=(1,)).stdout
    assert 'first: start' not in said and (tail or decompressions(said))


def test_a_fault_that_stops_kafka_is_fixed_first(log):
    SEGMENT.unlink()
    beside('.gz', gzip.compress(b''.join(log)))
    Path('node/backup').mkdir()
    for kind in 'change-files', 'by-hand':
        step, _ = steps_of('node')
        assert step['kind'] == kind
        shell(step['command'])
    assert steps_of('node')[0]['kind'] == 'all-well'


def test_a_torn_segment_after_a_compressed_one_is_no_reason_to_start(log):
    SEGMENT.unlink()
    beside('.gz', gzip.compress(b''.join(log)))
    SEGMENT.with_name(f'{42:020}.log').write_bytes(batch([NO_OP], offset=42) + batch([NO_OP], offset=43)[:-3])
    for words in ['info'], ['verify', '--before-start']:
        assert len(decompressions(kmeta(*words, 'node', statuses=(1,)).stdout)) == 1


def test_a_compressed_active_segment_of_a_crashed_node_gets_a_recovery():
    unpack_case('decompressed-active-segment-is-all-well')
    for words in ['info'], ['verify', '--before-start']:
        assert not decompressions(kmeta(*words, 'node', statuses=(1,)).stdout)
    follow('node')
    assert 'topics-held' in kmeta('node').stdout


def test_a_compressed_active_segment_needs_a_recovery_only_on_most_voters():
    nodes = [Path(shutil.copytree(TESTDATA / 'real/kraft-4.3-full' / name, name)) for name in ('node-1', 'node-2', 'node-3')]
    for node, kind in (nodes[1], 'by-hand'), (nodes[2], 'recover'):
        run('gzip', max((node / METADATA).glob('*.log')))
        max((node / METADATA).glob('*.snapshot')).unlink()
        step = steps_of(*nodes)[0]
        assert step['kind'] == kind and 'may lack later records' in step['text']
