/* SPDX-License-Identifier: Apache-2.0 */
/*
 * known_topics.c: lists the ID of every topic that an input has or had. A partition with another ID, on
 * a disk that was not an input, proves that the result is older than the cluster.
 */
#include <stdlib.h>

#include "core/base/path.h"
#include "core/log/log_walk.h"
#include "core/record/decode.h"
#include "repair/recovery/recovery.h"

struct known_topics {
	struct byte_set seen;
	struct kmeta_buffer *ids;
};

static void know_topic(struct known_topics *k, struct kmeta_bytes id)
{
	if (id.size != IMAGE_ID || byte_set_has(&k->seen, id))
		return;
	byte_set_add(&k->seen, id);
	buffer_add(k->ids, id.data, id.size);
}

/* A topic that cannot be read stays unknown, which errs towards a refusal. */
static void know_topics_of_path(struct known_topics *k, const char *path)
{
	struct log_walk w = { .path = path };
	struct kmeta_finding why;

	if (path_is_read_once(path))
		return;
	while (log_walk_next(&w, TYPE_BIT(TOPIC) | TYPE_BIT(REMOVE_TOPIC)))
		know_topic(k, fields_bytes(&w.fields, "topicId"));
	k->ids->failed |= log_walk_close(&w, &why) != KMETA_OK && why.code == KMETA_OUT_OF_MEMORY;
}

static void know_topics_of_disk(struct known_topics *k, const struct disk *disk)
{
	if (disk_has_records(disk))
		know_topics_of_path(k, disk->info.address);
	for (size_t n = 0; n < disk->files.checkpoints.count; n++)
		know_topics_of_path(k, disk->files.checkpoints.at[n].path);
	for (size_t n = 0; n < disk->folders.count; n++)
		if (disk->folders.at[n].has_id)
			know_topic(k, bytes_at(disk->folders.at[n].topic_id, IMAGE_ID));
}

void recovery_list_known_topics(const struct recovery *s, struct kmeta_buffer *ids)
{
	struct known_topics k = { .ids = ids };

	FOR_EACH_VALUE (const struct topic, topic, &s->state->topics)
		know_topic(&k, bytes_at(topic->id, IMAGE_ID));
	FOR_EACH_DISK (disk, s->disks)
		know_topics_of_disk(&k, disk);
	topic_ids_sort(ids);
	ids->failed |= k.seen.failed;
	byte_set_release(&k.seen);
}
