/* SPDX-License-Identifier: Apache-2.0 */
/*
 * acls.c: writes the calls of kafka-acls. One call changes every combination of its principals,
 * operations and resources, so ACLs that form such a block share a call.
 */
#include <stdlib.h>

#include "cluster/alter/parts.h"
#include "core/base/chars.h"
#include "core/base/search.h"
#include "core/record/acl.h"

/*
 * In this order, a right in between is one that a state gives: whatever an ACL of a state allows, the
 * denials of that state are there too. And no resource is without ACLs in between, which opens it to
 * all with allow.everyone.if.no.acl.found. judge.awk leaves what would break this on the running cluster.
 */
enum acl_phase { ADD_DENIED, ADD_ALLOWED, REMOVE_ALLOWED, REMOVE_DENIED, PHASES };

/* Of resources, and of principals, so that a command line stays short enough. */
enum { MOST_IN_A_CALL = 200 };

static const char *const operation_names[OPERATIONS] = {
	[OP_ALL] = "All",  "Read",         "Write",          "Create",          "Delete",
	"Alter",           "Describe",     "ClusterAction",  "DescribeConfigs", "AlterConfigs",
	"IdempotentWrite", "CreateTokens", "DescribeTokens", "TwoPhaseCommit"
};

static const char *const resource_options[RESOURCE_TYPES] = {
	[ON_TOPIC] = "--topic=", "--group=",         "--cluster", "--transactional-id=",
	"--delegation-token=",   "--user-principal="
};

struct acl {
	int64_t permission, pattern, operation, type;
	struct kmeta_bytes host, principal, name, path, comment;
	struct kmeta_bytes printed; /* its fields as kafka-acls prints them, for the shell */
	bool is_wanted;             /* it is of the state "to" */
	bool is_changed;            /* a call may add or remove it */
};

/* ACLs that differ only in their resource, next to each other. */
struct acl_run {
	const struct acl *first;
	size_t count;
	unsigned operations; /* bits: those that the principal has on all these resources */
};

struct acls {
	struct acl *at;
	size_t count, capacity;
};

static enum acl_phase phase_of(const struct acl *acl)
{
	if (acl->permission == ACL_DENY)
		return acl->is_wanted ? ADD_DENIED : REMOVE_DENIED;
	return acl->is_wanted ? ADD_ALLOWED : REMOVE_ALLOWED;
}

/* ---- order ---- */

static int resource_order(const struct acl *x, const struct acl *y)
{
	return order_by(x->type, y->type, kmeta_bytes_compare(x->name, y->name));
}

/* By what all ACLs of a call share. */
static int shared_order(const struct acl *x, const struct acl *y)
{
	return order_by(x->permission, y->permission,
	                order_by(x->pattern, y->pattern, kmeta_bytes_compare(x->host, y->host)));
}

/* By all but the resource. */
static int entry_order(const struct acl *x, const struct acl *y)
{
	int order = shared_order(x, y);

	order = order ? order : kmeta_bytes_compare(x->principal, y->principal);
	return order ? order : order_by(x->operation, y->operation, 0);
}

static int acl_order(const void *left, const void *right)
{
	const struct acl *x = left, *y = right;
	int order = entry_order(x, y);

	order = order ? order : resource_order(x, y);
	return order ? order : kmeta_bytes_compare(x->comment, y->comment);
}

static int block_order(const struct acl_run *x, const struct acl_run *y)
{
	int order = shared_order(x->first, y->first);

	order = order ? order : order_by((int64_t)x->count, (int64_t)y->count, 0);
	for (size_t i = 0; !order && i < x->count; i++)
		order = resource_order(x->first + i, y->first + i);
	return order ? order : order_by(x->operations, y->operations, 0);
}

static int acl_run_order(const void *left, const void *right)
{
	const struct acl_run *x = left, *y = right;
	const int order = block_order(x, y);

	return order ? order : entry_order(x->first, y->first);
}

/* ---- what differs ---- */

static struct kmeta_bytes printed_acl(struct alter *a, const struct kmeta_entity *acl)
{
	static const char *const names[] = { "resourceType",  "resourceName", "patternType",
		                             "principal",     "host",         "operation",
		                             "permissionType" };

	a->scratch.size = 0;
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const struct kmeta_field *field = kmeta_fields_find(acl->fields, names[i]);
		size_t at = a->scratch.size + 1;

		if (field->schema->kind == KMETA_STRING) {
			alter_word(a, &a->scratch, "", field->value.bytes);
			continue;
		}
		buffer_char(&a->scratch, ' ');
		kmeta_field_text(&a->scratch, acl->fields, field, 0);
		for (char *text = a->scratch.at; at < a->scratch.size; at++)
			text[at] = (char)(text[at] >= 'a' && text[at] <= 'z' ? text[at] - 'a' + 'A'
			                                                     : '_');
	}
	return alter_keep(a, kmeta_buffer_bytes(&a->scratch));
}

