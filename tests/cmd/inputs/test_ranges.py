# SPDX-License-Identifier: Apache-2.0
"""Every spelling of a range selects the same records in every command."""
import json
import re
import time
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.commands import BIN, environment, kmeta

pytestmark = pytest.mark.sweep
HOUR = 3600
NOW = int(time.time())
# In this zone it is now about 12:15, far from the change of the day.
EAST = (12 * HOUR + 900 - NOW % (24 * HOUR)) // 60 * 60
ZONE = f'ZONE{"-" if EAST > 0 else "+"}{abs(EAST) // HOUR}:{abs(EAST) % HOUR // 60:02}'
MIDNIGHT = NOW - (NOW + EAST) % (24 * HOUR)
TODAY = time.strftime('%Y-%m-%d', time.gmtime(NOW + EAST))

# The log has a record every hour, from yesterday at 20:00 to today at 11:00.
END = 16
# The start, the end, and the offsets between them.
RANGES = [('09:00', '', range(13, END)), ('', '01:00', range(6)), ('', '12:00', range(END)), ('22:00', '02:00', range(2, 7)),
          ('10:00', '13:00', range(14, END)), (f'{TODAY}T10:00', '13:00', range(14, END)), ('end-2h', '', range(13, END)),
          ('end-3h', 'end-2h', range(12, 14)), ('-3h', 'now', range(14, END)), ('3h', '', range(14, END)),
          ('4 hours ago', '1 hour 50 min ago', range(13, 15)), ('today', '', range(4, END)), ('start', 'yesterday', range(4)),
          ('yesterday 23:00', 'end', range(3, END)), (f'@{MIDNIGHT}', TODAY, range(4, END))]
ALONE = [('--time=end-2h', range(13, END)), ('--time=3h', range(14, END)), ('--time=yesterday', range(4)),
         ('--time=09:00', [13]), ('--offset=3..5', range(3, 6)), ('--offset=..2', range(3)), ('--offset=7', [7])]
OF_RECORDS = ('dump', 'history', 'report -v', 'stat --json --top=99', 'browse --print --size=200x40')


@pytest.fixture(autouse=True)
def log():
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(
        batch([made.topic(f'topic-{offset}', bytes([offset + 1]) * 16)], offset=offset,
              time=1000 * (MIDNIGHT + (offset - 4) * HOUR)) for offset in range(END)))


def check(commands, words, offsets):
    for name, *options in map(str.split, commands):
        if name not in ('sql', 'browse') or (BIN / f'kmeta-{name}').exists():
            output = kmeta(name, *options, *words, env=environment(TZ=ZONE), statuses=(0, 1)).stdout
            assert sorted(set(map(int, re.findall(r'topic-(\d+)', output)))) == list(offsets), (name, words)


@pytest.mark.parametrize(('since', 'until', 'offsets'), RANGES)
def test_two_ends(since, until, offsets):
    options = [f'--{name}={value}' for name, value in (('since', since), ('until', until)) if value]
    check(OF_RECORDS, [f'--time={since}..{until}', 'node'], offsets)
    check((*OF_RECORDS, 'diff'), [*options, 'node'], offsets)


# A range includes its last day, but a point is that day's midnight.
POINTS = {until: range(offsets.stop) for _, until, offsets in RANGES if until and until != 'yesterday'} | {TODAY: range(5)}


@pytest.mark.parametrize(('until', 'offsets'), POINTS.items())
def test_a_point(until, offsets):
    check(('dump', 'report -v', 'topics', 'image --json', 'diff node@0'), [f'node@{until}'], offsets)
    check(['sql'], [f'node@{until}', 'select topic from topics'], offsets)
    verdict = kmeta('verify', '--json', f'node@{until}', env=environment(TZ=ZONE), statuses=None).stdout
    assert json.loads(verdict.splitlines()[-1])['summary']['records'] == len(offsets)


@pytest.mark.parametrize(('option', 'offsets'), ALONE)
def test_one_option(option, offsets):
    check(OF_RECORDS, [option, 'node'], offsets)


@pytest.mark.parametrize('text', ['2 months ago', '2M', 'ago', '1 hour ago today', 'todays', '99999999999999999999h', '1h30'])
def test_an_invalid_time_is_refused(text):
    for words in (('dump', f'--since={text}'), ('report', f'--time={text}')):
        assert text in kmeta(*words, 'node', statuses=(2,)).stderr
