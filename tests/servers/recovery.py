#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""recovery.py [PATTERN]: breaks real clusters, follows the steps of kmeta-snapshot, and reads every acknowledged record.

PATTERN chooses drills by their names, such as "4.3.1 dynamic stale_survivor". It needs root, and confluent-kafka.

In the drills with clients, an idempotent and a transactional producer write through the loss and the recovery, leaders change,
topics are made and grow, and one broker falls behind. Afterwards old and new producers must write, each record must be at its
offset and only there, and a group must have its offset. The drills run on 3.9.2 and 4.3.1 unless they say otherwise:

- With clients: no metadata on one node, on three and with separate controllers; strays after one start; an old backup, also
  with two log directories and with separate controllers; an undone setting.
- Static and dynamic: a current survivor, a stale one, only brokers, only a backup, combined nodes, an earlier point.
- An older release: from 4.3.1 to 3.7.2, 3.9.2, 4.0.2 and 4.2.1.
- Strays with --exact, also on 3.6.2 and 3.7.2. A new cluster, also on 4.4.0. Other files in a log directory, also on 3.6.2.
- A folder with one name in two log directories.

hold.py has the hold, tiered storage and a rebuild with SCRAM, and folders.py a replica that has lost its folder."""
import functools
import json
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
import traceback
from pathlib import Path

from application import Application
from cluster import USER, Cluster
from kafka import METADATA, TESTDATA, isolate, wait_for
from steps import Operator

SEPARATE = {1: 'controller', 2: 'controller', 3: 'controller', 11: 'broker', 12: 'broker'}
COMBINED = dict.fromkeys((1, 2, 3), 'broker,controller')
ALONE = {1: 'broker,controller'}
BROKERS = ('node-11', 'node-12')


# ---- before a drill ----

def live(c):
    """A pure controller 1 dies before the topic "late" exists."""
    c.configure(c.servers, 'min.insync.replicas', 2)
    c.configure(c.servers, 'metadata.log.max.record.bytes.between.snapshots', 4000)
    c.format()
    # A broker of 4.3 that starts during the first election may never find the leader.
    c.start(c.controllers)
    c.start(c.servers)
    c.client('create early', 'write early')
    c.kill({1} - set(c.brokers))
    c.client('create late', 'write late', 'write early')
    c.kmeta('fetch', '--out=backup', c.addresses())


def live_and_crash(c):
    live(c)
    c.kill(c.servers)


def live_and_stop(c):
    """Brokers that shut down leave every ISR empty, and are in the ELR."""
    live(c)
    for node in c.brokers:
        c.shut_down(node)
    c.kill(c.servers)


def only_format(c):
    c.configure(c.servers, 'authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer')
    c.configure(c.servers, 'super.users', 'User:ANONYMOUS')
    c.format("--add-scram 'SCRAM-SHA-256=[name=founder,password=of-this-test]'")


def format_for_clients(c):
    """One broker may be away while clients write."""
    c.configure(c.servers, 'auto.create.topics.enable', 'false')
    for key in 'min.insync.replicas', 'transaction.state.log.min.isr':
        c.configure(c.servers, key, max(1, len(c.brokers) - 1))
    for prefix in 'offsets.topic', 'transaction.state.log':
        c.configure(c.servers, f'{prefix}.replication.factor', len(c.brokers))
        c.configure(c.servers, f'{prefix}.num.partitions', 3)
    c.format()


def format_two_directories(c):
    for node in c.brokers:
        c.configure([node], 'log.dirs', f'{c.directory(node)},{c.directory(node)}-more')
    format_for_clients(c)


# ---- drills ----

def has_all_voters(c):
    status = c.kmeta('fetch', '--status', '-o', 'json', c.addresses(), statuses=(0, 1, 2))
    return status and json.loads(status)['votersInStep'] == len(c.controllers)


def follow_plan(c, *arguments, older_release=None):
    output = c.kmeta('snapshot', '-n', '--out=new', *arguments, statuses=(0, 1))
    (c.home / 'plan.sh').write_text(c.kmeta('snapshot', '-q', '-o', 'sh', '--out=new', *arguments, statuses=(0, 1)))
    Operator(c, older_release).follow(output)
    assert wait_for(lambda: has_all_voters(c), 90)
    return output


def recover(c, *arguments, older_release=None):
    output = follow_plan(c, *arguments, older_release=older_release)
    topics = sorted({record.split()[0] for record in c.acknowledged})
    read = c.client('create after', 'write after', *(f'write {topic}' for topic in topics), 'read')['read']
    assert read == c.acknowledged, f'{len(c.acknowledged - read)} records lost, {len(read - c.acknowledged)} unexpected'
    assert not any(server.has_ended() for server in c.servers.values())
    return output


def current_survivor(c):
    """Controller 1 comes back with its old disk."""
    c.lose(3)
    assert 'not given: the logs of controllers 1 and 3 and of brokers 11 and 12' in recover(c, '--voters=2', 'node-2')


def stale_survivor(c):
    c.lose(2, 3)
    advice = re.search(r'kmeta snapshot --out=new -o sh (--voters.*) >new.sh', c.kmeta('info', 'node-1', *BROKERS, statuses=(1,)))
    assert 'node-1 lacks topic late' in recover(c, *shlex.split(advice[1]))


def kept_log(c):
    c.lose(2, 3)
    recover(c, '--keep-log', '--voters=1', 'node-1', *BROKERS)
    assert 'topics/early' in c.kmeta('report', 'node-1')


def brokers_only(c):
    c.lose(1, 2, 3)
    recover(c, '--voters=1', *BROKERS)


def backup_only(c):
    c.lose(1, 2, 3)
    recover(c, '--voters=3', 'backup')


def combined_nodes(c):
    c.lose(2, 3)
    assert '--keep-brokers' in c.kmeta('snapshot', '-n', '--voters=1', 'node-1')
    recover(c, '--voters=1', '--keep-brokers=1', 'node-1')


def fewer_brokers(c):
    """The broker that stopped last comes back with an empty disk."""
    c.lose(12)
    c.format(nodes=[12])
    assert 'only the replicas with the most records' in recover(c, '--keep-brokers=11', 'node-2', 'node-11')


def before_late(c):
    created = json.loads(c.kmeta('dump', '-o', 'json', '--type=TOPIC', '--topic=late', 'node-11'))['offset']
    return '--voters=1,2,3', f'node-1@{created}', 'node-2', *BROKERS


def earlier_point(c):
    recover(c, *before_late(c))


def to_older(release):
    def drill(c):
        output = recover(c, '--voters=1', f'--metadata-version={release}', 'node-1', 'node-2', older_release=release)
        assert ('the ELR become the ISR' in output) == release.startswith('3.')
    return drill


def strays_on(release):
    def drill(c):
        c.acknowledged = {record for record in c.acknowledged if not record.startswith('late ')}
        output = recover(c, '--exact', f'--metadata-version={release}', *before_late(c), older_release=release)
        assert 'loses topic late' in output and 'late-0, late-1, late-2' in output
        left = [path.name.rsplit('-', 1)[1] for path in c.directory(11).glob('late-*')]
        assert set(left) <= {'delete'} if 'deletes these directories' in output else left == ['stray'] * 3, left
    return drill


def new_cluster(c):
    old = f'{TESTDATA}/real/kraft-4.3-full/node-1'
    Operator(c).follow(c.kmeta('snapshot', '--bootstrap=node-1', '--out=bootstrap.checkpoint', old))
    answers = c.client('security', 'create after', 'write after', 'read')
    assert answers['read'] == c.acknowledged and 'founder' in answers['user']
    for group, word in ('scram', 'user'), ('acls', 'acl'), ('quotas', 'quota'):
        before, after = (set(c.kmeta('image', '-o', 'records', '--show-secrets', log, group).splitlines())
                         for log in (old, 'node-2'))
        assert before and before <= after
        assert len(answers[word]) == len({json.loads(record)['data'].get('name', record) for record in after})


def foreign_files(c):
    """What may stay in a broker's log directory: a plain file and the folder of a plan, but no other folder."""
    (c.directory(1) / 'old-log.tar').write_bytes(bytes(10240))
    shutil.copytree(f'{TESTDATA}/real/kraft-3.3/node-1/{METADATA}', c.directory(1) / '__cluster_metadata-101' / METADATA)
    c.start(c.servers)
    assert c.client('create early', 'write early', 'read')['read'] == c.acknowledged
    c.kill(c.servers)
    assert (c.directory(1) / 'old-log.tar').exists() and (c.directory(1) / '__cluster_metadata-101' / METADATA).exists()
    (c.directory(1) / 'old-log').mkdir()
    server = c.servers[1].start(USER)
    c.running.add(1)
    assert wait_for(server.has_ended, 240) and 'old-log' in server.said()


