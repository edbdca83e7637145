#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""hostile_log.py FILE NAME...: writes a segment that creates a topic for each NAME. KEY=VALUE makes a config
of broker 1 instead, a JSON list of pairs a quota of that entity, and "level N" a metadata.version.

Names have the form of Python strings without quotes: hostile_log.py FILE '\\x1b[2J' '\\u202e'. Kafka would
refuse most of them, but a reader must survive them.
"""
import sys

from kit.batches import batch, compact
from kit.made import quota
from kit.replays import level, topic


def config(name):
    key, value = name.split(b'=', 1)
    return b'\x01\x04\x00\x04' + compact(b'1') + compact(key) + compact(value) + b'\x00'


def record(name, number):
    if name.startswith(b'[['):
        return quota(name)
    if name.startswith(b'level '):
        return level(int(name[6:]))
    return config(name) if b'=' in name else topic(name, number)


def main():
    names = [name.encode('latin-1', 'backslashreplace').decode('unicode_escape').encode('utf-8')
             for name in sys.argv[2:]]
    with open(sys.argv[1], 'wb') as file:
        file.write(batch([record(name, number) for number, name in enumerate(names)]))


if __name__ == '__main__':
    main()
