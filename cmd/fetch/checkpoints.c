/* SPDX-License-Identifier: Apache-2.0 */
/* checkpoints.c: fetches checkpoints of the leader, or writes one, completely or not at all. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "../common/reread.h"
#include "cluster/problems/since_load.h"
#include "core/log/spool.h"
#include "fetch.h"

enum { CHECKPOINT_TRIES = 3 };

/* A checkpoint that is being written to a file. */
struct arriving {
	struct fetch *fetch;
	struct kmeta_checkpoint_id id;
	struct copy_part *part;
	const struct kmeta_image *state; /* to write, if it does not come from the leader */
};

static bool write_piece(void *context, int64_t position, struct kmeta_bytes bytes, int64_t total)
{
	struct arriving *a = context;

	if (position == 0 && ftruncate(a->part->fd, 0) < 0)
		a->part->error = errno;
	a->part->size = position;
	common_progress(&a->fetch->common, position + (int64_t)bytes.size, total);
	return copy_part_write(a->part, bytes);
}

static enum kmeta_status verify_arrived(const struct arriving *a, struct kmeta_finding *why)
{
	return reread_verify(&a->fetch->common, a->part->path, NULL,
	                     KMETA_CHECK_BYTES | KMETA_CHECK_CHECKPOINT, why);
}

/* Fetches a checkpoint, and again if it is damaged. */
static enum kmeta_status fetch_whole(void *context, struct copy_part *part,
                                     struct kmeta_finding *why)
{
	struct arriving *a = context;
	char name[64];

	a->part = part;
	copy_checkpoint_name(name, a->id.end_offset, a->id.epoch);
	for (int i = 0; i < CHECKPOINT_TRIES; i++) {
		const enum kmeta_status status =
			kmeta_quorum_checkpoint(a->fetch->quorum, a->id, write_piece, a, why);

		if (part->error)
			return copy_fault(why, part->path, "cannot write", part->error);
		if (status != KMETA_OK || verify_arrived(a, why) == KMETA_OK)
			return status;
		common_note(&a->fetch->common, "%s: %s; retrying", name, why->message);
	}
	why->file = NULL;
	return KMETA_FAILED;
}

static enum kmeta_status add_to_copy(struct arriving *a, copy_fill *fill, struct kmeta_finding *why)
{
	struct copy *c = &a->fetch->copy;
	const struct copy_file file = { .offset = a->id.end_offset, .epoch = a->id.epoch };

	return copy_add_file(c, &c->checkpoints, file, fill, a, why);
}

/* ---- to standard output ---- */

static enum kmeta_status pass_on(struct fetch *f, const struct copy_part *part,
                                 struct kmeta_finding *why)
{
	enum { PIECE = 1 << 16 };
	char piece[PIECE];
	int64_t position = 0;

	for (;;) {
		const ssize_t n = pread(part->fd, piece, sizeof(piece), position);

		if (n < 0)
			return copy_fault(why, part->path, "cannot read", errno);
		if (n == 0)
			return KMETA_OK;
		position += n;
		kmeta_buffer_add(&f->common.out.buffer, piece, (size_t)n);
		if (!output_drain(&f->common.out))
			return KMETA_OK;
	}
}

/* Fetches a checkpoint to a temporary file, and prints it when it is complete. */
static enum kmeta_status fetch_to_stdout(struct arriving *a, struct kmeta_finding *why)
{
	char *path = logdir_join(spool_directory(), "kmeta-fetch-XXXXXX");
	struct copy_part part = { .path = path };
	enum kmeta_status status;

	if (!path)
		return copy_fault(why, NULL, "cannot create a temporary file", ENOMEM);
	part.fd = mkostemp(path, O_CLOEXEC);
	status = part.fd < 0 ? copy_fault(why, path, "cannot create a temporary file", errno)
	                     : fetch_whole(a, &part, why);
	if (part.fd >= 0)
		unlink(path);
	if (status == KMETA_OK)
		status = pass_on(a->fetch, &part, why);
	close_if_open(part.fd);
	free(path);
	return status;
}

/* ---- from the leader ---- */

enum kmeta_status checkpoint_fetch(struct fetch *f, struct kmeta_checkpoint_id id,
                                   struct kmeta_finding *why)
{
	struct arriving a = { .fetch = f, .id = id };
	const enum kmeta_status status =
		f->to_stdout ? fetch_to_stdout(&a, why) : add_to_copy(&a, fetch_whole, why);

	progress_hide(&f->common.progress);
	return status;
}

enum kmeta_status checkpoint_fetch_newest(struct fetch *f, struct kmeta_finding *why)
{
	struct kmeta_checkpoint_id id;
	enum kmeta_status status = kmeta_quorum_begin(f->quorum, true, &id, why);

	/* One that the log has not reached waits for a later look. */
	if (status != KMETA_OK || id.end_offset <= copy_newest_checkpoint(&f->copy) ||
	    id.end_offset > f->copy.offset)
		return status;
	status = copy_sync(&f->copy, why);
	if (status == KMETA_OK)
		status = checkpoint_fetch(f, id, why);
	/* If the leader has deleted it meanwhile, take the next one later. */
	return status == KMETA_END ? KMETA_OK : status;
}

/* ---- from the copy itself ---- */

/* Stops at all that a checkpoint by kmeta would lose. */
static bool is_harmless(void *context, const struct kmeta_finding *finding)
{
	(void)context;
	return !common_hides(finding->code) && !unknown_is_code(finding->code);
}

static bool drain_state(void *context, struct kmeta_buffer *out)
{
	const bool is_written = copy_part_write(context, kmeta_buffer_bytes(out));

	out->size = 0;
	return is_written;
}

static enum kmeta_status write_own(void *context, struct copy_part *part, struct kmeta_finding *why)
{
	const struct kmeta_checkpoint_options options = { .size = sizeof(options),
		                                          .context = part };
	struct arriving *a = context;
	struct kmeta_checkpoint_totals totals;
	struct kmeta_buffer out = { 0 };
	const enum kmeta_status status =
		kmeta_write_checkpoint(a->state, &options, drain_state, &out, &totals, why);

	kmeta_buffer_release(&out);
	common_note_unknown_tags(&a->fetch->common, a->state,
	                         "these fields are omitted from the backup's initial snapshot");
	a->part = part;
	return status == KMETA_OK && verify_arrived(a, why) == KMETA_OK ? KMETA_OK : KMETA_DAMAGED;
}

enum kmeta_status checkpoint_make(struct fetch *f, int64_t offset, int64_t *transaction,
                                  struct kmeta_finding *why)
{
	const struct kmeta_point point = { .kind = KMETA_POINT_OFFSET, .value = offset };
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = f->common.dialect,
		                                    .report = is_harmless };
	struct kmeta_image *state = NULL;
	enum kmeta_status status = state_load(&state, f->copy.directory, point, &options, why);

	*transaction = status == KMETA_OK ? kmeta_image_open_transaction(state) : -1;
	if (*transaction >= 0) {
		status = KMETA_END;
	} else if (status != KMETA_OK || !kmeta_image_is_understood(state) ||
	           kmeta_image_moment(state).end_offset != offset) {
		status = KMETA_DAMAGED;
	} else {
		struct arriving a = { f, { offset, kmeta_image_moment(state).epoch }, NULL, state };

		if (!copy_has_checkpoint(&f->copy, a.id))
			status = add_to_copy(&a, write_own, why);
	}
	progress_hide(&f->common.progress);
	kmeta_image_free(state);
	return status;
}
