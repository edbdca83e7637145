# SPDX-License-Identifier: Apache-2.0
"""A config is a column of the table of topics."""
import csv
from pathlib import Path

from kit import made
from kit.batches import batch
from kit.commands import TESTDATA, kmeta, kmeta_json

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'


def table(columns, log=NODE):
    return list(csv.DictReader(kmeta('topics', '--csv', f'--columns={columns}', log).stdout.splitlines()))


def test_each_config_has_a_cell():
    names = ['retention.ms', 'cleanup.policy', 'segment.jitter.ms']
    configs = kmeta_json('image', NODE)[0]['configs']['topic']
    rows = table(','.join(['topic', *names]))
    assert len(rows) == 44 and any(row['retention.ms'] for row in rows)
    for row in rows:
        assert [row[name] for name in names] == [configs.get(row['topic'], {}).get(name, '') for name in names]


def test_odd_values_and_the_configs_of_plugins():
    values = {'retention.ms': '-1', 'message.timestamp.type': 'a "b", c', 'plugin.password': 'sesame'}
    Path('log').write_bytes(batch([made.feature('metadata.version', 14), made.topic('t', b'x' * 16),
                                   *(made.config(2, 't', name, value) for name, value in values.items())]))
    shown = {**values, 'plugin.password': '[hidden]'}
    assert table(','.join(values), 'log') == [shown]
    assert kmeta_json('topics', f'--columns={",".join(values)}', 'log')[0]['rows'] == [shown]


def test_a_mistyped_column_is_refused():
    for command, name in ('topics', 'retension.ms'), ('topics', 'log.retention.ms'), ('brokers', 'retention.ms'):
        assert f"unknown column '{name}'" in kmeta(command, f'--columns={name}', NODE, statuses=(2,)).stderr
