# SPDX-License-Identifier: Apache-2.0
"""Replaces a broker's disk, types what --before-start, the first screen and the script print, and counts the records."""
import re
import shlex
import shutil
from pathlib import Path

import pytest
from kit.client import until
from kit.cluster import Cluster
from kit.commands import wait_for

VICTIM = 13
TWO_BROKERS = {1: 'controller', 12: 'broker', VICTIM: 'broker'}


class WithMetadataVolume(Cluster):
    def directories(self, node):
        own = self.settings[node].get('metadata.log.dir')
        return [*([Path(own)] if own else []), *super().directories(node)]


def guard(c, node, status):
    said = c.kmeta('verify', '--before-start', f'--release={c.release}', c.write_settings(node), statuses=(status,))
    print(said)
    return said


def commands_in(text, pattern=''):
    return re.findall(rf'^    (.*{pattern}.*)', text, re.MULTILINE)


def replace_disk(c, number, node=VICTIM):
    """Returns what the guard says once the new disk is formatted."""
    shutil.rmtree(c.directories(node)[number])
    c.format('--ignore-formatted', nodes=[node])
    return guard(c, node, 1)


def is_cleared(c, node):
    return c.json('verify', '--before-start', f'--ask-quorum={c.addresses()}', '--timeout=5s',
                  c.write_settings(node))['summary']['verdict'].startswith('ready')


def waiting_partitions(c, said, node=VICTIM):
    c.start(c.settings.keys() - {node})
    c.await_fencing(node)
    c.await_metadata()
    if 'kafka-topics.sh' not in said:
        return not is_cleared(c, node)
    everything, listed = (c.shell(command, SERVER=c.client.addresses(), statuses=(0, 1)).stdout
                          for command in commands_in(said, 'kafka-topics.sh'))
    assert everything.count('Leader: ') == len(c.client.partitions(internal=True))
    assert len(listed.splitlines()) == sum(each.leader < 0 for each in c.client.partitions(internal=True).values())
    assert is_cleared(c, node) == (not listed)
    return listed


def all_directories(c):
    return [path.name for node in c.settings for path in c.directories(node)]


def ask_about_all_nodes(c, *more):
    c.shut_down(c.brokers)
    c.shut_down(c.controllers)
    screen = c.kmeta(*all_directories(c), *more, statuses=(1,))
    print(screen)
    return screen


def recover_from_all_nodes(c, *more):
    recover, check, install = commands_in(ask_about_all_nodes(c, *more))
    c.shell_as_kafka(recover, statuses=(0, 1))
    c.shell_as_kafka(check)
    left = c.shell_as_kafka(install).stdout
    print(left)
    for command in commands_in(left, '# on node'):
        left = c.shell_as_kafka(command, int(re.search(r'# on node (\d+)', command)[1])).stdout
    order = [*map(int, re.findall(r'\d+', re.search(r'^first: start (.*)', left, re.MULTILINE)[1]))]
    for node in order:
        c.shell_as_kafka(f'sh new/check.sh {shlex.quote(str(c.directory(node)))}')
        guard(c, node, 0)
    c.start(order)
    for command in commands_in(left, 'release.sh'):
        c.shell(command, BROKER=c.client.addresses(), MAY_DELETE='yes')


def expect_all_records(c):
    assert c.running == set(c.settings)
    c.client.await_isr()
    print(len(c.client.expect_all_records()), 'records were read')


def serve(c):
    c.begin().client.create('orders', partitions=4)
    c.client.write('orders')
    c.client.await_isr()
    c.await_watermarks()


def awaited_broker(c):
    """Kafka waits for the broker that it happens to fence last."""
    c.start([1])
    for node in c.brokers:
        c.await_fencing(node)
    partition = c.json('image', c.addresses())['topics']['orders']['partitions']['0']
    return (partition['isr'] or partition['eligibleLeaderReplicas'])[0]


