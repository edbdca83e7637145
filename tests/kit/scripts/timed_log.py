#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""timed_log.py FILE TIME...: writes a segment with a no-op record at each of these times, in milliseconds."""
import sys

from kit.batches import batch
from kit.made import NO_OP


def write_log(path, times):
    with open(path, 'wb') as file:
        for offset, time in enumerate(times):
            file.write(batch([NO_OP], offset=offset, time=time))


if __name__ == '__main__':
    write_log(sys.argv[1], map(int, sys.argv[2:]))
