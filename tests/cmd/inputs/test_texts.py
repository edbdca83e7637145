# SPDX-License-Identifier: Apache-2.0
"""The text of kafka-dump-log and kmeta's own JSON as inputs: the same answers as from the files, and never more."""
import gzip
import json
import os
import re
import shutil
from pathlib import Path

import pytest
from kit.batches import METADATA, batches
from kit.commands import BIN, TESTDATA, kmeta
from kit.trials import lots

pytestmark = pytest.mark.sweep
NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
LOG = NODE / METADATA
SEGMENT, SNAPSHOT = LOG / f'{0:020}.log', LOG / '00000000000000000580-0000000002.checkpoint'
SECRETS = '--show-secrets'
NOISE = 'Defaulted container "kafka" out of: kafka, init\n[main] INFO started\nSLF4J: Defaulting to no-operation logger\n'
ACL = {'type': 'ACCESS_CONTROL_ENTRY_RECORD', 'version': 0, 'data': {
    'id': 'EREREREREREREREREREREQ', 'resourceType': 2, 'resourceName': 'orders', 'patternType': 3, 'principal': 'User:added',
    'host': '*', 'operation': 3, 'permissionType': 3}}


def printed(*words, **options):
    return kmeta(*words, **options).stdout


def text_of(*files):
    """Other tests hold this format against Kafka's own output."""
    return printed('dump', '-o', 'kafka', SECRETS, *files)


def objects_of(*words):
    return [json.loads(line) for line in printed('dump', '--json', SECRETS, *words).splitlines()]


def saved(content, name='text'):
    if isinstance(content, list):
        content = ''.join(json.dumps(each) + '\n' for each in content)
    Path(name).write_bytes(content if isinstance(content, bytes) else content.encode())
    return f'./{name}'


def checksums(path):
    return [(each.offset, each.crc) for each in batches(path)]


WAYS_TO_SAVE = {
    'plain': str.encode,
    'CRLF': lambda text: text.replace('\n', '\r\n').encode(),
    'byte order mark': lambda text: text.encode('utf-8-sig'),
    'UTF-16': lambda text: text.replace('\n', '\r\n').encode('utf-16'),
    'UTF-16, big-endian': lambda text: ('\ufeff' + text).encode('utf-16-be'),
    'compressed UTF-16': lambda text: gzip.compress(text.encode('utf-16')),
    'among other lines': lambda text: (NOISE + text + 'pod "tool" deleted').encode(),
}


@pytest.mark.parametrize('way', WAYS_TO_SAVE)
def test_a_text_is_read_as_people_save_it(way):
    wanted = printed('dump', '--json', SECRETS, SEGMENT)
    for text in (text_of(SEGMENT), wanted, printed('dump', '--json', '--batch', '--names', SECRETS, SEGMENT)):
        content = WAYS_TO_SAVE[way](text)
        assert printed('dump', '--json', SECRETS, saved(content)) == wanted
        assert printed('dump', '--json', SECRETS, '-', input=content, text=False).decode() == wanted


def test_json_is_read_as_jq_prints_it_and_lines_may_be_quoted():
    records = objects_of(SEGMENT)
    for text in (json.dumps(records), json.dumps(records, indent=2, sort_keys=True), re.sub('(?m)^', '> ', text_of(SEGMENT))):
        assert objects_of(saved(text)) == records


@pytest.mark.parametrize('words', ['image --json', 'history --json --since=5', 'stat --json', 'topics', 'diff --since=600'])
def test_the_text_of_several_files_is_their_directory(words):
    text = saved(text_of(*sorted(LOG.glob('*.checkpoint')), *sorted(LOG.glob('*.log'))))
    got, wanted = (kmeta(*words.split(), path, statuses=(0, 1)) for path in (text, LOG))
    assert got.returncode == wanted.returncode and got.stdout.replace(text, '') == wanted.stdout.replace(str(LOG), '')


def test_the_records_of_a_state_are_that_state():
    state = saved(printed('image', '-o', 'records', SECRETS, NODE))
    assert printed('image', '-o', 'hash', state).split()[0] == printed('image', '-o', 'hash', NODE).split()[0]


