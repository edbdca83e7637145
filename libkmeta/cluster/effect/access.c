/* SPDX-License-Identifier: Apache-2.0 */
/* access.c: decides who may do what, as Kafka's StandardAuthorizer does. */
#include <stdlib.h>

#include "cluster/effect/effect.h"
#include "cluster/state/walk.h"
#include "core/base/finding.h"
#include "core/print/text_words.h"

#define ALLOW_EVERYONE "allow.everyone.if.no.acl.found"
#define THE_CLUSTER    ((struct acl_resource){ ON_CLUSTER, bytes_of(ACL_CLUSTER) })

struct access_entry {
	struct acl_entry acl;
	const struct item *item;
	struct acl_network hosts;
	unsigned operations;       /* as bits; none if it is for another principal or host */
	struct access_entry *next; /* with the same pattern */
};

struct entry_list {
	const struct access_entry **at;
	size_t count;
};

/* ---- the settings of the authorizer ---- */

static enum kmeta_status check_authorizer_setting(const struct config *file,
                                                  const struct config *first, const char *name,
                                                  struct kmeta_finding *why)
{
	const struct config_entry *entry = config_entry(&file->text, name);
	const struct kmeta_bytes own = config_value(&file->text, name),
				 other = config_value(&first->text, name);

	if (entry && entry->is_template)
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, file->name,
			"%s comes from a config provider or template. Use --config with a copy "
			"of the file that contains the resolved value",
			name);
	if (strcmp(name, ALLOW_EVERYONE) != 0 ? kmeta_bytes_compare(own, other) != 0
	                                      : setting_is_true(own) != setting_is_true(other))
		return finding_refuse(why, KMETA_BAD_ARGUMENT, file->name,
		                      "%s differs from the value in %.100s. Pass only one of the "
		                      "files to --config",
		                      name, first->name);
	return KMETA_OK;
}

static const struct config *next_of_broker(const struct configs *files,
                                           const struct config *previous)
{
	return configs_next_for(files, -1, previous);
}

static enum kmeta_status configure_authorizer(struct authorizer *to, const struct configs *files,
                                              const struct config *(*next)(const struct configs *,
                                                                           const struct config *),
                                              struct kmeta_finding *why)
{
	static const char *const names[] = { AUTHORIZER, SUPER_USERS, ALLOW_EVERYONE };
	const struct config *first = next(files, NULL);
	struct kmeta_bytes authorizer;

	if (!first)
		return KMETA_OK;
	for (const struct config *file = first; file; file = next(files, file))
		for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
			if (check_authorizer_setting(file, first, names[i], why) != KMETA_OK)
				return KMETA_FAILED;
	authorizer = config_value(&first->text, AUTHORIZER);
	if (authorizer.size && !bytes_are(authorizer, STANDARD_AUTHORIZER))
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, first->name,
			"unsupported authorizer %.100s: only StandardAuthorizer can be "
			"evaluated. Use kmeta acls to list the ACLs",
			(const char *)authorizer.data);
	to->is_off = !authorizer.size;
	to->super_users = config_value(&first->text, SUPER_USERS);
	to->allows_everyone = setting_is_true(config_value(&first->text, ALLOW_EVERYONE));
	return KMETA_OK;
}

/* A broker forwards these requests to the active controller, without a look at the ACLs. */
static const struct authorizer *authorizer_for(const struct access *a, int type, int operation)
{
	static const unsigned forwarded[RESOURCE_TYPES] = {
		[ON_TOPIC] = OP(CREATE) | OP(DELETE) | OP(ALTER) | OP(ALTER_CONFIGS),
		[ON_GROUP] = OP(ALTER_CONFIGS),
		[ON_CLUSTER] = OP(CREATE) | OP(ALTER) | OP(ALTER_CONFIGS),
		[ON_USER] = OP(CREATE_TOKENS)
	};

	return (unsigned)type < RESOURCE_TYPES && forwarded[type] >> operation & 1
	               ? &a->of_controllers
	               : &a->of_brokers;
}

