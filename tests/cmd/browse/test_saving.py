# SPDX-License-Identifier: Apache-2.0
"""The keys that save or copy say what they took."""
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch, moved, split
from kit.commands import BIN, TESTDATA, kmeta

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without kmeta-browse')
NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
ADVICE = '; for all lines, press g v G Y'


def message(keys, *inputs):
    return kmeta('browse', '--print', f'--command={keys}', *inputs or [NODE]).stdout.splitlines()[-1]


@pytest.mark.parametrize('key', [':w ', 'W'])
def test_a_saved_screen_names_the_keys_that_save_all_rows(key):
    assert message(f'GT{key}part<Enter>') == f'screen written to part{ADVICE}'
    assert message('GTgvGYall<Enter>') == 'written to all'
    assert [len(Path(name).read_text().splitlines()) for name in ('part', 'all')] == [19, 1 + 44]


@pytest.mark.parametrize(('keys', 'advice'), [('Gs', ADVICE), ('GE', ADVICE), ('GTv', ''), ('GT&no-such<Enter>', ''),
                                              ('<Enter><Tab>', '')])
def test_the_advice_needs_lines_that_those_keys_would_select(keys, advice):
    assert message(f'{keys}Wpart<Enter>') == f'screen written to part{advice}'


@pytest.mark.parametrize(('records', 'keys', 'advice'), [
    (100000, '', ADVICE), (100001, '', ''), (100001, '&type=TOPIC<Enter>', ADVICE), (100000, '=', ADVICE), (100002, '=', '')])
def test_no_advice_for_more_lines_than_can_be_selected(records, keys, advice):
    """The log ends in topics, so that no fold is its last line."""
    no_ops = list(split(batch([made.NO_OP] * 1000)))
    topics = [made.topic(f't{n}', n.to_bytes(16, 'big')) for n in range(99000, records)]
    for node in 'a', 'b':
        made.write_metadata(Path(node), f'{0:020}.log',
                            b''.join(moved(no_ops, at) for at in range(0, 99000, 1000)) + batch(topics, offset=99000))
    assert message(f'R{keys}Wpart<Enter>', 'a', 'b') == f'screen written to part{advice}'
    assert message(f'R{keys}gvGYall<Enter>', 'a', 'b').startswith('written to all' if advice else 'more than 100000 lines')


@pytest.mark.parametrize('keys', ['T', 'Ta', 'Tc'])
def test_saving_on_a_row_names_the_record_that_it_took(keys):
    assert message(f':870<Enter>{keys}Yone<Enter>') == 'record 870 written to one; to take this row, press v first'
    assert Path('one').read_text() == kmeta('dump', '--json', '--offset=870', NODE).stdout


@pytest.mark.parametrize('keys', ['Tv', 'T<Tab>', 's'])
def test_saving_what_is_under_the_cursor_needs_no_advice(keys):
    assert message(f':870<Enter>{keys}Yone<Enter>') == 'written to one'


def test_saving_on_a_row_does_not_call_corruption_a_record():
    said = message(')TYone<Enter>', TESTDATA / 'faults/bitflip-crc')
    assert said == "the log's finding written to one; to take this row, press v first"
    assert 'crc' in Path('one').read_text()
