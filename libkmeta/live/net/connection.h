/* SPDX-License-Identifier: Apache-2.0 */
/* connection.h: sends requests to one server and receives complete responses. */
#ifndef KMETA_NET_CONNECTION_H
#define KMETA_NET_CONNECTION_H

#include "live/net/dial.h"
#include "live/net/responses.h"
#include "live/net/settings.h"

/*
 * A response may exceed the requested size by one batch, and releases before 4.0 always send up to
 * 8 MiB of the log.
 */
enum { RESPONSE_LIMIT = 24 << 20, SMALL_RESPONSE_LIMIT = 4 << 20 };

struct connection;

/* Limits for each call. */
struct call_limits {
	int64_t timeout; /* milliseconds */
	int stop;        /* as in struct waiting */
};

/*
 * Connects, with TLS if the settings ask for it. Call login_run() and connection_ask_versions()
 * next. FAILED: CANNOT_CONNECT, ACCESS_REFUSED, STOPPED and others.
 */
KMETA_CHECKED enum kmeta_status connection_open(struct connection **connection,
                                                struct dial_target target,
                                                const struct client_settings *settings,
                                                const struct call_limits *limits,
                                                struct kmeta_finding *why);
void connection_close(struct connection *c);

/* True if the server was reached at a loopback address. */
bool connection_is_local(const struct connection *c);

void connection_set_limits(struct connection *c, const struct call_limits *limits);
enum request_kind connection_last_request(const struct connection *c);

/* Begins a request and returns the buffer for its body. connection_call() sends it. */
struct kmeta_buffer *connection_begin(struct connection *c, enum request_kind kind,
                                      int16_t version);

/*
 * Sends the request and waits for the response, up to "extra" milliseconds longer than the limits.
 * "answer" reads the body of the response, and is valid until the next call. FAILED: close the
 * connection.
 */
KMETA_CHECKED enum kmeta_status connection_call(struct connection *c, int64_t extra,
                                                struct wire *answer, struct kmeta_finding *why);

/* Overwrites the memory of request and response after a login. */
void connection_forget(struct connection *c);

/* Asks the server which versions of each request it supports. */
KMETA_CHECKED enum kmeta_status connection_ask_versions(struct connection *c,
                                                        struct kmeta_finding *why);

/* The newest version of a request that both sides know; -1: there is none. */
int16_t connection_version(const struct connection *c, enum request_kind kind);

/* Reports that a response cannot be decoded. Close the connection then. */
enum kmeta_status connection_bad_response(const struct connection *c, const struct wire *answer,
                                          struct kmeta_finding *why);

/* The principal that the server knows the client by: "User:alice". */
const char *connection_principal(const struct connection *c);
void connection_set_principal(struct connection *c, const char *name);

/* When to log in again, in milliseconds of clock_steady(); 0: never. */
int64_t connection_expires(const struct connection *c);
void connection_set_lifetime(struct connection *c, int64_t milliseconds);

#endif
