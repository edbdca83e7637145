# SPDX-License-Identifier: Apache-2.0
"""application.py: clients that go on writing while a cluster is lost and recovered."""
import itertools
import threading

from confluent_kafka import KafkaError, KafkaException, TopicPartition
from kit.client import PARTITIONS, send, until


class Application:
    """An idempotent producer writes to "orders" and a transactional one to "payments", from run() until stop()."""

    def __init__(self, client):
        self.client, self.threads, self.stopped = client, [], threading.Event()
        self.aborted, self.committed = set(), 0

    def run_jobs(self, *topics):
        """Each takes a producer id, and begins with sequence 0: with an id that was used before, it writes duplicates."""
        for _ in range(4):
            self.client.write(*topics, rounds=1, keys=1)

    def write_orders(self):
        # If a request is refused for min.insync.replicas and the next for its sequence, librdkafka seems to bump its epoch.
        # It then writes a record again whose answer was lost.
        producer = self.client.producer({'message.timeout.ms': 0, 'max.in.flight.requests.per.connection': 1})
        for partition in itertools.cycle(range(PARTITIONS)):
            if self.stopped.wait(0.2):
                return
            send(producer, 'orders', partition, self.client.acknowledged)
            producer.poll(0)

    def transact(self, producer, commits):
        written = set()
        producer.begin_transaction()
        for partition in range(PARTITIONS):
            send(producer, 'payments', partition, written)
        # After an abort, librdkafka seems to reuse the sequence of an unanswered record, and the broker drops the new record.
        if producer.flush(10):
            raise KafkaException(KafkaError(KafkaError._TIMED_OUT))
        (producer.commit_transaction if commits else producer.abort_transaction)(10)
        (self.client.acknowledged if commits else self.aborted).update(written)

    def write_payments(self):
        while not self.stopped.is_set():
            producer = self.client.producer({'transactional.id': 'payments', 'transaction.timeout.ms': 20000})
            try:
                producer.init_transactions(10)
                for commits in itertools.cycle((True, False, True)):
                    if self.stopped.wait(1):
                        return
                    self.transact(producer, commits)
            except KafkaException:
                producer.purge()

    def run(self):
        self.stopped.clear()
        self.threads = [threading.Thread(target=work, daemon=True) for work in (self.write_orders, self.write_payments)]
        for thread in self.threads:
            thread.start()

    def await_writes(self):
        """Until the producers that run all the time have written to each of their partitions again."""
        known, places = set(self.client.acknowledged), set(itertools.product(('orders', 'payments'), range(PARTITIONS)))
        until(lambda: places <= {message[:2] for message in self.client.acknowledged - known})

    def stop(self):
        self.stopped.set()
        for thread in self.threads:
            thread.join()

    def commit(self):
        self.committed += 1
        with self.client.consumer() as consumer:
            self.client.ask(lambda _: consumer.commit(offsets=[TopicPartition('orders', 0, self.committed)], asynchronous=False))

    def check(self):
        """A record may have been written although its answer was lost."""
        read = self.client.expect_all_records(and_no_others=False)
        assert self.aborted and not self.aborted & read, 'aborted records are read'
        with self.client.consumer() as consumer:
            group, = self.client.ask(lambda _: consumer.committed([TopicPartition('orders', 0)], 10))
        assert group.offset == self.committed
