/* SPDX-License-Identifier: Apache-2.0 */
/* about.c: reads and writes fetch.json, which describes a copy. */
#include <errno.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "fetch.h"
#include "live/net/quorum.h"

static const char about_name[] = "fetch.json";

/* ---- reading ---- */

/* Refuses a log without fetch.json, since it may be that of a controller. */
static enum kmeta_status refuse_log(const struct fetch *f, struct kmeta_finding *why)
{
	return common_fault(why, KMETA_CANNOT_WRITE, f->out,
	                    "not a kmeta-fetch backup: the directory has a metadata log but no "
	                    "fetch.json; nothing was changed");
}

enum kmeta_status about_read(struct fetch *f, struct kmeta_finding *why)
{
	char *path = logdir_join(f->out, about_name);
	const bool has_log = f->copy.segments.count || f->copy.checkpoints.count;
	const bool exists = path && access(path, F_OK) == 0;
	json_t *about = exists ? json_load_file(path, 0, NULL) : NULL;
	const char *id = json_string_value(json_object_get(about, "clusterId"));
	enum kmeta_status status = exists ? KMETA_OK : KMETA_END;

	if (!path || !gaps_read(&f->gaps, f->copy.directory))
		status = finding_memory(why);
	else if (!exists && has_log)
		status = refuse_log(f, why);
	else if (exists && !json_is_object(about))
		status = common_fault(why, KMETA_CANNOT_READ, f->out,
		                      "cannot read fetch.json, so the backup's cluster ID is "
		                      "unknown");
	else if (json_is_true(json_object_get(about, "redacted")))
		status = common_fault(why, KMETA_CANNOT_WRITE, f->out,
		                      "this is a redacted copy, not a backup; nothing was changed");
	else if (id && strlen(id) < sizeof(f->cluster))
		memcpy(f->cluster, id, strlen(id) + 1);
	json_decref(about);
	free(path);
	return status;
}

/* ---- writing ---- */

static void put_about_text(struct kmeta_buffer *out, const char *key, const char *text)
{
	kmeta_buffer_format(out, ",\n  \"%s\": ", key);
	if (*text)
		kmeta_string_json(out, text);
	else
		kmeta_buffer_format(out, "null");
}

static void put_about_number(struct kmeta_buffer *out, const char *key, int64_t number)
{
	if (number >= 0)
		kmeta_buffer_format(out, ",\n  \"%s\": %lld", key, (long long)number);
	else
		kmeta_buffer_format(out, ",\n  \"%s\": null", key);
}

static void put_about_time(struct kmeta_buffer *out, const char *key, int64_t time)
{
	kmeta_buffer_format(out, ",\n  \"%s\": \"%s\"", key, form_time(time, KMETA_SHOW_UTC).at);
}

/* Gaps before the beginning of the copy no longer matter. */
static void put_about_gaps(struct kmeta_buffer *out, const struct fetch *f)
{
	const char *between = "";

	kmeta_buffer_format(out, ",\n  \"gaps\": [");
	for (size_t i = 0; i < f->gaps.count; i++) {
		if (f->gaps.at[i].last < copy_start(&f->copy))
			continue;
		kmeta_buffer_format(out, "%s{\"firstOffset\": %lld, \"lastOffset\": %lld}", between,
		                    (long long)f->gaps.at[i].first, (long long)f->gaps.at[i].last);
		between = ", ";
	}
	kmeta_buffer_format(out, "]");
}

static void put_about(struct kmeta_buffer *out, const struct fetch *f)
{
	const struct kmeta_quorum_info about = kmeta_quorum_about(f->quorum);
	const char *address;

	kmeta_buffer_format(out, "{\n  \"version\": 1");
	put_about_text(out, "clusterId", f->cluster);
	kmeta_buffer_format(out, ",\n  \"controllers\": [");
	for (size_t i = 0; (address = kmeta_quorum_address(f->quorum, i)); i++) {
		kmeta_buffer_format(out, "%s", i ? ", " : "");
		kmeta_string_json(out, address);
	}
	kmeta_buffer_format(out, "]");
	put_about_number(out, "leader", quorum_confirmed_leader(f->quorum));
	put_about_text(out, "leaderAddress", about.leader_address);
	put_about_number(out, "leaderEpoch", about.epoch);
	put_about_number(out, "highWatermark", about.high_watermark);
	put_about_number(out, "startOffset", copy_start(&f->copy));
	put_about_number(out, "endOffset", f->copy.offset);
	put_about_number(out, "lastEpoch", f->copy.epoch);
	put_about_gaps(out, f);
	put_about_time(out, "began", f->began);
	put_about_time(out, "written", clock_now());
	kmeta_buffer_format(out, "\n}\n");
}

static enum kmeta_status fill_about(void *context, struct copy_part *part,
                                    struct kmeta_finding *why)
{
	struct kmeta_buffer text = { 0 };

	(void)why;
	put_about(&text, context);
	if (text.failed)
		part->error = ENOMEM;
	copy_part_write(part, kmeta_buffer_bytes(&text));
	kmeta_buffer_release(&text);
	return KMETA_OK;
}

enum kmeta_status about_write(struct fetch *f, struct kmeta_finding *why)
{
	int64_t size;

	return copy_write_whole(f->out, about_name, fill_about, f, &size, why);
}
