/* SPDX-License-Identifier: Apache-2.0 */
/* brokers.c: cuts a state to the brokers that are left. */
#include "cluster/state/side_text.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/wire.h"
#include "core/record/kind.h"
#include "repair/rewrite/rewriter.h"

enum { ID = sizeof(int32_t) };

struct cutting {
	struct rewriter r;
	struct kmeta_buffer kept;                     /* sorted ids */
	struct kmeta_buffer sorted;                   /* for sort_brokers() */
	struct kmeta_buffer arrays[PARTITION_ARRAYS]; /* what is left of the current partition */
};

static bool lists_broker(const struct kmeta_buffer *sorted, int64_t id)
{
	return numbers_have(sorted->at, sorted->size / ID, (int32_t)id);
}

static bool cut_registration(struct rewriter *r)
{
	if (!lists_broker(&((struct cutting *)r)->kept, rewriter_integer(r, "brokerId")))
		rewriter_drop(r, KMETA_REWRITE_GONE);
	return true;
}

/* A node with both roles is one process, so its settings go with its broker. */
static bool is_only_controller(const struct kmeta_image *image, int32_t id)
{
	return image_has_controller(image, id) && !image_has_node(image, KMETA_BROKER, id);
}

static bool cut_config(struct rewriter *r)
{
	int64_t id;

	if (rewriter_integer(r, "resourceType") == RESOURCE_BROKER &&
	    config_long(rewriter_bytes(r, "resourceName"), 0, INT32_MAX, &id) &&
	    !lists_broker(&((struct cutting *)r)->kept, id) &&
	    !is_only_controller(r->image, (int32_t)id))
		rewriter_drop(r, KMETA_REWRITE_GONE);
	return true;
}

/* ---- partitions ---- */

/* Returns the ids of an array for lists_broker(), valid until the next call. */
static const struct kmeta_buffer *sort_brokers(struct cutting *c, struct kmeta_bytes array)
{
	c->sorted.size = 0;
	for (size_t at = 0; at < array.size; at += ID)
		buffer_add(&c->sorted, &(uint32_t){ wire_get32(array.data + at) }, ID);
	numbers_sort(c->sorted.at, c->sorted.size / ID);
	return &c->sorted;
}

/* Replaces each array of brokers by a copy with only the kept replicas. False: out of memory. */
static bool cut_arrays(struct cutting *c, struct partition_state *state)
{
	const struct kmeta_buffer *wanted = &c->kept;

	for (size_t i = PARTITION_REPLICAS; i < PARTITION_ARRAYS; i++) {
		const struct kmeta_bytes all = state->arrays[i];

		c->arrays[i].size = 0;
		for (size_t at = 0; at < all.size; at += ID)
			if (lists_broker(wanted, (int32_t)wire_get32(all.data + at)))
				buffer_add(&c->arrays[i], all.data + at, ID);
		if (c->arrays[i].failed)
			return false;
		state->arrays[i] = kmeta_buffer_bytes(&c->arrays[i]);
		if (i == PARTITION_REPLICAS)
			wanted = sort_brokers(c, state->arrays[i]);
	}
	return true;
}

/* Returns the replica that most likely has the records: one that is being added may be empty. */
static const uint8_t *best_replica(struct cutting *c, const struct partition_state *state)
{
	const struct kmeta_bytes replicas = state->arrays[PARTITION_REPLICAS];
	const struct kmeta_buffer *adding = sort_brokers(c, state->arrays[PARTITION_ADDING]);

	if (state->arrays[PARTITION_LAST_KNOWN_ELR].size)
		return state->arrays[PARTITION_LAST_KNOWN_ELR].data;
	for (size_t at = 0; at < replicas.size; at += ID)
		if (!lists_broker(adding, (int32_t)wire_get32(replicas.data + at)))
			return replicas.data + at;
	return replicas.data;
}

