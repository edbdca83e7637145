# SPDX-License-Identifier: Apache-2.0
"""kmeta report --summary: a line for each cause, every event in exactly one entry, and no harm folded away."""
import json
import re
import shutil
import tarfile
from collections import Counter
from fnmatch import fnmatchcase
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch, split
from kit.commands import TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

pytestmark = pytest.mark.sweep
MINUTE = 60_000
RANKS = ('note', 'warning', 'error')
FULL = TESTDATA / 'real/kraft-4.3-full'


def objects(*words):
    return [each for each in kmeta_json('report', '-q', *words, statuses=(0, 1)) if 'summary' not in each]


def summary(*words):
    return objects('--summary', *words)


def texts(*words, routine=False):
    return [entry['text'] for entry in summary(*words) if (entry['episode'] == 'routine') == routine]


# ---- a week of a real controller ----

@pytest.fixture(scope='module')
def week(tmp_path_factory):
    home = tmp_path_factory.mktemp('week')
    with tarfile.open(TESTDATA / 'aged/small-week-3.9.2.tar.xz') as archive:
        archive.extractall(home)
    return home, {each['what']: each for each in json.loads((home / 'told.json').read_text())}


@pytest.mark.parametrize('node', ['whole', 'node-1'])
def test_a_week_has_one_line_for_each_thing_that_happened(week, node):
    home, truth = week
    entries = summary('--since=2026-12-08T03:00Z', home / node)
    lines = [entry for entry in entries if entry['episode'] != 'routine']
    assert len(lines) == 13

    def line_of(what, kind, minutes=1):
        return next(line for line in lines
                    if line['episode'] == kind and abs(line['timestamp'] - truth[what]['from']) <= minutes * MINUTE)

    assert line_of('rolling_restart', 'restart')['text'].startswith(
        f'rolling restart of {truth["rolling_restart"]["count"]} brokers')
    assert f'rack {truth["zone_outage"]["rack"]}' in line_of('zone_outage', 'outage')['text']
    assert re.match(rf'broker {truth["slow_follower"]["brokers"][0]} fell out of sync 4[01] times',
                    line_of('slow_follower', 'lag')['text'])
    assert line_of('rebalance', 'rebalance', 11)['text'].startswith(
        f'{truth["rebalance"]["count"]} partitions reassigned to brokers 110, ')
    assert line_of('bulk_config', 'change')['text'].startswith(
        f'{truth["bulk_config"]["count"]} topics: {truth["bulk_config"]["key"]}=')
    for what in 'short_retention', 'allow_all', 'new_password':
        assert truth[what]['name'] in line_of(what, 'change')['text']
    isolated = line_of('isolated_leader', 'lag')
    assert isolated['text'].startswith(f'leader {truth["isolated_leader"]["brokers"][0]} lost its in-sync followers; '
                                       f'{truth["isolated_leader"]["count"]} partitions still below min.insync.replicas after ')
    assert [line for line in lines if line['ongoing']] == [isolated]


def test_the_text_of_a_week_fits_on_a_screen_and_counts_the_routine(week):
    home, truth = week
    said = kmeta('report', '--summary', home / 'node-1').stdout
    assert len(said.splitlines()) <= 40
    assert f'routine: {truth["test_topics"]["count"]} short-lived topics (it.test-*), ' in said
    assert 'kmeta report --summary -v ' in said


def test_a_filter_keeps_the_cause_of_a_matching_event(week):
    home, truth = week
    name = truth['short_retention']['name']
    assert texts('--only=setting', f'--topic={name}', home / 'node-1')[1] == f'topic {name}: retention.ms=60000 (1m)'
    assert any(text.startswith('rolling restart of 12') for text in texts('--only=isr-grown', home / 'node-1'))


# ---- any log at any pace ----

