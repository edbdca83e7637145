/* SPDX-License-Identifier: Apache-2.0 */
/* sentences.c: describes events in English. */
#include <ctype.h>
#include <string.h>

#include "../common/output/brokers_down.h"
#include "cluster/events/events.h"
#include "core/base/buffer.h"
#include "report.h"

static void word_part(struct kmeta_buffer *out, size_t start, int64_t count, const char *one,
                      const char *many)
{
	if (!count)
		return;
	if (out->size > start)
		kmeta_buffer_format(out, ", ");
	output_count(out, count, one, many);
}

/* The same broker or partition may count several times. */
static void word_times(struct kmeta_buffer *out, size_t start, int64_t count, const char *one,
                       const char *many)
{
	if (count < 2)
		word_part(out, start, count, one, one);
	else
		kmeta_buffer_format(out, "%s%s %lld times", out->size > start ? ", " : "", many,
		                    (long long)count);
}

static void word_receivers(struct kmeta_buffer *out, const struct kmeta_effects *effects)
{
	for (size_t i = 0; i < effects->to_count; i++)
		kmeta_buffer_format(out, "%s%d: %lld", i ? ", " : " (", effects->to[i].broker,
		                    (long long)effects->to[i].leaders);
	if (effects->to_others)
		kmeta_buffer_format(out, ", others: %lld", (long long)effects->to_others);
	if (effects->to_count)
		kmeta_buffer_format(out, ")");
}

/* Appends the effects of an event: "71 leaders moved (12: 40, 13: 31), 141 ISRs shrunk". */
static void report_effects(struct kmeta_buffer *out, const struct kmeta_effects *e)
{
	const size_t start = out->size;

	word_part(out, start, e->moved, "leader moved", "leaders moved");
	if (e->moved && !e->found)
		word_receivers(out, e);
	word_part(out, start, e->lost, "partition lost its leader", "partitions lost their leader");
	word_part(out, start, e->found, "partition gained a leader", "partitions gained a leader");
	if (e->found)
		word_receivers(out, e);
	word_part(out, start, e->unclean, "unclean election", "unclean elections");
	word_part(out, start, e->shrunk, "ISR shrunk", "ISRs shrunk");
	word_part(out, start, e->grown, "ISR grown", "ISRs grown");
	if (out->size == start)
		word_part(out, start, e->partitions, "partition", "partitions");
}

void report_duration(struct kmeta_buffer *out, int64_t milliseconds)
{
	enum { SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE };

	if (milliseconds < SECOND / 10)
		kmeta_buffer_format(out, "%lld ms", (long long)milliseconds);
	else if (milliseconds < 10 * SECOND)
		kmeta_buffer_format(out, "%lld.%lld s", (long long)(milliseconds / SECOND),
		                    (long long)(milliseconds % SECOND / 100));
	else if (milliseconds < 10 * MINUTE)
		kmeta_buffer_format(out, "%lld s", (long long)(milliseconds / SECOND));
	else if (milliseconds < HOUR)
		kmeta_buffer_format(out, "%lld min", (long long)(milliseconds / MINUTE));
	else
		kmeta_buffer_format(out, "%lld h %lld min", (long long)(milliseconds / HOUR),
		                    (long long)(milliseconds % HOUR / MINUTE));
}

static void word_brokers(struct kmeta_buffer *out, const struct line *line)
{
	const enum kmeta_cause cause = line->event.cause;
	const bool is_controller = cause == KMETA_CAUSE_CONTROLLER_ELECTED ||
	                           cause == KMETA_CAUSE_CONTROLLER_REGISTERED ||
	                           cause == KMETA_CAUSE_CONTROLLER_UNREGISTERED;

	kmeta_buffer_format(out, "  %s%s ", is_controller ? "controller" : "broker",
	                    line->brokers_count > 1 ? "s" : "");
	for (size_t i = 0; i < line->brokers_count; i++)
		kmeta_buffer_format(out, "%s%d", i ? ", " : "", line->brokers[i]);
	if (line->brokers_count == LINE_BROKERS && line->count > LINE_BROKERS)
		kmeta_buffer_format(out, ", ...");
}

static void word_end(struct kmeta_buffer *out, const struct line *line)
{
	if (line->absences) {
		if (line->back >= 0) {
			kmeta_buffer_format(out, "; back after ");
			report_duration(out, line->back);
			if (line->absences > 1)
				kmeta_buffer_format(out, " at most");
		}
		if (line->away == line->absences && line->absences > 1)
			kmeta_buffer_format(out, "; all still down at the end");
		else if (line->away > 0 && line->absences > 1)
			kmeta_buffer_format(out, "; %lld of %lld still down at the end",
			                    (long long)line->away, (long long)line->absences);
		else if (line->away > 0)
			kmeta_buffer_format(out, "; still down at the end");
	} else if (line->event.cause == KMETA_CAUSE_CONTROLLER_ELECTED && line->event.after >= 0) {
		kmeta_buffer_format(out, "; log writes paused for ");
		report_duration(out, line->event.after);
		if (line->count > 1)
			kmeta_buffer_format(out, " at most");
	}
}

