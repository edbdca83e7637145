#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""containers.py [PATTERN]: follows docs/containers.md on real servers, under start scripts like those of Strimzi and Bitnami.

Two of three controllers lose their volumes. After the recovery these two start first, and every acknowledged record
must be there. PATTERN chooses drills by their names, such as "strimzi came_back". It needs root, and the static
program as KMETA_STATIC."""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from cluster import CLUSTER_ID, USER, Cluster
from kafka import isolate, port, wait_for

RELEASE = os.environ.get('RELEASE', '4.3.1')
LOST = (2, 3)
PLATFORMS = {
    'strimzi': ({1: 'controller', 2: 'controller', 3: 'controller', 11: 'broker', 12: 'broker'}, False, 'kafka-log{}'),
    'bitnami': (dict.fromkeys((1, 2, 3), 'broker,controller'), True, 'data'),
}
CONFINE = f'''mount --bind "$1" "$1"
for place in / "$(stat -c %m /tmp)"; do mount -o remount,bind,ro "$place"; done
exec setpriv --reuid={USER} --regid={USER} --clear-groups env PATH="$2" sh -c "$3"'''


class Pods(Cluster):
    """Nobody formats a node or changes its settings, except its start script."""

    def __init__(self, work, platform):
        roles, dynamic, self.below = PLATFORMS[platform]
        self.script = Path(__file__).with_name(f'start_{platform}.sh').read_text()
        super().__init__(work, RELEASE, roles, dynamic)
        self.configure(self.servers, 'min.insync.replicas', 2)
        (work / 'bin').mkdir()
        for tool in Path('/usr/bin').iterdir():
            if tool.name != 'tar':
                (work / 'bin' / tool.name).symlink_to(tool)
        for node, server in self.servers.items():
            os.chown(server.configuration, USER, USER)
            shutil.copy(server.configuration, f'{server.configuration}.map')
            self.attach_empty_volume(node)

    def volume(self, node):
        return self.home / f'volume-{node}'

    def directory(self, node):
        return self.volume(node) / self.below.format(node)

    def attach_empty_volume(self, node):
        shutil.rmtree(self.volume(node), ignore_errors=True)
        (self.volume(node) / 'lost+found').mkdir(parents=True, mode=0o700)
        os.chown(self.volume(node), USER, USER)

    def prepare(self, nodes):
        voters = ','.join(f'{node}@localhost:{port(node)}:{f"Aa{node}" * 7}A' for node in self.controllers)
        for node in set(nodes) - self.running:
            self.shell(node, self.script, USER, CLUSTER_ID=CLUSTER_ID, VOTERS=voters,
                       CONFIG_MAP=f'{self.servers[node].configuration}.map')

    def start(self, nodes):
        self.prepare(nodes)
        super().start(nodes)

    def execute(self, node, script, given=b''):
        """As kubectl exec -i: only the volume can be written, and there is no tar."""
        done = subprocess.run(['unshare', '--mount', 'sh', '-ec', CONFINE, '-', self.volume(node), self.work / 'bin', script],
                              input=given, capture_output=True, check=False, cwd='/',
                              env={'PATH': os.environ['PATH'], 'DIR': self.directory(node), 'NODE': str(node),
                                   'KIT': self.directory(node) / '__cluster_metadata-9999'})
        assert not done.returncode, done.stderr
        return done.stdout

    def put(self, node, path, name):
        self.execute(node, f'mkdir -p "$KIT"/{Path(name).parent} && cat >"$KIT"/{name}', Path(path).read_bytes())

    def pack(self, nodes):
        for node in nodes:
            self.put(node, os.environ['KMETA_STATIC'], 'kmeta')
            archive = self.execute(node, 'chmod +x "$KIT"/kmeta && "$KIT"/kmeta collect --out=- "$DIR"')
            (self.home / f'{node}.tar').write_bytes(archive)
        return [f'{node}.tar' for node in nodes]


def came_back(c):
    """The two elect each other with empty logs, and the brokers meet that leader. Returns the words for kmeta snapshot."""
    c.start(LOST)
    brokers = set(c.servers) - set(c.controllers)
    c.prepare(brokers)
    servers = [c.servers[node].start(USER) for node in brokers]
    c.running |= brokers
    wait_for(lambda: all(server.has_ended() or 'Kafka Server started' in server.said() for server in servers), 90)
    c.kill(c.servers)
    screen = c.kmeta('info', *c.pack(c.servers), statuses=(1,))
    commands = [shlex.split(line) for line in re.findall(r'kmeta snapshot (.*)', screen)]
    ours = [words for words in commands if any(re.match(r'(--log-of=)?1\.tar', word) for word in words)
            and not any(re.match(r'--log-of=[23]\.tar', word) for word in words)]
    assert ours, screen
    return [word for word in ours[0] if not word.startswith(('--voters=', '--out=', '>'))]


def still_empty(c):
    """Their pods were held before they could start."""
    left = [node for node in c.servers if node not in LOST]
    return [f'--keep-brokers={",".join(str(node) for node in c.brokers if node in left)}', *c.pack(left)]


def has_three_voters(c):
    status = c.kmeta('fetch', '--status', '-o', 'json', c.addresses(), statuses=(0, 1, 2))
    return status and json.loads(status)['votersInStep'] == len(c.controllers)


def recover(c, words):
    plan = c.kmeta('snapshot', '--voters=1,2,3', '--out=new', '-o', 'sh', *words, statuses=(0, 1))
    (c.home / 'plan.sh').write_text(plan)
    for node in c.servers:
        for path in c.home / 'plan.sh', *c.home.glob('new/*/*'):
            c.put(node, path, path.relative_to(c.home))
        c.execute(node, 'NEW="$KIT"/new sh "$KIT"/plan.sh "$DIR"')
    c.start(LOST)
    c.start(set(c.servers) - {1})
    c.start(c.servers)
    assert wait_for(lambda: has_three_voters(c), 180)
    read = c.client('create after', 'write after', 'write early', 'read')['read']
    assert read == c.acknowledged, f'{len(c.acknowledged - read)} records lost, {len(read - c.acknowledged)} unexpected'
    assert not any(server.has_ended() for server in c.servers.values())


def run_drills(c, drills):
    c.start(c.controllers)
    c.start(c.servers)
    c.client('create early', 'write early')
    c.kill(c.servers)
    saved, acknowledged = c.home.rename(c.work / 'saved'), c.acknowledged
    for name, drill in drills.items():
        subprocess.run(['cp', '-a', saved, c.home], check=True)
        began, c.acknowledged = time.monotonic(), set(acknowledged)
        for node in LOST:
            c.attach_empty_volume(node)
        recover(c, drill(c))
        c.kill(c.servers)
        shutil.rmtree(c.home)
        print(f'ok    {name}: {len(c.acknowledged)} records read back ({time.monotonic() - began:.0f} s)', flush=True)


def main(pattern=''):
    count = 0
    for platform in PLATFORMS:
        drills = {name: drill for drill in (came_back, still_empty)
                  if re.search(pattern, name := f'{platform} {drill.__name__}')}
        if not drills:
            continue
        # After a failure the files stay.
        work = Path(tempfile.mkdtemp(prefix='kmeta-containers-'))
        work.chmod(0o755)
        c = Pods(work, platform)
        try:
            run_drills(c, drills)
        finally:
            c.kill(c.servers)
        shutil.rmtree(work)
        count += len(drills)
    print(f'{count} passed')
    return not count


if __name__ == '__main__':
    isolate()
    sys.exit(main(*sys.argv[1:]))
