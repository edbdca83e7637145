/* SPDX-License-Identifier: Apache-2.0 */
/*
 * find.c: finds an entity by its path, which it reads by the template that entity.c prints. A name may
 * have slashes, so each way to split the path is tried.
 */
#include <jansson.h>

#include "cluster/state/kept_tags.h"
#include "cluster/state/live.h"
#include "core/base/entity_path.h"
#include "core/base/typed.h"
#include "core/base/uuid.h"
#include "core/print/text_words.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

struct finder {
	const struct kmeta_image *image;
	enum kmeta_entity_kind kind;
	struct kmeta_buffer *key;
	struct kmeta_buffer names; /* without their quotes; it has room for all, and never moves */
	const struct topic *topic;
	const struct partition *partition;
	const struct item *item;
};

/* ---- the parts of a path ---- */

/* Returns the size of the quoted name at the start of the text. 0: there is none. */
static size_t quoted_size(struct kmeta_bytes text)
{
	for (size_t at = 1; at < text.size && *text.data == '"';
	     at += text.data[at] == '\\' ? 2 : 1)
		if (text.data[at] == '"')
			return at + 1;
	return 0;
}

static struct kmeta_bytes unquoted_name(struct finder *f, struct kmeta_bytes text)
{
	json_t *string = text.size && quoted_size(text) == text.size
	                         ? json_loadb((const char *)text.data, text.size,
	                                      JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL)
	                         : NULL;

	if (string) {
		text = bytes_at(f->names.at + f->names.size, json_string_length(string));
		buffer_add(&f->names, json_string_value(string), text.size);
	}
	json_decref(string);
	return text;
}

/* False: the text is neither a number nor the word for one. */
static bool parse_key_number(const struct finder *f, const char *field, struct kmeta_bytes text,
                             int64_t *number)
{
	const struct text_words *words = text_words(kind_newest_schema(f->kind)->name, field);
	bool is_negative;

	for (*number = 0; words && *number <= INT8_MAX; ++*number)
		if (text_word_of(words, *number) && bytes_are(text, text_word_of(words, *number)))
			return true;
	is_negative = bytes_skip(&text, "-");
	if (!typed_digits(text, (int64_t)INT32_MAX + is_negative, number))
		return false;
	*number = is_negative ? -*number : *number;
	return true;
}

/* Removes a name, and the separator after it, from the start of "rest". */
static struct kmeta_bytes take_quota_word(struct kmeta_bytes *rest, uint8_t separator)
{
	size_t size = quoted_size(*rest);
	struct kmeta_bytes word = *rest;

	while (size < rest->size && rest->data[size] != separator)
		size++;
	word.size = size;
	size += size < rest->size;
	*rest = bytes_at(rest->data + size, rest->size - size);
	return word;
}

/* Lays out "user:alice,client-id:(default)" as the array of a quota's record. */
static bool add_quota_key(struct finder *f, struct kmeta_bytes text)
{
	struct kmeta_field at[1 + 3 * ENTITY_LIMIT] = { { .span = 1 } };

	for (struct kmeta_field *part = at + 1; text.size && at->span < 3 * ENTITY_LIMIT;
	     part += 3) {
		const struct kmeta_bytes type = take_quota_word(&text, ':');
		const struct kmeta_bytes name = take_quota_word(&text, ',');

		at->span += part->span = 3;
		part[1].value.bytes = unquoted_name(f, type);
		part[2].value.bytes = unquoted_name(f, name);
		part[2].flags = bytes_are(name, DEFAULT_NAME) ? KMETA_VALUE_NULL : 0;
	}
	image_key_entity(f->key, at);
	return !text.size;
}

/* False: no entity has such a part. */
static bool add_key_part(struct finder *f, const struct kmeta_schema_field *field,
                         struct kmeta_bytes text)
{
	uint8_t id[IMAGE_ID];
	int64_t number;

	f->names.size = 0;
	if (field->flags & KMETA_FIELD_ARRAY)
		return add_quota_key(f, text);
	if (field->kind == KMETA_STRING) {
		image_key_text(f->key,
		               !strcmp(field->name, "resourceName") && bytes_are(text, DEFAULT_NAME)
		                       ? bytes_of("")
		                       : unquoted_name(f, text));
	} else if (field->kind == KMETA_UUID) {
		if (!uuid_parse((const char *)text.data, text.size, id))
			return false;
		buffer_add(f->key, id, IMAGE_ID);
	} else {
		if (!parse_key_number(f, field->name, text, &number))
			return false;
		image_key_number(f->key, number);
	}
	return true;
}

