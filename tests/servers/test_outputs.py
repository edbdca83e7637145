# SPDX-License-Identifier: Apache-2.0
"""Lets a real server fail, and compares what kmeta reads in its output with what it finds in its directory and settings."""
import re
import signal
import struct
import warnings

import pytest
from excerpts import keep_excerpt
from kit import cluster
from kit.batches import METADATA, batch, batches, compact
from kit.client import until
from kit.cluster import ALONE, CLUSTER_ID, QUICK_FENCING, SNAPSHOT_BYTES, USER, Cluster
from kit.commands import kmeta_json, run, wait_for
from kit.hosts import VOTERS, port, voters_setting
from kit.java import home_of, tools
from kit.person import Person
from kit.replays import BEGIN, END, LOGS, change, ids, level, no_acl, producer_ids, record, tag, topic, unregister, uuid
from kit.sandbox import workspace

FLIP = 'flip() { printf x | dd of="$1" bs=1 seek=$2 conv=notrunc status=none; }'


def shell(command):
    """It runs in the log directory. C is the newest checkpoint, and L the newest segment."""
    return lambda c: c.shell(f'cd "$DIR"; {FLIP}\n{command}', C=max(c.log(1).glob('*.checkpoint')), L=max(c.log(1).glob('*.log')),
                             M=METADATA, U=f'{USER}:{USER}')


def appended(*values):
    def spoil(c):
        *_, last = batches(c.log(1))
        with open(last.path, 'ab') as file:
            file.writelines(batch([value], offset=offset, epoch=last.epoch) for offset, value in enumerate(values, last.end))
    return spoil


def transaction_after_checkpoint(c):
    *_, last = batches(c.log(1))
    c.shell_as_kafka(f'cd "$DIR"; C={METADATA}/{last.end:020}-{last.epoch:010}.checkpoint; '
                     f'[ -e $C ] || kmeta recover {METADATA} --out=$C')
    appended(BEGIN, END)(c)


def configured(node=1, **settings):
    return lambda c: c.set({key.replace('_', '.'): value and value.format(c.directory(1)) for key, value in settings.items()},
                           [node])


def both(*spoilers):
    return lambda c: [spoil(c) for spoil in spoilers]


def beside_itself(c):
    """A first server has the lock. It pauses: a controller writes before it asks for the lock, and two corrupt the log."""
    c.settings[2] = c.settings[1]
    c.start([2])
    c.send([2], signal.SIGSTOP)
    c.set({'listeners': f'PLAINTEXT://localhost:{port(4)},CONTROLLER://localhost:{port(3)}',
           VOTERS: f'1@localhost:{port(3)}'}, [1])


def beside_another_cluster(c):
    c.add_node(2, 'controller', [2])
    c.format(nodes=[2], cluster_id='AAAAAAAAQACAAAAAAAAAAg')
    c.start([2])


def port_taken(c):
    beside_another_cluster(c)
    c.configure([1], 'listeners', f'PLAINTEXT://localhost:{port(2)},CONTROLLER://localhost:{port(1)}')


def full_disk(c):
    c.shell('mv "$DIR" before; mkdir "$DIR"; mount -t tmpfs -o size=130m,nr_inodes=300 disk "$DIR"; cp -a before/. "$DIR"')


def beside_a_controller(**settings):
    """It is of the same cluster, and node 1 is its broker."""
    def spoil(c):
        c.lose(1)
        c.add_node(2, 'controller', [2])
        configured(**ONLY_BROKER)(c)
        configured(2, **settings)(c)
        c.format()
        c.start([2])
    return spoil


def beside_a_strict_voter(c):
    """Neither has the other among its super users."""
    c.lose(1)
    c.add_node(2, 'controller', [1, 2])
    c.set({VOTERS: voters_setting([1, 2]), 'authorizer.class.name': AUTHORIZER})
    c.format()
    other, = c.launch([2])
    until(lambda: 'Awaiting socket connections' in other.said())


def with_a_new_disk(c):
    """The other voter of a dynamic quorum knows node 1 by another directory id."""
    c.lose(1)
    c.dynamic = True
    for node in 1, 2:
        c.add_node(node, 'controller', [1, 2])
    c.format(nodes=[1], quorum='--no-initial-controllers')
    c.format(nodes=[2])
    c.start([2])


