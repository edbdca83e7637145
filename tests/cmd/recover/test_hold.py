# SPDX-License-Identifier: Apache-2.0
"""Holds the settings that kmeta-recover writes against random changes of settings.

After an earlier point, topics and the cluster change their settings, and topics are made, tiered and compacted. Whether the
state is that of the point, a backup of it, or none, no topic may keep less than at the end, and the release must give each its
own values back."""
import json
import re
from collections import Counter
from pathlib import Path

from kit import made
from kit.batches import batch
from kit.commands import kmeta
from kit.trials import lots

NODES, ALL, TIERED, POLICY = (1, 2, 3), 9 * 10**18, 'remote.storage.enable', 'cleanup.policy'
UNCLEAN = 'unclean.leader.election.enable'
# For each setting of a topic: that of the brokers, what their files have, and values to choose from.
SETTINGS = {'retention.ms': ('log.retention.ms', '500', ('-1', '10', '1000')),
            'retention.bytes': ('log.retention.bytes', '500', ('-1', '10', '1000')),
            'min.compaction.lag.ms': ('log.cleaner.min.compaction.lag.ms', '500', ('10', '1000')),
            POLICY: ('log.cleanup.policy', 'delete', ('delete', 'compact')),
            UNCLEAN: (UNCLEAN, 'false', ('true', 'false'))}
seen = Counter()


def in_force(settings, topic):
    """`settings` has those of each topic, and under '' those of the cluster."""
    return {name: settings.get(topic, {}).get(name, settings[''].get(of_brokers, of_files))
            for name, (of_brokers, of_files, _) in SETTINGS.items()}


def keeps_as_much(new, old):
    def number(values, name):
        return min(int(values[name]) % 2**63, ALL)
    deletes_nothing = all(number(new, name) == ALL for name in SETTINGS if name not in (POLICY, UNCLEAN))
    return (all(number(new, name) >= number(old, name) for name in SETTINGS if name not in (POLICY, UNCLEAN)) and
            (new[POLICY] == old[POLICY] or deletes_nothing) and new[UNCLEAN] in ('false', old[UNCLEAN]))


class Cluster:
    def __init__(self, lot, home):
        self.lot, self.home, self.settings, self.ids = lot, home, {'': {}}, {}
        first = [made.feature('metadata.version', 25), *(made.broker(node, False) for node in NODES),
                 *self.create(*(f'old{n}' for n in range(8))), *self.change(14)]
        self.earlier, self.point = {name: dict(own) for name, own in self.settings.items()}, 1 + len(first)
        second = [*self.create('new0', 'new1', 'new2'), *self.change(6)]
        self.tiered = set(lot.sample(sorted(self.ids), lot.choice((0, 3))))
        for topic in sorted(self.tiered):
            second += [self.set(topic, TIERED, 'true'), self.set(topic, POLICY, 'delete')]
        second += self.create('__remote_log_metadata') if self.tiered else []
        head = made.control_batch([made.leader_change(1, [1])], 0, 1) + batch(first, offset=1)
        made.write_metadata(home / 'backup', f'{0:020}.log', head)
        for node in NODES:
            self.write_disk(home / f'node-{node}', node)
            self.write_disk(home / f'whole-{node}', node)
            made.write_metadata(home / f'whole-{node}', f'{0:020}.log', head + batch(second, offset=self.point))

    def create(self, *topics):
        for topic in topics:
            self.ids[topic], self.settings[topic] = self.lot.randbytes(16), {}
        return [record for topic in topics
                for record in (made.topic(topic, self.ids[topic]), made.partition(self.ids[topic], 0, NODES, NODES, 0))]

    def set(self, topic, name, value):
        self.settings[topic][name] = value
        if value is None:
            del self.settings[topic][name]
        return made.config(2 if topic else 4, topic, name, value)

    def change(self, count):
        for _ in range(count):
            topic, name = self.lot.choice(sorted(self.settings)), self.lot.choice(sorted(SETTINGS))
            yield self.set(topic, name if topic else SETTINGS[name][0], self.lot.choice((None, *SETTINGS[name][2])))

    def compacted(self):
        return {topic for topic in self.ids if topic[0] != '_' and in_force(self.settings, topic)[POLICY] == 'compact'}

    def write_disk(self, disk, node):
        """Each replica of a tiered topic has its own first segment."""
        made.write_node(disk, node)
        (disk / '.kafka_cleanshutdown').touch()
        for topic, uuid in self.ids.items():
            start = self.lot.randint(0 if node == 3 else 1, 3) * (topic in self.tiered)
            made.write_folder(disk / f'{topic}-0', uuid, {0: 0})
            (disk / f'{topic}-0/{start:020}.log').write_bytes(b''.join(made.message(at, 0, -1) for at in range(start, 5)))
        # A topic that the state compacts takes this sign too.
        made.write_offsets(disk / 'log-start-offset-checkpoint',
                           {(topic, 0): 0 for topic in self.tiered if in_force(self.earlier, topic)[POLICY] == 'compact'})
        made.write_offsets(disk / 'cleaner-offset-checkpoint', {(topic, 0): 0 for topic in self.compacted()})

    def kmeta(self, *words, status=0):
        return kmeta(*words, cwd=self.home, statuses=(status,)).stdout

    def recover(self, out, *addresses, status=0):
        """Returns the settings as written, and as released."""
        self.kmeta('recover', '--voters=1', f'--out={out}', *addresses, status=status)
        self.kmeta('verify', out)
        state = json.loads(self.kmeta('image', '-o', 'json', out))
        assert all(len(topic['partitions']['0']['isr']) == 3 for topic in state['topics'].values())
        written = {'': {}, **state['configs'].get('broker', {}), **state['configs'].get('topic', {})}
        released, script = {name: dict(own) for name, own in written.items()}, self.home / out / 'release.sh'
        text = script.read_text() if script.exists() else ''
        for topic, name, value in re.findall(r'^\tsetting configs/topic/(\S+)/(\S+) \S+ (\S+)', text, re.MULTILINE):
            released[topic][name] = value[1:]
            if value == 'unset':
                del released[topic][name]
        return written, released


