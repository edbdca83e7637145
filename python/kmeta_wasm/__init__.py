# SPDX-License-Identifier: Apache-2.0
"""Runs the commands of kmeta as WebAssembly, on systems for which there is no native wheel.

This is no part of the package kmeta, whose import would slow every start.
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import signal
import sys

import wasmtime

from kmeta_wasm import system

TROUBLE = 2

PASSED_ON = ('COLUMNS', 'NO_COLOR', 'TERM')


def _words() -> list[str]:
    """Makes "kmeta dump" of "kmeta-dump"."""
    name = os.path.splitext(os.path.basename(sys.argv[0]))[0]
    return ['kmeta', *([name] if name.startswith('kmeta-') else []), *sys.argv[1:]]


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
