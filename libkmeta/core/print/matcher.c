/* SPDX-License-Identifier: Apache-2.0 */
/*
 * matcher.c: the fast path of filters: refuses common records without decoding or printing them.
 * All others need kmeta_filter_fields() and kmeta_filter_line().
 */
#include <stdlib.h>

#include "core/base/wire.h"
#include "core/print/line_parts.h"
#include "core/print/printer.h"
#include "core/print/scalar.h"
#include "core/record/batch.h"
#include "core/select/filter.h"
#include "core/select/needle.h"
#include "core/select/topics.h"

/*
 * Marks of a topic's name. WANTED and LEFT_OUT: a word of "topic" or "not-topic" has it. TELLING: the name may have a text
 * that the filter searches for.
 */
enum { MARK_WANTED = 1, MARK_TELLING = 2, MARK_LEFT_OUT = 4 };

/*
 * NO_MATTER: flags for a terminal, whose lines no filter sees. OTHER_LINES: flags that print lines with
 * other words, for which the matcher cannot search.
 */
enum {
	NO_MATTER = SHOW_FOR_TERMINAL,
	OTHER_LINES = KMETA_SHOW_BATCH | KMETA_SHOW_NARROW | KMETA_SHOW_NAMES,
	PLANS_KNOWN = 64
};

/* Tells whether the constant words in the lines of a layout may contain a text of the filter. */
struct silence {
	const struct kmeta_schema *schema;
	bool may_say;
};

struct kmeta_matcher {
	const struct kmeta_filter *filter;
	struct kmeta_printer *printer; /* for its plans */
	bool looks_at_lines;
	bool may_hold;       /* the current records may have a text that the filter searches for */
	size_t expected_end; /* the topics of the records before this position were prefetched */
	struct silence silences[PLANS_KNOWN];
};

/* ---- names of topics ---- */

static bool may_spell(const struct kmeta_filter *f, struct kmeta_bytes name)
{
	if (!scalar_is_simple(name) || name.size > QUICK_NAME)
		return true;
	for (size_t i = 0; i < f->needles_count; i++)
		if (needle_is_in(&f->needles[i].text, name))
			return true;
	return false;
}

static bool words_have_topic(const struct topic_words *words, struct kmeta_bytes name,
                             const uint8_t *id)
{
	const struct subject topic = subject_of_topic(name, id);

	return (name.data || words->has_ids) &&
	       topic_words_have(words, &topic, true, (struct topic_names){ 0 });
}

static unsigned judge_name(const void *context, struct kmeta_bytes name)
{
	const struct kmeta_filter *f = context;

	return (words_have_topic(&f->topics, name, NULL) ? MARK_WANTED : 0u) |
	       (words_have_topic(&f->not_topics, name, NULL) ? MARK_LEFT_OUT : 0u) |
	       (f->needles_count && may_spell(f, name) ? MARK_TELLING : 0u);
}

void kmeta_matcher_mark(const struct kmeta_matcher *matcher, struct kmeta_topics *topics)
{
	topics_mark(topics, judge_name, matcher->filter);
}

static bool has_wanted_id(const struct kmeta_filter *f, const struct kmeta_topics *topics,
                          const uint8_t *id)
{
	const struct kmeta_bytes none = { 0 };
	unsigned marks;

	if (!topics || !topics_are_marked(topics, f))
		return filter_wants_topic(f, topics ? kmeta_topics_name(topics, id) : none, id,
		                          topic_names_learned(topics));
	marks = topics_marks(topics, id);
	return (!f->topics.count || marks & MARK_WANTED ||
	        words_have_topic(&f->topics, none, id)) &&
	       !(marks & MARK_LEFT_OUT) && !words_have_topic(&f->not_topics, none, id);
}

static bool has_telling_name(const struct kmeta_filter *f, const struct kmeta_topics *topics,
                             const uint8_t *id)
{
	if (topics_are_marked(topics, f))
		return topics_marks(topics, id) & MARK_TELLING;
	return may_spell(f, kmeta_topics_name(topics, id));
}

/* ---- fields ---- */

/* Returns the id of the record's topic, or NULL. */
static const uint8_t *scanned_topic(const struct line_plan *plan, const struct scanned *scanned)
{
	const uint64_t ids = scanned->present & plan->subjects.topic_ids;

	return ids && scanned->values[__builtin_ctzll(ids)].size
	               ? scanned->values[__builtin_ctzll(ids)].data
	               : NULL;
}

/* The predicate counts such a record. */
static bool lacks_name(const struct kmeta_topics *topics, const struct kmeta_record *record,
                       const uint8_t *id)
{
	return id && topics && record->offset < topics_known_from(topics) &&
	       topics_lack_name(topics, id);
}

