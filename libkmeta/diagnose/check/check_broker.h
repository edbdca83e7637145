/* SPDX-License-Identifier: Apache-2.0 */
/* check_broker.h: checks what a broker reads in a log directory besides the metadata log. */
#ifndef KMETA_CHECK_CHECK_BROKER_H
#define KMETA_CHECK_CHECK_BROKER_H

#include "diagnose/check/start_stops.h"
#include "diagnose/node/disk.h"

/*
 * Checks the offset checkpoints, the small files of partitions, and the names and owners of folders.
 * The disk needs DISK_FOLDERS. "is_log_dir": it is known to be one of a broker's log.dirs. "stops"
 * may be NULL.
 */
void check_broker_disk(const struct disk *disk, struct disk_list given, bool is_log_dir,
                       struct findings *findings, struct start_stops *stops);

/* The findings about what was not looked at begin with these words. */
#define PARTITIONS_UNSEEN "partitions were not checked"

/* Kafka checks them after a crash, and so do kmeta-collect and kmeta-recover. */
#define CHECKSUMS_UNSEEN "partition checksums were not checked"

/* True if the address is that of the log directory, and not just that of its metadata log. */
bool check_broker_is_asked(const struct disk *disk);

/* True if a folder of the disk is a log directory with a metadata log itself. */
bool check_broker_is_log_directory(const struct disk *disk, const char *name);

/* Adds a finding about a file or folder of a log directory; for "" about the directory itself. */
__attribute__((format(printf, 5, 6))) void check_broker_add(struct findings *findings,
                                                            enum kmeta_code code,
                                                            const struct disk *disk,
                                                            const char *name, const char *format,
                                                            ...);

#endif
