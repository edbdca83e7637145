# SPDX-License-Identifier: Apache-2.0
"""A gap between two segments of a partition is a loss, unless something shows that the cleaner may have left it."""
import json
import re
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch_around, record
from kit.commands import TESTDATA, kmeta, kmeta_json, run
from kit.person import summary_in
from kit.segmented import write_broker
from kit.trials import lots, told

WHOLE = 'log index'
GAP = [WHOLE, WHOLE, '', WHOLE, WHOLE]


def segment(offset):
    return Path(f'node-3/orders-0/{offset:020}.log')


def forms_of(node):
    run('tar', 'cf', 'node.tar', node)
    Path('collected.tar').write_bytes(kmeta('collect', '--out=-', node, text=False).stdout)
    return node, 'node.tar', 'collected.tar'


def statuses_of(node):
    return {kmeta('verify', each, statuses=(0, 1)).returncode for each in forms_of(node)}


def test_a_segment_that_was_deleted_with_its_index_stops_the_start():
    write_broker(3, GAP)
    assert statuses_of('node-3') == {1}
    refusal = kmeta('verify', '--before-start', '--json', 'node-3', statuses=(1,))
    assert 'between offsets 2 and 2 are missing' in refusal.stdout
    restore, accept = summary_in(refusal)['steps']
    assert 'kafka-delete-records.sh' in restore['text'] and 'fetches all of it again' in restore['text']
    kmeta('verify', '--before-start', f'--accept-start={accept["code"]}', 'node-3')
    made.write_offsets(Path('node-3/log-start-offset-checkpoint'), {('orders', 0): 3})
    kmeta('verify', '--before-start', 'node-3')


def test_an_emptied_segment_is_a_gap_too():
    write_broker(3, [WHOLE] * 3)
    segment(1).write_bytes(b'')
    assert statuses_of('node-3') == {1}


@pytest.mark.parametrize('is_shortened', [False, True])
def test_an_only_replica_with_a_gap_starts_with_a_warning(is_shortened):
    write_broker(3, GAP, isr=(3,), replicas=(3,))
    if is_shortened:
        Path('node-3/.kafka_cleanshutdown').unlink()
        made.write_offsets(Path('node-3/replication-offset-checkpoint'), {('orders', 0): 50})
    codes = [each.get('code') for each in kmeta_json('verify', '--before-start', 'node-3')]
    assert ('unflushed-records' if is_shortened else 'partition-gap') in codes
    assert 'warning' in kmeta('verify', '--before-start', 'node-3').stdout
    kmeta('node-3', statuses=(1,))


def skip_an_offset_before_the_gap():
    segment(0).write_bytes(made.message(1, 0, -1))
    for suffix in '.log', '.index':
        segment(1).with_suffix(suffix).unlink()


def drop_a_record_of_a_batch_after_the_gap():
    segment(3).write_bytes(batch_around(record(b'kept', None, 1), 1, offset=3, epoch=0, last_delta=1))
    for suffix in '.log', '.index':
        segment(4).with_suffix(suffix).unlink()


def list_it_for_the_cleaner():
    made.write_offsets(Path('node-3/cleaner-offset-checkpoint'), {('orders', 0): 4})


def compact_it_for_a_while():
    write_broker(3, GAP, configs=[('cleanup.policy', 'compact,delete'), ('cleanup.policy', 'delete')])


@pytest.mark.parametrize('sign', [skip_an_offset_before_the_gap, drop_a_record_of_a_batch_after_the_gap,
                                  list_it_for_the_cleaner, compact_it_for_a_while])
def test_any_sign_of_compaction_excuses_a_gap(sign):
    write_broker(3, GAP)
    sign()
    assert statuses_of('node-3') == {0}
    kmeta('verify', '--before-start', 'node-3')


def test_the_policy_in_a_server_properties_excuses_a_gap():
    write_broker(3, GAP)
    text = (TESTDATA / 'cases/backup-counts-as-a-live-disk/2.properties').read_text().replace('node.id=2', 'node.id=3')
    text = re.sub('log.dirs=.*', 'log.dirs=node-3', text).replace('voters=1@', 'voters=2@')
    for policy, status in ('delete', 1), ('compact', 0):
        Path('server.properties').write_text(f'{text}log.cleanup.policy={policy}\n')
        kmeta('verify', '--before-start', 'server.properties', statuses=(status,))