static bool is_among_users(struct kmeta_bytes list, struct kmeta_bytes principal)
{
	while (list.size)
		if (!kmeta_bytes_compare(config_part(&list, ';'), principal))
			return true;
	return false;
}

/* User:* is no wildcard there. */
static bool is_super_user(const struct authorizer *by, struct kmeta_bytes principal)
{
	return principal.data && principal.size && !bytes_are(principal, ACL_EVERYBODY) &&
	       is_among_users(by->super_users, principal);
}

static bool is_any_super_user(const struct access *a, struct kmeta_bytes principal)
{
	return is_super_user(&a->of_brokers, principal) ||
	       is_super_user(&a->of_controllers, principal);
}

static bool may_allow_everyone(const struct access *a)
{
	return a->of_brokers.allows_everyone || a->of_controllers.allows_everyone;
}

const char *access_assumption(const struct access *a)
{
	if (!a->image->files)
		return "no --config=FILE specified; assuming StandardAuthorizer, no " SUPER_USERS
		       ", and " ALLOW_EVERYONE "=false";
	if (a->of_brokers.is_off != a->of_controllers.is_off ||
	    a->of_brokers.allows_everyone != a->of_controllers.allows_everyone ||
	    kmeta_bytes_compare(a->of_brokers.super_users, a->of_controllers.super_users))
		return "broker and controller configs differ: the controller's config governs "
		       "create, delete and alter operations";
	return a->of_brokers.is_off ? "the config file does not set " AUTHORIZER
	                              ", so everything is allowed, regardless of the ACLs"
	                            : NULL;
}

/* ---- ACLs by their pattern ---- */

static int compare_acl_resources(struct acl_resource a, struct acl_resource b)
{
	return a.type != b.type ? a.type - b.type : kmeta_bytes_compare(a.name, b.name);
}

static bool has_same_pattern(const void *value, const void *key)
{
	const struct acl_entry *a = value, *b = key;

	return (a->pattern == ACL_LITERAL) == (b->pattern == ACL_LITERAL) &&
	       !compare_acl_resources(a->resource, b->resource);
}

static uint64_t hash_of_pattern(const struct access *a, const struct acl_entry *acl)
{
	return table_hash(a->image->seed, acl->resource.name.data, acl->resource.name.size);
}

static bool is_for_principal(const struct access *a, const struct acl_entry *acl)
{
	return !a->principal.data || bytes_are(acl->principal, ACL_EVERYBODY) ||
	       !kmeta_bytes_compare(acl->principal, a->principal);
}

static bool index_acl(struct access *a, const struct item *item)
{
	struct access_entry *e = &a->entries[a->count], *first;
	uint64_t hash;
	bool applies;

	*e = (struct access_entry){ .acl = acl_read(value_of_item(item)), .item = item };
	applies = is_for_principal(a, &e->acl);
	if (!applies && !may_allow_everyone(a))
		return true;
	if (applies && acl_parse_host(e->acl.host, a->releases, &e->hosts) &&
	    (!a->client.size || acl_network_has(&e->hosts, &a->client)))
		e->operations = acl_decided_operations(&e->acl);
	hash = hash_of_pattern(a, &e->acl);
	first = table_find(&a->patterns, hash, has_same_pattern, &e->acl);
	if (first && !applies)
		return true;
	a->count++;
	a->prefix_sizes[e->acl.resource.name.size % sizeof(a->prefix_sizes)] |=
		e->acl.pattern != ACL_LITERAL;
	if (!first)
		return table_add(&a->patterns, hash, e);
	e->next = first->next;
	first->next = e;
	return true;
}

