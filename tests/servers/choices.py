# SPDX-License-Identifier: Apache-2.0
"""choices.py: the variables of tools/servers.mk, which explains them."""
import os
from pathlib import Path

RELEASES, OLDER_RELEASES = os.environ['RELEASES'].split(), os.environ['OLDER_RELEASES'].split()
NEWEST = max(RELEASES)
TRIALS = int(os.environ['TRIALS'])
KEEP = Path(os.environ['KEEP']) if os.environ.get('KEEP') else None
WITH_OLDEST = RELEASES + sorted(OLDER_RELEASES)[:1]
