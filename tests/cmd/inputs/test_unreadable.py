# SPDX-License-Identifier: Apache-2.0
"""What cannot be read, for lack of permission, memory or a password, is not called damaged."""
import os
import pwd
import re
import zipfile
from pathlib import Path

import pytest
from kit.commands import BIN, kmeta, run, shell
from kit.running_node import RunningNode

WITHOUT_RIGHTS = [] if os.geteuid() else ['setpriv', '--bounding-set=-dac_override,-dac_read_search', '--inh-caps=-all']


@pytest.mark.parametrize('words, status', [
    ('dump --topic=topic-1 node', 2), ('dump --json --names node', 2), ('dump --checkpoint node', 2), ('dump node', 0),
    ('stat --topic=topic-1 node', 2), ('stat node', 0), ('report node', 2), ('report --summary node', 2), ('verify node', 2),
    ('topics node', 2), ('snapshots node', 2), ('history node topics', 2), ('diff node@start node', 2),
    ('sql node select(count(topic))from(records)', 2), ('recover --out=new node', 2), ('collect --out=new.tar node', 1),
    ('browse --print --size=100x9 --command=GT node', 0)])
def test_unreadable_snapshots_are_reported_once_with_their_owner(words, status):
    node = RunningNode('node')
    node.topics = ['topic-1']
    node.change()
    for path in node.files('checkpoint'):
        path.chmod(0)
    done = run(*WITHOUT_RIGHTS, BIN / 'kmeta', *words.split(), statuses=(status,))
    said = done.stdout + done.stderr
    owners = re.findall(r"Permission denied(?:; run kmeta as the file's owner, ([\w.-]+))?", said)
    assert owners == [pwd.getpwuid(os.geteuid())[0]]
    assert not re.search('damaged|corrupt|(valid|usable) snapshot', said)


@pytest.mark.parametrize('words', ['dump', 'verify', 'info', 'report', 'collect --out=new.tar'])
def test_a_closed_directory_names_its_owner(words):
    log = RunningNode('volume/node').log
    log.parent.chmod(0)
    try:
        for path in log, log.parent, 'volume':
            done = run(*WITHOUT_RIGHTS, BIN / 'kmeta', *words.split(), path, statuses=(2,))
            assert "run kmeta as the file's owner" in done.stdout + done.stderr and str(path) in done.stdout + done.stderr
    finally:
        log.parent.chmod(0o700)


def test_a_command_that_needs_no_snapshot_says_nothing():
    for path in RunningNode('node').files('checkpoint'):
        path.chmod(0)
    assert not run(*WITHOUT_RIGHTS, BIN / 'kmeta', 'dump', '--json', 'node').stderr


def test_a_zstd_window_that_does_not_fit_in_memory():
    if '-fsanitize' in (BIN / 'flags').read_text():
        pytest.skip('the sanitizers need more address space')
    segment = RunningNode('node').files()[0]
    shell(f'cat {segment} | zstd -q --long=31 >{segment}.zst && rm {segment}')
    kmeta('verify', 'node')
    done = shell('ulimit -v 900000; kmeta verify node', statuses=(2,))
    assert 'out of memory' in done.stdout + done.stderr and 'damaged' not in done.stdout


def test_an_encrypted_zip():
    with zipfile.ZipFile('node.zip', 'w') as archive:
        archive.write(RunningNode('node').files()[0])
    data = bytearray(Path('node.zip').read_bytes())
    for flags in 6, data.rindex(b'PK\1\2') + 8:
        data[flags] |= 1
    Path('node.zip').write_bytes(data)
    assert 'the archive is encrypted' in kmeta('verify', 'node.zip', statuses=(2,)).stderr
