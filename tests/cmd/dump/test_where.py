# SPDX-License-Identifier: Apache-2.0
"""dump --where selects what a filter in Python does, and what browse does, in every way of reading."""
import json
import operator
import random
import re
import shutil
from pathlib import Path

import pytest
from kit import aging, made
from kit.batches import batch
from kit.commands import BIN, TESTDATA, environment, kmeta, kmeta_json, run

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
SIGNS = {'<': operator.lt, '<=': operator.le, '>': operator.gt, '>=': operator.ge, '=': operator.eq, '!=': operator.ne}
VALUES = {'isr': (1, 2, 3, 11, 12), 'replicas': (1, 3, 13), 'leader': (-1, 11, 12), 'partitionId': (0, 2, 7)}


def offsets(*options, log=NODE):
    return [record['offset'] for record in kmeta_json('dump', *options, log, statuses=(0, 1))]


def holds(data, name, sign, number):
    if name not in data:
        return False
    value = data[name]
    if isinstance(value, list):
        return (number in value) == (sign == '=') if sign in ('=', '!=') else SIGNS[sign](len(value), number)
    # No leader is not a small ID.
    return SIGNS[sign](value, number) and not (value == -1 and number > 0 and sign in ('<', '<='))


@pytest.mark.parametrize('seed', range(25))
def test_random_terms(seed):
    lot = random.Random(seed)
    # A key is no second field, so each record is judged alone.
    names = [lot.choice(['isr', 'replicas', 'leader']), 'partitionId'][:lot.randint(1, 2)]
    terms = [(name, lot.choice(list(SIGNS)), lot.choice(VALUES[name])) for name in names]
    text = ' '.join(f'{name}{sign}{number}' for name, sign, number in terms)
    wanted = [record['offset'] for record in kmeta_json('dump', NODE) if all(holds(record['data'], *term) for term in terms)]
    assert offsets(f'--where={text}') == wanted, text
    if (BIN / 'kmeta-browse').exists():
        keys = '&' + text.replace('<', '<lt>') + '<Enter>'
        screen = kmeta('browse', '--print', '--size=200x1000', f'--command={keys}', NODE).stdout
        assert [int(offset) for offset in re.findall(r'^\W*(\d+) .*PARTITION', screen, re.MULTILINE)] == wanted, text


def test_it_combines_with_other_options():
    found = offsets('--where=isr<2 leader=-1')
    assert found and offsets('--where=isr<2', '--where=leader=none') == found
    assert offsets('--where=isr<2 leader=-1', '--reverse') == found[::-1]
    assert offsets('--where=isr<2 leader=-1', '--tail=2') == found[-2:]
    for other in '--topic=orders', '--grep=orders', '--broker=12':
        assert offsets('--where=isr<2 leader=-1', other) == sorted(set(found) & set(offsets(other)))
    assert kmeta('dump', '--count', '--where=isr<2 leader=-1', NODE).stdout == f'{len(found)}\n'
    assert len(kmeta('dump', '--where=isr<2 leader=-1', NODE).stdout.splitlines()) == len(found)


def test_threads_select_the_same():
    values = [made.partition_leader(b'x' * 16, number, number % 7) for number in range(1000)]
    Path('large').write_bytes(b''.join(batch(values, offset=1000 * n) for n in range(80)))
    assert offsets('--where=leader=3', '--jobs=3', log='large') == [n for n in range(80000) if n % 1000 % 7 == 3]


@pytest.mark.parametrize(('text', 'reason'), [
    ('isrr<2', 'did you mean isr'), ('orders', 'use --grep'), ('topic=orders', 'use the option --topic'),
    ('leader=x', 'expected a number'), ('leader==1', 'use a single ='), (' ', 'expected a term'),
    ('permissionType!=allowed', 'any, deny, allow'), ('operation=x', 'two-phase-commit'), ('fenced=maybe', 'true, false'),
    ('name=retention.ms,value=900', 'separate terms with spaces')])
