# SPDX-License-Identifier: Apache-2.0
"""Each fact has one answer, whichever interface is asked and whichever form the log has.

The truth is a replay of the whole log in Python. An answer must be the truth if the form determines it, and may
otherwise be unknown. A new fact is a row of FACTS, a new interface one of INTERFACES, and a new form one of FORMS.
"""
import collections
import functools
import json
import math
import re
import shutil
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batches
from kit.commands import TESTDATA, kmeta, kmeta_json
from kit.trials import lots, told

NODES = [TESTDATA / 'real' / name for name in (
    'zk-migration-3.6/final/node-3000', 'kraft-4.3-full/node-1', 'kraft-3.3/node-1', 'upgrade-chain/final/node-1')]
PHASES = ['none', 'migration', 'pre-migration', 'post-migration']
UNKNOWN = None


# ---- the truth ----

@dataclass
class State:
    end: int = 0
    level: int | None = None
    phase: int = 0
    election: dict | None = None
    dynamic_voters: list | None = None
    brokers: dict = field(default_factory=dict)
    partitions: dict = field(default_factory=dict)
    names: dict = field(default_factory=dict)
    lives: dict = field(default_factory=dict)  # the offsets of each topic's creation and deletion
    changes: dict = field(default_factory=dict)  # the topic ID of each partition change

    def apply(self, record):
        data = record['data']
        match record['type'].removesuffix('_RECORD'):
            case 'LEADER_CHANGE':
                self.election = record
            case 'KRAFT_VOTERS':
                self.dynamic_voters = data['voters']
            case 'FEATURE_LEVEL' if data['name'] == 'metadata.version':
                self.level = data['featureLevel']
            case 'ZK_MIGRATION_STATE':
                self.phase = data['zkMigrationState']
            case 'REGISTER_BROKER':
                self.brokers[data['brokerId']] = data
            case 'UNREGISTER_BROKER':
                del self.brokers[data['brokerId']]
            case 'TOPIC':
                self.names[data['topicId']] = data['name']
                self.lives[data['topicId']] = record['offset'], math.inf
            case 'PARTITION':
                self.partitions[data['topicId'], data['partitionId']] = data
            case 'PARTITION_CHANGE':
                self.changes[record['offset']] = data['topicId']
                key = data['topicId'], data['partitionId']
                self.partitions[key] = self.partitions[key] | {k: v for k, v in data.items() if v not in (None, -2)}
            case 'REMOVE_TOPIC':
                self.lives[data['topicId']] = self.lives[data['topicId']][0], record['offset']
                self.partitions = {key: each for key, each in self.partitions.items() if key[0] != data['topicId']}


def ids(rows, key):
    return sorted(row[key] for row in rows) or UNKNOWN


def by_state(question):
    return question.form.determines(question.state.end)


def by_election(question):
    """No snapshot has the election, and quorum-state has only the last one."""
    election, form = question.state.election, question.form
    return by_state(question) and (form.has(election['offset']) or form.has_quorum_state and election == form.last.election)


def named_changes(question):
    """The partition changes that the form has, if a valid record or any snapshot has the topic's name."""
    state, form = question.state, question.form
    named = {topic for topic, (first, last) in state.lives.items()
             if form.has(first) or any(first < end <= last for end in form.snapshots)}
    return {at: state.names[topic] for at, topic in state.changes.items() if form.has(at) and topic in named}


# The truth in a state, where None means that the fact does not apply; and when a form determines it.
FACTS = {
    'end offset': (lambda s: s.end, by_state),
    'metadata.version': (lambda s: s.level, by_state),
    'active controller': (lambda s: s.election['data']['leaderId'], by_election),
    'static voters': (lambda s: None if s.dynamic_voters else ids(s.election['data']['voters'], 'voterId'), by_election),
    'dynamic voters': (lambda s: s.dynamic_voters and ids(s.dynamic_voters, 'voterId'), by_state),
    'migration phase': (lambda s: PHASES[s.phase] if s.phase else None, by_state),
    'migrating brokers': (
        lambda s: sorted(n for n, b in s.brokers.items() if b.get('isMigratingZkBroker')) if s.phase else None, by_state),
    'partitions': (lambda s: len(s.partitions), by_state),
    'under-replicated': (lambda s: sum(len(p['isr']) < len(p['replicas']) - len(p.get('addingReplicas') or ())
                                       for p in s.partitions.values()), by_state),
}


class Node:
    def __init__(self, path):
        self.path, self.log = path, list(batches(path / METADATA))
        self.snapshots = {int(file.name[:20]): file for file in sorted((path / METADATA).glob('*.checkpoint'))}
        self.records = kmeta_json('dump', '--not-type=NO_OP', path)
        marks = [record['offset'] for record in self.records if 'TRANSACTION' in record['type']]
        first = next(record['offset'] for record in self.records if record['type'] == 'PARTITION_RECORD')
        self.points = [each.end for each in self.log if each.end > first and not sum(at < each.end for at in marks) % 2]

    def state(self, end):
        state = State(end)
        for record in self.records:
            if record['offset'] < end:
                state.apply(record)
        return state


