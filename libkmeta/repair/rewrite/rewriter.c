/* SPDX-License-Identifier: Apache-2.0 */
/* rewriter.c: passes the entities of a state to functions that change them. */
#include "repair/rewrite/rewriter.h"

#include "core/record/decode.h"

/* A list points to each entity, so a change of one does not disturb those after it. */
bool rewriter_each(struct rewriter *r, enum kmeta_entity_kind kind, rewriter_step *step)
{
	struct kmeta_finding ignored; /* it can only be a lack of memory */
	struct kmeta_list *list = NULL;
	bool room = kmeta_list_open(&list, r->image, kind, KMETA_WALK_NEWEST, &ignored) == KMETA_OK;

	for (size_t i = 0; room && i < kmeta_list_count(list); i++)
		room = kmeta_list_entity(list, i, &r->entity, &ignored) == KMETA_OK && step(r);
	kmeta_list_close(list);
	return room;
}

int64_t rewriter_integer(const struct rewriter *r, const char *field)
{
	return fields_integer(r->entity.fields, field, 0);
}

struct kmeta_bytes rewriter_bytes(const struct rewriter *r, const char *field)
{
	return fields_bytes(r->entity.fields, field);
}

struct partition *rewriter_partition(const struct rewriter *r)
{
	return image_partition(r->image, image_topic(r->image, rewriter_bytes(r, "topicId").data),
	                       (int32_t)rewriter_integer(r, "partitionId"));
}

void rewriter_tell(const struct rewriter *r, enum kmeta_rewrite what)
{
	if (r->seen)
		r->seen(r->context, what, &r->entity);
}

void rewriter_drop(struct rewriter *r, enum kmeta_rewrite what)
{
	rewriter_tell(r, what);
	image_drop_item(r->image, image_item(r->image, r->entity.kind, r->entity.key));
}
