# SPDX-License-Identifier: Apache-2.0
"""trials.py: repeats a test with inputs by lot. SEED, TRIALS and FIRST in the environment choose other trials."""
import contextlib
import os
import random

SEED = int(os.environ.get('SEED') or 1)


def numbers(count):
    first = int(os.environ.get('FIRST') or 0)
    return range(first, first + int(os.environ.get('TRIALS') or count))


def lots(count):
    """Yields the number of each trial, and its source of chance."""
    for number in numbers(count):
        yield number, random.Random(f'{SEED} {number}')


@contextlib.contextmanager
def told(number, story=()):
    """If the trial fails, prints how to repeat it, and what was done."""
    try:
        yield
    except Exception:
        print(f'SEED={SEED} FIRST={number} TRIALS=1', *story, sep='\n  ')
        raise
