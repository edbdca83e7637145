/* SPDX-License-Identifier: Apache-2.0 */
/* file_names.h: the names that Kafka gives to the files of a log; formats are for printf(). */
#ifndef KMETA_BASE_FILE_NAMES_H
#define KMETA_BASE_FILE_NAMES_H

#define METADATA_DIRECTORY "__cluster_metadata-0"

/* Its name in release 2.8. */
#define OLD_METADATA_DIRECTORY "@metadata-0"

/* The base offset, as long long. */
#define SEGMENT_NAME "%020lld.log"

/* The end offset as long long, and the epoch. */
#define CHECKPOINT_NAME "%020lld-%010d.checkpoint"

/* A broker writes it when it stops, and then checks no partition at its next start. */
#define CLEAN_STOP_FILE ".kafka_cleanshutdown"

/* Tiered storage keeps it in a log directory. It is the only folder there that is no partition. */
#define REMOTE_INDEXES_FOLDER "remote-log-index-cache"

/* Says where the partitions end, in a log directory that was packed without their messages. */
#define COLLECTED_FILE "collect.json"

/* Marks the redacted or unpacked copy of a metadata directory, which stands for that directory alone. */
#define METADATA_ONLY_FILE "metadata-only.txt"

#endif
