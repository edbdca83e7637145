# SPDX-License-Identifier: Apache-2.0
"""
Random combinations of options, operands and faults give one answer. An answer is checked against a model made from
the bytes and the valid node's plain output, or against the answer to the same question put in another way.
"""
import fnmatch
import functools
import json
import os
import random
import re
import shlex
import struct
from pathlib import Path

import pytest
from kit import trials
from kit.batches import METADATA, batches
from kit.commands import kmeta
from kit.harmed_node import CORRUPT, FAULTS, LOG, Node, files

ROUNDS = 12
FOREVER = 1 << 60
SEVERITIES = ['error', 'warning', 'note']
MIRROR = {'added': 'removed', 'removed': 'added', 'changed': 'changed'}
CLASSES = 'bytes records order checkpoint directory meaning replay-match nodes start partitions'.split()


def expand(word):
    return sorted(map(str, Path().glob(word))) if re.match(r'\w.*/0?\*', word) else [word]


class Answer:
    """Runs kmeta. Operands with /* are expanded as by a shell, and `stdin` names the files to pipe in."""

    def __init__(self, *words, stdin=None):
        print(f'cat {stdin} | ' * bool(stdin) + 'kmeta', shlex.join(words))
        data = b''.join(Path(path).read_bytes() for path in expand(stdin)) if stdin else b''
        done = kmeta(*(each for word in words for each in expand(word)), input=data, text=False, statuses=(0, 1, 2),
                     timeout=120, may_be_silent='text' in words)
        self.status, self.raw, self.messages = done.returncode, done.stdout, done.stderr
        self.text = self.raw.decode(errors='replace')
        assert self.status != 2 or self.messages or words[0] == 'verify', 'status 2 comes with a message'

    @functools.cached_property
    def objects(self):
        return [json.loads(line) for line in self.raw.splitlines()]

    @functools.cached_property
    def offsets(self):
        return [record['offset'] for record in self.objects]


def some(rand, options, most):
    return rand.sample(options, rand.randint(0, most))


# ---- dump ----

def arrow_offsets(data):
    """Reads the first column of an Arrow stream."""
    def read(form, at):
        return struct.unpack_from('<' + form, data, at)[0]

    def follow(at):
        return at + read('I', at)

    def slot(table, number):
        """Finds a field of a FlatBuffers table, or gives 0."""
        layout = table - read('i', table)
        return 4 + 2 * number < read('H', layout) and (step := read('H', layout + 4 + 2 * number)) and table + step

    at, found = 0, []
    while at + 8 <= len(data) and read('i', at + 4):
        message, body = follow(at + 8), at + 8 + read('i', at + 4)
        if data[slot(message, 1)] == 3 and slot(rows := follow(slot(message, 2)), 0):
            found += struct.unpack_from(f'<{read("q", slot(rows, 0))}q', data, body + read('q', follow(slot(rows, 2)) + 20))
        at = body + (slot(message, 3) and read('q', slot(message, 3)))
    return found


