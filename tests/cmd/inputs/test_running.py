# SPDX-License-Identifier: Apache-2.0
"""Commands on a directory that Kafka changes meanwhile: appends, elections, truncations, retention and fetched snapshots."""
import contextlib
import itertools
import json
import os
import re
import select
import shutil
import signal
import struct
import subprocess
from pathlib import Path

import pytest
from kit.batches import METADATA
from kit.browser import Browser, stopped
from kit.commands import BIN, PROJECT, TESTDATA, environment, kmeta, run, wait_for
from kit.running_node import RunningNode
from kit.trials import FEWEST, lots, told


def new_node(**options):
    shutil.rmtree('node', ignore_errors=True)
    return RunningNode('node', **options)


@contextlib.contextmanager
def started(command, *words, **options):
    with open('out', 'w') as out, open('err', 'w') as err, \
            subprocess.Popen([BIN / f'kmeta-{command}', *words], **{'stdout': out, 'stderr': err, **options}) as process:
        try:
            yield process
        finally:
            process.kill()


def text(name='out'):
    return Path(name).read_text()


def await_output(word):
    assert wait_for(lambda: word in text() and text().endswith('\n'), 60), text()[-2000:] + text('err')


def preloadable(name, directory):
    if '-fsanitize' in (BIN / 'flags').read_text():
        pytest.skip('nothing can be preloaded')
    run('cc', '-D_GNU_SOURCE', '-shared', '-fPIC', '-o', directory / f'{name}.so', PROJECT / f'tests/kit/scripts/{name}.c')
    return directory / f'{name}.so'


# ---- followers ----

FOLLOWERS = ['dump --json --names node', 'dump --json --names --topic=topic-* node', 'history -o json node topics *']


def standing(lines):
    """Returns the lines of records that no later message has withdrawn."""
    kept = []
    for line in lines:
        if line.startswith('{'):
            kept.append(line)
        elif withdrawn := re.search(r'was (?:truncated|replaced).*: offsets? (\d+).* withdrawn', line):
            kept = [each for each in kept if json.loads(each)['offset'] < int(withdrawn[1])]
    return kept


def test_a_follower_ends_with_the_records_of_the_log():
    for number, lot in lots(45):
        node, words = new_node(), FOLLOWERS[number % len(FOLLOWERS)].split()
        story = [words]
        with told(number, story), started(*words, '-q', '--follow', stderr=subprocess.STDOUT) as follower:
            await_output(node.topics[-1])
            for _ in range(6):
                steps = lot.choices(['create', 'idle', 'roll', 'elect', 'change', 'commit'], k=lot.randrange(5))
                steps = ['truncate', 'elect', 'change'] * lot.randrange(2) + steps + ['delete'] * lot.randrange(2) + ['create']
                story.append(steps)
                with stopped(follower.pid) if lot.random() < .7 else contextlib.nullcontext():
                    for step in steps:
                        getattr(node, step)()
                await_output(f'{node.topics[-1]}"')
            lines = text().splitlines()
            assert standing(lines) == kmeta(*words).stdout.splitlines()
            assert all(lines.count(line) == 1 for line in standing(lines))
            assert all(line.startswith('{') or 'withdrawn' in line for line in lines)


@pytest.mark.parametrize('words', FOLLOWERS)
@pytest.mark.parametrize('looks_between', [False, True])
def test_a_fetched_snapshot_after_a_truncation_leaves_a_gap(words, looks_between):
    node = new_node()
    first = node.end
    node.create()
    with started(*words.split(), '--follow') as follower:
        await_output('topic-5')
        if looks_between:
            node.truncate()
            assert wait_for(lambda: 'withdrawn' in text('err'), 60)
        with stopped(follower.pid):
            node.truncate()
            node.fetch_snapshot()
            node.change()
        await_output('topic-6')
    assert f'offsets {first} to {first + 1} were withdrawn' in text('err')
    assert f'records {first} to {first + 9999} are missing' in text('err')
    assert 'may never have been committed' not in text('err')


