# SPDX-License-Identifier: Apache-2.0
"""Answers the calls of WASI preview 1 that kmeta makes, and those of page/system/host.h.

The WASI of wasmtime is a sandbox: it refuses absolute links, "..", drive letters and /dev/fd.
Here the system gets each path as it was typed, and opens it only for reading.
"""

import contextlib
import ctypes
import errno
import io
import itertools
import os
import posixpath
import stat
import struct
import time
from collections.abc import Callable, Iterator

import wasmtime

# The C library puts this before each relative path.
HERE = 'kmeta-working-directory'

# PORT_SCRATCH of page/system/lacking.h. What is made there has no name in the system, so nothing is left behind.
SCRATCH = '/kmeta-scratch'

ENVIRONMENT = {'PWD': f'/{HERE}', **({'BACKSLASHES': '1'} if os.sep == '\\' else {})}

ERRORS = {'EACCES': 2, 'EAGAIN': 6, 'EBADF': 8, 'EEXIST': 20, 'EINVAL': 28, 'EIO': 29, 'EISDIR': 31, 'ELOOP': 32,
          'EMFILE': 33, 'ENAMETOOLONG': 37, 'ENOENT': 44, 'ENOMEM': 48, 'ENOSPC': 51, 'ENOSYS': 52, 'ENOTDIR': 54,
          'ENXIO': 60, 'EPERM': 63, 'EPIPE': 64, 'EROFS': 69, 'ESPIPE': 70}
TYPES = {stat.S_IFBLK: 1, stat.S_IFCHR: 2, stat.S_IFDIR: 3, stat.S_IFREG: 4, stat.S_IFLNK: 7}
FOLLOWS_LINKS, CREATES, WANTS_DIRECTORY, TRUNCATES, DOES_NOT_BLOCK = 1, 1, 2, 8, 4
MAY_SEEK, MAY_WRITE, MAY_ALL = 1 << 2 | 1 << 5, 1 << 6, (1 << 30) - 1
ROOT = 3
# Above those that a shell names for <(COMMAND), since both are opened as /dev/fd/NUMBER.
FIRST_DESCRIPTOR = 1024


def _error(number: int) -> OSError:
    return OSError(number, os.strerror(number))


class File:
    """Keeps its own position, since those who open a temporary file again share its descriptor."""

    def __init__(self, raw: io.FileIO) -> None:
        self.raw = raw
        self.position = raw.tell() if stat.S_ISREG(self.status().st_mode) else None

    def status(self) -> os.stat_result:
        return os.fstat(self.raw.fileno())

    def go_to(self, position: int | None) -> None:
        if position is not None:
            self.raw.seek(position)


class Directory:
    def __init__(self, path: str) -> None:
        self.path = path
        with os.scandir(path) as entries:
            self.entries = [(os.fsencode(entry.name), _type_of(entry)) for entry in entries]

    def status(self) -> os.stat_result:
        return os.stat(self.path)


class MadeDirectory(Directory):
    def __init__(self, path: str) -> None:
        self.path, self.entries = path, []

    def status(self) -> os.stat_result:
        times = dict.fromkeys(('st_atime_ns', 'st_mtime_ns', 'st_ctime_ns'), 0)
        return os.stat_result((stat.S_IFDIR | stat.S_IRWXU, 0, 0, 1, 0, 0, 0, 0, 0, 0), times)


def _in_scratch(path: str) -> str | None:
    plain = posixpath.normpath(path.replace(os.sep, '/'))
    return plain if f'{plain}/'.startswith(f'{SCRATCH}/') else None


def _new_temporary() -> File:
    import tempfile  # few commands need it, and it is slow to load
    return File(tempfile.TemporaryFile(buffering=0))


def _type_of(entry: os.DirEntry[str]) -> int:
    kind = stat.S_IFLNK if entry.is_symlink() else stat.S_IFDIR if entry.is_dir() else stat.S_IFREG if entry.is_file() else 0
    return TYPES.get(kind, 0)


