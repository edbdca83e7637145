# SPDX-License-Identifier: Apache-2.0
"""questions.py: what changes.py asks. It adds texts, screens and inputs to those of inputs.py."""
import gzip
import itertools
import math
import random
import shlex
import shutil
import subprocess
import tarfile
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

import inputs
from inputs import LOG, TESTDATA

PIPE = ''
SIZES = '80x24', '160x45'
SAMPLE = TESTDATA / inputs.NAMED[0]

Input = tuple[list[Path], tuple[str, ...]]


class Question(NamedTuple):
    words: str
    terminal: str  # PIPE, or one of SIZES
    paths: tuple[Path, ...]


def screens(*keys: str) -> tuple[str, ...]:
    return tuple(f'browse --print --size=SIZE {shlex.quote("--command=" + each)}' for each in keys)


COMMANDS = ('dump', 'verify', 'image', 'diff', 'history', 'stat', 'info', 'report', 'recover', 'salvage', 'collect',
            'fetch', 'sql', 'redact', 'browse')
TABLES = ('topics', 'partitions', 'brokers', 'controllers', 'voters', 'features', 'acls', 'access', 'configs', 'quotas', 'users',
          'snapshots')

OF_ANYTHING = 'kmeta IN', 'verify'
OF_DISKS = ('info -v', 'info --partitions', 'verify --before-start', 'report', 'report --summary', 'salvage --out=OUT',
            'kmeta recover --out=OUT')
OF_ONE_LOG = ('dump --tail=40', 'kmeta topics', 'image --problems -v', 'diff --summary IN@start IN', *screens('G'))

# An input gets all of these if it is an example. The many other inputs take turns.
MORE_OF_DISKS = ('info -o sh', 'verify --release=3.9', 'report -v', 'report -o html', 'report -o markdown',
                 'report --summary -o json', 'recover -n -v --voters=1 --out=OUT', 'recover -o sh --out=OUT',
                 'recover -n --keep-brokers=1,11 --out=OUT', 'collect --out=OUT.tar', *screens('G=', 'G=n<Enter>', 'G!'))
MORE_OF_ONE_LOG = (
    'dump -n 1000', 'dump --pretty -n 40', 'dump --hex -n 20', 'dump --reverse --color=always -n 200', 'dump --topic=orders',
    'dump --topic=orders-0,nothing', 'dump --topic=ordres', 'dump --broker=1,977 -n 200', 'dump --grep=orders', 'dump --count',
    'dump --since=end-5s', 'dump --checkpoint -n 200', 'dump -o arrow', 'stat', 'image', 'image --restart',
    'image --without=1,11 --problems', 'image -o hash', 'image -o records', 'image IN orders-0', 'kmeta topics IN@145',
    'kmeta topics IN orders', 'kmeta topics --wide --sort=-partitions', 'kmeta configs --all IN orders',
    *(f'kmeta {table}' for table in TABLES[1:]),
    'history -n 300 IN *', 'history --leaders -n 300', 'history --elections', 'history --brokers', 'history IN nothing',
    'history IN features', 'history IN orders', 'report --summary --since=end-20s',
    'diff IN@start IN', 'diff --stat IN@start IN', 'diff --by-name IN@start IN', 'diff -o sh IN IN@40', 'diff -o sh IN@40 IN',
    'diff --partial IN@40 IN@90', 'diff --log IN@40 IN', 'diff --since=14:15:23', 'diff --partial --since=end-1d',
    'diff --summary -o json IN@40 IN', 'diff IN@40 IN@90 IN', 'recover --out=OUT IN@90',
    'recover --metadata-version=3.6 --out=OUT',
    *(f'sql IN "select * from {table} limit 50"' for table in ('history', 'findings', 'brokers', 'records', 'events')),
    'redact --key-file=KEY --out=OUT',
    *screens('G<PageUp>', 'Gw', 'G<Enter>', 'Gs', 'Gszjjj<Enter>j<Enter>', 'GT', 'GTz<PageDown>', 'GP', 'GB', 'GC', 'GS', 'GA',
             'GU', 'GL', 'GBo', 'Gd', '50%maGdz', 'Gt', 'GE', 'GE<Enter>', 'GO', 'GOd', 'GTc', 'GTa', '50%s', 'GT[', '}})', 'G,',
             '&topic=orders<Enter>G', '&offset>10 !CONFIG<Enter>', '/orders<Enter>n', 'GP&leader=1<Enter>', 'GA/read<Enter>',
             'GP<Right>>b', ':to<Tab>', ':@end-5s<Enter>', 'Gvkky', 'G?'))
TURNS = 12

