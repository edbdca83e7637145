/* SPDX-License-Identifier: Apache-2.0 */
/* history.c: decides which logs belong together. */
#include "diagnose/quorum/history.h"

#include <stdlib.h>

#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/base/quote.h"
#include "core/base/search.h"
#include "core/log/source.h"
#include "core/print/forms.h"

/* Only evidence parts two logs. So damage, which hides evidence, never does. */
enum relation { RELATED, UNKNOWN_RELATION, UNRELATED };

/* ---- batches ---- */

enum { SAMPLE = 8 };

struct sampled_log {
	struct kmeta_source *source;
	struct kmeta_batch batch;
	struct kmeta_seam seam;
	bool has_batch, has_data;
};

/* The first batches at offsets that both logs have. */
struct sample {
	struct sampled_log logs[2];
	int64_t first_offset;
	int compared, same;
	bool begins_alike, is_one_epoch;
	bool is_inexact; /* one is a text that cannot reproduce its checksums */
};

static void next_sampled(struct sampled_log *log)
{
	struct kmeta_finding ignored; /* other checks report damage */
	enum kmeta_status status;

	do
		status = kmeta_source_next(log->source, &log->batch, &ignored);
	while (status == KMETA_DAMAGED ||
	       (status == KMETA_OK &&
	        kmeta_seam_take(&log->seam, &log->batch) == KMETA_SIDE_CHECKPOINT));
	log->has_batch = status == KMETA_OK;
}

static void open_sampled(struct sampled_log *log, const struct disk *disk, int64_t from)
{
	const struct kmeta_range offsets = { from, INT64_MAX };
	const struct kmeta_source_options options = { .size = sizeof(options),
		                                      .offsets = from > 0 ? &offsets : NULL };
	struct kmeta_finding ignored; /* then there is no evidence */

	if ((!disk->is_directory || disk->files.segments.count) &&
	    source_open(&log->source, disk->info.address, &options, &ignored) == KMETA_OK)
		next_sampled(log);
}

static void compare_sampled(struct sample *s)
{
	const struct kmeta_batch *a = &s->logs[0].batch, *b = &s->logs[1].batch;
	const bool is_same = s->is_inexact ? a->base_timestamp == b->base_timestamp
	                                   : a->crc == b->crc && a->size == b->size;

	if (!s->compared++) {
		s->first_offset = a->base_offset;
		s->begins_alike = is_same;
		s->is_one_epoch = a->epoch == b->epoch;
	}
	s->same += is_same;
}

static int64_t first_named_offset(const struct disk *disk)
{
	return disk->files.segments.count ? disk->files.segments.at[0].offset : 0;
}

static void take_sample(struct sample *s, const struct disk *a, const struct disk *b)
{
	struct sampled_log *logs = s->logs;

	open_sampled(&logs[0], a, first_named_offset(b));
	open_sampled(&logs[1], b, first_named_offset(a));
	while (logs[0].has_batch && logs[1].has_batch && s->compared < SAMPLE && !s->begins_alike) {
		const int order = order_by(logs[0].batch.base_offset, logs[1].batch.base_offset, 0);

		if (!order)
			compare_sampled(s);
		for (int side = 0; side < 2; side++) {
			logs[side].has_data |= !(logs[side].batch.attributes & KMETA_BATCH_CONTROL);
			if (side ? order >= 0 : order <= 0)
				next_sampled(&logs[side]);
		}
	}
	kmeta_source_close(logs[0].source);
	kmeta_source_close(logs[1].source);
}

/* Two idle leaders may write one equal batch in the same millisecond, but hardly two. */
static bool shares_batches(const struct sample *s)
{
	return s->begins_alike || s->same > 1;
}

/* ---- states ---- */

static bool shares_topic(const struct disk *a, const struct disk *b)
{
	for (size_t at = 0; at < a->topic_ids.size; at += 16)
		if (disk_has_topic(b, (const uint8_t *)a->topic_ids.at + at))
			return true;
	return false;
}

static bool is_known_whole(const struct disk *d)
{
	return d->info.has_state && !d->info.damage[0];
}

