/* SPDX-License-Identifier: Apache-2.0 */
/*
 * entry.c: the public calls that read a log. Each looks for a lost end, and fails for missing records
 * and damage unless the caller has a function that takes them.
 */
#include "cluster/changes/history.h"
#include "cluster/changes/logs.h"
#include "cluster/events/events.h"
#include "cluster/problems/since_load.h"
#include "cluster/stat/stat.h"
#include "cluster/state/live.h"
#include "cluster/timeline/timeline.h"
#include "cluster/timeline/timeline_state.h"
#include "core/base/options.h"
#include "core/select/window.h"

/*
 * Stands in for a missing "report". A record that Kafka would reject passes, since it may refer to
 * what an unknown record has created.
 */
static bool call_may_go_on(void *context, const struct kmeta_finding *finding)
{
	(void)context;
	switch (finding->code) {
	case KMETA_UNKNOWN_TOPIC:
	case KMETA_UNKNOWN_PARTITION:
	case KMETA_UNKNOWN_BROKER:
	case KMETA_UNKNOWN_ACL:
	case KMETA_STALE_EPOCH:
	case KMETA_BAD_VALUE:
	case KMETA_NO_TRANSACTION:
	case KMETA_NESTED_TRANSACTION:
	case KMETA_UNSUPPORTED:
		return true;
	case KMETA_RECORDED_GAP:
		return false;
	default:
		return kmeta_code_severity(finding->code) != KMETA_ERROR;
	}
}

static kmeta_report *or_default(kmeta_report *report)
{
	return report ? report : call_may_go_on;
}

/* FAILED: the last segments are missing, they may matter up to the point, and "report" stops there. */
static enum kmeta_status check_end(const char *path, struct kmeta_point until, kmeta_report *report,
                                   void *context, struct kmeta_finding *why)
{
	struct kmeta_finding loss;

	if (!window_lacks_end_before(until, path, &loss) || or_default(report)(context, &loss))
		return KMETA_OK;
	*why = loss;
	why->file = NULL;
	return KMETA_FAILED;
}

/* ---- states ---- */

/* A load reports MISSING_RECORDS only for the option "nearest", which has asked to go on. */
static bool load_may_go_on(void *context, const struct kmeta_finding *finding)
{
	return finding->code == KMETA_MISSING_RECORDS || call_may_go_on(context, finding);
}

enum kmeta_status kmeta_image_load(struct kmeta_image **image, const char *path,
                                   struct kmeta_point point,
                                   const struct kmeta_load_options *options,
                                   struct kmeta_finding *why)
{
	struct kmeta_load_options own;

	if (OPTIONS_TAKE(own, options, why) != KMETA_OK)
		return KMETA_FAILED;
	own.flags |= KMETA_LOAD_REPORT_MISSING;
	if (!own.report)
		own.report = load_may_go_on;
	return state_load(image, path, point, &own, why);
}

enum kmeta_status kmeta_image_add_batch(struct kmeta_image *image, const struct kmeta_batch *batch,
                                        kmeta_report *report, void *context,
                                        struct kmeta_finding *why)
{
	return live_add_batch(image, batch, or_default(report), context, why);
}

enum kmeta_status kmeta_timeline_state(struct kmeta_timeline *timeline, struct kmeta_pages *pages,
                                       struct kmeta_point point, struct kmeta_image **image,
                                       const struct kmeta_reach_options *options,
                                       struct kmeta_finding *why)
{
	struct kmeta_reach_options own;
	enum kmeta_status status = OPTIONS_TAKE(own, options, why);

	own.report = or_default(own.report);
	if (status == KMETA_OK)
		status = timeline_reach(timeline, pages, point, image, &own, why);
	/* Spares the look at the files, since a program may ask for each offset. */
	if (status == KMETA_OK &&
	    (point.kind != KMETA_POINT_OFFSET || (*image)->moment.end_offset < point.value))
		status = check_end(timeline->address, point, own.report, own.context, why);
	if (status != KMETA_OK)
		image_discard(image);
	return status;
}

