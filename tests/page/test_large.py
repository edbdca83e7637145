# SPDX-License-Identifier: Apache-2.0
"""A log of 100 MiB, and positions that need more than the 32 bits of WebAssembly's size_t."""
import os
import subprocess
import tarfile

import pytest
from desk import BIN, METADATA, NODE, PAINTED, SEGMENT, VIEWS

BATCHES = (NODE / METADATA / SEGMENT).read_bytes()
# Laying out text is what blocks a page, so the browser must skip most of a huge output.
LAID_OUT = """() => [...document.querySelectorAll('#output span')]
    .filter((span) => span.checkVisibility({ contentVisibilityAuto: true })).length"""


@pytest.fixture(scope='module')
def busy(tmp_path_factory):
    directory = tmp_path_factory.mktemp('busy')
    subprocess.run([BIN / 'tests/churn', '100', directory], check=True, capture_output=True)
    return directory


def write_sparse(path, parts):
    with open(path, 'wb') as file:
        for position, content in parts.items():
            os.pwrite(file.fileno(), content, position)
    return path


def test_100_mib(desk, busy):
    desk.check(desk.drop(busy))
    desk.check_views([view for view in VIEWS[2:] if view not in ('Configs', 'ACLs')])
    assert desk.view('Records', '--since=start --limit=9999999').status.startswith('only the first 2 MiB')
    desk.evaluate(PAINTED)
    assert 0 < desk.evaluate(LAID_OUT) < desk.page.locator('#output span').count() / 4
    desk.page.fill('#words', '--since=start')
    assert desk.check_download() > 1_000_000
    desk.check(desk.view('Report', '--offset=0..20000'))
    assert desk.view('Image', '-o records').status.startswith('only the first 2 MiB')


def test_progress_and_stopping(desk, tmp_path):
    desk.begin_drop(write_sparse(tmp_path / SEGMENT, {part << 29: BATCHES for part in range(200)}))
    desk.page.get_by_text('MiB read').wait_for()
    desk.page.get_by_role('button', name='Stop').click()
    assert desk.shown().status == 'stopped'
    desk.check(desk.drop(NODE))


def test_the_first_batch_after_48_mib_of_damage(desk, tmp_path):
    """There the budget of the search passes 2^32."""
    (tmp_path / SEGMENT).write_bytes(BATCHES + b'\xff' * ((48 << 20) + 1) + BATCHES)
    desk.drop(tmp_path / SEGMENT)
    desk.check_views(['Verify'])


def test_a_segment_of_more_than_4_gib(desk, tmp_path):
    desk.begin_drop(write_sparse(tmp_path / SEGMENT, {part * 860_000_000: BATCHES for part in range(6)}))
    desk.page.locator('#views').wait_for()
    assert '4300000000' in desk.check(desk.view('Verify', '--only=bytes,order')).output


@pytest.mark.parametrize('form', [tarfile.GNU_FORMAT, tarfile.PAX_FORMAT])
def test_a_log_behind_9_gib_in_an_archive(desk, tmp_path, form):
    large = tarfile.TarInfo('large')
    large.size = 9 << 30
    header = large.tobuf(form)
    node = subprocess.check_output(['tar', '-c', '-C', NODE.parent, NODE.name])
    shown = desk.drop(write_sparse(tmp_path / 'disk.tar', {0: header, len(header) + large.size: node}))
    assert shown.output.startswith('clean') and not shown.notes
