/* SPDX-License-Identifier: Apache-2.0 */
/* arrow.c: prints records as a table of Apache Arrow. */
#include <string.h>
#include <unistd.h>

#include "dump.h"

/* Higher than any type or version. */
enum { TYPES = 256 };

/* Returns a filter with only the terms that choose types. NULL: there are none. */
static struct kmeta_filter *filter_of_types(const struct dump *d)
{
	struct kmeta_filter *filter = NULL;
	struct kmeta_finding ignored; /* the terms were parsed before */

	for (size_t i = 0; i < d->common.terms.count; i++) {
		const char *name = d->common.terms.at[i].option->name;

		if (strcmp(name, "type") != 0 && strcmp(name, "not-type") != 0)
			continue;
		if (!filter)
			filter = common_allocated(&d->common, kmeta_filter_new());
		if (kmeta_filter_add(filter, name, d->common.terms.at[i].value,
		                     (struct kmeta_clock){ 0 }, &ignored) != KMETA_OK)
			common_usage(&d->common, "%s", ignored.message);
	}
	return filter;
}

/* Returns the newest layout of the type if the filter accepts only one, otherwise NULL. */
static const struct kmeta_schema *single_type(const struct kmeta_filter *filter)
{
	const struct kmeta_schema *found = NULL, *schema;
	const struct kmeta_batch batch = { .valid = true };

	for (int control = 0; control < 2; control++) {
		for (int32_t type = 0; type < TYPES; type++) {
			const struct kmeta_record record = { .control = control,
				                             .type = type,
				                             .value.size =
				                                     KMETA_SNAPSHOT_HEADER_SIZE };

			schema = NULL;
			for (int32_t v = 0; !schema && v < TYPES; v++)
				schema = kmeta_schema_find(control, type, v);
			if (!schema || !kmeta_filter_record(filter, &batch, &record))
				continue;
			if (found)
				return NULL;
			found = schema;
		}
	}
	return found;
}

void dump_begin_arrow(struct dump *d)
{
	struct kmeta_filter *filter;

	if (isatty(STDOUT_FILENO))
		common_usage(&d->common, "refusing to write Arrow to a terminal: redirect "
		                         "standard output to a file or a pipe");
	if (d->common.flags & KMETA_SHOW_BATCH)
		common_usage(&d->common, "--batch cannot be used with --output=arrow");
	filter = filter_of_types(d);
	d->arrow = kmeta_arrow_new(filter ? single_type(filter) : NULL, d->common.flags);
	kmeta_filter_free(filter);
	if (!d->arrow)
		common_usage(&d->common, "out of memory");
}
