# SPDX-License-Identifier: Apache-2.0
"""Situations in which dump, diff or verify could answer differently, depending on how the question is put."""
import gzip
import json
import re
import shutil
import struct
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch, batches
from kit.commands import kmeta, kmeta_json
from kit.harmed_node import CLUSTER

LOG = Path('node', METADATA)
PEER = CLUSTER / 'node-3'
SNAPSHOT = LOG / f'{580:020}-{2:010}.checkpoint'


@pytest.fixture(autouse=True)
def node():
    shutil.copytree(CLUSTER / 'node-1', 'node', copy_function=shutil.copyfile)


def segment(offset):
    return LOG / f'{offset:020}.log'


def lose(offset):
    for path in LOG.glob(f'{offset:020}.*'):
        path.unlink()


def spoil_checksums(chosen):
    for each in chosen:
        with each.path.open('r+b') as file:
            file.seek(each.position + 17)
            file.write(bytes(4))


def codes(*words, statuses=(1,)):
    return [each['code'] for each in kmeta_json('verify', *words, statuses=statuses)[:-1] if each['severity'] != 'note']


def offsets(*words, **options):
    return [record['offset'] for record in kmeta_json('dump', *words, **options)]


# ---- diff ----

@pytest.mark.parametrize('option', ['--stat', '--by-name'])
def test_a_series_reports_an_unknown_state_as_its_pair_does(option):
    lose(0)
    pair, series = (kmeta('diff', option, *points, statuses=(1 if option == '--stat' else 2,))
                    for points in (['node@400', 'node@700'], ['node@900', 'node@400', 'node@700']))
    assert 'unknown before the oldest snapshot' in pair.stderr
    assert series.stderr == pair.stderr
    assert re.search(r'@700 .* -> @900', series.stdout)


def test_a_series_of_times_and_offsets_is_sorted():
    time = kmeta_json('dump', '--offset=729', 'node')[0]['timestamp']
    shutil.copy(SNAPSHOT, 'renamed')
    lines = kmeta_json('diff', '--stat', 'node@1000', f'node@@{time}', 'renamed', 'node@100', statuses=(1,))
    assert [line['to']['input'] for line in lines if 'to' in line] == ['renamed', f'node@@{time}', 'node@1000']


def test_what_a_partial_state_has_not_met_is_neither_removed_nor_added():
    def changes(*inputs):
        return {(x['change'], x['entity']) for x in kmeta_json('diff', '--partial', *inputs, statuses=(1,))}

    late = segment(730)
    assert {how for how, _ in changes('node', late) | changes(late, 'node')} == {'changed'}
    for inputs in ['node', late], [late, 'node'], ['node@300', segment(310)], [segment(310), late]:
        lines = kmeta_json('diff', '--partial', '--summary', *inputs, statuses=(1,))
        assert sum(line['changes'] for line in lines) == len(kmeta_json('diff', '--partial', *inputs, statuses=(1,)))
        assert 'removed' not in {line['change'] for line in lines}
        kmeta('diff', '--partial', '--summary', '-v', '--only=topics,acls', *inputs, statuses=(1,))
    lines = kmeta_json('diff', '--partial', '--summary', f'{late}@731', 'node@731', statuses=(1,))
    assert {line['change'] for line in lines if line['entity'] == 'topic'} == {'changed'}
    # A topic that was created or deleted within the segment is certain.
    assert ('added', 'topic') in changes(f'{late}@731', late)
    assert ('removed', 'topic') in changes(late, f'{late}@731')


def test_a_deleted_topic_without_a_name_is_added_in_the_other_direction():
    lose(0)
    forwards, backwards = (kmeta_json('diff', '--only=topics', *points, statuses=(1,))
                           for points in (['node@311', 'node@615'], ['node@615', 'node@311']))
    removed = [x['key'] for x in forwards if x['change'] == 'removed']
    assert removed and removed == [x['key'] for x in backwards if x['change'] == 'added']


def test_hidden_token_ids_hide_no_other_change():
    Path('hidden.json').write_text(kmeta('dump', '--json', 'node').stdout)
    assert kmeta('image', 'hidden.json@580', 'tokens').stdout
    words = ['diff', '--name-only', '--only=features,configs,tokens']
    assert kmeta(*words, 'hidden.json@580', 'node', statuses=(1,)).stdout == \
        kmeta(*words, 'node@580', 'node', statuses=(1,)).stdout


