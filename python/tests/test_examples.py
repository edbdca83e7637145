# SPDX-License-Identifier: Apache-2.0
"""Runs the examples of docs/python.md. That of Spark needs a cluster, so tests/spark/check.py runs it."""

import os
import re
import subprocess
from pathlib import Path

import pytest

PROJECT = Path(__file__).resolve().parents[2]
BIN = Path(os.environ.get('KMETA_BIN', PROJECT / 'build/release')).resolve()
BASICS, _, DUCKDB = re.findall(r'```python\n(.*?)```', (PROJECT / 'docs/python.md').read_text(), re.DOTALL)


@pytest.fixture(autouse=True)
def _beside_testdata(tmp_path, monkeypatch):
    (tmp_path / 'testdata').symlink_to(PROJECT / 'testdata')
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv('KMETA_BIN', str(BIN))
    monkeypatch.syspath_prepend(PROJECT / 'python')


@pytest.mark.skipif(not (BIN / 'kmeta-sql').exists(), reason='built without kmeta-sql')
def test_basics(capsys):
    names = {}
    exec(BASICS, names)
    assert re.findall(r'^\d+', capsys.readouterr().out, re.MULTILINE) == ['312', '313', '314']
    assert len(list(names['rows'])) == 143
    assert all(names[name] for name in ('configs', 'rights', 'changes'))


def test_duckdb(capfd):
    pytest.importorskip('duckdb')
    pytest.importorskip('pyarrow')
    exec(DUCKDB, {})
    assert re.search(r'kraft-4\.3-full\.parquet\W+143', capfd.readouterr().out)


def test_duckdb_finds_a_topic_beyond_its_sample():
    duckdb = pytest.importorskip('duckdb')
    lines = subprocess.check_output([BIN / 'kmeta-dump', '--json', '--names', 'testdata/real/kraft-4.3-full/node-1'], text=True)
    Path('log.jsonl').write_text(re.search('.*NO_OP.*\n', lines)[0] * 50000 + lines)
    query = re.search('^SELECT .*?;', (PROJECT / 'man/kmeta-dump.1').read_text(), re.DOTALL | re.MULTILINE)[0]
    assert dict(duckdb.sql(query.replace(r'\(aq', "'")).fetchall())['orders'] == lines.count('"topic":"orders"')
