/* SPDX-License-Identifier: Apache-2.0 */
/*
 * problems_partition.c: finds problems of partitions. Checks each partition once and keeps its
 * problems as bits. Makes text only for those that the caller gets.
 */
#include <stdlib.h>
#include <string.h>

#include "base/buffer.h"
#include "base/finding.h"
#include "base/wire.h"
#include "print/scalar.h"
#include "problems/problem.h"
#include "record/kind.h"
#include "state/expect.h"
#include "state/health.h"
#include "state/walk.h"

enum { NUMBER = 4, RECOVERING = 1 };

/* A reassignment without any change for this long is stuck. */
enum { STUCK_MILLISECONDS = 10 * 60 * 1000 };

/* The problems of partitions, in the order of their bits. */
static const enum kmeta_problem_code partition_codes[] = {
	KMETA_PROBLEM_NO_LEADER,
	KMETA_PROBLEM_LEADER_OFFLINE,
	KMETA_PROBLEM_UNDER_MIN_ISR,
	KMETA_PROBLEM_REPLICA_WITHOUT_BROKER,
	KMETA_PROBLEM_REPLICA_WITHOUT_DIRECTORY,
	KMETA_PROBLEM_UNDER_REPLICATED,
	KMETA_PROBLEM_REASSIGNMENT_STUCK,
	KMETA_PROBLEM_UNCLEAN_ELECTION,
	KMETA_PROBLEM_REASSIGNING,
};

static uint16_t problem_bit(enum kmeta_problem_code code)
{
	unsigned bit = 0;

	while (partition_codes[bit] != code)
		bit++;
	return (uint16_t)(1u << bit);
}

/* ---- replicas ---- */

static bool lacks_directory(const struct problems *p, const struct partition_state *state,
                            size_t replica)
{
	const struct kmeta_bytes directories = state->arrays[PARTITION_DIRECTORIES];
	const struct problem_broker *broker =
		problem_broker(p, wire_at32(state->arrays[PARTITION_REPLICAS], replica));

	return broker && (replica + 1) * IMAGE_ID <= directories.size &&
	       !health_has_directory(broker->directories, directories.data + replica * IMAGE_ID);
}

static bool waits_for_offline(const struct problems *p, struct kmeta_bytes adding)
{
	for (size_t i = 0; i < adding.size / NUMBER; i++)
		if (!problem_is_online(p, wire_at32(adding, i)))
			return true;
	return false;
}

/* ---- checking partitions ---- */

static bool is_stuck(const struct problems *p, const struct partition *partition,
                     const struct partition_state *state)
{
	const struct since_partition *known =
		p->since ? since_partition(p->since, partition) : NULL;
	int64_t moved = p->since ? since_begin(p->since).time : -1;

	if (known && known->moved.offset != SINCE_BEFORE)
		moved = known->moved.time;
	return waits_for_offline(p, state->arrays[PARTITION_ADDING]) ||
	       (moved >= 0 && p->image->moment.timestamp - moved >= STUCK_MILLISECONDS);
}

static uint16_t judge_replicas(struct problems *p, const struct partition_state *state)
{
	const struct kmeta_bytes replicas = state->arrays[PARTITION_REPLICAS];
	uint16_t is = 0;

	for (size_t i = 0; i < replicas.size / NUMBER; i++) {
		const struct problem_broker *broker = problem_broker(p, wire_at32(replicas, i));

		if (broker)
			p->brokers.at[broker - p->brokers.at].has_replicas = true;
		if (!broker)
			is |= problem_bit(KMETA_PROBLEM_REPLICA_WITHOUT_BROKER);
		else if (lacks_directory(p, state, i))
			is |= problem_bit(KMETA_PROBLEM_REPLICA_WITHOUT_DIRECTORY);
	}
	return is;
}

