# SPDX-License-Identifier: Apache-2.0
"""Causes incidents in a real cluster. The report must have each act, at its second and with its numbers, and nothing else.

KEEP gets the logs and the expected events, as testdata/incidents has them."""
import os
import shutil
import signal
import time

import pytest
from choices import KEEP, NEWEST
from incident_judge import judge
from kit.client import broker_address, until
from kit.cluster import AUTHORIZER, CONTROLLERS, SNAPSHOT_BYTES, Cluster
from witness import FENCED, WITH_TIMES, Witness, led_by

# D has two log directories.
BROKERS = A, B, C, D = 11, 12, 13, 14
SETTINGS = {**AUTHORIZER, 'leader.imbalance.check.interval.seconds': 3600, 'unclean.leader.election.interval.ms': 2000,
            'log.flush.offset.checkpoint.interval.ms': 1000, SNAPSHOT_BYTES: 100 << 20, 'broker.heartbeat.interval.ms': 1000,
            'transaction.state.log.replication.factor': 1, 'transaction.state.log.min.isr': 1, 'broker.session.timeout.ms': 6000}
BEGUN, DONE = 'reassignment-begun', 'reassignment-done'


# ---- acts ----

def make_topic(w, name, replicas, event='topic-made'):
    with w.doing(event, about=f'topics/{name}', partitions=len(replicas)):
        w.c.client.create(name, replicas=replicas)


def configure(w, name, configs, kind='topic'):
    with w.doing(*['setting'] * len(configs), about=f'configs/{kind}/{name}'):
        w.c.client.alter(name, configs, kind)


def reassign(w, topic, number, replicas, events=(BEGUN, DONE)):
    w.follows('reassignment-changed', time.time())
    with w.doing(*events, about=f'topics/{topic}/{number}', partitions=1):
        w.c.reassign(topic, number, replicas)
        if events != (BEGUN,):
            w.state(lambda state: state[topic, number].replicas == replicas)


def kill(w, broker, before=None):
    before, began = before or w.state(), time.time()
    w.c.kill([broker])
    return w.fenced(broker, began, before)


def stop(w, broker, starts_soon=False):
    before, began = w.state(), time.time()
    w.c.shut_down([broker])
    w.stopped(broker, began, starts_soon, **w.taken(before, broker))


def stop_together(w, *brokers):
    """The order decides where partitions move."""
    began = time.time()
    w.c.shut_down(brokers)
    for broker in brokers:
        w.stopped(broker, began)


def start(w, *brokers, **facts):
    """Returns the number of unclean elections."""
    began = time.time()
    w.c.start(brokers)
    return sum(w.restarted(broker, began, **facts) for broker in brokers)


def restart(w, *brokers, **facts):
    """The same, and waits until they are in sync."""
    before, began = w.settled_state(), time.time()
    unclean = start(w, *brokers, **facts)
    w.in_sync(brokers, began, before, unclean)
    return unclean


def pause(c, node):
    c.send([node], signal.SIGSTOP)
    c.running.remove(node)


def resume(c, node):
    c.running.add(node)
    c.send([node], signal.SIGCONT)


# ---- what clients do ----

def make_topics(w):
    make_topic(w, 'orders', [[A, B, C], [B, C, D], [C, D, A], [D, A, B]] * 2)
    make_topic(w, 'risky', [[A, B], [B, A], [A, B]])
    make_topic(w, 'moving', [[A, B], [B, C], [C, A]])
    make_topic(w, 'wide', [[D, A], [D, B], [D, C]] * 4)


