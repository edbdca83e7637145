/* SPDX-License-Identifier: Apache-2.0 */
/* no_op_lines.h: prints a run of no-ops by copying the line of the first. */
#ifndef KMETA_PRINT_NO_OP_LINES_H
#define KMETA_PRINT_NO_OP_LINES_H

#include "core/record/no_ops.h"

/*
 * From byte "start" on, "out" has the plain text or JSON of the no-op in "batch". Appends the lines of
 * those in "run" that differ from it only in the last digits of offset and time, and returns how many.
 */
size_t no_op_lines_repeat(struct kmeta_buffer *out, size_t start, const struct kmeta_batch *batch,
                          const struct no_op *run, size_t count);

/* Does the same for the two lines that kafka-dump-log prints for the batch and its record. */
size_t no_op_lines_repeat_kafka(struct kmeta_buffer *out, size_t start,
                                const struct kmeta_batch *batch, const struct no_op *run,
                                size_t count);

#endif