HARMS = {'unclean': lambda event: event.get('effects', {}).get('unclean'),
         'offline': lambda event: event.get('effects', {}).get('lost'),
         'log director': lambda event: event['event'] == 'directory-lost',
         'lost|loss': lambda event: re.search('lost|loss', event['detail']),
         'crash': lambda event: 'crashed' in event['detail']}


def with_pauses(lot, source, target):
    """Returns the end offset."""
    (target / METADATA).mkdir(parents=True)
    delay, pauses = 0, lot.choice(((0,), (0, 0, 0, MINUTE), (0,) * 20 + (11 * MINUTE, 31 * MINUTE, 61 * MINUTE)))
    for segment in sorted((source / METADATA).glob('*.log')):
        with open(target / METADATA / segment.name, 'wb') as out:
            for each in split(segment.read_bytes()):
                delay += lot.choice(pauses)
                out.write(each.changed(first_time=each.first_time + delay, time=each.time + delay))
    return each.end


def test_every_event_is_in_exactly_one_entry_which_shows_its_harm():
    sources = [*sorted(TESTDATA.glob('stories/*/controller')), FULL / 'node-1', TESTDATA / 'real/kraft-3.0/node-1',
               TESTDATA / 'cases/crash-and-restart']
    seen = Counter()
    for number, lot in lots(60, lambda: len(+seen) == len(HARMS)):
        log = Path(f'log-{number}')
        end = with_pauses(lot, lot.choice(sources), log)
        first = lot.randrange(end)
        words = [*lot.choice(([], [], [f'--offset={first}..{lot.randrange(first, end)}'])),
                 *lot.choice(([], [], ['--ignore=broker-unfenced,topic-made'], ['--broker=12..22'], ['--not-topic=a*,b*'])), log]
        with told(number, words):
            events, entries = objects(*words), summary(*words)
            assert sum((Counter(entry['events']) for entry in entries), Counter()) == Counter(event['event'] for event in events)
            for event in events:
                harms = [words for words, is_in in HARMS.items() if is_in(event)]
                homes = [entry for entry in entries
                         if event['event'] in entry['events'] and entry['offset'] <= event['offset'] <= entry['lastOffset']]
                assert homes, event
                assert not (harms or event['severity'] == 'error') or any(
                    RANKS.index(entry['severity']) >= RANKS.index(event['severity']) and entry['episode'] != 'routine' and
                    all(re.search(harm, entry['text']) for harm in harms) for entry in homes), (event, homes)
                seen.update(harms)
    assert set(seen) == set(HARMS)


# ---- single rules ----

def log_of(*steps):
    """A step is a record, a list of records, or minutes to wait. The cluster has brokers 1 to 3, and topics t0 to t4."""
    start = [made.feature('metadata.version', 25), *(made.broker(node, False) for node in (1, 2, 3)),
             *(record for n in range(5)
               for record in (made.topic(f't{n}', uuid(n)), made.partition(uuid(n), 0, (1, 2, 3), (1, 2, 3), 0)))]
    data, offset, time = batch(start), len(start), TIME + 120 * MINUTE
    for step in steps:
        if isinstance(step, (bytes, list)):
            records = step if isinstance(step, list) else [step]
            data, offset = data + batch(records, offset=offset, time=time), offset + len(records)
        else:
            time += int(step * MINUTE)
    shutil.rmtree('log', ignore_errors=True)
    made.write_metadata(Path('log'), f'{0:020}.log', data)
    return f'--since={len(start)}', 'log'


def uuid(number):
    return bytes([number + 1]) * 16


def isr(topic, *brokers):
    ids = made.integers(brokers)
    return b'\x01\x05\x00' + bytes(4) + uuid(topic) + bytes([1, 0, len(ids)]) + ids


def acl(number, principal, resource, operation=3):
    return made.acl(uuid(number), 2, resource, 3, principal, '*', operation, 3)


def remove_acl(number):
    return b'\x01\x13\x00' + uuid(number) + b'\x00'


