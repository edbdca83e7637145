/* SPDX-License-Identifier: Apache-2.0 */
/* overview_files.c: tells Kafka's files in a log directory from others, by their names. */
#include <errno.h>
#include <stdlib.h>

#include "cluster/state/settings.h"
#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/path.h"
#include "diagnose/node/identity.h"
#include "diagnose/node/overview.h"
#include "diagnose/node/small_files.h"

static const char *const metadata_suffixes[] = { ".log",      ".index",           ".timeindex",
	                                         ".txnindex", ".snapshot",        ".checkpoint",
	                                         ".deleted",  ".checkpoint.part", ".cleaned",
	                                         ".swap",     ".snapshot.tmp" };
static const char *const metadata_files[] = { "leader-epoch-checkpoint", "quorum-state",
	                                      "partition.metadata" };
static const char *const log_directory_files[] = { PROPERTIES_FILE, "bootstrap.checkpoint",
	                                           ".lock",         CLEAN_STOP_FILE,
	                                           "lost+found",    "fetch.json",
	                                           COLLECTED_FILE,  REMOTE_INDEXES_FOLDER,
	                                           RELEASE_FILE,    CHECK_FILE };

/* Kafka writes each small file under a temporary name first. */
static bool is_file_or_its_draft(const char *name, const char *file)
{
	const size_t size = strlen(file);

	return !strncmp(name, file, size) && (!name[size] || !strcmp(name + size, ".tmp"));
}

static bool is_among(const char *name, const char *const *names, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (is_file_or_its_draft(name, names[i]))
			return true;
	return false;
}

static bool belongs_to_metadata(const char *name)
{
	for (size_t i = 0; i < COUNT(metadata_suffixes); i++)
		if (name[0] >= '0' && name[0] <= '9' && text_ends_with(name, metadata_suffixes[i]))
			return true;
	return is_among(name, metadata_files, COUNT(metadata_files));
}

static bool belongs_to_log_directory(struct kmeta_info *info, const char *name)
{
	struct info_name parts;

	for (const char *const *file = offsets_files; *file; file++)
		if (is_file_or_its_draft(name, *file))
			return true;
	if (!info_take_name(&parts, name))
		return is_among(name, log_directory_files, COUNT(log_directory_files));
	info->partition_directories += !folder_is_of_metadata(&parts);
	return true;
}

bool info_has_partitions(const char *directory)
{
	struct info_name parts;
	bool has = false;
	int error;

	FOR_EACH_FILE (entry, stream, directory, &error)
		if ((has = info_take_name(&parts, entry->d_name) && !folder_is_of_metadata(&parts)))
			break;
	/* Reading the partitions reports an error that lasts. */
	return has || is_read_error(error);
}

bool disk_list_has_partitions(struct disk_list disks)
{
	for (size_t n = 0; n < disks.count; n++)
		if (disks.at[n]->home && info_has_partitions(disks.at[n]->home))
			return true;
	return false;
}

bool info_awaits_log(const char *directory)
{
	/* Kafka creates the metadata directory before it writes the first record. */
	return identity_has(directory, METADATA_DIRECTORY) ||
	       identity_has(directory, OLD_METADATA_DIRECTORY) || !info_has_partitions(directory);
}

static void add_other(struct kmeta_info *info, const char *name)
{
	const size_t from = info->others.size;

	buffer_add(&info->others, name, strlen(name) + 1);
	if (info->others.failed)
		return;
	info_tame(info->others.at + from);
	info->others.at[info->others.size - 1] = '\n';
}

void overview_list_others(struct kmeta_info *info, const char *directory, bool metadata)
{
	struct dirent **names = NULL;
	const int count = scandir(directory, &names, NULL, alphasort), error = errno;

	if (count < 0)
		info_note_unread(info, directory, strerror(error));
	for (int n = 0; n < count; n++) {
		const char *name = names[n]->d_name;

		if (strcmp(name, ".") != 0 && strcmp(name, "..") != 0 &&
		    !(metadata ? belongs_to_metadata(name) : belongs_to_log_directory(info, name)))
			add_other(info, name);
		free(names[n]);
	}
	free(names);
}
