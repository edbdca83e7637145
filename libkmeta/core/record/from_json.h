/* SPDX-License-Identifier: Apache-2.0 */
/* from_json.h: encodes a record from the JSON that Kafka's converters and kmeta print. */
#ifndef KMETA_RECORD_FROM_JSON_H
#define KMETA_RECORD_FROM_JSON_H

#include <jansson.h>
#include <string.h>

#include "kmeta/record.h"

enum { CONTROL_KEY_SIZE = 4 };

/* Set "release", and use it for any number of records. Release "value" once. */
struct json_record {
	size_t release; /* whose layout is tried first, where releases differ */
	bool skips_unknown_fields;

	struct kmeta_buffer value;
	uint8_t key[CONTROL_KEY_SIZE]; /* of a control record */
	int32_t type;                  /* of a control record; -1: a metadata record */
	bool has_hidden;               /* a secret is "[hidden]", and is encoded as that text */
	bool is_only_head;             /* it was not decoded, and its bytes are hidden */
	bool is_of_state;              /* snapshots have metadata records of this type */
	bool is_unknown;         /* it failed, since no known release has this type and version */
	uint32_t other_releases; /* the last one of each layout that the record has, as bits */
};

/*
 * Takes the members type, version, data and unknownTags; or value, for a record that was not
 * decoded. FAILED with BAD_FIELD: the message names the field that is wrong.
 */
KMETA_CHECKED enum kmeta_status json_record_encode(struct json_record *r, const json_t *object,
                                                   struct kmeta_finding *why);

/* True if the bytes of a record are hidden, and not even its type is known. */
bool json_record_is_lost(const json_t *object);

/* Parses one object. FAILED with BAD_FIELD: it is no JSON from the position in "why" on. */
KMETA_CHECKED enum kmeta_status json_record_parse(json_t **object, struct kmeta_bytes text,
                                                  struct kmeta_finding *why);

static inline bool json_text_is(const json_t *value, const char *text)
{
	return json_is_string(value) && !strcmp(json_string_value(value), text);
}

#endif
