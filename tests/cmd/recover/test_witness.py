# SPDX-License-Identifier: Apache-2.0
"""Recovery holds every topic, unless all brokers' cleanly stopped disks show that it keeps at least as much as they did."""
import contextlib
import fcntl
import json
import re
import shutil
from collections import Counter
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.commands import TESTDATA, environment, kmeta, kmeta_json, run
from kit.replays import unregister
from kit.trials import lots, told

NODES, OFFSETS = (1, 2, 3), '__consumer_offsets'
TOPICS = ('ledger', 'prices', 'events', OFFSETS)
SEGMENT, CLEAN = f'{METADATA}/{0:020}.log', '.kafka_cleanshutdown'
VOTERS = ('1', '1,2,3', 'keep', 'static', f'1@{made.text_of(bytes(range(16)))}@host:9093')
ELECTION = {'leaderId': 1, 'leaderEpoch': 1, 'votedId': -1, 'appliedOffset': 0, 'clusterId': '', 'data_version': 0,
            'currentVoters': [{'voterId': node} for node in NODES]}
# For each config of a topic: that of the brokers, Kafka's default, and values to choose from.
CONFIGS = {'retention.ms': ('log.retention.ms', '604800000', ('-1', '60000', '9999999999')),
           'retention.bytes': ('log.retention.bytes', '-1', ('-1', '1000')),
           'cleanup.policy': ('log.cleanup.policy', 'delete', ('compact', 'delete', 'compact,delete')),
           'min.compaction.lag.ms': ('log.cleaner.min.compaction.lag.ms', '0', ('0', '86400000'))}


def kept(configs, topic):
    """Returns for how long, up to what size, and for how long uncompacted a topic keeps its records."""
    ms, size, policy, lag = (configs.get((topic, name)) or configs.get(('', of_brokers)) or default
                             for name, (of_brokers, default, _) in CONFIGS.items())
    limits = ((ms, 'delete'), (size, 'delete'), (lag, 'compact'))[:2 if topic == OFFSETS else 3]
    return [int(value) if word in policy and 0 <= int(value) < 2**62 else float('inf') for value, word in limits]


class Quorum:
    """Three combined nodes. Each change of a config is a batch of its own."""

    def __init__(self, home, changes):
        ids = {topic: topic.encode().ljust(16)[:16] for topic in TOPICS}
        first = [made.feature('metadata.version', 25), *(made.broker(node, False) for node in NODES),
                 *(record for topic in TOPICS
                   for record in (made.topic(topic, ids[topic]), made.partition(ids[topic], 0, NODES, NODES, 0))),
                 made.config(2, OFFSETS, 'cleanup.policy', 'compact')]
        self.home, self.first, self.end = home, 1 + len(first), 1 + len(first) + len(changes)
        self.head = made.control_batch([made.leader_change(1, NODES)], 0, 1) + batch(first, offset=1)
        self.batches = [batch([made.config(2 if topic else 4, topic, name, value)], offset=self.first + n)
                        for n, (topic, name, value) in enumerate(changes)]
        self.configs = {(OFFSETS, 'cleanup.policy'): 'compact', **{(topic, name): value for topic, name, value in changes}}
        for node in NODES:
            made.write_node(self.disk(node), node)
            (self.disk(node) / CLEAN).touch()
            self.write_log(self.disk(node), self.end)
            made.write_producers(self.disk(node) / METADATA, self.end, 1)
            made.write_metadata(self.disk(node), 'quorum-state', json.dumps(ELECTION).encode())
            for topic in TOPICS:
                made.write_folder(self.disk(node) / f'{topic}-0', ids[topic], {0: 0})
                (self.disk(node) / f'{topic}-0/{0:020}.log').write_bytes(made.message(0, 0, -1))

    def disk(self, node):
        return self.home / f'node-{node}'

    def write_log(self, disk, end):
        made.write_metadata(disk, f'{0:020}.log', self.head + b''.join(self.batches[:end - self.first]))

    def lose_end(self, node, at):
        """The producer snapshot of the last shutdown stays."""
        self.write_log(self.disk(node), at)

    def lag(self, node, at):
        self.lose_end(node, at)
        next((self.disk(node) / METADATA).glob('*.snapshot')).unlink()

    def copy_while_running(self, node, at):
        self.lag(node, at)
        (self.disk(node) / CLEAN).unlink()

    def corrupt(self, node, at):
        data = bytearray((self.disk(node) / SEGMENT).read_bytes())
        data[len(self.head) + sum(map(len, self.batches[:at - self.first + 1])) - 3] ^= 1
        (self.disk(node) / SEGMENT).write_bytes(data)

    def lose_segments(self, node, at):
        shutil.copy(self.home / self.save_snapshot(at), self.disk(node) / METADATA)
        (self.disk(node) / SEGMENT).unlink()

    def save_backup(self, at):
        self.write_log(self.home / 'backup', at)
        return 'backup'

    def save_snapshot(self, at):
        name = f'{at:020}-{1:010}.checkpoint'
        if not (self.home / name).exists():
            self.write_log(self.home / 'source', at)
            self.kmeta('recover', f'--out={name}', 'source')
        return name

    def save_edit(self, at):
        """A snapshot as JSON, without any config."""
        records = kmeta_json('dump', '--batch', self.save_snapshot(at), cwd=self.home)
        for record in records:
            del record['batch']['crc']
        (self.home / 'edited.json').write_text(''.join(json.dumps(r) + '\n' for r in records if r['type'] != 'CONFIG_RECORD'))
        return 'edited.json'

    def kmeta(self, *words, statuses=(0,)):
        return kmeta(*words, cwd=self.home, statuses=statuses)

    def written(self, path='new'):
        state = kmeta_json('image', path, cwd=self.home)[0].get('configs', {})
        return {(resource, name): value for kind in state.values() for resource, own in kind.items()
                for name, value in own.items()}

    def held(self, path='new'):
        return {topic for topic, name in self.written(path) if name == 'max.compaction.lag.ms'}

    def shortened(self):
        written = self.written()
        return [topic for topic in TOPICS if any(new < old for new, old in zip(kept(written, topic), kept(self.configs, topic)))]


