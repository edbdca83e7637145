# SPDX-License-Identifier: Apache-2.0
"""test_one_selection.py: a filter, a point or a word has one meaning, in every format and command."""
import gzip
import json
import re
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch, split
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json, shell
from kit.running_node import NO_OP
from kit.trials import lots, told

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
FIRST, LATE = (NODE / METADATA / f'{offset:020}.log' for offset in (0, 730))
LEVEL = made.feature('metadata.version', 14)
A, B = b'a' * 16, b'b' * 16
BEGIN, ABORT = b'\1\x17\0\0', b'\1\x19\0\0'
needs_sql = pytest.mark.skipif(not (BIN / 'kmeta-sql').exists(), reason='built without kmeta-sql')
needs_browse = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without kmeta-browse')


def ask(*words, **options):
    return kmeta(*words, **{'statuses': None, 'may_be_silent': True, **options})


def piped(path, *words):
    return ask(*words, input=Path(path).read_bytes(), text=False)


def offsets(*words, **options):
    text = ask('dump', *words, **options).stdout
    text = text if isinstance(text, str) else text.decode()
    return sorted(map(int, re.findall(r'^(?: *(?=\d+  )|\{"offset":|\| offset: | {4}"offset": )(\d+)\b', text, re.M)))


def write_log(home, values, start=0, times=None):
    """Writes a batch for each record, a second after the one before."""
    made.write_metadata(Path(home), f'{start:020}.log', b''.join(
        batch([value], offset=offset, time=times[offset] if times else TIME + 1000 * offset)
        for offset, value in enumerate(values, start)))
    return Path(home) / METADATA / f'{start:020}.log'


def write_snapshot(home, end, values):
    made.write_metadata(Path(home), f'{end:020}-{1:010}.checkpoint', made.checkpoint([], values, 1))


def screen(source, *words):
    return ask('browse', '--print', '--size=200x60', *words, source).stdout


# ---- formats ----

def test_a_filter_selects_the_same_offsets_in_every_format():
    lines = ask('dump', '--not-type=NO_OP', NODE).stdout.splitlines()
    records = kmeta_json('dump', '--not-type=NO_OP', NODE)
    joined = Path('joined.log')
    joined.write_bytes(b''.join(path.read_bytes() for path in sorted((NODE / METADATA).glob('*.log'))))
    Path('joined.gz').write_bytes(gzip.compress(joined.read_bytes(), 1))
    for number, lot in lots(200):
        record = lot.choice(records)
        term = lot.choice([f'--grep={lot.choice(lot.choice(lines).split()[3:])}', f'--grep={record["type"]}',
                           f'--grep={record["data"].get("topicId", "orders")}', f'--broker={lot.choice((11, 12))}',
                           f'--topic={lot.choice(("orders", "payments", "tiny"))}', f'--type={lot.choice(("topics", "acls"))}'])
        words = [term, *lot.choice([[], [f'--since={record["offset"]}'], [f'--until={record["offset"] + 1}']])]
        with told(number, words):
            wanted = offsets(*words, NODE)
            for form in (['--json'], ['--pretty'], ['-o', 'kafka'], ['--reverse'], ['--json', '--names', '--jobs=2']):
                assert offsets(*words, *form, NODE) == wanted, form
            assert offsets(*words, '--reverse', 'joined.gz') == wanted
            assert offsets(*words, '-', input=joined.read_bytes(), text=False) == wanted
            assert int(ask('dump', '--count', *words, NODE).stdout) == len(wanted)
            if not term.startswith(('--grep', '--type')):
                assert json.loads(ask('stat', '--json', *words, NODE).stdout)['records'] == len(wanted)


def test_grep_searches_the_text_and_knows_ids_and_types():
    orders = next(r['data']['topicId'] for r in kmeta_json('dump', '--type=topic', '--topic=orders', NODE))
    assert len(offsets('--json', '--grep=leader=none', NODE)) == 149 and not offsets('--json', '--grep="leader":-1', NODE)
    assert offsets('--json', '--grep=TOPIC_RECORD', NODE) == offsets('--type=topic', NODE)
    assert set(offsets('--json', '--topic=orders', '--not-type=acls', NODE)) <= set(offsets('--json', f'--grep={orders}', NODE))
    assert offsets('--grep=localhost', '--type=KRAFT_VOTERS', NODE)
    assert b'topic name is unknown' in piped(LATE, 'dump', '--grep=orders', '-').stderr


def test_a_plural_is_the_kind():
    assert offsets('--type=topics', NODE) == offsets('--type=TOPIC,REMOVE_TOPIC', NODE) != offsets('--type=topic', NODE)
    assert not offsets('--not-type=partitions', '--type=PARTITION_CHANGE', NODE)


