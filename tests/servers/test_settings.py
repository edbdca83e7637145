# SPDX-License-Identifier: Apache-2.0
"""Puts slips into valid settings, and compares the releases that kmeta names with those whose KafkaConfig takes them.

KEEP gets Kafka's verdicts, as testdata/settings has them."""
import random
import re
from pathlib import Path

import pytest
from choices import KEEP, RELEASES
from kit.commands import TESTDATA, kmeta_json, run
from kit.java import QUIET, java
from kit.trials import SEED
from logins import write_properties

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
        'offsets.topic.replication.factor': '3', 'ssl.client.auth': 'required', 'log.retention.bytes': '+10',
        'cordoned.log.dirs': '*', 'group.coordinator.rebalance.protocols': 'classic,consumer'}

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
    source = Path(TESTDATA, '../libkmeta/core/record/settings.c').read_text()
    numbers = {name: rule
               for name, *rule in re.findall(r'(\w+) = { SETTING_(SHORT|INT|LONG|DOUBLE), [^,]+, ([^,]+), ([^,]+),', source)}
    rows = [(key, *numbers[rule]) for key, rule in re.findall(r'{ "([\w.]+)", .*&(\w+)', source) if rule in numbers]
    pairs = {(key, value) for key, kind, least, most in rows
             for value in (least, most, '-1', '0', '1', str(highest[kind])) if 'INFINITY' not in value}
    families = [sorted({key for key, *_ in rows if re.match(rf'group\.{group}\..*({words})', key)})
                for group in ('consumer', 'share', 'streams')
                for words in ('heartbeat|session.timeout', 'assignment', 'lock.duration', 'locks', 'delivery')]
    together = [dict(zip(keys, map(str, r.choices(values, k=len(keys)))))
                for keys in families if keys
                for values in [r.sample([2, 5, 20, 200, 3000, 20000, 50000, 70000], 2) for _ in range(60)]]
    return [('single', changes) for changes in [{key: value} for key, value in sorted(pairs)] + together]


def verdicts(r):
    return [trial(r) for _ in range(4000)]


def refusals(release, count):
    Path('Takes.java').write_text(JUDGE)
    return re.findall('(?m)^=(.*)', run(*java(release), QUIET, 'Takes.java', count).stdout)


@pytest.mark.parametrize('make_trials', [verdicts, bounds])
def test_releases_that_take_settings(make_trials):
    trials, wrong, kept = make_trials(random.Random(SEED)), [], set()
    files = [write_properties(str(n), {**SOUND[name], **changes}) for n, (name, changes) in enumerate(trials)]
    kafka = {release.rpartition('.')[0]: refusals(release, len(trials)) for release in sorted(RELEASES)}
    answers = kmeta_json('info', *(f'--config={file.name}' for file in files), statuses=None)
    for n, ((name, changes), answer) in enumerate(zip(trials, answers, strict=True)):
        if LATER.search(f'{answer} {changes}'):
            continue
        taking = [series for series in kafka if not kafka[series][n]]
        if make_trials is verdicts or len(taking) < len(kafka):
            kept.add('\t'.join([','.join(taking), name, *(k if v is None else f'{k}={v}' for k, v in changes.items())]) + '\n')
        wrong += [f'{series} {name} {changes}: {kafka[series][n] or answer["settings"]["findings"]}' for series in kafka
                  if (series in taking) != (series in answer['settings']['releases'])]
    if KEEP:
        (KEEP / f'{make_trials.__name__}.txt').write_text(''.join(sorted(kept)))
    assert not wrong, '\n'.join(wrong)
