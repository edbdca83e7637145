/* SPDX-License-Identifier: Apache-2.0 */
/* tls.h: TLS 1.2 and 1.3 over a socket that never blocks, with OpenSSL. */
#ifndef KMETA_NET_TLS_H
#define KMETA_NET_TLS_H

#include <sys/types.h>

#include "live/net/settings.h"
#include "live/net/waiting.h"

struct tls;

/*
 * Does the handshake. The caller closes the socket. FAILED: ACCESS_REFUSED if the client or the
 * server refuses a certificate; BAD_ARGUMENT or CANNOT_READ for an unusable store; CANNOT_CONNECT
 * otherwise.
 */
KMETA_CHECKED enum kmeta_status tls_open(struct tls **tls, int fd, const char *host,
                                         const struct client_settings *settings,
                                         const struct waiting *w, struct kmeta_finding *why);

/*
 * Work like recv() and send(): 0 is the end; after -1 with EAGAIN, wait for "events" with poll().
 * For any other failure call tls_failure().
 */
ssize_t tls_read(struct tls *tls, void *at, size_t size, short *events);
ssize_t tls_write(struct tls *tls, const void *at, size_t size, short *events);

/*
 * Fills in why a call failed. "fresh" is the connection if the server has not answered a request
 * yet, otherwise NULL.
 */
enum kmeta_status tls_failure(const struct tls *fresh, struct kmeta_finding *why);

/*
 * The subject of the client's certificate, in the form of Kafka's principals. Empty: there is none.
 */
void tls_subject(const struct tls *tls, char *text, size_t size);

void tls_close(struct tls *tls);

#endif
