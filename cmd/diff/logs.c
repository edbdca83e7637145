/* SPDX-License-Identifier: Apache-2.0 */
/* logs.c: kmeta-diff --log: finds where two logs begin to differ. */

#include <sys/param.h>

#include "cluster/changes/logs.h"
#include "core/base/quote.h"
#include "core/print/json_writer.h"
#include "diff.h"

static void put_place_json(struct diff *d, const char *name, const struct kmeta_batch *batch)
{
	struct kmeta_buffer *out = &d->common.out.buffer;

	IN_OBJECT (out, name) {
		member_text(out, "file", batch->file);
		member_number(out, "position", batch->position);
		member_number(out, "baseOffset", batch->base_offset);
		member_number(out, "lastOffset", batch->last_offset);
		member_number(out, "epoch", batch->epoch);
		member_number(out, "crc", batch->crc);
	}
}

static void put_logs_json(struct diff *d, const struct kmeta_logs *logs)
{
	struct kmeta_buffer *out = &d->common.out.buffer;

	IN_JSON_LINE (out) {
		member_number(out, "firstCommonOffset", logs->first_common);
		member_number(out, "lastCommonOffset", logs->last_common);
		member_number(out, "lastCommonEpoch", logs->last_epoch);
		IN_ARRAY (out, "endOffsets") {
			member_number(out, NULL, logs->first_end);
			member_number(out, NULL, logs->second_end);
		}
		member_bool(out, "differ", logs->differ);
		if (logs->differ) {
			put_place_json(d, "first", &logs->first);
			put_place_json(d, "second", &logs->second);
		}
	}
}

static void put_logs_text(struct diff *d, const struct kmeta_logs *logs)
{
	struct kmeta_buffer *out = &d->common.out.buffer;

	if (logs->last_common < 0 && logs->differ)
		kmeta_buffer_format(
			out, "the logs differ at offset %lld, the first that both have\n",
			(long long)MAX(logs->first.base_offset, logs->second.base_offset));
	else if (logs->last_common < 0)
		kmeta_buffer_format(out, "no batches in common\n");
	else
		kmeta_buffer_format(out, "in common: offsets %lld to %lld, ending in epoch %d\n",
		                    (long long)logs->first_common, (long long)logs->last_common,
		                    logs->last_epoch);
	for (size_t i = 0; i < 2 && logs->differ; i++) {
		const struct kmeta_batch *batch = i ? &logs->second : &logs->first;

		quote_line(out,
		           "%s next batch in %s at byte %lld: offsets %lld to %lld, epoch %d, "
		           "crc %08x\n",
		           i ? "+" : "-", batch->file, (long long)batch->position,
		           (long long)batch->base_offset, (long long)batch->last_offset,
		           batch->epoch, batch->crc);
	}
	for (size_t i = 0; i < 2; i++)
		quote_line(out, "%s ends @%lld\n", d->sides[i]->address,
		           (long long)(i ? logs->second_end : logs->first_end));
}

/* Logs of different lengths count as different. */
enum kmeta_status diff_logs(struct diff *d, struct kmeta_finding *why)
{
	struct kmeta_logs logs;
	const struct kmeta_point points[] = { d->sides[0]->window.until,
		                              d->sides[1]->window.until };

	if (logs_compare_paths(d->sides[0]->path, d->sides[1]->path, points, common_report,
	                       &d->common, &logs, why) != KMETA_OK)
		return KMETA_FAILED;
	d->common.different =
		logs.differ || logs.last_common < 0 || logs.first_end != logs.second_end;
	if (d->common.quiet)
		return KMETA_OK;
	if (d->format == DIFF_JSON)
		put_logs_json(d, &logs);
	else
		put_logs_text(d, &logs);
	return KMETA_OK;
}
