# SPDX-License-Identifier: Apache-2.0
"""The lines of a report's events say only what is true."""
from kit import aging, made
from kit.commands import kmeta

A = bytes([1]) * 16
FIRST = [made.feature('metadata.version', 20), *(made.broker(node, False) for node in (1, 2, 3)), made.topic('orders', A),
         *(made.partition(A, number, [1, 2, 3], [1, 2, 3], 0) for number in range(2))]
START = 100


def write_logs(*values, first=FIRST):
    aging.write_logs({**dict(enumerate(first)), **dict(enumerate(values, START))}, START, 200, 210)


def line_of(word, *options, node='whole'):
    return next(line for line in kmeta('report', f'--since={START}', *options, node).stdout.splitlines()[1:] if word in line)


def test_an_unregistered_broker_is_neither_still_down_nor_back():
    write_logs(made.fence(2), made.unregister(2))
    assert line_of('broker-fenced').endswith('stopped on purpose')
    assert line_of('broker-fenced', '--only=broker-fenced').endswith('stopped on purpose')
    write_logs(made.fence(2), made.fence(3), made.unregister(2))
    assert line_of('broker-fenced').endswith('; 1 of 2 still down at the end')


def test_a_broker_that_returns_after_its_unregistration_is_counted_once():
    write_logs(made.fence(2), made.fence(3), made.unregister(2), made.broker(2, True), made.unfence(2))
    assert line_of('broker-fenced').endswith('back after at least 4.0 s; 1 of 2 still down at the end')
