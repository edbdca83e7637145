# SPDX-License-Identifier: Apache-2.0
"""Kafka writes the two numbers of an index entry one after the other, into a file of zeros."""
import shutil
import struct

import pytest
from kit.batches import METADATA
from kit.commands import TESTDATA, kmeta_json

HALF_ENTRIES = {'index': struct.pack('>ii', 20, 0), 'timeindex': struct.pack('>qi', 1 << 41, 0)}


@pytest.mark.parametrize('suffix', HALF_ENTRIES)
@pytest.mark.parametrize(('entries_of_zeros', 'codes'), [(100, []), (1, []), (0, ['bad-index'])])
def test_only_a_preallocated_index_may_end_in_half_an_entry(suffix, entries_of_zeros, codes):
    node = shutil.copytree(TESTDATA / 'real/kraft-4.3-full/node-1', 'node')
    with open(f'{node}/{METADATA}/{1148:020}.{suffix}', 'wb') as index:
        index.write(HALF_ENTRIES[suffix] + bytes(len(HALF_ENTRIES[suffix]) * entries_of_zeros))
    *findings, _ = kmeta_json('verify', node, statuses=(0, 1))
    assert [each['code'] for each in findings if each['severity'] != 'note'] == codes