@pytest.mark.parametrize('words', FOLLOWERS)
@pytest.mark.parametrize('ahead', [500, 0, -3])
def test_a_fetched_snapshot_of_a_later_epoch_puts_the_last_records_in_doubt(words, ahead):
    node = new_node()
    node.create()
    node.idle(5)
    node.create()
    with started(*words.split(), '--follow', '-q') as follower:
        await_output('topic-6')
        with stopped(follower.pid):
            del node.topics[-2:]
            node.epoch += 1
            node.fetch_snapshot(ahead)
            node.change()
        await_output('topic-7')
    assert 'the last records of epoch 1 may never have been committed' in text('err')
    assert text('err').count('snapshot of epoch 2') == 1
    if words.startswith('history'):
        assert any('topic-5' in line and '"removed"' in line for line in text().splitlines())


def assert_continues_at(node, first, count=3):
    """The log was replaced from this offset on, which withdraws so many records."""
    node.create()
    await_output(f'{node.topics[-1]}"')
    lines = text().splitlines()
    printed = [json.loads(line) for line in standing(lines)]
    assert [each['offset'] for each in printed if each['epoch'] == node.epoch][:1] == [first], lines[-6:]
    [message] = [line for line in lines if not line.startswith('{')]
    withdrawn = f'offsets {first} to {first + count - 1} were' if count > 1 else f'offset {first} was'
    assert 'snapshot of epoch 2' in message and f'{withdrawn} withdrawn' in message


def test_a_shorter_log_may_replace_the_old_one_at_any_call(tmp_path):
    shim = preloadable('stop_waiting', tmp_path)
    for at in range(1, 31):
        node = new_node()
        node.idle(5)
        with told(at), started(*FOLLOWERS[0].split(), '--follow', '-q', stderr=subprocess.STDOUT,
                               env=environment(LD_PRELOAD=shim, AT=at)) as follower:
            os.waitid(os.P_PID, follower.pid, os.WEXITED | os.WSTOPPED | os.WNOWAIT)
            node.epoch += 1
            node.fetch_snapshot(-3)
            node.change()
            follower.send_signal(signal.SIGCONT)
            assert_continues_at(node, node.end - 1)


@pytest.mark.parametrize(('words', 'count'), [*((words, 3) for words in FOLLOWERS), (FOLLOWERS[0], 1)])
def test_a_shorter_log_may_begin_before_the_old_one_is_gone(words, count):
    node = new_node()
    node.idle(5)
    node.create()
    with started(*words.split(), '--follow', '-q', stderr=subprocess.STDOUT) as follower:
        await_output('topic-5')
        active = node.files()[-1]
        with stopped(follower.pid):
            node.topics.pop()
            node.epoch += 1
            node.fetch_snapshot(-count)
            Path(f'{active}.deleted').rename(active)
        await_output('snapshot of epoch 2')
        active.unlink()
        assert_continues_at(node, node.end, count)


def test_replacements_before_the_tail_are_printed():
    node = new_node()
    node.idle(30)
    node.create()
    with started('dump', '--follow', '--tail=1', 'node') as follower:
        await_output('topic-5')
        with stopped(follower.pid):
            node.replace_tail()
        await_output('topic-6')


@pytest.mark.parametrize('words', ['dump --topic=topic-4 node', 'history node topic-4'])
def test_a_follower_ends_with_its_reader(words):
    new_node()
    with started(*words.split(), '--follow', stdout=subprocess.PIPE) as follower:
        assert b'topic-4' in follower.stdout.readline()
        follower.stdout.close()
        assert follower.wait(60) == 0


