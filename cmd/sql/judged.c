/* SPDX-License-Identifier: Apache-2.0 */
/*
 * judged.c: the tables kmeta_findings(), with the findings of kmeta-verify, and kmeta_state(), with
 * one row for a state.
 */

#include "cluster/state/image.h"
#include "core/base/path.h"
#include "pulled.h"

/* ---- findings ---- */

static bool see_finding(void *context, const struct kmeta_finding *finding)
{
	struct pulled_cursor *c = context;
	struct pull *p = &c->pull;

	pull_put_text(p, kmeta_severity_name(kmeta_code_severity(finding->code)));
	pull_put_text(p, kmeta_code_name(finding->code));
	pull_put_text(p, finding->file ? path_for_people(finding->file) : NULL);
	pull_put_known(p, finding->position);
	pull_put_known(p, finding->offset);
	pull_put_text(p, finding->message);
	return pull_end_row(p);
}

/* Up to a point, the other files of a node would not be checked. */
static int take_verified_address(struct pulled_cursor *c)
{
	return sql_address_as_is(&c->common, c->arguments[0], &c->path, &c->point);
}

/* An address or file that cannot be read is a finding too. */
static bool run_findings(void *context, struct kmeta_finding *why)
{
	struct pulled_cursor *c = context;
	const char *const paths[] = { c->path };
	const struct kmeta_verify_options options = { .size = sizeof(options),
		                                      .checks = KMETA_CHECK_ALL,
		                                      .dialect = c->common.sql->options.dialect,
		                                      .points = &c->point };
	struct kmeta_verify_totals totals = { 0 };

	return kmeta_verify(paths, 1, &options, see_finding, c, &totals, why) == KMETA_OK ||
	       totals.unreadable;
}

const struct pulled_kind pulled_findings = {
	.declaration = "CREATE TABLE findings(severity TEXT, code TEXT, file TEXT,"
		       " position INTEGER, \"offset\" INTEGER, message TEXT, address HIDDEN)",
	.time = -1,
	.arguments = { .first = 6, .needed = 1 },
	.prepare = take_verified_address,
	.run = run_findings,
};

/* ---- the state as a whole ---- */

int pulled_take_state(struct pulled_cursor *c)
{
	return sql_state_take(&c->common, c->arguments[0], ~0U, &c->states[0]);
}

static void pull_put_moment(struct pull *p, const struct kmeta_image *image)
{
	const struct kmeta_moment moment = kmeta_image_moment(image);

	pull_put_known(p, moment_offset(moment));
	pull_put_known(p, moment.timestamp);
	pull_put_known(p, moment.timestamp);
	pull_put_known(p, moment.epoch);
	pull_put_known(p, moment.level ? moment.level : -1);
	pull_put_text(p, kmeta_metadata_version_name(moment.level));
}

static void pull_put_quorum(struct pull *p, const struct kmeta_image *image)
{
	const struct kmeta_quorum quorum = kmeta_image_quorum(image);

	pull_put_known(p, quorum.leader);
	pull_put_known(p, quorum.leader_epoch);
	pull_put_known(p, quorum.kraft_version);
	pull_put_known(p, kmeta_image_open_transaction(image));
}

/* Adds a field of an entity that exists only once, or null. */
static void pull_put_single(struct pull *p, const struct kmeta_image *image,
                            enum kmeta_entity_kind kind, const char *name)
{
	struct kmeta_walk *walk = NULL;
	struct kmeta_finding ignored; /* out of memory, which the buffer of rows reports */
	struct kmeta_entity entity;
	const struct kmeta_field *field = NULL;
	const char *word;

	if (kmeta_walk_open_kind(&walk, image, kind, NULL, 0, &ignored) == KMETA_OK &&
	    kmeta_walk_next(walk, &entity, &ignored) == KMETA_OK)
		field = kmeta_fields_find(entity.fields, name);
	word = field ? kmeta_field_word(entity.fields->schema, field->schema, field->value.integer)
	             : NULL;
	if (word)
		pull_put_text(p, word);
	else if (field)
		pull_put_number(p, field->value.integer);
	else
		pull_put_null(p);
	kmeta_walk_close(walk);
}

/* The kinds that have no count in the table. */
enum { UNCOUNTED_KINDS = 4, STATE_COLUMNS = 12 + KMETA_ENTITY_KINDS - UNCOUNTED_KINDS };

static bool is_counted_kind(enum kmeta_entity_kind kind)
{
	return kind != KMETA_VOTER && kind != KMETA_FEATURE && kind != KMETA_PRODUCER_IDS &&
	       kind != KMETA_ZK_MIGRATION;
}

static void declare_counts(struct kmeta_buffer *out)
{
	for (size_t i = 0; i < KMETA_ENTITY_KINDS; i++) {
		const enum kmeta_entity_kind kind = kmeta_entity_kind_listed(i);
		const char *table = sql_table_of_kind(kind);

		if (is_counted_kind(kind))
			kmeta_buffer_format(out, " \"%s\" INTEGER,",
			                    table ? table : kmeta_entity_kind_name(kind));
	}
	kmeta_buffer_format(out,
	                    " next_producer_id INTEGER, zk_migration_state TEXT, address HIDDEN)");
}

static bool run_state(void *context, struct kmeta_finding *why)
{
	struct pulled_cursor *c = context;
	const struct kmeta_image *image = sql_state_image(c->states[0]);

	(void)why;
	pull_put_moment(&c->pull, image);
	pull_put_quorum(&c->pull, image);
	for (size_t i = 0; i < KMETA_ENTITY_KINDS; i++)
		if (is_counted_kind(kmeta_entity_kind_listed(i)))
			pull_put_number(&c->pull, (int64_t)kmeta_image_count(
							  image, kmeta_entity_kind_listed(i)));
	pull_put_single(&c->pull, image, KMETA_PRODUCER_IDS, "nextProducerId");
	pull_put_single(&c->pull, image, KMETA_ZK_MIGRATION, "zkMigrationState");
	pull_end_row(&c->pull);
	return true;
}

const struct pulled_kind pulled_state = {
	.declaration = "CREATE TABLE state(end_offset INTEGER, timestamp INTEGER, time TEXT,"
		       " epoch INTEGER, metadata_level INTEGER, metadata_version TEXT,"
		       " leader INTEGER, leader_epoch INTEGER, kraft_version INTEGER,"
		       " open_transaction INTEGER,",
	.declare_rest = declare_counts,
	.time = 2,
	.arguments = { .first = STATE_COLUMNS, .needed = 1 },
	.prepare = pulled_take_state,
	.run = run_state,
};
