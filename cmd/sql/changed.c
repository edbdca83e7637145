/* SPDX-License-Identifier: Apache-2.0 */
/*
 * changed.c: the tables kmeta_history() and kmeta_diff(), with a row for each change of an entity.
 */
#include <string.h>

#include "../history/history.h"
#include "cluster/changes/diff.h"
#include "cluster/changes/history.h"
#include "pulled.h"

/* ---- both tables ---- */

#define CHANGE_COLUMNS                                                                \
	"\"change\" TEXT, entity TEXT, path TEXT, topic TEXT, \"partition\" INTEGER," \
	" \"key\" JSON TEXT, fields JSON TEXT"

enum { CHANGE_COLUMNS_COUNT = 7, HISTORY_COLUMNS = 7 + CHANGE_COLUMNS_COUNT };

static void pull_put_topic(struct pull *p, const struct kmeta_entity *entity)
{
	const bool has_topic = entity->kind == KMETA_TOPIC || entity->kind == KMETA_PARTITION;
	const struct kmeta_field *number = kmeta_fields_find(entity->fields, "partitionId");
	const struct kmeta_field *type = kmeta_fields_find(entity->fields, "resourceType");
	const struct kmeta_field *name = kmeta_fields_find(entity->fields, "resourceName");
	const char *word =
		type ? kmeta_field_word(entity->fields->schema, type->schema, type->value.integer)
		     : NULL;

	if (has_topic)
		pull_put_bytes(p, PULL_TEXT, entity->topic_name);
	else if (name && word && !strcmp(word, "topic"))
		pull_put_bytes(p, PULL_TEXT, name->value.bytes);
	else
		pull_put_null(p);
	if (entity->kind == KMETA_PARTITION && number)
		pull_put_number(p, number->value.integer);
	else
		pull_put_null(p);
}

static void pull_put_change(struct pulled_cursor *c, const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	const unsigned flags = c->common.sql->options.flags;
	struct kmeta_buffer *scratch = &c->common.scratch;

	pull_put_text(&c->pull, kmeta_change_kind_name(kmeta_change_kind(change)));
	pull_put_text(&c->pull, kmeta_entity_kind_name(entity->kind));
	names_set_path(scratch, entity, flags);
	pull_put_bytes(&c->pull, PULL_TEXT, kmeta_buffer_bytes(scratch));
	pull_put_topic(&c->pull, entity);
	scratch->size = 0;
	kmeta_entity_key_json(scratch, entity, flags);
	pull_put_bytes(&c->pull, PULL_JSON, kmeta_buffer_bytes(scratch));
	scratch->size = 0;
	kmeta_change_fields_json(scratch, change, NULL, flags);
	pull_put_bytes(&c->pull, PULL_JSON, kmeta_buffer_bytes(scratch));
	c->pull.rows.failed |= scratch->failed;
}

/* ---- history ---- */

static int take_history_address(struct pulled_cursor *c)
{
	return sql_address(&c->common, c->arguments[0], &c->path, &c->point);
}

/* Skips entities of the first state, unless the log is complete from offset 0 on. */
static bool pull_event(void *context, const struct kmeta_event *event)
{
	struct pulled_cursor *c = context;
	struct pull *p = &c->pull;
	const bool is_election = event->by && history_is_election(&event->change);
	const enum election_kind kind = history_election_kind(&event->change);

	if ((!event->by && c->span.first_offset > 0) || !kmeta_change_shows(&event->change, NULL))
		return !p->is_stopped;
	pull_put_number(p, event->record->offset);
	pull_put_number(p, event->record->timestamp);
	pull_put_number(p, event->record->timestamp);
	pull_put_number(p, event->batch->epoch);
	pull_put_text(p, event->by);
	pull_put_number(p, is_election);
	pull_put_known(p, kind == ELECTION_UNKNOWN ? -1 : kind == ELECTION_UNCLEAN);
	pull_put_change(c, &event->change);
	return pull_end_row(p);
}

static bool step_in_history(void *context, int64_t done, int64_t total)
{
	struct pulled_cursor *c = context;

	return !c->pull.is_stopped && sql_goes_on(&c->common, done, total);
}

static bool run_history(void *context, struct kmeta_finding *why)
{
	struct pulled_cursor *c = context;
	const char *all[KMETA_ENTITY_KINDS];
	const char *const named[] = { c->arguments[1] };
	struct kmeta_history_options options = { .size = sizeof(options),
		                                 .targets = named,
		                                 .targets_count = 1,
		                                 .dialect = c->common.sql->options.dialect,
		                                 .until = c->point,
		                                 .seen = pull_event,
		                                 .report = sql_tolerates,
		                                 .progress = step_in_history,
		                                 .context = c,
		                                 .load_flags = KMETA_LOAD_REWIND |
		                                               KMETA_LOAD_REPORT_MISSING };

	if (!c->arguments[1]) {
		for (size_t kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
			all[kind] = kmeta_entity_kind_group((enum kmeta_entity_kind)kind);
		options.targets = all;
		options.targets_count = KMETA_ENTITY_KINDS;
	}
	return history_replay(c->path, &options, &c->span, why) == KMETA_OK;
}

const struct pulled_kind pulled_history = {
	.declaration =
		"CREATE TABLE history(\"offset\" INTEGER, timestamp INTEGER, time TEXT,"
		" epoch INTEGER, \"by\" TEXT, election BOOLEAN, unclean BOOLEAN, " CHANGE_COLUMNS
		", address HIDDEN, target HIDDEN)",
	.time = 2,
	.arguments = { .first = HISTORY_COLUMNS, .needed = 1 },
	.prepare = take_history_address,
	.run = run_history,
};

/* ---- differences ---- */

static int prepare_diff(struct pulled_cursor *c)
{
	int code = SQLITE_OK;

	for (size_t i = 0; i < PULLED_ADDRESSES && code == SQLITE_OK; i++)
		code = sql_state_take(&c->common, c->arguments[i], ~0U, &c->states[i]);
	return code;
}

static bool pull_difference(void *context, const struct kmeta_change *change)
{
	struct pulled_cursor *c = context;

	if (!kmeta_change_shows(change, NULL))
		return !c->pull.is_stopped;
	pull_put_change(c, change);
	return pull_end_row(&c->pull);
}

static bool run_diff(void *context, struct kmeta_finding *why)
{
	struct pulled_cursor *c = context;

	return diff_states(sql_state_image(c->states[0]), sql_state_image(c->states[1]),
	                   pull_difference, c, why) == KMETA_OK;
}

const struct pulled_kind pulled_diff = {
	.declaration = "CREATE TABLE changes(" CHANGE_COLUMNS ", before HIDDEN, after HIDDEN)",
	.time = -1,
	.arguments = { .first = CHANGE_COLUMNS_COUNT, .needed = 2 },
	.prepare = prepare_diff,
	.run = run_diff,
};
