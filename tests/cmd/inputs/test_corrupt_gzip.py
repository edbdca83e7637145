# SPDX-License-Identifier: Apache-2.0
"""The records before a fault in a gzip file are intact, and must be kept."""
import zlib
from pathlib import Path

from kit.batches import METADATA, split
from kit.commands import TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

SEGMENT = TESTDATA / f'real/kraft-4.3-full/node-1/{METADATA}/{0:020}.log'
GZIP_FORMAT = 16 + zlib.MAX_WBITS
INVALID_BLOCK = b'\xff' * 20


def write_with_fault(name, data):
    packer = zlib.compressobj(wbits=GZIP_FORMAT)
    Path(name).write_bytes(packer.compress(data) + packer.flush(zlib.Z_SYNC_FLUSH) + INVALID_BLOCK)
    return name


def test_the_records_before_the_fault_are_read():
    data, records = SEGMENT.read_bytes(), kmeta_json('dump', SEGMENT)
    for number, lot in lots(50):
        last = lot.choice([*split(data)])
        intact = data[:last.end_position + lot.randrange(60)]
        path = write_with_fault(f'{SEGMENT.name}.gz', intact)
        with told(number):
            assert [each for each in kmeta_json('dump', path, statuses=(2,)) if 'type' in each] == records[:last.end]
            errors = [each for each in kmeta_json('verify', path, statuses=(1,)) if each.get('severity') == 'error']
            assert [(each['code'], each['position']) for each in errors] == [('bad-payload', len(intact))]


def test_a_text_is_refused_since_it_has_no_checksums():
    path = write_with_fault('dump.json.gz', kmeta('dump', '-o', 'json', SEGMENT, text=False).stdout)
    done = kmeta('image', path, statuses=(2,))
    assert 'corrupt gzip data' in done.stderr
    assert not done.stdout
