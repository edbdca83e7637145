# SPDX-License-Identifier: Apache-2.0
"""dump --where selects what a filter in Python does, and what browse does, in every way of reading."""
import operator
import random
import re
from pathlib import Path

import pytest
from kit import made
from kit.batches import batch
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json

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
    terms = [(name, lot.choice(list(SIGNS)), lot.choice(VALUES[name])) for name in lot.sample(list(VALUES), lot.randint(1, 2))]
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


def test_a_hidden_secret_is_not_compared():
    Path('log').write_bytes(batch([made.config(4, '1', 'ssl.key.password', 'sesame')]))
    assert offsets('--where=value=ses*', log='log') == []
    assert offsets('--where=value=ses*', '--show-secrets', log='log') == [0]


@pytest.mark.parametrize(('text', 'reason'), [
    ('isrr<2', 'did you mean isr'), ('orders', 'use --grep'), ('topic=orders', 'use the option --topic'),
    ('leader=x', 'expected a number'), ('leader==1', 'use a single ='), (' ', 'expected a term')])
def test_a_wrong_term_is_refused(text, reason):
    assert reason in kmeta('dump', f'--where={text}', NODE, statuses=(2,)).stderr
