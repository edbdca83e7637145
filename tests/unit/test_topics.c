/* SPDX-License-Identifier: Apache-2.0 */
/* test_topics.c: which name an id has, while topics are created and removed. */
#include <stdio.h>

#include <kmeta.h>

#include "rows.h"
#include "values.h"

typedef bool take(struct kmeta_topics *topics, const struct kmeta_record *record,
                  const struct kmeta_fields *fields);

static bool hand(struct kmeta_topics *topics, const struct made *value, take *to)
{
	const struct kmeta_record record = value_record(kmeta_schema_find(false, 2, 0), value);
	struct kmeta_dialect dialect;
	struct kmeta_fields fields = { 0 };
	struct kmeta_finding why;
	bool taken;

	cr_assert(kmeta_dialect_init(&dialect, NULL));
	cr_assert_eq(kmeta_decode(&dialect, &record, &fields, &why), KMETA_OK, "%s", why.message);
	taken = to(topics, &record, &fields);
	kmeta_fields_release(&fields);
	return taken;
}

/* Passes a record to the topics, like a reader of a log. */
static void learn(struct kmeta_topics *topics, const struct made *value)
{
	cr_assert(hand(topics, value, kmeta_topics_learn));
}

static void add(struct kmeta_topics *topics, const char *name, uint64_t number)
{
	struct made value = { 0 };

	put_topic(&value, name, number);
	learn(topics, &value);
	made_release(&value);
}

static void drop(struct kmeta_topics *topics, uint64_t number)
{
	struct made value = { 0 };
	uint8_t id[16];

	set_id(id, number);
	put_head(&value, 9, 0);
	put(&value, id, sizeof(id));
	put_byte(&value, 0);
	learn(topics, &value);
	made_release(&value);
}

/* A record without fields. */
static void pass_type(struct kmeta_topics *topics, uint8_t type)
{
	struct made value = { 0 };

	put_head(&value, type, 0);
	put_byte(&value, 0);
	learn(topics, &value);
	made_release(&value);
}

/* NO_OP, a record without topics. */
static void pass(struct kmeta_topics *topics)
{
	pass_type(topics, KMETA_NO_OP_RECORD);
}

static bool has(const struct kmeta_topics *topics, uint64_t number, const char *name)
{
	struct kmeta_bytes found;
	uint8_t id[16];

	set_id(id, number);
	found = kmeta_topics_name(topics, id);
	if (!name)
		return !found.data;
	return found.data && found.size == strlen(name) && !memcmp(found.data, name, found.size);
}

Test(topics, learn_and_look_up, .timeout = 10)
{
	struct kmeta_topics *topics = kmeta_topics_new();

	cr_assert_not_null(topics);
	cr_expect(has(topics, 1, NULL));
	add(topics, "orders", 1);
	add(topics, "payments", 2);
	cr_expect(has(topics, 1, "orders"));
	cr_expect(has(topics, 2, "payments"));
	cr_expect(has(topics, 3, NULL));
	kmeta_topics_free(topics);
	kmeta_topics_free(NULL);
}

/* Records in the same call as the removal still have the name; the next one does not. */
Test(topics, removed_name_stays_for_one_record, .timeout = 10)
{
	struct kmeta_topics *topics = kmeta_topics_new();

	add(topics, "orders", 1);
	drop(topics, 1);
	cr_expect(has(topics, 1, "orders"));
	pass(topics);
	cr_expect(has(topics, 1, NULL));
	drop(topics, 1);
	drop(topics, 77);
	pass(topics);
	cr_expect(has(topics, 1, NULL));
	kmeta_topics_free(topics);
}

/* An aborted transaction removes no topic. */
Test(topics, name_stays_until_the_transaction_ends, .timeout = 10)
{
	static const uint8_t ends[] = { KMETA_ABORT_TRANSACTION_RECORD,
		                        KMETA_END_TRANSACTION_RECORD };

	for (size_t i = 0; i < sizeof(ends); i++) {
		struct kmeta_topics *topics = kmeta_topics_new();

		add(topics, "orders", 1);
		pass_type(topics, KMETA_BEGIN_TRANSACTION_RECORD);
		drop(topics, 1);
		pass_type(topics, ends[i]);
		pass(topics);
		cr_expect(has(topics, 1, "orders"));
		drop(topics, 1);
		pass(topics);
		cr_expect(has(topics, 1, NULL));
		kmeta_topics_free(topics);
	}
}

Test(topics, removed_and_made_again, .timeout = 10)
{
	struct kmeta_topics *topics = kmeta_topics_new();

	add(topics, "orders", 1);
	drop(topics, 1);
	add(topics, "orders", 2);
	cr_expect(has(topics, 1, NULL));
	cr_expect(has(topics, 2, "orders"));
	drop(topics, 2);
	add(topics, "again", 2);
	cr_expect(has(topics, 2, "again"));
	kmeta_topics_free(topics);
}

Test(topics, same_id_gets_the_later_name, .timeout = 10)
{
	struct kmeta_topics *topics = kmeta_topics_new();

	add(topics, "orders", 1);
	add(topics, "a name of another length", 1);
	cr_expect(has(topics, 1, "a name of another length"));
	kmeta_topics_free(topics);
}

Test(topics, wants, .timeout = 10)
{
	for (int32_t type = -1; type < 40; type++) {
		const struct kmeta_record metadata = { .type = type };
		const struct kmeta_record control = { .type = type, .control = true };

		cr_expect_eq(kmeta_topics_wants(&metadata),
		             type == 2 || type == 9 || type == 18 || type == 19 ||
		                     (type >= 23 && type <= 25),
		             "type %d", type);
		cr_expect(!kmeta_topics_wants(&control), "control type %d", type);
	}
}

