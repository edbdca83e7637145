/* SPDX-License-Identifier: Apache-2.0 */
/* plain_json.c: parses the JSON that nearly all records have. jansson alone is slower than kafka-dump-log prints. */
#include "core/record/plain_json.h"

#include "core/base/buffer.h"

enum { PLAIN_DEPTH = 8, PLAIN_DIGITS = 18 };

static bool take_plain_string(struct kmeta_bytes *text, struct kmeta_bytes *string)
{
	size_t size = 0;

	if (!bytes_skip(text, "\""))
		return false;
	while (size < text->size && text->data[size] >= ' ' && text->data[size] <= '~' &&
	       text->data[size] != '"' && text->data[size] != '\\')
		size++;
	*string = (struct kmeta_bytes){ text->data, size };
	*text = (struct kmeta_bytes){ text->data + size, text->size - size };
	return bytes_skip(text, "\"");
}

static json_t *take_plain_integer(struct kmeta_bytes *text)
{
	const bool is_negative = bytes_skip(text, "-");
	json_int_t number = 0;
	size_t size = 0;

	for (; size < text->size && size < PLAIN_DIGITS && text->data[size] >= '0' &&
	       text->data[size] <= '9';
	     size++)
		number = 10 * number + (text->data[size] - '0');
	if (!size || (size > 1 && *text->data == '0'))
		return NULL;
	*text = (struct kmeta_bytes){ text->data + size, text->size - size };
	return json_integer(is_negative ? -number : number);
}

static json_t *take_plain_value(struct kmeta_bytes *text, int depth);

static bool take_plain_member(struct kmeta_bytes *text, json_t *outer, int depth)
{
	const size_t before = json_object_size(outer);
	struct kmeta_bytes name;

	if (json_is_array(outer))
		return json_array_append_new(outer, take_plain_value(text, depth)) == 0;
	return take_plain_string(text, &name) && bytes_skip(text, ":") &&
	       json_object_setn_new_nocheck(outer, (const char *)name.data, name.size,
	                                    take_plain_value(text, depth)) == 0 &&
	       json_object_size(outer) > before;
}

static json_t *take_plain_members(struct kmeta_bytes *text, json_t *outer, const char *end,
                                  int depth)
{
	bool is_sound = outer && depth < PLAIN_DEPTH;

	if (is_sound && bytes_skip(text, end))
		return outer;
	do
		is_sound = is_sound && take_plain_member(text, outer, depth + 1);
	while (is_sound && bytes_skip(text, ","));
	if (is_sound && bytes_skip(text, end))
		return outer;
	json_decref(outer);
	return NULL;
}

static json_t *take_plain_value(struct kmeta_bytes *text, int depth)
{
	struct kmeta_bytes string;

	if (text->size && *text->data == '"')
		return take_plain_string(text, &string)
		               ? json_stringn_nocheck((const char *)string.data, string.size)
		               : NULL;
	if (bytes_skip(text, "{"))
		return take_plain_members(text, json_object(), "}", depth);
	if (bytes_skip(text, "["))
		return take_plain_members(text, json_array(), "]", depth);
	if (bytes_skip(text, "null"))
		return json_null();
	if (bytes_skip(text, "true"))
		return json_true();
	return bytes_skip(text, "false") ? json_false() : take_plain_integer(text);
}

json_t *plain_json_parse(struct kmeta_bytes text)
{
	json_t *object =
		bytes_skip(&text, "{") ? take_plain_members(&text, json_object(), "}", 0) : NULL;

	if (!text.size || bytes_are(text, "\r"))
		return object;
	json_decref(object);
	return NULL;
}
