# SPDX-License-Identifier: Apache-2.0
"""A point gives the same state in the terminal UI as in the other commands."""
import datetime
import re
import tarfile
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

pytestmark = [pytest.mark.sweep, pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without kmeta-browse')]


def time_text(milliseconds, unit):
    return datetime.datetime.fromtimestamp(milliseconds / 1000, datetime.timezone.utc).isoformat(timespec=unit)


POINTS = {
    'offset': lambda lot, record: str(record['offset'] + lot.randrange(2)),
    'millisecond': lambda lot, record: time_text(record['timestamp'] + lot.choice((-1, 0, 1, 40)), 'milliseconds'),
    'second': lambda lot, record: time_text(record['timestamp'], 'seconds'),
    'from end': lambda lot, record: f'end-{lot.randrange(1, 15)}s',
    'word': lambda lot, record: lot.choice(('start', 'end', 'snapshot', 'snapshot-1')),
}


def shown(*arguments):
    """Returns the end offset of the state, and its topics."""
    screen = kmeta('browse', '--print', '--size=120x90', *arguments).stdout
    offset, table = re.search(r'topics ─ @(\d+),(.*)', screen, re.DOTALL).groups()
    return int(offset), set(re.findall(r'^(\S+) +[\d?]+ +[\d?]', table, re.MULTILINE))


@pytest.mark.parametrize('kind', POINTS)
@pytest.mark.parametrize('log', ['node-2', TESTDATA / 'real/kraft-4.3-full/node-1'], ids=['aged', 'complete'])
def test_a_point_gives_the_state_of_the_commands(log, kind):
    with tarfile.open(TESTDATA / 'aged/aged-quorum-4.3.1.tar.xz') as archive:
        archive.extractall()
    records = kmeta_json('dump', log)[1:]
    changes = [each for each in records if each['type'] != 'NO_OP_RECORD']
    for number, lot in lots(30):
        point = POINTS[kind](lot, lot.choice(lot.choice((records, changes))))
        terms = lot.choice(([], [], ['--type=PARTITION_CHANGE']))
        with told(number, [point, terms]):
            state = kmeta_json('image', '--partial', f'{log}@{point}')[0]
            expected = state['endOffset'], set(state.get('topics', ()))
            assert shown('--command=T', *terms, f'{log}@{point}') == expected
            assert shown(f'--command=:@{point}<Enter>T', *terms, log) == expected


def test_going_back_before_the_oldest_snapshot():
    """The first rewind stops near its point, and the second serves all others."""
    values = [made.feature('metadata.version', 20)]
    for number in range(1, 9):
        values += [made.topic(f'topic-{number}', bytes([number]) * 16), *[bytes([1, 20, 0, 0])] * 600]
    log = [batch([value], offset=offset) for offset, value in enumerate(values)]
    made.write_metadata(Path('whole'), f'{0:020}.log', b''.join(log))
    made.write_metadata(Path('aged'), f'{100:020}.log', b''.join(log[100:]))
    kmeta('recover', '--exact', '--force', 'whole', f'--out=aged/{METADATA}/{len(log):020}-{1:010}.checkpoint', statuses=(0, 1))
    keys = 'T'
    for point in (4500, 3000, 700, 3700, 150):
        keys += f':@{point}<Enter>'
        assert shown(f'--command={keys}', 'aged@4600') == (point, set(kmeta_json('image', f'whole@{point}')[0]['topics']))


def test_only_a_time_before_the_first_record_gets_a_note():
    log = TESTDATA / 'real/kraft-4.3-full/node-1'
    first = kmeta_json('dump', '--offset=0', log)[0]['timestamp']
    before, at = (kmeta('browse', '--print', f'--command=:@{time_text(time, "milliseconds")}<Enter>', log).stdout
                  for time in (first - 1, first))
    assert 'the log starts after' in before and 'the log starts after' not in at


def test_the_cursor_of_a_point_inside_a_long_run_of_no_ops_is_on_that_run():
    values = [made.feature('metadata.version', 20), *[made.NO_OP] * 6000, made.topic('late', bytes([1]) * 16)]
    made.write_metadata(Path('log'), f'{0:020}.log', b''.join(batch([value], offset=n) for n, value in enumerate(values)))
    for words in ['--command=T', 'log@3000'], ['--command=:@3000<Enter>T', 'log']:
        screen = kmeta('browse', '--print', *words).stdout
        assert 'topics ─ @3000,' in screen and '\n offset 1 ' in screen


def test_the_state_lists_the_changes_of_its_last_record_only():
    values = [made.feature('metadata.version', 20), made.topic('early', bytes([1]) * 16), *[made.NO_OP] * 5]
    made.write_metadata(Path('log'), f'{0:020}.log', b''.join(batch([value], offset=n) for n, value in enumerate(values)))
    for terms in [], ['--type=TOPIC']:
        after, later = (kmeta('browse', '--print', '--command=s', *terms, f'log@{end}').stdout for end in (2, 5))
        assert '+ topics/early' in after and '+ topics/early' not in later


def test_the_statistics_lead_to_the_first_record_of_an_interval():
    midnight = 1_700_006_400_000
    log = b''.join(batch([made.topic(f't{n}', bytes([n + 1]) * 16)], offset=n, time=midnight + 1000 * n) for n in range(9))
    made.write_metadata(Path('node'), f'{0:020}.log', log)
    assert '\n offset 1 ' in kmeta('browse', '--print', '--command=t>', 'node').stdout


def test_a_state_without_a_snapshot_claims_nothing_of_unknown_entities():
    values = [made.NO_OP, made.remove_topic(bytes([1]) * 16), made.config(4, '', 'log.retention.ms', '1'), made.NO_OP]
    made.write_metadata(Path('late'), f'{100:020}.log', b''.join(batch([value], offset=n) for n, value in enumerate(values, 100)))
    for keys, phrases in (('majd', ['no known differences']), ('maGd', ['at least 1 difference']), ('GS', ['configs 1+']),
                          ('GS&nosuch<Enter>', ['no known rows match the filter; the records before offset 100']),
                          ('GA', ['acls ?', 'no known rows: the records before offset 100 are missing']),
                          ('Gs', ['configs (1+)', 'changed no known value'])):
        screen = kmeta('browse', '--print', '--size=120x40', f'--command={keys}', 'late').stdout
        assert all(phrase in screen for phrase in phrases), screen
