# SPDX-License-Identifier: Apache-2.0
"""nodes.py RELEASE TRIALS SEED [SHAPE...]: puts one or two accidents into a real node, and runs what `kmeta DIR` prints.

The shapes are a single node, one with two log directories, and one node of three. After the cure every record must be
there, each partition must take another, and no setting or ACL may be missing that a sound batch still had,
unless release.sh has it.
It needs confluent-kafka from PyPI. KEEP=DIRECTORY keeps the sound disks, and the output of servers that fail.
"""
import os
import random
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition, admin
from kafka import TESTDATA, Server, isolate, java, port, wait_for

sys.path.insert(0, f'{TESTDATA}/../tests/cmd')
from accidents import PRINCIPALS, RETENTIONS, ask, cure, have_accidents, held, run, still_readable

SHAPES = {'single': {1: ['data']}, 'two-disks': {1: ['data', 'more']}, 'three': {n: [f'data-{n}'] for n in (1, 2, 3)}}
TOPICS = {'orders': 3, 'state': 2}
PARTITIONS = [(topic, number) for topic, count in TOPICS.items() for number in range(count)]
CLIENT = {'bootstrap.servers': f'localhost:{port(1) + 5000}', 'log_level': 0}
EACH = 10


class Nodes:
    """The servers of a shape on the disks in `home`. Node 1 has the accidents."""

    def __init__(self, release, shape, home):
        self.release, self.home, self.disks = release, home, SHAPES[shape]
        self.servers = [Server(release, home, ','.join(str(home / name) for name in names), node, 'broker,controller',
                               list(self.disks)) for node, names in self.disks.items()]
        for server in self.servers:
            with open(server.configuration, 'a', encoding='utf-8') as file:
                file.write('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n'
                           'super.users=User:ANONYMOUS\nmetadata.log.max.record.bytes.between.snapshots=2500\n'
                           'broker.session.timeout.ms=6000\ninitial.broker.registration.timeout.ms=240000\n')

    def start(self, awaits_leader=False):
        first, *others = self.servers
        for server in others:
            server.start()
        if awaits_leader:
            wait_for(lambda: any('Completed transition to Leader(' in server.said() for server in others), 120)
        first.start()
        wait_for(lambda: self.has_exited() or self.has_started(), 240)
        return self.has_started() and not self.has_exited()

    def has_started(self):
        return all('Kafka Server started' in server.said() for server in self.servers)

    def has_exited(self):
        return any(server.has_ended() for server in self.servers)

    def stop(self, how=signal.SIGKILL):
        for server in self.servers:
            server.process.send_signal(how)
        wait_for(lambda: all(server.has_ended() for server in self.servers), 60)
        for server in self.servers:
            server.kill()


def write(mark):
    """Returns the values that were acknowledged."""
    acknowledged = set()
    producer = Producer({**CLIENT, 'enable.idempotence': True, 'message.timeout.ms': 90000})
    for topic, number in PARTITIONS:
        for i in range(EACH):
            producer.produce(topic, f'{mark}/{topic}/{number}/{i}'.encode(), partition=number,
                             on_delivery=lambda error, message: error or acknowledged.add(message.value()))
    producer.flush(100)
    return acknowledged


def read(wanted):
    consumer = Consumer({**CLIENT, 'group.id': 'reader', 'enable.auto.commit': False})
    consumer.assign([TopicPartition(topic, number, 0) for topic, number in PARTITIONS])
    found, end = set(), time.monotonic() + 60
    while not wanted <= found and time.monotonic() < end:
        found |= {message.value() for message in consumer.consume(100, 0.5) if not message.error()}
    consumer.close()
    return found


def acl(principal, kind=admin.AclBinding):
    return kind(admin.ResourceType.TOPIC, 'orders', admin.ResourcePatternType.LITERAL, principal, '*',
                admin.AclOperation.READ, admin.AclPermissionType.ALLOW)


def describe():
    """Returns the retention of each topic, and the principal of each ACL."""
    client = admin.AdminClient(CLIENT)
    settings = client.describe_configs([admin.ConfigResource('topic', topic) for topic in TOPICS]).values()
    return ({future.result(60)['retention.ms'].value for future in settings} |
            {binding.principal for binding in client.describe_acls(acl(None, admin.AclBindingFilter)).result(60)})


