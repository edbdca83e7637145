# SPDX-License-Identifier: Apache-2.0
"""What was denied, mistyped or not given is not called missing, damaged or well."""
import fcntl
import re
import shutil
from pathlib import Path

import pytest
from kit.batches import METADATA
from kit.cases import WITHOUT_RIGHTS, unpack, unpack_case
from kit.commands import BIN, TESTDATA, run, shell
from kit.person import summary_in


def ask(words, *statuses):
    return run(*WITHOUT_RIGHTS, BIN / 'kmeta', *words.split(), statuses=statuses)


def test_an_archive_without_the_snapshots_must_be_collected_again():
    unpack('aged/aged-quorum-4.3.1.tar.xz')
    shell('chmod 0 node-?/*/*.checkpoint; mkdir unpacked')
    for node in 1, 2:
        ask(f'collect --out={node}.tar node-{node}', 1)
        run('tar', '-xf', f'{node}.tar', '-C', 'unpacked')
    for words, status in (('info', 2), ('info --json', 2), ('verify', 2), ('verify --checksum-only', 2),
                          ('verify --skip=start', 2), ('salvage -n', 2), ('recover -n', 2), ('recover -n --past-holes', 1)):
        for inputs in '1.tar 2.tar', 'unpacked':
            done = ask(f'{words} {inputs}', status)
            assert 'again as the Kafka user' in done.stdout + done.stderr and 'damaged:' not in done.stdout, words


def test_the_partitions_of_an_incomplete_archive_are_no_all_clear():
    shutil.copytree(TESTDATA / 'nodes/two-disks', 'mnt')
    Path('mnt/more/replication-offset-checkpoint').chmod(0)
    ask('collect --out=new.tar mnt', 1)
    assert 'had to omit' in ask('info --partitions new.tar', 2).stderr


def test_a_denied_leftover_beside_the_log_leaves_the_archive_complete():
    shutil.copytree(TESTDATA / 'nodes/two-disks', 'mnt')
    Path('mnt/data', METADATA, 'quorum-state.bak').touch(0)
    Path('mnt/data', METADATA, 'backup').mkdir(0)
    ask('collect --out=new.tar mnt', 1)
    ask('info new.tar', 0)


@pytest.mark.parametrize('name', ['quorum-state', 'leader-epoch-checkpoint', 'partition.metadata'])
def test_a_denied_file_of_kafka_beside_the_log_makes_the_archive_incomplete(name):
    shutil.copytree(TESTDATA / 'nodes/two-disks', 'mnt')
    Path('mnt/data', METADATA, name).chmod(0)
    ask('collect --out=new.tar mnt', 1)
    assert ask('info new.tar', 2).stdout.startswith('not checked')


@pytest.mark.parametrize('disk', ['data', 'more'])
def test_each_denied_offsets_file_counts_once(disk):
    shutil.copytree(TESTDATA / 'nodes/two-disks', 'mnt')
    for count, name in enumerate(('replication', 'recovery-point'), 1):
        Path('mnt', disk, f'{name}-offset-checkpoint').chmod(0)
        said = ask('verify mnt', 2).stdout
        assert said.startswith(f'not checked: {count} file') and "as the file's owner" in said
        said = ask('info mnt', 2).stdout
        assert f'first: make sure that mnt/{disk} is readable' in said and "as the file's owner" in said
        assert f'\n{count} error' in ask('verify --before-start mnt', 2).stdout
        assert '"clean' not in ask('info --json mnt', 2).stdout
        ask('info --partitions mnt', 2)
        said = ask('recover -n --voters=1 mnt', 1).stdout
        assert re.search(rf"^at risk: .*mnt/{disk}.*as the file's owner, [^;\n]*$", said, re.M)
        assert ask(f'verify mnt/{disk}', 2).stdout.startswith('not checked')


def test_a_denied_folder_makes_no_log_damaged():
    unpack_case('denied-folder-makes-verify-say-damaged')
    Path('mnt/backup').mkdir(0)
    assert ask('verify mnt', 2).stdout.startswith('not checked')


def test_a_denied_lost_and_found_is_harmless():
    shutil.copytree(TESTDATA / 'nodes/two-disks', 'mnt')
    Path('mnt/lost+found').mkdir(0)
    for words in 'info', 'verify', 'verify --before-start', 'recover -n', 'salvage -n', 'collect --out=new.tar':
        ask(f'{words} mnt', 0)


