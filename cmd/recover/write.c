/* SPDX-License-Identifier: Apache-2.0 */
/* write.c: writes the checkpoint and its directory, and verifies them. */
#include <stdio.h>
#include <stdlib.h>

#include "../common/reread.h"
#include "cluster/state/settings.h"
#include "recover.h"
#include "repair/store/compare.h"
#include "repair/store/new_log.h"

static const char directory_name[] = METADATA_DIRECTORY;

/* ---- the checkpoint ---- */

static bool drain_checkpoint(void *context, struct kmeta_buffer *out)
{
	struct recover *s = context;

	s->bytes_written += (int64_t)out->size;
	common_progress(&s->common, s->bytes_written, 0);
	if (out->failed)
		return false;
	if (s->file && !place_write(s->file, out->at, out->size))
		return false;
	if (!s->file && s->asked.out_kind == OUT_STREAM && !s->dry_run)
		return output_flush(&s->common.out);
	out->size = 0;
	return true;
}

static enum kmeta_status write_records(struct recover *s, struct place_file *file,
                                       struct kmeta_finding *why)
{
	const bool is_given = s->r.result.is_dynamic && s->r.voters_choice != VOTERS_KEEP;
	const struct kmeta_checkpoint_options options = {
		.size = sizeof(options),
		.epoch = s->r.result.epoch_written,
		.voters = is_given ? s->r.result.endpoints.at : NULL,
		.voters_count = is_given ? s->r.result.endpoints.count : 0,
		.static_voters = !s->r.result.is_dynamic && !s->asked.bootstrap,
		.wanted = recover_wants,
		.context = s,
	};
	struct kmeta_buffer own = { 0 };
	enum kmeta_status status;

	s->file = file;
	s->is_counting = true;
	status = kmeta_write_checkpoint(
		s->r.state, &options, drain_checkpoint,
		s->asked.out_kind == OUT_STREAM ? &s->common.out.buffer : &own, &s->totals, why);
	s->is_counting = false;
	s->file = NULL;
	kmeta_buffer_release(&own);
	return status;
}

static enum kmeta_status write_checkpoint_file(struct recover *s, struct place *place,
                                               const char *name, struct kmeta_finding *why)
{
	struct place_file file;
	enum kmeta_status status = place_make_file(place, &file, name, why);

	if (status == KMETA_OK)
		status = write_records(s, &file, why);
	return place_close_after(&file, status, why);
}

/* ---- verifying ---- */

/*
 * Verifies the result. "inside" is the path of the checkpoint in the place. Compares all records
 * with the state, so that decoding and replaying them is not needed.
 */
static enum kmeta_status read_back(struct recover *s, const struct place *place, const char *inside,
                                   struct kmeta_finding *why)
{
	enum { FRAME = KMETA_CHECK_BYTES | KMETA_CHECK_ORDER | KMETA_CHECK_DIRECTORY };
	const struct kmeta_checkpoint_options options = { .epoch = s->r.result.epoch_written,
		                                          .wanted = recover_wants,
		                                          .context = s };
	char *file = place_inside(place, inside);
	const bool is_directory = s->asked.out_kind == OUT_DIRECTORY;
	enum kmeta_status status;

	if (!file)
		return finding_memory(why);
	status = reread_verify(&s->common, is_directory ? place->work : file, s->asked.out,
	                       s->asked.keep_log ? FRAME | KMETA_CHECK_START : FRAME, why);
	if (status == KMETA_OK && !s->asked.keep_log &&
	    (status = checkpoint_compare(s->r.state, &options, file, why)) != KMETA_OK)
		why->file = s->asked.out;
	free(file);
	return status;
}

/* ---- the result ---- */

static enum kmeta_status write_check(const struct recover *s, struct place *place,
                                     struct kmeta_finding *why)
{
	struct kmeta_buffer text = { 0 };
	enum kmeta_status status;

	plan_put_check(&text, &s->r.result.plan, place->work);
	status = text.failed ? finding_memory(why)
	                     : place_write_file(place, CHECK_FILE, kmeta_buffer_bytes(&text), why);
	kmeta_buffer_release(&text);
	return status;
}

static enum kmeta_status fill_place(struct recover *s, struct place *place,
                                    struct kmeta_finding *why)
{
	char inside[sizeof(directory_name) + sizeof(s->r.result.name)];
	const bool is_directory = s->asked.out_kind == OUT_DIRECTORY;
	enum kmeta_status status = KMETA_OK;

	snprintf(inside, sizeof(inside), "%s%s%s", is_directory ? directory_name : "",
	         is_directory ? "/" : "", s->r.result.name);
	if (is_directory)
		status = place_make_directory(place, directory_name, why);
	if (status == KMETA_OK)
		status = s->asked.keep_log ? recover_copy_log(s, place, why)
		                           : write_checkpoint_file(s, place, inside, why);
	if (status == KMETA_OK && is_directory)
		status = properties_write(place, &s->r.result.node, why);
	if (status == KMETA_OK && is_directory && s->r.result.release.calls)
		status = place_write_file(place, RELEASE_FILE,
		                          kmeta_buffer_bytes(&s->r.result.release.text), why);
	if (status == KMETA_OK && is_directory && !s->asked.bootstrap)
		status = write_check(s, place, why);
	if (status == KMETA_OK && !s->no_verify)
		status = read_back(s, place, inside, why);
	if (status == KMETA_OK)
		status = place_finish(place, is_directory ? NULL : s->r.result.name, why);
	return status;
}

enum kmeta_status recover_write(struct recover *s, struct kmeta_finding *why)
{
	struct place place = { .path = s->asked.out, .mode = s->mode };
	enum kmeta_status status;

	if (!s->asked.keep_log)
		common_note_unknown_tags(&s->common, s->r.state,
		                         "these fields will be omitted from the new snapshot; "
		                         "use --keep-log to preserve them");
	if (s->dry_run || s->asked.out_kind == OUT_STREAM)
		return write_records(s, NULL, why);
	status = place_open(&place, why);
	if (status == KMETA_OK)
		status = fill_place(s, &place, why);
	place_close(&place);
	return status;
}
