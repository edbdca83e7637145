# SPDX-License-Identifier: Apache-2.0
"""A history says that it lacks records only if it does, and finds every change in those that it has."""
import shutil
from pathlib import Path

import pytest
from kit.batches import METADATA
from kit.commands import TESTDATA, kmeta, kmeta_json

WHOLE = TESTDATA / 'real/kraft-4.3-full/node-1'


def lose_segment(offset):
    shutil.copytree(WHOLE, 'node')
    for file in Path('node', METADATA).glob(f'{offset:020}*'):
        file.unlink()


@pytest.mark.parametrize('option', ['--offset=600..', '--since=600', '--offset=400..'])
def test_range_within_the_log_has_no_note_about_earlier_changes(option):
    lose_segment(0)
    said = kmeta('history', 'node', 'orders').stderr
    assert 'the history starts at offset 310' in said and 'some values are unknown' in said
    done = kmeta('history', option, 'node', 'orders')
    assert done.stdout
    assert not [line for line in done.stderr.splitlines() if 'some values are unknown' not in line]


def test_topic_that_was_created_in_a_hole_has_the_name_from_its_snapshot():
    lose_segment(310)
    whole, holed = ([each['offset'] for each in kmeta_json('history', '--since=730', node, 'after-change-0')]
                    for node in (WHOLE, 'node'))
    assert whole
    assert holed == whole
