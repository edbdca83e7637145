/* SPDX-License-Identifier: Apache-2.0 */
/* test_record_loss.c: the problems of a state say that records were lost when they were, and only then. */
#include <criterion/criterion.h>

#include "cluster/problems/since.h"
#include "cluster/state/partial.h"
#include "core/record/kind.h"
#include "make.h"

TestSuite(record_loss, .timeout = 60);

enum { BROKERS = 4, FIRST_DIRECTORY = 1000 };

/* Sets of brokers are bits. */
enum { A = 1, B = 2, C = 4 };

struct shape {
	unsigned replicas, isr, adding, removing, elr, last, leader;
	bool is_recovering;
};

/* A cluster with one partition. */
struct cluster {
	struct kmeta_image *image;
	struct shape now;
	int64_t offset;
	uint64_t directories[BROKERS];
};

/* ---- records ---- */

static void apply(struct cluster *c, struct made *value)
{
	static const struct kmeta_batch batch = { .file = "made.log" };
	const struct kmeta_record record = { .offset = c->offset++,
		                             .frame = 1,
		                             .type = value->at[1],
		                             .version = value->at[2],
		                             .body = 3,
		                             .value = made_bytes(value) };
	struct kmeta_dialect dialect;
	struct kmeta_fields fields = { 0 };
	struct kmeta_finding why;

	if (!kmeta_dialect_init(&dialect, NULL) ||
	    kmeta_decode(&dialect, &record, &fields, &why) != KMETA_OK ||
	    kmeta_image_apply(c->image, &batch, &record, &fields, NULL, NULL, &why) != KMETA_OK)
		cr_assert_fail("offset %lld", (long long)record.offset);
	kmeta_fields_release(&fields);
	made_release(value);
}

static void put_id(struct made *m, uint64_t number)
{
	put_number(m, 0, 8);
	put_number(m, (int64_t)number, 8);
}

static unsigned size_of(unsigned set)
{
	return (unsigned)__builtin_popcount(set);
}

static void put_set(struct made *m, unsigned set)
{
	put_uvarint(m, size_of(set) + 1);
	for (; set; set &= set - 1)
		put_number(m, __builtin_ctz(set), 4);
}

static void put_tagged_set(struct made *m, int tag, unsigned set)
{
	put_byte(m, tag);
	put_uvarint(m, 1 + 4 * size_of(set));
	put_set(m, set);
}

static void write_partition(struct cluster *c, struct shape s)
{
	struct made value = { 0 };

	c->now = s;
	put_head(&value, KMETA_PARTITION_RECORD, 2);
	put_number(&value, 0, 4);
	put_id(&value, 7);
	put_set(&value, s.replicas);
	put_set(&value, s.isr);
	put_set(&value, s.removing);
	put_set(&value, s.adding);
	put_number(&value, s.leader ? __builtin_ctz(s.leader) : -1, 4);
	put_number(&value, 0, 8);
	put_uvarint(&value, size_of(s.replicas) + 1);
	for (unsigned left = s.replicas; left; left &= left - 1)
		put_id(&value, c->directories[__builtin_ctz(left)]);
	put_all(&value, BYTES("\3\0\1"));
	put_byte(&value, s.is_recovering);
	put_tagged_set(&value, 1, s.elr);
	put_tagged_set(&value, 2, s.last);
	apply(c, &value);
}

static void write_registration(struct cluster *c, unsigned broker, bool is_empty)
{
	const int id = __builtin_ctz(broker);
	struct made value = { 0 };

	if (is_empty)
		c->directories[id] = FIRST_DIRECTORY + (uint64_t)c->offset;
	put_head(&value, KMETA_REGISTER_BROKER_RECORD, 3);
	put_number(&value, id, 4);
	put_byte(&value, 0);
	put_id(&value, (uint64_t)c->offset);
	put_number(&value, 0, 8);
	/* No endpoints, features or rack; fenced; one directory as a tagged field. */
	put_all(&value, BYTES("\1\1\0\1\0\1\0\21\2"));
	put_id(&value, c->directories[id]);
	apply(c, &value);
}

