# SPDX-License-Identifier: Apache-2.0
"""Report and history at a hole, which is corruption or a gap, and what partial states do not prove."""
import json
import re
import shutil
from pathlib import Path

import pytest
from kit import aging, made
from kit.batches import METADATA, batch, batches
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

SAMPLE = TESTDATA / 'real/kraft-4.3-full/node-1'
UNKNOWN = {'unknown': True}
KEPT, CALM, GONE, INSIDE, AGAIN = (bytes([number]) * 16 for number in range(1, 6))
START, HOLE, SNAPSHOT, END = 100, 120, 200, 250
FAULTS = {'gap': lambda _: b'', 'checksum': lambda data: data[:-1] + b'!', 'zeros': lambda data: bytes(len(data)),
          'offset': lambda data: data[:2] + b'\x01' + data[3:],
          'length': lambda data: data[:10] + bytes([data[10] ^ 1]) + data[11:]}
FIRST = [made.feature('metadata.version', 20), made.broker(1, False), made.broker(2, False), made.topic('kept', KEPT),
         *(made.partition(KEPT, number, [1, 2], [1, 2], 5) for number in range(4)),
         made.topic('calm', CALM), made.partition(CALM, 0, [1], [1], 0),
         made.topic('gone', GONE), made.partition(GONE, 0, [1], [1], 0), made.config(2, 'kept', 'retention.ms', '7')]
RECORDS = {101: made.partition_leader(KEPT, 2, 2), 102: made.config(2, 'kept', 'retention.ms', None), 110: made.fence(2),
           HOLE: made.topic('inside', INSIDE), 130: made.unfence(2), 131: made.partition_leader(KEPT, 0, 2),
           210: made.config(2, 'kept', 'segment.ms', '5')}


def write_logs(records=None):
    aging.write_logs({**dict(enumerate(FIRST)), **(RECORDS if records is None else records)}, START, SNAPSHOT, END)


def spoil(node, fault, *offsets):
    log = list(batches(Path(node, METADATA)))
    for path in {each.path for each in log}:
        Path(path).write_bytes(b''.join(fault(each.data) if each.offset in offsets else each.data
                                        for each in log if each.path == path))


def report(*words, status=2):
    *events, last = kmeta_json('report', *words, statuses=(status,))
    return [each for each in events if each['event'] != 'no-op'], last['summary']


def offsets_of(rows):
    return [each['offset'] for each in rows]


@pytest.fixture(params=FAULTS)
def early(request):
    write_logs()
    spoil('aged', FAULTS[request.param], HOLE)
    return 'aged'


# ---- a hole before the oldest snapshot ----


def test_the_report_has_the_events_on_both_sides(early):
    events, summary = report(early)
    assert offsets_of(events) == [101, 102, 110, 130, 131, 210]
    assert events[0]['about'] == 'topics/kept/2'
    assert summary['completeFrom'] == SNAPSHOT
    assert not summary['complete']
    assert 'at the end' in summary['verdict']


def test_one_message_says_where_report_and_history_resume():
    write_logs()
    spoil('aged', FAULTS['zeros'], HOLE)
    for words in ('report', 'aged'), ('history', 'aged', 'calm'):
        lines = kmeta(*words, statuses=(2,)).stderr.splitlines()
        errors = [line for line in lines if 'offset 120' in line or '--partial' in line]
        assert len(errors) == 1
        assert errors[0].endswith(f'; the {words[0]} resumes at offset 121')


def test_the_history_has_first_changes_and_removals_by_name(early):
    rows = kmeta_json('history', early, 'kept', statuses=(2,))
    assert [(each['offset'], each['change']) for each in rows] == [
        (101, 'changed'), (102, 'removed'), (131, 'changed'), (210, 'added')]
    assert rows[0]['fields']['leader'] == [UNKNOWN, 2]


@pytest.mark.parametrize(('option', 'offsets'), [
    ('--until=115', [101, 102]), ('--since=121', [131, 210]), ('--since=125', [131, 210])])
