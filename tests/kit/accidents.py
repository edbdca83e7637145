# SPDX-License-Identifier: Apache-2.0
"""accidents.py: what befalls the disks of a stopped node. Each accident gets a source of chance and its log directories."""
import os
import re
import shutil
from pathlib import Path

from kit.batches import METADATA, batches, split
from kit.made import text_of

# What the logs of testdata/nodes have, and no cure may drop.
RETENTIONS = {'orders': '987654321001', 'state': '987654321002'}
PRINCIPALS = ['User:alice', 'User:bertha']


# ---- volumes and replicas ----

def replicas_on(disks):
    return [folder for disk in disks for folder in sorted(disk.glob('[a-z]*-[0-9]')) if any(batches(folder))]


def format_disk(lot, disk):
    text = re.sub('directory.id=.*', 'directory.id=' + text_of(b'\x10' + lot.randbytes(15)),
                  (disk / 'meta.properties').read_text())
    for path in [*disk.iterdir()]:
        if path.name != 'bootstrap.checkpoint':
            (shutil.rmtree if path.is_dir() else Path.unlink)(path)
    (disk / 'meta.properties').write_text(text)


def new_volume(lot, disks):
    format_disk(lot, lot.choice(disks))


def new_node(lot, disks):
    for disk in disks:
        format_disk(lot, disk)


def delete_folder(lot, disks):
    if replicas_on(disks):
        shutil.rmtree(lot.choice(replicas_on(disks)))


def cut_tail(lot, disks):
    if replicas_on(disks):
        batch = lot.choice([*batches(lot.choice(replicas_on(disks)))][-3:])
        os.truncate(batch.path, batch.position + lot.choice((0, 20)))


def delete_segment(lot, disks, number):
    """Each batch of a replica gets a segment, and somebody deletes one that is not the last."""
    folders = [folder for folder in replicas_on(disks)
               if len([*batches(folder)]) > 2 and (folder / 'leader-epoch-checkpoint').exists()]
    found = [*batches(lot.choice(folders))] if folders else []
    for batch in reversed(found):
        rest = batch.path.read_bytes()[batch.position:]
        os.truncate(batch.path, batch.position)
        batch.path.with_name(f'{batch.offset:020}.log').write_bytes(rest)
    if found:
        found[number].path.with_name(f'{found[number].offset:020}.log').unlink()


def delete_first_segment(lot, disks):
    delete_segment(lot, disks, 0)


def delete_middle_segment(lot, disks):
    delete_segment(lot, disks, -2)


def lose_watermarks(lot, disks):
    path = lot.choice(disks) / 'replication-offset-checkpoint'
    if path.exists() and lot.random() < 0.5:
        path.write_bytes(bytes(path.stat().st_size))
    else:
        path.unlink(missing_ok=True)


# ---- the files of one node: these return what they did ----

def spoil(*patterns):
    def accident(lot, disks):
        paths = sorted(path for disk in disks for pattern in patterns for path in disk.glob(pattern))
        if not paths:
            return 'nothing'
        path = lot.choice(paths)
        data = bytearray(path.read_bytes())
        how = lot.choice(['zeroed', 'emptied', 'deleted', 'cut', 'flipped'] if data else ['deleted'])
        if how == 'flipped':
            data[lot.randrange(len(data))] ^= 1 << lot.randrange(8)
        size = {'cut': lot.randrange(len(data) or 1), 'emptied': 0}.get(how, len(data))
        path.write_bytes(bytes(size) if how == 'zeroed' else data[:size])
        if how == 'deleted':
            path.unlink()
        return f'{path.relative_to(disks[0].parent)} {how}'
    return accident


def delete_log(_lot, disks):
    shutil.rmtree(disks[0] / METADATA, ignore_errors=True)
    return 'the log deleted'


def add_folder(lot, disks):
    folder = lot.choice(disks) / lot.choice(['lost+found', 'my backup', '.snapshot', 'orders-0.bak'])
    folder.mkdir(exist_ok=True)
    return f'a folder {folder.name}'


def edit_node_id(_lot, disks):
    for path in (disk / 'meta.properties' for disk in disks):
        if path.exists():
            path.write_bytes(path.read_bytes().replace(b'node.id=1', b'node.id=1001'))
    return 'node.id edited'


ACCIDENTS = [spoil(f'{METADATA}/*.log'), spoil('meta.properties'), spoil('[a-z]*-[0-9]/partition.metadata'), delete_log,
             spoil(f'{METADATA}/*.checkpoint', 'bootstrap.checkpoint'), add_folder, spoil('*-offset-checkpoint'), edit_node_id,
             spoil(*(f'{METADATA}/{name}' for name in ('quorum-state', 'leader-epoch-checkpoint', 'partition.metadata'))),
             spoil('[a-z]*-[0-9]/leader-epoch-checkpoint')]


def have_accidents(lot, base, home, names, number):
    shutil.rmtree(home, ignore_errors=True)
    shutil.copytree(base, home)
    accidents = [ACCIDENTS[number % len(ACCIDENTS)], *lot.sample(ACCIDENTS, lot.randrange(2))]
    return ', '.join(accident(lot, [home / name for name in names]) for accident in accidents)


# ---- what must be left ----

def log_files(home):
    return [path.read_bytes() for pattern in ('*.log', '*.checkpoint') for path in home.glob(f'*/{METADATA}/{pattern}')]


def still_readable(base, home):
    """Returns the settings and ACLs of which a batch has come through the accidents."""
    left = b''.join(log_files(home))
    return {mark for data in log_files(base) for batch in split(data) if batch.data in left
            for mark in (*RETENTIONS.values(), *PRINCIPALS) if mark.encode() in batch.data}


def held(home, marks):
    """Returns those that a recovery keeps back until its release.sh runs."""
    scripts = ''.join(path.read_text() for path in home.glob('*/release.sh'))
    return {mark for mark in marks if mark in scripts}
