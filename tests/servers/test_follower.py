# SPDX-License-Identifier: Apache-2.0
"""kmeta fetch follows controllers that die, and its copy restores them."""
import json
import random
import signal
import threading
from contextlib import suppress

from choices import NEWEST, TRIALS
from confluent_kafka.admin import AdminClient, NewTopic
from kit.batches import METADATA, batches, end_of
from kit.client import until
from kit.cluster import AUTHORIZER, CLUSTER_ID, CONTROLLERS, SEPARATE, SNAPSHOT_BYTES, Cluster, controller_address, directory_id
from kit.commands import BIN
from kit.sandbox import WORK, spawn
from kit.trials import SEED
from logins import add_listener, add_scram, address_of, scram_listener, scram_login, write_properties
from recoveries import expect_service

ROLES = {**CONTROLLERS, 11: 'broker'}
COPY, NOTES = WORK / 'copy', WORK / 'notes'
RETAIN = 256 << 10


def follow(*words):
    return spawn(BIN / 'kmeta-fetch', '--follow', f'--out={COPY}', *words, output=NOTES)


def stop(c, follower):
    """Returns what the copy says of itself."""
    follower.terminate()
    assert follower.wait(20) == 0, NOTES.read_text()
    c.kmeta('verify', COPY)
    return json.loads((COPY / 'fetch.json').read_text())


def end_while_trimmed(log):
    """Retention may delete a segment while it is read."""
    with suppress(FileNotFoundError):
        return end_of(log)
    return 0


def await_copy(c):
    end = max(end_while_trimmed(c.log(node)) for node in c.running)
    until(lambda: end_while_trimmed(COPY / METADATA) > end)


def restore_first_controller(c, about):
    c.lose(*CONTROLLERS)
    c.kmeta('recover', '--exact', '--node-id=1', f'--cluster-id={about["clusterId"]}', f'--directory-id={directory_id(1)}',
            f'--voters=1@{directory_id(1)}@{controller_address(1)}', '--out=node-1', COPY, statuses=(1,))
    c.give_to_kafka(c.directory(1))
    c.start([1])


def test_restore_beside_running_brokers():
    c = Cluster(NEWEST, SEPARATE, {SNAPSHOT_BYTES: 10000}, dynamic=True).begin()
    follower = follow('--checkpoints', c.addresses())
    topics = [f'bulk-{number:02}' for number in range(30)]
    for topic in topics:
        c.client.create(topic, {'retention.ms': 77777777})
    c.client.write(topics[0])
    await_copy(c)
    c.kill(CONTROLLERS)
    restore_first_controller(c, stop(c, follower))
    c.format(nodes=[2, 3], quorum='--no-initial-controllers')
    c.kmeta('verify', f'--release={c.release}', 'node-2')
    c.start([2, 3])
    for node in 2, 3:
        c.add_voter(node)
    c.await_voters()
    c.shut_down(c.brokers[:1])
    c.start(c.brokers[:1])
    c.client.await_isr()
    expect_service(c)
    assert c.client.topics() == ['after', *topics] and c.client.configs(topics[0])['retention.ms'] == '77777777'


def await_agreement(c):
    """The copied batches are committed, but a controller that starts may still have others."""
    def bytes_of(log):
        return b''.join(batch.data for batch in batches(log))

    await_copy(c)
    copied = bytes_of(COPY / METADATA)
    until(lambda: all(bytes_of(c.log(node)).startswith(copied) for node in CONTROLLERS))


def test_copy_is_a_prefix_while_controllers_die():
    c = Cluster(NEWEST, ROLES, {SNAPSHOT_BYTES: 200000, 'metadata.max.idle.interval.ms': 50}, dynamic=True).begin()
    follower = follow('--checkpoints', '--segment-bytes=20K', c.addresses())
    lot, admin = random.Random(SEED), AdminClient(c.client.settings())
    for trial in range(TRIALS):
        # The controller dies while this request is under way.
        admin.create_topics([NewTopic(f'load-{trial}-{number}', 3, 1) for number in range(10)])
        c.kill([lot.choice(c.controllers)])
        if lot.random() < 0.5:
            await_copy(c)
        c.start(CONTROLLERS)
        await_agreement(c)
    stop(c, follower)


def measure(follower, sizes, ended):
    """Stops the follower meanwhile, or a file that it deletes would count beside one that it has filled since."""
    while not ended.wait(0.02) and follower.poll() is None:
        follower.send_signal(signal.SIGSTOP)
        with suppress(FileNotFoundError):
            sizes.add(sum(path.stat().st_size for path in COPY.rglob('*.*')))
        follower.send_signal(signal.SIGCONT)


def write_much(c, topic):
    """Each round adds 25 KB to the log, and leaves the state as it was."""
    c.client.create(topic)
    for _ in range(20):
        for replicas in ','.join(['0:11'] * 5000), None:
            c.client.alter(topic, {'leader.replication.throttled.replicas': replicas})
    c.client.write(topic)
    await_copy(c)


def lose_and_return(c, quorum):
    """A controller that is alone knows no users."""
    c.kill(CONTROLLERS)
    c.launch([1])
    until(lambda: 'User:backup' in NOTES.read_text())
    c.kmeta('fetch', '--status', '--timeout=3s', *quorum, statuses=(1,))
    c.start(CONTROLLERS)
    until(lambda: c.json('fetch', '--status', *quorum, statuses=None).get('votersInStep') == 3)


def copy_anew(c, quorum):
    """A new copy has all that the restarted leader has on its disk."""
    c.kmeta('fetch', '--out=new', *quorum)
    about = json.loads((c.home / 'new/fetch.json').read_text())
    assert about['startOffset'] == next(batches(c.log(about['leader']))).offset > 0
    c.kmeta('verify', 'new')


def test_outage_with_login_and_size_limit():
    c = Cluster(NEWEST, ROLES, AUTHORIZER, dynamic=True)
    add_listener(c, 'controller', 'SASL_PLAINTEXT')
    c.set({**scram_listener('backup'), 'internal.metadata.log.segment.bytes': 100_000, 'metadata.max.retention.bytes': 100_000,
           SNAPSHOT_BYTES: 250_000}, CONTROLLERS)
    c.begin(add_scram('backup'))
    for operation in 'cluster_action', 'describe':
        c.client.add_acl('User:backup', 'kafka-cluster', operation, kind='broker')
    c.await_metadata()
    login = write_properties('login', scram_login('SASL_PLAINTEXT', 'backup'))
    quorum = f'--command-config={login}', ','.join(map(address_of, CONTROLLERS))
    follower, sizes, ended = follow(f'--retain={RETAIN}', f'--cluster-id={CLUSTER_ID}', *quorum), set(), threading.Event()
    threading.Thread(target=measure, args=(follower, sizes, ended), daemon=True).start()

    write_much(c, 'before')
    # A controller looks for segments to delete once a minute.
    until(lambda: not any((c.log(node) / f'{0:020}.log').exists() for node in CONTROLLERS))
    lose_and_return(c, quorum)
    copy_anew(c, quorum)
    write_much(c, 'after')
    c.kill(ROLES)
    ended.set()
    about = stop(c, follower)

    assert 0 < max(sizes) <= RETAIN and about['startOffset'] > 0
    for offset in about['startOffset'], about['endOffset']:
        c.kmeta('image', f'{COPY}@{offset}')
    c.kmeta('diff', COPY, f'node-{about["leader"]}@{about["endOffset"]}')
    restore_first_controller(c, about)
    c.start([11])
    c.client.expect_all_records()
