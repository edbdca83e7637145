#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""incident.py [KEEP [SEED [PART...]]]: causes incidents in a real cluster, which kmeta-report must describe.

Kills, stops, pauses and starts brokers, breaks a log directory, changes leaders, replicas and settings, and kills the active
controller. Records each action with its time, and with the partitions named by Kafka's own tools and by the messages of the
controllers. The report must have each action, at its second and with its numbers, and nothing else. KEEP is a directory for the
log and the expected events. A SEED changes the order and the brokers; with PARTs, such as kill_two, only those run. RELEASE is
that of Kafka. Prints each action, and finally "told" with status 0, or the differences."""
import glob
import json
import os
import random
import re
import shutil
import signal
import sys
import time
from datetime import datetime, timezone

from incident_judge import judge
from kafka import isolate
from servers import CONTROLLERS, DIRECTORY_IDS, ORACLE, RELEASE, cluster, command, kraft

BROKERS = [11, 12, 13, 14]
chance = random.Random(sys.argv[2]) if len(sys.argv) > 2 else None
if chance:
    chance.shuffle(BROKERS)
A, B, C, D = BROKERS  # the roles of the brokers; D has two log directories
SESSION = 6  # seconds until a broker that is silent is fenced, as kraft.py sets it

# If chosen by name, change_features also raises the metadata version.
EARLY = ('--release-version', '4.1-IV0') if 'change_features' in sys.argv[3:] and RELEASE > '4.2' else ()

isolate()
made = cluster('kmeta-incident', 23100, BROKERS, two_directories=(D,), options=EARLY, **{
    'leader.imbalance.check.interval.seconds': 3600, 'unclean.leader.election.interval.ms': 2000,
    'log.flush.offset.checkpoint.interval.ms': 1000, 'replica.lag.time.max.ms': 30000, 'metadata.max.idle.interval.ms': 500,
    'metadata.log.max.record.bytes.between.snapshots': 100 << 20, 'min.insync.replicas': 1,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:ANONYMOUS'})
truth = []  # {event, from, to (seconds), broker, about, numbers}
followers = []  # {event, broker, from}: later effects of an action, in one event or several
totals = []  # {event, broker, from, to, effect, least, most}: the expected sums over these events


# ---- actions ----

def start(node):
    """Enables messages, which the jars of the oracle would drop."""
    folder = f'{made.work}/messages'
    os.makedirs(folder, exist_ok=True)
    with open(f'{folder}/simplelogger.properties', 'w') as file:
        file.write("org.slf4j.simpleLogger.showDateTime=true\norg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd'T'HH:mm:ss.SSSX\n")
    plain = kraft.cp
    kraft.cp = lambda version: f'{folder}:{ORACLE}/slf4j-simple.jar:{plain(version)}'
    made.nodes[node].start()
    kraft.cp = plain


def did(event, broker=None, about=None, at=None, until=None, says='', **numbers):
    """Records an action between two times, in seconds. The line in the report must contain "says"."""
    now = time.time()
    act = {'event': event, 'from': round(now if at is None else at, 3), 'to': round(now if until is None else until, 3), 'broker': broker,
           'about': about, 'numbers': numbers, 'says': says}
    truth.append(act)
    when = datetime.fromtimestamp(act['from'], timezone.utc).isoformat(timespec='milliseconds')
    print(when, event, broker or about or '', numbers, flush=True)
    return act


def follows(event, broker=None, since=None):
    followers.append({'event': event, 'broker': broker, 'from': round(time.time() if since is None else since, 3)})


def comes_to(effect, since, least, most=None, event=None, broker=None):
    """Expects a sum over all events since then, or over those with one name. The effect "events" is their number."""
    totals.append({'event': event, 'broker': broker, 'from': round(since, 3), 'to': round(time.time(), 3), 'effect': effect,
                   'least': least, 'most': least if most is None else most})


def tool(name, *args):
    boot = ','.join(f'localhost:{made.nodes[node].broker_port}' for node in BROKERS if made.nodes[node].proc and node not in paused)
    return kraft.java(RELEASE, f'org.apache.kafka.tools.{name}', '--bootstrap-server', boot, *args, timeout=120).stdout


paused = set()


def partitions():
    """Kafka's own answer: (topic, partition) to leader, replicas, ISR. A partition without leader has None."""
    found = {}
    for line in tool('TopicCommand', '--describe').splitlines():
        match = re.match(r'\s*Topic: (\S+)\s+Partition: (\d+)\s+Leader: (\S+)\s+Replicas: (\S*)\s+Isr: (\S*)', line)
        if match:
            topic, number, leader, replicas, isr = match.groups()
            found[topic, int(number)] = (int(leader) if leader.lstrip('-').isdigit() and int(leader) >= 0 else None,
                                         numbers_of(replicas), numbers_of(isr))
    if not found:
        raise SystemExit('kafka-topics described nothing')
    return found


