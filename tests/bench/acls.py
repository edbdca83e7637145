# SPDX-License-Identifier: Apache-2.0
"""acls.py FILE: writes a log of 50,000 topics and 100,000 ACLs. User:team-7 may use 100 topics, and User:mirror all."""

import random
import sys
from pathlib import Path

from kit.batches import batch
from kit.made import acl, broker, feature, partition, topic

TOPIC, LITERAL, PREFIXED, READ, WRITE, ALLOW = 2, 3, 4, 3, 4, 3
lot = random.Random(1)
records = [
    feature('metadata.version', 21),
    broker(1, False),
    acl(lot.randbytes(16), TOPIC, '*', LITERAL, 'User:mirror', '*', READ, ALLOW),
]
for number in range(50000):
    team, uuid = f'team-{number % 500}', lot.randbytes(16)
    name = f'{team}.events-{number}'
    records += [
        topic(name, uuid),
        partition(uuid, 0, [1], [1], 0),
        acl(lot.randbytes(16), TOPIC, name, LITERAL, f'User:writer-{number}', '*', WRITE, ALLOW),
        acl(lot.randbytes(16), TOPIC, name, PREFIXED, f'User:{team}', '*', READ, ALLOW),
    ]
Path(sys.argv[1]).write_bytes(b''.join(batch(records[at : at + 1000], offset=at) for at in range(0, len(records), 1000)))
