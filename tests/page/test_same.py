# SPDX-License-Identifier: Apache-2.0
"""The page prints what the commands print.

PAGE_LOGS: patterns of files and directories to compare in all views, in place of a sample of the test data.
"""
import glob
import gzip
import os
import shutil
from pathlib import Path

import pytest
from desk import DATA, METADATA, NODE, QUORUM, SEGMENT, VIEWS
from kit.commands import kmeta

NAMED = [Path(path).resolve() for pattern in os.environ.get('PAGE_LOGS', '').split() for path in sorted(glob.glob(pattern))]
SAMPLE = [*sorted(DATA.glob('real/*/'))[::3], *sorted(DATA.glob('situations/*/'))[::3], *sorted(DATA.glob('faults/*/'))[::25]]


@pytest.mark.parametrize('path', NAMED or SAMPLE, ids=lambda path: f'{path.parent.name}/{path.name}')
def test_every_view(desk, path):
    desk.check(desk.drop(path))
    desk.check_views(VIEWS[1:])


@pytest.mark.parametrize('bombs, least', [(False, 50), (True, 2)])
def test_all_faults_and_codecs(desk, bombs, least):
    """The bombs go apart, since each pair of logs is compared."""
    desk.drop(*(path for path in sorted(DATA.glob('faults/*/')) if path.name.endswith('-bomb') == bombs))
    assert len(desk.check(desk.view('Verify', '--skip=nodes')).command.split()) >= 3 + least


def test_aborted_transactions(desk):
    """Only they make kmeta-verify compress a state."""
    desk.drop(DATA / 'generated/history-4.3.1-12')
    desk.check_views(['Verify'])


def test_words_in_the_box(desk):
    desk.drop(NODE)
    assert desk.check(desk.view('Image', "@500 'topics/orders/*'")).command == "kmeta image node-1@500 'topics/orders/*'"
    for view, words in [('Image', '-o hash'), ('Image', '-o json'), ('Problems', '--without=11 -v -n 4294967297'),
                        ('History', 'orders --utc --reverse -n 4294967297'), ('History', '--help'), ('Verify', '--nonsense'),
                        ('Verify', '--jobs=4'), ('Overview', '--static-voters=4294967297'), ('Report', '-o markdown')]:
        desk.check(desk.view(view, words))


def test_the_time_before_the_oldest_snapshot(desk, tmp_path):
    shutil.unpack_archive(DATA / 'aged/small-week-3.9.2.tar.xz', tmp_path)
    desk.drop(tmp_path / 'node-1')
    assert desk.check(desk.view('Report')).tooltip.startswith('exit status 0')
    assert desk.check(desk.view('Image', '@end-2d')).tooltip.startswith('exit status 2')
    assert desk.check(desk.view('Image', '@end-2d --partial')).tooltip.startswith('exit status 0')


def test_local_times(desk):
    desk.drop(NODE)
    for time in '2020-07-01T12:00', '2020-01-01T12:00', '2020-03-08T02:30', '2020-03-08T03:30', '2040-01-01':
        desk.check(desk.view('Image', f'@{time}'))


@pytest.mark.parametrize('options', [['-o', 'kafka', '--show-secrets'], ['--json']], ids=['kafka', 'json'])
def test_a_dump_in_text(desk, tmp_path, options):
    (tmp_path / 'dump.txt').write_text(kmeta('dump', *options, *sorted((NODE / METADATA).glob('*.log'))).stdout)
    desk.drop(tmp_path / 'dump.txt')
    desk.check_views(['Verify', 'Image'])
    assert desk.check(desk.view('Report')).tooltip.startswith('exit status 0')


def test_compressed_segments_of_several_nodes(desk, tmp_path):
    """Merging needs temporary files."""
    for segment in list(shutil.copytree(QUORUM, tmp_path / 'nodes').rglob(SEGMENT)):
        segment.with_suffix('.log.gz').write_bytes(gzip.compress(segment.read_bytes()))
        segment.unlink()
    desk.drop(tmp_path / 'nodes')
    assert desk.check(desk.view('Report')).tooltip.startswith('exit status 0')


@pytest.mark.parametrize('paths, addresses', [
    ([NODE / METADATA], METADATA),
    ([NODE / METADATA / SEGMENT], SEGMENT),
    ([NODE / 'bootstrap.checkpoint'], 'bootstrap.checkpoint'),
    (list((NODE / METADATA).glob('*')), ' '.join(sorted(os.listdir(NODE / METADATA)))),
    (list(QUORUM.glob('*')), 'node-1 node-2 node-3'),
    ([DATA / 'README.md'], 'README.md'),
], ids=['directory', 'segment', 'bootstrap', 'all files', 'nodes', 'text'])
def test_addresses(desk, tmp_path, paths, addresses):
    copies = [(shutil.copytree if path.is_dir() else shutil.copy)(path, tmp_path / path.name) for path in paths]
    assert desk.check(desk.drop(*copies)).command == f'kmeta info {addresses}'
    desk.check_views(['Verify', 'Image'])
