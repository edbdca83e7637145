/* SPDX-License-Identifier: Apache-2.0 */
/* content.h: lists what a cluster has by name, without what differs between any two clusters. */
#ifndef DIFF_CONTENT_H
#define DIFF_CONTENT_H

#include "cluster/state/snapshot.h"
#include "core/base/table.h"
#include "diff.h"

/* The fields of a topic. Any other kind has one at most. */
enum { CONTENT_PARTITIONS, CONTENT_FACTOR, CONTENT_FACTORS, CONTENT_FIELDS };

struct content_field {
	const char *name;         /* NULL: no more */
	const char *exact, *text; /* only "exact" has a hidden secret; empty: it tells nothing */
};

struct content_row {
	enum kmeta_entity_kind kind;
	const char *path;              /* of an ACL: with its fields instead of its id */
	const void *stored;            /* its topic or item in the image */
	struct kmeta_bytes topic_name; /* without the prefix */
	struct kmeta_bytes resource;   /* the same for a config or an ACL, also a prefixed one */
	struct content_field fields[CONTENT_FIELDS];
};

/* The rows are sorted, and each is there once. */
struct content {
	struct content_row *rows;
	size_t count, capacity;
	struct pool texts;
};

/* True if entities of this kind are compared by name. Partitions count with their topic. */
bool content_has_kind(enum kmeta_entity_kind kind);

/* Release it in any case. */
enum kmeta_status content_list(struct content *content, struct diff *d,
                               const struct kmeta_image *image, struct kmeta_finding *why);
void content_release_rows(struct content *content);

/* Decodes the entity of a row, with the prefix stripped. False: out of memory. */
bool content_entity(const struct content_row *row, struct snapshot *from,
                    struct kmeta_entity *entity);

/* Returns a field of such an entity, which the caller may change. */
struct kmeta_field *content_field_of(const struct kmeta_entity *entity, const char *name);

/* The context of content_is_wanted(). Begin with "d" alone. */
struct content_filter {
	struct diff *d;
	struct kmeta_buffer path, pattern;
};

/* False for what --exclude, --default and --by-name leave out. */
kmeta_wanted content_is_wanted;

/* The same for --exclude alone. */
bool content_is_included(struct content_filter *f, const struct kmeta_entity *entity);

/* False: memory ran out, so an answer may have been wrong. */
bool content_filter_release(struct content_filter *filter);

/* The order of rows, for qsort(). */
int content_order(const void *a, const void *b);

#endif
