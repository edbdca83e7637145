/* SPDX-License-Identifier: Apache-2.0 */
/* completes.c: the words that Tab may insert at each prompt. */
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "../views/table_view.h"
#include "browser.h"
#include "core/base/buffer.h"
#include "core/print/names.h"
#include "core/record/kind.h"

/* Limits, since nobody reads longer lists. */
enum { WORDS_LIMIT = 200 };

/* The typed part of a word, and the words that begin with it. */
struct completion {
	const char *typed;
	size_t size, count;
	size_t *start; /* receives the position of the typed word */
	struct kmeta_buffer *words;
	struct kmeta_buffer others; /* common beginning of the words that are not shown */
};

static void offer(struct completion *c, const char *word, size_t size)
{
	size_t same = 0;

	if (size < c->size || strncasecmp(word, c->typed, c->size) != 0)
		return;
	if (c->count++ < WORDS_LIMIT) {
		kmeta_buffer_add(c->words, word, size);
		kmeta_buffer_add(c->words, "\n", 1);
		return;
	}
	if (c->count == WORDS_LIMIT + 1)
		kmeta_buffer_add(&c->others, word, size);
	while (same < c->others.size && same < size && c->others.at[same] == word[same])
		same++;
	c->others.size = same;
}

/* Tab inserts what all words have in common, including those that are not shown. */
static void end_words(struct completion *c)
{
	if (c->count > WORDS_LIMIT) {
		kmeta_buffer_add(c->words, c->others.at, c->others.size);
		kmeta_buffer_add(c->words, "\n", 1);
	}
	kmeta_buffer_release(&c->others);
}

static void offer_all(struct completion *c, const char *const *list)
{
	for (; *list; list++)
		offer(c, *list, strlen(*list));
}

static void offer_action(void *completion, const char *name)
{
	offer(completion, name, strlen(name));
}

static void begin_word(struct completion *c, const char *text, size_t at)
{
	c->typed = text + at;
	c->size = strlen(c->typed);
	*c->start = at;
}

/* Returns the position after the last blank that separates terms. */
static size_t last_word(const char *text)
{
	size_t start = 0;

	for (size_t i = 0; text[i]; i++) {
		if (text[i] == '\\' && text[i + 1])
			i++;
		else if (text[i] == ' ')
			start = i + 1;
	}
	return start;
}

/* ---- topics of the log, also deleted ones, as far as the index has read ---- */

struct topic_names {
	struct kmeta_bytes *at;
	size_t count, capacity;
};

/* The names are borrowed while the topics are locked. */
static void list_topic_names(const struct kmeta_topics *topics, struct topic_names *names)
{
	struct kmeta_bytes id, name;
	size_t at = 0;

	while (kmeta_topics_next(topics, &at, &id, &name))
		if (!ARRAY_APPEND(names->at, names->count, names->capacity, name))
			break;
	array_sort(names->at, names->count, sizeof(*names->at), bytes_order);
}

/* Offers paths in the state, without their first "cut" bytes. */
static void offer_topics_of_log(struct browser *b, struct completion *c, size_t cut)
{
	static const struct kmeta_fields none;
	struct kmeta_timeline *timeline = b->model.index->timeline;
	struct kmeta_entity topic = { .kind = KMETA_TOPIC, .fields = &none };
	struct topic_names names = { 0 };
	struct kmeta_buffer path = { 0 };

	list_topic_names(kmeta_timeline_lock_topics(timeline), &names);
	for (size_t i = 0; i < names.count; i++) {
		/* The name of a topic that was created again is listed twice. */
		if (i && !bytes_order(&names.at[i - 1], &names.at[i]))
			continue;
		topic.topic_name = names.at[i];
		names_set_path(&path, &topic, b->model.flags);
		if (!path.failed)
			offer(c, path.at + cut, path.size - cut);
	}
	kmeta_timeline_unlock_topics(timeline);
	kmeta_buffer_release(&path);
	free(names.at);
}

/* ---- the state, if a view has loaded it and no task uses it ---- */

static const struct kmeta_image *loaded_state(struct browser *b)
{
	return job_is_running(&b->model.task.job) ? NULL : state_of(&b->screen)->image;
}

