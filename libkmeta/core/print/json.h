/* SPDX-License-Identifier: Apache-2.0 */
/* json.h: prints decoded fields like Kafka's JSON converters. */
#ifndef KMETA_PRINT_JSON_H
#define KMETA_PRINT_JSON_H

#include "core/base/buffer.h"
#include "core/select/timestamp.h"
#include "kmeta/print.h"

/* The start of a line, in three parts: {"offset":5  ,"timestamp":1730000000000  ,"epoch":1 */
void json_offset(struct kmeta_buffer *out, int64_t offset);
void json_timestamp(struct kmeta_buffer *out, int64_t timestamp);
void json_epoch(struct kmeta_buffer *out, int32_t epoch);

/* ,"type":"TOPIC_RECORD","version":0 */
void json_record_type(struct kmeta_buffer *out, const struct kmeta_schema *schema, int32_t version);

/* The text between the type and the fields. */
#define JSON_DATA ",\"data\":"

/* Appends the readable time, but only with KMETA_SHOW_NAMES. */
void json_time(struct kmeta_buffer *out, struct printed_second *last, int64_t timestamp,
               unsigned flags);

/* The text before the object with the names of codes. */
#define JSON_NAMES ",\"names\":"

/* The text before the name of KMETA_SHOW_NAMES. */
#define JSON_TOPIC ",\"topic\":"

/* Appends ,"unknownTags":[...] for fields that have some. */
void json_unknown_tags(struct kmeta_buffer *out, const struct kmeta_fields *fields, unsigned flags);

#endif
