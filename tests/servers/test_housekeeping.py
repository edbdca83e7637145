# SPDX-License-Identifier: Apache-2.0
"""logrotate, gzip and systemd-tmpfiles reach into a node's log directory. Each drill types what kmeta prints."""
import pytest
from kit.batches import METADATA
from kit.client import DAY, QUICK_COMPACTION, until
from kit.cluster import ALONE, AUTHORIZER, FREQUENT_CLEANING, Cluster
from recoveries import expect_service

EACH_SEGMENT = f'for file in "$DIR"/{METADATA}/*.log; do {{}}; done'


@pytest.fixture
def c(release):
    c = Cluster(release, ALONE, AUTHORIZER).begin()
    c.client.create('orders')
    c.client.write('orders')
    c.client.add_acl('User:early', 'orders')
    return c


def repair_and_start(c):
    for _ in range(3):
        for step in c.json('info', 'node-1')['summary']['steps']:
            if step['command']:
                c.shell_as_kafka(step['command'], statuses=(0, 1))
    c.kmeta('node-1')
    c.start([1])
    expect_service(c)
    assert [acl.principal for acl in c.client.acls()] == ['User:early']


def test_copytruncate(c):
    """Kafka writes on at its old position, until it reads the zeros before that and exits."""
    c.shell_as_kafka(EACH_SEGMENT.format('cp "$file" "$file.1" && : >"$file"'))
    until(lambda: max(c.log(1).glob('*.log')).stat().st_size)
    c.kill([1])
    repair_and_start(c)


@pytest.mark.parametrize(('rotate', 'restore'), [
    ('mv $X $X.1 && touch $X', 'mv $X.1 $X'), ('cp $X $X.1 && : >$X', 'dd if=$X.1 of=$X conv=notrunc')
], ids=['create', 'copytruncate'])
def test_a_rotated_partition_is_restored_as_the_runbook_says(c, rotate, restore):
    in_partition = f'cd "$DIR"/orders-0 && X={0:020}.log && '
    c.shell_as_kafka(in_partition + rotate)
    c.client.write('orders')
    c.await_watermarks()
    c.shut_down([1])
    assert f'orders-0/{0:020}.log.1' in c.kmeta('recover', '-n', '--out=new', '--voters=1', 'node-1', statuses=(1,))
    c.shell_as_kafka(in_partition + restore)
    repair_and_start(c)


def test_gzip(c):
    c.shut_down([1])
    c.shell_as_kafka(EACH_SEGMENT.format('gzip "$file"'))
    repair_and_start(c)


def test_files_that_were_written_once_are_removed(c):
    c.shut_down([1])
    c.shell_as_kafka('rm "$DIR"/meta.properties "$DIR"/*/partition.metadata')
    repair_and_start(c)


def test_old_segments_are_deleted(release):
    """What Kafka deletes is no loss. What someone else deletes stays lost, unless the replica is fetched anew."""
    c = Cluster(release, {1: 'controller', 11: 'broker', 12: 'broker'}, FREQUENT_CLEANING).begin()
    for topic, configs in (('orders', {}), ('expiring', {'retention.ms': DAY}),
                           ('compacted', {'cleanup.policy': 'compact', **QUICK_COMPACTION})):
        c.client.create(topic, {'segment.ms': 1000, **configs}, replicas=[[11, 12]] * 2)
    c.client.acknowledged -= c.client.write('expiring', 'compacted', age=2 * DAY)
    c.client.write('orders')
    c.client.await_cleaning()
    c.shut_down([12])
    c.kmeta('verify', '--before-start', 'node-12')

    fetched, left = (sorted(c.directory(12).glob(f'orders-{number}/*.log'))[1] for number in (0, 1))
    fetched.unlink()
    left.unlink()
    assert 'orders-0, orders-1' in c.kmeta('node-12', statuses=(1,))
    refusal = c.kmeta('verify', '--before-start', f'--ask-quorum={c.addresses()}', 'node-12', statuses=(1,))
    assert 'no leader sends again' in refusal
    fetched.parent.rename(c.home / 'aside')
    c.start([12])
    c.client.await_isr()
    assert not left.exists() and not left.with_suffix('.index').exists()
    c.shut_down([11])
    assert {message[:2] for message in c.client.missing_in(c.client.read('orders'))} == {('orders', 1)}
