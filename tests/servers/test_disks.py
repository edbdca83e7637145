# SPDX-License-Identifier: Apache-2.0
"""Compares the verdicts on shapes of files, space, rights and roles with real servers, each on a small file system."""

import pytest
from kit.batches import METADATA, batch, batches, split
from kit.cluster import USER, Cluster
from kit.commands import kmeta, wait_for
from kit.person import summary_in
from kit.replays import OLD, ORDERS, partition, record, topic, write

NO_OP, PAYMENTS = record(20, 0), topic(b'payments', 1)
LOG = [batch(values, offset=offset) for offset, values in
       ((0, [OLD]), (1, [ORDERS, partition(5)]), (3, [NO_OP, NO_OP]), (5, [PAYMENTS]), (6, [NO_OP]), (7, [NO_OP]))]
WITH_TOPIC_TWICE = [*LOG[:3], batch([topic(b'orders', 1)], offset=5), *LOG[4:]]
CHECKPOINT = 'kmeta recover -q --exact .@{0} --out ../new && mv ../new/$M/*.checkpoint $M && chown -R $U .'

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
    return next(split(data)).offset


def make_disk(c, node, segments, command):
    c.shell('mkdir "$DIR"; mount -t tmpfs -o size=40m,nr_inodes=200 disk "$DIR"', node)
    c.set({'log.dirs': c.directory(node) / 'data'}, [node])
    write(c.directory(node), [], node)
    (c.log(node) / f'{0:020}.log').unlink()
    for segment in segments:
        for suffix, content in ('log', segment), ('index', []), ('timeindex', []):
            (c.log(node) / f'{base_offset(segment[0]):020}.{suffix}').write_bytes(b''.join(content))
    c.shell(f'cd "$DIR"; chown -R $U .\n{command}', node, M=METADATA, U=f'{USER}:{USER}')


def is_up(c, node):
    """A controller is up when it writes NO_OP records in a new epoch."""
    if node in c.brokers:
        return c.servers[node].has_started()
    return ('Performing controller activation' in c.servers[node].said()
            and sum(NO_OP in each.body and each.data not in LOG for each in batches(c.log(node))) > 2)


@pytest.mark.parametrize('name', CASES)
def test_verdict(release, name):
    role, node = ('broker', 2) if name.startswith('broker') else ('controller', 1)
    c = Cluster(release, {1: 'controller', node: role})
    make_disk(c, node, *CASES[name])
    verify = kmeta('verify', '-o', 'json', '--only=start', f'--role={role}', f'--release={release}', c.directory(node),
                   statuses=None)
    said = summary_in(verify)
    if role == 'broker':
        make_disk(c, 1, [LOG], '')
        c.start([1])
    server, = c.launch([node])
    started = wait_for(lambda: server.has_ended() or is_up(c, node), 60) and not server.has_ended()
    assert said.get('starts', started) == started
    is_safe = said.get('starts', False) and 'truncatesAt' not in said
    assert is_safe == (verify.returncode == 0), 'where kmeta does not know, its status must not be 0'
    if 'truncatesAt' in said:
        kept = [each.data for each in batches(c.log(node)) if each.data in LOG]
        assert kept == [each for each in LOG if base_offset(each) < said['truncatesAt']]
