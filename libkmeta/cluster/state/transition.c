/* SPDX-License-Identifier: Apache-2.0 */
/* transition.c: says what happened to a partition between two of its states. */
#include "cluster/state/transition.h"

#include <string.h>

#include "cluster/state/health.h"
#include "core/base/buffer.h"
#include "core/record/decode.h"

enum { NONE = -1, SEVERAL = -2 };

/* ---- sets of brokers ---- */

/*
 * Returns the broker that is in "more" but not in "less". NONE: there is none; SEVERAL: more than
 * one.
 */
static inline int32_t missing_of(struct kmeta_bytes more, struct kmeta_bytes less)
{
	int32_t missing = NONE;

	FOR_EACH_BROKER (id, more)
		if (!wire_has32(less, id))
			missing = missing == NONE ? id : SEVERAL;
	return missing;
}

/*
 * True if both have the same brokers in the same order. A loop is faster than memcmp() for a few
 * numbers.
 */
static bool set_is_same(struct kmeta_bytes a, struct kmeta_bytes b)
{
	size_t at = 0;

	if (a.size != b.size)
		return false;
	while (at < a.size && !memcmp(a.data + at, b.data + at, sizeof(int32_t)))
		at += sizeof(int32_t);
	return at >= a.size;
}

/* ---- kinds of changes ---- */

/*
 * A partition before and after a record. "given" has bits for the arrays to compare, which are known
 * on both sides. "told" has bits for the fields that only the record makes known.
 */
struct step {
	const struct partition *before, *after;
	unsigned given, told;
};

static struct kmeta_bytes was(const struct step *s, enum partition_array array)
{
	return partition_numbers(s->before, array);
}

static struct kmeta_bytes is(const struct step *s, enum partition_array array)
{
	return partition_numbers(s->after, array);
}

static inline bool array_differs(const struct step *s, enum partition_array array)
{
	return s->given >> array & 1 && !set_is_same(was(s, array), is(s, array));
}

static bool is_reordered(const struct step *s)
{
	const struct kmeta_bytes were = was(s, PARTITION_REPLICAS), are = is(s, PARTITION_REPLICAS);

	return !partition_is_moving(s->before) && were.size == are.size &&
	       missing_of(were, are) == NONE;
}

static enum kmeta_cause reassignment_of(const struct step *s)
{
	if (partition_is_moving(s->after))
		return partition_is_moving(s->before) ? KMETA_CAUSE_REASSIGNMENT_CHANGED
		                                      : KMETA_CAUSE_REASSIGNMENT_BEGUN;
	if (reassignment_is_cancelled(s->before, s->after))
		return KMETA_CAUSE_REASSIGNMENT_CANCELLED;
	return is_reordered(s) ? KMETA_CAUSE_REPLICAS_REORDERED : KMETA_CAUSE_REASSIGNMENT_DONE;
}

static bool is_reassigned(const struct step *s)
{
	return s->given & PARTITION_MOVE_ARRAYS &&
	       (array_differs(s, PARTITION_REPLICAS) || array_differs(s, PARTITION_ADDING) ||
	        array_differs(s, PARTITION_REMOVING));
}

static enum kmeta_cause move_of(const struct step *s)
{
	if (s->told & PARTITION_MOVE_ARRAYS)
		return partition_is_moving(s->after) && !partition_is_moving(s->before)
		               ? KMETA_CAUSE_REASSIGNMENT_BEGUN
		               : KMETA_CAUSE_REASSIGNMENT_CHANGED;
	return is_reassigned(s) ? reassignment_of(s) : KMETA_CAUSE_OTHER;
}

static bool elr_differs(const struct step *s)
{
	return s->given & UNKNOWN_ELRS &&
	       (array_differs(s, PARTITION_ELR) || array_differs(s, PARTITION_LAST_KNOWN_ELR));
}

/* True if the first replica became leader and the ISR did not change. */
static bool is_preferred(const struct step *s)
{
	const struct kmeta_bytes replicas = is(s, PARTITION_REPLICAS);

	return !s->told && s->before->leader != NO_LEADER && replicas.size &&
	       wire_at32(replicas, 0) == s->after->leader && !array_differs(s, PARTITION_ISR);
}

/* Returns the broker that left the ISR, or else the one that joined it. */
static int32_t compare_isrs(struct transition *change, const struct step *s)
{
	const struct kmeta_bytes were = was(s, PARTITION_ISR), are = is(s, PARTITION_ISR);
	size_t same = 0;
	int32_t out, in;

	if (!(s->given >> PARTITION_ISR & 1))
		return NONE;
	/* Kafka keeps the order, so most brokers need no search. */
	while (same < were.size && same < are.size &&
	       !memcmp(were.data + same, are.data + same, sizeof(int32_t)))
		same += sizeof(int32_t);
	out = missing_of(bytes_at(were.data + same, were.size - same), are);
	in = missing_of(bytes_at(are.data + same, are.size - same), were);
	change->shrunk = out != NONE;
	change->grown = in != NONE;
	return out != NONE ? out : in;
}

