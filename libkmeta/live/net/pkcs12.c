/* SPDX-License-Identifier: Apache-2.0 */
/* pkcs12.c: reads PKCS12 stores and encrypted keys, also with the ciphers of older tools. */
#ifdef KMETA_WITH_TLS

#include "live/net/pkcs12.h"

#include <nettle/arcfour.h>
#include <nettle/arctwo.h>
#include <nettle/memxor.h>
#include <openssl/err.h>
#include <openssl/pkcs12.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "live/net/jks.h"

/* Java's limit. */
enum { MOST_ITERATIONS = 5000000 };

/* ---- ciphers ---- */

/* OpenSSL 3 has these only in a module that it loads on request, which a static program cannot do. */
static const struct old_cipher {
	int nid, key_size;
	bool is_rc2; /* or else RC4 */
} old_ciphers[] = {
	{ NID_pbe_WithSHA1And40BitRC2_CBC, 5, true },
	{ NID_pbe_WithSHA1And128BitRC2_CBC, 16, true },
	{ NID_pbe_WithSHA1And40BitRC4, 5, false },
	{ NID_pbe_WithSHA1And128BitRC4, 16, false },
};

static const struct old_cipher *old_cipher_of(const X509_ALGOR *algorithm)
{
	for (size_t i = 0; i < sizeof(old_ciphers) / sizeof(old_ciphers[0]); i++)
		if (old_ciphers[i].nid == OBJ_obj2nid(algorithm->algorithm))
			return &old_ciphers[i];
	return NULL;
}

static bool derive_secret(const X509_ALGOR *algorithm, const char *password, int id, int size,
                          uint8_t *to)
{
	PBEPARAM *p = ASN1_TYPE_unpack_sequence(ASN1_ITEM_rptr(PBEPARAM), algorithm->parameter);
	const long iterations = p ? ASN1_INTEGER_get(p->iter) : 0;
	const bool done =
		iterations > 0 && iterations <= MOST_ITERATIONS &&
		PKCS12_key_gen_utf8(password, -1, (uint8_t *)ASN1_STRING_get0_data(p->salt),
	                            ASN1_STRING_length(p->salt), id, (int)iterations, size, to,
	                            EVP_sha1()) == 1;

	PBEPARAM_free(p);
	return done;
}

/* Leaves the padding, since the content has its own length. 0: failed. */
static size_t decrypt_old(const struct old_cipher *cipher, const X509_ALGOR *algorithm,
                          const char *password, struct kmeta_bytes data, uint8_t *to)
{
	struct {
		uint8_t key[16], vector[ARCTWO_BLOCK_SIZE];
		struct arctwo_ctx rc2;
		struct arcfour_ctx rc4;
	} s;
	const bool can =
		data.size && (!cipher->is_rc2 || data.size % ARCTWO_BLOCK_SIZE == 0) &&
		derive_secret(algorithm, password, PKCS12_KEY_ID, cipher->key_size, s.key) &&
		derive_secret(algorithm, password, PKCS12_IV_ID, sizeof(s.vector), s.vector);

	if (can && cipher->is_rc2) {
		arctwo_set_key(&s.rc2, (size_t)cipher->key_size, s.key);
		arctwo_decrypt(&s.rc2, data.size, to, data.data);
		/* CBC: each block was mixed with the encrypted one before it. */
		memxor(to, s.vector, ARCTWO_BLOCK_SIZE);
		memxor(to + ARCTWO_BLOCK_SIZE, data.data, data.size - ARCTWO_BLOCK_SIZE);
	} else if (can) {
		arcfour_set_key(&s.rc4, (size_t)cipher->key_size, s.key);
		arcfour_crypt(&s.rc4, data.size, to, data.data);
	}
	explicit_bzero(&s, sizeof(s));
	return can ? data.size : 0;
}

static bool is_cipher_of_jks(const X509_ALGOR *algorithm)
{
	char id[32] = "";

	OBJ_obj2txt(id, sizeof(id), algorithm->algorithm, 1);
	return !strcmp(id, "1.3.6.1.4.1.42.2.17.1.1");
}

