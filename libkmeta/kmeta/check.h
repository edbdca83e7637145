/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta/check.h: verifies logs, and compares nodes.
 *
 * These functions read whole logs and return totals and findings (kmeta/base.h), which
 * kmeta-verify(1) lists. Kafka may be writing to the directories meanwhile.
 *
 * A program that verifies the directories of three nodes and prints what it finds:
 *
 *	static bool print_finding(void *context, const struct kmeta_finding *finding)
 *	{
 *		kmeta_json_finding(context, finding);
 *		return true;
 *	}
 *
 *	static int verify_nodes(const char *const nodes[3])
 *	{
 *		struct kmeta_verify_options options = { .size = sizeof(options), .jobs = 2 };
 *		struct kmeta_verify_totals totals;
 *		struct kmeta_buffer out = { 0 };
 *		struct kmeta_finding why;
 *		enum kmeta_status status;
 *
 *		status = kmeta_verify(nodes, 3, &options, print_finding, &out, &totals, &why);
 *		fwrite(out.at, 1, out.size, stdout);
 *		kmeta_buffer_release(&out);
 *		if (status != KMETA_OK)
 *			return 2;
 *		return totals.errors || totals.warnings ? 1 : 0;
 *	}
 */
#ifndef KMETA_CHECK_H
#define KMETA_CHECK_H

#include <kmeta/node.h>
#include <kmeta/stat.h>

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Verifying ---- */

/*
 * The classes of checks, with their names: KMETA_CHECKS(X) calls X(IDENTIFIER, "name") for each.
 *
 * - bytes: batch headers, checksums, compression, lengths
 * - records: every record can be decoded, and has the form that Kafka writes
 * - order: offsets and epochs of batches and segments
 * - checkpoint: header, footer, name and content of checkpoints
 * - directory: indexes, quorum-state, leader-epoch-checkpoint and the other small files
 * - meaning: the log is replayed, and what Kafka would object to is reported
 * - replay-match: each checkpoint has the same state as a replay of the log
 * - nodes: several addresses have the same log
 * - start: whether Kafka would start, and which releases
 */
#define KMETA_CHECKS(X)                 \
	X(BYTES, "bytes")               \
	X(RECORDS, "records")           \
	X(ORDER, "order")               \
	X(CHECKPOINT, "checkpoint")     \
	X(DIRECTORY, "directory")       \
	X(MEANING, "meaning")           \
	X(REPLAY_MATCH, "replay-match") \
	X(NODES, "nodes")               \
	X(START, "start")

/* The classes as numbers from 0 on, KMETA_CHECK_BIT_BYTES and so on, and their count. */
#define KMETA_CHECK_(name, text) KMETA_CHECK_BIT_##name,
enum { KMETA_CHECKS(KMETA_CHECK_) KMETA_CHECK_COUNT };
#undef KMETA_CHECK_

/* The classes as bits, KMETA_CHECK_BYTES and so on, and all of them. */
#define KMETA_CHECK_(name, text) KMETA_CHECK_##name = 1 << KMETA_CHECK_BIT_##name,
enum { KMETA_CHECKS(KMETA_CHECK_) KMETA_CHECK_ALL = (1 << KMETA_CHECK_COUNT) - 1 };
#undef KMETA_CHECK_

/*
 * Returns the name of a class by its number from 0 on. NULL past the last. The string is constant.
 */
KMETA_API const char *kmeta_check_name(size_t number);

/* Whether the content of a directory lets a server of one role start. */
struct kmeta_role_start {
	/* The release that was asked for starts; or some release, if none was. */
	bool starts;

	/* The oldest and the newest release that start, whichever was asked for. NULL: none. */
	const char *first_release, *last_release;

	/* If "starts" is false: a release that starts with unstable.feature.versions.enable, or NULL. */
	const char *unstable_release;

	/* Why "starts" is false. If it is true: a fault that stops other releases, or NULL. */
	const struct kmeta_finding *stop;
};

/*
 * What happens when Kafka starts from a directory. Everything in it is valid until the function that
 * gets it returns.
 */
struct kmeta_start {
	/* sizeof(struct kmeta_start) in the library */
	size_t size;

	/* The address, as the caller gave it. */
	const char *address;

	/* By enum kmeta_server_role. */
	struct kmeta_role_start roles[KMETA_AS_COUNT];

	/* What stops every server on this disk, but not on a copy: space or rights. May be NULL. */
	const struct kmeta_finding *obstacle;

	/* Why a role may not start although "starts" is true. May be NULL. */
	const struct kmeta_finding *doubt;

	/* Kafka truncates the log at this offset. -1: it does not. */
	int64_t cut_offset;

	/* Other files show that the log had records from this offset on. -1: none do. */
	int64_t missing_offset;

	/* Findings that were left out because KMETA_CHECK_START was the only class. */
	int64_t other_errors, other_warnings;

	/* The directory was only formatted. */
	bool is_new;

	/* The log was copied without meta.properties. "roles" are for a node that has one. */
	bool lacks_properties;

	/* The option "quick" left records before the newest checkpoint unread. */
	bool is_quick;
};

/*
 * What to verify, and how. Set "size" to sizeof the struct and leave the rest zero to make all
 * checks, one file after another.
 */
struct kmeta_verify_options {
	/* sizeof(struct kmeta_verify_options) */
	size_t size;

