/* SPDX-License-Identifier: Apache-2.0 */
/* partition_word.c: decides whether a word such as orders-3, as Kafka prints a partition, means one. */
#include "core/select/partition_word.h"

#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/base/port.h"
#include "core/base/table.h"
#include "core/base/typed.h"
#include "core/log/log_walk.h"
#include "core/log/logdir.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "kmeta/select.h"

bool partition_word_parse(struct partition_word *name, struct kmeta_bytes word)
{
	const uint8_t *dash = word.size ? memrchr(word.data, '-', word.size) : NULL;
	const size_t size = dash ? (size_t)(dash - word.data) : 0;
	int64_t number;

	if (!size || !typed_digits(bytes_at(dash + 1, word.size - size - 1), INT32_MAX, &number) ||
	    (dash[1] == '0' && word.size > size + 2))
		return false;
	for (size_t i = 0; i < size; i++)
		if (strchr("/:*?[\\", word.data[i]))
			return false;
	*name = (struct partition_word){ .word = word,
		                         .topic = bytes_at(word.data, size),
		                         .number = (int32_t)number };
	return true;
}

void partition_word_put(struct kmeta_buffer *out, const struct partition_word *name)
{
	buffer_format(out, "%.*s/%d", BYTES_ARGS(name->topic), name->number);
}

struct name_search {
	enum kmeta_status status;
	struct kmeta_finding *why;
	struct table by_word, by_topic; /* each has the first name with such a key */
	size_t open;                    /* how many words may still be partitions */
	struct kmeta_topics *topics;    /* only those of "by_topic" */
	bool has_topics, lacks_memory;
	struct kmeta_buffer word;
};

static bool name_has_word(const void *name, const void *word)
{
	return bytes_equal(((const struct partition_word *)name)->word,
	                   *(const struct kmeta_bytes *)word);
}

static bool name_has_topic(const void *name, const void *topic)
{
	return bytes_equal(((const struct partition_word *)name)->topic,
	                   *(const struct kmeta_bytes *)topic);
}

static struct partition_word *name_with_word(const struct name_search *s, struct kmeta_bytes word)
{
	return table_find(&s->by_word, table_hash(0, word.data, word.size), name_has_word, &word);
}

static bool is_sought_topic(const struct name_search *s, struct kmeta_bytes topic)
{
	return table_find(&s->by_topic, table_hash(0, topic.data, topic.size), name_has_topic,
	                  &topic);
}

/* False: out of memory. */
static bool add_sought_name(struct name_search *s, struct partition_word *name)
{
	if (name_with_word(s, name->word))
		return true;
	s->open += !name->is_topic;
	return table_add(&s->by_word, table_hash(0, name->word.data, name->word.size), name) &&
	       (is_sought_topic(s, name->topic) ||
	        table_add(&s->by_topic, table_hash(0, name->topic.data, name->topic.size), name));
}

static void meet_topic_name(struct name_search *s, struct kmeta_bytes topic)
{
	struct partition_word *name = topic.size ? name_with_word(s, topic) : NULL;

	if (name && !name->is_topic) {
		name->is_topic = true;
		s->open--;
	}
}

static void meet_partition_record(struct name_search *s, const struct kmeta_fields *fields)
{
	const struct kmeta_bytes topic =
		kmeta_topics_name(s->topics, fields_bytes(fields, "topicId").data);
	struct partition_word *name;

	if (!topic.data)
		return;
	buffer_set(&s->word, topic);
	buffer_label(&s->word, "-", fields_integer(fields, "partitionId", -1));
	name = name_with_word(s, kmeta_buffer_bytes(&s->word));
	if (name)
		name->exists = true;
}

/* A config may be the only trace of a topic that was deleted before the oldest snapshot. */
static void search_record_for_names(struct name_search *s, const struct kmeta_record *record,
                                    const struct kmeta_fields *fields)
{
	if (record->type == KMETA_TOPIC_RECORD) {
		const struct kmeta_bytes topic = fields_bytes(fields, "name");

		meet_topic_name(s, topic);
		if (topic.size && is_sought_topic(s, topic)) {
			s->has_topics = true;
			s->lacks_memory |= !kmeta_topics_learn(s->topics, record, fields);
		}
	} else if (record->type == KMETA_PARTITION_RECORD) {
		meet_partition_record(s, fields);
	} else if (record->type == KMETA_CONFIG_RECORD &&
	           fields_integer(fields, "resourceType", 0) == RESOURCE_TOPIC) {
		meet_topic_name(s, fields_bytes(fields, "resourceName"));
	}
}

static void search_path_for_names(struct name_search *s, const char *path)
{
	const uint64_t naming = TYPE_BIT(TOPIC) | TYPE_BIT(CONFIG);
	struct log_walk w = { .path = path };

	if (path_is_read_once(path) || s->status != KMETA_OK)
		return;
	while (s->open && log_walk_next(&w, naming | (s->has_topics ? TYPE_BIT(PARTITION) : 0)))
		search_record_for_names(s, &w.record, &w.fields);
	s->status = log_walk_close(&w, s->why);
}

/* The newest snapshot mostly ends the search. The log has the topics of those after the oldest. */
static void search_log_for_names(struct name_search *s, const char *path)
{
	struct logdir dir;

	s->status = log_walk_list(&dir, path, s->why);
	for (size_t i = dir.checkpoints.count; i-- > 0;)
		if (!i || i + 1 == dir.checkpoints.count || !dir.segments.count ||
		    dir.checkpoints.at[i - 1].offset < dir.segments.at->offset)
			search_path_for_names(s, dir.checkpoints.at[i].path);
	logdir_release(&dir);
	search_path_for_names(s, path);
}

enum kmeta_status partition_words_look_up(struct partition_word *names, size_t count,
                                          const char *path, struct kmeta_finding *why)
{
	struct name_search s = { .topics = kmeta_topics_new(), .why = why };
	int64_t offset;
	/* A segment gets the names of its topics from the files beside it. */
	char *beside = logdir_segment_name(path, &offset)
	                       ? string_format("%.*s.", (int)(port_basename(path) - path), path)
	                       : NULL;
	bool has_room = s.topics;

	for (size_t i = 0; has_room && i < count; i++)
		has_room = add_sought_name(&s, &names[i]);
	if (has_room)
		search_log_for_names(&s, beside ? beside : path);
	for (size_t i = 0; has_room && i < count; i++) {
		const struct partition_word *first = name_with_word(&s, names[i].word);

		names[i].is_topic = first->is_topic;
		names[i].exists = first->exists;
	}
	has_room = has_room && !s.lacks_memory && !s.word.failed;
	free(beside);
	table_release(&s.by_word);
	table_release(&s.by_topic);
	kmeta_topics_free(s.topics);
	kmeta_buffer_release(&s.word);
	return has_room ? s.status : finding_memory(why);
}
