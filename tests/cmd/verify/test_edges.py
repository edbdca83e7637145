# SPDX-License-Identifier: Apache-2.0
"""kmeta verify on the smallest logs and directories that meet one of its rules."""
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch, moved, split
from kit.commands import kmeta_json

NODE, TOPIC = Path('node'), bytes([7]) * 16
START = [made.feature('metadata.version', 14), made.broker(1, False)]


def findings(*paths):
    return {each['code']: each['message'] for each in kmeta_json('verify', *paths, statuses=(0, 1, 2))
            if each.get('severity') in ('error', 'warning')}


def test_a_first_segment_may_have_a_single_record():
    for offset, value in enumerate(START):
        made.write_metadata(NODE, f'{offset:020}.log', batch([value], offset=offset))
    assert findings(NODE / METADATA) == {}


@pytest.mark.parametrize(('name', 'value', 'starts'), [
    ('retention.ms', 'abc', False), ('retention.ms', ' -1', True), ('preallocate', 'yes', False), ('preallocate', 'TRUE', True),
    ('min.cleanable.dirty.ratio', 'half', False), ('min.cleanable.dirty.ratio', '.5', True), ('compression.type', 'new', True),
    ('min.cleanable.dirty.ratio', '0x1p-1', True), ('min.cleanable.dirty.ratio', 'NaN', True), ('retention.ms', '0x10', False),
    ('retention.ms', '\uff11\uff10', True), ('retention.ms', '[hidden]', True), ('retention.ms', '${env:MS}', True),
    pytest.param('min.cleanable.dirty.ratio', '0' * 254 + 'e0', True, id='long')])
def test_a_broker_parses_the_configs_of_topics(name, value, starts):
    made.write_node(NODE, 1)
    made.write_metadata(NODE, f'{0:020}.log', batch([*START, made.topic('t', TOPIC), made.partition(TOPIC, 0, [1], [1], 0),
                                                     made.config(2, 't', name, value)]))
    summary = kmeta_json('verify', '--role=broker', NODE, statuses=(int(not starts),))[-1]['summary']
    assert summary['brokerStarts'] == starts and (f"{name} of topic t is '{value}'" in summary['verdict']) != starts


def test_partitions_are_numbered_without_a_gap():
    partitions = [made.partition(TOPIC, number, [1], [1], 0) for number in (0, 2)]
    made.write_metadata(NODE, f'{0:020}.log', batch([*START, made.topic('t', TOPIC), *partitions]))
    assert findings(NODE / METADATA)['odd-value'].endswith('not numbered 0 to 1')


@pytest.mark.parametrize('epoch, codes', [(1, ['odd-value']), (2, [])])
def test_an_epoch_has_one_leader(epoch, codes):
    made.write_metadata(NODE, f'{0:020}.log', made.control_batch([made.leader_change(1, [1, 2])], 0, 1) + batch(START, offset=1) +
                        made.control_batch([made.leader_change(2, [1, 2])], 3, epoch))
    assert [*findings(NODE / METADATA)] == codes


@pytest.mark.parametrize('text, code', [('version=1\nnode.id=x\n', 'bad-properties'), ('version=9\n', 'unknown-version'),
                                        (None, 'no-properties')])
def test_meta_properties_of_a_directory_with_only_partitions(text, code):
    NODE.mkdir()
    made.write_folder(NODE / 't-0', TOPIC, {})
    if text:
        (NODE / 'meta.properties').write_text(text)
    assert code in findings(NODE)


def test_a_gap_in_an_old_snapshot_is_not_why_a_start_fails():
    """A snapshot numbers its own records, so its gap may seem to precede the record of the log that stops Kafka."""
    values = [*START, *[made.NO_OP] * 9, made.partition_leader(TOPIC, 0, 1)]
    *body, footer = split(made.checkpoint([], START + [made.NO_OP] * 3, 1))
    made.write_node(NODE, 1)
    made.write_metadata(NODE, f'{0:020}.log', b''.join(batch([value], offset=offset) for offset, value in enumerate(values)))
    made.write_metadata(NODE, f'{3:020}-{1:010}.checkpoint', made.checkpoint([], START, 1))
    verdict = kmeta_json('verify', NODE, statuses=(1,))[-1]['summary']['verdict']
    made.write_metadata(NODE, f'{2:020}-{1:010}.checkpoint', moved(body, 0) + moved([footer], 2))
    assert kmeta_json('verify', NODE, statuses=(1,))[-1]['summary']['verdict'] == verdict
