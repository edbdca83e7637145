#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""answers.py FILE [LIBRARY]: asks the questions of a file, and prints that file with today's answers.

A line "==== TITLE" begins a situation (see situations.py), "-- TEXT" tells it in words, and "$ COMMAND" is a question about it.
To approve an answer, write these lines, let KMETA_UPDATE_GOLDEN=1 fill it in, and read it as its person would.
With the LIBRARY of no_memory.c, each command must give its answer or fail. It works in the current directory."""
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import situations
from kit.trials import share

# What depends on the clock or the path, what all scripts have, and most of the longest name.
LEFT_OUT = {r'(?<=Kafka was stopped) [^;\n]* ago': '', r'^#!/bin/sh\n.*?^#\n': '', r'^# ---- the same in every .*': '',
            r'^PLAN=\w+\n+': '', r't{40,}': lambda name: f't{{{len(name[0])}}}'}
# The beginnings of verdicts, losses, steps and calls. A detail may be missing if memory is short.
GIST = re.compile(r'^(?:clean|at risk|damaged|lost:|first:|then:|\trun |\(status).{0,25}', re.MULTILINE)
# The commands that print these, and unpack nothing.
HAS_GIST = r'kmeta-(?:info (?!-o json|server.log)|snapshot -n|diff)(?!.*\.tar)'


def answer(command, home):
    done = subprocess.run(command, shell=True, cwd=home, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors='backslashreplace', check=False)
    shutil.rmtree(home / 'new', ignore_errors=True)
    text = done.stdout.replace(str(home), '/data')
    for pattern, new in LEFT_OUT.items():
        text = re.sub(pattern, new, text, flags=re.MULTILINE | re.DOTALL)
    return f'{text}(status {done.returncode})\n'


def answers_without_memory(command, home, library):
    """Yields one for each place that no earlier question has had a failure at."""
    places = home.with_name('places')
    places.touch()
    while True:
        with places.open('rb') as file:
            count = file.read(1)
            said = answer(f'export NO_MEMORY={places}; LD_PRELOAD={library} {command}', home)
            if os.pread(file.fileno(), 1, 0) == count:
                return
        yield said


def hold_without_memory(command, home, library):
    wanted = answer(command, home)
    for said in answers_without_memory(command, home, library):
        if GIST.findall(said) != GIST.findall(wanted) and not said.endswith('(status 2)\n'):
            sys.exit(f'{command}: with too little memory, it says:\n{said}instead of:\n{wanted}')


def main(path, library=None):
    home = Path('situation').resolve()
    asked = re.findall(r'^==== (.*)\n((?:(?!====).*\n)*)', Path(path).read_text(), re.MULTILINE)
    for title, text in share(asked) if library else asked:
        commands = re.findall(rf'^\$ ({HAS_GIST if library else ""}.*)', text, re.MULTILINE)
        print(f'==== {title}', *re.findall(r'\A-- .*', text), sep='\n')
        if commands:
            shutil.rmtree(home, ignore_errors=True)
            situations.make(title, home)
        for command in commands:
            if library:
                hold_without_memory(command, home, library)
            else:
                print('$', command, end=f'\n{answer(command, home)}\n')


if __name__ == '__main__':
    main(*sys.argv[1:])
