# SPDX-License-Identifier: Apache-2.0
"""situations.py: makes the files that a title describes: "START: ACCIDENT PLACE, ACCIDENT PLACE, ...".

START is "cluster N" (made up, with a seed), "states N" (from.log and to.log), "output RELEASE/N ..." (a server.log of these
recorded boots), or a folder of testdata. The same title gives the same files."""
import random
import re
import shutil
from functools import cache, partial
from pathlib import Path

from kit import made, model_cluster
from kit.batches import batch, batches, split
from kit.commands import TESTDATA, environment, kmeta, run
from log_layouts import LAYOUTS, rewrite
from varied_cluster import VariedCluster
from varied_state import random_state

FOLDERS = '[!.]*-[0-9]'

# ---- one file: "HOW-WHAT" ----

FILES = {'log': f'{made.METADATA}/*.log', 'checkpoint': f'{made.METADATA}/*.checkpoint', 'bootstrap': 'bootstrap.checkpoint',
         'properties': 'meta.properties', 'vote': f'{made.METADATA}/quorum-state', 'segment': 't*/*.log', 'index': 't*/*.index',
         'epochs': '*/leader-epoch-checkpoint', 'id': '*/partition.metadata', 'offsets': '*-offset-checkpoint',
         'producers': 't*/*.snapshot', 'note': 'fetch.json'}


def batch_ends(data):
    return [0, *(each.end_position for each in split(data))]


def flip_checksum(path, batch_position):
    data = bytearray(path.read_bytes())
    data[batch_position + 18] ^= 1
    path.write_bytes(data)


def flip(lot, data):
    at = lot.randrange(len(data) or 1)
    return data[:at] + bytes(byte ^ 1 << lot.randrange(8) for byte in data[at:at + 1]) + data[at + 1:]


HARMS = {'delete': lambda _lot, _data: None, 'empty': lambda _lot, _data: b'', 'zero': lambda _lot, data: bytes(len(data)),
         'cut': lambda lot, data: data[:lot.randint(0, len(data))], 'tear': lambda _lot, data: data[:-3], 'flip': flip,
         'pad': lambda _lot, data: data + bytes(100), 'shorten': lambda lot, data: data[:lot.choice(batch_ends(data))]}


def some(lot, disk, pattern):
    return lot.choice(sorted(disk.glob(pattern)))


def harm_file(harm, pattern, lot, disk):
    path = some(lot, disk, pattern)
    data = harm(lot, path.read_bytes())
    path.unlink()
    if data is not None:
        path.write_bytes(data)


def edit(name, pattern, new, _lot, disk):
    (disk / name).write_bytes(re.sub(pattern, new, (disk / name).read_bytes()))


# ---- the folder of a partition ----

def some_partition(lot, disk):
    return lot.choice([path for path in sorted(disk.glob(FOLDERS)) if not path.name.startswith('__cluster_metadata')])


def put_aside(move, ending, lot, disk):
    """Kafka cuts the topic, so that the name has 255 bytes at most."""
    folder = some_partition(lot, disk)
    topic, number = model_cluster.partition_of(folder.name)
    rest = f'-{number}.{lot.randbytes(16).hex()}-{ending}'
    move(folder, disk / (topic[:255 - len(rest)] + rest))


def rename_topic(move, lot, disk):
    folder = some_partition(lot, disk)
    move(folder, disk / f'saved-{folder.name[-40:]}')


def add_partition(lot, disk):
    folder = some_partition(lot, disk)
    shutil.copytree(folder, disk / f'{folder.name[:-1]}{lot.choice((3, 4))}')


def change_topic_id(size, lot, disk):
    path = some_partition(lot, disk) / 'partition.metadata'
    path.write_bytes(path.read_bytes()[:-size - 1] + b'B' * size + path.read_bytes()[-1:])


def remove_segments(which, lot, disk):
    for path in sorted(some_partition(lot, disk).glob('*.log'))[which]:
        path.unlink()


def append_message(later, producer, lot, disk):
    path = max(some_partition(lot, disk).glob('*.log'))
    last = [*batches(path)][-1]
    path.write_bytes(path.read_bytes() + made.message(last.offset + 1, last.epoch + later, producer))


def list_partitions(name, lot, disk):
    folders = [path.name for path in sorted(disk.glob('t*-[0-9]')) if lot.random() < 0.7]
    made.write_offsets(disk / name, {model_cluster.partition_of(folder): lot.choice((0, 0, 1, 2, 3)) for folder in folders})


