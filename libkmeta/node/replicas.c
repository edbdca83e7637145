/* SPDX-License-Identifier: Apache-2.0 */
/* replicas.c: holds the folders of partitions against a state. */
#include "node/replicas.h"

#include <stdlib.h>

#include "base/search.h"
#include "base/wire.h"
#include "record/batch.h"
#include "record/encode.h"
#include "record/kind.h"

/* ---- the list ---- */

static int by_partition_and_node(const void *a, const void *b)
{
	const struct replica *x = a, *y = b;
	const struct info_name *p = &x->folder->parts, *q = &y->folder->parts;
	const int order = kmeta_bytes_compare(p->topic, q->topic);

	if (order || p->partition != q->partition || x->disk->node.id != y->disk->node.id)
		return order ? order
		             : order_by(p->partition, q->partition,
		                        order_by(x->disk->node.id, y->disk->node.id, 0));
	return x->disk == y->disk ? strcmp(x->folder->name, y->folder->name)
	                          : strcmp(x->disk->home, y->disk->home);
}

/* Somebody may name a directory twice. */
static bool is_listed_disk(struct disk_list disks, size_t number)
{
	const struct disk *disk = disks.at[number];

	for (size_t n = 0; disk->home && n < number; n++)
		if (disks.at[n]->home && !strcmp(disks.at[n]->home, disk->home))
			return false;
	return disk->home && disk->node.id >= 0;
}

bool replicas_list(struct replicas *r, struct disk_list disks)
{
	size_t count = 0;

	r->disks = disks;
	for (size_t n = 0; n < disks.count; n++)
		count += disks.at[n]->folders.count;
	r->at = calloc(count + 1, sizeof(*r->at));
	for (size_t n = 0; r->at && n < disks.count; n++) {
		const struct folders *folders = &disks.at[n]->folders;

		for (size_t i = is_listed_disk(disks, n) ? 0 : folders->count; i < folders->count;
		     i++)
			r->at[r->count++] =
				(struct replica){ .disk = disks.at[n], .folder = &folders->at[i] };
	}
	if (r->at && disks.count > 1)
		qsort(r->at, r->count, sizeof(*r->at), by_partition_and_node);
	return r->at;
}

static bool have_one_topic(const struct replica *a, const struct replica *b)
{
	return !kmeta_bytes_compare(a->folder->parts.topic, b->folder->parts.topic);
}

size_t replicas_of_topic(const struct replicas *r, size_t first)
{
	size_t end = first;

	while (end < r->count && have_one_topic(&r->at[first], &r->at[end]))
		end++;
	return end;
}

size_t replicas_of_partition(const struct replicas *r, size_t first)
{
	size_t end = first;

	while (end < r->count && have_one_topic(&r->at[first], &r->at[end]) &&
	       r->at[end].folder->parts.partition == r->at[first].folder->parts.partition)
		end++;
	return end;
}

bool replica_lacks_id(const struct replica *replica)
{
	return !replica->folder->has_id ||
	       memcmp(replica->folder->topic_id, replica->topic_id, IMAGE_ID) != 0;
}

void replicas_release(struct replicas *r)
{
	free(r->at);
	byte_set_release(&r->named);
	byte_set_release(&r->removed);
	*r = (struct replicas){ 0 };
}

/* ---- the state ---- */

bool partition_lists(const struct partition *partition, enum partition_array array, int32_t id)
{
	const struct kmeta_bytes brokers = partition_numbers(partition, array);

	for (size_t at = 0; at < brokers.size; at += sizeof(id))
		if ((int32_t)wire_get32(brokers.data + at) == id)
			return true;
	return false;
}

bool partition_finds_replica(const struct partition *partition, int32_t id,
                             struct partition_room *room, const uint8_t **directory)
{
	struct partition_state state;

