/* SPDX-License-Identifier: Apache-2.0 */
/* convert.c: turns the text of kafka-dump-log, or kmeta's JSON, into the files that it was printed from. */
#include "text/convert.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/finding.h"
#include "log/names.h"
#include "log/spool.h"
#include "record/schema.h"
#include "text/batches.h"
#include "text/pieces.h"

enum { CONVERTED_CHUNK = 256 << 10 };

/* The file that is being written. */
struct made_file {
	int fd; /* -1: it has no batch yet */
	char name[LOGDIR_NAME_SIZE];
	struct kmeta_buffer bytes; /* that are still to be written */
	int64_t size;
	int64_t next_offset; /* -1: any */
	bool is_in_snapshot;
	bool is_edited;    /* someone has changed the snapshot, so we renumber its records */
	bool needs_footer; /* the text has only the records of a state */
};

struct converter {
	const struct text_conversion *conversion;
	struct text_facts *facts;
	struct pieces pieces;
	struct text_batch batch;
	int64_t batch_line;
	struct made_file file;
	int64_t written;     /* the bytes of all files */
	int64_t time, epoch; /* for a record that does not tell them */
	struct kmeta_finding *why;
};

static void keep_first_line(int64_t *first, int64_t line)
{
	if (!*first)
		*first = line;
}

/* ---- files ---- */

/* A small compressed text could fill the disk. */
static enum kmeta_status refuse_large_text(struct converter *c, int64_t limit, const char *what)
{
	return finding_refuse(c->why, KMETA_CANNOT_READ, NULL,
	                      "the limit for a text is %lld %s: name the files that were dumped",
	                      (long long)limit, what);
}

static enum kmeta_status create_made_file(struct converter *c)
{
	struct made_file *f = &c->file;
	char path[PATH_MAX + LOGDIR_NAME_SIZE];

	if (c->facts->files &&
	    (!strcmp(f->name, TEXT_NAMELESS) || !strcmp(c->facts->last_file, TEXT_NAMELESS)))
		return finding_refuse(
			c->why, KMETA_NOT_A_LOG, NULL,
			"a snapshot without a name cannot stand beside other files: dump it with --batch");
	if ((int64_t)c->facts->files >= c->conversion->most_files)
		return refuse_large_text(c, c->conversion->most_files, "files");
	snprintf(path, sizeof(path), "%s/%s", c->conversion->directory, f->name);
	f->fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
	if (f->fd < 0 && errno == EEXIST)
		return finding_refuse(
			c->why, KMETA_NOT_A_LOG, NULL,
			"the text has %s twice: save the files of each node as a text of their own",
			f->name);
	if (f->fd < 0)
		return finding_system(c->why, NULL, errno, "cannot make a temporary file");
	c->facts->files++;
	memcpy(c->facts->last_file, f->name, sizeof(f->name));
	return KMETA_OK;
}

static enum kmeta_status write_made_bytes(struct converter *c)
{
	struct made_file *f = &c->file;
	const struct text_conversion *conversion = c->conversion;

	c->written += (int64_t)f->bytes.size;
	if (c->written > conversion->most_bytes)
		return refuse_large_text(c, conversion->most_bytes >> 20, "MiB of metadata");
	if (f->fd < 0 && create_made_file(c) != KMETA_OK)
		return KMETA_FAILED;
	if (!spool_write(f->fd, f->bytes.at, f->bytes.size, f->size))
		return finding_system(c->why, NULL, errno, "cannot write a temporary file");
	f->size += (int64_t)f->bytes.size;
	f->bytes.size = 0;
	if (conversion->progress &&
	    !conversion->progress(conversion->context, c->pieces.stream.taken,
	                          c->pieces.stream.size))
		return finding_stopped(c->why);
	return KMETA_OK;
}

/* ---- batches ---- */

static enum kmeta_status end_made_batch(struct converter *c)
{
	enum batch_proof proof = BATCH_UNCHECKED;

	if (!c->batch.writer.count)
		return KMETA_OK;
	if (text_batch_end(&c->batch, &c->file.bytes, &proof, c->why) != KMETA_OK)
		return KMETA_FAILED;
	c->facts->batches++;
	c->facts->unchecked += proof == BATCH_UNCHECKED;
	if (proof == BATCH_DIFFERS)
		keep_first_line(&c->facts->differs_line, c->batch_line);
	return c->file.bytes.size >= CONVERTED_CHUNK ? write_made_bytes(c) : KMETA_OK;
}

