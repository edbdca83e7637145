# SPDX-License-Identifier: Apache-2.0
"""sandbox.py: a network and mounts of the test's own, so that servers reach only each other and drills can run side by side.

Every process of the tests sees its own files below the same path. So disks and settings that one has saved fit all others."""
import contextlib
import ctypes
import os
import subprocess
from pathlib import Path

from kit.commands import BIN, run

ROOT = Path('/run/kmeta-tests')
WORK = ROOT / 'work'
CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000

processes = []


def show(path, name):
    """Servers run as another user, who may not enter our home directory."""
    (ROOT / name).mkdir()
    run('mount', '--bind', path, ROOT / name)


def isolate():
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS | CLONE_NEWNET):
        raise OSError(ctypes.get_errno(), 'real servers need root, and the right to make namespaces')
    os.umask(0o022)
    ROOT.mkdir(exist_ok=True)
    run('mount', '--make-rprivate', '/')
    run('mount', '-t', 'tmpfs', 'root', ROOT)
    run('ip', 'link', 'set', 'lo', 'up')
    show(BIN, 'bin')
    WORK.mkdir()


def spawn(*words, output, **options):
    """The process is killed at the end of the workspace."""
    with open(output, 'ab') as file:
        processes.append(subprocess.Popen([str(word) for word in words], stdin=subprocess.DEVNULL,
                                          **{'stdout': file, 'stderr': file, **options}))
    return processes[-1]


@contextlib.contextmanager
def workspace():
    """Makes an empty WORK the current directory. It lies in memory, where Kafka's many calls of fsync cost nothing."""
    run('mount', '-t', 'tmpfs', '-o', 'mode=777', 'work', WORK)
    try:
        with contextlib.chdir(WORK):
            yield
    finally:
        while processes:
            processes[-1].kill()
            processes.pop().wait()
        run('umount', '--lazy', WORK)