def numbers_of(text):
    return [int(number) for number in text.split(',') if number.isdigit()]


def led_by(state, broker):
    return sum(leader == broker for leader, _, _ in state.values())


def in_isr(state, broker):
    return sum(broker in isr for _, _, isr in state.values())


def led_alone(state, broker):
    """Partitions that lose their leader with this broker, as no other replica is in sync."""
    return sum(leader == broker and isr == [broker] for leader, _, isr in state.values())


def taken(state, broker):
    """The effects of a broker's shutdown. Releases before 4.0 leave the last replica in the ISR."""
    lost = led_alone(state, broker)
    return {'moved': led_by(state, broker) - lost, 'lost': lost, 'shrunk': in_isr(state, broker) - (lost if RELEASE < '4' else 0)}


def messages(pattern, nodes=CONTROLLERS):
    """Returns (seconds, groups) of the controllers' messages that match."""
    found = []
    for node in nodes:
        with open(f'{made.nodes[node].dir}.out', errors='replace') as file:
            for line in file:
                stamp = re.match(r'(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z) ', line)
                match = stamp and re.search(pattern, line)
                if match:
                    found.append((datetime.fromisoformat(stamp[1].replace('Z', '+00:00')).timestamp(), match.groups()))
    return sorted(found)


def wait_message(pattern, since, seconds=60):
    """The first such message after a time."""
    end = time.time() + seconds
    while time.time() < end:
        for when, groups in messages(pattern):
            if when >= since - 0.01:
                return when, groups
        time.sleep(0.1)
    raise SystemExit(f'no controller said {pattern}')


def ask(operations):
    """Runs admin operations, which must all succeed. Returns the times of begin and end."""
    began = time.time()
    said = made.do(operations)
    if 'FAIL' in said:
        raise SystemExit(said)
    return began, time.time()


def settle(condition, seconds=60):
    end = time.time() + seconds
    while time.time() < end:
        state = partitions()
        if condition(state):
            return state
        time.sleep(0.5)
    raise SystemExit('the cluster did not come to rest')


def whole(state):
    """True if every replica on a working disk is in sync."""
    return all(leader is not None and set(replicas) - broken == set(isr) - broken for leader, replicas, isr in state.values())


broken = set()


# Messages of a controller about a broker, and about the partitions that it changes.
FENCED = r'Fencing broker %s ', 'handleBrokerFenced'
UNFENCED = r'request from broker %s to unfence has been granted', 'handleBrokerUnfenced'


BECOMES_ACTIVE = 'Becoming the active controller at epoch'


def changed(act, broker):
    """How many partitions the controller changed when it last did this to the broker. Its next message has the number, without the broker."""
    message, function = act
    said = []
    for node in CONTROLLERS:
        with open(f'{made.nodes[node].dir}.out', errors='replace') as file:
            lines = [line for line in file if re.search(rf'{message % "[0-9]+"}|{function}: changing', line)]
        for line, behind in zip(lines, lines[1:] + ['']):
            match = re.search(rf'{function}: changing (\d+) partition', behind)
            if re.search(message % broker, line):
                said.append((line.split()[0], int(match[1]) if match else 0))
    return max(said)[1]


def fenced(broker, since, state):
    """Expects the events of a broker that sends no heartbeats, given the state before."""
    when, _ = wait_message(rf'Fencing broker {broker} ', since)
    time.sleep(1)
    now = partitions()
    lost = sum(leader == broker and now[place][0] is None for place, (leader, _, _) in state.items())
    # Releases before 4.0 leave the last replica in the ISR.
    shrunk = in_isr(state, broker) - in_isr(now, broker)
    act = did('broker-fenced', broker, at=when, until=when, moved=led_by(state, broker) - lost, lost=lost, shrunk=shrunk)
    said = changed(FENCED, broker)
    if said:
        act['numbers']['partitions'] = said
    return now


