# SPDX-License-Identifier: Apache-2.0
"""Checks kmeta diff --summary against the full list of changes, and a series against its pairs."""
import re
import shutil

import pytest
from kit import made
from kit.batches import METADATA, batch, end_of
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json, shell
from kit.trials import lots, told

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
TOPIC, LITERAL, PREFIXED, READ, WRITE, ALLOW = 2, 3, 4, 3, 4, 3
A, B, C, D = (bytes([n]) * 16 for n in range(1, 5))
ORDERS = [made.topic('orders', A), made.partition(A, 0, [1, 2], [1, 2], 0)]


def lines(*words):
    return kmeta('diff', *words, statuses=(0, 1)).stdout.splitlines()


def objects(*words):
    return kmeta_json('diff', *words, statuses=(0, 1))


def snapshot(folder, offset, records):
    path = folder / f'{offset:020}-0000000001.checkpoint'
    path.write_bytes(made.checkpoint([], [made.feature('metadata.version', 20), *records], 1))
    return path


def entries(*words):
    return [' '.join(line.split()) for line in lines('--summary', *words) if line.startswith(('  ', 'not'))]


def grant(uuid, operation, name='orders', pattern=LITERAL):
    return made.acl(uuid, TOPIC, name, pattern, 'User:bob', '*', operation, ALLOW)


def check_is_named(change, summary):
    key, fields = change['key'], change['fields']
    topics = {each['name']: each['fields'] for each in summary if each['entity'] == 'topic'}
    if change['entity'] == 'topic' or 'replicas' in fields:
        assert key['topic'] in topics
    if key.get('resourceType') == 'topic':
        assert topics[key['resource']][key['name']] == fields['value']


def test_every_change_is_on_a_line_or_in_a_count():
    logs = [NODE / METADATA, *sorted(TESTDATA.glob(f'stories/*/**/{METADATA}'))]
    ends = {log: end_of(log) for log in logs}
    kinds = set()
    for number, lot in lots(60):
        log = lot.choice(logs)
        words = [f'{log}@{lot.randrange(ends[log])}' for _ in range(2)]
        words += lot.choice([[], [], ['--broker=11'], ['--not-topic=o*'], ['--ignore=partitionEpoch'], ['--by-name']])
        with told(number, words):
            changes, summary = objects(*words), objects('--summary', *words)
            assert sum(each['changes'] for each in summary) == len(changes)
            kinds |= {change['entity'] for change in changes}
            assert all(each['text'] for each in summary if each['change'] == 'changed')
            if '--by-name' in words:
                continue
            details = {line[6:] for line in lines('--summary', '-v', *words) if line.startswith(' ' * 6)}
            assert details == {re.sub(r'  \(a.*\)$', '', line) for line in lines('-v', *words)}
            for change in changes:
                check_is_named(change, summary)
            offline = sum(change['fields'].get('leader', [0, 0])[1] == -1 for change in changes)
            assert offline == sum(each['fields']['partitions'] for each in summary if each['name'] == 'offline')
    assert 'partition' in kinds


@pytest.mark.parametrize(('before', 'after', 'expected'), [
    ([*ORDERS, grant(C, READ)], [made.topic('orders', B), made.partition(B, 0, [1, 2], [1, 2], 0), grant(C, READ)],
     ['! orders deleted and recreated']),
    ([*ORDERS, made.config(TOPIC, 'orders', 'retention.ms', '1')], [], ['- orders 1 partition, RF 2']),
    (ORDERS, [ORDERS[0], made.partition(A, 0, [1, 3], [1], 1)],
     ['! under-replicated 1 partition missing broker 3: orders/0',
      '~ orders 1 partition reassigned from broker 2 to broker 3']),
    ([ORDERS[0], made.partition(A, 0, [1], [1], 1), made.partition(A, 1, [2], [2], 2)],
     [ORDERS[0], made.partition(A, 0, [2], [2], 3), made.partition(A, 1, [1], [1], 4)],
     ['~ orders 2 partitions reassigned among brokers 1 and 2']),
    (ORDERS, [ORDERS[0], made.partition(A, 0, [1, 2], [2, 1], 1)],
     ['~ imbalance 0 -> 1 partitions not on their preferred leader; broker 1 leads 1 -> 0',
      'not listed: 1 leader change (-v lists everything)']),
    (ORDERS, [*ORDERS, made.config(TOPIC, 'orders', 'retention.ms', '60480000'),
              made.config(TOPIC, 'orders', 'segment.bytes', '1610612736')],
     ['~ orders retention.ms=60480000 (16h48m); segment.bytes=1610612736 (1.5 GiB)']),
    ([made.config(4, '1', 'ssl.key.password', 'one')], [made.config(4, '1', 'ssl.key.password', 'two')],
     ['~ broker/1 ssl.key.password changed']),
    ([], [grant(A, WRITE), grant(B, READ), grant(C, READ, pattern=PREFIXED)],
     ['+ User:bob allow read, write on topic orders', '+ User:bob allow read on topic orders (prefixed)']),
    ([grant(A, READ), grant(B, WRITE)], [grant(C, READ)],
     ['- User:bob allow write on topic orders', 'not listed: 1 ACL recreated unchanged (-v lists everything)']),
    ([grant(A, READ), grant(B, READ)], [grant(A, READ)], ['not listed: 1 duplicate ACL (-v lists everything)']),
    ([made.broker(1, False, A, B)], [made.broker(1, False, B, A)], []),
    ([made.broker(1, False, A, B)], [made.broker(1, True, B, A)], ['~ 1 fenced']),
])
def test_wording(tmp_path, before, after, expected):
    assert entries(snapshot(tmp_path, 10, before), snapshot(tmp_path, 20, after)) == expected


