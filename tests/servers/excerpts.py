# SPDX-License-Identifier: Apache-2.0
"""excerpts.py: shortens the output of a server, as testdata/outputs has it."""
import re

from choices import KEEP
from kit.sandbox import ROOT, WORK

TELLING = (r'signal handlers|KafkaConfig values|Kafka version|Kafka Server started|Starting (controller|broker)$|'
           r'metadata-0, dir=.*Recovering|ResignedState|stray log dir|Unable to register|Election.*timed out|'
           r'sent a voter key|high water mark yet|finished catching up|Successfully registered broker|INVALID_REPLICATION')
OF_A_TOOL = r'is already formatted|you must specify one of'
FRAMES, LINES = 5, 70


def excerpt(output):
    """Leaves out quiet lines, repetitions, and all but the first frames of each stack."""
    kept, seen, frames, is_kept = [], set(), 0, True
    for line in output.splitlines():
        line = line.replace(f'{WORK}/the hosts', '/var/lib/kafka data').replace(str(ROOT), '/opt')[:400]
        if level := re.match(r'\[.*?\] (INFO|WARN|ERROR) ', line):
            shape = re.sub(r'\d+', '', line)[:160]
            is_kept = shape not in seen and (level[1] != 'INFO' or bool(re.search(TELLING, line)))
            seen.add(shape)
        frames = frames + ('\tat java.base/java.util.regex' not in line) if line.startswith(('\tat ', '\t... ')) else 0
        is_setting = re.match(r'\t\S+ = ', line)
        is_kept |= bool(re.search(OF_A_TOOL, line))
        if re.match(r'\t(node.id|log.dirs|metadata.log.dir) = ', line) if is_setting else is_kept and frames <= FRAMES:
            kept += [line] * (not is_setting or line not in kept)
    return ''.join(f'{line}\n' for line in kept[:LINES] if line.strip())


def keep_excerpt(release, title, output):
    if KEEP:
        with open(KEEP / f'outputs-{release}.txt', 'a') as file:
            file.write(f'==== {title}\n{excerpt(output)}')
