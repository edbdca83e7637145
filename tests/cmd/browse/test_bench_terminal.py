# SPDX-License-Identifier: Apache-2.0
"""The benchmark has a terminal of its own, which must understand what browse sends."""
import sys
from pathlib import Path

from kit import made
from kit.batches import batch
from kit.commands import BIN, PROJECT, run


def test_the_benchmark_reads_each_screen():
    records = [made.feature('metadata.version', 20), *(made.topic(f't{n:03}', n.to_bytes(16)) for n in range(2, 401))]
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(batch([each], offset=n) for n, each in enumerate(records)))
    rows = run(sys.executable, PROJECT / 'tests/bench/terminal.py', '1', BIN / 'kmeta-browse', 'node', '399').stdout
    assert [row.split()[0] for row in rows.splitlines()] == ['start', 'end', 'index', 'state', 'search']
