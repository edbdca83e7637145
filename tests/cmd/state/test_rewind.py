# SPDX-License-Identifier: Apache-2.0
"""The state before the oldest snapshot: each value is either right or marked as unknown."""
import collections
import functools
import json
import os
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest
from kit import made
from kit.aging import age
from kit.batches import METADATA, TIME, batch, batches
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

COMPLETE_LOGS = [*sorted(TESTDATA.glob('generated/history-*')), TESTDATA / 'generated/image-4.3.1',
                 TESTDATA / 'real/kraft-4.3-full/node-1']
UNKNOWN = {'unknown': True}
NO_OP, BEGIN, END, ABORT, FUTURE = (bytes([1, kind, 0, 0]) for kind in (20, 23, 24, 25, 99))
KEPT, GONE, AGAIN, ACL = (bytes([number]) * 16 for number in range(1, 5))


def state(point):
    return kmeta_json('image', '--partial', f'aged@{point}')[0]


# ---- any log ----


def outside_transactions(log):
    """Returns the offsets at which Kafka could take a snapshot."""
    is_open, offsets = False, []
    for record in kmeta_json('dump', '--batch', log):
        if 'TRANSACTION' in record['type']:
            is_open = record['type'].startswith('BEGIN')
        if not is_open and record['offset'] == record['batch']['lastOffset']:
            offsets.append(record['offset'] + 1)
    return offsets


def differences(before, after):
    return kmeta_json('diff', '--partial', '--show-secrets', '--accept-unknown', before, after, statuses=(0, 1))


def entities(address, left_out):
    """Returns the fields of each entity, as the changes to an empty state."""
    return {key_of(each): {name: pair[0] for name, pair in each['fields'].items()}
            for each in differences(address, f'{COMPLETE_LOGS[0]}@0') if key_of(each) not in left_out}


def key_of(change):
    return change['entity'], json.dumps({name: value for name, value in change['key'].items() if name != 'topic'})


@functools.cache
def created_twice(log):
    """The generated logs reuse IDs, which Kafka does not. Nothing shows that such an entity existed before."""
    created = collections.Counter(
        json.dumps([record['data'].get(name) for name in ('topicId', 'partitionId', 'id')])
        for record in kmeta_json('dump', '--type=TOPIC_RECORD,PARTITION_RECORD,ACCESS_CONTROL_ENTRY_RECORD', log))
    return {each for ids, count in created.items() if count > 1 for each in json.loads(ids) if isinstance(each, str)}


def check_state(log, point, lossy):
    truth, known = entities(f'{log}@{point}', lossy), entities(f'aged@{point}', lossy)
    for key, fields in known.items():
        assert key in truth or key[0] not in ('topic', 'partition', 'acl'), key
        assert fields.items() <= truth.get(key, {}).items(), key
    missing = [key for key in truth.keys() - known.keys() if not any(each in key[1] for each in created_twice(log))]
    assert not [key for key in missing if key[0] in ('topic', 'acl', 'quota', 'feature')]
    for change in differences(f'aged@{point}', f'{log}@{point}'):
        if change['change'] == 'changed' and key_of(change) not in lossy:
            assert all(own == UNKNOWN for own, _ in change['fields'].values()), change
    assert not missing or 'partialFrom' in state(point)
    return sum(map(len, known.values())), sum(map(len, truth.values()))


@pytest.mark.parametrize('log', COMPLETE_LOGS, ids=lambda log: log.name)
@pytest.mark.sweep
def test_every_known_value_is_that_of_the_full_replay(log):
    offsets, counts = outside_transactions(log)[5:], []

    def knows_enough():
        known, total = map(sum, zip(*counts))
        return known > total / 4

    for number, lot in lots(12, knows_enough, fewest=3):
        start, point, snapshot = sorted(lot.sample(offsets, 3))
        with told(number, [start, point, snapshot]):
            age(log, start, snapshot)
            # The generated logs also have values that no snapshot at their metadata.version holds.
            lossy = set(map(key_of, differences(f'aged@{snapshot}', f'{log}@{snapshot}')))
            counts += [check_state(log, start, lossy), check_state(log, point, lossy)]
    assert knows_enough()


