# SPDX-License-Identifier: Apache-2.0
"""Once the log has records, only the voters of the snapshot at offset 0 count.

In the stored cases of 4.4.0, node 1 led with --release-version 4.1, and node 3 was formatted with the newest levels."""
import os
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch, batches
from kit.cases import unpack_case
from kit.commands import kmeta, kmeta_json, shell

FORMAT, SEGMENT = f'{0:020}-{0:010}.checkpoint', f'{0:020}.log'
LEVEL = made.feature('metadata.version', 27)


@pytest.fixture
def cluster():
    unpack_case('format-options-shown-as-cluster-state')


def features(path):
    return kmeta_json('image', path)[0].get('features', {})


def make_node(options, records):
    made.write_node(Path('node'), 1)
    made.write_metadata(Path('node'), FORMAT, made.checkpoint([], options, 0))
    made.write_metadata(Path('node'), SEGMENT, made.control_batch([made.leader_change(1, [1])], 0, 1) +
                        batch(records, offset=1, epoch=1))


@pytest.mark.parametrize('command', [
    'kmeta image --json node-3', 'cat node-3/*/*.checkpoint node-3/*/*.log | kmeta image --json -',
    'kmeta recover -q --voters=static --out=new node-3 && kmeta image --json new'])
def test_the_state_has_the_features_of_the_first_leader(cluster, command):
    assert shell(f'{command} | jq -r ".features | keys[]"').stdout.split() == sorted(features('node-1'))


def test_the_nodes_agree(cluster):
    kmeta('diff', 'node-1', 'node-3')
    kmeta('verify', 'node-1', 'node-2', 'node-3')
    assert 'share.version' not in kmeta('history', 'node-3', 'features').stdout


def test_a_later_snapshot_matches_the_log():
    unpack_case('format-options-make-a-controller-damaged')
    for words in 'verify', 'verify --before-start', 'info':
        kmeta(*words.split(), 'node')


def test_the_options_show_until_the_log_has_records(cluster):
    os.truncate(f'node-3/{METADATA}/{SEGMENT}', 0)
    os.remove(f'node-3/{METADATA}/leader-epoch-checkpoint')
    assert 'share.version' in features('node-3')


def test_only_a_repair_uses_the_options_if_the_log_has_no_level(cluster):
    second = [*batches(Path('node-1', METADATA))][1]
    os.truncate(second.path, second.position)
    shell('rm -f node-1/*/*.snapshot')
    assert not features('node-1') and not kmeta_json('info', 'node-1')[0]['metadataVersion']
    kmeta('verify', '--before-start', 'node-1')
    kmeta('recover', '--voters=1', '--out=new', 'node-1')
    kmeta('recover', '--out=unmerged', 'node-1')
    assert 'metadata.version' in features('new') and features('unmerged') == features('new')


@pytest.mark.parametrize('record', [made.topic('orders', b'o' * 16), made.broker(1, True)], ids=['topic', 'broker'])
def test_a_snapshot_with_topics_or_brokers_stays_whole(record):
    make_node([LEVEL, record], [made.topic('later', b'l' * 16)])
    assert 'metadata.version' in features('node')


def test_bootstrap_acls_are_not_applied_twice():
    acls = [made.acl(b'%016d' % number, 2, f'topic-{number}', 3, 'User:alice', '*', 3, 3) for number in range(500)]
    make_node([LEVEL, *acls], [LEVEL, *acls[:3]])
    assert len(kmeta_json('image', 'node')[0]['acls']) == 3
    for words in 'verify', 'verify --before-start', 'info':
        kmeta(*words.split(), 'node')


def test_the_guard_passes_a_log_without_bootstrap_records():
    make_node([LEVEL], [made.topic('later', b'l' * 16)])
    kmeta('verify', '--before-start', '--release=4.3', 'node')


def test_an_emptied_first_segment_does_not_bring_the_options_back():
    make_node([LEVEL], [LEVEL])
    made.write_metadata(Path('node'), SEGMENT, b'')
    assert 'metadata.version' in features('node@start')
    made.write_metadata(Path('node'), f'{2:020}.log', batch([LEVEL], offset=2, epoch=1))
    assert 'metadata.version' not in features('node@start')
