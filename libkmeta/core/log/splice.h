/* SPDX-License-Identifier: Apache-2.0 */
/* splice.h: reads a log that is made of parts of several files. */
#ifndef KMETA_LOG_SPLICE_H
#define KMETA_LOG_SPLICE_H

#include "core/log/file.h"
#include "core/log/logdir.h"

/* Batches that follow each other in a file, and the offsets and epoch that they get. */
struct splice_part {
	const char *name, *path;
	size_t copy;
	int64_t position, base, end;
	int32_t epoch, stored_epoch;
};

/* All lists are by rising offset. */
struct splice {
	struct splice_part *extents;
	struct kmeta_range *gaps;
	size_t count, gaps_count;
	struct logdir_files checkpoints;
	int64_t bytes;
};

struct splice_reader {
	const struct splice *splice;
	size_t extent, gap; /* the next ones to return from */
	int64_t done;       /* how many bytes of the extent were returned */
	int64_t offset;     /* the one after these */
	const char *path;   /* of the open file; NULL: none */
	struct log_file file;
};

/* Begins at "offset" or some batches before it, but not with a gap before the first batch. */
struct splice_reader splice_from(const struct splice *splice, int64_t offset);

/* Does the same as file_next(). DAMAGED: a gap. The bytes of a batch begin the file's window. */
KMETA_CHECKED enum kmeta_status splice_next(struct splice_reader *r, struct kmeta_batch *batch,
                                            struct kmeta_finding *why);

/* Reads any extent, and needs no splice. After END, the reader may go on with another one. */
KMETA_CHECKED enum kmeta_status splice_next_in(struct splice_reader *r, const struct splice_part *e,
                                               struct kmeta_batch *batch,
                                               struct kmeta_finding *why);
void splice_close(struct splice_reader *r);

/* Makes a source of a new reader. "until" as in struct kmeta_source_options. */
KMETA_CHECKED enum kmeta_status source_of_splice(struct kmeta_source **source,
                                                 struct splice_reader reader,
                                                 const struct kmeta_point *until,
                                                 struct kmeta_finding *why);

#endif
