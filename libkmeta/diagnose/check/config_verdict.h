/* SPDX-License-Identifier: Apache-2.0 */
/* config_verdict.h: says which releases take the settings of a server, and what to write instead. */
#ifndef KMETA_CHECK_CONFIG_VERDICT_H
#define KMETA_CHECK_CONFIG_VERDICT_H

#include "core/base/findings.h"
#include "core/record/releases.h"
#include "diagnose/node/config.h"

/* The releases that are assumed if no disk tells. */
#define CONFIG_USUAL RELEASES_FROM(KAFKA_3_9)

/*
 * Returns the releases that take the settings as they are. Adds errors if none of "possible" does, and else warnings
 * for those that do not. Adds a warning for a misspelt name, and a note for what is not checked,
 * or what an image may cure with a variable of its own.
 */
release_set config_verdict(const struct config *config, release_set possible, bool has_disk,
                           struct findings *findings);

/* Returns a log directory whose volume is not mounted, or NULL. */
const char *config_find_unmounted(const struct config *config);

#endif
