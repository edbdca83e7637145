# SPDX-License-Identifier: Apache-2.0
"""recoveries.py: what the drills of a recovery share."""
import re
import shlex

from kit.java import quick_tools
from kit.person import Person

HELD = str(2**63 - 2)


def follow_plan(c, *words):
    """Returns the report of kmeta recover."""
    def write_between():
        """The steps after the first start must keep these records too."""
        c.client.create('between')
        c.client.write('between')

    summary = Person(c, after_start=write_between).carry_out('recover', '--out=new', *words)
    c.await_voters()
    return '\n'.join(summary['report'])


def named_in(report, label):
    """Returns the names, ids and other words in the lines that begin with this label."""
    return {word for line in report.splitlines() if line.startswith(label) for word in re.findall(r'[\w-]+', line)}


def expect_service(c):
    c.client.create('after')
    c.client.write('after', *{message.topic for message in c.client.acknowledged})
    c.client.expect_all_records()


def recover(c, *words):
    report = follow_plan(c, *words)
    expect_service(c)
    return report


def release_hold(c, status, result='new', **variables):
    return c.shell(f'sh {result}/release.sh', statuses=(status,), KAFKA_HOME=quick_tools(c.release), **variables).stdout


def offered_recoveries(c, *addresses):
    """Returns the arguments of each kmeta recover on the first screen, without those that say what it writes."""
    steps = c.json('info', *addresses, statuses=(1,))['summary']['steps']
    lines = [line for step in steps for line in (step['command'] or '').splitlines() if line.startswith('kmeta recover ')]
    return [[word for word in shlex.split(line.replace(' -o sh', ''))[2:] if not word.startswith(('--out=', '>'))]
            for line in lines]


def collect_brokers(c):
    for node in c.brokers:
        c.kmeta('collect', f'--out={node}.tar', *c.directories(node))
    return [f'{node}.tar' for node in c.brokers]


def all_voters(c):
    return f'--voters={",".join(map(str, c.controllers))}'
