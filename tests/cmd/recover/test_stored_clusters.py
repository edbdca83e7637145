# SPDX-License-Identifier: Apache-2.0
"""Gives accidents to the disks of real clusters, and does what kmeta prints.

The clusters of testdata/clusters crashed or were shut down in turn. They have the ELR, several directories, and topics that were
made again. The person must come to a start at which no log can win, and no replica can lead, without acknowledged records that
some disk has. Only the state of a log is taken from kmeta."""
import json
import shutil
from collections import Counter
from functools import cache

from kit import accidents
from kit.accidents import replicas_on
from kit.batches import METADATA, batches, split
from kit.commands import TESTDATA, kmeta, run
from kit.hosts import Hosts, NoPlan
from kit.person import Person
from kit.trials import IS_BRIEF, lots, told


@cache
def spans_in(segment):
    return [(batch.epoch, batch.offset, batch.end) for batch in split(segment)]


def spans(folder):
    """Yields the epoch, first offset and end of each batch. Most segments are the same in every trial."""
    for path in folder.glob('*.log'):
        yield from spans_in(path.read_bytes())


def newness(home):
    checkpoints = (path.stem.split('-') for path in home.glob(f'{METADATA}/*.checkpoint'))
    return max([(0, 0), *((epoch, end) for epoch, _, end in spans(home / METADATA)),
                *((int(epoch), int(end)) for end, epoch in checkpoints)])


@cache
def loaded_state(_files, home):
    return json.loads(kmeta('image', '-o', 'json', home, statuses=None).stdout or '{}')


def state_of(home):
    files = hash(tuple(path.read_bytes() for path in sorted(home.glob(f'{METADATA}/0*'))))
    return {'topics': {}, **(loaded_state(files, home) if newness(home)[1] else {})}


def begin_at(batch):
    """Deletes what its folder has before a batch, as retention does."""
    rest = batch.path.read_bytes()[batch.position:]
    for path in batch.path.parent.glob('0*'):
        if path.suffix != '.checkpoint' and int(path.name[:20]) <= batch.offset:
            path.unlink()
    batch.path.with_name(f'{batch.offset:020}.log').write_bytes(rest)
    (batch.path.parent / 'leader-epoch-checkpoint').unlink()


