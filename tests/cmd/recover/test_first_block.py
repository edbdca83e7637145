# SPDX-License-Identifier: Apache-2.0
"""A directory's segment that begins with a block of another file is corrupt, and the rest of it is used."""

import shutil
from pathlib import Path

import pytest
from kit.batches import METADATA
from kit.commands import TESTDATA, kmeta

SOUND = TESTDATA / 'real/kraft-4.3-full/node-1'
BLOCK = 1024
OTHER_FILES = {
    'server log': b'[2026-11-24 14:15:21,357] INFO [KafkaRaftServer nodeId=1] Kafka Server started\n' * 20,
    'snapshot': next((SOUND / METADATA).glob('*580-*.checkpoint')).read_bytes(),
}


def overwritten(name, segment, position, content):
    node = Path(shutil.copytree(SOUND, name))
    with open(node / METADATA / f'{segment:020}.log', 'r+b') as file:
        file.seek(position)
        file.write(content)
    return node


@pytest.mark.parametrize('segment', [0, 310, 730])
@pytest.mark.parametrize('other', OTHER_FILES)
def test_two_copies_give_the_whole_log(other, segment):
    first = overwritten('first', segment, 0, OTHER_FILES[other][:BLOCK])
    second = overwritten('second', segment, 20 * BLOCK, bytes(512))
    kmeta('salvage', '--out=whole', first, second)
    assert kmeta('dump', '--json', 'whole').stdout == kmeta('dump', '--json', SOUND).stdout


@pytest.mark.parametrize('other', OTHER_FILES)
def test_a_recovery_needs_no_block_before_the_snapshot(other):
    node = overwritten('node', 310, 0, OTHER_FILES[other][:BLOCK])
    assert 'the state @1174' in kmeta('recover', '--voters=1', '--out=new', node, statuses=(1,)).stdout
