# SPDX-License-Identifier: Apache-2.0
"""same_answers.py QUESTION DIRECTORY...: asks every command the same, and prints where the answers differ.

QUESTION is partitions, releases or paths. Directories whose state cannot be loaded are left out.
"""
import json
import os
import re
import sys
from collections import defaultdict
from functools import partial
from pathlib import Path

from kit import commands
from kit.trials import share

sys.path.insert(0, os.path.join(os.path.dirname(__file__), '..', '..', '..', 'python'))
import kmeta

TROUBLES = ('leaderless', 'under-replicated', 'under-min-isr', 'reassigning')
ABOUT_WHAT_IS_MISSING = ('voter-not-registered', 'old-metadata-version')
run = partial(commands.kmeta, statuses=None)
objects = partial(commands.kmeta_json, statuses=None)


def listed(*arguments):
    return {line.split('  ')[0] for line in run('image', *arguments).stdout.split('\n') if line}


def by_the_manual(state):
    """The partitions with each trouble, by the rules in kmeta-image(1)."""
    found, configs = {trouble: set() for trouble in (*TROUBLES, 'no-leader')}, state.get('configs', {})
    serving = {int(number) for number, broker in state.get('brokers', {}).items() if not broker['fenced']}
    for name, topic in state.get('topics', {}).items():
        settings = {**configs.get('broker', {}).get('', {}), **configs.get('topic', {}).get(name, {})}
        minimum = max(1, int(re.match(r'\d*', settings.get('min.insync.replicas', ''))[0] or 1))
        for number, each in topic.get('partitions', {}).items():
            isr, replicas, adding = (len(each[key]) for key in ('isr', 'replicas', 'addingReplicas'))
            has = (each['leader'] == -1 or each['leader'] not in serving,
                   isr < (replicas - adding if replicas > adding else replicas),
                   isr < min(minimum, replicas), adding or each['removingReplicas'], each['leader'] == -1)
            for trouble in (trouble for trouble, it in zip(found, has) if it):
                found[trouble].add(f'topics/{name}/{number}')
    return found


def ask_problems(address, right):
    """--problems lists a partition under the worst of its problems only."""
    found = defaultdict(set)
    for problem in objects('image', '--problems', address)[:-1]:
        found[problem['code']].add(problem['entity'])
    worse = found['no-leader'] | found['leader-offline']
    yield 'no-leader', found['no-leader']
    yield 'leaderless', set(worse)
    for trouble in ('under-min-isr', 'under-replicated'):
        yield trouble, found[trouble] | right[trouble] & worse
        worse |= found[trouble]
    yield 'reassigning', found['reassigning'] | found['reassignment-stuck']
    yield 'fenced', len(found['broker-fenced'])


def ask_image(address, _right):
    for trouble in TROUBLES:
        yield trouble, listed(f'--{trouble}', address)
    counts = re.search(r'^topics .*', run('image', address).stdout, re.MULTILINE)[0]
    yield from zip(('topics', 'partitions', 'leaderless', 'under-replicated', 'reassigning'),
                   map(int, re.findall(r'\d+', counts)))


def ask_sql(address, _right):
    rows = list(kmeta.sql('SELECT * FROM partitions', address))
    for trouble in TROUBLES:
        yield trouble, {f'topics/{row["topic"]}/{row["partition"]}' for row in rows if row[trouble.replace('-', '_')]}
    yield from objects('sql', address, 'SELECT topics, partitions, brokers, '
                       '(SELECT count(*) FROM brokers WHERE fenced) AS fenced FROM state')[0].items()


def ask_browser(address, _right):
    directory, _, end = address.rpartition('@')
    for trouble in ('under-replicated', 'under-min-isr'):
        keys = f':@{end}<Enter>:partitions {trouble}=yes<Enter>'
        screen = run('browse', '--print', '--size=200x12', f'--command={keys}', directory).stdout
        headline = re.search(r'^(\d+) of \d+ rows?  .*|$(?!\n)', screen, re.MULTILINE)
        yield trouble, int(headline[1] or 0)
        yield from ((name, int(count)) for name, count in re.findall(r'  ([a-z-]+) (\d+)', headline[0]))


def ask_report(address, _right):
    directory, _, end = address.rpartition('@')
    summary = objects('report', f'--offset=..{int(end) - 1}', directory)[-1]['summary']
    if summary['complete']:
        yield from ((name, summary['after'][name]) for name in ('topics', 'partitions', 'brokers', 'fenced'))
        yield 'leaderless', summary['after']['leaderless'] + summary['after']['offline']
        yield 'no-leader', summary['after']['leaderless']
        yield 'no-leader', summary['withoutLeader']['still']
        yield 'under-replicated', summary['after']['underReplicated']
        yield 'under-min-isr', summary['underMinIsr']['still']


