# SPDX-License-Identifier: Apache-2.0
"""Every result that is a directory follows the disks, whatever the form of the voters and the number of inputs."""
import json
import shutil
from pathlib import Path

import pytest
from kit.batches import METADATA
from kit.commands import TESTDATA, kmeta, kmeta_json, run, shell

DIRECTORY = 'Bb1' * 7 + 'A'
VOTERS = [[], ['--voters=keep'], ['--voters=static'], ['--voters=1'],
          [f'--voters=1@{DIRECTORY}@host:9093', f'--directory-id={DIRECTORY}']]


@pytest.fixture(autouse=True)
def node():
    """A single node of 4.4.0. After offset 99 it got a config, restarted, and handed out a block of producer IDs."""
    run('tar', '-xf', TESTDATA / 'cases/earlier-point-reuses-producer-ids/disks.tar.gz')


def counters(address):
    """Returns the next producer ID, and the leader epoch of each partition."""
    state = kmeta_json('image', address)[0]
    return state['nextProducerId'], {
        (name, number): partition['leaderEpoch'] for name, topic in state['topics'].items()
        for number, partition in topic['partitions'].items()}


def make_backup():
    shutil.copytree(f'node/{METADATA}', f'backup/{METADATA}')
    cluster = Path('node/meta.properties').read_text().split('cluster.id=')[1].split()[0]
    Path('backup/fetch.json').write_text(json.dumps({'version': 1, 'clusterId': cluster}))


@pytest.mark.parametrize('voters', VOTERS, ids=str)
def test_an_earlier_point_keeps_the_latest_producer_ids_and_leader_epochs(voters):
    kmeta('recover', '--out=new', *voters, 'node@99')
    assert counters('new') == counters('node') != counters('node@99')
    assert 'max.message.bytes' not in kmeta('configs', 'new').stdout


def test_the_node_can_start_after_the_script_of_an_earlier_point():
    shell('kmeta recover --out=new -o sh node@99 >new.sh; sh new.sh check node; sh new.sh node')
    kmeta('verify', '--before-start', '--static-voters=1', 'node')


@pytest.mark.parametrize('voters', VOTERS, ids=str)
def test_a_backup_alone_gets_higher_producer_ids_and_leader_epochs(voters):
    make_backup()
    assert 'Brokers that keep running' in kmeta('recover', '--out=new', '--node-id=1', *voters, 'backup', statuses=(1,)).stdout
    (next_id, epochs), (old_id, old_epochs) = counters('new'), counters('node')
    assert next_id > old_id + 10**9 and all(epochs[key] > epoch + 1000 for key, epoch in old_epochs.items())


def test_new_voters_beside_running_brokers_get_higher_producer_ids_but_the_same_leader_epochs():
    make_backup()
    said = kmeta('recover', '--exact', '--out=new', '--node-id=1', '--voters=static', 'backup', statuses=(1,)).stdout
    assert 'Compare them first: see "Brokers that keep running"' in said
    (next_id, epochs), (old_id, old_epochs) = counters('new'), counters('node')
    assert next_id > old_id + 10**9 and epochs == old_epochs


@pytest.mark.parametrize('words', [['--exact', '--out=new'], ['--out=new.checkpoint']], ids=str)
def test_an_exact_copy_and_a_file_keep_the_earlier_state(words):
    kmeta('recover', *words, 'node@99', statuses=(0, 1))
    assert counters(words[-1].removeprefix('--out=')) == counters('node@99')
