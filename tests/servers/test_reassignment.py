# SPDX-License-Identifier: Apache-2.0
"""Moves partitions on running brokers, and puts them back with the file of `kmeta diff -o reassignment`."""
import json

from kit.client import until
from kit.cluster import Cluster
from kit.commands import kmeta
from kit.sandbox import WORK

FIRST = {'orders': [[11, 12], [13, 11], [12, 13], [13, 12]], 'audit': [[12], [11]]}
# Other brokers, another order, more replicas and fewer.
MOVED = {('orders', 0): [13, 12], ('orders', 1): [11, 13], ('orders', 2): [11, 13, 12], ('orders', 3): [12], ('audit', 0): [13]}


def apply(c, text, *options):
    (WORK / 'moves.json').write_text(text)
    c.tool('reassign-partitions', '--reassignment-json-file', WORK / 'moves.json', *options)


def file_of(moves):
    return json.dumps({'version': 1, 'partitions': [{'topic': topic, 'partition': number, 'replicas': replicas}
                                                    for (topic, number), replicas in moves.items()]})


def await_replicas(c, expected):
    until(lambda: {key: list(each.replicas) for key, each in c.client.partitions().items()} == expected)
    c.await_metadata()


def test_the_printed_file_restores_the_replicas_in_their_order(release):
    c = Cluster(release, {11: 'broker,controller', 12: 'broker', 13: 'broker'}, {'broker.session.timeout.ms': 30000}).begin()
    for topic, replicas in FIRST.items():
        c.client.create(topic, replicas=replicas)
    c.client.write(*FIRST)
    first = {(topic, number): each for topic, replicas in FIRST.items() for number, each in enumerate(replicas)}
    await_replicas(c, first)
    log = c.directory(11)
    before = json.loads(c.kmeta('dump', '--json', '--tail=1', log))['offset'] + 1

    apply(c, file_of(MOVED), '--execute')
    await_replicas(c, {**first, **MOVED})
    undo = c.kmeta('diff', '-q', '-o', 'reassignment', log, f'{log}@{before}', statuses=(1,))
    assert {(each['topic'], each['partition']) for each in json.loads(undo)['partitions']} == set(MOVED)
    apply(c, undo, '--execute')
    await_replicas(c, first)
    assert not c.kmeta('diff', '-q', '-o', 'reassignment', log, f'{log}@{before}')

    # Moves to a broker that is down never end. One is taken back while the other goes on.
    c.shut_down([13])
    c.reassign('orders', 0, [13, 12])
    c.reassign('audit', 1, [13])
    await_replicas(c, {**first, ('orders', 0): [13, 12, 11], ('audit', 1): [13, 11]})
    said = kmeta('diff', '-o', 'reassignment', '--topic=orders', log, f'{log}@{before}', statuses=(1,))
    assert '--additional' in said.stderr and '--cancel --preserve-throttles' in said.stderr
    apply(c, said.stdout, '--cancel', '--preserve-throttles')
    apply(c, said.stdout, '--execute', '--additional')
    await_replicas(c, {**first, ('audit', 1): [13, 11]})
    c.client.expect_all_records()
