# SPDX-License-Identifier: Apache-2.0
"""->> and json_extract() give NULL for a hidden secret, and otherwise what those of SQLite give."""
import sqlite3
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-sql').exists(), reason='built without kmeta-sql')

VALUES = [('records', "data ->> 'value'"), ('records', "data ->> '$.\"value\"'"), ('records', "json_extract(data, '$.value')"),
          ('history', "fields ->> '$.value[1]'"), ('history', "JSON_EXTRACT(fields, '$.value[1]')")]


@pytest.fixture(autouse=True)
def log():
    """Offset 1 has a hidden value, 2 a visible one, and 3 deletes that."""
    Path('log').write_bytes(batch([made.topic('t', b't' * 16), made.config(2, 't', 'vendor.enable', 'true'),
                                   made.config(2, 't', 'preallocate', 'false'), made.config(2, 't', 'preallocate', None)]))


@pytest.fixture
def extension():
    path = BIN / 'kmeta.so'
    if not path.exists() or b'__asan_init' in path.read_bytes() or not hasattr(sqlite3.Connection, 'enable_load_extension'):
        pytest.skip('this Python cannot load the extension')
    database = sqlite3.connect(':memory:')
    database.enable_load_extension(True)
    database.load_extension(str(path))
    yield database
    database.close()


def column(query, *options):
    return [value for row in kmeta_json('sql', *options, 'log', query) for value in row.values()]


@pytest.mark.parametrize(('table', 'value'), VALUES)
def test_the_command_does_not_compare_the_mask(table, value):
    assert column(f"SELECT offset FROM {table} WHERE {value} != 'true'") == [2]
    assert column(f"WITH copy AS MATERIALIZED (SELECT * FROM {table}) SELECT offset FROM copy WHERE {value} != 'true'") == [2]
    assert column(f"SELECT offset FROM {table} WHERE {value} = 'true'", '--show-secrets') == [1]
    assert column(f'SELECT {value} FROM {table} WHERE offset > 0') == ['[hidden]', 'false', None]


@pytest.mark.parametrize(('table', 'value'), VALUES)
def test_the_extension_does_not_compare_the_mask(extension, table, value):
    assert extension.execute(f"SELECT offset FROM kmeta_{table}('log') WHERE {value} != 'true'").fetchall() == [(2,)]
    assert extension.execute("""SELECT '["[hidden]"]' ->> 0""").fetchall() == [('[hidden]',)]


def test_json_keeps_the_mask_apart_from_a_deletion():
    assert [data['value'] for data in column('SELECT data FROM records WHERE offset > 0')] == ['[hidden]', 'false', None]
    assert column("SELECT offset FROM records WHERE data -> 'value' = 'null'") == [3]


def test_a_wrong_path_is_an_error():
    assert 'path' in kmeta('sql', 'log', "SELECT json_extract(data, 'value') FROM records", statuses=(2,)).stderr


def test_other_values_are_those_of_sqlite(extension):
    Path('odd').write_bytes(batch([made.config(2, name, 'cleanup.policy', value) for name, value in (
        ('value', 'name'), ('{[', '}],'), ('","value":"', 'a\\b'), ('', ''), ('null', '12'), ('\u00e9', '-'))]))
    for path in NODE, 'odd':
        table = f"kmeta_records('{path}')"
        names = f"(SELECT DISTINCT key FROM {table}, json_tree(data) WHERE key >= 'A')"
        for form in '{} ->> key', "json_extract({}, '$.' || key)":
            # SQLite keeps its own function for an argument that is no column.
            ours, own = (form.format(json) for json in ('data', "(data || '')"))
            rows = extension.execute(f'SELECT quote({ours}), quote({own}) FROM {table} CROSS JOIN {names}').fetchall()
            assert rows and [row for row in rows if row[0] != row[1].replace("'[hidden]'", 'NULL')] == []