# ---- any inputs ----

def random_changes(lot):
    for _ in range(lot.randint(3, 8)):
        topic, name = lot.choice(('', *TOPICS)), lot.choice(sorted(CONFIGS))
        if topic == OFFSETS:
            yield from ((topic, 'cleanup.policy', 'delete'), (topic, 'cleanup.policy', 'compact'))
        else:
            yield topic, name if topic else CONFIGS[name][0], lot.choice((None, *CONFIGS[name][2]))


def random_command(lot, q, story):
    """A majority has every committed record, so at most one voter lags. Copies of running nodes may all be old."""
    def some_offset():
        return lot.randrange(q.first, q.end)

    accident = lot.choice((None, None, q.lose_end, q.corrupt, q.lose_segments, q.copy_while_running))
    lagging, given = lot.choice((None, *NODES)), lot.sample(NODES, lot.choice((0, 1, 1, 2, 3, 3)))
    for node in NODES:
        harm = q.lag if node == lagging else accident if lot.random() < .8 else None
        if harm:
            harm(node, at := some_offset())
            story.append(f'node {node}: {harm.__name__} at {at}')
    savers = (q.save_backup, q.save_snapshot, q.save_edit, *[None] * 3 * bool(given))
    inputs = [f'node-{node}' for node in given]
    if accident == q.copy_while_running and lot.random() < .5:
        for name in inputs:
            run('tar', '-cf', f'{name}.tar', name, cwd=q.home)
        inputs = [f'{name}.tar' for name in inputs]
    if save := lot.choice(savers):
        inputs.append(save(lot.choice((q.end, some_offset()))))
    if given and accident != q.copy_while_running and lot.random() < .2:
        return ['salvage', *inputs]
    inputs[0] += lot.choice(('', '', f'@{some_offset()}'))
    options = lot.sample(('--ignore=config', '--ignore=acl', '--past-holes', '--metadata-version=3.9'), lot.choice((0, 0, 1, 2)))
    options += [f'--voters={lot.choice(VOTERS)}'] * (lot.random() < .6)
    return ['recover', *options, *['--node-id=1', f'--cluster-id={made.CLUSTER}'] * (not given), *inputs]


