#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""hosts.py: HOST:PORT of a real server gives what its directory gives after a stop, also with TLS and SCRAM.

usage: ORACLE=DIRECTORY KMETA_BIN=DIRECTORY tests/servers/hosts.py      (as root; needs openssl)
"""
import difflib
import itertools
import os
import re
import signal
import subprocess
import tempfile
import time
from pathlib import Path

from kafka import COMMANDS, Server, administer, isolate, port, wait_for

KMETA = f'{COMMANDS}/kmeta'
RELEASES = {1: '4.3.1', 2: '3.9.2'}
SAFE = 100  # above the plain port
LINES = ['dump --json --tail=20 {0}', 'dump --tail=20 {0}', 'dump --tail=150 {0}', 'dump --offset=1.. {0}', 'diff {0}@-1h {0}',
         'diff {0} {0}@40', 'diff --by-name {0} {1}', 'history {0} orders', 'topics {0}', 'brokers {0}', 'image -o json {0}',
         'image -o hash {0}@snapshot', 'report --offset=1.. -o json {0}', 'sql {0} select(topic)from(topics)',
         'partitions {0}', 'configs {0}', 'features {0}', 'controllers {0}', 'users {0}', 'image {0}', 'image --problems {0}']
# These count offset 0, which a leader withholds once it has a checkpoint.
WHOLE_LINES = ['stat {0}', 'dump {0}', 'browse --print {0}']
OF_THE_NODE = r',"node":\d+'
JAAS = 'org.apache.kafka.common.security.scram.ScramLoginModule required'


def start(node):
    home = os.getcwd()
    server = Server(RELEASES[node], home, f'{home}/node-{node}', node, 'broker,controller', [node])
    with open(server.configuration, 'a') as file:
        file.write(f'''
            listeners=CONTROLLER://{host(node)},PLAINTEXT://{host(node, 5000)},SAFE://{host(node, SAFE)}
            controller.listener.names=CONTROLLER,SAFE
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SAFE:SASL_SSL
            listener.name.safe.sasl.enabled.mechanisms=SCRAM-SHA-256
            listener.name.safe.scram-sha-256.sasl.jaas.config={JAAS};
            ssl.keystore.type=PEM
            ssl.keystore.location={home}/both
            metadata.max.idle.interval.ms=0
            metadata.log.max.record.bytes.between.snapshots=8192
        ''')
    server.format(f'a1B2c3D4e5F6g7H8i9J0{node}Q', '--add-scram', 'SCRAM-SHA-256=[name=alice,password=of-this-test]')
    return server.start()


def write_logins():
    subprocess.run('openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out certificate -days 2 -subj /CN=localhost '
                   '-addext subjectAltName=DNS:localhost && cat key certificate >both',
                   shell=True, check=True, capture_output=True)
    for name, password in ('right', 'of-this-test'), ('wrong', 'another'):
        Path(name).write_text('security.protocol=SASL_SSL\nssl.truststore.type=PEM\nssl.truststore.location=certificate\n'
                              f'sasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config={JAAS} username="alice" password="{password}";\n')


def kmeta(*words, cwd=None):
    return subprocess.run([KMETA, *words], cwd=cwd, capture_output=True, text=True, timeout=60, stdin=subprocess.DEVNULL)


def host(node, above=0):
    return f'localhost:{port(node) + above}'


def answers(lines, cwd=None):
    """The status and the output of each line for each node, without and with a login."""
    found = {}
    for line, node, (above, *options) in itertools.product(lines, RELEASES, [(0,), (SAFE, '--command-config=right')]):
        words = (*line.format(host(node, above), host(3 - node, above)).split(), *options)
        done = kmeta(*words, cwd=cwd)
        assert done.returncode < 2 and done.stdout, (words, done.stderr)
        found[words] = [str(done.returncode), *re.sub(OF_THE_NODE, '', done.stdout).splitlines()]
    return found


def link_disks():
    """A file wins over a host, so the same lines read the directories there."""
    os.mkdir('disks')
    for node, above in itertools.product(RELEASES, (0, SAFE)):
        os.symlink(f'../node-{node}', f'disks/{host(node, above)}')


def compare_with_directories(lines, found):
    for words, expected in answers(lines, 'disks').items():
        assert found[words] == expected, '\n'.join([' '.join(words), *difflib.unified_diff(expected, found[words])])


def check_following(node):
    with open('followed', 'w') as output:
        follower = subprocess.Popen([KMETA, 'dump', '-f', host(node, SAFE), '--command-config=right'], stdout=output,
                                    start_new_session=True)
    assert wait_for(lambda: 'orders' in Path('followed').read_text(), 10)
    administer(node, 'topics later 30 10 1\n')
    assert wait_for(lambda: Path('followed').read_text().endswith(kmeta('dump', '--offset=1..', host(node)).stdout), 10)
    os.killpg(follower.pid, signal.SIGINT)
    follower.wait()


def check_refusals(node):
    began = time.monotonic()
    done = kmeta('topics', '--timeout=3s', host(node, SAFE), '--command-config=wrong')
    assert done.returncode == 2 and 'SCRAM' in done.stderr and time.monotonic() - began < 6, done


def ask_through_broker(node, protocol):
    """Asks a broker with TLS and SCRAM, whose controller listener has this protocol."""
    home = os.getcwd()
    server = Server(RELEASES[1], home, f'{home}/node-{node}', node, 'broker,controller', [node])
    with open(server.configuration, 'a') as file:
        file.write(f'''
            listeners=CONTROLLER://{host(node)},PLAINTEXT://{host(node, 5000)},SAFE://{host(node, SAFE)}
            listener.security.protocol.map=CONTROLLER:{protocol},PLAINTEXT:PLAINTEXT,SAFE:SASL_SSL
            sasl.enabled.mechanisms=SCRAM-SHA-256
            sasl.mechanism.controller.protocol=SCRAM-SHA-256
            listener.name.safe.scram-sha-256.sasl.jaas.config={JAAS};
            listener.name.controller.scram-sha-256.sasl.jaas.config={JAAS} username="alice" password="of-this-test";
            ssl.keystore.type=PEM
            ssl.keystore.location={home}/both
            ssl.truststore.type=PEM
            ssl.truststore.location={home}/certificate
        ''')
    server.format(f'a1B2c3D4e5F6g7H8i9J0{node}Q', '--add-scram', 'SCRAM-SHA-256=[name=alice,password=of-this-test]')
    server.start()
    try:
        assert wait_for(lambda: 'Kafka Server started' in server.said(), 120), server.said()
        return kmeta('users', '--bootstrap-server', host(node, SAFE), '--command-config=right')
    finally:
        server.kill()


def check_protection():
    done = ask_through_broker(3, 'SASL_SSL')
    assert done.returncode == 0 and 'alice' in done.stdout, done
    done = ask_through_broker(4, 'PLAINTEXT')
    assert done.returncode == 2 and host(4) in done.stderr and 'TLS' in done.stderr, done


def check(servers):
    for node in RELEASES:
        assert wait_for(lambda node=node: 'Kafka Server started' in servers[node].said(), 120), servers[node].said()
        administer(node, f'topic orders {node + 2} 1\nconfig TOPIC orders retention.ms={node}000000\n')
    # A new broker goes on writing for a moment.
    time.sleep(3)
    compare_with_directories(WHOLE_LINES, answers(WHOLE_LINES))
    for node in RELEASES:
        check_following(node)
        check_refusals(node)
        assert 'orders' in kmeta('topics', host(node, 5000)).stdout
        assert wait_for(lambda node=node: list(Path(f'node-{node}').glob('*/*[1-9]*-*.checkpoint')), 10)
        administer(node, 'partitions orders 30\n')
        done = kmeta('verify', host(node))
        assert done.returncode == 0 and "the leader's committed log, and no disk" in done.stdout, done
    time.sleep(3)
    found = answers(LINES)
    for server in servers.values():
        server.kill()
    compare_with_directories(LINES, found)
    assert not os.listdir('scratch')


def main():
    isolate()
    # A shell starts a job in the background deaf to it, and the follower would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    with tempfile.TemporaryDirectory() as home:
        os.chdir(home)
        os.mkdir('scratch')
        os.environ['TMPDIR'] = f'{home}/scratch'
        write_logins()
        link_disks()
        servers = {node: start(node) for node in RELEASES}
        try:
            check(servers)
        finally:
            for server in servers.values():
                server.kill()
        check_protection()
    print(f'{len(LINES + WHOLE_LINES)} lines print the same for hosts and directories of {" and ".join(RELEASES.values())}')


if __name__ == '__main__':
    main()
