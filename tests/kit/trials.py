# SPDX-License-Identifier: Apache-2.0
"""trials.py: repeats a test with inputs by lot. SEED, TRIALS and FIRST in the environment choose other trials."""
import contextlib
import os
import random

SEED = int(os.environ.get('SEED') or 1)
SWEEP_PERCENT = int(os.environ.get('SWEEP_PERCENT') or 100)
IS_BRIEF = SWEEP_PERCENT < 10
FEWEST = 3 if IS_BRIEF else 12


def numbers(count, is_covered=lambda: True, fewest=FEWEST):
    """A shortened sweep continues, up to the full count, until is_covered() says that every situation has occurred."""
    first, asked = (int(os.environ.get(name) or 0) for name in ('FIRST', 'TRIALS'))
    least = asked or max(fewest, count * SWEEP_PERCENT // 100)
    for done in range(asked or count):
        if done >= least and is_covered():
            return
        yield first + done


def lots(count, is_covered=lambda: True, fewest=FEWEST):
    """Yields the number of each trial, and its source of chance."""
    for number in numbers(count, is_covered, fewest):
        yield number, random.Random(f'{SEED} {number}')


def share(inputs, sweep=''):
    """Returns the inputs that a shortened sweep takes, in their order. Each named sweep takes other ones."""
    count = min(len(inputs), max(FEWEST, len(inputs) * SWEEP_PERCENT // 100))
    return [inputs[number] for number in sorted(random.Random(f'{SEED}{sweep}').sample(range(len(inputs)), count))]


@contextlib.contextmanager
def told(number, story=()):
    """If the trial fails, prints how to repeat it, and what was done."""
    try:
        yield
    except Exception:
        print(f'SEED={SEED} FIRST={number} TRIALS=1', *story, sep='\n  ')
        raise
