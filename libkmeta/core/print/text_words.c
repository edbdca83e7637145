/* SPDX-License-Identifier: Apache-2.0 */
/*
 * text_words.c: the words that text output uses for numbers, for reserved ids, and at the start of
 * a line.
 */
#include "core/print/text_words.h"

#include <string.h>

#include "core/print/secret.h"
#include "core/record/kind.h"

/*
 * The lead, which is the start of a line or of an element: for control records, and for arrays of
 * structs by the name of the array. The leads of metadata records are in record/kind.c.
 */
static const struct {
	const char *name, *lead;
} leads[] = {
	{ "LEADER_CHANGE", "leader {leaderId}" },
	{ "endPoints", "{name}://{host}:{port}" },
	{ "endpoints", "{name}://{host}:{port}" },
	{ "features", "{name}:{minSupportedVersion}-{maxSupportedVersion}" },
	{ "entity", "{entityType}:{entityName}" },
	{ "voters", "{voterId}" },
	{ "voters with endpoints", "{voterId}@{voterDirectoryId}@{endpoints}" },
	{ "grantingVoters", "{voterId}" },
};

/* The words for numbers, by the name of the field, and of the record if it matters. */
struct text_words {
	const char *record, *field;
	struct {
		int8_t value;
		const char *word;
	} words[17];
};

static const struct text_words enums[] = {
	{ "CONFIG_RECORD",
	  "resourceType",
	  { { 2, "topic" },
	    { 4, "broker" },
	    { 8, "broker-logger" },
	    { 16, "client-metrics" },
	    { 32, "group" } } },
	{ "ACCESS_CONTROL_ENTRY_RECORD",
	  "resourceType",
	  { { 1, "any" },
	    { 2, "topic" },
	    { 3, "group" },
	    { 4, "cluster" },
	    { 5, "transactional-id" },
	    { 6, "delegation-token" },
	    { 7, "user" } } },
	{ NULL,
	  "patternType",
	  { { 1, "any" }, { 2, "match" }, { 3, "literal" }, { 4, "prefixed" } } },
	{ NULL, "permissionType", { { 1, "any" }, { 2, "deny" }, { 3, "allow" } } },
	{ NULL,
	  "operation",
	  { { 1, "any" },
	    { 2, "all" },
	    { 3, "read" },
	    { 4, "write" },
	    { 5, "create" },
	    { 6, "delete" },
	    { 7, "alter" },
	    { 8, "describe" },
	    { 9, "cluster-action" },
	    { 10, "describe-configs" },
	    { 11, "alter-configs" },
	    { 12, "idempotent-write" },
	    { 13, "create-tokens" },
	    { 14, "describe-tokens" },
	    { 15, "two-phase-commit" } } },
	{ NULL, "mechanism", { { 1, "SCRAM-SHA-256" }, { 2, "SCRAM-SHA-512" } } },
	{ NULL,
	  "leaderRecoveryState",
	  { { 0, "recovered" }, { 1, "recovering" }, { -1, "unchanged" } } },
	{ NULL, "leader", { { -1, "none" }, { -2, "unchanged" } } },
	{ "BROKER_REGISTRATION_CHANGE_RECORD",
	  "fenced",
	  { { 1, "fence" }, { -1, "unfence" }, { 0, "unchanged" } } },
	{ "BROKER_REGISTRATION_CHANGE_RECORD",
	  "inControlledShutdown",
	  { { 1, "entered" }, { 0, "unchanged" } } },
	{ NULL,
	  "securityProtocol",
	  { { 0, "PLAINTEXT" }, { 1, "SSL" }, { 2, "SASL_PLAINTEXT" }, { 3, "SASL_SSL" } } },
	{ NULL,
	  "zkMigrationState",
	  { { 0, "none" },
	    { 1, "migration" },
	    { 2, "pre-migration" },
	    { 3, "post-migration" },
	    { 4, "zk" } } },
};

/* The directory ids that Kafka reserves (DirectoryId). */
static const char *const directory_words[] = { "migrating", "unassigned", "lost" };

const char *text_directory(const uint8_t *id)
{
	const bool reserved = !wire_get64(id) && wire_get64(id + 8) < COUNT(directory_words);

	return reserved ? directory_words[wire_get64(id + 8)] : NULL;
}

const struct text_words *text_words(const char *record, const char *field)
{
	for (size_t e = 0; e < COUNT(enums); e++)
		/* Comparing the first letter here avoids most calls of strcmp(). */
		if (*enums[e].field == *field && !strcmp(enums[e].field, field) &&
		    (!enums[e].record || !strcmp(enums[e].record, record)))
			return &enums[e];
	return NULL;
}

const char *text_word_of(const struct text_words *words, int64_t value)
{
	for (size_t i = 0; i < COUNT(words->words) && words->words[i].word; i++)
		if (words->words[i].value == value)
			return words->words[i].word;
	return NULL;
}

const char *text_word(const char *record, const char *field, int64_t value)
{
	const struct text_words *words = text_words(record, field);

	return words ? text_word_of(words, value) : NULL;
}

const char *text_word_at(const char *field, size_t number)
{
	for (size_t e = 0; e < COUNT(enums); e++)
		for (size_t i = 0; !strcmp(enums[e].field, field) && enums[e].words[i].word; i++)
			if (!number--)
				return enums[e].words[i].word;
	return nullptr;
}

const char *text_lead_of(const char *name)
{
	for (size_t i = 0; i < COUNT(leads); i++)
		if (!strcmp(leads[i].name, name))
			return leads[i].lead;
	return NULL;
}

const char *text_lead(const struct kmeta_schema *schema)
{
	const struct record_kind *kind = record_kind(schema->control, schema->type);

	return kind ? kind->lead : text_lead_of(schema->name);
}

bool text_words_hold(const struct text_words *words, struct kmeta_bytes part)
{
	for (size_t i = 0; words && i < COUNT(words->words) && words->words[i].word; i++)
		if (memmem(words->words[i].word, strlen(words->words[i].word), part.data,
		           part.size))
			return true;
	for (size_t i = 0; i < COUNT(directory_words); i++)
		if (memmem(directory_words[i], strlen(directory_words[i]), part.data, part.size))
			return true;
	return false;
}

bool text_any_word_holds(const char *part)
{
	static const char *const others[] = { "null",      "true",       "false",   "NaN",
		                              "-Infinity", "UNKNOWN",    "tag",     "folded",
		                              "down",      "up to",      "offset",  SECRET_HIDDEN,
		                              "(none)",    "(removed)",  "(empty)", "(default)",
		                              "(all)",     "(unlimited)" };
	bool holds = !part[strspn(part, "0123456789dhmsDHMS")]; /* a duration */

	for (size_t i = 0; i < COUNT(others); i++)
		holds |= strcasestr(others[i], part) != NULL;
	for (size_t i = 0; i < COUNT(directory_words); i++)
		holds |= strcasestr(directory_words[i], part) != NULL;
	for (size_t i = 0; i < COUNT(leads); i++)
		holds |= strcasestr(leads[i].lead, part) != NULL;
	for (size_t e = 0; e < COUNT(enums); e++)
		for (size_t i = 0; i < COUNT(enums[e].words) && enums[e].words[i].word; i++)
			holds |= strcasestr(enums[e].words[i].word, part) != NULL;
	return holds;
}

const char *kmeta_field_word(const struct kmeta_schema *schema,
                             const struct kmeta_schema_field *field, int64_t value)
{
	return field->kind == KMETA_INT8 ? text_word(schema->name, field->name, value) : NULL;
}
