# SPDX-License-Identifier: Apache-2.0
"""Compares what kmeta info promises with real elections.

Each trial makes three disks, each complete, cut, emptied, formatted again or missing, and starts them twice:
- all at once: the leader must be one that can win, and no disk may lose records unless kmeta named it;
- in the order that kmeta gives: there must be a leader, and every node must get the newest log."""
import os
import random
import shutil

import pytest
from choices import TRIALS
from kit.batches import batches
from kit.client import PATIENCE, until
from kit.cluster import CONTROLLERS, Cluster
from kit.commands import wait_for
from kit.person import Person
from kit.sandbox import WORK
from kit.trials import SEED

FORMATS = '--initial-controllers={}', '--no-initial-controllers', '--standalone'


class Quorum(Cluster):
    def bytes_of(self, node):
        return [batch.data for batch in batches(self.log(node))]

    def has(self, node, log):
        return self.bytes_of(node)[:len(log)] == log

    def age(self, node):
        return max(((batch.epoch, batch.offset) for batch in batches(self.log(node))), default=(0, 0))

    def leaders(self):
        return {node for node in self.running if self.servers[node].has_led()}

    def start(self, nodes):
        """The next nodes start only when these have caught up."""
        self.launch(nodes)
        self.await_metadata()


def two_epochs(c):
    c.format()
    for count in 10, 20:
        c.start(CONTROLLERS)
        until(lambda count=count: len(c.bytes_of(1)) > count)
        c.kill(CONTROLLERS)
    c.kmeta('info', *map(c.directory, CONTROLLERS))
    c.shell('rm -f */*/*index */*/*.snapshot */*/leader-epoch-checkpoint')


def change_disk(c, node, kind, lot):
    print(node, kind)
    if kind in FORMATS:
        c.lose(node)
        c.format(nodes=[node], quorum=kind)
    if kind == 'emptied':
        shutil.rmtree(c.log(node))
    if kind == 'cut':
        batch = lot.choice([*batches(c.log(node))][2:])
        os.truncate(batch.path, batch.position)


def start_at_once(c, logs, summary, status):
    losses = {each['nodeId']: each['losingRecords'] for each in summary['elections'] if each['canWin']}
    servers = c.launch(logs)
    wait_for(lambda: all('Completed transition' in server.said() for server in servers), 90)
    first = wait_for(c.leaders, 15 if status else PATIENCE)
    assert first or status, 'all was well, but nobody was elected'
    assert first <= losses.keys()
    wait_for(lambda: not first or len({c.age(node) for node in logs}) == 1, 10)
    for node, log in logs.items():
        if not c.has(node, log):
            assert any(node in losses.get(leader, ()) for leader in c.leaders())


@pytest.mark.parametrize('number', range(TRIALS))
@pytest.mark.parametrize('dynamic', [True, False], ids=['dynamic', 'static'])
def test_election(release, dynamic, number):
    c, lot = Quorum(release, CONTROLLERS, dynamic=dynamic).after(two_epochs), random.Random(f'{SEED} {number}')
    nodes = lot.sample(c.controllers, lot.choice([2, 3, 3]))
    kinds = ['complete', 'cut', 'complete', 'cut', 'emptied', *FORMATS[:3 if dynamic else 1]]
    for node in nodes:
        change_disk(c, node, lot.choice(kinds[:2] if node == nodes[0] else kinds), lot)
    c.settings = {node: c.settings[node] for node in nodes}
    c.save(WORK / 'given')
    person, logs, newest = Person(c), {node: c.bytes_of(node) for node in nodes}, max(nodes, key=c.age)
    steps, summary = person.ask(), person.answers[-1]
    start_at_once(c, logs, summary, person.status)
    if 'startFirst' in summary:
        c.restore(WORK / 'given')
        person.start_in_order(next((step for step in steps if 'startFirst' in step), summary))
        assert all(c.has(node, logs[newest]) for node in c.running)