def draw_filters(rand, records, source):
    """Returns options of dump, the records that they select, and the offsets that they need."""
    a, b = sorted(rand.choices(records[:1500] + records[-9:], k=2), key=lambda r: r['offset'])
    low, high, early, late = a['offset'], b['offset'], a['timestamp'], b['timestamp']
    kind, topic = rand.choice(records[:1500])['type'], rand.choice([r['topic'] for r in records if r.get('topic')])
    ranges = {f'--offset={low}..{high}': range(low, high + 1), f'--since={low}': range(low, FOREVER),
              f'--until={high + 1}': range(high + 1)}
    tests = {f'--time=@{early}..@{late}': lambda r: early <= r['timestamp'] <= late,
             f'--type={kind},TOPIC': lambda r: r['type'] in (kind, 'TOPIC_RECORD'),
             '--not-type=PARTITION*': lambda r: not r['type'].startswith('PARTITION'),
             f'--epoch={b["epoch"]}': lambda r: r['epoch'] == b['epoch'],
             '--control': lambda r: '_RECORD' not in r['type'],
             '--grep=PARTITION_CHANGE': lambda r: 'PARTITION_CHANGE' in r['type'],
             '--partition=0..1': lambda r: r['data'].get('partitionId') in (0, 1)}
    if source == 'sound' and rand.random() < .7:
        tests |= {option: lambda r, wanted=wanted: r['offset'] in wanted for option, wanted in ranges.items()}
    elif source == 'sound':
        tests |= {f'--since=@{early}': lambda r: r['timestamp'] >= early, f'--until=@{late}': lambda r: r['timestamp'] <= late,
                  f'--offset={low},{high}..': lambda r: r['offset'] == low or r['offset'] >= high}
    by_name = ['--topic=' + rand.choice([topic, topic[:2] + '*', topic + '/0']), f'--not-topic={topic}', '--broker=12']
    options = some(rand, [*tests, *by_name], 3)
    for option in (option for option in options if option in by_name):
        alone = set(Answer('dump', '--json', option, source).offsets)
        tests[option] = lambda r, alone=alone: r['offset'] in alone
    needed = [ranges.get(option, range(FOREVER)) for option in [*options, '']]
    return (options, [r for r in records if all(tests[option](r) for option in options)],
            range(max(each.start for each in needed), min(each.stop for each in needed)))


class DumpQuestion:
    def __init__(self, node, rand):
        is_plain = not node.has('gzip files')
        forms = {'directory': [rand.choice(['bad', 'link', LOG])], 'segments': [LOG + '/*.log*'], 'all files': [LOG + '/*'],
                 'archive': ['node.tar'], 'pipe': ['-'], 'text': ['sound.json'],
                 'two nodes': rand.choice([['link', 'sound'], [LOG + '/*.log*', f'sound/{METADATA}/*.log']]),
                 'snapshot': ['--checkpoint', rand.choice(['link', 'node.tar', LOG + '/*'])]}
        self.form = rand.choice([form for form in forms if (form != 'pipe' or is_plain) and not node.has(form)] + ['directory'])
        self.operands = forms[self.form]
        self.source = str(files('.checkpoint', 'sound')[-1]) if self.form == 'snapshot' else 'sound'
        records = Answer('dump', '--json', '--names', self.source).objects if self.form == 'snapshot' else node.records
        self.truth = {record['offset']: record for record in records}
        self.corrupt, self.lost = (set(), set()) if self.form in ('snapshot', 'text') else (node.corrupt, node.lost)
        self.harmed = self.corrupt | self.lost
        self.filters, self.chosen, self.needed = draw_filters(rand, records, self.source)
        self.count = rand.choice([1, 7, 300])
        self.ways = some(rand, [f'--limit={self.count}', '--fold', '--batch', '--names', '-q', rand.choice(['-j1', '-j3'])], 2)
        self.ways += some(rand, ['--salvage'], 1)
        self.ways += some(rand, [f'--tail={self.count + 2}', '--reverse'], int(is_plain and self.form != 'pipe'))
        self.has = {way.split('=')[0] for way in self.ways}
        self.lacks_names = bool(self.harmed or (records[0]['offset'] and (
            self.form in ('pipe', 'text') or node.has('truncated snapshot'))))
        self.may_miss_topics = self.lacks_names and 'topic=' in ' '.join(self.filters)

    def ask(self, *words, without=()):
        ways = [way for way in self.ways if (way != '--names' or '--json' in words) and not way.startswith(without)]
        return Answer('dump', *words, *self.filters, *ways, *self.operands, stdin=f'{LOG}/*.log' if self.form == 'pipe' else None)

    def model(self, gone):
        shown = [r['offset'] for r in self.chosen if r['type'] != 'NO_OP_RECORD' or '--fold' not in self.has]
        parts = [[offset for offset in shown if offset not in gone]] + [shown] * (self.form == 'two nodes')
        order = slice(-self.count - 2, None) if '--tail' in self.has else slice(None, None, -1 if '--reverse' in self.has else 1)
        return [offset for part in parts for offset in part[order]][:self.count if '--limit' in self.has else None]


