/* SPDX-License-Identifier: Apache-2.0 */
/* count.c: prints a count with its mark. */
#include "core/print/count.h"

#include <stdio.h>

#include "core/base/buffer.h"
#include "core/print/names.h"

struct form_text count_text(struct count count)
{
	struct form_text text = { "?" };

	if (count.least || !count.may_be_more)
		snprintf(text.at, sizeof(text.at), "%lld%s", (long long)count.least,
		         count.may_be_more ? "+" : "");
	return text;
}

void count_put(struct kmeta_buffer *out, struct count count, const char *one, const char *many)
{
	buffer_text(out, count.may_be_more ? "at least " : "");
	names_put_count(out, count.least, one, many);
}
