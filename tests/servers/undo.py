# SPDX-License-Identifier: Apache-2.0
"""undo.py RELEASE [SEED]: changes three running brokers, and takes that back with the script of `kmeta diff -o sh`.

The script logs in. Kafka's client says what the cluster has before and after. At the end, another script fills
a new cluster from the disk of the dead one.
"""
import json
import os
import shlex
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from kafka import COMMANDS, ORACLE, Server, isolate, java, port, tool_classes, wait_for

LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret"'
ODD_USER = 'User:CN=zoë, "a"\n$HOME'
ODD_ACLS = (f'--allow-principal={ODD_USER}', '--operation=Read', '--operation=Describe', '--topic=-a,b', '--group=g')


class Drill:
    def __init__(self, home, release):
        self.home, self.release, self.servers = home, release, []
        (home / 'bin').mkdir()
        for name, tool in tool_classes(release).items():
            path = home / 'bin' / name
            path.write_text(f'#!/bin/sh\nexec {shlex.join(java(release))} {tool} "$@"\n')
            path.chmod(0o755)
        (home / 'the login').write_text(f'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config={LOGIN};\n')
        subprocess.run(['javac', '-nowarn', '-proc:none', '-cp', java(release)[-1], '-d', home, f'{ORACLE}/Changes.java'],
                       check=True)

    def start(self, nodes, cluster):
        """Besides the listener with a login, each broker has an open one for the drill itself."""
        self.first, self.log = nodes[0], f'{self.home}/node-{nodes[0]}'
        self.open = f'localhost:{port(self.first) + 5000}'
        self.servers = [Server(self.release, self.home, f'{self.home}/node-{n}', n, 'broker,controller', nodes) for n in nodes]
        for node, server in zip(nodes, self.servers):
            with open(server.configuration, 'a', encoding='utf-8') as file:
                file.write(f"""listeners=CONTROLLER://localhost:{port(node)},PLAINTEXT://localhost:{port(node) + 5000},\
LOGIN://localhost:{port(node) + 6000}
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT
sasl.enabled.mechanisms=PLAIN
listener.name.login.plain.sasl.jaas.config={LOGIN} user_admin="secret";
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS;User:admin
broker.session.timeout.ms=30000
""")
            server.format(cluster)
        for server in self.servers:
            server.start()
        assert wait_for(lambda: all('Kafka Server started' in s.said() for s in self.servers), 240), server.said()[-3000:]

    def stop(self):
        for server in self.servers:
            server.kill()

    def tool(self, name, *words):
        subprocess.run([self.home / 'bin' / f'kafka-{name}', '--bootstrap-server', self.open, *words],
                       check=True, capture_output=True, env={**os.environ, 'LC_ALL': 'C.UTF-8'})

    def changes(self, seed=0, count=0):
        """Returns the topics, settings, ACLs and quotas after so many random changes."""
        *command, jars = java(self.release)
        said = subprocess.run([*command, f'{jars}:{self.home}', 'Changes', self.open, str(seed), str(count)],
                              check=True, capture_output=True, text=True, env={**os.environ, 'LC_ALL': 'C.UTF-8'}).stdout
        return {tuple(line.split('\t')) for line in said.splitlines()}

    def kmeta(self, name, *words):
        done = subprocess.run([f'{COMMANDS}/kmeta-{name}', *words], capture_output=True, text=True, check=False)
        assert done.returncode < 2, done
        return done.stdout

    def run(self, script, status=0, **more):
        variables = {'BOOTSTRAP': f'localhost:{port(self.first) + 6000}', 'CLIENT': f'{self.home}/the login',
                     'KAFKA_HOME': str(self.home), 'LC_ALL': 'C', **more}
        done = subprocess.run(['sh'], input=script, text=True, capture_output=True, env={**os.environ, **variables}, check=False)
        assert done.returncode == status, f'{script}\n{done.stdout}{done.stderr}'
        return done.stdout + done.stderr


def topics(lines):
    return {line[1]: line[2:] for line in lines if line[0] == 'topic'}


