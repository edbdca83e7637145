# SPDX-License-Identifier: Apache-2.0
"""Restores clusters whose configs have changed, and reads every record after retention and the cleaner have run."""
import os
import re
import shutil
import time
from collections import Counter

import pytest
from choices import NEWEST
from kit.batches import METADATA, end_of
from kit.client import DAY, QUICK_COMPACTION, until
from kit.cluster import (
    ALONE,
    CLUSTER_ID,
    COMBINED,
    CONTROLLERS,
    FREQUENT_CLEANING,
    SEPARATE,
    SNAPSHOT_BYTES,
    USER,
    Cluster,
    controller_address,
    directory_id,
)
from kit.commands import PROJECT, run
from kit.java import home_of
from kit.person import Person
from logins import PASSWORD, TRUST, add_scram, client_login, make_certificate, scram_listener, scram_login, write_properties
from recoveries import HELD, collect_brokers, named_in, release_hold

SETTINGS = {**FREQUENT_CLEANING, 'log.flush.start.offset.checkpoint.interval.ms': 500, 'inter.broker.listener.name': 'PLAINTEXT'}
YEAR = {'retention.ms': 365 * DAY}


def create(c, topics):
    for name, configs in topics.items():
        c.client.create(name, configs, partitions=1)


def lose_metadata(c):
    """Returns the archives of the brokers."""
    c.client.expect_all_records()
    c.lose_metadata()
    return collect_brokers(c)


def expect_records_to_stay(c):
    """Retention in the remote store begins only when that store can be read."""
    c.client.expect_all_records()
    c.client.await_cleaning()
    c.client.expect_all_records()


def restore(c, *words, status):
    c.kmeta('recover', '--dry-run', *words, statuses=(status,))
    summary = Person(c).carry_out('recover', '--out=new', *words)
    c.kmeta('verify', 'new')
    c.client.await_isr()
    expect_records_to_stay(c)
    return '\n'.join(summary['report'])


def is_held(c):
    return 'topics-held' in c.kmeta('image', '--problems', c.directory(c.brokers[0]), statuses=(0, 1))


def release_and_count(c, status=0, result='new', **variables):
    c.await_metadata()
    release_hold(c, status, result, MAY_DELETE='yes', **variables)
    until(lambda: not is_held(c))
    expect_records_to_stay(c)


def test_old_backup_with_tls(release):
    """Every topic keeps more than the backup says. The release then deletes what nobody has corrected, so the hold was needed."""
    c = Cluster(release, SEPARATE, {**SETTINGS, **make_certificate(), 'log.cleaner.max.compaction.lag.ms': DAY,
                                    'listener.security.protocol.map': 'CONTROLLER:SSL,PLAINTEXT:SSL'}).begin()
    c.client.login = {'security.protocol': 'SSL', 'ssl.ca.location': str(TRUST['ssl.truststore.location'])}
    login = write_properties('client', {'security.protocol': 'SSL', **TRUST})
    topics = {'audit': {'retention.ms': DAY}, 'sized': {'retention.bytes': 300, **QUICK_COMPACTION}, 'default': {},
              'corrected': {'retention.ms': DAY}, 'now-delete': {'cleanup.policy': 'compact', **QUICK_COMPACTION},
              'bold': {'unclean.leader.election.enable': 'true'}}
    create(c, topics)
    c.kmeta('fetch', '--out=backup', f'--command-config={login}', c.addresses())
    for topic in 'audit', 'default', 'corrected':
        c.client.alter(topic, YEAR)
    c.client.alter('sized', {'retention.bytes': -1})
    c.client.alter('now-delete', {'cleanup.policy': 'delete'})
    c.await_metadata()
    c.client.write('audit', 'default', 'corrected', age=10 * DAY)
    c.client.write('sized', 'now-delete', 'bold')
    restore(c, '--voters=1,2,3', 'backup', *lose_metadata(c), status=0)
    assert c.client.configs('bold', own=True)['unclean.leader.election.enable'] == 'false'

    # Kafka checks all configs of a topic together, so the held ones must fit each other.
    topics['corrected'] = {'retention.ms': -1}
    c.client.alter('corrected', topics['corrected'])
    listed = re.sub(' +', ' ', release_hold(c, 1, CLIENT=login, UNCLEAN='yes')).splitlines()
    assert {' default delete 7d unlimited', ' sized delete 7d 300B', ' now-delete compact - - compaction lag 0ms',
            ' bold delete 7d unlimited enables unclean elections'} <= set(listed)
    assert is_held(c)
    expect_records_to_stay(c)

    assert 'keeps your retention.ms' in release_hold(c, 1, CLIENT=login, MAY_DELETE='yes', UNCLEAN='yes')
    wanted = {topic: {key: str(value) for key, value in own.items()} for topic, own in topics.items()}
    until(lambda: {topic: c.client.configs(topic, own=True) for topic in topics} == wanted and not is_held(c))
    until(lambda: {message.topic for message in c.client.missing_in(c.client.read())} == set(topics) - {'bold', 'corrected'})


