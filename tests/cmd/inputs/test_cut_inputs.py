# SPDX-License-Identifier: Apache-2.0
"""An input that was cut, emptied or filtered does not pass for a whole one."""
import os
import re
import shutil
import subprocess
import time
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.commands import BIN, TESTDATA, kmeta
from kit.trials import share

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
SEGMENT = f'{0:020}.log'


def tool_lines(offset, name):
    """Returns what kafka-dump-log prints for a batch that creates a topic."""
    uuid = bytes([offset + 1]) * 16
    data = batch([made.topic(name, uuid)], offset=offset)
    return (f'baseOffset: {offset} lastOffset: {offset} count: 1 baseSequence: -1 lastSequence: -1 producerId: -1 '
            f'producerEpoch: -1 partitionLeaderEpoch: 1 isTransactional: false isControl: false position: {offset * len(data)} '
            f'CreateTime: 1700000000000 size: {len(data)} magic: 2 compresscodec: none '
            f'crc: {int.from_bytes(data[17:21])} isvalid: true\n'
            f'| offset: {offset} CreateTime: 1700000000000 keySize: -1 valueSize: {len(made.topic(name, uuid))} sequence: -1 '
            f'headerKeys: [] payload: {{"type":"TOPIC_RECORD","version":0,"data":{{"name":"{name}",'
            f'"topicId":"{made.text_of(uuid)}"}}}}\n')


HEAD, LAST = f'Dumping {SEGMENT}\nLog starting offset: 0\n' + tool_lines(0, 'first'), tool_lines(1, 'later')


def count_in(text):
    done = kmeta('dump', '--count', '-', input=text, statuses=None)
    return done.returncode, done.stdout


def test_a_text_that_ends_inside_a_line_fails():
    line_end = LAST.index('\n')
    sizes = [size for size in range(3, len(LAST) - 1, 7) if size not in {line_end, line_end + 1}]
    for size in 1, 12, line_end - 1, line_end + 2, *share(sizes):
        assert count_in(HEAD + LAST[:size]) == (2, '1\n'), LAST[:size]
    assert count_in(HEAD + LAST[:100] + '\n') == (2, '1\n')


@pytest.mark.parametrize('end', ['', '\n', '\nkafka@host:~$ ', '\n[kafka@host ~]$ '])
def test_a_complete_last_line_needs_no_newline(end):
    assert count_in(HEAD + LAST.rstrip() + end) == (0, '2\n')


def test_an_array_without_its_end_fails():
    array = kmeta('dump', '--pretty', '--until=5', NODE).stdout.rstrip()
    assert count_in(array) == (0, '5\n')
    assert count_in(array + array[:1]) == count_in(array[:-1]) == (2, '5\n')


@pytest.mark.parametrize('words', ['--count', '--count --since=end-1d'])
@pytest.mark.parametrize('parts', [(HEAD.encode(), LAST.encode()), tuple(batch([made.NO_OP], offset=n) for n in (0, 1))],
                         ids=['text', 'log'])
def test_a_non_blocking_pipe_is_awaited(parts, words):
    reader, writer = os.pipe()
    os.set_blocking(reader, False)
    with subprocess.Popen([BIN / 'kmeta-dump', *words.split(), '-'], stdin=reader, stdout=subprocess.PIPE) as dump:
        for part in parts:
            time.sleep(0.05)
            os.write(writer, part)
        os.close(writer)
        os.close(reader)
        assert (dump.communicate(timeout=60)[0], dump.returncode) == (b'2\n', 0)


@pytest.mark.parametrize('operand', ['node', f'node/{METADATA}/{SEGMENT}'])
def test_a_reversed_dump_reports_a_segment_that_is_emptied_meanwhile(operand):
    values = [made.config(2, 'orders', 'retention.ms', 'x' * 1000)] * 100
    made.write_metadata(Path('node'), SEGMENT, b''.join(batch(values, offset=100 * n) for n in range(40)))
    made.write_metadata(Path('node'), f'{4000:020}.log', batch([made.NO_OP], offset=4000))
    with subprocess.Popen([BIN / 'kmeta-dump', '--reverse', operand], stdout=subprocess.PIPE, stderr=subprocess.PIPE) as dump:
        dump.stdout.read(10_000)
        Path('node', METADATA, SEGMENT).write_bytes(b'')
        _, said = dump.communicate(timeout=60)
    assert (dump.returncode, said.count(b'was truncated while it was being read')) == (2, 1)


@pytest.mark.parametrize('witness', ['leader-epoch-checkpoint', f'{0:020}.timeindex'])
def test_an_emptied_segment_is_no_empty_cluster(witness):
    made.write_metadata(Path('node'), SEGMENT, b'')
    shutil.copy(NODE / METADATA / witness, Path('node', METADATA))
    assert 'are missing: other files in the directory refer' in kmeta('topics', 'node', statuses=(2,)).stderr


def test_an_empty_segment_after_retention_has_lost_nothing():
    made.write_metadata(Path('node'), f'{580:020}.log', b'')
    made.write_metadata(Path('node'), 'leader-epoch-checkpoint', b'0\n1\n2 580\n')
    shutil.copy(NODE / METADATA / f'{580:020}-{2:010}.checkpoint', Path('node', METADATA))
    done = kmeta('topics', 'node')
    assert ('orders' in done.stdout, done.stderr) == (True, '')


def test_a_partial_table_of_an_excerpt_has_all_of_its_entities():
    lines = kmeta('dump', '--json', NODE).stdout.splitlines(keepends=True)
    Path('excerpt').write_text(''.join(line for line in lines if re.search('ACCESS_CONTROL_ENTRY_RECORD|NO_OP', line)))
    done = kmeta('acls', '--partial', 'excerpt', statuses=(2,))
    assert done.stdout.count('User:') == kmeta('acls', NODE).stdout.count('User:') == 5
    assert 'may be outdated' in done.stderr
