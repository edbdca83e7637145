# SPDX-License-Identifier: Apache-2.0
"""An archive gets the answer that its files get once they are unpacked."""
import os
import re
import resource
import shutil
import zipfile
from pathlib import Path

import pytest
from kit.batches import METADATA, batch
from kit.commands import TESTDATA, kmeta, kmeta_json, run
from kit.trials import lots, told

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
BROKER = TESTDATA / 'cases/broker-ahead-of-the-survivor/broker-11'
SNAPSHOTS = sorted(NODE.glob(f'{METADATA}/*.checkpoint'))
GIB = 1 << 30


def copy(source, name):
    shutil.copytree(source, name, copy_function=shutil.copyfile, dirs_exist_ok=True)
    run('chmod', '-R', 'u+w', name)
    return Path(name)


def make_hole(path, start=0):
    size = path.stat().st_size
    os.truncate(path, min(start, size))
    os.truncate(path, size)


def pack(*words, name='node.tar', folder='node'):
    """Also unpacks the archive, into a directory of its name."""
    run('find', folder, '-exec', 'touch', '-d', '2026-12-01', '{}', '+')
    run('tar', '-cf', name, '-C', folder, *words)
    Path('unpacked', name).mkdir(parents=True)
    run('tar', '-xf', name, '-C', Path('unpacked', name))


def answer(*words, **options):
    """The commands of steps differ, since they cannot name a path in an archive."""
    done = kmeta(*words, statuses=None, **options)
    return done.returncode, re.sub(r'"(steps|first)":["\[].*', '', done.stdout)


def assert_same(*words):
    packed = answer(*words)
    assert packed[1] and packed == answer(*words, cwd='unpacked')
    return packed[0]


def test_an_archive_gets_the_answer_of_its_files():
    mishaps = {'none': lambda files, lot: None,
               'one hole': lambda files, lot: make_hole(lot.choice(files)),
               'a hole at the end': lambda files, lot: make_hole(lot.choice(files), 4096),
               'preallocated': lambda files, lot: os.truncate(files[-1], files[-1].stat().st_size + (1 << 20)),
               'a lost file': lambda files, lot: lot.choice(files).unlink(),
               'only the log': lambda files, lot: [path.unlink() for path in Path('node').iterdir() if path.is_file()]}
    statuses = set()
    for number, lot in lots(60, lambda: {0, 1} <= statuses):
        run('rm', '-rf', 'node', 'unpacked')
        files = sorted(path for path in copy(NODE, 'node').rglob('0*') if path.suffix in ('.log', '.checkpoint'))
        mishap, options = lot.choice(sorted(mishaps)), lot.choice((['-S'], ['-Sz', '--format=pax'], []))
        mishaps[mishap](files, lot)
        pack(*options, '.')
        with told(number, [mishap, ' '.join(options)]):
            statuses.add(assert_same('verify', '--json', 'node.tar'))
            assert_same('dump', '--salvage', '--json', 'node.tar')


@pytest.mark.parametrize('form', ['gnu', 'pax'])
def test_a_segment_that_is_one_hole_is_damage(form):
    make_hole(max(copy(NODE, 'node').glob(f'{METADATA}/*.log')))
    pack('-S', f'--format={form}', '.')
    assert 'the file contains only zeros (1654 bytes)' in kmeta('verify', 'node.tar', statuses=(1,)).stdout


def test_the_holes_of_a_partition_have_their_size():
    """The second batch has a message of zeros, which tar stores as a hole."""
    copy(BROKER, 'node')
    segment = max(copy(TESTDATA / 'messages', 'node').glob('[!_]*-[0-9]/*.log'))
    first = int(segment.stem)
    Path('dense').write_bytes(batch([b'a'], offset=first) + batch([bytes(1 << 20)], offset=first + 1) + bytes(1 << 20)
                              + batch([b'b'], offset=first + 2))
    run('cp', '--sparse=always', 'dense', segment)
    pack('-S', '.')
    assert_same('info', '--partitions', '--json', 'node.tar')


