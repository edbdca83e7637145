/* SPDX-License-Identifier: Apache-2.0 */
/* store.h: the keys and certificates of a store, and the key that a server wants. */
#ifndef KMETA_NET_STORE_H
#define KMETA_NET_STORE_H

#include <openssl/ssl.h>

#include "kmeta/base.h"

enum { STORE_KEYS = 64 };

/* Set the first members and the rest to zero, read a file into it, and release it. */
struct store {
	const char *name;                    /* for findings */
	const char *password, *key_password; /* NULL: none */
	bool wants_keys;

	STACK_OF(X509) * certificates;
	struct store_key {
		EVP_PKEY *key;
		uint32_t alias; /* Java's hashCode() of it */
	} keys[STORE_KEYS];
	size_t keys_count;
};

/* Fills in a finding about the store, with OpenSSL's reason if it has one. */
enum kmeta_status store_refuse(const struct store *s, struct kmeta_finding *why, const char *what);

/* Both own their argument from now on. NULL: it could not be read. */
KMETA_CHECKED enum kmeta_status store_add_certificate(struct store *s, X509 *certificate,
                                                      struct kmeta_finding *why);
KMETA_CHECKED enum kmeta_status store_add_key(struct store *s, EVP_PKEY *key,
                                              struct kmeta_bytes alias, struct kmeta_finding *why);

/* True if the store has a key together with its certificate. */
bool store_has_identity(const struct store *s);

/*
 * Answers a server that asks for a certificate, with a key from one of the issuers that it names. If
 * there is none, "insists" takes another, so that the server says what is wrong. False: OpenSSL refuses.
 */
bool store_present(const struct store *s, SSL *ssl, bool insists);

void store_release(struct store *s);

#endif
