# SPDX-License-Identifier: Apache-2.0
"""made.py: the records and files of log directories, for tests that make up whole clusters."""
import base64
import json
import struct

from kit.batches import CONTROL, METADATA, TIME, batch, compact, crc32c, unsigned

CLUSTER = 'a1B2c3D4e5F6g7H8i9J0kQ'
LEADER_CHANGE, HEADER, FOOTER, KRAFT_VERSION, VOTERS = range(2, 7)
NO_OP = b'\x01\x14\x00\x00'


def text_of(uuid):
    return base64.urlsafe_b64encode(uuid).decode().rstrip('=')


def array(items):
    return unsigned(len(items) + 1) + b''.join(items)


def integers(numbers):
    return array([struct.pack('>i', number) for number in numbers])


# ---- records ----

def feature(name, level):
    return b'\x01\x0c\x00' + compact(name.encode()) + struct.pack('>h', level) + b'\x00'


def broker(node, is_fenced, directory=None, *others, incarnation=7, epoch=0, rack=None):
    endpoint = compact(b'PLAINTEXT') + compact(b'host-%d' % node) + struct.pack('>Hh', 9092, 0) + b'\x00'
    directories = array([directory or b'', *others])
    head, tags = (b'\x03', bytes([1, 0, len(directories)]) + directories) if directory else (b'\x01', b'\x00')
    return (b'\x01\x00' + head + struct.pack('>i', node) + bytes(bool(directory)) +
            struct.pack('>QQq', incarnation, node, epoch) + array([endpoint]) + array([]) +
            (b'\x00' if rack is None else compact(rack.encode())) + bytes([is_fenced, 0]) + tags)


def topic(name, uuid):
    return b'\x01\x02\x00' + compact(name.encode()) + uuid + b'\x00'


def config(kind, resource, name, value):
    """`kind` is 2 for a topic, and 4 for a broker. A `value` of None removes the setting."""
    return (b'\x01\x04\x00' + bytes([kind]) + compact(resource.encode()) + compact(name.encode()) +
            (b'\x00' if value is None else compact(value.encode())) + b'\x00')


def partition(uuid, number, replicas, isr, epoch, directories=()):
    return (bytes([1, 3, bool(directories)]) + struct.pack('>i', number) + uuid + integers(replicas) + integers(isr) +
            integers([]) * 2 + struct.pack('>iii', isr[0], epoch, epoch) + array(directories) * bool(directories) + b'\x00')


def partition_leader(uuid, number, leader):
    return b'\x01\x05\x00' + struct.pack('>i', number) + uuid + b'\x01\x01\x04' + struct.pack('>i', leader)


def partition_change(uuid, number, **fields):
    """`fields` are a leader, its recovery state, and lists of brokers."""
    numbers = {'leader': '>i', 'recovery': '>b'}
    tags = {tag: struct.pack(numbers[name], fields[name]) if name in numbers else integers(fields[name])
            for tag, name in enumerate(('isr', 'leader', 'replicas', 'removing', 'adding', 'recovery')) if name in fields}
    return b'\x01\x05\x00' + struct.pack('>i', number) + uuid + bytes([len(tags)]) + b''.join(
        bytes([tag, len(value)]) + value for tag, value in tags.items())


def partition_without_isr(uuid, number, elr, last_known=()):
    tags = {0: integers([]), 1: struct.pack('>i', -1), 6: integers(elr)} | ({7: integers(last_known)} if last_known else {})
    return b'\x01\x05\x02' + struct.pack('>i', number) + uuid + bytes([len(tags)]) + b''.join(
        bytes([tag, len(value)]) + value for tag, value in tags.items())


def remove_topic(uuid):
    return b'\x01\x09\x00' + uuid + b'\x00'


def fence(node):
    return b'\x01\x07\x00' + struct.pack('>iq', node, 0) + b'\x00'


def unfence(node):
    return b'\x01\x08' + fence(node)[2:]


def controlled_shutdown(node, epoch=0):
    return b'\x01\x11\x01' + struct.pack('>iq', node, epoch) + bytes([1, 1, 1, 1])


def unregister(node):
    return b'\x01\x01' + fence(node)[2:]


def producer_ids(node, next_id):
    return b'\x01\x0f\x00' + struct.pack('>iqq', node, 0, next_id) + b'\x00'


