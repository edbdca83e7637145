/* SPDX-License-Identifier: Apache-2.0 */
/*
 * scan.h: finds the values in the bytes of common records, faster than decoding them, by a plan
 * made from the schema. All other records need kmeta_decode().
 */
#ifndef KMETA_RECORD_SCAN_H
#define KMETA_RECORD_SCAN_H

#include "core/base/wire.h"
#include "kmeta/record.h"

/* Schemas with more fields are not scanned, nor are records with higher tags. */
enum { SCAN_FIELDS = 24, SCAN_TAGS = 16, SCAN_ID_SIZE = 16 };

/* The encoding of a value. */
enum scan_form {
	SCAN_NONE, /* not supported here */
	SCAN_INT32,
	SCAN_ID,
	SCAN_BOOL,
	SCAN_NUMBER,  /* any other number */
	SCAN_TEXT,    /* a compact length and the bytes */
	SCAN_NUMBERS, /* a compact count and int32 numbers */
	SCAN_IDS      /* a compact count and uuids */
};

struct scan_step {
	uint8_t form, kind;
	uint8_t size; /* of one number, id or character */
	bool is_tagged, defaults_to_null;
	uint8_t tag;
	int8_t default_value;
	uint8_t key_size; /* of the field's name as printers write it: see schema_key() */
	const char *key;
};

/* How to scan the records of one type and version, in the order of its schema. */
struct scan_plan {
	const struct kmeta_schema *schema; /* NULL: decode these records */
	struct kmeta_dialect dialect;      /* the dialect that chose the schema */
	uint8_t untagged_end;              /* the index after the last field without a tag */
	uint8_t fixed, fixed_size;         /* leading fields of constant size, and their bytes */
	uint8_t count;
	uint8_t tagged[SCAN_TAGS]; /* the index of the field with each tag; 0: none */
	struct scan_step steps[SCAN_FIELDS];
};

/*
 * The fields that a record has, as bits, and the bytes of each value. None is null, and no tagged
 * field holds its default.
 */
struct scanned {
	uint64_t present;
	struct kmeta_bytes values[SCAN_FIELDS];
};

/* Makes the plan for records of this frame, type and version, under this dialect. */
void scan_plan_make(struct scan_plan *plan, const struct kmeta_dialect *dialect,
                    const struct kmeta_record *record);

/*
 * True: kmeta_decode() would return exactly these fields without a finding, and the dialect would
 * learn nothing. The record must have the frame, type and version of the plan.
 */
bool scan_record(const struct scan_plan *plan, const struct kmeta_record *record,
                 struct scanned *scanned);

/* The number or boolean at "at". */
static inline int64_t scan_number(const struct scan_step *step, const uint8_t *at)
{
	switch ((enum kmeta_kind)step->kind) {
	case KMETA_INT8:
		return (int8_t)*at;
	case KMETA_INT16:
		return (int16_t)wire_get16(at);
	case KMETA_UINT16:
		return wire_get16(at);
	case KMETA_INT32:
		return (int32_t)wire_get32(at);
	case KMETA_UINT32:
		return wire_get32(at);
	case KMETA_INT64:
		return (int64_t)wire_get64(at);
	default:
		return *at;
	}
}

#endif
