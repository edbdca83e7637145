/* SPDX-License-Identifier: Apache-2.0 */
/*
 * filter_look.c: applies a filter to records in three tests: record header, decoded fields, printed
 * line.
 */
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/uuid.h"
#include "core/select/filter.h"
#include "core/select/ranges.h"
#include "core/select/topics.h"

/* ---- what a filter needs ---- */

void kmeta_filter_window(const struct kmeta_filter *filter, struct kmeta_source_options *options)
{
	options->offsets = filter->offsets.count ? &filter->offsets.hull : NULL;
	options->times = filter->times.count ? &filter->times.hull : NULL;
	options->epochs = filter->epochs.count ? &filter->epochs.hull : NULL;
	if (filter->since.first > INT64_MIN)
		options->offsets = &filter->since;
}

bool kmeta_filter_needs_fields(const struct kmeta_filter *filter)
{
	return filter->topics.count || filter->partitions.count || filter->brokers.count ||
	       filter->not_topics.count;
}

bool kmeta_filter_needs_topics(const struct kmeta_filter *filter)
{
	return filter->topics.count || filter->not_topics.count;
}

bool kmeta_filter_needs_line(const struct kmeta_filter *filter)
{
	return filter->greps.count;
}

bool kmeta_filter_is_empty(const struct kmeta_filter *filter)
{
	return filter->is_empty;
}

/* ---- record headers ---- */

static bool has_type(const struct types *types, const struct kmeta_record *record)
{
	const uint64_t bits = record->control ? types->control : types->metadata;
	int32_t type = record->type;

	if (record->control && type == KMETA_CONTROL_SNAPSHOT_HEADER &&
	    record->value.size != KMETA_SNAPSHOT_HEADER_SIZE)
		type = KMETA_CONTROL_LEADER_CHANGE;
	if (type >= 0 && type < FILTER_TYPES)
		return bits >> type & 1;
	return !record->control && types->others.count && in_ranges(&types->others, type);
}

bool filter_wants_offsets(const struct kmeta_filter *filter, struct kmeta_range offsets)
{
	const struct ranges *ranges = &filter->offsets;

	if (offsets.last < filter->since.first)
		return false;
	for (size_t i = 0; i < ranges->count; i++)
		if (offsets.last >= ranges->at[i].first && offsets.first <= ranges->at[i].last)
			return true;
	return !ranges->count;
}

bool kmeta_filter_record(const struct kmeta_filter *filter, const struct kmeta_batch *batch,
                         const struct kmeta_record *record)
{
	return filter->is_empty ||
	       (in_ranges(&filter->offsets, record->offset) &&
	        record->offset >= filter->since.first && record->timestamp >= filter->since_time &&
	        in_ranges(&filter->times, record->timestamp) &&
	        in_ranges(&filter->epochs, batch->epoch) &&
	        (!filter->types.any || has_type(&filter->types, record)) &&
	        (!filter->not_types.any || !has_type(&filter->not_types, record)) &&
	        (!filter->control || record->control));
}

/* ---- subjects ---- */

static bool words_have_prefix(const struct topic_words *words, struct kmeta_bytes prefix,
                              struct topic_names names)
{
	for (size_t i = 0; i < words->count; i++)
		if (!words->at[i]->partition && topic_word_has_prefix(words->at[i], prefix, names))
			return true;
	return false;
}

bool filter_judge_topic(const struct kmeta_filter *f, const struct subject *s,
                        struct topic_names names)
{
	if (s->reach == REACH_ONE_TOPIC)
		return (!f->topics.count || topic_words_have(&f->topics, s, false, names)) &&
		       !topic_words_have(&f->not_topics, s, false, names);
	if (!f->topics.count || s->reach == REACH_ALL_TOPICS)
		return true;
	return s->reach == REACH_PREFIX && !f->omits_shared_acls &&
	       words_have_prefix(&f->topics, s->name, names);
}

bool filter_wants_topic(const struct kmeta_filter *filter, struct kmeta_bytes name,
                        const uint8_t *id, struct topic_names names)
{
	const struct subject s = subject_of_topic(name, id);

	return (!filter->topics.count || topic_words_have(&filter->topics, &s, true, names)) &&
	       !topic_words_have(&filter->not_topics, &s, false, names);
}