	/* KMETA_CHECK_ bits of the classes to check. 0: all. */
	unsigned checks;

	/*
	 * The release that wrote the logs, as kmeta_dialect_init() takes it. NULL: auto. Borrowed
	 * during the call.
	 */
	const char *dialect;

	/*
	 * A point for each address: verify it up to there, and ignore later batches and
	 * checkpoints. NULL: verify everything.
	 */
	const struct kmeta_point *points;

	/* Check only the checksum of each batch, not its records. This is as fast as reading. */
	bool checksum_only;

	/*
	 * The Kafka release for which KMETA_CHECK_START checks, as "4.3" or "4.3.1". NULL: all
	 * known releases. Borrowed during the call.
	 */
	const char *release;

	/*
	 * The ids of the voters in the servers' configuration (controller.quorum.voters), and their
	 * number. NULL: not known. Borrowed during the call.
	 */
	const int32_t *static_voters;
	size_t static_voters_count;

	/*
	 * How many files to check in parallel, each in a thread; 64 at most. One thread replays all
	 * segments of a log. 0: check one file at a time, in the thread of the caller.
	 */
	unsigned jobs;

	/*
	 * How many findings of one file to report; later ones are only counted in the totals. It
	 * limits memory for a file that is full of damage. 0: 10000.
	 */
	size_t findings_limit;

	/*
	 * Called often with the bytes checked so far and in all, by any thread but never by two at
	 * once. May be NULL. It cannot stop the call.
	 */
	void (*progress)(void *context, int64_t bytes, int64_t total);

	/* Passed to "progress". "report" has a context of its own. */
	void *context;

	/* The roles for which KMETA_CHECK_START checks, as bits 1 << enum kmeta_server_role. 0: both. */
	unsigned roles;

	/* The servers have unstable.feature.versions.enable=true. */
	bool unstable;

	/*
	 * Gets the result of KMETA_CHECK_START for each directory, after its findings and with the
	 * context of "report". May be NULL.
	 */
	void (*judged)(void *context, const struct kmeta_start *start);

	/*
 * In a directory of more than 16 MiB, check only checksums and the order of batches before the
 * newest checkpoint: Kafka does not replay those records. Needs KMETA_CHECK_START.
 */
	bool quick;

	/*
 * An array that gets the result of kmeta_info_read() for each address that need not be read
 * again for it, as most sound directories. Other elements stay as they are. May be NULL.
 */
	struct kmeta_info **infos;

	/* Leave the folders of partitions out of KMETA_CHECK_START, and the files that are about them. */
	bool skips_partitions;
};

/* What was verified and found, as sums over all addresses. */
struct kmeta_verify_totals {
	/* Segments and checkpoints that were read, and the batches, records and bytes in them. */
	int64_t files, batches, records, bytes;

	/* Addresses and files that could not be read. */
	int64_t unreadable;

	/* Damaged bytes that were skipped, and in how many places. */
	int64_t lost_bytes, lost_gaps;

	/*
	 * The first and last offset that the segments have lost. "first_lost" -1: none. "last_lost"
	 * -1: any record from "first_lost" on may be lost.
	 */
	int64_t first_lost, last_lost;

	/* Findings by severity, including those that were not reported. */
	int64_t errors, warnings, notes;

	/* The first and last offset of segments, -1: none. */
	int64_t first_offset, last_offset;

	/* The first and last time of batches in milliseconds since 1970 UTC, -1: none. */
	int64_t first_time, last_time;

	/* The first and last epoch, -1: none. */
	int32_t first_epoch, last_epoch;

	/*
	 * The oldest and the newest Kafka release that starts on all the directories in the
	 * roles asked for, as "3.9". NULL: none does, or KMETA_CHECK_START checked no directory.
	 * Constant. They do not depend on the option "release": "judged" has the answer for that.
	 */
	const char *first_release, *last_release;

	/*
	 * How many directories KMETA_CHECK_START checked, and how many of these leave a doubt:
	 * see struct kmeta_start.
	 */
	int64_t judged, unknown_states;
};

/*
 * Verifies segments, checkpoints and directories. "addresses" are "count" paths as for
 * kmeta_source_open(). Each further directory is compared with the first one. A running controller
 * may use a directory: the incomplete batch that it is writing is not reported. The call uses up to
 * "jobs" threads of its own until it returns. "options" NULL: the defaults.
 *
 * "report" gets the findings of an address after that was checked, in the order of addresses, files
 * and positions, and in the thread of the caller. They are valid until it returns. If it returns
 * false, it gets no more, but the call goes on and the totals are complete. It may be NULL.
 *
 * OK: everything was read; the totals say what was found. FAILED: an address or file could not be
 * read, or only in part, or memory ran out. "why" is the first such failure; "report" gets each of
 * them, all other addresses were verified, and "totals" is set. FAILED with KMETA_BAD_ARGUMENT: an
 * option is wrong, and nothing was verified.
 */
KMETA_CHECKED enum kmeta_status kmeta_verify(const char *const *addresses, size_t count,
                                             const struct kmeta_verify_options *options,
                                             kmeta_report *report, void *context,
                                             struct kmeta_verify_totals *totals,
                                             struct kmeta_finding *why);

#ifdef __cplusplus
}
#endif

/* Programs may rely on this header to declare these too. */
#include <kmeta/check_extra.h>

#endif
