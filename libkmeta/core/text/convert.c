/* SPDX-License-Identifier: Apache-2.0 */
/* convert.c: turns the text of kafka-dump-log, or kmeta's JSON, into the files that it was printed from. */
#include "core/text/convert.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/byte_set.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/base/port.h"
#include "core/record/schema.h"
#include "core/text/batches.h"
#include "core/text/pieces.h"

enum { CONVERTED_CHUNK = 256 << 10 };

#define LINES_MARK              ".kmeta-lines-%.60s"
#define PLACEHOLDER(type, data) "{\"type\":\"" type "\",\"version\":0,\"data\":{" data "}}"
#define MADE_HEADER PLACEHOLDER("SNAPSHOT_HEADER", "\"version\":0,\"lastContainedLogTimestamp\":0")
#define MADE_FOOTER PLACEHOLDER("SNAPSHOT_FOOTER", "\"version\":0")
#define MADE_NO_OP  PLACEHOLDER("NO_OP_RECORD", "")

struct record_line {
	int64_t offset, line;
};

/* The file that is being written. */
struct made_file {
	int fd; /* -1: it has no batch yet */
	char name[LOGDIR_NAME_SIZE];
	struct kmeta_buffer bytes, lines; /* that are still to be written */
	int64_t size;
	int64_t next_offset; /* -1: any */
	bool is_in_snapshot, has_data;
	bool is_edited;    /* someone has changed the snapshot, so we renumber its records */
	bool needs_footer; /* the text has only the records of a state */
};

struct converter {
	const struct text_conversion *conversion;
	struct text_facts *facts;
	struct pieces pieces;
	struct text_batch batch;
	int64_t batch_line, told_line, lines_in_batch;
	bool has_record, has_json, has_pieces;
	bool is_told_empty;        /* no record of that batch was added yet */
	bool is_told_later;        /* its position follows that of the batch before it */
	int64_t log_end;           /* of the segments so far; 0: there was none */
	struct byte_set topic_ids; /* whose names are known */
	struct made_file file;
	int64_t written;     /* the bytes of all files */
	int64_t time, epoch; /* for a record that does not tell them */
	bool has_last;
	struct log_place {
		int64_t offset, time, epoch;
	} last; /* record of a segment */
	struct kmeta_finding *why;
};

static void keep_first_line(int64_t *first, int64_t line)
{
	if (!*first)
		*first = line;
}

static void note_text_gap(struct converter *c)
{
	keep_first_line(&c->facts->gap_line, c->pieces.line);
	keep_first_line(&c->facts->excerpt_line, c->pieces.line);
}

/* ---- files ---- */

/* A small compressed text could fill the disk. */
static enum kmeta_status refuse_large_text(struct converter *c, int64_t limit, const char *what)
{
	return finding_refuse(c->why, KMETA_CANNOT_READ, NULL,
	                      "text dumps are limited to %lld %s; run kmeta on the original "
	                      "files instead",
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
			"a snapshot dump without a file name cannot be combined with other "
			"files; dump the snapshot again with --batch");
	if ((int64_t)c->facts->files >= c->conversion->most_files)
		return refuse_large_text(c, c->conversion->most_files, "files");
	snprintf(path, sizeof(path), "%s/%s", c->conversion->directory, f->name);
	f->fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
	if (f->fd < 0 && errno == EEXIST)
		return finding_refuse(
			c->why, KMETA_NOT_A_LOG, NULL,
			"%s appears twice in the dump: dump each node's files separately", f->name);
	if (f->fd < 0)
		return spool_fault(c->why, NULL, errno, "cannot create a temporary file");
	c->facts->files++;
	memcpy(c->facts->last_file, f->name, sizeof(f->name));
	return KMETA_OK;
}

static enum kmeta_status write_made_bytes(struct converter *c)
{
	struct made_file *f = &c->file;
	const struct text_conversion *conversion = c->conversion;
	char mark[NAME_MAX];

