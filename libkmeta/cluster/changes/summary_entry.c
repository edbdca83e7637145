/* SPDX-License-Identifier: Apache-2.0 */
/* summary_entry.c: stores and prints the entries of a summary. */
#include "cluster/changes/summary_parts.h"
#include "core/print/color.h"
#include "core/print/json_writer.h"

static const struct {
	const char *name;
	char symbol;
	enum color color;
} signs[] = {
	[SIGN_ADDED] = { "added", '+', COLOR_GREEN },
	[SIGN_REMOVED] = { "removed", '-', COLOR_RED },
	[SIGN_CHANGED] = { "changed", '~', COLOR_YELLOW },
	[SIGN_RECREATED] = { "recreated", '!', COLOR_RED },
	[SIGN_DEGRADED] = { "degraded", '!', COLOR_RED },
	[SIGN_COUNTED] = { "counted", ' ', COLOR_DIM },
};

static const struct {
	enum kmeta_entity_kind kind;
	const char *name, *one, *many;
} counters[] = {
	[COUNT_LEADER] = { KMETA_PARTITION, "leader", "leader change", "leader changes" },
	[COUNT_ISR] = { KMETA_PARTITION, "isr", "ISR or ELR change", "ISR or ELR changes" },
	[COUNT_EPOCHS] = { KMETA_PARTITION, "epochs", "epoch change", "epoch changes" },
	[COUNT_ACL_RECREATED] = { KMETA_ACL, "recreated", "ACL recreated unchanged",
	                          "ACLs recreated unchanged" },
	[COUNT_ACL_DUPLICATE] = { KMETA_ACL, "duplicate", "duplicate ACL", "duplicate ACLs" },
	[COUNT_PRODUCER_IDS] = { KMETA_PRODUCER_IDS, "producer-ids", "producer ID change",
	                         "producer ID changes" },
	[COUNT_UNKNOWN] = { KMETA_ENTITY_KINDS, "unknown", "entity with unknown values",
	                    "entities with unknown values" },
	[COUNT_DIRECTORIES] = { KMETA_PARTITION, "directories", "log directory assignment",
	                        "log directory assignments" },
};

void *summary_allocate(struct summary *s, size_t size)
{
	void *memory = s->text.failed ? NULL : pool_get(&s->pool, size);

	s->text.failed = !memory;
	return memory;
}

const char *summary_keep(struct summary *s, struct kmeta_buffer *from)
{
	const char *kept = from->size ? pool_text(&s->pool, kmeta_buffer_bytes(from)) : "";

	s->text.failed |= from->failed || !kept;
	from->size = 0;
	return kept ? kept : "";
}

static bool summary_has_key(const void *entry, const void *key)
{
	return bytes_are(kmeta_buffer_bytes(key), ((const struct summary_entry *)entry)->key);
}

struct summary_entry *summary_entry(struct summary *s, enum kmeta_entity_kind kind,
                                    enum summary_sign sign)
{
	const uint64_t hash = table_hash((uintptr_t)s, s->text.at, s->text.size);
	struct summary_entry *entry = table_find(&s->by_key, hash, summary_has_key, &s->text);
	const char *slash;

	if (entry) {
		s->text.size = s->data.size = 0;
		return entry;
	}
	s->text.failed |= !ARRAY_RESERVE(s->entries, s->capacity, s->count + 1);
	entry = summary_allocate(s, sizeof(*entry));
	if (!entry)
		return NULL;
	*entry =
		(struct summary_entry){ kind, sign, summary_keep(s, &s->text), .number = s->count };
	slash = strchr(entry->key, '/');
	entry->name = s->data.size ? summary_keep(s, &s->data) : slash ? slash + 1 : entry->key;
	s->entries[s->count++] = entry;
	/* All tokens have the same key while their IDs are hidden. */
	s->text.failed |= kind != KMETA_TOKEN && !table_add(&s->by_key, hash, entry);
	return entry;
}

struct summary_entry *summary_counter(struct summary *s, enum summary_count count)
{
	if (!s->counts[count]) {
		buffer_text(&s->text, counters[count].name);
		s->counts[count] = summary_entry(s, counters[count].kind, SIGN_COUNTED);
		if (s->counts[count])
			s->counts[count]->number = count;
	}
	return s->counts[count];
}

struct summary_item *summary_append(struct summary *s, struct summary_items *items)
{
	struct summary_item *item = summary_allocate(s, sizeof(*item));

