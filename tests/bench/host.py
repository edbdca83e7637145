# SPDX-License-Identifier: Apache-2.0
"""host.py MEASURE RUNS: measures kafka-topics, kmeta topics and kmeta partitions on a real server with 10,000 partitions."""
import glob
import subprocess
import sys
import tempfile

from kafka import COMMANDS, ORACLE, Server, isolate, port, wait_for

RELEASE = '4.3.1'
TOPICS = ['java', '-Xmx256M', '-cp', f'{ORACLE}/kafka-{RELEASE}/libs/*', 'org.apache.kafka.tools.TopicCommand',
          f'--bootstrap-server=localhost:{port(1) + 5000}']
PARTITIONS = 10_000


def measure(home, server):
    assert wait_for(lambda: 'Kafka Server started' in server.said(), 120), server.said()
    for topic in 'first', 'second':
        subprocess.run([*TOPICS, '--create', f'--topic={topic}', f'--partitions={PARTITIONS // 2}'],
                       check=True, stdout=sys.stderr)
    # The broker is busy until it has made all folders.
    assert wait_for(lambda: len(glob.glob(f'{home}/data/*/partition.metadata')) >= PARTITIONS, 600)
    ours = [[f'{COMMANDS}/kmeta', table, f'localhost:{port(1)}'] for table in ('topics', 'partitions')]
    for command in [*TOPICS, '--describe'], *ours:
        subprocess.run([*sys.argv[1:], '-1', *command], check=True)


def main():
    isolate()
    with tempfile.TemporaryDirectory() as home:
        server = Server(RELEASE, home, f'{home}/data', 1, 'broker,controller', [1])
        with open(server.configuration, 'a') as file:
            file.write('broker.session.timeout.ms=120000\nlog.index.size.max.bytes=1024\n')
        server.format('a1B2c3D4e5F6g7H8i9J0kQ')
        try:
            measure(home, server.start())
        finally:
            server.kill()


main()
