# SPDX-License-Identifier: Apache-2.0
"""A corrupt snapshot is called corrupt if it is named, and does not fail the segment beside it."""
import shutil
from pathlib import Path

from kit.batches import METADATA
from kit.commands import TESTDATA, kmeta, kmeta_json

LOG = TESTDATA / 'real/kraft-4.3-full/node-1' / METADATA


def copy_snapshot(directory):
    return Path(shutil.copy(next(LOG.glob('*580-*.checkpoint')), directory))


def corrupt(path):
    path.write_bytes(path.read_bytes()[:5000] + b'XXXX' + path.read_bytes()[5004:])


def only_segment():
    Path(METADATA).mkdir()
    later = sorted(LOG.glob('*.log'))[1:]
    segment = Path(METADATA, later[0].name)
    segment.write_bytes(b''.join(each.read_bytes() for each in later))
    return segment


def test_info_of_a_corrupt_snapshot():
    snapshot = copy_snapshot('.')
    newer = shutil.copy(snapshot, snapshot.name.replace('580', '581'))
    kmeta('info', snapshot, newer)
    corrupt(snapshot)
    assert 'this snapshot is corrupt or incomplete' in kmeta('info', snapshot, statuses=(1,)).stdout
    assert snapshot.name in kmeta('info', snapshot, newer, statuses=(1,)).stderr


def test_the_only_segment_is_read_by_itself():
    segment = only_segment()
    alone = kmeta('report', segment).stdout
    corrupt(copy_snapshot(METADATA))
    done = kmeta('report', segment)
    assert done.stdout == alone and 'no snapshot beside it can be used' in done.stderr


def test_sql_names_the_directory_of_the_only_segment():
    segment = only_segment()
    corrupt(copy_snapshot(METADATA))
    assert {row['log'] for row in kmeta_json('sql', segment, LOG, 'select distinct log from records')} == {METADATA, str(LOG)}


def test_loose_segments_with_a_gap_need_no_repair():
    first, missing, third = sorted(LOG.glob('*.log'))[1:]
    said = kmeta('info', shutil.copy(first, '.'), shutil.copy(third, '.'), statuses=(1,)).stdout
    assert f'the segment that starts at offset {int(missing.stem)} is missing' in said and 'The segments are valid' in said
