/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta/rewrite.h: changes a state in ways that Kafka has no records for, before
 * kmeta_write_checkpoint() writes it.
 */
#ifndef KMETA_REWRITE_H
#define KMETA_REWRITE_H

#include <kmeta/state.h>

#ifdef __cplusplus
extern "C" {
#endif

/* What happens to an entity. A later release may add values. */
enum kmeta_rewrite {
	KMETA_REWRITE_UNKNOWN,     /* removed: the older release does not know it */
	KMETA_REWRITE_UNSTABLE,    /* a feature is removed: that release calls its level unstable */
	KMETA_REWRITE_LOWERED,     /* a feature gets the highest level of that release */
	KMETA_REWRITE_UNCORDONED,  /* a broker has cordoned directories, which the level lacks */
	KMETA_REWRITE_DIRECTORIES, /* a broker has several directories, which the level forbids */
	KMETA_REWRITE_GONE,        /* removed: a broker that is not kept, or one of its settings */
	KMETA_REWRITE_CUT,         /* a partition loses some replicas */
	KMETA_REWRITE_ELIGIBLE,    /* the ELR of a partition becomes its ISR, which was empty */
	KMETA_REWRITE_UNCLEAN,     /* a replica that may lack records becomes the ISR */
	KMETA_REWRITE_NO_COPY      /* no replica is left: the partition only loses its leader */
};

/* Gets an entity as it is before the change. It is valid until the function returns. */
typedef void kmeta_rewritten(void *context, enum kmeta_rewrite what,
                             const struct kmeta_entity *entity);

/*
 * Returns the metadata.version that a text means: "3.9-IV0", "21", or "3.9" for the highest stable
 * level of that release. 0: none, or one from before KRaft was ready for production (3.3-IV3).
 */
KMETA_API int64_t kmeta_metadata_version_find(const char *text);

/* True if some known release runs the level without unstable.feature.versions.enable. */
KMETA_API bool kmeta_metadata_version_is_stable(int64_t level);

/*
 * Lowers the metadata.version, and fits the state to the first release in which that level is
 * stable. If this release has no voters in the log, kraft.version becomes 0. Credentials that the
 * level cannot hold stay in the image, but a walk does not return them.
 *
 * FAILED: KMETA_BAD_ARGUMENT if the level is unknown or above that of the state, and nothing has
 * changed; or out of memory: free the image then.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_lower(struct kmeta_image *image, int64_t level,
                                                  kmeta_rewritten *seen, void *context,
                                                  struct kmeta_finding *why);

/*
 * Removes all other brokers. A partition that loses replicas gets a leader among the rest, higher
 * epochs and unassigned directories, and its reassignment ends.
 *
 * FAILED: KMETA_BAD_ARGUMENT if one of the brokers is not registered, and nothing has changed; or
 * out of memory: free the image then.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_keep_brokers(struct kmeta_image *image,
                                                         const int32_t *brokers, size_t count,
                                                         kmeta_rewritten *seen, void *context,
                                                         struct kmeta_finding *why);

#ifdef __cplusplus
}
#endif

#endif
