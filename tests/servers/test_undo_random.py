# SPDX-License-Identifier: Apache-2.0
"""Runs the script of `kmeta diff -o sh` on a server that has changed since it was written.

A round notes a point, has an accident, writes the script, and lets a colleague make more changes. Topics then get records of
ten days ago. The script must lose none, give no user a right of neither state, and keep the colleague's values. The server
itself says which rights the users have."""
import random
from collections import Counter

from choices import NEWEST, TRIALS
from kit.client import DAY, Client
from kit.cluster import ALONE, AUTHORIZER, FREQUENT_CLEANING, Cluster
from kit.java import quick_tools
from kit.trials import SEED
from logins import PASSWORD, add_listener, address_of, client_login, plain_users

USERS, TOPICS = ('ann', 'bob'), ('pay', 'payroll', 'orders', 'audit', 'state')
RETENTIONS = (-1, DAY, 30 * DAY, 365 * DAY)
OF_TOPIC = {'retention.ms': RETENTIONS, 'retention.bytes': (-1, -1, 100), 'cleanup.policy': ('delete', 'compact'),
            'min.compaction.lag.ms': (0, 30 * DAY), 'max.message.bytes': (70000, 90000)}


def change_acl(client, lot):
    acls = client.acls()
    if lot.random() < len(acls) / 8:
        client.remove_acl(lot.choice(acls))
        return
    name, pattern = lot.choice([*((topic, 'literal') for topic in (*TOPICS, '*')), ('pay', 'prefixed')])
    client.add_acl(f'User:{lot.choice((*USERS, "*"))}', name, lot.choice(('all', 'read')), lot.choice(('allow', 'allow', 'deny')),
                   pattern)


def change(c, lot, count):
    for _ in range(count):
        kind, topic, key = lot.randrange(20), lot.choice(TOPICS), lot.choice(sorted(OF_TOPIC))
        if kind < 5:
            change_acl(c.client, lot)
        elif kind < 7:
            c.client.alter('1', {'log.retention.ms': lot.choice((None, *RETENTIONS))}, kind='broker')
        elif kind < 8:
            c.client.delete(topic)
        elif topic in c.client.topics():
            c.client.alter(topic, {key: lot.choice((None, *OF_TOPIC[key]))})
        else:
            c.client.create(topic, {'retention.ms': -1}, partitions=1)
    c.await_metadata()


def rights(c, topics):
    return {(user, *right) for user in USERS
            for right in Client(c, {'bootstrap.servers': address_of(1), **client_login('PLAIN', user)}).rights(topics)}


def keeps_old_records(configs):
    if configs['cleanup.policy'] == 'compact':
        return int(configs['min.compaction.lag.ms']) > 11 * DAY
    return configs['retention.bytes'] == '-1' and not 0 <= int(configs['retention.ms']) < 11 * DAY


def own_values(c):
    return {line for line in c.describe() if line[0] == 'config'}


def run_script(c, **variables):
    print(c.shell('sh undo.sh', statuses=(0, 1), KAFKA_HOME=quick_tools(c.release), **variables).stdout)
    return own_values(c)


def play_round(c, lot):
    """Returns what occurred."""
    change(c, lot, 10)
    point, rights_then = c.json('image', 'node-1')['endOffset'], rights(c, c.client.topics())
    change(c, lot, 14)
    (c.home / 'undo.sh').write_text(c.kmeta('diff', '-o', 'sh', 'node-1', f'node-1@{point}', statuses=(0, 1)))
    values_written = own_values(c)
    change(c, lot, 8)
    topics = c.client.topics()
    rights_before, values_before = rights(c, topics), own_values(c)
    keeping = [topic for topic in topics if keeps_old_records(c.client.configs(topic))]
    records = c.client.write(*keeping, keys=1, age=10 * DAY) if keeping else set()

    values_undone = run_script(c)
    c.client.await_cleaning()
    assert records <= c.client.read()
    assert not rights(c, topics) - rights_before - rights_then
    values_agreed, of_colleague = run_script(c, MAY_DELETE='yes'), values_before - values_written
    assert of_colleague <= values_agreed
    return Counter(records=len(records), undone=len(values_before ^ values_undone), kept=len(of_colleague),
                   needed_consent=len(values_undone ^ values_agreed))


def test_script_on_a_changed_server():
    c = Cluster(NEWEST, ALONE, {**AUTHORIZER, **FREQUENT_CLEANING, **plain_users(**dict.fromkeys(USERS, PASSWORD)),
                                'allow.everyone.if.no.acl.found': 'true', 'broker.session.timeout.ms': 60000,
                                'log.cleaner.min.cleanable.ratio': 0.01, 'log.roll.ms': 500})
    add_listener(c, 'broker', 'SASL_PLAINTEXT')
    c.begin()
    lot = random.Random(SEED)
    seen = sum((play_round(c, lot) for _ in range(TRIALS)), Counter())
    assert seen.keys() == {'records', 'undone', 'kept', 'needed_consent'}
