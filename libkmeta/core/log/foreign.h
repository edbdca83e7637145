/* SPDX-License-Identifier: Apache-2.0 */
/* foreign.h: recognizes files that are no metadata log, and says what to do with them. */
#ifndef KMETA_LOG_FOREIGN_H
#define KMETA_LOG_FOREIGN_H

#include "core/log/stream.h"

#define FOREIGN_COPY_AGAIN "Copy it again (do not use -t with kubectl exec or ssh)"

/*
 * Looks at the start of a file that the user has named. FAILED with NOT_A_LOG: it is something else, or
 * has neither the suffix of a log nor a batch header. A followed file that is still shorter than a
 * header is refused only by its name.
 */
KMETA_CHECKED enum kmeta_status foreign_check(struct stream *s, bool is_followed,
                                              struct kmeta_finding *why);

/* True if these first bytes are those of tar or zip, or of xz or bzip2, which may hold a tar archive. */
enum { FOREIGN_ARCHIVE_START = 1024 };
bool foreign_may_be_archive(struct kmeta_bytes start);

bool foreign_is_named_like_archive(const char *name);
bool foreign_is_xz_or_bzip2(struct kmeta_bytes start);
bool foreign_is_text(struct kmeta_bytes start);

/* True if the first batch is among these bytes, and is one as a controller writes it. */
bool foreign_begins_with_metadata(struct kmeta_bytes start);

/*
 * True if the damaged batch at the start of the window is sound without the CR before each LF. Then it
 * replaces the message of "why". It may move the window.
 */
bool foreign_blame_terminal(struct stream *s, struct kmeta_finding *why);

/* In source.c. True for a regular file that is known to be no log; "what" then says what it is. */
bool source_is_foreign(const char *path, struct kmeta_finding *what);

/* True if such a file is text of no known kind, such as a query or notes. */
bool foreign_is_other_text(const char *path);

#endif
