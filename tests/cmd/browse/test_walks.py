# SPDX-License-Identifier: Apache-2.0
"""Random walks through the terminal UI show only true screens.

The truth is what dump, diff, history and the tables say, and a short model of the filter terms. Every term of a walk is
valid, so none may be refused.
"""

import csv
import datetime
import fnmatch
import functools
import itertools
import json
import operator
import re
import sys
import tarfile

import pytest
from kit import commands
from kit.commands import BIN, TESTDATA
from kit.trials import lots, told

pytestmark = pytest.mark.skipif(not (BIN / 'kmeta-browse').exists(), reason='built without the browser')
LOGS = [
    'real/kraft-4.3-full/node-1',
    'real/kraft-3.3/node-1',
    'stories/kraft-4.3/controller',
    'faults-dir/last-segment-cut',
    'faults/bitflip-payload-0',
]
WALKS, STEPS, SIZE, LAST = 35, 14, '--size=170x30', '<C-l>'
TABLES = ('topics', 'partitions', 'brokers', 'configs', 'acls')
LISTS = ('isr', 'replicas', 'offline', 'elr')  # columns of the partitions
ORDER = {'<': operator.lt, '>': operator.gt, '<=': operator.le, '>=': operator.ge}
TERM = re.compile(r'([\w-]+)(!=|<=|>=|=|<|>|~)(.+)')


@functools.lru_cache(maxsize=600)
def kmeta(*arguments):
    return commands.kmeta(*arguments, statuses=(0, 1, 2), env=commands.environment(TZ='UTC')).stdout


def objects(*arguments):
    return [json.loads(line) for line in kmeta(*arguments, '--json').splitlines()]


def group(pattern, text):
    found = re.search(pattern, text)
    return found[1] if found else ''


def number(pattern, text):
    return int(group(pattern, text) or -1)


def clock(record):
    return datetime.datetime.fromtimestamp(record['timestamp'] / 1000, datetime.timezone.utc).isoformat(timespec='milliseconds')[
        11:23
    ]


class Log:
    """The records of one input, and the model of the log's filter."""

    def __init__(self, path):
        self.path, self.known = str(path), {}
        self.records = {r['offset']: r for r in objects('dump', '--salvage', '--names', '--batch', self.path) if 'type' in r}
        self.text = {int(o): t for o, t in re.findall(r'(?m)^ *(\d+) +\S+ +e\d+ +(.*)', kmeta('dump', '--salvage', self.path))}
        self.busy = [o for o, r in self.records.items() if r['type'] != 'NO_OP_RECORD']
        self.changes = [
            r for r in self.records.values() if r.get('topic') and 'partitionId' in r['data'] and r['data'].get('isr')
        ]

    def details(self, offset):
        return self.text[offset].partition(' ')[2].strip()

    def batch_end(self, offset):
        return self.records[offset]['batch']['lastOffset'] + 1 if offset in self.records else offset + 1

    def table(self, kind, end, *options):
        text = kmeta(kind, f'{self.path}@{end}', '--partial', '-o', 'csv', *options)
        # Only CSV has blanks in a list of numbers.
        return list(csv.DictReader(re.sub(r'"\d+(, \d+)+"', lambda found: found[0].replace(' ', ''), text).splitlines()))

    def chosen(self, term):
        if term not in self.known:
            self.known[term] = self.choose(term)
        return self.known[term]

    def choose(self, term):
        if not (parts := TERM.fullmatch(term)):
            return {o for o in self.records if (term.lstrip('!') in self.text[o]) != term.startswith('!')}
        name, sign, value = parts.groups()
        if name in ('type', 'topic', 'broker', 'partition', 'epoch') and sign in ('=', '!='):
            dumped = {r['offset'] for r in objects('dump', '--salvage', self.path, f'--{name}={value}')}
            return dumped if sign == '=' else self.records.keys() - dumped
        if sign == '~':
            return self.chosen(f'{name}=*{value}*')
        fields = {o: r[name] if name in ('offset', 'epoch') else r.get('data', {}).get(name) for o, r in self.records.items()}
        return {o for o, field in fields.items() if field is not None and meets('' if field == -1 else field, sign, value)}

    def selected(self, terms):
        """Returns the records that pass all terms, and have any of the words."""
        named = set(self.records).intersection(*(self.chosen(t) for t in terms.split() if re.search('[!=<>~]', t)))
        words = [self.chosen(t) for t in terms.split() if not re.search('[!=<>~]', t)] or [named]
        return named & set.union(*words)


