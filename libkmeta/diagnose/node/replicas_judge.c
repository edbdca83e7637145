/* SPDX-License-Identifier: Apache-2.0 */
/* replicas_judge.c: decides which topic has each name, and which of its folders are used. */
#include "cluster/state/settings.h"
#include "core/log/log_walk.h"
#include "core/print/scalar.h"
#include "core/record/batch.h"
#include "core/record/decode.h"
#include "diagnose/node/replicas.h"

/* ---- the past that the logs show ---- */

static void take_past_record(struct replicas *r, const struct kmeta_fields *fields)
{
	if (fields->schema->type == KMETA_REMOVE_TOPIC_RECORD)
		byte_set_add(&r->removed, fields_bytes(fields, "topicId"));
	else if (bytes_are(fields_bytes(fields, "name"), POLICY_SETTING) &&
	         bytes_find(fields_bytes(fields, "value"), "compact"))
		byte_set_add(&r->compacted, fields_bytes(fields, "resourceName"));
}

/* After a read error, the fate of a topic stays unknown. */
static void read_past_of(struct replicas *r, const struct disk *log, int64_t state_end)
{
	struct log_walk w = { .path = log->info.address };
	struct kmeta_finding why;
	int64_t next = 0;

	while (log->files.segments.count && log_walk_batch(&w)) {
		next = w.batch.base_offset == next || (!next && batch_is_start(&w.batch))
		               ? offset_after(w.batch.last_offset)
		               : -1;
		while (log_walk_decoded(&w, TYPE_BIT(REMOVE_TOPIC) | TYPE_BIT(CONFIG)))
			take_past_record(r, &w.fields);
	}
	r->has_all_history |= w.status == KMETA_END && next > 0 && next >= state_end;
	r->removed.failed |=
		log_walk_close(&w, &why) != KMETA_OK && why.code == KMETA_OUT_OF_MEMORY;
}

/* A node that was away still has the topics whose removal the others have dropped with their old segments. */
static void take_older_topics(struct replicas *r, struct disk_list logs)
{
	struct kmeta_finding why;
	int64_t start = 0;

	FOR_EACH_DISK (log, logs) {
		if (log->is_directory && disk_read(log, DISK_LOG, NULL, NULL, &why) != KMETA_OK)
			r->removed.failed |= why.code == KMETA_OUT_OF_MEMORY;
		if (log->info.has_state && log->info.start_offset > start)
			start = log->info.start_offset;
	}
	for (size_t n = 0; n < logs.count; n++) {
		const struct kmeta_bytes ids = kmeta_buffer_bytes(&logs.at[n]->topic_ids);

		for (size_t at = 0; logs.at[n]->info.end_offset < start && at < ids.size;
		     at += IMAGE_ID)
			byte_set_add(&r->removed, (struct kmeta_bytes){ ids.data + at, IMAGE_ID });
	}
}

/* ---- which topic has a name ---- */

enum { MOST_NAMESAKES = 8 };

/* One of the topics that have had a name. */
struct namesake {
	uint8_t id[IMAGE_ID];
	int64_t lead; /* of this spelling of the id, in a majority vote */
	enum topic_fate fate;
	bool is_written;  /* a folder that is in use has had records */
	bool has_records; /* any folder has */
	bool is_deleted;
	bool is_named; /* by its id */
	int64_t in_use, bytes;
};

struct judging {
	struct replicas *r;
	const struct kmeta_image *image;
	enum state_trust trust;
	struct disk_list logs;
	size_t first, end;         /* the folders with the current name */
	const struct topic *topic; /* that the state has under it; may be NULL */
	struct namesake namesakes[MOST_NAMESAKES];
	size_t count;
	struct topic_storage storage; /* of the current partition */
};

/* Ids are random, so one that differs in two bytes at most was damaged in its file. */
static bool is_same_topic(const uint8_t *a, const uint8_t *b)
{
	size_t differing = 0;

	for (size_t i = 0; i < IMAGE_ID; i++)
		differing += a[i] != b[i];
	return differing <= 2;
}

