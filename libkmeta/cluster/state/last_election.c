/* SPDX-License-Identifier: Apache-2.0 */
/* last_election.c: finds the active controller and the static voters, which no snapshot has. */
#include "cluster/state/last_election.h"

#include <string.h>

#include "cluster/state/partial.h"
#include "cluster/state/quorum_state.h"
#include "cluster/state/rules.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/log/fetch_note.h"

/* A corrupt or denied file, or a bad disk, only leaves the election unknown. */
static enum kmeta_status fail_for_system(enum kmeta_status status, const struct kmeta_finding *met,
                                         struct kmeta_finding *why)
{
	if (status != KMETA_FAILED || !finding_is_of_system(met) ||
	    stream_is_disk_error(met->system_error))
		return KMETA_OK;
	*why = *met;
	why->file = nullptr;
	return KMETA_FAILED;
}

enum kmeta_status last_election_take(struct kmeta_image *image, const struct kmeta_batch *batch,
                                     struct kmeta_finding *why)
{
	struct kmeta_dialect dialect;
	struct kmeta_cursor cursor = {};
	struct kmeta_record record;
	struct kmeta_fields fields = {};
	struct kmeta_finding met;
	enum kmeta_status status;

	if (!(batch->attributes & KMETA_BATCH_CONTROL) || !kmeta_dialect_init(&dialect, nullptr))
		return KMETA_OK;
	status = kmeta_batch_next(batch, &cursor, &record, &met);
	if (status == KMETA_OK)
		status = kmeta_decode(&dialect, &record, &fields, &met);
	if (status == KMETA_OK && !strcmp(fields.schema->name, "LEADER_CHANGE"))
		status = rule_take_election(image, &fields, batch->epoch, &met);
	kmeta_fields_release(&fields);
	return fail_for_system(status, &met, why);
}

/* The first batch of an epoch is its election. END: the epoch may begin in an earlier segment. */
static enum kmeta_status recall_in_segment(struct kmeta_image *image, const char *path,
                                           int32_t epoch, struct kmeta_finding *why)
{
	struct log_file file;
	struct kmeta_batch batch;
	struct kmeta_finding met;
	bool has_earlier = false;
	enum kmeta_status status = file_open(&file, path, path, &file_whole, true, false, &met);

	if (status != KMETA_OK)
		return fail_for_system(status, &met, why);
	file_seek_epoch(&file, epoch);
	while ((status = file_next(&file, &batch, &met)) == KMETA_DAMAGED ||
	       (status == KMETA_OK && batch.epoch < epoch))
		has_earlier |= status == KMETA_OK;
	if (status == KMETA_OK && batch.epoch == epoch &&
	    batch.base_offset < image->moment.end_offset)
		status = last_election_take(image, &batch, why);
	else
		status = fail_for_system(status, &met, why);
	file_close(&file);
	return status == KMETA_OK && !has_earlier && image->quorum.leader < 0 ? KMETA_END : status;
}

/* Kafka rewrites the file for each election, so it says nothing of another epoch. */
static enum kmeta_status read_quorum_state(struct kmeta_image *image, const char *directory,
                                           int32_t epoch, struct kmeta_finding *why)
{
	struct side_text text = {};
	struct quorum_state state = {};
	struct kmeta_finding met;
	enum kmeta_status status = side_text_read_in(&text, directory, "quorum-state", &met);

	if (status == KMETA_OK && !quorum_state_parse(&state, &text))
		status = finding_memory(&met);
	if (status == KMETA_OK && !*state.fault && state.epoch == epoch && state.leader >= 0) {
		image->quorum.leader = state.leader;
		image->quorum.leader_epoch = epoch;
		image->past.is_election_lost = true;
		kmeta_buffer_release(&image->electors);
		image->electors = state.voters;
		state.voters = (struct kmeta_buffer){};
	}
	quorum_state_release(&state);
	side_text_release(&text);
	return fail_for_system(status, &met, why);
}

/* A fetched copy has no quorum-state, and its own note does not list the voters. */
static void read_backup_note(struct kmeta_image *image, const char *directory, int32_t epoch)
{
	const struct fetch_note note = fetch_note_read(directory);

	if (note.leader >= 0 && note.epoch >= 0 && note.epoch == epoch) {
		image->quorum.leader = note.leader;
		image->quorum.leader_epoch = epoch;
	}
}

static enum kmeta_status recall_in_directory(struct kmeta_image *image, const char *path,
                                             int32_t epoch, struct kmeta_finding *why)
{
	struct logdir dir;
	struct kmeta_finding met;
	enum kmeta_status status = logdir_open(&dir, path, true, &met);

	if (status != KMETA_OK)
		return fail_for_system(status, &met, why);
	status = KMETA_END;
	for (size_t i = dir.segments.count; status == KMETA_END && i-- > 0;)
		if (dir.segments.at[i].offset < image->moment.end_offset)
			status = recall_in_segment(image, dir.segments.at[i].path, epoch, why);
	if (status != KMETA_FAILED && image->quorum.leader < 0)
		status = read_quorum_state(image, dir.path, epoch, why);
	if (status != KMETA_FAILED && image->quorum.leader < 0)
		read_backup_note(image, dir.path, epoch);
	logdir_release(&dir);
	return status;
}

static enum kmeta_status recall_in_splice(struct kmeta_image *image, const struct splice *splice,
                                          int32_t epoch, struct kmeta_finding *why)
{
	const struct splice_part *part = splice->extents;
	struct splice_reader reader = {};
	struct kmeta_batch batch;
	struct kmeta_finding met;
	enum kmeta_status status;

	for (size_t left = splice->count; left > 1 && part->epoch != epoch; left--)
		part++;
	if (!splice->count || part->epoch != epoch || part->base >= image->moment.end_offset)
		return KMETA_OK;
	status = splice_next_in(&reader, part, &batch, &met);
	status = status == KMETA_OK ? last_election_take(image, &batch, why)
	                            : fail_for_system(status, &met, why);
	splice_close(&reader);
	return status;
}

enum kmeta_status last_election_recall(struct kmeta_image *image, const char *path,
                                       const struct splice *splice, struct kmeta_finding *why)
{
	/* No checksum covers the epoch of a batch, so that of the snapshot is preferred. */
	const int32_t epoch = image->past.has_base ? image->past.base.epoch : image->moment.epoch;
	enum kmeta_status status = KMETA_OK;

	if (image->quorum.leader >= 0 || epoch < 0 || !image->moment.end_offset)
		return KMETA_OK;
	if (splice)
		status = recall_in_splice(image, splice, epoch, why);
	else if (path && strcmp(path, "-") != 0 && path_is_directory(path))
		status = recall_in_directory(image, path, epoch, why);
	/* The records that the state lacks may have changed the voters of a dynamic quorum. */
	if (!image->past.is_election_lost &&
	    (partial_lacks_base(image) || partial_uncertain_count(image, KMETA_VOTER)))
		image->electors.size = 0;
	return status;
}