static void compare_leaders(struct transition *change, const struct partition *before,
                            const struct partition *after)
{
	if ((before->unknown | after->unknown) & UNKNOWN_LEADER)
		return;
	change->lost = before->leader != NO_LEADER && after->leader == NO_LEADER;
	change->found = before->leader == NO_LEADER && after->leader != NO_LEADER;
	change->moved = before->leader != after->leader && !change->lost && !change->found;
}

/* A field that was unknown has changed if the record has it: Kafka writes only those that do. */
static enum kmeta_cause cause_of(const struct transition *change, const struct step *s)
{
	if (record_loss_is_election(change->loss))
		return KMETA_CAUSE_UNCLEAN_ELECTION;
	if (change->move != KMETA_CAUSE_OTHER)
		return change->move;
	if (change->lost)
		return KMETA_CAUSE_LEADERS_LOST;
	if (change->moved || change->found)
		return is_preferred(s) ? KMETA_CAUSE_LEADERS_PREFERRED : KMETA_CAUSE_LEADERS_MOVED;
	if (s->told & UNKNOWN_RECOVERY || (s->before->recovery_state && !s->after->recovery_state))
		return KMETA_CAUSE_RECOVERED;
	if (change->shrunk)
		return KMETA_CAUSE_ISR_SHRUNK;
	if (change->grown)
		return KMETA_CAUSE_ISR_GROWN;
	if (change->sets_isr)
		return KMETA_CAUSE_ISR_CHANGED;
	if (change->has_other_directories || s->told & 1 << PARTITION_DIRECTORIES)
		return KMETA_CAUSE_DIRECTORIES_ASSIGNED;
	if (elr_differs(s) || s->told & UNKNOWN_ELRS)
		return KMETA_CAUSE_ELR_CHANGED;
	return s->before->leader_epoch != s->after->leader_epoch ? KMETA_CAUSE_EPOCHS_RAISED
	                                                         : KMETA_CAUSE_OTHER;
}

/*
 * The broker that the change is about: the one that left or joined the ISR, the previous leader, or
 * the one that left the ELR. NONE also if there are several.
 */
static int32_t broker_of(const struct transition *change, const struct step *s, int32_t broker)
{
	if (broker == NONE && (change->lost || change->moved))
		broker = s->before->leader;
	if (broker == NONE && !change->found && array_differs(s, PARTITION_ELR))
		broker = missing_of(was(s, PARTITION_ELR), is(s, PARTITION_ELR));
	return broker == SEVERAL ? NONE : broker;
}

/* ---- changes of unknown partitions, if the log begins late ---- */

/*
 * Completes a change of a partition that was known in part. The record may have the leader although
 * that did not change: if the replicas change, and in early releases if the ISR does.
 */
static void change_by_told(struct transition *change, const struct step *s, int32_t broker)
{
	change->sets_isr = s->told >> PARTITION_ISR & 1;
	if (s->told & UNKNOWN_LEADER) {
		change->lost = s->after->leader == NO_LEADER;
		change->moved = !change->lost && change->move == KMETA_CAUSE_OTHER &&
		                !(s->given & GIVES_ANY_LEADER && change->sets_isr);
	} else if (broker == NONE && (change->lost || change->moved)) {
		broker = s->before->leader;
	}
	/* The last replica in sync stays in the ISR when it fails. */
	if (broker == NONE && change->lost && s->after->counts[PARTITION_ISR] == 1)
		broker = wire_at32(is(s, PARTITION_ISR), 0);
	change->broker = broker == SEVERAL ? NONE : broker;
	change->is_open = change->broker == NONE &&
	                  (change->lost || change->moved || change->found || change->sets_isr);
	change->cause = cause_of(change, s);
}

bool transition_isr_has(const struct transition *change, int32_t broker)
{
	return wire_has32(partition_numbers(change->after, PARTITION_ISR), broker);
}

bool transition_may_drop(const struct transition *change, int32_t broker)
{
	return change->broker == broker ||
	       (change->is_open && change->leader != broker && !transition_isr_has(change, broker));
}

/* ---- any change ---- */