def one_name_twice(c):
    """A folder in the other log directory stops the broker only if it has the same topic id."""
    c.start(c.servers)
    c.client('create twice', 'write twice')
    c.kill(c.servers)
    own = next(folder for directory in c.directories(1) if (folder := directory / 'twice-0').exists())
    other = next(directory / own.name for directory in c.directories(1) if directory != own.parent)
    disks = [str(directory) for directory in c.directories(1)]

    subprocess.run(['cp', '-a', own, other], check=True)
    (other / 'partition.metadata').write_text('version: 0\ntopic_id: EBESExQVFhcYGRobHB0eHw')
    assert 'Duplicate log' not in c.kmeta('info', *disks, statuses=(0, 1))
    c.start(c.servers)
    assert c.client('read')['read'] == c.acknowledged
    c.kill(c.servers)

    subprocess.run(['cp', '-a', own, other], check=True)
    assert 'Duplicate log' in c.kmeta('info', *disks, statuses=(0, 1))
    server = c.servers[1].start(USER)
    c.running.add(1)
    assert wait_for(lambda: 'Duplicate log directories' in server.said(), 240)


# ---- drills with clients that write through the loss and the recovery ----

def with_clients(drill):
    """`drill` loses the cluster and recovers it. Old and new producers must then write, and all records must be there."""
    @functools.wraps(drill)
    def whole(c):
        c.start(c.controllers)
        c.start(c.servers)
        app = Application(c)
        for topic in 'orders', 'payments', 'grown':
            app.create(topic)
        app.run()
        try:
            app.wait_for_writes()
            app.run_jobs('orders', 'grown')
            app.commit()
            drill(c, app)
            app.wait_for_isr()
            app.wait_for_writes()
            app.run_jobs('orders', 'grown', 'late')
        finally:
            app.stop()
        app.check()
        assert not any(server.has_ended() for server in c.servers.values())
    return whole