	snprintf(mark, sizeof(mark), LINES_MARK, f->name);
	c->written += (int64_t)f->bytes.size;
	if (c->written > conversion->most_bytes)
		return refuse_large_text(c, conversion->most_bytes >> 20, "MiB of metadata");
	if (f->fd < 0 && create_made_file(c) != KMETA_OK)
		return KMETA_FAILED;
	if (!spool_write(f->fd, f->bytes.at, f->bytes.size, f->size) ||
	    !spool_mark(conversion->directory, mark, f->lines.at, f->lines.size))
		return spool_fault(c->why, NULL, errno, "cannot write a temporary file");
	f->size += (int64_t)f->bytes.size;
	f->bytes.size = f->lines.size = 0;
	if (conversion->progress &&
	    !conversion->progress(conversion->context, c->pieces.stream.taken,
	                          c->pieces.stream.size))
		return finding_stopped(c->why);
	return KMETA_OK;
}

/* 0: the file has no record with this offset. -1: it is no converted file. */
static int64_t find_text_line(const char *file, int64_t offset)
{
	char mark[NAME_MAX], path[SPOOL_PATH_SIZE];
	struct record_line at = { -1, 0 };
	const int64_t size = sizeof(at);
	int fd;

	snprintf(mark, sizeof(mark), LINES_MARK, port_basename(file));
	if (!spool_find_mark(path, file, mark) || (fd = open(path, O_RDONLY | O_CLOEXEC)) < 0)
		return -1;
	for (int64_t low = 0, high = lseek(fd, 0, SEEK_END) / size;
	     low < high && at.offset != offset;) {
		const int64_t middle = low + (high - low) / 2;

		if (pread(fd, &at, sizeof(at), middle * size) == size && at.offset < offset)
			low = middle + 1;
		else
			high = middle;
	}
	close(fd);
	return at.offset == offset ? at.line : 0;
}

struct kmeta_finding text_locate(const struct kmeta_finding *finding, char name[PATH_MAX])
{
	struct kmeta_finding located = *finding;
	const char *file = finding->file;
	const int64_t line =
		file && path_for_people(file) != file ? find_text_line(file, finding->offset) : -1;

	if (line < 0)
		return located;
	snprintf(name, PATH_MAX, "%.*s", (int)(port_basename(file) - 1 - file), file);
	located.file = name;
	located.position = -1;
	if (line)
		snprintf(located.message, sizeof(located.message), "line %lld: %.450s",
		         (long long)line,
		         finding->code == KMETA_CRC_MISMATCH
		                 ? "the dump reports this batch as corrupt"
		                 : finding->message);
	return located;
}

/* ---- batches ---- */

static enum kmeta_status end_made_batch(struct converter *c)
{
	const struct hidden_batch hidden = { c->batch.writer.batch.base_offset,
		                             text_batch_told_crc(&c->batch) };
	enum batch_proof proof = BATCH_UNCHECKED;

