/* SPDX-License-Identifier: Apache-2.0 */
/* kafka_files.h: tells the files of a node from other files, by their names. */
#ifndef KMETA_NODE_KAFKA_FILES_H
#define KMETA_NODE_KAFKA_FILES_H

#include <stdbool.h>

bool belongs_to_metadata(const char *name);

/* True for a partition directory too. */
bool belongs_to_log_directory(const char *name);

#endif