static void write_unregistration(struct cluster *c, unsigned broker)
{
	struct made value = { 0 };

	put_head(&value, KMETA_UNREGISTER_BROKER_RECORD, 0);
	put_number(&value, __builtin_ctz(broker), 4);
	put_number(&value, 0, 8);
	put_byte(&value, 0);
	apply(c, &value);
}

static struct cluster begin(struct shape first)
{
	struct cluster c = { .image = kmeta_image_new() };
	struct made value = { 0 };

	cr_assert(c.image && since_watch(c.image));
	put_topic(&value, "a", 7);
	apply(&c, &value);
	for (unsigned id = 0; id < BROKERS; id++)
		write_registration(&c, 1u << id, true);
	write_partition(&c, first);
	return c;
}

/* ---- what kmeta says ---- */

struct said {
	int64_t since; /* the offset of the latest loss; -1: none */
	enum kmeta_severity severity;
	char messages[600];
};

static bool hear(void *context, const struct kmeta_problem *problem)
{
	struct said *said = context;

	if (problem->code != KMETA_PROBLEM_UNCLEAN_ELECTION &&
	    problem->code != KMETA_PROBLEM_RECORDS_LOST)
		return true;
	if (problem->since_offset > said->since)
		said->since = problem->since_offset;
	strncat(said->messages, problem->message, sizeof(said->messages) / 2 - 1);
	return true;
}

static struct said ask(const struct cluster *c)
{
	struct said said = { .since = -1, .severity = KMETA_NOTE };
	struct kmeta_causes *causes = NULL;
	const struct kmeta_problem_options options = {
		.size = sizeof(options), .seen = hear, .context = &said, .causes = &causes
	};
	const struct kmeta_problem_cause *cause;
	struct kmeta_finding why;

	if (kmeta_problems(c->image, &options, NULL, &why) != KMETA_OK)
		cr_assert_fail("%s", why.message);
	for (size_t i = 0; (cause = kmeta_causes_at(causes, i)) != NULL; i++)
		if (cause->severity > said.severity &&
		    (cause->counts[KMETA_PROBLEM_UNCLEAN_ELECTION] ||
		     cause->counts[KMETA_PROBLEM_RECORDS_LOST]))
			said.severity = cause->severity;
	kmeta_causes_free(causes);
	return said;
}

static void expect_said(const struct cluster *c, enum kmeta_severity severity, const char *words)
{
	const struct said said = ask(c);

	cr_expect_eq(said.severity, severity, "%s", said.messages);
	cr_expect(strstr(said.messages, words), "%s", said.messages);
}

/* ---- a model of Kafka's controller, which also knows where the records are ---- */

struct model {
	struct cluster c;
	uint64_t random;
	bool has_elr;
	unsigned whole;  /* the brokers that have all acknowledged records */
	int64_t checked; /* the offset at which a leader last had them */
};

static unsigned draw(struct model *m, unsigned below)
{
	m->random = m->random * 6364136223846793005u + 1442695040888963407u;
	return (unsigned)(m->random >> 33) % below;
}

static unsigned first_of(unsigned set)
{
	return set & -set;
}

static void leave_isr(struct model *m, struct shape *s, unsigned broker)
{
	if (!(s->isr & broker))
		return;
	if (s->isr != broker || m->has_elr)
		s->isr &= ~broker;
	if (m->has_elr && size_of(s->isr) < 2)
		s->elr |= broker;
	if (!s->isr)
		s->last = broker;
	if (s->leader == broker)
		s->leader = first_of(s->isr & ~broker);
}

static void end_reassignment(struct shape *s, unsigned dropped)
{
	s->replicas &= ~dropped;
	s->isr &= s->replicas;
	s->elr &= s->replicas;
	s->adding = s->removing = 0;
	if (!(s->leader & s->isr))
		s->leader = first_of(s->isr);
}

