# SPDX-License-Identifier: Apache-2.0
"""The statuses and steps of kmeta verify --before-start. The drill of the same name compares them with real starts."""
import os
import shutil
import struct
import tarfile
from pathlib import Path

import pytest
from kit.accidents import have_accidents
from kit.batches import METADATA, batch, batches
from kit.before_start import HARMFUL, HARMLESS, append, flip, follow_steps, last_batch
from kit.commands import TESTDATA, kmeta, shell
from kit.hosts import Hosts
from kit.person import summary_in
from kit.trials import lots, told

VOTER = TESTDATA / 'real/kraft-4.3-full/node-1'
DATA, MORE = Path('node/data'), Path('node/more')


def copy_node():
    shutil.rmtree('node', ignore_errors=True)
    shutil.copytree(TESTDATA / 'nodes/two-disks', 'node')


def hosts_of(home):
    return Hosts(home, {1: {'process.roles': 'broker,controller', 'log.dirs': f'{home / DATA},{home / MORE}'}})


def check(status, *words):
    """Returns the summary, which has steps unless the node is ready."""
    summary = summary_in(kmeta('verify', '--before-start', '--json', *words, statuses=(status,)))
    assert summary['verdict'].startswith('ready: ') == (not status) == (not summary.get('steps'))
    assert not summary['verdict'].startswith('clean')
    return summary


@pytest.mark.parametrize('name', HARMLESS)
def test_harmless(name):
    copy_node()
    HARMLESS[name](DATA)
    check(0, MORE, DATA)
    done = kmeta('verify', '--before-start', '-q', '--release=4.4', 'node')
    assert not done.stdout + done.stderr


@pytest.mark.parametrize('name', HARMFUL)
def test_the_steps_end_in_status_0(tmp_path, without_sync, name):
    copy_node()
    HARMFUL[name](DATA)
    check(1, DATA, MORE)
    assert '\nfirst: ' in kmeta('verify', '--before-start', '-q', DATA, MORE, statuses=(1,)).stdout
    follow_steps(hosts_of(tmp_path))


def test_harmless_faults_neither_add_up_nor_hide_harm():
    for number, lot in lots(100):
        copy_node()
        harm = lot.sample(sorted(HARMFUL.keys() - {'no log', 'lost end'}), number % 2)
        story = [*harm, 'corrupt old snapshot', lot.choice(['torn batch', 'zeros at the end', 'corrupt index'])]
        for name in story:
            {**HARMLESS, **HARMFUL}[name](DATA)
        with told(number, story):
            check(len(harm), DATA, MORE)


def test_the_steps_after_random_accidents_end_in_status_0(tmp_path, without_sync):
    for number, lot in lots(150):
        node = hosts_of(tmp_path / str(number))
        node.story.append(have_accidents(lot, TESTDATA / 'nodes/two-disks', node.home / 'node', ['data', 'more'], number))
        with told(number, node.story):
            # Only Kafka's tools write a bootstrap.checkpoint, or format a node.
            if 'kafka-storage.sh' not in kmeta('info', '--json', node.home / 'node', statuses=None).stdout:
                follow_steps(node)


def test_no_corrupt_length_passes_as_a_torn_batch():
    shutil.copytree(VOTER, 'node')
    max(Path('node', METADATA).glob('*.snapshot')).unlink()
    path = last_batch(Path('node')).path
    valid, all_batches = path.read_bytes(), [*batches(path)]
    for number, lot in lots(100):
        data = bytearray(valid)
        data[lot.choice(all_batches[-3:]).position + lot.randrange(8, 12)] ^= 1 << lot.randrange(8)
        path.write_bytes(data)
        with told(number):
            check(1, 'node')


def test_a_cut_is_not_torn_if_the_log_was_longer():
    shutil.copytree(VOTER, 'node')
    os.truncate(last_batch(Path('node')).path, 100)
    check(1, 'node')


def test_zeros_in_an_inactive_segment_fail_beside_a_torn_batch():
    shutil.copytree(VOTER, 'node')
    append(Path('node', METADATA, f'{730:020}.log'), bytes(4096))
    check(1, 'node')
    HARMLESS['torn batch'](Path('node'))
    check(1, 'node')


def test_a_gap_fails_although_kafka_would_start():
    shutil.copytree(VOTER, 'node')
    lost = [*batches(Path('node', METADATA))][-3]
    lost.path.write_bytes(lost.path.read_bytes().replace(lost.data, b''))
    assert check(1, 'node')['starts']


def test_new_nodes():
    Path('empty/lost+found').mkdir(parents=True)
    shutil.copytree(VOTER, 'formatted', ignore=shutil.ignore_patterns(METADATA))
    for node in 'empty', 'formatted':
        refusal = check(1, node)
        assert 'has no data' in refusal['verdict']
        accepted = check(0, f'--accept-start={refusal["steps"][-1]["code"]}', node)
        assert ('must be formatted' in accepted['verdict']) == (node == 'empty')


