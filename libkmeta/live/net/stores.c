/* SPDX-License-Identifier: Apache-2.0 */
/* stores.c: loads certificates and keys from PEM, JKS and PKCS12 into OpenSSL. */
#ifdef KMETA_WITH_TLS

#include "live/net/stores.h"

#include <ctype.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "live/net/jks.h"
#include "live/net/pkcs12.h"

/* ---- PEM ---- */

/*
 * Restores the line breaks of PEM text, which a property often has in one line. NULL: out of
 * memory.
 */
static char *pem_with_lines(const char *text)
{
	enum { WIDTH = 64 };
	static const char dashes[] = "-----";
	char *out = malloc(strlen(text) * 2 + 16), *to = out;

	while (out && *text) {
		const char *begin = strstr(text, dashes);
		const char *end = begin ? strstr(begin + 5, dashes) : NULL;
		size_t column = 0;

		/* The text up to the next BEGIN or END line. */
		for (const char *at = text; *at && at != begin; at++) {
			if (isspace((unsigned char)*at))
				continue;
			*to++ = *at;
			if (++column % WIDTH == 0)
				*to++ = '\n';
		}
		if (!end)
			break;
		if (to > out && to[-1] != '\n')
			*to++ = '\n';
		memcpy(to, begin, (size_t)(end + 5 - begin));
		to += end + 5 - begin;
		*to++ = '\n';
		text = end + 5;
	}
	if (out)
		*to = '\0';
	return out;
}

static int give_password(char *at, int size, int writing, void *context)
{
	const char *password = context;
	const size_t length = password ? strlen(password) : 0;

	(void)writing;
	if (!password || length > (size_t)size)
		return -1;
	memcpy(at, password, length);
	return (int)length;
}

static void *borrowed(const char *text)
{
	return (void *)(uintptr_t)text;
}

static enum kmeta_status pem_certificates(struct store *s, const char *text,
                                          struct kmeta_finding *why)
{
	BIO *in = BIO_new_mem_buf(text, -1);
	enum kmeta_status status = in ? KMETA_OK : finding_memory(why);
	X509 *certificate;

	while (status == KMETA_OK &&
	       (certificate = PEM_read_bio_X509(in, NULL, give_password, NULL)))
		status = store_add_certificate(s, certificate, why);
	ERR_clear_error();
	BIO_free(in);
	return status;
}

static enum kmeta_status pem_key(struct store *s, const char *text, struct kmeta_finding *why)
{
	BIO *in = BIO_new_mem_buf(text, -1);
	X509_SIG *sealed = NULL;
	enum kmeta_status status;

	if (!in)
		return finding_memory(why);
	if (strstr(text, PEM_STRING_PKCS8)) {
		sealed = PEM_read_bio_PKCS8(in, NULL, give_password, NULL);
		status = pkcs12_add_key(s, sealed, bytes_of(""), why);
	} else {
		status = store_add_key(
			s,
			PEM_read_bio_PrivateKey(in, NULL, give_password, borrowed(s->key_password)),
			bytes_of(""), why);
	}
	X509_SIG_free(sealed);
	BIO_free(in);
	return status;
}

static enum kmeta_status read_pem(struct store *s, const char *keys, const char *certificates,
                                  struct kmeta_finding *why)
{
	const enum kmeta_status status = pem_certificates(s, certificates, why);

	return status == KMETA_OK && s->wants_keys ? pem_key(s, keys, why) : status;
}

static enum kmeta_status read_pem_texts(struct store *s, const char *keys, const char *certificates,
                                        struct kmeta_finding *why)
{
	char *key_lines = pem_with_lines(keys), *lines = pem_with_lines(certificates);
	const enum kmeta_status status =
		lines && key_lines ? read_pem(s, key_lines, lines, why) : finding_memory(why);

	secret_free(key_lines);
	secret_free(lines);
	return status;
}

/* ---- JKS ---- */

static enum kmeta_status check_jks(const struct store *s, struct jks j, struct kmeta_finding *why)
{
	struct jks_item item;
	char what[120];

	while (jks_next(&j, &item))
		continue;
	if (j.wire.fault) {
		snprintf(what, sizeof(what), "cannot read this JKS store: %s", j.wire.fault);
		return store_refuse(s, why, what);
	}
	/* Like Java, checks nothing without a password. */
	if (s->password && !jks_is_sealed(&j, s->password))
		return store_refuse(s, why, "the password is incorrect, or the store was modified");
	return KMETA_OK;
}

static enum kmeta_status read_jks(struct store *s, struct jks j, struct kmeta_finding *why)
{
	enum kmeta_status status = check_jks(s, j, why);
	struct jks_item item;

