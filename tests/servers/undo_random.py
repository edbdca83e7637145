# SPDX-License-Identifier: Apache-2.0
"""undo_random.py RELEASE ROUNDS SEED: runs the script of `kmeta diff -o sh` on a server that has changed since it was written.

A round notes a point, has an accident, writes the script, and lets a colleague make more changes. Topics then get records of
ten days ago. The script must lose none, give no user a right of neither state, and keep the colleague's values. The server
itself says which rights the users have. It needs root and confluent-kafka.
"""
import json
import os
import random
import shlex
import subprocess
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Producer, TopicCollection, TopicPartition
from confluent_kafka.admin import (AclBinding, AclBindingFilter, AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource,
                                   NewTopic)

from kafka import COMMANDS, Server, isolate, java, port, tool_classes, wait_for

DAY = 86400000
USERS, TOPICS = ('ann', 'bob'), ('pay', 'payroll', 'orders', 'audit', 'state')
OF_TOPIC = {'retention.ms': (-1, DAY, 30 * DAY, 365 * DAY), 'retention.bytes': (-1, -1, 100),
            'cleanup.policy': ('delete', 'compact'), 'min.compaction.lag.ms': (0, 30 * DAY), 'max.message.bytes': (70000, 90000)}
OF_BROKER = {'log.retention.ms': (-1, DAY, 30 * DAY, 365 * DAY)}
BROKER = f'localhost:{port(1) + 5000}'
seen = Counter()


def start_server(home, release):
    server = Server(release, home, home / 'node', 1, 'broker,controller', [1])
    passwords = ' '.join(f'user_{user}="of-this-test"' for user in USERS)
    with open(server.configuration, 'a', encoding='utf-8') as file:
        file.write(f"""listeners=CONTROLLER://localhost:{port(1)},PLAINTEXT://{BROKER},LOGIN://localhost:{port(1) + 6000}
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT
sasl.enabled.mechanisms=PLAIN
listener.name.login.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required {passwords};
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
allow.everyone.if.no.acl.found=true
super.users=User:ANONYMOUS
auto.create.topics.enable=false
broker.session.timeout.ms=60000
log.retention.check.interval.ms=300
log.initial.task.delay.ms=300
log.cleaner.backoff.ms=300
log.cleaner.min.cleanable.ratio=0.01
log.roll.ms=500
""")
    server.format('VW5kb0RyaWxsMDAwMDAwMg')
    server.start()
    assert wait_for(lambda: 'Kafka Server started' in server.said(), 240), server.said()[-3000:]
    return server


def start_tools(home, release):
    *command, jars = java(release)
    (home / 'bin').mkdir()
    os.mkfifo(home / 'request')
    os.mkfifo(home / 'status')
    for name, tool in tool_classes(release).items():
        (home / 'bin' / name).write_text(f'#!/bin/sh\ncd {shlex.quote(str(home))}\nprintf "%s\\0" {tool} "$@" >request\n'
                                         'read -r status <status\ncat out\ncat err >&2\nexit "$status"\n')
        (home / 'bin' / name).chmod(0o755)
    return subprocess.Popen([*command, jars, Path(__file__).with_name('Tools.java'), home])


