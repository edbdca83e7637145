# SPDX-License-Identifier: Apache-2.0
"""Hold kmeta-salvage and kmeta-report against a sound log, on three damaged copies of it.

The log has a checkpoint in the middle and an election after that. In a trial the copies
roll their segments at random, may begin late, and may lack leader-epoch-checkpoint; one may be on a branch
that was never committed. The commands get them in every order.
"""

import itertools
import json
import os
import random
import shutil
import struct
from pathlib import Path
from typing import NamedTuple

import pytest
from kit import made
from kit.batches import METADATA, batches, split
from kit.batches import batch as made_batch
from kit.cases import unpack_case
from kit.commands import TESTDATA, kmeta
from kit.trials import SEED, numbers

WORK = Path('trial')
BITS = {'offset': (6, 8), 'far offset': (0, 8), 'length': (8, 12), 'epoch': (15, 16), 'far epoch': (12, 16),
        'body': (16, 61)}
FAULTS = [*BITS, 'offset', 'epoch', 'zeros', 'cut', 'missing']


class Batch(NamedTuple):
    base: int
    epoch: int
    rest: bytes  # from the magic on

    def stored(self):
        return struct.pack('>qii', self.base, len(self.rest) + 4, self.epoch) + self.rest


def read_log(node):
    return [Batch(each.offset, each.epoch, each.data[16:]) for each in batches(node / METADATA)]


def rewritten(batch, base, epoch):
    """The records of a batch at another time, so other sound bytes."""
    old, = split(batch.stored())
    return Batch(base, epoch, old.changed(first_time=old.first_time + base, time=old.first_time + base)[16:])


def branch(dice, log, election):
    """The log of a leader that was cut off: the old one, or one that was elected in between."""
    base, epoch = log[election].base, log[election - 1].epoch + dice.randrange(2)
    no_op = min(log, key=lambda batch: len(batch.rest))
    own = [log[election]] * (epoch > log[election - 1].epoch) + [no_op] * dice.choice((1, 2, 5, 400))
    return log[:election] + [rewritten(batch, base + i, epoch) for i, batch in enumerate(own)]


def write_node(name, source, log, rolls, lists_epochs):
    """Returns the file and the position of each batch."""
    directory, places = WORK / name / METADATA, {}
    directory.mkdir(parents=True)
    shutil.copyfile(source / 'meta.properties', directory.parent / 'meta.properties')
    for file in source.glob(f'{METADATA}/*.checkpoint'):
        if int(file.name[:20]) >= log[0].base:
            shutil.copyfile(file, directory / file.name)
    for first, end in zip([0, *rolls], [*rolls, len(log)]):
        file = directory / f'{log[first].base:020}.log'
        with file.open('wb') as out:
            for batch in log[first:end]:
                places[batch] = file, out.tell()
                out.write(batch.stored())
    if lists_epochs:
        start = int(max(source.glob(f'{METADATA}/*.checkpoint')).name[:20]) if log[0].base else 0
        starts = {batch.epoch: batch.base for batch in reversed(log) if batch.base >= start}
        lines = ''.join(f'{epoch} {base}\n' for epoch, base in sorted(starts.items()))
        (directory / 'leader-epoch-checkpoint').write_text(f'0\n{len(starts)}\n{lines}')
    return places


def damage(dice, fault, file, at):
    data = bytearray(file.read_bytes() if file.exists() else b'')
    if at + 61 > len(data):
        return
    if fault == 'missing':
        file.unlink()
        return
    if fault == 'cut':
        del data[at + dice.choice((0, 30)):]
    elif fault == 'zeros':
        at -= at % 512
        data[at:at + 512] = bytes(len(data[at:at + 512]))
    else:
        data[at + dice.randrange(*BITS[fault])] ^= 1 << dice.randrange(8)
    file.write_bytes(data)
    os.utime(file, (0, 0))  # or the commands wait whether it grows


def run(command, *arguments):
    done = kmeta(command, '-o', 'json', *arguments, cwd=WORK, timeout=60, statuses=(0, 1, 2))
    assert 'Sanitizer' not in done.stderr, done.stderr
    return done.returncode, [json.loads(line) for line in done.stdout.splitlines()]


def events_of(*nodes):
    status, lines = run('report', *nodes)
    return status, [line for line in lines if 'event' in line]


def answers(order):
    shutil.rmtree(WORK / 'out', ignore_errors=True)
    status, lines = run('salvage', '--out=out', *order)
    files = {file.name: file.read_bytes() for file in (WORK / 'out').glob(f'{METADATA}/*')}
    return status, {line.get('what') for line in lines}, files, events_of(*order)


