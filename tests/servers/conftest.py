# SPDX-License-Identifier: Apache-2.0
"""conftest.py: every drill runs in the sandbox. One that takes `release` runs on each of RELEASES."""
import re
import signal

import pytest
from choices import KEEP, RELEASES
from kit.commands import PROJECT, run
from kit.sandbox import WORK, isolate, show, workspace

FAILED = PROJECT / 'build/failed-drills'


@pytest.fixture(scope='package')
def sandbox(tmp_path_factory):
    isolate()
    if KEEP:
        KEEP.mkdir(parents=True, exist_ok=True)
    show(tmp_path_factory.getbasetemp().parent, 'saved')
    # A shell starts a job in the background deaf to this signal, and our commands would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)


@pytest.fixture(autouse=True)
def work(sandbox):
    with workspace():
        yield


@pytest.fixture(params=RELEASES)
def release(request):
    return request.param


def pytest_runtest_makereport(item, call):
    if call.when == 'call' and call.excinfo and not call.excinfo.errisinstance(pytest.skip.Exception):
        kept = FAILED / re.sub(r'[^\w.]+', '-', f'{item.path.stem} {item.name}').strip('-')
        kept.mkdir(parents=True, exist_ok=True)
        run('cp', '-aT', WORK, kept, statuses=None)
        item.add_report_section('call', 'files', f'The disks and the output of the servers are in {kept}')


def pytest_collection_modifyitems(items):
    """The many short drills come last, so that no process has a long one left when the others are done."""
    items.sort(key=lambda item: item.path.stem in ('test_outputs', 'test_salvaged'))
