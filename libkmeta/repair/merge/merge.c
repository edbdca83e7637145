/* SPDX-License-Identifier: Apache-2.0 */
/* merge.c: runs the steps of a merge, sums up what is lost, and reads the merged log. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "cluster/events/events.h"
#include "cluster/problems/since_load.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/options.h"
#include "core/base/search.h"
#include "diagnose/quorum/history.h"
#include "repair/merge/copy.h"
#include "repair/merge/merge_disks.h"

enum { DOUBTS_KEPT = 100 };

/* ---- the copies ---- */

static int by_node_and_path(const void *a, const void *b)
{
	const struct copy *x = a, *y = b;

	return order_by(x->facts->node.id, y->facts->node.id, strcmp(x->path, y->path));
}

static enum kmeta_status list_copies(struct kmeta_merge *m, const char *const *paths,
                                     struct disk_list disks, struct kmeta_finding *why)
{
	const size_t count = disks.count;

	m->facts = calloc(count + 1, sizeof(*m->facts));
	m->copies = calloc(count + 1, sizeof(*m->copies));
	if (!m->facts || !m->copies)
		return finding_memory(why);
	for (m->count = 0; m->count < count; m->count++) {
		struct copy *c = &m->copies[m->count];
		const struct disk *disk = disks.at[m->count];

		*c = (struct copy){ .facts = &m->facts[m->count],
			            .path = paths ? paths[m->count] : disk->info.address,
			            .number = m->count,
			            .is_inexact = disk->text.inexact > 0,
			            .is_running = disk->is_running,
			            .listed = { -1, -1 } };
		*c->facts = (struct kmeta_merge_copy){ .node = disk->node,
			                               .first = -1,
			                               .last = -1,
			                               .last_epoch = -1,
			                               .differs_from = -1 };
		m->has_inexact |= c->is_inexact && count > 1;
		if (disk->fault.code == KMETA_SOUND)
			continue;
		*why = disk->fault;
		if (copy_report(m, c, c->path, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	/* All later steps see the copies in this order, so that of the paths cannot matter. */
	qsort(m->copies, count, sizeof(*m->copies), by_node_and_path);
	return KMETA_OK;
}

/* ---- the outcome ---- */

static int by_end_and_epoch(const void *a, const void *b)
{
	const struct kmeta_merge_checkpoint *x = a, *y = b;

	return order_by(x->end_offset, y->end_offset,
	                order_by(x->epoch, y->epoch, strcmp(x->path, y->path)));
}

/* Lists the checkpoints that a state may begin with. The list borrows their paths. */
static void list_starts(struct kmeta_merge *m)
{
	struct logdir_files *starts = &m->splice.checkpoints;
	const struct splice *s = &m->splice;

	for (size_t i = 0; i < m->checkpoints_count; i++) {
		struct kmeta_merge_checkpoint *c = &m->checkpoints[i];
		const struct splice_part *e =
			s->extents + COUNT_UP_TO(s->extents, s->count, end, c->end_offset - 1);

		c->contradicts = e < s->extents + s->count && e->base < c->end_offset &&
		                 (e->end != c->end_offset || e->epoch != c->epoch);
		if (c->contradicts)
			continue;
		m->outcome.newest_checkpoint = c->end_offset;
		if (c->end_offset >= m->outcome.first)
			starts->at[starts->count++] =
				(struct logdir_file){ (char *)c->path, c->end_offset, c->epoch };
	}
}

/* True if a directory shows that the late log had an earlier first state than it has now. */
static bool had_earlier_start(const struct kmeta_merge *m, const struct copy *c)
{
	const struct logdir_files *starts = &m->splice.checkpoints, *own = &c->dir.checkpoints;
	const int64_t first = m->outcome.first;
	const size_t i = COUNT_UP_TO(own->at, own->count, offset, first - 1);

	if (first <= 0 || !c->dir.path)
		return false;
	/* Kafka begins leader-epoch-checkpoint at its oldest checkpoint or segment. */
	return !starts->count || (i < own->count && own->at[i].offset < starts->at[0].offset) ||
	       (c->epochs_count && c->epochs[0].offset > first &&
	        c->epochs[0].offset > c->files[0].named &&
	        c->epochs[0].offset < starts->at[0].offset);
}

/* True if a copy shows that the log went on after "end", or on the branch of a later leader. */
static bool went_on(const struct kmeta_merge *m, const struct copy *c, int64_t end)
{
	const struct copy_file *file = &c->files[c->files_count ? c->files_count - 1 : 0];
	const bool has_batch = c->tail && c->tail->file == file;
	const int64_t tail = has_batch ? piece_end(c->tail) : file->named;
	int64_t unexplained = has_batch            ? file->size - c->tail->end_position
	                      : c->facts->is_mixed ? 0
	                                           : file->size;

	for (const struct piece *p = m->start.next; p; p = p->next) {
		unexplained -= p->base.value >= tail ? p->end_position - p->position : 0;
		if (piece_end(p) == end && c->listed.offset < end &&
		    c->listed.epoch > p->epoch.value)
			return true;
	}
	return (unexplained > 0 && (end <= m->outcome.last + 1 || end <= tail)) ||
	       (tail > end && tail > c->facts->last + 1) || c->listed.offset > end ||
	       c->least_end > end;
}

static void add_gap(struct kmeta_merge *m, int64_t first, int64_t last)
{
	struct kmeta_merged *o = &m->outcome;

	m->splice.gaps[m->splice.gaps_count++] = (struct kmeta_range){ first, last };
	if (last < o->newest_checkpoint)
		o->usable.first = last + 1;
	else
		o->usable.last = MIN(o->usable.last, first - 1);
}

static void list_gaps(struct kmeta_merge *m)
{
	const struct splice *s = &m->splice;
	struct kmeta_merged *o = &m->outcome;
	int64_t end = s->count ? o->first : o->newest_checkpoint;
	bool is_end_lost = false;

	o->usable = (struct kmeta_range){ end, o->last };
	/* The log began with the first segment that any copy has, even if nothing in it is sound. */
	for (const struct copy *c = m->copies; c < m->copies + m->count; c++)
		if (c->files_count && c->files[0].named >= 0)
			end = MIN(end, c->files[0].named);
	for (size_t i = 0; i <= s->count; i++) {
		const int64_t next = i < s->count ? s->extents[i].base : o->newest_checkpoint;

		if (next > end)
			add_gap(m, end, next - 1);
		end = i < s->count ? s->extents[i].end : MAX(next, end);
	}
	for (const struct copy *c = m->copies; c < m->copies + m->count; c++)
		is_end_lost |= c->facts->differs_from < 0 && went_on(m, c, end);
	if (is_end_lost)
		add_gap(m, end, INT64_MAX);
	o->gaps_count = s->gaps_count;
}

static enum kmeta_status sum_up_merge(struct kmeta_merge *m, struct kmeta_finding *why)
{
	struct splice *s = &m->splice;
	struct kmeta_merged *o = &m->outcome;

	s->extents = calloc(m->pieces_count + 1, sizeof(*s->extents));
	s->gaps = calloc(m->pieces_count + 2, sizeof(*s->gaps));
	s->checkpoints.at = calloc(m->checkpoints_count + 1, sizeof(*s->checkpoints.at));
	if (!s->extents || !s->gaps || !s->checkpoints.at || m->doubts.failed)
		return finding_memory(why);
	for (const struct piece *p = m->start.next; p; p = p->next) {
		s->extents[s->count++] = piece_extent(p->first_twin);
		s->bytes += p->end_position - p->position;
	}
	*o = (struct kmeta_merged){ .size = sizeof(*o),
		                    .first = s->count ? s->extents[0].base : -1,
		                    .last = s->count ? s->extents[s->count - 1].end - 1 : -1,
		                    .highest_epoch = s->count ? s->extents[s->count - 1].epoch : 0,
		                    .bytes = s->bytes,
		                    .copies = m->facts,
		                    .copies_count = m->count,
		                    .checkpoints = m->checkpoints,
		                    .checkpoints_count = m->checkpoints_count,
		                    .doubts = m->doubts.at,
		                    .doubts_count = m->doubts.count,
		                    .gaps = s->gaps };
	list_starts(m);
	list_gaps(m);
	for (const struct copy *c = m->copies; c < m->copies + m->count; c++) {
		const int64_t highest = MAX(MAX(c->facts->last_epoch, c->facts->node.leader_epoch),
		                            MAX(c->checkpoint.epoch, c->listed.epoch));

		o->highest_epoch = MAX(o->highest_epoch, (int32_t)highest);
		o->lacks_start |= had_earlier_start(m, c);
	}
	return KMETA_OK;
}

/* ---- the merge ---- */

static enum kmeta_status run_merge(struct kmeta_merge *m, struct kmeta_finding *why)
{
	for (struct copy *c = m->copies; c < m->copies + m->count; c++)
		if (survey_copy(m, c, why) != KMETA_OK) {
			finding_detach(why, c->path);
			why->file = c->path;
			return KMETA_FAILED;
		}
	array_sort(m->checkpoints, m->checkpoints_count, sizeof(*m->checkpoints), by_end_and_epoch);
	if (pieces_cut(m, why) == KMETA_OK && vote_on_pieces(m, why) == KMETA_OK) {
		choose_pieces(m);
		for (struct copy *c = m->copies; c < m->copies + m->count; c++)
			if (survey_end(c, why) != KMETA_OK)
				return KMETA_FAILED;
		return sum_up_merge(m, why);
	}
	finding_detach(why, "");
	return KMETA_FAILED;
}

/* "paths" NULL: borrow those of the disks. */
static enum kmeta_status open_merge(struct kmeta_merge **merge, const char *const *paths,
                                    struct disk_list disks,
                                    const struct kmeta_merge_options *options,
                                    struct kmeta_finding *why)
{
	struct kmeta_merge *m = calloc(1, sizeof(*m));

	if (!m)
		return finding_memory(why);
	m->doubts.limit = DOUBTS_KEPT;
	m->reader.splice = &m->splice;
	if (OPTIONS_TAKE(m->options, options, why) != KMETA_OK ||
	    list_copies(m, paths, disks, why) != KMETA_OK || run_merge(m, why) != KMETA_OK) {
		kmeta_merge_close(m);
		return KMETA_FAILED;
	}
	*merge = m;
	return KMETA_OK;
}

enum kmeta_status merge_disks(struct kmeta_merge **merge, struct disk_list disks,
                              const struct kmeta_merge_options *options, struct kmeta_finding *why)
{
	return open_merge(merge, NULL, disks, options, why);
}

size_t merge_newest_copy(const struct kmeta_merge *m)
{
	return m->newest;
}

bool merge_has_lost_end(const struct kmeta_merge *m)
{
	return m->outcome.gaps_count &&
	       m->outcome.gaps[m->outcome.gaps_count - 1].last == INT64_MAX;
}

bool merge_copy_is_intact(const struct kmeta_merge *m, size_t number)
{
	const struct copy *c = m->copies;

	while (c->number != number)
		c++;
	return c->facts->last >= 0 && c->facts->damage.code == KMETA_SOUND &&
	       c->facts->differs_from < 0 && !c->least_end;
}

static size_t count_intact(const struct kmeta_merge *m, struct disk_list disks,
                           const struct node_set *nodes)
{
	size_t count = 0;

	for (size_t i = 0; i < node_set_count(nodes); i++)
		for (size_t n = 0; n < disks.count; n++)
			if (disks.at[n]->home && disks.at[n]->node.id == node_set_ids(nodes)[i] &&
			    merge_copy_is_intact(m, n)) {
				count++;
				break;
			}
	return count;
}

bool merge_is_final(const struct kmeta_merge *m, struct disk_list disks,
                    const struct node_set *voters, const struct node_set *brokers)
{
	return count_intact(m, disks, voters) > node_set_count(voters) / 2 ||
	       (node_set_count(brokers) &&
	        count_intact(m, disks, brokers) == node_set_count(brokers));
}

static enum kmeta_status check_one_history(const char *const *paths, struct disk_list disks,
                                           struct kmeta_finding *why)
{
	struct histories histories;
	enum kmeta_status status = histories_find(&histories, disks, why);

	for (size_t n = 0; status == KMETA_OK && n < disks.count; n++)
		if (histories.of[n]) {
			status = history_refuse(&histories, disks, n, why);
			why->file = paths[n];
		}
	histories_release(&histories);
	return status;
}

enum kmeta_status kmeta_merge_open(struct kmeta_merge **merge, const char *const *paths,
                                   size_t count, const struct kmeta_merge_options *options,
                                   struct kmeta_finding *why)
{
	struct disk_list disks;
	enum kmeta_status status = disk_list_open(&disks, paths, count, why);

	if (status == KMETA_OK)
		status = check_one_history(paths, disks, why);
	if (status == KMETA_OK)
		status = open_merge(merge, paths, disks, options, why);
	disk_list_release(&disks);
	return status;
}

void kmeta_merge_close(struct kmeta_merge *m)
{
	if (!m)
		return;
	splice_close(&m->reader);
	for (struct copy *c = m->copies; c && c < m->copies + m->count; c++) {
		for (size_t i = 0; i < c->files_count; i++)
			spool_close(&c->files[i].spool);
		logdir_release(&c->dir);
		free(c->files);
		free(c->epochs);
	}
	findings_release(&m->doubts);
	free(m->splice.extents);
	free(m->splice.gaps);
	free(m->splice.checkpoints.at);
	free(m->pieces);
	free(m->sorted);
	free(m->checkpoints);
	free(m->copies);
	free(m->facts);
	free(m);
}

const struct kmeta_merged *kmeta_merge_outcome(const struct kmeta_merge *m)
{
	return &m->outcome;
}

enum kmeta_status kmeta_merge_next(struct kmeta_merge *m, struct kmeta_merge_step *step,
                                   struct kmeta_finding *why)
{
	const enum kmeta_status status = splice_next(&m->reader, &step->batch, why);

	if (status == KMETA_DAMAGED)
		step->gap = m->splice.gaps[m->reader.gap - 1];
	if (status != KMETA_OK)
		return status;
	step->bytes =
		(struct kmeta_bytes){ stream_at(&m->reader.file.stream), (size_t)step->batch.size };
	step->copy = m->splice.extents[m->reader.extent].copy;
	return KMETA_OK;
}

enum kmeta_status kmeta_merge_load(struct kmeta_image **image, const struct kmeta_merge *m,
                                   struct kmeta_point point,
                                   const struct kmeta_load_options *options,
                                   struct kmeta_finding *why)
{
	return since_load(image, "", &m->splice, point, options, why);
}

enum kmeta_status kmeta_merge_story(struct kmeta_story **story, const struct kmeta_merge *m,
                                    const struct kmeta_story_options *options,
                                    struct kmeta_finding *why)
{
	return story_open(story, "", (struct story_source){ .splice = &m->splice }, options, why);
}
