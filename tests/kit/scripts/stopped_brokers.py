#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Write a log in which brokers without partitions are fenced at random, and print where one was stopped.

usage: stopped_brokers.py FILE SEED

A broker was stopped if its next record fences it again, and no batch up to that one is more than a minute later.
"""

import random
import struct
import sys
from pathlib import Path

from kit.batches import batch
from kit.replays import OLD, broker, record, tag

BROKERS, SESSION = range(1, 6), 60000


def was_stopped(changes, index):
    time, node, _ = changes[index]
    for later, other, fences in changes[index + 1:]:
        if later - time > SESSION:
            return False
        if other == node:
            return fences
    return False


def main():
    dice, time = random.Random(sys.argv[2]), 1700000000000
    log = batch([OLD, *map(broker, BROKERS)], time=time)
    first = 1 + len(BROKERS)
    changes = [(time, node, False) for node in BROKERS]
    for _ in range(2000):
        time += dice.choice((0, 100, 9000, 30000, SESSION, -SESSION // 2))
        changes.append((time, dice.choice((0, *BROKERS)), dice.random() < .6))
    is_fenced = dict.fromkeys(BROKERS, True)
    for index, (time, node, fences) in enumerate(changes):
        change = record(17, 0, struct.pack('>iq', node, 1), tags=tag(0, b'\1' if fences else b'\xff'))
        log += batch([change if node else record(20, 0)], offset=first + index, time=time)
        if node and fences and not is_fenced[node] and was_stopped(changes, index):
            print(first + index)
        is_fenced[node] = fences
    Path(sys.argv[1]).write_bytes(log)


if __name__ == '__main__':
    main()
