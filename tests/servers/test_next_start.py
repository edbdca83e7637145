# SPDX-License-Identifier: Apache-2.0
"""Lets a start drop configs and users, and follows the printed steps. KEEP gets excerpts for testdata/outputs."""

import re
import shlex
import struct

import pytest
from choices import NEWEST
from confluent_kafka import KafkaException, admin
from excerpts import keep_excerpt
from kit.batches import batch, compact, end_of
from kit.client import DAY, results, until
from kit.cluster import ALONE, FREQUENT_CLEANING, Cluster, controller_address
from kit.commands import run
from kit.java import class_path, run_tool
from kit.made import array
from kit.person import Person
from kit.sandbox import WORK
from logins import PASSWORD, add_listener, add_scram, address_of, client_login, scram_listener

# A broker loads its partitions before it applies the dynamic configs, so retention must not begin at once.
SHORT_RETENTION = {**FREQUENT_CLEANING, 'log.initial.task.delay.ms': 15000, 'log.retention.hours': 1}
SNAPSHOTS = {'metadata.log.max.snapshot.interval.ms': 3000}


def cause(c, name, node=1):
    causes = c.json('info', f'{node}.properties')['summary']['causes']
    return next((each for each in causes if name in each['problems']), None)


def set_default(c, setting):
    c.tool('configs', '--alter', '--entity-type=brokers', '--entity-default', f'--add-config={setting}')
    c.await_metadata()


def write_old_records(c):
    """Only a cluster default keeps them."""
    set_default(c, 'log.retention.ms=-1')
    c.client.create('orders')
    c.client.write('orders', age=DAY)


def expect_records_to_stay(c):
    c.client.await_cleaning()
    c.client.expect_all_records()


def put_into_file(c, text):
    configs = dict(re.findall(r'\b[Ss]et ([a-z.]+)=(\S+) in ', text))
    assert configs, text
    c.set(configs)


def recover(c, command, *disks):
    Person(c).carry_out('recover', *shlex.split(command)[2:], *disks)


def test_raised_thread_count(release):
    c = Cluster(release, ALONE, SHORT_RETENTION).begin()
    write_old_records(c)
    set_default(c, 'num.replica.fetchers=2')
    assert not cause(c, 'start-drops-defaults')
    set_default(c, 'num.replica.fetchers=4')
    assert not c.json('image', '--restart=1', '1.properties')['safe']
    c.shut_down([1])
    warning = cause(c, 'start-drops-defaults')
    c.save(WORK / 'stopped')

    c.start([1])
    assert 'num.replica.fetchers=4' in ''.join(c.diagnosis()['decisive']['text'])
    keep_excerpt(release, 'odd-settings: a thread count', c.servers[1].said())
    c.client.await_cleaning()
    assert c.client.missing_in(c.client.read()) == c.client.acknowledged

    c.restore(WORK / 'stopped')
    put_into_file(c, warning['next'])
    c.start([1])
    assert not cause(c, 'start-drops-defaults') and c.runs_without_fault()
    expect_records_to_stay(c)


def lose_reporter(c, broker):
    """Leaves the broker stopped, with a snapshot that names a class which is gone."""
    source = WORK / 'Reporter.java'
    source.write_text('package gone; public class Reporter extends org.apache.kafka.common.metrics.JmxReporter {}')
    run('javac', '-proc:none', '-cp', class_path(c.release), '-d', WORK / 'plugin', source)
    c.java_options = '-cp', class_path(c.release, WORK / 'plugin')
    c.begin()
    write_old_records(c)
    set_default(c, 'metric.reporters=gone.Reporter')
    until(lambda: any(b'gone.Reporter' in path.read_bytes() for path in c.log(broker).glob('*.checkpoint')))
    c.shut_down([broker])
    c.java_options = ()


def test_reporter_is_gone(release):
    c = Cluster(release, ALONE, {**SHORT_RETENTION, **SNAPSHOTS})
    lose_reporter(c, 1)
    put_into_file(c, cause(c, 'kept-only-by-log')['message'])
    has_started = c.launch([1])[0].await_start()
    output = c.diagnosis()
    keep_excerpt(release, f'{output["decisive"]["code"]}: a reporter is gone', c.servers[1].said())
    assert ('metric.reporters' if has_started else 'gone.Reporter') in ''.join(output['decisive']['text'])
    assert has_started == (release < '4')
    if has_started:
        c.tool('configs', '--alter', '--entity-type=brokers', '--entity-default', '--delete-config=metric.reporters')
    else:
        c.kill([1])
        recover(c, re.search('kmeta recover .*', output['steps'][0]['text'])[0], '--out=new', 'node-1')
    until(c.runs_without_fault)
    assert c.client.configs('1', 'broker')['log.retention.ms'] == '-1'
    expect_records_to_stay(c)


