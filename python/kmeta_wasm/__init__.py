# SPDX-License-Identifier: Apache-2.0
"""Runs the commands of kmeta as WebAssembly, on systems for which there is no native wheel.

This is no part of the package kmeta, whose import would slow every start.
"""

import contextlib
import ctypes
import glob
import os
import signal
import sys

import wasmtime

from kmeta_wasm import system

TROUBLE = 2

PASSED_ON = ('COLUMNS', 'NO_COLOR', 'TERM')

TAKE_PATTERNS = ('--topic', '--not-topic', '--exclude', '--type', '--not-type', '--grep')
INPUT_ENDINGS = ('.log', '.checkpoint', '.properties', '.gz', '.zst', '.lz4')
LOG_DIRECTORY_HAS = ('meta.properties', '__cluster_metadata-0', 'quorum-state')


def _is_input(path: str) -> bool:
    """A partition directory such as orders-0 is none, since a pattern of topics matches it too."""
    if not os.path.isdir(path):
        return path.endswith(INPUT_ENDINGS)
    below = (os.path.join(glob.escape(path), *['*'] * depth, name) for depth in range(3) for name in LOG_DIRECTORY_HAS)
    return any(map(glob.glob, below))


def _expanded(words: list[str]) -> list[str]:
    """Expands wildcards, which the shells of Windows leave to the program. After an input, a word may be a pattern of topics."""
    expanded: list[str] = []
    has_input = False
    for before, word in zip(['', *words], words):
        is_pattern = bool({'*', '?'} & set(word)) and not word.startswith('-') and before not in TAKE_PATTERNS
        paths = sorted(glob.glob(word.replace('[', '[[]'))) if is_pattern else []
        if has_input and (word == '*' or not any(map(_is_input, paths))):
            paths = []
        has_input |= bool(paths) or word == '-' or os.path.exists(word.partition('@')[0])
        expanded += paths or [word]
    return expanded


def _words() -> list[str]:
    """Makes "kmeta dump" of "kmeta-dump"."""
    name = os.path.splitext(os.path.basename(sys.argv[0]))[0]
    words = _expanded(sys.argv[1:]) if sys.platform == 'win32' else sys.argv[1:]
    return ['kmeta', *([name] if name.startswith('kmeta-') else []), *words]


def _terminal() -> dict[str, str]:
    """What a program without ioctl() and without a pager must be told."""
    told = {'KMETA_PAGER': ''}
    with contextlib.suppress(OSError):
        if columns := os.get_terminal_size(1).columns:
            told['COLUMNS'] = str(columns)
    if sys.platform == 'win32':
        output, messages, escapes = -11, -12, 4
        kernel, mode = ctypes.windll.kernel32, ctypes.c_ulong()
        for stream in messages, output:
            handle = kernel.GetStdHandle(stream)
            has_colors = kernel.GetConsoleMode(handle, ctypes.byref(mode)) and kernel.SetConsoleMode(handle, mode.value | escapes)
        told['TERM'] = 'xterm' if has_colors else 'dumb'
    return told


def _environment() -> dict[str, str]:
    own = {name: value for name, value in os.environ.items() if name in PASSED_ON or name.startswith('KMETA_')}
    return {**own, **_terminal(), **system.ENVIRONMENT}


def _engine() -> wasmtime.Engine:
    """The cache of wasmtime writes whole files only, and names them by program, release and processor."""
    config = wasmtime.Config()
    # macOS kills its own Python if wasmtime uses Mach ports.
    config.macos_use_mach_ports = False
    # Without a place for it, each start compiles.
    with contextlib.suppress(wasmtime.WasmtimeError):
        config.cache = True
    return wasmtime.Engine(config)


def main() -> int:
    # Python would look at a signal only in the next system call.
    if signal.getsignal(signal.SIGINT) is not signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.SIG_DFL)
    store = wasmtime.Store(_engine())
    process = system.Process(_words(), _environment())
    try:
        process.run(store, wasmtime.Module.from_file(store.engine, os.path.join(os.path.dirname(__file__), 'kmeta.wasm')))
    except (wasmtime.Trap, wasmtime.WasmtimeError) as error:
        print(f'kmeta: stopped: {error}', file=sys.stderr)
        return TROUBLE
    return 0
