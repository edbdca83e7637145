/* SPDX-License-Identifier: Apache-2.0 */
/* restarts.h: judges restarts, also with what only a running quorum can tell. */
#ifndef KMETA_WHATIF_RESTARTS_H
#define KMETA_WHATIF_RESTARTS_H

#include "core/print/names.h"
#include "kmeta/whatif.h"

/* The voters as the active controller sees them. Both sets are sorted. */
struct live_voters {
	struct node_set all, behind;
};

/* Does the work of kmeta_restarts(). "live" may be NULL. */
KMETA_CHECKED enum kmeta_status restarts_judge(const struct kmeta_image *image, const char *who,
                                               const struct live_voters *live,
                                               kmeta_restart_seen *seen, void *context,
                                               struct kmeta_finding *why);

#endif
