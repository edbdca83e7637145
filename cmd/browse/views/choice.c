/* SPDX-License-Identifier: Apache-2.0 */
/* choice.c: the selected entity, with the data that jumps need. */
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/print/names.h"
#include "core/record/decode.h"
#include "way.h"

void choice_release(struct choice *choice)
{
	free(choice->path);
	free(choice->topic);
	*choice = (struct choice){ .kind = KMETA_ENTITY_KINDS };
}

char *choice_into_path(struct choice *choice)
{
	free(choice->topic);
	return choice->path;
}

/* Returns the topic in "topics/NAME" or "topics/NAME/NUMBER". */
static char *topic_of_path(const char *path, bool is_partition)
{
	const char *name = strchr(path, '/'), *end = path + strlen(path);

	if (!name)
		return NULL;
	while (is_partition && end > name + 1 && *end != '/')
		end--;
	return strndup(name + 1, (size_t)(end - name - 1));
}

bool choice_take(struct choice *choice, const struct kmeta_entity *entity, unsigned flags)
{
	struct kmeta_buffer path = { 0 };

	*choice = (struct choice){ .kind = entity->kind, .node = -1, .leader = -1 };
	kmeta_entity_path(&path, entity, flags);
	choice->path = buffer_detach(&path);
	if (choice->path && (entity->kind == KMETA_TOPIC || entity->kind == KMETA_PARTITION))
		choice->topic = topic_of_path(choice->path, entity->kind == KMETA_PARTITION);
	if (entity->kind == KMETA_BROKER)
		choice->node = fields_integer(entity->fields, "brokerId", -1);
	if (entity->kind == KMETA_PARTITION)
		choice->leader = fields_integer(entity->fields, "leader", -1);
	return choice->path != NULL;
}

/* ---- by path ---- */

struct finder {
	const struct kmeta_image *image;
	const char *path;
	unsigned flags;
	struct kmeta_buffer text;
	uint8_t topic[16]; /* id of the topic in the path */
	bool has_topic;
};

/* "begins": the path may continue below the entity. */
static bool has_path(struct finder *f, const struct kmeta_entity *entity, bool *begins)
{
	size_t size;

	names_set_path(&f->text, entity, f->flags);
	size = f->text.size;
	*begins = !f->text.failed && size && !strncmp(f->path, f->text.at, size) &&
	          f->path[size] == '/';
	return !f->text.failed && size == strlen(f->path) && !memcmp(f->path, f->text.at, size);
}

static bool find_among(struct finder *f, enum kmeta_entity_kind kind, struct choice *choice)
{
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity entity;
	struct kmeta_finding why;
	bool found = false, begins;

	if (kmeta_walk_open_kind(&walk, f->image, kind, f->has_topic ? f->topic : NULL,
	                         KMETA_WALK_ALL, &why) != KMETA_OK)
		return false;
	while (!found && kmeta_walk_next(walk, &entity, &why) == KMETA_OK) {
		if (has_path(f, &entity, &begins)) {
			found = choice_take(choice, &entity, f->flags);
		} else if (begins && kind == KMETA_TOPIC) {
			const struct kmeta_field *id = kmeta_fields_find(entity.fields, "topicId");

			f->has_topic = id && id->value.bytes.size == sizeof(f->topic);
			if (f->has_topic)
				memcpy(f->topic, id->value.bytes.data, sizeof(f->topic));
		}
	}
	kmeta_walk_close(walk);
	return found;
}

bool choice_find(struct choice *choice, const struct kmeta_image *image, const char *path,
                 unsigned flags)
{
	const size_t size = strcspn(path, "/");
	const enum kmeta_entity_kind kind = kmeta_entity_kind_find(path, size);
	struct finder f = { .image = image, .path = path, .flags = flags };
	bool found;

	*choice = (struct choice){ .kind = KMETA_ENTITY_KINDS };
	if (kind == KMETA_ENTITY_KINDS)
		return false;
	found = find_among(&f, kind, choice) ||
	        (f.has_topic && find_among(&f, KMETA_PARTITION, choice));
	kmeta_buffer_release(&f.text);
	return found;
}

const char *choice_word(enum kmeta_entity_kind kind)
{
	return kind == KMETA_PARTITION ? "partitions" : kmeta_entity_kind_group(kind);
}
