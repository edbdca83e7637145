/* SPDX-License-Identifier: Apache-2.0 */
/* search.c: finds the next line of the log that a regular expression matches. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "core/base/buffer.h"
#include "model.h"
#include "passing.h"
#include "spellings.h"
#include "types.h"

enum { PART_OF_DATE = 5 }; /* 11-24 */

/* ---- lines that match ---- */

struct line_matcher {
	struct rows *rows;
	const struct pattern *pattern;
	const struct log_terms *terms; /* used instead; or NULL */
	struct kmeta_buffer text;
};

/*
 * True if the date matches, which narrow lines leave out. Parts shorter than "11-24" do not count.
 */
static bool time_matches(struct line_matcher *l, const struct line *line)
{
	const unsigned flags = rows_options(l->rows).flags;
	size_t start, end;

	if (!(flags & KMETA_SHOW_NARROW) || line->damage ||
	    !strpbrk(pattern_text(l->pattern), "0123456789"))
		return false;
	l->text.size = 0;
	kmeta_print_time(&l->text, line->row->record.timestamp, flags & KMETA_SHOW_UTC);
	return pattern_find(l->pattern, kmeta_buffer_bytes(&l->text), 0, &start, &end) &&
	       end - start >= PART_OF_DATE;
}

static bool line_matches(void *matcher, const struct line *line)
{
	struct line_matcher *l = matcher;

	if (l->terms)
		return rows_line_meets(l->rows, l->terms, line);
	l->text.size = 0;
	rows_text(l->rows, line, 0, &l->text);
	return pattern_matches(l->pattern, kmeta_buffer_bytes(&l->text)) || time_matches(l, line);
}

/* ---- the job that finds one ---- */

struct seeker {
	struct search *search;
	struct job *job;
	struct index *index;
	struct line_matcher matcher;
	int64_t from; /* bytes before the start */
	enum { SEEK_ON, SEEK_FROM_END, SEEK_AT, SEEK_NOTHING } step;
	struct kmeta_place place;
	struct passing passing;
};

static enum found seek_step(struct seeker *s, struct line *line)
{
	struct rows *rows = s->matcher.rows;
	const bool back = s->search->going_back;

	if (s->step == SEEK_NOTHING)
		return ROW_NONE;
	if (s->step == SEEK_FROM_END)
		return back ? rows_last(rows, line) : rows_first(rows, line);
	if (s->step == SEEK_AT)
		return rows_from(rows, s->place, line);
	return back ? rows_previous(rows, s->place, line) : rows_next(rows, s->place, line);
}

static void seek_progress(struct seeker *s)
{
	int64_t done, total;

	rows_extent(s->matcher.rows, s->place, &done, &total);
	done = s->search->going_back ? s->from - done : done - s->from;
	job_progress(s->job, done < 0 ? done + total : done, total);
}

/* Gets the next line. Waits for the index, which has the names of topics, and for the filter. */
static enum found seek_line(struct seeker *s, struct line *line)
{
	const struct timespec nap = { .tv_nsec = 5000000 };

	for (;;) {
		const bool coming = index_is_coming(s->index);
		const enum found found = seek_step(s, line);

		if (found == ROW_NONE || (found == ROW_FOUND && (line->certain || !coming)) ||
		    job_should_stop(s->job))
			return found;
		seek_progress(s);
		nanosleep(&nap, NULL);
	}
}

static bool is_back_at_start(const struct search *search, struct kmeta_place place)
{
	const int order = place_compare(place, search->start);

	return search->wrapped && (search->going_back ? order <= 0 : order >= 0);
}

/* Skips to the next stretch that may have a match. Returns false if it is this one. */
static bool pass_over(struct seeker *s, const struct line *line)
{
	const struct search *search = s->search;
	struct kmeta_stretch stretch;
	size_t number;

	if (search->terms ||
	    !passing_find(&s->passing, pattern_text(search->finding.pattern),
	                  pattern_is_caseless(search->finding.pattern), search->going_back,
	                  line->place, search->start, s->job, &number))
		return false;
	/* Backwards, begin at the end of the stretch. */
	if (search->going_back && number != SIZE_MAX)
		number++;
	s->step = SEEK_NOTHING;
	if (kmeta_timeline_stretch(s->index->timeline, number, &stretch)) {
		s->place = (struct kmeta_place){ stretch.file, stretch.begin, -1 };
		s->step = search->going_back ? SEEK_ON : SEEK_AT;
	}
	return true;
}

/* Continues at the other end of the log, up to the place where it began. */
static bool seek(struct seeker *s)
{
	struct search *search = s->search;
	struct line line;

	for (int64_t i = 0; !job_should_stop(s->job); i++) {
		enum found found = seek_line(s, &line);

		if (found == ROW_NONE && !search->wrapped) {
			search->wrapped = true;
			s->step = SEEK_FROM_END;
			found = seek_line(s, &line);
		}
		if (found != ROW_FOUND || job_should_stop(s->job))
			return false;
		s->step = SEEK_ON;
		if (pass_over(s, &line))
			continue;
		s->place = line.place;
		if (line_matches(&s->matcher, &line)) {
			search->found = line.place;
			return true;
		}
		if (is_back_at_start(search, line.place))
			return false;
		if (i % 1024 == 0)
			seek_progress(s);
	}
	return false;
}

