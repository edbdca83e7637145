/* SPDX-License-Identifier: Apache-2.0 */
/* json.c: prints each event as a line of JSON, and a summary at the end. */
#include "core/print/scalar.h"
#include "report.h"

static void end_object(struct report *r)
{
	struct kmeta_buffer *out = &r->common.out.buffer;

	if (r->clusters > 1 && !out->failed) {
		out->size--; /* remove the closing brace */
		member_text(out, "address", r->common.address);
		kmeta_buffer_add(out, "}", 1);
	}
	kmeta_buffer_add(out, "\n", 1);
}

void report_json_event(struct report *r, const struct kmeta_story_event *e)
{
	kmeta_event_json(&r->common.out.buffer, e);
	end_object(r);
}

void report_json_episodes(struct report *r)
{
	for (size_t n = 0; r->has_summary && episodes_at(r->episodes, n); n++) {
		episode_put_json(&r->common.out.buffer, episodes_at(r->episodes, n));
		end_object(r);
	}
}

static void member_damage(struct kmeta_buffer *out, const struct kmeta_finding *damage)
{
	kmeta_buffer_format(out, ",\"damage\":{\"code\":\"%s\"", kmeta_code_name(damage->code));
	member_known(out, "position", damage->position);
	member_known(out, "offset", damage->offset);
	kmeta_buffer_format(out, "}");
}

static void member_copy(struct kmeta_buffer *out, const struct kmeta_merge_copy *copy)
{
	if (copy->first >= 0) {
		member_number(out, "firstOffset", copy->first);
		member_number(out, "lastOffset", copy->last);
	}
	member_known(out, "differsFrom", copy->differs_from);
	if (copy->damage.code != KMETA_SOUND)
		member_damage(out, &copy->damage);
}

static void member_nodes(struct kmeta_buffer *out, const struct story_log *log)
{
	if (*log->nodes[0].cluster_id)
		member_text(out, "cluster", log->nodes[0].cluster_id);
	kmeta_buffer_format(out, ",\"nodes\":[");
	for (size_t i = 0; i < log->nodes_count; i++) {
		const struct node_log *node = &log->nodes[i];

		kmeta_buffer_format(out, "%s{\"address\":", i ? "," : "");
		kmeta_string_json(out, node->input->address);
		member_known(out, "node", node->id);
		if (node->copy)
			member_copy(out, node->copy);
		kmeta_buffer_format(out, "}");
	}
	kmeta_buffer_format(out, "]");
}

static void member_counts(struct kmeta_buffer *out, const char *key,
                          const struct kmeta_story_counts *c, int64_t offline, unsigned unknown)
{
	static const char *const keys[STATE_TOTALS] = {
		[TOTAL_TOPICS] = "topics",         [TOTAL_PARTITIONS] = "partitions",
		[TOTAL_LEADERLESS] = "leaderless", [TOTAL_UNDER_REPLICATED] = "underReplicated",
		[TOTAL_BROKERS] = "brokers",       [TOTAL_FENCED] = "fenced",
		[TOTAL_OFFLINE] = "offline"
	};
	size_t listed = 0;

	kmeta_buffer_format(out, ",\"%s\":{\"brokers\":%lld", key, (long long)c->brokers);
	member_number(out, "fenced", c->fenced);
	member_number(out, "topics", c->topics);
	member_number(out, "partitions", c->partitions);
	member_number(out, "leaderless", c->leaderless);
	member_number(out, "offline", offline);
	member_number(out, "underReplicated", c->under_replicated);
	for (size_t i = 0; i < STATE_TOTALS; i++)
		if (keys[i] && unknown >> i & 1)
			kmeta_buffer_format(out, "%s\"%s\"", listed++ ? "," : ",\"unknown\":[",
			                    keys[i]);
	kmeta_buffer_format(out, listed ? "]}" : "}");
}

static void member_downtime(struct report *r, const char *key, enum kmeta_downtime_kind kind)
{
	struct kmeta_buffer *out = &r->common.out.buffer;
	struct kmeta_downtime d;

	kmeta_story_downtime(r->story, kind, &d);
	kmeta_buffer_format(out, ",\"%s\":{\"partitions\":%lld", key, (long long)d.partitions);
	member_number(out, "still", d.still);
	member_number(out, "milliseconds", d.total);
	if (report_downtime_is_bound(r, kind))
		kmeta_buffer_format(out, ",\"unknown\":[\"partitions\",\"milliseconds\"]");
	else if (episodes_outcome(r->episodes)->figures[kind].is_bound)
		buffer_text(out, ",\"unknown\":[\"milliseconds\"]");
	kmeta_buffer_format(out, ",\"worst\":[");
	for (size_t i = 0; i < d.worst_count; i++) {
		kmeta_buffer_format(out, "%s{\"topic\":", i ? "," : "");
		kmeta_topic_json(out, &(struct kmeta_topic_count){ .name = d.worst[i].name });
		kmeta_buffer_format(out, ",\"partition\":%d,\"milliseconds\":%lld,\"still\":%s",
		                    d.worst[i].partition, (long long)d.worst[i].milliseconds,
		                    d.worst[i].still ? "true" : "false");
		member_number(out, "lasting", d.worst[i].lasting);
		kmeta_buffer_format(out, "}");
	}
	kmeta_buffer_format(out, "]}");
}

static void member_range(struct kmeta_buffer *out, const struct report *r)
{
	member_number(out, "firstOffset", r->first_offset);
	member_number(out, "lastOffset", r->last_offset);
	member_number(out, "firstTimestamp", r->first_time);
	member_number(out, "lastTimestamp", r->last_time);
}

static void member_fenced_and_paused(struct kmeta_buffer *out, const struct report *r)
{
	const struct episode_figure *figures = episodes_outcome(r->episodes)->figures;
	struct episode_figure fenced = figures[INTERVAL_FENCED];

	fenced.is_bound |= r->unknown_before >> TOTAL_FENCED & 1;
	episode_put_figure(out, INTERVAL_FENCED, fenced);
	episode_put_figure(out, INTERVAL_PAUSE, figures[INTERVAL_PAUSE]);
}

void report_json_summary(struct report *r)
{
	struct kmeta_buffer *out = &r->common.out.buffer, verdict = { 0 };

	report_verdict(&verdict, r, "; at the end ");
	kmeta_buffer_format(out, "{\"summary\":{\"events\":%lld", (long long)r->chosen_events);
	if (r->clusters > 1)
		member_text(out, "address", r->common.address);
	member_nodes(out, &r->log);
	member_number(out, "records", r->chosen_records);
	if (r->events)
		member_range(out, r);
	member_text(out, "verdict", buffer_string(&verdict));
	member_counts(out, "before", &r->before, r->offline_before, r->unknown_before);
	member_counts(out, "after", &r->after, r->offline_after, r->unknown_after);
	if (r->complete_from)
		member_number(out, "completeFrom", r->complete_from);
	member_downtime(r, "withoutLeader", KMETA_DOWNTIME_LEADERLESS);
	member_downtime(r, "underMinIsr", KMETA_DOWNTIME_UNDER_MIN_ISR);
	member_fenced_and_paused(out, r);
	kmeta_buffer_format(out, ",\"complete\":%s", r->is_broken || r->gaps ? "false" : "true");
	if (r->is_broken)
		member_damage(out, &r->damage);
	kmeta_buffer_format(out, "}}\n");
	out->failed |= !buffer_close(&verdict);
}