enum kmeta_status access_open(struct access *a, const struct kmeta_image *image,
                              const char *principal, const char *host, struct kmeta_finding *why)
{
	struct scopes scopes;
	bool room = scopes_list(&scopes, image, -1);

	free(scopes.at);
	*a = (struct access){ .image = image,
		              .releases = scopes.releases,
		              .types = text_words(ACL_RECORD, "resourceType"),
		              .operations = text_words(ACL_RECORD, "operation") };
	if (principal && !strchr(principal, ':'))
		return finding_refuse(why, KMETA_BAD_ARGUMENT, NULL,
		                      "a principal must include a type, as in User:%.100s",
		                      principal);
	if (principal)
		a->principal = bytes_of(principal);
	if (host && !acl_parse_address(host, &a->client))
		return finding_refuse(why, KMETA_BAD_ARGUMENT, NULL,
		                      "'%.100s' is not an IP address; ACLs match only IP addresses",
		                      host);
	/* Most such clusters have no authorizer, and allow everything. */
	if (!image->files && !image->counts[KMETA_ACL])
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, nullptr,
			"access is unknown: the state has no ACL, so it depends only on " AUTHORIZER
			" and the other configs in server.properties; pass --config=FILE");
	if (configure_authorizer(&a->of_brokers, image->files, next_of_broker, why) != KMETA_OK ||
	    configure_authorizer(&a->of_controllers, image->files, configs_next_of_controller,
	                         why) != KMETA_OK)
		return KMETA_FAILED;
	a->entries = array_new(image->counts[KMETA_ACL], sizeof(*a->entries));
	a->matched = array_new(image->counts[KMETA_ACL], sizeof(struct access_entry *));
	room = room && a->entries && a->matched;
	FOR_EACH_VALUE (const struct item, item, &image->items)
		room = room && (item->kind != KMETA_ACL || index_acl(a, item));
	return room ? KMETA_OK : finding_memory(why);
}

static void match_pattern(const struct access *a, struct acl_resource resource, int pattern,
                          struct entry_list *list)
{
	const struct acl_entry key = { .resource = resource, .pattern = pattern };

	for (const struct access_entry *e =
	             table_find(&a->patterns, hash_of_pattern(a, &key), has_same_pattern, &key);
	     e; e = e->next)
		list->at[list->count++] = e;
}

/* By principal, with User:* last. Of several that decide alike, the longest name is shown. */
static int compare_matched(const void *left, const void *right)
{
	const struct access_entry *a = *(const struct access_entry *const *)left,
				  *b = *(const struct access_entry *const *)right;
	int order = bytes_are(a->acl.principal, ACL_EVERYBODY) -
	            bytes_are(b->acl.principal, ACL_EVERYBODY);

	order = order ? order : kmeta_bytes_compare(a->acl.principal, b->acl.principal);
	order = order ? order : compare_acl_resources(b->acl.resource, a->acl.resource);
	return order ? order : item_order(a->item, b->item);
}

/* Adds those for which acl_covers() is true. */
static struct entry_list match_resource(const struct access *a, struct acl_resource resource,
                                        struct entry_list list)
{
	match_pattern(a, (struct acl_resource){ resource.type, bytes_of("*") }, ACL_LITERAL, &list);
	if (!bytes_are(resource.name, "*"))
		match_pattern(a, resource, ACL_LITERAL, &list);
	for (size_t size = 0; size <= resource.name.size; size++)
		if (a->prefix_sizes[size % sizeof(a->prefix_sizes)])
			match_pattern(a,
			              (struct acl_resource){ resource.type,
			                                     { resource.name.data, size } },
			              ACL_PREFIXED, &list);
	return list;
}

/* Drops those from "first" on that do not decide an operation, and returns the new count. */
static size_t keep_deciding(struct entry_list list, size_t first, int operation)
{
	size_t kept = first;

	for (size_t i = first; i < list.count; i++)
		if (list.at[i]->operations >> operation & 1)
			list.at[kept++] = list.at[i];
	return kept;
}

/* ---- the decision ---- */

struct question {
	struct acl_resource resource;
	struct kmeta_bytes principal;
	int operation;
	struct entry_list own, common; /* the ACLs of the principal, and of User:* */
	bool has_acls, hides_denied;
	bool other_has_acls; /* see decide_through_other() */
};

struct decision {
	enum access_result result;
	const struct access_entry *acl; /* NULL: "reason" decides */
	const char *reason;
};

