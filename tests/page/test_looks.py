# SPDX-License-Identifier: Apache-2.0
"""The layout and the contrast of the viewer and the report."""
import re
import shutil

import pytest
from desk import DATA, NODE, SEGMENTS
from kit.batches import batches, moved
from kit.commands import kmeta

# Returns the lowest contrast of any text by WCAG 2, and that text. A canvas blends the backgrounds.
LOWEST_CONTRAST = '''() => {
    const canvas = new OffscreenCanvas(1, 1).getContext('2d', { willReadFrequently: true });
    const linear = (value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
    const paint = (color) => {
        canvas.fillStyle = color;
        canvas.fillRect(0, 0, 1, 1);
        const [red, green, blue] = [...canvas.getImageData(0, 0, 1, 1).data].map((value) => linear(value / 255));
        return 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
    };
    const behind = (node) => (node ? [...behind(node.parentElement), getComputedStyle(node).backgroundColor] : []);
    const hasText = (node) => node.placeholder || [...node.childNodes].some((child) => child.data?.trim());

    document.documentElement.style.background = 'Canvas';
    return [...document.querySelectorAll('body *')].filter((node) => hasText(node) && node.checkVisibility()).map((node) => {
        const ratio = behind(node).map(paint).at(-1) / paint(getComputedStyle(node, node.placeholder && '::placeholder').color);
        return [Math.max(ratio, 1 / ratio), node.placeholder ?? node.textContent];
    }).sort(([a], [b]) => a - b)[0];
}'''

# For each record, how many characters fit between the start of its details and the edge.
ROOM_FOR_DETAILS = r'''() => [...document.querySelectorAll('.row')].map((row) => {
    const first = [...row.children].find((span) => span.checkVisibility());
    const { x, width } = first.getBoundingClientRect();
    const head = /.*?[A-Z_]{3,} */.exec(row.innerText)[0];
    return (row.parentElement.clientWidth - x) / (width / first.innerText.length) - head.length;
})'''

# The right edge of the times, and the left edge of each line of the texts beside them.
EDGES = '''() => {
    const boxes = (selector) => [...document.querySelectorAll(selector)].flatMap((node) => {
        const range = new Range();
        range.selectNodeContents(node);
        return [...range.getClientRects()];
    });
    return [Math.max(...boxes('summary time').map(({ right }) => right)), boxes('summary [class]').map(({ left }) => left)];
}'''


def check_contrast(page):
    for scheme in 'dark', 'light':
        page.emulate_media(color_scheme=scheme)
        ratio, text = page.evaluate(LOWEST_CONTRAST)
        assert ratio >= 4.5, (scheme, text)


def test_the_viewer_is_readable_and_its_header_has_two_rows(desk):
    check_contrast(desk.page)
    desk.drop(NODE, DATA / 'faults/bitflip-crc')
    desk.page.select_option('#address', 'node-1')
    assert desk.page.viewport_size['width'] == 1280
    assert desk.page.locator('#views button').all_text_contents()[:4] == ['Records', 'Image', 'Difference', 'Verify']
    for view in 'Problems', 'Difference', 'Topics', 'Records':
        desk.view(view, '@900' if view == 'Topics' else None)
        if view == 'Records':
            desk.page.locator('.row:has(.red)').last.click()
        assert desk.page.locator('header').bounding_box()['height'] < 3 * desk.page.locator('#words').bounding_box()['height']
        check_contrast(desk.page)


def test_the_pane_leaves_room_for_details(desk, tmp_path):
    """The offsets have eight digits, as after some months."""
    segment = tmp_path / f'{50_001_148:020}.log'
    segment.write_bytes(moved(batches(SEGMENTS[3]), 50_000_000))
    desk.drop(segment)
    desk.view('Records')
    desk.page.locator('.row', has_text='50001171').click()
    assert min(desk.evaluate(ROOM_FOR_DETAILS)) >= 50
    assert desk.page.get_by_role('main').aria_snapshot().count('2026-11-24 (-03:30), epoch 3') == 1
    assert desk.in_sight('[aria-current]')[0].startswith('50001171 10:46:05.735 BROKER_REGISTRATION_CHANGE broker 11 ')
    desk.page.set_viewport_size({'width': 720, 'height': 720})
    desk.page.keyboard.press('ArrowDown')
    rows, pane = (desk.page.locator(part).bounding_box() for part in ('#output', '#record'))
    assert rows['width'] == pane['width'] == 720 and rows['y'] + rows['height'] <= pane['y']
    assert desk.in_sight('[aria-current]')[0].startswith('50001172')
    desk.view('Records', '--wide')
    assert '2026-11-24T10:46' in desk.in_sight('.row')[0]


def test_the_report_has_a_title_a_plain_verdict_and_a_column_of_times(browser, tmp_path):
    node = shutil.copytree(NODE, tmp_path / 'node')
    (node / 'meta.properties').write_text('version=1\nnode.id=1\ncluster.id=</title><b>x\n')
    shutil.copy(SEGMENTS[0], tmp_path)
    with browser.new_page() as page:
        page.set_viewport_size({'width': 720, 'height': 900})
        for log, name in (SEGMENTS[0].name, SEGMENTS[0].name), (node, 'cluster </title><b>x'):
            page.set_content(kmeta('report', '-o', 'html', log, cwd=tmp_path).stdout)
            assert re.fullmatch(rf'What happened in {name}, 2026-11-24T14:15:\d\d to 2026-11-24T14:\d\d:\d\d', page.title())
            assert page.inner_text('h1').split() == page.title().replace(',', '').split()
        assert page.get_by_text('At the end, ').evaluate('(node) => getComputedStyle(node).fontWeight') == '400'
        assert not any('\n' in line for line in page.locator('summary').all_inner_texts())
        right, lefts = page.evaluate(EDGES)
        assert len(lefts) > page.locator('summary').count() and right < min(lefts) == max(lefts)


@pytest.mark.parametrize('log', [NODE, DATA / 'incidents/kraft-4.3'], ids=['problems', 'incidents'])
def test_the_report_is_readable_and_begins_with_what_went_wrong(browser, log):
    with browser.new_page() as page:
        page.set_viewport_size({'width': 1280, 'height': 900})
        page.set_content(kmeta('report', '-o', 'html', log).stdout)
        boxes = [page.locator(part).first.bounding_box() for part in ('h1', '#problems', 'svg[role=img]', 'details >> nth=2')]
        bottoms = [box['y'] + box['height'] for box in boxes]
        assert bottoms == sorted(bottoms) and bottoms[-1] <= 900
        assert page.locator('h3').all_text_contents() == ['Incidents', 'Changes and routine']
        check_contrast(page)


def test_copied_records_have_their_date(desk):
    desk.drop(NODE)
    assert desk.view('Records', 'orders').output.strip() == desk.copy_output().strip()


def test_no_heading_stays_above_the_plain_lines_of_a_long_page(desk):
    desk.drop(NODE)
    desk.view('Records', '--limit=1200 --no-fold')
    desk.scroll(100_000)
    assert not desk.page.locator('.heading:visible').count()
