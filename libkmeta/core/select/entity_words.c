/* SPDX-License-Identifier: Apache-2.0 */
/* entity_words.c: understands the words that users type for entities: paths, principals and names. */
#include "core/select/entity_words.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/entity_path.h"
#include "core/base/finding.h"
#include "core/record/acl.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "core/select/shell_path.h"

static const char user_prefix[] = "User:";

/* A word such as User:bob, which no topic can be called. */
static bool entity_word_is_principal(const char *word)
{
	return text_starts_with(word, user_prefix);
}

/* A name always matches itself, also with brackets in it. */
static bool is_name_matched(const char *glob, struct kmeta_bytes name)
{
	char text[1024];

	if (bytes_are(name, glob))
		return true;
	if (!name.size || name.size >= sizeof(text))
		return false;
	snprintf(text, sizeof(text), "%.*s", BYTES_ARGS(name));
	return fnmatch(glob, text, 0) == 0;
}

bool entity_word_is_acl_wildcard(const char *word)
{
	return !strcmp(word, "*") || !strcmp(word, ACL_EVERYBODY);
}

static bool is_name_of(const struct kmeta_entity *entity, const char *glob, struct kmeta_bytes name)
{
	return entity->kind == KMETA_ACL && entity_word_is_acl_wildcard(glob)
	               ? bytes_are(name, glob)
	               : is_name_matched(glob, name);
}

static struct kmeta_bytes name_of_quota_part(const struct kmeta_field *part)
{
	return part[2].flags & KMETA_VALUE_NULL ? bytes_of(DEFAULT_NAME) : part[2].value.bytes;
}

/* Ignores quotes and backslashes, since a shell may or may not have removed the printed ones. */
static bool skip_printed(const char **word, struct kmeta_bytes text)
{
	static const char quoting[] = "\"\\";

	for (size_t i = 0; i < text.size; i++) {
		*word += strspn(*word, quoting);
		if (!strchr(quoting, text.data[i]) && (uint8_t)*(*word)++ != text.data[i])
			return false;
	}
	*word += strspn(*word, quoting);
	return true;
}

bool entity_is_printed_quota(const struct kmeta_entity *quota, const char *word)
{
	const struct kmeta_field *parts = fields_must_have(quota->fields, "entity");

	FOR_EACH_ELEMENT (p, parts)
		if ((p > parts + 1 && *word++ != ',') || !skip_printed(&word, p[1].value.bytes) ||
		    *word++ != ':' || !skip_printed(&word, name_of_quota_part(p)))
			return false;
	return !*word;
}

/* "type" NULL: any part of the quota's entity. */
static bool is_quota_of(const struct kmeta_entity *quota, const char *type, const char *glob)
{
	const struct kmeta_field *parts = fields_must_have(quota->fields, "entity");

	FOR_EACH_ELEMENT (p, parts)
		if ((!type || bytes_are(p[1].value.bytes, type)) &&
		    is_name_matched(glob, name_of_quota_part(p)))
			return true;
	return false;
}

/* "user" has no prefix. */
static bool is_of_user(const struct kmeta_entity *entity, const char *user)
{
	struct kmeta_bytes principal;

	if (entity->kind == KMETA_QUOTA)
		return is_quota_of(entity, "user", user);
	if (entity->kind == KMETA_SCRAM)
		return is_name_matched(user, fields_must_have(entity->fields, "name")->value.bytes);
	if (entity->kind != KMETA_ACL && entity->kind != KMETA_TOKEN)
		return false;
	principal = fields_bytes(entity->fields, entity->kind == KMETA_ACL ? "principal" : "owner");
	return bytes_skip(&principal, user_prefix) && is_name_of(entity, user, principal);
}

bool entity_is_of_principal(const struct kmeta_entity *entity, const char *principal)
{
	return entity_word_is_principal(principal) &&
	       is_of_user(entity, principal + strlen(user_prefix));
}

bool entity_is_called(const struct kmeta_entity *entity, const char *glob)
{
	static const char *const names[] = { "name", "resourceName", "principal", "key", "rack" };
	static const char *const numbers[] = { "brokerId", "controllerId", "voterId" };
	const struct kmeta_field *field;
	char digits[DIGITS_ROOM + 1];

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if ((field = kmeta_fields_find(entity->fields, names[i])) &&
		    !(field->flags & KMETA_VALUE_NULL) &&
		    is_name_of(entity, glob,
		               field->value.bytes.size ? field->value.bytes
		                                       : bytes_of(DEFAULT_NAME)))
			return true;
	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		if ((field = kmeta_fields_find(entity->fields, numbers[i]))) {
			*digits_signed(digits, field->value.integer) = '\0';
			return is_name_matched(glob, bytes_of(digits));
		}
	return is_of_user(entity, glob) || entity_is_of_principal(entity, glob) ||
	       (entity->kind == KMETA_QUOTA &&
	        (is_quota_of(entity, NULL, glob) || entity_is_printed_quota(entity, glob)));
}

/* True for a number or a glob of numbers. */
static bool may_be_partition(const char *text)
{
	return *text && !text[strspn(text, PARTITION_CHARACTERS)];
}

/* A word such as ClientQuota is a topic here: only its capitals make it a type of record. */
static enum kmeta_entity_kind kind_of_path_word(const char *word, size_t size)
{
	char small[64] = "";

	if (size > sizeof(small))
		return KMETA_ENTITY_KINDS;
	for (size_t i = 0; i < size; i++)
		small[i] = word[i] >= 'A' && word[i] <= 'Z' ? (char)(word[i] | 0x20) : word[i];
	return kmeta_entity_kind_find(small, size);
}

/* These findings are about the command line, so they name no file. */
enum kmeta_status kmeta_entity_word(struct kmeta_buffer *out, const char *word,
                                    struct kmeta_finding *why)
{
	const char *slash = strchr(word, '/');
	const size_t size = slash ? (size_t)(slash - word) : strlen(word);
	const char *rest = slash ? slash : "";
	const enum kmeta_entity_kind kind = kind_of_path_word(word, size);

	if (shell_path_is(word))
		return shell_path_put(out, word, why);
	if (!size)
		return finding_set(why, KMETA_BAD_ARGUMENT, "unknown entity kind '%s'", word);
	if (entity_word_is_principal(word)) {
		buffer_text(out, word);
		return KMETA_OK;
	}
	if (kind < KMETA_ENTITY_KINDS) {
		buffer_text(out, kinds[kind].group);
		buffer_text(out, kind == KMETA_PARTITION && size == strlen(word) ? "/*/*" : rest);
		return KMETA_OK;
	}
	if (slash && slash[1] && !may_be_partition(slash + 1))
		return finding_set(
			why, KMETA_BAD_ARGUMENT,
			"invalid path '%s': '%.*s' is not an entity kind, and '%s' is not a "
			"partition number",
			word, (int)size, word, slash + 1);
	buffer_format(out, "topics/%s", word);
	return KMETA_OK;
}
