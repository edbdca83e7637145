# SPDX-License-Identifier: Apache-2.0
"""host.py RELEASE MEASURE RUNS: measures kafka-topics, kmeta topics and kmeta partitions on a server with 10,000 partitions."""
import contextlib
import sys

from kit.cluster import ALONE, Cluster
from kit.commands import BIN, run, wait_for
from kit.java import QUIET, class_path, tool_classes
from kit.sandbox import isolate, workspace

PARTITIONS = 10_000


def make_server(release):
    c = Cluster(release, ALONE, {'broker.session.timeout.ms': 120000, 'log.index.size.max.bytes': 1024}).begin()
    for topic in 'first', 'second':
        c.tool('topics', '--create', f'--topic={topic}', f'--partitions={PARTITIONS // 2}')
    # The broker is busy until it has made all partition directories.
    assert wait_for(lambda: len(list(c.directory(1).glob('*/partition.metadata'))) >= PARTITIONS, 600)
    return c


def main(release, *measure):
    with contextlib.redirect_stdout(sys.stderr):
        c = make_server(release)
    describe = ['java', '-Xmx256M', QUIET, '-cp', class_path(release), tool_classes(release)['topics'], '--describe',
                f'--bootstrap-server={c.client.addresses()}']
    for command in describe, *([BIN / 'kmeta', table, c.addresses()] for table in ('topics', 'partitions')):
        run(*measure, '-1', *command, stdout=None)


isolate()
with workspace():
    main(*sys.argv[1:])
