/* SPDX-License-Identifier: Apache-2.0 */
/* document.c: prints a state as one JSON document. */
#include <string.h>

#include "cluster/state/partial.h"
#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/print/entity.h"
#include "core/print/json_writer.h"
#include "core/print/scalar.h"
#include "core/print/secret.h"
#include "core/print/text_words.h"
#include "core/record/kind.h"

/* ---- the document ---- */

/*
 * Writes the document during a walk. For each entity, closes the objects that it does not belong
 * to, and opens those that it belongs to. The table of kinds has the place and the fields of each
 * entity.
 */
enum { DEPTH = 4 };

struct document {
	struct kmeta_buffer *out;
	unsigned flags;
	struct kmeta_buffer names[DEPTH];
	size_t depth;
	bool comma;    /* the current object has a member */
	size_t hidden; /* members whose name is a secret */
};

static void next_member(struct document *d)
{
	if (d->comma)
		buffer_char(d->out, ',');
	d->comma = true;
}

static void close_to(struct document *d, size_t depth)
{
	while (d->depth > depth) {
		buffer_char(d->out, '}');
		d->depth--;
		d->comma = true;
	}
}

/* Opens the object "name" at "depth", unless it is open already. */
static void open_object(struct document *d, size_t depth, const struct kmeta_buffer *name)
{
	if (d->depth > depth &&
	    !kmeta_bytes_compare(kmeta_buffer_bytes(&d->names[depth]), kmeta_buffer_bytes(name)))
		return;
	close_to(d, depth);
	buffer_set(&d->names[depth], kmeta_buffer_bytes(name));
	next_member(d);
	buffer_add(d->out, name->at, name->size);
	buffer_text(d->out, ":{");
	d->depth = depth + 1;
	d->comma = false;
}

/* ---- the place of an entity ---- */

/* Numbers hidden names, since JSON members need different names. */
static void add_hidden(struct document *d, struct kmeta_buffer *name)
{
	buffer_format(name, "\"" SECRET_HIDDEN " %zu\"", ++d->hidden);
}

/*
 * Appends a number, or its word, as a JSON name. Only small numbers have words, and looking one up
 * is slow.
 */
static void add_number(struct kmeta_buffer *name, const struct kmeta_entity *entity,
                       const struct kmeta_field *field)
{
	const char *word = field->schema->kind == KMETA_INT8
	                           ? text_word(entity->fields->schema->name, field->schema->name,
	                                       field->value.integer)
	                           : NULL;

	buffer_char(name, '"');
	if (word)
		buffer_text(name, word);
	else
		buffer_integer(name, field->value.integer);
	buffer_char(name, '"');
}

static void add_field(struct document *d, struct kmeta_buffer *name,
                      const struct kmeta_entity *entity, const struct kmeta_field *field)
{
	if (!(d->flags & KMETA_SHOW_SECRETS) && secret_is_hidden(field, false))
		add_hidden(d, name);
	else if (field->schema->flags & KMETA_FIELD_ARRAY)
		entity_quota_name(name, entity->fields);
	else if (field->schema->kind == KMETA_STRING)
		scalar_string(name, field->value.bytes);
	else if (field->schema->kind == KMETA_UUID)
		kmeta_field_json(name, entity->fields, field, d->flags);
	else
		add_number(name, entity, field);
}

/* Appends the name for one part of a kind's document path, which is a word or a {slot}. */
static void add_name(struct document *d, struct kmeta_buffer *name,
                     const struct kmeta_entity *entity, const char *part, size_t size)
{
	const struct kmeta_field *field;

	if (*part != '{') {
		buffer_format(name, "\"%.*s\"", (int)size, part);
		return;
	}
	field = entity_field(entity, part + 1, size - 2);
	if (field)
		add_field(d, name, entity, field);
	else
		scalar_string(name, entity->topic_name);
}

/* ---- the value of an entity ---- */

