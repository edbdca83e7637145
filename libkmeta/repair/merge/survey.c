/* SPDX-License-Identifier: Apache-2.0 */
/* survey.c: reads the files of one copy, and decides nothing. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "cluster/state/side_text.h"
#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/file_names.h"
#include "core/base/finding.h"
#include "core/base/findings.h"
#include "core/log/source.h"
#include "diagnose/check/check_companions.h"
#include "diagnose/node/identity.h"
#include "repair/merge/copy.h"

enum kmeta_status copy_report(const struct kmeta_merge *m, struct copy *c, const char *file,
                              struct kmeta_finding *finding)
{
	if (finding->code == KMETA_OUT_OF_MEMORY)
		return KMETA_FAILED;
	finding->file = file;
	findings_keep_first_error(&c->facts->damage, finding);
	if (m->options.report)
		m->options.report(m->options.context, finding);
	return KMETA_OK;
}

/* ---- checkpoints ---- */

static enum kmeta_status list_checkpoint(struct kmeta_merge *m, const char *path, int64_t end,
                                         int32_t epoch, struct kmeta_finding *why)
{
	if (!ARRAY_RESERVE(m->checkpoints, m->checkpoints_capacity, m->checkpoints_count + 1))
		return finding_memory(why);
	m->checkpoints[m->checkpoints_count++] =
		(struct kmeta_merge_checkpoint){ path, end, epoch, false };
	return KMETA_OK;
}

/* Lists a checkpoint if it is sound. If another copy had it, only its checksums are of interest. */
static enum kmeta_status survey_checkpoint(struct kmeta_merge *m, struct copy *c, const char *path,
                                           int64_t end, int32_t epoch, struct kmeta_finding *why)
{
	enum {
		CHECKS = KMETA_CHECK_BYTES | KMETA_CHECK_RECORDS | KMETA_CHECK_ORDER |
		         KMETA_CHECK_CHECKPOINT
	};
	struct kmeta_verify_options options = { .size = sizeof(options), .checks = CHECKS };
	struct kmeta_finding first = { .code = KMETA_SOUND };
	struct kmeta_verify_totals totals;
	struct stat st;

	for (size_t i = 0; i < m->checkpoints_count; i++)
		options.checksum_only |=
			m->checkpoints[i].end_offset == end && m->checkpoints[i].epoch == epoch;
	if (stat(path, &st) == 0 && !S_ISREG(st.st_mode))
		finding_set(&first, KMETA_CANNOT_READ, "not a regular file");
	else if (kmeta_verify(&path, 1, &options, findings_keep_first_error, &first, &totals,
	                      why) != KMETA_OK)
		first = *why;
	if (first.code == KMETA_OUT_OF_MEMORY)
		return finding_memory(why);
	if (first.code != KMETA_SOUND) {
		finding_set(why, KMETA_UNUSABLE_CHECKPOINT, "discarded: %s", first.message);
		why->system_error = first.system_error;
		return copy_report(m, c, path, why);
	}
	c->checkpoint = (struct epoch_start){ end, epoch };
	c->facts->end_offset = end;
	c->facts->last_epoch = end ? epoch : -1;
	return options.checksum_only ? KMETA_OK : list_checkpoint(m, path, end, epoch, why);
}

/* ---- segments ---- */

/* The reader of a segment does not know where the next one begins. */
static bool is_past_its_file(const struct piece *p)
{
	const struct logdir_files *segments = &p->copy->dir.segments;
	const size_t next = (size_t)(p->file - p->copy->files) + 1;

	return next < segments->count && p->base.stored >= segments->at[next].offset;
}

static enum kmeta_status survey_batch(struct kmeta_merge *m, struct copy_file *file,
                                      const struct kmeta_batch *batch, enum belief belief,
                                      struct kmeta_finding *why)
{
	struct piece *p;

	if (pieces_add(m, file, batch, false, why) != KMETA_OK)
		return KMETA_FAILED;
	p = &m->pieces[m->pieces_count - 1];
	p->is_contradicted = belief >= CONTRADICTED || is_past_its_file(p);
	p->is_left_over = belief == LEFT_OVER;
	file->confirms_name |= !batch->position && batch->base_offset == file->named;
	return KMETA_OK;
}

