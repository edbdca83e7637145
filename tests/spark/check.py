#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests kmeta.spark on a cluster of Spark with two executors, and reads the real logs of testdata as many clusters.

Usage: check.py [PART-OF-A-NAME]    runs all tests, or those with this in their name

KMETA_BIN has the commands to compare with, KMETA_SHIPPED those for the executors. make check-spark installs the libraries.
A bucket of moto is read over s3a too, for which Spark fetches hadoop-aws from Maven's repository.
"""
import functools
import json
import logging
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback

import boto3
from moto.server import ThreadedMotoServer
from pyspark.sql import SparkSession
from pyspark.sql import functions as F

project = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(project / 'python'))
os.environ['PYSPARK_PYTHON'] = sys.executable

import kmeta  # noqa: E402
import kmeta.spark  # noqa: E402

testdata = pathlib.Path(os.environ['TESTDATA'])
real = [str(testdata / 'real/*/*/*metadata-0'), str(testdata / 'real/*/*/*/*metadata-0')]
directories = sorted(path for path in testdata.glob('real/**/*metadata-0') if path.is_dir())
CLUSTERS = 24  # of the test that kills an executor
S3_PORT = 23990
AMAZON_SDK = '2.35.4'
KINDS = ('voter', 'feature', 'broker', 'controller', 'topic', 'partition', 'config', 'quota', 'producer-ids', 'acl', 'scram', 'token')


def with_s3a(builder):
    """Hadoop's own file system of S3, in the release of the Hadoop that Spark brings."""
    import pyspark
    jars = pathlib.Path(pyspark.__file__).parent / 'jars'
    hadoop = next(jars.glob('hadoop-client-api-*.jar')).stem.removeprefix('hadoop-client-api-')
    # The required parts of Amazon's bundle, which has 600 MB.
    amazon = [f'software.amazon.awssdk:{part}:{AMAZON_SDK}' for part in ('s3-transfer-manager', 'sts', 'apache-client', 'netty-nio-client')]
    return (builder.config('spark.jars.packages', ','.join([f'org.apache.hadoop:hadoop-aws:{hadoop}', *amazon]))
            .config('spark.jars.excludes', 'software.amazon.awssdk:bundle')
            .config('spark.hadoop.fs.s3a.path.style.access', 'true').config('spark.hadoop.fs.s3a.connection.ssl.enabled', 'false')
            .config('spark.hadoop.fs.s3a.endpoint', f'http://127.0.0.1:{S3_PORT}').config('spark.hadoop.fs.s3a.endpoint.region', 'us-east-1')
            .config('spark.hadoop.fs.s3a.access.key', 'key').config('spark.hadoop.fs.s3a.secret.key', 'secret'))


def cluster():
    spark = with_s3a(SparkSession.builder.master('local-cluster[2,1,1024]').appName('kmeta')
             .config('spark.ui.enabled', 'false').config('spark.ui.showConsoleProgress', 'false')
             .config('spark.sql.shuffle.partitions', '4')
             # Snappy loads its musl library if musl is installed, as it is for make static.
             .config('spark.sql.parquet.compression.codec', 'gzip')
             # An executor must not find the commands or the package by chance.
             .config('spark.executorEnv.KMETA_BIN', '/nonexistent').config('spark.executorEnv.PYTHONPATH', '')
             .config('spark.worker.cleanup.enabled', 'true')).getOrCreate()
    spark.sparkContext.setLogLevel('ERROR')
    kmeta.spark.ship(spark, os.environ.get('KMETA_SHIPPED'))
    return spark


def kmeta_stat(path):
    run = subprocess.run([f'{os.environ["KMETA_BIN"]}/kmeta-stat', '-o', 'json', str(path)], capture_output=True, check=True)
    return json.loads(run.stdout)


def place(directory):
    """The cluster and the node in the path of a directory of testdata."""
    parts = directory.relative_to(testdata / 'real').parts
    return '/'.join(parts[:-2]), parts[-2]


def test_counts_are_those_of_kmeta_stat(spark):
    rows = kmeta.spark.records(spark, real).groupBy('cluster', 'node', 'type').count().collect()
    seen = {}
    for row in rows:
        seen.setdefault((row['cluster'], row['node']), {})[row['type']] = row['count']
    assert set(seen) == {place(directory) for directory in directories}
    for directory in directories:
        stat = kmeta_stat(directory)
        types = {}
        for each in stat['types']:  # a row a version
            types[each['type']] = types.get(each['type'], 0) + each['records']
        assert sum(seen[place(directory)].values()) == stat['records'], directory
        assert seen[place(directory)] == types, directory


