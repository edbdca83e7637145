# SPDX-License-Identifier: Apache-2.0
"""model_cluster.py: makes up a cluster with a past, writes its disks and settings, and gives it accidents."""
import copy
import json
import shutil
from dataclasses import dataclass, field

from kit import accidents, made, model_kafka
from kit.batches import batch
from kit.hosts import SERVERS, VOTERS, Hosts, NoPlan, port, voters_setting
from kit.model_kafka import batches_in, messages_in, users_in
from kit.person import Person

SEGMENT = f'{0:020}.log'


def partition_of(name):
    topic, _, number = name.rpartition('-')
    return topic, int(number)


def voter_records(directories):
    return made.dynamic_voters(directories, lambda node: (b'localhost', port(node)))


@dataclass
class Disk:
    log: list = field(default_factory=list)  # of (end offset, epoch, bytes)
    epoch: int = 0
    leader: int = -1
    folders: dict = field(default_factory=dict)  # the topic id and the batches, with their epochs, by name


class Cluster(Hosts):
    def __init__(self, lot, home, most_nodes=9, first_id=1):
        super().__init__(home, {})
        self.lot, self.is_dynamic = lot, lot.random() < 0.5
        voters = list(range(first_id, first_id + lot.choice([size for size in (1, 3, 3, 3, 5) if size <= most_nodes])))
        others = list(range(11, 11 + min(lot.choice((0, 0, 1, 2, 3)), most_nodes - len(voters))))
        self.voters, self.brokers = voters, others if others and lot.random() < 0.6 else voters + others
        self.directory_ids = {node: b'\x11' + lot.randbytes(15) for node in voters + others}
        self.disks = {node: Disk() for node in self.directory_ids}
        self.committed, self.partitions, self.acknowledged, self.earlier = [], {}, set(), []
        self.time, self.accidents, self.backup = made.TIME, [], None
        for epoch in range(1, lot.randint(3, 5)):
            self.run_epoch(epoch)
        for node in self.disks:
            self.make_settings(node, voters)
            self.write(node, self.disks[node])
        if lot.random() < 0.25:
            self.write_backup(lot.choice(self.earlier)[1])

    # ---- the past ----

    def append(self, disk, values=(), controls=()):
        self.time += 1000
        offset = disk.log[-1][0] if disk.log else 0
        data = (made.control_batch(controls, offset, disk.epoch, self.time) if controls else
                batch(values, offset=offset, time=self.time, epoch=disk.epoch))
        disk.log = [*disk.log, (offset + len(controls or values), disk.epoch, data)]

    def replicate(self, leader, up):
        """Brokers fetch everything, and so does a majority."""
        for node in {*up, *self.brokers}:
            self.disks[node].log, self.disks[node].epoch, self.disks[node].leader = leader.log, leader.epoch, leader.leader
        self.committed = leader.log

    def make_topic(self, leader):
        name, uuid = f't{len(self.partitions)}', b'\x22' + self.lot.randbytes(15)
        replicas = self.lot.sample(self.brokers, min(len(self.brokers), self.lot.choice((1, 3, 3))))
        directories = [self.directory_ids[node] for node in replicas]
        self.append(leader, [made.topic(name, uuid), made.partition(uuid, 0, replicas, replicas, 0, directories)])
        self.partitions[f'{name}-0'] = [uuid, replicas, 0]

    def make_user(self, leader):
        self.append(leader, [made.quota(json.dumps([['user', f'user-{self.time}.']]))])

    def move_leader(self, leader):
        partition = self.partitions[self.lot.choice(list(self.partitions))]
        self.append(leader, [made.partition_leader(partition[0], 0, self.lot.choice(partition[1]))])
        partition[2] += 1

    def produce(self):
        for name, (uuid, replicas, epoch) in self.partitions.items():
            before = self.disks[replicas[0]].folders.get(name, (uuid, []))[1]
            message = f'{name} {len(before)}'.encode()
            self.acknowledged.add(message)
            folder = uuid, [*before, (epoch, batch([message], offset=len(before), epoch=epoch))]
            for node in replicas:
                self.disks[node].folders = {**self.disks[node].folders, name: folder}

    def run_epoch(self, epoch):
        up = self.lot.sample(self.voters, self.lot.randint(len(self.voters) // 2 + 1, len(self.voters)))
        up = self.voters if epoch == 1 else sorted({*up, *(node for node in self.voters if node in self.brokers)})
        node = max(self.lot.sample(up, len(up)), key=lambda each: [last[1::-1] for last in self.disks[each].log[-1:]])
        leader = self.disks[node]
        leader.epoch, leader.leader = epoch, node
        first = voter_records({voter: self.directory_ids[voter] for voter in self.voters}) * (self.is_dynamic and epoch == 1)
        self.append(leader, controls=[made.leader_change(node, self.voters), *first])
        if epoch == 1:
            self.append(leader, [made.feature('metadata.version', 21),
                                 *(made.broker(each, False, self.directory_ids[each]) for each in self.brokers)])
            self.make_topic(leader)
        for _ in range(self.lot.randint(1, 3)):
            self.lot.choice((self.make_topic, self.make_user, self.move_leader))(leader)
            self.replicate(leader, up)
            self.produce()
            self.earlier.append(({each: copy.copy(disk) for each, disk in self.disks.items()}, self.committed))
        self.acknowledged |= users_in(data for _, _, data in self.committed)
        if len(self.voters) > 1 and self.lot.random() < 0.3:
            self.make_user(leader)

    # ---- disks and settings ----

    def path(self, node):
        return self.home / f'node-{node}'

    def make_settings(self, node, voters):
        roles = ['broker'] * (node in self.brokers) + ['controller'] * (node in voters)
        listeners = {'broker': f'PLAINTEXT://localhost:{port(node) + 5000}', 'controller': f'CONTROLLER://localhost:{port(node)}'}
        self.settings[node] = {
            'node.id': str(node), 'process.roles': ','.join(roles), 'log.dirs': str(self.path(node)), 'log.retention.ms': '-1',
            'listeners': ','.join(listeners[role] for role in roles), 'controller.listener.names': 'CONTROLLER',
            **({SERVERS: ','.join(f'localhost:{port(voter)}' for voter in voters)} if self.is_dynamic else
               {VOTERS: voters_setting(voters)})}

    def write_bootstrap(self, node, directories):
        made.write_metadata(self.path(node), f'{0:020}-{0:010}.checkpoint', made.checkpoint(voter_records(directories), [], 0))

    def write_log(self, node, disk, voters):
        state = {'leaderId': disk.leader, 'leaderEpoch': disk.epoch, 'votedId': -1, 'data_version': int(self.is_dynamic)}
        state |= {'votedDirectoryId': 'A' * 22} if self.is_dynamic else {
            'clusterId': '', 'appliedOffset': 0, 'currentVoters': [{'voterId': voter} for voter in voters]}
        made.write_metadata(self.path(node), SEGMENT, b''.join(data for _, _, data in disk.log))
        made.write_metadata(self.path(node), 'quorum-state', json.dumps(state).encode())
        if self.is_dynamic and node in self.voters:
            self.write_bootstrap(node, {voter: self.directory_ids[voter] for voter in self.voters})

    def format(self, node, directory):
        shutil.rmtree(self.path(node), ignore_errors=True)
        made.write_node(self.path(node), node, directory)
        (self.path(node) / 'bootstrap.checkpoint').write_bytes(made.checkpoint([], [made.feature('metadata.version', 21)], 0))

    def write(self, node, disk):
        self.format(node, self.directory_ids[node])
        self.write_log(node, disk, self.voters)
        for name, (uuid, batches) in disk.folders.items():
            epochs = [epoch for epoch, _ in batches]
            made.write_folder(self.path(node) / name, uuid, {epoch: epochs.index(epoch) for epoch in epochs})
            (self.path(node) / name / SEGMENT).write_bytes(b''.join(data for _, data in batches))
        if node in self.brokers:
            made.write_offsets(self.path(node) / 'replication-offset-checkpoint',
                               {partition_of(name): len(batches) for name, (_, batches) in disk.folders.items()})

    def write_backup(self, log):
        self.backup = self.home / 'backup'
        made.write_metadata(self.backup, SEGMENT, b''.join(data for _, _, data in log))
        (self.backup / 'fetch.json').write_text(json.dumps({
            'version': 1, 'clusterId': made.CLUSTER, 'controllers': [], 'leader': 1, 'leaderEpoch': log[-1][1], 'startOffset': 0,
            'highWatermark': log[-1][0], 'endOffset': log[-1][0], 'lastEpoch': log[-1][1]}))

    def on_disks(self):
        """Returns what was acknowledged, and is in a sound batch of some disk."""
        logs = [batch for path in self.home.glob(f'*/{made.METADATA}/*.log') for batch in batches_in([path]) if batch]
        messages = [messages_in(folder) for folder in self.home.glob('node-*/t*')]
        return self.acknowledged & users_in(value for batch in logs for value in batch.values).union(*messages)

    # ---- what the person needs ----

    def outcomes(self, groups):
        nodes = {node: model_kafka.read_node(self.path(node), settings) for node, settings in self.settings.items()}
        return model_kafka.outcomes([[nodes[node] for node in group if nodes.get(node)] for group in groups])

    def gets_leader(self, groups):
        return all(outcome.leader is not None for outcome in self.outcomes(groups))

    def lost_brokers(self):
        return [node for node in self.brokers if node not in self.settings]

    def replace_host(self, node, voters):
        self.make_settings(node, voters)

    def restore_voters(self, voters):
        """A person who has added voters may stand by that."""
        added = {*self.settings} - {*self.disks} - {*voters}
        is_alike = len({settings[VOTERS] for settings in self.settings.values()}) == 1
        if added and is_alike and self.lot.random() < 0.5:
            return False
        if added == {*self.settings}:
            raise NoPlan('restore-voters')
        for node in added:
            del self.settings[node]
        return super().restore_voters(voters)

    # ---- accidents: one that does not apply returns False ----

    def delete_log(self, node):
        accidents.delete_log(self.lot, [self.path(node)])

    def corrupt_log(self, node):
        path = self.path(node) / made.METADATA / SEGMENT
        log = self.disks[node].log
        if not path.exists() or path.stat().st_size != sum(len(data) for _, _, data in log):
            return False
        hit = self.lot.randrange(len(log) - 1)
        return path.write_bytes(b''.join(data[:-1] + b'x' if n == hit else data for n, (_, _, data) in enumerate(log)))

    def has_lost_partitions(self, node):
        """With a log, such a volume looks like a copy of the log alone."""
        return self.disks[node].folders and not any(self.path(node).glob('t*'))

    def restore_log(self, node):
        if self.has_lost_partitions(node):
            return False
        return self.write_log(node, self.lot.choice(self.earlier)[0][node], self.voters)

    def restore_all_logs(self, _node):
        disks = self.lot.choice(self.earlier)[0]
        for node in self.disks.keys() & self.settings.keys():
            if not self.has_lost_partitions(node):
                self.write_log(node, disks[node], self.voters)

    def restore_volume(self, node):
        self.write(node, self.lot.choice(self.earlier)[0][node])

    def replace_volume(self, node):
        self.format(node, b'\x33' + self.lot.randbytes(15))

    def format_standalone(self, node):
        if not self.is_dynamic or node not in self.voters:
            return False
        self.delete_log(node)
        self.format(node, self.directory_ids[node])
        return self.write_bootstrap(node, {node: self.directory_ids[node]})

    def lose_host(self, node):
        if len(self.settings) < 2:
            return False
        del self.settings[node]
        return shutil.rmtree(self.path(node))

    def zero_vote(self, node):
        path = self.path(node) / made.METADATA / 'quorum-state'
        return path.exists() and path.write_bytes(bytes(100))

    def some_folder(self, node):
        return self.lot.choice(sorted(self.path(node).glob('t*-0')) or [None])

    def put_folder_aside(self, node):
        folder = self.some_folder(node)
        return bool(folder) and folder.rename(f'{folder}.{self.lot.randbytes(16).hex()}-stray')

    def delete_folder(self, node):
        return len([*self.path(node).glob('t*-0')]) > 1 and shutil.rmtree(self.some_folder(node))

    def delete_topic_id(self, node):
        folder = self.some_folder(node)
        return bool(folder) and (folder / 'partition.metadata').unlink(missing_ok=True)

    def name_only_itself(self, node):
        if self.is_dynamic or node not in self.voters or len(self.voters) == 1:
            return False
        return self.settings[node].update({VOTERS: voters_setting([node])})

    def add_voters(self, _node):
        voters = [*self.voters, self.voters[-1] + 1, self.voters[-1] + 2]
        if self.is_dynamic or len(voters) > 5 or voters[-1] in self.settings:
            return False
        for node in voters[-2:]:
            self.format(node, b'\x44' + self.lot.randbytes(15))
        for node in {*self.settings, *voters[-2:]}:
            self.make_settings(node, voters)
        return True

    def suffer(self):
        count = self.lot.randint(1, 3)
        while len(self.accidents) < count:
            accident, node = self.lot.choice(ACCIDENTS), self.lot.choice(sorted(self.disks.keys() & self.settings.keys()) or [-1])
            if node < 0:
                return
            if accident(self, node) is not False:
                self.accidents.append((accident.__name__, node))


ACCIDENTS = (Cluster.delete_log, Cluster.corrupt_log, Cluster.corrupt_log, Cluster.restore_log, Cluster.restore_all_logs,
             Cluster.restore_volume, Cluster.replace_volume, Cluster.format_standalone, Cluster.lose_host, Cluster.zero_vote,
             Cluster.put_folder_aside, Cluster.delete_folder, Cluster.delete_topic_id, Cluster.name_only_itself,
             Cluster.add_voters)


def make_person(lot, cluster):
    """Every other one shows kmeta only a part of the disks at first."""
    nodes, shows_all = sorted(cluster.settings), lot.random() < 0.5
    shown = lot.sample(nodes, len(nodes) if shows_all else lot.randint(1, len(nodes)))
    person = Person(cluster, shown, ['backup'] * bool(cluster.backup), has_settings=True)
    person.shows_settings = shows_all or lot.random() < 0.5
    return person