def test_a_single_change_does_not_hide_in_a_bulk_change():
    bulk = [made.config(2, f't{n}', 'segment.ms', '60000') for n in range(5)]
    assert texts(*log_of(*bulk[:2], made.config(2, 't1', 'segment.ms', '1'), *bulk[2:])) == [
        '5 topics: segment.ms=60000 (1m); t0, t1, t2 and 2 more', 'topic t1: segment.ms 60000 (1m) -> 1']
    assert texts(*log_of(*bulk[:2], 11, bulk[2])) == ['topics t0, t1: segment.ms=60000 (1m)', 'topic t2: segment.ms=60000 (1m)']


def test_a_write_that_changes_nothing_is_routine():
    log = log_of(*(made.config(2, 't0', 'retention.ms', value) for value in ('5000', '5000', None, None)),
                 *[made.quota('[["user", "a"]]', 2048)] * 2, made.quota('[["user", "a"]]', 4096))
    assert texts(*log) == ['topic t0: retention.ms=5000 (5s)', 'topic t0: retention.ms removed, was 5000 (5s)',
                           'quota user:a: producer_byte_rate=2048 (2 KiB/s)',
                           'quota user:a: producer_byte_rate 2048 (2 KiB/s) -> 4096 (4 KiB/s)']
    assert texts(*log, routine=True) == ['3 writes that changed nothing']


def test_secrets_stay_hidden():
    log = log_of(*(made.config(4, '1', 'ssl.key.password', value) for value in ('hunter2', 'hunter3')))
    assert texts(*log) == ['broker 1: ssl.key.password=[hidden] (2 times in all)']
    assert 'hunter3' in texts('--show-secrets', *log)[1]


def test_a_revoked_acl_does_not_hide_among_recreated_ones():
    first = [acl(n, 'User:a', f't{n}') for n in range(5)]
    again = [*map(remove_acl, range(5)), *(acl(n + 10, 'User:a', f't{n}') for n in range(4))]
    log = log_of(*first, 20, *again, acl(20, 'User:b', 't1'), acl(21, 'User:b', 't1', 4), acl(22, 'User:c', '*'))
    assert texts(*log)[1:] == ['1 ACL removed: User:a allow read on topic t4',
                               '2 ACLs added: User:b allow read, write on topic t1',
                               '1 ACL added: User:c allow read on topic *']
    assert texts(*log, routine=True) == ['4 ACLs recreated unchanged']
    assert texts(*log_of(first[0], 20, remove_acl(0), 3, first[0]), routine=True) == []


@pytest.mark.parametrize(('count', 'minutes', 'is_routine'), [(10, 59, True), (9, 59, False), (10, 61, False)])
def test_only_many_short_lived_topics_are_routine(count, minutes, is_routine):
    log = log_of(*(made.topic(f'test-{n}', uuid(20 + n)) for n in range(count)), minutes,
                 *(made.remove_topic(uuid(20 + n)) for n in range(count)))
    assert texts(*log, routine=True) == ['10 short-lived topics (test-*)'] * is_routine
    assert any('test-0' in text and 'deleted' in text for text in texts(*log)) != is_routine


def test_a_lag_is_routine_only_if_it_is_brief_rare_harmless_and_over():
    out, back = isr(0, 1, 2), isr(0, 1, 2, 3)
    assert texts(*log_of(out, 1, back), routine=True) == ['1 brief ISR shrink']
    assert texts(*log_of(out, 3, back)) == ['broker 3 fell out of sync with leader 1; 1 partition under-replicated']
    assert texts(*log_of(*[out, 1, back, 5] * 3)) == [
        'broker 3 fell out of sync 3 times with leader 1; 1 partition under-replicated']
    assert [entry['ongoing'] for entry in summary(*log_of(out))] == [True]
    assert texts(*log_of(made.config(2, 't0', 'min.insync.replicas', '3'), out, 1, back))[1] == (
        'broker 3 fell out of sync with leader 1; 1 partition below min.insync.replicas')