def test_files_are_named(spark):
    rows = kmeta.spark.records(spark, real).groupBy('file').count().collect()
    for row in rows:
        assert row['count'] == kmeta_stat(row['file'].removeprefix('file:'))['records']
    assert len(rows) == sum(1 for directory in directories for _ in directory.glob('*.log'))


def same_rows(spark_rows, table):
    """Compares the rows of Spark with those of pyarrow."""
    def text(row):
        return repr(sorted((name, value) for name, value in row.items()))
    return sorted(map(text, spark_rows)) == sorted(map(text, table.to_pylist()))


def test_typed_records_are_those_of_kmeta_dump(spark):
    rows = kmeta.spark.records(spark, real, type='PARTITION_CHANGE').collect()
    for directory in directories:
        wanted = kmeta.records(directory, type='PARTITION_CHANGE').to_arrow()
        mine = [row.asDict(recursive=True) for row in rows if (row['cluster'], row['node']) == place(directory)]
        for row in mine:
            del row['cluster'], row['node'], row['file']
        assert same_rows(mine, wanted), directory


def test_states_are_those_of_kmeta_image(spark):
    for kind in KINDS:
        rows = kmeta.spark.state(spark, real, kind=kind).collect()
        for directory in directories:
            mine = [row.asDict(recursive=True) for row in rows if (row['cluster'], row['node']) == place(directory)]
            for row in mine:
                assert row['file'] == f'file:{directory}'
                del row['cluster'], row['node'], row['file']
            assert same_rows(mine, kmeta.state(directory, kind)), (kind, directory)


def test_state_at_an_offset(spark):
    path = str(testdata / 'real/kraft-4.3-full/*/__cluster_metadata-0')
    rows = kmeta.spark.state(spark, path, at=1050).where('leader = -1').groupBy('cluster').count().collect()
    # One wildcard: it is the cluster's.
    counts = {row['cluster']: row['count'] for row in rows}
    for directory in directories:
        if directory.parts[-3] == 'kraft-4.3-full':
            leaders = kmeta.state(directory, 'partition', 1050)['leader'].to_pylist()
            assert counts[directory.parts[-2]] == leaders.count(-1)


def test_what_is_damaged_is_a_finding(spark):
    with tempfile.TemporaryDirectory() as folder:
        for name, source in (('sound', testdata / 'real/kraft-4.3-full/node-1/__cluster_metadata-0'),
                             ('flipped', testdata / 'faults/bitflip-crc'),
                             ('no-footer', testdata / 'faults/checkpoint-no-footer')):
            shutil.copytree(source, f'{folder}/{name}/node/__cluster_metadata-0')
        path = f'{folder}/*/*/__cluster_metadata-0'
        cut = kmeta.spark.cut_short(spark)
        counts = {row['cluster']: row['count'] for row in kmeta.spark.records(spark, path, cut_short=cut).groupBy('cluster').count().collect()}
        dumped = subprocess.run([f'{os.environ["KMETA_BIN"]}/kmeta-dump', '-q', '-o', 'json', str(testdata / 'faults/bitflip-crc')],
                                capture_output=True, check=False).stdout.count(b'\n')
        assert counts['flipped'] == dumped > 0
        assert counts['sound'] == kmeta_stat(testdata / 'real/kraft-4.3-full/node-1')['records']
        found = kmeta.spark.findings(spark, path).where("severity = 'error'").collect()
        places = {(row['cluster'], row['code'], row['position'], row['offset']) for row in found}
        assert ('flipped', 'crc-mismatch', 3690, 38) in places, places
        assert ('no-footer', 'no-footer', 14949, 180) in places, places
        assert not [row for row in found if row['cluster'] == 'sound']
        assert [row['file'] for row in found if row['code'] == 'crc-mismatch'][0].endswith('00000000000000000000.log')
        states = {row['cluster'] for row in kmeta.spark.state(spark, path, kind='topic', cut_short=cut).select('cluster').distinct().collect()}
        assert 'sound' in states


