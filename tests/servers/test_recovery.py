# SPDX-License-Identifier: Apache-2.0
"""Breaks real clusters, follows the steps of kmeta recover, and reads every acknowledged record."""
import json
import shutil

import pytest
from choices import NEWEST, OLDER_RELEASES, RELEASES, WITH_OLDEST
from kit.batches import METADATA, batches, end_of
from kit.client import until
from kit.cluster import ALONE, AUTHORIZER, COMBINED, SEPARATE, SNAPSHOT_BYTES, Cluster
from kit.commands import TESTDATA, kmeta_json, run
from kit.person import Person
from logins import add_scram
from recoveries import expect_service, named_in, offered_recoveries, recover

BROKERS = ('node-11', 'node-12')
EARLIER = sorted(release for release in RELEASES + OLDER_RELEASES if release < NEWEST)


def live(c):
    """A pure controller 1 dies before the topic "late" exists."""
    c.set({'min.insync.replicas': 2, SNAPSHOT_BYTES: 4000})
    c.begin()
    c.client.create('early')
    c.client.write('early')
    c.kill({1} - set(c.brokers))
    c.client.create('late')
    c.client.write('late', 'early')
    c.client.await_isr()
    c.await_metadata()
    c.kmeta('fetch', '--out=backup', c.addresses())


def live_and_stop(c):
    """Brokers that shut down leave every ISR empty, and are in the ELR."""
    live(c)
    for node in c.brokers:
        c.shut_down([node])


@pytest.fixture(params=['dynamic', 'static'])
def dynamic(request):
    return request.param == 'dynamic'


@pytest.mark.parametrize('holds', [True, False], ids=['held', 'follower restarted'])
def test_brokers_start_one_by_one_after_a_rebuild(release, holds):
    """The first to start lacks records, so the hold must overrule servers that allow an unclean election."""
    c = Cluster(release, {1: 'controller', 11: 'broker', 12: 'broker'}, {'unclean.leader.election.enable': str(holds).lower()})
    # At later levels the assignment of directories usually causes an election, which hides a follower that does not fetch.
    c.begin('--release-version=3.6')
    c.client.create('orders')
    c.client.write('orders')
    c.shut_down([11])
    c.client.write('orders')
    c.lose_metadata()
    c.shell(f'kmeta recover --voters=1 --out=new -o sh {"" if holds else "--no-hold"} node-11 node-12 >plan.sh', statuses=(1,))
    Person(c).run_script('plan.sh', c.settings)
    for node in c.settings:
        c.start([node])
    if not holds:
        c.shut_down([11])
        c.start([11])
    c.client.await_isr()
    expect_service(c)


@pytest.fixture
def c(release, dynamic):
    return Cluster(release, SEPARATE, dynamic=dynamic).after(live)


@pytest.fixture
def giving_up_unread_disks(monkeypatch):
    """These drills omit nodes that have their disks, and nothing newer than NO_OP records."""
    monkeypatch.setenv('ACCEPT_UNREAD', '1,2,3,11,12')


def test_current_survivor(c, giving_up_unread_disks):
    """Controller 1 comes back with its old disk."""
    c.lose(3)
    report = recover(c, '--voters=2', 'node-2')
    assert set(filter(str.isdigit, named_in(report, 'not given'))) == {'1', '3', '11', '12'}


def test_stale_survivor(c):
    """If controller 1 died as the leader, its last batch may have reached no other node."""
    c.lose(2, 3)
    diverges = [*batches(c.log(1))][-1].data not in {each.data for each in batches(c.log(11))}
    report = recover(c, *offered_recoveries(c, 'node-1', *BROKERS)[0])
    label, name = ('dropped', 'node-1') if diverges else ('behind', 'late')
    assert name in named_in(report, label)


def test_kept_log(c):
    c.lose(2, 3)
    recover(c, '--keep-log', '--voters=1', 'node-1', *BROKERS)
    assert 'topics/early' in c.kmeta('report', '-v', 'node-1')


def test_brokers_only(c):
    c.lose(1, 2, 3)
    recover(c, '--voters=1', *BROKERS)


def test_backup_only(c, giving_up_unread_disks):
    c.lose(1, 2, 3)
    recover(c, '--voters=3', 'backup')


def before_late(c):
    created = c.json('dump', '--type=TOPIC', '--topic=late', 'node-11')['offset']
    return '--voters=1,2,3', f'node-1@{created}', 'node-2', 'node-3', *BROKERS


def test_earlier_point(c):
    recover(c, *before_late(c))