/* In one history, epochs and times rise with the offsets. */
static bool ends_before_and_after(const struct disk *low, const struct disk *high)
{
	enum { CLOCK_SKEW = 60000 };

	return low->info.end_offset < high->info.start_offset &&
	       (kmeta_info_compare(&low->info, &high->info) > 0 ||
	        (high->first_time > 0 && low->info.last_time > high->first_time + CLOCK_SKEW));
}

/* A controller writes data only after its first batch is committed, and then every leader has that. */
static enum relation relation_of_strangers(const struct disk *a, const struct disk *b,
                                           const struct sample *s)
{
	const bool is_a_older = kmeta_info_compare(&a->info, &b->info) < 0;
	const struct disk *older = is_a_older ? a : b;

	if (s->compared && !s->first_offset && (s->is_one_epoch || s->logs[!is_a_older].has_data))
		return UNRELATED;
	if (shares_topic(a, b))
		return RELATED;
	if (!is_known_whole(a) || !is_known_whole(b))
		return UNKNOWN_RELATION;
	return older->topic_ids.size || (s->compared && s->is_one_epoch) ||
	                       ends_before_and_after(a, b) || ends_before_and_after(b, a)
	               ? UNRELATED
	               : UNKNOWN_RELATION;
}

/* ---- groups ---- */

struct grouping {
	struct disk_list disks;
	size_t *of;     /* the first disk of each one's group */
	bool *is_apart; /* for each pair */
	struct kmeta_finding *why;
};

bool history_has_other_id(const struct disk *a, const struct disk *b)
{
	return *a->node.cluster_id && *b->node.cluster_id &&
	       strcmp(a->node.cluster_id, b->node.cluster_id) != 0;
}

/* What cannot be read is no evidence, and its reader reports it. False: out of memory. */
static bool read_for_evidence(const struct grouping *g, size_t n, unsigned parts)
{
	return path_is_read_once(g->disks.at[n]->info.address) ||
	       disk_read(g->disks.at[n], parts, NULL, NULL, g->why) == KMETA_OK ||
	       g->why->code != KMETA_OUT_OF_MEMORY;
}

static bool are_groups_apart(const struct grouping *g, size_t x, size_t y, bool by_ids_alone)
{
	for (size_t a = 0; a < g->disks.count; a++)
		for (size_t b = 0; g->of[a] == x && b < g->disks.count; b++)
			if (g->of[b] == y &&
			    (history_has_other_id(g->disks.at[a], g->disks.at[b]) ||
			     (!by_ids_alone && g->is_apart[a * g->disks.count + b])))
				return true;
	return false;
}

static void join_groups(const struct grouping *g, size_t x, size_t y)
{
	for (size_t n = 0; n < g->disks.count; n++)
		if (g->of[n] == (x > y ? x : y))
			g->of[n] = x < y ? x : y;
}

static bool is_comparable(const struct disk *disk)
{
	return disk_has_records(disk) && !disk->text.excerpt_line &&
	       !path_is_read_once(disk->info.address);
}

/* False: out of memory. */
static bool relate_pair(const struct grouping *g, size_t a, size_t b, bool by_states)
{
	struct disk *const *disks = g->disks.at;
	struct sample sample = { .is_inexact =
		                         disks[a]->text.unchecked || disks[b]->text.unchecked };
	enum relation relation = UNKNOWN_RELATION;

	if (g->of[a] == g->of[b] || !is_comparable(disks[a]) || !is_comparable(disks[b]) ||
	    are_groups_apart(g, g->of[a], g->of[b], true))
		return true;
	take_sample(&sample, disks[a], disks[b]);
	if (shares_batches(&sample))
		relation = RELATED;
	else if (by_states &&
	         !(read_for_evidence(g, a, DISK_LOG) && read_for_evidence(g, b, DISK_LOG)))
		return false;
	else if (by_states)
		relation = relation_of_strangers(disks[a], disks[b], &sample);
	if (relation == RELATED)
		join_groups(g, g->of[a], g->of[b]);
	g->is_apart[a * g->disks.count + b] = g->is_apart[b * g->disks.count + a] =
		relation == UNRELATED;
	return true;
}

