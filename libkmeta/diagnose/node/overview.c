/* SPDX-License-Identifier: Apache-2.0 */
/* overview.c: finds out what kind of input a disk is, and reads its overview. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "cluster/state/last_election.h"
#include "core/base/denied.h"
#include "core/base/directory.h"
#include "core/base/options.h"
#include "core/base/path.h"
#include "diagnose/node/collected.h"
#include "diagnose/node/identity.h"
#include "diagnose/node/overview.h"
#include "diagnose/node/small_files.h"

/* False: out of memory. */
static bool info_take_election(struct kmeta_info *info, const struct quorum_state *state)
{
	info->has_quorum_state = state->is_object;
	info->quorum_version = state->version;
	info->leader_id = state->leader;
	info->leader_epoch = state->epoch;
	info->voted_id = state->voted;
	memcpy(info->voted_directory, state->voted_directory, sizeof(info->voted_directory));
	info_tame(info->voted_directory);
	info->file_voters.known = state->lists_voters;
	return !state->lists_voters || overview_take_ids(&info->file_voters, &state->voters);
}

static bool is_kafka(const char *directory)
{
	return identity_has(directory, "meta.properties") ||
	       identity_has(directory, METADATA_DIRECTORY) ||
	       identity_has(directory, OLD_METADATA_DIRECTORY) ||
	       identity_has(directory, "bootstrap.checkpoint");
}

/* Looks for a log directory below this one, since volumes are often mounted a level higher. */
static char *find_below(const char *directory, int levels)
{
	struct dirent **names = NULL;
	const int count = scandir(directory, &names, NULL, alphasort);
	char *found = NULL;

	for (int n = 0; n < count; n++) {
		char *path = found || names[n]->d_name[0] == '.'
		                     ? NULL
		                     : logdir_join(directory, names[n]->d_name);

		if (path && path_is_directory(path) && is_kafka(path)) {
			found = path;
			path = NULL;
		} else if (path && levels > 1 && path_is_directory(path)) {
			found = find_below(path, levels - 1);
		}
		free(path);
		free(names[n]);
	}
	free(names);
	return found;
}

static enum kmeta_status read_metadata(struct overview *r, const struct logdir *dir)
{
	struct kmeta_info *info = r->info;
	enum kmeta_status status = KMETA_OK;

	info->directory = strdup(dir->path);
	if (!info->directory)
		return finding_memory(r->why);
	info->segments = dir->segments.count;
	info->checkpoints = dir->checkpoints.count;
	if (!info_take_election(info, &r->disk->election))
		return finding_memory(r->why);
	if (dir->segments.count)
		status = r->known ? overview_take_extent(r) : overview_measure_log(r, dir->path);
	if (status == KMETA_OK && dir->checkpoints.count)
		status = overview_begin_at_snapshot(r, newest_file(&dir->checkpoints));
	/* The verifier's replay is that of Kafka, which begins at the newest snapshot. */
	if (status == KMETA_OK && r->known)
		status = last_election_recall(r->known->image, dir->path, nullptr, r->why);
	if (status == KMETA_OK && (dir->segments.count || dir->checkpoints.count))
		status = r->known ? overview_take_state(r, r->known->image)
		                  : overview_read_state(r, dir->path);
	overview_list_others(info, dir->path, true);
	if (r->info->log_directory && access(r->info->log_directory, R_OK) == 0)
		overview_list_others(info, r->info->log_directory, false);
	info->kind = info->end_offset <= 0 && !info->damage[0] ? KMETA_INFO_FORMATTED
	                                                       : KMETA_INFO_METADATA;
	return status;
}

/* Reads a directory without a metadata log: formatted but never started, or not for metadata. */
static enum kmeta_status read_without_metadata(struct overview *r)
{
	struct kmeta_info *info = r->info;
	enum kmeta_status status = KMETA_OK;

	if (!info->log_directory)
		info->log_directory = strdup(info->address);
	r->bootstrap = info->log_directory
	                       ? logdir_join(info->log_directory, "bootstrap.checkpoint")
	                       : NULL;
	if (!r->bootstrap)
		return finding_memory(r->why);
	if (logdir_is_of_topic(info->address)) {
		info->kind = KMETA_INFO_TOPIC;
		return KMETA_OK;
	}
	if (!is_kafka(info->log_directory)) {
		info->kind = KMETA_INFO_NOTHING;
		info->below = find_below(info->address, 2);
		return KMETA_OK;
	}
	info->kind =
		info_awaits_log(info->log_directory) ? KMETA_INFO_FORMATTED : KMETA_INFO_PARTITIONS;
	overview_list_others(info, info->log_directory, false);
	/* Somebody has deleted the segments, and only this file still names the voters. */
	if (r->disk->election.is_object && !info_take_election(info, &r->disk->election))
		return finding_memory(r->why);
	if (info->kind == KMETA_INFO_FORMATTED &&
	    identity_has(info->log_directory, "bootstrap.checkpoint"))
		status = overview_read_state(r, r->bootstrap);
	return status;
}

