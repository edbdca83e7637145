# SPDX-License-Identifier: Apache-2.0
"""conftest.py: installs the wheel for any system in a new environment outside of the tree.

KMETA_WHEEL: the wheel. KMETA_WINDOWS: a directory with python.exe, to run it under Wine.
"""
import os
import subprocess
import sys

import pytest

WINDOWS = os.environ.get('KMETA_WINDOWS')


@pytest.fixture(scope='package')
def installed(tmp_path_factory, request):
    """Returns the words that run a program of the environment, by its name."""
    home = tmp_path_factory.mktemp('home')
    wheel = os.environ['KMETA_WHEEL']
    pip = [home / 'venv/bin/pip', '--quiet', '--disable-pip-version-check']
    subprocess.run([sys.executable, '-m', 'venv', home / 'venv'], check=True)
    os.environ.update(XDG_CACHE_HOME=str(home / 'cache'), WINEPREFIX=str(home / 'wine'), WINEDEBUG='-all', TZ='UTC')
    if not WINDOWS:
        subprocess.run([*pip, 'install', wheel], check=True)
        return lambda name: [home / 'venv/bin' / name]
    subprocess.run([*pip, 'download', '--platform=win_amd64', '--only-binary=:all:', '--dest', home, 'wasmtime'], check=True)
    # Else each command would start the services of Wine, and wait until they close its pipes.
    (home / 'wine').mkdir()
    request.addfinalizer(lambda: subprocess.run(['wineserver', '--kill'], check=False))
    for words in ['wineserver', '--persistent'], ['wine', 'wineboot']:
        subprocess.run(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=True)
    for words in ([f'{WINDOWS}/python.exe', '-m', 'venv', 'windows'],
                  ['windows/Scripts/python.exe', '-m', 'pip', 'install', '--no-index', '--find-links=.', f'Z:{wheel}']):
        subprocess.run(['wine', *words], cwd=home, input=b'', capture_output=True, check=True)
    return lambda name: ['wine', home / f'windows/Scripts/{name}.exe']
