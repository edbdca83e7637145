# SPDX-License-Identifier: Apache-2.0
"""What stat says about the state does not depend on which segments are left."""
import shutil
from pathlib import Path

from kit import made
from kit.aging import age, write_logs
from kit.batches import METADATA, batch, batches
from kit.commands import TESTDATA, kmeta, kmeta_json

MIGRATION = TESTDATA / 'real/zk-migration-3.6/final/node-3000'
TOPIC = bytes([1]) * 16


def test_migration_from_a_snapshot_has_no_offset():
    age(MIGRATION, 103, 103)
    whole, aged = (kmeta_json('stat', f'{node}@104')[0]['zkMigration'] for node in (MIGRATION, 'aged'))
    assert whole['migratingBrokers']
    assert aged == whole | {'offset': -1, 'timestamp': -1}
    assert 'state migration: the migration is not finished' in kmeta('stat', 'aged@104').stdout


def test_lone_segment_does_not_count_the_migrating_brokers():
    Path('part').write_bytes(b''.join(each.data for each in batches(MIGRATION / METADATA) if each.offset >= 265))
    answer = kmeta_json('stat', 'part')[0]
    assert (answer['metadataVersion'], answer['zkMigration']['migratingBrokers']) == (None, None)
    assert 'missing records hide which brokers' in kmeta('stat', 'part').stdout


def test_repeated_leader_is_no_election_after_a_snapshot():
    values = [made.feature('metadata.version', 7), made.broker(1, False), made.broker(2, False), made.topic('t', TOPIC),
              *(made.partition(TOPIC, number, [1, 2], [1, 2], 0) for number in (0, 1))]
    later = {12: made.partition_leader(TOPIC, 0, 1), 13: made.partition_leader(TOPIC, 1, 2)}
    write_logs(dict(enumerate(values)) | later, 8, 10, 20)
    for node in 'whole', 'aged':
        brokers = kmeta_json('stat', '--since=10', node)[0]['brokers']
        assert [(each['broker'], each['leaderships']) for each in brokers] == [(2, 1)], node


def test_version_after_a_hole_is_that_of_the_next_snapshot():
    write_logs({0: made.feature('metadata.version', 7), 5: made.feature('metadata.version', 8)}, 10, 10, 20)
    made.write_metadata(Path('aged'), f'{0:020}.log', next(batches(Path('whole', METADATA))).data)
    assert kmeta_json('stat', 'aged', statuses=(2,))[0]['metadataVersion'] == 8
    shutil.move(next(Path('aged', METADATA).glob('*.checkpoint')), 'gone')
    assert kmeta_json('stat', 'aged', statuses=(2,))[0]['metadataVersion'] is None


def test_first_screen_has_the_same_word_for_the_migration():
    made.write_metadata(Path('node'), f'{0:020}.log', batch([made.feature('metadata.version', 14), b'\x01\x15\x00\x04\x00']))
    assert kmeta_json('stat', 'node')[0]['zkMigration']['state'] == 'zk'
    assert 'ZooKeeper: zk\n' in kmeta('info', 'node', statuses=None).stdout
