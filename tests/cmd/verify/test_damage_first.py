# SPDX-License-Identifier: Apache-2.0
"""Gives clusters any accidents, and then one node a wrong checksum.

The first line of the first screen and of kmeta-verify, and the verdict in JSON, must say "damaged" and name that node."""
import re
import shutil

import situations
from kit.commands import kmeta, kmeta_json
from kit.made import METADATA
from kit.model_cluster import Cluster
from kit.trials import lots, numbers

MORE = ('other-cluster', 'other-node', 'other-directory', 'zero-properties', 'odd-folder', 'twin', 'branch-log', 'later-branch',
        'shorten-log', 'flip-offsets', 'tear-log', 'no-log', 'nothing')


def spoil_checksum(lot, home):
    """Returns the disk, or None if no log has two batches."""
    logs = [path for path in sorted(home.glob(f'node-*/{METADATA}/*.log')) if len(situations.batch_ends(path.read_bytes())) > 2]
    if not logs:
        return None
    path = lot.choice(logs)
    situations.flip_checksum(path, lot.choice(situations.batch_ends(path.read_bytes())[:-2]))
    return path.parent.parent.name


def first_lines(home, words):
    for command in 'info', 'verify':
        yield kmeta(command, *words, cwd=home, statuses=None).stdout.splitlines()[0]
        yield kmeta_json(command, *words, cwd=home, statuses=None)[-1]['summary']['verdict']


def test_whatever_else_is_given_a_wrong_checksum_is_in_the_first_line_with_its_node(tmp_path):
    home, tried, needed = tmp_path / 'trial', set(), len([*numbers(60)]) / 2
    for number, lot in lots(60, lambda: len(tried) >= needed):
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
        tried.add(number)
        lot.shuffle(disks)
        own = re.search(r'node.id=(\d+)|$', (home / damaged / 'meta.properties').read_text())[1]
        for line in first_lines(home, disks):
            assert 'damage' in line and re.search(rf'\b{damaged}\b|^node {own}: ', line), \
                f'trial {number}: {damaged}, beside {cluster.accidents or (name, node)}'
    assert len(tried) >= needed