def test_findings_are_those_of_verify(spark):
    log = '__cluster_metadata-0'
    faults = {'sound': lambda _: None,
              'empty-snapshot': lambda home: max(home.glob(f'{log}/*.checkpoint')).write_bytes(b''),
              'empty-segment': lambda home: max(home.glob(f'{log}/*.log')).write_bytes(b''),
              'no-snapshot': lambda home: [path.unlink() for path in (*home.glob(f'{log}/*.checkpoint'), min(home.glob(f'{log}/*.log')))],
              'stray file': lambda home: (home / log / 'old copy.log').touch(),
              'empty-properties': lambda home: (home / 'meta.properties').write_bytes(b''),
              'bad-bootstrap': lambda home: (home / 'bootstrap.checkpoint').write_bytes(b'nonsense' * 9)}
    with tempfile.TemporaryDirectory() as folder:
        wanted = set()
        for name, damage in faults.items():
            home = pathlib.Path(shutil.copytree(testdata / 'real/kraft-4.3-full/node-1', f'{folder}/{name}/node'))
            damage(home)
            said = subprocess.run([f'{os.environ["KMETA_BIN"]}/kmeta-verify', '--json', home / log], capture_output=True, check=False)
            wanted |= {(name, f'file:{row["file"]}', row['severity'], row['code']) for row in map(json.loads, said.stdout.splitlines()[:-1])}
        found = kmeta.spark.findings(spark, f'{folder}/*/*/{log}').select('cluster', 'file', 'severity', 'code').collect()
        assert set(map(tuple, found)) == wanted, set(map(tuple, found)) ^ wanted
        assert {row['cluster'] for row in found if row['severity'] != 'note'} == faults.keys() - {'sound'}


def fails(text, action):
    try:
        action()
    except Exception as error:  # noqa: BLE001 (Spark has several classes for a failed job)
        assert text in str(error), error
    else:
        raise AssertionError(f'no failure with: {text}')


def copy_log(folder, name):
    return pathlib.Path(shutil.copytree(testdata / 'real/kraft-4.3-full/node-1/__cluster_metadata-0', f'{folder}/{name}/__cluster_metadata-0'))


def test_a_failed_command_fails_the_job(spark):
    def shipped(_):
        from pyspark import SparkFiles
        time.sleep(1)
        return os.path.abspath(SparkFiles.getRootDirectory())

    homes = set()
    deadline = time.time() + 120
    while len(homes) < 2:
        assert time.time() < deadline, homes
        homes.update(spark.sparkContext.parallelize(range(2), 2).map(shipped).collect())
    commands = [pathlib.Path(home, command) for home in homes for command in kmeta.spark.COMMANDS]
    path = str(testdata / 'real/kraft-4.3-full/node-1/__cluster_metadata-0')
    for command in commands:
        os.renames(command, f'{command}.real/{command.name}')  # the static program goes by its name
    try:
        for text, script in (('libisal.so.2', 'echo "$0: error while loading libisal.so.2" >&2; exit 127'),
                             ('status -9', '"$0.real/${0##*/}" "$@"; kill -9 $$'),
                             ('out of memory', 'echo "${0##*/}: out of memory [out-of-memory]" >&2; exit 2')):
            for command in commands:
                command.write_text(f'#!/bin/sh\n{script}\n')
                command.chmod(0o755)
            for table in (kmeta.spark.records, kmeta.spark.state, kmeta.spark.findings):
                with tempfile.TemporaryDirectory() as folder:
                    fails(text, functools.partial(table(spark, path).write.parquet, f'{folder}/out'))
                    assert not os.path.exists(f'{folder}/out/_SUCCESS')
    finally:
        for command in commands:
            os.renames(f'{command}.real/{command.name}', command)


def test_a_wrong_or_early_moment_fails(spark):
    with tempfile.TemporaryDirectory() as folder:
        log = copy_log(folder, 'late')
        fails('teatime', lambda: kmeta.spark.state(spark, str(log), at='teatime'))
        for file in log.glob('00000000000000000000*'):
            file.unlink()
        for at in (5, '2020-01-01'):
            fails('is unknown', kmeta.spark.state(spark, str(log), at=at).first)