def test_a_topic_has_the_acls_that_apply_but_its_script_leaves_them():
    across = ['--topic=payments', f'{NODE}@284', f'{NODE}@285']
    assert 'User:bob' in ask('diff', *across, statuses=(1,)).stdout
    assert 284 in offsets('--topic=payments', NODE) and 284 in offsets('--not-topic=payments', NODE)
    assert 'User:bob' in ask('history', '--topic=payments', NODE).stdout
    assert 'User:bob' not in ask('diff', '-o', 'sh', across[0], *across[:0:-1]).stdout
    for command in ('dump', 'history'):
        assert 'no topic named' in ask(command, '--topic=paymentz', NODE, statuses=(1,)).stderr


# ---- --broker ----

MOVES = [LEVEL, made.topic('a', A), made.partition(A, 0, [1, 2], [1, 2], 0), made.partition(A, 1, [1, 3], [1, 3], 0),
         made.partition_change(A, 0, isr=[1]), made.partition_change(A, 1, isr=[1]),  # 4, 5
         BEGIN, made.partition_change(A, 0, replicas=[1]), ABORT, made.partition_change(A, 0, leader=1),  # 6 to 9
         made.partition_change(A, 0, replicas=[1]), made.partition_change(A, 0, leader=1),  # 10, 11
         made.partition_change(A, 1, replicas=[1, 3, 2], adding=[2]), made.partition_change(A, 1, leader=1),  # 12, 13
         made.topic('b', B), made.partition(B, 0, [1], [1], 0), made.remove_topic(B), made.remove_topic(A)]  # 14 to 17


def test_a_broker_has_the_records_of_a_partition_while_it_is_a_replica():
    log, wanted = write_log('node', MOVES), [2, 4, 7, 9, 10, 12, 13, 17]
    for more in ([], ['--reverse'], ['--tail=99'], ['--json']):
        assert offsets('--broker=2', *more, 'node') == wanted
        assert offsets('--broker=2', *more, '-', input=log.read_bytes(), text=False) == wanted
    assert offsets('--broker=2', '--since=4', '-', input=log.read_bytes(), text=False) == wanted[1:]
    assert json.loads(piped(log, 'stat', '--json', '--broker=2', '-').stdout)['records'] == len(wanted)


def test_later_records_and_snapshots_tell_the_replicas_before_the_oldest_snapshot():
    write_log('node', [made.partition_change(A, number, isr=[1]) for number in range(6)] + [
        made.partition_change(A, 0, isr=[1, 2]), made.partition_change(A, 1, replicas=[1, 2, 3], adding=[3], removing=[2]),
        made.partition_change(A, 2, replicas=[1, 2], adding=[2]), made.partition_change(A, 3, replicas=[1]),
        made.partition_change(A, 0, replicas=[1], isr=[1])], start=100)
    write_snapshot('node', 111, [LEVEL, made.topic('a', A), *(made.partition(A, number, replicas, [1], 0) for number, replicas in
                                                              enumerate([[1], [1, 2, 3], [1, 2], [1], [1, 2], [1]]))])
    assert offsets('--broker=2', 'node') == [100, 101, 104, 106, 107, 108, 110]
    assert '2 records could not be evaluated' in ask('dump', '--broker=2', 'node').stderr
    assert {100, 101, 104} <= {event['offset'] for event in kmeta_json('history', '--broker=2', 'node', statuses=None)}


@pytest.mark.parametrize('number', [0, 127, 128, 70_000])
def test_a_snapshot_among_no_ops_tells_the_replicas(number):
    change = made.partition_change(A, number, isr=[1])
    made.write_metadata(Path('node'), f'{100:020}.log', b''.join(
        batch([value], offset=offset) for offset, value in enumerate([change, *[NO_OP] * 2000, change], 100)))
    write_snapshot('node', 2000, [LEVEL, made.topic('a', A), made.partition(A, number, [1, 2], [1], 0)])
    assert offsets('--broker=2', 'node') == [100, 2101] and not offsets('--broker=3', 'node')


def test_a_broker_is_followed_through_skipped_and_lost_records():
    write_log('node', MOVES)
    for more in (['--offset=4,9..'], [f'--time=@{TIME + 4000},@{TIME + 9000}..']):
        assert offsets('--broker=2', *more, 'node') == [4, 9, 10, 12, 13, 17]
    # Only the later snapshot tells that a lost record has moved the partition.
    write_log('gap', [LEVEL, made.topic('a', A), made.partition(A, 0, [1], [1], 0)])
    write_log('gap', [made.partition_change(A, 0, isr=[1])] * 3, start=10)
    write_snapshot('gap', 12, [LEVEL, made.topic('a', A), made.partition(A, 0, [1, 2], [1], 0)])
    assert offsets('--broker=2', 'gap') == offsets('--broker=2', '--reverse', 'gap') == [10, 11, 12]


