# SPDX-License-Identifier: Apache-2.0
"""A directory, brokers and a rack leave a real cluster, and the predictions must come true. KEEP gets testdata/departures."""
import shutil

from choices import KEEP
from kit.client import until
from kit.cluster import AUTHORIZER, Cluster
from kit.departures import compare
from logins import add_scram

RACKS = {11: 'a', 12: 'b', 13: 'b', 14: 'c'}
REPLICAS = {'orders': [[11, 12, 14], [12, 14, 11], [14, 11, 13], [13, 12, 11], [12, 13, 14], [14, 13, 12]],
            'single': [[11], [12], [13], [14]], 'pairs': [[12, 13], [13, 12], [11, 12], [14, 13]], 'risky': [[12]],
            'moving': [[12, 11], [13, 12]]}
CONFIGS = {'orders': {'min.insync.replicas': 2}, 'risky': {'unclean.leader.election.enable': 'true'}}


def fill(c):
    for topic, replicas in REPLICAS.items():
        c.client.create(topic, CONFIGS.get(topic, {}), replicas=replicas)
    c.client.add_acl('User:alice', 'orders')
    c.tool('configs', '--alter', '--user=alice', '--add-config=producer_byte_rate=1000')
    until(lambda: 'AAAAAAAAAAAAAAAAAAAAAA' not in c.kmeta('partitions', '-o', 'csv', 'node-1'))


def begin_reassignments(c):
    """Broker 11 stays behind on "risky", since it is throttled while it is added."""
    for node, side in ('11', 'follower'), ('12', 'leader'):
        c.client.alter(node, {f'{side}.replication.throttled.rate': 1}, kind='broker')
        c.client.alter('risky', {f'{side}.replication.throttled.replicas': '*'})
    c.client.write('risky', rounds=100, keys=30)
    c.await_metadata()
    c.reassign('risky', 0, [12, 11])
    c.reassign('moving', 0, [11, 14])
    c.reassign('moving', 1, [14, 13])


def kill(c, node):
    c.kill([node])
    c.await_fencing(node)


def test_predictions(release):
    c = Cluster(release, {1: 'controller', **dict.fromkeys(RACKS, 'broker')},
                {**AUTHORIZER, 'broker.heartbeat.interval.ms': 500, 'replica.fetch.max.bytes': 1000})
    for node, rack in RACKS.items():
        c.set({'broker.rack': rack}, [node])
    c.add_directory([14])
    fill(c.begin(add_scram('alice')))
    c.unplug_directory(14)
    until(lambda: len(c.json('image', 'node-1')['brokers']['14']['logDirs']) == 1)
    kill(c, 14)
    begin_reassignments(c)
    predicted = c.json('image', '--without=rack:b', 'node-1')['topics']
    kill(c, 12)
    kill(c, 13)
    c.kill(c.settings)
    if KEEP:
        shutil.copytree(c.directory(1), KEEP / f'departures-{release}', ignore=shutil.ignore_patterns('*index', '.lock'))
    # The replica that was behind leads "risky" now, and has changed it again.
    assert {**c.json('image', 'node-1')['topics'], 'risky': predicted['risky']} == predicted
    seen = compare(c.directory(1))
    assert seen['moved'] and seen['unclean'] and not seen['wrong']
