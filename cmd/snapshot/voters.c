/* SPDX-License-Identifier: Apache-2.0 */
/* voters.c: decides on the voters of the result, and checks that one can become leader. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "../common/properties.h"
#include "base/typed.h"
#include "snapshot.h"

/* The levels of kraft.version that nodes with voters in the log support. */
enum { LEAST_VERSION = 0, MOST_VERSION = 1 };

/* ---- lists ---- */

static char *keep_text(struct voters *v, const char *text, size_t size)
{
	char **texts = realloc(v->texts, (v->texts_count + 1) * sizeof(*texts));

	if (!texts)
		return NULL;
	v->texts = texts;
	texts[v->texts_count] = strndup(text, size);
	return texts[v->texts_count] ? texts[v->texts_count++] : NULL;
}

static struct kmeta_voter *add_voter(struct voters *v)
{
	struct kmeta_voter *at = realloc(v->at, (v->count + 1) * sizeof(*at));

	if (!at)
		return NULL;
	v->at = at;
	at[v->count] = (struct kmeta_voter){ .least_version = LEAST_VERSION,
		                             .most_version = MOST_VERSION };
	return &at[v->count++];
}

void voters_release(struct voters *voters)
{
	for (size_t i = 0; i < voters->texts_count; i++)
		free(voters->texts[i]);
	free(voters->texts);
	free(voters->at);
	*voters = (struct voters){ 0 };
}

const struct kmeta_voter *voters_find(const struct voters *voters, int32_t id)
{
	for (size_t i = 0; i < voters->count; i++)
		if (voters->at[i].id == id)
			return &voters->at[i];
	return NULL;
}

bool voters_has_address(const struct kmeta_voter *voter)
{
	for (const char *at = voter->host; *at; at++)
		if (!isalnum((unsigned char)*at) && !strchr(".-_:%", *at))
			return false;
	return voter->host[strspn(voter->host, "0.:")] && voter->port;
}

/* ---- the command line ---- */

/* ID@DIRECTORYID@[LISTENER://]HOST:PORT, or ID@HOST:PORT:DIRECTORYID as for kafka-storage. */
struct voter_parts {
	const char *id, *directory, *listener, *host, *port;
	size_t listener_size, host_size;
};

static bool split_voter(char *text, struct voter_parts *parts)
{
	char *second = strchr(text, '@'), *rest, *scheme, *colon;

	*parts = (struct voter_parts){ .id = text };
	if (!second)
		return false;
	*second++ = '\0';
	rest = strchr(second, '@');
	if (rest) {
		*rest++ = '\0';
		parts->directory = second;
	} else {
		rest = second;
		colon = strrchr(rest, ':');
		if (!colon)
			return false;
		*colon = '\0';
		parts->directory = colon + 1;
	}
	scheme = strstr(rest, "://");
	if (scheme) {
		parts->listener = rest;
		parts->listener_size = (size_t)(scheme - rest);
		rest = scheme + 3;
	}
	colon = strrchr(rest, ':');
	if (!colon || colon == rest)
		return false;
	parts->host = rest;
	parts->host_size = (size_t)(colon - rest);
	parts->port = colon + 1;
	/* Kafka stores IPv6 addresses without brackets. */
	if (rest[0] == '[' && colon[-1] == ']') {
		parts->host++;
		parts->host_size -= 2;
	}
	return parts->host_size > 0 && (!parts->listener || parts->listener_size);
}

static bool take_number(const char *text, long least, long most, long *number)
{
	char *end;

	*number = strtol(text, &end, 10);
	return end != text && !*end && *number >= least && *number <= most;
}

/* Parses a voter. False: the text is invalid. */
static bool take_voter(struct voters *v, char *text)
{
	struct voter_parts parts;
	struct kmeta_voter *voter;
	long id, port;

	if (!split_voter(text, &parts) || !take_number(parts.id, 0, INT32_MAX, &id) ||
	    !take_number(parts.port, 1, UINT16_MAX, &port))
		return false;
	voter = add_voter(v);
	if (!voter || !kmeta_uuid_parse(parts.directory, voter->directory))
		return false;
	voter->id = (int32_t)id;
	voter->port = (uint16_t)port;
	voter->host = keep_text(v, parts.host, parts.host_size);
	if (parts.listener)
		voter->listener = keep_text(v, parts.listener, parts.listener_size);
	return voter->host && (!parts.listener || voter->listener);
}