def topics(count, replica=1, epoch=0):
    ids = [(1 + number).to_bytes(16, 'big') for number in range(count)]
    return [record for number, uuid in enumerate(ids)
            for record in (made.topic(f't{number:03}', uuid), made.partition(uuid, 0, [replica], [replica], epoch))]


def configs(numbers, name, value):
    return [made.config(TOPIC, f't{number:03}', name, value) for number in numbers]


def names(count):
    return ', '.join(f't{number:03}' for number in range(count))


@pytest.mark.parametrize(('before', 'after', 'expected'), [
    (topics(3), topics(3) + configs(range(3), 'preallocate', 'true'), [f'~ t00{n} preallocate=true' for n in range(3)]),
    (topics(4), topics(4) + configs(range(4), 'preallocate', 'true') + configs([1], 'retention.ms', '5'),
     ['~ t001 retention.ms=5', '~ 4 topics preallocate=true: t000, t001, t002, ...']),
    (topics(4) + configs([0], 'max.message.bytes', '1'), topics(4) + configs(range(4), 'max.message.bytes', '9'),
     ['~ 4 topics max.message.bytes=9: t000, t001, t002, ...']),
    (topics(5) + configs(range(4), 'retention.ms', '1') + configs([4], 'retention.ms', '9'),
     topics(5) + configs(range(5), 'retention.ms', '5'),
     ['~ t004 retention.ms 9 -> 5', '~ 4 topics retention.ms 1 -> 5: t000, t001, t002, ...']),
    (topics(13), topics(13) + configs(range(13), 'retention.ms', '5'), [f'~ 13 topics retention.ms=5: {names(13)}']),
    (topics(5), topics(5, 2, 3), ['~ 5 topics 5 partitions reassigned from broker 1 to broker 2: t000, t001, t002, ...']),
    ([], topics(4), ['+ 4 topics 1 partition, RF 1: t000, t001, t002, ...']),
    (topics(12), [], [f'- t{n:03} 1 partition, RF 1' for n in range(12)]),
    (topics(300), [], [f'- 300 topics 1 partition, RF 1: {names(198)}, ...']),
    ([made.broker(n, False) for n in range(4)], [made.broker(n, True) for n in range(4)], ['~ 4 brokers fenced: 0, 1, 2, 3']),
    ([made.acl(bytes([n + 1]) * 16, TOPIC, 'a', LITERAL, f'User:{n}', '*', READ, ALLOW) for n in range(4)], [],
     ['- 4 principals allow read on topic a: User:0, User:1, User:2, ...']),
    ([], [made.acl(bytes([n + 1]) * 16, TOPIC, 'a', LITERAL, f'User:{n}', '*', READ, ALLOW) for n in range(4)],
     [f'+ User:{n} allow read on topic a' for n in range(4)]),
    (topics(13) + configs(range(13), 'retention.ms', '50'),
     topics(13) + [configs([n], 'retention.ms', str(61 - n))[0] for n in range(11)] + configs([11], 'retention.ms', '70') +
     configs([12], 'retention.ms', '5'),
     ['~ 13 topics retention.ms set to values from 5 to 70, was 50: t012 now 5, t000 now 61, t001 now 60, ...']),
    ([], [made.acl(bytes([n + 1]) * 16, TOPIC, name, LITERAL, 'User:u', '*', READ, ALLOW)
          for n, name in enumerate('abcdefghijkl*')],
     ['+ 1 principal 13 rules: User:u allow read on topic *; User:u allow read on topic a; User:u allow read on topic b, ...']),
])
def test_equal_changes_share_a_line(tmp_path, before, after, expected):
    assert entries(snapshot(tmp_path, 10, before), snapshot(tmp_path, 20, after)) == expected


