# SPDX-License-Identifier: Apache-2.0
"""A broker returns with fewer records, and starts first. Whoever does what kmeta says keeps all of them."""
import os
import shutil

import pytest
from kit.client import PARTITIONS, broker_address, until
from kit.cluster import QUICK_FENCING, Cluster
from kit.person import Person

ROLES = {1: 'controller', 11: 'broker', 12: 'broker'}
GUARDED = {**QUICK_FENCING, 'min.insync.replicas': 2, 'log.roll.ms': 1000}


def write(c):
    c.begin().client.create('orders')
    c.client.write('orders')
    c.client.await_isr()
    c.await_watermarks()
    return c


def start_in_turn(c):
    for node in ROLES:
        c.start([node])
    c.client.await_isr()


def recover(c):
    person = Person(c, types=True)
    person.ask(statuses=(1,))
    person.work()
    assert 'recover' in [step['kind'] for answer in person.answers for step in answer['steps']]
    start_in_turn(c)
    c.client.expect_all_records()


def lose_partition_directory(c):
    """Broker 12 is killed, so that a copy of its partition directory has unfinished indexes."""
    write(c).kill([12])
    c.await_fencing(12)
    c.shut_down([11])
    shutil.rmtree(c.directory(11) / 'orders-0')
    for disks in ['node-11'], map(c.directory, ROLES):
        assert 'orders-0' in c.kmeta('info', *disks, statuses=(1,))


def test_lost_partition_directory(release):
    recover(Cluster(release, ROLES).after(lose_partition_directory))


def test_ignoring_the_alarm_loses_records(release):
    c = Cluster(release, ROLES).after(lose_partition_directory)
    start_in_turn(c)
    until(lambda: {message.partition for message in c.client.missing_in(c.client.read())} == {0})


def test_cut_and_deleted_segments(release):
    c = write(Cluster(release, ROLES, GUARDED))
    c.kill([11])
    c.await_fencing(11)
    os.truncate(max(c.directory(11).glob('orders-0/*.log')), 20)
    step = Person(c, [11]).ask(statuses=(1,))[0]
    assert step['kind'] == 'start-if-led'
    list_all, list_unled = step['command'].splitlines()
    assert 'Partition: 0\tLeader: 12' in c.shell(list_all, SERVER=broker_address(12)).stdout
    assert not c.shell(list_unled, SERVER=broker_address(12), statuses=(1,)).stdout
    start_in_turn(c)
    c.client.expect_all_records()

    c.await_watermarks()
    c.shut_down([12])
    c.shut_down([11])
    min(c.directory(11).glob('orders-0/*.log')).unlink()
    recover(c)


def warnings_of(c):
    """Returns for each cause whether it refers to the runbook."""
    causes = c.json('image', '--problems', c.addresses())['summary']['causes']
    return {cause['cause']: 'kmeta help recovery' in (cause.get('next') or '') for cause in causes}


def test_empty_last_leader(release):
    """These are the steps of docs/recovery.md."""
    if release < '4.1':
        pytest.skip('this release has no ELR by default')
    c = write(Cluster(release, ROLES, GUARDED))
    for node in 12, 11:
        c.kill([node])
        c.await_fencing(node)
    c.lose(11)
    c.format(nodes=[11])
    c.start([11])
    assert warnings_of(c)['brokers/12']
    c.shut_down([11])
    c.await_fencing(11)
    c.start([12])
    assert warnings_of(c)['brokers/11']
    for number in range(PARTITIONS):
        c.tool('leader-election', '--election-type=unclean', '--topic=orders', f'--partition={number}')
    start_in_turn(c)
    c.client.expect_all_records()
