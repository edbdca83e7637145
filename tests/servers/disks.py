# SPDX-License-Identifier: Apache-2.0
"""disks.py RELEASE [PATTERN]: holds the verdicts on shapes of files, space, rights and roles against real servers.

Each server runs as another user than root, on a small file system of its own.
"""
import contextlib
import json
import os
import re
import struct
import subprocess
import sys
import tempfile

from kafka import COMMANDS, METADATA, TESTDATA, Server, batches, isolate, wait_for

sys.path.insert(0, f'{TESTDATA}/../tests/cmd')
from hostile_log import batch, topic
from replays import OLD, ORDERS, partition, record, write

USER = 999
NO_OP, PAYMENTS = record(20, 0), topic(b'payments', 1)
LOG = [batch(values, offset=offset) for offset, values in
       ((0, [OLD]), (1, [ORDERS, partition(5)]), (3, [NO_OP, NO_OP]), (5, [PAYMENTS]), (6, [NO_OP]), (7, [NO_OP]))]
WITH_TOPIC_TWICE = [*LOG[:3], batch([topic(b'orders', 1)], offset=5), *LOG[4:]]
CHECKPOINT = 'kmeta snapshot -q .@{0} --out ../new && mv ../new/$M/*.checkpoint $M && chown -R $U .'

# name: (the batches of each segment, a command in the log directory). Brokers follow a controller that has LOG.
CASES = {
    'sound': ([LOG], ''),
    'only formatted': ([], 'rmdir $M'),
    'a topic repeated': ([LOG[:4] + LOG[3:]], ''),
    'a no-op repeated': ([LOG[:5] + LOG[4:]], ''),
    'an old batch at the end': ([[*LOG, LOG[2]]], ''),
    'a gap': ([LOG[:2] + LOG[3:]], ''),
    'segments that overlap': ([LOG[:4], LOG[3:]], ''),
    'a wrong checksum': ([[*LOG[:2], LOG[2][:-1] + b'x', LOG[3]], LOG[4:]], ''),
    'a fault after a wrong checksum': ([[*LOG[:2], LOG[2][:-1] + b'x'], WITH_TOPIC_TWICE[3:]], ''),
    'zeros before the last segment': ([[*LOG[:3], bytes(4096)], LOG[3:]], ''),
    'a checkpoint inside no-ops': ([LOG], CHECKPOINT.format(4)),
    'a checkpoint inside a topic': ([LOG], CHECKPOINT.format(2)),
    'segments deleted': ([LOG], CHECKPOINT.format(3) + ' && rm $M/*.log'),
    'a log without an offset': ([LOG], 'cp -p $M/*.log $M/backup.log'),
    'a checkpoint without an offset': ([LOG], 'touch $M/old.checkpoint'),
    'a backup of a segment': ([LOG], 'cp -p $M/*.log $M/0.log.bak'),
    'no space': ([LOG], '! cat /dev/zero >../filler'),
    'little space': ([LOG], '! cat /dev/zero >../filler; truncate -s -200K ../filler'),
    'no inodes': ([LOG], '! (cd .. && touch $(seq 200))'),
    'read-only': ([LOG], 'mount -o remount,ro ..'),
    'a read-only segment': ([LOG], 'chmod a-w $M/*.log'),
    'a segment of root': ([LOG], 'chown 0:0 $M/*.log'),
    'a segment of root for the group': ([LOG], 'chown 0 $M/*.log && chmod g+w $M/*.log'),
    'all copied by root': ([LOG], 'chown -R 0:0 $M'),
    'a checkpoint of root': ([LOG], CHECKPOINT.format(3) + ' && chown 0:0 $M/*.checkpoint'),
    'a private file of root': ([LOG], 'touch $M/notes && chmod 600 $M/notes'),
    'meta.properties of root': ([LOG], 'chown 0:0 meta.properties'),
    'a topic twice': ([WITH_TOPIC_TWICE], ''),
    'a folder': ([LOG], 'mkdir lost+found'),
    'broker: a topic twice': ([WITH_TOPIC_TWICE], ''),
    'broker: a folder': ([LOG], 'mkdir lost+found'),
}


def base_offset(data):
    return struct.unpack_from('>q', data)[0]


def make_disk(stack, place, node, segments, command):
    directory = f'{place}/data'
    os.mkdir(place)
    subprocess.run(['mount', '-t', 'tmpfs', '-o', 'size=40m,nr_inodes=200', 'disk', place], check=True)
    stack.callback(subprocess.run, ['umount', place], check=True)
    write(directory, [], node)
    os.remove(f'{directory}/{METADATA}/{0:020}.log')
    for segment in segments:
        for suffix, content in (('log', segment), ('index', []), ('timeindex', [])):
            with open(f'{directory}/{METADATA}/{base_offset(segment[0]):020}.{suffix}', 'wb') as file:
                file.writelines(content)
    subprocess.run(f'chown -R $U .\n{command}', shell=True, check=True, cwd=directory, capture_output=True,
                   env={'PATH': f'{COMMANDS}:{os.environ["PATH"]}', 'M': METADATA, 'U': f'{USER}:{USER}'})
    return directory


def is_up(server, role, directory):
    """A controller is up when it writes NO_OP records in a new epoch."""
    if role == 'broker':
        return 'Kafka Server started' in server.said()
    return ('Performing controller activation' in server.said()
            and sum(NO_OP in each[61:] and each not in LOG for each in batches(directory)) > 2)


def holds(release, name, segments, command):
    role, node = ('broker', 2) if name.startswith('broker') else ('controller', 1)
    with contextlib.ExitStack() as stack:
        home = stack.enter_context(tempfile.TemporaryDirectory())
        os.chmod(home, 0o777)
        directory = make_disk(stack, f'{home}/disk', node, segments, command)
        verify = subprocess.run([f'{COMMANDS}/kmeta-verify', '-o', 'json', '--only=start', f'--role={role}',
                                 f'--release={release}', directory], capture_output=True, check=False)
        said = json.loads(verify.stdout.splitlines()[-1])['summary']
        if role == 'broker':
            sound = make_disk(stack, f'{home}/controller', 1, [LOG], '')
            stack.callback(Server(release, home, sound, 1, 'controller', [1]).start(USER).kill)
        server = Server(release, home, directory, node, role, [1]).start(USER)
        stack.callback(server.kill)
        started = wait_for(lambda: server.has_ended() or is_up(server, role, directory), 60) and not server.has_ended()
        # Where kmeta does not know, it must not end with status 0.
        right = said.get('starts', started) == started and said.get('starts', False) == (verify.returncode == 0)
        if cut := re.match(r'damaged at offset (\d+): .* deletes', said['verdict']):
            kept = [each for each in batches(directory) if each in LOG]
            right &= kept == [each for each in LOG if base_offset(each) < int(cut[1])]
    print('held:' if right else 'BROKEN:', f'{name}: {"starts" if started else "ends"}:', said['verdict'], flush=True)
    return right


def main(release, pattern=''):
    results = [holds(release, name, *case) for name, case in CASES.items() if re.search(pattern, name)]
    print(f'{sum(results)} of {len(results)} verdicts held on {release}')
    return not results or not all(results)


if __name__ == '__main__':
    isolate()
    sys.exit(main(*sys.argv[1:]))
