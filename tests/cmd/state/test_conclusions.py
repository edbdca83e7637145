# SPDX-License-Identifier: Apache-2.0
"""The commands name the broker that failed, count every harm, and conclude nothing from an unknown value."""
import csv
import json
import re
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch, batches, compact
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

CASES = TESTDATA / 'cases'
ISOLATED = CASES / 'followers-are-blamed-for-their-leader'
LOG = TESTDATA / 'real/kraft-4.3-full/node-1'
CALM = 'No broker was fenced, and no partition lost its leader'


def node_of(case):
    return CASES / case / 'node'


def report(*words):
    """Returns the events by offset, and the summary."""
    *events, last = kmeta_json('report', *words)
    return {event['offset']: event for event in events}, last['summary']


# ---- the report ----


@pytest.mark.parametrize(('words', 'verdict'), [
    ([ISOLATED / 'after'], 'Leader 3 lost its in-sync followers, 6 partitions were below min.insync.replicas;'),
    ([node_of('flapping-is-nothing-wrong')], 'Broker 2 fell out of sync, 9 partitions were below min.insync.replicas;'),
    ([node_of('no-controller-is-nothing-wrong')], 'No metadata was written for 2m54s;'),
    ([node_of('short-outage-lasts-for-days')], '12 elections were unclean, partitions lost their leader 13 times, brokers were'),
    (['--since=end-5m', node_of('routine-lag-is-the-verdict')], CALM),
    (['--since=end-5m', node_of('lasting-lag-is-not-ongoing')], '20 partitions were below min.insync.replicas;'),
    (['--until=100', node_of('flapping-is-nothing-wrong')], CALM),
    (['--since=300', node_of('one-loss-is-counted-twice')], '1 partition may have lost records, 1 broker crashed;'),
    (['--offset=385..392', node_of('rewound-crash-is-nothing-wrong')], 'No broker is known to have been fenced'),
    (['--offset=378..392', node_of('rewound-crash-is-nothing-wrong')], '1 broker crashed;'),
    (['--offset=160..171', node_of('rewound-disk-failure-is-nothing-wrong')], '1 log directory was lost;'),
    (['--offset=156..157', node_of('rewound-data-loss-is-a-restart')], '1 partition may have lost records;'),
    (['--offset=103', node_of('rewound-unclean-election-is-clean')], 'Data loss cannot be ruled out;')])
def test_the_verdict_counts_every_harm_once(words, verdict):
    assert report(*words)[1]['verdict'].startswith(verdict)


def test_an_event_names_the_leader_that_dropped_several_followers():
    assert report(ISOLATED / 'after')[0][126]['detail'] == 'leader 3 dropped several followers'


@pytest.mark.parametrize(('case', 'offset', 'expected'), [
    ('rewound-crash-is-nothing-wrong', 380, ('broker-restarted', 'error')),
    ('rewound-disk-failure-is-nothing-wrong', 164, ('directory-lost', 'error')),
    ('rewound-data-loss-is-a-restart', 156, ('broker-restarted', 'error')),
    ('rewound-disk-failure-is-nothing-wrong', 134, ('broker-restarted', 'warning')),
    ('rewound-unclean-election-is-clean', 103, ('reassignment-changed', 'warning'))])
def test_an_event_before_the_oldest_snapshot_is_judged_by_its_records(case, offset, expected):
    events, summary = report(node_of(case))
    assert (events[offset]['event'], events[offset]['severity']) == expected
    assert summary['underMinIsr']['unknown'] == ['partitions', 'milliseconds']


def test_a_loss_in_another_distribution_assumes_apache_kafka():
    assert 'assumes Apache Kafka' in report('--accept-unknown', node_of('move-on-shared-storage-is-data-loss'))[1]['verdict']
    assert 'assumes Apache Kafka' not in report(node_of('one-loss-is-counted-twice'))[1]['verdict']


# ---- history ----


