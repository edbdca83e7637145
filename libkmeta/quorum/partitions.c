/* SPDX-License-Identifier: Apache-2.0 */
/* partitions.c: looks at what a broker reads beside the metadata log, but not at any message. */
#include <stdio.h>
#include <stdlib.h>

#include "base/finding.h"
#include "base/quote.h"
#include "node/identity.h"
#include "node/small_files.h"
#include "quorum/quorum.h"

/* ---- small files ---- */

static void note_garbled(struct standing *s, const char *folder, const char *name)
{
	buffer_format(&s->garbled, "%s%s%s", folder, *folder ? "/" : "", name);
	buffer_char(&s->garbled, '\0');
}

static void check_offsets_files(const struct disk *disk, struct standing *s)
{
	for (const char *const *name = offsets_files; *name; name++) {
		char *path = logdir_join(disk->home, *name);
		struct side_text text = { 0 };
		struct kmeta_finding ignored; /* what cannot be read is not known to be garbled */

		if (path && side_text_read(&text, path, &ignored) == KMETA_OK &&
		    offsets_file_parse(&text))
			note_garbled(s, "", *name);
		side_text_release(&text);
		free(path);
	}
}

/* True if a folder may be out of place. Only then is the state worth loading again. */
static bool check_small_files(const struct disk *disk, const struct disk *log, struct standing *s)
{
	bool has_doubt = false;

	check_offsets_files(disk, s);
	for (size_t i = 0; i < disk->folders.count; i++) {
		const struct folder *folder = &disk->folders.at[i];

		if (folder->parts.suffix == KMETA_STRAY_NONE && folder->epochs_fault)
			note_garbled(s, folder->name, EPOCHS_FILE);
		has_doubt |= folder->parts.suffix != KMETA_STRAY_NONE || !folder->has_id ||
		             (log && !disk_has_topic(log, folder->topic_id));
	}
	return has_doubt;
}

/* ---- folders against the state ---- */

static enum kmeta_status judge_folders(struct quorum *q, const struct disk *log,
                                       struct kmeta_finding *why)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = q->verifying.dialect };
	struct kmeta_image *state = NULL;
	struct kmeta_finding ignored; /* the verdict on the log has said it */
	bool room = true;

	for (size_t n = 0; n < q->count; n++)
		if (disk_read(q->disks.at[n], DISK_ENDS, NULL, NULL, &ignored) != KMETA_OK)
			return KMETA_OK;
	if (kmeta_image_load(&state, log->info.address,
	                     (struct kmeta_point){ .kind = KMETA_POINT_END }, &options,
	                     &ignored) == KMETA_OK)
		room = replicas_list(&q->replicas, q->disks) &&
		       replicas_judge(&q->replicas, state, STATE_CURRENT, q->disks);
	kmeta_image_free(state);
	return room ? KMETA_OK : finding_memory(why);
}

static void count_misplaced(struct quorum *q, size_t n)
{
	struct standing *s = &q->standings[n];

	for (size_t i = 0; i < q->replicas.count; i++) {
		const struct replica *replica = &q->replicas.at[i];

		if (replica->disk != q->disks.at[n] || !replica->is_used ||
		    replica->folder->error || !folder_has_records(replica->folder))
			continue;
		s->unknown += replica->fate != TOPIC_KNOWN;
		s->put_aside += replica->folder->parts.suffix != KMETA_STRAY_NONE;
		s->without_id += replica_lacks_id(replica);
	}
}

/* ---- words ---- */

static void remark_on_folders(struct quorum *q, size_t n, size_t count, const char *words)
{
	if (!count)
		return;
	info_put_name(&q->remarks, q->at[n]);
	buffer_text(&q->remarks, ": ");
	names_put_count(&q->remarks, (int64_t)count, "partition", "partitions");
	buffer_format(&q->remarks, " %s\n", words);
}

static void remark_on_partitions(struct quorum *q, size_t n)
{
	const struct standing *s = &q->standings[n];

	for (size_t at = 0; at < s->garbled.size; at += strlen(s->garbled.at + at) + 1) {
		info_put_name(&q->remarks, q->at[n]);
		buffer_text(&q->remarks, ": a broker cannot read ");
		quote_terminal(&q->remarks, bytes_of(s->garbled.at + at));
		buffer_char(&q->remarks, '\n');
	}
	remark_on_folders(
		q, n, s->put_aside,
		"with records in a folder NAME-stray or NAME-delete, which no broker reads");
	remark_on_folders(q, n, s->without_id, "without a readable topic id in " TOPIC_ID_FILE);
	remark_on_folders(
		q, n, s->unknown,
		"that no given log has: without that log, a start puts them aside or deletes them");
}

bool standing_has_misplaced(const struct standing *s)
{
	return s->unknown || s->put_aside || s->without_id;
}

enum kmeta_status quorum_check_partitions(struct quorum *q, struct kmeta_finding *why)
{
	const struct disk *log = (const struct disk *)quorum_newest_log(q);
	const bool has_state = log && log->info.has_state && !log->info.damage[0];
	bool has_doubt = false;
	struct kmeta_finding ignored; /* the overview has said it */

	for (size_t n = 0; n < q->count && q->histories.count == 1; n++) {
		struct disk *disk = q->disks.at[n];

		if (!disk->is_directory || !disk->home || disk->node.id < 0 ||
		    disk_read(disk, DISK_FOLDERS, NULL, NULL, &ignored) != KMETA_OK ||
		    !disk->folders.count)
			continue;
		has_doubt |= check_small_files(disk, log, &q->standings[n]);
		if (q->standings[n].garbled.failed)
			return finding_memory(why);
		if (!log || !disk_has_records(log))
			q->standings[n].unknown = disk->folders.count;
	}
	if (has_doubt && has_state && disk_has_records(log) &&
	    judge_folders(q, log, why) != KMETA_OK)
		return KMETA_FAILED;
	for (size_t n = 0; n < q->count; n++) {
		count_misplaced(q, n);
		remark_on_partitions(q, n);
	}
	return KMETA_OK;
}
