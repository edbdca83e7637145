# SPDX-License-Identifier: Apache-2.0
"""cluster.py: hosts with real servers, which run in the sandbox as a user of their own."""
import fcntl
import os
import pickle
import shutil
import signal
from pathlib import Path

from kit.batches import METADATA, end_of
from kit.client import PATIENCE, Client, broker_address, until
from kit.commands import environment, kmeta, kmeta_json, run, wait_for
from kit.hosts import SERVERS, VOTERS, Hosts, port, voters_setting
from kit.java import java, run_source, run_tool, tools
from kit.sandbox import ROOT, WORK, reserve_jvms, spawn

USER = 65534
CLUSTER_ID = 'a1B2c3D4e5F6g7H8i9J0kQ'

ALONE = {1: 'broker,controller'}
COMBINED = dict.fromkeys((1, 2, 3), 'broker,controller')
CONTROLLERS = dict.fromkeys((1, 2, 3), 'controller')
SEPARATE = {**CONTROLLERS, 11: 'broker', 12: 'broker'}

USUAL = {
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'initial.broker.registration.timeout.ms': PATIENCE * 1000,
    'auto.create.topics.enable': 'false',
    'delegation.token.secret.key': 'of-this-test',
    'log.cleaner.dedupe.buffer.size': 4 << 20,
    'metric.reporters': '',
    'num.io.threads': 3,
    'num.network.threads': 1,
    'offsets.topic.num.partitions': 3,
    'transaction.state.log.num.partitions': 3,
}
# For drills that wait for a fencing. On a busy machine, heartbeats this frequent can time out.
QUICK_FENCING = {'broker.session.timeout.ms': 6000, 'broker.heartbeat.interval.ms': 500}
AUTHORIZER = {'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:ANONYMOUS'}
FREQUENT_CLEANING = dict.fromkeys(('log.retention.check.interval.ms', 'log.initial.task.delay.ms', 'log.cleaner.backoff.ms'), 500)
SNAPSHOT_BYTES = 'metadata.log.max.record.bytes.between.snapshots'


def controller_address(node):
    return f'localhost:{port(node)}'


def directory_id(node):
    return f'Aa{node}' * 7 + 'A'


def as_user(user):
    return {'user': user, 'group': user, 'extra_groups': []} if user else {}


class Server:
    """One process. Its output lies beside its settings, and `wrapper` comes before its command."""

    def __init__(self, release, settings, user=None, wrapper=(), options=()):
        self.output = settings.with_suffix('.out')
        if self.output.exists():
            self.output.rename(f'{self.output}.{self.output.stat().st_mtime_ns}')
        self.process = spawn(*wrapper, *java(release), *options, 'kafka.Kafka', settings, output=self.output,
                             cwd=settings.parent, **as_user(user))

    def said(self):
        return self.output.read_text(errors='replace')

    def has_started(self):
        return 'Kafka Server started' in self.said()

    def has_led(self):
        return 'Completed transition to Leader' in self.said()

    def has_ended(self):
        return self.process.poll() is not None

    def await_start(self, seconds=PATIENCE):
        """Returns False if it ends, or the time is up."""
        return wait_for(lambda: self.has_ended() or self.has_started(), seconds) and not self.has_ended()


