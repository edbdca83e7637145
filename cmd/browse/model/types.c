/* SPDX-License-Identifier: Apache-2.0 */
/* types.c: short names for the types of records, for narrow columns. */
#include "types.h"

#include <ctype.h>

#include "core/base/buffer.h"
#include "core/record/short_types.h"

struct kmeta_bytes types_fit(struct kmeta_bytes name, size_t width)
{
	const char *shorter = name.size > width ? type_short_name(name) : NULL;

	return shorter ? bytes_of(shorter) : name;
}

char *types_spell_out(const char *text, bool is_expression)
{
	struct kmeta_buffer out = { 0 };
	bool is_type = is_expression;

	for (bool goes_on = true; goes_on; goes_on = *text++) {
		const size_t size = strcspn(text, is_expression ? " " : " =,");
		const struct kmeta_bytes word = bytes_at(text, size);
		const char *whole = is_type && size && isupper(word.data[size - 1])
		                            ? type_whole_name(word)
		                            : NULL;

		if (whole && is_expression)
			buffer_format(&out, "(?:%.*s|%s)%s", (int)size, text, whole,
			              text[size] ? " *" : "");
		else
			buffer_add(&out, whole ? whole : text, whole ? strlen(whole) : size);
		text += size;
		buffer_char(&out, *text);
		if (*text == '=')
			is_type = bytes_are(word, "type") || bytes_are(word, "not-type");
		else if (*text == ' ' && size)
			is_type = is_expression;
	}
	if (out.failed)
		kmeta_buffer_release(&out);
	return out.at;
}
