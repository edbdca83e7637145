/* SPDX-License-Identifier: Apache-2.0 */
/*
 * rotated_file.h: tells what a file holds that is named after a segment, as logrotate leaves them.
 * The name is only the reason to look: the first bytes decide.
 */
#ifndef KMETA_NODE_ROTATED_FILE_H
#define KMETA_NODE_ROTATED_FILE_H

#include <stdbool.h>
#include <stdint.h>

/* True if a name is that of a segment with an addition that is not Kafka's. Sets the offset in it. */
bool rotated_is_name(const char *name, int64_t *offset);

struct rotated_content {
	/* False for a text, for zeros alone, and for a file without room for a batch. */
	bool may_have_records;
	const char *unpacker; /* the command that prints it, if it is compressed; else NULL */
	bool is_unsupported;  /* kmeta cannot read that compression */
	int64_t size;         /* -1: the file cannot be read */
	int64_t zeros;        /* at its start */
};

struct rotated_content rotated_look(const char *path);

#endif