def back(broker, since, restarted, event='broker-restarted', says=''):
    """Expects the events of a broker that is unfenced, after a restart or not."""
    if restarted:
        when, _ = wait_message(rf'(?:Registering a new incarnation of broker|No previous registration found for broker) {broker}\b', since)
        did(event, broker, at=when, until=when, says=says)
    when, _ = wait_message(rf'request from broker {broker} to unfence has been granted', since)
    unclean = sum(abs(at - when) < 0.1 for at, _ in messages(r'Setting new leader .* using an unclean election'))
    did('broker-unfenced', broker, at=when, until=when, found=changed(UNFENCED, broker) - unclean)
    if unclean:
        did('unclean-election', broker, at=when, until=when, unclean=unclean, found=unclean)
        follows('recovered', since=when)
    follows('isr-grown', broker, when)
    if restarted:  # the start may take so long that it is fenced again
        follows('broker-changed', broker, since)
    if restarted and TELLS_DIRECTORIES:
        follows('directories-changed', broker, since)
        time.sleep(1)
        comes_to('events', since, 1, event='directories-changed', broker=broker)
    return unclean


def in_step(brokers, since, before, again=0):
    """Waits until returned brokers are in all their ISRs. If one of them leads a partition, other replicas join that ISR too.

They join each ISR once, together or one by one."""
    now = settle(lambda state: all(broker in isr for _, replicas, isr in state.values() for broker in brokers if broker in replicas))
    joined = [[broker for broker in isr if broker not in before[place][2]] for place, (_, _, isr) in now.items()]
    comes_to('grown', since, sum(map(bool, joined)), sum(map(len, joined)) + again)
    return now


def kill(broker, state):
    began = time.time()
    made.nodes[broker].stop(signal.SIGKILL)
    return fenced(broker, began, state)


def leader():
    """The active controller, by the last message about it."""
    return max(CONTROLLERS, key=lambda node: max((when for when, _ in messages(BECOMES_ACTIVE, [node])), default=0))


# At its start, a broker of 4.3 names directories without space for replicas, unless the metadata version is an early one.
TELLS_DIRECTORIES = tuple(map(int, RELEASE.split('.')[:2])) >= (4, 3) and not EARLY


# ---- the incident ----

def make_topics():
    assignments = {'orders': ';'.join([f'{A},{B},{C}', f'{B},{C},{D}', f'{C},{D},{A}', f'{D},{A},{B}'] * 2),
                   'risky': f'{A},{B};{B},{A};{A},{B}', 'moving': f'{A},{B};{B},{C};{C},{A}',
                   'wide': ';'.join([f'{D},{A}', f'{D},{B}', f'{D},{C}'] * 4)}
    for name, assignment in assignments.items():
        began, ended = ask(f'assign-topic {name} {assignment}\n')
        did('topic-made', about=f'topics/{name}', at=began, until=ended, partitions=assignment.count(';') + 1)
    began, ended = ask('topic old 2 2\n')
    did('topic-made', about='topics/old', at=began, until=ended, partitions=2)


def change_settings():
    for operation, event, about in (('config TOPIC orders retention.ms=86400000', 'setting', 'configs/topic/orders'),
                                    ('config BROKER <default> log.retention.ms=1234567', 'setting', 'configs/broker/(default)'),
                                    ('config BROKER 12 log.cleaner.threads=2', 'setting', 'configs/broker/12'),
                                    ('delconfig TOPIC orders retention.ms', 'setting', 'configs/topic/orders'),
                                    ('quota user=alice producer_byte_rate=1048576', 'quota', None),
                                    ('quota user=alice producer_byte_rate=', 'quota', None),
                                    ('scram carol SCRAM_SHA_256 4096 carol-pw', 'scram-set', 'scram/carol'),
                                    ('delscram carol SCRAM_SHA_256', 'scram-removed', 'scram/carol'),
                                    ('acl TOPIC orders LITERAL User:bob * READ ALLOW', 'acl-added', None),
                                    ('delacl TOPIC orders LITERAL', 'acl-removed', None),
                                    ('config TOPIC orders min.insync.replicas=2 retention.ms=1000', 'setting', 'configs/topic/orders'),
                                    ('delconfig TOPIC orders min.insync.replicas retention.ms', 'setting', 'configs/topic/orders'),
                                    ('config BROKER <default> min.insync.replicas=2', 'setting', 'configs/broker/(default)'),
                                    ('config BROKER <default> min.insync.replicas=1', 'setting', 'configs/broker/(default)')):
        began, ended = ask(operation + '\n')
        for _ in range(max(1, operation.startswith(('config', 'delconfig')) * len(operation.split()[3:]))):  # each is an event
            did(event, about=about, at=began, until=ended)