def change_configs(w):
    configure(w, '12', {'log.cleaner.threads': 2}, 'broker')
    for configs in {'retention.ms': 86400000}, {'min.insync.replicas': 2, 'retention.ms': 1000}:
        configure(w, 'orders', configs)
        configure(w, 'orders', dict.fromkeys(configs))
    for event, about, words in (
            ('setting', 'configs/broker/(default)', '--broker-defaults --add-config=log.retention.ms=1234567'),
            ('quota', 'quotas/user:alice', '--user=alice --add-config=producer_byte_rate=1048576'),
            ('quota', 'quotas/user:alice', '--user=alice --delete-config=producer_byte_rate'),
            ('scram-set', 'scram/carol', '--user=carol --add-config=SCRAM-SHA-256=[password=of-this-test]'),
            ('scram-removed', 'scram/carol', '--user=carol --delete-config=SCRAM-SHA-256'),
            ('setting', 'configs/broker/(default)', '--broker-defaults --add-config=min.insync.replicas=2'),
            ('setting', 'configs/broker/(default)', '--broker-defaults --add-config=min.insync.replicas=1')):
        with w.doing(event, about=about):
            w.c.tool('configs', '--alter', *words.split())
    with w.doing('acl-added'):
        w.c.client.add_acl('User:bob', 'orders')
    with w.doing('acl-removed'):
        w.c.client.remove_acl(*w.c.client.acls())


def change_features(w):
    for way, level in (('downgrade', 1), ('upgrade', 2)) if w.c.release >= '4' else ():
        with w.doing('feature', about='features/transaction.version', says=f'featureLevel={level}'):
            w.c.tool('features', way, '--feature', f'transaction.version={level}')


def change_topics_quickly(w):
    client, began = w.c.client, time.time()
    client.create('brief', partitions=4)
    client.alter('brief', {'retention.ms': 1000})
    client.grow('brief', 6)
    client.delete('brief')
    client.create('brief', partitions=1)
    client.create('other', partitions=2)
    client.delete('other', 'brief')
    w.did('setting', began, time.time(), about='configs/topic/brief')
    for event, topic, count in (('made', 'brief', 4), ('grown', 'brief', 2), ('deleted', 'brief', 6), ('made-again', 'brief', 1),
                                ('made', 'other', 2), ('deleted', 'other', 2), ('deleted', 'brief', 1)):
        w.did(f'topic-{event}', began, time.time(), about=f'topics/{topic}', partitions=count)


def change_replicas(w):
    """Other replicas, more, the same ones in another order, and fewer."""
    reassign(w, 'moving', 1, [B, D])
    make_topic(w, 'sized', [[A, B]])
    reassign(w, 'sized', 0, [A, B, C])
    reassign(w, 'sized', 0, [B, C, A], ['replicas-reordered'])
    reassign(w, 'sized', 0, [B, C], [DONE])


def use_transactions(w):
    with w.doing('topic-made', about='topics/__transaction_state', partitions=3), w.doing('producer-ids'):
        w.c.client.producer({'transactional.id': 'first'}).init_transactions(60)
    w.follows('producer-ids', time.time())


def elect_preferred(w):
    """First one partition gets its preferred leader back, and then all others."""
    (topic, number), *others = sorted(place for place, each in w.state().items() if each.leader != each.replicas[0])
    with w.doing('leaders-preferred', about=f'topics/{topic}/{number}', moved=1, partitions=1):
        w.c.tool('leader-election', '--election-type=preferred', f'--topic={topic}', f'--partition={number}')
    change_configs(w)
    with w.doing('leaders-preferred', moved=len(others), partitions=len(others)):
        w.c.tool('leader-election', '--election-type=preferred', '--all-topic-partitions')


# ---- brokers ----

def roll(w):
    for broker in BROKERS:
        stop(w, broker, starts_soon=True)
        start(w, broker)


def pause_broker(w):
    before, began = w.state(), time.time()
    pause(w.c, A)
    # The brokers learn of the fencing after the controller has logged it.
    w.state(lambda state: state and not led_by(state, A))
    before, began = w.fenced(A, began, before), time.time()
    resume(w.c, A)
    w.unfenced(A, began)
    w.in_sync([A], began, before)


