/* SPDX-License-Identifier: Apache-2.0 */
/* what_if.c: answers --without and --restart, and says what the answers assume. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include <jansson.h>

#include "../common/output/cause.h"
#include "cluster/problems/rule.h"
#include "cluster/state/settings.h"
#include "cluster/whatif/restarts.h"
#include "core/print/json_writer.h"
#include "image.h"

/* In the order of the table. */
static const struct effect {
	enum kmeta_restart_effect effect;
	const char *head[2], *key, *sentence; /* "sentence" NULL: its partitions are not named */
} effects[KMETA_RESTART_EFFECTS] = {
	{ KMETA_RESTART_MOVES_LEADER, { "LEADERS", "MOVE" }, "leadersMove", NULL },
	{ KMETA_RESTART_LOSES_LEADER,
	  { "LOSE", "LEADER" },
	  "loseLeader",
	  "would have no in-sync leader" },
	{ KMETA_RESTART_BELOW_MINIMUM,
	  { "BELOW", "MIN" },
	  "belowMinimum",
	  "would be below min.insync.replicas" },
	{ KMETA_RESTART_AT_MINIMUM, { "AT", "MIN" }, "atMinimum", NULL },
	{ KMETA_RESTART_CANNOT_SPARE,
	  { "CANNOT", "SPARE" },
	  "cannotSpare",
	  "would be offline or reject writes during any restart (too few replicas)" }
};

static const struct {
	const char *word, *sentence; /* "sentence" NULL: nothing is said */
} quorums[] = {
	[KMETA_QUORUM_STAYS] = { "stays", NULL },
	[KMETA_QUORUM_CANNOT_SPARE] = { "cannot-spare",
	                                "the quorum would have no leader, as during any restart (too few voters)" },
	[KMETA_QUORUM_LOST] = { "lost", "the quorum would lose the majority of its voters" },
	[KMETA_QUORUM_MAY_BE_LOST] = { "may-be-lost",
	                               "several controllers would be down, and the voters are unknown; pass a controller's --config" },
	[KMETA_QUORUM_UNCHECKED] = { "unchecked", NULL },
};

struct restart_row {
	size_t name, name_size; /* in "names" */
	const char *verdict;
	size_t counts[KMETA_RESTART_EFFECTS]; /* in the order of the table */
};

struct restart_output {
	struct image *i;
	struct kmeta_buffer who, reasons; /* the reasons follow the table */
	struct kmeta_buffer names;
	struct restart_row *rows;
	size_t count, capacity;
	bool has_unsafe, has_unchecked;
};

/* -1: unknown. */
static int64_t age_of_state(const struct image *i)
{
	const int64_t time = kmeta_image_moment(i->state).timestamp, now = clock_now();

	return time < 0 ? -1 : now > time ? now - time : 0;
}

static void put_assumptions(struct kmeta_buffer *out, const struct image *i)
{
	buffer_format(out, "the state %s is ", moment_text(i->state->moment).at);
	if (age_of_state(i) >= 0)
		names_put_span(out, age_of_state(i));
	buffer_format(out,
	              "%s; assuming server.properties has min.insync.replicas=%d (--min-isr) and "
	              "allows %sunclean elections",
	              age_of_state(i) < 0 ? "of unknown age" : " old", i->min_isr,
	              topic_elects_unclean(NULL, i->state->files, ANY_TOPIC) ? "" : "no ");
}

enum kmeta_status image_suppose(struct image *i, struct kmeta_finding *why)
{
	struct kmeta_buffer note = { 0 };

	if (i->min_isr)
		kmeta_image_assume_min_isr(i->state, (uint16_t)i->min_isr);
	i->min_isr = i->state->files_min_isr ? i->state->files_min_isr : 1;
	if (!i->without)
		return KMETA_OK;
	if (kmeta_image_without(i->state, i->without, why) != KMETA_OK)
		return KMETA_FAILED;
	put_assumptions(&note, i);
	common_note(&i->common, "simulating the loss of %s: %.*s", i->without, (int)note.size,
	            note.at);
	kmeta_buffer_release(&note);
	return KMETA_OK;
}

