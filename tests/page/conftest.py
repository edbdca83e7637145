# SPDX-License-Identifier: Apache-2.0
"""conftest.py: gives each test a tab with the page, whose console must stay empty and which may request nothing."""
import pytest
from playwright.sync_api import sync_playwright

pytest.register_assert_rewrite('desk')
from desk import Desk, launch  # noqa: E402


def pytest_configure(config):
    config.addinivalue_line('markers', 'only_drops: types nothing, so it can share a tab; a new one costs more than such a test')


@pytest.fixture(scope='package')
def browser(tmp_path_factory):
    with sync_playwright() as playwright, launch(playwright, tmp_path_factory.mktemp('profile')) as context:
        yield context


@pytest.fixture(scope='package')
def shared_desk(browser):
    return Desk(browser)


@pytest.fixture
def desk(request, browser):
    is_shared = request.node.get_closest_marker('only_drops')
    desk = request.getfixturevalue('shared_desk') if is_shared else Desk(browser)
    desk.page.bring_to_front()
    yield desk
    title = desk.page.title()
    if not is_shared:
        desk.page.close()
    complaints, desk.complaints = desk.complaints, []
    assert (title, complaints) == ('kmeta', [])
