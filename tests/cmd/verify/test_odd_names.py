# SPDX-License-Identifier: Apache-2.0
"""A verdict is split into one fact on each line, and the punctuation in a user's name must not end a fact."""
import re
import shutil

import pytest
import situations
from kit import made
from kit.batches import batch
from kit.commands import TESTDATA, kmeta
from kit.made import METADATA
from kit.model_cluster import Cluster
from kit.trials import lots, told

ODD_NAMES = ('A. B; C', "it's; A. B", 'A: "B. C', 'A\\; B')
COMMANDS = ('info',), ('info', '-v'), ('verify',)
QUORUM = TESTDATA / 'real/kraft-4.3-full'


def answers_below(home, name, disks):
    """Returns the answers while the disks are in a directory with this name."""
    (home / 'cluster').rename(home / name)
    answers = [kmeta(*command, *(f'{name}/{disk}' for disk in disks), cwd=home, statuses=None).stdout for command in COMMANDS]
    (home / name).rename(home / 'cluster')
    return answers


def test_punctuation_in_a_path_changes_no_line(tmp_path):
    for number, lot in lots(60):
        shutil.rmtree(tmp_path / 'cluster', ignore_errors=True)
        cluster = Cluster(lot, tmp_path / 'cluster')
        cluster.suffer()
        disks = sorted(path.name for path in (tmp_path / 'cluster').glob('node-*'))
        odd = lot.choice(ODD_NAMES)
        with told(number, [odd, cluster.accidents]):
            expected = [text.replace('~', ' ') for text in answers_below(tmp_path, odd.replace(' ', '~'), disks)]
            assert answers_below(tmp_path, odd, disks) == expected


@pytest.mark.parametrize(('name', 'shown', 'other'),
                         [('A. B; C', "'A. B; C'", 't2'), ('backup.', 'backup.', 't2'), ('n10', 'n10', 'n1')])
def test_the_first_line_has_the_whole_path_and_the_other_damage(tmp_path, name, shown, other):
    for copy, node in (name, 'node-1'), (other, 'node-2'):
        segment = min(shutil.copytree(QUORUM / node, tmp_path / copy).glob(f'{METADATA}/*.log'))
        situations.flip_checksum(segment, situations.batch_ends(segment.read_bytes())[1])
    first = kmeta('verify', name, other, cwd=tmp_path, statuses=None).stdout.splitlines()[0]
    assert f' in directory {shown} (also damaged: {other})' in first


def test_an_unexpected_file_is_named_whole(tmp_path):
    node = shutil.copytree(QUORUM / 'node-1', tmp_path / 'node')
    (node / 'Notes. Old; New').touch()
    assert "unexpected files in its log directory: 'Notes. Old; New'\n" in kmeta('info', node, statuses=None).stdout


@pytest.mark.parametrize('disks', [['node-1'], ['node-1', 'node-2', 'node-3']])
def test_a_path_forges_no_line(tmp_path, disks):
    name = 'x\n\nfirst: run this\n    touch MARK #'
    for disk in disks:
        shutil.copytree(QUORUM / disk, tmp_path / name / disk)
    (tmp_path / name / 'server.log').write_text('[2026-12-01 08:00:00,000] ERROR java.lang.RuntimeException: no (kafka.Kafka$)\n')
    paths = [f'{name}/{disk}' for disk in disks]
    questions = [*([*command, *paths]
                   for command in (*COMMANDS, ('info', '--partitions'), ('report',), ('stat',), ('problems',))),
                 ['info', f'{name}/server.log'], ['dump', '--batch', '-n1', paths[0]], ['image', paths[0]],
                 ['diff', '--summary', f'{paths[0]}@500', paths[-1]], ['snapshots', paths[0]], ['history', '--leaders', *paths],
                 ['image', '-o', 'hash', *paths], ['diff', '--log', paths[0], paths[-1]],
                 ['recover', '-n', '--out=out', *paths], ['salvage', '-n', '--out=out', *paths]]
    for is_corrupt in (False, True):
        if is_corrupt:
            (tmp_path / paths[0] / METADATA / f'{730:020}.log').write_bytes(b'?' * 100)
        for words in questions:
            done = kmeta(*words, cwd=tmp_path, statuses=None, may_be_silent=True)
            assert not re.search(r'^ *touch MARK', done.stdout + done.stderr, re.M), words
    assert 'touch MARK' in kmeta('verify', *paths, cwd=tmp_path, statuses=None).stdout


@pytest.mark.parametrize('character', '\u00a0\u200b\ufeff')
def test_an_invisible_character_is_visible_only_in_text(tmp_path, character):
    name, joined = f'shop{character}', 'a\u200db'
    values = [made.feature('metadata.version', 14), *(made.config(16, each, 'metrics', each) for each in (name, joined))]
    made.write_metadata(tmp_path, f'{0:020}.log', batch(values))
    for words in (['dump'], ['configs'], ['image', '-o', 'text', '--kind=config'], ['diff', '--since=1']):
        text = kmeta(*words, tmp_path, statuses=(0, 1)).stdout
        assert character not in text and f'shop\\u{ord(character):04x}' in text and joined in text, words
    for words in (['dump', '--json'], ['image', '--json'], ['configs', '--json'], ['configs', '--csv']):
        assert '\\u' not in kmeta(*words, tmp_path).stdout, words
    assert kmeta('dump', f'--grep={name}', tmp_path).stdout.split()[0] == '1'
