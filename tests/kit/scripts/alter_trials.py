#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""alter_trials.py settings|acls SEED ROUNDS | many | pair FROM TO | of IMAGE: tests of the script of -o sh.

All put the tools of fake_tools.py into the current directory. "settings" and "acls" make random pairs of states, let somebody
else change the cluster, refuse calls, and judge the cluster after each call. "many" prints the number of calls for 1,000 ACLs.
"pair" writes from.log, to.log and the cluster of the first, with the topic t, and settings such as t/retention.ms=5,
1/log.retention.ms=6 and /log.retention.ms=7. "of" writes the cluster of the JSON of kmeta-image.
"""
import itertools
import json
import os
import py_compile
import random
import shlex
import struct
import subprocess
import sys
from collections import Counter
from pathlib import Path

from kit import made
from kit.batches import batch
from kit.commands import kmeta
from kit.trials import numbers

OPERATIONS = {'All': 2, 'Read': 3, 'Describe': 8}
USERS = ['User:*', 'User:a', 'User:CN=o\'neil, "$HOME"\n`id` é']
RESOURCES = [('topic', 't'), ('topic', 't-later'), ('topic', '-t,u v'), ('group', 't')]
PATTERNS = [*((*resource, False) for resource in RESOURCES), ('topic', '*', False), ('topic', 't', True), ('topic', 't-', True)]
RETENTION = [('t', 'retention.ms'), ('1', 'log.retention.ms'), ('', 'log.retention.ms')]
HOUR, ENDLESS = 3600000, 1 << 62
seen = Counter()


def id_of(topic):
    return topic.encode().ljust(16, b'x')


def write_log(path, settings, acls=(), topics=('t',)):
    values = [made.feature('metadata.version', 21), made.broker(1, False)]
    for topic in topics:
        values += [made.topic(topic, id_of(topic)), made.partition(id_of(topic), 0, [1], [1], 0)]
    values += [made.config(2 if resource in topics else 4, resource, name, value) for (resource, name), value in settings.items()]
    for user, allows, operation, kind, name, is_prefixed in sorted(acls):
        values.append(made.acl(struct.pack('>QQ', 9, len(values)), {'topic': 2, 'group': 3}[kind], name, 3 + is_prefixed, user,
                               '*', OPERATIONS[operation], 2 + allows))
    Path(path).write_bytes(batch(values))


def write_cluster(settings, acls=(), topics=('t',), **more):
    c = {'ids': {topic: {'id': made.text_of(id_of(topic)), 'partitions': 1} for topic in topics}, 'topics': {}, 'brokers': {},
         'files': {'1': {'log.retention.hours': '168'}}, 'acls': sorted(acls), **more}
    for (resource, name), value in settings.items():
        c['topics' if resource in topics else 'brokers'].setdefault(resource, {})[name] = value
    Path('cluster.json').write_text(json.dumps(c))
    Path('history').write_text(json.dumps(c) + '\n')


def run_script(**variables):
    """Returns its status, and the cluster at first and after each call."""
    script = kmeta('diff', '-q', '-o', 'sh', 'from.log', 'to.log', text=False, statuses=None).stdout
    done = subprocess.run(['sh'], input=script, capture_output=True, check=False,
                          env={**os.environ, 'PATH': f'.:{os.environ["PATH"]}', 'BOOTSTRAP': 'b:1', **variables})
    assert b'Traceback' not in done.stderr and (b'Not applied:' in done.stdout) == bool(done.returncode), done
    seen[f'status {done.returncode}'] += 1
    return done.returncode, [json.loads(line) for line in Path('history').read_text().splitlines()]


def value_in(c, key):
    return c['topics' if key[0] == 't' else 'brokers'].get(key[0], {}).get(key[1])


def retention(values, hours):
    value = int(next(filter(None, values), hours * HOUR))
    return ENDLESS if value < 0 else value


def settings_trial(lot):
    def some_values():
        return {key: str(lot.choice([-1, HOUR, 3 * HOUR, 5 * HOUR])) for key in RETENTION if lot.random() < 0.5}
    before, after, hours = some_values(), some_values(), lot.choice([2, 4, -1])
    changed = lot.choice([None, None, None, *RETENTION])
    now = {key: value for key in RETENTION if (value := (some_values() if key == changed else before).get(key))}
    refuses = lot.choice([[], [], [], ['--alter --entity-type=topics --entity-name=t --add-config=ret'], ['--entity-default']])
    consent = lot.choice([{}, {}, {'MAY_DELETE': 'yes'}, {'MAY_DELETE': 'yes'}, {'ALLOW': 'configs/broker'}])
    write_log('from.log', before)
    write_log('to.log', {**after, ('t', 'max.message.bytes'): '9'})
    write_cluster(now, files={'1': {'log.retention.hours': str(hours)}}, refuses=refuses)
    status, history = run_script(**consent)
    trial = before, after, now, hours, refuses, consent
    # Consent is for the values of the second state, beside those that somebody else has set.
    goal = [(now if key == changed and before.get(key) == after.get(key) else after).get(key) for key in RETENTION]
    least = min(retention(values, hours) for values in ([now.get(key) for key in RETENTION], *[goal] * bool(consent)))
    for c in history:
        assert retention([value_in(c, key) for key in RETENTION], hours) >= least or (consent and now != before), trial
        assert now.get(changed) == before.get(changed) or value_in(c, changed) == now.get(changed), trial
    assert value_in(history[-1], ('t', 'max.message.bytes')) == '9', trial
    has_arrived = all(value_in(history[-1], key) == after.get(key) for key in RETENTION if before.get(key) != after.get(key))
    assert has_arrived == (status == 0), trial
    assert has_arrived or now != before or refuses or 'MAY_DELETE' not in consent, trial


def acls_on(acls, kind, name):
    return {tuple(a) for a in acls if a[3] == kind and (name.startswith(a[4]) if a[5] else a[4] in (name, '*'))}


def rights(acls, is_open):
    """As Kafka's StandardAuthorizer. `is_open` is allow.everyone.if.no.acl.found."""
    given = set()
    for user, operation, resource in itertools.product([*USERS[1:], 'User:other'], ('Read', 'Describe'), RESOURCES):
        on_it = acls_on(acls, *resource)
        votes = {a[1] for a in on_it if a[0] in (user, 'User:*') and (a[2] in (operation, 'All') or (a[1] and a[2] == 'Read'))}
        if votes == {True} or (is_open and not on_it):
            given.add((user, operation, resource))
    return given