@pytest.mark.skipif(not Path('/proc/self/io').exists(), reason='needs /proc/self/io')
@pytest.mark.parametrize('bound', ['--limit=1', '--until=3'])
def test_the_first_records_of_a_broker_need_no_pass_through_the_log(bound):
    def bytes_read():
        """That includes the children that have ended."""
        return int(Path('/proc/self/io').read_text().split()[1])

    large = write_log('node', [*MOVES, *[made.config(2, 'a', 'x', 'x' * 30_000)] * 1000]).stat().st_size
    write_log('node', [NO_OP], start=len(MOVES) + 1000)
    before = bytes_read()
    assert offsets('--broker=2', bound, 'node') == [2]
    assert bytes_read() - before < large / 2


def test_the_topics_of_a_broker_are_topics():
    write_log('node', MOVES[:16])
    assert ask('topics', '--broker=2', '--csv', '--columns=topic', 'node').stdout.split() == ['topic', 'a']


@needs_browse
def test_browse_lists_the_topics_of_a_broker():
    write_log('node', MOVES[:16])
    for broker, count in (2, 1), (1, 2):
        assert f'row 1 of {count} ' in screen('node', f'--command=GT&broker={broker}<Enter>')


# ---- points ----

def test_a_point_is_the_instant_as_written():
    write_log('node', [LEVEL, made.topic('a', A), made.remove_topic(A)], times=[TIME - 5000, TIME, TIME + 122])
    for point, status in ((f'@{TIME // 1000}', 0), (f'@{TIME}', 0), (f'@{TIME + 122}', 1)):
        ask('topics', f'node@{point}', 'a', statuses=(status,))
    assert offsets(f'--until=@{TIME // 1000}', 'node') == [0, 1, 2]
    ask('recover', '--out=then.checkpoint', f'{NODE}@2026-11-24T14:15:28Z')
    ask('topics', 'then.checkpoint', 'tiny', statuses=(0,))


def test_a_point_that_the_log_passes_twice_fails():
    write_log('node', [LEVEL, made.topic('a', A), made.topic('b', B), made.remove_topic(A)],
              times=[TIME, TIME + 9000, TIME + 1000, TIME + 10000])
    questions = [['topics', f'node@@{TIME + 5000}'], ['diff', f'--since=@{TIME + 5000}', 'node']]
    questions += [['sql', 'node', f"SELECT * FROM kmeta_topics('node@@{TIME + 5000}')"]] * (BIN / 'kmeta-sql').exists()
    for words in questions:
        assert '(@1 or @3)' in ask(*words, statuses=(2,)).stderr
    ask('topics', f'node@@{TIME + 9500}', statuses=(0,))


def test_a_time_of_day_needs_the_end():
    shutil.copytree(NODE, 'node')
    max(Path('node').glob('*/*.log')).unlink()
    ask('topics', 'node@14:15:30', statuses=(2,))
    ask('topics', 'node@2026-11-24T14:15:30Z', statuses=(0,))


def test_a_range_before_the_log_begins_with_the_segments():
    write_log('node', [made.topic('b', B)], start=100)
    write_snapshot('node', 101, [LEVEL, made.topic('b', B)])
    assert 'topics/b' in ask('diff', '--only=topics', '--since=end-7d', 'node', statuses=(1, 2)).stdout


# ---- diff ----

def cluster(home, uuid, factors=(1,), incarnation=7):
    write_log(home, [LEVEL, made.broker(1, False, incarnation=incarnation), made.topic('a', uuid),
                     *(made.partition(uuid, number, [1, 2, 3][:factor], [1], 0) for number, factor in enumerate(factors))])


def test_unrelated_states_are_compared_by_name():
    cluster('one', A)
    cluster('two', B, incarnation=8)
    cluster('again', B)
    for form in ([], ['--summary'], ['--json'], ['--stat'], ['--name-only']):
        said = ask('diff', *form, 'one', 'two', statuses=(1,)).stdout
        assert 'cluster' in said and not re.search('recreated|restarted|topic', said)
    assert 'brokers/1' in ask('diff', '--only=brokers', 'one', 'two', statuses=(1,)).stdout
    assert not ask('diff', '--only=features,configs,quotas', 'one', 'two', statuses=(0,)).stdout
    assert 'recreated' in ask('diff', 'one', 'again', statuses=(1,)).stdout
    ask('diff', '--by-name', 'one', 'two', statuses=(0,))
    for words in (['--by-name', '--only=brokers'], ['-o', 'sh']):
        ask('diff', *words, 'one', 'two', statuses=(2,))


