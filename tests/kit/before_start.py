# SPDX-License-Identifier: Apache-2.0
"""before_start.py: what may happen to the log directory of a stopped node with two snapshots, by the status of --before-start."""
import os
import shutil

from kit.batches import METADATA, batches
from kit.commands import kmeta
from kit.person import Person, summary_in


def snapshots(disk):
    return sorted((disk / METADATA).glob('*.checkpoint'))


def last_batch(disk):
    return [*batches(disk / METADATA)][-1]


def append(path, data):
    path.write_bytes(path.read_bytes() + data)


def flip(batch):
    data = bytearray(batch.path.read_bytes())
    data[batch.end_position - 1] ^= 1
    batch.path.write_bytes(data)


def tear(disk):
    last = last_batch(disk)
    append(last.path, last.changed(offset=last.end)[:-3])


def lose_end(disk):
    """Kafka writes a producer snapshot at the log end offset when it shuts down."""
    os.truncate(last_batch(disk).path, last_batch(disk).position)


def shorten_snapshot(disk):
    os.truncate(snapshots(disk)[-1], [*batches(snapshots(disk)[-1])][-2].position)


HARMLESS = {
    'valid': lambda _disk: None,
    'torn batch': tear,
    'zeros at the end': lambda disk: append(last_batch(disk).path, bytes(4096)),
    'corrupt index': lambda disk: last_batch(disk).path.with_suffix('.index').write_bytes(b'\x7f' * 21),
    'corrupt old snapshot': lambda disk: flip([*batches(snapshots(disk)[-2])][1]),
}
HARMFUL = {
    'corrupt batch': lambda disk: flip([*batches(disk / METADATA)][-3]),
    'corrupt last batch': lambda disk: flip(last_batch(disk)),
    'lost end': lose_end,
    'corrupt snapshot': lambda disk: flip([*batches(snapshots(disk)[-1])][1]),
    'incomplete snapshot': shorten_snapshot,
    'corrupt epochs': lambda disk: (disk / METADATA / 'leader-epoch-checkpoint').write_text('nonsense'),
    'no log': lambda disk: shutil.rmtree(disk / METADATA),
    'no meta.properties': lambda disk: (disk / 'meta.properties').unlink(),
}


def follow_steps(hosts, *options, nodes=None):
    """Types the steps of --before-start until its status is 0."""
    person = Person(hosts, shown=nodes, types=True)
    for _ in range(4):
        done = kmeta('verify', '--before-start', '--json', *options, *person.arguments(), cwd=hosts.home, statuses=(0, 1))
        if not done.returncode:
            return
        person.follow(summary_in(done)['steps'])
    raise AssertionError('\n'.join(['the steps do not lead to status 0', *hosts.story]))
