# SPDX-License-Identifier: Apache-2.0
"""kmeta history on logs that are made for one rule."""
import struct
from pathlib import Path

from kit import made
from kit.batches import batch, compact
from kit.commands import kmeta_json

NODE, LEVEL = Path('node'), made.feature('metadata.version', 14)


def test_a_gap_that_ends_at_a_snapshot_does_not_concern_later_changes():
    # The second batch confirms the offset of the first.
    later = batch([made.NO_OP, made.topic('t', bytes([7]) * 16)], offset=5) + batch([made.NO_OP], offset=7)
    made.write_metadata(NODE, f'{0:020}.log', batch([LEVEL]) + later)
    made.write_metadata(NODE, f'{5:020}-{1:010}.checkpoint', made.checkpoint([], [LEVEL], 1))
    assert [each['offset'] for each in kmeta_json('history', '--since=6', NODE, 'topics')] == [6]


def test_a_broker_of_release_4_removes_the_state_of_a_migration():
    features = made.array([compact(b'metadata.version') + struct.pack('>hhb', 7, 25, 0)])
    migrated, broker = bytes([1, 21, 0, 3, 0]), made.broker(1, False)
    made.write_metadata(NODE, f'{0:020}.log', batch([LEVEL, migrated]) + batch([broker[:-5] + features + broker[-4:]], offset=2))
    assert [(each['offset'], each['change']) for each in kmeta_json('history', NODE, 'zk-migration')][-1] == (2, 'removed')
