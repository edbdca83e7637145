/* SPDX-License-Identifier: Apache-2.0 */
/* static_voters.c: the option --static-voters. */
#include "static_voters.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/typed.h"

void static_voters_take(const struct common *c, const char *value, struct kmeta_buffer *ids,
                        struct kmeta_verify_options *options)
{
	for (struct kmeta_bytes list = bytes_of(value), item; typed_item(&list, &item);) {
		const char *digits = (const char *)item.data;
		char *end;
		const long long number = strtoll(digits, &end, 10);
		const int32_t id = (int32_t)number;
		bool is_new = true;

		if (*digits < '0' || *digits > '9' || (end < digits + item.size && *end != '@') ||
		    memchr(digits, ' ', item.size) || number > INT32_MAX)
			common_usage(c,
			             "--static-voters: expected node IDs such as 1,2,3, got '%s'",
			             value);
		for (size_t i = 0; i < options->static_voters_count; i++)
			is_new &= options->static_voters[i] != id;
		if (is_new)
			kmeta_buffer_add(ids, &id, sizeof(id));
		if (ids->failed)
			common_usage(c, "out of memory");
		options->static_voters = (const int32_t *)(const void *)ids->at;
		options->static_voters_count = ids->size / sizeof(id);
	}
	if (!ids->size)
		common_usage(c, "--static-voters: expected node IDs such as 1,2,3, got '%s'",
		             value);
}
