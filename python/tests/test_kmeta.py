# SPDX-License-Identifier: Apache-2.0
"""The package returns the same as the commands. KMETA_BIN and TESTDATA name the commands and the logs; tests/run sets them."""

import json
import os
import pathlib
import pickle
import shutil
import subprocess
import sys
import warnings

import pytest

project = pathlib.Path(__file__).parents[2]
sys.path.insert(0, str(project / 'python'))
os.environ.setdefault('KMETA_BIN', str(project / 'build/release'))

import kmeta  # noqa: E402 (it is found by the path above)
from kmeta import spark  # noqa: E402 (it takes pyspark only where a function of it is called)

testdata = pathlib.Path(os.environ.get('TESTDATA', project / 'testdata'))
node = testdata / 'real/kraft-4.3-full/node-1'
logs = sorted(path for path in testdata.glob('real/**/__cluster_metadata-0') if path.is_dir())


def printed(command, *arguments):
    """Returns the output of a command, whatever its status."""
    run = subprocess.run([f'{os.environ["KMETA_BIN"]}/kmeta-{command}', '-o', 'json', *map(str, arguments)], capture_output=True, text=True)
    return [json.loads(line) for line in run.stdout.splitlines()]


def plain(item):
    """Leaves out values that are None, like the commands."""
    return {name: value for name, value in vars(item).items() if value is not None and name != 'other'}


@pytest.mark.parametrize('log', logs, ids=lambda log: str(log.relative_to(testdata)))
def test_records_of_real_logs(log):
    records = [plain(record) for record in kmeta.records(log)]
    assert records == printed('dump', log)
    assert 'LEADER_CHANGE' in {record['type'] for record in records}


def test_report_yields_the_entries_of_the_summary():
    assert list(kmeta.report(node)) == printed('report', '--summary', node)[:-1]
    assert [entry['text'] for entry in kmeta.report(node, topic='orders', only='topic-grown')] == ['topic orders: partitions 6 -> 9']


def test_filters_are_those_of_the_command():
    cases = [
        (dict(type='CONFIG'), ['--type=CONFIG']),
        (dict(type=['TOPIC', 'PARTITION'], topic='orders*'), ['--type=TOPIC,PARTITION', '--topic=orders*']),
        (dict(offset=(100, 200)), ['--offset=100..200']),
        (dict(offset=(None, 50)), ['--offset=..50']),
        (dict(offset=1143, batch=True), ['--offset=1143', '--batch']),
        (dict(time='2026-11-24T14:15:56Z..2026-11-24T14:16:01Z'), ['--time=2026-11-24T14:15:56Z..2026-11-24T14:16:01Z']),
        (dict(epoch=2, limit=5), ['--epoch=2', '--limit=5']),
        (dict(topic='orders', partition=3), ['--topic=orders', '--partition=3']),
        (dict(broker=[11, 12], type='*BROKER*'), ['--broker=11,12', '--type=*BROKER*']),
        (dict(type='*SCRAM*', show_secrets=True), ['--type=*SCRAM*', '--show-secrets']),
    ]
    for wishes, options in cases:
        expected = printed('dump', *options, node)
        assert expected
        assert [plain(record) for record in kmeta.records(node, **wishes)] == expected


@pytest.mark.parametrize('function, command, words', [
    (lambda **filters: [plain(record) for record in kmeta.records(node, **filters)], 'dump', []),
    (lambda **filters: [plain(change) for change in kmeta.history(node, since=100, **filters)], 'history', ['--since=100']),
    (lambda **filters: [plain(change) for change in kmeta.diff(node, since=100, **filters)], 'diff', ['--since=100']),
    (lambda **filters: [kmeta.image(node, **filters)], 'image', []),
], ids=['records', 'history', 'diff', 'image'])
def test_functions_take_the_filters_as_keywords(function, command, words):
    for filters, option in [({'topic': ['orders', 'payments']}, '--topic=orders,payments'),
                            ({'not_topic': 'orders*'}, '--not-topic=orders*'),
                            ({'broker': 12}, '--broker=12'),
                            ({'until': 400}, '--until=400')]:
        expected = printed(command, *words, option, node)
        assert expected and expected != printed(command, *words, node)
        assert function(**filters) == expected


