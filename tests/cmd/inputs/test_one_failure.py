# SPDX-License-Identifier: Apache-2.0
"""If one read, open or allocation fails, the output is the same as without the failure, or the status is 2."""
import errno
from pathlib import Path

import pytest
from kit import made
from kit.batches import TIME, batch
from kit.commands import BIN, PROJECT, environment, kmeta, run
from kit.trials import share

ORDERS, LEDGER = b'o' * 16, b'l' * 16
STATE = [made.feature('metadata.version', 20), *(made.broker(node, False) for node in (1, 2, 3)),
         made.topic('orders', ORDERS), made.partition(ORDERS, 0, [1, 2], [1, 2], 0),
         made.partition(ORDERS, 1, [2, 3], [2, 3], 0)]
CHANGES = [made.partition_leader(ORDERS, 0, 2), made.topic('ledger', LEDGER),
           made.partition(LEDGER, 0, [1, 3], [1, 3], 0), made.config(2, 'orders', 'retention.ms', '1000'),
           made.partition_leader(ORDERS, 1, 3), made.NO_OP, made.partition_leader(LEDGER, 0, 3),
           made.partition_leader(ORDERS, 0, 1), made.remove_topic(LEDGER), made.NO_OP]
# The clock goes back once, so that a time takes the search for such a step.
SECONDS = 1, 2, 3, 4, 9, 5, 10, 11, 12, 13
QUESTIONS = ['dump --json --broker=1', 'dump --json --names --topic=orders-0 --since=end-2s', 'dump --json --until=end-7s',
             'dump --reverse --topic=orders', 'diff --json --since=end-2s', 'verify', 'image --kind=topic -o csv --until=end-2s',
             'image -o json']
# EIO of a file is a bad sector, which is tried again, and ESTALE is not.
FAULTS = {'bad-sector': ('r', errno.EIO), 'read': ('r', errno.ESTALE), 'open': ('o', errno.EMFILE),
          'allocation': ('a', errno.ENOMEM)}


@pytest.fixture(scope='module')
def home(tmp_path_factory):
    if '-fsanitize' in (BIN / 'flags').read_text():
        pytest.skip('nothing can be preloaded')
    place, first = tmp_path_factory.mktemp('one-failure'), 100
    run('cc', '-D_GNU_SOURCE', '-shared', '-fPIC', '-o', place / 'fail_once.so', PROJECT / 'tests/kit/scripts/fail_once.c')
    log = [batch([value], offset=first + n, time=TIME + 1000 * SECONDS[n]) for n, value in enumerate(CHANGES)]
    made.write_node(place / 'node', 1)
    made.write_metadata(place / 'node', f'{first:020}-{1:010}.checkpoint', made.checkpoint([], STATE, 1))
    made.write_metadata(place / 'node', f'{first:020}.log', b''.join(log[:5]))
    made.write_metadata(place / 'node', f'{first + 5:020}.log', b''.join(log[5:]))
    return place


def ask(home, question, fault, number, **options):
    kind, error = FAULTS[fault]
    variables = environment(LD_PRELOAD=home / 'fail_once.so', FAIL_ONCE=f'{kind} {number} {error}')
    return kmeta(*question.split(), env=variables, statuses=None, may_be_silent=True, **options)


def check_each_call(home, question, fault, **options):
    sound = ask(home, question, fault, 0, **options)
    calls = int(Path('calls').read_text())
    assert sound.returncode < 2
    assert sound.stdout
    assert calls
    wrong = {}
    for number in share(range(1, calls + 1), question):
        done = ask(home, question, fault, number, **options)
        # Verify takes a file that it cannot read for a fault of the node.
        has_failed = done.returncode == 2 or (question.startswith('verify') and done.returncode > sound.returncode)
        if not has_failed and (done.returncode, done.stdout) != (sound.returncode, sound.stdout):
            wrong[number] = done.returncode, done.stdout, done.stderr
    assert not wrong


@pytest.mark.parametrize('fault', FAULTS)
@pytest.mark.parametrize('question', QUESTIONS)
def test_a_failure_changes_no_answer_silently(home, question, fault):
    Path('node').symlink_to(home / 'node')
    check_each_call(home, f'{question} node', fault)


def test_a_read_error_does_not_end_a_piped_text(home):
    # Each read of the pipe ends at the end of a line.
    lines = kmeta('dump', '--json', home / 'node').stdout.splitlines()
    check_each_call(home, 'dump --count -', 'read', input=''.join(line.ljust((16 << 10) - 1) + '\n' for line in lines))
