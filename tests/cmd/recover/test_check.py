# SPDX-License-Identifier: Apache-2.0
"""A recovery's scripts pass only what they have checked, and their refusals fit the moment.

Each test runs in every shell, but only in dash in the shortest runs."""
import os
import re
import shutil
from pathlib import Path

import pytest
from kit.batches import METADATA
from kit.cases import WITHOUT_RIGHTS, unpack_case
from kit.commands import BIN, environment, kmeta, run, shell
from kit.trials import IS_BRIEF

SCRIPTS = ['new/check.sh'], ['new.sh', 'check'], ['new.sh']
NOTHING_TO_CHECK = '{}: empty, so there is nothing to check. If this node still has its disk, mount it and check that'
STARTED = 'If the recovered cluster has already started, do not undo it. '


@pytest.fixture(params=['dash'] if IS_BRIEF else ['dash', 'bash', 'busybox'])
def sh(request, own_directory, without_sync):
    """Runs that shell, and BusyBox with its own tools. The person accepts the report's risks, unless a test says otherwise."""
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
                                                    env=environment(PATH=path, **{'ACCEPT_RISKS': 'yes', **variables}))


def recover(case, words, status=1):
    unpack_case(case)
    Path('new.sh').write_text(kmeta('recover', '--out=new', '-o', 'sh', *words.split(), statuses=(status,)).stdout)


def files_in(*directories):
    return {path: path.is_file() and path.read_bytes() for directory in directories for path in Path(directory).rglob('*')}


def verdicts(done):
    return [line for line in done.stdout.splitlines() if not line.startswith('at risk')]


def refusals(sh, *directories, **variables):
    """Returns what each script says. None may change or pass anything."""
    before = files_in(*directories)
    answers = [sh(*script, *directories, status=2, **variables) for script in SCRIPTS]
    assert files_in(*directories) == before and not any(done.stdout for done in answers)
    return [done.stderr for done in answers]


# ---- a directory that was no input ----

@pytest.mark.parametrize('case', ['check-passes-a-newer-node', 'check-passes-a-newer-log-that-began-at-a-snapshot'])
def test_an_unread_directory_is_refused_until_its_node_is_named(sh, case):
    recover(case, '--voters=1 --keep-brokers=1,2 node-1')
    for variables in {}, {'ACCEPT_UNREAD': 'yes', 'LOSE_WRITES': 'yes', 'ALLOW_STRAYS': 'yes'}, {'ACCEPT_UNREAD': '1,12 22'}:
        for said in refusals(sh, 'node-1', 'node-2', **variables):
            assert 'node-2 was not among the inputs' in said and 'kmeta collect' in said and said.endswith('ACCEPT_UNREAD=2.\n')
    assert all('ACCEPT_RISKS=yes' in said for said in refusals(sh, 'node-2', ACCEPT_UNREAD='2', ACCEPT_RISKS=''))
    sh('new.sh', 'node-1', 'node-2', ACCEPT_UNREAD='3,2')
    assert not Path('node-2', METADATA).exists() and 'check passed' in sh('new/check.sh', 'node-2').stdout


def test_the_way_on_from_an_unread_directory_needs_no_variable(sh):
    recover('check-passes-a-newer-node', '--voters=1 --keep-brokers=1,2 node-1')
    command = re.search(r'run (kmeta collect \S+) DIR', refusals(sh, 'node-2')[0])[1]
    shell(f'{command} node-2; rm -r new; kmeta recover --out=new -o sh --voters=1 --keep-brokers=1,2 node-1 node-2.tar >new.sh')
    sh('new.sh', 'node-1', 'node-2', ACCEPT_RISKS='')


LOG = f'node-2/{METADATA}'


@pytest.mark.parametrize(('damage', 'is_refused'), [
    (f'rm -r {LOG}', True), (f'rm -r {LOG}; truncate -s 0 node-2/*/*.log', True), ('rm -r node-2/[a-z]*-?', True),
    (f'rm -r node-2/[a-z]*-?; gzip {LOG}/*.log', True),
    (f'rm -r node-2/[a-z]*-? {LOG}/*; echo x >{LOG}/{9:020}-{1:010}.checkpoint', True),
    (f'rm -r node-2/[a-z]*-? {LOG}/*; echo x >{LOG}/{0:020}-{0:010}.checkpoint; : >{LOG}/{0:020}.log', False),
    ('rm -r node-2/*/', False)], ids=['partitions', 'emptied', 'log', 'rotated', 'snapshot', 'formatted', 'bare'])