@pytest.mark.parametrize('node', sorted(TESTDATA.glob(f'real/**/{METADATA}')), ids=lambda path: '-'.join(path.parts[-3:-1]))
def test_json_with_batches_has_the_checksums_of_every_release(node):
    done = kmeta('dump', '--json', '--batch', SECRETS, node, statuses=(0, 1, 2))
    if done.returncode:
        pytest.skip('this log is not whole')
    assert printed('verify', '--only=bytes', saved(done.stdout)).startswith('clean')


def test_a_text_in_a_log_directory_is_no_part_of_it():
    shutil.copytree(LOG, METADATA)
    saved(text_of(SEGMENT).replace('orders', 'others'), f'{METADATA}/{SEGMENT.name}.txt')
    assert objects_of(METADATA) == objects_of(LOG)


def test_other_text_that_quotes_the_line_of_a_batch_is_no_dump():
    assert 'not a metadata log' in kmeta('dump', TESTDATA / 'faults/manifest.jsonl', statuses=(2,)).stderr


# ---- never more than it is ----

def test_a_changed_letter_fails_its_checksum():
    for text in (text_of(SEGMENT), printed('dump', '--json', '--batch', SECRETS, SEGMENT)):
        changed = saved(text.replace('"name":"orders"', '"name":"Orders"'))
        done = kmeta('verify', changed, statuses=(1,))
        assert done.stdout.startswith('not checked') and re.search(r'text: line \d+: the dump was edited', done.stderr)
        assert 'Orders' in printed('topics', changed)
        for words in (['salvage', '--out=out'], ['diff', '-o', 'sh', SEGMENT]):
            assert not printed(*words, changed, statuses=(2,))


@pytest.mark.parametrize(('old', 'new'), [
    ('isvalid: true', 'isvalid: false'), ('magic: 2', 'magic: 6'), ('count: ', 'count: -'),
    ('baseOffset: .*', 'offset: 20 position: 9 size: 9 magic: 1 compresscodec: none crc: 9 isvalid: false'),
    ('isvalid: true.*', 'isvalid: false'), ('baseOffset: .*', 'Found 9 invalid bytes at the end of 0.log'),
    (' position: .*', 'Exception in thread "main" java.lang.IllegalArgumentException: Unknown compression type id: 5')])
def test_the_tool_decides_whether_the_log_was_corrupt(old, new):
    text = text_of(SEGMENT)
    for at in (text.index('baseOffset: 0 '), text.index('baseOffset: 20 ')):
        path = saved(text[:at] + re.sub(old, new, text[at:], count=1, flags=re.S))
        said = printed('verify', path, statuses=(1,))
        assert said.startswith('damaged') and re.search(r'line \d+', said) and 'text/' not in said
        assert printed(path, statuses=(1, 2)).startswith('damaged')


def test_a_verdict_says_where_the_text_ends():
    for command in ('verify', 'info'):
        assert printed(command, saved(text_of(SEGMENT))).startswith('clean: the text ends at offset 309\n  later')


def test_no_selection_of_lines_is_damaged_or_differs_from_its_log():
    files = [text_of(path).splitlines(True) for path in (SNAPSHOT, *sorted(LOG.glob('*.log')))]
    for _, lot in lots(25):
        share, width = lot.choice((1, 1, 0.98, 0.3)), lot.choice((None, None, None, 250))
        lines = [line for n in sorted(lot.sample(range(len(files)), lot.randint(1, 3)))
                 for line in files[n][:lot.choice((None, None, 100))] if line.startswith('Dumping') or lot.random() < share]
        text = saved(''.join(line[:-1][:width] + '\n' for line in lines))
        for words in (['verify', text], ['verify', '--checksum-only', text], [text], ['verify', text, NODE]):
            said = printed(*words, statuses=(0, 1, 2))
            assert said.startswith(('clean', 'not checked')) and not re.search('  error|salvage|text/0', said), said


def test_payloads_alone_are_dumped_as_they_are():
    payloads = re.findall('payload: (.*)', text_of(SEGMENT))[1:]
    got = objects_of(saved('\n'.join(payloads)))
    assert [each['data'] for each in got] == [json.loads(each)['data'] for each in payloads]
    assert {(each['epoch'], each['timestamp']) for each in got} == {(-1, -1)}
    for words in (['dump'], ['stat'], ['browse', '--print']):
        assert not re.search('1969|1970|00:00:00|e-1 |-1 to', printed(*words, './text'))
    assert printed('./text', statuses=(1,)).startswith('not checked')


