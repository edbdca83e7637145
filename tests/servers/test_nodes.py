# SPDX-License-Identifier: Apache-2.0
"""Gives a real node one or two accidents, and types what the first screen says. KEEP gets the disks before the accidents.

After that every record must be there, each partition must take more, and no config or ACL may be missing that a valid batch
still had, unless release.sh has it."""
import contextlib
import random
import signal

import pytest
from choices import KEEP, TRIALS
from kit.accidents import ACCIDENTS, PRINCIPALS, RETENTIONS, held, still_readable
from kit.cluster import ALONE, AUTHORIZER, COMBINED, SNAPSHOT_BYTES, Cluster
from kit.commands import kmeta_json, run, wait_for
from kit.hosts import NoPlan
from kit.person import Person
from kit.sandbox import WORK
from kit.trials import SEED

SHAPES = 'single', 'two-disks', 'three'


def killed(c):
    c.begin()
    for (topic, retention), principal in zip(RETENTIONS.items(), PRINCIPALS):
        c.client.create(topic, {'retention.ms': retention})
        c.client.add_acl(principal, 'orders')
        c.await_snapshot(1)
    c.client.write(*RETENTIONS)
    c.await_watermarks()


def stopped(c):
    """The last node may wait in vain for a quorum that lets it go."""
    killed(c)
    c.send(c.settings, signal.SIGTERM)
    wait_for(lambda: all(server.has_ended() for server in c.servers.values()), 60)


def expect_refusal(c):
    c.save(WORK / 'refused')
    server, = c.launch([1])
    assert not server.await_start(60) or wait_for(server.has_ended, 20), 'a false alarm'
    c.restore(WORK / 'refused')


@pytest.mark.parametrize('number', range(TRIALS))
def test_accidents(release, number):
    lot, shape = random.Random(f'{SEED} {number}'), SHAPES[(SEED + number) % len(SHAPES)]
    c = Cluster(release, COMBINED if shape == 'three' else ALONE, {**AUTHORIZER, SNAPSHOT_BYTES: 2500})
    if shape == 'two-disks':
        c.add_directory([1])
    past = lot.choice([stopped, killed])
    c.after(past).save(WORK / 'before')
    if KEEP:
        run('cp', '-aT', c.home, KEEP / f'nodes-{release}-{shape}-{past.__name__}')
    for accident in ACCIDENTS[number % len(ACCIDENTS)], *lot.sample(ACCIDENTS, lot.randrange(2)):
        print(shape, past.__name__, accident(lot, c.directories(1)))
    c.give_to_kafka(c.home)
    readable = still_readable(WORK / 'before', c.home)
    if shape != 'three' and any(disk.get('starts') is False for disk in kmeta_json('info', *c.directories(1), statuses=None)):
        expect_refusal(c)

    person = Person(c, types=True)
    with contextlib.suppress(NoPlan):
        person.work(rounds=4, statuses=None)
    for group in person.groups():
        c.start(group)
    c.client.write(*RETENTIONS)
    c.client.expect_all_records()
    there = {c.client.configs(topic)['retention.ms'] for topic in RETENTIONS} | {acl.principal for acl in c.client.acls()}
    assert readable - held(c.home, readable) <= there
