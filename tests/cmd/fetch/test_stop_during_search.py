# SPDX-License-Identifier: Apache-2.0
"""What fetch.json says after a follower is stopped while it looks for the next leader."""
import json
import subprocess
from pathlib import Path

from kit.commands import BIN, kmeta, wait_for
from kit.scripts.examples import fake_controller

END = 600


def has_fetched_all():
    return f'"offset":{END - 1},' in kmeta('dump', '-o', 'json', 'copy', statuses=None, may_be_silent=True).stdout


def noted_after_stop(*options):
    """Leader 1 of epoch 3 goes down, and node 2, which has these options, does not take over."""
    Path('high-watermark').write_text(str(END))
    connections = Path('connections')
    with (connections.open('w') as errors,
          fake_controller('--high-watermark=high-watermark', '--state=state') as first,
          fake_controller('--node=2', *options, stderr=errors) as second,
          subprocess.Popen([BIN / 'kmeta-fetch', '--follow', '--out=copy', f'{first},{second}']) as follower):
        try:
            assert wait_for(has_fetched_all, 30)
            Path('state').write_text('down')
            assert wait_for(lambda: connections.read_text().count('connection') >= 2, 30)
        finally:
            follower.terminate()
    assert follower.returncode == 0
    note = json.loads(Path('copy/fetch.json').read_text())
    return note['leader'], note['leaderEpoch']


def test_last_leader_keeps_its_own_epoch():
    assert noted_after_stop('--leader=2', '--epoch=4', '--faults=cut') == (1, 3)


def test_election_leaves_the_highest_epoch_above_which_recover_starts():
    assert noted_after_stop('--leader=-1', '--epoch=9') == (None, 9)
