# SPDX-License-Identifier: Apache-2.0
"""kmeta-image(1) explains each column of each table once, and no other."""
import re

from kit.commands import PROJECT, TESTDATA, kmeta

NODE = TESTDATA / 'real/kraft-4.3-full/node-1'
# The headings that are not the plural of the kind.
HEADINGS = {'acl': 'ACLs', 'scram': 'SCRAM credentials', 'producer-ids': 'producer IDs',
            'zk-migration': 'the ZooKeeper migration'}


def choices(*words):
    """Returns the names that a command offers instead of a wrong one."""
    return re.split(', | or ', re.search(r': use (.*) \(', kmeta(*words, NODE, statuses=(2,)).stderr)[1])


def explained():
    parts = re.findall(r'(?ms)^\.Ss Columns of (.*?)\n(.*?)^\.El$', (PROJECT / 'man/kmeta-image.1').read_text())
    return {heading: sorted(name for names in re.findall(r'(?m)^\.It Cm (.*?)(?: Pq .*)?\n(?!\.It)', text)
                            for name in names.split(' , '))
            for heading, text in parts}


def test_each_column_has_one_entry():
    columns = {HEADINGS.get(kind, f'{kind}s'): sorted(choices('image', '-o', 'csv', f'--kind={kind}', '--columns=?'))
               for kind in choices('image', '--kind=?')}
    columns['snapshots'] = sorted(choices('snapshots', '--columns=?'))
    assert 'last-elr' in columns['partitions']
    assert explained() == columns