/* A third log may join two that have no offset in common, so states are read only after all batches. */
static bool group_logs(const struct grouping *g)
{
	const size_t count = g->disks.count;

	for (int by_states = 0; by_states < 2; by_states++)
		for (size_t b = 1; b < count; b++)
			for (size_t a = 0; a < b; a++)
				if (!relate_pair(g, a, b, by_states))
					return false;
	for (size_t y = 1; y < count; y++)
		for (size_t x = 0; x < y && g->of[y] == y; x++)
			if (g->of[x] == x &&
			    disk_has_records(g->disks.at[x]) == disk_has_records(g->disks.at[y]) &&
			    !are_groups_apart(g, x, y, false))
				join_groups(g, x, y);
	return true;
}

/* ---- what each holds ---- */

static size_t count_fitting(struct disk_list disks, const struct disk *log)
{
	size_t count = 0;

	for (size_t n = 0; n < disks.count; n++)
		for (size_t i = 0; i < disks.at[n]->folders.count; i++)
			count += disks.at[n]->folders.at[i].has_id &&
			         disk_has_topic(log, disks.at[n]->folders.at[i].topic_id);
	return count;
}

static struct history sum_up_group(const struct grouping *g, size_t first)
{
	struct history h = { .newest = first };

	for (size_t n = first; n < g->disks.count; n++) {
		const struct disk *disk = g->disks.at[n];

		if (g->of[n] != first)
			continue;
		h.disks++;
		h.logs += disk_has_records(disk);
		if (kmeta_info_compare(&disk->info, &g->disks.at[h.newest]->info) > 0)
			h.newest = n;
	}
	h.fitting = count_fitting(g->disks, g->disks.at[h.newest]);
	return h;
}

static bool holds_more(struct disk_list disks, const struct history *a, const struct history *b)
{
	const struct disk *x = disks.at[a->newest], *y = disks.at[b->newest];
	const size_t measures[][2] = { { a->fitting, b->fitting },
		                       { x->info.topics, y->info.topics },
		                       { x->credentials + x->acls, y->credentials + y->acls },
		                       { a->logs, b->logs },
		                       { a->disks, b->disks } };

	for (size_t m = 0; m < sizeof(measures) / sizeof(measures[0]); m++)
		if (measures[m][0] != measures[m][1])
			return measures[m][0] > measures[m][1];
	return false;
}

static void list_histories(struct histories *h, const struct grouping *g)
{
	h->count = 0;
	for (size_t first = 0; first < g->disks.count; first++) {
		struct history one;
		size_t at = h->count;

		if (g->of[first] != first)
			continue;
		one = sum_up_group(g, first);
		for (; at && holds_more(g->disks, &one, &h->at[at - 1]); at--)
			h->at[at] = h->at[at - 1];
		h->at[at] = one;
		h->count++;
	}
}

/* An empty disk goes with the first history that has its cluster id. */
static void join_empty_disks(struct histories *h, const struct grouping *g)
{
	for (size_t e = 0; e < h->count; e++)
		for (size_t n = 0; !h->at[e].logs && n < h->count; n++)
			if (h->at[n].logs && !are_groups_apart(g, g->of[h->at[n].newest],
			                                       g->of[h->at[e].newest], true)) {
				join_groups(g, g->of[h->at[n].newest], g->of[h->at[e].newest]);
				break;
			}
	list_histories(h, g);
}

size_t histories_with_logs(const struct histories *h)
{
	size_t count = 0;

	for (size_t n = 0; n < h->count; n++)
		count += h->at[n].logs > 0;
	return count;
}

static bool read_holdings(struct histories *h, const struct grouping *g)
{
	h->partitions = 0;
	for (size_t n = 0; n < g->disks.count; n++) {
		if (!read_for_evidence(g, n, DISK_LOG) || !read_for_evidence(g, n, DISK_FOLDERS))
			return false;
		h->partitions += g->disks.at[n]->folders.count;
	}
	list_histories(h, g);
	return true;
}

static bool find_histories(struct histories *h, const struct grouping *g)
{
	for (size_t n = 0; n < g->disks.count; n++)
		g->of[n] = n;
	if (!group_logs(g))
		return false;
	list_histories(h, g);
	if (histories_with_logs(h) > 1 && !read_holdings(h, g))
		return false;
	join_empty_disks(h, g);
	if (h->count > 1 && !read_holdings(h, g))
		return false;
	for (size_t number = 0; number < h->count; number++)
		for (size_t n = 0; n < g->disks.count; n++)
			if (g->of[n] == g->of[h->at[number].newest])
				h->of[n] = number;
	return true;
}

