/* SPDX-License-Identifier: Apache-2.0 */
/* loss.c: measures how many bytes and which offsets are lost by damage. */
#include "diagnose/check/loss.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* Ignores a negative offset from a damaged header. */
static int64_t known(int64_t offset)
{
	return offset < 0 ? -1 : offset;
}

void loss_begin(struct loss *loss, const struct findings *findings, int64_t first, int64_t next)
{
	loss->hole = (struct hole){
		.open = true, .first = known(first), .next = known(next), .finding = findings->count
	};
}

__attribute__((format(printf, 2, 3))) static void add(struct kmeta_finding *told,
                                                      const char *format, ...)
{
	const size_t used = strlen(told->message);
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(told->message + used, sizeof(told->message) - used, format, arguments);
	va_end(arguments);
}

static void describe_loss(struct kmeta_finding *told, int64_t bytes, int64_t first, int64_t next)
{
	add(told, "; %lld byte%s lost", (long long)bytes, bytes == 1 ? "" : "s");
	if (first < 0 && next >= 0)
		add(told, " (offsets below %lld)", (long long)next);
	else if (first >= 0 && next < 0)
		add(told, " (offsets %lld and later)", (long long)first);
	else if (first >= 0 && next <= first)
		add(told, ", but no records are missing");
	else if (first >= 0 && next - 1 == first)
		add(told, " (offset %lld)", (long long)first);
	else if (first >= 0)
		add(told, " (offsets %lld..%lld)", (long long)first, (long long)next - 1);
}

void loss_end(struct loss *loss, struct findings *findings, int64_t bytes, int64_t next)
{
	const int64_t first = loss->hole.first;

	next = known(next);
	loss->hole.open = false;
	loss->bytes += bytes;
	loss->gaps++;
	if (loss->hole.finding < findings->count)
		describe_loss(&findings->at[loss->hole.finding], bytes, first, next);
	if (first < 0 || (next >= 0 && next <= first))
		return;
	if (loss->first < 0)
		loss->first = first;
	loss->last = next < 0 ? -1 : next - 1;
}

void loss_bound(struct loss *loss, int64_t begin)
{
	if (loss->first < 0 || loss->last >= 0 || begin < 0)
		return;
	if (begin <= loss->first)
		loss->first = -1;
	else
		loss->last = begin - 1;
}
