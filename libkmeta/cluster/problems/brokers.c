/* SPDX-License-Identifier: Apache-2.0 */
/* brokers.c: lists the brokers for a search for problems, and finds those that are down together. */
#include <stdlib.h>

#include "cluster/problems/problem.h"
#include "core/base/finding.h"
#include "core/record/decode.h"

/* Also takes a port that Kafka's tools can use without a file of settings. */
static void take_advertised(struct problems *p, const struct problem_broker *broker,
                            const struct kmeta_fields *fields)
{
	enum { NAME = 1, HOST, PORT, PROTOCOL, PLAINTEXT = 0 };
	const struct kmeta_field *array = kmeta_fields_find(fields, "endPoints");
	struct advertised_list *list = &p->addresses;

	FOR_EACH_ELEMENT (at, array) {
		const struct advertised one = { at[NAME].value.bytes, at[HOST].value.bytes,
			                        at[PORT].value.integer, broker->id, false };

		if (!one.host.size)
			continue;
		p->server.failed |= !ARRAY_APPEND(list->at, list->count, list->capacity, one);
		if (!p->server.size && !broker->shutting_down &&
		    !fields_integer(fields, "fenced", 1) && at[PROTOCOL].value.integer == PLAINTEXT)
			buffer_format(&p->server,
			              memchr(one.host.data, ':', one.host.size) ? "[%.*s]:%lld"
			                                                        : "%.*s:%lld",
			              BYTES_ARGS(one.host), (long long)one.port);
	}
}

static void add_broker(struct problems *p, const struct kmeta_entity *entity)
{
	struct problem_broker *broker = &p->brokers.at[p->brokers.count];

	broker->id = (int32_t)fields_integer(entity->fields, "brokerId", -1);
	broker->fenced = fields_integer(entity->fields, "fenced", 0) != 0;
	broker->shutting_down = fields_integer(entity->fields, "inControlledShutdown", 0) != 0;
	broker->is_unknown = kmeta_entity_is_unknown(entity, "fenced") && !broker->shutting_down;
	broker->of_zookeeper = fields_integer(entity->fields, "isMigratingZkBroker", 0) != 0;
	broker->rack = fields_bytes(entity->fields, "rack");
	broker->fenced_time = image_item(p->image, KMETA_BROKER, entity->key)->past.fenced_time;
	broker->if_down = (struct blame){ .kind = BLAME_BROKER, .id = broker->id };
	take_advertised(p, broker, entity->fields);
	broker->directories = fields_bytes(entity->fields, "logDirs");
	if (broker->id >= 0 && broker->id < NEAR_BROKERS)
		p->brokers.near[broker->id] = (int32_t)p->brokers.count;
	p->brokers.count++;
}

static int by_rack_and_id(const void *a, const void *b)
{
	const struct problem_broker *x = *(struct problem_broker *const *)a,
				    *y = *(struct problem_broker *const *)b;
	const int order = kmeta_bytes_compare(x->rack, y->rack);

	return order ? order : (x->id > y->id) - (x->id < y->id);
}

/* Gives several brokers one cause, if all of them are fenced. */
static bool join_if_down(struct problem_broker *const *group, size_t count, struct blame blame)
{
	for (size_t i = 0; i < count; i++)
		if (!group[i]->fenced || count == 1)
			return false;
	for (size_t i = 0; i < count; i++) {
		group[i]->if_down = blame;
		group[i]->if_down.id = group[0]->id;
		group[i]->next_down = i + 1 < count ? group[i + 1] : NULL;
	}
	return true;
}

static void join_racks(struct problem_broker **all, size_t count)
{
	qsort(all, count, sizeof(struct problem_broker *), by_rack_and_id);
	for (size_t first = 0, end = 0; first < count; first = end) {
		const struct blame rack = { .kind = BLAME_RACK, .name = all[first]->rack };

		while (end < count && !kmeta_bytes_compare(all[end]->rack, rack.name))
			end++;
		if (rack.name.size)
			join_if_down(all + first, end - first, rack);
	}
}

/* A partial state may lack brokers of a rack. */
enum kmeta_status problems_join_brokers(struct problems *p)
{
	struct problem_broker **all = calloc(p->brokers.count + 1, sizeof(struct problem_broker *));

	if (!all)
		return finding_memory(p->why);
	for (size_t i = 0; i < p->brokers.count; i++)
		all[i] = &p->brokers.at[i];
	if (!p->image->is_partial &&
	    !join_if_down(all, p->brokers.count, (struct blame){ .kind = BLAME_ALL_BROKERS }))
		join_racks(all, p->brokers.count);
	free(all);
	return KMETA_OK;
}

enum kmeta_status problems_list_brokers(struct problems *p)
{
	enum kmeta_status status;

	memset(p->brokers.near, 0xff, sizeof(p->brokers.near));
	p->brokers.at = calloc(p->image->counts[KMETA_BROKER] + 1, sizeof(*p->brokers.at));
	if (!p->brokers.at || !scopes_list(&p->scopes, p->image, -1))
		return finding_memory(p->why);
	FOR_EACH_ENTITY (broker, p->image, KMETA_BROKER, &status, p->why)
		add_broker(p, &broker);
	return status;
}
