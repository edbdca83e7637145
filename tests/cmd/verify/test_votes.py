# SPDX-License-Identifier: Apache-2.0
"""Holds each promise of kmeta-info against a small model of Raft.

The model runs some epochs with random majorities, so it knows what was committed. Then disks are emptied, replaced, restored or
left out. Whatever the order of starting, the nodes that are up at an election are a subset of the others, and all are tried."""
import json
import re
import shutil
from collections import Counter, namedtuple
from dataclasses import dataclass, field, replace
from itertools import combinations
from pathlib import Path

from kit import made
from kit.batches import batch
from kit.commands import kmeta
from kit.trials import lots, told

# "batch" is empty if the record is in the batch before it; "value" is that of a record of the state.
Record = namedtuple('Record', 'offset epoch batch value')
seen = Counter()


@dataclass
class Node:
    id: int
    directory: bytes
    voters: dict  # as this node knows them: directory ids by node id
    log: list = field(default_factory=list)
    epoch: int = 0  # of quorum-state
    leader: int = -1
    restored: tuple = None  # the end offset and the epoch of its checkpoint

    def newness(self):
        epoch = self.log[-1].epoch if self.log else 0
        return max(epoch, self.restored[1] if self.restored else 0), len(self.log)


# ---- Raft ----

def winners(up):
    def votes(candidate):
        return [node for node in up if candidate.voters.get(node.id) == node.directory and candidate.newness() >= node.newness()]
    return [node for node in up if node in votes(node) and 2 * len(votes(node)) > len(node.voters)]


def subsets(nodes):
    return [up for size in range(1, len(nodes) + 1) for up in combinations(nodes, size)]


def ever_win(nodes):
    return list({node.id: node for up in subsets(nodes) for node in winners(up)}.values())


def can_have_two_leaders(nodes):
    electing = [{node.id for node in up} for up in subsets(nodes) if winners(up)]
    return any(not one & other for one, other in combinations(electing, 2))


