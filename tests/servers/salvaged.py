#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""salvaged.py: Kafka starts on ten results of kmeta-salvage, leads, lists their topics, and creates one.

The script of kmeta-salvage exchanges the metadata directory of the node. The node is the only voter."""
import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from kafka import COMMANDS, ORACLE, isolate

RELEASE = '4.3.1'
PROJECT = Path(__file__).resolve().parents[2]
NODE = PROJECT / 'testdata/real/kraft-3.3/node-1'
META = '__cluster_metadata-0'

# The status of kmeta-salvage, its options, and the faults: copies, the end of a file name, batch, and how as in spoil.py.
TRIALS = {
    'other damage in each copy': (0, [], 'a 0.log 5 zero', 'b 282.log 7 flip', 'c 656.log 0 cut'),
    'an offset in every copy': (0, [], 'abc 282.log 2 base'),
    'an epoch in every copy': (0, [], 'abc 282.log 2 epoch'),
    'the epoch of the first leader in two copies': (0, [], 'ab 0.log 0 epoch'),
    'batches out of order': (0, [], 'abc 282.log 4 far', 'abc 282.log -3 repeat'),
    'the beginning is lost': (1, [], 'abc 0.log 0 zero'),
    'a hole before the checkpoint': (1, [], 'abc 282.log 5 flip'),
    'a hole and no checkpoint': (1, [], 'abc 3.checkpoint 1 flip', 'abc 282.log -3 flip'),
    'the state past a hole': (1, ['--past-holes'], 'abc 3.checkpoint 1 flip', 'abc 282.log -3 flip'),
    'only the checkpoint is left': (1, [], 'abc 282.log 5 cut', 'abc 656.log 0 cut'),
}


def trial(work, status, options, *faults):
    for copy in 'abc':
        shutil.copytree(NODE, work / copy)
    for copies, ending, *how in map(str.split, faults):
        for copy in copies:
            subprocess.run([PROJECT / 'tests/cmd/spoil.py', *work.glob(f'{copy}/{META}/*0{ending}'), *how], check=True)
    with open(work / 'plan.sh', 'wb') as script:
        assert subprocess.call([f'{COMMANDS}/kmeta-salvage', *options, '-o', 'sh', '--out=out', *'abc'], cwd=work,
                               stdout=script) == status
    subprocess.run(['sh', 'plan.sh', 'a'], cwd=work, stdin=subprocess.DEVNULL, check=True)
    subprocess.run(['diff', '-r', work / 'out' / META, work / 'a' / META], check=True)
    subprocess.run([sys.executable, f'{ORACLE}/boot.py', work / 'a', '--release', RELEASE, '--wait', '180',
                    '--topics', work / 'topics'], check=True)
    records = map(json.loads, subprocess.check_output([f'{COMMANDS}/kmeta-image', '-o', 'records', work / 'a']).splitlines())
    topics = sorted(record['data']['name'] for record in records if record['type'] == 'TOPIC_RECORD')
    assert topics and (work / 'topics').read_text().split() == topics


isolate()
for name, plan in TRIALS.items():
    print(f'== {name}', flush=True)
    with tempfile.TemporaryDirectory() as directory:
        trial(Path(directory), *plan)
print(f'{len(TRIALS)} results booted')
