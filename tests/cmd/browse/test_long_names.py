# SPDX-License-Identifier: Apache-2.0
"""Names as long and as similar as in production, and what a terminal shows of them."""
import itertools
import re
import shutil
import shlex
import tarfile
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.browser import Browser
from kit.commands import TESTDATA, environment, kmeta, kmeta_json, run
from kit.trials import lots, told

TOPIC = 'acme-order-enrichment-prod-v2-KSTREAM-JOINOTHER-0000000025-store-changelog'


@pytest.fixture(scope='module')
def node(tmp_path_factory):
    home = tmp_path_factory.mktemp('names')
    with tarfile.open(TESTDATA / 'names/production-names-4.3.1.tar.xz') as archive:
        archive.extractall(home)
    return home / 'node-9990'


def screen(node, keys, width=80, height=150):
    return kmeta('browse', '--print', f'--size={width}x{height}', f'--command={keys}', node).stdout


def on_terminal(width, *words):
    command = f'stty cols {width} rows 9000; {shlex.join(["kmeta", *map(str, words)])} 2>/dev/null'
    return run('script', '-qec', command, '/dev/null', statuses=(0, 1),
               env=environment(NO_COLOR=1, SHELL='/bin/sh')).stdout.splitlines()


def bare(text):
    return re.sub(r'[\s"\\]', '', str(text))


def rows_below_names(lines, is_row):
    """Yields each row with the names that its arrows stand for, by their labels."""
    names, label = {}, None
    for line in lines:
        if is_row(line):
            yield line, dict(names)
            label = None
        elif labelled := re.match(r'(principal|resource|name):(.*)', line):
            label = labelled[1]
            names[label] = bare(labelled[2])
        elif label is not None:
            names[label] += bare(line)
        elif not line.startswith('   '):
            label, names[''] = '', bare(line)


def is_shown(value, row, names):
    return bare(value) in map(bare, re.split(r' {2,}', row)) or ('↑' in row and bare(value) in names.values())


def log_rows(text):
    rows = rows_below_names(text.splitlines()[3:-2], re.compile(r' +\d+ +\d\d:').match)
    return {int(row.split()[0]): (row, names) for row, names in rows}


def table_rows(text):
    lines = itertools.takewhile(lambda line: not line.startswith(' offset '), text.splitlines()[5:])
    return list(rows_below_names(lines, re.compile(r'\S {2,}\S').search))


def random_keys(lot):
    return ''.join(lot.choices(['j', 'k', '7j', '<PageDown>', '<PageDown>', '<PageUp>', '<C-d>', '<C-u>', 'g', 'G'], k=6))


def test_each_record_shows_its_whole_name_after_random_keys(node):
    records = kmeta_json('dump', '--names', node)
    true = {each['offset']: each['data'].get('principal') or each.get('topic') for each in records}
    for number, lot in lots(40):
        keys = f':{lot.randrange(len(records))}<Enter>{random_keys(lot)}'
        text = screen(node, keys, lot.choice([60, 80, 120]), lot.choice([16, 24, 45]))
        with told(number, [keys, text]):
            rows = log_rows(text)
            assert int(re.search(r'\n offset (\d+)', text)[1]) in rows
            for offset, (row, names) in rows.items():
                assert not true[offset] or is_shown(true[offset], row, names) or bare(true[offset]) in bare(row)


@pytest.mark.parametrize(('key', 'columns'), [('T', 'topic leaderless under-replicated'), ('P', 'topic partition leader isr'),
                                              ('S', 'resource name'), ('A', 'principal permission operation resource'),
                                              ('U', 'entity quota')])
