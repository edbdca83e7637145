# SPDX-License-Identifier: Apache-2.0
"""person.py: does what kmeta prints, with its real commands and scripts. It reads the kind of a step, and no sentence."""
import json
import os
import re
import shlex

from kit.batches import METADATA
from kit.commands import kmeta
from kit.hosts import SERVERS, VOTERS, NoPlan, port, voters_setting


class AskAgain(Exception):
    pass


def summary_in(done):
    return json.loads(done.stdout.splitlines()[-1])['summary']


class Person:
    """Shows kmeta the disks of the nodes `shown` and the addresses `more`, and all disks when it asks for them.

    With `has_settings`, the settings of the nodes can be shown too. With `types`, the person types the commands that
    change files, and otherwise runs the script of -o sh. `after_start` is called when a recovered cluster first serves."""

    def __init__(self, hosts, shown=None, more=(), has_settings=False, types=False, after_start=lambda: None):
        self.hosts, self.shown, self.more = hosts, list(hosts.settings if shown is None else shown), more
        self.has_settings = self.shows_settings = has_settings
        self.types, self.after_start = types, after_start
        self.answers, self.status = [], None
        self.begin([])

    def begin(self, steps, script=None):
        self.steps, self.script, self.has_changed, self.has_run_script = steps, script, False, False
        self.order, self.waiting, self.first_voters = [], [], []

    # ---- questions ----

    def arguments(self):
        settings = [f'--config={self.hosts.write_settings(node).name}' for node in self.shown if self.shows_settings]
        disks = [os.path.relpath(path, self.hosts.home) for node in self.shown for path in self.hosts.directories(node)]
        return [*settings, *disks, *self.more]

    def shows_all(self):
        return self.shows_settings == self.has_settings and set(self.shown) == set(self.hosts.settings)

    def ask(self, statuses=(0, 1)):
        """Returns the steps of the first screen."""
        self.hosts.story.append(f'$ kmeta {shlex.join(self.arguments())}')
        done = kmeta('info', '-o', 'json', *self.arguments(), cwd=self.hosts.home, statuses=statuses)
        self.status = done.returncode
        self.answers.append(summary_in(done))
        return self.answers[-1]['steps']

    def groups(self):
        """Returns the ids of the nodes that start together. Those that no step names start whenever they like."""
        later = [*self.order[1:], *([node] for node in self.waiting)]
        return [[node for node in self.hosts.settings if not any(node in group for group in later)], *later]

    def gets_leader(self):
        return self.hosts.gets_leader(self.groups())

    # ---- following steps ----

    def follow(self, steps, script=None):
        """Returns False if kmeta must be asked again. `script` is that of a recovery, for the hosts of all nodes."""
        self.begin(steps, script)
        try:
            for step in steps:
                self.hosts.story.append(f'{step["kind"]}: {step["text"]}')
                ACTIONS[step['kind']](self, step)
                if 'startFirst' in step:
                    self.start_in_order(step)
        except AskAgain:
            return False
        return True

    def work(self, rounds=8, statuses=(0, 1)):
        """Follows the first screen until the nodes may start as groups() says."""
        for _ in range(rounds):
            if not self.follow(self.ask(statuses)):
                continue
            if self.gets_leader():
                return
            if self.shows_all() and (len(self.shown) == 1 or not self.hosts.with_role('controller')):
                # One disk, or those of brokers, do not show that the other voters are gone.
                raise NoPlan('disk-well')
            if not self.waiting:
                return
            self.take_back()
            assert self.show_all(), 'the leader that the steps wait for never comes'
        raise AssertionError('the same advice comes again')

    def carry_out(self, command, *words):
        """Runs kmeta recover or kmeta salvage, and follows its steps. Returns its summary."""
        summary = summary_in(kmeta(command, '-n', '-o', 'json', *words, cwd=self.hosts.home, statuses=(0, 1)))
        script = kmeta(command, '-q', '-o', 'sh', *words, cwd=self.hosts.home, statuses=(0, 1)).stdout
        (self.hosts.home / 'plan.sh').write_text(script)
        self.follow(summary['steps'], 'plan.sh')
        return summary

    def nodes_of(self, step):
        """A step that names no node of ours is about the first disk."""
        return [node for node in step.get('nodes', ()) if node in self.hosts.settings] or self.shown[:1] or [None]

    def read(self, _step):
        pass

    def run(self, step):
        for node in self.nodes_of(step):
            self.hosts.shell(step['command'], node)

    def run_as_kafka(self, step):
        for node in self.nodes_of(step):
            self.hosts.shell_as_kafka(step['command'], node)

    # ---- showing more ----

    def show_all(self):
        """Returns False if there is no more to show."""
        if self.shows_all():
            return False
        self.shown, self.shows_settings = sorted(self.hosts.settings), self.has_settings
        return True

    def name_more(self, _step):
        if self.show_all():
            raise AskAgain

    def give_up(self, step):
        self.name_more(step)
        raise NoPlan(step['kind'])

    def look_for_quorum(self, step):
        if not self.gets_leader():
            self.give_up(step)

    def ask_again(self, _step):
        if self.has_changed and not self.waiting:
            raise AskAgain

    # ---- files ----

    def run_accepting_risks(self, run, command, *words, **variables):
        """The person has shown every disk that is left, so a risk that the script still refuses cannot be avoided."""
        done = run(command, *words, statuses=None, **variables)
        if done.returncode:
            assert done.stderr.endswith('ACCEPT_RISKS=yes\n'), done.stderr
            run(f'export ACCEPT_RISKS=yes\n{command}', *words, **variables)

    def run_script(self, script, nodes):
        for node in nodes:
            if not self.hosts.directories(node)[0].exists():
                self.hosts.shell_as_kafka('mkdir -p "$DIR"', node)
            command = f'sh {script} {shlex.join(map(str, self.hosts.directories(node)))}'
            self.run_accepting_risks(self.hosts.shell, command, node, NODE=str(node))

    def check(self, step):
        """The steps of a dry run name the directory that the run with -o sh has written since."""
        for node in self.hosts.settings if self.script else ():
            for directory in self.hosts.directories(node):
                if (directory / 'meta.properties').exists():
                    self.run_accepting_risks(self.hosts.shell, step['command'], node, DIR=directory)

    def change_files(self, step):
        """One script makes the changes of all steps. That of a recovery may run on a node any number of times."""
        if 'voters' in step:
            static = [node for node in step['nodes'] if VOTERS in self.hosts.settings[node]]
            self.hosts.configure(static, VOTERS, voters_setting(step['voters']))
        if step.get('needsLeader'):
            self.waiting += step['nodes']
        if self.script:
            with_disks = [node for node in self.hosts.settings if self.hosts.directories(node)[0].exists()]
            self.run_script(self.script, step.get('nodes', with_disks))
        elif self.types:
            self.hosts.shell_as_kafka(step['command'])
        elif not self.has_run_script:
            self.has_run_script = True
            script = kmeta('info', '-o', 'sh', *self.arguments(), cwd=self.hosts.home, statuses=(self.status,)).stdout
            (self.hosts.home / 'plan.sh').write_text(script)
            self.hosts.shell_as_kafka('sh plan.sh')
        self.has_changed = True

    def take_back(self):
        """The script has done what the person would have left until there was a leader."""
        if self.waiting and not self.types:
            self.hosts.shell_as_kafka('sh plan.sh undo')

    def change_owner(self, step):
        self.run(step)
        self.has_changed = True

    def restore_partitions(self, step: dict) -> None:
        if not step['command']:
            self.name_more(step)
            return
        self.run_as_kafka(step)
        self.has_changed = True

    def correct_node_id(self, step):
        """Only the person knows that a disk is no clone."""
        for path in (directory / 'meta.properties' for directory in self.hosts.directories(step['nodeId'])):
            if path.exists():
                path.write_bytes(path.read_bytes().replace(b'node.id=%d' % step['nodes'][0], b'node.id=%d' % step['nodeId']))
        self.has_changed = True

    def replace_bootstrap(self, step):
        self.run({'nodes': self.hosts.with_role('controller')[1:], **step})

    # ---- settings ----

    def restore_voters(self, step):
        if self.hosts.restore_voters(step['voters']):
            self.shown = [node for node in self.shown if node in self.hosts.settings] or sorted(self.hosts.settings)
            raise AskAgain

    def align_voters(self, _step):
        longest = max((settings[VOTERS] for settings in self.hosts.settings.values()), key=len)
        self.hosts.configure(self.hosts.settings, VOTERS, longest)
        raise AskAgain

    def set_voters(self, step):
        filled = re.sub(r'(\d+)@HOST:PORT', lambda voter: voters_setting([int(voter[1])]), step['setting'])
        self.hosts.configure(step.get('nodes') or self.hosts.settings.keys() - self.first_voters, *filled.split('='))
        self.first_voters = step.get('nodes', self.first_voters)

    def set_quorum(self, step):
        self.set_voters(step)
        self.hosts.configure(self.hosts.settings, SERVERS if step['setting'].startswith(VOTERS) else VOTERS, None)

    def change_release(self, _step):
        self.hosts.change_release()

    # ---- new logs ----

    def write_log(self, command):
        """If the command offers a choice between topics, the person knows which is meant."""
        chosen = []
        while True:
            done = self.hosts.shell_as_kafka(command + f' --topics={",".join(chosen)}' * bool(chosen), statuses=None)
            if done.returncode in (0, 1):
                return
            offered = [each for each in self.hosts.topic_ids() if f'--topics={each}' in done.stderr and each not in chosen]
            assert offered, done.stderr
            chosen += offered

    def type_script(self):
        for step in self.steps:
            if step['kind'] in ('check', 'run-script'):
                self.run_accepting_risks(self.hosts.shell_as_kafka, step['command'])
        raise AskAgain

    def salvage(self, step):
        self.write_log(step['command'])
        self.type_script()

    def recover(self, step):
        self.name_more(step)
        self.hosts.kill(self.hosts.settings)
        command = step['command']
        if '--voters' not in command and len(self.shown) > 1:
            command += f' --voters={",".join(map(str, self.hosts.with_role("controller")))}'
        if self.types:
            self.write_log(command)
            self.type_script()
        name = f'new-{len(self.hosts.story)}'
        self.recover_on_each_host(re.sub(r' -o sh| >\S+', '', re.sub(r'--out=\S+', f'--out={name}', command)), f'{name}.sh')
        raise AskAgain

    def recover_on_each_host(self, command, script):
        """A voter whose host is gone gets a new one."""
        summary = summary_in(self.hosts.shell_as_kafka(f'{command} -n -o json', statuses=(0, 1)))
        left = self.hosts.with_role('broker')
        if left and self.hosts.lost_brokers() and any('--keep-brokers' in line for line in summary['report']):
            command += f' --keep-brokers={",".join(map(str, left))}'
        self.write_log(f'{command} -o sh >{script}')
        voters = next(step['nodes'] for step in summary['steps'] if step['kind'] == 'start-recovered')
        for node in set(voters) - set(self.hosts.settings):
            self.hosts.replace_host(node, voters)
        self.shown = sorted(self.hosts.settings)
        self.run_script(script, self.shown)
        self.follow([step for step in summary['steps'] if 'setting' in step])

    def recover_if_lost(self, step):
        if not self.gets_leader():
            self.take_back()
            self.recover(step)

    # ---- servers ----

    def stop(self, step):
        self.hosts.kill(step.get('nodes', self.hosts.settings))
        self.has_changed = True

    def start(self, step):
        if 'address' in step:
            self.hosts.start([node for node in self.hosts.settings if step['address'].endswith(f':{port(node)}')])
        elif 'startFirst' not in step:
            self.hosts.start(step.get('nodes', self.hosts.settings))

    def start_in_order(self, step):
        for node in step.get('forgetLeader', ()):
            path = self.hosts.directories(node)[0] / METADATA / 'quorum-state'
            path.write_text(re.sub(r'"leaderId": ?\d+', '"leaderId":-1', path.read_text()))
        unseen = [node for node in self.hosts.with_role('controller') if node not in self.shown]
        self.order = [step['startFirst'], *([node] for node in sorted(step['startLater']) or unseen)]
        for group in self.order:
            self.hosts.start(group)

    def start_recovered(self, step):
        self.hosts.start(step['nodes'])
        self.hosts.start(self.hosts.settings.keys() - self.hosts.with_role('controller'))
        self.after_start()

    def elect_unclean(self, step):
        self.hosts.start(self.hosts.settings.keys() - self.steps[0]['nodes'])
        self.hosts.shell(f'SERVER=$BOOTSTRAP\n{step["command"]}')

    def format_and_start(self, step):
        self.run_as_kafka(step)
        self.hosts.start(step['nodes'])

    def other_voters(self):
        return [node for node in self.hosts.with_role('controller') if node not in self.first_voters]

    def widen_voters(self, step):
        self.hosts.kill(step['nodes'])
        self.hosts.configure(step['nodes'], VOTERS, self.hosts.settings[self.other_voters()[0]][VOTERS])
        self.run(step)

    def copy_log(self, step):
        for node in self.other_voters():
            self.hosts.shell_as_kafka(step['command'], node, COPY=self.hosts.directories(self.first_voters[0])[0] / METADATA)

    def keep_hold(self, step):
        """Without MAY_DELETE=yes the command deletes nothing. The tests of the hold release it themselves."""
        assert step['command'].endswith('/release.sh') and 'MAY_DELETE' not in step['command'], step

    def cure_cause(self, step):
        """These steps are for a cluster that runs."""
        kind, name, part, *_ = *step['cause'].split('/'), None, None
        if not self.hosts.running or part == 'lag':
            return
        if step['command']:
            self.run(step)
            return
        assert kind in ('brokers', 'racks'), f'nobody follows this step: {step}'
        if part == 'directory':
            self.hosts.kill([int(name)])
            self.hosts.bring_directory_back(int(name))
        key = 'broker.rack' if kind == 'racks' else 'node.id'
        self.hosts.start([node for node in self.hosts.with_role('broker')
                          if name in (None, str(self.hosts.settings[node].get(key)))])


