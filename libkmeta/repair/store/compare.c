/* SPDX-License-Identifier: Apache-2.0 */
/* compare.c: reads the written checkpoint, and compares each record with the state. */
#include "repair/store/compare.h"

#include "core/base/finding.h"
#include "core/log/source.h"

struct comparison {
	const struct kmeta_checkpoint_options *options;
	struct kmeta_walk *walk;
	struct kmeta_dialect dialect;
	struct kmeta_fields fields;
	int64_t records;
	bool has_footer;
};

/* Returns the next entity that should be in the checkpoint. END: there are no more. */
static enum kmeta_status next_wanted(struct comparison *c, struct kmeta_entity *entity,
                                     struct kmeta_finding *why)
{
	enum kmeta_status status;

	while ((status = kmeta_walk_next(c->walk, entity, why)) == KMETA_OK)
		if (entity->kind != KMETA_VOTER &&
		    (!c->options->wanted || c->options->wanted(c->options->context, entity)))
			break;
	return status;
}

static enum kmeta_status differs(const struct kmeta_record *record, struct kmeta_finding *why)
{
	finding_refuse(why, KMETA_CHECKPOINT_DIFFERS, NULL,
	               "verification failed: the state read back differs from the state written");
	why->offset = record->offset;
	return KMETA_FAILED;
}

/* Checks the order of control records: the header first, the footer last. */
static enum kmeta_status compare_control(struct comparison *c, const struct kmeta_record *record,
                                         struct kmeta_finding *why)
{
	const bool is_header = record->type == KMETA_CONTROL_SNAPSHOT_HEADER;

	c->has_footer = record->type == KMETA_CONTROL_SNAPSHOT_FOOTER;
	return is_header == !c->records ? KMETA_OK : differs(record, why);
}

static enum kmeta_status compare_entity(struct comparison *c, const struct kmeta_record *record,
                                        struct kmeta_finding *why)
{
	struct kmeta_entity wanted, read;
	const enum kmeta_status status = next_wanted(c, &wanted, why);

	if (status == KMETA_FAILED)
		return status;
	if (status == KMETA_END || c->has_footer || c->fields.schema != wanted.fields->schema ||
	    c->fields.irregular)
		return differs(record, why);
	read = (struct kmeta_entity){ .kind = wanted.kind, .fields = &c->fields };
	return kmeta_entity_same(&wanted, &read) ? KMETA_OK : differs(record, why);
}

static enum kmeta_status compare_batch(struct comparison *c, const struct kmeta_batch *batch,
                                       struct kmeta_finding *why)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	enum kmeta_status status;

	while ((status = kmeta_batch_next(batch, &cursor, &record, why)) == KMETA_OK) {
		if (kmeta_decode(&c->dialect, &record, &c->fields, why) != KMETA_OK)
			return KMETA_FAILED;
		if (record.offset != c->records || batch->epoch != c->options->epoch)
			return differs(&record, why);
		status = record.control ? compare_control(c, &record, why)
		                        : compare_entity(c, &record, why);
		if (status != KMETA_OK)
			return status;
		c->records++;
	}
	return status == KMETA_END ? KMETA_OK : status;
}

static enum kmeta_status compare_file(struct comparison *c, struct kmeta_source *source,
                                      struct kmeta_finding *why)
{
	struct kmeta_batch batch;
	struct kmeta_entity left;
	struct kmeta_record end = { .offset = -1 };
	enum kmeta_status status;

	while ((status = kmeta_source_next(source, &batch, why)) == KMETA_OK)
		if (compare_batch(c, &batch, why) != KMETA_OK)
			return KMETA_FAILED;
	if (status != KMETA_END)
		return KMETA_FAILED;
	status = next_wanted(c, &left, why);
	if (status == KMETA_FAILED)
		return status;
	return status == KMETA_END && c->has_footer ? KMETA_OK : differs(&end, why);
}

enum kmeta_status checkpoint_compare(const struct kmeta_image *state,
                                     const struct kmeta_checkpoint_options *options,
                                     const char *file, struct kmeta_finding *why)
{
	struct comparison c = { .options = options };
	struct kmeta_source *source = NULL;
	enum kmeta_status status = source_open(&source, file, NULL, why);

	if (status == KMETA_OK)
		status = kmeta_walk_open(&c.walk, state, 0, why);
	if (status == KMETA_OK && !kmeta_dialect_init(&c.dialect, NULL))
		status = KMETA_FAILED;
	if (status == KMETA_OK)
		status = compare_file(&c, source, why);
	/* Remove the borrowed file name, since the source is closed next. */
	if (status != KMETA_OK)
		why->file = file;
	kmeta_walk_close(c.walk);
	kmeta_source_close(source);
	kmeta_fields_release(&c.fields);
	return status;
}
