# SPDX-License-Identifier: Apache-2.0
"""The pages of Records add up to its download, in either direction, on sound and damaged logs."""
import json
import re

import pytest
from desk import DATA, NODE, SEGMENT, SEGMENTS
from kit.trials import lots, told

CHOICES = ['', 'bulk', 'orders', 'isr<2', 'isr<3 leader', '--type=PARTITION,TOPIC,NO_OP', '--broker=11', '--no-fold']
RANGES = ['', '', '--since={0}', '@{1}', '--since={0} --until={1}', '--offset={0}..{1}']
MOST_PAGES = 30


def offsets_of(shown):
    rows = re.findall(r'(?m)^ *(-?\d+) (?:.* folded, up to offset (\d+))?', shown.output)
    return [offset for first, last in rows for offset in range(int(first), int(last or first) + 1)]


def pages_from(desk, shown, button):
    """A full page may have been the last. Then it stays, and its button turns grey."""
    pages = [shown]
    while desk.page.is_enabled(f'#{button.lower()}'):
        assert len(pages) < MOST_PAGES
        if (shown := desk.press(button)).command != pages[-1].command:
            pages.append(shown)
    return [offsets_of(page) for page in pages]


def downloaded(desk):
    return [json.loads(line)['offset'] for line in desk.download().splitlines()]


def check_pages(desk, words, point):
    """Returns the number of records."""
    desk.view('Records', words)
    forwards = sum(pages_from(desk, desk.press('First'), 'Later'), [])
    if not forwards:
        return 0
    assert forwards == downloaded(desk)
    assert forwards == sum(pages_from(desk, desk.press('Last'), 'Earlier')[::-1], [])
    desk.page.fill('#point', str(point))
    if rest := sum(pages_from(desk, desk.press('Jump'), 'Later'), []):
        assert rest == downloaded(desk) == [offset for offset in forwards if offset >= point]
    return len(forwards)


@pytest.mark.parametrize(('fault', 'words', 'count'), [
    ('bitflip-crc', 'bulk', 201), ('bitflip-base-offset', '', 310), ('offset-duplicate', '', 4), ('offset-negative', '', 3)])
def test_known_faults(desk, fault, words, count):
    desk.drop(DATA / 'faults' / fault)
    assert check_pages(desk, words, 0) == count


def test_random_questions(desk, tmp_path):
    data = SEGMENTS[0].read_bytes()
    starts = [0]
    while (start := starts[-1] + 12 + int.from_bytes(data[starts[-1] + 8:starts[-1] + 12])) < len(data):
        starts.append(start)
    records = 0
    for number, lot in lots(24):
        # One bit of a batch's offset, checksum or first record.
        byte, path = lot.choice(starts[1:]) + lot.choice([6, 7, 18, 70]), tmp_path / str(number) / SEGMENT
        path.parent.mkdir()
        path.write_bytes(data[:byte] + bytes([data[byte] ^ 1 << lot.randrange(3)]) + data[byte + 1:])
        path, end = (path, 310) if number % 3 else (NODE, 1174)
        words = f'{lot.choice(CHOICES)} {lot.choice(RANGES)}'.format(*sorted(lot.sample(range(end), 2)))
        with told(number, [path, byte, words]):
            desk.drop(path)
            records += check_pages(desk, words, lot.randrange(end))
        desk.close_all()
    assert records