@pytest.mark.long
def test_an_incident_keeps_its_line_when_there_are_too_many():
    log = log_of(*(made.config(4, '1', f'key{n}', '1') for n in range(10005)), made.partition_leader(uuid(0), 0, -1),
                 made.fence(3))
    entries = summary(*log)
    assert len(entries) == 10001
    assert [entry['episode'] for entry in entries[-3:]] == ['rest', 'change', 'outage']
    assert entries[-3]['text'] == '7 more events are not summarized; choose a shorter range'
    for form in 'markdown', 'html':
        assert 'broker 3 still down' in kmeta('report', '--summary', '-o', form, *log).stdout


@pytest.mark.long
def test_incidents_beyond_the_limit_still_show_their_harm():
    flaps = [step for _ in range(10001) for step in (made.fence(3), 1, made.unfence(3), 31)]
    entries = summary(*log_of(*flaps, made.partition_leader(uuid(0), 0, -1)))
    assert (len(entries), entries[-1]['episode'], entries[-1]['ongoing']) == (10001, 'rest', True)
    assert '1 partition still offline' in entries[-1]['text']
    assert sum(entry['fenced']['milliseconds'] for entry in entries) == 10001 * MINUTE


def test_many_values_of_one_quota_or_kind_of_acl_are_one_line():
    assert texts(*log_of(*(step for n in range(100) for step in (made.quota(f'[["user", "u{n % 2}"]]', 100 + n), 60)))) == [
        '2 quotas: producer_byte_rate set to values from 100 to 199 (100 times in all); user:u0 now 198, user:u1 now 199']
    for kind in 2, 3:
        line, = texts(*log_of(*(made.acl(uuid(n), kind, '*', 3, f'User:{n}', '*', 3, 3) for n in range(100))))
        assert line.startswith('100 ACLs added for 100 principals: User:0 allow read on ')


def test_a_deletion_is_named_among_more_than_a_screenful():
    names = [f'ci-topic-{n}' for n in range(220)]
    names[215] = 'payments'
    log = log_of(*(made.topic(name, uuid(n)) for n, name in enumerate(names, 9)), 61,
                 *(made.remove_topic(uuid(n)) for n in range(9, 229)))
    assert texts(*log)[1].startswith('220 topics: deleted; ci-topic-0, payments, ci-topic-1, ')


def test_the_last_line_about_an_item_has_its_last_change():
    for number, lot in lots(60):
        steps, values, granted = [], {}, {}
        for _ in range(lot.choice((5, 15, 80))):
            n = lot.randrange(3)
            if lot.random() < 0.5:
                values[n] = lot.choice('789')
                steps.append(made.config(2, f't{n}', 'retention.ms', values[n]))
            else:
                granted[n] = not granted.get(n)
                steps += [acl(n, f'User:u{n}', 'r') if granted[n] else remove_acl(n), 3]
        lines = texts(*log_of(*steps))
        with told(number, lines):
            assert len(lines) <= 3 * 12
            for n, value in values.items():
                assert re.search(rf't{n} now {value}|(=|-> ){value}', [line for line in lines if f' t{n}' in line][-1])
            for n, is_granted in granted.items():
                word = 'added' if is_granted else 'removed'
                assert re.search(rf'ACLs? {word}:|u{n} [^;]* now {word}', [line for line in lines if f':u{n}' in line][-1])


# ---- situations whose lines were once wrong ----