def test_a_compressed_last_segment_is_not_lost():
    wanted = kmeta('diff', 'node@600', 'node', statuses=(1,)).stdout
    (LOG / f'{1174:020}.snapshot').unlink()
    Path(f'{segment(1148)}.gz').write_bytes(gzip.compress(segment(1148).read_bytes()))
    segment(1148).unlink()
    assert kmeta('diff', 'node@600', 'node', statuses=(1,)).stdout == wanted


# ---- gaps and corrupt batches ----

def test_a_lost_segment_is_no_divergence():
    lose(310)
    done = kmeta('diff', '--log', '--json', 'node', PEER, statuses=(2,))
    assert 'records 310 to 729 are missing' in done.stderr
    assert not json.loads(done.stdout)['differ']
    kmeta('diff', '--log', '--until=300', 'node', PEER)
    assert not re.search('node-3.*FAILED', kmeta('verify', '--list', 'node', PEER, statuses=(1,)).stdout)


def test_a_corrupt_base_offset_is_still_a_divergence():
    last = list(batches(segment(1148)))[-1]
    segment(1148).write_bytes(segment(1148).read_bytes()[:last.position] + last.changed(offset=last.offset + 4))
    assert kmeta_json('diff', '--log', 'node', PEER, statuses=(2,))[0]['differ']


@pytest.mark.parametrize('number', [3, -1])
def test_a_corrupt_batch_excuses_only_its_own_offsets(number):
    spoil_checksums([list(batches(segment(310)))[number]])
    assert codes('--only=order', 'node') == ['crc-mismatch']
    lose(730)
    assert codes('--only=order', 'node') == ['crc-mismatch', 'offset-gap']


def test_salvage_prints_adjacent_corrupt_batches_and_folds_none():
    last = list(batches(segment(1148)))[-3:]
    spoil_checksums(last)
    assert offsets('--salvage', 'node', statuses=(2,)) == list(range(1174))
    marked = [r['offset'] for r in kmeta_json('dump', '--salvage', '--fold', 'node', statuses=(2,)) if 'error' in r]
    assert marked == list(range(last[0].offset, 1174))


def test_reverse_prints_the_records_before_a_torn_batch():
    segment(1148).write_bytes(segment(1148).read_bytes()[:-5])
    assert offsets('--reverse', '--limit=2', 'node', statuses=(2,)) == [1172, 1171]


def test_tail_reports_each_fault_that_it_passes_once():
    lose(730)
    for limit in [], ['--limit=1']:
        assert kmeta('dump', '--tail=100', *limit, 'node', statuses=(2,)).stderr.count('730 to 1147 are missing') == 1
    kmeta('dump', '--tail=26', '--limit=1', 'node')


@pytest.mark.parametrize('way', ['--reverse', '--tail=2'])
def test_a_snapshot_names_its_own_topics(way):
    shutil.copy(SNAPSHOT, 'renamed')
    for path in SNAPSHOT, 'renamed':
        wanted = offsets('--topic=orders', path)
        assert offsets('--topic=orders', way, path) == (wanted[::-1] if way == '--reverse' else wanted[-2:])


def test_corruption_before_the_range_of_a_pipe_counts_in_no_format():
    spoil_checksums(list(batches(segment(0)))[1:2])
    piped = {'input': segment(0).read_bytes() + segment(310).read_bytes(), 'text': False}
    for style in 'json', 'kafka':
        kmeta('dump', '-o', style, '--offset=600..700', '-', **piped)
    assert kmeta('dump', '--offset=600..700', '-', **piped).stdout.decode() == kmeta('dump', '--offset=600..700', PEER).stdout


# ---- the operands of verify ----

def test_named_files_are_one_log_in_any_order():
    SNAPSHOT.write_bytes(b''.join(each.changed(each.body.replace(b'orders', b'orderS')) for each in batches(SNAPSHOT)))
    assert set(codes(SNAPSHOT, *LOG.glob('*.log'))) == {'checkpoint-differs'}
    assert set(codes(segment(310), SNAPSHOT, f'./{segment(0)}')) == {'checkpoint-differs'}
    lose(310)
    assert codes(segment(730), PEER, segment(0)) == ['offset-gap']
    shutil.make_archive('node', 'tar', '.', 'node')
    assert codes(f'node.tar/{segment(0)}', f'node.tar/{segment(730)}') == ['offset-gap']


