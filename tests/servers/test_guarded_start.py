# SPDX-License-Identifier: Apache-2.0
"""Every start goes through the documented unit: what is harmless comes up by itself, and what loses records does not."""
import os
import re

from kit.client import until
from kit.cluster import COMBINED, CONTROLLERS, QUICK_FENCING
from kit.commands import run
from kit.guarded import Guarded
from kit.person import Person
from logins import TRUST, add_listener, add_scram, address_of, make_certificate, scram_listener, scram_login, write_properties

CLEARED = 'nothing depends on this node'
TWO_BROKERS = {1: 'controller', 11: 'broker', 12: 'broker'}


def serve(c, *format_options):
    c.begin(*format_options).client.create('orders')
    c.client.await_isr()
    c.client.write('orders')
    c.await_watermarks()


def lose_unflushed(c, node, kept=0.5):
    for segment in c.directory(node).glob('orders-*/*.log'):
        os.truncate(segment, int(segment.stat().st_size * kept))


def replace_volume(c, node, **format_options):
    c.lose(node)
    c.format(nodes=[node], **format_options)


def comes_up_at_once(c, node, verdict):
    assert verdict in c.guard(node, statuses=(0,)).stdout
    c.start([node])
    c.client.await_isr()


def test_a_cluster_runs_unattended(release):
    c = Guarded(release, COMBINED)
    serve(c)
    for node in COMBINED:
        c.shut_down([node])
        comes_up_at_once(c, node, 'can start')

    leader = c.quorum()['leader']
    c.kill([leader])
    lose_unflushed(c, leader)
    comes_up_at_once(c, leader, CLEARED)

    c.kill([2])
    replace_volume(c, 2)
    comes_up_at_once(c, 2, CLEARED)

    c.add_node(11, 'broker', c.controllers)
    c.format(nodes=[11])
    comes_up_at_once(c, 11, CLEARED)
    c.client.expect_all_records()

    # The code of the first start is still in the unit.
    c.kill(c.settings)
    replace_volume(c, 1)
    assert (c.home / '1.env').read_text().startswith('ACCEPT=') and 'has no data' in c.refusal(1)


def test_voters_join_a_dynamic_quorum(release):
    c = Guarded(release, CONTROLLERS, dynamic=True)
    c.format(nodes=[1], quorum='--standalone')
    c.format(nodes=[2, 3], quorum='--no-initial-controllers')
    assert 'only voter' in c.refusal(1) and 'has no data' in c.refusal(2)
    c.accept([1])
    c.start(CONTROLLERS)
    for node in 2, 3:
        c.add_voter(node)
    c.await_voters()
    c.kill([1])
    replace_volume(c, 1, quorum='--standalone')
    assert 'would not join that quorum' in c.refusal(1)
    replace_volume(c, 1, quorum='--no-initial-controllers')
    assert CLEARED in c.guard(1, statuses=(0,)).stdout


def test_dedicated_controller_with_tls_and_scram(release):
    c = Guarded(release, TWO_BROKERS, QUICK_FENCING)
    add_listener(c, 'controller', 'SASL_SSL')
    c.set({**make_certificate(), **scram_listener('guard')}, [1])
    c.give_to_kafka(c.settings[1]['ssl.keystore.location'])
    right, wrong = (write_properties(name, {**scram_login('SASL_SSL', 'guard', *password), **TRUST})
                    for name, *password in (['right'], ['wrong', 'guess']))
    c.ask, c.options = address_of(1), f'--command-config={right}'
    serve(c, add_scram('guard'))
    c.kill([11])
    lose_unflushed(c, 11)
    c.await_fencing(11)
    c.options = f'--command-config={wrong}'
    assert 'authentication failed' in c.refusal(11).lower()
    c.options = f'--command-config={right}'
    comes_up_at_once(c, 11, CLEARED)
    c.shut_down([12])
    c.client.expect_all_records()


def recover(c):
    c.kill(c.settings)
    Person(c, types=True).work()
    c.start(c.settings)


def test_power_cut(release):
    c = Guarded(release, COMBINED).after(serve)
    cut, whole = (1, 2), 3
    for node in cut:
        lose_unflushed(c, node)
    c.guard(whole, statuses=(0,))
    c.launch([whole])
    for node in cut:
        assert "run kmeta on all nodes' log directories" in c.refusal(node)
    recover(c)
    c.client.await_isr()
    c.client.expect_all_records()


