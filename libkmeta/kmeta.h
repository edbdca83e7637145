/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta.h: read, replay, compare and check the metadata log of a Kafka KRaft quorum.
 *
 * This program prints each change of a leader, with the name of the topic:
 *
 *	#include <kmeta.h>
 *	#include <stdio.h>
 *
 *	int main(int argc, char **argv)
 *	{
 *		struct kmeta_records *records = NULL;
 *		const struct kmeta_item *item;
 *		struct kmeta_finding why;
 *		enum kmeta_status status;
 *
 *		status = kmeta_records_open(&records, argc > 1 ? argv[1] : "-", NULL, &why);
 *		while (status == KMETA_OK &&
 *		       (status = kmeta_records_next(records, &item, &why)) == KMETA_OK) {
 *			const struct kmeta_field *leader = kmeta_fields_find(item->line.fields, "leader");
 *			int64_t partition;
 *
 *			if (leader && kmeta_fields_partition(item->line.fields, &partition))
 *				printf("%lld %s/%lld leader=%lld\n", (long long)item->line.record->offset,
 *				       item->topic, (long long)partition, (long long)leader->value.integer);
 *		}
 *		if (status != KMETA_END)
 *			fprintf(stderr, "%s\n", why.message);
 *		kmeta_records_close(records);
 *		return status == KMETA_END ? 0 : 2;
 *	}
 *
 * This header includes one header for each layer of the library, lowest first. Each documents
 * its calls; those that few programs need are in kmeta/LAYER_extra.h.
 *
 * - kmeta/base.h: how a call ends, findings, bytes and buffers
 * - kmeta/record.h: batches, records, and their fields; batches to write
 * - kmeta/log.h: a log as a stream of batches, or as pages
 * - kmeta/net.h: the log of a live quorum, and its checkpoints
 * - kmeta/select.h: addresses, times and filters
 * - kmeta/print.h: records, values and entities as text and JSON
 * - kmeta/read.h: a log as decoded records, with the names of their topics
 * - kmeta/state.h: the cluster's state at any point of a log: load, search and write it
 * - kmeta/changes.h: differences between states, and the history of entities
 * - kmeta/problems.h: what is wrong with a state
 * - kmeta/whatif.h: the state if brokers leave, and whether a restart is safe
 * - kmeta/timeline.h: many states of one log, quickly
 * - kmeta/events.h: what happened, with causes and effects
 * - kmeta/node.h: what the disks of one node say
 * - kmeta/stat.h: what fills a log
 * - kmeta/check.h: whether logs are whole, and whether nodes agree
 * - kmeta/merge.h: several damaged copies of a log as one log
 * - kmeta/rewrite.h: a state for an older release, or for fewer brokers
 *
 * libkmeta(3) has the rules for options, ownership and threads, and kmeta(7) the memory bound. Also,
 * for every function:
 *
 * - The library never creates, locks or changes a file that it inspects.
 * - A call sets its output parameters only on success, and the finding only on failure, unless its
 *   comment says otherwise. No output parameter and no finding may be NULL.
 * - A pointer is borrowed unless the call says otherwise.
 * - Functions that take no object, such as kmeta_code_name(), may be called by any thread.
 * - Offsets count records, sizes and positions are bytes, times are milliseconds since 1970 UTC.
 * - Formats are Kafka's: batches are DefaultRecordBatch with magic 2 (KIP-98), metadata records and
 *   control records follow the message definitions in Kafka's source, and records change the state
 *   as in MetadataDelta and the classes that it calls.
 */
#ifndef KMETA_H
#define KMETA_H

/* Lowest first. */
/* clang-format off */
#include <kmeta/base.h>
#include <kmeta/record.h>
#include <kmeta/log.h>
#include <kmeta/net.h>
#include <kmeta/select.h>
#include <kmeta/print.h>
#include <kmeta/read.h>
#include <kmeta/state.h>
#include <kmeta/changes.h>
#include <kmeta/problems.h>
#include <kmeta/whatif.h>
#include <kmeta/timeline.h>
#include <kmeta/events.h>
#include <kmeta/node.h>
#include <kmeta/stat.h>
#include <kmeta/check.h>
#include <kmeta/merge.h>
#include <kmeta/rewrite.h>
/* clang-format on */

#endif
