# SPDX-License-Identifier: Apache-2.0
"""Holds the commands against what a real cluster did and said, action by action. See testdata/README.md."""
import csv
import json
import re

import pytest
from kit import commands
from kit.commands import BIN, TESTDATA
from kit.trials import share

# Events, and the names of the actions that may have them.
ONLY_IF = {'reassignment-done': '^(?!cancel|only reorder)', 'reassignment-cancelled': 'cancel|other targets',
           'directory-lost': 'directory fails', 'other': '^$'}
LOSSES = {'unclean-election', 'records-lost'}
FIELDS = {'leader': 'leader', 'replicas': 'replicas', 'isr': 'isr', 'adding': 'addingReplicas', 'removing': 'removingReplicas',
          'elr': 'eligibleLeaderReplicas', 'lastKnownElr': 'lastKnownElr'}
FLAGS = {'unavailable': 'unavailable', 'underReplicated': 'under-replicated', 'underMinIsr': 'under-min-isr',
         'atMinIsr': 'at-min-isr'}


def kmeta(*words):
    return commands.kmeta(*words, statuses=(0, 1)).stdout


def lines(command, *words):
    return [json.loads(line) for line in kmeta(command, '-o', 'json', *words).splitlines()]


def partitions(state, *flags):
    topics = json.loads(kmeta('image', '--kind=partition', '-o', 'json', *flags, state) or '{}').get('topics', {})
    return {f'{name}/{number}': p for name, topic in topics.items() for number, p in topic.get('partitions', {}).items()}


def in_order(partition, names):
    return [partition.get(name) if name in ('leader', 'replicas') else sorted(partition.get(name) or []) for name in names]


class Action:
    """Each method yields a question, the right answer, and that of kmeta."""

    def __init__(self, log, action, before, whole):
        self.name, self.kafka, self.meant, self.before = action['name'], action['kafka'], action['meant'], before
        self.offsets = range(action['first'], action['last'] + 1)
        self.state = f'{log}@{self.offsets.stop}'
        self.of = {source: [x for x in answer if x.get('offset') in self.offsets] for source, answer in whole.items()}
        self.summary = lines('report', f'--offset={action["first"]}..{action["last"]}', log)[-1]['summary']
        *self.problems, last = lines('image', '--problems', self.state)
        self.warned = {code for cause in last['summary']['causes'] if cause['severity'] != 'note' for code in cause['problems']}

    def having(self, *codes):
        return sorted({p['entity'].removeprefix('topics/') for p in self.problems if p['code'] in codes})

    def losses(self, meter):
        # Kafka neither marks nor counts the election that a cancelled reassignment forces.
        unclean = self.kafka[meter] - self.before.get(meter, 0) + self.meant.get('unmarked', 0)
        yield 'unclean elections in report', unclean, sum(e.get('effects', {}).get('unclean', 0) for e in self.of['report'])
        for source in {'history', 'sql'} & set(self.of):
            yield f'unclean elections in {source}', unclean, len(self.of[source])
        yield 'unclean elections in problems', unclean, sum(
            p['code'] == 'unclean-election' and p.get('since') in self.offsets for p in self.problems)
        lost = {p for p, r in self.kafka.get('records', {}).items() if r['endOffset'] in range(r['acknowledged'])}
        yield 'partitions that lost records without a warning', set(), lost - set(self.having(*LOSSES & self.warned))
        if self.meant['kind'] != 'loss':
            yield 'the verdict tells of a loss', False, 'lost records' in self.summary['verdict']

    def counts(self):
        k, after = self.kafka, self.summary['after']
        yield ('counts of report', [k['offline'], k['fenced'], k['fenced'] + k['active'], k['topicCount'], k['partitionCount']],
               [after[name] for name in ('leaderless', 'fenced', 'brokers', 'topics', 'partitions')])
        yield 'fenced brokers in problems', k['fenced'], len(self.having('broker-fenced'))

    def tables(self):
        k = self.kafka
        if 'partitions' not in k:  # no broker was there to answer
            return
        yield ('partitions', {name: in_order(p, FIELDS) for name, p in k['partitions'].items()},
               {name: in_order(p, FIELDS.values()) for name, p in partitions(self.state).items()})
        for name, flag in FLAGS.items():
            yield f'--{flag}-partitions', sorted(k[name]), sorted(partitions(self.state, '--min-isr=1', f'--{flag}-partitions'))
        brokers = csv.DictReader(kmeta('brokers', '-o', 'csv', self.state).splitlines())
        yield 'brokers in service', k['brokersInService'], [int(b['broker']) for b in brokers if b['fenced'] == 'no']
        yield 'under-replicated in report', len(k['underReplicated']), self.summary['after']['underReplicated']
        yield 'no leader in problems', sorted(k['unavailable']), self.having('no-leader')
        # A broker, unlike kafka-topics, takes records if all replicas are in sync, however few they are.
        refused = [n for n in k['underMinIsr'] if (p := k['partitions'][n])['leader'] < 0 or len(p['isr']) < len(p['replicas'])]
        yield 'producers refused in problems', sorted(refused), self.having('no-leader', 'under-min-isr')

    def events(self):
        events, died = self.of['report'], self.meant.get('died', [])
        # The log cannot tell a stopped broker that leads nothing from a dead one.
        idle = [e for e in events if 'may have been stopped' in e['detail']]
        names = {e['event'] for e in events} | {'broker-stopped' for _ in idle}
        yield 'events that are missing', set(), set(self.meant['events']) - names
        yield 'events that did not happen', [], [name for name in names if not re.search(ONLY_IF.get(name, ''), self.name)]
        leaders = {p['leader'] for p in self.before.get('partitions', {}).values()}
        if len(died) == 1 and 'stop' not in self.name:
            yield 'a leader is said to have led nothing', [], [e for e in idle if e['broker'] in leaders & set(died)]
        if self.meant['kind'] == 'routine':
            yield 'errors for a routine action', [], [e for e in events if e['severity'] == 'error' and e not in idle]
            yield 'warnings of verify', [], [f for f in self.of['verify'] if f['severity'] != 'note']
        if self.meant['kind'] == 'loss' or died:
            yield 'a failure is more than a note', True, any(e['severity'] != 'note' for e in events)
            yield 'the verdict says that nothing went wrong', False, self.summary['verdict'].startswith('No broker was fenced')


@pytest.mark.parametrize('release', ['4.3', '3.9'])
def test_a_cluster_action_by_action(release):
    run = TESTDATA / f'stories/kraft-{release}'
    truth, log = json.loads((run / 'truth.json').read_text()), f'{run}/controller'
    actions = truth['actions']
    whole = {'report': lines('report', log), 'history': lines('history', '--unclean', log), 'verify': lines('verify', log)}
    if (BIN / 'kmeta-sql').exists():
        whole['sql'] = lines('sql', log, 'select "offset" from history where unclean')
    # The meter of 3.9 also counts the end of a reassignment, but its controller has a line for each unclean election.
    meter = 'uncleanMeter' if truth['elr'] else 'uncleanLogLines'
    for before, each in share([*zip([{}, *(each['kafka'] for each in actions[:-1])], actions, strict=True)]):
        action = Action(log, each, before, whole)
        for question, expected, got in (*action.losses(meter), *action.counts(), *action.tables(), *action.events()):
            assert got == expected, f'{each["first"]}..{each["last"]} {action.name}: {question}'
    assert actions[-1]['kafka']
