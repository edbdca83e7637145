# SPDX-License-Identifier: Apache-2.0
"""While Kafka changes a directory, an open view comes to equal a new one, or its title says "paused"."""
import contextlib
import re

import pytest
from kit.batches import TIME, batch
from kit.browser import Browser, stopped
from kit.commands import BIN, PROJECT, kmeta, wait_for
from kit.running_node import RunningNode, records_of

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without the browser')
KEYS = {'LOG': 'G', 'RECORD': 'G<Enter>F', 'STATE': 'Gs', 'TABLE': 'GT', 'HISTORY': 'GBo', 'DIFF': 'Gd', 'STATISTICS': 'Gt',
        'EVENTS': 'GE', 'NODES': 'RG=', 'SNAPSHOTS': 'GO', 'FINDINGS': 'G!', 'SETTINGS': 'GTc', 'ACCESS': 'GTa', 'HELP': 'G?'}


def pane(screen):
    """Returns the view from its title on, or else the log."""
    lines = [line.rstrip() for line in screen.splitlines() if line.strip()]
    first = next((n for n, line in enumerate(lines) if line.startswith('──')), 2)
    return lines[first:max((n for n, line in enumerate(lines) if line.startswith(' offset ')), default=0)]


def await_new_view(browser, words):
    new = pane(kmeta('browse', '--print', '--size=140x40', *words).stdout)
    assert new
    if not wait_for(lambda: pane(browser.screen()) == new, 90):
        assert pane(browser.screen()) == new, words


def test_every_view_follows_the_log():
    views = re.findall(r'\[VIEW_(\w+)\] = &', (PROJECT / 'cmd/browse/control/browser.c').read_text())
    assert sorted(views) == sorted(KEYS), 'each view needs the keys that open it'
    node, other = RunningNode('node'), RunningNode('other')
    words = {view: [f'--command={KEYS[view]}', 'node', *['other'] * (view == 'NODES')] for view in views}
    words['filter'] = ['--command=&topic<Enter>G', 'node']
    with contextlib.ExitStack() as stack:
        browsers = {view: stack.enter_context(Browser(*words[view], name=view)) for view in words}
        for changes in [], [node.elect, node.create], [node.snapshot, other.create]:
            for change in changes:
                change()
            for view, browser in browsers.items():
                await_new_view(browser, words[view])


@pytest.mark.parametrize('keys', ['RgjE', 'Rgj='])
def test_a_view_that_does_not_follow_says_so(keys):
    node, other = RunningNode('node'), RunningNode('other')
    with Browser(f'--command={keys}', 'node', 'other') as browser:
        # Two inputs open side by side before any key is pressed, so only the moved cursor shows that the keys have run.
        browser.sees(' offset 17 ')
        await_new_view(browser, [f'--command={keys}', 'node', 'other'])
        (node if keys == 'RgjE' else other).create()
        browser.sees('─ paused (F follows)')


def test_renewed_events_keep_their_zoom():
    def axis():
        return re.search(r'[+] - < > +(.*)', browser.screen())[1]

    def append_later(values):
        node.write(batch(values, offset=node.end, epoch=node.epoch, time=TIME + 600000), len(values))
    node = RunningNode('node')
    append_later(records_of('late')[1])
    with Browser('--command=GE', 'node') as browser:
        browser.sees('+ - < >')
        whole = axis()
        browser.tmux('send', '+')
        assert wait_for(lambda: axis() != whole, 60)
        browser.sees('topic-4, late: created')
        zoomed = axis()
        append_later(records_of('later')[1])
        assert wait_for(lambda: 'topic-4, late: created' not in browser.screen(), 60), browser.screen()
        assert axis() == zoomed


def test_the_counts_include_a_record_that_arrives_between_no_ops():
    node = RunningNode('node')
    with Browser('node') as browser:
        browser.sees('4 topics')
        with stopped(browser.pid):
            node.create()
            node.idle()
        browser.sees('5 topics')