/* Returns only the worst of these problems, since the others follow from it. */
static uint16_t judge_isr(const struct problems *p, const struct partition *partition,
                          unsigned health)
{
	if (health & HEALTH_LEADERLESS)
		return problem_bit(KMETA_PROBLEM_NO_LEADER);
	/* In a partial state, an unknown broker may be online. */
	if (!p->image->is_partial && !problem_is_online(p, partition->leader))
		return problem_bit(KMETA_PROBLEM_LEADER_OFFLINE);
	if (health & HEALTH_UNDER_MIN_ISR)
		return problem_bit(KMETA_PROBLEM_UNDER_MIN_ISR);
	return health & HEALTH_UNDER_REPLICATED ? problem_bit(KMETA_PROBLEM_UNDER_REPLICATED) : 0;
}

static uint16_t judge(struct problems *p, const struct partition *partition)
{
	const unsigned health = health_of_partition(p->image, partition);
	const struct since_partition *known =
		p->since ? since_partition(p->since, partition) : NULL;
	struct partition_room room;
	struct partition_state state;
	uint16_t is;

	partition_unpack(&state, partition, &room);
	is = judge_isr(p, partition, health);
	if (!p->image->is_partial)
		is |= judge_replicas(p, &state);
	if (health & HEALTH_REASSIGNING)
		is |= problem_bit(is_stuck(p, partition, &state) ? KMETA_PROBLEM_REASSIGNMENT_STUCK
		                                                 : KMETA_PROBLEM_REASSIGNING);
	if (state.recovery_state == RECOVERING || (known && known->unclean))
		is |= problem_bit(KMETA_PROBLEM_UNCLEAN_ELECTION);
	return is;
}

enum kmeta_status problems_judge_partitions(struct problems *p)
{
	size_t topics, number = 0;

	p->topics = walk_topics(p->image, &topics);
	p->topics_are = calloc(topics + 1, sizeof(*p->topics_are));
	p->partitions = calloc(p->image->counts[KMETA_PARTITION] + 1, sizeof(*p->partitions));
	if (!p->topics || !p->topics_are || !p->partitions)
		return finding_memory(p->why);
	for (size_t t = 0; t < topics; t++) {
		expect_topics(p->topics + t, topics - t);
		if (!partition_list_fill(&p->list, p->topics[t]))
			return finding_memory(p->why);
		for (size_t i = 0; i < p->list.count; i++) {
			const uint16_t is = judge(p, p->list.at[i]);

			p->partitions[number++] = is;
			p->topics_are[t] |= is;
		}
	}
	return KMETA_OK;
}

/* ---- messages ---- */

static void put_ids(struct problems *p, const char *name, struct kmeta_bytes ids)
{
	problem_say(p, "%s [", name);
	for (size_t i = 0; i < ids.size / NUMBER; i++)
		problem_say(p, "%s%d", i ? "," : "", wire_at32(ids, i));
	problem_say(p, "]");
}

/* True if the broker has the log directory of its replica. */
static bool has_directory(const struct problems *p, const struct partition_state *state, int32_t id)
{
	for (size_t i = 0; i < state->arrays[PARTITION_REPLICAS].size / NUMBER; i++)
		if (wire_at32(state->arrays[PARTITION_REPLICAS], i) == id)
			return !lacks_directory(p, state, i);
	return true;
}

static bool is_usable(const struct problems *p, const struct partition_state *state, int32_t id)
{
	return problem_is_online(p, id) && has_directory(p, state, id);
}

/* Appends the brokers of a list that may become leader. Returns their number so far. */
static size_t put_candidates(struct problems *p, const struct partition_state *state,
                             enum partition_array array, const char *from, size_t count)
{
	const struct kmeta_bytes ids = state->arrays[array];

	for (size_t i = 0; i < ids.size / NUMBER; i++, count++)
		problem_say(p, "%sbroker %d (%s, %s%s)", count ? ", " : "", wire_at32(ids, i), from,
		            problem_standing(p, wire_at32(ids, i)),
		            has_directory(p, state, wire_at32(ids, i)) ? ""
		                                                       : ", its directory is lost");
	return count;
}

static bool any_usable(const struct problems *p, const struct partition_state *state,
                       enum partition_array array)
{
	const struct kmeta_bytes ids = state->arrays[array];

