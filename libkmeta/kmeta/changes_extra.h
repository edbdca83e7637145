/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/changes_extra.h: the calls of kmeta/changes.h that few programs need. */

/* Before the guard, since that header includes this one at its end. */
#include <kmeta/changes.h>

#ifndef KMETA_CHANGES_EXTRA_H
#define KMETA_CHANGES_EXTRA_H

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Comparing states ---- */

/* Appends only the changed fields, before and after: {"leader":[1,2],"isr":[[1,2],[2]]}. */
KMETA_API void kmeta_change_fields_json(struct kmeta_buffer *out, const struct kmeta_change *change,
                                        const char *ignored, unsigned flags);

/*
 * True if two entities of one kind have the same fields, whatever their keys. Both must be in the
 * newest version (KMETA_WALK_NEWEST): fields of other versions differ. Floating-point numbers are
 * compared by their bits.
 */
KMETA_API bool kmeta_entity_same(const struct kmeta_entity *a, const struct kmeta_entity *b);

/* ---- History: which record changed what ---- */

/*
 * Calls "seen" for each change that kmeta_image_apply() makes to the image; the changes of a
 * transaction come when it ends. A record that changes nothing causes no event. If "seen" returns
 * false, it gets no more events, but replay goes on. A later call replaces the function; NULL
 * removes it. "context" is borrowed until then. Watching makes replay several times slower.
 *
 * False: out of memory, and the previous function stays.
 */
KMETA_CHECKED bool kmeta_image_watch(struct kmeta_image *image, kmeta_event_seen *seen,
                                     void *context);

#ifdef __cplusplus
}
#endif

#endif