static void offer_entities(struct browser *b, struct completion *c, enum kmeta_entity_kind kind,
                           const uint8_t *topic, size_t cut)
{
	const struct kmeta_image *image = loaded_state(b);
	struct kmeta_walk *walk = NULL;
	struct kmeta_buffer path = { 0 };
	struct kmeta_entity entity;
	struct kmeta_finding why;

	if (!image) {
		if (kind == KMETA_TOPIC)
			offer_topics_of_log(b, c, cut);
		return;
	}
	if (kmeta_walk_open_kind(&walk, image, kind, topic, KMETA_WALK_ALL, &why) != KMETA_OK)
		return;
	while (kmeta_walk_next(walk, &entity, &why) == KMETA_OK) {
		names_set_path(&path, &entity, b->model.flags);
		if (path.failed || path.size < cut)
			break;
		offer(c, path.at + cut, path.size - cut);
	}
	kmeta_walk_close(walk);
	kmeta_buffer_release(&path);
}

static size_t topics_cut(void)
{
	return strlen(kmeta_entity_kind_group(KMETA_TOPIC)) + 1;
}

/* "topics/orders/1": complete the kind, or the topic, or its partition. */
static void offer_paths(struct browser *b, struct completion *c, const char *text)
{
	const size_t size = strcspn(text, "/");
	const enum kmeta_entity_kind kind = kmeta_entity_kind_find(text, size);
	const char *name = text + size + 1, *slash = strrchr(name, '/');
	uint8_t id[16];

	begin_word(c, text, 0);
	if (kind == KMETA_ENTITY_KINDS)
		return;
	if (kind == KMETA_TOPIC && slash && loaded_state(b) &&
	    kmeta_image_topic_id(loaded_state(b), bytes_at(name, (size_t)(slash - name)), id))
		offer_entities(b, c, KMETA_PARTITION, id, 0);
	else
		offer_entities(b, c, kind, NULL, 0);
}

/* ---- terms ---- */

static void offer_columns(struct completion *c, const struct table_kind *about)
{
	for (size_t i = 0; i < about->count; i++)
		offer(c, about->columns[i].name, strlen(about->columns[i].name));
}

static void complete_table_term(struct browser *b, struct completion *c, const char *text,
                                enum kmeta_entity_kind kind, size_t from)
{
	static const char *const values[] = { "none", "yes", "no", NULL };
	const struct table_kind *about = table_kind(kind);
	const size_t word = from + last_word(text + from);
	const size_t sign = word + strcspn(text + word, "=<>~!");
	size_t value = sign + strspn(text + sign, "=<>~!");
	const char *comma = strrchr(text + value, ',');

	if (!text[sign]) {
		begin_word(c, text, word);
		offer_columns(c, about);
		return;
	}
	if (comma)
		value = (size_t)(comma + 1 - text);
	begin_word(c, text, value);
	if (sign - word == 5 && !strncasecmp(text + word, "topic", 5)) {
		offer_entities(b, c, KMETA_TOPIC, NULL, topics_cut());
		return;
	}
	offer_all(c, values);
	offer_columns(c, about);
}

static void offer_types(struct completion *c)
{
	for (int32_t type = 0; type < 2 * kmeta_types_end(); type++) {
		const char *name =
			kmeta_type_name(type >= kmeta_types_end(), type % kmeta_types_end());

		if (name)
			offer(c, name, kind_type_size(name));
	}
}

static void complete_log_term(struct browser *b, struct completion *c, const char *text)
{
	const size_t word = last_word(text);
	const size_t sign = word + strcspn(text + word, "=");
	const char *comma = strrchr(text + sign, ',');

	if (!text[sign]) {
		begin_word(c, text, word);
		offer_all(c, filter_names);
		return;
	}
	begin_word(c, text, comma ? (size_t)(comma + 1 - text) : sign + 1);
	if (!strncmp(text + word, "type=", 5) || !strncmp(text + word, "type!=", 6) ||
	    !strncmp(text + word, "not-type=", 9))
		offer_types(c);
	else if (!strncmp(text + word, "topic=", 6) || !strncmp(text + word, "topic!=", 7))
		offer_topics_of_log(b, c, topics_cut());
}

/* ---- files ---- */

static void put_unglobbed(struct kmeta_buffer *pattern, const char *text)
{
	for (; *text; text++) {
		if (strchr("*?[]\\", *text))
			kmeta_buffer_add(pattern, "\\", 1);
		kmeta_buffer_add(pattern, text, 1);
	}
}