def test_holes_cost_no_time_and_obey_the_limits():
    def limit():
        resource.setrlimit(resource.RLIMIT_CPU, (10, 10))

    def verify(folder, count, size, status):
        run('rm', '-rf', 'node', 'unpacked')
        (copy(NODE, 'node') / folder).mkdir(exist_ok=True)
        for number in range(count):
            with open(f'node/{folder}/{2000 + number:020}.log', 'wb') as segment:
                segment.truncate(size)
        run('tar', '-Scf', 'node.tar', '-C', 'node', '.')
        return kmeta('dump', '--count', 'node.tar', statuses=(status,), preexec_fn=limit)

    assert verify('orders-0', 60, 15 * GIB, 0).stdout == '1174\n'
    assert 'limited to 16384 MiB per file' in verify('orders-0', 1, 17 * GIB, 2).stderr
    assert 'limited to 8192 MiB of metadata' in verify(METADATA, 9, GIB, 2).stderr


def test_the_member_dot_shows_that_the_volume_was_packed():
    copy(NODE / METADATA, f'node/{METADATA}')
    pack('.')
    assert assert_same('verify', '--json', 'node.tar') == 1


def test_a_log_that_was_packed_alone_has_the_name_of_its_archive():
    copy(NODE / METADATA, f'node/{METADATA}')
    pack(METADATA)
    assert kmeta_json('info', 'node.tar')[0]['address'] == 'node.tar'


def test_a_log_that_was_packed_alone_has_no_file_of_kmeta():
    for path in copy(NODE / METADATA, f'node/{METADATA}').glob('0*'):
        path.unlink()
    pack(METADATA)
    assert answer('info', '--json', 'node.tar') == answer('info', '--json', f'node.tar/{METADATA}', cwd='unpacked')
    done = kmeta('info', 'node.tar', statuses=(1, 2))
    assert f'node.tar/{METADATA}' in done.stdout and 'metadata-only' not in done.stdout + done.stderr


@pytest.mark.parametrize('folder', ['.', 'controller-0'])
def test_a_named_member_is_unpacked_whatever_its_name(folder):
    """The second folder is named like a partition, and the segment's first batch cannot show that it is metadata."""
    Path('node', folder).mkdir(parents=True)
    names = 'before.checkpoint', 'after.bin', '00000000000000000000.log', 'dump.txt'
    for source, name in zip((*SNAPSHOTS, NODE / METADATA / names[2]), names):
        shutil.copyfile(source, Path('node', folder, name))
    with open(Path('node', folder, names[2]), 'r+b') as segment:
        segment.write(bytes(512))
    Path('node', folder, names[3]).write_text(kmeta('dump', '--json', NODE).stdout)
    pack(folder)
    before, after, damaged, text = (f'node.tar/{folder}/{name}' for name in names)
    assert assert_same('diff', '--stat', before, after) == 1
    assert assert_same('verify', '--json', damaged, before) == 1
    assert assert_same('dump', '--count', f'{text}@100', damaged) == 2


def test_archives_in_a_folder_or_an_archive_are_named_and_can_be_passed():
    Path('ticket').mkdir()
    run('tar', '-czf', 'ticket/node 1.tar.gz', '-C', NODE, '.')
    with zipfile.ZipFile('ticket.zip', 'w') as archive:
        archive.write('ticket/node 1.tar.gz', 'node 1.tar.gz')
    for operand in 'ticket', 'ticket.zip':
        for command in 'info', 'dump':
            done = kmeta(command, operand, statuses=(2,))
            assert f"pass those instead: '{operand}/node 1.tar.gz'" in done.stderr and 'volume is mounted' not in done.stdout
        assert kmeta('dump', '--count', f'{operand}/node 1.tar.gz').stdout == '1174\n'
    assert kmeta('dump', '--count', f'ticket.zip/node 1.tar.gz/{METADATA}@100').stdout == '100\n'


@pytest.mark.parametrize('form', ['gnu', 'pax'])
def test_a_tar_after_a_greeting_is_a_bad_copy(form):
    packed = run('tar', '-cf', '-', f'--format={form}', '-C', NODE, '.', text=False).stdout
    done = kmeta('verify', '-', input=b'Welcome to kafka-1\n' + packed, text=False, statuses=(2,))
    assert done.stdout.startswith(b'not checked') and b'other bytes precede the tar archive' in done.stdout


def test_a_damaged_log_with_a_topic_named_mustard_is_still_a_log():
    log = b'\xff' * 100 + batch([b'\1\2\0\x08mustard' + bytes(17)])
    assert kmeta('verify', '-', input=log, text=False, statuses=(1,)).stdout.startswith(b'damaged')