def test_a_table_keeps_names_and_answers_after_random_keys(node, key, columns):
    screen(node, f'G{key}vGYcopied<Enter>')
    head, *copied = (line.split('\t') for line in Path('copied').read_text().splitlines())
    for row in copied * (key == 'A'):
        kind, name, pattern, host = row[3:7]
        row[4] = f'{kind} {"prefix " * (pattern == "prefixed")}{name}' + f' from {host}' * (host != '*')
    true = [[row[head.index(column)].lstrip("'") for column in columns.split()] for row in copied]
    for number, lot in lots(12):
        keys = f'G{key}z{random_keys(lot)}' + lot.choice(['', '/orders<Enter>', '<Right>' * lot.randrange(9)])
        text = screen(node, keys, lot.choice([60, 80, 120]), lot.choice([20, 24, 45]))
        with told(number, [keys, text]):
            rows, cursor = table_rows(text), int(re.search(r' row (\d+) of', text)[1]) - 1
            tops = range(max(cursor - len(rows) + 1, 0), min(cursor, len(true) - len(rows)) + 1)
            assert any(all(is_shown(value, *row) for row, values in zip(rows, true[top:]) for value in values) for top in tops)


@pytest.mark.parametrize(('start', 'key'), [('g', '<PageDown>'), ('G', '<PageUp>')])
def test_turning_pages_skips_nothing(node, start, key):
    topics, offsets = set(), set()
    for pages in range(12):
        topics |= {names[''] if '↑' in row else row.split()[0]
                   for row, names in table_rows(screen(node, f'GTz{start}' + key * pages, height=24))}
        offsets |= set(log_rows(screen(node, 'f:330<Enter>' + key * pages, height=24)))
    assert topics == {row['topic'] for row in kmeta_json('topics', node)[0]['rows']}
    assert len(offsets) == max(offsets) - min(offsets) + 1 > 60


@pytest.mark.parametrize(('start', 'key'), [(':20<Enter>', '<PageDown>'), ('G', '<PageUp>'), ('G', '<C-u>'),
                                            ('g', 'j<C-d>')])
def test_turning_pages_of_two_logs_skips_nothing(node, start, key):
    shutil.copytree(node, 'other')
    offsets = set()
    for pages in range(12):
        text = kmeta('browse', '--print', f'--command=Rf{start}={key * pages}', node, 'other').stdout
        offsets |= set(map(int, re.findall(r'^ {,9}(\d+) ', text.rpartition('OFFSET')[2], re.MULTILINE)))
    assert len(offsets) == max(offsets) - min(offsets) + 1 > 12


@pytest.mark.parametrize('keys', [':393<Enter>', 'GUzj'])
def test_a_click_on_a_heading_goes_to_its_row(node, keys):
    with Browser(f'--command={keys}', node) as browser:
        # The screen is drawn after each key, so wait for the effect of the last.
        browser.sees('row 2 of' if 'U' in keys else 'offset 393')
        lines = browser.screen().splitlines()
        rows = [y for y, line in enumerate(lines) if '↑' in line]
        y = [y for y in rows if re.match(r' {0,2}[^ ↑]', lines[y - 1])][2]
        # The terminal counts its lines from 1.
        browser.tmux('send-keys', '-l', f'\x1b[<0;5;{y}M\x1b[<0;5;{y}m')
        browser.sees(f'row {rows.index(y) + 1} of' if 'U' in keys else f'offset {lines[y].split()[0]} ')


@pytest.mark.parametrize('keys', ['Gsz/^topics<Enter><Enter>', 'Gsz/^configs<Enter><Enter>', ':20<Enter>maGdz', 'GEz', 'Gtz',
                                  ':393<Enter><Enter>z', *(f'GT/JOINOTHER<Enter>{key}z' for key in 'oca')])
def test_the_other_views_wrap(node, keys):
    names = re.findall(r'[\w.-]{40,}', screen(node, keys, 450, 600))
    shown = bare(screen(node, keys, 80, 600))
    assert names and [name for name in names if name not in shown] == []


def test_a_terminal_loses_and_splits_no_name(node):
    for number, lot in lots(30, fewest=6):
        start, width = lot.randrange(30, 300), lot.choice([60, 80, 120, 200])
        words = [['dump', f'--offset={start}..{start + 60}', node], ['diff', '-v', f'{node}@{start}', node], ['stat', node],
                 ['history', f'--offset={start}..{start + 60}', node, 'configs', 'topics'], ['image', '--restart', node],
                 ['topics', f'{node}@{start + 60}']][number % 6]
        with told(number, [width, words]):
            lines = on_terminal(width, *words)
            names = set(re.findall(r'(?:acme|cdc|com|_)[\w.-]{35,}', kmeta(*words, statuses=(0, 1)).stdout))
            text, joined = '\n'.join(lines), bare(''.join(lines))
            assert names and max(map(len, lines)) <= width
            assert [name for name in names if name not in (text if len(name) <= width - 2 else joined)] == []
            assert [line for line in lines if re.search(r'^[ \d:.A-Z_]* [-+~]$|\\x00|\?\?', line)] == []


