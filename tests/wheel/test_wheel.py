# SPDX-License-Identifier: Apache-2.0
"""The wheel for any system prints what the commands print.

WHEEL_LOGS: patterns of files and directories to compare, in place of a sample of the test data.
CORPUS: as for tests/oracle/run. Only its real logs are read, or else the test data.
"""
import glob
import gzip
import os
import pty
import shutil
import signal
import subprocess
import sys
import tarfile
import termios
from pathlib import Path

import pytest
from kit.commands import CORPUS
from kit.trials import share

DATA = Path(__file__).resolve().parents[2] / 'testdata'
NATIVE = Path(os.environ['KMETA_BIN'], 'kmeta')
NODE = DATA / 'real/kraft-4.3-full/node-1'
SEGMENT = '__cluster_metadata-0/00000000000000000000.log'
NAMED = [Path(path).resolve() for pattern in os.environ.get('WHEEL_LOGS', '').split() for path in sorted(glob.glob(pattern))]
SAMPLE = [*sorted(DATA.glob('real/*/'))[::4], *sorted(DATA.glob('situations/*/'))[::8], *sorted(DATA.glob('faults/*/'))[::40]]
LINES = ['X', 'dump -o json X', 'dump -o kafka X', 'diff X@100 X', 'verify X', 'image -o json X', 'topics X',
         'history --brokers X', 'report X', 'stat X']

IS_WINDOWS = 'KMETA_WINDOWS' in os.environ
posix = pytest.mark.skipif(IS_WINDOWS, reason='needs POSIX')
windows = pytest.mark.skipif(not IS_WINDOWS, reason='needs Wine')


def run(words, **how):
    done = subprocess.run(words, capture_output=True, timeout=120, **{'input': b'', **how})
    return done.returncode, done.stdout, done.stderr


@pytest.fixture
def same(installed):
    def check(*words, **how):
        answer = run([*installed('kmeta'), *words], **how)
        # Advice has full paths, in the form of the system.
        if IS_WINDOWS and b'Z:\\' in answer[1]:
            assert answer[0] == run([NATIVE, *words], **how)[0]
        else:
            assert answer == run([NATIVE, *words], **how), words
        return answer
    return check


@pytest.fixture
def copy(tmp_path):
    return shutil.copytree(NODE, tmp_path / 'my disks' / 'nöde')


def test_a_dump_in_text(same, tmp_path):
    for name, options in (('dump.txt', ['-o', 'kafka', '--show-secrets']), ('dump.json', ['--json'])):
        (tmp_path / name).write_bytes(run([NATIVE, 'dump', *options, *sorted(NODE.glob('*/*.log'))])[1])
        assert b'orders' in same('topics', name, cwd=tmp_path)[1]
    assert same('verify', 'dump.txt', cwd=tmp_path)[1].startswith(b'clean')
    assert same('verify', 'dump.json', cwd=tmp_path)[1].startswith(b'not checked')


def test_two_first_starts_share_the_cache(installed):
    starts = [subprocess.Popen([*installed('kmeta'), '--version'], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                               stderr=subprocess.PIPE) for _ in range(2)]
    assert all(start.communicate()[0].startswith(b'kmeta ') for start in starts)
    assert any(Path(os.environ['XDG_CACHE_HOME']).parent.rglob('wasmtime/**/modules/*/*'))


@pytest.mark.parametrize('path', NAMED or SAMPLE, ids=lambda path: f'{path.parent.name}/{path.name}')
def test_every_command(same, path):
    node = next(path.glob('node-*'), path)
    for line in LINES:
        same(*[word.replace('X', f'./{node.name}') for word in line.split()], cwd=node.parent)


def test_the_whole_corpus(same):
    """One start for all logs, since a start takes longer than a log."""
    corpus = Path(CORPUS, 'real')
    top = corpus if CORPUS and corpus.is_dir() else DATA
    logs = share(sorted(str(path.relative_to(top)) for path in top.rglob('__cluster_metadata-0')))
    for words in ['dump', '-o', 'json'], ['stat'], ['verify', '--skip=nodes']:
        assert same(*words, *logs, cwd=top)[1]


def test_all_faults(same):
    """In groups, since each pair of logs is compared."""
    faults = share(sorted(path.name for path in DATA.glob('faults/*/')))
    for first in range(0, len(faults), 12):
        assert same('verify', '--skip=nodes', *faults[first:first + 12], cwd=DATA / 'faults')[0]


def test_paths_as_people_type_them(same, copy):
    for path in '../../my disks/nöde', '../nöde/@500', '.', SEGMENT, 'nowhere', '../nöde/meta.properties':
        same('verify', path, cwd=copy)


@posix
def test_absolute_paths_links_and_descriptors(same, installed, copy, tmp_path):
    (tmp_path / 'link').symlink_to(copy)
    same('verify', copy, tmp_path / 'link')
    script = 'cat "$0" | "$1" diff - <(cat "$0")'
    assert run(['bash', '-c', script, copy / SEGMENT, *installed('kmeta')]) == (0, b'', b'')


@windows
def test_drive_letters_and_backslashes(installed, copy):
    for path in str(copy), f'{copy}/', f'{copy}/{SEGMENT}', f'{copy}/__cluster_metadata-0', f'{copy}@500', f'{copy}/nowhere':
        typed = 'Z:' + path.replace('/', '\\')
        status, *texts = run([NATIVE, 'verify', path])
        answer = run([*installed('kmeta'), 'verify', typed])
        assert [text.replace(b'Z:', b'').replace(b'\\', b'/') for text in answer[1:]] == texts and answer[0] == status
    assert typed.encode() in b''.join(answer[1:])


