# SPDX-License-Identifier: Apache-2.0
"""folders.py RELEASE: the last broker to stop loses the folder of a partition, and starts first.

Once the steps of `kmeta DIR...` are run, and every record must be there. Once they are not, and Kafka must lose records,
or else the alarm would be false. It needs root.
"""
import json
import shutil
import sys
import tempfile
import time
from pathlib import Path

from cluster import USER, Cluster
from kafka import isolate

ROLES = {1: 'controller', 11: 'broker', 12: 'broker'}
DISKS = [f'node-{node}' for node in ROLES]


def lose_folder(c, topic):
    """Broker 12 is killed, so that a copy of its folder has unfinished indexes."""
    c.client(f'create {topic}', f'write {topic}')
    time.sleep(6)
    c.kill([12])
    time.sleep(8)
    c.shut_down(11)
    shutil.rmtree(c.directory(11) / f'{topic}-0')
    screen = c.kmeta('info', *DISKS, statuses=(1,))
    print(screen, flush=True)
    assert f'the folder is gone: {topic}-0' in screen and 'do not start node 11' in screen
    assert f'the folder is gone: {topic}-0' in c.kmeta('info', 'node-11', statuses=(1,))


def follow_steps(c):
    """The cure is a recovery of all disks, for which the controller stops too."""
    c.kill([1])
    for step in json.loads(c.kmeta('info', '-o', 'json', *DISKS, statuses=(1,)).splitlines()[-1])['summary']['steps']:
        if step['command']:
            c.shell(11, f'cd "$DIR/.."\n{step["command"]}', USER)
    assert 'the folder is gone' not in c.kmeta('info', *DISKS, statuses=(0, 1))


def count_lost(c):
    c.start([1])
    c.start([11])
    c.start([12])
    time.sleep(10)
    read = c.client('read')['read']
    return len(c.acknowledged - read)


def main(release):
    with tempfile.TemporaryDirectory() as work:
        Path(work).chmod(0o755)
        c = Cluster(Path(work), release, ROLES, dynamic=False)
        c.configure(c.servers, 'broker.session.timeout.ms', 5000)
        try:
            c.format()
            c.start(c.servers)
            lose_folder(c, 'cured')
            follow_steps(c)
            assert not count_lost(c)
            lose_folder(c, 'ignored')
            lost = count_lost(c)
            assert lost
        finally:
            c.kill(c.servers)
    print(f'Kafka {release} lost no record after the steps, and {lost} without them')


if __name__ == '__main__':
    isolate()
    main(*sys.argv[1:])