	for (size_t i = 0; i < ids.size / NUMBER; i++)
		if (is_usable(p, state, wire_at32(ids, i)))
			return true;
	return false;
}

/*
 * Appends the replicas that are online but not in the ISR. They can become leader only by an
 * unclean election.
 */
static void put_unclean_candidates(struct problems *p, const struct partition_state *state)
{
	const struct kmeta_bytes replicas = state->arrays[PARTITION_REPLICAS];
	size_t count = 0;

	for (size_t i = 0; i < replicas.size / NUMBER; i++) {
		const int32_t id = wire_at32(replicas, i);

		if (!is_usable(p, state, id) || wire_has32(state->arrays[PARTITION_ISR], id) ||
		    wire_has32(state->arrays[PARTITION_ELR], id))
			continue;
		problem_say(p, "%s%d", count++ ? ", " : "; unclean, with loss of records: broker ",
		            id);
	}
}

static struct kmeta_bytes problem_path(struct problems *p)
{
	return kmeta_buffer_bytes(&p->path);
}

static void say_no_leader(struct problems *p, const struct partition *partition,
                          const struct partition_state *state)
{
	const struct kmeta_bytes isr = state->arrays[PARTITION_ISR],
				 elr = state->arrays[PARTITION_ELR],
				 last = state->arrays[PARTITION_LAST_KNOWN_ELR];

	const bool usable =
		any_usable(p, state, PARTITION_ISR) || any_usable(p, state, PARTITION_ELR);

	problem_say(p, "no leader; ");
	if (isr.size || elr.size) {
		problem_say(p, "may lead: ");
		put_candidates(p, state, PARTITION_ELR, "ELR",
		               put_candidates(p, state, PARTITION_ISR, "ISR", 0));
	} else if (last.size) {
		problem_say(p, "no replica is sure to have all records; led last: ");
		put_candidates(p, state, PARTITION_LAST_KNOWN_ELR, "last known ELR", 0);
	} else {
		problem_say(p, "ISR and ELR are empty: no replica is sure to have all records");
	}
	if (!usable)
		put_unclean_candidates(p, state);
	if (usable) {
		problem_put_tool(p, "kafka-leader-election.sh");
		problem_command(p, " --election-type preferred --topic ");
		kmeta_shell_word(&p->command, topic_name(partition->topic));
		problem_command(p, " --partition %d", partition->id);
	} else {
		problem_put_own(p, "kmeta-history", problem_path(p));
	}
}

static void say_leader_offline(struct problems *p, const struct partition *partition,
                               const struct partition_state *state)
{
	problem_say(p, "its leader, broker %d, is %s; ", partition->leader,
	            problem_standing(p, partition->leader));
	put_ids(p, "ISR", state->arrays[PARTITION_ISR]);
	problem_put_own(p, "kmeta-history", problem_path(p));
}

/* "ISR [11] of replicas [11,12]; out of sync: broker 12 (fenced)" */
static void say_isr(struct problems *p, const struct partition_state *state)
{
	const struct kmeta_bytes replicas = state->arrays[PARTITION_REPLICAS],
				 isr = state->arrays[PARTITION_ISR];
	size_t count = 0;

	put_ids(p, "ISR", isr);
	put_ids(p, " of replicas", replicas);
	for (size_t i = 0; i < replicas.size / NUMBER; i++)
		if (!wire_has32(isr, wire_at32(replicas, i)))
			problem_say(p, "%sbroker %d (%s)",
			            count++ ? ", " : "; out of sync: ", wire_at32(replicas, i),
			            problem_standing(p, wire_at32(replicas, i)));
}

static void say_under_min_isr(struct problems *p, const struct partition *partition,
                              const struct partition_state *state)
{
	problem_say(p, "min.insync.replicas is %lld; ",
	            (long long)health_setting(p->image, partition->topic));
	say_isr(p, state);
	problem_put_own(p, "kmeta-history", problem_path(p));
}

static void say_under_replicated(struct problems *p, const struct partition *partition,
                                 const struct partition_state *state)
{
	(void)partition;
	say_isr(p, state);
	problem_put_own(p, "kmeta-history", problem_path(p));
}

