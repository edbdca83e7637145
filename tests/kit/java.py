# SPDX-License-Identifier: Apache-2.0
"""java.py: runs the classes of a Kafka release, in the sandbox."""
import atexit
import os
import shlex
import subprocess
from functools import cache
from pathlib import Path

from kit.commands import PROJECT, run
from kit.sandbox import ROOT, show

# These make a short run cheap.
OPTIONS = ('-Xmx400m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:CompileThresholdScaling=2', '-XX:-Inline',
           '-Xmn24m', '-XX:-UsePerfData', '-Xlog:disable', '-XX:+UnlockDiagnosticVMOptions', '-XX:ArchiveRelocationMode=0',
           '-XX:-BytecodeVerificationRemote')
QUIET = '-Dorg.slf4j.simpleLogger.defaultLogLevel=off'
CALL = '''cd "${0%/*}/.."
exec 9>lock && flock 9
printf '%s\\0' "$@" >request
read -r status <status
cat out
cat err >&2
exit "$status"'''


@cache
def home_of(release):
    show(run(PROJECT / 'tools/kafka-jars', release).stdout.strip(), f'kafka-{release}')
    return ROOT / f'kafka-{release}'


def class_archive(release):
    """With this file, which speed_up.py makes, a server starts in half the time."""
    return home_of(release) / 'classes.jsa'


def class_path(release, *more):
    return ':'.join(map(str, [home_of(release) / 'libs/*', *more]))


def java(release, *more_classes):
    shared = [f'-XX:SharedArchiveFile={class_archive(release)}'] if class_archive(release).exists() else []
    return ['java', *OPTIONS, *shared, '-cp', class_path(release, *more_classes)]


def tool_classes(release):
    moved = 'org.apache.kafka.tools'
    return {
        'acls': f'{moved if release >= "4" else "kafka.admin"}.AclCommand',
        'cluster': f'{moved}.ClusterTool',
        'configs': f'{moved if release >= "4.4" else "kafka.admin"}.ConfigCommand',
        'dump-log': f'{moved if release >= "4.3" else "kafka.tools"}.DumpLogSegments',
        'features': f'{moved}.FeatureCommand',
        'leader-election': f'{moved}.LeaderElectionCommand',
        'metadata-quorum': f'{moved}.MetadataQuorumCommand',
        'reassign-partitions': f'{moved}.reassign.ReassignPartitionsCommand',
        'storage': 'kafka.tools.StorageTool',
        'topics': f'{moved}.TopicCommand',
    }


def write_script(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f'#!/bin/sh\n{text}\n')
    path.chmod(0o755)


@cache
def tools(release):
    """Returns a KAFKA_HOME whose tools each start a JVM, as those of a real one do."""
    home = ROOT / f'tools-{release}'
    for name, tool in tool_classes(release).items():
        write_script(home / f'bin/kafka-{name}.sh', f'exec {shlex.join(java(release))} {QUIET} {tool} "$@"')
    return home


@cache
def compiled(release, source):
    home = ROOT / f'quick-{release}'
    run('javac', *(f'-J{option}' for option in OPTIONS), '-proc:none', '-cp', class_path(release), '-d', home, source)
    return home


@cache
def quick_tools(release):
    """Returns a KAFKA_HOME whose tools share one JVM. They run as root and one at a time, and need absolute paths."""
    home = compiled(release, Path(__file__).with_name('Tools.java'))
    os.mkfifo(home / 'request')
    os.mkfifo(home / 'status')
    write_script(home / 'bin/call', CALL)
    for name, tool in tool_classes(release).items():
        write_script(home / f'bin/kafka-{name}', f'exec {home}/bin/call {tool} "$@"')
    atexit.register(subprocess.Popen([*java(release, home), QUIET, 'Tools', home], cwd=home).kill)
    return home


def run_tool(release, name, *words):
    return run(quick_tools(release) / f'bin/kafka-{name}', *words).stdout


def run_source(release, source, *words):
    """Runs the main class of a file in Java among the quick tools."""
    compiled(release, source)
    return run(quick_tools(release) / 'bin/call', source.stem, *words).stdout
