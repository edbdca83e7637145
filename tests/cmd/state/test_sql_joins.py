# SPDX-License-Identifier: Apache-2.0
"""A join gives the rows that it gives on ordinary tables, scans no table for each row, and sees one state."""
import shutil
import sqlite3
import subprocess
import sys
from pathlib import Path

import pytest
from kit.commands import BIN, TESTDATA, kmeta_json

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
TABLES = ('topics', 'partitions', 'brokers', 'acls', 'configs', 'records', 'history')

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-sql').exists(), reason='built without kmeta-sql')

JOINS = [
    'SELECT t.topic, max(r.time) FROM {topics} t JOIN {records} r USING (topic) GROUP BY 1',
    'SELECT t.topic, p.partition, p.isr FROM {topics} t JOIN {partitions} p USING (topic_id)',
    'SELECT topic FROM {topics} t WHERE NOT EXISTS (SELECT 1 FROM {acls} a WHERE a.resource_name = t.topic)',
    'SELECT b.rack, p.topic FROM {partitions} p JOIN {brokers} b ON b.broker = p.replicas ->> 0',
    "SELECT b.rack, p.topic FROM {partitions} p CROSS JOIN {brokers} b ON b.broker = '0' || (p.replicas ->> 0)",
    'SELECT b.rack, p.topic FROM {partitions} p CROSS JOIN {brokers} b ON b.broker = (p.replicas ->> 0) + 0.0',
    'SELECT c.name, p.topic FROM {partitions} p CROSS JOIN {configs} c ON c.value = p.replica_count',
    'SELECT t.topic, c.name FROM {topics} t LEFT JOIN {configs} c ON c.resource = upper(t.topic) COLLATE NOCASE',
    'SELECT t.topic, c.name FROM {topics} t LEFT JOIN {configs} c ON c.resource = t.topic OR c.value = t.topic',
    'SELECT p.topic, r.offset FROM {partitions} p CROSS JOIN {records} r USING (topic, partition)'
    " WHERE r.offset > 500 AND r.offset < 900 AND r.type IN ('PARTITION_RECORD', 'PARTITION_CHANGE_RECORD')",
    "SELECT b.broker, r.offset FROM {brokers} b CROSS JOIN {records} r USING (broker) WHERE r.type = 'REGISTER_BROKER_RECORD'",
    'SELECT topic, (SELECT offset FROM {records} r WHERE r.topic = t.topic ORDER BY offset DESC LIMIT 1) FROM {topics} t',
    'SELECT r.offset, h.offset FROM {records} r CROSS JOIN {history} h USING (offset)',
    "SELECT topic FROM {topics} t WHERE NOT EXISTS (SELECT 1 FROM {acls} a WHERE a.resource_name IN (t.topic, 'x'))",
    "SELECT t.topic, c.name FROM {topics} t LEFT JOIN {configs} c ON c.resource = t.topic OR c.resource = ''",
    "SELECT p.topic, b.rack FROM {partitions} p CROSS JOIN {brokers} b"
    " ON b.broker IN (p.replicas ->> 0, '0' || (p.replicas ->> 0), NULL, 12)",
    'SELECT p.topic, b.rack FROM {partitions} p CROSS JOIN {brokers} b ON b.broker IN (p.replicas ->> 0, p.partition * 1.0)',
    'SELECT p.topic, b.rack FROM {partitions} p CROSS JOIN {brokers} b ON b.broker IN (SELECT value FROM json_each(p.replicas))',
    "SELECT t.topic, r.offset FROM {topics} t CROSS JOIN {records} r ON r.topic IN (t.topic, 'orders') AND r.partition IN (0, 1)",
    'SELECT t.topic, h.offset FROM {topics} t CROSS JOIN {history} h USING (topic)'
    ' WHERE h.offset IN (SELECT offset FROM {records})',
]


def rows(statements, *logs):
    return sorted(repr(list(row.values())) for row in kmeta_json('sql', *(logs or [NODE]), statements))


@pytest.mark.parametrize('join', JOINS)
def test_a_join_has_the_rows_of_ordinary_tables(join):
    used = [table for table in TABLES if f'{{{table}}}' in join]
    copies = ''.join(f'CREATE TABLE copy_{table} AS SELECT * FROM {table};' for table in used)
    # A copy has lost the mark of JSON.
    join = join.replace('p.isr', "p.isr || ''")
    joined = rows(join.format(**{table: table for table in used}))
    assert len(joined) > 1 and joined == rows(copies + join.format(**{table: f'copy_{table}' for table in used}))