def test_earlier_point_of_a_single_node(release):
    """As in kmeta recover -h, by exit statuses alone. A producer that got a used ID would lose its first records."""
    c = Cluster(release, ALONE).begin()
    c.client.create('orders')
    c.await_metadata()
    point = end_of(c.log(1))
    c.client.alter('orders', {'max.message.bytes': 70000})
    c.client.write('orders')
    c.shut_down([1])
    c.shell_as_kafka(f'kmeta recover --out=earlier -o sh node-1@{point} >plan.sh; sh plan.sh check; sh plan.sh')
    c.start([1])
    expect_service(c)
    assert 'max.message.bytes' not in c.client.configs('orders', own=True)


def test_combined_nodes(release, dynamic):
    c = Cluster(release, COMBINED, dynamic=dynamic).after(live)
    c.lose(2, 3)
    assert 'at risk' in c.kmeta('recover', '-n', '--voters=1', 'node-1', statuses=(1,))
    recover(c, '--voters=1', '--keep-brokers=1', 'node-1')


def test_fewer_brokers():
    """The broker that stopped last comes back with an empty disk."""
    c = Cluster(NEWEST, SEPARATE, dynamic=True).after(live_and_stop)
    c.lose(12)
    c.format(nodes=[12])
    recover(c, '--keep-brokers=11', 'node-1', 'node-2', 'node-3', 'node-11')


@pytest.mark.parametrize('older', [release for release in EARLIER if release >= '3.7'])
def test_to_older_release(older):
    c = Cluster(NEWEST, SEPARATE, dynamic=True).after(live_and_stop)
    c.next_release = older
    report = recover(c, '--voters=1', f'--metadata-version={older}', 'node-1', 'node-2', 'node-3', *BROKERS)
    assert c.release == older and ('ELR' in report) == (older < '4' < NEWEST)


@pytest.mark.parametrize('older', [release for release in EARLIER if release < '3.8'])
def test_strays(older):
    c = Cluster(NEWEST, SEPARATE, dynamic=True).after(live)
    c.next_release = older
    c.client.acknowledged = {message for message in c.client.acknowledged if message.topic != 'late'}
    report = recover(c, '--exact', f'--metadata-version={older}', *before_late(c))
    assert 'late' in named_in(report, 'undone')
    assert {'late-0', 'late-1', 'late-2'} <= named_in(report, 'strays')
    left = [path.name.rsplit('-', 1)[1] for path in c.directory(11).glob('late-*')]
    assert set(left) <= {'delete'} if older < '3.7' else left == ['stray'] * 3


def test_new_cluster(release):
    c, old = Cluster(release, COMBINED, AUTHORIZER, dynamic=release > '4'), TESTDATA / 'real/kraft-4.3-full/node-1'
    c.format(add_scram('founder'))
    Person(c).follow(c.json('recover', '--bootstrap=node-1', '--out=bootstrap.checkpoint', old)['summary']['steps'])
    expect_service(c)
    users = c.client.ask(lambda admin: admin.describe_user_scram_credentials().result())
    assert 'founder' in users
    kinds = [line[0] for line in c.describe()]
    for group, count in ('scram', len(users)), ('acls', kinds.count('acl')), ('quotas', kinds.count('quota')):
        before, after = (set(c.kmeta('image', '-o', 'records', '--show-secrets', log, group).splitlines())
                         for log in (old, 'node-2'))
        assert before and before <= after
        assert count == len({json.loads(record)['data'].get('name', record) for record in after})


@pytest.mark.parametrize('release', WITH_OLDEST)
def test_foreign_files(release):
    """A plain file and the directory of a plan may stay in a broker's log directory, but no other directory."""
    c = Cluster(release, ALONE)
    c.format()
    archive, kept = c.directory(1) / 'old-log.tar', c.directory(1) / '__cluster_metadata-101' / METADATA
    archive.write_bytes(bytes(10240))
    shutil.copytree(TESTDATA / 'real/kraft-3.3/node-1' / METADATA, kept)
    c.start([1])
    expect_service(c)
    c.kill([1])
    assert archive.exists() and kept.exists()
    (c.directory(1) / 'old-log').mkdir()
    server, = c.launch([1])
    assert until(server.has_ended) and 'old-log' in server.said()


def codes_of(c):
    return [finding.get('code') for finding in kmeta_json('verify', *c.directories(1), statuses=(0, 1))]


def test_one_name_twice(release):
    """A partition directory in the other log directory stops the broker only if it has the same topic id."""
    c = Cluster(release, ALONE)
    c.add_directory([1])
    expect_service(c.begin())
    c.kill([1])
    other, own = sorted((directory / 'after-0' for directory in c.directories(1)), key=lambda path: path.exists())

    run('cp', '-a', own, other)
    (other / 'partition.metadata').write_text('version: 0\ntopic_id: EBESExQVFhcYGRobHB0eHw')
    assert 'partition-twice' not in codes_of(c)
    c.start([1])
    c.client.expect_all_records()
    c.kill([1])

    run('cp', '-a', own, other)
    assert 'partition-twice' in codes_of(c)
    server, = c.launch([1])
    until(lambda: 'Duplicate log directories' in server.said())
