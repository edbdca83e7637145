/* SPDX-License-Identifier: Apache-2.0 */
/* providers.h: replaces ${PROVIDER:PATH:KEY} in a value, like Kafka's ConfigTransformer. */
#ifndef KMETA_NET_PROVIDERS_H
#define KMETA_NET_PROVIDERS_H

#include "live/net/secrets.h"

/*
 * Returns a value of the properties file "all", decoded, with its references replaced, and trimmed.
 * Free it with secret_free(). A reference to a provider that the file does not declare stays as it is,
 * except for "env". FAILED: BAD_ARGUMENT, or OUT_OF_MEMORY.
 */
KMETA_CHECKED enum kmeta_status providers_resolve(struct kmeta_bytes all, struct kmeta_bytes raw,
                                                  char **value, struct kmeta_finding *why);

#endif
