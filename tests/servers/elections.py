# SPDX-License-Identifier: Apache-2.0
"""elections.py dynamic|static RELEASE RUNS SEED: holds what kmeta-info promises against real elections.

Each run makes three disks, each whole, cut, emptied, formatted again or missing, and starts them twice:
- all at once: the leader must be one that can win, and no disk may lose records unless kmeta-info named it;
- in the order that kmeta-info gives: there must be a leader, and every node must get the newest log.
"""
import contextlib
import json
import os
import random
import re
import shutil
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from kafka import COMMANDS, METADATA, Server, batches, isolate, port, wait_for

CLUSTER = 'BrLUuRtcnqqMIKHCcPlbPA'
DIRECTORY_IDS = {1: 'Aa1Aa1Aa1Aa1Aa1Aa1Aa1A', 2: 'Bb2Bb2Bb2Bb2Bb2Bb2Bb2A', 3: 'Cc3Cc3Cc3Cc3Cc3Cc3Cc3A'}
NODES = tuple(DIRECTORY_IDS)
SEGMENT = f'{METADATA}/{0:020}.log'


class Quorums:
    def __init__(self, work, dynamic, release):
        self.work, self.dynamic, self.release = work, dynamic, release
        voters = ','.join(f'{node}@localhost:{port(node)}:{each}' for node, each in DIRECTORY_IDS.items())
        self.formats = {'formatted': ['--initial-controllers', voters], 'joining': ['--no-initial-controllers'],
                        'standalone': ['--standalone']} if dynamic else {'formatted': []}
        for kind, options in self.formats.items():
            for node in NODES:
                self.server(kind, node).format(CLUSTER, *options)
        shutil.copytree(f'{work}/formatted', f'{work}/whole')
        for _epoch in range(2):
            with contextlib.ExitStack() as stack:
                servers = self.start(stack, 'whole', NODES)
                assert wait_for(lambda servers=servers: leaders(servers), 90)
                time.sleep(5)

    def server(self, kind, node):
        return Server(self.release, self.work, f'{self.work}/{kind}/{node}', node, 'controller', NODES, self.dynamic)

    def start(self, stack, kind, nodes):
        servers = {node: self.server(kind, node).start() for node in nodes}
        for server in servers.values():
            stack.callback(server.kill)
        return servers

    def make_disk(self, node, kind, chance):
        disk = f'{self.work}/given/{node}'
        shutil.copytree(f'{self.work}/{kind if kind in self.formats else "whole"}/{node}', disk,
                        ignore=shutil.ignore_patterns('*index', '*.snapshot', 'leader-epoch-checkpoint'))
        if kind == 'emptied':
            shutil.rmtree(f'{disk}/{METADATA}')
        if kind == 'cut':
            log = batches(disk)
            os.truncate(f'{disk}/{SEGMENT}', sum(map(len, log[:chance.randrange(2, len(log))])))
        return disk

    def log(self, kind, node):
        return batches(f'{self.work}/{kind}/{node}')

    def has(self, node, log):
        return self.log('running', node)[:len(log)] == log

    def copy_to_run(self):
        shutil.rmtree(f'{self.work}/running', ignore_errors=True)
        shutil.copytree(f'{self.work}/given', f'{self.work}/running')

    def start_at_once(self, nodes, said, status):
        """Returns the broken promise, or None."""
        can_win = {each['nodeId']: each['loss'] for each in said['elections'] if each['canWin']}
        self.copy_to_run()
        with contextlib.ExitStack() as stack:
            servers = self.start(stack, 'running', nodes)
            wait_for(lambda: all('Completed transition' in server.said() for server in servers.values()), 90)
            if not wait_for(lambda: leaders(servers), 10 if status else 90):
                return None if status else 'all was well, but nobody was elected'
            first = leaders(servers)
            time.sleep(3)
        if first - set(can_win):
            return f'{first} led'
        for node in nodes:
            named = any(f'node {node} loses' in can_win.get(leader, '') for leader in leaders(servers))
            if not named and not self.has(node, self.log('given', node)):
                return f'{first} led, and node {node} lost records'
        return None

    def start_in_order(self, nodes, said):
        newest = max((self.log('given', node) for node in nodes), key=age)
        self.copy_to_run()
        for node in re.findall(r'set leaderId to -1 in the file quorum-state of node (\d)', said['order']):
            state = Path(f'{self.work}/running/{node}/{METADATA}/quorum-state')
            state.write_text(json.dumps({**json.loads(state.read_text()), 'leaderId': -1}))
        with contextlib.ExitStack() as stack:
            servers = {}
            for step in (said['startFirst'], *([node] for node in said['startLater'])):
                servers.update(self.start(stack, 'running', step))
                if not wait_for(lambda: all(len(self.log('running', node)) > len(newest) for node in servers), 90):
                    return f'{step} did not catch up'
        return None if all(self.has(node, newest) for node in servers) else 'the order lost records'


def age(log):
    return struct.unpack_from('>q4xi', log[-1])[::-1] if log else (0, 0)


def leaders(servers):
    return {node for node, server in servers.items() if 'Completed transition to Leader' in server.said()}


def main(mode, release, runs, seed):
    chance, broken, ordered = random.Random(int(seed)), 0, 0
    with tempfile.TemporaryDirectory() as work:
        quorums = Quorums(work, mode == 'dynamic', release)
        for _ in range(int(runs)):
            kinds = {node: chance.choice(['whole', 'whole', 'cut', 'cut', 'emptied', *quorums.formats])
                     for node in chance.sample(NODES, chance.choice([2, 3, 3]))}
            kinds[next(iter(kinds))] = chance.choice(['whole', 'cut'])
            shutil.rmtree(f'{work}/given', ignore_errors=True)
            disks = [quorums.make_disk(node, kind, chance) for node, kind in kinds.items()]
            info = subprocess.run([f'{COMMANDS}/kmeta-info', '-o', 'json', *disks], capture_output=True, check=False)
            said = json.loads(info.stdout.splitlines()[-1])['summary']
            fault = quorums.start_at_once(kinds, said, info.returncode)
            if not fault and 'startFirst' in said:
                ordered += 1
                fault = quorums.start_in_order(kinds, said)
            broken += bool(fault)
            print(f'BROKEN, {fault}:' if fault else 'held:', kinds, said['first'], flush=True)
    print(f'{runs} {mode} quorums of {release}, {ordered} also started in order: {broken} broken promises')
    return broken > 0 or not ordered


if __name__ == '__main__':
    isolate()
    sys.exit(main(*sys.argv[1:]))
