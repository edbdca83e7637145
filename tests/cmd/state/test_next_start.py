# SPDX-License-Identifier: Apache-2.0
"""Holds what kmeta says about the next start against models of Kafka, on made-up logs. tests/servers has real starts."""

import itertools
import json
import random
import shutil
import struct
from collections import Counter
from pathlib import Path

from kit import commands, made
from kit.batches import batch, compact
from kit.made import NO_OP, acl, checkpoint, config, fence, remove_topic, topic, write_metadata
from test_in_effect import ALLOW, BROKER, DENY, LITERAL, TOPIC, cluster, codes, file, kmeta, orders, problems, rows, write

CLUSTER, PREFIXED, WRITE, CREATE = 4, 4, 4, 5
AUTHORIZER = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
FOR_EVER = config(BROKER, '', 'log.retention.ms', '-1')


def snapshot_after(records, state):
    write_metadata(Path('node'), f'{1 + len(records):020}-{1:010}.checkpoint', checkpoint([], state, 1))


def cause(name, *words):
    causes = json.loads(kmeta('info', '-o', 'json', *words).splitlines()[-1])['summary']['causes']
    return [each for each in causes if name in each['problems']]


def is_safe(*words):
    return json.loads(kmeta('image', '--restart=1', '-o', 'json', *words, 'node'))['safe']


def notes(*words):
    return commands.kmeta(*words, statuses=(0, 1)).stderr


# ---- dynamic configs of brokers ----


def test_a_thread_count_may_double_or_halve_that_of_the_file():
    for name, owner, count, lines, is_refused in (
        ('num.replica.fetchers', '', 2, [], False),
        ('num.replica.fetchers', '', 3, [], True),
        ('num.replica.fetchers', '1', 4, [], True),
        ('num.replica.fetchers', '7', 4, [], False),
        ('num.replica.fetchers', '', 4, ['num.replica.fetchers=2'], False),
        ('num.replica.fetchers', '', 4, ['num.replica.fetchers=${env:N}'], False),
        ('num.io.threads', '', 4, ['num.io.threads=9'], False),
        ('num.io.threads', '', 3, [], True),
        ('log.cleaner.threads', '', 4, [], True),
        ('listener.name.outer.num.network.threads', '1', 12, ['num.network.threads=6'], False),
        ('listener.name.outer.num.network.threads', '1', 13, ['num.network.threads=6'], True),
        ('max.connections', '', 4, [], False),
    ):
        write([*cluster('4.3'), FOR_EVER, config(BROKER, owner, name, str(count))])
        given = file(1, *lines)
        assert ('start-drops-defaults' in codes(given)) == is_refused != is_safe(given), (name, owner, count, lines)
        assert ('start-drops-defaults' in notes('configs', '--all', given, 'node', '1')) == is_refused


def test_each_file_counts_for_a_thread_count_and_none_leaves_a_doubt():
    four, cured = config(BROKER, '', 'num.replica.fetchers', '4'), 'num.replica.fetchers=4'
    write([*cluster('4.3'), four])
    assert 'thread-count-unchecked' in codes() and is_safe()
    assert 'start-drops-defaults' not in codes(file(1, cured))
    assert 'start-drops-defaults' in codes(file(1, cured), file(2)), 'a broker that joins'
    write([*cluster('4.3'), four, config(BROKER, '1', 'num.replica.fetchers', '2')])
    assert 'start-drops-defaults' not in codes(file(1))
    write([*cluster('4.3'), four, FOR_EVER])
    assert 'thread-count-unchecked' in kmeta('node') and is_safe()


def test_a_note_says_what_only_the_log_keeps():
    own = config(TOPIC, 'orders', 'retention.ms', '5')
    for records, lines, has_note in (
        ([FOR_EVER], [], True),
        ([FOR_EVER], ['log.retention.hours=-1'], False),
        ([FOR_EVER, own], [], False),
        ([config(BROKER, '', 'log.retention.ms', '5')], [], False),
        ([config(BROKER, '', 'log.cleanup.policy', 'compact')], [], True),
    ):
        write(cluster('4.3') + orders([1], [1]) + records)
        assert ('kept-only-by-log' in codes(file(1, *lines))) == has_note, (records, lines)
        assert 'kept-only-by-log' not in codes()


