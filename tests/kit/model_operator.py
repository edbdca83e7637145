# SPDX-License-Identifier: Apache-2.0
"""model_operator.py: a person who does what kmeta prints, with its real scripts. A sentence that is unknown here fails."""
import json
import os
import re
import subprocess

from kit import model_kafka as kafka
from kit.made import METADATA
from kit.model_cluster import SERVERS, VOTERS, voters_setting

ROUNDS = 8


class AskAgain(Exception):  # noqa: N818 (it is no error)
    pass


class NoPlan(Exception):  # noqa: N818 (kmeta has said so)
    pass


def numbers(text):
    return [int(number) for number in re.findall(r'\d+', text)]


class Operator:
    """The person shows kmeta some nodes at first, and all of them when it asks for more."""

    def __init__(self, cluster, shown, shows_settings):
        self.cluster, self.shown, self.shows_settings, self.story = cluster, shown, shows_settings, []
        self.order, self.waiting, self.has_changed = [], [], False

    def shell(self, command, statuses=(0,), **variables):
        done = subprocess.run(['sh', '-c', command], cwd=self.cluster.home, text=True, capture_output=True,
                              stdin=subprocess.DEVNULL, env={**os.environ, **variables}, check=False)
        self.story.append(f'$ {command}')
        assert done.returncode in statuses, f'a command failed: [{done.stdout}{done.stderr}]'
        return done.stdout

    def arguments(self):
        settings = [f'--config={self.cluster.write_settings(node).name}' for node in self.shown if self.shows_settings]
        return ' '.join([*settings, *(f'node-{node}' for node in self.shown), *['backup'] * bool(self.cluster.backup)])

    def shows_all(self):
        return self.shows_settings and set(self.shown) == set(self.cluster.settings)

    def groups(self):
        """Returns the ids of the nodes that start together. Those that no step names start whenever they like."""
        later = [*self.order[1:], *([node] for node in self.waiting)]
        return [[node for node in self.cluster.settings if not any(node in group for group in later)], *later]

    def outcomes(self):
        nodes = {node: kafka.read_node(self.cluster.path(node), settings) for node, settings in self.cluster.settings.items()}
        return kafka.outcomes([[nodes[node] for node in group if nodes.get(node)] for group in self.groups()])

    def gets_leader(self):
        return all(outcome.leader is not None for outcome in self.outcomes())

    def follow(self, steps):
        self.story += [text for text, _ in steps]
        for text, lines in steps:
            actions = [action for pattern, action in SENTENCES.items() if re.match(pattern, text.removeprefix('otherwise, '))]
            assert len(actions) == 1, f'an unknown sentence: {text}'
            if 'controller.quorum.voters must still name' in text and VOTERS in self.cluster.settings[self.shown[0]]:
                self.set_voters(numbers(text.rsplit('[')[-1]), numbers(text)[:1])
            actions[0](self, text, lines)

    def take_back(self):
        """The script has done what the person would have left until there was a leader."""
        if self.waiting:
            self.shell('sh plan.sh undo')

    def work(self):
        """Returns when the nodes may start."""
        for _ in range(ROUNDS):
            self.order, self.waiting, self.has_changed = [], [], False
            summary = json.loads(self.shell(f'kmeta-info -o json {self.arguments()}', (0, 1)).splitlines()[-1])['summary']
            try:
                self.follow([(step['text'], step['command']) for step in summary['steps']])
                if self.gets_leader():
                    return
                if self.shows_all() and (len(self.shown) == 1 or not {*self.cluster.voters} & {*self.shown}):
                    raise NoPlan('one disk, or those of brokers, do not show that the other voters are gone')
                if not self.waiting:
                    return
                self.take_back()
                self.show_all()
                raise AssertionError('the leader that the steps wait for never comes')
            except AskAgain:
                continue
        raise AssertionError('the same advice comes again')

    # ---- what the sentences ask for ----

    def nothing(self, _text=None, _lines=None):
        pass

    def show_all(self, _text=None, _lines=None):
        if not self.shows_all():
            self.shown, self.shows_settings = sorted(self.cluster.settings), True
            raise AskAgain

    def name_others(self, text, lines):
        """The disks of brokers, or that of one voter, do not show that the others are gone."""
        if not self.gets_leader():
            self.give_up(text, lines)

    def give_up(self, text, _lines):
        self.show_all()
        raise NoPlan(text)

    def ask_again(self, _text, _lines):
        if self.has_changed and not self.waiting:
            raise AskAgain

    def accept_loss(self, text, lines):
        self.show_all()
        if 'lost for good, s' in text:
            self.take_order(text[text.index('lost for good'):], lines)

    def change_files(self, text, _lines):
        """One script makes the changes of all steps."""
        self.waiting += map(int, re.findall(r'^when you see that the quorum has a leader without node (\d+)', text))
        if not self.has_changed:
            self.shell(f'kmeta-info -o sh {self.arguments()} >plan.sh; sh plan.sh')
        self.has_changed = True

    def take_order(self, text, _lines):
        for node in numbers(''.join(re.findall('set leaderId to -1 in the file quorum-state of (.*?), or', text))):
            path = self.cluster.path(node) / METADATA / 'quorum-state'
            path.write_text(re.sub(r'"leaderId": ?\d+', '"leaderId": -1', path.read_text()))
        first, later = re.search(r'start nodes? ([^;]+)(?:; start (.*?)(?: one by one, and)? only when)?', text).groups('')
        others = numbers(later) if 'any other' not in later else self.cluster.settings.keys() - {*numbers(first)}
        self.order = [numbers(first), *([node] for node in others)]

    def look_for_more(self, text, lines):
        self.show_all()
        self.take_order(text, lines)

    def set_voters(self, voters, nodes):
        for node in nodes:
            self.cluster.settings[node].pop(SERVERS, None)
            self.cluster.settings[node][VOTERS] = voters_setting(voters)

    def restore_settings(self, text, _lines):
        """A person who has added voters may stand by that."""
        voters = numbers(text)
        added = {*self.cluster.settings} - {*self.cluster.disks} - {*voters}
        is_alike = len({settings[VOTERS] for settings in self.cluster.settings.values()}) == 1
        if added and is_alike and self.cluster.lot.random() < 0.5:
            return
        if added == {*self.cluster.settings}:
            raise NoPlan('only the added voters are left')
        for node in added:
            del self.cluster.settings[node]
        self.shown = [node for node in self.shown if node not in added] or sorted(self.cluster.settings)
        self.set_voters(voters, self.cluster.settings)
        raise AskAgain

    def make_settings_alike(self, _text, _lines):
        longest = max((settings[VOTERS] for settings in self.cluster.settings.values()), key=len)
        self.set_voters([int(node) for node in re.findall(r'(\d+)@', longest)], self.cluster.settings)
        raise AskAgain

    def recover_if_lost(self, text, lines):
        if not self.gets_leader():
            self.take_back()
            self.recover(text, lines)

    def recover(self, _text, command):
        """A voter whose host is gone gets a new one."""
        self.show_all()
        name = f'new-{len(self.story)}'
        command = re.sub(r' -o sh| >\S+$', '', re.sub(r'--out=\S+', f'--out={name}', command))
        left = [str(node) for node in self.cluster.brokers if node in self.cluster.settings]
        if 0 < len(left) < len(self.cluster.brokers) and 'others with --keep-brokers' in self.shell(f'{command} -n', (0, 1)):
            command += f' --keep-brokers={",".join(left)}'
        self.shell(f'{command} -o sh >{name}.sh', (0, 1))
        voters = numbers(''.join(re.findall(r'--voters=(\S+)', command)))
        for node in set(voters) - set(self.cluster.settings):
            self.cluster.path(node).mkdir(exist_ok=True)
            self.cluster.configure(node, voters)
        self.shown = sorted(self.cluster.settings)
        said = [self.shell(f'sh {name}.sh node-{node}', NODE=str(node)) for node in self.shown][-1]
        self.follow(re.findall(r'^(?:first|then): (.*)\n((?:    .*\n)*)', said, re.MULTILINE))
        raise AskAgain

    def salvage(self, _text, command):
        name = re.search(r'--out=(\S+)', command)[1]
        self.shell(f'rm -rf {name}; {command}; sh {name}.sh')
        raise AskAgain

    def set_quorum(self, text, lines):
        named = numbers(''.join(re.findall(r'^give (nodes? .*) this', text))) or self.cluster.settings
        if VOTERS in lines:
            self.set_voters([int(node) for node in re.findall(r'(\d+)@', lines)], named)


