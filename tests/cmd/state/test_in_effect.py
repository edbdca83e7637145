# SPDX-License-Identifier: Apache-2.0
"""Holds what kmeta says is in effect against Kafka's answers, and against models on made-up logs."""

import gzip
import json
import random
import shutil
import struct
from collections import defaultdict
from pathlib import Path

import pytest
from kit import commands
from kit.batches import batch, compact
from kit.commands import BIN, NEWEST, TESTDATA
from kit.made import (
    NO_OP,
    TIME,
    acl,
    array,
    checkpoint,
    config,
    control_batch,
    feature,
    leader_change,
    partition,
    remove_topic,
    topic,
    write_metadata,
    write_node,
)

DATA = TESTDATA / 'in-effect'
LEVELS = {'3.6': 14, '3.7': 19, '3.9': 21, '4.3': 30, '4.4': 33}
TOPIC, GROUP, BROKER = 2, 3, 4
LITERAL, READ, DENY, ALLOW = 3, 3, 2, 3
ORDERS = b'orders'.ljust(16, b'.')


def kmeta(*words):
    return commands.kmeta(*words, statuses=(0, 1)).stdout


def rows(columns, *words):
    return [tuple(row[name] for name in columns.split()) for row in json.loads(kmeta(*words, '-o', 'json'))['rows']]


def problems(*words):
    lines = map(json.loads, kmeta('image', '--problems', '-o', 'json', *words, 'node').splitlines())
    return [line for line in lines if 'code' in line]


def codes(*words):
    return {problem['code'] for problem in problems(*words)}


def registration(node, release):
    support = compact(b'metadata.version') + struct.pack('>hh', 1, LEVELS[release]) + b'\0'
    return b'\1\0\1' + struct.pack('>iQQq', node, 7, node, 0) + array([]) + array([support]) + bytes(4)


def cluster(*releases):
    return [feature('metadata.version', LEVELS[min(releases)]), *(registration(*pair) for pair in enumerate(releases, 1))]


def orders(replicas, isr):
    return [topic('orders', ORDERS), partition(ORDERS, 0, replicas, isr, 0)]


def write(records, home='node', node=1, step=0):
    """Each record gets a batch, from offset 1 on."""
    shutil.rmtree(home, ignore_errors=True)
    write_node(Path(home), node)
    write_metadata(
        Path(home),
        f'{0:020}.log',
        control_batch([leader_change(1, [1])], 0, 1)
        + b''.join(batch([record], offset=n, time=TIME + n * step) for n, record in enumerate(records, 1)),
    )


def file(node, *lines):
    Path(f'{node}.properties').write_text('\n'.join([f'node.id={node}', 'process.roles=broker', *lines]))
    return f'--config={node}.properties'


@pytest.mark.long
def test_settings_acls_and_rights_are_those_of_a_real_broker_and_its_authorizer():
    top = DATA / 'random-4.1'
    sources = {'DYNAMIC_TOPIC': 'topic', 'DYNAMIC_BROKER': 'broker', 'DYNAMIC_DEFAULT_BROKER': 'cluster', 'STATIC_BROKER': 'file'}
    stages = gzip.decompress((top / 'truth.tsv.gz').read_bytes()).decode().split('stage\t')[1:]
    assert len(stages) == 4
    for stage in stages:
        offset, *lines = stage.splitlines()
        at, said = (f'--config={top}/server.properties', f'{top}/node-1@{offset}'), defaultdict(list)
        for kind, *fields in (line.split('\t') for line in lines):
            said[kind].append(fields)
        ours = {row[:2]: row[2:] for row in rows('resource name value source', 'configs', '--all', *at)}
        for name, key, value, source in said['setting']:
            # Kafka calls it a default if the file has it in hours or minutes.
            assert ours[name, key][0] == value and ours[name, key][1] in sources.get(source[:-7], 'default file'), (name, key)
        for name in {match[0] for match in said['match']}:
            assert set(rows('principal permission operation resource pattern host', 'acls', *at, f'topic/{name}')) == {
                (m[1], word(m[2]), word(m[3]), m[4], word(m[5]), m[6]) for m in said['match'] if m[0] == name
            }, name
        hold_rights(at, said['access'])