/* Says since when the broker is missing: it was unregistered, or never registered in this log. */
static void say_missing_broker(struct problems *p, int32_t id)
{
	const struct since_mark gone = problem_since_broker(p, id);

	problem_say(p, "broker %d ", id);
	if (gone.offset >= 0)
		problem_say(p, "was unregistered at offset %lld", (long long)gone.offset);
	else if (p->since && since_begin(p->since).offset == 0)
		problem_say(p, "was never registered");
	else
		problem_say(p, "is not registered");
}

static void say_replica_without_broker(struct problems *p, const struct partition *partition,
                                       const struct partition_state *state)
{
	const struct kmeta_bytes replicas = state->arrays[PARTITION_REPLICAS];
	size_t count = 0;

	(void)partition;
	put_ids(p, "replicas", replicas);
	for (size_t i = 0; i < replicas.size / NUMBER; i++) {
		if (problem_broker(p, wire_at32(replicas, i)))
			continue;
		problem_say(p, count++ ? ", " : ": ");
		say_missing_broker(p, wire_at32(replicas, i));
	}
	problem_put_own(p, "kmeta-history", problem_path(p));
}

static void say_replica_without_directory(struct problems *p, const struct partition *partition,
                                          const struct partition_state *state)
{
	size_t count = 0;

	(void)partition;
	for (size_t i = 0; i < state->arrays[PARTITION_REPLICAS].size / NUMBER; i++) {
		const int32_t id = wire_at32(state->arrays[PARTITION_REPLICAS], i);
		const uint8_t *directory;
		char uuid[UUID_TEXT + 1] = "";

		if (!lacks_directory(p, state, i))
			continue;
		directory = state->arrays[PARTITION_DIRECTORIES].data + i * IMAGE_ID;
		*uuid_print(uuid, directory) = '\0';
		if (!wire_get64(directory) && wire_get64(directory + 8) == DIRECTORY_LOST)
			problem_say(p, "%sthe directory of the replica on broker %d is lost",
			            count++ ? "; " : "", id);
		else
			problem_say(p, "%sbroker %d has no directory %s", count++ ? "; " : "", id,
			            uuid);
	}
	problem_put_tool(p, "kafka-log-dirs.sh");
	problem_command(p, " --describe");
}

static void say_reassignment(struct problems *p, const struct partition *partition,
                             const struct partition_state *state)
{
	const struct kmeta_bytes adding = state->arrays[PARTITION_ADDING],
				 removing = state->arrays[PARTITION_REMOVING];
	const struct since_partition *known =
		p->since ? since_partition(p->since, partition) : NULL;

	if (adding.size)
		put_ids(p, "adds", adding);
	if (removing.size)
		put_ids(p, adding.size ? ", removes" : "removes", removing);
	for (size_t i = 0; i < adding.size / NUMBER; i++)
		if (!problem_is_online(p, wire_at32(adding, i)))
			problem_say(p, "; broker %d is %s", wire_at32(adding, i),
			            problem_standing(p, wire_at32(adding, i)));
	if (known && known->moved.offset != SINCE_BEFORE) {
		problem_say(p, "; moved last at offset %lld", (long long)known->moved.offset);
	}
	problem_put_tool(p, "kafka-reassign-partitions.sh");
	problem_command(p, " --list");
}

static void say_unclean(struct problems *p, const struct partition *partition,
                        const struct partition_state *state)
{
	const struct since_partition *known =
		p->since ? since_partition(p->since, partition) : NULL;
	const struct unclean_election *unclean = known ? known->unclean : NULL;

	if (unclean) {
		problem_say(p, "broker %d was elected although it was not in sync; the ISR was [",
		            unclean->leader);
		for (size_t i = 0; i < unclean->isr_count; i++)
			problem_say(p, "%s%d", i ? "," : "", unclean->isr[i]);
		problem_say(p, "]: records of other replicas may be lost%s",
		            state->recovery_state == RECOVERING ? "; it is still recovering" : "");
	} else {
		problem_say(p, "it is still recovering from the election of a leader that was not "
		               "in sync: records may be lost");
	}
	problem_next(p, "see when it happened, and check the topic for lost records");
	problem_put_own(p, "kmeta-history --unclean", problem_path(p));
}

