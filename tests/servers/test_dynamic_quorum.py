# SPDX-License-Identifier: Apache-2.0
"""Accidents of three combined nodes, of which node 1 was formatted with --standalone. Each drill types what kmeta prints."""
import re

import pytest
from kit.client import until
from kit.cluster import COMBINED, Cluster
from kit.hosts import SERVERS, port
from kit.java import quick_tools
from recoveries import expect_service
from test_combined_power_cut import ask, start_survivors
from test_replaced_disk import all_directories, commands_in, guard

JOIN = '--no-initial-controllers'


@pytest.fixture
def c(release):
    if release < '4':
        pytest.skip('these accidents need the ELR and the format options of Kafka 4')
    return Cluster(release, COMBINED, {'min.insync.replicas': 2, 'controller.quorum.fetch.timeout.ms': 5000}, dynamic=True)


def one_voter(c):
    c.format(nodes=[1], quorum='--standalone')
    c.format(nodes=[2, 3], quorum=JOIN)
    c.start(c.settings)
    for name in 'orders', 'unwritten':
        c.client.create(name)
    c.client.write('orders', rounds=20)
    c.client.await_isr()
    c.await_watermarks()


def three_voters(c):
    one_voter(c)
    for node in 2, 3:
        c.add_voter(node)
    c.await_voters()
    c.await_metadata()


def replace_volumes(c, *nodes):
    for node in nodes:
        c.shell('find "$DIR" -mindepth 1 -delete', node)


def type_commands(c, said):
    """Returns what the last one prints."""
    outputs = [c.shell_as_kafka(command, statuses=(0, 1)).stdout for command in commands_in(said)]
    print(*outputs)
    return outputs[-1]


def start_checked(c, *nodes):
    for node in nodes:
        guard(c, node, 0)
    c.start(nodes)


def add_voters(c, left, nodes):
    for node in nodes:
        c.shell_as_kafka(*commands_in(left, 'kafka-storage.sh'), node)
    start_checked(c, *nodes)
    for node in nodes:
        c.await_metadata()
        c.shell(*commands_in(left, 'add-controller'), node)
    c.await_voters()


def finish(c, left):
    c.client.await_isr()
    for command in commands_in(left, 'release.sh'):
        c.shell(command, BROKER=c.client.addresses(), MAY_DELETE='yes', KAFKA_HOME=quick_tools(c.release))
    c.client.expect_all_records()


def test_standalone_formats_a_new_volume_again(c):
    c.after(three_voters)
    replace_volumes(c, 1)
    c.format(nodes=[1], quorum='--standalone')
    said = guard(c, 1, 0)
    assert '--standalone' in said and 'all nodes' in said
    left = type_commands(c, ask(c, *all_directories(c)))
    c.kmeta(*all_directories(c))
    start_checked(c, 1, 2, 3)
    finish(c, left)
    expect_service(c)


def test_the_lone_voter_is_lost(c):
    c.after(one_voter)
    replace_volumes(c, 1)
    left = type_commands(c, ask(c, 'node-2', 'node-3'))
    c.shell_as_kafka(*commands_in(left, '# on node 1'), 1)
    start_checked(c, 1, 2, 3)
    c.await_voters()
    finish(c, left)
    expect_service(c)


def test_all_voters_have_moved(c):
    c.after(three_voters)
    for node in c.settings:
        c.set({'listeners': c.settings[node]['listeners'].replace(str(port(node)), str(port(node + 100)))}, [node])
    c.set({SERVERS: ','.join(f'localhost:{port(node + 100)}' for node in c.settings)})
    servers = c.launch(c.settings)
    until(lambda: all('transition to Prospective' in server.said() for server in servers))
    until(lambda: re.search('(?s)knows no quorum leader.*--config', c.kmeta(*all_directories(c), statuses=(0, 1))))
    c.kill(c.settings)
    left = type_commands(c, ask(c, *all_directories(c), *(f'--config={node}.properties' for node in c.settings)))
    start_checked(c, 1, 2, 3)
    finish(c, left)
    expect_service(c)


def find_survivor(c):
    """Kafka waits for the brokers that it fences last, so each stays off in turn. Returns a node that may lead nothing."""
    for off in 3, 2, 1:
        if not start_survivors(c.after(three_voters), off):
            continue
        ran = set(c.running)
        c.kill(ran)
        partitions = c.json('image', c.directory(min(ran)))['topics']['orders']['partitions'].values()
        ran -= {node for each in partitions for key in ('isr', 'eligibleLeaderReplicas', 'lastKnownElr')
                for node in each.get(key) or ()}
        if ran:
            return min(ran)
    return pytest.skip('this time, Kafka waited for no broker')


def steps_left(c, *inputs):
    ask(c, *inputs)
    return [step.get('cause', step['kind']) for step in c.json('info', *inputs, statuses=(0,))['summary']['steps']]


def test_the_survivor_may_not_lead(c):
    survivor = find_survivor(c)
    lost = sorted(c.settings.keys() - {survivor})
    replace_volumes(c, *lost)
    c.shell_as_kafka(f'kmeta recover --out=new -o sh --voters={survivor} node-{survivor} >new.sh')
    said = c.shell_as_kafka('sh new.sh check').stderr
    assert 'original disks' in said
    type_commands(c, said)
    assert not c.shell_as_kafka('sh new-kept.sh check').stderr
    left = c.shell_as_kafka('sh new-kept.sh').stdout
    start_checked(c, survivor)
    add_voters(c, left, lost)
    finish(c, left)
    assert 'restore the replication factor' in left.rpartition('then: ')[2]
    for topic, partition in c.client.partitions(internal=True):
        c.reassign(topic, partition, [survivor, *lost])
    until(lambda: all(len(each.isrs) == 3 for each in c.client.partitions(internal=True).values()))
    expect_service(c)
    # Kafka elects the killed survivor uncleanly. kmeta warns of that, unless the recovery kept no other replica.
    warned = ['unclean-election'] if len(c.json('image', 'new-kept')['brokers']) > 1 else []
    assert steps_left(c, c.addresses()) == (warned or ['all-well'])
    assert steps_left(c, *all_directories(c)) == ['all-well', *warned]
