/* SPDX-License-Identifier: Apache-2.0 */
/* divergence.c: finds out whether a log has only grown, or where it differs from what was read. */
#include "core/log/divergence.h"

#include <fcntl.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "core/base/directory.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/record/batch.h"

static struct divergence nothing_in_common(const struct trail *trail, int64_t first_offset)
{
	return (struct divergence){ .withdrawn = { first_offset, MAX(trail->end_offset, 0) - 1 } };
}

static struct divergence unknown_divergence(int error)
{
	return (struct divergence){ .withdrawn = { 0, -1 }, .error = error };
}

struct divergence divergence_in_file(const struct trail *trail, struct log_file *file)
{
	struct divergence d = nothing_in_common(trail, trail->count ? trail->starts[0].offset
	                                                            : trail->end_offset);
	struct stream *s = &file->stream;
	struct kmeta_batch batch;

	logdir_segment_name(s->name, &d.withdrawn.first);
	if (!s->seekable)
		return d;
	file_seek(file, 0);
	stream_forget(s);
	for (struct file_scan scan = { 0 }; file_scan_header(file, &scan, &batch);) {
		if (!d.common.size)
			d.withdrawn.first = batch.base_offset;
		if (!trail_has(trail, &batch))
			break;
		d.common =
			anchor_of(s->position, (struct kmeta_bytes){ stream_at(s), BATCH_HEADER });
		d.common.end = s->position + batch.size;
		d.withdrawn.first = offset_after(batch.last_offset);
		stream_skip(s, batch.size);
	}
	return s->unreadable.count ? unknown_divergence(s->unreadable.error) : d;
}

static struct divergence divergence_at_path(const struct trail *trail, const char *path,
                                            int64_t first_offset)
{
	struct divergence d = nothing_in_common(trail, first_offset);
	struct kmeta_finding why;
	struct log_file file;

	if (file_open(&file, path, path, &file_whole, true, true, &why) != KMETA_OK)
		return is_read_error(why.system_error) ? unknown_divergence(why.system_error) : d;
	d = divergence_in_file(trail, &file);
	file_close(&file);
	return d;
}

struct divergence divergence_in_segments(const struct trail *trail,
                                         const struct logdir_files *segments)
{
	struct divergence d = { 0 };

	for (size_t i = segments->count; !d.common.size && !d.error && i-- > 0;) {
		d = divergence_at_path(trail, segments->at[i].path, segments->at[i].offset);
		d.segment = i;
	}
	return d;
}

void divergence_rewind(const struct divergence *d, struct trail *trail)
{
	if (d->common.size)
		trail_pass(trail, d->common.bytes, d->common.position);
	else
		*trail = (struct trail){ .end_offset = MIN(d->withdrawn.first, trail->end_offset) };
}

void divergence_describe(const struct divergence *d, const char *file, const char *event,
                         struct kmeta_finding *why)
{
	const long long first = d->withdrawn.first, last = d->withdrawn.last;

	if (first > last)
		finding_set(why, KMETA_FILE_CHANGED, "%s", event);
	else if (first == last)
		finding_set(why, KMETA_FILE_CHANGED, "%s: offset %lld was withdrawn", event, first);
	else
		finding_set(why, KMETA_FILE_CHANGED, "%s: offsets %lld to %lld were withdrawn",
		            event, first, last);
	finding_locate(why, file, d->common.size ? d->common.end : -1, first > last ? -1 : first);
}

/* ---- the end of a file ---- */

/* Most batches are small, so the search begins near the end. */
static struct anchor anchor_last_batch(const char *path, int64_t size)
{
	enum { NEAR = 4 << 10, FAR = 16 << 20, WIDER = 16 };
	struct kmeta_finding ignored; /* whoever reads the file reports it */
	struct anchor last = { 0 };
	struct kmeta_batch batch;
	struct log_file file;
	struct stream *s = &file.stream;

	if (file_open(&file, path, path, &file_whole, true, true, &ignored) != KMETA_OK)
		return last;
	for (int64_t back = NEAR; s->seekable && !last.size && back <= FAR; back *= WIDER) {
		struct file_scan scan = file_scan_briefly();

		file_seek(&file, MAX(size - back, 0));
		while (file_scan_header(&file, &scan, &batch) && s->position < size) {
			last = anchor_of(s->position,
			                 (struct kmeta_bytes){ stream_at(s), BATCH_HEADER });
			stream_skip(s, batch.size);
		}
	}
	file_close(&file);
	return last;
}

static bool has_last_batch(const struct file_end *end, const char *path)
{
	const int fd = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	const bool has = fd < 0 || anchor_holds(&end->batch, fd);

	close_if_open(fd);
	return has;
}

enum file_change file_end_refresh(struct file_end *end, const char *path)
{
	const struct file_end before = *end;
	struct stat st;
	bool is_same_file;

	if (stat(path, &st) < 0)
		return is_read_error(errno) ? FILE_UNREADABLE : FILE_REMOVED;
	is_same_file = before.is_known && st.st_dev == before.device && st.st_ino == before.inode;
	if (is_same_file && st.st_size == before.size && has_last_batch(&before, path))
		return FILE_SAME;
	*end = (struct file_end){ true, st.st_dev, st.st_ino, st.st_size,
		                  anchor_last_batch(path, st.st_size) };
	end->batch.end = st.st_size;
	if (!is_same_file)
		return FILE_REPLACED;
	/* The old end is checked last, so that no truncation falls between the two. */
	return has_last_batch(&before, path) ? FILE_GROWN : FILE_TRUNCATED;
}

struct divergence file_end_divergence(const struct file_end *end, const char *address)
{
	struct kmeta_finding ignored; /* then the address is a file */
	struct trail trail = { 0 };
	struct divergence d;
	struct logdir dir;

	if (end->batch.size)
		trail_pass(&trail, end->batch.bytes, end->batch.position);
	if (logdir_open(&dir, address, true, &ignored) == KMETA_OK && dir.segments.count)
		d = divergence_in_segments(&trail, &dir.segments);
	else
		d = divergence_at_path(&trail, address, trail.end_offset);
	logdir_release(&dir);
	return d;
}
