# SPDX-License-Identifier: Apache-2.0
"""A recovery's scripts pass only what they have checked, and their refusals fit the moment. Each test runs in every shell."""
import os
import re
import shutil
from pathlib import Path

import pytest
from kit.batches import METADATA
from kit.cases import WITHOUT_RIGHTS, unpack_case
from kit.commands import BIN, environment, kmeta, run, shell

SCRIPTS = ['new/check.sh'], ['new.sh', 'check'], ['new.sh']
NOTHING_TO_CHECK = '{}: empty, so there is nothing to check. If this node still has its disk, mount it and check that'
STARTED = 'If the recovered cluster has already started, do not undo it. '


@pytest.fixture(params=['dash', 'bash', 'busybox'])
def sh(request, own_directory, without_sync):
    """Runs that shell, and BusyBox with its own tools."""
    if not shutil.which(request.param):
        pytest.skip(f'needs {request.param}')
    words, path = [request.param], os.environ['PATH']
    if request.param == 'busybox':
        Path('applets').mkdir()
        run('busybox', '--install', '-s', 'applets')
        for name in 'sync', 'setpriv':
            Path('applets', name).unlink(missing_ok=True)
        words, path = [shutil.which('busybox'), 'sh'], f'{os.path.abspath("applets")}:{path}'
    return lambda *more, status=0, **variables: run(*WITHOUT_RIGHTS, *words, *more, statuses=(status,),
                                                    env=environment(PATH=path, **variables))


def recover(case, words, status=0):
    unpack_case(case)
    Path('new.sh').write_text(kmeta('recover', '--out=new', '-o', 'sh', *words.split(), statuses=(status,)).stdout)


def files_in(*directories):
    return {path: path.is_file() and path.read_bytes() for directory in directories for path in Path(directory).rglob('*')}


# ---- a log that cannot be compared ----

def test_an_uncompared_log_does_not_pass(sh):
    recover('check-passes-a-newer-log-that-began-at-a-snapshot', '--voters=1 --keep-brokers=1,2 node-1')
    shutil.copytree('node-2', 'a *')
    last = 'not checked: the metadata log in {}. Recover again if its last epoch is above 4, or is 4 with offsets above 373'
    for script in SCRIPTS[:2]:
        assert sh(*script, 'node-2', 'node-1', 'a *').stdout.splitlines() == [
            'node-1: check passed, nothing was changed', last.format('node-2, a *')]
    assert sh('new.sh', 'node-2').stdout.splitlines()[-1] == last.format('node-2')
    assert not Path('node-2', METADATA).exists()


def compared_log(done):
    """Returns the extent that the printed comparison shows."""
    command, = (line for line in done.stderr.splitlines() if line.startswith('    kmeta info'))
    assert 'undo the install on every node that has it\n  Then recover again' in done.stderr
    assert 'check passed' not in done.stdout and done.stdout.splitlines()[-1].startswith('not checked: ')
    extent, = re.findall(r'(?m)^log .*', shell(command, env=environment(DIR='node-2'), statuses=(0, 1)).stdout)
    return extent


def test_an_uncompared_log_can_be_compared_until_the_install_is_undone(sh):
    recover('check-passes-a-newer-log-that-began-at-a-snapshot', '--voters=1 --keep-brokers=1,2 node-1')
    aside, = re.findall(r'(?m)^ASIDE=(\d+)$', Path('new.sh').read_text())
    Path(f'node-2/__cluster_metadata-{aside}').mkdir()
    extent = compared_log(sh('new.sh', 'check', 'node-2'))
    assert compared_log(sh('new.sh', 'node-1', 'node-2')) == extent
    assert [compared_log(sh(*script, 'node-2')) for script in SCRIPTS] == [extent] * 3
    assert sh('new.sh', 'check', 'node-1').stdout.startswith('node-1: check passed')
    sh('new.sh', 'undo', 'node-2')
    assert compared_log(sh('new.sh', 'check', 'node-2')) == extent
    assert 'check passed' in sh('new.sh', 'check', 'node-2', LOSE_WRITES='yes').stdout


def test_an_uncompared_log_comes_after_the_reminder_of_awaited_brokers(sh):
    recover('recovery-leaves-the-lead-to-lost-voters', '--voters=2 node-2')
    shutil.copytree('node-2', 'node-3')
    run('sed', '-i', 's/^node.id=.*/node.id=3/', 'node-3/meta.properties')
    Path('node-3', METADATA, 'leader-epoch-checkpoint').unlink()
    reminder, last = sh('new/check.sh', 'node-3', ALLOW_STRAYS='yes').stdout.splitlines()
    assert 'original disks' in reminder and last.startswith('not checked: the metadata log in node-3.')