class Cluster(Hosts):
    def __init__(self, lot, source, home):
        self.lot, self.source = lot, source
        truth, self.ending = json.loads((source / 'truth.json').read_text()), lot.choice(('crash', 'in-turn'))
        shutil.copytree(source / self.ending, home)
        self.expired = Counter()
        self.voters, self.is_dynamic = truth['voters'], truth['layout'] == 'split'
        self.disks = {int(node): [home / name for name in names] for node, names in truth['homes'].items()}
        super().__init__(home, {node: {'process.roles': 'controller' if node in self.voters else 'broker',
                                       'log.dirs': ','.join(map(str, disks))} for node, disks in self.disks.items()})
        self.topics = state_of(max((disks[0] for disks in self.disks.values()), key=newness))['topics']
        self.committed = sorted(newness(self.disks[node][0]) for node in self.voters)[len(self.voters) // 2][1]
        self.acknowledged = {(name, number): offset + 1 for name, number, offset, *_ in sorted(truth['records'][self.ending])}

    def offsets_on(self, node, name, number):
        folders = (disk / f'{name}-{number}' for disk in self.disks[node])
        return {offset for folder in folders if any(spans(folder)) and
                self.topics[name]['topicId'] in (folder / 'partition.metadata').read_text()
                for _, first, end in spans(folder) for offset in range(first, end)}

    def replicas_of(self, name, number):
        return self.topics[name]['partitions'][str(number)]['replicas']

    def still_there(self):
        """Returns the acknowledged offsets that some replica has, and that have expired on none, for each partition."""
        offsets = {key: {offset for node in self.replicas_of(*key) for offset in self.offsets_on(node, *key)
                         if self.expired[f'{key[0]}-{key[1]}'] <= offset < end} for key, end in self.acknowledged.items()}
        return {key: found for key, found in offsets.items() if found}

    # ---- time goes by ----

    def expire_log(self, _lot, disks):
        disk = disks[0]
        *_, before, last = (batch for batch in batches(disk / METADATA) if batch.offset <= self.committed)
        kmeta('recover', f'--out={disk / METADATA}/{last.offset:020}-{before.epoch:010}.checkpoint', f'{disk}@{last.offset}',
              statuses=(0, 1))
        begin_at(last)

    def expire_records(self, lot, disks):
        for folder in replicas_on(disks):
            found = [*batches(folder)]
            first = lot.choice(found[:len(found) // 2 + 1])
            self.expired[folder.name] = max(self.expired[folder.name], first.offset)
            begin_at(first)

    # ---- accidents ----

    def old_node(self, lot, disks):
        moment = lot.choice(('first', 'second', 'crash')[:2 + (self.ending == 'in-turn')])
        for disk in disks:
            shutil.rmtree(disk)
            shutil.copytree(self.source / moment / disk.name, disk)

    def old_volume(self, lot, disks):
        self.old_node(lot, [lot.choice(disks)])

    def delete_all_logs(self, lot, _disks):
        for disks in self.disks.values():
            accidents.delete_log(lot, disks)

    # ---- what a start can lose ----

    def can_win(self, node, up):
        own, ends = self.disks[node][0], {voter: newness(self.disks[voter][0]) for voter in up}
        named = {int(voter): entry['voterDirectoryId'] for voter, entry in (state_of(own).get('voters') or {}).items()}
        votes = [voter for voter in up if ends[voter] <= ends[node] and
                 (not named or named.get(voter, '?') in (self.disks[voter][0] / 'meta.properties').read_text())]
        return (node in votes and 2 * len(votes) > len(named or self.voters) and
                bool(named or ends[node][1] or not self.is_dynamic))

    def losses(self, wanted, first=None):
        """`first` start before the others; None: in any order. No order decides which replica leads."""
        up = [node for node in self.voters if first is None or node in first]
        winners = [node for node in up if self.can_win(node, up)]
        lost = [] if winners else ['no majority starts']
        for node in winners:
            topics = state_of(self.disks[node][0])['topics']
            for (name, number), offsets in wanted.items():
                is_there = topics.get(name, {}).get('topicId') == self.topics[name]['topicId']
                if not (partition := is_there and topics[name]['partitions'].get(str(number))):
                    lost.append(f'or, to keep node {node} lacks {name}-{number}')
                    continue
                leaders = {each for key in ('isr', 'eligibleLeaderReplicas', 'lastKnownElr') for each in partition.get(key) or ()}
                lost += [f'node {each} may lead {name}-{number}' for each in leaders
                         if offsets - self.offsets_on(each, name, number)]
        return lost

    def gets_leader(self, _groups):
        return any(self.can_win(node, self.voters) for node in self.voters)

    def topic_ids(self):
        return [topic['topicId'] for topic in self.topics.values()]


def follow(cluster):
    """Returns the nodes that start first, None for any order, or [] if no replica has all records."""
    person = Person(cluster, types=True)
    try:
        person.work(rounds=3)
    except NoPlan as said:
        assert str(said) == 'restore-segments'
        return []
    *earlier, last = person.answers
    assert all(answer['steps'][-1]['kind'] == 'ask-again' for answer in earlier), 'a change is not followed by a question'
    assert not person.status or last.get('startFirst'), f'a dead end: {last["verdict"]}'
    return last['startFirst'] if person.status else None


def hold(cluster):
    lot, seen = cluster.lot, Counter([cluster.ending])
    ageing = [(how, node) for how in (cluster.expire_log, cluster.expire_records) if lot.random() < 0.4
              for node in cluster.disks if lot.random() < 0.7]
    possible = (accidents.new_volume, accidents.new_node, cluster.old_volume, cluster.old_node, accidents.delete_log,
                cluster.delete_all_logs, accidents.delete_folder, accidents.cut_tail, accidents.delete_first_segment,
                accidents.delete_middle_segment, accidents.lose_watermarks)
    suffered = [(lot.choice(possible), lot.choice([*cluster.disks])) for _ in range(lot.choice((0, 1, 1, 2, 2, 3)))]
    for how, node in ageing + suffered:
        cluster.story.append(f'{how.__name__} {node}')
        seen[how.__name__] = 1
        how(lot, cluster.disks[node])
    wanted = cluster.still_there()
    seen.update(saved=bool(cluster.losses(wanted)))
    first = follow(cluster)
    seen.update('asked' if '--topics=' in line else 'recovery' for line in cluster.story if line.startswith('$ kmeta recover'))
    if first == []:
        assert any(all(offsets - cluster.offsets_on(node, *key) for node in cluster.replicas_of(*key))
                   for key, offsets in wanted.items()) or any(cluster.expired.values()), 'a replica has all records'
        return seen + Counter(stopped=1)
    lost = cluster.losses(wanted, first)
    assert not lost, lost
    assert suffered or not (first or seen['recovery']), 'a false alarm'
    assert seen['recovery'] < 2, 'a second recovery'
    return seen + Counter(ordered=bool(first))


def test_no_start_loses_records_that_a_disk_has(tmp_path, without_sync):
    seen, sources = Counter(), []
    for archive in sorted(TESTDATA.glob('clusters/*.tar.gz')):
        sources.append(tmp_path / archive.name.removesuffix('.tar.gz'))
        sources[-1].mkdir()
        run('tar', '-xf', archive, '-C', sources[-1])
    situations = {'saved', 'crash', 'in-turn'}
    # These take dozens of trials to meet.
    if not IS_BRIEF:
        situations |= {'ordered', 'asked', 'expire_log', 'expire_records', 'delete_first_segment', 'delete_middle_segment',
                       'lose_watermarks'}
    for number, lot in lots(100, lambda: set(seen) >= situations):
        cluster = Cluster(lot, sources[number % len(sources)], tmp_path / f'trial-{number}')
        with told(number, cluster.story):
            seen.update(+hold(cluster))
        shutil.rmtree(cluster.home)
    assert set(seen) >= situations