/* ---- histories and comparisons ---- */

enum kmeta_status kmeta_history(const char *path, const struct kmeta_history_options *options,
                                struct kmeta_history_span *span, struct kmeta_finding *why)
{
	struct kmeta_history_options own;

	*span = (struct kmeta_history_span){ .first_time = -1, .last_time = -1 };
	if (OPTIONS_TAKE(own, options, why) != KMETA_OK)
		return KMETA_FAILED;
	own.report = or_default(own.report);
	own.load_flags |= KMETA_LOAD_REPORT_MISSING;
	return history_replay(path, &own, span, why);
}

enum kmeta_status kmeta_compare_logs(const char *first, const char *second,
                                     const struct kmeta_point *points, kmeta_report *report,
                                     void *context, struct kmeta_logs *logs,
                                     struct kmeta_finding *why)
{
	const char *const paths[] = { first, second };

	if (logs_compare_paths(first, second, points, or_default(report), context, logs, why) !=
	    KMETA_OK)
		return KMETA_FAILED;
	for (size_t i = 0; i < 2; i++)
		if (check_end(paths[i], points ? points[i] : (struct kmeta_point){ 0 }, report,
		              context, why) != KMETA_OK) {
			why->file = paths[i];
			return KMETA_FAILED;
		}
	return KMETA_OK;
}

enum kmeta_status kmeta_story_open(struct kmeta_story **story, const char *path,
                                   const struct kmeta_story_options *options,
                                   struct kmeta_finding *why)
{
	struct kmeta_story_options own;

	if (OPTIONS_TAKE(own, options, why) != KMETA_OK)
		return KMETA_FAILED;
	own.report = or_default(own.report);
	if (!own.parts_count &&
	    check_end(path, own.until, own.report, own.context, why) != KMETA_OK)
		return KMETA_FAILED;
	return story_open(story, path, (struct story_source){ 0 }, &own, why);
}

/* ---- statistics, whose "report" cannot stop the count ---- */

struct stat_guard {
	const char *path;
	struct kmeta_stat_options given;
	struct kmeta_finding harm; /* the first; KMETA_SOUND: none */
};

static bool guard_report(void *context, const struct kmeta_finding *finding)
{
	struct stat_guard *g = context;

	if (g->given.report) {
		g->given.report(g->given.context, finding);
	} else if (g->harm.code == KMETA_SOUND && !call_may_go_on(NULL, finding)) {
		g->harm = *finding;
		finding_detach(&g->harm, g->path);
	}
	return g->harm.code == KMETA_SOUND;
}

static bool guard_progress(void *context, int64_t done, int64_t total)
{
	const struct stat_guard *g = context;

	return g->harm.code == KMETA_SOUND &&
	       (!g->given.progress || g->given.progress(g->given.context, done, total));
}

enum kmeta_status kmeta_stat(struct kmeta_stats **stats, const char *path,
                             const struct kmeta_stat_options *options, struct kmeta_finding *why)
{
	struct stat_guard g = { .path = path };
	struct kmeta_stats *counted = NULL;
	struct kmeta_stat_options own;
	enum kmeta_status status = OPTIONS_TAKE(g.given, options, why);

	own = g.given;
	own.report = guard_report;
	own.progress = guard_progress;
	own.context = &g;
	if (status == KMETA_OK)
		status = stat_chosen(&counted, path, &own, (struct stat_choice){ 0 }, why);
	if (status == KMETA_OK)
		status = check_end(path, own.until, guard_report, &g, why);
	if (g.harm.code != KMETA_SOUND) {
		*why = g.harm;
		status = KMETA_FAILED;
	}
	if (status == KMETA_OK)
		*stats = counted;
	else
		kmeta_stats_free(counted);
	return status;
}