def move_on(c, app):
    """A restart raises leader epochs, and takes another block of producer ids."""
    c.kill(c.brokers[:1])
    c.start(c.brokers[:1])
    app.wait_for_isr()
    app.create('late')
    app.grow('grown')
    app.run_jobs('orders', 'grown', 'late')


def write_more(app):
    app.wait_for_isr()
    app.run_jobs('orders', 'grown', 'late')
    app.commit()
    app.wait_for_writes()


def lose_all_metadata(c, app):
    """The last of several brokers dies first, and falls behind."""
    move_on(c, app)
    c.kill(c.brokers[1:][-1:])
    write_more(app)
    c.kill(c.servers)
    c.lose(*set(c.controllers) - set(c.brokers))
    for node in c.brokers:
        shutil.rmtree(c.directory(node) / METADATA)


def disks_of_brokers(c):
    return [path.name for node in c.brokers for path in c.directories(node)]


def all_voters(c):
    return f'--voters={",".join(map(str, c.controllers))}'


@with_clients
def no_metadata(c, app):
    lose_all_metadata(c, app)
    voters = [all_voters(c)] if len(c.servers) > 1 else []
    assert 'rebuilt from the partitions alone' in follow_plan(c, *voters, *disks_of_brokers(c))
    assert app.setting('orders', 'retention.ms') == '-1'


@with_clients
def old_backup(c, app):
    """The brokers' disks come as archives of kmeta-collect."""
    app.configure('orders', 'retention.ms', '77777777')
    c.kmeta('fetch', '--out=backup', c.addresses())
    lose_all_metadata(c, app)
    for node in c.brokers:
        c.kmeta('collect', f'--out={node}.tar', *c.directories(node))
    output = follow_plan(c, all_voters(c), 'backup', *(f'{node}.tar' for node in c.brokers))
    assert 'only the disks know them: topics late' in output and 'at risk' not in output, output
    assert app.setting('orders', 'retention.ms') == '-1' and '=-1 =77777777' in (c.home / 'new/release.sh').read_text()


@with_clients
def undone_setting(c, app):
    """The node that stops first is in every ISR of the earlier point."""
    app.configure('orders', 'retention.ms', '77777777')
    move_on(c, app)
    c.shut_down(3)
    write_more(app)
    c.shut_down(2)
    c.kill(c.servers)
    mistake = json.loads(c.kmeta('dump', '-o', 'json', '--type=CONFIG', '--topic=orders', 'node-1'))['offset']
    follow_plan(c, all_voters(c), f'node-1@{mistake}', 'node-2', 'node-3')
    assert app.setting('orders', 'retention.ms') != '77777777'


