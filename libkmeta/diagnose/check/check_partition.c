/* SPDX-License-Identifier: Apache-2.0 */
/*
 * check_partition.c: checks that the replicas, ISR, ELR, leader, epochs and directories of a
 * partition fit together, by the rules of Kafka's PartitionChangeBuilder and
 * ReplicationControlManager.
 */
#include "diagnose/check/check_partition.h"

#include <string.h>

#include "cluster/state/health.h"
#include "core/base/buffer.h"
#include "core/base/wire.h"
#include "diagnose/node/replicas.h"

enum {
	ID = 4,   /* the size of a node's id */
	FEW = 32, /* compare arrays of up to so many ids */
};

/* ---- arrays of a partition ---- */

static const char *const names[PARTITION_ARRAYS] = {
	[PARTITION_REPLICAS] = "replicas",          [PARTITION_ISR] = "isr",
	[PARTITION_REMOVING] = "removingReplicas",  [PARTITION_ADDING] = "addingReplicas",
	[PARTITION_ELR] = "eligibleLeaderReplicas", [PARTITION_LAST_KNOWN_ELR] = "lastKnownElr",
};

#define ODD(c, ...) (c)->odd((c)->context, __VA_ARGS__)

static void check_replica_twins(const struct partition_check *c, const struct partition_state *s,
                                enum partition_array array)
{
	const struct kmeta_bytes ids = s->arrays[array];

	for (size_t at = ID; at < ids.size; at += ID)
		if (wire_has((struct kmeta_bytes){ ids.data, at }, ids.data + at, ID)) {
			ODD(c, "%s contains broker %d twice", names[array],
			    (int32_t)wire_get32(ids.data + at));
			return;
		}
}

/*
 * Reports nodes in an array that are no replicas. Removing replicas may be missing among the
 * replicas already.
 */
static void check_within(const struct partition_check *c, const struct partition_state *s,
                         enum partition_array array)
{
	const struct kmeta_bytes ids = s->arrays[array];

	for (size_t at = 0; at < ids.size; at += ID)
		if (!wire_has(s->arrays[PARTITION_REPLICAS], ids.data + at, ID)) {
			ODD(c, "%s contains broker %d, which is not a replica", names[array],
			    (int32_t)wire_get32(ids.data + at));
			return;
		}
}

static void check_apart(const struct partition_check *c, const struct partition_state *s,
                        enum partition_array array, enum partition_array other)
{
	const struct kmeta_bytes ids = s->arrays[array];

	for (size_t at = 0; at < ids.size; at += ID)
		if (wire_has(s->arrays[other], ids.data + at, ID)) {
			ODD(c, "node %d is in both %s and %s", (int32_t)wire_get32(ids.data + at),
			    names[array], names[other]);
			return;
		}
}

/* True if the record sets the array. */
static bool has_changed(const struct partition_check *c, enum partition_array array)
{
	return c->changed & 1u << array;
}

/* True if the record sets replicas or their directories. */
static bool has_moved(const struct partition_check *c)
{
	return has_changed(c, PARTITION_REPLICAS) || has_changed(c, PARTITION_DIRECTORIES);
}

/* Reports an array that is too long. The other checks are skipped then. */
static bool has_long_array(const struct partition_check *c, const struct partition *p,
                           const struct partition_state *s)
{
	/* In a small partition, no array can be too long. */
	if (partition_size(p) <= (size_t)FEW * ID)
		return false;
	for (enum partition_array i = PARTITION_REPLICAS; i < PARTITION_ARRAYS; i++) {
		if (s->arrays[i].size <= (size_t)FEW * ID)
			continue;
		if (has_changed(c, i))
			ODD(c, "%s is unusually long (%zu nodes)", names[i],
			    s->arrays[i].size / ID);
		return true;
	}
	return false;
}

/*
 * Returns the arrays to check after a change, as bits. New replicas may be wrong for all of them.
 */
static unsigned arrays_to_check(const struct partition_check *c)
{
	return (has_changed(c, PARTITION_REPLICAS) ? PARTITION_ALL_ARRAYS : c->changed) &
	       ~(1u << PARTITION_DIRECTORIES);
}

static void check_arrays(const struct partition_check *c, const struct partition_state *s)
{
	for (unsigned left = arrays_to_check(c); left; left &= left - 1) {
		const enum partition_array i = (enum partition_array)__builtin_ctz(left);

		if (has_changed(c, i))
			check_replica_twins(c, s, i);
		/* lastKnownElr holds the previous leader, which may no longer be a replica. */
		if (i != PARTITION_REPLICAS && i != PARTITION_LAST_KNOWN_ELR)
			check_within(c, s, i);
	}
	if (has_changed(c, PARTITION_ISR) || has_changed(c, PARTITION_ELR))
		check_apart(c, s, PARTITION_ISR, PARTITION_ELR);
}

