/* SPDX-License-Identifier: Apache-2.0 */
/* item.h: understands one line of kafka-dump-log, or one object of kmeta's JSON. */
#ifndef KMETA_TEXT_ITEM_H
#define KMETA_TEXT_ITEM_H

#include "core/log/names.h"
#include "core/record/from_json.h"

/* A batch as the text tells it. */
struct told_batch {
	int64_t base_offset, count, position, time; /* -1: not told */
	int64_t crc;                                /* -1: not told */
	bool is_corrupt;                            /* the tool has said so */
	bool is_control;
	bool is_unusual; /* compressed, or with a producer: its bytes cannot be made again */
};

#define TOLD_NOTHING ((struct told_batch){ -1, -1, -1, -1, -1, false, false, false })

/* A line of JSON tells all three parts, and a line of kafka-dump-log one of them. */
struct text_item {
	bool has_file, has_batch;
	char file[LOGDIR_NAME_SIZE]; /* empty, unless it is one of Kafka's names */
	struct told_batch batch;

	json_t *record;                    /* NULL: none, or "is_left_out" */
	int64_t offset, time, epoch, size; /* -1: not told */
	bool is_partial;                   /* the text lacks a part of the record */
	bool is_left_out;    /* the text has a line for it, but no content that can be trusted */
	bool is_hidden;      /* the same, since it is a secret */
	bool is_short_batch; /* the line of a batch, without its end */
	bool is_failure;     /* the tool reports corruption */
	size_t json_start;   /* in its line */
};

/* Other lines give an item without any part. The caller releases "record", even if the call fails. */
KMETA_CHECKED enum kmeta_status text_item_parse(struct text_item *item, struct kmeta_bytes piece,
                                                struct kmeta_finding *why);

/* True if a line that gave an item without any part may be the beginning of one of kafka-dump-log. */
bool text_line_is_begun(struct kmeta_bytes line);

/* Copies the name of a segment or a checkpoint with which the last part of a path begins; or "". */
void text_file_name(char name[LOGDIR_NAME_SIZE], struct kmeta_bytes path);

/* True if these first bytes of a text, in UTF-8, show that it has such items. */
bool text_has_items(struct kmeta_bytes start);

#endif
