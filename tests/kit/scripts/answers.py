#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""answers.py FILE: asks the questions of a file, and prints that file with today's answers.

A line "==== TITLE" begins a situation (see situations.py), "-- TEXT" tells it in words, and "$ COMMAND" is a question about it.
To approve an answer, write these lines, let KMETA_UPDATE_GOLDEN=1 fill it in, and read it as its person would.
It works in the current directory."""
import re
import shutil
import subprocess
import sys
from pathlib import Path

import situations

# What depends on the clock or the path, what all scripts have, and most of the longest name.
LEFT_OUT = {r'(?<=Kafka was stopped) [^;\n]* ago': '', r'^#!/bin/sh\n.*?^#\n': '', r'^# ---- the same in every .*': '',
            r'^PLAN=\w+\n+': '', r't{40,}': lambda name: f't{{{len(name[0])}}}'}


def answer(command, home):
    done = subprocess.run(command, shell=True, cwd=home, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors='backslashreplace', check=False)
    shutil.rmtree(home / 'new', ignore_errors=True)
    text = done.stdout.replace(str(home), '/data')
    for pattern, new in LEFT_OUT.items():
        text = re.sub(pattern, new, text, flags=re.MULTILINE | re.DOTALL)
    return f'{text}(status {done.returncode})\n'


def situations_in(path):
    """Returns the title and the text of each."""
    return re.findall(r'^==== (.*)\n((?:(?!====).*\n)*)', Path(path).read_text(), re.MULTILINE)


def main(path):
    home = Path('situation').resolve()
    for title, text in situations_in(path):
        print(f'==== {title}', *re.findall(r'\A-- .*', text), sep='\n')
        shutil.rmtree(home, ignore_errors=True)
        situations.make(title, home)
        for command in re.findall(r'^\$ (.*)', text, re.MULTILINE):
            print('$', command, end=f'\n{answer(command, home)}\n')


if __name__ == '__main__':
    main(*sys.argv[1:])
