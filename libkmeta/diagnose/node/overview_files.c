/* SPDX-License-Identifier: Apache-2.0 */
/* overview_files.c: lists what a log directory has besides the metadata log. */
#include <errno.h>
#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/path.h"
#include "diagnose/node/identity.h"
#include "diagnose/node/kafka_files.h"
#include "diagnose/node/overview.h"
#include "diagnose/node/small_files.h"

static bool is_partition_of_topic(const char *name)
{
	struct info_name parts;

	return info_take_name(&parts, name) && !folder_is_of_metadata(&parts);
}

bool info_has_partitions(const char *directory)
{
	bool has = false;
	int error;

	FOR_EACH_FILE (entry, stream, directory, &error)
		if ((has = is_partition_of_topic(entry->d_name) &&
		           !logdir_is_of_metadata(directory, entry->d_name)))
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

/* A broker writes its offset checkpoints into each of its log.dirs, also before it has a partition. */
bool info_is_only_for_metadata(const char *directory)
{
	return !info_has_partitions(directory) && !identity_has(directory, RECOVERY_POINTS_FILE);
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

		info->partition_directories += !metadata && is_partition_of_topic(name);
		if (strcmp(name, ".") != 0 && strcmp(name, "..") != 0 &&
		    !(metadata ? belongs_to_metadata(name) : belongs_to_log_directory(name)))
			add_other(info, name);
		free(names[n]);
	}
	free(names);
}
