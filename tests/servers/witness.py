# SPDX-License-Identifier: Apache-2.0
"""witness.py: notes what is done to a cluster and what comes of it, as truth.json in testdata/incidents has it.

Times come from the messages of the controllers, and numbers from those and from a client. It asks kmeta nothing."""
import contextlib
import json
import re
import time
from datetime import datetime

from kit.client import until
from kit.cluster import CONTROLLERS
from kit.commands import wait_for

WITH_TIMES = '-Dorg.slf4j.simpleLogger.showDateTime=true', "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd'T'HH:mm:ss.SSSXXX"
# The message of a controller about a broker, and the function that then says how many partitions it changes.
FENCED = 'Fencing broker %s ', 'handleBrokerFenced'
UNFENCED = 'request from broker %s to unfence has been granted', 'handleBrokerUnfenced'
REGISTERED = r'(?:Registering a new incarnation of broker|No previous registration found for broker) %s\b'
BECOMES_ACTIVE = 'Becoming the active controller at epoch'


def led_by(state, broker):
    return sum(each.leader == broker for each in state.values())


def in_isr(state, broker):
    return sum(broker in each.isrs for each in state.values())


def is_in_sync(state):
    return all(each.leader >= 0 and set(each.replicas) == set(each.isrs) for each in state.values())