static const struct access_entry *entry_at(const struct question *q, size_t at)
{
	return at < q->own.count ? q->own.at[at] : q->common.at[at - q->own.count];
}

/* Returns the next ACL that allows or denies the operation: for all "hosts", or any if that is NULL. */
static const struct access_entry *next_deciding(const struct question *q, bool allows,
                                                const struct acl_network *hosts, size_t *at)
{
	while (*at < q->own.count + q->common.count) {
		const struct access_entry *e = entry_at(q, (*at)++);

		if (e->operations >> q->operation & 1 &&
		    (e->acl.permission == ACL_ALLOW) == allows &&
		    e->acl.resource.type == q->resource.type &&
		    acl_covers(e->acl.pattern, e->acl.resource.name, q->resource.name) &&
		    (!hosts || acl_network_has(&e->hosts, hosts)))
			return e;
	}
	return NULL;
}

static const struct access_entry *first_deciding(const struct question *q, bool allows,
                                                 const struct acl_network *hosts)
{
	return next_deciding(q, allows, hosts, &(size_t){ 0 });
}

static struct decision decide_right(const struct access *a, const struct question *q)
{
	/* Allowed hosts are compared with denied ones in pairs, so only so many are tried. */
	enum { TRIED_HOSTS = 64 };
	const struct authorizer *by = authorizer_for(a, q->resource.type, q->operation);
	const struct access_entry *allow, *deny;

	if (by->is_off)
		return (struct decision){ ACCESS_ALLOWED, NULL, "no " AUTHORIZER };
	if (is_super_user(by, q->principal))
		return (struct decision){ ACCESS_ALLOWED, NULL, SUPER_USERS };
	deny = first_deciding(q, false, &a->client);
	if (deny)
		return (struct decision){ ACCESS_DENIED, deny, NULL };
	allow = first_deciding(q, true, &a->client);
	/* Release 3.2 does not ask whether others have ACLs for the resource. */
	if (allow ||
	    (by->allows_everyone && (!q->has_acls || !(a->releases & RELEASES_FROM(KAFKA_3_3))))) {
		deny = first_deciding(q, false, NULL);
		return (struct decision){ deny ? ACCESS_BY_HOST : ACCESS_ALLOWED,
			                  deny ? deny : allow, ALLOW_EVERYONE };
	}
	for (size_t at = 0, tried = 0; (allow = next_deciding(q, true, NULL, &at)); tried++) {
		deny = first_deciding(q, false, &allow->hosts);
		if (!deny || tried == TRIED_HOSTS)
			return (struct decision){ ACCESS_BY_HOST, allow, NULL };
	}
	return (struct decision){ ACCESS_DENIED, deny, WITHOUT_ACL };
}

/* Create on the cluster is for all topics, and Write on any topic is enough for idempotent writes. */
static struct decision decide_through_other(const struct access *a, struct question q)
{
	enum { TRIED_TOPICS = 64 };
	struct decision d = { ACCESS_DENIED, NULL, NULL };

	q.has_acls = q.other_has_acls;
	if (q.resource.type == ON_TOPIC && q.operation == OP_CREATE) {
		q.resource = THE_CLUSTER;
		d = decide_right(a, &q);
		d.reason = ALLOW_EVERYONE " on " ACL_CLUSTER;
	} else if (q.resource.type == ON_CLUSTER && q.operation == OP_IDEMPOTENT_WRITE) {
		q.operation = OP_WRITE;
		for (size_t at = 0, tried = 0; at < q.own.count + q.common.count &&
		                               tried < TRIED_TOPICS && d.result != ACCESS_ALLOWED;
		     at++) {
			const struct acl_entry *acl = &entry_at(&q, at)->acl;
			struct decision one;

			if (acl->resource.type != ON_TOPIC || acl->permission != ACL_ALLOW)
				continue;
			tried++;
			q.resource = acl->resource;
			one = decide_right(a, &q);
			d = one.result == ACCESS_DENIED ? d : one;
		}
	}
	d.result = d.result == ACCESS_ALLOWED ? ACCESS_INDIRECTLY : d.result;
	return d;
}