static void catch_up(struct model *m, struct shape *s, unsigned broker)
{
	if (!s->leader || !(s->replicas & broker))
		return;
	m->whole |= broker;
	s->isr |= broker;
	s->elr = size_of(s->isr) < 2 ? s->elr : 0;
	s->is_recovering = false;
	if (!(s->adding & ~s->isr) && s->isr & ~s->removing)
		end_reassignment(s, s->removing);
}

static void reassign(struct shape *s, unsigned target)
{
	if (s->adding || s->removing)
		return;
	s->adding = target & ~s->replicas;
	s->removing = s->replicas & ~target;
	s->replicas |= target;
}

/* True if Kafka has to take a replica that was not in sync. */
static bool cancel(struct model *m, struct shape *s)
{
	const bool is_forced = s->adding && !(s->isr & ~s->adding);

	if (!s->leader)
		return false;
	end_reassignment(s, s->adding);
	if (is_forced) {
		s->isr = first_of(s->replicas);
		s->elr &= ~s->isr;
		s->leader = draw(m, 2) ? s->isr : 0;
	}
	return is_forced;
}

/* True if the election is unclean. */
static bool elect(struct shape *s, unsigned broker)
{
	if (s->leader || !(s->replicas & broker))
		return false;
	s->is_recovering = !((s->isr | s->elr) & broker);
	s->leader = s->isr = broker;
	s->elr = s->is_recovering ? 0 : s->elr & ~broker;
	s->last = 0;
	return s->is_recovering;
}

/* True if no other replica was in sync, or if this one may still be elected. */
static bool replace_disk(struct model *m, struct shape *s, unsigned broker)
{
	leave_isr(m, s, broker);
	s->elr &= ~broker;
	write_partition(&m->c, *s);
	if (draw(m, 2))
		write_unregistration(&m->c, broker);
	write_registration(&m->c, broker, true);
	m->whole &= ~broker;
	return !((s->isr | s->elr) & ~broker) || (!s->leader && (s->isr | s->last) & broker);
}

/* False: it was routine. */
static bool act(struct model *m)
{
	const unsigned broker = 1u << draw(m, BROKERS), choice = draw(m, 16);
	struct shape s = m->c.now;
	bool is_risky = false;

	if (choice < 3)
		leave_isr(m, &s, broker);
	else if (choice < 7)
		catch_up(m, &s, broker);
	else if (choice < 9)
		reassign(&s, 1 + draw(m, (1 << BROKERS) - 1));
	else if (choice < 10)
		is_risky = cancel(m, &s);
	else if (choice < 14)
		is_risky = elect(&s, broker);
	else if (choice < 15)
		write_registration(&m->c, broker, false);
	else
		is_risky = replace_disk(m, &s, broker);
	write_partition(&m->c, s);
	return is_risky;
}

/* Below min.insync.replicas, Kafka with an ELR acknowledges nothing. */
static void produce(struct model *m)
{
	const struct shape *s = &m->c.now;

	m->whole = m->has_elr && size_of(s->isr) < 2 ? (m->whole & s->replicas) | s->isr : s->isr;
	m->checked = m->c.offset;
}

/* Returns the number of losses. */
static int follow_model(uint64_t seed)
{
	struct model m = { .c = begin((struct shape){ A | B, A | B, .leader = A }),
		           .random = seed,
		           .has_elr = seed & 1,
		           .whole = A | B };
	int losses = 0;

	for (int step = 0; step < 100; step++) {
		const int64_t offset = m.c.offset;
		const bool is_risky = act(&m);
		const struct said said = ask(&m.c);
		const bool has_lost = m.c.now.leader & ~m.whole;

		if (!is_risky && said.since >= offset)
			cr_assert_fail("seed %d, step %d: %s", (int)seed, step, said.messages);
		if (has_lost && (said.since < m.checked || said.severity == KMETA_NOTE))
			cr_assert_fail("seed %d, step %d: no warning of a loss", (int)seed, step);
		losses += has_lost;
		if (m.c.now.leader)
			produce(&m);
	}
	kmeta_image_free(m.c.image);
	return losses;
}

