/* SPDX-License-Identifier: Apache-2.0 */
/* convert.h: turns the text of kafka-dump-log, or kmeta's JSON, into the files that it was printed from. */
#ifndef KMETA_TEXT_CONVERT_H
#define KMETA_TEXT_CONVERT_H

#include "core/log/spool.h"

/* The file of a snapshot whose end offset the text does not tell. */
#define TEXT_NAMELESS "snapshot"

#define TEXT_FAILURE "line %lld: the tool that produced this dump could not read the entire log"

struct text_conversion {
	const char *path;       /* or "-" */
	const char *directory;  /* exists, is empty, and is private, like its parent */
	int64_t most_files;     /* that may be written there */
	int64_t most_bytes;     /* in all of them */
	bool adds_placeholders; /* for missing records that a state needs only for their offsets */
	kmeta_report *report; /* gets each line that cannot be parsed; NULL: the first one fails */
	kmeta_progress *progress; /* may be NULL */
	void *context;
	struct text_facts facts;
};

/* FAILED: the message names the line, and no file may be used. */
KMETA_CHECKED enum kmeta_status text_convert(struct text_conversion *conversion,
                                             struct kmeta_finding *why);

/* Makes a finding in a converted file name the text, which goes to "name", and the line in place of a byte. */
struct kmeta_finding text_locate(const struct kmeta_finding *finding, char name[PATH_MAX]);

#endif