def test_only_a_directory_without_records_passes_unread(sh, damage, is_refused):
    recover('check-passes-a-newer-node', '--voters=1 node-1')
    shell(damage)
    assert ('was not among the inputs' in sh('new/check.sh', 'node-2', status=2 * is_refused).stderr) == is_refused


def test_a_denied_log_does_not_pass_as_empty(sh):
    recover('check-passes-a-newer-node', '--voters=1 node-1')
    shell('rm -r node-2/[a-z]*-?')
    Path(LOG).chmod(0)
    said = sh('new/check.sh', 'node-2', status=2).stderr
    Path(LOG).chmod(0o700)
    assert 'cannot be read' in said


def test_another_disk_of_a_given_node_is_refused_even_if_it_is_empty(sh):
    recover('check-passes-a-newer-node', '--voters=1 --keep-brokers=1,2 node-1 node-2', 0)
    shell("mkdir more; sed 's/directory.id=.*/directory.id=NewNewNewNewNewNewNewA/' node-2/meta.properties >more/meta.properties")
    assert all('more was not among the inputs' in said for said in refusals(sh, 'more'))


def test_the_partitions_beside_a_copied_log_are_unread(sh):
    unpack_case('check-passes-a-newer-node')
    shell(f'tar cf log.tar node-2/meta.properties {LOG}')
    shell('kmeta recover --out=new -o sh --voters=1 node-1 log.tar >new.sh', statuses=(1,))
    assert all('node-2 was not among the inputs' in said for said in refusals(sh, 'node-2'))


# ---- a result that is at risk ----

@pytest.mark.parametrize(('case', 'words', 'risk'), [
    ('kept-list-excuses-an-emptied-leader', '--voters=1 --keep-brokers=1,2 node-1',
     'a replica that may become leader has lost records'),
    ('check-passes-a-newer-node', '--voters=1 --exact node-1', 'empty replicas may become leaders'),
    ('check-passes-a-newer-node', '--voters=1 node-1', 'at risk if this state is outdated'),
    ('check-passes-a-newer-node', '--voters=1 --keep-brokers=1,2 --skip-checksums node-1 node-2',
     'not checked: partition checksums'),
    ('check-passes-a-newer-node', '--voters=1 --keep-brokers=1,2 --exact node-1 node-2', 'without the retention hold'),
    ('kept-list-drops-a-given-broker', '--voters=1 --keep-brokers=1 node-1 node-2', 'lost: --keep-brokers drops broker 2')])
def test_a_risk_is_refused_until_it_is_accepted(sh, case, words, risk):
    recover(case, words)
    for form in [], ['-o', 'sh']:
        assert risk in kmeta('recover', '-q', '-n', *form, *words.split(), statuses=(1,)).stderr
    for value in '', 'no':
        for said in refusals(sh, 'node-1', ACCEPT_RISKS=value, ACCEPT_UNREAD='1', LOSE_WRITES='yes', ALLOW_STRAYS='yes'):
            assert risk in said and said.endswith('ACCEPT_RISKS=yes\n')
    answers = [sh(*script, 'node-1').stdout for script in SCRIPTS]
    assert all(risk in said for said in answers)
    assert all(line.startswith('    ACCEPT_RISKS=yes ') for line in answers[-1].splitlines() if '# on node' in line)
    sh('new.sh', 'undo', 'node-1', ACCEPT_RISKS='')


def test_the_steps_end_with_the_variable_and_three_risks():
    unpack_case('check-passes-a-newer-node')
    for number in range(5):
        Path(f'node-1/denied-{number}').mkdir(0)
    said = run(*WITHOUT_RIGHTS, BIN / 'kmeta', 'recover', '-n', '--force', '--out=new', '--voters=1', 'node-1',
               statuses=(1,)).stdout
    report, _, steps = said.partition('\nnext: ')
    risks = re.findall(r'(?m)^at risk.*', report)
    assert len(risks) > 3 and re.findall(r'(?m)^at risk.*', steps) == risks[:3] == steps.splitlines()[-3:]
    assert steps.splitlines()[-4].endswith('ACCEPT_RISKS=yes')


# ---- Kafka in another container ----

@pytest.mark.parametrize('name', ['dash', 'bash', 'busybox sh'])
def test_a_lock_file_needs_a_confirmation_in_a_container(name):
    container = f'unshare --map-root-user --pid --fork --mount-proc {name}'
    if shell(f'{container} -c :', statuses=None).returncode:
        pytest.skip(f'needs a PID namespace and {name}')
    recover('check-passes-a-newer-node', '--voters=1 --keep-brokers=1,2 node-1 node-2', 0)
    check = f'{container} new/check.sh node-1'
    shell(f'rm -f node-1/.lock; STOPPED= {check}')
    assert 'STOPPED=yes' in shell(f': >node-1/.lock; STOPPED= {check}', statuses=(2,)).stderr
    shell(f'STOPPED=yes {check}')


