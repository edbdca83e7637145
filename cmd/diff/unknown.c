/* SPDX-License-Identifier: Apache-2.0 */
/* unknown.c: compares the records and tagged fields that kmeta does not know, by their bytes. */
#include <stdlib.h>

#include "cluster/changes/unknown_tags.h"
#include "cluster/state/partial.h"
#include "content.h"
#include "core/log/log_walk.h"
#include "core/print/json_writer.h"
#include "core/print/secret.h"

struct unknown_record {
	struct kmeta_bytes value; /* first, for bytes_order() */
	size_t head;              /* the size of what precedes the fields */
	int32_t type, version;
	int balance; /* -1 in the first checkpoint, 1 in the second */
};

struct unknown_records {
	struct kmeta_buffer list;
	struct pool values;
};

static void keep_unknown_record(struct unknown_records *all, const struct kmeta_record *record,
                                int balance)
{
	const size_t size = record->value.size;
	uint8_t *value = pool_get(&all->values, size);
	const struct unknown_record kept = {
		{ value, size }, record->body, record->type, record->version, balance
	};

	all->list.failed |= !value;
	if (!value)
		return;
	memcpy(value, record->value.data, size);
	buffer_add(&all->list, &kept, sizeof(kept));
}

static enum kmeta_status list_unknown_records(struct unknown_records *all, const char *path,
                                              int balance, struct kmeta_finding *why)
{
	struct log_walk w = { .path = path, .stops_at_damage = true };

	while (log_walk_batch(&w))
		while (log_walk_record(&w))
			if (!w.record.control && w.record.type >= 0 &&
			    !kmeta_schema_find(false, w.record.type, w.record.version))
				keep_unknown_record(all, &w.record, balance);
	if (log_walk_close(&w, why) == KMETA_OK)
		*why = w.why;
	why->file = path;
	return all->list.failed        ? finding_memory(why)
	       : w.status == KMETA_END ? KMETA_OK
	                               : KMETA_FAILED;
}

static void put_unknown_json(struct kmeta_buffer *out, const struct unknown_record *r, bool came,
                             const char *raw)
{
	IN_JSON_LINE (out) {
		member_text(out, "change", came ? "added" : "removed");
		member_text(out, "entity", "unknown");
		IN_OBJECT (out, "key")
			member_number(out, "type", r->type);
		IN_OBJECT (out, "fields") {
			member_number(out, "version", r->version);
			member_text(out, "raw", raw);
		}
	}
}

static void put_unknown_record(struct diff *d, const struct unknown_record *r, bool came)
{
	struct kmeta_buffer *out = &d->common.out.buffer, raw = { 0 };

	if (!diff_count(d, KMETA_ENTITY_KINDS, came ? KMETA_ADDED : KMETA_REMOVED))
		return;
	secret_put_undecoded(&raw, r->value, d->common.flags);
	if (d->format == DIFF_JSON)
		put_unknown_json(out, r, came, buffer_string(&raw));
	else
		buffer_format(out, "%c unknown record of type %d  version=%d raw=%s\n",
		              came ? '+' : '-', r->type, r->version, buffer_string(&raw));
	out->failed |= !buffer_close(&raw);
	output_drain(&d->common.out);
}

static void put_unknown_records(struct diff *d, struct unknown_record *at, size_t count)
{
	int balance = 0;

	qsort(at, count, sizeof(*at), bytes_order);
	for (size_t i = 0; i < count; i++) {
		balance += at[i].balance;
		if (i + 1 < count && !bytes_order(&at[i], &at[i + 1]))
			continue;
		for (; balance; balance += balance > 0 ? -1 : 1)
			put_unknown_record(d, &at[i], balance > 0);
	}
}

/* If a dump has only the head of a record, the others can be compared no further. */
static void cut_to_hidden_heads(struct diff *d, struct unknown_record *at, size_t count)
{
	bool is_hidden = false;

	for (size_t i = 0; i < count; i++)
		is_hidden |= d->sides[at[i].balance > 0]->text.hidden_line &&
		             at[i].value.size == at[i].head;
	for (size_t i = 0; is_hidden && i < count; i++)
		at[i].value.size = at[i].head;
	d->has_masked |= is_hidden;
}

bool diff_compares_unknown(const struct diff *d)
{
	const struct common *c = &d->common;

	for (size_t i = 0; i < c->inputs_count; i++)
		if (!strstr(port_basename(c->inputs[i].path), ".checkpoint") || c->inputs[i].point)
			return false;
	return c->inputs_count > 1 && !d->by_name && !d->kinds && !c->terms.count &&
	       !diff_alters(d);
}

enum kmeta_status diff_unknown(struct diff *d, struct kmeta_finding *why)
{
	struct unknown_records all = { 0 };
	enum kmeta_status status = KMETA_OK;
	size_t count;

	for (int side = 0; side < 2 && status == KMETA_OK; side++)
		status = list_unknown_records(&all, d->sides[side]->path, side ? 1 : -1, why);
	count = all.list.size / sizeof(struct unknown_record);
	if (status == KMETA_OK && count) {
		cut_to_hidden_heads(d, (void *)all.list.at, count);
		put_unknown_records(d, (void *)all.list.at, count);
	}
	kmeta_buffer_release(&all.list);
	pool_release(&all.values);
	return status;
}

/* ---- tagged fields ---- */

static bool wants_tagged(void *context, const struct kmeta_entity *entity)
{
	const struct diff *d = ((struct content_filter *)context)->d;
	const unsigned chosen =
		d->kinds | (d->kinds >> KMETA_TOPIC & 1 ? PARTIAL_KINDS_OF_TOPIC : 0);

	return (!chosen || chosen >> entity->kind & 1) &&
	       (!d->by_name || content_has_kind(entity->kind)) &&
	       content_is_wanted(context, entity);
}

enum kmeta_status diff_doubt_tags(struct diff *d, struct kmeta_finding *why)
{
	struct content_filter filter = { .d = d };
	const struct tags_question question = { .states = { d->images[0], d->images[1] },
		                                .paths = { d->sides[0]->path, d->sides[1]->path },
		                                .dialect = d->common.dialect,
		                                .hides_bytes = d->sides[0]->text.hidden_line ||
		                                               d->sides[1]->text.hidden_line,
		                                .wanted = wants_tagged,
		                                .context = &filter };
	bool may_differ = false;
	const enum kmeta_status status =
		d->accepts_tags ? KMETA_OK : unknown_tags_compare(&question, &may_differ, why);

	if (may_differ)
		common_warn(
			&d->common, KMETA_UNKNOWN_TAG,
			"cannot tell whether the states are equal, because their unknown tagged "
			"fields may differ; use --accept-unknown to ignore them");
	d->common.trouble |= may_differ;
	return content_filter_release(&filter) ? status : finding_memory(why);
}
