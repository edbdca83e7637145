/* SPDX-License-Identifier: Apache-2.0 */
/*
 * topic_names.c: gives each topic id one name. People save a folder under another name, and Kafka cuts
 * a long one when it puts the folder aside.
 */
#include <stdlib.h>

#include "core/base/buffer.h"
#include "diagnose/node/replicas.h"

/* ---- names that Kafka has cut: its LocalLog.logDirNameWithSuffixCappedLength() ---- */

static bool may_be_cut(const struct folder *folder)
{
	enum { LONGEST_NAME = 255 };

	return folder->parts.suffix != KMETA_STRAY_NONE && strlen(folder->name) == LONGEST_NAME;
}

/* True if another folder of the disk has the same cut name. "at_end": and ends at the same offset. */
static bool has_cut_rival(const struct replica *replica, bool at_end)
{
	const struct folders *all = &replica->disk->folders;
	const struct folder *own = replica->folder;

	for (const struct folder *at =
	             all->at + folders_find(all, own->parts.topic, replica->partition);
	     at < all->at + all->count && at->parts.partition == replica->partition &&
	     !kmeta_bytes_compare(at->parts.topic, own->parts.topic);
	     at++)
		if (memcmp(at->topic_id, own->topic_id, IMAGE_ID) != 0 &&
		    (!at_end || at->tail.offset == own->tail.offset))
			return true;
	return false;
}

/* The broker had listed the whole name. Returns the only one that fits; its data is NULL otherwise. */
static struct kmeta_bytes find_listed_name(const struct replica *replica, bool at_end)
{
	enum { MOST_TOPICS = 64 };
	const struct offsets *lines = &replica->disk->folders.watermarks;
	struct kmeta_bytes found = { 0 };
	size_t n = offsets_find(lines, replica->topic, INT32_MIN), count = 0;

	for (size_t topics = 0;
	     n < lines->count && bytes_begin_with(lines->at[n].topic, replica->topic); topics++) {
		const struct kmeta_bytes name = lines->at[n].topic;
		const int64_t offset = offsets_of(lines, name, replica->partition);

		if (topics == MOST_TOPICS)
			return (struct kmeta_bytes){ 0 };
		if (at_end ? offset == replica->folder->tail.offset : offset > 0) {
			found = name;
			count++;
		}
		for (n = offsets_find(lines, name, INT32_MAX);
		     n < lines->count && !kmeta_bytes_compare(lines->at[n].topic, name);)
			n++;
	}
	return count == 1 && !has_cut_rival(replica, at_end) ? found : (struct kmeta_bytes){ 0 };
}

/* ---- the folders with one id ---- */

/* The folders of an id are in the order of their names. */
struct one_id {
	struct replica **at;
	size_t count;
};

/* Kafka lists only the folders that it has loaded. */
static int64_t weigh_name(const struct replica *replica)
{
	enum { LISTED = 1 << 20 };

	if (may_be_cut(replica->folder))
		return 0;
	return offsets_of(&replica->disk->folders.watermarks, replica->topic, replica->partition) >
	                       0
	               ? LISTED
	               : 1;
}

/* Of equal names the shorter one wins, since people add a word for their copy. Data NULL: all are cut. */
static struct kmeta_bytes choose_whole_name(struct one_id id)
{
	struct kmeta_bytes best = { 0 };
	int64_t most = 0, weight = 0;

	for (size_t n = 0; n < id.count; n++) {
		const struct kmeta_bytes name = id.at[n]->topic;

		weight = (n && !kmeta_bytes_compare(name, id.at[n - 1]->topic) ? weight : 0) +
		         weigh_name(id.at[n]);
		if (weight > most || (weight == most && name.size < best.size)) {
			most = weight;
			best = name;
		}
	}
	return best;
}

/* A name with fewer digits after it keeps more of the topic. */
static struct kmeta_bytes choose_cut_name(struct one_id id)
{
	struct kmeta_bytes longest = id.at[0]->topic, listed = { 0 };

	for (size_t n = 0; n < id.count && !listed.data; n++) {
		listed = find_listed_name(id.at[n], false);
		listed = listed.data ? listed : find_listed_name(id.at[n], true);
		longest = id.at[n]->topic.size > longest.size ? id.at[n]->topic : longest;
	}
	for (size_t n = 0; n < id.count; n++)
		id.at[n]->is_name_cut = !listed.data;
	return listed.data ? listed : longest;
}

static void give_one_name(struct one_id id, struct kmeta_bytes name)
{
	for (size_t n = 0; n < id.count; n++) {
		struct replica *replica = id.at[n];

		if (may_be_cut(replica->folder) && bytes_begin_with(name, replica->topic))
			replica->topic = name;
		replica->is_copy = kmeta_bytes_compare(replica->topic, name) != 0;
	}
}

static int by_id_and_place(const void *a, const void *b)
{
	const struct replica *x = *(struct replica *const *)a, *y = *(struct replica *const *)b;
	const int order = memcmp(x->folder->topic_id, y->folder->topic_id, IMAGE_ID);

	return order ? order : x < y ? -1 : 1;
}

static void name_unknown_topics(struct one_id all)
{
	array_sort(all.at, all.count, sizeof(struct replica *), by_id_and_place);
	for (size_t first = 0, end = 0; first < all.count; first = end) {
		struct one_id id = { all.at + first, 0 };
		struct kmeta_bytes name;

		while (end < all.count &&
		       !memcmp(all.at[end]->folder->topic_id, id.at[0]->folder->topic_id, IMAGE_ID))
			end++;
		id.count = end - first;
		name = choose_whole_name(id);
		give_one_name(id, name.data ? name : choose_cut_name(id));
	}
}

bool replicas_name_topics(struct replicas *r, const struct kmeta_image *image)
{
	struct one_id unknown = { .at = array_new(r->count, sizeof(struct replica *)) };
	bool room = unknown.at, has_cut = false;

	for (struct replica *at = r->at; room && at < r->at + r->count; at++) {
		const struct topic *topic = image && at->folder->has_id
		                                    ? image_topic(image, at->folder->topic_id)
		                                    : NULL;
		struct kmeta_bytes name = topic ? topic_name(topic) : at->topic;

		has_cut |= may_be_cut(at->folder);
		/* A recovery changes the state. */
		if (topic && may_be_cut(at->folder))
			name = replicas_keep_name(r, name);
		room = name.data;
		if (topic && room)
			give_one_name((struct one_id){ &at, 1 }, name);
		else if (at->folder->has_id)
			unknown.at[unknown.count++] = at;
	}
	name_unknown_topics(unknown);
	if (has_cut)
		replicas_sort(r);
	free(unknown.at);
	return room;
}
