/* SPDX-License-Identifier: Apache-2.0 */
/* access.c: decides who may do what, as Kafka's StandardAuthorizer does. */
#include <stdlib.h>

#include "base/finding.h"
#include "effect/effect.h"
#include "print/text_words.h"
#include "state/walk.h"

#define AUTHORIZER     "authorizer.class.name"
#define SUPER_USERS    "super.users"
#define ALLOW_EVERYONE "allow.everyone.if.no.acl.found"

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

	if (entry && entry->is_template)
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, file->name,
			"a provider or a template fills in %s: write its value into a copy of the file",
			name);
	if (kmeta_bytes_compare(config_value(&file->text, name), config_value(&first->text, name)))
		return finding_refuse(why, KMETA_BAD_ARGUMENT, file->name,
		                      "%s differs from that in %.100s: give one of the files", name,
		                      first->name);
	return KMETA_OK;
}

static enum kmeta_status configure_access(struct access *a, struct kmeta_finding *why)
{
	static const char *const names[] = { AUTHORIZER, SUPER_USERS, ALLOW_EVERYONE };
	const struct config *first = configs_next_for(a->image->files, -1, NULL);
	struct kmeta_bytes authorizer;

	if (!first)
		return KMETA_OK;
	for (const struct config *file = first; file;
	     file = configs_next_for(a->image->files, -1, file))
		for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
			if (check_authorizer_setting(file, first, names[i], why) != KMETA_OK)
				return KMETA_FAILED;
	authorizer = config_value(&first->text, AUTHORIZER);
	if (authorizer.size &&
	    !bytes_are(authorizer, "org.apache.kafka.metadata.authorizer.StandardAuthorizer"))
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, first->name,
			"the authorizer is %.100s, and kmeta knows only the rules of StandardAuthorizer; kmeta acls lists the ACLs",
			(const char *)authorizer.data);
	a->has_authorizer = authorizer.size > 0;
	a->super_users = config_value(&first->text, SUPER_USERS);
	a->allows_everyone = setting_is_true(config_value(&first->text, ALLOW_EVERYONE));
	return KMETA_OK;
}

static bool is_among_users(struct kmeta_bytes list, struct kmeta_bytes principal)
{
	while (list.size)
		if (!kmeta_bytes_compare(config_part(&list, ';'), principal))
			return true;
	return false;
}

/* User:* is no wildcard there. */
static bool is_super_user(const struct access *a, struct kmeta_bytes principal)
{
	return principal.data && principal.size && !bytes_are(principal, ACL_EVERYBODY) &&
	       is_among_users(a->super_users, principal);
}

const char *access_assumption(const struct access *a)
{
	if (!a->image->files)
		return "assumed without --config=FILE: StandardAuthorizer, no " SUPER_USERS
		       ", and " ALLOW_EVERYONE "=false";
	return a->has_authorizer ? NULL
	                         : "the file sets no " AUTHORIZER
	                           ", so all is allowed, whatever the ACLs say";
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

	*e = (struct access_entry){
		.acl = acl_read((struct kmeta_bytes){ item->value, item->value_size }), .item = item
	};
	applies = is_for_principal(a, &e->acl);
	if (!applies && !a->allows_everyone)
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
		              .has_authorizer = true,
		              .types = text_words(ACL_RECORD, "resourceType"),
		              .operations = text_words(ACL_RECORD, "operation") };
	if (principal && !strchr(principal, ':'))
		return finding_refuse(why, KMETA_BAD_ARGUMENT, NULL,
		                      "a principal has a type, as in User:%.100s", principal);
	if (principal)
		a->principal = bytes_of(principal);
	if (host && !acl_parse_address(host, &a->client))
		return finding_refuse(
			why, KMETA_BAD_ARGUMENT, NULL,
			"the host '%.100s' is no IP address, and Kafka compares only those", host);
	if (configure_access(a, why) != KMETA_OK)
		return KMETA_FAILED;
	a->entries = array_new(image->counts[KMETA_ACL], sizeof(*a->entries));
	a->matched = array_new(image->counts[KMETA_ACL], sizeof(struct access_entry *));
	room = room && a->entries && a->matched;
	for (size_t i = 0; room && i < image->items.capacity; i++) {
		const struct item *item = image->items.slots[i].value;

		room = !item || item->kind != KMETA_ACL || index_acl(a, item);
	}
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

/* Returns those for which acl_covers() is true. */
static struct entry_list match_resource(const struct access *a, struct acl_resource resource)
{
	struct entry_list list = { a->matched, 0 };

	match_pattern(a, (struct acl_resource){ resource.type, bytes_of("*") }, ACL_LITERAL, &list);
	if (!bytes_are(resource.name, "*"))
		match_pattern(a, resource, ACL_LITERAL, &list);
	for (size_t size = 0; size <= resource.name.size; size++)
		if (a->prefix_sizes[size % sizeof(a->prefix_sizes)])
			match_pattern(a,
			              (struct acl_resource){ resource.type,
			                                     { resource.name.data, size } },
			              ACL_PREFIXED, &list);
	qsort(list.at, list.count, sizeof(struct access_entry *), compare_matched);
	return list;
}