/* Appends the paths of the first partitions: as strings of JSON, or as words of a shell. */
static void put_restart_paths(struct kmeta_buffer *out, const struct kmeta_restart_partitions *with,
                              bool json)
{
	struct kmeta_buffer path = { 0 };

	for (size_t n = 0; n < with->count && n < KMETA_RESTART_NAMED; n++) {
		path.size = 0;
		buffer_format(&path, "topics/%.*s/%d%c", BYTES_ARGS(with->topics[n]),
		              with->numbers[n], '\0');
		out->failed |= path.failed;
		if (path.failed)
			break;
		if (json) {
			member_text(out, NULL, path.at);
		} else {
			buffer_char(out, ' ');
			kmeta_shell_word(out, bytes_of(path.at));
		}
	}
	kmeta_buffer_release(&path);
}

static void put_partitions_json(struct kmeta_buffer *out, const char *key,
                                const struct kmeta_restart_partitions *with)
{
	IN_OBJECT (out, key) {
		member_count(out, "count", with->count);
		IN_ARRAY (out, "first")
			put_restart_paths(out, with, true);
	}
}

static void put_restart_json(struct image *i, const char *who, const struct kmeta_restart *r)
{
	struct kmeta_buffer *out = &i->common.out.buffer;

	IN_JSON_LINE (out) {
		member_text(out, "who", who);
		member_known(out, "broker", r->broker);
		if (r->rack)
			member_text(out, "rack", r->rack);
		member_bool(out, "safe", r->is_safe);
		member_bool(out, "down", r->is_down);
		for (const struct effect *e = effects; e < effects + KMETA_RESTART_EFFECTS; e++)
			put_partitions_json(out, e->key, &r->effects[e->effect]);
		IN_OBJECT (out, "avoidable")
			for (const struct effect *e = effects; e < effects + KMETA_RESTART_EFFECTS;
			     e++)
				if (e->effect < COUNT(r->avoidable))
					put_partitions_json(out, e->key, &r->avoidable[e->effect]);
		put_partitions_json(out, "unknownMinimum", &r->unknown_minimum);
		member_text(out, "quorum", quorums[r->quorum].word);
		member_number_or_null(out, "endOffset", moment_offset(i->state->moment));
		member_number(out, "age", age_of_state(i));
		member_number(out, "assumedMinIsr", i->min_isr);
	}
}

static void begin_restart_reason(struct kmeta_buffer *out, const char *who)
{
	buffer_text(out, "without ");
	kmeta_shell_word(out, bytes_of(who));
	buffer_text(out, ", ");
}

static void put_restart_reason(struct kmeta_buffer *out, const char *who, const char *sentence,
                               const struct kmeta_restart_partitions *with)
{
	if (!sentence || !with->count)
		return;
	begin_restart_reason(out, who);
	buffer_format(out, "%s %s:", form_count((int64_t)with->count, "partition").at, sentence);
	put_restart_paths(out, with, false);
	buffer_text(out, with->count > KMETA_RESTART_NAMED ? " ...\n" : "\n");
}

static const char *restart_verdict(const struct kmeta_restart *r)
{
	const bool is_harmful = r->avoidable[KMETA_RESTART_LOSES_LEADER].count ||
	                        r->avoidable[KMETA_RESTART_BELOW_MINIMUM].count ||
	                        r->quorum == KMETA_QUORUM_LOST;
	const bool is_unknown = r->unknown_minimum.count || r->quorum == KMETA_QUORUM_MAY_BE_LOST;

	if (!r->is_safe)
		return is_unknown && !is_harmful ? "unknown" : "no, wait";
	if (r->is_down)
		return "is down";
	return r->effects[KMETA_RESTART_CANNOT_SPARE].count ||
	                       r->quorum == KMETA_QUORUM_CANNOT_SPARE
	               ? "yes, but"
	               : "yes";
}

static void keep_restart_row(struct restart_output *o, const struct kmeta_restart *r)
{
	struct restart_row row = { .name = o->names.size, .verdict = restart_verdict(r) };

	kmeta_shell_word(&o->names, bytes_of(o->who.at));
	row.name_size = o->names.size - row.name;
	for (const struct effect *e = effects; e < effects + KMETA_RESTART_EFFECTS; e++) {
		row.counts[e - effects] = r->effects[e->effect].count;
		put_restart_reason(&o->reasons, o->who.at, e->sentence,
		                   e->effect < COUNT(r->avoidable) ? &r->avoidable[e->effect]
		                                                   : &r->effects[e->effect]);
	}
	put_restart_reason(
		&o->reasons, o->who.at,
		"may be below min.insync.replicas, which the log does not have (pass --config or --min-isr)",
		&r->unknown_minimum);
	if (r->quorum == KMETA_QUORUM_MAY_BE_LOST && image_voters(o->i->state).size) {
		begin_restart_reason(&o->reasons, o->who.at);
		buffer_text(
			&o->reasons,
			"the quorum needs its dedicated controllers; check with kmeta fetch --status that they are caught up\n");
	} else if (quorums[r->quorum].sentence) {
		begin_restart_reason(&o->reasons, o->who.at);
		buffer_format(&o->reasons, "%s\n", quorums[r->quorum].sentence);
	}
	o->has_unchecked |= r->quorum == KMETA_QUORUM_UNCHECKED;
	o->names.failed = o->names.failed || !ARRAY_APPEND(o->rows, o->count, o->capacity, row);
}

