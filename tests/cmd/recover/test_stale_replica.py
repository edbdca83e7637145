# SPDX-License-Identifier: Apache-2.0
"""The only in-sync replica of orders-0 is on broker 1's second disk. Broker 2 has an out-of-sync replica."""
import shutil
from pathlib import Path

import pytest
from kit import made
from kit.commands import TESTDATA, kmeta, kmeta_json, run

WARNING = 'warning: no in-sync replica is left for orders-0'


@pytest.mark.parametrize('producer', [-1, 1], ids=['current state', 'outdated state'])
@pytest.mark.parametrize(('records', 'pattern', 'is_elected'), [(0, 'node-*', False), (3, 'node-*', True), (3, '*', False)])
def test_a_stale_replica_leads_only_with_records_and_a_warning(records, pattern, is_elected, producer):
    shutil.copytree(TESTDATA / 'cases/recover-elects-an-empty-stale-replica/in', 'in')
    Path(f'in/node-2/orders-0/{0:020}.log').write_bytes(b''.join(made.message(offset, 0, producer) for offset in range(records)))
    done = kmeta('recover', '--quiet', '--out=new', *sorted(Path('in').glob(pattern)))
    assert (kmeta_json('image', 'new')[0]['topics']['orders']['partitions']['0']['leader'] == 2) == is_elected
    assert (WARNING in done.stdout + done.stderr) == is_elected
    run('sh', 'new/check.sh', *Path('in').iterdir(), statuses=(0 if pattern == '*' else 2,))


def test_a_stale_leader_is_a_risk_while_the_disks_of_another_replica_are_not_given():
    shutil.copytree(TESTDATA / 'cases/recover-elects-an-empty-stale-replica/in', 'in')
    Path(f'in/node-2/orders-0/{0:020}.log').write_bytes(made.message(0, 0, -1))
    said = kmeta('recover', '--out=new', '--keep-brokers=2', 'in/node-2', 'in/node-9', statuses=(1,)).stdout
    assert 'at risk: an out-of-sync replica that may be missing records will become leader of orders-0' in said


@pytest.mark.parametrize('is_new', [False, True])
def test_an_empty_stale_replica_leads_only_if_the_broker_has_none_of_its_disks(is_new):
    shutil.copytree(TESTDATA / 'cases/recover-elects-an-empty-stale-replica/in', 'in')
    shutil.rmtree('in/node-1/audit-0')
    shutil.rmtree(f'in/node-1/{made.METADATA}')
    if is_new:
        shutil.rmtree('in/node-1')
        made.write_node(Path('in/node-1'), 1, b'new'.ljust(16))
    done = kmeta('recover', '--out=new', *sorted(Path('in').glob('node-*')))
    assert (kmeta_json('image', 'new')[0]['topics']['orders']['partitions']['0']['leader'] == 2) == is_new
    assert (WARNING in done.stdout) == is_new
