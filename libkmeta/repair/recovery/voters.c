/* SPDX-License-Identifier: Apache-2.0 */
/* voters.c: decides on the voters of the result, and checks that one can become leader. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "cluster/state/server_files.h"
#include "cluster/state/side_text.h"
#include "cluster/state/walk.h"
#include "core/base/typed.h"
#include "diagnose/node/properties.h"
#include "repair/recovery/recovery.h"

/* The levels of kraft.version that nodes with voters in the log support. */
enum { LEAST_VERSION = 0, MOST_VERSION = 1 };

/* ---- lists ---- */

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
	pool_release(&voters->texts);
	free(voters->at);
	*voters = (struct voters){ 0 };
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
	const char *id, *directory, *port;
	struct kmeta_bytes listener, host;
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
		*scheme = '\0';
		parts->listener = bytes_of(rest);
		rest = scheme + 3;
	}
	colon = strrchr(rest, ':');
	if (!colon || colon == rest)
		return false;
	*colon = '\0';
	parts->host = host_without_brackets(bytes_of(rest));
	parts->port = colon + 1;
	return parts->host.size && (!scheme || parts->listener.size);
}

/* Parses a voter. False: the text is invalid. */
static bool take_voter(struct voters *v, char *text)
{
	struct voter_parts parts;
	struct kmeta_voter *voter;
	int64_t id, port;

	if (!split_voter(text, &parts) || !config_long(bytes_of(parts.id), 0, INT32_MAX, &id) ||
	    !config_long(bytes_of(parts.port), 1, UINT16_MAX, &port))
		return false;
	voter = add_voter(v);
	if (!voter || !kmeta_uuid_parse(parts.directory, voter->directory))
		return false;
	voter->id = (int32_t)id;
	voter->port = (uint16_t)port;
	voter->host = pool_text(&v->texts, parts.host);
	if (parts.listener.size)
		voter->listener = pool_text(&v->texts, parts.listener);
	return voter->host && (!parts.listener.size || voter->listener);
}

static enum kmeta_status take_given_voter(struct recovery *s, struct kmeta_bytes item,
                                          struct kmeta_finding *why)
{
	char *one = strndup((const char *)item.data, item.size);
	const struct voters *v = &s->voters_given;
	const bool is_valid = one && take_voter(&s->voters_given, one);

	free(one);
	if (!is_valid)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "--voters: invalid value '%.*s'; expected keep, static, node "
		                   "IDs such as 1,2, or ID@DIRECTORYID@HOST:PORT,... "
		                   "(DIRECTORYID is the directory.id in the node's "
		                   "meta.properties)",
		                   (int)item.size, (const char *)item.data);
	if (voters_find(v, v->at[v->count - 1].id) != &v->at[v->count - 1])
		return finding_set(why, KMETA_BAD_ARGUMENT, "--voters lists node %d twice",
		                   v->at[v->count - 1].id);
	node_set_add(&s->result.voter_ids, v->at[v->count - 1].id);
	return KMETA_OK;
}

enum kmeta_status recovery_take_voters(struct recovery *s, const char *text,
                                       struct kmeta_finding *why)
{
	if (!text || !strcmp(text, "keep"))
		return KMETA_OK;
	s->voters_choice = !strcmp(text, "static")                      ? VOTERS_STATIC
	                   : node_set_parse(&s->result.voter_ids, text) ? VOTERS_BY_ID
	                                                                : VOTERS_GIVEN;
	for (struct kmeta_bytes list = bytes_of(text), item = list;
	     s->voters_choice == VOTERS_GIVEN &&
	     (typed_item(&list, &item) || !s->voters_given.count);)
		if (take_given_voter(s, item, why) != KMETA_OK)
			return KMETA_FAILED;
	node_set_sort(&s->result.voter_ids);
	return KMETA_OK;
}

/* ---- the nodes of the source ---- */