@pytest.mark.parametrize('width', [60, 80, 120])
@pytest.mark.parametrize(('words', 'numbers'), [(['stat'], r' (\d+) +[\d.]+(?: KiB)? +(\d+)%'),
                                                (['image', '--restart'], r'(?:wait|down)' + r' +(\d+)' * 5)])
def test_a_row_keeps_its_numbers_on_one_line(node, words, numbers, width):
    piped, shown = kmeta(*words, node).stdout, '\n'.join(on_terminal(width, *words, node))
    assert re.findall(numbers, shown) == re.findall(numbers, piped) != []
    assert set(piped.partition('\n')[0].split()) <= set(shown.split()) or words == ['stat']


def write_log(*values):
    Path(f'{0:020}.log').write_bytes(batch([made.feature('metadata.version', 20), *values]))
    return f'{0:020}.log'


@pytest.mark.parametrize(('start', 'key'), [('G', '<C-u>'), ('GTzG', '<C-u>'), ('GTz15j', '<C-d>'),
                                            ('Gsz/^topics<Enter><Enter>G', '<C-u>')])
def test_half_a_page_of_short_rows_skips_no_tall_row(start, key):
    names = [f't{n:02}x' + 'y' * (240 if 17 <= n < 28 else 0) for n in range(52)]
    log = write_log(*(made.topic(name, bytes([n + 2]) * 16) for n, name in enumerate(names)))
    shown = ''.join(screen(log, start + key * turns, height=24) for turns in range(5))
    numbers = {int(number) for number in re.findall(r't(\d\d)x', shown)}
    assert len(numbers) == max(numbers) - min(numbers) + 1 > 20


def test_only_its_own_length_moves_a_name():
    names = ['a' * 31, 'b' * 70, 'c' * 28]
    log = write_log(*(made.topic(name, bytes([n + 2]) * 16) for n, name in enumerate(names)),
                    *(made.config(2, name, 'cleanup.policy', 'compact,delete') for name in names))
    for lines in on_terminal(80, 'topics', log)[1:5], screen(log, 'GTz').splitlines()[5:9]:
        assert [line.split()[0] for line in lines] == [names[0], names[1], '↑', names[2]]


def test_the_mark_of_a_cut_name_replaces_a_whole_wide_character():
    log = write_log(made.topic('日' * 300, b'2' * 16))
    [cut] = re.findall(r'.*日.*…\n', screen(log, 'G', 60, 12))
    assert len(cut.rstrip()) + cut.count('日') == 60


def test_a_search_moves_no_short_name():
    text = screen(TESTDATA / 'real/kraft-4.3-full/node-1', 'GSz/compact<Enter>', height=24)
    assert re.search(r'\ntopic +after-change-1 +retention.ms ', text)


def test_following_keeps_the_newest_record_below_its_name():
    log = Path(write_log())
    with Browser('--command=F', log) as browser:
        browser.sees('following')
        with log.open('ab') as file:
            file.write(batch([made.topic(f'{TOPIC}-{n}', bytes([n + 2]) * 16) for n in range(1, 41)], offset=1))
        browser.sees(f'\n{TOPIC}-40\n        40 ')


def test_a_saved_place_and_a_selection_count_rows_and_not_headings(node):
    before = screen(node, 'GTz<PageDown>vjjYcopied<Enter>:session save ./saved<Enter>', height=24)
    after = screen(node, ':session load ./saved<Enter>', height=24)
    row = int(re.search(r' row (\d+) of', before)[1])
    topics = [each['topic'] for each in kmeta_json('topics', node)[0]['rows']]
    assert [line.split()[0] for line in Path('copied').read_text().splitlines()[1:]] == topics[row - 3:row]
    assert f' row {row} of' in after and topics[row - 1] in bare(after)


