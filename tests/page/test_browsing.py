# SPDX-License-Identifier: Apache-2.0
"""Paging through the records, searching them, and what a click on one leads to."""
import gzip
import json
import re

import pytest
from desk import DATA, METADATA, NODE, SEGMENT, SEGMENTS, SNAPSHOTS
from kit.commands import kmeta


def offsets_of(shown):
    rows = re.findall(r'(?m)^ *(\d+) (?:.* folded, up to offset (\d+))?', shown.output)
    return [offset for first, last in rows for offset in range(int(first), int(last or first) + 1)]


def walk(desk, start, button):
    pages = [offsets_of(desk.press(start))]
    while desk.page.is_enabled(f'#{button.lower()}'):
        pages.append(offsets_of(desk.press(button)))
    assert len(pages) > 1
    return pages


def check_paging(desk, wanted):
    for pages in walk(desk, 'First', 'Later'), walk(desk, 'Last', 'Earlier')[::-1]:
        assert [offset for page in pages for offset in page] == list(wanted)


def jump(desk, point):
    desk.page.fill('#point', point)
    return desk.press('Jump')


def fields(desk):
    desk.page.locator('#record[aria-busy=false]').wait_for()
    return json.loads(desk.page.text_content('#fields'))[0]


def click_record(desk, offset):
    jump(desk, str(offset))
    desk.page.locator('.row').first.click()
    return fields(desk)


@pytest.mark.parametrize(('paths', 'words', 'wanted'), [
    ([NODE], '', range(1174)),
    ([NODE], '--offset 10..30,500..900 @700 --no-fold -n 90', [*range(10, 31), *range(500, 700)]),
    ([*SEGMENTS[1:3], SNAPSHOTS[1]], '--tail=300', range(310, 1148)),
    ([SNAPSHOTS[1]], '', range(182)),
    ([DATA / 'faults/bitflip-crc'], '--salvage @250', range(250)),
], ids=['log', 'ranges', 'files', 'snapshot', 'damaged'])
def test_paging_shows_every_record_once(desk, paths, words, wanted):
    desk.drop(*paths)
    desk.view('Records', words)
    check_paging(desk, wanted)


def test_paging_in_a_compressed_segment(desk, tmp_path):
    (tmp_path / f'{SEGMENT}.gz').write_bytes(gzip.compress(SEGMENTS[0].read_bytes()))
    desk.drop(tmp_path / f'{SEGMENT}.gz')
    desk.view('Records')
    check_paging(desk, range(310))


def test_a_full_last_page_stays(desk):
    desk.drop(NODE)
    desk.view('Records', '@10 -n10')
    assert offsets_of(desk.press('Later')) == list(range(10))
    assert desk.page.is_disabled('#later')


def test_jumps(desk):
    desk.drop(NODE)
    desk.view('Records')
    for point, offset in ('700', 700), ('10:45:40', 593):
        assert offsets_of(jump(desk, point))[0] == offset
        assert offsets_of(desk.press('Earlier'))[-1] == offset - 1
    assert 'ends at @1174' in jump(desk, '5000').messages
    assert offsets_of(desk.press('Earlier'))[-1] == 1173


def test_no_ops_are_folded_unless_asked_for_and_always_downloaded(desk):
    desk.drop(NODE)
    for words, is_folded in [('--no-fold', False), ('--type NO_OP', False), ('--time=10:45:40..', True),
                             ('10:45:40', True), ('--since=start', True)]:
        assert {'folded' in line for line in desk.view('Records', words).output.splitlines() if 'NO_OP' in line} == {is_folded}
    assert desk.check_download() == 1174


def downloaded(desk):
    return [json.loads(line)['offset'] for line in desk.download().splitlines()]


def test_a_download_has_the_records_of_the_view(desk):
    desk.drop(NODE)
    rows = desk.view('Records', '--since=1130 --limit=5').output.splitlines()
    assert downloaded(desk) == [int(row.split()[0]) for row in rows if 'folded' not in row]
    desk.view('Records', '')
    jump(desk, '700')
    desk.press('Later')
    assert downloaded(desk) == list(range(700, 1174))
    desk.press('First')
    assert downloaded(desk) == list(range(1174))


def test_damage_is_named_and_read_past(desk):
    desk.drop(DATA / 'faults/bitflip-crc')
    shown = desk.view('Records')
    assert offsets_of(shown)[-1] == 309 and shown.status != 'done' and 'offset 38' in desk.page.text_content('#damage')
    assert downloaded(desk) == list(range(310))
    check_paging(desk, range(310))


def test_a_search_says_that_names_are_unknown(desk):
    desk.drop(NODE / METADATA / f'{730:020}.log')
    assert 'name is unknown' in desk.view('Records', 'orders').messages
    assert desk.view('Records', '--topic=tiny').status == 'unknown'