def test_configs_and_access_take_the_filters_as_keywords():
    for function in (kmeta.configs, kmeta.access):
        assert {row['resource'] for row in function(node, topic='orders')} == {'orders'}
        assert 'orders' not in {row['resource'] for row in function(node, not_topic='orders')}
        assert function(node, until=400) == function(node, at=400) != function(node)


def test_image_at_a_point():
    assert kmeta.image(node) == printed('image', node)[0]
    assert kmeta.image(node, 990, 'topics/orders/3', 'brokers') == printed('image', f'{node}@990', 'topics/orders/3', 'brokers')[0]
    assert kmeta.image(node, '2026-11-24T14:15:54Z')['endOffset'] == 987


def test_what_is_in_effect():
    assert [(row['value'], row['source']) for row in kmeta.configs(node, 'payments', 'min.insync.replicas', at=580)] == [('2', 'topic')]
    rights = kmeta.access(node, 'User:alice', 'orders', host='10.0.0.1')
    assert [row['operation'] for row in rights if row['decision'] == 'allow'] == ['read', 'describe']


def test_what_if_and_two_clusters():
    assert [row['safe'] for row in kmeta.restart(f'{node}@900')] == [True, False]
    # Broker 11 is shutting down there, so it cannot take over.
    [row] = kmeta.restart(f'{node}@900', 12)
    assert (row['loseLeader']['count'], row['avoidable']['loseLeader']['count']) == (139, 138)
    assert kmeta.image(node, 900, without=[11])['brokers']['11']['fenced']
    changes = kmeta.diff(f'{node}@580', node, by_name=True, exclude='features', defaults={'retention.bytes': '5'})
    assert {change.entity for change in changes} == {'topic', 'config'}


def test_diff_and_history():
    assert [plain(change) for change in kmeta.diff(f'{node}@100', f'{node}@700', only='config')] == printed('diff', '--only=config', f'{node}@100', f'{node}@700')
    changes = list(kmeta.history(node, 'orders/3', since=100))
    assert [plain(change) for change in changes] == printed('history', '--since=100', node, 'orders/3')
    assert changes[-1].fields['leader'] == [12, -1]
    assert list(kmeta.diff(node, node)) == []


def test_verify():
    report = kmeta.verify(node)
    assert report.clean and not [finding for finding in report.findings if finding.severity != 'note']
    report = kmeta.verify(testdata / 'faults/checkpoint-no-footer')
    assert not report.clean
    assert (report.findings[0].code, report.findings[0].position, report.findings[0].offset) == ('no-footer', 14949, 180)
    with pytest.raises(kmeta.KmetaError) as caught:
        kmeta.verify('nowhere')
    assert caught.value.finding.code == 'cannot-read'
    assert caught.value.finding.file == 'nowhere'


def test_sql():
    if not os.access(f'{os.environ["KMETA_BIN"]}/kmeta-sql', os.X_OK):
        pytest.skip('kmeta-sql is not built')
    assert list(kmeta.sql('SELECT count(*) AS n FROM records', node)) == [{'n': len(printed('dump', node))}]
    with pytest.raises(kmeta.KmetaError, match='no such table: absent'):
        list(kmeta.sql('SELECT * FROM absent', node))
    with pytest.raises(kmeta.KmetaError, match='near "SELEC": syntax error'):  # and not an address
        list(kmeta.sql('SELEC', node))


def test_damage_raises_behind_what_was_readable():
    damaged = testdata / 'faults/bitflip-crc'
    records = kmeta.records(damaged)
    seen = []
    with pytest.raises(kmeta.KmetaError) as caught:
        for record in records:
            seen.append(record)
    assert [plain(record) for record in seen] == printed('dump', damaged)
    assert seen
    finding = caught.value.finding
    assert (finding.position, finding.offset, caught.value.status) == (3690, 38, 2)
    assert finding.file.endswith('00000000000000000000.log')
    assert 'CRC-32C' in finding.message
    salvaged = []
    with pytest.raises(kmeta.KmetaError):
        for record in kmeta.records(damaged, salvage=True):
            salvaged.append(record)
    wrong = [record for record in salvaged if record.error]
    assert len(salvaged) > len(seen) and wrong and wrong[0].code