USAGE = (*(f'kmeta {command} {option}' for command in (*COMMANDS, TABLES[0]) for option in ('--help', '--no-such-option')),
         'kmeta --help', 'kmeta dmup', 'verify --list', 'dump --type=TOPICS', 'dump --since=never', 'kmeta topics --sort=size')
OF_A_NODE = inputs.OF_DISKS + inputs.OF_ONE_LOG
# These open the throttled configs, the ACLs and the access view of the node with ordinary names.
OF_ORDINARY_NAMES = (
    'kmeta acls --topic=orders.created.v1', 'kmeta access IN orders.created.v1', 'kmeta configs IN clickstream-raw',
    'diff IN@start IN --only=config', 'history IN clickstream-raw',
    *screens('GA&topic=orders.created.v1<Enter>', 'GA&orders.created.v1<Enter>', 'GA&principal=User:*<Enter>',
             'GT&orders.created.v1<Enter>a', 'GT&orders.created.v1<Enter>aj<Enter>', 'GT&clickstream-raw<Enter>c',
             'GC&throttled<Enter>', 'GC&throttled<Enter><Enter>', 'GC&throttled<Enter>O', '/throttled<Enter>s',
             '/throttled<Enter>kkkmaGd', '/clickstream-raw<Enter>T', 'GP&offline<Enter>'))
BEFORE_THE_SNAPSHOT = (
    *(f'diff --partial {options} IN@EARLY {second}' for options in ('', '--summary', '--stat', '--summary -o json')
      for second in ('IN@LATE', 'IN')),
    'diff --partial --summary IN IN@EARLY', 'report --summary --until=EARLY', 'report --summary --since=LATE',
    'history --until=EARLY IN *', 'history --since=LATE IN configs', 'kmeta topics --partial IN@LATE',
    *screens('GTo', 'GTjo', 'GTjjo', ':EARLY<Enter>Co', ':EARLY<Enter>maGd', 'Ez'))
OF_DAMAGE = ('dump --count', 'dump --salvage --count', 'dump --salvage --reverse --count', 'salvage --dry-run', *screens('!'))
OF_A_DAMAGED_FILE = ('verify -o json', 'dump --count', 'dump --salvage --count')

SECTOR, BLOCK = 512, 4096
SERVER_LOG = b'[2026-11-24 14:15:40,123] INFO [LogLoader partition=orders-2] Loading producer state till offset 12\n'


# ---- inputs ----


def unpacked(archive: Path, folder: Path) -> Path:
    with tarfile.open(archive) as packed:
        packed.extractall(folder)
    return folder


def long_names(place: Path) -> Iterator[Input]:
    for name, own in ('production-names-4.3.1', ()), ('ordinary-names', OF_ORDINARY_NAMES):
        yield sorted(unpacked(TESTDATA / f'names/{name}.tar.xz', place / name).iterdir()), OF_A_NODE + own


