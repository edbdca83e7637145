# SPDX-License-Identifier: Apache-2.0
"""What people expect of a terminal: pasting, the keypad, editing keys, and answers that are not empty."""
import shutil
import time
from pathlib import Path

import pytest
from kit.batches import METADATA
from kit.browser import Browser
from kit.commands import TESTDATA, kmeta, kmeta_json

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'


def screen(keys, *words):
    return kmeta('browse', '--print', '--size=120x40', f'--command={keys}', *words).stdout


def paste(browser, text):
    browser.tmux('set-buffer', text, ';', 'paste-buffer', '-p')


def test_pasted_text_goes_only_into_a_prompt_and_the_keypad_types_digits():
    with Browser(NODE) as browser:
        browser.sees('100%')
        paste(browser, 'aXbQ')
        browser.sees('pasted text was ignored')
        browser.tmux('send-keys', ':')
        paste(browser, '123\nX')
        browser.sees('offset 123 ')
        browser.tmux('send-keys', ':', 'KP8', 'KP7', 'KP0', 'KPEnter')
        browser.sees('offset 870 ')
        assert 'secrets shown' not in browser.screen()
        browser.tmux('send-keys', ':', '12 34 ', 'C-w', 'BSpace', '567', 'Left', 'Left', 'C-k', 'Enter')
        browser.sees('offset 125 ')


@pytest.mark.long
def test_a_slow_paste_does_not_run_as_keys_and_a_lost_end_blocks_none():
    with Browser(NODE) as browser:
        browser.sees('100%')
        browser.tmux('send-keys', '-l', '\x1b[200~')
        for key in 'aaaaaaaaX':
            time.sleep(0.5)
            browser.tmux('send-keys', key)
        time.sleep(4)
        browser.tmux('send-keys', ':123', 'Enter')
        browser.sees('offset 123 ')
        assert 'secrets shown' not in browser.screen()


def test_a_stray_paste_replaces_a_message_but_not_the_answer_to_its_first_line():
    with Browser(NODE) as browser:
        browser.sees('100%')
        browser.tmux('send-keys', '~')
        browser.sees('is not bound here')
        paste(browser, 'X')
        browser.sees('pasted text was ignored')
        browser.tmux('send-keys', ':')
        paste(browser, 'nowhere\nX')
        browser.sees("'nowhere'")
        paste(browser, 'X')
        browser.sees('pasted text was ignored')


def test_a_paste_reaches_a_prompt_that_was_typed_during_a_command():
    with Browser('--command=' + 'jk' * 300, NODE) as browser:
        browser.sees('offset ')
        browser.tmux('send-keys', ':')
        paste(browser, '123\nX')
        browser.sees('offset 123 ')
        assert 'secrets shown' not in browser.screen()


def test_the_status_line_says_when_secrets_are_shown():
    assert 'secrets shown' in screen('Xj', NODE).splitlines()[-2]
    assert 'secrets shown' in screen('T', '--show-secrets', NODE)
    assert 'secrets shown' not in screen('XXj', NODE)


@pytest.mark.parametrize(('keys', 'text'),
                         [('T', 'row 1 of 32'), ('s', 'state @580'), ('Tc', 'cleanup.policy'), ('R', ' topics  1')])
def test_a_snapshot_beside_an_empty_segment_has_a_state(keys, text):
    Path(METADATA).mkdir()
    shutil.copy(NODE / METADATA / f'{580:020}-{2:010}.checkpoint', METADATA)
    Path(METADATA, f'{580:020}.log').touch()
    assert text in screen(keys, METADATA)
    Path(METADATA, f'{580:020}.log').rename(f'{METADATA}/{600:020}.log')
    assert text not in screen(keys, METADATA)


@pytest.mark.parametrize('table', ['topics', 'partitions'])
def test_problems_sort_by_severity_and_then_by_count(table):
    def rank(text):
        *count, worst = (text or 'none').split(',')[0].split()
        return ['none', 'reassigning', 'under-replicated', 'under-min-isr', 'leaderless'].index(worst), [*map(int, count)]

    ranks = [rank(row['wrong']) for row in kmeta_json(table, '--sort=-problems', f'{NODE}@580')[0]['rows']]
    assert ranks == sorted(ranks, reverse=True) and ranks[0][0] == 4 > ranks[-1][0]


def test_the_last_hour_of_a_copy_names_the_way_out():
    for since, has_note in ('1h', True), ('end-1h', False), ('9000d', False):
        assert ('use --since=end-' in kmeta('dump', f'--since={since}', NODE, statuses=(0, 1)).stderr) == has_note


def test_the_short_help_of_verify_has_list():
    assert '--list' in kmeta('verify', '-h').stdout
