/* SPDX-License-Identifier: Apache-2.0 */
/* partitions.c: accepts a partition as Kafka prints it, such as orders-3, in options and operands. */
#include <stdlib.h>

#include "../command.h"
#include "core/base/buffer.h"
#include "core/base/typed.h"
#include "core/select/partition_word.h"

/* The words that look like partitions. All are looked up in one pass through each input. */
struct respelling {
	struct partition_word *words;
	struct respelled {
		char *dash;
		const char *option; /* NULL: an operand */
	} *at;
	size_t count, words_capacity, capacity;
};

static char *add_partition_words(struct common *c, struct respelling *r, const char *option,
                                 char *list)
{
	struct partition_word word;

	for (struct kmeta_bytes left = bytes_of(list), item; typed_item(&left, &item);) {
		if (!partition_word_parse(&word, item))
			continue;
		if (!ARRAY_RESERVE(r->words, r->words_capacity, r->count + 1) ||
		    !ARRAY_RESERVE(r->at, r->capacity, r->count + 1))
			common_usage(c, "out of memory");
		r->words[r->count] = word;
		r->at[r->count++] = (struct respelled){
			list + ((const char *)item.data - list) + word.topic.size, option
		};
	}
	return list;
}

static void respell_partitions(struct common *c, const struct respelling *r)
{
	struct kmeta_finding why;

	/* The last of several segments stands for their directory. */
	for (size_t i = 0; r->count && i < c->inputs_count; i++)
		if (c->inputs[i].extent.next_segment < 0 &&
		    partition_words_look_up(r->words, r->count, c->inputs[i].path, &why) !=
		            KMETA_OK)
			common_usage(c, "%s: %s", c->inputs[i].path, why.message);
	for (size_t i = 0; i < r->count; i++) {
		const struct partition_word *word = &r->words[i];

		if (!partition_word_is_meant(word))
			continue;
		common_remark(c, "'%.*s' is interpreted as partition %d of topic %.*s",
		              BYTES_ARGS(word->word), word->number, BYTES_ARGS(word->topic));
		*r->at[i].dash = '/';
	}
}

void filters_respell_partition(struct common *c, char *word)
{
	struct respelling r = { 0 };

	add_partition_words(c, &r, NULL, word);
	respell_partitions(c, &r);
	free(r.words);
	free(r.at);
}

/* A topic with such a name may still be created. */
static void await_topics(struct common *c, const struct respelling *r)
{
	const char **words = common_memory(c, (c->words_count + r->count + 1) * sizeof(*words));

	c->words = memcpy(words, c->words, c->words_count * sizeof(*words));
	for (size_t i = 0; i < r->count; i++) {
		const struct partition_word *word = &r->words[i];
		char *name;

		if (!partition_word_is_meant(word))
			continue;
		name = memcpy(common_memory(c, word->word.size + 1), word->word.data,
		              word->word.size);
		name[word->topic.size] = '-';
		if (r->at[i].option)
			filters_add(c, r->at[i].option, name, false);
		else
			words[c->words_count++] = name;
	}
}

void filters_prepare_partitions(struct common *c)
{
	struct respelling r = { 0 };

	FOR_EACH_IN (struct option_value, term, &c->terms)
		if (text_ends_with(term->option->name, "topic"))
			term->value = add_partition_words(c, &r, term->option->name,
			                                  common_text(c, term->value));
	for (size_t i = c->typed_count - c->words_count; i < c->typed_count; i++)
		c->typed[i] = add_partition_words(c, &r, NULL, common_text(c, c->typed[i]));
	respell_partitions(c, &r);
	filters_prepare(c);
	if (common_is_following(c))
		await_topics(c, &r);
	free(r.words);
	free(r.at);
}
