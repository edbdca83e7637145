# SPDX-License-Identifier: Apache-2.0
"""desk.py: uses the page as a person does, and runs the same commands natively.

KMETA_PAGE: the page. KMETA_BIN: as for the other tests. CHROMIUM: the browser; default: chromium in PATH.
"""
import os
import re
import shlex
import shutil
import subprocess
import tempfile
from collections import namedtuple
from pathlib import Path

from kit.commands import BIN, PROJECT, kmeta
from playwright.sync_api import expect

PAGE = Path(os.environ.get('KMETA_PAGE', PROJECT / 'build/kmeta.html'))
DATA = PROJECT / 'testdata'
NODE = DATA / 'real/kraft-4.3-full/node-1'
QUORUM = DATA / 'situations/healthy-quorum'
METADATA = '__cluster_metadata-0'
SNAPSHOTS = sorted((NODE / METADATA).glob('*.checkpoint'))
SEGMENTS = sorted((NODE / METADATA).glob('*.log'))
SEGMENT = '00000000000000000000.log'
TABLES = ['Topics', 'Partitions', 'Brokers', 'Configs', 'ACLs']
VIEWS = ['Overview', 'Report', 'Problems', 'Verify', *TABLES, 'Records', 'Difference', 'Image', 'History']
# It has summer time, and half hours.
ZONE = 'America/St_Johns'

Shown = namedtuple('Shown', 'command status notes messages count tooltip output rows')

RESULT = '''async () => {
    const $ = (id) => document.getElementById(id);
    while ($('result').ariaBusy !== 'false') await new Promise((resolve) => setTimeout(resolve, 5));
    const rows = [...$('output').querySelectorAll('tr')]
        .map((row) => [...row.querySelectorAll('th, td:not(.links)')].map((cell) => cell.textContent));
    return [...['command', 'status', 'notes', 'messages', 'count'].map((id) => $(id).textContent), $('status').title,
            $('report')?.srcdoc ?? $('output').textContent, rows];
}'''

# One request, where a locator makes several.
PRESS = '''(name) => [...document.querySelectorAll('button')]
    .find((button) => button.textContent === name && button.checkVisibility()).click()'''

GO = '''(steps) => new Promise((resolve) => {
    addEventListener('popstate', () => resolve(), { once: true });
    history.go(steps);
})'''

# The texts of the elements whose left end is neither scrolled away nor covered.
IN_SIGHT = '''(selector) => [...document.querySelectorAll(selector)].filter((node) => {
    const { x, y, height } = node.getBoundingClientRect();
    return node.contains(document.elementFromPoint(x + 3, y + height / 2));
}).map((node) => node.innerText.trim())'''

PAINTED = '''async () => {
    for (let frames = 0; frames < 3; frames++) await new Promise(requestAnimationFrame);
}'''


def running_broker(home, index_size):
    """Copies a node, and gives each of its topics' segments preallocated indexes."""
    shutil.copytree(DATA / 'nodes/single/data', home)
    for segment in set(home.glob('*/*.log')) - set(home.glob(f'{METADATA}/*')):
        for suffix in '.index', '.timeindex':
            with open(segment.with_suffix(suffix), 'wb') as index:
                index.truncate(index_size)
    return home


def launch(playwright, profile):
    """With a profile, since a private window keeps all blobs in memory."""
    return playwright.chromium.launch_persistent_context(
        profile, executable_path=os.environ.get('CHROMIUM') or shutil.which('chromium'), timezone_id=ZONE,
        args=['--host-resolver-rules=MAP * ~NOTFOUND'])


