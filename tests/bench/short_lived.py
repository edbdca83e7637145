# SPDX-License-Identifier: Apache-2.0
"""short_lived.py FILE: writes a log of 100,000 topics, each of which is deleted after 1,000 more were created."""

import sys
from pathlib import Path

from kit.batches import batch
from kit.made import broker, feature, partition, remove_topic, topic

LIVE = 1000
groups = [[feature('metadata.version', 21), broker(1, False)]]
for number in range(1, 100001):
    uuid = number.to_bytes(16, 'big')
    groups.append([topic(f'job-{number}', uuid), partition(uuid, 0, [1], [1], 0)])
    if number > LIVE:
        groups.append([remove_topic((number - LIVE).to_bytes(16, 'big'))])
with Path(sys.argv[1]).open('wb') as log:
    offset = 0
    for records in groups:
        log.write(batch(records, offset=offset))
        offset += len(records)
