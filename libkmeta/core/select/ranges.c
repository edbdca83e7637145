/* SPDX-License-Identifier: Apache-2.0 */
/* ranges.c: looks for the numbers of a record in the ranges of a filter. */
#include "core/select/ranges.h"

#include "core/base/wire.h"
#include "core/select/subject.h"

bool filter_has_number(const struct ranges *ranges, struct kmeta_bytes numbers)
{
	for (size_t at = 0; at + 4 <= numbers.size; at += 4)
		if (in_ranges(ranges, (int32_t)wire_get32(numbers.data + at)))
			return true;
	return false;
}

static bool field_in_ranges(const struct ranges *ranges, const struct kmeta_field *field)
{
	if (field->flags & KMETA_VALUE_NULL || field->schema->kind != KMETA_INT32)
		return false;
	return field->schema->flags & KMETA_FIELD_ARRAY
	               ? filter_has_number(ranges, field->value.bytes)
	               : in_ranges(ranges, field->value.integer);
}

bool filter_names_broker(const struct ranges *brokers, const struct kmeta_fields *fields)
{
	int64_t broker;

	for (size_t i = 0; i < fields->count; i++)
		if (fields->at[i].schema->role == KMETA_ROLE_BROKER &&
		    field_in_ranges(brokers, &fields->at[i]))
			return true;
	return subject_broker_of_config(fields, &broker) && in_ranges(brokers, broker);
}