def make_copies(dice, source, logs, election, lists_epochs):
    """Writes and damages the copies. Returns their batches: intact, with another header, and with any trace."""
    intact, altered, traced = [], set(), set()
    for name, log in zip(dice.sample('abc', 3), logs):
        rolls = sorted(dice.sample(range(1, len(log)), 3))
        places = write_node(name, source, log, rolls, lists_epochs)
        for _ in range(dice.randrange(3)):
            aim = dice.choice((0, election, election, len(log), dice.choice(rolls), dice.randrange(len(log))))
            batch, fault = log[min(max(aim + dice.randrange(-1, 2), 0), len(log) - 1)], dice.choice(FAULTS)
            print(f'  {name}: {fault} at {batch.base}')
            damage(dice, fault, *places[batch])
        files = {file: file.read_bytes() for file in (WORK / name).glob(f'{METADATA}/*.log')}
        for batch, (file, at) in places.items():
            now = files.get(file, b'')[at:at + len(batch.stored())]
            if any(now):
                traced.add(batch)
            if now == batch.stored():
                intact.append(batch)
            elif now[16:] == batch.rest:
                altered.add(batch)
    return intact, altered, traced


def trial(dice, source):
    log = read_log(source)[dice.choice((0, 0, 20)):]
    election = next(i for i, batch in enumerate(log) if batch.epoch == log[-1].epoch)
    # The gap in the epochs leaves room for a leader in between.
    log[election:] = [batch._replace(epoch=batch.epoch + 1) for batch in log[election:][:dice.choice((1, 3, 99))]]
    third = branch(dice, log, election) if dice.random() < .5 else log[:len(log) - dice.randrange(3)]
    shutil.rmtree(WORK, ignore_errors=True)
    write_node('sound', source, log, [], True)
    lists_epochs = dice.random() < .7
    intact, altered, traced = make_copies(dice, source, (log, log, third), election, lists_epochs)

    first, *others = (answers(order) for order in itertools.permutations('abc'))
    assert all(other == first for other in others), 'the order of the arguments matters'
    status, said, _, report = first
    got = read_log(WORK / 'out')
    # Without the list, a leader change may be its own only witness.
    has_evidence = lists_epochs or not ({log[election], *third[election:election + 1]} & altered or 'doubtful' in said)
    if has_evidence and all(intact.count(batch) > (batch in altered) for batch in log):
        assert got == log, 'salvage does not restore the log'
        assert report[1] == events_of('sound')[1], 'the report has other events'
        assert 'lost' not in said or third[-1] not in log, 'salvage reports a loss where there is none'
    if has_evidence:
        assert set(got) <= set(log) or set(got) <= set(third), 'salvage writes a log that never existed'
    assert status == 2 or bool(status) == bool(said & {'lost', 'dropped', 'doubtful'}), 'status and lines differ'
    if set(intact) - set(got):
        assert status, 'salvage leaves a sound batch out with status 0'
    if {log[0], log[-1]} <= traced and third[-1] in log:
        assert status or len(got) == len(log), 'salvage is silent about a loss'
        assert report[0] or report[1][-1]['lastOffset'] >= log[-1].base, 'the report is silent about a loss'


def test_random_faults_and_branches_in_every_order_of_the_arguments():
    for number in numbers(60):
        print(f'trial {number}')
        trial(random.Random(f'{SEED}/{number}'), TESTDATA / 'real/kraft-4.3-full/node-1')


def salvaged_lines(*parts):
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(parts))
    return kmeta('salvage', '--dry-run', 'node', statuses=(1,)).stdout


def no_ops(first, end):
    return b''.join(made_batch([made.NO_OP], offset=offset, epoch=2) for offset in range(first, end))


def blocks_of_a_topic(offset):
    return b''.join(made.message(each, 1, -1) for each in range(offset, offset + 120))[20:8212]


@pytest.mark.parametrize('offset', [5000, 2000000])
def test_blocks_of_a_topic_do_not_displace_the_later_records(offset):
    said = salvaged_lines(no_ops(0, 100)[:-30], blocks_of_a_topic(offset), no_ops(200, 400)[30:])
    assert 'lost: offsets 201..399 (after the gap)' in said and 'and later' not in said


@pytest.mark.parametrize('hole_end', [20, 250])
def test_old_blocks_at_the_end_are_a_lost_end_after_an_early_bad_sector(hole_end):
    said = salvaged_lines(no_ops(0, 10), bytes(len(no_ops(10, hole_end))), no_ops(hole_end, 400)[:-30], no_ops(100, 220))
    assert 'lost: offsets 399 and later' in said


@pytest.mark.parametrize('old', [110, 250])
def test_old_blocks_at_the_end_are_a_lost_end_after_blocks_of_a_topic(old):
    said = salvaged_lines(no_ops(0, 100)[:-30], blocks_of_a_topic(5000), no_ops(200, 500)[30:-30], no_ops(old, old + 80))
    assert 'lost: offsets 499 and later' in said


def test_old_blocks_at_the_end_are_a_lost_end_after_a_real_gap():
    said = salvaged_lines(no_ops(0, 100)[:-30], no_ops(1000, 1300)[:-30], no_ops(500, 620))
    assert 'lost: offsets 1299 and later' in said


def test_old_blocks_at_the_end_are_a_lost_end():
    unpack_case('old-blocks-after-a-snapshot-lose-nothing')
    said = kmeta('node', statuses=(1,)).stdout
    assert 'all required records' not in said and 'kmeta recover' in said
    assert 'do not start a node with this log' in kmeta('salvage', '-n', 'node', statuses=(1,)).stdout


def test_segments_with_swapped_names_lose_no_end():
    assert '0..729 from' in kmeta('salvage', '-n', TESTDATA / 'faults-dir/segments-swapped').stdout