def raise_retention_after_the_last_snapshot(c):
    """Only the metadata segments know that the old records of the ledger must stay."""
    c.set({SNAPSHOT_BYTES: 1000})
    create(c.begin(), {'ledger': {'retention.ms': DAY}})
    c.await_metadata()
    created = end_of(c.log(1))
    until(lambda: any(int(path.name[:20]) >= created for path in c.log(1).glob('*.checkpoint')))
    c.shut_down([1])
    c.set({SNAPSHOT_BYTES: 20 << 20})
    c.start([1])
    c.kmeta('collect', '--out=running.tar', 'node-1')
    c.shell('tar -cSf plain.tar node-1', statuses=(0, 1))
    c.kmeta('fetch', '--out=backup', c.addresses())
    shutil.copy(max(c.log(1).glob('*.checkpoint')), c.home)
    c.client.alter('ledger', YEAR)
    c.await_metadata()
    c.client.write('ledger', age=10 * DAY)
    c.client.expect_all_records()
    c.shut_down([1])


def recover_lost_end(c):
    for segment in c.log(1).glob('*.log'):
        segment.unlink()
    c.kmeta('recover', '--out=new', 'node-1', statuses=(1,))
    return 'new'


def salvage_lost_end(c):
    """Salvage cannot hold, so its step is the recovery."""
    for segment in c.log(1).glob('*.log'):
        segment.unlink()
    step = c.json('salvage', '--out=new', 'node-1', statuses=(1,))['summary']['steps'][-1]
    assert step['kind'] == 'recover-if-lost'
    c.shell(step['command'], statuses=(1,))
    return 'recovered'


def restore_snapshot(c):
    c.kmeta('recover', '--out=new', '--node-id=1', f'--cluster-id={CLUSTER_ID}', next(c.home.glob('*.checkpoint')),
            statuses=(1,))
    return 'new'


def restore_archive(c):
    c.kmeta('recover', '--out=new', 'running.tar')
    return 'new'


def restore_plain_tar(c):
    c.kmeta('recover', '--out=new', '--voters=1', 'plain.tar')
    return 'new'


def salvage_backup(c):
    c.shell(f'rm node-1/{METADATA}/*')
    c.shell(c.json('salvage', '--out=new', 'node-1', 'backup', statuses=(1,))['summary']['steps'][-1]['command'])
    return 'recovered'


@pytest.mark.parametrize('write', [recover_lost_end, salvage_lost_end, salvage_backup, restore_snapshot, restore_archive,
                                   restore_plain_tar])
def test_a_result_without_a_witness_keeps_all_records_through_a_restart_and_the_release(release, write):
    c = Cluster(release, ALONE, SETTINGS).after(raise_retention_after_the_last_snapshot)
    result = write(c)
    c.shell(f'mv node-1/{METADATA} node-1/__cluster_metadata-1 && cp -R {result}/{METADATA} node-1')
    c.give_to_kafka(c.directory(1))
    c.start([1])
    expect_records_to_stay(c)
    c.shut_down([1])
    c.start([1])
    assert is_held(c)
    c.client.alter('ledger', {'retention.ms': -1})
    release_and_count(c, 1, result)


def test_a_broker_refuses_the_state_of_a_lagging_voter(release):
    """The operator skips the check, installs on the controller, and then follows the refusal on the broker."""
    c = Cluster(release, {**CONTROLLERS, 11: 'broker'}, SETTINGS, dynamic=True)
    create(c.begin(), {'ledger': {'retention.ms': DAY}})
    c.await_metadata()
    c.shut_down([3])
    c.client.alter('ledger', YEAR)
    create(c, {'late': YEAR})
    c.await_metadata()
    c.client.write('ledger', 'late', age=10 * DAY)
    c.kill(c.settings)
    c.lose(1, 2)
    voters = f'--voters=3@{directory_id(3)}@{controller_address(3)}'
    c.shell(f'kmeta recover -o sh --out=first --epoch=200 {voters} node-3 >first.sh', statuses=(1,))
    c.shell('sh first.sh "$DIR"', 3, ACCEPT_RISKS='yes')
    refusal = c.shell('sh first.sh "$DIR"', 11, statuses=(2,)).stderr
    c.shell(re.search('sh .* undo ', refusal)[0] + '"$DIR"', 3)
    restore(c, voters, 'node-3', 'node-11', status=0)
    release_and_count(c)


