# SPDX-License-Identifier: Apache-2.0
"""Compares the status of kmeta verify --before-start with real starts, and follows its steps."""
import shutil

import pytest
from kit.batches import batches
from kit.before_start import HARMFUL, HARMLESS, follow_steps
from kit.client import until
from kit.cluster import ALONE, SNAPSHOT_BYTES, Cluster
from kit.commands import kmeta, wait_for
from kit.person import Person, summary_in
from kit.sandbox import WORK

TOPICS = 'orders', 'payments'
TWO_BROKERS = {1: 'controller', 11: 'broker', 12: 'broker'}


def check(c, release, status, node=1, options=()):
    return summary_in(kmeta('verify', '--before-start', '--json', f'--release={release}', f'--config={c.write_settings(node)}',
                            *options, *c.directories(node), statuses=(status,)))


def with_two_snapshots(c):
    c.begin()
    for topic in TOPICS:
        c.client.create(topic)
        count = len([*c.log(1).glob('*.checkpoint')])
        assert wait_for(lambda count=count: len([*c.log(1).glob('*.checkpoint')]) > count, 60)
    c.client.write(*TOPICS)
    c.shut_down([1])


def starts_with(c, log):
    """True if the server comes up with all of these batches and its topics."""
    server, = c.launch([1])
    return (server.await_start(30) and log <= {batch.data for batch in batches(c.log(1))}
            and set(TOPICS) <= set(c.client.topics()))


@pytest.mark.parametrize('name', [*HARMLESS, *HARMFUL])
def test_single_node(release, name):
    c = Cluster(release, ALONE, {SNAPSHOT_BYTES: 1500}).after(with_two_snapshots)
    log = {batch.data for batch in batches(c.log(1))}
    {**HARMLESS, **HARMFUL}[name](c.directory(1))
    c.give_to_kafka(c.home)
    check(c, release, int(name in HARMFUL))
    c.save(WORK / 'checked')
    assert bool(starts_with(c, log)) == (name in HARMLESS)
    if name in HARMFUL:
        c.restore(WORK / 'checked')
        follow_steps(c, f'--release={release}')
        c.start([1])
    c.client.expect_all_records()


def test_first_start_and_a_log_that_is_fetched_again(release):
    c = Cluster(release, {1: 'controller', 2: 'broker'})
    c.directory(2).mkdir(exist_ok=True)
    c.give_to_kafka(c.home)
    check(c, release, 1, node=2)
    c.format()
    for node in c.settings:
        check(c, release, 0, node, [f'--accept-start={check(c, release, 1, node)["steps"][-1]["code"]}'])
    c.start([1, 2])
    c.client.create('orders')
    c.client.write('orders')
    c.shut_down([2])
    HARMFUL['corrupt batch'](c.directory(2))
    check(c, release, 1, node=2)
    follow_steps(c, nodes=[2])
    check(c, release, 0, node=2)
    c.start([2])
    c.client.expect_all_records()


def stop_in_turn(c):
    """Broker 11 stops last, and so is the only replica in the ISR."""
    c.begin().client.create('orders', partitions=4)
    c.client.write('orders')
    c.client.await_isr()
    c.await_watermarks()
    for node in 12, 11, 1:
        c.shut_down([node])


def expect_harm(c):
    """Kafka elects the empty replicas, or nobody if it unfences broker 11 before it has assigned the new directory."""
    def leaders():
        return {each.leader for each in c.client.partitions().values()}

    until(lambda: 11 in leaders())
    if min(leaders()) >= 0:
        c.client.await_isr()
        until(lambda: c.client.missing_in(c.client.read()))


@pytest.mark.parametrize('way', ['election', 'recovery', 'no steps'])
def test_a_replaced_disk_of_the_last_replica_in_sync(release, way):
    c = Cluster(release, TWO_BROKERS)
    c.add_directory([11])
    c.after(stop_in_turn)
    shutil.rmtree(c.directories(11)[1])
    c.directories(11)[1].mkdir()
    assert 'is empty' in check(c, release, 1, node=11)['verdict']
    c.format('--ignore-formatted', nodes=[11])
    steps = check(c, release, 1, node=11)['steps']
    if way == 'election':
        Person(c, [11]).follow([step for step in steps if step['kind'] != 'name-more'])
        until(lambda: sum(each.leader == 12 for each in c.client.partitions().values()) >= 2)
    elif way == 'recovery':
        Person(c, types=True).work()
        check(c, release, 0, node=11)
    c.start(c.settings)
    if way == 'no steps':
        expect_harm(c)
    else:
        c.client.await_isr()
        c.client.expect_all_records()