/* Returns the decrypted value, or NULL. */
static void *decrypt_item(const X509_ALGOR *algorithm, const ASN1_OCTET_STRING *sealed,
                          const char *password, const ASN1_ITEM *type)
{
	const struct kmeta_bytes data = { ASN1_STRING_get0_data(sealed),
		                          (size_t)ASN1_STRING_length(sealed) };
	const struct old_cipher *old = old_cipher_of(algorithm);
	const uint8_t *at;
	uint8_t *plain;
	size_t size;
	void *item;

	if (!old && !is_cipher_of_jks(algorithm))
		return PKCS12_item_decrypt_d2i(algorithm, type, password, -1, sealed, 1);
	at = plain = OPENSSL_malloc(data.size + 1);
	if (!plain)
		return NULL;
	size = old ? decrypt_old(old, algorithm, password, data, plain)
	           : jks_decrypt(data, password ? password : "", plain);
	item = size ? ASN1_item_d2i(NULL, &at, (long)size, type) : NULL;
	OPENSSL_clear_free(plain, data.size);
	return item;
}

/* After a failure: fails with the name of the cipher if that is the cause, and not the password. */
static enum kmeta_status check_cipher(const struct store *s, const X509_ALGOR *algorithm,
                                      struct kmeta_finding *why)
{
	EVP_CIPHER_CTX *cipher = EVP_CIPHER_CTX_new();
	const bool is_known = !cipher || old_cipher_of(algorithm) || is_cipher_of_jks(algorithm) ||
	                      EVP_PBE_CipherInit(algorithm->algorithm, "", 0, algorithm->parameter,
	                                         cipher, 0) == 1;
	char name[80] = "";

	EVP_CIPHER_CTX_free(cipher);
	ERR_clear_error();
	if (is_known)
		return KMETA_OK;
	OBJ_obj2txt(name, sizeof(name), algorithm->algorithm, 0);
	return finding_refuse(
		why, KMETA_BAD_ARGUMENT, s->name,
		"the cipher %s is not supported. Convert a keystore with keytool -importkeystore "
		"-deststoretype PKCS12, or a key with openssl pkcs8 -topk8",
		strcmp(name, "1.3.6.1.4.1.42.2.19.1") != 0 ? name : "used for JCEKS keys");
}

enum kmeta_status pkcs12_add_key(struct store *s, const X509_SIG *sealed, struct kmeta_bytes alias,
                                 struct kmeta_finding *why)
{
	const X509_ALGOR *algorithm;
	const ASN1_OCTET_STRING *data;
	PKCS8_PRIV_KEY_INFO *info;
	EVP_PKEY *key;

	if (!sealed)
		return store_refuse(s, why, "a private key is corrupt");
	X509_SIG_get0(sealed, &algorithm, &data);
	info = decrypt_item(algorithm, data, s->key_password ? s->key_password : s->password,
	                    ASN1_ITEM_rptr(PKCS8_PRIV_KEY_INFO));
	if (!info && check_cipher(s, algorithm, why) != KMETA_OK)
		return KMETA_FAILED;
	key = info ? EVP_PKCS82PKEY(info) : NULL;
	PKCS8_PRIV_KEY_INFO_free(info);
	return store_add_key(s, key, alias, why);
}

/* ---- stores: PKCS12_parse() would return only the first key, and insist on a MAC ---- */

static enum kmeta_status read_key_bag(struct store *s, PKCS12_SAFEBAG *bag,
                                      struct kmeta_finding *why)
{
	char *name = PKCS12_get_friendlyname(bag);
	const struct kmeta_bytes alias = bytes_of(name ? name : "");
	const PKCS8_PRIV_KEY_INFO *plain = PKCS12_SAFEBAG_get0_p8inf(bag);
	const X509_SIG *sealed = PKCS12_SAFEBAG_get0_pkcs8(bag);
	enum kmeta_status status = plain ? store_add_key(s, EVP_PKCS82PKEY(plain), alias, why)
	                                 : pkcs12_add_key(s, sealed, alias, why);

