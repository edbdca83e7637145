# SPDX-License-Identifier: Apache-2.0
"""--pretty, --count, and the notes that keep a filter from suggesting that nothing happened."""
import json
from pathlib import Path

import pytest
from kit.batches import batch, compact
from kit.commands import TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

LOG = TESTDATA / 'real/kraft-4.3-full/node-1'


def indented(lines):
    return json.dumps([json.loads(line) for line in lines.splitlines()], indent=2, ensure_ascii=False) + '\n'


@pytest.mark.parametrize('words', [[LOG], ['--batch', '--hex', '--names', LOG, LOG], ['--grep=nowhere', LOG], ['-n0', LOG],
                                   [TESTDATA / 'faults/bitflip-crc', LOG], ['--fold', '--tail=3', LOG], [LOG, 'missing']])
def test_pretty_and_count_agree_with_json(words):
    plain, pretty = (kmeta('dump', form, *words, statuses=None, may_be_silent='-n0' in words) for form in ('--json', '--pretty'))
    assert (pretty.returncode, pretty.stdout) == (plain.returncode, indented(plain.stdout))
    assert kmeta('dump', '--count', *words, statuses=(plain.returncode,)).stdout == f'{len(plain.stdout.splitlines())}\n'


def test_syntax_inside_names_is_not_indented():
    for number, lot in lots(10, fewest=3):
        names = [''.join(lot.choices('ab1"\\{}[],: ', k=3)).encode() for _ in range(2000)]
        Path('names.log').write_bytes(batch([b'\1\2\0' + compact(name) + bytes(range(16)) + b'\0' for name in names]))
        with told(number):
            assert kmeta('dump', '--pretty', 'names.log').stdout == indented(kmeta('dump', '--json', 'names.log').stdout)


def test_the_array_is_an_input():
    Path('all.json').write_text(kmeta('dump', '--pretty', LOG).stdout)
    assert kmeta_json('dump', 'all.json') == kmeta_json('dump', LOG)
    Path('none.json').write_text(kmeta('dump', '--pretty', '-n0', LOG).stdout)
    assert 'the dump has no valid records' in kmeta('dump', 'none.json', statuses=(2,)).stderr


@pytest.mark.parametrize('words', ['--pretty -f', '--count -f', '--pretty -o text', '-o kafka --pretty'])
def test_usage_errors(words):
    assert 'cannot be combined' in kmeta('dump', *words.split(), LOG, statuses=(2,)).stderr


@pytest.mark.parametrize('words, note', [
    ('--type=topics', ''), ('--type=Partitions', ''), ('--not-type=topics', ''), ('--type=topic', ''),
    ('--type=brokers,acls,configs,partition_changes', ''), ('--type=FenceBrokerRecord', 'BROKER_REGISTRATION_CHANGE'),
    ('--type=TOPIC,*FENCE*', 'instead of FENCE_BROKER,UNFENCE_BROKER'), ('--type=*BROKER*', ''),
    ('-n3 -f', '--tail=3'), ('-n3 -f --since=5', ''), ('-n3 -f --offset=5..', ''), ('-n3 -f --tail=3', ''),
    ('--exclude=NoOpRecord', '--not-type'), ('--json --fold --tail=3', ': 1 no-op record folded')])
def test_notes(words, note):
    said = kmeta('dump', *words.split(), LOG, statuses=None, timeout=60).stderr
    assert note in said if note else not said


def test_a_replaced_type_that_matches_needs_no_note():
    assert not kmeta('dump', '--type=UNFENCE_BROKER', TESTDATA / 'real/kraft-3.0/node-1').stderr


@pytest.mark.parametrize('way', ['--offset=290', '--reverse', '-j1'])
def test_a_removed_acl_has_its_topic(way):
    assert [row.get('topic') for row in kmeta_json('dump', '--names', way, LOG) if row['offset'] == 290] == ['pay']
