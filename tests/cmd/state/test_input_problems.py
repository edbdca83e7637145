# SPDX-License-Identifier: Apache-2.0
"""An input has the same problems in every command, whatever its snapshots and holes hide."""
import re
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch, batches
from kit.commands import BIN, TESTDATA, environment, kmeta, kmeta_json, run

CASES = TESTDATA / 'cases'
UPGRADED = CASES / 'upgrade-and-crash/node'
SNAPSHOT = CASES / 'snapshot-hides-an-unclean-election/node'
ORDERS = b'orders'.ljust(16, b'.')
needs_browse = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='kmeta-browse is not built')


def problems(*words):
    *rows, last = kmeta_json('image', '--problems', *words, statuses=(0, 1, 2))
    return rows, last['summary']


def codes(*words):
    return {row['code'] for row in problems(*words)[0]}


def browsed(node, keys='Gsz'):
    return re.search(r'problems: .*', kmeta('browse', '--print', '--size=200x30', f'--command={keys}', node).stdout)[0]


def unclean_election(number):
    """Kafka also marks the leader as recovering."""
    return made.partition_change(ORDERS, number, isr=[2], leader=2, recovery=1)


def write_elections(elections, corrupt=None, idle=0):
    """Partition N has an unclean election at the Nth offset. Snapshots end at 10 and 20, and the log after `idle` more."""
    state = [made.feature('metadata.version', 20), made.broker(1, False), made.broker(2, False), made.topic('orders', ORDERS)]
    first = [made.partition(ORDERS, n, [1, 2], [1], 0) for n in range(len(elections))]
    made.write_node(Path('node'), 1)
    log, start = batch(state + first), len(state + first)
    for offset in range(start, 22):
        record = unclean_election(elections.index(offset)) if offset in elections else made.NO_OP
        data = batch([record], offset=offset, time=TIME + offset)
        log += data[:-1] + b'\xff' if offset == corrupt else data
    log += batch([made.NO_OP] * idle, offset=22, time=TIME + 22) if idle else b''
    made.write_metadata(Path('node'), f'{0:020}.log', log)
    for end in 10, 20:
        now = [made.partition(ORDERS, n, [1, 2], [2] if at < end else [1], 0) for n, at in enumerate(elections)]
        made.write_metadata(Path('node'), f'{end:020}-{1:010}.checkpoint', made.checkpoint([], state + now, 1))


@pytest.mark.parametrize('is_dump', [False, True])
@pytest.mark.parametrize('command', [['info'], ['image', '--problems'], ['report', '--summary'], ['report', '--since=end-1s']])
def test_a_snapshot_does_not_hide_an_unclean_election(command, is_dump):
    Path('log.json').write_text(kmeta('dump', '--json', SNAPSHOT).stdout)
    assert '(unclean-election)' in kmeta(*command, 'log.json' if is_dump else SNAPSHOT).stdout


@pytest.mark.parametrize(('corrupt', 'resumed'), [(None, 0), (9, 10), (12, 13), (19, 20)])
def test_the_elections_on_both_sides_of_a_hole_are_found(corrupt, resumed):
    write_elections([8, 11, 15], corrupt)
    rows, summary = problems('node')
    assert [row['since'] for row in rows if row['code'] == 'unclean-election'] == [8, 11, 15]
    assert summary['historyFrom'] == resumed
    assert (f', history from @{resumed}\n' in kmeta('image', '--problems', 'node').stdout) == bool(resumed)
    assert '(unclean-election)' in kmeta('report', '--summary', 'node', statuses=None).stdout


@pytest.mark.skipif(not shutil.which('strace'), reason='strace is not installed')
def test_many_holes_do_not_load_the_next_snapshot_again():
    def snapshot_reads(*corrupt):
        shutil.rmtree('node', ignore_errors=True)
        write_elections([19])
        segment = Path('node', METADATA, f'{0:020}.log')
        segment.write_bytes(b''.join(each.data[:-1] + b'\xff' if each.offset in corrupt else each.data
                                     for each in list(batches(segment.parent))))
        traced = run('strace', '-f', '-e', 'trace=openat', BIN / 'kmeta-image', '--problems', '-v', 'node',
                     env=environment(ASAN_OPTIONS='detect_leaks=0'))
        assert 'topics/orders/0  broker 2 was elected' in traced.stdout
        return traced.stderr.count('.checkpoint"')

    assert snapshot_reads(11, 13, 15, 17) == snapshot_reads(11, 17)


