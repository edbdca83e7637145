/* SPDX-License-Identifier: Apache-2.0 */
/* filter.c: parses the conditions of a filter. */
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/base/finding.h"
#include "core/base/typed.h"
#include "core/base/uuid.h"
#include "core/record/kind.h"
#include "core/record/short_types.h"
#include "core/select/filter.h"
#include "core/select/window.h"

struct kmeta_filter *kmeta_filter_new(void)
{
	/* The tally changes while the filter is const. */
	struct whole_filter {
		struct kmeta_filter filter;
		struct filter_tally tally;
	} *whole = calloc(1, sizeof(*whole));

	if (!whole)
		return NULL;
	whole->filter = (struct kmeta_filter){ .since = { INT64_MIN, INT64_MAX },
		                               .since_time = INT64_MIN,
		                               .tally = &whole->tally,
		                               .is_empty = true };
	return &whole->filter;
}

void kmeta_filter_free(struct kmeta_filter *filter)
{
	if (!filter)
		return;
	free(filter->types.others.at);
	free(filter->not_types.others.at);
	free(filter->offsets.at);
	free(filter->times.at);
	free(filter->epochs.at);
	free(filter->partitions.at);
	free(filter->brokers.at);
	topic_words_release(&filter->topics);
	topic_words_release(&filter->not_topics);
	for (size_t i = 0; i < filter->greps.count; i++)
		free(filter->greps.at[i]);
	free(filter->greps.at);
	topic_words_release(&filter->grep_ids);
	placement_free(filter->placement);
	free(filter);
}

void filter_begin_at(struct kmeta_filter *filter, int64_t offset, int64_t time)
{
	filter->since = filter->offsets.count ? filter->offsets.hull
	                                      : (struct kmeta_range){ INT64_MIN, INT64_MAX };
	filter->since.first = offset > filter->since.first ? offset : filter->since.first;
	filter->since_time = time;
	filter->is_empty &= offset == INT64_MIN && time == INT64_MIN;
}

bool filter_follow_brokers(struct kmeta_filter *filter, const char *path, const char *release,
                           struct kmeta_range offsets)
{
	if (!filter->brokers.count)
		return true;
	placement_free(filter->placement);
	filter->placement = placement_new(&filter->brokers, release);
	return filter->placement && placement_read(filter->placement, path, offsets);
}

/* ---- parsing conditions ---- */

static enum kmeta_status add_range(struct ranges *ranges, int64_t first, int64_t last,
                                   struct kmeta_finding *why)
{
	struct kmeta_range *at = realloc(ranges->at, (ranges->count + 1) * sizeof(*at));

	if (!at)
		return finding_memory(why);
	ranges->at = at;
	ranges->at[ranges->count++] = (struct kmeta_range){ first, last };
	if (ranges->count == 1 || first < ranges->hull.first)
		ranges->hull.first = first;
	if (ranges->count == 1 || last > ranges->hull.last)
		ranges->hull.last = last;
	return KMETA_OK;
}

bool filter_decimal(const char *text, size_t size, int64_t *number)
{
	struct kmeta_bytes digits = bytes_at(text, size);
	const bool negative = bytes_skip(&digits, "-");

	if (!typed_digits(digits, INT64_MAX, number))
		return false;
	*number = negative ? -*number : *number;
	return true;
}

/* True if a pattern matches a type with or without _RECORD, in any case. */
static bool type_matches(const char *pattern, const char *name)
{
	char shorter[64];

	snprintf(shorter, sizeof(shorter), "%.*s", (int)kind_type_size(name), name);
	return fnmatch(pattern, name, FNM_CASEFOLD) == 0 ||
	       fnmatch(pattern, shorter, FNM_CASEFOLD) == 0;
}

static uint64_t matching_types(bool control, const char *pattern)
{
	uint64_t bits = 0;

	for (int32_t type = 0; type < FILTER_TYPES; type++) {
		const char *name = kmeta_type_name(control, type);

		if (name && type_matches(pattern, name))
			bits |= (uint64_t)1 << type;
	}
	return bits;
}

/* The other classes of control records in Kafka are spelled like their types. */
static bool is_class_of_control(const char *word, int32_t type)
{
	return (type == KMETA_CONTROL_KRAFT_VOTERS && !strcasecmp(word, "VotersRecord")) ||
	       (type == KMETA_CONTROL_LEADER_CHANGE && !strcasecmp(word, "LeaderChangeMessage"));
}

static bool is_plural_of_kind(const char *word, enum kmeta_entity_kind kind)
{
	return kind < KMETA_ENTITY_KINDS && strlen(word) == strlen(kinds[kind].name) + strlen("s");
}

