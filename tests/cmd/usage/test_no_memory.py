# SPDX-License-Identifier: Apache-2.0
"""The commands answer correctly or fail, while one allocation after the other fails."""
import re
import shlex
import shutil
from pathlib import Path

import answers
import pytest
import situations
from kit.commands import BIN, PROJECT, TESTDATA, environment, kmeta, run
from kit.trials import SWEEP_PERCENT, share

SCRIPTS = PROJECT / 'tests/kit/scripts'
QUESTIONS = answers.situations_in(SCRIPTS / 'odd_questions.txt')
NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
# The beginnings of verdicts, losses, steps and calls. A detail may be missing if memory is short.
GIST = re.compile(r'^(?:clean|at risk|damaged|lost:|first:|then:|\trun |\(status).{0,25}', re.MULTILINE)
# The commands that print these, and unpack nothing.
HAS_GIST = r'kmeta-(?:info (?!-o json|server.log)|snapshot -n|diff)(?!.*\.tar)'
SLOTS = 1 << 20


class Allocator:
    """The library of no_memory.c, and its record of the places at which an allocation has failed."""

    def __init__(self, home):
        self.places, self.failures = home / 'places', 0
        self.variables = {'NO_MEMORY': self.places, 'LD_PRELOAD': home / 'no_memory.so'}
        self.places.write_bytes(bytes(SLOTS))
        run('cc', '-D_GNU_SOURCE', '-shared', '-fPIC', '-o', self.variables['LD_PRELOAD'], SCRIPTS / 'no_memory.c')

    def rounds(self, more_than):
        """Each round tries another share of the places, until enough have failed. A share's size depends on the build."""
        for first in range(0, 100, 2 * SWEEP_PERCENT):
            tried = bytes(not first <= number < first + 2 * SWEEP_PERCENT for number in range(100))
            # The first byte counts the failures.
            self.places.write_bytes(bytes([self.failures % 256]) + (tried * (SLOTS // 100 + 1))[1:SLOTS])
            yield
            if self.failures > more_than:
                break
        assert self.failures > more_than

    def results(self, attempt, *arguments, **options):
        """Yields one for each place at which no earlier attempt has had a failure."""
        while True:
            result = attempt(*arguments, **options)
            with self.places.open('rb') as file:
                new = (file.read(1)[0] - self.failures) % 256
            if not new:
                return
            self.failures += new
            yield result

    def kmeta(self, *words):
        return self.results(kmeta, *words, env=environment(**self.variables), statuses=None)

    def answers(self, command, home):
        assignments = ' '.join(f'{name}={shlex.quote(str(path))}' for name, path in self.variables.items())
        return self.results(answers.answer, f'{assignments} {command}', home)


@pytest.fixture
def failing(tmp_path, monkeypatch):
    if b'__asan_init' in (BIN / 'kmeta-dump').read_bytes():
        pytest.skip('nothing can be preloaded')
    monkeypatch.setenv('PATH', environment()['PATH'])
    return Allocator(tmp_path)


def check_advice(failing, questions):
    home = Path('situation').resolve()
    for title, text in questions:
        if commands := re.findall(rf'^\$ ({HAS_GIST}.*)', text, re.MULTILINE):
            shutil.rmtree(home, ignore_errors=True)
            situations.make(title, home)
        for command in commands:
            wanted = GIST.findall(answers.answer(command, home))
            for said in failing.answers(command, home):
                assert said.endswith('(status 2)\n') or GIST.findall(said) == wanted, (title, command, said)


def test_a_command_fails_or_gives_the_same_advice(failing):
    for _ in failing.rounds(more_than=500 * SWEEP_PERCENT // 100):
        check_advice(failing, share(QUESTIONS))


def test_an_incomplete_change_is_no_part_of_a_plan(failing):
    """With --config, the commands of a step are searched for variables. In the sweep, another question may come first."""
    check_advice(failing, [each for each in QUESTIONS if each[0].startswith('cluster 437:')])
    assert failing.failures > 50


@pytest.mark.skipif(not (BIN / 'kmeta-sql').exists(), reason='built without kmeta-sql')
@pytest.mark.long
def test_sql_fails_or_gives_the_same_rows(failing):
    Path('node').symlink_to(NODE)
    query = 'sql', 'node', "select typeof(rowid), leader from kmeta_partitions('node') order by leader"
    wanted = kmeta(*query).stdout
    for done in failing.kmeta(*query):
        assert done.returncode == 2 or (done.returncode, done.stdout) == (0, wanted)
    assert failing.failures > 20


def check_summaries(failing):
    for node in NODE, *sorted(TESTDATA.glob('stories/*/controller')), TESTDATA / 'cases/brokers-share-an-address/node':
        for words in ('report', '--summary', node), ('diff', '--summary', '--since=20', node):
            wanted = kmeta(*words, statuses=None)
            for done in failing.kmeta(*words):
                is_same = (done.returncode, done.stdout) == (wanted.returncode, wanted.stdout)
                assert is_same or (done.returncode == 2 and 'memory' in done.stderr), done


def test_a_summary_fails_or_has_the_same_lines(failing):
    for _ in failing.rounds(more_than=SWEEP_PERCENT):
        check_summaries(failing)


@pytest.mark.long
def test_reordered_features_are_no_change(failing):
    words = 'diff', '--summary', '--since=20', NODE
    assert {done.stdout for done in failing.kmeta(*words) if done.returncode != 2} <= {kmeta(*words, statuses=(1,)).stdout}
    assert failing.failures > 20


def test_a_message_that_cannot_be_allocated_is_replaced(failing):
    for done in failing.kmeta('dump', 'absent.log'):
        assert re.match('(?s)kmeta-dump: .*(No such file|memory)', done.stderr)
    assert failing.failures > 2


@pytest.mark.long
def test_a_directory_that_cannot_be_listed_is_named_whole(failing):
    shutil.copytree(NODE, 'A. B; C')
    message = "'A. B; C/__cluster_metadata-0': Cannot allocate memory"
    assert any(message in done.stdout for done in failing.kmeta('info', 'A. B; C'))
