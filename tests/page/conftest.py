# SPDX-License-Identifier: Apache-2.0
"""conftest.py: gives each test a new tab with the page, whose console must stay empty and which may request nothing."""
import pytest
from playwright.sync_api import sync_playwright

pytest.register_assert_rewrite('desk')
from desk import Desk, launch  # noqa: E402


@pytest.fixture(scope='module')
def browser(tmp_path_factory):
    with sync_playwright() as playwright, launch(playwright, tmp_path_factory.mktemp('profile')) as context:
        yield context


@pytest.fixture
def desk(browser):
    desk = Desk(browser)
    yield desk
    title = desk.page.title()
    desk.page.close()
    assert (title, desk.complaints) == ('kmeta', [])


def pytest_unconfigure(config):
    """The last line is that of every runner."""
    stats = config.pluginmanager.get_plugin('terminalreporter').stats
    passed, failed, errors = (len(stats.get(kind, [])) for kind in ('passed', 'failed', 'error'))
    print(f'{passed} passed, {failed + errors} failed')