def test_no_result_keeps_less_than_the_cluster_did():
    seen = Counter()
    for number, lot in lots(300, lambda: len(+seen) == 6 + len(VOTERS)):
        q, story = Quorum(Path(f'trial-{number}'), list(random_changes(lot))), []
        with told(number, story):
            words = random_command(lot, q, story)
            story.append(' '.join(words))
            done = q.kmeta(*words, '--out=new', statuses=(0, 1, 2))
            assert (q.home / 'new').exists() == (done.returncode < 2)
            if done.returncode == 2:
                continue
            lags_alone = [word for word in words if word.startswith('node-')] == [
                f'node-{line[5]}' for line in story if ': lag' in line]
            if words[0] == 'recover':
                assert q.shortened() == []
                seen.update(held=bool(q.held()), free=not q.held(), internal=OFFSETS in q.held(), lagging=lags_alone,
                            copied='copy_while_running' in str(story))
                seen.update(form for form in VOTERS if f'--voters={form}' in words)
            elif q.shortened() and not lags_alone:
                assert done.returncode == 1 or 'retention' in done.stdout + done.stderr
                seen.update(salvage=1)
    assert set(+seen) == {'held', 'free', 'internal', 'lagging', 'copied', 'salvage', *VOTERS}


# ---- each condition of the witness ----

USER_TOPICS = set(TOPICS) - {OFFSETS}
ALL = [f'node-{node}' for node in NODES]


@pytest.fixture
def q():
    return Quorum(Path('quorum'), [('events', 'retention.ms', '60000'), (OFFSETS, 'cleanup.policy', 'delete'),
                                   (OFFSETS, 'cleanup.policy', 'compact'), ('ledger', 'retention.ms', '-1')])


def recover(q, *words, status=0):
    return q.kmeta('recover', '--out=new', *words, statuses=(status,)).stdout


@contextlib.contextmanager
def running(disk):
    with open(disk / '.lock', 'w') as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        yield


@pytest.mark.parametrize('words', [['--voters=1', *ALL], ALL], ids=' '.join)
def test_the_cleanly_stopped_disks_of_all_brokers_need_no_hold(q, words):
    recover(q, *words)
    assert q.written() == q.configs
    assert not (q.home / 'new/release.sh').exists()


def test_a_broker_that_stopped_earlier_needs_no_hold(q):
    q.lag(3, q.first + 1)
    recover(q, *ALL)
    assert q.written() == q.configs


@pytest.mark.parametrize('harm', ['lose_end', 'corrupt', 'lose_segments'])
def test_every_broker_needs_an_intact_log(q, harm):
    getattr(q, harm)(3, q.first + 1)
    assert 'broker 3 has no intact metadata log' in recover(q, *ALL)
    assert q.held() == USER_TOPICS


@pytest.mark.parametrize('words', [['node-1'], ALL[:2], ['--keep-brokers=1,2', *ALL[:2]]], ids=' '.join)
def test_every_broker_must_be_an_input(q, words):
    assert 'not among the inputs' in recover(q, *words, status=int('--keep-brokers=1,2' not in words))
    assert q.held() == USER_TOPICS


def test_every_broker_must_have_shut_down_cleanly(q):
    (q.disk(2) / CLEAN).unlink()
    assert 'broker 2 was not shut down cleanly' in recover(q, *ALL)
    assert q.held() == USER_TOPICS


def append(q, *records):
    for node in NODES:
        with open(q.disk(node) / SEGMENT, 'ab') as log:
            log.write(batch(records, offset=q.end))


def held_with(q, *more):
    shutil.rmtree(q.home / 'new', ignore_errors=True)
    recover(q, '--force', *ALL, *more)
    return q.held()


def test_every_directory_with_partitions_must_be_a_cleanly_stopped_input(q):
    made.write_node(q.home / 'more', 3)
    (q.disk(3) / 'ledger-0').rename(q.home / 'more/ledger-0')
    assert held_with(q) == held_with(q, 'more') == USER_TOPICS
    (q.home / 'more' / CLEAN).touch()
    assert not held_with(q, 'more')


def test_every_registered_directory_must_be_an_input(q):
    """A topic that was created after this log may be on it."""
    append(q, made.broker(3, False, b'more'.ljust(16)))
    made.write_node(q.home / 'more', 3, b'more'.ljust(16))
    assert held_with(q) == held_with(q, 'more') == USER_TOPICS
    (q.home / 'more' / CLEAN).touch()
    assert not held_with(q, 'more')


def test_an_unregistered_broker_with_partitions_must_have_shut_down_cleanly(q):
    append(q, unregister(3, 0))
    assert not held_with(q)
    (q.disk(3) / CLEAN).unlink()
    assert held_with(q) == USER_TOPICS


