/* SPDX-License-Identifier: Apache-2.0 */
/* json.c: prints each event as a line of JSON, and a summary at the end. */
#include "core/print/json_writer.h"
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
	IN_OBJECT (out, "damage") {
		member_text(out, "code", kmeta_code_name(damage->code));
		member_known(out, "position", damage->position);
		member_known(out, "offset", damage->offset);
	}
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
	IN_ARRAY (out, "nodes")
		for (size_t i = 0; i < log->nodes_count; i++)
			IN_OBJECT (out, NULL) {
				const struct node_log *node = &log->nodes[i];

				member_text(out, "address", node->input->address);
				member_known(out, "node", node->id);
				if (node->copy)
					member_copy(out, node->copy);
			}
}

static void member_counts(struct kmeta_buffer *out, const char *key, const struct totals *totals)
{
	static const struct {
		const char *key;
		enum state_total total;
	} members[] = { { "brokers", TOTAL_BROKERS },
		        { "fenced", TOTAL_FENCED },
		        { "topics", TOTAL_TOPICS },
		        { "partitions", TOTAL_PARTITIONS },
		        { "leaderless", TOTAL_LEADERLESS },
		        { "offline", TOTAL_OFFLINE },
		        { "underReplicated", TOTAL_UNDER_REPLICATED } };
	bool has_unknown = false;

	IN_OBJECT (out, key) {
		for (size_t i = 0; i < COUNT(members); i++) {
			member_number(out, members[i].key, totals->of[members[i].total].least);
			has_unknown |= totals->of[members[i].total].may_be_more;
		}
		if (has_unknown)
			IN_ARRAY (out, "unknown")
				for (size_t i = 0; i < COUNT(members); i++)
					if (totals->of[members[i].total].may_be_more)
						member_text(out, NULL, members[i].key);
	}
}

static void put_worst_partition(struct kmeta_buffer *out, const struct kmeta_downtime_row *row)
{
	IN_OBJECT (out, NULL) {
		kmeta_topic_json(member_key(out, "topic"),
		                 &(struct kmeta_topic_count){ .name = row->name });
		member_number(out, "partition", row->partition);
		member_number(out, "milliseconds", row->milliseconds);
		member_bool(out, "still", row->still);
		member_number(out, "lasting", row->lasting);
	}
}

static void member_downtime(struct report *r, const char *key, enum kmeta_downtime_kind kind)
{
	struct kmeta_buffer *out = &r->common.out.buffer;
	struct kmeta_downtime d;

	kmeta_story_downtime(r->story, kind, &d);
	IN_OBJECT (out, key) {
		member_number(out, "partitions", d.partitions);
		member_number(out, "still", d.still);
		member_number(out, "milliseconds", d.total);
		if (r->after.of[report_total_of(kind)].may_be_more)
			member_words(out, "unknown", "partitions still milliseconds");
		else if (r->before.of[report_total_of(kind)].may_be_more)
			member_words(out, "unknown", "partitions milliseconds");
		else if (episodes_outcome(r->episodes)->figures[kind].is_bound)
			member_words(out, "unknown", "milliseconds");
		IN_ARRAY (out, "worst")
			for (size_t i = 0; i < d.worst_count; i++)
				put_worst_partition(out, &d.worst[i]);
	}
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

	fenced.is_bound |= r->before.of[TOTAL_FENCED].may_be_more;
	episode_put_figure(out, INTERVAL_FENCED, fenced);
	episode_put_figure(out, INTERVAL_PAUSE, figures[INTERVAL_PAUSE]);
}

static void put_summary_members(struct report *r)
{
	struct kmeta_buffer *out = &r->common.out.buffer, verdict = { 0 };

	report_verdict(&verdict, r, NULL);
	member_number(out, "events", r->chosen_events);
	if (r->clusters > 1)
		member_text(out, "address", r->common.address);
	member_nodes(out, &r->log);
	member_number(out, "records", r->chosen_records);
	if (r->events)
		member_range(out, r);
	member_text(out, "verdict", buffer_string(&verdict));
	member_counts(out, "before", &r->before);
	member_counts(out, "after", &r->after);
	if (r->complete_from)
		member_number(out, "completeFrom", r->complete_from);
	member_downtime(r, "withoutLeader", KMETA_DOWNTIME_LEADERLESS);
	member_downtime(r, "underMinIsr", KMETA_DOWNTIME_UNDER_MIN_ISR);
	member_fenced_and_paused(out, r);
	member_bool(out, "complete", !r->is_broken && !r->gaps);
	if (r->is_broken)
		member_damage(out, &r->damage);
	out->failed |= !buffer_close(&verdict);
}

void report_json_summary(struct report *r)
{
	IN_JSON_LINE (&r->common.out.buffer)
		IN_OBJECT (&r->common.out.buffer, "summary")
			put_summary_members(r);
}