def acl(uuid, *fields):
    """`fields` are kind and name of the resource, kind of pattern, principal, host, operation and permission."""
    values = (compact(field.encode()) if isinstance(field, str) else bytes([field]) for field in fields)
    return b'\x01\x12\x00' + uuid + b''.join(values) + b'\x00'


def quota(entity, rate=1000):
    """`entity` is a list of pairs in JSON."""
    pairs = [compact(kind.encode()) + (b'\x00' if name is None else compact(name.encode())) + b'\x00'
             for kind, name in json.loads(entity)]
    return b'\x01\x0e\x00' + array(pairs) + compact(b'producer_byte_rate') + struct.pack('>d', rate) + b'\x00\x00'


def leader_change(leader, voters):
    nodes = array([struct.pack('>i', node) + b'\x00' for node in voters])
    return LEADER_CHANGE, struct.pack('>hi', 0, leader) + nodes * 2 + b'\x00'


def dynamic_voters(directories, address=lambda node: (b'host-%d' % node, 9093)):
    """Returns the two records that name voters, which are the keys of `directories`."""
    voters = [struct.pack('>i', node) + directory +
              array([compact(b'CONTROLLER') + compact(address(node)[0]) + struct.pack('>H', address(node)[1]) + b'\x00']) +
              struct.pack('>hh', 0, 1) + b'\x00\x00' for node, directory in directories.items()]
    return [(KRAFT_VERSION, struct.pack('>hh', 0, 1) + b'\x00'), (VOTERS, b'\x00\x00' + array(voters) + b'\x00')]


def control_batch(records, offset, epoch, time=TIME):
    return batch([value for _, value in records], [struct.pack('>hh', 0, kind) for kind, _ in records],
                 offset=offset, epoch=epoch, time=time, attributes=CONTROL)


def checkpoint(controls, values, epoch):
    controls = [(HEADER, struct.pack('>hq', 0, TIME) + b'\x00'), *controls]
    return (control_batch(controls, 0, epoch) + (batch(values, offset=len(controls), epoch=epoch) if values else b'') +
            control_batch([(FOOTER, bytes(3))], len(controls) + len(values), epoch))


def message(offset, epoch, producer):
    return batch([b'message'], offset=offset, epoch=epoch, producer=producer, producer_epoch=0, sequence=offset)


# ---- files ----

def write_node(home, node, directory=None):
    home.mkdir(parents=True)
    (home / 'meta.properties').write_text(f'version=1\nnode.id={node}\ncluster.id={CLUSTER}\n' +
                                          (f'directory.id={text_of(directory)}\n' if directory else ''))


def write_metadata(home, name, content):
    (home / METADATA).mkdir(parents=True, exist_ok=True)
    (home / METADATA / name).write_bytes(content)


def write_quorum_state(home, epoch, leader, voters):
    """`voters` is None in a dynamic quorum."""
    static = {'clusterId': '', 'appliedOffset': 0, 'currentVoters': [{'voterId': node} for node in voters or ()]}
    rest = static | {'data_version': 0} if voters else {'votedDirectoryId': 'A' * 22, 'data_version': 1}
    write_metadata(home, 'quorum-state', json.dumps({'leaderId': leader, 'leaderEpoch': epoch, 'votedId': -1} | rest).encode())


def write_folder(folder, uuid, starts):
    """`starts` has the first offset of each leader epoch."""
    folder.mkdir()
    (folder / 'partition.metadata').write_text(f'version: 0\ntopic_id: {text_of(uuid)}')
    (folder / 'leader-epoch-checkpoint').write_text(
        f'0\n{len(starts)}\n' + ''.join(f'{epoch} {offset}\n' for epoch, offset in starts.items()))


def write_producers(folder, offset, producer):
    entries = struct.pack('>iq38x', 1, producer)
    (folder / f'{offset:020}.snapshot').write_bytes(struct.pack('>hI', 1, crc32c(entries)) + entries)


def write_offsets(path, offsets):
    """`offsets` has one for each (topic, partition)."""
    lines = [f'{topic} {number} {offset}\n' for (topic, number), offset in offsets.items()]
    path.write_text(f'0\n{len(lines)}\n' + ''.join(lines))