static void elect_among_kept(struct cutting *c, struct partition_state *state)
{
	struct kmeta_bytes *const isr = &state->arrays[PARTITION_ISR],
				  *const elr = &state->arrays[PARTITION_ELR];

	if (lists_broker(sort_brokers(c, *isr), state->leader))
		return;
	if (!isr->size && elr->size) {
		rewriter_tell(&c->r, KMETA_REWRITE_ELIGIBLE);
		*isr = *elr;
		elr->size = 0;
	} else if (!isr->size) {
		rewriter_tell(&c->r, KMETA_REWRITE_UNCLEAN);
		*isr = (struct kmeta_bytes){ best_replica(c, state), ID };
	}
	state->leader = (int32_t)wire_get32(isr->data);
}

/* A restored disk may have another id. Its broker reports where each unassigned replica is. */
static bool unassign_directories(struct cutting *c, struct partition_state *state)
{
	static const uint8_t unassigned[IMAGE_ID] = { [IMAGE_ID - 1] = 1 };
	struct kmeta_buffer *directories = &c->arrays[PARTITION_DIRECTORIES];

	directories->size = 0;
	for (size_t at = 0; at < state->arrays[PARTITION_REPLICAS].size; at += ID)
		buffer_add(directories, unassigned, IMAGE_ID);
	state->arrays[PARTITION_DIRECTORIES] = kmeta_buffer_bytes(directories);
	return !directories->failed;
}

static bool cut_partition(struct rewriter *r)
{
	struct cutting *c = (struct cutting *)r;
	struct partition *partition = rewriter_partition(r);
	struct partition_state state;

	partition_unpack(&state, partition, NULL);
	if (!cut_arrays(c, &state))
		return false;
	if (state.arrays[PARTITION_REPLICAS].size / ID == partition->counts[PARTITION_REPLICAS])
		return true;
	state.leader_epoch = epoch_after(state.leader_epoch);
	state.partition_epoch = epoch_after(state.partition_epoch);
	/* It keeps its replicas, so that a disk that turns up later is no stray. */
	if (!state.arrays[PARTITION_REPLICAS].size) {
		rewriter_tell(r, KMETA_REWRITE_NO_COPY);
		state.given = 0;
		state.leader = NO_LEADER;
		return image_change_partition(r->image, partition, &state);
	}
	rewriter_tell(r, KMETA_REWRITE_CUT);
	elect_among_kept(c, &state);
	state.given = PARTITION_ALL_ARRAYS;
	state.arrays[PARTITION_ADDING].size = state.arrays[PARTITION_REMOVING].size = 0;
	state.arrays[PARTITION_LAST_KNOWN_ELR].size = 0;
	return unassign_directories(c, &state) &&
	       image_change_partition(r->image, partition, &state);
}

/* ---- the state ---- */

enum kmeta_status kmeta_image_keep_brokers(struct kmeta_image *image, const int32_t *brokers,
                                           size_t count, kmeta_rewritten *seen, void *context,
                                           struct kmeta_finding *why)
{
	struct cutting c = { .r = { .image = image, .seen = seen, .context = context } };
	bool room;

	for (size_t i = 0; i < count; i++)
		if (!image_has_node(image, KMETA_BROKER, brokers[i]))
			return finding_set(why, KMETA_BAD_ARGUMENT,
			                   "cannot keep broker %d: it is not registered",
			                   brokers[i]);
	buffer_add(&c.kept, brokers, count * ID);
	numbers_sort(c.kept.at, c.kept.size / ID);
	/* Settings come first, while the registrations still tell the roles of the nodes. */
	room = !c.kept.failed && rewriter_each(&c.r, KMETA_CONFIG, cut_config) &&
	       rewriter_each(&c.r, KMETA_BROKER, cut_registration) &&
	       rewriter_each(&c.r, KMETA_PARTITION, cut_partition) && !c.sorted.failed;
	for (size_t i = 0; i < PARTITION_ARRAYS; i++)
		kmeta_buffer_release(&c.arrays[i]);
	kmeta_buffer_release(&c.sorted);
	kmeta_buffer_release(&c.kept);
	return room ? KMETA_OK : finding_memory(why);
}
