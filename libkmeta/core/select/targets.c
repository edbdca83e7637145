/* SPDX-License-Identifier: Apache-2.0 */
/* targets.c: matches entities with the words after an input. */
#include "core/select/targets.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/entity_path.h"
#include "core/base/finding.h"
#include "core/record/decode.h"
#include "core/select/entity_words.h"

/* Returns the word for the topics that a target may mean, or NULL. */
static const char *topic_of_target(const struct target *t, bool may_be_id)
{
	if (t->use == TARGET_AS_NAME)
		return NULL;
	if (t->use == TARGET_OF_CHANGES && (!strcmp(t->path, "topics") || !strcmp(t->path, "*")))
		return "*";
	if (entity_path_topic(t->path) != t->path)
		return t->path;
	/* A topic may be named like a kind, such as "features". */
	return may_be_id || (t->use == TARGET_OF_CHANGES && !strpbrk(t->text, "/:*?[")) ? t->text
	                                                                                : NULL;
}

/* ---- chains, so that not every target is tried on every entity ---- */

static size_t chain_of_name(struct kmeta_bytes name)
{
	return table_hash(0, name.data, name.size) % TARGET_CHAINS;
}

/* Returns the first target that may be this very name. 0: none. */
static size_t first_named(const struct targets *t, struct kmeta_bytes name)
{
	return t->has_plain ? t->plain[chain_of_name(name)] : 0;
}

/* NOLINTBEGIN(bugprone-macro-parentheses): it declares the name */
#define FOR_EACH_CHAINED(target, t, first)                      \
	for (struct target *target = chained(t, first); target; \
	     (target) = chained(t, (target)->next))
/* NOLINTEND(bugprone-macro-parentheses) */

static struct target *chained(const struct targets *t, size_t position)
{
	return position ? &t->at[position - 1] : NULL;
}

