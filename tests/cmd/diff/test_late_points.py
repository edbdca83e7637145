# SPDX-License-Identifier: Apache-2.0
"""A point after the end of a log is refused where the end would give a false answer."""
import gzip
from pathlib import Path

import pytest
from kit import made
from kit.batches import TIME, batch
from kit.commands import kmeta


@pytest.fixture(autouse=True)
def logs():
    values = [made.feature('metadata.version', 20), *(made.topic(f'topic-{n}', bytes([n]) * 16) for n in range(1, 10))]
    log = [batch([value], offset=n, time=TIME + 1000 * n) for n, value in enumerate(values)]
    for node, (name, end) in enumerate({'ahead': 10, 'behind': 5, 'also-behind': 5}.items()):
        made.write_node(Path(name), node)
        made.write_metadata(Path(name), f'{0:020}.log', b''.join(log[:end]))
    Path('behind.gz').write_bytes(gzip.compress(b''.join(log[:5])))


@pytest.mark.parametrize('words', [
    'diff -q --since=-1h behind', 'diff --since=6 behind', 'diff behind@-1h behind', 'diff behind@-1h ahead@-1h',
    'diff behind@8 behind@9', 'diff behind@-1h behind@now', 'diff behind@8 behind@end', 'diff behind@8 ahead@2',
    'diff behind.gz@-1h ahead', 'diff behind@-3h behind@-2h behind@-1h', 'diff ahead@8 behind@8',
    'diff --until=8 behind ahead', 'diff --log ahead@8 behind@8', 'diff ahead@8 behind.gz@8', 'diff -- ahead@8 -@8',
    'diff behind.gz@-2h behind.gz@-1h', 'diff behind.gz@-2h behind.gz@now', 'diff behind.gz@8 behind.gz@9',
    'diff behind@-1h behind@5',
    'image -o hash behind@8', 'image -o hash -- -@8', 'recover -n behind@8', 'recover -n behind@8 also-behind'])
def test_a_point_that_the_log_does_not_reach_is_refused(words):
    with Path('behind.gz').open('rb') as log:
        done = kmeta(*words.split(), stdin=log, statuses=(2,))
    assert ('is after the end of the log (@5' in done.stderr, done.stdout) == (True, '')


@pytest.mark.parametrize(('words', 'status'), [
    ('diff behind@2 behind@8', 1), ('diff --since=2 --until=-1h behind', 1), ('diff behind@now behind', 0),
    ('diff --since=now behind', 0), ('diff --since=5 behind', 0), ('diff ahead@5 behind@5', 0),
    ('diff ahead behind@-1h', 1), ('diff behind@8 behind@2 behind@3', 1), ('image -o hash behind@5', 0),
    ('topics behind@8', 0), ('diff behind@8 behind@2', 1), ('diff -o sh behind@-1h behind@2', 1),
    ('diff behind.gz@8 behind.gz@2', 1), ('diff behind@8 behind@end-2s', 1)])
def test_a_late_end_is_the_end(words, status):
    assert kmeta(*words.split(), statuses=None).returncode == status


@pytest.mark.parametrize('points', [('behind@8', 'behind@9'), ('behind@-2h', 'behind@-1h')])
def test_a_refused_diff_does_not_say_that_it_uses_the_end(points):
    assert 'using the end' not in kmeta('diff', *points, statuses=(2,)).stderr


def test_an_undo_can_go_back_from_a_snapshot_that_is_newer_than_the_log():
    state = [made.feature('metadata.version', 20), made.topic('newer', bytes([9]) * 16)]
    made.write_metadata(Path('behind'), f'{8:020}-{1:010}.checkpoint', made.checkpoint([], state, 1))
    assert '- topics/newer' in kmeta('diff', 'behind@9', 'behind@5', statuses=(1,)).stdout


def test_the_refusal_suggests_to_count_from_the_end():
    assert 'use --since=end-1d' in kmeta('diff', '--since=-1d', 'behind', statuses=(2,)).stderr
    assert 'Use @end-1d' in kmeta('diff', 'behind@-1d', 'behind', statuses=(2,)).stderr
