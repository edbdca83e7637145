# SPDX-License-Identifier: Apache-2.0
"""One real cluster, against which dump, diff, verify, the tables and a recovery are checked. Every run of CI has this drill."""
import csv

from choices import NEWEST
from kit.client import Client
from kit.cluster import AUTHORIZER, COMBINED, SNAPSHOT_BYTES, Cluster
from kit.commands import kmeta_json
from kit.java import run_tool
from logins import PASSWORD, add_listener, address_of, client_login, plain_users
from recoveries import recover


def table(c, name, *names):
    return list(csv.DictReader(c.kmeta(name, '-o', 'csv', '1.properties', *names).splitlines()))


def fill(c):
    c.client.create('orders.eu', {'retention.ms': 3600000})
    c.client.create('prices', {'max.message.bytes': 70000}, replicas=[[1, 2], [3, 1]])
    c.client.write('orders.eu', 'prices')
    c.tool('configs', '--alter', '--broker-defaults', '--add-config=log.retention.bytes=900000000')
    c.client.add_acl('User:*', 'orders.', 'write', pattern='prefixed')
    c.client.add_acl('User:eve', '*', 'write', 'deny')
    c.client.add_acl('User:alice', 'prices')
    c.client.await_isr()
    c.await_snapshot(1)
    c.await_metadata()


def check_diff(c):
    point = c.json('image', 'node-1')['endOffset']
    c.client.alter('orders.eu', {'retention.ms': 7200000})
    c.client.add_acl('User:eve', 'prices', 'describe')
    c.client.create('audit', partitions=1)
    c.await_metadata()
    changes = kmeta_json('diff', f'node-1@{point}', c.addresses(), cwd=c.home, statuses=(1,))
    assert {(each['change'], each['entity']) for each in changes if each.get('entity') not in (None, 'partition')} == {
        ('changed', 'config'), ('added', 'acl'), ('added', 'topic')}
    assert [each['fields'] for each in changes if each.get('entity') == 'config'] == [{'value': ['3600000', '7200000']}]
    c.kmeta('diff', f'node-2@{point}', f'node-3@{point}')


def check_tables(c):
    assert {('topic', row['topic'], row['id'], row['partitions']) for row in table(c, 'topics')} == {
        line for line in c.describe() if line[0] == 'topic'}
    assert {(row['topic'], int(row['partition'])): (int(row['leader']), row['replicas']) for row in table(c, 'partitions')} == {
        place: (each.leader, ', '.join(map(str, each.replicas))) for place, each in c.client.partitions().items()}
    assert [int(row['broker']) for row in table(c, 'brokers') if row['fenced'] == 'no'] == c.brokers
    assert {(row['principal'], row['resource'], row['permission']) for row in table(c, 'acls')} == {
        (acl.principal, acl.name, acl.permission_type.name.lower()) for acl in c.client.acls()}
    topics = c.client.topics()
    for topic in topics:
        rows = c.json('image', '--all', '1.properties', topic)['rows']
        assert not c.client.configs(topic).items() - {(row['name'], row['value']) for row in rows}
    for user in 'alice', 'eve':
        given = Client(c, {'bootstrap.servers': address_of(1), **client_login('PLAIN', user)}).rights(topics)
        assert given and given == {(row['resource'], row['operation']) for row in table(c, 'access', f'User:{user}')
                                   if row['resource'] in topics and row['decision'] == 'allow'}


def check_dump(c):
    for path in max(c.log(1).glob('*.checkpoint')), *c.log(1).glob('*.log'):
        expected = run_tool(NEWEST, 'dump-log', '--cluster-metadata-decoder', '--files', path)
        assert c.kmeta('dump', '-o', 'kafka', '--show-secrets', path).splitlines() == expected.splitlines()


def check_verify(c):
    c.kmeta('verify', f'--release={c.release}', *map(c.directory, c.settings))
    segment = min(c.log(2).glob('*.log'))
    segment.write_bytes(segment.read_bytes().replace(b'orders.eu', b'orders.us', 1))
    corrupt, = (line for line in run_tool(c.release, 'dump-log', '--files', segment).splitlines() if 'isvalid: false' in line)
    finding = kmeta_json('verify', segment, statuses=(1,))[0]
    assert corrupt.startswith(f'baseOffset: {finding["offset"]} ')


def test_cluster(release):
    c = Cluster(release, COMBINED, {**AUTHORIZER, **plain_users(alice=PASSWORD, eve=PASSWORD), SNAPSHOT_BYTES: 4000,
                                    'broker.session.timeout.ms': 12000, 'log.retention.hours': 48}, dynamic=True)
    add_listener(c, 'broker', 'SASL_PLAINTEXT')
    fill(c.begin())
    check_diff(c)
    check_tables(c)
    before = c.describe()
    c.kill(c.settings)
    check_dump(c)
    check_verify(c)
    for node in 2, 3:
        c.shell('rm -r "$DIR"/__cluster_metadata-0', node)
    recover(c, '--voters=1,2,3', *map(c.directory, c.settings))
    c.shell('test ! -e new/release.sh || sh new/release.sh', MAY_DELETE='yes')
    assert before <= c.describe()
