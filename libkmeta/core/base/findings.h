/* SPDX-License-Identifier: Apache-2.0 */
/* findings.h: a list that keeps the findings of a check until they can be reported in order. */
#ifndef KMETA_BASE_FINDINGS_H
#define KMETA_BASE_FINDINGS_H

#include "kmeta/base.h"

struct findings {
	struct kmeta_finding *at;
	size_t count, capacity, limit;
	int64_t severities[3];       /* findings by severity, including those beyond the limit */
	int64_t unread;              /* fatal findings, including those beyond the limit */
	bool failed;                 /* out of memory */
	struct findings_name *names; /* copies of file names, for findings_keep_copy() */
};

/* Keeps a finding, or only counts it beyond the limit. */
void findings_keep(struct findings *f, const struct kmeta_finding *finding);

/* Does the same, and copies the name of the file. */
void findings_keep_copy(struct findings *f, const struct kmeta_finding *finding);

/* Fills in a finding and keeps it. */
__attribute__((format(printf, 6, 7))) void findings_add(struct findings *f, enum kmeta_code code,
                                                        const char *file, int64_t position,
                                                        int64_t offset, const char *format, ...);

/* Moves all of "from" to "to". */
void findings_move(struct findings *to, struct findings *from);

/* Drops all findings for which "keep" returns false, from the counts too. */
void findings_select(struct findings *f,
                     bool (*keep)(void *context, const struct kmeta_finding *finding),
                     void *context);

/* Return the first finding with a code, or the first error. NULL: there is none. */
const struct kmeta_finding *first_with_code(const struct findings *findings, enum kmeta_code code);
const struct kmeta_finding *first_error(const struct findings *findings);

/* A callback that copies the first error, without its file, to a finding whose code is KMETA_SOUND. */
bool findings_keep_first_error(void *context, const struct kmeta_finding *finding);

void findings_sort(struct findings *f);
void findings_release(struct findings *f);

#endif