def acls_trial(lot):
    patterns = lot.sample(PATTERNS, 3)

    def some_acls(*counts):
        return {(lot.choice(USERS), lot.random() < 0.55, lot.choice([*OPERATIONS]), *lot.choice(patterns))
                for _ in range(lot.choice(counts))}
    common = some_acls(0, 1, 2)
    before, after = common | some_acls(0, 1, 3), common | some_acls(0, 1, 3)
    now = lot.choice([before, before - common, before | some_acls(2)])
    topics, consent = lot.choice([('t',), ('t', 't-later')]), lot.choice(['yes', ''])
    refuses = lot.choice([[], [], [], ['--add --deny'], ['--add --allow'], ['--force --allow']])
    write_log('from.log', {}, before, lot.choice([('t',), topics]))
    write_log('to.log', {}, after)
    write_cluster({}, now, topics, refuses=refuses)
    status, history = run_script(MAY_DELETE=consent)
    trial = before, after, now, topics, refuses, consent
    for c, is_open in itertools.product(history, (False, True)):
        assert rights(c['acls'], is_open) <= rights(now, is_open) | rights(after, is_open), trial
        assert consent or len(topics) == 1 or acls_on(c['acls'], 'topic', 't-later') == acls_on(now, 'topic', 't-later'), trial
    end = set(map(tuple, history[-1]['acls']))
    has_arrived = after - before <= end and not end & (before - after)
    assert has_arrived == (status == 0) and end ^ now <= before ^ after, trial
    assert has_arrived or now != before or refuses or (len(topics) > 1 and not consent), trial


def many():
    lot, wanted = random.Random(1), set()
    while len(wanted) < 1000:
        wanted.add((f'User:u{lot.randrange(20)}', True, lot.choice(['Read', 'Describe']), 'topic',
                    f't{lot.randrange(300)}', False))
    write_log('from.log', {})
    write_log('to.log', {}, wanted)
    write_cluster({})
    status, history = run_script()
    assert status == 0 and set(map(tuple, history[-1]['acls'])) == wanted
    print(len(history) - 1)


def write_tools():
    # The tools start thousands of times, so they are compiled once.
    compiled = py_compile.compile(Path(__file__).with_name('fake_tools.py'), os.path.abspath('fake_tools.pyc'), doraise=True)
    fake = shlex.join([sys.executable, '-SI', compiled])
    for name in ('kafka-topics', 'kafka-configs.sh', 'kafka-acls'):
        Path(name).write_text(f'#!/bin/sh\nexec {fake} {name.removesuffix(".sh")} "$@"\n')
        Path(name).chmod(0o755)


def main(what, *more):
    write_tools()
    if what == 'many':
        many()
    elif what == 'pair':
        before, after = ({tuple(word.split('=')[0].split('/')): word.split('=', 1)[1] for word in text.split()} for text in more)
        write_log('from.log', before)
        write_log('to.log', after)
        write_cluster(before)
    elif what == 'of':
        image = json.loads(Path(more[0]).read_text())
        write_cluster({(topic, name): value for topic, own in image['configs']['topic'].items() for name, value in own.items()},
                      topics=tuple(image['topics']),
                      ids={name: {'id': t['topicId'], 'partitions': len(t['partitions'])} for name, t in image['topics'].items()})
    else:
        lot = random.Random(int(more[0]))
        for _ in numbers(int(more[1]), lambda: len(seen) == 3, fewest=3):
            {'settings': settings_trial, 'acls': acls_trial}[what](lot)
        assert len(seen) == 3, seen


if __name__ == '__main__':
    main(*sys.argv[1:])