def test_a_torn_log_has_its_state_and_is_counted(spark):
    with tempfile.TemporaryDirectory() as folder:
        sound, torn = copy_log(folder, 'sound'), copy_log(folder, 'torn')
        last = max(torn.glob('*.log'))
        os.truncate(last, last.stat().st_size - 5)
        for suffix in ('bak', 'deleted', 'gz'):
            shutil.copy(sound / last.name, sound / f'{last.name}.{suffix}')
        path = f'{folder}/*/__cluster_metadata-0'
        for table, counts, file in ((kmeta.spark.state, (143, 143), torn), (kmeta.spark.records, (1174, 1173), last)):
            cut = kmeta.spark.cut_short(spark)
            rows = table(spark, path, cut_short=cut).groupBy('cluster').count().collect()
            assert dict(rows) == dict(zip(('sound', 'torn'), counts)), rows
            assert list(cut.value) == [f'file:{file}'] and 'the file ends' in cut.value[f'file:{file}'], cut.value


def test_corrupt_and_missing_segments_fail_a_job_or_are_counted(spark):
    def flip(log):
        with open(max(log.glob('*.log')), 'r+b') as segment:
            segment.seek(100)
            segment.write(b'flip')

    def lose(log, number):
        # Without the later snapshots, the state needs the segment too.
        for file in [sorted(log.glob('*.log'))[number], *(sorted(log.glob('*.checkpoint'))[1:] if number > 0 else ())]:
            file.unlink()

    harms = {'corrupt': (flip, 'CRC-32C'), 'gap': (lambda log: lose(log, 2), 'missing'), 'lost-end': (lambda log: lose(log, -1), 'missing')}
    with tempfile.TemporaryDirectory() as folder:
        copy_log(folder, 'sound')
        for name, (harm, cause) in harms.items():
            log = copy_log(folder, name)
            harm(log)
            fails(cause, kmeta.spark.records(spark, str(log), type='TOPIC').count)
            fails(cause, kmeta.spark.state(spark, str(log)).where('leader = -1').count)
            fails(cause, kmeta.spark.state(spark, str(log)).first)
        for table in (kmeta.spark.records, kmeta.spark.state):
            cut = kmeta.spark.cut_short(spark)
            rows = table(spark, f'{folder}/*/__cluster_metadata-0', cut_short=cut).groupBy('cluster').count().collect()
            assert dict(rows).keys() == {'sound', *harms}, rows
            assert sorted(file.removeprefix(f'file:{folder}/').split('/')[0] for file in cut.value) == sorted(harms), cut.value
        assert kmeta.spark.records(spark, f'{folder}/gap/__cluster_metadata-0', offset=(0, 99)).count() == 100


def executors(spark):
    """The processes of executors: children of the virtual machine of this test's driver, which has the workers in it."""
    driver = spark.sparkContext._jvm.java.lang.ProcessHandle.current().pid()
    listed = subprocess.run(['ps', '-o', 'pid=,args=', '--ppid', str(driver)], capture_output=True, text=True, check=False).stdout
    return [int(line.split()[0]) for line in listed.splitlines() if 'CoarseGrainedExecutorBackend' in line]


def test_a_killed_executor_does_not_change_the_result(spark):
    with tempfile.TemporaryDirectory() as folder:
        source = testdata / 'real/kraft-4.3-full/node-1/__cluster_metadata-0'
        for number in range(CLUSTERS):
            shutil.copytree(source, f'{folder}/cluster-{number}/node-1/__cluster_metadata-0')
        path = f'{folder}/*/*/__cluster_metadata-0'
        wanted = kmeta.state(source, 'partition').num_rows
        records = kmeta_stat(source)['records']

        def slowly(batches):
            for batch in batches:
                time.sleep(0.2)
                yield batch

        table = kmeta.spark.state(spark, path)
        counted = table.mapInArrow(slowly, table.schema).groupBy('cluster').count()
        killed = []

        def kill():
            deadline = time.time() + 60
            before = executors(spark)
            while time.time() < deadline and not killed:
                status = spark.sparkContext.statusTracker()
                for stage in status.getActiveStageIds():
                    about = status.getStageInfo(stage)
                    if about and about.numCompletedTasks >= 5 and before:
                        os.kill(before[0], signal.SIGKILL)
                        killed.append(before[0])
                        break
                time.sleep(0.02)

        killer = threading.Thread(target=kill)
        killer.start()
        rows = {row['cluster']: row['count'] for row in counted.collect()}
        killer.join()
        assert killed, 'no executor was killed'
        assert rows == {f'cluster-{number}': wanted for number in range(CLUSTERS)}
        again = kmeta.spark.records(spark, path).groupBy('cluster').count().collect()
        assert {row['cluster']: row['count'] for row in again} == {f'cluster-{number}': records for number in range(CLUSTERS)}


