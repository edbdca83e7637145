# SPDX-License-Identifier: Apache-2.0
"""A recovery's check accepts its own result, and the install script prints what is left to do."""
import re
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA
from kit.commands import TESTDATA, environment, kmeta, kmeta_json, run, shell

pytestmark = pytest.mark.usefixtures('without_sync')
TWINS = 'old-copy-wins-over-the-current-disk'


def copy_case(name):
    shutil.copytree(TESTDATA / 'cases' / name, '.', dirs_exist_ok=True)


def recover(*words, out='new'):
    Path(f'{out}.sh').write_text(kmeta('recover', '--voters=1', f'--out={out}', '-o', 'sh', *words, statuses=(0, 1)).stdout)


def pending(said):
    return {int(node): command for command, node in re.findall(r'^    (.*)# on node (\d+)', said, re.MULTILINE)}


def test_the_script_names_each_node_until_it_is_installed():
    copy_case('script-says-start-without-an-installed-log')
    recover('a', 'b', 'c')
    said = run('sh', 'new.sh', 'a').stdout
    assert pending(said).keys() == {1, 3}
    assert re.findall(r'^(first|then): (\w+)', said, re.MULTILINE)[:2] == [('first', 'before'), ('then', 'start')]
    assert pending(run('sh', 'new.sh', 'c').stdout).keys() == {1}
    Path('empty').mkdir()
    assert '\nfirst: start node 1' in shell(pending(said)[1], env=environment(DIR='empty')).stdout
    assert any(Path('empty', METADATA).glob('*.checkpoint'))
    for words in ['new/check.sh'], ['new.sh', 'check']:
        assert run('sh', *words, 'a', 'c', 'empty').stdout.count('already installed') == 3


def test_a_broker_that_was_no_input_needs_the_script_too(accepts_risks):
    copy_case('script-says-start-without-an-installed-log')
    recover('a', 'b')
    assert pending(run('sh', 'new.sh').stdout).keys() == {1, 3}
    assert pending(shell('ACCEPT_UNREAD=3 sh new.sh c').stdout).keys() == {1}


def test_the_check_refuses_the_result_of_another_recovery(accepts_risks):
    copy_case(TWINS)
    recover('current')
    recover('--no-hold', 'current@100', out='other')
    run('sh', 'other.sh')
    run('sh', 'other/check.sh', 'current')
    run('sh', 'new/check.sh', 'current', statuses=(2,))


@pytest.mark.parametrize('grown', [f'__cluster_metadata-*/{METADATA}', '[a-z]*-0'])
def test_the_check_accepts_the_manual_steps_only_on_the_disk_that_was_an_input(grown):
    shutil.copytree(TESTDATA / 'nodes/single/data', 'data')
    for step in kmeta_json('recover', '--voters=1', '--out=new', 'data')[-1]['summary']['steps']:
        if step.get('inScript') and 'nodes' in step:
            shell(step['command'])
            run('sh', 'new/check.sh', 'data')
    with min(Path('data').glob(f'{grown}/*.log')).open('ab') as segment:
        segment.write(made.message(500, 0, -1))
    run('sh', 'new/check.sh', 'data', statuses=(2,))


def test_the_manual_steps_say_to_skip_the_guard_of_a_broker_without_a_log():
    copy_case('script-says-start-without-an-installed-log')
    shutil.rmtree(Path('c', METADATA))
    assert 'kmeta verify --before-start needs --ask-quorum' in kmeta('recover', '--voters=1', '--out=new', 'a', 'b', 'c').stdout


@pytest.mark.parametrize('inputs', [('old', 'current'), ('current', 'old')])
def test_of_two_copies_the_newer_is_the_disk_unless_it_lacks_the_partitions(inputs, accepts_risks):
    copy_case(TWINS)
    recover(*inputs)
    run('sh', 'new/check.sh', 'current')
    run('sh', 'new/check.sh', 'old', statuses=(2,))
    for folder in Path('current').glob('*-[0-9]*'):
        if folder.name != METADATA:
            shutil.rmtree(folder)
    recover(*inputs, out='second')
    run('sh', 'second/check.sh', 'old')
