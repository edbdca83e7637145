/* SPDX-License-Identifier: Apache-2.0 */
/* departure.c: lists the brokers of a state, and those that leave. */
#include "cluster/whatif/departure.h"

#include <stdlib.h>

#include "cluster/state/health.h"
#include "cluster/state/settings.h"
#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/levels.h"
#include "core/base/typed.h"
#include "core/base/wire.h"
#include "core/record/decode.h"
#include "core/select/filter.h"

static bool add_departure_broker(struct departure *d, const struct kmeta_fields *fields)
{
	const struct kmeta_bytes rack = fields_must_have(fields, "rack")->value.bytes;
	const struct kmeta_bytes directories = fields_bytes(fields, "logDirs");
	const int64_t level = image_support(fields, bytes_of(METADATA_VERSION)).highest;
	struct departure_broker *b = &d->brokers[d->count++];

	b->id = (int32_t)fields_must_have(fields, "brokerId")->value.integer;
	b->epoch = fields_must_have(fields, "brokerEpoch")->value.integer;
	b->is_fenced = fields_must_have(fields, "fenced")->value.integer;
	b->is_shutting_down = fields_must_have(fields, "inControlledShutdown")->value.integer;
	b->rack = rack.size ? strndup((const char *)rack.data, rack.size) : NULL;
	buffer_add(&b->directories, directories.data, directories.size);
	buffer_add(&b->kept, directories.data, directories.size);
	if (level > d->highest_level)
		d->highest_level = level;
	return (b->rack || !rack.size) && !b->directories.failed && !b->kept.failed;
}

/* Returns where the list has the id, or its size. */
static size_t place_of_directory(const struct kmeta_buffer *list, const uint8_t *id)
{
	size_t at = 0;

	while (at < list->size && memcmp(list->at + at, id, IMAGE_ID) != 0)
		at += IMAGE_ID;
	return at;
}

/* A broker stops when its last directory fails. False: it never had this one. */
static bool lose_directory(struct departure_broker *b, const uint8_t *id)
{
	const size_t at = place_of_directory(&b->kept, id);

	if (at < b->kept.size && b->kept.size == IMAGE_ID) {
		b->leaves = true;
	} else if (at < b->kept.size) {
		b->kept.size -= IMAGE_ID;
		memmove(b->kept.at + at, b->kept.at + at + IMAGE_ID, b->kept.size - at);
	}
	return place_of_directory(&b->directories, id) < b->directories.size;
}

/* Returns the word after the prefix. NULL: it does not have it. */
static const char *after_prefix(const char *word, const char *prefix)
{
	return text_starts_with(word, prefix) ? word + strlen(prefix) : NULL;
}

static enum kmeta_status take_leaver(struct departure *d, const char *word,
                                     struct kmeta_finding *why)
{
	const char *rack = after_prefix(word, "rack:"),
		   *directory = after_prefix(word, "directory:");
	const char *number = after_prefix(word, "brokers/") ? after_prefix(word, "brokers/") : word;
	uint8_t uuid[IMAGE_ID];
	int64_t id = -1;
	bool found = false;

	if (directory ? !kmeta_uuid_parse(directory, uuid)
	              : !rack && !filter_decimal(number, strlen(number), &id))
		return finding_set(
			why, KMETA_BAD_ARGUMENT,
			"invalid broker '%s': expected a broker ID, rack:NAME, or directory:ID "
			"(22 characters)",
			word);
	for (struct departure_broker *b = d->brokers; b < d->brokers + d->count; b++)
		if (directory)
			found |= lose_directory(b, uuid);
		else if (rack ? b->rack && !strcmp(b->rack, rack) : b->id == id)
			found = b->leaves = true;
	return found ? KMETA_OK
	             : finding_set(why, KMETA_BAD_ARGUMENT,
	                           "no registered broker matches %s'%s'; run 'kmeta image INPUT "
	                           "brokers' to list the brokers",
	                           rack || directory ? "" : "ID ", word);
}

static enum kmeta_status take_leavers(struct departure *d, const char *who,
                                      struct kmeta_finding *why)
{
	struct kmeta_bytes list = bytes_of(who), item;
	enum kmeta_status status;

