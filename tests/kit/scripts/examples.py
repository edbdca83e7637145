#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""examples.py PAGE...: runs the examples of Markdown pages and manuals, and compares what they print.

An example is a line that begins with "$ " in a block of code, and the output below it. There, a line "..." stands for any
lines, and "..." inside a line for any text. The number of blanks and empty lines do not count, and JSON may go on in a
line that begins with a blank. The examples of a page run in one shell, in a new directory. Those of the README and the
tutorial run on a terminal, as their reader types them.
KMETA_UPDATE_GOLDEN=1 rewrites the output that differs: review the change in git.
"""
import contextlib
import difflib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import termios
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
TESTDATA = Path(os.environ.get('TESTDATA', HERE / '../../../testdata')).resolve()
SHOWN_HOME, WIDEST, END = '/home/you/kmeta', 124, '==== end of example'
GAP = '...'
ON_TERMINAL = ('README.md', 'tutorial.md')

# What the text of a page assumes.
SURVIVORS = 'cp -r testdata/cases/broker-ahead-of-the-survivor/* .'
DAMAGED = ('cp -r $FULL/node-* . && printf x | '
           'dd of=node-1/__cluster_metadata-0/00000000000000000730.log bs=1 seek=15000 conv=notrunc status=none')
PLACEHOLDERS = ('cp -r $FULL/node-* . && cp -r node-1 DIR && cp DIR/*/*0-0000000000.checkpoint A.checkpoint && '
                'cp DIR/*/*2.checkpoint B.checkpoint && cp testdata/outputs/4.3.txt server.log')
PRELUDES = {
    'help.md': PLACEHOLDERS,
    'kmeta-image.1': 'cp $FULL/node-1/__cluster_metadata-0/*0310.log .',
    'kmeta-salvage.1': DAMAGED,
    'kmeta-recover.1': SURVIVORS,
    'recovery.md': SURVIVORS,
    'kmeta-collect.1': f'{SURVIVORS} && cp -r testdata/messages/* broker-11',
}
SHELL = '''
FULL=testdata/real/kraft-4.3-full
exec 2>&1
kmeta() {
    case " $* " in
    *" --follow "*) timeout 60 kmeta "${@//controller-?:9093/$CONTROLLER}" >followed 2>&1 &
        while [ ! -s followed ] && kill -0 $!; do sleep 0.1; done
        sleep 0.2; kill $!; wait; cat followed ;;
    " browse "*--command*) command kmeta "$@" --print ;;
    " browse "*) command kmeta "$@" --print --command=G ;; # a terminal starts at the end
    *) command kmeta "${@//controller-?:9093/$CONTROLLER}" ;;
    esac
}
sqlite3() { command sqlite3 "${@/\\/usr\\/local\\/lib\\/sqlite3/"$KMETA_BIN"}"; }
'''

OPTIONAL = ('sql', 'redact', 'browse')


@dataclass
class Example:
    command: str
    start: int  # its output is lines[start:end] of the page
    end: int


class Page:
    def __init__(self, path):
        self.path, self.lines = path, path.read_text(encoding='utf-8').splitlines()
        self.is_manual = path.suffix != '.md'

    def plain(self, line):
        for escape, text in (('\\&', ''), ('\\-', '-'), ('\\(aq', "'"), ('\\[u2026]', '…'), ('\\e', '\\')) * self.is_manual:
            line = line.replace(escape, text)
        return line

    def escaped(self, line):
        if not self.is_manual:
            return line
        line = line.replace('\\', '\\e').replace('…', '\\[u2026]')
        return '\\&' + line if line.startswith(('.', "'")) else line

    def blocks(self):
        opens, closes = (r'\.Bd -literal', r'\.Ed') if self.is_manual else ('```', '```')
        start = None
        for number, line in enumerate(self.lines):
            if re.match(opens if start is None else closes, line):
                if start is not None:
                    yield start, number
                start = number + 1 if start is None else None

    def examples(self):
        for start, end in self.blocks():
            prompts = [number for number in range(start, end) if self.plain(self.lines[number]).startswith('$ ')]
            for first, following in zip(prompts, [*prompts[1:], end], strict=True) if prompts else ():
                command, output = self.plain(self.lines[first])[2:], first + 1
                while output < following and goes_on(command):
                    command += '\n' + self.plain(self.lines[output])
                    output += 1
                while following > output and not self.lines[following - 1]:
                    following -= 1
                yield Example(command, output, following)


def goes_on(command):
    unquoted = re.sub(r'''"[^"]*"|'[^']*\'''', '', command)
    return command.endswith(('\\', '|')) or '"' in unquoted or "'" in unquoted


def is_run(command):
    build = Path(os.environ['KMETA_BIN'])
    if command.startswith('sqlite3 '):
        # An extension with sanitizers needs their runtime in the shell of SQLite.
        return shutil.which('sqlite3') and (build / 'kmeta.so').exists() and 'sanitize' not in build.name
    return all((build / f'kmeta-{name}').exists() for name in OPTIONAL if f'kmeta {name}' in command)


# ---- comparing ----

def pattern_of(line):
    # Lint checks that pages name the newest release.
    line = re.sub(r'(Kafka [\d.]+ to )[\d.]+( can)', rf'\1{GAP}\2', line)
    return '.*'.join(map(re.escape, ' '.join(line.split()).split(GAP)))


def fits(shown, printed):
    pattern = ''.join('(?:.*\n)*?' if line.strip() == GAP else pattern_of(line) + '\n' for line in shown if line.strip())
    return re.fullmatch(pattern, ''.join(' '.join(line.split()) + '\n' for line in printed if line.strip())) is not None


def shortened(line):
    return line if len(line) <= WIDEST else re.sub(r' \S{0,30}$', ' ', line[:WIDEST - len(GAP)]) + GAP


def counterpart(line, printed, start):
    """Returns the number of the printed line that a shown one stands for, or None."""
    def likeness(number):
        return difflib.SequenceMatcher(None, line.strip(), printed[number].strip()[:len(line)]).ratio()
    numbers = range(start, len(printed))
    same = next((number for number in numbers if fits([line], [printed[number]])), None)
    best = max(numbers[:200], key=likeness, default=None) if same is None else same
    return best if best is not None and (same is not None or likeness(best) > 0.5) else None


def rewritten(shown, printed):
    """Keeps the lines that still fit, and leaves out as much as before."""
    chosen, start = {}, 0
    for line in shown:
        if line.strip() not in ('', GAP) and (number := counterpart(line, printed, start)) is not None:
            chosen[number] = line if fits([line], [printed[number]]) else shortened(printed[number])
            start = number + 1
    has_gaps = chosen and (GAP in map(str.strip, shown) or len(printed) > 2 * len(shown) + 12)
    lines = []
    for number, line in enumerate(printed):
        after_gap = lines[-1:] == [GAP]
        if number in chosen or not has_gaps:
            lines.append(chosen.get(number, shortened(line)))
        elif not after_gap and line.strip():
            lines[len(lines) - (lines[-1:] == ['']):] = [GAP]
        elif not after_gap:
            lines.append('')
    return lines


# ---- running ----

def run_in_pipe(words, **options):
    return subprocess.run(words, stdout=subprocess.PIPE, check=False, **options).stdout


def run_on_terminal(words, env, **options):
    ours, theirs = os.openpty()
    termios.tcsetwinsize(theirs, (500, 120))
    printed = b''
    with subprocess.Popen(words, stdout=theirs, env=env | {'NO_COLOR': '1', 'TERM': 'xterm', 'COLUMNS': '120'}, **options):
        os.close(theirs)
        # Linux ends the output with EIO.
        with contextlib.suppress(OSError):
            while piece := os.read(ours, 1 << 16):
                printed += piece
    os.close(ours)
    # Colours, and what a progress bar has erased.
    return re.sub(rb'\x1b\[[0-9;]*[mK]|[^\n]*\r', b'', printed.replace(b'\r\n', b'\n'))


def run(name, prelude, commands, controller):
    """Returns the status and the lines of each command of the page with this name."""
    script = '\n'.join([SHELL, prelude, *(f'{{ {each}\n}} </dev/null\necho "{END} $?"' for each in commands)])
    execute = run_on_terminal if name in ON_TERMINAL else run_in_pipe
    with tempfile.TemporaryDirectory() as directory:
        home = Path(directory).resolve()
        (home / 'testdata').symlink_to(TESTDATA)
        environment = {**os.environ, 'PATH': f'{os.environ["KMETA_BIN"]}:{os.environ["PATH"]}', 'TZ': 'UTC',
                       'LC_ALL': 'C.UTF-8', 'CONTROLLER': controller}
        printed = execute(['bash', '-c', script], cwd=home, env=environment)
    text = printed.decode(errors='replace').replace(str(home), SHOWN_HOME).replace(str(TESTDATA), f'{SHOWN_HOME}/testdata')
    # The path of the checkout may need quotes.
    text = re.sub(rf"'({SHOWN_HOME}[\w./-]*)'", r'\1', text)
    text = re.sub(r'stopped \d+ days ago', 'stopped 31 days ago', text)
    parts = re.split(rf'{END} (\d+)\n', text.replace(controller, 'controller-1:9093'))
    return [(int(status), lines.splitlines()) for lines, status in zip(parts[:-1:2], parts[1::2], strict=True)]


def check(page, controller):
    """Returns how many examples ran, and how many of them differ."""
    examples = [example for example in page.examples() if is_run(example.command)]
    answers = run(page.path.name, PRELUDES.get(page.path.name, ''), [each.command for each in examples], controller)
    results = list(zip(examples, answers, strict=True))
    wrong = 0
    for example, (_, printed) in reversed(results):
        sources = page.lines[example.start:example.end]
        shown = [page.plain(line) for line in sources]
        if fits('\n'.join(shown).replace(',\n "', ',"').splitlines(), printed):
            continue
        right = rewritten(shown, printed)
        if os.environ.get('KMETA_UPDATE_GOLDEN') == '1':
            page.lines[example.start:example.end] = [sources[shown.index(line)] if line in shown else page.escaped(line)
                                                     for line in right]
            page.path.write_text('\n'.join([*page.lines, '']), encoding='utf-8')
            continue
        wrong += 1
        print(f'{page.path}:{example.start}: $ {example.command}', *difflib.ndiff(shown, right), sep='\n')
    return len(results), wrong


@contextlib.contextmanager
def fake_controller(*options, stderr=subprocess.DEVNULL):
    """Yields its address."""
    log = TESTDATA / 'real/kraft-4.3-full/node-1/__cluster_metadata-0'
    with subprocess.Popen([sys.executable, HERE / 'fake_controller.py', *options, log], stdout=subprocess.PIPE,
                          stderr=stderr, text=True, env=os.environ | {'PYTHONPATH': str(HERE.parents[1])}) as server:
        try:
            yield f'localhost:{server.stdout.readline().strip()}'
        finally:
            server.kill()


def main(paths):
    with fake_controller() as controller:
        counts = [check(Page(Path(path)), controller) for path in paths]
    ran, wrong = map(sum, zip(*counts, strict=True))
    print(f'{ran} examples, of which {wrong} differ')
    return wrong > 0 or not ran


if __name__ == '__main__':
    sys.exit(main(sys.argv[1:]))