def check_records(node, q, got):
    unmarked = [record for record in got.objects if 'error' not in record]
    for record in unmarked:
        assert record['offset'] not in q.harmed or q.form == 'two nodes', 'a corrupt record is marked'
        assert record['data'] == q.truth[record['offset']]['data']
        if '--names' in q.has and (record.get('topic') or not q.lacks_names):
            assert record.get('topic') == q.truth[record['offset']].get('topic')
    if q.may_miss_topics and (got.messages or '-q' in q.has):
        return
    if got.status < 2 or not q.harmed:
        assert got.offsets == q.model(set()), 'without status 2, the records are those of the model'
        assert got.status == int(not q.chosen) or '--fold' in q.has
    elif not q.corrupt:
        assert got.offsets == q.model(q.lost), 'the dump continues after missing records'
        assert node.has('torn tail') or any(offset in q.needed for offset in q.lost), 'a gap outside the range does not count'
    elif '--salvage' in q.has and not q.has & {'--limit', '--tail'}:
        assert [record['offset'] for record in unmarked] == q.model(q.harmed), '--salvage prints every valid record'
        assert node.garbled or '--fold' in q.has or got.offsets == q.model(q.lost), '--salvage prints each corrupt batch'
    elif '--salvage' in q.has and len(got.offsets) == len(unmarked):
        assert got.offsets == q.model(q.harmed), '--salvage fills --limit and --tail'


def check_format(rand, q, got):
    style = rand.choice(['text', 'text', 'kafka'] + ['arrow'] * (not q.has & {'--batch', '--tail'}))
    other = q.ask('-o', style, *some(rand, ['--hex'], int(style == 'text')))
    lines = re.findall(r'(?m)^(?:\| offset:)? *(-?\d+) (?!.*NO_OP +[\d,]+ folded)(.*)', other.text)
    assert other.status == got.status, 'the format does not decide the status'
    if style != 'kafka' or not q.corrupt:
        assert (arrow_offsets(other.raw) if style == 'arrow' else [int(offset) for offset, _ in lines]) == got.offsets
    if style == 'text' and not q.lacks_names:
        plain = dict(re.findall(r'(?m)^ *(\d+) (.*)', Answer('dump', q.source).text))
        assert [text for _, text in lines] == [plain[offset] for offset, _ in lines]


def check_hex(node, q, got):
    """--hex adds the stored bytes, and changes nothing else."""
    other = q.ask('--json', '--hex')
    assert other.status == got.status
    assert [{key: value for key, value in record.items() if not key.endswith('Hex')} for record in other.objects] == got.objects
    if node.has('gzip batches') or q.form == 'text':
        return
    stored = {offset: (each, record) for each in batches(Path(q.source, METADATA) if q.source == 'sound' else q.source)
              for offset, record in enumerate(each.records(), each.offset)}
    for shown in (record for record in other.objects if 'error' not in record):
        each, record = stored[shown['offset']]
        assert re.fullmatch(shown['valueHex'].replace('*', '.'), record.value.hex())
        assert ('*' in shown['valueHex']) == ('[hidden]' in str(shown['data']))
        assert shown['keyHex'] == (record.key and record.key.hex())
        assert shown.get('headerHex') == (each.data[:-len(each.body)].hex() if '--batch' in q.has else None)


def check_follow(node, q):
    """--follow skips what is corrupt. It waits at a batch that seems unfinished, so the limit must come before that."""
    if (q.form not in ('directory', 'segments', 'all files') or node.has('gzip files') or q.may_miss_topics or
            '--reverse' in q.has or '--until' in ' '.join(q.filters)):
        return
    wanted = q.model(q.harmed)
    if any(offset >= int(files('.log')[-1].name[:20]) for offset in node.garbled):
        wanted = [offset for offset in wanted if offset < min(node.garbled)]
    if wanted:
        assert q.ask('--json', '--follow', f'--limit={len(wanted)}', without=('--limit', '--salvage')).offsets == wanted


def check_dump(node, rand):
    q = DumpQuestion(node, rand)
    got = q.ask('--json')
    check_records(node, q, got)
    check_format(rand, q, got)
    if rand.random() < .4:
        check_hex(node, q, got)
    check_follow(node, q)
    shape = rand.choice(['--pretty', '--count'])
    other = q.ask('--json', shape)
    assert (other.status, json.loads(other.raw)) == (got.status, got.objects if shape == '--pretty' else len(got.objects))


