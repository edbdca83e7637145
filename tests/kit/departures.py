# SPDX-License-Identifier: Apache-2.0
"""python3 -m kit.departures LOG...: holds --without and --restart against what Kafka's controller then did in real logs."""
import json
import sys
from collections import Counter, defaultdict
from functools import partial

from kit.commands import kmeta_json

ask = partial(kmeta_json, statuses=None)


def partitions(state):
    """Kafka's ELR is a set."""
    return {(name, number): {**each, 'eligibleLeaderReplicas': sorted(each.get('eligibleLeaderReplicas') or ())}
            for name, topic in state['topics'].items() for number, each in topic.get('partitions', {}).items()}


def departures(log):
    """Yields the offsets before and after each batch with one departure, and its record."""
    batches, batch, first = defaultdict(list), None, None
    for record in ask('sql', log, "SELECT batch_offset, offset, type, broker, data FROM records WHERE type <> 'NO_OP_RECORD'"):
        # The controller splits what it writes at once into batches of 10,000 records.
        if record['batch_offset'] != batch and (not batches or len(batches[first]) % 10000):
            first = record['offset']
        batch = record['batch_offset']
        batches[first].append(record)
    for first, records in batches.items():
        others = [record for record in records if record['type'] != 'PARTITION_CHANGE_RECORD' or 'directories' in record['data']]
        data = others[0]['data'] if len(others) == 1 else None
        if data and (others[0]['type'] == 'FENCE_BROKER_RECORD' or others[0]['type'].startswith('BROKER_REGISTRATION')
                     and (data.get('fenced') == 1 or data.get('inControlledShutdown') or data.get('logDirs'))):
            yield first, records[-1]['offset'] + 1, others[0]


def effects(before, after):
    yield from (name for name, happened in (
        ('partitions', True), ('moved', -1 != after['leader'] != before['leader']),
        ('offline', -1 == after['leader'] != before['leader']), ('shrunk', len(after['isr']) < len(before['isr'])),
        ('unclean', after['leader'] not in (-1, *before['isr'], *before['eligibleLeaderReplicas'])),
        ('elr', after['eligibleLeaderReplicas'] != before['eligibleLeaderReplicas']),
        ('reassigning', after != before and before['addingReplicas'])) if happened)


def hold(log, first, end, record):
    state, = ask('image', f'{log}@{first}')
    had = state['brokers'][str(record['broker'])].get('logDirs', ())
    lost = [f'directory:{each}' for each in had if each not in record['data'].get('logDirs', had)]
    who = ','.join(lost) or record['broker']
    before, real = partitions(state), partitions(*ask('image', f'{log}@{end}'))
    predicted = partitions(*ask('image', f'--without={who}', f'{log}@{first}'))
    seen = Counter(departures=1, directories=len(lost))
    for key, after in real.items():
        seen.update(effects(before[key], after))
        wrong = {name: (before[key].get(name), value, predicted[key].get(name)) for name, value in after.items()
                 if value != predicted[key].get(name)}
        if wrong:
            seen['wrong'] += 1
            print(f'{log}@{first} without {who}: {key}: before, real, predicted: {wrong}')
    restart, = ask('image', f'--restart={who}', f'{log}@{first}')
    lose, spare = restart['loseLeader']['count'], restart['cannotSpare']['count']
    if (restart['leadersMove']['count'] != seen['moved'] - seen['unclean']
            or not lose <= seen['offline'] + seen['unclean'] <= lose + spare):
        seen['wrong'] += 1
        print(f'{log}@{first}: {seen}, but {restart}')
    return seen


def compare(*logs):
    return sum((hold(log, *departure) for log in logs for departure in departures(log)), Counter())


if __name__ == '__main__':
    totals = compare(*sys.argv[1:])
    print(json.dumps(totals))
    sys.exit(totals['wrong'] > 0 or not totals['moved'])