class Witness:
    def __init__(self, cluster):
        self.c, self.truth = cluster, {'began': time.time(), 'acts': [], 'follow': [], 'totals': []}

    # ---- notes ----

    def did(self, event, at, to=None, broker=None, about=None, says='', **numbers):
        """The line of the report must contain `says`."""
        self.truth['acts'].append({'event': event, 'from': at, 'to': to or at, 'broker': broker, 'about': about,
                                   'numbers': numbers, 'says': says})

    @contextlib.contextmanager
    def doing(self, *events, **facts):
        began = time.time()
        yield
        for event in events:
            self.did(event, began, time.time(), **facts)
        self.c.await_metadata()

    def follows(self, event, since, broker=None):
        """A later effect, in one event or several."""
        self.truth['follow'].append({'event': event, 'broker': broker, 'from': since})

    def comes_to(self, effect, since, least, most=None, event=None, broker=None):
        """A sum over all events since then, or over those with one name. The effect "events" is their number."""
        self.truth['totals'].append({'event': event, 'broker': broker, 'from': since, 'to': time.time(), 'effect': effect,
                                     'least': least, 'most': most or least})

    def write(self, directory):
        (directory / 'truth.json').write_text(json.dumps(self.truth).replace('{"event"', '\n{"event"') + '\n')

    # ---- what Kafka says ----

    def state(self, condition=is_in_sync):
        """Returns the partitions once they meet a condition."""
        return until(lambda: condition(state := self.c.client.partitions(internal=True)) and state)

    def settled_state(self):
        """Returns the partitions once no running broker is about to join an ISR."""
        return self.state(lambda state: all(each.leader < 0 or self.c.running & set(each.replicas) <= set(each.isrs)
                                            for each in state.values()))

    def messages(self, pattern, since=0):
        """Returns the time, the controller and the match of each."""
        found = []
        for node in CONTROLLERS:
            said = self.c.servers[node].said()
            for match in re.finditer(pattern, said):
                line = said[said.rfind('\n', 0, match.start()) + 1:match.end()]
                found.append((datetime.fromisoformat(line.split()[0]).timestamp(), node, match))
        return sorted((each for each in found if each[0] >= since - 0.01), key=lambda each: each[0])

    def when(self, pattern, since):
        return until(lambda: self.messages(pattern, since))[0][0]

    def leader(self):
        return self.messages(BECOMES_ACTIVE)[-1][1]

    def changed(self, act, broker):
        """Returns how many partitions the controller changed when it last did this to the broker."""
        self.c.await_metadata()
        message, function = act
        last = self.messages(message % broker)[-1][2]
        following = re.compile(rf'{message % "[0-9]+"}|{function}: changing (\d+) partition').search(last.string, last.end())
        return int(following and following[1] or 0)

    def taken(self, state, broker):
        """Returns the effects of a broker's shutdown. Releases before 4.0 leave the last replica in the ISR."""
        lost = sum(each.leader == broker and each.isrs == [broker] for each in state.values())
        return {'moved': led_by(state, broker) - lost, 'lost': lost,
                'shrunk': in_isr(state, broker) - lost * (self.c.release < '4')}

    # ---- what a broker or a controller goes through ----

    def fenced(self, broker, since, before):
        """Returns the partitions afterwards."""
        when, count, now = self.when(FENCED[0] % broker, since), self.changed(FENCED, broker), self.state(bool)
        lost = sum(each.leader == broker and now[place].leader < 0 for place, each in before.items())
        self.did('broker-fenced', when, broker=broker, moved=led_by(before, broker) - lost, lost=lost,
                 shrunk=in_isr(before, broker) - in_isr(now, broker), **{'partitions': count} if count else {})
        return now

    def unfenced(self, broker, since):
        """Returns the number of unclean elections."""
        when, count = self.when(UNFENCED[0] % broker, since), self.changed(UNFENCED, broker)
        unclean = len(self.messages(rf'Setting new leader .* to {broker} using an unclean election', when))
        self.did('broker-unfenced', when, broker=broker, found=count - unclean)
        if unclean:
            self.did('unclean-election', when, broker=broker, unclean=unclean, found=unclean)
            self.follows('recovered', when)
        self.follows('isr-grown', when, broker)
        return unclean

    def restarted(self, broker, since, event='broker-restarted', says=''):
        self.did(event, self.when(REGISTERED % broker, since), broker=broker, says=says)
        unclean = self.unfenced(broker, since)
        # The start may take so long that the broker is fenced again.
        self.follows('broker-changed', since, broker)
        # From 4.3 on, a broker that starts names its directories that take no replicas.
        if self.c.release >= '4.3':
            self.comes_to('events', since, 1, most=9, event='broker-changed', broker=broker)
        return unclean

    def in_sync(self, brokers, since, before, again=0):
        """Replicas join each ISR once, together or one by one. Those that an unclean leader removed join it `again`."""
        now = self.state(lambda state: all(set(brokers) & set(each.replicas) <= set(each.isrs) for each in state.values()))
        joined = [set(each.isrs) - set(before[place].isrs) for place, each in now.items()]
        self.comes_to('grown', since, sum(map(bool, joined)), sum(map(len, joined)) + again)

    def stopped(self, broker, since, starts_soon=False, **numbers):
        """A broker that leads nothing may stop at once, and the controller then writes the same as for a dead one.

        Only a second fencing, when the heartbeats have ended, tells them apart. Release 3.9 does without it."""
        when, _, match = until(lambda: self.messages(
            rf'enterControlledShutdown\[{broker}\]: changing (\d+) partition'
            rf'|broker {broker} has requested and been granted an immediate shutdown', since))[0]
        if match[1]:
            self.did('broker-shutting-down', when, broker=broker, partitions=int(match[1]), **numbers)
            self.did('broker-stopped', self.when(f'broker {broker} to shut down has been granted', since), broker=broker)
        else:
            self.did('broker-stopped' + '|broker-fenced' * (starts_soon or self.c.release < '4'), when, broker=broker, **numbers)
        self.follows('broker-silent', when, broker)
        if not starts_soon:
            wait_for(lambda: self.messages(FENCED[0] % broker, since), 10)

    def elected(self, since):
        self.did('controller-elected', since, self.when(BECOMES_ACTIVE, since) + 1, self.leader())

    def start_controllers(self, *nodes):
        began = time.time()
        self.c.start(nodes)
        for node in nodes:
            self.did('controller-registered', began, self.when(f'id={node} .*Our registration has been persisted', began), node)
        self.c.await_metadata()
