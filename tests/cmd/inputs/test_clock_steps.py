# SPDX-License-Identifier: Apache-2.0
"""A time that the log passes twice is refused as a point of state, and loses no record as the end of a range."""
import shutil
import struct
import subprocess
from datetime import datetime, timezone
from pathlib import Path

import pytest
from kit import made
from kit.batches import TIME, batch
from kit.commands import BIN, TESTDATA, kmeta
from kit.running_node import NO_OP
from kit.trials import lots, told

WHEN = '2026-05-29T10:30Z'


@pytest.mark.parametrize('words', ['quotas node@{}', 'dump -q node@{}', 'diff node@{} node', 'diff --since={} node',
                                   'topics --until={} node', 'verify node@{}', 'recover -n --force node@{} copy'])
def test_each_command_refuses(words):
    for name in 'node', 'copy':
        shutil.copytree(TESTDATA / 'cases/clock-was-ahead/node', name)
    said = kmeta(*words.format(WHEN).split(), statuses=(2,)).stderr
    assert said.count("is ambiguous (@3 or @8), because the controller's clock went back at offset 5") == 1


@pytest.mark.parametrize('command', ['dump', 'dump --reverse', 'history --leaders', 'stat --json', 'report --json'])
def test_a_range_takes_the_offset_that_loses_nothing(command):
    node = TESTDATA / 'cases/clock-was-ahead/node'
    for option, offset in ('since', 3), ('until', 8):
        by_time, by_offset = (kmeta(*command.split(), f'--{option}={end}', node, statuses=(0, 1)) for end in (WHEN, offset))
        assert by_time.stdout == by_offset.stdout


def piped(words, path):
    with Path(path).open('rb') as log:
        return kmeta(*words.split(), stdin=log, statuses=(0, 1, 2))


@pytest.mark.parametrize('words', ['quotas -- -@{}', 'image --json -- -@{}', 'dump --count --until={} -', 'stat --until={} -',
                                   'history --until={} - topics', 'history --leaders --until={} -', 'report --until={} -',
                                   'diff -- -@{} copy', 'diff --log -- -@{} copy', 'verify -- -@{}'])
def test_a_pipe_is_read_to_its_end_for_a_step(words):
    shutil.copytree(TESTDATA / 'cases/clock-was-ahead/node', 'copy')
    segment = next(Path('copy').glob('**/*.log'))
    done = piped(words.format(WHEN), segment)
    assert (done.returncode, "clock went back at offset 5; use an offset instead" in done.stderr + done.stdout) == (2, True)
    assert piped(words.format('2030-01-01T00:00Z'), segment).returncode < 2


def test_a_pipe_that_follows_a_running_node_ends_at_the_present():
    now = int(datetime.now(timezone.utc).timestamp() * 1000)
    log = [batch([NO_OP], offset=n, time=time) for n, time in enumerate((TIME, TIME + 9000, now, TIME))]
    Path('log').write_bytes(b''.join(log))
    done = piped(f'dump --count --until=@{TIME + 5000} -', 'log')
    assert (done.returncode, done.stdout) == (0, '1\n')


def test_a_stalled_pipe_hides_no_step():
    before, after = (b''.join(batch([NO_OP], offset=first + n, time=TIME + 1000 * n) for n in range(2000))
                     for first in (0, 2000))
    with subprocess.Popen([BIN / 'kmeta-dump', '--count', f'--until=@{TIME + 500}', '-'],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as dump:
        dump.stdin.write(before)
        dump.stdin.flush()
        with pytest.raises(subprocess.TimeoutExpired):
            dump.wait(timeout=3)
        _, said = dump.communicate(after, timeout=60)
    assert dump.returncode == 2 and b'clock went back at offset 2000' in said


def test_a_repeated_segment_is_no_step_of_the_clock():
    Path('log').write_bytes(2 * b''.join(batch([NO_OP], offset=n, time=TIME + 1000 * n) for n in range(5)))
    done = piped(f'dump --count --until=@{TIME + 2500} -', 'log')
    assert (done.returncode, done.stdout) == (0, '3\n')


def test_a_wrong_offset_hides_no_later_step_in_a_pipe():
    log = [batch([NO_OP], offset=0 if n == 8 else n, time=TIME + 1000 * (n % 10)) for n in range(20)]
    Path('log').write_bytes(b''.join(log))
    assert 'clock went back at offset 10' in piped(f'dump --count --until=@{TIME + 2500} -', 'log').stderr


def test_a_range_ends_after_the_last_of_several_steps():
    log = [batch([NO_OP], offset=n, time=TIME + 1000 * seconds) for n, seconds in enumerate((0, 9, 1, 9, 2, 9, 10))]
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(log))
    assert kmeta('dump', '-q', '--count', f'--until=@{TIME + 5000}', 'node').stdout == '5\n'


