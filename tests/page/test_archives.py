# SPDX-License-Identifier: Apache-2.0
"""Tar archives as people make them, damaged ones, and hostile ones."""
import gzip
import io
import os
import random
import shutil
import subprocess
import tarfile

import pytest
from desk import METADATA, NODE, QUORUM, SEGMENT

LONG = 'var/' + 'größe-' * 9 + '/kafka data'


def member(name, content=b'', **fields):
    info = tarfile.TarInfo(name)
    for key, value in {'size': len(content), **fields}.items():
        setattr(info, key, value)
    return info.tobuf() + content + bytes(-len(content) % 512)


def sparse(size, lines):
    return member('sparse', lines.ljust(512, b'\0'), pax_headers={'GNU.sparse.major': '1', 'GNU.sparse.realsize': size})


def archive_of(node):
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode='w') as archive:
        archive.add(node, 'node')
    return out.getvalue()


def drop_bytes(desk, tmp_path, content):
    (tmp_path / 'a').write_bytes(content)
    return desk.drop(tmp_path / 'a')


@pytest.mark.parametrize('options', ['--format=ustar', '--format=gnu -z', '--format=pax --zstd', '-I lz4 --label=backup',
                                     '--format=gnu --sparse', '--format=pax --sparse'])
def test_formats(desk, tmp_path, options):
    nodes = shutil.copytree(QUORUM, tmp_path / 'unpacked/archive' / LONG)
    with open(nodes / 'node-2' / METADATA / SEGMENT, 'r+b') as segment:
        batches = segment.read()
        for part in range(1, 31):
            os.pwrite(segment.fileno(), batches[:5000], part << 16)
    if 'ustar' not in options:
        (nodes / 'node-3' / METADATA / SEGMENT).unlink()
        os.link(nodes / 'node-1' / METADATA / SEGMENT, nodes / 'node-3' / METADATA / SEGMENT)
    subprocess.run(['tar', *options.split(), '-cf', tmp_path / 'archive', '-C', tmp_path / 'unpacked/archive', '.'], check=True)
    shown = desk.drop(tmp_path / 'archive')
    desk.directory = tmp_path / 'unpacked'
    assert shown.command.count(LONG) == 3 and not shown.notes
    desk.check_views(['Verify'])


def test_a_folder_with_an_archive_of_each_node_in_several_gzip_members(desk, tmp_path):
    for node in QUORUM.iterdir():
        plain = archive_of(node)
        (tmp_path / f'{node.name}.TGZ').write_bytes(gzip.compress(plain[:9000]) + gzip.compress(plain[9000:]))
    shown = desk.drop(tmp_path)
    assert shown.command.count('.TGZ/node') == 3 and shown.tooltip.startswith('exit status 0') and not shown.notes


def test_files_of_macos_and_topics_are_passed_over(desk, tmp_path):
    others = ['._node', f'node/{METADATA}/._{SEGMENT}', f'__MACOSX/node/{METADATA}/x', f'node/orders-0/{SEGMENT}']
    shown = drop_bytes(desk, tmp_path, b''.join(member(name, b'\0\5\x16\7') for name in others) + archive_of(QUORUM / 'node-1'))
    assert shown.command == 'kmeta info a/node' and shown.output.startswith('clean')


@pytest.mark.parametrize('pack', [bytes, gzip.compress])
def test_a_cut_archive_says_so(desk, tmp_path, pack):
    whole = pack(archive_of(NODE))
    shown = drop_bytes(desk, tmp_path, whole[:len(whole) // 2])
    assert 'is truncated' in shown.notes and shown.command == 'kmeta info a/node' and shown.output


HOSTILE = {
    'outside': (member('../<img src=x>'), 'such as ../<img src=x>'),
    'link': (member('loop', type=tarfile.SYMTYPE, linkname='loop'), 'skipped 1 '),
    'hard link': (member('loop', type=tarfile.LNKTYPE, linkname='loop'), 'skipped 1 '),
    'deep': (member('a/' * 50000 + 'a'), 'skipped 1 '),
    'negative size': (member('a', pax_headers={'size': '-1536'}), 'is corrupt'),
    'huge size': (member('a', size=1 << 50), 'is truncated'),
    'huge name': (member('a', type=tarfile.GNUTYPE_LONGNAME, size=1 << 32), 'is corrupt'),
    'empty record': (member('a', b'0 a=b\n', type=tarfile.XHDTYPE), 'is corrupt'),
    'lost header': (member('a') + bytes(512), 'is corrupt'),
    'many parts': (sparse('1', b'9999999999\n'), 'is corrupt'),
    'part outside': (sparse('9000', b'1\n0\n9000\n'), 'is corrupt'),
}


@pytest.mark.parametrize('name', HOSTILE)
def test_hostile_members(desk, tmp_path, name):
    shown = drop_bytes(desk, tmp_path, HOSTILE[name][0] + archive_of(NODE))
    assert HOSTILE[name][1] in shown.notes and shown.tooltip.startswith('exit status')


def test_random_headers_with_right_checksums(desk, tmp_path):
    chance = random.Random(1)
    for number in range(200):
        content = bytearray(sparse('9', b'1\n0\n0\n') + member('a/b', b'x' * 600) + bytes(1024))
        at = chance.choice([0, 1024, 2048])
        for _ in range(4):
            place = chance.choice([156, chance.randrange(124, 148), chance.randrange(386, 560)])
            content[at + place] = chance.choice(b'\0\x80\xff 0157SxLK\n')
        content[at + 148:at + 156] = b'%06o\0 ' % tarfile.calc_chksums(content[at:at + 512])[0]
        (tmp_path / f'{number}.tar').write_bytes(content)
    assert desk.drop(tmp_path).tooltip.startswith('exit status')


def test_too_many_members(desk, tmp_path):
    assert 'more than 200000 files' in drop_bytes(desk, tmp_path, gzip.compress(member('a') * 1000) * 201).notes


def test_a_bomb(desk, tmp_path):
    bomb = gzip.compress(member(SEGMENT, size=1 << 36)) + gzip.compress(bytes(1 << 24)) * 4096
    notes = drop_bytes(desk, tmp_path, bomb).notes
    assert 'Extract it, and drop the folder' in notes


def test_preallocated_indexes_take_no_room(desk, tmp_path):
    zeros = gzip.compress(bytes(10 << 20))
    indexes = [gzip.compress(member(f'indexes/{number}.index', size=10 << 20)) + zeros for number in range(160)]
    shown = drop_bytes(desk, tmp_path, b''.join(indexes) + gzip.compress(archive_of(NODE)))
    assert shown.output.startswith('clean') and not shown.notes