class Drill:
    def __init__(self, home, lot):
        self.home, self.lot, self.reach = home, lot, {'bootstrap.servers': BROKER, 'log_level': 0}
        self.admin = AdminClient(self.reach)
        self.users = {user: AdminClient({'bootstrap.servers': f'localhost:{port(1) + 6000}', 'log_level': 0,
                                         'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'PLAIN',
                                         'sasl.username': user, 'sasl.password': 'of-this-test'}) for user in USERS}

    def topics(self):
        return sorted(set(self.admin.list_topics(timeout=60).topics) & set(TOPICS))

    def settings(self, kind, name):
        resource = ConfigResource(kind, name)
        return {key: entry.value for key, entry in self.admin.describe_configs([resource])[resource].result().items()}

    def set(self, kind, name, choices):
        key = self.lot.choice(sorted(choices))
        value = self.lot.choice((None, *map(str, choices[key])))
        entry = ConfigEntry(key, value, incremental_operation=AlterConfigOpType.SET if value else AlterConfigOpType.DELETE)
        resource = ConfigResource(kind, name, incremental_configs=[entry])
        return self.admin.incremental_alter_configs([resource])

    def change_acl(self):
        every = AclBindingFilter('any', None, 'any', None, None, 'any', 'any')
        acls = sorted(self.admin.describe_acls(every).result())
        if self.lot.random() < len(acls) / 8:
            a = self.lot.choice(acls)
            return self.admin.delete_acls([AclBindingFilter(a.restype, a.name, a.resource_pattern_type, a.principal, a.host,
                                                            a.operation, a.permission_type)])
        name, pattern = self.lot.choice([*((topic, 'literal') for topic in (*TOPICS, '*')), ('pay', 'prefixed')])
        return self.admin.create_acls([AclBinding('topic', name, pattern, f'User:{self.lot.choice((*USERS, "*"))}', '*',
                                                  self.lot.choice(('all', 'read')), self.lot.choice(('allow', 'allow', 'deny')))])

    def change(self, count):
        for _ in range(count):
            kind, topic = self.lot.randrange(20), self.lot.choice(TOPICS)
            futures = (self.admin.create_topics([NewTopic(topic, 1, 1, config={'retention.ms': '-1'})]) if kind < 3 else
                       self.admin.delete_topics([topic]) if kind < 4 else
                       self.set('topic', topic, OF_TOPIC) if kind < 13 else
                       self.set('broker', '1', OF_BROKER) if kind < 15 else self.change_acl())
            for future in futures.values():
                error = future.exception()
                assert not error or error.args[0].code() in (KafkaError.TOPIC_ALREADY_EXISTS, KafkaError.UNKNOWN_TOPIC_OR_PART)
        time.sleep(1.5)

    def rights(self, topics):
        """The server shows them only for topics that exist."""
        given = set()
        for user, client in self.users.items():
            for topic, future in client.describe_topics(TopicCollection(topics), include_authorized_operations=True).items():
                try:
                    given |= {(user, topic, operation) for operation in future.result().authorized_operations}
                except KafkaException as error:
                    assert error.args[0].code() == KafkaError.TOPIC_AUTHORIZATION_FAILED
        return given

    def keeps_old_records(self, topic):
        own = self.settings('topic', topic)
        if own['cleanup.policy'] == 'compact':
            return int(own['min.compaction.lag.ms']) > 11 * DAY
        return own['retention.bytes'] == '-1' and not 0 <= int(own['retention.ms']) < 11 * DAY

    def write_old_records(self, topics):
        """Each record gets a segment of its own, and all have one key."""
        producer, written = Producer(self.reach), set()
        for second in range(4):
            for topic in topics:
                value = os.urandom(60)
                written.add((topic, value))
                producer.produce(topic, value, 'key', timestamp=int(time.time() + second) * 1000 - 10 * DAY)
            assert not producer.flush(60)
        return written

    def read(self, topics):
        left, records = set(topics), set()
        consumer = Consumer({**self.reach, 'group.id': 'none', 'enable.auto.commit': False, 'enable.partition.eof': True,
                             'auto.offset.reset': 'earliest', 'fetch.wait.max.ms': 50})
        consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING) for topic in topics])
        while left:
            record = consumer.poll(60)
            if record.error():
                left.discard(record.topic())
            else:
                records.add((record.topic(), record.value()))
        consumer.close()
        return records

    def kmeta(self, *words):
        done = subprocess.run([f'{COMMANDS}/kmeta', *words], cwd=self.home, capture_output=True, text=True, check=False)
        assert done.returncode < 2, done
        return done.stdout

    def own_values(self):
        configs = json.loads(self.kmeta('image', '-o', 'json', 'node'))['configs']
        return {(name, key): value for kind in configs.values() for name, own in kind.items() for key, value in own.items()}

    def run(self, script, **more):
        done = subprocess.run(['sh'], input=script, text=True, capture_output=True, check=False, timeout=600,
                              env={**os.environ, 'BOOTSTRAP': BROKER, 'KAFKA_HOME': str(self.home), **more})
        assert done.returncode < 2, done
        seen['calls'] += done.stdout.count('call ')
        seen['left as changed'] += done.stdout.count('somebody has changed')
        seen['left without consent'] += done.stdout.count('needs consent')
        time.sleep(2)
        return done.stdout

    def round(self):
        self.change(10)
        point = json.loads(self.kmeta('image', '-o', 'json', '--kind=feature', 'node'))['endOffset']
        rights_then = self.rights(self.topics())
        self.change(14)
        script, values_written = self.kmeta('diff', '-o', 'sh', 'node', f'node@{point}'), self.own_values()
        self.change(8)
        topics = self.topics()
        rights_before, values_before = self.rights(topics), self.own_values()
        keeping = [topic for topic in topics if self.keeps_old_records(topic)]
        records = self.write_old_records(keeping)
        seen['records'] += len(records)
        said = self.run(script)
        assert records <= self.read(keeping), f'records were lost:\n{said}'
        opened = self.rights(topics) - rights_before - rights_then
        assert not opened, f'{opened} are new:\n{said}'
        said = self.run(script, MAY_DELETE='yes')
        newer = {pair for pair in values_before.items() if pair not in values_written.items()}
        assert newer <= self.own_values().items(), f'values of the colleague were changed:\n{said}'


def main(release, rounds, seed='1'):
    with tempfile.TemporaryDirectory() as home:
        processes = [start_tools(Path(home), release)]
        try:
            processes.append(start_server(Path(home), release))
            drill = Drill(Path(home), random.Random(seed))
            for _ in range(int(rounds)):
                drill.round()
        finally:
            for process in processes:
                process.kill()
    assert min(seen.values()) > 0, seen
    print(f'ok    {release}: no record lost and no right opened in {rounds} rounds; {dict(seen)}')


if __name__ == '__main__':
    isolate()
    main(*sys.argv[1:])