def kill_and_start():
    """A reassignment to a broker that is down cannot finish, and is cancelled."""
    kill(B, settle(whole))
    began, ended = ask(f'reassign moving 2 {C},{B}\nsleep 700\nreassign moving 2 cancel\n')
    did('reassignment-begun', about='topics/moving/2', at=began, until=ended, partitions=1)
    did('reassignment-cancelled', about='topics/moving/2', at=began, until=ended, partitions=1)
    restart(B)


def restart(*brokers, event='broker-restarted', says=''):
    """Starts brokers that are down, and waits until they are in sync. Returns the number of unclean elections."""
    before = partitions()
    began = time.time()
    for broker in brokers:
        start(broker)
    unclean = sum(back(broker, began, True, event, says) for broker in brokers)
    in_step(brokers, began, before, unclean)  # replicas that the new leader removed from the ISR join it again
    return unclean


def stopped(broker, since, starts_soon=False, **numbers):
    """A broker that was asked to stop. One that leads nothing may do so at once, and the controller writes what it writes when it
    fences a dead one: only its second fencing, when the heartbeats have ended, tells them apart. Release 3.9 does without."""
    ended = time.time()
    when, groups = wait_message(rf'enterControlledShutdown\[{broker}\]: changing (\d+) partition'
                                rf'|broker {broker} has requested and been granted an immediate shutdown', since)
    if groups[0]:
        did('broker-shutting-down', broker, at=when, until=when, partitions=int(groups[0]), **numbers)
        when, _ = wait_message(rf'request from broker {broker} to shut down has been granted', since)
        did('broker-stopped', broker, at=when, until=when)
    else:
        did('broker-stopped|broker-fenced' if starts_soon or RELEASE < '4' else 'broker-stopped', broker, at=when, until=when, **numbers)
    follows('broker-silent', broker, ended)


def stop(broker):
    state = settle(whole)
    began = time.time()
    made.nodes[broker].stop()
    stopped(broker, began, **taken(state, broker))
    time.sleep(SESSION + 4)


def stop_and_start():
    stop(C)
    restart(C)


def roll():
    """Restarts the brokers one after another, each as soon as the previous one is in sync."""
    state = settle(whole)
    for broker in BROKERS:
        began = time.time()
        made.nodes[broker].stop()
        stopped(broker, began, True, **taken(state, broker))
        began = time.time()
        start(broker)
        back(broker, began, True)
        state = settle(whole)


def unregister():
    """A broker is stopped and removed, and returns as a new one."""
    stop(C)
    began, ended = ask(f'unregister {C}\n')
    did('broker-unregistered', C, at=began, until=ended)
    restart(C, event='broker-registered')


def elect_preferred():
    state = settle(whole)
    place = next((place for place, (now, replicas, _) in sorted(state.items()) if now != replicas[0]), None)
    if not place:
        return  # all preferred leaders lead
    began, ended = ask(f'elect PREFERRED {place[0]} {place[1]}\n')
    did('leaders-preferred', about=f'topics/{place[0]}/{place[1]}', at=began, until=ended, moved=1, partitions=1)


def elect_all_preferred():
    """Two brokers were restarted, and then all partitions get their preferred leaders back at once."""
    for broker in (B, C):
        stop(broker)
        restart(broker)
    state = settle(whole)
    moved = sum(now != replicas[0] for now, replicas, _ in state.values())
    began = time.time()
    tool('LeaderElectionCommand', '--election-type', 'preferred', '--all-topic-partitions')
    did('leaders-preferred', at=began, until=time.time(), moved=moved, partitions=moved)


