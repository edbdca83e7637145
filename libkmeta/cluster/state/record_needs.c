/* SPDX-License-Identifier: Apache-2.0 */
/* record_needs.c: finds the releases that can read a record, and the feature that it sets. */
#include "cluster/state/record_needs.h"

#include "core/base/buffer.h"
#include "core/record/decode.h"

/* Returns the newest layout of a release for the record's type, up to a version. NULL: none. */
static const struct kmeta_schema *layout_in(int release, const struct kmeta_record *record,
                                            int32_t highest)
{
	const struct kmeta_schema *found = NULL, *schema;

	for (int32_t version = 0;
	     version <= highest &&
	     (schema = kmeta_schema_find(record->control, record->type, version)) != NULL;
	     version++)
		for (; schema; schema = schema->older)
			if (schema->first_release <= release && release <= schema->last_release)
				found = schema;
	return found;
}

/* Kafka skips an unknown tag, but refuses one that it knows from a later version. */
static bool has_later_tag(const struct kmeta_fields *fields, const struct kmeta_schema *newest)
{
	for (size_t u = 0; u < fields->unknown_count; u++)
		for (size_t i = 0; i < newest->count; i += newest->fields[i].span)
			if (newest->fields[i].flags & KMETA_FIELD_TAGGED &&
			    newest->fields[i].tag == fields->unknown[u].tag)
				return true;
	return false;
}

enum kmeta_status record_decode_in(int release, const struct kmeta_record *record,
                                   struct kmeta_fields *fields)
{
	const struct kmeta_schema *schema = layout_in(release, record, record->version);
	enum kmeta_status status;

	if (!schema || (!record->control && record->frame != (release > KAFKA_2_8)))
		return KMETA_DAMAGED;
	status = decode_as_server(schema, record, fields);
	if (status == KMETA_OK && has_later_tag(fields, layout_in(release, record, INT16_MAX)))
		return KMETA_DAMAGED;
	return status;
}

bool record_keep_readers(release_set *releases, const struct ahead_record *r,
                         struct kmeta_fields *trial)
{
	const release_set unsure = *releases & ~record_sure_readers(r);

	for (int release = 0; unsure >> release; release++) {
		const enum kmeta_status status =
			unsure & RELEASE_ONLY(release) ? record_decode_in(release, r->record, trial)
						       : KMETA_OK;

		if (status == KMETA_FAILED)
			return false;
		if (status != KMETA_OK)
			*releases &= ~RELEASE_ONLY(release);
	}
	return true;
}

bool record_sets_feature(const struct kmeta_fields *fields, struct feature_level *feature)
{
	const bool control = fields && fields->schema->control;
	const int type =
		control ? (int)KMETA_CONTROL_KRAFT_VERSION : (int)KMETA_FEATURE_LEVEL_RECORD;
	const struct kmeta_field *level;

	if (!fields || fields->schema->type != type)
		return false;
	level = kmeta_fields_find(fields, control ? "kRaftVersion" : "featureLevel");
	if (!level)
		return false;
	feature->name =
		control ? bytes_of("kraft.version") : fields_must_have(fields, "name")->value.bytes;
	feature->level = level->value.integer;
	return true;
}
