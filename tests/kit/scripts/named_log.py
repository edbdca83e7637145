#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""named_log.py FILE SIZE [damaged]: writes a segment of about SIZE bytes in which topics are created, renamed
and removed. Records also have ids of topics that do not exist yet, or no longer.

Some stretches only create topics, like most logs; in others, anything may happen. "damaged": batches that end
with the removal of a topic have wrong checksums.
"""
import random
import struct
import sys

from kit.batches import batch
from kit.replays import topic

TOPICS = 4000
LONGEST_NAME = 1000


def topic_id(number):
    return struct.pack('>QQ', 1, number + 1)


def new_leader(number, leader):
    return (b'\x01\x05\x00' + struct.pack('>i', leader) + topic_id(number) +
            b'\x01\x01\x04' + struct.pack('>i', leader))


def removal(number):
    return b'\x01\x09\x00' + topic_id(number) + b'\x00'


class Names:
    """The next random records."""

    def __init__(self):
        self.lot = random.Random(1)
        self.named = 0

    def next_topic(self):
        self.named += 1
        return topic(b'topic-%d' % self.named, self.named)

    def odd(self, number):
        lot = self.lot.random()
        if lot < 0.4:
            return topic(b'again-%d' % self.lot.randrange(TOPICS), number)
        if lot < 0.8:
            return removal(number)
        if lot < 0.9:
            return topic(b'a name with blanks', number)
        return topic(b'x' * (LONGEST_NAME + 1), number)

    def record(self, is_calm):
        # Also ids without a name yet.
        number = self.lot.randrange(1, self.named + 50)
        lot = self.lot.random()
        if lot < 0.05:
            return self.next_topic()
        if lot < 0.06 and not is_calm:
            return self.odd(number)
        return new_leader(number, self.lot.randrange(100))


def spoilt(data):
    data = bytearray(data)
    data[17] ^= 1
    return data


def main():
    path, size, *damaged = sys.argv[1:]
    names, offset = Names(), 0
    with open(path, 'wb') as file:
        while file.tell() < int(size):
            is_calm = file.tell() // (int(size) // 8) % 2 == 0
            values = [names.record(is_calm) for _ in range(names.lot.choice((1, 7, 60, 400)))]
            file.write(batch(values, offset=offset))
            offset += len(values)
            if damaged and names.lot.random() < 0.2:
                file.write(spoilt(batch([removal(names.named)], offset=offset)))
                file.write(batch([new_leader(names.named, 1)] * 9, offset=offset + 1))
                offset += 10


main()
