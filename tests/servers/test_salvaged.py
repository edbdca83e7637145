# SPDX-License-Identifier: Apache-2.0
"""Kafka starts on the results of kmeta salvage as the only voter, lists their topics, and takes a new one."""
import shutil
import sys

import pytest
from choices import NEWEST
from kit.batches import METADATA
from kit.cluster import ALONE, AUTHORIZER, Cluster
from kit.commands import PROJECT, TESTDATA, run

# The status of kmeta-salvage, its options, and the faults: copies, the end of a file name, batch, and how as in spoil.py.
CASES = {
    'other damage in each copy': (0, [], 'a 0.log 5 zero', 'b 282.log 7 flip', 'c 656.log 0 cut'),
    'an offset in every copy': (0, [], 'abc 282.log 2 base'),
    'an epoch in every copy': (0, [], 'abc 282.log 2 epoch'),
    'the epoch of the first leader in two copies': (0, [], 'ab 0.log 0 epoch'),
    'batches out of order': (0, [], 'abc 282.log 4 far', 'abc 282.log -3 repeat'),
    'the beginning is lost': (1, [], 'abc 0.log 0 zero'),
    'a hole before the checkpoint': (1, [], 'abc 282.log 5 flip'),
    'a hole and no checkpoint': (1, [], 'abc 3.checkpoint 1 flip', 'abc 282.log -3 flip'),
    'the state past a hole': (1, ['--past-holes'], 'abc 3.checkpoint 1 flip', 'abc 282.log -3 flip'),
    'only the checkpoint is left': (1, [], 'abc 282.log 5 cut', 'abc 656.log 0 cut'),
}


@pytest.mark.parametrize('name', CASES)
def test_salvaged_log_starts(name):
    status, options, *faults = CASES[name]
    c = Cluster(NEWEST, ALONE, AUTHORIZER)
    c.set({'log.dirs': c.home / 'a'})
    for copy in 'abc':
        shutil.copytree(TESTDATA / 'real/kraft-3.3/node-1', c.home / copy, ignore=shutil.ignore_patterns('expected*'))
    for copies, ending, *how in map(str.split, faults):
        for path in c.home.glob(f'[{copies}]/{METADATA}/*0{ending}'):
            run(sys.executable, PROJECT / 'tests/kit/scripts/spoil.py', path, *how)
    (c.home / 'plan.sh').write_text(c.kmeta('salvage', *options, '-o', 'sh', '--out=out', *'abc', statuses=(status,)))
    c.shell(f'sh plan.sh a; diff -r out/{METADATA} a/{METADATA}')
    topics = c.json('image', 'a')['topics']
    c.give_to_kafka(c.home)
    c.start([1])
    assert topics and topics.keys() == {topic for topic, _ in c.client.partitions(internal=True)}
    c.client.create('after')
    assert c.client.write('after') == c.client.read('after')
    c.shut_down([1])
    assert c.servers[1].process.returncode in (0, 143)
