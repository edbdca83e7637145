# SPDX-License-Identifier: Apache-2.0
"""The controls of the page, and what it must never do."""
import shlex
import shutil
import subprocess
import sys

import pytest
from desk import DATA, METADATA, NODE, PAGE, PROJECT, QUORUM, SEGMENT, VIEWS

MARKUP = '"><img src=x onerror=top.document.title=\'taken\'>&lt;'


def test_choosing_a_folder_and_files(desk):
    for button, path in ('Choose a folder', NODE), ('Choose files', NODE / METADATA / SEGMENT):
        with desk.page.expect_file_chooser() as chooser:
            desk.page.get_by_role('button', name=button).click()
        chooser.value.set_files(path)
        desk.page.get_by_text(f'kmeta info {path.name}', exact=True).wait_for()
        assert desk.shown().tooltip.startswith('exit status 0')


def test_choosing_one_of_several_nodes(desk):
    desk.drop(QUORUM)
    desk.page.select_option('#address', 'healthy-quorum/node-2')
    assert desk.shown().command == 'kmeta info healthy-quorum/node-2'
    assert desk.view('Image').command == 'kmeta image healthy-quorum/node-2'


@pytest.mark.own_tab
def test_a_page_that_is_not_on_the_disk(desk):
    """It lists folders as Firefox and Safari do. Playwright answers the request itself."""
    desk.page.route('https://kmeta.invalid/', lambda route: route.fulfill(path=PAGE))
    desk.page.goto('https://kmeta.invalid/')
    desk.complaints.remove('https://kmeta.invalid/')
    desk.check(desk.drop(QUORUM))


def test_folders_with_the_same_name(desk):
    """Chromium may number them itself."""
    shown = desk.drop(*QUORUM.glob(f'*/{METADATA}'))
    assert len(set(shlex.split(shown.command)[2:])) == 3 and not shown.messages


def test_the_report_has_charts_and_its_filter_and_takes_a_drop(desk):
    desk.drop(NODE)
    desk.view('Report')
    report = desk.page.frame_locator('#report')
    report.locator('#q').fill('topic created')
    assert report.locator('svg rect').count() and report.locator('#events tr[hidden]').count()
    assert report.locator('body').evaluate('() => origin') == 'null'
    assert desk.drop(QUORUM / 'node-2').command == 'kmeta info node-2'


def test_names_stay_text(desk, tmp_path):
    names = [f'<!doctype html>{MARKUP}', '--help', '__proto__', 'größe@1 日本']
    for name in names:
        (tmp_path / name).mkdir()
        subprocess.run([sys.executable, '-B', PROJECT / 'tests/kit/scripts/hostile_log.py', tmp_path / name / SEGMENT,
                        '<img src>', '</script></iframe><img>', '\\x1b[31mred', '\\u202eevil', MARKUP], check=True)
    desk.drop(*(tmp_path / name for name in names))
    assert './--help' in desk.shown().command
    for view in VIEWS:
        desk.check(desk.view(view))
        assert not any(frame.locator('img').count() for frame in desk.page.frames)
    assert '<img src>' in desk.view('Image', 'topics').output


@pytest.mark.own_tab
def test_the_policy_refuses_requests_and_foreign_scripts(desk):
    """Without the policy, a fetch of data: would succeed on any machine."""
    attempt = "fetch('data:,').then(() => 'sent', () => 'refused')"
    in_worker = '''(attempt) => new Promise((resolve) => {
        new Worker(URL.createObjectURL(new Blob([attempt + '.then(postMessage)']))).onmessage = ({ data }) => resolve(data);
    })'''
    assert (desk.page.evaluate(attempt), desk.page.evaluate(in_worker, attempt)) == ('refused', 'refused')
    desk.page.evaluate("document.body.append(Object.assign(document.createElement('script'), { text: 'document.title = 1' }))")
    assert desk.page.title() == 'kmeta'
    desk.complaints[:] = [text for text in desk.complaints if 'Content Security Policy' not in text]


def test_the_status_is_in_words_and_its_number_in_a_tooltip(desk):
    for path, cases in {
        NODE: [('Difference', None, 'differences found', 1), ('Difference', '@500 @500', 'no differences', 0),
               ('Difference', '--help', 'done', 0), ('Problems', '--strict', 'problems found', 1),
               ('Difference', '@500 @500 --topic=zzz', 'name not found', 1), ('Difference', '-q', 'differences found', 1),
               *(('Difference', f'@500 @500 {words}', 'differences or an unknown name: remove -q to see which', 1)
                 for words in ('--topic=zzz -q', '--quiet --broker 99', '-vq --topic zzz')),
               ('Topics', 'zzz', 'no match', 1), ('Verify', '--nonsense', 'failed', 2)],
        DATA / 'faults/bitflip-crc': [('Verify', None, 'problems found', 1), ('Report', None, 'finished with errors', 2)],
    }.items():
        desk.drop(path)
        for view, words, status, number in cases:
            assert desk.view(view, words).tooltip.startswith(f'exit status {number},')
            assert desk.in_sight('#status') == [status]


def test_what_a_page_cannot_do(desk):
    desk.drop(NODE)
    assert '--follow is not available in this build' in desk.view('History', 'orders --follow').messages
    assert '--out is not available in this build' in desk.view('Report', '--out=new.html').messages


def test_a_changed_file_is_no_bad_sector(desk, tmp_path):
    segment = shutil.copytree(NODE, tmp_path / 'node') / METADATA / SEGMENT
    desk.drop(tmp_path / 'node')
    segment.write_bytes(segment.read_bytes()[:1000])
    shown = desk.view('Verify')
    assert 'has changed since it was dropped' in shown.messages and not shown.output


def test_licences(desk):
    text = desk.page.text_content('#licences')
    for name in 'kmeta', 'zlib', 'libisal', 'jansson', 'nettle', 'snappy', 'lz4', 'libzstd', 'wasi-libc', 'llvm':
        assert f'==== {name}' in text
    assert 'GNU LESSER GENERAL PUBLIC LICENSE' in text


def test_the_short_help_stays_short(desk):
    desk.drop(NODE)
    for view in 'Topics', 'Records':
        assert desk.check(desk.view(view, '-h')).command.endswith(' node-1 -h')


def test_an_option_without_its_value_is_named(desk):
    desk.drop(NODE)
    for view, option in ('Image', '--until'), ('Topics', '--until'), ('ACLs', '--sort'), ('Difference', '--topic'):
        assert f': {option} needs a value' in desk.view(view, option).messages
