# SPDX-License-Identifier: Apache-2.0
"""What scripts rely on: the same status on a terminal, and no surprise when Kafka's retention deletes files."""
import re
import shlex
import shutil

import pytest
from kit.batches import METADATA
from kit.commands import BIN, PROJECT, TESTDATA, environment, kmeta, run
from kit.person import summary_in
from kit.trials import lots, told

pytestmark = pytest.mark.sweep
NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
FILTERS = ['', '--topic=orders', '--topic=absent', '--not-topic=orders', '--broker=12']
OPTIONS = {
    'diff': ['', '--only=topics', '--only=partitions', '--only=configs', '--by-name', '--by-name --only=topics', '--limit=0'],
    'dump': ['', '--tail=3', '--type=NO_OP', '--not-type=PARTITION_CHANGE', '--limit=1'],
    'history': ['topics', '--elections', '--brokers'], 'report': [''], 'stat': [''],
}


def on_terminal(*words):
    command = shlex.join(map(str, ['kmeta', *words]))
    return run('script', '-qec', command, '/dev/null', env=environment(PAGER='cat'), statuses=None)


def expect_same_status(*words):
    status = kmeta(*words, statuses=None, may_be_silent=True).returncode
    assert on_terminal(*words).returncode == status, words
    return status


@pytest.mark.parametrize('command', OPTIONS)
def test_a_terminal_keeps_the_status_of_a_range(command):
    assert expect_same_status(command, '--since=100', f'{NODE}@200', '--topic=absent', *OPTIONS[command][0].split()) == 1
    for number, lot in lots(40 * len(OPTIONS[command])):
        first = lot.randrange(1170)
        with told(number):
            expect_same_status(command, f'--since={first}', f'{NODE}@{first + lot.choice((1, 5, 100))}',
                               *lot.choice(OPTIONS[command]).split(), *lot.choice(FILTERS).split())


@pytest.mark.parametrize('log', [NODE, TESTDATA / 'situations/broker-damaged/node-11'], ids=['valid', 'corrupt'])
def test_a_terminal_keeps_the_status_of_each_command(log):
    assert on_terminal('verify', log).stdout.count('clean' if log == NODE else 'damaged')
    for words in ('info', 'verify', 'verify --before-start', 'image', 'image --problems', 'topics', 'partitions --leaderless',
                  'brokers', 'configs --topic=absent', 'acls', 'quotas', 'users', 'snapshots', 'dump', 'diff', 'stat', 'report',
                  'history --leaders', 'browse --print', 'recover --dry-run --voters=1 --out=new',
                  'salvage --dry-run --out=new'):
        assert expect_same_status(*words.split(), log) < 2 or log != NODE, words


def test_only_topics_selects_their_configs_on_a_terminal():
    offset = int(kmeta('dump', '--type=CONFIG', '--topic=payments', '--tail=1', NODE).stdout.split()[0])
    assert on_terminal('diff', '--only=topics', f'{NODE}@{offset}', f'{NODE}@{offset + 1}').returncode == 1


def test_an_expired_start_offset_warns_despite_quiet():
    shutil.copytree(NODE, 'node', ignore=shutil.ignore_patterns(f'{0:020}*'))
    for option, status in ('--offset=200..312', 0), ('--since=309', 0), ('--offset=5..9', 1):
        assert 'have expired' in kmeta('dump', '-q', option, 'node', statuses=(status,)).stderr
    for option in '--offset=0..', '--offset=310..', '--offset=..400', '--since=start':
        assert not kmeta('dump', '-q', option, 'node').stderr
    assert not kmeta('dump', '-q', '--offset=200..', f'node/{METADATA}/{310:020}.log').stderr
    code = 'import kmeta; list(kmeta.records("node", offset="200..312"))'
    assert 'have expired' in run('python3', '-Bc', code, env=environment(PYTHONPATH=PROJECT / 'python', KMETA_BIN=BIN)).stderr


def test_steps_say_recover_in_text_and_json():
    shutil.copytree(TESTDATA / 'nodes/single', 'node', ignore=shutil.ignore_patterns(METADATA))
    assert '    kmeta recover --' in kmeta('node', statuses=(1,)).stdout
    steps = summary_in(kmeta('info', '--json', 'node', statuses=(1,)))['steps']
    assert next(step for step in steps if step['kind'] == 'recover')['command'].startswith('kmeta recover --')


def test_the_count_of_omitted_rows_follows_the_table():
    assert on_terminal('topics', '--no-pager', '-n', 1, NODE).stdout.rstrip().endswith('more are not shown')


def test_stat_names_no_patch_release():
    assert 'release 4.2 or later' in kmeta('stat', NODE).stdout


@pytest.mark.parametrize('words', [['--since=800', f'{NODE}@1000'], ['--offset=800..999', NODE],
                                   ['--time=14:15:50..14:15:55', NODE]])
def test_a_suggested_command_keeps_the_range(words):
    command = re.search('kmeta report .*', kmeta('report', '--summary', *words).stdout)[0]
    suggested, wanted = kmeta(*shlex.split(command, comments=True)[1:]), kmeta('report', '--summary', '-v', *words)
    assert suggested.stdout == wanted.stdout.replace(str(words[-1]), str(NODE), 1)