	/* keytool ignores -keypass for PKCS12, and takes the password of the store. */
	if (status != KMETA_OK && sealed && s->key_password) {
		struct kmeta_finding second; /* the first one names the property */

		s->key_password = NULL;
		status = pkcs12_add_key(s, sealed, alias, &second);
	}
	OPENSSL_free(name);
	return status;
}

static enum kmeta_status read_bag(struct store *s, PKCS12_SAFEBAG *bag, struct kmeta_finding *why)
{
	const int kind = PKCS12_SAFEBAG_get_nid(bag);

	if (kind == NID_certBag && PKCS12_SAFEBAG_get_bag_nid(bag) == NID_x509Certificate)
		return store_add_certificate(s, PKCS12_SAFEBAG_get1_cert(bag), why);
	if (s->wants_keys && (kind == NID_keyBag || kind == NID_pkcs8ShroudedKeyBag))
		return read_key_bag(s, bag, why);
	return KMETA_OK;
}

static enum kmeta_status read_safe(struct store *s, PKCS7 *safe, struct kmeta_finding *why)
{
	const PKCS7_ENC_CONTENT *sealed = PKCS7_type_is_encrypted(safe) && safe->d.encrypted
	                                          ? safe->d.encrypted->enc_data
	                                          : NULL;
	STACK_OF(PKCS12_SAFEBAG) *bags = NULL;
	enum kmeta_status status = KMETA_OK;

	if (sealed && sealed->enc_data)
		bags = decrypt_item(sealed->algorithm, sealed->enc_data, s->password,
		                    ASN1_ITEM_rptr(PKCS12_SAFEBAGS));
	else if (PKCS7_type_is_data(safe) && safe->d.data)
		bags = PKCS12_unpack_p7data(safe);
	if (!bags && sealed && check_cipher(s, sealed->algorithm, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!bags)
		return store_refuse(s, why,
		                    !sealed       ? "part of the keystore is unreadable"
		                    : s->password ? "cannot decrypt with the configured password"
		                                  : "the keystore or truststore is encrypted, "
		                                    "but no password is set");
	for (int i = 0; status == KMETA_OK && i < sk_PKCS12_SAFEBAG_num(bags); i++)
		status = read_bag(s, sk_PKCS12_SAFEBAG_value(bags, i), why);
	sk_PKCS12_SAFEBAG_pop_free(bags, PKCS12_SAFEBAG_free);
	return status;
}

/* Like Java, checks nothing without a password. Tools write an empty password in two ways. */
static bool check_mac(struct store *s, PKCS12 *store)
{
	const bool has_password = s->password != NULL;

	if (!PKCS12_mac_present(store))
		return true;
	if (has_password && *s->password)
		return PKCS12_verify_mac(store, s->password, -1) == 1;
	s->password = PKCS12_verify_mac(store, "", 0) == 1 ? "" : NULL;
	return s->password || !has_password || PKCS12_verify_mac(store, NULL, 0) == 1;
}

enum kmeta_status pkcs12_read(struct store *s, struct kmeta_bytes file, struct kmeta_finding *why)
{
	PKCS12 *store = d2i_PKCS12(NULL, &file.data, (long)file.size);
	STACK_OF(PKCS7) *safes = store ? PKCS12_unpack_authsafes(store) : NULL;
	enum kmeta_status status = KMETA_OK;

	ERR_clear_error();
	if (!safes)
		status = store_refuse(
			s, why,
			"expected PEM, PKCS12 or JKS; other types, such as BCFKS, are not "
			"supported");
	else if (!check_mac(s, store))
		status = store_refuse(s, why, "cannot decrypt with the configured password");
	for (int i = 0; status == KMETA_OK && i < sk_PKCS7_num(safes); i++)
		status = read_safe(s, sk_PKCS7_value(safes, i), why);
	sk_PKCS7_pop_free(safes, PKCS7_free);
	PKCS12_free(store);
	return status;
}

#else

typedef int pkcs12_is_left_out; /* ISO C forbids an empty file */

#endif
