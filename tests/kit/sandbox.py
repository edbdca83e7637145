# SPDX-License-Identifier: Apache-2.0
"""sandbox.py: a network and mounts of the test's own, so that servers reach only each other and drills can run side by side.

Every process of the tests sees its own files below the same path. So disks and settings that one has saved fit all others."""
import contextlib
import ctypes
import fcntl
import itertools
import os
import subprocess
import time
from pathlib import Path

from kit.commands import BIN, run

ROOT = Path('/run/kmeta-tests')
WORK = ROOT / 'work'
CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000

processes, reserved = [], []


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


def reserve_jvms(count):
    """Waits until `count` more servers stay within JVMS for all jobs. The reservation lasts until the end of the workspace.

    Only the first call in a workspace reserves, and only one job collects at a time, so jobs cannot block each other."""
    limit = int(os.environ.get('JVMS') or 0)
    if reserved or not limit:
        return
    with open(ROOT / 'saved/jvms.lock', 'w') as turn:
        fcntl.flock(turn, fcntl.LOCK_EX)
        for slot in itertools.cycle(range(limit)):
            if len(reserved) >= min(count, limit):
                return
            descriptor = os.open(ROOT / f'saved/jvm-{slot}.lock', os.O_CREAT | os.O_WRONLY)
            try:
                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
                reserved.append(descriptor)
            except BlockingIOError:
                os.close(descriptor)
                time.sleep(0.02)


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
        while reserved:
            os.close(reserved.pop())
        run('umount', '--lazy', WORK)
