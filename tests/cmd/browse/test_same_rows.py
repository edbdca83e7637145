# SPDX-License-Identifier: Apache-2.0
"""A table of the terminal UI and its command select the same rows."""
import csv
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.commands import BIN, kmeta

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without kmeta-browse')
TOPIC, GROUP, LITERAL, PREFIXED, READ, WRITE, DENY, ALLOW = 2, 3, 3, 4, 3, 4, 2, 3
ORDERS, STOCK = bytes([1]) * 16, bytes([2]) * 16
ACLS = [(TOPIC, 'orders.eu', LITERAL, 'User:eve', '*', WRITE, ALLOW), (TOPIC, 'orders.', PREFIXED, 'User:eve', '*', WRITE, DENY),
        (TOPIC, '*', LITERAL, 'User:carol', '*', READ, ALLOW), (TOPIC, 'stock', LITERAL, 'User:*', '*', READ, ALLOW),
        (GROUP, 'bill', PREFIXED, 'User:CN=billing,O=Big Shop', '*', READ, ALLOW)]
KEYS = {'topics': ['topic'], 'partitions': ['topic', 'partition'], 'configs': ['resource', 'name'], 'acls': ['id'],
        'quotas': ['entity']}


@pytest.fixture(autouse=True)
def node():
    """Broker 2 is down: stock/0 has no leader, and orders.eu/0 an offline replica."""
    values = [made.feature('metadata.version', 20), made.broker(1, False), made.broker(2, True),
              made.topic('orders.eu', ORDERS), made.partition(ORDERS, 0, [1, 2], [1], 0), made.partition(ORDERS, 1, [1], [1], 0),
              made.topic('stock', STOCK), made.partition(STOCK, 0, [2], [2], 0), made.partition_leader(STOCK, 0, -1),
              made.config(TOPIC, 'orders.eu', 'retention.ms', '5'), made.config(TOPIC, 'stock', 'retention.ms', '6'),
              *(made.acl(bytes([number]) * 16, *fields) for number, fields in enumerate(ACLS, 1)),
              made.quota('[["user", "eve"], ["client-id", "app"]]'), made.quota('[["user", null]]'),
              made.quota('[["user", "carol"]]')]
    made.write_metadata(Path('node'), f'{0:020}.log', batch(values))


def screen(keys):
    return kmeta('browse', '--print', '--size=200x30', f'--command=G{keys}', 'node').stdout


def browsed(table, terms):
    screen(f':{table} {terms}<Enter>gvGYrows<Enter>')
    rows = list(csv.DictReader(Path('rows').read_text().splitlines(), delimiter='\t', quoting=csv.QUOTE_NONE))
    Path('rows').unlink()
    return rows


@pytest.mark.parametrize(('table', 'word', 'terms', 'count'), [
    ('topics', '--not-topic=stock', 'topic!=stock', 1),
    ('partitions', '--topic=orders.eu', 'topic=orders.eu', 2),
    ('partitions', '--leaderless', 'leaderless', 1),
    ('partitions', '--on-broker=2', 'replicas=2', 2),
    ('configs', '--topic=stock', 'topic=stock', 1),
    ('acls', '--topic=orders.eu', 'topic=orders.eu', 3),
    ('acls', '--topic=orders.us', 'topic=orders.us', 2),
    ('acls', f'--topic={made.text_of(ORDERS)}', f'topic={made.text_of(ORDERS)}', 3),
    ('acls', '--not-topic=orders.eu', 'topic!=orders.eu', 4),
    ('acls', '--not-topic=orders.eu', 'not-topic=orders.eu', 4),
    ('acls', 'orders.eu', 'orders.eu', 3),
    ('acls', 'eve', 'eve', 3),
    ('acls', 'group/billing', 'group/billing', 1),
    ('quotas', 'eve', 'eve', 2),
])
def test_a_term_selects_the_rows_of_the_command(table, word, terms, count):
    printed = csv.DictReader(kmeta(table, '-o', 'csv', 'node', word, statuses=(0, 1)).stdout.splitlines())
    expected, shown = (sorted([row[key] for key in KEYS[table]] for row in rows) for rows in (printed, browsed(table, terms)))
    assert (shown, len(shown)) == (expected, count)


@pytest.mark.parametrize(('terms', 'resources'), [
    ('deny', ['orders.']),
    ('resource=orders.eu', ['orders.eu']),
    ('!orders.eu', ['*', 'bill', 'orders.', 'stock']),
    ('User:.*ve', ['orders.', 'orders.eu']),
    ('grep=O=Big\\ Shop', ['bill']),
])
def test_other_terms_do_not_select_what_applies(terms, resources):
    assert sorted(row['resource'] for row in browsed('acls', terms)) == resources


@pytest.mark.parametrize(('table', 'terms', 'hint'), [
    ('acls', 'principal=User:eve', 'a name alone also lists the prefixed and * ACLs that apply'),
    ('acls', 'resource=stock', 'a name alone also lists'),
    ('partitions', 'offline', 'these have an offline replica; leaderless selects those without a leader'),
    ('topics', 'under-min-isr', "no topic has the text 'under-min-isr'; try it in :partitions"),
    ('acls', 'CN=billing', '; for text, use grep=CN=billing'),
    ('acls', 'O=Big\\ Shop', '; for text, use grep=O=Big\\ Shop'),
])
def test_only_typed_terms_get_a_hint(table, terms, hint):
    assert hint in screen(f':{table} {terms}<Enter>').splitlines()[-1]
    assert hint in screen(f':{table}<Enter>&{terms}<Enter>').splitlines()[-1]
    Path('saved').write_text(f'kmeta-browse session 1\nview table\nof {table[:-1]}\nterms {terms}\nend\n')
    loaded = screen(':session load ./saved<Enter>')
    assert 'session loaded' in loaded and hint not in loaded


def test_the_hint_for_a_glob_does_not_call_it_exact():
    assert screen('A&principal=User:e*<Enter>').splitlines()[-1] == 'a name alone also lists the prefixed and * ACLs that apply'


@pytest.mark.parametrize('keys', ['P&!offline', 'A&principal!=User:eve', 'T&leaderless', 'T&nothing'])
def test_other_terms_get_no_hint(keys):
    assert screen(f'{keys}<Enter>').splitlines()[-1].startswith('Enter open')


def test_an_unknown_acl_does_not_make_every_word_a_name():
    """The log begins after an ACL was created, and only removes it."""
    removal = b'\x01\x13\x00' + bytes([7]) * 16 + b'\x00'
    kept = [made.feature('metadata.version', 20), made.acl(bytes([3]) * 16, *ACLS[2])]
    made.write_metadata(Path('cut'), f'{5:020}.log', batch([made.NO_OP], offset=5) + batch([removal], offset=6))
    made.write_metadata(Path('cut'), f'{7:020}-{1:010}.checkpoint', made.checkpoint([], kept, 1))
    assert '\n0 of 2 rows ' in kmeta('browse', '--print', '--command=A&deny<Enter>', 'cut').stdout