Test(record_loss, each_loss_is_a_warning_and_no_routine_is)
{
	int losses = 0;

	for (uint64_t seed = 0; seed < 400; seed++)
		losses += follow_model(seed);
	cr_expect_gt(losses, 400);
}

/* ---- returns after a crash ---- */

static void crash_and_return(struct cluster *c, unsigned replicas, bool is_empty)
{
	write_partition(c, (struct shape){ replicas, .last = A });
	write_registration(c, A, is_empty);
	write_partition(c, (struct shape){ replicas, A, .leader = A, .is_recovering = true });
}

Test(record_loss, only_an_only_replica_with_its_disk_is_a_note)
{
	static const struct {
		unsigned replicas;
		bool is_empty;
		enum kmeta_severity severity;
		const char *words;
	} rows[] = {
		{ A, false, KMETA_NOTE, "was the only replica, and restarted" },
		{ A | B, false, KMETA_WARNING, "was the last leader, and restarted" },
		{ A, true, KMETA_WARNING, "without this partition's log directory" },
	};

	for (size_t i = 0; i < COUNT(rows); i++) {
		struct cluster c = begin((struct shape){ rows[i].replicas, A, .leader = A });
		struct cluster unwatched = begin(c.now);

		crash_and_return(&c, rows[i].replicas, rows[i].is_empty);
		expect_said(&c, rows[i].severity, rows[i].words);
		image_unwatch(unwatched.image);
		crash_and_return(&unwatched, rows[i].replicas, rows[i].is_empty);
		expect_said(&unwatched, rows[i].severity, "still recovering");
		kmeta_image_free(c.image);
		kmeta_image_free(unwatched.image);
	}
}

Test(record_loss, a_later_crash_does_not_hide_a_loss)
{
	struct cluster c = begin((struct shape){ A | B | C, B, B | C, A, .leader = B });

	write_partition(&c, (struct shape){ A, A, .leader = A });
	crash_and_return(&c, A, false);
	expect_said(&c, KMETA_WARNING, "the ISR was [1]");
	kmeta_image_free(c.image);
}

Test(record_loss, the_mark_of_kafka_counts_also_for_a_replica_of_the_elr)
{
	struct cluster c = begin((struct shape){ A | B, .elr = A, .last = B });

	write_partition(&c, (struct shape){ A | B, A, .leader = A, .is_recovering = true });
	expect_said(&c, KMETA_WARNING, "was elected although");
	kmeta_image_free(c.image);
}

Test(record_loss, another_than_the_last_leader_is_no_return)
{
	struct cluster c = begin((struct shape){ A | B, .last = B });

	write_partition(&c, (struct shape){ A | B, A, .leader = A, .is_recovering = true });
	expect_said(&c, KMETA_WARNING, "was elected although");
	kmeta_image_free(c.image);
}

static struct partition *only_partition(const struct cluster *c)
{
	return image_partition(c->image, table_next(&c->image->topics, &(size_t){ 0 }), 0);
}

/* Returns the loss of a change to a partition whose fields "unknown" were not known before it. */
static enum record_loss loss_after_unknown(struct shape from, struct shape to, unsigned unknown)
{
	struct cluster c = begin(from);
	struct kmeta_buffer before = { 0 };
	struct partition *p;
	enum record_loss loss;

	p = only_partition(&c);
	cr_assert(partial_forget_partition(c.image, p, unknown));
	p = only_partition(&c);
	cr_assert(partition_keep(&before, p));
	write_partition(&c, to);
	p = only_partition(&c);
	p->unknown = 0;
	loss = record_loss_of_change(partition_kept(&before), p);
	kmeta_buffer_release(&before);
	kmeta_image_free(c.image);
	return loss;
}