	if (!c->batch.writer.count)
		return KMETA_OK;
	if (c->batch.has_hidden && !c->file.is_in_snapshot &&
	    !spool_mark(c->conversion->directory, SPOOL_HIDDEN, &hidden, sizeof(hidden)))
		return spool_fault(c->why, NULL, errno, "cannot write a temporary file");
	if (text_batch_end(&c->batch, &c->file.bytes, &proof, c->why) != KMETA_OK)
		return KMETA_FAILED;
	c->facts->batches++;
	c->facts->unchecked += proof == BATCH_UNCHECKED || proof == BATCH_CHANGED;
	if (!strstr(c->file.name, ".checkpoint"))
		c->facts->inexact +=
			proof == BATCH_CHANGED || (proof == BATCH_UNCHECKED && c->batch.is_partial);
	if (proof == BATCH_CHANGED)
		keep_first_line(&c->facts->changed_line, c->batch_line);
	return c->file.bytes.size >= CONVERTED_CHUNK ? write_made_bytes(c) : KMETA_OK;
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
		note_text_gap(c);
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

/* Kafka writes a no-op every 500 ms by default, and other records in bursts. An epoch begins with its election. */
static void judge_gap_before(struct converter *c, const struct text_item *item)
{
	enum { SHORTEST_BEAT = 100 };
	const struct json_record *record = &c->batch.record;
	const int64_t count = item->offset - c->last.offset - 1;

	c->facts->has_no_op |= record->type < 0 && record->value.size > 1 &&
	                       record->value.at[1] == KMETA_NO_OP_RECORD;
	if (c->has_last && count > 0)
		c->facts->lacks_changes |=
			c->last.time <= 0 || item->time < c->last.time ||
			(item->time - c->last.time) / SHORTEST_BEAT < count - 1 ||
			(item->epoch != c->last.epoch &&
		         record->type != KMETA_CONTROL_LEADER_CHANGE);
	c->has_last = true;
	c->last = (struct log_place){ item->offset, item->time, item->epoch };
}

static void note_hidden(struct converter *c, bool may_be_state)
{
	keep_first_line(&c->facts->hidden_line, c->pieces.line);
	if (may_be_state)
		keep_first_line(&c->facts->hidden_state_line, c->pieces.line);
}

/* Adds the record that was just encoded. */
static enum kmeta_status add_text_record(struct converter *c, struct text_item *item,
                                         struct kmeta_bytes piece)
{
	if (c->batch.record.has_hidden || c->batch.record.is_only_head)
		note_hidden(c, c->batch.record.has_hidden);
	place_text_record(c, item);
	if (!c->file.is_in_snapshot)
		judge_gap_before(c, item);
	if (text_batch_ends_before(&c->batch, item) && end_made_batch(c) != KMETA_OK)
		return KMETA_FAILED;
	if (!c->batch.writer.count)
		c->batch_line = c->pieces.line;
	text_batch_add(&c->batch, item, piece);
	buffer_add(&c->file.lines, &(struct record_line){ item->offset, c->pieces.line },
	           sizeof(struct record_line));
	c->is_told_empty = false;
	if (c->facts->bare_line && c->batch.record.type < 0 && !c->batch.record.is_of_state)
		keep_first_line(&c->facts->excerpt_line, c->pieces.line);
	if (c->batch.record.type != KMETA_CONTROL_SNAPSHOT_FOOTER)
		return KMETA_OK;
	/* A log may follow, with other offsets. */
	c->file.is_in_snapshot = c->file.is_edited = c->file.needs_footer = false;
	c->file.next_offset = -1;
	return end_made_batch(c);
}

/* "offset" -1: the next one. */
static enum kmeta_status add_placeholder(struct converter *c, const char *json, int64_t offset)
{
	struct text_item item;
	enum kmeta_status status = text_item_parse(&item, bytes_of(json), c->why);

	item.offset = offset;
	item.is_partial = true;
	if (status == KMETA_OK)
		status = json_record_encode(&c->batch.record, item.record, c->why);
	if (status == KMETA_OK)
		status = add_text_record(c, &item, bytes_of(json));
	json_decref(item.record);
	return status;
}

/* Records without offsets are a snapshot if they begin like one, or by the name of the text. */
static enum kmeta_status begin_bare_records(struct converter *c, const struct text_item *item)
{
	const json_t *type = json_object_get(item->record, "type");
	char name[LOGDIR_NAME_SIZE];

	if (item->offset >= 0 || c->file.size || c->file.bytes.size || c->batch.writer.count ||
	    strstr(c->file.name, ".log") || json_text_is(type, "SNAPSHOT_HEADER"))
		return KMETA_OK;
	text_file_name(name, bytes_of(*c->file.name ? c->file.name : c->conversion->path));
	if (!strstr(name, ".checkpoint"))
		keep_first_line(&c->facts->bare_line, c->pieces.line);
	c->file.needs_footer = !c->facts->bare_line || (c->conversion->adds_placeholders &&
	                                                json_text_is(type, "FEATURE_LEVEL_RECORD"));
	if (c->file.needs_footer)
		return add_placeholder(c, MADE_HEADER, -1);
	keep_first_line(&c->facts->excerpt_line, c->pieces.line);
	c->epoch = -1;
	c->time = c->conversion->adds_placeholders ? 0 : -1;
	return KMETA_OK;
}

/* kmeta dump --names adds the name to records that have only the id. */
static enum kmeta_status keep_topic_name(struct converter *c, const json_t *record)
{
	const json_t *data = json_object_get(record, "data");
	json_t *name = json_object_get(record, "topic"), *id = json_object_get(data, "topicId"),
	       *topic;
	struct json_record encoded = { .release = schema_releases_count - 1 };
	struct batch_writer w = { .batch.base_offset = (int64_t)byte_set_count(&c->topic_ids) };
	struct kmeta_buffer out = { 0 };
	enum kmeta_status status = KMETA_OK;

