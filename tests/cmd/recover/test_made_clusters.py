# SPDX-License-Identifier: Apache-2.0
"""Gives made-up clusters accidents, does what kmeta prints, and starts the nodes in every order.

No cluster may be worse off than if nothing had been done. If kmeta has seen all disks and settings, everything that was
acknowledged and that some disk had must be served."""
import shutil
from collections import Counter

from kit.commands import PROJECT
from kit.hosts import NoPlan
from kit.model_cluster import Cluster, make_person
from kit.person import ACTIONS
from kit.trials import lots, told

SPLIT = b'two leaders'


def harm_of(outcomes, had):
    """A cluster that gets no leader loses nothing."""
    return {thing for outcome in outcomes if outcome.leader is not None
            for thing in [*had - outcome.worst, *[SPLIT] * outcome.is_split]}


def hold(cluster, person, seen):
    had = cluster.on_disks()
    idle = cluster.outcomes(person.groups())
    try:
        person.work()
    except NoPlan as said:
        assert str(said) in ('investigate', 'disk-well', 'restore-voters')
        return
    outcomes = cluster.outcomes(person.groups())
    harm, idle_harm = harm_of(outcomes, had), harm_of(idle, had)
    # A node that was formatted as the only voter, and that kmeta has not seen, leads itself whatever the others do.
    if any(name == 'format_standalone' and node not in person.shown for name, node in cluster.accidents):
        idle_harm.add(SPLIT)
    assert harm <= idle_harm, f'worse off: {sorted(harm - idle_harm)}'
    if person.shows_all():
        assert all(outcome.leader is not None for outcome in outcomes), 'no leader'
        assert not harm, f'not served: {sorted(harm)}'
    seen.update(saved=harm < idle_harm, all=person.shows_all(), ordered=len(person.groups()) > 1)


def test_whoever_follows_the_steps_is_no_worse_off_and_with_all_disks_loses_nothing(tmp_path, without_sync):
    seen = Counter()
    situations = {'saved', 'all', 'ordered', 'static', 'dynamic', 'add_voters', 'name_only_itself'}
    for number, lot in lots(200, lambda: set(+seen) >= situations):
        cluster = Cluster(lot, tmp_path / f'trial-{number}', first_id=number % 2)
        cluster.suffer()
        cluster.story.append(f'{cluster.voters} {cluster.is_dynamic=} {cluster.brokers} {cluster.accidents}')
        with told(number, cluster.story):
            hold(cluster, make_person(lot, cluster), seen)
        seen.update([*(name for name, _ in cluster.accidents), 'dynamic' if cluster.is_dynamic else 'static'])
        shutil.rmtree(cluster.home)
    assert set(+seen) >= situations


def test_the_person_knows_every_kind_of_step():
    assert set(ACTIONS) == set((PROJECT / 'tests/promises/step-kinds.txt').read_text().split())
