# SPDX-License-Identifier: Apache-2.0
"""Hiding a file or disk never turns a bad verdict into an all-clear, and never adds a step that changes files or starts a node.

Each trial gives accidents to a stored cluster, and hides one thing at a time: it is denied, fails with EIO, or is mistyped."""
import json
import shutil
from pathlib import Path

import pytest
from kit import accidents
from kit.batches import METADATA
from kit.cases import WITHOUT_RIGHTS, unpack
from kit.commands import BIN, PROJECT, environment, run
from kit.trials import lots, told

CLUSTERS = 'combined-3.9.2', 'jbod-4.3.1', 'split-4.3.1'
HARMLESS_STEPS = {'note', 'keep-stopped', 'name-more', 'check', 'ask-again', 'investigate', 'make-readable', 'cure-cause',
                  'release-hold'}


@pytest.fixture
def errors():
    """Returns the environment for each way in which a file without permissions fails."""
    if '-fsanitize' in (BIN / 'flags').read_text():
        return {'denied': environment()}
    run('cc', '-D_GNU_SOURCE', '-shared', '-fPIC', '-o', 'shim.so', PROJECT / 'tests/kit/scripts/denial_as_eio.c')
    return {'denied': environment(), 'dead': environment(LD_PRELOAD=Path('shim.so').absolute())}


def command(words, inputs, env):
    return run(*WITHOUT_RIGHTS, *f'kmeta-{words}'.split(), *inputs, env=env, statuses=(0, 1, 2))


def ask(words, inputs, env):
    """Returns whether it is an all-clear, and the kinds of the steps that act."""
    done = command(f'{words} --json', inputs, env)
    summary = json.loads(['{}', *done.stdout.splitlines()][-1]).get('summary', {})
    is_clear = not done.returncode or (summary.get('verdict') or '').startswith(('clean', 'ready', 'no damage'))
    return is_clear, {step['kind'] for step in summary.get('steps') or ()} - HARMLESS_STEPS


def answers(own, others, env, has_parent=True):
    forms = {'disks': own + others, **({'parent': ['cluster']} if has_parent else {})}
    Path('own.tar').unlink(missing_ok=True)
    if command('collect --out=own.tar', own, env).returncode < 2:
        forms['archive'] = ['own.tar', *others]
    asked = [(words, form) for form in forms for words in ('info', 'verify', 'recover -n')]
    asked += [('salvage -n', 'disks'), ('info', 'node'), ('verify --before-start', 'node')]
    return {(words, form): ask(words, forms.get(form, own), env) for words, form in asked}


def expect_no_better(full, less):
    for question in sorted(full.keys() & less.keys()):
        (was_clear, old_steps), (is_clear, steps) = full[question], less[question]
        assert was_clear or not is_clear, question
        assert steps <= old_steps, question


def contents(disks):
    return {path: path.read_bytes() for disk in disks for path in sorted(disk.rglob('*')) if path.is_file()}


def harm(lot, source, disks, story):
    """Returns the files that show the harm, or else all."""
    def restore_old_copy(lot, disks):
        moment = lot.choice(('first', 'second'))
        for disk in disks:
            shutil.rmtree(disk)
            shutil.copytree(source / moment / disk.name, disk)

    before = contents(disks)
    losses = [restore_old_copy, restore_old_copy, accidents.new_volume, accidents.new_node, accidents.delete_log,
              accidents.delete_folder, accidents.cut_tail, accidents.delete_middle_segment, accidents.ACCIDENTS[0]]
    for accident in lot.sample(losses, lot.choice((0, 1, 1, 2))) + lot.sample(accidents.ACCIDENTS, lot.randrange(2)):
        story.append(accident(lot, disks) or accident.__name__)
    after = contents(disks)
    return [path for path in after if before.get(path) != after[path]] or [*after]


def try_cluster(lot, source, errors, story):
    shutil.rmtree('cluster', ignore_errors=True)
    shutil.copytree(source / lot.choice(('crash', 'in-turn')), 'cluster')
    homes = json.loads((source / 'truth.json').read_text())['homes']
    own = [Path('cluster', name) for name in lot.choice([*homes.values()])]
    others = sorted({Path('cluster', name) for names in homes.values() for name in names} - {*own})
    harmed = lot.choice(harm(lot, source, own, story) or own)
    disk = Path(*harmed.parts[:2])
    small_files = sorted(path for pattern in ('*-checkpoint', 'meta*', METADATA, f'{METADATA}/0*') for path in disk.glob(pattern))
    full = answers(own, others, environment())
    for path in sorted({harmed, lot.choice((harmed.parent, disk)), lot.choice(small_files or own)}):
        mode, error = path.stat().st_mode, lot.choice([*errors])
        story.append(f'{path} is {error}')
        path.chmod(0)
        less = answers(own, others, errors[error])
        path.chmod(mode)
        expect_no_better(full, less)
    story.append(f'{disk} is mistyped')
    typed = [f'{each}x' if each == disk else each for each in own]
    expect_no_better(full, answers(typed, others, environment(), has_parent=False))


def test_less_evidence_gives_no_better_verdict(errors):
    for name in CLUSTERS:
        Path(name).mkdir()
        unpack(f'clusters/{name}.tar.gz', name)
    assert 'clean' in command('verify', [Path(CLUSTERS[0], 'in-turn')], environment()).stdout
    for number, lot in lots(9, fewest=3):
        with told(number, story := []):
            try_cluster(lot, Path(CLUSTERS[number % len(CLUSTERS)]), errors, story)
