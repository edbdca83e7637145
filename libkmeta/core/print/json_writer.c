/* SPDX-License-Identifier: Apache-2.0 */
/* json_writer.c: writes JSON, and owns its commas, brackets and escapes. */
#include "core/print/json_writer.h"

#include "core/print/scalar.h"

struct kmeta_buffer *member_key(struct kmeta_buffer *out, const char *key)
{
	if (out->size && !strchr("{[:\n", out->at[out->size - 1]))
		buffer_char(out, ',');
	if (key) {
		scalar_string(out, bytes_of(key));
		buffer_char(out, ':');
	}
	return out;
}

void member_text(struct kmeta_buffer *out, const char *key, const char *text)
{
	member_bytes(out, key, bytes_of(text));
}

void member_bytes(struct kmeta_buffer *out, const char *key, struct kmeta_bytes text)
{
	scalar_string(member_key(out, key), text);
}

void member_number(struct kmeta_buffer *out, const char *key, int64_t number)
{
	buffer_integer(member_key(out, key), number);
}

void member_count(struct kmeta_buffer *out, const char *key, size_t count)
{
	member_number(out, key, (int64_t)count);
}

void member_bool(struct kmeta_buffer *out, const char *key, bool value)
{
	buffer_text(member_key(out, key), value ? "true" : "false");
}

void member_null(struct kmeta_buffer *out, const char *key)
{
	buffer_text(member_key(out, key), "null");
}

void member_ids(struct kmeta_buffer *out, const char *key, const int32_t *ids, size_t count)
{
	IN_ARRAY (out, key)
		for (size_t i = 0; i < count; i++)
			member_number(out, NULL, ids[i]);
}

void member_words(struct kmeta_buffer *out, const char *key, const char *words)
{
	IN_ARRAY (out, key)
		for (size_t size; (size = strcspn(words, " ")) > 0;
		     words += size + (words[size] == ' '))
			member_bytes(out, NULL, bytes_at(words, size));
}

void member_text_or_null(struct kmeta_buffer *out, const char *key, const char *text)
{
	if (text && *text)
		member_text(out, key, text);
	else
		member_null(out, key);
}

void member_number_or_null(struct kmeta_buffer *out, const char *key, int64_t number)
{
	if (number >= 0)
		member_number(out, key, number);
	else
		member_null(out, key);
}

void member_known(struct kmeta_buffer *out, const char *key, int64_t number)
{
	if (number >= 0)
		member_number(out, key, number);
}

void member_if_true(struct kmeta_buffer *out, const char *key, bool value)
{
	if (value)
		member_bool(out, key, true);
}

void member_json(struct kmeta_buffer *out, const char *key, struct kmeta_bytes finished)
{
	if (finished.size)
		buffer_add(member_key(out, key), finished.data, finished.size);
}
