/* SPDX-License-Identifier: Apache-2.0 */
/* source.c: finds the given disks, and loads the state that they have together. */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../common/merging.h"
#include "base/path.h"
#include "snapshot.h"

/* ---- disks ---- */

static bool directory_has(const char *directory, const char *name)
{
	char path[PATH_MAX];

	return snprintf(path, sizeof(path), "%s/%s", directory, name) < PATH_MAX &&
	       access(path, F_OK) == 0;
}

/* For an absolute path. Not every dirname() works in place. */
static void go_to_parent(char *path)
{
	char *slash = strrchr(path, '/');

	slash[slash == path] = '\0';
}

/* An address is the log directory, the metadata directory in it, or a file in that. */
static void find_home(struct disk *disk)
{
	char *path = disk->node.id >= 0 ? realpath(disk->path, NULL) : NULL;

	for (int depth = 0; path && depth < 3; depth++) {
		if (directory_has(path, "meta.properties")) {
			disk->home = path;
			disk->has_log = directory_has(path, METADATA_DIRECTORY);
			return;
		}
		go_to_parent(path);
	}
	free(path);
}

static bool is_merged(const struct snapshot *s)
{
	return s->common.operands_count > 1 || s->voters_choice == VOTERS_BY_ID || s->keep_log;
}

/* A point is one of the merged log, so it may be after the end of the disk that it is written at. */
static enum kmeta_status take_disk_address(struct snapshot *s, const char *address, char **path,
                                           struct kmeta_finding *why)
{
	struct kmeta_point point;

	if (s->common.operands_count == 1)
		return common_address(&s->common, address, path, &s->point, why);
	if (kmeta_address_parse(address, common_now(), path, &point, why) != KMETA_OK)
		return KMETA_FAILED;
	if (point.kind == KMETA_POINT_END)
		return KMETA_OK;
	if (s->point.kind != KMETA_POINT_END &&
	    (s->point.kind != point.kind || s->point.value != point.value))
		return common_fault(why, KMETA_BAD_ARGUMENT, address,
		                    "the disks make one log: write @POINT after only one of them");
	s->point = point;
	return KMETA_OK;
}

enum kmeta_status source_find(struct snapshot *s, struct kmeta_finding *why)
{
	s->point.kind = KMETA_POINT_END;
	s->disks = calloc(s->common.operands_count, sizeof(*s->disks));
	if (!s->disks)
		return finding_memory(why);
	for (size_t i = 0; i < s->common.operands_count; i++) {
		struct disk *disk = &s->disks[s->disks_count++];

		if (take_disk_address(s, s->common.operands[i], &disk->path, why) != KMETA_OK)
			return KMETA_FAILED;
		/* The merge or snapshot_check_node() reports the fault. */
		if (kmeta_node_read(disk->path, &disk->node, why) == KMETA_FAILED)
			disk->node.id = -1;
		if (*disk->node.cluster_id || (disk->node.id >= 0 && !s->cluster_of_disks))
			s->cluster_of_disks = disk->node.cluster_id;
		find_home(disk);
	}
	return KMETA_OK;
}

const struct disk *source_disk_of(const struct snapshot *s, int32_t id)
{
	const struct disk *found = NULL;

	for (const struct disk *disk = s->disks; disk < s->disks + s->disks_count; disk++)
		if (disk->home && disk->node.id == id && (!found || disk->has_log > found->has_log))
			found = disk;
	return found;
}

/* ---- states ---- */

/* Reports problems while loading. The result may then be incomplete. */
static bool report_loading(void *context, const struct kmeta_finding *finding)
{
	struct snapshot *s = context;

	if (unknown_count(&s->common.unknown, finding, 1))
		return true;
	common_say(&s->common, finding);
	s->lost |= common_hides(finding->code);
	return true;
}

static enum kmeta_status merge_disks(struct snapshot *s, struct kmeta_finding *why)
{
	const struct kmeta_merge_options options = common_merge_options(&s->common);
	const char **paths = calloc(s->disks_count, sizeof(*paths));
	enum kmeta_status status;

