/* SPDX-License-Identifier: Apache-2.0 */
/* verify.h: checks disks one after another, and reports the findings in order. */
#ifndef KMETA_CHECK_VERIFY_H
#define KMETA_CHECK_VERIFY_H

#include "diagnose/check/check_directory.h"
#include "diagnose/check/verdict.h"

/* The part of one disk. */
struct verify_share {
	void (*take)(void *context, const struct kmeta_finding *finding);
	void (*judged)(void *context, const struct kmeta_start *start);
	void *context;
	struct kmeta_verify_totals *totals; /* begin them with verify_totals_begin() */
	struct verdict *verdict;            /* see struct verifier */
};

void verify_totals_begin(struct kmeta_verify_totals *totals);

/* Set the members up to "given", and the rest to zero. */
struct verifier {
	kmeta_report *report;                                                /* may be NULL */
	void (*take_file)(void *context, const char *path, bool has_errors); /* may be NULL */
	void *report_context;
	/* Gets the offsets of damage that the findings do not have. May be NULL. */
	struct verdict *verdict;
	/* Gets each list of findings with its address, after "report". May be NULL. */
	void (*reported)(void *context, const char *address, const struct findings *findings);
	void *reported_context;
	struct kmeta_verify_totals *totals;
	struct kmeta_finding *why; /* of the first failure */
	struct disk_list given;    /* all disks, since a node may have several */

	/* It gets what is found too, even after "report" has had enough. Set it for each disk; may be NULL. */
	const struct verify_share *share;

	struct kmeta_verify_options options;
	struct check_wishes wishes;
	bool has_points; /* some address is checked only in part; the caller sets it */
	bool failed, lacks_memory;
	bool stopped;               /* "report" returned false */
	release_set releases;       /* that start from all directories so far */
	struct kmeta_buffer voters; /* the voters in the configuration, sorted */
	pthread_mutex_t lock;
	int64_t bytes, bytes_total; /* progress so far, and in all */
};

/* FAILED: an option is wrong. Call verifier_end() in any case. */
KMETA_CHECKED enum kmeta_status verifier_begin(struct verifier *v,
                                               const struct kmeta_verify_options *options);

/* False if the options or the disk's scope leave the start out, or the partitions beside the log. */
bool verifier_checks_start(const struct verifier *v, const struct disk *disk);
bool verifier_checks_partitions(const struct verifier *v, const struct disk *disk);

/* Do so for all disks before any log is read, so that those of a running broker are never ahead of it. */
void verifier_read_folders(struct verifier *v, struct disk *disk);

/* What an address has that can be compared with others. */
enum verified { VERIFIED_NO_LOG, VERIFIED_NO_SEGMENT, VERIFIED_SEGMENTS };

/*
 * With "overview" the disk gets DISK_LOG, if the checks have read all that it needs. A node's further
 * log directories are checked with the one that has its log.
 */
enum verified verifier_check(struct verifier *v, struct disk *disk, struct kmeta_point until,
                             bool overview);

/* Report more findings about an address. The context is the verifier. */
void verifier_report(void *context, const char *address, const struct findings *findings);
void verifier_report_one(struct verifier *v, const char *address,
                         const struct kmeta_finding *finding);

/* Keeps the first failure for the caller, without borrowed file names. */
void verifier_fail(struct verifier *v, const char *address, const struct kmeta_finding *why);

/* FAILED: something could not be read. */
enum kmeta_status verifier_end(struct verifier *v);

#endif
