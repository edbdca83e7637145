# SPDX-License-Identifier: Apache-2.0
"""An answer claims only what was checked: restarts, access, elections, and the seam of a snapshot."""
import json
from pathlib import Path

import pytest
from kit import made
from kit.batches import TIME, batch
from kit.commands import TESTDATA, kmeta

CASES = TESTDATA / 'cases'
CATCHING_UP = CASES / 'restart-assumes-a-minimum-of-one/node'
COMBINED = CASES / 'restart-is-safe-but-loses-the-quorum/node'
LOOP = CASES / 'restart-loop-is-called-resigning/node'


def restart(who, *arguments):
    """The verdict in the table, and the row of JSON. The status must agree."""
    text, as_json = (kmeta('image', f'--restart={who}', *form, *arguments, statuses=(0, 1)) for form in ((), ('--json',)))
    row = json.loads(as_json.stdout)
    assert text.returncode == as_json.returncode == (0 if row['safe'] else 1)
    return text.stdout.splitlines()[1][13:22].strip(), row


def config(*lines):
    Path('server.properties').write_text('\n'.join(('node.id=9', *lines, '')))
    return '--config=server.properties'


def test_a_restart_is_not_safe_if_it_depends_on_an_unknown_minimum():
    verdict, row = restart(2, CATCHING_UP)
    assert verdict == 'unknown' and row['unknownMinimum']['count'] == 6
    assert restart(2, f'{CATCHING_UP}@16')[0] == 'yes'
    assert restart(2, '--min-isr=1', CATCHING_UP)[0] == 'yes'
    assert restart(2, '--min-isr=2', CATCHING_UP)[0] == 'no, wait'


@pytest.mark.parametrize('lines, verdict', [
    (['process.roles=broker'], 'yes'),
    (['process.roles=broker', 'min.insync.replicas=2'], 'no, wait'),
    (['process.roles=broker', 'min.insync.replicas=${env:MINIMUM}'], 'unknown'),
    (['process.roles=controller'], 'unknown')])
def test_only_the_file_of_a_broker_tells_the_minimum(lines, verdict):
    assert restart(2, config(*lines), CATCHING_UP)[0] == verdict


@pytest.mark.parametrize('option', ['--under-min-isr', '--under-min-isr-partitions', '--at-min-isr-partitions'])
@pytest.mark.parametrize('form', ['text', 'json'])
def test_a_filter_counts_the_partitions_that_depend_on_an_unknown_minimum(option, form):
    def said(*words):
        return kmeta('partitions', option, '-o', form, *words, CATCHING_UP, statuses=(0, 1)).stderr

    assert '6 partitions could not be evaluated: min.insync.replicas is not in the log; pass --config' in said()
    assert 'could not be evaluated' not in said('--min-isr=2')


def test_a_majority_of_the_voters_must_stay():
    assert restart(2, '--min-isr=1', COMBINED)[0] == 'yes'
    verdict, row = restart('2,3', '--min-isr=1', COMBINED)
    assert (verdict, row['quorum']) == ('no, wait', 'lost')
    verdict, row = restart(2, '--min-isr=1', '--without=3', COMBINED)
    assert (verdict, row['quorum']) == ('no, wait', 'lost')
    assert restart(3, '--min-isr=1', '--without=3', COMBINED)[0] == 'is down'


@pytest.mark.parametrize('voters, verdict', [(3, 'yes'), (4, 'unknown'), (5, 'unknown')])
def test_the_log_does_not_show_whether_a_dedicated_controller_runs(voters, verdict):
    records = [made.feature('metadata.version', 20), *(made.broker(node, False) for node in (1, 2, 3))]
    Path('log').write_bytes(made.control_batch([made.leader_change(1, range(1, voters + 1))], 0, 1) + batch(records, offset=1))
    assert restart(1, 'log')[0] == verdict
    said = kmeta('image', '--restart=1', 'log', statuses=None).stdout
    assert ('needs its dedicated controllers' in said) == (verdict == 'unknown')


def test_the_replication_factor_leaves_out_replicas_that_are_being_added():
    uuid = b'm' * 16
    Path('log').write_bytes(batch([
        made.feature('metadata.version', 20), *(made.broker(node, False) for node in (1, 2, 3)), made.topic('moved', uuid),
        made.partition(uuid, 0, [1, 2], [1, 2], 0),
        made.partition_change(uuid, 0, replicas=[1, 3, 2], removing=[2], adding=[3])]))
    assert kmeta('topics', '--csv', '--no-headers', '--columns=topic,rf', 'log').stdout.split() == ['moved,2']


def test_a_snapshot_does_not_have_the_static_voters():
    assert kmeta('recover', '--exact', '--out=state.checkpoint', COMBINED).returncode == 0
    assert restart(2, '--min-isr=1', 'state.checkpoint')[0] == 'yes'
    verdict, row = restart('2,3', '--min-isr=1', 'state.checkpoint')
    assert (verdict, row['quorum']) == ('unknown', 'may-be-lost')
    for nodes, expected in ((1, 2, 3), 'no, wait'), ((1, 4, 5), 'yes'):
        voters = ','.join(f'{node}@host{node}:9093' for node in nodes)
        given = config('process.roles=controller', f'controller.quorum.voters={voters}')
        assert restart('2,3', '--min-isr=1', given, 'state.checkpoint')[0] == expected


def test_the_only_voter_can_be_restarted():
    verdict, row = restart(1, LOOP)
    assert (verdict, row['quorum']) == ('yes, but', 'cannot-spare')


def test_access_without_any_acl_depends_on_the_config():
    def decisions(*options):
        return {row['decision'] for row in json.loads(kmeta('access', '--json', *options, COMBINED, 'User:app').stdout)['rows']}

    refused = kmeta('access', COMBINED, 'User:app', statuses=(2,))
    assert not refused.stdout and refused.stderr.count('pass --config') == 1
    assert decisions(config('process.roles=broker')) == {'allow'}


def test_a_restart_loop_is_counted():
    said = kmeta('image', '--problems', LOOP).stdout
    assert '15 controller elections in 181 s, with at least 15 starts' in said and 'keep restarting' in said


@pytest.mark.parametrize(('voters', 'step'), [([1, 2, 3], 'keep broker 1 stopped'), ([1], 'start broker 1')])
def test_elections_without_starts_get_no_cause(voters, step):
    log = batch([made.feature('metadata.version', 14), made.broker(1, False), made.fence(1)])
    log += b''.join(made.control_batch([made.leader_change(1, voters)], 3 + n, 2 + n, TIME + 1000 * n) for n in range(12))
    made.write_metadata(Path('node'), f'{0:020}.log', log)
    said = kmeta('image', '--problems', 'node').stdout
    assert 'why no leader lasts' in said and step in said


def test_a_seam_that_two_batches_fit_is_refused():
    case = CASES / 'joined-snapshot-and-log-lose-a-topic'
    Path('joined').write_bytes(b''.join(next(case.glob(f'*.{kind}')).read_bytes() for kind in ('checkpoint', 'log')))
    for command in (['topics', 'joined'], ['history', 'joined', '*'], ['report', 'joined']):
        run = kmeta(*command, statuses=None)
        assert run.returncode == 2 and 'cannot tell where the snapshot ends' in run.stderr, command
    assert 'payments' in kmeta('topics', case).stdout
