# SPDX-License-Identifier: Apache-2.0
"""A refusal never looks like a result."""
from pathlib import Path

import pytest
from kit.commands import TESTDATA, kmeta, run

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
TAGGED = TESTDATA / 'cases/tagged-field-is-dropped'


def assert_fails(script):
    Path('new.sh').write_text(script)
    for words in ['check', 'node'], ['node'], []:
        assert 'generated no script' in run('sh', 'new.sh', *words, statuses=(2,)).stderr


@pytest.mark.parametrize('command', [['recover', '--out=new'], ['salvage', '--out=new'], ['info']])
@pytest.mark.parametrize('words', [['-o', 'sh', 'absent'], ['--mistyped', '-qo', 'sh', NODE], ['--output=sh'],
                                   ['-qosh']])
def test_a_refusal_prints_a_script_that_fails(command, words):
    assert_fails(kmeta(*command, *words, statuses=(2,)).stdout)


@pytest.mark.parametrize('command', [['recover', '--voters=1', '--force'], ['salvage']])
def test_the_script_survives_a_repeated_command(command):
    script = kmeta(*command, '--out=new', '-o', 'sh', NODE, statuses=(0, 1)).stdout
    assert_fails(kmeta(*command, '--out=new', '-o', 'sh', NODE, statuses=(2,)).stdout)
    assert Path('new/install.sh').read_text() == script
    assert 'install.sh' not in kmeta('verify', 'new', statuses=(0, 1)).stdout


def test_unknown_tagged_fields_are_kept_or_given_up_on_purpose():
    assert '--keep-log' in kmeta('recover', '--out=backup.checkpoint', TAGGED, statuses=(2,)).stderr
    assert not Path('backup.checkpoint').exists()
    kmeta('recover', '--force', '--out=backup.checkpoint', TAGGED, statuses=(1,))
    kmeta('recover', '--voters=1', '--keep-log', '--out=kept', TAGGED, statuses=(0, 1))
    assert 'tag100' in kmeta('dump', 'kept').stdout