def unregister(w):
    """A broker is removed after a stop, and again while it runs. Both times it returns as a new one."""
    stop(w, C)
    with w.doing('broker-unregistered', broker=C):
        w.c.unregister(C)
    restart(w, C, event='broker-registered')
    with w.doing('broker-unregistered', broker=C, **w.taken(w.state(), C)):
        w.c.unregister(C)
        w.c.kill([C])
    restart(w, C, event='broker-registered')


def restart_at_once(w):
    """The new process has to wait until the old one is fenced."""
    before, began = w.state(), time.time()
    w.c.kill([C])
    start(w, C)
    for when, *_ in w.messages(FENCED[0] % C, began):
        w.did('broker-fenced', when, broker=C, **w.taken(before, C))


def stop_two(w):
    stop_together(w, B, D)
    restart(w, B, D)


def stop_all(w):
    stop_together(w, *BROKERS)
    start(w, *BROKERS)


def kill_two(w):
    began = time.time()
    w.c.kill([A, C])
    for broker in A, C:
        w.did('broker-fenced', w.when(FENCED[0] % broker, began), broker=broker, partitions=w.changed(FENCED, broker))
    restart(w, A, C)


def move_broker(w):
    for rack, says in ('r2', 'changed: endPoints, rack'), ('r3', 'changed: rack'):
        stop(w, C)
        w.c.set({'broker.rack': rack, 'listeners': f'PLAINTEXT://{broker_address(C).replace("localhost", "127.0.0.1")}'}, [C])
        restart(w, C, says=says)


def wipe(w):
    kill(w, C)
    w.c.lose(C)
    w.c.format(nodes=[C])
    restart(w, C, says='changed: logDirs')


def change_while_down(w):
    """While a broker is down, a topic on it is deleted, another grows, a partition leaves it, and one cannot move to it."""
    make_topic(w, 'doomed', [[B, C], [C, B], [A, C]])
    make_topic(w, 'growing', [[A, B]])
    make_topic(w, 'leaving', [[B, A], [B, C]])
    kill(w, B)
    with w.doing('topic-deleted', about='topics/doomed', partitions=3):
        w.c.client.delete('doomed')
    with w.doing('topic-grown', about='topics/growing', partitions=3):
        w.c.client.grow('growing', 4)
    reassign(w, 'leaving', 0, [A, D])
    reassign(w, 'moving', 2, [C, B], (BEGUN,))
    with w.doing('reassignment-cancelled', about='topics/moving/2', partitions=1):
        w.c.reassign('moving', 2, [])
    restart(w, B)
    make_topic(w, 'doomed', [[A, B]], 'topic-made-again')


def kill_while_moving(w):
    """A partition is reassigned to a broker that is down, and then its leader is killed as well."""
    make_topic(w, 'torn', [[A, B]])
    kill(w, C)
    w.follows('isr-grown', time.time(), D)
    reassign(w, 'torn', 0, [C, D], (BEGUN,))
    kill(w, A, w.state(lambda state: D in state['torn', 0].isrs))
    with w.doing(DONE, about='topics/torn/0', partitions=1):
        start(w, C)
        w.state(lambda state: state['torn', 0].replicas == [C, D])
    restart(w, A)


def elect_by_tool(w):
    for number in range(3):
        with w.doing('unclean-election', about=f'topics/risky/{number}', unclean=1, found=1):
            w.c.tool('leader-election', '--election-type=unclean', '--topic=risky', f'--partition={number}')


def elect_by_config(w):
    with w.doing('unclean-election', unclean=3):
        configure(w, 'risky', {'unclean.leader.election.enable': 'true'})
        w.state(lambda state: all(state['risky', number].leader == B for number in range(3)))
    configure(w, 'risky', {'unclean.leader.election.enable': None})


