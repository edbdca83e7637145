# SPDX-License-Identifier: Apache-2.0
"""Compares the model of Kafka, which judges the trials on made-up disks, with real servers.

In two of three trials the person does what kmeta prints. The servers then start in the order of the steps, and must serve what
one of the model's outcomes says."""
import contextlib
import itertools
import random
import re
import socket
import struct

import pytest
from choices import NEWEST, TRIALS
from kit import model_cluster, model_kafka
from kit.batches import METADATA, batches
from kit.client import broker_address, until
from kit.cluster import QUICK_FENCING, USUAL, Server
from kit.commands import wait_for
from kit.hosts import NoPlan
from kit.sandbox import WORK, reserve_jvms
from kit.trials import SEED


def fetch(node, topic):
    """Returns the messages that this broker gives a consumer. A client would wait at a partition without a leader."""
    request = (struct.pack('>hhihiiiibih', 1, 4, 1, 0, -1, 0, 0, 1 << 20, 0, 1, len(topic)) + topic.encode() +
               struct.pack('>iiqi', 1, 0, 0, 1 << 20))
    try:
        with socket.create_connection(broker_address(node).split(':'), 5) as link, link.makefile('rb') as stream:
            link.sendall(struct.pack('>i', len(request)) + request)
            return set(re.findall(rb't\d+-0 \d+', stream.read(int.from_bytes(stream.read(4), 'big'))))
    except OSError:
        return set()


class Servers:
    def __init__(self, cluster):
        self.cluster, self.running = cluster, {}
        reserve_jvms(len(cluster.settings))

    def start(self, node):
        self.cluster.settings[node] |= {**USUAL, **QUICK_FENCING, 'initial.broker.registration.timeout.ms': 60000}
        self.running[node] = Server(NEWEST, self.cluster.write_settings(node))

    def leaders(self):
        return [node for node, server in self.running.items() if server.has_led()]

    def have_started(self):
        """Starts those again that have ended, as systemd does."""
        for node, server in self.running.items():
            if server.has_ended():
                self.start(node)
        return self.leaders() and all(server.has_started() for server in self.running.values())

    def log(self):
        return self.cluster.path(self.leaders()[0]) / METADATA

    def await_fencing(self):
        """A broker that is gone leads until its heartbeats have timed out."""
        began = [*batches(self.log())][-1].time
        until(lambda: [*batches(self.log())][-1].time > began + QUICK_FENCING['broker.session.timeout.ms'])

    def served(self):
        users = model_kafka.users_in(path.read_bytes() for name in ('*.log', '*.checkpoint') for path in self.log().glob(name))
        return users.union(*(fetch(node, name[:-2]) for node in self.running if node in self.cluster.brokers
                             for name in self.cluster.partitions))


def make_trial(number):
    """Returns a cluster that cannot split, and the groups of nodes that start together."""
    for attempt in itertools.count():
        lot = random.Random(f'{SEED} {number} {attempt}')
        cluster = model_cluster.Cluster(lot, WORK / str(attempt), most_nodes=4)
        cluster.suffer()
        person = model_cluster.make_person(lot, cluster)
        if number % 3:
            with contextlib.suppress(NoPlan):
                person.work()
        if not any(outcome.is_split for outcome in cluster.outcomes(person.groups())):
            return cluster, person.groups()


@pytest.mark.parametrize('number', range(TRIALS))
def test_servers_act_as_in_the_model(number):
    cluster, groups = make_trial(number)
    print(cluster.accidents, *cluster.story, sep='\n')
    outcomes, servers = cluster.outcomes(groups), Servers(cluster)
    starting = {node for node, settings in cluster.settings.items() if model_kafka.read_node(cluster.path(node), settings)}
    for group in groups:
        for node in starting & set(group):
            servers.start(node)
        if not outcomes[0].leader:
            assert not wait_for(servers.leaders, 40)
            return
        until(servers.have_started)
    servers.await_fencing()
    until(lambda: any(each.worst - each.waiting <= servers.served() <= each.best for each in outcomes))