def test_power_cut_that_leaves_no_replica_whole(release):
    c = Guarded(release, COMBINED).after(serve)
    for node, kept in (1, 0.3), (2, 0.3), (3, 0.7):
        lose_unflushed(c, node, kept)
    longest = {segment: segment.read_bytes() for segment in c.directory(3).glob('orders-*/*.log')}
    assert 'no controller answers' in c.refusal(3)
    said = c.shell_as_kafka('kmeta recover --voters=1,2,3 --out=new -o sh node-? >new.sh', statuses=(1,)).stderr
    lost = int(re.search(r'lost: no given disk has at least (\d+) acknowledged records', said)[1])
    c.shell_as_kafka('STOPPED=yes sh new.sh')
    for node in COMBINED:
        c.guard(node, statuses=(0,))
    c.start(COMBINED)
    c.client.await_isr()
    until(lambda: len(c.client.missing_in(c.client.read())) <= lost)
    assert all(segment.stat().st_size and data.startswith(segment.read_bytes()) for segment, data in longest.items())


def test_all_are_killed_and_one_host_is_reset(release):
    """Kafka's order of fencing decides whether the node may lead, and so whether it needs a recovery."""
    c = Guarded(release, COMBINED, {**QUICK_FENCING, 'min.insync.replicas': 2}).after(serve)
    lose_unflushed(c, 1)
    c.start([2, 3])
    if c.guard(1, '40s').returncode:
        partitions = c.json('image', c.addresses())['topics']['orders']['partitions'].values()
        assert any(1 in each['isr'] + each.get('lastKnownElr', []) for each in partitions)
        recover(c)
    c.start([1])
    c.client.await_isr()
    c.client.expect_all_records()


def test_a_new_disk_beside_an_only_replica(release):
    c = Guarded(release, TWO_BROKERS, QUICK_FENCING)
    serve(c)
    c.client.create('scratch', replicas=[[11]])
    c.shut_down([11])
    replace_volume(c, 11)
    c.accept([11])
    refusal = c.refusal(11, '1h')
    assert 'the only replica of scratch-0' in refusal
    (c.home / '11.env').write_text('ACCEPT=' + re.search(r'--accept-start=(\w+)', refusal)[1])
    c.start([11])
    until(lambda: all(11 in each.isrs for (name, _), each in c.client.partitions().items() if name == 'orders'))
    c.shut_down([11])
    c.start([11])
    c.client.await_isr()
    c.client.expect_all_records()


def test_the_first_of_three_nodes_may_try_again(release):
    c = Guarded(release, COMBINED)
    c.set({'initial.broker.registration.timeout.ms': 5000}, [1])
    c.format()
    c.accept([1, 2])
    c.guard(1, statuses=(0,))
    until(c.launch([1])[0].has_ended)
    c.kill([1])
    assert 'was accepted' in c.guard(1, statuses=(0,)).stdout
    c.set({'initial.broker.registration.timeout.ms': c.settings[2]['initial.broker.registration.timeout.ms']}, [1])
    c.start([1, 2])
    assert CLEARED in c.guard(3, statuses=(0,)).stdout


def test_a_new_disk_is_refused_where_the_controller_allows_unclean_elections(release):
    c = Guarded(release, TWO_BROKERS, QUICK_FENCING)
    c.set({'unclean.leader.election.enable': 'true'}, [1])
    serve(c)
    c.shut_down([12])
    c.shut_down([11])
    replace_volume(c, 12)
    assert 'no other live broker leads' in c.refusal(12)
    c.start([11])
    comes_up_at_once(c, 12, CLEARED)
    c.client.expect_all_records()


def test_an_old_copy_of_the_last_leader_is_refused(release):
    c = Guarded(release, TWO_BROKERS, QUICK_FENCING)
    serve(c)
    c.shut_down([11])
    run('cp', '-a', c.directory(11), c.home / 'old')
    comes_up_at_once(c, 11, 'can start')
    c.client.write('orders')
    c.shut_down([12])
    c.shut_down([11])
    c.directory(11).rename(c.home / 'current')
    (c.home / 'old').rename(c.directory(11))
    assert 'old copy' in c.refusal(11)
    c.directory(11).rename(c.home / 'old')
    (c.home / 'current').rename(c.directory(11))
    c.start([11, 12])
    c.client.await_isr()
    c.client.expect_all_records()


def test_standalone_after_a_power_cut(release):
    c = Guarded(release, COMBINED, QUICK_FENCING, dynamic=True).after(serve)
    replace_volume(c, 1, quorum='--standalone')
    assert '--no-initial-controllers' in c.refusal(1)
    c.start([2, 3])
    assert 'would not join that quorum' in c.refusal(1)
    replace_volume(c, 1, quorum='--no-initial-controllers')
    # Kafka may wait for node 1 as the last leader of a partition.
    if c.guard(1, '30s').returncode:
        recover(c)
    c.start([1])
    c.client.await_isr()
    c.client.expect_all_records()
