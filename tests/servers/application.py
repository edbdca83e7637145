# SPDX-License-Identifier: Apache-2.0
"""application.py: clients that go on writing while a cluster is lost and recovered, and remember what it acknowledged."""
import itertools
import logging
import re
import sys
import threading
import time
import uuid

from kafka import port, wait_for

try:
    from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
    from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewPartitions, NewTopic
except ImportError:
    sys.exit('the drills need a client: pip install confluent-kafka')

PARTITIONS = 3
PATIENCE = 180


def line_of(message):
    """As Client.java prints a record."""
    return f'{message.topic()} {message.partition()} {message.offset()} {message.value().decode()}'


class Application:
    """An idempotent producer writes to "orders" and a transactional one to "payments", from run() until stop()."""

    def __init__(self, cluster):
        self.cluster, self.threads, self.stopped = cluster, [], threading.Event()
        self.acknowledged, self.aborted, self.committed = [], [], 0
        # Brokers that do not answer are the point here.
        silent = logging.Logger('clients')
        silent.disabled = True
        self.settings = {'bootstrap.servers': ','.join(f'localhost:{port(node) + 5000}' for node in cluster.brokers),
                         'reconnect.backoff.max.ms': 1000, 'logger': silent, 'topic.metadata.refresh.interval.ms': 2000}

    # ---- the operator ----

    def ask(self, question):
        """Asks again while brokers start or leaders move."""
        end = time.monotonic() + PATIENCE
        while True:
            admin = AdminClient(self.settings)
            try:
                return question(admin)
            except KafkaException as error:
                if error.args[0].code() == KafkaError.TOPIC_ALREADY_EXISTS:
                    return None
                assert time.monotonic() < end, error
                time.sleep(1)

    def partitions(self):
        topics = self.ask(lambda admin: admin.list_topics(timeout=10)).topics
        return {(name, number): partition for name in topics for number, partition in topics[name].partitions.items()}

    def wait_for_isr(self):
        """Until it has exactly the replicas that run."""
        def unsettled():
            return [name for name, partition in self.partitions().items()
                    if partition.leader < 0 or set(partition.isrs) != set(partition.replicas) & self.cluster.running]
        assert wait_for(lambda: not unsettled(), PATIENCE), f'without a leader or a full ISR: {unsettled()}'

    def create(self, name):
        topic = NewTopic(name, PARTITIONS, len(self.cluster.brokers))
        self.ask(lambda admin: admin.create_topics([topic])[name].result())
        assert wait_for(lambda: (name, 0) in self.partitions(), PATIENCE)

    def grow(self, name):
        self.ask(lambda admin: admin.create_partitions([NewPartitions(name, PARTITIONS + 1)])[name].result())
        assert wait_for(lambda: (name, PARTITIONS) in self.partitions(), PATIENCE)

    def configure(self, topic, key, value):
        change = ConfigResource('topic', topic, incremental_configs=[
            ConfigEntry(key, value, incremental_operation=AlterConfigOpType.SET)])
        self.ask(lambda admin: admin.incremental_alter_configs([change])[change].result())

    def setting(self, topic, key):
        resource = ConfigResource('topic', topic)
        return self.ask(lambda admin: admin.describe_configs([resource])[resource].result())[key].value

    # ---- writing ----

    def send(self, producer, topic, partition, lines):
        producer.produce(topic, uuid.uuid4().hex, partition=partition,
                         on_delivery=lambda error, message: error or lines.append(line_of(message)))

    def run_jobs(self, *topics):
        """Each takes a producer id, and begins with sequence 0: with an id that was used before, it writes duplicates."""
        names = [name for name in self.partitions() if name[0] in topics]
        for _ in range(4):
            producer, lines = Producer({**self.settings, 'enable.idempotence': True}), []
            for name in names:
                self.send(producer, *name, lines)
            producer.flush(PATIENCE)
            assert names and len(lines) == len(names), f'a new producer wrote only {lines} of {names}'
            self.acknowledged += lines

    def write_orders(self):
        producer = Producer({**self.settings, 'enable.idempotence': True, 'message.timeout.ms': 0})
        for partition in itertools.cycle(range(PARTITIONS)):
            if self.stopped.wait(0.05):
                return
            self.send(producer, 'orders', partition, self.acknowledged)
            producer.poll(0)

    def transact(self, producer, commits):
        lines = []
        producer.begin_transaction()
        for partition in range(PARTITIONS):
            self.send(producer, 'payments', partition, lines)
        producer.flush(10)
        (producer.commit_transaction if commits else producer.abort_transaction)(10)
        (self.acknowledged if commits else self.aborted).extend(lines)

    def write_payments(self):
        while not self.stopped.is_set():
            producer = Producer({**self.settings, 'transactional.id': 'payments', 'transaction.timeout.ms': 20000})
            try:
                producer.init_transactions(10)
                for commits in itertools.cycle((True, False, True)):
                    if self.stopped.wait(0.3):
                        return
                    self.transact(producer, commits)
            except KafkaException:
                producer.purge()

    def run(self):
        self.stopped.clear()
        self.threads = [threading.Thread(target=work, daemon=True) for work in (self.write_orders, self.write_payments)]
        for thread in self.threads:
            thread.start()

    def wait_for_writes(self):
        """Until the producers that run all the time have written to each of their partitions again."""
        known = len(self.acknowledged)

        def stuck():
            written = {tuple(line.split()[:2]) for line in self.acknowledged[known:]}
            return set(itertools.product(('orders', 'payments'), map(str, range(PARTITIONS)))) - written
        assert wait_for(lambda: not stuck(), PATIENCE), f'no writes to {stuck()}'

    def stop(self):
        self.stopped.set()
        for thread in self.threads:
            thread.join()

    # ---- reading ----

    def as_group(self, work):
        consumer = Consumer({**self.settings, 'group.id': 'readers', 'enable.auto.commit': False,
                             'enable.partition.eof': True, 'isolation.level': 'read_committed'})
        try:
            return work(consumer)
        finally:
            consumer.close()

    def commit(self):
        offsets = [TopicPartition('orders', 0, self.committed + 1)]
        self.ask(lambda _: self.as_group(lambda consumer: consumer.commit(offsets=offsets, asynchronous=False)))
        self.committed += 1

    def read_all(self, consumer):
        left, lines = {name for name in self.partitions() if not name[0].startswith('__')}, []
        consumer.assign([TopicPartition(*name, 0) for name in left])
        end = time.monotonic() + PATIENCE
        while left and time.monotonic() < end:
            for message in consumer.consume(1000, 0.3):
                if not message.error():
                    lines.append(line_of(message))
                elif message.error().code() == KafkaError._PARTITION_EOF:
                    left.discard((message.topic(), message.partition()))
        assert not left, f'not read to the end: {left}'
        return lines

    def missing_in(self, read):
        """A producer learns no offset of a batch that the answer to a later one acknowledges."""
        return self.cluster.acknowledged - set(read) - {re.sub(r' \d+ (\S+)$', r' None \1', line) for line in read}

    def check(self):
        """Each acknowledged record is at its offset and nowhere else, no aborted one is read, and the group is where it was."""
        self.cluster.acknowledged |= set(self.acknowledged)
        # The markers of the last transaction follow its commit.
        wait_for(lambda: not self.missing_in(self.as_group(self.read_all)), 20)
        read = self.as_group(self.read_all)
        lost = self.missing_in(read)
        assert not lost, f'{len(lost)} of {len(self.cluster.acknowledged)} records are lost, such as {min(lost)}'
        assert len({line.split()[-1] for line in read}) == len(read), 'records are read twice'
        assert self.aborted and not set(self.aborted) & set(read), 'aborted records are read'
        group = self.ask(lambda _: self.as_group(lambda consumer: consumer.committed([TopicPartition('orders', 0)], 10)))
        assert group[0].offset == self.committed, f'the group is at {group[0].offset}, not at {self.committed}'
