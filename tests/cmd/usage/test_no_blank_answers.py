# SPDX-License-Identifier: Apache-2.0
"""No answer is blank or misleading, and what people type first gets the right hint."""
import re
import shutil
import tarfile
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch
from kit.commands import NEWEST, TESTDATA, environment, kmeta, kmeta_json

pytestmark = pytest.mark.sweep
NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
NO_OP = bytes([1, 20, 0, 0])


@pytest.fixture
def aged():
    with tarfile.open(TESTDATA / 'aged/aged-quorum-4.3.1.tar.xz') as archive:
        archive.extractall()
    return 'node-2'


def rows_of(text, title):
    """Returns the names, records and bytes of a table of kmeta-stat."""
    table = text.split(f'\n{title} ')[1].split('\n\n')[0]
    rows = re.findall(r'^  (.*?) +(\d+) +(\d+) +\d+%', table, re.MULTILINE)
    return [(name, int(records), int(size)) for name, records, size in rows]


def write_log(name, values):
    made.write_metadata(Path(name), f'{0:020}.log', b''.join(batch([value], offset=n) for n, value in enumerate(values)))
    return name


@pytest.mark.parametrize('log', [NODE, *sorted(TESTDATA.glob('generated/gen-4.*'))], ids=lambda path: path.name)
def test_the_types_of_stat_add_up_to_the_log(log):
    for terms in [], ['--topic=orders'], ['--since=700']:
        whole = kmeta_json('stat', *terms, log, statuses=None)[0]
        rows = rows_of(kmeta('stat', *terms, log, statuses=None).stdout, 'by type')
        assert len(rows) > 1 or terms and log != NODE
        assert sum(row[1] for row in rows) == whole['records']
        size = sum(row[2] for row in rows)
        # JSON counts whole batches, which also hold records that a filter leaves out.
        assert min(whole['records'], 1) <= size <= whole['bytes'] if terms else size == whole['bytes']
        assert [row[2] for row in rows] == sorted((row[2] for row in rows), reverse=True)


def test_no_ops_get_the_bytes_of_their_batches():
    log = write_log('node', [made.config(4, '1', 'name', 'x' * 400), *[NO_OP] * 50])
    assert rows_of(kmeta('stat', log).stdout, 'by type')[0] == ('NO_OP_RECORD v0', 50, 50 * len(batch([NO_OP])))


def test_stat_counts_the_configs_of_a_topic():
    log = write_log('node', [made.topic('other', bytes([1]) * 16), *[made.config(2, 'busy', 'retention.ms', '5')] * 9])
    assert [row[:2] for row in rows_of(kmeta('stat', log).stdout, 'by topic')] == [('busy', 9), ('other', 1)]
    assert [each['topic'] for each in kmeta_json('stat', log)[0]['topics']] == ['busy', 'other']


def test_unknown_types_get_one_note():
    log = write_log('node', [NO_OP, *[bytes([1, 98, 0, 0])] * 30, *[bytes([1, 99, 1, 0])] * 20])
    for command in ('stat', 'dump'):
        [note] = kmeta(command, log, statuses=(2,)).stderr.splitlines()
        assert '--schemas' in note
    rows = rows_of(kmeta('stat', '--accept-unknown', log).stdout, 'by type')
    assert [row[:2] for row in rows[:2]] == [('unknown type 98 v0', 30), ('unknown type 99 v1', 20)]


def test_a_text_with_an_unknown_field_is_read():
    text = kmeta('dump', '--json', '--show-secrets', NODE).stdout
    Path('dump.json').write_text(text.replace('"controllerId"', '"vendor":1,"controllerId"'))
    for table in ('topics', 'controllers'):
        expected = kmeta(table, NODE).stdout
        assert kmeta(table, 'dump.json', statuses=(2,)).stdout == expected
        done = kmeta(table, '--accept-unknown', 'dump.json')
        assert done.stdout == expected and "no field 'vendor'" in done.stderr
    assert "no field 'vendor'" in kmeta('recover', '--out=new', 'dump.json', statuses=(2,)).stderr


def test_invalid_json_is_not_blamed_on_kafka_dump_log():
    Path('dump.json').write_text('{"offset":0,"type":"NO_OP_RECORD","version":0,"data":{,}}\n')
    assert kmeta('dump', 'dump.json', statuses=(2,)).stderr.endswith('the dump has no valid records\n')


