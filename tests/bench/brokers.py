# SPDX-License-Identifier: Apache-2.0
"""brokers.py DIRECTORY BROKERS PARTITIONS [crashed]: writes a backup of a log, and the disks of brokers that have moved on.

DIRECTORY/current has the log that fits them, as the metadata.log.dir of node 1.
Each replica has a sparse segment of 1 GiB with batches only at its end, and the preallocated index of an active segment.
A broker that has crashed has segments of 8 MiB without holes instead, since their checksums must be checked.
The replicas of a broker are hard links to a few files, so that they fit on a small disk."""
import os
import struct
import sys
from pathlib import Path

from kit import made
from kit.batches import batch
from kit.replays import producer_ids

SEGMENT, INDEX, OF_A_TOPIC, BATCHES = 1 << 30, 10 << 20, 100, 20
FULL_SEGMENT, FULL_BATCH = 8 << 20, 16 << 10


def write_model(folder, uuid, last_offset):
    first = last_offset - BATCHES
    tail = b''.join(made.message(offset, 3, 1000) for offset in range(first, last_offset))
    made.write_folder(folder, uuid, {0: 0, 3: first})
    with open(folder / f'{0:020}.log', 'wb') as file:
        file.seek(SEGMENT - len(tail))
        file.write(tail)
    with open(folder / f'{0:020}.index', 'wb') as file:
        file.write(struct.pack('>ii', first, SEGMENT - len(tail)))
        file.truncate(INDEX)


def write_full_model(folder, uuid, _last_offset):
    body = batch([bytes(FULL_BATCH)])[16:]
    made.write_folder(folder, uuid, {3: 0})
    (folder / f'{0:020}.log').write_bytes(b''.join(
        struct.pack('>qii', offset, len(body) + 4, 3) + body for offset in range(FULL_SEGMENT // FULL_BATCH)))


def write_replicas(home, name, uuid, last_offset, has_crashed):
    model = home / f'{name}-0'
    (write_full_model if has_crashed else write_model)(model, uuid, last_offset)
    files = os.listdir(model)
    for number in range(1, OF_A_TOPIC):
        os.mkdir(f'{home}/{name}-{number}')
        for file in files:
            os.link(f'{model}/{file}', f'{home}/{name}-{number}/{file}')


def main(directory, brokers, partitions, crashed=None):
    top, nodes = Path(directory), list(range(1, int(brokers) + 1))
    records = [made.feature('metadata.version', 21), *(made.broker(node, False) for node in nodes)]
    log, offset = [made.control_batch([made.leader_change(1, [1])], 0, 1), batch(records, offset=1)], 1 + len(records)
    current = list(log)
    for node in nodes:
        made.write_node(top / f'node-{node}', node)
        if not crashed:
            (top / f'node-{node}' / '.kafka_cleanshutdown').write_text('{"version":0,"brokerEpoch":1}')
    for topic in range(int(partitions) // OF_A_TOPIC):
        name, uuid = f'topic-{topic}', struct.pack('>QQ', 1, topic + 1)
        records = [made.topic(name, uuid), *(made.partition(uuid, number, nodes, nodes, 0) for number in range(OF_A_TOPIC))]
        log.append(batch(records, offset=offset))
        moved_on = [records[0], *(made.partition(uuid, number, nodes, nodes, 3) for number in range(OF_A_TOPIC))]
        current.append(batch(moved_on, offset=offset))
        offset += len(records)
        for node in nodes:
            write_replicas(top / f'node-{node}', name, uuid, 1000000 + node, crashed)
    current.append(batch([producer_ids(2000, 1)], offset=offset))
    made.write_metadata(top / 'backup', f'{0:020}.log', b''.join(log))
    made.write_node(top / 'current', 1)
    made.write_metadata(top / 'current', f'{0:020}.log', b''.join(current))


main(*sys.argv[1:])
