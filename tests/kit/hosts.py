# SPDX-License-Identifier: Apache-2.0
"""hosts.py: the hosts of a cluster, as the person sees them. These have only disks; a subclass may have servers."""
from pathlib import Path

from kit.commands import environment, run

VOTERS, SERVERS = 'controller.quorum.voters', 'controller.quorum.bootstrap.servers'


def port(node):
    """Returns that of its controller."""
    return 22092 + node


def voters_setting(nodes):
    return ','.join(f'{node}@localhost:{port(node)}' for node in nodes)


class NoPlan(Exception):
    """The steps lead to no start, and kmeta has said so. The argument is the kind of the last step."""


class Hosts:
    """`settings` has those of each node whose host exists. Commands run in `home`, and `story` notes what was done."""

    def __init__(self, home, settings):
        self.home, self.settings, self.running, self.story = home, settings, set(), []

    # ---- settings ----

    def with_role(self, role):
        return [node for node, settings in self.settings.items() if role in settings['process.roles']]

    def directories(self, node):
        return [Path(path) for path in str(self.settings[node]['log.dirs']).split(',')]

    def configure(self, nodes, key, value):
        """None removes the setting."""
        for node in nodes:
            self.settings[node] = {name: each for name, each in {**self.settings[node], key: value}.items() if each is not None}

    def write_settings(self, node):
        path = self.home / f'{node}.properties'
        path.write_text(''.join(f'{key}={value}\n' for key, value in self.settings[node].items()))
        return path

    def restore_voters(self, voters):
        """Returns False if the new voters are meant."""
        self.configure(self.settings, VOTERS, voters_setting(voters))
        return True

    # ---- commands ----

    def shell(self, script, node=None, statuses=(0,), **variables):
        """Returns the finished process. On a node, the script has DIR and CONFIG."""
        if node is not None:
            variables = {'DIR': self.directories(node)[0], 'CONFIG': self.write_settings(node)} | variables
        self.story.append(f'$ {script}')
        return run('sh', '-ec', script, cwd=self.home, env=environment(**variables), statuses=statuses)

    def shell_as_kafka(self, script, node=None, **options):
        """The same as the user that owns the disks."""
        return self.shell(script, node, **options)

    # ---- servers ----

    def start(self, nodes):
        self.story.append(f'start {sorted(nodes)}')

    def kill(self, nodes):
        self.story.append(f'kill {sorted(nodes)}')

    def gets_leader(self, _groups):
        """Says whether there is a leader after these groups of nodes have started in turn."""
        return True

    # ---- what only the owner of the cluster knows, or can do ----

    def topic_ids(self):
        """Returns those of the topics that were the last of their names."""
        return []

    def lost_brokers(self):
        return []

    def replace_host(self, node, _voters):
        raise AssertionError(f'node {node} has no host')

    def change_release(self):
        raise NoPlan('change-release')

    def bring_directory_back(self, node):
        raise AssertionError(f'node {node} has lost no directory')
