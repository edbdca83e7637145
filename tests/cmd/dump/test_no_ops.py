# SPDX-License-Identifier: Apache-2.0
"""Compares the fast path for runs of no-ops with the plain path, also with a fault inside a run.

The plain path reads a twin of each log, whose no-ops have the unused attribute byte of the record set.
"""
import re
import struct

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch, batch_around, record, split
from kit.commands import environment, kmeta, kmeta_json
from kit.trials import lots, told

NO_OP = record(b'\x01\x14\x00\x00')
BODIES = {'fast': NO_OP, 'plain': NO_OP[:1] + b'\x01' + NO_OP[2:]}
FAULTS = [None, 'crc', 'bit', 'gap', 'overlap', 'epoch', 'clock', 'times', 'producer', 'cut', 'index', None]
FIRST = [made.feature('metadata.version', 20), made.topic('orders', b'\1' * 16)]


def write_log(home, body, pauses, fault, place, bit):
    """A pause of None stands for a config. The log has an index, and a snapshot inside a run."""
    log, index, offset, time, state = bytearray(batch(FIRST)), b'', len(FIRST), TIME, []
    for number, pause in enumerate(pauses):
        here = fault if number == place else None
        if number == len(pauses) // 3:
            made.write_metadata(home, f'{offset:020}-0000000001.checkpoint', made.checkpoint([], FIRST + state, 1))
        offset += {'gap': 3, 'overlap': -1}.get(here, 0)
        time += -70000 if here == 'clock' else pause or 0
        odd = {'epoch': {'epoch': 2}, 'times': {'first_time': time - 1}, 'producer': {'producer': 5}}.get(here, {})
        if pause is None:
            state = [made.config(2, 'orders', 'retention.ms', str(number))]
        data = bytearray(batch_around(record(state[0]) if pause is None else body, 1, time, offset=offset, **odd))
        if here in ('crc', 'bit'):
            data[17 + bit // 8 % (4 if here == 'crc' else 55)] ^= 1 << bit % 8
        if number % 57 == 56 or here == 'index':
            index += struct.pack('>ii', offset + (here == 'index'), len(log))
        log += data[:30] if here == 'cut' else data
        offset += 1
    made.write_metadata(home, f'{0:020}.log', log)
    made.write_metadata(home, f'{0:020}.index', index)


def answer(home, question):
    done = kmeta(*question.split(), cwd=home, statuses=(0, 1, 2))
    text = (done.stdout + done.stderr).replace(str(home), '')
    return done.returncode, re.sub(r'(?<=ed )[0-9a-f]{8}\b', 'CRC', text).split('\n')


def test_runs_give_the_same_answers(tmp_path):
    for number, lot in lots(len(FAULTS)):
        count = lot.choice([300, 5000])
        pauses = lot.choices([None, 0, 500, 100000], [1, 10, 300, 1], k=count)
        fault, place, bit = FAULTS[number % len(FAULTS)], lot.randrange(count // 2, count), lot.randrange(440)
        for name, body in BODIES.items():
            made.write_node(tmp_path / f'{number}{name}/n', 1)
            write_log(tmp_path / f'{number}{name}/n', body, pauses, fault, place, bit)
        a, b = sorted(lot.sample(range(count), 2))
        for question in ['dump --json --salvage n', 'dump --fold --salvage n', 'dump --fold --reverse --salvage n',
                         f'dump --fold --tail=2 n@{b}', f'dump --fold --offset=..{a},{b}.. n', f'dump -n {a + 1} n',
                         'dump --topic=orders n', 'dump --json --since=end-60s --until=end-9s n',
                         'dump --fold --time=end-60s..end-9s n', 'stat --json n', f'stat --json --since={a} n@{b}',
                         'report --json n', f'report --json --since={a} n@end-9s', f'image n@{b}', 'image n@end-20s',
                         'image --problems n', f'history n@{b} orders', 'verify --json n', 'info --json n']:
            with told(number, [fault, question]):
                assert answer(tmp_path / f'{number}fast', question) == answer(tmp_path / f'{number}plain', question)


@pytest.mark.parametrize('zone', ['UTC', 'IST-5:30', 'ODD-0:00:17'])
@pytest.mark.long
def test_printed_runs_are_the_same_in_any_zone_and_with_threads(tmp_path, zone):
    """The configs are enough to start threads."""
    for name, body in BODIES.items():
        write_log(tmp_path / name, body, [499] * 1100 + [None] * 11000 + ([None] + [499] * 3000) * 3, None, 0, 0)
    for options in '-j1', '-j2', '-j3 --json', '-j2 -n 15000', '-j2 --tail=5000', '-j2 --grep=:59.':
        fast, plain = (kmeta('dump', *options.split(), tmp_path / name, env=environment(TZ=zone)).stdout for name in BODIES)
        assert fast.split('\n') == plain.split('\n')


def write_run(path, body, first, time, pauses):
    """A large batch comes first, so that the positions of the run reach the next million."""
    log = bytearray(batch([made.config(2, 'orders', 'padding', 'x' * 20000)] * 99, offset=first - 99, time=time))
    for offset, pause in enumerate(pauses, first):
        time += pause
        log += batch_around(body, 1, time, offset=offset)
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(log)
    return log


def with_checksums_of(log, text):
    crcs = {each.position: each.crc for each in split(log)}
    return re.sub(r'(position: (\d+) .* crc: )\d+', lambda found: f'{found[1]}{crcs[int(found[2])]}', text)


def test_the_kafka_format_of_runs_is_that_of_single_no_ops(tmp_path):
    """The twins differ in their checksums, so those of the runs are compared with the file's."""
    options = ['', '-j2', '--cluster-metadata-decoder', '--print-data-log', '--deep-iteration', '-n 700', '--count',
               '--skip-record-metadata --print-data-log', '--print-data-log --deep-iteration --max-message-size=100',
               '--print-data-log --max-bytes=2000000', '--tail=5', '--reverse', '--fold', '--type=NO_OP']
    for number, lot in lots(2 * len(options), fewest=5):
        first = max(99, 10 ** lot.randint(2, 18) - lot.randrange(1500))
        time = lot.choice([TIME, 0, 10 ** lot.randint(6, 18) - lot.randrange(600_000)])
        pauses = lot.choices([0, 1, 500, 999_999], [5, 5, 300, 1], k=1500)
        words = options[number % len(options)].split()
        words = words if any(word.startswith(('--cluster', '--print', '--deep')) for word in words) else ['-o', 'kafka', *words]
        logs = {name: write_run(tmp_path / name / 'x.log', body, first, time, pauses) for name, body in BODIES.items()}
        fast, plain = (kmeta('dump', *words, 'x.log', cwd=tmp_path / name).stdout for name in BODIES)
        with told(number, [' '.join(words), f'offset {first}, time {time}']):
            assert fast.split('\n') == with_checksums_of(logs['fast'], plain).split('\n')


def test_a_run_has_checksums_of_each_length(tmp_path):
    """The checksum is linear in the bits of the time, so these times were solved for. Each follows a no-op to copy from."""
    times = (1099522598116, 1099607867171, 1099708580113, 1099761974313, 1099884996731, 1100689690124, 1100702643875,
             1100836498525, 1100946099278, 1101401428801)
    pauses = [pause for before, time in zip((times[0] - 9, *times), times) for pause in (time - before - 2, 1, 1)]
    log = write_run(tmp_path / 'x.log', NO_OP, 5000, times[0] - 9, pauses)
    crcs = [str(each.crc) for each in split(log)]
    assert {len(crc) for crc in crcs} == set(range(1, 11))
    assert re.findall(r' crc: (\d+) isvalid: true\n\| ', kmeta('dump', '-o', 'kafka', tmp_path / 'x.log').stdout) == crcs


@pytest.mark.long
def test_a_long_segment_is_read_backwards_in_blocks(tmp_path):
    made.write_node(tmp_path / 'n', 1)
    write_log(tmp_path / 'n', NO_OP, ([None] + [500] * 4999) * 10, None, 0, 0)
    segment = tmp_path / 'n' / METADATA / f'{0:020}.log'
    whole = segment.read_bytes()
    # The reader searches for a batch about 1 MiB before the end.
    for distance, size in [(0, 0), (500, 5), *(((1 << 20) + shift, 72) for shift in (-72, 0, 72)), (3 << 19, 9)]:
        segment.write_bytes(whole[:len(whole) - distance - size] + whole[len(whole) - distance:])
        forwards, backwards = (kmeta('dump', '--json', '--salvage', *words, segment, statuses=(0, 2))
                               for words in ([], ['--reverse']))
        assert backwards.stdout.splitlines() == forwards.stdout.splitlines()[::-1]
        assert backwards.returncode == forwards.returncode == (2 if size else 0)


def test_no_ops_between_two_ranges_of_time_are_not_printed(tmp_path):
    made.write_node(tmp_path / 'node', 1)
    write_log(tmp_path / 'node', NO_OP, [500] * 1000, None, 0, 0)
    ranges = (f'--time={TIME + start + 1}..{TIME + start + 5000}' for start in (0, 400_000))
    assert len(kmeta_json('dump', *ranges, 'node')) == 20
