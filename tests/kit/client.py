# SPDX-License-Identifier: Apache-2.0
"""client.py: a client of a real cluster, which remembers what was acknowledged and checks that it is still there."""
import contextlib
import itertools
import logging
import time
import uuid
from collections import Counter, namedtuple

import confluent_kafka
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicCollection, TopicPartition, admin

from kit.commands import wait_for
from kit.hosts import port

PATIENCE = 150
PARTITIONS = 3
DAY = 86400000
# Configs with which the cleaner takes every round of write().
QUICK_COMPACTION = {'segment.ms': 1000, 'min.cleanable.dirty.ratio': 0.01}

Message = namedtuple('Message', 'topic partition offset value')


def broker_address(node):
    return f'localhost:{port(node) + 5000}'


def until(condition):
    result = wait_for(condition, PATIENCE)
    assert result, f'this did not happen in {PATIENCE} seconds'
    return result


def message_of(record):
    return Message(record.topic(), record.partition(), record.offset(), record.value())


def send(producer, topic, partition, acknowledged, **fields):
    producer.produce(topic, uuid.uuid4().hex, partition=partition, **fields,
                     on_delivery=lambda error, record: error or acknowledged.add(message_of(record)))


def results(futures):
    return [future.result() for future in futures.values()]


class Client:
    def __init__(self, cluster, login=()):
        self.cluster, self.login, self.acknowledged = cluster, dict(login), set()

    def brokers(self):
        return self.cluster.running & set(self.cluster.brokers)

    def addresses(self):
        return ','.join(map(broker_address, sorted(self.brokers() or self.cluster.brokers)))

    def settings(self):
        # Brokers that do not answer are the point of the drills.
        return {'bootstrap.servers': self.addresses(), 'logger': logging.Logger('silent', logging.CRITICAL + 1),
                'reconnect.backoff.max.ms': 1000, 'topic.metadata.refresh.interval.ms': 2000, **self.login}

    def producer(self, settings=()):
        return Producer({**self.settings(), 'enable.idempotence': True, **dict(settings)})

    def consumer(self):
        return contextlib.closing(Consumer({**self.settings(), 'group.id': 'readers', 'enable.auto.commit': False,
                                            'enable.partition.eof': True, 'auto.offset.reset': 'earliest',
                                            'fetch.wait.max.ms': 100}))

    # ---- the operator ----

    def ask(self, question, harmless=()):
        """Asks again while brokers start or leaders move."""
        def answer():
            client = admin.AdminClient(self.settings())
            try:
                return [question(client)]
            except KafkaException as error:
                print(error)
                return [None] if error.args[0].code() in harmless else []

        return until(answer)[0]

    def partitions(self, internal=False):
        topics = self.ask(lambda client: client.list_topics(timeout=10)).topics
        return {(name, number): partition for name in topics for number, partition in topics[name].partitions.items()
                if internal or not name.startswith('__')}

    def topics(self):
        return sorted({name for name, _ in self.partitions()})

    def await_isr(self):
        """Until it has exactly the replicas that run."""
        until(lambda: all(each.leader >= 0 and set(each.isrs) == set(each.replicas) & self.brokers()
                          for each in self.partitions(internal=True).values()))

    def create(self, name, configs=(), partitions=PARTITIONS, replicas=None):
        """Without `replicas`, a list for each partition, every broker that runs gets a replica of each."""
        brokers = sorted(self.brokers())
        replicas = replicas or [[brokers[(number + place) % len(brokers)] for place in range(len(brokers))]
                                for number in range(partitions)]
        topic = admin.NewTopic(name, len(replicas), replica_assignment=replicas,
                               config={key: str(value) for key, value in dict(configs).items()})
        self.ask(lambda client: results(client.create_topics([topic])), [KafkaError.TOPIC_ALREADY_EXISTS])
        until(lambda: name in self.topics())

    def grow(self, name, count):
        self.ask(lambda client: results(client.create_partitions([admin.NewPartitions(name, count)])),
                 [KafkaError.INVALID_PARTITIONS])
        until(lambda: (name, count - 1) in self.partitions())

    def delete(self, *names):
        self.ask(lambda client: results(client.delete_topics(list(names))), [KafkaError.UNKNOWN_TOPIC_OR_PART])
        until(lambda: not set(names) & set(self.topics()))

    def alter(self, name, configs, kind='topic'):
        """None removes a config."""
        entries = [admin.ConfigEntry(key, None, incremental_operation=admin.AlterConfigOpType.DELETE) if value is None else
                   admin.ConfigEntry(key, str(value), incremental_operation=admin.AlterConfigOpType.SET)
                   for key, value in configs.items()]
        resource = admin.ConfigResource(kind, name, incremental_configs=entries)
        self.ask(lambda client: results(client.incremental_alter_configs([resource])))

    def configs(self, name, kind='topic', own=False):
        entries, = self.ask(lambda client: results(client.describe_configs([admin.ConfigResource(kind, name)])))
        return {key: entry.value for key, entry in entries.items()
                if not entry.is_sensitive and (not own or entry.source == admin.ConfigSource.DYNAMIC_TOPIC_CONFIG.value)}

    def add_acl(self, principal, name, operation='read', permission='allow', pattern='literal', kind='topic', host='*'):
        acl = admin.AclBinding(kind, name, pattern, principal, host, operation, permission)
        self.ask(lambda client: results(client.create_acls([acl])))

    def acls(self):
        every = admin.AclBindingFilter('any', None, 'any', None, None, 'any', 'any')
        return sorted(self.ask(lambda client: client.describe_acls(every).result()))

    def remove_acl(self, acl):
        only = admin.AclBindingFilter(acl.restype, acl.name, acl.resource_pattern_type, acl.principal, acl.host, acl.operation,
                                      acl.permission_type)
        self.ask(lambda client: results(client.delete_acls([only])))

    def rights(self, topics):
        """Returns what the server allows this client, as pairs of topic and operation."""
        def described(topic):
            return self.ask(lambda client: results(client.describe_topics(TopicCollection([topic]),
                                                                          include_authorized_operations=True)),
                            [KafkaError.TOPIC_AUTHORIZATION_FAILED])

        return {(topic, operation.name.lower()) for topic in topics for each in described(topic) or ()
                for operation in each.authorized_operations}

    # ---- records ----

    def places(self, topics):
        """Returns the partitions of these topics, or of all. One broker may know a topic later than another."""
        def known():
            places = [place for place in self.partitions() if not topics or place[0] in topics]
            return [places] if {name for name, _ in places} >= set(topics) else []

        return until(known)[0]

    def write(self, *topics, rounds=4, keys=5, age=0):
        """A new producer writes to every partition. Each round repeats the keys, with a time that is two seconds later."""
        producer, places, written = self.producer(), self.places(topics), set()
        first = int(time.time() * 1000) - age - 2000 * rounds
        for number in range(rounds):
            for place, key in itertools.product(places, range(keys)):
                send(producer, *place, written, key=str(key), timestamp=first + 2000 * number)
            assert not producer.flush(PATIENCE)
        assert len(written) == rounds * keys * len(places)
        self.acknowledged |= written
        return written

    def read(self, *topics):
        """Returns the committed records."""
        left, messages, end = set(self.places(topics)), set(), time.monotonic() + PATIENCE
        with self.consumer() as consumer:
            consumer.assign([TopicPartition(*place, confluent_kafka.OFFSET_BEGINNING) for place in left])
            while left and time.monotonic() < end:
                for record in consumer.consume(1000, 0.1):
                    if not record.error():
                        messages.add(message_of(record))
                    elif record.error().code() == KafkaError._PARTITION_EOF:
                        left.discard((record.topic(), record.partition()))
        assert not left, f'not read to the end: {left}'
        return messages

    def missing_in(self, read):
        """A producer learns no offset of a batch that the answer to a later one acknowledges."""
        return self.acknowledged - read - {message._replace(offset=None) for message in read}

    def expect_all_records(self, and_no_others=True):
        """Each acknowledged record is at its offset and nowhere else. Returns all records."""
        # The high watermark of a new leader waits for its followers, and the markers of a transaction follow its commit.
        wait_for(lambda: not self.missing_in(self.read()), 30)
        read = self.read()
        lost = Counter(message[:2] for message in self.missing_in(read))
        assert self.acknowledged and not lost
        assert len({message.value for message in read}) == len(read), 'records are read twice'
        assert len(read) == len(self.acknowledged) or not and_no_others
        assert not any(self.cluster.servers[node].has_ended() for node in self.cluster.running)
        return read

    def await_cleaning(self):
        """Until retention and the cleaner have each run twice on every broker, as two topics for this purpose show."""
        expiring, compacted = f'expiring-{uuid.uuid4().hex}', f'compacted-{uuid.uuid4().hex}'
        replicas = [[node] for node in self.brokers()]
        self.create(expiring, {'cleanup.policy': 'delete', 'retention.ms': DAY}, replicas=replicas)
        self.create(compacted, {'cleanup.policy': 'compact', 'min.compaction.lag.ms': 0, **QUICK_COMPACTION}, replicas=replicas)
        for days in 3, 2:
            self.acknowledged -= self.write(expiring, compacted, rounds=3, keys=1, age=days * DAY)
            until(lambda: len(self.read(expiring, compacted)) <= 2 * len(replicas))
        self.delete(expiring, compacted)
        self.cluster.await_metadata()