@pytest.mark.parametrize(('case', 'offset', 'is_ongoing', 'text'), [
    ('peak-gets-the-longest-time', 60, True,
     'brokers 2 and 3 restarted, and broker 1 shut down; 1 partition still offline after 2h10m; '
     '24 partitions offline for 20s; *; broker 1 still down; *'),
    ('brokers-share-an-address', 935, True, '*; 12 partitions still below min.insync.replicas after 2m20s; *'),
    ('short-outage-lasts-for-days', 100, False, 'broker 1 fenced; 12 partitions offline for at least 2m; *'),
    ('lasting-lag-is-not-ongoing', 77, True, 'leader 3 lost its in-sync followers; 10 partitions still below *'),
    ('running-move-is-called-done', 650, True, '2 partitions of topic clicks still being reassigned to broker 2; *'),
    ('removed-throttle-is-called-left', 650, False, '2 partitions of topic clicks reassigned to broker 2 from broker 1'),
    ('no-controller-is-nothing-wrong', 119, False,
     'no metadata was written for 2m54s; controller 1 elected; controller 1 started'),
    ('power-cut-lasts-seconds', 213, True,
     'no metadata was written for 3m50s; brokers 2, 3 and 4 restarted without a controlled *'
     '12 partitions offline for up to 5m5s; *'),
    ('power-cut-is-at-least-seconds', 144, False, 'no metadata was written for 1m10s; *; 2 partitions offline for up to 1m35s'),
    ('quick-power-cut-lasts-seconds', 432, False,
     'brokers 1, 2 and 3 restarted without a controlled shutdown; 6 partitions offline for up to 36s'),
    ('crash-lasts-from-its-fencing', 1181, False, 'broker 2 fenced; *offline for at least 5s; down for at least 5s; *'),
    ('clean-stop-is-a-range-of-bounds', 60, False,
     'no metadata was written for 22h25m; brokers 1, 2 and 3 restarted; 6 partitions offline'),
    ('next-restart-lengthens-the-line', 60, False,
     'no metadata was written for 45s; brokers 1, 2 and 3 restarted; 6 partitions offline'),
    ('next-restart-lengthens-the-line', 159, False, 'brokers 1, 2 and 3 restarted; 6 partitions offline'),
    ('one-stop-takes-two-lines', 58, False,
     'brokers 1 and 2 fenced; down for at least 3s; replicas stayed out of sync for at least 10h4m; restarted *'),
    ('next-restart-takes-the-lasting-lag', 72, True, 'broker 2 restarted; down for 6s; 3 partitions still under-replicated'),
    ('second-restart-hides-the-lag', 378, False, 'broker 2 restarted 2 times; *; replicas stayed out of sync for 21m14s'),
    ('restart-loop-floods-the-summary', 90, False, 'broker 1 restarted 60 times; up to 3 partitions offline for 14s at a time'),
    ('frozen-broker-is-timed-from-its-fencing', 2576, False, 'broker 2 fenced; *; down for at least 17s; *'),
    ('moved-partitions-are-called-lost', 222, False, '*; 3 partitions may have lost records with a log directory; *'),
    ('one-stop-takes-two-lines', 202, False,
     'no metadata was written for 10h; brokers 1, 2 and 3 restarted; 6 partitions offline'),
    ('slowest-broker-is-the-one-that-waited', 1124, False, 'no metadata was written for 1m11s; *offline for up to 2m33s'),
    ('stall-without-election-is-left-out', 45, False, 'no metadata was written for 2h10m'),
    ('later-restart-shifts-the-blame', 204, False, 'leader 3 lost its in-sync followers; *'),
    ('slow-catch-up-is-not-timed', 69, True, 'rolling restart of 8 *; slowest so far: broker 14, in sync after 4m31s'),
    ('new-address-is-left-out', 46, False, 'broker 2 restarted; registered with a new address'),
    ('bulk-line-hides-the-risky-change', 80, False, '21 topics: deleted; payments, ci-0, *'),
    ('summary-ends-with-the-undone-value', 160, False, 'topic orders: retention.ms 604800000 (7d) -> 1000 (1s)'),
    ('real-tools', 764, False,
     '4 partitions of topic clicks reassigned to broker 3 from broker 2; 4 other moves were cancelled; *'),
    ('real-tools', 935, False,
     'broker 2 restarted without a controlled shutdown; down for up to 2m56s; *; controller 1 elected; log writes paused for 9s'),
    ('real-tools', 1417, False, 'rolling restart of brokers 1, 2 and 3; *; registered with other supported features'),
    ('real-tools', 2828, False, 'feature eligible.leader.replicas.version: featureLevel=1'),
    ('real-tools', 3228, False, 'topics payments, main.payments: retention.ms 2592000000 (30d) -> 3600000 (1h)'),
    ('real-tools', 4984, False, 'no metadata was written for 1m10s; brokers 1, 2 and 3 restarted; *; 2 controller elections')])
