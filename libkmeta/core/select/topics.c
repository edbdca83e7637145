/* SPDX-License-Identifier: Apache-2.0 */
/* topics.c: learns the names of topics, and the contents of ACLs, from the records of a stream. */
#include "core/select/topics.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/chars.h"
#include "core/base/directory.h"
#include "core/base/table.h"
#include "core/record/decode.h"
#include "core/record/encode.h"
#include "core/record/kind.h"

/*
 * Kafka's longest name has 249 bytes (Topic.MAX_NAME_LENGTH). Much longer ones come from damaged
 * records.
 */
enum { ID_SIZE = 16, LONGEST_NAME = 1000 };

/* The struct is small, so that it needs few cache lines. */
struct topic {
	uint8_t id[ID_SIZE];
	uint64_t place; /* how many names were learned before this one */
	uint16_t size;
	uint8_t marks;
	bool is_simple;
	bool is_acl; /* "name" is the value of its record */
	uint8_t name[];
};

/* The names that an object shares with its readers. */
struct names {
	struct table table;
	struct table marked; /* the few topics with marks */
	topics_judge *judge; /* NULL: none */
	const void *context;
	uint64_t seed;
	int64_t known_from;
	int read_error;
	uint64_t end; /* the place after the last learned name */
};

struct kmeta_topics {
	struct names own;
	struct names *names; /* its own, or those of another object if it is a reader */
	uint64_t place;      /* it sees names with lower places */
	bool removed;        /* the next call drops "removed_id" */
	bool in_transaction; /* keep removed names, since the transaction may be aborted */
	uint8_t removed_id[ID_SIZE];
	uint64_t removed_hash;
	struct kmeta_buffer acl; /* scratch */
};

struct kmeta_topics *kmeta_topics_new(void)
{
	struct kmeta_topics *t = calloc(1, sizeof(*t));

	if (!t)
		return NULL;
	t->names = &t->own;
	t->own.seed = (uint64_t)(uintptr_t)t;
	return t;
}

struct kmeta_topics *kmeta_topics_reader(const struct kmeta_topics *topics)
{
	struct kmeta_topics *t = calloc(1, sizeof(*t));

	if (t)
		t->names = topics->names;
	return t;
}

void kmeta_topics_free(struct kmeta_topics *topics)
{
	if (!topics)
		return;
	FOR_EACH_VALUE (struct topic, topic, &topics->own.table)
		free(topic);
	table_release(&topics->own.table);
	table_release(&topics->own.marked);
	kmeta_buffer_release(&topics->acl);
	free(topics);
}

/* ---- the table: readers may search it while another thread adds a name ---- */

static uint64_t topic_hash(const struct kmeta_topics *t, const uint8_t *id)
{
	return table_hash(t->names->seed, id, ID_SIZE);
}

/*
 * Pairs with the release in add_beside_readers(): hash and topic are complete if the value is set.
 */
static inline struct topic *topic_in(const struct table_slot *slot)
{
	return __atomic_load_n(&slot->value, __ATOMIC_ACQUIRE);
}

/*
 * Finds the topic with an id, whatever its place. "id" NULL: returns any topic with this hash
 * without reading it, which is almost always the right one.
 */
static inline struct topic *find_id(const struct table *table, uint64_t hash, const uint8_t *id)
{
	const size_t mask = table->capacity - 1;
	struct topic *topic;

	if (!table->capacity)
		return NULL;
	for (size_t i = hash & mask; (topic = topic_in(&table->slots[i])) != NULL;
	     i = (i + 1) & mask)
		if (table->slots[i].hash == hash && (!id || !memcmp(topic->id, id, ID_SIZE)))
			return topic;
	return NULL;
}

/* False: the table must grow, which is not safe while readers search it. */
static bool add_beside_readers(struct table *table, uint64_t hash, struct topic *topic)
{
	const size_t mask = table->capacity - 1;
	size_t i = hash & mask;

	if (table->count >= table->capacity / 2)
		return false;
	while (table->slots[i].value)
		i = (i + 1) & mask;
	table->slots[i].hash = hash;
	__atomic_store_n(&table->slots[i].value, topic, __ATOMIC_RELEASE);
	table->count++;
	return true;
}

static const struct topic *find_topic(const struct kmeta_topics *t, const uint8_t *id)
{
	const struct topic *topic = find_id(&t->names->table, topic_hash(t, id), id);

	return topic && topic->place < t->place ? topic : NULL;
}

/* ---- learning ---- */

static void drop(struct names *names, uint64_t hash, struct topic *topic)
{
	table_drop(&names->table, hash, topic);
	if (topic->marks)
		table_drop(&names->marked, hash, topic);
	free(topic);
}

/* An ID that a record creates or removes. */
struct lesson {
	const uint8_t *id;       /* NULL: the record has none */
	uint64_t hash;           /* inverted for an ACL, so that it never matches a topic */
	struct kmeta_bytes name; /* "data" NULL: a removal */
	bool is_acl;
};

