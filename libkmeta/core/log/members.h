/* SPDX-License-Identifier: Apache-2.0 */
/*
 * members.h: reads the members of a tar or zip archive with libarchive. That is loaded when the first
 * archive needs it: with its own libraries it would slow the start of every command.
 */
#ifndef KMETA_LOG_MEMBERS_H
#define KMETA_LOG_MEMBERS_H

#include <time.h>

#include "kmeta/log.h"

enum member_kind { MEMBER_FILE, MEMBER_DIRECTORY, MEMBER_HARD_LINK, MEMBER_SPECIAL };

/* Its texts are valid until the next member, and may be anything. */
struct member {
	enum member_kind kind;
	const char *name, *target; /* "target": of a hard link, else NULL */
	int64_t size;              /* as its header says; 0 if that leaves it open */
	time_t modified;
};

struct members;

/*
 * Opens an archive, or standard input for "-". END: a file is neither tar nor zip. The caller closes
 * "members", even if the call fails. "progress" may be NULL.
 */
KMETA_CHECKED enum kmeta_status members_open(struct members **members, const char *path,
                                             kmeta_progress *progress, void *context,
                                             struct kmeta_finding *why);

/* END: the archive has ended properly, and was read to its last byte. */
KMETA_CHECKED enum kmeta_status members_next(struct members *m, struct member *member,
                                             struct kmeta_finding *why);

/* True if the archive is compressed as a whole, so that a small one may take long to pass over. */
bool members_are_packed(const struct members *m);

/* All but the last piece of a member have MEMBERS_PIECE bytes. */
enum { MEMBERS_PIECE = 256 << 10 };
struct member_piece {
	struct kmeta_bytes bytes;
	int64_t zeros; /* that follow the bytes, if these end in a hole of a sparse file */
};

/* Reads the next piece of the current member, which has at least its stated size. END: no more. */
KMETA_CHECKED enum kmeta_status members_read(struct members *m, struct member_piece *piece,
                                             struct kmeta_finding *why);

void members_close(struct members *m);

#endif
