/* SPDX-License-Identifier: Apache-2.0 */
/*
 * acceptance.c: a code is a hash of what a start, a format and a loss each change, and of what the quorum
 * has objected to, so one that stays in a unit accepts nothing else. It leaves out owners and modes,
 * which start scripts set every time.
 */
#include "diagnose/quorum/acceptance.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "core/base/directory.h"
#include "core/base/port.h"
#include "diagnose/node/small_files.h"

enum { DAY = 24 * 3600 * 1000, EMPTY_DEPTH = 4, DISK_DIGITS = 8 };

static uint64_t hash_file(const struct stat *st)
{
	return table_hash(st->st_ino, &st->st_mtim, sizeof(st->st_mtim));
}

/* An empty volume has nothing else to tell it from the next one. Hashes add up in any order. */
static uint64_t hash_directory(const char *path, int depth)
{
	struct stat st;
	uint64_t hash;

	if (!path || stat(path, &st) < 0 || !S_ISDIR(st.st_mode))
		return 0;
	hash = hash_file(&st);
	if (!depth)
		return hash;
	FOR_EACH_FILE (entry, directory, path, NULL) {
		char *below = *entry->d_name == '.' ? NULL : logdir_join(path, entry->d_name);

		hash += hash_directory(below, depth - 1);
		free(below);
	}
	return hash;
}

static bool is_only_formatted(const struct disk *disk)
{
	return disk->home && disk->node.id >= 0 && !disk_has_records(disk) &&
	       !disk->folders.count && !disk->folders.watermarks.count && !disk->last_aside;
}

/* Kafka exits if it finds no quorum for a minute. It leaves files and epochs, but only a format writes this. */
static uint64_t hash_properties(const struct disk *disk)
{
	char path[PATH_MAX];
	struct stat st;

	snprintf(path, sizeof(path), "%s/" PROPERTIES_FILE, disk->home);
	return stat(path, &st) < 0 ? 0 : hash_file(&st);
}

static uint64_t hash_disk(const struct disk *disk)
{
	const bool is_new = is_only_formatted(disk);
	const int64_t facts[] = { disk->node.id,
		                  is_new ? (int64_t)disk->info.checkpoints
		                         : disk->node.leader_epoch,
		                  is_new ? -1 : disk->info.end_offset };
	uint64_t hash = table_hash(table_hash(0, facts, sizeof(facts)), disk->info.directory_id,
	                           strlen(disk->info.directory_id));

	FOR_EACH_IN (const struct folder, at, &disk->folders)
		hash += table_hash((uint64_t)at->tail.offset, at->name, strlen(at->name));
	/* The files of an archive are new each time that it is unpacked. */
	if (disk->is_packed)
		return hash;
	if (is_new)
		return hash + hash_properties(disk);
	return hash + (disk_is_empty(disk) ? hash_directory(disk->info.address, EMPTY_DEPTH)
	                                   : hash_directory(disk->home, 0));
}

/* The day counts too, since a machine image can bring the very same volume back. */
struct acceptance acceptance_of(const struct quorum *q, uint64_t scope, int64_t now)
{
	const int64_t day = now / DAY;
	struct acceptance acceptance;
	uint64_t hash = scope, times = 0;

	FOR_EACH_DISK (disk, q->disks) {
		hash += hash_disk(disk);
		if (is_only_formatted(disk) && !disk->is_packed)
			times += hash_directory(disk->home, 0);
	}
	hash = table_hash(hash, &day, sizeof(day));
	snprintf(acceptance.code, sizeof(acceptance.code), "%0*x%04x", DISK_DIGITS,
	         (unsigned)(hash >> 32), (uint16_t)(hash + times));
	return acceptance;
}

/* A node whose log was deleted looks formatted too, but has no quorum-state, or one with a leader. */
static bool has_started_in_vain(const struct quorum *q)
{
	FOR_EACH_DISK (disk, q->disks)
		if (is_only_formatted(disk) && disk->info.has_quorum_state &&
		    disk->info.leader_id < 0)
			return true;
	return false;
}

/* The last digits stand for the times of formatted directories, which such a start changes. */
static bool has_code(const struct quorum *q, uint64_t scope, const char *codes, int64_t now)
{
	struct acceptance acceptance = acceptance_of(q, scope, now);

	if (has_started_in_vain(q))
		acceptance.code[DISK_DIGITS] = '\0';
	return strstr(codes, acceptance.code);
}

bool acceptance_is_among(const struct quorum *q, uint64_t scope, const char *codes, int64_t now)
{
	return codes && (has_code(q, scope, codes, now) || has_code(q, scope, codes, now - DAY));
}
