/* SPDX-License-Identifier: Apache-2.0 */
/* plain_json.h: parses the JSON that nearly all records have. jansson alone is slower than kafka-dump-log prints. */
#ifndef KMETA_RECORD_PLAIN_JSON_H
#define KMETA_RECORD_PLAIN_JSON_H

#include <jansson.h>

#include "kmeta/base.h"

/*
 * NULL: the text is wrong, or has a blank, an escape, a character beyond ASCII, or a number that is not
 * whole or very large. jansson then decides.
 */
json_t *plain_json_parse(struct kmeta_bytes text);

#endif