static bool has_number_of(const struct ranges *ranges, uint64_t fields,
                          const struct scanned *scanned)
{
	for (uint64_t left = scanned->present & fields; left; left &= left - 1)
		if (filter_has_number(ranges, scanned->values[__builtin_ctzll(left)]))
			return true;
	return false;
}

static bool scanned_is_wanted(const struct kmeta_filter *f, const struct kmeta_topics *topics,
                              const struct line_plan *plan, const struct scanned *scanned)
{
	const struct subjects *s = &plan->subjects;
	const uint8_t *id =
		f->topics.count || f->not_topics.count ? scanned_topic(plan, scanned) : NULL;

	return (id ? has_wanted_id(f, topics, id) : !f->topics.count) &&
	       (!f->partitions.count || has_number_of(&f->partitions, s->partitions, scanned));
}

static enum placed place_of_scanned(const struct kmeta_filter *f, const struct line_plan *plan,
                                    const struct kmeta_record *record,
                                    const struct scanned *scanned)
{
	const uint64_t partitions = scanned->present & plan->subjects.partitions;
	const uint8_t *id;

	if (!f->brokers.count || has_number_of(&f->brokers, plan->subjects.brokers, scanned))
		return PLACED_THERE;
	id = f->placement ? scanned_topic(plan, scanned) : NULL;
	if (!id || !(partitions || record->type == KMETA_REMOVE_TOPIC_RECORD))
		return PLACED_ELSEWHERE;
	return placement_at(f->placement, record, id,
	                    partitions ? wire_at32(scanned->values[__builtin_ctzll(partitions)], 0)
	                               : -1);
}

/* ---- lines ---- */

void kmeta_matcher_begin(struct kmeta_matcher *matcher, struct kmeta_bytes records)
{
	const struct kmeta_filter *f = matcher->filter;

	matcher->expected_end = 0;
	matcher->may_hold = false;
	for (size_t i = 0; i < f->needles_count && matcher->looks_at_lines && !matcher->may_hold;
	     i++)
		matcher->may_hold = needle_may_be_in(&f->needles[i], records);
}

static bool plan_may_say(struct kmeta_matcher *m, const struct line_plan *plan,
                         const struct kmeta_batch *batch, const struct kmeta_record *record)
{
	struct silence *known = &m->silences[(unsigned)record->type % PLANS_KNOWN];

	if (known->schema == plan->scan.schema)
		return known->may_say;
	*known = (struct silence){ .schema = plan->scan.schema };
	for (size_t i = 0; i < m->filter->needles_count && !known->may_say; i++) {
		const struct needle_bytes *text = &m->filter->needles[i].text;

		known->may_say = printer_may_say(m->printer, plan, batch, record,
		                                 (struct kmeta_bytes){ text->at, text->size });
	}
	return known->may_say;
}

/* True if a text is printed in another form than in the record, such as with quotes. */
static bool has_odd_text(const struct line_plan *plan, const struct scanned *scanned)
{
	for (uint64_t left = scanned->present & plan->subjects.texts; left; left &= left - 1) {
		const struct kmeta_bytes text = scanned->values[__builtin_ctzll(left)];

		if (!text.size || *text.data == '(' || !scalar_is_simple(text))
			return true;
	}
	return false;
}

static bool shows_telling_name(const struct kmeta_filter *f, const struct kmeta_topics *topics,
                               const struct line_plan *plan, const struct scanned *scanned)
{
	uint64_t left = topics ? scanned->present & plan->subjects.topic_ids : 0;

	for (; left; left &= left - 1) {
		const size_t i = (size_t)__builtin_ctzll(left);

		for (size_t at = 0; at < scanned->values[i].size; at += TOPIC_ID_SIZE)
			if (has_telling_name(f, topics, scanned->values[i].data + at))
				return true;
	}
	return false;
}

static bool may_hold_words(struct kmeta_matcher *m, const struct kmeta_topics *topics,
                           const struct line_plan *plan, const struct scanned *scanned,
                           const struct kmeta_batch *batch, const struct kmeta_record *record)
{
	return !m->looks_at_lines || m->may_hold || plan_may_say(m, plan, batch, record) ||
	       has_odd_text(plan, scanned) || shows_telling_name(m->filter, topics, plan, scanned);
}

/* ---- records ---- */

