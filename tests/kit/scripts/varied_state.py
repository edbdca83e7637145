# SPDX-License-Identifier: Apache-2.0
"""varied_state.py: states between which kmeta-diff writes a script, with names and values that Kafka's tools do not all take."""
import json
import random

from kit import made
from kit.batches import batch
from kit.made import quota

TOPIC = 2
TOPICS = ('a.b', 't', '__consumer_offsets', 'a b')
SETTINGS = ('retention.ms', 'retention.bytes', 'cleanup.policy', 'min.insync.replicas', 'ssl.key.password', 'a=b',
            'unclean.leader.election.enable', 'remote.storage.enable', 'message.format.version')
VALUES = ('0', '5', '6', '-1', 'true', 'false', 'compact', 'a,b', ' x', '', '[1]', 'a=b', '~ \\é\U0001f600\uffff', '9' * 24)
ENTITIES = ([('user', 'a')], [('user', None), ('client-id', 'c')], [('ip', '10.0.0.1')], [('user', '')], [('other', 'x')])
# Kind of resource, its name, kind of pattern, principal, host, operation, permission.
ACL_PARTS = ((2, 2, 3, 4, 5, 6, 7), ('t', '*', 'kafka-cluster', 'a,b'), (3, 3, 4), ('User:a', 'User:*', 'User:b', 'x'),
             ('*', '*', '10.0.0.1'), (2, 3, 4, 8, 10), (2, 3, 3))


def random_state(lot, seed):
    """Returns a log with topics, settings, quotas and ACLs. States with the same `seed` have some in common."""
    common = random.Random(seed)
    names, settings = common.sample(TOPICS, 2), common.sample(SETTINGS, 2)
    entities, parts = common.sample(ENTITIES, 2), [common.sample(part, 2) for part in ACL_PARTS]
    records = [made.feature('metadata.version', lot.choice((14, 21, 25))),
               *[made.feature('eligible.leader.replicas.version', 1)] * lot.randrange(2),
               *(made.broker(node, lot.random() < 0.2) for node in range(lot.randint(0, 3)))]
    topics = [topic for topic in names if lot.random() < 0.8]
    for topic in topics:
        uuid = bytes([1 + (lot.random() < 0.15)]) + topic.encode().ljust(15)[:15]
        replicas = lot.sample(range(3), lot.choice((2, 2, 2, 1, 3)))
        records += [made.topic(topic, uuid), *(made.partition(uuid, n, replicas, replicas, 0) for n in range(lot.randint(1, 2)))]
    resources = [*((TOPIC, topic) for topic in topics * 2), (4, ''), (4, '0'), (4, '1'), (32, 'g'), (16, 'm'), (8, '0')]
    for kind, resource in lot.sample(resources, 3):
        setting = lot.choice(settings)
        setting = setting if kind == TOPIC or not setting.startswith(('retention', 'cleanup')) else f'log.{setting}'
        records.append(made.config(kind, resource, setting, lot.choice(VALUES)))
    records += [quota(json.dumps(entity), lot.choice((1, 1.5, 1e15))) for entity in entities if lot.random() < 0.5]
    records += [made.acl(lot.randbytes(16), *map(lot.choice, parts)) for _ in range(lot.randrange(5))]
    return batch(records)
