#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""alter_trials.py KMETA-DIFF random SEED ROUNDS | many | pair FROM TO: tests of the script of -o sh.

"random" makes pairs of states, runs the script with tools that only record their words, and applies these to a
model of a cluster. "many" prints the number of calls for 1,000 ACLs. "pair" writes from.log and to.log with the
topic t, and settings such as t/retention.ms=5 and /log.retention.ms=7.
"""
import itertools
import os
import random
import struct
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

from hostile_log import batch, compact, topic
from made_disks import acl

OPERATIONS = {'All': 2, 'Read': 3, 'Describe': 8}
USERS = ['User:*', 'User:a', 'User:CN=o\'neil, "$HOME"\n`id` é']
NAMES = ['-t', '-t,u v']
ENDLESS = 1 << 62
TOOL = r'''#!/bin/sh
case $1 in --describe) printf 'Topic: t\tTopicId: AAAAAAAAAAEAAAAAAAAAAQ\tPartitionCount: 1\n' && exit ;; esac
printf '%s\0' "$@" END >>calls
'''


def write(path, settings, acls):
    values = [b'\x01\x0c\x00' + compact(b'metadata.version') + b'\x00\x15\x00', topic(b't', 0)]
    for (resource, name), value in settings.items():
        values.append(b'\x01\x04\x00' + (b'\x02' if resource == 't' else b'\x04') +
                      b''.join(compact(text.encode()) for text in (resource, name, value)) + b'\x00')
    for user, allows, operation, kind, name, is_prefixed in acls:
        values.append(acl(struct.pack('>QQ', 9, len(values)), {'topic': 2, 'group': 3}[kind], name, 3 + is_prefixed, user, '*',
                          OPERATIONS[operation], 2 + allows))
    Path(path).write_bytes(batch(values))


def calls_between(diff, before, after, may_delete):
    write('from.log', *before)
    write('to.log', *after)
    script = subprocess.run([diff, '-q', '-o', 'sh', 'from.log', 'to.log'], capture_output=True, check=False).stdout
    Path('calls').write_text('')
    subprocess.run(['sh'], input=script, capture_output=True, check=True,
                   env={**os.environ, 'PATH': f'.:{os.environ["PATH"]}', 'BOOTSTRAP': 'b:1', 'MAY_DELETE': may_delete})
    for call in Path('calls').read_bytes().decode().split('END\0')[:-1]:
        words = defaultdict(list)
        for word in call.split('\0'):
            words[word.partition('=')[0]].append(word.partition('=')[2])
        yield words


def apply(words, settings, acls):
    resource = ''.join(words['--entity-name'])
    for pair in filter(None, ''.join(words['--add-config']).split(',')):
        settings[resource, pair.split('=')[0]] = pair.split('=')[1]
    for name in filter(None, ''.join(words['--delete-config']).split(',')):
        del settings[resource, name]
    for way, kind in itertools.product(('allow', 'deny'), ('topic', 'group')):
        for user, operation, name in itertools.product(words[f'--{way}-principal'], words['--operation'], words[f'--{kind}']):
            acl = (user, way == 'allow', operation, kind, name, words['--resource-pattern-type'] == ['prefixed'])
            assert (acl in acls) != bool(words['--add']), acl
            acls.symmetric_difference_update({acl})


def rights(acls, is_open):
    """As Kafka's StandardAuthorizer. `is_open` is allow.everyone.if.no.acl.found."""
    given = set()
    for user, operation, kind, name in itertools.product(USERS[1:], ('Read', 'Describe'), ('topic', 'group'), NAMES):
        on_it = [a for a in acls if a[3] == kind and (name.startswith(a[4]) if a[5] else name == a[4])]
        votes = {a[1] for a in on_it if a[0] in (user, 'User:*') and (a[2] in (operation, 'All') or (a[1] and a[2] == 'Read'))}
        if votes == {True} or (is_open and not on_it):
            given.add((user, operation, kind, name))
    return given


def retention(settings, static):
    value = int(settings.get(('t', 'retention.ms'), settings.get(('', 'log.retention.ms'), static)))
    return ENDLESS if value < 0 else value


def random_state(lot):
    settings = {key: lot.choice(['-1', '10', '20', '30']) for key in (('t', 'retention.ms'), ('', 'log.retention.ms'))
                if lot.random() < 0.6}
    settings['t', 'max.message.bytes'] = lot.choice('12')
    return settings, {(lot.choice(USERS), lot.random() < 0.7, lot.choice([*OPERATIONS]), lot.choice(['topic', 'topic', 'group']),
                       lot.choice(NAMES), lot.random() < 0.3) for _ in range(lot.choice([0, 0, 1, 2, 6]))}


def trial(diff, lot):
    before, after, may_delete = random_state(lot), random_state(lot), lot.choice(['yes', ''])
    settings, acls = dict(before[0]), set(before[1])
    for words in calls_between(diff, before, after, may_delete):
        apply(words, settings, acls)
        for is_open in (False, True):
            assert rights(acls, is_open) <= rights(before[1], is_open) | rights(after[1], is_open), (before, after, acls)
        for static in (5, 25, -1):
            least = min(retention(state[0], static) for state in ((before, after) if may_delete else (before,)))
            assert retention(settings, static) >= least, (before, after, settings)
    assert acls == after[1], (before, after)
    assert settings['t', 'max.message.bytes'] == after[0]['t', 'max.message.bytes'], (before, after)
    assert settings == after[0] or not may_delete, (before, after)


def many(diff):
    lot, wanted, acls = random.Random(1), set(), set()
    while len(wanted) < 1000:
        wanted.add((f'User:u{lot.randrange(20)}', True, lot.choice(['Read', 'Describe']), 'topic',
                    f't{lot.randrange(300)}', False))
    calls = list(calls_between(diff, ({}, set()), ({}, wanted), ''))
    for words in calls:
        apply(words, {}, acls)
    assert acls == wanted
    print(len(calls))


def main(diff, what, *more):
    for name in ('kafka-topics', 'kafka-configs.sh', 'kafka-acls'):
        Path(name).write_text(TOOL)
        Path(name).chmod(0o755)
    if what == 'many':
        many(diff)
    elif what == 'pair':
        for path, words in zip(('from.log', 'to.log'), more):
            write(path, {tuple(word.split('=')[0].split('/')): word.split('=', 1)[1] for word in words.split()}, set())
    else:
        lot = random.Random(int(more[0]))
        for _ in range(int(more[1])):
            trial(diff, lot)


main(*sys.argv[1:])