# ---- verify ----

def findings(answer, wanted=''):
    """The errors and warnings whose "CODE FILE" matches. One that lies between two files is known by its code alone."""
    found = [(each['code'], ''.join(re.findall(r'\d{20}[^/]*$', each.get('file', ''))), each.get('position'))
             for each in answer.objects if each.get('severity') in SEVERITIES[:2]]
    return {each[:1] if each[0] in ('nodes-differ', 'offset-gap') else each for each in found
            if re.search(wanted, ' '.join(each[:2]))}


def verdict(line):
    return ''.join(re.findall(r'^(damaged|not checked|cannot start|incomplete|at risk|no damage|clean)', line))


def summary(answer):
    return answer.objects[-1]['summary']


def check_directory(node, rand, peer):
    """Returns the options that choose checks, and the answer for the directory with them."""
    kinds, faults = ','.join(rand.sample(CLASSES, rand.randint(1, 3))), [trait for trait in node.traits if trait in FAULTS]
    whole = Answer('verify', '--json', 'bad/node', *peer)
    for fault in filter(FAULTS.get, faults):
        assert whole.status == 1 and findings(whole, f'^({FAULTS[fault]}) '), f'{fault} is reported'
    if not (peer and node.has('diverged peer')):
        assert faults or whole.status == 0
        assert not [each for each in whole.objects
                    if each.get('severity') == 'error' and each.get('file', '').startswith(f'peer/{METADATA}/0')]
    checks = rand.choice([[], [], [], ['--only=' + kinds], ['--skip=' + kinds], ['--checksum-only']])
    base = Answer('verify', '--json', *checks, 'bad/node', *peer) if checks else whole
    assert findings(base) <= findings(whole), 'fewer checks find nothing new'
    if checks == ['--only=' + kinds] and 'meaning' not in kinds:
        assert findings(base) | findings(Answer('verify', '--json', '--skip=' + kinds, 'bad/node', *peer)) == findings(whole)
    return checks, base


def check_verify_format(rand, ask, got, asks_start):
    totals = [summary(got)[severity + 's'] for severity in SEVERITIES]
    assert totals == [sum(each.get('severity') == severity for each in got.objects) for severity in SEVERITIES]
    assert verdict(summary(got)['verdict']) != 'clean' or not (findings(got) or got.status)
    style = rand.choice(['--json', '--output=text', '--output=prometheus'] + ['--list'] * (not asks_start))
    level = rand.randrange(len(SEVERITIES))
    fail_on = '--fail-on=' + SEVERITIES[level]
    extra = some(rand, ['--max-findings=1', '-q'] + [fail_on] * (not asks_start), 2)
    other = ask(style, *extra)
    assert other.status == (int(any(totals[:level + 1])) if fail_on in extra and got.status < 2 else got.status)
    if style == '--output=prometheus':
        samples = re.findall(r'(?m)^(kmeta_.*) (\S+)$', other.text)
        assert len(dict(samples)) == len(samples)
        gauges = {name.split('"')[1]: int(value) for name, value in samples if 'verify_status{' in name}
        worst = max(gauges, key=gauges.get)
        # A peer with the missing records lets the run pass, but not the node.
        is_behind = not other.status and gauges[worst] == 1 and 'peer' in gauges and Answer('verify', worst).status == 1
        assert gauges[worst] == other.status or is_behind
        assert totals == [sum(int(value) for name, value in samples if f'severity="{each}"' in name) for each in SEVERITIES]
    elif style == '--list' or (style == '--output=text' and '-q' in extra):
        assert bool('FAILED' in other.text if style == '--list' else other.raw) == bool(other.status)
    else:
        assert verdict(summary(other)['verdict'] if style == '--json' else other.text) == verdict(summary(got)['verdict'])


