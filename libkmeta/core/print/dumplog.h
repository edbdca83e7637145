/* SPDX-License-Identifier: Apache-2.0 */
/* dumplog.h: prints the parts of kafka-dump-log's line about a record, in their order. */
#ifndef KMETA_PRINT_DUMPLOG_H
#define KMETA_PRINT_DUMPLOG_H

#include "core/base/buffer.h"
#include "kmeta/print.h"

/* The constant parts of the line. */
#define DUMPLOG_VALUE_SIZE " valueSize: "
#define DUMPLOG_NO_HEADERS " headerKeys: []"
#define DUMPLOG_PAYLOAD    " payload: "

/* What kafka-dump-log says about a record, as its options choose. */
enum { DUMPLOG_METADATA = 1, DUMPLOG_CONTENT = 2 };

/* Does the same as kmeta_dumplog_record() with these parts only. */
void dumplog_record_parts(struct kmeta_buffer *out, const struct kmeta_line *line, unsigned flags,
                          unsigned parts);

/* | offset: 5 */
void dumplog_offset(struct kmeta_buffer *out, int64_t offset);

/* CreateTime: 1730000000000 */
void dumplog_time(struct kmeta_buffer *out, const struct kmeta_batch *batch, int64_t timestamp);

/* keySize: -1 */
void dumplog_key_size(struct kmeta_buffer *out, int64_t size);

/* sequence: -1 */
void dumplog_sequence(struct kmeta_buffer *out, int32_t sequence);

/* payload: {"type":"TOPIC_RECORD","version":0,"data": */
void dumplog_payload(struct kmeta_buffer *out, const struct kmeta_schema *schema, int32_t version);

#endif
