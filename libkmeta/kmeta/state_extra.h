/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/state_extra.h: the calls of kmeta/state.h that few programs need. */

/* Before the guard, since that header includes this one at its end. */
#include <kmeta/state.h>

#ifndef KMETA_STATE_EXTRA_H
#define KMETA_STATE_EXTRA_H

#ifdef __cplusplus
extern "C" {
#endif

/* ---- The image: the state of a cluster ---- */

/*
 * Returns the empty state at offset 0, which a program fills with kmeta_image_add_batch(). The caller
 * frees it with kmeta_image_free(). NULL: out of memory.
 */
KMETA_CHECKED struct kmeta_image *kmeta_image_new(void);

/*
 * Does the same for a state that begins with a snapshot. The batches of a snapshot do not have its end
 * offset and epoch: take them from its file name, or from the SnapshotId of a fetch response. NULL:
 * "end_offset" is negative, or memory ran out.
 */
KMETA_CHECKED struct kmeta_image *kmeta_image_new_at(int64_t end_offset, int32_t epoch);

/*
 * Applies a batch from a reader, a source or a quorum to any image, with the code of
 * kmeta_image_load().
 *
 * An image from kmeta_image_new_at() first takes all batches of its snapshot. Its state is incomplete,
 * and its moment has the timestamp -1 and the end offset 0, until it has got the footer. Pass the
 * batches of the log after that, in order. Records below the image's end offset are skipped, so they
 * may begin earlier. Pass only committed batches: a state cannot be truncated.
 *
 * The call decodes the records, holds those of a transaction back until its end, and sets the moment.
 * "report" gets records that cannot be decoded or that Kafka would reject, as in struct
 * kmeta_load_options. The image keeps no pointer to the batch.
 *
 * OK: the batch was applied or skipped. FAILED with KMETA_MISSING_RECORDS: the batch begins after the
 * image's end offset, which leaves the image unchanged, or its records are corrupt. Other codes: the
 * batch is invalid, the snapshot is incomplete, "report" returned false, or memory ran out. Unless the
 * batch followed a gap, free the image then: it may have part of the batch.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_add_batch(struct kmeta_image *image,
                                                      const struct kmeta_batch *batch,
                                                      kmeta_report *report, void *context,
                                                      struct kmeta_finding *why);

/*
 * Applies one decoded record to an image as Kafka's MetadataDelta does. "fields" are those that
 * kmeta_decode() filled from "record", and "batch" is the batch that the record is in. The image
 * keeps no pointer to them, except as described below. Pass all records in the order of the log,
 * control records too, and call kmeta_image_reach() after each batch. This is for programs that leave
 * records out, and does not suit a snapshot; others call kmeta_image_add_batch().
 *
 * If Kafka's image would throw an exception on a record, the call reports an error and changes
 * nothing. If only Kafka's controller would refuse it, the call reports a warning and applies what
 * it can. A finding names the record by its file, position and offset. "report" may be NULL; it
 * gets "context".
 *
 * The records of a transaction (KIP-868) change the state when its END_TRANSACTION record is
 * applied, and never if it is aborted. Until then the image keeps copies of them, but borrows the
 * name of their file: keep the source open while kmeta_image_open_transaction() is not -1.
 *
 * OK: the record was applied or reported. FAILED: "report" returned false, and "why" is the finding
 * that it got, or memory ran out. Free the image then: the record may be applied in part.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_apply(struct kmeta_image *image,
                                                  const struct kmeta_batch *batch,
                                                  const struct kmeta_record *record,
                                                  const struct kmeta_fields *fields,
                                                  kmeta_report *report, void *context,
                                                  struct kmeta_finding *why);

/*
 * Sets the moment of an image: all records below "end_offset" were applied, the last of them from
 * this batch. kmeta_image_apply() does not do this itself, since only the caller knows which
 * records it left out. The image copies the batch's time and epoch and keeps no pointer to it.
 */
KMETA_API void kmeta_image_reach(struct kmeta_image *image, const struct kmeta_batch *batch,
                                 int64_t end_offset);

/*
 * Returns about how many bytes of memory an image takes, for programs that keep several. The time
 * grows with the number of topics.
 */
KMETA_API size_t kmeta_image_memory(const struct kmeta_image *image);

/* ---- Lists of the entities of a kind, by number ---- */

/*
 * A list of the entities of one kind, numbered in the order of a walk, for programs that sort them
 * or show them in pages. It takes 8 bytes for each entity. Opaque. It borrows the image, which must
 * not change or be freed before kmeta_list_close(). Several lists of one image may be open, each
 * used by one thread at a time.
 */
struct kmeta_list;

/*
 * Makes a list of all entities of a kind: all topics, the partitions of all topics, all brokers,
 * and so on. "flags" are KMETA_WALK_ bits.
 *
 * OK: "list" is set, and the caller closes it. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_list_open(struct kmeta_list **list,
                                                const struct kmeta_image *image,
                                                enum kmeta_entity_kind kind, unsigned flags,
                                                struct kmeta_finding *why);

/* Returns how many entities a list has. Constant time. */
KMETA_API size_t kmeta_list_count(const struct kmeta_list *list);

/*
 * Returns an entity by its number, from 0 on. What it points to belongs to the list and the image,
 * and is valid until the next call on the list. Constant time.
 *
 * OK: "entity" is set. END: the number is past the end. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_list_entity(struct kmeta_list *list, size_t number,
                                                  struct kmeta_entity *entity,
                                                  struct kmeta_finding *why);

/* Frees a list with the entity that it returned last. The image stays. NULL is fine. */
KMETA_API void kmeta_list_close(struct kmeta_list *list);

/* ---- The whole state as text ---- */

/*
 * Appends a state as one JSON document with a newline: objects with names as keys, such as
 *
 *	{"endOffset":...,"topics":{"orders":{"topicId":"...","partitions":{"0":{...}}}},...}
 *
 * Entities are as Kafka would write them into a snapshot. "flags" are KMETA_SHOW_ bits; without
 * KMETA_SHOW_SECRETS credentials are hidden. "drain" must not be NULL. It is called after each
 * entity, but not at the end of the document: write the rest of the buffer yourself. "wanted"
 * chooses entities; NULL: all. Both get "context".
 *
 * OK: the document is complete, or "drain" returned false and the document ends early, with its
 * brackets closed. FAILED: memory ran out, and the document is cut off. If there was no memory for
 * the text itself, the call returns OK and sets out->failed.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_json(const struct kmeta_image *image,
                                                 kmeta_wanted *wanted, kmeta_drain *drain,
                                                 void *context, struct kmeta_buffer *out,
                                                 unsigned flags, struct kmeta_finding *why);

/*
 * Computes a digest of a state: the sum, modulo 2^256, of the SHA-256 of each entity's JSON
 * (kmeta_entity_json() in the newest version with secrets), as a big-endian number of 32 bytes. The
 * sum does not depend on the order of the entities, so a program can update it for each change by
 * adding and subtracting the digests of single entities.
 *
 * Two images with equal digests have the same entities, whatever node or checkpoint they were
 * loaded from. The digest ignores the moment and the quorum. Another release of the library may
 * know more fields and compute another digest: compare digests of one release only.
 *
 * OK: "hash" is set. FAILED: out of memory, or KMETA_UNKNOWN_RECORD: the load has skipped a record
 * that it could not decode.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_hash(const struct kmeta_image *image, uint8_t hash[32],
                                                 struct kmeta_finding *why);

/* ---- Queries: partitions in trouble ---- */

/* Counts the partitions of a state, much faster than a walk. */
KMETA_API struct kmeta_partition_counts kmeta_image_partitions(const struct kmeta_image *image);

/*
 * Counts the partitions whose leader is fenced or not registered, much faster than
 * kmeta_problems(). In a partial state, the count is a lower bound.
 *
 * OK: "count" is set. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_offline(const struct kmeta_image *image, int64_t *count,
                                                    struct kmeta_finding *why);

/*
 * False if a checkpoint of this state may lack something, since its level is unknown.
 * The load reports records that it could not decode.
 */
KMETA_API bool kmeta_image_is_understood(const struct kmeta_image *image);

/*
 * Appends the batch with which the first of options->voters begins options->epoch, at the end offset
 * of the image. Unless options->static_voters is set, it makes them the voters.
 */
KMETA_CHECKED enum kmeta_status kmeta_write_election(const struct kmeta_image *image,
                                                     const struct kmeta_checkpoint_options *options,
                                                     struct kmeta_buffer *out,
                                                     struct kmeta_finding *why);

#ifdef __cplusplus
}
#endif

#endif