def test_an_old_corrupt_batch_does_not_hide_an_unclean_election():
    assert 'unclean-election' in codes(CASES / 'old-corrupt-batch-hides-an-unclean-election/node')


@needs_browse
def test_browse_counts_the_problems_of_the_past():
    node = CASES / 'browse-counts-fewer-problems-until-opened/node'
    assert problems(node)[1]['warnings'] == 5
    assert browsed(node).startswith('problems: 4 errors, 5 warnings')


@needs_browse
def test_browse_gives_a_lower_bound_until_a_long_past_is_opened():
    write_elections([8], idle=10000)
    assert browsed('node').startswith('problems: at least ')
    assert browsed('node', 'Gsz/problems<Enter><Enter>').startswith('problems: 2 warnings')


@pytest.mark.parametrize('form', ['log.json', 'segments', 'replayed'])
def test_an_input_without_the_snapshots_predicts_no_loss_on_startup(form):
    Path('log.json').write_text(kmeta('dump', '--json', UPGRADED).stdout)
    shutil.copytree(UPGRADED / METADATA, 'segments', ignore=lambda _, names: [n for n in names if not n.endswith('.log')])
    words = ['--from-log', UPGRADED] if form == 'replayed' else [form]
    assert codes(*words) - {'setting-unknown'} == codes(UPGRADED) == {'throttle-left', 'unclean-election'}
    assert kmeta_json('image', '--restart=2', *words)[0]['safe']


def test_a_node_without_snapshots_can_lose_users_on_startup():
    shutil.copytree(UPGRADED, 'node', ignore=shutil.ignore_patterns('*.checkpoint'))
    assert 'start-loses-users' in codes('node')


def test_the_return_of_an_only_replica_is_a_note_everywhere():
    rows, summary = problems(UPGRADED)
    assert {row['severity'] for row in rows} == {cause['severity'] for cause in summary['causes']} == {'note'}
    assert (summary['warnings'], summary['notes']) == (0, 5)
    kmeta('image', '--problems', '--strict', '--severity=warning', UPGRADED)


def test_an_upgrade_does_not_call_a_running_node_decommissioned():
    [held] = [cause for cause in problems(f'{UPGRADED}@400')[1]['causes'] if 'level-held-back' in cause['problems']]
    assert held['next'] == 'upgrade and start brokers 2 and 3, and controllers 2 and 3'


def test_a_report_counts_the_bytes_of_a_batch_once():
    made.write_node(Path('node'), 1)
    made.write_metadata(Path('node'), f'{0:020}.log', batch([made.feature('metadata.version', 20), made.broker(1, False),
                                                              *[made.NO_OP] * 3000]))
    assert re.search(r'Problems at the end\s+none', kmeta('report', 'node').stdout)


@pytest.mark.parametrize('node', [UPGRADED, CASES / 'ghost-config-by-kafka', CASES / 'summary-hides-unclean-election/node'])
def test_a_report_has_the_problems_of_the_next_start(node):
    def named(*command):
        return set(re.findall(r'(error|warning|note): \S+ \(([a-z-]+)\)', kmeta(*command, node).stdout))

    assert named('report', '--summary') == named('image', '--problems') != set()


def test_a_report_of_a_pipe_finds_an_unclean_election():
    log = (SNAPSHOT / METADATA / f'{0:020}.log').read_bytes()
    assert b'(unclean-election)' in kmeta('report', '--summary', '-', input=log, text=False).stdout


@pytest.mark.parametrize(('name', 'is_throttle'), [
    ('leader.replication.throttled.rate', True), ('follower.replication.throttled.rate', True),
    ('plugin.replication.throttled.rate', False), ('leader.replication.throttled.rate.note', False)])
def test_only_the_throttles_of_kafka_are_left_over(name, is_throttle):
    records = [made.feature('metadata.version', 20), made.broker(1, False), made.config(4, '1', name, '1000')]
    made.write_node(Path('node'), 1)
    made.write_metadata(Path('node'), f'{0:020}.log', batch(records))
    assert ('throttle-left' in codes('node')) == is_throttle