# ---- a result that lacks a disk ----

def test_a_result_that_lacks_a_disk_is_refused_for_every_directory(sh):
    recover('second-disk-is-not-awaited', '--voters=1 disk-1a', 1)
    Path('empty').mkdir()
    shutil.copytree('disk-1a', 'changed')
    max(Path('changed', METADATA).glob('*.log')).write_bytes(b'')
    before = files_in('disk-1a', 'changed', 'empty')
    for script in SCRIPTS:
        for directory, node in ('disk-1a', ''), ('changed', ''), ('empty', ''), ('empty', 1), ('empty', 2):
            done = sh(*script, directory, status=2, NODE=node, ACCEPT_UNREAD='1', ALLOW_STRAYS='yes', PARTIAL='')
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
            assert verdicts(sh(*script, 'empty', 'node-1', NODE=node)) == [
                NOTHING_TO_CHECK.format('empty'), 'node-1: check passed, nothing was changed']
        assert verdicts(sh(*script, 'empty', ACCEPT_RISKS='')) == [NOTHING_TO_CHECK.format('empty')]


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
    recover('returned-controller-is-told-to-undo-the-recovery', '--voters=2 node-2 node-4', 0)
    sh('new.sh')
    log = {path.name: data for path, data in files_in(f'node-1/{METADATA}').items()}
    lines = sh(script, 'node-1', status=2).stderr.splitlines()
    condition, stopped, command, otherwise, first = lines[3:8]
    assert condition == STARTED + "Copy this node's volumes, and run the command below. Whatever only this node has is lost."
    assert stopped == "  Then keep the node stopped until the recovery's remaining steps start it:"
    assert otherwise == 'Otherwise:' and first.startswith('first: undo')
    assert ('Remaining manual steps' in sh('-c', command, DIR='node-1').stdout) == (script == 'new.sh')
    assert {path.name: data for path, data in files_in(f'node-1/__cluster_metadata-103/{METADATA}').items()} == log
    assert not Path('node-1', METADATA).exists() and Path('node-2/__cluster_metadata-103').exists()
    assert 'check passed' in sh('new/check.sh', 'node-1', ACCEPT_UNREAD=1).stdout


def test_a_script_whose_name_needs_quotes_is_not_named_in_commands(sh):
    recover('returned-controller-is-told-to-undo-the-recovery', '--voters=2 node-2 node-4', 0)
    said = sh(Path('new.sh').rename('a $b.sh'), 'node-1', status=2).stderr
    assert '\n    ACCEPT_UNREAD=1 sh SCRIPT "${DIR:?}"\n' in said and '\n    sh SCRIPT undo DIR\n' in said


@pytest.mark.parametrize(('case', 'words', 'directory'), [
    ('kept-list-drops-a-given-broker', '--voters=1 --keep-brokers=1 node-1', 'node-2'),
    ('kept-list-drops-a-given-broker', '--voters=1 --keep-brokers=1 node-1 node-2', 'node-2'),
    ('second-disk-is-not-awaited', '--voters=1 disk-1a', 'disk-1b')], ids=['strays', 'dropped', 'forgotten'])
def test_any_other_returned_node_stays_stopped(sh, case, words, directory):
    recover(case, words)
    said = sh('new.sh', directory, status=2).stderr
    assert f'\n{STARTED}Keep this node stopped, and see kmeta help recovery.\nOtherwise:\nfirst: undo' in said


# ---- a partition that recover could not read ----

def test_a_replica_that_an_archive_has_as_a_link_is_a_risk(sh):
    """It is empty, and would lead. Its size is that of the link, so the check finds no change."""
    unpack_case('check-passes-a-newer-node')
    folder = min(Path('node-1').glob('[a-z]*-?'))
    shell(f'truncate -s 0 {folder}/*.log; mv {folder} elsewhere; ln -s ../elsewhere {folder}; tar cf node-1.tar node-1')
    shell('kmeta recover --out=new -o sh --voters=1,2 --keep-brokers=1,2 node-1.tar node-2 >new.sh', statuses=(1,))
    for said in refusals(sh, 'node-1', ACCEPT_RISKS=''):
        assert f'partitions that cannot be read: {folder.name}' in said
