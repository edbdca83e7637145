# SPDX-License-Identifier: Apache-2.0
"""model_kafka.py: what Kafka makes of log directories when their nodes start. It asks kmeta nothing.

tests/servers holds it against real servers."""
import base64
import io
import re
from collections import namedtuple
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import combinations
from math import inf

from kit import made
from kit.batches import CONTROL, read_unsigned, split

Batch = namedtuple('Batch', 'end epoch controls values')
Partition = namedtuple('Partition', 'isr epoch')
# The acknowledged things that the cluster serves at worst and at best. "leader" None: it waits for ever.
# "waiting" are those whose partition may wait for a replica in sync that does not start, which destroys nothing.
Outcome = namedtuple('Outcome', 'leader worst best waiting is_split')
USER = re.compile(rb'user-\d+\.')


# ---- bytes ----

def integers(stream):
    return [int.from_bytes(stream.read(4), 'big') for _ in range(read_unsigned(stream) - 1)]


def parse_batch(batch):
    """None: it is corrupt."""
    if not batch.is_sound():
        return None
    if batch.attributes & CONTROL:
        return Batch(batch.end, batch.epoch, [(record.key, record.value) for record in batch.records()], [])
    return Batch(batch.end, batch.epoch, [], [record.value for record in batch.records()])


@lru_cache(maxsize=1024)
def parse_file(data):
    """Every order of starts reads the same files again."""
    return [parse_batch(batch) for batch in split(data)]


def batches_in(paths):
    return [batch for path in sorted(paths) for batch in parse_file(path.read_bytes())]


def loaded(paths):
    """Kafka cuts a log at its first bad batch."""
    found = [*batches_in(paths), None]
    return found[:found.index(None)]


def uuid_of(text):
    return base64.urlsafe_b64decode(text + '==')


def properties(path):
    return dict(line.split('=', 1) for line in path.read_text().splitlines() if '=' in line and line[0] != '#')


# ---- a node ----

@dataclass(frozen=True, eq=False)
class Node:
    id: int
    home: object
    directory: bytes
    voters: dict  # directory ids by node id; None for any
    is_broker: bool
    epoch: int
    newness: tuple
    values: list
    own_values: list  # before it followed a leader


def parse_voters(value):
    stream, voters = io.BytesIO(value[2:]), {}
    for _ in range(read_unsigned(stream) - 1):
        node = int.from_bytes(stream.read(4), 'big')
        voters[node] = stream.read(16)
        for _ in range(read_unsigned(stream) - 1):
            stream.read(read_unsigned(stream) - 1), stream.read(read_unsigned(stream) - 1), stream.read(3)
        stream.read(6)
    return voters


def read_node(home, settings):
    """None: the server does not start."""
    log, state = home / made.METADATA, home / made.METADATA / 'quorum-state'
    election = re.search(r'"leaderEpoch": ?(\d+)', state.read_text()) if state.exists() else [0, 0]
    if not election or not (home / 'meta.properties').exists():
        return None
    checkpoints = sorted(log.glob('*.checkpoint'))[-1:]
    start, epoch = map(int, checkpoints[0].stem.split('-')) if checkpoints else (0, 0)
    records = [batch for batch in loaded(log.glob('*.log')) if batch.end > start]
    everything = loaded(checkpoints) + records
    named = [parse_voters(value) for batch in everything for key, value in batch.controls if key[3] == made.VOTERS]
    static = dict.fromkeys(map(int, re.findall(r'(\d+)@', settings.get('controller.quorum.voters', ''))))
    newness = (records[-1].epoch, records[-1].end) if records else (epoch, start)
    values = [value for batch in (records if records and not start else everything) for value in batch.values]
    return Node(int(settings['node.id']), home, uuid_of(properties(home / 'meta.properties').get('directory.id', '')),
                named[-1] if named else static, 'broker' in settings['process.roles'], max(int(election[1]), newness[0]), newness,
                values, values)


# ---- what is served ----

def partitions_of(values):
    """Returns them by folder name and topic id."""
    names, partitions = {}, {}
    for value in values:
        stream = io.BytesIO(value[3:])
        if value[1] == 2:
            name = stream.read(read_unsigned(stream) - 1).decode()
            names[stream.read(16)] = name
        elif value[1] in (3, 5):
            number, topic = int.from_bytes(stream.read(4), 'big'), stream.read(16)
            key = f'{names.get(topic)}-{number}', topic
            if value[1] == 3:
                isr = [integers(stream) for _ in range(4)][1]
                partitions[key] = Partition(isr, int.from_bytes(stream.read(8)[4:], 'big'))
            elif key in partitions:
                partitions[key] = partitions[key]._replace(epoch=partitions[key].epoch + 1)
    return partitions


def messages_in(folder):
    return {value for batch in loaded(folder.glob('*.log')) for value in batch.values}


def users_in(values):
    return {user for value in values for user in USER.findall(value)}


def served_by(node, name, topic, epoch):
    """A broker puts a folder aside that lacks the topic's id. One that is ahead of `epoch` may never serve."""
    folder = node.home / name
    identity = folder / 'partition.metadata'
    if not identity.exists() or made.text_of(topic) not in identity.read_text():
        return set()
    return set() if any(batch.epoch > epoch for batch in loaded(folder.glob('*.log'))) else messages_in(folder)


def outcome_of(leader, up, is_split):
    """After all brokers were down, any replica in sync may lead."""
    worst, best, waiting = users_in(leader.values), users_in(leader.values), set()
    for (name, topic), partition in partitions_of(leader.values).items():
        in_sync = [node for node in up if node.is_broker and node.id in partition.isr]
        least = min((served_by(node, name, topic, partition.epoch) for node in in_sync), key=len, default=set())
        worst |= least
        waiting |= least if len(in_sync) < len(partition.isr) else set()
    # Until its next start, a broker may go on with what its own log had.
    for node in (node for node in up if node.is_broker):
        for (name, topic), partition in [*partitions_of(leader.values).items(), *partitions_of(node.own_values).items()]:
            best |= served_by(node, name, topic, inf) if node.id in partition.isr else set()
    return Outcome(leader.id, worst, best, waiting, is_split)


# ---- elections ----

def winners(up):
    def votes(candidate):
        return [node for node in up
                if candidate.voters.get(node.id, b'') in (None, node.directory) and candidate.newness >= node.newness]
    return [node for node in up if node in votes(node) and 2 * len(votes(node)) > len(node.voters)]


def elections(nodes):
    """Returns each set of nodes that can elect a leader, with that leader."""
    nodes = [node for node in nodes if any(node.id in other.voters for other in nodes)]
    return [({node.id for node in up}, winner)
            for size in range(len(nodes)) for up in combinations(nodes, size + 1) for winner in winners(up)]


def outcomes(groups, up=(), leader=None, is_split=False):
    """The nodes of a group start in any order. The next group waits until they have caught up with a leader."""
    if not groups:
        return [outcome_of(leader, up, is_split)]
    up = [*up, *groups[0]]
    possible = elections(up)
    is_split |= any(not one & other for one, other in combinations({frozenset(ids) for ids, _ in possible}, 2))
    epoch, found = max((node.epoch for node in up), default=0) + 1, []
    for winner in {id(winner.values): winner for _, winner in possible}.values():
        followers = [replace(node, voters=winner.voters, epoch=epoch, newness=(epoch, 0), values=winner.values) for node in up]
        found += outcomes(groups[1:], followers, winner, is_split)
    return found or [Outcome(None, set(), set(), set(), False)]
