# SPDX-License-Identifier: Apache-2.0
"""No key of browse and no question about the past crashes on a log that is known only in part."""
import shutil
import tarfile
from pathlib import Path

import pytest
from kit.batches import METADATA
from kit.commands import TESTDATA, kmeta, kmeta_json
from kit.trials import SEED, lots, told

NODES = {'quorum': ('aged-quorum-4.3.1', 'node-2'), 'week': ('small-week-3.9.2', 'node-1')}
SECTOR = 512
VIEWS = 'TTTPBCSSAULEsdO!t'
ROW_KEYS = '<Enter>', '<Enter>', 'o', 'o', 'c', 'a', 'l', '[', ']', 'J', 'K', 'w', 'z', '>', 'd', 's', 'X'
QUESTIONS = (
    *(f'diff --partial {options} A B' for options in ('--summary', '-v', '--json --summary', '--stat', '--by-name', '-o sh')),
    'image --partial A', 'image --partial --problems A', 'topics --partial A', 'configs --partial --all A TOPIC',
    'acls --partial A', 'access --partial A User:alice TOPIC', 'history NODE topics/TOPIC',
    'history --json --since=POINT NODE *', 'report --summary --since=POINT NODE', 'report -v --until=POINT NODE')


class Aged:
    """An aged node, and what its records other than no-ops offer to ask about."""

    def __init__(self, place, archive, name):
        with tarfile.open(TESTDATA / f'aged/{archive}.tar.xz') as packed:
            packed.extractall(place, [each for each in packed if name in Path(each.name).parts])
        self.node, self.excerpt = next(place.rglob(name)), place / 'excerpt.json'
        self.excerpt.write_text(kmeta('dump', '--json', '--not-type=NO_OP', self.node).stdout)
        records = kmeta_json('dump', '--not-type=NO_OP,PARTITION*', self.node)
        oldest = int(min(self.node.glob(f'{METADATA}/*.checkpoint')).name[:20])
        self.offsets = [each['offset'] for each in records]
        self.topics = sorted({each['data']['resourceName'] for each in records if each['offset'] < oldest
                              and each['type'] == 'CONFIG_RECORD' and each['data']['resourceType'] == 2})
        self.damaged = shutil.copytree(self.node, place / 'damaged')
        segment = min(self.damaged.glob(f'{METADATA}/*.log'))
        with segment.open('r+b') as file:
            file.seek(segment.stat().st_size * (SEED % 7 + 1) // 9 // SECTOR * SECTOR)
            file.write(bytes(SECTOR))


@pytest.fixture(scope='module', params=NODES)
def aged(request, tmp_path_factory):
    return Aged(tmp_path_factory.mktemp('aged'), *NODES[request.param])


def visit(aged, lot):
    """Opens a view at some point, picks a row, and presses the keys that rows offer."""
    point = lot.choice(['G', 'g', f':{lot.choice(aged.offsets)}<Enter>'])
    return f'R{point}{lot.choice(VIEWS)}' + 'j' * lot.randrange(6) + ''.join(lot.choices(ROW_KEYS, k=lot.randrange(1, 4)))


def browse(path, keys, size='80x24'):
    screen = kmeta('browse', '--print', f'--size={size}', f'--command={keys}', path, statuses=None).stdout
    assert len(screen.splitlines()) > 10
    return screen


def test_the_history_of_a_topic_opens_if_an_old_config_is_unknown(aged):
    alive = [each for each in kmeta_json('topics', aged.node)[0]['topics'] if each in aged.topics]
    screens = [browse(aged.node, f'G:topics/{topic}<Enter>oz', '160x45') for topic in alive[:3]]
    assert all('history of' in each for each in screens)
    assert any('(unknown)' in each for each in screens)


@pytest.mark.parametrize('form', ['node', 'damaged', 'excerpt'])
def test_no_key_crashes(aged, form):
    for number, lot in lots(30, fewest=2):
        keys = ''.join(visit(aged, lot) for _ in range(4))
        with told(number, [keys]):
            browse(getattr(aged, form), keys, lot.choice(['80x24', '160x45']))


@pytest.mark.parametrize('form', ['node', 'damaged', 'excerpt'])
def test_no_question_crashes(aged, form):
    path = getattr(aged, form)
    for number, lot in lots(32, fewest=2):
        first, second = lot.sample(aged.offsets, 2)
        names = {'A': f'{path}@{first}', 'B': f'{path}@{second}', 'NODE': path}
        question = lot.choice(QUESTIONS).replace('POINT', str(first)).replace('TOPIC', lot.choice(aged.topics))
        with told(number, [question, first, second]):
            answer = kmeta(*(names.get(word, word) for word in question.split()), statuses=None)
            assert answer.stdout or answer.stderr or question.startswith('diff')