def elect_uncleanly(w):
    """Both replicas of a topic are killed one after the other, and the first one returns."""
    for elect in elect_by_tool, elect_by_config:
        before, began = kill(w, A, kill(w, B)), time.time()
        unclean = start(w, B)
        w.follows('recovered', time.time())
        elect(w)
        unclean += 3 + restart(w, A)
        w.in_sync([A, B], began, before, unclean)
        w.c.await_metadata()
        w.comes_to('partitions', began, unclean, event='recovered')


def break_directory(w):
    directory, began = w.c.directories(D)[-1], time.time()
    lost = {place: each for place, each in w.state().items() if (directory / f'{place[0]}-{place[1]}').exists()}
    w.c.unplug_directory(D)
    directory.touch()
    when, _, match = until(lambda: w.messages(rf'handleDirectoriesOffline\[{D}:[^]]*\]: changing (\d+) partition', began))[0]
    assert int(match[1]) == len(lost)
    w.did('directory-lost', when, broker=D, partitions=len(lost), **w.taken(lost, D))


# ---- controllers ----

def kill_controller(w):
    active, began = w.leader(), time.time()
    w.c.kill([active])
    w.elected(began)
    w.start_controllers(active)


def roll_controllers(w):
    """The active one hands over."""
    for node in CONTROLLERS:
        active, began = w.leader(), time.time()
        w.c.shut_down([node])
        if node == active:
            w.elected(began)
        w.start_controllers(node)


def pause_controller(w):
    active, began = w.leader(), time.time()
    pause(w.c, active)
    w.elected(began)
    resume(w.c, active)


def change_voters(w):
    node = min(CONTROLLERS.keys() - {w.leader()})
    for change in w.c.remove_voter, w.c.add_voter:
        with w.doing('voters-changed'):
            change(node)


def kill_with_controller(w):
    """The next controller fences the broker."""
    before, active, began = w.state(), w.leader(), time.time()
    w.c.kill([active, B])
    w.elected(began)
    w.fenced(B, began, before)
    w.start_controllers(active)
    restart(w, B)


def cut_power(w):
    began = time.time()
    w.c.kill(w.c.settings)
    w.start_controllers(*CONTROLLERS)
    w.elected(began)
    start(w, *BROKERS)
    for broker in BROKERS:
        for when, *_ in w.messages(FENCED[0] % broker, began):
            w.did('broker-fenced', when, broker=broker, partitions=w.changed(FENCED, broker))


STORIES = {
    'maintenance': (change_features, change_topics_quickly, change_replicas, roll, elect_preferred, use_transactions, stop_two,
                    move_broker, unregister, stop_all),
    'crashes': (change_while_down, pause_broker, restart_at_once, elect_uncleanly, kill_two, kill_while_moving, wipe,
                break_directory),
    'controllers': (kill_controller, change_voters, pause_controller, roll_controllers, kill_with_controller, cut_power),
}


@pytest.fixture
def priority():
    """If other drills kept a server from its heartbeats, the report would rightly have an event that nobody caused."""
    os.nice(-4)
    yield
    os.nice(4)


@pytest.mark.parametrize('story', STORIES)
def test_report(story, priority):
    c = Cluster(NEWEST, {**CONTROLLERS, **dict.fromkeys(BROKERS, 'broker')}, SETTINGS, dynamic=True)
    c.java_options = WITH_TIMES
    c.add_directory([D])
    c.begin().await_metadata()
    c.await_metadata()
    w = Witness(c)
    make_topics(w)
    for part in STORIES[story]:
        w.state()
        print(time.strftime('%X'), part.__name__)
        part(w)
        c.await_metadata()
    c.kill(c.settings)
    directory = c.directory(w.leader())
    w.write(directory)
    if KEEP:
        shutil.copytree(directory, KEEP / f'incidents-{story}', ignore=shutil.ignore_patterns('*index', '*.snapshot', '.lock'))
    wrong = judge(directory)
    assert not wrong, '\n'.join(wrong)
