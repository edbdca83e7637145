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
# A directory with more inputs, laid out like testdata, or ''.
CORPUS = os.path.abspath(os.environ['CORPUS']) if os.environ.get('CORPUS') else ''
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


def kmeta(*words, may_be_silent=False, **options):
    """Starts a command's own program, which saves a process, or else kmeta.

    Refuses a crash, and a success without any output, since two such answers would be equal.
    """
    if options.get('statuses', ()) is None:
        options['statuses'] = 0, 1, 2
    if words and (program := BIN / f'kmeta-{words[0]}').exists():
        done = run(program, *words[1:], **options)
    else:
        done = run(BIN / 'kmeta', *words, **options)
    if not (may_be_silent or words[:1] == ('diff',) or '-q' in words or '--quiet' in words or done.stdout is None):
        assert done.returncode or done.stdout or done.stderr, f'{done.args}: status 0 without output'
    return done


def kmeta_json(command, *words, **options):
    return [json.loads(line) for line in kmeta(command, '-o', 'json', *words, **options).stdout.split('\n') if line]


def wait_for(condition, seconds):
    """Returns the last result of the condition."""
    end, pause = time.monotonic() + seconds, 0.005
    while not (result := condition()) and time.monotonic() < end:
        time.sleep(pause)
        pause = min(2 * pause, 0.2)
    return result
