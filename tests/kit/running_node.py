# SPDX-License-Identifier: Apache-2.0
"""running_node.py: a controller's directory that changes as that of a running Kafka does. Every state of it is valid."""
import fcntl
import os
from pathlib import Path

from kit import made
from kit.batches import METADATA, TIME, batch, batches

NO_OP = b'\x01\x14\x00\x00'
BASE = [made.feature('metadata.version', 20), made.broker(11, False, b'\x07' * 16)]


def records_of(name):
    uuid = name.encode().ljust(16, b'.')
    return uuid, [made.topic(name, uuid), made.partition(uuid, 0, [11], [11], 0, [b'\x07' * 16])]


class RunningNode:
    """Begins without the start of its log, and with three snapshots."""

    def __init__(self, home, no_ops=3):
        self.log = Path(home, METADATA)
        made.write_node(Path(home), 1)
        self.log.mkdir()
        self.lock = Path(home, '.lock').open('w')  # noqa: SIM115 - held while the node runs
        fcntl.lockf(self.lock, fcntl.LOCK_EX)
        self.end = self.epoch = self.created = 0
        self.topics, self.committed = [], (0, [])
        self.roll()
        self.elect()
        self.append(BASE)
        for _ in range(4):
            self.create()
            self.idle(no_ops)
            self.roll()
            self.idle()
            self.snapshot()
        self.expire()
        self.purge()

    def files(self, suffix='log'):
        return sorted(self.log.glob(f'*.{suffix}'))

    def write(self, data, count):
        with self.files()[-1].open('ab') as file:
            file.write(data)
        self.end += count

    def append(self, values):
        self.write(batch(values, offset=self.end, epoch=self.epoch), len(values))

    def idle(self, count=2):
        self.write(b''.join(batch([NO_OP], offset=self.end + n, epoch=self.epoch, time=TIME) for n in range(count)), count)

    def new_name(self):
        self.created += 1
        self.topics.append(f'topic-{self.created}')
        return self.topics[-1]

    def create(self):
        self.append(records_of(self.new_name())[1])

    def delete(self):
        self.append([made.remove_topic(records_of(self.topics.pop())[0])])

    def change(self):
        self.append([made.partition_leader(records_of(self.topics[-1])[0], 0, 11)])

    def roll(self):
        (self.log / f'{self.end:020}.log').touch()

    def elect(self):
        self.epoch += 1
        self.write(made.control_batch([made.leader_change(1, [1, 2, 3])], self.end, self.epoch), 1)

    def commit(self):
        self.committed = self.end, list(self.topics)

    def snapshot(self):
        values = BASE + [value for name in self.topics for value in records_of(name)[1]]
        (self.log / 'part').write_bytes(made.checkpoint([], values, self.epoch))
        (self.log / 'part').rename(self.log / f'{self.end:020}-{self.epoch:010}.checkpoint')
        self.commit()

    def expire(self):
        """Renames the oldest snapshot, and the segments that end before the next one."""
        oldest, kept = self.files('checkpoint')[:2]
        covered = [path for path in self.files() if path.stem <= kept.name[:20]]
        for path in *covered[:-1], oldest:
            path.rename(f'{path}.deleted')

    def purge(self):
        for path in self.files('deleted'):
            path.unlink()

    def truncate(self):
        """Removes all that is not committed."""
        self.end, self.topics = self.committed[0], list(self.committed[1])
        while int((path := self.files()[-1]).stem) > self.end:
            path.rename(f'{path}.deleted')
        os.truncate(path, sum(len(each.data) for each in batches(path) if each.offset < self.end))

    def replace_tail(self):
        self.truncate()
        self.elect()
        self.create()
        self.idle(9)

    def fetch_snapshot(self, ahead=10000):
        """The snapshot has a topic that no record of this node creates."""
        old = self.files() + self.files('checkpoint')
        self.end += ahead
        self.new_name()
        self.snapshot()
        for path in old:
            path.rename(f'{path}.deleted')
        self.roll()
