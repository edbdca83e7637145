# SPDX-License-Identifier: Apache-2.0
"""Follows docs/containers.md on real servers, under start scripts like those of Strimzi and Bitnami.

Two of three controllers lose their volumes. After the recovery these two start first, and every record must be there."""
import os
import re
import shutil
from pathlib import Path

import pytest
from choices import NEWEST
from kit.cluster import CLUSTER_ID, COMBINED, SEPARATE, USER, Cluster
from kit.commands import PROJECT, kmeta_json, run, wait_for
from kit.sandbox import WORK
from recoveries import expect_service, offered_recoveries

LOST = (2, 3)
PLATFORMS = {'strimzi': (SEPARATE, False, 'kafka-log{}'), 'bitnami': (COMBINED, True, 'data')}
CONFINE = f'''mount --bind "$1" "$1"
for place in / {WORK} "$(stat -c %m /tmp)"; do mount -o remount,bind,ro "$place"; done
exec setpriv --reuid={USER} --regid={USER} --clear-groups env PATH={WORK}/bin sh -c "$2"'''


class Pods(Cluster):
    """Nobody formats a node or changes its settings, except its start script."""

    def __init__(self, platform):
        roles, dynamic, below = PLATFORMS[platform]
        super().__init__(NEWEST, roles, {'min.insync.replicas': 2}, dynamic)
        self.script = Path(__file__).with_name(f'start_{platform}.sh').read_text()
        run('sh', '-ec', 'mkdir bin; ln -s /usr/bin/* bin; rm bin/tar', cwd=WORK)
        for node in roles:
            self.set({'log.dirs': self.home / f'volume-{node}' / below.format(node)}, [node])
            super().write_settings(node).rename(self.home / f'{node}.map')
            self.attach_empty_volume(node)

    def write_settings(self, node):
        return self.home / f'{node}.properties'

    def attach_empty_volume(self, node):
        volume = self.directory(node).parent
        shutil.rmtree(volume, ignore_errors=True)
        (volume / 'lost+found').mkdir(parents=True, mode=0o700)
        os.chown(volume, USER, USER)

    def launch(self, nodes):
        for node in set(nodes) - self.running:
            self.shell_as_kafka(self.script, node, CLUSTER_ID=CLUSTER_ID, VOTERS=self.initial_controllers(),
                                CONFIG_MAP=f'{node}.map')
        return super().launch(nodes)

    def execute(self, node, script, given=b''):
        """As kubectl exec -i: only the volume can be written, and there is no tar."""
        variables = {'PATH': os.environ['PATH'], 'DIR': self.directory(node), 'NODE': str(node), 'STOPPED': 'yes',
                     'KIT': self.directory(node) / '__cluster_metadata-9999'}
        return run('unshare', '--mount', 'sh', '-ec', CONFINE, '-', self.directory(node).parent, script,
                   input=given, text=False, cwd='/', env=variables).stdout

    def put(self, node, path, name):
        self.execute(node, f'mkdir -p "$KIT"/{Path(name).parent} && cat >"$KIT"/{name}', path.read_bytes())

    def pack(self, nodes):
        for node in nodes:
            self.put(node, PROJECT / f'build/static-{os.uname().machine}/kmeta', 'kmeta')
            archive = self.execute(node, 'chmod +x "$KIT"/kmeta && "$KIT"/kmeta collect --out=- "$DIR"')
            (self.home / f'{node}.tar').write_bytes(archive)
        return [f'{node}.tar' for node in nodes]


def lose_volumes(c):
    c.start(c.settings)
    c.client.create('early')
    c.client.write('early')
    c.await_metadata()
    c.kill(c.settings)
    for node in LOST:
        c.attach_empty_volume(node)


@pytest.fixture(params=PLATFORMS)
def c(request):
    return Pods(request.param).after(lose_volumes)


def recover(c, *words):
    (c.home / 'plan.sh').write_text(c.kmeta('recover', '--voters=1,2,3', '--out=new', '-o', 'sh', *words, statuses=(0, 1)))
    for node in c.settings:
        for path in c.home / 'plan.sh', *c.home.glob('new/*/*'):
            c.put(node, path, path.relative_to(c.home))
        c.execute(node, 'ACCEPT_RISKS=yes sh "$KIT"/plan.sh check "$DIR"')
    for node in c.settings:
        c.execute(node, 'ACCEPT_RISKS=yes NEW="$KIT"/new sh "$KIT"/plan.sh "$DIR"')
    c.start(c.settings.keys() - {1})
    c.start([1])
    c.await_voters()
    expect_service(c)


def last_epoch(c, node):
    return kmeta_json('info', c.directory(node), statuses=(0, 1))[0]['lastEpoch'] or 0


def test_pods_came_back(c):
    """The two elect each other with empty logs, and the brokers meet that leader."""
    c.start(LOST)
    # In the old leader's epoch, the logs would diverge, and kmeta would first ask which is correct.
    while not wait_for(lambda: last_epoch(c, LOST[0]) > last_epoch(c, 1), 10):
        c.kill(LOST)
        c.start(LOST)
    brokers = c.launch(c.settings.keys() - c.controllers)
    wait_for(lambda: all(server.has_ended() or server.has_started() for server in brokers), 60)
    c.kill(c.settings)
    words = next(words for words in offered_recoveries(c, *c.pack(c.settings))
                 if any(re.match(r'(--log-of=)?1\.tar', word) for word in words)
                 and not any(re.match(r'--log-of=[23]\.tar', word) for word in words))
    recover(c, *(word for word in words if not word.startswith('--voters=')))


def test_pods_were_held(c):
    left = [node for node in c.settings if node not in LOST]
    recover(c, f'--keep-brokers={",".join(str(node) for node in c.brokers if node in left)}', *c.pack(left))
