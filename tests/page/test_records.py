# SPDX-License-Identifier: Apache-2.0
"""The records with their download, and the difference."""
import re
import shutil

import pytest
from desk import METADATA, NODE, QUORUM
from kit import made
from kit.batches import batch


def test_filters_and_the_download(desk):
    desk.drop(NODE)
    assert 'orders' in desk.check(desk.view('Records', '--topic=orders --type=PARTITION_CHANGE @900')).output
    assert desk.check_download() > 1


@pytest.mark.own_tab
def test_nothing_is_downloaded_after_a_mistake(desk):
    desk.drop(NODE)
    desk.page.on('download', lambda download: desk.complaints.append(download.url))
    desk.view('Records', '--type=nonsense')
    desk.page.click('#save')
    assert desk.check(desk.shown()).tooltip.startswith('exit status 2')


def test_the_records_open_on_the_last_ones(desk):
    desk.drop(NODE)
    shown = desk.check(desk.view('Records'))
    assert shown.command == 'kmeta dump node-1 --fold --tail=100'
    assert '1173' in shown.output.splitlines()[-1]


def test_two_moments(desk):
    desk.drop(NODE)
    for words, sides in [('', 'node-1@snapshot node-1 --summary'), ('--since=900', 'node-1 --summary --since=900'),
                         ('@500 -v', 'node-1@500 node-1 -v'),
                         ('@500 --stat @900', 'node-1@500 node-1@900 --stat')]:
        assert desk.check(desk.view('Difference', words)).command == f'kmeta diff {sides}'


def test_two_dropped_snapshots(desk, tmp_path):
    for number, checkpoint in enumerate(sorted((NODE / METADATA).glob('*.checkpoint'))[-2:]):
        shutil.copy(checkpoint, tmp_path / f'{number}.checkpoint')
    desk.drop(*sorted(tmp_path.iterdir()))
    shown = desk.check(desk.view('Difference'))
    assert shown.command == 'kmeta diff 0.checkpoint 1.checkpoint --summary'
    for line, change in [(r'\+ orders ', '+ topics/orders/3  replicas='), ('not listed', '+ producer-ids')]:
        details = desk.page.locator('#output details', has_text=re.compile(line))
        details.locator('summary').click()
        details.get_by_text(change).wait_for()
    desk.page.select_option('#other', '0.checkpoint')
    desk.page.select_option('#address', '1.checkpoint')
    assert desk.check(desk.shown()).command == 'kmeta diff 1.checkpoint 0.checkpoint --summary'


def test_a_line_without_changes_says_so(desk, tmp_path):
    topic = bytes([1]) * 16
    values = [made.feature('metadata.version', 20), made.topic('orders', topic), made.partition(topic, 0, [1, 2], [1], 0),
              made.config(2, 'orders', 'min.insync.replicas', '2')]
    made.write_metadata(tmp_path / 'node', f'{0:020}.log', b''.join(batch([each], offset=at) for at, each in enumerate(values)))
    desk.drop(tmp_path / 'node')
    assert '1 is below min.insync.replicas' in desk.check(desk.view('Difference', '@3')).output
    details = desk.page.locator('#output details', has_text='under-replicated')
    details.locator('summary').click()
    details.get_by_text('these partitions did not change').wait_for()


def test_two_nodes(desk):
    desk.drop(QUORUM)
    first, second = desk.check(desk.view('Difference')).command.split()[2:4]
    assert first != second and '@' not in first
