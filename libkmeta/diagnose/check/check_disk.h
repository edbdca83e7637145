/* SPDX-License-Identifier: Apache-2.0 */
/* check_disk.h: finds out whether a server can use the files of a directory: names, rights, space. */
#ifndef KMETA_CHECK_CHECK_DISK_H
#define KMETA_CHECK_CHECK_DISK_H

#include "core/base/findings.h"
#include "diagnose/node/disk.h"

/*
 * Adds findings about a metadata directory, which may be missing, and the log directory above it.
 * Either path may be NULL; the findings borrow both. Sets the owner of the disk.
 */
void check_disk(struct disk *disk, const char *metadata, const char *log_directory,
                struct findings *findings);

/* Adds what that leaves out for a log directory without a metadata log: whether Kafka can write there. */
void check_data_directory(struct disk *disk, struct disk_list given, struct findings *findings);

#endif