/* The first column, and the rest of a row with headings of one line and of two. */
enum { WHO_WIDTH = 12, BESIDE_WHO = 68, BESIDE_WHO_STACKED = 48, STACKED_WIDTH = 6 };

struct restart_layout {
	int who;
	bool is_stacked;
};

static struct restart_layout fit_restarts(const struct restart_output *o, size_t width)
{
	size_t who = WHO_WIDTH;

	for (size_t n = 0; n < o->count; n++)
		if (o->rows[n].name_size + BESIDE_WHO_STACKED <= width)
			who = MAX(who, o->rows[n].name_size);
	return (struct restart_layout){ (int)who, width && who + BESIDE_WHO > width };
}

static void put_restart_head(struct kmeta_buffer *out, struct restart_layout layout)
{
	if (layout.is_stacked) {
		buffer_fill(out, ' ', (size_t)layout.who + strlen("SAFE NOW"));
		for (size_t e = 0; e < KMETA_RESTART_EFFECTS; e++)
			buffer_format(out, "%*s", STACKED_WIDTH + 2, effects[e].head[0]);
		buffer_char(out, '\n');
	}
	buffer_format(out, "%-*s %-9s", layout.who, "RESTART", "SAFE NOW");
	for (const struct effect *e = effects; e < effects + KMETA_RESTART_EFFECTS; e++) {
		buffer_text(out, e > effects ? "  " : "");
		if (layout.is_stacked)
			buffer_format(out, "%*s", STACKED_WIDTH, e->head[1]);
		else
			buffer_format(out, "%s %s", e->head[0], e->head[1]);
	}
	buffer_char(out, '\n');
}

static void put_restart_row(const struct restart_output *o, const struct restart_row *row,
                            struct restart_layout layout)
{
	const struct kmeta_bytes name = buffer_slice(&o->names, row->name, row->name_size);
	struct kmeta_buffer *out = &o->i->common.out.buffer;

	buffer_format(out, "%-*.*s", layout.who, BYTES_ARGS(name));
	if (o->i->common.out.width && name.size > (size_t)layout.who)
		buffer_format(out, "\n%s%*s", columns_name_above(o->i->common.out.pager.is_busybox),
		              layout.who - 1, "");
	buffer_format(out, " %-9s", row->verdict);
	for (size_t e = 0; e < KMETA_RESTART_EFFECTS; e++) {
		const size_t head = strlen(effects[e].head[0]) + 1 + strlen(effects[e].head[1]);

		buffer_format(out, "%s%*zu", e ? "  " : "",
		              layout.is_stacked ? STACKED_WIDTH : (int)head, row->counts[e]);
	}
	buffer_char(out, '\n');
}

static void put_restart_table(const struct restart_output *o)
{
	const struct restart_layout layout = fit_restarts(o, o->i->common.out.width);

	put_restart_head(&o->i->common.out.buffer, layout);
	for (size_t n = 0; n < o->count; n++)
		put_restart_row(o, &o->rows[n], layout);
}

static void see_restart(void *context, const struct kmeta_restart *r)
{
	struct restart_output *o = context;
	struct image *i = o->i;

	o->who.size = 0;
	if (i->restarted)
		buffer_text(&o->who, i->restarted);
	else if (r->broker < 0 && r->rack)
		buffer_format(&o->who, "rack:%s", r->rack);
	else
		buffer_integer(&o->who, r->broker);
	buffer_char(&o->who, '\0');
	o->has_unsafe |= !r->is_safe;
	i->common.different |= i->restarted && !r->is_safe;
	if (o->who.failed)
		return;
	if (i->format == IMAGE_JSON)
		put_restart_json(i, o->who.at, r);
	else
		keep_restart_row(o, r);
}

