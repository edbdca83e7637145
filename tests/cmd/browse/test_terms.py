# SPDX-License-Identifier: Apache-2.0
"""Searches, the log's filter and the tables' filter take the same terms."""
import re
from pathlib import Path

import pytest
from kit import made
from kit.batches import TIME, batch
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

pytestmark = [pytest.mark.sweep, pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without the browser')]
NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
NO_OP = bytes([1, 20, 0, 0])


def screen(keys, log=NODE, lines=1000):
    return kmeta('browse', '--print', f'--size=200x{lines}', f'--command={keys}', log).stdout


def lines_of(terms, log=NODE):
    """Returns the offsets that each line stands for."""
    found = re.findall(r'^ *(\d+) +\d\d:\d\d\S* e\d+ +(?:NO_OP +(\d+) folded)?', screen(f'&{terms}<Enter>g', log), re.MULTILINE)
    return [range(int(first), int(first) + int(count or 1)) for first, count in found]


def shown(terms, log=NODE):
    return [offset for line in lines_of(terms, log) for offset in line]


def dumped(*options, log=NODE):
    return [record['offset'] for record in kmeta_json('dump', *options, log, statuses=(0, 1))]


def rows(table, terms):
    return screen(f'G:{table} {terms}<Enter>z', lines=160).splitlines()[4:-2]


@pytest.mark.parametrize('word, option', [('remove_topic', '--type=REMOVE_TOPIC'), ('PART_CHANGE', '--type=PARTITION_CHANGE'),
                                          ('remove_t.*c', '--type=REMOVE_TOPIC'), ('scram', '--type=*SCRAM*'),
                                          ('[11,12]', '--grep=[11,12]')])
def test_a_word_is_a_text_if_it_occurs_and_otherwise_a_search(word, option):
    assert shown(word) == dumped(option) != []


@pytest.mark.parametrize('term', ['type=CONFIG', 'topic=orders', 'broker=12', 'partition=3', 'offset=700..800', 'epoch=2',
                                  'grep=isr'])
@pytest.mark.long
def test_a_negated_filter_shows_the_rest(term):
    assert shown(f'offset=300.. {term.replace("=", "!=")}') == sorted(set(dumped('--offset=300..')) - set(dumped(f'--{term}')))


@pytest.mark.parametrize('term, field, test', [
    ('leader=none', 'leader', lambda value: value == -1), ('leader=-1,12', 'leader', lambda value: value in (-1, 12)),
    ('leader!=11', 'leader', lambda value: value != 11), ('isr=12', 'isr', lambda value: 12 in value),
    ('isr=[11,12]', 'isr', lambda value: value == [11, 12]),
    ('resourceName=[p]ay*', 'resourceName', lambda value: value[:3] == 'pay'),
    ('resourceName=pay*', 'resourceName', lambda value: value[:3] == 'pay')])
def test_fields(term, field, test):
    wanted = [record['offset'] for record in kmeta_json('dump', NODE) if field in record['data'] and test(record['data'][field])]
    assert shown(term) == wanted != []


def test_a_field_does_not_reveal_a_secret():
    made.write_metadata(Path('node'), f'{0:020}.log', batch([made.config(4, '1', 'ssl.key.password', 'hunter2')]))
    assert '1 record could not be evaluated' in screen('&value=hunter*<Enter>', 'node')
    assert 'match 1 of 1' in screen('X&value=hunter*<Enter>', 'node')


def test_tables():
    assert rows('topics', '^ord.*s$') == rows('topics', 'topic=orders') != rows('topics', '')
    assert rows('partitions', 'orders/3') == rows('partitions', 'topic=orders partitionId=3') != rows('partitions', 'absent')
    assert rows('partitions', 'broker!=12') == rows('partitions', 'replicas!=12') != rows('partitions', '')
    assert rows('partitions', 'not-topic=orders') == rows('partitions', 'topic!=orders')


def test_a_search_takes_terms():
    offsets = dumped('--type=CONFIG', '--topic=payments')
    assert re.search(f'offset {offsets[0]} .* match 1 of {len(offsets)} ', screen('/type=CONFIG topic=payments<Enter>'))
    assert screen('GP/topic=orders partition=3<Enter>') == screen('GP/orders/3<Enter>') != screen('GP')


@pytest.mark.long
def test_folds_have_exactly_the_records_of_the_filter():
    """The runs are longer than a page of the index."""
    topics = {0: 'a', 2500: 'b', 2503: 'c', 5000: 'd'}
    values = [made.topic(topics[n], topics[n].encode() * 16) if n in topics else NO_OP for n in range(7000)]
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(batch([v], offset=n, time=TIME + n) for n, v in enumerate(values)))
    assert len(lines_of('not-type=TOPIC', 'node')) == len(topics)
    assert len(lines_of('type=NO_OP offset=..50', 'node')) == 50
    for end in range(1818, 1824):
        assert shown(f'until={end}', 'node') == [*range(end)]
    for number, lot in lots(100):
        first, last = sorted(lot.sample([*range(905, 915), *range(1818, 1824), *lot.sample(range(7000), 16)], 2))
        terms = lot.choice([f'offset={first}..{last}', f'since={first} until={last}', f'time={TIME + first}..{TIME + last}',
                            f'offset=..{first},{last}..']) + lot.choice(['', ' not-topic=b'])
        with told(number, [terms]):
            assert shown(terms, 'node') == dumped(*(f'--{term}' for term in terms.split()), log='node')
            assert len(lines_of(terms, 'node')) < 15


