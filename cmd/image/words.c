/* SPDX-License-Identifier: Apache-2.0 */
/* words.c: matches entities with the words and options of the command line. */
#include <fnmatch.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../common/absent.h"
#include "base/entity_path.h"
#include "base/typed.h"
#include "image.h"
#include "print/entity.h"
#include "record/kind.h"
#include "select/entity_words.h"
#include "select/filter.h"
#include "state/health.h"

/* ---- matching ---- */

bool image_chooses_partitions(const struct image *i)
{
	const struct kmeta_query *q = &i->query;

	return q->leaderless || q->under_replicated || q->under_min_isr || q->reassigning ||
	       q->on_broker || q->on_directory || i->under_min_isr || i->at_min_isr;
}

bool image_chooses_entities(const struct image *i)
{
	return image_chooses_partitions(i) || i->with_overrides || i->excludes_internal ||
	       i->words_count || i->kinds || i->common.terms.count;
}

/* Resources have two parts, and names of users may have slashes. */
static bool matches_across(const char *glob)
{
	const char *rest = glob + strcspn(glob, "/*?[");

	return *rest == '/' && strncmp(glob, "topics/", 7) != 0 &&
	       (rest[1] == '*' || strstr(rest, "*/"));
}

/*
 * A glob matches entities and everything below them, but "topics" alone does not match partitions.
 */
static bool glob_matches(const char *glob, const char *path)
{
	const char *slash = strchr(path, '/');
	const bool deep = slash && !strncmp(path, "topics/", 7) && strchr(slash + 1, '/');

	return entity_path_matches(glob, path, matches_across(glob)) &&
	       (strchr(glob, '/') || !deep);
}

/* Appends the path of a topic or partition with the topic's id instead of its name. */
static bool put_path_by_id(struct kmeta_buffer *out, const struct kmeta_entity *entity)
{
	const struct kmeta_field *id = kmeta_fields_find(entity->fields, "topicId");
	const struct kmeta_field *number = kmeta_fields_find(entity->fields, "partitionId");

	if (entity->kind != KMETA_TOPIC && entity->kind != KMETA_PARTITION)
		return false;
	kmeta_buffer_format(out, "topics/");
	kmeta_field_text(out, entity->fields, id, 0);
	if (number)
		kmeta_buffer_format(out, "/%lld", (long long)number->value.integer);
	return true;
}

static bool word_matches(const struct image_word *word, const struct kmeta_entity *entity,
                         const char *path)
{
	if (word->is_name)
		return entity_is_called(entity, word->glob) ||
		       (word->applying.image && applying_has(&word->applying, entity));
	return glob_matches(word->glob, path) || entity_is_of_principal(entity, word->glob) ||
	       (entity->kind == KMETA_FEATURE && !strcmp(strchr(path, '/') + 1, word->text));
}

/* The filters that kafka-topics has for topics. They also apply to partitions. */
static bool is_wanted_topic_name(const struct image *i, const struct kmeta_entity *entity)
{
	const bool has_topic = entity->kind == KMETA_TOPIC || entity->kind == KMETA_PARTITION;

	if (i->with_overrides &&
	    !(has_topic && image_resource(i->state, RESOURCE_TOPIC, entity->topic_name)))
		return false;
	return !i->excludes_internal || !has_topic || !topic_is_internal(entity->topic_name);
}

/* Marks the words that match the path in the buffer. True: at least one does. */
static bool match_words(struct image *i, const struct kmeta_entity *entity, bool by_id)
{
	bool matches = false;

	kmeta_buffer_add(&i->path, "", 1);
	for (size_t w = 0; w < i->words_count && !i->path.failed; w++)
		if ((!by_id || i->words[w].by_id) && word_matches(&i->words[w], entity, i->path.at))
			i->words[w].found = matches = true;
	return matches;
}

