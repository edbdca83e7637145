# SPDX-License-Identifier: Apache-2.0
"""Recoveries during which an idempotent and a transactional producer go on writing.

Before the loss, leaders change, topics are made and grow, and one broker falls behind. Afterwards old and new producers must
write, each record must be at its offset and only there, and a group must have its offset."""
import contextlib

import pytest
from application import Application
from kit.client import PARTITIONS, until
from kit.cluster import ALONE, COMBINED, SEPARATE, Cluster
from recoveries import HELD, all_voters, collect_brokers, follow_plan, named_in

SHAPES = {'alone': ALONE, 'combined': COMBINED, 'two-directories': COMBINED, 'separate': SEPARATE}
RETENTION = '77777777'


@contextlib.contextmanager
def busy_cluster(release, shape, may_be_dynamic=True):
    """One broker may be away while clients write."""
    c = Cluster(release, SHAPES[shape], dynamic=may_be_dynamic and release > '4')
    c.set(dict.fromkeys(('min.insync.replicas', 'transaction.state.log.min.isr'), max(1, len(c.brokers) - 1)))
    c.set(dict.fromkeys(('offsets.topic.replication.factor', 'transaction.state.log.replication.factor'), len(c.brokers)))
    if shape == 'two-directories':
        c.add_directory(c.brokers)
    app = Application(c.begin().client)
    for topic in 'orders', 'payments', 'grown':
        c.client.create(topic)
    app.run()
    try:
        app.await_writes()
        app.run_jobs('orders', 'grown')
        app.commit()
        yield c, app
        c.client.await_isr()
        app.await_writes()
        app.run_jobs('orders', 'grown', 'late')
    finally:
        app.stop()
    app.check()


def move_on(c, app):
    """A restart raises leader epochs, and takes another block of producer ids."""
    c.kill(c.brokers[:1])
    c.start(c.brokers[:1])
    c.client.await_isr()
    c.client.create('late')
    c.client.grow('grown', PARTITIONS + 1)
    c.await_metadata()
    app.run_jobs('orders', 'grown', 'late')


def write_more(c, app):
    c.client.await_isr()
    app.run_jobs('orders', 'grown', 'late')
    app.commit()
    app.await_writes()


def lose_all_metadata(c, app):
    """The last of several brokers dies first, and falls behind."""
    move_on(c, app)
    c.kill(c.brokers[1:][-1:])
    write_more(c, app)
    c.lose_metadata()


@pytest.mark.parametrize('shape', ['alone', 'combined', 'separate'])
def test_no_metadata(release, shape):
    with busy_cluster(release, shape) as (c, app):
        lose_all_metadata(c, app)
        follow_plan(c, *[all_voters(c)] * (shape != 'alone'), *map(c.directory, c.brokers))
        assert c.client.configs('orders')['retention.ms'] == '-1'


@pytest.mark.parametrize('shape', ['combined', 'two-directories', 'separate'])
def test_old_backup(release, shape):
    with busy_cluster(release, shape) as (c, app):
        c.client.alter('orders', {'retention.ms': RETENTION})
        c.kmeta('fetch', '--out=backup', c.addresses())
        lose_all_metadata(c, app)
        words = all_voters(c), 'backup', *collect_brokers(c)
        c.kmeta('recover', '--dry-run', *words, statuses=(0,))
        assert 'late' in named_in(follow_plan(c, *words), 'restored')
        assert c.client.configs('orders')['retention.ms'] == HELD
        assert f'={HELD} ={RETENTION}' in (c.home / 'new/release.sh').read_text()


def test_undone_config(release):
    """The node that stops first is in every ISR of the earlier point."""
    with busy_cluster(release, 'combined') as (c, app):
        c.client.alter('orders', {'retention.ms': RETENTION})
        move_on(c, app)
        c.shut_down([3])
        write_more(c, app)
        c.shut_down([2])
        c.kill([1])
        mistake = c.json('dump', '--type=CONFIG', '--topic=orders', 'node-1')['offset']
        follow_plan(c, all_voters(c), f'node-1@{mistake}', 'node-2', 'node-3')
        assert c.client.configs('orders')['retention.ms'] != RETENTION


def test_strays_after_one_start(release):
    """Somebody starts the node without its log, and creates a topic again. A dynamic quorum would not start at all."""
    with busy_cluster(release, 'alone', may_be_dynamic=False) as (c, app):
        lose_all_metadata(c, app)
        app.stop()
        c.start([1])
        c.client.create('orders')
        until(lambda: len(list(c.directory(1).glob('orders-*/partition.metadata'))) == 2 * PARTITIONS)
        c.kill([1])
        follow_plan(c, '--voters=1', 'node-1')
        app.run()