	if (!name || !json_is_string(id) ||
	    byte_set_has(&c->topic_ids, bytes_of(json_string_value(id))))
		return KMETA_OK;
	byte_set_add(&c->topic_ids, bytes_of(json_string_value(id)));
	topic = json_pack("{sssis{sOsO}}", "type", "TOPIC_RECORD", "version", 0, "data", "name",
	                  name, "topicId", id);
	if (json_record_encode(&encoded, topic, c->why) == KMETA_OK) {
		batch_writer_add(&w, &(struct kmeta_new_record){
					     .value = kmeta_buffer_bytes(&encoded.value) });
		status = batch_writer_end(&w, &out, c->why);
	}
	c->written += (int64_t)out.size;
	if (status == KMETA_OK &&
	    !spool_mark(c->conversion->directory, SPOOL_NAMES, out.at, out.size))
		status = spool_fault(c->why, NULL, errno, "cannot write a temporary file");
	json_decref(topic);
	batch_writer_release(&w);
	kmeta_buffer_release(&encoded.value);
	kmeta_buffer_release(&out);
	return status;
}

/* ---- the text ---- */

/* With --skip-record-metadata, kafka-dump-log prints an empty line for a control record. */
static enum kmeta_status fill_control_batch(struct converter *c)
{
	enum { MOST_CONTROL_RECORDS = 8 };
	const struct told_batch *told = &c->batch.told;
	const bool is_snapshot = strstr(c->file.name, ".checkpoint");
	enum kmeta_status status = KMETA_OK;

	keep_first_line(&c->facts->excerpt_line, c->told_line);
	for (int64_t n = 0; n < told->count && n < MOST_CONTROL_RECORDS && status == KMETA_OK;
	     n++) {
		const char *json = is_snapshot && c->file.has_data ? MADE_FOOTER : MADE_NO_OP;

		status = add_placeholder(
			c, is_snapshot && !told->base_offset && !n ? MADE_HEADER : json,
			told->base_offset + n);
	}
	return status;
}

static enum kmeta_status take_told_batch(struct converter *c, struct told_batch told)
{
	const struct told_batch *last = &c->batch.told;

	if (told.base_offset == last->base_offset && told.position == last->position &&
	    told.crc == last->crc)
		return KMETA_OK;
	if (c->is_told_empty && last->is_corrupt)
		keep_first_line(&c->facts->failure_line, c->told_line);
	else if (c->is_told_empty && last->is_control && c->conversion->adds_placeholders &&
	         fill_control_batch(c) != KMETA_OK)
		return KMETA_FAILED;
	if (end_made_batch(c) != KMETA_OK)
		return KMETA_FAILED;
	c->is_told_empty = true;
	c->lines_in_batch = 0;
	c->is_told_later = told.position > last->position;
	c->told_line = c->pieces.line;
	c->batch.told = told;
	c->time = told.time >= 0 ? told.time : c->time;
	if (told.crc >= 0 && !c->file.is_edited)
		c->facts->cut_offset = told.base_offset;
	return KMETA_OK;
}

static void note_end_of_file(struct converter *c)
{
	const struct made_file *f = &c->file;
	int64_t end = f->next_offset, first;

	if (f->is_in_snapshot)
		note_text_gap(c);
	if (logdir_segment_name(f->name, &first)) {
		if (c->log_end && first > c->log_end)
			keep_first_line(&c->facts->excerpt_line, c->pieces.line);
		c->log_end = end;
	} else if (!logdir_checkpoint_name(f->name, &end, NULL)) {
		end = f->is_in_snapshot ? 0 : f->next_offset;
	}
	if (end > c->facts->end_offset && !c->facts->bare_line)
		c->facts->end_offset = end;
}

static enum kmeta_status end_made_file(struct converter *c)
{
	struct made_file *f = &c->file;

