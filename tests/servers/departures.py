# SPDX-License-Identifier: Apache-2.0
"""departures.py RELEASE [KEEP]: lets a directory, brokers and a rack of a real cluster leave, and holds the predictions.

Every run fills its cluster with the same content. KEEP gets the controller's log directory.
"""
import base64
import contextlib
import json
import os
import shutil
import subprocess
import sys
import tempfile

from kafka import COMMANDS, TESTDATA, Server, administer, isolate, wait_for

RACKS = {11: 'a', 12: 'b', 13: 'b', 14: 'c'}
CONTENT = """assign-topic orders 11,12,14;12,14,11;14,11,13;13,12,11;12,13,14;14,13,12
assign-topic single 11;12;13;14
assign-topic pairs 12,13;13,12;11,12;14,13
assign-topic risky 12,11
assign-topic moving 12,11;13,12
config TOPIC orders min.insync.replicas=2
config TOPIC risky unclean.leader.election.enable=true
acl TOPIC orders LITERAL User:alice * READ ALLOW
quota user=alice producer_byte_rate=1000
scram alice SCRAM_SHA_256 4096 of-this-test
"""
# Broker 11 stays behind on "risky": it is throttled while it is added again.
BEHIND = """reassign risky 0 12
config BROKER 11 follower.replication.throttled.rate=1
config BROKER 12 leader.replication.throttled.rate=1
config TOPIC risky follower.replication.throttled.replicas=* leader.replication.throttled.replicas=*
produce risky 20000
reassign risky 0 12,11
reassign moving 0 11,14
reassign moving 1 14,13
sleep 3000
"""


def state(log, *options):
    return json.loads(subprocess.run([f'{COMMANDS}/kmeta-image', '-q', '-o', 'json', *options, log],
                                     stdout=subprocess.PIPE, check=True).stdout)


def start(stack, release, home):
    cluster, servers = base64.urlsafe_b64encode(b'k' + os.urandom(15)).decode().rstrip('='), {}
    for node in (1, *RACKS):
        directories = f'{home}/{node}' + (f',{home}/second' if node == 14 else '')
        server = servers[node] = Server(release, home, directories, node, 'broker' if node in RACKS else 'controller', [1])
        with open(server.configuration, 'a', encoding='utf-8') as file:
            file.write(f'broker.rack={RACKS.get(node)}\nbroker.session.timeout.ms=9000\nreplica.fetch.max.bytes=1000\n'
                       'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n'
                       'super.users=User:ANONYMOUS\ninitial.broker.registration.timeout.ms=600000\n')
        server.format(cluster)
        stack.callback(server.start().kill)
    assert wait_for(lambda: all('Kafka Server started' in server.said() for server in servers.values()), 600)
    return servers


def run(release, home):
    log = f'{home}/1'
    with contextlib.ExitStack() as stack:
        servers = start(stack, release, home)

        def kill(node):
            servers[node].kill()
            assert wait_for(lambda: state(log)['brokers'][str(node)]['fenced'], 60)

        administer(11, CONTENT + 'sleep 5000')
        os.rename(f'{home}/second', f'{home}/lost')
        assert wait_for(lambda: len(state(log)['brokers']['14']['logDirs']) == 1, 120)
        kill(14)
        administer(11, BEHIND)
        predicted = state(log, '--without=rack:b')['topics']
        kill(12)
        kill(13)
        real = state(log)['topics']
    # The replica that was behind leads "risky" now, and has changed it again.
    return all(predicted[name] == real[name] for name in real if name != 'risky')


def main(release, keep=None):
    with tempfile.TemporaryDirectory() as home:
        rack_held = run(release, home)
        print('the prediction for the rack', 'held' if rack_held else 'was WRONG', flush=True)
        if keep:
            shutil.copytree(f'{home}/1', keep, ignore=shutil.ignore_patterns('*index', '.lock'))
        each = subprocess.run([sys.executable, f'{TESTDATA}/../tests/cmd/departures.py', f'{home}/1'], check=False)
    return each.returncode or not rack_held


if __name__ == '__main__':
    isolate()
    sys.exit(main(*sys.argv[1:]))
