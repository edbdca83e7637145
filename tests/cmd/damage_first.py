#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""damage_first.py SEED TRIALS: gives clusters any accidents, and then one node a wrong checksum.

The first line of the first screen and of kmeta-verify, and the verdict in JSON, must say "damaged" and name that node.
It works in the current directory."""
import json
import random
import re
import shutil
import subprocess
import sys
from pathlib import Path

import situations
from kit.made import METADATA
from kit.model_cluster import Cluster

MORE = ('other-cluster', 'other-node', 'other-directory', 'zero-properties', 'odd-folder', 'twin', 'branch-log', 'later-branch',
        'shorten-log', 'flip-offsets', 'tear-log', 'no-log', 'nothing')


def spoil_checksum(lot, home):
    """Returns the disk, or None if no log has two batches."""
    logs = [path for path in sorted(home.glob(f'node-*/{METADATA}/*.log')) if len(situations.batch_ends(path.read_bytes())) > 2]
    if not logs:
        return None
    path = lot.choice(logs)
    data = bytearray(path.read_bytes())
    data[lot.choice(situations.batch_ends(data)[:-2]) + 18] ^= 1
    path.write_bytes(data)
    return path.parent.parent.name


def first_lines(home, words):
    for command in 'info', 'verify':
        said = [subprocess.run([f'kmeta-{command}', *form, *words], cwd=home, capture_output=True, text=True, check=False).stdout
                for form in ((), ('-o', 'json'))]
        yield said[0].splitlines()[0]
        yield json.loads(said[1].splitlines()[-1])['summary']['verdict']


def main(seed, trials):
    wrong = tried = 0
    for number in range(int(trials)):
        lot, home = random.Random(f'{seed} {number}'), Path('trial').absolute()
        shutil.rmtree(home, ignore_errors=True)
        cluster = Cluster(lot, home)
        name, node = lot.choice(MORE), lot.choice([*cluster.disks])
        if lot.random() < 0.5:
            cluster.suffer()
        elif name != 'flip-offsets' or node in cluster.brokers:
            situations.ACCIDENTS[name](lot, cluster.path(node))
        disks = [path.name for path in sorted(home.glob('node-*'))]
        if len(disks) < 2 or not (damaged := spoil_checksum(lot, home)):
            continue
        tried += 1
        lot.shuffle(disks)
        own = re.search(r'node.id=(\d+)|$', (home / damaged / 'meta.properties').read_text())[1]
        for line in first_lines(home, disks):
            if 'damage' not in line or not re.search(rf'\b{damaged}\b|^node {own}: ', line):
                print(f'trial {number}: {damaged}, beside {cluster.accidents or (name, node)}: {line}')
                wrong += 1
    return wrong > 0 or 2 * tried < int(trials)


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