	for (bool is_own = false; status == KMETA_OK && jks_next(&j, &item);
	     is_own = item.kind == JKS_KEY) {
		/* Java trusts the certificate of a key, but not the rest of its chain. */
		const bool counts = s->wants_keys ? item.kind == JKS_OF_KEY
		                                  : item.kind == JKS_TRUSTED || is_own;

		if (item.kind == JKS_KEY && s->wants_keys) {
			X509_SIG *sealed = d2i_X509_SIG(NULL, &item.der.data, (long)item.der.size);

			status = pkcs12_add_key(s, sealed, item.alias, why);
			X509_SIG_free(sealed);
		} else if (item.kind != JKS_KEY && counts) {
			status = store_add_certificate(
				s, d2i_X509(NULL, &item.der.data, (long)item.der.size), why);
		}
	}
	return status;
}

/* ---- the stores of a client ---- */

/* The content decides, as in Java, which reads PKCS12 under the type JKS too. */
static enum kmeta_status read_store(struct store *s, struct kmeta_finding *why)
{
	char *text;
	struct kmeta_bytes file;
	struct jks jks;
	enum kmeta_status status = secret_read(s->name, &text, &file.size, why);

	if (status != KMETA_OK)
		return status;
	file.data = (const uint8_t *)text;
	if (jks_begin(&jks, file))
		status = read_jks(s, jks, why);
	else if (strstr(text, "-----BEGIN"))
		status = read_pem(s, text, text, why);
	else
		status = pkcs12_read(s, file, why);
	secret_free_bytes(text, file.size);
	return status;
}

/* The OpenSSL of a static program knows only the place of the system that it was built on. */
static bool trust_system(SSL_CTX *context)
{
#ifdef KMETA_STATIC
	static const char *const bundles[] = { "/etc/pki/tls/certs/ca-bundle.crt",
		                               "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
		                               "/etc/ssl/certs/ca-certificates.crt",
		                               "/etc/ssl/ca-bundle.pem" };
	const bool has_place = getenv(X509_get_default_cert_file_env()) ||
	                       getenv(X509_get_default_cert_dir_env()) ||
	                       access(X509_get_default_cert_dir(), F_OK) == 0;

	for (size_t i = 0; !has_place && i < sizeof(bundles) / sizeof(bundles[0]); i++)
		if (access(bundles[i], R_OK) == 0 &&
		    SSL_CTX_load_verify_locations(context, bundles[i], NULL) == 1)
			return true;
#endif
	return SSL_CTX_set_default_verify_paths(context) == 1;
}

enum kmeta_status stores_load_trust(SSL_CTX *context, const struct client_settings *settings,
                                    struct kmeta_finding *why)
{
	const char *pem = settings->truststore_pem;
	struct store s = { .name = pem ? "ssl.truststore.certificates" : settings->truststore,
		           .password = settings->truststore_password };
	X509_STORE *trusted = SSL_CTX_get_cert_store(context);
	enum kmeta_status status;

	if (!s.name)
		return trust_system(context) ? KMETA_OK : finding_memory(why);
	/* Java trusts every certificate of the store, also one that is no root. */
	X509_STORE_set_flags(trusted, X509_V_FLAG_PARTIAL_CHAIN);
	status = pem ? read_pem_texts(&s, "", pem, why) : read_store(&s, why);
	if (status == KMETA_OK && !s.certificates)
		status = store_refuse(&s, why, "no certificate found");
	for (int i = 0; status == KMETA_OK && i < sk_X509_num(s.certificates); i++)
		if (X509_STORE_add_cert(trusted, sk_X509_value(s.certificates, i)) != 1)
			status = store_refuse(&s, why, "cannot add a trusted certificate");
	store_release(&s);
	return status;
}

enum kmeta_status stores_load_keys(struct store *s, const struct client_settings *settings,
                                   struct kmeta_finding *why)
{
	const bool is_inline = settings->key_pem && settings->chain_pem;
	enum kmeta_status status;

	*s = (struct store){ .name = is_inline ? "ssl.keystore.key" : settings->keystore,
		             .password = settings->keystore_password,
		             .key_password = settings->key_password,
		             .wants_keys = true };
	if (!s->name)
		return KMETA_OK;
	status = is_inline ? read_pem_texts(s, settings->key_pem, settings->chain_pem, why)
	                   : read_store(s, why);
	/* With a login the client may need no key, and Java accepts a store without one. */
	if (status == KMETA_OK && !settings->uses_login && !store_has_identity(s))
		status = store_refuse(s, why, "no private key with a matching certificate found");
	return status;
}

#else

typedef int stores_are_left_out; /* ISO C forbids an empty file */

#endif
