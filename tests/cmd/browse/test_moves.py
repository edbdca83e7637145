# SPDX-License-Identifier: Apache-2.0
"""Jumps within a day, the list of events on a small screen, and the keys of the record and snapshot views."""
import re
import tarfile
from pathlib import Path

import pytest
from kit import made
from kit.batches import TIME, batch
from kit.commands import BIN, TESTDATA, kmeta

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without the browser')
NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
HOUR, DECEMBER_7 = 3600000, 1796601600000


def screen(keys, log=NODE, size='80x24'):
    return kmeta('browse', '--print', '--utc', f'--size={size}', f'--command={keys}', log).stdout


def write_hours(values):
    made.write_metadata(Path('node'), f'{0:020}.log',
                        b''.join(batch([value], offset=n, time=DECEMBER_7 + n * HOUR) for n, value in enumerate(values)))
    return 'node'


@pytest.mark.parametrize('keys, offset', [(':14:00', 14), (':@2026-12-08T10:00<Enter>:14:00', 38),
                                          (':@2026-12-09T10:00<Enter>:03:00<Enter>:04:00', 52), (':@14:00', 86)])
def test_a_time_of_day_stays_on_the_day_even_inside_a_fold(keys, offset):
    log = write_hours([made.topic('a', b'a' * 16), *[bytes([1, 20, 0, 0])] * 95])
    assert f'\n offset {offset} ' in screen(f'{keys}<Enter>f', log)


def test_events_have_a_date_only_where_it_changes():
    log = write_hours([made.config(4, str(n), f'name{n}', 'x') if n % 9 == 0 else bytes([1, 20, 0, 0]) for n in range(48)])
    dates = re.findall(r'^\+ (.{5}) \d\d:\d\d:\d\d  (?!routine)', screen('Ez', log), re.MULTILINE)
    assert [date for date in dates if date.strip()] == ['12-07', '12-08'] != dates


def test_an_event_before_the_time_of_the_first_is_listed():
    records = made.feature('metadata.version', 20), made.topic('earlier', b'e' * 16)
    Path('log').write_bytes(b''.join(batch([record], offset=offset, time=TIME + step)
                                     for offset, (record, step) in enumerate(zip(records, (0, -9000)))))
    assert 'topic earlier' in kmeta('browse', '--print', '--size=120x40', '--command=Ez', 'log').stdout


def test_events_wrap_on_a_full_screen_too():
    events = screen('Ez').split('── events')[1]
    assert re.search(r'\n {4}\w', events) and '…\n' not in events


def test_an_expanded_event_is_scrolled_into_view():
    assert re.search(r'^- .*\n(.*\n)*    \d\d:\d\d', screen('EGk<Enter>'), re.MULTILINE)


def test_the_record_view_steps_and_prefers_fields_to_bytes():
    assert 'offset 313  ' in screen(':312<Enter><Enter>JJK').split('── record')[1]
    log = write_hours([made.config(2, 'orders', 'cleanup.policy', 'x' * 70)])
    assert f'value={"x" * 70}' in screen('<Enter>', log)
    assert '78 78 78' in screen('<Enter><Tab>G', log)


def test_a_mark_chooses_the_snapshot_to_compare_with():
    with tarfile.open(TESTDATA / 'aged/aged-quorum-4.3.1.tar.xz') as archive:
        archive.extractall()
    first, *_, previous, last = (int(path.name[:20]) for path in sorted(Path('node-2').glob('*/*.checkpoint')))
    assert f'>@{first}' in screen('Ogm', 'node-2')
    for keys, older in ('OgmGd', first), ('Omgd', first), ('OgmmGd', previous):
        assert re.search(f'@{older}.*@{last}', screen(keys, 'node-2', '200x24'))
