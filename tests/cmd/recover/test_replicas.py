# SPDX-License-Identifier: Apache-2.0
"""Holds the leaders of kmeta-recover against a model of Kafka's loader.

Any replica may be behind, on a branch, or harmed. The disks are given as directories, as tar files with their members in any
order, and as archives of kmeta-collect; all must give the same answer."""
import re
import struct
import tarfile
from collections import Counter, namedtuple
from functools import cache
from pathlib import Path

from kit import made
from kit.batches import batch
from kit.commands import kmeta, kmeta_json
from kit.trials import lots

NODES, PARTITIONS, UUID = (1, 2, 3), 24, bytes(range(16))
HARMS = ('torn', 'flipped', 'zeroed', 'preallocated', 'expired', 'trimmed', 'emptied', 'no index')
# Replicas are ranked as these tuples are. "start" is negative, and 0 unless segments were removed by hand.
Rank = namedtuple('Rank', 'epoch end is_whole start')
seen = Counter()


@cache
def message(offset, epoch):
    return struct.pack('>qii', offset, len(body(offset)) + 4, epoch) + body(offset)


@cache
def body(offset):
    return batch([bytes(offset * 7919 % 3000)])[16:]


def rank_of(log, start=0):
    return Rank(log[-1] if log else -1, len(log), True, -start)


class Replica:
    """`log` has the leader epoch of each offset."""

    def __init__(self, lot, log, has_crashed):
        self.log, self.harm = log, lot.choice(HARMS) if lot.random() < 0.4 else None
        self.bases = [0, *sorted(lot.sample(range(1, len(log)), 2))]
        self.synced, self.hit = lot.randrange(len(log)), lot.randrange(len(log))
        self.tail = self.rank = rank_of(log)
        # Kafka checks whole segments, from the one with the recovery point on.
        checked_from = max(base for base in self.bases if base <= self.synced) if has_crashed else len(log)
        if self.harm in ('flipped', 'zeroed') and self.hit >= checked_from:
            self.rank = rank_of(log[:self.hit])
        elif self.harm in ('flipped', 'zeroed') and self.bases[-1] <= self.hit < len(log) - (self.harm == 'zeroed'):
            # After a clean stop Kafka keeps the batches after a corrupt one. kmeta looks for that in the last segment.
            self.rank = self.rank._replace(is_whole=False)
        if self.harm == 'torn' or (self.harm == 'zeroed' and self.hit == len(log) - 1):
            self.tail = rank_of(log[:-1])
            self.rank = min(self.rank, self.tail)
        elif self.harm == 'trimmed':
            self.tail = self.rank = rank_of(log, self.bases[-1])
        elif self.harm == 'emptied':
            self.tail = self.rank = rank_of([])

    def harmed(self, offset):
        data = message(offset, self.log[offset])
        if self.harm == 'torn' and offset == len(self.log) - 1:
            return data[:-1 - self.hit]
        if offset == self.hit and self.harm in ('flipped', 'zeroed'):
            return data[:-1] + b'x' if self.harm == 'flipped' else bytes(len(data))
        return data + bytes(70000) * (self.harm == 'preallocated' and offset == len(self.log) - 1)

    def write_segment(self, folder, base, end):
        data, index, indexed = b'', b'', 0
        for offset in range(base, end):
            if len(data) - indexed > 4096:
                index, indexed = index + struct.pack('>ii', offset - base, len(data)), len(data)
            data += self.harmed(offset)
        (folder / f'{base:020}.log').write_bytes(data)
        if self.harm != 'no index':
            (folder / f'{base:020}.index').write_bytes(index + bytes(8192 * (end % 2)))

    def write(self, folder):
        log, segments = self.log, list(zip(self.bases, [*self.bases[1:], len(self.log)], strict=True))
        starts = {epoch: log.index(epoch) for epoch in log}
        if self.harm == 'expired':
            segments, starts = [(len(log), len(log))], {log[-1]: len(log)}
        made.write_folder(folder, UUID, starts)
        for base, end in {'trimmed': segments[-1:], 'emptied': []}.get(self.harm, segments):
            self.write_segment(folder, base, end)


