# SPDX-License-Identifier: Apache-2.0
"""--grep beside --fold, and the hints of commands that lack these options."""
import re

import pytest
from kit.commands import TESTDATA, kmeta, kmeta_json
from kit.running_node import RunningNode

pytestmark = pytest.mark.sweep
LOG = TESTDATA / 'real/kraft-4.3-full/node-1'


@pytest.mark.parametrize('text', ['zzzz', 'NO_OP', 'topic-', 'topic-4', '99', ' 20', '22:13:20'])
@pytest.mark.parametrize('more', [(), ('--reverse',)])
def test_a_fold_counts_only_the_no_ops_that_match(text, more):
    RunningNode('node', no_ops=700)
    words, statuses = (f'--grep={text}', *more, 'node'), (1 if text == 'zzzz' else 0,)
    done = kmeta('dump', '--json', '--fold', *words, statuses=statuses)
    folded = sum(map(int, re.findall(r'(\d+) no-op records? folded', done.stderr)))
    assert folded + done.stdout.count('\n') == len(kmeta_json('dump', *words, statuses=statuses))


@pytest.mark.parametrize(('words', 'hint'), [('diff --pretty', 'use --json | jq .'),
                                             ('topics --count', 'use --no-headers | wc -l'),
                                             ('report --count', 'use | wc -l'), ('report --grep=x', 'use | grep'),
                                             ('collect --count', 'an option of kmeta dump')])
def test_other_commands_say_what_to_use(words, hint):
    assert hint in kmeta(*words.split(), LOG, statuses=(2,)).stderr
