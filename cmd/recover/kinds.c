/* SPDX-License-Identifier: Apache-2.0 */
/* kinds.c: chooses the entities of the result, and counts references to missing ones. */
#include <string.h>

#include "core/record/decode.h"
#include "core/record/kind.h"
#include "recover.h"

static unsigned kind_bit(enum kmeta_entity_kind kind)
{
	return 1u << kind;
}

/* Returns the kind that an item of a list names, or that its path begins with. */
static enum kmeta_entity_kind kind_of_item(const char *item)
{
	return kmeta_entity_kind_find(item, strcspn(item, "/,"));
}

/* Quotas and users have commas in their paths, so a path ends only where another item can begin. */
static size_t size_of_item(const char *item)
{
	size_t size = strcspn(item, ",");

	while (strcspn(item, "/") < size && item[size] && item[size + 1] &&
	       kind_of_item(item + size + 1 + strspn(item + size + 1, " ")) == KMETA_ENTITY_KINDS)
		size += 1 + strcspn(item + size + 1, ",");
	return size;
}

void recover_take_ignored(struct common *c, const struct command_option *option, const char *value)
{
	struct recover *s = (struct recover *)c;
	struct kmeta_buffer words = { 0 };
	const size_t paths_before = s->asked.left_out_paths.size;

	for (const char *item = value; *(item += strspn(item, ", ")); item += size_of_item(item)) {
		const bool is_path = strcspn(item, "/") < size_of_item(item);

		if (is_path && !recovery_takes_paths_of(kind_of_item(item)))
			common_usage(c,
			             "--ignore expects a path under configs, acls, quotas, scram, "
			             "tokens or controllers, got '%.*s'",
			             (int)size_of_item(item), item);
		buffer_add(is_path ? &s->asked.left_out_paths : &words, item, size_of_item(item));
		buffer_char(is_path ? &s->asked.left_out_paths : &words, is_path ? '\0' : ',');
	}
	buffer_char(&words, '\0');
	if (words.failed || s->asked.left_out_paths.failed)
		common_usage(c, "out of memory");
	if (*words.at || s->asked.left_out_paths.size == paths_before)
		s->ignored |= option_set(c, option, words.at);
	kmeta_buffer_release(&words);
}

/* Without topics, partitions are left out too. */
void recover_take_kinds(struct recover *s)
{
	const unsigned out = s->only ? ~s->only : s->ignored;

	if ((s->only | s->ignored) & kind_bit(KMETA_VOTER))
		common_usage(&s->common,
		             "--only and --ignore do not apply to voters: use --voters");
	s->asked.left_out_kinds =
		out & kind_bit(KMETA_TOPIC) ? out | kind_bit(KMETA_PARTITION) : out;
}

static bool is_config_of(const struct kmeta_entity *entity, int64_t type)
{
	return entity->kind == KMETA_CONFIG &&
	       fields_integer(entity->fields, "resourceType", -1) == type;
}

static bool is_chosen(const struct kmeta_entity *entity, unsigned out)
{
	/* Always keep metadata.version. */
	if (entity->kind == KMETA_FEATURE &&
	    bytes_are(fields_bytes(entity->fields, "name"), "metadata.version"))
		return true;
	/* Leave out settings of topics too, or they would apply to new topics of the same name. */
	if (out & kind_bit(KMETA_TOPIC) && is_config_of(entity, RESOURCE_TOPIC))
		return false;
	return !(out & kind_bit(entity->kind));
}

static void count_references(struct recover *s, const struct kmeta_entity *entity, unsigned out)
{
	if (entity->kind == KMETA_TOPIC && out & kind_bit(KMETA_PARTITION))
		s->topics_without_partitions++;
	if (!(out & kind_bit(KMETA_BROKER)))
		return;
	s->partitions_without_brokers += entity->kind == KMETA_PARTITION;
	/* Defaults for all brokers have no name. */
	s->configs_without_brokers += is_config_of(entity, RESOURCE_BROKER) &&
	                              fields_bytes(entity->fields, "resourceName").size;
}

bool recover_wants(void *context, const struct kmeta_entity *entity)
{
	struct recover *s = context;
	const unsigned out = s->r.result.omitted_kinds;
	bool wanted;

	/* bootstrap.c has chosen. The first leader writes the state of the migration itself. */
	if (s->asked.bootstrap)
		return entity->kind != KMETA_ZK_MIGRATION;
	if (!out)
		return true;
	wanted = is_chosen(entity, out);
	if (!s->is_counting)
		return wanted;
	if (wanted)
		count_references(s, entity, out);
	else
		s->left_out[entity->kind]++;
	return wanted;
}
