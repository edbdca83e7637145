# SPDX-License-Identifier: Apache-2.0
"""desk.py: uses the page as a person does, and runs the same commands natively.

KMETA_PAGE: the page. KMETA_BIN: as for the other tests. CHROMIUM: the browser; default: chromium in PATH.
"""
import os
import shlex
import shutil
import subprocess
from collections import namedtuple
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]
PAGE = Path(os.environ.get('KMETA_PAGE', PROJECT / 'build/kmeta.html'))
BIN = Path(os.environ.get('KMETA_BIN', PROJECT / 'build/release'))
DATA = PROJECT / 'testdata'
NODE = DATA / 'real/kraft-4.3-full/node-1'
QUORUM = DATA / 'situations/healthy-quorum'
METADATA = '__cluster_metadata-0'
SEGMENT = '00000000000000000000.log'
VIEWS = ['Overview', 'Report', 'Problems', 'Verify', 'Image', 'History']
# It has summer time, and half hours.
ZONE = 'America/St_Johns'

Shown = namedtuple('Shown', 'command status notes messages output')

RESULT = '''async () => {
    const $ = (id) => document.getElementById(id);
    while ($('result').ariaBusy !== 'false') await new Promise((resolve) => setTimeout(resolve, 5));
    return [...['command', 'status', 'notes', 'messages'].map((id) => $(id).textContent),
            $('report')?.srcdoc ?? $('output').textContent];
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
        self.directory = paths[0].parent
        self.page.evaluate("document.getElementById('result').ariaBusy = null")
        data = {'items': [], 'files': [str(path) for path in paths], 'dragOperationsMask': 1}
        for kind, x in ('dragEnter', 5), ('dragOver', 6), ('dragOver', 600), ('drop', 600):
            self.devtools.send('Input.dispatchDragEvent', {'type': kind, 'x': x, 'y': 400, 'data': data})

    def drop(self, *paths):
        self.begin_drop(*paths)
        return self.shown()

    def view(self, name, words=None):
        self.page.locator('#views button', has_text=name).dispatch_event('click')
        if words is not None:
            self.page.fill('#words', words)
            self.page.keyboard.press('Enter')
        return self.shown()

    def check(self, shown):
        """The command that the page names prints the same in the directory from which the files came."""
        native = subprocess.run([BIN / 'kmeta', *shlex.split(shown.command)[1:]], cwd=self.directory, env={'TZ': ZONE},
                                capture_output=True, stdin=subprocess.DEVNULL)
        output, messages = (text.decode(errors='replace').replace(str(self.directory.resolve()), '/dropped')
                            for text in (native.stdout, native.stderr))
        if shown.status.startswith('only the first'):
            assert len(shown.output) > 1 << 20 and output.startswith(shown.output.rpartition('\n')[0]), shown.command
        else:
            assert shown.messages == messages, shown.command
            assert shown.output.split('\n') == output.split('\n'), shown.command
            assert shown.status.startswith(f'exit status {native.returncode},'), shown.command
        return shown

    def check_views(self, views=VIEWS):
        for name in views:
            self.check(self.view(name))