/* Returns the only name that a target can match. NULL: it is a pattern, an ID or another path. */
static const char *plain_name_of(const struct target *t)
{
	static const char legal[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
	const bool is_topic = t->topic.text && !t->topic.is_id &&
	                      entity_path_topic(t->path) != t->path &&
	                      text_starts_with(entity_path_topic(t->path), t->topic.text);
	const char *name = t->use == TARGET_AS_NAME ? t->path : is_topic ? t->topic.text : NULL;
	uint8_t id[TOPIC_ID_SIZE];

	return name && *name && !name[strspn(name, legal)] && !topic_path_begins_with_id(name, id)
	               ? name
	               : NULL;
}

static void chain_last_target(struct targets *t)
{
	/* Trying these is cheaper than hashing a name. */
	enum { FEW = 2 };
	struct target *target = &t->at[t->count - 1];
	const char *name = t->count > FEW ? plain_name_of(target) : NULL;
	size_t *first = name ? &t->plain[chain_of_name(bytes_of(name))] : &t->others;

	t->has_plain |= name != NULL;
	t->has_plain_names |= name && target->use == TARGET_AS_NAME;
	target->next = *first;
	*first = t->count;
}

/* ---- the list ---- */

enum kmeta_status targets_add(struct targets *t, const char *text, const char *path,
                              enum target_use use, struct kmeta_finding *why)
{
	uint8_t id[TOPIC_ID_SIZE];
	const bool may_be_id = topic_path_begins_with_id(text, id);
	struct kmeta_buffer meant = { 0 };
	struct target *target;
	const char *topic;

	if (!ARRAY_RESERVE(t->at, t->capacity, t->count + 1))
		return finding_memory(why);
	if (path)
		buffer_text(&meant, path);
	else if (kmeta_entity_word(&meant, text, why) != KMETA_OK) {
		kmeta_buffer_release(&meant);
		if (!may_be_id)
			return KMETA_FAILED;
		buffer_format(&meant, "topics/%s", text);
	}
	buffer_char(&meant, '\0');
	target = &t->at[t->count++];
	*target = (struct target){ .text = strdup(text), .path = meant.at, .use = use };
	if (meant.failed || !target->path || !target->text)
		return finding_memory(why);
	topic = topic_of_target(target, may_be_id);
	if (topic && !topic_word_parse(&target->topic, bytes_of(topic)))
		return finding_memory(why);
	chain_last_target(t);
	return KMETA_OK;
}

void targets_release(struct targets *t)
{
	for (size_t i = 0; i < t->count; i++) {
		free(t->at[i].text);
		free(t->at[i].path);
		free(t->at[i].topic.text);
	}
	free(t->at);
}

/* ---- topics and partitions ---- */

static bool has_found_all_topics(const struct targets *t)
{
	bool has_all = false;

	FOR_EACH_IN (const struct target, target, t) {
		if (target->topic.text && !target->found)
			return false;
		has_all |= target->topic.text && !target->topic.partition &&
		           !strcmp(target->topic.text, "*");
	}
	return has_all;
}

static bool chain_has_topic(struct targets *t, size_t first, struct kmeta_bytes name,
                            const uint8_t *id, int64_t partition)
{
	bool has = false;

	FOR_EACH_CHAINED (target, t, first) {
		struct topic_word *word = &target->topic;
		const bool is_meant = word->text && topic_word_has_partition(word, partition);

		/* The history of a partition begins with its topic, which may never get that partition. */
		if (!(is_meant || (word->text && partition < 0)) ||
		    !topic_word_has_topic(word, name, id, (struct topic_names){ 0 }))
			continue;
		if (is_meant && !target->found) {
			target->found = true;
			t->has_all_topics = has_found_all_topics(t);
		}
		has = true;
	}
	return has;
}

bool targets_have_topic(struct targets *t, struct kmeta_bytes name, const uint8_t *id,
                        int64_t partition)
{
	const bool is_named = chain_has_topic(t, first_named(t, name), name, id, partition);

	return chain_has_topic(t, t->others, name, id, partition) || is_named;
}

static bool chain_names_topic(const struct targets *t, size_t first, struct kmeta_bytes name)
{
	static const char configs[] = "configs/topic/";

	FOR_EACH_CHAINED (target, t, first) {
		const char *word = text_starts_with(target->path, configs)
		                           ? target->path + strlen(configs)
		                           : target->topic.text;

		if (word && bytes_equal(name, bytes_at(word, strcspn(word, "/"))))
			return true;
	}
	return false;
}

bool targets_name_topic(const struct targets *t, struct kmeta_bytes name)
{
	return chain_names_topic(t, first_named(t, name), name) ||
	       chain_names_topic(t, t->others, name);
}

bool targets_have_number(const struct targets *t, int32_t partition)
{
	for (size_t i = 0; i < t->count; i++)
		if (t->at[i].topic.text && topic_word_has_partition(&t->at[i].topic, partition))
			return true;
	return false;
}

/* ---- all entities ---- */

/* Resources have two parts, and names of users may have slashes. */
static bool matches_across(const struct target *t)
{
	const char *rest = t->path + strcspn(t->path, "/*?[");

	return t->use == TARGET_OF_CHANGES ||
	       (*rest == '/' && !t->topic.text && (rest[1] == '*' || strstr(rest, "*/")));
}

static bool has_topic_of(struct target *t, const struct kmeta_entity *entity,
                         struct topic_names names)
{
	struct subject s;

	if (!t->topic.text ||
	    !(t->use == TARGET_OF_CHANGES ? entity->kind == KMETA_CONFIG : t->topic.is_id))
		return false;
	s = subject_of_entity(entity);
	return s.reach == REACH_ONE_TOPIC && (s.id || t->use == TARGET_OF_CHANGES) &&
	       topic_word_has_partition(&t->topic, s.partition) &&
	       topic_word_has_topic(&t->topic, s.name, s.id, names);
}

static bool target_has(struct target *t, const struct kmeta_entity *entity, const char *path,
                       struct topic_names names)
{
	char room[TOPIC_PATH_SIZE];
	/* A config has only the name of its topic. */
	const char *wanted =
		entity->kind == KMETA_CONFIG ? topic_path_by_name(t->path, names, room) : t->path;

	if (t->use == TARGET_AS_NAME)
		return entity_is_called(entity, wanted);
	if (entity_path_matches(wanted, path, matches_across(t)))
		return entity->kind != KMETA_PARTITION || strchr(t->path, '/');
	return has_topic_of(t, entity, names) || entity_is_of_principal(entity, t->path) ||
	       (entity->kind == KMETA_FEATURE && !strcmp(strchr(path, '/') + 1, t->text));
}

static bool chain_has(struct targets *t, size_t first, const struct kmeta_entity *entity,
                      const char *path, struct topic_names names)
{
	bool has = false;

	FOR_EACH_CHAINED (target, t, first)
		if (target_has(target, entity, path, names))
			target->found = has = true;
	return has;
}

bool targets_have(struct targets *t, const struct kmeta_entity *entity, const char *path,
                  struct topic_names names)
{
	const char *topic = entity_path_topic(path);
	bool has = chain_has(t, t->others, entity, path, names);

	if (!t->has_plain)
		return has;
	if (entity->kind == KMETA_CONFIG) {
		has |= chain_has(t, first_named(t, fields_bytes(entity->fields, "resourceName")),
		                 entity, path, names);
		has |= chain_has(t, first_named(t, fields_bytes(entity->fields, "name")), entity,
		                 path, names);
	} else if (t->has_plain_names || entity->kind == KMETA_FEATURE) {
		FOR_EACH_IN (struct target, target, t)
			if (target_has(target, entity, path, names))
				target->found = has = true;
	} else if (topic != path) {
		has |= chain_has(t, first_named(t, bytes_at(topic, strcspn(topic, "/"))), entity,
		                 path, names);
	}
	return has;
}
