# SPDX-License-Identifier: Apache-2.0
"""A place is a record and its state, and a jump reaches both, whatever the filter hides."""
import re
from pathlib import Path

import pytest
from kit import made
from kit.batches import HEADER, TIME, batch
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json

pytestmark = [pytest.mark.sweep, pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without the browser')]
NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
FLIPPED = TESTDATA / 'faults/bitflip-payload-0'


def screen(keys, *arguments):
    return kmeta('browse', '--print', '--utc', '--size=160x30', f'--command={keys}', *arguments or [NODE]).stdout


def offset(keys, *arguments):
    return int(re.search(r'^ offset (\d+)', screen(keys, *arguments), re.MULTILINE)[1])


def state(keys, *arguments):
    return int(re.search(r' ─ @(\d+),', screen(keys, *arguments))[1])


@pytest.mark.parametrize('keys', ['<Enter>e[[[', '<Enter>e[[[]', '<Enter>eKKl', ',,,,,', ',,.', '<Enter>eog<Enter>',
                                  'Eg3j<Enter>', ":5<Enter>mag'a", ':5<Enter>:900<Enter><Backspace>',
                                  'f:14:15:52<Enter>', ':@500<Enter>'])
def test_a_filter_does_not_change_the_target_of_a_jump(keys):
    assert offset(f':1017<Enter>&leader=none<Enter>{keys}') == offset(f':1017<Enter>{keys}')


def test_a_rejected_record_is_a_line_but_no_match():
    shown = screen('&leader=none<Enter>:5<Enter>')
    assert re.search(r'^ +5 ', shown, re.MULTILINE) and '  149 matches  ' in shown
    assert 'record 5 does not match the filter' in shown
    assert 'match 1 of 149' in screen('&leader=none<Enter>:5<Enter>g')


@pytest.mark.parametrize('keys', [")ma&type=TOPIC<Enter>g'a", '&type=TOPIC<Enter>!/checksum|crc<Enter><Enter>'])
def test_corruption_is_reached_under_a_filter(keys):
    shown = screen(keys, FLIPPED)
    assert 'CORRUPT at byte' in shown and '& type=TOPIC' in shown


@pytest.mark.parametrize('target, reached', [(3, 10), (15, 20), (99, 21)])
def test_an_offset_that_is_missing_leads_to_the_same_record_under_a_filter(target, reached):
    for first in 10, 20:
        made.write_metadata(Path('log'), f'{first:020}.log', batch([made.config(2, 't', 'a', 'b')] * 2, offset=first))
    assert offset(f':{target}<Enter>', 'log') == offset(f'&type=TOPIC<Enter>:{target}<Enter>', 'log') == reached


def test_a_mark_finds_a_record_that_was_folded_since():
    assert offset("f:1172<Enter>mafg'a") == offset(':1172<Enter>')


@pytest.mark.parametrize('terms', [[], ['--topic=payments']])
@pytest.mark.parametrize('point, end', [(1000, 1000), (580, 580), (1171, 1171), ('end', 1174)])
def test_the_state_of_a_point_is_kept(point, end, terms):
    for keys in 'P', 'Po<Esc>', 'P:5<Enter><Backspace>', "mag'aP", 'P:session save ./s<Enter>':
        assert state(keys, *terms, f'{NODE}@{point}') == end
    assert state(':session load ./s<Enter>') == end


def test_a_session_whose_record_is_after_its_state():
    """A stored session may have the nearest match of the filter with the state of the point."""
    time = kmeta_json('dump', '--offset=1057', NODE)[0]['timestamp']
    Path('s').write_text(f'kmeta-browse session 1\nat 1057 1000 {time}\nfilter topic=payments\nview table\nof partition\nend\n')
    assert state(':session load ./s<Enter>') == 1000


def test_a_time_leads_to_its_first_record():
    first = kmeta_json('dump', '--since=2026-11-24T14:15:52Z', NODE)[0]['offset']
    assert offset('f:14:15:52<Enter>') == offset('f:2026-11-24T14:15:52<Enter>') == first > offset(':@14:15:52<Enter>')
    assert 'the log ends before' in screen(':15:00<Enter>') and 'the log starts after' in screen(':13:00<Enter>')


def test_a_time_inside_a_fold_keeps_its_day():
    values = [made.feature('metadata.version', 20), *[made.NO_OP] * 96]
    midnight, hour = 1_700_006_400_000, 3_600_000
    log = b''.join(batch([value], offset=n, time=midnight + n * hour) for n, value in enumerate(values))
    made.write_metadata(Path('log'), f'{0:020}.log', log)
    assert state(':2023-11-17T05:00<Enter>:14:00<Enter>T', 'log') == 2 * 24 + 14 + 1


def test_the_diff_of_two_snapshots_names_both():
    first = next(NODE.glob('*/*580-*.checkpoint'))
    Path('n').mkdir()
    older, newer = (Path(f'n/{end:020}-{3:010}.checkpoint') for end in (580, 1174))
    older.write_bytes(first.read_bytes())
    Path(f'n/{0:020}.log').write_bytes(b''.join(file.read_bytes() for file in sorted(first.parent.glob('*.log'))))
    kmeta('recover', '--exact', '--force', NODE, f'--out={newer}')
    for shown in screen('Od', 'n'), screen('', older, newer):
        assert 'changes from snapshot @580 to @1174 ─' in shown


def test_the_record_view_shows_what_a_change_replaced():
    assert '~ topics/orders/3  isr [12] -> [], leader 12 -> none' in screen(':1017<Enter><Enter>')
    assert ' -> ' not in screen(':1017<Enter><Enter>:0<Enter>')


def test_what_a_change_replaced_may_be_secret():
    values = [made.config(4, '1', 'ssl.key.password', word) for word in ('hunter2', 'other')]
    made.write_metadata(Path('log'), f'{0:020}.log', batch([made.feature('metadata.version', 20), *values]))
    assert 'hunter2' not in screen('GX<Enter>X', 'log') and 'hunter2 -> other' in screen('G<Enter>X', 'log')


@pytest.mark.parametrize('cut, is_header', [(0, True), (HEADER.size, False)])
def test_corrupt_bytes_are_masked_except_for_a_batch_header(cut, is_header):
    secret = batch([made.config(4, '1', 'ssl.key.password', 'hunter2' * 9)], offset=1, time=TIME)
    made.write_metadata(Path('log'), f'{0:020}.log', batch([made.feature('metadata.version', 20)]) + secret[cut:-1])
    shown = screen('G<Enter>z', 'log')
    assert 'hunt' not in shown and 'press X to show them' in shown
    dump = ''.join(re.findall(r'│ +\d+ ((?: [0-9a-f*]{2})+)', shown))
    assert len(re.findall('[0-9a-f]{2}', dump)) == HEADER.size * is_header
    assert 'press X' not in screen('G<Enter>X', 'log')