void snapshot_take_voters(struct snapshot *s)
{
	const char *text = s->voters_text;

	if (!text || !strcmp(text, "keep"))
		return;
	s->voters_choice = !strcmp(text, "static")               ? VOTERS_STATIC
	                   : node_set_parse(&s->voter_ids, text) ? VOTERS_BY_ID
	                                                         : VOTERS_GIVEN;
	for (struct kmeta_bytes list = bytes_of(text), item = list;
	     s->voters_choice == VOTERS_GIVEN &&
	     (typed_item(&list, &item) || !s->voters_given.count);) {
		char *one = strndup((const char *)item.data, item.size);
		const struct voters *v = &s->voters_given;

		if (!one || !take_voter(&s->voters_given, one))
			common_usage(&s->common,
			             "--voters takes keep, static, node ids as 1,2, or "
			             "ID@DIRECTORYID@HOST:PORT,..., not '%.*s': DIRECTORYID is the "
			             "directory.id in that node's meta.properties",
			             (int)item.size, (const char *)item.data);
		free(one);
		if (voters_find(v, v->at[v->count - 1].id) != &v->at[v->count - 1])
			common_usage(&s->common, "--voters names node %d twice",
			             v->at[v->count - 1].id);
		node_set_add(&s->voter_ids, v->at[v->count - 1].id);
	}
	node_set_sort(&s->voter_ids);
}

/* ---- the nodes of the source ---- */

/* Returns the first field with this name after an array, in its first element. */
static const struct kmeta_field *field_behind(const struct kmeta_fields *fields, const char *array,
                                              const char *name)
{
	const struct kmeta_field *at = kmeta_fields_find(fields, array);

	for (size_t i = 0; at && i < at->span; i++)
		if (!strcmp(at[i].schema->name, name))
			return &at[i];
	return NULL;
}

static const char *keep_field(struct voters *v, const struct kmeta_field *field)
{
	return field ? keep_text(v, (const char *)field->value.bytes.data, field->value.bytes.size)
	             : keep_text(v, "", 0);
}

static bool keep_source_node(struct snapshot *s, const struct kmeta_entity *entity)
{
	const struct kmeta_fields *fields = entity->fields;
	const bool is_voter = entity->kind == KMETA_VOTER;
	const char *const array = is_voter ? "endpoints" : "endPoints";
	const struct kmeta_field *directory = kmeta_fields_find(fields, "voterDirectoryId"),
				 *port = field_behind(fields, array, "port");
	struct voters *v = is_voter ? &s->voters_of_state : &s->controllers;
	/* The records of all three kinds begin with the id. */
	const int32_t id = (int32_t)fields->at[0].value.integer;
	struct kmeta_voter *voter;

	if (entity->kind == KMETA_BROKER) {
		node_set_add(&s->brokers, id);
		return !s->brokers.ids.failed;
	}
	voter = add_voter(v);
	if (!voter)
		return false;
	voter->id = id;
	if (directory)
		memcpy(voter->directory, directory->value.bytes.data, sizeof(voter->directory));
	voter->port = port ? (uint16_t)port->value.integer : 0;
	voter->listener = keep_field(v, field_behind(fields, array, "name"));
	voter->host = keep_field(v, field_behind(fields, array, "host"));
	return voter->listener && voter->host;
}

static enum kmeta_status keep_nodes(struct snapshot *s, const struct kmeta_image *state,
                                    enum kmeta_entity_kind kind, struct kmeta_finding *why)
{
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity entity;
	enum kmeta_status status = kmeta_walk_open_kind(&walk, state, kind, NULL, 0, why);

	while (status == KMETA_OK && (status = kmeta_walk_next(walk, &entity, why)) == KMETA_OK)
		if (!keep_source_node(s, &entity))
			status = finding_memory(why);
	kmeta_walk_close(walk);
	return status == KMETA_END ? KMETA_OK : status;
}

/* The nodes of today matter, also for an earlier state; unless its own voters are written. */
enum kmeta_status snapshot_read_nodes(struct snapshot *s, struct kmeta_finding *why)
{
	const struct kmeta_image *today = s->latest ? s->latest : s->state;

	s->was_dynamic = kmeta_image_quorum(today).kraft_version > 0;
	if (keep_nodes(s, s->voters_choice == VOTERS_KEEP ? s->state : today, KMETA_VOTER, why) !=
	            KMETA_OK ||
	    keep_nodes(s, today, KMETA_CONTROLLER, why) != KMETA_OK)
		return KMETA_FAILED;
	s->old_voters = s->voters_of_state.count ? &s->voters_of_state : &s->controllers;
	return keep_nodes(s, today, KMETA_BROKER, why);
}

/* ---- deciding ---- */

/* Kafka looks up the endpoint of a voter by the name of the controller listener. */
static void settle_listeners(struct snapshot *s)
{
	const struct voters *old = s->old_voters;
	const char *usual =
		old->count && old->at[0].listener[0] ? old->at[0].listener : "CONTROLLER";

	for (size_t i = 0; i < s->voters_given.count; i++) {
		struct kmeta_voter *voter = &s->voters_given.at[i];
		const struct kmeta_voter *same = voters_find(old, voter->id);

		if (!voter->listener)
			voter->listener = same && same->listener[0] ? same->listener : usual;
	}
}

