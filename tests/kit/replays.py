# SPDX-License-Identifier: Apache-2.0
"""python3 -m kit.replays OUT: writes a log directory OUT/NAME for each record that may stop a server.

testdata/boots/replays.tsv says which releases start from each, by role.
"""
import os
import struct
import sys

from kit.batches import METADATA, batch, compact
from kit.made import array, feature, integers


def record(kind, version, *parts, tags=b'\0'):
    return bytes([1, kind, version]) + b''.join(parts) + tags


def uuid(number):
    return struct.pack('>QQ', 1, number + 1)


def topic(name, number):
    return record(2, 0, compact(name), uuid(number))


def ids(*numbers):
    return integers(numbers)


def tag(number, value, size=None):
    return bytes([1, number, len(value) if size is None else size]) + value


def listeners(name=b'PLAINTEXT', protocol=0):
    return array([compact(name) + compact(b'localhost') + struct.pack('>HhB', 9092, protocol, 0)])


def broker(node, *directories, **listener):
    return record(0, 3 if directories else 2, struct.pack('>i?', node, False), uuid(node), struct.pack('>q', 1),
                  listeners(**listener), array([]), b'\0\1\0',
                  tags=tag(0, array([uuid(each) for each in directories])) if directories else b'\0')


def unregister(node, epoch=1):
    return record(1, 0, struct.pack('>iq', node, epoch))


def controller(**listener):
    return record(27, 0, struct.pack('>i', 1), uuid(1), b'\0', listeners(**listener), array([]))


def partition(*replicas):
    return record(3, 0, bytes(4), uuid(0), ids(*replicas), ids(*replicas), ids(), ids(), struct.pack('>iii', 5, 0, 0))


def change(tags):
    return record(5, 0, bytes(4), uuid(0), tags=tags)


def producer_ids(following, node=5):
    return record(15, 0, struct.pack('>iqq', node, 1, following))


def acl(number):
    return record(18, 0, uuid(number), b'\2', compact(b'orders'), b'\3', compact(b'User:a'), compact(b'*'), b'\3\3')


def no_acl(number):
    return record(19, 0, uuid(number))


def token(owner):
    return record(10, 0, compact(owner), compact(b'User:a'), array([]), bytes(24), compact(b'id'))


def level(number):
    return feature('metadata.version', number)


ORDERS, OLD, NEW = topic(b'orders', 0), level(14), level(19)
BEGIN, END, ABORT = record(23, 0), record(24, 0), record(25, 0)

LOGS = {
    'sound': [OLD, broker(5), ORDERS, partition(5), producer_ids(1000), producer_ids(2000), token(b'User:b'),
              acl(1), no_acl(1), acl(2), no_acl(2), unregister(5)],
    'topic-name-twice': [OLD, ORDERS, topic(b'orders', 1)],
    'topic-id-twice': [OLD, ORDERS, topic(b'others', 0)],
    'topic-unknown': [OLD, record(9, 0, uuid(0))],
    'partition-unknown': [OLD, ORDERS, change(tag(0, ids(5)))],
    'partition-without-replicas': [OLD, ORDERS, partition()],
    'partition-loses-replicas': [OLD, ORDERS, partition(5), change(tag(2, ids()))],
    'isr-member-twice': [OLD, ORDERS, partition(5, 6), change(tag(0, ids(5, 6, 6)))],
    'isr-member-twice-leaves': [OLD, ORDERS, partition(5, 6), change(tag(0, ids(5, 5))), change(tag(0, ids(6)))],
    'producer-ids-same': [OLD, producer_ids(1000), producer_ids(1000)],
    'producer-ids-negative': [OLD, producer_ids(-5, node=-7)],
    'config-of-broker-by-name': [OLD, record(4, 0, b'\4', compact(b'five'), compact(b'num.io.threads'), compact(b'4'))],
    'broker-unknown-removed': [OLD, unregister(5)],
    'broker-unknown-fenced': [OLD, record(7, 0, struct.pack('>iq', 5, 1))],
    'broker-removed-by-other-epoch': [OLD, broker(5), unregister(5, epoch=2)],
    'broker-protocol': [OLD, broker(5, protocol=9)],
    'broker-listener-without-name': [OLD, broker(5, name=b'')],
    'directory-of-two': [NEW, broker(5, 70), broker(6, 70)],
    'directory-handed-over': [NEW, broker(5, 70), broker(5, 70, 71), unregister(5), broker(6, 70)],
    'directory-twice': [NEW, broker(5, 70, 70), unregister(5)],
    'directory-taken': [NEW, broker(5, 70), broker(6, 71),
                        record(17, 2, struct.pack('>iq', 6, 1), tags=tag(2, array([uuid(70)])))],
    'controller-protocol': [NEW, controller(protocol=9)],
    'controller-unknown-removed': [NEW, record(29, 0, bytes(4))],
    'scram-unknown-removed': [OLD, record(22, 0, compact(b'alice'), b'\1')],
    'token-owner': [OLD, token(b'alice')],
    'acl-unknown-removed': [OLD, no_acl(1)],
    'acl-twins-removed': [OLD, acl(1), acl(2), no_acl(1), no_acl(2)],
    'migration-state-4': [OLD, record(21, 0, b'\4')],
    'migration-state-9': [OLD, record(21, 0, b'\x09')],
    'transaction-aborted': [OLD, BEGIN, ORDERS, ABORT, ORDERS],
    'transaction-aborted-with-fault': [OLD, BEGIN, unregister(5), ABORT],
    'transaction-open-with-fault': [OLD, BEGIN, unregister(5)],
    'transaction-open-too-early': [level(11), BEGIN],
    'transaction-open-without-level': [ORDERS, BEGIN],
    'transaction-nested': [OLD, BEGIN, BEGIN],
    'tag-of-wrong-size': [OLD, ORDERS, partition(5), BEGIN, change(tag(0, ids(5), size=3)), END],
    'tag-of-later-version': [OLD, ORDERS, partition(5), change(tag(8, array([])))],
    'tag-unknown': [OLD, ORDERS, partition(5), change(tag(60, b'x'))],
    'version-later': [OLD, b'\1\2\x09' + ORDERS[3:], partition(5)],
    'version-later-with-structs': [OLD, broker(5, 70)],
    'type-later': [OLD, record(28, 0, compact(b''))],
    'level-raised-from-4': [level(4), OLD],
    'feature-unknown': [OLD, feature('moon.version', 1)],
    'feature-unknown-off': [OLD, feature('moon.version', 0)],
    # A level that is taken back concerns only the replay, and not a broker's registration.
    **{f'level-{number}': [level(number), OLD] for number in range(14, 36)},
    **{f'{name}-{number}': [OLD, feature(name, number), feature(name, 0)]
       for name in (f'{each}.version' for each in
                    ('eligible.leader.replicas', 'group', 'kraft', 'share', 'streams', 'transaction'))
       for number in (1, 2, 3)},
}


def write(directory, records, node=1):
    os.makedirs(f'{directory}/{METADATA}')
    with open(f'{directory}/{METADATA}/{0:020}.log', 'wb') as file:
        file.writelines(batch([value], offset=offset) for offset, value in enumerate(records))
    with open(f'{directory}/meta.properties', 'w', encoding='utf-8') as file:
        file.write(f'version=1\nnode.id={node}\ncluster.id=BrLUuRtcnqqMIKHCcPlbPA\n')


if __name__ == '__main__':
    for name, records in LOGS.items():
        write(f'{sys.argv[1]}/{name}', records)
