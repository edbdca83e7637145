/* SPDX-License-Identifier: Apache-2.0 */
/* check_companions.c: checks the producer snapshots and other files beside the segments. */
#include "diagnose/check/check_companions.h"

#include <stdlib.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "cluster/state/side_text.h"
#include "core/base/finding.h"
#include "core/base/wire.h"
#include "core/record/batch.h"
#include "diagnose/node/rotated.h"

enum {
	BODY = 6,   /* after version and checksum */
	WHOLE = 10, /* the size of an empty snapshot, as in a metadata log */
	LATEST_VERSION = 1
};

/* ---- producer snapshots: Kafka's ProducerStateManager ---- */

static const char *fault_of(struct kmeta_bytes bytes)
{
	/* Kafka creates the file under its final name, so a copy or a kill can find it unfinished. */
	if (bytes.size < WHOLE)
		return NULL;
	if (wire_get16(bytes.data) != LATEST_VERSION)
		return "unsupported version (expected 1)";
	if (crc32c(bytes.data + BODY, bytes.size - BODY) != wire_get32(bytes.data + 2))
		return "checksum mismatch";
	if (bytes.size != WHOLE || wire_get32(bytes.data + BODY))
		return "unexpected producer state for a metadata log";
	return NULL;
}

/* Checks a producer snapshot. Kafka deletes one that it cannot read, and reads the log instead. */
static void check_snapshot(struct companions *c, const char *path)
{
	struct side_text text = { 0 };
	struct kmeta_finding why;
	const enum kmeta_status status = side_text_read(&text, path, &why);
	const char *fault = fault_of((struct kmeta_bytes){ (uint8_t *)text.at, text.size });

	if (status == KMETA_FAILED) {
		why.file = path;
		findings_keep(c->findings, &why);
	} else if (status == KMETA_OK && fault) {
		findings_add(c->findings, KMETA_BAD_PRODUCERS, path, 0, -1, "%s", fault);
	}
	side_text_release(&text);
}

/* ---- names ---- */

static void check_offset(struct companions *c, const struct companion_file *file)
{
	if (c->end_offset < 0 || (c->is_empty && c->was_longer) ||
	    !companion_shows_loss(file, c->segments, c->end_offset))
		return;
	c->was_longer = true;
	c->least_end =
		MAX(c->least_end, file->offset + (!file->is_snapshot && file->offset < INT64_MAX));
	if (file->is_snapshot)
		findings_add(c->findings, c->is_empty ? KMETA_LOG_MISSING : KMETA_WAS_LONGER,
		             file->path, -1, file->offset,
		             "the log previously reached offset %lld, but now ends at %lld",
		             (long long)file->offset, (long long)c->end_offset);
	else
		findings_add(c->findings, c->is_empty ? KMETA_LOG_MISSING : KMETA_PAST_LOG,
		             file->path, -1, file->offset,
		             "the segment for this file is missing, so the end of the log is lost");
}

static void check_any_segment(struct companions *c)
{
	if (!c->files.has_run || c->segments->count || c->was_longer || c->end_offset < 0)
		return;
	c->was_longer = true;
	findings_add(c->findings, KMETA_LOG_MISSING, c->directory, -1, c->end_offset,
	             "all segments are missing, although quorum-state shows that this node has "
	             "run before");
}

static void report_rotated(struct companions *c, const char *path)
{
	struct kmeta_finding finding;

	c->was_longer = true;
	finding_set(&finding, KMETA_WAS_LONGER,
	            "the newest segment is empty, and Kafka ignores this rotated copy of it");
	finding_locate(&finding, path, -1, c->end_offset);
	findings_keep_copy(c->findings, &finding);
}

/* Kafka writes on to a renamed segment. After a crash, no producer snapshot shows how far. */
static void check_rotated(struct companions *c)
{
	const struct logdir_file *newest = newest_file(c->segments);
	struct logdir_files candidates = { 0 };
	struct stat st;

	if (c->was_longer || c->end_offset < 0 || !newest || stat(newest->path, &st) < 0 ||
	    st.st_size)
		return;
	c->findings->failed |= !rotated_list(&candidates, c->directory);
	FOR_EACH_IN (const struct logdir_file, file, &candidates)
		if (!c->was_longer && file->offset == newest->offset &&
		    (rotated_unpacker(file->path) || rotated_is_segment(file->path, c->segments)))
			report_rotated(c, file->path);
	logdir_files_release(&candidates);
}

void companions_check_end(struct companions *c)
{
	const size_t count = c->files.count;

	/* An empty log is reported once, by the file with the highest offset. */
	for (size_t i = 0; i < count; i++)
		check_offset(c, &c->files.at[c->is_empty ? count - 1 - i : i]);
	check_any_segment(c);
	check_rotated(c);
	if (c->was_longer && c->least_end <= c->end_offset && c->end_offset < INT64_MAX)
		c->least_end = c->end_offset + 1;
}

void companions_check(struct companions *c)
{
	companions_check_end(c);
	for (size_t i = 0; i < c->files.count; i++)
		if (c->files.at[i].is_snapshot)
			check_snapshot(c, c->files.at[i].path);
}