def test_an_election_that_may_have_lost_records_is_not_called_clean():
    words = '--unclean', '--offset=103', node_of('rewound-unclean-election-is-clean')
    election, = kmeta_json('history', *words)
    assert (election['unclean'], election['unknown']) == (True, ['unclean'])
    assert kmeta('history', *words).stdout.endswith('  possibly unclean\n')
    assert [row['unclean'] for row in csv.DictReader(kmeta('history', '-o', 'csv', *words).stdout.splitlines())] == ['?']
    if (BIN / 'kmeta-sql').exists():
        assert kmeta_json('sql', words[-1], 'select unclean from history where "offset" = 103') == [{'unclean': None}]


# ---- problems ----


def causes(*words):
    return {each['cause']: each for each in kmeta_json('image', '--problems', *words)[-1]['summary']['causes']}


def cause_lines(*words):
    return re.findall('^(?:error|warning): .*', kmeta('image', '--problems', *words).stdout, re.MULTILINE)


def test_every_command_names_the_leader_that_cannot_be_reached():
    during = ISOLATED / 'during'
    assert [each['problems'] for each in causes(during).values()] == [{'under-min-isr': 6}]
    for words in ([], ['image', '--problems'], ['image', '--restart']):
        assert 'broker 3 has lost its in-sync followers' in kmeta(*words, during).stdout
    entry, = summary(f'{during}@end-15s', during)
    assert entry['fields'] == {'partitions': 6, 'brokers': [1, 2, 4], 'leaders': [3]}
    assert entry['text'].startswith('6 partitions led by broker 3, which lost its followers:')


def test_the_leader_of_a_stopped_broker_is_not_blamed():
    assert [name for name in causes(f'{LOG}@578') if name.startswith('brokers')] == ['brokers/12']


def test_an_unknown_config_is_no_problem():
    assert not causes('--partial', f'{node_of("unknown-config-is-called-invalid")}@73')


def test_a_problem_that_began_with_an_unknown_value_has_no_date():
    *found, _ = kmeta_json('image', '--problems=under-min-isr', '--partial', f'{node_of("rewound-problem-starts-too-early")}@450')
    assert [each.keys() & {'since', 'sinceBefore'} for each in found] == [set()] * 3


def test_a_config_of_another_distribution_is_a_note_without_a_command():
    cause = causes(node_of('config-of-a-distribution-is-to-be-deleted'))['settings/diskless.enable']
    assert (cause['severity'], cause['command'], cause['problems']) == ('note', '', {'setting-unrecognized': 2})


# ---- made-up clusters ----