@pytest.mark.parametrize('way', ['steps', 'first screen', 'no steps'])
def test_a_data_disk_dies_in_a_power_cut(release, way):
    if release < '4':
        pytest.skip('Kafka 3.9 fences no broker until the first is back, and elects that one')
    c = WithMetadataVolume(release, TWO_BROKERS)
    for node in c.brokers:
        c.set({'metadata.log.dir': c.home / f'metadata-{node}'}, [node])
    last = awaited_broker(c.after(serve))
    said = replace_disk(c, 1, last)
    if way == 'first screen':
        said = c.kmeta(*c.directories(last), statuses=(1,))
        assert 'include the log directories of other brokers' in said
    assert waiting_partitions(c, said, last)
    if way != 'no steps':
        recover_from_all_nodes(c)
        expect_all_records(c)
    else:
        c.start([last])
        # If Kafka unfences the broker before it has assigned the new directory, only the next start elects it.
        if not wait_for(lambda: all(each.leader >= 0 for each in c.client.partitions().values()), 20):
            c.shut_down([last])
            c.start([last])
        c.client.await_isr()
        assert c.client.missing_in(c.client.read()) == c.client.acknowledged


def test_a_broker_crashes_and_loses_a_disk_while_the_others_run(release):
    c = Cluster(release, TWO_BROKERS)
    c.add_directory([VICTIM])
    serve(c)
    c.kill([VICTIM])
    assert not waiting_partitions(c, replace_disk(c, 1))
    c.start([VICTIM])
    c.client.await_isr()
    c.shut_down([12])
    c.client.expect_all_records()


def stop_victim_last(c):
    serve(c)
    for node in 12, VICTIM:
        c.shut_down([node])


def stopped_with_two_disks(release):
    c = Cluster(release, TWO_BROKERS)
    c.add_directory([VICTIM])
    return c.after(stop_victim_last)


def test_a_volume_is_dropped_from_the_config(release):
    c = stopped_with_two_disks(release)
    shutil.rmtree(c.directories(VICTIM)[1])
    c.set({'log.dirs': c.directory(VICTIM)}, [VICTIM])
    assert waiting_partitions(c, guard(c, VICTIM, 1))
    assert re.search(f'^first: before you start broker {VICTIM}.*--config', ask_about_all_nodes(c), re.MULTILINE)
    recover_from_all_nodes(c, f'--config={c.write_settings(VICTIM).name}')
    expect_all_records(c)


def test_the_backup_of_a_replaced_disk_is_among_the_inputs(release):
    c = stopped_with_two_disks(release)
    shutil.copytree(c.directory(VICTIM), c.home / 'backup')
    replace_disk(c, 0)
    config = f'--config={c.write_settings(VICTIM).name}'
    assert f'first: before you start broker {VICTIM}' in ask_about_all_nodes(c, 'backup')
    assert 'first: rerun kmeta without the backups' in ask_about_all_nodes(c, 'backup', config)
    c.kmeta('recover', '--voters=1', '--out=new', config, *all_directories(c), 'backup', statuses=(2,))
    recover_from_all_nodes(c, config)
    expect_all_records(c)


def test_the_first_disk_is_lost_with_the_metadata_log(release):
    c = stopped_with_two_disks(release)
    assert waiting_partitions(c, replace_disk(c, 0))
    recover_from_all_nodes(c)
    expect_all_records(c)


def test_the_first_of_three_replicas_is_the_shortest(release):
    c = Cluster(release, {**TWO_BROKERS, 11: 'broker'})
    c.add_directory([VICTIM])
    c.begin().client.create('orders', replicas=[[11, 12, VICTIM]] * 2)
    for node in 11, 12:
        c.client.await_isr()
        c.client.write('orders')
        c.shut_down([node])
    until(lambda: all(each.isrs == [VICTIM] for each in c.client.partitions().values()))
    c.shut_down([VICTIM])
    said = replace_disk(c, 1)
    assert waiting_partitions(c, said) and said.index('run kmeta on all nodes') < said.index('unclean election')
    recover_from_all_nodes(c)
    expect_all_records(c)