def beside_its_twin(c):
    beside_a_controller()(c)
    c.add_node(3, 'broker', [2])
    c.configure([3], 'node.id', 1)
    c.format(nodes=[3])
    c.start([3])


def fetched(c):
    """A new broker reads the log from its start."""
    c.add_node(3, 'broker', [1])
    c.format(nodes=[3])
    c.launch([3])


def cut_until_it_ends(c):
    wait_for(lambda: shell('truncate -s 100 "$L"')(c) and c.servers[1].has_ended(), 4)


def keys(c):
    for name in 'own', 'other':
        run('keytool', '-genkeypair', '-keyalg', 'EC', '-dname', 'CN=localhost', '-storepass', 'sesame',
            '-keystore', c.home / f'{name}.p12')


def few_open_files(c):
    c.wrapper = 'prlimit', f'--nofile={len(list(home_of(c.release).glob("libs/*"))) + 32}'


def formatted(c):
    """The start script of an image formats first."""
    c.wrapper = 'sh', '-c', f'{tools(c.release)}/bin/kafka-storage.sh format -c 1.properties -t {CLUSTER_ID}'


def protocols(controller='PLAINTEXT', broker='PLAINTEXT'):
    return {'listener_security_protocol_map': f'CONTROLLER:{controller},PLAINTEXT:{broker}'}


def login(password):
    return {**protocols('SASL_PLAINTEXT'), 'sasl_enabled_mechanisms': 'PLAIN', 'sasl_mechanism_controller_protocol': 'PLAIN',
            'listener_name_controller_plain_sasl_jaas_config': 'org.apache.kafka.common.security.plain.PlainLoginModule '
            f'required username="kafka" password="{password}" user_kafka="sesame";'}


def stores(own='own', trusted='own', password='sesame'):
    return {'ssl_keystore_location': f'{{0}}/../{own}.p12', 'ssl_keystore_password': password,
            'ssl_truststore_location': f'{{0}}/../{trusted}.p12', 'ssl_truststore_password': 'sesame'}


def listening(host):
    return configured(listeners=f'PLAINTEXT://localhost:{port(1) + 5000},CONTROLLER://{host}:{port(1)}')


AUTHORIZER = cluster.AUTHORIZER['authorizer.class.name']
NO_OP = record(20, 0)
SECOND = 'cp -a . ../more; cd ../more; rm -r ./*/; sed -i /directory.id/d meta.properties'
ONLY_BROKER = {'process_roles': 'broker', 'listeners': f'PLAINTEXT://localhost:{port(1) + 5000}',
               'controller_quorum_voters': f'2@localhost:{port(2)}'}

