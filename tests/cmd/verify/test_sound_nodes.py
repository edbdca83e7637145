# SPDX-License-Identifier: Apache-2.0
"""What is ordinary around a sound node raises no alarm."""
import re
import shutil
from pathlib import Path

import pytest
from kit.commands import TESTDATA, kmeta, kmeta_json
from kit.person import summary_in

CASES = TESTDATA / 'cases'
FIRST_DISK = CASES / 'first-disk-is-not-called-clean/data'


def test_the_first_directory_of_a_broker_has_a_clean_log_and_does_not_start_alone():
    assert kmeta('verify', FIRST_DISK).stdout.startswith('clean')
    assert 'run kmeta on all of its log directories' in kmeta(FIRST_DISK).stdout
    kmeta('verify', '--before-start', FIRST_DISK, statuses=(1,))


@pytest.mark.parametrize(('empty', 'is_volume'), [
    ('logs', False), ('tmp', False), ('node-1/config', False), ('node-', True), ('node-2', True), ('node-2-old', False),
    ('node-1/data', True), ('node-1/data12', True), ('node-1/dat', False), ('node-2/data0', True)])
def test_only_an_empty_directory_that_is_named_like_a_log_directory_is_a_lost_volume(empty, is_volume):
    shutil.copytree(TESTDATA / 'real/kraft-4.3-full/node-1', 'kafka/node-1/data1')
    Path('kafka', empty).mkdir(parents=True)
    said = kmeta('verify', 'kafka', statuses=(int(is_volume),)).stdout
    assert ('a volume is empty' in said) == is_volume


@pytest.mark.parametrize('command', ['info', 'verify'])
@pytest.mark.parametrize(('empty', 'is_volume'), [
    ('west', True), ('west/lost+found', True), ('logs', False), ('east/config', False)])
def test_beside_several_nodes_a_lost_volume_may_have_any_name(command, empty, is_volume):
    for node, name in (1, 'east'), (2, 'north'):
        shutil.copytree(TESTDATA / f'situations/healthy-quorum/node-{node}', f'kafka/{name}/data')
    Path('kafka', empty).mkdir(parents=True)
    assert ('a volume is empty' in kmeta(command, 'kafka', statuses=(int(is_volume),)).stdout) == is_volume


@pytest.mark.parametrize('command', ['info', 'verify'])
def test_an_empty_directory_beside_the_first_one_of_a_broker_may_be_its_lost_disk(command):
    shutil.copytree(FIRST_DISK, 'kafka/hdd')
    Path('kafka/ssd').mkdir()
    assert kmeta(command, 'kafka', statuses=(1,)).stdout.startswith('at risk')


def test_an_empty_directory_that_was_passed_is_a_lost_volume():
    Path('logs').mkdir()
    assert 'a volume is empty' in kmeta(TESTDATA / 'real/kraft-4.3-full/node-1', 'logs', statuses=(1,)).stdout


@pytest.mark.parametrize('command', ['info', 'verify'])
def test_the_leftovers_of_a_deleted_topic_need_no_recovery(command):
    done = kmeta(command, '--json', CASES / 'deleted-topic-blocks-the-start', statuses=(0, 1))
    assert not [step for step in summary_in(done).get('steps', []) if step['kind'].startswith('recover')]
    assert 'probably deleted' in done.stdout


@pytest.mark.parametrize(('other', 'is_leftover'), [('old-0', False), ('old-7', False), (f'old-0.{"0" * 32}-delete', True)])
def test_a_topic_that_two_brokers_have_is_no_leftover_unless_one_deletes_it(other, is_leftover):
    nodes = [shutil.copytree(CASES / 'deleted-topic-blocks-the-start/volume/kafka-log3', name) for name in 'ab']
    properties = Path('b/meta.properties')
    text = properties.read_text().replace('node.id=3', 'node.id=2')
    properties.write_text(re.sub(r'directory\.id=.*', f'directory.id={"A" * 20}bA', text))
    Path('b/old-0').rename(Path('b', other))
    found = kmeta_json('verify', *nodes, statuses=(0, 1, 2))
    codes = [each['code'] for each in found if each.get('file') == 'a/old-0']
    assert codes == ['leftover-partition' if is_leftover else 'stray-partition']
    if not is_leftover:
        said = kmeta(*nodes, statuses=(1,)).stdout
        assert said.startswith('at risk') and 'probably deleted' not in said


@pytest.mark.parametrize('name', ['voters', 'bootstrap.servers'])
@pytest.mark.parametrize(('entry', 'shown'), [('SSL://1@a:9093', 'SSL://1@a:9093'), ('SSL://1:pw@a', 'SSL://[hidden]'),
                                              ('SSL://1@pw@a', 'SSL://[hidden]'), ('SSL://u:p,w@a', 'SSL://[hidden]')])
def test_a_mistyped_voter_is_shown_and_a_login_is_not(name, entry, shown):
    shutil.copytree(CASES / 'backup-counts-as-a-live-disk', '.', dirs_exist_ok=True)
    text = Path('2.properties').read_text()
    Path('2.properties').write_text(text.replace('voters=1@127.0.0.1:9191', f'{name}={entry}'))
    done = kmeta('verify', '2.properties', statuses=(1, 2))
    assert f"invalid entry '{shown}'" in done.stdout
    assert 'pw@' not in done.stdout + done.stderr