	partition_unpack(&state, partition, room);
	*directory = NULL;
	for (size_t i = 0; i < state.arrays[PARTITION_REPLICAS].size / 4; i++) {
		if ((int32_t)wire_get32(state.arrays[PARTITION_REPLICAS].data + i * 4) != id)
			continue;
		if ((i + 1) * IMAGE_ID <= state.arrays[PARTITION_DIRECTORIES].size)
			*directory = state.arrays[PARTITION_DIRECTORIES].data + i * IMAGE_ID;
		return true;
	}
	return false;
}

bool directory_is_real(const uint8_t *id)
{
	return id && (wire_get64(id) || wire_get64(id + 8) >= 100);
}

/* 0: the broker has not registered any, as before release 3.7. */
static size_t count_registered_directories(const struct kmeta_image *image, int32_t id)
{
	struct kmeta_buffer key = { 0 };
	struct kmeta_fields fields = { 0 };
	struct kmeta_finding ignored; /* then it counts as one directory */
	const struct kmeta_field *directories = NULL;
	const struct item *item;
	size_t count;

	image_key_number(&key, id);
	item = key.failed ? NULL : image_item(image, KMETA_BROKER, kmeta_buffer_bytes(&key));
	if (item && encode_reread(kind_newest_schema(KMETA_BROKER),
	                          (struct kmeta_bytes){ item->value, item->value_size }, &fields,
	                          &ignored) == KMETA_OK)
		directories = kmeta_fields_find(&fields, "logDirs");
	count = directories ? directories->value.bytes.size / IMAGE_ID : 0;
	kmeta_fields_release(&fields);
	kmeta_buffer_release(&key);
	return count;
}

bool replicas_show_broker(const struct replicas *r, const struct kmeta_image *image, int32_t id)
{
	size_t directories = 0, folders = 0;

	for (size_t n = 0; n < r->disks.count; n++)
		if (r->disks.at[n]->node.id == id && is_listed_disk(r->disks, n)) {
			directories++;
			folders += r->disks.at[n]->folders.count;
		}
	return folders && directories >= count_registered_directories(image, id);
}

static bool is_replica_in(const struct kmeta_image *image, const struct topic *topic,
                          const struct replica *replica)
{
	const struct partition *partition =
		image_partition(image, topic, replica->folder->parts.partition);

	return partition && partition_lists(partition, PARTITION_REPLICAS, replica->disk->node.id);
}

/* ---- removals in the logs ---- */

static void take_removals(struct replicas *r, const struct kmeta_batch *batch,
                          struct kmeta_dialect *dialect, struct kmeta_fields *fields)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	struct kmeta_finding ignored; /* the load of the state reports it */
	const struct kmeta_field *id;

	while (kmeta_batch_next(batch, &cursor, &record, &ignored) == KMETA_OK)
		if (!record.control && record.type == KMETA_REMOVE_TOPIC_RECORD &&
		    kmeta_decode(dialect, &record, fields, &ignored) == KMETA_OK &&
		    (id = kmeta_fields_find(fields, "topicId")) != NULL)
			byte_set_add(&r->removed, id->value.bytes);
}

static void read_removals(struct replicas *r, const struct disk *log)
{
	struct kmeta_source *source = NULL;
	struct kmeta_fields fields = { 0 };
	struct kmeta_finding ignored; /* then the history is not complete */
	struct kmeta_dialect dialect;
	struct kmeta_batch batch;
	enum kmeta_status status = KMETA_FAILED;
	int64_t next = 0;

	if (log->files.segments.count && kmeta_dialect_init(&dialect, NULL))
		status = kmeta_source_open(&source, log->info.address, NULL, &ignored);
	while (status == KMETA_OK || status == KMETA_DAMAGED) {
		status = kmeta_source_next(source, &batch, &ignored);
		if (status != KMETA_OK)
			continue;
		next = batch.base_offset == next || (!next && batch_is_start(&batch))
		               ? offset_after(batch.last_offset)
		               : -1;
		take_removals(r, &batch, &dialect, &fields);
	}
	r->has_all_history |= status == KMETA_END && next > 0;
	kmeta_source_close(source);
	kmeta_fields_release(&fields);
}

