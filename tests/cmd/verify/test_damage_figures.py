# SPDX-License-Identifier: Apache-2.0
"""Damages a real node, and holds the printed offsets and ranges against what was damaged."""
import os
import re
import shutil
import struct
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch, batches
from kit.commands import TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

FULL = TESTDATA / 'real/kraft-4.3-full/node-1'
FIRST, SECOND, THIRD, LAST = sorted(FULL.glob(f'{METADATA}/*.log'))
SECTOR, BLOCK = 512, 4096
OFFSET_BYTE, EPOCH_BYTE = 5, 14
SERVER_LOG = b'[2026-11-24 14:15:40,123] INFO [LogLoader partition=orders-2] Loading producer state till offset 12\n' * 50
RANGE = re.compile(r'(?:\(offsets? |covering offsets |records |MISSING: offsets )(-?\d+)(?:\.\.| to )(-?\d+)')


def node_with(segment, data, alone=False):
    """Returns a copy of the node, in which the segment has these bytes."""
    shutil.rmtree('node', ignore_errors=True)
    if alone:
        Path('node', METADATA).mkdir(parents=True)
        shutil.copy(FULL / 'meta.properties', 'node')
    else:
        shutil.copytree(FULL, 'node', copy_function=shutil.copyfile)
    path = Path('node', METADATA, segment.name)
    path.write_bytes(data)
    os.utime(path, (1.7e9, 1.7e9))
    return path


def overwritten(segment, at, fill):
    data = segment.read_bytes()
    return (data[:at] + fill + data[at + len(fill):])[:len(data)]


def touched(segment, data):
    """Returns the first and last offset of the batches whose bytes differ."""
    changed = [each for each in batches(segment) if data[each.position:each.end_position] != each.data]
    return changed[0].offset, changed[-1].end - 1


def verified(path):
    *findings, last = kmeta_json('verify', path, statuses=(1,))
    return findings, last['summary']


def ranges_in(*texts):
    return [(int(first), int(last)) for text in texts for first, last in RANGE.findall(text)]


def other_answers(path):
    """Returns what the other commands say about damage."""
    dumps = [kmeta('dump', '--salvage', '--count', *more, path, statuses=(2,)).stderr for more in ((), ('--reverse',))]
    piped = kmeta('dump', '--salvage', '--count', '-', input=path.read_bytes(), text=False, statuses=(2,)).stderr.decode()
    return *dumps, piped, kmeta('browse', '--print', '--size=200x600', '--command=g', path).stdout