node_at = functools.cache(Node)


# ---- the forms ----

@dataclass
class Form:
    node: Node
    last: State
    snapshots: list
    start: int = 0
    hole: range = range(0)
    has_quorum_state: bool = True
    is_text: bool = False

    def has(self, offset):
        return self.start <= offset and offset not in self.hole

    def determines(self, point):
        bases = [base for base in (0, *self.snapshots) if self.start <= base <= point]
        return any(not self.hole or point <= self.hole.start or base >= self.hole.stop for base in bases)

    def write(self):
        home, log = Path('node'), bytearray()
        shutil.rmtree(home, ignore_errors=True)
        for each in self.node.log:
            if self.start <= each.offset < self.last.end:
                log += each.data
                log[-1] ^= each.offset in self.hole
        made.write_metadata(home, f'{self.start:020}.log', log)
        shutil.copy(self.node.path / 'meta.properties', home)
        for end in self.snapshots:
            shutil.copy(self.node.snapshots[end], home / METADATA)
        if self.has_quorum_state:
            made.write_quorum_state(home, self.last.election['epoch'], self.last.election['data']['leaderId'],
                                    FACTS['static voters'][0](self.last))
        if self.is_text:
            Path('log.json').write_text(kmeta('dump', '--json', home).stdout)
        return 'log.json' if self.is_text else home


def after_retention(node, snapshots, rng):
    oldest = rng.choice([end for end in snapshots if end])
    return {'snapshots': [end for end in snapshots if end >= oldest],
            'start': rng.choice([end for end in node.points if end < oldest] or [oldest])}


def with_hole(node, snapshots, rng):
    lost = rng.choice([each for each in node.log[1:] if each.end < snapshots[-1]])
    return {'hole': range(lost.offset, lost.end)}


# What differs from the whole log with all of its snapshots.
FORMS = {
    'whole': lambda *_: {},
    'without quorum-state': lambda *_: {'has_quorum_state': False},
    'after retention': after_retention,
    'from the newest snapshot': lambda _, snapshots, __: {'snapshots': snapshots[-1:], 'start': snapshots[-1]},
    'after a hole': with_hole,
    'without snapshots': lambda *_: {'snapshots': []},
    'a lone segment': lambda *given: after_retention(*given) | {'snapshots': []},
    'from a dump': lambda *_: {'snapshots': [], 'has_quorum_state': False, 'is_text': True},
}


# ---- the interfaces ----

def known(value):
    return UNKNOWN if value == -1 else value


def searched(pattern, text, convert=int):
    return convert(found[1]) if (found := re.search(pattern, text)) else UNKNOWN


class Question:
    """Asks each command only once. A refusal makes all of its answers unknown."""

    def __init__(self, form, path, state):
        self.form, self.path, self.state, self.answers = form, path, state, {}
        self.is_at_end = state.end == form.last.end
        self.address = path if self.is_at_end else f'{path}@{state.end}'

    def text(self, *words):
        if words not in self.answers:
            self.answers[words] = kmeta(*words, statuses=None).stdout
        return self.answers[words]

    def json(self, command, *words):
        lines = self.text(command, '--json', self.address, *words).splitlines()
        return collections.defaultdict(dict, json.loads(lines[-1] if command == 'info' else lines[0]) if lines else {})

    def sql(self, column):
        return self.json('sql', 'select *, (select json_group_array(voter) from voters) voters from state').get(column)

    def screen(self, keys):
        move = 'G' if self.is_at_end else f':@{self.state.end}<Enter>'
        shown = self.text('browse', '--print', '--size=200x20', f'--command={move}{keys}', self.path)
        return shown if self.is_at_end or re.search(rf'─ @{self.state.end}\b', shown) else ''


VOTERS = 'static voters', 'dynamic voters'
AT_END = {'the first screen', 'Prometheus'}