/* ---- which topic has a name ---- */

enum { MOST_NAMESAKES = 8 };

/* One of the topics that have had a name. */
struct namesake {
	uint8_t id[IMAGE_ID];
	int64_t lead; /* of this spelling of the id, in a majority vote */
	enum topic_fate fate;
	bool has_records, is_in_use;
	int64_t time; /* of its last batch */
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
	*added = (struct namesake){ .fate = TOPIC_UNKNOWN, .time = -1 };
	memcpy(added->id, id, IMAGE_ID);
	return added;
}

static void count_folder(struct namesake *n, const struct folder *folder)
{
	n->is_in_use |= folder->parts.suffix == KMETA_STRAY_NONE;
	n->has_records |= folder_has_records(folder);
	n->time = folder->end.time > n->time ? folder->end.time : n->time;
}

static void vote_with_folder(struct judging *j, const struct folder *folder)
{
	struct namesake *n = find_namesake(j, folder->topic_id);

	n = n ? n : add_namesake(j, folder->topic_id);
	if (!n)
		return;
	n->lead += memcmp(n->id, folder->topic_id, IMAGE_ID) == 0 ? 1 : -1;
	if (n->lead < 0) {
		memcpy(n->id, folder->topic_id, IMAGE_ID);
		n->lead = 1;
	}
	count_folder(n, folder);
}

/* Folders from before release 2.8 have no id. Every run must make up the same one for them. */
static void make_up_namesake(struct judging *j)
{
	const struct replica *first = &j->r->at[j->first];
	const struct kmeta_bytes name = first->folder->parts.topic;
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
		count_folder(n, j->r->at[i].folder);
	j->count -= !n->has_records;
}

static bool are_all_replicas_shown(const struct judging *j)
{
	const struct partition *partition;

	for (size_t slot = 0; (partition = topic_next(j->topic, &slot)) != NULL;) {
		const struct kmeta_bytes brokers = partition_numbers(partition, PARTITION_REPLICAS);

		for (size_t at = 0; at < brokers.size; at += sizeof(int32_t))
			if (!replicas_show_broker(j->r, j->image,
			                          (int32_t)wire_get32(brokers.data + at)))
				return false;
	}
	return true;
}

static enum topic_fate find_fate(struct judging *j, const uint8_t *id)
{
	struct replicas *r = j->r;

	for (size_t n = 0; !r->has_read_removals && j->trust != STATE_EXACT && n < j->logs.count;
	     n++)
		read_removals(r, j->logs.at[n]);
	r->has_read_removals |= j->trust != STATE_EXACT;
	/* The state has this id under another name: somebody has copied or renamed the folder. */
	if (image_topic(j->image, id) ||
	    byte_set_has(&r->removed, (struct kmeta_bytes){ id, IMAGE_ID }))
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
		if (j->r->at[i].folder->has_id)
			vote_with_folder(j, j->r->at[i].folder);
	if (!j->count)
		make_up_namesake(j);
	for (size_t n = j->topic != NULL; n < j->count; n++)
		j->namesakes[n].fate = find_fate(j, j->namesakes[n].id);
	/* A disk that was not given may have its records. */
	if (j->topic && j->count > 1 && !are_all_replicas_shown(j)) {
		j->namesakes->has_records = true;
		if (j->image->moment.timestamp > j->namesakes->time)
			j->namesakes->time = j->image->moment.timestamp;
	}
}

static bool may_have_name(const struct judging *j, const struct namesake *n)
{
	const struct folder *folder = j->r->at[j->first].folder;

	if (n->fate == TOPIC_KNOWN || j->trust == STATE_EXACT)
		return n->fate == TOPIC_KNOWN;
	if (image_topic(j->image, n->id))
		return false;
	return n->fate == TOPIC_LOST || (n->fate == TOPIC_UNKNOWN && j->trust == STATE_DOUBTED) ||
	       byte_set_has(&j->r->named, folder->parts.topic);
}