	if (take_told_batch(c, TOLD_NOTHING) != KMETA_OK ||
	    (f->needs_footer && add_placeholder(c, MADE_FOOTER, -1) != KMETA_OK) ||
	    end_made_batch(c) != KMETA_OK || (*f->name && write_made_bytes(c) != KMETA_OK))
		return KMETA_FAILED;
	if (c->facts->cut_offset || (!f->size && strstr(f->name, ".checkpoint")))
		keep_first_line(&c->facts->excerpt_line, c->pieces.line);
	note_end_of_file(c);
	close_if_open(f->fd);
	*f = (struct made_file){
		.fd = -1, .bytes = f->bytes, .lines = f->lines, .next_offset = -1
	};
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

/* Reports the fault in "why" with its place. Returns FAILED if the caller takes no such lines. */
static enum kmeta_status report_bad_line(struct converter *c, const struct text_item *item,
                                         struct kmeta_bytes piece)
{
	const struct kmeta_finding *cause = c->why;
	int64_t line = c->pieces.line, column = (int64_t)item->json_start + (cause->position <= 0);
	struct kmeta_finding finding;

	if (!c->conversion->report || cause->code == KMETA_OUT_OF_MEMORY)
		return KMETA_FAILED;
	for (size_t at = 0; (int64_t)at < cause->position && at < piece.size; at++) {
		line += piece.data[at] == '\n';
		column = piece.data[at] == '\n' ? 0 : column + 1;
	}
	finding_refuse(&finding, cause->code, c->conversion->path, "line %lld, column %lld: %s",
	               (long long)line, (long long)column, cause->message);
	c->conversion->report(c->conversion->context, &finding);
	return KMETA_OK;
}

static void leave_record_out(struct converter *c)
{
	note_text_gap(c);
	c->facts->cut_offset = c->file.next_offset > 0 ? c->file.next_offset : 0;
}

/* True if the record failed only for fields that a later release or another distribution has added. */
static bool encode_known_fields(struct converter *c, const json_t *record)
{
	struct kmeta_finding ignored; /* the first failure tells more */
	bool is_encoded;

	c->batch.record.skips_unknown_fields = true;
	is_encoded = json_record_encode(&c->batch.record, record, &ignored) == KMETA_OK;
	c->batch.record.skips_unknown_fields = false;
	return is_encoded;
}

static enum kmeta_status take_text_record(struct converter *c, struct text_item *item,
                                          struct kmeta_bytes piece)
{
	const json_t *record = item->record;

	/* Only the positions of its batches show that a log itself is out of order. */
	if (item->offset >= 0 && item->offset < c->file.next_offset && !c->file.is_in_snapshot &&
	    !c->is_told_later)
		return finding_refuse(
			c->why, KMETA_NOT_A_LOG, NULL,
			"offset %lld follows %lld: the records must be in ascending order (do "
			"not dump with --reverse)",
			(long long)item->offset, (long long)c->file.next_offset - 1);
	if (begin_bare_records(c, item) != KMETA_OK || keep_topic_name(c, record) != KMETA_OK)
		return KMETA_FAILED;
	c->file.has_data = c->has_record = true;
	if (json_record_encode(&c->batch.record, record, c->why) == KMETA_OK)
		return add_text_record(c, item, piece);
	item->is_partial = encode_known_fields(c, record);
	if (item->is_partial || c->batch.record.is_unknown)
		c->why->code = item->is_partial ? KMETA_UNKNOWN_VERSION : KMETA_UNKNOWN_RECORD;
	if (report_bad_line(c, item, piece) != KMETA_OK)
		return KMETA_FAILED;
	if (item->is_partial)
		return add_text_record(c, item, piece);
	keep_first_line(&c->facts->excerpt_line, c->pieces.line);
	if (c->batch.record.is_unknown && c->conversion->adds_placeholders)
		return add_placeholder(c, MADE_NO_OP, item->offset);
	leave_record_out(c);
	return KMETA_OK;
}

/* A record line gets its epoch, and with --skip-record-metadata its offset, from the line of its batch. */
static enum kmeta_status find_batch_of_line(struct converter *c, struct text_item *item)
{
	const struct told_batch *told = &c->batch.told;

