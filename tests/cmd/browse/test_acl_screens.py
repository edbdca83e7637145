# SPDX-License-Identifier: Apache-2.0
"""ACLs on a screen: no two grants look alike."""
import re
import shlex
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.commands import BIN, environment, kmeta, run

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without kmeta-browse')
TOPIC, GROUP, LITERAL, PREFIXED, READ, WRITE, DESCRIBE, DENY, ALLOW = 2, 3, 3, 4, 3, 4, 8, 2, 3
IMPORTER = 'User:legacy-order-importer-batch'
ACLS = [(TOPIC, 'orders.', PREFIXED, 'User:*', '*', DESCRIBE, ALLOW),
        (TOPIC, 'inventory-updates', LITERAL, IMPORTER, '192.0.2.17', READ, ALLOW),
        (TOPIC, 'orders.', PREFIXED, IMPORTER, '*', WRITE, DENY),
        (TOPIC, 'orders.eu', LITERAL, IMPORTER, '*', WRITE, ALLOW),
        (GROUP, 'orders.eu', LITERAL, 'User:shop', '*', READ, ALLOW),
        (TOPIC, 'orders.eu', LITERAL, 'User:shop', '*', READ, ALLOW)]
CELLS = ['topic prefix orders.', 'topic inventory-updates from 192.0.2.17', 'topic prefix orders.', 'topic orders.eu',
         'group orders.eu', 'topic orders.eu']


def write_acls(acls):
    values = [made.feature('metadata.version', 20), made.topic('orders.eu', bytes([99]) * 16),
              *(made.acl(bytes([number]) * 16, *fields) for number, fields in enumerate(acls, 1))]
    made.write_metadata(Path('node'), f'{0:020}.log', batch(values))


@pytest.fixture(autouse=True)
def node():
    write_acls(ACLS)


def view(keys, size='80x24', address='node'):
    """Returns the lines below the title."""
    text = kmeta('browse', '--print', f'--size={size}', f'--command=G{keys}', address).stdout
    return re.search(r'\n──[^\n]*\n(.*?)\n+ offset ', text, re.DOTALL)[1].splitlines()


def on_terminal(*words):
    command = f'stty cols 80 rows 100; {shlex.join(["kmeta", "acls", "node", *words])}'
    return run('script', '-qec', command, '/dev/null', env=environment(NO_COLOR=1, SHELL='/bin/sh')).stdout.splitlines()


def resources(lines):
    return [found[1] for line in lines if (found := re.search(r' (?:allow|deny) +\S+ +(.*)', line))]


def test_the_resource_has_its_type_prefix_and_host():
    assert resources(view('A')) == resources(on_terminal()) == CELLS
    assert view('A')[0] == 'acls 6  4 of 5 columns'


@pytest.mark.parametrize(('keys', 'heads'), [
    ('', 'resource id'), ('3<Right>', 'type resource id'), ('5<Right>', 'resource pattern id'),
    ('+host<Enter>', 'resource host id'), ('6<Right><lt>6<Left>', 'resource host< id'),
    ('4<Right>H3<Left>', 'type pattern host id'), ('/group ord<Enter>', 'resource id')])
def test_a_joined_column_is_drawn_while_it_is_chosen_or_sorted_by(keys, heads):
    assert view(f'A{keys}', '200x24')[1].split()[3:] == heads.split()


def test_a_principal_stands_above_its_row_rather_than_cut_the_operation():
    describe_configs = 10
    write_acls([(TOPIC, 'orders.created.v1', LITERAL, IMPORTER, '*', describe_configs, ALLOW)])
    name, row = on_terminal('--no-headers')
    assert (name, row.split()) == (IMPORTER, ['↑', 'allow', 'describe-configs', 'topic', 'orders.created.v1'])


def test_a_search_finds_the_cell_as_it_is_drawn():
    assert ' row 5 of 6 ' in kmeta('browse', '--print', '--command=GA/group orders<Enter>', 'node').stdout


