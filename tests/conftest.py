# SPDX-License-Identifier: Apache-2.0
"""conftest.py: what the tests of the page and of the wheel share."""


def pytest_unconfigure(config):
    """The last line is that of every runner."""
    stats = config.pluginmanager.get_plugin('terminalreporter').stats
    passed, failed, errors = (len(stats.get(kind, [])) for kind in ('passed', 'failed', 'error'))
    print(f'{passed} passed, {failed + errors} failed')
