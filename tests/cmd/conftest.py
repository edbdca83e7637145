# SPDX-License-Identifier: Apache-2.0
"""conftest.py: each test of the commands works in a directory of its own."""
import os
import shutil
import sys
from collections import defaultdict

import pytest
from kit.commands import PROJECT
from kit.trials import IS_BRIEF, share

sys.path.insert(0, str(PROJECT / 'tests/kit/scripts'))


def pytest_configure(config):
    config.addinivalue_line('markers', 'long: has a large input or a long loop, so the shortest runs leave it out')
    config.addinivalue_line('markers', 'sweep: the shortest runs take only a share of its parameters')


def pytest_collection_modifyitems(config, items):
    if not IS_BRIEF:
        return
    left_out, sweeps = {item for item in items if item.get_closest_marker('long')}, defaultdict(list)
    for item in items:
        if item.get_closest_marker('sweep'):
            sweeps[item.function].append(item)
    for function, cases in sweeps.items():
        left_out |= set(cases) - set(share(cases, function.__name__))
    config.hook.pytest_deselected(items=list(left_out))
    items[:] = [item for item in items if item not in left_out]


@pytest.fixture(autouse=True)
def own_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def without_sync(tmp_path, monkeypatch):
    """A script of kmeta flushes all disks of the machine, which takes long."""
    (tmp_path / 'tools').mkdir()
    (tmp_path / 'tools/sync').symlink_to(shutil.which('true'))
    monkeypatch.setenv('PATH', str(tmp_path / 'tools'), prepend=os.pathsep)