enum kmeta_status histories_find(struct histories *h, struct disk_list disks,
                                 struct kmeta_finding *why)
{
	const struct grouping g = { .disks = disks,
		                    .of = array_new(disks.count, sizeof(*g.of)),
		                    .is_apart = array_new(disks.count * disks.count, sizeof(bool)),
		                    .why = why };
	bool room;

	*h = (struct histories){ .at = array_new(disks.count, sizeof(*h->at)),
		                 .of = array_new(disks.count, sizeof(*h->of)) };
	room = h->at && h->of && g.of && g.is_apart && find_histories(h, &g);
	free(g.of);
	free(g.is_apart);
	return room ? KMETA_OK : finding_memory(why);
}

void histories_release(struct histories *h)
{
	free(h->at);
	free(h->of);
	*h = (struct histories){ 0 };
}

/* ---- words ---- */

bool history_has_content(const struct histories *h, struct disk_list disks, size_t number)
{
	const struct disk *newest = disks.at[h->at[number].newest];

	return h->at[number].logs && (newest->info.topics || newest->credentials || newest->acls ||
	                              !is_known_whole(newest));
}

bool history_may_join(const struct histories *h, struct disk_list disks, size_t number, size_t disk)
{
	return h->of[disk] != number && !history_has_content(h, disks, h->of[disk]) &&
	       !history_has_other_id(disks.at[disk], disks.at[h->at[number].newest]);
}

static void put_time_span(struct kmeta_buffer *out, const struct disk *disk, unsigned flags)
{
	if (disk->first_time < 0)
		return;
	buffer_format(out, ", from %s", form_time(disk->first_time, flags).at);
	if (disk->info.last_time >= 0)
		buffer_format(out, " to %s", form_time(disk->info.last_time, flags).at);
}

static void put_history(struct kmeta_buffer *out, const struct histories *h, struct disk_list disks,
                        size_t number, unsigned flags)
{
	const struct disk *newest = disks.at[h->at[number].newest];
	const char *between = "";

	for (size_t n = 0; n < disks.count; n++)
		if (h->of[n] == number && disk_has_records(disks.at[n])) {
			buffer_text(out, between);
			quote_name(out, disks.at[n]->info.address);
			between = ", ";
		}
	buffer_text(out, is_known_whole(newest) ? ": " : ": the readable part has ");
	names_put_count(out, (int64_t)newest->info.topics, "topic", "topics");
	buffer_format(out, ", %s, %s",
	              form_count((int64_t)newest->credentials, "SCRAM credential").at,
	              form_count((int64_t)newest->acls, "ACL").at);
	put_time_span(out, newest, flags);
	if (h->partitions)
		buffer_format(out, "; matches %zu of the %zu partitions on disk",
		              h->at[number].fitting, h->partitions);
}

void histories_put(struct kmeta_buffer *out, const struct histories *h, struct disk_list disks,
                   unsigned flags)
{
	for (size_t number = 0;
	     histories_with_logs(h) > 1 && number < h->count && h->at[number].logs; number++) {
		buffer_format(out, "log %zu, in ", number + 1);
		put_history(out, h, disks, number, flags);
		buffer_char(out, '\n');
	}
}

enum kmeta_status history_refuse_id(const struct disk *own, const struct disk *other,
                                    struct kmeta_finding *why)
{
	return finding_refuse(why, KMETA_OTHER_CLUSTER, own->info.address,
	                      "this node belongs to another cluster: cluster.id is %s here, but "
	                      "%s in %s",
	                      own->node.cluster_id, other->node.cluster_id, other->info.address);
}

enum kmeta_status history_refuse(const struct histories *h, struct disk_list disks, size_t disk,
                                 struct kmeta_finding *why)
{
	for (size_t n = 0; n < disks.count; n++)
		if (!h->of[n] && history_has_other_id(disks.at[disk], disks.at[n]))
			return history_refuse_id(disks.at[disk], disks.at[n], why);
	return finding_refuse(
		why, KMETA_OTHER_CLUSTER, disks.at[disk]->info.address,
		"this log shares no history with %s: the node was reformatted, or belongs to "
		"another cluster",
		quoted_name(disks.at[h->at[0].newest]->info.address).at);
}