def children():
    return subprocess.run(['ps', '-ww', '-o', 'args=', '--ppid', str(os.getpid())], capture_output=True, text=True).stdout


def test_the_command_ends_with_the_iterator():
    with kmeta.records(node) as records:
        assert next(records).offset == 0
        assert 'kmeta-dump' in children()
    assert 'kmeta-dump' not in children()
    records = kmeta.records(node)
    next(records)
    del records
    assert 'kmeta-dump' not in children()


def test_names_that_look_like_options(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    os.symlink(node, '--help')
    assert next(kmeta.records('--help')).offset == 0


def test_commands_that_are_missing(monkeypatch, tmp_path):
    monkeypatch.setenv('KMETA_BIN', str(tmp_path))
    with pytest.raises(kmeta.CommandMissing, match='kmeta-dump not found in'):
        next(kmeta.records(node))


def test_arrow():
    pyarrow = pytest.importorskip('pyarrow')
    table = kmeta.records(node, type='PARTITION').to_arrow()
    table.validate(full=True)
    expected = printed('dump', '--type=PARTITION', node)
    assert table.num_rows == len(expected)
    assert table.schema.field('offset').type == pyarrow.int64()
    assert [row['replicas'] for row in table.to_pylist()] == [record['data']['replicas'] for record in expected]
    assert [row['topicId'] for row in table.to_pylist()] == [record['data']['topicId'] for record in expected]
    expected = printed('dump', node)
    stream = kmeta.records(node, batch=True)
    assert next(stream).offset == 0
    table = stream.to_arrow()
    table.validate(full=True)
    assert table['offset'].to_pylist() == [record['offset'] for record in expected[1:]]
    assert [json.loads(data) for data in table['data'].to_pylist()] == [record['data'] for record in expected[1:]]


def test_arrow_of_a_state():
    pytest.importorskip('pyarrow')
    partitions = kmeta.state(node, 'partition', 990)
    partitions.validate(full=True)
    topics = kmeta.image(node, 990)['topics']
    assert [(row['topic'], row['partitionId'], row['leader'], row['isr']) for row in partitions.to_pylist()] == [
        (name, fields['partitionId'], fields['leader'], fields['isr']) for name, topic in topics.items() for fields in topic['partitions'].values()]
    assert kmeta.state(node, 'partition', 990, 'topics/orders/*').num_rows == len(topics['orders']['partitions'])
    with pytest.raises(kmeta.KmetaError, match='kind'):
        kmeta.state(node, 'partition,topic')


def test_arrow_of_what_is_damaged():
    pytest.importorskip('pyarrow')
    with pytest.raises(kmeta.KmetaError) as caught:
        kmeta.records(testdata / 'faults/bitflip-crc').to_arrow()
    assert (caught.value.finding.position, caught.value.finding.offset) == (3690, 38)
    with pytest.raises(kmeta.KmetaError):
        kmeta.state('nowhere', 'partition')


def test_arrow_of_rows_that_are_no_records():
    pytest.importorskip('pyarrow')
    assert kmeta.history(node, 'orders/3').to_arrow()['offset'].to_pylist() == [change['offset'] for change in printed('history', node, 'orders/3')]


def test_wildcards_name_cluster_and_node():
    names = spark._names
    assert names('s3a://bucket/east/n1/__cluster_metadata-0', ['s3a://bucket/*/*/__cluster_metadata-0/']) == ('east', 'n1')
    assert names('s3a://bucket/east/__cluster_metadata-0', ['s3a://bucket/*/__cluster_metadata-0']) == ('east', None)
    assert names('file:/data/eu/east/n1/@metadata-0', ['/data/*/*/__cluster_metadata-0', '/data/*/*/*/*metadata-0']) == ('eu/east', 'n1')
    assert names('file:/data/east/n1/__cluster_metadata-0', ['/data/{east,west}/n[12]/__cluster_metadata-0']) == ('east', 'n1')
    assert names('file:/data/east/__cluster_metadata-0', ['/data/east/__cluster_metadata-0']) == ('east', None)


def test_a_misspelt_name_in_a_list_warns():
    with pytest.warns(UserWarning, match="'paymnts'; did you mean payments"):
        assert len(list(kmeta.records(node, topic='orders, paymnts'))) == 72


def test_records_compare_fields():
    assert [record.offset for record in kmeta.records(node, where='isr<2 leader=-1')] == [
        record['offset'] for record in printed('dump', '--where=isr<2 leader=-1', node)] != []


@pytest.mark.parametrize('ask', [
    lambda: kmeta.records(node, grep='no such text'), lambda: kmeta.records(node, broker=99),
    lambda: kmeta.history(node, 'orders', since='end-1s'), lambda: kmeta.history(testdata / 'situations/healthy-quorum/node-1', 'acls'),
    lambda: kmeta.report(node, offset=(1173, None), only='acl-added')])
def test_an_empty_answer_does_not_warn(ask):
    with warnings.catch_warnings(action='error'):
        assert list(ask()) == []
        assert len(list(kmeta.records(node, offset=(0, 0)))) == 1


def test_errors_can_pass_between_processes():
    with pytest.raises(kmeta.KmetaError, match='CRC') as raised:
        list(kmeta.records(testdata / 'faults/bitflip-crc'))
    for error in raised.value, kmeta.CommandMissing('kmeta-dump'):
        copy = pickle.loads(pickle.dumps(error))
        assert (type(copy), str(copy), copy.command, copy.status) == (type(error), str(error), error.command, error.status)
        assert copy.findings == error.findings != []


def test_a_note_that_limits_the_answer_warns(tmp_path):
    segment = shutil.copy(node / '__cluster_metadata-0/00000000000000000310.log', tmp_path)
    with pytest.warns(UserWarning, match='141 records could not be evaluated'):
        assert len(list(kmeta.records(segment, topic='orders2'))) == 15


def test_a_long_unknown_name_warns():
    name = 'x' * 600
    with pytest.warns(UserWarning, match=f"no topic named '{name}'"):
        assert len(list(kmeta.records(node, topic=f'orders,{name}'))) == 70


@pytest.mark.parametrize('offset', [100, 5200])
def test_spark_raises_for_a_state_that_is_not_fully_known(offset, tmp_path):
    subprocess.run(['tar', '-xf', testdata / 'aged/aged-quorum-4.3.1.tar.xz', '-C', tmp_path, 'node-1'], check=True)
    with pytest.raises(kmeta.KmetaError) as raised:
        kmeta.image(tmp_path / 'node-1', at=offset)
    assert any(map(spark._is_trouble, raised.value.findings))


@pytest.mark.parametrize('byte', [16, 22, 70], ids=['magic', 'codec', 'record'])
def test_spark_finds_the_last_known_state_before_corruption(byte, tmp_path):
    data = bytearray(next(node.glob('**/00000000000000000000.log')).read_bytes())
    position = 0
    for _ in range(20):
        position += 12 + int.from_bytes(data[position + 8:position + 12], 'big')
    data[position + byte] ^= 7
    (tmp_path / '00000000000000000000.log').write_bytes(data)
    with pytest.raises(kmeta.KmetaError) as raised:
        kmeta.image(tmp_path)
    assert not any(map(spark._is_trouble, raised.value.findings))
    assert spark._last_known_point(raised.value) == f'@{int.from_bytes(data[position:position + 8], "big")}'


def test_a_finding_has_its_offset_without_a_byte():
    found = kmeta.Finding.from_line('node: (offset 80): records 50 to 79 are missing [missing-records]')
    assert (found.file, found.position, found.offset, found.message) == ('node', None, 80, 'records 50 to 79 are missing')
    assert not spark._is_too_early(found)