def test_a_placeholder_neither_differs_from_the_real_batch_nor_replaces_it():
    text = saved(re.sub(r'LeaderChange: .*', 'controlType: LEADER_CHANGE(2)', text_of(*sorted(LOG.glob('*.log')))))
    kmeta('diff', '--log', text, LOG)
    kmeta('salvage', '--out=out', text, NODE)
    assert checksums(Path('out', METADATA)) == checksums(LOG)


def test_an_unknown_type_is_skipped_on_request():
    text = saved(text_of(SEGMENT).replace('NO_OP_RECORD', 'VENDOR_RECORD', 1))
    assert 'VENDOR_RECORD' in kmeta('topics', text, statuses=(2,)).stderr
    assert printed('topics', '--accept-unknown', text) == printed('topics', SEGMENT)


def test_the_names_in_a_text_select_its_records():
    text = saved(objects_of('--names', '--since=800', LOG))
    assert objects_of('--topic=orders', text) == objects_of('--topic=orders', '--since=800', LOG)


def test_a_quota_is_read_as_jq_prints_it():
    quota = objects_of('--type=client_quota', SEGMENT)[0]
    quota['data']['value'] = 9223372036854776000
    assert objects_of(saved(json.dumps(quota, separators=(' , ', ' : '))))[0]['data']['value'] == 2.0 ** 63


def password(value):
    return {'offset': 310, 'type': 'CONFIG_RECORD', 'version': 0,
            'data': {'resourceType': 4, 'resourceName': '11', 'name': 'ssl.key.password', 'value': value}}


def test_a_hidden_secret_is_an_unknown_value():
    real = saved([*objects_of(SEGMENT), password('Tr0ub4dor')], 'real')
    hidden, other = saved(printed('dump', '--json', real)), saved([*objects_of(SEGMENT), password('other')], 'other')
    for sides in ((hidden, real), (real, hidden)):
        done = kmeta('diff', *sides, statuses=(2,))
        assert 'cannot tell whether the secrets are equal' in done.stderr
        assert not done.stdout
        # Two clusters need not agree in the configs of single brokers.
        assert not printed('diff', '--json', '--by-name', *sides)
    assert not printed('diff', '--json', hidden, hidden)
    kmeta('diff', real, other, statuses=(1,))


def test_a_hidden_secret_is_the_same_unknown_value_by_name():
    record = password('Tr0ub4dor')
    real = saved([*objects_of(SEGMENT), record | {'timestamp': 1, 'data': record['data'] | {'resourceName': ''}}], 'real')
    hidden = saved(printed('dump', '--json', real))
    assert not printed('diff', '--json', '--by-name', hidden, hidden)
    for words in [], ['--show-secrets']:
        assert not kmeta('diff', '--by-name', *words, hidden, real, statuses=(2,)).stdout


@pytest.mark.parametrize('path', [SEGMENT, SNAPSHOT], ids=['segment', 'snapshot'])
def test_a_partial_state_is_built_across_the_gaps_of_an_excerpt(path):
    text = saved(re.sub('.*(NO_OP|CLIENT_QUOTA)_RECORD.*', '', text_of(path)))
    assert printed('topics', '--partial', '--columns=topic', text) == printed('topics', '--columns=topic', path)


def test_a_hidden_config_value_is_never_written():
    assert SECRETS in kmeta('salvage', '--out=out', saved([*objects_of(SEGMENT), password('[hidden]')]), statuses=(2,)).stderr


@pytest.mark.parametrize('cut', [1, 4])
def test_a_truncated_line_costs_one_record_and_is_not_quoted(cut):
    line = json.dumps(password('Tr0ub4dor'))[:-cut]
    done = kmeta('dump', '--json', saved(line + '\n' + json.dumps(password('x') | {'offset': 311})), statuses=(2,))
    assert json.loads(done.stdout)['offset'] == 311
    assert f'line 1, column {len(line)}: ' in done.stderr and 'Tr0' not in done.stderr


def test_one_text_for_each_segment_gets_a_hint():
    os.mkdir('texts')
    texts = [saved(text_of(path), f'texts/{path.name}.txt') for path in sorted(LOG.glob('*.log'))]
    for words in (['texts'], ['topics', *texts]):
        assert 'concatenate' in kmeta(*words, statuses=(2,)).stderr