/* ---- rows ---- */

const char *access_result_word(enum access_result result)
{
	static const char *const words[] = { "deny", "allow", "depends-on-host",
		                             "allow-indirectly" };

	return words[result];
}

static struct kmeta_bytes acl_word(const struct text_words *words, int value)
{
	const char *word = text_word_of(words, value);

	return bytes_of(word ? word : "unknown");
}

static void put_after(struct kmeta_buffer *out, const char *before, struct kmeta_bytes text)
{
	buffer_text(out, before);
	buffer_add(out, text.data, text.size);
}

static struct kmeta_bytes describe_acl(struct access *a, const struct access_entry *e)
{
	if (a->described != e) {
		a->described = e;
		a->by.size = 0;
		buffer_text(&a->by, e->acl.permission == ACL_ALLOW ? "allow" : "deny");
		if (!a->longest_named || e->acl.principal.size <= a->longest_named)
			put_after(&a->by, " ", e->acl.principal);
		put_after(&a->by, " ", acl_word(a->operations, e->acl.operation));
		put_after(&a->by, e->acl.pattern == ACL_LITERAL ? " on " : " on prefix ",
		          e->acl.resource.name);
		if (e->hosts.size)
			put_after(&a->by, " from ", e->acl.host);
	}
	return kmeta_buffer_bytes(&a->by);
}

/* Those that are not denied for lack of an ACL, and perhaps more. */
static unsigned possible_operations(const struct access *a, const struct question *q)
{
	unsigned possible = 0;

	if (a->of_brokers.is_off || a->of_controllers.is_off || may_allow_everyone(a) ||
	    is_any_super_user(a, q->principal))
		return ~0u;
	for (size_t i = 0; i < q->own.count; i++)
		possible |= q->own.at[i]->operations;
	return possible;
}

static bool pass_operations(struct access *a, struct question *q, struct row_taker to)
{
	const unsigned operations = acl_operations(q->resource.type, a->releases) &
	                            (q->hides_denied ? possible_operations(a, q) : ~0u);
	struct kmeta_bytes cells[ACCESS_CELLS] = { q->principal,
		                                   acl_word(a->types, q->resource.type),
		                                   q->resource.name };

	for (q->operation = OP_READ; q->operation < OPERATIONS; q->operation++) {
		struct decision d, other;

		if (!(operations >> q->operation & 1))
			continue;
		d = decide_right(a, q);
		if (d.result == ACCESS_DENIED &&
		    (other = decide_through_other(a, *q)).result != ACCESS_DENIED)
			d = other;
		if (d.result == ACCESS_DENIED && q->hides_denied)
			continue;
		cells[ACCESS_OPERATION] = acl_word(a->operations, q->operation);
		cells[ACCESS_DECISION] = bytes_of(access_result_word(d.result));
		cells[ACCESS_BY] = d.acl ? describe_acl(a, d.acl) : bytes_of(d.reason);
		if (!to.take(to.context, cells))
			return false;
	}
	return true;
}

/* Returns the ACLs of one principal in a sorted list. */
static struct entry_list entries_of(struct entry_list all, struct kmeta_bytes principal)
{
	struct entry_list own = { all.at, 0 };

	if (!all.count)
		return own;
	while (own.at < all.at + all.count &&
	       kmeta_bytes_compare(own.at[0]->acl.principal, principal))
		own.at++;
	while (own.at + own.count < all.at + all.count &&
	       !kmeta_bytes_compare(own.at[own.count]->acl.principal, principal))
		own.count++;
	return own;
}

/* Passes each once, and none that is among "others". */
static bool pass_super_users(struct access *a, struct question q, struct kmeta_bytes list,
                             struct kmeta_bytes others, struct row_taker to)
{
	const struct entry_list all = q.own;

	while (list.size) {
		q.principal = config_part(&list, ';');
		q.own = entries_of(all, q.principal);
		if (is_any_super_user(a, q.principal) && !is_among_users(list, q.principal) &&
		    !is_among_users(others, q.principal) && !pass_operations(a, &q, to))
			return false;
	}
	return true;
}

