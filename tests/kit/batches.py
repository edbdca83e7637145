# SPDX-License-Identifier: Apache-2.0
"""batches.py: reads, makes and changes the bytes of record batches. It asks kmeta nothing."""
import ctypes
import io
import struct
from collections import namedtuple
from pathlib import Path

METADATA = '__cluster_metadata-0'
TIME = 1700000000000
GZIP, CODEC, CONTROL = 0x01, 0x07, 0x20

HEADER = struct.Struct('>qiibIhiqqqhii')
Header = namedtuple('Header', 'offset length epoch magic crc attributes last_delta first_time time producer producer_epoch '
                              'sequence count')
# The length counts the bytes from the first of these positions, and the checksum covers those from the second.
COUNTED, CHECKED = 12, 21
# `position` is that of the value in the batch.
Record = namedtuple('Record', 'key value position')

ISAL = ctypes.CDLL('libisal.so.2')


def crc32c(data):
    return ~ISAL.crc32_iscsi(bytes(data), len(data), -1) & 0xffffffff


# ---- making ----

def unsigned(number):
    out = b''
    while number > 0x7f:
        out += bytes([number & 0x7f | 0x80])
        number >>= 7
    return out + bytes([number])


def varint(number):
    return unsigned(number << 1 if number >= 0 else (-number << 1) - 1)


def compact(text):
    return unsigned(len(text) + 1) + text


def sized(data):
    return varint(-1) if data is None else varint(len(data)) + data


def record(value, key=None, delta=0, time_delta=0):
    return sized(b'\0' + varint(time_delta) + varint(delta) + sized(key) + sized(value) + varint(0))


def seal(header, body):
    """Returns a batch with the right length and checksum."""
    checked = HEADER.pack(*header)[CHECKED:] + body
    return HEADER.pack(*header._replace(length=CHECKED - COUNTED + len(checked), crc=crc32c(checked))) + body


def batch_around(body, count, time=TIME, **fields):
    """`body` has the bytes of the records, and `fields` are those of a Header."""
    return seal(Header(0, 0, 1, 2, 0, 0, count - 1, time, time, -1, -1, -1, count)._replace(**fields), body)


def batch(values, keys=None, **fields):
    body = b''.join(record(value, keys[delta] if keys else None, delta) for delta, value in enumerate(values))
    return batch_around(body, len(values), **fields)


# ---- reading ----

def read_unsigned(stream):
    number = shift = 0
    while (byte := stream.read(1)[0]) & 0x80:
        number, shift = number | (byte & 0x7f) << shift, shift + 7
    return number | byte << shift


def read_sized(stream):
    size = read_unsigned(stream)
    return None if size & 1 else stream.read(size >> 1)


class Batch(namedtuple('Batch', ('path', 'position', 'data', *Header._fields))):
    @property
    def end(self):
        return self.offset + self.last_delta + 1

    @property
    def end_position(self):
        return self.position + len(self.data)

    @property
    def body(self):
        return self.data[HEADER.size:]

    def is_sound(self):
        return crc32c(self.data[CHECKED:]) == self.crc

    def records(self):
        """The batch must not be compressed."""
        stream = io.BytesIO(self.body)
        for _ in range(self.count):
            end = (read_unsigned(stream) >> 1) + stream.tell()
            stream.read(1), read_unsigned(stream), read_unsigned(stream)
            key, value = read_sized(stream), read_sized(stream)
            yield Record(key, value, HEADER.size + stream.tell() - len(value or b''))
            stream.seek(end)

    def changed(self, body=None, **fields):
        """Returns the bytes of a sound batch."""
        return seal(Header(*HEADER.unpack_from(self.data))._replace(**fields), self.body if body is None else body)


def split(data, path=None):
    """Yields the batches up to the first that is not whole."""
    at = 0
    while at + HEADER.size <= len(data):
        header = Header(*HEADER.unpack_from(data, at))
        end = at + COUNTED + header.length
        if not at + HEADER.size <= end <= len(data):
            return
        yield Batch(path, at, bytes(data[at:end]), *header)
        at = end


def batches(path):
    """Yields those of a file, or of the segments in a partition directory, which may be missing."""
    path = Path(path)
    for file in [path] if path.is_file() else sorted(path.glob('*.log')):
        yield from split(file.read_bytes(), file)


def moved(chosen, by):
    """Returns the bytes of these batches at later offsets, which no checksum covers."""
    return b''.join(struct.pack('>q', each.offset + by) + each.data[8:] for each in chosen)


def resealed(data):
    """Corrects the checksums of all whole batches."""
    whole = b''.join(each.changed() for each in split(data))
    return whole + data[len(whole):]
