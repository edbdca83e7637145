/* SPDX-License-Identifier: Apache-2.0 */
/* draft_text.c: describes an episode in one line: who, what happened, and what it cost. */
#include "cluster/episodes/draft.h"
#include "core/base/buffer.h"
#include "core/print/text_strings.h"

static void put_span(struct kmeta_buffer *out, const char *before, int64_t milliseconds)
{
	if (milliseconds >= SECOND)
		buffer_format(out, "%s%s", before, duration_text(milliseconds, SHOW_FORMS).at);
}

static void put_repeats(struct kmeta_buffer *out, int64_t times)
{
	if (times > 1)
		buffer_format(out, " %lld times", (long long)times);
}

static void put_counted(struct kmeta_buffer *out, int64_t count, const char *one, const char *many)
{
	if (!count)
		return;
	buffer_text(out, "; ");
	names_put_count(out, count, one, many);
}

/* Appends "brokers 1 and 2", or "12 brokers (1, 2, 3, ...)". */
static void put_nodes_or_count(struct kmeta_buffer *out, const char *noun,
                               const struct node_set *set)
{
	const int32_t *ids = node_set_ids(set);

	if (node_set_count(set) <= 2 * NAMED)
		node_set_put(out, noun, set);
	else
		buffer_format(out, "%zu %ss (%d, %d, %d, ...)", node_set_count(set), noun, ids[0],
		              ids[1], ids[2]);
	out->failed |= set->ids.failed;
}

/* ---- incidents ---- */

static void put_return(struct kmeta_buffer *out, const struct draft *d)
{
	const bool is_one = node_set_count(&d->brokers) == 1;

	put_span(out, d->count > 1 ? "; down for up to " : "; down for ", d->longest_absence);
	if (d->slowest >= d->longest_absence + SECOND && !is_one)
		buffer_format(out, "; slowest: broker %d,", d->slowest_broker);
	if (d->slowest >= d->longest_absence + SECOND)
		put_span(out, is_one ? "; in sync after " : " in sync after ", d->slowest);
	if (d->down && d->down < d->count && !is_one)
		put_counted(out, d->down, "broker is still down", "brokers are still down");
	else if (d->down)
		buffer_text(out, "; still down");
}

static void put_restart(struct kmeta_buffer *out, const struct draft *d)
{
	const int64_t brokers = (int64_t)node_set_count(&d->brokers);
	const bool is_rolling = brokers > 1 && d->most_down == 1;

	buffer_text(out, is_rolling ? "rolling restart of " : "");
	put_nodes_or_count(out, "broker", &d->brokers);
	buffer_text(out, is_rolling ? "" : d->down == d->count ? " shut down" : " restarted");
	if (brokers == 1)
		put_repeats(out, d->count);
	else if (d->count > brokers)
		put_counted(out, d->count, "shutdown", "shutdowns");
	if (d->most_down > 1 && d->down < d->count)
		buffer_format(out, "; up to %lld down at once", (long long)d->most_down);
	put_return(out, d);
}

static void put_outage(struct kmeta_buffer *out, const struct draft *d)
{
	const size_t brokers = node_set_count(&d->brokers);

	if (!d->is_whole_rack)
		put_nodes_or_count(out, "broker", &d->brokers);
	if (d->name.size)
		buffer_format(out, "%srack %.*s", d->is_whole_rack ? "" : " of ", (int)d->name.size,
		              d->name.at);
	if (d->is_whole_rack)
		buffer_format(out, " (%zu brokers)", brokers);
	buffer_text(out, !d->crashes             ? " fenced"
	                 : d->crashes < d->count ? " fenced or crashed"
	                                         : " crashed");
	put_repeats(out, d->count > (int64_t)brokers ? d->count : 0);
	if (d->count == 1 && d->detail.size)
		buffer_format(out, " (%.*s)", (int)d->detail.size, d->detail.at);
	put_return(out, d);
}

static void put_directory(struct kmeta_buffer *out, const struct draft *d)
{
	put_nodes_or_count(out, "broker", &d->brokers);
	buffer_text(out, " lost a log directory");
}

static void put_lag(struct kmeta_buffer *out, const struct draft *d)
{
	const size_t leaders = node_set_count(&d->others), followers = node_set_count(&d->brokers);

	if (leaders) {
		put_nodes_or_count(out, "leader", &d->others);
		buffer_format(out, " lost %s in-sync followers", leaders > 1 ? "their" : "its");
	}
	if (followers) {
		buffer_text(out, leaders ? ", and " : "");
		put_nodes_or_count(out, "broker", &d->brokers);
		buffer_text(out, " fell out of sync");
	}
	if (!leaders && !followers)
		buffer_text(out, d->has_unknown ? "ISRs changed (previous values unknown)"
		                                : "replicas fell out of sync");
	put_repeats(out, d->count);
}