def test_a_wrong_term_is_refused(text, reason):
    assert reason in kmeta('dump', f'--where={text}', NODE, statuses=(2,)).stderr


# ---- Kafka's words ----

def in_browse(text, log, view='', **options):
    keys = f'{view}&' + text.replace('<', '<lt>') + '<Enter>'
    return kmeta('browse', '--print', '--size=200x20', f'--command={keys}', log, **options).stdout


@pytest.fixture
def words():
    """Offsets 0 to 5 are configs, and 6 to 8 ACLs. Each has a topic named after its offset."""
    configs = [('cleanup.policy', 'compact,delete'), ('cleanup.policy', 'compact'), ('preallocate', 'True'),
               ('preallocate', 'true'), ('retention.ms', '900'), ('retention.ms', '901')]
    Path('log').write_bytes(batch([
        *(made.config(2, f'at{offset}', *config) for offset, config in enumerate(configs)),
        made.acl(b'a' * 16, 2, 'at6', 3, 'User:*', '10.0.0.1', 11, 3), made.acl(b'b' * 16, 2, 'at7', 3, 'User:ann', '*', 4, 2),
        made.acl(b'c' * 16, 5, '*', 3, 'User:at8', '*', 7, 3)]))


@pytest.mark.parametrize(('text', 'wanted'), [
    *((f'operation={word}', [6]) for word in ('ALTER_CONFIGS', 'alter-configs', 'AlterConfigs', 'ALTER_*S', '11')),
    ('operation!=ALTER_CONFIGS', [7, 8]), ('operation~R_CONF', [6]), ('resourceType=TRANSACTIONAL_ID', [8]),
    ('operation=alter-[c]*', [6]), ('operation=ALTER?CONFIGS', [6]), ('operation=*-*', [6]), ('operation=AlterC*', [6]),
    ('operation~-', [6]),
    ('value="compact,delete"', [0]), ('value="compact,delete",900', [0, 4]), ('value="delete,compact"', []),
    ('value=compact,900', [1, 4]), ('name=retention.ms, value=900', [4]), ('value=900, 901', [4, 5]),
    ('value=true', [2, 3]), ('name=preallocate value!=TRUE', []),
    ('principal=User:*', [6]), ('principal!=User:*', [7, 8]), ('principal=User:?*', [6, 7, 8]), ('host=*', [7, 8]),
    ('resourceName=*', [0, 1, 2, 3, 4, 5, 8])])
@pytest.mark.usefixtures('words')
def test_words_mean_what_they_do_in_kafka(text, wanted):
    assert offsets(f'--where={text}', log='log') == wanted
    if (BIN / 'kmeta-browse').exists():
        for view in '', 'S', 'A':
            shown = {int(number) for number in re.findall(r'\bat(\d)', in_browse(text, 'log', view))}
            # A table refuses the fields of the other kind, and then shows all rows.
            if not view or (view == 'S') == text.startswith(('value', 'name')):
                assert shown == set(wanted) - set(range(6) if view == 'A' else ()), view


@pytest.mark.usefixtures('words')
def test_the_wildcards_are_names_for_the_table_of_acls():
    assert re.findall(r'at\d', kmeta('acls', 'log', 'User:*').stdout) == ['at6']
    assert sorted(re.findall(r'at\d', kmeta('acls', 'log', '*').stdout)) == ['at6', 'at8']
    assert len(re.findall(r'at\d', kmeta('acls', 'log', 'User:?*').stdout)) == 3