ACTIONS = {
    'all-well': Person.read,
    'note': Person.read,
    'keep-stopped': Person.read,
    'check': Person.check,
    # The person does not rely on a leader elsewhere, and takes the steps after this one.
    'start-if-led': Person.read,
    # The step that writes the script runs it too.
    'run-script': Person.read,
    'disk-well': Person.look_for_quorum,
    'name-more': Person.name_more,
    'restore-partitions': Person.restore_partitions,
    'ask-again': Person.ask_again,
    **dict.fromkeys(('investigate', 'compare', 'by-hand', 'make-readable', 'make-room', 'restore-segments', 'correct-config',
                     'choose-log'), Person.give_up),
    'change-owner': Person.change_owner,
    'change-files': Person.change_files,
    'correct-node-id': Person.correct_node_id,
    'replace-bootstrap': Person.replace_bootstrap,
    'align-voters': Person.align_voters,
    'restore-voters': Person.restore_voters,
    'set-quorum': Person.set_quorum,
    'set-voters': Person.set_voters,
    'change-release': Person.change_release,
    'salvage': Person.salvage,
    'recover': Person.recover,
    'recover-if-lost': Person.recover_if_lost,
    'elect-unclean': Person.elect_unclean,
    # The person accepts no loss.
    'accept-start': Person.read,
    'stop': Person.stop,
    'start': Person.start,
    'start-recovered': Person.start_recovered,
    'format': Person.run_as_kafka,
    'format-and-start': Person.format_and_start,
    'add-voter': Person.run,
    'widen-voters': Person.widen_voters,
    'copy-log': Person.copy_log,
    'release-hold': Person.keep_hold,
    'cure-cause': Person.cure_cause,
}
