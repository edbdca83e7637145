# SPDX-License-Identifier: Apache-2.0
"""A verdict is split into one fact on each line, and the punctuation in a user's name must not end a fact."""
import shutil

import pytest
import situations
from kit.commands import TESTDATA, kmeta
from kit.made import METADATA
from kit.model_cluster import Cluster
from kit.trials import lots, told

ODD_NAMES = ('A. B; C', "it's; A. B", 'A: "B. C', 'A\\; B')
COMMANDS = ('info',), ('info', '-v'), ('verify',)
QUORUM = TESTDATA / 'real/kraft-4.3-full'


def flip_checksum(node):
    segment = min((node / METADATA).glob('*.log'))
    data = bytearray(segment.read_bytes())
    data[situations.batch_ends(data)[1] + 18] ^= 1
    segment.write_bytes(data)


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


@pytest.mark.parametrize('name', ['A. B; C', 'backup.'])
def test_the_first_line_has_the_whole_path_and_the_other_damage(tmp_path, name):
    for copy, node in (name, 'node-1'), ('two', 'node-2'):
        flip_checksum(shutil.copytree(QUORUM / node, tmp_path / copy))
    word = f"'{name}'" if ' ' in name else name
    first = kmeta('verify', name, 'two', cwd=tmp_path, statuses=None).stdout.splitlines()[0]
    assert f' in directory {word} (also damaged: two)' in first


def test_a_longer_name_hides_no_damaged_directory(tmp_path):
    for copy, node in ('n10', 'node-1'), ('n1', 'node-2'):
        flip_checksum(shutil.copytree(QUORUM / node, tmp_path / copy))
    first = kmeta('verify', 'n10', 'n1', cwd=tmp_path, statuses=None).stdout.splitlines()[0]
    assert ' in directory n10 (also damaged: n1)' in first


def test_an_unexpected_file_is_named_whole(tmp_path):
    node = shutil.copytree(QUORUM / 'node-1', tmp_path / 'node')
    (node / 'Notes. Old; New').touch()
    assert "unexpected files in its log directory: 'Notes. Old; New'\n" in kmeta('info', node, statuses=None).stdout