bool image_wants(void *context, const struct kmeta_entity *entity)
{
	struct image *i = context;
	bool wanted = !i->words_count;

	/* There is no record for a single voter. */
	if (i->format == IMAGE_RECORDS && entity->fields->schema->control)
		return false;
	if (i->kinds && !(i->kinds >> entity->kind & 1))
		return false;
	if (image_chooses_partitions(i) && !kmeta_query_matches(&i->query, i->state, entity))
		return false;
	if ((i->under_min_isr && !health_is_listed_under_min_isr(i->state, entity)) ||
	    (i->at_min_isr && !health_is_listed_at_min_isr(i->state, entity)) ||
	    !is_wanted_topic_name(i, entity) || !filter_wants_entity(i->common.filter, entity))
		return false;
	if (i->words_count) {
		i->path.size = 0;
		kmeta_entity_path(&i->path, entity, KMETA_SHOW_SECRETS);
		wanted = match_words(i, entity, false);
	}
	i->path.size = 0;
	if (i->any_by_id && put_path_by_id(&i->path, entity))
		wanted |= match_words(i, entity, true);
	i->matches |= wanted;
	return wanted;
}

/* ---- words ---- */

/* True if the first part is a pattern for kinds, so that the word is a glob of paths. */
static bool is_path_glob(const char *word)
{
	const char *slash = strchr(word, '/');
	char first[64];

	snprintf(first, sizeof(first), "%.*s",
	         (int)(slash ? slash - word : (ptrdiff_t)strlen(word)), word);
	if (!strpbrk(first, "*?["))
		return false;
	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		if (fnmatch(first, kmeta_entity_kind_group(kind), 0) == 0)
			return true;
	return false;
}

static bool names_id(const char *glob)
{
	const char *slash = strncmp(glob, "topics/", 7) ? NULL : strchr(glob + 7, '/');
	char name[32];
	uint8_t id[16];

	if (strncmp(glob, "topics/", 7) != 0)
		return false;
	snprintf(name, sizeof(name), "%.*s", (int)(slash ? slash - glob - 7 : 31), glob + 7);
	return kmeta_uuid_parse(name, id);
}

enum kmeta_entity_kind image_the_kind(const struct image *i)
{
	enum kmeta_entity_kind kind = 0;

	while (kind < KMETA_ENTITY_KINDS && i->kinds != 1u << kind)
		kind++;
	return kind;
}

/* With --names, a word is a path only if it begins as those of the chosen kind or the shell do. */
static bool is_bare_name(const struct image *i, const char *text)
{
	const char *group = i->takes_names ? kmeta_entity_kind_group(image_the_kind(i)) : NULL;

	return group && strncmp(text, "/image/", strlen("/image/")) != 0 &&
	       !(!strncmp(text, group, strlen(group)) && text[strlen(group)] == '/');
}

static bool take_word(const struct image *i, struct image_word *word, const char *text,
                      bool is_topic, struct kmeta_finding *why)
{
	const bool is_bare = is_bare_name(i, text);
	struct kmeta_buffer glob = { 0 };

	word->is_name =
		is_bare && image_the_kind(i) != KMETA_TOPIC && image_the_kind(i) != KMETA_PARTITION;
	if (!word->is_name && (is_bare || is_topic))
		kmeta_buffer_format(&glob, "topics/%s", text);
	else if (word->is_name || is_path_glob(text))
		kmeta_buffer_add(&glob, text, strlen(text));
	else if (kmeta_entity_word(&glob, text, why) != KMETA_OK)
		return false;
	kmeta_buffer_add(&glob, "", 1);
	if (glob.failed) {
		kmeta_buffer_release(&glob);
		return false;
	}
	word->glob = glob.at; /* image_release_words() frees it */
	word->by_id = names_id(word->glob);
	return true;
}

static void add_image_word(struct image *i, struct kmeta_bytes text, bool is_topic)
{
	struct kmeta_finding why = { .message = "out of memory" };
	struct image_word *word;

	if (!ARRAY_RESERVE(i->words, i->words_capacity, i->words_count + 1))
		common_usage(&i->common, "%s", why.message);
	word = &i->words[i->words_count++];
	*word = (struct image_word){ .text = strndup((const char *)text.data, text.size) };
	if (!word->text || !take_word(i, word, word->text, is_topic, &why))
		common_usage(&i->common, "%s", why.message);
	i->any_by_id |= word->by_id;
	if (i->takes_names && image_the_kind(i) == KMETA_TOPIC &&
	    strchr(entity_path_topic(word->glob), '/'))
		i->kinds = 1u << KMETA_PARTITION;
}

