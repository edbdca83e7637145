# SPDX-License-Identifier: Apache-2.0
"""Compares the problems of configs, and their fixes, with a real single node. KEEP gets excerpts for testdata/outputs."""
import contextlib
import re

import pytest
from choices import WITH_OLDEST
from confluent_kafka import KafkaException
from excerpts import keep_excerpt
from kit.client import QUICK_COMPACTION, send, until
from kit.cluster import ALONE, FREQUENT_CLEANING, Cluster
from kit.java import java
from kit.sandbox import WORK, spawn


@pytest.fixture(params=WITH_OLDEST)
def c(request):
    return Cluster(request.param, ALONE, FREQUENT_CLEANING).begin()


def cause(c, name):
    return next((each for each in c.json('info', '1.properties')['summary']['causes'] if name in each['problems']), None)


def restart(c, settings):
    c.shut_down([1])
    c.set(settings)
    c.start([1])


def harmed_topics(c):
    c.client.await_cleaning()
    return {message.topic for message in c.client.missing_in(c.client.read())}


def test_configs_of_deleted_topics(c):
    old = {'timed': {'retention.ms': 5000}, 'sized': {'retention.bytes': 1}, 'keyed': {'cleanup.policy': 'compact,delete'}}
    for topic, configs in old.items():
        c.client.create(topic, configs, partitions=1)
    c.client.delete(*old)
    for topic in old:
        c.client.create(topic, QUICK_COMPACTION, partitions=1)
    c.client.write(*old)
    c.client.expect_all_records()
    c.shut_down([1])
    warning = cause(c, 'old-setting-deletes')
    c.save(WORK / 'stopped')
    c.start([1])
    assert harmed_topics(c) == (set(old) if warning else set())
    if not warning:
        return

    c.restore(WORK / 'stopped')
    hold = dict(re.findall(r'(log\.[a-z.]+)=(\w+)', warning['message']))
    usual = {name: c.settings[1].get(name) for name in hold}
    restart(c, {**hold, 'metadata.log.max.snapshot.interval.ms': 5000})
    c.await_snapshot(1)
    c.shell(cause(c, 'old-setting-deletes')['command'])
    assert not cause(c, 'old-setting-deletes')
    restart(c, usual)
    assert not harmed_topics(c)
    assert all(c.client.configs(topic, own=True).keys() == QUICK_COMPACTION.keys() for topic in old)


def expect_refusal(c, name):
    until(lambda: name in c.diagnosis()['verdict'])
    # An excerpt cuts long lines, and keeps only the first of those that begin alike.
    said = re.sub(r'configs=\[Create?able.*\]\):', 'configs=[...]):', c.servers[1].said())
    keep_excerpt(c.release, f'too-few-replicas: {name}', re.sub(r'(?m)^.*: SUCCESS$', '', said))


def group_works(c):
    with c.client.consumer() as consumer:
        consumer.subscribe(['orders'])
        return consumer.poll(20) is not None


def transaction_works(c):
    with contextlib.suppress(KafkaException):
        c.client.producer({'transactional.id': 't'}).init_transactions(20)
        return True
    return False


def test_internal_topics(c):
    assert not cause(c, 'groups-lack-brokers')
    c.client.create('orders')
    c.client.write('orders')
    for works, topic, problem in ((group_works, '__consumer_offsets', 'groups-lack-brokers'),
                                  (transaction_works, '__transaction_state', 'transactions-lack-brokers')):
        assert not works(c)
        expect_refusal(c, topic)
        fix = until(lambda problem=problem: cause(c, problem))['next']
        restart(c, dict(re.findall(r'([a-z.]+)=(\d+)', fix)))
        assert works(c) and not cause(c, problem) and c.runs_without_fault()
    if c.release >= '4.2':
        spawn(*java(c.release), 'org.apache.kafka.tools.consumer.ConsoleShareConsumer', '--topic=orders',
              f'--bootstrap-server={c.client.addresses()}', output='consumer.out')
        expect_refusal(c, '__share_group_state')


def test_high_minimum(c):
    c.client.create('orders', {'min.insync.replicas': 2})
    producer, written = c.client.producer({'message.timeout.ms': 15000, 'enable.idempotence': False}), set()
    send(producer, 'orders', 0, written)
    producer.flush()
    problem = cause(c, 'min-isr-above-replicas')
    assert bool(written) != bool(problem)
    if problem:
        expect_refusal(c, 'min.insync.replicas')
        c.shell(problem['command'])
        c.client.write('orders')
        assert c.runs_without_fault()


def test_configs_of_a_broker(c):
    c.tool('configs', '--alter', '--broker-defaults', '--add-config=min.insync.replicas=1,background.threads=12')
    c.client.alter('1', {'log.cleaner.backoff.ms': 7000}, kind='broker')
    restart(c, {'min.insync.replicas': 2})
    rows = c.json('image', '--all', '1.properties', '1')['rows']
    assert not c.client.configs('1', 'broker').items() - {(row['name'], row['value']) for row in rows}
    for _ in range(2):
        c.shell(cause(c, 'setting-overridden')['command'])
    assert not cause(c, 'setting-overridden')
    until(lambda: c.client.configs('1', 'broker').items() >= {('min.insync.replicas', '2'), ('log.cleaner.backoff.ms', '500')})