def check_some_files(node, rand, named):
    """Segments that exist, but are not named, are no gap."""
    chosen = rand.sample(named, rand.randint(2, len(named)))
    got = Answer('verify', '--json', '--skip=directory', *chosen)
    assert findings(got) <= findings(Answer('verify', '--json', 'link')) | {('offset-gap',)} and got.status < 2
    assert node.has('lost segment') or ('offset-gap',) not in findings(got)
    for path in (path for path in chosen if path.endswith('.log')):
        assert not set(range(int(Path(path).stem), int(Path(path).stem) + 9)) & node.corrupt or got.status == 1


def check_verify(node, rand):
    peer = ['peer'] if rand.random() < .4 and not node.is_longer else []
    checks, base = check_directory(node, rand, peer)
    logs, snapshots, named = LOG + '/*.log*', LOG + '/*.checkpoint*', sorted(map(str, files('.log*') + files('.checkpoint*')))
    forms = {'directory': [rand.choice(['bad', 'link/', LOG, f'./{LOG}/../{METADATA}/.', os.path.abspath('link')])],
             'directory twice': ['bad/node', rand.choice(['link', LOG, 'bad', logs])][::rand.choice([1, -1])],
             'archive': [rand.choice(['node.tar', '-'])], 'all files': [rand.choice([LOG + '/*', 'bad/node/*'])],
             'files': rand.choice([[logs], [logs, snapshots], [snapshots, logs], [LOG + '/0*'], rand.sample(named, len(named))])}
    # A log without meta.properties counts as a copy.
    form = 'archive' if node.has('no meta.properties') else rand.choice([*forms, 'files'])
    about = f'^({CORRUPT}|offset-gap|no-footer|checkpoint-differs) 0|nodes-differ' if form == 'files' else ''
    operands = forms[form].copy()
    if peer:
        operands.insert(rand.randint(0, len(operands)), rand.choice(['peer', f'peer/{METADATA}/*', f'peer/{METADATA}/*.log']))

    def ask(*options):
        return Answer('verify', *checks, *options, *operands, stdin='node.tar' if '-' in operands else None)

    if not (checks or peer or about):
        assert ask('--before-start').status == Answer('verify', '--before-start', 'link').status
    if not checks:
        old = ask('--release=3.3') if rand.random() < .7 else Answer('verify', '--release=3.3', rand.choice(named[1:]))
        assert old.status, '--release is answered or refused'
    got = ask('--json', rand.choice(['-j1', '-j3']))
    assert findings(got, about) == findings(base, about)
    # Then a note can give status 1.
    asks_start = bool(re.match('--only=.*(start|partitions)', ''.join(checks)))
    if findings(base, about) == findings(base) and verdict(summary(base)['verdict']) and not asks_start:
        assert got.status == base.status
        assert peer or verdict(summary(got)['verdict']) == verdict(summary(base)['verdict'])
    check_verify_format(rand, ask, got, asks_start)
    if rand.random() < .3:
        check_some_files(node, rand, named)


# ---- diff ----

def comparable(fields):
    """Drops the key, and the defaults that only newer versions show. Lists that count as sets are sorted."""
    keys = 'voterId', 'brokerId', 'controllerId', 'id', 'topicId', 'partitionId'
    return {name: sorted(value, key=str) if name in ('features', 'endPoints', 'logDirs') else value
            for name, value in fields.items()
            if name not in keys and not re.fullmatch(r"None|False|\[('A{22}',? ?)*]", str(value))}


def entities(address):
    """The entities of an image by kind and key, with their fields as diff names them."""
    image = Answer('image', '--json', '--show-secrets', address).objects[0]
    found = {('feature', name): {'featureLevel': level} for name, level in image.get('features', {}).items()}
    for kind in 'voter', 'broker', 'controller', 'acl':
        found |= {(kind, key if kind == 'acl' else int(key)): fields for key, fields in image.get(kind + 's', {}).items()}
    found |= {('scram', user, how): fields for user, ways in image.get('scram', {}).items() for how, fields in ways.items()}
    found |= {('config', kind, resource, name): {'value': value} for kind, group in image.get('configs', {}).items()
              for resource, values in group.items() for name, value in values.items()}
    for name, topic in image.get('topics', {}).items():
        found['topic', name, topic['topicId']] = {}
        found |= {('partition', name, topic['topicId'], int(number)): fields
                  for number, fields in topic.get('partitions', {}).items()}
    return {key: comparable(fields) for key, fields in found.items()}


