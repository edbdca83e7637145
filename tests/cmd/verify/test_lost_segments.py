# SPDX-License-Identifier: Apache-2.0
"""An index without its segment shows on one node that a partition has lost records, unless Kafka is deleting it."""
import re
import shutil
import socket
from pathlib import Path

import pytest
from kit import made
from kit.commands import kmeta, kmeta_json, run
from kit.person import summary_in
from kit.segmented import write_broker
from kit.trials import lots, told

LOST = re.compile(r'some segments between offsets (\d+) and (\d+) are missing')
NOT_CLEARED = 'orders-0 lacks segments before its end'
STEP = 'delete the leftover index files'


def lost_in(*inputs):
    done = kmeta('verify', '--json', *inputs, statuses=(0, 1))
    found = [tuple(map(int, each)) for each in LOST.findall(done.stdout)]
    assert done.returncode == bool(found)
    return found


def refusal_with_quorum(*inputs):
    with socket.create_server(('127.0.0.1', 0)) as silent:
        return kmeta('verify', '--before-start', f'--ask-quorum=127.0.0.1:{silent.getsockname()[1]}', '--timeout=100ms',
                     *inputs, statuses=(1,)).stdout


def test_a_directory_and_its_archives_name_the_same_loss():
    seen = set()
    for number, lot in lots(150, lambda: len(seen) == 4):
        fates = lot.choices(['log index', 'index', '', 'log.deleted index', 'log.deleted index.deleted'],
                            [4, 2, 1, 1, 1], k=lot.randint(1, 5))
        start, is_tiered = lot.choice([0, 0, lot.randint(0, len(fates))]), lot.random() < .3
        configs = [('remote.storage.enable', 'true')] * is_tiered + [('cleanup.policy', 'compact')] * lot.randrange(2)
        kept = [offset for offset, fate in enumerate(fates) if fate == 'log index'] + [len(fates)]
        orphans = [offset for offset, fate in enumerate(fates) if fate == 'index']
        first = max(orphans[:1] + [start] + kept[:1] * is_tiered)
        end = min(offset for offset in kept if offset > orphans[-1]) if orphans else 0
        lost = list(range(first, end))
        if ('cleanup.policy', 'compact') not in configs:
            lost += [offset for offset in range(max(start, kept[0]), len(fates)) if offset not in kept]
        expected = [(min(lost), max(lost))] if lost else []
        seen.add((bool(expected), is_tiered))
        with told(number, [fates, start, configs]):
            write_broker(3, fates, start, lot.choice([(2, 3), (2,)]), configs)
            run('tar', 'cf', 'node.tar', 'node-3')
            Path('collected.tar').write_bytes(kmeta('collect', '--out=-', 'node-3', text=False).stdout)
            assert [lost_in(each) for each in ('node-3', 'node.tar', 'collected.tar')] == [expected] * 3


def test_the_cleaner_leaves_an_index_while_it_swaps_segments():
    write_broker(3, ['log.swap index.swap', 'index'])
    assert lost_in('node-3') == []


@pytest.mark.parametrize('isr', [(2, 3), (2,)])
def test_the_guard_takes_a_code_but_no_leader(isr):
    write_broker(3, ['log index', 'index'], isr=isr)
    refusal = kmeta('verify', '--before-start', '--json', 'node-3', statuses=(1,))
    assert [step['kind'] for step in summary_in(refusal)['steps']] == ['restore-partitions', 'accept-start']
    assert NOT_CLEARED in refusal_with_quorum('node-3')
    kmeta('verify', '--before-start', re.search(r'--accept-start=\w+', refusal.stdout)[0], 'node-3')


@pytest.mark.parametrize('is_flushed', [True, False])
def test_a_lost_end_and_a_lost_segment_do_not_hide_each_other(is_flushed):
    write_broker(3, ['index', 'log index'])
    made.write_offsets(Path('node-3/replication-offset-checkpoint'), {('orders', 0): 50})
    if not is_flushed:
        Path('node-3/.kafka_cleanshutdown').unlink()
    for said in refusal_with_quorum('node-3'), kmeta('verify', 'node-3', statuses=(1,)).stdout:
        assert 'records from offset 3 onward are missing' in said and 'Older segments are missing too' in said
        assert STEP in said
    assert 'keep this broker stopped' in (said := refusal_with_quorum('node-3')) and NOT_CLEARED in said


def test_the_guard_sees_it_while_the_metadata_log_is_aside():
    write_broker(3, ['log index', 'log index'])
    Path('node-3/__cluster_metadata-1').mkdir()
    shutil.move('node-3/__cluster_metadata-0', 'node-3/__cluster_metadata-1')
    kmeta('verify', '--before-start', 'node-3')
    Path(f'node-3/orders-0/{1:020}.log').unlink()
    assert NOT_CLEARED in refusal_with_quorum('node-3')
    first, *others = summary_in(kmeta('verify', '--before-start', '--json', 'node-3', statuses=(1,)))['steps']
    assert STEP in first['text'] and 'orders-0' in first['text']
    assert [step['kind'] for step in others] == ['name-more', 'accept-start']


