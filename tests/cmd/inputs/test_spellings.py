# SPDX-License-Identifier: Apache-2.0
"""test_spellings.py: a name that Kafka prints is accepted wherever that thing can be named."""
import pytest
from kit.commands import TESTDATA, kmeta

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'


def ask(line, word, log=NODE):
    command, *words = line.format(word).split()
    return kmeta(command, log, *words, statuses=(0, 1))


@pytest.mark.parametrize('line', ['configs {}', 'history configs/topic/{}', 'image configs/topic/{}/cleanup.policy',
                                  'diff --summary --since=5 --exclude={}'])
def test_an_id_stands_for_its_topic(line):
    assert ask(line, '6Iw0X54eRwa0cl6YaNpYAg').stdout == ask(line, 'orders').stdout != ask(line, 'absent').stdout
