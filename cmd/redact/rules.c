/* SPDX-License-Identifier: Apache-2.0 */
/*
 * rules.c: a table of what each field of each record contains. Fields without a row are replaced.
 */
#include <string.h>

#include "cluster/problems/local_voters.h"
#include "core/base/buffer.h"
#include "core/print/secret.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "redact.h"

/* ---- the table ---- */

/* How to treat a field: an enum name_class, or one of these. */
enum treatment {
	TREAT_KEEP = CLASSES,
	TREAT_PRINCIPAL,    /* TYPE:NAME */
	TREAT_LISTENER,     /* replaced, except for the usual names */
	TREAT_CONFIG_OF,    /* the resource of a config, by its type */
	TREAT_CONFIG_NAME,  /* kept if it is Kafka's, except for a listener in it */
	TREAT_CONFIG_VALUE, /* kept if it is a number or a word */
	TREAT_ACL_OF,       /* the resource of an ACL, by its type */
	TREAT_QUOTA_OF      /* the entity of a quota, by its type */
};

/* "record" NULL: in any record. "parent" NULL: not inside a struct. */
static const struct {
	const char *record, *parent, *field;
	unsigned treatment;
} rules[] = {
	{ NULL, "features", "name", TREAT_KEEP },
	{ "FEATURE_LEVEL_RECORD", NULL, "name", TREAT_KEEP },
	{ "REMOVE_FEATURE_LEVEL_RECORD", NULL, "name", TREAT_KEEP },
	{ NULL, "endPoints", "name", TREAT_LISTENER },
	{ NULL, "endPoints", "host", CLASS_HOST },
	{ NULL, "endpoints", "name", TREAT_LISTENER },
	{ NULL, "endpoints", "host", CLASS_HOST },
	{ "REGISTER_BROKER_RECORD", NULL, "rack", CLASS_RACK },
	{ "TOPIC_RECORD", NULL, "name", CLASS_TOPIC },
	{ "CLEAR_ELR_RECORD", NULL, "topicName", CLASS_TOPIC },
	{ "CONFIG_RECORD", NULL, "resourceName", TREAT_CONFIG_OF },
	{ "CONFIG_RECORD", NULL, "name", TREAT_CONFIG_NAME },
	{ "CONFIG_RECORD", NULL, "value", TREAT_CONFIG_VALUE },
	{ NULL, NULL, "principal", TREAT_PRINCIPAL },
	{ NULL, NULL, "host", CLASS_HOST },
	{ "ACCESS_CONTROL_ENTRY_RECORD", NULL, "resourceName", TREAT_ACL_OF },
	{ "ACCESS_CONTROL_RECORD", NULL, "resourceName", TREAT_ACL_OF },
	{ "DELEGATION_TOKEN_RECORD", NULL, "owner", TREAT_PRINCIPAL },
	{ "DELEGATION_TOKEN_RECORD", NULL, "requester", TREAT_PRINCIPAL },
	{ "DELEGATION_TOKEN_RECORD", NULL, "renewers", TREAT_PRINCIPAL },
	{ NULL, NULL, "tokenId", CLASS_SECRET },
	{ "USER_SCRAM_CREDENTIAL_RECORD", NULL, "name", CLASS_USER },
	{ "REMOVE_USER_SCRAM_CREDENTIAL_RECORD", NULL, "name", CLASS_USER },
	{ "CLIENT_QUOTA_RECORD", "entity", "entityType", TREAT_KEEP },
	{ "CLIENT_QUOTA_RECORD", "entity", "entityName", TREAT_QUOTA_OF },
	{ "CLIENT_QUOTA_RECORD", NULL, "key", TREAT_KEEP },
	{ "BEGIN_TRANSACTION_RECORD", NULL, "name", CLASS_TRANSACTION },
};

static bool fits(const char *wanted, const char *is)
{
	return !wanted || (is && !strcmp(wanted, is));
}

static unsigned treatment_of(const char *record, const char *parent, const char *field)
{
	for (size_t i = 0; i < sizeof(rules) / sizeof(rules[0]); i++)
		if (fits(rules[i].record, record) && !strcmp(rules[i].field, field) &&
		    (rules[i].parent ? parent && !strcmp(rules[i].parent, parent) : !parent))
			return rules[i].treatment;
	return CLASS_TEXT;
}

/* ---- words to keep ---- */

static bool is_any(const uint8_t *at, size_t size, const char *const *words, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (bytes_are(bytes_at(at, size), words[i]))
			return true;
	return false;
}

#define IS_ANY(at, size, words) is_any(at, size, words, sizeof(words) / sizeof((words)[0]))

