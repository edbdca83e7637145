# SPDX-License-Identifier: Apache-2.0
"""Names as long and as similar as in production, in browse and in the tables."""
import re
import shlex
import tarfile
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.commands import TESTDATA, environment, kmeta, kmeta_json, run

TOPIC = 'acme-order-enrichment-prod-v2-KSTREAM-JOINOTHER-0000000025-store-changelog'


@pytest.fixture(scope='module')
def node(tmp_path_factory):
    home = tmp_path_factory.mktemp('names')
    with tarfile.open(TESTDATA / 'names/production-names-4.3.1.tar.xz') as archive:
        archive.extractall(home)
    return home / 'node-9990'


def screen(node, keys, width=80, height=150):
    return kmeta('browse', '--print', f'--size={width}x{height}', f'--command={keys}', node).stdout


def on_terminal(width, *words):
    command = f'stty cols {width} rows 9000; {shlex.join(["kmeta", *map(str, words)])} 2>/dev/null'
    return run('script', '-qec', command, '/dev/null', env=environment(NO_COLOR=1, SHELL='/bin/sh')).stdout.splitlines()


@pytest.mark.parametrize('width', [80, 120])
@pytest.mark.parametrize(('keys', 'row'), [
    ('&type=PARTITION_CHANGE,NO_OP<Enter>G', r'_CHANGE +(\S+)(/\d+ (?:isr|leader)=[^ ,…]{2})'),
    ('&type=ACCESS_CONTROL_ENTRY,NO_OP<Enter>G', r' ACL +(.+?) ((?:allow|deny) \w+)'),
    ('Gsz/^configs<Enter><Enter>', r'\+ topic/(\S+)/([\w.]{12})'),
    (':370<Enter>maGdz', r'> [-+~] ((?:acme|cdc)\S+)  (\w+)'),
    ('GPz', r'\n(\S+) +(\d+) +(?:\d{4}|none) '),
    ('GAz', r'\n(.*?\S) +(allow|deny) '),
    ('GUz', r'\n(.*?\S) +(\w+_rate) '),
    ('GTzGaz', r'\n  ("?User.*?\S)  +[a-z-]+ +(allow|deny)'),
    ('Gtz', r'\n +((?:acme|cdc)\S+) +(\d+) '),
])
def test_each_row_has_its_fact_and_names_differ(node, keys, row, width):
    shown, whole = (re.findall(row, screen(node, keys, each)) for each in (width, 450))
    assert whole and [fact for _, fact in shown] == [fact for _, fact in whole]
    meanings = {}
    for (short, _), (name, _) in zip(shown, whole):
        assert meanings.setdefault(short, name) == name
        assert re.fullmatch('.+'.join(map(re.escape, short.split('…'))), name)


@pytest.mark.parametrize('keys', [':696<Enter>', 'GP&JOINOTHER<Enter>G', 'GT&JOINOTHER<Enter>G'])
def test_enter_shows_the_whole_name(node, keys):
    assert screen(node, keys + '<Enter>', height=24).splitlines()[-1] == TOPIC


def test_enter_in_a_tree_names_only_the_topic_at_the_cursor(node):
    keys = 'Gsz/^topics<Enter><Enter>/v2-KSTREAM-JOINTHIS<Enter>k<Enter>'
    assert screen(node, keys, 100, 24).splitlines()[-1] == TOPIC


def test_search_filter_and_copy_use_the_whole_name(node):
    assert TOPIC not in screen(node, 'G', 120, 24)
    assert TOPIC in screen(node, ':690<Enter>/v2-KSTREAM-JOINOTHER<Enter>', 120, 24)
    assert '1 of 50 rows' in screen(node, 'GT&v2-KSTREAM-JOINOTHER<Enter>vYcopied<Enter>')
    assert f'\n{TOPIC}\t' in Path('copied').read_text()


@pytest.mark.parametrize('width', [80, 200])
@pytest.mark.parametrize('words', [[], ['--sort=-leader', '--limit=100']])
def test_a_name_that_does_not_fit_stands_once_above_its_rows(node, words, width):
    rows, above, name = [], '', None
    for line in on_terminal(width, 'partitions', node, *words)[1:]:
        assert len(line) <= width
        first, *facts = line.split()
        if not facts:
            above += first
            continue
        assert above != name
        name, above = (above or name) if first == '↑' else first, ''
        rows.append([name, *facts[:3]])
    assert rows == [line.split()[:4] for line in kmeta('partitions', '--no-headers', node, *words).stdout.splitlines()]


def test_a_row_may_have_two_names_above_it(node):
    *names, row = on_terminal(100, 'acls', '--no-headers', '--sort=-permission', '--limit=1', node)
    assert row.split() == ['↑', 'deny', 'write', 'topic', '↑', 'literal', '*']
    assert 'OU=Staging' in names[0] and names[-1].strip() == 'cdc.prod.eu-central-1.acme-postgres-shard-01.public.payments'


def test_quotas_accepts_each_entity_as_it_prints_it(node):
    entities = ['[["user", null]]', '[["user", "a"]]', '[["user", "a"], ["client-id", null]]', '[["ip", "::1"]]']
    Path(f'{0:020}.log').write_bytes(batch([made.feature('metadata.version', 20), *map(made.quota, entities)]))
    for log in node, f'{0:020}.log':
        rows = kmeta_json('quotas', log)[0]['rows']
        for entity in {row['entity'] for row in rows}:
            for word in entity, *shlex.split(entity):
                assert kmeta_json('quotas', log, word)[0]['rows'] == [row for row in rows if row['entity'] == entity]
    assert 'no quota named' in kmeta('quotas', node, 'user:svc', statuses=(1,)).stderr


def test_access_says_that_a_principal_is_no_pattern(node):
    for principal, has_note in ('User:*OU=Staging*', True), ('User:*', False), ('User:alice', False):
        assert ('kmeta acls' in kmeta('access', node, principal, statuses=(0, 1)).stderr) == has_note