def test_browse_drops_truncated_records_and_is_silent_about_retention():
    node = new_node()
    node.create()
    with Browser('--command=GT', 'node') as browser:
        browser.sees('\ntopic-5')
        node.expire()
        node.create()
        browser.sees('\ntopic-6')
        before = browser.screen()
        with stopped(browser.pid):
            node.replace_tail()
        browser.sees('\ntopic-7')
        assert 'topic-5' not in browser.screen()
        assert 'withdrawn; reloaded' in browser.screen() and 'reloaded' not in before
        node.idle()
        browser.sees(f'@{node.end}, the end')


# ---- behind a slow reader ----


def stalled(change, *words, inputs=('node',)):
    """Changes the log while dump waits to write its first lines to a non-blocking pipe."""
    reader, writer = os.pipe()
    os.set_blocking(writer, False)
    with started('dump', '--json', '--jobs=1', *words, *inputs, stdout=writer) as dump, open(reader) as pipe:
        os.close(writer)
        select.select([pipe], [], [], 60)
        change()
        return [json.loads(line)['offset'] for line in pipe], dump.wait(60)


def test_the_tail_of_a_growing_log_has_the_requested_length():
    node = new_node(no_ops=4000)
    wanted = list(range(node.end - 8000, node.end))
    assert stalled(node.idle, '--tail=8000') == (wanted, 0)


def test_expired_segments_are_read_until_they_are_removed():
    node = new_node(no_ops=4000)
    wanted = list(range(int(node.files()[0].stem), node.end))
    assert stalled(lambda: (node.expire(), node.expire())) == (wanted, 0)
    node = new_node(no_ops=4000)
    assert stalled(lambda: (node.expire(), node.expire()), inputs=node.files()) == (wanted, 0)
    node = new_node(no_ops=4000)
    assert stalled(lambda: (node.expire(), node.expire(), node.purge()))[1] == 2
    assert 'was removed before it could be read' in text('err')


@pytest.mark.parametrize('follows', [False, True])
def test_a_truncation_under_the_reader_is_no_corruption(follows):
    node = new_node()
    node.idle(8000)
    offsets, status = stalled(lambda: (node.replace_tail(), node.idle(9000)), *['-q', '--follow', '--limit=8500'] * follows)
    [message] = text('err').splitlines()
    assert f': offsets {node.committed[0]} to ' in message
    assert (status, offsets.count(node.committed[0])) == ((0, 2) if follows else (2, 1))


@pytest.mark.parametrize('words', [['--limit=5000'], []])
def test_a_truncation_of_unread_records_leaves_the_dump_complete(words):
    node = new_node(no_ops=4000)
    node.create()
    offsets, status = stalled(node.replace_tail, *words)
    assert offsets == list(range(int(node.files()[0].stem), node.end))[:5000 if words else None]
    assert (status, text('err')) == (0, '')


@pytest.mark.parametrize('words', ['--reverse', '--tail=8000'])
def test_a_truncation_of_the_end_that_was_read_first_is_reported(words):
    node = new_node(no_ops=4000)
    node.create()
    assert stalled(node.replace_tail, words)[1] == 2
    assert 'withdrawn; the output is incomplete' in text('err')


# ---- one moment ----


@pytest.fixture(scope='module')
def disturbed(tmp_path_factory):
    """Runs a command, and the change before the Nth open of so many attempts. Returns None if there are fewer."""
    shim = preloadable('stop_at', tmp_path_factory.mktemp('shim'))

    def answer(words, at, change, times=1):
        pending = [change] * times
        with started(*words.split(), env=environment(LD_PRELOAD=shim, AT=at)) as process:
            while os.waitid(os.P_PID, process.pid, os.WEXITED | os.WSTOPPED | os.WNOWAIT).si_code == os.CLD_STOPPED:
                if pending:
                    pending.pop()()
                process.send_signal(signal.SIGCONT)
            return None if len(pending) == times else (process.wait(), text(), text('err'))
    return answer


def undisturbed(words):
    done = kmeta(*words.split(), statuses=(0, 1))
    return done.returncode, done.stdout, done.stderr


