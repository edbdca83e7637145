# SPDX-License-Identifier: Apache-2.0
"""Walks the filters by the commands, and holds each answer against a short model of the rules in kmeta(1)."""
import csv
import json
import re
import shutil
from fnmatch import fnmatchcase
from pathlib import Path
from typing import NamedTuple

from kit import made
from kit.batches import TIME, batch
from kit.commands import kmeta, kmeta_json
from kit.trials import lots, told

TOPIC, GROUP, BROKER, LITERAL, PREFIXED = 2, 3, 4, 3, 4
GROUP_CONFIG = 32
BROKERS = (1, 2, 3)
# The second name has the form of an id.
NAMES = ('orders', 'inventory-db-changelog', 'orders2', 'pay')
PREAMBLE = [made.feature('metadata.version', 20)]


class Record(NamedTuple):
    value: bytes
    kind: str
    name: str = None  # of the topic that it belongs to
    id: str = None  # of the topic that has this name at that moment
    brokers: tuple = ()
    covers: str = None  # a pattern for the topics that an ACL applies to


# ---- the log ----

def records_of_topic(dice, name, uuid):
    owner = {'name': name, 'id': made.text_of(uuid)}
    yield Record(made.topic(name, uuid), 'topic', **owner)
    for number in range(dice.randint(1, 2)):
        replicas = dice.sample(BROKERS, 2)
        yield Record(made.partition(uuid, number, replicas, replicas, 0), 'partition', brokers=tuple(replicas), **owner)
    yield Record(made.config(TOPIC, name, 'retention.ms', '5'), 'config', **owner)
    yield Record(made.config(GROUP_CONFIG, name, 'consumer.heartbeat.interval.ms', '5000'), 'config')
    for kind, resource, pattern in ((TOPIC, name, LITERAL), (GROUP, name, LITERAL), (TOPIC, name[:3], PREFIXED)):
        value = made.acl(dice.randbytes(16), kind, resource, pattern, f'User:{uuid.hex()}', '*', 3, 3)
        if kind == TOPIC and pattern == LITERAL:
            yield Record(value, 'acl', **owner)
        else:
            yield Record(value, 'acl', covers=f'{resource}*' if kind == TOPIC else None)


def make_log(dice):
    """Record n has the offset n, and is n seconds after the first."""
    log = [Record(value, 'feature') for value in PREAMBLE]
    log += [Record(made.broker(node, False), 'broker', brokers=(node,)) for node in BROKERS]
    log.append(Record(made.config(BROKER, '2', 'log.cleaner.threads', '2'), 'config', brokers=(2,)))
    log.append(Record(made.acl(dice.randbytes(16), TOPIC, '*', LITERAL, 'User:all', '*', 3, 3), 'acl', covers='*'))
    for name in dice.sample(NAMES, len(NAMES)):
        log += records_of_topic(dice, name, b'\x10' + dice.randbytes(15))
    shutil.rmtree('node', ignore_errors=True)
    made.write_node(Path('node'), 1)
    made.write_metadata(Path('node'), f'{0:020}.log', b''.join(
        batch([record.value], offset=offset, time=TIME + offset * 1000) for offset, record in enumerate(log)))
    return log


# ---- the model ----

class Choice(NamedTuple):
    topics: list
    not_topics: list
    brokers: list

    def words(self, dice):
        """Values of one option add up, whether they stand in one list or not."""
        for option, values in zip(('topic', 'not-topic', 'broker'), self):
            lists = [values] if dice.random() < .5 else [[value] for value in values]
            yield from (f'--{option}=' + ','.join(map(str, each)) for each in lists if each)

    def takes(self, record, log=()):
        """With a log, also the ACLs that apply to a chosen topic of it."""
        applies = any(record.covers and is_named(each, self.topics) and fnmatchcase(each.name, record.covers) for each in log)
        return ((not self.topics or is_named(record, self.topics) or applies) and not is_named(record, self.not_topics) and
                (not self.brokers or bool(set(record.brokers) & set(self.brokers))))


def is_named(record, words):
    return record.name is not None and any(word == record.id or fnmatchcase(record.name, word) for word in words)


def choose(dice, log):
    words = [*NAMES, 'ord*', *(record.id for record in log if record.kind == 'topic')]
    return Choice(*(dice.sample(values, dice.choice(counts)) for values, counts in
                    ((words, (0, 1, 1, 2)), (words, (0, 0, 1)), (BROKERS, (0, 0, 0, 1, 2)))))


def choose_range(dice, log):
    """Returns options and the offsets that they mean. A time is that of a record, which both ends include."""
    first, last = sorted(dice.sample(range(1, len(log)), 2))
    return dice.choice((
        ([], range(len(log))),
        ([f'--since={first}', f'--until={last}'], range(first, last)),
        ([f'--since=@{TIME + first * 1000}', f'--until=@{TIME + last * 1000}'], range(first, last + 1)),
    ))


# ---- the commands ----

def rows(table, *words):
    return list(csv.DictReader(kmeta(table, '-o', 'csv', *words, 'node', statuses=(0, 1)).stdout.splitlines()))


def check_records(log, choice, words, offsets):
    def known_at(offset):
        """A prefix applies to a topic that is chosen by its ID only once the ID has a name."""
        return [each for at, each in enumerate(log)
                if at < offset or log[offset].covers == '*' or is_named(each._replace(id=None), choice.topics)]

    wanted = [offset for offset in offsets if choice.takes(log[offset], known_at(offset))]
    # History needs at least one option.
    for command in ('dump', 'history') if words else ('dump',):
        assert [line['offset'] for line in kmeta_json(command, *words, 'node', statuses=(0, 1))] == wanted, command
    printed = kmeta('dump', *words, 'node', statuses=(0, 1)).stdout
    assert [int(line.split()[0]) for line in printed.splitlines()] == wanted
    assert json.loads(kmeta('stat', '--json', *words, 'node', statuses=(0, 1)).stdout)['records'] == len(wanted)


