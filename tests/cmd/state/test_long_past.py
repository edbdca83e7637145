# SPDX-License-Identifier: Apache-2.0
"""Questions about the past of a long log reuse earlier work, and answer as if they did not."""
import re
import shutil
import struct
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch
from kit.commands import kmeta, kmeta_json
from kit.replays import uuid

FIRST, TOPICS, EVERY = 1000, 40, 1000
END = FIRST + TOPICS * EVERY
SEGMENT = f'{METADATA}/{FIRST:020}.log'
NO_OP = bytes([1, 20, 0, 0])


@pytest.fixture(scope='module')
def node(tmp_path_factory):
    """A record each second: a topic, and then a run of no-ops. The only snapshot is at the end."""
    home = tmp_path_factory.mktemp('long')
    topics = [made.topic(f'topic-{n}', uuid(n)) for n in range(TOPICS)]
    made.write_metadata(home, f'{FIRST:020}.log', b''.join(
        batch([NO_OP if n % EVERY else topics[n // EVERY]], offset=FIRST + n, time=TIME + 1000 * n) for n in range(END - FIRST)))
    made.write_metadata(home, f'{FIRST:020}.timeindex',
                        b''.join(struct.pack('>qi', TIME + 1000 * n, n) for n in range(50, END - FIRST, 50)))
    made.write_metadata(home, f'{END:020}-{1:010}.checkpoint',
                        made.checkpoint([], [made.feature('metadata.version', 20), *topics], 1))
    return home


def passes(node, *words):
    """Returns the bytes that the command reads, in sizes of the log. A process inherits the counts of its children."""
    counts = Path('/proc/self/io')
    if not counts.exists():
        pytest.skip('the kernel does not count reads')
    before = int(counts.read_text().split()[1])
    assert kmeta(*words, statuses=(0, 1)).stdout
    return (int(counts.read_text().split()[1]) - before) / (node / SEGMENT).stat().st_size


def table_after(node, offsets):
    return 'browse', '--print', '--command=GT' + ''.join(f':{offset}<Enter>' for offset in offsets), node


def test_each_jump_shows_the_state_of_its_offset(node):
    offsets = [35500, 14000, 33999, 1500, 40999, 22001]
    for count, offset in enumerate(offsets, 1):
        shown = kmeta(*table_after(node, offsets[:count])).stdout
        assert re.search(rf'\ntopics \D*{offset // EVERY}\b', shown), shown


def test_a_diff_of_two_past_points_continues_from_the_first(node):
    """Near the end of the log, it hardly matters how far a thread has read ahead."""
    words = '--partial', f'{node}@39500', f'{node}@40500'
    assert [change['key']['topic'] for change in kmeta_json('diff', *words, statuses=(1,))] == ['topic-39']
    assert passes(node, 'diff', *words) < 1.5 * passes(node, 'image', *words[:2])


def test_the_last_minutes_are_found_by_a_time_index_that_fits(node):
    words = 'dump', '--since=end-10m'
    shutil.copytree(node, 'wrong')
    Path('wrong', SEGMENT).with_suffix('.timeindex').write_bytes(struct.pack('>qi', TIME, END - FIRST - 10))
    assert kmeta(*words, node).stdout == kmeta(*words, 'wrong').stdout
    assert passes(node, *words, node) < passes(node, *words, 'wrong') - 0.7


def test_a_corrupt_batch_inside_a_run_of_no_ops_is_found(node):
    shutil.copytree(node, 'corrupt')
    data = bytearray((node / SEGMENT).read_bytes())
    data[data.index(struct.pack('>qi', 20500, 60)) + 17] ^= 1
    Path('corrupt', SEGMENT).write_bytes(data)
    assert '\n offset 20500 ' in kmeta('browse', '--print', '--command=)', 'corrupt').stdout