COMMANDS = ['report node', 'report .', 'history node topics', 'diff node@snapshot-1 node@snapshot', 'diff node@start node',
            'stat node', 'image node@start', 'image --checkpoints node', 'dump --topic=topic-2 node', 'dump --tail=3 node',
            'verify node']


def test_a_command_answers_for_one_moment(disturbed):
    for number, lot in lots(200, fewest=FEWEST // 2 * len(COMMANDS)):
        node, words = new_node(), COMMANDS[number % len(COMMANDS)]
        node.create()
        steps = lot.choice([['expire'], ['expire', 'purge'], ['snapshot'], ['roll', 'create'], ['replace_tail']])
        at = lot.randint(1, 14)
        with told(number, [words, steps, at]):
            before = undisturbed(words)
            got = disturbed(words, at, lambda node=node, steps=steps: [getattr(node, step)() for step in steps])
            assert got in (None, before, undisturbed(words))


@pytest.mark.skipif(not (BIN / 'kmeta-sql').exists(), reason='built without kmeta-sql')
def test_a_query_from_standard_input_survives_a_change():
    """The query cannot be read a second time, so the command must not restart."""
    node = new_node()
    node.create()
    with started('sql', '-o', 'csv', 'node', stdin=subprocess.PIPE) as process:
        # This exceeds the capacity of a pipe, so the command has listed the files once it is written.
        process.stdin.write(b' ' * (2 << 20))
        process.stdin.flush()
        node.replace_tail()
        node.snapshot()
        process.communicate(b'select 42 as answer')
    assert (process.returncode, text().split()) == (0, ['answer', '42']), text('err')


def test_a_vote_does_not_repeat_a_command(disturbed):
    node = new_node()
    for at in itertools.count(1):
        votes = []

        def vote(votes=votes, at=at):
            votes.append(at)
            (node.log / 'quorum-state').write_text(str(at))
        if not disturbed('report node', at, vote, times=2):
            break
        assert votes == [at]
    assert at > 1


def test_browse_does_not_start_again_after_writing_a_file(disturbed):
    node = new_node()
    for at in itertools.count(1):
        Path('saved').unlink(missing_ok=True)
        node.idle()
        if not (got := disturbed('browse --print --command=Ysaved<Enter>EYevents<Enter> node', at, node.roll)):
            break
        assert 'written to events' in got[1], at
        Path('events').unlink()
        node.files()[-1].unlink()
    assert at > 1


@pytest.fixture(scope='module')
def aged(tmp_path_factory):
    home = tmp_path_factory.mktemp('aged')
    run('tar', '-xf', TESTDATA / 'aged/aged-quorum-4.3.1.tar.xz', '-C', home, 'node-2')
    return home / 'node-2'


@pytest.mark.sweep
@pytest.mark.parametrize('words', ['report DIR', 'report --summary DIR', 'history DIR topics', 'diff DIR@start DIR', 'stat DIR',
                                   'image --problems DIR', 'dump --names --json DIR', 'image --checkpoints DIR', 'verify DIR',
                                   'info DIR', 'browse --print --command=Ez DIR', 'browse --print --command=Oz DIR'])
def test_a_snapshot_may_expire_at_any_time(aged, disturbed, words):
    shutil.copytree(aged, 'DIR')
    oldest = min(Path('DIR', METADATA).glob('*.checkpoint'))
    content, status = oldest.read_bytes(), kmeta(*words.split(), statuses=None).returncode
    for at in itertools.count(1):
        if not (got := disturbed(words, at, oldest.unlink)):
            break
        assert got[0] == status and not re.search('No such file|damaged', got[1] + got[2]), at
        oldest.write_bytes(content)
    assert at > 1


def test_a_stale_index_entry_counts_only_on_a_stopped_node():
    node = new_node()
    node.files()[-1].with_suffix('.index').write_bytes(struct.pack('>ii', 1, 30) + bytes(800))
    kmeta('verify', 'node')
    node.lock.close()
    assert 'bad-index' in kmeta('verify', 'node', statuses=(1,)).stdout
