#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""in_effect.py RELEASE [PATTERN [KEEP]]: holds the problems of settings, and their cures, against a real single node.

PATTERN chooses drills by their names. KEEP gets excerpts for testdata/outputs. It needs root and confluent-kafka."""

import contextlib
import json
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.admin import ConfigResource

from cluster import SCRIPTS
from hold import EAGER, Eager
from kafka import isolate, java, tool_classes, wait_for
from outputs import excerpt


def cause(c, name):
    said = c.kmeta('info', '-o', 'json', c.servers[1].configuration, statuses=(0, 1))
    causes = json.loads(said.splitlines()[-1])['summary']['causes']
    return next((cause for cause in causes if name in cause['problems']), None)


def restart(c, settings):
    if c.running:
        c.shut_down(1)
    c.set_all(settings)
    c.start_all()


def kept_after_cleaning(c):
    time.sleep(12)
    return c.read()


def old_settings(c):
    old = {'timed': {'retention.ms': 5000}, 'sized': {'retention.bytes': 1}, 'keyed': {'cleanup.policy': 'compact,delete'}}
    c.create(old)
    time.sleep(2)
    for future in c.admin.delete_topics(list(old)).values():
        future.result()
    time.sleep(2)
    c.create(dict.fromkeys(old, EAGER))
    c.write(old)
    records = c.read()
    c.shut_down(1)
    warning = cause(c, 'old-setting-deletes')

    subprocess.run(['cp', '-a', c.directory(1), c.work / 'stopped'], check=True)
    restart(c, {})
    harmed = {topic for topic, *_ in records - kept_after_cleaning(c)}
    assert harmed == (set(old) if warning else set()), (harmed, warning)
    if not warning:
        return
    c.kill([1])
    c.lose(1)
    (c.work / 'stopped').rename(c.directory(1))

    hold = dict(re.findall(r'(log\.[a-z.]+)=(\w+)', warning['message']))
    usual = {name: c.settings(1).get(name) for name in hold}
    restart(c, {**hold, 'metadata.log.max.snapshot.interval.ms': 5000})
    assert kept_after_cleaning(c) == records
    for _ in old:
        assert 'has come back' in cause(c, 'old-setting-deletes')['message']
        c.shell(1, cause(c, 'old-setting-deletes')['command'])
    assert not cause(c, 'old-setting-deletes')
    restart(c, usual)
    assert kept_after_cleaning(c) == records
    assert all(set(c.own_settings(topic)) == set(EAGER) for topic in old)


def refusal(c):
    return json.loads(c.kmeta('info', '-o', 'json', c.servers[1].output, statuses=(0, 1)))['output']['verdict']


def expect_refusal(c, words):
    assert wait_for(lambda: words in refusal(c), 60), refusal(c)
    # An excerpt cuts long lines, and keeps only the first of those that begin alike.
    said = re.sub(r'configs=\[Create?able.*\]\):', 'configs=[...]):', c.servers[1].said())
    said = re.sub(r'(?m)^.*: SUCCESS$', '', said)
    c.kept.append(f'==== too-few-replicas: {words}\n{excerpt(said)}')


def group_works(c):
    with contextlib.closing(Consumer({**c.reach, 'group.id': 'g', 'auto.offset.reset': 'earliest'})) as consumer:
        consumer.subscribe(['orders'])
        return consumer.poll(20) is not None


def transaction_works(c):
    with contextlib.suppress(KafkaException):
        Producer({**c.reach, 'transactional.id': 't'}).init_transactions(20)
        return True
    return False


def internal_topics(c):
    assert not cause(c, 'groups-lack-brokers')
    c.create({'orders': {}})
    c.write(['orders'], 1)
    for works, topic, problem in (
        (group_works, '__consumer_offsets', 'groups-lack-brokers'),
        (transaction_works, '__transaction_state', 'transactions-lack-brokers'),
    ):
        assert not works(c)
        expect_refusal(c, topic)
        cure = wait_for(lambda problem=problem: cause(c, problem), 70)['next']
        restart(c, dict(re.findall(r'([a-z.]+)=(\d+)', cure)))
        assert works(c) and not cause(c, problem) and refusal(c).startswith('started')
    if c.release >= '4.2':
        subprocess.run(
            [
                *java(c.release),
                'org.apache.kafka.tools.consumer.ConsoleShareConsumer',
                '--topic=orders',
                '--timeout-ms=15000',
                f'--bootstrap-server={c.reach["bootstrap.servers"]}',
            ],
            capture_output=True,
            check=False,
            timeout=120,
        )
        expect_refusal(c, '__share_group_state')


def high_minimum(c):
    c.create({'orders': {'min.insync.replicas': 2}})
    producer, errors = Producer({**c.reach, 'acks': 'all', 'message.timeout.ms': 8000}), []
    producer.produce('orders', 'x', on_delivery=lambda error, _: errors.append(error))
    producer.flush(30)
    problem = cause(c, 'min-isr-above-replicas')
    assert bool(errors[0]) == bool(problem), (errors, problem)
    if problem:
        expect_refusal(c, 'min.insync.replicas')
        c.shell(1, problem['command'])
        c.write(['orders'], 1)
        assert refusal(c).startswith('started')


def broker_settings(c):
    def described():
        resource = ConfigResource('broker', '1')
        return {
            name: entry.value
            for name, entry in c.admin.describe_configs([resource])[resource].result().items()
            if not entry.is_sensitive
        }

    alter = f'kafka-configs.sh --bootstrap-server {c.reach["bootstrap.servers"]} --alter --entity-type brokers'
    c.shell(
        1,
        f'{alter} --entity-default --add-config min.insync.replicas=1,num.io.threads=6\n'
        f'{alter} --entity-name 1 --add-config log.cleaner.backoff.ms=7000',
    )
    restart(c, {'min.insync.replicas': 2})
    rows = json.loads(c.kmeta('image', '--all', '-o', 'json', c.servers[1].configuration, '1'))['rows']
    wrong = described().items() - {(row['name'], row['value']) for row in rows}
    assert not wrong, wrong
    for _ in range(2):
        c.shell(1, cause(c, 'setting-overridden')['command'])
    assert not cause(c, 'setting-overridden')
    assert wait_for(lambda: described().items() >= {('min.insync.replicas', '2'), ('log.cleaner.backoff.ms', '1000')}, 10)


def main(release, pattern='', keep=None):
    chosen = [
        drill for drill in (old_settings, internal_topics, high_minimum, broker_settings) if re.search(pattern, drill.__name__)
    ]
    SCRIPTS['kafka-configs.sh'] = tool_classes(release)['kafka-configs']
    kept = []
    for drill in chosen:
        with tempfile.TemporaryDirectory() as work:
            Path(work).chmod(0o755)
            c = Eager(Path(work), release, {1: 'broker,controller'})
            c.kept = kept
            try:
                c.format()
                restart(c, {'transaction.state.log.num.partitions': 3})
                drill(c)
            finally:
                c.kill(c.servers)
        print(f'ok    {release} {drill.__name__}', flush=True)
    if keep:
        Path(keep).write_text(''.join(kept))
    return not chosen


isolate()
sys.exit(main(*sys.argv[1:]))