/* The fields of an endpoint are name, host and port. "endpoint" NULL: the node has none. */
static bool keep_endpoint(struct voters *v, const struct kmeta_fields *node,
                          const struct kmeta_field *endpoint)
{
	const struct kmeta_field *directory = kmeta_fields_find(node, "voterDirectoryId");
	const struct kmeta_bytes name = endpoint ? endpoint[1].value.bytes : bytes_of(""),
				 host = endpoint ? endpoint[2].value.bytes : bytes_of("");
	struct kmeta_voter *voter = add_voter(v);

	if (!voter)
		return false;
	voter->id = (int32_t)node->at[0].value.integer;
	if (directory)
		memcpy(voter->directory, directory->value.bytes.data, sizeof(voter->directory));
	voter->port = endpoint ? (uint16_t)endpoint[3].value.integer : 0;
	voter->listener = pool_text(&v->texts, name);
	voter->host = pool_text(&v->texts, host);
	return voter->listener && voter->host;
}

/* The records of all three kinds begin with the id. */
static bool keep_source_node(struct recovery *s, const struct kmeta_entity *entity)
{
	const bool is_voter = entity->kind == KMETA_VOTER;
	const struct kmeta_field *array =
		kmeta_fields_find(entity->fields, is_voter ? "endpoints" : "endPoints");
	const size_t span = array ? array->span : 0;

	if (entity->kind == KMETA_BROKER) {
		node_set_add(&s->brokers, (int32_t)entity->fields->at[0].value.integer);
		return !s->brokers.ids.failed;
	}
	if (!keep_endpoint(is_voter ? &s->voters_of_state : &s->controllers, entity->fields,
	                   span > 1 ? array + 1 : NULL))
		return false;
	for (size_t at = span > 1 ? 1 + array[1].span : span; at < span; at += array[at].span)
		if (!keep_endpoint(is_voter ? &s->more_of_state : &s->more_of_controllers,
		                   entity->fields, array + at))
			return false;
	return true;
}

/* The voters of the last election. The registration of a controller stays after it has left. */
static bool keep_elected(struct recovery *s, const struct kmeta_image *state)
{
	const struct kmeta_buffer *ids = &state->electors;

	for (size_t n = 0; !ids->size && n < s->logs.count; n++)
		ids = &s->logs.at[n]->election.voters;
	for (size_t at = 0; at < ids->size; at += sizeof(int32_t)) {
		struct kmeta_voter one = { .listener = "", .host = "" }, *voter;

		memcpy(&one.id, ids->at + at, sizeof(one.id));
		if (one.id < 0 || voters_find(&s->elected, one.id))
			continue;
		voter = add_voter(&s->elected);
		if (!voter)
			return false;
		*voter = voters_find(&s->controllers, one.id)
		                 ? *voters_find(&s->controllers, one.id)
		                 : one;
	}
	return true;
}

static enum kmeta_status keep_nodes(struct recovery *s, const struct kmeta_image *state,
                                    enum kmeta_entity_kind kind, struct kmeta_finding *why)
{
	enum kmeta_status status;

	FOR_EACH_WALKED (entity, state, kind, 0, &status, why)
		if (!keep_source_node(s, &entity))
			status = finding_memory(why);
	return status;
}

/* ---- the settings of the servers ---- */

/* Takes HOST:PORT. Of two addresses of a node, the first that others can connect to counts. */
static bool keep_configured(struct recovery *s, int64_t id, struct kmeta_bytes address)
{
	struct voters *all = &s->configured;
	struct kmeta_voter *voter = (struct kmeta_voter *)voters_find(all, (int32_t)id);
	size_t colon = address.size;
	int64_t port;

	if (voter && voters_has_address(voter))
		return true;
	voter = voter ? voter : add_voter(all);
	if (!voter)
		return false;
	*voter = (struct kmeta_voter){ .id = (int32_t)id, .listener = "", .host = "" };
	while (colon && address.data[colon - 1] != ':')
		colon--;
	if (!colon ||
	    !config_long((struct kmeta_bytes){ address.data + colon, address.size - colon }, 1,
	                 UINT16_MAX, &port))
		return true;
	voter->port = (uint16_t)port;
	voter->host =
		pool_text(&all->texts,
	                  host_without_brackets((struct kmeta_bytes){ address.data, colon - 1 }));
	return voter->host;
}