/* The directory id of a given disk wins over that in the log, since the disk may be a new one. */
static enum kmeta_status add_voter_by_id(struct snapshot *s, int32_t id, struct kmeta_finding *why)
{
	const struct kmeta_voter *const old = voters_find(&s->voters_of_state, id),
					*const registered = voters_find(&s->controllers, id),
					*const known =
						old && (!registered || voters_has_address(old))
							? old
							: registered;
	const struct disk *disk = source_disk_of(s, id);
	const struct kmeta_node *node = id == s->node.id ? &s->node : disk ? &disk->node : NULL;
	const uint8_t *directory = node && node->has_directory_id ? node->directory_id
	                           : old                          ? old->directory
	                                                          : NULL;
	struct kmeta_voter *voter = add_voter(&s->voters_given);

	if (!voter)
		return finding_memory(why);
	voter->id = id;
	voter->host = known && (s->is_dynamic || !s->is_other_cluster) ? known->host : "";
	voter->port = known ? known->port : 0;
	if (directory)
		memcpy(voter->directory, directory, sizeof(voter->directory));
	if (s->is_dynamic && (!directory || !voters_has_address(voter)))
		return common_fault(
			why, KMETA_BAD_ARGUMENT, NULL,
			"the log has no %s of a controller %d: name it as --voters=%d@DIRECTORYID@HOST:PORT",
			voters_has_address(voter) ? "directory id" : "address", id, id);
	if (!known && s->old_voters->count && s->voters_choice == VOTERS_BY_ID)
		return common_fault(
			why, KMETA_BAD_ARGUMENT, NULL,
			"the log knows no controller %d: for a new one, use --voters=static --node-id=%d",
			id, id);
	return KMETA_OK;
}

static enum kmeta_status settle_kind_of_quorum(struct snapshot *s, struct kmeta_finding *why)
{
	const bool is_too_old = s->level && s->level < kmeta_metadata_version_find("3.9");

	if (s->voters_choice == VOTERS_GIVEN && is_too_old)
		return common_fault(
			why, KMETA_BAD_ARGUMENT, NULL,
			"voters in the log need release 3.9 or later: give --voters only node ids");
	s->is_dynamic = s->voters_choice == VOTERS_GIVEN ||
	                (s->voters_choice != VOTERS_STATIC &&
	                 kmeta_image_quorum(s->state).kraft_version > 0);
	return KMETA_OK;
}

enum kmeta_status snapshot_settle_voters(struct snapshot *s, struct kmeta_finding *why)
{
	enum kmeta_status status = settle_kind_of_quorum(s, why);

	s->voters = &s->voters_given;
	if (s->voters_choice == VOTERS_KEEP && s->is_dynamic) {
		s->voters = &s->voters_of_state;
		for (size_t i = 0; i < s->voters->count; i++)
			node_set_add(&s->voter_ids, s->voters->at[i].id);
		node_set_sort(&s->voter_ids);
	} else if (s->voters_choice != VOTERS_GIVEN) {
		if (s->voters_choice != VOTERS_BY_ID)
			node_set_add(&s->voter_ids, s->node.id);
		for (size_t i = 0; i < node_set_count(&s->voter_ids) && status == KMETA_OK; i++)
			status = add_voter_by_id(s, node_set_ids(&s->voter_ids)[i], why);
	}
	settle_listeners(s);
	return s->voter_ids.ids.failed ? finding_memory(why) : status;
}

bool snapshot_changes_voters(const struct snapshot *s)
{
	if (s->voters == s->old_voters)
		return false;
	if (s->was_dynamic != s->is_dynamic || s->old_voters->count != s->voters->count)
		return true;
	for (size_t i = 0; i < s->voters->count; i++) {
		const struct kmeta_voter *same = voters_find(s->old_voters, s->voters->at[i].id);

		if (!same ||
		    (s->is_dynamic && memcmp(same->directory, s->voters->at[i].directory, 16) != 0))
			return true;
	}
	return false;
}

void snapshot_put_obstacle(const struct snapshot *s, struct kmeta_buffer *out)
{
	const struct kmeta_voter *own = voters_find(s->voters, s->node.id);

	if (!s->voters->count) {
		kmeta_buffer_format(out,
		                    "kraft.version is %d, but there are no voters: name them "
		                    "with --voters, or use --voters=static",
		                    kmeta_image_quorum(s->state).kraft_version);
	} else if (s->out_kind != OUT_DIRECTORY) {
		return;
	} else if (!own) {
		kmeta_buffer_format(out, "node %d is not among the voters (", s->node.id);
		node_set_put(out, NULL, &s->voter_ids);
		kmeta_buffer_format(out, "): name others with --voters, or another --node-id");
	} else if (s->is_dynamic && memcmp(own->directory, s->node.directory_id, 16) != 0) {
		kmeta_buffer_format(out, "voter %d has the directory id ", own->id);
		properties_put_uuid(out, own->directory);
		kmeta_buffer_format(out, ", but directory.id of meta.properties is ");
		properties_put_uuid(out, s->node.directory_id);
		kmeta_buffer_format(out, ": for Kafka they are two nodes; use the same id for "
		                         "--voters and --directory-id");
	}
}
