# SPDX-License-Identifier: Apache-2.0
"""What is open after several drops, and which question the page asks about it."""
import re
import shutil

import pytest
from desk import DATA, METADATA, NODE, QUORUM, SEGMENT, SEGMENTS, SNAPSHOTS

OLD, NEW = SNAPSHOTS
# Only the newer snapshot has this topic.
CREATED, DELETED = '+ orders ', 'deleted: orders'


def open_inputs(desk):
    return [text[:-1] for text in desk.page.locator('#inputs li').all_text_contents()]


def copy_as(path, source):
    path.parent.mkdir(exist_ok=True)
    shutil.copy(source, path)
    return path


def test_two_snapshots_one_after_the_other_and_closing_them(desk):
    desk.drop(NEW)
    assert 'another snapshot' in desk.view('Difference').output
    assert CREATED in desk.drop(OLD).output
    assert open_inputs(desk) == [NEW.name, OLD.name]
    assert 'orders' in desk.view('Topics').output
    desk.page.get_by_label(f'Close {NEW.name}').click()
    assert desk.shown().command == f'kmeta info {OLD.name}'
    desk.page.get_by_label(f'Close {OLD.name}').click()
    assert desk.page.is_visible('#welcome')


def test_the_list_tells_snapshots_apart_by_their_local_time(desk):
    desk.drop(OLD, NEW)
    times = [re.fullmatch(r'2026-11-24 (10:45:\d\d) .*checkpoint', label)[1]
             for label in desk.page.locator('#address option').all_text_contents()]
    assert times[0] > times[1]


def test_the_same_name_is_another_input_and_a_folder_starts_afresh(desk):
    for node in 'node-1', 'node-2':
        desk.drop(QUORUM / node / METADATA / SEGMENT)
    assert desk.view('Difference').command == f'kmeta diff 1/{SEGMENT} 2/{SEGMENT} --summary'
    desk.drop(NODE)
    assert open_inputs(desk) == ['node-1']


@pytest.mark.parametrize('names', [(OLD.name, NEW.name), ('old.checkpoint', 'new.checkpoint')])
def test_a_folder_with_only_snapshots(desk, tmp_path, names):
    copy_as(tmp_path / names[0], OLD)
    desk.drop(tmp_path)
    assert 'another snapshot' in desk.view('Difference').output
    assert CREATED in desk.drop(NEW).output
    copy_as(tmp_path / names[1], NEW)
    assert CREATED in desk.drop(tmp_path).output


@pytest.mark.parametrize('names', [('old.checkpoint', 'new.checkpoint'), ('before', 'after'), ('b/same', 'a/same')])
def test_the_older_snapshot_comes_first_and_a_button_swaps_them(desk, tmp_path, names):
    assert CREATED in desk.drop(copy_as(tmp_path / names[1], NEW), copy_as(tmp_path / names[0], OLD)).output
    assert DELETED in desk.press('Swap').output


def test_a_log_that_ends_at_its_snapshot_is_compared_with_an_earlier_state(desk, tmp_path):
    (tmp_path / f'{580:020}.log').touch()
    shutil.copy(NEW, tmp_path)
    desk.drop(tmp_path)
    assert 'another snapshot' in desk.view('Difference').output
    shutil.copy(OLD, tmp_path)
    desk.drop(tmp_path)
    assert CREATED in desk.view('Difference').output


def test_valid_segments_from_the_middle_of_a_log(desk):
    desk.drop(SEGMENTS[2])
    shown = desk.drop(SEGMENTS[1])
    assert 'offsets 310 to 1147' in shown.output and shown.tooltip.startswith('exit status 0')
    assert desk.view('Verify').output.startswith('clean')
    desk.drop(NEW)
    assert '@900' in desk.view('Image', '@900').output
    assert 'last-0' in desk.view('Difference').output


@pytest.mark.parametrize('paths', [['bitflip-crc'], [f'bitflip-crc/{SEGMENT}'], [f'checkpoint-cut/{NEW.name}'],
                                   [OLD, f'checkpoint-bitflip-payload/{NEW.name}']])
def test_damage_is_a_verdict_in_red(desk, paths):
    assert desk.drop(*(DATA / 'faults' / path for path in paths)).output.startswith('damaged')
    assert desk.page.locator('#output .red').first.text_content().startswith('damaged')


def test_a_refused_file_neither_joins_nor_replaces(desk, tmp_path):
    (tmp_path / 'server.log').write_text('[2026-11-24 14:15:21,357] INFO Starting controller\n' * 9)
    assert desk.drop(tmp_path / 'server.log').status != 'done'
    assert desk.drop(SEGMENTS[0]).status == 'done' and desk.view('Verify').output.startswith('clean')
    assert open_inputs(desk) == [SEGMENT]
    desk.drop(NODE)
    assert 'server.log: skipped' in desk.drop(tmp_path / 'server.log').notes and open_inputs(desk) == ['node-1']


def test_the_contents_of_a_log_directory_are_one_node(desk):
    assert desk.drop(*NODE.iterdir()).output.startswith('clean')
    assert 'cleanup.policy' in desk.view('Configs').output
    assert 'User:alice' in desk.view('ACLs').output
