# SPDX-License-Identifier: Apache-2.0
"""Changes three running brokers, and takes that back with the script of `kmeta diff -o sh`, which logs in.

Kafka's client says what the cluster has before and after. Another script then fills a new cluster from the disk of the first."""
import random

from kit.cluster import ALONE, AUTHORIZER, CLUSTER_ID, COMBINED, Cluster
from kit.java import quick_tools, tools
from kit.sandbox import WORK
from kit.trials import SEED
from logins import PASSWORD, PLAIN, add_listener, address_of, jaas, plain_users, write_properties

ODD_USER = 'User:CN=zoë, "a"\n$HOME'
ODD_ACLS = (f'--allow-principal={ODD_USER}', '--operation=Read', '--operation=Describe', '--topic=-a,b', '--group=g')
TOPICS = 'orders', 'pay.in-eu', '-dash', 'state_1', 'audit'
USERS = 'alice', 'CN=app,OU=Pay Ments,O=Example', "o'neil $HOME", 'a"b;c', 'svc/host@REALM', '*'
OF_TOPIC = {'retention.ms': (-1, 86400000, 604800000), 'cleanup.policy': ('compact', 'compact,delete', 'delete'),
            'max.message.bytes': (2097152, 500000), 'leader.replication.throttled.replicas': ('0:1,1:1', '*', ''),
            'compression.type': ('zstd', 'producer')}
OF_BROKER = {'log.cleaner.backoff.ms': (20000, 30000), 'log.retention.ms': (864000000, 999000000),
             'max.connections.per.ip.overrides': ('10.0.0.1:5,10.0.0.2:7', '10.0.0.3:9')}
OPERATIONS = {'topic': 'write', 'group': 'read', 'transactional_id': 'write', 'broker': 'alter_configs'}


# ---- changes by lot, with the odd names that people use ----

def change_topic(c, lot):
    topic, key = lot.choice(TOPICS), lot.choice(sorted(OF_TOPIC))
    if topic not in c.client.topics():
        c.client.create(topic, replicas=[[1]] * lot.randint(1, 3))
    elif lot.random() < 0.15:
        c.client.delete(topic)
    else:
        c.client.alter(topic, {key: lot.choice((None, *OF_TOPIC[key]))})
    c.await_metadata()


def change_entity(c, lot, entity, choices):
    key = lot.choice(sorted(choices))
    c.tool('configs', '--alter', *entity, f'--add-config={key}=[{lot.choice(choices[key])}]')
    if lot.random() < 0.25:
        c.await_metadata()
        c.tool('configs', '--alter', *entity, f'--delete-config={key}')


def change_broker(c, lot):
    change_entity(c, lot, [lot.choice(('--broker=1', '--broker-defaults'))], OF_BROKER)


def change_quota(c, lot):
    user = lot.choice(('--user-defaults', *(f'--user={name}' for name in USERS[:3])))
    client = lot.choice(('--client-defaults', '--client=app 1'))
    if lot.random() < 0.25:
        change_entity(c, lot, [lot.choice(('--ip=10.1.2.3', '--ip-defaults'))], {'connection_creation_rate': (100000, 20000000)})
    else:
        change_entity(c, lot, lot.choice(([user], [client], [user, client])),
                      {'producer_byte_rate': (100000, 20000000), 'request_percentage': (150.25, 900)})


def change_acl(c, lot):
    acls, kind = c.client.acls(), lot.choice(sorted(OPERATIONS))
    if acls and lot.random() < 0.4:
        c.client.remove_acl(lot.choice(acls))
        return
    name, pattern = lot.choice(('orders', 'pay.', '-dash', 'my group', '*')), lot.choice(('literal', 'prefixed'))
    if kind == 'broker':
        name, pattern = 'kafka-cluster', 'literal'
    c.client.add_acl(f'User:{lot.choice(USERS)}', name, lot.choice(('all', 'describe', OPERATIONS[kind])),
                     lot.choice(('allow', 'allow', 'deny')), pattern, kind, lot.choice(('*', '*', '10.1.2.3')))


def change(c, lot):
    for how in lot.choices((change_topic, change_broker, change_acl, change_quota), (9, 2, 6, 3), k=25):
        how(c, lot)


# ---- the drill ----