def test_parquet_by_cluster_and_day(spark):
    with tempfile.TemporaryDirectory() as folder:
        rows = kmeta.spark.records(spark, real, type='PARTITION_CHANGE')
        (rows.withColumn('day', F.to_date(F.timestamp_millis('timestamp'))).repartition('cluster', 'day')
         .write.partitionBy('cluster', 'day').parquet(f'{folder}/changes'))
        read = spark.read.parquet(f'{folder}/changes')
        assert read.count() == rows.count() > 0
        assert {row['cluster'] for row in read.select('cluster').distinct().collect()} == {
            row['cluster'] for row in rows.select('cluster').distinct().collect()}


def test_large_files_come_in_pieces(spark):
    path = str(testdata / 'real/kraft-4.3-full/*/__cluster_metadata-0')

    def answers():
        counts = sorted(tuple(row) for row in kmeta.spark.records(spark, path).groupBy('file', 'type').count().collect())
        states = sorted(map(repr, kmeta.spark.state(spark, path).collect()))
        return counts, states

    wanted = answers()
    usual, kmeta.spark._LARGE = kmeta.spark._LARGE, 1000
    split = spark.conf.get('spark.sql.files.maxPartitionBytes')
    try:
        spark.conf.set('spark.sql.files.maxPartitionBytes', '5000')
        assert answers() == wanted
    finally:
        spark.conf.set('spark.sql.files.maxPartitionBytes', split)
        kmeta.spark._LARGE = usual


def test_a_bucket_over_s3a(spark):
    logging.getLogger('werkzeug').setLevel(logging.ERROR)
    server = ThreadedMotoServer(ip_address='127.0.0.1', port=S3_PORT)
    server.start()
    try:
        client = boto3.client('s3', endpoint_url=f'http://127.0.0.1:{S3_PORT}', region_name='us-east-1', aws_access_key_id='key',
                              aws_secret_access_key='secret')
        client.create_bucket(Bucket='fleet')
        stored = [directory for directory in directories if place(directory)[0] in ('kraft-4.3-full', 'kraft-4.4')]
        for directory in stored:
            for file in directory.iterdir():
                if file.is_file():
                    client.upload_file(str(file), 'fleet', str(file.relative_to(testdata / 'real')))
        path = 's3a://fleet/*/*/__cluster_metadata-0'
        rows = kmeta.spark.records(spark, path).groupBy('cluster', 'node').count().collect()
        assert {(row['cluster'], row['node']): row['count'] for row in rows} == {
            place(directory): kmeta_stat(directory)['records'] for directory in stored}
        rows = kmeta.spark.state(spark, path, kind='topic').groupBy('cluster', 'node').count().collect()
        assert {(row['cluster'], row['node']): row['count'] for row in rows} == {
            place(directory): kmeta.state(directory, 'topic').num_rows for directory in stored}
    finally:
        server.stop()


def test_example_of_the_documentation(spark):
    example = (project / 'docs/python.md').read_text().split('```python\n')[2].partition('```')[0]
    names = {'spark': spark}
    # cluster() has shipped the commands already.
    exec(example.replace('s3a://bucket', str(testdata / 'real')).replace('kmeta.spark.ship(spark)', ''), names)
    assert names['partitions'].where("leader = -1 AND cluster = 'kraft-4.3-full' AND node = 'node-1'").count() == 143


def test_nothing_there_is_said(spark):
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, 'other').write_text('nothing')
        try:
            kmeta.spark.records(spark, folder)
        except FileNotFoundError as error:
            assert 'specify metadata directories' in str(error)
        else:
            raise AssertionError('nothing was said')


def main():
    part = sys.argv[1] if len(sys.argv) > 1 else ''
    spark = cluster()
    passed, failed = 0, 0
    for name, test in list(globals().items()):
        if not name.startswith('test_') or part not in name:
            continue
        began = time.time()
        try:
            test(spark)
            passed += 1
            print(f'ok    {name[5:].replace("_", " ")} ({time.time() - began:.1f} s)', flush=True)
        except Exception:  # the other tests run even after a failure
            failed += 1
            print(f'FAIL  {name[5:].replace("_", " ")}', flush=True)
            traceback.print_exc()
    spark.stop()
    print(f'{passed} passed, {failed} failed')
    sys.exit(1 if failed or not passed else 0)


main()
