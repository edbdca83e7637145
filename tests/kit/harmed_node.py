# SPDX-License-Identifier: Apache-2.0
"""harmed_node.py: copies a real node, changes its shape, and adds up to two faults whose offsets are known."""
import gzip
import os
import shutil
import struct
import tarfile
from pathlib import Path

from kit import made
from kit.batches import CODEC, GZIP, HEADER, METADATA, batch, batches
from kit.commands import TESTDATA, kmeta, kmeta_json

CLUSTER = TESTDATA / 'real/kraft-4.3-full'
LOG = f'bad/node/{METADATA}'
# The odds of each change that does no harm.
SHAPES = {'gzip batches': .2, 'gzip files': .15, 'retention': .4, 'open transaction': .1, 'idle end': .06,
          'diverged peer': .2}
CORRUPT = 'crc-mismatch|bad-length|bad-magic|truncated'
# Verify must report one of these codes.
FAULTS = {'lost segment': 'offset-gap|gap-at-end', 'zeroed sector': CORRUPT, 'flipped byte': CORRUPT,
          'flipped header': CORRUPT, 'bad checksum': CORRUPT, 'adjacent bad checksums': CORRUPT, 'torn tail': 'truncated',
          'wrong indexes': '', 'contradicting snapshot': '', 'truncated snapshot': 'no-footer|truncated',
          'no meta.properties': 'no-properties'}
BEGIN_TRANSACTION = b'\x01\x17\x00\x00'
# Dump uses threads from 1 MiB on.
IDLE_NO_OPS = 15000


def files(suffix, top='bad/node'):
    return sorted(Path().glob(f'{top}/{METADATA}/0*{suffix}'))


def offsets_of(chosen):
    return [offset for each in chosen for offset in range(each.offset, each.end)]


def packed(each):
    """Returns the bytes of a batch, compressed if that may pay."""
    if len(each.data) <= 100 or each.attributes:
        return each.data
    return each.changed(gzip.compress(each.body, 1, mtime=0), attributes=GZIP)


