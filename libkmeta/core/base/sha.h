/* SPDX-License-Identifier: Apache-2.0 */
/* sha.h: SHA-1 and SHA-256 from Nettle 3 or 4. */
#ifndef KMETA_BASE_SHA_H
#define KMETA_BASE_SHA_H

#include <nettle/sha1.h>
#include <nettle/sha2.h>
#include <nettle/version.h>

/* Writes the full digest of hash, which is sha1 or sha256. Nettle 4 has no length argument. */
#if NETTLE_VERSION_MAJOR >= 4
#define SHA_FINISH(hash, context, digest) hash##_digest(context, digest)
#else
#define SHA_FINISH(hash, context, digest) hash##_digest(context, sizeof((context)->state), digest)
#endif

#endif
