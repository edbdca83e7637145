# SPDX-License-Identifier: Apache-2.0
"""Each manual begins with its commonest tasks, a comment and one command each, which work on the sample cluster."""
import os
import re
import shutil
from pathlib import Path

import pytest
from kit.commands import BIN, PROJECT, TESTDATA, run
from kit.scripts.examples import Page, fake_controller

FULL = TESTDATA / 'real/kraft-4.3-full'
WITH_RACKS = TESTDATA / 'cases/order-of-isr-is-no-change'
MANUALS = sorted((PROJECT / 'man').glob('*.1'))
# These wait for new records, or need a container. The tests of each feature run them.
NOT_RUN = re.compile(r'--follow|kubectl')


def tasks_of(manual):
    page = Page(manual)
    start, end = next(page.blocks())
    assert [line for line in page.lines[:start] if line.startswith('.Sh')] == ['.Sh NAME', '.Sh SYNOPSIS', '.Sh EXAMPLES']
    tasks = re.findall(r'# .+\n(\S.*(?:\n .+)*)', '\n'.join(map(page.plain, page.lines[start:end])))
    assert sum(task.count('\n') + 2 for task in tasks) == end - start and 1 < len(tasks) <= 12
    return tasks


def prepare():
    for node in FULL.glob('node-*'):
        shutil.copytree(node, node.name)
    shutil.copytree('node-1', 'DIR')
    for name, snapshot in zip('AB', sorted(Path('DIR').glob('*/*.checkpoint')), strict=False):
        shutil.copy(snapshot, f'{name}.checkpoint')
    shutil.copy(TESTDATA / 'outputs/4.3.txt', 'server.log')
    shutil.copytree(TESTDATA / 'cases/backup-counts-as-a-live-disk/node-2', 'broker')
    text = (TESTDATA / 'cases/backup-counts-as-a-live-disk/2.properties').read_text()
    Path('server.properties').write_text(text.replace('node-2/', 'broker/'))
    shutil.copytree('node-1', 'formatted', ignore=shutil.ignore_patterns('__cluster_metadata-0'))
    Path('client.properties').write_text('security.protocol=PLAINTEXT\n')


@pytest.mark.parametrize('manual', MANUALS, ids=lambda manual: manual.stem)
def test_the_first_tasks_of_a_manual_give_an_answer(manual):
    tasks = tasks_of(manual)
    prepare()
    with fake_controller() as controller:
        for task in tasks:
            name = re.search(r'kmeta (browse|sql|redact)', task)
            if NOT_RUN.search(task) or (name and not (BIN / f'kmeta-{name[1]}').exists()):
                continue
            task = re.sub(r'[\w-]+:9093', controller, task).replace('kmeta browse', 'kmeta browse --print')
            if 'rack:' in task:
                task = task.replace('DIR', str(WITH_RACKS))
            shutil.rmtree('new', ignore_errors=True)
            done = run('bash', '-o', 'pipefail', '-c', task, statuses=(0, 1),
                       env=os.environ | {'PATH': f'{BIN}:{os.environ["PATH"]}', 'TZ': 'UTC'})
            is_equal = task.startswith('kmeta diff') and not done.returncode
            assert done.stdout or is_equal or re.search(r'>|--out=| -q ', task), (task, done.stderr)
            assert not re.search('no rows|0 of 0 rows', done.stdout), task
