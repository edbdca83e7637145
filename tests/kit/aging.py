# SPDX-License-Identifier: Apache-2.0
"""aging.py: applies retention to a whole log."""
import shutil
from pathlib import Path

from kit import made
from kit.batches import METADATA, TIME, batch, batches
from kit.commands import kmeta


def age(whole, start, snapshot):
    """Writes the directory `aged`, whose segment and only snapshot start at these offsets."""
    shutil.rmtree('aged', ignore_errors=True)
    log = list(batches(Path(whole, METADATA)))
    made.write_metadata(Path('aged'), f'{start:020}.log', b''.join(each.data for each in log if each.offset >= start))
    epoch = next(each.epoch for each in log if each.end == snapshot)
    kmeta('recover', '--exact', '--force', f'{whole}@{snapshot}',
          f'--out=aged/{METADATA}/{snapshot:020}-{epoch:010}.checkpoint', statuses=(0, 1))


def write_logs(values, start, snapshot, end):
    """Writes `whole`, with one record each second, and `aged`. `values` maps offsets to what is not a no-op."""
    made.write_metadata(Path('whole'), f'{0:020}.log', b''.join(
        batch([values.get(offset, made.NO_OP)], offset=offset, time=TIME + 1000 * offset) for offset in range(end)))
    age('whole', start, snapshot)