static struct namesake *find_namesake(struct judging *j, const uint8_t *id)
{
	for (size_t n = 0; n < j->count; n++)
		if (!memcmp(j->namesakes[n].id, id, IMAGE_ID))
			return &j->namesakes[n];
	for (size_t n = 0; j->trust != STATE_EXACT && n < j->count; n++)
		if (is_same_topic(j->namesakes[n].id, id) &&
		    !byte_set_has(&j->r->removed, (struct kmeta_bytes){ id, IMAGE_ID }))
			return &j->namesakes[n];
	return NULL;
}

static struct namesake *add_namesake(struct judging *j, const uint8_t *id)
{
	struct namesake *added = j->count < MOST_NAMESAKES ? &j->namesakes[j->count++] : NULL;

	if (!added)
		return NULL;
	*added = (struct namesake){ .fate = TOPIC_UNKNOWN };
	memcpy(added->id, id, IMAGE_ID);
	return added;
}

static void count_folder(struct namesake *n, const struct replica *replica)
{
	const struct folder *folder = replica->folder;
	const bool is_in_use = folder->parts.suffix == KMETA_STRAY_NONE;

	n->in_use += is_in_use;
	n->is_written |= is_in_use && folder->tail.offset > 0;
	n->has_records |= folder_has_records(folder);
	n->bytes += folder->tail.bytes;
}

static void vote_with_folder(struct judging *j, const struct replica *replica)
{
	const struct folder *folder = replica->folder;
	struct namesake *n = find_namesake(j, folder->topic_id);

	n = n ? n : add_namesake(j, folder->topic_id);
	if (!n)
		return;
	n->lead += memcmp(n->id, folder->topic_id, IMAGE_ID) == 0 ? 1 : -1;
	if (n->lead < 0) {
		memcpy(n->id, folder->topic_id, IMAGE_ID);
		n->lead = 1;
	}
	count_folder(n, replica);
}

/* Folders from before release 2.8 have no id. Every run must make up the same one for them. */
static void make_up_namesake(struct judging *j)
{
	const struct replica *first = &j->r->at[j->first];
	const struct kmeta_bytes name = first->topic;
	const char *cluster = first->disk->node.cluster_id;
	struct namesake *n;
	uint8_t id[IMAGE_ID];

	for (size_t i = 0; i < IMAGE_ID; i++)
		id[i] = (uint8_t)table_hash(table_hash(i, cluster, strlen(cluster)), name.data,
		                            name.size);
	/* Kafka's own ids never begin with a dash. */
	id[0] &= 0x7f;
	n = add_namesake(j, id);
	for (size_t i = j->first; i < j->end; i++)
		if (!j->r->at[i].is_copy)
			count_folder(n, &j->r->at[i]);
	j->count -= !n->has_records;
}

static bool are_all_replicas_shown(const struct judging *j)
{
	FOR_EACH_PARTITION (partition, j->topic)
		if (!replicas_are_shown(j->r, partition))
			return false;
	return true;
}

static void read_past(const struct judging *j)
{
	if (j->r->has_read_past || j->trust == STATE_EXACT)
		return;
	FOR_EACH_DISK (log, j->logs)
		read_past_of(j->r, log, j->image->moment.end_offset);
	take_older_topics(j->r, j->logs);
	j->r->has_read_past = true;
}

static enum topic_fate find_fate(struct judging *j, const uint8_t *id)
{
	const struct replicas *r = j->r;

	read_past(j);
	if (byte_set_has(&r->removed, (struct kmeta_bytes){ id, IMAGE_ID }))
		return TOPIC_DELETED;
	return r->has_all_history ? TOPIC_LOST : TOPIC_UNKNOWN;
}

