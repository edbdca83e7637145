# SPDX-License-Identifier: Apache-2.0
"""HOST:PORT of a real server gives what its directory gives after a stop, also with TLS and SCRAM."""
import itertools
import os
import re
import signal
import time
from pathlib import Path

import pytest
from choices import NEWEST, RELEASES
from kit.client import broker_address, until
from kit.cluster import ALONE, SNAPSHOT_BYTES, Cluster, controller_address
from kit.commands import BIN, kmeta, run
from kit.sandbox import WORK, spawn
from logins import TRUST, add_listener, add_scram, address_of, make_certificate, scram_listener, scram_login, write_properties

NODES = {1: NEWEST, 2: min(RELEASES)}
WAYS = {controller_address: [], address_of: ['--command-config=right']}
LINES = ['dump --json --tail=20 {0}', 'dump --tail=20 {0}', 'dump --tail=150 {0}', 'dump --offset=1.. {0}', 'diff {0}@-1h {0}',
         'diff {0} {0}@40', 'diff --by-name {0} {1}', 'history {0} orders', 'topics {0}', 'brokers {0}', 'image -o json {0}',
         'image -o hash {0}@snapshot', 'report --offset=1.. -o json {0}', 'sql {0} select(topic)from(topics)',
         'partitions {0}', 'configs {0}', 'features {0}', 'controllers {0}', 'users {0}', 'image {0}', 'image --problems {0}']
# These count offset 0, which a leader withholds once it has a checkpoint.
WHOLE_LINES = ['stat {0}', 'dump {0}', 'browse --print {0}']
OF_THE_NODE = r',"node":\d+'


@pytest.fixture
def settings():
    write_properties('right', {**TRUST, **scram_login('SASL_SSL', 'alice')})
    write_properties('wrong', {**TRUST, **scram_login('SASL_SSL', 'alice', 'another')})
    return {**make_certificate(), **scram_listener('alice'), 'metadata.max.idle.interval.ms': 0, SNAPSHOT_BYTES: 8192,
            'broker.session.timeout.ms': 60000}


def start(node, settings):
    """A file wins over a host, so in the directory "disks" the same addresses name the disk."""
    c = Cluster(NODES[node], {node: 'broker,controller'}, settings, home=str(node))
    add_listener(c, 'controller', 'SASL_SSL')
    c.format(add_scram('alice'), cluster_id=f'a1B2c3D4e5F6g7H8i9J0{node}Q')
    c.start([node])
    c.client.create('orders', {'retention.ms': f'{node}000000'}, partitions=node + 2)
    c.remove_bootstrap_snapshot(node)
    for address in WAYS:
        Path('disks', address(node)).symlink_to(c.directory(node))
    return c


def answers(lines, cwd=None):
    """Returns the status and the output of each line for each node, without and with a login."""
    found = {}
    for line, node, (address, options) in itertools.product(lines, NODES, WAYS.items()):
        words = (*line.format(address(node), address(3 - node)).split(), *options)
        done = kmeta(*words, cwd=cwd, statuses=(0, 1))
        assert done.stdout, done
        # The header of the terminal UI says "live" in place of a verdict.
        found[words] = [done.returncode, *re.sub(OF_THE_NODE, '', done.stdout).splitlines()[words[0] == 'browse':]]
    return found


def answers_at_rest(lines):
    """A new broker goes on writing for a moment, so this asks until the logs have not grown meanwhile."""
    def sizes():
        return [path.stat().st_size for path in WORK.glob('?/*/__*/*.log')]

    def attempt():
        before, found = sizes(), (answers(lines), answers(lines, 'disks'))
        return sizes() == before and found

    return until(attempt)


def check_following(c, node):
    followed = Path(f'followed-{node}')
    follower = spawn(BIN / 'kmeta', 'dump', '-f', address_of(node), '--command-config=right', output=followed, stderr=None,
                     start_new_session=True)
    until(lambda: 'orders' in followed.read_text())
    for number in range(20):
        c.client.create(f'later{number}', partitions=10)
    until(lambda: followed.read_text().endswith(c.kmeta('dump', '--offset=1..', c.addresses())))
    os.killpg(follower.pid, signal.SIGINT)
    follower.wait()


def test_hosts_answer_like_disks(settings, monkeypatch):
    os.mkdir('disks')
    os.mkdir('scratch')
    clusters = {node: start(node, settings) for node in NODES}
    monkeypatch.setenv('TMPDIR', f'{WORK}/scratch')
    of_hosts, of_disks = answers_at_rest(WHOLE_LINES)
    assert of_hosts == of_disks
    for node, c in clusters.items():
        check_following(c, node)
        refused = kmeta('topics', '--timeout=3s', address_of(node), '--command-config=wrong', statuses=(2,), timeout=6)
        assert 'SCRAM' in refused.stderr
        assert 'orders' in c.kmeta('topics', broker_address(node))
        c.await_snapshot(node)
        c.client.grow('orders', 30)
        assert 'starts' not in c.json('verify', c.addresses(), statuses=(0,))['summary']
    of_hosts, _ = answers_at_rest(LINES)
    for c in clusters.values():
        c.kill(NODES)
    assert of_hosts == answers(LINES, 'disks')
    assert not os.listdir('scratch')


def ask_through_broker(settings, protocol, status):
    """Asks a broker with TLS and SCRAM, whose controller listener has this protocol."""
    c = Cluster(NEWEST, ALONE, {**settings, **scram_listener('alice', 'controller'),
                                'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
                                'listener.security.protocol.map': f'CONTROLLER:{protocol},PLAINTEXT:PLAINTEXT'})
    add_listener(c, 'broker', 'SASL_SSL')
    c.begin(add_scram('alice'))
    return kmeta('users', '--bootstrap-server', address_of(1), '--command-config=right', statuses=(status,))


def test_broker_leads_to_the_controller(settings):
    assert 'alice' in ask_through_broker(settings, 'SASL_SSL', 0).stdout


def test_login_is_not_sent_without_tls(settings):
    said = ask_through_broker(settings, 'PLAINTEXT', 2).stderr
    assert controller_address(1) in said and 'TLS' in said


def test_terminal_ui_says_whether_the_cluster_answers():
    """Without no-ops, an idle cluster writes nothing, and is still live."""
    c = Cluster(NEWEST, ALONE, {'metadata.max.idle.interval.ms': 0})
    c.begin()

    def tmux(*words):
        return run('tmux', '-u', '-f', '/dev/null', '-S', WORK / 'tmux', *words).stdout

    def screen(name):
        return tmux('capture-pane', '-p', '-t', name)

    try:
        for name, address in ('host', controller_address(1)), ('disk', c.directory(1)):
            tmux('new', '-d', '-s', name, '-x', '100', '-y', '24', BIN / 'kmeta', 'browse', address)
        c.client.create('orders')
        until(lambda: all(' 1 topic ' in screen(name) and 'following' in screen(name) for name in ('host', 'disk')))
        for _ in range(15):
            time.sleep(1)
            assert screen('host').startswith(' live ')
        c.kill([1])
        until(lambda: screen('host').startswith(' no response for '))
    finally:
        tmux('kill-server')
