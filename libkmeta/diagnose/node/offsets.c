/* SPDX-License-Identifier: Apache-2.0 */
/* offsets.c: reads the offset checkpoints of a log directory. */
#include "diagnose/node/offsets.h"

#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/file_names.h"
#include "core/base/search.h"
#include "diagnose/node/folder_scan.h"
#include "diagnose/node/identity.h"
#include "diagnose/node/small_files.h"

static int by_topic_and_partition(const void *a, const void *b)
{
	const struct offset_line *x = a, *y = b;
	const int order = kmeta_bytes_compare(x->topic, y->topic);

	return order ? order : order_by(x->partition, y->partition, 0);
}

/* False: out of memory. */
static bool take_offset_line(struct offsets *o, struct kmeta_bytes text)
{
	struct offset_line line;
	int64_t partition;

	if (!side_text_word(&text, &line.topic) ||
	    !epoch_line_parse(text, &partition, &line.offset))
		return true;
	line.partition = (int32_t)partition;
	return ARRAY_APPEND(o->at, o->count, o->capacity, line);
}

/* The count is in the second line, after the version. */
static bool has_stated_count(const struct offsets *o)
{
	struct kmeta_bytes left = side_text_bytes(&o->text), version, line;
	int64_t count;

	return side_text_line(&left, &version) && side_text_line(&left, &line) &&
	       config_long(line, (int64_t)o->count, (int64_t)o->count, &count);
}

bool offsets_read(struct offsets *o, const char *log_directory, const char *name)
{
	struct kmeta_finding why;
	const enum kmeta_status status = side_text_read_in(&o->text, log_directory, name, &why);

	o->error = status == KMETA_FAILED ? why.system_error : 0;
	if (status != KMETA_OK)
		return status == KMETA_END || why.code != KMETA_OUT_OF_MEMORY;
	for (struct kmeta_bytes left = side_text_bytes(&o->text), line;
	     side_text_line(&left, &line);)
		if (!take_offset_line(o, line))
			return false;
	o->is_whole = o->count && has_stated_count(o);
	array_sort(o->at, o->count, sizeof(*o->at), by_topic_and_partition);
	return true;
}

size_t offsets_find(const struct offsets *o, struct kmeta_bytes topic, int32_t partition)
{
	const struct offset_line wanted = { topic, partition, 0 };

	return count_before(&wanted, o->at, o->count, sizeof(wanted), by_topic_and_partition);
}

int64_t offsets_listed(const struct offsets *o, struct kmeta_bytes topic, int32_t partition)
{
	const struct offset_line wanted = { topic, partition, 0 };
	const size_t n = offsets_find(o, topic, partition);

	return n < o->count && !by_topic_and_partition(&o->at[n], &wanted) ? o->at[n].offset : -1;
}

int64_t offsets_of(const struct offsets *o, struct kmeta_bytes topic, int32_t partition)
{
	const int64_t offset = offsets_listed(o, topic, partition);

	return offset == -1 ? 0 : offset;
}

void offsets_release(struct offsets *o)
{
	free(o->at);
	side_text_release(&o->text);
	*o = (struct offsets){ 0 };
}

bool recovery_points_read(struct recovery_points *r, const char *log_directory)
{
	r->is_stopped = identity_has(log_directory, CLEAN_STOP_FILE);
	return r->is_stopped || offsets_read(&r->offsets, log_directory, RECOVERY_POINTS_FILE);
}

int64_t recovery_point_of(const struct recovery_points *r, const char *folder)
{
	struct partition_name name;

	if (r->is_stopped)
		return ALL_SYNCED;
	return logdir_partition_name(folder, &name)
	               ? offsets_of(&r->offsets, name.topic, name.partition)
	               : 0;
}