def test_pipes_carry_bytes(same):
    same('dump', '-o', 'arrow', '-', input=(NODE / SEGMENT).read_bytes())


def test_temporary_files(same, tmp_path):
    shutil.copytree(DATA / 'situations/healthy-quorum', tmp_path / 'nodes')
    for segment in tmp_path.rglob(SEGMENT):
        segment.with_suffix('.log.gz').write_bytes(gzip.compress(segment.read_bytes()))
        segment.unlink()
    assert same('report', 'nodes', cwd=tmp_path)[0] == 0


@pytest.mark.parametrize('words', [['-o', 'json', *['.'] * 20], ['--help']])
def test_a_closed_pipe_ends_it_quietly(installed, words):
    with subprocess.Popen([*installed('kmeta-dump'), *words], cwd=NODE, stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE) as dump:
        dump.stdout.close()
        assert (dump.stderr.read(), dump.wait()) == (b'', 0)


@posix
def test_ctrl_c_ends_it_quietly(installed):
    with subprocess.Popen([*installed('kmeta'), 'dump', *[NODE] * 20], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                          preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as dump:
        dump.stdout.readline()
        dump.send_signal(signal.SIGINT)
        assert (dump.stderr.read(), dump.wait()) == (b'', -signal.SIGINT)


def on_terminal(words):
    ours, theirs = pty.openpty()
    termios.tcsetwinsize(theirs, (24, 60))
    subprocess.run([*words, 'dump', '-n', '8', NODE], stdout=theirs, env={**os.environ, 'TERM': 'xterm', 'KMETA_PAGER': ''})
    os.close(theirs)
    with open(ours, 'rb') as screen:
        return screen.read1()


@posix
def test_colours_and_width_follow_the_terminal(installed):
    shown = on_terminal(installed('kmeta'))
    assert b'\x1b[' in shown and shown == on_terminal([NATIVE])


def test_what_it_lacks_is_one_line_and_nothing_is_written(installed, copy):
    with tarfile.open(copy / 'node.tar', 'w') as archive:
        archive.add(NODE, 'node')
    before = sorted(copy.rglob('*'))
    for line in ('kmeta browse .', 'kmeta-sql . .tables', 'kmeta fetch localhost:1', 'kmeta localhost:1',
                 'kmeta topics localhost:1', 'kmeta dump -f .', 'kmeta report --out=report.html .',
                 'kmeta verify node.tar', 'kmeta salvage . --out=new'):
        name, *words = line.split()
        status, output, messages = run([*installed(name), *words], cwd=copy)
        assert status == 2 and [b'container' in line for line in (output + messages).splitlines()].count(True) == 1, line
    assert sorted(copy.rglob('*')) == before


def test_the_python_package(installed):
    script = 'import kmeta; print(len(list(kmeta.records(".", type="TOPIC"))), len(list(kmeta.diff(".@500", "."))))'
    expected = run([sys.executable, '-B', '-c', script], cwd=NODE, env={**os.environ, 'PYTHONPATH': str(DATA.parent / 'python')})
    own = {name: value for name, value in os.environ.items() if name != 'KMETA_BIN'}
    assert run([*installed('python'), '-c', script], cwd=NODE, env=own)[1].split() == expected[1].split() != []


@posix
def test_pip_takes_it_only_if_no_native_wheel_fits(installed, tmp_path):
    wheel = Path(shutil.copy(os.environ['KMETA_WHEEL'], tmp_path))
    shutil.copy(wheel, str(wheel).replace('-any.', '-manylinux2014_x86_64.'))
    for platform, tag in ('manylinux2014_x86_64', 'x86_64'), ('macosx_14_0_arm64', 'any'), ('win_amd64', 'any'):
        subprocess.run([*installed('pip'), 'download', '--quiet', '--no-index', '--no-deps', f'--platform={platform}',
                        '--find-links=.', f'--dest={platform}', 'kmeta'], cwd=tmp_path, check=True)
        assert any(tmp_path.glob(f'{platform}/*{tag}.whl'))


def test_what_is_in_effect(same):
    for line in ('configs --all --sort=value node-1 orders 1', 'access --host=10.0.0.7 node-1',
                 'access --host=::1 node-1 User:alice'):
        assert same(*line.split(), '--config=server.properties', cwd=DATA / 'in-effect/random-4.1')[0] == 0


@windows
def test_wildcards_are_expanded_for_inputs_and_not_for_topics(installed, tmp_path):
    for name in 'node-1', 'node-2':
        shutil.copytree(NODE.parent / name, tmp_path / name)
    (tmp_path / 'orders-0').mkdir()
    for typed, meant in (('diff --log node-*', 'diff --log node-1 node-2'), ('diff node-1@5 n*2', 'diff node-1@5 node-2'),
                         ('topics n*1 orders*', 'topics node-1 orders*'), ('topics node-1 *', 'topics node-1 *'),
                         ('dump --topic orders* node-1', 'dump --topic orders* node-1')):
        assert run([*installed('kmeta'), *typed.split()], cwd=tmp_path) == run([NATIVE, *meant.split()], cwd=tmp_path)


@posix
def test_mach_ports_are_turned_off(installed):
    program = ('import kmeta_wasm, wasmtime\n'
               'wasmtime._ffi.wasmtime_config_macos_use_mach_ports_set = lambda config, is_on: print(is_on)\n'
               'kmeta_wasm._engine()')
    assert run([*installed('python'), '-c', program]) == (0, b'False\n', b'')
