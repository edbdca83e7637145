/* SPDX-License-Identifier: Apache-2.0 */
/* names.c: collects nodes and entities, and names them in sentences. */
#include "core/print/names.h"

#include <ctype.h>
#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/path.h"
#include "core/base/quote.h"
#include "core/base/typed.h"

/* ---- nodes ---- */

void node_set_add(struct node_set *set, int32_t id)
{
	buffer_add(&set->ids, &id, sizeof(id));
}

void node_set_insert(struct node_set *set, int32_t id)
{
	if (set->sorted && numbers_have(node_set_ids(set), set->sorted, id))
		return;
	node_set_add(set, id);
	if (node_set_count(set) <= 2 * set->sorted)
		return;
	node_set_sort(set);
	set->sorted = node_set_count(set);
}

size_t node_set_count(const struct node_set *set)
{
	return set->ids.size / sizeof(int32_t);
}

const int32_t *node_set_ids(const struct node_set *set)
{
	return (const void *)set->ids.at;
}

void node_set_sort(struct node_set *set)
{
	int32_t *ids = (void *)set->ids.at;
	size_t kept = 0;

	numbers_sort(ids, node_set_count(set));
	for (size_t i = 0; i < node_set_count(set); i++)
		if (!kept || ids[kept - 1] != ids[i])
			ids[kept++] = ids[i];
	set->ids.size = kept * sizeof(*ids);
}

bool node_set_has(const struct node_set *set, int32_t id)
{
	return numbers_have(set->ids.at, node_set_count(set), id);
}

void node_set_release(struct node_set *set)
{
	kmeta_buffer_release(&set->ids);
	set->sorted = 0;
}

bool node_set_parse(struct node_set *set, const char *text)
{
	for (struct kmeta_bytes list = bytes_of(text), item; typed_item(&list, &item);) {
		char *end;
		const long long id = strtoll((const char *)item.data, &end, 10);

		if (!isdigit(*item.data) || end != (const char *)item.data + item.size ||
		    id > INT32_MAX)
			return false;
		node_set_add(set, (int32_t)id);
	}
	node_set_sort(set);
	return node_set_count(set) && !set->ids.failed;
}

void node_set_put(struct kmeta_buffer *out, const char *noun, const struct node_set *set)
{
	const size_t count = node_set_count(set);

	out->failed |= set->ids.failed;
	if (noun)
		buffer_format(out, "%s%s ", noun, count == 1 ? "" : "s");
	for (size_t i = 0; i < count; i++)
		buffer_format(out, "%s%d",
		              !i              ? ""
		              : i + 1 < count ? ", "
		                              : " and ",
		              node_set_ids(set)[i]);
}

/* ---- entities ---- */

/* Appends the path without its first word, which the noun replaces. */
static void put_short_path(struct kmeta_buffer *out, const struct kmeta_entity *entity)
{
	const size_t start = out->size, cut = strlen(kmeta_entity_kind_group(entity->kind)) + 1;

	kmeta_entity_path(out, entity, 0);
	if (out->size < start + cut)
		return;
	out->size -= cut;
	memmove(out->at + start, out->at + start + cut, out->size - start);
}

void roll_add(struct roll *roll, const struct kmeta_entity *entity, int64_t limit)
{
	const enum kmeta_entity_kind kind = entity->kind;

	roll->all++;
	if (roll->counts[kind]++ >= limit || kmeta_entity_kind_is_single(kind) ||
	    kind == KMETA_TOKEN)
		return;
	buffer_text(&roll->names[kind], roll->named[kind]++ ? ", " : " ");
	put_short_path(&roll->names[kind], entity);
}

void roll_put(struct kmeta_buffer *out, const char *lead, const struct roll *roll)
{
	const char *between = "";

	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS; kind++) {
		const long long count = roll->counts[kind], named = roll->named[kind];

		if (!count)
			continue;
		buffer_format(out, "%s%s", between, lead);
		if (!named)
			buffer_format(out, "%lld ", count);
		buffer_text(out, kmeta_entity_kind_noun(kind, count));
		buffer_append(out, &roll->names[kind]);
		if (named && named < count)
			buffer_format(out, " and %lld more", count - named);
		between = "; ";
	}
}

void roll_release(struct roll *roll)
{
	for (size_t kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		kmeta_buffer_release(&roll->names[kind]);
}

void names_put_count(struct kmeta_buffer *out, int64_t count, const char *one, const char *many)
{
	buffer_format(out, "%lld %s", (long long)count, count == 1 ? one : many);
}

void names_add_count(struct kmeta_buffer *out, int64_t count, const char *one, const char *many)
{
	if (!count)
		return;
	buffer_text(out, "; ");
	names_put_count(out, count, one, many);
}

void names_put_counts(struct kmeta_buffer *out, const int64_t counts[KMETA_ENTITY_KINDS])
{
	const char *between = "";

	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS; kind++) {
		if (!counts[kind])
			continue;
		buffer_format(out, "%s%lld %s", between, (long long)counts[kind],
		              kmeta_entity_kind_noun(kind, counts[kind]));
		between = ", ";
	}
}

/* ---- paths ---- */

void names_put_word(struct kmeta_buffer *out, const char *text)
{
	kmeta_shell_word(out, bytes_of(text));
}

void names_put_absolute(struct kmeta_buffer *out, const char *path)
{
	char *here = path_is_absolute(path) ? NULL : realpath(".", NULL);
	struct kmeta_buffer whole = { 0 };

	if (here)
		buffer_format(&whole, "%s/", here[1] ? here : "");
	buffer_text(&whole, path);
	kmeta_shell_word(out, path_trim_slashes(kmeta_buffer_bytes(&whole)));
	out->failed |= !buffer_close(&whole);
	free(here);
}

void names_list_count(struct kmeta_buffer *out, size_t start, int64_t count, const char *one,
                      const char *many)
{
	if (!count)
		return;
	buffer_text(out, out->size > start ? ", " : "");
	names_put_count(out, count, one, many);
}

void names_put_span(struct kmeta_buffer *out, int64_t milliseconds)
{
	static const struct {
		int64_t milliseconds;
		const char *one, *many;
	} units[] = { { 86400000, "day", "days" },
		      { 3600000, "hour", "hours" },
		      { 60000, "minute", "minutes" },
		      { 1000, "second", "seconds" } };
	size_t u = 0;

	while (u < 3 && milliseconds < 2 * units[u].milliseconds)
		u++;
	names_put_count(out, milliseconds / units[u].milliseconds, units[u].one, units[u].many);
}

/* No sentence begins in lowercase, except with "kmeta". Another period ends a path, such as "..". */
static bool ends_fact(struct kmeta_bytes at)
{
	return at.size > 2 && at.data[1] == ' ' &&
	       (*at.data != '.' || !(islower(at.data[2]) || at.data[2] == '(') ||
	        bytes_begin_with(at, bytes_of(". kmeta ")));
}

void names_split_facts(struct kmeta_buffer *out, size_t from, const char *ends)
{
	for (size_t i = from; i < out->size; i++) {
		i += quote_find(bytes_at(out->at + i, out->size - i), ends);
		if (!ends_fact(bytes_at(out->at + i, out->size - i)) || !buffer_room(out, 1))
			continue;
		memmove(out->at + i + 1, out->at + i, out->size++ - i);
		memcpy(out->at + i, "\n  ", strlen("\n  "));
	}
}