static void list_namesakes(struct judging *j)
{
	j->count = 0;
	if (j->topic) {
		add_namesake(j, j->topic->id)->fate = TOPIC_KNOWN;
		j->namesakes->lead = INT64_MAX / 2;
	}
	for (size_t i = j->first; i < j->end; i++)
		if (j->r->at[i].folder->has_id && !j->r->at[i].is_copy)
			vote_with_folder(j, &j->r->at[i]);
	if (!j->count)
		make_up_namesake(j);
	for (struct namesake *n = j->namesakes; n < j->namesakes + j->count; n++) {
		char id[UUID_TEXT + 1];

		*uuid_print(id, n->id) = '\0';
		n->is_named = byte_set_has(&j->r->named, bytes_of(id));
		if (n->fate == TOPIC_KNOWN)
			continue;
		n->fate = find_fate(j, n->id);
		n->is_deleted = n->fate == TOPIC_DELETED;
		if (j->topic && n->fate == TOPIC_LOST && n->is_written)
			j->namesakes->is_deleted = true;
	}
	/* A disk that was not given may have its records. */
	if (j->topic && j->count > 1 && !are_all_replicas_shown(j))
		j->namesakes->is_written = j->namesakes->has_records = true;
}

static bool may_have_name(const struct judging *j, const struct namesake *n)
{
	if (n->fate == TOPIC_KNOWN || j->trust == STATE_EXACT)
		return n->fate == TOPIC_KNOWN;
	if (n->is_named || byte_set_has(&j->r->named, j->r->at[j->first].topic))
		return true;
	return !n->is_deleted &&
	       (n->fate == TOPIC_LOST || n->is_written || j->trust == STATE_DOUBTED);
}

/* True if it may be the topic that the cluster had last. */
static bool may_be_live(const struct namesake *n)
{
	return !n->is_deleted && (n->is_written || (n->fate == TOPIC_KNOWN && n->in_use));
}

/* A producer gives a batch any time that it likes, so times decide nothing. */
static bool has_better_claim(const struct namesake *a, const struct namesake *b)
{
	const int64_t claims[][2] = { { a->is_named, b->is_named },
		                      { a->is_written && !a->is_deleted,
		                        b->is_written && !b->is_deleted },
		                      { a->has_records, b->has_records },
		                      { a->in_use, b->in_use },
		                      { a->fate == TOPIC_KNOWN, b->fate == TOPIC_KNOWN },
		                      { a->bytes, b->bytes } };

	for (size_t n = 0; n < sizeof(claims) / sizeof(claims[0]); n++)
		if (claims[n][0] != claims[n][1])
			return claims[n][0] > claims[n][1];
	return false;
}

static const struct namesake *choose_namesake(const struct judging *j)
{
	const struct namesake *best = NULL;

	for (const struct namesake *n = j->namesakes; n < j->namesakes + j->count; n++)
		if (may_have_name(j, n) && (!best || has_better_claim(n, best)))
			best = n;
	return best;
}

/* ---- which folders are used ---- */

/*
 * A broker renames a future folder when the move is complete, so the one that it is made from must be
 * gone. A broker that was down while a partition moved away still has its folder.
 */
static bool may_be_used(const struct judging *j, const struct replica *replica)
{
	const enum kmeta_stray suffix = replica->folder->parts.suffix;

	if (!replica->is_wanted ||
	    (replica->disk->is_running && suffix != KMETA_STRAY_NONE &&
	     suffix != KMETA_STRAY_MARKED) ||
	    (suffix == KMETA_STRAY_FUTURE && !node_set_has(&j->r->shown, replica->disk->node.id)))
		return false;
	return j->trust == STATE_DOUBTED || replica->fate != TOPIC_KNOWN ||
	       replica_is_in(replica, image_partition(j->image, j->topic, replica->partition));
}

/* Returns the most advanced of the folders that have an ending, or of the others. */
static struct replica *best_of(const struct judging *j, size_t first, size_t end, bool aside)
{
	struct replica *best = NULL;

	for (struct replica *at = j->r->at + first; at < j->r->at + end; at++)
		if ((at->folder->parts.suffix != KMETA_STRAY_NONE) == aside && may_be_used(j, at) &&
		    (!best || folder_order(at->folder, best->folder, j->storage) > 0))
			best = at;
	return best;
}

/* A folder comes back only if that loses nothing, and if it has more than those in use. */
static bool comes_back(const struct judging *j, const struct replica *aside,
                       const struct replica *own, const struct replica *best)
{
	if (own && (own->folder->end.offset < 0 || folder_has_records(own->folder)))
		return false;
	return !best || (folder_has_records(aside->folder) &&
	                 folder_order(aside->folder, best->folder, j->storage) > 0);
}

