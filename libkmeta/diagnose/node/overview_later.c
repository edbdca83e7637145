/* SPDX-License-Identifier: Apache-2.0 */
/* overview_later.c: reads the voters and controllers from the intact records after a log's damage. */
#include "diagnose/node/overview.h"

#include "core/log/source.h"

struct later_replay {
	struct kmeta_image *image;
	struct kmeta_dialect dialect;
	struct kmeta_fields fields;
};

static bool is_about_quorum(const struct kmeta_record *record)
{
	return record->control ? record->type == KMETA_CONTROL_KRAFT_VOTERS
	                       : record->type == KMETA_REGISTER_CONTROLLER_RECORD;
}

static enum kmeta_status replay_later_batch(struct later_replay *l, const struct kmeta_batch *batch,
                                            struct kmeta_finding *why)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	enum kmeta_status status;

	while ((status = kmeta_batch_next(batch, &cursor, &record, why)) != KMETA_END) {
		if (status == KMETA_OK && is_about_quorum(&record) &&
		    (status = kmeta_decode(&l->dialect, &record, &l->fields, why)) == KMETA_OK &&
		    l->fields.schema)
			status = kmeta_image_apply(l->image, batch, &record, &l->fields, NULL, NULL,
			                           why);
		if (status == KMETA_FAILED)
			return status;
	}
	return KMETA_OK;
}

enum kmeta_status overview_replay_later(struct overview *r, int64_t from, struct kmeta_image *image)
{
	const struct kmeta_range rest = { from, INT64_MAX };
	const struct kmeta_source_options options = { .size = sizeof(options), .offsets = &rest };
	struct later_replay l = { .image = image };
	struct kmeta_finding why = { 0 }; /* the checks report what is wrong with the files */
	struct kmeta_source *source = NULL;
	struct kmeta_batch batch;
	enum kmeta_status status = KMETA_END;

	if (kmeta_dialect_init(&l.dialect, r->options.dialect))
		status = source_open(&source, r->disk->files.path, &options, &why);
	while (status == KMETA_OK || status == KMETA_DAMAGED)
		if ((status = kmeta_source_next(source, &batch, &why)) == KMETA_OK)
			status = replay_later_batch(&l, &batch, &why);
	kmeta_source_close(source);
	kmeta_fields_release(&l.fields);
	return why.code == KMETA_OUT_OF_MEMORY ? finding_memory(r->why) : KMETA_OK;
}