/* A kind of entity means all types about it, unless a type has its singular as a name. */
static uint64_t types_of_word(bool control, const char *word)
{
	const size_t size = strlen(word);
	const enum kmeta_entity_kind kind = kmeta_entity_kind_find(word, size);
	uint64_t named = 0, about = 0;

	for (int32_t type = 0; type < FILTER_TYPES; type++) {
		const struct record_kind *record = record_kind(control, type);

		if (kind_word_is_type(word, size, control, type) ||
		    (control && is_class_of_control(word, type)))
			named |= (uint64_t)1 << type;
		if (record && record->has_entity && record->entity == kind)
			about |= (uint64_t)1 << type;
	}
	return named && !is_plural_of_kind(word, kind) ? named : named | about;
}

static enum kmeta_status add_topic_word(struct kmeta_filter *f, struct topic_words *words,
                                        struct kmeta_bytes value, struct kmeta_finding *why)
{
	if (!topic_words_add(words, value))
		return finding_memory(why);
	f->names_partitions |= words->at[words->count - 1]->partition != NULL;
	return KMETA_OK;
}

char *filter_word_as_printed(const char *word)
{
	struct kmeta_buffer text = { 0 };

	for (struct kmeta_bytes rest = bytes_of(word); rest.size;) {
		const uint8_t *at = rest.data;
		const int32_t c = utf8_take(&rest);

		if (char_is_invisible(c))
			buffer_format(&text, "\\u%04x", (unsigned)c);
		else
			buffer_add(&text, at, (size_t)(rest.data - at));
	}
	buffer_char(&text, '\0');
	if (text.failed)
		kmeta_buffer_release(&text);
	return text.at;
}

static enum kmeta_status add_grep(struct kmeta_filter *f, const char *word,
                                  struct kmeta_finding *why)
{
	char **at = realloc(f->greps.at, (f->greps.count + 1) * sizeof(*at));
	uint8_t id[TOPIC_ID_SIZE];

	if (!at)
		return finding_memory(why);
	f->greps.at = at;
	at[f->greps.count] = filter_word_as_printed(word);
	if (!at[f->greps.count])
		return finding_memory(why);
	if (f->greps.count == f->needles_count && f->needles_count < FILTER_NEEDLES &&
	    needle_make(&f->needles[f->needles_count], word))
		f->needles_count++;
	f->greps.count++;
	for (int32_t type = 0; type < FILTER_TYPES; type++)
		if (kmeta_type_name(false, type) && !strcmp(word, kmeta_type_name(false, type)))
			f->grep_types.metadata |= (uint64_t)1 << type;
	if (uuid_parse_typed(word, strlen(word), id) &&
	    !topic_words_add(&f->grep_ids, bytes_of(word)))
		return finding_memory(why);
	return KMETA_OK;
}

static enum kmeta_status parse_type(struct types *types, const char *term, struct kmeta_bytes value,
                                    struct kmeta_finding *why)
{
	char pattern[64];
	const char *whole;
	int64_t number;
	uint64_t metadata, control;
	bool is_defined = false;

