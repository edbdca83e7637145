/* SPDX-License-Identifier: Apache-2.0 */
/* names.c: names of topics that only another log has. */
#include "names.h"

#include <stdlib.h>

#include "core/base/path.h"
#include "core/select/learn_names.h"
#include "core/select/topics.h"

enum { ID_SIZE = 16 };

/* The tools for learning names. */
struct pupil {
	struct kmeta_topics *topics;
	struct kmeta_dialect dialect;
	struct kmeta_fields fields;
};

/* The names of removed topics stay known. */
static bool names_in_batch(struct pupil *p, const struct kmeta_batch *batch)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	struct kmeta_finding ignored; /* a topic without a name is printed by its id */
	bool good = true;

	while (good && kmeta_batch_next(batch, &cursor, &record, &ignored) == KMETA_OK)
		if (topics_is_creation(&record) &&
		    kmeta_decode(&p->dialect, &record, &p->fields, &ignored) == KMETA_OK)
			good = kmeta_topics_learn(p->topics, &record, &p->fields);
	return good;
}

static void names_in_log(struct pupil *p, const char *path,
                         const struct kmeta_source_options *options, struct job *job)
{
	struct kmeta_source *source = NULL;
	struct kmeta_batch batch;
	struct kmeta_finding ignored; /* skip damage; the comparison reports failures */
	enum kmeta_status status = kmeta_source_open(&source, path, options, &ignored);

	while ((status == KMETA_OK || status == KMETA_DAMAGED) && !job_should_stop(job)) {
		status = kmeta_source_next(source, &batch, &ignored);
		if (status == KMETA_OK && !names_in_batch(p, &batch))
			break;
	}
	kmeta_source_close(source);
}

struct kmeta_topics *names_read(const char *path, int64_t from, const struct kmeta_point *until,
                                struct job *job)
{
	const struct kmeta_range offsets = { from, INT64_MAX };
	const struct kmeta_source_options whole = { .size = sizeof(whole) };
	const struct kmeta_source_options part = { .size = sizeof(part),
		                                   .offsets = &offsets,
		                                   .until = until };
	struct kmeta_finding ignored; /* without a checkpoint the log has all names */
	struct pupil p = { .topics = kmeta_topics_new() };
	char *checkpoint = NULL;
	int64_t end_offset;

	if (!p.topics || !kmeta_dialect_init(&p.dialect, NULL))
		return p.topics;
	if (!path_is_directory(path))
		names_learn_at_start(&(struct names){ .topics = p.topics,
		                                      .dialect = &p.dialect,
		                                      .limit = INT64_MAX },
		                     path);
	if (!from && kmeta_newest_checkpoint(path, INT64_MAX, &checkpoint, &end_offset, &ignored) ==
	                     KMETA_OK)
		names_in_log(&p, checkpoint, &whole, job);
	names_in_log(&p, path, &part, job);
	free(checkpoint);
	kmeta_fields_release(&p.fields);
	return p.topics;
}

const struct kmeta_topics *names_for(const struct kmeta_fields *fields,
                                     const struct kmeta_topics *these,
                                     const struct kmeta_topics *others)
{
	for (size_t i = 0; these && i < fields->count; i++)
		if (fields->at[i].schema->role == KMETA_ROLE_TOPIC_ID &&
		    fields->at[i].value.bytes.size == ID_SIZE &&
		    kmeta_topics_name(these, fields->at[i].value.bytes.data).data)
			return these;
	return others;
}
