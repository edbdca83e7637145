#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""stored_clusters.py SEED TRIALS [FIRST]: gives accidents to the disks of real clusters, and does what kmeta prints.

The clusters of testdata/clusters crashed or were shut down in turn. They have the ELR, several directories, and topics that were
made again. The person must come to a start at which no log can win, and no replica can lead, without acknowledged records that
some disk has. Only the state of a log is taken from kmeta. It works in the current directory, and prints what occurred."""
import json
import os
import random
import re
import shutil
import struct
import subprocess
import sys
from collections import Counter, namedtuple
from functools import cache
from pathlib import Path

from kit.made import METADATA, text_of

Batch = namedtuple('Batch', 'path position offset end epoch')
FOLDERS = '[a-z]*-[0-9]'


def batches(folder):
    for path in sorted(folder.glob('*.log')):
        data, at = path.read_bytes(), 0
        while at + 61 <= len(data):
            offset, size, epoch, last = struct.unpack_from('>qii7xi', data, at)
            if size < 49 or at + 12 + size > len(data):
                break
            yield Batch(path, at, offset, offset + last + 1, epoch)
            at += 12 + size


def newness(home):
    checkpoints = (path.stem.split('-') for path in home.glob(f'{METADATA}/*.checkpoint'))
    return max([(0, 0), *((batch.epoch, batch.end) for batch in batches(home / METADATA)),
                *((int(epoch), int(end)) for end, epoch in checkpoints)])


@cache
def loaded_state(_files, home):
    done = subprocess.run(['kmeta-image', '-o', 'json', home], capture_output=True, check=False)
    return json.loads(done.stdout or '{}')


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


class Cluster:
    def __init__(self, lot, source, home):
        self.lot, self.source, self.home, self.story = lot, source, home, []
        truth, self.ending = json.loads((source / 'truth.json').read_text()), lot.choice(('crash', 'in-turn'))
        shutil.copytree(source / self.ending, home)
        self.expired = Counter()
        self.voters, self.is_dynamic = truth['voters'], truth['layout'] == 'split'
        self.disks = {int(node): [home / name for name in names] for node, names in truth['homes'].items()}
        self.topics = state_of(max((disks[0] for disks in self.disks.values()), key=newness))['topics']
        self.committed = sorted(newness(self.disks[node][0]) for node in self.voters)[len(self.voters) // 2][1]
        self.acknowledged = {(name, number): offset + 1 for name, number, offset, *_ in sorted(truth['records'][self.ending])}

    def folders(self, node):
        return [folder for disk in self.disks[node] for folder in sorted(disk.glob(FOLDERS)) if any(batches(folder))]

    def offsets_on(self, node, name, number):
        return {offset for folder in self.folders(node) if folder.name == f'{name}-{number}' and
                self.topics[name]['topicId'] in (folder / 'partition.metadata').read_text()
                for batch in batches(folder) for offset in range(batch.offset, batch.end)}

    def replicas_of(self, name, number):
        return self.topics[name]['partitions'][str(number)]['replicas']

    def still_there(self):
        """Returns the acknowledged offsets that some replica has, and that have expired on none, for each partition."""
        offsets = {key: {offset for node in self.replicas_of(*key) for offset in self.offsets_on(node, *key)
                         if self.expired[f'{key[0]}-{key[1]}'] <= offset < end} for key, end in self.acknowledged.items()}
        return {key: found for key, found in offsets.items() if found}

    # ---- time goes by ----

    def expire_log(self, node):
        disk = self.disks[node][0]
        *_, before, last = (batch for batch in batches(disk / METADATA) if batch.offset <= self.committed)
        self.shell(f'kmeta-snapshot -q --out={disk / METADATA}/{last.offset:020}-{before.epoch:010}.checkpoint '
                   f'{disk}@{last.offset}')
        begin_at(last)

    def expire_records(self, node):
        for folder in self.folders(node):
            found = [*batches(folder)]
            first = self.lot.choice(found[:len(found) // 2 + 1])
            self.expired[folder.name] = max(self.expired[folder.name], first.offset)
            begin_at(first)

    # ---- accidents ----

    def format(self, disk):
        text = re.sub('directory.id=.*', 'directory.id=' + text_of(b'\x10' + self.lot.randbytes(15)),
                      (disk / 'meta.properties').read_text())
        for path in [*disk.iterdir()]:
            if path.name != 'bootstrap.checkpoint':
                (shutil.rmtree if path.is_dir() else Path.unlink)(path)
        (disk / 'meta.properties').write_text(text)

    def restore(self, disks):
        moment = self.lot.choice(('first', 'second', 'crash')[:2 + (self.ending == 'in-turn')])
        for disk in disks:
            shutil.rmtree(disk)
            shutil.copytree(self.source / moment / disk.name, disk)

    def new_volume(self, node):
        self.format(self.lot.choice(self.disks[node]))

    def new_node(self, node):
        for disk in self.disks[node]:
            self.format(disk)

    def old_volume(self, node):
        self.restore([self.lot.choice(self.disks[node])])

    def old_node(self, node):
        self.restore(self.disks[node])

    def delete_log(self, node):
        shutil.rmtree(self.disks[node][0] / METADATA, ignore_errors=True)

    def delete_all_logs(self, _node):
        for node in self.disks:
            self.delete_log(node)

    def delete_folder(self, node):
        if self.folders(node):
            shutil.rmtree(self.lot.choice(self.folders(node)))

    def cut_tail(self, node):
        if self.folders(node):
            batch = self.lot.choice([*batches(self.lot.choice(self.folders(node)))][-3:])
            os.truncate(batch.path, batch.position + self.lot.choice((0, 20)))

    def delete_segment(self, node, number):
        """Each batch of a replica gets a segment, and somebody deletes one that is not the last."""
        folders = [folder for folder in self.folders(node)
                   if len([*batches(folder)]) > 2 and (folder / 'leader-epoch-checkpoint').exists()]
        found = [*batches(self.lot.choice(folders))] if folders else []
        for batch in reversed(found):
            rest = batch.path.read_bytes()[batch.position:]
            os.truncate(batch.path, batch.position)
            batch.path.with_name(f'{batch.offset:020}.log').write_bytes(rest)
        if found:
            found[number].path.with_name(f'{found[number].offset:020}.log').unlink()

    def delete_first_segment(self, node):
        self.delete_segment(node, 0)

    def delete_middle_segment(self, node):
        self.delete_segment(node, -2)

    def lose_watermarks(self, node):
        path = self.lot.choice(self.disks[node]) / 'replication-offset-checkpoint'
        if path.exists() and self.lot.random() < 0.5:
            path.write_bytes(bytes(path.stat().st_size))
        else:
            path.unlink(missing_ok=True)

    # ---- what a start can lose ----

    def can_win(self, node, up):
        own = self.disks[node][0]
        named = {int(voter): entry['voterDirectoryId'] for voter, entry in (state_of(own).get('voters') or {}).items()}
        votes = [voter for voter in up if newness(self.disks[voter][0]) <= newness(own) and
                 (not named or named.get(voter, '?') in (self.disks[voter][0] / 'meta.properties').read_text())]
        return (node in votes and 2 * len(votes) > len(named or self.voters) and
                bool(named or newness(own)[1] or not self.is_dynamic))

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
                    lost.append(f'the log of node {node} lacks {name}-{number}')
                    continue
                leaders = {each for key in ('isr', 'eligibleLeaderReplicas', 'lastKnownElr') for each in partition.get(key) or ()}
                lost += [f'node {each} may lead {name}-{number}' for each in leaders
                         if offsets - self.offsets_on(each, name, number)]
        return lost

    # ---- the person ----

    def shell(self, command):
        done = subprocess.run(command, shell=True, cwd=self.home, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              check=False)
        self.story.append(f'$ {command}: {done.returncode} {done.stderr[:600]}')
        return done

    def run_step(self, command, seen):
        """The person knows the controllers, and which topic was the last of its name."""
        if command.startswith('kmeta snapshot') and '--voters' not in command:
            command += f' --voters={",".join(map(str, self.voters))}'
        chosen = []
        while name := re.search(r'which topic had the name (\S+) last',
                                self.shell(command + f' --topics={",".join(chosen)}' * bool(chosen)).stderr):
            assert self.topics[name[1]]['topicId'] not in chosen, 'the id does not decide'
            chosen.append(self.topics[name[1]]['topicId'])
        seen.update(recovery=command.startswith('kmeta snapshot'), asked=bool(chosen))

    def follow(self, seen):
        """Returns the nodes that start first, None for any order, or [] if no replica has all records."""
        for _ in range(3):
            done = self.shell('kmeta-info -o json ' + ' '.join(disk.name for disks in self.disks.values() for disk in disks))
            summary = json.loads(done.stdout.splitlines()[-1])['summary']
            commands = [step['command'] for step in summary['steps'] if step['command']]
            if summary['first'].startswith('no replica has all records'):
                return []
            if not done.returncode or not commands:
                assert not done.returncode or summary.get('startFirst'), f'a dead end: {summary["verdict"]}'
                return summary['startFirst'] if done.returncode else None
            assert summary['steps'][-1]['text'] == 'run kmeta again', 'a change is not followed by a question'
            for command in commands:
                self.run_step(command, seen)
        raise AssertionError('the steps never end')


ACCIDENTS = (Cluster.new_volume, Cluster.new_node, Cluster.old_volume, Cluster.old_node, Cluster.delete_log,
             Cluster.delete_all_logs, Cluster.delete_folder, Cluster.cut_tail, Cluster.delete_first_segment,
             Cluster.delete_middle_segment, Cluster.lose_watermarks)


def hold(cluster):
    lot, seen = cluster.lot, Counter([cluster.ending])
    ageing = [(how, node) for how in (Cluster.expire_log, Cluster.expire_records) if lot.random() < 0.4
              for node in cluster.disks if lot.random() < 0.7]
    accidents = [(lot.choice(ACCIDENTS), lot.choice([*cluster.disks])) for _ in range(lot.choice((0, 1, 1, 2, 2, 3)))]
    for how, node in ageing + accidents:
        cluster.story.append(f'{how.__name__} {node}')
        seen[how.__name__] = 1
        how(cluster, node)
    wanted = cluster.still_there()
    seen.update(saved=bool(cluster.losses(wanted)))
    first = cluster.follow(seen)
    if first == []:
        assert any(all(offsets - cluster.offsets_on(node, *key) for node in cluster.replicas_of(*key))
                   for key, offsets in wanted.items()) or any(cluster.expired.values()), 'a replica has all records'
        return seen + Counter(stopped=1)
    lost = cluster.losses(wanted, first)
    assert not lost, lost
    assert accidents or not (first or seen['recovery']), 'a false alarm'
    assert seen['recovery'] < 2, 'a second recovery'
    return seen + Counter(ordered=bool(first))


def main(seed, trials, first=0):
    seen, sources = Counter(), []
    for archive in sorted(Path(os.environ['TESTDATA'], 'clusters').glob('*.tar.gz')):
        sources.append(Path(archive.name.removesuffix('.tar.gz')).absolute())
        sources[-1].mkdir(exist_ok=True)
        subprocess.run(['tar', '-xf', archive, '-C', sources[-1]], check=True)
    for number in range(int(first), int(first) + int(trials)):
        cluster = Cluster(random.Random(f'{seed} {number}'), sources[number % len(sources)], Path(f'trial-{number}').absolute())
        try:
            seen += hold(cluster)
            shutil.rmtree(cluster.home)
        except AssertionError as error:
            print(f'trial {number}, {cluster.source.name}, {cluster.ending}: {error}', *cluster.story, sep='\n  ',
                  file=sys.stderr)
            seen['broken'] += 1
    print(json.dumps(seen))
    return seen['broken'] > 0


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
