# SPDX-License-Identifier: Apache-2.0
"""Runs the release.sh of a recovery against a model of Kafka's tools."""
import json
import re
import shutil
import sys
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, batch
from kit.commands import PROJECT, TESTDATA, environment, kmeta, kmeta_json, run

HELD, LONGEST, UNCLEAN = str(2**63 - 2), str(2**63 - 1), 'unclean.leader.election.enable'
LAGS = {'min.compaction.lag.ms': LONGEST, 'max.compaction.lag.ms': LONGEST}
TOPICS = {'bold': {UNCLEAN: 'true'}, 'forever': {'retention.ms': '-1'}, 'ledger': {'retention.ms': '86400000'},
          'prices': {'cleanup.policy': 'compact', 'min.compaction.lag.ms': '90000'}, 'sized': {'retention.bytes': str(3 << 30)}}
BROKER = {'log.retention.hours': '168', 'log.retention.bytes': '-1', 'log.cleanup.policy': 'delete', UNCLEAN: 'false',
          'log.cleaner.min.compaction.lag.ms': '0'}


def recover(topics, out='new', more=()):
    """Starts the model from the result, and returns the steps."""
    records = [made.feature('metadata.version', 25), made.broker(1, False)]
    for name, configs in topics.items():
        records += [made.topic(name, name.encode().ljust(16)), made.partition(name.encode().ljust(16), 0, [1], [1], 0),
                    *(made.config(2, name, *pair) for pair in configs.items())]
    made.write_metadata(Path('backup'), f'{0:020}.log', batch(records))
    summary = kmeta_json('recover', f'--out={out}', '--node-id=1', f'--cluster-id={made.CLUSTER}', 'backup', *more,
                         statuses=(0, 1))[-1]['summary']
    start_from(out)
    return summary['steps']


def start_from(out):
    Path('image.json').write_text(kmeta('image', '--json', out).stdout)
    run(sys.executable, '-B', PROJECT / 'tests/kit/scripts/alter_trials.py', 'of', 'image.json')
    change_cluster(files={'1': BROKER})


def change_cluster(**members):
    Path('cluster.json').write_text(json.dumps(json.loads(Path('cluster.json').read_text()) | members))


def configs():
    return json.loads(Path('cluster.json').read_text())['topics']


def correct(topic, name, value):
    change_cluster(topics=configs() | {topic: configs()[topic] | {name: value}})


def release(status, out='new', **variables):
    env = environment(BOOTSTRAP='b:1', **variables)
    return run('sh', f'{out}/release.sh', env=env | {'PATH': f'.:{env["PATH"]}'}, statuses=(status,)).stdout


def rows(said):
    rows = [re.split('  +', line)[1:] for line in said.splitlines() if line.startswith('  ')]
    return {topic: cells for topic, *cells in rows if topic != 'topic'}


@pytest.mark.parametrize('awk', ['awk', 'original-awk', 'busybox'])
def test_the_list_has_one_line_for_each_topic_and_changes_nothing(awk):
    Path('awk').symlink_to(shutil.which(awk) or pytest.skip(f'needs {awk}'))
    recover(TOPICS)
    said = release(1, UNCLEAN='yes')
    assert rows(said) == {'bold': ['delete', '7d', 'unlimited', 'enables unclean elections'],
                          'forever': ['delete', 'unlimited', 'unlimited'], 'ledger': ['delete', '1d', 'unlimited'],
                          'prices': ['compact', '-', '-', 'compaction lag 90s'], 'sized': ['delete', '7d', '3GiB']}
    assert re.search(r'recovered values date from \d{4}-.*, \d+ days ago', said)
    assert 'UNCLEAN=yes' in release(1) and 'unclean elections' not in str(rows(release(1)))
    assert 'guess' not in said and not Path('calls').exists()


@pytest.mark.parametrize('way_out', ['allow', 'delete', 'compact,delete'])
def test_a_guessed_policy_needs_its_own_approval_or_a_correction(way_out):
    made.write_node(Path('node'), 1)
    for topic in 'app-changelog', 'plain', '__consumer_offsets':
        made.write_folder(Path(f'node/{topic}-0'), topic.encode().ljust(16)[:16], {0: 0})
        Path(f'node/{topic}-0/{0:020}.log').write_bytes(batch([b'record']))
    recover({}, more=['--voters=1', 'node'])
    said = release(1, MAY_DELETE='yes')
    assert rows(said) == {'app-changelog': ['compact', '-', '-', 'policy is a guess; compaction lag 0ms']}
    assert 'name each in ALLOW' in said
    assert [topic for topic, own in configs().items() if 'min.compaction.lag.ms' in own] == ['app-changelog']
    if way_out == 'allow':
        release(0, ALLOW='configs/topic/app-changelog')
    else:
        correct('app-changelog', 'cleanup.policy', way_out)
        release(0, MAY_DELETE='yes')
    assert 'min.compaction.lag.ms' not in configs()['app-changelog']


def test_a_value_that_no_broker_tells_is_unknown():
    recover(TOPICS)
    change_cluster(files={})
    assert rows(release(1, UNCLEAN='yes'))['ledger'] == ['unknown', '1d', 'unknown', 'may enable unclean elections']


@pytest.mark.parametrize('name', ['retention.ms', 'retention.bytes'])
@pytest.mark.parametrize('value', ['-1', LONGEST])
def test_a_correction_to_an_unlimited_value_survives(name, value):
    recover({'ledger': {name: '1000'}})
    assert int(configs()['ledger'][name]) > 9 * 10**18
    correct('ledger', name, value)
    assert rows(release(1, MAY_DELETE='yes'))['ledger'][-1] == f'keeps your {name}'
    assert configs() == {'ledger': {name: value, UNCLEAN: 'false'}}