def test_a_line_follows_from_the_records(case, offset, is_ongoing, text):
    node, = (TESTDATA / 'cases' / case).iterdir()
    if node.is_file():
        with tarfile.open(node) as archive:
            archive.extractall()
    lines = [each for each in summary(node if node.is_dir() else 'node')
             if each['episode'] != 'routine' and each['offset'] <= offset]
    assert fnmatchcase(lines[-1]['text'], text) and lines[-1]['ongoing'] == is_ongoing


def test_an_unregistered_broker_did_not_restart():
    assert any(fnmatchcase(text, 'broker 12 shut down; *; unregistered while down')
               for text in texts('--offset=370..595', FULL / 'node-1'))


def test_harm_is_no_aftermath_of_an_outage_that_is_over():
    entries = summary('--offset=144..411', TESTDATA / 'incidents/kraft-4.3-long')
    assert [entry['offset'] for entry in entries if entry['ongoing']] == [411]


def test_what_was_wrong_before_the_range_has_its_own_line():
    entry = summary('--since=end-1h', TESTDATA / 'cases/peak-gets-the-longest-time/node')[0]
    assert (entry['episode'], entry['ongoing'], entry['events']) == ('earlier', True, {})
    assert entry['text'].startswith('broker 1 was down at the start; 1 partition still offline after at least ')


@pytest.mark.parametrize(('first', 'last', 'time'), [
    ('14:45', '15:16', '30m26s'), ('14:14', '14:45', '29m33s'), ('14:30', '14:45', '15m')])
def test_a_range_has_its_part_of_a_pause(first, last, time):
    said = kmeta('report', '--summary', f'--time=2026-09-21T{first}:00Z..2026-09-21T{last}:00.000Z',
                 TESTDATA / 'cases/range-cuts-the-pause/node', statuses=(0, 1)).stdout
    assert said.startswith(f'No metadata was written for {time}.') and f'{time} (1h with the time outside the range)' in said


def test_a_range_inside_a_stop_counts_up_to_its_ends():
    node = TESTDATA / 'cases/clean-stop-is-a-range-of-bounds/node'
    assert '6 partitions offline for at least 38m43s;' in texts('--time=2026-09-22T12:00Z..', node)[0]
    assert '6 partitions still offline after 21h47m;' in texts('--time=..2026-09-22T12:00Z', node)[-1]


# ---- forms ----

def test_several_nodes_give_the_summary_of_their_merged_log():
    merged = summary(FULL / 'node-1', FULL / 'node-2')
    assert merged == summary(FULL / 'node-2')
    assert 'orders' in str(merged)


def test_verbose_lists_the_events_under_their_line():
    said = kmeta('report', '--summary', '-v', '--offset=138..141', FULL / 'node-1').stdout
    assert re.search(r'topic orders: partitions 6 -> 9\n {6}\S+ +@138 +topic-grown  topics/orders  partitions 6 -> 9\n', said)


def test_a_page_starts_with_the_summary():
    said = kmeta('report', '-o', 'html', FULL / 'node-1').stdout
    assert said.index('id="summary"') < said.index('id="events"')
    assert 'id="events"' not in kmeta('report', '--summary', '-o', 'html', FULL / 'node-1').stdout


def test_names_stay_text_in_a_page():
    said = kmeta('report', '-o', 'html', *log_of(made.topic('<b>x', uuid(9)))).stdout
    assert '&#60;b&#62;x' in said.partition('id="summary"')[2].partition('</details>')[0]
    assert '<b>' not in said