def test_the_first_index_of_a_tiered_topic_does_not_keep_the_guard_from_asking():
    write_broker(3, ['index', 'log index'], configs=[('remote.storage.enable', 'true')])
    made.write_offsets(Path('node-3/replication-offset-checkpoint'), {('orders', 0): 50})
    assert 'no leader of this cluster has answered' in refusal_with_quorum('node-3')


def test_the_guard_waits_until_a_recovery_has_changed_every_directory():
    write_broker(2, ['log index', 'log index'])
    write_broker(3, ['log index', 'index'])
    made.write_node(Path('more'), 3, b'more'.ljust(16))
    for name in 'orders-0', 'replication-offset-checkpoint':
        shutil.move(f'node-3/{name}', 'more')
    Path('fix.sh').write_text(kmeta('recover', '--voters=2', '--out=new', '-o', 'sh', 'node-2', 'node-3', 'more').stdout)
    for directory, status in ('node-3', 1), ('more', 0):
        run('sh', 'fix.sh', directory)
        kmeta('verify', '--before-start', 'node-3', 'more', statuses=(status,))


def test_deleting_the_index_accepts_the_loss():
    write_broker(3, ['index', 'log index'])
    assert STEP in kmeta('node-3', statuses=(1,)).stdout
    Path(f'node-3/orders-0/{0:020}.index').unlink()
    kmeta('node-3')


def recover(status, *words):
    return kmeta('recover', '--voters=2', '--out=new', *words, 'node-2', 'node-3', statuses=(status,))


@pytest.mark.parametrize('policy', ['delete', 'compact'])
def test_a_recovery_elects_the_replica_that_has_the_segment(policy):
    write_broker(2, ['log index', 'index'], configs=[('cleanup.policy', policy)])
    write_broker(3, ['log index', 'log index'], configs=[('cleanup.policy', policy)])
    assert summary_in(kmeta('info', '--json', 'node-2', 'node-3', statuses=(1,)))['steps'][0]['kind'] == 'recover'
    recover(0)
    partition, = kmeta_json('partitions', 'new')[0]['rows']
    assert (partition['leader'], partition['isr']) == (3, [3])


def test_a_recovery_has_status_0_only_if_no_replica_keeps_a_gap():
    seen = set()
    for number, lot in lots(60, lambda: len(seen) == 3):
        fates = {node: lot.choices(['log index', 'index'], [3, 1], k=3) for node in (2, 3)}
        isr = lot.choice([(2, 3), (2,), (3,)])
        configs = [('cleanup.policy', 'compact')] * lot.randrange(2)
        with told(number, [fates, isr, configs]):
            for node, its_fates in fates.items():
                write_broker(node, its_fates, isr=isr, configs=configs)
            shutil.rmtree('new', ignore_errors=True)
            done = kmeta('recover', '--voters=2', '--out=new', '-o', 'sh', 'node-2', 'node-3', statuses=(0, 1))
            harmed = sum('index' in its_fates for its_fates in fates.values())
            seen.add(harmed)
            if done.returncode:
                assert harmed and 'lacks segments of partitions' in done.stdout
                continue
            assert harmed < len(fates)
            Path('fix.sh').write_text(done.stdout)
            for home in 'node-2', 'node-3':
                run('sh', 'fix.sh', home)
            indexes = list(Path().glob('node-?/orders-0/*.index'))
            assert indexes and all(index.with_suffix('.log').exists() for index in indexes)


def test_a_recovery_names_the_gap_of_each_broker_that_it_keeps():
    write_broker(2, ['log index', 'index'])
    write_broker(3, ['log index', 'index'])
    assert set(re.findall(r'at risk: (\S+) lacks segments .* orders-0', recover(1).stdout)) == {'node-2', 'node-3'}
    shutil.rmtree('new')
    write_broker(2, ['log index', 'log index'])
    assert 'lacks segments' not in recover(0, '--keep-brokers=2').stdout


@pytest.mark.parametrize(('policy', 'other'), [('compact', ['', '', 'log index']), ('delete', ['log index', '', 'log index'])])
def test_a_recovery_does_not_overlook_a_segment_between_lost_ones(policy, other):
    write_broker(2, ['index', 'log index', 'index'], configs=[('cleanup.policy', policy)])
    write_broker(3, other, configs=[('cleanup.policy', policy)])
    assert 'the new leader is missing old segments' in recover(1).stdout


def test_a_recovery_passes_once_the_segments_are_restored():
    for node, fates in (2, ['log index', 'index', 'log index']), (3, ['log index', 'log index', 'index']):
        write_broker(node, fates, configs=[('cleanup.policy', 'compact')])
    assert 'Restore the segments' in recover(1).stdout
    shutil.rmtree('new')
    shutil.copy(f'node-2/orders-0/{2:020}.log', 'node-3/orders-0')
    recover(0)


def test_a_copy_of_another_segment_does_not_hide_the_step_for_a_compacted_topic():
    write_broker(3, ['log index log.1', 'index', 'log index'], configs=[('cleanup.policy', 'compact')])
    assert STEP in kmeta('verify', 'node-3', statuses=(1,)).stdout
    assert STEP in kmeta('verify', '--before-start', 'node-3', statuses=(1,)).stdout
