/* SPDX-License-Identifier: Apache-2.0 */
/* absent.c: says that a name does not exist, and suggests similar ones. */
#include "absent.h"

#include <stdarg.h>
#include <string.h>

#include "cluster/problems/since_load.h"
#include "cluster/state/partial.h"
#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/base/entity_path.h"
#include "core/base/uuid.h"
#include "core/select/learn_names.h"
#include "core/select/topic_word.h"

static const char topics[] = "topics/";

void absent_check_word(const struct common *c, const char *word)
{
	struct kmeta_buffer path = { 0 };
	struct kmeta_finding why;
	uint8_t id[TOPIC_ID_SIZE];

	if (!topic_path_begins_with_id(word, id) &&
	    kmeta_entity_word(&path, word, &why) != KMETA_OK)
		common_usage(c, "%s", why.message);
	kmeta_buffer_release(&path);
}

void absent_nothing(struct common *c, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	common_vremark(c, format, arguments);
	va_end(arguments);
	c->different = true;
}

/* Prints a message about an unknown name, with its code. */
static void say_unknown_name(struct common *c, const char *message)
{
	struct kmeta_buffer code = { 0 };

	common_put_code(&code, KMETA_BAD_ARGUMENT);
	common_note(c, "%s%s", message, buffer_string(&code));
	c->different = true;
	kmeta_buffer_release(&code);
}

void absent_name(struct common *c, const char *noun, const char *name, const char *hint)
{
	struct kmeta_buffer text = { 0 };

	buffer_format(&text, "no %s named '%s'%s", noun, name, hint);
	say_unknown_name(c, buffer_string(&text));
	kmeta_buffer_release(&text);
}

/* ---- existing names ---- */

static bool is_quick_enough(void *context, int64_t done, int64_t total)
{
	const int64_t *begin = context;

	(void)done;
	(void)total;
	return clock_now() - *begin < 1000;
}

struct kmeta_image *absent_state(const char *path, struct kmeta_point point)
{
	int64_t begin = clock_now();
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .nearest = true,
		                                    .partial = true,
		                                    .progress = is_quick_enough,
		                                    .context = &begin,
		                                    .walk_flags = KMETA_WALK_NEWEST };
	struct kmeta_image *state = NULL;
	struct kmeta_finding ignored; /* then there are no names to suggest */

	return state_load(&state, path, point, &options, &ignored) == KMETA_OK ? state : NULL;
}

/* Cuts a path to as many components as "like" has. */
static struct kmeta_bytes cut_path(struct kmeta_bytes path, const char *like)
{
	size_t slashes = 1, size = 0;

	for (const char *at = like; *at; at++)
		slashes += *at == '/';
	while (size < path.size && (path.data[size] != '/' || --slashes))
		size++;
	return (struct kmeta_bytes){ path.data, size };
}

/*
 * Adds the entities of a kind to the suggestions: topics by name, others by paths with as many
 * components as "like".
 */
static void offer_kind(struct near *near, const struct kmeta_image *state,
                       enum kmeta_entity_kind kind, const char *like)
{
	struct kmeta_buffer path = { 0 };
	enum kmeta_status status;
	struct kmeta_finding ignored; /* then there are fewer names to suggest */

	FOR_EACH_WALKED (entity, state, kind, 0, &status, &ignored) {
		struct kmeta_bytes name = entity.topic_name;

		if (kind != KMETA_TOPIC) {
			names_set_path(&path, &entity, 0);
			name = cut_path(kmeta_buffer_bytes(&path), like);
		}
		near_add(near, (const char *)name.data, name.size);
	}
	kmeta_buffer_release(&path);
}

bool absent_is_in_state(const struct kmeta_image *state, const char *word)
{
	struct kmeta_buffer wanted = { 0 }, path = { 0 };
	struct kmeta_finding ignored; /* then it is not found */
	enum kmeta_status status = kmeta_entity_word(&wanted, word, &ignored);
	bool found = false;

	kmeta_buffer_add(&wanted, "", 1);
	if (status == KMETA_OK && !wanted.failed)
		FOR_EACH_WALKED (entity, state, KMETA_ENTITY_KINDS, 0, &status, &ignored) {
			names_set_path(&path, &entity, KMETA_SHOW_SECRETS);
			kmeta_buffer_add(&path, "", 1);
			found = !path.failed && entity_path_matches(wanted.at, path.at, false);
			if (found)
				break;
		}
	kmeta_buffer_release(&path);
	kmeta_buffer_release(&wanted);
	return found;
}