/*
 * Appends the highest numbers of leaderless and under-replicated partitions, unless the effects say
 * the same. Under-replicated ones only if several brokers were away.
 */
static void word_worst(struct kmeta_buffer *out, const struct line *line)
{
	const bool is_leaderless = line->most_leaderless > 0 && line->event.severity == KMETA_ERROR;

	if (is_leaderless && line->most_leaderless != line->event.effects.lost)
		kmeta_buffer_format(out, "; peak: %lld leaderless",
		                    (long long)line->most_leaderless);
	else if (!is_leaderless && line->most_under_replicated > 0 && line->absences > 1)
		kmeta_buffer_format(out, "; peak: %lld under-replicated",
		                    (long long)line->most_under_replicated);
}

/* Appends the number of events in a line, and their duration unless it is short. */
static void word_count(struct kmeta_buffer *out, const struct line *line, bool is_of_topic)
{
	enum { LONG = 10000 };
	const int64_t time = kmeta_time_span(line->event.first_time, line->event.last_time);

	kmeta_buffer_format(out, "%s (%lld events", is_of_topic ? " ..." : "",
	                    (long long)line->count);
	if (time >= LONG) {
		kmeta_buffer_format(out, " in ");
		report_duration(out, time);
	}
	kmeta_buffer_format(out, ")");
}

/* True if neither leaders nor ISRs changed. */
static bool is_minor(const struct kmeta_effects *e)
{
	return !e->moved && !e->lost && !e->found && !e->unclean && !e->shrunk && !e->grown;
}

void report_sentence(struct kmeta_buffer *out, const struct line *line)
{
	const struct kmeta_story_event *e = &line->event;
	const bool is_of_topic =
		!strncmp(line->about, "topics/", 7) || !strncmp(line->about, "configs/", 8);
	const bool is_of_isr =
		e->cause == KMETA_CAUSE_ISR_SHRUNK || e->cause == KMETA_CAUSE_ISR_GROWN;
	/* For many partitions, describe the broker instead. */
	const bool is_of_broker =
		line->brokers_count && (!is_of_topic || (is_of_isr && line->count > 1));

	kmeta_buffer_format(out, "%s", kmeta_cause_name(e->cause));
	if (line->about[0] && !is_of_broker)
		kmeta_buffer_format(out, "  %s", line->about);
	if (line->brokers_count && (is_of_broker || is_of_isr))
		word_brokers(out, line);
	if (line->count > 1)
		/* If there is a description, it is the same for all events. */
		word_count(out, line, is_of_topic && !is_of_broker && !line->detail[0]);
	if (line->detail[0])
		kmeta_buffer_format(out, "  %s", line->detail);
	if (e->effects.partitions && !(e->cause == KMETA_CAUSE_TOPIC_DELETED && line->detail[0])) {
		kmeta_buffer_format(out, ": ");
		report_effects(out, &e->effects);
		if (is_of_broker && is_minor(&e->effects))
			kmeta_buffer_format(out, " changed (same leader and ISR)");
	}
	word_end(out, line);
	word_worst(out, line);
}

void report_amount(struct kmeta_buffer *out, const struct report *r)
{
	output_count(out, r->records, "record", "records");
	kmeta_buffer_format(out, " in ");
	output_count(out, r->events, "event", "events");
	if (r->chosen_events == r->events)
		return;
	kmeta_buffer_format(out, "; the filters match ");
	output_count(out, r->chosen_records, "record", "records");
	kmeta_buffer_format(out, " in ");
	output_count(out, r->chosen_events, "event", "events");
}

void report_gaps(struct kmeta_buffer *out, const struct report *r)
{
	const int64_t from = kmeta_image_partial_from(kmeta_story_image(r->story));

	if (r->complete_from)
		kmeta_buffer_format(out, "; the state is complete from offset %lld onward",
		                    (long long)r->complete_from);
	else if (from >= 0)
		kmeta_buffer_format(out, "; the state before offset %lld is unknown",
		                    (long long)from);
	if (r->gaps)
		kmeta_buffer_format(out, "; the backup has %s at offset %lld",
		                    r->gaps > 1 ? "gaps, the first" : "a gap",
		                    (long long)r->gap_offset);
	if (r->is_broken)
		kmeta_buffer_format(out, "; the log has errors, so the report may be incomplete");
}