/*
 * Creates and removes thousands of topics at random, and compares with a plain array. Ids with
 * common parts are found too, but only while they exist.
 */
static void churn(unsigned shift)
{
	enum { IDS = 3000, STEPS = 20000 };
	static char names[IDS][24];
	static bool there[IDS];
	struct kmeta_topics *topics = kmeta_topics_new();
	uint32_t state = shift + 1;

	memset(there, 0, sizeof(there));
	for (int i = 0; i < STEPS; i++) {
		const uint32_t n = (state = state * 1664525 + 1013904223) >> 8 & 0xffffff;
		const uint32_t id = n % IDS;

		if (there[id] && n & 0x100000) {
			drop(topics, (uint64_t)id << shift);
			there[id] = false;
		} else if (!there[id]) {
			snprintf(names[id], sizeof(names[id]), "t-%u-%d", id, i);
			add(topics, names[id], (uint64_t)id << shift);
			there[id] = true;
		}
	}
	pass(topics);
	for (uint32_t id = 0; id < IDS; id++)
		cr_assert(has(topics, (uint64_t)id << shift, there[id] ? names[id] : NULL), "%u",
		          id);
	kmeta_topics_free(topics);
}

static const unsigned shifts[] = { 0, 8, 20, 32, 48 };

ROWS(topics, thousands, shifts)
ParameterizedTest(const size_t *row, topics, thousands, .timeout = 60)
{
	churn(shifts[*row]);
}

static bool foresee(struct kmeta_topics *topics, const char *name, uint64_t number)
{
	struct made value = { 0 };
	bool foreseen;

	put_topic(&value, name, number);
	foreseen = hand(topics, &value, kmeta_topics_foresee);
	made_release(&value);
	return foreseen;
}

/* Each reader sees names that were learned ahead only from their own place on. */
Test(topics, names_are_seen_from_their_place_on)
{
	struct kmeta_topics *topics = kmeta_topics_new(), *reader = kmeta_topics_reader(topics);
	uint64_t place;

	add(topics, "orders", 1);
	place = kmeta_topics_end(topics);
	cr_assert(foresee(topics, "payments", 2));
	cr_assert(foresee(topics, "audit", 3));
	cr_expect(has(topics, 1, "orders") && has(topics, 2, NULL) && has(topics, 3, NULL));
	cr_expect(has(reader, 1, NULL));
	kmeta_topics_go(reader, place);
	cr_expect(has(reader, 1, "orders") && has(reader, 2, NULL));
	add(reader, "payments", 2);
	cr_expect(has(reader, 2, "payments") && has(reader, 3, NULL));
	kmeta_topics_go(reader, kmeta_topics_end(topics));
	cr_expect(has(reader, 3, "audit") && has(topics, 3, NULL));
	add(topics, "payments", 2);
	cr_expect(has(topics, 2, "payments") && has(topics, 3, NULL));
	add(topics, "audit", 3);
	add(topics, "orders.2", 1);
	cr_expect(has(topics, 3, "audit") && has(topics, 1, "orders.2"));
	kmeta_topics_free(reader);
	kmeta_topics_free(topics);
}

/* Other records would change names that a reader may be using. */
Test(topics, only_new_topics_are_learned_ahead)
{
	enum { MANY = 1000 };
	struct kmeta_topics *topics = kmeta_topics_new();
	struct made removal = { 0 };
	uint8_t id[16];
	char longer[1002];
	uint64_t next = 2;

	add(topics, "orders", 1);
	cr_expect(!foresee(topics, "again", 1));
	cr_expect(has(topics, 1, "orders"));
	memset(longer, 'n', sizeof(longer) - 1);
	longer[sizeof(longer) - 1] = '\0';
	cr_expect(!foresee(topics, longer, 2));
	set_id(id, 1);
	put_head(&removal, 9, 0);
	put(&removal, id, sizeof(id));
	put_byte(&removal, 0);
	cr_expect(!hand(topics, &removal, kmeta_topics_foresee));
	made_release(&removal);
	while (next < MANY && foresee(topics, "one of many", next))
		next++;
	cr_expect_lt(next, MANY, "the table grew");
	for (uint64_t i = 2; i <= next; i++)
		add(topics, "one of many", i);
	cr_expect(has(topics, next, "one of many"));
	cr_expect(foresee(topics, "one more", next + 1));
	kmeta_topics_free(topics);
}

/* Kafka never writes such long names, and a log full of them would fill the memory. */
Test(topics, names_far_above_the_limit_are_not_kept)
{
	struct kmeta_topics *topics = kmeta_topics_new();
	char longest[1001], longer[1002];

	cr_assert(topics);
	memset(longest, 'n', sizeof(longest) - 1);
	longest[sizeof(longest) - 1] = '\0';
	memset(longer, 'n', sizeof(longer) - 1);
	longer[sizeof(longer) - 1] = '\0';
	add(topics, longest, 1);
	add(topics, longer, 2);
	cr_expect(has(topics, 1, longest));
	cr_expect(!has(topics, 2, longer));
	/* The new topic does not have the old name. */
	add(topics, "orders", 3);
	add(topics, longer, 3);
	cr_expect(!has(topics, 3, "orders"));
	kmeta_topics_free(topics);
}
