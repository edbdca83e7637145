/* SPDX-License-Identifier: Apache-2.0 */
/* principal.h: spells the subject of a certificate like Java's X500Principal, as ACLs need it. */
#ifndef KMETA_NET_PRINCIPAL_H
#define KMETA_NET_PRINCIPAL_H

#include <openssl/x509.h>

#include "core/base/buffer.h"

void principal_put(struct kmeta_buffer *out, const X509_NAME *subject);

#endif
