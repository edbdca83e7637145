# SPDX-License-Identifier: Apache-2.0
"""A filter that rejects records by their bytes still finds every line that kmeta-dump prints with its text."""
import json
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.commands import BIN, kmeta

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without kmeta-browse')
TOPIC, LITERAL, READ, ALLOW = 2, 3, 3, 3
NAMES = [*(f'catalog.commands.s{n}' for n in range(20)), 'billing.commands.s1', 'a"b.commands.q', 'Catalog.commands.S7']


@pytest.mark.parametrize('text', ['catalog.commands.s13', 'log.commands.s7', 'Catalog.commands.S7', 'commands.s19/1',
                                  'b.commands.q', 'User:commander'])
def test_a_filter_by_one_of_many_similar_names(text):
    """Each batch is a stretch of its own, so that only the count of the filter's job can bring it onto the screen."""
    ids = [bytes([n]) * 16 for n in range(1, len(NAMES) + 1)]
    padding = [made.config(4, '', 'metric.reporters', 'x' * 30000)] * 3
    acl = bytes([99]) * 16
    batches = [[made.feature('metadata.version', 20), *map(made.topic, NAMES, ids)],
               [made.partition(each, number, [1], [1], 0) for each in ids for number in (0, 1)],
               [made.acl(acl, TOPIC, NAMES[13], LITERAL, 'User:commander', '*', READ, ALLOW)],
               [b'\x01\x13\x00' + acl + b'\x00'], [made.remove_topic(each) for each in ids]]
    content, offset = b'', 0
    for values in batches:
        content += batch(values + padding, offset=offset)
        offset += len(values + padding)
    made.write_metadata(Path('node'), f'{0:020}.log', content)
    lines = kmeta('dump', '-o', 'text', 'node').stdout.splitlines()
    wanted = [int(line.split()[0]) for line in lines if text in (line.lower() if text.islower() else line)]
    kmeta('browse', '--print', f'--command=&{text}<Enter>gvGYfound<Enter>', 'node')
    assert wanted and [json.loads(line)['offset'] for line in Path('found').read_text().splitlines()] == wanted
