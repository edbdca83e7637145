/* SPDX-License-Identifier: Apache-2.0 */
/* names.c: names of topics that only another log has. */
#include "names.h"

#include <stdlib.h>

#include "core/base/path.h"
#include "core/log/log_walk.h"
#include "core/select/learn_names.h"

enum { ID_SIZE = 16 };

/* The names of removed topics stay known. A topic without a name is printed by its id. */
static void names_in_log(struct kmeta_topics *topics, const char *path,
                         struct kmeta_source_options window, struct job *job)
{
	struct log_walk w = { .path = path, .window = window };
	bool room = true;

	while (room && !job_should_stop(job) && log_walk_batch(&w))
		while (room &&
		       log_walk_decoded(&w, TYPE_BIT(TOPIC) | TYPE_BIT(ACCESS_CONTROL_ENTRY)))
			room = kmeta_topics_learn(topics, &w.record, &w.fields);
	log_walk_close(&w);
}

struct kmeta_topics *names_read(const char *path, int64_t from, const struct kmeta_point *until,
                                struct job *job)
{
	const struct kmeta_range offsets = { from, INT64_MAX };
	const struct kmeta_source_options whole = { 0 },
					  part = { .offsets = &offsets, .until = until };
	struct kmeta_finding ignored; /* without a checkpoint the log has all names */
	struct kmeta_dialect dialect;
	struct names names = { .topics = kmeta_topics_new(),
		               .dialect = &dialect,
		               .limit = INT64_MAX };
	char *checkpoint = NULL;
	int64_t end_offset;

	if (!names.topics || !kmeta_dialect_init(&dialect, NULL))
		return names.topics;
	if (!path_is_directory(path))
		names_learn_at_start(&names, path);
	if (!from && kmeta_newest_checkpoint(path, INT64_MAX, &checkpoint, &end_offset, &ignored) ==
	                     KMETA_OK)
		names_in_log(names.topics, checkpoint, whole, job);
	names_in_log(names.topics, path, part, job);
	free(checkpoint);
	return names.topics;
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