# The facts, the interface, and how to read its answer.
INTERFACES = [
    (['end offset'], 'image', lambda q: q.json('image').get('endOffset')),
    (['end offset'], 'SQL', lambda q: q.sql('end_offset')),
    (['end offset'], 'Prometheus',
     lambda q: searched(r'(?m)^kmeta_log_end_offset\S* (\d+)', q.text('verify', '-o', 'prometheus', q.path))),
    (['metadata.version'], 'image', lambda q: (q.json('image')['metadataVersion'] or {}).get('level')),
    (['metadata.version'], 'SQL', lambda q: q.sql('metadata_level')),
    (['metadata.version'], 'stat', lambda q: q.json('stat').get('metadataVersion')),
    (['active controller'], 'image', lambda q: known(q.json('image')['quorum'].get('leader'))),
    (['active controller'], 'SQL', lambda q: q.sql('leader')),
    (['active controller'], 'browse', lambda q: searched(r'active controller (\d+)', q.screen('sz'))),
    (VOTERS, 'voters', lambda q: ids(q.json('voters')['rows'], 'voter')),
    (VOTERS, 'SQL', lambda q: q.sql('voters') or UNKNOWN),
    (VOTERS, 'browse', lambda q: [int(n) for n in re.findall(r'(?m)^ +(\d+)  \S', q.screen(':voters<Enter>'))] or UNKNOWN),
    (VOTERS, 'the first screen', lambda q: ids(q.json('info')['summary'].get('voters') or (), 'id')),
    (['migration phase'], 'SQL', lambda q: q.sql('zk_migration_state')),
    (['migration phase'], 'stat', lambda q: q.json('stat')['zkMigration'].get('state')),
    (['migrating brokers'], 'stat', lambda q: q.json('stat')['zkMigration'].get('migratingBrokerIds')),
    (['migrating brokers'], 'brokers', lambda q: [row['broker'] for row in rows if row['ofZookeeper'] is True]
     if (rows := q.json('brokers')['rows']) and by_state(q) else UNKNOWN),
    (['under-replicated'], 'topics',
     lambda q: sum(row['underReplicated'] for row in q.json('topics')['rows']) if by_state(q) else UNKNOWN),
    (['under-replicated'], 'image', lambda q: searched(r'(\d+) under-replicated', q.text('image', q.address))),
    (['partitions'], 'SQL', lambda q: q.sql('partitions') if by_state(q) else UNKNOWN),
    (['partitions'], 'browse', lambda q: searched(r'topics?  (\d+) partitions?', q.screen('sz'))),
]


CHANGE = 'PARTITION_CHANGE_RECORD'


def by_offset(text):
    return {row['offset']: row['topic'] for row in map(json.loads, text.splitlines())}


def dumped_names(question, *more):
    return by_offset(question.text('dump', '--json', '--names', '--salvage', f'--type={CHANGE}', *more, question.address))


def selected_names(question):
    query = f"select offset, topic from records where type = '{CHANGE}'"
    return by_offset(question.text('sql', '--json', '--salvage', question.address, query))


def browsed_names(question):
    shown = question.text('browse', '--print', '--size=200x1000', f'--command=&type={CHANGE}<Enter>', question.path)
    return {int(at): name for at, name in re.findall(r'(?m)^\W+(\d+) .* PARTITION_CHANGE +(\S+)/\d+ ', shown)}


# Each interface that lists the partition changes with their topics.
NAMERS = {'dump': dumped_names, 'dump --reverse': lambda q: dumped_names(q, '--reverse'), 'SQL': selected_names,
          'browse': browsed_names}


def wrong_names(question):
    truth = named_changes(question)
    for interface, read in NAMERS.items():
        answer = read(question)
        if wrong := [at for at, name in truth.items() if answer.get(at) != name]:
            yield f'topic names: {interface} says {answer.get(wrong[0])} at {wrong[0]}, not {truth[wrong[0]]}'
    if truth:
        name = truth[max(truth)]
        types = question.json('stat', f'--topic={name}')['types']
        if sum(row['records'] for row in types if row['type'] == CHANGE) < list(truth.values()).count(name):
            yield f'topic names: stat lacks changes of {name}'
        if not question.text('history', '--partial', '--json', question.path, f'topics/{name}').count(CHANGE):
            yield f'topic names: history has no change of {name}'


def wrong_answers(question):
    if question.is_at_end:
        yield from wrong_names(question)
    for facts, interface, read in INTERFACES:
        # The first screen shows what Kafka would have on startup, which ends at a hole.
        if interface in AT_END and not (question.is_at_end and not question.form.hole):
            continue
        for fact in facts:
            truth_of, is_determined = FACTS[fact]
            if (truth := truth_of(question.state)) is None:
                continue
            answer = read(question)
            if answer != truth and (answer is not UNKNOWN or is_determined(question)):
                yield f'{fact}: {interface} says {"unknown" if answer is UNKNOWN else answer}, not {truth}'


@pytest.mark.parametrize('name', FORMS)
def test_every_interface_gives_the_true_answer(name):
    for number, rng in lots(12, fewest=2):
        node = node_at(NODES[number % len(NODES)])
        later = [end for end in node.points if end >= min(end for end in node.snapshots if end)]
        end = rng.choice(rng.choice([later, [end for end in later if end in node.snapshots]]))
        snapshots = [each for each in node.snapshots if each <= end]
        form = Form(node, node.state(end), **{'snapshots': snapshots} | FORMS[name](node, snapshots, rng))
        path = form.write()
        for point in {end, rng.choice([each for each in node.points if form.start < each < end] or [end])}:
            with told(number, [node.path, f'offsets {form.start} to {end}, snapshots {form.snapshots}, {form.hole}, @{point}']):
                assert not list(wrong_answers(Question(form, path, node.state(point))))