/* The one that was written last keeps the name, and an empty one never takes it from records. */
static const struct namesake *choose_namesake(const struct judging *j)
{
	const struct namesake *best = NULL;

	for (const struct namesake *n = j->namesakes; n < j->namesakes + j->count; n++)
		if (may_have_name(j, n) &&
		    (!best || order_by(n->has_records, best->has_records,
		                       order_by(n->time, best->time, n->is_in_use ? 1 : -1)) > 0))
			best = n;
	return best;
}

/* ---- which folders are used ---- */

static bool is_put_aside(const struct folder *folder)
{
	return folder->parts.suffix == KMETA_STRAY_MARKED ||
	       folder->parts.suffix == KMETA_STRAY_DELETED;
}

/* A broker that was down while a partition moved away still has its folder. */
static bool may_be_used(const struct judging *j, const struct replica *replica)
{
	if (!replica->is_wanted || replica->folder->parts.suffix == KMETA_STRAY_FUTURE)
		return false;
	return j->trust == STATE_DOUBTED || replica->fate != TOPIC_KNOWN ||
	       is_replica_in(j->image, j->topic, replica);
}

/* Returns the most advanced of the folders that are put aside, or of the others. */
static struct replica *best_of(const struct judging *j, size_t first, size_t end, bool aside)
{
	struct replica *best = NULL;

	for (struct replica *at = j->r->at + first; at < j->r->at + end; at++)
		if (may_be_used(j, at) && is_put_aside(at->folder) == aside &&
		    (!best || folder_order(at->folder, best->folder) > 0))
			best = at;
	return best;
}

/* A folder comes back only if that loses nothing, and if it has more than those in use. */
static bool comes_back(const struct replica *aside, const struct replica *own,
                       const struct replica *best)
{
	if (own && (own->folder->end.offset < 0 || folder_has_records(own->folder)))
		return false;
	return !best ||
	       (folder_has_records(aside->folder) && folder_order(aside->folder, best->folder) > 0);
}

static void choose_for_node(const struct judging *j, size_t first, size_t end,
                            const struct replica *best)
{
	struct replica *own = best_of(j, first, end, false), *aside = best_of(j, first, end, true);

	if (aside && j->trust != STATE_EXACT && comes_back(aside, own, best)) {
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

static void judge_topic(struct judging *j)
{
	const struct namesake *chosen;

	j->topic = image_topic_named(j->image, j->r->at[j->first].folder->parts.topic);
	list_namesakes(j);
	chosen = choose_namesake(j);
	for (struct replica *at = j->r->at + j->first; at < j->r->at + j->end; at++) {
		const struct folder *folder = at->folder;
		const struct namesake *own =
			folder->has_id ? find_namesake(j, folder->topic_id) : chosen;

		*at = (struct replica){ .disk = at->disk,
			                .folder = folder,
			                .fate = own ? own->fate : TOPIC_UNKNOWN,
			                .is_wanted = own && own == chosen };
		memcpy(at->topic_id, own ? own->id : folder->topic_id, IMAGE_ID);
	}
	for (size_t first = j->first, end; first < j->end; first = end) {
		end = replicas_of_partition(j->r, first);
		choose_for_partition(j, first, end);
	}
}

bool replicas_judge(struct replicas *r, const struct kmeta_image *image, enum state_trust trust,
                    struct disk_list logs)
{
	struct judging j = { .r = r, .image = image, .trust = trust, .logs = logs };

	for (; j.first < r->count; j.first = j.end) {
		j.end = replicas_of_topic(r, j.first);
		judge_topic(&j);
	}
	return !r->removed.failed && !r->named.failed;
}
