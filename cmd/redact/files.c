/* SPDX-License-Identifier: Apache-2.0 */
/* files.c: copies the files of a directory, and replaces or leaves out everything secret. */
#include "repair/store/new_log.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/batch_frame.h"
#include "core/base/buffer.h"
#include "core/base/file_names.h"
#include "core/base/path.h"
#include "core/log/fetch_note.h"
#include "core/log/source.h"
#include "core/print/json_writer.h"
#include "diagnose/node/identity.h"
#include "redact.h"

enum { CHUNK = 64 << 10, WRITE_AT = 1 << 20 };

/* A file and its copy. */
struct copying {
	struct redact *r;
	struct kmeta_pages *pages;
	size_t number; /* of the file in the pages */
	struct kmeta_pages_file info;
	struct kmeta_source *source;
	struct place_file file;
	int64_t done; /* how many bytes of the input were copied */
};

/* ---- writing ---- */

static enum kmeta_status write_out(struct copying *c, struct kmeta_finding *why)
{
	struct redact *r = c->r;

	if (r->buffer.failed)
		return finding_memory(why);
	if (!r->dry_run && !place_write(&c->file, r->buffer.at, r->buffer.size))
		return place_close_file(&c->file, why);
	r->buffer.size = 0;
	return KMETA_OK;
}

static enum kmeta_status write_if_much(struct copying *c, struct kmeta_finding *why)
{
	return c->r->buffer.size < WRITE_AT ? KMETA_OK : write_out(c, why);
}

/* ---- damaged bytes ---- */

/* Reads the next bytes of the input to the end of the output, without adding them. NULL: see "why". */
static uint8_t *peek_input(struct copying *c, size_t size, struct kmeta_finding *why)
{
	uint8_t *at = (uint8_t *)buffer_room(&c->r->buffer, size);

	if (at && kmeta_pages_bytes(c->pages, c->number, c->done, at, size) == size)
		return at;
	if (at)
		common_fault(why, KMETA_CANNOT_READ, c->info.name,
		             "the file changed while being read");
	else
		finding_memory(why);
	return NULL;
}