static bool keep_listed_voters(struct recovery *s, const struct config *config)
{
	struct kmeta_bytes list = config_value(&config->text, "controller.quorum.voters");
	int64_t id;

	while (config->voters.size && list.size) {
		struct kmeta_bytes voter = config_part(&list, ',');

		if (config_long(config_part(&voter, '@'), 0, INT32_MAX, &id) &&
		    !keep_configured(s, id, voter))
			return false;
	}
	return true;
}

static bool keep_configured_controllers(struct recovery *s)
{
	const size_t count = s->asked->configs ? s->asked->configs->count : 0;
	bool room = true;

	for (size_t n = 0; room && n < count; n++)
		room = keep_listed_voters(s, &s->asked->configs->at[n]);
	for (size_t n = 0; room && n < count; n++)
		if (s->asked->configs->at[n].node >= 0 &&
		    s->asked->configs->at[n].roles & 1u << KMETA_AS_CONTROLLER)
			room = keep_configured(s, s->asked->configs->at[n].node,
			                       s->asked->configs->at[n].controller);
	return room;
}

/* The bootstrap servers of a dynamic quorum have no ids, so each needs the settings of its node. */
static bool are_all_configured(const struct recovery *s)
{
	size_t servers = 0;

	for (size_t n = 0; s->configured.count && n < s->asked->configs->count; n++) {
		const struct config *config = &s->asked->configs->at[n];
		struct kmeta_bytes list = config_value(&config->text,
		                                       "controller.quorum.bootstrap.servers"),
				   item;
		size_t count = 0;

		if (config->voters.size)
			return true;
		while (typed_item(&list, &item))
			count++;
		servers = count > servers ? count : servers;
	}
	return servers && s->configured.count >= servers;
}

/* The nodes of today matter, also for an earlier state; unless its own voters are written. */
enum kmeta_status recovery_read_nodes(struct recovery *s, struct kmeta_finding *why)
{
	const struct kmeta_image *today = s->latest ? s->latest : s->state;

	s->was_dynamic = kmeta_image_quorum(today).kraft_version > 0;
	if (keep_nodes(s,
	               s->voters_choice == VOTERS_KEEP && !recovery_follows_disks(s) ? s->state
	                                                                             : today,
	               KMETA_VOTER, why) != KMETA_OK ||
	    keep_nodes(s, today, KMETA_CONTROLLER, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!keep_elected(s, today) || !keep_configured_controllers(s))
		return finding_memory(why);
	s->old_voters = s->voters_of_state.count ? &s->voters_of_state
	                : s->elected.count       ? &s->elected
	                                         : &s->controllers;
	if (s->is_rebuilt && s->voters_choice == VOTERS_KEEP && are_all_configured(s))
		s->old_voters = &s->configured;
	for (size_t v = 0; v < s->old_voters->count; v++)
		node_set_add(&s->old_voter_ids, s->old_voters->at[v].id);
	if (s->old_voter_ids.ids.failed)
		return finding_memory(why);
	return keep_nodes(s, today, KMETA_BROKER, why);
}

/* ---- deciding ---- */

/* Kafka looks up the endpoint of a voter by the name of the controller listener. */
static void settle_listeners(struct recovery *s)
{
	const struct voters *old = s->old_voters;
	const char *usual =
		old->count && old->at[0].listener[0] ? old->at[0].listener : "CONTROLLER";

	FOR_EACH_IN (struct kmeta_voter, voter, &s->voters_given) {
		const struct kmeta_voter *same = voters_find(old, voter->id);

		if (!voter->listener)
			voter->listener = same && same->listener[0] ? same->listener : usual;
	}
}

/* Returns the voter of the state, unless only its registration may have an address. NULL: none. */
static const struct kmeta_voter *find_known_voter(const struct recovery *s, int32_t id)
{
	const struct kmeta_voter *old = voters_find(&s->voters_of_state, id);
	const struct kmeta_voter *registered = voters_find(&s->controllers, id);

	return old && (!registered || voters_has_address(old)) ? old : registered;
}

/* The directory id of a given disk wins over that in the log, since the disk may be a new one. */
static enum kmeta_status add_voter_by_id(struct recovery *s, int32_t id, struct kmeta_finding *why)
{
	const struct kmeta_voter *old = voters_find(&s->voters_of_state, id);
	const struct kmeta_voter *known = find_known_voter(s, id);
	const struct kmeta_voter *configured = voters_find(&s->configured, id);
	const struct disk *disk = recovery_place_of(s, id).disk;
	const struct kmeta_node *node = id == s->result.node.id ? &s->result.node
	                                : disk                  ? &disk->node
	                                                        : NULL;
	const uint8_t *directory = node && node->has_directory_id ? node->directory_id
	                           : old                          ? old->directory
	                                                          : NULL;
	struct kmeta_voter *voter = add_voter(&s->voters_given);

