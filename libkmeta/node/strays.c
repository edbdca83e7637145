/* SPDX-License-Identifier: Apache-2.0 */
/*
 * strays.c: compares the directories of partitions in a log directory with the state, as the
 * broker's LogManager does when it starts.
 */
#include <stdlib.h>
#include <string.h>

#include "base/buffer.h"
#include "base/finding.h"
#include "node/replicas.h"
#include "print/scalar.h"
#include "state/image.h"
#include "state/walk.h"

struct places_found {
	const struct kmeta_image *image;
	const struct folders *folders;
	int32_t node_id;
	uint8_t directory_id[IMAGE_ID];
	bool has_directory_id;
	struct kmeta_buffer message, topic, name;
	kmeta_partition_directory_seen *seen;
	void *context;
	bool stopped;
};

/* ---- comparing with the state ---- */

static void say_id(struct kmeta_buffer *out, const uint8_t *id)
{
	char text[UUID_TEXT + 1];

	*uuid_print(text, id) = '\0';
	buffer_text(out, text);
}

static enum kmeta_stray judge_replica(struct places_found *d, const struct partition *partition)
{
	const uint8_t *directory;
	struct partition_room room;

	if (d->node_id >= 0 && !partition_finds_replica(partition, d->node_id, &room, &directory)) {
		buffer_format(&d->message, "the partition has no replica on broker %d", d->node_id);
		return KMETA_STRAY_NO_REPLICA;
	}
	if (d->node_id >= 0 && d->has_directory_id && directory_is_real(directory) &&
	    memcmp(directory, d->directory_id, IMAGE_ID) != 0) {
		buffer_text(&d->message, "the state has the replica in directory ");
		say_id(&d->message, directory);
		return KMETA_STRAY_OTHER_DIRECTORY;
	}
	buffer_text(&d->message, "it belongs here");
	return KMETA_STRAY_NONE;
}

static enum kmeta_stray judge_suffix(struct places_found *d, enum kmeta_stray suffix)
{
	buffer_text(&d->message, suffix == KMETA_STRAY_DELETED ? "the broker was removing it"
	                         : suffix == KMETA_STRAY_FUTURE
	                                 ? "a copy that was being moved here"
	                                 : "a broker has renamed it as a stray");
	return suffix;
}

/* Finds the topic by its id, or by its name if the directory has none. */
static enum kmeta_stray judge_place(struct places_found *d, const struct folder *place)
{
	const struct topic *named = image_topic_named(d->image, place->parts.topic);
	const struct topic *topic = place->has_id ? image_topic(d->image, place->topic_id) : named;
	const struct partition *partition =
		topic ? image_partition(d->image, topic, place->parts.partition) : NULL;

	if (place->parts.suffix != KMETA_STRAY_NONE)
		return judge_suffix(d, place->parts.suffix);
	if (place->error || place->id_fault) {
		buffer_text(&d->message, "its partition.metadata cannot be read");
		return KMETA_STRAY_UNKNOWN;
	}
	if (!topic && named) {
		buffer_text(&d->message, "the topic was deleted, and created again with the id ");
		say_id(&d->message, named->id);
		return KMETA_STRAY_OTHER_ID;
	}
	if (!topic) {
		buffer_text(&d->message, "the topic was deleted");
		return KMETA_STRAY_NO_TOPIC;
	}
	if (!partition) {
		buffer_format(&d->message, "the topic has no partition %d", place->parts.partition);
		return KMETA_STRAY_NO_PARTITION;
	}
	if (!place->has_id && place->end.bytes) {
		buffer_text(&d->message, "it has no partition.metadata: a broker puts it aside");
		return KMETA_STRAY_UNKNOWN;
	}
	return judge_replica(d, partition);
}

/* ---- reporting ---- */

static const char *ended(struct kmeta_buffer *buffer)
{
	buffer_char(buffer, '\0');
	if (buffer->failed)
		return "";
	info_tame(buffer->at);
	return buffer->at;
}

static void tell_partition_place(struct places_found *d, enum kmeta_stray is, const char *name,
                                 struct kmeta_bytes topic, const uint8_t *id)
{
	char text[UUID_TEXT + 1] = "";
	struct kmeta_partition_directory directory = { .is = is };