def word(text):
    return text.lower().replace('_', '-')


def hold_rights(at, lines):
    resources = {f'{word(line[2])}/{line[3]}' for line in lines}
    topics = rows('topic', 'topics', *at)
    asked = {(word(line[2]), operation) for line in lines for operation in word(line[4]).split()}
    for principal, host in {tuple(line[:2]) for line in lines}:
        allowed = {
            (word(kind), name, operation)
            for *who, kind, name, operations in lines
            if who == [principal, host]
            for operation in word(operations).split()
        }
        for words in [principal], []:
            answer = rows('principal type resource operation decision', 'access', f'--host={host}', *at, *words, *resources)
            ours = {row[1:4]: row[4] for who in ('User:*', principal) for row in answer if row[0] == who}
            assert {key for key in ours if ours[key] == 'allow' and key[::2] in asked} == allowed, (at, principal, host)
        assert {
            row[:3]
            for row in rows('type resource operation decision', 'access', f'--host={host}', *at, principal)
            if row[0] == 'topic' and row[3] != 'allow-indirectly'
        } == {key for key in allowed if key[0] == 'topic' and key[1:2] in topics}


def reads(*words):
    return {
        name: decision
        for name, operation, decision in rows('resource operation decision', 'access', 'node', 'User:a', *words)
        if operation == 'read'
    }


def test_hosts_match_as_in_kafka_and_a_decision_depends_on_the_host_only_if_it_does():
    lot = random.Random(1)
    for release in '4.3', '4.4':
        matches = {
            host: set(clients) for host, *clients in map(str.split, (DATA / f'hosts-{release}.txt').read_text().splitlines())
        }
        groups = [[(host, ALLOW)] for host in matches]
        # kmeta does not add up networks, as this one and 0.0.0.0/0.
        some = sorted(matches.keys() - {'::/0'})
        groups += [[(lot.choice([*some, '*', '*']), lot.choice([DENY, ALLOW])) for _ in range(3)] for _ in range(200)]
        write(
            cluster(release)
            + [
                acl(lot.randbytes(16), GROUP, f'g{n}', LITERAL, lot.choice(['User:a', 'User:*']), host, READ, permission)
                for n, group in enumerate(groups)
                for host, permission in group
            ]
        )
        seen = defaultdict(set)
        for client in matches['*']:
            ours = reads(f'--host={client}')
            for n, group in enumerate(groups):
                allows = {permission for host, permission in group if client in matches[host]} == {ALLOW}
                assert ours[f'g{n}'] == ('allow' if allows else 'deny'), (release, client, group)
                seen[f'g{n}'].add(ours[f'g{n}'])
        assert not (
            wrong := reads().items()
            ^ {name: 'depends-on-host' if len(found) > 1 else min(found) for name, found in seen.items()}.items()
        ), wrong


def test_brokers_files_and_releases_that_differ_each_get_a_row():
    def setting(name, *words):
        return rows('value source', 'configs', '--all', 'node', 'orders', name, *words)

    write([*cluster('3.9', '4.3', '4.3'), *orders([1, 2], [1]), config(BROKER, '3', 'log.retention.ms', '5')])
    assert setting('retention.ms') == [('5', 'broker on broker 3 in Kafka 4.3'), ('604800000', 'default on brokers 1 and 2')]
    assert [
        value for value, _ in setting('retention.ms', file(1, 'log.retention.hours=-1'), file(2, 'log.retention.minutes=2'))
    ] == ['5', '-1', '120000']
    assert setting('segment.ms', file(1, 'log.roll.hours=${env:H}')) == [('${env:H}', 'file')]
    write([feature('metadata.version', 21), topic('orders', ORDERS)])
    assert setting('message.timestamp.after.max.ms') == [
        ('3600000', f'default in Kafka 4.0 to {NEWEST}'),
        (str(2**63 - 1), 'default in Kafka 3.9'),
    ]


