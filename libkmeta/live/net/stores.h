/* SPDX-License-Identifier: Apache-2.0 */
/* stores.h: loads certificates and keys from PEM, JKS and PKCS12 into OpenSSL. */
#ifndef KMETA_NET_STORES_H
#define KMETA_NET_STORES_H

#include "live/net/settings.h"
#include "live/net/store.h"

/* Loads the certificates that the client trusts: those of the truststore, or the system's. */
KMETA_CHECKED enum kmeta_status stores_load_trust(SSL_CTX *context,
                                                  const struct client_settings *settings,
                                                  struct kmeta_finding *why);

/* Loads the client's own keys and certificates, if it has any. Release the store in any case. */
KMETA_CHECKED enum kmeta_status stores_load_keys(struct store *s,
                                                 const struct client_settings *settings,
                                                 struct kmeta_finding *why);

#endif
