/* SPDX-License-Identifier: Apache-2.0 */
/* login.h: SASL: PLAIN (RFC 4616), SCRAM (RFC 5802), OAUTHBEARER (RFC 7628), GSSAPI (RFC 4752). */
#ifndef KMETA_NET_LOGIN_H
#define KMETA_NET_LOGIN_H

#include "live/net/connection.h"

/*
 * Logs in. "host" is the name of the server, for Kerberos. FAILED with ACCESS_REFUSED: the server
 * refuses the login.
 */
KMETA_CHECKED enum kmeta_status login_run(struct connection *c, const char *host,
                                          const struct client_settings *settings,
                                          struct kmeta_finding *why);

#endif
