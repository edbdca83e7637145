# SPDX-License-Identifier: Apache-2.0
"""returns.py RELEASE: a broker returns with fewer records. Whoever does what kmeta says keeps all of them. It needs root."""
import json
import os
import sys
import tempfile
import time
from pathlib import Path

from cluster import Cluster
from folders import DISKS, ROLES, count_lost, follow_steps
from kafka import isolate, port, wait_for


def state(c):
    return json.loads(c.kmeta('image', '-o', 'json', c.addresses()))


def await_fencing(c, node):
    assert wait_for(lambda: state(c)['brokers'][str(node)]['fenced'], 90)


def write(c):
    """Each call begins new segments, and waits for the watermarks."""
    assert wait_for(lambda: all(len(each['isr']) == 2 for each in state(c)['topics']['orders']['partitions'].values()), 90)
    c.client('write orders')
    time.sleep(6)


def segments(c):
    return sorted(c.directory(11).glob('orders-0/*.log'))


def beside_other_leaders(c):
    c.kill([11])
    await_fencing(c, 11)
    os.truncate(segments(c)[-1], 20)
    step = json.loads(c.kmeta('info', '-o', 'json', 'node-11', statuses=(1,)).splitlines()[-1])['summary']['steps'][0]
    assert 'a start is enough' in step['text']
    c.shell(12, step['command'] + ' | grep "Partition: 0.*Leader: 12"', SERVER=f'localhost:{port(12) + 5000}')


def without_old_segments(c):
    c.shut_down(12)
    c.shut_down(11)
    segments(c)[0].unlink()
    assert 'do not start node 11' in c.kmeta('info', *DISKS, statuses=(1,))
    follow_steps(c)


def as_empty_last_leader(c):
    """These are the steps of docs/recovery.md."""
    for node in 12, 11:
        c.kill([node])
        await_fencing(c, node)
    c.lose(11)
    c.format(nodes=[11])
    c.start([11])
    said = c.kmeta('image', '--problems', c.addresses())
    assert 'next: start broker' not in said and 'kmeta help recovery' in said, said
    c.shut_down(11)
    await_fencing(c, 11)
    c.start([12])
    assert 'next: start broker' not in c.kmeta('image', '--problems', c.addresses())
    for number in range(3):
        c.shell(12, f'kafka-leader-election.sh --bootstrap-server localhost:{port(12) + 5000} --election-type unclean '
                    f'--topic orders --partition {number}')


def main(release):
    with tempfile.TemporaryDirectory() as work:
        Path(work).chmod(0o755)
        c = Cluster(Path(work), release, ROLES, dynamic=False)
        c.configure(c.servers, 'min.insync.replicas', 2)
        c.configure(c.servers, 'log.roll.ms', 5000)
        try:
            c.format()
            c.start(c.servers)
            c.client('create orders')
            has_elr = 'eligible.leader.replicas.version' in state(c)['features']
            for accident in beside_other_leaders, without_old_segments, *[as_empty_last_leader] * has_elr:
                write(c)
                accident(c)
                assert not count_lost(c), accident.__name__
                print(f'Kafka {release} has all {len(c.acknowledged)} records: {accident.__name__}', flush=True)
        finally:
            c.kill(c.servers)


if __name__ == '__main__':
    isolate()
    main(*sys.argv[1:])