/* Replaces the bytes up to "end", which hold no valid batch. Corrupt batches may follow one another. */
static enum kmeta_status pass_bytes(struct copying *c, int64_t end, struct kmeta_finding *why)
{
	for (int64_t header = c->done; c->done < end;) {
		size_t size =
			(size_t)MIN((header > c->done ? MIN(header, end) : end) - c->done, CHUNK);
		uint8_t *at = peek_input(c, size, why);

		if (!at)
			return KMETA_FAILED;
		if (c->done == header && size >= BATCH_HEADER && damage_keep_header(c->r, at)) {
			header += batch_frame_size(at);
			size = BATCH_HEADER;
		} else {
			damage_fill(c->r, at, size);
		}
		c->r->buffer.size += size;
		c->done += (int64_t)size;
		if (write_if_much(c, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	return KMETA_OK;
}

/* Replaces a batch that has the right CRC, but cannot be decompressed. */
static enum kmeta_status pass_payload(struct copying *c, const struct kmeta_batch *batch,
                                      struct kmeta_finding *why)
{
	uint8_t *at = peek_input(c, (size_t)batch->size, why);

	if (!at)
		return KMETA_FAILED;
	damage_fill_payload(c->r, at, (size_t)batch->size);
	c->r->buffer.size += (size_t)batch->size;
	return KMETA_OK;
}

/* ---- a file of batches ---- */

/* Copies a batch with the right CRC, and the damage before it. */
static enum kmeta_status copy_batch(struct copying *c, const struct kmeta_batch *batch,
                                    bool has_records, struct kmeta_finding *why)
{
	const bool follows_damage = c->done < batch->position;
	size_t start;

	if (pass_bytes(c, batch->position, why) != KMETA_OK)
		return KMETA_FAILED;
	start = c->r->buffer.size;
	if ((has_records ? batch_redact(c->r, batch, why) : pass_payload(c, batch, why)) !=
	    KMETA_OK)
		return KMETA_FAILED;
	if (follows_damage)
		damage_check_next_header(c->r, (uint8_t *)c->r->buffer.at + start);
	c->done = batch->position + batch->size;
	return write_if_much(c, why);
}

static enum kmeta_status copy_batches(struct copying *c, struct kmeta_finding *why)
{
	struct redact *r = c->r;
	struct kmeta_batch batch;
	enum kmeta_status status;

	while ((status = kmeta_source_next(c->source, &batch, why)) != KMETA_END) {
		if (status == KMETA_FAILED)
			return status;
		/* Damage is handled with the next batch that has the right CRC. */
		if (status == KMETA_DAMAGED && !(batch.size && batch.valid))
			continue;
		if (copy_batch(c, &batch, status == KMETA_OK, why) != KMETA_OK)
			return KMETA_FAILED;
		common_progress(&r->common, r->bytes + c->done, r->bytes_total);
	}
	return pass_bytes(c, c->info.size, why);
}

/* Copies a file of the pages to "name" in the place. */
static enum kmeta_status copy_file(struct redact *r, struct kmeta_pages *pages, size_t number,
                                   const char *name, struct kmeta_finding *why)
{
	const struct kmeta_source_options plain = { .size = sizeof(plain), .regular = true };
	struct copying c = { .r = r, .pages = pages, .number = number, .file.fd = -1 };
	struct kmeta_finding later;
	enum kmeta_status status;

	c.info = kmeta_pages_file(pages, number);
	status = source_open(&c.source, c.info.path, &plain, why);
	if (status == KMETA_OK && !r->dry_run)
		status = place_make_file(&r->place, &c.file, name, why);
	if (status == KMETA_OK)
		status = copy_batches(&c, why);
	if (status == KMETA_OK)
		status = write_out(&c, why);
	if (status != KMETA_OK && why->code != KMETA_CANNOT_WRITE)
		why->file = c.info.name;
	if (c.file.fd >= 0 &&
	    place_close_file(&c.file, status == KMETA_OK ? why : &later) != KMETA_OK)
		status = KMETA_FAILED;
	kmeta_source_close(c.source);
	r->buffer.size = 0;
	r->bytes += c.done;
	r->files++;
	return status;
}

/* Copies a single file: a checkpoint, or the file that the user named. */
static enum kmeta_status copy_alone(struct redact *r, const char *path, const char *name,
                                    struct kmeta_finding *why)
{
	struct kmeta_pages *pages = NULL;
	enum kmeta_status status = kmeta_pages_open(&pages, path, why);

	if (status == KMETA_OK && kmeta_dialect_init(&r->dialect, r->common.dialect))
		status = copy_file(r, pages, 0, name, why);
	/* The pages have the only copy of a pipe. */
	if (status == KMETA_OK && path_is_read_once(path))
		diagnose_original(r, kmeta_pages_file(pages, 0).path);
	/* Remove the borrowed file name, since the pages are closed next. */
	if (status != KMETA_OK && why->code != KMETA_CANNOT_WRITE)
		why->file = NULL;
	kmeta_pages_close(pages);
	return status;
}

/* ---- the log of a directory ---- */

/*
 * Writes the name for the copy, without the suffix of a compressor, since the copy is not
 * compressed.
 */
static void put_member_name(char *at, size_t room, const char *directory, const char *path,
                            const char *suffix)
{
	const char *name = port_basename(path), *end = strstr(name, suffix);
	const size_t size = end ? (size_t)(end - name) + strlen(suffix) : strlen(name);

	snprintf(at, room, "%s/%.*s", directory, (int)size, name);
}

static enum kmeta_status copy_segments(struct redact *r, const char *directory,
                                       struct kmeta_finding *why)
{
	struct kmeta_pages *pages = NULL;
	enum kmeta_status status = kmeta_pages_open(&pages, r->path, why);
	const char *path;

	for (size_t i = 0; status == KMETA_OK && (path = kmeta_pages_file(pages, i).name); i++)
		r->bytes_total += kmeta_pages_file(pages, i).size;
	if (status == KMETA_OK && !kmeta_dialect_init(&r->dialect, r->common.dialect))
		status = KMETA_FAILED;
	for (size_t i = 0; status == KMETA_OK && (path = kmeta_pages_file(pages, i).name); i++) {
		int64_t end_offset;
		char name[320];

		/* A directory without segments has its newest checkpoint as the only file. */
		if (kmeta_file_named(path, &end_offset) == KMETA_NAMED_CHECKPOINT)
			continue;
		put_member_name(name, sizeof(name), directory, path, ".log");
		status = copy_file(r, pages, i, name, why);
	}
	if (status != KMETA_OK && why->code != KMETA_CANNOT_WRITE)
		why->file = NULL;
	kmeta_pages_close(pages);
	return status;
}

static enum kmeta_status copy_checkpoints(struct redact *r, const char *directory,
                                          struct kmeta_finding *why)
{
	int64_t limit = INT64_MAX, end;
	enum kmeta_status status;
	char *path;

	while ((status = kmeta_newest_checkpoint(r->path, limit, &path, &end, why)) == KMETA_OK) {
		char name[320];

		put_member_name(name, sizeof(name), directory, path, ".checkpoint");
		status = copy_alone(r, path, name, why);
		free(path);
		if (status != KMETA_OK)
			return status;
		if (!end)
			return KMETA_OK;
		limit = end - 1;
	}
	return status == KMETA_END ? KMETA_OK : status;
}

/* ---- small files ---- */

static bool knows_epochs(const char *text)
{
	return bytes_have_only(bytes_of(text), "0123456789 \n");
}

static bool knows_partition(const char *text)
{
	static const char known[] = "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAQ";

	return !strncmp(text, known, sizeof(known) - 1) &&
	       bytes_have_only(bytes_of(text + sizeof(known) - 1), "\n");
}

/*
 * True if quorum-state has only known fields, numbers and directory ids, so that it can be copied.
 */
static bool knows_quorum(const char *text)
{
	static const char *const words[] = {
		"\"clusterId\":\"\"",
		"\"leaderId\":",
		"\"leaderEpoch\":",
		"\"votedId\":",
		"\"appliedOffset\":",
		"\"currentVoters\":",
		"\"voterId\":",
		"\"data_version\":",
		"\"votedDirectoryId\":\"",
		"null",
	};
	enum { WORDS = sizeof(words) / sizeof(words[0]), DIRECTORY = 8, ID = 22 };

	while (*text) {
		size_t i = 0;

		while (i < WORDS && strncmp(text, words[i], strlen(words[i])) != 0)
			i++;
		if (i < WORDS) {
			char id[ID + 1] = { 0 };
			uint8_t uuid[16];

			text += strlen(words[i]);
			if (i != DIRECTORY)
				continue;
			memcpy(id, text, strnlen(text, ID));
			if (!kmeta_uuid_parse(id, uuid) || text[ID] != '"')
				return false;
			text += ID + 1;
		} else if (strchr("{}[],-0123456789\n", *text)) {
			text++;
		} else {
			return false;
		}
	}
	return true;
}

static const struct small_file {
	const char *name;
	bool (*knows)(const char *text);
	bool has_ids;
} small_files[] = {
	{ "leader-epoch-checkpoint", knows_epochs, false },
	{ "partition.metadata", knows_partition, false },
	{ "quorum-state", knows_quorum, true },
};

/* Reads a small file. False: it does not exist, is too large, or has a NUL. */
static bool read_small(const char *path, char *text, size_t room)
{
	const int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	struct stat st;
	size_t size = 0;
	ssize_t n = 0;

	if (fd < 0)
		return false;
	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode))
		while (size < room && (n = read(fd, text + size, room - size)) > 0)
			size += (size_t)n;
	close(fd);
	if (!size || size == room || n < 0)
		return false;
	text[size] = '\0';
	return strlen(text) == size;
}

static enum kmeta_status copy_small(struct redact *r, const char *from, const char *directory,
                                    const struct small_file *small, struct kmeta_finding *why)
{
	/* leader-epoch-checkpoint has a line for each election. */
	enum { ROOM = 64 << 20 };
	char name[320], *text = malloc(ROOM), *path = NULL;
	enum kmeta_status status = KMETA_OK;

	snprintf(name, sizeof(name), "%s/%s", directory, small->name);
	if (!text || asprintf(&path, "%s/%s", from, small->name) < 0) {
		free(text);
		return finding_memory(why);
	}
	if (access(path, F_OK) == 0) {
		if ((small->has_ids && r->hide_ids) || !read_small(path, text, ROOM) ||
		    !small->knows(text)) {
			common_note(&r->common, "%s: not copied", path);
			r->left_out++;
		} else if (!r->dry_run) {
			status = place_write_file(&r->place, name, bytes_of(text), why);
		}
	}
	free(path);
	free(text);
	return status;
}

/* The rest of fetch.json has names of hosts. "redacted" keeps kmeta-fetch from appending real records. */
static enum kmeta_status mark_backup(struct redact *r, const char *from, struct kmeta_finding *why)
{
	struct kmeta_buffer text = { 0 };
	struct gaps gaps = { 0 };
	const bool has_room = gaps_read(&gaps, from);
	enum kmeta_status status;