def start(release, roles, home, cluster_id):
    c = Cluster(release, roles, {**AUTHORIZER, **plain_users(admin=PASSWORD), 'super.users': 'User:ANONYMOUS;User:admin',
                                 'broker.session.timeout.ms': 30000}, home=home)
    add_listener(c, 'broker', 'SASL_PLAINTEXT')
    c.format(cluster_id=cluster_id)
    c.start(roles)
    return c


def diff(c, *words):
    c.await_metadata()
    return c.kmeta('diff', *words, statuses=(0, 1))


def run_script(c, script, status=0, home=quick_tools, **variables):
    login = write_properties('the login', {'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'PLAIN',
                                           'sasl.jaas.config': jaas(PLAIN, 'admin')})
    (c.home / 'undo.sh').write_text(script)
    done = c.shell('sh <undo.sh 2>&1', statuses=(status,), BOOTSTRAP=address_of(1), CLIENT=login, KAFKA_HOME=home(c.release),
                   LC_ALL='C', **variables)
    c.await_metadata()
    return done.stdout


def topics(lines):
    return {line[1]: line[2:] for line in lines if line[0] == 'topic'}


def content(lines, without):
    """Leaves out the ids of topics, and these topics with their configs."""
    return {(*x[:2], x[3]) if x[0] == 'topic' else x for x in lines
            if not ((x[0] == 'topic' or x[2:3] == ('TOPIC',)) and x[1] in without)}


def set_odd_things(c):
    for name in 'kept.a', 'keptXa':
        c.client.create(name, {'retention.ms': 3600000}, partitions=1)
    c.client.create('gone', {'cleanup.policy': 'compact,delete'})
    (WORK / 'values').write_text('match=client_id=[a-z]+ \\\\d\\u00e9\nmetrics=org.apache.kafka.\n')
    c.tool('configs', '--alter', '--entity-type=client-metrics', '--entity-name=my probe', f'--add-config-file={WORK}/values')
    c.tool('acls', '--add', *ODD_ACLS)


def spoil_odd_things(c):
    c.client.alter('kept.a', {'retention.ms': -1, 'max.message.bytes': 70000})
    c.client.alter('2', {'log.cleaner.backoff.ms': 9000}, kind='broker')
    c.client.delete('gone')
    c.tool('configs', '--alter', '--entity-type=client-metrics', '--entity-name=my probe', '--delete-config=match')
    c.tool('acls', '--remove', '--force', *ODD_ACLS)
    if c.release >= '4':
        c.client.alter('my group', {'consumer.session.timeout.ms': 50000}, kind='group')


def undo(c, lot):
    change(c, lot)
    set_odd_things(c)
    then, point = c.describe(), f'node-1@{c.json("image", "node-1")["endOffset"]}'
    # Only a new JVM shows whether odd names survive the locale.
    c.tool('acls', '--remove', '--force', *ODD_ACLS)
    run_script(c, diff(c, '-o', 'sh', 'node-1', point), home=tools)
    assert c.describe() == then

    spoil_odd_things(c)
    change(c, lot)
    now, script = c.describe(), diff(c, '-o', 'sh', 'node-1', point)
    assert 'kept.a/retention.ms  -1 -> 3600000: ' in run_script(c, script, status=1)
    assert c.client.configs('kept.a', own=True) == {'retention.ms': '-1'}
    run_script(c, script, MAY_DELETE='yes')
    run_script(c, script, CHECK='yes')
    after = c.describe()
    later = {name for name, about in topics(now).items() if topics(then).get(name) != about}
    assert content(after, later) == content(then, later)
    assert topics(now).items() <= topics(after).items(), 'a topic was deleted'
    assert not [line for line in diff(c, '--only=configs', 'node-1', point).splitlines() if 'configs/topic/' not in line]
    return script


def test_undo_and_fill(release):
    old = start(release, COMBINED, 'old', CLUSTER_ID)
    script_for_old = undo(old, random.Random(SEED))
    old.client.grow('kept.a', 3)
    old.await_metadata()
    old.kill(COMBINED)

    c = start(release, ALONE, 'new', 'TmV3Q2x1c3RlcjAwMDAwMQ')
    assert CLUSTER_ID in run_script(c, script_for_old, status=2)
    for name in 'kept.a', 'keptXa':
        c.client.create(name, partitions=1)
    script = diff(c, '-o', 'sh', '--by-name', 'node-1', old.directory(1))
    for _ in range(2):
        run_script(c, script, MAY_DELETE='yes')
    assert not diff(c, '--by-name', '--ignore=replicationFactor', 'node-1', old.directory(1))
