# SPDX-License-Identifier: Apache-2.0
"""A printed meta.properties has the broker's registered directory ID, but only on the disk that had it."""
import re
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.cases import unpack_case
from kit.commands import kmeta, kmeta_json, shell
from kit.person import summary_in

REGISTERED = 'yvDQ_o9WpsZu1uz467iuGA'


@pytest.fixture(autouse=True)
def cleaned_node(own_directory):
    """systemd-tmpfiles has removed meta.properties, and each partition.metadata."""
    unpack_case('written-properties-lack-the-directory-id')


def writes(*inputs):
    return [step['command'] for step in summary_in(kmeta('info', '--json', *inputs, statuses=(1,)))['steps']
            if 'node.id=1' in (step['command'] or '')]


def printed_ids(*inputs):
    assert writes(*inputs)
    return re.findall(r'directory\.id=([\w-]+)', str(writes(*inputs)))


def other_disk(node, has_partitions):
    made.write_node(Path('other'), node, b'other'.ljust(16))
    if has_partitions:
        Path('node/orders-0').rename('other/orders-0')


def test_the_only_registered_directory():
    assert kmeta_json('image', 'node')[0]['brokers']['1']['logDirs'] == [REGISTERED]
    shell(*writes('node'))
    assert f'directory.id={REGISTERED}\n' in Path('node/meta.properties').read_text()


def test_a_disk_without_partitions_may_be_another():
    other_disk(2, True)
    shutil.rmtree('node/payments-0')
    assert printed_ids('node') == printed_ids('node', 'other') == []


def test_one_of_several_registered_directories_is_unknown():
    with Path('node', METADATA, f'{0:020}.log').open('ab') as segment:
        segment.write(batch([made.broker(1, False, b'one'.ljust(16), b'two'.ljust(16))], offset=75))
    assert printed_ids('node') == []


@pytest.mark.parametrize(('node', 'has_partitions', 'ids'), [(1, True, []), (1, False, [REGISTERED]), (2, True, [REGISTERED])])
def test_another_disk_with_partitions_may_be_the_registered_one(node, has_partitions, ids):
    other_disk(node, has_partitions)
    assert printed_ids('node', 'other') == ids


def test_a_disk_without_an_owner_may_be_the_registered_one():
    other_disk(2, True)
    Path('other/meta.properties').unlink()
    assert printed_ids('node', 'other') == []


def test_no_id_is_given_twice():
    other_disk(1, False)
    shell(f'sed -i s/^directory.id=.*/directory.id={REGISTERED}/ other/meta.properties')
    assert printed_ids('node', 'other') == []
    shutil.rmtree('other')
    assert printed_ids('node') == [REGISTERED]


def test_a_config_says_whose_a_directory_without_any_id_is():
    unpack_case('broker-without-properties-gets-a-new-directory-id')
    said = kmeta('--config=broker.properties', 'broker', 'controller', statuses=(1,)).stdout
    assert 'directory.id=ZyalYsTNroKf43HqM4RRlA' in said and 'kafka-storage.sh' not in said
