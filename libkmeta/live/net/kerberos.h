/* SPDX-License-Identifier: Apache-2.0 */
/* kerberos.h: the client's side of GSSAPI with Kerberos 5 (RFC 4752), without a security layer. */
#ifndef KMETA_NET_KERBEROS_H
#define KMETA_NET_KERBEROS_H

#include "live/net/settings.h"

struct kerberos;

/*
 * Finds credentials for the service on "host": from the keytab in the settings, or from kinit.
 * FAILED: there are none, or Kerberos is not there. Call kerberos_end() in any case.
 */
KMETA_CHECKED enum kmeta_status kerberos_begin(struct kerberos **kerberos,
                                               const struct client_settings *settings,
                                               const char *host, struct kmeta_finding *why);
void kerberos_end(struct kerberos *k);

/* The principal of the credentials: "alice@EXAMPLE.COM"; "" if not known yet. */
const char *kerberos_principal(const struct kerberos *k);

/*
 * Appends the client's next message, which may be empty. "challenge" is the server's last message,
 * empty at first. "last" is set if the server will not answer this message. FAILED: there is no
 * ticket for the service, or the server cannot prove its identity.
 */
KMETA_CHECKED enum kmeta_status kerberos_step(struct kerberos *k, struct kmeta_bytes challenge,
                                              struct kmeta_buffer *out, bool *last,
                                              struct kmeta_finding *why);

#endif
