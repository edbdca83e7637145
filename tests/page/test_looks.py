# SPDX-License-Identifier: Apache-2.0
"""The layout and the contrast of the viewer and the report."""
import pytest
from desk import DATA, NODE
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


def check_contrast(page):
    for scheme in 'dark', 'light':
        page.emulate_media(color_scheme=scheme)
        ratio, text = page.evaluate(LOWEST_CONTRAST)
        assert ratio >= 4.5, (scheme, text)


def test_the_viewer_is_legible_and_its_header_has_two_rows(desk):
    check_contrast(desk.page)
    desk.drop(NODE, DATA / 'faults/bitflip-crc')
    desk.page.select_option('#address', 'node-1')
    assert desk.page.viewport_size['width'] == 1280
    assert desk.page.locator('#views button').all_text_contents()[:4] == ['Records', 'Image', 'Difference', 'Verify']
    for view in 'Problems', 'Difference', 'Records':
        desk.view(view)
        if view == 'Records':
            desk.page.locator('.row:has(.red)').last.click()
        assert desk.page.locator('header').bounding_box()['height'] < 3 * desk.page.locator('#words').bounding_box()['height']
        check_contrast(desk.page)


@pytest.mark.parametrize('log', [NODE, DATA / 'incidents/kraft-4.3'], ids=['problems', 'incidents'])
def test_the_report_is_legible_and_begins_with_what_went_wrong(browser, log):
    with browser.new_page() as page:
        page.set_viewport_size({'width': 1280, 'height': 900})
        page.set_content(kmeta('report', '-o', 'html', log).stdout)
        boxes = [page.locator(part).first.bounding_box() for part in ('h1', '#problems', 'svg[role=img]', 'details >> nth=2')]
        bottoms = [box['y'] + box['height'] for box in boxes]
        assert bottoms == sorted(bottoms) and bottoms[-1] <= 900
        assert page.locator('h3').all_text_contents() == ['Incidents', 'Changes and routine']
        check_contrast(page)
