# SPDX-License-Identifier: Apache-2.0
"""Searches, the log's filter and the tables' filter take the same terms."""
import re
from pathlib import Path

import pytest
from kit import made
from kit.batches import TIME, batch
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without the browser')
NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
NO_OP = bytes([1, 20, 0, 0])


def screen(keys, log=NODE):
    return kmeta('browse', '--print', '--size=200x1000', f'--command={keys}', log).stdout


def lines_of(terms, log=NODE):
    """Returns the offsets that each line stands for."""
    found = re.findall(r'^ *(\d+) +\d\d:\d\d\S* e\d+ +(?:NO_OP +(\d+) folded)?', screen(f'&{terms}<Enter>g', log), re.MULTILINE)
    return [range(int(first), int(first) + int(count or 1)) for first, count in found]


def shown(terms, log=NODE):
    return [offset for line in lines_of(terms, log) for offset in line]


def dumped(*options, log=NODE):
    return [record['offset'] for record in kmeta_json('dump', *options, log, statuses=(0, 1))]


def rows(table, terms):
    return screen(f'G:{table} {terms}<Enter>z').splitlines()[4:-2]


@pytest.mark.parametrize('word, option', [('remove_topic', '--type=REMOVE_TOPIC'), ('PART_CHANGE', '--type=PARTITION_CHANGE'),
                                          ('remove_t.*c', '--type=REMOVE_TOPIC'), ('scram', '--type=*SCRAM*'),
                                          ('[11,12]', '--grep=[11,12]')])
def test_a_word_is_a_text_if_it_occurs_and_otherwise_a_search(word, option):
    assert shown(word) == dumped(option) != []


@pytest.mark.parametrize('term', ['type=CONFIG', 'topic=orders', 'broker=12', 'partition=3', 'offset=700..800', 'epoch=2',
                                  'grep=isr'])
def test_a_negated_filter_shows_the_rest(term):
    assert shown(f'offset=300.. {term.replace("=", "!=")}') == sorted(set(dumped('--offset=300..')) - set(dumped(f'--{term}')))


@pytest.mark.parametrize('term, field, test', [
    ('leader=none', 'leader', lambda value: value == -1), ('leader=-1,12', 'leader', lambda value: value in (-1, 12)),
    ('leader!=11', 'leader', lambda value: value != 11), ('isr=12', 'isr', lambda value: 12 in value),
    ('isr=[11,12]', 'isr', lambda value: value == [11, 12]),
    ('resourceName=[p]ay*', 'resourceName', lambda value: value[:3] == 'pay'),
    ('resourceName=pay*', 'resourceName', lambda value: value[:3] == 'pay')])
def test_fields(term, field, test):
    wanted = [record['offset'] for record in kmeta_json('dump', NODE) if field in record['data'] and test(record['data'][field])]
    assert shown(term) == wanted != []


def test_a_field_does_not_reveal_a_secret():
    made.write_metadata(Path('node'), f'{0:020}.log', batch([made.config(4, '1', 'ssl.key.password', 'hunter2')]))
    assert 'no record matches the filter' in screen('&value=hunter*<Enter>', 'node')
    assert 'match 1 of 1' in screen('X&value=hunter*<Enter>', 'node')


def test_tables():
    assert rows('topics', '^ord.*s$') == rows('topics', 'topic=orders') != rows('topics', '')
    assert rows('partitions', 'orders/3') == rows('partitions', 'topic=orders partitionId=3') != rows('partitions', 'absent')
    assert rows('partitions', 'broker!=12') == rows('partitions', 'replicas!=12') != rows('partitions', '')
    assert rows('partitions', 'not-topic=orders') == rows('partitions', 'topic!=orders')


def test_a_search_takes_terms():
    offsets = dumped('--type=CONFIG', '--topic=payments')
    assert re.search(f'offset {offsets[0]} .* match 1 of {len(offsets)} ', screen('/type=CONFIG topic=payments<Enter>'))
    assert screen('GP/topic=orders partition=3<Enter>') == screen('GP/orders/3<Enter>') != screen('GP')


def test_folds_have_exactly_the_records_of_the_filter():
    """The runs are longer than a page of the index."""
    topics = {0: 'a', 2500: 'b', 2503: 'c', 5000: 'd'}
    values = [made.topic(topics[n], topics[n].encode() * 16) if n in topics else NO_OP for n in range(7000)]
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(batch([v], offset=n, time=TIME + n) for n, v in enumerate(values)))
    assert len(lines_of('not-type=TOPIC', 'node')) == len(topics)
    assert len(lines_of('type=NO_OP offset=..50', 'node')) == 50
    for end in range(1818, 1824):
        assert shown(f'until={end}', 'node') == [*range(end)]
    for number, lot in lots(100):
        first, last = sorted(lot.sample([*range(905, 915), *range(1818, 1824), *lot.sample(range(7000), 16)], 2))
        terms = lot.choice([f'offset={first}..{last}', f'since={first} until={last}', f'time={TIME + first}..{TIME + last}',
                            f'offset=..{first},{last}..']) + lot.choice(['', ' not-topic=b'])
        with told(number, [terms]):
            assert shown(terms, 'node') == dumped(*(f'--{term}' for term in terms.split()), log='node')
            assert len(lines_of(terms, 'node')) < 15
