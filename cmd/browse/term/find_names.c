/* SPDX-License-Identifier: Apache-2.0 */
/* find_names.c: finds the long names of topics, principals and clients in a printed line. */
#include "find_names.h"

#include <sys/param.h>

#include "../../common/output/columns.h"
#include "core/base/buffer.h"
#include "core/record/settings.h"
#include "grid.h"

/* No screen shows more bytes of a line. */
enum { SEARCHED_BYTES = 4096 };

static const char *const principal_prefixes[] = { "\"User:", "User:", "user:", "client-id:" };

static bool is_one_of(uint8_t c, const char *set)
{
	return c && strchr(set, c);
}

static bool has_one_of(struct kmeta_bytes text, const char *set)
{
	for (; *set; set++)
		if (memchr(text.data, *set, text.size))
			return true;
	return false;
}

/* A field ends at a colour sequence, or at a blank outside of quotes. */
static struct kmeta_bytes take_line_field(struct kmeta_bytes *text)
{
	bool is_quoted = false;
	size_t size = 0;

	while (text->size &&
	       (bytes_skip(text, " ") || columns_skip_escape(text) || bytes_skip(text, "\x1b")))
		;
	while (size < text->size && text->data[size] != '\x1b' &&
	       (is_quoted || text->data[size] != ' ')) {
		is_quoted ^= text->data[size] == '"';
		size += text->data[size] == '\\' && size + 1 < text->size ? 2 : 1;
	}
	*text = bytes_at(text->data + size, text->size - size);
	return bytes_at(text->data - size, size);
}

/* The path of a quota ends in its key, as in user:alice/producer_byte_rate. */
static struct kmeta_bytes without_quota_key(struct kmeta_bytes path)
{
	size_t size = path.size;

	while (size && is_one_of(path.data[size - 1], "abcdefghijklmnopqrstuvwxyz_"))
		size--;
	return size && path.data[size - 1] == '/' && memchr(path.data + size, '_', path.size - size)
	               ? bytes_at(path.data, size - 1)
	               : path;
}

/* Returns the principal or the quota entity that a field ends in, or an empty text. */
static struct kmeta_bytes principal_in(struct kmeta_bytes field)
{
	for (size_t at = 0; at < field.size; at++) {
		const struct kmeta_bytes rest = bytes_at(field.data + at, field.size - at);

		if (at && !is_one_of(field.data[at - 1], "[/="))
			continue;
		for (size_t i = 0; i < COUNT(principal_prefixes); i++)
			if (bytes_begin_with(rest, bytes_of(principal_prefixes[i])))
				return without_quota_key(rest);
	}
	return bytes_of("");
}

static bool is_config_key(struct kmeta_bytes word)
{
	return setting_find(SETTING_ANY, word) ||
	       bytes_begin_with(word, bytes_of("listener.name."));
}

/* Segments and snapshots are named for an offset, which is padded to 20 digits. */
static bool is_file_name(struct kmeta_bytes word)
{
	return bytes_begin_with(word, bytes_of("0000000"));
}

/* The path of a config ends in a key, which may be that of a plugin. */
static struct kmeta_bytes without_config_key(struct kmeta_bytes path)
{
	bytes_skip(&path, "configs/");
	if (bytes_skip(&path, "topic/") || bytes_skip(&path, "broker/"))
		return bytes_take_until(&path, '/');
	return path;
}

/* Returns the first long part of a path such as topics/NAME/3, or an empty text. */
static struct kmeta_bytes long_part_of(struct kmeta_bytes path)
{
	while (path.size) {
		const struct kmeta_bytes part = bytes_take_until(&path, '/');

		if (part.size > LONG_NAME && !is_config_key(part) && !is_file_name(part))
			return part;
	}
	return path;
}

static struct kmeta_bytes name_in(struct kmeta_bytes field)
{
	struct kmeta_bytes principal;

	while (field.size && is_one_of(field.data[field.size - 1], ":,;)]"))
		field.size--;
	/* The value of super.users is a list, which a gap would turn into another one. */
	if (memmem(field.data, field.size, ";User:", strlen(";User:")))
		return bytes_of("");
	principal = principal_in(field);
	if (principal.size || has_one_of(field, "=[{,"))
		return principal;
	return has_one_of(field, "@\"") ? field : long_part_of(without_config_key(field));
}

/* Keys and values stand beside "=", which may have its own colour, or beside the arrow of a change. */
static bool is_key_or_value(struct kmeta_bytes before, struct kmeta_bytes after)
{
	return bytes_are(before, "->") || bytes_are(after, "->") ||
	       (before.size && before.data[before.size - 1] == '=') ||
	       bytes_begin_with(after, bytes_of("="));
}

struct line_names find_long_names(struct kmeta_bytes line)
{
	struct kmeta_bytes rest = bytes_at(line.data, MIN(line.size, SEARCHED_BYTES));
	struct kmeta_bytes before = { 0 }, field = line.size ? take_line_field(&rest) : line;
	struct line_names names = { 0 };

	while (field.size && names.count < NAMES_IN_LINE) {
		const struct kmeta_bytes after = take_line_field(&rest);
		const struct kmeta_bytes name =
			field.size > LONG_NAME ? name_in(field) : bytes_of("");

		if (grid_text_width(name) > LONG_NAME &&
		    (principal_in(name).size || !is_key_or_value(before, after)))
			names.at[names.count++] = name;
		before = field;
		field = after;
	}
	return names;
}
