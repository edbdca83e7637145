/* SPDX-License-Identifier: Apache-2.0 */
/* directory_ids.c: replaces the ids of log directories by small numbers. */
#include "cluster/state/directory_ids.h"

#include <stdlib.h>
#include <string.h>

void directory_ids_free(struct directory_ids *ids)
{
	if (!ids)
		return;
	table_release(&ids->table);
	free(ids->at);
	free(ids);
}

size_t directory_ids_memory(const struct directory_ids *ids)
{
	return ids->count * DIRECTORY_ID + ids->table.capacity * sizeof(*ids->table.slots);
}

static uint64_t directory_hash(const struct directory_ids *ids, const uint8_t *id)
{
	return table_hash((uintptr_t)ids, id, DIRECTORY_ID);
}

static bool has_directory_id(const void *value, const void *id)
{
	return !memcmp(value, id, DIRECTORY_ID);
}

/* Reserving all at once would count against RLIMIT_DATA, for each state that a timeline keeps. */
static bool make_room_for_id(struct directory_ids *ids)
{
	enum { FIRST_IDS = 1024 };
	uint8_t (*at)[DIRECTORY_ID];

	if (ids->at && ids->count != FIRST_IDS)
		return true;
	at = malloc((ids->count ? DIRECTORY_IDS : FIRST_IDS) * sizeof(*at));
	if (!at)
		return false;
	if (ids->at)
		memcpy(at, ids->at, ids->count * sizeof(*at));
	for (size_t i = 0; i < ids->table.capacity; i++)
		if (ids->table.slots[i].value)
			ids->table.slots[i].value =
				at +
				((uint8_t (*)[DIRECTORY_ID])ids->table.slots[i].value - ids->at);
	free(ids->at);
	ids->at = at;
	return true;
}

static bool add_directory(struct directory_ids *ids, const uint8_t *id, uint64_t hash)
{
	if (!make_room_for_id(ids) || !table_add(&ids->table, hash, ids->at[ids->count]))
		return false;
	memcpy(ids->at[ids->count++], id, DIRECTORY_ID);
	return true;
}

bool directory_ids_copy(struct directory_ids *to, const struct directory_ids *from)
{
	for (size_t i = 0; i < from->count; i++)
		if (!add_directory(to, from->at[i], directory_hash(to, from->at[i])))
			return false;
	return true;
}

/* Looks an id up in the table. This is the slow path: most ids are among the recent ones. */
static bool search_number(struct directory_ids *ids, const uint8_t *id, uint16_t *number)
{
	const uint64_t hash = directory_hash(ids, id);
	const uint8_t *known = table_find(&ids->table, hash, has_directory_id, id);

	if (!known && (ids->count == DIRECTORY_IDS || !add_directory(ids, id, hash)))
		return false;
	*number = (uint16_t)(known ? (size_t)(known - ids->at[0]) / DIRECTORY_ID : ids->count - 1);
	return true;
}

bool directory_ids_number(struct directory_ids *ids, const uint8_t *id, uint16_t *number)
{
	uint16_t *const recent =
		&ids->recent[(id[DIRECTORY_ID - 2] << 8 | id[DIRECTORY_ID - 1]) % DIRECTORY_RECENT];

	if (*recent >= ids->count || memcmp(ids->at[*recent], id, DIRECTORY_ID) != 0) {
		if (!search_number(ids, id, number))
			return false;
		*recent = *number;
	}
	*number = *recent;
	return true;
}