def test_the_list_shows_a_corrected_policy():
    recover(TOPICS)
    correct('ledger', 'cleanup.policy', 'compact')
    assert rows(release(1))['ledger'] == ['compact', '-', '-', 'compaction lag 0ms']


def test_an_unlimited_value_of_the_topic_stays_and_a_local_one_fits_the_hold():
    tiered = {'remote.storage.enable': 'true', 'local.retention.ms': '-1'}
    topics = {'inherits': tiered, 'own': tiered | {'retention.ms': '-1'}}
    recover(topics)
    assert [(own['retention.ms'], own['local.retention.ms']) for own in configs().values()] == [(HELD, HELD), ('-1', '-1')]
    release(0, MAY_DELETE='yes', UNCLEAN='yes')
    assert configs() == topics


def test_unclean_elections_stay_disabled_until_they_are_asked_for():
    recover({'bold': TOPICS['bold']})
    release(2, MAY_DELETE='yes', UNCLEAN='false')
    release(0, MAY_DELETE='yes')
    assert configs() == {'bold': {UNCLEAN: 'false'}}
    release(0, MAY_DELETE='yes', UNCLEAN='yes')
    assert configs() == {'bold': {UNCLEAN: 'true'}}


def test_a_rerun_continues_after_a_rejected_call():
    recover(TOPICS)
    change_cluster(refuses=['--entity-name=ledger'])
    assert rows(release(2, MAY_DELETE='yes', UNCLEAN='yes')) == {'ledger': ['delete', '1d', 'unlimited', 'Kafka rejected call 3']}
    change_cluster(refuses=[])
    assert re.findall('releasing topic (.*)', release(0, MAY_DELETE='yes', UNCLEAN='yes')) == ['ledger']
    assert configs() == TOPICS


@pytest.mark.parametrize('jobs', [1, 3])
def test_calls_run_in_parallel_up_to_the_limit(jobs):
    """The first calls wait for each other, so they must overlap."""
    recover(TOPICS)
    Path('kafka-configs.sh').rename('kafka-configs')
    Path('kafka-configs.sh').write_text(f'''#!/bin/sh
        [ "$1" = --alter ] || exec ./kafka-configs "$@"
        echo + >>running
        timeout 60 sh -c 'until [ "$(grep -c + running)" -ge {jobs} ]; do sleep 0.01; done' && ./kafka-configs "$@"
        echo - >>running''')
    Path('kafka-configs.sh').chmod(0o755)
    release(2, MAY_DELETE='yes', JOBS=0)
    release(0, MAY_DELETE='yes', JOBS=jobs)
    marks = Path('running').read_text().split()
    assert max(2 * marks[:n].count('+') - n for n in range(len(marks))) == jobs


def test_a_second_recovery_names_its_own_script_before_the_first():
    recover(TOPICS, 'first')
    correct('ledger', 'retention.ms', '999999999')
    own, earlier = recover(configs(), 'second')[-2:]
    assert own['command'].endswith('second/release.sh') and earlier['text'].startswith('only after that script')
    release(2, 'first', MAY_DELETE='yes')
    release(0, 'second', MAY_DELETE='yes')
    release(1, 'first', MAY_DELETE='yes', UNCLEAN='yes')
    assert configs() == TOPICS | {'ledger': {'retention.ms': '999999999'}}


@pytest.mark.parametrize('awk', ['awk', 'original-awk', 'busybox'])
@pytest.mark.parametrize('limit', [{}, {'retention.bytes': '-1'}], ids=str)
def test_the_release_of_an_abandoned_result_lifts_no_later_hold(awk, limit):
    Path('awk').symlink_to(shutil.which(awk) or pytest.skip(f'needs {awk}'))
    recover({'ledger': {'retention.ms': '1000', **limit}}, 'abandoned')
    recover({'ledger': {'retention.ms': '86400000', **limit}})
    held = configs()
    release(2, 'abandoned', MAY_DELETE='yes')
    assert configs() == held and not Path('calls').exists()


def test_a_hold_of_an_earlier_version_is_recognized_and_left_to_its_script():
    tiered = {'remote.storage.enable': 'true', 'local.retention.bytes': HELD, 'retention.bytes': HELD}
    topics = {'ledger': {'retention.ms': '-1', 'retention.bytes': '-1', UNCLEAN: 'false', **LAGS},
              'tiered': {'retention.ms': HELD, UNCLEAN: 'false', **tiered, **LAGS}}
    assert 'release.sh of the earlier recovery' in recover(topics)[-1]['text']
    assert configs()['tiered']['local.retention.bytes'] == configs()['tiered']['retention.bytes'] != HELD
    release(0, MAY_DELETE='yes')
    assert configs() == topics
    assert 'topics-held' in kmeta('image', '--problems', '--json', 'backup', statuses=(0, 1)).stdout


def test_the_values_of_a_rebuilt_state_have_no_age():
    shutil.copytree(TESTDATA / 'nodes/single/data', 'node', ignore=shutil.ignore_patterns(METADATA))
    kmeta('recover', '--voters=1', '--out=new', 'node', statuses=(0, 1))
    start_from('new')
    said = release(1)
    assert 'The age of the recovered values is unknown' in said and 'values date from' not in said
