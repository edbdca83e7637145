# SPDX-License-Identifier: Apache-2.0
"""A rewind with its shortcut gives the state of the plain rewind, on cut, damaged and growing logs."""
import shutil
import struct
from collections import Counter
from pathlib import Path

from kit import made
from kit.batches import METADATA, TIME, batch, unsigned
from kit.commands import BIN, kmeta, run
from kit.trials import lots, told

BEGIN, END, ABORT, UNKNOWN = (bytes([1, kind, 0, 0]) for kind in (23, 24, 25, 99))
CLEAR_ELR = b'\x01\x1c\x00\x01\x00'
ISR, LEADER, REPLICAS, RECOVERY, ELR, UNKNOWN_TAG = 0, 1, 2, 5, 6, 40
BROKERS, PARTITIONS = [1, 2, 3, 4, 5], range(3)


def change(lot, uuid):
    def some(least):
        return made.integers(lot.sample(BROKERS, lot.randint(least, 5)))

    values = {ISR: some(0), LEADER: struct.pack('>i', lot.choice([-1, *BROKERS])), REPLICAS: some(1),
              RECOVERY: bytes([lot.randrange(2)]), ELR: some(0), UNKNOWN_TAG: b'?'}
    chances = {ISR: .7, LEADER: .5, REPLICAS: .03, RECOVERY: .03, ELR: .03, UNKNOWN_TAG: .001}
    tags = [unsigned(tag) + unsigned(len(values[tag])) + values[tag] for tag in values if lot.random() < chances[tag]]
    return b'\x01\x05\x02' + struct.pack('>i', lot.choice(PARTITIONS)) + uuid + unsigned(len(tags)) + b''.join(tags)


def creation(uuid):
    return [made.topic(uuid.hex(), uuid), *(made.partition(uuid, number, [1, 2, 3], [1, 2], 0) for number in PARTITIONS)]


def draw_steps(lot):
    """Yields lists of batches, between which a snapshot may be taken."""
    topics = [lot.randbytes(16) for _ in range(4)]
    yield [[made.feature('metadata.version', 25)], *map(creation, topics)]
    for kind in lot.choices(['changes', 'idle', 'transaction', 'topic', 'clear'], [30, 4, 2, 1, 1], k=60):
        changes = [change(lot, lot.choice(topics)) for _ in range(lot.randint(1, 4))]
        if kind == 'topic':
            topics.append(lot.randbytes(16))
            yield [creation(topics[-1]), [made.remove_topic(topics.pop(0))]]
        else:
            yield {'changes': [changes], 'idle': [[made.NO_OP]] * 6, 'clear': [[CLEAR_ELR]],
                   'transaction': [[BEGIN, *changes], [lot.choice((END, ABORT))]]}[kind]


def write_node(lot, harm):
    """Returns the segment, the bytes that it still lacks, and the offsets before its snapshot."""
    steps, log, ends, at = list(draw_steps(lot)), [], [], lot.randrange(12, 45)
    if harm in ('partition', 'topic', 'unknown'):
        last_topic = steps[0][-1]
        steps[at] = [{'partition': last_topic[1:], 'topic': last_topic, 'unknown': [UNKNOWN]}[harm]]
    offset = 0
    for step in steps:
        log.append(b'')
        for records in step:
            log[-1] += batch(records, offset=offset, time=TIME + 10 * offset - 200 * (lot.random() < .03))
            offset += len(records)
        ends.append(offset)
    first, last = lot.randrange(1, 10), lot.randrange(45, 55)
    shutil.rmtree('node', ignore_errors=True)
    Path('whole.log').write_bytes(b''.join(log))
    Path('node', METADATA).mkdir(parents=True)
    kmeta('recover', '-q', '--exact', '--force', f'whole.log@{ends[at - 1 if harm in ("snapshot", "unknown") else last]}',
          '--out=new.checkpoint', statuses=(0, 1))
    Path('new.checkpoint').rename(f'node/{METADATA}/{ends[last]:020}-{1 + (harm == "epoch"):010}.checkpoint')
    log[at] = {'gap': b'', 'repeat': log[at] + log[at - 2], 'bit': log[at][:-1] + b'\xff'}.get(harm, log[at])
    segment = Path('node', METADATA, f'{ends[first - 1]:020}.log')
    segment.write_bytes(b''.join(log[first:at if harm == 'cut' else last + 1]))
    return segment, b''.join(log[last + 1:]) * (harm != 'cut'), range(ends[first - 1] - 1, ends[last])


def test_the_shortcut_gives_the_state_of_the_plain_rewind():
    harms = ['partition', 'topic', 'unknown', 'snapshot', 'epoch', 'gap', 'repeat', 'bit', 'cut', *[None] * 15]
    ways = Counter()
    for number, lot in lots(10 * len(harms), fewest=len(harms)):
        with told(number):
            segment, more, offsets = write_node(lot, harms[number % len(harms)])
            points = [lot.choice((each, f't{TIME + 10 * each}')) for each in lot.sample(offsets, 12)]
            ways.update(run(BIN / 'tests/rewinds', 'node', segment, *points, input=more, text=False).stdout.split())
    print(ways)
    assert ways[b'shortcut'] > ways[b'plain'] > 0