static enum kmeta_status take_told_batch(struct converter *c, struct told_batch told)
{
	const struct told_batch *last = &c->batch.told;

	if (told.base_offset == last->base_offset && told.position == last->position &&
	    told.crc == last->crc)
		return KMETA_OK;
	if (end_made_batch(c) != KMETA_OK)
		return KMETA_FAILED;
	c->batch.told = told;
	c->time = told.time >= 0 ? told.time : c->time;
	if (told.crc >= 0 && !c->file.is_edited)
		c->facts->cut_offset = told.base_offset;
	return KMETA_OK;
}

/* ---- records ---- */

/* A snapshot whose text is called like it keeps that name. */
static void name_by_first_record(struct converter *c, int64_t offset)
{
	struct made_file *f = &c->file;

	text_file_name(f->name, bytes_of(c->conversion->path));
	if (!f->is_in_snapshot)
		snprintf(f->name, sizeof(f->name), "%020lld.log", (long long)offset);
	else if (!strstr(f->name, ".checkpoint"))
		snprintf(f->name, sizeof(f->name), TEXT_NAMELESS);
}

/*
 * The offsets in a snapshot only count its records. So a record can be added anywhere, and one can be
 * removed if the text has no offsets, or has batches without their checksums.
 */
static void place_text_record(struct converter *c, struct text_item *item)
{
	struct made_file *f = &c->file;
	const struct told_batch *told = &c->batch.told;

	if (c->batch.record.type == KMETA_CONTROL_SNAPSHOT_HEADER && f->next_offset <= 0)
		f->is_in_snapshot = true;
	f->is_edited |= f->is_in_snapshot && told->crc < 0 &&
	                (item->has_batch || item->offset < f->next_offset);
	if (item->offset < 0 || f->is_edited)
		item->offset = f->next_offset < 0 ? 0 : f->next_offset;
	if (f->next_offset >= 0 && item->offset > f->next_offset)
		keep_first_line(&c->facts->gap_line, c->pieces.line);
	if (!*f->name)
		name_by_first_record(c, item->offset);
	f->next_offset = item->offset + 1;
	c->facts->cut_offset =
		told->crc >= 0 && !f->is_edited && f->next_offset - told->base_offset < told->count
			? f->next_offset
			: 0;
	item->time = c->time = item->time < 0 ? c->time : item->time;
	item->epoch = c->epoch;
}

static enum kmeta_status add_text_record(struct converter *c, struct text_item *item,
                                         struct kmeta_bytes piece)
{
	if (json_record_encode(&c->batch.record, item->record, c->why) != KMETA_OK)
		return KMETA_FAILED;
	if (c->batch.record.has_hidden)
		keep_first_line(&c->facts->hidden_line, c->pieces.line);
	place_text_record(c, item);
	if (text_batch_ends_before(&c->batch, item) && end_made_batch(c) != KMETA_OK)
		return KMETA_FAILED;
	if (!c->batch.writer.count)
		c->batch_line = c->pieces.line;
	text_batch_add(&c->batch, item, piece);
	if (c->batch.record.type != KMETA_CONTROL_SNAPSHOT_FOOTER)
		return KMETA_OK;
	/* A log may follow, with other offsets. */
	c->file.is_in_snapshot = c->file.is_edited = c->file.needs_footer = false;
	c->file.next_offset = -1;
	return end_made_batch(c);
}

static enum kmeta_status add_frame_record(struct converter *c, const char *json)
{
	struct text_item item;
	enum kmeta_status status = text_item_parse(&item, bytes_of(json), c->why);

	if (status == KMETA_OK)
		status = add_text_record(c, &item, bytes_of(json));
	json_decref(item.record);
	return status;
}

/* Records without offsets are those of a state, which become a snapshot. */
static enum kmeta_status frame_state(struct converter *c, const struct text_item *item)
{
	if (item->offset >= 0 || c->file.size || c->file.bytes.size || c->batch.writer.count ||
	    strstr(c->file.name, ".log") ||
	    json_text_is(json_object_get(item->record, "type"), "SNAPSHOT_HEADER"))
		return KMETA_OK;
	c->file.needs_footer = true;
	return add_frame_record(
		c,
		"{\"type\":\"SNAPSHOT_HEADER\",\"version\":0,\"data\":{\"version\":0,\"lastContainedLogTimestamp\":0}}");
}

/* ---- the text ---- */

static enum kmeta_status end_made_file(struct converter *c)
{
	struct made_file *f = &c->file;