def second_directory(move, lot, disk):
    folder, other = some_partition(lot, disk), disk.with_name(f'{disk.name}b')
    other.mkdir(exist_ok=True)
    shutil.copy(disk / 'meta.properties', other)
    edit('meta.properties', b'directory.id=.', b'directory.id=B', lot, other)
    move(folder, other / folder.name)


# ---- the metadata log ----

def take_checkpoint(lot, disk):
    """Also begins a new segment there, or near."""
    path = some(lot, disk, FILES['log'])
    data, found = path.read_bytes(), [*batches(path)]
    cut, new = (lot.choice(found[1:]) for _ in range(2))
    name = f'{cut.offset:020}-{found[found.index(cut) - 1].epoch:010}.checkpoint'
    kmeta('recover', '-q', '--exact', f'--out={path.with_name(name)}', f'{disk}@{cut.offset}', statuses=None)
    new = lot.choice((cut, cut, new))
    path.write_bytes(data[:new.position])
    path.with_name(f'{new.offset:020}.log').write_bytes(data[new.position:])


def expire_log(lot, disk):
    take_checkpoint(lot, disk)
    sorted(disk.glob(FILES['log']))[0].unlink()


def branch_log(later, lot, disk):
    """Replaces its last batches by one of its own."""
    path = max(disk.glob(FILES['log']))
    cut = lot.choice([*batches(path)][1:][-3:])
    own = batch([made.NO_OP] * lot.choice((1, 1, 9)), offset=cut.offset, epoch=cut.epoch + later)
    path.write_bytes(path.read_bytes()[:cut.position] + own)


def take_other_log(lot, disk):
    other = VariedCluster(lot, disk.with_name('other'))
    remove(made.METADATA, lot, disk)
    shutil.move(other.path(other.voters[0]) / made.METADATA, disk)
    shutil.rmtree(other.home)


def recover_alone(lot, disk):
    """Makes the node the only voter, and lets it win an election or not."""
    new, node = disk.with_name('new'), int(disk.name.removeprefix('node-'))
    kmeta('recover', f'--voters={node}', f'--out={new}', disk, statuses=None)
    end, epoch = map(int, some(lot, new, FILES['checkpoint']).stem.split('-'))
    if lot.random() < 0.7:
        made.write_metadata(new, f'{end:020}.log', made.control_batch([made.leader_change(node, [node])], end, epoch + 1))
    remove(made.METADATA, lot, disk)
    shutil.move(new / made.METADATA, disk)
    shutil.rmtree(new)


def remove(pattern, _lot, disk):
    for path in sorted(disk.glob(pattern)):
        (shutil.rmtree if path.is_dir() else Path.unlink)(path)


def nest(_lot, disk):
    disk.rename(disk.with_name('inner'))
    disk.mkdir()
    disk.with_name('inner').rename(disk / 'kafka')


def pack(command, _lot, disk):
    run('sh', '-c', f'{command} && rm -r "$1"', 'sh', disk.name, cwd=disk.parent, env=environment(), statuses=None)


# ---- the output of a server ----

def keep_lines(choose, lot, path):
    path.write_text(''.join(choose(lot, path.read_text().splitlines(keepends=True))))


def hide_words(lot, path):
    lines = path.read_text().splitlines(keepends=True)
    path.write_text(''.join(re.sub(r'(?<=\w )[a-z]{3,}(?= )', 'moon', line) if lot.random() < 0.7 else line for line in lines))


def lay_out(name, _lot, path):
    path.write_text(rewrite(name, path.read_text()))


