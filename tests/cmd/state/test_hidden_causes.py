# SPDX-License-Identifier: Apache-2.0
"""Causes that no single record names: a stalled controller, a replaced disk, and a replaced move."""
import struct
from pathlib import Path

import pytest
from kit import made
from kit.batches import TIME, batch
from kit.commands import TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

CASES = TESTDATA / 'cases'
NO_OP, TOPIC = b'\1\x14\0\0', b'T' * 16
START = [made.feature('metadata.version', 21), *(made.broker(node, False) for node in (1, 2, 3)), made.topic('t', TOPIC)]


def write_log(*steps):
    """Each step is the milliseconds since the previous one, and a record."""
    time, data = TIME, batch(START)
    for offset, (wait, value) in enumerate(steps, len(START)):
        time += wait
        data += batch([value], offset=offset, time=time)
    made.write_metadata(Path('node'), f'{0:020}.log', data)


def summary(*words):
    return kmeta('report', '--summary', *words, statuses=(0, 1)).stdout


def test_a_real_stall_is_on_the_line_of_the_fencing():
    entries = kmeta_json('report', '--summary', CASES / 'short-stall-is-blamed-on-the-brokers/node')
    [outage] = [each for each in entries if each.get('episode') in ('outage', 'pause')]
    assert outage['text'].endswith('nothing was written for 25s before the fencing')
    assert outage['episode'] == 'outage'


def test_a_stall_is_long_unusual_and_just_before_the_fencing():
    for number, lot in lots(100, fewest=40):
        beat, gap, after = lot.choice([500, 500, 2000]), lot.choice([8999, 9000, 19000, 20000, 29000]), lot.randint(0, 5)
        steps = [(beat, NO_OP)] * lot.randint(20, 90) + [(gap, NO_OP)] + [(500, NO_OP)] * after
        steps[-1] = steps[-1][0], made.fence(1)
        write_log((0, made.partition(TOPIC, 0, [1], [1], 0)), *steps)
        with told(number, [beat, gap, after]):
            assert (f'nothing was written for {gap // 1000}s' in summary('node')) == (gap >= max(9000, 10 * beat) and after <= 4)


def test_a_real_broker_returns_with_a_new_disk():
    assert 'broker 1 restarted; returned without a former log directory' in summary(
        '--offset=560..', CASES / 'replaced-disk-is-a-plain-restart/node')


@pytest.mark.parametrize('before, after, is_lost', [('a', 'b', True), ('ab', 'a', True), ('a', 'ab', False),
                                                    ('ab', 'ba', False), ('', 'a', False), ('a', '', False)])
def test_only_a_missing_directory_counts(before, after, is_lost):
    def registration(letters, incarnation):
        value = made.broker(4, True, *(letter.encode() * 16 for letter in letters))
        return value[:10] + incarnation + value[11:]
    steps = registration(before, b'x'), made.unfence(4), made.fence(4), registration(after, b'y'), made.unfence(4)
    write_log(*((1000, value) for value in steps))
    assert 'restarted' in summary('node')
    assert ('without a former log directory' in summary('node')) == is_lost


def test_a_real_replaced_move_is_a_warning_on_the_first_screen():
    screen = kmeta(CASES / 'rolled-back-move-is-all-well/node').stdout
    assert 'warning: topics/events/0' in screen and 'cancel the move' in screen


@pytest.mark.parametrize('isrs, steps', [([[1, 2, 3]], ['cancel']), ([[1, 2]], ['cancel']), ([[1, 3]], ['wait']),
                                         ([[3]], ['wait']), ([[1, 2, 3], [3]], ['cancel', 'wait'])])
def test_a_move_is_cancelled_only_if_the_remaining_replicas_are_in_sync(isrs, steps):
    write_log(*((0, b'\1\3\0' + struct.pack('>i', number) + TOPIC + b''.join(map(made.integers, ([1, 2, 3], isr, [3], [3]))) +
                 struct.pack('>iii', isr[0], 0, 0) + b'\0') for number, isr in enumerate(isrs)))
    text = kmeta('image', '--problems=reassignment-stuck', 'node').stdout + kmeta('image', '--problems', 'node').stdout
    assert [step for step, words in (('cancel', 'cancel the move'), ('wait', 'wait until every')) if words in text] == steps