bool kmeta_filter_has_met(const struct kmeta_filter *filter, struct kmeta_bytes topic)
{
	const struct topic_word *named = topic_words_find(&filter->topics, topic);

	for (size_t i = 0; i < filter->topics.others_count && !named; i++)
		if (filter->topics.others[i]->has_met &&
		    bytes_are(topic, filter->topics.others[i]->text))
			return true;
	return named && named->has_met;
}

bool filter_wants_broker(const struct kmeta_filter *filter, int32_t broker)
{
	return in_ranges(&filter->brokers, broker);
}

static enum placed place_of_subject(const struct kmeta_filter *f, const struct subject *s)
{
	if (!f->brokers.count || (s->fields && filter_names_broker(&f->brokers, s->fields)))
		return PLACED_THERE;
	if (!f->placement || !s->record || !s->id ||
	    (s->partition < 0 && s->record->type != KMETA_REMOVE_TOPIC_RECORD))
		return PLACED_ELSEWHERE;
	return placement_at(f->placement, s->record, s->id, s->partition);
}

static bool has_wanted_partition(const struct kmeta_filter *f, const struct subject *s)
{
	int64_t partition = s->partition;

	return !f->partitions.count ||
	       ((partition >= 0 || (s->fields && kmeta_fields_partition(s->fields, &partition))) &&
	        in_ranges(&f->partitions, partition));
}

bool filter_judge(const struct kmeta_filter *filter, const struct subject *subject,
                  struct topic_names names)
{
	enum placed placed;

	if (!filter_judge_topic(filter, subject, names) || !has_wanted_partition(filter, subject))
		return false;
	placed = place_of_subject(filter, subject);
	if (placed == PLACED_UNKNOWN)
		filter->tally->no_replicas++;
	return placed == PLACED_THERE;
}

static void note_snapshot(const struct kmeta_filter *filter, const struct kmeta_topics *topics)
{
	if (!filter->tally->has_snapshot && topics_known_from(topics) < INT64_MAX)
		filter->tally->has_snapshot = true;
}

bool filter_wants_fields(const struct kmeta_filter *filter, const struct kmeta_topics *topics,
                         const struct kmeta_record *record, const struct kmeta_fields *fields)
{
	const struct topic_names names = topic_names_learned(topics);
	struct kmeta_fields acl = { 0 };
	struct subject subject =
		subject_of_record(topics_removed_acl(topics, fields, &acl) ? &acl : fields, names);
	bool is_wanted;

	subject.record = record;
	is_wanted = filter_judge(filter, &subject, names);
	if (topics && topics_known_from(topics) > 0) {
		filter_count_unjudged(filter, &subject, names);
		note_snapshot(filter, topics);
	}
	kmeta_fields_release(&acl);
	return is_wanted;
}

bool filter_may_doubt(const struct kmeta_filter *filter, const struct kmeta_topics *topics,
                      const struct kmeta_record *record, const struct kmeta_fields *fields)
{
	struct subject s = subject_of_record(fields, topic_names_learned(topics));

	s.record = record;
	return s.reach == REACH_ONE_TOPIC &&
	       (!s.name.data || (!s.id && (filter->topics.has_ids || filter->not_topics.has_ids)) ||
	        place_of_subject(filter, &s) == PLACED_UNKNOWN);
}

bool kmeta_filter_fields(const struct kmeta_filter *filter, const struct kmeta_topics *topics,
                         const struct kmeta_fields *fields)
{
	return filter_wants_fields(filter, topics, NULL, fields);
}

bool filter_wants_entity(const struct kmeta_filter *filter, const struct kmeta_entity *entity,
                         struct topic_names names)
{
	struct subject subject;

	if (!entity || !kmeta_filter_needs_fields(filter))
		return entity != NULL;
	subject = subject_of_entity(entity);
	return filter_judge(filter, &subject, names);
}

/* ---- subjects whose topic has no known name ---- */

