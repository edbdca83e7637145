# SPDX-License-Identifier: Apache-2.0
"""Builds pyarrow tables from a command's output."""

import contextlib
import mmap
import os
import subprocess
import tempfile
import threading
from collections.abc import Iterable, Iterator, Sequence
from typing import IO, Any

from kmeta import pipes
from kmeta.errors import KmetaError


class ArrowStream:
    """The output of a command with ``-o arrow``: the schema, and record batches as they arrive.

    ``feed`` has the bytes for its standard input, in pieces. If the command could not read everything, the iterator raises
    :class:`KmetaError` after the last batch.
    """

    def __init__(self, command: str, options: Sequence[str], operands: Sequence[str], feed: Iterable[bytes | memoryview] | None = None):
        import pyarrow

        self._command = command
        self._said = tempfile.TemporaryFile()
        self._process = subprocess.Popen([pipes.find(command), '--output=arrow', *options, '--', *operands],
                                         stdin=subprocess.DEVNULL if feed is None else subprocess.PIPE,
                                         stdout=subprocess.PIPE, stderr=self._said, env=pipes.environment())
        self._feed_error: Exception | None = None
        self._fed: threading.Thread | None = None
        if feed is not None:
            assert self._process.stdin
            self._fed = threading.Thread(target=self._pour, args=(feed, self._process.stdin), daemon=True)
            self._fed.start()
        try:
            assert self._process.stdout
            self._reader = pyarrow.ipc.open_stream(self._process.stdout)
        except pyarrow.ArrowInvalid:
            # The command wrote no stream, and its messages give the reason.
            raise KmetaError(command, self._close(), self.messages()) from self._feed_error
        self.schema: Any = self._reader.schema

    def __iter__(self) -> Iterator[Any]:
        try:
            yield from self._reader
        except GeneratorExit:
            self._process.kill()
            raise
        finally:
            status = self._close()
        self._judge(status)

    def messages(self) -> list[str]:
        """The command's messages so far."""
        said = self._said.fileno()
        # Reading would move the position at which the command writes, and Windows has no pread().
        size = os.fstat(said).st_size
        return pipes.complaints(self._command, mmap.mmap(said, size, access=mmap.ACCESS_READ)[:] if size else b'')

    def _close(self) -> int:
        assert self._process.stdout
        self._process.stdout.close()
        status = self._process.wait()
        if self._fed:
            self._fed.join()
        return status

    def _judge(self, status: int) -> None:
        with self._said:
            if self._feed_error:
                raise self._feed_error
            pipes.judge(self._command, status, self.messages())

    def _pour(self, feed: Iterable[bytes | memoryview], pipe: IO[bytes]) -> None:
        """Writes the input. The command may end before it has read all of it; its messages then give the reason."""
        with contextlib.suppress(BrokenPipeError), pipe:
            pipe.writelines(self._watched(feed))

    def _watched(self, feed: Iterable[bytes | memoryview]) -> Iterator[bytes | memoryview]:
        """Keeps a failure of the input, which the command would take for the end of a file."""
        try:
            yield from feed
        except Exception as error:  # noqa: BLE001 (the reader's thread raises it)
            self._feed_error = error


def table(command: str, options: Sequence[str], operands: Sequence[str]) -> Any:
    """Returns all batches as a ``pyarrow.Table``."""
    import pyarrow

    stream = ArrowStream(command, options, operands)
    return pyarrow.Table.from_batches(list(stream), stream.schema)