static struct lesson lesson_of(struct kmeta_topics *t, const struct kmeta_record *record,
                               const struct kmeta_fields *fields)
{
	const bool adds_acl = record->type == KMETA_ACCESS_CONTROL_ENTRY_RECORD;
	struct lesson l = { .is_acl = adds_acl ||
		                      record->type == KMETA_REMOVE_ACCESS_CONTROL_ENTRY_RECORD };

	l.id = fields_bytes(fields, l.is_acl ? "id" : "topicId").data;
	if (!l.id)
		return l;
	l.hash = l.is_acl ? ~topic_hash(t, l.id) : topic_hash(t, l.id);
	t->acl.size = 0;
	if (adds_acl)
		encode_fields(&t->acl, kind_newest_schema(KMETA_ACL), fields);
	l.name = adds_acl && !t->acl.failed ? kmeta_buffer_bytes(&t->acl)
	                                    : fields_bytes(fields, "name");
	return l;
}

static struct topic *make_topic(const struct names *names, const struct lesson *l, uint64_t place)
{
	struct topic *topic = malloc(sizeof(*topic) + l->name.size + 1);

	if (!topic)
		return NULL;
	memcpy(topic->id, l->id, ID_SIZE);
	memcpy(topic->name, l->name.data, l->name.size);
	topic->name[l->name.size] = 0;
	topic->size = (uint16_t)l->name.size;
	topic->place = place;
	topic->is_simple = scalar_is_simple(l->name);
	topic->is_acl = l->is_acl;
	topic->marks =
		names->judge && !l->is_acl ? (uint8_t)names->judge(names->context, l->name) : 0;
	return topic;
}

static void remove_topic(struct kmeta_topics *t)
{
	struct topic *topic = find_id(&t->names->table, t->removed_hash, t->removed_id);

	if (topic)
		drop(t->names, t->removed_hash, topic);
}

static bool add_topic(struct kmeta_topics *t, const struct lesson *l)
{
	const uint64_t hash = l->hash;
	struct topic *topic = find_id(&t->names->table, hash, l->id);

	/* kmeta_topics_foresee() has learned it. */
	if (topic && topic->place == t->place) {
		t->place++;
		return true;
	}
	if (topic)
		drop(t->names, hash, topic);
	if (l->name.size > LONGEST_NAME)
		return true;
	topic = make_topic(t->names, l, t->place);
	if (!topic)
		return false;
	if (!table_add(&t->names->table, hash, topic)) {
		free(topic);
		return false;
	}
	if (topic->marks && !table_add(&t->names->marked, hash, topic)) {
		table_drop(&t->names->table, hash, topic);
		free(topic);
		return false;
	}
	t->names->end = ++t->place;
	return true;
}

void topics_merge(struct kmeta_topics *into, const struct kmeta_topics *from, bool overrides)
{
	FOR_EACH_VALUE (const struct topic, topic, &from->names->table) {
		const uint64_t hash = topic_hash(into, topic->id);
		const struct lesson l = { topic->id,
			                  topic->is_acl ? ~hash : hash,
			                  { topic->name, topic->size },
			                  topic->is_acl };

		if ((overrides || !find_id(&into->names->table, l.hash, l.id)) &&
		    !add_topic(into, &l)) {
			topics_note_error(into, ENOMEM);
			topics_doubt(into, INT64_MAX);
		}
	}
}

bool kmeta_topics_wants(const struct kmeta_record *record)
{
	return topics_want_record(record);
}

bool kmeta_topics_learn(struct kmeta_topics *topics, const struct kmeta_record *record,
                        const struct kmeta_fields *fields)
{
	struct lesson l;

	if (topics->removed) {
		topics->removed = false;
		remove_topic(topics);
	}
	if (!kmeta_topics_wants(record))
		return true;
	/* For a reader, the next name that was learned ahead becomes visible. */
	if (topics->names != &topics->own) {
		topics->place++;
		return true;
	}
	if (TRANSACTION_TYPES >> record->type & 1) {
		topics->in_transaction = record->type == KMETA_BEGIN_TRANSACTION_RECORD;
		return true;
	}
	l = lesson_of(topics, record, fields);
	if (l.name.data)
		return add_topic(topics, &l);
	if (l.id && !topics->in_transaction) {
		topics->removed = true;
		topics->removed_hash = l.hash;
		memcpy(topics->removed_id, l.id, ID_SIZE);
	}
	return true;
}

bool kmeta_topics_foresee(struct kmeta_topics *topics, const struct kmeta_record *record,
                          const struct kmeta_fields *fields)
{
	struct names *names = topics->names;
	const struct lesson l = lesson_of(topics, record, fields);
	struct topic *topic;

	if (!l.name.data || l.name.size > LONGEST_NAME || find_id(&names->table, l.hash, l.id))
		return false;
	topic = make_topic(names, &l, names->end);
	if (!topic || topic->marks || !add_beside_readers(&names->table, l.hash, topic)) {
		free(topic);
		return false;
	}
	names->end++;
	return true;
}

