/* SPDX-License-Identifier: Apache-2.0 */
/* record_needs.h: finds the releases that can read a record, and the feature that it sets. */
#ifndef KMETA_STATE_RECORD_NEEDS_H
#define KMETA_STATE_RECORD_NEEDS_H

#include "cluster/state/ahead.h"
#include "core/record/releases.h"

/* Decodes a record as one release does. DAMAGED: that release throws an exception. */
KMETA_CHECKED enum kmeta_status record_decode_in(int release, const struct kmeta_record *record,
                                                 struct kmeta_fields *fields);

/* The releases that have the layout by which kmeta read all of a record. */
static inline release_set record_sure_readers(const struct ahead_record *r)
{
	if (r->fault || (r->fields && r->fields->irregular & KMETA_IRREGULAR_UNKNOWN))
		return 0;
	return RELEASES_BETWEEN(r->schema->first_release, r->schema->last_release);
}

/* Removes the releases that cannot read a record. Overwrites "trial". False: out of memory. */
KMETA_CHECKED bool record_keep_readers(release_set *releases, const struct ahead_record *r,
                                       struct kmeta_fields *trial);

struct feature_level {
	struct kmeta_bytes name;
	int64_t level;
};

/* False: the record does not set a level. "fields" may be NULL. */
bool record_sets_feature(const struct kmeta_fields *fields, struct feature_level *feature);

#endif
