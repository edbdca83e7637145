# SPDX-License-Identifier: Apache-2.0
"""One input has one verdict: in text, JSON and the status, for each command, and as a directory or an archive."""
import fcntl
import os
import re
import shutil
import zipfile
from pathlib import Path

import pytest
from kit.batches import METADATA, batches
from kit.cases import unpack_case
from kit.commands import TESTDATA, environment, kmeta, kmeta_json, run
from kit.person import summary_in


def first_step(*inputs: str | Path, status: int = 1) -> dict:
    """Fails unless the first screen and verify agree, each in text and in JSON."""
    step = summary_in(kmeta('info', '--json', *inputs, statuses=(status,)))['steps'][0]
    for command in 'info', 'verify':
        said = kmeta(command, *inputs, statuses=(status,)).stdout
        assert not status or step['text'].split('. ')[0] in ' '.join(said.split())
    assert not status or summary_in(kmeta('verify', '--json', *inputs, statuses=(status,)))['steps'][0] == step
    return step


# ---- status 0 has no condition ----

def test_a_backup_beside_a_new_disk_is_no_all_clear():
    unpack_case('backup-beside-a-new-disk-is-all-well')
    assert first_step(*Path().glob('node-?/*'), 'backup')['text'].startswith('before you start broker 2, rerun')


def test_a_missing_registered_disk_is_no_all_clear():
    unpack_case('verify-is-silent-on-a-missing-disk')
    assert first_step('node-0', 'node-1', 'node-1000')['text'].startswith('before you start broker 0, rerun')


def test_one_of_two_disks_is_no_all_clear():
    shutil.copytree(TESTDATA / 'nodes/two-disks', 'mnt')
    assert first_step('mnt/data', status=0)['kind'] == 'name-more'
    assert first_step('mnt', status=0)['kind'] == 'all-well'


@pytest.mark.parametrize('gone', ['', 'node-2'])
def test_an_empty_volume_is_seen_below_a_parent_and_in_its_archive(gone):
    unpack_case('parent-directory-hides-an-empty-volume')
    if gone:
        shutil.rmtree(Path('all', gone))
    Path('all/node-3/lost+found').mkdir(exist_ok=True)
    run('tar', 'cf', 'all.tar', 'all')
    verdict = kmeta('info', *Path('all').iterdir(), statuses=(1,)).stdout.splitlines()[0]
    for address in 'all', 'all.tar':
        assert f"if {'all.tar/' * (address != 'all')}all/node-3 is a node's volume" in first_step(address)['text']
        assert kmeta(address, statuses=(1,)).stdout.startswith(verdict)


def test_other_directories_below_a_parent_are_no_volumes():
    unpack_case('parent-directory-hides-an-empty-volume')
    Path('all/node-3/notes.txt').write_text('nothing')
    Path('all/node-3/.git/refs').mkdir(parents=True)
    Path('all/lost+found').mkdir()
    run('tar', 'cf', 'all.tar', 'all')
    for address in 'all', 'all.tar':
        first_step(address, status=0)


# ---- the end of the log, and of a run ----

def test_a_batch_that_was_cut_after_a_clean_stop_is_no_reason_to_start():
    unpack_case('cut-last-batch-gets-opposite-advice')
    step = first_step('node')
    assert step['kind'] == 'recover'
    assert summary_in(kmeta('verify', '--before-start', '--json', 'node', statuses=(1,)))['steps'][0] == step
    Path('node', METADATA, f'{69:020}.snapshot').unlink()
    assert first_step('node')['kind'] == 'start'
    kmeta('verify', '--before-start', 'node')


def test_the_last_batch_of_a_running_node_is_unfinished_at_any_age():
    unpack_case('running-node-is-said-to-have-crashed')
    segment = max(Path('node', METADATA).glob('*.log'))
    os.utime(segment, (1, 1))
    assert 'torn' in kmeta('node', statuses=(1,)).stdout
    with Path('node/.lock').open('w') as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        kmeta('collect', '--out=node.tar', 'node')
        for address in 'node', 'node.tar':
            first_step(address, status=0)
        kmeta('dump', segment)
        kmeta('dump', shutil.copytree(segment.parent, 'node/saved-1'), statuses=(2,))
        segment.with_name(f'{10**6:020}.log').touch()
        kmeta('dump', segment, statuses=(2,))