/* ---- the extent of the log ---- */

void absent_put_span(struct kmeta_buffer *out, const struct common *c, struct input *in)
{
	const struct log_mark *end = input_end(in), *start = end ? input_start(in) : NULL;

	if (!end)
		return;
	kmeta_buffer_format(out, "; the log");
	if (start)
		buffer_format(out, " begins at @%lld, %s, and", (long long)start->offset,
		              form_time(start->time, c->flags).at);
	buffer_format(out, " ends at @%lld, %s", (long long)end->offset,
	              form_time(end->time, c->flags).at);
}

/* ---- messages ---- */

/* "path" is topics/NAME or topics/NAME/NUMBER. True: the topic exists, but not the partition. */
static bool lacks_partition(struct kmeta_buffer *out, const struct kmeta_image *state, char *name)
{
	uint8_t id[16];
	char *slash = strchr(name + (topic_path_begins_with_id(name, id) ? UUID_TEXT : 0), '/');

	if (!slash)
		return false;
	*slash = '\0';
	if (!kmeta_image_topic_id(state, bytes_of(name), id))
		return false;
	kmeta_buffer_format(out, "topic %s has no partition %s", name, slash + 1);
	return true;
}

/* True if a word without a slash is the last part of another entity's path. */
static bool ends_path(const struct kmeta_image *state, enum kmeta_entity_kind kind,
                      const char *word)
{
	const size_t size = strlen(word);
	struct kmeta_buffer path = { 0 };
	struct kmeta_finding ignored; /* then there are fewer names to suggest */
	enum kmeta_status status;
	bool found = false;

	if (strchr(word, '/'))
		return false;
	FOR_EACH_WALKED (entity, state, kind, 0, &status, &ignored) {
		names_set_path(&path, &entity, 0);
		found |= path.size > size && path.at[path.size - size - 1] == '/' &&
		         !memcmp(path.at + path.size - size, word, size);
	}
	kmeta_buffer_release(&path);
	return found;
}

/*
 * Suggests another meaning of a word that is no topic: a setting, a broker, or the directory of a
 * partition.
 */
static bool put_other_meaning(struct kmeta_buffer *out, const struct kmeta_image *state,
                              const char *word)
{
	const char *dash = strrchr(word, '-');
	const struct kmeta_bytes topic = bytes_at(word, dash ? (size_t)(dash - word) : 0);
	uint8_t id[16];

	if (strpbrk(word, ", "))
		kmeta_buffer_format(out, "; separate names with spaces, not commas");
	else if (ends_path(state, KMETA_CONFIG, word))
		kmeta_buffer_format(out, "; did you mean 'configs/*/%s'?", word);
	else if (ends_path(state, KMETA_BROKER, word))
		kmeta_buffer_format(out, "; did you mean 'brokers/%s'?", word);
	else if (dash && dash[1] && !dash[1 + strspn(dash + 1, "0123456789")] &&
	         kmeta_image_topic_id(state, topic, id))
		kmeta_buffer_format(out, "; did you mean '%.*s/%s'?", (int)topic.size, word,
		                    dash + 1);
	else
		return false;
	return true;
}

static void put_absence(struct kmeta_buffer *out, const struct kmeta_image *state, const char *word,
                        char *path)
{
	const char *slash = strchr(path, '/');
	const size_t group = slash ? (size_t)(slash - path) : strlen(path);
	struct near near;
	const enum kmeta_entity_kind kind = kmeta_entity_kind_find(path, group);

	near_begin(&near, path, strlen(path));
	if (strpbrk(path, "*?[")) {
		kmeta_buffer_format(out, "nothing matches '%s'", word);
	} else if (!strncmp(path, topics, sizeof(topics) - 1)) {
		if (state && lacks_partition(out, state, path + sizeof(topics) - 1))
			return;
		near_begin(&near, path + sizeof(topics) - 1, strlen(path) - (sizeof(topics) - 1));
		if (state)
			offer_kind(&near, state, KMETA_TOPIC, NULL);
		kmeta_buffer_format(out, "no topic named '%s'", path + sizeof(topics) - 1);
		if (state && put_other_meaning(out, state, word))
			return;
	} else {
		if (state && kind < KMETA_ENTITY_KINDS)
			offer_kind(&near, state, kind, path);
		kmeta_buffer_format(out, "'%s' not found", path);
	}
	near_put(&near, out);
}