	IN_JSON_LINE (&text) {
		member_bool(&text, "redacted", true);
		IN_ARRAY (&text, "gaps")
			for (size_t i = 0; i < gaps.count; i++)
				IN_OBJECT (&text, NULL) {
					member_number(&text, "firstOffset", gaps.at[i].first);
					member_number(&text, "lastOffset", gaps.at[i].last);
				}
	}
	status = has_room && !text.failed
	                 ? place_write_file(&r->place, "fetch.json", kmeta_buffer_bytes(&text), why)
	                 : finding_memory(why);
	kmeta_buffer_release(&text);
	free(gaps.at);
	return status;
}

/* The copy looks like a log directory that has lost meta.properties, unless a file says otherwise. */
static enum kmeta_status mark_origin(struct redact *r, const char *from, struct kmeta_finding *why)
{
	static const char text[] =
		"kmeta redact copied a metadata directory that had no meta.properties beside it.\n";

	if (identity_has(from, "../fetch.json"))
		return mark_backup(r, from, why);
	if (!strcmp(from, r->path) || identity_has(r->path, METADATA_ONLY_FILE))
		return place_write_file(&r->place, METADATA_ONLY_FILE, bytes_of(text), why);
	return KMETA_OK;
}

static enum kmeta_status copy_properties(struct redact *r, const char *from,
                                         struct kmeta_finding *why)
{
	struct kmeta_node node;
	const enum kmeta_status status = kmeta_node_read(r->path, &node, why);

