#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""released_examples.py [record PAGE...]: runs the examples of the last release's pages with the build in $KMETA_BIN.

Each must end with the status that it had. An example for programs, such as one with JSON or CSV, must also print what its
page showed; text for people may change. tests/promises/breaks.txt excuses an example if the changelog lists its break.
"record" prints the examples of the pages, with the statuses of the build, for tests/promises/examples.json.
"""
import json
import re
import sys
from pathlib import Path

import examples

PROJECT = examples.HERE.parents[2]
FOR_PROGRAMS = re.compile(r'\bjq\b|--json|--csv|--count|--name-only|-o (json|csv|hash|kafka|records|prometheus)|^sqlite3 ')


def record(path: Path, controller: str) -> dict:
    page = examples.Page(path)
    found, prelude = list(page.examples()), examples.PRELUDES.get(path.name, '')
    answers = examples.run(path.name, prelude, [each.command for each in found], controller)
    rows = [{'command': each.command, 'status': status} for each, (status, _) in zip(found, answers, strict=True)]
    for row, each in zip(rows, found, strict=True):
        if FOR_PROGRAMS.search(each.command):
            shown = '\n'.join(map(page.plain, page.lines[each.start:each.end]))
            row['shown'] = without_messages(shown.replace(',\n "', ',"').splitlines())
    return {'page': path.name, 'prelude': prelude, 'examples': rows}


def without_messages(lines: list[str]) -> list[str]:
    return [line for line in lines if not re.match(r'kmeta( [a-z]+)?: ', line)]


def read_breaks() -> dict[str, str]:
    """Returns the words of the changelog by the part of a command."""
    lines = (PROJECT / 'tests/promises/breaks.txt').read_text().splitlines()
    return dict(line.split('\t') for line in lines if line and not line.startswith('#'))


def newest_changes() -> str:
    return ' '.join((PROJECT / 'CHANGELOG.md').read_text().split('\n## ')[1].split())


def faults_of(page: dict, controller: str, breaks: dict[str, str]) -> list[str]:
    rows = [row for row in page['examples'] if examples.is_run(row['command'])]
    answers = examples.run(page['page'], page['prelude'], [row['command'] for row in rows], controller)
    faults = []
    for row, (status, printed) in zip(rows, answers, strict=True):
        holds = status == row['status'] and examples.fits(row.get('shown', [examples.GAP]), without_messages(printed))
        is_excused = any(part in row['command'] for part in breaks)
        if holds == is_excused:
            fault = 'needs no line in breaks.txt' if holds else f'had status {row["status"]}, and has {status}'
            faults.append('\n'.join([f'{page["page"]}: $ {row["command"]}', f'  {fault}', *printed[:20]]))
    return faults


def check(controller: str) -> bool:
    pages, breaks = json.loads((PROJECT / 'tests/promises/examples.json').read_text()), read_breaks()
    commands = [row['command'] for page in pages for row in page['examples']]
    faults = [f'the changelog lacks: {words}' for words in breaks.values() if words not in newest_changes()]
    faults += [f'no example has: {part}' for part in breaks if not any(part in command for command in commands)]
    faults += [fault for page in pages for fault in faults_of(page, controller, breaks)]
    print(*faults, f'{len(commands)} examples, {len(breaks)} known breaks, {len(faults)} faults', sep='\n')
    return bool(commands) and not faults


if __name__ == '__main__':
    with examples.fake_controller() as address:
        if sys.argv[1:2] != ['record']:
            sys.exit(not check(address))
        recorded = [record(Path(name), address) for name in sys.argv[2:]]
    print(json.dumps([page for page in recorded if page['examples']], indent=1, ensure_ascii=False))
