# SPDX-License-Identifier: Apache-2.0
"""Gives kmeta what Kafka's own tool prints, and starts Kafka from a snapshot that jq has edited."""
import json

from kit.cluster import ALONE, AUTHORIZER, SNAPSHOT_BYTES, Cluster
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