	if (!voter)
		return finding_memory(why);
	voter->id = id;
	voter->host =
		known && (s->result.is_dynamic || !s->result.is_other_cluster) ? known->host : "";
	voter->port = known ? known->port : 0;
	if (configured && !voters_has_address(voter)) {
		voter->host = configured->host;
		voter->port = configured->port;
	}
	if (directory)
		memcpy(voter->directory, directory, sizeof(voter->directory));
	if (s->result.is_dynamic && (!directory || !voters_has_address(voter)))
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "the log has no %s for controller %d: specify it as "
		                   "--voters=%d@DIRECTORYID@HOST:PORT",
		                   voters_has_address(voter) ? "directory ID" : "address", id, id);
	if (!known && s->controllers.count && !voters_find(s->old_voters, id) &&
	    s->voters_choice == VOTERS_BY_ID)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "controller %d does not appear in the log. If it is a new "
		                   "controller, use --voters=static --node-id=%d",
		                   id, id);
	return KMETA_OK;
}

static enum kmeta_status settle_kind_of_quorum(struct recovery *s, struct kmeta_finding *why)
{
	const bool is_too_old =
		s->asked->level && s->asked->level < kmeta_metadata_version_find("3.9");

	if (s->voters_choice == VOTERS_GIVEN && is_too_old)
		return finding_set(
			why, KMETA_BAD_ARGUMENT,
			"a dynamic quorum needs Kafka 3.9 or later: pass only node IDs to "
			"--voters");
	s->result.is_dynamic = s->voters_choice == VOTERS_GIVEN ||
	                       (s->voters_choice != VOTERS_STATIC &&
	                        kmeta_image_quorum(s->state).kraft_version > 0);
	return KMETA_OK;
}

/* Nodes use the first of controller.listener.names, which the log does not tell: so all are kept. */
static bool add_endpoints(struct recovery *s, const struct kmeta_voter *voter)
{
	const struct kmeta_voter *first = find_known_voter(s, voter->id);
	const bool is_of_state = first && first == voters_find(&s->voters_of_state, voter->id);
	const struct voters *more = is_of_state ? &s->more_of_state : &s->more_of_controllers;

	for (size_t n = 0; n < more->count + 2; n++) {
		const struct kmeta_voter *other = !n ? voter : n == 1 ? first : &more->at[n - 2];
		struct kmeta_voter *added;

		if (n && (!other || other->id != voter->id ||
		          !strcmp(other->listener, voter->listener) ||
		          (n == 1 && !voters_find(more, voter->id))))
			continue;
		added = add_voter(&s->result.endpoints);
		if (!added)
			return false;
		*added = *voter;
		added->listener = other->listener;
		added->port = other->port;
		/* A voter that has moved takes its other listeners along. */
		if (first && strcmp(other->host, first->host) != 0)
			added->host = other->host;
	}
	return true;
}