/* Appends the sum, and how much of it is the time that still goes on. */
void report_down(struct kmeta_buffer *out, const struct kmeta_downtime_row *row)
{
	report_duration(out, row->milliseconds);
	if (!row->still)
		return;
	if (row->lasting >= row->milliseconds) {
		kmeta_buffer_format(out, ", until the end");
		return;
	}
	kmeta_buffer_format(out, " in total, and affected again at the end");
	if (row->lasting) {
		kmeta_buffer_format(out, " for ");
		report_duration(out, row->lasting);
	}
}

/* ---- the verdict ---- */

enum { MOST_NAMED = 3 };

void report_damage(struct kmeta_buffer *out, const struct kmeta_finding *damage)
{
	kmeta_buffer_format(out, "(%s", kmeta_code_name(damage->code));
	if (damage->position >= 0)
		kmeta_buffer_format(out, " at byte %lld", (long long)damage->position);
	if (damage->offset >= 0)
		kmeta_buffer_format(out, ", offset %lld", (long long)damage->offset);
	kmeta_buffer_format(out, ")");
}

/* Says that the log is damaged, since the report may be incomplete. */
static void word_damage(struct kmeta_buffer *out, const struct report *r)
{
	if (r->common.inputs->text.excerpt_line && r->damage.code != KMETA_CRC_MISMATCH) {
		kmeta_buffer_format(
			out, "The text is only an excerpt, so the report may be incomplete. ");
		return;
	}
	kmeta_buffer_format(out, kmeta_code_severity(r->damage.code) == KMETA_ERROR
	                                 ? "The log is damaged "
	                                 : "A record was not understood ");
	report_damage(out, &r->damage);
	kmeta_buffer_format(out, ", and the report may be incomplete. ");
}

/* Appends the brokers that are down and the partitions that lack replicas at the end. */
static void word_weakness(struct kmeta_buffer *out, const struct report *r)
{
	const size_t down = brokers_down_put(out, kmeta_story_image(r->story), MOST_NAMED);
	struct kmeta_downtime under_minimum;

	kmeta_story_downtime(r->story, KMETA_DOWNTIME_UNDER_MIN_ISR, &under_minimum);
	if (down)
		kmeta_buffer_format(out, down > 1 ? " are down" : " is down");
	if (down && r->after.under_replicated)
		kmeta_buffer_format(out, under_minimum.still ? ", " : ", and ");
	if (r->after.under_replicated)
		output_count(out, r->after.under_replicated, "partition is under-replicated",
		             "partitions are under-replicated");
	if (!under_minimum.still)
		return;
	kmeta_buffer_format(out, out->size ? ", and " : "");
	output_count(out, under_minimum.still, "partition is below its minimum ISR",
	             "partitions are below their minimum ISR");
}

/* Appends how many partitions have no leader at the end, and what else is still wrong. */
static void word_last_state(struct kmeta_buffer *out, const struct report *r,
                            struct kmeta_bytes weakness)
{
	const bool has_leaders = !r->after.leaderless && !r->offline_after;

	kmeta_buffer_format(out, "; at the end ");
	if (r->after.leaderless) {
		output_count(out, r->after.leaderless, "partition has", "partitions have");
		kmeta_buffer_format(out, " no leader");
	}
	if (r->offline_after) {
		kmeta_buffer_format(out, r->after.leaderless ? ", and " : "");
		output_count(out, r->offline_after, "partition has", "partitions have");
		kmeta_buffer_format(out, " an offline leader");
	}
	if (has_leaders)
		kmeta_buffer_format(out, r->unknown_after >> TOTAL_LEADERLESS & 1
		                                 ? "there are no known leaderless partitions"
		                                 : "every partition has a leader");
	if (weakness.size)
		kmeta_buffer_format(out, has_leaders ? ", but " : "; ");
	kmeta_buffer_add(out, weakness.data, weakness.size);
}

/* Appends "broker 2 fell out of sync", or only the number if there are many. */
static void word_culprits(struct kmeta_buffer *out, size_t start, const char *noun,
                          const struct node_set *culprits, const char *one, const char *many)
{
	const size_t count = node_set_count(culprits);

	if (!count)
		return;
	buffer_text(out, out->size > start ? ", " : "");
	if (count > MOST_NAMED)
		buffer_format(out, "%zu %ss", count, noun);
	else
		node_set_put(out, noun, culprits);
	buffer_format(out, " %s", count > 1 ? many : one);
}

/* Some keep partitions on shared storage, where any broker can lead without a loss. */
static bool may_be_other_distribution(const struct report *r)
{
	const struct kmeta_image *image = kmeta_story_image(r->story);

	return r->has_unknown_record || image->has_other_level || image->has_unknown_tags;
}