def test_a_range_beside_the_hole_is_complete(early, option, offsets):
    assert offsets_of(kmeta_json('history', option, early, 'kept')) == offsets
    events, summary = report(option, early, status=0)
    assert [each['offset'] for each in events if 'kept' in each['about']] == offsets
    assert summary['complete']


def test_a_range_that_begins_before_the_hole_has_names(early):
    events, _ = report('--since=101', early)
    assert (events[0]['about'], events[-1]['offset']) == ('topics/kept/2', 210)


def test_a_run_before_a_hole_has_only_what_its_records_prove(early):
    _, summary = report('--until=115', early, status=0)
    assert (summary['after']['topics'], summary['after']['partitions']) == (1, 1)
    assert {'topics', 'partitions'} <= set(summary['after']['unknown'])


def test_an_unchanged_topic_is_printed_from_the_later_state_unless_that_is_too_late(early):
    assert offsets_of(kmeta_json('history', early, 'calm', statuses=(2,))) == [121, 121]
    before = kmeta('history', '--until=115', early, 'calm')
    assert (before.stdout, 'no change between offsets 100 and 115' in before.stderr) == ('', True)
    kmeta('history', '--until=115', early, 'never', statuses=(1,))


def test_a_mistyped_topic_gets_a_suggestion():
    write_logs()
    spoil('aged', FAULTS['checksum'], HOLE)
    assert 'did you mean calm' in kmeta('history', 'aged', 'clam', statuses=(2,)).stderr


def test_an_early_state_without_brokers_does_not_deny_them(early):
    assert 'cluster: brokers unknown' in kmeta('report', '--until=105', early).stdout


def test_an_early_state_with_some_brokers_does_not_list_them_as_all():
    write_logs({110: made.broker(3, False), 130: made.broker(4, False)})
    spoil('aged', FAULTS['zeros'], HOLE)
    assert 'cluster: brokers 3 and possibly others\n' in kmeta('report', '--until=115', 'aged').stdout
    assert 'cluster: brokers 1, 2, 3\n' in kmeta('report', '--until=115', 'whole').stdout


def test_an_early_state_with_many_brokers_counts_the_rest_as_a_minimum():
    write_logs({101 + number: made.broker(3 + number, False) for number in range(14)})
    spoil('aged', FAULTS['zeros'], HOLE)
    assert '13, 14 and at least 2 more\n' in kmeta('report', '--until=115', 'aged').stdout
    assert '11, 12 and 4 more\n' in kmeta('report', '--until=115', 'whole').stdout


def test_a_table_shows_a_point_after_the_hole(early):
    assert 'inside' in kmeta('topics', '--partial', f'{early}@125').stdout


def test_downtime_excludes_the_hole():
    write_logs()
    spoil('aged', FAULTS['zeros'], *range(112, 128))
    assert 0 < report('aged')[1]['fenced']['milliseconds'] <= 4000


def test_an_absence_does_not_last_to_the_end_across_a_hole():
    write_logs()
    spoil('aged', FAULTS['gap'], 130)
    for form in 'text', 'html':
        lines = kmeta('report', '-v', '-o', form, 'aged', statuses=(2,)).stdout
        assert set(re.findall('; still down (before the missing records|at the end)', lines)) == {'before the missing records'}


def test_a_hole_at_the_first_batch_counts():
    write_logs()
    spoil('aged', FAULTS['checksum'], START)
    assert offsets_of(report('aged')[0]) == [101, 102, 110, 120, 130, 131, 210]
    assert offsets_of(kmeta_json('history', 'aged', 'kept', statuses=(2,))) == [101, 102, 131, 210]
    assert 'the history starts at offset 101,' in kmeta('history', 'aged', 'kept', statuses=(2,)).stderr


def test_the_records_between_two_holes_are_reported():
    write_logs()
    spoil('aged', FAULTS['checksum'], 105, HOLE)
    assert offsets_of(report('aged')[0]) == [101, 102, 110, 130, 131, 210]
    assert 'the report resumes at offset 121' in kmeta('report', 'aged', statuses=(2,)).stderr


