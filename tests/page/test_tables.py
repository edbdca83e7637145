# SPDX-License-Identifier: Apache-2.0
"""The five tables: their headers, links, search and size."""
import shutil

import pytest
from desk import DATA, NODE, SEGMENT, SEGMENTS, TABLES
from kit import made
from kit.batches import batch
from kit.replays import level, uuid


def drop_records(desk, tmp_path, records):
    records = [level(20), *records]
    (tmp_path / SEGMENT).write_bytes(b''.join(batch(records[at:at + 1000], offset=at) for at in range(0, len(records), 1000)))
    desk.begin_drop(tmp_path / SEGMENT)
    desk.page.locator('#views').wait_for()


def column(shown, name):
    return [row[shown.rows[0].index(name)] for row in shown.rows[1:]]


def sort_by(desk, name):
    return desk.click(f'th button:text-is("{name}")')


def follow(desk, row, link):
    desk.page.locator('tbody tr').nth(row).get_by_role('button', name=link).click()
    desk.page.locator('[aria-pressed=true]', has_text=link).wait_for()
    return desk.shown()


@pytest.mark.parametrize('view', TABLES)
def test_a_click_on_a_heading_sorts(desk, view):
    desk.drop(NODE)
    name = desk.view(view).rows[0][-1]
    for sign, order in ('', 'ascending'), ('-', 'descending'):
        assert desk.check(sort_by(desk, name)).command.endswith(f' --sort={sign}{name}')
        assert desk.page.inner_text(f'[aria-sort={order}] :focus') == name


def test_sorting_keeps_the_filter_and_the_header_stays_in_sight(desk):
    desk.drop(NODE)
    before = column(desk.view('Partitions', '--sort partition --not-topic orders'), 'partition')
    shown = sort_by(desk, 'partition')
    assert column(shown, 'partition') == sorted(before, key=int, reverse=True)
    desk.scroll(100_000)
    assert desk.in_sight('th') == shown.rows[0] and desk.in_sight('tbody tr:last-child')
    assert not desk.in_sight('tbody tr:first-child')


def test_long_names_do_not_push_problems_under_the_links(desk, tmp_path):
    shutil.unpack_archive(DATA / 'names/production-names-4.3.1.tar.xz', tmp_path)
    desk.drop(tmp_path / 'node-9990')
    for view in 'Topics', 'Partitions':
        assert max(map(len, column(desk.view(view), 'topic'))) == 249
        problems, links = (desk.page.locator(each).first.bounding_box() for each in ('th:has-text("problems")', 'tbody .links'))
        assert problems['x'] + problems['width'] <= links['x'] + 1


def test_other_output_stays_text(desk):
    desk.drop(NODE)
    for words in 'orders', '--columns=topic -o csv', '--columns=topic -qo csv', '--columns=topic --no-headers "pay*"', '--json':
        shown = desk.check(desk.view('Topics', words))
        assert shown.output and not shown.rows and ('--limit' in shown.command) == (words == 'orders')


def test_a_word_that_is_no_name_finds_the_names_that_contain_it(desk):
    desk.drop(NODE)
    for words, names in [('rder', ['orders', 'orders2']), ('orders ayme', ['orders', 'payments']),
                         ('--sort topic orders', ['orders']), ('rder @29', ['orders'])]:
        assert column(desk.check(desk.view('Topics', words)), 'topic') == names
    assert 'did you mean orders' in desk.view('Topics', 'ordrs').messages


def test_a_topic_leads_to_its_partitions_configs_and_records_and_a_partition_to_its_history(desk):
    desk.drop(NODE)
    row = column(desk.view('Topics'), 'topic').index('orders')
    assert set(column(follow(desk, row, 'configs'), 'resource')) == {'orders'}
    desk.go(-1)
    assert all('orders' in line for line in follow(desk, row, 'records').output.strip().split('\n'))
    desk.go(-1)
    assert set(column(follow(desk, row, 'partitions'), 'topic')) == {'orders'}
    desk.page.locator('th button').last.focus()
    for key in 'Tab', 'ArrowDown', 'Enter':
        desk.page.keyboard.press(key)
    assert '+ topics/orders/1 ' in desk.shown().output.splitlines()[0]


