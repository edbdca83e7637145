#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""incident_judge.py DIRECTORY: compares the report of a log with the actions that witness.py noted.

DIRECTORY has the log and truth.json. The report must have each action, at its second and with its numbers, and nothing else.
Prints the differences, or "told"."""
import json
import sys
from datetime import datetime, timezone

from kit.commands import kmeta_json

# Events that a cluster can have at any time, without an action.
ALWAYS = {'no-op', 'directories-assigned'}


def fits(event, act):
    second = event['timestamp'] / 1000
    return (event['event'] in act['event'].split('|') and act['from'] - 1 <= second <= act['to'] + 1
            and act['broker'] in (None, event.get('broker')) and act['about'] in (None, event['about']))


def may_follow(event, follow):
    return event['event'] in ALWAYS or any(
        event['event'] == each['event'] and each['broker'] in (None, event.get('broker')) and event['timestamp'] / 1000 >= each['from'] - 1
        for each in follow)


def missed(events, total):
    """Describes a wrong sum of an effect. None: it is right."""
    held = [event for event in events if total['from'] <= event['timestamp'] / 1000 <= total['to'] + 1
            and total['event'] in (None, event['event']) and total['broker'] in (None, event.get('broker'))]
    effect = total['effect']
    number = len(held) if effect == 'events' else sum(event.get('effects', {}).get(effect, 0) for event in held)
    if total['least'] <= number <= total['most']:
        return None
    what = ' '.join(str(total[key]) for key in ('event', 'broker') if total[key] is not None) or 'all events'
    return (f'{what} from {datetime.fromtimestamp(total["from"], timezone.utc):%H:%M:%S} on: {effect} come to {number}, and were '
            f'{total["least"]}' + (f' to {total["most"]}' if total['most'] > total['least'] else ''))


def judge(directory):
    with open(f'{directory}/truth.json') as file:
        truth = json.load(file)
    *events, last = kmeta_json('report', '-q', '--verbose', f'{directory}/__cluster_metadata-0')
    left = [event for event in events if event['timestamp'] / 1000 >= truth['began']]
    wrong = []
    if sum(event['records'] for event in events) != last['summary']['records']:
        wrong.append('the records of the events are not those of the log')
    for act in sorted(truth['acts'], key=lambda act: act['from']):
        found = next((event for event in left if fits(event, act)), None)
        what = f'{act["event"]} {act["broker"] or act["about"] or ""} at {datetime.fromtimestamp(act["from"], timezone.utc):%H:%M:%S}'
        if not found:
            wrong.append(f'not told: {what}')
            continue
        left.remove(found)
        told = found.get('effects', {})
        if act.get('says', '') not in found['detail']:
            wrong.append(f'{what}: it says "{found["detail"]}", and not "{act["says"]}" (offset {found["offset"]})')
        for name, number in act['numbers'].items():
            if told.get(name, 0) != number:
                wrong.append(f'{what}: {name} is {told.get(name, 0)}, and was {number} (offset {found["offset"]})')
    wrong += filter(None, (missed(events, total) for total in truth['totals']))
    wrong += [f'told and not done: {json.dumps(event)}' for event in left if not may_follow(event, truth['follow'])]
    return wrong


def main():
    wrong = judge(*sys.argv[1:])
    print(*wrong, sep='\n')
    print('told' if not wrong else 'NOT TOLD')
    raise SystemExit(bool(wrong))


if __name__ == '__main__':
    main()