def test_a_hole_that_spans_the_snapshot_loses_nothing_else():
    write_logs()
    spoil('aged', FAULTS['zeros'], 199, 200)
    events, summary = report('aged')
    assert offsets_of(events) == [101, 102, 110, 120, 130, 131, 210]
    assert not summary['complete']
    assert offsets_of(kmeta_json('history', 'aged', 'kept', statuses=(2,))) == [101, 102, 131, 210]


# ---- later holes ----


@pytest.mark.parametrize('fault', FAULTS)
def test_a_whole_log_resumes_with_the_rewound_snapshot(fault):
    write_logs()
    shutil.copy(next(Path('aged', METADATA).glob('*.checkpoint')), Path('whole', METADATA))
    spoil('whole', FAULTS[fault], HOLE)
    assert offsets_of(report('whole')[0])[-6:] == [101, 102, 110, 130, 131, 210]


@pytest.mark.parametrize('holes', [[HOLE], [HOLE, 140], [105, HOLE], [105, HOLE, 125, 140], [HOLE, 199]])
def test_the_snapshot_tells_what_any_number_of_holes_have_hidden(holes):
    write_logs({**RECORDS, 122: made.topic('again', AGAIN)})
    shutil.copy(next(Path('aged', METADATA).glob('*.checkpoint')), Path('whole', METADATA))
    spoil('whole', FAULTS['checksum'], *holes)
    rows = kmeta_json('history', 'whole', '*', statuses=(2,))
    assert [(each['change'], each['key']['topic']) for each in rows if each['by'] == 'checkpoint'] == [('added', 'inside')]


def test_a_second_hole_may_change_what_was_created_after_the_first():
    spoil(shutil.copytree(SAMPLE, 'node'), FAULTS['checksum'], 20, 378)
    rows = kmeta_json('history', 'node', 'topics/__transaction_state/0', statuses=(2,))
    assert [each['fields']['leader'] for each in rows if each['by'] == 'checkpoint'] == [[12, -1]]


@pytest.mark.parametrize('fault', FAULTS)
def test_without_a_later_snapshot_the_verdict_names_the_open_outage(fault):
    write_logs()
    spoil('whole', FAULTS[fault], HOLE)
    events, summary = report('whole')
    assert offsets_of(events)[-3:] == [130, 131, 210]
    assert '; before the hole at offset 120, 1 partition was unavailable and 1 broker was down;' in summary['verdict']
    rows = kmeta_json('history', 'whole', 'kept', statuses=(2,))
    assert [each['fields']['leader'] for each in rows if each['offset'] == 131] == [[UNKNOWN, 2]]


def test_the_first_change_after_a_hole_may_be_an_unclean_election():
    spoil(shutil.copytree(SAMPLE, 'node'), FAULTS['checksum'], 607)
    for words in ['--unclean'], ['--elections', '--since=609', '--until=900']:
        known, truth = (offsets_of(kmeta_json('history', *words, node, statuses=(0, 2))) for node in ('node', SAMPLE))
        assert set(known) >= set(truth) >= {610}


def test_a_hole_before_the_range_is_named_in_a_note():
    write_logs()
    spoil('whole', FAULTS['checksum'], HOLE)
    assert 'records 120 to 120 are corrupt or missing' in kmeta('history', '--since=125', 'whole', 'kept').stderr


def test_a_block_from_later_in_the_log_does_not_skip_the_next_snapshot():
    write_logs()
    shutil.copy(next(Path('aged', METADATA).glob('*.checkpoint')), Path('whole', METADATA))
    log = list(batches(Path('whole', METADATA)))
    spoil('whole', lambda _: b'!' * 72 + log[240].data, HOLE)
    assert offsets_of(report('whole')[0])[-1] == 210


def test_a_seek_after_a_hole_passes_a_long_block_from_later_in_the_log():
    write_logs()
    later = b''.join(each.data for each in batches(Path('whole', METADATA)) if each.offset >= 135)
    spoil('aged', lambda _: b'!' * 72 + later[:6000], HOLE)
    assert offsets_of(report('aged')[0])[-1] == 210