def write_cluster(name, brokers, partitions, fenced=(), topics=1):
    """`partitions` has pairs of replicas and ISR, which go to the topics in turn. The first in the ISR leads."""
    uuids = [bytes([1 + number]) * 16 for number in range(topics)]
    records = [made.feature('metadata.version', 20), *(made.broker(node, node in fenced) for node in brokers),
               *(made.topic(f't{number or ""}', uuid) for number, uuid in enumerate(uuids)),
               *(made.partition(uuids[number % topics], number // topics, *each, 0) for number, each in enumerate(partitions))]
    Path(name).write_bytes(made.checkpoint([], records, 1))
    return name


def place(lot, brokers):
    """Each broker leads some partitions with each pair of its next neighbours."""
    rings = ([brokers[(first + step) % len(brokers)] for step in range(len(brokers))] for first in range(len(brokers)))
    return [[ring[0], *lot.sample(ring[1:], 2)] for ring in rings for _ in range(12 * len(brokers))]


def test_the_broker_at_fault_is_named_despite_other_trouble():
    for number, lot in lots(60):
        brokers = lot.sample(range(1, 50), lot.randrange(5, 9))
        leaders, slow, fenced, restarting = (brokers[at:at + lot.randrange(2)] for at in range(4))
        slow = slow or brokers[4:5] * (not leaders)
        layout, partitions = place(lot, brokers), []
        for replicas in layout:
            isr = [node for node in replicas if node not in fenced + restarting] or replicas
            is_busy = lot.random() < 0.7
            partitions.append((replicas, isr[:1] if isr[0] in leaders and is_busy else
                               [node for node in isr if node == isr[0] or node not in slow or not is_busy]))
        stray = next((each for each in partitions if len(each[1]) == 3 and each[1][0] not in leaders), None)
        strays = [stray[1].pop()] if stray and lot.random() < 0.5 else []
        with told(number, [f'{brokers=} {leaders=} {slow=} {fenced=} {restarting=} {strays=}']):
            after = write_cluster('after.checkpoint', brokers, partitions, fenced)
            named = {name for name in causes(after) if name.startswith('brokers')}
            assert {name for name in named if name.endswith('followers')} == {f'brokers/{node}/followers' for node in leaders}
            assert {f'brokers/{node}/lag' for node in slow} <= named
            assert named <= {f'brokers/{node}{part}' for nodes, part in (
                (leaders, '/followers'), (slow + restarting + strays, '/lag'), (fenced, '')) for node in nodes}
            before = write_cluster('before.checkpoint', brokers, [(each, each) for each in layout])
            assert summary(before, after)[0]['fields'].get('leaders', []) == leaders


def test_followers_that_restarted_together_do_not_blame_their_leader():
    partitions = [([1, 2, 3], [1]), ([2, 3, 1], [1]), ([3, 1, 2], [1, 2, 3])]
    assert list(causes(write_cluster('a.checkpoint', [1, 2, 3], partitions))) == ['brokers/2/lag']


@pytest.mark.parametrize(('behind_one', 'blamed'), [(2, True), (1, False)])
def test_a_leader_is_blamed_for_followers_with_two_thirds_of_their_lag_behind_it(behind_one, blamed):
    partitions = [*[([1, 3, 4], [1])] * behind_one, ([2, 3, 5], [2, 5]), ([5, 4, 2], [5, 2]), ([3, 4, 1], [3, 4, 1]),
                  ([4, 3, 2], [4, 3, 2])]
    assert ('brokers/1/followers' in causes(write_cluster('a.checkpoint', [1, 2, 3, 4, 5], partitions))) == blamed


def test_a_follower_that_is_in_sync_in_only_one_of_many_topics_counts_against_its_leader():
    partitions = [*[([3, 5], [3, 5])] * 50, ([1, 3, 4], [1]), ([3, 4], [3, 4]), *[([3, 5], [3, 5])] * 50]
    state = write_cluster('a.checkpoint', [1, 3, 4, 5], partitions, topics=len(partitions))
    assert list(causes(state)) == ['brokers/1/followers']


def test_two_followers_that_lag_behind_two_leaders_are_blamed_themselves():
    partitions = [([1, 3, 4], [1]), ([2, 3, 4], [2]), ([3, 4, 1], [3, 4, 1]), ([4, 3, 2], [4, 3, 2])]
    assert list(causes(write_cluster('a.checkpoint', [1, 2, 3, 4], partitions))) == ['brokers/3/lag']


@pytest.mark.parametrize(('count', 'down', 'behind'), [
    (3, ['broker 1 is down', 'broker 2 is down', 'broker 3 is down'],
     ['broker 1 is behind', 'broker 2 is behind', 'broker 3 is behind']),
    (4, ['brokers 1, 2, 3, 4 are down'], ['brokers 1, 2, 3, 4 are behind']),
    (14, ['brokers 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12 and 2 more are down'],
     ['brokers 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12 and 2 more are behind'])])
def test_many_brokers_with_the_same_trouble_share_a_line_only_in_text(count, down, behind):
    troubled, brokers = range(1, count + 1), [*range(1, count + 1), 50, 51]
    partitions = [([50, 51, node], [50, 51]) for node in troubled]
    for fenced, part, expected in (troubled, '', down), ((), '/lag', behind):
        state = write_cluster('a.checkpoint', brokers, partitions, fenced)
        *findings, _ = kmeta_json('image', '--problems=under-replicated', state)
        assert [each['cause'] for each in findings] == list(causes(state)) == [f'brokers/{node}{part}' for node in troubled]
        assert [line.split(': ')[1] for line in cause_lines(state)] == expected


def test_each_broker_that_is_gone_has_its_own_command_in_json():
    node = node_of('json-causes-lose-their-brokers')
    steps = kmeta_json('info', node)[-1]['summary']['steps']
    for listed in causes(node).values(), steps:
        assert re.findall(r'unregister [^"]* --id (\w+)', json.dumps(list(listed))) == ['21', '22', '23', '24', '25']
    assert re.findall(r'--id (\w+)', kmeta('info', node).stdout) == ['ID']


def test_a_broker_that_has_caught_up_is_no_longer_restarting():
    assert list(causes(node_of('earlier-restart-shifts-the-blame'))) == ['brokers/3/followers']


def test_an_unclear_lag_names_both_sides_and_counts_all_partitions():
    node = node_of('behind-count-is-a-share')
    assert [each['effects'][:14] + each['next'][:5] for each in causes(node).values()] == ['24 partitions check'] * 2
    line, = cause_lines(node)
    assert line.startswith('error: leader 3 is missing followers 1, 2: 24 partitions are below')


def test_a_shared_address_comes_before_the_lags_that_it_causes():
    node = node_of('brokers-share-an-address')
    assert cause_lines(node)[0] == 'warning: brokers 2, 3, 4 advertise the same address, 127.0.0.1:9092'
    assert [line[:5] for line in cause_lines('--severity=error', node)] == ['error'] * 2
    assert 'first: give each broker its own host or port' in kmeta('info', node).stdout


@pytest.mark.parametrize(('is_fenced', 'expected'), [(False, ('address-shared', 'note')), (True, ('brokers/2', 'warning'))])
def test_a_shared_address_without_a_lag_is_a_note(is_fenced, expected):
    records = [made.feature('metadata.version', 20), made.broker(1, False),
               made.broker(2, is_fenced).replace(b'host-2', b'host-1')]
    Path('a.checkpoint').write_bytes(made.checkpoint([], records, 1))
    assert [(name, each['severity']) for name, each in causes('a.checkpoint').items()] == [expected]


def test_a_second_listener_on_localhost_is_no_shared_address():
    assert list(causes(node_of('local-listener-takes-the-blame'))) == ['brokers/3/lag']


def test_a_second_listener_does_not_hide_a_shared_address():
    node = node_of('second-listener-hides-the-shared-address')
    assert cause_lines(node)[0] == 'warning: brokers 1, 2, 3 advertise the same address, broker-a:19092'


def test_one_shared_listener_explains_a_lag_only_if_at_most_one_leader_has_followers():
    def endpoint(name, host):
        return compact(name) + compact(host) + (9092).to_bytes(2, 'big') + bytes(3)

    for number, lot in lots(60):
        shared, brokers = lot.choice((b'balancer', b'balancer', b'localhost', b'127.0.1.1')), [1, 2, 3]
        shares_all, followed = lot.random() < .3, lot.sample(brokers, lot.randrange(4))
        records = [made.feature('metadata.version', 14), made.topic('t', b't' * 16)]
        for node in brokers:
            own = endpoint(b'PLAINTEXT', b'host-%d' % node)
            listeners = [endpoint(b'PLAINTEXT', b'all') if shares_all else own, endpoint(b'SECOND', shared)]
            replicas = [node, node % 3 + 1]
            records += [made.broker(node, False).replace(made.array([own]), made.array(listeners)),
                        made.partition(b't' * 16, node - 1, replicas, replicas if node in followed else [node], 0)]
        Path('a.checkpoint').write_bytes(made.checkpoint([], records, 1))
        code = 'address-conflict' if len(followed) <= (2 if shares_all else 1) else 'address-shared'
        with told(number, [shared, shares_all, followed]):
            found = [each['problems'] for name, each in causes('a.checkpoint').items() if name.startswith('address')]
            assert found == [{code: 1}] * (shares_all or shared == b'balancer')


def test_every_output_times_a_power_cut_from_its_start():
    node = node_of('full-report-times-a-power-cut-in-seconds')
    assert re.search('(?s)back after up to 7 h.*; up to 21 h 0 min total.*orders/0  up to 7 h',
                     kmeta('report', '-v', node).stdout)
    assert re.search('back after up to 7h.*orders/0</td><td>up to 7h', kmeta('report', '-o', 'html', node).stdout, re.DOTALL)
    assert report(node)[1]['withoutLeader'].items() >= {'milliseconds': 6030, 'unknown': ['milliseconds']}.items()


def test_a_stop_does_not_hide_a_shared_address():
    assert 'brokers 1, 2, 3 advertise the same address' in kmeta('info', node_of('stop-hides-the-shared-address')).stdout


def test_more_than_three_brokers_keep_the_cause_that_all_are_down():
    brokers = [1, 2, 3, 4]
    found = causes(write_cluster('a.checkpoint', brokers, [(brokers, brokers)], fenced=brokers))
    assert [each['message'] for each in found.values()] == ['all brokers are down']


# ---- the diff summary ----


def summary(*words):
    return [each for each in kmeta_json('diff', '--summary', '--partial', *words, statuses=(1,)) if each['change'] != 'counted']


@pytest.mark.parametrize(('case', 'points', 'name', 'fields'), [
    ('summary-blames-healthy-brokers', (126, 309), 'under-replicated', {'brokers': [12]}),
    ('summary-calls-cancelled-move-done', (278, 279), 'mv', {'cancelled': {'partitions': 1, 'from': [], 'to': [2]}}),
    ('summary-hides-unclean-election', (253, 255), 'unclean-election', {'partitions': 1, 'brokers': [1]}),
    ('summary-misses-next-lagging-broker', (74, 100), 'under-replicated', {'partitions': 4, 'brokers': [21]})])
def test_the_summary_classifies_as_the_report_does(case, points, name, fields):
    entry, = (each for each in summary(*(f'{node_of(case)}@{point}' for point in points)) if each['name'] == name)
    assert fields.items() <= entry['fields'].items()


def test_the_summary_says_which_partitions_refuse_writes():
    node = node_of('diff-summary-omits-the-minimum')
    assert summary(f'{node}@40', node)[0]['text'].endswith('; 8 are below min.insync.replicas')


def test_only_a_replica_that_left_a_registered_directory_has_moved():
    node = node_of('summary-invents-directory-moves')
    assert not [each for each in summary(f'{node}@170', f'{node}@289') if each['entity'] == 'topic']
    uuid, old, new = (bytes([number]) * 16 for number in (1, 2, 3))
    for name, directories, own in ('a', (old, new), old), ('moved', (old, new), new), ('replaced', (new,), new):
        Path(name).write_bytes(made.checkpoint([], [made.feature('metadata.version', 20), made.broker(1, False, *directories),
                                                    made.topic('t', uuid), made.partition(uuid, 0, [1], [1], 0, [own])], 1))
    assert [each['text'] for each in summary('a', 'moved')] == ['1 partition moved to other log directories']
    assert [each['entity'] for each in summary('a', 'replaced')] == ['broker']


def test_only_the_same_salt_shows_a_changed_password():
    salted, late = node_of('new-salt-is-a-changed-password'), node_of('new-user-is-a-changed-password')
    assert {each['text'] for each in summary(f'{salted}@109', salted)} == {'set again with a new salt'}
    assert {each['text'] for each in summary('--only=scram', f'{late}@50', f'{late}@72')} == {
        'set; the user may be new (previous state unknown)'}
    for name in 'a', 'b':
        user = b'\x01\x0b\x00\x02u\x01\x05salt' + (b'\x02' + name.encode()) * 2 + b'\x00\x00\x10\x00\x00'
        Path(name).write_bytes(made.checkpoint([], [made.feature('metadata.version', 20), user], 1))
    assert [each['text'] for each in summary('a', 'b')] == ['password changed']


def test_logs_that_differ_in_their_first_batch_differ_at_offset_0():
    first, *rest = batches(ISOLATED / 'during' / METADATA)
    Path('other.log').write_bytes(batch([made.NO_OP]) + b''.join(each.data for each in rest))
    assert kmeta('diff', '--log', first.path, 'other.log', statuses=(1,)).stdout.startswith('the logs differ at offset 0,')


def test_a_partition_that_returns_by_an_unclean_election_has_not_recovered():
    node = node_of('summary-hides-unclean-election')
    assert [each['name'] for each in summary(f'{node}@253', f'{node}@255') if each['entity'] != 'broker'] == ['unclean-election']