/* Swapped, moved and repeated batches are contradicted too, but no damage adjoins them. */
static void mark_stale(struct kmeta_merge *m, size_t first, int64_t size)
{
	for (size_t i = first; i < m->pieces_count; i++) {
		struct piece *p = &m->pieces[i];

		p->is_stale = p->is_contradicted &&
		              (i == first ? p->position > 0
		                          : p[-1].is_stale || p[-1].end_position < p->position);
	}
	for (size_t i = m->pieces_count; i-- > first;) {
		struct piece *p = &m->pieces[i];

		p->is_stale |= p->is_contradicted &&
		               (i + 1 == m->pieces_count
		                        ? p->end_position < size
		                        : p[1].is_stale || p->end_position < p[1].position);
	}
}

static enum kmeta_status survey_batches(struct kmeta_merge *m, struct copy_file *file,
                                        struct kmeta_source *source, struct kmeta_finding *why)
{
	struct copy *c = file->copy;
	const size_t first_piece = m->pieces_count;
	struct kmeta_seam seam = { 0 };
	struct kmeta_batch batch;
	enum kmeta_status status;
	int64_t used = 0;
	bool has_snapshot = false;

	while ((status = kmeta_source_next(source, &batch, why)) != KMETA_END) {
		if (status == KMETA_OK && !batch_has_sound_count(&batch)) {
			status = finding_set(why, KMETA_BAD_BASE, "invalid batch header");
			why->position = batch.position;
		}
		if (status == KMETA_OK && kmeta_seam_take(&seam, &batch) == KMETA_SIDE_CHECKPOINT)
			has_snapshot = true;
		else if (status == KMETA_OK &&
		         survey_batch(m, file, &batch, source_belief(source), why) != KMETA_OK)
			return KMETA_FAILED;
		if (status == KMETA_FAILED)
			return status;
		if (status == KMETA_DAMAGED)
			copy_report(m, c, file->name, why);
		/* In a directory's segment, that was a block of a snapshot that the disk once held. */
		if (status == KMETA_DAMAGED && c->dir.path) {
			seam = (struct kmeta_seam){ 0 };
			has_snapshot = false;
		}
		if (status == KMETA_OK || why->code != KMETA_ZERO_TAIL)
			used = status == KMETA_OK ? batch.position + batch.size : file->size;
	}
	c->facts->is_mixed |= has_snapshot;
	mark_stale(m, first_piece, used);
	file->size = used;
	c->facts->is_being_written = batch.size > 0;
	return seam.is_whole && seam.end_offset >= 0
	               ? list_checkpoint(m, file->name, seam.end_offset, seam.epoch, why)
	               : KMETA_OK;
}

static enum kmeta_status survey_file(struct kmeta_merge *m, struct copy *c, const char *name,
                                     struct kmeta_finding *why)
{
	struct copy_file *file = &c->files[c->files_count++];
	struct kmeta_source_options plain = { .size = sizeof(plain) };
	struct kmeta_source *source = NULL;
	enum kmeta_status status = spool_open(&file->spool, name, c->dir.path != NULL, why);
	const bool is_cut = file->spool.cut.code != KMETA_SOUND;
	struct stat st;

	file->copy = c;
	file->name = name;
	file->size = stat(status == KMETA_OK ? file->spool.path : name, &st) == 0 ? st.st_size : 0;
	if (!logdir_segment_name(name, &file->named) || file->named > OFFSET_LIMIT)
		file->named = -1;
	/* A directory's segment is one, whatever it holds. The copy of an empty one has lost its name. */
	plain.regular = c->dir.path || !file->size;
	if (status == KMETA_OK)
		status = source_open(&source, file->spool.path, &plain, why);
	if (status == KMETA_OK)
		status = survey_batches(m, file, source, why);
	kmeta_source_close(source);
	why->file = name;
	/* Another copy may have what the disk cannot read, or what a running node has deleted. */
	if (status != KMETA_OK && !stream_is_disk_error(why->system_error) &&
	    !(c->dir.path && why->system_error == ENOENT))
		return KMETA_FAILED;
	/* At least one byte is missing. */
	file->size += is_cut;
	return status == KMETA_OK && !is_cut
	               ? KMETA_OK
	               : copy_report(m, c, name, is_cut ? &file->spool.cut : why);
}