uint64_t kmeta_topics_end(const struct kmeta_topics *topics)
{
	return topics->names->end;
}

void kmeta_topics_go(struct kmeta_topics *topics, uint64_t place)
{
	topics->place = place;
}

/* ---- looking names up ---- */

struct kmeta_bytes kmeta_topics_name(const struct kmeta_topics *topics, const uint8_t *id)
{
	const struct topic *topic = find_topic(topics, id);

	return topic ? (struct kmeta_bytes){ topic->name, topic->size } : (struct kmeta_bytes){ 0 };
}

bool topics_lack_name(const struct kmeta_topics *topics, const uint8_t *id)
{
	const bool sees_all = topics->names == &topics->own && topics->place == topics->own.end;

	return sees_all ? !find_id(&topics->own.table, topic_hash(topics, id), NULL)
	                : !find_topic(topics, id);
}

bool kmeta_topics_next(const struct kmeta_topics *topics, size_t *at, struct kmeta_bytes *id,
                       struct kmeta_bytes *name)
{
	const struct table *table = &topics->names->table;

	while (*at < table->capacity) {
		const struct topic *topic = topic_in(&table->slots[(*at)++]);

		if (!topic || topic->is_acl || topic->place >= topics->place)
			continue;
		*id = (struct kmeta_bytes){ topic->id, ID_SIZE };
		*name = (struct kmeta_bytes){ topic->name, topic->size };
		return true;
	}
	return false;
}

bool topics_removed_acl(const struct kmeta_topics *topics, const struct kmeta_fields *fields,
                        struct kmeta_fields *acl)
{
	struct kmeta_finding ignored; /* then the ACL is known only by its ID */
	const struct topic *known;
	const uint8_t *id;

	if (!topics || !fields->schema ||
	    fields->schema->type != KMETA_REMOVE_ACCESS_CONTROL_ENTRY_RECORD)
		return false;
	id = fields_bytes(fields, "id").data;
	known = id ? find_id(&topics->names->table, ~topic_hash(topics, id), id) : NULL;
	return known && known->place < topics->place &&
	       encode_reread(kind_newest_schema(KMETA_ACL),
	                     (struct kmeta_bytes){ known->name, known->size }, acl,
	                     &ignored) == KMETA_OK;
}

struct kmeta_bytes topics_simple_name(const struct kmeta_topics *topics, const uint8_t *id,
                                      bool *known)
{
	const struct topic *topic = find_topic(topics, id);

	*known = topic != NULL;
	return topic && topic->is_simple ? (struct kmeta_bytes){ topic->name, topic->size }
	                                 : (struct kmeta_bytes){ 0 };
}

void topics_expect(const struct kmeta_topics *topics, const struct expected_topics *ids)
{
	uint64_t hashes[EXPECTED_RECORDS];

	for (size_t i = 0; i < ids->count; i++)
		table_fetch(&topics->names->table, hashes[i] = topic_hash(topics, ids->at[i]));
	for (size_t i = 0; i < ids->count; i++) {
		const struct topic *topic = find_id(&topics->names->table, hashes[i], NULL);

		if (!topic)
			continue;
		__builtin_prefetch(topic);
		__builtin_prefetch(topic->name + ID_SIZE);
	}
}

void topics_expect_later(const struct kmeta_topics *topics, const struct expected_topics *ids)
{
	for (size_t i = 0; i < ids->count; i++)
		table_fetch(&topics->names->table, topic_hash(topics, ids->at[i]));
}

void topics_doubt(struct kmeta_topics *topics, int64_t known_from)
{
	topics->names->known_from = known_from;
}

int64_t topics_known_from(const struct kmeta_topics *topics)
{
	return topics->names->known_from;
}

void topics_note_error(struct kmeta_topics *topics, int error)
{
	if (is_read_error(error))
		topics->names->read_error = error;
}

int topics_read_error(const struct kmeta_topics *topics)
{
	return topics->names->read_error;
}

/* ---- marks ---- */

void topics_mark(struct kmeta_topics *topics, topics_judge *judge, const void *context)
{
	topics->names->judge = judge;
	topics->names->context = context;
}

bool topics_are_marked(const struct kmeta_topics *topics, const void *context)
{
	return topics->names->judge && topics->names->context == context;
}

unsigned topics_marks(const struct kmeta_topics *topics, const uint8_t *id)
{
	const struct table *marked = &topics->names->marked;
	const struct topic *topic =
		marked->count ? find_id(marked, topic_hash(topics, id), id) : NULL;

	return topic ? topic->marks : 0;
}
