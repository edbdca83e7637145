/* SPDX-License-Identifier: Apache-2.0 */
/* store.c: the keys and certificates of a store, and the key that a server wants. */
#ifdef KMETA_WITH_TLS

#include "live/net/store.h"

#include <ctype.h>
#include <limits.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include "core/base/finding.h"

/* Java accepts no longer chain. */
enum { STORE_CHAIN = 10 };

enum kmeta_status store_refuse(const struct store *s, struct kmeta_finding *why, const char *what)
{
	const unsigned long error = ERR_peek_last_error();
	const char *reason = error ? ERR_reason_error_string(error) : NULL;

	finding_set(why, KMETA_BAD_ARGUMENT, "%s%s%s", what, reason ? ": " : "",
	            reason ? reason : "");
	why->file = s->name;
	ERR_clear_error();
	return KMETA_FAILED;
}

enum kmeta_status store_add_certificate(struct store *s, X509 *certificate,
                                        struct kmeta_finding *why)
{
	if (!certificate)
		return store_refuse(s, why, "cannot read a certificate");
	if (!s->certificates)
		s->certificates = sk_X509_new_null();
	if (s->certificates && sk_X509_push(s->certificates, certificate) > 0)
		return KMETA_OK;
	X509_free(certificate);
	return finding_memory(why);
}

enum kmeta_status store_add_key(struct store *s, EVP_PKEY *key, struct kmeta_bytes alias,
                                struct kmeta_finding *why)
{
	uint32_t hash = 0;

	if (!key)
		return store_refuse(
			s, why,
			s->key_password
				? "cannot read the private key with ssl.key.password"
				: "cannot read the private key (set ssl.key.password if it is "
				  "encrypted)");
	if (s->keys_count == STORE_KEYS) {
		EVP_PKEY_free(key);
		return store_refuse(s, why, "too many keys");
	}
	for (size_t i = 0; i < alias.size; i++)
		hash = hash * 31 + (uint32_t)tolower(alias.data[i]);
	s->keys[s->keys_count++] = (struct store_key){ key, hash };
	return KMETA_OK;
}

void store_release(struct store *s)
{
	for (size_t i = 0; i < s->keys_count; i++)
		EVP_PKEY_free(s->keys[i].key);
	sk_X509_pop_free(s->certificates, X509_free);
	*s = (struct store){ 0 };
}

/* ---- choosing a key ---- */

/* Returns the place of the first certificate of a key; -1: there is none. */
static int certificate_of(const struct store *s, const EVP_PKEY *key)
{
	int found = -1;

	ERR_set_mark();
	for (int i = 0; found < 0 && i < sk_X509_num(s->certificates); i++)
		if (X509_check_private_key(sk_X509_value(s->certificates, i), key) == 1)
			found = i;
	ERR_pop_to_mark();
	return found;
}

/* Searches from the certificate on, since stores have its issuer right after it. -1: there is none. */
static int issuer_of(const struct store *s, int place)
{
	const int count = sk_X509_num(s->certificates);
	X509 *subject = sk_X509_value(s->certificates, place);

	for (int i = 0; i < count; i++)
		if (X509_check_issued(sk_X509_value(s->certificates, (place + i) % count),
		                      subject) == X509_V_OK)
			return i ? (place + i) % count : -1;
	return -1;
}

static size_t chain_of(const struct store *s, const EVP_PKEY *key, X509 *chain[STORE_CHAIN])
{
	size_t count = 0;

	for (int at = certificate_of(s, key); at >= 0 && count < STORE_CHAIN; at = issuer_of(s, at))
		chain[count++] = sk_X509_value(s->certificates, at);
	return count;
}

bool store_has_identity(const struct store *s)
{
	for (size_t i = 0; i < s->keys_count; i++)
		if (certificate_of(s, s->keys[i].key) >= 0)
			return true;
	return false;
}

static bool has_named_issuer(const SSL *ssl, X509 *const *chain, size_t count)
{
	const STACK_OF(X509_NAME) *issuers = SSL_get0_peer_CA_list(ssl);

	for (int i = 0; i < sk_X509_NAME_num(issuers); i++)
		for (size_t k = 0; k < count; k++)
			if (!X509_NAME_cmp(sk_X509_NAME_value(issuers, i),
			                   X509_get_issuer_name(chain[k])))
				return true;
	return sk_X509_NAME_num(issuers) <= 0;
}

/*
 * The key with the lowest rank is the one that Java's SunX509 takes, which gives the same principal:
 * elliptic curves before RSA, then in the order of a HashMap of the aliases.
 */
static unsigned rank_of_key(const struct store *s, const struct store_key *key, const SSL *ssl,
                            bool insists)
{
	enum { BUCKETS = 16 };
	X509 *chain[STORE_CHAIN];
	const size_t count = chain_of(s, key->key, chain);
	const bool is_named = has_named_issuer(ssl, chain, count);
	const unsigned group = (is_named ? 0u : 2u) + (EVP_PKEY_base_id(key->key) == EVP_PKEY_RSA);

	return count && (is_named || insists)
	               ? group * BUCKETS + (key->alias ^ key->alias >> 16) % BUCKETS
	               : UINT_MAX;
}

bool store_present(const struct store *s, SSL *ssl, bool insists)
{
	X509 *chain[STORE_CHAIN];
	EVP_PKEY *best = NULL;
	unsigned lowest = UINT_MAX;
	size_t count;
	bool done;

	for (size_t i = 0; i < s->keys_count; i++) {
		const unsigned rank = rank_of_key(s, &s->keys[i], ssl, insists);

		best = rank < lowest ? s->keys[i].key : best;
		lowest = rank < lowest ? rank : lowest;
	}
	count = best ? chain_of(s, best, chain) : 0;
	done = !count ||
	       (SSL_use_certificate(ssl, chain[0]) == 1 && SSL_use_PrivateKey(ssl, best) == 1);
	for (size_t i = 1; done && i < count; i++)
		done = SSL_add1_chain_cert(ssl, chain[i]) == 1;
	return done;
}

#else

typedef int store_is_left_out; /* ISO C forbids an empty file */

#endif
