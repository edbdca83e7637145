# SPDX-License-Identifier: Apache-2.0
"""A local time in the hour that repeats is a time that the log passes twice, if the log has both halves."""
from datetime import datetime
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.commands import environment, kmeta, kmeta_json

DAY = '2026-10-25T'
ONE_O_CLOCK = int(datetime.fromisoformat(f'{DAY}01:00+02:00').timestamp()) * 1000


def vienna():
    return environment(TZ='CET-1CEST,M3.5.0,M10.5.0/3')


def write_log(first=0, end=24, topics=(8, 14)):
    """Writes a batch every ten minutes from 01:00 on. The 8th and the 14th are at 02:20."""
    values = [made.topic(f'topic-{n}', bytes([n]) * 16) if n in topics else made.NO_OP for n in range(first, end)]
    values[0] = made.feature('metadata.version', 20)
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(
        batch([value], offset=n, time=ONE_O_CLOCK + 600_000 * (first + n)) for n, value in enumerate(values)))


def offsets(*words):
    return [record['offset'] for record in kmeta_json('dump', *words, 'node', env=vienna())]


def test_a_range_has_both_halves():
    write_log()
    assert offsets(f'--since={DAY}02:20', f'--until={DAY}02:30') == list(range(8, 16))


@pytest.mark.parametrize(('times', 'wanted'), [('{0}02:20', [8, 14]), ('{0}02:20..{0}02:30', [8, 9, 14, 15]),
                                               ('{0}01:50..{0}02:10', [5, 6, 7, 12, 13]),
                                               ('{0}02:40..{0}03:00', [10, 11, 16, 17, 18]),
                                               ('{0}02:20+01:00', [14]), ('{0}02:20+02:00', [8])])
def test_a_filter_compares_the_local_time_of_each_record(times, wanted):
    write_log()
    assert offsets(f'--time={times.format(DAY)}') == wanted


@pytest.mark.parametrize('words', ['topics node@{}', 'diff --since={} node', 'topics -- -@{}', 'recover -n node@{}'])
def test_a_state_is_refused_with_the_two_zones(words):
    write_log()
    log = Path('node', METADATA, f'{0:020}.log').read_bytes()
    said = kmeta(*words.format(f'{DAY}02:30').split(), env=vienna(), statuses=(2,), input=log, text=False).stderr
    assert f'use {DAY}02:30:00.000+02:00 or {DAY}02:30:00.000+01:00' in said.decode()


@pytest.mark.parametrize(('shape', 'topics'), [({'topics': (8, 20)}, ['topic-8']),
                                               ({'end': 12, 'topics': (8, 11)}, ['topic-8']),
                                               ({'first': 12, 'topics': (14, 17)}, ['topic-14'])])
def test_a_state_is_answered_across_no_ops_and_in_one_half(shape, topics):
    write_log(**shape)
    assert kmeta('topics', '--columns=topic', f'node@{DAY}02:30', env=vienna()).stdout.split()[1:] == topics


def test_a_range_in_a_log_with_only_the_first_half_ends_there():
    write_log(end=12)
    assert offsets(f'--since={DAY}02:20', f'--until={DAY}02:30') == [8, 9]
