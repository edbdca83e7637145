/* SPDX-License-Identifier: Apache-2.0 */
/* topic_word.c: matches topics and partitions with a name, a glob or an id. */
#include "core/select/topic_word.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/entity_path.h"
#include "core/base/uuid.h"

static const char wildcards[] = "*?[\\";

bool topic_word_parse(struct topic_word *word, struct kmeta_bytes text)
{
	char *slash;

	bytes_skip(&text, "topics/");
	*word = (struct topic_word){ .text = strndup((const char *)text.data, text.size),
		                     .number = -1 };
	if (!word->text)
		return false;
	slash = strrchr(word->text, '/');
	if (slash && !slash[1 + strspn(slash + 1, PARTITION_CHARACTERS)]) {
		*slash = '\0';
		word->partition = slash[1] ? slash + 1 : NULL;
	}
	if (word->partition && !word->partition[strspn(word->partition, "0123456789")])
		word->number = strtoll(word->partition, NULL, 10);
	word->plain = strcspn(word->text, wildcards);
	word->is_glob = word->text[word->plain];
	word->is_id = uuid_parse_typed(word->text, strlen(word->text), word->id);
	return true;
}

static bool is_word_for_name(const struct topic_word *word, struct kmeta_bytes name)
{
	char text[INT16_MAX + 1];

	if (!name.data || name.size < word->plain || (!word->is_glob && name.size != word->plain) ||
	    memcmp(name.data, word->text, word->plain) != 0)
		return false;
	if (!word->is_glob || !strcmp(word->text + word->plain, "*"))
		return true;
	if (name.size >= sizeof(text))
		return false;
	memcpy(text, name.data, name.size);
	text[name.size] = '\0';
	return fnmatch(word->text, text, 0) == 0;
}

static struct kmeta_bytes name_of_word_id(const struct topic_word *word, struct topic_names names)
{
	return word->is_id && names.of_id ? names.of_id(names.context, word->id)
	                                  : (struct kmeta_bytes){ 0 };
}

/* Threads share the word, so it is written only once. */
static bool note_met(atomic_bool *has_met)
{
	if (!*has_met)
		*has_met = true;
	return true;
}

bool topic_word_has_topic(struct topic_word *word, struct kmeta_bytes name, const uint8_t *id,
                          struct topic_names names)
{
	const struct kmeta_bytes own =
		id ? (struct kmeta_bytes){ 0 } : name_of_word_id(word, names);

	if (id ? word->is_id && !memcmp(word->id, id, TOPIC_ID_SIZE)
	       : own.size && !kmeta_bytes_compare(own, name))
		return note_met(&word->has_met_id) && note_met(&word->has_met);
	return is_word_for_name(word, name) && note_met(&word->has_met);
}

bool topic_word_has_partition(const struct topic_word *word, int64_t partition)
{
	char number[DIGITS_ROOM + 1];

	if (!word->partition || partition < 0 || word->number >= 0)
		return !word->partition || (partition >= 0 && word->number == partition);
	*digits_signed(number, partition) = '\0';
	return fnmatch(word->partition, number, 0) == 0;
}

bool topic_word_has_prefix(const struct topic_word *word, struct kmeta_bytes prefix,
                           struct topic_names names)
{
	const struct kmeta_bytes plain = { (const uint8_t *)word->text, word->plain },
				 own = name_of_word_id(word, names);

	return bytes_begin_with(own.data ? own : plain, prefix) ||
	       (word->is_glob && bytes_begin_with(prefix, plain));
}

bool topic_path_begins_with_id(const char *path, uint8_t id[TOPIC_ID_SIZE])
{
	return uuid_parse_typed(path, strnlen(path, UUID_TEXT), id) &&
	       (!path[UUID_TEXT] || path[UUID_TEXT] == '/');
}

const char *topic_path_by_name(const char *path, struct topic_names names,
                               char room[TOPIC_PATH_SIZE])
{
	static const char configs[] = "configs/topic/";
	const char *at =
		text_starts_with(path, configs) ? path + strlen(configs) : entity_path_topic(path);
	struct kmeta_bytes name = { 0 };
	uint8_t id[TOPIC_ID_SIZE];

	if (names.of_id && topic_path_begins_with_id(at, id))
		name = names.of_id(names.context, id);
	return name.size && snprintf(room, TOPIC_PATH_SIZE, "%.*s%.*s%s", (int)(at - path), path,
	                             BYTES_ARGS(name), at + UUID_TEXT) < TOPIC_PATH_SIZE
	               ? room
	               : path;
}

/* ---- lists ---- */

static bool word_is_name(const void *word, const void *name)
{
	return is_word_for_name(word, *(const struct kmeta_bytes *)name);
}

struct topic_word *topic_words_find(const struct topic_words *words, struct kmeta_bytes name)
{
	/* One comparison is cheaper than hashing the name. */
	if (words->count == 1 && words->names.count)
		return is_word_for_name(words->at[0], name) ? words->at[0] : NULL;
	return name.data && words->names.count
	               ? table_find(&words->names, table_hash(0, name.data, name.size),
	                            word_is_name, &name)
	               : NULL;
}

bool topic_words_add(struct topic_words *words, struct kmeta_bytes text)
{
	struct topic_word *word = malloc(sizeof(*word));

	if (!word || !ARRAY_RESERVE(words->at, words->capacity, words->count + 1) ||
	    !ARRAY_RESERVE(words->others, words->others_capacity, words->others_count + 1) ||
	    !topic_word_parse(word, text)) {
		free(word);
		return false;
	}
	words->at[words->count++] = word;
	words->has_ids |= word->is_id;
	if (word->is_glob || word->is_id || word->partition ||
	    topic_words_find(words, bytes_of(word->text)) ||
	    !table_add(&words->names, table_hash(0, word->text, word->plain), word))
		words->others[words->others_count++] = word;
	return true;
}

void topic_words_release(struct topic_words *words)
{
	for (size_t i = 0; i < words->count; i++) {
		free(words->at[i]->text);
		free(words->at[i]);
	}
	free(words->at);
	free(words->others);
	table_release(&words->names);
}

bool topic_words_have(const struct topic_words *words, const struct subject *s, bool any_partition,
                      struct topic_names names)
{
	struct topic_word *named = topic_words_find(words, s->name);
	bool has = named && note_met(&named->has_met);

	for (size_t i = 0; i < words->others_count; i++)
		has |= topic_word_has_topic(words->others[i], s->name, s->id, names) &&
		       (any_partition || topic_word_has_partition(words->others[i], s->partition));
	return has;
}
