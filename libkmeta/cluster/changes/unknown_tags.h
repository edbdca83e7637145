/* SPDX-License-Identifier: Apache-2.0 */
/* unknown_tags.h: tells whether two states may differ in tagged fields that kmeta does not know. */
#ifndef KMETA_CHANGES_UNKNOWN_TAGS_H
#define KMETA_CHANGES_UNKNOWN_TAGS_H

#include "kmeta/state.h"

struct tags_question {
	const struct kmeta_image *states[2];
	const char *paths[2]; /* that they were loaded from */
	const char *dialect;  /* may be NULL */
	bool hides_bytes;     /* an input is a text that may lack the bytes of such fields */
	kmeta_wanted *wanted;
	void *context;
};

/*
 * States drop such fields, so this reads their records again. An input that cannot be read again
 * may differ. FAILED: memory ran out, or the system could not read.
 */
KMETA_CHECKED enum kmeta_status unknown_tags_compare(const struct tags_question *question,
                                                     bool *may_differ, struct kmeta_finding *why);

#endif
