# SPDX-License-Identifier: Apache-2.0
"""conftest.py: each test of the commands works in a directory of its own."""
import os
import shutil
import sys

import pytest
from kit.commands import PROJECT

sys.path.insert(0, str(PROJECT / 'tests/kit/scripts'))


@pytest.fixture(autouse=True)
def own_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def without_sync(tmp_path, monkeypatch):
    """A script of kmeta flushes all disks of the machine, which takes long."""
    (tmp_path / 'tools').mkdir()
    (tmp_path / 'tools/sync').symlink_to(shutil.which('true'))
    monkeypatch.setenv('PATH', str(tmp_path / 'tools'), prepend=os.pathsep)
