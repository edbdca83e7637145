# SPDX-License-Identifier: Apache-2.0
"""A change has the same JSON by name and by ID, and two states are compared by name only without a common past."""
import shutil
import struct
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch, compact
from kit.commands import kmeta, kmeta_json
from kit.trials import lots

KINDS = {'feature', 'topic', 'config', 'quota', 'acl', 'scram'}
MEASURES = {'partitions', 'replicationFactor', 'partitionsPerFactor'}


def credential(user, iterations):
    return b'\x01\x0b\x00' + compact(user.encode()) + b'\x01' + compact(b'secret') * 3 + struct.pack('>i', iterations) + b'\x00'


def entities(lot):
    """Returns two records for each of some entities of every kind. A topic and an ACL cannot change."""
    for number in range(lot.randint(3, 6)):
        name, uuid, value = f'{lot.choice(("orders", "a b", "zoë"))}-{number}', lot.randbytes(16), lot.randint(1, 9999)
        yield [made.topic(name, uuid)] * 2
        yield [made.acl(lot.randbytes(16), 2, name, lot.choice((3, 4)), 'User:a', '*', lot.randint(2, 9), 3)] * 2
        yield [made.feature(f'feature.{number}', level) for level in (1, 2)]
        yield [made.config(2, name, 'retention.ms', str(value + more)) for more in (0, 1)]
        yield [made.quota(f'[["user", "{name}"], ["client-id", null]]', value + more) for more in (0, 1)]
        yield [credential(name, value + more) for more in (0, 1)]


def snapshot(name, records):
    shared = made.feature('metadata.version', 20), made.topic('both', b'\1' * 16)
    Path(name).write_bytes(made.checkpoint([], [*shared, *records], 1))
    return name


def as_by_name(change):
    return {**change, 'key': {key: None if key in ('id', 'topicId') else value for key, value in change['key'].items()}}


def without_extras(change):
    return {**change, 'key': {key: value for key, value in change['key'].items() if key != 'path'},
            'fields': {key: pair for key, pair in change['fields'].items() if key not in MEASURES}}


@pytest.mark.sweep
def test_each_kind_has_the_same_keys_and_pairs_by_name_and_by_id():
    for _, lot in lots(50):
        pairs = list(entities(lot))
        # The first three of each kind are added, removed and changed.
        sides = [(1,), (0,), (0, 1), *(lot.choice(((0,), (1,), (0, 1))) for _ in pairs)]
        files = [snapshot(f'{side}.checkpoint', [pair[side] for at, pair in enumerate(pairs) if side in sides[at // len(KINDS)]])
                 for side in (0, 1)]
        by_id, by_name = (kmeta_json('diff', *options, *files, statuses=(1,)) for options in ([], ['--by-name']))
        assert {each['entity'] for each in by_name} == KINDS
        assert sorted(map(str, map(without_extras, by_name))) == sorted(map(str, map(as_by_name, by_id)))
        assert [each['key']['path'] for each in by_name] == kmeta(
            'diff', '--by-name', '--name-only', *files, statuses=(1,)).stdout.splitlines()


def test_the_keys_lack_the_prefix():
    records = [made.topic('eu.orders', b'\2' * 16), made.partition(b'\2' * 16, 0, [1, 2], [1, 2], 0),
               made.config(2, 'eu.orders', 'retention.ms', '1'), made.acl(b'\3' * 16, 2, 'eu.ord', 4, 'User:a', '*', 3, 3)]
    topic, config, acl = kmeta_json('diff', '--by-name', '--prefix=eu.', snapshot('a.checkpoint', []),
                                    snapshot('b.checkpoint', records), statuses=(1,))
    assert topic['key'] == {'topic': 'orders', 'topicId': None, 'path': 'topics/orders'}
    assert topic['fields'] == {'partitions': [None, 1], 'replicationFactor': [None, 2]}
    assert (config['key']['resource'], acl['fields']['resourceName']) == ('orders', [None, 'ord'])


# ---- one cluster, or two ----

def life(number):
    uuid = bytes([number]) * 16
    return [made.broker(1, False, incarnation=number), made.topic('orders', uuid), made.partition(uuid, 0, [1], [1], 0)]


def write_log(name, values, time=TIME):
    made.write_metadata(Path(name), f'{0:020}.log', b''.join(
        batch([each], offset=at, time=time) for at, each in enumerate([made.feature('metadata.version', 20), *values])))


def summary(*words):
    return [' '.join(line.split()) for line in kmeta('diff', '--summary', *words, statuses=(1,)).stdout.splitlines()[1:]]


def test_two_backups_of_one_log_show_a_recreated_topic():
    write_log('monday', life(1))
    write_log('tuesday', [*life(1), made.remove_topic(b'\1' * 16), *life(2)])
    for name, offset in ('monday', 4), ('tuesday', 8):
        kmeta('recover', '--exact', '--force', name, f'--out={name}.checkpoint', statuses=(0, 1))
        shutil.copy(f'{name}.checkpoint', f'{name}/{METADATA}/{offset:020}-0000000001.checkpoint')
    files = sorted(map(str, Path().glob('*/*/*.checkpoint')))
    for operands in ('monday', 'tuesday'), ('tuesday@4', './tuesday/'), files, (files[0], 'tuesday'):
        assert '! orders deleted and recreated' in summary(*operands)
    assert summary('monday.checkpoint', 'tuesday.checkpoint')[0].startswith('~ cluster')


def test_nodes_of_two_clusters_have_no_line_for_their_ids():
    write_log('old', life(1))
    write_log('new', life(2), TIME + 1)
    assert summary('old', 'new') == summary('--only=brokers', 'old', 'new') == [
        '~ cluster the states share no ID, so they are compared by name']
    write_log('new', [*life(2), made.fence(1)], TIME + 1)
    assert summary('--only=brokers', 'old', 'new') == ['brokers', '~ 1 fenced']