	if (!typed_item(&list, &item))
		return take_leaver(d, "", why);
	do {
		char *word = strndup((const char *)item.data, item.size);

		status = word ? take_leaver(d, word, why) : finding_memory(why);
		free(word);
	} while (status == KMETA_OK && typed_item(&list, &item));
	return status;
}

enum kmeta_status departure_begin(struct departure *d, const struct kmeta_image *image,
                                  const char *who, struct kmeta_finding *why)
{
	enum kmeta_status status;

	*d = (struct departure){ .brokers = calloc(image->counts[KMETA_BROKER] + 1,
		                                   sizeof(*d->brokers)),
		                 .highest_level = image->moment.level };
	if (!d->brokers)
		return finding_memory(why);
	if (image->is_partial)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "simulation requires the complete state, but the start of the "
		                   "log is missing");
	FOR_EACH_ENTITY (broker, image, KMETA_BROKER, &status, why)
		if (!add_departure_broker(d, broker.fields))
			status = finding_memory(why);
	if (status != KMETA_OK)
		return status;
	return who ? take_leavers(d, who, why) : KMETA_OK;
}

void departure_release(struct departure *d)
{
	for (size_t i = 0; i < d->count; i++) {
		free(d->brokers[i].rack);
		kmeta_buffer_release(&d->brokers[i].directories);
		kmeta_buffer_release(&d->brokers[i].kept);
	}
	free(d->brokers);
}

bool departure_elects_unclean(const struct departure *d, const struct kmeta_image *image,
                              const struct topic *topic)
{
	constexpr int64_t first_level = 21; /* controllers before release 3.9 ignore the config */

	return d->highest_level >= first_level &&
	       topic_elects_unclean(image, image->files, topic_name(topic));
}

/* ---- the replicas of a partition ---- */

static const struct departure_broker *find_departure_broker(const struct departure *d, int32_t id)
{
	const struct departure_broker *at = d->brokers;

	/* Without branches, since the ids of replicas follow no pattern. */
	for (size_t left = d->count; left > 1; left -= left / 2)
		at += at[left / 2].id <= id ? left / 2 : 0;
	return d->count && at->id == id ? at : NULL;
}

static void take_replica(struct replicas *r, size_t place, const struct departure_broker *b,
                         const uint8_t *directory)
{
	bool is_online;

	r->brokers[place] = b;
	if (!b)
		return;
	is_online = health_has_directory(kmeta_buffer_bytes(&b->directories), directory);
	r->usable |= (uint64_t)(is_online && !b->is_fenced && !b->is_shutting_down) << place;
	r->leaving |= (uint64_t)(b->leaves ||
	                         (is_online && b->kept.size < b->directories.size &&
	                          !health_has_directory(kmeta_buffer_bytes(&b->kept), directory)))
	              << place;
}

enum kmeta_status departure_replicas(const struct departure *d, const struct partition *partition,
                                     struct replicas *r, struct kmeta_finding *why)
{
	struct partition_room room;
	struct partition_state s;

	r->count = partition->counts[PARTITION_REPLICAS];
	r->leader = r->isr = r->elr = r->usable = r->leaving = 0;
	if (r->count > MOST_REPLICAS || partition->counts[PARTITION_ISR] > MOST_REPLICAS)
		return finding_refuse(why, KMETA_BAD_ARGUMENT, NULL,
		                      "cannot simulate a partition with more than %d replicas",
		                      MOST_REPLICAS);
	partition_unpack(&s, partition, &room);
	for (size_t i = 0; i < r->count; i++) {
		const struct kmeta_bytes directories = s.arrays[PARTITION_DIRECTORIES];
		const int32_t id = wire_at32(s.arrays[PARTITION_REPLICAS], i);

		r->leader |= (uint64_t)(id == s.leader) << i;
		r->isr |= (uint64_t)wire_has32(s.arrays[PARTITION_ISR], id) << i;
		r->elr |= (uint64_t)wire_has32(s.arrays[PARTITION_ELR], id) << i;
		take_replica(r, i, find_departure_broker(d, id),
		             i * IMAGE_ID < directories.size ? directories.data + i * IMAGE_ID
		                                             : NULL);
	}
	return KMETA_OK;
}