@pytest.mark.parametrize('change', [
    lambda text: re.sub(r'LeaderChange: .*', 'controlType: LEADER_CHANGE(2)', text),
    lambda text: text.replace('valueSize: 24 ', 'valueSize: 27 ', 1).replace('crc: 196734532', 'crc: 7'),
    lambda text: ''.join(text.splitlines(True)[:20]),
    lambda _: printed('dump', '--json', SECRETS, SEGMENT),
    lambda _: printed('dump', '--json', '--batch', SEGMENT),
], ids=['older tool', 'unknown tag', 'cut', 'no checksums', 'hidden secrets'])
def test_what_no_checksum_proves_is_neither_clean_nor_corrupt(change):
    said = printed('verify', saved(change(text_of(SEGMENT))), statuses=(1,))
    assert said.startswith('not checked') and '0 errors, 1 warning in' in said and ' note ' not in said


def test_an_excerpt_can_be_dumped_and_counted_but_has_no_state():
    wanted = [each['offset'] for each in objects_of('--type=partition', SEGMENT)]
    by_grep = ''.join(line for line in text_of(SEGMENT).splitlines(True) if '"PARTITION_RECORD"' in line)
    for text in (by_grep, objects_of('--type=partition', SEGMENT), objects_of('--type=partition', '--batch', SEGMENT)):
        excerpt = saved(text)
        assert [each['offset'] for each in objects_of(excerpt)] == wanted
        done = kmeta('stat', '--json', excerpt)
        assert json.loads(done.stdout)['records'] == len(wanted) and 'excerpt' in done.stderr
        if (BIN / 'kmeta-sql').exists():
            assert printed('sql', '-o', 'csv', excerpt, 'select count(*) from records').split()[-1] == str(len(wanted))
        kmeta('topics', excerpt, statuses=(2,))
        assert 'damaged' not in printed('report', excerpt, statuses=(2,))
        assert printed('verify', excerpt, statuses=(1,)).startswith('not checked')


@pytest.mark.parametrize('lines', [20, 28, 30])
def test_a_text_that_ends_inside_a_batch_has_no_state_at_its_end(lines):
    text = saved(''.join(text_of(SEGMENT).splitlines(True)[:lines]))
    is_whole = text_of(SEGMENT).splitlines()[lines].startswith('baseOffset')
    kmeta('image', text, statuses=(0,) if is_whole else (2,))
    kmeta('image', f'{text}@13')


def test_lines_without_the_metadata_of_records_get_the_offsets_of_their_batch():
    text = re.sub(r'(?m)^\| offset: .*?headerKeys: \[\]( payload.*)?.*', lambda found: found[1] or '', text_of(SEGMENT))
    assert objects_of(saved(text)) == objects_of('--offset=3..', SEGMENT)
    for path in (SEGMENT, SNAPSHOT):
        text = re.sub(r'(?m)^\| offset: .*?headerKeys: \[\]( payload.*)?.*', lambda found: f'|{found[1]}' if found[1] else '',
                      text_of(path))
        assert printed('topics', saved(text)) == printed('topics', path)


def test_a_filtered_snapshot_is_not_whole():
    for words in ([], ['--batch']):
        kmeta('topics', saved(objects_of('--not-type=config', *words, SNAPSHOT)), statuses=(2,))


def test_a_missing_file_is_a_gap_and_no_excerpt():
    text = saved(text_of(SEGMENT) + text_of(LOG / f'{730:020}.log'))
    assert 'records 310 to 729 are missing' in kmeta('dump', text, statuses=(2,)).stderr


def test_records_of_a_corrupt_batch_do_not_become_sound():
    fault = TESTDATA / 'faults/bitflip-crc'
    for words in ([], ['--batch']):
        kmeta('topics', saved(printed('dump', '--json', '--salvage', SECRETS, *words, fault, statuses=(2,))), statuses=(2,))


def test_hidden_secrets_stay_hidden_and_nothing_is_made_of_them():
    hidden = printed('dump', '--json', SEGMENT)
    text = saved(hidden)
    assert printed('dump', '--json', text) == printed('dump', '--json', SECRETS, text) == hidden
    assert 'orders' in printed('report', text)
    for words in (['salvage', '--out=out', text], ['recover', '--out=out', text], ['diff', '-o', 'sh', NODE, text]):
        done = kmeta(*words, statuses=(2,))
        assert not done.stdout and not Path('out').exists() and SECRETS in done.stderr


@pytest.mark.parametrize('edit', [{'leaderr': 1}, {'leader': 2 ** 40}, {'isr': '1,2'}, {'leader': 1.5}, {'topicId': 'x'}],
                         ids=str)