/* True for names of Kafka's features and quotas. */
static bool is_kafkas_word(const uint8_t *at, size_t size)
{
	return bytes_have_only(bytes_at(at, size), "abcdefghijklmnopqrstuvwxyz0123456789._-");
}

static bool is_internal_topic(const uint8_t *at, size_t size)
{
	static const char *const topics[] = { "__consumer_offsets", "__transaction_state",
		                              "__share_group_state", "__remote_log_metadata",
		                              "__cluster_metadata" };

	return IS_ANY(at, size, topics);
}

static bool is_usual_listener(const uint8_t *at, size_t size)
{
	static const char *const listeners[] = { "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL",
		                                 "CONTROLLER" };

	return IS_ANY(at, size, listeners);
}

/* ---- treatments ---- */

struct treating {
	struct redact *r;
	const struct kmeta_fields *fields;
	size_t number; /* of the field */
};

static bool replace(struct redact *r, enum name_class class, uint8_t *at, size_t size)
{
	if (class == CLASS_HOST && host_is_local(bytes_at(at, size)))
		return true;
	return r->kept & 1u << class || names_replace(&r->names, class, at, size);
}

static bool is_wildcard(const uint8_t *at, size_t size)
{
	return bytes_are(bytes_at(at, size), "*");
}

static bool replace_principal(struct redact *r, uint8_t *at, size_t size)
{
	uint8_t *colon = memchr(at, ':', size);
	const size_t type = colon ? (size_t)(colon - at) + 1 : 0;

	if (type && !bytes_are(bytes_at(at, type), "User:") && !(r->kept & 1u << CLASS_USER) &&
	    !replace(r, CLASS_PRINCIPAL_TYPE, at, type - 1))
		return false;
	return is_wildcard(at + type, size - type) ||
	       replace(r, CLASS_USER, at + type, size - type);
}

/* Treats the name by the ResourceType of the ACL. */
static bool replace_of_acl(const struct treating *t, uint8_t *at, size_t size)
{
	static const enum name_class classes[] = { CLASS_TEXT,  CLASS_TEXT, CLASS_TOPIC,
		                                   CLASS_GROUP, CLASS_TEXT, CLASS_TRANSACTION,
		                                   CLASS_SECRET };
	enum { TOPIC = 2, CLUSTER = 4, USER = 7 };
	const int64_t type = fields_integer(t->fields, "resourceType", -1);

	if (is_wildcard(at, size) ||
	    (type == CLUSTER && bytes_are(bytes_at(at, size), "kafka-cluster")))
		return true;
	if (type == USER)
		return replace_principal(t->r, at, size);
	if (type == TOPIC && is_internal_topic(at, size))
		return true;
	return replace(t->r, type >= 0 && type < USER ? classes[type] : CLASS_TEXT, at, size);
}

/*
 * Treats the name by the ConfigResource.Type. Brokers have numbers, and defaults for all have no
 * name.
 */
static bool replace_of_config(const struct treating *t, uint8_t *at, size_t size)
{
	const int64_t type = fields_integer(t->fields, "resourceType", -1);

	if ((type == RESOURCE_BROKER || type == RESOURCE_BROKER_LOGGER) &&
	    bytes_have_only(bytes_at(at, size), "0123456789"))
		return true;
	if (type == RESOURCE_TOPIC && is_internal_topic(at, size))
		return true;
	return replace(t->r,
	               type == RESOURCE_TOPIC            ? CLASS_TOPIC
	               : type == RESOURCE_CLIENT_METRICS ? CLASS_CLIENT
	               : type == RESOURCE_GROUP          ? CLASS_GROUP
	                                                 : CLASS_TEXT,
	               at, size);
}

/* Replaces the name of a plugin's setting, and NAME in listener.name.NAME.ssl.keystore.location. */
static bool replace_in_config_name(const struct treating *t, uint8_t *at, size_t size)
{
	static const char prefix[] = "listener.name.";
	static const char *const usual[] = { "plaintext", "ssl", "sasl_plaintext", "sasl_ssl",
		                             "controller" };
	const size_t start = sizeof(prefix) - 1;
	const size_t defined = kmeta_setting_defined((struct kmeta_bytes){ at, size }).size;
	const uint8_t *dot;

	if (!defined || defined == size)
		return defined || replace(t->r, CLASS_TEXT, at, size);
	dot = memchr(at + start, '.', size - start);
	if (!dot || IS_ANY(at + start, (size_t)(dot - at) - start, usual))
		return true;
	return replace(t->r, CLASS_LISTENER, at + start, (size_t)(dot - at) - start);
}

