#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""log_layouts.py NAME: rewrites the output of a server, from the layout of slf4j-simple to that of a logger or a container."""
import json
import re
import sys

TIME = '2026-11-24T14:05:00.123456789Z'


def log4j(level, logger, text, stack):
    return [f'[2026-11-24 14:05:00,123] {level} {text} ({logger})', *stack]


def strimzi(level, logger, text, stack):
    return [f'2026-11-24 14:05:00 {level:5} [main] {logger.split(".")[-1]}:42 - {text}', *stack]


def thrown(stack):
    name, _, message = stack[0].partition(': ')
    frames = [found.groupdict() for line in stack if (found := re.match(r'\tat (?P<class>.*)\.(?P<method>.*)\(', line))]
    return {'thrown': {'message': message, 'name': name, 'extendedStackTrace': frames}}


def json_layout(level, logger, text, stack):
    """The list of settings is part of its message."""
    is_thrown = stack and not stack[0].startswith('\t')
    return [json.dumps({'thread': 'main', 'level': level, 'loggerName': logger,
                        'message': text if is_thrown else '\n'.join([text, *stack]), **(thrown(stack) if is_thrown else {})})]


def ecs(level, logger, text, stack):
    is_thrown = stack and not stack[0].startswith('\t')
    return [json.dumps({'@timestamp': TIME, 'log.level': level, 'message': text if is_thrown else '\n'.join([text, *stack]),
                        'log.logger': logger, **({'error.stack_trace': '\n'.join(stack)} if is_thrown else {})})]


def docker(line):
    return json.dumps({'log': f'{line}\n', 'stream': 'stdout', 'time': TIME})


# name: how a message becomes lines, and what the container does to each
LAYOUTS = {
    'log4j': (log4j, str),
    'strimzi': (strimzi, str),
    'json': (json_layout, str),
    'ecs': (ecs, f'{TIME} '.__add__),
    'timestamps': (log4j, f'{TIME} {{}}\r'.format),
    'cri': (log4j, f'{TIME} stdout F '.__add__),
    'compose': (log4j, '\033[36mkafka-1  | \033[0m'.__add__),
    'kubectl': (strimzi, '[pod/my-cluster-1/kafka] '.__add__),
    'journal': (log4j, 'Nov 24 14:05:00 host kafka-server-start.sh[812]: '.__add__),
    'docker': (log4j, docker),
    'docker-json': (json_layout, docker),
}


def rewrite(name, text):
    layout, wrap = LAYOUTS[name]
    messages = re.findall(r'^\[.*?\] ([A-Z]+) (\S+) - (.*)\n((?:[^[\n].*\n)*)', text, re.MULTILINE)
    return ''.join(f'{wrap(line)}\n' for *head, rest in messages for line in layout(*head, rest.splitlines()))


if __name__ == '__main__':
    print(rewrite(sys.argv[1], sys.stdin.read()), end='')
