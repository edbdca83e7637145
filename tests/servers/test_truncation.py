# SPDX-License-Identifier: Apache-2.0
"""Dump and browse follow the directory of a leader that loses its quorum, and truncates what it wrote meanwhile."""
import json
import signal

from choices import NEWEST
from confluent_kafka.admin import AdminClient, NewTopic
from kit.batches import batches
from kit.browser import Browser, stopped
from kit.client import until
from kit.cluster import CONTROLLERS, Cluster
from kit.commands import BIN
from kit.sandbox import WORK, spawn


def has(c, node, name):
    return any(name in batch.data for batch in batches(c.log(node)))


def test_followers_of_a_leader_that_is_cut_off():
    # The leader resigns after one and a half of these timeouts, and has to take a request before that.
    c = Cluster(NEWEST, {**CONTROLLERS, 11: 'broker'}, {'controller.quorum.fetch.timeout.ms': 8000}).begin()
    c.client.create('before')
    c.await_voters()
    leader = c.quorum()['leader']
    others = set(CONTROLLERS) - {leader}
    admin = AdminClient(c.client.settings())
    admin.list_topics(timeout=60)
    outputs = WORK / 'prompt', WORK / 'late'
    late = [spawn(BIN / 'kmeta-dump', '--follow', '--json', c.directory(leader), output=path) for path in outputs][-1]
    with Browser('--command=GT', c.directory(leader)) as browser:
        browser.sees('\nbefore')
        c.kill(others)
        admin.create_topics([NewTopic('uncommitted', 1, 1)], request_timeout=5)
        until(lambda: all('"uncommitted"' in path.read_text() for path in outputs))
        browser.sees('\nuncommitted')
        # The broker would repeat the request to the next leader.
        c.kill([11])
        with stopped(late.pid), stopped(browser.pid):
            c.send([leader], signal.SIGSTOP)
            c.start(others)
            until(lambda: c.quorum().get('leader') in others)
            c.send([leader], signal.SIGCONT)
            c.start([11])
            c.client.create('replacement')
            until(lambda: has(c, leader, b'replacement'))
        assert not has(c, leader, b'uncommitted')
        browser.sees('\nreplacement')
        assert 'uncommitted' not in browser.screen()
    c.kill(c.settings)
    log = c.kmeta('dump', '--json', c.directory(leader)).splitlines()
    until(lambda: all(log[-1] in path.read_text() for path in outputs))
    for path in outputs:
        lines = path.read_text().splitlines()
        [at] = [number for number, line in enumerate(lines) if not line.startswith('{')]
        first, last = (json.loads(lines[number])['offset'] for number in (at + 1, at - 1))
        assert lines[at].endswith(f'was truncated: offsets {first} to {last} were withdrawn')
        assert lines[:first] + lines[at + 1:] == log