@with_clients
def strays_after_one_start(c, app):
    """Somebody starts the node without its log, and creates a topic again."""
    lose_all_metadata(c, app)
    app.stop()
    c.start(c.servers)
    app.create('orders')
    assert wait_for(lambda: len(list(c.directory(1).glob('orders-*'))) == 6, 60)
    c.kill(c.servers)
    assert 'give these partitions their names' in follow_plan(c, '--voters=1', 'node-1')
    app.run()


def named(*drills):
    return {drill.__name__: drill for drill in drills}


def plans():
    """Yields a kind of cluster, what happens to it first, and the drills that each begin with a copy of its disks."""
    for release, dynamic in ('4.3.1', True), ('3.9.2', False):
        yield release, ALONE, dynamic, format_for_clients, {'no_metadata of one node': no_metadata}
        # Without its first records, the only voter of a dynamic quorum does not start at all.
        yield release, ALONE, False, format_for_clients, named(strays_after_one_start)
        yield release, COMBINED, dynamic, format_for_clients, named(no_metadata, old_backup, undone_setting)
        yield release, COMBINED, dynamic, format_two_directories, {'old_backup with two log directories': old_backup}
        yield release, SEPARATE, dynamic, format_for_clients, {f'{name} with separate controllers': drill
                                                               for name, drill in named(no_metadata, old_backup).items()}
    for release in '4.3.1', '3.9.2':
        for dynamic in True, False:
            drills = named(current_survivor, stale_survivor, kept_log, brokers_only, backup_only, earlier_point)
            if dynamic and release == '4.3.1':
                drills |= {f'strays on {older}': strays_on(older) for older in ('3.6.2', '3.7.2')}
            yield release, SEPARATE, dynamic, live_and_crash, drills
            yield release, COMBINED, dynamic, live_and_crash, named(combined_nodes)
    drills = {f'to {older}': to_older(older) for older in ('3.7.2', '3.9.2', '4.0.2', '4.2.1')}
    yield '4.3.1', SEPARATE, True, live_and_stop, drills | named(fewer_brokers)
    for release, dynamic in ('3.9.2', False), ('4.3.1', True), ('4.4.0', True):
        yield release, COMBINED, dynamic, only_format, named(new_cluster)
    for release in '3.6.2', '3.9.2', '4.3.1':
        yield release, ALONE, False, format_for_clients, named(foreign_files)
    for release in '3.9.2', '4.3.1':
        yield release, ALONE, False, format_two_directories, named(one_name_twice)


# ---- running them ----

def passes(c, name, drill):
    began = time.monotonic()
    try:
        drill(c)
    except (AssertionError, subprocess.TimeoutExpired):
        c.kill(c.servers)
        kept = shutil.copytree(c.home, tempfile.mkdtemp(prefix='kmeta-drill-'), dirs_exist_ok=True)
        print(f'FAIL  {name}; its files are in {kept}\n{traceback.format_exc()}', flush=True)
        return False
    print(f'ok    {name}: {len(c.acknowledged)} records read back ({time.monotonic() - began:.0f} s)', flush=True)
    return True


def run_drills(c, prepare, drills):
    try:
        prepare(c)
        saved, release, acknowledged = c.home.rename(c.work / 'saved'), c.release, c.acknowledged
        for name, drill in drills.items():
            subprocess.run(['cp', '-a', saved, c.home], check=True)
            c.release, c.acknowledged = release, set(acknowledged)
            yield passes(c, name, drill)
            c.kill(c.servers)
            shutil.rmtree(c.home)
    finally:
        c.kill(c.servers)


def main(pattern=''):
    results = []
    for release, roles, dynamic, prepare, drills in plans():
        kind = f'{release} {"dynamic" if dynamic else "static"}'
        chosen = {f'{kind} {name}': drill for name, drill in drills.items() if re.search(pattern, f'{kind} {name}')}
        if chosen:
            with tempfile.TemporaryDirectory() as work:
                Path(work).chmod(0o755)
                results += run_drills(Cluster(Path(work), release, roles, dynamic), prepare, chosen)
    print(f'{sum(results)} passed, {results.count(False)} failed')
    return not results or not all(results)


isolate()
sys.exit(main(*sys.argv[1:]))
