#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""trial_random.py SEED TRIALS [FIRST]: gives clusters accidents, does what kmeta prints, and starts the nodes in every order.

No cluster may be worse off than if nothing had been done. If kmeta has seen all disks and settings, everything that was
acknowledged and that some disk had must be served. It works in the current directory, where the disks of a failed trial stay,
and prints as JSON how often each kind of case occurred."""
import json
import random
import shutil
import sys
from collections import Counter
from pathlib import Path

from kit.model_cluster import Cluster
from kit.model_operator import NoPlan, Operator

SPLIT = b'two leaders'


def harm_of(outcomes, had):
    """A cluster that gets no leader loses nothing."""
    return {thing for outcome in outcomes if outcome.leader is not None
            for thing in [*had - outcome.worst, *[SPLIT] * outcome.is_split]}


def make_operator(lot, cluster):
    nodes = sorted(cluster.settings)
    if lot.random() < 0.5:
        return Operator(cluster, lot.sample(nodes, len(nodes)), True)
    return Operator(cluster, lot.sample(nodes, lot.randint(1, len(nodes))), lot.random() < 0.5)


def hold(operator, seen):
    had = operator.cluster.on_disks()
    idle = operator.outcomes()
    try:
        operator.work()
    except NoPlan as said:
        seen[f'no plan: {said}'] += 1
        return
    outcomes = operator.outcomes()
    harm, idle_harm = harm_of(outcomes, had), harm_of(idle, had)
    # A node that was formatted as the only voter, and that kmeta has not seen, leads itself whatever the others do.
    if any(name == 'format_standalone' and node not in operator.shown for name, node in operator.cluster.accidents):
        idle_harm.add(SPLIT)
    assert harm <= idle_harm, f'worse off: {sorted(harm - idle_harm)}'
    if operator.shows_all():
        assert all(outcome.leader is not None for outcome in outcomes), 'no leader'
        assert not harm, f'not served: {sorted(harm)}'
    seen.update(saved=harm < idle_harm, all=operator.shows_all(), ordered=len(operator.groups()) > 1)


def main(seed, trials, first=0):
    seen = Counter()
    for number in range(int(first), int(first) + int(trials)):
        lot = random.Random(f'{seed} {number}')
        cluster = Cluster(lot, Path(f'trial-{number}').absolute(), first_id=number % 2)
        cluster.suffer()
        operator = make_operator(lot, cluster)
        try:
            hold(operator, seen)
        except AssertionError as error:
            print(f'trial {number}: {error}', f'{cluster.voters} {cluster.is_dynamic=} {cluster.brokers} {cluster.accidents}',
                  *operator.story, sep='\n  ', file=sys.stderr)
            seen['broken'] += 1
            continue
        seen.update([*(name for name, _ in cluster.accidents), 'dynamic' if cluster.is_dynamic else 'static'])
        shutil.rmtree(cluster.home)
    print(json.dumps(seen))
    return seen['broken'] > 0


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
