/* SPDX-License-Identifier: Apache-2.0 */
/*
 * acceptance.c: a code is a hash of what a start, a format and a loss each change, so one that stays in
 * a unit accepts nothing else. It leaves out owners and modes, which start scripts set every time.
 */
#include "diagnose/quorum/acceptance.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "core/base/directory.h"
#include "core/base/port.h"

enum { DAY = 24 * 3600 * 1000, EMPTY_DEPTH = 4 };

/* An empty volume has nothing else to tell it from the next one. Hashes add up in any order. */
static uint64_t hash_directory(const char *path, int depth)
{
	struct stat st;
	uint64_t hash;

	if (!path || stat(path, &st) < 0 || !S_ISDIR(st.st_mode))
		return 0;
	hash = table_hash(st.st_ino, &st.st_mtim, sizeof(st.st_mtim));
	if (!depth)
		return hash;
	FOR_EACH_FILE (entry, directory, path, NULL) {
		char *below = *entry->d_name == '.' ? NULL : logdir_join(path, entry->d_name);

		hash += hash_directory(below, depth - 1);
		free(below);
	}
	return hash;
}

static uint64_t hash_disk(const struct disk *disk)
{
	const int64_t facts[] = { disk->node.id, disk->node.leader_epoch, disk->info.end_offset };
	uint64_t hash = table_hash(table_hash(0, facts, sizeof(facts)), disk->info.directory_id,
	                           strlen(disk->info.directory_id));

	FOR_EACH_IN (const struct folder, at, &disk->folders)
		hash += table_hash((uint64_t)at->tail.offset, at->name, strlen(at->name));
	/* The files of an archive are new each time that it is unpacked. */
	if (disk->is_packed)
		return hash;
	return hash + (disk_is_empty(disk) ? hash_directory(disk->info.address, EMPTY_DEPTH)
	                                   : hash_directory(disk->home, 0));
}

/* The day counts too, since a machine image can bring the very same volume back. */
struct acceptance acceptance_of(const struct quorum *q, int64_t now)
{
	const int64_t day = now / DAY;
	struct acceptance acceptance;
	uint64_t hash = 0;

	FOR_EACH_DISK (disk, q->disks)
		hash += hash_disk(disk);
	snprintf(acceptance.code, sizeof(acceptance.code), "%012llx",
	         (unsigned long long)(table_hash(hash, &day, sizeof(day)) >> 16));
	return acceptance;
}

bool acceptance_is_among(const struct quorum *q, const char *codes, int64_t now)
{
	return codes && (strstr(codes, acceptance_of(q, now).code) ||
	                 strstr(codes, acceptance_of(q, now - DAY).code));
}