static void choose_for_node(const struct judging *j, size_t first, size_t end,
                            const struct replica *best)
{
	struct replica *own = best_of(j, first, end, false), *aside = best_of(j, first, end, true);

	if (aside && j->trust != STATE_EXACT && comes_back(j, aside, own, best)) {
		aside->is_used = true;
		for (struct replica *at = j->r->at + first; at < j->r->at + end; at++)
			at->is_displaced = at->folder->parts.suffix == KMETA_STRAY_NONE;
	} else if (own) {
		own->is_used = true;
	}
}

static void choose_for_partition(const struct judging *j, size_t first, size_t end)
{
	const struct replica *best = best_of(j, first, end, false), *at = j->r->at;

	for (size_t next = first; first < end; first = next) {
		while (next < end && at[next].disk->node.id == at[first].disk->node.id)
			next++;
		choose_for_node(j, first, next, best);
	}
}

/* The cleaner's file, a sparse segment and a server.properties each concern one replica alone. */
static bool shows_compaction(const struct judging *j, const struct replica *replica)
{
	const struct folder *folder = replica->folder;
	const struct config *file = configs_of_node(replica->disk->configs, replica->disk->node.id);

	if (j->topic && folder->has_id && memcmp(folder->topic_id, j->topic->id, IMAGE_ID) != 0)
		return false;
	return folder->is_cleaned || folder->tail.is_sparse ||
	       (folder->gaps.count && topic_is_compacted(j->image, file, replica->topic));
}

/* A follower copies the gaps of its leader, also long after the topic's policy has changed. */
static void find_compaction(const struct judging *j)
{
	struct replica *const first = j->r->at + j->first, *const end = j->r->at + j->end;
	bool has_gaps = false, was_compacted = false;

	for (const struct replica *at = first; at < end; at++) {
		has_gaps |= at->folder->gaps.count > 0;
		was_compacted = was_compacted || shows_compaction(j, at);
	}
	if (has_gaps && !was_compacted)
		read_past(j);
	was_compacted |= byte_set_has(&j->r->compacted, first->topic);
	for (struct replica *at = first; at < end; at++)
		at->was_compacted = was_compacted;
}

static void judge_topic(struct judging *j)
{
	const struct namesake *chosen;
	size_t live = 0;

	j->topic = image_topic_named(j->image, j->r->at[j->first].topic);
	find_compaction(j);
	list_namesakes(j);
	chosen = choose_namesake(j);
	for (struct namesake *n = j->namesakes; n < j->namesakes + j->count; n++) {
		if (chosen && (n == chosen || chosen->is_named))
			n->is_deleted = n != chosen;
		live += may_be_live(n);
	}
	for (struct replica *at = j->r->at + j->first; at < j->r->at + j->end; at++) {
		const struct folder *folder = at->folder;
		const struct namesake *own = at->is_copy      ? NULL
		                             : folder->has_id ? find_namesake(j, folder->topic_id)
		                                              : chosen;

		at->fate = own ? own->fate : TOPIC_UNKNOWN;
		at->is_deleted = own && own->is_deleted;
		at->is_undecided = own && live > 1 && may_be_live(own);
		at->is_wanted = own && own == chosen;
		at->is_used = at->is_displaced = false;
		memcpy(at->topic_id, own ? own->id : folder->topic_id, IMAGE_ID);
	}
	for (size_t first = j->first, end; first < j->end; first = end) {
		end = replicas_of_partition(j->r, first);
		j->storage = replicas_storage(j->image, j->r->at + first, j->r->at + end);
		choose_for_partition(j, first, end);
	}
}

bool replicas_judge(struct replicas *r, const struct replica_basis *basis)
{
	struct judging j = {
		.r = r, .image = basis->image, .trust = basis->trust, .logs = basis->logs
	};

	if (!replicas_name_topics(r, basis->image) || !replicas_find_shown(r, basis->image))
		return false;
	for (; j.image && j.first < r->count; j.first = j.end) {
		j.end = replicas_of_topic(r, j.first);
		judge_topic(&j);
	}
	return replicas_give_verdicts(r, basis) && !r->removed.failed && !r->compacted.failed &&
	       !r->named.failed;
}