def make_cluster(lot, home):
    """Returns the replicas of each partition, by node."""
    has_crashed = {node: lot.random() < 0.7 for node in NODES}
    partitions = []
    for _ in range(PARTITIONS):
        old = [0] * lot.randint(6, 20)
        whole = old + [lot.randint(1, 3)] * lot.randint(1, 25)
        shapes = [whole, whole, whole, whole[:lot.randint(4, len(whole))], old + [0] * lot.randint(1, 30)]
        partitions.append({node: Replica(lot, lot.choice(shapes), has_crashed[node]) for node in NODES})
    for node in NODES:
        disk = home / f'node-{node}'
        made.write_node(disk, node)
        for number, replicas in enumerate(partitions):
            replicas[node].write(disk / f'orders-{number}')
        made.write_offsets(disk / 'recovery-point-offset-checkpoint',
                           {('orders', number): replicas[node].synced for number, replicas in enumerate(partitions)})
        made.write_offsets(disk / 'replication-offset-checkpoint', {('orders', number): 0 for number in range(PARTITIONS)})
        if not has_crashed[node]:
            (disk / '.kafka_cleanshutdown').touch()
    return partitions


def pack(lot, home, form, node):
    disk = f'node-{node}'
    if form == 'collect':
        kmeta('collect', '-q', f'--out={form}-{node}.tar', disk, cwd=home)
    elif form == 'tar':
        paths = sorted((home / disk).rglob('*'))
        with tarfile.open(home / f'{form}-{node}.tar', 'w', format=tarfile.USTAR_FORMAT) as archive:
            for path in lot.sample(paths, len(paths)):
                archive.add(path, path.relative_to(home), recursive=False)
    return disk if form == 'directory' else f'{form}-{node}.tar'


def recover(home, name, *arguments):
    """Returns the ISR of each partition, the partitions that are named as cut and as trimmed, and whether all was checked."""
    done = kmeta('recover', '-v', '--voters=1', f'--out={name}', *arguments, cwd=home, statuses=(1,))
    state = kmeta_json('image', home / name)[0]['topics']['orders']['partitions']
    named = [{int(number) for line in re.findall(f'^lost: .*{words}.*', done.stdout, re.MULTILINE)
              for number in re.findall(r'orders-(\d+)', line)} for words in ('the longest replica has a corrupt', 'old segments')]
    return [set(state[str(number)]['isr']) for number in range(PARTITIONS)], *named, 'not checked' not in done.stdout


def best_of(ranks):
    return {node for node, rank in ranks.items() if rank == max(ranks.values())}


def hold(partitions, answer, unchecked):
    isrs, cut, trimmed, is_checked = answer
    assert is_checked
    for number, replicas in enumerate(partitions):
        best = best_of({node: one.rank for node, one in replicas.items()})
        leader, where = replicas[min(best)], (number, {node: vars(one) for node, one in replicas.items()})
        assert isrs[number] == best, (isrs[number], where)
        assert unchecked[number] == best_of({node: one.tail for node, one in replicas.items()}), where
        assert (number in cut) == any(one.tail[:2] > leader.rank[:2] for one in replicas.values()), where
        has_older = any(one.rank.end and one.rank.start > leader.rank.start and one.harm != 'expired'
                        for one in replicas.values())
        assert (number in trimmed) == (has_older or not leader.rank.is_whole), where
        seen.update(one.harm or 'sound' for one in replicas.values())
        seen.update(cut=number in cut, mustLeadTrimmed=has_older, checksumsDecide=unchecked[number] != best)


def test_the_best_replicas_lead_whatever_is_harmed_in_every_form_of_the_disks():
    for number, lot in lots(5, fewest=5):
        home = Path(f'cluster-{number}')
        partitions = make_cluster(lot, home)
        disks = {form: [pack(lot, home, form, node) for node in NODES] for form in ('directory', 'tar', 'collect')}
        answers = {form: recover(home, f'new-{form}', *paths) for form, paths in disks.items()}
        skipped = {form: recover(home, f'skipped-{form}', '--skip-checksums', *paths)[0] for form, paths in disks.items()}
        for form in disks:
            hold(partitions, answers[form], skipped[form])
    assert set(+seen) >= {'cut', 'mustLeadTrimmed', 'checksumsDecide', 'expired', 'preallocated'}
