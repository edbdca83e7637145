# SPDX-License-Identifier: Apache-2.0
"""The header and the tables show states that the cluster had: those at the ends of batches."""
import re
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.commands import BIN, kmeta

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without kmeta-browse')
TOPIC, LITERAL, READ, ALLOW = 2, 3, 3, 3


def created(name, number):
    uuid = bytes([number]) * 16
    return [made.topic(name, uuid), *(made.partition(uuid, each, [1], [1], 0) for each in range(3))]


def write_log(*batches):
    offset, content = 0, b''
    for values in batches:
        content += batch(values, offset=offset)
        offset += len(values)
    made.write_metadata(Path('node'), f'{0:020}.log', content)


@pytest.fixture
def three_topics():
    """The batches end at 2, 8, 12 and 16."""
    write_log([made.feature('metadata.version', 20), made.broker(1, False)],
              [*created('first', 1), made.config(TOPIC, 'first', 'retention.ms', '12345'),
               made.acl(bytes([9]) * 16, TOPIC, 'first', LITERAL, 'User:alice', '*', READ, ALLOW)],
              created('second', 2), created('third', 3))


def screen(keys, address='node'):
    return kmeta('browse', '--print', '--size=120x40', f'--command={keys}', address).stdout


def place(keys, address='node'):
    """Returns the offset of the cursor, the partitions in the header, and the title's state."""
    text = screen(keys, address)
    return (int(re.search(r'\n offset (\d+)', text)[1]), int(re.search(r'(\d+) partitions?', text)[1]),
            re.search(r' ─ (@.*?) ─', text)[1])


@pytest.mark.parametrize(('keys', 'expected'), [
    (':8<Enter>T', (8, 6, '@12, IN THE PAST')),
    (':8<Enter>s', (8, 6, '@9, IN THE PAST, inside a batch')),
    (':11<Enter>s', (11, 6, '@12, IN THE PAST')),
    (':12<Enter>T', (12, 9, '@16, the end')),
    ('&type=TOPIC<Enter>GT', (12, 9, '@16, the end')),
    (':@10<Enter>T', (9, 4, '@10, IN THE PAST, inside a batch')),
    (':@10<Enter>jT', (10, 6, '@12, IN THE PAST')),
    (':3<Enter>TJ', (8, 6, '@12, IN THE PAST')),
    (':3<Enter>T2J', (12, 9, '@16, the end')),
    (':10<Enter>TK', (7, 3, '@8, IN THE PAST')),
    (':3<Enter>sJ', (4, 3, '@5, IN THE PAST, inside a batch')),
    (':8<Enter>PG<Enter>', (11, 6, '@12, IN THE PAST')),
    (':8<Enter>PG<Enter><Esc>', (8, 6, '@12, IN THE PAST')),
])
def test_the_state_of_a_view(three_topics, keys, expected):
    assert place(keys) == expected


@pytest.mark.parametrize(('keys', 'offset'), [
    (':8<Enter>P<Enter>q', 8), (':8<Enter>P<Enter>R', 8), (':8<Enter>T<Enter><Enter>q', 8),
    ('&type=TOPIC<Enter>:8<Enter>P<Enter>q', 8), (':8<Enter>P<Enter>Jq', 12), (':8<Enter>P<Enter>Kq', 10),
    (':8<Enter>P<Enter>:11<Enter>q', 11), (':8<Enter>P<Enter>:@12<Enter>q', 11), (':10<Enter>sJq', 11),
    (':@11<Enter>P<Enter>Jq', 11)])
def test_closing_the_state_of_a_row_takes_back_only_the_move_of_enter(three_topics, keys, offset):
    assert re.search(r'\n offset (\d+)', screen(keys))[1] == str(offset)


def test_a_new_topic_has_its_partitions_configs_and_acls(three_topics):
    assert re.search(r'\nfirst +3 +1 ', screen(':2<Enter>T'))
    assert re.search(r'retention.ms +12345', screen(':2<Enter>Tc/^retention.ms<Enter>'))
    assert 'User:alice' in screen(':2<Enter>Ta')


def test_a_point_in_the_address_is_exact(three_topics):
    assert re.search(r'\nsecond +1 +1 ', screen('T', 'node@10'))


def test_a_row_leads_to_its_entity_and_its_last_change(three_topics):
    assert 'partitionId=2' in screen(':8<Enter>PG<Enter>')
    assert '\n offset 11 ' in screen(':8<Enter>PGl')


@pytest.mark.parametrize(('keys', 'topic'), [
    ('/third<Enter>T', 'third'), ('/third/1<Enter>T', 'third'), ('/TOPIC<Enter>nT', 'second'), ('/third<Enter>PqT', 'third'),
    ('/third<Enter>TkqT', 'second'), ('/third<Enter>jT', 'first'), ('/third<Enter>sT', 'first'), (':12<Enter>T', 'first'),
    ('/third<Enter>/no-such<Enter>T', 'first'), ('/retention<Enter>T', 'first')])
def test_the_topics_open_once_on_the_match_of_a_search(three_topics, keys, topic):
    assert f'> partitions topic={topic} ' in screen(f'{keys}<Enter>')


def test_a_mark_keeps_its_record(three_topics):
    assert '7 differences between @9 and @16' in screen(':8<Enter>maGd')


@pytest.mark.parametrize(('keys', 'is_exact'), [(':@10<Enter>', True), (':9<Enter>', False), (':@12<Enter>', True)])
def test_a_session_returns_to_its_state(three_topics, keys, is_exact):
    assert place(f'{keys}T:session save ./saved<Enter>') == place(':session load ./saved<Enter>')
    lines = Path('saved').read_text().splitlines()
    assert (lines[0], 'exact' in lines) == ('kmeta-browse session 1', is_exact)


@pytest.mark.parametrize('no_ops', [2, 3000], ids=['in one page', 'over several pages'])
def test_a_fold_that_ends_inside_a_batch(no_ops):
    write_log([made.feature('metadata.version', 20), made.broker(1, False)], *[[made.NO_OP]] * no_ops,
              [made.NO_OP, *created('first', 1)])
    expected = (2, 3, f'@{no_ops + 7}, the end')
    assert place(':2<Enter>T:session save ./saved<Enter>') == expected
    assert place(':session load ./saved<Enter>') == expected
