#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""hold.py RELEASE [PATTERN]: restores clusters whose settings have changed, and reads every record after retention has run.

PATTERN chooses drills by their names, such as "tiered". It needs root, openssl and confluent-kafka. Tiered storage needs
two test jars of Kafka, which Maven fetches into ORACLE."""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, ConfigSource, NewTopic

from cluster import USER, Cluster
from kafka import METADATA, ORACLE, isolate, java, port, tool_classes, wait_for

SEPARATE = {1: 'controller', 2: 'controller', 3: 'controller', 11: 'broker', 12: 'broker'}
COMBINED = dict.fromkeys((1, 2, 3), 'broker,controller')
DAY = 86400000
EAGER = {'segment.ms': 1000, 'min.cleanable.dirty.ratio': 0.01}


class Eager(Cluster):
    """Its retention and its cleaner run every second."""

    def __init__(self, work, release, roles):
        super().__init__(work, release, roles, False)
        self.login, self.fetch = {}, ()
        self.set_all({'log.retention.check.interval.ms': 1000, 'log.initial.task.delay.ms': 1000, 'log.cleaner.backoff.ms': 1000,
                      'log.flush.start.offset.checkpoint.interval.ms': 2000, 'inter.broker.listener.name': 'PLAINTEXT',
                      'broker.session.timeout.ms': 12000, 'auto.create.topics.enable': 'false',
                      'offsets.topic.num.partitions': 3})

    def set_all(self, settings):
        for key, value in settings.items():
            self.configure(self.servers, key, value)

    def start_all(self):
        self.start(self.controllers)
        self.start(self.servers)
        self.reach = {'bootstrap.servers': ','.join(f'localhost:{port(node) + 5000}' for node in self.brokers), 'log_level': 0,
                      **self.login}
        self.admin = AdminClient(self.reach)
        assert wait_for(lambda: len(self.admin.list_topics(timeout=60).brokers) == len(self.brokers), 60)

    def partitions(self):
        return {(name, number): partition for name, topic in self.admin.list_topics(timeout=60).topics.items()
                for number, partition in topic.partitions.items() if not name.startswith('__')}

    def create(self, topics, partitions=1):
        new = [NewTopic(name, partitions, len(self.brokers), config={key: str(value) for key, value in settings.items()})
               for name, settings in topics.items()]
        for future in self.admin.create_topics(new).values():
            future.result()

    def alter(self, topic, settings):
        entries = [ConfigEntry(key, str(value), incremental_operation=AlterConfigOpType.SET) for key, value in settings.items()]
        resource = ConfigResource('topic', topic, incremental_configs=entries)
        self.admin.incremental_alter_configs([resource])[resource].result()

    def own_settings(self, topic):
        resource = ConfigResource('topic', topic)
        return {name: entry.value for name, entry in self.admin.describe_configs([resource])[resource].result().items()
                if entry.source == ConfigSource.DYNAMIC_TOPIC_CONFIG.value}

    def write(self, topics, rounds=4, age=0):
        """Each round gets a segment of its own, and repeats the keys."""
        producer, errors = Producer({**self.reach, 'enable.idempotence': True}), []
        for _ in range(rounds):
            for topic in topics:
                for key in range(20):
                    producer.produce(topic, os.urandom(40), str(key), timestamp=int(time.time() * 1000) - age,
                                     on_delivery=lambda error, _: errors.append(error))
            assert not producer.flush(90) and not any(errors), errors
            time.sleep(1.2)

    def read(self):
        assert wait_for(lambda: all(partition.leader > 0 for partition in self.partitions().values()), 90)
        left, records = set(self.partitions()), set()
        consumer = Consumer({**self.reach, 'group.id': 'none', 'enable.auto.commit': False, 'enable.partition.eof': True})
        consumer.assign([TopicPartition(*name, OFFSET_BEGINNING) for name in left])
        end = time.monotonic() + 120
        while left and time.monotonic() < end:
            if (record := consumer.poll(1)) is None:
                continue
            if not record.error():
                records.add((record.topic(), record.partition(), record.offset(), record.value()))
            elif record.error().code() == KafkaError._PARTITION_EOF:
                left.discard((record.topic(), record.partition()))
        consumer.close()
        assert not left, f'not read to the end: {left}'
        return records

    def copy_log(self, name):
        self.kmeta('fetch', f'--out={name}', *self.fetch, self.addresses())

    def lose_metadata(self):
        """Returns the archives of the brokers."""
        self.before = self.read()
        self.kill(self.servers)
        self.lose(*set(self.controllers) - set(self.brokers))
        for node in self.brokers:
            shutil.rmtree(self.directory(node) / METADATA)
            self.kmeta('collect', f'--out={node}.tar', self.directory(node))
        return [f'{node}.tar' for node in self.brokers]

    def restore(self, *arguments, status):
        plan = self.kmeta('snapshot', '-o', 'sh', '--out=new', *arguments, statuses=(status,))
        (self.home / 'plan.sh').write_text(plan)
        self.kmeta('verify', 'new')
        for node in self.servers:
            self.shell(node, f'mkdir -p "$DIR" && chown "$OWNER" "$DIR" && NODE={node} sh "$PLAN" "$DIR" </dev/null',
                       PLAN=self.home / 'plan.sh')
        self.start_all()
        assert wait_for(lambda: all(len(p.isrs) == len(p.replicas) for p in self.partitions().values()), 90)
        self.expect_all_records()
        return plan

    def expect_all_records(self):
        time.sleep(10)
        after = self.read()
        assert after == self.before, f'lost {Counter(r[0] for r in self.before - after)}, {len(after - self.before)} unexpected'

    def is_held(self):
        return 'topics-held' in self.kmeta('image', '--problems', self.directory(self.brokers[0]), statuses=(0, 1))

    def run_with_tools(self, command, status, **variables):
        tools = self.work / 'bin'
        tools.mkdir(exist_ok=True)
        for name, tool in tool_classes(self.release).items():
            (tools / name).write_text(f'#!/bin/sh\nexec {shlex.join(java(self.release))} {tool} "$@"\n')
            (tools / name).chmod(0o755)
        done = subprocess.run(command, shell=True, cwd=self.home, text=True, capture_output=True, check=False,
                              env={**os.environ, 'PATH': f'{tools}:{os.environ["PATH"]}', **variables,
                                   'BOOTSTRAP': self.reach['bootstrap.servers']})
        assert done.returncode == status, done
        return done.stdout

    def run_release(self, status=0, **variables):
        return self.run_with_tools('sh new/release.sh', status, **variables)


def use_tls(c):
    subprocess.run('openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out certificate -days 2 -subj /CN=localhost '
                   '-addext subjectAltName=DNS:localhost && cat key certificate >both', shell=True, cwd=c.home, check=True,
                   capture_output=True)
    trust = {'ssl.truststore.type': 'PEM', 'ssl.truststore.location': c.home / 'certificate'}
    c.set_all({'listener.security.protocol.map': 'CONTROLLER:SSL,PLAINTEXT:SSL', 'ssl.keystore.type': 'PEM',
               'ssl.keystore.location': c.home / 'both', **trust})
    (c.home / 'client').write_text('security.protocol=SSL\n' + ''.join(f'{key}={value}\n' for key, value in trust.items()))
    c.login, c.fetch = {'security.protocol': 'SSL', 'ssl.ca.location': str(c.home / 'certificate')}, ('--command-config=client',)


def old_backup_with_tls(c):
    """Every topic keeps more than the backup says. The release then deletes what nobody has corrected, so the hold was needed."""
    use_tls(c)
    c.set_all({'log.cleaner.max.compaction.lag.ms': DAY})
    c.format()
    c.start_all()
    topics = {'audit': {'retention.ms': DAY}, 'sized': {'retention.bytes': 1000, **EAGER}, 'default': {},
              'corrected': {'retention.ms': DAY}, 'now-delete': {'cleanup.policy': 'compact', **EAGER},
              'bold': {'unclean.leader.election.enable': 'true'}}
    c.create(topics)
    c.copy_log('backup')
    for topic in 'audit', 'default', 'corrected':
        c.alter(topic, {'retention.ms': 365 * DAY})
    c.alter('sized', {'retention.bytes': -1})
    c.alter('now-delete', {'cleanup.policy': 'delete'})
    time.sleep(2)
    c.write(('audit', 'default', 'corrected'), 1, age=10 * DAY)
    c.write(('sized', 'now-delete', 'bold'))
    c.restore('--voters=1,2,3', 'backup', *c.lose_metadata(), status=0)
    assert c.own_settings('bold')['unclean.leader.election.enable'] == 'false'
    # Kafka checks all settings of a topic together, so the held ones must fit each other.
    c.alter('corrected', {'retention.ms': 365 * DAY})
    topics['corrected'] = {'retention.ms': 365 * DAY}
    assert 'default/retention.ms  -1 -> unset (so 604800000)' in c.run_release(1, CLIENT='client')
    assert c.is_held()
    c.expect_all_records()
    said = c.run_release(1, CLIENT='client', MAY_DELETE='yes')
    assert 'corrected/retention.ms  -1 -> 86400000: somebody has changed it' in said
    wanted = {topic: {key: str(value) for key, value in own.items()} for topic, own in topics.items()}
    assert wait_for(lambda: {topic: c.own_settings(topic) for topic in topics} == wanted and not c.is_held(), 30)
    assert wait_for(lambda: {record[0] for record in c.before - c.read()} == set(topics) - {'bold', 'corrected'}, 60)


def fill_disk(c, topic):
    producer = Producer({**c.reach, 'message.timeout.ms': 3000})
    while not c.servers[11].has_ended():
        producer.produce(topic, os.urandom(500000), timestamp=int(time.time() * 1000) - 10 * DAY)
        producer.flush(5)
    c.kill([11])
    assert 'No space left on device' in c.servers[11].said()


def disk_fills(c):
    """The way out is the command in the runbook. A file that is removed stands for the room that the operator makes."""
    volume = c.directory(11)
    volume.mkdir()
    subprocess.run(['mount', '-t', 'tmpfs', '-o', f'size=24m,uid={USER}', 'tmpfs', volume], check=True)
    c.set_all({'log.index.size.max.bytes': 4096})
    c.format()
    c.start_all()
    c.create({'busy': {'retention.ms': DAY}, 'audit': {'retention.ms': DAY}})
    c.copy_log('backup')
    c.alter('audit', {'retention.ms': 365 * DAY})
    time.sleep(2)
    c.write(('audit',), 1, age=10 * DAY)
    c.restore('--voters=1', 'backup', *c.lose_metadata(), status=0)
    (volume / 'room').write_bytes(bytes(1 << 20))
    fill_disk(c, 'busy')
    runbook = (Path(__file__).parents[2] / 'docs/recovery.md').read_text()
    c.run_with_tools(re.search(r'^kafka-configs --bootstrap-controller (.*\\\n)*.*', runbook, re.MULTILINE)[0], 0,
                     CONTROLLER=c.addresses(), TOPIC='busy', MS=str(DAY))
    (volume / 'room').unlink()
    c.start_all()
    assert wait_for(lambda: shutil.disk_usage(volume).free > 16 << 20, 150), 'the disk stays full'
    c.expect_all_records()
    c.run_release(1, ALLOW='configs/topic/busy')
    assert c.own_settings('busy') == {'retention.ms': str(DAY)} and c.own_settings('audit')['retention.ms'] == '-1'
    c.expect_all_records()
    c.kill(c.servers)
    subprocess.run(['umount', volume], check=True)


def jars_for_tiers(release):
    """Kafka has its only remote store among its tests."""
    jars = Path(ORACLE) / f'tiered-{release}'
    for name in 'kafka-storage', 'kafka-clients':
        if not (jars / f'{name}-{release}-test.jar').exists():
            subprocess.run(['mvn', '-q', '-B', 'dependency:copy', f'-Dartifact=org.apache.kafka:{name}:{release}:jar:test',
                            f'-DoutputDirectory={jars}'], check=True)
    return jars


def use_tiers(c):
    (c.home / 'remote').mkdir()
    os.chown(c.home / 'remote', USER, USER)
    c.set_all({'remote.log.storage.system.enable': 'true', 'remote.log.manager.task.interval.ms': 2000,
               'remote.log.storage.manager.class.name': 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
               'remote.log.storage.manager.class.path': f'{jars_for_tiers(c.release)}/*', 'rsm.config.dir': c.home / 'remote',
               'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
               'rlmm.config.remote.log.metadata.topic.num.partitions': 3})


def tiered(c, *backup):
    """One topic is tiered in the backup, one becomes so, one is made later, and one never is."""
    use_tiers(c)
    c.format()
    c.start_all()
    tier = {'remote.storage.enable': 'true', 'local.retention.ms': 1000, 'segment.ms': 1000}
    c.create({'early': tier, 'switched': {}, 'local': {}})
    c.copy_log('backup')
    c.alter('switched', tier)
    c.create({'late': tier})
    c.write(('early', 'switched', 'late', 'local'), 5)
    assert wait_for(lambda: len(list(c.home.glob(f'node-?/*/{0:020}.log'))) ==
                    len([*c.home.glob(f'node-?/__*/{0:020}.log'), *c.brokers]), 180), 'the first segments stay local'
    archives = c.lose_metadata()
    remote = set(c.home.glob('remote/*/*/*.log'))
    plan = c.restore('--voters=1,2,3', *backup, *archives, status=0 if backup else 1)
    assert f'is written for topics {"" if backup else "early, "}late, switched;' in plan
    c.run_release(MAY_DELETE='yes')
    c.expect_all_records()
    assert remote and remote <= set(c.home.glob('remote/*/*/*.log')) and not c.is_held()
    assert [topic for topic, _ in sorted(c.partitions()) if 'remote.storage.enable' not in c.own_settings(topic)] == ['local']


def tiered_from_backup(c):
    tiered(c, 'backup')


def tiered_from_nothing(c):
    tiered(c)


def rebuilt_with_scram(c):
    """No bootstrap.checkpoint is left. The settings of one node name the voters, and the printed commands make the user."""
    c.set_all({'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
               'sasl.enabled.mechanisms': 'SCRAM-SHA-512', 'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
               'listener.name.plaintext.scram-sha-512.sasl.jaas.config':
                   'org.apache.kafka.common.security.scram.ScramLoginModule required username="broker" password="of-this-test";'})
    c.login = {'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'SCRAM-SHA-512', 'sasl.username': 'broker',
               'sasl.password': 'of-this-test'}
    c.format("--add-scram 'SCRAM-SHA-512=[name=broker,password=of-this-test]'")
    c.start_all()
    c.create({'prices': {'cleanup.policy': 'compact', **EAGER}, '_schemas': {'cleanup.policy': 'compact'}, 'no-changelog': EAGER})
    c.create({'orders': {}}, partitions=9)
    c.write(('prices', '_schemas', 'no-changelog', 'orders'))
    assert wait_for(lambda: 'prices' in (c.directory(1) / 'cleaner-offset-checkpoint').read_text(), 60)
    c.alter('prices', {'min.compaction.lag.ms': DAY})
    time.sleep(3)
    for node in c.servers:
        (c.directory(node) / 'bootstrap.checkpoint').unlink()
    arguments = (f'--config={c.servers[1].configuration}', *c.lose_metadata())
    commands = re.search(r'--users-of=spare:\n((?: +.*\n)+)', c.kmeta('snapshot', '-n', *arguments, statuses=(1,)))[1]
    c.shell(1, f'cd "$DIR/.."\n{commands}', NAME='broker', PASSWORD='of-this-test')
    assert c.settings(1)['controller.quorum.voters'] in c.restore('--users-of=spare', *arguments, status=1)
    assert {topic: c.own_settings(topic)['cleanup.policy'] for topic in ('prices', '_schemas', 'orders')} == {
        'prices': 'compact', '_schemas': 'compact', 'orders': 'delete'}
    state = json.loads(c.kmeta('image', '-o', 'json', 'node-1'))
    first = Counter(p['replicas'][0] for t in state['topics'].values() for p in t['partitions'].values())
    assert len(first) == 3 and max(first.values()) - min(first.values()) <= 1, first
    c.write(('orders', '_schemas'), 1)


DRILLS = {old_backup_with_tls: SEPARATE, tiered_from_backup: COMBINED, tiered_from_nothing: COMBINED,
          rebuilt_with_scram: COMBINED, disk_fills: {1: 'controller', 11: 'broker'}}


def main(release, pattern=''):
    chosen = [drill for drill in DRILLS if re.search(pattern, drill.__name__)]
    if any('tiered' in drill.__name__ for drill in chosen):
        jars_for_tiers(release)
    isolate()
    for drill in chosen:
        # After a failure the files stay.
        work, began = Path(tempfile.mkdtemp(prefix='kmeta-hold-')), time.monotonic()
        work.chmod(0o755)
        c = Eager(work, release, DRILLS[drill])
        try:
            drill(c)
        finally:
            c.kill(c.servers)
        shutil.rmtree(work)
        print(f'ok    {release} {drill.__name__}: {len(c.before)} records ({time.monotonic() - began:.0f} s)', flush=True)
    return not chosen


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
