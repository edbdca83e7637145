/* SPDX-License-Identifier: Apache-2.0 */
/*
 * early_directories.h: checks directory ids that a broker uses before it has registered them. A broker
 * with a new disk assigns its replicas first, so only later records tell whether such an id is wrong.
 */
#ifndef KMETA_CHECK_EARLY_DIRECTORIES_H
#define KMETA_CHECK_EARLY_DIRECTORIES_H

#include "cluster/state/rules.h"
#include "diagnose/check/known_nodes.h"

/* Begin with { 0 }. */
struct early_directories {
	struct early_directory *at;
	size_t count, capacity;
};

/* Keeps the first record that has assigned a replica to this directory. False: out of memory. */
KMETA_CHECKED bool early_directories_add(struct early_directories *e, const struct replay *r,
                                         int32_t broker, const uint8_t *id);

/* Call this after "known" has learned a registration, or a change of one. */
void early_directories_see(struct early_directories *e, const struct known_nodes *known,
                           const struct replay *r);

/* Reports the ids that their broker has had the chance to register. */
void early_directories_report(const struct early_directories *e, const struct kmeta_image *image,
                              kmeta_report *report, void *context);
void early_directories_release(struct early_directories *e);

#endif
