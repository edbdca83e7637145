/* SPDX-License-Identifier: Apache-2.0 */
/* event_sentence.c: describes a line of events in English. */
#include <stdio.h>
#include <string.h>

#include "cluster/episodes/event_lines.h"
#include "core/base/buffer.h"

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

/* True if the line may have several changes of one partition. */
static bool may_repeat_partitions(const struct event_line *line)
{
	const enum kmeta_cause cause = line->event.cause;

	return cause == KMETA_CAUSE_DIRECTORIES_ASSIGNED ||
	       (line->count > 1 &&
	        (cause < KMETA_CAUSE_TOPIC_MADE || cause > KMETA_CAUSE_TOPIC_DELETED));
}

/* Appends the effects of a line: "71 leaders moved (12: 40, 13: 31), 141 ISRs shrunk". */
static void word_effects(struct kmeta_buffer *out, const struct event_line *line)
{
	const struct kmeta_effects *e = &line->event.effects;
	/* With one event for each broker, a partition loses or gains its leader only once. */
	const bool repeats = line->count > 1 && line->count > (int64_t)line->brokers_count;
	const size_t start = out->size;

	names_list_count(out, start, e->moved, "leader moved", "leaders moved");
	if (e->moved && !e->found)
		word_receivers(out, e);
	names_list_count(out, start, e->lost, repeats ? "leader lost" : "partition lost its leader",
	                 repeats ? "leaders lost" : "partitions lost their leader");
	names_list_count(out, start, e->found,
	                 repeats ? "leader elected" : "partition gained a leader",
	                 repeats ? "leaders elected" : "partitions gained a leader");
	if (e->found)
		word_receivers(out, e);
	names_list_count(out, start, e->unclean, "unclean election", "unclean elections");
	names_list_count(out, start, e->shrunk, "ISR shrunk", "ISRs shrunk");
	names_list_count(out, start, e->grown, "ISR grown", "ISRs grown");
	if (out->size > start)
		return;
	if (may_repeat_partitions(line))
		names_put_count(out, e->partitions, "partition change", "partition changes");
	else
		names_put_count(out, e->partitions, "partition", "partitions");
}

struct form_text duration_text(int64_t milliseconds, unsigned flags)
{
	enum { SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE };
	const long long ms = milliseconds, unit = ms >= HOUR ? MINUTE : ms >= SECOND ? SECOND : 1;
	struct form_text text;

	if (flags & SHOW_FORMS)
		return form_duration(ms - ms % unit);
	if (ms < SECOND / 10)
		snprintf(text.at, sizeof(text.at), "%lld ms", ms);
	else if (ms < 10 * SECOND)
		snprintf(text.at, sizeof(text.at), "%lld.%lld s", ms / SECOND, ms % SECOND / 100);
	else if (ms < 10 * MINUTE)
		snprintf(text.at, sizeof(text.at), "%lld s", ms / SECOND);
	else if (ms < HOUR)
		snprintf(text.at, sizeof(text.at), "%lld min", ms / MINUTE);
	else
		snprintf(text.at, sizeof(text.at), "%lld h %lld min", ms / HOUR,
		         ms % HOUR / MINUTE);
	return text;
}

void duration_put(struct kmeta_buffer *out, int64_t milliseconds, struct time_doubt doubt,
                  unsigned flags)
{
	if (!doubt.is_least) {
		buffer_format(out, "%s%s", doubt.lead ? "up to " : "",
		              duration_text(time_sum(milliseconds, doubt.lead), flags).at);
		return;
	}
	buffer_format(out, "at least %s", duration_text(milliseconds, flags).at);
	if (doubt.lead)
		buffer_format(out, " (plus up to %s in gaps of the log)",
		              duration_text(doubt.lead, flags).at);
}

static void word_brokers(struct kmeta_buffer *out, const struct event_line *line)
{
	const enum kmeta_cause cause = line->event.cause;
	const bool is_controller = cause == KMETA_CAUSE_CONTROLLER_ELECTED ||
	                           cause == KMETA_CAUSE_CONTROLLER_REGISTERED ||
	                           cause == KMETA_CAUSE_CONTROLLER_UNREGISTERED;

	kmeta_buffer_format(out, "  %s%s ", is_controller ? "controller" : "broker",
	                    line->brokers_count > 1 ? "s" : "");
	for (size_t i = 0; i < line->brokers_count; i++)
		kmeta_buffer_format(out, "%s%d", i ? ", " : "", line->brokers[i]);
	buffer_text(out, line->has_unlisted ? ", ..." : "");
}

static void word_entities(struct kmeta_buffer *out, const struct event_line *line)
{
	buffer_format(out, "  %s", line->about);
	for (size_t i = 0; i < LINE_OTHERS && line->others[i]; i++)
		buffer_format(out, ", %s", line->others[i]);
	buffer_text(out, line->has_unnamed ? ", ..." : "");
}

static void word_return(struct kmeta_buffer *out, const struct event_line *line, unsigned flags)
{
	const bool is_fencing = line->event.cause == KMETA_CAUSE_BROKER_FENCED;
	const struct time_doubt doubt = { line->lead, is_fencing && !line->lead };

	buffer_text(out, doubt.is_least && line->absences > 1 ? "; the slowest was back after "
	                                                      : "; back after ");
	duration_put(out, line->back, doubt, flags);
	buffer_text(out, !is_fencing && line->absences > 1 ? " at most" : "");
}

static void word_still_down(struct kmeta_buffer *out, const struct event_line *line)
{
	buffer_text(out, "; ");
	if (line->absences > 1 && line->away == line->absences)
		buffer_text(out, "all ");
	else if (line->absences > 1)
		buffer_format(out, "%lld of %lld ", (long long)line->away,
		              (long long)line->absences);
	buffer_format(out, "still down %s",
	              line->precedes_hole ? "before the missing records" : "at the end");
}