@pytest.mark.parametrize('fault', ['checksum', 'offset'])
def test_a_range_that_begins_at_a_bad_last_batch_is_incomplete(fault):
    write_logs()
    spoil('whole', FAULTS[fault], END - 1)
    assert not report(f'--since={END - 1}', 'whole')[1]['complete']


def test_a_torn_last_batch_is_the_end():
    write_logs()
    spoil('aged', lambda data: data[:-3], END - 1)
    verdict = report('aged')[1]['verdict']
    assert ('at the end' in verdict, 'stops' in verdict) == (True, False)


@pytest.mark.parametrize(('filler', 'status'), [(bytes(4096), 0), (b'!' * 100, 2)])
def test_the_report_continues_if_no_record_is_missing(filler, status):
    write_logs()
    log = list(batches(Path('whole', METADATA)))
    made.write_metadata(Path('whole'), f'{0:020}.log', b''.join(each.data for each in log[:HOLE]) + filler)
    made.write_metadata(Path('whole'), f'{HOLE:020}.log', b''.join(each.data for each in log[HOLE:]))
    events, summary = report('whole', status=status)
    assert offsets_of(events)[-4:] == [120, 130, 131, 210]
    assert summary['fenced']['milliseconds'] == 20000


# ---- excerpts ----


def excerpt(log, *filters):
    Path('log.json').write_text(kmeta('dump', '--json', *filters, log).stdout)
    return 'log.json'


def test_a_dump_without_no_ops_has_every_event():
    events, summary = report(excerpt(SAMPLE, '--not-type=NO_OP'))
    assert summary['verdict'].startswith('The text is only an excerpt')
    assert 'at the end 143 partitions have no leader' in summary['verdict']
    errors = [[(each['offset'], each['event']) for each in rows if each['severity'] == 'error']
              for rows in (events, report(SAMPLE, status=0)[0])]
    assert errors[0] == errors[1] != []
    assert kmeta('report', 'log.json', statuses=(2,)).stderr.count('are missing\n') == 1
    assert kmeta('history', 'log.json', 'orders', statuses=(2,)).stdout == kmeta('history', SAMPLE, 'orders').stdout


def test_missing_records_are_no_pause_before_an_election():
    def pauses(path, status):
        return {each['offset']: each.get('after') for each in report(path, status=status)[0]
                if each['event'] == 'controller-elected'}
    assert pauses(SAMPLE, 0)[317] > 0
    assert pauses(excerpt(SAMPLE, '--not-type=NO_OP'), 2)[317] is None
    spoil(shutil.copytree(SAMPLE, 'node'), FAULTS['checksum'], 316)
    assert pauses('node', 2)[317] is None


def test_a_gap_that_is_too_short_for_no_ops_makes_the_state_unknown():
    assert 'leaderless' in report(excerpt(SAMPLE, '--not-type=PARTITION'))[1]['after']['unknown']


# ---- what a rewound state does not prove ----

DELETED = "topic 'gone' was deleted before the oldest snapshot"


@pytest.mark.parametrize('word', ['gone', 'configs/topic/gone', '--topic=gone'])
def test_the_history_of_a_nameless_topic_says_that_it_was_deleted(word):
    write_logs({101: made.config(2, 'gone', 'retention.ms', '1'), 102: made.remove_topic(GONE)})
    notes = kmeta('history', 'aged', word).stderr
    assert DELETED in notes
    assert '1 topic with an unknown name was deleted at' in notes
    assert DELETED not in kmeta('history', 'aged', '*').stderr


def test_neither_a_recreated_topic_nor_one_of_an_early_state_is_called_deleted():
    write_logs({101: made.config(2, 'gone', 'retention.ms', '1'), 102: made.remove_topic(GONE), 220: made.topic('gone', AGAIN),
                103: made.config(2, 'calm', 'retention.ms', '1')})
    assert 'was deleted before' not in kmeta('history', 'aged', 'configs/topic/gone').stderr
    spoil('aged', FAULTS['gap'], HOLE)
    assert 'was deleted before' not in kmeta('history', 'aged', 'calm', statuses=(2,)).stderr


