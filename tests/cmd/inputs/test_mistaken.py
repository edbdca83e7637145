# SPDX-License-Identifier: Apache-2.0
"""A name or file that is not what the person meant is understood, or named."""
import base64
from pathlib import Path

from kit import made
from kit.batches import batch
from kit.commands import TESTDATA, kmeta
from kit.trials import lots, told

CLEAR_ALL_ELR = b'\x01\x1c\x00\x01\x00'


def write_log(uuid):
    records = [made.feature('metadata.version', 25), made.broker(1, False), made.topic('orders', uuid),
               made.partition(uuid, 0, [1], [1], 0), made.config(2, 'orders', 'retention.ms', '1'),
               made.topic('other', b'o' * 16), CLEAR_ALL_ELR]
    log = b''.join(batch([each], offset=offset) for offset, each in enumerate(records))
    made.write_metadata(Path('node'), f'{0:020}.log', log)
    return log


def test_a_record_about_all_topics_does_not_hide_a_mistyped_name():
    log = write_log(b'x' * 16)
    done = kmeta('dump', '--topic=ordres', 'node', statuses=(1,))
    assert 'CLEAR_ELR' in done.stdout and "no topic named 'ordres'; did you mean orders?" in done.stderr
    for word in 'orders', 'orders/0', 'ord*', made.text_of(b'x' * 16):
        for option in '--type=CLEAR_ELR', '--since=6', '--offset=6':
            for source in 'node', '-':
                done = kmeta('dump', f'--topic={word}', option, source, input=log, text=False)
                assert b'CLEAR_ELR' in done.stdout and b'no topic named' not in done.stderr


def test_a_pipe_may_create_the_topic_after_the_range():
    records = [made.feature('metadata.version', 25), CLEAR_ALL_ELR, made.broker(1, False), made.topic('orders', b'x' * 16)]
    log = b''.join(batch([each], offset=offset) for offset, each in enumerate(records))
    for option in '--offset=0..1', '--until=2':
        done = kmeta('dump', '--topic=orders', option, '-', input=log, text=False)
        assert b'CLEAR_ELR' in done.stdout and b'no topic named' not in done.stderr
    assert b'no topic named' in kmeta('dump', '--topic=ordres', '--offset=0..', '-', input=log, text=False, statuses=(1,)).stderr


def test_a_topic_id_as_librdkafka_prints_it_is_that_id():
    starts = ['/', 'acls/', 'ab+', 'a/1/', 'ab//+']
    for number, lot in lots(20, fewest=len(starts)):
        start = starts[number % len(starts)]
        typed = start + base64.b64encode(lot.randbytes(16)).decode()[len(start):22]
        uuid = base64.b64decode(typed + '==')
        write_log(uuid)
        for words in ('topics node ID', 'partitions node ID/0', 'image node ID', 'history node ID', 'configs node ID',
                      'configs --all node ID', 'dump --topic=ID node', 'diff --topic=ID node@start node'):
            with told(number, [typed, words]):
                ours, kafkas = (kmeta(*words.replace('ID', each).split(), statuses=(0, 1))
                                for each in (typed, made.text_of(uuid)))
                assert (ours.returncode, ours.stdout) == (kafkas.returncode, kafkas.stdout)
                assert 'orders' in ours.stdout or 'retention.ms' in ours.stdout


def test_a_word_of_that_shape_is_otherwise_a_path():
    write_log(b'x' * 16)
    for command in 'image', 'history':
        assert 'invalid path' in kmeta(command, 'node', 'topcs/abcdefghijklmnog', statuses=(2,)).stderr


def test_the_bootstrap_file_points_to_its_directory():
    node = TESTDATA / 'real/kraft-4.3-full/node-1'
    assert 'for the latest state, run this command on the directory' in kmeta('topics', node / 'bootstrap.checkpoint').stderr
    assert 'only the format options' in kmeta(node / 'bootstrap.checkpoint').stdout


def test_a_piped_config_that_kafka_cannot_read_gets_the_answer_of_the_file():
    text = 'process.roles=broker\nlog.dirs=C:\\users\\kafka\n'
    Path('server.properties').write_text(text)
    named, piped = (kmeta('info', each, input=text, statuses=(2,)) for each in ('server.properties', '-'))
    assert 'Kafka cannot read this file' in piped.stderr
    assert (piped.stdout, piped.stderr) == (named.stdout, named.stderr.replace('server.properties', '-'))