FAULTS = {
    'lost+found': shell('mkdir lost+found'),
    'copy of the log': shell('cp -a $M $M.old'),
    'no meta.properties': shell('rm meta.properties'),
    'empty meta.properties': shell(': >meta.properties'),
    'meta.properties without node.id': shell('sed -i /node.id/d meta.properties'),
    'meta.properties of version 7': shell('sed -i s/version=1/version=7/ meta.properties'),
    'meta.properties with a short directory.id': shell('sed -i s/directory.id=../directory.id=/ meta.properties'),
    'another node.id': shell('sed -i s/node.id=1/node.id=4/ meta.properties'),
    'second directory of another cluster': both(
        shell(SECOND + '; sed -i s/cluster.id=./cluster.id=z/ meta.properties'), configured(log_dirs='{0},{0}/../more')),
    'log in the second directory': both(shell(SECOND), configured(log_dirs='{0}/../more,{0}')),
    'second directory unformatted': both(shell('mkdir ../more && chown $U ../more'), configured(log_dirs='{0},{0}/../more')),
    'empty quorum-state': shell(': >$M/quorum-state'),
    'cut quorum-state': shell('truncate -s 20 $M/quorum-state'),
    'garbled epochs': shell('echo x >$M/leader-epoch-checkpoint'),
    'quorum-state without a field': shell('sed -i s/leaderId/leaderIx/ $M/quorum-state'),
    'empty bootstrap.checkpoint': shell(': >bootstrap.checkpoint'),
    'cut id of the log': shell('truncate -s 11 $M/partition.metadata'),
    'cut id of a partition': shell('truncate -s 11 early-0/partition.metadata'),
    'id of the log moved away': shell('rm $M/partition.metadata'),
    'bootstrap.checkpoint moved away': shell('rm -f bootstrap.checkpoint'),
    'garbled id of the log': shell('echo x >$M/partition.metadata'),
    'garbled offsets': shell('echo x >recovery-point-offset-checkpoint'),
    'garbled high watermarks': shell('echo x >replication-offset-checkpoint'),
    'garbled epochs of a partition': shell('echo x >early-0/leader-epoch-checkpoint'),
    'garbled id of a partition': shell('echo x >early-0/partition.metadata'),
    'flipped checkpoint': shell('flip "$C" 300'),
    'cut checkpoint': shell('truncate -s 300 "$C"'),
    'empty checkpoint': shell(': >"$C"'),
    'zeroed checkpoint': shell('head -c 2000 /dev/zero >"$C"'),
    'late log without checkpoint': shell(
        'rm -f $M/*.checkpoint $M/*index $M/*.snapshot $M/leader-epoch-checkpoint; '
        'tail -c +$((13 + $(od -An -j8 -N4 -td4 --endian=big "$L"))) "$L" >x; rm "$L"; '
        'mv x $M/$(printf %020d $(od -An -N8 -td8 --endian=big x)).log; chown -R $U .'),
    'flipped segment': shell('flip "$L" $((12 + $(od -An -j8 -N4 -td4 --endian=big "$L") + 64))'),
    'flipped base offset': shell('flip "$L" $((12 + $(od -An -j8 -N4 -td4 --endian=big "$L")))'),
    'segments deleted': shell('rm $M/*.log'),
    'log deleted': shell('rm -r $M'),
    'log without an offset': shell('cp -p "$L" $M/backup.log'),
    'checkpoint without an offset': shell('touch $M/old.checkpoint'),
    'segment of root': shell('chown 0:0 "$L"'),
    'directory of root': shell('chown -R 0:0 .'),
    'no space': both(full_disk, shell('! cat /dev/zero >filler 2>&-')),
    'no inodes': both(full_disk, shell('! touch $(seq 300) 2>&-')),
    'read-only': both(full_disk, shell('mount -o remount,ro .')),
    'topic twice': appended(topic(b'early', 1)),
    'unknown topic': appended(record(9, 0, uuid(0))),
    'unknown partition': appended(topic(b'orders', 0), change(tag(0, ids(5)))),
    'unknown broker': appended(*LOGS['broker-unknown-fenced'][1:]),
    'unknown broker removed': appended(unregister(5)),
    'stale broker epoch': appended(record(7, 0, struct.pack('>iq', 1, 1))),
    'unknown ACL': appended(no_acl(1)),
    'producer ids back': appended(producer_ids(9000), producer_ids(8000)),
    'nested transaction': appended(NO_OP, BEGIN, BEGIN),
    'transaction after the checkpoint': transaction_after_checkpoint,
    'no transaction': appended(END),
    'unknown record': appended(record(99, 0)),
    'unknown frame': appended(b'\7' + BEGIN[1:]),
    'short record': appended(topic(b'orders', 0)[:-9]),
    'long record': appended(topic(b'orders', 0) + b'x'),
    'later level': appended(level(99)),
    'earlier level': appended(level(4)),
    'small segments': appended(record(4, 0, b'\2', compact(b'early'), compact(b'segment.bytes'), compact(b'10'))),
    'other voters': configured(controller_quorum_voters=f'1@localhost:{port(1)},2@localhost:{port(2)}'),
    'voters down': configured(**ONLY_BROKER),
    'voters unknown to DNS': configured(**{**ONLY_BROKER, 'controller_quorum_voters': '2@kafka-2.invalid:9093'}),
    'voters of another cluster': both(beside_another_cluster, configured(**ONLY_BROKER)),
    'bootstrap servers for static voters': configured(controller_quorum_voters=None,
                                                      controller_quorum_bootstrap_servers=f'localhost:{port(1)}'),
    'not among the voters': configured(controller_quorum_voters=f'2@localhost:{port(2)}'),
    'no voters': configured(controller_quorum_voters=None),
    'no roles': configured(process_roles=None),
    'misspelt number': configured(num_io_threads='four'),
    'port taken': port_taken,
    'locked': beside_itself,
    'no controller listener': configured(listeners=f'PLAINTEXT://localhost:{port(1) + 5000}'),
    'listener without a protocol': configured(listener_security_protocol_map='PLAINTEXT:PLAINTEXT'),
    'advertised to nobody': configured(advertised_listeners='PLAINTEXT://0.0.0.0:9092'),
    'unknown class': configured(authorizer_class_name='kafka.security.auth.SimpleAclAuthorizer'),
    'address of another host': listening('192.0.2.1'),
    'listener unknown to DNS': listening('kafka.invalid'),
    'only voter at another port': configured(controller_quorum_voters=f'1@localhost:{port(3)}'),
    'no majority': configured(controller_quorum_voters=f'1@localhost:{port(1)},2@localhost:{port(2)},3@localhost:{port(3)}'),
    'lone controller': configured(process_roles='controller', listeners=f'CONTROLLER://localhost:{port(1)}',
                                  advertised_listeners=None, inter_broker_listener_name=None,
                                  controller_quorum_voters=f'1@localhost:{port(1)},2@localhost:{port(2)}'),
    'voter with a new disk': with_a_new_disk,
    'no JAAS entry': configured(**protocols('SASL_PLAINTEXT')),
    'no keystore': configured(**protocols(broker='SSL'), **stores()),
    'wrong password of a keystore': both(keys, configured(**protocols(broker='SSL'), **stores(password='mellon'))),
    'distrusts itself': both(keys, configured(**protocols(broker='SSL'), **stores(trusted='other'))),
    'distrusts the controller': both(keys, beside_a_controller(**protocols('SSL'), **stores()),
                                     configured(**protocols('SSL'), **stores('other', 'other'))),
    'wrong password': both(beside_a_controller(**login('sesame')), configured(**login('mellon'))),
    'not authorized': beside_a_controller(authorizer_class_name=AUTHORIZER),
    'voters not authorized': beside_a_strict_voter,
    'same node.id': beside_its_twin,
    'small heap': configured(log_cleaner_dedupe_buffer_size='900000000'),
    'few open files': few_open_files,
    'format twice': formatted,
    'format without voters': both(shell('rm -r ./*'), formatted, configured(
        controller_quorum_voters=None, controller_quorum_bootstrap_servers=f'localhost:{port(1)}')),
    'running, log cut': shell(':'),
    'running, log cut and fetched': configured(metadata_max_idle_interval_ms='0',
                                               metadata_log_max_record_bytes_between_snapshots='9000000'),
    'running, directory deleted': shell(':'),
    'running, directory of root': shell(':'),
    'running, no space': full_disk,
}

