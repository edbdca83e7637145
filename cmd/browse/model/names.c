/* SPDX-License-Identifier: Apache-2.0 */
/* names.c: names of topics that only another log has. */
#include "names.h"

#include "core/base/path.h"
#include "core/select/learn_names.h"

enum { ID_SIZE = 16 };

static bool goes_on_naming(void *job, int64_t, int64_t)
{
	return !job_should_stop(job);
}

struct kmeta_topics *names_read(const char *path, int64_t from, struct job *job)
{
	struct kmeta_dialect dialect;
	struct names names = { .address = path,
		               .topics = kmeta_topics_new(),
		               .dialect = &dialect,
		               .backwards = true,
		               .progress = goes_on_naming,
		               .context = job,
		               .due = from };

	if (!names.topics || !kmeta_dialect_init(&dialect, NULL))
		return names.topics;
	if (from && path_is_directory(path))
		names_learn_log(&names, path, (struct kmeta_range){ from, INT64_MAX });
	else
		names_learn(&names, INT64_MAX);
	names_close(&names);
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
