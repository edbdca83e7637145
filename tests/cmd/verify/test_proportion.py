# SPDX-License-Identifier: Apache-2.0
"""Verify passes what Kafka wrote, and its advice is no larger than the fault."""
import itertools
import json
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch, end_of
from kit.commands import CORPUS, TESTDATA, kmeta, run

FULL = TESTDATA / 'real/kraft-4.3-full/node-1'
UNTOUCHED = ('real', 'stories', 'incidents', 'departures', 'nodes', 'in-effect', 'applies', 'days',
             'cases/overlapping-reassignments')


def unpack(case):
    run('tar', '-xf', TESTDATA / 'cases' / case / 'disks.tar.xz', '--no-same-owner')


def said(*words, status=0):
    return kmeta(*words, statuses=(status,)).stdout


def flip(path, at, bits=4):
    content = bytearray(path.read_bytes())
    content[at] ^= bits
    path.chmod(0o644)
    path.write_bytes(content)


def snapshots(node):
    return sorted(Path(node, METADATA).glob('*.checkpoint'))


def test_every_untouched_real_log_passes():
    """No current release starts from the oldest ones."""
    logs = [log for root in (TESTDATA, CORPUS) if root for folder in UNTOUCHED for log in Path(root, folder).rglob(METADATA)]
    assert len(logs) > 30
    for log in logs:
        assert not said('verify', '-q', '--skip=start', log)


def test_a_missing_old_snapshot_is_no_damage():
    unpack('odd-node-out')
    for old in snapshots('node-2')[:-1]:
        old.rename(f'{old}.deleted')
        verdict = said('verify', 'node-2')
        assert verdict.startswith('clean') and 'leftover' not in verdict


@pytest.mark.parametrize('number', [0, -2])
def test_a_corrupt_old_snapshot_is_all_that_is_moved(number):
    unpack('odd-node-out')
    kept = snapshots('node-2')
    old = kept.pop(number)
    flip(old, 200)
    screen = said('node-2', status=1)
    assert f'{old.name}: CRC' in screen and 'incorrect metadata' not in screen + said('verify', 'node-2', status=1)
    assert 'incorrect metadata' in said('verify', TESTDATA / 'cases/salvage-one-bit-outvotes-two-nodes/a', status=1)
    Path('plan.sh').write_text(said('info', '-o', 'sh', 'node-2', status=1))
    run('sh', 'plan.sh')
    assert snapshots('node-2') == kept and said('verify', 'node-2').startswith('clean')


def test_no_snapshot_is_moved_without_a_valid_successor():
    shutil.copytree(TESTDATA / 'cases/edit-passes-the-hold/node', 'node')
    kmeta('recover', '--out=newer', 'node')
    shutil.copy(snapshots('newer')[0], Path('node', METADATA))
    for path in [*snapshots('node'), *Path('node', METADATA).glob('*.log')]:
        flip(path, 200)
    screen = said('node', status=1)
    assert 'first: stop all nodes, and salvage' in screen


def test_the_node_that_differs_from_the_majority_is_named():
    unpack('odd-node-out')
    for nodes in itertools.permutations(('node-1', 'node-2', 'node-3')):
        assert 'node 1 differs from the majority' in said(*nodes, status=1)
        findings = map(json.loads, said('verify', '-o', 'json', *nodes, status=1).splitlines())
        assert {each['file'] for each in findings if each.get('code') == 'states-differ'} == {'node-1'}
    assert 'from the majority' not in said('node-1', 'node-2', status=1)


def test_a_backup_beside_a_node_needs_no_majority():
    unpack('backup-beside-node-is-no-majority')
    verdict, more = said('verify', 'backup', 'node-2').splitlines()[:2]
    assert verdict.startswith('clean') and more == '  the logs agree'


def test_a_log_that_was_moved_aside_is_fetched_again_unless_no_other_node_votes():
    unpack('own-cure-ends-in-alarm')
    for given in ('node-1.properties', 'node-1'):
        assert 'first: start node 1 once the other voters have elected a leader' in said(given)
    assert said('info', '--static-voters=1', 'node-1', status=1).startswith('at risk')
    shutil.rmtree('node-1/__cluster_metadata-1')
    assert said('node-1', status=1).startswith('at risk')


def test_segments_of_one_directory_are_one_log():
    segments = sorted((FULL / METADATA).glob('*.log'))
    assert said('dump', '--tail=3', *segments) == said('dump', '--tail=3', FULL)
    assert said('dump', '--reverse', *segments[1:]) == said('dump', '--reverse', '--offset=310..', FULL)
    assert len(said('verify', *segments).splitlines()) == 2


def test_the_list_has_each_file_of_several_clusters():
    shutil.copytree(FULL, 'prod')
    words = 'verify', '--checksum-only', 'prod', TESTDATA / 'cases/overlapping-reassignments/node'
    good = said(*words, '--list').splitlines()
    bad = snapshots('prod')[-1]
    assert all(line.endswith(': OK') for line in good) and f'{bad}: OK' in good and len(good) >= 8
    flip(bad, 300)
    assert said(*words, '--list', status=1).splitlines() == [line.replace(f'{bad}: OK', f'{bad}: FAILED') for line in good]
    assert said(*words, '--list', '-q', status=1) == f'{bad}: FAILED\n'
    assert 'to keep log' not in said(*words, status=1)
    assert 'to keep log' in said('verify', *TESTDATA.glob('cases/by-name-prefixed-acl/*/'), status=1)


@pytest.mark.parametrize(('segment', 'places', 'starts', 'cut'), [(1148, [16], False, None), (310, [16], True, None),
                                                                  (1148, [16, 70], True, 1148)])
def test_kafka_does_not_truncate_at_a_wrong_magic_alone(segment, places, starts, cut):
    shutil.copytree(FULL, 'node')
    for at in places:
        flip(Path('node', METADATA, f'{segment:020}.log'), at)
    summary = json.loads(said('verify', '-o', 'json', 'node', status=1).splitlines()[-1])['summary']
    assert (summary['controllerStarts'], summary.get('truncatesAt')) == (starts, cut)


@pytest.mark.parametrize(('size', 'status'), [('11', 1), ('12', 0)])
def test_an_index_must_hold_one_entry(size, status):
    log = Path(shutil.copytree(FULL, 'node'), METADATA)
    with max(log.glob('*.log')).open('ab') as segment:
        segment.write(batch([made.config(2, 'orders', 'segment.index.bytes', size)], offset=end_of(log), epoch=3))
    assert ('segment.index.bytes' in said('node', status=status)) == bool(status)