static void search_work(struct job *job, void *context)
{
	struct model *m = context;
	const struct search_job *own = &m->search.finding;
	struct seeker s = {
		.search = &m->search,
		.matcher = { .rows = own->rows, .pattern = own->pattern, .terms = m->search.terms },
		.job = job,
		.index = m->index,
		.place = m->search.start,
		.passing = { .pages = own->pages, .index = m->index }
	};
	int64_t total;

	rows_extent(own->rows, m->search.start, &s.from, &total);
	m->search.was_found =
		(!m->search.terms || log_terms_read_states(m->search.terms, job)) && seek(&s);
	kmeta_buffer_release(&s.matcher.text);
	passing_release(&s.passing);
}

/* ---- beginning and end ---- */

static void search_release(struct search_job *own)
{
	job_stop(&own->job);
	rows_free(own->rows);
	kmeta_pages_close(own->pages);
	pattern_free(own->pattern);
	own->rows = NULL;
	own->pages = NULL;
	own->pattern = NULL;
}

static bool search_start(struct model *m, struct search_job *own, const char *what, job_work *work)
{
	const struct rows_options options = rows_options(m->rows);
	char why[64];

	own->pages = kmeta_pages_copy(m->pages);
	own->rows = own->pages ? rows_new(own->pages, m->index) : NULL;
	own->pattern = pattern_new(pattern_text(m->search.pattern), why, sizeof(why));
	if (own->rows)
		rows_set(own->rows, &options);
	m->search.is_counted =
		own->rows && own->pattern && job_start(&own->job, what, work, m, m->wake[1]);
	if (m->search.is_counted)
		return true;
	search_release(own);
	model_complain(m, "out of memory while %s", what);
	return false;
}

/*
 * No line has matched: tries the text as terms, and then their words as patterns. END: there is
 * nothing more to try. FAILED: the terms are not valid.
 */
static enum kmeta_status search_take_terms(struct model *m, struct kmeta_finding *why)
{
	struct log_terms *tried = m->search.terms, *terms;
	struct extent extent;
	const char *word;

	if (tried && log_terms_have_mistake(tried, &word, why))
		return KMETA_FAILED;
	if (tried ? !log_terms_need_patterns(tried) : !terms_have_operator(m->search.text))
		return KMETA_END;
	terms = log_terms_parse(m->search.text, tried, model_extent(m, &extent), m->index, why);
	if (!terms)
		return KMETA_FAILED;
	search_count_again(m);
	log_terms_free(tried);
	m->search.terms = terms;
	return KMETA_OK;
}

static void search_finish(struct model *m)
{
	struct kmeta_finding why;
	const enum kmeta_status status =
		m->search.was_found ? KMETA_END : search_take_terms(m, &why);

	if (status == KMETA_OK) {
		search_release(&m->search.finding);
		search_log(m, m->search.going_back);
		return;
	}
	if (m->search.was_found) {
		cursor_go(m, m->search.found);
		m->cursor.to_match = m->search.has_new_match = true;
	}
	if (status == KMETA_FAILED)
		search_refuse(m, &why);
	else if (!m->search.was_found && m->search.terms &&
	         rows_have_met_unknown(m->search.finding.rows))
		model_complain(
			m,
			"no record is known to match, since a compared value is hidden or unknown: %s",
			m->search.text);
	else
		search_say(m, m->search.finding.pattern, m->search.was_found, m->search.wrapped);
	/* All lines were searched, so there is nothing to count. */
	m->search.is_counted = m->search.was_found;
	search_release(&m->search.finding);
}

void search_log(struct model *m, bool back)
{
	search_stop(m);
	m->search.going_back = back;
	m->search.start = m->cursor.place;
	m->search.was_found = m->search.wrapped = m->search.has_new_match = false;
	if (search_start(m, &m->search.finding, "searching", search_work) &&
	    job_wait(&m->search.finding.job, m->is_interactive ? JOB_AT_ONCE : -1))
		search_finish(m);
}

bool search_stop(struct model *m)
{
	if (!job_is_running(&m->search.finding.job))
		return false;
	search_release(&m->search.finding);
	m->search.is_counted = false;
	return true;
}

void search_tick(struct model *m, bool wait)
{
	if (job_is_running(&m->search.finding.job) &&
	    job_wait(&m->search.finding.job, wait ? -1 : 0))
		search_finish(m);
}

bool search_take_match(struct model *m)
{
	const bool is_new = m->search.has_new_match;

	m->search.has_new_match = false;
	return is_new && m->cursor.there && !place_compare(m->cursor.place, m->search.found);
}

void search_say(struct model *m, const struct pattern *pattern, bool found, bool wrapped)
{
	if (!found && pattern_gave_up(pattern))
		model_complain(m, "not found (some lines were too long to search): %s",
		               m->search.text);
	else if (!found)
		model_complain(m, "not found: %s", m->search.text);
	else if (wrapped)
		model_say(m, "search wrapped");
}

