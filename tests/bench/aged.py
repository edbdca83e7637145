# SPDX-License-Identifier: Apache-2.0
"""aged.py DIRECTORY [busy]: writes the log directory of a mostly idle controller after twelve days.

It has 300 topics with 3,600 partitions, two no-ops a second, a few changes each hour, and a rolling
restart every other day. Retention has left one segment of about six days, and 54 hourly snapshots.

A busy one has 36 brokers and 200,000 partitions. Its log is so large that only the last snapshot is left.
The snapshot of a day earlier is DIRECTORY/day-before.checkpoint.
"""
import random
import struct
import sys
from pathlib import Path

from kit import made
from kit.batches import METADATA, TIME, batch

NO_OP = b'\x01\x14\x00\x00'
BROKERS, TOPICS, PARTITIONS = range(11, 17), 300, 12
FIRST_OFFSET, HOURS, SNAPSHOTS, NO_OPS_PER_HOUR, INDEX_INTERVAL = 1200000, 135, 54, 7200, 4096
BATCH_RECORDS = 10000
if sys.argv[2:] == ['busy']:
    BROKERS, TOPICS, PARTITIONS, SNAPSHOTS = range(11, 47), 5556, 36, 1


class Node:
    def __init__(self, folder: Path) -> None:
        self.folder, self.offset, self.time, self.indexed = folder, FIRST_OFFSET, TIME, 0
        self.files = {'log': bytearray(), 'index': bytearray(), 'timeindex': bytearray()}
        self.lot = random.Random(1)
        self.topics: list[bytes] = []
        self.epochs: dict[tuple[bytes, int], int] = {}
        self.others: dict[object, bytes] = {}

    def append(self, values: list[bytes]) -> None:
        position = len(self.files['log'])
        self.time += 500
        self.files['log'] += batch(values, offset=self.offset, time=self.time)
        self.offset += len(values)
        if position - self.indexed > INDEX_INTERVAL:
            self.indexed = position
            self.files['index'] += struct.pack('>ii', self.offset - 1 - FIRST_OFFSET, position)
            self.files['timeindex'] += struct.pack('>qi', self.time, self.offset - 1 - FIRST_OFFSET)

    @staticmethod
    def replicas(number: int) -> list[int]:
        return [BROKERS[(number + step) % len(BROKERS)] for step in range(3)]

    def topic_records(self, index: int) -> list[bytes]:
        uuid = self.topics[index]
        records = [made.topic(f'topic-{index}', uuid)]
        for number in range(PARTITIONS):
            replicas = self.replicas(number)
            record = bytearray(made.partition(uuid, number, replicas, replicas, 0, [bytes([b]) * 16 for b in replicas]))
            # The partition epoch comes before the directories and the tags.
            struct.pack_into('>i', record, len(record) - 54, self.epochs.setdefault((uuid, number), 0))
            records.append(bytes(record))
        return records

    def retain(self, index: int) -> bytes:
        self.others[index] = made.config(2, f'topic-{index}', 'retention.ms', str(self.lot.randrange(1, 30) * 86400000))
        return self.others[index]

    def create(self) -> list[bytes]:
        index = len(self.topics)
        self.topics.append(self.lot.randbytes(16))
        acls = [made.acl(self.lot.randbytes(16), 2, f'topic-{index}', 3, f'User:app-{index}', '*', operation, 3)
                for operation in (3, 4, 8)]
        self.others.update(zip(acls, acls, strict=True))
        return [*self.topic_records(index), self.retain(index), *acls]

    def restart(self, broker: int) -> None:
        """The broker leaves and rejoins the ISR of each partition that it follows."""
        for absent in (broker, None):
            records = []
            for number in range(PARTITIONS):
                isr = made.integers([each for each in self.replicas(number) if each != absent])
                for uuid in self.topics if broker in self.replicas(number)[1:] else ():
                    records.append(b'\x01\x05\x01' + struct.pack('>i', number) + uuid + bytes([1, 0, len(isr)]) + isr)
                    self.epochs[uuid, number] += 1
            self.lot.shuffle(records)
            for at in range(0, len(records), BATCH_RECORDS):
                self.append(records[at:at + BATCH_RECORDS])

    def snapshot(self, path: Path) -> None:
        values = [made.feature('metadata.version', 20), *(made.broker(b, False, bytes([b]) * 16) for b in BROKERS),
                  *(record for index in range(len(self.topics)) for record in self.topic_records(index)), *self.others.values()]
        path.write_bytes(
            made.control_batch([(made.HEADER, struct.pack('>hqx', 0, self.time))], 0, 1, self.time) +
            b''.join(batch(values[at:at + BATCH_RECORDS], offset=1 + at, time=self.time)
                     for at in range(0, len(values), BATCH_RECORDS)) +
            made.control_batch([(made.FOOTER, bytes(3))], len(values) + 1, 1, self.time))


def main(home: Path) -> None:
    made.write_node(home, 1)
    (home / METADATA).mkdir()
    node = Node(home / METADATA)
    for _ in range(TOPICS):
        node.create()
    for hour in range(HOURS):
        if hour % 24 < 9:
            node.append(node.create() if hour % 3 == 0 else [node.retain(node.lot.randrange(TOPICS))])
        for broker in BROKERS if hour % 48 == 20 else ():
            node.restart(broker)
        if hour >= HOURS - SNAPSHOTS:
            node.snapshot(node.folder / f'{node.offset:020}-0000000001.checkpoint')
        elif hour == HOURS - 25:
            node.snapshot(home / 'day-before.checkpoint')
        for _ in range(NO_OPS_PER_HOUR):
            node.append([NO_OP])
    for suffix, content in node.files.items():
        (node.folder / f'{FIRST_OFFSET:020}.{suffix}').write_bytes(content)


if __name__ == '__main__':
    main(Path(sys.argv[1]))