static enum kmeta_match match_planned(struct kmeta_matcher *m, const struct line_plan *plan,
                                      const struct kmeta_batch *batch,
                                      const struct kmeta_record *record,
                                      const struct kmeta_topics *topics)
{
	const struct kmeta_filter *f = m->filter;
	const bool judges_topics = f->topics.count || f->not_topics.count;
	struct scanned scanned;
	enum placed placed;

	if (!plan ||
	    (plan->subjects.has_resource && (kmeta_filter_needs_fields(f) || f->grep_ids.count)) ||
	    ((judges_topics || f->grep_ids.count) &&
	     (plan->subjects.topic_names || f->names_partitions)) ||
	    !scan_record(&plan->scan, record, &scanned) ||
	    ((judges_topics || f->greps.count) &&
	     lacks_name(topics, record, scanned_topic(plan, &scanned))))
		return KMETA_MATCH_UNKNOWN;
	if (!scanned_is_wanted(f, topics, plan, &scanned))
		return KMETA_MATCH_NO;
	placed = place_of_scanned(f, plan, record, &scanned);
	if (placed == PLACED_UNKNOWN)
		return KMETA_MATCH_UNKNOWN;
	return placed == PLACED_THERE &&
	                       (may_hold_words(m, topics, plan, &scanned, batch, record) ||
	                        filter_greps_type(f, record))
	               ? KMETA_MATCH_FIELDS
	               : KMETA_MATCH_NO;
}

enum kmeta_match kmeta_matcher_record(struct kmeta_matcher *matcher,
                                      const struct kmeta_dialect *dialect,
                                      const struct kmeta_batch *batch,
                                      const struct kmeta_record *record,
                                      const struct kmeta_topics *topics)
{
	if (!printer_takes(batch, record, topics))
		return KMETA_MATCH_UNKNOWN;
	return match_planned(matcher, printer_plan(matcher->printer, dialect, record), batch,
	                     record, topics);
}

void kmeta_filter_pass(const struct kmeta_filter *filter, const struct kmeta_batch *batch,
                       struct kmeta_cursor *cursor, size_t end)
{
	const uint64_t refused = filter ? filter_refused_types(filter) : UINT64_MAX;

	if (refused)
		batch_skip_types(batch, cursor, end, refused & ~TOPICS_WANTED_TYPES);
}

/* A busy log has more topics than fit into the processor's cache, and its records come in any order. */
static void expect_topics(struct kmeta_matcher *m, const struct kmeta_dialect *dialect,
                          const struct kmeta_batch *batch, struct kmeta_cursor cursor, size_t end,
                          const struct kmeta_topics *topics)
{
	const struct kmeta_filter *f = m->filter;
	const bool needs_names = topics && f->greps.count;
	struct expected_topics ids;

	if (!needs_names && !f->placement)
		return;
	m->expected_end = printer_peek_topics(m->printer, dialect, batch, cursor, end, &ids);
	if (needs_names)
		topics_expect(topics, &ids);
	if (f->placement)
		placement_expect(f->placement, &ids);
}

void kmeta_matcher_pass(struct kmeta_matcher *matcher, const struct kmeta_dialect *dialect,
                        const struct kmeta_batch *batch, struct kmeta_cursor *cursor, size_t end,
                        const struct kmeta_topics *topics)
{
	const struct kmeta_filter *f = matcher->filter;
	const struct line_plan *plan = NULL;
	struct kmeta_cursor next;
	struct kmeta_record record;
	struct kmeta_finding ignored; /* the caller reads the record again */

	kmeta_filter_pass(f, batch, cursor, end);
	next = *cursor;
	while (next.at < end && kmeta_batch_next(batch, &next, &record, &ignored) == KMETA_OK &&
	       printer_takes(batch, &record, topics)) {
		if (kmeta_filter_record(f, batch, &record)) {
			if (cursor->at >= matcher->expected_end && next.at < end)
				expect_topics(matcher, dialect, batch, *cursor, end, topics);
			/* Consecutive records mostly have the same type. */
			if (!plan || !plan_is_for(plan, &record))
				plan = printer_plan(matcher->printer, dialect, &record);
			if (match_planned(matcher, plan, batch, &record, topics) != KMETA_MATCH_NO)
				return;
		}
		*cursor = next;
	}
}

struct kmeta_matcher *kmeta_matcher_new(const struct kmeta_filter *filter,
                                        enum kmeta_line_format format, unsigned flags)
{
	struct kmeta_matcher *m = calloc(1, sizeof(*m));

	if (!m)
		return NULL;
	m->filter = filter;
	m->looks_at_lines = filter->needles_count == filter->greps.count && filter->greps.count &&
	                    !(flags & OTHER_LINES);
	m->printer = kmeta_printer_new(format, flags & ~(unsigned)(NO_MATTER | OTHER_LINES));
	if (m->printer)
		return m;
	free(m);
	return NULL;
}

void kmeta_matcher_free(struct kmeta_matcher *matcher)
{
	if (!matcher)
		return;
	kmeta_printer_free(matcher->printer);
	free(matcher);
}