def pause():
    state = settle(whole)
    began = time.time()
    made.nodes[A].proc.send_signal(signal.SIGSTOP)
    paused.add(A)
    before = fenced(A, began, state)
    time.sleep(4)
    began = time.time()
    made.nodes[A].proc.send_signal(signal.SIGCONT)
    paused.discard(A)
    back(A, began, False)
    in_step([A], began, before)


def reassign():
    settle(whole)
    began, ended = ask(f'reassign moving 1 {B},{D}\n')
    settle(lambda state: set(state['moving', 1][1]) == {B, D})
    did('reassignment-begun', about='topics/moving/1', at=began, until=ended, partitions=1)
    did('reassignment-done', about='topics/moving/1', at=began, until=time.time(), partitions=1)
    follows('reassignment-changed', since=began)


def delete_and_make_again():
    began, ended = ask('deltopic old\n')
    did('topic-deleted', about='topics/old', at=began, until=ended, partitions=2)
    began, ended = ask('topic old 3 2\n')
    did('topic-made-again', about='topics/old', at=began, until=ended, partitions=3)
    began, ended = ask('partitions old 5\n')
    did('topic-grown', about='topics/old', at=began, until=ended, partitions=2)


def everything_at_once():
    """One client makes many changes within about a second."""
    began, ended = ask('topic brief 4 2\nconfig TOPIC brief retention.ms=1000\npartitions brief 6\ndeltopic brief\ntopic brief 1 1\n'
                       'quota user=eve consumer_byte_rate=1024\ntopic other 2 2\ndeltopic other brief\n')
    for event, about, numbers in (('topic-made', 'topics/brief', {'partitions': 4}), ('setting', 'configs/topic/brief', {}),
                                  ('topic-grown', 'topics/brief', {'partitions': 2}), ('topic-deleted', 'topics/brief', {'partitions': 6}),
                                  ('topic-made-again', 'topics/brief', {'partitions': 1}),
                                  ('quota', 'quotas/user:eve', {}), ('topic-made', 'topics/other', {'partitions': 2}),
                                  ('topic-deleted', 'topics/other', {'partitions': 2}), ('topic-deleted', 'topics/brief', {'partitions': 1})):
        did(event, about=about, at=began, until=ended, **numbers)


def elected(since):
    when, _ = wait_message(BECOMES_ACTIVE, since)
    did('controller-elected', leader(), at=since, until=when + 1)


def start_controller(node):
    began = time.time()
    start(node)
    made.wait_port(made.nodes[node].ctl_port, 240)
    time.sleep(5)
    did('controller-registered', node, at=began, until=time.time())


def lose_controller(sig):
    """The active controller is killed, or stopped and hands over."""
    settle(whole)
    active = leader()
    began = time.time()
    made.nodes[active].stop(sig)
    elected(began)
    start_controller(active)


def kill_controller():
    lose_controller(signal.SIGKILL)


def stop_controller():
    lose_controller(signal.SIGTERM)


def change_voters():
    """A controller that does not lead is removed from the voters, and added again."""
    node = next(node for node in CONTROLLERS if node != leader())
    for operation in (f'remove-voter {node} {DIRECTORY_IDS[node]}',
                      f'add-voter {node} {DIRECTORY_IDS[node]} CONTROLLER localhost {made.nodes[node].ctl_port}'):
        began, ended = ask(f'{operation}\nsleep 3000\n')
        did('voters-changed', at=began, until=ended)


def restart_at_once():
    """A broker is killed, and starts again before its heartbeats time out."""
    state = settle(whole)
    began = time.time()
    made.nodes[C].stop(signal.SIGKILL)
    start(C)
    when, _ = wait_message(rf'Registering a new incarnation of broker {C}\b', began)
    for at, _ in messages(rf'Fencing broker {C} '):
        if began <= at <= when:  # the new process had to wait until it was fenced
            did('broker-fenced', C, at=at, until=at, **taken(state, C))
    back(C, began, True)
    settle(whole)