	if (r->dry_run)
		return KMETA_OK;
	if (status == KMETA_END)
		return mark_origin(r, from, why);
	if (status == KMETA_FAILED) {
		common_note(&r->common, "not copied: %s", why->message);
		r->left_out++;
		return KMETA_OK;
	}
	if (r->hide_ids && node.has_directory_id &&
	    !names_replace_bytes(&r->names, CLASS_ID, node.directory_id, 16))
		return finding_memory(why);
	return properties_write(&r->place, &node, why);
}

/* ---- a directory ---- */

/* Returns the metadata directory, which is the path itself or inside it. NULL: out of memory. */
static char *metadata_path(const char *path)
{
	static const char *const names[] = { METADATA_DIRECTORY, OLD_METADATA_DIRECTORY };
	char *inside;

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (asprintf(&inside, "%s/%s", path, names[i]) < 0)
			return NULL;
		if (path_is_directory(inside))
			return inside;
		free(inside);
	}
	return strdup(path);
}

static enum kmeta_status copy_beside(struct redact *r, const char *from, const char *directory,
                                     struct kmeta_finding *why)
{
	char *bootstrap;
	enum kmeta_status status = KMETA_OK;

	for (size_t i = 0; i < sizeof(small_files) / sizeof(small_files[0]); i++)
		if (copy_small(r, from, directory, &small_files[i], why) != KMETA_OK)
			return KMETA_FAILED;
	if (asprintf(&bootstrap, "%s/../bootstrap.checkpoint", from) < 0)
		return finding_memory(why);
	if (access(bootstrap, F_OK) == 0)
		status = copy_alone(r, bootstrap, "bootstrap.checkpoint", why);
	free(bootstrap);
	return status;
}

static enum kmeta_status copy_directory(struct redact *r, struct kmeta_finding *why)
{
	char *from = metadata_path(r->path);
	const char *directory = from && strstr(port_basename(from), OLD_METADATA_DIRECTORY)
	                                ? OLD_METADATA_DIRECTORY
	                                : METADATA_DIRECTORY;
	enum kmeta_status status = KMETA_OK;

	if (!from)
		return finding_memory(why);
	if (!r->dry_run)
		status = place_make_directory(&r->place, directory, why);
	if (status == KMETA_OK)
		status = copy_segments(r, directory, why);
	if (status == KMETA_OK)
		status = copy_checkpoints(r, directory, why);
	if (status == KMETA_OK)
		status = copy_beside(r, from, directory, why);
	if (status == KMETA_OK)
		status = copy_properties(r, from, why);
	free(from);
	return status;
}

enum kmeta_status files_redact(struct redact *r, struct kmeta_finding *why)
{
	const char *name = r->dry_run ? "" : port_basename(r->place.target);

	return r->is_file ? copy_alone(r, r->path, name, why) : copy_directory(r, why);
}
