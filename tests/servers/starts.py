# SPDX-License-Identifier: Apache-2.0
"""starts.py CHECKS RUNS SEED: holds the verdicts on the start against Kafka's own controller and loader.

First testdata/boots/replays.tsv, which KMETA_UPDATE_GOLDEN=1 writes again. Then RUNS directories with one changed
record for each of four releases, by CHECKS/starts.py; 999 of 1,000 must agree.
"""
import glob
import json
import os
import re
import subprocess
import sys
import tempfile

from kafka import COMMANDS, METADATA, ORACLE, TESTDATA, java

RELEASES = ('3.6.2', '3.7.2', '3.8.1', '3.9.2', '4.0.2', '4.1.2', '4.2.1', '4.3.1', '4.4.0')
OLD = ('real/kraft-3.3/*', 'real/zk-migration-3.6/*/*', 'real/upgrade-chain/after-3.3.2/*')
MIDDLE = (*OLD, 'real/zk-migration-abort-3.9/*/*', 'boots/dynamic-3.9')
NEW = (*MIDDLE, 'real/kraft-4.3-full/*')
# The judge may close its loader before that has seen the last records, so it is asked several times.
TRIES = 3


def judge(release, directories):
    """Returns the directories that stop a controller, and those that stop a broker."""
    done = subprocess.run([*java(release), f'{ORACLE}/Judge.java'], capture_output=True, text=True, check=True,
                          input=''.join(f'{directory}\n' for directory in directories) * TRIES)
    answers = [json.loads(line) for line in done.stdout.splitlines()]
    assert len(answers) == TRIES * len(directories), done.stderr
    broker = {answer['dir'] for answer in answers if answer['loader'] or answer['read']}
    return broker | {answer['dir'] for answer in answers if answer['controller'] or answer['active']}, broker


def table_holds():
    path = f'{TESTDATA}/boots/replays.tsv'
    with tempfile.TemporaryDirectory() as work:
        subprocess.run([f'{TESTDATA}/../tests/cmd/replays.py', work], check=True)
        directories = {name: f'{work}/{name}/{METADATA}' for name in sorted(os.listdir(work))}
        stopped = {release: judge(release, list(directories.values())) for release in RELEASES}
    lines = ['\t'.join([name, *(' '.join(release[:3] for release in RELEASES if directory not in stopped[release][role])
                                or 'none' for role in (0, 1))]) + '\n' for name, directory in directories.items()]
    if os.environ.get('KMETA_UPDATE_GOLDEN'):
        with open(path, 'w', encoding='utf-8') as file:
            file.writelines(lines)
    with open(path, encoding='utf-8') as file:
        different = sorted(set(lines) ^ set(file))
    print(*different, f'{len(lines)} logs, {len(RELEASES)} releases: {len(different)} lines differ', sep='')
    return not different


def changes_agree(checks, runs, seed, release, patterns):
    directories = sorted(found for pattern in patterns for found in glob.glob(f'{TESTDATA}/{pattern}/{METADATA}'))
    said = subprocess.run([sys.executable, f'{checks}/starts.py', f'{COMMANDS}/kmeta-verify', ORACLE, release, runs,
                           seed, *directories], stdout=subprocess.PIPE, text=True, check=False).stdout
    print(said, end='', flush=True)
    agreed = re.search(r'agrees on (\d+)', said)
    return bool(agreed) and int(agreed[1]) * 1000 >= int(runs) * 999


if __name__ == '__main__':
    results = [table_holds()] + [changes_agree(*sys.argv[1:], release, patterns) for release, patterns in
                                 (('3.6.2', OLD), ('3.9.2', MIDDLE), ('4.2.1', NEW), ('4.4.0', NEW))]
    sys.exit(not all(results))