class Person:
    """What is the same in all browsers. Each adds evaluate(), enter(), click(), drop(), and the directory of the drop."""

    def shown(self):
        return Shown(*self.evaluate(RESULT))

    def close_all(self):
        self.evaluate("() => document.getElementById('close-all').click()")

    def press(self, name):
        self.evaluate(PRESS, name)
        return self.shown()

    def view(self, name, words=None):
        self.evaluate(PRESS, name)
        if words is not None:
            self.enter(words)
        return self.shown()

    def go(self, steps):
        """-1 is the browser's Back, and 1 its Forward."""
        self.evaluate(GO, steps)
        return self.shown()

    def scroll(self, top):
        self.evaluate("(top) => document.getElementById('output').scrollTo({ top })", top)

    def in_sight(self, selector):
        return self.evaluate(IN_SIGHT, selector)

    def run_natively(self, shown, most):
        """Closes the pipe after so many bytes, which ends the command; -1: never."""
        with tempfile.TemporaryFile() as said:
            with subprocess.Popen([BIN / 'kmeta', *shlex.split(shown.command)[1:]], cwd=self.directory,
                                  env={'TZ': ZONE, 'KMETA_FORMS': '1'}, stdin=subprocess.DEVNULL,
                                  stdout=subprocess.PIPE, stderr=said) as native:
                printed = native.stdout.read(most)
            said.seek(0)
            return native.returncode, *(text.decode(errors='replace').replace(str(self.directory.resolve()), '/dropped')
                                        for text in (printed, said.read()))

    def check(self, shown):
        """The command that the page names prints the same in the directory from which the files came."""
        is_cut = shown.status.startswith('only the first')
        status, output, messages = self.run_natively(shown, 3 << 20 if is_cut else -1)
        # With colours, a record without fields ends in the blanks that pad its type.
        seen = re.sub(r'(?m)(?<=[A-Z]) +$', '', shown.output) if shown.command.startswith('kmeta dump') else shown.output
        if is_cut:
            assert len(seen) > 1 << 20 and output.startswith(seen.rpartition('\n')[0]), shown.command
            return shown
        if shown.rows:
            assert [' '.join(row).split() for row in shown.rows] == [line.split() for line in output.splitlines()], shown.command
            left_out = int(re.search(r'([\d,]+) row', shown.count)[1].replace(',', '')) - len(shown.rows[1:])
            messages, notes = re.subn(rf'.*: {left_out} more \w+ not shown\n', '', messages)
            assert notes == bool(left_out), shown.command
        else:
            assert seen.split('\n') == output.split('\n'), shown.command
        assert shown.messages == messages, shown.command
        assert shown.tooltip.startswith(f'exit status {status},'), shown.command
        return shown

    def check_views(self, views=VIEWS):
        for name in views:
            shown = self.view(name)
            if (name, shown.status) != ('Difference', 'nothing to compare'):
                self.check(shown)


class Desk(Person):
    def __init__(self, context):
        self.page = context.new_page()
        self.devtools = context.new_cdp_session(self.page)
        self.directory = None
        self.complaints = []
        self.page.on('console', lambda message: self.complaints.append(message.text))
        self.page.on('pageerror', lambda error: self.complaints.append(str(error)))
        self.page.goto(PAGE.as_uri())
        self.page.on('request', lambda request: request.url.startswith('blob:') or self.complaints.append(request.url))

    def evaluate(self, function, argument=None):
        return self.page.evaluate(function, argument)

    def enter(self, words):
        self.page.fill('#words', words)
        self.page.keyboard.press('Enter')

    def click(self, selector):
        self.page.locator(selector).first.click()
        return self.shown()

    def begin_drop(self, *paths):
        """Drags from the edge of the window to its middle."""
        def drag(kind, x):
            self.devtools.send('Input.dispatchDragEvent', {'type': kind, 'x': x, 'y': 400, 'data': data})

        self.directory = paths[0].parent
        self.page.evaluate("document.getElementById('result').ariaBusy = null")
        data = {'items': [], 'files': [str(path) for path in paths], 'dragOperationsMask': 1}
        drag('dragEnter', 5)
        drag('dragOver', 6)
        # Chromium finds the target in what it has painted. Until the cover is there, the frame of a report takes the drop.
        self.page.evaluate(PAINTED)
        drag('dragOver', 600)
        drag('drop', 600)
        expect(self.page.locator('#result'), 'the page did not get the drop').to_have_attribute('aria-busy', re.compile('.'))

    def drop(self, *paths):
        self.begin_drop(*paths)
        return self.shown()

    def copy_output(self):
        self.page.locator('#output').select_text()
        self.page.keyboard.press('Control+C')
        area = self.page.evaluate_handle("document.body.appendChild(document.createElement('textarea'))")
        area.press('Control+V')
        return area.evaluate('(node) => (node.remove(), node.value)')

    def download(self):
        with self.page.expect_download(timeout=120_000) as saved:
            self.page.click('#save')
        return Path(saved.value.path()).read_bytes()

    def check_download(self):
        """Returns the number of records."""
        content = self.download()
        words = shlex.split(self.shown().command)[1:]
        is_same = content == kmeta(*words, cwd=self.directory, text=False).stdout
        assert is_same and content.startswith(b'{"offset":')
        return content.count(b'\n')