/* JSON has a line for each restart, so there they go to standard error. */
static enum kmeta_status put_problems_of_start(struct restart_output *o, struct kmeta_finding *why)
{
	struct common *c = &o->i->common;
	struct kmeta_causes *causes = NULL;
	const enum kmeta_status status = problems_of_start(o->i->state, &causes, why);
	const struct kmeta_problem_cause *cause;

	for (size_t n = 0; (cause = kmeta_causes_at(causes, n)); n++) {
		if (!cause_is_prominent(cause))
			continue;
		cause_put(&o->reasons, cause, c->flags);
		if (*cause->command)
			buffer_text(&o->reasons, "; see --problems for the fix\n");
		else
			buffer_format(&o->reasons, "\n  next: %s\n", cause->next);
		if (o->i->format == IMAGE_JSON)
			common_note(c, "%s", cause->message);
	}
	kmeta_causes_free(causes);
	return status;
}

/* Waiting helps only if the replicas that are out of sync can catch up. */
static enum kmeta_status put_lagging_brokers(struct restart_output *o, struct kmeta_finding *why)
{
	struct kmeta_causes *causes = NULL;
	const struct kmeta_problem_options options = { .size = sizeof(options), .causes = &causes };
	const enum kmeta_status status = kmeta_problems(o->i->state, &options, NULL, why);
	const struct kmeta_problem_cause *cause;

	for (size_t n = 0; (cause = kmeta_causes_at(causes, n)); n++)
		if ((cause_is_lag(cause) || cause->counts[KMETA_PROBLEM_ADDRESS_CONFLICT]) &&
		    (cause = cause_in_text(cause)))
			buffer_format(&o->reasons, "%s\n  next: %s\n", cause->message, cause->next);
	kmeta_causes_free(causes);
	return status;
}

/* No record shows whether a dedicated controller runs. False: there is no quorum to ask, or no leader. */
static bool ask_for_voters(struct image *i, struct live_voters *voters)
{
	const struct host_list *hosts = &i->common.hosts;
	const bool is_live =
		i->input->origin == ORIGIN_HOST && i->input->window.until.kind == KMETA_POINT_END;
	json_t *status = is_live ? host_ask_status(&i->common, hosts->at->name, nullptr) : nullptr;
	const json_t *replica;
	size_t n;

	json_array_foreach(json_object_get(status, "replicas"), n, replica)
	{
		const int32_t id = (int32_t)json_integer_value(json_object_get(replica, "id"));

		if (!json_is_true(json_object_get(replica, "voter")))
			continue;
		node_set_add(&voters->all, id);
		if (!json_is_true(json_object_get(replica, "inStep")))
			node_set_add(&voters->behind, id);
	}
	json_decref(status);
	node_set_sort(&voters->all);
	node_set_sort(&voters->behind);
	return node_set_count(&voters->all) && !voters->all.ids.failed &&
	       !voters->behind.ids.failed;
}

enum kmeta_status image_print_restarts(struct image *i, struct kmeta_finding *why)
{
	struct kmeta_buffer *out = &i->common.out.buffer;
	struct restart_output o = { .i = i };
	struct live_voters voters = {};
	enum kmeta_status status = restarts_judge(i->state, i->restarted,
	                                          ask_for_voters(i, &voters) ? &voters : nullptr,
	                                          see_restart, &o, why);

	node_set_release(&voters.all);
	node_set_release(&voters.behind);
	if (o.count)
		put_restart_table(&o);
	if (status == KMETA_OK && o.has_unsafe && i->format == IMAGE_TEXT)
		status = put_lagging_brokers(&o, why);
	if (status == KMETA_OK)
		status = put_problems_of_start(&o, why);
	if (status == KMETA_OK && i->format == IMAGE_TEXT) {
		buffer_text(out, o.who.size ? "\n" : "no broker is registered\n");
		buffer_add(out, o.reasons.at, o.reasons.size);
		if (o.has_unchecked)
			buffer_text(
				out,
				"the quorum was not checked, since the voters are unknown; if brokers are controllers too, pass their --config\n");
		put_assumptions(out, i);
		buffer_char(out, '\n');
	}
	free(o.rows);
	out->failed |= !buffer_close(&o.names);
	out->failed |= !buffer_close(&o.who);
	out->failed |= !buffer_close(&o.reasons);
	return status;
}
