# SPDX-License-Identifier: Apache-2.0
"""conftest.py: gives each test a tab with the page, whose console must stay empty and which may request nothing."""
import pytest
from playwright.sync_api import sync_playwright

pytest.register_assert_rewrite('desk')
from desk import Desk, launch  # noqa: E402


def pytest_configure(config):
    config.addinivalue_line('markers', 'own_tab: changes its tab for good; the others share one, since a new one is slow')
    config.addinivalue_line('markers', 'webkit: for make check-page-webkit')


@pytest.fixture(scope='package')
def browser(tmp_path_factory):
    with sync_playwright() as playwright, launch(playwright, tmp_path_factory.mktemp('profile')) as context:
        yield context


@pytest.fixture(scope='package')
def shared_desk(browser):
    return Desk(browser)


@pytest.fixture
def desk(request, browser):
    is_shared = not request.node.get_closest_marker('own_tab')
    desk = request.getfixturevalue('shared_desk') if is_shared else Desk(browser)
    desk.page.bring_to_front()
    yield desk
    title = desk.page.title()
    if is_shared:
        desk.close_all()
        desk.page.set_viewport_size({'width': 1280, 'height': 720})
    else:
        desk.page.close()
    complaints, desk.complaints = desk.complaints, []
    assert (title, complaints) == ('kmeta', [])
