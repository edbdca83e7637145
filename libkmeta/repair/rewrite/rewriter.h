/* SPDX-License-Identifier: Apache-2.0 */
/* rewriter.h: passes the entities of a state to functions that change them. */
#ifndef KMETA_REWRITE_REWRITER_H
#define KMETA_REWRITE_REWRITER_H

#include "cluster/state/image.h"
#include "kmeta/rewrite.h"

/* The first member of the struct of a rewrite, so that a pointer to it can be cast to that. */
struct rewriter {
	struct kmeta_image *image;
	kmeta_rewritten *seen;
	void *context;
	struct kmeta_entity entity; /* the current one; invalid once it is changed */
};

/* May change or remove the current entity, and no other. False: out of memory. */
typedef bool rewriter_step(struct rewriter *r);

KMETA_CHECKED bool rewriter_each(struct rewriter *r, enum kmeta_entity_kind kind,
                                 rewriter_step *step);

/* All of these are about the current entity. A field that it lacks is 0 or empty. */
int64_t rewriter_integer(const struct rewriter *r, const char *field);
struct kmeta_bytes rewriter_bytes(const struct rewriter *r, const char *field);
struct partition *rewriter_partition(const struct rewriter *r);
void rewriter_tell(const struct rewriter *r, enum kmeta_rewrite what);
void rewriter_drop(struct rewriter *r, enum kmeta_rewrite what);

static inline int32_t epoch_after(int32_t epoch)
{
	return epoch < INT32_MAX ? epoch + 1 : epoch;
}

#endif
