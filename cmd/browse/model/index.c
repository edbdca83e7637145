/* SPDX-License-Identifier: Apache-2.0 */
/* index.c: the timeline of the log, read in the background, and the matches in each stretch. */
#include "index.h"

#include <stdlib.h>
#include <string.h>

#include "../../common/memory_limit.h"
#include "cluster/state/load.h"
#include "cluster/timeline/timeline.h"
#include "core/base/finding.h"

/* For the copies of the state near earlier places of the cursor: half of the default. */
enum { STATES_MEMORY = 32 << 20 };

struct index *index_new(const struct kmeta_pages *pages, const char *address, const char *dialect,
                        struct kmeta_finding *why)
{
	const struct kmeta_timeline_options options = { .size = sizeof(options),
		                                        .memory = STATES_MEMORY,
		                                        .dialect = dialect,
		                                        .load_flags =
		                                                KMETA_LOAD_REWIND | LOAD_PARTIAL };
	struct index *index = calloc(1, sizeof(*index));

	finding_memory(why);
	if (!index)
		return NULL;
	pthread_mutex_init(&index->lock, NULL);
	index->address = strdup(address);
	if (index->address &&
	    kmeta_timeline_open(&index->timeline, pages, &options, why) == KMETA_OK)
		return index;
	index_free(index);
	return NULL;
}

void index_free(struct index *index)
{
	if (!index)
		return;
	job_stop(&index->job);
	kmeta_timeline_close(index->timeline);
	pthread_mutex_destroy(&index->lock);
	free(index->address);
	for (size_t of = 0; of < MATCHES_KINDS; of++)
		free(index->matches[of].at);
	free(index);
}

/* ---- the scan ---- */

static void scan(struct job *job, void *context)
{
	struct index *index = context;
	struct kmeta_finding why = { 0 }; /* without a scan, finding places only takes longer */

	if (kmeta_timeline_scan(index->timeline, job_goes_on, job, &why) != KMETA_OK)
		memory_limit_take_message(why.message);
}

bool index_start(struct index *index, int wake)
{
	return job_start(&index->job, "indexing", scan, index, wake);
}

bool index_renew(struct index *index, const struct kmeta_pages *pages, bool replaced, int wake)
{
	job_stop(&index->job);
	if (!kmeta_timeline_renew(index->timeline, pages, replaced))
		return false;
	/* The scan begins with the last stretch, which may have grown. */
	for (enum matches_of of = 0; of < MATCHES_KINDS; of++)
		if (replaced)
			index_clear_matches(index, of);
		else
			index_set_matches(index, of, kmeta_timeline_count(index->timeline),
			                  NOT_COUNTED);
	return index_start(index, wake);
}

int64_t index_offset_before(struct index *index, size_t number)
{
	struct kmeta_stretch last;

	while (number > 0 && kmeta_timeline_stretch(index->timeline, --number, &last))
		if (last.last_offset >= 0)
			return last.last_offset;
	return -1;
}

int64_t index_last_offset(struct index *index)
{
	return index_offset_before(index, kmeta_timeline_count(index->timeline));
}

int64_t index_idle_from(const struct index *index)
{
	return index->timeline->idle_from;
}

/* ---- matches ---- */

int32_t index_matches(struct index *index, enum matches_of of, size_t number)
{
	int32_t count = NOT_COUNTED;

	pthread_mutex_lock(&index->lock);
	if (number < index->matches[of].count)
		count = index->matches[of].at[number];
	pthread_mutex_unlock(&index->lock);
	return count;
}

/* If memory runs out, the stretch stays unknown and is filtered again when it is shown. */
void index_set_matches(struct index *index, enum matches_of of, size_t number, int32_t count)
{
	struct matches *matches = &index->matches[of];

	pthread_mutex_lock(&index->lock);
	if (number >= matches->count) {
		const size_t room = (number + 1) * 2;
		int32_t *at = realloc(matches->at, room * sizeof(*at));

		matches->at = at ? at : matches->at;
		while (at && matches->count < room)
			at[matches->count++] = NOT_COUNTED;
	}
	if (number < matches->count)
		matches->at[number] = count;
	pthread_mutex_unlock(&index->lock);
}

void index_clear_matches(struct index *index, enum matches_of of)
{
	pthread_mutex_lock(&index->lock);
	index->matches[of].count = 0;
	pthread_mutex_unlock(&index->lock);
}

bool index_sum_matches(struct index *index, enum matches_of of, size_t end, int64_t *sum)
{
	bool is_whole = true;

	*sum = 0;
	for (size_t number = 0; number < end; number++) {
		const int32_t count = index_matches(index, of, number);

		is_whole &= count != NOT_COUNTED;
		*sum += count > 0 ? count : 0;
	}
	return is_whole;
}
