/* SPDX-License-Identifier: Apache-2.0 */
/* tls.c: TLS 1.2 and 1.3 over a socket that never blocks, with OpenSSL. */
#include "live/net/tls.h"

#include "core/base/finding.h"

#ifdef KMETA_WITH_TLS

#include <arpa/inet.h>
#include <errno.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "live/net/principal.h"
#include "live/net/stores.h"

struct tls {
	SSL_CTX *context;
	BIO_METHOD *method;
	SSL *ssl;
	struct store keys; /* until the handshake has ended */
	bool uses_login;
};

/* ---- the socket: OpenSSL's own write would raise SIGPIPE ---- */

static int descriptor_of(BIO *bio)
{
	return (int)(intptr_t)BIO_get_data(bio);
}

static int socket_read(BIO *bio, char *at, int size)
{
	ssize_t n;

	BIO_clear_retry_flags(bio);
	do
		n = recv(descriptor_of(bio), at, (size_t)size, 0);
	while (n < 0 && errno == EINTR);
	if (n < 0 && errno == EAGAIN)
		BIO_set_retry_read(bio);
	return (int)n;
}

static int socket_write(BIO *bio, const char *at, int size)
{
	ssize_t n;

	BIO_clear_retry_flags(bio);
	do
		n = send(descriptor_of(bio), at, (size_t)size, MSG_NOSIGNAL);
	while (n < 0 && errno == EINTR);
	if (n < 0 && errno == EAGAIN)
		BIO_set_retry_write(bio);
	return (int)n;
}

static long socket_control(BIO *bio, int command, long number, void *pointer)
{
	(void)bio, (void)number, (void)pointer;
	return command == BIO_CTRL_FLUSH;
}

static BIO *socket_bio(struct tls *tls, int fd)
{
	BIO *bio;

	tls->method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "kmeta");
	if (!tls->method || !BIO_meth_set_read(tls->method, socket_read) ||
	    !BIO_meth_set_write(tls->method, socket_write) ||
	    !BIO_meth_set_ctrl(tls->method, socket_control))
		return NULL;
	bio = BIO_new(tls->method);
	if (bio) {
		BIO_set_data(bio, (void *)(intptr_t)fd);
		BIO_set_init(bio, 1);
	}
	return bio;
}

/* ---- failures ---- */

/* True for the alerts that a server sends if it refuses or misses a certificate. */
static bool is_certificate_alert(unsigned long error)
{
	switch (ERR_GET_REASON(error)) {
	case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
	case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
	case SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED:
	case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
	case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
	case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
		return ERR_GET_LIB(error) == ERR_LIB_SSL;
	}
	return false;
}

static enum kmeta_status certificate_refused(struct kmeta_finding *why, const char *reason)
{
	return finding_set(why, KMETA_ACCESS_REFUSED,
	                   "the server rejected the client certificate: %s",
	                   reason ? reason : "no reason given");
}

enum kmeta_status tls_failure(const struct tls *fresh, struct kmeta_finding *why)
{
	const unsigned long error = ERR_peek_last_error();
	const char *reason = error ? ERR_reason_error_string(error) : NULL;

	ERR_clear_error();
	/* In TLS 1.3 the server checks the client's certificate after the handshake. */
	if (error && is_certificate_alert(error))
		return certificate_refused(why, reason);
	/*
	 * The connection may have been closed before the alert about the certificate could be read.
	 */
	if (!reason && fresh)
		return finding_set(
			why, KMETA_CANNOT_CONNECT,
			"TLS: the connection was closed after the handshake; the server may "
			"require %sSASL (security.protocol)",
			SSL_get_certificate(fresh->ssl)
				? ""
				: "a client certificate (ssl.keystore.location) or ");
	return finding_set(why, KMETA_CANNOT_CONNECT, "TLS: %s",
	                   reason ? reason : "the connection was closed");
}

static enum kmeta_status handshake_failure(const struct tls *tls, const char *host,
                                           struct kmeta_finding *why)
{
	const unsigned long error = ERR_peek_last_error();
	const long verified = SSL_get_verify_result(tls->ssl);
	const char *reason = error ? ERR_reason_error_string(error) : NULL;
	const char *first = ERR_reason_error_string(ERR_peek_error());