def stop_two():
    """Two brokers are stopped at the same moment. The order decides where partitions move."""
    settle(whole)
    began = time.time()
    for broker in (B, D):
        made.nodes[broker].proc.send_signal(signal.SIGTERM)
    for broker in (B, D):
        made.nodes[broker].proc.wait(60)
        made.nodes[broker].proc = None
    for broker in (B, D):
        stopped(broker, began)
    time.sleep(SESSION + 4)
    restart(B, D)


def kill_two():
    """Two brokers are killed at the same moment, and fenced one right after the other."""
    settle(whole)
    began = time.time()
    for broker in (A, C):
        made.nodes[broker].proc.send_signal(signal.SIGKILL)
    for broker in (A, C):
        made.nodes[broker].stop(signal.SIGKILL)
    for broker in (A, C):
        when, _ = wait_message(rf'Fencing broker {broker} ', began)
        time.sleep(0.5)
        did('broker-fenced', broker, at=when, until=when, partitions=changed(FENCED, broker))
    time.sleep(2)
    began = time.time()
    if restart(A, C):
        settle(whole)


def restart_all():
    """All brokers are stopped at the same moment, and start again together."""
    settle(whole)
    began = time.time()
    for broker in BROKERS:
        made.nodes[broker].proc.send_signal(signal.SIGTERM)
    for broker in BROKERS:
        made.nodes[broker].stop()
    for broker in BROKERS:
        stopped(broker, began)
    time.sleep(SESSION + 4)
    began = time.time()
    for broker in BROKERS:
        start(broker)
    for broker in BROKERS:
        back(broker, began, True)
    settle(whole)


def roll_controllers():
    """One controller after another is restarted."""
    for node in CONTROLLERS:
        active, began = leader(), time.time()
        made.nodes[node].stop()
        if node == active:
            elected(began)
        start_controller(node)


def move_broker():
    """A broker returns in another rack, and with another port."""
    stop(C)
    node = made.nodes[C]
    node.broker_port += 100
    node.extra = {'broker.rack': 'r2'}
    restart(C, says='changed: endPoints, rack')
    stop(C)
    node.extra = {'broker.rack': 'r3'}
    restart(C, says='changed: rack')


def pause_controller():
    """The active controller hangs, and another one is elected, which the first one follows when it continues."""
    settle(whole)
    active = leader()
    began = time.time()
    made.nodes[active].proc.send_signal(signal.SIGSTOP)
    when, _ = wait_message(BECOMES_ACTIVE, began)
    time.sleep(3)
    did('controller-elected', leader(), at=began, until=when + 1)
    made.nodes[active].proc.send_signal(signal.SIGCONT)
    time.sleep(5)
    settle(whole)


def change_while_down():
    """A broker is down while a topic with replicas on it is deleted, another grows, and a partition moves away from it."""
    began, ended = ask(f'assign-topic doomed {B},{C};{C},{B};{A},{C}\nassign-topic growing {A},{B}\nassign-topic leaving {B},{A};{B},{C}\n')
    for name, count in (('doomed', 3), ('growing', 1), ('leaving', 2)):
        did('topic-made', about=f'topics/{name}', at=began, until=ended, partitions=count)
    kill(B, settle(whole))
    began, ended = ask('deltopic doomed\npartitions growing 4\n')
    did('topic-deleted', about='topics/doomed', at=began, until=ended, partitions=3)
    did('topic-grown', about='topics/growing', at=began, until=ended, partitions=3)
    began, ended = ask(f'reassign leaving 0 {A},{D}\n')
    settle(lambda state: set(state['leaving', 0][1]) == {A, D})
    did('reassignment-begun', about='topics/leaving/0', at=began, until=ended, partitions=1)
    did('reassignment-done', about='topics/leaving/0', at=began, until=time.time(), partitions=1)
    follows('reassignment-changed', since=began)
    restart(B)


def change_features():
    """A feature is lowered and raised, and the metadata version is raised if the cluster began with an early one."""
    levels = [('transaction.version', 1, ' safe'), ('transaction.version', 2, '')] if RELEASE >= '4' else []
    if EARLY:
        levels.append(('metadata.version', 29, ''))
    for name, level, way in levels:
        began, ended = ask(f'feature {name} {level}{way}\n')
        did('feature', about=f'features/{name}', at=began, until=ended, says=f'featureLevel={level}')