def test_every_figure_of_an_overwritten_block_is_true():
    kinds = set()
    for number, lot in lots(150, lambda: len(kinds) == 5):
        segment, other = lot.sample((FIRST, SECOND, THIRD), 2)
        size = lot.choice((SECTOR, BLOCK))
        at, source = (lot.randrange(1, 5 * BLOCK // size) * size for _ in range(2))
        fills = {'zeros': bytes(size), 'ones': b'\xff' * size, 'random': lot.randbytes(size), 'text': SERVER_LOG[:size],
                 'other': other.read_bytes()[source:source + size]}
        kind = lot.choice(sorted(fills))
        kinds.add(kind)
        data = overwritten(segment, at, fills[kind])
        first, last = touched(segment, data)
        path = node_with(segment, data)
        with told(number, [f'{kind} at {at}+{size} of {segment.name} touches {first}..{last}']):
            findings, summary = verified('node')
            assert (summary['firstLostOffset'], summary['lastLostOffset']) == (first, last)
            assert (summary['firstOffset'], summary['lastOffset']) == (0, 1173)
            assert summary['verdict'].startswith(f'damaged at offset {first}:')
            messages = [each['message'] for each in findings]
            assert not any('no records are missing' in each for each in messages)
            assert not [each for each in findings if each['code'] == 'bad-index' or each.get('offset', 0) > 1 << 32]
            assert all(first <= a <= b <= last for a, b in ranges_in(*messages, *other_answers(path)))
            if kind != 'other' and not any(each.position < at + size <= each.position + 16 for each in batches(segment)):
                assert [each['offset'] for each in findings if each['severity'] == 'error'] == [first]
                assert re.search(rf'\(offsets? {first}(\.\.{last})?\)', messages[0] + messages[1])


@pytest.mark.parametrize('fill', [bytes(BLOCK), SERVER_LOG], ids=['zeros', 'text'])
@pytest.mark.parametrize('number', [7, -2, -1])
def test_damage_that_ends_in_an_offset_field_loses_the_records_before_it(fill, number):
    every = list(batches(SECOND))
    hit, lost = every[number], every[number - 1]
    path = node_with(SECOND, overwritten(SECOND, lost.position, fill[:len(lost.data) + 8]))
    findings, summary = verified('node')
    assert (summary['firstLostOffset'], summary['lastLostOffset']) == (lost.offset, hit.end - 1)
    assert (summary['firstOffset'], summary['lastOffset']) == (0, 1173)
    damage = next(each for each in findings if each['severity'] == 'error')
    assert damage['offset'] == lost.offset and damage['message'].endswith(f'; {len(lost.data)} bytes lost')
    assert ranges_in(*other_answers(path)) == []


def test_inserted_bytes_lose_no_records():
    at = list(batches(SECOND))[7].position
    data = SECOND.read_bytes()
    findings, summary = verified(node_with(SECOND, data[:at] + SERVER_LOG[:100] + data[at:]))
    assert 'firstLostOffset' not in summary and findings[-1]['message'].endswith('; 100 bytes lost, but no records are missing')


def test_a_flipped_offset_bit_is_no_loss():
    every = list(batches(SECOND))
    for number, lot in lots(60):
        hit, bit = lot.choice(every[1:-1]), lot.randrange(63)
        path = node_with(SECOND, overwritten(SECOND, hit.position, struct.pack('>q', hit.offset ^ 1 << bit)))
        with told(number, [f'bit {bit} of offset {hit.offset}']):
            findings, summary = verified('node')
            assert 'firstLostOffset' not in summary and summary['lastOffset'] == 1173
            assert next(each for each in findings if each['severity'] == 'error')['offset'] == hit.offset ^ 1 << bit
            assert re.match(rf'damaged( at offset {hit.offset})?:', summary['verdict'])
            answers = other_answers(path)
            assert ranges_in(*answers) == [] and all('a batch has a wrong offset, or records' in each for each in answers)


def test_a_wrong_offset_is_neither_the_verdicts_nor_a_gap_in_the_state():
    hit = list(batches(FIRST))[-1]
    node_with(FIRST, overwritten(FIRST, hit.position, struct.pack('>q', hit.offset + 1024)), alone=True)
    assert verified('node')[1]['verdict'].startswith(f'damaged at offset {hit.offset}:')
    for words in ('image', 'node'), ('history', 'node', 'orders'), ('dump', '--count', 'node'):
        assert f'expected offset {hit.offset}, found {hit.offset + 1024}: ' in kmeta(*words, statuses=(2,)).stderr


@pytest.mark.parametrize('number, wrong', [(0, 1 << 56), (0, 2), (9, 1 << 56), (9, 0)])
def test_the_first_screen_names_the_offset_that_was_due(number, wrong):
    hit = list(batches(FIRST))[number]
    node_with(FIRST, overwritten(FIRST, hit.position, struct.pack('>q', wrong)), alone=True)
    said = kmeta('info', 'node', statuses=(1,)).stdout
    assert f'the log is corrupt at offset {hit.offset},' in said and 'between two batches' not in said
    assert kmeta_json('info', 'node', statuses=(1,))[0]['startOffset'] == 0


def test_a_gap_that_later_batches_confirm_has_its_range():
    every = list(batches(SECOND))
    gone = every[7], every[9]
    path = node_with(SECOND, b''.join(each.data for each in every if each not in gone))
    for answer in other_answers(path):
        assert sorted(ranges_in(answer)) == [(each.offset, each.end - 1) for each in gone]


@pytest.mark.parametrize('fault, offset', [('zeros-at-end', 310), ('garbage-at-end', 310), ('bitflip-magic', 283)])
def test_damage_has_the_same_offset_in_both_directions(fault, offset):
    for more in (), ('--reverse',):
        assert f' (offset {offset}): ' in kmeta('dump', '--salvage', '--count', *more, TESTDATA / 'faults' / fault / FIRST.name,
                                                statuses=(0, 2)).stderr


def test_a_wrong_last_offset_delta_does_not_discredit_later_batches():
    every = list(batches(FIRST))
    node_with(FIRST, overwritten(FIRST, every[5].position, every[5].changed(last_delta=1 << 30)), alone=True)
    assert verified('node')[1]['lastOffset'] == every[-1].end - 1
    assert salvaged(1)[0][0][:2] == (0, every[5].offset - 1)


def test_a_flipped_epoch_bit_gives_one_finding_about_epochs():
    hit = list(batches(FIRST))[5]
    node_with(FIRST, overwritten(FIRST, hit.position + 12, struct.pack('>i', hit.epoch + 64)))
    assert [each['offset'] for each in verified('node')[0] if each['code'] == 'epoch-back'] == [hit.end]
    # The epochs within a segment are not compared here, so the next segment has to show the fault.
    findings = kmeta_json('verify', '--checksum-only', 'node', statuses=(1,))[:-1]
    assert [(each['code'], each['offset']) for each in findings] == [('epoch-back', 310)]


def flipped(segment, number, at):
    """Flips a bit in the header of a batch, and returns that batch."""
    hit = list(batches(segment))[number]
    node_with(segment, overwritten(segment, hit.position + at, bytes([hit.data[at] ^ 1])))
    return hit


@pytest.mark.parametrize('lost', [None, 'quorum-state', 'leader-epoch-checkpoint'])
def test_a_raised_last_epoch_is_the_fault_of_its_batch(lost):
    """Without the two sound files, the node would pass, win an election, and replace the others' records."""
    hit = flipped(LAST, -1, EPOCH_BYTE)
    if lost:
        Path('node', METADATA, lost).unlink()
    findings, summary = verified('node')
    assert [(each['code'], Path(each['file']).name, each['offset']) for each in findings if each['severity'] == 'error'] == [
        ('epoch-back', LAST.name, hit.offset)]
    assert summary['verdict'].startswith(f'damaged at offset {hit.offset}:')


@pytest.mark.parametrize('name', [0, 20])
@pytest.mark.parametrize('rises_at', [20, 25])
def test_a_gap_may_hide_the_leader_change_that_it_precedes(name, rises_at):
    made.write_node(Path('node'), 1)
    for offset in [*range(10), *range(20, 30)]:
        path = Path('node', METADATA, f'{name if offset >= 20 else 0:020}.log')
        path.parent.mkdir(exist_ok=True)
        with path.open('ab') as file:
            file.write(batch([made.NO_OP], offset=offset, epoch=1 + (offset >= rises_at)))
    Path('node', METADATA, 'leader-epoch-checkpoint').write_text('0\n1\n1 0\n')
    codes = {each['code'] for each in verified('node')[0]}
    assert codes & {'epoch-back', 'other-epochs'} == {'other-epochs' if rises_at == 20 else 'epoch-back'}


@pytest.mark.parametrize(('segment', 'number', 'at', 'offsets', 'said'), [
    (FIRST, 0, OFFSET_BYTE, (3, 1173), 'the offset falls from 65538 to 3'),
    (LAST, -1, OFFSET_BYTE, (0, 1172), 'expected offset 1173'),
    (FIRST, 0, EPOCH_BYTE, (0, 1173), 'the epoch falls from 257 to 1')])
def test_stat_names_a_flipped_header(segment, number, at, offsets, said):
    flipped(segment, number, at)
    done = kmeta('stat', 'node', statuses=(2,))
    assert said in done.stderr and 'offsets            %d to %d,' % offsets in done.stdout


def test_stat_takes_a_log_after_a_snapshot_for_no_fall():
    Path('joined').write_bytes(made.checkpoint([], [made.feature('metadata.version', 20)], 2) +
                               batch([made.NO_OP] * 9, offset=3, epoch=1) + batch([made.NO_OP], offset=12, epoch=2))
    assert 'offsets            3 to 12,' in kmeta('stat', 'joined').stdout


def test_a_segment_that_begins_with_a_server_log_is_still_read():
    path = node_with(THIRD, overwritten(THIRD, 0, SERVER_LOG[:BLOCK]))
    intact = sum(each.count for each in batches(THIRD) if each.position >= BLOCK)
    assert kmeta('dump', '--salvage', '--count', path, statuses=(2,)).stdout == f'{intact}\n'
    path.write_bytes(SERVER_LOG)
    assert 'this is a server log' in kmeta('dump', path, statuses=(2,)).stderr


def test_a_zeroed_log_has_an_unknown_state_and_not_an_empty_one():
    node_with(FIRST, bytes(BLOCK), alone=True)
    assert 'state unknown' in kmeta('browse', '--print', '--command=GT', 'node').stdout.split('\n')[0]


def salvaged(status):
    *rows, last = kmeta_json('salvage', '--dry-run', 'node', statuses=(status,))
    return [(row['first'], row['last'], row['bytes']) for row in rows if row['what'] == 'stretch'], last['summary']


@pytest.mark.parametrize('at', [4 * BLOCK, list(batches(FIRST))[22].position], ids=['inside a batch', 'between batches'])
def test_salvage_reports_an_end_that_has_old_bytes(at):
    data = FIRST.read_bytes()
    node_with(FIRST, data[:at] + data[:BLOCK - 110], alone=True)
    kept = [each for each in batches(FIRST) if each.end_position <= at][-1]
    stretches, summary = salvaged(1)
    assert summary['lost'] and stretches == [(0, kept.end - 1, kept.end_position)]


@pytest.mark.parametrize('segment', [FIRST, SECOND], ids=['same segment', 'later segment'])
def test_salvage_prefers_the_log_to_a_block_of_a_snapshot(segment):
    snapshot = min(FULL.glob(f'{METADATA}/*580*.checkpoint'))
    block = b''.join(each.changed(epoch=7) for each in batches(snapshot) if len(each.data) < BLOCK).ljust(BLOCK, b'\0')
    data = overwritten(segment, 4 * BLOCK, block)
    node_with(segment, data, alone=True)
    if segment != FIRST:
        shutil.copy(FIRST, Path('node', METADATA))
    first_lost = touched(segment, data)[0]
    kept = [each for file in dict.fromkeys((FIRST, segment)) for each in batches(file) if each.end <= first_lost]
    assert salvaged(1)[0][0] == (0, first_lost - 1, sum(len(each.data) for each in kept))


def test_salvage_takes_no_old_block_from_before_the_log():
    """Retention has deleted the first segment, but one of its blocks comes back in the second."""
    data = overwritten(SECOND, 3 * BLOCK, FIRST.read_bytes()[:BLOCK])
    node_with(SECOND, data)
    Path('node', METADATA, FIRST.name).unlink()
    rows = kmeta_json('salvage', '--dry-run', 'node', statuses=(1,))
    lost = re.findall(r'(?m)^offsets (\d+)\.\.(\d+)', '\n'.join(row['message'] for row in rows if row.get('what') == 'lost'))
    assert [tuple(map(int, each)) for each in lost] == [touched(SECOND, data)]


def lost_ranges():
    rows = kmeta_json('salvage', '--dry-run', 'node', statuses=(1,))
    return [row['message'].split()[1].rstrip(',') for row in rows if row.get('what') == 'lost']


@pytest.mark.parametrize(('later', 'alone'), [(86400000, False), (-86400000, False), (-86400000, True)])
@pytest.mark.parametrize('offset', [900, 5000])
def test_salvage_takes_no_blocks_of_another_metadata_log(offset, later, alone):
    """The name of the next segment shows them up, or else their time."""
    time = next(batches(FIRST)).time + later
    other = b''.join(batch([made.NO_OP], offset=offset + each, epoch=9 + each // 108, time=time) for each in range(200))
    data = overwritten(FIRST, BLOCK, other[20:20 + 2 * BLOCK])
    node_with(FIRST, data, alone)
    first, last = touched(FIRST, data)
    assert lost_ranges() == [f'{first}..{last}'] + [f'{last + 1}..309'] * alone
    assert kmeta('salvage', '--dry-run', 'node', statuses=(1,)).stderr.count('it belongs to another file') == 2
    if later < 0:
        assert verified('node')[1]['lastOffset'] == (309 if alone else 1173)


def test_salvage_keeps_what_follows_damage_and_a_step_of_the_clock():
    old = b''.join(batch([made.NO_OP], offset=offset, time=5 if offset > 50 else 9) for offset in range(200))
    node_with(FIRST, old[:3600] + bytes(720) + old[4320:], alone=True)
    assert lost_ranges() == ['50..59', '60..199']


@pytest.mark.parametrize('damaged_again', [False, True])
def test_records_after_cut_bytes_and_a_step_of_the_clock_are_kept(damaged_again):
    every = [batch([made.NO_OP], offset=offset, time=5 if offset > 50 else 9) for offset in range(400)]
    every[50:100] = [every[50][:40]] + [b''] * 49
    if damaged_again:
        every[300] = bytes(len(every[300]))
    node_with(FIRST, b''.join(every), alone=True)
    assert lost_ranges() == ['50..99', '100..399'] + ['300..300'] * damaged_again
    assert verified('node')[1]['lastOffset'] == 399


def test_salvage_keeps_records_past_the_name_of_a_next_segment_that_lacks_them():
    every = list(batches(SECOND))
    node_with(FIRST, FIRST.read_bytes() + overwritten(SECOND, every[3].position + 30, b'damage'))
    os.truncate(Path('node', METADATA, SECOND.name), every[2].position)
    assert lost_ranges() == [f'{every[3].offset}..{every[3].end - 1}']


def test_salvage_keeps_a_segment_whose_successor_was_renamed_to_an_earlier_offset():
    every = list(batches(FIRST))
    node_with(FIRST, overwritten(FIRST, every[20].position + 30, b'damage'), alone=True)
    shutil.copy(SECOND, Path('node', METADATA, f'{every[5].offset:020}.log'))
    assert lost_ranges()[-1] == f'{every[21].offset}..729'


def test_salvage_blames_no_sound_segment_for_an_old_batch_in_a_later_one():
    old = list(batches(FIRST))[-1]
    path = node_with(LAST, overwritten(LAST, 0, (b'x' * 100 + old.data).ljust(SECTOR, b'x')))
    assert set(re.findall(r'\d{20}\.log', kmeta('salvage', '--dry-run', 'node', statuses=(1,)).stderr)) == {path.name}


def test_salvage_keeps_a_renamed_segment_that_has_early_damage():
    every = list(batches(FIRST))
    data = bytearray(FIRST.read_bytes())
    data[every[3].end_position - 1] ^= 1
    node_with(SECOND, data, alone=True)
    assert salvaged(1)[0][0][:2] == (0, every[3].offset - 1)


def test_salvage_keeps_the_start_of_a_segment_that_was_renamed_to_a_later_offset():
    every = list(batches(LAST))
    data = bytearray(LAST.read_bytes())
    data[every[3].end_position - 1] ^= 1
    node_with(LAST, data).rename(Path('node', METADATA, f'{every[5].offset:020}.log'))
    assert salvaged(1)[0][0][:2] == (0, every[3].offset - 1)


def test_a_zero_tail_is_the_end_of_the_file():
    every = list(batches(LAST))
    data = overwritten(LAST, SECTOR, bytes(SECTOR))
    node_with(LAST, data + bytes(BLOCK))
    findings, summary = verified('node')
    assert ranges_in(findings[0]['message']) == [touched(LAST, data)] == [(summary['firstLostOffset'], summary['lastLostOffset'])]
    node_with(LAST, LAST.read_bytes() + every[-1].data + bytes(BLOCK))
    assert not salvaged(0)[1]['lost']


def test_an_old_block_does_not_move_the_truncation_back():
    node_with(SECOND, overwritten(SECOND, 0, FIRST.read_bytes()[:BLOCK]))
    summary = verified('node')[1]
    assert summary['truncatesAt'] == 310 and summary['verdict'].startswith('damaged at offset 310:')
    assert 'the log is corrupt at offset 310,' in kmeta('info', 'node', statuses=(1,)).stdout


def test_the_index_reveals_a_wrong_offset_if_the_order_is_not_checked():
    hit = list(batches(SECOND))[5]
    node_with(SECOND, overwritten(SECOND, hit.position, struct.pack('>q', hit.offset ^ 1 << 16)))
    assert 'bad-index' in [each.get('code') for each in kmeta_json('verify', '--skip=order', 'node', statuses=(1,))]


def test_the_gaps_of_an_excerpt_are_believed():
    lines = kmeta('dump', '--json', FIRST).stdout.splitlines(keepends=True)
    last = list(batches(FIRST))[-1]
    Path('excerpt.json').write_text(''.join(lines[:3] + lines[last.offset:]))
    screen = kmeta('browse', '--print', '--size=200x40', '--command=g', 'excerpt.json').stdout
    assert ranges_in(screen) == [(3, last.offset - 1)] and 'wrong offset' not in screen
