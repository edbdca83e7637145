# SPDX-License-Identifier: Apache-2.0
"""Back and Forward, the place in a view, and the moment that views share."""
import pytest
from desk import NODE, QUORUM, SNAPSHOTS, TABLES


def test_back_and_forward_go_through_the_questions(desk):
    seen = [desk.drop(QUORUM), desk.view('Topics'), desk.view('Topics', '--sort=rf @50')]
    desk.press('Run')
    desk.page.select_option('#address', 'healthy-quorum/node-2')
    seen += [desk.shown(), desk.view('Report'), desk.view('Difference'), desk.press('Swap')]
    commands = [shown.command for shown in seen]
    assert [desk.go(-1).command for _ in seen[1:]] == commands[-2::-1]
    assert [desk.go(1).command for _ in seen[1:]] == commands[1:]


def test_records_keeps_its_page_its_position_and_its_pane(desk):
    desk.drop(NODE)
    desk.view('Records')
    desk.press('Earlier')
    desk.page.locator('.row').nth(40).click()
    place = desk.in_sight('.row, #record-title')
    assert place[-1].startswith('Record ')
    for come_back in lambda: desk.go(-1), lambda: desk.view('Records'):
        desk.view('Topics')
        come_back()
        assert desk.in_sight('.row, #record-title') == place
    desk.page.focus('#words')
    desk.view('Records')
    desk.page.keyboard.press('Enter')
    desk.shown()
    assert desk.in_sight('.row')[-1].startswith('1173')


def test_a_long_text_keeps_its_position_to_itself(desk):
    desk.drop(NODE)
    desk.view('History', 'topics')
    desk.scroll(5000)
    desk.view('Partitions')
    assert desk.in_sight('tbody tr:first-child')
    desk.go(-1)
    assert desk.page.locator('#output').evaluate('(node) => node.scrollTop') == 5000


@pytest.mark.own_tab
def test_back_does_not_return_to_closed_inputs(desk):
    desk.drop(NODE)
    desk.view('Image', '@500 topics')
    desk.view('Verify')
    desk.drop(SNAPSHOTS[0])
    assert desk.go(-1).command == f'kmeta image {SNAPSHOTS[0].name}'
    desk.close_all()
    desk.go(-1)
    assert desk.page.is_visible('#welcome')


def test_the_state_after_a_record_holds_in_all_views_of_the_state(desk):
    desk.drop(NODE)
    desk.view('Records', '--offset=28')
    desk.click('.row')
    desk.click('button:text-is("State after this record")')
    for view in 'Overview', 'Verify':
        assert desk.view(view).command.endswith(' node-1') and not desk.in_sight('#moment')
    for view in 'Image', 'Problems', *TABLES:
        assert ' node-1@29' in desk.check(desk.view(view)).command and desk.in_sight('#moment span') == ['State at @29']
    assert desk.view('Topics').count == '1 row'
    assert desk.click('#to-end').count == '44 rows' and not desk.in_sight('#moment')
    assert desk.view('Image').command == 'kmeta image node-1'


def test_a_typed_point_holds_until_the_input_changes(desk):
    desk.drop(QUORUM)
    for words, point in ('@50', '@50'), ('--until=51', '@51'), ('@end', ''), ('--until 52', '@52'):
        desk.view('Brokers', words)
        assert desk.view('Image').command == f'kmeta image healthy-quorum/node-1{point}'
    desk.page.select_option('#address', 'healthy-quorum/node-2')
    assert desk.shown().command == 'kmeta image healthy-quorum/node-2' and not desk.in_sight('#moment')
    desk.view('Image', '@50')
    desk.drop(NODE)
    assert desk.view('Image').command == 'kmeta image node-1'


def test_a_time_after_until_keeps_its_meaning(desk):
    desk.drop(NODE)
    desk.view('Image', '@50')
    words = '--until=2026-11-24T14:15Z'
    assert desk.view('Image', words).command == f'kmeta image node-1 {words}' and not desk.in_sight('#moment')


def test_a_download_leaves_the_view(desk):
    desk.drop(NODE)
    desk.view('Records')
    desk.download()
    assert desk.shown().status.startswith('saved') and desk.in_sight('.row')[-1].startswith('1173')


def test_a_time_is_the_same_state_in_every_view(desk):
    desk.drop(NODE)
    desk.view('Topics', '@14:15:40 --utc')
    assert ' node-1@593 ' in desk.view('Brokers').command
    assert desk.in_sight('#moment span') == ['State at @593, 2026-11-24 14:15:39 UTC']


@pytest.mark.parametrize('left', [0, 100])
def test_opening_a_record_does_not_scroll_sideways(desk, left):
    desk.drop(NODE)
    desk.view('Records')
    output = desk.page.locator('#output')
    output.evaluate('(node, left) => node.scrollTo({ left })', left)
    desk.page.mouse.click(100, 590)
    for _ in range(5):
        desk.page.keyboard.press('ArrowUp')
    assert desk.page.is_visible('#record') and output.evaluate('(node) => node.scrollLeft') == left


@pytest.mark.parametrize('view', ['Image', 'Topics'])
def test_a_mistyped_point_stays_in_the_box(desk, view):
    def box_and_bar():
        return desk.page.input_value('#words'), *desk.in_sight('#moment span')

    desk.drop(NODE)
    desk.view(view, '@500')
    assert desk.view(view, '@snapsot --utc').status == 'failed' and box_and_bar() == ('@snapsot --utc', 'State at @500')
    assert ' node-1@500 ' in desk.view('Brokers').command
    assert desk.go(-1).status == 'failed' and box_and_bar() == ('@snapsot --utc', 'State at @500')
    desk.enter('@snapshot --utc')
    assert desk.shown().status == 'done' and box_and_bar() == ('--utc', 'State at @snapshot')