	if (!item)
		return NULL;
	*item = (struct summary_item){ .text = summary_keep(s, &s->text) };
	item->data = summary_keep(s, &s->data);
	*(items->last ? &items->last->next : &items->first) = item;
	items->last = item;
	items->count++;
	return item;
}

void summary_relate(struct summary *s, struct summary_entry *entry,
                    const struct kmeta_change *change)
{
	struct summary_item *item;
	size_t value_at;

	entry->related++;
	if (!s->wants_details || !s->wants_details(s->context, entry, change))
		return;
	kmeta_change_text(&s->text, NULL, change, s->ignored, s->flags);
	kmeta_entity_path(&s->data, kmeta_change_entity(change), s->flags);
	value_at = change_value_at(change, s->data.size);
	item = summary_append(s, &entry->details);
	if (item)
		item->value_at = (uint32_t)value_at;
}

/* ---- sets of brokers ---- */

void summary_add_brokers(struct node_set *to, struct kmeta_bytes all, struct kmeta_bytes except)
{
	enum { LONGEST_REPLICA_LIST = 1024 };

	for (size_t i = 0; i < all.size / sizeof(int32_t) && i < LONGEST_REPLICA_LIST; i++)
		if (!wire_has32(except, wire_at32(all, i)))
			node_set_insert(to, wire_at32(all, i));
}

void summary_put_brokers(struct summary *s, const char *lead, struct node_set *brokers)
{
	enum { MOST_NAMED = 8 };

	node_set_sort(brokers);
	s->text.failed |= brokers->ids.failed;
	if (!node_set_count(brokers))
		return;
	buffer_text(&s->text, lead);
	if (node_set_count(brokers) > MOST_NAMED)
		buffer_format(&s->text, "%zu brokers", node_set_count(brokers));
	else
		node_set_put(&s->text, "broker", brokers);
}

void summary_put_ids(struct summary *s, const char *key, struct node_set *brokers)
{
	node_set_sort(brokers);
	s->text.failed |= brokers->ids.failed;
	member_ids(&s->data, key, node_set_ids(brokers), node_set_count(brokers));
}

/* ---- printing ---- */

void summary_put_clauses(struct kmeta_buffer *out, const struct summary_entry *entry)
{
	const char *separator = entry->sign <= SIGN_REMOVED ? ", " : "; ", *last = "";

	if (entry->sign == SIGN_COUNTED) {
		/* A recreated ACL is one removal and one addition. */
		const size_t count =
			entry->changes / (entry->number == COUNT_ACL_RECREATED ? 2 : 1);

		names_put_count(out, (int64_t)count, counters[entry->number].one,
		                counters[entry->number].many);
	}
	for (const struct summary_item *c = entry->clauses.first; c; c = c->next) {
		if (!*c->text || !strcmp(c->text, last))
			continue;
		buffer_text(out, *last ? separator : "");
		buffer_text(out, c->text);
		last = c->text;
	}
}

void summary_entry_text(struct kmeta_buffer *out, const struct summary *s,
                        const struct summary_entry *entry)
{
	if (entry->sign != SIGN_COUNTED) {
		color_put(out, s->flags, signs[entry->sign].color);
		buffer_format(out, "%c %-*s", signs[entry->sign].symbol, (int)s->name_width,
		              entry->name);
		color_put(out, s->flags, COLOR_PLAIN);
		buffer_text(out, "  ");
	}
	summary_put_clauses(out, entry);
}

void summary_entry_json(struct kmeta_buffer *out, const struct summary_entry *entry)
{
	struct kmeta_buffer text = { 0 };

	summary_put_clauses(&text, entry);
	IN_OBJECT (out, NULL) {
		member_text(out, "change", signs[entry->sign].name);
		member_text(out, "entity",
		            entry->kind < KMETA_ENTITY_KINDS ? kmeta_entity_kind_name(entry->kind)
		                                             : "unknown");
		member_text(out, "name", entry->name);
		member_bytes(out, "text", text.size ? kmeta_buffer_bytes(&text) : bytes_of(""));
		IN_OBJECT (out, "fields")
			for (const struct summary_item *c = entry->clauses.first; c; c = c->next)
				member_json(out, NULL, bytes_of(c->data));
		member_count(out, "changes", entry->changes);
	}
	out->failed |= !buffer_close(&text);
}
