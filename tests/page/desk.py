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
VIEWS = ['Overview', 'Report', 'Problems', 'Verify', 'Topics', 'Partitions', 'Brokers', 'Configs', 'ACLs',
         'Records', 'Difference', 'Image', 'History']
# It has summer time, and half hours.
ZONE = 'America/St_Johns'

Shown = namedtuple('Shown', 'command status notes messages output')

RESULT = '''async () => {
    const $ = (id) => document.getElementById(id);
    while ($('result').ariaBusy !== 'false') await new Promise((resolve) => setTimeout(resolve, 5));
    return [...['command', 'status', 'notes', 'messages'].map((id) => $(id).textContent),
            $('report')?.srcdoc ?? $('output').textContent];
}'''

# One request, where a locator makes several.
PRESS = '''(name) => [...document.querySelectorAll('button')]
    .find((button) => button.textContent === name && button.checkVisibility()).click()'''

PAINTED = '''async () => {
    for (let frames = 0; frames < 3; frames++) await new Promise(requestAnimationFrame);
}'''


def launch(playwright, profile):
    """With a profile, since a private window keeps all blobs in memory."""
    return playwright.chromium.launch_persistent_context(
        profile, executable_path=os.environ.get('CHROMIUM') or shutil.which('chromium'), timezone_id=ZONE,
        args=['--host-resolver-rules=MAP * ~NOTFOUND'])


class Desk:
    def __init__(self, context):
        self.page = context.new_page()
        self.devtools = context.new_cdp_session(self.page)
        self.directory = None
        self.complaints = []
        self.page.on('console', lambda message: self.complaints.append(message.text))
        self.page.on('pageerror', lambda error: self.complaints.append(str(error)))
        self.page.goto(PAGE.as_uri())
        self.page.on('request', lambda request: request.url.startswith('blob:') or self.complaints.append(request.url))

    def shown(self):
        return Shown(*self.page.evaluate(RESULT))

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

    def close_all(self):
        self.page.evaluate("document.getElementById('close-all').click()")

    def press(self, name):
        self.page.evaluate(PRESS, name)
        return self.shown()

    def view(self, name, words=None):
        self.page.evaluate(PRESS, name)
        if words is not None:
            self.page.fill('#words', words)
            self.page.keyboard.press('Enter')
        return self.shown()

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
        else:
            assert shown.messages == messages, shown.command
            assert seen.split('\n') == output.split('\n'), shown.command
            assert shown.status.startswith(f'exit status {status},'), shown.command
        return shown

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

    def check_views(self, views=VIEWS):
        for name in views:
            shown = self.view(name)
            if (name, shown.status) != ('Difference', 'nothing to compare'):
                self.check(shown)