def status(keys, log=NODE):
    """Returns the status line, and the message."""
    lines = screen(keys, log, 12).splitlines()
    return '\n'.join(lines[max(n for n, line in enumerate(lines) if line.startswith(' ')):])


def typed(terms):
    return terms.replace('<', '<lt>')


@pytest.mark.parametrize('terms, same', [
    ('offset>1000', 'offset=1001..'), ('offset>100 offset<=200', 'offset=101..200'),
    ('payments offset>1000', 'grep=payments offset=1001..'),
    ('epoch<2', 'epoch=..1'), ('partition>=5', 'partition=5..'), ('broker>11', 'broker=12..'),
    ('offset~117', 'offset=117,1117,1170..1173'), ('time>2026-11-24T14:16Z', 'time=2026-11-24T14:16Z..'),
    ('type~scram', 'type=*SCRAM*'), ('topic~ORD', 'topic=*ord*'), ('topic!~ord', 'topic!=*ord*'), ('!no_op', 'type!=NO_OP'),
    ('!PART_CHANGE', 'type!=PARTITION_CHANGE'), ('!control', 'control!=yes'),
    ('CONFIG ~ORDERS', 'type=CONFIG topic=*orders*'),
    ('leader<12', 'leader=11'), ('leader<0', 'leader=none'), ('leader=11..12', 'leader=11,12'), ('isr<1', 'isr=[]'),
    ('isr>=replicas', 'replicas<lt>=isr'), ('fenced=yes', 'fenced=true'), ('operation=READ', 'operation=read')])
def test_operators_in_the_log(terms, same):
    def matches(keys):
        return re.search(r'offset (\d+) .* match \d+ of (\d+)', status(keys)).groups()

    for end in 'gG':
        assert matches(f'&{typed(terms)}<Enter>{end}') == matches(f'&{same}<Enter>{end}')


@pytest.mark.parametrize('table, terms, same', [
    ('brokers', 'fenced=true', 'fenced'), ('brokers', 'fenced>0', 'fenced'), ('brokers', '!zk-migrating', 'zk-migrating=false'),
    ('partitions', 'partition=0..2', 'partition=0,1,2'), ('partitions', 'replicas=[12,11]', r'replicas=12\,11'),
    ('partitions', 'offline=12', 'replicas=12'), ('partitions', '!orders', 'topic!~orders'), ('partitions', '~orders', 'orders'),
    ('partitions', 'broker>11', 'replicas=12'), ('partitions', 'partitionId>3', 'partition>3'),
    ('partitions', 'topic=orders topic=tiny', 'topic=orders,tiny'), ('partitions', 'topic=o* topic=*s', 'topic=o*s'),
    ('partitions', 'broker=11 broker=12', 'replicas=11 replicas=12'), ('configs', 'value>1000', 'value=1001..'),
    ('configs', '(default) ^min', 'resource=(default) name=min*'), ('tokens', 'expires>2026-01-01', 'expires=2026-01-01..')])
def test_operators_in_tables(table, terms, same):
    assert rows(table, terms) == rows(table, same)
    assert ' row 1 of ' in status(f'G:{table} {terms}<Enter>')


@pytest.mark.parametrize('view, term, name', [
    *(('R', term, term) for term in ('leader==12', 'leader=abc', 'type<3', 'offset>x', 'time>x', 'since>3', 'topicId<3', '>5')),
    ('R', 'or topic=a', 'topic=a,b'), ('P', 'tiny or orders', 'topic=a,b'), ('R', 'leeder=3', 'leeder'),
    ('R', 'leeder>3', 'leeder'), ('T', 'partition=0', 'partition=0'),
    ('P', 'leaderless>3', 'leaderless>3'), ('P', 'leaderless=maybe', 'leaderless=maybe'), ('P', 'isr<x', 'isr')])
