# SPDX-License-Identifier: Apache-2.0
"""restarts_random.py SEED COUNT LOG...: holds --restart against --without, for random sets of brokers and racks."""
import json
import random
import sys
from collections import Counter

from kit.departures import ask, partitions


def minimum_of(state: dict, topic: str, replicas: int, assumed: int) -> int:
    configs = state.get('configs', {})
    settings = {**configs.get('broker', {}).get('', {}), **configs.get('topic', {}).get(topic, {})}
    return min(int(settings.get('min.insync.replicas', assumed)), replicas)


def effect(before: dict, after: dict, minimum: int) -> str | None:
    """A partition is excused only if it cannot spare any single replica."""
    replicas = len(before['replicas'])
    if before['leader'] == -1 or after == before:
        return None
    if after['leader'] not in (*before['isr'], *before['eligibleLeaderReplicas']):
        return 'loseLeader' if replicas > 1 else 'cannotSpare'
    in_sync = len(set(before['isr']) & set(after['isr']))
    if in_sync == len(before['isr']) or in_sync >= minimum:
        return None
    return 'belowMinimum' if replicas > minimum else 'cannotSpare'


def hold(log: str, lot: random.Random) -> Counter:
    state, = ask('image', log)
    racks = sorted({f'rack:{each["rack"]}' for each in state['brokers'].values() if each.get('rack')})
    words = lot.choice([racks or list(state['brokers']), list(state['brokers'])])
    who = ','.join(lot.sample(words, lot.randint(1, len(words))))
    assumed = lot.randint(1, 3)
    after = partitions(*ask('image', f'--without={who}', f'--min-isr={assumed}', log))
    seen = Counter(effect(before, after[key], minimum_of(state, key[0], len(before['replicas']), assumed))
                   for key, before in partitions(state).items())
    del seen[None]
    restart, = ask('image', f'--restart={who}', f'--min-isr={assumed}', log)
    is_safe = not seen['loseLeader'] and not seen['belowMinimum']
    counts = restart['avoidable'] | {'cannotSpare': restart['cannotSpare']}
    if restart['safe'] != is_safe or any(each['count'] != seen[key] for key, each in counts.items()):
        print(f'{log} without {who}, minimum {assumed}: {seen}, but {restart}')
        seen['wrong'] += 1
    return seen + Counter({'safe' if is_safe else 'unsafe': 1, 'racks': who.startswith('rack:')})


if __name__ == '__main__':
    chance = random.Random(int(sys.argv[1]))
    totals = sum((hold(log, chance) for log in sys.argv[3:] for _ in range(int(sys.argv[2]))), Counter())
    print(json.dumps(totals))
    sys.exit(totals['wrong'] > 0)