class Cluster(Hosts):
    """`roles` has those of each node, and all get the `settings`. Every path has a blank, so that commands need their quotes."""

    def __init__(self, release, roles, settings=(), dynamic=False, home='the hosts'):
        super().__init__(WORK / home, {})
        reserve_jvms(len(roles))
        self.release, self.next_release, self.dynamic = release, None, dynamic
        self.servers, self.client, self.wrapper, self.java_options = {}, Client(self), (), ()
        self.home.mkdir()
        self.give_to_kafka(self.home)
        for node in roles:
            self.add_node(node, roles[node], [voter for voter in roles if 'controller' in roles[voter]])
        self.set(dict(settings))

    # ---- settings ----

    def add_node(self, node, roles, voters):
        listeners = {'controller': f'CONTROLLER://{controller_address(node)}', 'broker': f'PLAINTEXT://{broker_address(node)}'}
        quorum = {SERVERS: ','.join(map(controller_address, voters))} if self.dynamic else {VOTERS: voters_setting(voters)}
        self.settings[node] = {'process.roles': roles, 'node.id': node, 'log.dirs': self.home / f'node-{node}',
                               'listeners': ','.join(listeners[role] for role in roles.split(',')), **quorum, **USUAL}

    def set(self, settings, nodes=None):
        for key, value in settings.items():
            self.configure(nodes or self.settings, key, value)

    def add_directory(self, nodes):
        for node in nodes:
            self.settings[node]['log.dirs'] = f'{self.directory(node)},{self.directory(node)}-more'

    @property
    def controllers(self):
        return self.with_role('controller')

    @property
    def brokers(self):
        return self.with_role('broker')

    def addresses(self):
        return ','.join(map(controller_address, self.controllers))

    def initial_controllers(self):
        return ','.join(f'{node}@{controller_address(node)}:{directory_id(node)}' for node in self.controllers)

    def change_release(self):
        self.release = self.next_release

    # ---- disks ----

    def directory(self, node):
        return self.directories(node)[0]

    def log(self, node):
        return self.directory(node) / METADATA

    def give_to_kafka(self, *paths):
        run('chown', '-R', f'{USER}:{USER}', *paths)

    def format(self, *options, nodes=None, cluster_id=CLUSTER_ID, quorum='--initial-controllers={}'):
        """`quorum` is the option for the controllers of a dynamic quorum."""
        for node in nodes or self.settings:
            own = quorum.format(self.initial_controllers()) if node in self.controllers else '--no-initial-controllers'
            run_tool(self.release, 'storage', 'format', f'--cluster-id={cluster_id}', '--config', self.write_settings(node),
                     *[own] * self.dynamic, *options)
            self.give_to_kafka(*self.directories(node))

    def lose(self, *nodes):
        for node in nodes:
            shutil.rmtree(self.directory(node))

    def lose_metadata(self):
        self.kill(self.settings)
        for node in self.settings:
            shutil.rmtree(self.log(node) if node in self.brokers else self.directory(node))

    def remove_bootstrap_snapshot(self, node):
        """From 4.4 on, formatting writes it for a static quorum too. No leader serves it, so no fetched log has it."""
        (self.log(node) / f'{0:020}-{0:010}.checkpoint').unlink(missing_ok=True)

    def unplug_directory(self, node):
        self.directories(node)[-1].rename(self.home / 'unplugged')

    def bring_directory_back(self, node):
        (self.home / 'unplugged').rename(self.directories(node)[-1])

    def save(self, path):
        run('cp', '-a', self.home, path)
        Path(f'{path}.pickle').write_bytes(pickle.dumps((self.settings, self.client.acknowledged)))

    def restore(self, path):
        self.kill(self.settings)
        run('find', self.home, '-mindepth', '1', '-delete')
        run('cp', '-aT', path, self.home)
        self.settings, self.client.acknowledged = pickle.loads(Path(f'{path}.pickle').read_bytes())

    def after(self, past):
        """Gives this cluster the disks that past(cluster) and a crash leave. It runs once for all drills with such a cluster."""
        shape = '-'.join(path.name for node in self.settings for path in self.directories(node))
        saved = ROOT / 'saved' / f'{past.__module__}-{past.__name__}-{self.release}-{self.dynamic}-{shape}'
        with open(f'{saved}.lock', 'w') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not saved.exists():
                past(self)
                self.kill(self.settings)
                self.save(saved)
        self.restore(saved)
        return self

    # ---- commands ----

    def shell(self, script, node=None, statuses=(0,), user=None, **variables):
        node = min(self.settings) if node is None else node
        print(f'node {node}$ {script}')
        usual = {'DIR': self.directory(node), 'CONFIG': self.write_settings(node), 'OWNER': USER,
                 'BOOTSTRAP': self.client.addresses(), 'PATH': f'{ROOT}/bin:{tools(self.release)}/bin:{os.environ["PATH"]}'}
        return run('sh', '-euc', script, cwd=self.home, env=environment(**usual | variables), statuses=statuses, **as_user(user))

    def shell_as_kafka(self, script, node=None, **options):
        return self.shell(script, node, user=USER, **options)

    def tool(self, name, *words):
        """Runs kafka-NAME against the brokers."""
        return run_tool(self.release, name, '--bootstrap-server', self.client.addresses(), *words)

    def describe(self):
        """Returns the topics, configs, ACLs and quotas, as Kafka's own client sees them."""
        self.await_metadata()
        said = run_source(self.release, Path(__file__).with_name('Describe.java'), self.client.addresses())
        return {tuple(line.split('\t')) for line in said.splitlines()}

    def reassign(self, topic, partition, replicas):
        run_source(self.release, Path(__file__).with_name('Reassign.java'), self.client.addresses(), topic, partition, *replicas)

    def unregister(self, node):
        run_tool(self.release, 'cluster', 'unregister', '--bootstrap-server', self.client.addresses(), '--id', node)

    def change_voters(self, node, *words):
        """Sent through a broker, this request may fail with NOT_LEADER_OR_FOLLOWER."""
        self.await_metadata()
        leader = until(lambda: {self.quorum().get('leader')} & set(self.controllers)).pop()
        run_tool(self.release, 'metadata-quorum', '--bootstrap-controller', controller_address(leader),
                 '--command-config', self.write_settings(node), *words)

    def add_voter(self, node):
        self.change_voters(node, 'add-controller')

    def remove_voter(self, node):
        self.change_voters(node, 'remove-controller', '--controller-id', node, '--controller-directory-id', directory_id(node))

    def kmeta(self, *words, statuses=(0,)):
        return kmeta(*words, cwd=self.home, statuses=statuses, may_be_silent=True).stdout

    def json(self, *words, statuses=(0, 1)):
        """Returns the last object that a command of kmeta prints, if any."""
        return [{}, *kmeta_json(*words, cwd=self.home, statuses=statuses)][-1]

    def diagnosis(self, node=1):
        """Returns what kmeta reads in the output of a server."""
        return self.json('info', self.servers[node].output)['output']

    def runs_without_fault(self, node=1):
        """Parallel drills can make any controller slow, which kmeta rightly reports."""
        told = self.diagnosis(node)
        codes = {fault.get('code') for fault in [told.get('decisive', {}), *told.get('otherFaults', [])]}
        return told['fate'] == 'started' or (
            told['fate'] == 'reports' and codes == {'quorum-at-risk'} and not told['unknownErrors']['count'])

    def quorum(self):
        return self.json('fetch', '--status', '--timeout=5s', self.addresses(), statuses=None)

    # ---- servers ----

    def launch(self, nodes):
        """Does not wait for them."""
        for node in sorted(set(nodes) - self.running):
            print(f'node {node} starts')
            self.servers[node] = Server(self.release, self.write_settings(node), USER, self.wrapper, self.java_options)
            self.running.add(node)
        return [self.servers[node] for node in nodes]

    def start(self, nodes):
        """Controllers come first: a broker that starts during the first election may never find the leader."""
        for group in set(nodes) & set(self.controllers), nodes:
            for server in self.launch(group):
                assert server.await_start(), f'{server.output}: {server.said().partition(" ERROR ")[2][:1500]}'

    def begin(self, *format_options):
        self.format(*format_options)
        self.start(self.settings)
        return self

    def send(self, nodes, number):
        for node in self.running & set(nodes):
            self.servers[node].process.send_signal(number)

    def kill(self, nodes, number=signal.SIGKILL):
        self.send(nodes, number)
        for node in self.running & set(nodes):
            self.servers[node].process.wait(PATIENCE)
            self.running.remove(node)

    def shut_down(self, nodes):
        self.kill(nodes, signal.SIGTERM)

    # ---- conditions ----

    def await_voters(self):
        until(lambda: self.quorum().get('votersInStep') == len(self.controllers))

    def await_snapshot(self, node):
        until(lambda: any(self.log(node).glob('*[1-9]*-*.checkpoint')))

    def await_fencing(self, node):
        until(lambda: self.json('image', self.addresses())['brokers'][str(node)]['fenced'])

    def await_metadata(self):
        """Until every server has two records more than any has now. It then knows that all before them are committed."""
        def ends():
            return [end_of(self.log(node)) for node in self.running]

        now = max(ends())
        until(lambda: min(ends()) >= now + 2)

    def await_watermarks(self):
        """Until the files of every broker say that all records were acknowledged."""
        def written(node):
            return {line for directory in self.directories(node) for path in directory.glob('replication-offset-checkpoint')
                    for line in path.read_text().splitlines()}

        last = {each[:2]: f'{each.topic} {each.partition} {each.offset + 1}' for each in sorted(self.client.acknowledged)}
        until(lambda: all(written(node) >= set(last.values()) for node in self.brokers))