static enum kmeta_status read_directory(struct overview *r)
{
	const struct logdir *dir = &r->disk->files;

	return dir->segments.count || dir->checkpoints.count ? read_metadata(r, dir)
	                                                     : read_without_metadata(r);
}

static enum kmeta_status read_file(struct overview *r)
{
	const char *path = r->info->address;
	int64_t end_offset;
	int32_t epoch;
	enum kmeta_status status = KMETA_OK;

	r->info->kind = KMETA_INFO_FILE;
	if (logdir_checkpoint_name(path, &end_offset, &epoch)) {
		const struct logdir_file file = { .offset = end_offset, .epoch = epoch };

		r->info->checkpoints = 1;
		status = overview_begin_at_snapshot(r, &file);
	} else {
		status = overview_measure_log(r, path);
		r->info->segments = r->seam.side != KMETA_SIDE_CHECKPOINT;
		r->info->checkpoints = r->seam.is_whole;
	}
	/*
	 * A file without any batch that does not have the name of a segment either is no part of a
	 * log.
	 */
	if ((status == KMETA_FAILED && r->why->code == KMETA_NOT_A_LOG && r->why->position < 0) ||
	    (status == KMETA_OK && r->info->damage[0] && r->info->end_offset < 0 &&
	     !logdir_segment_name(path, &end_offset) && !r->info->checkpoints)) {
		r->info->kind = KMETA_INFO_NOTHING;
		r->info->damage[0] = '\0';
		return KMETA_OK;
	}
	return status == KMETA_OK ? overview_read_state(r, path) : status;
}

static enum kmeta_status read_overview(struct overview *r)
{
	const struct kmeta_info *info = r->info;
	enum kmeta_status status;
	struct stat st;

	if (stat(info->address, &st) < 0)
		return denied_or_failed(r->why, info->address, "cannot open");
	if (!S_ISDIR(st.st_mode) && !S_ISREG(st.st_mode))
		return finding_set(r->why, KMETA_CANNOT_READ, "not a directory or regular file");
	status = r->disk->is_directory ? read_directory(r) : read_file(r);
	free(r->bootstrap);
	return status == KMETA_OK && (info->others.failed || info->unread.failed)
	               ? finding_memory(r->why)
	               : status;
}

enum kmeta_status disk_read(struct disk *disk, unsigned parts,
                            const struct kmeta_info_options *options,
                            const struct info_known *known, struct kmeta_finding *why)
{
	struct overview r = {
		.disk = disk, .info = &disk->info, .known = known, .sound_end = -1, .why = why
	};
	const unsigned wanted =
		(parts | (parts & DISK_CHECKSUMS ? DISK_FOLDERS : 0)) & ~disk->parts;
	const char *home = disk_log_directory(disk);
	enum kmeta_status status = OPTIONS_TAKE(r.options, options, why);

	disk->parts |= wanted;
	if (status == KMETA_OK && wanted & DISK_LOG)
		status = read_overview(&r);
	if (status == KMETA_OK && wanted & (DISK_FOLDERS | DISK_CHECKSUMS) && disk->home)
		status = folders_read(&disk->folders, home, wanted & DISK_CHECKSUMS,
		                      r.options.progress, r.options.context, why);
	/* Only the content tells a partition from a dated copy of the metadata log. */
	if (status == KMETA_OK && disk->parts & DISK_FOLDERS && disk->folders.log_copies.size &&
	    disk->info.partition_directories)
		disk->info.partition_directories = disk->folders.count;
	if (disk->is_incomplete)
		collected_describe_lack(&disk->folders.unread);
	return status == KMETA_OK ? status : KMETA_FAILED;
}

static enum kmeta_status recall_info_past(struct disk *disk, const struct kmeta_info_options *given,
                                          struct kmeta_finding *why)
{
	struct kmeta_info_options options;

	if (OPTIONS_TAKE(options, given, why) != KMETA_OK)
		return KMETA_FAILED;
	return disk_recall_past(disk,
	                        (struct problems_input){ .dialect = options.dialect,
	                                                 .progress = options.progress,
	                                                 .context = options.context },
	                        why);
}

enum kmeta_status kmeta_info_read(struct kmeta_info **info, const char *address,
                                  const struct kmeta_info_options *options,
                                  struct kmeta_finding *why)
{
	struct disk *disk = NULL;

	if (disk_open(&disk, address, why) != KMETA_OK ||
	    disk_read(disk, DISK_LOG, options, NULL, why) != KMETA_OK ||
	    recall_info_past(disk, options, why) == KMETA_FAILED) {
		disk_free(disk);
		return KMETA_FAILED;
	}
	*info = &disk->info;
	return KMETA_OK;
}

void kmeta_info_free(struct kmeta_info *info)
{
	disk_free((struct disk *)info);
}
