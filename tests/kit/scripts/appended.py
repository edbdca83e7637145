# SPDX-License-Identifier: Apache-2.0
"""Appends records to the log of a node.

usage: appended.py DIRECTORY elections COUNT
       appended.py DIRECTORY settings NODE...     (max.connections for each of these nodes)
"""
import re
import sys
from pathlib import Path

from kit.batches import batch, batches
from kit.made import config, control_batch, leader_change


def elections(last, count):
    segment, offset, epoch = last.path, last.end, last.epoch
    epochs, state = segment.with_name('leader-epoch-checkpoint'), segment.with_name('quorum-state')
    lines = epochs.read_text().splitlines()[2:] + [f'{epoch + 1 + i} {offset + i}' for i in range(count)]
    epochs.write_text('\n'.join(['0', str(len(lines)), *lines, '']))
    state.write_text(re.sub(r'"leaderEpoch":\d+', f'"leaderEpoch":{epoch + count}', state.read_text()))
    return b''.join(control_batch([leader_change(1, [1])], offset + i, epoch + 1 + i, last.time) for i in range(count))


def settings(last, nodes):
    return batch([config(4, node, 'max.connections', '500') for node in nodes], offset=last.end, time=last.time, epoch=last.epoch)


if __name__ == '__main__':
    *_, last = batches(Path(sys.argv[1], '__cluster_metadata-0'))
    more = elections(last, int(sys.argv[3])) if sys.argv[2] == 'elections' else settings(last, sys.argv[3:])
    last.path.write_bytes(last.path.read_bytes() + more)