/* Keep the typed form of the home directory. */
static void offer_file(struct completion *c, const char *path, size_t home_size)
{
	char *word = string_format("%s%s", home_size ? "~" : "", path + home_size);

	if (word && !strchr(path, '\n'))
		offer(c, word, strlen(word));
	free(word);
}

static void complete_file(struct completion *c, const char *text, size_t from)
{
	const char *home = strncmp(text + from, "~/", 2) != 0 ? NULL : getenv("HOME");
	struct kmeta_buffer pattern = { 0 };
	glob_t found = { 0 };

	begin_word(c, text, from);
	put_unglobbed(&pattern, home ? home : "");
	put_unglobbed(&pattern, home ? c->typed + 1 : c->typed);
	kmeta_buffer_add(&pattern, "*", 2);
	if (!pattern.failed && !glob(pattern.at, GLOB_MARK, NULL, &found))
		for (size_t i = 0; i < found.gl_pathc; i++)
			offer_file(c, found.gl_pathv[i], home ? strlen(home) : 0);
	globfree(&found);
	kmeta_buffer_release(&pattern);
}

/* ---- sessions ---- */

/* Sessions in the user's own directory are offered by name, others by path. */
static void complete_session(struct completion *c, const char *text, size_t from)
{
	static const char *const verbs[] = { "save ", "load ", NULL };
	const size_t verb = strcspn(text + from, " ");
	const char *name = text + from + verb + (text[from + verb] == ' ');
	char *pattern = session_path("*");
	glob_t found = { 0 };

	begin_word(c, text, (size_t)(name - text));
	if (!text[from + verb]) {
		begin_word(c, text, from);
		offer_all(c, verbs);
	} else if (strchr(name, '/')) {
		complete_file(c, text, (size_t)(name - text));
	} else if (pattern && !glob(pattern, 0, NULL, &found)) {
		for (size_t i = 0; i < found.gl_pathc; i++) {
			const char *own = strrchr(found.gl_pathv[i], '/') + 1;

			if (!strchr(own, '\n'))
				offer(c, own, strlen(own));
		}
	}
	globfree(&found);
	free(pattern);
}

/* ---- prompts ---- */

/* Some tables have an action with their name, which is offered with the others. */
static void offer_tables(struct browser *b, struct completion *c)
{
	for (size_t i = 0; i < KMETA_ENTITY_KINDS; i++) {
		const char *group = kmeta_entity_kind_group(kmeta_entity_kind_listed(i));

		if (!browser_action(&b->screen, group))
			offer_action(c, group);
	}
}

static void complete_command(struct browser *b, struct completion *c, const char *text)
{
	static const char *const commands[] = { "quit", "w ", "session ", "users", NULL };
	const size_t size = strcspn(text, " ");
	const enum kmeta_entity_kind kind = kmeta_entity_kind_find(text, size);

	if (!text[size] && strchr(text, '/')) {
		offer_paths(b, c, text);
	} else if (!text[size]) {
		begin_word(c, text, 0);
		browser_offer_actions(&b->screen, offer_action, c);
		offer_tables(b, c);
		offer_all(c, commands);
	} else if (!strncmp(text, "session ", 8)) {
		complete_session(c, text, 8);
	} else if (size == 1 && *text == 'w') {
		complete_file(c, text, 2);
	} else if (kind != KMETA_ENTITY_KINDS) {
		complete_table_term(b, c, text, kind, size + 1);
	}
}

void complete_prompt(void *browser, char lead, const char *text, struct kmeta_buffer *words,
                     size_t *start)
{
	struct browser *b = browser;
	const bool in_table = b->screen.kind == VIEW_TABLE && b->screen.focus == FOCUS_VIEW;
	const enum kmeta_entity_kind kind = table_of(&b->screen)->kind;
	struct completion c = { .words = words, .start = start };

	switch (lead) {
	case ':':
		complete_command(b, &c, text);
		break;
	case '&':
		if (in_table)
			complete_table_term(b, &c, text, kind, 0);
		else
			complete_log_term(b, &c, text);
		break;
	case '+':
		begin_word(&c, text, 0);
		offer_columns(&c, table_kind(kind));
		break;
	case ' ':
		complete_file(&c, text, 0);
		break;
	}
	end_words(&c);
}