def test_an_empty_directory_may_be_added_but_replaces_none():
    copy_node()
    Path('empty').mkdir()
    check(0, DATA, MORE, 'empty')
    assert 'registered log directories' in check(1, DATA, 'empty')['verdict']
    assert check(1, 'empty', MORE)['steps'][-1]['kind'] == 'accept-start'


def test_partitions_need_their_log_and_properties():
    copy_node()
    (MORE / 'meta.properties').unlink()
    check(1, DATA, MORE)
    (MORE / 'bootstrap.checkpoint').unlink()
    check(1, MORE)
    shutil.rmtree(DATA / METADATA)
    for segment in DATA.glob('*/*.log'):
        segment.write_bytes(b'')
    check(1, DATA)
    shutil.copytree(VOTER / METADATA, 'alone')
    check(1, 'alone')


@pytest.mark.parametrize('cluster', ['combined-3.9.2', 'split-4.3.1'])
def test_a_log_that_was_moved_aside(cluster):
    with tarfile.open(TESTDATA / f'clusters/{cluster}.tar.gz') as archive:
        archive.extractall()
    logs = sorted(Path().rglob(METADATA))
    assert logs
    for log in logs:
        disks = sorted(log.parent.parent.glob(f'{log.parent.name}*'))
        check(0, *disks)
        flip([*batches(log)][-2])
        shell(next(step['command'] for step in check(1, *disks)['steps'] if step['kind'] == 'change-files'))
        assert 'moved aside' in check(0, *disks)['verdict']


def test_release_config_and_nodes():
    assert check(1, '--release=3.9', VOTER)['steps'][0]['kind'] == 'change-release'
    assert not check(1, VOTER, VOTER.with_name('node-2'))['starts']
    copy_node()
    for node, status in (1, 0), (2, 1):
        Path('server.properties').write_text(
            f'node.id={node}\nprocess.roles=broker,controller\ncontroller.quorum.voters={node}@host:9093\n'
            'listeners=PLAINTEXT://host:9092,CONTROLLER://host:9093\ncontroller.listener.names=CONTROLLER\n'
            f'log.dirs={DATA.absolute()},{MORE.absolute()}\n')
        check(status, 'server.properties')
        assert check(status, '--config=server.properties', DATA, MORE)['starts'] == (not status)


def test_directories_that_do_not_fit_together():
    copy_node()
    shutil.copytree(DATA, 'twin', ignore=shutil.ignore_patterns('[a-z]*-[0-9]'))
    check(1, DATA, MORE, 'twin')
    check(1, '--static-voters=1,2,3', DATA, MORE)
    properties = MORE / 'meta.properties'
    properties.write_text(f'version=1\nnode.id=1\ncluster.id={"A" * 22}\n')
    check(1, DATA, MORE)
    properties.write_text(f'version=0\nbroker.id=1\ncluster.id={"A" * 22}\n')
    assert 'the metadata log is missing' in check(1, MORE)['verdict']


def test_what_kmeta_cannot_predict_is_not_ready():
    assert check(1, TESTDATA / 'real/kraft-2.8-early-access/node-1')['verdict'].startswith('not checked')
    check(1, TESTDATA / 'real/kraft-4.4/node-1')
    check(0, '--unstable', TESTDATA / 'real/kraft-4.4/node-1')
    copy_node()
    last = last_batch(DATA)
    append(last.path, batch([bytes([1, 99, 0, 0])], offset=last.end, epoch=last.epoch, time=last.time))
    assert '--accept-unknown' in check(1, DATA, MORE)['steps'][0]['text']
    check(0, '--accept-unknown', DATA, MORE)


def test_what_was_not_checked_has_status_2():
    copy_node()
    check(2, 'absent')
    check(2, DATA, MORE, 'absent')
    Path('other/photos').mkdir(parents=True)
    Path('other/photos/cat.jpg').touch()
    check(2, 'other')
    for words in [f'{DATA}@5'], [last_batch(DATA).path], ['--skip=bytes', DATA], ['-o', 'prometheus', DATA]:
        assert '--before-start' in kmeta('verify', '--before-start', *words, statuses=(2,)).stderr
    (DATA / METADATA / f'{99:020}.log').symlink_to('nowhere')
    check(2, DATA, MORE)


@pytest.mark.parametrize('distance, status', [(0, 0), (5000, 1), (-1000, 1)], ids=['torn batch', 'later batch', 'corrupt'])
def test_a_cut_is_not_torn_if_the_index_may_have_a_later_batch(distance, status):
    copy_node()
    last = last_batch(DATA)
    HARMLESS['torn batch'](DATA)
    last.path.with_suffix('.index').write_bytes(struct.pack('>ii', last.end + distance // 100, last.end_position + distance))
    check(status, DATA, MORE)