def test_an_invalid_or_read_only_value_is_not_in_effect():
    for key, value, name, wanted in (
        ('log.retention.ms', ' 5 ', 'retention.ms', None),
        ('log.retention.ms', '${env:R}', 'retention.ms', None),
        ('log.retention.ms', '7d', 'retention.ms', '604800000'),
        ('log.retention.hours', '1', 'retention.ms', '604800000'),
        ('log.cleanup.policy', 'keep', 'cleanup.policy', 'delete'),
        ('min.insync.replicas', '0', 'min.insync.replicas', '1'),
    ):
        for owner in '', '1':
            write([*cluster('4.3'), *orders([1], [1]), config(BROKER, owner, key, value)])
            words = 'configs', '--all', 'node', 'orders', name
            assert rows('value', *words) == [(wanted or value,)], (key, value)
            assert (f'{key} (setting-ignored)' in notes(*words)) == bool(wanted)


def test_a_deleted_class_is_named_while_the_snapshot_has_it():
    early = [*cluster('4.3'), config(BROKER, '1', 'metric.reporters', 'gone.Reporter')]
    write([*early, config(BROKER, '1', 'metric.reporters', None)])
    assert 'setting-in-snapshot' not in codes()
    snapshot_after(early, early)
    assert 'metric.reporters=gone.Reporter was deleted' in kmeta('node')


def test_a_super_user_needs_its_type():
    node = (
        'node.id=1\nprocess.roles=broker\ncontroller.quorum.voters=2@a:1\ncontroller.listener.names=C\n'
        'listener.security.protocol.map=C:PLAINTEXT,PLAINTEXT:PLAINTEXT\n'
    )
    for lines, status in (
        (f'{AUTHORIZER}\nsuper.users=User:a; ;Group:b;', 0),
        (f'{AUTHORIZER}\nsuper.users=User:a;admin', 1),
        ('super.users=admin', 0),
    ):
        Path('server.properties').write_text(node + lines)
        said = commands.kmeta('server.properties', statuses=(status,)).stdout
        assert ("super.users has an invalid principal 'admin'" in said) == bool(status)


# ---- what is replayed in one step ----


def user(name, mechanism, is_there=True):
    head = compact(name.encode()) + bytes([mechanism])
    if not is_there:
        return b'\1\x16\0' + head + b'\0'
    return b'\1\x0b\0' + head + compact(b'salt') + 2 * compact(bytes(32 * mechanism)) + struct.pack('>i', 4096) + b'\0'


def loses_users(stored, changes, order):
    """ScramDelta.apply() drops the map of a mechanism when a removal leaves it empty, and goes on with that map."""
    users, is_dropped = set(stored), False
    for name in order:
        (users.add if changes[name] else users.discard)(name)
        is_dropped |= not users
    return is_dropped and bool(users)


def test_users_get_a_warning_if_the_order_of_the_map_loses_some_and_a_note_if_another_would():
    seen = Counter()
    for seed in range(100):
        lot, there, acts = random.Random(seed), set(), []
        for _ in range(lot.randrange(3, 12)):
            key = lot.choice('aqbp'), lot.choice([1, 1, 2])
            acts.append((*key, key not in there or lot.random() < 0.3))
            (there.add if acts[-1][2] else there.discard)(key)
        cut = lot.choice([0, lot.randrange(len(acts))])
        stored = [key for key, is_there in {act[:2]: act[2] for act in acts[:cut]}.items() if is_there]
        records = cluster('4.3') + [user(*act) for act in acts]
        write(records)
        if cut:
            snapshot_after(records[: 2 + cut], cluster('4.3') + [user(*key) for key in stored])
        loses = may_lose = False
        for mechanism in 1, 2:
            old = [name for name, own in stored if own == mechanism]
            changes = {name: is_there for name, own, is_there in acts[cut:] if own == mechanism}
            # Java's hash of one letter is its code, and a small map has 16 places.
            loses |= loses_users(old, changes, sorted(changes, key=lambda name: ord(name) % 16))
            may_lose |= any(loses_users(old, changes, order) for order in itertools.permutations(changes))
        found = codes() & {'start-loses-users', 'users-depend-on-order'}
        assert bool(found) == may_lose and loses <= ('start-loses-users' in found) != is_safe(), seed
        seen.update(found or ['none'])
    assert len(seen) == 3 and min(seen.values()) > 5, seen