/* A name of 22 characters may parse as an ID, but hardly as a UUID of version 4, which Kafka makes. */
static bool is_version_4_uuid(const uint8_t *id)
{
	return id[6] >> 4 == 4 && id[8] >> 6 == 2;
}

/* Counts the words that are known to be ids, and those of them that have no name. */
static void count_id_words(const struct topic_words *words, struct topic_names names, size_t *ids,
                           size_t *nameless)
{
	for (size_t i = 0; i < words->others_count; i++) {
		const struct topic_word *w = words->others[i];

		*ids += w->has_met_id || (w->is_id && is_version_4_uuid(w->id));
		*nameless += w->is_id && !(names.of_id && names.of_id(names.context, w->id).data);
	}
}

static void count_nameless(struct filter_tally *tally, const struct kmeta_record *record)
{
	const int64_t offset = record ? record->offset : -1;
	const bool is_first = !tally->only_id++;

	if (is_first || offset < tally->first_only_id)
		tally->first_only_id = offset;
	if (is_first || offset > tally->last_only_id)
		tally->last_only_id = offset;
}

void filter_count_unjudged(const struct kmeta_filter *filter, const struct subject *subject,
                           struct topic_names names)
{
	size_t ids = 0, nameless = 0;

	if (subject->reach != REACH_ONE_TOPIC || !kmeta_filter_needs_topics(filter) ||
	    !has_wanted_partition(filter, subject) ||
	    place_of_subject(filter, subject) != PLACED_THERE)
		return;
	if (!subject->name.data) {
		count_nameless(filter->tally, subject->record);
	} else if (!subject->id) {
		count_id_words(&filter->topics, names, &ids, &nameless);
		count_id_words(&filter->not_topics, names, &ids, &nameless);
		filter->tally->only_name += nameless > 0;
	}
}

/* A missing name matters only to a word that is a name, and a missing ID only to one that is an ID. */
static void count_missing_keys(const struct kmeta_filter *f, long long *only_id,
                               long long *only_name)
{
	size_t ids = 0, nameless = 0;

	count_id_words(&f->topics, (struct topic_names){}, &ids, &nameless);
	count_id_words(&f->not_topics, (struct topic_names){}, &ids, &nameless);
	*only_id = !ids || ids < f->topics.count + f->not_topics.count ? f->tally->only_id : 0;
	*only_name = ids ? f->tally->only_name : 0;
}

int64_t filter_unjudged(const struct kmeta_filter *filter)
{
	const struct filter_tally *t = filter->tally;
	long long only_id, only_name;

	count_missing_keys(filter, &only_id, &only_name);
	return only_id + only_name + t->no_replicas + t->hidden + t->no_field;
}

static void put_unjudged(struct kmeta_buffer *out, size_t start, _Atomic int64_t *counter,
                         const char *cause)
{
	const long long count = atomic_exchange(counter, 0);

	if (count)
		buffer_format(out, "%s%lld record%s could not be evaluated because %s",
		              out->size > start ? "; " : "", count, count == 1 ? "" : "s", cause);
}

bool filter_put_unjudged(const struct kmeta_filter *filter, struct kmeta_buffer *out)
{
	const bool has_snapshot = filter->tally->has_snapshot;
	const size_t start = out->size;
	long long only_id, only_name;

	count_missing_keys(filter, &only_id, &only_name);
	filter->tally->only_id = filter->tally->only_name = 0;
	if (only_id)
		buffer_format(
			out,
			"%lld record%s could not be evaluated because the topic name is unknown: "
			"%s",
			only_id, only_id == 1 ? "" : "s",
			has_snapshot
				? "such records belong to earlier topics that are in no snapshot"
				: "specify the topic ID, or pass the whole log directory "
				  "with a valid snapshot");
	else if (only_name)
		buffer_format(out,
		              "%lld config or ACL record%s could not be evaluated because no "
		              "name is known for the topic ID; specify %sthe topic name",
		              only_name, only_name == 1 ? "" : "s",
		              has_snapshot ? ""
		                           : "the whole log directory with a valid snapshot, or ");
	put_unjudged(out, start, &filter->tally->no_replicas,
	             "the partition's replicas are unknown");
	put_unjudged(out, start, &filter->tally->hidden,
	             "a compared value is hidden; see --show-secrets");
	put_unjudged(out, start, &filter->tally->no_field,
	             "a compared field is unknown at that offset");
	return out->size > start;
}