/* ---- items ---- */

static const struct kmeta_schema_field *key_field(enum kmeta_entity_kind kind, size_t number)
{
	const char *name = number < KIND_KEYS ? kinds[kind].keys[number].field : NULL;

	return name ? schema_field_named(kind_newest_schema(kind), name) : NULL;
}

/* "rest" has the parts of the key from "number" on, each after a slash. */
static bool find_item(struct finder *f, size_t number, struct kmeta_bytes rest)
{
	const struct kmeta_schema_field *field = key_field(f->kind, number);
	const size_t key_size = f->key->size;
	const bool is_last = !key_field(f->kind, number + 1);

	if (!field) {
		f->item = rest.size ? NULL
		                    : image_item(f->image, f->kind, kmeta_buffer_bytes(f->key));
		return f->item;
	}
	if (!bytes_skip(&rest, "/"))
		return false;
	for (size_t size = is_last ? rest.size : 0; size <= rest.size; size++) {
		f->key->size = key_size;
		if ((size == rest.size || rest.data[size] == '/') &&
		    add_key_part(f, field, bytes_at(rest.data, size)) &&
		    find_item(f, number + 1, bytes_at(rest.data + size, rest.size - size)))
			return true;
	}
	return false;
}

/* ---- topics and partitions ---- */

static bool find_under_topics(struct finder *f, struct kmeta_bytes rest)
{
	f->names.size = 0;
	f->topic =
		bytes_skip(&rest, "/") ? image_topic_named(f->image, unquoted_name(f, rest)) : NULL;
	return f->topic;
}

static bool find_partition(struct finder *f, struct kmeta_bytes rest)
{
	size_t size = rest.size;
	int64_t id;

	while (size && rest.data[size - 1] != '/')
		size--;
	if (size &&
	    parse_key_number(f, "partitionId", bytes_at(rest.data + size, rest.size - size), &id) &&
	    find_under_topics(f, bytes_at(rest.data, size - 1)))
		f->partition = image_partition(f->image, f->topic, (int32_t)id);
	return f->partition;
}

/* ---- any entity ---- */

static enum kmeta_status find_of_kind(struct finder *f, struct kmeta_bytes path,
                                      struct snapshot *form, struct kmeta_entity *entity,
                                      struct kmeta_finding *why)
{
	bool has_room;

	f->key->size = 0;
	if (!bytes_skip(&path, kinds[f->kind].group))
		return KMETA_END;
	if (f->kind == KMETA_TOPIC && find_under_topics(f, path))
		has_room = snapshot_topic(form, f->topic, entity);
	else if (f->kind == KMETA_PARTITION && find_partition(f, path))
		has_room = snapshot_partition(form, f->partition, entity);
	else if (f->kind != KMETA_TOPIC && f->kind != KMETA_PARTITION && find_item(f, 0, path) &&
	         snapshot_is_written(form, f->item))
		return snapshot_item(form, f->item, entity, why);
	else
		return f->key->failed ? finding_memory(why) : KMETA_END;
	return has_room ? KMETA_OK : finding_memory(why);
}

enum kmeta_status kmeta_image_find(struct kmeta_image *image, const char *path,
                                   struct kmeta_entity *entity, struct kmeta_finding *why)
{
	struct live *live = live_of(image);
	struct finder f = { .image = image, .key = live ? &live->key : NULL };
	enum kmeta_status status = KMETA_END;

	if (!live || !buffer_room(&f.names, strlen(path) + 1))
		return finding_memory(why);
	live->found.image = image;
	live->found.flags = KMETA_WALK_NEWEST;
	for (; status == KMETA_END && f.kind < KMETA_ENTITY_KINDS; f.kind++)
		status = find_of_kind(&f, bytes_of(path), &live->found, entity, why);
	if (status == KMETA_OK && image->kept_tags.count)
		kept_tags_show(image, entity, &live->with_tags, &live->key);
	kmeta_buffer_release(&f.names);
	return status;
}