def moments(directory, end):
    """The end, and the moments after the first change of each kind that may begin or end a trouble."""
    *told, last = objects('report', directory)
    events = {(event['event'], 'min.insync' in event['detail']): event['lastOffset'] + 1
              for event in reversed(told) if event['offset'] >= last['summary'].get('completeFrom', 0)
              if re.search('reassign|broker-fenced', event['event']) or 'min.insync' in event['detail']}
    return {end, *events.values()}


def partitions(directory, last):
    # The browser and the report follow the records, so these must reach the state.
    newest = objects('dump', '--reverse', '-n1', directory, may_be_silent=not last['endOffset'])
    if [record['offset'] + 1 for record in newest] != [last['endOffset']]:
        return
    for end in moments(directory, last['endOffset']):
        state = kmeta.image(directory, end)
        topics, brokers = state.get('topics', {}).values(), state.get('brokers', {}).values()
        right = {**by_the_manual(state), 'topics': len(topics), 'brokers': len(brokers),
                 'partitions': sum(len(topic.get('partitions', ())) for topic in topics),
                 'fenced': sum(broker['fenced'] for broker in brokers)}
        for ask in (ask_image, ask_problems, ask_sql, ask_browser, ask_report):
            for name, answer in ask(f'{directory}@{end}', right):
                wanted = right[name] if type(right[name]) is type(answer) else len(right[name])
                yield f'{name} @{end} by {ask.__name__}', answer, wanted


def releases(directory, state):
    verify, info = objects('verify', directory)[-1]['summary'], objects('info', directory)[0]
    for key in ('firstRelease', 'lastRelease', 'starts'):
        yield f'{key} by info', info.get(key), verify.get(key)
    if not verify['verdict'].startswith('clean: Kafka') or not verify.get('starts'):
        return
    stat = objects('stat', directory)[0]
    # Verdicts leave out the releases before 3.3, in which KRaft was not for production.
    first = max(stat['lowestRelease'][:3], '3.3')
    # Stat reads neither of these files.
    if not re.search(r'quorum-state needs|bootstrap\.checkpoint\n +error', run('verify', f'--release={first}', directory).stdout):
        yield 'first release by stat', first, verify['firstRelease']
    yield 'last release by stat', (stat['highestRelease'] or verify['lastRelease'])[:3], verify['lastRelease']
    problems = objects('image', '--problems', directory)[-1]['summary']['problems']
    yield 'too old for 4.0 by image', 'old-metadata-version' in problems, verify['lastRelease'] < '4.0'
    for kind in ('topics', 'brokers', 'controllers'):
        yield f'{kind} by info', info[kind], len(state.get(kind, ()))


def paths(directory, _state):
    now = sorted(listed(directory, '*', 'partitions'))
    yield 'paths of image in image', listed(directory, *now or ['*']), set(now)
    problems = {each['entity'] for each in objects('image', '--problems', directory)[:-1]
                if each.get('entity') and each['code'] not in ABOUT_WHAT_IS_MISSING}
    yield 'paths of problems in image', run('image', directory, *problems).returncode, 0
    # A leader or the taker of producer ids need not be registered, Kafka skips kraft.version,
    # and what a record removes need not exist.
    events = {each['about'] for each in objects('report', directory)[:-1]
              if each['about'] and not re.search('controllers/|features/kraft|removed|Level=0|producer-ids', json.dumps(each))}
    complaints = run('history', directory, *events, *now).stderr if now else ''
    # If the cluster's first records are corrupt, the report rewinds a snapshot, but the history does not.
    if re.search(rf'{0:020}\.log: byte 0:', complaints):
        complaints = run('history', '--partial', directory, *events, *now).stderr
    yield 'paths in history', re.findall('.*(?:not found|nothing matches|no topic named|invalid path).*', complaints), []


def with_other_records(directories):
    """Many nodes of the test data have the same log."""
    return {tuple((path.name, path.read_bytes()) for path in sorted(Path(each).iterdir())
                  if path.suffix in ('.log', '.checkpoint')): each for each in directories}.values()


def main(question, *directories):
    asked = different = 0
    for directory in share(directories if question == 'releases' else [*with_other_records(directories)]):
        loaded = run('image', '-o', 'json', directory)
        if loaded.returncode or loaded.stderr:
            continue
        for name, answer, wanted in {'partitions': partitions, 'releases': releases, 'paths': paths}[question](
                directory, json.loads(loaded.stdout)):
            asked += 1
            if answer != wanted:
                different += 1
                print(f'{directory}: {name}: {answer}, not {wanted}'[:400])
    print(f'{asked} answers, {different} differ')
    return different > 0 or not asked


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