def change_after_cold_copies(c):
    """A topic grows, a partition moves to broker 11, and the ledger's retention is raised."""
    c.begin()
    for topic in 'grown', 'moved':
        c.client.create(topic, replicas=[[1]])
    c.client.create('ledger', {'retention.ms': DAY}, replicas=[[1, 11]])
    c.client.write('grown', 'moved')
    for node in 11, 1:
        c.shut_down([node])
        c.shell(f'cp -a node-{node} cold-{node}')
    c.start(c.settings)
    c.client.await_isr()
    c.kmeta('fetch', '--out=backup', c.addresses())
    c.client.grow('grown', 3)
    c.reassign('moved', 0, [11])
    until(lambda: c.client.partitions()['moved', 0].replicas == [11])
    c.client.alter('ledger', YEAR)
    c.await_metadata()
    c.client.write('grown', 'moved')
    c.client.write('ledger', age=10 * DAY)
    c.client.expect_all_records()


@pytest.mark.parametrize(('inputs', 'cause'), [(['cold-1', 'cold-11'], 'older copy'), (['backup'], 'moved-0')],
                         ids=['cold', 'backup'])
def test_the_check_refuses_an_older_state_and_its_steps_keep_all_records(release, inputs, cause):
    """The release.sh in the runbook's place is then that of the second recovery."""
    c = Cluster(release, {**ALONE, 11: 'broker'}, SETTINGS).after(change_after_cold_copies)
    shutil.rmtree(c.log(1))
    steps = c.json('recover', '--out=new', '--voters=1', *inputs)['summary']['steps']
    refusal = c.shell(next(step['command'] for step in steps if step['kind'] == 'check'), 11, statuses=(2,)).stderr
    assert cause in refusal
    os.rename(*re.search(r'rename this result \((.*)\) on every host.*, for example to (.*)\.', refusal).groups())
    restore(c, '--voters=1', *inputs[:inputs == ['backup']], 'node-1', 'node-11', status=0)
    release_and_count(c)


def fill_disk(c, topic):
    producer = c.client.producer({'message.timeout.ms': 3000, 'enable.idempotence': False})
    while not c.servers[11].has_ended():
        producer.produce(topic, os.urandom(500000), key='same', timestamp=int(time.time() * 1000) - 10 * DAY)
        producer.flush(5)
    c.kill([11])
    assert 'No space left on device' in c.servers[11].said()


@pytest.mark.parametrize(('policy', 'config'), [('delete', 'retention.ms'), ('compact', 'min.compaction.lag.ms')])
def test_disk_fills(release, policy, config):
    """The way out is the command in the runbook. A file that is removed stands for the room that the operator makes."""
    c = Cluster(release, {1: 'controller', 11: 'broker'},
                {**SETTINGS, 'log.index.size.max.bytes': 4096, 'log.segment.delete.delay.ms': 1000})
    volume = c.directory(11)
    volume.mkdir()
    run('mount', '-t', 'tmpfs', '-o', f'size=24m,uid={USER}', 'tmpfs', volume)
    create(c.begin(), {'busy': {'cleanup.policy': policy, 'segment.bytes': 1 << 20}, 'audit': {'retention.ms': DAY}})
    c.kmeta('fetch', '--out=backup', c.addresses())
    c.client.alter('audit', YEAR)
    c.await_metadata()
    c.client.write('audit', age=10 * DAY)
    restore(c, '--voters=1', 'backup', *lose_metadata(c), status=0)

    (volume / 'room').write_bytes(bytes(2 << 20))
    fill_disk(c, 'busy')
    runbook = (PROJECT / 'docs/recovery.md').read_text()
    command, = (each for each in re.findall(r'kafka-configs( --bootstrap-controller (?:.*\\\n)*.*)', runbook) if config in each)
    c.shell(f'kafka-configs.sh{command}', CONTROLLER=c.addresses(), TOPIC='busy', MS=DAY)
    (volume / 'room').unlink()
    c.start([11])
    until(lambda: shutil.disk_usage(volume).free > 16 << 20)
    c.client.acknowledged |= c.client.read('busy')
    expect_records_to_stay(c)

    release_hold(c, 1, ALLOW='configs/topic/busy')
    expect_records_to_stay(c)
    assert set(c.client.configs('busy', own=True).values()) == {policy, str(DAY), str(1 << 20), 'false'}
    assert c.client.configs('audit', own=True)['retention.ms'] == HELD