static void add_acl(struct alter *a, struct acls *acls, struct kmeta_change change)
{
	const struct kmeta_entity *e = kmeta_change_entity(&change);
	const struct acl acl = { .permission = alter_number(e, "permissionType"),
		                 .pattern = alter_number(e, "patternType"),
		                 .operation = alter_number(e, "operation"),
		                 .type = alter_number(e, "resourceType"),
		                 .host = alter_keep(a, alter_text(e, "host")),
		                 .principal = alter_keep(a, alter_text(e, "principal")),
		                 .name = alter_keep(a, alter_text(e, "resourceName")),
		                 .comment = alter_describe(a, &change),
		                 .path = alter_path(a, e),
		                 .printed = printed_acl(a, e),
		                 .is_wanted = change.after != NULL,
		                 .is_changed = alter_wants(a, e) };

	a->failed |= !ARRAY_APPEND(acls->at, acls->count, acls->capacity, acl);
}

static void see_acl(struct alter *a, const struct kmeta_change *pair, void *context)
{
	if (pair->before)
		add_acl(a, context, (struct kmeta_change){ .before = pair->before });
	if (pair->after)
		add_acl(a, context, (struct kmeta_change){ .after = pair->after });
}

/* Leaves each ACL once. Ids do not count: the tool knows none. */
static void join_equal_acls(struct acls *acls)
{
	size_t kept = 0;

	qsort(acls->at, acls->count, sizeof(*acls->at), acl_order);
	for (size_t first = 0, end = 0; first < acls->count; first = end) {
		struct acl acl = acls->at[first];

		for (; end < acls->count && !entry_order(&acl, &acls->at[end]) &&
		       !resource_order(&acl, &acls->at[end]);
		     end++)
			if (acls->at[end].is_wanted != acl.is_wanted) {
				acl.is_wanted = true;
				acl.is_changed = false;
			}
		acls->at[kept++] = acl;
	}
	acls->count = kept;
}

/* ---- what the tool cannot do ---- */

/* False: Kafka never asks for this right. */
static bool has_meaning(const struct alter *a, const struct acl *acl)
{
	const unsigned known =
		acl_operations(acl->type,
	                       a->from->past_zookeeper ? RELEASES_ALL : RELEASES_UNTIL(KAFKA_3_9)) |
		(acl->type == ON_TRANSACTION ? OP(TWO_PHASE_COMMIT) : 0);

	return known && acl->operation >= OP_ALL && acl->operation < OPERATIONS &&
	       (known | OP(ALL)) >> acl->operation & 1 &&
	       (acl->permission == ACL_DENY || acl->permission == ACL_ALLOW) &&
	       (acl->pattern == ACL_LITERAL || acl->pattern == ACL_PREFIXED);
}

static bool is_trimmed_word(struct kmeta_bytes text)
{
	return alter_is_word(text) && chars_trim(text).size == text.size;
}

/* The tool trims every name, and would change another ACL. */
static bool can_be_named(const struct acl *acl)
{
	return is_trimmed_word(acl->name) && is_trimmed_word(acl->host) &&
	       is_trimmed_word(acl->principal) &&
	       memchr(acl->principal.data, ':', acl->principal.size) &&
	       (acl->type != ON_CLUSTER ||
	        (acl->pattern == ACL_LITERAL && bytes_are(acl->name, "kafka-cluster")));
}

static bool is_possible(struct alter *a, const struct acl *acl)
{
	const char *obstacle = !has_meaning(a, acl) ? "this ACL (it has no effect)"
	                       : !can_be_named(acl) ? "this name"
	                                            : NULL;

	if (obstacle)
		alter_limit(a, acl->comment, "kafka-acls does not accept %s", obstacle);
	return !obstacle;
}

/* ---- calls ---- */

static void put_resource_option(struct alter *a, struct kmeta_buffer *out, const struct acl *acl)
{
	if (acl->type == ON_CLUSTER)
		buffer_format(out, " %s", resource_options[ON_CLUSTER]);
	else
		alter_word(a, out, resource_options[acl->type], acl->name);
}

static void summarize_acl(struct alter *a, const struct acl *acl)
{
	const bool denies = acl->permission == ACL_DENY;
	struct kmeta_buffer *call = &a->scratch;

	buffer_set(call, bytes_of(acl->is_wanted ? "kafka-acls --add" : "kafka-acls --remove"));
	alter_word(a, call, denies ? "--deny-principal=" : "--allow-principal=", acl->principal);
	if (!bytes_are(acl->host, "*"))
		alter_word(a, call, denies ? "--deny-host=" : "--allow-host=", acl->host);
	buffer_format(call, " --operation=%s", operation_names[acl->operation]);
	put_resource_option(a, call, acl);
	buffer_text(call, acl->pattern == ACL_LITERAL ? "" : " --resource-pattern-type=prefixed");
	alter_summarize(a, acl->path, kmeta_buffer_bytes(call),
	                denies != acl->is_wanted ? "widens access" : NULL);
}

