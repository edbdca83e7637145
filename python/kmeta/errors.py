# SPDX-License-Identifier: Apache-2.0
"""Findings in a log, and exceptions."""

import re
from dataclasses import dataclass
from typing import Any

# The commands print "FILE: byte 23888 (offset 1143): MESSAGE", without unknown parts.
_PLACE = re.compile(r'(?:(?P<file>.*?): )?(?=byte \d|\(offset \d)(?:byte (?P<position>\d+))?(?: ?\(offset (?P<offset>\d+)\))?: (?P<message>.*)',
                    re.DOTALL)
_CODE = re.compile(r' \[([a-z-]+)\]$')


def without_code(line: str) -> str:
    """Returns a message of a command as a person would see it."""
    return _CODE.sub('', line)


@dataclass(frozen=True)
class Finding:
    """A fault in a file, and its position. Unknown values are None."""

    message: str
    file: str | None = None
    position: int | None = None
    """in bytes, from the start of the file"""
    offset: int | None = None
    """of the record"""
    code: str | None = None
    """as ``kmeta-verify --explain`` takes it"""
    severity: str = 'error'
    """error, warning or note"""

    @classmethod
    def from_line(cls, line: str) -> Finding:
        """Parses a line from the standard error of a command, without the name of the command."""
        end = _CODE.search(line)
        line, code = (line[:end.start()], end[1]) if end else (line, None)
        place = _PLACE.fullmatch(line)
        if not place:
            return cls(line, code=code)
        position, offset = (None if number is None else int(number) for number in place.group('position', 'offset'))
        return cls(place['message'], place['file'], position, offset, code)


class KmetaError(Exception):
    """A command could not read or write everything. Its results up to then are correct."""

    def __init__(self, command: str, status: int, lines: list[str], findings: list[Finding] | None = None):
        self.command = command
        self.status = status
        """the exit status, or the negative number of a signal"""
        self.findings = findings or [Finding.from_line(line) for line in lines]
        texts = [without_code(line) for line in lines] or [finding.message for finding in self.findings]
        super().__init__('; '.join(texts) or f'{command} exited with status {status}')

    def __reduce__(self) -> tuple[Any, ...]:
        """By default, unpickling calls the constructor with the message alone. That failure would hang a process pool."""
        return Exception.__new__, (type(self), *self.args), self.__dict__

    @property
    def finding(self) -> Finding | None:
        """The first finding."""
        return self.findings[0] if self.findings else None


class CommandMissing(KmetaError):
    """The commands of kmeta are not installed."""

    def __init__(self, command: str):
        super().__init__(command, 127, [f'{command} not found in $KMETA_BIN or PATH'])