	if (item->offset < 0 && told->crc >= 0)
		item->offset = told->base_offset + c->lines_in_batch++;
	if (item->offset < 0 || told->is_corrupt ||
	    (told->crc >= 0 && item->offset >= told->base_offset &&
	     item->offset - told->base_offset < told->count))
		return KMETA_OK;
	if (take_told_batch(c, TOLD_NOTHING) != KMETA_OK)
		return KMETA_FAILED;
	keep_first_line(&c->facts->excerpt_line, c->pieces.line);
	c->epoch = c->conversion->report ? -1 : c->epoch;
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
	if (!is_json && (item->record || item->is_left_out) &&
	    find_batch_of_line(c, item) != KMETA_OK)
		return KMETA_FAILED;
	c->epoch = item->epoch >= 0 ? item->epoch : c->epoch;
	if (item->is_failure)
		keep_first_line(&c->facts->failure_line, c->pieces.line);
	if (item->is_hidden)
		note_hidden(c, true);
	if (item->is_left_out)
		leave_record_out(c);
	return item->record ? take_text_record(c, item, piece) : KMETA_OK;
}

/* A filter such as cut would have shortened the line of the previous batch too. */
static bool is_cut_line(const struct converter *c, const struct text_item *item,
                        struct kmeta_bytes piece)
{
	if (item->is_short_batch)
		return pieces_end_mid_line(&c->pieces) || c->batch.told.crc >= 0;
	return pieces_end_mid_line(&c->pieces) && !item->record && !item->has_batch &&
	       !item->has_file && !item->is_failure && !item->is_left_out && *piece.data != '{' &&
	       text_line_is_begun(piece);
}

static enum kmeta_status end_text(struct converter *c, int64_t cut_line)
{
	if (cut_line || c->pieces.is_in_array) {
		c->pieces.line = cut_line ? cut_line : c->pieces.line;
		finding_set(c->why, KMETA_TRUNCATED, "the dump is truncated: it ends inside %s",
		            cut_line ? "this line" : "a JSON array");
		if (report_bad_line(c, &(struct text_item){}, (struct kmeta_bytes){}) != KMETA_OK)
			return KMETA_FAILED;
	}
	return end_made_file(c);
}

static enum kmeta_status convert_pieces(struct converter *c)
{
	struct kmeta_bytes piece;
	enum kmeta_status status;
	int64_t cut_line = 0;

	while ((status = pieces_next(&c->pieces, &piece, c->why)) == KMETA_OK) {
		struct text_item item;

		c->has_pieces = true;
		c->has_json |= *piece.data == '{';
		status = text_item_parse(&item, piece, c->why);
		cut_line = status == KMETA_OK && is_cut_line(c, &item, piece) ? c->pieces.line : 0;
		if (status != KMETA_OK)
			status = report_bad_line(c, &item, piece);
		if (status == KMETA_OK)
			status = take_text_item(c, &item, piece);
		json_decref(item.record);
		if (status != KMETA_OK)
			return KMETA_FAILED;
	}
	return status == KMETA_END ? end_text(c, cut_line) : KMETA_FAILED;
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
	if (status == KMETA_OK && (!c.facts->batches || !c.has_record) &&
	    !(c.facts->failure_line && c.facts->files))
		status = finding_refuse(
			why, KMETA_NOT_A_LOG, NULL,
			c.has_json || !c.has_pieces
				? "the dump has no valid records"
				: "the dump has no decoded records; rerun kafka-dump-log "
				  "with --cluster-metadata-decoder");
	close_if_open(c.file.fd);
	kmeta_buffer_release(&c.file.bytes);
	kmeta_buffer_release(&c.file.lines);
	byte_set_release(&c.topic_ids);
	text_batch_release(&c.batch);
	pieces_close(&c.pieces);
	return status;
}