def meets(field, sign, value):
    if sign in ORDER:
        # A topic whose partitions have 1-3 replicas counts with the least.
        size = len(field) if isinstance(field, list) else re.sub(r'(?<=\d)-\d+$', '', str(field))
        return bool(re.fullmatch(r'-?\d+', str(size))) and ORDER[sign](int(size), int(value))
    text = ','.join(map(str, field)) if isinstance(field, list) else str(field)
    if sign == '~':
        return value.lower() in text.lower()
    if value.startswith('['):
        return (text == value[1:-1]) == (sign == '=')
    if ends := re.fullmatch(r'(\d+)\.\.(\d+)', value):
        return meets(field, '>=', ends[1]) and meets(field, '<=', ends[2])
    items = text.split(',') if isinstance(field, list) else [text]
    return any(
        fnmatch.fnmatchcase(item or 'none', wanted) for item in items for wanted in value.replace('true', 'yes').split(',')
    ) == (sign == '=')


def model_rows(log, kind, end, terms):
    rows = log.table(kind, end)
    for term in terms.replace('\\', '').split():
        name, sign, value = parts.groups() if (parts := TERM.fullmatch(term)) else ('', '', term)
        if not name:
            rows = [
                r for r in rows if any(value.lower() in cell.lower() for c, cell in r.items() if c not in ('wrong', 'settings'))
            ]
        elif rows and name not in rows[0]:
            chosen = log.table(kind, end, f'--{name}={value}')
            rows = [r for r in rows if r in chosen]
        else:
            is_list = kind == 'partitions' and name in LISTS
            rows = [r for r in rows if r[name] != '?' and meets(re.findall(r'\d+', r[name]) if is_list else r[name], sign, value)]
    return rows


class Screen:
    """What browse prints after some steps."""

    def __init__(self, log, steps, run=kmeta):
        self.text = run('browse', '--print', '--utc', SIZE, '--command=' + ''.join(steps), log.path)
        lines = [line.rstrip() for line in self.text.splitlines()]
        foot = max((i for i, line in enumerate(lines) if line.startswith(' ')), default=0)  # the hints and the message follow it
        self.header, self.status, self.message = (
            ''.join(lines[:1]),
            ''.join(lines[foot : foot + 1]) if foot else '',
            ' '.join(lines[foot + 2 :]),
        )
        split = next((i for i, line in enumerate(lines) if line.startswith('──')), foot)
        self.title, self.body = lines[split].strip('─ ') if split < foot else 'log', [b for b in lines[split + 1 : foot] if b]
        self.lines = {
            int(o): (t, rest)
            for o, t, rest in re.findall(r'(?m)^ *(\d+) +([\d:.]{12}) e\d+ +\S+ *(.*)', '\n'.join(lines[:split]))
        }
        self.view, _, self.terms = self.title.split(' ─ ')[0].split(' > ')[-1].partition(' ')
        self.offset, self.end = number(r'^ offset (\d+)', self.status), number(r' ─ @(\d+)', self.title)
        self.is_record = bool(re.match(r' offset \d+  \d{4}-', self.status))
        self.last = max(self.offset, number(r'up to offset (\d+)', self.lines.get(self.offset, ('', ''))[1]))
        self.filter, self.row = group(r'  & (.*?)  ', self.status), number(r'row (\d+) of', self.status)
        heads = re.findall(r'[\w…-]+', self.body[1]) if self.view in TABLES and len(self.body) > 1 else []
        self.rows = [dict(zip(heads, re.split(r'  +', b.strip()))) for b in self.body[2:] if heads and '  ' in b.strip()]

    def is_on(self, offset):
        return self.offset <= offset <= self.last

    def place(self):
        return self.offset, self.view, '' if self.view == 'changes' else self.terms, self.row, self.end


