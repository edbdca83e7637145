#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""large_batch.py FROM TO BYTES: appends one sound batch of so many bytes to TO, which repeats the metadata
records of the segment FROM."""
import sys

from kit.batches import CODEC, CONTROL, batch_around, batches, record

source, target, size = sys.argv[1:]
wanted = [each.value for batch in batches(source) if not batch.attributes & (CODEC | CONTROL) for each in batch.records()]
body, count = bytearray(), 0
while len(body) < int(size):
    body += record(wanted[count % len(wanted)], delta=count, time_delta=count % 3)
    count += 1
with open(target, 'ab') as file:
    file.write(batch_around(body, count, offset=5000, epoch=3, first_time=1730000000000, time=1730000000002))