static void word_failures(struct kmeta_buffer *out, size_t start, const struct report *r)
{
	const int64_t *of = r->of_cause;
	const struct story_harm *harm = story_harm(r->story);

	word_times(out, start, harm->losses, "partition may have lost records",
	           "partitions may have lost records");
	word_times(out, start, harm->has_storm ? of[KMETA_CAUSE_CONTROLLER_ELECTED] : 0,
	           "controller was elected", "a controller was elected");
	word_times(out, start, of[KMETA_CAUSE_BROKER_FENCED], "broker was fenced",
	           "brokers were fenced");
	word_times(out, start, harm->crashes, "broker crashed", "brokers crashed");
	word_part(out, start, of[KMETA_CAUSE_DIRECTORY_LOST], "log directory was lost",
	          "log directories were lost");
	word_part(out, start, r->unclean, "election was unclean", "elections were unclean");
	word_times(out, start, r->lost, "partition lost its leader",
	           "partitions lost their leader");
	word_times(out, start, r->shutdowns, "broker shut down", "brokers shut down");
	word_part(out, start, of[KMETA_CAUSE_OTHER], "event is of an unknown kind",
	          "events are of an unknown kind");
	word_culprits(out, start, "leader", &harm->leaders, "lost its in-sync followers",
	              "lost their in-sync followers");
	word_culprits(out, start, "broker", &harm->followers, "fell out of sync",
	              "fell out of sync");
	if (!node_set_count(&harm->leaders) && !node_set_count(&harm->followers))
		word_times(out, start, harm->drops, "replica fell out of sync",
		           "replicas fell out of sync");
}

/* The end of the verdict counts the partitions that are still down. */
static void word_downtimes(struct kmeta_buffer *out, size_t start, const struct report *r)
{
	struct kmeta_downtime d;

	kmeta_story_downtime(r->story, KMETA_DOWNTIME_LEADERLESS, &d);
	if (!r->lost && d.partitions > d.still)
		word_part(out, start, d.partitions, "partition was without a leader",
		          "partitions were without a leader");
	kmeta_story_downtime(r->story, KMETA_DOWNTIME_UNDER_MIN_ISR, &d);
	if (d.partitions > d.still || (out->size == start && !r->after.leaderless))
		word_part(out, start, d.partitions, "partition was below min.insync.replicas",
		          "partitions were below min.insync.replicas");
}

#define NO_FAILURE ": no broker was fenced, no partition lost its leader"

static const char *calm_verdict(const struct report *r)
{
	enum { HIDING = 1 << TOTAL_LEADERLESS | 1 << TOTAL_UNDER_REPLICATED | 1 << TOTAL_FENCED };

	if (r->is_broken || r->gaps)
		return "No problems in the readable part" NO_FAILURE;
	/* An unknown min.insync.replicas matters only for a partition that lacks a replica. */
	if (r->unknown_before & HIDING || (r->unknown_before && r->before.under_replicated))
		return "No failures in the known part of the state";
	return r->after.leaderless || r->offline_after ? "Nothing more went wrong" NO_FAILURE
	                                               : "Nothing went wrong" NO_FAILURE;
}

static void word_events(struct kmeta_buffer *out, const struct report *r)
{
	const struct story_harm *harm = story_harm(r->story);
	size_t start;

	if (r->common.terms.count && r->format != REPORT_JSON)
		kmeta_buffer_format(out, "Cluster-wide: ");
	start = out->size;
	word_failures(out, start, r);
	word_downtimes(out, start, r);
	if (harm->doubts)
		buffer_format(out, "%sdata loss cannot be ruled out",
		              out->size > start ? ", " : "");
	if ((harm->losses || r->unclean) && may_be_other_distribution(r))
		buffer_text(out, " (data loss assumes Apache Kafka's replication)");
	if (out->size == start)
		buffer_text(out, calm_verdict(r));
	if (!out->failed)
		out->at[start] = (char)toupper((unsigned char)out->at[start]);
}

void report_verdict(struct kmeta_buffer *out, const struct report *r)
{
	struct kmeta_buffer weakness = { 0 };
	bool is_wrong;

	word_weakness(&weakness, r);
	is_wrong = weakness.size || r->after.leaderless || r->offline_after;
	if (r->is_broken)
		word_damage(out, r);
	if (r->events)
		word_events(out, r);
	else
		kmeta_buffer_format(out, "There is no event to report");
	if (r->events || is_wrong)
		word_last_state(out, r, kmeta_buffer_bytes(&weakness));
	kmeta_buffer_format(out, ".");
	out->failed |= !buffer_close(&weakness);
}