def test_by_name_counts_the_partitions_of_each_factor():
    cluster('one', A, (1, 3, 3, 3))
    cluster('two', B, (1, 1, 1, 3))
    for form in ([], ['--summary'], ['-o', 'sh']):
        done = ask('diff', '--by-name', *form, 'one', 'two', statuses=(1,))
        assert '1:1,3:3 -> 1:3,3:1' in done.stdout + done.stderr
    for form in ([], ['--summary']):
        assert kmeta_json('diff', '--by-name', *form, 'one', 'two', statuses=(1,))[0]['fields']['partitionsPerFactor'] == [
            {'1': 1, '3': 3}, {'1': 3, '3': 1}]


@pytest.mark.parametrize('form', [[], ['--json'], ['--stat'], ['--summary'], ['--name-only']])
def test_the_status_of_a_diff_of_topics_is_what_it_prints(form):
    write_log('node', [*MOVES[:5], made.config(2, 'a', 'retention.ms', '1'), made.partition_change(A, 0, replicas=[1, 3])])
    for offset, status in ((4, 0), (5, 1), (6, 1)):
        said = ask('diff', '--only=topics', *form, f'node@{offset}', f'node@{offset + 1}', statuses=(status,)).stdout
        assert bool(said) == status and 'under-replicated' not in said


def test_the_segments_of_a_directory_are_one_log_in_diff():
    assert ask('diff', '--stat', *(NODE / METADATA).glob('*.log')).stdout == ask('diff', '--stat', NODE, statuses=(1,)).stdout


# ---- words ----

@needs_sql
def test_sql_compares_the_column():
    rows = kmeta_json('sql', NODE, 'SELECT offset, broker, partition, topic FROM records')
    for column, value in (('broker', 11), ('partition', 3), ('topic', 'payments')):
        for test in (f'= {value!r}', f'IN ({value!r}, -7)'):
            found = kmeta_json('sql', NODE, f'SELECT offset FROM records WHERE {column} {test}')
            assert [row['offset'] for row in found] == [row['offset'] for row in rows if row[column] == value]
    assert 'TOPIC_RECORD' in ask('sql', NODE, "SELECT 1 FROM records WHERE type = 'TOPIC'", statuses=(2,)).stderr


@needs_sql
@pytest.mark.parametrize('count', [2, 3])
def test_sql_does_not_add_up_snapshots(count):
    for end in range(5, 5 + count):
        write_snapshot('node', end, [LEVEL, made.topic('a', A), *[made.topic('b', B)] * (end > 5)])
    snapshots = sorted(Path('node').glob('*/*.checkpoint'))
    for word in ('x', 'price-changes', 'address'):
        query = f"SELECT count(*) AS n FROM topics WHERE topic <> '{word}'"
        assert kmeta_json('sql', *snapshots, query) == kmeta_json('sql', *snapshots, input=query) == [{'n': 2}]
    assert len(kmeta_json('sql', *(f'{path}@end' for path in snapshots), 'SELECT DISTINCT log FROM topics')) == count
    for pair, change in ((snapshots[:2], 'added'), (snapshots[1::-1], 'removed')):
        assert kmeta_json('sql', *pair, 'SELECT DISTINCT change FROM changes') == [{'change': change}]


def test_stat_has_one_tally():
    whole, text = kmeta_json('stat', NODE)[0], ask('stat', '--top=99', NODE).stdout
    orders = next(topic for topic in whole['topics'] if topic['topic'] == 'orders')
    assert re.search(rf'orders +{orders["records"]} ', text) and len(whole['topics']) > 10
    part = kmeta_json('stat', '--topic=orders', '--top=1', NODE)[0]
    assert part['bytes'] == sum(row['bytes'] for row in part['types']) == sum(row['bytes'] for row in part['times'])


def test_names_of_users_and_topics():
    assert ask('access', NODE, 'alice').stdout == ask('access', NODE, 'User:alice', statuses=(0,)).stdout
    write_log('node', [LEVEL, made.topic('features', A)])
    assert re.search('features/metadata.version.*topics/features', ask('history', 'node', 'features').stdout, re.S)
    assert 'not found' not in ask('history', '-n1', NODE, 'User:alice', 'User:bob', statuses=(0,)).stderr


