# SPDX-License-Identifier: Apache-2.0
"""Gives accidents to the log directories of one real node, and types what kmeta prints.

Afterwards all must be well, each partition must have its messages and its place in the state, and no setting or ACL may be
missing that a sound batch still had."""
import contextlib
import random

import pytest
from kit.accidents import have_accidents, held, still_readable
from kit.commands import TESTDATA, kmeta
from kit.hosts import Hosts, NoPlan
from kit.person import Person
from kit.trials import SEED, numbers, told


class NeedsKafka(Exception):
    pass


class Node(Hosts):
    def shell(self, script, *arguments, **options):
        if 'kafka-storage.sh' in script:
            raise NeedsKafka
        return super().shell(script, *arguments, **options)


def messages(home):
    return {path.relative_to(home): path.read_bytes() for path in home.glob('*/[a-z]*-[0-9]/*.log')}


def judge(base, home, names, readable):
    screen = kmeta(*names, cwd=home, statuses=None)
    assert not screen.returncode or 'the last batch is torn' in screen.stdout
    assert messages(home) == messages(base)
    if state := kmeta('image', '-o', 'records', names[0], cwd=home, statuses=None).stdout:
        assert state.count('"PARTITION_RECORD"') == len(messages(base))
        assert '"PRODUCER_IDS_RECORD"' in state, 'producer ids would be given out again'
        assert not [mark for mark in readable - held(home, readable) if mark not in state]


@pytest.mark.parametrize('shape, trials, seed', [('single', 60, SEED), ('two-disks', 40, SEED + 1)])
def test_random_accidents_are_cured(tmp_path, without_sync, shape, trials, seed):
    base, home = TESTDATA / 'nodes' / shape, tmp_path / 'trial'
    names = sorted(path.name for path in base.iterdir())
    for number in numbers(trials):
        node = Node(home, {1: {'process.roles': 'broker,controller', 'log.dirs': ','.join(str(home / name) for name in names)}})
        node.story.append(have_accidents(random.Random(seed * 100000 + number), base, home, names, number))
        readable = still_readable(base, home)
        # Without Kafka's tools, nothing cures a node that has lost both its log and its meta.properties.
        with told(number, node.story), contextlib.suppress(NeedsKafka):
            with contextlib.suppress(NoPlan):
                Person(node, types=True).work(rounds=4, statuses=None)
            judge(base, home, names, readable)
