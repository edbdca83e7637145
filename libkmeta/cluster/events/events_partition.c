/* SPDX-License-Identifier: Apache-2.0 */
/* events_partition.c: finds the cause and the effects of a change of a partition. */
#include "cluster/events/events_partition.h"

#include <string.h>

#include "core/base/wire.h"

enum { NONE = -1, SEVERAL = -2 };

/* ---- sets of brokers ---- */

/*
 * Returns the broker that is in "more" but not in "less". NONE: there is none; SEVERAL: more than
 * one.
 */
static int32_t missing_of(struct kmeta_bytes more, struct kmeta_bytes less)
{
	int32_t missing = NONE;

	for (size_t i = 0; i < more.size / sizeof(int32_t); i++)
		if (!wire_has32(less, wire_at32(more, i)))
			missing = missing == NONE ? wire_at32(more, i) : SEVERAL;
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
 * A partition before and after a record. "given" has bits for the arrays in the record; the others
 * did not change.
 */
struct step {
	const struct partition *before, *after;
	unsigned given;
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

static bool is_moving(const struct partition *p)
{
	return p->counts[PARTITION_ADDING] || p->counts[PARTITION_REMOVING];
}

static bool is_reordered(const struct step *s)
{
	const struct kmeta_bytes were = was(s, PARTITION_REPLICAS), are = is(s, PARTITION_REPLICAS);

	return !is_moving(s->before) && were.size == are.size && missing_of(were, are) == NONE;
}

static enum kmeta_cause reassignment_of(const struct step *s)
{
	if (is_moving(s->after))
		return is_moving(s->before) ? KMETA_CAUSE_REASSIGNMENT_CHANGED
		                            : KMETA_CAUSE_REASSIGNMENT_BEGUN;
	if (reassignment_is_cancelled(s->before, s->after))
		return KMETA_CAUSE_REASSIGNMENT_CANCELLED;
	return is_reordered(s) ? KMETA_CAUSE_REPLICAS_REORDERED : KMETA_CAUSE_REASSIGNMENT_DONE;
}

enum {
	MOVING = 1 << PARTITION_REPLICAS | 1 << PARTITION_ADDING | 1 << PARTITION_REMOVING,
	ELRS = 1 << PARTITION_ELR | 1 << PARTITION_LAST_KNOWN_ELR
};

static bool is_reassigned(const struct step *s)
{
	return s->given & MOVING &&
	       (array_differs(s, PARTITION_REPLICAS) || array_differs(s, PARTITION_ADDING) ||
	        array_differs(s, PARTITION_REMOVING));
}

static bool elr_differs(const struct step *s)
{
	return s->given & ELRS &&
	       (array_differs(s, PARTITION_ELR) || array_differs(s, PARTITION_LAST_KNOWN_ELR));
}

/* True if the first replica became leader and the ISR did not change. */
static bool is_preferred(const struct step *s)
{
	const struct kmeta_bytes replicas = is(s, PARTITION_REPLICAS);

	return s->before->leader != NO_LEADER && replicas.size &&
	       wire_at32(replicas, 0) == s->after->leader && !array_differs(s, PARTITION_ISR);
}

/* Returns the broker that left the ISR, or else the one that joined it. */
static int32_t compare_isrs(struct event_change *change, const struct step *s)
{
	int32_t out, in;

	if (!array_differs(s, PARTITION_ISR))
		return NONE;
	out = missing_of(was(s, PARTITION_ISR), is(s, PARTITION_ISR));
	in = missing_of(is(s, PARTITION_ISR), was(s, PARTITION_ISR));
	change->shrunk = out != NONE;
	change->grown = in != NONE;
	return out != NONE ? out : in;
}

static void compare_leaders(struct event_change *change, const struct partition *before,
                            const struct partition *after)
{
	change->lost = before->leader != NO_LEADER && after->leader == NO_LEADER;
	change->found = before->leader == NO_LEADER && after->leader != NO_LEADER;
	change->moved = before->leader != after->leader && !change->lost && !change->found;
}

static enum kmeta_cause cause_of(const struct event_change *change, const struct step *s)
{
	if (record_loss_is_election(change->loss))
		return KMETA_CAUSE_UNCLEAN_ELECTION;
	if (is_reassigned(s))
		return reassignment_of(s);
	if (change->lost)
		return KMETA_CAUSE_LEADERS_LOST;
	if (change->moved || change->found)
		return is_preferred(s) ? KMETA_CAUSE_LEADERS_PREFERRED : KMETA_CAUSE_LEADERS_MOVED;
	if (s->before->recovery_state && !s->after->recovery_state)
		return KMETA_CAUSE_RECOVERED;
	if (change->shrunk)
		return KMETA_CAUSE_ISR_SHRUNK;
	if (change->grown)
		return KMETA_CAUSE_ISR_GROWN;
	if (change->moved_on_disk)
		return KMETA_CAUSE_DIRECTORIES_ASSIGNED;
	if (elr_differs(s))
		return KMETA_CAUSE_ELR_CHANGED;
	return s->before->leader_epoch != s->after->leader_epoch ? KMETA_CAUSE_EPOCHS_RAISED
	                                                         : KMETA_CAUSE_OTHER;
}

/*
 * The broker that the change is about: the one that left or joined the ISR, the previous leader, or
 * the one that left the ELR. NONE also if there are several.
 */
static int32_t broker_of(const struct event_change *change, const struct step *s, int32_t broker)
{
	if (broker == NONE && (change->lost || change->moved))
		broker = s->before->leader;
	if (broker == NONE && !change->found && array_differs(s, PARTITION_ELR))
		broker = missing_of(was(s, PARTITION_ELR), is(s, PARTITION_ELR));
	return broker == SEVERAL ? NONE : broker;
}

/* ---- changes of unknown partitions, if the log begins late ---- */

/*
 * Finds the cause without the previous state, by the fields that the record has: Kafka writes only
 * those that change.
 */
static enum kmeta_cause cause_by_told(const struct event_change *change,
                                      const struct partition *after, unsigned told)
{
	if (record_loss_is_election(change->loss))
		return KMETA_CAUSE_UNCLEAN_ELECTION;
	if (told & MOVING)
		return is_moving(after) ? KMETA_CAUSE_REASSIGNMENT_BEGUN
		                        : KMETA_CAUSE_REASSIGNMENT_CHANGED;
	if (change->lost)
		return KMETA_CAUSE_LEADERS_LOST;
	if (change->moved || change->found)
		return KMETA_CAUSE_LEADERS_MOVED;
	if (told & UNKNOWN_RECOVERY)
		return KMETA_CAUSE_RECOVERED;
	if (change->shrunk || change->grown)
		return change->shrunk ? KMETA_CAUSE_ISR_SHRUNK : KMETA_CAUSE_ISR_GROWN;
	if (change->sets_isr)
		return KMETA_CAUSE_ISR_CHANGED;
	if (told & 1 << PARTITION_DIRECTORIES)
		return KMETA_CAUSE_DIRECTORIES_ASSIGNED;
	return told & ELRS ? KMETA_CAUSE_ELR_CHANGED : KMETA_CAUSE_OTHER;
}

/*
 * Fills in a change of a partition that was known in part. "told" has bits for what the record made
 * known. The record may have the leader although that did not change: if the replicas change, and
 * in early releases if the ISR does.
 */
static void change_by_told(struct event_change *change, const struct step *s,
                           struct event_partition was_there, unsigned told)
{
	const struct partition *const before = s->before, *const after = s->after;
	const bool is_moved = told & MOVING || (before && is_reassigned(s));

	change->leader = after->leader;
	change->after = after;
	change->sets_isr = told >> PARTITION_ISR & 1;
	if (before)
		change->broker = compare_isrs(change, s);
	if (told & UNKNOWN_LEADER) {
		change->lost = after->leader == NO_LEADER;
		change->moved = !change->lost && !is_moved &&
		                !(s->given & GIVES_ANY_LEADER && change->sets_isr);
	} else if (!(was_there.unknown & UNKNOWN_LEADER)) {
		compare_leaders(change, before, after);
		if (change->broker == NONE && (change->lost || change->moved))
			change->broker = before->leader;
	}
	if (change->broker == SEVERAL)
		change->broker = NONE;
	if ((change->moved || change->found) && after->recovery_state &&
	    !(before && before->recovery_state))
		change->loss = RECORDS_OF_UNCLEAN_LEADER;
	change->is_open = change->broker == NONE &&
	                  (change->lost || change->moved || change->found || change->sets_isr);
	change->cause = is_moved && !(told & MOVING) ? reassignment_of(s)
	                                             : cause_by_told(change, after, told);
}

bool event_isr_has(const struct event_change *change, int32_t broker)
{
	return wire_has32(partition_numbers(change->after, PARTITION_ISR), broker);
}

bool event_may_be_loss(const struct event_change *change, int32_t broker)
{
	return change->broker == broker ||
	       (change->is_open && change->leader != broker && !event_isr_has(change, broker));
}

/* ---- any change ---- */

/* Most changes keep the leader, and only add to the ISR or only take from it. */
static bool may_lose_records(const struct event_change *change, const struct step *s)
{
	return (change->moved || change->found ||
	        (change->grown && (change->shrunk || !s->before->counts[PARTITION_ISR]))) &&
	       record_loss_is_possible(s->before, s->after->leader, s->after->recovery_state,
	                               is(s, PARTITION_ISR));
}

void event_change_of(struct event_change *change, struct event_partition was_there,
                     struct event_partition is_there, unsigned given)
{
	const struct partition *const before = was_there.at, *const after = is_there.at;
	const unsigned told = was_there.unknown & ~is_there.unknown;
	const struct step s = { before, after, given & ~was_there.unknown };
	int32_t broker;

	*change = (struct event_change){ .cause = KMETA_CAUSE_OTHER, .broker = -1, .leader = -1 };
	if (after && told)
		change_by_told(change, &s, was_there, told);
	if (!before || !after || told)
		return;
	broker = compare_isrs(change, &s);
	change->leader = after->leader;
	compare_leaders(change, before, after);
	if (may_lose_records(change, &s))
		change->loss = record_loss_of_change(
			before, after, !(was_there.unknown & (1 << PARTITION_ISR | ELRS)));
	change->broker = broker_of(change, &s, broker);
	change->moved_on_disk =
		given >> PARTITION_DIRECTORIES & 1 && !partition_same_directories(before, after);
	change->cause = cause_of(change, &s);
	/*
	 * Early releases write this when they fence the last broker in the ISR, which had lost the
	 * partition before.
	 */
	if (change->cause == KMETA_CAUSE_EPOCHS_RAISED && after->leader == NO_LEADER &&
	    after->counts[PARTITION_ISR] == 1)
		change->broker = wire_at32(is(&s, PARTITION_ISR), 0);
}

static void count_leader(struct kmeta_effects *effects, int32_t leader)
{
	size_t i = 0;

	while (i < effects->to_count && effects->to[i].broker != leader)
		i++;
	if (i == KMETA_MOVED_BROKERS) {
		effects->to_others++;
		return;
	}
	if (i == effects->to_count) {
		effects->to[i].broker = leader;
		effects->to[i].leaders = 0;
		effects->to_count++;
	}
	effects->to[i].leaders++;
}

void event_count_effects(struct kmeta_effects *effects, const struct event_change *change)
{
	effects->partitions++;
	effects->moved += change->moved;
	effects->lost += change->lost;
	effects->found += change->found;
	effects->unclean += record_loss_is_election(change->loss);
	effects->shrunk += change->shrunk;
	effects->grown += change->grown;
	if (change->moved || change->found)
		count_leader(effects, change->leader);
}
