# SPDX-License-Identifier: Apache-2.0
"""kmeta report --summary accounts for each interval once: in whole logs, in ranges, and before the oldest snapshot."""
import random
import re
import struct
from collections import Counter, namedtuple
from datetime import datetime, timezone
from pathlib import Path

import pytest
from kit import made
from kit.batches import TIME, batch
from kit.commands import kmeta, kmeta_json
from kit.trials import lots, told

pytestmark = pytest.mark.sweep
SECOND, MINUTE = 1000, 60_000
FIGURES = ('withoutLeader', 'underMinIsr', 'fenced', 'paused')
TAGS = ('isr', 'leader', 'replicas', 'removing', 'adding')
TOPIC, BROKERS = bytes([7]) * 16, range(1, 6)

# A batch, with the pause before it, and what is wrong after it.
Step = namedtuple('Step', 'offset time data pause wrong snapshot')
Interval = namedtuple('Interval', 'kind first last milliseconds still')


def tagged(fields):
    return bytes([len(fields)]) + b''.join(bytes([tag, len(value)]) + value for tag, value in sorted(fields.items()))


class Cluster:
    """Writes the records that a controller would, and knows the state after each batch."""

    def __init__(self, lot):
        self.lot, self.steps, self.offset, self.time = lot, [], 0, TIME
        self.fenced, self.stopping, self.starts, self.minimum = set(), set(), Counter(), 2
        layout = [lot.sample(BROKERS, lot.choice((1, 2, 3, 3))) for _ in range(8)]
        self.partitions = [dict(zip(TAGS, (each, each[0], each, [], []))) for each in layout]
        self.write(self.snapshot())
        self.idle()

    def registration(self, node):
        record = made.broker(node, node in self.fenced)[:-2] + bytes([node in self.stopping, 0])
        return record[:7] + struct.pack('>Q', self.starts[node]) + record[15:]

    def snapshot(self):
        return [made.feature('metadata.version', 14), *map(self.registration, BROKERS), made.topic('t', TOPIC),
                made.config(2, 't', 'min.insync.replicas', str(self.minimum)),
                *(b'\x01\x03\x00' + struct.pack('>i', number) + TOPIC +
                  b''.join(made.integers(p[name]) for name in ('replicas', 'isr', 'removing', 'adding')) +
                  struct.pack('>iiib', p['leader'], self.offset, self.offset, 0) for number, p in enumerate(self.partitions))]

    def wrong(self):
        yield from (('fenced', node) for node in self.fenced)
        yield from (('away', node) for node in self.fenced | self.stopping)
        for number, p in enumerate(self.partitions):
            tests = {'withoutLeader': p['leader'] < 0, 'moving': p['adding'],
                     'underMinIsr': len(p['isr']) < min(self.minimum, len(p['replicas']))}
            yield from ((kind, number) for kind, holds in tests.items() if holds)
            yield from (('behind', number, node) for node in p['replicas'] if node not in p['isr'] + p['adding'])

    def write(self, records, wait=10, is_pause=False):
        if not records:
            return
        self.time += wait
        is_idle = records == [made.NO_OP]
        self.steps.append(Step(self.offset, self.time, batch(records, offset=self.offset, time=self.time), wait * is_pause,
                               *(self.steps[-1][-2:] if is_idle else (set(self.wrong()), self.snapshot()))))
        self.offset += len(records)

    def elect(self, wait):
        self.time += wait
        data = made.control_batch([made.leader_change(1, [1])], self.offset, 1, self.time)
        self.steps.append(self.steps[-1]._replace(offset=self.offset, time=self.time, data=data, pause=0))
        self.offset += 1

    def beat(self, time):
        for _ in range(time // 500):
            self.write([made.NO_OP], 500)

    def idle(self):
        for wait in [500] * 12 + [25 * SECOND] * self.lot.choice((0, 0, 8, 30, 80)):
            self.write([made.NO_OP], wait)

    def change(self, p, **values):
        values = {name: value for name, value in values.items() if p[name] != value}
        p.update(values)
        number = next(number for number, each in enumerate(self.partitions) if each is p)
        return b'\x01\x05\x00' + struct.pack('>i', number) + TOPIC + tagged(
            {TAGS.index(name): struct.pack('>i', value) if name == 'leader' else made.integers(value)
             for name, value in values.items()})

    def flag(self, node, tag, value):
        return b'\x01\x11\x01' + struct.pack('>iq', node, 0) + tagged({tag: struct.pack('b', value)})

    def leave(self, node):
        for p in self.partitions:
            if node in p['isr'] and p['leader'] >= 0:
                others = [each for each in p['isr'] if each != node]
                yield self.change(p, isr=others or [node], leader=[*others, -1][0] if p['leader'] == node else p['leader'])

    # ---- what can happen to a running broker ----

    def fence(self, node):
        self.fenced.add(node)
        self.write([*self.leave(node), self.flag(node, 0, 1)])

    def stop(self, node):
        self.stopping.add(node)
        self.write([self.flag(node, 1, 1), *self.leave(node)])
        self.time += 2 * SECOND
        self.fence(node)

    def restart(self, node):
        self.starts[node] += 1
        self.fenced.add(node)
        self.stopping.discard(node)
        self.write([*self.leave(node), self.registration(node)])

    def lag(self, node):
        self.write([self.change(p, isr=[each for each in p['isr'] if each != node]) for p in self.partitions
                    if node in p['isr'] and p['leader'] != node and self.lot.random() < 0.6])

    def catch_up(self, _):
        for node in set(BROKERS) - self.fenced:
            self.write([self.change(p, isr=[*p['isr'], node]) for p in self.partitions
                        if node in p['replicas'] and node not in p['isr'] + p['adding'] and p['leader'] >= 0])

    def move(self, node):
        p = self.partitions[node % 2]
        if p['adding'] and p['leader'] >= 0 and p['adding'][0] not in self.fenced:
            self.write([self.change(p, adding=[], isr=p['isr'] + p['adding'])])
        elif p['adding']:
            self.write([self.change(p, adding=[], replicas=p['replicas'][:-1])])
        elif node not in p['replicas']:
            self.write([self.change(p, adding=[node], replicas=[*p['replicas'], node])])

    def set_minimum(self, node):
        self.minimum = 1 + node % 3
        self.write([made.config(2, 't', 'min.insync.replicas', str(self.minimum))])

    def pause(self, node):
        self.write([made.NO_OP], node * 5 * MINUTE, is_pause=True)

    # ---- and to a fenced one ----

    def come_back(self, node):
        if node in self.stopping or self.lot.random() < 0.5:
            self.restart(node)
        self.fenced.remove(node)
        self.write([self.flag(node, 0, -1), *(self.change(p, leader=node) for p in self.partitions if p['isr'] == [node])])

    def run(self):
        accidents = (self.fence, self.stop, self.restart, self.lag, self.move, self.move, self.set_minimum, self.pause,
                     *[self.catch_up] * 3)
        for _ in range(self.lot.randrange(4, 25)):
            node = self.lot.choice([*BROKERS, *sorted(self.fenced)])
            (self.come_back if node in self.fenced else self.lot.choice(accidents))(node)
            self.idle()
        self.write([made.NO_OP])
        return self.steps


def intervals_of(steps, first, end):
    """Each begins at an offset from `first` to `last`. What is wrong before the range begins with it."""
    began = dict.fromkeys(steps[first - 1].wrong if first else (), first)
    for at in range(first, end):
        step = steps[at]
        if step.pause:
            yield Interval('paused', step.offset, step.offset, step.pause, False)
        began = dict.fromkeys(step.wrong, at) | began
        for key in list(began) if at == end - 1 else began.keys() - step.wrong:
            start = began.pop(key)
            yield Interval(key[0], steps[start].offset, steps[start + 1].offset - 1, step.time - steps[start].time,
                           key in step.wrong)


def figure_of(intervals, kind):
    return [sum(getattr(each, key) for each in intervals if each.kind == kind) for key in ('milliseconds', 'still')]


def sum_of(objects, kind):
    return [sum(each[kind][key] for each in objects) for key in ('milliseconds', 'still')]


def seconds_in(text):
    return sum(int(count) * {'d': 86400, 'h': 3600, 'm': 60, 's': 1}[unit] for count, unit in re.findall(r'(\d+)([dhms])', text))


def check_entry(entry, intervals):
    own = [each for each in intervals
           if entry['episode'] != 'routine' and each.first <= entry['lastOffset'] and entry['offset'] <= each.last]
    for kind in FIGURES:
        assert all(map(int.__le__, sum_of([entry], kind), figure_of(own, kind))), (kind, entry)
    assert not entry['ongoing'] or any(each.still for each in own), entry
    for state, kind in ('offline', 'withoutLeader'), ('below min.insync.replicas', 'underMinIsr'):
        claims = re.findall(rf'; (\d+) partitions? (?:still )?{state} (?:for|after) (\d\w+)', entry['text'])
        assert sum(int(count) * (seconds_in(time) - 1) for count, time in claims) * SECOND <= entry[kind]['milliseconds'], entry
    for kind, words in ('withoutLeader', 'still offline'), ('underMinIsr', 'still (below|offline)'), ('fenced', 'still down'):
        assert not entry[kind]['still'] or re.search(words, entry['text']), entry
    return own if entry['ongoing'] else []


def write_log(home, steps, snapshot_at=None):
    made.write_metadata(home, f'{steps[0].offset:020}.log', b''.join(each.data for each in steps))
    if snapshot_at:
        made.write_metadata(home, f'{steps[snapshot_at].offset:020}-{1:010}.checkpoint',
                            made.checkpoint([], steps[snapshot_at - 1].snapshot, 1))


@pytest.mark.parametrize('part', ['whole', 'range', 'rewound'])
def test_each_interval_has_one_owner(part):
    seen = set()
    for number, lot in lots(100, lambda: seen == set(FIGURES)):
        steps, log = Cluster(lot).run(), Path(f'log-{number}')
        # A pause is recognized by the no-ops before it, which a rewound log may lack.
        starts = [at for at in range(1, len(steps) - 3) if part == 'range' or not any(each.pause for each in steps[at:at + 25])]
        first = 0 if part == 'whole' else lot.choice(starts)
        end = lot.randrange(first + 2, len(steps)) if part == 'range' else len(steps) - 1
        with told(number, [f'{log}: offsets {steps[first].offset} to {steps[end].offset}']):
            write_log(log, *((steps[first:], lot.randrange(1, end - first)) if part == 'rewound' else (steps,)))
            words = '-q', f'--offset={steps[first].offset}..{steps[end].offset - 1}', log
            *entries, last = kmeta_json('report', '--summary', *words)
            totals, intervals = last['summary'], list(intervals_of(steps, first, end))
            assert totals == kmeta_json('report', *words)[-1]['summary']
            assert totals['firstOffset'] == steps[first].offset
            for kind in FIGURES:
                (time, still), (true_time, true_still) = sum_of([totals], kind), figure_of(intervals, kind)
                assert sum_of(entries, kind) == [time, still], kind
                assert 'unknown' in totals[kind] or not any('unknown' in each[kind] for each in entries), kind
                is_bound = part == 'rewound' and 'unknown' in totals[kind]
                assert still == true_still and (time <= true_time if is_bound else time == true_time), kind
                is_new = true_time and not any(totals['before'][key] for key in ('fenced', 'leaderless', 'underReplicated'))
                assert is_bound or not (is_new and totals['verdict'].startswith('No broker was fenced')), kind
                if time and ('completeFrom' in totals) == (part == 'rewound'):
                    seen.add(kind)
            for words in 'fenced', 'crashed', 'restart', 'shut down|still down':
                if re.search(words, re.split('[:;]|No broker', totals['verdict'])[0]):
                    assert any(re.search(words, each['text']) for each in entries), words
            lasting = {each for each in intervals if each.still}
            assert any(entry['ongoing'] for entry in entries) == bool(lasting)
            if part != 'rewound':
                assert lasting <= {each for entry in entries for each in check_entry(entry, intervals)}
    assert seen == set(FIGURES)


@pytest.mark.parametrize(('replicas', 'still'), [([1, 2], 1), ([1], 0)])
def test_a_broker_that_registers_in_a_rewound_log_is_new_only_without_replicas(replicas, still):
    uuid = b'topic'.ljust(16)
    state = [made.feature('metadata.version', 14), made.broker(1, False), made.broker(2, True), made.topic('t', uuid),
             made.partition(uuid, 0, replicas, [1], 0)]
    records = [made.NO_OP, made.broker(2, True), made.NO_OP, made.NO_OP]
    made.write_metadata(Path('log'), f'{100:020}.log',
                        b''.join(batch([each], offset=100 + n, time=TIME + n * SECOND) for n, each in enumerate(records)))
    made.write_metadata(Path('log'), f'{103:020}-{1:010}.checkpoint', made.checkpoint([], state, 1))
    assert kmeta_json('report', '-q', 'log')[-1]['summary']['fenced']['still'] == still


@pytest.mark.parametrize(('was_fenced', 'still'), [(False, 1), (True, 0)])
def test_a_broker_without_replicas_that_crashed_before_the_range_is_not_new(was_fenced, still):
    records = [made.feature('metadata.version', 14), made.broker(2, was_fenced), made.broker(2, True), made.NO_OP, made.NO_OP]
    made.write_metadata(Path('log'), f'{0:020}.log', b''.join(batch([each], offset=n) for n, each in enumerate(records)))
    assert kmeta_json('report', '--since=3', 'log')[-1]['summary']['fenced']['still'] == still


# ---- pauses ----

ELECTION, TOPIC_MADE = 'election', 'topic'


@pytest.mark.parametrize(('waits', 'paused'), [
    ([500] * 11 + [30_000], 30_000), ([500] * 11 + [29_999], 0), ([500] * 10 + [MINUTE], 0),
    ([500] * 500 + [MINUTE] + [500] * 500, MINUTE),
    ([500, (MINUTE, ELECTION)], MINUTE), ([(MINUTE, ELECTION)], 0),
    ([5000] * 20 + [49_000], 0), ([5000] * 20 + [50_000], 50_000),
    ([500] * 20 + [(MINUTE, TOPIC_MADE), (5 * MINUTE, TOPIC_MADE)], MINUTE)])
def test_a_gap_is_a_pause_only_where_no_ops_were_due(waits, paused):
    data, time = batch([made.feature('metadata.version', 14)]), TIME
    for offset, each in enumerate([500, *waits], 1):
        wait, what = each if isinstance(each, tuple) else (each, None)
        time += wait
        record = made.topic(f't{offset}', offset.to_bytes(16, 'big')) if what else made.NO_OP
        data += (made.control_batch([made.leader_change(1, [1])], offset, 2, time) if what == ELECTION else
                 batch([record], offset=offset, time=time))
    made.write_metadata(Path('log'), f'{0:020}.log', data)
    assert kmeta_json('report', 'log')[-1]['summary']['paused'] == {'still': 0, 'milliseconds': paused}


def clock(time):
    return datetime.fromtimestamp(time / SECOND, timezone.utc).isoformat(timespec='milliseconds').replace('+00:00', 'Z')


def test_a_range_of_times_clips_each_pause():
    for number, lot in lots(25):
        c, log = Cluster(lot), Path(f'log-{number}')
        for _ in range(3):
            c.write([made.config(2, 't', 'retention.ms', str(n)) for n in range(lot.choice((0, 0, 300)))])
            c.pause(lot.randrange(1, 9))
            c.beat(lot.choice((10, 200)) * SECOND)
        write_log(log, c.steps)
        pauses = [(each.time - each.pause, each.time) for each in c.steps if each.pause]
        for _ in range(4):
            first, last = sorted(lot.choice((lot.randint(since - 3 * SECOND, until + 3 * SECOND), since + 1, until - 1))
                                 for since, until in lot.choices(pauses, k=2))
            with told(number, [f'{log}: {clock(first)}..{clock(last)}']):
                *entries, end = kmeta_json('report', '--summary', f'--time={clock(first)}..{clock(last)}', log, statuses=(0, 1))
                paused = sum(max(min(last, until) - max(first, since), 0) for since, until in pauses)
                assert end['summary']['paused']['milliseconds'] == sum_of(entries, 'paused')[0] == paused
                assert end['summary']['verdict'].startswith('No metadata was written') == bool(paused)
                assert all(first <= each['timestamp'] <= each['lastTimestamp'] <= last for each in entries)


def test_a_range_cuts_a_pause_long_after_the_last_no_op():
    c = Cluster(random.Random(1))
    for _ in range(70):
        c.write([made.config(2, 't', 'retention.ms', '1')] * 1000)
    since = c.time
    c.pause(2)
    c.beat(10 * SECOND)
    write_log(Path('log'), c.steps)
    for end, paused in ('', 9 * MINUTE), (clock(since + 3 * MINUTE), 2 * MINUTE):
        last = kmeta_json('report', '--summary', f'--time={clock(since + MINUTE)}..{end}', 'log', statuses=(0, 1))[-1]
        assert last['summary']['paused']['milliseconds'] == paused


# ---- absences ----

def absences_in(log, steps):
    write_log(log, steps)
    return [each for each in kmeta_json('report', '--summary', log) if each.get('episode') in ('restart', 'outage', 'pause')]


def leading_broker(c):
    """The fencing of a broker that leads nothing looks like its shutdown."""
    return c.lot.choice([p['leader'] for p in c.partitions if p['leader'] >= 0])


def test_how_a_broker_left_decides_the_words_for_its_time():
    seen = set()
    for number, lot in lots(40, lambda: len(seen) == 4):
        c, way = Cluster(lot), lot.choice(('shutdown', 'crash', 'failover', 'old failover'))
        node, gap = leading_broker(c), lot.randrange(2, 20) * SECOND
        c.beat(20 * SECOND)
        since = c.time
        if 'failover' in way:
            c.elect(gap)
            c.beat(9 * SECOND if way == 'failover' else 70 * SECOND)
        since = since if way == 'failover' else c.time
        (c.stop if way == 'shutdown' else lot.choice((c.fence, c.restart)))(node)
        fenced = c.time
        c.beat(lot.randrange(5, 60) * SECOND)
        if way == 'shutdown' or lot.random() < 0.5:
            c.restart(node)
        c.fenced.remove(node)
        c.write([c.flag(node, 0, -1)])
        back = c.time
        # Later than 5%, so that the time of the absence is not that of the line.
        c.beat(20 * SECOND)
        c.write([c.change(p, leader=node) for p in c.partitions if p['leader'] < 0])
        c.catch_up(None)
        with told(number, [way]):
            line, = absences_in(Path(f'log-{number}'), c.steps)
            words, time = re.search(r'; down for (at least |up to |)(\w+)', line['text']).groups()
            assert words == {'shutdown': '', 'failover': 'up to '}.get(way, 'at least '), line
            assert seconds_in(time) == (back - since) // SECOND, line
            assert line['fenced']['milliseconds'] == back - fenced and ('unknown' in line['fenced']) == (way != 'shutdown')
            story, _, downtimes = kmeta('report', f'log-{number}').stdout.partition('affected at the end')
            assert set(re.findall(r'back after (\D*)', story) + re.findall(r'(?:\A; |t/\d  )(\D*)', downtimes)) <= {words}
            seen.add(way)


def test_the_restart_of_a_cluster_is_one_line_whatever_its_gap():
    for number, lot in lots(40):
        c, nodes = Cluster(lot), lot.sample(BROKERS, len(BROKERS))
        gap = lot.choice((6, 29, 31, 3600, 16 * 86400)) * SECOND
        older = nodes.pop() if lot.random() < 0.3 else None
        stopped = nodes[:lot.choice((0, 1, len(nodes)))]
        if not number:
            # Only a long, planned stop of all brokers has a limit on its line.
            gap, older, nodes, stopped = 16 * 86400 * SECOND, None, [*BROKERS], [*BROKERS]
        if older:
            c.stop(older)
            c.beat(6 * MINUTE)
        c.beat(20 * SECOND)
        for node in stopped:
            c.stop(node)
            c.beat(lot.choice((0, 0, 5, 40)) * SECOND)
        since = c.time
        c.elect(gap)
        c.beat(9 * SECOND)
        for node in nodes[len(stopped):]:
            c.restart(node)
        c.beat(2 * SECOND)
        for node in sorted(c.fenced):
            c.come_back(node)
        c.catch_up(None)
        with told(number, [f'gap {gap}, stopped {stopped}, older {older}']):
            *others, line = absences_in(Path(f'log-{number}'), c.steps)
            assert [each['text'].split(';')[0] for each in others] == [f'broker {older} restarted'] * bool(older), line
            assert line['timestamp'] <= since and line['paused']['milliseconds'] == gap * (gap >= 30 * SECOND)
            assert not re.search('at least|elected|slowest', line['text']), line
            assert ('unknown' in line['fenced']) == (stopped != nodes)
            for time in re.findall(r'(?:down|offline) for up to (\w+)', line['text']) if not older else ():
                assert seconds_in(time) >= gap // SECOND, line
            if stopped == nodes and gap > MINUTE * 60 and not older:
                assert len(line['text']) <= 100, line


def restart_cluster(c, gap=10 * SECOND):
    for node in BROKERS:
        c.stop(node)
    c.elect(gap)
    for node in BROKERS:
        c.come_back(node)


@pytest.mark.parametrize(('rounds', 'odd', 'lines'), [(12, None, 12), (13, None, 1), (20, 'long', 2), (20, 'lag', 2)])
def test_a_restart_loop_is_one_line_that_hides_no_lasting_harm(rounds, odd, lines):
    c = Cluster(random.Random(1))
    for number in range(rounds):
        kind = odd if number == 9 else None
        c.beat(20 * SECOND)
        restart_cluster(c, 30 * MINUTE if kind == 'long' else 10 * SECOND)
        if kind == 'lag':
            c.beat(4 * MINUTE)
        else:
            c.catch_up(None)
    texts = [each['text'] for each in absences_in(Path('log'), c.steps)]
    assert len(texts) == lines and (f'restarted {rounds - bool(odd)} times' in texts[0]) == (rounds > 12)
    assert ('replicas stayed out of sync for 5m' in texts[-1]) == (odd == 'lag')
    assert f'brokers restarted {rounds * len(BROKERS)} times' in kmeta_json('report', 'log')[-1]['summary']['verdict']


def test_the_slowest_broker_did_not_just_wait_for_a_leader():
    c = Cluster(random.Random(1))
    c.write([c.change(each, replicas=[1, 2], isr=[1, 2], leader=1) for each in c.partitions])
    c.fence(2)
    c.fence(1)
    for node, wait in (2, 10), (1, 60):
        c.beat(wait * SECOND)
        c.come_back(node)
    c.beat(10 * SECOND)
    c.catch_up(None)
    line, = absences_in(Path('log'), c.steps)
    assert 'brokers 1 and 2' in line['text'] and 'slowest' not in line['text']


def test_missing_records_are_no_pause_and_end_all_intervals():
    for number, lot in lots(20):
        steps, log = Cluster(lot).run(), Path(f'log-{number}')
        lost, found = sorted(lot.sample(range(1, len(steps) - 1), 2))
        with told(number):
            write_log(log, steps[:lost])
            write_log(log, steps[found:], 1)
            *entries, last = kmeta_json('report', '--summary', log, statuses=(2,))
            assert all(sum_of(entries, kind) == sum_of([last['summary']], kind) for kind in FIGURES)
            assert sum_of(entries, 'paused')[0] <= sum(each.pause for each in steps[:lost] + steps[found + 2:])
            assert not any(entry['ongoing'] for entry in entries if entry['offset'] < steps[lost].offset)


def test_removing_a_throttle_does_not_prolong_a_rebalance():
    c = Cluster(random.Random(1))
    for _ in range(2):
        node = next(node for node in BROKERS if node not in c.partitions[node % 2]['replicas'])
        c.write([made.config(2, 't', 'leader.replication.throttled.replicas', '*')])
        c.move(node)
        c.move(node)
        for record in made.config(2, 't', 'leader.replication.throttled.replicas', None), made.NO_OP:
            for _ in range(48):
                c.write([made.NO_OP], 25 * SECOND)
            c.write([record])
    write_log(Path('node'), c.steps)
    assert [each.get('episode') for each in kmeta_json('report', '--summary', 'node')].count('rebalance') == 2


def test_a_return_before_the_oldest_snapshot_keeps_the_known_leader():
    steps = Cluster(random.Random(116)).run()
    write_log(Path('whole'), steps)
    write_log(Path('aged'), steps[2:], len(steps) - 3)
    for log in 'whole', 'aged':
        assert any('broker 3 fell out of sync with leader 1' in each.get('text', '')
                   for each in kmeta_json('report', '--summary', log))
