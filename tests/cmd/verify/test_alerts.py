# SPDX-License-Identifier: Apache-2.0
"""The alerting rules in the manual fire for every bad verdict, and for no clean node."""
import operator
import re
import shutil
import socket
from pathlib import Path

from kit.commands import PROJECT, TESTDATA, kmeta
from kit.running_node import RunningNode
from kit.trials import share

# The other rules depend on the time of day.
RULES = re.findall(r'(?:expr:| or) (kmeta_\w+)(?:\{(.*?)\})? (>|==) (\d+)', (PROJECT / 'man/kmeta-verify.1').read_text())


def samples(*inputs):
    printed = kmeta('verify', '-o', 'prometheus', *inputs, statuses=None).stdout
    return re.findall(r'(?m)^(\w+)\{log="(.*?)",?(.*)\} (\S+)$', printed)


def alerted(*inputs):
    return {log for name, log, labels, value in samples(*inputs) for metric, wanted, sign, limit in RULES
            if (name, labels) == (metric, wanted) and {'>': operator.gt, '==': operator.eq}[sign](float(value), int(limit))}


def statuses(*inputs):
    return {log: int(value) for name, log, _, value in samples(*inputs) if name == 'kmeta_verify_status'}


def test_the_sample_nodes():
    for node in share(sorted(path.parent for path in TESTDATA.rglob('meta.properties'))):
        assert bool(alerted(node)) == bool(kmeta('verify', node, statuses=None).returncode), node


def test_a_node_that_lacks_its_last_records_beside_a_complete_peer():
    node = RunningNode('node')
    shutil.copytree('node', 'peer')
    Path('peer/meta.properties').write_text(Path('node/meta.properties').read_text().replace('node.id=1', 'node.id=2'))
    node.files('checkpoint')[-1].unlink()
    node.files()[-1].with_suffix('.index').touch()
    node.files()[-1].unlink()
    assert statuses('node', 'peer') == {'node': 1, 'peer': 0}
    assert alerted('node', 'peer') == {'node'}


def test_inputs_that_cannot_be_opened():
    RunningNode('node')
    archive = Path(shutil.make_archive('cut', 'tar', '.', 'node'))
    archive.write_bytes(archive.read_bytes()[:3000])
    with socket.socket() as closed:
        closed.bind(('127.0.0.1', 0))
        host = f'127.0.0.1:{closed.getsockname()[1]}'
        assert statuses('--timeout=100ms', host, 'cut.tar', 'node') == {host: 2, 'cut.tar': 2, 'node': 0}
        assert alerted('--timeout=100ms', host) == {host}
