# SPDX-License-Identifier: Apache-2.0
"""Appends records to the log of a node.

usage: appended.py DIRECTORY elections COUNT
       appended.py DIRECTORY settings NODE...     (max.connections for each of these nodes)
"""
import re
import struct
import sys
from pathlib import Path

from hostile_log import batch, compact


def end_of(segment: Path) -> tuple[int, int, int]:
    """The next offset, and the epoch and time of the last batch."""
    data, at = segment.read_bytes(), 0
    while True:
        base, length, epoch, delta, time = struct.unpack_from('>qii7xi8xq', data, at)
        at += 12 + length
        if at == len(data):
            return base + delta + 1, epoch, time


def elections(segment: Path, count: int) -> bytes:
    offset, epoch, time = end_of(segment)
    voters = b'\2' + struct.pack('>i', 1) + b'\0'
    one = batch([struct.pack('>hi', 0, 1) + voters + voters + b'\0'], [struct.pack('>hh', 0, 2)], time=time, control=True)
    epochs, state = segment.with_name('leader-epoch-checkpoint'), segment.with_name('quorum-state')
    lines = epochs.read_text().splitlines()[2:] + [f'{epoch + 1 + i} {offset + i}' for i in range(count)]
    epochs.write_text('\n'.join(['0', str(len(lines)), *lines, '']))
    state.write_text(re.sub(r'"leaderEpoch":\d+', f'"leaderEpoch":{epoch + count}', state.read_text()))
    # Offset and epoch are outside of the checksum.
    return b''.join(struct.pack('>q4si', offset + i, one[8:12], epoch + 1 + i) + one[16:] for i in range(count))


def settings(segment: Path, nodes: list[str]) -> bytes:
    offset, epoch, time = end_of(segment)
    return batch([b'\x01\x04\x00\x04' + compact(node.encode()) + compact(b'max.connections') + compact(b'500') + b'\x00'
                  for node in nodes], offset=offset, time=time, epoch=epoch)


if __name__ == '__main__':
    last = max(Path(sys.argv[1]).glob('__cluster_metadata-0/*.log'))
    more = elections(last, int(sys.argv[3])) if sys.argv[2] == 'elections' else settings(last, sys.argv[3:])
    last.write_bytes(last.read_bytes() + more)