def content(lines, without):
    """Leaves out the ids of topics, and these topics with their settings."""
    return {(*x[:2], x[3]) if x[0] == 'topic' else x for x in lines
            if not ((x[0] == 'topic' or x[2:3] == ('TOPIC',)) and x[1] in without)}


def set_odd_things(d):
    for name in ('kept.a', 'keptXa'):
        d.tool('topics', '--create', '--topic', name, '--partitions=1', '--replication-factor=3',
               '--config', 'retention.ms=3600000')
    d.tool('topics', '--create', '--topic=gone', '--partitions=2', '--replication-factor=3',
           '--config', 'cleanup.policy=compact,delete')
    (d.home / 'values').write_text('match=client_id=[a-z]+ \\\\d\\u00e9\nmetrics=org.apache.kafka.\n')
    d.tool('configs', '--alter', '--entity-type=client-metrics', '--entity-name=my probe',
           f'--add-config-file={d.home}/values')
    d.tool('acls', '--add', *ODD_ACLS)


def spoil_odd_things(d):
    d.tool('configs', '--alter', '--topic=kept.a', '--add-config=retention.ms=-1,max.message.bytes=70000')
    d.tool('configs', '--alter', '--entity-type=client-metrics', '--entity-name=my probe', '--delete-config=match')
    d.tool('configs', '--alter', '--entity-type=brokers', '--entity-name=2', '--add-config=log.cleaner.backoff.ms=9000')
    d.tool('topics', '--delete', '--topic=gone')
    d.tool('acls', '--remove', '--force', *ODD_ACLS)
    if d.release >= '4':
        d.tool('configs', '--alter', '--entity-type=groups', '--entity-name=my group',
               '--add-config=consumer.session.timeout.ms=50000')


def undo(d, seed):
    set_odd_things(d)
    then = d.changes(seed, 25)
    point = f"{d.log}@{json.loads(d.kmeta('image', '-o', 'json', '--kind=feature', d.log))['endOffset']}"
    spoil_odd_things(d)
    now = d.changes(seed + 1, 25)
    script = d.kmeta('diff', '-o', 'sh', d.log, point)
    assert 'kept.a/retention.ms  -1 -> 3600000: retention may get shorter; it needs consent' in d.run(script, status=1)
    kept = {line[3] for line in d.changes() if line[:2] == ('setting', 'kept.a')}
    assert kept == {'retention.ms=-1'}, kept
    d.run(script, MAY_DELETE='yes')
    assert d.run(script, CHECK='yes').endswith('Done.\n')
    after = d.changes()
    later = {name for name, about in topics(now).items() if topics(then).get(name) != about}
    assert content(after, later) == content(then, later), content(after, later) ^ content(then, later)
    assert topics(now).items() <= topics(after).items(), 'a topic was deleted'
    left = [line for line in d.kmeta('diff', '--only=configs', d.log, point).splitlines() if 'configs/topic/' not in line]
    assert not left, left
    return script


def fill(d, first_script):
    d.tool('topics', '--alter', '--topic=kept[.]a', '--partitions=3')
    time.sleep(2)
    dead = d.log
    d.stop()
    d.start([4], 'TmV3Q2x1c3RlcjAwMDAwMQ')
    assert 'but this script is for' in d.run(first_script, status=2)
    for name in ('kept.a', 'keptXa'):
        d.tool('topics', '--create', '--topic', name, '--partitions=1')
    time.sleep(2)
    script = d.kmeta('diff', '-o', 'sh', '--by-name', d.log, dead)
    for _ in range(2):
        d.run(script, MAY_DELETE='yes')
    time.sleep(2)
    left = d.kmeta('diff', '--by-name', '--ignore=replicationFactor', d.log, dead)
    assert not left, left


def main(release, seed='1'):
    with tempfile.TemporaryDirectory() as home:
        d = Drill(Path(home), release)
        try:
            d.start([1, 2, 3], 'VW5kb0RyaWxsMDAwMDAwMQ')
            fill(d, undo(d, 2 * int(seed)))
        finally:
            d.stop()
    print(f'the scripts undid all changes, and filled a new cluster, on Kafka {release}')


if __name__ == '__main__':
    isolate()
    main(*sys.argv[1:])