def test_the_records_of_several_keys_stay_in_log_order():
    found = kmeta_json('sql', NODE, 'SELECT (SELECT json_group_array(offset) FROM records WHERE partition IN (column1, 0, 5))'
                       ' AS a FROM (VALUES (1), (2), (3))')
    assert len(found) == 3 and all(len(row['a']) > 100 and row['a'] == sorted(row['a']) for row in found)


def test_json_stays_json():
    found = kmeta_json('sql', NODE, 'SELECT json_array(p.replicas) AS a FROM topics t CROSS JOIN partitions p USING (topic_id)')
    assert len(found) == 143 and all(isinstance(row['a'][0], list) for row in found)


def test_each_log_has_an_index_of_its_own():
    logs = NODE, TESTDATA / 'real/kraft-3.3/node-1'
    join = 'SELECT t.topic, p.partition FROM topics t CROSS JOIN partitions p USING (topic_id)'
    assert rows(join, *logs) == sorted(rows(join, logs[0]) + rows(join, logs[1]))


@pytest.fixture
def extension():
    path = BIN / 'kmeta.so'
    if not path.exists() or b'__asan_init' in path.read_bytes() or not hasattr(sqlite3.Connection, 'enable_load_extension'):
        pytest.skip('this Python cannot load the extension')
    database = sqlite3.connect(':memory:')
    database.enable_load_extension(True)
    database.load_extension(str(path))
    return database


@pytest.mark.parametrize('condition', ['r.topic = t.topic', "r.topic IN (t.topic, 'x')", "r.topic = t.topic OR r.topic = 'x'"])
def test_the_inner_table_is_read_twice_at_most(extension, condition):
    shutil.copytree(NODE, 'node')
    seen = []

    def remove_the_log(topic):
        seen.append(topic)
        if len(seen) == 3:
            shutil.rmtree('node')
        return topic

    extension.create_function('watched', 1, remove_the_log)
    count = f"SELECT count(*) FROM kmeta_records('node') r WHERE {condition}"
    found = extension.execute(f"SELECT watched(topic), ({count}) FROM kmeta_topics('node') t").fetchall()
    assert len(found) == 44 and all(records for _, records in found)


def test_a_list_of_constants_does_not_read_beyond_a_range():
    Path('log').mkdir()
    first, *_, last = (Path(shutil.copy(segment, 'log')) for segment in sorted(NODE.glob('*/*.log')))
    last.write_bytes(last.read_bytes()[:-1] + b'?')
    count = 'SELECT count(*) FROM records WHERE epoch IN (1, 2) AND offset BETWEEN column1 AND column1 + 4'
    assert rows(f'SELECT ({count}) FROM (VALUES (10), (20), (30))', first.parent) == ['[5]'] * 3


def test_a_statement_sees_one_state_of_a_growing_log(extension):
    log = Path('log')
    log.mkdir()
    first, *later = sorted(NODE.glob('*/*.log'))
    shutil.copy(first, log)
    extension.create_function('grow', 1, lambda _: shutil.copy(later.pop(0), log) if later else '')
    count = "SELECT count(*) FROM kmeta_partitions('log') p WHERE p.topic != t.topic || '?'"
    before, = {partitions for _, partitions in extension.execute(f"SELECT grow(topic), ({count}) FROM kmeta_topics('log') t")}
    assert before < 143 == extension.execute("SELECT count(*) FROM kmeta_partitions('log')").fetchone()[0]


def test_records_and_history_of_a_running_node_end_where_its_state_does(extension):
    log = Path('node/__cluster_metadata-0')
    log.mkdir(parents=True)
    first, *later = sorted(NODE.glob('*/*.log'))
    shutil.copy(first, log)
    holder = 'import fcntl; lock = open("node/.lock", "w"); fcntl.lockf(lock, fcntl.LOCK_EX); print(flush=True); input()'
    extension.create_function('grow', 1, lambda _: shutil.copy(later.pop(0), log) if later else '')
    ends = [f"""(SELECT max("offset") FROM kmeta_{table}('node') WHERE length(t.topic))""" for table in ('records', 'history')]
    with subprocess.Popen([sys.executable, '-c', holder], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as kafka:
        kafka.stdout.readline()
        rows = extension.execute(f"SELECT grow(topic), max({', '.join(ends)}) FROM kmeta_topics('node') t").fetchall()
        after = extension.execute("SELECT count(*) FROM kmeta_records('node')").fetchone()
        (log / f'{0:020}.index').write_bytes(b'corrupt')
        codes = extension.execute("SELECT code FROM kmeta_findings('node')").fetchall()
        kafka.communicate(b'\n')
    assert ('bad-index',) in codes
    assert ({end for _, end in rows}, after) == ({309}, (1174,))