# What happens to a server after its start.
LATER = {'running, log cut': cut_until_it_ends,
         'running, log cut and fetched': both(shell('truncate -s 100 "$L"'), fetched),
         'running, directory deleted': shell('rm -rf "$PWD" || rm -rf "$PWD"'),
         'running, directory of root': shell('chown 0:0 .'),
         'running, no space': shell('! cat /dev/zero >filler 2>&-')}

# Faults that no disk shows.
ELSEWHERE = {'other voters': 'cannot-connect', 'voters down': 'cannot-connect', 'voters unknown to DNS': 'cannot-connect',
             'voters of another cluster': 'other-cluster', 'no roles': 'bad-settings', 'misspelt number': 'bad-settings',
             'port taken': 'in-use', 'locked': 'in-use', 'directory of root': 'other-owner',
             'unknown class': 'bad-settings', 'address of another host': 'bad-settings',
             'listener unknown to DNS': 'bad-settings',
             'only voter at another port': 'cannot-connect', 'no majority': 'cannot-connect', 'no JAAS entry': 'bad-settings',
             'no keystore': 'bad-settings', 'wrong password of a keystore': 'bad-settings', 'distrusts itself': 'bad-settings',
             'distrusts the controller': 'access-refused', 'wrong password': 'access-refused', 'not authorized': 'access-refused',
             'voters not authorized': 'access-refused', 'lone controller': 'cannot-connect',
             'voter with a new disk': 'other-directory-id',
             'same node.id': 'in-use', 'small heap': 'out-of-memory', 'few open files': 'cannot-read',
             'format twice': 'bad-settings', 'format without voters': 'bad-settings', 'running, log cut': 'truncated',
             'running, log cut and fetched': 'truncated', 'running, directory deleted': 'cannot-read',
             'running, directory of root': 'other-owner', 'running, no space': 'disk-full'}

