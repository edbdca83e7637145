# SPDX-License-Identifier: Apache-2.0
"""Where the disks show that a recovery loses records, its status is 1, or its check refuses the node."""
import re
import shutil
from pathlib import Path

import pytest
from kit.cases import unpack, unpack_case
from kit.commands import kmeta, shell
from kit.person import summary_in

pytestmark = pytest.mark.usefixtures('accepts_risks')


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
    said = refusal('disk-1a disk-1b', 'ALLOW_STRAYS=yes ACCEPT_UNREAD=1')
    assert 'disk-1b was not among the inputs' in said and ('--keep-brokers' in said) == ('--keep-brokers' in options)


def test_all_disks_pass():
    unpack_case('second-disk-is-not-awaited')
    recover('--voters=1 disk-1a disk-1b', 1)
    assert not passes('disk-1a disk-1b')


@pytest.mark.parametrize(('directories', 'kind'), [('/a', 'stop'), ('/a,/b', 'name-more')])
def test_the_config_says_how_many_disks_there_are(directories, kind):
    unpack_case('check-passes-a-newer-node')
    assert recover(f'--voters=1 {config(1, "log.dirs=" + directories)} node-1', 1)['steps'][0]['kind'] == kind


def test_a_lost_metadata_volume_is_no_missing_disk():
    unpack('clusters/split-4.3.1.tar.gz')
    shutil.rmtree('crash/node-2')
    assert recover(config(2, 'log.dirs=/a\nmetadata.log.dir=/m') + ' crash')['steps'][0]['kind'] == 'stop'


def test_a_metadata_volume_that_came_back_empty_is_no_missing_disk():
    unpack('clusters/split-4.3.1.tar.gz')
    shell('rm -r crash/node-2/*')
    disks = 'crash/node-1 crash/node-1b crash/node-2b crash/node-3 crash/node-3b'
    recover(config(2, 'log.dirs=/a\nmetadata.log.dir=/m') + f' {disks}')
    assert not passes(f'{disks} crash/node-2', 'NODE=2 ACCEPT_RISKS=')


def test_a_copy_of_a_log_is_no_missing_disk():
    unpack_case('check-passes-a-newer-node')
    shell('rm -r node-1/[a-z]*-[0-9] node-1/*-checkpoint')
    assert recover('--voters=2 node-1 node-2', 1)['steps'][0]['kind'] == 'stop'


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
    recover('--voters=1 --keep-brokers=1 node-1', 1)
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
    assert not empty_partitions('--voters=1 --keep-brokers=1 --exact disk-a disk-b', 1)
    assert not empty_partitions('--voters=1 --keep-brokers=1,2 disk-a disk-b', 1)
