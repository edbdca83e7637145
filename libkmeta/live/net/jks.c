/* SPDX-License-Identifier: Apache-2.0 */
/* jks.c: reads Java's own key stores, JKS and JCEKS (sun.security.provider.JavaKeyStore). */
#include "live/net/jks.h"

#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/base/port.h"
#include "core/base/sha.h"

static const uint32_t jks_magic = 0xfeedfeed, jceks_magic = 0xcececece;

bool jks_begin(struct jks *j, struct kmeta_bytes file)
{
	uint32_t magic;

	*j = (struct jks){ .wire = wire_over(file.data, file.size) };
	magic = (uint32_t)wire_int32(&j->wire);
	j->version = wire_int32(&j->wire);
	j->entries = (uint32_t)wire_int32(&j->wire);
	if (j->version != 1 && j->version != 2)
		wire_fail(&j->wire, "unknown version");
	return magic == jks_magic || magic == jceks_magic;
}

static struct kmeta_bytes jks_bytes(struct wire *w, size_t size)
{
	const uint8_t *at = wire_take(w, size);

	return (struct kmeta_bytes){ at, at ? size : 0 };
}

bool jks_next(struct jks *j, struct jks_item *item)
{
	struct wire *w = &j->wire;

	*item = (struct jks_item){ .kind = JKS_OF_KEY };
	if (j->chain) {
		j->chain--;
	} else if (j->entries) {
		const int32_t tag = wire_int32(w);

		j->entries--;
		if (tag != JKS_KEY && tag != JKS_TRUSTED)
			wire_fail(
				w,
				"unsupported entry type (expected a private key or a certificate)");
		item->kind = tag == JKS_KEY ? JKS_KEY : JKS_TRUSTED;
		item->alias = jks_bytes(w, (uint16_t)wire_int16(w));
		wire_int64(w); /* when it was added */
	} else {
		return false;
	}
	if (item->kind != JKS_KEY && j->version == 2)
		jks_bytes(w, (uint16_t)wire_int16(w)); /* "X.509" */
	item->der = jks_bytes(w, (uint32_t)wire_int32(w));
	if (item->kind == JKS_KEY)
		j->chain = (uint32_t)wire_int32(w);
	return !w->fault;
}

/* ---- passwords ---- */

static void jks_hash_unit(struct sha1_ctx *hash, uint32_t unit)
{
	const uint8_t bytes[] = { (uint8_t)(unit >> 8), (uint8_t)unit };

	sha1_update(hash, sizeof(bytes), bytes);
}

/* SHA-1 of the password in UTF-16, a phrase, and data, which may be the digest itself. */
static void jks_digest(const char *password, const char *phrase, const uint8_t *data, size_t size,
                       uint8_t digest[SHA1_DIGEST_SIZE])
{
	struct sha1_ctx hash;

	sha1_init(&hash);
	for (struct kmeta_bytes rest = bytes_of(password); rest.size;) {
		const uint32_t c = (uint32_t)utf8_take(&rest);

		if (c > 0xffff)
			jks_hash_unit(&hash, 0xd800 + ((c - 0x10000) >> 10));
		jks_hash_unit(&hash, c > 0xffff ? 0xdc00 + (c & 0x3ff) : c);
	}
	sha1_update(&hash, strlen(phrase), (const uint8_t *)phrase);
	sha1_update(&hash, size, data);
	SHA_FINISH(sha1, &hash, digest);
	explicit_bzero(&hash, sizeof(hash));
}

bool jks_is_sealed(const struct jks *j, const char *password)
{
	const struct wire *w = &j->wire;
	uint8_t digest[SHA1_DIGEST_SIZE];

	jks_digest(password, "Mighty Aphrodite", w->start, (size_t)(w->at - w->start), digest);
	return wire_left(w) >= sizeof(digest) && !memcmp(w->at, digest, sizeof(digest));
}

/* The data is a salt, the key under a chain of digests, and a digest of the key (KeyProtector). */
size_t jks_decrypt(struct kmeta_bytes data, const char *password, uint8_t *to)
{
	uint8_t digest[SHA1_DIGEST_SIZE];
	const size_t size = data.size > 2 * sizeof(digest) ? data.size - 2 * sizeof(digest) : 0;

	if (!size)
		return 0;
	memcpy(digest, data.data, sizeof(digest));
	for (size_t i = 0; i < size; i++) {
		if (i % sizeof(digest) == 0)
			jks_digest(password, "", digest, sizeof(digest), digest);
		to[i] = data.data[sizeof(digest) + i] ^ digest[i % sizeof(digest)];
	}
	jks_digest(password, "", to, size, digest);
	return memcmp(digest, data.data + sizeof(digest) + size, sizeof(digest)) != 0 ? 0 : size;
}