/* ---- printed lines ---- */

bool kmeta_filter_line(const struct kmeta_filter *filter, const char *line, size_t size)
{
	for (size_t i = 0; i < filter->greps.count; i++)
		if (memmem(line, size, filter->greps.at[i], strlen(filter->greps.at[i])))
			return true;
	return !filter->greps.count;
}

bool filter_greps_type(const struct kmeta_filter *filter, const struct kmeta_record *record)
{
	return filter->grep_types.metadata && has_type(&filter->grep_types, record);
}

/* True if a word may be in a line that has a name between these two parts. */
static bool may_cover_name(const char *word, struct kmeta_bytes before, struct kmeta_bytes after)
{
	for (size_t from = 0, to = 0; word[from]; from = to + (to == from)) {
		for (to = from; needle_has(word[to]);)
			to++;
		if (to > from && from <= before.size &&
		    !memcmp(word, before.data + before.size - from, from) &&
		    bytes_begin_with(after, bytes_of(word + to)))
			return true;
	}
	return false;
}

static bool is_type_or_id(const struct kmeta_filter *f, const char *word)
{
	uint8_t id[TOPIC_ID_SIZE];

	for (uint64_t left = f->grep_types.metadata; left; left &= left - 1)
		if (!strcmp(word, kmeta_type_name(false, __builtin_ctzll(left))))
			return true;
	return uuid_parse_typed(word, strlen(word), id);
}

/* The line has the topic's ID in place of its name. */
static bool may_grep_a_name(const struct kmeta_filter *f, const uint8_t *id,
                            struct kmeta_bytes line)
{
	char printed[UUID_TEXT];
	const uint8_t *at;
	size_t before;

	uuid_print(printed, id);
	at = line.size ? memmem(line.data, line.size, printed, UUID_TEXT) : nullptr;
	before = at ? (size_t)(at - line.data) : 0;
	for (size_t i = 0; i < f->greps.count; i++)
		if (!is_type_or_id(f, f->greps.at[i]) &&
		    (!at ||
		     may_cover_name(f->greps.at[i], bytes_at(line.data, before),
		                    bytes_at(at + UUID_TEXT, line.size - before - UUID_TEXT))))
			return true;
	return false;
}

enum line_match filter_judge_line(const struct kmeta_filter *filter,
                                  const struct kmeta_topics *topics,
                                  const struct kmeta_record *record,
                                  const struct kmeta_fields *fields, struct kmeta_bytes text)
{
	const bool may_lack_name = topics && record->offset < topics_known_from(topics);
	const struct topic_names names = topic_names_learned(topics);
	struct subject s;

	if (kmeta_filter_line(filter, (const char *)text.data, text.size) ||
	    filter_greps_type(filter, record))
		return LINE_MATCHES;
	if (!fields || !(filter->grep_ids.count || may_lack_name))
		return LINE_DIFFERS;
	s = subject_of_record(fields, names);
	if (s.reach != REACH_ONE_TOPIC)
		return LINE_DIFFERS;
	if (topic_words_have(&filter->grep_ids, &s, false, names))
		return LINE_MATCHES;
	return may_lack_name && s.id && !s.name.data && may_grep_a_name(filter, s.id, text)
	               ? LINE_LACKS_NAME
	               : LINE_DIFFERS;
}

bool filter_wants_line(const struct kmeta_filter *filter, const struct kmeta_topics *topics,
                       const struct kmeta_record *record, const struct kmeta_fields *fields,
                       struct kmeta_bytes text)
{
	const enum line_match match = filter_judge_line(filter, topics, record, fields, text);

	if (match == LINE_LACKS_NAME && !kmeta_filter_needs_topics(filter)) {
		filter->tally->only_id++;
		note_snapshot(filter, topics);
	}
	return match == LINE_MATCHES;
}