	if (!paths)
		return finding_memory(why);
	for (size_t i = 0; i < s->disks_count; i++)
		paths[i] = s->disks[i].path;
	status = kmeta_merge_open(&s->merge, paths, s->disks_count, &options, why);
	free(paths);
	return status;
}

/* A crash often tears the last batch. The state then ends before it, and choice.c says so. */
static struct kmeta_point before_lost_end(const struct snapshot *s, struct kmeta_point point)
{
	const struct kmeta_merged *m = kmeta_merge_outcome(s->merge);

	if (point.kind != KMETA_POINT_END || !m->gaps_count ||
	    m->gaps[m->gaps_count - 1].last < INT64_MAX)
		return point;
	return (struct kmeta_point){ .kind = KMETA_POINT_OFFSET,
		                     .value = m->gaps[m->gaps_count - 1].first };
}

struct kmeta_image *source_other_state(struct snapshot *s, const char *path,
                                       struct kmeta_point point)
{
	struct kmeta_load_options options = s->load;
	struct kmeta_image *state = NULL;
	struct kmeta_finding ignored; /* the caller says that the state is unknown */
	enum kmeta_status status = KMETA_FAILED;

	options.report = NULL;
	options.walk_flags = KMETA_WALK_NEWEST;
	if (!path)
		status = kmeta_merge_load(&state, s->merge, before_lost_end(s, point), &options,
		                          &ignored);
	else if (!path_is_read_once(path))
		status = kmeta_image_load(&state, path, point, &options, &ignored);
	return status == KMETA_OK ? state : NULL;
}

static enum kmeta_status load_merged_state(struct snapshot *s, struct kmeta_finding *why)
{
	size_t size;

	if (merge_disks(s, why) != KMETA_OK)
		return KMETA_FAILED;
	if (kmeta_merge_load(&s->state, s->merge, before_lost_end(s, s->point), &s->load, why) ==
	    KMETA_OK)
		return KMETA_OK;
	size = strlen(why->message);
	if (why->code == KMETA_MISSING_RECORDS && kmeta_merge_outcome(s->merge)->gaps_count)
		snprintf(
			why->message + size, sizeof(why->message) - size,
			": name more disks, or an earlier point, or see kmeta-salvage --past-holes");
	return KMETA_FAILED;
}

enum kmeta_status source_load(struct snapshot *s, struct kmeta_finding *why)
{
	const struct kmeta_point end = { .kind = KMETA_POINT_END };
	const char *const path = is_merged(s) ? NULL : s->disks[0].path;
	int32_t last_epoch;

	s->load.size = sizeof(s->load);
	s->load.dialect = s->common.dialect;
	s->load.report = report_loading;
	s->load.progress = common_progress;
	s->load.context = s;
	if ((path ? kmeta_image_load(&s->state, path, s->point, &s->load, why)
	          : load_merged_state(s, why)) != KMETA_OK)
		return KMETA_FAILED;
	s->moment = kmeta_image_moment(s->state);
	if (s->point.kind != KMETA_POINT_END && (s->out_kind == OUT_DIRECTORY || s->merge))
		s->latest = source_other_state(s, path, end);
	last_epoch = kmeta_image_moment(s->latest ? s->latest : s->state).epoch;
	s->highest_epoch = s->merge ? kmeta_merge_outcome(s->merge)->highest_epoch
	                            : s->disks[0].node.leader_epoch;
	if (s->highest_epoch < last_epoch)
		s->highest_epoch = last_epoch;
	return KMETA_OK;
}

void source_release(struct snapshot *s)
{
	kmeta_image_free(s->state);
	kmeta_image_free(s->latest);
	kmeta_merge_close(s->merge);
	for (size_t i = 0; i < s->disks_count; i++) {
		free(s->disks[i].path);
		free(s->disks[i].home);
	}
	free(s->disks);
}
