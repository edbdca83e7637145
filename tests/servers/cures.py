# SPDX-License-Identifier: Apache-2.0
"""cures.py RELEASE [KEEP]: breaks a real cluster again and again, follows what `kmeta DIR` prints, and sees the fault gone.

The script of -o sh changes the files, and other commands run as they are.
KEEP gets the disks of each situation, as testdata/situations has them. It needs root.
"""
import json
import os
import re
import shutil
import sys
import tempfile
import time
from pathlib import Path

from cluster import USER, Cluster
from kafka import METADATA, administer, isolate, port, wait_for

ROLES = {1: 'controller', 2: 'controller', 3: 'broker,controller', 11: 'broker', 12: 'broker', 13: 'broker'}
TOPICS = """assign-topic orders 11,12,13;12,13,11;13,11,12;13,12,11
assign-topic single 11
assign-topic moving 12,13
config TOPIC orders min.insync.replicas=2
sleep 3000
"""
START = r'(?:when the quorum has a leader, )?start (?:brokers?|controller|node|the node) ([\d, ]*)'
NOTHING_TO_TYPE = 'all is well|do not start|.* see that the other voters have a leader|if there is still no|the log no longer'


class Night:
    def __init__(self, cluster, keep):
        self.c, self.keep, self.script = cluster, keep, cluster.home / 'cure.sh'

    def addresses(self, nodes):
        return [f'node-{node}' for node in nodes] or [self.c.addresses()]

    def screen(self, *nodes):
        return self.c.kmeta('info', *self.addresses(nodes), statuses=(0, 1, 2))

    def see(self, name, words, *nodes):
        """Waits for a screen with these words, and returns its steps. Without nodes it asks the quorum."""
        screen = wait_for(lambda: (text := self.screen(*nodes)) and re.search(words, text) and text, 120)
        print(f'---- {name}\n{screen or self.screen(*nodes)}', flush=True)
        assert screen and len(screen.splitlines()) <= 24
        for node in nodes if self.keep else ():
            shutil.copytree(self.c.directory(node), f'{self.keep}/{name}/node-{node}',
                            ignore=shutil.ignore_patterns('*index', '.lock', '[a-z]*-[0-9]', '*-offset-checkpoint'))
        answer = self.c.kmeta('info', '-o', 'json', *self.addresses(nodes), statuses=(0, 1, 2))
        steps = json.loads(answer.splitlines()[-1])['summary']['steps']
        if any(step.get('inScript') for step in steps):
            self.script.write_text(self.c.kmeta('info', '-o', 'sh', *self.addresses(nodes), statuses=(0, 1, 2)))
        return steps

    def follow(self, steps, node=1):
        c = self.c
        for step in steps:
            text = step['text']
            if step.get('inScript'):
                c.shell(node, 'sh "$SCRIPT" </dev/null', USER, SCRIPT=self.script)
            elif step['command']:
                c.shell(node, step['command'], None if step['command'].startswith('chown') else USER)
            elif text.startswith('run kmeta again'):
                assert not re.match('damaged|cannot start', self.screen(node)), self.screen(node)
                c.start([node])
            elif named := re.match(START, text):
                c.start([int(each) for each in re.findall(r'\d+', named[1])] or [node])
            elif named := re.match(r'start the controller at localhost:(\d+)', text):
                c.start([int(named[1]) - port(0)])
            elif named := re.match(r'bring the directory back, and restart broker (\d+)', text):
                c.kill([int(named[1])])
                (c.home / 'lost').rename(c.home / 'second')
                c.start([int(named[1])])
            else:
                assert re.match(NOTHING_TO_TYPE, text), f'no test follows this step: {text}'

    def await_health(self, *nodes):
        def is_healthy():
            live = self.screen()
            return '3 of 3 voters' in live and all(len(text.splitlines()) == 3 for text in (live, self.screen(*nodes)))

        assert wait_for(is_healthy, 180), self.screen() + self.screen(*nodes)

    def cure(self, name, words, *nodes):
        self.follow(self.see(name, words, *nodes), *nodes)
        self.await_health(*nodes)

    def cure_note(self, name):
        def commands():
            causes = json.loads(self.c.kmeta('image', '--problems', '-o', 'json', 'node-1').splitlines()[-1])['summary']['causes']
            return [cause['command'] for cause in causes if cause['cause'] == name]

        command, = wait_for(commands, 60)
        print(f'---- {name}\n{command}', flush=True)
        self.c.shell(1, command)
        assert wait_for(lambda: not commands(), 60)

    def stop_voter(self):
        """Returns the log of node 3 once the others lead without it."""
        self.c.kill([3])
        assert wait_for(lambda: re.search('controller [12] leads', self.screen()), 120)
        return self.c.directory(3) / METADATA


