/* SPDX-License-Identifier: Apache-2.0 */
/* unpack.h: unpacks those files of an archive that kmeta reads. Only with KMETA_WITH_ARCHIVE. */
#ifndef KMETA_NODE_UNPACK_H
#define KMETA_NODE_UNPACK_H

#include "kmeta/log.h"

struct unpack_limits {
	int64_t members, member_bytes; /* of all, also of those that are passed over */
	int64_t files, bytes;          /* that are written; directories count as files */
	int64_t other_bytes;           /* of files that are not Kafka's, in a compressed archive */
};

/* kmeta(7) states these. */
#define UNPACK_LIMITS                                                                   \
	((struct unpack_limits){ 4000000, INT64_C(16) << 30, 1000000, INT64_C(8) << 30, \
	                         INT64_C(4) << 30 })

struct unpack {
	const char *archive;   /* its path, or "-" */
	const char *directory; /* exists, is empty, and only this user can write there */
	struct unpack_limits limits;
	/*
	 * The paths inside the archive that will be read; none: all of it. Members that they name or lead
	 * through are unpacked in any case.
	 */
	const char *const *named;
	size_t named_count;
	bool is_volume;           /* Kafka is to start from exactly these files */
	kmeta_progress *progress; /* may be NULL */
	void *context;

	bool has_files; /* not only directories */
	/* The name of the metadata directory, if that was packed without its parent and has no log; or NULL. */
	const char *lone_metadata;
	struct kmeta_finding
		left_out; /* the first member whose name cannot be used; or KMETA_SOUND */
};

/*
 * Writes the metadata logs and the small files of log directories. Other files in these directories
 * keep their names, and are empty. Of a topic's partition it keeps no segment, but notes the end in
 * COLLECTED_FILE. It makes no symbolic link, and writes nothing outside the directory.
 *
 * END: the file is no archive after all. FAILED: the archive is cut, damaged or beyond the limits, or
 * has a link in place of a log. Part of a node would get a wrong verdict, so nothing may be used then.
 */
KMETA_CHECKED enum kmeta_status unpack_archive(struct unpack *unpack, struct kmeta_finding *why);

#endif