def test_odd_names_lead_only_to_their_own_rows(desk, tmp_path):
    names = ['a', 'a-0', 'a*', 'a,a-0', 'a/0', '--help', '@1', '<img src=x> "\'\\', '日本\u202e\n']
    drop_records(desk, tmp_path, [record for n, name in enumerate(names) for record in (
        made.topic(name, uuid(n)), made.partition(uuid(n), 0, [n], [n], 0), made.config(2, name, 'cleanup.policy', f'of  {n}'))])
    topics = desk.check(desk.view('Topics', '--sort=configs'))
    assert column(topics, 'configs') == [f'cleanup.policy="of  {n}"' for n in range(len(names))]
    assert not desk.page.locator('img').count()
    for n in range(len(names)):
        assert column(follow(desk, n, 'configs'), 'value') == [f'"of  {n}"']
        desk.go(-1)
        assert column(follow(desk, n, 'partitions'), 'leader') == [str(n)]
        history = follow(desk, 0, 'history').output
        assert history.count('leader=') == history.count(f'leader={n} ') == 1
        desk.go(-2)
    assert len(follow(desk, names.index('a*'), 'records').output.splitlines()) == 3
    desk.click('.row')
    assert desk.click('button:text-is("History of a*")').output.count('leader=') == 1


def test_a_line_whose_cells_are_in_doubt_stays_in_one_piece(desk, tmp_path):
    configs = [made.config(2, name, 'retention.ms', '60000') for name in ('a', 'b' * 300)]
    drop_records(desk, tmp_path, [*configs, made.topic('a  b', uuid(0))])
    assert [len(row) for row in desk.check(desk.view('Configs')).rows] == [4, 4, 1]
    assert desk.check(desk.view('Topics')).rows[1][0].startswith('a  b  ')


def test_200_000_partitions(desk, tmp_path):
    """The command measures only some rows of so many, and the last one overflows its columns."""
    records = [made.partition(uuid(0), n, [1], [1], 0) for n in range(199_999)]
    last = made.partition(uuid(0), 199_999, [2, 3, 4], [2, 3, 4], 0)
    drop_records(desk, tmp_path, [made.topic('a', uuid(0)), *records, last])
    assert len(desk.view('Partitions', '--sort=partition').rows) == 1001
    assert desk.in_sight('#count')[0].startswith('The first 1,000 of 200,000 rows.')
    assert desk.press('partition').rows[1][:5] == ['a', '199999', '2', '2,3,4', '2,3,4']
    assert len(desk.view('Partitions', '-n 6000').output.splitlines()) == 6001


def test_one_topic_is_described_with_all_its_partitions(desk, tmp_path):
    drop_records(desk, tmp_path, [made.topic('a', uuid(0)), *(made.partition(uuid(0), n, [1], [1], 0) for n in range(1001))])
    assert '1000' in desk.check(desk.view('Topics', 'a')).output.splitlines()[-1].split()
    assert '996 more' in desk.view('Topics', 'a -n 5').messages


def test_a_copied_table_has_only_its_cells(desk):
    desk.drop(NODE)
    rows = desk.view('Topics').rows
    assert [line.strip().split('\t') for line in desk.copy_output().strip().splitlines()] == rows


def test_links_keep_the_options_that_the_state_depends_on(desk):
    desk.drop(NODE)
    desk.view('Topics', '@500 --without=11')
    assert '11' not in column(follow(desk, 0, 'partitions'), 'leader')
    for view, link in ('Topics', 'configs'), ('Partitions', 'history'):
        desk.view(view, '--accept-unknown')
        shown = follow(desk, 0, link)
        assert '--accept-unknown' in shown.command and shown.status != 'failed'
    desk.close_all()
    desk.drop(SEGMENTS[2])
    desk.view('Topics', '--partial')
    assert follow(desk, 0, 'records').status == 'done'
    desk.go(-1)
    assert follow(desk, 0, 'partitions').rows and 'leader 12 -> none' in follow(desk, 0, 'history').output


@pytest.mark.own_tab
def test_a_search_reads_a_corrupt_log_once(desk):
    desk.drop(DATA / 'faults/bitflip-crc')
    desk.view('Topics')
    desk.evaluate('''() => {
        const post = Worker.prototype.postMessage;
        window.jobs = 0;
        Worker.prototype.postMessage = function (...all) { jobs++; post.apply(this, all); };
    }''')
    desk.enter('orders')
    assert (desk.shown().status, desk.evaluate('jobs')) == ('failed', 1)


def test_names_with_blanks_stay_in_their_columns(desk, tmp_path):
    drop_records(desk, tmp_path, [made.acl(uuid(0), 3, 'my  group', 3, 'User:CN=Jo D, O="A,  B"', '', 3, 3)])
    assert desk.view('ACLs').rows[1] == [r'"User:CN=Jo D, O=\"A,  B\""', 'allow', 'read', 'group', '"my  group"', 'literal', '""']
