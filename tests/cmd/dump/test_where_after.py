# SPDX-License-Identifier: Apache-2.0
"""Terms on two fields of a partition or a broker judge a change by the entity after it, or count it as unknown."""
import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from kit import aging, made
from kit.batches import METADATA, batch, batches
from kit.browser import Browser
from kit.commands import BIN, PROJECT, TESTDATA, kmeta, kmeta_json, run, wait_for
from kit.trials import lots, told

BEFORE_ELR, WITH_ELR = TESTDATA / 'real/kraft-3.3/node-1', TESTDATA / 'real/kraft-4.3-full/node-1'
ELR = 'eligibleLeaderReplicas'
ORDERS = b'o' * 16
SHRUNK = '--where=isr<replicas'

# The fields that each term names, and its meaning.
TERMS = {
    'isr<replicas': ({'isr', 'replicas'}, lambda p: len(p['isr']) < len(p['replicas'])),
    'isr<2': ({'isr'}, lambda p: len(p['isr']) < 2),
    'isr!=12': ({'isr'}, lambda p: 12 not in p['isr']),
    'replicas>1': ({'replicas'}, lambda p: len(p['replicas']) > 1),
    'leader=none': ({'leader'}, lambda p: p['leader'] == -1),
    'leader!=none': ({'leader'}, lambda p: p['leader'] != -1),
    'leaderEpoch>1': ({'leaderEpoch'}, lambda p: p['leaderEpoch'] > 1),
    'addingReplicas=none': ({'addingReplicas'}, lambda p: not p['addingReplicas']),
    f'{ELR}=none': ({ELR}, lambda p: not p.get(ELR)),
    f'{ELR}>0': ({ELR}, lambda p: bool(p.get(ELR))),
    'partitionId<2': (set(), lambda p: p['partitionId'] < 2),
}


def partition_steps(node):
    """Returns the offset, the fields and the resulting partition of each record of one."""
    partitions, steps = {}, []
    for record in kmeta_json('dump', '--type=PARTITION,PARTITION_CHANGE', node):
        data = record['data']
        key = data['topicId'], data['partitionId']
        if record['type'] == 'PARTITION_RECORD':
            partitions[key] = data
        else:
            partitions[key] = {**partitions[key], **data, 'leaderEpoch': partitions[key]['leaderEpoch'] + ('leader' in data)}
        steps.append((record['offset'], data, partitions[key]))
    return steps


def ask(*words, **options):
    """Returns the matching offsets, and the number of unknown records."""
    done = kmeta('dump', '--json', *words, statuses=None, **options)
    found = [json.loads(line)['offset'] for line in done.stdout.splitlines()]
    unknown = sum(map(int, re.findall(r'(\d+) records? could not be evaluated', done.stderr)))
    has_hole = re.search(r'\d (is|are) missing', done.stderr)
    assert done.returncode == (2 if has_hole else 0 if found else 2 if unknown else 1), done.stderr
    return found, unknown


