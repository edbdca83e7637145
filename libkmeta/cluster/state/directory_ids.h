/* SPDX-License-Identifier: Apache-2.0 */
/*
 * directory_ids.h: replaces the ids of log directories by small numbers. Each replica has an id,
 * but a cluster has few different ones: this makes a large state a third smaller.
 */
#ifndef KMETA_STATE_DIRECTORY_IDS_H
#define KMETA_STATE_DIRECTORY_IDS_H

#include "core/base/table.h"

enum { DIRECTORY_ID = 16, DIRECTORY_IDS = UINT16_MAX + 1, DIRECTORY_RECENT = 1024 };

/* Numbers never change. */
struct directory_ids {
	size_t count;
	struct table table;          /* of pointers into "at" */
	uint8_t (*at)[DIRECTORY_ID]; /* may move when an id is added */
	/* Recently found numbers, by the last bits of the id. */
	uint16_t recent[DIRECTORY_RECENT];
};

void directory_ids_free(struct directory_ids *ids);

/* How many bytes of memory it takes. */
size_t directory_ids_memory(const struct directory_ids *ids);

/* Copies all ids with their numbers to "to", which must be empty. False: out of memory. */
KMETA_CHECKED bool directory_ids_copy(struct directory_ids *to, const struct directory_ids *from);

/*
 * Finds the number of an id, or assigns one. False: there are no numbers left, or memory ran out.
 */
bool directory_ids_number(struct directory_ids *ids, const uint8_t *id, uint16_t *number);

#endif
