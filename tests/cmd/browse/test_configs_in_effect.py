# SPDX-License-Identifier: Apache-2.0
"""The configs in effect begin with those that are set on the topic."""
import re
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.commands import BIN, kmeta, kmeta_json

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without kmeta-browse')
TOPIC, BROKER = 2, 4
THROTTLE = 'leader.replication.throttled.replicas'
OWN = {'zz.vendor': '1', 'min.insync.replicas': '2', THROTTLE: ','.join(f'{n}:1' for n in range(40)), 'aa.vendor': '2'}


@pytest.fixture(autouse=True)
def node():
    """The brokers differ in retention.ms. A second batch sets segment.ms on the topic."""
    first = [made.feature('metadata.version', 20), made.broker(1, False), made.broker(2, False), made.topic('t', bytes([1]) * 16),
             made.config(BROKER, '1', 'log.retention.ms', '5'), *(made.config(TOPIC, 't', *each) for each in OWN.items())]
    made.write_metadata(Path('node'), f'{0:020}.log',
                        batch(first) + batch([made.config(TOPIC, 't', 'segment.ms', '7')], offset=len(first)))


def screen(keys, size):
    return kmeta('browse', '--print', f'--size={size}', f'--command=Tc{keys}', 'node').stdout


def saved_line(keys):
    screen(f'{keys}vYline<Enter>', '80x24')
    return Path('line').read_text().split()


def test_own_configs_come_first_and_both_parts_are_sorted_by_name():
    listed = [row['name'] for row in kmeta_json('configs', '--all', '--topic=t', 'node@9')[0]['rows']]
    assert listed.count('retention.ms') == 2
    head, *names = re.findall(r'(?m)^  ([a-z.4]+)  ', screen('z', '300x100'))
    assert head == 'name'
    assert names == sorted(OWN) + sorted(name for name in listed if name not in OWN)


def test_a_long_value_leaves_room_for_the_other_sources():
    assert re.search(r'(?m)^  min.insync.replicas +2 +topic\n  zz.vendor +\S+ +topic\n  cleanup.policy +delete +default$',
                     screen('', '80x24'))


def test_the_cursor_follows_a_config_that_becomes_an_override():
    assert saved_line('/^segment.ms<Enter>J') == ['segment.ms', '7', 'topic']


def test_the_cursor_stays_on_a_later_row_of_a_config():
    assert saved_line('/^retention.ms<Enter>nJK')[:3] == ['retention.ms', '604800000', 'default']
