# SPDX-License-Identifier: Apache-2.0
"""Copies of a log: only damage is "damaged", and a bad or incomplete copy is named as such."""
import bz2
import gzip
import lzma
import shutil
from collections import Counter
from pathlib import Path

import pytest
from kit.batches import METADATA
from kit.cases import WITHOUT_RIGHTS, unpack, unpack_case
from kit.commands import BIN, TESTDATA, kmeta, kmeta_json, run, shell
from kit.trials import lots, told

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
SEGMENT = (NODE / METADATA / '00000000000000000000.log').read_bytes()
PACKERS = {'tar': bytes, 'tar.gz': gzip.compress, 'tar.xz': lambda data: lzma.compress(data, preset=0), 'tar.bz2': bz2.compress}


def tar_of(folder, name='.'):
    return run('tar', '-cf', '-', '-C', folder, name, text=False).stdout


def verify(name, content, *statuses):
    Path(name).write_bytes(content)
    done = kmeta('verify', name, statuses=statuses)
    return done.stdout + done.stderr


def without_rights(words, status):
    return run(*WITHOUT_RIGHTS, BIN / 'kmeta', *words.split(), statuses=(status,))


def test_a_spoiled_archive_is_a_bad_copy():
    spoilers = [lambda data, _: data.replace(b'\n', b'\r\n'),
                lambda data, _: gzip.compress(gzip.compress(data)),
                lambda data, _: b'Defaulted container "kafka"\n' + data,
                lambda data, _: data.decode(errors='replace').encode(),
                lambda data, lot: data[:lot.randrange(1, len(data) // 2)],
                lambda data, lot: lot.randbytes(1024) + data[1024:]]
    packed = [(suffix, pack(tar_of(NODE))) for suffix, pack in PACKERS.items()]
    for number, lot in lots(96, fewest=len(packed) * len(spoilers)):
        (suffix, data), spoil = packed[number % len(packed)], spoilers[number // len(packed) % len(spoilers)]
        with told(number, [suffix]):
            assert not verify(f'node.{suffix}', spoil(data, lot), 2).startswith('damaged')


def test_a_log_is_known_by_its_suffix_or_by_a_batch_header():
    for number, lot in lots(20):
        noise = b'\0' + lot.randbytes(lot.choice((30, 5000, 300000)))
        with told(number):
            assert 'not-a-log' in verify('copy', noise, 2)
            assert verify('copy.log', noise, 1).startswith('damaged')
            assert verify('copy.checkpoint.gz', gzip.compress(noise), 1).startswith('damaged')
            assert verify('copy', noise + SEGMENT[:61] + noise, 1).startswith('damaged')
            dumped = kmeta('dump', '--salvage', '--json', '-', input=noise + SEGMENT, text=False, statuses=(2,))
            assert dumped.stdout.count(b'\n') == 310


@pytest.mark.parametrize('suffix', PACKERS)
def test_joined_archives_are_refused_but_joined_streams_are_read(suffix):
    whole, pack = tar_of(NODE), PACKERS[suffix]
    for padding in 0, 200 * 512:
        assert 'concatenated archives' in verify(f'two.{suffix}', pack(whole + bytes(padding)) + pack(whole), 2)
    assert verify(f'one.{suffix}', pack(whole[:30001]) + pack(whole[30001:]), 0).startswith('clean')


def test_an_archive_of_the_log_alone_is_that_directory():
    shutil.copytree(NODE / METADATA, f'folder/{METADATA}')
    unpacked = kmeta('verify', f'folder/{METADATA}').stdout
    assert unpacked.startswith('clean') and verify('log.tar', tar_of(NODE, METADATA), 0) == unpacked.replace('folder', 'log.tar')
    assert f'only the log, pass the {METADATA} subdirectory' in kmeta('verify', 'folder', statuses=(1,)).stdout
    guarded = [kmeta('verify', '--before-start', each, statuses=(1,)).stdout.split('\n')[0] for each in ('folder', 'log.tar')]
    assert guarded[0] == guarded[1]


def test_each_backup_gets_one_note_for_each_cause():
    unpack_case('sound-backups-are-missing-or-corrupt')
    for day in 1, 3, 5:
        shutil.copytree(f'day-{day}', f'day-{day + 1}')
    findings = kmeta_json('verify', *sorted(Path().glob('day-*')))[:-1]
    notes = Counter((each['file'][:5], each['message'].split(': ')[-1]) for each in findings)
    assert set(notes.values()) == {1}
    assert {cause for day, cause in notes if day == 'day-6'} == {
        'one directory is a copy of the other', 'the logs do not overlap',
        'the state at the end of the shortest log has expired here'}
    assert 'not compared with day-1 and 3 other inputs: the logs do not overlap' in [each['message'] for each in findings]


def test_a_series_keeps_its_order_if_offsets_and_times_disagree():
    unpack_case('series-across-a-new-format-runs-backwards')
    done = kmeta('diff', 'day-1', 'day-2', 'day-3', statuses=(1,))
    assert done.stdout.startswith('day-1@25') and '\n+ topics/clicks ' in done.stdout and 'in the given order' in done.stderr
    done = kmeta('diff', 'day-2', 'day-1', 'day-2@30', statuses=(1,))
    assert done.stdout.startswith('day-1@25') and 'in the given order' not in done.stderr


def test_an_omitted_file_excuses_missing_records_but_no_corruption():
    unpack('aged/aged-quorum-4.3.1.tar.xz')
    shell('chmod 0 node-?/*/*.checkpoint')
    segment = min(Path('node-2', METADATA).glob('*.log'))
    with segment.open('r+b') as file:
        file.seek(62)
        file.write(b'corrupt')
    for node in 1, 2:
        without_rights(f'collect --out={node}.tar node-{node}', 1)
    for command in 'info', 'verify':
        assert kmeta(command, '1.tar', statuses=(2,)).stdout.startswith('not checked: the archive is incomplete')
        for inputs in ['2.tar'], ['1.tar', '2.tar']:
            summary = kmeta_json(command, *inputs, statuses=(2,))[-1]['summary']
            assert summary['verdict'].startswith('damaged') and f'{segment.name} is corrupt' in summary['verdict']
            assert {step['kind'] for step in summary.get('steps', [])} <= {'make-readable'}
    for words in 'dump --count 1.tar', 'topics 1.tar', 'report 1.tar', 'diff 1.tar@start 1.tar':
        assert kmeta(*words.split(), statuses=None).stderr.count('the archive is incomplete') == 1, words


@pytest.mark.parametrize(('name', 'status'), [('last-backup', 0), ('orders-99', 2), ('cleaner-offset-checkpoint', 2)])
def test_a_denied_link_counts_only_under_a_name_of_kafka(name, status):
    shutil.copytree(TESTDATA / 'nodes/single/data', 'node')
    Path('private').mkdir(0)
    Path('node', name).unlink(missing_ok=True)
    Path('node', name).symlink_to('../private/backup')
    assert without_rights('verify --before-start node', status).stdout.startswith('not checked' if status else 'ready')