/* ---- since when ---- */

static struct since_mark later_of(struct since_mark a, struct since_mark b)
{
	return a.offset >= b.offset ? a : b;
}

static struct since_mark since_config(struct problems *p, int64_t type, struct kmeta_bytes resource)
{
	p->key.size = 0;
	image_key_number(&p->key, type);
	image_key_text(&p->key, resource);
	image_key_text(&p->key, bytes_of(MIN_ISR_SETTING));
	return p->key.failed ? problem_always()
	                     : problem_since_item(p, KMETA_CONFIG, kmeta_buffer_bytes(&p->key));
}

/* The later of two changes: the ISR became too small, or the minimum was raised. */
static struct since_mark since_under_min(struct problems *p, const struct partition *partition,
                                         const struct since_partition *known)
{
	const size_t size = health_min_isr(health_setting(p->image, partition->topic),
	                                   partition->counts[PARTITION_REPLICAS]);
	const struct since_mark isr = size <= 3 ? known->marks[TROUBLE_NO_ISR + size - 1]
	                                        : known->marks[TROUBLE_UNDER_REPLICATED];
	const struct since_mark config =
		later_of(since_config(p, RESOURCE_TOPIC, topic_name(partition->topic)),
	                 since_config(p, RESOURCE_BROKER, (struct kmeta_bytes){ 0 }));

	return later_of(isr, config);
}

static struct since_mark since_partition_is(struct problems *p, const struct partition *partition)
{
	const struct since_partition *known =
		p->since ? since_partition(p->since, partition) : NULL;
	const struct since_mark before = { .offset = SINCE_BEFORE };

	if (!p->since)
		return problem_always();
	switch (p->code) {
	case KMETA_PROBLEM_NO_LEADER:
		return known ? known->marks[TROUBLE_LEADERLESS] : before;
	case KMETA_PROBLEM_UNDER_MIN_ISR:
		return known ? since_under_min(p, partition, known) : before;
	case KMETA_PROBLEM_UNDER_REPLICATED:
		return known ? known->marks[TROUBLE_UNDER_REPLICATED] : before;
	case KMETA_PROBLEM_REASSIGNING:
	case KMETA_PROBLEM_REASSIGNMENT_STUCK:
		return known ? known->marks[TROUBLE_REASSIGNING] : before;
	case KMETA_PROBLEM_UNCLEAN_ELECTION:
		return known && known->unclean ? known->unclean->at : before;
	case KMETA_PROBLEM_LEADER_OFFLINE:
		return problem_since_broker(p, partition->leader);
	default:
		return problem_always();
	}
}

/* ---- causes ---- */

static struct blame blame_replica(const struct problems *p, const struct partition_state *state,
                                  size_t replica)
{
	const int32_t id = wire_at32(state->arrays[PARTITION_REPLICAS], replica);
	const struct problem_broker *broker = problem_broker(p, id);

	if (!broker && p->image->is_partial)
		return (struct blame){ .kind = BLAME_CODE };
	if (!broker || lacks_directory(p, state, replica))
		return (struct blame){ .kind = broker ? BLAME_DIRECTORY : BLAME_UNREGISTERED,
			               .id = id };
	return broker->fenced || broker->shutting_down
	               ? broker->if_down
	               : (struct blame){ .kind = BLAME_LAG, .id = id };
}

/* True if the current problem waits for this replica. */
static bool is_awaited(const struct problems *p, const struct partition_state *state, int32_t id,
                       enum blame_kind kind)
{
	const struct kmeta_bytes isr = state->arrays[PARTITION_ISR],
				 elr = state->arrays[PARTITION_ELR];