class Node:
    """
    Makes these in the current directory: whole/ (the node), sound/ (after retention) with its dump sound.json,
    bad/node/ (with faults; also as link and node.tar), and peer/ (another node).
    """

    def __init__(self, rand):
        self.rand = rand
        self.source = rand.choice(['node-1', 'node-11'])
        for origin, name in (self.source, 'whole'), ('node-3', 'peer'):
            shutil.copytree(CLUSTER / origin, name, ignore=shutil.ignore_patterns('*.txt', 'expected*'),
                            copy_function=shutil.copyfile)
        self.traits = [shape for shape, odds in SHAPES.items() if rand.random() < odds]
        self.is_longer = self.append_records()
        self.reshape()
        shutil.copytree('whole', 'sound')
        if 'retention' in self.traits:
            second = files('.log', 'sound')[1].name[:20]
            for path in [path for path in files('', 'sound') if path.name < second]:
                path.unlink()
        self.records = kmeta_json('dump', '--names', 'sound')
        assert [record['offset'] for record in self.records] == offsets_of(batches(Path('sound', METADATA)))
        shutil.copytree('sound', 'bad/node')
        # Garbled offsets are corrupt, and may be unreadable.
        self.corrupt, self.garbled, self.lost = set(), set(), set()
        for fault in sorted(rand.sample(list(FAULTS), rand.choice([0, 1, 1, 2, 2])), key=list(FAULTS).index):
            self.damage(fault)
        self.write_forms()

    def has(self, part):
        return any(part in trait for trait in self.traits)

    def append_records(self):
        values = [made.NO_OP] * IDLE_NO_OPS * self.has('idle end')
        values += [BEGIN_TRANSACTION, made.topic('pending', bytes(range(1, 17)))] * self.has('open transaction')
        last = list(batches(files('.log', 'whole')[-1]))[-1]
        with last.path.open('ab') as file:
            for offset, value in enumerate(values, last.end):
                file.write(batch([value], offset=offset, epoch=last.epoch, time=last.time))
        return bool(values)

    def reshape(self):
        if self.has('gzip batches'):
            for path in files('.log', '*'):
                path.write_bytes(b''.join(map(packed, batches(path))))
        if self.has('diverged peer'):
            path = files('.log', 'peer')[1]
            no_op = self.rand.choice([each for each in batches(path) if each.data.endswith(made.NO_OP + b'\0')])
            earlier = no_op.changed(first_time=no_op.time - 1, time=no_op.time - 1)
            path.write_bytes(path.read_bytes().replace(no_op.data, earlier))
        if self.is_longer or self.has('gzip batches'):
            for path in files('index', '*') + files('.snapshot', '*'):
                path.unlink()

    def write_forms(self):
        if self.has('gzip files'):
            for path in [self.rand.choice(files('.log')), *self.rand.sample(files('.checkpoint'), self.rand.randint(0, 1))]:
                Path(f'{path}.gz').write_bytes(gzip.compress(path.read_bytes(), 1))
                path.unlink()
        # A new file counts as still being written.
        for path in files(''):
            os.utime(path, (1e9, 1e9))
        with tarfile.open('node.tar', 'w') as archive:
            archive.add('bad/node', 'node')
        os.symlink('bad/node', 'link')
        options = self.rand.choice([[], ['--batch'], ['--batch', '--hex']])
        Path('sound.json').write_text(kmeta('dump', '--json', '--show-secrets', *options, 'sound').stdout)

    def damage(self, fault):
        """Adds the fault to the files and the traits, if the node has a place for it. A segment gets at most one."""
        intact = [path for path in files('.log') if path.read_bytes() == Path('sound', METADATA, path.name).read_bytes()]
        places = {'lost segment': intact[1:-1], 'torn tail': [path for path in intact if path == files('.log')[-1]],
                  'wrong indexes': [path for path in files('index') if path.stat().st_size]}.get(fault, intact)
        if not places:
            return
        self.traits.append(fault)
        path = files('.checkpoint')[-1] if 'snapshot' in fault else self.rand.choice(places)
        parts = [] if fault == 'wrong indexes' else list(batches(path))
        if fault == 'wrong indexes':
            for index in places:
                form, less = ('>ii', 40) if index.suffix == '.index' else ('>qi', 9000)
                entries = struct.iter_unpack(form, index.read_bytes())
                index.write_bytes(b''.join(struct.pack(form, max(1, key - less), value) for key, value in entries))
        elif fault == 'no meta.properties':
            os.remove('bad/node/meta.properties')
        elif fault == 'lost segment':
            self.lost.update(offsets_of(parts))
            for name in list(path.parent.glob(path.stem + '.*')):
                name.unlink()
        elif fault == 'truncated snapshot':
            path.write_bytes(b''.join(each.data for each in parts[:-1])[:self.rand.choice([None, -7])])
        elif fault == 'contradicting snapshot':
            path.write_bytes(b''.join(each.changed(each.body.replace(b'localhost', b'localhosT')) for each in parts))
        elif fault == 'torn tail':
            self.lost.update(offsets_of(parts[-1:]))
            path.write_bytes(path.read_bytes()[:-self.rand.randint(1, len(parts[-1].data) - 1)])
        else:
            self.corrupt_batches(fault, parts)

    def corrupt_batches(self, fault, parts):
        rand, data = self.rand, bytearray(parts[0].path.read_bytes())
        first = rand.randrange(max(1, min(len(parts) - 3, rand.choice([80, 20000]))))
        for each in parts[first:first + (rand.randint(2, 3) if 'adjacent' in fault else 1)]:
            at = each.position + {'flipped byte': rand.randrange(HEADER.size, len(each.data)),
                                  'flipped header': rand.choice([10, 11, 16, 25, 26, 32, 40, 41, 60])}.get(fault, 18)
            # The zeros end at a batch, since no checksum covers its base offset.
            border = next((later.position for later in parts if later.position >= at + 512), parts[-1].position)
            zeros = max(0, border - at) if fault == 'zeroed sector' else 0
            data[at:at + max(1, zeros)] = bytes(zeros) or bytes([data[at] ^ 1 << rand.randrange(8)])
        changed = [each for each in parts if data[each.position:each.end_position] != each.data]
        self.corrupt.update(offsets_of(changed))
        self.garbled.update(offsets_of(each for each in changed if 'checksum' not in fault or each.attributes & CODEC))
        parts[0].path.write_bytes(data)