	if (f->needs_footer &&
	    add_frame_record(
		    c, "{\"type\":\"SNAPSHOT_FOOTER\",\"version\":0,\"data\":{\"version\":0}}") !=
	            KMETA_OK)
		return KMETA_FAILED;
	if (end_made_batch(c) != KMETA_OK || (*f->name && write_made_bytes(c) != KMETA_OK))
		return KMETA_FAILED;
	if (f->fd >= 0)
		close(f->fd);
	*f = (struct made_file){ .fd = -1, .bytes = f->bytes, .next_offset = -1 };
	c->batch.told = TOLD_NOTHING;
	return KMETA_OK;
}

static enum kmeta_status begin_made_file(struct converter *c, const char *name)
{
	if (end_made_file(c) != KMETA_OK)
		return KMETA_FAILED;
	memcpy(c->file.name, name, sizeof(c->file.name));
	if (!logdir_segment_name(name, &c->file.next_offset))
		c->file.next_offset = 0;
	return KMETA_OK;
}

static enum kmeta_status take_text_item(struct converter *c, struct text_item *item,
                                        struct kmeta_bytes piece)
{
	const bool is_json = *piece.data == '{';

	if (item->has_file && (!is_json || strcmp(item->file, c->file.name) != 0) &&
	    begin_made_file(c, item->file) != KMETA_OK)
		return KMETA_FAILED;
	if ((item->has_batch || is_json) &&
	    take_told_batch(c, item->has_batch ? item->batch : TOLD_NOTHING) != KMETA_OK)
		return KMETA_FAILED;
	c->epoch = item->epoch >= 0 ? item->epoch : c->epoch;
	if (item->is_failure)
		keep_first_line(&c->facts->failure_line, c->pieces.line);
	if (item->is_hidden)
		keep_first_line(&c->facts->hidden_line, c->pieces.line);
	if (item->is_left_out) {
		keep_first_line(&c->facts->gap_line, c->pieces.line);
		c->facts->cut_offset = c->file.next_offset > 0 ? c->file.next_offset : 0;
	}
	if (!item->record)
		return KMETA_OK;
	/* --skip-record-metadata leaves only the line of the batch to tell it. */
	if (item->offset < 0 && !is_json && c->batch.told.crc >= 0)
		item->offset = c->file.next_offset > c->batch.told.base_offset
		                       ? c->file.next_offset
		                       : c->batch.told.base_offset;
	return frame_state(c, item) == KMETA_OK ? add_text_record(c, item, piece) : KMETA_FAILED;
}

static enum kmeta_status convert_pieces(struct converter *c)
{
	struct kmeta_bytes piece;
	enum kmeta_status status;

	while ((status = pieces_next(&c->pieces, &piece, c->why)) == KMETA_OK) {
		struct text_item item;

		status = text_item_parse(&item, piece, c->why);
		if (status == KMETA_OK)
			status = take_text_item(c, &item, piece);
		json_decref(item.record);
		if (status != KMETA_OK)
			return KMETA_FAILED;
	}
	return status == KMETA_END ? end_made_file(c) : KMETA_FAILED;
}

static enum kmeta_status refuse_at_line(struct kmeta_finding *why, int64_t line)
{
	const struct kmeta_finding cause = *why;

	return finding_refuse(why, cause.code, NULL, "line %lld: %s", (long long)line,
	                      cause.message);
}

enum kmeta_status text_convert(struct text_conversion *conversion, struct kmeta_finding *why)
{
	struct converter c = { .conversion = conversion,
		               .facts = &conversion->facts,
		               .batch = { .told = TOLD_NOTHING,
		                          .record.release = schema_releases_count - 1 },
		               .file = { .fd = -1, .next_offset = -1 },
		               .why = why };
	enum kmeta_status status = pieces_open(&c.pieces, conversion->path, why);

	conversion->facts = (struct text_facts){ 0 };
	if (status == KMETA_OK && convert_pieces(&c) != KMETA_OK)
		status = refuse_at_line(why, c.pieces.line);
	if (status == KMETA_OK && !c.facts->batches)
		status = finding_refuse(
			why, KMETA_NOT_A_LOG, NULL,
			"this text has no decoded record: run kafka-dump-log with --cluster-metadata-decoder");
	if (c.file.fd >= 0)
		close(c.file.fd);
	kmeta_buffer_release(&c.file.bytes);
	text_batch_release(&c.batch);
	pieces_close(&c.pieces);
	return status;
}
