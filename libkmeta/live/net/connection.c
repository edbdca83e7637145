/* SPDX-License-Identifier: Apache-2.0 */
/* connection.c: sends requests to one server and receives complete responses. */
#include "live/net/connection.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "core/base/finding.h"
#include "core/base/port.h"
#include "live/net/tls.h"

struct connection {
	int fd;
	struct tls *tls; /* NULL: plaintext */
	struct call_limits limits;
	struct server_versions versions;
	char principal[1024];
	int64_t expires;

	enum request_kind kind; /* of the current request */
	int32_t correlation;
	struct kmeta_buffer request;
	uint8_t *response;
	size_t response_room;
	bool has_answered;
};

/* ---- opening and closing ---- */

void connection_set_principal(struct connection *c, const char *name)
{
	snprintf(c->principal, sizeof(c->principal), "User:%s", name);
}

const char *connection_principal(const struct connection *c)
{
	return c->principal;
}

bool connection_is_local(const struct connection *c)
{
	return dial_is_local(c->fd);
}

void connection_set_limits(struct connection *c, const struct call_limits *limits)
{
	c->limits = *limits;
}

enum request_kind connection_last_request(const struct connection *c)
{
	return c->kind;
}

void connection_set_lifetime(struct connection *c, int64_t milliseconds)
{
	/* Log in again in good time: after that, the server closes the connection on a request. */
	if (milliseconds > 0 && milliseconds < INT64_MAX / 16)
		c->expires = clock_steady() + milliseconds * 4 / 5;
}

int64_t connection_expires(const struct connection *c)
{
	return c->expires;
}

static enum kmeta_status connection_encrypt(struct connection *c, const char *host,
                                            const struct client_settings *settings,
                                            const struct waiting *w, struct kmeta_finding *why)
{
	char subject[1000];
	const enum kmeta_status status = tls_open(&c->tls, c->fd, host, settings, w, why);

	if (status != KMETA_OK)
		return status;
	tls_subject(c->tls, subject, sizeof(subject));
	if (*subject)
		connection_set_principal(c, subject);
	return KMETA_OK;
}

enum kmeta_status connection_open(struct connection **result, struct dial_target target,
                                  const struct client_settings *settings,
                                  const struct call_limits *limits, struct kmeta_finding *why)
{
	const struct waiting w = { .deadline = clock_steady() + limits->timeout,
		                   .stop = limits->stop };
	struct connection *c = calloc(1, sizeof(*c));
	enum kmeta_status status;

	if (!c)
		return finding_memory(why);
	c->limits = *limits;
	c->fd = -1;
	connection_set_principal(c, "ANONYMOUS");
	status = dial(target, &w, &c->fd, why);
	if (status == KMETA_OK && settings->uses_tls)
		status = connection_encrypt(c, target.host, settings, &w, why);
	if (status == KMETA_OK)
		*result = c;
	else
		connection_close(c);
	return status;
}

void connection_forget(struct connection *c)
{
	if (c->request.at)
		explicit_bzero(c->request.at, c->request.capacity);
	if (c->response)
		explicit_bzero(c->response, c->response_room);
}

void connection_close(struct connection *c)
{
	if (!c)
		return;
	tls_close(c->tls);
	close_if_open(c->fd);
	kmeta_buffer_release(&c->request);
	free(c->response);
	free(c);
}

/* ---- bytes ---- */

static ssize_t transfer_some(const struct connection *c, short direction, void *at, size_t size,
                             short *events)
{
	ssize_t n;

	if (c->tls)
		return direction == POLLIN ? tls_read(c->tls, at, size, events)
		                           : tls_write(c->tls, at, size, events);
	do
		n = direction == POLLIN ? recv(c->fd, at, size, 0)
		                        : send(c->fd, at, size, MSG_NOSIGNAL);
	while (n < 0 && errno == EINTR);
	*events = n < 0 && errno == EAGAIN ? direction : 0;
	return n;
}

/* Fills in why a read or write failed. */
static enum kmeta_status transfer_failed(const struct connection *c, ssize_t n,
                                         struct kmeta_finding *why)
{
	if (c->tls && (n < 0 || !c->has_answered))
		return tls_failure(c->has_answered ? NULL : c->tls, why);
	if (n < 0 && errno != ECONNRESET && errno != EPIPE)
		return finding_set(why, KMETA_CANNOT_CONNECT, "connection lost: %s",
		                   strerror(errno));
	if (c->has_answered)
		return finding_set(why, KMETA_CANNOT_CONNECT, "the server closed the connection");
	return finding_set(why, KMETA_CANNOT_CONNECT,
	                   "the server closed the connection without a response (the listener "
	                   "may require TLS or SASL: check security.protocol)");
}

/* Receives (POLLIN) or sends (POLLOUT) all the bytes, and waits for the socket as needed. */
static enum kmeta_status transfer_all(struct connection *c, short direction, void *at, size_t size,
                                      const struct waiting *w, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	for (size_t done = 0; done < size && status == KMETA_OK;) {
		short events = 0;
		const ssize_t n =
			transfer_some(c, direction, (char *)at + done, size - done, &events);

		if (n > 0)
			done += (size_t)n;
		else
			status = events ? waiting_for(w, c->fd, events, why)
			                : transfer_failed(c, n, why);
	}
	return status;
}

