/* SPDX-License-Identifier: Apache-2.0 */
/* failures.h: the words by which Kafka reports a finding. */
#ifndef KMETA_NODE_FAILURES_H
#define KMETA_NODE_FAILURES_H

#include "kmeta/base.h"

enum failure_kind {
	FAILURE_STOPS, /* an error, after which the server usually exits */
	FAILURE_HARMS, /* a warning: the server has dropped something, and goes on */
	FAILURE_WAITS, /* a warning that repeats, and is harmless if the server starts after it */
};

struct failure {
	enum kmeta_code code;
	enum failure_kind kind;
	const char *words;    /* part of one line; * stands for any text */
	const char *with;     /* must be somewhere in the same message and its stack; may be NULL */
	const char *releases; /* of which testdata/outputs has it */
	const char *cause;    /* a clause */
	const char *cure;     /* a clause. NULL: the fault is on the disk, which tells the cure */
};

/* Returns the rows in the order in which they are tried. NULL after the last. */
const struct failure *failure_at(size_t number);

bool failure_is_in(const struct failure *failure, struct kmeta_bytes line);

#endif
