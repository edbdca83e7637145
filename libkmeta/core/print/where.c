/* SPDX-License-Identifier: Apache-2.0 */
/* where.c: chooses records by terms on their fields, such as isr<2 leader=-1. */
#include "core/print/where.h"

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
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

bool where_add(struct terms *terms, const char *text, struct kmeta_finding *why)
{
	const size_t first = terms->count;

	if (!terms_split(terms, KMETA_ENTITY_KINDS, text, why))
		return false;
	if (terms->count == first)
		finding_set(why, KMETA_BAD_ARGUMENT, "expected a term, such as isr<2");
	for (size_t i = first; i < terms->count; i++)
		if (!check_field_name(&terms->at[i], why) ||
		    !term_take_field(&terms->at[i], KMETA_ENTITY_KINDS, why))
			return false;
	return terms->count > first;
}

/* ---- the fields that the terms name ---- */

static const struct where_entity where_entities[] = {
	{ KMETA_PARTITION, KMETA_PARTITION_RECORD, KMETA_PARTITION_CHANGE_RECORD },
	{ KMETA_BROKER, KMETA_REGISTER_BROKER_RECORD, KMETA_BROKER_REGISTRATION_CHANGE_RECORD },
};

/* Returns the next name, which may repeat an earlier one. Begin with "at" 0. NULL: there are no more. */
static const char *next_named_field(const struct terms *terms, size_t *at)
{
	while (*at < 2 * terms->count) {
		const struct term *term = &terms->at[*at / 2];
		const bool is_other = (*at)++ % 2;

		if (term->is_field && (!is_other || term->has_other))
			return is_other ? term->text : term->name;
	}
	return nullptr;
}

static bool is_key_name(const char *name)
{
	return !strcmp(name, "topicId") || !strcmp(name, "partitionId") ||
	       !strcmp(name, "brokerId") || !strcmp(name, "brokerEpoch");
}

static bool type_has_fields(const struct terms *terms, bool control, int32_t type)
{
	const char *name;

	for (size_t at = 0; (name = next_named_field(terms, &at));)
		if (!term_types_in_record(control, type, name))
			return false;
	return true;
}

void where_settle(struct terms *terms)
{
	const char *name, *first = nullptr;
	bool has_second = false;

	for (size_t at = 0; (name = next_named_field(terms, &at));) {
		if (is_key_name(name))
			continue;
		first = first ? first : name;
		has_second |= strcmp(first, name) != 0;
	}
	for (size_t i = 0; has_second && i < COUNT(where_entities); i++)
		if (type_has_fields(terms, false, where_entities[i].whole))
			terms->entity = &where_entities[i];
}

/* Spares most records the decoding. A type that no release knows stays, so that it is reported. */
void where_refuse_types(const struct terms *terms, struct kmeta_filter *filter)
{
	for (int32_t type = 0; type < FILTER_TYPES; type++) {
		const uint64_t bit = UINT64_C(1) << type;

		if (kmeta_type_name(false, type) && !type_has_fields(terms, false, type) &&
		    !(terms->entity && type == terms->entity->change))
			filter->not_types.metadata |= bit;
		if (kmeta_type_name(true, type) && !type_has_fields(terms, true, type))
			filter->not_types.control |= bit;
	}
	filter->not_types.any = true;
	filter->is_empty = false;
}

bool where_names_field(const struct terms *terms, const char *name)
{
	const char *named;

	for (size_t at = 0; (named = next_named_field(terms, &at));)
		if (!strcmp(named, name))
			return !is_key_name(name);
	return false;
}

/* ---- judging ---- */

void where_room_release(struct where_room *room)
{
	kmeta_buffer_release(&room->texts[0]);
	kmeta_buffer_release(&room->texts[1]);
	kmeta_fields_release(&room->whole);
}

/* A field that "own" lacks is taken from "rest", which may be NULL. If both lack it, a term is "absent". */
static enum truth judge_terms(const struct terms *terms, const struct kmeta_fields *own,
                              const struct kmeta_fields *rest, enum truth absent, unsigned flags,
                              struct where_room *room)
{
	enum truth all = TRUTH_TRUE;

	for (size_t i = 0; i < terms->count && all != TRUTH_FALSE; i++) {
		const struct term *term = &terms->at[i];
		enum truth truth =
			term->is_field ? term_judge_field(term, own, rest ? TRUTH_UNKNOWN : absent,
		                                          flags, room->texts)
				       : TRUTH_TRUE;

		if (truth == TRUTH_UNKNOWN && rest)
			truth = term_judge_field(term, rest, absent, flags, room->texts);
		all = truth_and(all, truth);
	}
	room->failed |= room->texts[0].failed || room->texts[1].failed;
	return all;
}

/* Copies the fields of an entity, with the tagged ones that are left out because they are empty. */
static const struct kmeta_fields *with_empty_fields(const struct kmeta_entity *entity,
                                                    struct where_room *room)
{
	const struct kmeta_schema *schema = kind_newest_schema(entity->kind);

	room->failed |= !fields_copy(&room->whole, entity->fields);
	FOR_EACH_IN (struct kmeta_field, field, &room->whole)
		field->flags &= ~(uint32_t)KMETA_VALUE_DEFAULT;
	for (size_t i = 0; i < schema->count && !room->failed; i++) {
		const struct kmeta_schema_field *field = &schema->fields[i];
		struct kmeta_field *empty;

		if (!(field->flags & KMETA_FIELD_TAGGED) ||
		    kmeta_fields_find(entity->fields, field->name) ||
		    kmeta_entity_is_unknown(entity, field->name))
			continue;
		empty = decode_append(&room->whole, field);
		if (empty)
			empty->value.bytes = (struct kmeta_bytes){};
		room->failed |= !empty;
	}
	return room->failed ? entity->fields : &room->whole;
}

static bool has_named_field(const struct terms *terms, const struct kmeta_fields *fields)
{
	FOR_EACH_IN (const struct kmeta_field, field, fields)
		if (!(field->flags & KMETA_VALUE_DEFAULT) &&
		    where_names_field(terms, field->schema->name))
			return true;
	return false;
}

bool where_is_change(const struct terms *terms, const struct kmeta_fields *fields)
{
	return terms->entity && !fields->schema->control &&
	       fields->schema->type == terms->entity->change;
}

enum truth where_judge(const struct terms *terms, const struct kmeta_fields *fields, unsigned flags,
                       struct where_room *room)
{
	const bool is_change = where_is_change(terms, fields);
	const bool is_whole = terms->entity && !fields->schema->control &&
	                      fields->schema->type == terms->entity->whole;

	if ((is_change || is_whole) && !has_named_field(terms, fields))
		return TRUTH_FALSE;
	if (is_whole)
		fields = with_empty_fields(
			&(struct kmeta_entity){ .kind = terms->entity->kind, .fields = fields },
			room);
	return judge_terms(terms, fields, nullptr, is_change ? TRUTH_UNKNOWN : TRUTH_FALSE, flags,
	                   room);
}

enum truth where_judge_after(const struct terms *terms, const struct kmeta_fields *change,
                             const struct kmeta_entity *after, struct where_room *room)
{
	const enum truth truth =
		judge_terms(terms, change ? change : after->fields,
	                    change ? after->fields : nullptr, TRUTH_UNKNOWN, 0, room);

	/* Most terms need no empty field, and adding them costs more than judging. */
	return truth != TRUTH_UNKNOWN
	               ? truth
	               : judge_terms(terms, change ? change : after->fields,
	                             with_empty_fields(after, room),
	                             after->unknown ? TRUTH_UNKNOWN : TRUTH_FALSE, 0, room);
}