	ERR_clear_error();
	if (ERR_GET_LIB(error) == ERR_LIB_SSL && ERR_GET_REASON(error) == SSL_R_CALLBACK_FAILED)
		return finding_set(why, KMETA_BAD_ARGUMENT, "OpenSSL rejected the client key: %s",
		                   first ? first : "no reason given");
	if (verified != X509_V_OK)
		return finding_set(why, KMETA_ACCESS_REFUSED,
		                   "cannot verify the server certificate for %.100s: %s%s", host,
		                   X509_verify_cert_error_string(verified),
		                   verified == X509_V_ERR_HOSTNAME_MISMATCH ||
		                                   verified == X509_V_ERR_IP_ADDRESS_MISMATCH
		                           ? " (set ssl.endpoint.identification.algorithm to an "
		                             "empty value to skip hostname verification)"
		                           : "");
	if (error && is_certificate_alert(error))
		return certificate_refused(why, reason);
	return finding_set(why, KMETA_CANNOT_CONNECT,
	                   "TLS handshake failed: %s (the listener may not use TLS: try "
	                   "security.protocol=PLAINTEXT or SASL_PLAINTEXT)",
	                   reason ? reason : "the connection was closed");
}

/* ---- opening ---- */

/* A server of Java ends the handshake if SNI has anything but a regular name of DNS. */
static bool is_server_name(const char *name)
{
	for (;; name++) {
		const size_t size = strspn(
			name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-");

		if (!size || size > 63 || name[0] == '-' || name[size - 1] == '-')
			return false;
		name += size;
		if (*name != '.')
			return !*name;
	}
}

/* Says which server is wanted, and which name its certificate must have. */
static bool name_the_server(SSL *ssl, const char *host, bool any_name)
{
	unsigned char address[16];
	char name[256];
	/* Neither the zone of an address nor a final dot is part of a certificate. */
	int size = (int)strcspn(host, "%");

	size -= size > 1 && host[size - 1] == '.';
	snprintf(name, sizeof(name), "%.*s", size, host);
	if (inet_pton(AF_INET, name, address) == 1 || inet_pton(AF_INET6, name, address) == 1)
		return any_name || X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), name) == 1;
	if (is_server_name(name) && !SSL_set_tlsext_host_name(ssl, name))
		return false;
	return any_name ||
	       (*name && X509_VERIFY_PARAM_set1_host(SSL_get0_param(ssl), name, 0) == 1);
}

static int present_key(SSL *ssl, void *context)
{
	const struct tls *tls = context;

	return store_present(&tls->keys, ssl, !tls->uses_login);
}