def test_the_first_records_of_a_cluster_are_no_snapshot_of_its_users():
    write([*cluster('4.4'), user('admin', 2), user('test', 2), user('test', 2, False)])
    write_metadata(Path('node'), f'{0:020}-{0:010}.checkpoint', checkpoint([], [cluster('4.4')[0], user('admin', 2)], 0))
    assert 'start-loses-users' in codes()


def test_a_broker_that_was_fenced_has_missed_the_deletions():
    start, made_again = cluster('4.3', '4.3'), orders([1, 2], [1])
    deletions = [topic('orders', b'x' * 16), config(TOPIC, 'orders', 'retention.ms', '5'), remove_topic(b'x' * 16)]
    deletions += [user('admin', 2), user('test', 2), user('test', 2, False)]
    healed = [config(TOPIC, 'orders', 'retention.ms', '-1'), config(TOPIC, 'orders', 'retention.ms', None)]
    for records, wanted in (
        ([fence(2), *deletions, *made_again], {'old-setting-deletes', 'start-loses-users'}),
        ([fence(2), *deletions, *made_again, *healed], {'start-loses-users'}),
        ([*deletions, *made_again, fence(2)], set()),
    ):
        write([*start, *records, NO_OP])
        snapshot_after(start + records, [*start[:2], made.broker(2, True), *made_again, user('admin', 2)])
        assert codes() & {'old-setting-deletes', 'start-loses-users'} == wanted
        assert {name for name in ('old-setting-deletes', 'start-loses-users') if cause(name, 'node')} == wanted


def test_one_command_cures_the_old_settings_of_all_topics():
    records = cluster('4.3')
    for name in 'abc':
        old, new = name.encode() * 16, name.upper().encode() * 16
        records += [topic(name, old), config(TOPIC, name, 'retention.ms', '5'), remove_topic(old), topic(name, new)]
    write(records)
    (warning,) = cause('old-setting-deletes', 'node')
    assert warning['command'] == ' && '.join(each['next'] for each in problems() if each['code'] == 'old-setting-deletes')
    assert warning['command'].count('--delete-config') == 3


def test_the_cure_of_a_snapshot_that_lacks_users_builds_on_the_log():
    records = [*cluster('4.3'), user('alice', 2)]
    for voters in [1], [1, 2, 3]:
        homes = [Path(f'{len(voters)}-{node}') for node in voters]
        for node, home in zip(voters, homes):
            made.write_node(home, node)
            election = made.control_batch([made.leader_change(1, voters)], 0, 1)
            write_metadata(home, f'{0:020}.log', election + batch(records, offset=1) + batch([NO_OP], offset=4))
            write_metadata(home, f'{4:020}-{1:010}.checkpoint', checkpoint([], cluster('4.3'), 1))
        screen = kmeta(f'--static-voters={",".join(map(str, voters))}', *homes)
        (command,) = (line.split() for line in screen.splitlines() if 'kmeta recover' in line)
        kmeta(*command[1:-1])
        assert rows('user', 'users', 'new') == [('alice',)]
        shutil.rmtree('new')


# ---- who decides ----


def controller(*lines):
    Path('9.properties').write_text('\n'.join(['node.id=9', 'process.roles=controller', *lines]))
    return '--config=9.properties'