def test_a_topic_whose_name_is_lost_in_a_hole_does_not_seem_alive():
    write_logs({101: made.topic('brief', INSIDE), 102: made.config(2, 'gone', 'retention.ms', '1'),
                130: made.remove_topic(INSIDE), 131: made.remove_topic(GONE)})
    spoil('aged', FAULTS['gap'], HOLE)
    assert DELETED in kmeta('history', 'aged', 'gone', statuses=(2,)).stderr
    assert [each['change'] for each in kmeta_json('history', 'aged', 'brief', statuses=(2,))] == ['added', 'removed']
    assert 'was deleted before' not in kmeta('history', '--until=115', 'aged', 'brief').stderr


def test_a_removal_is_unproven_unless_the_first_record_proves_the_value():
    new, old = (made.quota(f'[["user", "{name}"]]') for name in 'ab')
    write_logs({20: old, 101: made.config(2, 'kept', 'throttle', '1'), 102: made.config(2, 'kept', 'throttle', None),
                103: made.config(2, 'kept', 'retention.ms', None), 104: made.config(4, '1', 'rate', None), 105: new,
                106: new[:-2] + b'\x01\x00', 107: old[:-2] + b'\x01\x00', 150: made.config(4, '1', 'rate', '1')})
    points = '--partial', 'aged@100', 'aged@110'
    rows = kmeta_json('diff', *points, statuses=(1,))
    assert [(each['change'], each.get('unknown')) for each in rows] == [
        ('removed', None), ('removed', ['change']), ('removed', ['change']), ('removed', ['change']), ('removed', None)]
    assert kmeta('diff', *points, statuses=(1,)).stdout.count('  (may not have been set)\n') == 3
    assert '0 added, 1 removed, 0 changed, 2 possibly removed' in kmeta('diff', '--stat', *points, statuses=(1,)).stdout
    counts = kmeta_json('diff', '--stat', *points, statuses=(1,))
    assert [(each['removed'], each['possiblyRemoved']) for each in counts] == [(3, 2), (2, 1)]
    assert 'retention.ms removed, previous value unknown; throttle possibly removed' in kmeta(
        'diff', '--summary', *points, statuses=(1,)).stdout
    assert kmeta_json('diff', '--summary', *points, statuses=(1,))[0]['text'].endswith('possibly removed, previous value unknown')
    # After its removal, the broker's config is known to be unset.
    assert [each['change'] for each in kmeta_json('diff', '--partial', 'aged@110', 'aged@160', statuses=(1,))] == ['added']


def test_the_history_of_a_lone_segment_has_the_first_change_of_a_topic():
    write_logs()
    rows = kmeta_json('history', '--partial', Path('aged', METADATA, f'{START:020}.log'), 'topics')
    assert offsets_of(rows) == [101, 102, 120, 131, 210]


# ---- any hole in a real log ----


# A run without a snapshot does not know the partitions that a topic's deletion removes.
PARTITION_RECORDS = 'PARTITION_RECORD', 'PARTITION_CHANGE_RECORD'


def changed_fields(rows):
    """Returns the pair of each changed field of a partition. The key omits the topic's name, which may be unknown."""
    return {(each['offset'], json.dumps([value for name, value in each['key'].items() if name != 'topic']), name): pair
            for each in rows if each['by'] in PARTITION_RECORDS and each['entity'] == 'partition'
            for name, pair in each['fields'].items()}