Test(record_loss, with_unknown_fields_only_the_mark_of_kafka_proves_a_loss)
{
	const struct shape down = { A | B, A, .leader = 0 },
			   moving = { A | B, B, .adding = B, .removing = A, .leader = B };
	const unsigned isr = 1 << PARTITION_ISR;

	cr_expect_eq(loss_after_unknown(down, (struct shape){ A | B, B, .leader = B }, isr),
	             RECORDS_KEPT);
	cr_expect_eq(
		loss_after_unknown(
			down, (struct shape){ A | B, B, .leader = B, .is_recovering = true }, isr),
		RECORDS_OF_UNCLEAN_LEADER);
	cr_expect_eq(loss_after_unknown(moving, (struct shape){ A, A, .leader = A }, 0),
	             RECORDS_OF_UNCLEAN_LEADER);
	cr_expect_eq(loss_after_unknown(moving, (struct shape){ A, A, .leader = A }, isr),
	             RECORDS_UNKNOWN);
	cr_expect_eq(loss_after_unknown(moving, (struct shape){ A, A, .leader = A },
	                                PARTITION_MOVE_ARRAYS),
	             RECORDS_UNKNOWN);
	cr_expect_eq(loss_after_unknown(moving, (struct shape){ B, B, .leader = B }, isr),
	             RECORDS_KEPT);
}

/* ---- directories ---- */

Test(record_loss, the_partition_tells_the_former_directory_of_each_unregistered_broker)
{
	for (int is_empty = 0; is_empty <= 1; is_empty++) {
		struct cluster c = begin((struct shape){ A | B, .elr = B });

		write_unregistration(&c, B);
		write_registration(&c, B, is_empty);
		cr_expect_eq(ask(&c).since >= 0, is_empty);
		kmeta_image_free(c.image);
	}
}

Test(record_loss, an_emptied_broker_loses_what_only_it_was_eligible_to_lead)
{
	for (unsigned others = 0; others <= B; others += B) {
		struct cluster c = begin((struct shape){ A | B, .elr = A | others });

		write_registration(&c, A, true);
		expect_said(&c, KMETA_WARNING,
		            others ? ". If Kafka elects the empty replica"
		                   : "log directory: records may be lost");
		kmeta_image_free(c.image);
	}
}

Test(record_loss, an_eligible_replica_keeps_what_the_only_one_in_sync_loses)
{
	for (unsigned eligible = 0; eligible <= B; eligible += B) {
		struct cluster c = begin((struct shape){ A | B, A, .elr = eligible });

		write_registration(&c, A, true);
		write_partition(&c, (struct shape){ A | B, eligible, .leader = eligible });
		cr_expect_eq(ask(&c).since >= 0, !eligible);
		kmeta_image_free(c.image);
	}
}

Test(record_loss, a_broker_is_emptied_if_it_has_none_of_its_directories)
{
	enum { UNASSIGNED = 1 };
	static const struct {
		uint64_t former[2], present[2];
		bool is_emptied;
	} rows[] = {
		{ { 101, 102 }, { 103, 104 }, true },
		{ { 101, 102 }, { 103, 102 }, false },
		{ { 101, 102 }, { 101 }, false },
		{ { 101 }, { 0 }, false },
		{ { 0 }, { 101 }, false },
		{ { UNASSIGNED }, { 101 }, false },
		{ { UNASSIGNED, 102 }, { 101 }, true },
	};

	for (size_t i = 0; i < COUNT(rows); i++) {
		struct made former = { 0 }, present = { 0 };

		for (size_t n = 0; n < 2; n++) {
			if (rows[i].former[n])
				put_id(&former, rows[i].former[n]);
			if (rows[i].present[n])
				put_id(&present, rows[i].present[n]);
		}
		cr_expect_eq(broker_is_emptied(made_bytes(&former), made_bytes(&present)),
		             rows[i].is_emptied, "row %zu", i);
		made_release(&former);
		made_release(&present);
	}
}
