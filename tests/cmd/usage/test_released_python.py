# SPDX-License-Identifier: Apache-2.0
"""The Python package of each release works with today's commands, although it recognizes some of their messages."""
import shutil
import sys

import pytest
from kit.commands import BIN, PROJECT, TESTDATA, environment, run, shell

pytestmark = pytest.mark.sweep
NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
RELEASES = {'1.0.0': '4bfb5dc9', '1.1.0': '2d2f3efb', '1.2.0': '5bc0dd61', '1.3.0': 'deb748f9', '1.4.0': '9f67e296',
            '1.5.0': 'ca543153'}


@pytest.fixture(params=RELEASES)
def python(request):
    """Runs a program with the released package."""
    commit = RELEASES[request.param]
    if not shutil.which('git') or run('git', '-C', PROJECT, 'cat-file', '-e', commit, statuses=None).returncode:
        pytest.skip('needs the history of git')
    shell(f'git -C "{PROJECT}" archive {commit} python/kmeta | tar x')
    variables = environment(PYTHONPATH='python', KMETA_BIN=BIN)
    return lambda program: run(sys.executable, '-c', f'import kmeta, kmeta.spark\n{program}', env=variables)


def is_trouble_for_spark(python, call):
    """Spark raises an error for trouble, and otherwise returns the rows that it has."""
    program = f'try: {call}\nexcept kmeta.KmetaError as error: print(any(map(kmeta.spark._is_trouble, error.findings)))'
    return {'True\n': True, 'False\n': False}[python(program).stdout]


@pytest.mark.parametrize('call', ['records(NODE, topic="orders,paymnts")', 'history(NODE, "paymnts")'])
def test_a_misspelled_name_gives_one_warning(python, call):
    said = python(f'NODE = "{NODE}"\nlist(kmeta.{call})').stderr
    assert said.count('UserWarning') == 1
    assert "'paymnts'; did you mean payments" in said


def test_spark_raises_for_a_state_before_the_oldest_snapshot(python):
    run('tar', '-xf', TESTDATA / 'aged/aged-quorum-4.3.1.tar.xz', 'node-1')
    assert is_trouble_for_spark(python, 'kmeta.image("node-1", at=5200)')


def test_spark_does_not_raise_for_corruption(python, tmp_path):
    data = bytearray(next(NODE.glob('*/00000000000000000000.log')).read_bytes())
    data[3000] ^= 7
    (tmp_path / 'log').mkdir()
    (tmp_path / 'log/00000000000000000000.log').write_bytes(data)
    assert not is_trouble_for_spark(python, 'kmeta.image("log")')
    assert 'CRC-32C mismatch' in python('try: kmeta.image("log")\nexcept kmeta.KmetaError as error: print(error)').stdout
