#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs random queries on the tables of kmeta-sql and on plain copies of them, and prints those that differ.

Usage: sql_random.py LOG EARLIER COUNT SEED    EARLIER is a second address; LD_LIBRARY_PATH chooses the SQLite
"""
import functools
import json
import random
import sys

from kit.commands import kmeta

log, earlier, count, seed = sys.argv[1:]
lot = random.Random(int(seed))
COLUMNS = {
    'records': ('offset', 'offset', 'timestamp', 'epoch', 'type', 'topic', 'partition', 'broker'),
    'partitions': ('topic', 'topic', 'partition', 'leader', 'leader_epoch'),
    'topics': ('topic', 'topic_id'),
    'brokers': ('broker', 'rack', 'fenced', 'broker_epoch'),
    'configs': ('resource', 'name', 'value'),
    'history': ('offset', 'topic', 'partition', 'by'),
}
ALIKE = (('topic', 'resource'), ('broker', 'leader', 'resource'), ('offset', 'broker_epoch'), ('type', 'by'),
         ('partition', 'epoch', 'leader_epoch'), ('timestamp',))
ADDRESSES = (log, earlier)
COPIES = ''.join(f"CREATE TABLE {table}{number} AS SELECT *, address FROM kmeta_{table}('{address}');\n"
                 for table in COLUMNS for number, address in enumerate(ADDRESSES))


def run(command, *arguments, text=None):
    return kmeta(command, '-q', '-o', 'json', *arguments, input=text, statuses=(0, 1)).stdout


@functools.cache
def values(table, column):
    lines = run('sql', log, f'SELECT DISTINCT "{column}" v FROM {table} WHERE v IS NOT NULL').splitlines()
    return [json.loads(line)['v'] for line in lines] or [0]


@functools.cache
def version():
    return json.loads(run('sql', log, 'SELECT sqlite_version() v'))['v']


def literal(value):
    return "'" + value.replace("'", "''") + "'" if isinstance(value, str) else str(int(value))


def constant(table, column):
    value = lot.choice(values(table, column))
    # A mistyped record type is refused, if SQLite's plan shows it to the table.
    if lot.random() < 0.65 or column == 'type':
        return literal(value)
    if isinstance(value, str):
        return lot.choice([literal(value.swapcase()), literal(value + ' '), f"x'{value.encode().hex()}'", 'NULL', '11', "''"])
    return lot.choice([f"'{value:d}'", f"' {value:d}'", f'{value:d}.0', f'{value:d}.5', 'NULL', "'x'", "x'31'", '-1', '1e30',
                       '9223372036854775807', '-9223372036854775808'])


def comparison(name, table):
    """A condition that compares the value of the column."""
    column = lot.choice(COLUMNS[table])
    is_text = isinstance(values(table, column)[0], str)
    collation = lot.choice(['', '', ' COLLATE NOCASE', ' COLLATE RTRIM']) if is_text else ''
    a, b = constant(table, column), constant(table, column)
    forms = [f'{lot.choice(["<", "<=", ">", ">=", "<>", "IS", "IS NOT"])} {a}', f'BETWEEN {a} AND {b}', f'< {a}', f'> {a}',
             lot.choice(['IS NULL', 'IS NOT NULL', f'NOT IN ({a}, {b})']), f'= (SELECT {a})']
    forms += [f'= {a}', f'= {a}', f'IN ({a}, {b})'] * 2
    return f'{name}."{column}"{collation} {lot.choice(forms)}'


def condition(tables):
    name, table = lot.choice(tables)
    if lot.random() < 0.5:
        return comparison(name, table)
    branches = [' AND '.join(comparison(name, table) for _ in range(lot.randint(1, 2))) for _ in range(lot.randint(2, 3))]
    return '(' + ' OR '.join(branches) + ')'


def link(left, right):
    pairs = [(a, b) for alike in ALIKE for a in COLUMNS[left[1]] if a in alike for b in COLUMNS[right[1]] if b in alike]
    a, b = lot.choice(pairs or [(COLUMNS[left[1]][0], COLUMNS[right[1]][0])])
    sides = [f'{left[0]}."{a}"', f'{right[0]}."{b}"']
    if a == 'topic' and lot.random() < 0.3:
        sides[0] = f'upper({sides[0]}) COLLATE NOCASE'
    lot.shuffle(sides)
    return ' = '.join(sides), b


def query():
    """Returns a query on the tables, and the same on their copies."""
    kinds = [*COLUMNS, 'records', 'records', 'partitions']
    tables = [(name, lot.choice(kinds)) for name in 'ab'[:lot.choice([1, 1, 2])]]
    # A join reads a log once for each row, so it takes the short one.
    numbers = [1 if len(tables) > 1 and table in ('records', 'history') else lot.randrange(2) for _, table in tables]
    join = lot.choice(['INNER', 'CROSS', 'LEFT', 'RIGHT', 'FULL']) if len(tables) > 1 else ''
    text = '{0} a'
    if join:
        (first, column), (second, other) = link(*tables), link(*tables)
        more = lot.choice(['', '', f' AND {second}', f' AND {condition(tables)}',
                           f' OR {second} AND b."{other}" <> 0' if other != column else ''])
        text += f' {join} JOIN {{1}} b ON ({first}{more})'
    where = [condition(tables) for _ in range(lot.randint(0 if join else 1, 2))]
    shown = [f'{name}."{column}"' for name, table in tables
             for column in lot.sample([*COLUMNS[table], 'address'], lot.randint(1, 3))]
    lot.shuffle(shown)
    shown = shown[:lot.choice([1, 6])]
    order = ', '.join(column + lot.choice(['', ' DESC', f' COLLATE NOCASE, {column}']) for column in shown)
    if tables == [('a', 'records')] and lot.random() < 0.3:
        order = 'a.offset' + lot.choice(['', ' DESC'])
    more, end = lot.choice([('', ''), ('', f' ORDER BY {order}'), (', count(*)', f' GROUP BY {", ".join(shown)}'),
                            ('', f' ORDER BY {order} LIMIT {lot.randrange(20)} OFFSET {lot.randrange(3)}')])
    sources = [(f"kmeta_{table}('{ADDRESSES[number]}')", f'{table}{number}') for (_, table), number in zip(tables, numbers)]
    # Older releases drop the arguments of a function there; kmeta-sql then fails, and proposes this.
    if join == 'RIGHT' and int(version().split('.')[1]) < 42:
        sources[1] = [f'(SELECT *, address FROM {source})' for source in sources[1]]
    columns = ', '.join(f'quote({column}) c{number}' for number, column in enumerate(shown))
    return [f'SELECT {columns}{more} FROM {text.replace("{0}", sources[0][side]).replace("{1}", sources[-1][side])}'
            f' WHERE {" AND ".join(where) or 1}{end}' for side in (0, 1)]


def answers(statements):
    script = COPIES + ''.join(f'{statement}; SELECT 0 AS "end";\n' for statement in statements)
    parts = run('sql', log, text=script).split('{"end":0}\n')[:-1]
    assert len(parts) == len(statements)
    return [part.splitlines() if ' ORDER BY ' in statement else sorted(part.splitlines())
            for statement, part in zip(statements, parts)]


def main():
    different = with_rows = 0
    for done in range(0, int(count), 500):
        asked, plain = zip(*(query() for _ in range(min(500, int(count) - done))))
        for statement, got, wanted in zip(asked, answers(asked), answers(plain)):
            with_rows += bool(wanted)
            if got != wanted:
                different += 1
                print(f'{len(got)} rows, the copy has {len(wanted)}: {statement}')
    print(f'SQLite {version()}: {different} of {count} queries differ; {with_rows} have rows')
    sys.exit(different > 0 or with_rows < int(count) // 3)


main()