def test_a_term_that_does_not_fit_is_named_and_changes_nothing(view, term, name):
    before = f':900<Enter>{view}&topic=orders<Enter>'
    *lines, message = screen(f'{before}&payments {typed(term)}<Enter>', lines=12).splitlines()
    assert name in message and ('invalid' in message or 'unknown' in message)
    assert lines[-2] == screen(before, lines=12).splitlines()[-2]
    assert name in status(f':900<Enter>{view}/{typed(term)}<Enter>').partition('not found as text; ')[2]


def test_a_text_with_an_operator_is_still_a_word():
    values = [made.config(2, 't', 'cleanup.policy', value) for value in ('a>b', 'c')]
    made.write_metadata(Path('node'), f'{0:020}.log', batch(values))
    assert shown('a>b', 'node') == [0]


def test_each_word_is_a_text_or_a_pattern_by_itself():
    assert shown('remove_topic or [11,12]') == sorted(dumped('--type=REMOVE_TOPIC') + dumped('--grep=[11,12]'))
    assert shown('CONFIG orders') == shown('CONFIG and orders') != []


def test_a_search_takes_comparisons():
    assert ' offset 1001 ' in status('/offset>1000<Enter>')
    assert f' offset {dumped("--type=REMOVE_TOPIC")[0]} ' in status('/remove_topic offset>5<Enter>')
    assert status('GP/partition>3 ^orders<Enter>') == status('GP/orders/4<Enter>')


@pytest.mark.parametrize('line, kept', [('filter leader=abc topic=orders', '& topic=orders '),
                                        ('filter leeder>3 orders', '& orders '),
                                        ('view table\nof topic\nterms partition=0 topic=orders', 'row 1 of 1 ')])
def test_a_session_loses_only_its_invalid_terms(line, kept):
    Path('s').write_text(f'kmeta-browse session 1\n{line}\nend\n')
    said = status('G:session load ./s<Enter>')
    assert kept in said and f'session loaded; dropped {line.split()[-2]} (' in said


ORDERS = '6Iw0X54eRwa0cl6YaNpYAg'


@pytest.mark.parametrize('terms, same', [
    ('config', 'grep=CONFIG grep=config'), ('PartitionChangeRecord', 'type=PARTITION_CHANGE'), ('acls', 'type=acl'),
    ('orders-3', 'topic=orders/3'), ('topic=orders-3,tiny', 'topic=orders/3,tiny'), (ORDERS, f'topic={ORDERS}'),
    ('orders topic!=orders-3', 'orders topic!=orders/3'), ('leader<=0', 'leader=none'),
    ('fenced=true', 'grep=fenced=true grep=fenced=fence'), ('fenced=no', 'grep=fenced=unfence'),
    ('inControlledShutdown=true', 'inControlledShutdown=1'), ('CONFIG and orders', 'CONFIG ~orders'),
    ('tiny OR payments and CONFIG', 'topic=tiny,payments type=CONFIG'),
    ('topic=o* and topic=*s topic=*2', 'topic=orders,orders2'),
    ('epoch=1 epoch=3 TOPIC', 'epoch!=2 TOPIC'), ('topic="orders",\'tiny\'', 'topic=orders,tiny'),
    ('"Bootstrap records"', 'offset=3'), ('min.insync.replicas="2"', 'name=min.insync.replicas value=2'),
    ('retention.ms>5', 'name=retention.ms value>5'), ('cleanup.policy!=compact', 'name=cleanup.policy value!=compact')])
def test_what_people_type_first(terms, same):
    assert shown(typed(terms)) == shown(same) != []


@pytest.mark.parametrize('word', ['PartitionChange', 'acl', 'config', 'Config', 'remove_t.*c', '[11,12]', 'orders-3', ORDERS])
@pytest.mark.long
def test_a_negated_word_is_the_complement(word):
    having = shown(f'offset=..899 {word}')
    assert having and sorted(having + shown(f'offset=..899 !{word}')) == [*range(900)]


@pytest.mark.parametrize('table, terms, same', [
    ('partitions', f'topic={ORDERS}', 'topic=orders'), ('topics', f'topic!={ORDERS}', 'topic!=orders'),
    ('configs', ORDERS, 'topic=orders'), ('partitions', 'orders-3', 'topic=orders partition=3'),
    ('partitions', 'topic=orders-3', 'topic=orders partition=3'), ('topics', '!^ord.*s$', 'topic!=orders'),
    ('partitions', 'topic="orders" and partition=1', 'topic=orders partition=1')])
def test_other_spellings_in_tables(table, terms, same):
    assert rows(table, terms) == rows(table, same) != rows(table, 'absent')


