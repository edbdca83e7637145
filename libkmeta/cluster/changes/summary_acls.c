/* SPDX-License-Identifier: Apache-2.0 */
/* summary_acls.c: compares ACLs by content, and groups them by principal and resource. */
#include "cluster/changes/summary_parts.h"
#include "core/print/acl_text.h"
#include "core/print/text_strings.h"

/* How many IDs have the same content in each state. */
struct acl_copies {
	size_t counts[2];
};

/* NULL: out of memory. */
static struct acl_copies *copies_of_acl(struct summary *s, const struct item *acl)
{
	const struct kmeta_bytes content = { acl->value + IMAGE_FRAME + IMAGE_ID,
		                             acl->value_size - IMAGE_FRAME - IMAGE_ID };
	struct acl_copies *copies = map_get(&s->acls, content, sizeof(*copies));

	s->text.failed |= !copies;
	return copies;
}

static void count_acl_copies(struct summary *s)
{
	for (size_t side = 0; side < 2; side++)
		FOR_EACH_VALUE (const struct item, item, &s->images[side]->items) {
			struct acl_copies *copies =
				item->kind == KMETA_ACL ? copies_of_acl(s, item) : NULL;

			if (copies)
				copies->counts[side]++;
		}
}

static struct summary_entry *add_acl_side(struct summary *s, size_t side,
                                          const struct kmeta_entity *entity)
{
	struct acl_entry acl = acl_of_fields(entity->fields), *kept;
	const struct acl_copies *copies;
	struct summary_entry *entry;
	const struct item *item;

	image_key(&s->text, KMETA_ACL, entity->fields);
	item = image_item(s->images[side], KMETA_ACL, kmeta_buffer_bytes(&s->text));
	s->text.size = 0;
	copies = item ? copies_of_acl(s, item) : NULL;
	if (!copies)
		return NULL;
	if (copies->counts[!side])
		return summary_counter(s, copies->counts[0] == copies->counts[1]
		                                  ? COUNT_ACL_RECREATED
		                                  : COUNT_ACL_DUPLICATE);
	text_string(&s->data, acl.principal);
	buffer_text(&s->text, "acls/");
	text_string(&s->text, acl.principal);
	buffer_text(&s->text, side ? " gained " : " lost ");
	acl_put_rule(&s->text, &acl, 0);
	entry = summary_entry(s, KMETA_ACL, side ? SIGN_ADDED : SIGN_REMOVED);
	if (entry && !entry->acl &&
	    (kept = summary_allocate(s, sizeof(*kept) + acl.resource.name.size))) {
		*kept = acl_read(value_of_item(item));
		/* The caller may have stripped a prefix from the name. */
		kept->resource.name.size = acl.resource.name.size;
		kept->resource.name.data =
			memcpy(kept + 1, acl.resource.name.data, acl.resource.name.size);
		entry->acl = kept;
	}
	if (entry)
		entry->operations |= acl_operation_bit(&acl);
	return entry;
}

struct summary_entry *summary_add_acl(struct summary *s, const struct kmeta_change *change)
{
	struct summary_entry *removal;

	if (!s->acls.table.count && !s->by_name)
		count_acl_copies(s);
	removal = change->before ? add_acl_side(s, 0, change->before) : NULL;
	if (!change->after)
		return removal;
	if (removal)
		summary_relate(s, removal, change);
	return add_acl_side(s, 1, change->after);
}

void summary_finish_acls(struct summary *s, struct summary_entry *entry)
{
	acl_put_rule(&s->text, entry->acl, entry->operations);
	acl_put_json(&s->data, entry->acl, entry->operations);
	summary_append(s, &entry->clauses);
}