def test_the_last_node_of_a_planned_stop_is_well_in_an_archive_too():
    unpack_case('archive-of-a-planned-stop-shows-errors')
    kmeta('collect', '--out=collected.tar', 'node-2')
    run('tar', 'cf', 'packed.tar', 'node-2')
    with Path('node-2/.lock').open('w') as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        kmeta('collect', '--out=running.tar', 'node-2')
    for address in 'node-2', 'collected.tar', 'packed.tar', 'running.tar':
        said = kmeta(address, statuses=(0, 1)).stdout
        assert ('\nerror: ' in said) == (address == 'running.tar') != ('shutdown of nodes 1 and 3' in said)
        assert 'Kafka was stopped' not in said


# ---- which node is at fault ----

def test_a_follower_that_is_ahead_of_its_stopped_leader_proves_a_loss():
    unpack_case('follower-ahead-of-its-leader-is-all-well')
    nodes = 'node-1', 'node-2', 'node-3', 'node-5'
    assert first_step(*nodes)['kind'] == 'recover'
    assert 'orders-0' in kmeta(*nodes, statuses=(1,)).stdout
    kmeta('recover', '--out=new', '--voters=5', *nodes)
    partitions = kmeta_json('image', 'new')[0]['topics']['orders']['partitions']
    assert partitions['0']['isr'] == partitions['1']['isr'] == [3]
    with Path('node-1/.lock').open('w') as one, Path('node-2/.lock').open('w') as two:
        for lock in one, two:
            fcntl.lockf(lock, fcntl.LOCK_EX)
        kmeta(*nodes)


@pytest.mark.parametrize('flipped', ['node-2', 'node-3'])
@pytest.mark.parametrize('number', [0, 1, 40, -1])
@pytest.mark.parametrize(('byte', 'bit'), [(5, 16), (7, 1), (7, 64), (13, 1), (15, 1)])
def test_a_flipped_offset_or_epoch_blames_no_other_node(flipped, number, byte, bit):
    nodes = [shutil.copytree(TESTDATA / 'real/kraft-4.3-full' / name, name) for name in ('node-2', 'node-3')]
    hit = list(batches(Path(flipped, METADATA)))[number]
    data = bytearray(hit.path.read_bytes())
    data[hit.position + byte] ^= bit
    hit.path.write_bytes(data)
    listed = kmeta('verify', '--list', *nodes, statuses=(1,)).stdout
    assert set(re.findall(r'(?m)^(node-\d).*: FAILED', listed)) == {flipped}
    assert not re.search('keeps its own batch|differs from the one on|not a batch boundary', kmeta(*nodes, statuses=(1,)).stdout)


# ---- archives that cannot be unpacked faithfully ----

@pytest.mark.parametrize('is_pipe', [False, True])
@pytest.mark.parametrize('is_zip64', [False, True])
def test_joined_zip_files_are_refused(is_pipe, is_zip64, monkeypatch):
    def verify(data: bytes, status: int) -> str:
        Path('all.zip').write_bytes(data)
        return kmeta('verify', '-' if is_pipe else 'all.zip', input=data * is_pipe, text=False,
                     statuses=(status,)).stderr.decode()

    monkeypatch.setattr(zipfile, 'ZIP_FILECOUNT_LIMIT', 1 if is_zip64 else 65535)
    packed = []
    for name in 'node-2', 'node-3':
        with zipfile.ZipFile(shutil.make_archive(name, 'zip', TESTDATA / 'real/kraft-4.3-full', name), 'a') as archive:
            archive.comment = b'a comment'
        packed.append(Path(f'{name}.zip').read_bytes())
    Path('notes').write_text('text')
    run('tar', 'cf', 'small.tar', 'notes')
    verify(packed[0], 0)
    for second in packed[1], Path('small.tar').read_bytes():
        assert 'concatenated archives' in verify(packed[0] + second, 2)


def test_names_that_the_file_system_merges_are_refused():
    unpack_case('topics-that-differ-in-case-on-a-mac')
    kmeta('verify', 'nodes.tar.gz')
    run('cc', '-shared', '-fPIC', '-o', 'folds_case.so', 'folds_case.c', '-ldl')
    folding = environment(LD_PRELOAD=Path('folds_case.so').absolute(), ASAN_OPTIONS='verify_asan_link_order=0')
    assert 'case-sensitive file system' in kmeta('verify', 'nodes.tar.gz', env=folding, statuses=(2,)).stderr