/* ---- leader-epoch-checkpoint ---- */

/* Takes the lines "EPOCH OFFSET" that rise. The vote deals with wrong and missing ones. */
static enum kmeta_status survey_epochs(struct kmeta_merge *m, struct copy *c,
                                       struct kmeta_finding *why)
{
	struct side_text text = { 0 };
	const enum kmeta_status status =
		side_text_read_in(&text, c->dir.path, "leader-epoch-checkpoint", why);
	struct kmeta_bytes left = { (uint8_t *)text.at, text.size }, line, epoch, offset;
	struct epoch_start next;

	c->epochs = calloc(left.size / strlen("0 0") + 1, sizeof(*c->epochs));
	while (c->epochs && status == KMETA_OK && side_text_line(&left, &line))
		if (side_text_word(&line, &epoch) && side_text_word(&line, &offset) &&
		    config_long(epoch, c->listed.epoch + 1, INT32_MAX, &next.epoch) &&
		    config_long(offset, c->listed.offset + 1, OFFSET_LIMIT, &next.offset))
			c->epochs[c->epochs_count++] = c->listed = next;
	side_text_release(&text);
	if (!c->epochs)
		return finding_memory(why);
	return status == KMETA_FAILED ? copy_report(m, c, c->dir.path, why) : KMETA_OK;
}

/* ---- the copy ---- */

enum kmeta_status survey_copy(struct kmeta_merge *m, struct copy *c, struct kmeta_finding *why)
{
	const struct logdir_files *segments = &c->dir.segments, *checkpoints = &c->dir.checkpoints;
	struct logdir_file named;
	enum kmeta_status status;
	struct stat st;
	const bool exists = strcmp(c->path, "-") != 0 && stat(c->path, &st) == 0;

	if (!exists && strcmp(c->path, "-") != 0 && is_read_error(errno))
		return finding_system(why, c->path, errno, "cannot access");
	/* A node may have lost all its files. */
	if (exists && S_ISDIR(st.st_mode) &&
	    logdir_open(&c->dir, c->path,
	                c->facts->node.id >= 0 || identity_has(c->path, METADATA_DIRECTORY),
	                why) != KMETA_OK)
		return KMETA_FAILED;
	c->files = calloc(segments->count + 1, sizeof(*c->files));
	if (!c->files)
		return finding_memory(why);
	if (!c->dir.path)
		return exists && logdir_checkpoint_name(c->path, &named.offset, &named.epoch)
		               ? survey_checkpoint(m, c, c->path, named.offset, named.epoch, why)
		               : survey_file(m, c, c->path, why);
	status = survey_epochs(m, c, why);
	for (size_t i = 0; i < segments->count && status == KMETA_OK; i++)
		status = survey_file(m, c, segments->at[i].path, why);
	for (size_t i = 0; i < checkpoints->count && status == KMETA_OK; i++) {
		named = checkpoints->at[i];
		status = survey_checkpoint(m, c, named.path, named.offset, named.epoch, why);
	}
	return status;
}

/* Asks the verifier, once the vote has settled where the copy ends. A running node may have moved on. */
enum kmeta_status survey_end(struct copy *c, struct kmeta_finding *why)
{
	const struct logdir_file *snapshot = newest_file(&c->dir.checkpoints);
	struct findings ignored = { 0 };
	struct companions verdict = { .directory = c->dir.path,
		                      .segments = &c->dir.segments,
		                      .end_offset = c->facts->end_offset,
		                      .is_empty = c->facts->last < 0,
		                      .findings = &ignored };
	enum kmeta_status status;

	if (!c->dir.path || c->is_running || c->facts->is_being_written)
		return KMETA_OK;
	status = companion_files_list(&verdict.files, c->dir.path, why);
	if (status == KMETA_OK)
		companions_check_end(&verdict);
	else
		why->file = c->path;
	if (ignored.failed)
		status = finding_memory(why);
	c->least_end = verdict.least_end;
	/* A corrupt snapshot still shows how far the log went. */
	if (snapshot && snapshot->offset > c->facts->end_offset)
		c->least_end = MAX(c->least_end, snapshot->offset);
	companion_files_release(&verdict.files);
	findings_release(&ignored);
	return status;
}