def test_all_commands_take_the_same_minimum_isr():
    two = file(1, 'min.insync.replicas=2')
    for records, words, is_under in (
        ([], [], None),
        ([], [two], True),
        ([(BROKER, '', '1')], [two], False),
        ([(BROKER, '1', '2')], [], True),
        ([(BROKER, '3', '2')], [], None),
        ([(BROKER, '1', '2'), (TOPIC, 'orders', '1')], [two], False),
        ([(BROKER, '1', '1'), (BROKER, '2', '1')], [two], False),
        ([(BROKER, '', '1'), (BROKER, '', None)], [two], True),
    ):
        write(
            cluster('3.9', '3.9', '3.9')
            + orders([1, 2], [1])
            + [config(*whose, 'min.insync.replicas', value) for *whose, value in records]
        )
        assert ('under-min-isr' in codes(*words)) == bool(is_under), records
        assert ('is below min.insync.replicas' in kmeta('report', *words, 'node')) == bool(is_under), records
        if (BIN / 'kmeta-sql').exists():
            assert (
                json.loads(kmeta('sql', '-o', 'json', *words, 'node', 'select under_min_isr from partitions'))['under_min_isr']
                == is_under
            )
    for release in '3.6', '3.7':
        write(cluster(release) + orders([1], [1]))
        assert 'min-isr-above-replicas' not in codes()
        assert ('min-isr-above-replicas' in codes(two)) == (release == '3.6')
    write(cluster('3.9', '3.9') + orders([1, 2], [1]))
    assert [
        rows('leader', 'partitions', '--without=1', file(1, f'unclean.leader.election.enable={on}'), 'node') == [(2,)]
        for on in (False, True)
    ] == [False, True]


def test_a_cluster_that_is_still_starting_does_not_lack_brokers():
    def warns(*words):
        return 'groups-lack-brokers' in codes(*words)

    write(cluster('4.3') + [NO_OP] * 3, step=30000)
    assert warns(file(1)) and not warns()
    for line in 'offsets.topic.replication.factor=1', 'process.roles=controller', 'controller.quorum.voters=1@a:1,2@b:1,3@c:1':
        assert not warns(file(1, line)), line
    assert not warns(file(1), file(2), file(3))
    for last in registration(2, '4.3'), topic('__consumer_offsets', ORDERS):
        write(cluster('4.3') + [NO_OP] * 3 + [last], step=30000)
        assert not warns(file(1))


def test_a_name_gets_the_default_quotas_that_its_own_do_not_hide():
    def quota(entity, key='producer_byte_rate'):
        parts = [part.split(':') for part in entity.split(',')]
        return (
            b'\1\x0e\0'
            + array([compact(kind.encode()) + (compact(name.encode()) if name else b'\0') + b'\0' for kind, name in parts])
            + compact(key.encode())
            + struct.pack('>d', 1)
            + bytes(2)
        )

    write(
        [
            *cluster('4.3'),
            *map(quota, ['user:alice', 'user:', 'user:bob,client-id:web', 'client-id:', 'client-id:web']),
            quota('client-id:', 'request_percentage'),
            quota('ip:', 'connection_creation_rate'),
        ]
    )
    for name, wanted in (
        ('alice', 'user:alice client-id:'),
        ('User:bob', 'user:bob,client-id:web user: client-id:'),
        ('10.0.0.1', 'ip:'),
        ('web', 'user:bob,client-id:web client-id:web user: client-id:'),
        ('request_percentage', 'client-id:'),
    ):
        found = [sorted(entity.replace('(default)', '').split(',')) for (entity,) in rows('entity', 'quotas', 'node', name)]
        assert sorted(found) == sorted(sorted(entity.split(',')) for entity in wanted.split()), (name, found)


# ---- the settings of deleted topics ----


def as_one_delta(image, acts):
    """What Kafka's ConfigurationsDelta makes of them, from 3.8 on."""
    result = dict(image)
    for name, key, value, _ in acts:
        if key == 'delete' and any(owner == name for owner, _ in image):
            result = {pair: kept for pair, kept in result.items() if pair[0] != name}
        elif '.' in key:
            result[name, key] = value
    return {pair: value for pair, value in result.items() if value}


