# SPDX-License-Identifier: Apache-2.0
"""Rows come first: long values are cut or counted, and a short terminal drops the log."""
import re
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.commands import BIN, kmeta, kmeta_json

needs_browse = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without kmeta-browse')
TOPIC, THROTTLE = 2, 'follower.replication.throttled.replicas'
CONFIGS = 'Gsz/^configs<Enter><Enter>'


def replicas(count, broker=4):
    return ','.join(f'{number}:{broker}' for number in range(count))


def write_configs(*values, name=THROTTLE, topic='clickstream-raw'):
    """The configs are at offset 2 and later, before a no-op."""
    records = [made.feature('metadata.version', 20), made.topic(topic, bytes([1]) * 16),
               *(made.config(TOPIC, topic, name, value) for value in values), made.NO_OP]
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(batch([each], offset=n) for n, each in enumerate(records)))


def screen(keys, size='80x24'):
    return kmeta('browse', '--print', f'--size={size}', f'--command={keys}', 'node').stdout


def view(keys, size='80x24'):
    """Returns the text below the title, without blanks."""
    return re.sub(r'\s', '', re.search(r'\n──[^\n]*\n(.*?)\n offset ', screen(keys, size), re.DOTALL)[1])


PLACES = {'state': f'{CONFIGS}j', 'record in the state': ':2<Enter>sz', 'history': 'GSoz', 'diff': ':1<Enter>maGdzj<Enter>j'}


@needs_browse
@pytest.mark.parametrize('size', ['60x30', '80x24', '120x24'])
@pytest.mark.parametrize('place', PLACES)
def test_a_long_value_is_cut_at_the_end_of_a_row(place, size):
    write_configs(replicas(48))
    shown = re.search(r'value=([\d:,]*)…', view(PLACES[place], size))[1]
    assert replicas(48).startswith(shown) and 47 <= len(shown) < 48 + int(size.partition('x')[0])


@needs_browse
@pytest.mark.parametrize('key', ['w', '/46:4,47<Enter>', '<Enter>'])
@pytest.mark.parametrize('place', PLACES)
def test_the_rest_of_a_value_can_be_shown(place, key):
    write_configs(replicas(48))
    assert '46:4,47:4' not in view(PLACES[place], '80x40')
    assert '47:4' in view(PLACES[place] + key, '80x40')


@needs_browse
def test_enter_in_the_diff_opens_the_state_once_the_line_is_whole():
    write_configs(replicas(48))
    for keys, size in ('<Enter><Enter>', '80x24'), ('<Enter>', '400x24'):
        assert ' > state ─ ' in screen(PLACES['diff'] + keys, size)


@needs_browse
def test_a_short_value_is_whole_after_a_long_name():
    write_configs('delete,compact', name='cleanup.policy', topic='t' * 45)
    assert 'value=delete,compact' in view(CONFIGS)


@needs_browse
def test_a_short_old_value_does_not_hide_the_new_one():
    write_configs(replicas(11), replicas(48, 5))
    assert f'{replicas(11)}->{replicas(10, 5)}' in view('GSoz', '60x24')


CHANGES = {'record in the state': ':3<Enter>sz', 'history': 'GSoz', 'diff': ':2<Enter>maGdzj<Enter>j'}


@needs_browse
@pytest.mark.parametrize(('name', 'size', 'is_whole'), [('cleanup.policy', 300, True), ('cleanup.policy', 301, False),
                                                        (THROTTLE, 300, False)])
@pytest.mark.parametrize('place', CHANGES)
def test_a_change_of_up_to_600_bytes_shows_both_values(place, name, size, is_whole):
    old, new = 'a' * 300, 'b' * size
    write_configs(old, new, name=name)
    assert re.search(f'value{old}->{new}(?!…)' if is_whole else r'valuea{47,130}…', view(CHANGES[place]))


@needs_browse
@pytest.mark.parametrize('keys', ['GT', 'GTa', 'GTc'])
def test_the_log_stands_above_a_table_from_27_lines_on(keys):
    write_configs('*')
    shows_log = ['OFFSET' in screen(keys + more, size) for more, size in (('', '80x26'), ('', '80x27'), ('<Tab>', '80x24'))]
    assert shows_log == [False, True, True]


@pytest.mark.parametrize(('name', 'before', 'after', 'said'), [
    (THROTTLE, None, replicas(21), '=(21 replicas)'),
    (THROTTLE, None, replicas(20), f'={replicas(20)}'),
    (THROTTLE, replicas(144), replicas(141), ' (144 replicas) -> (141 replicas)'),
    (THROTTLE, replicas(30), replicas(30, 5), ' changed'),
    (THROTTLE, replicas(30), None, ' removed, was (30 replicas)'),
    ('cleanup.policy', None, replicas(30), f'={replicas(30)}'),
], ids=['long', 'short', 'shorter', 'as long', 'removed', 'no throttle'])
def test_the_summary_counts_a_long_throttle(name, before, after, said):
    write_configs(before, after, name=name)
    entry, = kmeta_json('diff', '--summary', 'node@3', 'node', statuses=(1,))
    assert (entry['text'], entry['fields']) == (name + said, {name: [before, after]})
    assert (after or before) in kmeta('diff', 'node@3', 'node', statuses=(1,)).stdout