def test_markdown_has_a_duration_only_for_what_lasted():
    said = kmeta('report', '-o', 'markdown', FULL / 'node-1', statuses=(0, 1)).stdout
    assert ' @378 (ongoing) broker ' in said and ' @610 1 partition ' in said


@pytest.mark.parametrize('node', ['whole', 'node-1'])
@pytest.mark.long
def test_among_many_brokers_that_fell_out_of_sync_the_verdict_names_the_one_that_flapped(week, node):
    home, truth = week
    that_day, all_days = (kmeta_json('report', '-q', *words, home / node, statuses=(0, 1))[-1]['summary']['verdict']
                          for words in (['--since=2026-12-10T12:00Z', '--until=2026-12-10T18:00Z'], []))
    flapped = f'roker {truth["slow_follower"]["brokers"][0]} fell out of sync'
    assert that_day.startswith(f'B{flapped};') and f', b{flapped},' in all_days


def test_an_event_line_names_broker_0_and_calls_a_controller_one():
    said = kmeta('report', '-o', 'html', *log_of(made.broker(0, False), 1, made.fence(0)), statuses=(0, 1)).stdout
    assert 'broker fenced  broker 0' in said
    said = kmeta('report', '-o', 'html', FULL / 'node-1', statuses=(0, 1)).stdout
    assert 'controller elected  controller 1' in said and 'controller registered  controllers ' in said


def test_an_event_line_names_at_most_32_brokers():
    brokers = range(10, 50)
    said = kmeta('report', '-o', 'html', *log_of(*(made.broker(node, False) for node in brokers)), statuses=(0, 1)).stdout
    assert f'brokers {", ".join(map(str, brokers[:32]))}, ... (40 events' in said


def test_a_line_of_several_entities_has_no_description_that_only_one_has():
    for second, has_one in (8, True), (3, False):
        log = log_of(made.broker(7, False), made.broker(8, False), isr(0, 1, 2), made.fence(7), made.fence(second))
        said = kmeta('report', '-o', 'html', *log, statuses=(0, 1)).stdout
        assert bool(re.search(rf'brokers 7, {second} \(2 events\)(  [^<]*)?;', said)[1]) == has_one
    said = kmeta('report', '-o', 'html', TESTDATA / 'situations/all-brokers-down/node-1', statuses=(0, 1)).stdout
    assert 'brokers 12, 11, 13 (3 events): 4 leaders moved' in said


@pytest.mark.parametrize(('in_sync', 'is_routine'), [((1, 2), True), ((1,), False)])
def test_a_short_lived_topic_that_rejects_writes_is_no_routine(in_sync, is_routine):
    log = log_of(made.config(4, '', 'min.insync.replicas', '2'),
                 *([made.topic(f'test-{n}', uuid(n)), made.partition(uuid(n), 0, (1, 2), in_sync, 0)] for n in range(20, 30)),
                 1, *(made.remove_topic(uuid(n)) for n in range(20, 30)))
    assert any('short-lived' in text for text in texts(*log, routine=True)) == is_routine


def test_an_error_without_leaderless_partitions_has_the_peak_of_under_replicated_ones():
    said = kmeta('report', '-o', 'html', TESTDATA / 'situations/rack-down/node-1', statuses=(0, 1)).stdout
    assert re.search(r'error</td>.* brokers 12, 13 \(2 events\).*; peak: 5 under-replicated<', said)


def test_more_brokers_return_than_are_remembered():
    brokers = range(2_000_000_000, 2_000_001_100)
    log = log_of(isr(0, 1, 2), *(made.broker(node, True) for node in brokers), *map(made.unfence, brokers), isr(0, 1, 2, 3))
    causes = Counter(event['event'] for event in objects(*log))
    assert (causes['broker-unfenced'], causes['isr-grown']) == (len(brokers), 1)
