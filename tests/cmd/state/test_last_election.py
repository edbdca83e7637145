# SPDX-License-Identifier: Apache-2.0
"""A state has the active controller and the static voters of its own epoch, which no snapshot has."""
import json
from pathlib import Path

import pytest
from kit import made
from kit.batches import METADATA, TIME, batch
from kit.commands import kmeta, kmeta_json

NODE = Path('node')
SNAPSHOT, END = 30, 40
STATE = [made.feature('metadata.version', 14), *(made.broker(node, node == 1) for node in range(1, 6))]


def log(elections, end=END, filler=(made.NO_OP,)):
    """`elections` maps offsets to leaders. Each has the next epoch."""
    parts, epoch, offset = [], 0, 0
    while offset < end:
        values = STATE if offset == 1 else filler
        epoch += offset in elections
        parts.append((offset, made.control_batch([made.leader_change(elections[offset], [1, 2, 3])], offset, epoch, TIME - 1)
                      if offset in elections else batch(values, offset=offset, epoch=epoch, time=TIME + offset - SNAPSHOT + 1)))
        offset += 1 if offset in elections else len(values)
    return parts


def write(parts, starts=(0,), snapshot=SNAPSHOT, epoch=2):
    for start, end in zip(starts, [*starts[1:], parts[-1][0] + 1]):
        made.write_metadata(NODE, f'{start:020}.log', b''.join(data for offset, data in parts if start <= offset < end))
    made.write_metadata(NODE, f'{snapshot:020}-{epoch:010}.checkpoint', made.checkpoint([], STATE, epoch))


def election(address=NODE, **options):
    answer = kmeta_json('voters', address, **options)[0]
    return answer['quorum']['leader'], [row['voter'] for row in answer['rows']]


@pytest.mark.parametrize('starts', [(0,), (0, 10), (0, 11, 20, 30), (10,)])
def test_election_is_found_in_any_earlier_segment(starts):
    write(log({0: 1, 10: 3}), starts)
    assert election() == (3, [1, 2, 3])


def test_election_is_found_in_the_middle_of_a_large_segment():
    large = [made.config(4, '', 'x', 'y' * 30000)]
    write(log({0: 1, 50: 3, 150: 2}, 160, large), snapshot=100)
    assert (election('node@120'), election()) == ((3, [1, 2, 3]), (2, [1, 2, 3]))


def test_election_is_found_behind_the_snapshot_of_a_stream():
    stream = made.checkpoint([], STATE, 2) + b''.join(data for _, data in log({0: 1, 10: 3}))
    Path('joined').write_bytes(stream)
    assert election('joined') == (3, [1, 2, 3])


@pytest.mark.parametrize('is_corrupt', [False, True])
def test_quorum_state_of_the_same_epoch_replaces_a_lost_election(is_corrupt):
    parts = [(offset, data[:-1] + b'\x01' if offset == 10 else data) for offset, data in log({0: 1, 10: 3})]
    write(parts, (0,) if is_corrupt else (20,))
    assert election() == (-1, [])
    made.write_quorum_state(NODE, 2, 3, [1, 2, 3])
    assert election() == (3, [1, 2, 3])
    assert not kmeta_json('info', NODE, statuses=(0, 1))[0].get('electedBy')


@pytest.mark.parametrize(('leader', 'epoch', 'expected'), [(3, 2, 3), (0, 2, 0), (3, 3, -1), (None, 2, -1), (3, None, -1),
                                                           ('3', 2, -1), (-2, 2, -1), (2**32 + 3, 2, -1), (3, 2**32 + 2, -1)])
def test_fetched_copy_has_the_leader_that_served_its_epoch(leader, epoch, expected):
    write(log({0: 1, 10: 3}), (20,))
    (NODE / 'fetch.json').write_text(json.dumps({'version': 1, 'leader': leader, 'leaderEpoch': epoch}))
    assert election() == (expected, [])


def test_past_point_does_not_get_the_leader_of_today():
    write(log({0: 1, 10: 3, 35: 2}), (20,))
    made.write_quorum_state(NODE, 3, 2, [1, 2, 3])
    assert (election('node@33'), election()) == ((-1, []), (2, [1, 2, 3]))
    assert 'the voters are unknown' in kmeta('voters', 'node@33').stderr


def test_malformed_quorum_state_tells_nothing():
    write(log({0: 1, 10: 3}), (20,))
    (NODE / METADATA / 'quorum-state').write_text('{"leaderId":3,"leaderEpoch":2}')
    assert election() == (-1, [])


def test_row_of_a_static_voter_in_browse_leads_to_the_elections():
    write(log({0: 1, 10: 3}))
    assert 'type=LEADER_CHANGE' in kmeta('browse', '--print', '--command=G:voters<Enter><Enter>', NODE).stdout


def test_restart_keeps_the_majority_of_static_voters_after_a_snapshot():
    write(log({0: 1, 10: 3}))
    assert kmeta_json('image', '--restart=2', NODE, statuses=(1,))[0]['quorum'] == 'lost'
    assert kmeta_json('image', '--restart=4', NODE)[0]['safe']