@needs_browse
def test_browse_selects_as_dump_does():
    def shown(*words):
        return [int(found) for found in re.findall(r'^\W*(\d+) +[-\d T]*\d\d:\d\d:', screen('node', *words), re.M)]

    write_log('node', MOVES)
    for term in ('--broker=2', '--grep=REMOVE_TOPIC_RECORD', f'--grep={made.text_of(B)}', '--type=topics'):
        assert shown(term) == offsets(term, 'node')
    assert shown('--command=&a/0 replicas<Enter>') == [2, 7, 10]
    assert shown('--command=&b/0 or adding<Enter>') == [12, 15]
    Path('old').write_text('kmeta-browse session 1\nlog node\nfilter b/0 epoch=1 adding\nend\n')
    assert shown('--command=:session load ./old<Enter>') == [12, 15]
    screen('node', '--command=&a/0 replicas<Enter>:session save ./new<Enter>')
    assert shown('--command=:session load ./new<Enter>') == [2, 7, 10]


# ---- inputs ----

def test_the_snapshot_of_a_directory_is_its_newest():
    newest = max((NODE / METADATA).glob('*.checkpoint'))
    for command in ('dump', 'topics'):
        assert ask(command, '--snapshot', NODE, statuses=(0,)).stdout == ask(command, newest).stdout != ask(command, NODE).stdout
    assert ask('dump', '--checkpoint', '--snapshot', NODE, statuses=(0,)).stdout == ask('dump', newest).stdout
    assert 'needs a value' in ask('dump', '--snapshot', '--json', NODE, statuses=(2,)).stderr
    write_log('young', [LEVEL])
    assert 'no snapshot' in ask('dump', '--snapshot', 'young', statuses=(2,)).stderr


@pytest.mark.parametrize('question', [
    'dump --tail=2 {}', 'dump --reverse {}', 'dump --count --since=14:15:25 {}', 'dump --count --time=end-2s {}',
    'topics {}@14:15:26', 'diff --stat --since=100 {}', 'diff --stat {0}@100 {0}', 'stat --since=end-2s {}',
    'report --since=100 {}',
    pytest.param('sql {} "SELECT (SELECT count(*) FROM topics), (SELECT count(*) FROM records)"', marks=needs_sql),
    pytest.param('sql {} "SELECT offset FROM records ORDER BY offset DESC LIMIT 1"', marks=needs_sql)])
def test_a_pipe_answers_as_its_file_does(question):
    shutil.copy(FIRST, 'plain')
    Path('packed').write_bytes(gzip.compress(FIRST.read_bytes(), 1))
    wanted = shell(f'{BIN}/kmeta {question.format("plain")}', statuses=(0, 1))
    for before, source in (('cat plain |', '-'), ('cat packed |', '-'), ('', 'packed')):
        done = shell(f'{before} {BIN}/kmeta {question.format(source)}', statuses=(wanted.returncode,))
        assert wanted.stdout and done.stdout == wanted.stdout.replace('plain', source)


@pytest.mark.parametrize('question', ['dump --broker=11 --grep=orders -', 'topics -', 'stat --since=100 -', f'diff - {FIRST}@100',
                                      pytest.param('sql - "SELECT topic FROM topics"', marks=needs_sql)])
def test_one_pass_needs_no_temporary_file(question):
    assert shell(f'cat {FIRST} | TMPDIR=/nonexistent {BIN}/kmeta {question}', statuses=(0, 1)).stdout


def test_a_pipe_denies_no_topic_after_the_range():
    said = piped(FIRST, 'dump', '--topic=payments', '--until=20', '-').stderr
    assert b'no record matches' in said and b'no topic named' not in said


@needs_browse
def test_browse_refuses_a_piped_text():
    ask('browse', '--print', '-', input='Error from server (NotFound): pods "kafka-0" not found\n' * 2, statuses=(2,))


def test_an_epoch_that_falls_is_not_skipped():
    data = bytearray(b''.join(batch([LEVEL], offset=offset, epoch=3) for offset in range(3)))
    data[len(data) // len(list(split(bytes(data)))) + 15] = 2
    Path('flipped.log').write_bytes(data)
    ask('dump', '--reverse', '--epoch=2', NODE, statuses=(0,))
    after_no_ops = bytearray(LATE.read_bytes())
    after_no_ops[8556 + 15] ^= 1
    Path(LATE.name).write_bytes(after_no_ops)
    assert 'epoch falls' in ask('dump', '--count', '--epoch=3', LATE.name, statuses=(2,)).stderr
    assert 'epoch falls' in ask('dump', '--epoch=3', 'flipped.log', statuses=(2,)).stderr
