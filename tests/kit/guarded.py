# SPDX-License-Identifier: Apache-2.0
"""guarded.py: a cluster whose servers start as systemd starts them, with the unit in the manual."""
import re
import shlex

from kit.client import until
from kit.cluster import Cluster
from kit.commands import PROJECT

MANUAL = (PROJECT / 'man/kmeta-verify.1').read_text().replace(' \\e\n', ' ')
UNIT = re.search(r'^ExecStartPre=(.*)', MANUAL, re.MULTILINE)[1]
FIRST_START = re.search(r'^kmeta verify .*\|\n.*kmeta\.env$', MANUAL, re.MULTILINE)[0]


class Guarded(Cluster):
    """`ask` replaces the controllers' usual addresses, and `options` are added to the unit."""

    ask, options = None, ''

    def on_host(self, node, command, **options):
        own = {'/etc/kafka/server.properties': '"$CONFIG"', '/etc/kafka/kmeta.env': f'{node}.env',
               'c1:9093,c2:9093,c3:9093': f'{self.ask or self.addresses()} {self.options}'}
        for documented, real in own.items():
            command = command.replace(documented, real)
        return self.shell_as_kafka(f'export TMPDIR={shlex.quote(str(self.home))}\n{command}', node, **options)

    def guard(self, node, timeout='1m', statuses=(0, 1)):
        done = self.on_host(node, f'ACCEPT=; [ ! -e {node}.env ] || . ./{node}.env\n' + UNIT.replace('=1m ', f'={timeout} '),
                            statuses=statuses)
        print(done.stderr, done.stdout)
        return done

    def refusal(self, node, timeout='3s'):
        done = self.guard(node, timeout, (1,))
        return done.stderr + done.stdout

    def accept(self, nodes):
        for node in nodes:
            self.on_host(node, FIRST_START)

    def start(self, nodes):
        """A refused node tries again, as with Restart=on-failure."""
        def all_run(group):
            self.launch([node for node in group - self.running if not self.guard(node, '20s').returncode])
            return group <= self.running

        for group in set(nodes) & set(self.controllers), set(nodes):
            until(lambda group=group: all_run(group))
            super().start(group)

    def begin(self, *format_options):
        self.format(*format_options)
        self.accept(self.controllers)
        self.start(self.settings)
        return self
