/* SPDX-License-Identifier: Apache-2.0 */
/* quote.c: appends text so that it stays text: one function for each kind of reader. */
#include "base/quote.h"

#include "base/chars.h"

void quote_terminal(struct kmeta_buffer *out, struct kmeta_bytes text)
{
	while (text.size) {
		const uint8_t *at = text.data;
		const int32_t c = utf8_take(&text);

		if (char_is_harmless(c))
			buffer_add(out, at, (size_t)(text.data - at));
		else if (c >= 0x80)
			buffer_format(out, "\\u%04x", (unsigned)c);
		else
			for (; at < text.data; at++)
				buffer_format(out, "\\x%02x", *at);
	}
}

static bool is_unquoted(uint8_t c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
	       (c && strchr("._-/:@+,%", c));
}

/* Every shell has printf. Only a newline needs the newer form, since $() would drop it. */
static void put_shell_escape(struct kmeta_buffer *out, const uint8_t *at, const uint8_t *end)
{
	if (*at == '\n' || !*at) {
		buffer_text(out, *at ? "'$'\\n''" : "?");
		return;
	}
	buffer_text(out, "'\"$(printf '");
	for (; at < end; at++)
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
			put_shell_escape(out, at, word.data);
	}
	buffer_char(out, '\'');
}

bool quote_is_formula(struct kmeta_bytes cell)
{
	const struct kmeta_bytes text = chars_trim(cell);
	size_t digits = 1;

	if (!text.size || !strchr("=+-@", text.data[0]))
		return false;
	while (digits < text.size && text.data[digits] && strchr("0123456789.", text.data[digits]))
		digits++;
	/* A number with its sign is no formula, nor is a dash for "none". */
	return digits < text.size || text.data[0] == '=' || text.data[0] == '@';
}
