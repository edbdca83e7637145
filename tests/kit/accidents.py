# SPDX-License-Identifier: Apache-2.0
"""accidents.py NODE TRIALS SEED: puts accidents into the log directories in NODE, and runs what `kmeta DIR` prints.

Afterwards all must be well, each partition must have its messages and its place in the state, and no setting or ACL may
be missing that a sound batch still had. tests/servers/nodes.py makes these directories, and boots the results.
"""
import json
import os
import random
import re
import shutil
import struct
import subprocess
import sys
from pathlib import Path

METADATA = '__cluster_metadata-0'
RETENTIONS = {'orders': '987654321001', 'state': '987654321002'}
PRINCIPALS = ['User:alice', 'User:bertha']
ENVIRONMENT = {**os.environ, 'PATH': f'{os.environ["KMETA_BIN"]}:{os.environ["PATH"]}'}


# ---- accidents: each gets a source of chance and the log directories, and says what it did ----

def spoil(*patterns):
    def accident(chance, disks):
        paths = sorted(path for disk in disks for pattern in patterns for path in disk.glob(pattern))
        if not paths:
            return 'nothing'
        path = chance.choice(paths)
        data = bytearray(path.read_bytes())
        how = chance.choice(['zeroed', 'emptied', 'deleted', 'cut', 'flipped'] if data else ['deleted'])
        if how == 'flipped':
            data[chance.randrange(len(data))] ^= 1 << chance.randrange(8)
        size = {'cut': chance.randrange(len(data) or 1), 'emptied': 0}.get(how, len(data))
        path.write_bytes(bytes(size) if how == 'zeroed' else data[:size])
        if how == 'deleted':
            path.unlink()
        return f'{path.relative_to(disks[0].parent)} {how}'
    return accident


def delete_log(_chance, disks):
    shutil.rmtree(disks[0] / METADATA, ignore_errors=True)
    return 'the log deleted'


def add_folder(chance, disks):
    folder = chance.choice(disks) / chance.choice(['lost+found', 'my backup', '.snapshot', 'orders-0.bak'])
    folder.mkdir(exist_ok=True)
    return f'a folder {folder.name}'


def edit_node_id(_chance, disks):
    for path in (disk / 'meta.properties' for disk in disks):
        if path.exists():
            path.write_bytes(path.read_bytes().replace(b'node.id=1', b'node.id=1001'))
    return 'node.id edited'


ACCIDENTS = [spoil(f'{METADATA}/*.log'), spoil('meta.properties'), spoil('[a-z]*-[0-9]/partition.metadata'), delete_log,
             spoil(f'{METADATA}/*.checkpoint', 'bootstrap.checkpoint'), add_folder, spoil('*-offset-checkpoint'), edit_node_id,
             spoil(*(f'{METADATA}/{name}' for name in ('quorum-state', 'leader-epoch-checkpoint', 'partition.metadata'))),
             spoil('[a-z]*-[0-9]/leader-epoch-checkpoint')]


def have_accidents(chance, base, home, names, number):
    shutil.rmtree(home, ignore_errors=True)
    shutil.copytree(base, home)
    accidents = [ACCIDENTS[number % len(ACCIDENTS)], *chance.sample(ACCIDENTS, chance.randrange(2))]
    return ', '.join(accident(chance, [home / name for name in names]) for accident in accidents)


# ---- the cure ----

def log_files(home):
    return [path.read_bytes() for pattern in ('*.log', '*.checkpoint') for path in home.glob(f'*/{METADATA}/{pattern}')]


def still_readable(base, home):
    """Returns the settings and ACLs of which a batch has come through the accidents."""
    left, readable = b''.join(log_files(home)), set()
    for data in log_files(base):
        while data:
            size = 12 + struct.unpack_from('>i', data, 8)[0]
            if data[:size] in left:
                readable |= {mark for mark in (*RETENTIONS.values(), *PRINCIPALS) if mark.encode() in data[:size]}
            data = data[size:]
    return readable


def run(home, *command):
    return subprocess.run(command, cwd=home, env=ENVIRONMENT, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          errors='replace', check=False)


def by_hand(text):
    """Only the person knows that a disk is no clone."""
    named = re.search(r'if it is the only disk of node (\d+), correct node.id', text)
    return named and f'sed -i s/^node.id=1001/node.id={named[1]}/ */meta.properties'


def ask(home, names):
    """Returns the status, whether Kafka is said not to start, and the commands of the steps."""
    done = run(home, 'kmeta', '-o', 'json', *names)
    *disks, last = map(json.loads, done.stdout.splitlines())
    return (done.returncode, any(disk.get('starts') is False for disk in disks),
            [command for step in last['summary']['steps'] if (command := step['command'] or by_hand(step['text']))])


def cure(home, names, tools):
    """Returns what went wrong, or nothing. `tools` are lines for bash before the commands."""
    for _ in range(3):
        status, _, commands = ask(home, names)
        if not status or not commands:
            return ''
        done = run(home, 'bash', '-c', tools + '\n'.join(commands))
        if done.returncode:
            return f'the steps fail: {commands}: {done.stderr[-500:]}'
    status, _, commands = ask(home, names)
    return 'three rounds of steps are not enough' if status and commands else ''


def held(home, marks):
    """Returns those that a recovery keeps back until its release.sh runs."""
    scripts = ''.join(path.read_text() for path in home.glob('*/release.sh'))
    return {mark for mark in marks if mark in scripts}


# ---- without a server ----

def messages(home):
    return {path.relative_to(home): path.read_bytes() for path in home.glob('*/[a-z]*-[0-9]/*.log')}


def judge(base, home, names, readable):
    screen = run(home, 'kmeta', *names)
    state = run(home, 'kmeta', 'image', '-o', 'records', names[0]).stdout
    if screen.returncode and 'the last batch is torn' not in screen.stdout:
        return screen.stdout
    if messages(home) != messages(base):
        return 'messages have changed'
    if state and state.count('"PARTITION_RECORD"') != len(messages(base)):
        return 'the state lacks partitions'
    if state and '"PRODUCER_IDS_RECORD"' not in state:
        return 'producer ids would be given out again'
    return ', '.join(mark for mark in readable - held(home, readable) if state and mark not in state)


def main(node, trials, seed):
    base, home, failures = Path(node), Path('trial').resolve(), 0
    names = sorted(path.name for path in base.iterdir() if path.is_dir())
    # Without Kafka's tools, nothing cures a node that has lost both its log and its meta.properties.
    tools = 'kafka-storage.sh() { exit 99; }\n'
    for number in range(int(trials)):
        what = have_accidents(random.Random(int(seed) * 100000 + number), base, home, names, number)
        readable = still_readable(base, home)
        wrong = cure(home, names, tools) or judge(base, home, names, readable)
        if wrong and 'kafka-storage.sh' not in wrong:
            print(f'{number}: {what}: {wrong}')
            failures += 1
    return failures > 0


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