	d->name.size = 0;
	buffer_text(&d->name, name);
	directory.name = ended(&d->name);
	if (id)
		*uuid_print(text, id) = '\0';
	d->topic.size = 0;
	buffer_add(&d->topic, topic.data, topic.size);
	directory.topic = ended(&d->topic);
	directory.topic_id = text;
	directory.message = ended(&d->message);
	d->stopped = !d->seen(d->context, &directory);
	d->message.size = 0;
}

static void tell_places(struct places_found *d)
{
	for (size_t i = 0; i < d->folders->count && !d->stopped; i++) {
		const struct folder *place = &d->folders->at[i];
		const enum kmeta_stray is = judge_place(d, place);

		tell_partition_place(d, is, place->name, place->parts.topic,
		                     place->has_id ? place->topic_id : NULL);
	}
}

/* True if the partition has a directory here. One with another topic id does not count. */
static bool has_own_place(const struct places_found *d, const struct partition *partition)
{
	const struct folder *at = d->folders->at;
	const struct kmeta_bytes topic = topic_name(partition->topic);

	for (size_t i = folders_find(d->folders, topic, partition->id);
	     i < d->folders->count && at[i].parts.partition == partition->id &&
	     !kmeta_bytes_compare(at[i].parts.topic, topic);
	     i++)
		if (at[i].parts.suffix == KMETA_STRAY_NONE &&
		    (!at[i].has_id || !memcmp(at[i].topic_id, partition->topic->id, IMAGE_ID)))
			return true;
	return false;
}

/*
 * Reports missing replicas, but only if the state has their log directory. Otherwise they may be in
 * another one.
 */
static void tell_missing(struct places_found *d, const struct topic *topic)
{
	const struct partition *partition;
	const uint8_t *directory;
	struct partition_room room;
	struct kmeta_buffer name = { 0 };
	size_t at = 0;

	while (!d->stopped && (partition = topic_next(topic, &at)) != NULL) {
		if (!partition_finds_replica(partition, d->node_id, &room, &directory) ||
		    !directory_is_real(directory) ||
		    memcmp(directory, d->directory_id, IMAGE_ID) != 0 ||
		    has_own_place(d, partition))
			continue;
		name.size = 0;
		buffer_add(&name, topic->name, topic->name_size);
		buffer_format(&name, "-%d", partition->id);
		buffer_text(
			&d->message,
			"the state has this replica here: the broker makes it empty, and copies it if another one leads");
		tell_partition_place(d, KMETA_STRAY_MISSING, ended(&name), topic_name(topic),
		                     topic->id);
	}
	kmeta_buffer_release(&name);
}

static enum kmeta_status tell_all_missing(struct places_found *d, struct kmeta_finding *why)
{
	size_t count;
	const struct topic **topics = walk_topics(d->image, &count);

	if (!topics)
		return finding_memory(why);
	for (size_t i = 0; i < count && !d->stopped; i++)
		tell_missing(d, topics[i]);
	free(topics);
	return KMETA_OK;
}

static bool lacks_any_id(const struct folders *folders)
{
	for (size_t i = 0; i < folders->count; i++)
		if (!folders->at[i].has_id)
			return true;
	return false;
}

enum kmeta_status kmeta_partition_directories(const struct kmeta_image *image, const char *path,
                                              int32_t node_id, const char *directory_id,
                                              kmeta_partition_directory_seen *seen, void *context,
                                              struct kmeta_finding *why)
{
	struct folders folders = { 0 };
	struct places_found d = { .image = image,
		                  .folders = &folders,
		                  .node_id = node_id,
		                  .seen = seen,
		                  .context = context };
	enum kmeta_status status;

	d.has_directory_id = uuid_parse(directory_id, strlen(directory_id), d.directory_id);
	status = folders_read(&folders, path, why);
	if (status == KMETA_OK && lacks_any_id(&folders))
		status = folders_find_ends(&folders, path, NULL, NULL, why);
	if (status == KMETA_OK)
		tell_places(&d);
	if (status == KMETA_OK && d.has_directory_id && node_id >= 0)
		status = tell_all_missing(&d, why);
	if (status == KMETA_OK && (d.message.failed || d.topic.failed || d.name.failed))
		status = finding_memory(why);
	folders_release(&folders);
	kmeta_buffer_release(&d.message);
	kmeta_buffer_release(&d.topic);
	kmeta_buffer_release(&d.name);
	return status;
}
