/* SPDX-License-Identifier: Apache-2.0 */
/* text_strings.c: prints strings that are safe to show in a terminal. */
#include "core/print/text_strings.h"

#include "core/print/scalar.h"

static bool is_plain(uint8_t c)
{
	return c > ' ' && c != '"' && c != '\\' && c != 0x7f;
}

/* Escapes the characters that are not harmless, which scalar_string() does not. */
static void escape_from(struct kmeta_buffer *out, size_t start)
{
	struct kmeta_buffer whole = { 0 };

	buffer_add(&whole, out->at + start, out->size - start);
	out->failed |= whole.failed;
	if (out->failed)
		return;
	out->size = start;
	for (struct kmeta_bytes rest = kmeta_buffer_bytes(&whole); rest.size;) {
		const uint8_t *at = rest.data;
		const int32_t c = utf8_take(&rest);

		if (c < 0 || char_is_harmless(c))
			buffer_add(out, at, (size_t)(rest.data - at));
		else
			buffer_format(out, "\\u%04x", (unsigned)c);
	}
	kmeta_buffer_release(&whole);
}

bool text_is_tame(struct kmeta_bytes text)
{
	if (chars_harmless(text) == text.size)
		return true;
	while (text.size) {
		const int32_t c = utf8_take(&text);

		/* Invalid bytes are printed as U+FFFD. */
		if (c >= 0 && !char_is_harmless(c))
			return false;
	}
	return true;
}

/* Prints text unchanged if it is safe, otherwise as a JSON string. */
void text_string(struct kmeta_buffer *out, struct kmeta_bytes text)
{
	const size_t start = out->size;
	bool tame, plain;

	/* The fast path for nearly all strings. */
	if (text.size && scalar_is_simple(text)) {
		buffer_add(out, text.data, text.size);
		return;
	}
	tame = text_is_tame(text);
	plain = tame && text.size > 0;
	for (size_t i = 0; plain && i < text.size; i++)
		plain = is_plain(text.data[i]);
	if (plain)
		scalar_utf8(out, text);
	else
		scalar_string(out, text);
	if (!tame && !out->failed)
		escape_from(out, start);
}
