/* SPDX-License-Identifier: Apache-2.0 */
/* dial.c: connects to a host and port. */
#include "live/net/dial.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#include "core/base/finding.h"
#include "core/base/port.h"

static enum kmeta_status dial_failed(struct kmeta_finding *why, int error)
{
	finding_set(why, KMETA_CANNOT_CONNECT, "cannot connect: %s", strerror(error));
	why->system_error = error;
	return KMETA_FAILED;
}

/* Waits until a connect() in the background has ended. */
static enum kmeta_status finish_connect(int fd, const struct waiting *w, struct kmeta_finding *why)
{
	enum kmeta_status status = waiting_for(w, fd, POLLOUT, why);
	socklen_t size = sizeof(int);
	int error = 0;

	if (status != KMETA_OK)
		return status;
	if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) < 0)
		error = errno;
	return error ? dial_failed(why, error) : KMETA_OK;
}

static enum kmeta_status dial_one(const struct addrinfo *at, const struct waiting *w, int *result,
                                  struct kmeta_finding *why)
{
	const int fd = port_socket(at->ai_family, at->ai_socktype, at->ai_protocol);
	const int yes = 1;
	enum kmeta_status status = KMETA_OK;

	if (fd < 0)
		return dial_failed(why, errno);
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof(yes));
	setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &yes, sizeof(yes));
	if (connect(fd, at->ai_addr, at->ai_addrlen) < 0)
		status =
			errno == EINPROGRESS ? finish_connect(fd, w, why) : dial_failed(why, errno);
	if (status == KMETA_OK)
		*result = fd;
	else
		close(fd);
	return status;
}

/* Tries each address of a host, for an equal part of the time. */
static enum kmeta_status dial_each(const struct addrinfo *list, const struct waiting *w, int *fd,
                                   struct kmeta_finding *why)
{
	enum kmeta_status status = dial_failed(why, EADDRNOTAVAIL);
	int64_t left = 0;

	for (const struct addrinfo *at = list; at; at = at->ai_next)
		left++;
	for (const struct addrinfo *at = list; at; at = at->ai_next, left--) {
		const int64_t now = clock_steady();
		const struct waiting part = { .deadline = now + (w->deadline - now) / left,
			                      .stop = w->stop };

		status = dial_one(at, &part, fd, why);
		if (status == KMETA_OK || why->code == KMETA_STOPPED)
			break;
	}
	return status;
}

/* An unspecified address leads to this machine too. */
static bool is_loopback(const struct sockaddr *address)
{
	const struct in6_addr *six = &((const struct sockaddr_in6 *)address)->sin6_addr;
	const uint8_t *four = (const uint8_t *)&((const struct sockaddr_in *)address)->sin_addr;

	if (address->sa_family == AF_INET6 && !IN6_IS_ADDR_V4MAPPED(six))
		return IN6_IS_ADDR_LOOPBACK(six) || IN6_IS_ADDR_UNSPECIFIED(six);
	if (address->sa_family == AF_INET6)
		four = six->s6_addr + sizeof(*six) - sizeof(struct in_addr);
	return *four == IN_LOOPBACKNET || !*four;
}

bool dial_is_local(int fd)
{
	struct sockaddr_storage peer = { 0 };
	socklen_t size = sizeof(peer);

	return getpeername(fd, (struct sockaddr *)&peer, &size) == 0 &&
	       is_loopback((struct sockaddr *)&peer);
}

static enum kmeta_status refuse_loopback(const struct addrinfo *list, uint16_t port,
                                         struct kmeta_finding *why)
{
	for (const struct addrinfo *at = list; at; at = at->ai_next)
		if (is_loopback(at->ai_addr))
			return finding_refuse(
				why, KMETA_NOT_A_CONTROLLER, NULL,
				"this loopback address was advertised by a remote host. Forward "
				"port %u from that host (for example: ssh -L %u:localhost:%u "
				"HOST), then connect to localhost:%u",
				port, port, port, port);
	return KMETA_OK;
}

enum kmeta_status dial(struct dial_target target, const struct waiting *w, int *fd,
                       struct kmeta_finding *why)
{
	const struct addrinfo hints = { .ai_family = AF_UNSPEC,
		                        .ai_socktype = SOCK_STREAM,
		                        .ai_flags = AI_NUMERICSERV };
	struct addrinfo *list = NULL;
	enum kmeta_status status;
	char service[8];
	int error;

	snprintf(service, sizeof(service), "%u", target.port);
	error = getaddrinfo(target.host, service, &hints, &list);
	/*
	 * "localhost" always means this host (RFC 6761), even in a small container without
	 * /etc/hosts.
	 */
	if (error && !strcasecmp(target.host, "localhost"))
		error = getaddrinfo(NULL, service, &hints, &list);
	if (error) {
		status = finding_set(why, KMETA_CANNOT_CONNECT, "cannot resolve the host: %s",
		                     gai_strerror(error));
		why->system_error = DIAL_NO_HOST;
		return status;
	}
	status = target.may_be_local ? KMETA_OK : refuse_loopback(list, target.port, why);
	if (status == KMETA_OK)
		status = dial_each(list, w, fd, why);
	freeaddrinfo(list);
	return status;
}