static void put_acl_change(struct alter *a, const struct acl *acl)
{
	summarize_acl(a, acl);
	alter_comment(a, acl->comment);
	alter_join(a, &a->calls, "\tacl ", acl->path);
	buffer_text(&a->calls, acl->is_wanted ? " add" : " remove");
	buffer_add(&a->calls, acl->printed.data, acl->printed.size);
	put_resource_option(a, &a->calls, acl);
	buffer_char(&a->calls, '\n');
}

/* Each run has one operation of a principal; the next ones have its others. */
static void put_acls_call(struct alter *a, const struct acl_run *first, const struct acl_run *end)
{
	const struct acl *acl = first->first;
	const bool denies = acl->permission == ACL_DENY;

	for (size_t i = 0; i < first->count; i++)
		for (const struct acl_run *r = first; r < end; r++)
			put_acl_change(a, r->first + i);
	alter_call(a, ALTER_ACLS, acl->is_wanted ? "--add" : "--remove --force");
	for (const struct acl_run *r = first; r < end; r++)
		if (r->first->operation == acl->operation)
			alter_word(a, &a->calls,
			           denies ? "--deny-principal=" : "--allow-principal=",
			           r->first->principal);
	alter_word(a, &a->calls, denies ? "--deny-host=" : "--allow-host=", acl->host);
	for (unsigned op = OP_ALL; op < OPERATIONS; op++)
		if (first->operations >> op & 1)
			buffer_format(&a->calls, " --operation=%s", operation_names[op]);
	buffer_format(&a->calls, " --resource-pattern-type=%s\n\n",
	              acl->pattern == ACL_LITERAL ? "literal" : "prefixed");
}

static size_t cut_into_runs(struct acl_run *runs, const struct acl *acls, size_t count)
{
	size_t made = 0;

	for (size_t i = 0; i < count; i++) {
		if (!made || runs[made - 1].count == MOST_IN_A_CALL ||
		    entry_order(runs[made - 1].first, &acls[i]))
			runs[made++] = (struct acl_run){ .first = &acls[i] };
		runs[made - 1].count++;
	}
	return made;
}

static void join_operations(struct acl_run *runs, size_t count)
{
	qsort(runs, count, sizeof(*runs), acl_run_order);
	for (size_t first = 0, end = 0; first < count; first = end) {
		unsigned operations = 0;

		for (;
		     end < count && !block_order(&runs[first], &runs[end]) &&
		     !kmeta_bytes_compare(runs[first].first->principal, runs[end].first->principal);
		     end++)
			operations |= 1u << runs[end].first->operation;
		for (size_t i = first; i < end; i++)
			runs[i].operations = operations;
	}
}

static void put_phase(struct alter *a, struct acl_run *runs, size_t count)
{
	if (count)
		alter_stage(a);
	join_operations(runs, count);
	qsort(runs, count, sizeof(*runs), acl_run_order);
	for (size_t first = 0, end = 0; first < count; first = end) {
		const size_t most =
			MOST_IN_A_CALL * (size_t)__builtin_popcount(runs[first].operations);

		while (end < count && end - first < most && !block_order(&runs[first], &runs[end]))
			end++;
		put_acls_call(a, runs + first, runs + end);
	}
}

static void put_phases(struct alter *a, const struct acls *acls)
{
	struct acl *chosen = array_new(acls->count, sizeof(*chosen));
	struct acl_run *runs = array_new(acls->count, sizeof(*runs));

	for (enum acl_phase phase = 0; chosen && runs && phase < PHASES; phase++) {
		size_t count = 0;

		FOR_EACH_IN (struct acl, acl, acls) {
			if (!acl->is_changed || phase_of(acl) != phase)
				continue;
			acl->is_changed = is_possible(a, acl);
			if (acl->is_changed)
				chosen[count++] = *acl;
		}
		put_phase(a, runs, cut_into_runs(runs, chosen, count));
	}
	a->failed |= !chosen || !runs;
	free(chosen);
	free(runs);
}

/* The changes rely on the other ACLs of the state "to". */
static void put_acl_checks(struct alter *a, const struct acls *acls)
{
	for (size_t i = 0; a->uses[ALTER_ACLS] && i < acls->count; i++) {
		if (!acls->at[i].is_wanted || acls->at[i].is_changed)
			continue;
		buffer_text(&a->checks, "\thas_acl");
		buffer_add(&a->checks, acls->at[i].printed.data, acls->at[i].printed.size);
		buffer_char(&a->checks, '\n');
	}
}

void alter_acls(struct alter *a)
{
	struct acls acls = { 0 };

	if (alter_has_kind(a, KMETA_ACL))
		alter_pairs(a, KMETA_ACL, see_acl, &acls);
	if (acls.count) {
		join_equal_acls(&acls);
		put_phases(a, &acls);
		put_acl_checks(a, &acls);
	}
	free(acls.at);
}