	types->any = true;
	if (filter_decimal((const char *)value.data, value.size, &number)) {
		if (number >= 0 && number < FILTER_TYPES)
			types->metadata |= (uint64_t)1 << number;
		else
			return add_range(&types->others, number, number, why);
		return KMETA_OK;
	}
	/* No type has such a long name. */
	if (value.size >= sizeof(pattern))
		return finding_set(why, KMETA_BAD_ARGUMENT, "%s '%.60s...' matches no record type",
		                   term, (const char *)value.data);
	memcpy(pattern, value.data, value.size);
	pattern[value.size] = '\0';
	metadata = matching_types(false, pattern);
	control = matching_types(true, pattern);
	if (!metadata && !control) {
		metadata = types_of_word(false, pattern);
		control = types_of_word(true, pattern);
	}
	/* ACL, SCRAM and TOKEN are also kinds of entities, which take precedence. */
	whole = metadata || control ? NULL : type_whole_name(bytes_of(pattern));
	if (whole) {
		metadata = matching_types(false, whole);
		control = matching_types(true, whole);
	}
	for (int32_t type = FILTER_TYPES; type < kmeta_types_end(); type++) {
		if (!kmeta_type_name(false, type) ||
		    !type_matches(pattern, kmeta_type_name(false, type)))
			continue;
		is_defined = true;
		if (add_range(&types->others, type, type, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	if (!metadata && !control && !is_defined)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "%s '%s' matches no record type: use a name such as "
		                   "PARTITION_CHANGE, a glob such as 'TOPIC*', or a number",
		                   term, pattern);
	types->metadata |= metadata;
	types->control |= control;
	return KMETA_OK;
}

static enum kmeta_status parse_range(struct kmeta_filter *f, struct ranges *ranges,
                                     const char *term, struct kmeta_bytes text,
                                     const struct window_clock *clock, struct kmeta_finding *why)
{
	const bool is_time = ranges == &f->times;
	struct kmeta_range parts[TIME_PARTS];

	if (window_parse_range(parts, term, text, is_time ? clock : NULL, why) != KMETA_OK)
		return KMETA_FAILED;
	f->time_needs |= is_time ? window_range_needs(text) : 0;
	for (size_t i = is_time ? window_split_times(parts, text) : 1; i-- > 0;)
		if (add_range(ranges, parts[i].first, parts[i].last, why) != KMETA_OK)
			return KMETA_FAILED;
	return KMETA_OK;
}

enum kmeta_status filter_add_value(struct kmeta_filter *f, const char *term,
                                   struct kmeta_bytes text, const struct window_clock *clock,
                                   struct kmeta_finding *why)
{
	const struct {
		const char *term;
		struct ranges *ranges;
	} ranges[] = {
		{ "offset", &f->offsets },       { "time", &f->times },     { "epoch", &f->epochs },
		{ "partition", &f->partitions }, { "broker", &f->brokers },
	};

	f->is_empty = false;
	for (size_t i = 0; i < sizeof(ranges) / sizeof(ranges[0]); i++)
		if (!strcmp(term, ranges[i].term))
			return parse_range(f, ranges[i].ranges, term, text, clock, why);
	if (!strcmp(term, "type"))
		return parse_type(&f->types, term, text, why);
	if (!strcmp(term, "not-type"))
		return parse_type(&f->not_types, term, text, why);
	if (!strcmp(term, "topic"))
		return add_topic_word(f, &f->topics, text, why);
	if (!strcmp(term, "not-topic"))
		return add_topic_word(f, &f->not_topics, text, why);
	return finding_set(why, KMETA_BAD_ARGUMENT, "unknown filter '%s'", term);
}

/* True if a comma is part of a time, as in 14:15:30,123 and in 2026-11-24, 14:15. */
static bool is_inside_time(struct kmeta_bytes before, struct kmeta_bytes after)
{
	const char *comma = (const char *)before.data + before.size,
		   *next = (const char *)after.data;
	const size_t digits = strspn(next, "0123456789");

	if (before.size < sizeof("HH:MM:SS") - 1 || *comma != ',' || comma[-3] != comma[-6])
		return false;
	if (comma[-3] == '-')
		return comma[1] == ' ' && digits && next[digits] == ':';
	return comma[-3] == ':' && next == comma + 1 && digits && digits <= 9 &&
	       next[digits] != ':' && (digits != 4 || next[digits] != '-');
}

/* True if a comma is part of a number, as in 1,050: no number of a list begins with a zero. */
static bool is_inside_number(struct kmeta_bytes before, struct kmeta_bytes after)
{
	return after.data == before.data + before.size + 1 && before.data[0] != '0' &&
	       after.data[0] == '0' && strspn((const char *)after.data, "0123456789") == 3;
}

/* Takes the next value of a list that ends with a NUL. */
static bool next_of_term(const char *term, struct kmeta_bytes *list, struct kmeta_bytes *item)
{
	struct kmeta_bytes next;

	if (!typed_item(list, item))
		return false;
	for (struct kmeta_bytes rest = *list;
	     !strcmp(term, "time") && typed_item(&rest, &next) && is_inside_time(*item, next);
	     *list = rest)
		item->size = (size_t)(next.data + next.size - item->data);
	return true;
}

bool filter_time_needs_end(const char *value)
{
	for (struct kmeta_bytes list = bytes_of(value), item; next_of_term("time", &list, &item);)
		if (window_range_needs(item))
			return true;
	return false;
}

enum kmeta_status filter_add(struct kmeta_filter *filter, const char *term, const char *value,
                             const struct window_clock *clock, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;
	struct kmeta_bytes list, item, before = { 0 };

	filter->is_empty = false;
	if (!strcmp(term, "control")) {
		filter->control = true;
		return KMETA_OK;
	}
	if (!value || !*value)
		return finding_set(why, KMETA_BAD_ARGUMENT, "%s needs a value", term);
	if (!strcmp(term, "grep"))
		return add_grep(filter, value, why);
	for (list = bytes_of(value); status == KMETA_OK && next_of_term(term, &list, &item);
	     before = item) {
		if (before.size && !strstr(term, "topic") && is_inside_number(before, item))
			return finding_set(
				why, KMETA_BAD_ARGUMENT,
				"%s '%s': commas separate values; do not use them inside numbers",
				term, value);
		status = filter_add_value(filter, term, item, clock, why);
	}
	return before.size ? status
	                   : finding_set(why, KMETA_BAD_ARGUMENT, "%s needs a value", term);
}

enum kmeta_status kmeta_filter_add(struct kmeta_filter *filter, const char *term, const char *value,
                                   struct kmeta_clock clock, struct kmeta_finding *why)
{
	const struct window_clock own = { clock.now, INT64_MIN, clock.latest, clock.latest, true };

	return filter_add(filter, term, value, &own, why);
}