class Process:
    """Each method with the name of a call takes its arguments, and raises OSError if it fails."""

    def __init__(self, words: list[str], environment: dict[str, str]) -> None:
        self.words = [os.fsencode(word) + b'\0' for word in words]
        self.environment = [os.fsencode(f'{name}={value}\0') for name, value in environment.items()]
        self.files: dict[int, File | Directory] = {}
        self.made: dict[str, File | Directory] = {}
        self.descriptors = itertools.count(FIRST_DESCRIPTOR)
        for number, mode in enumerate(('rb', 'wb', 'wb')):
            with contextlib.suppress(OSError):
                self.files[number] = File(open(number, mode, buffering=0, closefd=False))  # type: ignore[arg-type]

    def run(self, store: wasmtime.Store, module: wasmtime.Module) -> None:
        calls = [wasmtime.Func(store, each.type, self._call(each.name)) for each in module.imports]
        exports = wasmtime.Instance(store, module, calls).exports(store)
        self.store, self.exported = store, exports['memory']
        exports['_start'](store)

    def _call(self, name: str) -> Callable[..., int]:
        def answer(*values: int) -> int:
            if not hasattr(self, name):
                return ERRORS['ENOSYS']
            size = self.exported.data_len(self.store)
            start = ctypes.addressof(self.exported.data_ptr(self.store).contents)
            self.memory = memoryview((ctypes.c_ubyte * size).from_address(start)).cast('B')
            try:
                return getattr(self, name)(*values) or 0
            except OSError as error:
                return ERRORS.get(errno.errorcode.get(error.errno or 0, ''), ERRORS['EIO'])
        return answer

    # ---- memory ----

    def _put(self, at: int, layout: str, *values: int | bytes) -> None:
        struct.pack_into(f'<{layout}', self.memory, at, *values)

    def _buffers(self, at: int, count: int) -> Iterator[memoryview]:
        for start, size in struct.iter_unpack('<II', self.memory[at:at + 8 * count]):
            yield self.memory[start:start + size]

    def _put_sizes(self, texts: list[bytes], count_at: int, size_at: int) -> None:
        self._put(count_at, 'I', len(texts))
        self._put(size_at, 'I', sum(map(len, texts)))

    def _put_texts(self, texts: list[bytes], pointers_at: int, at: int) -> None:
        for index, text in enumerate(texts):
            self._put(pointers_at + 4 * index, 'I', at)
            self._put(at, f'{len(text)}s', text)
            at += len(text)

    def _put_status(self, at: int, status: os.stat_result) -> None:
        values = (status.st_dev, status.st_ino, TYPES.get(stat.S_IFMT(status.st_mode), 0), status.st_nlink, status.st_size,
                  status.st_atime_ns, status.st_mtime_ns, status.st_ctime_ns)
        self._put(at, '8Q', *(value % 2**64 for value in values))

    # ---- the process ----

    def args_sizes_get(self, *places: int) -> None:
        self._put_sizes(self.words, *places)

    def args_get(self, *places: int) -> None:
        self._put_texts(self.words, *places)

    def environ_sizes_get(self, *places: int) -> None:
        self._put_sizes(self.environment, *places)

    def environ_get(self, *places: int) -> None:
        self._put_texts(self.environment, *places)

    def clock_time_get(self, clock: int, _precision: int, at: int) -> None:
        self._put(at, 'Q', time.monotonic_ns() if clock else time.time_ns())

    def random_get(self, at: int, size: int) -> None:
        self._put(at, f'{size}s', os.urandom(size))

    def proc_exit(self, status: int) -> None:
        os._exit(status)

    def host_seconds_east(self, seconds: float) -> int:
        try:
            return time.localtime(seconds).tm_gmtoff
        except (OSError, OverflowError, ValueError):
            return -time.timezone

    # ---- open files ----

    def _open(self, descriptor: int) -> File | Directory:
        if descriptor not in self.files:
            raise _error(errno.EBADF)
        return self.files[descriptor]

    def _file(self, descriptor: int) -> File:
        file = self._open(descriptor)
        if isinstance(file, Directory):
            raise _error(errno.EISDIR)
        return file

    def _add(self, file: File | Directory) -> int:
        descriptor = next(self.descriptors)
        self.files[descriptor] = file
        return descriptor

    def _transfer(self, move: Callable[[memoryview], int | None], at: int, count: int, size_at: int) -> int:
        """Moves only the first buffer, so that a pipe is not waited for twice. The C library asks again."""
        size = move(next(filter(len, self._buffers(at, count)), self.memory[:0]))
        if size is None:
            raise _error(errno.EAGAIN)
        self._put(size_at, 'I', size)
        return size

    def fd_read(self, descriptor: int, at: int, count: int, size_at: int) -> None:
        file = self._file(descriptor)
        file.go_to(file.position)
        size = self._transfer(file.raw.readinto, at, count, size_at)
        if file.position is not None:
            file.position += size

    def fd_write(self, descriptor: int, at: int, count: int, size_at: int) -> None:
        try:
            self._transfer(self._file(descriptor).raw.write, at, count, size_at)
        except OSError as error:
            # Windows says so of a closed pipe.
            raise _error(errno.EPIPE) if error.errno == errno.EINVAL else error from None

    def fd_pread(self, descriptor: int, at: int, count: int, position: int, size_at: int) -> None:
        file = self._file(descriptor)
        file.go_to(position)
        self._transfer(file.raw.readinto, at, count, size_at)

    def fd_pwrite(self, descriptor: int, at: int, count: int, position: int, size_at: int) -> None:
        self._file(descriptor).go_to(position)
        self.fd_write(descriptor, at, count, size_at)

    def fd_seek(self, descriptor: int, distance: int, whence: int, at: int) -> None:
        file = self._file(descriptor)
        if file.position is None:
            raise _error(errno.ESPIPE)
        file.go_to(file.position)
        file.position = file.raw.seek(distance, whence)
        self._put(at, 'Q', file.position)

    def fd_tell(self, descriptor: int, at: int) -> None:
        self.fd_seek(descriptor, 0, os.SEEK_CUR, at)

    def fd_close(self, descriptor: int) -> None:
        """The last reference closes the file."""
        self._open(descriptor)
        del self.files[descriptor]

    def fd_filestat_get(self, descriptor: int, at: int) -> None:
        self._put_status(at, self._open(descriptor).status())

    def fd_fdstat_get(self, descriptor: int, at: int) -> None:
        """A device that cannot seek is a terminal."""
        file = None if descriptor == ROOT else self._open(descriptor)
        kind = stat.S_IFMT(file.status().st_mode) if file else stat.S_IFDIR
        rights = MAY_ALL & ~MAY_SEEK if isinstance(file, File) and file.raw.isatty() else MAY_ALL
        self._put(at, '3Q', TYPES.get(kind, 0), rights, MAY_ALL)

    def fd_readdir(self, descriptor: int, at: int, room: int, first: int, size_at: int) -> None:
        """A full buffer, whose last entry may be cut, tells the caller that there is more."""
        directory, listed = self._open(descriptor), bytearray()
        if not isinstance(directory, Directory):
            raise _error(errno.ENOTDIR)
        while first < len(directory.entries) and len(listed) < room:
            name, kind = directory.entries[first]
            first += 1
            listed += struct.pack('<QQII', first, first, len(name), kind) + name
        size = min(room, len(listed))
        self.memory[at:at + size] = listed[:size]
        self._put(size_at, 'I', size)

    def host_scratch_file(self) -> int:
        try:
            return self._add(_new_temporary())
        except OSError:
            return -1

    # ---- paths ----

    def fd_prestat_get(self, descriptor: int, at: int) -> None:
        """The C library asks for the directories that are open at the start: there is one, and its name is "/"."""
        if descriptor != ROOT:
            raise _error(errno.EBADF)
        self._put(at, 'II', 0, 1)

    def fd_prestat_dir_name(self, _descriptor: int, at: int, _room: int) -> None:
        self._put(at, 's', b'/')

    def _text(self, at: int, size: int) -> str:
        try:
            return os.fsdecode(bytes(self.memory[at:at + size]))
        except UnicodeDecodeError:
            raise _error(errno.ENOENT) from None

    def _path(self, descriptor: int, at: int, size: int) -> str:
        path = self._text(at, size)
        if descriptor == ROOT:
            first, _, rest = path.partition('/')
            return (rest or '.') if first == HERE else f'/{path}'
        directory = self._open(descriptor)
        if not isinstance(directory, Directory):
            raise _error(errno.ENOTDIR)
        return os.path.join(directory.path, path)

    def _make(self, path: str, is_directory: bool) -> File | Directory:
        plain = _in_scratch(path)
        if not plain or plain in self.made:
            raise _error(errno.EEXIST if plain else errno.EROFS)
        self.made[plain] = MadeDirectory(plain) if is_directory else _new_temporary()
        folder, name = posixpath.split(plain)
        if isinstance(parent := self.made.get(folder), Directory):
            parent.entries.append((os.fsencode(name), TYPES[stat.S_IFDIR if is_directory else stat.S_IFREG]))
        return self.made[plain]

    def path_create_directory(self, descriptor: int, path_at: int, size: int) -> None:
        self._make(self._path(descriptor, path_at, size), is_directory=True)

    def _temporary(self, path: str) -> File | Directory | None:
        if plain := _in_scratch(path):
            if plain not in self.made:
                raise _error(errno.ENOENT)
            return self.made[plain]
        number = path.removeprefix('/dev/fd/')
        is_own = number != path and number.isdecimal() and int(number) >= FIRST_DESCRIPTOR
        return self._file(int(number)) if is_own else None

    def path_filestat_get(self, descriptor: int, lookup: int, path_at: int, size: int, at: int) -> None:
        path = self._path(descriptor, path_at, size)
        file = self._temporary(path)
        self._put_status(at, file.status() if file else os.stat(path, follow_symlinks=bool(lookup & FOLLOWS_LINKS)))

    def path_open(self, descriptor: int, _lookup: int, path_at: int, size: int, how: int, rights: int, _inherited: int,
                  flags: int, at: int) -> None:
        path = self._path(descriptor, path_at, size)
        file: File | Directory
        if how & CREATES:
            # A scratch file may be opened again, to append to it.
            if how != CREATES or not isinstance(self.made.get(_in_scratch(path) or ''), File):
                self._make(path, is_directory=False)
        elif how & TRUNCATES or rights & MAY_WRITE:
            raise _error(errno.EROFS)
        if isinstance(temporary := self._temporary(path), Directory):
            file = temporary
        elif temporary:
            file = File(temporary.raw)
            file.position = 0
        elif how & WANTS_DIRECTORY or os.path.isdir(path):
            file = Directory(path)
        else:
            more = getattr(os, 'O_NONBLOCK', 0) if flags & DOES_NOT_BLOCK else 0
            file = File(io.FileIO(path, opener=lambda name, usual: os.open(name, usual | more)))
        self._put(at, 'I', self._add(file))

    def host_real_path(self, path_at: int, size: int, at: int, room: int) -> None:
        path = self._text(path_at, size)
        real = os.fsencode(_in_scratch(path) or os.path.realpath(path))
        if len(real) > room:
            raise _error(errno.ENAMETOOLONG)
        self._put(at, f'{len(real)}s', real)