void absent_say_unread(struct common *c, const struct kmeta_image *state, const char *word)
{
	struct kmeta_buffer hint = { 0 };
	struct near near;

	near_begin(&near, word, strlen(word));
	if (state)
		offer_kind(&near, state, KMETA_TOPIC, NULL);
	near_put(&near, &hint);
	common_note(c, "'%s' not found in the readable records%s", word, buffer_string(&hint));
	kmeta_buffer_release(&hint);
	if (state && !strpbrk(word, "/*?["))
		absent_note_lost_names(c);
}

void absent_note_lost_names(struct common *c)
{
	for (size_t i = 0; i < c->inputs_count && !c->has_noted_lost_names && !c->quiet; i++) {
		const struct lost_names lost = names_find_lost(c->inputs[i].path);
		const struct form_text first = form_time(lost.first_time, c->flags);
		const struct form_text last = form_time(lost.last_time, c->flags);

		c->has_noted_lost_names = lost.count > 0;
		if (lost.count == 1)
			common_note(c, "1 topic with an unknown name was deleted at %s", first.at);
		else if (lost.count)
			common_note(c,
			            "%lld topics with unknown names were deleted between %s and %s",
			            (long long)lost.count, first.at, last.at);
	}
	c->has_noted_lost_names = true;
}

/* Returns the deletion of the topic in a path, if the only input has it before this state. */
static struct deletion find_deletion(const struct common *c, const struct kmeta_image *state,
                                     const char *path)
{
	const char *name = text_starts_with(path, topics) ? path + strlen(topics) : "";
	const struct kmeta_bytes topic = bytes_at(name, strcspn(name, "/"));
	uint8_t id[16];

	if (!state || !topic.size || c->inputs_count > 1 || c->quiet ||
	    kmeta_image_topic_id(state, topic, id))
		return (struct deletion){ .offset = -1 };
	return names_find_deletion(c->inputs->path, topic, kmeta_image_moment(state).end_offset);
}

static void say_absent_path(struct common *c, const struct kmeta_image *state, const char *word,
                            char *path)
{
	const bool is_topic = text_starts_with(path, topics);
	const struct deletion deletion = find_deletion(c, state, path);
	struct kmeta_buffer text = { 0 };

	put_absence(&text, deletion.offset < 0 ? state : NULL, word, path);
	if (state && partial_lacks_base(state))
		kmeta_buffer_format(&text, "; the log before @%lld is missing",
		                    (long long)kmeta_image_partial_from(state));
	/* A pattern, or a kind such as "acls", is no name that could be wrong. */
	if (strpbrk(word, "*?[") || !strchr(path, '/'))
		absent_nothing(c, "%s", buffer_string(&text));
	else
		say_unknown_name(c, buffer_string(&text));
	if (deletion.offset >= 0)
		common_note(
			c,
			"the topic was deleted at %s; append @%lld to the input to see its last state",
			form_time(deletion.time, c->flags).at, (long long)deletion.offset);
	else if (is_topic)
		absent_note_lost_names(c);
	kmeta_buffer_release(&text);
}

void absent_say(struct common *c, const struct kmeta_image *state, const char *word)
{
	struct kmeta_buffer path = { 0 };
	struct kmeta_finding why;

	/* Only a word that might have been a topic ID was not checked before. */
	if (kmeta_entity_word(&path, word, &why) != KMETA_OK) {
		common_report(c, &why);
	} else {
		kmeta_buffer_add(&path, "", 1);
		if (path.failed)
			absent_nothing(c, "'%s' not found", word);
		else
			say_absent_path(c, state, word, path.at);
	}
	kmeta_buffer_release(&path);
}
