/* SPDX-License-Identifier: Apache-2.0 */
/* where.c: chooses records by terms on their fields, such as isr<2 leader=-1. */
#include "core/print/where.h"

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/select/field_names.h"
#include "core/select/filter.h"

static bool check_field_name(const struct term *term, struct kmeta_finding *why)
{
	struct kmeta_buffer reason = { 0 };
	struct near near;

	if (!term->name || !*term->name)
		return term_refuse(
			term, "expected a field, an operator and a value; for text, use --grep",
			why);
	/* In the terminal UI these are filters too, even where some record has such a field. */
	if (term_is_range_filter(term->name) || !strcmp(term->name, "topic") ||
	    !strcmp(term->name, "type")) {
		buffer_format(&reason, "use the option --%s", term->name);
	} else {
		near_begin(&near, term->name, strlen(term->name));
		if (field_name_is_known(term->name, KMETA_ENTITY_KINDS, &near))
			return true;
		buffer_format(&reason, "no record has the field %s", term->name);
		near_put(&near, &reason);
	}
	term_refuse(term, buffer_string(&reason), why);
	kmeta_buffer_release(&reason);
	return false;
}

/* Spares most records the decoding. A type that no release knows stays, so that it is reported. */
static void refuse_other_types(struct kmeta_filter *filter, const char *field)
{
	for (int32_t type = 0; type < FILTER_TYPES; type++) {
		const uint64_t bit = UINT64_C(1) << type;

		if (kmeta_type_name(false, type) && !term_types_in_record(false, type, field))
			filter->not_types.metadata |= bit;
		if (kmeta_type_name(true, type) && !term_types_in_record(true, type, field))
			filter->not_types.control |= bit;
	}
	filter->not_types.any = true;
	filter->is_empty = false;
}

bool where_add(struct terms *terms, const char *text, struct kmeta_filter *filter,
               struct kmeta_finding *why)
{
	const size_t first = terms->count;

	if (!terms_split(terms, KMETA_ENTITY_KINDS, text, why))
		return false;
	if (terms->count == first)
		finding_set(why, KMETA_BAD_ARGUMENT, "expected a term, such as isr<2");
	for (size_t i = first; i < terms->count; i++) {
		if (!check_field_name(&terms->at[i], why) ||
		    !term_take_field(&terms->at[i], KMETA_ENTITY_KINDS, why))
			return false;
		refuse_other_types(filter, terms->at[i].name);
	}
	return terms->count > first;
}

enum truth where_judge(const struct terms *terms, const struct kmeta_fields *fields, unsigned flags,
                       struct kmeta_buffer scratch[2])
{
	enum truth truth = TRUTH_TRUE;

	for (size_t i = 0; i < terms->count && truth != TRUTH_FALSE; i++)
		truth = truth_and(truth, term_judge_field(&terms->at[i], fields, TRUTH_FALSE, flags,
		                                          scratch));
	return truth;
}
