#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""outputs.py RELEASE [PATTERN [KEEP]]: lets a real server fail, and holds what kmeta reads in its output
against what kmeta finds in its directory and settings. KEEP gets excerpts, as testdata/outputs has them,
and the directory $WHOLE each whole output. It needs root."""
import json
import os
import re
import shlex
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

from cluster import CLUSTER_ID, USER, Cluster
from kafka import METADATA, ORACLE, TESTDATA, Server, batches, isolate, java, port, wait_for

sys.path.insert(0, f'{TESTDATA}/../tests/cmd')
from hostile_log import batch, compact, topic
from replays import BEGIN, END, LOGS, change, ids, level, no_acl, producer_ids, record, tag, unregister, uuid


def shell(command):
    """It runs in the log directory. C is the newest checkpoint, and L the newest segment."""
    def spoil(c):
        newest = {name: str(max((c.directory(1) / METADATA).glob(pattern))) for name, pattern in
                  (('C', '*.checkpoint'), ('L', '*.log'))}
        subprocess.run(['bash', '-ec', f'flip() {{ printf x | dd of="$1" bs=1 seek=$2 conv=notrunc status=none; }}\n{command}'],
                       cwd=c.directory(1), env={**os.environ, **newest, 'M': METADATA, 'U': f'{USER}:{USER}'}, check=True)
    return spoil


def appended(*values):
    def spoil(c):
        last = batches(str(c.directory(1)))[-1]
        offset, epoch, delta = struct.unpack_from('>q4xi7xi', last)
        with open(max((c.directory(1) / METADATA).glob('*.log')), 'ab') as file:
            for number, value in enumerate(values):
                data = bytearray(batch([value], offset=offset + delta + 1 + number))
                struct.pack_into('>i', data, 12, epoch)
                file.write(data)
    return spoil


def configured(**settings):
    def spoil(c):
        for key, value in settings.items():
            c.configure([1], key.replace('_', '.'), value and value.format(c.directory(1)))
    return spoil


def both(*spoilers):
    return lambda c: [spoil(c) for spoil in spoilers]


def beside_itself(c):
    """A first server has the lock. It pauses: a controller writes before it asks for the lock, and two corrupt the log."""
    c.start([1])
    c.servers[1].process.send_signal(signal.SIGSTOP)
    c.servers[2], c.running = c.servers[1], {2}
    c.servers[1] = Server(c.release, c.work, c.directory(1), 1, 'broker,controller', [1])
    c.configure([1], 'listeners', f'PLAINTEXT://localhost:{port(4)},CONTROLLER://localhost:{port(3)}')
    c.configure([1], 'controller.quorum.voters', f'1@localhost:{port(3)}')


def beside_another_cluster(c):
    c.servers[2] = Server(c.release, c.home, c.directory(2), 2, 'controller', [2])
    c.shell(2, 'kafka-storage.sh format -t AAAAAAAAQACAAAAAAAAAAg -c "$CONFIG"', USER)
    c.start([2])


def port_taken(c):
    beside_another_cluster(c)
    c.configure([1], 'listeners', f'PLAINTEXT://localhost:{port(2)},CONTROLLER://localhost:{port(1)}')


def full_disk(c):
    saved = c.directory(1).rename(c.home / 'before')
    c.directory(1).mkdir()
    subprocess.run(['mount', '-t', 'tmpfs', '-o', 'size=130m,nr_inodes=300', 'disk', c.directory(1)], check=True)
    subprocess.run(['cp', '-a', f'{saved}/.', c.directory(1)], check=True)


def beside_a_controller(**settings):
    """It is of the same cluster, and node 1 is its broker."""
    def spoil(c):
        shutil.rmtree(c.directory(1))
        c.servers[2] = Server(c.release, c.home, c.directory(2), 2, 'controller', [2])
        configured(**ONLY_BROKER)(c)
        for key, value in settings.items():
            c.configure([2], key.replace('_', '.'), value.format(c.directory(1)))
        c.format(nodes=[1, 2])
        c.start([2])
    return spoil


def beside_a_strict_voter(c):
    """Neither has the other among its super users."""
    shutil.rmtree(c.directory(1))
    c.servers[2] = Server(c.release, c.home, c.directory(2), 2, 'controller', [1, 2])
    c.configure([1], 'controller.quorum.voters', c.settings(2)['controller.quorum.voters'])
    c.configure([1, 2], 'authorizer.class.name', AUTHORIZER)
    c.format(nodes=[1, 2])
    c.servers[2].start(USER)
    c.running.add(2)


def with_a_new_disk(c):
    """The other voter of a dynamic quorum knows node 1 by another directory id."""
    shutil.rmtree(c.directory(1))
    voters = ','.join(f'{node}@localhost:{port(node)}:{f"Aa{node}" * 7}A' for node in (1, 2))
    for node, option in (1, '--no-initial-controllers'), (2, f'--initial-controllers {voters}'):
        c.servers[node] = Server(c.release, c.home, c.directory(node), node, 'controller', [1, 2], True)
        c.format(option, [node])
    c.start([2])


def beside_its_twin(c):
    beside_a_controller()(c)
    c.servers[3] = Server(c.release, c.home, c.directory(3), 3, 'broker', [2])
    c.configure([3], 'node.id', 1)
    c.format(nodes=[3])
    c.start([3])


def fetched(c):
    """A new broker reads the log from its start."""
    c.servers[3] = Server(c.release, c.home, c.directory(3), 3, 'broker', [1])
    c.format(nodes=[3])
    c.servers[3].start(USER)
    c.running.add(3)


def keys(c):
    for name in 'own', 'other':
        subprocess.run(['keytool', '-genkeypair', '-keyalg', 'EC', '-dname', 'CN=localhost', '-storepass', 'sesame',
                        '-keystore', c.home / f'{name}.p12'], check=True, capture_output=True)


def limited(*words):
    """The server runs with these words before its command."""
    return lambda c: setattr(c.servers[1], 'wrapper', words)


def formatted(options):
    """The start script of an image formats first."""
    def spoil(c):
        tool = shlex.join([*java(c.release), 'kafka.tools.StorageTool', 'format', '-c', c.servers[1].configuration])
        limited('sh', '-c', f'{tool} {options}')(c)
    return spoil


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


AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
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
    'bootstrap.checkpoint moved away': shell('rm bootstrap.checkpoint'),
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
    'nested transaction': appended(BEGIN, BEGIN),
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
    'few open files': limited('sh', '-c', 'ulimit -n $(($(echo "$*" | tr -cd : | wc -c) + 30)); exec "$@"', 'sh'),
    'format twice': formatted(f'-t {CLUSTER_ID}'),
    'format without voters': both(shell('rm -r ./*'), formatted(f'-t {CLUSTER_ID}'), configured(
        controller_quorum_voters=None, controller_quorum_bootstrap_servers=f'localhost:{port(1)}')),
    'running, log cut': shell(':'),
    'running, log cut and fetched': configured(metadata_max_idle_interval_ms='0',
                                               metadata_log_max_record_bytes_between_snapshots='9000000'),
    'running, directory deleted': shell(':'),
    'running, directory of root': shell(':'),
    'running, no space': full_disk,
}

# What happens to a server after its start.
LATER = {'running, log cut': shell('for _ in $(seq 20); do truncate -s 100 "$L"; sleep 0.2; done'),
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

# The output tells what the start has done, and only of one release.
STRAYS = {'partition-put-aside', 'stray-partition'}
ALSO = {'log deleted': STRAYS, 'cut checkpoint': {*STRAYS, 'wrong-release'},
        'later level': {'wrong-release'}, 'earlier level': {'wrong-release'}}

TELLING = (r'signal handlers|KafkaConfig values|Kafka version|Kafka Server started|Starting (controller|broker)$|'
           r'metadata-0, dir=.*Recovering|ResignedState|stray log dir|Unable to register|Election.*timed out|'
           r'sent a voter key|high water mark yet|finished catching up|Successfully registered broker|INVALID_REPLICATION')
OF_A_TOOL = r'is already formatted|you must specify one of'
FRAMES, LINES = 5, 70


def findings(c):
    """Some are only about the partitions, and some only about one release."""
    config = c.servers[1].configuration
    said = c.kmeta('verify', '-o', 'json', f'--release={c.release}', config, statuses=(0, 1, 2))
    return {json.loads(line).get('code') for line in said.splitlines()}


def excerpt(output):
    """Leaves out quiet lines, repetitions, and all but the first frames of each stack."""
    kept, seen, frames, is_kept = [], set(), 0, True
    for line in output.splitlines():
        line = re.sub(r'/tmp/tmp\w+/the hosts', '/var/lib/kafka data', line.replace(ORACLE, '/opt'))[:400]
        if level := re.match(r'\[.*?\] (INFO|WARN|ERROR) ', line):
            shape = re.sub(r'\d+', '', line)[:160]
            is_kept = shape not in seen and (level[1] != 'INFO' or bool(re.search(TELLING, line)))
            seen.add(shape)
        frames = frames + ('\tat java.base/java.util.regex' not in line) if line.startswith(('\tat ', '\t... ')) else 0
        is_setting = re.match(r'\t\S+ = ', line)
        is_kept |= bool(re.search(OF_A_TOOL, line))
        if re.match(r'\t(node.id|log.dirs|metadata.log.dir) = ', line) if is_setting else is_kept and frames <= FRAMES:
            kept += [line] * (not is_setting or line not in kept)
    return ''.join(f'{line}\n' for line in kept[:LINES] if line.strip())


def holds(c, name, kept):
    c.configure([1], 'initial.broker.registration.timeout.ms', 20000)
    FAULTS[name](c)
    on_disk = findings(c)
    server = c.servers[1].start(USER)
    c.running.add(1)
    wait_for(lambda: server.has_ended() or 'Kafka Server started' in server.said(), 180)
    LATER.get(name, lambda _: None)(c)
    wait_for(server.has_ended, 40 if name in LATER else 5)
    c.kill(c.servers)
    told = json.loads(c.kmeta('info', '-o', 'json', server.output, statuses=(0, 1)))['output']
    code = told.get('decisive', {}).get('code')
    right = code is not None and code in {ELSEWHERE.get(name), *on_disk, *ALSO.get(name, ())}
    # The controller may meet a record before the loader does.
    right |= code == 'controller-ends' and bool(on_disk - {None})
    right = right if told['fate'] != 'started' else not server.said().count(' ERROR ')
    print('held:' if right else 'BROKEN:', f'{name}: {told["verdict"]}', '' if right else on_disk, flush=True)
    if os.environ.get('WHOLE'):
        Path(os.environ['WHOLE'], f'{name}.log').write_text(server.said())
    if code:
        kept.append(f'==== {code}: {name}\n{excerpt(server.said())}')
    return right


def trials(c, names, kept):
    c.configure([1], 'metadata.log.max.record.bytes.between.snapshots', 2000)
    c.format()
    c.start([1])
    c.client('create early', 'write early')
    wait_for(lambda: list((c.directory(1) / METADATA).glob('*[1-9]*.checkpoint')), 60)
    c.kill([1])
    saved, first = c.home.rename(c.work / 'saved'), c.servers[1]
    for name in names:
        subprocess.run(['cp', '-a', saved, c.home], check=True)
        c.servers, first.wrapper = {1: first}, ()
        yield holds(c, name, kept)
        if c.directory(1).is_mount():
            subprocess.run(['umount', c.directory(1)], check=True)
        shutil.rmtree(c.home)


def main(release, pattern='', keep=None):
    kept = []
    with tempfile.TemporaryDirectory() as work:
        Path(work).chmod(0o777)
        c = Cluster(Path(work), release, {1: 'broker,controller'}, dynamic=False)
        try:
            results = list(trials(c, [name for name in FAULTS if re.search(pattern, name)], kept))
        finally:
            c.kill(c.servers)
    if keep:
        Path(keep).write_text(''.join(kept))
    print(f'{sum(results)} of {len(results)} outputs held on {release}')
    return not results or not all(results)


if __name__ == '__main__':
    isolate()
    sys.exit(main(*sys.argv[1:]))
