/* SPDX-License-Identifier: Apache-2.0 */
/* no_ops.c: checks a run of no-op batches, which make up most of an idle cluster's log. */
#include "core/record/no_ops.h"

#include <string.h>

#include "core/record/batch.h"

enum {
	LENGTH_AT = 8,
	CRC_AT = 17,
	ATTRIBUTES_AT = 21,
	TIME_AT = 27,
	MAX_TIME_AT = 35,
	PRODUCER_AT = 43
};

/* No attributes and no offset delta; no producer, and one record. */
static const char before_times[] = "\0\0\0\0\0\0";
static const char after_times[] = "\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff"
				  "\0\0\0\x01\x14\0\0\0\x01\x08\x01\x14\0\0\0";

static inline bool has_no_op_content(const uint8_t *at)
{
	return !memcmp(at + ATTRIBUTES_AT, before_times, TIME_AT - ATTRIBUTES_AT) &&
	       wire_get64(at + TIME_AT) == wire_get64(at + MAX_TIME_AT) &&
	       !memcmp(at + PRODUCER_AT, after_times, NO_OP_BATCH - PRODUCER_AT);
}

/* A CRC is linear: flipping given bits of a batch always flips the same bits of its CRC. */
static void fill_no_op_crcs(struct no_op_crcs *crcs)
{
	uint8_t batch[NO_OP_BATCH] = { 0 };
	const uint32_t of_zeros = batch_crc(batch, sizeof(batch));

	for (size_t byte = 0; byte < 2; byte++)
		for (size_t value = 256; value-- > 0;) {
			batch[MAX_TIME_AT - 1 - byte] = batch[PRODUCER_AT - 1 - byte] =
				(uint8_t)value;
			crcs->of_byte[byte][value] = batch_crc(batch, sizeof(batch)) ^ of_zeros;
		}
}

size_t no_ops_scan(struct no_op_crcs *crcs, struct kmeta_bytes bytes, struct no_op_limit limit,
                   struct no_op *run)
{
	const uint8_t *at = bytes.data;
	struct no_op last = { (int64_t)wire_get64(at + TIME_AT), wire_get32(at + CRC_AT) };
	int64_t offset = (int64_t)wire_get64(at);
	size_t count = 0, most = bytes.size / NO_OP_BATCH - 1;

	if (!has_no_op_content(at) || offset < 0 || last.time < 0)
		return 0;
	if (!crcs->of_byte[0][1])
		fill_no_op_crcs(crcs);
	most = most < NO_OPS_AT_ONCE ? most : NO_OPS_AT_ONCE;
	for (at += NO_OP_BATCH; count < most && offset < limit.offset; at += NO_OP_BATCH) {
		const struct no_op next = { (int64_t)wire_get64(at + TIME_AT),
			                    wire_get32(at + CRC_AT) };
		const uint64_t flipped = (uint64_t)(next.time ^ last.time);

		if ((int64_t)wire_get64(at) != ++offset ||
		    memcmp(at + LENGTH_AT, bytes.data + LENGTH_AT, CRC_AT - LENGTH_AT) != 0 ||
		    !has_no_op_content(at) || next.time < last.time || next.time > limit.time)
			break;
		if (next.crc != (flipped > UINT16_MAX
		                         ? batch_crc(at, NO_OP_BATCH)
		                         : last.crc ^ crcs->of_byte[0][flipped & 0xff] ^
		                                   crcs->of_byte[1][flipped >> 8]))
			break;
		last = next;
		if (run)
			run[count] = next;
		count++;
	}
	return count;
}