static bool replace_config_value(const struct treating *t, uint8_t *at, size_t size)
{
	if (secret_is_config(t->fields))
		return replace(t->r, CLASS_SECRET, at, size);
	return config_is_plain(fields_bytes(t->fields, "name"), bytes_at(at, size)) ||
	       replace(t->r, CLASS_VALUE, at, size);
}

/* Treats the name by the field before it, which is its type. */
static bool replace_of_quota(const struct treating *t, uint8_t *at, size_t size)
{
	const struct kmeta_field *type = t->number ? &t->fields->at[t->number - 1] : NULL;
	const struct kmeta_bytes text = type ? type->value.bytes : (struct kmeta_bytes){ 0 };

	return replace(t->r,
	               bytes_are(text, "user")        ? CLASS_USER
	               : bytes_are(text, "client-id") ? CLASS_CLIENT
	               : bytes_are(text, "ip")        ? CLASS_HOST
	                                              : CLASS_TEXT,
	               at, size);
}

static bool treat(const struct treating *t, unsigned treatment, uint8_t *at, size_t size)
{
	struct redact *r = t->r;

	switch (treatment) {
	case TREAT_KEEP:
		return is_kafkas_word(at, size) || replace(r, CLASS_TEXT, at, size);
	case TREAT_PRINCIPAL:
		return replace_principal(r, at, size);
	case TREAT_LISTENER:
		return is_usual_listener(at, size) || replace(r, CLASS_LISTENER, at, size);
	case TREAT_CONFIG_OF:
		return replace_of_config(t, at, size);
	case TREAT_CONFIG_NAME:
		return replace_in_config_name(t, at, size);
	case TREAT_CONFIG_VALUE:
		return replace_config_value(t, at, size);
	case TREAT_ACL_OF:
		return replace_of_acl(t, at, size);
	case TREAT_QUOTA_OF:
		return replace_of_quota(t, at, size);
	case CLASS_TOPIC:
		return is_internal_topic(at, size) || replace(r, CLASS_TOPIC, at, size);
	case CLASS_HOST:
		return is_wildcard(at, size) || replace(r, CLASS_HOST, at, size);
	default:
		return replace(r, (enum name_class)treatment, at, size);
	}
}

/* ---- fields ---- */

/* Replaces uuids, except for Kafka's reserved ones, which are below 100. */
static bool replace_ids(struct redact *r, uint8_t *at, size_t size)
{
	enum { ID = 16, RESERVED = 100 };
	static const uint8_t zeros[ID - 1];

	for (size_t i = 0; r->hide_ids && i + ID <= size; i += ID) {
		if (!memcmp(at + i, zeros, sizeof(zeros)) && at[i + ID - 1] < RESERVED)
			continue;
		if (!names_replace_bytes(&r->names, CLASS_ID, at + i, ID))
			return false;
	}
	return true;
}

static bool redact_field(const struct treating *t, const char *parent, uint8_t *at)
{
	const struct kmeta_field *field = &t->fields->at[t->number];
	const size_t size = field->value.bytes.size;

	if (field->flags & KMETA_VALUE_NULL)
		return true;
	if (field->schema->kind == KMETA_UUID)
		return replace_ids(t->r, at, size);
	if (field->schema->kind == KMETA_BYTES)
		return names_replace_bytes(&t->r->names, CLASS_SECRET, at, size);
	return treat(t, treatment_of(t->fields->schema->name, parent, field->schema->name), at,
	             size);
}

/* "original" is the unchanged record, since rules also read other fields of it. */
bool rules_redact(struct redact *r, const struct kmeta_fields *fields, uint8_t *value,
                  const uint8_t *original)
{
	enum { DEPTH = 8 };
	const char *parents[DEPTH + 1] = { NULL };
	struct treating t = { r, fields, 0 };

	for (; t.number < fields->count; t.number++) {
		const struct kmeta_field *field = &fields->at[t.number];
		const uint8_t depth = field->schema->depth;
		const uint8_t *data = field->value.bytes.data;
		const bool has_bytes = field->schema->kind == KMETA_STRING ||
		                       field->schema->kind == KMETA_BYTES ||
		                       field->schema->kind == KMETA_UUID;

		if (depth >= DEPTH)
			return false;
		if (field->schema->kind == KMETA_STRUCT)
			parents[depth + 1] = field->schema->name;
		/* An array of texts has no bytes itself. Its elements follow it. */
		if (!has_bytes || (field->schema->kind != KMETA_UUID &&
		                   field->schema->flags & KMETA_FIELD_ARRAY &&
		                   !(field->flags & KMETA_VALUE_ELEMENT)))
			continue;
		if (!redact_field(&t, parents[depth], data ? value + (data - original) : NULL))
			return false;
	}
	return true;
}
