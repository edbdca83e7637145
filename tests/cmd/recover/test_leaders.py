# SPDX-License-Identifier: Apache-2.0
"""Holds the leaders that kmeta-recover chooses against random replicas.

Each cluster has a backup of its metadata, after which partitions change leaders, fall behind, branch, move and are made."""
import re
import sys
from collections import Counter
from pathlib import Path

from kit import made
from kit.batches import batch
from kit.commands import kmeta, kmeta_json
from kit.trials import lots

seen = Counter()


class Partition:
    """A log is a list of (leader epoch, producer id), one for each offset."""

    def __init__(self, lot, brokers, is_known):
        self.is_known, self.epoch = is_known, lot.randrange(3)
        self.replicas = lot.sample(brokers, lot.randint(1, 3))
        self.isr = lot.sample(self.replicas, lot.randint(1, len(self.replicas)))
        log = [(self.epoch, 0)] * lot.randrange(3)
        self.logs = {node: log[:None if node in self.isr else lot.randint(0, len(log))] for node in self.replicas}
        epoch = self.epoch
        for _ in range(lot.randrange(4)):
            epoch += lot.choice((1, 1, 2, 300000))
            self.lead(lot, brokers, epoch)

    def lead(self, lot, brokers, epoch):
        """A follower that is away keeps its branch, which may be the longer one."""
        leader = lot.choice(sorted(self.logs))
        log = self.logs[leader] = self.logs[leader] + [(epoch, lot.randrange(1 << 45))] * lot.choice((0, 1, 1, 2, 7))
        for node in set(self.logs) - {leader}:
            if lot.random() < 0.4:
                self.logs[node] = log[:max(0, len(log) - lot.choice((0, 0, 1, 2)))]
        if lot.random() < 0.2:
            del self.logs[lot.choice(sorted(self.logs))]
            self.logs[lot.choice(brokers)] = log

    def best_among(self, nodes):
        ends = {node: (log[-1][0] if log else -1, len(log)) for node, log in self.logs.items() if node in nodes}
        return {node for node in ends if ends[node] == max(ends.values())}


def write_replica(lot, folder, uuid, log):
    made.write_folder(folder, uuid, {epoch: [entry[0] for entry in log].index(epoch) for epoch, _ in log})
    roll = lot.choice((0, 0, len(log), lot.randint(0, len(log))))
    messages = [made.message(offset, *entry) for offset, entry in enumerate(log)]
    torn = made.message(len(log), 1 << 30, 0)[:lot.choice((0, 0, 20, 70))]
    (folder / f'{0:020}.log').write_bytes(b''.join(messages[:roll]))
    (folder / f'{roll:020}.log').write_bytes(b''.join(messages[roll:]) + torn)


class Cluster:
    def __init__(self, lot, home):
        self.home, self.brokers, self.has_elr = home, list(range(1, lot.randint(4, 6))), lot.random() < 0.5
        self.fenced = {node for node in self.brokers if lot.random() < 0.2}
        self.partitions = {}
        records = [made.feature('metadata.version', 25), made.feature('eligible.leader.replicas.version', self.has_elr),
                   *(made.broker(node, node in self.fenced) for node in self.brokers)]
        for node in self.brokers:
            made.write_node(home / f'node-{node}', node)
        for name, known in ('old', 16), ('grown', 2), ('late', 0):
            uuid = lot.randbytes(16)
            records += [made.topic(name, uuid)] * bool(known)
            for number in range(max(known, 4)):
                one = self.partitions[name, number] = Partition(lot, self.brokers, number < known)
                records += [made.partition(uuid, number, one.replicas, one.isr, one.epoch)] * one.is_known
                for node, log in one.logs.items():
                    write_replica(lot, home / f'node-{node}' / f'{name}-{number}', uuid, log)
        for node in self.brokers:
            made.write_offsets(home / f'node-{node}/replication-offset-checkpoint', dict.fromkeys(self.partitions, 0))
        made.write_metadata(home / 'backup', f'{0:020}.log',
                            made.control_batch([made.leader_change(1, [1])], 0, 1) + batch(records, offset=1))

    def recover(self, name, *arguments):
        done = kmeta('recover', '-v', '--voters=1', f'--out={name}', *arguments, cwd=self.home, statuses=(0, 1))
        kmeta('verify', self.home / name)
        state, = kmeta_json('image', self.home / name)
        risks = re.search(r'^at risk: (.*): an incomplete replica', done.stdout, re.MULTILINE)
        return state, set(re.findall(r'([a-z]+)-(\d+)', risks[1] if risks else '')), done.returncode


def hold_partition(one, result, given, only_one_leads):
    best, isr = one.best_among(given), set(result['isr'])
    assert isr and isr <= best, f'{best} have the most'
    assert only_one_leads or isr == best, f'{best} have the most'
    assert not result.get('eligibleLeaderReplicas') and not result.get('lastKnownElr')
    seen['behind'] += best != set(one.logs) & given
    seen['branched'] += max(len(one.logs[node]) for node in set(one.logs) & given) > len(one.logs[min(best)])
    seen['moved'] += one.is_known and set(one.logs) != set(one.replicas)


def hold_state(cluster, recovered, given, has_backup, absent=frozenset()):
    """`absent` are brokers that will start too, although their disks were not given."""
    state, risks, status = recovered
    assert status == (bool(risks) or not has_backup) or len(given) < len(cluster.brokers), status
    assert not risks or (absent and status == 1), risks
    for (name, number), one in cluster.partitions.items():
        logs = [log for node, log in one.logs.items() if node in given]
        if not logs:
            continue
        result = state['topics'][name]['partitions'][str(number)]
        try:
            assert set(one.logs) & given <= set(result['replicas'])
            assert result['leaderEpoch'] > max(one.epoch * one.is_known, 0, *(epoch for log in logs for epoch, _ in log))
            assert result['partitionEpoch'] > one.epoch
            assert all(state['nextProducerId'] > log[-1][1] for log in logs if log)
            may_be_elsewhere = not one.is_known or set(one.logs) & given - set(one.replicas)
            assert ((name, str(number)) in risks) == bool(absent and (may_be_elsewhere or absent & set(one.replicas)))
            seen['atRisk'] += (name, str(number)) in risks
            if not one.is_known or not absent & set(one.replicas):
                hold_partition(one, result, given, has_backup and cluster.has_elr and bool(cluster.fenced))
                # Without the backup no broker is registered, and the level is one that Kafka 3.x runs.
                assert result['leader'] in (result['isr'] if has_backup or len(result['replicas']) == 1 else [-1])
        except AssertionError as error:
            sys.exit(f'{cluster.home}, disks {given}: {name}-{number} {vars(one)} became {result}: {error!r}')


def test_only_the_most_advanced_of_random_replicas_may_lead():
    for number, lot in lots(8, fewest=8):
        cluster = Cluster(lot, Path(f'cluster-{number}'))
        everyone, some = set(cluster.brokers), cluster.brokers[:-1]
        disks = [f'node-{node}' for node in cluster.brokers]
        hold_state(cluster, cluster.recover('all', 'backup', *lot.sample(disks, len(disks))), everyone, True)
        hold_state(cluster, cluster.recover('bare', *disks), everyone, False)
        hold_state(cluster, cluster.recover('some', '--force', 'backup', *disks[:-1]), set(some), True, everyone - set(some))
        keeping = f'--keep-brokers={",".join(map(str, some))}'
        hold_state(cluster, cluster.recover('kept', keeping, 'backup', *disks), set(some), True)
    assert set(+seen) >= {'behind', 'branched', 'moved', 'atRisk'}