def test_terms_count_together_and_name_their_mistakes(desk):
    desk.drop(NODE)
    desk.view('Records', 'isr<replicas')
    assert len(downloaded(desk)) == 397
    assert 'alter-configs' in desk.view('Records', 'operation=bogus').messages


def test_a_search_folds_only_the_no_ops_that_it_matches(desk):
    desk.drop(NODE)
    assert all('10:45:40' in line for line in desk.view('Records', '10:45:40').output.splitlines())
    assert desk.view('Records', '23:59:59').status == 'no match'


def test_one_press_of_tab_passes_all_records(desk):
    desk.drop(NODE)
    desk.view('Records')
    desk.page.focus('#output')
    for key, text in ('Tab', '1173 '), ('ArrowUp', '1172 '), ('Tab', 'First'), ('Shift+Tab', '1172 '):
        desk.page.keyboard.press(key)
        assert desk.in_sight(':focus')[0].startswith(text)


def test_the_open_pane_follows_the_arrow_keys(desk):
    desk.drop(NODE)
    desk.view('Records')
    click_record(desk, 27)
    desk.page.keyboard.press('ArrowDown')
    assert fields(desk)['offset'] == 28


def test_a_bare_word_is_a_topic_or_a_text(desk):
    desk.drop(NODE)
    for words, meaning in [('leader=none', '--grep=leader=none'), ('--grep orders', '--grep=orders'),
                           ('--utc orders', '--topic=orders'), ("--where 'isr<2 leader=-1'", '--where=isr<2 leader=-1'),
                           ('isr<2 leader=-1', '--where=isr<2 leader=-1'), ('--where=isr<2 leader=-1', '--where=isr<2 leader=-1'),
                           ('retention.ms=86400000', '--grep=retention.ms=86400000')]:
        wanted = [int(line.split()[0]) for line in kmeta('dump', NODE, meaning).stdout.splitlines()]
        assert offsets_of(desk.view('Records', words)) == wanted[:100]
        assert downloaded(desk) == wanted


def test_a_record_must_have_all_words(desk):
    desk.drop(NODE)
    wanted = [int(line.split()[0]) for line in kmeta('dump', NODE, '--grep=orders/3').stdout.splitlines() if 'leader' in line]
    for words in '--grep=orders/3 leader', '--grep=leader orders/3', '--topic=orders/3 leader':
        assert offsets_of(desk.view('Records', words)) == downloaded(desk) == wanted
    assert len(wanted) == 3
    assert desk.view('Records', '--topic=payments orders').status == 'no match'
    for words in '--grep=isr leader', '--grep=orders leader':
        assert desk.view('Records', words).messages.startswith('Only one text can be searched')


def test_a_download_ignores_words_that_were_not_run(desk):
    desk.drop(NODE)
    wanted = offsets_of(desk.view('Records', 'orders'))
    desk.page.fill('#words', 'payments')
    assert downloaded(desk) == wanted


def test_a_jump_stays_within_the_range(desk):
    desk.drop(NODE)
    wanted = offsets_of(desk.view('Records', 'orders --since=600 @1100'))
    for point in '100', 'start', '10:45:22':
        assert offsets_of(jump(desk, point)) == downloaded(desk) == wanted
    assert not offsets_of(jump(desk, '1170'))
    assert offsets_of(desk.press('Earlier')) == wanted


def test_a_record_leads_to_its_topic_and_the_state_after_it(desk):
    desk.drop(NODE)
    desk.view('Records')
    record = json.loads(kmeta('dump', NODE, '--offset=23', '--names', '--json').stdout)
    assert click_record(desk, 23) == {**record, 'time': '2026-11-24T10:45:22.962-03:30'}  # in the browser's zone
    assert '+ topics/orders ' in desk.press('History of orders').output
    desk.view('Records')
    click_record(desk, 27)
    for key in 'Escape', 'ArrowDown', 'Enter':
        desk.page.keyboard.press(key)
    assert fields(desk)['offset'] == 28
    assert re.search(r'state +@29,.*topics +1\b', desk.press('State after this record').output, re.DOTALL)


def test_a_record_of_a_snapshot_leads_to_the_state_of_the_snapshot(desk):
    desk.drop(NODE)
    desk.view('Records')
    desk.page.select_option('#address', str(SNAPSHOTS[1].relative_to(NODE.parent)))
    assert click_record(desk, 20)['topic'] == 'bulk-6'
    assert re.match(r'state +@580,', desk.press('State of this snapshot').output)
    desk.view('Records')
    click_record(desk, 20)
    assert 'PARTITION_CHANGE' in desk.press('History of bulk-6').output


def test_an_unknown_state_is_not_offered(desk):
    desk.drop(SEGMENTS[1])
    desk.view('Records')
    assert click_record(desk, 399)['data']['isr'] == [11]
    assert desk.page.text_content('#links') == 'State after this record: unknown'
