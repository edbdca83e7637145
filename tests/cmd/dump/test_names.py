# SPDX-License-Identifier: Apache-2.0
"""JSON has what the text shows: the names of codes, the content of a removed ACL, and a readable time."""
from datetime import datetime
from pathlib import Path

from kit.commands import TESTDATA, kmeta, kmeta_json

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
DENY = {'resourceType': 'topic', 'patternType': 'prefixed', 'operation': 'write', 'permissionType': 'deny'}


def test_names_only_add_keys():
    for plain, named in zip(kmeta_json('dump', NODE), kmeta_json('dump', '--names', NODE), strict=True):
        assert round(datetime.fromisoformat(named.pop('time')).timestamp() * 1000) == plain['timestamp']
        assert {key: value for key, value in named.items() if key not in ('topic', 'acl', 'names')} == plain


def test_a_removed_acl_has_its_content_and_codes():
    added, = kmeta_json('dump', '--names', '--offset=284', NODE)
    removed, = kmeta_json('dump', '--names', '--offset=290', NODE)
    assert removed['acl'] == added['data'] and removed['names'] == added['names'] == DENY


def test_a_dump_with_names_is_an_input():
    Path('named.json').write_text(kmeta('dump', '--json', '--names', '--show-secrets', NODE).stdout)
    assert kmeta_json('dump', '--show-secrets', 'named.json') == kmeta_json('dump', '--show-secrets', NODE)


def test_changes_name_their_codes():
    added, = kmeta_json('diff', f'{NODE}@284', f'{NODE}@285', statuses=(1,))
    assert added['names'] == {field: [None, name] for field, name in DENY.items()}
    removed, = kmeta_json('history', '--offset=290', NODE, 'acls')
    assert removed['names'] == {field: [name, None] for field, name in DENY.items()}
