# SPDX-License-Identifier: Apache-2.0
"""Accidents of three combined nodes, of which node 1 was formatted with --standalone. Each drill types what kmeta prints."""
import re

import pytest
from kit.batches import batches
from kit.client import until
from kit.cluster import COMBINED, Cluster
from kit.hosts import SERVERS, port
from kit.java import quick_tools
from recoveries import expect_service
from test_combined_power_cut import ask, start_survivors
from test_replaced_disk import all_directories, commands_in, guard, is_cleared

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


def start_empty(c, nodes):
    """An empty node passes the guard once the running quorum does not depend on it."""
    for node in nodes:
        until(lambda node=node: is_cleared(c, node))
    c.start(nodes)


def start_accepted(c, nodes):
    """Partitions wait for these nodes to register, so only a person can clear them."""
    for node in nodes:
        code = re.search(r'--accept-start=\w+', guard(c, node, 1))[0]
        c.kmeta('verify', '--before-start', f'--release={c.release}', code, c.write_settings(node))
    c.start(nodes)


def add_voters(c, left, nodes, start=start_empty):
    for node in nodes:
        c.shell_as_kafka(*commands_in(left, 'kafka-storage.sh'), node)
    start(c, nodes)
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
    said = guard(c, 1, 1)
    assert '--standalone' in said and 'all nodes' in said
    left = type_commands(c, ask(c, *all_directories(c)))
    c.kmeta(*all_directories(c))
    start_checked(c, 1, 2, 3)
    finish(c, left)
    expect_service(c)


def test_the_lone_voter_is_lost(c, accepts_risks):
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


def waiting_states(c, past):
    """Kafka waits for the brokers that it fences last, so each stays off in turn. Yields it, the others, and the partitions."""
    for off in 3, 2, 1:
        if start_survivors(c.after(past), off):
            ran = set(c.running)
            c.kill(ran)
            yield off, ran, c.json('image', c.directory(min(ran)))['topics']['orders']['partitions'].values()


def find_survivor(c, past=three_voters):
    """Returns a node that may lead nothing, the one that stayed off, and the third."""
    for off, ran, partitions in waiting_states(c, past):
        if stale := ran - {node for each in partitions for key in ('isr', 'eligibleLeaderReplicas', 'lastKnownElr')
                           for node in each.get(key) or ()}:
            return min(stale), off, min(ran - {min(stale)})
    return pytest.skip('this time, Kafka waited for no broker')


def find_last_leader(c):
    for off, ran, partitions in waiting_states(c, three_voters):
        for node in ran:
            if all((each.get('eligibleLeaderReplicas'), each.get('lastKnownElr')) == ([off], [node]) for each in partitions):
                return node
    return pytest.skip('this time, Kafka waited only for the last leader')


def steps_left(c, *inputs):
    ask(c, *inputs)
    return [step.get('cause', step['kind']) for step in c.json('info', *inputs, statuses=(0,))['summary']['steps']]


def restore_replicas(c, left, brokers):
    assert 'restore the replication factor' in left.rpartition('then: ')[2]
    for topic, partition in c.client.partitions(internal=True):
        c.reassign(topic, partition, brokers)
    until(lambda: all(len(each.isrs) == 3 for each in c.client.partitions(internal=True).values()))
    expect_service(c)


def test_the_survivor_may_not_lead(c, accepts_risks):
    survivor, *lost = find_survivor(c)
    replace_volumes(c, *lost)
    recover(c, f'--voters={survivor} node-{survivor}')
    said = c.shell_as_kafka('sh new.sh check').stderr
    assert 'original disks' in said
    type_commands(c, said)
    assert not c.shell_as_kafka('sh new-kept.sh check').stderr
    left = c.shell_as_kafka('sh new-kept.sh').stdout
    start_checked(c, survivor)
    add_voters(c, left, lost)
    finish(c, left)
    restore_replicas(c, left, [survivor, *lost])
    # Kafka elects the killed survivor uncleanly. kmeta warns of that, unless the recovery kept no other replica.
    warned = ['unclean-election'] if len(c.json('image', 'new-kept')['brokers']) > 1 else []
    assert steps_left(c, c.addresses()) == (warned or ['all-well'])
    assert steps_left(c, *all_directories(c)) == ['all-well', *warned]


def recover(c, words):
    """The status is 1 if a lost broker may have had more."""
    c.shell_as_kafka(f'rm -rf new && kmeta recover --out=new -o sh {words} >new.sh', statuses=(0, 1))


