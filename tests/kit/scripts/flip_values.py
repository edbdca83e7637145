#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""flip_values.py DIRECTORY COUNT SEED: prints how many flipped bits under a right checksum kmeta-verify misses.

Each trial flips one bit in the value of a random record of the metadata directory, and then restores the file.
"""
import pathlib
import random
import sys

from kit.batches import batches, resealed
from kit.commands import kmeta
from kit.trials import share


def main():
    directory, lot, missed = pathlib.Path(sys.argv[1]), random.Random(sys.argv[3]), 0
    kmeta('verify', '-q', directory)
    records = [(batch, record) for path in sorted(directory.iterdir()) if path.suffix in ('.log', '.checkpoint')
               for batch in batches(path) for record in batch.records()]
    flips = [(batch, record.position + lot.randrange(len(record.value)), lot.randrange(8))
             for batch, record in lot.choices(records, k=int(sys.argv[2]))]
    for batch, position, bit in share(flips):
        original, data = batch.path.read_bytes(), bytearray(batch.data)
        data[position] ^= 1 << bit
        batch.path.write_bytes(original[:batch.position] + resealed(data) + original[batch.end_position:])
        missed += kmeta('verify', '-q', directory, statuses=None).returncode not in (1, 2)
        batch.path.write_bytes(original)
    print(missed)


main()
