/* SPDX-License-Identifier: Apache-2.0 */
/* jks.h: reads Java's own key stores, JKS and JCEKS (sun.security.provider.JavaKeyStore). */
#ifndef KMETA_NET_JKS_H
#define KMETA_NET_JKS_H

#include "core/base/wire.h"

struct jks {
	struct wire wire; /* has the fault */
	int32_t version;
	uint32_t entries, chain; /* how many entries are left, and certificates of the last key */
};

/* The certificates of a key follow it, its own one first. */
struct jks_item {
	enum { JKS_KEY = 1, JKS_TRUSTED = 2, JKS_OF_KEY } kind;
	struct kmeta_bytes alias;
	struct kmeta_bytes der; /* an EncryptedPrivateKeyInfo, or a certificate */
};

/* False: the file has another format. */
bool jks_begin(struct jks *j, struct kmeta_bytes file);

/* False: there are no more, or there is a fault. */
bool jks_next(struct jks *j, struct jks_item *item);

/* After the last item: true if the checksum of the file fits the password. */
bool jks_is_sealed(const struct jks *j, const char *password);

/* Decrypts the data of a key to "to", which is as large, and returns its size. 0: the password is wrong. */
size_t jks_decrypt(struct kmeta_bytes data, const char *password, uint8_t *to);

#endif
