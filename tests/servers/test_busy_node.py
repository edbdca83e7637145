# SPDX-License-Identifier: Apache-2.0
"""Asks a node that keeps rolling and deleting small segments. No answer may be a false alarm."""
import itertools
import threading
from collections import Counter

from choices import NEWEST, TRIALS
from kit.client import until
from kit.cluster import ALONE, SNAPSHOT_BYTES, Cluster
from kit.commands import kmeta

SMALL_SEGMENTS = {'metadata.log.segment.ms': 300, 'metadata.max.retention.bytes': 1, 'metadata.max.retention.ms': 1,
                  SNAPSHOT_BYTES: 2000}
QUESTIONS = (['dump'], ['diff', '--since=snapshot'], ['verify'], ['topics'])


def test_no_false_alarm_while_segments_come_and_go():
    c = Cluster(NEWEST, ALONE, SMALL_SEGMENTS).begin()
    c.client.create('orders')
    is_done, alarms, starts, runs = threading.Event(), Counter(), set(), 0

    def change():
        for number in itertools.takewhile(lambda _: not is_done.is_set(), itertools.count(10 ** 9)):
            c.client.alter('orders', {'retention.ms': str(number)})

    writer = threading.Thread(target=change)
    writer.start()
    try:
        until(lambda: any(c.log(1).glob('*[1-9]*-*.checkpoint')))
        # Kafka deletes only once a minute.
        while runs < 100 * TRIALS or len(starts) < 3:
            starts.add(min(c.log(1).glob('*.log')))
            runs += 1
            for words in QUESTIONS:
                done = kmeta(*words, c.directory(1), statuses=None)
                if done.stderr or done.returncode > (words[0] == 'diff'):
                    alarms[f'{words[0]}: {done.returncode} {done.stderr or done.stdout}'] += 1
    finally:
        is_done.set()
        writer.join()
    print(f'{runs} runs of each')
    assert not alarms
