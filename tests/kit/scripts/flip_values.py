#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""flip_values.py DIRECTORY COUNT SEED: prints how many flipped bits under a right checksum kmeta-verify notices.

Each trial flips one bit in the value of a random record of the metadata directory, and then restores the file.
"""
import pathlib
import random
import sys

from kit.batches import batches, resealed
from kit.commands import kmeta


def main():
    directory, lot, noticed = pathlib.Path(sys.argv[1]), random.Random(sys.argv[3]), 0
    kmeta('verify', '-q', directory)
    records = [(batch, record) for path in sorted(directory.iterdir()) if path.suffix in ('.log', '.checkpoint')
               for batch in batches(path) for record in batch.records()]
    for batch, record in lot.choices(records, k=int(sys.argv[2])):
        original, data = batch.path.read_bytes(), bytearray(batch.data)
        data[record.position + lot.randrange(len(record.value))] ^= 1 << lot.randrange(8)
        batch.path.write_bytes(original[:batch.position] + resealed(data) + original[batch.end_position:])
        noticed += kmeta('verify', '-q', directory, statuses=None).returncode in (1, 2)
        batch.path.write_bytes(original)
    print(noticed)


main()