def test_a_denied_disk_in_the_config_is_unread():
    shutil.copytree(TESTDATA / 'nodes/two-disks', 'mnt')
    Path('server.properties').write_text('process.roles=broker\nnode.id=1\n'
                                         f'log.dirs={Path.cwd()}/mnt/data,{Path.cwd()}/mnt/more\n')
    Path('mnt/more').chmod(0)
    assert ask('info server.properties', 2).stdout.startswith('not checked')


def test_a_mistyped_disk_is_unread():
    unpack('clusters/combined-3.9.2.tar.gz')
    told = summary_in(ask('info --json crash/node-1 crash/node-2 crash/node3', 2))
    assert told['verdict'].startswith('not checked') and [step['kind'] for step in told['steps']] == ['make-readable']


def test_a_recovery_names_denied_replicas_and_a_forgotten_disk():
    unpack('clusters/split-4.3.1.tar.gz')
    assert 'not all log directories' not in ask('recover -n crash', 0).stdout
    shell('chmod 0 crash/node-2b/*-[0-9]/*.log')
    assert 'at risk: cannot read' in ask('recover -n crash', 1).stdout
    shutil.rmtree('crash/node-2b')
    assert 'not all log directories of broker 2' in ask('recover -n crash', 1).stdout


def test_the_data_directory_of_a_running_broker_is_not_at_risk():
    unpack_case('metadata-volume-blocks-a-broker')
    assert ask('info data', 1).stdout.startswith('at risk')
    with open('data/.lock', 'w') as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        said = ask('info data', 1).stdout
    assert 'metadata.log.dir' in said and 'stop all' not in said and not said.startswith('at risk')


@pytest.mark.parametrize('config', ['', '--config=server.properties'])
def test_lost_and_found_blocks_a_broker_only_in_log_dirs(config):
    unpack_case('metadata-volume-blocks-a-broker')
    for status, disk in enumerate(('meta', 'data')):
        Path(disk, 'lost+found').mkdir()
        ask(f'verify --before-start {config} meta data', status)


def test_offsets_files_do_not_make_an_unregistered_directory_one_of_log_dirs():
    unpack_case('metadata-volume-blocks-a-broker')
    Path('meta/lost+found').mkdir()
    Path('meta/recovery-point-offset-checkpoint').write_text('0\n0\n')
    assert ask('verify --before-start meta data', 0).stdout.startswith('ready')


def test_lost_and_found_blocks_a_broker_whose_partitions_have_all_left_that_disk():
    unpack('clusters/jbod-4.3.1.tar.gz')
    for partition in Path('first/node-3').glob('[a-z]*-[0-9]*'):
        partition.rename(Path('first/node-3b', partition.name))
    Path('first/node-3/recovery-point-offset-checkpoint').unlink()
    Path('first/node-3/lost+found').mkdir()
    said = ask('verify --before-start --role=broker first/node-3 first/node-3b', 1).stdout
    assert said.startswith('cannot start') and 'lost+found' in said


@pytest.mark.parametrize('lines', ['log.dirs=data', 'log.dirs=data/ metadata.log.dir=data',
                                   'log.dirs=data metadata.log.dir=data/', 'log.dir=data metadata.log.dir=data',
                                   'log.dirs=data metadata.log.dir=', 'log.dirs=link metadata.log.dir=data'])
def test_lost_and_found_blocks_a_new_combined_node(lines):
    unpack_case('new-combined-node-with-lost-found-is-ready')
    config = Path('server.properties')
    config.write_text(config.read_text().replace('log.dirs=data', lines.replace(' ', '\n')))
    Path('link').symlink_to('data')
    assert 'has no data' in ask('verify --before-start --config=server.properties data', 1).stdout
    Path('data/lost+found').mkdir()
    assert 'lost+found' in ask('verify --before-start --config=server.properties data', 1).stdout


def test_an_omitted_loose_segment_is_not_corrupt():
    Path('ticket').mkdir()
    for pattern in '*580-*.checkpoint', '*310.log', '*1148.log':
        shutil.copy(*(TESTDATA / 'real/kraft-4.3-full/node-1' / METADATA).glob(pattern), 'ticket')
    said = ask('info ticket', 1).stdout
    assert 'is missing' in said and 'is corrupt' not in said and 'kmeta salvage' not in said
