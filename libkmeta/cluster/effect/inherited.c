/* SPDX-License-Identifier: Apache-2.0 */
/* inherited.c: lists every setting of a topic or a broker, with its value and source. */
#include <stdlib.h>

#include "cluster/effect/effect.h"
#include "cluster/state/setting_values.h"
#include "core/print/names.h"
#include "core/print/secret.h"
#include "core/record/settings.h"

static const char *const source_names[] = { "topic", "broker", "cluster", "file", "default" };

struct inherited_row {
	struct kmeta_bytes name, value; /* each with a NUL after it */
	enum setting_source source;
	const struct setting_scope *scope;
	struct kmeta_bytes label; /* the source, and where the row counts unless everywhere */
};

static struct kmeta_bytes keep_inherited(struct inherited *all, struct kmeta_bytes text)
{
	const char *copy = text.data ? pool_text(&all->pool, text) : NULL;

	all->failed |= text.data && !copy;
	return bytes_at(copy, copy ? text.size : 0);
}

static struct kmeta_bytes shown_value(const struct inherited *all, struct kmeta_bytes name,
                                      struct kmeta_bytes value)
{
	return value.data && !(all->flags & KMETA_SHOW_SECRETS) && secret_is_value(name, value)
	               ? bytes_of(SECRET_HIDDEN)
	               : value;
}

/* ---- a row for each scope ---- */

/* The active controller holds the elections, whatever the brokers describe. */
static const struct scopes *deciding_scopes(const struct inherited *all, struct kmeta_bytes name)
{
	return all->controllers.count && bytes_are(name, UNCLEAN_SETTING) ? &all->controllers
	                                                                  : &all->scopes;
}

static void ask_scopes(struct inherited *all, struct kmeta_bytes name, release_set releases)
{
	const struct scopes *scopes = deciding_scopes(all, name);

	name = keep_inherited(all, name);
	all->failed |= !ARRAY_RESERVE(all->rows, all->capacity, all->count + scopes->count);
	for (size_t i = 0; !all->failed && i < scopes->count; i++) {
		const struct setting_scope *scope = &scopes->at[i];
		struct setting_value v;

		if (!(releases & RELEASE_ONLY(scope->release)))
			continue;
		setting_in_effect(*scope, all->broker < 0 ? ANY_TOPIC : NO_TOPIC,
		                  (const char *)name.data, &v);
		if (v.source != SOURCE_DEFAULT)
			v.text = keep_inherited(all, shown_value(all, name, v.text));
		all->rows[all->count++] = (struct inherited_row){
			.name = name, .value = v.text, .source = v.source, .scope = scope
		};
	}
}

/* Each line of a key or a password that lacks its backslash is parsed as a name. */
static void ask_for_file_entry(struct inherited *all, const struct config_entry *entry)
{
	size_t row = all->count;
	char line[sizeof("(line )") + DIGITS_ROOM];

	ask_scopes(all, bytes_of(entry->name), RELEASES_ALL);
	if (all->flags & KMETA_SHOW_SECRETS || strchr(entry->name, '.') ||
	    setting_find(SETTING_ANY, bytes_of(entry->name)) || config_meant(entry->name))
		return;
	snprintf(line, sizeof(line), "(line %d)", entry->line);
	for (; row < all->count; row++)
		all->rows[row].name = keep_inherited(all, bytes_of(line));
}

/* Listeners and plugins have settings that no release lists. */
static void ask_for_set_names(struct inherited *all)
{
	const struct config *file = all->scopes.at->file;
	char owners[2][DIGITS_ROOM + 1] = { "", "" };

	*digits_signed(owners[1], all->broker) = '\0';
	for (size_t i = 0; i < 2; i++) {
		const struct resource *set =
			image_resource(all->image, RESOURCE_BROKER, bytes_of(owners[i]));

		for (const struct item *item = set ? set->first : NULL; item; item = item->next)
			ask_scopes(all, item_setting(item).name, RELEASES_ALL);
	}
	for (size_t i = 0; file && i < file->text.count; i++)
		ask_for_file_entry(all, &file->text.at[i]);
}

/* ---- a row for each value ---- */

static int compare_inherited(const void *left, const void *right)
{
	const struct inherited_row *a = left, *b = right;
	const int order = kmeta_bytes_compare(a->name, b->name);

	if (order || a->source != b->source)
		return order ? order : (int)a->source - (int)b->source;
	return kmeta_bytes_compare(a->value, b->value);
}

static struct kmeta_bytes label_rows(struct inherited *all, const struct inherited_row *rows,
                                     size_t count)
{
	const bool of_controllers = deciding_scopes(all, rows->name) == &all->controllers;
	struct kmeta_buffer text = { 0 };
	struct node_set brokers = { 0 };
	struct release_range range;
	struct kmeta_bytes label;
	release_set releases = 0;

	for (size_t i = 0; i < count; i++) {
		node_set_add(&brokers, rows[i].scope->broker);
		releases |= RELEASE_ONLY(rows[i].scope->release);
	}
	node_set_sort(&brokers);
	range = releases_range(releases);
	buffer_text(&text, source_names[rows->source]);
	if (of_controllers ? rows->source != SOURCE_CLUSTER && count < all->controllers.count
	                   : all->broker < 0 &&
	                             node_set_count(&brokers) < all->image->counts[KMETA_BROKER]) {
		buffer_text(&text, " on ");
		node_set_put(&text, of_controllers ? "controller" : "broker", &brokers);
	} else if (of_controllers && rows->source == SOURCE_FILE) {
		buffer_text(&text, " on the controllers");
	}
	if (releases != all->scopes.releases)
		buffer_format(&text,
		              range.first < range.last ? " in Kafka %s to %s" : " in Kafka %s",
		              release_series(range.first), release_series(range.last));
	label = keep_inherited(all, kmeta_buffer_bytes(&text));
	all->failed |= text.failed || brokers.ids.failed;
	kmeta_buffer_release(&text);
	node_set_release(&brokers);
	return label;
}

