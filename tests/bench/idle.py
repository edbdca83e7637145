#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""idle.py: measures the CPU time that an open kmeta-browse spends on a no-op.

usage: idle.py NODE

Prints a line for each view: its name, the seconds, and the peak memory in KiB.
"""
import ctypes
import fcntl
import os
import re
import shutil
import sys
import tempfile
import time
from pathlib import Path

from kit.batches import METADATA, batch
from kit.browser import Browser
from kit.commands import kmeta_json
from kit.running_node import NO_OP

NO_OPS = 20


def settled_seconds(pid):
    """Uses the CPU clock of the process, since all no-ops together take only a few of the ticks in /proc."""
    clock = ctypes.c_int()
    if error := ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)):
        raise OSError(error, os.strerror(error))
    before, now = -9, 0
    while now > before + .015:
        time.sleep(1)
        before, now = now, time.clock_gettime(clock.value)
    return now


def append_no_ops(count):
    [last] = kmeta_json('dump', '--tail=1', 'node')
    for n in range(1, count + 1):
        with max(Path('node', METADATA).glob('*.log')).open('ab') as segment:
            segment.write(batch([NO_OP], offset=last['offset'] + n, epoch=last['epoch'], time=last['timestamp'] + 500 * n))
        time.sleep(.5)


def measure(view, keys):
    with Browser(f'--command={keys}', 'node') as browser:
        browser.sees('following')
        opened = settled_seconds(browser.pid)
        append_no_ops(NO_OPS)
        seconds = (settled_seconds(browser.pid) - opened) / NO_OPS
        memory = re.search(r'VmHWM:\s*(\d+)', Path(f'/proc/{browser.pid}/status').read_text())[1]
    print(view, f'{seconds:.5f}', memory)


if len(sys.argv) != 2:
    sys.exit(__doc__)
with tempfile.TemporaryDirectory() as home:
    shutil.copytree(sys.argv[1], f'{home}/node')
    os.chdir(home)
    with open('node/.lock', 'w') as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        measure('log', 'G')
        measure('table', 'GT')