def test_reporter_is_only_in_the_snapshot_of_a_broker():
    c = Cluster(NEWEST, {1: 'controller', 11: 'broker'}, {**SHORT_RETENTION, **SNAPSHOTS})
    lose_reporter(c, 11)
    c.set(dict.fromkeys(SNAPSHOTS))
    words = '--alter', '--entity-type=brokers', '--entity-default', '--delete-config=metric.reporters'
    run_tool(NEWEST, 'configs', '--bootstrap-controller', controller_address(1), *words)
    assert not c.launch([11])[0].await_start()
    c.kill([11])
    assert 'metadata log aside' in c.diagnosis(11)['steps'][0]['text']
    c.log(11).rename(WORK / 'aside')
    c.start([11])
    expect_records_to_stay(c)


def add_user(c, name):
    info = admin.ScramCredentialInfo(admin.ScramMechanism.SCRAM_SHA_512, 4096)
    change_user(c, admin.UserScramCredentialUpsertion(name, info, PASSWORD.encode()))


def change_user(c, change):
    c.client.ask(lambda client: results(client.alter_user_scram_credentials([change])))
    c.await_metadata()


def can_log_in(c, user):
    settings = {**c.client.settings(), 'bootstrap.servers': address_of(1), **client_login('SCRAM-SHA-512', user)}
    try:
        admin.AdminClient(settings).list_topics(timeout=8)
    except KafkaException:
        return False
    return True


@pytest.mark.parametrize('is_running', [False, True])
def test_deleted_user(release, is_running):
    users = ['admin', 'alice', 'orders']
    c = Cluster(release, ALONE, {**scram_listener('admin'), 'inter.broker.listener.name': 'PLAINTEXT'})
    add_listener(c, 'broker', 'SASL_PLAINTEXT')
    c.begin(add_scram('admin'))
    c.client.create('orders')
    c.client.write('orders')
    for user in [*users[1:], 'test']:
        add_user(c, user)
    assert not cause(c, 'start-loses-users')
    change_user(c, admin.UserScramCredentialDeletion('test', admin.ScramMechanism.SCRAM_SHA_512))
    warning = cause(c, 'start-loses-users')
    if is_running:
        c.shut_down([1])
        c.start([1])
        assert 'restart this node' in warning['next']
        add_user(c, re.search(r'deletion of user (\w+)', warning['message'])[1])
        c.shut_down([1])
        c.start([1])
    else:
        c.shut_down([1])
        c.save(WORK / 'stopped')
        c.start([1])
        assert not all(can_log_in(c, user) for user in users)
        c.restore(WORK / 'stopped')
        recover(c, warning['command'])
    assert all(can_log_in(c, user) for user in users) and not cause(c, 'start-loses-users')
    c.client.expect_all_records()


def register_old_controller(c, node):
    """Appends what a controller of 3.7 leaves in the log."""
    endpoint = compact(b'CONTROLLER') + compact(b'gone') + struct.pack('>Hh', 9093, 0) + b'\0'
    support = compact(b'metadata.version') + struct.pack('>hh', 1, 19) + b'\0'
    record = b'\1\x1b\0' + struct.pack('>iQQ?', node, 7, 7, False) + array([endpoint]) + array([support]) + b'\0'
    last = c.json('dump', c.directory(1))
    with max(c.log(1).glob('*.log')).open('ab') as segment:
        segment.write(batch([record], offset=end_of(c.log(1)), epoch=last['epoch'], time=last['timestamp']))


def upgrade(c, status):
    done = c.shell('kafka-features.sh --bootstrap-server "$BOOTSTRAP" upgrade --feature metadata.version=21', statuses=(status,))
    return done.stdout + done.stderr


def test_gone_controller(release):
    c = Cluster(release, ALONE).begin('--release-version=3.7')
    c.client.create('orders')
    c.client.write('orders')
    c.shut_down([1])
    register_old_controller(c, 8)
    c.start([1])
    assert 'Controller 8 only supports' in upgrade(c, 1)
    recover(c, cause(c, 'level-held-back')['command'])
    upgrade(c, 0)
    assert not cause(c, 'level-held-back')
    c.client.expect_all_records()


@pytest.mark.parametrize('size', [11, 12])
def test_small_index(release, size):
    c = Cluster(release, ALONE).begin()
    c.client.create('orders', partitions=1)
    c.client.write('orders')
    c.client.alter('orders', {'segment.index.bytes': size})
    c.shut_down([1])
    assert c.json('verify', 'node-1')['summary']['brokerStarts'] == c.launch([1])[0].await_start() == (size == 12)


def test_wrong_magic(release):
    c = Cluster(release, ALONE).begin()
    c.shut_down([1])
    segment = max(c.log(1).glob('*.log'))
    content = bytearray(segment.read_bytes())
    content[12 + int.from_bytes(content[8:12], 'big') + 16] = 6
    segment.write_bytes(content)
    assert not c.json('verify', 'node-1')['summary']['starts'] and not c.launch([1])[0].await_start()
    assert segment.read_bytes().startswith(content) and c.diagnosis()['decisive']['code'] == 'bad-magic'