def test_a_broker_without_replicas_must_be_a_cleanly_stopped_input(q):
    append(q, made.broker(4, False))
    made.write_node(q.disk(4), 4)
    shutil.copytree(q.disk(1) / METADATA, q.disk(4) / METADATA)
    assert held_with(q) == held_with(q, 'node-4') == USER_TOPICS
    (q.disk(4) / CLEAN).touch()
    assert not held_with(q, 'node-4')


@pytest.mark.parametrize('harm', ['lose_end', 'lose_segments'])
@pytest.mark.parametrize('inputs', [['node-1'], ALL], ids=len)
def test_a_lost_end_is_held_and_reported(q, harm, inputs):
    for node in NODES:
        getattr(q, harm)(node, q.end - 1)
    assert f'lost: records from offset {q.end - 1} onward' in recover(q, *inputs, status=1)
    assert q.held() == USER_TOPICS


def test_quorum_state_alone_shows_that_the_segments_are_lost(q):
    q.lag(1, q.end - 1)
    q.lose_segments(1, q.end - 1)
    assert f'lost: records from offset {q.end - 1} onward' in recover(q, 'node-1', status=1)
    assert q.held() == USER_TOPICS


def test_quiet_says_nothing_of_a_hold_that_is_on(q):
    for node in NODES:
        shutil.rmtree(q.disk(node) / METADATA)
    assert not q.kmeta('recover', '-q', '--out=new', q.save_backup(q.end), *ALL).stderr
    assert q.held() == USER_TOPICS


def test_a_corrupt_snapshot_shows_a_lost_end(q):
    q.lag(1, q.end - 1)
    made.write_metadata(q.disk(1), f'{q.end:020}-{1:010}.checkpoint', b'corrupt')
    assert q.kmeta('salvage', '--out=new', 'node-1', statuses=(1,))


def test_a_voter_that_lost_its_end_does_not_count_towards_the_status_of_no_hold(q):
    q.lag(1, q.end - 1)
    q.lag(2, q.end - 2)
    made.write_producers(q.disk(2) / METADATA, q.end - 1, 1)
    recover(q, '--no-hold', 'node-1', 'node-2', status=1)


@pytest.mark.parametrize('voters', VOTERS)
def test_a_lagging_voter_is_no_witness(q, voters):
    q.lag(1, q.end - 1)
    recover(q, f'--voters={voters}', 'node-1', status=1)
    assert q.held() == USER_TOPICS


@pytest.mark.parametrize('save', ['save_backup', 'save_snapshot'])
def test_a_copy_is_no_witness_even_if_it_is_current(q, save):
    recover(q, '--node-id=1', f'--cluster-id={made.CLUSTER}', getattr(q, save)(q.end), status=1)
    assert q.held() == USER_TOPICS


def test_an_earlier_result_is_no_witness(q):
    q.kmeta('recover', '--out=earlier', *ALL)
    recover(q, 'earlier', status=1)
    assert q.held() == USER_TOPICS


def test_a_running_node_and_its_archive_are_no_witness(q):
    with running(q.disk(1)):
        q.kmeta('collect', '--out=running.tar', 'node-1')
        q.kmeta('recover', '--out=live', *ALL)
    q.kmeta('collect', '--out=stopped.tar', 'node-1')
    for name in 'running', 'stopped':
        q.kmeta('recover', f'--out={name}', f'{name}.tar', *ALL[1:])
    assert [q.held(path) for path in ('live', 'running', 'stopped')] == [USER_TOPICS, USER_TOPICS, set()]


def test_logs_that_end_before_another_input_are_no_witness(q):
    for node in NODES:
        q.lag(node, q.end - 1)
    recover(q, *ALL, q.save_backup(q.end))
    assert q.held() == USER_TOPICS


def test_a_log_that_is_older_than_the_partitions_is_no_witness(q):
    (q.disk(1) / f'ledger-0/{0:020}.log').write_bytes(made.message(0, 7, -1))
    assert 'partitions on disk are newer' in recover(q, 'node-1', status=1)
    assert q.held() == USER_TOPICS
    assert 'partitions on disk are newer' in q.kmeta('salvage', '-n', 'node-1', statuses=(1,)).stdout


def test_a_log_whose_only_copy_is_corrupt_before_its_snapshot_is_no_witness(q):
    shutil.copy(q.home / q.save_snapshot(q.end), q.disk(1) / METADATA)
    q.corrupt(1, q.first)
    assert 'may be incomplete' in recover(q, 'node-1', status=1)
    assert q.held() == USER_TOPICS