void image_take_words(struct image *i, const char *const *texts, size_t count)
{
	char *topics = filters_values(&i->common, "topic");

	if (i->takes_names && image_the_kind(i) == KMETA_ENTITY_KINDS)
		common_usage(&i->common, "--names needs one kind, as in --kind=broker");
	for (size_t n = 0; n < count; n++)
		add_image_word(i, bytes_of(texts[n]), false);
	for (struct kmeta_bytes list = bytes_of(topics ? topics : ""), item;
	     typed_item(&list, &item);)
		add_image_word(i, item, true);
	if (topics && i->words_count == count)
		common_usage(&i->common, "--topic needs a value");
	free(topics);
}

enum kmeta_status image_find_applying(struct image *i, struct kmeta_finding *why)
{
	const enum kmeta_entity_kind kind = image_the_kind(i);

	for (size_t n = 0; (kind == KMETA_ACL || kind == KMETA_QUOTA) && n < i->words_count; n++) {
		struct image_word *word = &i->words[n];

		if (!word->is_name || strpbrk(word->text, "*?[("))
			continue;
		if (applying_find(&word->applying, i->state, kind, word->text, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	return KMETA_OK;
}

void image_release_words(struct image *i)
{
	for (size_t w = 0; w < i->words_count; w++) {
		free(i->words[w].text);
		free(i->words[w].glob);
	}
	free(i->words);
}

const struct topic *image_named_topic(const struct image *i)
{
	const char *name = i->words_count == 1 ? entity_path_topic(i->words[0].glob) : NULL;
	uint8_t id[16];

	if (!name || (i->words[0].by_id && !image_topic_named(i->state, bytes_of(name))))
		return name && kmeta_uuid_parse(name, id) ? image_topic(i->state, id) : NULL;
	return image_topic_named(i->state, bytes_of(name));
}

/* Returns the bits of the kinds that a glob may match. */
static unsigned kinds_of_glob(const char *glob)
{
	const enum kmeta_entity_kind kind = kmeta_entity_kind_find(glob, strcspn(glob, "/"));

	if (kind == KMETA_TOPIC && strchr(entity_path_topic(glob), '/'))
		return 1u << KMETA_PARTITION;
	return kind < KMETA_ENTITY_KINDS ? 1u << kind : (1u << KMETA_ENTITY_KINDS) - 1;
}

void image_choose_tables(struct image *i)
{
	if (!i->kinds && (image_chooses_partitions(i) || i->common.filter->brokers.count))
		i->kinds = 1u << KMETA_PARTITION;
	if (!i->kinds) {
		for (size_t w = 0; w < i->words_count; w++)
			i->kinds |= kinds_of_glob(i->words[w].glob);
		i->kinds = i->kinds ? i->kinds : 1u << KMETA_TOPIC;
	}
	if (i->format == IMAGE_CSV && image_the_kind(i) == KMETA_ENTITY_KINDS)
		common_usage(
			&i->common,
			"--output=csv is a table of one kind of entity: name it, as in --kind=partition");
}

static void say_absent_word(struct image *i, const struct image_word *word)
{
	const bool is_narrowed = image_chooses_partitions(i) || i->with_overrides ||
	                         i->excludes_internal || !kmeta_filter_is_empty(i->common.filter);

	if (word->is_name)
		absent_nothing(&i->common, "no %s has the name '%s'",
		               kmeta_entity_kind_noun(image_the_kind(i), 1), word->text);
	else if (is_narrowed && absent_is_in_state(i->state, word->glob))
		absent_nothing(&i->common, "nothing of '%s' matches", word->text);
	else
		absent_say(&i->common, i->state, i->takes_names ? word->glob : word->text);
}

void image_say_absent(struct image *i)
{
	bool said = false;

	/* If the reader has closed the output, not all entities were matched. */
	if (i->common.out.closed || i->common.out.failed)
		return;
	for (size_t w = 0; w < i->words_count; w++) {
		if (i->words[w].found && i->words[w].applying.is_unknown)
			common_note(
				&i->common,
				"no topic or ACL has the name '%s', so these are the ACLs for any resource; a principal is written as User:NAME",
				i->words[w].text);
		if (i->words[w].found)
			continue;
		say_absent_word(i, &i->words[w]);
		said = true;
	}
	if (!said && !i->matches && image_chooses_partitions(i))
		absent_nothing(&i->common, "no partition matches");
	else if (!said && !i->matches && !kmeta_filter_is_empty(i->common.filter))
		absent_nothing(&i->common, "nothing matches");
}