static void word_end(struct kmeta_buffer *out, const struct event_line *line, unsigned flags)
{
	if (line->absences) {
		if (line->back >= 0)
			word_return(out, line, flags);
		if (line->away > 0)
			word_still_down(out, line);
	} else if (line->event.cause == KMETA_CAUSE_CONTROLLER_ELECTED && line->event.after >= 0) {
		buffer_format(out, "; log writes paused for %s%s",
		              duration_text(line->event.after, flags).at,
		              line->count > 1 ? " at most" : "");
	}
}

/*
 * Appends the highest numbers of leaderless and under-replicated partitions, unless the effects say
 * the same. Under-replicated ones only if several brokers were away.
 */
static void word_worst(struct kmeta_buffer *out, const struct event_line *line)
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
static void word_count(struct kmeta_buffer *out, const struct event_line *line, unsigned flags)
{
	enum { LONG = 10000 };
	const int64_t time = kmeta_time_span(line->event.first_time, line->event.last_time);

	kmeta_buffer_format(out, " (%lld events", (long long)line->count);
	if (time >= LONG)
		buffer_format(out, " in %s", duration_text(time, flags).at);
	kmeta_buffer_format(out, ")");
}

/* True if neither leaders nor ISRs changed. */
static bool is_minor(const struct kmeta_effects *e)
{
	return !e->moved && !e->lost && !e->found && !e->unclean && !e->shrunk && !e->grown;
}

/* The names of the causes are for programs, and some are not the usual terms. */
static void word_cause(struct kmeta_buffer *out, enum kmeta_cause cause, unsigned flags)
{
	static const char *const terms[KMETA_CAUSE_COUNT] = {
		[KMETA_CAUSE_BROKER_SILENT] = "heartbeats timed out",
		[KMETA_CAUSE_KRAFT_VERSION] = "kraft.version set",
		[KMETA_CAUSE_LEADERS_PREFERRED] = "preferred leaders elected",
		[KMETA_CAUSE_ISR_SHRUNK] = "ISR shrunk",
		[KMETA_CAUSE_ISR_GROWN] = "ISR expanded",
		[KMETA_CAUSE_ISR_CHANGED] = "ISR changed",
		[KMETA_CAUSE_RECOVERED] = "leaders recovered",
		[KMETA_CAUSE_REASSIGNMENT_BEGUN] = "reassignment started",
		[KMETA_CAUSE_REASSIGNMENT_DONE] = "reassignment completed",
		[KMETA_CAUSE_ELR_CHANGED] = "ELR changed",
		[KMETA_CAUSE_ELR_CLEARED] = "ELR cleared",
		[KMETA_CAUSE_TOPIC_MADE] = "topic created",
		[KMETA_CAUSE_TOPIC_MADE_AGAIN] = "topic recreated",
		[KMETA_CAUSE_TOPIC_GROWN] = "partitions added",
		[KMETA_CAUSE_SETTING] = "config",
		[KMETA_CAUSE_ACL_ADDED] = "ACL added",
		[KMETA_CAUSE_ACL_REMOVED] = "ACL removed",
		[KMETA_CAUSE_SCRAM_SET] = "SCRAM credential set",
		[KMETA_CAUSE_SCRAM_REMOVED] = "SCRAM credential removed",
		[KMETA_CAUSE_PRODUCER_IDS] = "producer IDs",
		[KMETA_CAUSE_NO_OP] = "no-op",
	};

	if (flags & SHOW_FORMS && terms[cause])
		buffer_text(out, terms[cause]);
	else
		for (const char *at = kmeta_cause_name(cause); *at; at++)
			buffer_char(out, *at == '-' && flags & SHOW_FORMS ? ' ' : *at);
}

void line_put(struct kmeta_buffer *out, const struct event_line *line, unsigned flags)
{
	const struct kmeta_story_event *e = &line->event;
	const bool is_of_topic =
		!strncmp(line->about, "topics/", 7) || !strncmp(line->about, "configs/", 8);
	const bool is_of_isr =
		e->cause == KMETA_CAUSE_ISR_SHRUNK || e->cause == KMETA_CAUSE_ISR_GROWN;
	const bool counts_partitions =
		e->cause == KMETA_CAUSE_TOPIC_DELETED || e->cause == KMETA_CAUSE_TOPIC_GROWN;
	/* For many partitions, describe the broker instead. */
	const bool is_of_broker =
		line->brokers_count && (!is_of_topic || (is_of_isr && line->count > 1));

	word_cause(out, e->cause, flags);
	if (line->about[0] && !is_of_broker)
		word_entities(out, line);
	if (line->brokers_count && (is_of_broker || is_of_isr))
		word_brokers(out, line);
	if (line->count > 1)
		word_count(out, line, flags);
	if (line->detail[0])
		kmeta_buffer_format(out, "  %s", line->detail);
	if (line->acl.operations) {
		buffer_text(out, "  ");
		acl_rule_put(out, &line->acl);
	}
	if (e->effects.partitions && !(counts_partitions && line->detail[0])) {
		kmeta_buffer_format(out, ": ");
		word_effects(out, line);
		if (is_of_broker && is_minor(&e->effects))
			buffer_format(out, "%s (same leader and ISR)",
			              may_repeat_partitions(line) ? "" : " changed");
		if (e->cause == KMETA_CAUSE_TOPIC_GROWN)
			buffer_text(out, " added");
	}
	word_end(out, line, flags);
	word_worst(out, line);
}
