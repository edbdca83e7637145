/* SPDX-License-Identifier: Apache-2.0 */
/* effect.c: the tables kmeta_all_configs() and kmeta_access(), with what is in effect. */
#include "cluster/effect/effect.h"

#include <stdlib.h>

#include "cluster/state/partial.h"
#include "cluster/state/walk.h"
#include "core/base/finding.h"
#include "pulled.h"

struct pulled_cells {
	struct pull *pull;
	size_t count;
};

static bool pull_cells(void *context, const struct kmeta_bytes *cells)
{
	const struct pulled_cells *to = context;

	for (size_t i = 0; i < to->count; i++)
		if (cells[i].data)
			pull_put_bytes(to->pull, PULL_TEXT, cells[i]);
		else
			pull_put_null(to->pull);
	return pull_end_row(to->pull);
}

static void note_assumption(const struct pulled_cursor *c, const char *text)
{
	struct sql *sql = c->common.sql;

	if (!text || !sql->options.note || byte_set_has(&sql->noted, bytes_of(text)))
		return;
	byte_set_add(&sql->noted, bytes_of(text));
	sql->options.note(sql->options.context, text);
}

static int take_complete_state(struct pulled_cursor *c)
{
	const int code = pulled_take_state(c);
	struct kmeta_finding why;

	if (code == SQLITE_OK && partial_refuse(sql_state_image(c->states[0]), &why) != KMETA_OK)
		return sql_fail(c->common.base.pVtab, &why, c->arguments[0]);
	return code;
}

static bool run_all_configs(void *context, struct kmeta_finding *why)
{
	struct pulled_cursor *c = context;
	const struct kmeta_image *image = sql_state_image(c->states[0]);
	const struct row_taker to = { pull_cells,
		                      &(struct pulled_cells){ &c->pull, SETTINGS_CELLS } };
	size_t count;
	const struct topic **topics = walk_topics(image, &count);
	struct inherited all;
	bool goes_on = inherited_open(&all, image, c->common.sql->options.flags) && topics;

	all.failed = !goes_on;
	note_assumption(c, inherited_assumption(&all));
	for (size_t t = 0; goes_on && t < count; t++)
		goes_on = inherited_rows(&all, topic_name(topics[t]), SOURCE_DEFAULT, to);
	for (size_t i = 0; goes_on && i < all.scopes.count; i++)
		if (all.scopes.at[i].broker != (i ? all.scopes.at[i - 1].broker : -1))
			goes_on = inherited_broker_rows(&all, all.scopes.at[i].broker, to);
	if (all.failed)
		finding_memory(why);
	inherited_release(&all);
	free(topics);
	return !all.failed;
}

const struct pulled_kind pulled_all_configs = {
	.declaration = "CREATE TABLE all_configs(type TEXT, resource TEXT, name TEXT, value TEXT,"
		       " source TEXT, address HIDDEN)",
	.time = -1,
	.arguments = { .first = SETTINGS_CELLS, .needed = 1 },
	.prepare = take_complete_state,
	.run = run_all_configs,
};

static bool run_access(void *context, struct kmeta_finding *why)
{
	struct pulled_cursor *c = context;
	const struct row_taker to = { pull_cells,
		                      &(struct pulled_cells){ &c->pull, ACCESS_CELLS } };
	struct access a;
	enum kmeta_status status = access_open(&a, sql_state_image(c->states[0]), c->arguments[1],
	                                       c->arguments[2], why);

	if (status == KMETA_OK) {
		note_assumption(c, access_assumption(&a));
		access_all_rows(&a, to);
		status = a.by.failed ? finding_memory(why) : KMETA_OK;
	}
	access_release(&a);
	return status == KMETA_OK;
}

const struct pulled_kind pulled_access = {
	.declaration =
		"CREATE TABLE access(principal TEXT, type TEXT, resource TEXT, operation TEXT,"
		" decision TEXT, \"by\" TEXT, address HIDDEN, who HIDDEN, host HIDDEN)",
	.time = -1,
	.arguments = { .first = ACCESS_CELLS, .needed = 1 },
	.prepare = take_complete_state,
	.run = run_access,
};
