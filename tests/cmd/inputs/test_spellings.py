# SPDX-License-Identifier: Apache-2.0
"""test_spellings.py: a name that Kafka prints is accepted wherever that thing can be named."""
import subprocess
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.commands import BIN, TESTDATA, kmeta, wait_for

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'


def ask(line, word, log=NODE):
    command, *words = line.format(word).split()
    return kmeta(command, log, *words, statuses=(0, 1))


@pytest.mark.parametrize('line', ['configs {}', 'history configs/topic/{}', 'image configs/topic/{}/cleanup.policy',
                                  'diff --summary --since=5 --exclude={}'])
def test_an_id_stands_for_its_topic(line):
    assert ask(line, '6Iw0X54eRwa0cl6YaNpYAg').stdout == ask(line, 'orders').stdout != ask(line, 'absent').stdout


@pytest.mark.parametrize('line', ['dump --topic=tiny,{}', 'dump --not-topic={}', 'history {}', 'partitions {}', 'image {}',
                                  'partitions --topic={}', 'stat --topic={}', 'report --topic={}', 'diff --topic={}',
                                  'diff --summary -v --exclude={}'])
def test_a_partition_as_kafka_prints_it(line):
    done, same = ask(line, 'orders-3'), ask(line, 'orders/3')
    assert (done.stdout, done.returncode) == (same.stdout, same.returncode)
    assert 'as partition 3 of topic orders' in done.stderr


@pytest.mark.parametrize('line', ['topics orders-3', 'topics --topic=orders-3', 'diff -o sh --since=500 --topic=orders-3',
                                  'dump --topic=orders-99', 'dump --topic=orders-03'])
def test_where_such_a_word_is_only_a_topic(line):
    done = ask(line, '')
    assert done.returncode == 1 and "no topic named 'orders-" in done.stderr


A, B = b'a' * 16, b'b' * 16
FIRST = batch([made.topic('t', A), made.partition(A, 0, [1], [1], 0)])
SEGMENT = Path('node', METADATA, f'{0:020}.log')


def test_a_deleted_topic_keeps_its_name():
    made.write_metadata(Path('node'), SEGMENT.name, FIRST + batch([made.topic('t-0', B), made.remove_topic(B)], offset=2))
    assert [line.split()[0] for line in ask('dump --topic={}', 't-0', 'node').stdout.splitlines()] == ['2', '3']


@pytest.mark.parametrize('command, word', [('dump', '--topic=t-0'), ('history', 't-0')])
def test_a_follower_also_matches_a_later_topic(command, word):
    made.write_metadata(Path('node'), SEGMENT.name, FIRST)
    with open('out', 'w') as out, open('err', 'w') as err, \
            subprocess.Popen([BIN / 'kmeta', command, '--follow', 'node', word], stdout=out, stderr=err) as follower:
        try:
            assert wait_for(lambda: 't/0' in Path('out').read_text(), 30)
            with SEGMENT.open('ab') as log:
                log.write(batch([made.topic('t-0', B)], offset=2))
            assert wait_for(lambda: 't-0' in Path('out').read_text(), 30)
        finally:
            follower.kill()
    assert 'no topic named' not in Path('err').read_text()


@pytest.mark.parametrize(('topic_id', 'status'), [('YWFhYWFhYWFhYWFhYWFhYQ', 0), ('YmJiYmJiYmJiYmJiYmJiYg', 1)])
def test_a_partition_of_a_topic_without_a_name(topic_id, status):
    Path('part.log').write_bytes(batch([made.partition(A, 0, [1], [1], 0)], offset=10))
    done = ask('history --partial --topic={}/0', topic_id, 'part.log')
    assert (done.returncode, 'no topic named' in done.stderr) == (status, bool(status))