/* ---- the decision ---- */

struct question {
	struct acl_resource resource;
	struct kmeta_bytes principal;
	int operation;
	struct entry_list own, common; /* the ACLs of the principal, and of User:* */
	bool has_acls, hides_denied;
};

struct decision {
	enum { DENIED, ALLOWED, BY_HOST } result;
	const struct access_entry *acl; /* NULL: "reason" decides */
	const char *reason;
};

/* Returns the next ACL that allows or denies the operation: for all "hosts", or any if that is NULL. */
static const struct access_entry *next_deciding(const struct question *q, bool allows,
                                                const struct acl_network *hosts, size_t *at)
{
	while (*at < q->own.count + q->common.count) {
		const struct access_entry *e =
			*at < q->own.count ? q->own.at[*at] : q->common.at[*at - q->own.count];

		++*at;
		if (e->operations >> q->operation & 1 &&
		    (e->acl.permission == ACL_ALLOW) == allows &&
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
	const struct access_entry *allow, *deny;

	if (!a->has_authorizer)
		return (struct decision){ ALLOWED, NULL, "no " AUTHORIZER };
	if (is_super_user(a, q->principal))
		return (struct decision){ ALLOWED, NULL, SUPER_USERS };
	deny = first_deciding(q, false, &a->client);
	if (deny)
		return (struct decision){ DENIED, deny, NULL };
	allow = first_deciding(q, true, &a->client);
	/* Release 3.2 does not ask whether others have ACLs for the resource. */
	if (allow ||
	    (a->allows_everyone && (!q->has_acls || !(a->releases & RELEASES_FROM(KAFKA_3_3))))) {
		deny = first_deciding(q, false, NULL);
		return (struct decision){ deny ? BY_HOST : ALLOWED, deny ? deny : allow,
			                  ALLOW_EVERYONE };
	}
	for (size_t at = 0, tried = 0; (allow = next_deciding(q, true, NULL, &at)); tried++) {
		deny = first_deciding(q, false, &allow->hosts);
		if (!deny || tried == TRIED_HOSTS)
			return (struct decision){ BY_HOST, allow, NULL };
	}
	return (struct decision){ DENIED, deny, "no ACL allows it" };
}

/* ---- rows ---- */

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
		put_after(&a->by, e->acl.permission == ACL_ALLOW ? "allow " : "deny ",
		          e->acl.principal);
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

	if (!a->has_authorizer || a->allows_everyone || is_super_user(a, q->principal))
		return ~0u;
	for (size_t i = 0; i < q->own.count; i++)
		possible |= q->own.at[i]->operations;
	return possible;
}

static bool pass_operations(struct access *a, struct question *q, struct row_taker to)
{
	static const char *const results[] = { "deny", "allow", "depends-on-host" };
	const unsigned operations = acl_operations(q->resource.type, a->releases) &
	                            (q->hides_denied ? possible_operations(a, q) : ~0u);
	struct kmeta_bytes cells[ACCESS_CELLS] = { q->principal,
		                                   acl_word(a->types, q->resource.type),
		                                   q->resource.name };

	for (q->operation = OP_READ; q->operation < OPERATIONS; q->operation++) {
		struct decision d;

		if (!(operations >> q->operation & 1))
			continue;
		d = decide_right(a, q);
		if (d.result == DENIED && q->hides_denied)
			continue;
		cells[ACCESS_OPERATION] = acl_word(a->operations, q->operation);
		cells[ACCESS_DECISION] = bytes_of(results[d.result]);
		cells[ACCESS_BY] = d.acl ? describe_acl(a, d.acl) : bytes_of(d.reason);
		if (!to.take(to.context, cells))
			return false;
	}
	return true;
}

static bool pass_named_principals(struct access *a, struct question q, struct row_taker to)
{
	const struct access_entry **const end = q.own.at + q.own.count;

	for (struct kmeta_bytes list = a->super_users; list.size;) {
		q.principal = config_part(&list, ';');
		if (is_super_user(a, q.principal) && !is_among_users(list, q.principal) &&
		    !pass_operations(a, &q, to))
			return false;
	}
	for (; q.own.at < end; q.own.at += q.own.count) {
		q.principal = q.own.at[0]->acl.principal;
		q.own.count = 1;
		while (q.own.at + q.own.count < end &&
		       !kmeta_bytes_compare(q.own.at[q.own.count]->acl.principal, q.principal))
			q.own.count++;
		if (!is_super_user(a, q.principal) && !pass_operations(a, &q, to))
			return false;
	}
	return true;
}

static bool pass_resource(struct access *a, struct acl_resource resource, bool hides_denied,
                          struct row_taker to)
{
	const struct entry_list all = match_resource(a, resource);
	struct question q = { .resource = resource,
		              .principal = a->principal,
		              .own = all,
		              .has_acls = all.count > 0,
		              .hides_denied = hides_denied };

	if (a->principal.data)
		return pass_operations(a, &q, to);
	while (q.own.count && bytes_are(all.at[q.own.count - 1]->acl.principal, ACL_EVERYBODY))
		q.own.count--;
	q.common = (struct entry_list){ all.at + q.own.count, all.count - q.own.count };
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