class Quorum:
    def __init__(self, lot):
        self.lot, self.is_dynamic, self.committed, self.time = lot, lot.random() < 0.5, [], made.TIME
        voters = {node: lot.randbytes(16) for node in range(1, lot.choice((3, 3, 3, 5)) + 1)}
        self.nodes = [Node(node, voters[node], voters) for node in voters]
        self.size = len(voters)
        for epoch in range(1, lot.randint(2, 5)):
            self.run_epoch(epoch)

    def append_election(self, leader):
        records = [made.leader_change(leader.id, leader.voters)]
        if self.is_dynamic and not leader.log:
            records += made.dynamic_voters(leader.voters)
        self.time += 1000
        whole = made.control_batch(records, len(leader.log), leader.epoch, self.time)
        leader.log = leader.log + [Record(len(leader.log) + n, leader.epoch, b'' if n else whole, None)
                                   for n in range(len(records))]

    def append_change(self, leader):
        has_level = any(record.value for record in leader.log)
        self.time += 1000
        value = made.topic(f't{self.time}', self.lot.randbytes(16)) if has_level else made.feature('metadata.version', 21)
        leader.log = [*leader.log, Record(len(leader.log), leader.epoch,
                                          batch([value], offset=len(leader.log), time=self.time, epoch=leader.epoch), value)]

    def run_epoch(self, epoch):
        """The first leader gets some records committed. A controller writes only after its election is."""
        up = self.lot.sample(self.nodes, self.lot.randint(self.size // 2 + 1, self.size))
        leader = self.lot.choice(winners(up))
        for node in up:
            node.epoch, node.leader = epoch, leader.id
        self.append_election(leader)
        for turn in range(self.lot.randint(3 if epoch == 1 else 0, 6)):
            if turn:
                self.append_change(leader)
            up = [node for node in up if node is leader or (epoch == 1 and turn < 3) or self.lot.random() < 0.8]
            for node in up:
                node.log = leader.log
            if 2 * len(up) > self.size:
                self.committed = leader.log
            elif not turn:
                return

    # ---- accidents ----

    def empty(self, node):
        node.log, node.epoch, node.leader = [], 0, -1

    def replace_disk(self, node):
        self.empty(node)
        if self.is_dynamic:
            node.directory, node.voters = self.lot.randbytes(16), {}

    def restore(self, node):
        """As the only voter. A static quorum shows that only after a start."""
        node.restored, node.voters = (len(node.log), node.epoch + 100), {node.id: node.directory}
        node.epoch, node.leader = 0, -1
        if not self.is_dynamic or self.lot.random() < 0.5:
            node.epoch, node.leader = node.restored[1] + 1, node.id
            self.append_election(node)

    def suffer(self):
        """Returns the names of the accidents."""
        accidents = []
        for node in list(self.nodes):
            accident = self.lot.choice(['empty', 'replace_disk', 'restore', 'away', 'away'] + [None] * 12)
            if accident == 'away' and len(self.nodes) > 2:
                self.nodes.remove(node)
            elif accident in (None, 'away') or (accident == 'restore' and (not node.log or accident in accidents)):
                continue
            else:
                getattr(self, accident)(node)
            accidents.append(accident)
        return accidents

    # ---- disks ----

    def write(self, home, node):
        made.write_node(home, node.id, node.directory)
        start, epoch = node.restored or (0, 0)
        if node.restored or (self.is_dynamic and node.voters):
            state = [record.value for record in node.log[:start] if record.value]
            made.write_metadata(home, f'{start:020}-{epoch:010}.checkpoint',
                                made.checkpoint(made.dynamic_voters(node.voters) * self.is_dynamic, state, epoch))
        if node.log[start:]:
            made.write_metadata(home, f'{start:020}.log', b''.join(record.batch for record in node.log[start:]))
        if node.epoch:
            state = {'leaderId': node.leader, 'leaderEpoch': node.epoch, 'votedId': -1, 'data_version': int(self.is_dynamic)}
            state |= {'votedDirectoryId': 'A' * 22} if self.is_dynamic else {
                'clusterId': '', 'appliedOffset': 0, 'currentVoters': [{'voterId': voter} for voter in node.voters]}
            made.write_metadata(home, 'quorum-state', json.dumps(state).encode())


# ---- the promises ----

def lacks(node, log):
    return [record for record in log if node.log[record.offset:record.offset + 1] != [record]]


def hold_losses(quorum, winner, election, is_restored):
    said = election['loss']
    # A checkpoint does not tell on which branch it was made.
    start = winner.restored[0] if winner.restored else 0
    lost = {node.id: lacks(winner, node.log[start:]) for node in quorum.nodes if not node.restored}
    named = {int(node): (int(first), int(last or first), words)
             for node, first, last, words in re.findall(r'node (\d+) loses offsets? (\d+)(?:\.\.(\d+))? \(([a-z ]+)', said)
             if int(node) in lost}
    assert set(named) == {node for node in lost if lost[node]}, f'node {winner.id} takes records from others'
    assert set(named) == set(election['losingRecords']) & lost.keys(), 'the key contradicts the words'
    for node, (first, last, words) in named.items():
        assert (first, last) == (lost[node][0].offset, lost[node][-1].offset), f'node {node} loses other offsets'
        assert words != 'not replicated to a majority' or lost[node][0] not in quorum.committed, f'node {node} loses commits'
        seen['branched'] += bool(lacks(next(each for each in quorum.nodes if each.id == node), winner.log))
    # No disk shows what a restore has left behind on voters that are not given.
    assert said != 'nothing is lost' or is_restored or not lacks(winner, quorum.committed), f'node {winner.id} lacks commits'


def hold_order(quorum, summary):
    first = [node for node in quorum.nodes if node.id in summary['startFirst']]
    newest = max(quorum.nodes, key=Node.newness)
    assert winners(first), 'those that start first elect nobody'
    assert all(node.log == newest.log for node in ever_win(first)), 'those that start first may elect an older log'
    caught_up = [replace(node, log=newest.log, voters=newest.voters, restored=newest.restored) for node in first]
    for later in (node for node in quorum.nodes if node.id in summary['startLater']):
        assert all(node.log == newest.log for node in ever_win([*caught_up, later])), f'node {later.id} may win later'


def hold_verdict(quorum, summary, status, accidents):
    possible = ever_win(quorum.nodes)
    on_disks = [record for record in quorum.committed if any(not lacks(node, [record]) for node in quorum.nodes)]
    if not status or 'without losing committed metadata' in summary['verdict'] or summary['steps'][0]['kind'] == 'all-well':
        assert not status, 'the status contradicts the words'
        assert possible, 'nobody can win'
        assert not can_have_two_leaders(quorum.nodes), 'there can be two leaders'
        assert not any(lacks(node, on_disks) for node in possible), 'a leader may lack commits'
        seen['well'] += 1
    assert not possible or not summary['verdict'].startswith('no majority'), 'somebody can win'
    # To warn always must be no way to pass.
    if not accidents and all(node.log for node in quorum.nodes):
        held = Counter(record for node in quorum.nodes for record in node.log)
        assert not status or any(lacks(node, [record for record in held if 2 * held[record] > quorum.size])
                                 for node in possible), 'nothing is wrong'


def hold_cure(quorum, step):
    """A node without its log still votes, but no longer knows whom to ask for votes."""
    moved = {int(node) for node in re.findall(r'/node-(\d+)/', step['command'])}
    after = [replace(node, log=[], voters={}) if node.id in moved else node for node in quorum.nodes]
    assert not can_have_two_leaders(after), 'there can be two leaders after the cure'
    seen['cured'] += 1


def hold(quorum, summary, status, accidents, knows_voters):
    possible = ever_win(quorum.nodes)
    elections = {election['nodeId']: election for election in summary.get('elections', [])}
    said = {node for node in elections if elections[node]['canWin']}
    hold_verdict(quorum, summary, status, accidents)
    assert {node.id for node in possible} <= said, 'another node can win too'
    # Of a node whose disk names no voters, the screen assumes that its configuration may.
    assert not knows_voters or all(node in possible for node in quorum.nodes if node.id in said and node.voters), 'one cannot win'
    for node in possible:
        hold_losses(quorum, node, elections[node.id], 'restore' in accidents)
    if quorum.is_dynamic and 'this can happen after a restore' in summary['first']:
        hold_cure(quorum, summary['steps'][0])
    if summary.get('startFirst'):
        hold_order(quorum, summary)
        seen['ordered'] += 1


def test_each_promise_of_the_first_screen_holds_in_a_model_of_raft():
    situations = {'well', 'ordered', 'cured', 'branched', 'empty', 'replace_disk', 'restore', 'away', 'static', 'dynamic'}
    for number, lot in lots(150, lambda: set(+seen) >= situations):
        quorum = Quorum(lot)
        accidents = quorum.suffer()
        if not any(node.log for node in quorum.nodes):
            continue
        homes = [Path(f'quorum-{number}/node-{node.id}') for node in quorum.nodes]
        for home, node in zip(homes, quorum.nodes):
            quorum.write(home, node)
        names_voters = not quorum.is_dynamic and 'restore' not in accidents and lot.random() < 0.5
        options = [f'--static-voters={",".join(map(str, range(1, quorum.size + 1)))}'] * names_voters
        done = kmeta('info', '-o', 'json', *options, *lot.sample(homes, len(homes)), statuses=(0, 1))
        with told(number, [done.args, accidents, f'committed: {len(quorum.committed)}']):
            hold(quorum, json.loads(done.stdout.splitlines()[-1])['summary'], done.returncode, accidents,
                 quorum.is_dynamic or names_voters)
        seen.update([*accidents, 'dynamic' if quorum.is_dynamic else 'static'])
        shutil.rmtree(homes[0].parent)
    assert set(+seen) >= situations