def test_real_compaction_passes_and_a_deleted_segment_of_transactions_does_not():
    run('tar', 'xf', TESTDATA / 'cases/gap-of-a-deleted-segment-is-not-one-of-compaction/disks.tar.xz')
    Path('node/cleaner-offset-checkpoint').write_text('0\n0\n')
    assert statuses_of('node') == {0}
    for file in Path('node/txn-0').glob('*004.*'):
        file.unlink()
    assert statuses_of('node') == {1}
    assert 'txn-0' in kmeta('verify', '--before-start', 'node', statuses=(1,)).stdout


def test_a_torn_segment_at_which_kafka_ends_the_log_is_no_gap():
    write_broker(3, [WHOLE] * 3)
    Path('node-3/.kafka_cleanshutdown').unlink()
    made.write_offsets(Path('node-3/replication-offset-checkpoint'), {('orders', 0): 1})
    segment(1).write_bytes(made.message(1, 0, -1) + made.message(2, 0, -1)[:-3])
    for suffix in '.log', '.index':
        segment(2).with_suffix(suffix).unlink()
    kmeta('verify', '--before-start', 'node-3')


def test_a_sparse_directory_of_an_earlier_topic_excuses_no_gap():
    write_broker(3, GAP)
    skip_an_offset_before_the_gap()
    Path('node-3/orders-0').rename('earlier')
    Path('earlier/partition.metadata').write_text(f'version: 0\ntopic_id: {made.text_of(b"e" * 16)}')
    write_broker(3, GAP)
    Path('earlier').rename(f'node-3/orders-0.{"a" * 32}-stray')
    assert 'between offsets 2 and 2' in kmeta('verify', '--before-start', 'node-3', statuses=(1,)).stdout


def test_a_torn_segment_of_another_partition_excuses_no_gap():
    write_broker(3, GAP)
    Path('node-3/.kafka_cleanshutdown').unlink()
    torn = shutil.copytree('node-3/orders-0', Path('node-3/orders-1')) / f'{1:020}.log'
    torn.write_bytes(torn.read_bytes() + made.message(2, 0, -1)[:-3])
    assert 'between offsets 2 and 2' in kmeta('verify', '--before-start', 'node-3', statuses=(1,)).stdout


def test_an_archive_without_the_list_of_gaps_gives_no_alarm():
    write_broker(3, GAP)
    Path('unpacked').mkdir()
    run('tar', 'xf', forms_of('node-3')[2], '-C', 'unpacked')
    file, = Path('unpacked').rglob('collect.json')
    collected = json.loads(file.read_text())
    assert collected['partitions']['orders-0'].pop('gaps') == [{'start': 2, 'end': 3}]
    file.write_text(json.dumps(collected))
    kmeta('verify', file.parent)


def test_replicas_are_compared_by_all_of_their_gaps():
    seen = set()
    for number, lot in lots(60, lambda: len(seen) == 3):
        # The first and the last gap are the same, so only those between them tell the replicas apart.
        fates = {node: [WHOLE, '', *lot.choices([WHOLE, ''], k=4), ''] for node in (2, 3)}
        has = {node: {offset for offset, fate in enumerate(each) if fate} for node, each in fates.items()}
        with told(number, fates):
            for node, each in fates.items():
                write_broker(node, each)
            said = kmeta('verify', '--json', 'node-2', 'node-3', statuses=(1,)).stdout
            for node, other in (2, 3), (3, 2):
                assert (f'node {other} has acknowledged records' in said) == bool(has[other] - has[node])
            shutil.rmtree('new', ignore_errors=True)
            done = kmeta('recover', '--voters=2', '--out=new', '--force', 'node-2', 'node-3', statuses=(1,))
            leader = kmeta_json('partitions', 'new')[0]['rows'][0]['leader']
            is_complete = has[leader] == has[2] | has[3]
            seen.add((is_complete, has[2] == has[3]))
            assert is_complete or not (has[2] <= has[3] or has[3] <= has[2])
            assert ('the new leader is missing old segments' in done.stdout) == (not is_complete)