def test_programs_and_chosen_columns_get_separate_cells():
    view('AvYrows<Enter>')
    assert Path('rows').read_text().splitlines()[1].split('\t')[3:7] == ['topic', 'orders.', 'prefixed', '*']
    for lines in on_terminal('--wide'), kmeta('acls', 'node').stdout.splitlines():
        assert lines[0].split()[3:7] == ['type', 'resource', 'pattern', 'host']
    assert on_terminal('--columns=resource')[:2] == ['resource', 'orders.']


def test_an_unknown_acl_has_one_question_mark():
    """The log begins after the ACL was created, and only removes it."""
    removal = b'\x01\x13\x00' + bytes([7]) * 16 + b'\x00'
    made.write_metadata(Path('cut'), f'{5:020}.log', batch([made.NO_OP], offset=5) + batch([removal], offset=6))
    snapshot = made.checkpoint([], [made.feature('metadata.version', 20)], 1)
    made.write_metadata(Path('cut'), f'{7:020}-{1:010}.checkpoint', snapshot)
    assert view(':5<Enter>A', address='cut')[2].split()[:4] == ['?'] * 4
    assert view(':5<Enter>A', address='cut')[2].count('?') == 4


# ---- access ----

ACCESS = ':access orders.eu<Enter>'
FOLDED = ['+ User:legacy-order-importer-batch  allow: describe  deny: write',
          '+ User:shop                         allow: read, describe',
          '+ User:*                            allow: describe']


def test_access_has_one_line_for_each_principal():
    assert view(ACCESS) == ['  no --config=FILE specified; assuming StandardAuthorizer, no super.users, and',
                            '    allow.everyone.if.no.acl.found=false',
                            '  operations that are not listed are denied', *FOLDED]


def test_without_an_authorizer_nothing_is_called_denied():
    Path('server.properties').write_text('process.roles=broker,controller\nnode.id=1\n')
    text = kmeta('browse', '--print', '--config=server.properties', f'--command=G{ACCESS}', 'node').stdout
    assert 'so everything is allowed' in text and '\n  no ACL allows an operation that is not listed\n' in text


@pytest.mark.parametrize(('keys', 'line'), [('', IMPORTER), ('J', IMPORTER), ('jJ', 'User:shop'), ('gJ', 'no --config'),
                                            (f'G{ACCESS}', IMPORTER)])
def test_only_opening_moves_the_cursor_to_the_first_principal(keys, line):
    segment, = Path('node').glob('*/*.log')
    segment.write_bytes(segment.read_bytes() + batch([made.fence(1)], offset=2 + len(ACLS)))
    assert FOLDED[0] in view(f'g{ACCESS}{keys}vYline<Enter>')
    assert Path('line').read_text().startswith(line)


def test_enter_unfolds_the_deciding_acls_and_folds_them_again():
    assert view(f'{ACCESS}<Enter>', '120x40')[2:6] == [
        '-' + FOLDED[0][1:], f'    write             deny {IMPORTER} write on prefix orders.',
        f'    describe          allow {IMPORTER} write on orders.eu', FOLDED[1]]
    assert view(f'{ACCESS}<Enter><Enter>')[3:] == view(f'{ACCESS}<Enter>jj<Enter>')[3:] == FOLDED


@pytest.mark.parametrize(('keys', 'signs'), [('/on prefix<Enter>', '-++'), ('/on prefix<Enter>n', '-+-'),
                                             ('\\on prefix<Enter>', '++-'), ('/allow: read<Enter>', '+++')])
def test_a_search_unfolds_its_match(keys, signs):
    assert ''.join(line[0] for line in view(ACCESS + keys) if line.startswith(('+', '-'))) == signs


def test_all_decisions_are_groups_and_a_long_principal_is_named_once():
    cluster, create, long_name = 4, 5, 'User:CN=order-enrichment.apps.example.com,O=Example'
    write_acls([(TOPIC, 'orders.eu', LITERAL, long_name, '192.0.2.17', READ, ALLOW),
                (cluster, 'kafka-cluster', LITERAL, long_name, '*', create, ALLOW)])
    lines = view(f'{ACCESS}<Enter>', '160x40')[2:]
    assert lines[0] == f'- {long_name}  allow-indirectly: create  depends-on-host: read, describe'
    assert lines[1] == '    read              allow read on orders.eu from 192.0.2.17'
    assert lines[4:] == ['  User:*  nothing is allowed']
