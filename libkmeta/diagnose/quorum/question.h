/* SPDX-License-Identifier: Apache-2.0 */
/* question.h: the inputs of a diagnosis, which it never changes. quorum.h has the answer. */
#ifndef KMETA_QUORUM_QUESTION_H
#define KMETA_QUORUM_QUESTION_H

#include "core/log/search.h"
#include "diagnose/node/config.h"
#include "diagnose/node/disk.h"
#include "kmeta/check.h"

struct findings;
struct standing;
struct verdict;

/*
 * Gets the same findings as "take_finding", by the number of their address. A node's further log
 * directories count as the one with its log. Set both functions, or none.
 */
struct log_watcher {
	void (*take_findings)(void *context, size_t number, const struct findings *findings);
	/* The log's own checks are over. The findings about several logs follow later. */
	void (*take_checked)(void *context, const struct standing *s);
};

/* All pointers are borrowed. */
struct quorum_question {
	/* What is given. */
	const char *const *paths;
	size_t count;
	const struct disk_scope *scopes; /* one for each path; may be NULL */
	const struct configs *configs;   /* of the servers; may be NULL */
	const char *unsearched; /* an operand that could not be searched in full; may be NULL */
	struct empty_siblings empty;
	int64_t now; /* milliseconds since 1970; 0: say no ages */

	/* What is wanted. */
	struct kmeta_verify_options verifying;
	unsigned flags;       /* KMETA_SHOW_, for times */
	bool lists_all;       /* names all partitions, and not only the first */
	bool lists_replicas;  /* see "lists_all" of struct replicas */
	bool is_before_start; /* these are all disks of one node; see readiness.h */

	/* Gets all findings in order, and then every address is verified in full. May be NULL. */
	kmeta_report *take_finding;
	struct verdict *verdict; /* that "take_finding" builds; may be NULL */
	/* Without that, this gets what cannot be read, with the context of "verifying". May be NULL. */
	kmeta_report *report;
	void (*take_file)(void *context, const char *path, bool has_errors); /* may be NULL */
	struct log_watcher each_log;
	void *findings_context;
};

#endif
