/* SPDX-License-Identifier: Apache-2.0 */
/* reassignment.h: writes the file with which kafka-reassign-partitions moves replicas to another state. */
#ifndef KMETA_ALTER_REASSIGNMENT_H
#define KMETA_ALTER_REASSIGNMENT_H

#include "core/print/names.h"
#include "kmeta/state.h"

struct reassignment_request {
	const struct kmeta_image *from, *to; /* the running cluster, and the target */
	const char *logs[2];                 /* that they were loaded from */
	const char *dialect;                 /* may be NULL */
	const struct kmeta_filter *filter;
	kmeta_wanted *wanted; /* chooses among the partitions, and includes the filter */
	void *context;
};

struct reassignment {
	struct kmeta_buffer file; /* empty if no partition moves, since Kafka refuses that list */
	struct kmeta_buffer left_out; /* lines that name partitions, and say why */
	struct node_set fenced;       /* brokers of the file, which Kafka's tool calls unknown */
	size_t replaced;              /* partitions of the file that "from" is moving */
	size_t later;                 /* partitions that only "from" has */
	bool needs_additional;        /* "from" has a reassignment in progress */
};

/*
 * Begin with {}, and release the result in any case. FAILED: replicas are unknown, Kafka would not
 * apply all of the file, or memory ran out.
 */
KMETA_CHECKED enum kmeta_status reassignment_write(struct reassignment *result,
                                                   const struct reassignment_request *request,
                                                   struct kmeta_finding *why);
void reassignment_release(struct reassignment *result);

#endif