@pytest.mark.parametrize('node', [BEFORE_ELR, WITH_ELR], ids=['before', 'with'])
def test_random_terms_agree_with_a_replay_in_python(node):
    steps, ends = partition_steps(node), [each.end for each in batches(node / METADATA)]
    start, snapshot = ends[len(ends) // 3], ends[2 * len(ends) // 3]
    aging.age(node, start, snapshot)
    for number, lot in lots(40):
        texts, names = [], set()
        while len(names) < 2:
            texts.append(lot.choice(list(TERMS)))
            names |= TERMS[texts[-1]][0]
        wanted = [offset for offset, data, after in steps if names & data.keys() and all(TERMS[text][1](after) for text in texts)]
        where, since = [f'--where={text}' for text in texts], lot.randrange(ends[-1])
        with told(number, texts):
            assert ask(*where, node) == (wanted, 0)
            assert ask(*where, f'--since={since}', '--reverse', node) == ([n for n in wanted if n >= since][::-1], 0)
            assert ask(*where, '--tail=5', node) == (wanted[-5:], 0)
            found, unknown = ask(*where, 'aged')
            assert {n for n in wanted if n >= snapshot} <= set(found) <= set(wanted)
            assert len(found) + unknown >= sum(n >= start for n in wanted)
            assert ask(*where, '--reverse', 'aged') == (found[::-1], unknown)
            if (BIN / 'kmeta-browse').exists():
                keys = '&' + ' '.join(texts).replace('<', '<lt>') + '<Enter>'
                screen = kmeta('browse', '--print', '--size=200x1000', f'--command={keys}', 'aged').stdout
                assert [int(n) for n in re.findall(r'^\W*(\d+) .*PARTITION', screen, re.MULTILINE)] == found
                assert (f'  {unknown} unknown' in screen) == bool(unknown)


def test_every_form_of_a_log_gives_the_same_answer():
    wanted = ask(SHRUNK, WITH_ELR)
    segments = sorted((WITH_ELR / METADATA).glob('*.log'))
    assert len(wanted[0]) == 397
    assert ask(SHRUNK, '-', input=kmeta('dump', '--json', '--not-type=NO_OP', WITH_ELR).stdout) == wanted
    with subprocess.Popen(['cat', *segments], stdout=subprocess.PIPE) as cat:
        assert ask(SHRUNK, '-', stdin=cat.stdout) == wanted
    assert ask(SHRUNK, segments[-1]) == ([n for n in wanted[0] if n >= int(segments[-1].stem)], 0)


def test_a_broker_is_judged_after_its_change():
    found = ask('--where=fenced=true inControlledShutdown=true', WITH_ELR)
    assert len(found[0]) == 6 and ask('--where=fenced=fence inControlledShutdown=true', WITH_ELR) == found


def write_log(*values, name='node'):
    """Offset 1 creates a partition with two replicas, and the values follow. None is a missing record."""
    values = [made.topic('orders', ORDERS), made.partition(ORDERS, 0, [1, 2], [1, 2], 0), *values]
    made.write_metadata(Path(name), f'{0:020}.log', b''.join(batch([each], offset=n) for n, each in enumerate(values) if each))
    return Path(name, METADATA, f'{0:020}.log')


def change(**fields):
    return made.partition_change(ORDERS, 0, **fields)


def test_a_hole_makes_the_other_field_unknown_until_it_is_set():
    write_log(change(isr=[1]), None, change(isr=[2]), change(replicas=[2, 3]), change(isr=[3]))
    assert ask(SHRUNK, 'node') == ([2, 5, 6], 1)


def test_a_record_at_a_repeated_offset_does_not_get_the_answer_of_the_first():
    with write_log(change(isr=[1])).open('ab') as segment:
        segment.write(batch([change(isr=[1, 2])], offset=2))
    for order in [], ['--reverse']:
        done = kmeta('dump', '--json', SHRUNK, *order, 'node', statuses=None)
        assert [json.loads(line)['data']['isr'] for line in done.stdout.splitlines()] == [[1]]
        assert '1 record could not be evaluated' in done.stderr


def test_only_a_committed_transaction_changes_the_state():
    begin, end, abort = (bytes([1, kind, 0, 0]) for kind in (23, 24, 25))
    write_log(begin, change(replicas=[1]), abort, change(isr=[1]), begin, change(replicas=[1]), change(replicas=[1, 3]), end)
    assert ask(SHRUNK, 'node') == ([5, 8], 1)


def test_a_follower_judges_new_records_and_those_that_replace_others():
    def printed():
        return [json.loads(line)['offset'] for line in Path('out').read_text().splitlines()]

    def append(*values, offset, **fields):
        with segment.open('ab') as file:
            file.write(batch(list(values), offset=offset, **fields))

    segment = write_log(change(isr=[1]))
    size = segment.stat().st_size
    words = [BIN / 'kmeta-dump', '--json', '--follow', SHRUNK, 'node']
    with Path('out').open('w') as out, subprocess.Popen(words, stdout=out) as follower:
        try:
            assert wait_for(lambda: printed() == [2], 60)
            append(change(replicas=[1, 2, 3]), change(isr=[1, 2]), offset=3)
            assert wait_for(lambda: printed() == [2, 3, 4], 60)
            with segment.open('r+b') as file:
                file.truncate(size)
            append(change(isr=[1, 2]), change(isr=[2, 1]), change(isr=[2]), offset=3, epoch=9)
            assert wait_for(lambda: printed() == [2, 3, 4, 5], 60), printed()
        finally:
            follower.terminate()


@pytest.mark.skipif(not (BIN / 'kmeta-browse').exists() or not shutil.which('tmux'), reason='needs kmeta-browse and tmux')
def test_browse_takes_keys_during_the_replay_and_judges_new_records(monkeypatch):
    if '-fsanitize' in (BIN / 'flags').read_text():
        pytest.skip('nothing can be preloaded')
    aging.write_logs({1: made.topic('orders', ORDERS), 2: made.partition(ORDERS, 0, [1, 2], [1, 2], 0), 5: change(isr=[1])},
                     start=4, snapshot=8, end=10)
    run('cc', '-D_GNU_SOURCE', '-shared', '-fPIC', '-o', 'hold.so', PROJECT / 'tests/kit/scripts/hold_snapshots.c')
    monkeypatch.setenv('LD_PRELOAD', str(Path('hold.so').resolve()))
    with Browser('aged') as browser:
        browser.sees('1 partition')
        Path('hold').touch()
        browser.tmux('send', '&isr<replicas', 'Enter')
        browser.sees('filtering')
        browser.tmux('send', ':nothing')
        browser.sees(':nothing')
        assert 'filtering' in browser.screen()
        Path('hold').unlink()
        browser.sees('isr=[1]')
        with Path('aged', METADATA, f'{4:020}.log').open('ab') as file:
            file.write(batch([change(isr=[2])], offset=10))
        browser.sees('isr=[2]')