look = functools.lru_cache(maxsize=200)(Screen)


def same(shown, whole):
    """The screen may cut a cell or add a unit, and CSV has an apostrophe before a sign."""
    if shown.endswith('…'):
        return whole.startswith(shown[:-1])
    return whole.lstrip("'") in (shown, shown.partition(' (')[0]) or (shown == '-' and whole in ('', 'no'))


def last_time(log, first, last):
    """The end of a fold as browse prints it: with the date if the fold began on another day."""
    began, ended = (datetime.datetime.fromtimestamp(log.records[o]['timestamp'] // 1000, datetime.timezone.utc)
                    for o in (first, last))
    return ended.strftime('%H:%M:%S' if began.date() == ended.date() else '%m-%d %H:%M')


def asked_time(step):
    """The missing parts of a time are zero."""
    time = group(r'^:@?(\d\d:[\d:]+)<', step)
    return time and time + '00:00:00.000'[len(time):]


def status_times(log, steps, now):
    """Returns the times that the status line may show for the line under the cursor."""
    first = now.lines[now.offset][0]
    if now.last == now.offset:
        return {first}
    if asked_time(steps[-1]) and not now.filter and first < asked_time(steps[-1]) <= clock(log.records[now.last]):
        return {asked_time(steps[-1])}
    led_here = {asked_time(step) for n, step in enumerate(steps, 1)
                if asked_time(step) and now.is_on(look(log, steps[:n]).offset)}
    return {f'{first} to {last_time(log, now.offset, now.last)}', *led_here}


def opened_topic(log, steps):
    """Returns `topic=NAME` if the screen has the partitions that were opened from that topic."""
    if not steps or (now := look(log, steps)).view != 'partitions' or not now.terms.startswith('topic='):
        return ''
    was, step = look(log, steps[:-1]), steps[-1]
    if step in ('p', '<Enter>') and (step == 'p' or was.view == 'topics') and ' ' not in now.terms and now.title != was.title:
        return now.terms
    if step[0] == '&':
        return '' if re.search('[& ]topic=', step) and now.terms == typed(step) else opened_topic(log, steps[:-1])
    earlier = (steps[:n] for n in reversed(range(len(steps))))
    alike = (e for e in earlier if (look(log, e).view, look(log, e).terms) == (now.view, now.terms))
    return opened_topic(log, next(alike, ()))


def typed(step):
    return step[1:-7].replace('<lt>', '<')


def judge_log(log, steps, now):
    wrong = [
        o
        for o, (time, rest) in now.lines.items()
        if o not in log.records
        or time != clock(log.records[o])
        or ('partitionId' in log.records[o].get('data', {}) and 'error' not in log.records[o] and not same(rest, log.details(o)))
    ]
    yield 'the lines of the log are those of dump', not wrong, f'offsets {wrong[:3]}'
    if now.is_record:
        time = group(r'\dT(\S+Z(?: to (?:\d\d-\d\d )?[\d:]+)?)', now.status).replace('Z', '')
        yield (
            'the status line names a line of the log',
            now.offset in now.lines and time in status_times(log, steps, now),
            now.status,
        )
    for offset, (_, rest) in now.lines.items():
        if (last := number(r'folded, up to offset (\d+)', rest)) > offset and offset in log.records:
            yield 'a fold shows its last time', last in log.records and rest.endswith(f' at {last_time(log, offset, last)}'), rest
    if now.view == 'record' and now.is_record:
        yield 'the record shown is at the cursor', number(r'offset (\d+)', now.body[0]) == now.offset, now.body[0]
    count = max(0, number(r'match \d+ of (\d+)', now.status), number(r'(\d+) match', now.status))
    is_counted = bool(now.filter) and now.view not in TABLES and not any(step[0] == '/' for step in steps)
    low, high, chosen = min(now.lines, default=0), max(now.lines, default=sys.maxsize), log.selected(now.filter)
    near = {o for o in log.busy if low <= o <= high and o != now.offset}  # a jump may show one record despite the filter
    is_right = len((near & now.lines.keys()) - chosen) <= 1 and near & chosen <= now.lines.keys()
    yield 'the lines pass the filter', is_right, now.filter
    yield 'the matches are counted', not is_counted or count == len(chosen), f'{count}; the model has {len(chosen)}'


def joined_resource(acl):
    name = f'{acl["type"]} {"prefix " * (acl["pattern"] == "prefixed")}{acl["resource"]}'
    return name if acl['host'] == '*' else f'{name} from {acl["host"]}'


def has_point(steps):
    return any(s[:2] in (':@', 'Og') or re.match(r':\d\d:', s) for s in steps)


def counted_end(log, steps, now):
    """Inside a batch, the header counts the batch's end. Only a table tells whether a point still holds it inside."""
    if now.view != 'state' or 'inside a batch' not in now.title:
        return now.end
    return look(log, (*steps, 'T')).end if has_point(steps) else log.batch_end(now.end - 1)


def judge_view(log, steps, now):
    yield 'an unknown time is not shown as a date', not re.search(r'\b19(69|70)-', now.text), now.text
    if now.view in TABLES and now.end > 0 and len(now.body) > 1:
        rows = model_rows(log, now.view, now.end, now.terms)
        count = max(0, number(r'row \d+ of (\d+)', now.status))
        if now.view == 'acls':
            rows = [dict(r, resource=joined_resource(r)) for r in rows]
        key = list(now.rows[0])[:2] if now.rows else []
        strange = [
            s for s in now.rows if not any(all(same(s[c], r[c]) for c in s if c in r) for r in rows if same(s[key[0]], r[key[0]]))
        ]
        yield (
            'the rows pass the terms',
            count == len(rows) and not strange,
            f'{count} rows; the model has {len(rows)} {strange[:1] or ""}',
        )
    if now.view in ('state', *TABLES) and now.end > 0 and (topics := number(r'(\d+) topics?\b', now.header)) >= 0:
        counted = log.table('topics', counted_end(log, steps, now))
        yield 'the header counts the state of the tables', topics == len(counted), now.header
    if now.view in ('state', *TABLES) and now.is_record and now.end - 1 in log.records:
        is_inside = log.batch_end(now.end - 1) > now.end
        yield 'a state inside a batch says so', ('inside a batch' in now.title) == is_inside, now.title
    if (
        now.view == 'state'
        and now.end == now.offset + 1
        and 'state @' in ''.join(now.body[:1])
        and 'from the snapshot' not in now.text
    ):
        shown = {tuple(b.split()[:2]) for b in itertools.takewhile(lambda b: re.match('  [-+~] ', b), now.body[1:])}
        said = set(
            re.findall(
                r'(?m)^ *\d+ +\S+ +e\d+ +\S+ +(\S) (\S+)',
                kmeta('history', log.path, f'--since={now.offset}', f'--until={now.end}'),
            )
        )
        yield 'the state lists the changes of history', not said or (bool(shown) and shown <= said), f'{shown} for {said}'
    if now.view == 'history':
        shown_offsets = {int(b.split()[0]) for b in now.body if b.split()[0].isdigit() and '(initial state)' not in b}
        yield 'the history is that of kmeta history', shown_offsets <= history(log, now.terms[3:]), str(sorted(shown_offsets)[:9])
    if path := group(r'^(\S+): change \d+ of', now.message):
        is_there = now.offset in history(log, path)
        yield 'a message about a change is on its record', is_there, f'"{now.message}" at offset {now.offset}'
    if now.view == 'changes' and (ends := re.search(r'between @(\d+) and @(\d+)', now.message + ''.join(now.body[:1]))):
        told = kmeta('diff', '--summary', '--partial', f'{log.path}@{ends[1]}', f'{log.path}@{ends[2]}')
        entries = [' '.join(b[4:].split()) for b in now.body if b.startswith('  > ')]
        strange_entries = [e for e in entries if e.rstrip('…')[:60] not in ' '.join(told.split())]
        is_empty = not kmeta('diff', '--partial', f'{log.path}@{ends[1]}', f'{log.path}@{ends[2]}').strip()
        yield (
            'the diff is that of kmeta diff',
            not strange_entries and is_empty == bool(re.search('no (known )?differences', now.text)),
            str(strange_entries[:1]),
        )


def history(log, path):
    return {change['offset'] for change in objects('history', '--partial', log.path, path) if change.get('by')}


def judge_step(log, steps, was, now):
    step, moved = steps[-1], f'offset {was.offset} -> {now.offset}: "{now.message}"'
    if target := group(r'^:(\d+)<', step):
        yield ':OFFSET', now.is_on(int(target)), moved
    elif (time := group(r'^:(\d\d:[\d:]+)<', step)) and was.is_record:
        first = next(o for o, r in log.records.items() if clock(r) >= time)
        yield ':TIME skips no record of that time', now.is_on(first), moved
    elif (
        (point := group(r'^:@(.*)<', step)) and now.end > 0 and (states := objects('topics', '--partial', f'{log.path}@{point}'))
    ):
        yield ':@POINT is the point of the commands', now.end == states[0]['endOffset'], now.title
    elif step[0] == "'" and (marked := [i for i, s in enumerate(steps) if s == 'm' + step[1] and look(log, steps[:i]).is_record]):
        offset = look(log, steps[: marked[-1]]).offset
        yield 'a mark is found again', now.is_on(offset), f'marked {offset}; {moved}'
    elif step in ('J', 'K') and was.view in ('record', 'state', *TABLES) and was.is_record and now.is_record:
        low, high = sorted((was.offset, now.offset))
        is_right = (now.offset >= was.offset) == (step == 'J') or low == high
        passed = {log.batch_end(o) for o in now.lines if low < o < high}
        own = {log.batch_end(was.last)} if was.view in TABLES else set()
        yield 'J and K step one line, or in a table one batch', is_right and passed <= own, moved
    elif step == '<Enter>' and was.view == 'history' and now.view == 'record':
        yield 'Enter in a history shows its record', now.offset in history(log, was.terms[3:]), moved
    elif step[0] in 'E,.' and was.is_record and was.offset in log.busy and not any(s[0] == 'E' for s in steps[:-1]):
        plain = look(log, (f':{was.offset}<Enter>', step))  # without the filter
        is_there = now.is_on(plain.offset) or plain.is_on(now.offset)
        yield 'a jump to an event shows its record', is_there, f'the event is at {plain.offset}; {moved}'
    elif step[0] == '&':
        shown = now.terms if was.view in TABLES else now.filter
        topic = '' if re.search('[& ]topic=', step) else opened_topic(log, steps[:-1])
        yield 'a valid term is taken, and only an opened topic is kept', shown == f'{topic} {typed(step)}'.strip(), now.text
    elif (column := group(r'^\+(.*)<Enter>', step)) and now.rows and column in now.rows[0]:
        cells = [int(r[column]) for r in now.rows if r.get(column, '').isdigit()]
        yield 'sorting', cells == sorted(cells, reverse=step[-2:] == '>>'), str(cells[:20])
    yield from judge_search(log, steps, was, now)
    if now.view in ('state', *TABLES) and now.end > 0 and not has_point(steps):
        yield (
            'the state is the one after the cursor',
            now.end == (now.last + 1 if now.view == 'state' else log.batch_end(now.last)) or not now.is_record,
            f'{now.title} at offset {now.offset}',
        )
    is_jump = step[0] in ":'" or (step in ('o', 'l', 'p', 'b', '<Enter>') and now.title != was.title)
    if is_jump and was.is_record and now.filter == was.filter and (now.offset, now.title) != (was.offset, was.title):
        yield restores('Backspace', steps, was, look(log, (*steps, '<Backspace>')))
    if step == LAST:
        if 'saved' in look(log, (*steps, ':session save ./s<Enter>')).message and now.offset in log.busy:
            yield restores('a session', steps, now, Screen(log, (':session load ./s<Enter>',), kmeta.__wrapped__))
        again = kmeta.__wrapped__('browse', '--print', '--utc', SIZE, '--command=' + ''.join(steps), log.path)
        yield 'the same keys give the same screen', again == now.text, ''


def restores(what, steps, was, now):
    part = 'state' if was.place()[:3] == now.place()[:3] and was.end != now.end else 'place'
    sorts = sum(step[0] == '+' for step in steps)  # only the last sort is kept, so tied rows may move
    is_same = was.place() == now.place() or (sorts > 1 and was.place()[:3] == now.place()[:3] and was.end == now.end)
    return f'{what} restores the {part}', is_same, f'{was.place()} -> {now.place()}'


def judge_search(log, steps, was, now):
    texts = [step[1:-7] for step in steps if step[0] == '/']
    if steps[-1][0] not in '/nN' or not texts or not was.is_record:
        return
    order, text = -1 if steps[-1] == 'N' else 1, texts[-1].lower()

    def following(found, start):
        return ([n for n in found[::order] if n * order > start * order] + found[::order] + [start])[0]

    if was.view == 'log':
        chosen = log.selected(now.filter)
        wanted = following([o for o in log.busy if o in chosen and text in log.details(o).lower()], was.offset)
        yield '/, n and N in the log', now.offset == wanted, f'offset {was.offset} -> {now.offset}; the model has {wanted}'
    elif (
        was.view in ('topics', 'partitions')
        and was.row > 0
        and not re.search('[/=]', text)
        and not any(s[0] == '+' for s in steps)
    ):
        row = following(
            [n for n, r in enumerate(model_rows(log, was.view, was.end, was.terms), 1) if text in r['topic'].lower()], was.row
        )
        yield '/, n and N in a table', now.row == row, f'row {was.row} -> {now.row}; the model has {row}'


def judge(log, steps):
    """Judges the last step and the screen after it."""
    was, now = look(log, steps[:-1]), look(log, steps)
    if not now.status:
        return [('browse prints a screen', False, now.text[:80])]
    return [*judge_log(log, steps, now), *judge_view(log, steps, now), *judge_step(log, steps, was, now)]


def invent_terms(lot, log, view):
    record = lot.choice(log.changes)
    topic, isr, sign, is_ = record['topic'], record['data']['isr'], lot.choice(list(ORDER)), lot.choice(('=', '=', '!='))
    broker, listed, part = isr[0], str(isr).replace(' ', ''), topic[1:5]
    terms = {
        'topics': [f'topic{is_}{topic}', f'topic={topic[:3]}*', f'topic~{part}', f'rf{sign}2', f'partitions{sign}3', part],
        'partitions': [
            f'topic{is_}{topic}',
            f'leader{is_}{broker}',
            f'leader{is_}none',
            f'isr{is_}{broker}',
            f'isr={listed}',
            f'isr{sign}2',
            f'broker={broker}',
            f'epoch{sign}3',
            f'leader{sign}{broker}',
            f'topic~{part}',
            'partition=0,2',
            'partition=0..2',
            topic,
        ],
        'brokers': [
            f'broker{is_}{broker}',
            'fenced=yes',
            'fenced=no',
            'fenced=true',
            f'leaders{sign}3',
            f'replicas{sign}9',
            'endpoints~plain',
        ],
        'configs': [
            f'topic={topic}',
            'name~retention',
            f'name{is_}min.insync.replicas',
            f'value{sign}1000',
            'value=1',
            'type=topic',
            'policy',
        ],
        'acls': ['principal~alice', f'operation{is_}read', f'topic={topic}', 'allow'],
    }.get(view) or [
        f'topic{is_}{topic}',
        f'topic={topic}',
        f'type{is_}PARTITION_CHANGE',
        'type=CONFIG,TOPIC',
        f'broker={broker}',
        f'epoch={record["epoch"]}',
        f'partition={record["data"]["partitionId"]}',
        f'leader{is_}{broker}',
        'leader=none',
        f'isr{is_}{broker}',
        f'isr={listed}',
        f'offset{sign}{record["offset"]}',
        f'leader{sign}{broker}',
        f'topic~{part}',
        topic,
        'CONFIG',
        '!NO_OP',
        f'{topic}/0',
    ]
    by_name = {re.split('[!=<>~]', term)[0]: term for term in lot.sample(terms, lot.choice((1, 1, 2)))}
    return ' '.join(by_name.values()).replace('<', '<lt>')


def invent_step(lot, log, now):
    record, mark = lot.choice(log.changes), lot.choice('ab')
    time, offset = clock(log.records[lot.choice(log.busy)]), lot.choice(log.busy)
    filtered = f'&{invent_terms(lot, log, now.view)}<Enter>'
    searched = (
        '/'
        + lot.choice((record['topic'], f'{record["topic"]}/{record["data"]["partitionId"]} ', 'leader=none', 'fenced'))
        + '<Enter>'
    )
    anywhere = [
        f':{offset}<Enter>',
        f':{offset}<Enter>',
        f':{time[: lot.choice((5, 8, 8))]}<Enter>',
        f':@{lot.choice((offset, time[:8], "end"))}<Enter>',
        f':{lot.choice((50, 90, 100))}%<Enter>',
        'm' + mark,
        "'" + mark,
        '<Backspace>',
        '<Esc>',
        lot.choice('TPPBSA'),
        's',
        'd',
        'R',
        f'Eg{lot.randrange(1, 9)}j<Enter>',
        'Og' + 'j' * lot.randrange(4) + lot.choice(('<Enter>', 'd')),
    ]
    entity = ['o', 'l', 'l', 'p', 'b', '[', '[', ']', 'J', 'K', '<Enter>', f'{lot.randrange(1, 9)}j']
    sorted_ = (
        '+'
        + lot.choice(('epoch', 'partition', 'leader') if now.view == 'partitions' else ('partitions', 'rf'))
        + '<Enter>'
        + lot.choice(('<lt>', '>'))
    )
    here = {
        'log': [filtered] * 5
        + [searched, searched, 'n', 'N', 'f', 'G', ',', '.', '}', '{', ')', '<Enter>', '<Enter>', 'P', 'm' + mark, '<C-d>'],
        'record': ['e', 'e', 'e', 'J', 'K'],
        'state': entity + [f':topics/{record["topic"]}<Enter>'],
        'history': ['<Enter>', '<Enter>', 'k', 'g'],
    }
    in_table = (
        entity + [filtered] * 9 + [sorted_] * (now.view in ('topics', 'partitions')) + [f'/{record["topic"]}<Enter>', 'n', 'N']
    )
    own = in_table if now.view in TABLES else here.get(now.view)
    return lot.choice(own if own and lot.random() < 0.6 else anywhere)


@pytest.fixture(scope='module', name='log_of')
def fixture_log_of(tmp_path_factory):
    aged = tmp_path_factory.mktemp('aged')
    with tarfile.open(TESTDATA / 'aged/aged-quorum-4.3.1.tar.xz') as archive:
        archive.extractall(aged)
    paths = [aged / 'node-1', *(TESTDATA / name for name in LOGS), aged / 'node-2']
    return functools.cache(lambda number: Log(paths[number % len(paths)]))


def faults(log, steps):
    return [f'{rule}: {said}' for rule, holds, said in judge(log, steps) if not holds]


@pytest.mark.long
def test_walks(log_of):
    for number, lot in lots(WALKS, fewest=len(LOGS) + 2):
        log = log_of(number % (len(LOGS) + 2))
        steps = (f':{lot.choice(log.busy)}<Enter>', lot.choice('RRRRPPTTSB'))
        for done in range(STEPS + 1):
            steps = (*steps, invent_step(lot, log, look(log, steps)) if done < STEPS else LAST)
            with told(number, [log.path, ''.join(steps)]):
                assert not faults(log, steps)


def test_the_last_change_of_what_is_older_than_the_log(log_of):
    """Chance rarely selects something that no record of the log has changed."""
    assert not faults(log_of(0), ('G', 'L', 'l'))
    assert 'no changes in the log' in look(log_of(0), ('G', 'L', 'l')).message


def test_a_history_does_not_date_the_state_at_the_start_of_an_aged_log(log_of):
    assert not faults(log_of(0), ('G', 'P', 'o'))
    assert re.search(r'[?]{4}-[?]{2}-\S+ +[(]initial state', look(log_of(0), ('G', 'P', 'o')).text)