def test_a_group_expands_and_json_has_none(tmp_path):
    files = (snapshot(tmp_path, 10, topics(4)),
             snapshot(tmp_path, 20, topics(4) + configs(range(4), 'preallocate', 'true') + configs([1], 'retention.ms', '5')))
    assert [each['name'] for each in objects('--summary', *files)] == names(4).split(', ')
    assert lines('--summary', '-v', '--limit=2', *files)[-5:] == [
        '  ~ 4 topics  preallocate=true: t000, t001, t002, ...', '    t000  preallocate=true',
        '      + configs/topic/t000/preallocate  value=true', '    t001  preallocate=true', '    and 2 more']


@pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without the terminal UI')
def test_the_terminal_ui_expands_a_group(tmp_path):
    files = snapshot(tmp_path, 10, topics(5)), snapshot(tmp_path, 20, topics(5) + configs(range(5), 'preallocate', 'true'))

    def shown(keys):
        screen = kmeta('browse', '--print', '--size=100x20', f'--command={keys}', *files).stdout
        return ['5 topics' in screen, 't004  preallocate=true' in screen, 'configs/topic/t004/' in screen]

    assert shown('j') == [True, False, False]
    assert shown('j<Enter>') == [True, True, False]
    assert shown('j<Enter>G<Enter>') == shown('/topic/t004<Enter>') == [True, True, True]


def test_topics_include_their_growth():
    assert entries('--only=topics', f'{NODE}@138', f'{NODE}@141') == ['~ orders partitions 6 -> 9']
    assert not entries('--exclude=orders', f'{NODE}@138', f'{NODE}@141')


def test_a_restart_changes_no_features():
    [change] = objects('--only=brokers', f'{NODE}@1147', f'{NODE}@1148')
    assert list(change['fields']) == ['incarnationId', 'brokerEpoch', 'inControlledShutdown']


def test_two_clusters_match_without_the_prefix(tmp_path):
    mirror = [made.topic('eu.orders', B), made.partition(B, 0, [7], [7], 0), grant(D, READ, 'eu.orders'),
              made.config(TOPIC, 'eu.orders', 'retention.ms', '5')]
    assert entries('--by-name', '--prefix=eu.', snapshot(tmp_path, 10, ORDERS), snapshot(tmp_path, 20, mirror)) == [
        '~ orders RF 2 -> 1; retention.ms=5', '+ User:bob allow read on topic orders']


def test_a_series_is_sorted_and_skips_equal_and_corrupt_snapshots(tmp_path):
    files = [snapshot(tmp_path, offset, records) for offset, records in [(40, []), (20, ORDERS), (10, []), (30, ORDERS)]]
    assert [re.sub(r' \(.*?\)', '', line) for line in lines('--name-only', '--summary', *files)] == [
        '@10 -> @20', 'topics/orders', '', '@30 -> @40', 'topics/orders']
    found = objects(*files)
    assert [each for each in found if 'from' not in each] == objects(files[2], files[1]) + objects(files[3], files[0])
    files[1].write_bytes(files[1].read_bytes()[:-9])
    found = kmeta_json('diff', *files, statuses=(2,))
    assert [(each['from']['offset'], each['to']['offset']) for each in found if 'from' in each] == [(10, 30), (30, 40)]


def test_a_name_after_two_states_is_not_a_series():
    done = kmeta('diff', f'{NODE}@snapshot', NODE, 'payments', statuses=(2,))
    assert not done.stdout and 'use --topic' in done.stderr


def test_a_directory_alone_starts_at_its_snapshot(tmp_path):
    assert lines(NODE) == lines(f'{NODE}@snapshot', NODE) != []
    (tmp_path / f'{0:020}.log').write_bytes(batch(ORDERS))
    assert 'has no snapshot' in kmeta('diff', tmp_path, statuses=(2,)).stderr


