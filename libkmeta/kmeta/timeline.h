/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/timeline.h: returns the state at any point of a log quickly. */

/* Before the guard, since that header includes this one at its end. */
#include <kmeta/state.h>

#ifndef KMETA_TIMELINE_H
#define KMETA_TIMELINE_H

#ifdef __cplusplus
extern "C" {
#endif

/* ---- The timeline: fast access to the state at any point ---- */

/*
 * A timeline reads a log once from beginning to end, and keeps a summary of each stretch, by which it
 * finds offsets and times. It loads states like kmeta_image_load(), and keeps compressed copies near
 * the last points that were asked for, so that small steps are fast. It is for interactive programs;
 * a program that needs one state calls kmeta_image_load(). Opaque; close it with
 * kmeta_timeline_close(). A program that shows the state at several points:
 *
 *	struct kmeta_pages *pages;
 *	struct kmeta_timeline *timeline;
 *	struct kmeta_image *image = NULL;
 *
 *	if (kmeta_pages_open(&pages, "/var/kafka/__cluster_metadata-0", &why) != KMETA_OK ||
 *	    kmeta_timeline_open(&timeline, pages, NULL, &why) != KMETA_OK ||
 *	    kmeta_timeline_scan(timeline, NULL, NULL, &why) != KMETA_OK)
 *		return 2;
 *	for (i = 0; i < count; i++)
 *		if (kmeta_timeline_state(timeline, pages, points[i], &image, NULL, &why) ==
 *		    KMETA_OK)
 *			show(image);
 *	kmeta_image_free(image);
 *	kmeta_timeline_close(timeline);
 *	kmeta_pages_close(pages);
 *
 * One thread may scan while others call the timeline, and get answers from the part that was
 * scanned so far. The calls that look up stretches return false until the scan has reached the
 * place; the others need no scan. Calls return copies, except for the locked topics.
 */
struct kmeta_timeline;

/*
 * Options of a timeline. Set "size" to sizeof the struct. NULL instead of the struct means the
 * defaults.
 */
struct kmeta_timeline_options {
	/* sizeof(struct kmeta_timeline_options) */
	size_t size;

	/* The release that wrote the log, as kmeta_dialect_init() takes it. Copied. NULL: auto. */
	const char *dialect;

	/*
	 * How many bytes the copies of the state may take. 0: 64 MiB. If they take more, the
	 * timeline keeps only those of the last point and of the start of the log.
	 */
	size_t memory;

	/* KMETA_LOAD_REWIND to include the records before the oldest snapshot. */
	uint64_t load_flags;
};

/* What is in a stretch of the log, as bits of kmeta_stretch.flags. */
enum {
	/* It has a LEADER_CHANGE record: the quorum elected an active controller. */
	KMETA_STRETCH_LEADER_CHANGE = 1,

	/* It has damage, a gap in the offsets, or a record that cannot be decoded. */
	KMETA_STRETCH_DAMAGE = 2,

	/*
	 * All rows are no-op records, and there is at least one, so a program may show them as one
	 * line.
	 */
	KMETA_STRETCH_ONLY_NO_OPS = 4,

	/* Its last row is a no-op record: a run of no-ops may go on in the next stretch. */
	KMETA_STRETCH_ENDS_IN_NO_OP = 8
};

/*
 * About 64 KiB of the log, which kmeta_pages_read() reads as one page. Stretches follow each other
 * without gaps, and each is part of one file. The struct owns nothing.
 */
struct kmeta_stretch {
	/* The number of the file among the pages. */
	size_t file;

	/*
	 * The positions in the file, in bytes: pass them to kmeta_pages_read(). "end" is INT64_MAX
	 * in the last stretch of a file.
	 */
	int64_t begin, end;

	/*
	 * The offsets of the first and last record, and the time of the first in milliseconds since
	 * 1970 UTC. -1: the stretch has no record.
	 */
	int64_t first_offset, last_offset, time;

	/*
	 * The latest time of any sound batch from the beginning of the log to the end of the
	 * stretch, in milliseconds; INT64_MIN: no batch. It never decreases from one stretch to the
	 * next, even if a clock went back, so a binary search works.
	 */
	int64_t latest;

	/* The number of rows, and the number of no-op records at the beginning. */
	uint32_t rows, leading_no_ops;

	/* KMETA_STRETCH_ bits. */
	unsigned flags;

	/*
	 * The dialect after all records before the stretch. Decode the records of the stretch with
	 * a copy of it, to get the same result as when reading from the beginning.
	 */
	struct kmeta_dialect dialect;
};

/*
 * Makes a timeline of the files of "pages", without reading them yet. The timeline copies "pages",
 * so the caller may close it or use it in another thread. Only if the files are temporary copies
 * (of standard input or compressed files), "pages" must stay open as long as the timeline.
 *
 * OK: "timeline" is set, and the caller closes it. FAILED: an option is wrong, or memory ran out.
 */
KMETA_CHECKED enum kmeta_status kmeta_timeline_open(struct kmeta_timeline **timeline,
                                                    const struct kmeta_pages *pages,
                                                    const struct kmeta_timeline_options *options,
                                                    struct kmeta_finding *why);

/*
 * Closes and frees a timeline. No other thread may be using it. Images that it returned belong to
 * the caller and stay valid. NULL is fine.
 */
KMETA_API void kmeta_timeline_close(struct kmeta_timeline *timeline);

/*
 * Reads the log from the end of the last scan to the end of the log. It skips damage, and files
 * that it cannot read: reading a page of them returns the reason.
 *
 * "progress" may be NULL. It gets the bytes scanned so far and the bytes of all files, and may stop
 * the scan; a later call continues it. Only one scan may run at a time, but other threads may use
 * the timeline meanwhile. "progress" runs in the thread of the scan.
 *
 * OK: the end was reached. FAILED: "progress" returned false (KMETA_STOPPED), or memory ran out.
 * The timeline keeps what was scanned until then.
 */
KMETA_CHECKED enum kmeta_status kmeta_timeline_scan(struct kmeta_timeline *timeline,
                                                    kmeta_progress *progress, void *context,
                                                    struct kmeta_finding *why);

/*
 * Call this after kmeta_pages_refresh(), so that the next scan reads what is new. "pages" is copied
 * again. Set "replaced" if the files were replaced, as after DAMAGED from the refresh: the timeline
 * then drops everything. Otherwise it drops only the last stretch, which may have ended with an
 * incomplete batch. No scan and no kmeta_timeline_next_change() may be running.
 *
 * False: out of memory. The timeline is unchanged.
 */
KMETA_CHECKED bool kmeta_timeline_renew(struct kmeta_timeline *timeline,
                                        const struct kmeta_pages *pages, bool replaced);

/*
 * Returns how many stretches were scanned so far. Only kmeta_timeline_renew() can make the number
 * smaller.
 */
KMETA_API size_t kmeta_timeline_count(struct kmeta_timeline *timeline);

/*
 * Copies a stretch by its number, from 0 on in the order of the log. False: the scan has not
 * reached it, and "stretch" is unchanged.
 */
KMETA_API bool kmeta_timeline_stretch(struct kmeta_timeline *timeline, size_t number,
                                      struct kmeta_stretch *stretch);

/*
 * Finds the stretch that has a position of a file, in bytes, and its number. "file" is the number
 * of the file among the pages. False: the scan has not reached it, or there is no such file; do not
 * use "number" and "stretch" then.
 */
KMETA_API bool kmeta_timeline_find_place(struct kmeta_timeline *timeline, size_t file,
                                         int64_t position, size_t *number,
                                         struct kmeta_stretch *stretch);

/*
 * Finds the number of the last stretch that begins at or below an offset; the first one if none
 * does. False: the log is empty, or the scan has not got past that stretch yet.
 */
KMETA_API bool kmeta_timeline_find_offset(struct kmeta_timeline *timeline, int64_t offset,
                                          size_t *number);

/*
 * Finds the number of the last stretch whose first record is at or before a time, in milliseconds
 * since 1970 UTC; the first one if none is. False in the same cases as for offsets. Times may go
 * back when another controller becomes active, so search the stretches around it too.
 */
KMETA_API bool kmeta_timeline_find_time(struct kmeta_timeline *timeline, int64_t time,
                                        size_t *number);

/*
 * Returns a copy of the dialect after the last scanned stretch, for records that the scan has not
 * reached.
 */
KMETA_API struct kmeta_dialect kmeta_timeline_dialect(struct kmeta_timeline *timeline);

/*
 * Returns the names of all topics that the scan has found, and locks them until
 * kmeta_timeline_unlock_topics(). Names of deleted topics are included, since earlier records refer
 * to them. The result belongs to the timeline: use it only while it is locked. The same thread must
 * not call other functions of the timeline until then: they would wait for ever.
 */
KMETA_API const struct kmeta_topics *kmeta_timeline_lock_topics(struct kmeta_timeline *timeline);
/* Unlocks the names. Call it in the thread that locked them. */
KMETA_API void kmeta_timeline_unlock_topics(struct kmeta_timeline *timeline);

/* Returns about how many bytes of memory the timeline takes. */
KMETA_API size_t kmeta_timeline_memory(struct kmeta_timeline *timeline);

/*
 * Options of kmeta_timeline_state(). Set "size" to sizeof the struct. NULL instead of the struct
 * means the defaults.
 */
struct kmeta_reach_options {
	/* sizeof(struct kmeta_reach_options) */
	size_t size;

	/*
	 * Gets the changes that records from the offset "watched" up to the point make. Only for
	 * points that are offsets. To get the changes of one record, ask for the state after it and
	 * set "watched" to its offset. If the function returns false, it gets no more events, but
	 * the call goes on. May be NULL.
	 */
	kmeta_event_seen *seen;
	int64_t watched;

	/*
	 * Gets damage, and records that Kafka would reject, from the part of the log that is
	 * replayed. NULL: see kmeta_report. For a complete list call kmeta_verify().
	 */
	kmeta_report *report;

	/*
	 * Called often with the amount done and the total: in bytes while a state is loaded, in
	 * records while it is replayed. May be NULL. If it returns false, the call fails with
	 * KMETA_STOPPED.
	 */
	kmeta_progress *progress;

	/* Passed to "seen", "report" and "progress". */
	void *context;

	/* As in struct kmeta_load_options. Pass the same value in all calls for one timeline. */
	uint64_t walk_flags;

	/*
	 * Keep no copy of this state, which saves time. Set it if you will not ask for another
	 * state.
	 */
	bool keeps_nothing;
};

/*
 * Sets *image to the state at a point. *image is an input too: set it to NULL before the first
 * call; later, pass the image that the last call returned, which the timeline changes or replaces.
 * Close walks over it first. The timeline replays records from the nearest state that it has kept,
 * or loads the state like kmeta_image_load(). It also works without a scan, but slower.
 *
 * "pages" must have the same files as the timeline. No other thread may use it meanwhile: each
 * thread needs its own copy (kmeta_pages_copy()).
 *
 * OK: *image is the state, and the caller frees it. FAILED: the state is unknown, as "why" says, an
 * option is wrong, memory ran out, or a function of the caller asked to stop; *image is freed and
 * NULL.
 */
KMETA_CHECKED enum kmeta_status kmeta_timeline_state(struct kmeta_timeline *timeline,
                                                     struct kmeta_pages *pages,
                                                     struct kmeta_point point,
                                                     struct kmeta_image **image,
                                                     const struct kmeta_reach_options *options,
                                                     struct kmeta_finding *why);

/* A change of an entity, as kmeta_timeline_next_change() returns it. The struct owns nothing. */
struct kmeta_step {
	/* The offset of the record that made the change. */
	int64_t offset;

	/*
	 * The number of the change among all changes of the target in the log, from 1 on, and their
	 * count.
	 */
	size_t number, count;
};

/*
 * Finds the next change of an entity after an offset, or the last one before it if "backwards".
 * "target" is one word as in struct kmeta_history_options; it is copied. A record that changes
 * several entities of the target counts as one change. What exists at the start of the log is no
 * change.
 *
 * The first call for a target replays the log with kmeta_history(), and "progress" may stop it;
 * later calls for the same target use its result, until kmeta_timeline_renew(). No scan is needed.
 * Only one thread may make this call at a time, but a scan may run meanwhile.
 *
 * OK: "step" is set. END: there is no such change. FAILED: the log cannot be read, memory ran out,
 * or "progress" returned false.
 */
KMETA_CHECKED enum kmeta_status kmeta_timeline_next_change(struct kmeta_timeline *timeline,
                                                           const char *target, int64_t offset,
                                                           bool backwards, kmeta_progress *progress,
                                                           void *context, struct kmeta_step *step,
                                                           struct kmeta_finding *why);

#ifdef __cplusplus
}
#endif

#endif