def partly_known(place: Path) -> Iterator[Input]:
    """Aged nodes, also with a zeroed sector before the oldest snapshot, and as dumps by the build that has the place."""
    for archive, name in ('aged-quorum-4.3.1', 'node-2'), ('small-week-3.9.2', 'node-1'):
        node = unpacked(TESTDATA / f'aged/{archive}.tar.xz', place / f'partly-{archive}') / name
        segment = min(node.glob(f'{LOG}/*.log'))
        first, oldest = (int(file.name[:20]) for file in (segment, min(node.glob(f'{LOG}/*.checkpoint'))))
        early, late = first + (oldest - first) // 8, oldest - (oldest - first) // 8
        own = tuple(each.replace('EARLY', str(early)).replace('LATE', str(late)) for each in BEFORE_THE_SNAPSHOT)
        damaged = shutil.copytree(node, node.with_name('zeroed-sector'))
        with (damaged / LOG / segment.name).open('r+b') as file:
            file.seek(segment.stat().st_size // 4 // SECTOR * SECTOR)
            file.write(bytes(SECTOR))
        excerpt = node.with_name('without-no-ops.json')
        excerpt.write_bytes(subprocess.check_output([place.parent / 'kmeta-dump', '--json', '--not-type=NO_OP', node]))
        yield [node], own
        yield [damaged], OF_A_NODE + own
        yield [excerpt], OF_A_NODE + own


def sample(_place: Path) -> Iterator[Input]:
    yield [SAMPLE], OF_A_NODE + USAGE


def archives(place: Path) -> Iterator[Input]:
    for name, top in ('node', SAMPLE), ('log', SAMPLE / LOG), ('quorum', inputs.HEALTHY):
        for form in 'gztar', 'zip':
            archive = Path(shutil.make_archive(str(place / name), form, top.parent, top.name))
            yield [archive], OF_A_NODE
    # A volume with only the log has no meta.properties, and so cannot start.
    shutil.copytree(SAMPLE / LOG, place / 'volume' / LOG)
    for name, top in ('node', SAMPLE), ('log', SAMPLE / LOG), ('volume', place / 'volume'), ('quorum', inputs.HEALTHY):
        yield [Path(shutil.make_archive(str(place / f'dot-{name}'), 'tar', top, '.'))], OF_A_NODE
    whole = (place / 'node.tar.gz').read_bytes()
    for name, content in (('truncated', whole[:len(whole) // 2]), ('joined', whole * 2), ('twice', gzip.compress(whole)),
                          ('through-a-terminal', whole.replace(b'\n', b'\r\n'))):
        (place / f'{name}.tar.gz').write_bytes(content)
        yield [place / f'{name}.tar.gz'], OF_A_NODE
    for archive in sorted(TESTDATA.glob('cases/*/*.tar*')):
        yield [archive], OF_A_NODE if archive.name.startswith('node') else inputs.OF_DISKS


def overwritten_sectors(place: Path) -> Iterator[Input]:
    """The first, a middle and the last part of a file get other bytes, also valid batches from elsewhere."""
    segments, snapshot = sorted(SAMPLE.glob(f'{LOG}/*.log')), max(SAMPLE.glob(f'{LOG}/*.checkpoint'))
    fills = {'zeros': bytes(SECTOR), 'random': random.Random(1).randbytes(SECTOR), 'text': (SERVER_LOG * 50)[:BLOCK],
             'segment': segments[0].read_bytes()[:BLOCK], 'snapshot': snapshot.read_bytes()[:BLOCK]}
    for file, (name, fill) in itertools.product((segments[1], segments[-1], snapshot), fills.items()):
        data = file.read_bytes()
        last = (len(data) - 1) // len(fill)
        for start in sorted({number * len(fill) for number in (0, last // 2, last)}):
            node = shutil.copytree(SAMPLE, place / f'{name}-at-{start}-of-{file.name.lstrip("0")}')
            (node / LOG / file.name).write_bytes((data[:start] + fill + data[start + len(fill):])[:len(data)])
            yield [node], OF_A_NODE + OF_DAMAGE
            yield [node / LOG / file.name], OF_A_DAMAGED_FILE


def text_dumps(_place: Path) -> Iterator[Input]:
    for text in sorted((*TESTDATA.glob('sample-answers/*.dump.txt'), *TESTDATA.glob('real/kraft-[34].[34]/**/*.dump.txt'))):
        yield [text], OF_A_NODE


def wrong_inputs(place: Path) -> Iterator[Input]:
    (place / 'empty').mkdir()
    for path in place / 'missing', place / 'empty', TESTDATA.parent / 'LICENSE':
        yield [path], OF_A_NODE


# A group of differences shows its first input, so the most readable come first.
INPUTS = {'sample': sample, 'names': long_names, **inputs.INPUTS, 'partly': partly_known,
          'sectors': overwritten_sectors, 'archives': archives, 'texts': text_dumps, 'wrong': wrong_inputs}
EXAMPLES = 'names', 'sample', 'aged', 'partly'


# ---- questions ----


def forms(words: str) -> list[tuple[str, str]]:
    """Returns the words and the terminal of each way to ask."""
    if 'SIZE' in words:
        return [(words.replace('SIZE', size), PIPE) for size in SIZES]
    return [(words, terminal) for terminal in ((PIPE,) if ' -o ' in words else (PIPE, *SIZES))]


def questions_of(kind: str, given: Iterable[Input]) -> Iterator[Question]:
    for paths, own in given:
        has_disks, is_one_log = (set(each) <= set(own) for each in (inputs.OF_DISKS, inputs.OF_ONE_LOG))
        always = own + OF_ANYTHING + OF_DISKS * has_disks + OF_ONE_LOG * is_one_log
        lot = random.Random(repr([path.parts[-3:] for path in paths]))
        for words in always + MORE_OF_DISKS * has_disks + MORE_OF_ONE_LOG * is_one_log:
            if kind in EXAMPLES or words in OF_ANYTHING:
                yield from (Question(*form, tuple(paths)) for form in forms(words))
            elif words in always or not lot.randrange(TURNS):
                yield Question(*lot.choice(forms(words)), tuple(paths))


def sampled(questions: Iterable[Question], percent: int, seed: str) -> Iterator[Question]:
    """Every question keeps at least one input."""
    by_form = defaultdict(list)
    for question in questions:
        by_form[question.words, question.terminal].append(question)
    for form, alike in by_form.items():
        yield from random.Random(f'{seed} {form}').sample(alike, math.ceil(len(alike) * percent / 100))
