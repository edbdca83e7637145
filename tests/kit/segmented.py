# SPDX-License-Identifier: Apache-2.0
"""segmented.py: a stopped broker whose replica of orders-0 has one record in each segment, and may have lost some."""
import shutil
from pathlib import Path

from kit import made
from kit.batches import batch

TOPIC = b'orders'.ljust(16)


def write_broker(node, fates, start=0, isr=(2, 3), configs=(), replicas=(2, 3)):
    """Segment N has the record N. `fates` has the suffixes of its files, and the last segment is whole."""
    home = Path(f'node-{node}')
    records = [made.feature('metadata.version', 25), made.broker(2, False), made.broker(3, False),
               made.topic('orders', TOPIC), made.partition(TOPIC, 0, list(replicas), list(isr), 0),
               *(made.config(2, 'orders', *config) for config in configs)]
    shutil.rmtree(home, ignore_errors=True)
    made.write_node(home, node, bytes([node] * 16))
    made.write_metadata(home, f'{0:020}.log',
                        made.control_batch([made.leader_change(2, [2])], 0, 1) + batch(records, offset=1))
    made.write_folder(home / 'orders-0', TOPIC, {0: start})
    made.write_offsets(home / 'replication-offset-checkpoint', {('orders', 0): len(fates) + 1})
    (home / '.kafka_cleanshutdown').touch()
    for offset, suffixes in enumerate([*fates, 'log index']):
        for suffix in suffixes.split():
            (home / f'orders-0/{offset:020}.{suffix}').write_bytes(made.message(offset, 0, -1) if 'log' in suffix else b'')
