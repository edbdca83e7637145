# SPDX-License-Identifier: Apache-2.0
"""conftest.py: what all tests under pytest share. pytest puts this directory on sys.path, so they find the kit."""
import gc
import os
from pathlib import Path

import pytest

pytest.register_assert_rewrite('kit')
os.environ.update(PYTHONPATH=str(Path(__file__).parent), TZ='UTC', LC_ALL='C.UTF-8', STOPPED='yes')
# Each file of tests has its own process, in which the collector would search pytest's modules again and again.
gc.freeze()


@pytest.fixture
def accepts_risks(monkeypatch):
    """A recovery that omits a broker has risks, which tests/cmd/recover/test_check.py covers."""
    monkeypatch.setenv('ACCEPT_RISKS', 'yes')


def pytest_unconfigure(config):
    """The last line is that of every runner."""
    stats = config.pluginmanager.get_plugin('terminalreporter').stats
    passed, failed, errors = (len(stats.get(kind, [])) for kind in ('passed', 'failed', 'error'))
    print(f'{passed} passed, {failed + errors} failed')
