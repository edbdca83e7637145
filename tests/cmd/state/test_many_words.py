# SPDX-License-Identifier: Apache-2.0
"""Many operands are looked up by a hash. Together they must select what each selects alone."""
import pytest
from kit.commands import TESTDATA, kmeta, kmeta_json

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'


def lines(command, *words):
    return set(kmeta(*command, NODE, *words, statuses=(0, 1)).stdout.splitlines())


@pytest.mark.parametrize(('command', 'others'), [
    (['history', '--json'], ['orders/3', 'topics/payments', 'metadata.version', 'brokers/11', 'bulk-1*', 'orders']),
    (['configs', '--csv'], ['retention.ms', 'orders', '11', 'pay*']),
    (['partitions', '--csv'], ['orders/3', 'orders/4', 'payments', 'bulk-1*']),
    (['brokers', '--csv'], ['11', '12'])])
def test_words_select_together_what_they_select_alone(command, others):
    topics = [row['topic'] for row in kmeta_json('sql', NODE, 'SELECT topic FROM topics')][::9]
    words = ['none', 'nor-this', *topics, *others]
    together = lines(command, *words)
    assert len(together) > 2 and together == set().union(*(lines(command, word) for word in words))


@pytest.mark.parametrize('limit', [1, 2, 7, 300, 100000])
def test_a_reversed_history_has_the_newest_lines(limit):
    forwards = kmeta('history', '--json', NODE, '*').stdout.splitlines()
    assert kmeta('history', '--json', '--reverse', f'--limit={limit}', NODE, '*').stdout.splitlines() == forwards[::-1][:limit]