static void take_voters_as_they_are(struct recovery *s, const struct voters *voters)
{
	for (size_t i = 0; i < voters->count; i++)
		node_set_add(&s->result.voter_ids, voters->at[i].id);
	node_set_sort(&s->result.voter_ids);
}

enum kmeta_status recovery_settle_voters(struct recovery *s, struct kmeta_finding *why)
{
	enum kmeta_status status = settle_kind_of_quorum(s, why);

	s->result.voters = &s->voters_given;
	if (s->voters_choice == VOTERS_KEEP && s->result.is_dynamic) {
		s->result.voters = &s->voters_of_state;
		take_voters_as_they_are(s, s->result.voters);
	} else if (s->voters_choice != VOTERS_GIVEN) {
		if (s->voters_choice == VOTERS_KEEP && recovery_restarts_cluster(s) &&
		    voters_find(s->old_voters, s->result.node.id))
			take_voters_as_they_are(s, s->old_voters);
		else if (s->voters_choice != VOTERS_BY_ID)
			node_set_add(&s->result.voter_ids, s->result.node.id);
		for (size_t i = 0; i < node_set_count(&s->result.voter_ids) && status == KMETA_OK;
		     i++)
			status = add_voter_by_id(s, node_set_ids(&s->result.voter_ids)[i], why);
	}
	settle_listeners(s);
	for (size_t i = 0; i < s->result.voters->count && status == KMETA_OK; i++)
		if (!add_endpoints(s, &s->result.voters->at[i]))
			status = finding_memory(why);
	return s->result.voter_ids.ids.failed ? finding_memory(why) : status;
}

bool recovery_changes_voters(const struct recovery *s)
{
	if (s->result.voters == s->old_voters)
		return false;
	if (s->was_dynamic != s->result.is_dynamic ||
	    s->old_voters->count != s->result.voters->count)
		return true;
	for (size_t i = 0; i < s->result.voters->count; i++) {
		const struct kmeta_voter *same =
			voters_find(s->old_voters, s->result.voters->at[i].id);

		if (!same || (s->result.is_dynamic &&
		              memcmp(same->directory, s->result.voters->at[i].directory, 16) != 0))
			return true;
	}
	return false;
}

void recovery_put_obstacle(const struct recovery *s, struct kmeta_buffer *out)
{
	const struct kmeta_voter *own = voters_find(s->result.voters, s->result.node.id);

	if (!s->result.voters->count) {
		kmeta_buffer_format(out,
		                    "kraft.version is %d, but there are no voters: specify them "
		                    "with --voters, or use --voters=static",
		                    kmeta_image_quorum(s->state).kraft_version);
	} else if (s->asked->out_kind != OUT_DIRECTORY) {
		return;
	} else if (!own) {
		kmeta_buffer_format(out, "node %d is not among the voters (", s->result.node.id);
		node_set_put(out, NULL, &s->result.voter_ids);
		kmeta_buffer_format(out, "): change --voters or --node-id");
	} else if (s->result.is_dynamic &&
	           memcmp(own->directory, s->result.node.directory_id, 16) != 0) {
		kmeta_buffer_format(out, "voter %d has directory ID ", own->id);
		properties_put_uuid(out, own->directory);
		kmeta_buffer_format(out, ", but directory.id in meta.properties is ");
		properties_put_uuid(out, s->result.node.directory_id);
		kmeta_buffer_format(out, ", so Kafka will treat them as different nodes. Use the "
		                         "same ID for --voters and --directory-id");
	}
}
