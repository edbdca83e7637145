#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""answers.py FILE: asks the questions of a file of approved answers again, and prints that file with today's answers.

A line "==== TITLE" begins a situation (see situations.py), and a line "$ COMMAND" is a question about it. To add one, write
these lines, let KMETA_UPDATE_GOLDEN=1 fill in the answer, and read that as its person would. It works in the current directory."""
import re
import shutil
import subprocess
import sys
from pathlib import Path

import situations

# What depends on the clock or the path, what all scripts have, and most of the longest name.
LEFT_OUT = {r'(?<=; it was stopped) [^;\n]* ago': '', r'^#!/bin/sh\n.*?^#\n': '', r'^# ---- the same in every .*': '',
            r'^PLAN=\w+\n+': '', r't{40,}': lambda name: f't{{{len(name[0])}}}'}


def answer(command, home):
    done = subprocess.run(command, shell=True, cwd=home, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors='backslashreplace', check=False)
    shutil.rmtree(home / 'new', ignore_errors=True)
    text = done.stdout.replace(str(home), '/data')
    for pattern, new in LEFT_OUT.items():
        text = re.sub(pattern, new, text, flags=re.MULTILINE | re.DOTALL)
    return f'{text}(status {done.returncode})\n'


def main(path):
    home = Path('situation').resolve()
    for mark, line in re.findall(r'^(====|\$) (.*)', Path(path).read_text(), re.MULTILINE):
        print(mark, line)
        if mark == '$':
            print(answer(line, home))
        else:
            shutil.rmtree(home, ignore_errors=True)
            situations.make(line, home)


if __name__ == '__main__':
    main(*sys.argv[1:])
