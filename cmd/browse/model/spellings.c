/* SPDX-License-Identifier: Apache-2.0 */
/* spellings.c: what a word names besides its text: a record type, a topic by its ID, or orders-3. */
#include "spellings.h"

#include <ctype.h>
#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/entity_path.h"
#include "core/base/typed.h"
#include "core/base/uuid.h"
#include "core/record/kind.h"
#include "core/select/filter.h"
#include "core/select/partition_word.h"

/* The index rules out most words, for which reading the log would block the screen. */
static bool index_allows_partition(const struct partition_word *name, struct index *index)
{
	bool has_topic = index_is_coming(index), has_word = false;
	const struct kmeta_topics *topics = kmeta_timeline_lock_topics(index->timeline);
	struct kmeta_bytes id, known;

	for (size_t at = 0; kmeta_topics_next(topics, &at, &id, &known);) {
		has_topic |= bytes_equal(known, name->topic);
		has_word |= bytes_equal(known, name->word);
	}
	kmeta_timeline_unlock_topics(index->timeline);
	return has_topic && !has_word;
}

/* Appends orders/3 for orders-3. False: the word means no partition. */
static bool put_named_partition(struct kmeta_buffer *out, struct kmeta_bytes word,
                                struct index *index)
{
	struct kmeta_finding ignored; /* then the word stays as it was typed */
	struct partition_word name;

	if (!partition_word_parse(&name, word) || !index_allows_partition(&name, index) ||
	    partition_words_look_up(&name, 1, index->address, &ignored) != KMETA_OK)
		return false;
	if (partition_word_is_meant(&name))
		partition_word_put(out, &name);
	return partition_word_is_meant(&name);
}

/* NULL: the value is not valid, or memory ran out. */
static struct kmeta_filter *filter_of_one(const char *name, const char *value)
{
	struct kmeta_filter *filter = kmeta_filter_new();
	struct kmeta_finding ignored; /* then the word is only a text */

	if (filter && filter_add(filter, name, value, NULL, &ignored) == KMETA_OK)
		return filter;
	kmeta_filter_free(filter);
	return NULL;
}

/* --type also takes numbers, globs and lists, which are no names. */
static struct kmeta_filter *filter_of_type(const char *word)
{
	return isalpha((unsigned char)*word) && !strpbrk(word, ",*?[\\ ")
	               ? filter_of_one("type", word)
	               : NULL;
}

/* As in kmeta-dump, the whole name of a type or the ID of a topic finds its records too. */
static struct kmeta_filter *filter_of_grep(const char *word)
{
	uint8_t id[TOPIC_ID_SIZE];

	if (uuid_parse_typed(word, strlen(word), id))
		return filter_of_one("topic", word);
	for (int32_t type = 0; type < FILTER_TYPES; type++)
		if (kmeta_type_name(false, type) && !strcmp(word, kmeta_type_name(false, type)))
			return filter_of_type(word);
	return NULL;
}

/* Appends those values of a list that a comparison with the name of a topic would miss. */
static void put_other_spellings(struct kmeta_buffer *out, const struct term *term,
                                bool has_partitions, struct index *index)
{
	uint8_t id[TOPIC_ID_SIZE];

	for (struct kmeta_bytes list = bytes_of(term->text), item; typed_item(&list, &item);)
		if (has_partitions && put_named_partition(out, item, index))
			buffer_char(out, ',');
		else if (uuid_parse_typed((const char *)item.data, item.size, id) ||
		         (has_partitions && term->name && memchr(item.data, '/', item.size)))
			buffer_format(out, "%.*s,", BYTES_ARGS(item));
}

bool spellings_resolve(struct terms *terms, enum kmeta_entity_kind kind, struct index *index)
{
	const bool is_log = kind == KMETA_ENTITY_KINDS;
	bool has_room = true;

	FOR_EACH_IN (struct term, term, terms) {
		struct kmeta_buffer list = { 0 };

		if (!term->name && is_log)
			term->named = filter_of_type(term->text);
		else if (is_log && term->compare == TERM_IS && !strcmp(term->name, "grep"))
			term->named = filter_of_grep(term->text);
		if (term->name ? term->compare == TERM_IS && text_ends_with(term->name, "topic")
		               : !term->named)
			put_other_spellings(&list, term, is_log || kind == KMETA_PARTITION, index);
		/* A filter of kmeta-dump takes the spellings as further values, and a column does not. */
		if (list.size && term->name && (is_log || strcmp(term->name, "topic") != 0)) {
			buffer_text(&list, term->text);
			has_room &= term_set_text(term, &list);
		} else if (list.size) {
			term->named = filter_of_one("topic", buffer_string(&list));
			if (term->named)
				term->named->omits_shared_acls = term->is_negated;
		}
		kmeta_buffer_release(&list);
	}
	return has_room;
}

char *spellings_path(const char *path, struct index *index)
{
	const char *topic = entity_path_topic(path);
	struct kmeta_buffer out = { 0 };
	char room[TOPIC_PATH_SIZE];

	buffer_add(&out, path, (size_t)(topic - path));
	if (!put_named_partition(&out, bytes_of(topic), index)) {
		const struct kmeta_topics *topics = kmeta_timeline_lock_topics(index->timeline);

		buffer_set(&out,
		           bytes_of(topic_path_by_name(path, topic_names_learned(topics), room)));
		kmeta_timeline_unlock_topics(index->timeline);
	}
	return buffer_detach(&out);
}

/* ---- searches ---- */

static void put_whole_name(struct kmeta_buffer *out, struct kmeta_bytes name)
{
	buffer_format(out, "|(?<![\\w.-])\\Q%.*s\\E(?![\\w.-])", BYTES_ARGS(name));
}

static void put_named_types(struct kmeta_buffer *out, const char *word)
{
	struct kmeta_filter *filter = filter_of_type(word);

	for (int32_t i = 0; filter && i < 2 * FILTER_TYPES; i++) {
		const bool control = i >= FILTER_TYPES;
		const char *name = kmeta_type_name(control, i % FILTER_TYPES), *found;

		if (!((control ? filter->types.control : filter->types.metadata) >>
		              i % FILTER_TYPES &
		      1))
			continue;
		found = term_find_word(name, word);
		if (!found || found + strlen(word) > name + kind_type_size(name))
			put_whole_name(out, bytes_at(name, kind_type_size(name)));
	}
	kmeta_filter_free(filter);
}

char *spellings_expression(const char *word, struct index *index)
{
	char *name = spellings_path(word, index), *expression = NULL;
	struct kmeta_buffer others = { 0 };

	put_named_types(&others, word);
	if (name && strcmp(name, word) != 0)
		put_whole_name(&others, bytes_of(name));
	if (others.size)
		expression = string_format("(?%s:%s)%s", term_has_capitals(word) ? "" : "i", word,
		                           buffer_string(&others));
	kmeta_buffer_release(&others);
	free(name);
	return expression;
}