def one_by_one(image, acts):
    for act in acts:
        image = as_one_delta(image, [act])
    return image


def random_acts(lot, ids, count):
    for _ in range(count):
        name = lot.choice('abcdefgh')
        if name not in ids:
            ids[name] = lot.randbytes(16)
            yield name, 'create', None, topic(name, ids[name])
        elif lot.random() < 0.35:
            yield name, 'delete', None, remove_topic(ids.pop(name))
        else:
            key, value = lot.choice(['retention.ms', 'flush.ms']), lot.choice(['5', '6', None])
            yield name, key, value, config(TOPIC, name, key, value)


def test_every_setting_that_a_start_brings_back_is_named():
    found = 0
    for seed in range(60):
        lot, ids, start = random.Random(seed), {}, cluster('4.3')
        early = list(random_acts(lot, ids, 40 * bool(seed % 3)))
        stored = (as_one_delta if seed % 2 else one_by_one)({}, early)
        state = start + [topic(*pair) for pair in ids.items()] + [config(TOPIC, *pair, value) for pair, value in stored.items()]
        late = list(random_acts(lot, ids, 30))
        write(start + [act[3] for act in early + late])
        if early:
            write_metadata(Path('node'), f'{1 + len(start) + len(early):020}-{1:010}.checkpoint', checkpoint([], state, 1))
        back = {pair for pair in as_one_delta(stored, late).keys() - one_by_one({}, early + late).keys() if pair[0] in ids}
        named = {
            (p['entity'][-1], p['message'].split('=')[0]): p['code']
            for p in problems()
            if p['code'] in ('old-setting', 'old-setting-deletes')
        }
        waiting = {p['message'].split(' named ')[1][0] for p in problems() if p['code'] == 'old-setting-waits'}
        left = as_one_delta(stored, late).keys() - stored.keys()
        assert {name for name, key in left if name not in ids and key == 'retention.ms'} <= waiting and not waiting & ids.keys()
        # A delta may end earlier, so a name that had settings in the checkpoint may be named too.
        assert back <= named.keys() and {name for name, _ in named.keys() - back} <= {name for name, _ in stored}, (
            seed,
            back,
            named,
        )
        assert all((code == 'old-setting-deletes') == (key == 'retention.ms') for (_, key), code in named.items())
        assert ('old-setting-deletes' in kmeta('-v', 'node')) == ('old-setting-deletes' in named.values()), seed
        found += len(back)
    assert found > 30, found


def test_an_old_setting_is_a_warning_if_it_can_delete_records_on_any_disk():
    def history(release, key, value):
        return [
            *cluster(release, release),
            topic('orders', b'x' * 16),
            config(TOPIC, 'orders', key, value),
            remove_topic(b'x' * 16),
            *orders([1], [1]),
        ]

    for release, key, value, words, wanted in (
        ('3.7', 'retention.ms', '5', [], []),
        ('3.9', 'retention.ms', '-1', [], ['old-setting']),
        ('3.9', 'retention.ms', '999999999', [], ['old-setting-deletes']),
        ('3.9', 'retention.ms', '999999999', [file(1)], ['old-setting']),
        ('3.9', 'cleanup.policy', 'compact', [], ['old-setting-deletes']),
        ('3.9', 'segment.ms', '5', [], ['old-setting']),
        ('3.9', 'cleanup.policy', 'delete', [], ['old-setting']),
    ):
        write(history(release, key, value))
        assert [code for code in codes(*words) if code.startswith('old-setting')] == wanted, (release, key, value)
        assert json.loads(kmeta('image', '--restart=1', '-o', 'json', *words, 'node'))['safe'] == (
            wanted != ['old-setting-deletes']
        )

    # Only the node with the newest log has a checkpoint after the deletion.
    records = history('4.3', 'retention.ms', '5')
    write([*records, NO_OP])
    write_metadata(Path('node'), f'{1 + len(records):020}-{1:010}.checkpoint', checkpoint([], records[:3] + records[-2:], 1))
    write(records, 'other', 2)
    assert 'old-setting' not in kmeta('-v', 'node') and 'old-setting-deletes' in kmeta('node', 'other')
