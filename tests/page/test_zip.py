# SPDX-License-Identifier: Apache-2.0
"""Zip archives as various programs write them, and broken ones."""
import io
import random
import shutil
import struct
import zipfile

import pytest
from desk import METADATA, NODE, SEGMENT, SEGMENTS, running_broker

FILES = {f'größe/{path.relative_to(NODE)}': path.read_bytes() for path in NODE.rglob('*') if path.is_file()}
ONE = {SEGMENT: SEGMENTS[3].read_bytes()}
# Fields of a header in the central directory.
FLAGS, METHOD, CRC, PACKED_SIZE, SIZE, START = 8, 10, 16, 20, 24, 42


class Pipe(io.BytesIO):
    """Makes zipfile write the sizes after the data, as Finder does."""

    def seek(self, *_):
        raise OSError


def zipped(files, method=zipfile.ZIP_DEFLATED, sink=io.BytesIO, **fields):
    out = sink()
    with zipfile.ZipFile(out, 'w', method) as archive:
        archive.comment = b'a comment'
        for name, content in files.items():
            archive.writestr(name, content)
            for key, value in fields.items():
                setattr(archive.getinfo(name), key, value)
    return out.getvalue()


def zip64():
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(zipfile, 'ZIP64_LIMIT', 100)
        return zipped(FILES)


def changed(field, value, form='<I', method=zipfile.ZIP_DEFLATED):
    content = bytearray(zipped(ONE, method))
    struct.pack_into(form, content, content.rindex(b'PK\1\2') + field, value)
    return content


def drop_zip(desk, tmp_path, content):
    (tmp_path / 'a.zip').write_bytes(content)
    return desk.drop(tmp_path / 'a.zip')


WRITERS = {
    'macOS': lambda: zipped({'größe/': b'', **FILES, f'__MACOSX/größe/{METADATA}/._{SEGMENT}': b'\0\5\x16\7'}, sink=Pipe),
    'Windows': lambda: zipped({name.replace('/', '\\'): FILES[name] for name in FILES}, create_system=0, external_attr=32),
    'stored': lambda: zipped(FILES, zipfile.ZIP_STORED),
    'zip64': zip64,
}


@pytest.mark.parametrize('writer', WRITERS)
def test_it_opens(desk, tmp_path, writer):
    shown = drop_zip(desk, tmp_path, WRITERS[writer]())
    assert (shown.command, shown.notes) == ("kmeta info 'a.zip/größe'", '')
    assert shown.output.startswith('clean') and desk.view('Records', '--count').output == '1174\n'


@pytest.mark.parametrize(('deleted', 'verdict'), [([], 'clean'), (['*.log', '*.snapshot', 'leader-*'], 'at risk')])
def test_a_running_broker_has_the_verdict_of_its_folder(desk, tmp_path, deleted, verdict):
    """The archive only claims that the indexes are huge, since compressing them would take long."""
    home = running_broker(tmp_path / 'unpacked/a.zip/data', 1 << 16)
    for path in [path for pattern in deleted for path in home.glob(f'orders-0/{pattern}')]:
        path.unlink()
    with zipfile.ZipFile(tmp_path / 'a.zip', 'w', zipfile.ZIP_DEFLATED) as archive:
        for path in home.rglob('*'):
            archive.write(path, path.relative_to(home.parent))
            if path.name.endswith('index'):
                archive.infolist()[-1].file_size = 1 << 30
    shown = desk.drop(tmp_path / 'a.zip')
    assert shown.output.startswith(verdict) and not shown.notes
    assert desk.drop(home).output.splitlines()[0] == shown.output.splitlines()[0]


@pytest.mark.parametrize('folder', [METADATA, 'node-1'])
def test_the_indexes_of_the_metadata_log_are_checked_under_any_name(desk, tmp_path, folder):
    log = shutil.copytree(NODE / METADATA, tmp_path / 'unpacked' / folder)
    (log / SEGMENT).with_suffix('.index').write_bytes(struct.pack('>ii', 50, 7))
    shutil.make_archive(tmp_path / 'a', 'zip', log.parent)
    desk.drop(tmp_path / 'a.zip')
    assert 'bad-index' in desk.view('Verify', '--json').output


def test_an_encrypted_one_says_what_to_do(desk, tmp_path):
    shown = drop_zip(desk, tmp_path, changed(FLAGS, 1, '<H'))
    assert 'is encrypted. Extract it' in shown.notes and shown.status == 'failed'


@pytest.mark.parametrize('start', [0, 100])
def test_the_last_part_of_a_split_one_says_what_to_do(desk, tmp_path, start):
    last = zipped(ONE, zipfile.ZIP_STORED)[start:].replace(b'PK\5\6\0\0\0\0', b'PK\5\6\1\0\1\0')
    assert 'is split into parts. Extract it' in drop_zip(desk, tmp_path, last).notes


def test_broken_ones(desk, tmp_path):
    cases = {
        'cut': (zipped(ONE)[:-40], 'truncated or corrupt'),
        'overlap': (changed(PACKED_SIZE, 1 << 20), 'truncated or corrupt'),
        'deflate64': (changed(METHOD, 9, '<H'), 'other than Deflate'),
        'checksum': (changed(CRC, 1), f'corrupt files, such as {SEGMENT}'),
        'stored': (changed(CRC, 1, method=zipfile.ZIP_STORED), 'corrupt files'),
        'short': (changed(PACKED_SIZE, 50), 'corrupt files'),
        'past-the-end': (changed(START, 1 << 30), 'corrupt files'),
        'larger-than-said': (changed(SIZE, 10), 'corrupt files'),
        'bomb': (changed(SIZE, 1 << 31), '1536 MiB at most'),
        'outside': (zipped({'../a': b''}), 'such as ../a'),
        'link': (zipped(ONE, external_attr=0o120777 << 16), 'skipped 1 '),
    }
    for name, (content, _) in cases.items():
        (tmp_path / f'{name}.zip').write_bytes(content)
    notes = dict(line.split(': ', 1) for line in desk.drop(tmp_path).notes.splitlines())
    for name, (_, note) in cases.items():
        assert note in notes[f'{tmp_path.name}/{name}.zip']


def test_random_damage(desk, tmp_path):
    chance = random.Random(1)
    for number in range(50):
        content = bytearray(zipped({'a/b': b'x' * 600}))
        for _ in range(3):
            content[chance.randrange(4, len(content))] = chance.choice(b'\0\1\x80\xff')
        (tmp_path / f'{number}.zip').write_bytes(content)
    assert desk.drop(tmp_path).tooltip.startswith('exit status')