@pytest.mark.parametrize('view, word, same', [('', 'PartitionChange', 'PARTITION_CHANGE'), ('', 'orders-3', 'orders/3'),
                                              ('GP', 'orders-3', 'orders/3'), ('GP', ORDERS, '^orders$'),
                                              ('Gs', 'orders-3', 'orders/3')])
def test_other_spellings_in_searches(view, word, same):
    assert screen(f'{view}/{word}<Enter>', lines=20) == screen(f'{view}/{same}<Enter>', lines=20) != screen(view, lines=20)


def test_other_spellings_in_commands():
    for command, same in ('topics/orders-3', 'topics/orders/3'), (f'access {ORDERS}', 'access orders'):
        assert screen(f'G:{command}<Enter>', lines=20) == screen(f'G:{same}<Enter>', lines=20)


def test_a_new_filter_keeps_the_topic_whose_partitions_were_opened():
    opened = 'GT/^orders$<Enter><Enter>'
    for keys, count in ('&partition=1,2<Enter>&partition=3<Enter>', 1), ('o<Backspace>&partition=1<Enter>&<Enter>', 9):
        assert f' row 1 of {count} ' in re.sub(r'row \d+', 'row 1', status(opened + keys))
    assert '> partitions topic=payments ' in screen(f'{opened}&topic=payments<Enter>', lines=12)


@pytest.mark.long
def test_each_printed_pair_selects_its_line():
    made.write_metadata(Path('odd'), f'{0:020}.log', batch([
        made.fence(7), made.quota('[["user", "a b"]]'),
        *(made.config(2, 't', 'cleanup.policy', value)
          for value in ('a, b', '', None, 'say "x"', "it's", 'a\\ b', '[*', 'a=b'))]))
    pairs = {}
    for log in (NODE, TESTDATA / 'real/kraft-3.3/node-1', Path('odd')):
        text = kmeta('browse', '--print', '--size=1000x1000', log).stdout
        for offset, kind, details in re.findall(r'(?m)^ *(\d+) +\S+ +e\d+ +(\S+) (.*)', text):
            for pair, name in re.findall(r' (([\w.-]+)=(?:"(?:\\.|[^"])*"|\S)+)', details):
                pairs.setdefault((kind, pair if log.name == 'odd' else name), []).append((log, int(offset), pair))
    assert len(pairs) > 70
    for number, lot in lots(2, fewest=1):
        for log, offset, pair in map(lot.choice, pairs.values()):
            with told(number, [log, pair]):
                wanted = ' 1 unknown ' if pair.endswith('=[hidden]') else ' match 1 of 1 '
                assert wanted in status(f'&offset={offset} {typed(pair)}<Enter>', log)


def test_a_fold_shows_its_last_time(monkeypatch):
    """The fold has a no-op a minute, from 22:14:20 to 00:12:20 two days later."""
    monkeypatch.setenv('TZ', 'UTC')
    values = [made.topic('a', b'a' * 16), *[NO_OP] * 1559]
    made.write_metadata(Path('node'), f'{0:020}.log',
                        b''.join(batch([v], offset=n, time=TIME + n * 60000) for n, v in enumerate(values)))
    assert '1559 folded, up to offset 1559 at 11-16 00:12' in screen('G', 'node', 12)
    assert ' to 11-16 00:12  100%' in status('G', 'node') and 'f unfold' in status('G', 'node')
    assert '10 folded, up to offset 10 at 22:23:20' in screen('&offset=..10<Enter>', 'node', 12)
    assert '2023-11-16T00:05:00' in status('G:00:05<Enter>', 'node')
    assert '2023-11-15T03:20:00' in status(':2023-11-15T03:00<Enter>:+10m<Enter>:+10m<Enter>', 'node')


@pytest.mark.long
def test_a_list_that_no_line_has_is_no_character_class():
    assert shown('offset=..899 ![19]') == [*range(900)]
    assert shown('[19]') == []
    assert rows('partitions', '![19]') == rows('partitions', '')


@pytest.mark.parametrize('word', ['überweisung', 'ÜBERWEISUNG', 'σοφος'])
def test_contains_ignores_case_beyond_ascii(word):
    principals = 'User:Überweisung-ΣΟΦΟΣ', 'User:uberweisung'
    acls = [made.acl(bytes([n]) * 16, 2, 'orders', 3, name, '*', 3, 3) for n, name in enumerate(principals, 1)]
    log = Path(f'{0:020}.log')
    log.write_bytes(batch([made.feature('metadata.version', 20), *acls]))
    for term in f'principal~{word}', f'~{word}':
        assert '1 of 2 rows' in screen(f'GAz&{term}<Enter>', log, 20)
        assert shown(term, log) == [1]