# ---- a result that is at risk ----

def test_the_steps_and_the_scripts_end_with_the_risk(sh):
    words = '--voters=1 --keep-brokers=1,2 node-1'
    recover('kept-list-excuses-an-emptied-leader', words, 1)
    last = kmeta('recover', '-n', '--out=other', *words.split(), statuses=(1,)).stdout.splitlines()[-1]
    assert last.startswith('at risk: a replica that may become leader has lost records')
    assert [sh(*script, 'node-1').stdout.splitlines()[-1] for script in SCRIPTS] == [last] * 3


def test_only_three_certain_risks_are_repeated():
    unpack_case('check-passes-a-newer-node')
    words = *WITHOUT_RIGHTS, BIN / 'kmeta', 'recover', '-n', '--force', '--out=new', '--voters=1', 'node-1'
    report, _, steps = run(*words).stdout.partition('\nnext: ')
    assert '\nat risk if ' in report and '\nat risk' not in steps
    for number in range(5):
        Path(f'node-1/denied-{number}').mkdir(0)
    report, _, steps = run(*words, statuses=(1,)).stdout.partition('\nnext: ')
    risks = re.findall(r'(?m)^at risk: .*', report)
    assert len(risks) > 3 and re.findall(r'(?m)^at risk.*', steps) == risks[:3] == steps.splitlines()[-3:]


# ---- a result that lacks a disk ----

def test_a_result_that_lacks_a_disk_is_refused_for_every_directory(sh):
    recover('second-disk-is-not-awaited', '--voters=1 disk-1a', 1)
    Path('empty').mkdir()
    shutil.copytree('disk-1a', 'changed')
    max(Path('changed', METADATA).glob('*.log')).write_bytes(b'')
    before = files_in('disk-1a', 'changed', 'empty')
    for script in SCRIPTS:
        for directory, node in ('disk-1a', ''), ('changed', ''), ('empty', ''), ('empty', 1), ('empty', 2):
            done = sh(*script, directory, status=2, NODE=node, LOSE_WRITES='yes', ALLOW_STRAYS='yes', PARTIAL='')
            assert not done.stdout and '\nfirst: do not install this result: it lacks a disk of broker 1\n' in done.stderr
        assert 'disk-1b was not among the inputs' in sh(*script, 'disk-1a', 'disk-1b', status=2).stderr
    assert files_in('disk-1a', 'changed', 'empty') == before


def test_a_result_that_lacks_a_disk_can_still_be_undone(sh):
    """An earlier release's script installed it, under the same journal."""
    recover('second-disk-is-not-awaited', '--voters=1 disk-1a', 1)
    before = files_in(f'disk-1a/{METADATA}')
    Path('earlier.sh').write_text(Path('new.sh').read_text().replace("PARTIAL='1'", "PARTIAL=''"))
    sh('earlier.sh')
    assert files_in(f'disk-1a/{METADATA}') != before
    assert 'do not install this result' in sh('new.sh', 'check', status=2).stderr
    sh('new.sh', 'undo')
    assert files_in(f'disk-1a/{METADATA}') == before


def test_node_id_and_log_dirs_are_enough_for_a_retired_disk(sh):
    recover('lost-disk-empties-partitions-silently', '--voters=1 --keep-brokers=1 disk-a', 1)
    assert 'only node.id and log.dirs is enough' in sh('new.sh', 'check', status=2).stderr
    Path('retired.properties').write_text('node.id=1\nlog.dirs=/var/lib/kafka\n')
    kmeta('recover', '--out=again', '--voters=1', '--keep-brokers=1', '--config=retired.properties', 'disk-a', statuses=(1,))
    assert 'check passed' in sh('again/check.sh', 'disk-a').stdout


# ---- an empty directory ----

def test_an_empty_directory_needs_no_check(sh):
    recover('check-passes-a-newer-node', '--voters=1,3 node-1')
    Path('empty/lost+found').mkdir(parents=True)
    for script in SCRIPTS[:2]:
        for node in '', 2, 3:
            assert sh(*script, 'empty', 'node-1', NODE=node).stdout.splitlines() == [
                NOTHING_TO_CHECK.format('empty'), 'node-1: check passed, nothing was changed']


def test_the_unmounted_volume_of_an_input_fails_the_check_like_the_install(sh):
    recover('check-passes-a-newer-node', '--voters=1,3 node-1')
    Path('empty').mkdir()
    for script in SCRIPTS:
        assert 'for node 1. If this node still has its disk, mount it' in sh(*script, 'empty', status=2, NODE=1).stderr