@pytest.mark.sweep
def test_every_answer_beside_a_hole_is_that_of_the_whole_log():
    busy = [each for each in batches(SAMPLE / METADATA) if len(each.data) > 72 and each.offset > 20]
    truth = changed_fields(kmeta_json('history', SAMPLE, 'topics'))
    true_errors = [each for each in report(SAMPLE, status=0)[0] if each['severity'] == 'error']
    for number, lot in lots(60):
        start, hole, snapshot = (busy[index] for index in sorted(lot.sample(range(len(busy)), 3)))
        fault = lot.choice(sorted(FAULTS))
        with told(number, [start.offset, hole.offset, snapshot.offset, fault]):
            aging.age(SAMPLE, start.offset, snapshot.offset)
            wanted = {key[0] for key in changed_fields(kmeta_json('history', 'aged', 'topics')) if key in truth}
            spoil('aged', FAULTS[fault], hole.offset)
            known = changed_fields(kmeta_json('history', 'aged', 'topics', statuses=(2,)))
            assert {key[0] for key in known} >= {each for each in wanted if not hole.offset <= each < hole.end}
            for key, pair in known.items():
                assert UNKNOWN in pair or pair == truth.get(key), key
            events, summary = report('aged')
            assert summary['after']['leaderless'] == 143
            for error in true_errors:
                first, last = error['offset'], error['lastOffset']
                if first >= hole.end or start.offset <= first <= last < hole.offset:
                    assert any(each['offset'] <= last and first <= each['lastOffset'] for each in events), error


def test_a_corrupt_length_just_before_the_snapshot_costs_only_its_batch():
    aging.age(SAMPLE, 274, 282)
    whole = kmeta('topics', 'aged').stdout
    spoil('aged', FAULTS['length'], 281)
    assert kmeta('topics', 'aged').stdout == whole
    events, summary = report('aged')
    assert offsets_of(events)[0] == 274
    assert summary['after']['leaderless'] == 143


@pytest.mark.sweep
def test_each_run_between_holes_is_answered_by_every_command():
    log = list(batches(SAMPLE / METADATA))
    truth = changed_fields(kmeta_json('history', SAMPLE, 'topics'))
    for number, lot in lots(20):
        holes = sorted(lot.sample(log[20:-1], 3), key=lambda each: each.offset)
        faults = lot.choices(sorted(FAULTS), k=3)
        with told(number, [offsets_of(hole._asdict() for hole in holes), faults]):
            shutil.rmtree('node', ignore_errors=True)
            shutil.copytree(SAMPLE, 'node')
            fault_at = {hole.offset: FAULTS[fault] for hole, fault in zip(holes, faults, strict=True)}
            spoil('node', lambda data, at=fault_at: at[int.from_bytes(data[:8])](data), *fault_at)
            rows = kmeta_json('history', 'node', 'topics', statuses=(2,))
            known = changed_fields(rows)
            kept = {key[0] for key in truth if not any(hole.offset <= key[0] < hole.end for hole in holes)}
            assert {key[0] for key in known} >= kept
            assert all(UNKNOWN in pair or pair == truth.get(key) for key, pair in known.items())
            assert report('node')[1]['lastOffset'] == log[-1].end - 1
            if (BIN / 'kmeta-sql').exists():
                listed = kmeta_json('sql', '--salvage', 'node', 'select distinct "offset" from history', statuses=(2,))
                assert set(offsets_of(listed)) >= kept


def test_a_name_may_be_in_the_hole():
    write_logs()
    spoil('aged', FAULTS['checksum'], HOLE)
    for word in 'never', 'nev*':
        assert f"'{word}' not found in the readable records" in kmeta('history', 'aged', word, statuses=(2,)).stderr


def test_a_partial_last_state_may_have_other_problems():
    log = TESTDATA / 'faults/length-is-48'
    assert 'Problems at the end\n  none known\n' in kmeta('report', log, statuses=(2,)).stdout
    assert 'none known</div>' in kmeta('report', '-o', 'html', log, statuses=(2,)).stdout


def test_the_header_of_browse_prefers_the_warning_to_lower_bounds():
    shutil.copytree(SAMPLE, 'node')
    for snapshot in Path('node', METADATA).glob('*.checkpoint'):
        snapshot.unlink()
    spoil('node', FAULTS['checksum'], 0)
    header = kmeta('browse', '--print', '--size=160x45', '--command=G', 'node', statuses=None).stdout.splitlines()[0]
    assert 'back it up first' in header
    assert '143+ leaderless' in header


