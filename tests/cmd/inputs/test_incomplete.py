# SPDX-License-Identifier: Apache-2.0
"""Holds one rule against copies that lack records: an answer is either whole, or says what is missing."""
import gzip
import json
import re
import shutil
import tarfile
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch
from kit.commands import BIN, TESTDATA, kmeta
from kit.trials import lots, told

LOG = Path('node', METADATA)
REAL = TESTDATA / 'real/kraft-4.3-full/node-1'
END = 60
COMMANDS = ('dump', 'verify', 'image', 'history --brokers', 'stat', 'report', 'topics')


def time_of(offset):
    return TIME + offset * 1000


def segment(first):
    return LOG / f'{first:020}.log'


def write_log(firsts, time=time_of):
    """Each record creates a topic, so every command has a line or a count for it."""
    shutil.rmtree('node', ignore_errors=True)
    made.write_node(Path('node'), 1)
    for first, end in zip(firsts, [*firsts[1:], END]):
        made.write_metadata(Path('node'), segment(first).name, b''.join(
            batch([made.topic(f't{offset}', (offset + 9).to_bytes(16, 'big'))], offset=offset, time=time(offset))
            for offset in range(first, end)))
        segment(first).with_suffix('.index').touch()


def lose(dice, firsts):
    """Returns the offsets that are gone. The first segment stays, since a log may begin later."""
    index = dice.randrange(1, len(firsts))
    first, end = firsts[index], [*firsts, END][index + 1]
    way = dice.choice(('removed', 'emptied', 'shortened') if end < END else ('removed',))
    if way == 'removed':
        segment(first).unlink()
        return range(first, end)
    content = segment(first).read_bytes()
    kept = dice.randrange(end - first) if way == 'shortened' else 0
    segment(first).write_bytes(content[:len(content) // (end - first) * kept])
    return range(first + kept, end)


def as_brought(dice, command):
    """Returns the operands for one of the forms in which people bring a log."""
    form = dice.choice(('directory', 'archive', 'compressed', *['segments'] * (command == 'dump')))
    if form == 'archive':
        with tarfile.open('copy.tgz', 'w:gz') as archive:
            archive.add('node')
        return ['copy.tgz']
    if form == 'compressed':
        for file in LOG.glob('*.log'):
            Path(f'{file}.gz').write_bytes(gzip.compress(file.read_bytes()))
            file.unlink()
    return sorted(LOG.glob('*.log')) if form == 'segments' else ['node']


def options_for(dice, first, last):
    return dice.choice((
        [f'--offset={first}..{last}'],
        [f'--since={first}', f'--until={last + 1}'],
        [f'--time=@{time_of(first)}..@{time_of(last)}'],
    ))


def offsets_in(done):
    return [json.loads(line)['offset'] for line in done.stdout.splitlines()]


def test_a_range_that_ends_on_the_first_lost_record_is_incomplete():
    write_log([0, 30])
    segment(30).unlink()
    kmeta('dump', '--offset=..29', 'node')
    assert 'from offset 30 onward are missing' in kmeta('dump', '--offset=..30', 'node', statuses=(2,)).stderr


def test_a_gap_of_one_record_is_reported():
    write_log([0, 30, 31])
    segment(30).unlink()
    assert '30 to 30 are missing' in kmeta('dump', 'node', statuses=(2,)).stderr


def test_an_answer_is_whole_or_names_what_is_missing():
    outcomes, expected = set(), {(True, False), (False, True)}
    for number, dice in lots(250, lambda: expected <= outcomes):
        firsts = [0, *sorted(dice.sample(range(10, END, 5), 3))]
        write_log(firsts)
        lost = lose(dice, firsts)
        first, last = sorted(dice.randrange(END) for _ in range(2))
        command = dice.choice(('dump', 'dump', 'stat'))
        words = [*options_for(dice, first, last), *as_brought(dice, command)]
        if command == 'dump' and not list(LOG.glob('*.gz')):
            words.append(dice.choice(('--names', '--reverse', f'--tail={END}', '--jobs=2')))
        with told(number, [f'lost: {lost}', command, *words]):
            done = kmeta(command, '--json', '--salvage' if command == 'dump' else '--utc', *words, statuses=(0, 1, 2))
            present = [offset for offset in range(first, last + 1) if offset not in lost]
            if command == 'dump':
                assert sorted(offsets_in(done)) == present
            elif present:
                assert json.loads(done.stdout)['records'] == len(present)
            is_needed = len(present) <= last - first
            # The times of missing records are unknown, so only offsets say for sure that they are not needed.
            is_outside = not is_needed and not words[0].startswith('--time')
            if is_needed:
                assert done.returncode == 2 and re.search(rf'\b{lost.start}\b.*missing', done.stderr), done.stderr
            elif is_outside:
                assert done.returncode == 0, done.stderr
            outcomes.add((is_needed, is_outside))
    assert expected <= outcomes


def test_a_state_is_whole_or_the_status_is_2():
    for number, dice in lots(80):
        firsts = [0, *sorted(dice.sample(range(10, END, 5), 3))]
        write_log(firsts)
        lost, point = lose(dice, firsts), dice.randrange(1, END + 1)
        (operand,) = as_brought(dice, 'image')
        words = dice.choice((['topics', f'{operand}@{point}'], ['image', f'--until={point}', operand],
                             ['history', f'--until={point}', operand, '*'], ['diff', f'{operand}@0', f'{operand}@{point}']))
        with told(number, [f'lost: {lost}', *words]):
            done = kmeta(*words, statuses=(2,) if point > lost.start else (0, 1))
            assert point <= lost.start or 'missing' in done.stderr


def test_ranges_that_meet_give_every_record():
    write_log([0, 20, 40], lambda offset: time_of(offset - 15 * (25 <= offset < 35)))
    for offset in range(1, END - 1, 3):
        before = kmeta('dump', '--json', f'--until=@{time_of(offset)}', 'node')
        after = kmeta('dump', '--json', f'--since=@{time_of(offset) + 1}', 'node')
        if 10 <= offset < 24:
            assert {*offsets_in(before), *offsets_in(after)} == set(range(END))
        else:
            assert offsets_in(before) + offsets_in(after) == list(range(END))


@pytest.mark.parametrize('command', [*COMMANDS, 'diff'])
def test_an_empty_input_is_no_log_unless_it_is_named_like_a_segment(command):
    Path('backup').touch()
    Path('backup.gz').write_bytes(gzip.compress(b''))
    for operand in ('./backup', 'backup.gz', '-'):
        done = kmeta(*command.split(), operand, *[REAL] * (command == 'diff'), statuses=(2,), input='')
        assert 'empty' in done.stdout + done.stderr


@pytest.mark.parametrize('command', COMMANDS)
def test_a_spare_copy_of_a_segment_does_not_hide_the_log(command):
    shutil.copytree(REAL, 'node')
    wanted = kmeta(*command.split(), '--json', 'node', statuses=(0, 1)).stdout
    shutil.copy(segment(310), 'node')
    got = kmeta(*command.split(), '--json', 'node', statuses=(0, 1)).stdout
    assert got == wanted or (command == 'verify' and '"lastOffset":1173' in got)


def test_a_range_that_begins_before_the_log_gets_a_note_and_keeps_its_status():
    write_log([0, 20, 40])
    segment(0).unlink()
    segment(0).with_suffix('.index').unlink()
    done = kmeta('dump', '--json', '--since=5', 'node')
    assert offsets_in(done) == list(range(20, END)) and 'starts at offset 20' in done.stderr


def test_an_empty_first_segment_before_the_range_gets_a_note():
    write_log([0, 20, 40])
    segment(0).write_bytes(b'')
    assert 'records 0 to 19 are missing' in kmeta('report', '--since=30', 'node').stderr


def test_a_limit_hides_no_lost_end_that_the_range_counts_from():
    write_log([0, 20, 40])
    segment(40).unlink()
    kmeta('dump', '--limit=1', '--since=5', 'node')
    kmeta('dump', '--limit=1', '--since=end-5s', 'node', statuses=(2,))


@pytest.mark.parametrize('question', ['dump', 'dump --limit=1', 'stat', 'history --topic=t*'])
def test_a_time_that_counts_from_a_lost_end_is_not_whole(question):
    write_log([0, 20, 40])
    kmeta(*question.split(), '--time=end-9s..end-5s', 'node')
    segment(40).unlink()
    kmeta(*question.split(), f'--time=@{time_of(30)}..@{time_of(34)}', 'node')
    assert 'from offset 40 onward' in kmeta(*question.split(), '--time=end-9s..end-5s', 'node', statuses=(2,)).stderr


def test_both_ends_of_a_range_get_their_day_together():
    wanted = kmeta('dump', '--json', REAL).stdout
    assert kmeta('dump', '--json', '--since=13:00Z', '--until=15:00Z', REAL).stdout == wanted
    assert 'is after' in kmeta('diff', '--since=14:16Z', '--until=14:15Z', REAL, statuses=(2,)).stderr


def test_segments_in_an_unknown_compression_are_named():
    shutil.copytree(REAL, 'node')
    for file in LOG.glob('*.log'):
        file.rename(f'{file}.xz')
    for command in COMMANDS:
        done = kmeta(*command.split(), 'node', statuses=(2,))
        assert '.log.xz' in done.stdout + done.stderr
    assert '.log.xz' in kmeta('verify', '--json', 'node', statuses=(2,)).stderr


def test_temporary_files_of_kafka_are_expected():
    shutil.copytree(REAL, 'node')
    for name in ('quorum-state.tmp', 'leader-epoch-checkpoint.tmp', 'partition.metadata.tmp'):
        (LOG / name).touch()
    assert '.tmp' not in kmeta('verify', '--json', 'node').stdout


def test_an_unfinished_producer_snapshot_is_no_fault():
    shutil.copytree(REAL, 'node')
    snapshot = segment(310).with_suffix('.snapshot')
    snapshot.write_bytes(b'')
    kmeta('verify', 'node')
    snapshot.write_bytes(bytes(10))
    assert 'bad-producer-state' in kmeta('verify', 'node', statuses=(1,)).stdout


def test_no_step_rewrites_properties_of_a_newer_version():
    shutil.copytree(REAL, 'node')
    properties = Path('node/meta.properties')
    properties.write_text(properties.read_text().replace('version=1', 'version=2'))
    for command in ('verify', 'info'):
        done = kmeta(command, 'node', statuses=(0, 1))
        assert 'newer' in done.stdout and not re.search(r'>.*meta\.properties|can start', done.stdout)


def test_sql_names_a_lost_end():
    if not (BIN / 'kmeta-sql').exists():
        pytest.skip('built without kmeta-sql')
    write_log([0, 20, 40])
    segment(40).unlink()
    for table in ('records', 'topics'):
        assert 'missing' in kmeta('sql', 'node', f'select count(*) from {table}', statuses=(2,)).stderr
    kmeta('sql', 'node', 'select count(*) from records where offset < 30')