static void join_equal_rows(struct inherited *all)
{
	size_t kept = 0;

	qsort(all->rows, all->count, sizeof(*all->rows), compare_inherited);
	for (size_t first = 0, end = 0; first < all->count; first = end) {
		while (end < all->count && !compare_inherited(&all->rows[first], &all->rows[end]))
			end++;
		all->rows[first].label = label_rows(all, &all->rows[first], end - first);
		all->rows[kept++] = all->rows[first];
	}
	all->count = kept;
}

static bool open_inherited(struct inherited *all, const struct kmeta_image *image, int32_t broker,
                           unsigned flags)
{
	const int resource = broker < 0 ? RESOURCE_TOPIC : RESOURCE_BROKER;

	*all = (struct inherited){ .image = image, .broker = broker, .flags = flags };
	if (!scopes_list(&all->scopes, image, broker) ||
	    (broker < 0 && !scopes_of_controllers(&all->controllers, image, all->scopes.releases)))
		return false;
	for (const struct setting *s = settings; s < settings + settings_count; s++)
		if (s->resource == resource && s->default_since)
			ask_scopes(all, bytes_of(s->name),
			           releases_named(s->default_since, s->last));
	for (const struct setting_default *d = setting_defaults;
	     d < setting_defaults + setting_defaults_count; d++)
		if (d->resource == resource)
			ask_scopes(all, bytes_of(d->name), releases_named(d->first, d->last));
	if (broker >= 0)
		ask_for_set_names(all);
	if (!all->failed)
		join_equal_rows(all);
	return !all->failed;
}

bool inherited_open(struct inherited *all, const struct kmeta_image *image, unsigned flags)
{
	return open_inherited(all, image, -1, flags);
}

/* ---- the rows of a resource ---- */

static bool pass_setting(const struct inherited *all, struct kmeta_bytes resource,
                         const struct inherited_row *row, struct row_taker to)
{
	const struct kmeta_bytes cells[SETTINGS_CELLS] = {
		bytes_of(all->broker < 0 ? "topic" : "broker"), resource, row->name, row->value,
		row->label
	};

	return to.take(to.context, cells);
}

static bool pass_own_setting(const struct inherited *all, struct kmeta_bytes topic,
                             struct kmeta_bytes name, struct kmeta_bytes value, struct row_taker to)
{
	const struct inherited_row row = { .name = name,
		                           .value = shown_value(all, name, value),
		                           .label = bytes_of(source_names[SOURCE_TOPIC]) };

	return pass_setting(all, topic, &row, to);
}

static int compare_with_row(const void *name, const void *row)
{
	return kmeta_bytes_compare(*(const struct kmeta_bytes *)name,
	                           ((const struct inherited_row *)row)->name);
}

bool inherited_rows(const struct inherited *all, struct kmeta_bytes resource,
                    enum setting_source last, struct row_taker to)
{
	const struct resource *own =
		all->broker < 0 ? image_resource(all->image, RESOURCE_TOPIC, resource) : NULL;
	bool goes_on = true;

	for (const struct inherited_row *row = all->rows; goes_on && row < all->rows + all->count;
	     row++) {
		struct kmeta_bytes value = { 0 };

		if (own)
			value = image_setting(all->image, RESOURCE_TOPIC, resource,
			                      (const char *)row->name.data);
		if (!value.data && row->source <= last)
			goes_on = pass_setting(all, resource, row, to);
		else if (value.data && (row == all->rows || compare_with_row(&row->name, row - 1)))
			goes_on = pass_own_setting(all, resource, row->name, value, to);
	}
	/* Those of other releases and distributions. */
	for (const struct item *item = own ? own->first : NULL; goes_on && item;
	     item = item->next) {
		const struct stored_setting s = item_setting(item);

		if (!bsearch(&s.name, all->rows, all->count, sizeof(*all->rows), compare_with_row))
			goes_on = pass_own_setting(all, resource, s.name, s.value, to);
	}
	return goes_on;
}

bool inherited_broker_rows(struct inherited *all, int32_t broker, struct row_taker to)
{
	char id[DIGITS_ROOM + 1];
	struct inherited own;
	bool goes_on;

	*digits_signed(id, broker) = '\0';
	all->failed |= !open_inherited(&own, all->image, broker, all->flags);
	goes_on = !all->failed && inherited_rows(&own, bytes_of(id), SOURCE_DEFAULT, to);
	inherited_release(&own);
	return goes_on;
}

const char *inherited_assumption(const struct inherited *all)
{
	FOR_EACH_IN (const struct setting_scope, s, &all->scopes) {
		if (!s->file)
			return WITHOUT_FILE;
		if (s->file->text.form == CONFIG_OVERRIDES)
			return "the server.properties in the container image may override the "
			       "defaults";
		if (s->file->node != s->broker)
			return "assuming that the remaining brokers use the same "
			       "server.properties";
	}
	return NULL;
}

void inherited_release(struct inherited *all)
{
	free(all->scopes.at);
	free(all->controllers.at);
	free(all->rows);
	pool_release(&all->pool);
}
