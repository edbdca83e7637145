/* SPDX-License-Identifier: Apache-2.0 */
/* quote.c: appends text so that it stays text: one function for each kind of reader. */
#include "core/base/quote.h"

#include <ctype.h>

#include "core/base/chars.h"

void quote_terminal(struct kmeta_buffer *out, struct kmeta_bytes text)
{
	if (chars_harmless(text) == text.size) {
		buffer_add(out, text.data, text.size);
		return;
	}
	while (text.size) {
		const uint8_t *at = text.data;
		const int32_t c = utf8_take(&text);

		if (char_is_harmless(c))
			buffer_add(out, at, (size_t)(text.data - at));
		else if (c >= 0x7f)
			buffer_format(out, "\\u%04x", (unsigned)c);
		else
			for (; at < text.data; at++)
				buffer_format(out, "\\x%02x", *at);
	}
}

void quote_line(struct kmeta_buffer *out, const char *format, ...)
{
	struct kmeta_buffer line = { 0 };
	const bool ends_line = text_ends_with(format, "\n");
	va_list arguments;

	va_start(arguments, format);
	buffer_vformat(&line, format, arguments);
	va_end(arguments);
	for (size_t i = 0; i < line.size; i++)
		if (line.at[i] == '\n' && !(ends_line && i + 1 == line.size))
			buffer_text(out, "\\x0a");
		else
			buffer_char(out, line.at[i]);
	out->failed |= !buffer_close(&line);
}

static bool is_unquoted(uint8_t c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
	       (c && strchr("._-/:@+,%", c));
}

/*
 * Every shell has printf. $() drops a newline at its end, so the next byte goes with it. After the last
 * byte there is none, and the newline comes from the usual IFS.
 */
static void put_shell_escape(struct kmeta_buffer *out, const uint8_t *at, struct kmeta_bytes *left)
{
	while (left->data[-1] == '\n' && left->size && *left->data)
		utf8_take(left);
	for (; !*at || left->data[-1] == '\n'; at++) {
		buffer_text(out, *at ? "'\"${IFS#??}\"'" : "?");
		if (at + 1 == left->data)
			return;
	}
	buffer_text(out, "'\"$(printf '");
	for (; at < left->data; at++)
		buffer_format(out, "\\%03o", *at);
	buffer_text(out, "')\"'");
}

void quote_shell(struct kmeta_buffer *out, struct kmeta_bytes word)
{
	bool plain = word.size > 0;

	for (size_t i = 0; i < word.size && plain; i++)
		plain = is_unquoted(word.data[i]);
	if (plain) {
		buffer_add(out, word.data, word.size);
		return;
	}
	buffer_char(out, '\'');
	while (word.size) {
		const uint8_t *at = word.data;
		const int32_t c = utf8_take(&word);

		if (c == '\'')
			buffer_text(out, "'\\''");
		else if (char_is_harmless(c))
			buffer_add(out, at, (size_t)(word.data - at));
		else
			put_shell_escape(out, at, &word);
	}
	buffer_char(out, '\'');
}

void quote_after(struct kmeta_buffer *out, const char *lead, struct kmeta_bytes word)
{
	buffer_text(out, lead);
	quote_shell(out, word);
}

/* Releases "word". */
static struct quoted_path as_expression(struct kmeta_buffer *word)
{
	struct quoted_path quoted = { "PATH" };

	buffer_char(word, '\0');
	if (!word->failed && word->size <= sizeof(quoted.at))
		memcpy(quoted.at, word->at, word->size);
	kmeta_buffer_release(word);
	return quoted;
}

struct quoted_path quote_path(const char *path)
{
	struct kmeta_buffer word = { 0 };

	/* A command would take it for an option. */
	quote_after(&word, path[0] == '-' && path[1] ? "./" : "", bytes_of(path));
	return as_expression(&word);
}

void quote_name(struct kmeta_buffer *out, const char *path)
{
	const char *end = path;

	while (isalpha((unsigned char)*end) && is_unquoted((uint8_t)*end))
		end++;
	if (!*end || !path[strspn(path, "0123456789")])
		buffer_format(out, "'%s'", path);
	else
		quote_shell(out, bytes_of(path));
}

struct quoted_path quoted_name(const char *path)
{
	struct kmeta_buffer word = { 0 };

