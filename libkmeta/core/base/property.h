/* SPDX-License-Identifier: Apache-2.0 */
/* property.h: reads properties files like java.util.Properties. */
#ifndef KMETA_BASE_PROPERTY_H
#define KMETA_BASE_PROPERTY_H

#include "core/base/buffer.h"

/* Parts of a file, still with their escapes and continued lines. */
struct property {
	struct kmeta_bytes name, value;
};

/* Kafka reads files as ISO-8859-1, except those of FileConfigProvider. */
enum property_encoding { PROPERTY_LATIN1, PROPERTY_UTF8 };

/* Takes the next property from a text. False: there are no more. */
bool property_next(struct kmeta_bytes *text, struct property *property);

/*
 * Writes a name or a value as UTF-8 with a NUL, cut to fit, and returns its size. Twice the size of
 * the part, and one, is always enough.
 */
size_t property_decode(struct kmeta_bytes part, enum property_encoding encoding, char *to,
                       size_t room);

/* Finds the value of a property. If there are several, the last one counts. */
bool property_find(struct kmeta_bytes text, enum property_encoding encoding,
                   struct kmeta_bytes name, struct kmeta_bytes *value);

/* True if Java refuses the whole text, because a \u lacks its four digits. "name" gets that property's. */
bool property_is_malformed(struct kmeta_bytes text, struct kmeta_bytes *name);

#endif