def key_of(change):
    return (change['entity'], *change['key'].values())


def check_changes_lead_to(before, changes, after):
    state = dict(before)
    for change in (change for change in changes if change['entity'] not in ('quota', 'producer-ids', 'token', 'zk-migration')):
        fields = comparable(state.pop(key_of(change), {}) | {name: new for name, (_, new) in change['fields'].items()})
        state |= {key_of(change): fields} if change['change'] != 'removed' else {}
    assert state == after


class Points:
    """Draws offsets of a node, and ways to name the state at one."""

    def __init__(self, node, rand):
        self.rand, self.top = rand, rand.choice(['bad', 'link', 'node.tar'])
        self.first, self.end = node.records[0]['offset'], node.records[-1]['offset'] + 1
        self.snapshots = {int(path.name[:20]): str(path) for path in files('.checkpoint*') if int(path.name[:20])}
        self.times = {record['offset']: record['timestamp'] for record in node.records}

    def draw(self):
        return self.rand.choice([self.rand.randint(self.first, min(self.end, 1200))] * 3 + [self.end, *self.snapshots])

    def name(self, point):
        time = self.times.get(point - 1, FOREVER)
        odds = {f'{self.top}@{point}': 2, self.top: point == self.end, f'{self.top}@snapshot': point == max(self.snapshots),
                f'peer@{point}': 99 < point < 600, self.snapshots.get(point, ''): 2 * (point in self.snapshots),
                f'{self.top}@@{time}': 2 * (time < self.times.get(point, 0))}
        return self.rand.choices(list(odds), list(odds.values()))[0]

    def may_be_unknown(self, node, *points):
        return (self.first and min(points) < min(self.snapshots)) or node.corrupt or node.lost or node.has('snapshot')


def check_diff_format(rand, ask, filters, got):
    style = rand.choice(['--stat --json', '--stat --json --limit=2', '--summary --json', '--summary', '--summary -v',
                         '--name-only', '-v', '-q', '--json --limit=2'])
    other, changes = ask(*style.split()), got.objects
    # In a summary, a topic has its configs too.
    assert other.status == got.status or ('--summary' in style and re.search(r'--only=\S*topic', ' '.join(filters)))
    assert other.raw or not changes or style == '-q'
    if '--stat' in style:
        counted = [(count['entity'], how) for count in other.objects for how in MIRROR for _ in range(count[how])]
        assert sorted(counted) == sorted((change['entity'], change['change']) for change in changes)
    elif style == '--summary --json' and '--only' not in ''.join(filters):
        assert sum(line['changes'] for line in other.objects) == len(changes)
    elif style in ('--name-only', '-v'):
        assert len(re.findall('(?m)^[-+~] ' if style == '-v' else '\n', other.text)) == len(changes)
    elif style == '--json --limit=2':
        assert other.objects == changes[:2]


def check_mirror(got, mirror, by_name):
    assert mirror.status == got.status
    assert ({str((MIRROR[x['change']], key_of(x), by_name or {name: pair[::-1] for name, pair in x['fields'].items()}))
             for x in mirror.objects} == {str((x['change'], key_of(x), by_name or x['fields'])) for x in got.objects})


def check_series(rand, options, addresses):
    pairs = [Answer('diff', '--json', *options, *addresses[first:first + 2]) for first in (0, 1)]
    series = Answer('diff', '--json', *options, *rand.sample(addresses, 3))
    assert series.status == max(pair.status for pair in pairs)
    assert series.status == 2 or [line for line in series.objects if 'change' in line] == pairs[0].objects + pairs[1].objects