def test_a_wrong_field_is_reported_with_its_line_and_name(edit):
    records = objects_of(SEGMENT)
    index = next(index for index, each in enumerate(records) if each['type'] == 'PARTITION_RECORD')
    records[index]['data'] |= edit
    done = kmeta('dump', saved(records), statuses=(2,))
    # A record with one more field is printed without it.
    assert len(done.stdout.splitlines()) == len(records) - ('leaderr' not in edit)
    assert re.match(rf"kmeta-dump: ./text: line {index + 1}, column 1: .*'{next(iter(edit))}'.*\n", done.stderr)
    assert f'line {index + 1}: ' in kmeta('salvage', '--out=out', './text', statuses=(2,)).stderr and not Path('out').exists()


@pytest.mark.parametrize(('change', 'message'), [
    (lambda text: text + 'x' * (17 << 20), 'limit of 16 MiB'),
    (lambda text: text[:-30], 'JSON'),
    (lambda text: text.replace('payload: {', 'payload:\n{', 1), 'line 8'),
    (lambda text: text + text, 'twice'),
    (lambda text: ''.join(line for line in text.splitlines(True) if not line.startswith('|')), '--cluster-metadata-decoder'),
    (lambda text: text + 'Found 20 invalid bytes at the end of 00000000000000000000.log\n', 'could not read'),
    (lambda text: ''.join(reversed(text.splitlines(True))), 'ascending order'),
    (lambda text: text.encode('utf-16-be'), 'byte order mark'),
    (lambda text: text.encode('utf-16') + text.encode(), 'mixes encodings'),
    (lambda text: text.encode() + text.encode('utf-16'), 'mixes encodings'),
    (lambda text: text + '{"data":[' + '{},' * 250_000 + '{}]}', '500000 values'),
    (lambda text: text + '{"data":' + '[' * 32 + ']' * 32 + '}', '32 levels'),
], ids=['long line', 'cut line', 'wrapped line', 'two nodes', 'no records', 'failure of the tool', 'reversed', 'no mark',
        'UTF-16 first', 'UTF-8 first', 'many values', 'deep'])
def test_a_broken_text_is_named_with_its_line(change, message):
    os.mkdir('temporary')
    done = kmeta('topics', saved(change(text_of(SEGMENT))), statuses=(2,), env={**os.environ, 'TMPDIR': 'temporary'})
    assert message in done.stderr and './text' in done.stderr and 'temporary' not in done.stderr


# ---- the way back ----

def test_salvage_writes_the_checksums_of_kafka():
    kmeta('salvage', '--out=out', saved(text_of(*sorted(LOG.glob('*.log')))))
    assert checksums(Path('out', METADATA)) == checksums(LOG)


def edited(records):
    """Changes a config, removes another, and adds an ACL."""
    kept = [each for each in records if each['data'].get('name') != 'max.message.bytes']
    next(each for each in kept if each['data'].get('value') == 'zstd')['data']['value'] = 'lz4'
    return [*kept[:-1], ACL, kept[-1]]


def recover(text, **options):
    return kmeta('recover', '--out=out', '--node-id=1', '--cluster-id=a1B2c3D4e5F6g7H8i9J0kQ', text, **options)


def test_an_edited_snapshot_is_recovered_like_a_backup():
    records = objects_of('--batch', SNAPSHOT)
    for each in records:
        del each['batch']['crc']
    recover(saved(edited(records)), statuses=(0, 1))
    changes = printed('diff', '--only=config,acl', SNAPSHOT, 'out', statuses=(1,))
    assert 'lz4' in changes and 'User:added' in changes and '- configs/topic/orders/max.message.bytes' in changes


def test_an_edit_is_refused_while_the_text_has_the_old_checksums():
    done = recover(saved(edited(objects_of('--batch', SNAPSHOT))), statuses=(2,))
    assert 'del(.batch.crc)' in done.stderr and not Path('out').exists()


def test_a_snapshot_without_its_offset_is_refused_with_advice():
    for text in (objects_of(SNAPSHOT), printed('image', '-o', 'records', SECRETS, NODE)):
        assert '--batch' in recover(saved(text), statuses=(2,)).stderr
    recover(saved(objects_of(SNAPSHOT), f'{SNAPSHOT.name}.json'), statuses=(0, 1))
