/* SPDX-License-Identifier: Apache-2.0 */
/* nameless.c: rules out that records without a known topic name are about the topics of a filter. */
#include "cluster/state/nameless.h"

#include <stdlib.h>

#include "cluster/state/load.h"
#include "cluster/state/query.h"
#include "core/base/path.h"
#include "core/select/run_names.h"

/* NULL: the state is unknown. */
static struct kmeta_image *topics_at(const char *path, int64_t offset,
                                     const struct kmeta_load_options *options)
{
	struct kmeta_finding ignored; /* then the records stay unknown */
	struct kmeta_image *image = nullptr;

	return load_image(&image, path, point_at_offset(offset), options,
	                  (struct load_extras){ .chosen = &no_partitions }, &ignored) == KMETA_OK
	               ? image
	               : nullptr;
}

static bool has_same_topics(const struct topic_words *words, const struct kmeta_image *first,
                            const struct kmeta_image *last)
{
	for (size_t i = 0; first && last && i < words->count; i++) {
		const struct topic *topic = image_topic_of_word(first, words->at[i]);

		if (!topic || !image_topic(last, topic->id))
			return false;
	}
	return first && last;
}

bool nameless_are_others(const struct kmeta_filter *filter, const char *path, const char *dialect,
                         kmeta_progress *progress, void *context)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .partial = true,
		                                    .dialect = dialect,
		                                    .progress = progress,
		                                    .context = context,
		                                    .flags = KMETA_LOAD_REWIND };
	const struct topic_words *words = &filter->topics;
	struct kmeta_image *first = nullptr, *last = nullptr;
	bool are_others = words->count && filter->tally->only_id &&
	                  filter->tally->first_only_id >= 0 && !path_is_read_once(path);
	char *log;

	for (size_t i = 0; i < words->count; i++)
		are_others &= !words->at[i]->is_glob;
	log = are_others ? names_whole_log(path) : nullptr;
	if (log)
		first = topics_at(log, filter->tally->first_only_id, &options);
	if (has_same_topics(words, first, first))
		last = topics_at(log, filter->tally->last_only_id, &options);
	are_others = has_same_topics(words, first, last);
	kmeta_image_free(first);
	kmeta_image_free(last);
	free(log);
	return are_others;
}