def check_exclude_and_prefix(rand, operands, topic):
    """--exclude drops the paths of the matching topics, and --prefix only shortens names."""
    def paths(*options):
        answer = Answer('diff', '--by-name', '--only=topics,configs', '--json', *options, *operands)
        return answer.status == 2, sorted((change['change'], change['key']['path']) for change in answer.objects)

    failed, plain = paths()
    pattern, prefix, start = rand.choice([topic, topic[:3] + '*']), topic[:len(topic) // 2], '^(topics/|configs/topic/)'
    kept = [(how, path) for how, path in plain
            if not ((name := re.match(start + '([^/]*)', path)) and fnmatch.fnmatch(name[2], pattern))]
    assert paths(f'--exclude={pattern}') == (failed, kept)
    assert paths(f'--prefix={prefix}') == (failed, sorted((how, re.sub(start + re.escape(prefix), r'\1', path))
                                                          for how, path in plain))
    summaries = [Answer('diff', '--summary', '--json', '--only=topics', option, *operands)
                 for option in (f'--exclude={pattern}', f'--not-topic={pattern}')]
    assert failed or summaries[0].objects == summaries[1].objects


def check_logs(node, rand, top):
    got = Answer('diff', '--log', '--json', *rand.sample([rand.choice([top, LOG + '/*']), 'peer'], 2))
    if not (node.corrupt or node.lost):
        assert got.objects[0]['differ'] == node.has('diverged peer')
    elif not node.has('diverged peer'):
        assert (got.status, got.objects[0]['differ']) == (2, False)


def check_listed_changes(got, wanted):
    """After retention, a change with unknown values is only counted unless it sets a value. A topic may lack its name."""
    certain = [x for x in got.objects if x['entity'] not in ('config', 'quota', 'feature') or
               not any({'unknown': True} in pair for pair in x['fields'].values())]
    if b'not listed' not in got.messages and certain == got.objects:
        assert ([(x['change'], x['entity'] == 'token' or key_of(x)) for x in got.objects] ==
                [(x['change'], x['entity'] == 'token' or key_of(x)) for x in wanted])
        return

    def identity(change):
        key = {name: value for name, value in change['key'].items() if name != 'topic'}
        return change['change'], change['entity'], change['entity'] == 'token' or str(key)
    assert set(map(identity, certain)) <= set(map(identity, wanted))


def check_known_values(changes, states):
    """A config that is unknown on one side has its true value on the other."""
    for change in (x for x in changes if x['entity'] == 'config'):
        for value, state in zip(change['fields']['value'], states, strict=True):
            assert value in ({'unknown': True}, '[hidden]', state.get(key_of(change), {}).get('value'))


def check_diff(node, rand):
    points = Points(node, rand)
    a, b, c = points.draw(), points.draw(), points.draw()
    before, after = entities(f'whole@{a}'), entities(f'whole@{b}')

    def truly(*options):
        return Answer('diff', '--json', '--show-secrets', *options, f'whole@{a}', f'whole@{b}').objects

    wanted = truly()
    check_changes_lead_to(before, wanted, after)
    topic = rand.choice([key[1] for key in before | after if key[0] == 'topic'] or ['unheard'])
    kinds = rand.sample(['topic', 'partition', 'config', 'broker', 'acl', 'feature', 'quota'], rand.randint(1, 2))
    ignored = rand.sample(['leader', 'isr', 'leaderEpoch', 'partitionEpoch', 'directories', 'value', 'fenced'], 4)
    by_name = rand.random() < .15
    ways = some(rand, ['--from-log', '--partial', '--show-secrets'], 1) + ['--by-name'] * by_name
    tests = {'--only=' + ','.join(kinds): lambda x: x['entity'] in kinds,
             '--ignore=' + ','.join(ignored): lambda x: x['change'] != 'changed' or set(x['fields']) - set(ignored)}
    filters = some(rand, [*tests, f'--topic={topic[:rand.choice([2, 99])]}*', f'--not-topic={topic}',
                          *['--broker=12'] * (not by_name)], 3)
    for option in filters:
        alone = set() if option in tests else set(map(str, map(key_of, truly(option))))
        wanted = [x for x in wanted if (tests[option](x) if option in tests else str(key_of(x)) in alone)]
    is_range = a <= b and rand.random() < .5
    operands = ([f'--since={a}', *rand.choice([[f'--until={b}', points.top], [f'{points.top}@{b}']])] if is_range else
                [points.name(a), points.name(b)])

    def ask(*words):
        return Answer('diff', *filters, *ways, *words, *operands)

    got = ask('--json')
    if got.status < 2 or not points.may_be_unknown(node, a, b):
        if not by_name and not node.has('contradicting snapshot') and not (points.first and '--partial' in ways):
            check_listed_changes(got, wanted)
            check_known_values(got.objects, (before, after))
        # A topic that never occurs, or its partition count, gives status 1.
        assert got.status == int(bool(got.objects)) or (not got.objects and 'topic' in ''.join(filters))
    if not is_range:
        check_mirror(got, Answer('diff', '--json', *filters, *ways, *operands[::-1]), by_name)
    check_diff_format(rand, ask, filters, got)
    if len({a, b, c}) == 3 and rand.random() < .5:
        check_series(rand, filters + ways, [points.name(point) for point in sorted((a, b, c))])
    if rand.random() < .3:
        check_exclude_and_prefix(rand, operands, topic)
    if rand.random() < .2 and not points.first and not node.is_longer:
        check_logs(node, rand, points.top)


# ---- image, the tables, history and stat ----

def check_state(node, rand):
    """Without status 2, any name of a point gives the answer of the node without faults."""
    points = Points(node, rand)
    point = points.draw()
    command = rand.choice(['image', 'topics', 'partitions', 'brokers', 'configs', 'acls'])
    topic = rand.choice([record['topic'] for record in node.records if record.get('topic')])
    filters = some(rand, [f'--topic={topic[:2]}*', f'--not-topic={topic}'], int(command != 'brokers'))
    forms = [[points.name(point)], [f'--until={point}', rand.choice([points.top, LOG + '/*', LOG + '/*.log*'])]]
    words = [command, *filters, *rand.choice(forms)]
    style = '--output=records' if command == 'image' else '--json'
    got, wanted = Answer(*words, style), Answer(command, *filters, f'whole@{point}', style)
    if (got.status < 2 or not points.may_be_unknown(node, point)) and not node.has('contradicting snapshot'):
        known = [{key: value for key, value in each.items() if key not in ('partialFrom', 'completeFrom')}
                 for each in got.objects]
        assert (got.status, known) == (wanted.status, wanted.objects)
    assert Answer(*words, '-o', rand.choice(['text', 'json' if command == 'image' else 'csv'])).status == got.status


def check_history_and_stat(node, rand):
    """Without status 2, any form of a log gives the answer of the log without faults."""
    low, high = sorted(record['offset'] for record in rand.choices(node.records[:1500], k=2))
    topic = rand.choice([record['topic'] for record in node.records if record.get('topic')])
    bounds = rand.choice([[], [f'--offset={low}..{high}'], [f'--since={low}', f'--until={high + 1}']])
    operand = rand.choice(['bad', 'link', 'node.tar', LOG + '/*', LOG + '/*.log*'])
    is_harmed = node.corrupt or node.lost or node.has('snapshot')
    words = ['history', *bounds, *some(rand, [f'--topic={topic[:2]}*', '--broker=12', '--reverse', '--limit=7'], 2)]
    got, wanted = Answer(*words, '--json', operand), Answer(*words, '--json', 'sound')
    if (got.status < 2 or not is_harmed) and not node.has('contradicting snapshot'):
        assert (got.status, got.objects) == (wanted.status, wanted.objects)
    assert Answer(*words, '-o', rand.choice(['text', 'csv']), operand).status == got.status
    got = Answer('stat', *bounds, '--json', operand)
    if got.status < 2 or not (node.corrupt or node.lost):
        assert sum(each['records'] for each in got.objects) == (high - low + 1 if bounds else len(node.records))
    assert Answer('stat', *bounds, operand).status == got.status


CHECKS = [check_dump] * 8 + [check_diff] * 3 + [check_verify] * 4 + [check_state] * 3 + [check_history_and_stat] * 2


@pytest.mark.parametrize('number', list(trials.numbers(ROUNDS, fewest=trials.FEWEST // 3)))
def test_one_answer(number):
    node = Node(random.Random(f'{trials.SEED} {number}'))
    with trials.told(number, [node.source, *node.traits]):
        for draw, check in enumerate(CHECKS):
            print(f'---- {draw}: {check.__name__}')
            check(node, random.Random(f'{trials.SEED} {number} {draw}'))
