/* SPDX-License-Identifier: Apache-2.0 */
/* printer.h: the plans by which a printer prints common records without decoding them. */
#ifndef KMETA_PRINT_PRINTER_H
#define KMETA_PRINT_PRINTER_H

#include "core/print/quick.h"

/*
 * The part of a line before the fields. Records of one type, time and epoch have the same one,
 * except for the last digits of the offset and, in Kafka's format, the size of the value.
 */
enum { HEAD = 256 };

struct line_head {
	int64_t first, offsets; /* the first offset that it fits, and how many; 0: none */
	int64_t timestamp;
	int32_t epoch;
	uint8_t offset_end, value_size_at, size; /* positions in the text */
	char text[HEAD];
};

/* The fields that filters look at, as bits. */
struct subjects {
	uint64_t topic_ids, topic_names, partitions, brokers, texts;
	bool has_resource; /* a name whose meaning depends on another field */
};

/* How to print the records of one type and version. */
struct line_plan {
	bool is_made, is_usable;
	uint8_t topic_at; /* the position of the topic's id in the body; 0: none */
	int32_t frame, type, version;
	struct scan_plan scan;
	struct quick_text text;
	struct subjects subjects;
	struct line_head head;
};

static inline bool plan_is_for(const struct line_plan *plan, const struct kmeta_record *record)
{
	return plan->type == record->type && plan->version == record->version &&
	       plan->frame == record->frame;
}

/* True if the fast path may print the record, as far as batch, key and headers matter. */
bool printer_takes(const struct kmeta_batch *batch, const struct kmeta_record *record,
                   const struct kmeta_topics *topics);

struct expected_topics;

/* Finds the topics of at most EXPECTED_RECORDS records, which may be damaged. */
void printer_find_topics(struct kmeta_printer *p, const struct kmeta_dialect *dialect,
                         const struct kmeta_record *records, size_t count,
                         struct expected_topics *ids);

/* The same for the next records of a batch. Returns the position after those records. */
size_t printer_peek_topics(struct kmeta_printer *printer, const struct kmeta_dialect *dialect,
                           const struct kmeta_batch *batch, struct kmeta_cursor cursor, size_t end,
                           struct expected_topics *ids);

/* Returns the plan for a record, valid until the next call. NULL: the record must be decoded. */
const struct line_plan *printer_plan(struct kmeta_printer *printer,
                                     const struct kmeta_dialect *dialect,
                                     const struct kmeta_record *record);

/*
 * Returns the plan for the fields of a partition, valid until the next call. NULL: the entity is no
 * partition, or "printer" is NULL.
 */
const struct quick_text *printer_entity_plan(struct kmeta_printer *printer,
                                             const struct kmeta_entity *entity);

/*
 * True if the constant words in the lines of this plan may have the text of a needle: the head,
 * names of fields, or words for numbers. "record" is any record of the plan.
 */
bool printer_may_say(struct kmeta_printer *printer, const struct line_plan *plan,
                     const struct kmeta_batch *batch, const struct kmeta_record *record,
                     struct kmeta_bytes word);

#endif
