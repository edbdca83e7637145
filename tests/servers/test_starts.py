# SPDX-License-Identifier: Apache-2.0
"""Compares the verdicts on a start with Kafka's own controller and loader. KEEP gets testdata/boots/replays.tsv."""
import random
import shutil
from collections import defaultdict
from pathlib import Path

import pytest
from choices import KEEP, OLDER_RELEASES, RELEASES, TRIALS
from kit.batches import CODEC, CONTROL, METADATA, batch, batches
from kit.commands import TESTDATA, kmeta, run
from kit.java import QUIET, java
from kit.replays import LOGS, record, write
from kit.trials import SEED

ALL_RELEASES = sorted(RELEASES + OLDER_RELEASES)
# The logs that a release and all later ones can read.
SOURCES = {'3.6': ('real/kraft-3.3/*', 'real/zk-migration-3.6/*/*', 'real/upgrade-chain/after-3.3.2/*'),
           '3.9': ('real/zk-migration-abort-3.9/*/*', 'boots/dynamic-3.9'), '4.2': ('real/kraft-4.3-full/*',)}


def judge(release, logs):
    """Returns for each log the fault that stops a controller and the one that stops a broker, which may be empty."""
    lines = run(*java(release), QUIET, Path(__file__).with_name('Judge.java'), *logs).stdout.split('\n')[:-1]
    return dict(zip(logs, (line.split('\t') for line in lines), strict=True))


def test_table_of_replays():
    for name, records in LOGS.items():
        write(name, records)
    faults = {release[:3]: judge(release, [f'{name}/{METADATA}' for name in LOGS]) for release in ALL_RELEASES}

    def starting(name, role):
        return ' '.join(series for series in faults if not faults[series][f'{name}/{METADATA}'][role]) or 'none'

    table = ''.join(f'{name}\t{starting(name, 0)}\t{starting(name, 1)}\n' for name in sorted(LOGS))
    if KEEP:
        (KEEP / 'replays.tsv').write_text(table)
    assert table == (TESTDATA / 'boots/replays.tsv').read_text()


def replayed_batches(log):
    snapshot = max(log.glob('*.checkpoint'), default=None)
    if snapshot:
        yield from batches(snapshot)
    yield from (each for each in batches(log) if not snapshot or each.offset >= int(snapshot.name[:20]))


def records_by_type(release):
    """Returns the batch, the number in it and the value of each record that a start reads."""
    found = defaultdict(list)
    patterns = [pattern for since in SOURCES if release >= since for pattern in SOURCES[since]]
    for log in sorted(log for pattern in patterns for log in TESTDATA.glob(f'{pattern}/{METADATA}')):
        for each in replayed_batches(log):
            for number, own in enumerate(() if each.attributes & (CODEC | CONTROL) else each.records()):
                found[own.value[1]].append((each, number, own.value))
    return list(found.values())


def change_record(lot, values, number, another):
    how = lot.choice(['bit', 'bit', 'twice', 'another', 'gone', 'swapped'])
    if how == 'bit':
        values[number][lot.randrange(3, len(values[number]))] ^= 1 << lot.randrange(8)
    elif how == 'gone':
        values[number] = record(20, 0)
    elif how == 'twice' and number + 1 < len(values):
        values[number + 1] = values[number]
    elif how == 'swapped' and len(values) > 1:
        other = lot.randrange(len(values))
        values[number], values[other] = values[other], values[number]
    else:
        values[number] = another


def write_changed_log(lot, of_one_type, log):
    old, number, _ = lot.choice(of_one_type)
    values = [bytearray(each.value) for each in old.records()]
    change_record(lot, values, number, lot.choice(of_one_type)[2])
    shutil.copytree(old.path.parent, log, ignore=shutil.ignore_patterns('*.txt', '*.jsonl', 'expected*'))
    data, new = old.path.read_bytes(), batch(values, offset=old.offset, epoch=old.epoch, time=old.time)
    (log / old.path.name).write_bytes(data[:old.position] + new + data[old.end_position:])
    return log


@pytest.mark.parametrize('release', ALL_RELEASES)
def test_one_changed_record(release):
    """999 of 1,000 verdicts must agree."""
    lot, records = random.Random(SEED), records_by_type(release)
    logs = [write_changed_log(lot, lot.choice(records), Path(str(number), METADATA)) for number in range(TRIALS)]
    wrong = {log: fault for log, (fault, _) in judge(release, logs).items()
             if bool(fault) != bool(kmeta('verify', '--only=start', f'--release={release}', log, statuses=None).returncode)}
    assert len(wrong) * 1000 <= TRIALS, wrong