def test_a_further_loss_of_the_isr_is_listed(tmp_path):
    was, now = (snapshot(tmp_path, n, [ORDERS[0], made.partition(A, 0, [1, 2, 3], isr, n)]) for n, isr in ((1, [1, 2]), (2, [1])))
    assert entries(was, now)[0].startswith('! under-replicated')


def test_a_removal_and_an_addition_make_a_change(tmp_path):
    was, now = (snapshot(tmp_path, n, [made.config(4, '1', name, '4')])
                for n, name in ((1, 'background.threads'), (2, 'num.io.threads')))
    assert entries(was, now)[0].startswith('~')


def test_only_topics_hides_no_new_replica(tmp_path):
    files = snapshot(tmp_path, 1, ORDERS), snapshot(tmp_path, 2, [ORDERS[0], made.partition(A, 0, [1, 2, 3], [1, 2, 3], 1)])

    def on_terminal(options):
        return shell(f'script -qec "kmeta diff --no-pager --color=never {options} *.checkpoint" /dev/null',
                     statuses=(0, 1)).stdout

    assert 'replicas [1,2] -> [1,2,3]' in kmeta('diff', '--only=topics', *files, statuses=(1,)).stdout
    assert on_terminal('--only=topics').splitlines() == lines('--summary', '--only=topics', *files)
    assert 'no differences' in on_terminal('--exclude=orders')
    assert 'no differences' not in on_terminal('--only=topics -v')
    assert not kmeta('diff', '--only=topics', snapshot(tmp_path, 0, []), files[0], statuses=(1,)).stderr


def test_unknown_is_never_equal():
    shutil.copytree(NODE / METADATA, 'late', ignore=shutil.ignore_patterns(f'{0:020}*'))
    shutil.copytree('late', 'bare', ignore=shutil.ignore_patterns('*.checkpoint'))
    assert 'cannot tell' in kmeta('diff', '--partial', '--only=topic', 'late@end-1d', 'late', statuses=(2,)).stderr
    kmeta('diff', '--partial', 'bare@1173', 'bare')
    assert 'cannot tell' in kmeta('diff', '--partial', 'bare@67', 'bare@145', statuses=(2,)).stderr
    assert 'min.insync.replicas' in kmeta('diff', '--partial', '--only=topic', 'bare@727', 'bare@728', statuses=(1,)).stdout
    removals = [record['offset'] for record in kmeta_json('dump', '--type=REMOVE*,CONFIG', 'bare')]
    for number, lot in lots(100):
        first = lot.choice(removals)
        points = lot.sample([first, first + lot.choice([1, 30])], 2)
        only = lot.choice(['--only=topic', '--only=config', '--only=acl', '--utc'])
        with told(number, [only, *points]):
            if not kmeta('diff', '--partial', only, *(f'bare@{point}' for point in points), statuses=None).returncode:
                kmeta('diff', only, *(f'{NODE}@{point}' for point in points))


def test_a_dump_without_its_start_names_the_way_out(tmp_path):
    (tmp_path / 'late.json').write_text(kmeta('dump', '--json', '--since=730', NODE).stdout)
    assert 'dump --checkpoint' in kmeta('diff', 'late.json', NODE, statuses=(2,)).stderr


def test_a_partition_without_replicas_counts_wherever_it_is(tmp_path):
    before = snapshot(tmp_path, 10, [])
    found = set()
    for empty in range(3):
        replicas = [[] if number == empty else [1, 2] for number in range(3)]
        partitions = [made.partition(A, number, each, [1], 0) for number, each in enumerate(replicas)]
        after = snapshot(tmp_path, 20, [made.topic('orders', A), *partitions])
        found |= {line for line in lines('--summary', before, after) if '3 partitions' in line}
    assert len(found) == 1


def test_acls_of_which_only_the_ids_are_known_are_not_counted_as_principals(tmp_path):
    removals = [b'\x01\x13\x00' + bytes([n]) * 16 + b'\x00' for n in range(1, 25)]
    (tmp_path / f'{1000:020}.log').write_bytes(batch([made.NO_OP], offset=1000) + batch(removals, offset=1001))
    snapshot(tmp_path, 1025, [])
    assert [each.split(':')[0] for each in entries('--partial', f'{tmp_path}@1001', tmp_path)] == ['- 24 ACLs details unknown']