static void put_partitions_of_topic(struct kmeta_buffer *out, int64_t count,
                                    struct kmeta_bytes topic)
{
	names_put_count(out, count, "partition", "partitions");
	if (!topic.size)
		return;
	buffer_text(out, " of topic ");
	text_string(out, topic);
}

/* True if some broker has both gained and lost replicas. */
static bool is_shuffle(const struct draft *d)
{
	for (size_t i = 0; i < node_set_count(&d->brokers); i++)
		if (node_set_has(&d->others, node_set_ids(&d->brokers)[i]))
			return true;
	return false;
}

static void put_rebalance(struct kmeta_buffer *out, const struct draft *d)
{
	if (d->count) {
		put_partitions_of_topic(out, d->count, kmeta_buffer_bytes(&d->detail));
		buffer_text(out,
		            d->cancelled == d->count ? ": reassignment cancelled" : " reassigned");
	} else {
		buffer_text(out, "replication throttles changed");
	}
	if (d->cancelled < d->count && node_set_count(&d->brokers)) {
		buffer_text(out, " to ");
		put_nodes_or_count(out, "broker", &d->brokers);
	}
	if (d->cancelled < d->count && node_set_count(&d->others) && !is_shuffle(d)) {
		buffer_text(out, node_set_count(&d->brokers) ? " from " : " away from ");
		put_nodes_or_count(out, "broker", &d->others);
	}
	put_counted(out, d->cancelled < d->count ? d->cancelled : 0, "was cancelled",
	            "were cancelled");
	put_counted(out, d->episode.is_ongoing ? d->open : 0, "is still moving",
	            "are still moving");
	put_counted(out, (int64_t)d->names.table.count, "throttle config was not removed",
	            "throttle configs were not removed");
}

static void put_election_series(struct kmeta_buffer *out, const struct draft *d)
{
	if (d->count > 1)
		buffer_format(out, "%lld controller elections; last leader: controller %d",
		              (long long)d->count, d->leader);
	else
		buffer_format(out, "controller %d elected", d->leader);
	put_span(out, d->count > 1 ? "; log writes paused for up to " : "; log writes paused for ",
	         d->longest_absence);
}

/* ---- changes ---- */

static void put_acls(struct kmeta_buffer *out, const struct draft *d)
{
	names_put_count(out, d->count, "ACL", "ACLs");
	buffer_text(out, d->cause == KMETA_CAUSE_ACL_ADDED ? " added" : " removed");
	if (!d->rules->operations)
		buffer_text(out, " (content unknown)");
	if (d->has_more_rules && d->names.table.count > 1)
		buffer_format(out, " for %zu principals", d->names.table.count);
	for (size_t i = 0; i < (d->has_more_rules ? 1 : NAMED) && d->rules[i].operations; i++) {
		buffer_text(out, i ? "; " : d->has_more_rules ? ", such as " : ": ");
		acl_rule_put(out, &d->rules[i]);
	}
}

/* The names of many follow the change, which a narrow screen would otherwise cut off. */
static void put_changed_entities(struct kmeta_buffer *out, const struct draft *d)
{
	const size_t count = d->names.table.count;

	if (count > NAMED)
		buffer_format(out, "%zu ", count);
	buffer_add(out, d->key.at, d->noun_size);
	buffer_text(out, count > 1 && d->key.at[d->noun_size - 1] != 's' ? "s" : "");
	if (count <= NAMED) {
		buffer_char(out, ' ');
		buffer_append(out, &d->shown);
	}
	buffer_text(out, ": ");
}

static void put_deed(struct kmeta_buffer *out, const struct draft *d)
{
	if (d->cause == KMETA_CAUSE_ACL_ADDED || d->cause == KMETA_CAUSE_ACL_REMOVED) {
		put_acls(out, d);
		return;
	}
	if (d->noun_size) {
		put_changed_entities(out, d);
	} else if (d->partitions) {
		put_partitions_of_topic(out, d->partitions,
		                        d->names.table.count == 1 ? kmeta_buffer_bytes(&d->name)
		                                                  : (struct kmeta_bytes){ 0 });
		buffer_text(out, ": ");
	}
	if (d->detail.size)
		buffer_append(out, &d->detail);
	else
		buffer_add(out, d->key.at + d->noun_size, d->key.size - d->noun_size);
	if (d->is_undone)
		put_span(out, "; deleted after ",
		         kmeta_time_span(d->episode.first_time, d->end_time));
	if (d->is_undone && kmeta_time_span(d->episode.first_time, d->end_time) < SECOND)
		buffer_text(out, "; deleted at once");
	if (!d->partitions && d->count > (int64_t)d->names.table.count)
		buffer_format(out, " (%lld times in all)", (long long)d->count);
	if (d->noun_size && d->names.table.count > NAMED)
		buffer_format(out, "; %.*s and %zu more", (int)d->shown.size, d->shown.at,
		              d->names.table.count - NAMED);
}

