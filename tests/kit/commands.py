# SPDX-License-Identifier: Apache-2.0
"""commands.py: runs the commands under test, and waits for conditions."""
import json
import os
import re
import subprocess
import time
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[2]
TESTDATA = Path(os.environ.get('TESTDATA', PROJECT / 'testdata')).absolute()
CORPUS = os.path.abspath(os.environ.get('CORPUS', os.path.join(PROJECT, '..', 'shared', 'corpus')))
BIN = Path(os.environ.get('KMETA_BIN', PROJECT / 'build/release')).absolute()
NEWEST = re.search(r'(?m)^releases .* (\d+\.\d+)\.\d+$', (PROJECT / 'tools/schemas.txt').read_text())[1]


def environment(**variables):
    """Returns one in which a script finds the commands under test."""
    return {**os.environ, 'PATH': f'{BIN}:{os.environ["PATH"]}', **{name: str(value) for name, value in variables.items()}}


def run(*words, statuses=(0,), text=True, **options):
    """Fails unless the program ends with one of `statuses`. None allows any."""
    defaults = {'stdout': subprocess.PIPE, 'stderr': subprocess.PIPE, 'errors': 'replace' if text else None,
                'stdin': None if 'input' in options else subprocess.DEVNULL}
    done = subprocess.run([str(word) for word in words], check=False, **{**defaults, **options})
    assert statuses is None or done.returncode in statuses, \
        f'{done.args}: status {done.returncode}\n{str(done.stdout)[-3000:]}{str(done.stderr)[-3000:]}'
    return done


def shell(script, **options):
    return run('sh', '-ec', script, **{'env': environment(), **options})


def kmeta(*words, **options):
    """Starts a command's own program, which saves a process, or else kmeta."""
    if words and (program := BIN / f'kmeta-{words[0]}').exists():
        return run(program, *words[1:], **options)
    return run(BIN / 'kmeta', *words, **options)


def kmeta_json(command, *words, **options):
    return [json.loads(line) for line in kmeta(command, '-o', 'json', *words, **options).stdout.split('\n') if line]


def wait_for(condition, seconds):
    """Returns the last result of the condition."""
    end, pause = time.monotonic() + seconds, 0.005
    while not (result := condition()) and time.monotonic() < end:
        time.sleep(pause)
        pause = min(2 * pause, 0.2)
    return result