def begin(night, c):
    c.configure(c.servers, 'broker.session.timeout.ms', 8000)
    c.configure(c.servers, 'controller.quorum.fetch.timeout.ms', 4000)
    c.configure(c.servers, 'initial.broker.registration.timeout.ms', 600000)
    c.configure([12, 13], 'broker.rack', 'b')
    c.configure([13], 'log.dirs', f'{c.directory(13)},{c.home}/second')
    c.format('' if c.release < '4' else '--release-version 4.1')
    c.start(c.controllers)
    c.start(c.servers)
    administer(12, TOPICS)
    c.kill([3])
    c.configure([3], 'process.roles', 'controller')
    c.configure([3], 'listeners', f'CONTROLLER://localhost:{port(3)}')
    c.start([3])
    night.cure('roles-changed', 'only a controller now', 1)
    night.see('healthy-controller', 'all is well:', 1)
    night.see('healthy-broker', 'all is well:', 11)
    night.see('healthy-quorum', 'all is well:', 1, 2, 3)
    if c.release < '4':
        administer(12, 'config TOPIC orders message.timestamp.difference.max.ms=5')
    night.cure_note('settings/message.timestamp.difference.max.ms' if c.release < '4' else 'level-can-rise')


def flip_a_bit(log):
    segment = min(log.glob('*.log'))
    data = bytearray(segment.read_bytes())
    data[100] ^= 1
    segment.write_bytes(data)


def break_brokers(night, c):
    c.kill([11])
    night.cure('broker-down', 'broker 11 is down since .* only replica', 1)
    c.kill([11])
    administer(12, 'reassign moving 0 12,11')
    night.cure('reassignment-hangs', 'broker 11 is down .* reassignment', 1)
    c.kill([11])
    c.shell(1, f'kafka-cluster.sh unregister --bootstrap-server localhost:{port(12) + 5000} --id 11')
    night.cure('broker-unregistered', 'broker 11 is not registered', 1)
    c.kill([12, 13])
    night.cure('rack-down', 'rack b is down', 1)
    c.kill([11, 12, 13])
    night.cure('all-brokers-down', 'all brokers are down', 1)
    (c.home / 'second').rename(c.home / 'lost')
    night.cure('directory-lost', 'broker 13 has lost a log directory', 1)
    c.kill([11])
    flip_a_bit(c.directory(11) / METADATA)
    night.cure('broker-damaged', '^damaged', 11)


def break_disks(night):
    flip_a_bit(night.stop_voter())
    night.cure('controller-damaged', '^damaged', 3)
    for segment in night.stop_voter().glob('*.log'):
        segment.unlink()
    night.cure('segments-deleted', 'move its log away', 3)
    (night.stop_voter() / 'leader-epoch-checkpoint').write_bytes(bytes(20))
    night.cure('epochs-zeroed', 'move this file away', 3)
    os.chown(max(night.stop_voter().glob('*.log')), 0, 0)
    night.cure('owned-by-root', 'give it the files', 3)
    (night.stop_voter() / 'gc.log').write_text('GC(0) Pause Young\n')
    night.cure('stray-file', 'move this file away', 3)


def break_quorum(night, c):
    night.stop_voter()
    night.cure('controller-down', 'controller 3 is down')
    c.kill([2, 3])
    time.sleep(10)
    night.cure('no-majority', '^no leader: 1 of 3 controllers answers')
    night.stop_voter()
    c.lose(3)
    c.shell(3, 'kafka-storage.sh format -t zzzzc3D4e5F6g7H8i9J0kQ -c "$CONFIG" --no-initial-controllers', USER)
    night.follow(night.see('wrong-cluster-id', 'another cluster', 1, 2, 3), 3)
    night.see('voter-formatted', 'To add it to the voters again, see kmeta help recovery', 3)
    quorum = f'kafka-metadata-quorum.sh --bootstrap-controller localhost:{port(1)}'
    c.shell(3, f'{quorum} remove-controller --controller-id 3 --controller-directory-id {"Aa3" * 7}A')
    night.see('voter-removed', 'as an observer', 3)
    c.shell(3, f'{quorum} --command-config "$CONFIG" add-controller')
    night.await_health(3)


def main(release, keep=None):
    with tempfile.TemporaryDirectory() as work:
        Path(work).chmod(0o755)
        c = Cluster(Path(work), release, ROLES, dynamic=True)
        night = Night(c, keep)
        try:
            begin(night, c)
            break_disks(night)
            break_quorum(night, c)
            break_brokers(night, c)
        finally:
            c.kill(c.servers)
    print(f'every step cured its fault on Kafka {release}')


if __name__ == '__main__':
    isolate()
    main(*sys.argv[1:])
