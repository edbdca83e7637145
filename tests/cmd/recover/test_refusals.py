# SPDX-License-Identifier: Apache-2.0
"""Where the disks show that a recovery loses records, its status is 1, or its check refuses the node."""
import re
import shutil
from pathlib import Path

import pytest
from kit.batches import METADATA, batches, end_of
from kit.cases import WITHOUT_RIGHTS, unpack, unpack_case
from kit.commands import kmeta, run, shell
from kit.person import summary_in

FIRST, SECOND = Path('node-1', METADATA), Path('node-2', METADATA)
EPOCHS = SECOND / 'leader-epoch-checkpoint'


def recover(words, status=0):
    shutil.rmtree('new', ignore_errors=True)
    return summary_in(kmeta('recover', '--out=new', '--json', *words.split(), statuses=(status,)))


def passes(directories, variables=''):
    done = shell(f'{variables} sh new/check.sh {directories}')
    assert 'check passed' in done.stdout
    return done.stderr


def refusal(directories, variables=''):
    return shell(f'{variables} sh new/check.sh {directories}', statuses=(2,)).stderr


def config(node, lines):
    Path('server.properties').write_text(f'process.roles=broker,controller\nnode.id={node}\n{lines}\n')
    return '--config=server.properties'


# ---- a broker with only some of its disks ----

@pytest.mark.parametrize('options', ['--voters=1', '', '--voters=1 --exact', '--voters=1 --keep-brokers=1'])
def test_a_missing_disk_is_asked_for(options):
    unpack_case('second-disk-is-not-awaited')
    first = recover(f'{options} disk-1a', 1)['steps'][0]
    assert (first['kind'], first['nodes']) == ('name-more', [1]) and '--ignore-formatted' in first['command']
    assert all(case in first['text'] for case in ('exists', 'retired', 'lost'))
    assert refusal('disk-1a').count('\n  - ') >= 3
    said = refusal('disk-1a disk-1b', 'ALLOW_STRAYS=yes LOSE_WRITES=yes')
    assert 'disk-1b was not among the inputs' in said and ('--keep-brokers' in said) == ('--keep-brokers' in options)


def test_all_disks_pass():
    unpack_case('second-disk-is-not-awaited')
    recover('--voters=1 disk-1a disk-1b')
    assert not passes('disk-1a disk-1b')


@pytest.mark.parametrize(('directories', 'status'), [('/a', 0), ('/a,/b', 1)])
def test_the_config_says_how_many_disks_there_are(directories, status):
    unpack_case('check-passes-a-newer-node')
    assert recover(f'--voters=1 {config(1, "log.dirs=" + directories)} node-1', status)['lost'] == bool(status)


def test_a_lost_metadata_volume_is_no_missing_disk():
    unpack('clusters/split-4.3.1.tar.gz')
    shutil.rmtree('crash/node-2')
    assert recover(config(2, 'log.dirs=/a\nmetadata.log.dir=/m') + ' crash')['steps'][0]['kind'] == 'stop'


def test_a_copy_of_a_log_is_no_missing_disk():
    unpack_case('check-passes-a-newer-node')
    shell('rm -r node-1/[a-z]*-[0-9] node-1/*-checkpoint')
    assert recover('--voters=2 node-1 node-2')['steps'][0]['kind'] == 'stop'


# ---- --keep-brokers ----

@pytest.mark.parametrize('has_watermarks', [True, False])
def test_a_dropped_broker_with_more_records_is_a_loss(has_watermarks):
    unpack_case('kept-list-drops-a-given-broker')
    if not has_watermarks:
        shell("sed -i 's/ [0-9]*$/ 0/' node-2/replication-offset-checkpoint")
    lost, = (line for line in recover('--voters=1 --keep-brokers=1 node-1 node-2', 1)['report'] if line.startswith('lost:'))
    assert 'broker 2' in lost and 'in ledger-0, ledger-1, ledger-2.' in lost
    assert 'add 2 to --keep-brokers' in refusal('node-2')
    assert not passes('node-1') + passes('node-2', 'ALLOW_STRAYS=yes')


@pytest.mark.parametrize('kept', ['2', '1,2'])
def test_a_broker_with_fewer_records_may_be_dropped(kept):
    unpack_case('kept-list-drops-a-given-broker')
    recover(f'--voters=1 --keep-brokers={kept} node-1 node-2')
    assert not passes('node-1 node-2')


def test_strays_name_the_list_of_kept_brokers():
    unpack_case('kept-list-drops-a-given-broker')
    recover('--voters=1 --keep-brokers=1 node-1')
    assert '--keep-brokers must list it' in refusal('node-2')


@pytest.mark.parametrize(('options', 'status'), [('--keep-brokers=1,2', 1), ('--force', 1), ('--keep-brokers=1,2 node-2', 0)])
def test_a_list_of_kept_brokers_excuses_no_emptied_leader(options, status):
    unpack_case('kept-list-excuses-an-emptied-leader')
    said = recover(f'--voters=1 {options} node-1', status)
    assert said['lost'] == any(line.startswith('at risk:') for line in said['report']) == bool(status)


