/* SPDX-License-Identifier: Apache-2.0 */
/* gaps.c: reads the gaps and the leader that kmeta-fetch has recorded in fetch.json. */
#include "core/log/gaps.h"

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

bool gaps_is_backup(const char *directory)
{
	json_t *about = load_about(directory);
	const bool is_backup = about != NULL;

	json_decref(about);
	return is_backup;
}

int32_t gaps_leader_of_backup(const char *directory, int32_t epoch)
{
	json_t *about = load_about(directory);
	json_int_t leader = -1, its_epoch = -1;
	const bool is_known =
		!json_unpack(about, "{s:I,s:I}", "leader", &leader, "leaderEpoch", &its_epoch) &&
		its_epoch == epoch && leader >= 0 && leader <= INT32_MAX;

	json_decref(about);
	return is_known ? (int32_t)leader : -1;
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