# A race in the start of a sound controller, which then registers again.
EARLY_REGISTRATION = r' ERROR .*apiKey=CONTROLLER_REGISTRATION.*\n.*NotControllerException'

# The output tells what the start has done, and only of one release.
STRAYS = {'partition-put-aside', 'stray-partition'}
ALSO = {'log deleted': STRAYS, 'cut checkpoint': {*STRAYS, 'wrong-release'},
        'later level': {'wrong-release'}, 'earlier level': {'wrong-release'}}


def live(c):
    c.begin().client.create('early')
    c.client.write('early')
    c.await_snapshot(1)
    c.set({'initial.broker.registration.timeout.ms': 20000})


def stopped_node(release):
    return Cluster(release, ALONE, {SNAPSHOT_BYTES: 2000, **QUICK_FENCING, 'broker.session.timeout.ms': 3000}).after(live)


@pytest.mark.parametrize('cure', [shell('rm "$C"'), lambda c: Person(c).work()], ids=['of the output', 'of the disk'])
def test_cures_for_a_transaction_after_the_checkpoint(release, cure):
    c = stopped_node(release)
    transaction_after_checkpoint(c)
    assert not c.launch([1])[0].await_start()
    c.kill([1])
    cure(c)
    c.start([1])
    c.client.expect_all_records()


def test_a_broker_replays_a_transaction_after_its_checkpoint(release):
    c = Cluster(release, {1: 'broker', 2: 'controller'}).begin()
    c.kill([1, 2])
    of_broker, of_controller = (max(c.log(node).glob('*.log')) for node in (1, 2))
    of_broker.write_bytes(of_controller.read_bytes())
    transaction_after_checkpoint(c)
    of_controller.write_bytes(of_broker.read_bytes())
    c.start([1, 2])
    c.client.create('orders')
    c.client.write('orders')
    c.client.expect_all_records()


def boot(release, name):
    """Returns the findings on the disk, the output of the server, what kmeta reads in it, and whether that is no fault."""
    c = stopped_node(release)
    FAULTS[name](c)
    on_disk = {each.get('code') for each in kmeta_json('verify', f'--release={release}', c.write_settings(1), statuses=(0, 1, 2))}
    server, = c.launch([1])
    server.await_start(90)
    LATER.get(name, lambda _: None)(c)
    wait_for(server.has_ended, 40 if name in LATER else 5)
    c.kill(c.settings)
    return on_disk, server.said(), c.diagnosis(), c.runs_without_fault()


@pytest.mark.parametrize('name', FAULTS)
def test_output(release, name):
    on_disk, said, told, is_sound = boot(release, name)
    if is_sound and re.search(EARLY_REGISTRATION, said):
        warnings.warn('the controller registered before it was active, so the drill is repeated once', stacklevel=1)
        with workspace():
            on_disk, said, told, is_sound = boot(release, name)
    code = told.get('decisive', {}).get('code')
    print(told['verdict'])
    if code and not is_sound:
        keep_excerpt(release, f'{code}: {name}', said)
    if told['fate'] == 'started':
        assert not [line for line in said.splitlines() if ' ERROR ' in line]
    # The controller may meet a record before the loader does.
    elif not is_sound and (code != 'controller-ends' or not on_disk - {None}):
        assert code in {ELSEWHERE.get(name), *on_disk, *ALSO.get(name, ())} - {None}