/* Most changes keep the leader, and only add to the ISR or only take from it. */
static bool may_lose_records(const struct transition *change, const struct step *s)
{
	return s->told ||
	       ((change->moved || change->found ||
	         (change->grown && (change->shrunk || !s->before->counts[PARTITION_ISR]))) &&
	        record_loss_is_possible(s->before, s->after->leader, s->after->recovery_state,
	                                is(s, PARTITION_ISR)));
}

static bool rose_by_one(int32_t before, int32_t after)
{
	return (int64_t)after - before == 1;
}

/*
 * Over several records, a replica may have caught up before it was elected. That takes a leader.
 * Otherwise only Kafka's mark shows a loss.
 */
static enum record_loss loss_over_time(const struct step *s)
{
	const struct partition *const before = s->before, *const after = s->after;
	const bool is_direct =
		rose_by_one(before->partition_epoch, after->partition_epoch) ||
		(before->leader == NO_LEADER &&
	         rose_by_one(before->leader_epoch, after->leader_epoch) && !is_reassigned(s));

	if (is_direct && !before->unknown && !after->unknown)
		return record_loss_of_change(before, after);
	return after->recovery_state && !before->recovery_state ? RECORDS_OF_UNCLEAN_LEADER
	                                                        : RECORDS_KEPT;
}

static void classify_step(struct transition *change, const struct step *s)
{
	const int32_t broker = compare_isrs(change, s);

	compare_leaders(change, s->before, s->after);
	change->move = move_of(s);
	change->has_other_directories = s->given >> PARTITION_DIRECTORIES & 1 &&
	                                !partition_same_directories(s->before, s->after);
	if (s->given & GIVES_MANY_RECORDS)
		change->loss = loss_over_time(s);
	else if (may_lose_records(change, s))
		change->loss = record_loss_of_change(s->before, s->after);
	if (s->told) {
		change_by_told(change, s, broker);
		return;
	}
	change->broker = broker_of(change, s, broker);
	change->cause = cause_of(change, s);
	/*
	 * Early releases write this when they fence the last broker in the ISR, which had lost the
	 * partition before.
	 */
	if (change->cause == KMETA_CAUSE_EPOCHS_RAISED && s->after->leader == NO_LEADER &&
	    s->after->counts[PARTITION_ISR] == 1)
		change->broker = wire_at32(is(s, PARTITION_ISR), 0);
}

void transition_of(struct transition *change, const struct partition *before,
                   const struct partition *after, unsigned given)
{
	/* A partition that appears with unknown fields has existed before the log. */
	static const struct partition unseen = { .leader = NO_LEADER, .unknown = UNKNOWN_ALL };

	if (!before && after && after->unknown)
		before = &unseen;
	*change = (struct transition){ .cause = KMETA_CAUSE_OTHER,
		                       .move = KMETA_CAUSE_OTHER,
		                       .broker = NONE,
		                       .leader = after ? after->leader : NO_LEADER,
		                       .before = before,
		                       .after = after };
	if (before && after)
		classify_step(change,
		              &(struct step){ before, after,
		                              given & ~(unsigned)(before->unknown | after->unknown),
		                              before->unknown & ~(unsigned)after->unknown });
}

/* ---- log directories ---- */

static bool is_real_directory(struct kmeta_bytes id)
{
	return id.size && !health_is_reserved_directory(id.data);
}

static bool has_registered_directory(const struct kmeta_image *image, int32_t id,
                                     struct kmeta_bytes directory)
{
	const struct item *broker = image_node(image, KMETA_BROKER, id);
	struct kmeta_fields fields = { 0 };
	struct kmeta_finding ignored; /* out of memory, so nothing is shown */
	const bool has = broker && item_decode(broker, &fields, &ignored) == KMETA_OK &&
	                 wire_has(fields_bytes(&fields, "logDirs"), directory.data, IMAGE_ID);

	kmeta_fields_release(&fields);
	return has;
}

/* Brokers also report where a replica has always been, or that it was lost with its disk. */
bool transition_moves_on_disk(const struct transition *change, const struct kmeta_image *image)
{
	struct partition_room rooms[2];
	struct partition_state before, after;

	if (!change->has_other_directories)
		return false;
	partition_unpack(&before, change->before, &rooms[0]);
	partition_unpack(&after, change->after, &rooms[1]);
	for (size_t i = 0; i < change->after->counts[PARTITION_REPLICAS] && i < FEW_DIRECTORIES;
	     i++) {
		const int32_t id = wire_at32(after.arrays[PARTITION_REPLICAS], i);
		const struct kmeta_bytes from = directory_of_replica(&before, id),
					 to = directory_of_replica(&after, id);

		if (is_real_directory(from) && is_real_directory(to) && !bytes_equal(from, to) &&
		    has_registered_directory(image, id, from))
			return true;
	}
	return false;
}
