/* SPDX-License-Identifier: Apache-2.0 */
/* fetch_note.c: reads fetch.json, where kmeta-fetch notes the origin and the gaps of a copy. */
#include "core/log/fetch_note.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <jansson.h>

#include "core/base/buffer.h"
#include "core/log/stream.h"

/* NULL: there is none that can be read. */
static json_t *load_about(const char *directory)
{
	struct kmeta_finding ignored; /* without the file, each gap stays an error */
	char path[PATH_MAX];
	json_t *about;
	int fd;

	snprintf(path, sizeof(path), "%s/../fetch.json", directory);
	fd = stream_open_member(path, &ignored);
	if (fd < 0)
		return NULL;
	about = json_loadfd(fd, 0, NULL);
	close(fd);
	return about;
}

/* -1: it is missing, or no ID or epoch. */
static int32_t number_in(const json_t *about, const char *key)
{
	const json_t *member = json_object_get(about, key);
	const json_int_t number = json_is_integer(member) ? json_integer_value(member) : -1;

	return number >= 0 && number <= INT32_MAX ? (int32_t)number : -1;
}

/* Releases "about", which may be NULL. */
static struct fetch_note note_from(json_t *about)
{
	const char *cluster = json_string_value(json_object_get(about, "clusterId"));
	struct fetch_note note = { .exists = about != NULL,
		                   .epoch = number_in(about, "leaderEpoch"),
		                   .leader = number_in(about, "leader") };

	snprintf(note.cluster_id, sizeof(note.cluster_id), "%s", cluster ? cluster : "");
	json_decref(about);
	return note;
}

struct fetch_note fetch_note_read(const char *directory)
{
	return note_from(load_about(directory));
}

struct fetch_note fetch_note_parse(const char *text, size_t size)
{
	return note_from(json_loadb(text, size, 0, NULL));
}

bool gaps_read(struct gaps *gaps, const char *directory)
{
	json_t *about = load_about(directory);
	const json_t *list = json_object_get(about, "gaps");
	bool has_room = true;

	for (size_t i = 0; has_room && i < json_array_size(list); i++) {
		const json_t *first = json_object_get(json_array_get(list, i), "firstOffset");
		const json_t *last = json_object_get(json_array_get(list, i), "lastOffset");

		if (json_is_integer(first) && json_is_integer(last))
			has_room = gaps_add(gaps, (struct kmeta_range){ json_integer_value(first),
			                                                json_integer_value(last) });
	}
	json_decref(about);
	return has_room;
}

bool gaps_add(struct gaps *gaps, struct kmeta_range offsets)
{
	if (gaps->count && gaps->at[gaps->count - 1].first == offsets.first)
		gaps->count--;
	return ARRAY_APPEND(gaps->at, gaps->count, gaps->capacity, offsets);
}

static bool has_gap(const struct gaps *gaps, int64_t first, int64_t last)
{
	for (size_t i = 0; i < gaps->count; i++)
		if (gaps->at[i].first <= first && last <= gaps->at[i].last)
			return true;
	return false;
}

void gaps_excuse(struct kmeta_finding *finding, int64_t first, int64_t last)
{
	const char *slash = finding->file ? strrchr(finding->file, '/') : NULL;
	struct gaps gaps = { 0 };
	char *directory;

	if (!slash || finding->position != 0)
		return;
	directory = strndup(finding->file, (size_t)(slash - finding->file));
	if (directory && gaps_read(&gaps, directory) && has_gap(&gaps, first, last)) {
		finding->code = KMETA_RECORDED_GAP;
		snprintf(finding->message, sizeof(finding->message),
		         "records %lld to %lld are missing from the backup: the quorum had "
		         "already deleted them",
		         (long long)first, (long long)last);
	}
	free(gaps.at);
	free(directory);
}