def test_no_name_passes_for_a_mark():
    name = 'x\0by\n\0!z\0k'
    log = write_log(made.topic(name, b'2' * 16), made.config(2, name, 'cleanup.policy', name),
                    made.acl(b'3' * 16, 2, name, 3, name, name, 3, 3))
    for words in ['dump', log], ['history', log, 'topics', 'configs', 'acls']:
        piped = re.findall(r'x\S+?k', kmeta(*words).stdout)
        assert len(piped) == 6 and re.findall(r'x\S+?k', ' '.join(on_terminal(170, *words))) == piped
    assert screen(log, 'G', 400).count(r'"x\u0000by\n\u0000!z\u0000k"') == 6


def test_search_filter_and_copy_use_the_whole_name(node):
    assert f'{TOPIC}/1' in screen(node, ':690<Enter>/v2-KSTREAM-JOINOTHER.*/1 isr<Enter>', 100, 24)
    assert TOPIC in screen(node, ':690<Enter>/v2-KSTREAM-JOINOTHER<Enter>', 120, 24)
    assert '1 of 50 rows' in screen(node, 'GT&v2-KSTREAM-JOINOTHER<Enter>vYcopied<Enter>')
    assert f'\n{TOPIC}\t' in Path('copied').read_text()


@pytest.mark.parametrize('width', [80, 200])
@pytest.mark.parametrize('words', [[], ['--sort=-leader', '--limit=100']])
def test_a_name_that_does_not_fit_stands_once_above_its_rows(node, words, width):
    rows, above, name = [], '', None
    for line in on_terminal(width, 'partitions', node, *words)[1:]:
        assert len(line) <= width
        first, *facts = line.split()
        if not facts:
            above += first
            continue
        assert above != name
        name, above = (above or name) if first == '↑' else first, ''
        rows.append([name, *facts[:3]])
    assert rows == [line.split()[:4] for line in kmeta('partitions', '--no-headers', node, *words).stdout.splitlines()]


def test_a_name_leaves_room_for_three_replicas(node):
    rows = [line.split() for line in on_terminal(80, 'partitions', '--no-headers', node, '__Cruise*', '_confluent*')]
    assert {len(row[4]) for row in rows if len(row) > 1} == {len('1001,1002,1003')}


def test_a_row_may_have_two_names_above_it(node):
    *names, row = on_terminal(100, 'acls', '--no-headers', '--sort=-permission', '--limit=1', node)
    assert row.split() == ['↑', 'deny', 'write', '↑']
    assert 'OU=Staging' in names[0] and names[-1].strip() == 'topic cdc.prod.eu-central-1.acme-postgres-shard-01.public.payments'


def test_quotas_accepts_each_entity_as_it_prints_it(node):
    entities = ['[["user", null]]', '[["user", "a"]]', '[["user", "a"], ["client-id", null]]', '[["ip", "::1"]]']
    Path(f'{0:020}.log').write_bytes(batch([made.feature('metadata.version', 20), *map(made.quota, entities)]))
    for log in node, f'{0:020}.log':
        rows = kmeta_json('quotas', log)[0]['rows']
        for entity in {row['entity'] for row in rows}:
            for word in entity, *shlex.split(entity):
                assert kmeta_json('quotas', log, word)[0]['rows'] == [row for row in rows if row['entity'] == entity]
    assert 'no quota named' in kmeta('quotas', node, 'user:svc', statuses=(1,)).stderr


def test_access_says_that_a_principal_is_no_pattern(node):
    for principal, has_note in ('User:*OU=Staging*', True), ('User:*', False), ('User:alice', False):
        assert ('kmeta acls' in kmeta('access', node, principal, statuses=(0, 1)).stderr) == has_note


def test_logs_side_by_side_show_the_cursor_in_a_single_row(node):
    for height in range(12, 16):
        text = kmeta('browse', '--print', f'--size=130x{height}', '--command=R:340<Enter>=', node, node).stdout
        assert re.search(r'\n +340 .* = ', text), text
