# SPDX-License-Identifier: Apache-2.0
"""cluster.py: a cluster whose servers run as a user of their own, with a shell on each node and a client."""
import os
import shlex
import shutil
import subprocess
from collections import defaultdict
from pathlib import Path

from kafka import COMMANDS, Server, java, port, wait_for

USER = 65534
CLUSTER_ID = 'a1B2c3D4e5F6g7H8i9J0kQ'
SCRIPTS = {'kafka-topics.sh': 'org.apache.kafka.tools.TopicCommand',
           'kafka-leader-election.sh': 'org.apache.kafka.tools.LeaderElectionCommand',
           'kafka-storage.sh': 'kafka.tools.StorageTool',
           'kafka-cluster.sh': 'org.apache.kafka.tools.ClusterTool',
           'kafka-configs.sh': 'kafka.admin.ConfigCommand',
           'kafka-features.sh': 'org.apache.kafka.tools.FeatureCommand',
           'kafka-metadata-quorum.sh': 'org.apache.kafka.tools.MetadataQuorumCommand'}


class Cluster:
    """`roles` has those of each node. Every path has a blank, so that commands need their quotes."""

    def __init__(self, work, release, roles, dynamic):
        self.work, self.home, self.release, self.dynamic = work, work / 'the hosts', release, dynamic
        self.controllers = [node for node in roles if 'controller' in roles[node]]
        self.brokers = [node for node in roles if 'broker' in roles[node]]
        self.running, self.acknowledged = set(), set()
        self.home.mkdir()
        os.chown(self.home, USER, USER)
        self.servers = {node: Server(release, self.home, self.directory(node), node, roles[node], self.controllers, dynamic)
                        for node in roles}
        subprocess.run(['javac', '-cp', java(release)[-1], '-proc:none', '-d', work, Path(__file__).with_name('Client.java')],
                       check=True)

    def directory(self, node):
        return self.home / f'node-{node}'

    def directories(self, node):
        return [Path(path) for path in self.settings(node)['log.dirs'].split(',')]

    def addresses(self):
        return ','.join(f'localhost:{port(node)}' for node in self.controllers)

    def settings(self, node):
        return dict(line.split('=', 1) for line in Path(self.servers[node].configuration).read_text().splitlines())

    def configure(self, nodes, key, value):
        """None removes the setting."""
        for node in nodes:
            lines = [f'{k}={v}\n' for k, v in {**self.settings(node), key: value}.items() if v is not None]
            Path(self.servers[node].configuration).write_text(''.join(lines))

    def shell(self, node, script, user=None, **variables):
        functions = ''.join(f'{name}() {{ {shlex.join(java(self.release))} {tool} "$@"; }}\n' for name, tool in SCRIPTS.items())
        variables.update(DIR=self.directory(node), CONFIG=self.servers[node].configuration, OWNER=str(USER),
                         PATH=f'{COMMANDS}:{os.environ["PATH"]}')
        done = subprocess.run(['bash', '-eu'], input=functions + script, text=True, capture_output=True, cwd='/',
                              env={**os.environ, **variables}, user=user, group=user, timeout=300, check=False)
        assert not done.returncode, f'on node {node}: {script}\n{done.stdout[-2000:]}{done.stderr[-3000:]}'

    def format(self, options='', nodes=None):
        voters = ','.join(f'{node}@localhost:{port(node)}:{f"Aa{node}" * 7}A' for node in self.controllers)
        for node in nodes or self.servers:
            quorum = f'--initial-controllers {voters}' if node in self.controllers else '--no-initial-controllers'
            self.shell(node, f'kafka-storage.sh format -t {CLUSTER_ID} -c "$CONFIG" {quorum * self.dynamic} {options}', USER)

    def start(self, nodes):
        servers = [self.servers[node] for node in nodes if node not in self.running]
        for server in servers:
            server.release = self.release
            server.start(USER)
        self.running.update(nodes)
        wait_for(lambda: any(s.has_ended() for s in servers) or all('Kafka Server started' in s.said() for s in servers), 240)
        for server in sorted(servers, key=Server.has_ended, reverse=True):
            assert 'Kafka Server started' in server.said(), f'{server.output}: {server.said()[-4000:]}'

    def kill(self, nodes):
        for node in self.running & set(nodes):
            self.servers[node].kill()
        self.running -= set(nodes)

    def shut_down(self, node):
        self.servers[node].process.terminate()
        self.servers[node].process.wait(240)
        self.running.remove(node)

    def lose(self, *nodes):
        for node in nodes:
            shutil.rmtree(self.directory(node))

    def client(self, *orders):
        """Returns the lines of Client.java by their first word."""
        *command, jars = java(self.release)
        brokers = [f'localhost:{port(node) + 5000}' for node in self.brokers if node in self.running]
        done = subprocess.run([*command, f'{jars}:{self.work}', 'Client', ','.join(brokers), str(len(brokers)), *orders],
                              text=True, capture_output=True, timeout=400, check=False)
        assert not done.returncode, done.stderr[-3000:]
        answers = defaultdict(set)
        for line in done.stdout.splitlines():
            word, rest = line.split(' ', 1)
            answers[word].add(rest)
        self.acknowledged |= answers['acknowledged']
        return answers

    def kmeta(self, name, *arguments, statuses=(0,)):
        done = subprocess.run([f'{COMMANDS}/kmeta-{name}', *arguments], cwd=self.home, text=True, capture_output=True,
                              check=False)
        assert done.returncode in statuses, done
        return done.stdout
