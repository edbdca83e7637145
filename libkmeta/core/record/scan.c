/* SPDX-License-Identifier: Apache-2.0 */
/* scan.c: finds the values in the bytes of common records, faster than decoding them. */
#include "core/record/scan.h"

#include "core/record/dialect.h"
#include "core/record/scan_values.h"
#include "core/record/schema.h"

static uint8_t scan_form_of(const struct kmeta_schema_field *field)
{
	const bool is_array = field->flags & KMETA_FIELD_ARRAY;

	switch ((enum kmeta_kind)field->kind) {
	case KMETA_INT32:
		return is_array ? SCAN_NUMBERS : SCAN_INT32;
	case KMETA_UUID:
		return is_array ? SCAN_IDS : SCAN_ID;
	case KMETA_STRING:
		return is_array ? SCAN_NONE : SCAN_TEXT;
	case KMETA_BOOL:
		return is_array ? SCAN_NONE : SCAN_BOOL;
	case KMETA_FLOAT64:
	case KMETA_BYTES:
	case KMETA_STRUCT:
		return SCAN_NONE;
	default:
		return is_array ? SCAN_NONE : SCAN_NUMBER;
	}
}

static bool step_make(struct scan_step *step, const struct kmeta_schema_field *field)
{
	*step = (struct scan_step){ .form = scan_form_of(field),
		                    .size = field->kind == KMETA_STRING
		                                    ? 1
		                                    : (uint8_t)schema_size(field->kind),
		                    .kind = field->kind,
		                    .is_tagged = field->flags & KMETA_FIELD_TAGGED,
		                    .defaults_to_null = field->flags & KMETA_FIELD_DEFAULT_NULL,
		                    .tag = field->tag,
		                    .default_value = (int8_t)field->default_value,
		                    .key_size = schema_key(field)->size,
		                    .key = schema_key(field)->key };
	return step->form != SCAN_NONE && field->role != KMETA_ROLE_SECRET &&
	       step->default_value == field->default_value;
}

/*
 * Excludes CONFIG_RECORD, which may have a secret, and FEATURE_LEVEL_RECORD, which the dialect
 * learns from.
 */
static bool is_scanned(const struct kmeta_dialect *dialect, const struct kmeta_record *record,
                       const struct kmeta_schema *schema)
{
	return schema->flexible && schema->count <= SCAN_FIELDS && !record->control &&
	       record->type != KMETA_CONFIG_RECORD && record->type != KMETA_FEATURE_LEVEL_RECORD &&
	       schema == kmeta_schema_find(false, record->type, record->version) &&
	       schema->first_release <= dialect->lowest && dialect->lowest <= dialect->highest;
}

/*
 * Finds the leading fields of constant size, which need only one bounds check. A boolean ends them,
 * since its value must be checked.
 */
static void find_fixed(struct scan_plan *plan)
{
	for (; plan->fixed < plan->untagged_end; plan->fixed++) {
		const struct scan_step *step = &plan->steps[plan->fixed];

		if (step->is_tagged || step->form == SCAN_BOOL || step->form >= SCAN_TEXT)
			break;
		plan->fixed_size = (uint8_t)(plan->fixed_size + step->size);
	}
}

void scan_plan_make(struct scan_plan *plan, const struct kmeta_dialect *dialect,
                    const struct kmeta_record *record)
{
	const struct kmeta_schema *candidates[DIALECT_CANDIDATES];

	*plan = (struct scan_plan){ .dialect = *dialect };
	if (record->control || record->frame > 1 ||
	    !dialect_candidates(dialect, record, candidates) ||
	    !is_scanned(dialect, record, candidates[0]))
		return;
	for (size_t i = 0; i < candidates[0]->count; i++) {
		struct scan_step *step = &plan->steps[i];

		if (!step_make(step, &candidates[0]->fields[i]))
			return;
		if (!step->is_tagged) {
			plan->untagged_end = (uint8_t)(i + 1);
		} else if (step->tag < SCAN_TAGS) {
			plan->tagged[step->tag] = (uint8_t)i;
		}
	}
	plan->count = (uint8_t)candidates[0]->count;
	plan->schema = candidates[0];
	find_fixed(plan);
}

static inline void keep_scanned(void *context, size_t field, struct kmeta_bytes value)
{
	struct scanned *scanned = context;

	scanned->values[field] = value;
	scanned->present |= (uint64_t)1 << field;
}

bool scan_record(const struct scan_plan *plan, const struct kmeta_record *record,
                 struct scanned *scanned)
{
	scanned->present = 0;
	return scan_values(plan, record, 0, keep_scanned, scanned);
}
