# SPDX-License-Identifier: Apache-2.0
"""The metrics of a log whose last segment has no batch."""
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA
from kit.commands import TESTDATA, kmeta, kmeta_json

SNAPSHOT = TESTDATA / 'real/kraft-4.3-full/node-1' / METADATA / '00000000000000000580-0000000002.checkpoint'


@pytest.mark.parametrize('has_old_segment', [False, True])
def test_log_ends_at_the_fetched_snapshot(has_old_segment):
    made.write_metadata(Path('node'), f'{580:020}.log', b'')
    for file in [SNAPSHOT] + [SNAPSHOT.with_name(f'{0:020}.log')] * has_old_segment:
        shutil.copy(file, Path('node', METADATA))
    assert kmeta_json('image', 'node')[0]['endOffset'] == 580
    assert 'kmeta_log_end_offset{log="node"} 580\n' in kmeta('verify', '-o', 'prometheus', 'node', statuses=None).stdout


def test_log_does_not_end_before_its_valid_records():
    log = TESTDATA / 'faults/offset-overflow'
    assert f'kmeta_log_end_offset{{log="{log}"}} 1\n' in kmeta('verify', '-o', 'prometheus', log, statuses=(1,)).stdout