def test_past_holes_has_no_witness(q):
    q.kmeta('recover', '--out=new', '--past-holes', *ALL)
    assert q.held() == USER_TOPICS


def test_inputs_with_a_copy_of_a_node_are_no_witness(q):
    with open(q.disk(1) / 'meta.properties', 'a') as identity:
        identity.write(f'directory.id={made.text_of(bytes(range(16)))}\n')
    shutil.copytree(q.disk(1), q.home / 'twin')
    assert 'an input is a copy' in recover(q, *ALL, 'twin')
    assert q.held() == USER_TOPICS


def delete_prices(q, *then):
    append(q, made.remove_topic(b'prices'.ljust(16)), *then)


def test_a_deleted_topic_that_a_restart_brings_back_is_held(q):
    delete_prices(q)
    recover(q, '--voters=1', '--topics=prices', f'node-1@{q.end}', *ALL[1:])
    assert q.held() == {'prices'}


def test_a_later_topic_of_the_same_name_is_no_witness(q):
    delete_prices(q, made.topic('prices', b'again'.ljust(16)), made.partition(b'again'.ljust(16), 0, NODES, NODES, 0))
    q.kmeta('recover', '--out=new.checkpoint', f'node-1@{q.end}')
    assert q.held('new.checkpoint') == {'prices'}


def test_only_what_keeps_less_than_the_witness_is_held(q):
    recover(q, '--voters=1', f'node-1@{q.first + 2}', *ALL[1:])
    assert q.held() == {'ledger', OFFSETS}


def test_a_partition_with_records_that_loses_its_replica_is_a_risk(q):
    made.write_folder(q.disk(1) / 'late-0', b'late'.ljust(16), {0: 0})
    for records in 0, 1:
        (q.disk(1) / f'late-0/{0:020}.log').write_bytes(made.message(0, 0, -1) * records)
        assert 'strays: ' in q.kmeta('recover', '--exact', f'--out=new-{records}', 'node-1', statuses=(1,)).stdout
        said = run('sh', f'new-{records}/check.sh', 'node-1', cwd=q.home, statuses=(2,)).stderr
        assert ('strays: ' in said) == records


def test_an_earlier_point_gives_status_1_if_the_later_topics_are_unknown(q):
    for node in NODES:
        q.corrupt(node, q.first + 2)
    assert 'cannot replay them' in recover(q, f'node-1@{q.first + 1}', 'node-2', status=1)


def test_a_conversion_to_a_file_keeps_its_bytes_and_warns(q):
    snapshot = q.save_snapshot(q.end)
    done = kmeta('recover', '-q', '--out=-', snapshot, cwd=q.home, text=False)
    assert done.stdout == (q.home / snapshot).read_bytes()
    assert b'without the retention hold' in done.stderr


@pytest.mark.parametrize('option', ['--exact', '--keep-log', '--no-hold'])
@pytest.mark.parametrize('inputs', [ALL[:1], ALL[:2]], ids=len)
def test_a_mere_lack_of_proof_is_a_risk_without_the_hold(q, option, inputs):
    assert 'at risk: without the retention hold' in recover(q, option, *inputs, status=1)
    assert q.written() == q.configs and [path.name for path in q.home.glob('new/*.sh')] == ['check.sh']


def test_only_a_cluster_id_that_differs_turns_the_hold_off(q):
    q.lose_end(1, q.end - 1)
    recover(q, f'--cluster-id={made.CLUSTER}', 'node-1', status=1)
    q.kmeta('recover', '--out=other', f'--cluster-id={"B" * 21}A', 'node-1')
    assert (q.held(), q.held('other')) == (USER_TOPICS, set())


# ---- salvage ----

def salvage(q, *inputs, status):
    done = q.kmeta('salvage', '-o', 'json', '--out=new', *inputs, statuses=(status,))
    return [step['kind'] for step in json.loads(done.stdout.splitlines()[-1])['summary']['steps']], done.stderr


@pytest.mark.parametrize(('nodes', 'recovers'), [([1], False), ([1, 2], True)])
def test_salvage_of_a_lost_end_leads_to_recover_unless_the_others_have_a_majority(q, nodes, recovers):
    for node in nodes:
        q.lose_end(node, q.end - 1)
    steps, _ = salvage(q, *(f'node-{node}' for node in nodes), status=1)
    assert ('recover-if-lost' in steps, 'change-files' in steps) == (recovers, not recovers)


