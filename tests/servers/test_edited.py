# SPDX-License-Identifier: Apache-2.0
"""Gives kmeta what Kafka's own tool prints, and starts Kafka from a snapshot that jq has edited."""
import json
import shlex

from kit.client import DAY
from kit.cluster import ALONE, AUTHORIZER, COMBINED, FREQUENT_CLEANING, SNAPSHOT_BYTES, Cluster
from kit.commands import PROJECT
from kit.java import run_tool
from recoveries import expect_service, follow_plan

ACL = {'type': 'ACCESS_CONTROL_ENTRY_RECORD', 'version': 0, 'data': {
    'id': 'EREREREREREREREREREREQ', 'resourceType': 2, 'resourceName': 'orders', 'patternType': 3, 'principal': 'User:added',
    'host': '*', 'operation': 3, 'permissionType': 3}}
EDIT = f'''del(.batch.crc)
    | if .data.name == "max.message.bytes" then .data.value = "7654321" else . end
    | if .type == "SNAPSHOT_FOOTER" then {json.dumps(ACL)}, . else . end'''


def test_kafka_starts_from_an_edited_snapshot(release):
    c = Cluster(release, ALONE, {**AUTHORIZER, SNAPSHOT_BYTES: 1000}).begin()
    c.client.create('orders', {'max.message.bytes': '1234567'})
    c.client.write('orders')
    c.shell('until kmeta configs node-1@snapshot orders 2>&1 | grep -q 1234567; do sleep 0.5; done')
    c.shut_down([1])

    files = sorted([*c.log(1).glob('*.checkpoint'), *c.log(1).glob('*.log')])
    printed = run_tool(release, 'dump-log', '--cluster-metadata-decoder', '--files', ','.join(map(str, files)))
    (c.home / 'dump.txt').write_text(printed)
    assert c.kmeta('verify', 'dump.txt', statuses=(0, 1)).startswith(('clean', 'not checked'))
    assert c.kmeta('image', '-o', 'hash', 'dump.txt').split()[0] == c.kmeta('image', '-o', 'hash', 'node-1').split()[0]

    snapshot = max(c.log(1).glob('*.checkpoint'))
    c.shell('kmeta dump --json --batch --show-secrets "$SNAPSHOT" | jq -c "$EDIT" >edited.json', SNAPSHOT=snapshot, EDIT=EDIT)
    c.lose_metadata()
    follow_plan(c, '--voters=1', 'edited.json', 'node-1')
    described = {' '.join(line) for line in c.describe()}
    assert any('max.message.bytes=7654321' in line for line in described)
    assert any(line.startswith('acl') and 'User:added' in line for line in described)
    expect_service(c)


def recipe_of_the_manual():
    """Its first command only copies sample disks."""
    block = (PROJECT / 'docs/recovery.md').read_text().split('## Editing a snapshot')[1].split('```')[1]
    return [line[2:] for line in block.splitlines() if line.startswith('$ ')][1:]


def test_the_recipe_of_the_manual_keeps_every_record(release):
    c = Cluster(release, COMBINED, FREQUENT_CLEANING)
    c.set({SNAPSHOT_BYTES: 1000}, [1, 2])
    c.begin()
    c.client.create('orders', {'max.message.bytes': '1234567'})
    c.client.create('grown', {'retention.ms': DAY})
    for node in (1, 2):
        c.client.create(f'before-{node}')
        c.shell(f'until kmeta topics node-{node}@snapshot 2>&1 | grep -q before-{node}; do sleep 0.5; done')
        c.shut_down([node])
        c.set({SNAPSHOT_BYTES: 10 ** 9}, [node])
        c.start([node])
    c.client.alter('grown', {'retention.ms': -1})
    c.client.create('late')
    c.client.await_isr()
    c.client.write('orders', 'late')
    c.client.write('grown', age=3 * DAY)
    c.await_metadata()
    c.kill([1, 2, 3])
    assert len({max((path.name for path in c.log(node).glob('*.checkpoint')), default='') for node in (1, 2, 3)}) == 3

    *editing, recovery = recipe_of_the_manual()
    words = shlex.split(c.shell('\n'.join([*editing, f'echo {recovery}'])).stdout)
    assert words[:3] == ['kmeta', 'recover', '--out=edited'] and '"late"' not in (c.home / 'new.json').read_text()
    assert '- configs/topic/orders/max.message.bytes' in follow_plan(c, *words[3:])
    assert 'max.message.bytes' not in c.client.configs('orders', own=True)
    c.client.await_cleaning()
    expect_service(c)
