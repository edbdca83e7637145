# SPDX-License-Identifier: Apache-2.0
"""Reads Apache Kafka's KRaft metadata log (``__cluster_metadata-0``) through the kmeta commands.

    import kmeta

    for record in kmeta.records('/var/lib/kafka/metadata', type='PARTITION_CHANGE', time='-10m..'):
        print(record.offset, record.data)

A path is a segment, a snapshot, a metadata or log directory, or HOST:PORT. The commands are looked up in $KMETA_BIN, the
wheel, or PATH. Iterators stream from the running command, so no log is kept in memory.

A corrupt log yields the records before the corruption, and then raises :class:`KmetaError`. Each note of a command is a
warning.
"""

from kmeta.errors import CommandMissing, Finding, KmetaError
from kmeta.questions import (Change, Record, Report, Stream, access, configs, diff, history, image, records, report, restart,
                             sql, state, summary, verify)

__all__ = ['Change', 'CommandMissing', 'Finding', 'KmetaError', 'Record', 'Report', 'Stream', 'access', 'configs', 'diff',
           'history', 'image', 'records', 'report', 'restart', 'sql', 'state', 'summary', 'verify']