@pytest.mark.long
@pytest.mark.usefixtures('words')
def test_a_turkish_locale_folds_ascii_letters_as_others_do():
    Path('locales').mkdir()
    if not (BIN / 'kmeta-browse').exists() or not shutil.which('localedef') or run(
            'localedef', '-i', 'tr_TR', '-f', 'UTF-8', 'locales/tr_TR.UTF-8', statuses=range(5)).returncode:
        pytest.skip('needs browse, and the sources of locales')
    turkish = environment(LOCPATH=str(Path('locales').resolve()), LC_ALL='tr_TR.UTF-8')
    for text in 'operation=WRITE', 'principal~ANN permissionType=DENY', '~WRITE':
        assert 'User:ann' in in_browse(text, 'log', env=turkish)


# ---- true, false and unknown ----

@pytest.fixture
def secret():
    Path('log').write_bytes(batch([made.config(2, 'at0', 'vendor.enable', 'true'),
                                   made.config(2, 'at1', 'preallocate', 'false')]))


@pytest.mark.parametrize(('text', 'wanted', 'is_unknown'), [
    ('value=true', [], True), ('value!=true', [1], True), ('value~hidden', [], True), ('value=[hidden]', [], True),
    ('value>0', [], True), ('value=true name=preallocate', [], False), ('value!=none', [0, 1], False), ('value=none', [], False)])
@pytest.mark.usefixtures('secret')
def test_a_hidden_value_is_unknown(text, wanted, is_unknown):
    status = 0 if wanted else 1 + is_unknown
    done = kmeta('dump', '--json', f'--where={text}', 'log', statuses=(status,))
    assert [json.loads(line)['offset'] for line in done.stdout.splitlines()] == wanted
    assert ('1 record could not be evaluated' in done.stderr) == is_unknown
    assert ('no record matches' in done.stderr) == (status == 1)
    done = kmeta('dump', '-q', '--count', f'--where={text}', 'log', statuses=(status,))
    assert done.stdout == f'{len(wanted)}\n' and bool(done.stderr) == (status == 2)
    if (BIN / 'kmeta-browse').exists():
        assert ('1 record could not be evaluated' in (screen := in_browse(text, 'log'))) == is_unknown
        assert ('no record matches' in screen) == (status == 1)


@pytest.mark.usefixtures('secret')
def test_a_secret_is_compared_only_where_it_is_shown():
    assert offsets('--where=value=true', '--show-secrets', log='log') == [0]
    assert offsets('--where=value=true', '--grep=at1', log='log') == []
    Path('dump.json').write_text(kmeta('dump', '--json', 'log').stdout)
    assert 'is hidden' in kmeta('dump', '--show-secrets', '--where=value=true', 'dump.json', statuses=(2,)).stderr
    if (BIN / 'kmeta-browse').exists():
        assert '1 record could not be evaluated' in in_browse('vendor.enable!=true', 'log')
        assert '1 row could not be evaluated' in (screen := in_browse('value!=true', 'log', 'S')) and 'at0' not in screen


@pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without kmeta-browse')
@pytest.mark.parametrize(('text', 'said'), [('value=true', 'is known to match'), ('value=true name=preallocate', 'not found')])
@pytest.mark.usefixtures('secret')
def test_a_search_does_not_rule_out_a_hidden_value(text, said):
    assert said in kmeta('browse', '--print', '--size=200x20', f'--command=/{text}<Enter>', 'log').stdout


@pytest.mark.skipif(not (BIN / 'kmeta-sql').exists(), reason='built without kmeta-sql')
@pytest.mark.usefixtures('secret')
def test_sql_does_not_compare_the_mask():
    for condition in "value != 'true'", "value NOT IN ('true')", "value LIKE '%e%'", "NOT lower(value) = 'true'":
        assert kmeta_json('sql', 'log', f'SELECT resource FROM configs WHERE {condition}') == [{'resource': 'at1'}]
    assert kmeta_json('sql', 'log', 'SELECT value FROM configs') == [{'value': '[hidden]'}, {'value': 'false'}]