def check_diff(log, choice, words, offsets):
    chosen = [log[offset] for offset in offsets if offset and choice.takes(log[offset], log)]
    sides = [f'node@{max(offsets[0], 1)}', f'node@{offsets[-1] + 1}']
    changes = [line['entity'] for line in kmeta_json('diff', *words, *sides, statuses=(0, 1)) if 'entity' in line]
    assert sorted(changes) == sorted(record.kind for record in chosen)
    if not choice.brokers:
        script = kmeta('diff', '-o', 'sh', *words, f'node@{len(PREAMBLE) + len(BROKERS)}', 'node', statuses=(0, 1)).stdout
        created = re.findall(r'run kafka-topics --create --topic=(\S+)', script)
        assert set(created) == {each.name for each in log if each.name and choice.takes(each)}
        assert len(re.findall(r'\tacl acls/\S+ add', script)) == sum(each.kind == 'acl' and choice.takes(each) for each in log)


def check_tables(log, choice, words):
    chosen = [record for record in log if choice.takes(record)]
    partitions = [each.name for each in chosen if each.kind == 'partition']
    assert sorted(row['topic'] for row in rows('partitions', *words)) == sorted(partitions)
    assert len(rows('configs', *words)) == sum(each.kind == 'config' for each in chosen)
    if choice.brokers:
        return
    names = {each.name for each in chosen if each.kind == 'topic'}
    assert {row['topic'] for row in rows('topics', *words)} == names
    named = {each.name for each in log if is_named(each, choice.topics)}
    applying = [each for each in log if each.covers and any(fnmatchcase(name, each.covers) for name in named)]
    assert len(rows('acls', *words)) == sum(each.kind == 'acl' for each in chosen) + len(applying)


def test_each_filter_means_the_same_in_every_command():
    for number, dice in lots(120):
        log = make_log(dice)
        choice = choose(dice, log)
        words, (limits, offsets) = list(choice.words(dice)), choose_range(dice, log)
        with told(number, [*words, *limits]):
            check_records(log, choice, [*words, *limits], offsets)
            check_diff(log, choice, words, offsets)
            check_tables(log, choice, words)


# ---- what the model's logs do not have ----

def write_records(values, first=0):
    made.write_metadata(Path('node'), f'{first:020}.log', b''.join(
        batch([value], offset=first + index, time=TIME + index) for index, value in enumerate(values)))


def test_an_id_stands_for_the_name_only_while_its_topic_exists():
    old, new = b'\x10' * 16, b'\x20' * 16
    setting = made.config(TOPIC, 'orders', 'retention.ms', '5')
    write_records([made.topic('orders', old), setting, made.remove_topic(old), made.topic('orders', new), setting])
    for command in ('dump', 'history'):
        for uuid, offsets in ((old, {0, 1, 2}), (new, {3, 4})):
            assert {line['offset'] for line in kmeta_json(command, f'--topic={made.text_of(uuid)}', 'node')} == offsets


def test_records_of_a_topic_whose_name_is_unknown_are_counted():
    uuid = b'\x10' * 16
    write_records([made.partition_leader(uuid, 0, 1)] * 3, first=100)
    for option in ('--topic=orders', '--not-topic=orders'):
        for command in ('dump', 'stat'):
            assert '3 records' in kmeta(command, option, 'node', statuses=(0, 1, 2)).stderr
    assert not kmeta('dump', '--partition=0', 'node').stderr


def test_a_changed_acl_that_applies_by_a_prefix_is_shown():
    write_records([made.topic('orders', b'\x10' * 16), made.acl(b'\x11' * 16, TOPIC, 'ord', PREFIXED, 'User:a', '*', 3, 3)])
    for words in (['diff', 'node@1', 'node'], ['history', '--since=1', 'node']):
        done = kmeta(*words, '--json', '--topic=orders', statuses=(0, 1))
        assert 'User:a' in done.stdout and not done.stderr


def test_tables_sort_numbers_and_find_leaders_that_are_not_preferred():
    uuids = {name: name.encode() * 16 for name in 'abc'}
    write_records([value for (name, uuid), retention, isr in zip(uuids.items(), ('900', '10000', '-1'), ([1, 2], [2, 1], [1]))
                   for value in (made.topic(name, uuid), made.partition(uuid, 0, [1, 2], isr, 0),
                                 made.config(TOPIC, name, 'retention.ms', retention))])
    assert [row['value'] for row in rows('configs', '--sort=value')] == ['-1', '900', '10000']
    assert [row['topic'] for row in rows('partitions', '--not-preferred')] == ['b']
    assert [list(row.values()) for row in rows('partitions', '--columns=topic,leaderEpoch')] == [[name, '0'] for name in 'abc']


def test_the_counts_of_a_diff_say_which_partitions_differ_only_in_epochs():
    uuid = b'\x10' * 16
    write_records([made.topic('orders', uuid), *(made.partition(uuid, 0, [1, 2], [1, 2], epoch) for epoch in (0, 1))])
    assert '"onlyEpochsOrOrder":1' in kmeta('diff', '--stat', '--json', 'node@2', 'node', statuses=(1,)).stdout
