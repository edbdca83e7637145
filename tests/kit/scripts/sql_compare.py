#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compare the answers of kmeta-sql with those of the other commands, for the same questions.

usage: sql_compare.py records|conditions|lookups|entities|history|diff|findings ADDRESS...

Prints each difference, and the number of questions. The exit status is 1 if there is a difference, or no row.
"""

import json
import sys

from kit.commands import kmeta
from kit.trials import share


class Commands:
    def lines(self, name, *arguments):
        done = kmeta(name, *arguments, text=False, statuses=(0, 1, 2), may_be_silent=True)
        # Only a newline ends a line: texts may contain other line separators.
        return done.returncode, [json.loads(line) for line in done.stdout.decode().split('\n')[:-1]]

    def sql(self, *arguments):
        return self.lines('sql', '-q', '-o', 'json', *arguments)


def records(commands, address):
    """Compares every record, also damaged ones, and the fields of its batch."""
    dumped = commands.lines('dump', '-q', '-o', 'json', '--batch', '--salvage', address)
    asked = commands.sql('--salvage', address, 'select * from records')
    yield ('records', [(r['offset'], r['timestamp'], r['epoch'], r['type'], r['version'], r.get('data'),
                        r.get('error'), r['batch']['file'], r['batch']['baseOffset'], r['batch']['size'],
                        r['batch']['codec'], r['batch']['valid'], r['batch']['isControl'])
                       for r in dumped[1]],
           [(r['offset'], r['timestamp'], r['epoch'], r['type'], r['version'], r['data'], r['error'],
             r['file'], r['batch_offset'], r['batch_size'], r['codec'], r['valid'], r['control'])
            for r in asked[1]])
    yield ('status', dumped[0] == 2, asked[0] == 2)


TERMS = [
    ("type = 'PARTITION_CHANGE_RECORD'", '--type=PARTITION_CHANGE'),
    ("type in ('TOPIC_RECORD', 'CONFIG_RECORD')", '--type=TOPIC,CONFIG'),
    ("topic = 'orders'", '--topic=orders'),
    ("topic in ('orders', 'payments') and partition = 0", '--topic=orders,payments', '--partition=0'),
    ('partition in (1, 2)', '--partition=1,2'),
    ("broker = 11 and type = 'REGISTER_BROKER_RECORD'", '--broker=11', '--type=REGISTER_BROKER'),
    ('offset between 100 and 200', '--offset=100..200'),
    ('offset in (3, 5) or offset = 7', '--offset=3,5,7'),
    ('epoch = 2', '--epoch=2'),
    ('epoch > 1 and offset < 700', '--epoch=2..', '--offset=..699'),
    ('timestamp >= 1795529760000', '--time=@1795529760000..'),
    ('control', '--control'),
]


def conditions(commands, address):
    """Compares conditions that the scan of the log uses, in both directions."""
    for condition, *options in TERMS:
        for order, more in (('', []), (' order by offset desc limit 20', ['--reverse', '--limit=20'])):
            dumped = commands.lines('dump', '-q', '-o', 'json', '--salvage', *options, *more, address)[1]
            asked = commands.sql('--salvage', address,
                                 f'select offset from records where ({condition}){order}')[1]
            yield (condition + order, [r['offset'] for r in dumped], [r['offset'] for r in asked])


def lookups(commands, address):
    """Compares single lookups with a scan, in any order."""
    names = ('offset', 'timestamp', 'epoch', 'type', 'version', 'topic', 'partition', 'broker', 'data', 'file',
             'position', 'batch_offset', 'batch_size', 'codec', 'size')
    columns = ', '.join('b.' + name for name in names)
    scanned = commands.sql(address, f'select {columns} from records b')[1]
    for order in ('offset', 'offset desc', 'offset * 7919 % 10007'):
        joined = commands.sql(address, f'select {columns} from (select offset from records order by {order} limit -1) a'
                                       ' cross join records b on b.offset = a.offset')[1]
        yield ('looked up by ' + order, scanned, sorted(joined, key=lambda record: record['offset']))
    typed = commands.sql(address, 'select b.offset from records a cross join records b on b.offset = a.offset'
                                  " and b.type = 'TOPIC_RECORD'")[1]
    yield ('looked up with a type', [{'offset': r['offset']} for r in scanned if r['type'] == 'TOPIC_RECORD'], typed)


def snake(name):
    return ''.join('_' + c.lower() if c.isupper() else c for c in name)


PARTITION = {'partitionId': 'partition', 'removingReplicas': 'removing', 'addingReplicas': 'adding',
             'eligibleLeaderReplicas': 'elr'}
KINDS = {
    'TOPIC_RECORD': ('topics', {'name': 'topic'}),
    'PARTITION_RECORD': ('partitions', PARTITION),
    'REGISTER_BROKER_RECORD': ('brokers', {'brokerId': 'broker'}),
    'REGISTER_CONTROLLER_RECORD': ('controllers', {'controllerId': 'controller'}),
    'CONFIG_RECORD': ('configs', {'resourceName': 'resource'}),
    'ACCESS_CONTROL_ENTRY_RECORD': ('acls', {}),
    'CLIENT_QUOTA_RECORD': ('quotas', {'entity': None, 'remove': None}),
    'USER_SCRAM_CREDENTIAL_RECORD': ('scram', {'name': 'user'}),
    'DELEGATION_TOKEN_RECORD': ('tokens', {}),
    'FEATURE_LEVEL_RECORD': ('features', {'featureLevel': 'level'}),
}
# An old metadata.version has no such records, but the state has their content.
LATE_KINDS = {'REGISTER_CONTROLLER_RECORD', 'USER_SCRAM_CREDENTIAL_RECORD', 'DELEGATION_TOKEN_RECORD',
              'FEATURE_LEVEL_RECORD'}
# SQL has words for these numbers.
WORDS = {'resourceType', 'patternType', 'permissionType', 'operation', 'mechanism', 'leaderRecoveryState'}


def entities(commands, address):
    """Compares all fields of all entities, in the order of kmeta-image."""
    status, image = commands.lines('image', '-q', '-o', 'records', address)
    newest = commands.lines('image', '-q', '-o', 'records', '--newest', address)[1]
    if status:
        # A doubtful state is an error.
        yield ('a state in doubt', 2, commands.sql(address, 'select * from topics')[0])
    for record, (table, names) in KINDS.items():
        wanted = [line['data'] for line in (newest if record in LATE_KINDS else image) if line['type'] == record]
        asked = commands.sql('--salvage', address, f'select * from {table}')[1]
        yield (table, len(wanted), len(asked))
        for data, row in zip(wanted, asked):
            known = {names.get(name, snake(name)): value for name, value in data.items()
                     if name not in WORDS and names.get(name, name)}
            yield (table, known, {name: row[name] for name in known})
    for option, column in (('--leaderless', 'leaderless'), ('--under-replicated', 'under_replicated'),
                           ('--under-min-isr', 'under_min_isr'), ('--reassigning', 'reassigning')):
        wanted = commands.lines('image', '-q', '-o', 'records', option, address)[1]
        asked = commands.sql('--salvage', address, f'select topic_id, partition from partitions where {column}')[1]
        yield (option, [(line['data']['topicId'], line['data']['partitionId']) for line in wanted],
               [(row['topic_id'], row['partition']) for row in asked])


def changed(line):
    return (line['change'], line['entity'], line['key'], line['fields'])


def history(commands, address):
    """Compares every change of all topics and brokers."""
    told = commands.lines('history', '-q', '-o', 'json', address, 'topics', 'brokers')[1]
    for before in ([line for line in told if line['by']],):
        asked = commands.sql('--salvage', address, 'select * from history where "by" is not null and '
                             "(path like 'topics/%' or path like 'brokers/%' or path like 'configs/topic/%')")[1]
        yield ('history', [(line['offset'], line['timestamp'], line['epoch'], line['by'], *changed(line))
                           for line in before],
               [(row['offset'], row['timestamp'], row['epoch'], row['by'], *changed(row)) for row in asked])


def diff(commands, address):
    """Compares the first state with the last."""
    told = commands.lines('diff', '-q', '-o', 'json', f'{address}@start', address)[1]
    listed = commands.lines('diff', '-o', 'json', f'{address}@start', address)[1]
    asked = commands.sql('--salvage', f'{address}@start', address, 'select * from changes')[1]
    yield ('diff', [changed(line) for line in told or listed], [changed(row) for row in asked])


def findings(commands, address):
    told = commands.lines('verify', '-o', 'json', address)[1]
    asked = commands.sql(address, 'select * from findings')[1]
    yield ('findings', [line for line in told if 'summary' not in line],
           [{name: value for name, value in row.items() if value is not None} for row in asked])


def main(what, *addresses):
    commands = Commands()
    ask = {'records': records, 'conditions': conditions, 'lookups': lookups, 'entities': entities, 'history': history,
           'diff': diff, 'findings': findings}[what]
    asked = differing = rows = 0
    for address in share(addresses):
        for question, wanted, answer in ask(commands, address):
            asked += 1
            rows += len(wanted) if isinstance(wanted, (list, dict)) else 0
            if wanted != answer:
                differing += 1
                print(f'{address}: {question}')
                if isinstance(wanted, list):
                    other = [pair for pair in zip(wanted, answer) if pair[0] != pair[1]]
                    print(f'  {len(wanted)} and {len(answer)}, first other: {other[:1]}')
                else:
                    print(f'  {wanted}\n  {answer}')
    print(f'{asked} questions, {rows} rows, {differing} other answers')
    return 1 if differing or not rows else 0


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