# ---- partitions that start empty ----

def empty_partitions(words, status):
    return [line for line in recover(words, status)['report'] if re.search('will (start|be created) empty', line)]


def test_the_partitions_of_a_lost_disk_are_named():
    unpack_case('lost-disk-empties-partitions-silently')
    absent = [name for name in (f'{topic}-{n}' for topic in ('idle', 'ledger', 'unwritten') for n in range(3))
              if not Path('disk-a', name).exists()]
    assert empty_partitions('--voters=1 --keep-brokers=1 disk-a disk-b', 1) == [
        f'lost: no kept broker has {", ".join(absent)}. These partitions will start empty']
    assert not empty_partitions('--voters=1 --keep-brokers=1 --exact disk-a disk-b', 0)
    assert not empty_partitions('--voters=1 --keep-brokers=1,2 disk-a disk-b', 1)


# ---- a log that was no input ----

@pytest.fixture
def log(own_directory):
    """The batches of node 2, of which node 1 lacks the last ones. Both logs end in epoch 2."""
    unpack_case('check-passes-a-newer-node')
    return list(batches(SECOND))


def write_segments(folder, log, *bounds):
    for path in folder.glob('*.log'):
        path.unlink()
    for first, end in zip(bounds, bounds[1:]):
        (folder / f'{log[first].offset:020}.log').write_bytes(b''.join(each.data for each in log[first:end]))


def age_of_second():
    done = run(*WITHOUT_RIGHTS, 'sh', 'new/check.sh', 'node-2', statuses=(0, 2))
    age = 'newer' if done.returncode else 'unknown' if 'kmeta info -v' in done.stderr else 'known'
    assert ('has a newer metadata log' in done.stderr) == (age == 'newer') and ('check passed' in done.stdout) == (age == 'known')
    return age


@pytest.mark.parametrize('options', ['--voters=1', '', '--voters=1 --no-hold', '--voters=1 --keep-log'])
def test_a_newer_log_is_refused(log, options):
    kmeta('recover', '--out=new', *options.split(), 'node-1', statuses=(0, 1))
    assert '--log-of' in refusal('node-2', 'ALLOW_STRAYS=yes')
    assert not passes('node-1') + passes('node-2', 'LOSE_WRITES=yes')


def test_segments_that_rolled_at_other_offsets(log):
    write_segments(FIRST, log, 0, -40, -20)
    recover('--voters=1 node-1')
    for bounds, age in [((0, -20), 'known'), ((0, -19), 'newer'), ((0, -30, -20), 'known'), ((0, -30, -19), 'newer'),
                        ((-40, -21), 'known'), ((-40, -19), 'newer'), ((-20, -20), 'known'), ((-20, -19), 'newer'),
                        ((-19, -19), 'newer'), ((-30, -10), 'unknown')]:
        write_segments(SECOND, log, *bounds)
        assert age_of_second() == age, bounds


def test_the_epoch_counts_before_the_length(log):
    recover('--voters=1 node-1')
    EPOCHS.write_text('0\n1\n1 0\n')
    assert age_of_second() == 'known'
    write_segments(SECOND, log, 0, 20)
    for text, age in ('0\n2\n1 0\n3 9\n', 'newer'), ('0\n1\n$(false) 9\n', 'unknown'), ('', 'unknown'):
        EPOCHS.write_text(text)
        assert age_of_second() == age


def test_a_snapshot_without_segments(log):
    recover('--voters=1 node-1')
    write_segments(SECOND, log)
    for more, epoch, age in (0, 2, 'known'), (1, 2, 'newer'), (-1, 8, 'newer'):
        snapshot = SECOND / f'{end_of(FIRST) + more:020}-{epoch:010}.checkpoint'
        snapshot.touch()
        assert age_of_second() == age
        snapshot.unlink()


def test_zeros_after_the_inputs_end_hide_nothing(log):
    shell(f'head -c 8192 /dev/zero >>{FIRST}/{0:020}.log')
    kmeta('recover', '--out=new', '--voters=1', 'node-1', statuses=(0, 1))
    assert age_of_second() == 'newer'


def test_a_denied_log_is_not_checked(log):
    recover('--voters=1 node-1')
    SECOND.chmod(0)
    age = age_of_second()
    SECOND.chmod(0o700)
    assert age == 'unknown'


def test_an_earlier_point_is_not_the_end_of_the_inputs(log):
    recover(f'--voters=2 node-2@{log[-80].offset}')
    assert not passes('node-1')


def test_a_log_that_this_recovery_has_replaced_is_exempt(log):
    aside = Path(f'node-2/__cluster_metadata-{recover("--voters=1 node-1")["epoch"]}')
    shutil.copytree(SECOND, aside / METADATA)
    assert age_of_second() == 'known'
    (aside / 'journal-of-another-plan').touch()
    assert age_of_second() == 'newer'