static void put_rest(struct kmeta_buffer *out, const struct draft *d)
{
	buffer_format(out, "%lld more events are not summarized; choose a shorter range",
	              (long long)d->chosen_events);
}

static void put_routine(struct kmeta_buffer *out, const struct draft *d)
{
	static const char *const nouns[ROUTINES][2] = {
		[ROUTINE_TOPICS] = { "short-lived topic", "short-lived topics" },
		[ROUTINE_UNCHANGED] = { "write that changed nothing",
		                        "writes that changed nothing" },
		[ROUTINE_ACLS] = { "ACL recreated unchanged", "ACLs recreated unchanged" },
		[ROUTINE_LAGS] = { "brief ISR shrink", "brief ISR shrinks" },
		[ROUTINE_PARTITIONS] = { "minor partition update", "minor partition updates" },
		[ROUTINE_PRODUCER_IDS] = { "producer ID block", "producer ID blocks" },
		[ROUTINE_NO_OPS] = { "no-op", "no-ops" },
	};

	names_put_count(out, d->count, nouns[d->routine][0], nouns[d->routine][1]);
	if (d->name.size)
		buffer_format(out, " (%.*s*)", (int)d->name.size, d->name.at);
}

/* ---- the cost ---- */

static void put_gauge(struct kmeta_buffer *out, const struct draft *d, int64_t count, size_t gauge)
{
	static const char *const states[GAUGES] = { "offline", "below min.insync.replicas",
		                                    "under-replicated" };

	if (!count)
		return;
	buffer_text(out, d->is_bound ? "; at least " : "; ");
	names_put_count(out, count, "partition", "partitions");
	buffer_format(out, " %s", states[gauge]);
	if (gauge != GAUGE_UNDER_REPLICATED)
		put_span(out, " for ", d->gauges[gauge].milliseconds);
}

/* A restart is expected to leave partitions under-replicated. */
static void put_cost(struct kmeta_buffer *out, const struct draft *d)
{
	const bool is_said =
		d->cause == KMETA_CAUSE_UNCLEAN_ELECTION && d->loss == RECORDS_OF_DOUBTED_LEADER;
	const int64_t offline = d->gauges[GAUGE_OFFLINE].peak,
		      below = d->gauges[GAUGE_BELOW_MINIMUM].peak,
		      under = d->gauges[GAUGE_UNDER_REPLICATED].peak;

	put_gauge(out, d, offline ? offline : d->lost_leaders, GAUGE_OFFLINE);
	put_gauge(out, d, below > offline ? below : 0, GAUGE_BELOW_MINIMUM);
	put_gauge(out, d, d->kind != DRAFT_RESTART && under > below ? under : 0,
	          GAUGE_UNDER_REPLICATED);
	put_counted(out, d->kind == DRAFT_OUTAGE ? 0 : d->crashes, "broker crashed",
	            "brokers crashed");
	put_counted(out, d->kind == DRAFT_REST ? d->episode.events[KMETA_CAUSE_DIRECTORY_LOST] : 0,
	            "log directory lost", "log directories lost");
	put_counted(out, d->unclean, "unclean election", "unclean elections");
	put_counted(out, d->emptied, "partition lost its records with a log directory",
	            "partitions lost their records with a log directory");
	if (d->loss && d->loss != RECORDS_OF_EMPTY_BROKER && !is_said)
		buffer_text(out, d->loss == RECORDS_UNKNOWN ? "; data loss cannot be ruled out"
		                                            : "; records may be lost");
}

void draft_describe(struct episodes *s, struct draft *d)
{
	static const struct {
		const char *name;
		void (*put)(struct kmeta_buffer *out, const struct draft *d);
	} kinds[] = {
		[DRAFT_RESTART] = { "restart", put_restart },
		[DRAFT_OUTAGE] = { "outage", put_outage },
		[DRAFT_DIRECTORY] = { "directory", put_directory },
		[DRAFT_LAG] = { "lag", put_lag },
		[DRAFT_REBALANCE] = { "rebalance", put_rebalance },
		[DRAFT_ELECTIONS] = { "elections", put_election_series },
		[DRAFT_CHANGE] = { "change", put_deed },
		[DRAFT_REST] = { "rest", put_rest },
		[DRAFT_ROUTINE] = { "routine", put_routine },
	};
	struct episode *e = &d->episode;

	s->failed |= d->key.failed || d->name.failed || d->detail.failed || d->names.failed;
	if (s->failed)
		return;
	e->kind = kinds[d->kind].name;
	kinds[d->kind].put(&e->text, d);
	put_cost(&e->text, d);
	s->failed |= e->text.failed || e->lines.failed;
}
