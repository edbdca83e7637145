/* SPDX-License-Identifier: Apache-2.0 */
/* kafka_files.c: tells the files of a node from other files, by their names. */
#include "diagnose/node/kafka_files.h"

#include "cluster/state/settings.h"
#include "core/base/buffer.h"
#include "core/base/file_names.h"
#include "core/log/names.h"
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
	                                           RELEASE_FILE,    CHECK_FILE,
	                                           INSTALL_FILE };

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

bool belongs_to_metadata(const char *name)
{
	for (size_t i = 0; i < COUNT(metadata_suffixes); i++)
		if (name[0] >= '0' && name[0] <= '9' && text_ends_with(name, metadata_suffixes[i]))
			return true;
	return is_among(name, metadata_files, COUNT(metadata_files));
}

bool belongs_to_log_directory(const char *name)
{
	struct partition_name ignored;

	for (const char *const *file = offsets_files; *file; file++)
		if (is_file_or_its_draft(name, *file))
			return true;
	return logdir_partition_name(name, &ignored) ||
	       is_among(name, log_directory_files, COUNT(log_directory_files));
}
