/* SPDX-License-Identifier: Apache-2.0 */
/* pkcs12.h: reads PKCS12 stores and encrypted keys, also with the ciphers of older tools. */
#ifndef KMETA_NET_PKCS12_H
#define KMETA_NET_PKCS12_H

#include "live/net/store.h"

KMETA_CHECKED enum kmeta_status pkcs12_read(struct store *s, struct kmeta_bytes file,
                                            struct kmeta_finding *why);

/* Adds an EncryptedPrivateKeyInfo, as PKCS12, JKS and PEM have it. NULL: it could not be read. */
KMETA_CHECKED enum kmeta_status pkcs12_add_key(struct store *s, const X509_SIG *sealed,
                                               struct kmeta_bytes alias, struct kmeta_finding *why);

#endif