static void put_members(struct document *d, const struct kmeta_entity *entity,
                        const char *const members[KIND_MEMBERS])
{
	IN_OBJECT (d->out, NULL)
		for (size_t i = 0; i < KIND_MEMBERS && members[i]; i++)
			entity_member_json(member_key(d->out, members[i]), entity, members[i],
			                   d->flags);
}

static void put_content(struct document *d, const struct kmeta_entity *entity)
{
	const struct kind *kind = &kinds[entity->kind];

	if (!kind->members[0]) {
		kmeta_fields_json(d->out, entity->fields, d->flags);
		if (entity->unknown) {
			d->out->size -= d->out->size > 0; /* remove the brace */
			entity_unknown_json(d->out, entity);
			buffer_char(d->out, '}');
		}
	} else if (!kind->members[1])
		entity_member_json(d->out, entity, kind->members[0], d->flags);
	else
		put_members(d, entity, kind->members);
}

static void document_entity(struct document *d, const struct kmeta_entity *entity)
{
	const char *part = kind_document(entity->kind), *slash;
	struct kmeta_buffer name = { 0 };
	size_t depth = 0;

	/* Close the last topic, even if this one has the same name. */
	if (entity->kind == KMETA_TOPIC)
		close_to(d, 1);
	for (; (slash = strchr(part, '/')) != NULL; part = slash + 1) {
		name.size = 0;
		add_name(d, &name, entity, part, (size_t)(slash - part));
		open_object(d, depth++, &name);
	}
	close_to(d, depth);
	next_member(d);
	name.size = 0;
	add_name(d, &name, entity, part, strlen(part));
	buffer_add(d->out, name.at, name.size);
	buffer_char(d->out, ':');
	put_content(d, entity);
	d->out->failed |= !buffer_close(&name);
}

static void document_head(struct document *d, const struct kmeta_image *image)
{
	const struct kmeta_moment moment = image->moment;
	const struct kmeta_quorum quorum = image->quorum;
	const char *name = kmeta_metadata_version_name(moment.level);

	buffer_char(d->out, '{');
	member_number_or_null(d->out, "endOffset", moment_offset(moment));
	member_number(d->out, "epoch", moment.epoch);
	member_number(d->out, "timestamp", moment.timestamp);
	if (image->is_partial)
		member_number(d->out, "partialFrom", image->partial_from);
	if (partial_is_rewound(image))
		member_number(d->out, "completeFrom", image->rewound.complete.end_offset);
	if (moment.level)
		IN_OBJECT (d->out, "metadataVersion") {
			member_number(d->out, "level", moment.level);
			member_text_or_null(d->out, "name", name);
		}
	IN_OBJECT (d->out, "quorum") {
		member_number(d->out, "leader", quorum.leader);
		member_number(d->out, "leaderEpoch", quorum.leader_epoch);
		member_number(d->out, "kraftVersion", quorum.kraft_version);
	}
	d->comma = true;
}

enum kmeta_status kmeta_image_json(const struct kmeta_image *image, kmeta_wanted *wanted,
                                   kmeta_drain *drain, void *context, struct kmeta_buffer *out,
                                   unsigned flags, struct kmeta_finding *why)
{
	struct document d = { .out = out, .flags = flags };
	enum kmeta_status status;

	document_head(&d, image);
	FOR_EACH_WALKED (entity, image, KMETA_ENTITY_KINDS, 0, &status, why) {
		if (wanted && !wanted(context, &entity))
			continue;
		document_entity(&d, &entity);
		if (!drain(context, out))
			break;
	}
	if (status == KMETA_OK) {
		close_to(&d, 0);
		buffer_text(out, "}\n");
	}
	for (size_t i = 0; i < DEPTH; i++) {
		/* Fail if a name is incomplete, since its entities would be in the wrong object. */
		if (d.names[i].failed && status == KMETA_OK)
			status = finding_memory(why);
		kmeta_buffer_release(&d.names[i]);
	}
	return status;
}
