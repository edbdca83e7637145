/* SPDX-License-Identifier: Apache-2.0 */
/* forms.c: the one form in which people see a duration, a size, a time or a config. */
#include "core/print/forms.h"

#include <stdio.h>

#include "core/base/buffer.h"
#include "core/record/decode.h"
#include "core/select/filter.h"
#include "core/select/timestamp.h"

enum { SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE, DAY = 24 * HOUR, KIB = 1024 };

struct form_text form_duration(int64_t milliseconds)
{
	static const struct {
		int64_t ms;
		const char *name;
	} units[] = { { DAY, "d" }, { HOUR, "h" }, { MINUTE, "m" }, { SECOND, "s" }, { 1, "ms" } };
	struct form_text form = { "0s" };
	size_t size = 0;

	for (size_t i = 0; i < COUNT(units); milliseconds %= units[i++].ms)
		if (milliseconds >= units[i].ms)
			size += (size_t)snprintf(form.at + size, sizeof(form.at) - size, "%lld%s",
			                         (long long)(milliseconds / units[i].ms),
			                         units[i].name);
	return form;
}

struct form_text form_count(int64_t count, const char *noun)
{
	const char *plural = text_ends_with(noun, "ch") ? "es" : "s";
	struct form_text form;

	snprintf(form.at, sizeof(form.at), "%lld %s%s", (long long)count, noun,
	         count == 1 ? "" : plural);
	return form;
}

struct form_text form_size(int64_t bytes)
{
	const int power = bytes < KIB ? 0 : (63 - __builtin_clzll((uint64_t)bytes)) / 10;
	const int tenths =
		power ? (int)((double)bytes * 10 / (double)(INT64_C(1) << 10 * power) + 0.5) : 0;
	const char prefix = " KMGTPE"[power];
	struct form_text form;

	if (!power)
		return form_count(bytes, "byte");
	if (tenths % 10)
		snprintf(form.at, sizeof(form.at), "%d.%d %ciB", tenths / 10, tenths % 10, prefix);
	else
		snprintf(form.at, sizeof(form.at), "%d %ciB", tenths / 10, prefix);
	return form;
}

struct form_text form_time(int64_t milliseconds, unsigned flags)
{
	const struct time_text whole = time_text_in(milliseconds, flags & KMETA_SHOW_UTC);
	struct form_text form;

	snprintf(form.at, sizeof(form.at), "%.*s",
	         (int)strcspn(whole.at, flags & SHOW_FORMS ? "." : ""), whole.at);
	return form;
}

static bool name_has_part(struct kmeta_bytes name, const char *part)
{
	return name.size && memmem(name.data, name.size, part, strlen(part));
}

void form_add_unit(struct kmeta_buffer *out, size_t start, struct kmeta_bytes name)
{
	const bool is_time = name_has_part(name, ".ms.") ||
	                     (name.size > 3 && !memcmp(name.data + name.size - 3, ".ms", 3));
	const bool is_rate = name_has_part(name, "byte_rate") ||
	                     name_has_part(name, "throttled.rate") ||
	                     name_has_part(name, "bytes.per.second");
	int64_t number;

	if (!(is_time || is_rate || name_has_part(name, ".bytes") ||
	      name_has_part(name, "buffer.size")) ||
	    out->failed || out->size == start ||
	    !filter_decimal(out->at + start, out->size - start, &number) ||
	    number < (is_time ? SECOND : KIB))
		return;
	if (number == INT64_MAX)
		buffer_text(out, " (unlimited)");
	else
		buffer_format(out, " (%s%s)", (is_time ? form_duration : form_size)(number).at,
		              is_rate ? "/s" : "");
}

void form_add_unit_of(struct kmeta_buffer *out, size_t start, const struct kmeta_fields *fields,
                      const struct kmeta_field *field, unsigned flags)
{
	const int type = fields->schema->type;

	if (flags & SHOW_FORMS &&
	    (type == KMETA_CONFIG_RECORD || type == KMETA_CLIENT_QUOTA_RECORD) &&
	    !strcmp(field->schema->name, "value"))
		form_add_unit(out, start,
		              fields_bytes(fields, type == KMETA_CONFIG_RECORD ? "name" : "key"));
}