def test_texts_named_like_segments_are_not_damaged_unless_they_are_a_nodes_log():
    Path('texts').mkdir()
    for segment in NODE.glob(f'{METADATA}/*.log'):
        Path('texts', segment.name).write_text(kmeta('dump', '-o', 'kafka', segment).stdout)
    for words in (['texts'], ['topics', *sorted(Path('texts').iterdir())]):
        assert 'cat DUMP...' in kmeta(*words, statuses=(2,)).stderr
    shutil.move('texts', METADATA)
    assert kmeta('verify', METADATA, statuses=(1,)).stdout.startswith('damaged')


def test_a_deleted_topic_gets_its_own_time(aged):
    said = kmeta('topics', aged, 'events-48', statuses=(1,)).stderr
    assert 'deleted at 2026-12-29T21:33:24.746' in said and '@7408 ' in said
    assert 'events-48' in kmeta('topics', f'{aged}@7408', 'events-48').stdout
    assert 'with an unknown name was deleted' in kmeta('topics', aged, 'never-there', statuses=(1,)).stderr


def test_an_empty_history_says_what_was_searched(aged):
    done = kmeta('history', '--leaders', aged)
    assert not done.stdout and 'no controller election between offsets 6320 and 8029; the last epoch is 3' in done.stderr
    assert not kmeta('history', '--leaders', NODE).stderr


def test_since_start_names_the_records_that_it_skips(aged):
    assert 'use --since=6320 --partial' in kmeta('diff', '--since=start', aged, statuses=(1,)).stderr


def test_a_topic_that_grew_differs():
    for points in ((138, 141), (141, 138)):
        done = kmeta('diff', '--only=topics', *(f'{NODE}@{point}' for point in points), statuses=(1,))
        assert 'topics/orders/6 ' in done.stdout
    kmeta('diff', '--only=topics', f'{NODE}@1000', f'{NODE}@1100')


def test_a_time_of_day_in_a_lost_end_is_not_the_day_before():
    hour = 3600 * 1000
    start = TIME - TIME % (24 * hour)
    log = b''.join(batch([NO_OP], offset=n, time=start + n * hour) for n in range(39))
    made.write_metadata(Path('node'), f'{0:020}.log', log)
    assert len(kmeta_json('dump', '--time=15:00..16:00', 'node')) == 2
    Path('node', METADATA, f'{45:020}.snapshot').touch()
    for words in (['dump', '--time=15:00..16:00', 'node'], ['dump', '--time=11:00..12:00', 'node'], ['image', 'node@15:00']):
        assert 'records 39 to 44 are missing' in kmeta(*words, statuses=(2,)).stderr


def test_a_release_that_is_too_old_is_told_the_ones_that_start(aged):
    assert f'first: run Kafka 4.3 to {NEWEST}\n' in kmeta('verify', '--release=3.9', aged, statuses=(1,)).stdout


@pytest.mark.parametrize('words, hints', [
    (['dump', '--skip-noop'], ['--fold', '--not-type=NO_OP']),
    (['dump', '--no-noop'], ['--fold', '--not-type=NO_OP']),
    (['dump', '-o', 'meta.json'], ['-o json >meta.json']),
    (['report', '-o', 'out/report.html'], ['--out=out/report.html']),
    (['topics', '--top', '10'], ['--sort', '-n N']),
    (['quorum'], ['kmeta DIR...']),
])
def test_hints(words, hints):
    said = kmeta(words[0], NODE, *words[1:], statuses=(1, 2)).stderr
    assert all(hint in said for hint in hints), said


def test_a_pipe_gets_the_forms_of_a_terminal_on_request():
    asked = environment(KMETA_FORMS=1)
    assert '=2097152 (2 MiB)' in kmeta('topics', NODE, env=asked).stdout
    for form in ('csv', 'json'):
        assert kmeta('configs', '-o', form, NODE, env=asked).stdout == kmeta('configs', '-o', form, NODE).stdout


def test_verify_takes_the_configs_that_a_pattern_matches_too(aged):
    assert kmeta('verify', *sorted(Path().glob('node-*'))).stdout.startswith('clean')