def test_the_clock_skew_of_a_real_failover_fails_no_range():
    node = TESTDATA / 'real/kraft-3.3/node-1'
    assert kmeta('dump', '--count', '--since=2026-11-24T14:19:42.730Z', node).stdout == '773\n'


def time_index(times):
    entries = [(time, offset) for offset, time in enumerate(times) if time > max(times[:offset], default=0)]
    return b''.join(struct.pack('>qi', *entry) for entry in entries[::5])


def test_only_a_time_within_a_step_is_ambiguous():
    seen = set()
    for number, dice in lots(100, lambda: len(seen) == 2):
        first, ahead, home = dice.randrange(1, 150), dice.choice([0, 30_000, 900_000]), Path(str(number))
        times = [TIME + 10_000 * offset + ahead * (first <= offset < first + 3) for offset in range(300)]
        made.write_metadata(home, f'{0:020}.log', b''.join(batch([made.producer_ids(1, n)], offset=n, time=time)
                                                           for n, time in enumerate(times)))
        if dice.random() < 0.7:
            made.write_metadata(home, f'{0:020}.timeindex', time_index(times) + bytes(dice.choice([0, 1200])))
        asked = TIME + 10_000 * dice.randrange(300) + 5000
        is_ambiguous = times[first + 3] < asked < times[first + 2]
        when = datetime.fromtimestamp(asked // 1000, timezone.utc).isoformat()
        with told(number):
            said = kmeta('dump', '--count', f'{home}@{when}', statuses=(2 * is_ambiguous,)).stderr
            assert ('is ambiguous' in said) == is_ambiguous
        seen.add(is_ambiguous)
    assert len(seen) == 2


def test_a_step_after_an_outage_does_not_concern_a_time_in_the_outage():
    log = [batch([NO_OP], offset=n, time=TIME + minutes * 60_000) for n, minutes in enumerate((0, 1, 300, 298, 299))]
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(log))
    done = kmeta('dump', '-q', '--count', '--until=2023-11-15T00:00Z', 'node')
    assert (done.stdout, done.stderr) == ('2\n', '')


def write_timed_log(*batches):
    """Each is its time in seconds and a record, or None for one that is missing."""
    log = [batch([each[1]], offset=n, time=TIME + 1000 * each[0]) for n, each in enumerate(batches) if each]
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(log))
    return next(Path('node').glob('*/*.log'))


LEVEL, ORDERS = made.feature('metadata.version', 20), made.topic('orders', b'o' * 16)


def test_a_step_that_is_corrected_at_once_is_found_far_after_the_time():
    idle = [(second, NO_OP) for second in range(2, 9000)]
    write_timed_log((0, LEVEL), (1, ORDERS), *idle, (5, made.remove_topic(b'o' * 16)), (9001, NO_OP))
    assert 'is ambiguous (@6 or @9001)' in kmeta('topics', f'node@@{TIME + 5500}', statuses=(2,)).stderr
    assert kmeta('dump', '--count', '--type=REMOVE_TOPIC', f'--until=@{TIME + 5500}', 'node').stdout == '1\n'


@pytest.mark.parametrize(('between', 'status'), [((10, NO_OP), 0), ((10, made.producer_ids(1, 1)), 2), (None, 2)])
def test_a_time_is_refused_only_if_the_two_states_can_differ(between, status):
    segment = write_timed_log((0, LEVEL), (1, ORDERS), (9, NO_OP), between, (2, NO_OP), (11, made.remove_topic(b'o' * 16)))
    for done in kmeta('topics', f'node@@{TIME + 5000}', statuses=None), piped(f'topics -- -@@{TIME + 5000}', segment):
        assert (done.returncode, 'orders' in done.stdout, 'is ambiguous' in done.stderr) == (status, not status, bool(status))


def test_the_end_is_the_time_of_the_last_batch():
    write_timed_log((0, LEVEL), (30_000, NO_OP), (100, ORDERS), (101, NO_OP))
    assert 'orders' in kmeta('dump', '--type=TOPIC', '--time=end-10s..', 'node').stdout
