# SPDX-License-Identifier: Apache-2.0
"""Report searches only some topics for the partitions that lose records with a log directory; a model searches all."""
import re
import struct

from kit.commands import kmeta_json
from kit.replays import BEGIN, END, NEW, broker, ids, record, tag, topic, uuid, write
from kit.trials import lots, told

BROKERS = (1, 2, 3)
PARTITIONS = [(number, index) for number in range(5) for index in range(3)]


def created(number, index, isr):
    return record(3, 0, struct.pack('>i', index), uuid(number), ids(*BROKERS), ids(*isr), ids(), ids(),
                  struct.pack('>iii', isr[0], 0, 0))


def changed(number, index, isr):
    tags = b'\2' + tag(0, ids(*isr))[1:] + tag(1, struct.pack('>i', isr[0]))[1:]
    return record(5, 0, struct.pack('>i', index), uuid(number), tags=tags)


def drawn_log(dice):
    """Returns the records, and how many partitions each registration empties, by its offset."""
    isrs = {key: dice.sample(BROKERS, dice.choice((1, 2, 3, 3, 3))) for key in PARTITIONS}
    records = [NEW, *(broker(node, 1000 + node) for node in BROKERS)]
    for (number, index), isr in isrs.items():
        records += [topic(b'topic-%d' % number, number)] * (index == 0) + [created(number, index, isr)]
    losses = {}
    for _ in range(60):
        keys = dice.sample(PARTITIONS, dice.randrange(1, 5))
        isrs |= {key: dice.sample(BROKERS, dice.choice((1, 2, 3, 3, 3))) for key in keys}
        changes = [changed(*key, isrs[key]) for key in keys]
        records += [BEGIN, *changes, END] if dice.random() < 0.3 else changes
        node = dice.choice(BROKERS)
        losses[len(records)] = list(isrs.values()).count([node])
        records.append(broker(node, 2000 + len(records)))
    return records, losses


def test_every_emptied_partition_is_counted():
    for number, dice in lots(20):
        records, losses = drawn_log(dice)
        write(f'node-{number}', records)
        start = dice.choice([0, *dice.sample(sorted(losses)[:40], 2)])
        events = kmeta_json('report', f'--offset={start}..', f'node-{number}')
        found = {event['offset']: int(count[1]) for event in events
                 if (count := re.search(r'records may be lost in (\d+) partition', event.get('detail', '')))}
        with told(number):
            assert found
            assert found == {offset: count for offset, count in losses.items() if count and offset >= start}