	quote_name(&word, path);
	return as_expression(&word);
}

size_t quote_find(struct kmeta_bytes text, const char *marks)
{
	uint8_t open = 0;

	for (size_t i = 0; i < text.size; i++) {
		const uint8_t c = text.data[i];
		const bool is_apostrophe = i && isalnum(text.data[i - 1]);

		if (c == '\\' && open != '\'')
			i++;
		else if (open)
			open = c == open || c == '\n' ? 0 : open;
		else if (c == '"' || (c == '\'' && !is_apostrophe))
			open = c;
		else if (c && strchr(marks, c))
			return i;
	}
	return text.size;
}

void quote_markdown(struct kmeta_buffer *out, struct kmeta_bytes text)
{
	while (text.size) {
		const uint8_t *at = text.data;

		utf8_take(&text);
		if (*at && strchr("\\`*_{}[]<>#|&!~", *at))
			buffer_char(out, '\\');
		quote_terminal(out, (struct kmeta_bytes){ at, (size_t)(text.data - at) });
	}
}

void quote_markdown_code(struct kmeta_buffer *out, struct kmeta_bytes text)
{
	/* A span has no escapes, and chats know no longer fences. */
	if (!text.size || memchr(text.data, '`', text.size)) {
		quote_markdown(out, text);
		return;
	}
	buffer_char(out, '`');
	quote_terminal(out, text);
	buffer_char(out, '`');
}

bool quote_is_formula(struct kmeta_bytes cell)
{
	struct kmeta_bytes text = chars_trim(cell);
	size_t digits = 1;

	/* A spreadsheet takes quotes off first. */
	if (text.size && text.data[0] == '"')
		text = chars_trim((struct kmeta_bytes){ text.data + 1, text.size - 1 });
	if (!text.size || !strchr("=+-@", text.data[0]))
		return false;
	while (digits < text.size && text.data[digits] && strchr("0123456789.", text.data[digits]))
		digits++;
	/* A number with its sign is no formula, nor is a dash for "none". */
	return digits < text.size || text.data[0] == '=' || text.data[0] == '@';
}

void quote_list(struct kmeta_buffer *out, struct kmeta_bytes list)
{
	bool are_numbers = true;

	for (size_t i = 0; i < list.size && are_numbers; i++)
		are_numbers = list.data[i] && strchr("0123456789,-", list.data[i]);
	for (size_t i = 0; i < list.size; i++) {
		buffer_char(out, (char)list.data[i]);
		if (are_numbers && list.data[i] == ',')
			buffer_char(out, ' ');
	}
}

void quote_csv(struct kmeta_buffer *out, struct kmeta_bytes cell, unsigned flags)
{
	const char *specials = flags & CSV_BLANKS ? ",\"\r\n \t" : ",\"\r\n";
	/* A table may have millions of cells, and the first character rules out nearly all. */
	const bool is_formula = !(flags & CSV_RAW) && cell.size &&
	                        (*cell.data < '0' || *cell.data == '=' || *cell.data == '@') &&
	                        quote_is_formula(cell);
	bool is_quoted = false;

	for (size_t i = 0; i < cell.size && !is_quoted; i++)
		is_quoted = cell.data[i] <= ',' && cell.data[i] && strchr(specials, cell.data[i]);
	if (is_quoted)
		buffer_char(out, '"');
	if (is_formula)
		buffer_char(out, '\'');
	if (flags & CSV_LIST && is_quoted && !memchr(cell.data, '"', cell.size)) {
		quote_list(out, cell);
		cell.size = 0;
	}
	for (const uint8_t *quote; is_quoted && (quote = memchr(cell.data, '"', cell.size));) {
		const size_t size = (size_t)(quote + 1 - cell.data);

		buffer_add(out, cell.data, size);
		buffer_char(out, '"');
		cell = (struct kmeta_bytes){ cell.data + size, cell.size - size };
	}
	buffer_add(out, cell.data, cell.size);
	if (is_quoted)
		buffer_char(out, '"');
}

void quote_script_body(struct kmeta_buffer *out, struct kmeta_bytes script)
{
	static constexpr char mark[] = "# ---- the same in every plan";
	const uint8_t *body = memmem(script.data, script.size, mark, strlen(mark));

	buffer_add(out, body, script.size - (size_t)(body - script.data));
}