@pytest.mark.parametrize('log', COMPLETE_LOGS, ids=lambda log: log.name)
@pytest.mark.sweep
def test_every_view_copes_with_unknown_values_of_every_kind(log):
    offsets = outside_transactions(log)
    start = offsets[len(offsets) // 2]
    age(log, start, offsets[-1])
    for words in ('/image', '--json', '-o records', '-o csv tokens', '-o table /image', '--problems',
                  '--problems --json', '--broker=1 *'):
        kmeta('image', '--partial', f'aged@{start}', *words.split(), statuses=(0, 1))
    for table in ('topics', 'partitions', 'brokers', 'configs', 'acls', 'quotas', 'users', 'features'):
        kmeta(table, '--partial', '--json', f'aged@{start}', statuses=(0, 1))
        kmeta(table, '--partial', f'aged@{start}', 'alice', statuses=(0, 1))
    for words in ('history aged /image', 'history -o csv aged /image', 'history aged User:alice',
                  'report aged', 'report -o html aged',
                  f'diff --partial aged@{start} aged', f'diff --partial aged aged@{start}',
                  f'diff --summary --partial aged@{start} aged', f'diff --summary --json --partial aged aged@{start}'):
        kmeta(*words.split(), statuses=(0, 1))


def check_report(log, start, end):
    (*events, last), (*true_events, true_last) = (
        kmeta_json('report', f'--since={start}', f'--until={end}', each) for each in ('aged', log))
    for error in (each for each in true_events if each['severity'] == 'error'):
        assert any(each['severity'] != 'note' and each['offset'] <= error['lastOffset'] and error['offset'] <= each['lastOffset']
                   for each in events), error
    known, truth = last['summary'], true_last['summary']
    assert truth['verdict'].startswith('Nothing') or not known['verdict'].startswith('Nothing')
    for key in 'withoutLeader', 'underMinIsr':
        assert known[key]['partitions'] == truth[key]['partitions'] or (
            'unknown' in known[key] and known[key]['partitions'] < truth[key]['partitions'])


def check_problems(log, point):
    known, truth = ({(each['code'], each['entity']): each
                     for each in kmeta_json('image', '--problems', '--partial', f'{node}@{point}')[:-1]}
                    for node in ('aged', log))
    for key, problem in known.items():
        assert key in truth or 'unknown' in problem['message'] or '?' in key[1], problem
        since = truth.get(key, problem).get('since')
        assert problem.get('since', since) == since and problem.get('sinceBefore', point) >= (since or 0), problem


def check_summary(log, first, second):
    def entries(node):
        found = kmeta_json('diff', '--summary', '--partial', f'{node}@{first}', f'{node}@{second}', statuses=(0, 1))
        return {each['name']: each for each in found
                if each['entity'] in ('partition', 'topic') and each['change'] in ('degraded', 'changed')}

    known, truth = entries('aged'), entries(log)
    for name, entry in known.items():
        if 'unknown' in entry['text'] or '?' in name:
            continue
        assert name in truth, entry
        assert set(entry['fields'].get('brokers', ())) <= set(truth[name]['fields'].get('brokers', ())), entry
        assert entry['fields'].keys() - {'unknown'} <= truth[name]['fields'].keys(), entry


@pytest.mark.parametrize('log', [*sorted(TESTDATA.glob('stories/*/controller')), COMPLETE_LOGS[-1]],
                         ids=lambda log: log.parent.name)
def test_no_conclusion_contradicts_the_full_replay(log):
    offsets = outside_transactions(log)[5:]
    for number, lot in lots(40):
        start, first, second, snapshot = sorted(lot.sample(offsets, 4))
        with told(number, [start, first, second, snapshot]):
            age(log, start, snapshot)
            check_report(log, start, snapshot)
            check_problems(log, first)
            check_summary(log, first, second)


# ---- a small aged node ----

FIRST = [made.feature('metadata.version', 20), made.broker(1, False), made.broker(2, False),
         made.topic('kept', KEPT), made.partition(KEPT, 0, [1, 2], [1, 2], 5), made.partition(KEPT, 1, [1, 2], [1], 5),
         made.topic('gone', GONE), made.partition(GONE, 0, [1], [1], 0), made.config(2, 'gone', 'retention.ms', '9'),
         made.config(4, '', 'min.insync.replicas', '2'), made.config(2, 'kept', 'min.insync.replicas', '1'),
         made.config(2, 'kept', 'retention.ms', '7'), made.acl(ACL, 2, 'kept', 3, 'User:a', '*', 3, 2)]
START = 100


def write_node(*values):
    """The records follow at START, one each second among no-ops, and the snapshot is at 200."""
    values = [*FIRST, *[NO_OP] * (START - len(FIRST)), *values, *[NO_OP] * (150 - len(values))]
    made.write_metadata(Path('whole'), f'{0:020}.log', b''.join(
        batch([value], offset=offset, time=TIME + 1000 * offset) for offset, value in enumerate(values)))
    age('whole', START, 200)


@pytest.fixture
def node():
    write_node(made.partition_leader(KEPT, 0, 2), made.config(2, 'kept', 'min.insync.replicas', '2'), made.fence(2),
               b'\x01\x13\x00' + ACL + b'\x00', made.config(2, 'gone', 'retention.ms', '1'), made.remove_topic(GONE),
               made.topic('gone', AGAIN), made.config(2, 'gone', 'segment.ms', '5'), made.broker(3, True))


def test_values_are_kept_forgotten_or_counted_back(node):
    first = state(START)
    partition = first['topics']['kept']['partitions']['0']
    assert (first['endOffset'], first['completeFrom']) == (START, 200)
    assert (partition['isr'], partition['leaderEpoch'], partition['unknown']) == ([1, 2], 5, ['leader'])
    assert first['configs']['topic']['kept'] == {'min.insync.replicas': UNKNOWN, 'retention.ms': '7'}
    assert list(first['topics']) == ['?' + made.text_of(GONE), 'kept']
    assert {name: broker.get('unknown') for name, broker in first['brokers'].items()} == {'1': None, '2': ['fenced']}


def test_the_configs_of_an_unnamed_topic_do_not_outlive_it(node):
    assert [state(point)['configs']['topic'].get('gone') for point in (105, 106, 108)] == [
        {'retention.ms': '1'}, None, {'segment.ms': '5'}]


def test_what_may_have_existed_is_not_called_added(node):
    for words in (('history', 'aged', 'brokers/3'), ('diff', '--partial', 'aged@108', 'aged')):
        change, = kmeta_json(*words, statuses=(0, 1))
        assert (change['change'], change['fields']['fenced']) == ('changed', [UNKNOWN, True])
    changes = kmeta_json('diff', '--partial', 'aged@105', 'aged', statuses=(1,))
    assert [each['fields'] for each in changes if each['key'].get('name') == 'segment.ms'] == [{'value': [UNKNOWN, '5']}]


def test_a_summary_lists_what_was_set_although_its_previous_value_is_unknown(node):
    summary = kmeta('diff', '--summary', '--partial', 'aged@100', 'aged', statuses=(1,)).stdout
    assert 'min.insync.replicas=2, previous value unknown' in summary
    assert 'name unknown' in summary and 'leader change' not in summary


def test_a_topic_that_was_deleted_before_the_range_is_not_in_its_diff():
    write_node(made.config(2, 'gone', 'retention.ms', '1'), made.remove_topic(GONE), made.fence(2))
    assert [each['entity'] for each in kmeta_json('diff', '--partial', 'aged@102', 'aged', statuses=(1,))] == ['broker']


def test_a_fencing_without_effects_may_repeat_an_earlier_one():
    write_node(b'\x01\x11\x00' + (2).to_bytes(4, 'big') + bytes(8) + b'\x01\x00\x01\x01')
    event = kmeta_json('report', 'aged')[0]
    assert (event['event'], event['severity']) == ('broker-changed', 'warning')
    assert kmeta_json('report', '--since=100', 'whole')[0]['event'] == 'broker-fenced'


def test_a_summary_is_valid_json_if_its_last_clause_has_no_known_value():
    write_node(made.config(2, 'kept', 'flush.ms', '2'), made.config(2, 'kept', 'retention.ms', None))
    entry = kmeta_json('diff', '--summary', '--partial', 'aged@100', 'aged', statuses=(1,))[0]
    assert list(entry['fields']) == ['flush.ms'] and 'retention.ms removed' in entry['text']


def test_unknown_is_neither_healthy_nor_a_problem_nor_inherited(node):
    rows = kmeta_json('partitions', '--partial', 'aged@100', '--columns=leaderless,under-min-isr')[0]['rows']
    assert rows == [{'leaderless': UNKNOWN, 'underMinIsr': False}, {'leaderless': False, 'underMinIsr': UNKNOWN}]
    assert kmeta_json('topics', '--partial', 'aged@100', 'kept', '--columns=leaderless')[0]['rows'] == [{'leaderless': UNKNOWN}]
    assert 'min.insync.replicas=?' in kmeta('topics', '--partial', 'aged@100', 'kept').stdout
    assert '0 errors' in kmeta('image', '--problems', '--partial', 'aged@100').stdout
    assert 'brokers 2+ -> 3, fenced ? -> 2, topics 2,' in kmeta('report', 'aged').stdout


@pytest.mark.parametrize(('words', 'status'), [
    ('image aged@100', 2), ('topics aged@end-149s', 2), ('diff --since=100 aged', 1), ('diff --partial --since=100 aged', 1),
    ('features aged@100', 0), ('acls aged@100', 2), ('image aged@109', 0), ('diff aged@107 aged@108', 1),
    ('diff aged@108 aged@109', 2), ('image --partial aged@99', 2)])
def test_the_status_is_2_unless_the_answer_is_complete_or_accepted(node, words, status):
    kmeta(*words.split(), statuses=(status,))


@pytest.mark.parametrize('words', [
    'recover --force --out=out aged@100', 'diff --partial -o sh aged aged@100', 'diff --partial --by-name aged@100 aged',
    'access aged@100 User:a', 'configs --all aged@100', 'image --partial --restart aged@100',
    'image --partial --without=1 aged@100', 'image --partial -o hash aged@100'])
def test_nothing_acts_on_an_unknown_value(node, words):
    assert not kmeta(*words.split(), statuses=(2,)).stdout
    assert not Path('out').exists()


def test_start_is_still_the_oldest_snapshot(node):
    assert state('start')['endOffset'] == 200


def test_history_covers_the_segments_and_prints_a_state_only_for_a_name(node):
    assert {each['offset'] for each in kmeta_json('history', 'aged', '/image')} == set(range(100, 109))
    assert kmeta('history', 'aged', '*').stderr.count('complete from @200') == 1
    assert not kmeta('history', 'aged', '--since=120', '--until=130').stdout
    assert not kmeta('history', 'aged', '--since=200').stdout
    assert '(initial state)' in kmeta('history', 'aged', 'brokers/1').stdout


@pytest.mark.parametrize('log', COMPLETE_LOGS[-2:], ids=lambda log: log.name)
def test_the_history_of_one_topic_is_its_part_of_all(log):
    """The records of the other topics are dropped unread."""
    offsets, compared = outside_transactions(log)[5:], set()
    for number, lot in lots(6, lambda: compared):
        start, snapshot = sorted(lot.sample(offsets, 2))
        age(log, start, snapshot)
        changes = [each for each in kmeta_json('history', 'aged', 'topics', statuses=None) if each['entity'] == 'partition']
        for topic in sorted({each['key']['topic'] for each in changes} & set(state(snapshot)['topics']))[:5]:
            with told(number, [start, snapshot, topic]):
                own = kmeta_json('history', 'aged', f'topics/{topic}', statuses=None)
                assert [each for each in own if each['entity'] == 'partition' and each.get('by')] == [
                    each for each in changes if each['key']['topic'] == topic and each.get('by')]
                compared.add(topic)
    assert compared


def test_names_come_from_the_snapshot_and_lost_ones_are_counted(node):
    stat, = kmeta_json('stat', 'aged')
    assert {topic['topic'] for topic in stat['topics']} == {'kept', 'gone', made.text_of(GONE)}
    assert '20 (3.8-IV0)' in kmeta('stat', 'aged').stdout
    for words, status in ('dump --topic=other aged', 2), ('history aged other', 1), ('topics aged other', 1):
        said = kmeta(*words.split(), statuses=(status,)).stderr
        assert '1 topic with an unknown name was deleted at 20' in said
        assert 'whole log directory' not in said
    segment = next(Path('aged', METADATA).glob('*.log'))
    assert 'whole log directory' in kmeta('dump', '--topic=other', shutil.copy(segment, '.'), statuses=None).stderr


@pytest.mark.skipif(not (BIN / 'kmeta-sql').exists(), reason='built without SQL')
def test_sql_has_null_for_unknown_values(node):
    def rows(query):
        return [list(row.values()) for row in kmeta_json('sql', 'aged@100', query, statuses=(2,))]

    assert rows('select leader, leaderless is null, under_min_isr is null from partitions') == [[None, 1, 0], [1, 0, 1]]
    assert rows('select leader, count(*) from partitions group by leader') == [[None, 1], [1, 1]]
    assert rows('select principal from acls') == [[None]]
    assert kmeta_json('sql', 'aged', 'select min("offset") as first from history') == [{'first': 100}]


@pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without the terminal UI')
def test_the_terminal_ui_moves_through_the_rewound_part(node):
    def screen(keys):
        return kmeta('browse', '--print', '--size=120x30', f'--command={keys}:topics<Enter>', 'aged').stdout

    assert 'partial until @200' in screen('')
    assert '?' + made.text_of(GONE) in screen('jjk')
    assert 'partial' not in screen('G')


@pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without the terminal UI')
def test_the_events_use_the_rewind_of_the_tables(node):
    def snapshot_reads(keys):
        traced = subprocess.run(['strace', '-f', '-e', 'trace=openat', BIN / 'kmeta-browse', '--print', '--size=120x40',
                                 f'--command={keys}', 'aged'], capture_output=True, text=True, check=False,
                                env={**os.environ, 'ASAN_OPTIONS': 'detect_leaks=0'})
        assert ('broker 2' in traced.stdout.partition('events ─')[2]) == keys.endswith('E')
        return traced.stderr.count('.checkpoint"')

    # The events go on from the snapshot when they reach it.
    assert snapshot_reads('TE') == snapshot_reads('T') + 1


def test_an_aborted_transaction_writes_nothing():
    write_node(BEGIN, made.remove_topic(KEPT), ABORT)
    assert kmeta('diff', 'aged@100', 'whole@100').stdout == ''


@pytest.mark.parametrize('obstacle', ['gap', 'corruption', 'unknown type', 'transaction'])
def test_the_rewind_crosses_nothing_that_could_hide_a_write(obstacle):
    write_node(NO_OP, NO_OP, made.config(2, 'kept', 'retention.ms', '8'), NO_OP, made.partition_leader(KEPT, 0, 2))
    log = list(batches(Path('aged', METADATA)))
    instead = {'gap': b'', 'corruption': log[2].data[:-1] + b'!', 'unknown type': batch([FUTURE], offset=102),
               'transaction': batch([END], offset=102)}[obstacle]
    Path(log[0].path).write_bytes(b''.join(instead if each.offset == 102 else each.data for each in log))
    assert not kmeta('image', 'aged@101', statuses=(2,)).stdout
    assert state(103)['configs']['topic']['kept']['retention.ms'] == '8'
    status = 0 if obstacle == 'transaction' else 2
    assert [each['offset'] for each in kmeta_json('history', 'aged', 'kept', statuses=(status,))] == [104]
    assert kmeta_json('report', 'aged', statuses=(0, 2))[0]['offset'] == 100


# ---- three real nodes after Kafka's own retention ----


def test_a_real_quorum_is_reported_from_its_oldest_segment():
    with tarfile.open(TESTDATA / 'aged/aged-quorum-4.3.1.tar.xz') as archive:
        archive.extractall()
    starts = {node: int(min(node.glob(f'{METADATA}/*.log')).stem) for node in sorted(Path().glob('node-?'))}
    for node, start in starts.items():
        assert kmeta_json('report', node)[0]['offset'] == start
        deletions = {each['offset'] for each in kmeta_json('dump', '--type=REMOVE_TOPIC', node)}
        assert deletions <= {each['offset'] for each in kmeta_json('history', node, 'topics')}
    assert kmeta_json('report', *starts)[0]['offset'] == min(starts.values())


def late_node(name, value, snapshot_epoch=1):
    """Offset 12 sets retention.ms, so its earlier value is unknown."""
    config = made.config(2, 'kept', 'retention.ms', value)
    state = [made.feature('metadata.version', 20), made.topic('kept', KEPT), made.partition(KEPT, 0, [1], [1], 0), config]
    made.write_node(Path(name), 1)
    made.write_metadata(Path(name), f'{10:020}.log',
                        b''.join(batch([each], offset=10 + n) for n, each in enumerate((NO_OP, NO_OP, config))))
    made.write_metadata(Path(name), f'{13:020}-{snapshot_epoch:010}.checkpoint', made.checkpoint([], state, snapshot_epoch))
    return f'{name}@11'


def test_a_snapshot_of_another_epoch_is_not_rewound():
    assert 'kept' in kmeta('topics', '--partial', late_node('a', '1')).stdout
    kmeta('topics', '--partial', late_node('b', '1', snapshot_epoch=2), statuses=(2,))


def test_unknown_values_of_two_logs_are_not_equal():
    kmeta('diff', late_node('a', '1'), late_node('b', '2'), statuses=(2,))
