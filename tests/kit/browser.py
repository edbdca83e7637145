# SPDX-License-Identifier: Apache-2.0
"""browser.py: an open kmeta-browse in tmux, and a way to hold a process still while its files change."""
import contextlib
import os
import signal
from pathlib import Path

from kit.commands import BIN, environment, run, wait_for


@contextlib.contextmanager
def stopped(pid):
    os.kill(pid, signal.SIGSTOP)
    try:
        assert wait_for(lambda: Path(f'/proc/{pid}/stat').read_text().split()[2] == 'T', 60)
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


class Browser(contextlib.AbstractContextManager):
    """Keeps its files in the current directory."""

    def __init__(self, *words, name='browser'):
        self.name = name
        # tmux continues a child that was stopped, so the browser is its grandchild.
        self.tmux('new', '-d', '-x140', '-y40', 'sh', '-c', '''sh -c 'echo $$ >$0.pid; exec "$@"' "$0" "$@"; :''', name,
                  BIN / 'kmeta-browse', *words)

    def __exit__(self, *_):
        self.tmux('kill-server')
        # The server exits a moment later, and the next browser must not connect to it.
        Path(self.name).unlink(missing_ok=True)

    @property
    def pid(self):
        return int(Path(f'{self.name}.pid').read_text())

    def tmux(self, *words):
        return run('tmux', '-S', self.name, '-f', os.devnull, *words, env=environment(HOME=Path.cwd(), SHELL='/bin/sh')).stdout

    def screen(self):
        return self.tmux('capture-pane', '-p')

    def sees(self, text):
        assert wait_for(lambda: text in self.screen(), 60), self.screen()