void search_refuse(struct model *m, const struct kmeta_finding *why)
{
	model_complain(m, "not found as text; %s", why->message);
}

bool search_set(struct model *m, const char *text)
{
	char why[128];
	char *expression = spellings_expression(text, m->index), *copy;
	struct pattern *pattern;

	expression = expression ? expression : types_spell_out(text, true);
	pattern = pattern_new(expression ? expression : text, why, sizeof(why));
	copy = pattern ? strdup(text) : NULL;
	free(expression);
	if (!copy) {
		model_complain(m, "%s: %s", text, pattern ? "out of memory" : why);
		pattern_free(pattern);
		return false;
	}
	/* The old search and its pattern are no longer valid. */
	search_stop(m);
	search_count_again(m);
	pattern_free(m->search.pattern);
	log_terms_free(m->search.terms);
	m->search.terms = NULL;
	m->search.pattern = pattern;
	string_replace(&m->search.text, copy);
	m->search.is_counted = false;
	return true;
}

/* ---- counting ---- */

static void count_work(struct job *job, void *context)
{
	struct model *m = context;
	const struct search_job *own = &m->search.counting;
	struct line_matcher matcher = { .rows = own->rows,
		                        .pattern = own->pattern,
		                        .terms = m->search.terms };
	struct passing passing = { .pages = own->pages, .index = m->index };
	struct kmeta_stretch page;

	if (m->search.terms && !log_terms_read_states(m->search.terms, job))
		return;
	for (size_t n = 0;
	     !job_should_stop(job) && kmeta_timeline_stretch(m->index->timeline, n, &page); n++) {
		int32_t count = 0;

		if (index_matches(m->index, OF_SEARCH, n) != NOT_COUNTED)
			continue;
		if (index_matches(m->index, OF_FILTER, n) != 0 &&
		    (matcher.terms || passing_may_match(&passing, pattern_text(own->pattern),
		                                        pattern_is_caseless(own->pattern), &page)))
			count = rows_count(own->rows, &page, line_matches, &matcher);
		index_set_matches(m->index, OF_SEARCH, n, count);
	}
	kmeta_buffer_release(&matcher.text);
	passing_release(&passing);
}

bool search_count_tick(struct model *m, bool wait)
{
	struct search_job *own = &m->search.counting;
	const size_t stretches = kmeta_timeline_count(m->index->timeline);

	if (!job_is_running(&own->job) &&
	    (!m->search.is_counted || model_is_busy(m) || !stretches ||
	     index_matches(m->index, OF_SEARCH, stretches - 1) != NOT_COUNTED ||
	     !search_start(m, own, "counting", count_work)))
		return false;
	if (job_wait(&own->job, wait ? -1 : 0))
		search_release(own);
	return true;
}

void search_count_stop(struct model *m)
{
	search_release(&m->search.counting);
}

void search_count_again(struct model *m)
{
	search_count_stop(m);
	index_clear_matches(m->index, OF_SEARCH);
}

struct ranking {
	struct line_matcher matcher;
	struct kmeta_place end;
};

static bool matches_earlier(void *ranking, const struct line *line)
{
	struct ranking *r = ranking;

	return line->rank != REJECTED && place_compare(line->place, r->end) < 0 &&
	       line_matches(&r->matcher, line);
}

/* Returns the number of the cursor's line among the matches, or 0. */
static int64_t rank_of_cursor(struct model *m, enum matches_of of)
{
	struct ranking r = {
		{ .rows = m->rows, .pattern = m->search.pattern, .terms = m->search.terms },
		m->cursor.place
	};
	struct kmeta_stretch page;
	struct line line;
	size_t number;
	int64_t before, rank = 0;

	if (kmeta_timeline_find_place(m->index->timeline, r.end.file, r.end.position, &number,
	                              &page) &&
	    index_sum_matches(m->index, of, number, &before) && cursor_line(m, &line) &&
	    line.rank != REJECTED && (of == OF_FILTER || line_matches(&r.matcher, &line)))
		rank = before + 1 +
		       (of == OF_FILTER ? line.rank
		                        : rows_count(m->rows, &page, matches_earlier, &r));
	kmeta_buffer_release(&r.matcher.text);
	return rank;
}

void search_put_count(struct model *m, struct kmeta_buffer *out)
{
	const enum matches_of of = m->search.is_counted ? OF_SEARCH : OF_FILTER;
	int64_t all, rank;
	bool is_whole;

	if (of == OF_FILTER && !m->filter.terms)
		return;
	is_whole =
		index_sum_matches(m->index, of, kmeta_timeline_count(m->index->timeline), &all) &&
		!index_is_coming(m->index);
	rank = rank_of_cursor(m, of);
	if (rank)
		kmeta_buffer_format(out, "  match %lld of %lld%s", (long long)rank,
		                    (long long)(all > rank ? all : rank), is_whole ? "" : "+");
	else if (all)
		kmeta_buffer_format(out, "  %lld%s match%s", (long long)all, is_whole ? "" : "+",
		                    all == 1 ? "" : "es");
}