def make_bases(release, shape, home):
    """Leaves the disks after a kill in `home`/killed, and those after a clean stop in `home`/stopped."""
    (home / 'stopped').mkdir(parents=True)
    nodes = Nodes(release, shape, home / 'stopped')
    for server in nodes.servers:
        server.format('Tm9kZXNEcmlsbDAwMDAwMQ')
    try:
        assert nodes.start(), nodes.servers[0].said()[-3000:]
        client = admin.AdminClient(CLIENT)
        for (topic, count), principal in zip(TOPICS.items(), PRINCIPALS):
            new = admin.NewTopic(topic, count, len(nodes.servers), config={'retention.ms': RETENTIONS[topic]})
            for future in (*client.create_topics([new]).values(), *client.create_acls([acl(principal)]).values()):
                future.result(90)
            time.sleep(3)
        assert write('old') == old_values()
        time.sleep(6)
        for server in nodes.servers:
            server.process.send_signal(signal.SIGSTOP)
        subprocess.run(['cp', '-a', home / 'stopped', home / 'killed'], check=True)
        for server in nodes.servers:
            server.process.send_signal(signal.SIGCONT)
    finally:
        nodes.stop(signal.SIGTERM)


def old_values():
    return {f'old/{topic}/{number}/{i}'.encode() for topic, number in PARTITIONS for i in range(EACH)}


# ---- the judge ----

def boot(nodes, readable, awaits_leader):
    """Returns what went wrong, or nothing."""
    try:
        if not nodes.start(awaits_leader):
            return 'Kafka does not start'
        new = write('new')
        if len(new) < len(old_values()):
            return f'only {len(new)} new records are acknowledged'
        if missing := (new | old_values()) - read(new | old_values()):
            return f'{len(missing)} records are missing'
        return f'lost: {missing}' if (missing := readable - describe()) else ''
    except KafkaException as error:
        return str(error)
    finally:
        nodes.stop()


def refuses_rightly(release, shape, home, keep):
    copy = home.with_name('refused')
    shutil.rmtree(copy, ignore_errors=True)
    shutil.copytree(home, copy)
    nodes = Nodes(release, shape, copy)
    try:
        refuses = not nodes.start() or wait_for(nodes.has_exited, 20)
    finally:
        nodes.stop()
    if refuses and keep:
        shutil.copytree(home, keep, dirs_exist_ok=True)
        shutil.copy(nodes.servers[0].output, keep / 'server.out')
    return refuses


def trial(release, shape, work, seed, number):
    chance, home = random.Random(seed * 100000 + number), work / 'trial'
    base = work / f'{release}-{shape}' / chance.choice(['stopped', 'killed'])
    what = have_accidents(chance, base, home, SHAPES[shape][1], number)
    nodes, readable = Nodes(release, shape, home), still_readable(base, home)
    disks = [name for names in SHAPES[shape].values() for name in names]
    tools = (f'CONFIG={shlex.quote(nodes.servers[0].configuration)}\n'
             f'kafka-storage.sh() {{ {shlex.join(java(release))} kafka.tools.StorageTool "$@"; }}\n')
    status, refuses, _ = ask(home, disks)
    awaits_leader = shape == 'three' and 'has a leader without node 1' in run(home, 'kmeta', *disks).stdout
    keep = work / f'failed-{release}-{seed}-{number}' if 'KEEP' in os.environ else None
    wrong = 'a false alarm' if refuses and shape != 'three' and not refuses_rightly(release, shape, home, keep) else ''
    wrong = wrong or cure(home, disks, tools) or boot(nodes, readable - held(home, readable), awaits_leader)
    print(f'{number:3} {shape}, {base.name}: {what}: status {status}:', f'WRONG: {wrong}' if wrong else 'all is there',
          flush=True)
    return not wrong


def main(release, trials, seed, *shapes):
    shapes = shapes or tuple(SHAPES)
    with tempfile.TemporaryDirectory() as scratch:
        work = Path(os.environ.get('KEEP', scratch))
        for shape in shapes:
            if not (work / f'{release}-{shape}').exists():
                make_bases(release, shape, work / f'{release}-{shape}')
        right = sum(trial(release, shapes[n % len(shapes)], work, int(seed), n) for n in range(int(trials)))
    print(f'{right} of {trials} nodes were right on {release}')
    return right != int(trials)


if __name__ == '__main__':
    isolate()
    sys.exit(main(*sys.argv[1:]))