def kill_with_controller():
    """The active controller and a broker die at the same moment: the next controller fences the broker."""
    state, active = settle(whole), leader()
    began = time.time()
    for node in (active, B):
        made.nodes[node].proc.send_signal(signal.SIGKILL)
    for node in (active, B):
        made.nodes[node].stop(signal.SIGKILL)
    elected(began)
    fenced(B, began, state)
    start_controller(active)
    restart(B)


def kill_while_moving():
    """A partition is reassigned to a broker that is down, and then its leader is killed as well."""
    began, ended = ask(f'assign-topic torn {A},{B}\n')
    did('topic-made', about='topics/torn', at=began, until=ended, partitions=1)
    kill(C, settle(whole))
    began, ended = ask(f'reassign torn 0 {C},{D}\n')
    did('reassignment-begun', about='topics/torn/0', at=began, until=ended, partitions=1)
    follows('isr-grown', D, began)
    kill(A, settle(lambda state: D in state['torn', 0][2]))
    began = time.time()
    start(C)
    back(C, began, True)
    settle(lambda state: set(state['torn', 0][1]) == {C, D})
    did('reassignment-done', about='topics/torn/0', at=began, until=time.time(), partitions=1)
    time.sleep(3)
    restart(A)


def change_replicas():
    """More replicas, fewer, and the same ones in another order."""
    began, ended = ask(f'assign-topic sized {A},{B}\n')
    did('topic-made', about='topics/sized', at=began, until=ended, partitions=1)
    begun, done = 'reassignment-begun', 'reassignment-done'
    for replicas, events in (([A, B, C], (begun, done)), ([B, C, A], ('replicas-reordered',)), ([B, C], (done,))):
        began, ended = ask(f'reassign sized 0 {",".join(map(str, replicas))}\n')
        settle(lambda state: state['sized', 0][1] == replicas)  # noqa: B023 (it is called at once)
        for event in events:
            did(event, about='topics/sized/0', at=began, until=time.time(), partitions=1)
        time.sleep(2)


def wipe():
    """A broker comes back with an empty disk."""
    kill(C, settle(whole))
    shutil.rmtree(made.nodes[C].dir)
    made.nodes[C].format('--no-initial-controllers', *EARLY)
    restart(C, says='changed: logDirs')


def use_transactions():
    """The first producer with a transaction makes Kafka create its topic."""
    began, ended = ask('txn first orders\n')
    did('topic-made', about='topics/__transaction_state', at=began, until=ended, partitions=2)
    did('producer-ids', at=began, until=ended)
    follows('producer-ids')


def cut_power():
    """All nodes die at the same moment, and start again."""
    settle(whole)
    began = time.time()
    for node in made.nodes.values():
        node.proc.send_signal(signal.SIGKILL)
    for node in made.nodes.values():
        node.stop(signal.SIGKILL)
    for node in CONTROLLERS:
        start(node)
    elected(began)
    for node in CONTROLLERS:
        did('controller-registered', node, at=began, until=time.time() + 5)
    for broker in BROKERS:
        start(broker)
    for broker in BROKERS:
        back(broker, began, True)
        for when, _ in messages(FENCED[0] % broker):
            if when >= began:  # it may start again before its heartbeats time out
                did('broker-fenced', broker, at=when, until=when, partitions=changed(FENCED, broker))
    settle(whole)


def unregister_living():
    """A broker is removed while it runs, and stays out of service until it is restarted."""
    state = settle(whole)
    began, ended = ask(f'unregister {C}\n')
    did('broker-unregistered', C, at=began, until=ended, **taken(state, C))
    made.nodes[C].stop(signal.SIGKILL)
    restart(C, event='broker-registered')


def break_directory():
    state = settle(whole)
    here = made.nodes[D].dir + '/d2'
    lost = {tuple(name.rsplit('-', 1)) for name in os.listdir(here) if re.fullmatch(r'\w+-\d+', name)}
    lost = {(topic, int(number)) for topic, number in lost}
    assert lost, 'nothing is in the second directory'
    numbers = taken({place: state[place] for place in lost}, D)
    began = time.time()
    os.rename(here, here + '.gone')
    open(here, 'w').close()  # the directory is no longer readable
    when, groups = wait_message(rf'handleDirectoriesOffline\[{D}:[^]]*\]: changing (\d+) partition', began)
    assert int(groups[0]) == len(lost), (groups, lost)
    did('directory-lost', D, at=when, until=when, partitions=len(lost), **numbers)
    broken.add(D)


