#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""flip_values.py DIRECTORY COUNT SEED: prints how many flipped bits under a right checksum kmeta-verify notices.

Each trial flips one bit in the value of a random record of the metadata directory, and then restores the file.
"""
import os
import pathlib
import random
import struct
import subprocess
import sys

from kit.batches import crc32c


def varint(data, at):
    value = shift = 0
    while True:
        value |= (data[at] & 127) << shift
        at, shift = at + 1, shift + 7
        if data[at - 1] < 128:
            return (value >> 1) ^ -(value & 1), at


def values(path):
    """Yields the bounds of each record's batch, and the positions of its value."""
    data, start = path.read_bytes(), 0
    while start < len(data):
        at, end = start + 61, start + 12 + struct.unpack_from('>i', data, start + 8)[0]
        while at < end:
            size, body = varint(data, at)
            at = body + 1
            for _ in 'time', 'offset', 'size of the key':
                number, at = varint(data, at)
            length, at = varint(data, at + max(number, 0))
            yield path, start, end, range(at, at + length)
            at = body + size
        start = end


def main():
    directory, lot, noticed = pathlib.Path(sys.argv[1]), random.Random(sys.argv[3]), 0
    verify = [f'{os.environ["KMETA_BIN"]}/kmeta-verify', '-q', directory]
    subprocess.run(verify, check=True)
    records = [each for path in sorted(directory.iterdir()) if path.suffix in ('.log', '.checkpoint') for each in values(path)]
    for path, start, end, value in lot.choices(records, k=int(sys.argv[2])):
        original = path.read_bytes()
        data = bytearray(original)
        data[lot.choice(value)] ^= 1 << lot.randrange(8)
        struct.pack_into('>I', data, start + 17, crc32c(data[start + 21:end]))
        path.write_bytes(data)
        noticed += subprocess.run(verify, capture_output=True).returncode in (1, 2)
        path.write_bytes(original)
    print(noticed)


main()