def hold_state(c, written, released, kind):
    for topic in (topic for topic in c.ids if topic[0] != '_'):
        end, own = in_force(c.settings, topic), released.get(topic, {})
        assert keeps_as_much(in_force(written, topic), end), f'{c.home}, {kind}: {topic} may lose records'
        assert (TIERED in written.get(topic, {})) == (TIERED in own) == (topic in c.tiered), (c.home, kind, topic)
        tiers = {TIERED: 'true', POLICY: 'delete'} if topic in c.tiered else {}
        if kind == 'none' or (kind == 'backup' and topic not in c.earlier):
            assert own == {POLICY: end[POLICY], 'retention.ms': '-1', 'retention.bytes': '-1', **tiers}, (c.home, kind, topic)
            seen['compacted'] += end[POLICY] == 'compact'
        else:
            assert own == {**c.earlier.get(topic, c.settings[topic]), **tiers}, (c.home, kind, topic, own)
        if kind == 'point':
            is_held = written.get(topic, {}) != own
            assert not is_held or (c.settings[topic], c.settings['']) != (own, c.earlier['']), (c.home, topic)
            seen['held' if is_held else 'free'] += 1
            seen['byDefault'] += is_held and c.settings[topic] == own
        seen['tiered'] += topic in c.tiered


def test_no_topic_of_random_clusters_keeps_less_than_before_and_the_release_gives_its_values_back():
    for number, lot in lots(8, fewest=8):
        c = Cluster(lot, Path(f'cluster-{number}'))
        disks, whole = [f'node-{node}' for node in NODES], [f'whole-{node}' for node in NODES]
        hold_state(c, *c.recover('old', 'backup', *disks), 'backup')
        hold_state(c, *c.recover('bare', *disks, status=1), 'none')
        hold_state(c, *c.recover('earlier', f'whole-1@{c.point}', *whole[1:]), 'point')
        own = {name: values for name, values in c.settings.items() if values or not name}
        assert c.recover('current', *whole) == (own, own), c.home
    assert set(+seen) >= {'held', 'free', 'byDefault', 'tiered', 'compacted'}


def test_an_unregistered_leader_is_removed_only_where_no_unclean_election_can_follow():
    for node in NODES:
        made.write_node(Path(f'node-{node}'), node)
        for topic in 'orders', '__consumer_offsets', f'alone{node}':
            folder = Path(f'node-{node}/{topic}-0')
            made.write_folder(folder, topic.encode().ljust(16)[:16], {0: 0})
            (folder / f'{0:020}.log').write_bytes(made.message(0, 0, -1))
    for out, options, expected in (('older', ['--metadata-version=3.9'], {'orders', '__consumer_offsets'}),
                                   ('newer', ['--metadata-version=4.0-IV0'], set()),
                                   ('unheld', ['--metadata-version=3.9', '--no-hold'], set())):
        kmeta('recover', '--voters=1', f'--out={out}', *options, *(f'node-{node}' for node in NODES), statuses=(1,))
        state = json.loads(kmeta('image', '-o', 'json', out).stdout)
        assert {name for name, topic in state['topics'].items() if topic['partitions']['0']['leader'] < 0} == expected
        assert all(state['configs']['topic'][name][UNCLEAN] == 'false' for name in expected)


def test_no_topic_keeps_less_whatever_shapes_the_result():
    for number, lot in lots(6, fewest=6):
        c = Cluster(lot, Path(f'cluster-{number}'))
        paths = [f'configs/topic/{topic}/{name}' if topic else f'configs/broker/(default)/{name}'
                 for topic, own in c.settings.items() for name in own if name != TIERED]
        for n, words in enumerate((['--ignore=config', 'whole-1'], ['--only=topic,partition', 'whole-1'], [f'whole-1@{c.point}'],
                                   *([f'--ignore={",".join(lot.sample(paths, 3))}', 'whole-1'] for _ in range(4)))):
            done = kmeta('recover', f'--out=new-{n}', *words, cwd=c.home, statuses=(0, 1))
            state = json.loads(c.kmeta('image', '-o', 'json', f'new-{n}'))
            written = {'': {}, **state['configs'].get('broker', {}), **state['configs'].get('topic', {})}
            for topic in (topic for topic in state['topics'] if topic[0] != '_'):
                assert keeps_as_much(in_force(written, topic), in_force(c.settings, topic)), (c.home, words, topic)
            loses_tiers = any(TIERED not in written.get(topic, {}) for topic in c.tiered & state['topics'].keys())
            assert ('unless you restore' in done.stdout) == loses_tiers, (c.home, words)
            assert state['topics'].keys() == c.ids.keys(), (c.home, words)
            if 'held (retention suspended), so that' in done.stdout:
                exact = kmeta('recover', '-n', '--exact', *words, cwd=c.home, statuses=(0, 1))
                assert 'without the retention hold' in exact.stdout
                assert exact.returncode == 1
