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
