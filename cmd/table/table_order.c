/* SPDX-License-Identifier: Apache-2.0 */
/* table_order.c: the order of cells that are numbers or lists. */
#include <stdlib.h>
#include <string.h>

#include "core/base/wire.h"
#include "table_columns.h"

/* Returns bits that compare like the number. */
static uint64_t bits_of(double number)
{
	uint64_t bits;

	memcpy(&bits, &number, sizeof(bits));
	return bits >> 63 ? ~bits : bits | UINT64_C(1) << 63;
}

/* Lists are sorted by length, then by their first ids. */
static uint64_t key_of_list(const struct table_value *value)
{
	const size_t count = value->ids.size / 4;
	uint64_t key = value->number < UINT16_MAX ? (uint64_t)value->number : UINT16_MAX;

	for (size_t i = 0; i < 3; i++) {
		const int32_t id = i < count ? wire_at32(value->ids, i) : 0;

		key = key << 16 | (uint64_t)(id < 0 ? 0 : id > UINT16_MAX ? UINT16_MAX : id);
	}
	return key;
}

uint64_t table_sort_key(const struct table_value *value)
{
	if (value->kind == VALUE_LIST)
		return key_of_list(value);
	return value->kind == VALUE_NUMBER ? bits_of(value->number) : 0;
}

uint64_t table_sort_key_of_text(struct kmeta_bytes text)
{
	char digits[40], *end;
	double number;

	if (!text.size || text.size >= sizeof(digits))
		return 0;
	memcpy(digits, text.data, text.size);
	digits[text.size] = '\0';
	number = strtod(digits, &end);
	/* strtod() also takes blanks, hexadecimal digits and "nan". */
	return *end || digits[strspn(digits, "0123456789+-.eE")] ? 0 : bits_of(number);
}