def test_threads_count_each_unknown_record_once():
    values = [made.config(2, 'orders', 'vendor.enable' if number == 7 else 'preallocate', 'false') for number in range(1000)]
    Path('large').write_bytes(b''.join(batch(values, offset=1000 * n) for n in range(60)))
    assert '60 records could not' in kmeta('dump', '--where=value=true', '--jobs=3', 'large', statuses=(2,)).stderr


@pytest.mark.parametrize(('topic', 'status'), [('old', 1), ('new', 2), ('gone', 2), ('ol*', 2), ('old,new', 2)])
def test_a_nameless_topic_is_not_one_whose_name_had_another_id(topic, status):
    aging.write_logs({1: made.topic('old', b'o' * 16), 2: made.topic('gone', b'g' * 16), 6: made.remove_topic(b'g' * 16),
                      8: made.topic('new', b'n' * 16)}, start=5, snapshot=10, end=12)
    said = kmeta('dump', f'--topic={topic}', '--type=REMOVE_TOPIC', 'aged', statuses=(status,)).stderr
    assert ('no record matches' in said, 'could not be evaluated' in said) == (status == 1, status == 2)
    if (BIN / 'kmeta-browse').exists():
        assert ('no record matches' in in_browse(f'topic={topic} type=REMOVE_TOPIC', 'aged')) == (status == 1)


@pytest.fixture
def nameless():
    """Offsets 6 and 7 are about a topic whose name is lost."""
    aging.write_logs({2: made.topic('gone', b'g' * 16), 3: made.partition(b'g' * 16, 0, [1, 2], [1, 2], 0),
                      6: made.partition_change(b'g' * 16, 0, isr=[1]), 7: made.remove_topic(b'g' * 16)},
                     start=5, snapshot=10, end=12)


@pytest.mark.parametrize(('words', 'unknown'), [
    (['--grep=gone'], 2), (['--grep=gone/0 isr=[1]'], 1), (['--grep= gone'], 2), (['--grep=User:ann', '--grep=gone/0'], 1),
    (['--grep=User:ann'], 0), (['--grep=gone/1'], 0), (['--grep=two words'], 0), (['--grep=TOPIC_RECORD'], 0),
    (['--topic=g*', '--grep=isr=[1]'], 1), (['--topic=g*', '--grep=gone'], 2), (['--topic=g*', '--grep=isr=[2]'], 0),
    (['--not-topic=x', '--grep=isr=[2]'], 0), (['--broker=3', '--grep=isr=[1]'], 1), (['--broker=3', '--grep=isr=[2]'], 0)])
@pytest.mark.usefixtures('nameless')
def test_a_text_is_unknown_only_if_a_name_could_complete_it(words, unknown):
    """Most logs have a deleted topic, so a search that has no other doubt keeps its status."""
    is_only_search = all(word.startswith('--grep') for word in words)
    said = kmeta('dump', *words, 'aged', statuses=(2 if unknown and not is_only_search else 1,)).stderr
    assert re.findall(r'(\d+) records? could not', said) == [str(unknown)] * bool(unknown)


@pytest.mark.usefixtures('nameless')
def test_a_topic_id_needs_no_names():
    assert 'no record matches' in kmeta('dump', '--topic=wUqA8lLxTZi-4Tr8IiuTcg', 'aged', statuses=(1,)).stderr
    if (BIN / 'kmeta-browse').exists():
        assert 'no record matches' in in_browse('topic=wUqA8lLxTZi-4Tr8IiuTcg', 'aged')


@pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without kmeta-browse')
def test_a_name_that_parses_as_an_id_leaves_nothing_unknown():
    name = 'payments-audit-trailog'
    aging.write_logs({1: made.topic('other', b'o' * 16), 2: made.topic(name, b'p' * 16),
                      6: made.config(2, 'other', 'preallocate', 'true'), 7: made.config(2, name, 'preallocate', 'true')},
                     start=5, snapshot=10, end=12)
    assert 'match 1 of 1' in (screen := in_browse(f'topic={name}', 'aged')) and 'unknown' not in screen