def test_a_segment_that_is_not_named_is_no_gap_and_is_not_read():
    segment(310).write_bytes(b''.join(each.changed(time=each.time + 1) for each in batches(segment(310))))
    assert codes(segment(0), segment(730), PEER, statuses=(0,)) == []
    assert kmeta('verify', '--list', segment(730), segment(0)).stdout == f'{segment(0)}: OK\n{segment(730)}: OK\n'
    assert 'nodes-differ' in codes(segment(0), segment(310), PEER)


@pytest.mark.parametrize('words', [['topics'], ['info'], ['report'], ['history', '--brokers'], ['image', '-o', 'hash']])
def test_segments_and_snapshots_are_one_state(words):
    files = [*LOG.glob('*.checkpoint'), *sorted(LOG.glob('*.log'), reverse=True)]
    assert kmeta(*words, *files).stdout == kmeta(*words, LOG).stdout


def test_a_state_has_only_the_named_segments():
    done = kmeta('partitions', segment(310), SNAPSHOT)
    assert done.stdout == kmeta('partitions', f'{LOG}@730').stdout and 'without 3 other segments' in done.stderr
    assert 'missing' in kmeta('topics', segment(0), segment(730), statuses=(2,)).stderr
    assert kmeta('info', segment(0), segment(730)).stdout.startswith('clean')


def test_verify_reads_every_named_file_and_for_checksums_no_other():
    copy = Path(f'{segment(310)}.gz')
    copy.write_bytes(gzip.compress(segment(310).read_bytes()))
    for status in 0, 1:
        for words in ['--checksum-only', *LOG.glob('*.log*')], LOG.glob('*.log*'), LOG.iterdir():
            assert (copy.name in kmeta('verify', '-q', *words, statuses=(status,)).stdout) == status
        copy.write_bytes(copy.read_bytes()[:1000])
    SNAPSHOT.write_bytes(b'corrupt')
    kmeta('verify', '--checksum-only', *LOG.glob('*.log'))
    lose(730)
    assert codes('--checksum-only', *LOG.glob('*.log')) == ['offset-gap']


def test_the_start_is_checked_for_each_log_by_itself():
    Path('node/meta.properties').unlink()
    assert codes('node', *(PEER / METADATA).glob('*.log')) == ['no-properties']
    lose(0)
    SNAPSHOT.unlink()
    assert 'no-checkpoint' in codes(LOG, PEER)
    assert 'no-checkpoint' not in codes(*LOG.glob('*.log'), PEER, statuses=(0, 1))
    assert 'no-checkpoint' in codes(*LOG.glob('*.log'), LOG)


def test_a_release_is_checked_against_a_snapshot():
    assert codes('--release=3.9', SNAPSHOT) == ['wrong-release']
    assert 'wrong-release' in codes('--release=3.9', shutil.copy(SNAPSHOT, 'renamed'))
    assert kmeta('verify', '--release=4.3', SNAPSHOT).stdout.startswith('clean: Kafka 4.3 can start from this snapshot')


def test_a_release_is_refused_or_warned_about_if_it_cannot_be_checked():
    Path('joined.checkpoint').write_bytes(SNAPSHOT.read_bytes() + segment(310).read_bytes())
    for inputs in ['joined.checkpoint'], [segment(0)], [segment(0), segment(310)], ['node@900'], ['-']:
        assert '--release requires' in kmeta('verify', '--release=3.9', *inputs, statuses=(2,), input='').stderr
    for option in '--checksum-only', '--skip=meaning', '--only=bytes':
        assert '--release has no effect' in kmeta('verify', '-q', '--release=3.9', option, 'node').stderr


def test_a_directory_that_was_not_searched_gives_status_2():
    Path('top', *'a' * 20).mkdir(parents=True)
    Path('node').rename('top/node')
    assert 'was not searched' in kmeta('verify', 'top', statuses=(2,)).stderr


def test_a_broker_that_runs_without_registering_its_new_directory_is_reported():
    topic, old, new = (bytes([number]) * 16 for number in (1, 2, 3))
    assign = b'\x01\x05\x01' + struct.pack('>i', 0) + topic + b'\x01\x08\x11\x02' + new
    values = [made.feature('metadata.version', 19), made.broker(1, False, old), made.topic('orders', topic),
              made.partition(topic, 0, [1], [1], 0, [old]), assign]
    for name, more in ('waits', []), ('fenced', [made.fence(1)]), ('runs', [made.broker(1, True, old)]):
        made.write_metadata(Path(name), segment(0).name, batch(values + more))
        said = kmeta('verify', '--only=meaning', name, statuses=(0, 1)).stdout
        assert ('directory that broker 1 never registered' in said) == (name == 'runs')