def test_salvage_warns_about_retention_only_without_a_witness(q):
    assert 'retention' in salvage(q, q.save_backup(q.end), status=0)[1]
    shutil.rmtree(q.home / 'new')
    q.corrupt(1, q.first)
    q.corrupt(2, q.first + 1)
    assert 'retention' not in salvage(q, 'node-1', 'node-2', status=0)[1]


@pytest.mark.parametrize('source', ['backup', 'copy', 'node-2'])
def test_salvage_of_an_emptied_node_leads_to_recover_unless_another_node_has_records(q, source):
    q.save_backup(q.end - 1)
    shutil.copytree(q.disk(1), q.home / 'copy')
    shutil.rmtree(q.disk(1) / METADATA)
    (q.disk(1) / METADATA).mkdir()
    steps, _ = salvage(q, 'node-1', source, status=int(source != 'node-2'))
    assert ('recover-if-lost' in steps, 'change-files' in steps) == (source != 'node-2', source == 'node-2')


def test_salvage_takes_no_data_directory_for_an_emptied_node(q):
    made.write_node(q.home / 'more', 1)
    salvage(q, 'node-1', 'more', q.save_backup(q.end), status=0)


# ---- what the install script checks ----

def add_partition(disk, name, topic=b'late', records=1):
    made.write_folder(disk / name, topic.ljust(16), {0: 0})
    (disk / name / f'{0:020}.log').write_bytes(made.message(0, 0, -1) * records)


def write_script(q, *words):
    (q.home / 'plan.sh').write_text(q.kmeta('recover', '-o', 'sh', '--voters=1', *words, statuses=(0, 1)).stdout)


def sh(q, *words, status=0, **variables):
    """What the check refuses even if the person has accepted the risks and the nodes that were no inputs."""
    variables |= {'ACCEPT_RISKS': 'yes', 'ACCEPT_UNREAD': '1,2,3,4'}
    return run('sh', *words, cwd=q.home, env=environment(**variables), statuses=(status,)).stderr


@pytest.mark.parametrize('name', ['late-0', 'ledger-1', '.late-0', f'late-0.{"a" * 32}-future'])
def test_a_directory_with_records_of_an_unknown_topic_is_refused_before_any_change(q, name):
    add_partition(q.disk(2), name)
    write_script(q, '--out=new', 'node-1')
    files = set(q.home.rglob('*'))
    for words in ['new/check.sh'], ['plan.sh', 'check'], ['plan.sh']:
        assert re.search(f'{name}.*undo.*rename this result .*/new.*kmeta recover again with the same --out.*ALLOW_STRAYS=yes',
                         sh(q, *words, *ALL, status=2), re.DOTALL)
    sh(q, 'new/check.sh', 'node-1', 'node-3')
    sh(q, 'new/check.sh', '.', status=2)
    assert set(q.home.rglob('*')) == files
    sh(q, 'plan.sh', *ALL, ALLOW_STRAYS='yes')
    assert not (q.disk(2) / METADATA).exists()


def test_the_check_passes_what_a_start_does_not_lose(q):
    delete_prices(q)
    shutil.rmtree(q.disk(1) / 'prices-0')
    add_partition(q.disk(2), 'empty-0', records=0)
    for suffix in 'delete', 'stray':
        add_partition(q.disk(2), f'late-0.{"a" * 32}-{suffix}')
    write_script(q, '--out=new', 'node-1')
    sh(q, 'plan.sh', *ALL)
    add_partition(q.disk(2), 'created-since-0')
    sh(q, 'plan.sh', 'node-2')


@pytest.mark.parametrize('name', ['ledger-1', f'ledger-1.{"a" * 32}-future'])
@pytest.mark.parametrize('option', ['-q', '--exact', '--no-hold', '--keep-log'])
def test_a_partition_that_the_result_does_not_assign_is_refused_outside_of_the_inputs(q, name, option):
    add_partition(q.disk(2), name, b'ledger')
    (q.home / 'plan.sh').write_text(q.kmeta('recover', '-o', 'sh', option, '--out=new', 'node-1', statuses=(0, 1)).stdout)
    for words in ['new/check.sh'], ['plan.sh', 'check']:
        assert (name in sh(q, *words, *ALL, status=2 * (option == '-q'))) == (option == '-q')
        sh(q, *words, *ALL, ALLOW_STRAYS='yes')


