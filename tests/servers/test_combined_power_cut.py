# SPDX-License-Identifier: Apache-2.0
"""Three combined nodes lose power, and the broker for which Kafka then waits gets a new, unformatted volume."""
import signal

import pytest
from kit.client import until
from kit.cluster import COMBINED, Cluster
from kit.commands import wait_for
from kit.sandbox import WORK
from test_replaced_disk import all_directories, commands_in, expect_all_records, guard


def cut_power(c):
    c.begin()
    for name in 'orders', 'unwritten':
        c.client.create(name)
    c.client.write('orders', rounds=20)
    c.client.await_isr()
    c.await_watermarks()
    c.client.write('orders')
    c.kill(c.settings)
    c.save(WORK / 'crash')


def start_survivors(c, lost):
    """Returns whether a partition waits for the lost broker."""
    c.start(c.settings.keys() - {lost})
    c.await_fencing(lost)
    c.await_metadata()
    return any(each.leader < 0 for each in c.client.partitions().values())


def replace_volume(c, lost):
    c.restore(WORK / 'crash')
    c.lose(lost)
    c.directory(lost).mkdir()
    c.give_to_kafka(c.directory(lost))


def start_empty(c, lost):
    c.format(nodes=[lost])
    c.start([lost])
    # If Kafka unfences the broker before it has assigned the new directory, only the next start elects it.
    if not wait_for(lambda: all(each.leader >= 0 for each in c.client.partitions().values()), 20):
        c.shut_down([lost])
        c.start([lost])
    c.client.await_isr()


def ask(c, *inputs):
    said = c.kmeta(*inputs, statuses=(0, 1))
    print(said)
    return said


def loses_records_if_ignored(c, lost):
    replace_volume(c, lost)
    if not start_survivors(c, lost):
        return False
    start_empty(c, lost)
    missing = c.client.missing_in(c.client.read())
    print(f'the control lost {len(missing)} of {len(c.client.acknowledged)} records')
    return bool(missing)


def follow_first_screen(c, lost):
    assert 'kafka-storage.sh format' in c.kmeta(*all_directories(c), statuses=(1,))
    c.format(nodes=[lost])
    for command in commands_in(ask(c, *all_directories(c))):
        left = c.shell_as_kafka(command).stdout
    c.kmeta(*all_directories(c))
    for node in c.settings:
        guard(c, node, 0)
    c.start(c.settings)
    c.client.await_isr()
    for where in c.addresses(), c.directory(lost):
        assert 'retention' in ask(c, where)
    release_hold, = commands_in(left, 'release.sh')
    c.shell(release_hold, BROKER=c.client.addresses(), MAY_DELETE='yes')


def ask_survivors(c, lost):
    if not start_survivors(c, lost):
        pytest.skip('this time, Kafka did not wait for the lost broker')
    said = ask(c, c.addresses())
    assert 'only with its original disk' in said and 'The last leader is empty' in said


def follow_runbook(c, lost):
    ask_survivors(c, lost)
    # The last node has no quorum for its controlled shutdown.
    for node in sorted(c.running):
        c.send([node], signal.SIGTERM)
        wait_for(c.servers[node].has_ended, 15)
        c.kill([node])
    follow_first_screen(c, lost)


def elect_without_stopping(c, lost):
    ask_survivors(c, lost)
    c.tool('leader-election', '--election-type', 'unclean', '--all-topic-partitions')
    until(lambda: all(each.leader >= 0 for each in c.client.partitions().values()))
    start_empty(c, lost)


def test_the_printed_steps_keep_what_a_plain_start_loses(release):
    if release < '4':
        pytest.skip('Kafka 3.9 fences no broker until the first is back, and elects that one')
    c = Cluster(release, COMBINED, {'min.insync.replicas': 2})
    cut_power(c)
    lost = next((node for node in (3, 2, 1) if loses_records_if_ignored(c, node)), None)
    if lost is None:
        pytest.skip('the control lost nothing, so this trial does not count')
    for where in c.addresses(), c.directory(lost % 3 + 1):
        assert 'may be lost' in ask(c, where)
    for way in follow_first_screen, follow_runbook, elect_without_stopping:
        print(way.__name__)
        replace_volume(c, lost)
        way(c, lost)
        expect_all_records(c)
