# SPDX-License-Identifier: Apache-2.0
"""The main jobs in Firefox and WebKitGTK, and the limit of the latter."""
import gzip
import shutil
import tarfile

import drivers
import pytest
from desk import NODE, SEGMENT, SNAPSHOTS, running_broker

only_webkit = pytest.mark.parametrize('driven', [pytest.param('webkit', marks=pytest.mark.webkit)], indirect=True)
REFUSAL = 'This browser opens 256 MiB at most. Use Chrome, Edge or Firefox.'

# Catches the link of a download before the browser asks where to save it.
SAVED = '''() => new Promise((resolve) => {
    const { createObjectURL } = URL;
    HTMLAnchorElement.prototype.click = () => (URL.createObjectURL = createObjectURL);
    URL.createObjectURL = (blob) => resolve(blob.text());
    document.getElementById('save').click();
})'''

# WebDriver cannot choose a folder, so the chosen files get the paths that they would have in one.
AS_FOLDER = '''(paths) => addEventListener('change', ({ target }) => {
    window.chosen = [...target.files].map((file, at) => Object.defineProperty(file, 'webkitRelativePath', { value: paths[at] }));
}, { capture: true, once: true })'''


@pytest.fixture(scope='module', params=['firefox', pytest.param('webkit', marks=pytest.mark.webkit)])
def driven(request, tmp_path_factory):
    with getattr(drivers, request.param)(tmp_path_factory.mktemp('home')) as browser:
        yield browser


@pytest.fixture
def person(driven):
    yield driven
    driven.close_all()


def drop_archive(person, tmp_path, name, form):
    """The native commands get a folder with the name of the archive."""
    folder = shutil.copytree(NODE, tmp_path / 'unpacked' / name / 'node-1').parent
    shutil.make_archive(tmp_path / 'a', form, folder)
    shown = person.drop(tmp_path / name)
    person.directory = folder.parent
    return shown


def test_the_main_jobs_once_the_code_is_optimized(person, tmp_path):
    """Each job may get a new worker, so one job alone reads often enough for the optimizer."""
    assert drop_archive(person, tmp_path, 'a.zip', 'zip').output.startswith('clean')
    person.evaluate('''(value) => {
        [...document.querySelectorAll('nav button')].find((button) => button.textContent === 'Image').click();
        document.getElementById('words').value = value;
    }''', '-o hash' + ' a.zip/node-1@20' * 300)
    assert len(person.check(person.press('Run')).output.splitlines()) == 301
    person.view('Image', 'topics')
    person.check_views(['Records', 'Image', 'Difference', 'Verify'])


def test_loose_files(person):
    person.drop(SNAPSHOTS[0])
    assert person.check(person.drop(SNAPSHOTS[1])).status == 'differences found'


def test_tables_back_and_forward(person, tmp_path):
    drop_archive(person, tmp_path, 'a.tar.gz', 'gztar')
    person.view('Partitions', '@900')
    person.check(person.click('th:nth-child(2) button'))
    person.scroll(500)
    rows = person.in_sight('tr')
    assert rows[0].startswith('topic')
    report = person.check(person.view('Report'))
    person.view('Records')
    assert person.evaluate(SAVED).count('\n') == 1174
    assert person.go(-1).output == report.output
    person.go(-1)
    assert person.in_sight('tr') == rows
    assert person.go(2).command.startswith('kmeta dump')


@only_webkit
@pytest.mark.parametrize('sizes', [[257], [1, 256]], ids=['at once', 'one after the other'])
def test_too_large_files(person, tmp_path, sizes):
    for size in sizes:
        with open(tmp_path / f'{size}.txt', 'wb') as file:
            file.truncate(size << 20)
        shown = person.drop(tmp_path / f'{size}.txt')
    assert shown.messages == REFUSAL


@only_webkit
def test_the_indexes_of_a_running_broker_do_not_count(person, tmp_path):
    files = [path for path in running_broker(tmp_path / 'data', 100 << 20).rglob('*') if path.is_file()]
    person.evaluate(AS_FOLDER, [str(path.relative_to(tmp_path)) for path in files])
    shown = person.drop(*files)
    assert shown.command == 'kmeta info data' and shown.output.startswith('clean')


@only_webkit
def test_a_too_large_archive(person, tmp_path):
    member = tarfile.TarInfo(SEGMENT)
    member.size = 300 << 20
    (tmp_path / 'a.tgz').write_bytes(gzip.compress(member.tobuf()) + gzip.compress(bytes(1 << 20)) * 301)
    assert REFUSAL in person.drop(tmp_path / 'a.tgz').notes
