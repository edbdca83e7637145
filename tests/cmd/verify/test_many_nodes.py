# SPDX-License-Identifier: Apache-2.0
"""Logs that equal a third log are not compared with each other, which must hide no difference."""
import itertools
import re
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch
from kit.commands import TESTDATA, kmeta_json, shell
from kit.running_node import NO_OP
from kit.trials import lots, told

LENGTH = 16


def no_op(offset, variant=0):
    return batch([NO_OP], offset=offset, time=TIME + 10 * offset + variant)


def write_log(home, node, start, content):
    made.write_node(home, node)
    made.write_metadata(home, f'{start:020}.log', content)
    return home


def random_log(home, node, dice, weak):
    """The faults of all nodes fall on a few offsets, so that one node lacks what two others disagree on."""
    start, end = dice.choice([0, dice.randrange(LENGTH // 2)]), dice.choice([LENGTH, dice.randrange(LENGTH // 2, LENGTH)])
    chosen = {offset: no_op(offset) for offset in range(start, end)}
    if (offset := dice.choice(weak)) in chosen:
        valid = chosen[offset]
        chosen[offset] = dice.choice([valid, no_op(offset, 1), no_op(offset, 2), b'', valid[:-1] + b'\xff', valid + b'garbage'])
    return write_log(home, node, start, b''.join(chosen.values()))


def findings(code, nodes):
    return [each for each in kmeta_json('verify', *nodes, statuses=(0, 1)) if each.get('code') == code]


def differences(nodes):
    return {each['offset'] for each in findings('nodes-differ', nodes)}


@pytest.mark.long
def test_all_nodes_together_have_the_differences_of_each_pair():
    counts = set()
    for number, dice in lots(150, lambda: counts >= {0, 1, 2}, fewest=40):
        weak = dice.sample(range(LENGTH), dice.randint(1, 2))
        nodes = [random_log(Path(str(number), str(node)), node, dice, weak) for node in range(dice.randint(3, 5))]
        with told(number):
            expected = set().union(*map(differences, itertools.combinations(nodes, 2)))
            assert differences(nodes) == expected
        counts.add(len(expected))
    assert counts >= {0, 1, 2}


@pytest.mark.parametrize('instead', [b'', no_op(1)[:-1] + b'\xff'], ids=['gap', 'corrupt'])
def test_a_log_without_a_batch_does_not_vouch_for_it(instead):
    for number, middles in enumerate(itertools.permutations([no_op(1), no_op(1, 1), instead])):
        assert differences([write_log(Path(f'{number}-{node}'), node, 0, no_op(0) + middle + no_op(2))
                            for node, middle in enumerate(middles)]) == {1}


@pytest.mark.parametrize('command', ['verify', 'info'])
@pytest.mark.parametrize(('growth', 'tail'), [(0, b''), (1, b''), (-1, b''), (0, no_op(2000)[:30])],
                         ids=['equal', 'longer', 'shorter', 'torn'])
def test_the_bytes_read_grow_with_the_number_of_nodes(command, growth, tail):
    def bytes_read(pattern):
        counts = shell(f'kmeta {command} {pattern} >/dev/null || [ $? = 1 ]; cat /proc/$$/io').stdout
        return int(re.search(r'rchar: (\d+)', counts)[1])

    if not Path('/proc/self/io').exists():
        pytest.skip('the kernel does not count the bytes read')
    log = [no_op(offset) for offset in range(2100)]
    for node in range(10, 40):
        write_log(Path(str(node)), node, 0, b''.join(log[:2000 + growth * node]) + tail)
    assert 30 * len(b''.join(log[:1900])) < bytes_read('??') < 15 * bytes_read('1[012]')


def test_a_node_id_is_a_duplicate_only_on_two_metadata_directories():
    assert not findings('same-node-id', sorted(TESTDATA.glob('cases/formatted-disks-are-duplicate-nodes/node/*')))
    write_log(Path('first'), 1, 0, no_op(0))
    shell(f'cp -r "{TESTDATA}/cases/formatted-disks-are-duplicate-nodes/node/d0" second; cp first/meta.properties second')
    assert not findings('same-node-id', ['first', 'second'])
    Path('second', METADATA).mkdir()
    assert findings('same-node-id', ['first', 'second'])
