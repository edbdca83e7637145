#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""outage.py: a follower with SCRAM and --retain outlasts the loss of all controllers, and its copy restores them.

It needs root, and prints each step.
"""
import json
import os
import shutil
import signal
import subprocess
import tempfile
import threading
import time
from contextlib import suppress
from pathlib import Path

from cluster import CLUSTER_ID, Cluster
from kafka import COMMANDS, METADATA, administer, isolate, port, wait_for

CONTROLLERS, BROKER = (1, 2, 3), 11
RETAIN = 256 << 10
SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
PERMISSIONS = ''.join(f'acl CLUSTER kafka-cluster LITERAL User:backup * {operation} ALLOW\n'
                      for operation in ('CLUSTER_ACTION', 'DESCRIBE'))


def backup_port(node: int) -> int:
    return port(node) + 1000


def configure(c: Cluster) -> None:
    """Controllers get a listener with SCRAM for the follower, and delete their log early."""
    for key, value in {
            'controller.listener.names': 'CONTROLLER,BACKUP',
            'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,BACKUP:SASL_PLAINTEXT',
            'listener.name.backup.sasl.enabled.mechanisms': 'SCRAM-SHA-256',
            'listener.name.backup.scram-sha-256.sasl.jaas.config': f'{SCRAM};',
            'internal.metadata.log.segment.bytes': 100_000, 'metadata.max.retention.bytes': 100_000,
            'metadata.log.max.record.bytes.between.snapshots': 250_000}.items():
        c.configure(CONTROLLERS, key, value)
    for node in CONTROLLERS:
        c.configure([node], 'listeners', f'CONTROLLER://localhost:{port(node)},BACKUP://localhost:{backup_port(node)}')
    c.configure(c.servers, 'authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer')
    c.configure(c.servers, 'super.users', 'User:ANONYMOUS')


def churn(rounds: int) -> None:
    """Each round adds 25 KB to the log, and leaves the state as it was."""
    administer(BROKER, 'topic passing 300 1\ndeltopic passing\n' * rounds)


class Drill:
    def __init__(self, c: Cluster) -> None:
        self.c, self.copy, self.notes, self.largest = c, c.work / 'copy', c.work / 'notes', 0
        properties = c.work / 'backup.properties'
        properties.write_text('security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\n'
                              f'sasl.jaas.config={SCRAM} username="backup" password="secret";\n')
        self.quorum = [f'--command-config={properties}', ','.join(f'localhost:{backup_port(node)}' for node in CONTROLLERS)]
        with self.notes.open('w') as notes:
            self.follower = subprocess.Popen([f'{COMMANDS}/kmeta-fetch', '--follow', f'--retain={RETAIN}', f'--out={self.copy}',
                                              f'--cluster-id={CLUSTER_ID}', *self.quorum], stderr=notes)
        threading.Thread(target=self.measure, daemon=True).start()

    def measure(self) -> None:
        """Stops the follower meanwhile, or a file that it deletes would count beside one that it has filled since."""
        while self.follower.poll() is None:
            self.follower.send_signal(signal.SIGSTOP)
            with suppress(FileNotFoundError):
                self.largest = max(self.largest, sum(path.stat().st_size for path in self.copy.rglob('*.*')))
            self.follower.send_signal(signal.SIGCONT)
            time.sleep(0.01)

    def has_topic(self, name: str) -> bool:
        assert self.follower.poll() is None, self.notes.read_text()
        return bool(self.c.kmeta('image', self.copy, f'topics/{name}', statuses=(0, 1, 2)))

    def write(self, name: str) -> None:
        churn(20)
        self.c.client(f'create {name}', f'write {name}')
        assert wait_for(lambda: self.has_topic(name), 60)
        print(f'the copy has the topic {name}, and had at most {self.largest} of {RETAIN} bytes', flush=True)

    def lose_and_return(self) -> None:
        self.c.kill(CONTROLLERS)
        self.c.servers[1].start(self.c.home.stat().st_uid)
        self.c.running.add(1)
        assert wait_for(lambda: 'authentication failed' in self.notes.read_text(), 120), self.notes.read_text()
        status = self.c.kmeta('fetch', '--status', '--timeout=3s', *self.quorum, statuses=(1,))
        assert 'for want of a leader' in status
        print(status, flush=True)
        self.c.start(CONTROLLERS)
        assert wait_for(lambda: '3 of 3 in' in self.c.kmeta('fetch', '--status', *self.quorum, statuses=(0, 1, 2)), 90)

    def copy_anew(self) -> None:
        """A new copy has all that the restarted leader has on its disk."""
        self.c.kmeta('fetch', '--out=new', *self.quorum)
        about = json.loads((self.c.home / 'new/fetch.json').read_text())
        first = int(min((self.c.directory(about['leader']) / METADATA).glob('*.log')).stem)
        print(f"the leader's log begins at {first}, a new copy at {about['startOffset']}:",
              *sorted(os.listdir(self.c.home / 'new' / METADATA)), flush=True)
        assert about['startOffset'] == first > 0
        self.c.kmeta('verify', 'new')

    def restore(self) -> None:
        time.sleep(2)
        self.c.kill(self.c.servers)
        self.follower.terminate()
        assert self.follower.wait(20) == 0 and 0 < self.largest <= RETAIN, self.notes.read_text()
        about = json.loads((self.copy / 'fetch.json').read_text())
        assert about['startOffset'] > 0
        for offset in (about['startOffset'], about['endOffset']):
            self.c.kmeta('image', f'{self.copy}@{offset}')
        self.c.kmeta('diff', f'{self.copy}', f'node-{about["leader"]}@{about["endOffset"]}')
        self.c.kmeta('verify', '-q', self.copy)
        self.c.lose(*CONTROLLERS)
        directory = 'Aa1' * 7 + 'A'
        self.c.shell(1, f'kmeta-snapshot --node-id=1 --cluster-id={CLUSTER_ID} --directory-id={directory} '
                        f'--voters=1@{directory}@localhost:{port(1)} --out="$DIR" "$COPY"; chown -R "$OWNER" "$DIR"',
                     COPY=self.copy)
        self.c.start([1, BROKER])
        assert self.c.client('read')['read'] == self.c.acknowledged
        print(f'restored from offsets {about["startOffset"]} to {about["endOffset"]}: '
              f'all {len(self.c.acknowledged)} messages are read', flush=True)


def main() -> None:
    isolate()
    work = Path(tempfile.mkdtemp(prefix='kmeta-outage-'))
    work.chmod(0o755)
    c = Cluster(work, os.environ.get('RELEASE', '4.3.1'), {**dict.fromkeys(CONTROLLERS, 'controller'), BROKER: 'broker'}, True)
    drill = None
    try:
        configure(c)
        c.format('--add-scram SCRAM-SHA-256=[name=backup,password=secret]')
        c.start(c.servers)
        administer(BROKER, PERMISSIONS + 'sleep 1000\n')
        drill = Drill(c)
        drill.write('before')
        # A controller looks for segments to delete once a minute.
        assert wait_for(lambda: not any((c.directory(node) / METADATA / f'{0:020}.log').exists() for node in CONTROLLERS), 90)
        drill.lose_and_return()
        drill.copy_anew()
        drill.write('after')
        drill.restore()
    finally:
        c.kill(c.servers)
        if drill:
            drill.follower.kill()
    shutil.rmtree(work)


if __name__ == '__main__':
    main()