def elect_uncleanly(by_tool=False):
    """Both replicas of a topic are killed one after the other, and the first one returns."""
    before = kill(A, kill(B, settle(whole)))
    began = time.time()
    start(B)
    unclean = back(B, began, True)
    settle(lambda state: all(state[place][0] is None for place in state if place[0] == 'risky'))
    if by_tool:
        asked, ended = ask(''.join(f'elect unclean risky {partition}\n' for partition in range(3)))
        for partition in range(3):
            did('unclean-election', about=f'topics/risky/{partition}', at=asked, until=ended, unclean=1, found=1)
    else:
        asked, ended = ask('config TOPIC risky unclean.leader.election.enable=true\n')
        did('setting', about='configs/topic/risky', at=asked, until=ended)
        settle(lambda state: all(state[place][0] == B for place in state if place[0] == 'risky'))
        did('unclean-election', at=asked, until=time.time() + 1, unclean=3)
        asked, ended = ask('delconfig TOPIC risky unclean.leader.election.enable\n')
        did('setting', about='configs/topic/risky', at=asked, until=ended)
    follows('recovered', since=asked)
    unclean += 3 + restart(A)
    in_step([A, B], began, before, unclean)  # replicas that the new leader removed from the ISR join it again
    time.sleep(1)
    comes_to('partitions', began, unclean, event='recovered')


def elect_uncleanly_by_tool():
    elect_uncleanly(True)


def begin():
    began = time.time()
    for node in CONTROLLERS:
        start(node)
    # A broker of 3.9 that searches for a controller too early may never find one.
    wait_message(BECOMES_ACTIVE, began)
    for node in BROKERS:
        start(node)
    for broker in BROKERS:
        made.wait_port(made.nodes[broker].broker_port, 240)
    ask('wait-brokers 4\n')
    time.sleep(4)
    return time.time()


# ---- saving ----

def log_of(node):
    return glob.glob(f'{made.nodes[node].dir}/*/__cluster_metadata-0')[0]


def keep(folder, log):
    """Saves the log and the expected events."""
    shutil.copytree(log, f'{folder}/__cluster_metadata-0', ignore=shutil.ignore_patterns('*.index', '*.timeindex', '*.txnindex', '*.snapshot'))
    with open(f'{folder}/truth.json', 'w') as file:
        acts = ',\n'.join(json.dumps(act) for act in truth)
        later = ',\n'.join(json.dumps(each) for each in followers)
        sums = ',\n'.join(json.dumps(each) for each in totals)
        file.write(f'{{"began": {began:.3f}, "acts": [\n{acts}\n], "follow": [\n{later}\n], "totals": [\n{sums}\n]}}\n')


try:
    began = begin()
    parts = [change_settings, kill_and_start, stop_and_start, elect_preferred, pause, reassign, delete_and_make_again, kill_controller,
             roll, elect_uncleanly, restart_at_once, stop_two, kill_two, everything_at_once, change_voters, unregister, stop_controller,
             move_broker, pause_controller, change_while_down, change_features, restart_all, roll_controllers,
             kill_with_controller, kill_while_moving, change_replicas, wipe, use_transactions, elect_uncleanly_by_tool, cut_power,
             unregister_living, elect_all_preferred]
    if chance:
        chance.shuffle(parts)
    parts = [make_topics, *parts, break_directory]
    for part in [part for part in parts if not sys.argv[3:] or part is make_topics or part.__name__ in sys.argv[3:]]:
        print(f'--- {part.__name__}', flush=True)
        part()
    time.sleep(3)
    copy = made.work + '/copy'
    keep(copy, log_of(leader()))
finally:
    paused.clear()
    for node in made.nodes.values():
        if node.proc:
            node.proc.send_signal(signal.SIGCONT)
            node.stop(signal.SIGKILL)
if len(sys.argv) > 1:
    shutil.copytree(copy, sys.argv[1])
wrong = judge(command('report'), copy)
print(*wrong, sep='\n')
print('told' if not wrong else 'NOT TOLD')
raise SystemExit(bool(wrong))
