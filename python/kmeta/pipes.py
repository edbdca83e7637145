# SPDX-License-Identifier: Apache-2.0
"""Runs a command, and reads the JSON lines that it writes."""

import functools
import importlib.metadata
import json
import os
import shutil
import subprocess
import tempfile
import warnings
from collections.abc import Iterator, Sequence
from typing import Any

from kmeta.errors import CommandMissing, KmetaError, without_code

DIFFERENT = 1
"""The exit status of a command that found something or a difference, and did all of its work."""

TROUBLE = 2
"""The exit status of a command that could not do all of its work."""


@functools.cache
def _brought() -> str | None:
    """The directory of the commands, if they came in one wheel with this package. It need not be in PATH."""
    site = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
    for wheel in importlib.metadata.distributions(name='kmeta', path=[site]):
        for line in (wheel.read_text('RECORD') or '').splitlines():
            folder, name = os.path.split(line.split(',')[0])
            if name in ('kmeta', 'kmeta.exe'):
                # pip install --target moves the commands after it has listed them.
                moved = os.path.join(site, 'bin')
                return moved if shutil.which(name, path=moved) else os.path.normpath(os.path.join(site, folder))
    return None


def find(command: str) -> str:
    """Returns the path of a command: in $KMETA_BIN, if that is set, or else that of the wheel, or else in PATH."""
    path = shutil.which(command, path=os.environ.get('KMETA_BIN') or _brought())
    if not path:
        raise CommandMissing(command)
    return path


def environment() -> dict[str, str]:
    """The environment in which a command ends each message with its code."""
    return {**os.environ, 'KMETA_CODES': '1'}


def complaints(command: str, said: bytes) -> list[str]:
    """Returns what limits the answer of a command, without its name; or else what the system said, if it could not start."""
    prefix = f'{command}: '
    lines = said.decode('utf-8', 'replace').splitlines()
    messages = [line[len(prefix):] for line in lines if line.startswith(prefix)] or lines
    return [message for message in messages if not message.endswith(' [remark]')]


def judge(command: str, status: int, messages: list[str]) -> None:
    """Raises if a command has failed, and otherwise warns of each of its messages."""
    if status not in (0, DIFFERENT):
        raise KmetaError(command, status, messages)
    for message in messages:
        warnings.warn(without_code(message), stacklevel=2)


def lines(command: str, options: Sequence[str], operands: Sequence[str]) -> Iterator[dict[str, Any]]:
    """Yields each line of the output as an object. Closing the iterator ends the command."""
    with tempfile.TemporaryFile() as said:
        process = subprocess.Popen([find(command), *options, '--', *operands], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                   stderr=said, env=environment())
        assert process.stdout
        try:
            for line in process.stdout:
                yield json.loads(line)
        except GeneratorExit:
            process.kill()
            raise
        finally:
            process.stdout.close()
            status = process.wait()
        said.seek(0)
        judge(command, status, complaints(command, said.read()))