static enum kmeta_status prepare(struct tls *tls, int fd, const char *host,
                                 const struct client_settings *settings, struct kmeta_finding *why)
{
	enum kmeta_status status;
	BIO *bio;

	ERR_clear_error();
	tls->context = SSL_CTX_new(TLS_client_method());
	if (!tls->context || !SSL_CTX_set_min_proto_version(tls->context, TLS1_2_VERSION))
		return tls_failure(NULL, why);
	SSL_CTX_set_verify(tls->context, SSL_VERIFY_PEER, NULL);
	SSL_CTX_set_mode(tls->context,
	                 SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
	status = stores_load_trust(tls->context, settings, why);
	if (status == KMETA_OK)
		status = stores_load_keys(&tls->keys, settings, why);
	if (status != KMETA_OK)
		return status;
	tls->ssl = SSL_new(tls->context);
	bio = tls->ssl ? socket_bio(tls, fd) : NULL;
	if (!bio)
		return finding_memory(why);
	SSL_set_bio(tls->ssl, bio, bio);
	tls->uses_login = settings->uses_login;
	SSL_set_cert_cb(tls->ssl, present_key, tls);
	ERR_clear_error();
	return name_the_server(tls->ssl, host, settings->any_name) ? KMETA_OK
	                                                           : tls_failure(NULL, why);
}

static short events_wanted(int error)
{
	return error == SSL_ERROR_WANT_READ ? POLLIN : error == SSL_ERROR_WANT_WRITE ? POLLOUT : 0;
}

static enum kmeta_status shake_hands(struct tls *tls, int fd, const char *host,
                                     const struct waiting *w, struct kmeta_finding *why)
{
	for (;;) {
		const int n = SSL_connect(tls->ssl);
		short events;
		enum kmeta_status status;

		if (n == 1)
			return KMETA_OK;
		events = events_wanted(SSL_get_error(tls->ssl, n));
		if (!events)
			return handshake_failure(tls, host, why);
		status = waiting_for(w, fd, events, why);
		if (status != KMETA_OK)
			return status;
	}
}

enum kmeta_status tls_open(struct tls **result, int fd, const char *host,
                           const struct client_settings *settings, const struct waiting *w,
                           struct kmeta_finding *why)
{
	struct tls *tls = calloc(1, sizeof(*tls));
	enum kmeta_status status =
		tls ? prepare(tls, fd, host, settings, why) : finding_memory(why);

	if (status == KMETA_OK)
		status = shake_hands(tls, fd, host, w, why);
	if (tls)
		store_release(&tls->keys);
	if (status == KMETA_OK)
		*result = tls;
	else
		tls_close(tls);
	return status;
}

/* ---- reading and writing ---- */

static ssize_t result_of(struct tls *tls, int n, short *events)
{
	const int error = n > 0 ? SSL_ERROR_NONE : SSL_get_error(tls->ssl, n);

	if (error == SSL_ERROR_NONE)
		return n;
	if (error == SSL_ERROR_ZERO_RETURN)
		return 0;
	*events = events_wanted(error);
	errno = *events ? EAGAIN : EIO;
	return -1;
}

static int bounded(size_t size)
{
	enum { MOST = 1 << 20 };

	return size > MOST ? MOST : (int)size;
}

ssize_t tls_read(struct tls *tls, void *at, size_t size, short *events)
{
	ERR_clear_error();
	return result_of(tls, SSL_read(tls->ssl, at, bounded(size)), events);
}

ssize_t tls_write(struct tls *tls, const void *at, size_t size, short *events)
{
	ERR_clear_error();
	return result_of(tls, SSL_write(tls->ssl, at, bounded(size)), events);
}

void tls_subject(const struct tls *tls, char *text, size_t size)
{
	X509 *own = SSL_get_certificate(tls->ssl);
	struct kmeta_buffer out = { 0 };

	if (own)
		principal_put(&out, X509_get_subject_name(own));
	snprintf(text, size, "%.*s", (int)out.size, out.at ? out.at : "");
	kmeta_buffer_release(&out);
}

void tls_close(struct tls *tls)
{
	if (!tls)
		return;
	SSL_free(tls->ssl);
	BIO_meth_free(tls->method);
	SSL_CTX_free(tls->context);
	free(tls);
}

#else

enum kmeta_status tls_open(struct tls **tls, int fd, const char *host,
                           const struct client_settings *settings, const struct waiting *w,
                           struct kmeta_finding *why)
{
	(void)tls, (void)fd, (void)host, (void)settings, (void)w;
	return finding_set(why, KMETA_BAD_ARGUMENT,
	                   "TLS requires OpenSSL, which this build does not include");
}

ssize_t tls_read(struct tls *tls, void *at, size_t size, short *events)
{
	(void)tls, (void)at, (void)size, (void)events;
	return 0;
}

ssize_t tls_write(struct tls *tls, const void *at, size_t size, short *events)
{
	(void)tls, (void)at, (void)size, (void)events;
	return 0;
}

enum kmeta_status tls_failure(const struct tls *fresh, struct kmeta_finding *why)
{
	(void)fresh;
	return finding_set(why, KMETA_CANNOT_CONNECT, "this build does not support TLS");
}

void tls_subject(const struct tls *tls, char *text, size_t size)
{
	(void)tls, (void)size;
	*text = '\0';
}

void tls_close(struct tls *tls)
{
	(void)tls;
}

#endif