@pytest.mark.parametrize('make', [lambda: Path('other/..data').touch(), lambda: Path('other/*').symlink_to('absent'),
                                  lambda: Path('other').chmod(0o100)], ids=['hidden', 'link', 'denied'])
def test_a_directory_with_anything_else_is_not_empty(sh, make):
    recover('check-passes-a-newer-node', '--voters=1 node-1')
    Path('other').mkdir()
    make()
    assert 'not a directory that this plan was generated for' in sh('new/check.sh', 'other', status=2).stderr
    Path('other').chmod(0o700)


def test_an_empty_directory_may_be_that_of_an_awaited_broker(sh):
    recover('recovery-leaves-the-lead-to-lost-voters', '--voters=2 --keep-brokers=2,3 node-2')
    Path('empty').mkdir()
    assert 'set NODE=ID' in sh('new/check.sh', 'empty', status=2).stderr
    assert "wait for broker 3's original disks" in sh('new/check.sh', 'empty', status=2, NODE=3).stderr
    for no_id in '03', 'node-3':
        assert not sh('new/check.sh', 'empty', status=2, NODE=no_id).stdout
    assert sh('new/check.sh', 'empty', NODE=1).stdout.startswith(NOTHING_TO_CHECK.format('empty'))


def test_the_install_never_passes_over_an_empty_directory(sh):
    recover('check-passes-a-newer-node', '--voters=1,3 node-1')
    Path('empty').mkdir()
    before = files_in('node-1')
    assert 'set NODE=ID' in sh('new.sh', 'node-1', 'empty', status=2).stderr and files_in('node-1') == before
    said = sh('new.sh', 'empty', status=2, NODE=2).stderr
    assert 'nothing to install there for node 2' in said and 'set NODE=ID' not in said
    sh('new.sh', 'empty', NODE=3)
    assert any(Path('empty', METADATA).glob('*.checkpoint'))


# ---- a node that returns after the start ----

@pytest.mark.parametrize('script', ['new.sh', 'new/check.sh'])
def test_a_returned_controller_moves_only_its_log_aside(sh, script):
    recover('returned-controller-is-told-to-undo-the-recovery', '--voters=2 node-2 node-4')
    sh('new.sh')
    log = {path.name: data for path, data in files_in(f'node-1/{METADATA}').items()}
    lines = sh(script, 'node-1', status=2).stderr.splitlines()
    condition, stopped, command, otherwise, first = lines[3:8]
    assert condition == STARTED + "Copy this node's volumes, and run the command below. Its newer writes are lost."
    assert stopped == "  Then keep the node stopped until the recovery's remaining steps start it:"
    assert otherwise == 'Otherwise:' and first.startswith('first: undo')
    assert ('Remaining manual steps' in sh('-c', command, DIR='node-1').stdout) == (script == 'new.sh')
    assert {path.name: data for path, data in files_in(f'node-1/__cluster_metadata-103/{METADATA}').items()} == log
    assert not Path('node-1', METADATA).exists() and Path('node-2/__cluster_metadata-103').exists()
    assert 'check passed' in sh('new/check.sh', 'node-1').stdout


def test_a_script_whose_name_needs_quotes_is_not_named_in_commands(sh):
    recover('returned-controller-is-told-to-undo-the-recovery', '--voters=2 node-2 node-4')
    said = sh(Path('new.sh').rename('a $b.sh'), 'node-1', status=2).stderr
    assert '\n    LOSE_WRITES=yes sh SCRIPT "${DIR:?}"\n' in said and '\n    sh SCRIPT undo DIR\n' in said


@pytest.mark.parametrize(('case', 'words', 'status', 'directory'), [
    ('kept-list-drops-a-given-broker', '--voters=1 --keep-brokers=1 node-1', 0, 'node-2'),
    ('kept-list-drops-a-given-broker', '--voters=1 --keep-brokers=1 node-1 node-2', 1, 'node-2'),
    ('second-disk-is-not-awaited', '--voters=1 disk-1a', 1, 'disk-1b')], ids=['strays', 'dropped', 'forgotten'])
def test_any_other_returned_node_stays_stopped(sh, case, words, status, directory):
    recover(case, words, status)
    said = sh('new.sh', directory, status=2).stderr
    assert f'\n{STARTED}Keep this node stopped, and see kmeta help recovery.\nOtherwise:\nfirst: undo' in said