def test_the_strays_of_an_input_are_not_refused_again(q):
    made.write_node(q.disk(4), 4)
    add_partition(q.disk(4), 'ledger-0', b'ledger')
    for out, inputs, status in ('with', ['node-4'], 0), ('without', [], 2):
        q.kmeta('recover', f'--out={out}', *ALL, *inputs, statuses=(0, 1))
        sh(q, f'{out}/check.sh', 'node-4', status=status)


def test_an_input_without_a_metadata_log_must_be_unchanged_too(q):
    shutil.rmtree(q.disk(2) / METADATA)
    write_script(q, '--out=new', *ALL)
    sh(q, 'new/check.sh', 'node-2')
    (q.disk(2) / f'ledger-0/{1:020}.log').write_bytes(made.message(1, 0, -1))
    for words in ['new/check.sh'], ['plan.sh']:
        assert 'has changed' in sh(q, *words, 'node-2', status=2)


@pytest.mark.parametrize(('case', 'inputs', 'refusal'), [
    ('cold-copies-have-no-hold-and-no-check', ['cold-1', 'cold-2'], 'older copy'),
    ('check-passes-added-and-moved-partitions', ['controller'], 'grown-1, moved-0')])
def test_a_real_broker_refuses_an_older_state(case, inputs, refusal, accepts_risks):
    kmeta('recover', '--voters=1', '--out=new', *(TESTDATA / 'cases' / case / name for name in inputs), statuses=(0, 1))
    run('sh', 'new/check.sh', *(TESTDATA / 'cases' / case / name for name in inputs))
    assert refusal in run('sh', 'new/check.sh', TESTDATA / 'cases' / case / 'broker-2', statuses=(2,)).stderr


def test_the_check_comes_before_the_first_change(q):
    steps = kmeta_json('recover', '--out=new', '--voters=1', *ALL, cwd=q.home)[-1]['summary']['steps']
    assert [step['kind'] for step in steps[:3]] == ['stop', 'check', 'change-files']
    sh(q, '-c', steps[1]['command'], DIR='node-2')


def test_the_way_out_of_a_refusal_keeps_the_newer_state(q):
    q.lag(1, q.end - 1)
    add_partition(q.disk(2), 'late-0')
    write_script(q, '--out=first', 'node-1')
    sh(q, 'plan.sh', 'node-1')
    sh(q, 'plan.sh', 'node-2', status=2)
    sh(q, 'plan.sh', 'undo', 'node-1')
    write_script(q, '--out=new', *ALL)
    sh(q, 'plan.sh', *ALL)
    assert q.written('node-1')['ledger', 'retention.ms'] == '-1' and 'late' in q.held('node-1')


# ---- the disks of real servers ----

@pytest.mark.parametrize(('case', 'words', 'topic'), [
    ('lone-voter-with-address-is-not-held', ['--voters=3@Cc3Cc3Cc3Cc3Cc3Cc3Cc3A@127.0.0.1:9293', 'node-3'], 'ledger'),
    ('tar-of-running-node-is-not-held', ['--voters=3', 'nightly-3.tar', 'nightly-1.tar', 'nightly-2.tar'], 'ledger'),
    ('salvage-installs-a-backup', ['node', 'backup'], 'ledger'),
    ('lost-log-end-is-not-held', ['node'], 'ledger'),
    ('point-uncompacts-consumer-offsets', ['--voters=1', 'node@80'], OFFSETS)])
def test_real_disks_are_held(case, words, topic):
    kmeta('recover', f'--out={Path.cwd()}/new', *words, cwd=TESTDATA / 'cases' / case, statuses=(0, 1))
    assert kmeta_json('image', 'new')[0]['configs']['topic'][topic]['retention.ms'] == str(2**63 - 2)


@pytest.mark.parametrize('point', ['100', '5200', '2020-01-01T00:00Z'])
def test_the_refusal_of_a_point_before_the_oldest_snapshot_names_the_earliest_one(point):
    run('tar', '-xf', TESTDATA / 'aged/aged-quorum-4.3.1.tar.xz', 'node-1')
    said = kmeta('recover', '--out=new', f'node-1@{point}', statuses=(2,)).stderr
    earliest = re.search(r'the earliest point that can be recovered is (@\d+)', said)[1]
    kmeta('recover', '--out=new', f'node-1{earliest}', statuses=(0, 1))
