/* SPDX-License-Identifier: Apache-2.0 */
/* typed.c: reads lists and numbers as people type and paste them. */
#include "core/base/typed.h"

#include <stdckdint.h>

#include "core/base/chars.h"

static bool is_typed_blank(int32_t c)
{
	return c == ' ' || (c >= '\t' && c <= '\r') || c == 0xa0 || (c >= 0x2000 && c <= 0x200f) ||
	       c == 0x202f || c == 0x3000 || c == 0xfeff;
}

struct kmeta_bytes typed_trim(struct kmeta_bytes text)
{
	struct kmeta_bytes kept = { text.data, 0 };

	while (text.size) {
		if (!is_typed_blank(utf8_take(&text)))
			kept.size = (size_t)(text.data - kept.data);
		else if (!kept.size)
			kept.data = text.data;
	}
	return kept;
}

bool typed_item(struct kmeta_bytes *list, struct kmeta_bytes *item)
{
	while (list->size) {
		size_t size = 0;

		while (size < list->size && list->data[size] != ',' && list->data[size] != '\n')
			size++;
		*item = typed_trim((struct kmeta_bytes){ list->data, size });
		size += size < list->size;
		*list = (struct kmeta_bytes){ list->data + size, list->size - size };
		if (item->size)
			return true;
	}
	return false;
}

static bool separates_groups(int32_t c)
{
	return c == ',' || c == '.' || c == '_' || c == '\'' || c == 0x2019 ||
	       (c >= ' ' && is_typed_blank(c));
}

bool typed_number(struct kmeta_bytes text, int64_t *number)
{
	int64_t n = 0;
	int32_t sign = '+', separator = 0;
	size_t digits = 0, separators = 0;

	text = typed_trim(text);
	if (text.size && (text.data[0] == '-' || text.data[0] == '+'))
		sign = utf8_take(&text);
	while (text.size) {
		const int32_t c = utf8_take(&text);

		if (c >= '0' && c <= '9') {
			if (ckd_mul(&n, n, 10) || ckd_add(&n, n, c - '0'))
				return false;
			digits++;
			continue;
		}
		if (separators ? c != separator || digits != 3
		               : !separates_groups(c) || !n || digits > 3)
			return false;
		separator = c;
		separators++;
		digits = 0;
	}
	if (!digits || (separators && digits != 3) || (separator == '.' && separators == 1))
		return false;
	*number = sign == '-' ? -n : n;
	return true;
}

bool typed_digits(struct kmeta_bytes text, int64_t most, int64_t *number)
{
	int64_t n = 0;

	for (size_t i = 0; i < text.size; i++)
		if (text.data[i] < '0' || text.data[i] > '9' || ckd_mul(&n, n, 10) ||
		    ckd_add(&n, n, text.data[i] - '0'))
			return false;
	if (!text.size || n > most)
		return false;
	*number = n;
	return true;
}
