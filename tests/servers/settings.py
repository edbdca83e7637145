#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""settings.py TRIALS SEED RELEASE... [--keep=FILE]: puts slips into sound settings, and holds the releases that kmeta
names against those whose KafkaConfig takes them. FILE gets Kafka's verdicts, as testdata/settings/verdicts.txt has them.
With "bounds" for TRIALS, each number gets its lowest and highest values instead, and FILE gets the refusals."""
import json
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from kafka import COMMANDS, TESTDATA, java

JUDGE = '''public class Takes {
    public static void main(String[] arguments) {
        for (int n = 0; n < Integer.parseInt(arguments[0]); n++)
            try {
                kafka.server.KafkaConfig.fromProps(org.apache.kafka.common.utils.Utils.loadProps("" + n), false);
                System.out.println("=");
            } catch (Exception refusal) {
                System.out.println("=" + refusal.toString().replace('\\n', ' '));
            }
    }
}'''
SOUND = {path.stem: dict(line.split('=', 1) for line in path.read_text().splitlines())
         for path in sorted(Path(TESTDATA, 'settings').glob('*.properties'))}
MORE = {'zookeeper.connect': 'zk:2181', 'broker.id': '1', 'security.inter.broker.protocol': 'SASL_SSL',
        'early.start.listeners': 'CONTROLLER', 'controller.quorum.bootstrap.servers': 'a:9093,b:9093',
        'inter.broker.listener.name': 'CONTROLLER', 'control.plane.listener.name': 'PLAINTEXT',
        'controller.quorum.auto.join.enable': 'true', 'advertised.listeners': 'CONTROLLER://a:9093',
        'log.retention.ms': '1000', 'log.retention.minutes': '5', 'log.retention.hours': '1', 'log.roll.ms': '1',
        'log.segment.bytes': '100000', 'log.cleaner.threads': '200', 'replica.fetch.wait.max.ms': '40000',
        'queued.max.request.bytes': '1000', 'log.cleanup.policy': 'compact,delete', 'compression.type': 'lz4',
        'compression.gzip.level': '9', 'log.cleaner.min.cleanable.ratio': '5e-1', 'delete.topic.enable': 'TRUE',
        'offsets.topic.replication.factor': '3', 'ssl.client.auth': 'required', 'log.retention.bytes': '+10'}

# KafkaConfig takes these, but no server gets far with them.
LATER = re.compile(r"the only voter|:99999|'process.roles': ' *'|bootstrap.servers': '[^']*;")


def slip(r, key, value):
    """Returns another value, or None for none."""
    items = value.split(',')
    n = r.randrange(len(items))
    item, cut = items[n], r.randrange(len(items[n]) + 1)
    changed = r.choice([[], [item, item], [item[:cut] + item[cut + 1:]], [item.swapcase()], [f' {item}'], [item, ''],
                        [re.sub(r'\d+$', r.choice(['', '0', '9092', '9093', '99999']), item)],
                        [re.sub(r'//.*:', r.choice(['//0.0.0.0:', '//[::]:', '//:', '//a_b:', '//a b:', '/a:']), item)]])
    return r.choice([None, r.choice([s.get(key) for s in SOUND.values()]), *[','.join(items[:n] + changed + items[n + 1:])] * 4,
                     r.choice(['', f'"{value}"', f'{value} # why', value.replace(',', ';'), '0', '-1', '1k', '2.0', '40000'])])


def trial(r):
    """Returns the name of sound settings, and the changes."""
    name, changes = r.choice(sorted(SOUND)), dict(r.sample(sorted(MORE.items()), r.choice([0, 0, 1])))
    for _ in range(r.choice([0, 1, 1, 1, 2]) if changes else r.choice([1, 1, 2])):
        key, value = r.choice(sorted({**SOUND[name], **changes}.items()) + 5 * sorted(changes.items()))
        changes[key] = slip(r, key, value or '')
    return name, changes


def bounds(r):
    """Kafka holds some numbers against others, or against limits that their definitions lack."""
    highest = {'SHORT': 2**15 - 1, 'INT': 2**31 - 1, 'LONG': 2**63 - 1, 'DOUBLE': 1000}
    rows = re.findall(r'{ "([\w.]+)", SETTING_(SHORT|INT|LONG|DOUBLE), [^,]+, ([^,]+), ([^,]+),',
                      Path(TESTDATA, '../libkmeta/record/settings.c').read_text())
    pairs = {(key, value) for key, kind, least, most in rows
             for value in (least, most, '-1', '0', '1', str(highest[kind])) if 'INFINITY' not in value}
    families = [sorted({key for key, *_ in rows if re.match(rf'group\.{group}\..*({words})', key)})
                for group in ('consumer', 'share', 'streams')
                for words in ('heartbeat|session.timeout', 'assignment', 'lock.duration', 'locks', 'delivery')]
    together = [dict(zip(keys, map(str, r.choices(values, k=len(keys)))))
                for keys in families if keys
                for values in [r.sample([2, 5, 20, 200, 3000, 20000, 50000, 70000], 2) for _ in range(60)]]
    return [('single', changes) for changes in [{key: value} for key, value in sorted(pairs)] + together]


def refusals(release, work, count):
    said = subprocess.run([*java(release), 'Takes.java', str(count)], cwd=work, check=True, capture_output=True, text=True)
    return [line[1:] for line in said.stdout.splitlines() if line.startswith('=')]


def main(count, seed, *releases):
    keep = [word.removeprefix('--keep=') for word in releases if word.startswith('--keep=')]
    releases = [word for word in releases if not word.startswith('--keep=')]
    r = random.Random(int(seed))
    trials = bounds(r) if count == 'bounds' else [trial(r) for _ in range(int(count))]
    with tempfile.TemporaryDirectory() as work:
        Path(work, 'Takes.java').write_text(JUDGE)
        for n, (name, changes) in enumerate(trials):
            Path(work, str(n)).write_text(''.join(f'{k}={v}\n' for k, v in {**SOUND[name], **changes}.items() if v is not None))
        kafka = {release.rpartition('.')[0]: refusals(release, work, len(trials)) for release in releases}
        said = subprocess.run([f'{COMMANDS}/kmeta-info', '-o', 'json', *(f'--config={n}' for n in range(len(trials)))],
                              cwd=work, check=False, stdout=subprocess.PIPE, text=True).stdout
    wrong, kept = 0, set()
    for n, ((name, changes), line) in enumerate(zip(trials, said.splitlines(), strict=True)):
        taking, named = [series for series in kafka if not kafka[series][n]], json.loads(line)['settings']['releases']
        if LATER.search(line + str(changes)):
            continue
        if count != 'bounds' or len(taking) < len(kafka):
            kept.add('\t'.join([','.join(taking), name, *(k if v is None else f'{k}={v}' for k, v in changes.items())]) + '\n')
        if differing := [series for series in kafka if (series in taking) != (series in named)]:
            wrong += 1
            print('BROKEN:', name, changes, *differing, kafka[differing[0]][n][:200] or json.loads(line)['settings']['findings'])
    for path in keep:
        Path(path).write_text(''.join(sorted(kept)))
    print(f'{len(trials) - wrong} of {len(trials)} settings held on {", ".join(releases)}')
    return wrong > 0


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
