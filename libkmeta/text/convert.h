/* SPDX-License-Identifier: Apache-2.0 */
/* convert.h: turns the text of kafka-dump-log, or kmeta's JSON, into the files that it was printed from. */
#ifndef KMETA_TEXT_CONVERT_H
#define KMETA_TEXT_CONVERT_H

#include "kmeta/log.h"
#include "log/names.h"

/* The file of a snapshot whose end offset the text does not tell. */
#define TEXT_NAMELESS "snapshot"

/* In which ways a text is less than its files. Each line is the first of its kind; 0: none. */
struct text_facts {
	int64_t batches, unchecked; /* no checksum proves these */
	int64_t differs_line;       /* a batch does not have the checksum that the text tells */
	int64_t gap_line;           /* records are missing within a file: it is an excerpt */
	int64_t hidden_line;
	int64_t failure_line; /* the tool could not read all */
	int64_t cut_offset;   /* the last batch lacks its records from here on; 0: none */
	size_t files;
	char last_file[LOGDIR_NAME_SIZE];
};

struct text_conversion {
	const char *path;         /* or "-" */
	const char *directory;    /* exists, is empty, and only this user can write there */
	int64_t most_files;       /* that may be written there */
	int64_t most_bytes;       /* in all of them */
	kmeta_progress *progress; /* may be NULL */
	void *context;
	struct text_facts facts;
};

/* FAILED: the message names the line, and no file may be used. */
KMETA_CHECKED enum kmeta_status text_convert(struct text_conversion *conversion,
                                             struct kmeta_finding *why);

#endif