	switch (p->code) {
	case KMETA_PROBLEM_NO_LEADER:
		return kind != BLAME_LAG &&
		       wire_has32(isr.size   ? isr
		                  : elr.size ? elr
		                             : state->arrays[PARTITION_LAST_KNOWN_ELR],
		                  id);
	case KMETA_PROBLEM_LEADER_OFFLINE:
		return id == state->leader;
	case KMETA_PROBLEM_UNDER_MIN_ISR:
	case KMETA_PROBLEM_UNDER_REPLICATED:
		return !wire_has32(isr, id);
	case KMETA_PROBLEM_REPLICA_WITHOUT_BROKER:
		return kind == BLAME_UNREGISTERED;
	case KMETA_PROBLEM_REPLICA_WITHOUT_DIRECTORY:
		return kind == BLAME_DIRECTORY;
	case KMETA_PROBLEM_REASSIGNMENT_STUCK:
		return wire_has32(state->arrays[PARTITION_ADDING], id) && !wire_has32(isr, id);
	default:
		return false;
	}
}

static struct blame blame_partition(const struct problems *p, const struct partition_state *state)
{
	/* Only a hostile log has more replicas, and each costs a search in the ISR. */
	enum { MOST = 64 };
	const struct kmeta_bytes replicas = state->arrays[PARTITION_REPLICAS];
	struct blame best = { .kind = BLAME_CODE };

	for (size_t i = 0; i < replicas.size / NUMBER && i < MOST; i++) {
		const struct blame blame = blame_replica(p, state, i);

		if (blame.kind > best.kind &&
		    is_awaited(p, state, wire_at32(replicas, i), blame.kind))
			best = blame;
	}
	return best;
}

/* ---- all partitions with a code ---- */

typedef void say_partition(struct problems *p, const struct partition *partition,
                           const struct partition_state *state);

static say_partition *const sayings[KMETA_PROBLEM_CODES] = {
	[KMETA_PROBLEM_NO_LEADER] = say_no_leader,
	[KMETA_PROBLEM_LEADER_OFFLINE] = say_leader_offline,
	[KMETA_PROBLEM_UNDER_MIN_ISR] = say_under_min_isr,
	[KMETA_PROBLEM_REPLICA_WITHOUT_BROKER] = say_replica_without_broker,
	[KMETA_PROBLEM_REPLICA_WITHOUT_DIRECTORY] = say_replica_without_directory,
	[KMETA_PROBLEM_UNDER_REPLICATED] = say_under_replicated,
	[KMETA_PROBLEM_REASSIGNMENT_STUCK] = say_reassignment,
	[KMETA_PROBLEM_UNCLEAN_ELECTION] = say_unclean,
	[KMETA_PROBLEM_REASSIGNING] = say_reassignment,
};

static bool say_partition_is(struct problems *p, const struct partition *partition)
{
	struct partition_room room;
	struct partition_state state;
	struct kmeta_entity entity;
	bool is_wanted;

	partition_unpack(&state, partition, &room);
	is_wanted = problem_begin_for(p, blame_partition(p, &state));
	if (p->cause &&
	    (p->code == KMETA_PROBLEM_NO_LEADER || p->code == KMETA_PROBLEM_UNCLEAN_ELECTION))
		p->cause->only_replicas += partition->counts[PARTITION_REPLICAS] == 1;
	if (!is_wanted)
		return true;
	if (!snapshot_partition(&p->snapshot, partition, &entity))
		return false;
	kmeta_entity_path(&p->path, &entity, 0);
	sayings[p->code](p, partition, &state);
	problem_end(p, since_partition_is(p, partition));
	return !p->message.failed;
}

enum kmeta_status problems_of_partitions(struct problems *p)
{
	const uint16_t bit = problem_bit(p->code);
	size_t first = 0;

	for (size_t t = 0; t < p->image->topics.count; t++) {
		const size_t count = p->topics[t]->partitions;
		const bool any = p->topics_are[t] & bit;

		if (any)
			expect_topics(p->topics + t, p->image->topics.count - t);
		if (any && !partition_list_fill(&p->list, p->topics[t]))
			return finding_memory(p->why);
		for (size_t i = 0; any && i < count; i++)
			if (p->partitions[first + i] & bit && !say_partition_is(p, p->list.at[i]))
				return finding_memory(p->why);
		first += count;
	}
	return KMETA_OK;
}
