# SPDX-License-Identifier: Apache-2.0
"""varied_cluster.py: a cluster with more kinds of records and files than the model of Kafka can judge."""
from kit import made
from kit.model_cluster import SEGMENT, Cluster, partition_of

NAMES = ('t0', 't1', 't2', 't-changelog', '__consumer_offsets', '__transaction_state', '__remote_log_metadata', 't' * 249)
SETTINGS = (('retention.ms', '5000'), ('retention.bytes', '9'), ('cleanup.policy', 'compact'), ('remote.storage.enable', 'true'),
            ('min.insync.replicas', '2'), ('segment.bytes', '100'), ('local.retention.ms', '7'), ('retention.ms', '-1'))
DEFAULTS = (('log.retention.ms', '9000'), ('log.cleanup.policy', 'compact'), ('min.insync.replicas', '2'))
SERVER_SETTINGS = (('remote.log.storage.system.enable', 'true'), ('remote.log.storage.system.enable', 'false'),
                   ('offsets.topic.num.partitions', '2'), ('transaction.state.log.min.isr', '1'), ('log.retention.hours', '5'),
                   ('allow.everyone.if.no.acl.found', 'true'), ('sasl.mechanism.inter.broker.protocol', 'SCRAM-SHA-512'),
                   ('authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'))


class VariedCluster(Cluster):
    def __init__(self, lot, home):
        self.next_producer, self.behind = 0, set()
        self.extra = dict(lot.sample(SERVER_SETTINGS, lot.randrange(3)))
        super().__init__(lot, home, lot.choice((1, 2, 3, 4, 5, 6)), lot.randrange(2))

    def make_topic(self, leader):
        name, uuid = self.lot.choice(NAMES[:3] * 2 + NAMES), b'\x22' + self.lot.randbytes(15)
        records = [*self.forget_topic(name), made.topic(name, uuid)]
        for number in range(self.lot.choice((1, 1, 2, 3))):
            replicas = self.lot.sample(self.brokers, min(len(self.brokers), self.lot.randint(1, 3)))
            isr = replicas[:self.lot.choice((1, 3, 3, 3))]
            records.append(made.partition(uuid, number, replicas, isr, 0, [self.directory_ids[node] for node in replicas]))
            self.behind |= {(uuid, number, node) for node in replicas[len(isr):]}
            self.partitions[f'{name}-{number}'] = [uuid, replicas, 0]
        self.append(leader, records + [made.config(2, name, *pair) for pair in self.lot.sample(SETTINGS, self.lot.randrange(3))])

    def forget_topic(self, topic):
        """Returns the record that removes it. Some folders stay, as on a broker that was down."""
        names = [name for name in self.partitions if partition_of(name)[0] == topic]
        for disk in self.disks.values():
            disk.folders = {name: folder for name, folder in disk.folders.items() if name not in names or self.lot.random() < 0.2}
        return [made.remove_topic(uuid) for uuid in {self.partitions.pop(name)[0] for name in names}]

    def move_leader(self, leader):
        name = self.lot.choice(list(self.partitions))
        uuid, replicas, _ = self.partitions[name]
        self.append(leader, [made.partition_leader(uuid, partition_of(name)[1], replicas[0])])
        self.partitions[name][2] += 1

    def make_user(self, leader):
        """Makes any record that is about no partition."""
        self.next_producer += 1000
        node = self.lot.choice(self.brokers)
        self.append(leader, [made.producer_ids(node, self.next_producer), self.lot.choice((
            made.NO_OP, made.NO_OP, made.fence(node), made.feature('eligible.leader.replicas.version', 1),
            made.feature('metadata.version', 25), made.config(4, '', *self.lot.choice(DEFAULTS))))])

    def produce(self):
        for name, (uuid, replicas, epoch) in self.partitions.items():
            for node in replicas:
                old_id, batches = self.disks[node].folders.get(name, (uuid, []))
                is_behind = (uuid, partition_of(name)[1], node) in self.behind and self.lot.random() < 0.5
                if old_id == uuid and not is_behind:
                    batches = [*batches, (epoch, made.message(len(batches), epoch, self.next_producer - 1))]
                self.disks[node].folders = {**self.disks[node].folders, name: (old_id, batches)}

    def make_settings(self, node, voters):
        super().make_settings(node, voters)
        self.settings[node] |= self.extra

    def write(self, node, disk):
        super().write(node, disk)
        for name, (_, batches) in disk.folders.items():
            self.write_segments(self.path(node) / name, [data for _, data in batches])
        if disk.folders and self.lot.random() < 0.5:
            (self.path(node) / '.kafka_cleanshutdown').touch()
        if disk.folders:
            made.write_offsets(self.path(node) / 'recovery-point-offset-checkpoint',
                               {partition_of(name): self.lot.randint(0, len(each[1])) for name, each in disk.folders.items()})

    def write_segments(self, folder, batches):
        (folder / SEGMENT).unlink()
        for base in range(0, len(batches) or 1, 2):
            (folder / f'{base:020}.log').write_bytes(b''.join(batches[base:base + 2]))
            (folder / f'{base:020}.index').touch()
        made.write_producers(folder, len(batches), self.next_producer - 1)
