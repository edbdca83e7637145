/* SPDX-License-Identifier: Apache-2.0 */
/* failures.h: the words by which Kafka reports a finding, and the part of a server that an error is from. */
#ifndef KMETA_NODE_FAILURES_H
#define KMETA_NODE_FAILURES_H

#include "kmeta/base.h"

enum failure_kind {
	FAILURE_STOPS,   /* an error, after which the server usually exits */
	FAILURE_ENDS,    /* the last line of a tool, without a level */
	FAILURE_HARMS,   /* a warning: the server has dropped something, and goes on */
	FAILURE_SLOWS,   /* an error of a server that goes on, but is too slow for its work */
	FAILURE_PAUSES,  /* the same, but only a note unless it repeats */
	FAILURE_WAITS,   /* a warning that repeats, and is harmless if the server starts after it */
	FAILURE_SEEKS,   /* the same, but every start has it for a moment */
	FAILURE_REFUSES, /* the server runs, and refuses clients until the cluster changes */
};

/* From AREA_DIRECTORY on, the disk tells the steps. */
enum failure_area {
	AREA_UNKNOWN,
	AREA_SETTINGS,
	AREA_FORMAT,
	AREA_SECURITY,
	AREA_MEMORY,
	AREA_NETWORK,
	AREA_SYSTEM,
	AREA_IDS,
	AREA_DIRECTORY,
	AREA_METADATA,
	AREA_RECORDS,
	AREA_PARTITION,
	AREA_COUNT
};

struct failure {
	enum kmeta_code code;
	enum failure_kind kind;
	enum failure_area area;
	const char *words;    /* part of one line; * stands for any text */
	const char *with;     /* must be somewhere in the same message and its stack; may be NULL */
	const char *releases; /* of which testdata/outputs has it; "reports": published by users */
	const char *cause;    /* a clause */
	const char *cure;     /* a clause */
	const char *until;    /* for FAILURE_REFUSES: words of lines that end it, between | */
	bool is_common;       /* without "with", the words have other causes too */
};

/* Returns the rows in the order in which they are tried. NULL after the last. */
const struct failure *failure_at(size_t number);

bool failure_is_in(const struct failure *failure, struct kmeta_bytes line);

struct area_facts {
	const char *name;  /* for JSON */
	const char *place; /* it follows "it is in" */
	const char
		*step; /* for an error without a row; NULL: the disk tells, or it has only rows */
};

const struct area_facts *area_facts(enum failure_area area);

/* Returns whose an error is, by its exceptions and its stack. */
enum failure_area area_of_stack(struct kmeta_bytes text);

#endif