SENTENCES = {
    '(all is well|nothing needs a cure)(?!.*(name the other|follows? the quorum|To elect))': Operator.nothing,
    'if a quorum with a leader has them|stop every node|read new': Operator.nothing,
    r'start nothing yet: no (voter has|order elects)|node \d+ has another directory[^:]*: see ': Operator.nothing,
    # No broker of the model runs.
    'if other brokers lead all of these partitions now': Operator.nothing,
    # The model has no consumer groups.
    '(when the quorum has a leader, )?add brokers, or restart': Operator.nothing,
    # These come after the start.
    r'(when the quorum has a leader, )?(wait until broker|start broker \d+ with its old disk)|when the cluster serves|'
    r'if node \d+ should vote|on node \d+, with its server.properties as CONFIG, remove': Operator.nothing,
    'start nothing yet: (if metadata.log.dir|name controller.quorum.voters)|no majority|name the directory|'
    'the metadata log is in another directory': Operator.show_all,
    'change nothing: no cure|do not start it yet|start nothing yet, and find out which log': Operator.give_up,
    '(all is well|nothing needs a cure).*(name the other|follows? the quorum)': Operator.name_others,
    'run kmeta again': Operator.ask_again,
    'put these folders back|no given disk has these records': Operator.accept_loss,
    r'give these partitions|move (this|these|quorum-state)|when you see that the quorum has a leader|keep node \d+ stopped|'
    r'write meta.properties|do not start node \d+, which would lead': Operator.change_files,
    r'(set leaderId .*; then )?start nodes? [\d, and]+($|;|\.|, then)|nothing needs a cure.*To elect|'
    r'node \d+ has a new directory.id, so it does not vote: s(et|tart)': Operator.take_order,
    'look for node': Operator.look_for_more,
    'change nothing on the disk, and give controller.quorum.voters': Operator.restore_settings,
    'change nothing on the disk, and give all nodes the same': Operator.make_settings_alike,
    'if a majority of the voters is lost|it is a copy by kmeta-fetch': Operator.recover_if_lost,
    '(if none has, )?stop all nodes|if other voters are meant|to keep them|to give every voter|if they are lost for good|'
    'start nothing yet: to keep all records': Operator.recover,
    'salvage the log': Operator.salvage,
    'make sure that every node has this setting|give .* this setting': Operator.set_quorum,
}