def test_the_file_of_the_controller_decides_elections():
    name = 'unclean.leader.election.enable'
    write(cluster('3.9', '3.9') + orders([1, 2], [1]))
    for on_broker, on_controller in ('true', 'false'), ('false', 'true'):
        files = file(1, f'{name}={on_broker}'), controller(f'{name}={on_controller}')
        assert rows('value source', 'configs', '--all', *files, 'node', 'orders', name) == [
            (on_controller, 'file on the controllers')
        ]
        assert (rows('leader', 'partitions', '--without=1', *files, 'node') == [(2,)]) == (on_controller == 'true')


def allowed(*words, decision='allow'):
    return {row[:2] for row in rows('principal operation decision', 'access', 'node', *words) if row[2] == decision}


def test_the_file_of_the_controller_decides_the_rights_to_change():
    write([*cluster('4.3'), acl(b'1' * 16, TOPIC, 'orders', LITERAL, 'User:b', '*', CREATE, ALLOW)])
    files = file(1, AUTHORIZER, 'super.users=User:b'), controller(AUTHORIZER, 'super.users=User:c')
    assert allowed(*files, 'orders') == {
        *(('User:b', operation) for operation in ('read', 'write', 'create', 'describe', 'describe-configs')),
        *(('User:c', operation) for operation in ('create', 'delete', 'alter', 'alter-configs')),
    }


def test_a_right_can_come_through_another_resource():
    for entries, resource, operation in (
        ([(CLUSTER, 'kafka-cluster', LITERAL, CREATE, ALLOW), (TOPIC, 'orders', LITERAL, CREATE, DENY)], 'orders', 'create'),
        ([(CLUSTER, 'kafka-cluster', LITERAL, 2, ALLOW), (CLUSTER, 'kafka-cluster', LITERAL, CREATE, DENY)], 'orders', None),
        ([(TOPIC, 'a', LITERAL, WRITE, ALLOW), (TOPIC, 'b', LITERAL, WRITE, DENY)], 'cluster/', 'idempotent-write'),
        ([(TOPIC, 'ab', PREFIXED, WRITE, ALLOW), (TOPIC, 'a', PREFIXED, WRITE, DENY)], 'cluster/', None),
        ([(TOPIC, 'a', LITERAL, CREATE, ALLOW)], 'cluster/', None),
    ):
        write(cluster('4.3') + [acl(bytes([n + 1]) * 16, *e[:3], 'User:a', '*', *e[3:]) for n, e in enumerate(entries)])
        for principal in ['User:a'], []:
            wanted = {('User:a', operation)} if operation else set()
            assert allowed(*principal, resource, decision='allow-indirectly') == wanted, entries


def test_a_quota_that_another_overrides_is_named():
    own = made.quota(json.dumps([('client-id', 'loader')]))
    for other, is_overridden in ([('user', None)], True), ([('user', 'alice')], False), ([('client-id', None)], False):
        write([*cluster('4.3'), own, made.quota(json.dumps(other))])
        assert ('client-id:loader/producer_byte_rate never applies' in notes('quotas', 'node', 'loader')) == is_overridden


# ---- a controller that is gone ----


def registered_controller(node, highest):
    support = compact(b'metadata.version') + struct.pack('>hh', 1, highest) + b'\0'
    return b'\1\x1b\0' + struct.pack('>iQQ?', node, 7, node, False) + made.array([]) + made.array([support]) + b'\0'


def test_the_cure_of_a_level_names_the_nodes_and_leaves_out_no_voter():
    records = [*cluster('3.7', '3.9'), registered_controller(1, 19)]
    write(records)
    assert cause('level-held-back', 'node')[0]['next'] == 'upgrade and start broker 1, and controller 1'
    write([*records, registered_controller(8, 19), registered_controller(9, 20), registered_controller(10, 21)])
    command = cause('level-held-back', 'node')[0]['command']
    assert command == 'kmeta recover --out=new --ignore=controllers/8,controllers/9 node'
    kmeta(*command.split()[1:])
    assert json.loads(kmeta('image', '-o', 'json', 'new'))['controllers'].keys() == {'1', '10'}
