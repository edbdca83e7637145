# SPDX-License-Identifier: Apache-2.0
"""Two controllers come back after the recovered cluster has taken writes. The drill types what the script prints."""
from kit.batches import end_of
from kit.client import until
from kit.cluster import AUTHORIZER, CONTROLLERS, Cluster
from kit.hosts import VOTERS, voters_setting
from recoveries import expect_service
from test_dynamic_quorum import add_voters, finish, start_checked
from test_replaced_disk import commands_in

BROKER = 11


def stop_with_two_ahead(c):
    """Returns the controller that stopped first, and the two that went on writing no-ops."""
    leader = until(lambda: c.quorum().get('leader'))
    survivor = min(CONTROLLERS.keys() - {leader})
    ahead = sorted(CONTROLLERS.keys() - {survivor})
    c.kill([survivor, BROKER])
    end = max(end_of(c.log(node)) for node in (survivor, BROKER))
    until(lambda: min(end_of(c.log(node)) for node in ahead) > end)
    c.kill(ahead)
    return survivor, ahead


def recover_without_two(release, dynamic):
    """Returns the cluster after it has taken writes, the remaining steps, its only voter, and the other two."""
    c = Cluster(release, {**CONTROLLERS, BROKER: 'broker'}, AUTHORIZER, dynamic=dynamic).begin()
    c.client.create('orders', {'retention.ms': 3600000})
    c.client.write('orders')
    c.await_metadata()
    survivor, returned = stop_with_two_ahead(c)

    c.shell_as_kafka(f'kmeta recover --out=new -o sh --voters={survivor} node-{survivor} node-{BROKER} >new.sh')
    c.shell_as_kafka('sh new.sh check')
    left = c.shell_as_kafka('sh new.sh').stdout
    for setting in commands_in(left, f'{VOTERS}='):
        c.configure([survivor], *setting.split('='))
    start_checked(c, survivor, BROKER)
    finish(c, left)
    c.client.alter('orders', {'retention.ms': -1})
    c.client.add_acl('User:later', 'orders')
    c.client.create('later')
    c.client.write('orders', 'later')
    return c, left, survivor, returned


def give_up_newer_logs(c, nodes):
    for node in nodes:
        said = c.shell_as_kafka('sh new.sh "$DIR"', node, statuses=(2,)).stderr
        advice = said.partition('has already started, do not undo it')[2].partition('\nOtherwise:\n')[0]
        command, = commands_in(advice)
        c.shell_as_kafka(f'cp -a "$DIR" copy-{node}\n{command}', node)


def expect_later_changes(c, survivor, returned):
    """One of the returned controllers must lead, and serve them."""
    c.shut_down([survivor])
    until(lambda: c.quorum().get('leader') in returned)
    expect_service(c)
    assert c.client.configs('orders', own=True) == {'retention.ms': '-1', 'unclean.leader.election.enable': 'false'}
    assert [acl.principal for acl in c.client.acls()] == ['User:later']


def test_controllers_return_late_with_newer_logs(release):
    c, left, survivor, returned = recover_without_two(release, dynamic=True)
    give_up_newer_logs(c, returned)
    add_voters(c, left, returned)
    expect_later_changes(c, survivor, returned)


def test_static_controllers_return_late_and_pass_the_guard(release):
    c, left, survivor, returned = recover_without_two(release, dynamic=False)
    give_up_newer_logs(c, returned)
    c.shut_down([survivor])
    c.configure([survivor], VOTERS, voters_setting(CONTROLLERS))
    c.shell_as_kafka(*commands_in(left, 'quorum-state'), survivor)
    for node in returned:
        c.shell_as_kafka('\n'.join(commands_in(left, '(?:kafka-storage.sh|COPY)')), node, COPY=c.log(survivor))
    start_checked(c, *CONTROLLERS)
    c.await_voters()
    expect_later_changes(c, survivor, returned)
