/* SPDX-License-Identifier: Apache-2.0 */
/*
 * quick.h: the fast path of json.c and text.c: prints the fields of common records without decoding
 * them. The output is the same.
 */
#ifndef KMETA_PRINT_QUICK_H
#define KMETA_PRINT_QUICK_H

#include <string.h>

#include "core/base/buffer.h"
#include "core/record/scan.h"
#include "kmeta/print.h"

/*
 * The functions return the end of what they wrote, or NULL if the record must be decoded. The
 * caller makes room for QUICK_ROOM bytes, and six for each byte of the value. The functions may
 * overwrite up to QUICK_PIECE bytes after the end.
 */
enum { QUICK_PIECE = 16, QUICK_NAME = 1000, QUICK_ROOM = SCAN_FIELDS * 72 + 2 * QUICK_NAME + 512 };

/* Copies text in pieces of a constant size, which are faster to copy. */
static inline char *quick_copy(char *to, const void *from, size_t size)
{
	const char *at = from;

	for (size_t done = 0; done < size; done += QUICK_PIECE)
		memcpy(to + done, at + done, QUICK_PIECE);
	return to + size;
}

/* {"name":"orders",...} */
char *quick_json(char *at, const struct scan_plan *plan, const struct scanned *scanned);

/* True if the names of fields may have a part of this text. */
bool quick_json_says(const struct scan_plan *plan, struct kmeta_bytes part);

/* ---- text ---- */

enum { QUICK_LEAD = 6 };

/* How to print a field. */
struct quick_field {
	char key[64]; /* " name=", up to 48 bytes of it */
	uint8_t key_size;
	bool always, in_lead, is_topic_id;
	const struct text_words *words; /* NULL: none */
};

/* How to print the records of a schema. */
struct quick_text {
	struct {
		char before[QUICK_PIECE + 1]; /* the text before the field */
		uint8_t size, field;
	} lead[QUICK_LEAD];
	uint8_t lead_count;
	uint64_t behind_lead; /* fields printed with their names */
	struct quick_field fields[SCAN_FIELDS];
};

/* False: records of this schema must be decoded. */
bool quick_text_make(struct quick_text *plan, const struct kmeta_schema *schema);

/* orders/3 replicas=[11,12] ... */
char *quick_text(char *at, const struct scan_plan *plan, const struct quick_text *text,
                 const struct scanned *scanned, const struct kmeta_topics *topics);

/*
 * Writes a decoded number, uuid, or array of either as text. Needs room for QUICK_ROOM bytes,
 * and seven for each byte of an array.
 */
char *quick_text_value(char *at, const struct quick_field *field, const struct kmeta_field *value);

/*
 * True if the constant text in a line may have a part of this text, or may form it together with an
 * adjacent value.
 */
bool quick_text_says(const struct scan_plan *plan, const struct quick_text *text,
                     struct kmeta_bytes part);

#endif