ACCIDENTS = {
    **{f'{how}-{what}': partial(harm_file, harm, pattern) for how, harm in HARMS.items() for what, pattern in FILES.items()},
    **{f'{how}-as-{ending}': partial(put_aside, move, ending) for ending in ('stray', 'delete', 'future')
       for how, move in (('move', shutil.move), ('copy', shutil.copytree))},
    'move-as-topic': partial(rename_topic, shutil.move), 'copy-as-topic': partial(rename_topic, shutil.copytree),
    'move-to-second': partial(second_directory, shutil.move), 'copy-to-second': partial(second_directory, shutil.copytree),
    'add-partition': add_partition, 'delete-partition': lambda lot, disk: shutil.rmtree(some_partition(lot, disk)),
    'longer': partial(append_message, 0, -1), 'newer': partial(append_message, 1, -1),
    'new-producer': partial(append_message, 0, 5000),
    'near-id': partial(change_topic_id, 1), 'other-id': partial(change_topic_id, 12),
    'trim': partial(remove_segments, slice(1)), 'behead': partial(remove_segments, slice(-1, None)),
    'clear': partial(remove_segments, slice(None)),
    'odd-file': lambda lot, disk: (some_partition(lot, disk) / 'old.log').touch(),
    'odd-folder': lambda _lot, disk: (disk / 'lost+found').mkdir(),
    'earlier-plan': lambda _lot, disk: (disk / '__cluster_metadata-1').mkdir(),
    'list-starts': partial(list_partitions, 'log-start-offset-checkpoint'),
    'list-cleaned': partial(list_partitions, 'cleaner-offset-checkpoint'),
    'take-checkpoint': take_checkpoint, 'expire-log': expire_log, 'no-log': partial(remove, made.METADATA),
    'no-partitions': partial(remove, '[!_]*-[0-9]'), 'no-segments': partial(remove, '[!_]*/0*'), 'nothing': partial(remove, '*'),
    'branch-log': partial(branch_log, 0), 'later-branch': partial(branch_log, 1), 'other-log': take_other_log,
    'recover-alone': recover_alone,
    'other-cluster': partial(edit, 'meta.properties', b'cluster.id=.', b'cluster.id=Z'),
    'other-node': partial(edit, 'meta.properties', b'node.id=.*', b'node.id=2'),
    'other-directory': partial(edit, 'meta.properties', b'directory.id=.', b'directory.id=C'),
    'no-directory': partial(edit, 'meta.properties', b'directory.id=.*', b''),
    'zookeeper': partial(edit, 'meta.properties', b'version=1\nnode', b'version=0\nbroker'),
    'later-epoch': partial(edit, f'{made.METADATA}/quorum-state', rb'(leaderEpoch": ?)\d+', rb'\g<1>9'),
    'other-leader': partial(edit, f'{made.METADATA}/quorum-state', rb'(leaderId": ?)-?\d+', rb'\g<1>0'),
    'twin': lambda _lot, disk: shutil.copytree(disk, f'{disk}-copy'), 'nest': nest,
    'collect': partial(pack, 'kmeta-collect --out="$1.tar" "$1"'), 'tar': partial(pack, 'tar --sort=name -cf "$1.tar" "$1"'),
    'thin': partial(keep_lines, lambda lot, lines: [line for line in lines if lot.random() < 0.7]),
    'head': partial(keep_lines, lambda lot, lines: lines[:lot.randint(1, len(lines))]),
    'tail': partial(keep_lines, lambda lot, lines: lines[lot.randrange(len(lines)):]),
    'hide-words': hide_words, **{f'as-{name}': partial(lay_out, name) for name in LAYOUTS},
}
# These need to know the past.
OF_CLUSTER = {accident.__name__.replace('_', '-'): accident for accident in model_cluster.ACCIDENTS}


@cache
def boots(release):
    return re.split('^====.*\n', (TESTDATA / 'outputs' / f'{release}.txt').read_text(), flags=re.MULTILINE)


def begin(start, home):
    """Returns the cluster, if it has made one up."""
    kind, *words = start.split()
    if kind == 'cluster':
        return VariedCluster(random.Random(start), home)
    home.mkdir()
    if kind == 'states':
        for name in 'from.log', 'to.log':
            (home / name).write_bytes(random_state(random.Random(start + name), start))
    elif kind == 'output':
        (home / 'server.log').write_text(''.join(boots(release)[int(n)] for release, n in (word.split('/') for word in words)))
    else:
        run('cp', '-R', '--no-preserve=mode', f'{TESTDATA / kind}/.', home)
    return None


def make(title, home):
    start, _, accidents = title.partition(': ')
    cluster = begin(start, home)
    for number, accident in enumerate(filter(None, accidents.split(', '))):
        name, place = accident.split()
        lot = random.Random(f'{start} {number} {accident}')
        if name in ACCIDENTS:
            ACCIDENTS[name](lot, home / place)
        else:
            cluster.lot = lot
            OF_CLUSTER[name](cluster, int(place.removeprefix('node-')))
    for node in cluster.settings if cluster else ():
        cluster.write_settings(node)