static bool pass_named_principals(struct access *a, struct question q, struct row_taker to)
{
	if (!pass_super_users(a, q, a->of_brokers.super_users, bytes_of(""), to) ||
	    !pass_super_users(a, q, a->of_controllers.super_users, a->of_brokers.super_users, to))
		return false;
	for (struct entry_list left = q.own; left.count; left.count -= q.own.count) {
		q.principal = left.at[0]->acl.principal;
		q.own = entries_of(left, q.principal);
		left.at += q.own.count;
		if (!is_any_super_user(a, q.principal) && !pass_operations(a, &q, to))
			return false;
	}
	return true;
}

/* Gives a question the ACLs of its resource, and those for decide_through_other(). */
static void match_question(const struct access *a, struct question *q)
{
	struct entry_list all =
		match_resource(a, q->resource, (struct entry_list){ a->matched, 0 });
	const size_t direct = all.count;

	if (q->resource.type == ON_TOPIC)
		all = match_resource(a, THE_CLUSTER, all);
	for (size_t i = 0; q->resource.type == ON_CLUSTER && i < a->count; i++)
		if (a->entries[i].acl.resource.type == ON_TOPIC)
			all.at[all.count++] = &a->entries[i];
	q->has_acls = direct > 0;
	q->other_has_acls = all.count > direct;
	all.count = keep_deciding(all, direct, q->resource.type == ON_TOPIC ? OP_CREATE : OP_WRITE);
	qsort(all.at, all.count, sizeof(struct access_entry *), compare_matched);
	q->own = all;
}

static bool pass_resource(struct access *a, struct acl_resource resource, bool hides_denied,
                          struct row_taker to)
{
	struct question q = { .resource = resource,
		              .principal = a->principal,
		              .hides_denied = hides_denied };

	match_question(a, &q);
	if (a->principal.data)
		return pass_operations(a, &q, to);
	q.common = entries_of(q.own, bytes_of(ACL_EVERYBODY));
	q.own.count -= q.common.count;
	if (!pass_named_principals(a, q, to))
		return false;
	q.principal = bytes_of(ACL_EVERYBODY);
	q.own.count = 0;
	return pass_operations(a, &q, to);
}

bool access_rows(struct access *a, struct acl_resource resource, struct row_taker to)
{
	return pass_resource(a, resource, false, to);
}

static int compare_named_resources(const void *a, const void *b)
{
	return compare_acl_resources(*(const struct acl_resource *)a,
	                             *(const struct acl_resource *)b);
}

static bool pass_named_resources(struct access *a, struct row_taker to)
{
	struct acl_resource *named = array_new(a->count, sizeof(*named));
	bool goes_on = true;
	size_t count = 0;

	a->by.failed |= !named;
	if (!named)
		return false;
	for (const struct access_entry *e = a->entries; e < a->entries + a->count; e++)
		if (e->acl.resource.type != ON_TOPIC && is_for_principal(a, &e->acl))
			named[count++] = e->acl.resource;
	qsort(named, count, sizeof(*named), compare_named_resources);
	for (size_t i = 0; goes_on && i < count; i++)
		if (!i || compare_acl_resources(named[i - 1], named[i]))
			goes_on = access_rows(a, named[i], to);
	free(named);
	return goes_on;
}

bool access_all_rows(struct access *a, struct row_taker to)
{
	if (!a->topics)
		a->topics = walk_topics(a->image, &a->topics_count);
	a->by.failed |= !a->topics;
	for (size_t i = 0; a->topics && i < a->topics_count; i++)
		if (!pass_resource(a, (struct acl_resource){ ON_TOPIC, topic_name(a->topics[i]) },
		                   a->principal.data != NULL, to))
			return false;
	return pass_named_resources(a, to);
}

void access_release(struct access *a)
{
	free(a->entries);
	free(a->matched);
	free(a->topics);
	table_release(&a->patterns);
	kmeta_buffer_release(&a->by);
}
