# SPDX-License-Identifier: Apache-2.0
"""Reads the metadata log of Apache Kafka's KRaft quorum (``__cluster_metadata-0``) with the commands of kmeta.

    import kmeta

    for record in kmeta.records('/var/lib/kafka/metadata', type='PARTITION_CHANGE', time='-10m..'):
        print(record.offset, record.data)

A path is that of a segment, a checkpoint, the metadata directory or the log directory above it, or HOST:PORT. The commands
come from the directory that the environment variable KMETA_BIN names, from the wheel, or from PATH. They run while an
iterator is read, and end with it, so no log is kept in memory.

After everything readable, damage raises :class:`KmetaError`.
"""

from kmeta.errors import CommandMissing, Finding, KmetaError
from kmeta.questions import (Change, Record, Report, Stream, access, configs, diff, history, image, records, restart, sql,
                             state, summary, verify)

__all__ = ['Change', 'CommandMissing', 'Finding', 'KmetaError', 'Record', 'Report', 'Stream', 'access', 'configs', 'diff',
           'history', 'image', 'records', 'restart', 'sql', 'state', 'summary', 'verify']