def install(c, voter, start=start_empty):
    """Follows the steps up to the release of the hold, and returns them."""
    c.shell_as_kafka('sh new.sh check')
    left = c.shell_as_kafka('sh new.sh').stdout
    start_checked(c, voter)
    add_voters(c, left, sorted(c.settings.keys() - {voter}), start)
    finish(c, left)
    return left


def test_the_survivor_leads_partitions_that_were_never_written(c, accepts_risks):
    c.after(three_voters)
    replace_volumes(c, 1, 3)
    recover(c, '--voters=2 node-2')
    assert {tuple(each['isr']) for each in c.json('image', 'new')['topics']['unwritten']['partitions'].values()} == {(2,)}
    left = c.shell_as_kafka('sh new.sh').stdout
    start_checked(c, 2)
    c.client.await_isr()
    add_voters(c, left, [1, 3])
    finish(c, left)
    c.client.write('unwritten')
    expect_service(c)


def test_the_last_leader_survives_the_only_eligible_broker(c, accepts_risks):
    """Nobody is awaited: the empty broker leaves the ELR when it registers, and Kafka elects the last leader."""
    last_leader = find_last_leader(c)
    replace_volumes(c, *c.settings.keys() - {last_leader})
    recover(c, f'--voters={last_leader} node-{last_leader}')
    assert not c.shell_as_kafka('sh new.sh check').stderr
    install(c, last_leader, start_accepted)
    expect_service(c)


def test_a_forgotten_disk(c, accepts_risks):
    c.add_directory(c.settings)
    c.after(three_voters)
    for path in *c.directories(2), *c.directories(3):
        c.shell(f'find {path.name} -mindepth 1 -delete')
    first, second = (path.name for path in c.directories(1))
    recover(c, f'--voters=1 {first}')
    assert "all of this broker's" in c.shell_as_kafka(f'sh new.sh check {first} {second}', statuses=(2,)).stderr
    recover(c, f'--voters=1 {first} {second}')
    install(c, 1)
    expect_service(c)


def one_is_behind(c):
    c.after(three_voters).start(c.settings)
    c.client.await_isr()
    c.kill([1])
    c.await_fencing(1)
    c.client.write('orders', rounds=20)
    c.await_metadata()


def test_the_command_for_lost_disks_is_pasted_beside_a_healthy_broker(c, accepts_risks):
    survivor, healthy, lost = find_survivor(c, one_is_behind)
    replace_volumes(c, lost)
    recover(c, f'--voters={survivor} node-{survivor}')
    type_commands(c, c.shell_as_kafka('sh new.sh check').stderr)
    assert '--keep-brokers' in c.shell_as_kafka(f'sh new-kept.sh check node-{healthy}', statuses=(2,)).stderr
    words = f'--voters={survivor} node-{survivor} node-{healthy} --keep-brokers={survivor}'
    recover(c, words)
    assert f'add {healthy} to --keep-brokers' in c.shell_as_kafka('sh new.sh check', statuses=(2,)).stderr
    recover(c, f'{words},{healthy}')
    restore_replicas(c, install(c, survivor), [healthy, survivor, lost])


def test_an_awaited_broker_has_an_empty_disk(c, accepts_risks):
    survivor, *lost = find_survivor(c)
    replace_volumes(c, *lost)
    recover(c, f'--voters=1,2,3 node-{survivor}')
    said = c.shell_as_kafka('sh new.sh check "$DIR"', lost[0], NODE=str(lost[0]), statuses=(2,)).stderr
    c.shell_as_kafka(*commands_in(said, 'kmeta recover'), statuses=(0, 1))
    for way in 'check', '':
        for node in c.settings:
            left = c.shell_as_kafka(f'sh new-kept.sh {way} "$DIR"', node, NODE=str(node)).stdout
    start_checked(c, 1, 2, 3)
    finish(c, left)
    restore_replicas(c, left, [survivor, *lost])


def test_a_batch_is_corrupt_before_the_other_voters_were_added(c):
    c.after(three_voters).start([2, 3])
    early = list(batches(c.log(1)))[3]
    with open(early.path, 'r+b') as segment:
        segment.seek(early.position + len(early.data) - 1)
        segment.write(b'\xff')
    c.shell_as_kafka('\n'.join(commands_in(ask(c, 'node-1'), '&&')))
    assert steps_left(c, 'node-1') == ['start-if-led']
    start_checked(c, 1)
    c.await_voters()
    expect_service(c)