/* ---- requests and responses ---- */

struct kmeta_buffer *connection_begin(struct connection *c, enum request_kind kind, int16_t version)
{
	c->kind = kind;
	c->correlation++;
	request_begin(&c->request, kind, version, c->correlation);
	return &c->request;
}

enum kmeta_status connection_bad_response(const struct connection *c, const struct wire *answer,
                                          struct kmeta_finding *why)
{
	return finding_set(why, KMETA_BAD_RESPONSE, "cannot parse the %s response: %s",
	                   request_forms[c->kind].name,
	                   answer->fault ? answer->fault : "response does not match the request");
}

/* Explains an impossible response size. A TLS alert or a response of HTTP looks like one. */
static enum kmeta_status bad_size(const uint8_t first[4], struct kmeta_finding *why)
{
	enum { TLS_ALERT = 0x15 };

	if (first[0] == TLS_ALERT && first[1] == 3)
		return finding_set(why, KMETA_CANNOT_CONNECT,
		                   "the listener uses TLS: set security.protocol=SSL or SASL_SSL");
	return finding_set(why, KMETA_BAD_RESPONSE,
	                   "invalid response size of %d bytes: this is not a Kafka listener, or "
	                   "it requires TLS",
	                   (int)(int32_t)wire_get32(first));
}

/* The buffer grows only with the bytes received, since the length may be wrong. */
static enum kmeta_status receive_body(struct connection *c, size_t size, const struct waiting *w,
                                      struct kmeta_finding *why)
{
	enum { STEP = 1 << 20 };
	size_t done = 0;

	while (done < size) {
		const size_t step = size - done < STEP ? size - done : STEP;
		enum kmeta_status status;

		if (c->response_room < done + step) {
			uint8_t *more = realloc(c->response, done + step);

			if (!more)
				return finding_memory(why);
			c->response = more;
			c->response_room = done + step;
		}
		status = transfer_all(c, POLLIN, c->response + done, step, w, why);
		if (status != KMETA_OK)
			return status;
		done += step;
	}
	return KMETA_OK;
}

static enum kmeta_status receive_response(struct connection *c, const struct waiting *w,
                                          size_t *size, struct kmeta_finding *why)
{
	const size_t limit = c->kind == REQUEST_FETCH || c->kind == REQUEST_SNAPSHOT
	                             ? (size_t)RESPONSE_LIMIT
	                             : (size_t)SMALL_RESPONSE_LIMIT;
	enum { SMALLEST = 4 };
	uint8_t first[4];
	enum kmeta_status status = transfer_all(c, POLLIN, first, sizeof(first), w, why);

	if (status != KMETA_OK)
		return status;
	*size = wire_get32(first);
	if (*size < SMALLEST || *size > limit)
		return bad_size(first, why);
	return receive_body(c, *size, w, why);
}

enum kmeta_status connection_call(struct connection *c, int64_t extra, struct wire *answer,
                                  struct kmeta_finding *why)
{
	const struct waiting w = { .deadline = clock_steady() + c->limits.timeout + extra,
		                   .stop = c->limits.stop };
	enum kmeta_status status;
	size_t size;

	request_end(&c->request);
	if (c->request.failed)
		return finding_memory(why);
	status = transfer_all(c, POLLOUT, c->request.at, c->request.size, &w, why);
	if (status == KMETA_OK)
		status = receive_response(c, &w, &size, why);
	if (status != KMETA_OK)
		return status;
	*answer = wire_over(c->response, size);
	if (wire_int32(answer) != c->correlation)
		return finding_set(why, KMETA_BAD_RESPONSE,
		                   "correlation ID mismatch: the response is for a different "
		                   "request");
	if (request_forms[c->kind].flexible_answer)
		packet_skip_tags(answer);
	if (answer->fault)
		return connection_bad_response(c, answer, why);
	c->has_answered = true;
	return KMETA_OK;
}

enum kmeta_status connection_ask_versions(struct connection *c, struct kmeta_finding *why)
{
	struct kmeta_buffer *body = connection_begin(c, REQUEST_API_VERSIONS, 3);
	enum kmeta_status status;
	struct wire answer;
	int16_t error;

	request_put_api_versions(body);
	status = connection_call(c, 0, &answer, why);
	if (status != KMETA_OK)
		return status;
	response_versions(&answer, &c->versions, &error);
	if (answer.fault)
		return connection_bad_response(c, &answer, why);
	if (error)
		return finding_set(why, KMETA_BAD_RESPONSE, "ApiVersions request failed: error %d",
		                   error);
	/* If the server closes the connection on the next request, it may want a login. */
	c->has_answered = false;
	return KMETA_OK;
}

int16_t connection_version(const struct connection *c, enum request_kind kind)
{
	const struct request_form *form = &request_forms[kind];
	const struct version_range *theirs = &c->versions.of[kind];
	const int16_t version = theirs->highest < form->newest ? theirs->highest : form->newest;

	return version >= form->oldest && version >= theirs->lowest ? version : -1;
}
