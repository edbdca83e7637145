/* SPDX-License-Identifier: Apache-2.0 */
/* properties.h: writes the meta.properties of a new log directory. */
#ifndef COMMON_PROPERTIES_H
#define COMMON_PROPERTIES_H

#include "place.h"

/* Writes the file to a place. */
enum kmeta_status properties_write(struct place *place, const struct kmeta_node *node,
                                   struct kmeta_finding *why);

#endif
