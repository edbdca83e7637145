# SPDX-License-Identifier: Apache-2.0
"""Breaks a real cluster again and again, follows the first screen, and sees the fault gone. KEEP gets testdata/situations."""
import os
import re
import shutil

from choices import KEEP
from kit.client import until
from kit.cluster import QUICK_FENCING, Cluster, controller_address
from kit.person import Person

ROLES = {1: 'controller', 2: 'controller', 3: 'broker,controller', 11: 'broker', 12: 'broker', 13: 'broker'}


def person_at(c, nodes):
    """Without nodes, the person asks the quorum."""
    return Person(c, nodes, [] if nodes else [c.addresses()])


def screen(c, *nodes):
    return c.kmeta('info', *person_at(c, nodes).arguments(), statuses=None).splitlines()


def keys_in(summary):
    """Returns the kinds of the steps, the causes, and their problems."""
    return {*(step['kind'] for step in summary['steps']),
            *(key for cause in summary.get('causes', ()) for key in (cause['cause'], *cause['problems']))}


def follow(c, name, keys, *nodes):
    """Waits for a first screen with these keys, and takes its steps."""
    person = person_at(c, nodes)
    try:
        until(lambda: person.ask(statuses=None) and set(keys.split()) <= keys_in(person.answers[-1]))
    finally:
        print(f'---- {name}', *screen(c, *nodes), sep='\n')
    assert sum(not re.match('  [^ ]', line) for line in screen(c, *nodes)) <= 24
    for node in nodes if KEEP else ():
        shutil.copytree(c.directory(node), KEEP / f'situations-{c.release}/{name}/node-{node}',
                        ignore=shutil.ignore_patterns('*index', '.lock', '[a-z]*-[0-9]', '*-offset-checkpoint'))
    person.follow(person.answers[-1]['steps'])
    if person.has_changed:
        assert not screen(c, nodes[-1])[0].startswith(('damaged', 'cannot start'))
        c.start(nodes[-1:])


def is_well(c, *nodes):
    """After a crash of all replicas, Kafka elects the last leader uncleanly. No step can cure that warning."""
    person = person_at(c, nodes)
    steps = [step.get('cause', step['kind']) for step in person.ask(statuses=None)]
    return bool(steps) and set(steps) <= {'all-well', 'disk-well', 'unclean-election'} and not person.status


def await_health(c, *nodes):
    c.await_voters()
    until(lambda: is_well(c) and is_well(c, *nodes))


def cure(c, name, keys, *nodes):
    follow(c, name, keys, *nodes)
    await_health(c, *nodes)


def cure_note(c, name):
    def commands():
        return [each['command'] for each in c.json('image', '--problems', 'node-1')['summary']['causes'] if each['cause'] == name]

    c.shell(*until(commands))
    until(lambda: not commands())


def stop_voter(c):
    """Returns the log of node 3 once the others lead without it."""
    c.kill([3])
    until(lambda: c.quorum().get('leader') in (1, 2))
    return c.log(3)


def begin(c):
    c.set({'broker.rack': 'b'}, [12, 13])
    c.add_directory([13])
    c.begin(*['--release-version=4.1'] * (c.release > '4.2'))
    c.client.create('orders', {'min.insync.replicas': 2}, replicas=[[11, 12, 13], [12, 13, 11], [13, 11, 12], [13, 12, 11]])
    c.client.create('single', replicas=[[11]])
    c.client.create('moving', replicas=[[12, 13]])
    c.kill([3])
    c.set({'process.roles': 'controller', 'listeners': f'CONTROLLER://{controller_address(3)}'}, [3])
    c.start([3])
    c.await_voters()
    c.await_metadata()
    cure(c, 'roles-changed', 'brokers/3', 1)
    follow(c, 'healthy-controller', 'disk-well', 1)
    follow(c, 'healthy-broker', 'disk-well', 11)
    follow(c, 'healthy-quorum', 'all-well', 1, 2, 3)
    if c.release < '4':
        c.client.alter('orders', {'message.timestamp.difference.max.ms': 5})
        cure_note(c, 'settings/message.timestamp.difference.max.ms')
    if c.release > '4.2':
        cure_note(c, 'level-can-rise')


def flip_a_bit(log):
    segment = min(log.glob('*.log'))
    data = bytearray(segment.read_bytes())
    data[100] ^= 1
    segment.write_bytes(data)


def break_disks(c):
    flip_a_bit(stop_voter(c))
    cure(c, 'controller-damaged', 'change-files', 3)
    for segment in stop_voter(c).glob('*.log'):
        segment.unlink()
    cure(c, 'segments-deleted', 'change-files', 3)
    (stop_voter(c) / 'leader-epoch-checkpoint').write_bytes(bytes(20))
    cure(c, 'epochs-zeroed', 'change-files', 3)
    os.chown(max(stop_voter(c).glob('*.log')), 0, 0)
    cure(c, 'owned-by-root', 'change-owner', 3)
    (stop_voter(c) / 'gc.log').write_text('GC(0) Pause Young\n')
    cure(c, 'stray-file', 'change-files', 3)


def break_quorum(c):
    stop_voter(c)
    cure(c, 'controller-down', 'start')
    c.kill([2, 3])
    until(lambda: c.quorum().get('leader', 0) is None)
    cure(c, 'no-majority', 'start')
    stop_voter(c)
    c.lose(3)
    c.format(nodes=[3], cluster_id='zzzzc3D4e5F6g7H8i9J0kQ', quorum='--no-initial-controllers')
    follow(c, 'wrong-cluster-id', 'keep-stopped change-files', 1, 2, 3)
    follow(c, 'voter-formatted', 'note', 3)
    c.remove_voter(3)
    follow(c, 'voter-removed', 'controller-no-voter', 3)
    c.add_voter(3)
    await_health(c, 3)


def break_brokers(c):
    c.kill([11])
    cure(c, 'broker-down', 'brokers/11 no-leader', 1)
    c.kill([11])
    c.await_fencing(11)
    c.reassign('moving', 0, [12, 11])
    cure(c, 'reassignment-hangs', 'brokers/11 reassignment-stuck', 1)
    c.kill([11])
    c.unregister(11)
    cure(c, 'broker-unregistered', 'brokers/11 replica-without-broker', 1)
    c.kill([12, 13])
    cure(c, 'rack-down', 'racks/b', 1)
    c.kill([11, 12, 13])
    cure(c, 'all-brokers-down', 'brokers', 1)
    c.unplug_directory(13)
    cure(c, 'directory-lost', 'brokers/13/directory', 1)
    c.kill([11])
    flip_a_bit(c.log(11))
    cure(c, 'broker-damaged', 'change-files', 11)


def test_every_step_cures_its_fault(release):
    c = Cluster(release, ROLES, {**QUICK_FENCING, 'controller.quorum.fetch.timeout.ms': 4000}, dynamic=True)
    for part in begin, break_disks, break_quorum, break_brokers:
        part(c)