def tier_topics(c):
    """One topic is tiered in the backup, one becomes so, one is made later, and one never is.

    Two more keep all local segments.
    """
    c.shell_as_kafka('mkdir remote')
    c.set({'log.retention.ms': -1, 'remote.log.storage.system.enable': 'true', 'remote.log.manager.task.interval.ms': 500,
           'remote.log.storage.manager.class.name': 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
           'remote.log.storage.manager.class.path': f'{home_of(c.release)}/tests/*', 'rsm.config.dir': c.home / 'remote',
           'remote.log.metadata.manager.listener.name': 'PLAINTEXT', 'rlmm.config.remote.log.metadata.topic.num.partitions': 3})
    tier = {'remote.storage.enable': 'true', 'local.retention.ms': 1000, 'segment.ms': 1000}
    both = tier | {'local.retention.ms': -1, 'local.retention.bytes': -1}
    create(c.begin(), {'early': tier, 'switched': {}, 'local': {}, 'both': both, 'both-own': both | {'retention.ms': -1}})
    # Kafka 3.9 sometimes never tiers a topic that is created seconds after the start, so wait until tiering works.
    c.client.write('early')
    until(lambda: any(c.home.glob('remote/*/early-*/*.log')))
    c.kmeta('fetch', '--out=backup', c.addresses())
    c.client.alter('switched', tier)
    create(c, {'late': tier})
    c.client.write()
    until(lambda: {path.parent.name for path in c.home.glob(f'node-?/[a-z]*/{0:020}.log')} == {'local-0', 'both-0', 'both-own-0'})
    c.client.expect_all_records()


@pytest.mark.parametrize('backup', [['backup'], []], ids=['from-backup', 'from-nothing'])
def test_tiered_storage(release, backup):
    c = Cluster(release, COMBINED, SETTINGS).after(tier_topics)
    c.lose_metadata()
    remote = set(c.home.glob('remote/*/*/*.log'))
    told = backup or ['--tiered=both,both-own']
    report = restore(c, '--voters=1,2,3', *told, *collect_brokers(c), status=0 if backup else 1)
    unknown_to_backup = {'late', 'switched'} if backup else {'early', 'late', 'switched', 'both', 'both-own'}
    assert named_in(report, 'tiered') & set(c.client.topics()) == unknown_to_backup
    # Kafka validates the held limits against the local ones with every change.
    for topic in 'both', 'both-own':
        c.client.alter(topic, {'max.message.bytes': 2000000})
    release_and_count(c)
    assert remote and remote <= set(c.home.glob('remote/*/*/*.log'))
    assert [topic for topic in c.client.topics() if 'remote.storage.enable' not in c.client.configs(topic, own=True)] == ['local']
    assert not backup or c.client.configs('both', own=True)['local.retention.ms'] == '-1'


def test_rebuilt_with_scram():
    """No bootstrap.checkpoint is left. The settings of one node name the voters, and the printed commands make the user."""
    c = Cluster(NEWEST, COMBINED, {**SETTINGS, **scram_listener('broker', 'plaintext'),
                                   'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
                                   'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512'}).begin(add_scram('broker'))
    c.client.login, voters = client_login('SCRAM-SHA-512', 'broker'), c.settings[1]['controller.quorum.voters']
    create(c, {'prices': {'cleanup.policy': 'compact', **QUICK_COMPACTION}, '_schemas': {'cleanup.policy': 'compact'},
               'no-changelog': QUICK_COMPACTION})
    c.client.create('orders', partitions=9)
    c.client.write('prices', '_schemas', 'no-changelog', 'orders')
    until(lambda: all('prices 0 15' in (c.directory(node) / 'cleaner-offset-checkpoint').read_text() for node in c.brokers))
    c.client.acknowledged = c.client.read()
    for node in c.settings:
        (c.directory(node) / 'bootstrap.checkpoint').unlink(missing_ok=True)
    words = ('--config=1.properties', *lose_metadata(c))
    c.shell(re.search(r'--users-of=spare:\n((?: +.*\n)+)', c.kmeta('recover', '-n', *words, statuses=(1,)))[1],
            NAME='broker', PASSWORD=PASSWORD)
    restore(c, '--users-of=spare', *words, status=1)
    assert voters in (c.home / 'plan.sh').read_text()
    for topic, policy in ('prices', 'compact'), ('_schemas', 'compact'), ('orders', 'delete'):
        assert c.client.configs(topic, own=True)['cleanup.policy'] == policy
    first = Counter(partition.replicas[0] for partition in c.client.partitions().values())
    assert len(first) == 3 and max(first.values()) - min(first.values()) <= 1
    c.client.write('orders', '_schemas')

    login = write_properties('client', scram_login('SASL_PLAINTEXT', 'broker'))
    listed = release_hold(c, 1, CLIENT=login)
    assert re.search('no-changelog +compact', listed) and 'compact is a guess' in listed
    release_hold(c, 1, CLIENT=login, MAY_DELETE='yes')
    expect_records_to_stay(c)
    c.client.alter('no-changelog', {'cleanup.policy': 'delete'})
    release_and_count(c, CLIENT=login, ALLOW='configs/topic/prices,configs/topic/_schemas')