def test_a_record_that_only_reveals_a_small_isr_is_not_its_cause():
    first = [*FIRST, made.broker(3, False), made.config(2, 'kept', 'min.insync.replicas', '2')]
    later = {110: made.partition_change(KEPT, 0, isr=[1]), 150: made.partition_change(KEPT, 0, replicas=[1, 3]),
             160: made.partition_change(KEPT, 0, isr=[1, 3])}
    aging.write_logs({**dict(enumerate(first)), **later}, START, SNAPSHOT, END)
    assert 'below min.insync.replicas' in kmeta('report', '--summary', 'whole').stdout
    assert 'below min.insync.replicas' not in kmeta('report', '--summary', 'aged').stdout


def test_a_batch_that_a_flipped_bit_moves_onto_the_next_one_is_not_rewound():
    ids = {offset: bytes([offset]) * 16 for offset in range(112, 176)}
    write_logs({offset: made.topic(f't{offset}', uuid) for offset, uuid in ids.items()})
    log = list(batches(Path('aged', METADATA)))
    moved = batch([made.topic(f't{offset}', ids[offset]) for offset in range(112, 132)], offset=112 + 8)
    for path in {each.path for each in log}:
        Path(path).write_bytes(b''.join(moved if each.offset == 112 else each.data for each in log
                                        if each.path == path and not 112 < each.offset < 132))
    done = kmeta('history', '--json', 'aged', 't13*', statuses=(2,))
    assert done.stderr.count(': byte ') == 1
    assert offsets_of(map(json.loads, done.stdout.splitlines()))[-8:] == list(range(132, 140))


def test_a_run_before_a_hole_has_no_field_that_the_next_snapshot_lacks():
    shutil.copytree(TESTDATA / 'real/kraft-3.3/node-1', 'node')
    spoil('node', FAULTS['checksum'], 0, 535)
    brokers = kmeta('image', '--partial', '--json', 'node@408', 'brokers', statuses=None).stdout
    assert '"incarnationId"' in brokers and 'isMigratingZkBroker' not in brokers


def test_a_flipped_offset_at_the_end_of_a_damaged_segment_loses_no_later_segment():
    log = [batch([record], offset=offset) for offset, record in enumerate(FIRST)]
    log += [batch([made.config(2, 'kept', 'segment.ms', str(offset))], offset=offset) for offset in range(len(log), 40)]
    log[20] = FAULTS['zeros'](log[20])
    log[29] = log[29][:5] + b'\x10' + log[29][6:]
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(log[:30]))
    made.write_metadata(Path('node'), f'{30:020}.log', b''.join(log[30:]))
    assert offsets_of(kmeta_json('history', 'node', 'kept', statuses=(2,)))[-10:] == list(range(30, 40))


@pytest.mark.parametrize('words', [['topics'], ['report'], ['history', '--brokers']])
def test_a_batch_whose_last_offset_overflows_is_a_hole(words):
    assert 'a batch has a wrong offset' in kmeta(*words, TESTDATA / 'faults/offset-overflow', statuses=(2,)).stderr


def problem_codes(address):
    return {each.get('code') for each in kmeta_json('image', '--problems', address)}


def test_an_old_block_does_not_create_its_topic_again():
    log = Path(shutil.copytree(SAMPLE, 'node'), METADATA)
    with open(log / f'{310:020}.log', 'r+b') as file:
        file.seek(8192)
        file.write((log / f'{0:020}.log').read_bytes()[:4096])
    assert problem_codes('node') == problem_codes(SAMPLE)


def test_expired_snapshots_are_not_missing_ones():
    shutil.unpack_archive(TESTDATA / 'aged/small-week-3.9.2.tar.xz', 'week')
    assert problem_codes('week/node-1@end-1d') == {None, 'no-op-rate'}


def test_the_note_on_a_time_of_day_names_the_option():
    assert '--until=14:15:28 resolves to 2026-11-24T14:15:28.999' in kmeta('topics', '--until=14:15:28', SAMPLE).stderr