static void check_nodes(const struct partition_check *c, const struct partition_state *s)
{
	const struct kmeta_bytes replicas = s->arrays[PARTITION_REPLICAS];
	const struct kmeta_bytes before = kmeta_buffer_bytes(&c->replicas);

	if (!replicas.size)
		ODD(c, "the partition has no replicas");
	for (size_t at = 0; at < replicas.size; at += ID) {
		const int32_t id = (int32_t)wire_get32(replicas.data + at);

		/*
		 * Test first whether the replica was there before, which is faster and mostly true.
		 */
		if (id >= 0 && (!c->known || wire_has(before, replicas.data + at, ID) ||
		                known_nodes_has(c->known, id, NULL)))
			continue;
		ODD(c, "replica %d is on a broker that was never registered", id);
		return;
	}
}

/* The leader must be in the ISR. After an unclean election it is the only one there. */
static void check_partition_leader(const struct partition_check *c, const struct partition_state *s)
{
	if (s->leader < -1)
		ODD(c, "invalid leader %d: expected a node ID or -1", s->leader);
	else if (s->leader >= 0 && !wire_has32(s->arrays[PARTITION_ISR], s->leader))
		ODD(c, "leader %d is not in the ISR", s->leader);
}

static void check_partition_epochs(const struct partition_check *c, const struct partition_state *s,
                                   bool is_new)
{
	if (s->leader_epoch < 0 || s->partition_epoch < 0)
		ODD(c, "negative epoch: leaderEpoch %d, partitionEpoch %d", s->leader_epoch,
		    s->partition_epoch);
	else if (is_new && (s->leader_epoch || s->partition_epoch))
		ODD(c, "a new partition has leaderEpoch %d and partitionEpoch %d, expected 0",
		    s->leader_epoch, s->partition_epoch);
}

/* ---- directories: Kafka's DirectoryId ---- */

/* True if the replica had this directory before. */
static bool had_directory(const struct partition_check *c, const uint8_t *id,
                          const uint8_t *directory)
{
	const struct kmeta_bytes replicas = kmeta_buffer_bytes(&c->replicas);
	const struct kmeta_bytes directories = kmeta_buffer_bytes(&c->directories);

	for (size_t i = 0; i < replicas.size / ID && (i + 1) * IMAGE_ID <= directories.size; i++)
		if (!memcmp(replicas.data + i * ID, id, ID))
			return !memcmp(directories.data + i * IMAGE_ID, directory, IMAGE_ID);
	return false;
}

/* A broker may assign replicas to its directories before it registers these. */
static void check_directories(const struct partition_check *c, const struct partition_state *s)
{
	const struct kmeta_bytes replicas = s->arrays[PARTITION_REPLICAS];
	const struct kmeta_bytes directories = s->arrays[PARTITION_DIRECTORIES];

	for (size_t i = 0; i < replicas.size / ID && (i + 1) * IMAGE_ID <= directories.size; i++) {
		const uint8_t *id = replicas.data + i * ID;
		const uint8_t *directory = directories.data + i * IMAGE_ID;
		const int32_t broker = (int32_t)wire_get32(id);

		if (!directory_is_real(directory)) {
			if (directory[IMAGE_ID - 1] > DIRECTORY_LOST)
				ODD(c, "replica %d has a reserved directory ID", broker);
		} else if (c->known && !had_directory(c, id, directory) &&
		           !known_nodes_has(c->known, broker, directory)) {
			if (has_changed(c, PARTITION_REPLICAS))
				ODD(c, NEVER_REGISTERED, broker, broker);
			else
				c->early(c->context, broker, directory);
		}
	}
}

/* ---- all checks ---- */

bool partition_check_before(struct partition_check *c, const struct partition *p, unsigned changed)
{
	struct partition_room room;
	struct partition_state state;

	c->replicas.size = c->directories.size = 0;
	c->existed = p;
	c->changed = changed;
	if (!p || !has_moved(c))
		return true;
	partition_unpack(&state, p, &room);
	buffer_add(&c->replicas, state.arrays[PARTITION_REPLICAS].data,
	           state.arrays[PARTITION_REPLICAS].size);
	buffer_add(&c->directories, state.arrays[PARTITION_DIRECTORIES].data,
	           state.arrays[PARTITION_DIRECTORIES].size);
	return !c->replicas.failed && !c->directories.failed;
}

void partition_check_after(const struct partition_check *c, const struct partition *p, bool is_new)
{
	struct partition_room room;
	struct partition_state state;

	partition_unpack(&state, p, has_moved(c) ? &room : NULL);
	if (p->id < 0)
		ODD(c, "invalid partition number %d", p->id);
	check_partition_epochs(c, &state, is_new);
	if (has_long_array(c, p, &state))
		return;
	check_arrays(c, &state);
	check_partition_leader(c, &state);
	if (!has_moved(c))
		return;
	if (c->existed &&
	    bytes_equal(kmeta_buffer_bytes(&c->replicas), state.arrays[PARTITION_REPLICAS]) &&
	    bytes_equal(kmeta_buffer_bytes(&c->directories), state.arrays[PARTITION_DIRECTORIES]))
		return;
	check_nodes(c, &state);
	check_directories(c, &state);
}

void partition_check_release(struct partition_check *c)
{
	kmeta_buffer_release(&c->replicas);
	kmeta_buffer_release(&c->directories);
}
