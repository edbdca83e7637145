/* SPDX-License-Identifier: Apache-2.0 */
/* log_terms.c: parses the terms that choose records of the log. */
#include "log_terms.h"

#include <stdio.h>
#include <stdlib.h>

#include "../../common.h"
#include "../term/pattern.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/select/filter.h"
#include "types.h"

const char *const filter_names[] = { "type=",   "not-type=", "topic=", "not-topic=", "partition=",
	                             "broker=", "offset=",   "time=",  "since=",     "until=",
	                             "epoch=",  "control",   "grep=",  NULL };

struct term_parser {
	struct log_terms *terms;
	struct extent *log;
	struct window_clock clock;
	const char *ends[2]; /* of since= and until= */
	struct kmeta_buffer expression;
	struct kmeta_finding *why;
};

static bool is_filter_name(const char *name)
{
	for (const char *const *known = filter_names; *known; known++)
		if (bytes_are(bytes_at(*known, strcspn(*known, "=")), name))
			return true;
	return false;
}

/* Cuts off the next term. A backslash before a blank keeps that in it. NULL: there is none. */
static char *next_term(char **rest)
{
	char *const term = *rest + strspn(*rest, " "), *from = term, *to = term;

	for (; *from && *from != ' '; from++) {
		from += from[0] == '\\' && from[1] == ' ';
		*to++ = *from;
		/* A blank after a comma continues a list. */
		if (*from == ',' && memchr(term, '=', (size_t)(to - term)) &&
		    strncmp(term, "grep=", 5) != 0)
			from += strspn(from + 1, " ");
	}
	*rest = from + (*from != '\0');
	*to = '\0';
	return *term ? term : NULL;
}

/* Pages are filtered in any order, so a time becomes the offset at which the log reaches it. */
static bool set_window(struct extent *log, struct kmeta_filter *filter, const char *const ends[2],
                       struct kmeta_point *until, struct kmeta_finding *why)
{
	struct window window = WINDOW_WHOLE;
	int64_t offset = INT64_MIN;
	bool is_of_since;

	if (window_resolve(&window, log, ends[0], ends[1], clock_now(), &is_of_since, why) !=
	    KMETA_OK)
		return false;
	if (window.since.kind == KMETA_POINT_OFFSET)
		filter_begin_at(filter, window.since.value, INT64_MIN);
	else if (window.since.kind == KMETA_POINT_TIME) {
		const bool is_reached = extent_find_time(log, window.since.value, &offset);

		filter_begin_at(filter, offset, is_reached ? INT64_MIN : window.since.value);
	}
	*until = window.until;
	if (until->kind == KMETA_POINT_TIME && until->value < INT64_MAX &&
	    extent_find_time(log, until->value + 1, &offset))
		*until = (struct kmeta_point){ .kind = KMETA_POINT_OFFSET, .value = offset };
	return true;
}

static bool add_to_filter(struct term_parser *p, const char *name, const char *value)
{
	return filter_add(p->terms->filter, name, value, &p->clock, p->why) == KMETA_OK;
}

static bool add_text_term(struct term_parser *p, const char *text)
{
	return p->terms->syntax == WORDS_AS_PATTERNS || add_to_filter(p, "grep", text);
}

/* A word that is no regular expression can only be a text. */
static bool add_bare_word(struct term_parser *p, const char *word)
{
	char ignored[1], *expression = types_spell_out(word, true);
	struct pattern *pattern =
		expression ? pattern_new(expression, ignored, sizeof(ignored)) : NULL;

	if (pattern)
		buffer_format(&p->expression, "%s%s", p->expression.size ? "|" : "", expression);
	pattern_free(pattern);
	free(expression);
	return add_text_term(p, word);
}

static bool add_other_term(struct term_parser *p, const char *name, const char *value,
                           bool is_negated)
{
	struct term *term = p->terms->at + p->terms->count;
	size_t size;

	if (p->terms->count == TERMS_LIMIT) {
		finding_set(p->why, KMETA_BAD_ARGUMENT, "too many terms (maximum %d)", TERMS_LIMIT);
		return false;
	}
	p->terms->count++;
	term->is_negated = is_negated;
	if (is_filter_name(name))
		return term_take_filter(term, name, value, &p->clock, p->why);
	if (term_take_field(term, KMETA_ENTITY_KINDS, name, value, p->why))
		return true;
	size = strlen(p->why->message);
	snprintf(p->why->message + size, sizeof(p->why->message) - size,
	         " (Tab lists the filters; for text, use grep=%s=...)", name);
	return false;
}

static bool add_log_term(struct term_parser *p, char *name)
{
	char *value = strchr(name, '=');
	const bool is_negated = value && value > name && value[-1] == '!';

	if (!value)
		return strcmp(name, "control") != 0 ? add_bare_word(p, name)
		                                    : add_to_filter(p, name, "");
	*(value++ - is_negated) = '\0';
	/* Only times need the clock of the log. */
	if (!strcmp(name, "time") && window_clock_add(&p->clock, p->log, p->why) != KMETA_OK)
		return false;
	if (is_negated && (!strcmp(name, "type") || !strcmp(name, "topic")))
		return add_to_filter(p, strcmp(name, "type") != 0 ? "not-topic" : "not-type",
		                     value);
	if (is_negated || !is_filter_name(name))
		return add_other_term(p, name, value, is_negated);
	if (!strcmp(name, "since") || !strcmp(name, "until")) {
		p->ends[*name == 'u'] = value;
		return true;
	}
	return strcmp(name, "grep") != 0 ? add_to_filter(p, name, value) : add_text_term(p, value);
}

static bool add_log_terms(struct term_parser *p, char *text)
{
	for (char *term = next_term(&text); term; term = next_term(&text))
		if (!add_log_term(p, term))
			return false;
	if (p->expression.size)
		p->terms->expression = buffer_detach(&p->expression);
	return set_window(p->log, p->terms->filter, p->ends, &p->terms->until, p->why);
}

struct log_terms *log_terms_parse(const char *text, enum word_syntax syntax, struct extent *log,
                                  struct kmeta_finding *why)
{
	struct term_parser p = {
		.terms = malloc(sizeof(*p.terms)), .log = log, .clock.now = clock_now(), .why = why
	};
	char *copy = types_spell_out(text, false);

	finding_memory(why);
	if (p.terms)
		*p.terms = (struct log_terms){ .filter = kmeta_filter_new(), .syntax = syntax };
	if (!copy || !p.terms || !p.terms->filter || !add_log_terms(&p, copy)) {
		log_terms_free(p.terms);
		p.terms = NULL;
	}
	kmeta_buffer_release(&p.expression);
	free(copy);
	return p.terms;
}

void log_terms_free(struct log_terms *terms)
{
	if (!terms)
		return;
	for (size_t i = 0; i < terms->count; i++)
		term_release(&terms->at[i]);
	kmeta_filter_free(terms->filter);
	free(terms->expression);
	free(terms);
}

/* ---- no-ops ---- */

bool log_terms_choose_content(const struct log_terms *terms)
{
	return terms->filter->types.any || terms->filter->greps.count || terms->expression;
}

static bool has_bound_inside(const struct ranges *ranges, int64_t first, int64_t last)
{
	FOR_EACH_IN (const struct kmeta_range, r, ranges)
		if ((r->first >= first && r->first <= last) ||
		    (r->last >= first && r->last <= last))
			return true;
	return false;
}

static bool may_split_run(const struct kmeta_filter *f, const struct kmeta_stretch *s)
{
	return f->greps.count || f->since.first > s->first_offset || f->since_time > s->time ||
	       has_bound_inside(&f->offsets, s->first_offset, s->last_offset) ||
	       has_bound_inside(&f->times, s->time, s->latest);
}

bool log_terms_span(const struct log_terms *terms, const struct kmeta_stretch *stretch)
{
	for (size_t i = 0; i < terms->count; i++)
		if (terms->at[i].filter && may_split_run(terms->at[i].filter, stretch))
			return false;
	return !may_split_run(terms->filter, stretch) &&
	       (terms->until.kind != KMETA_POINT_OFFSET ||
	        terms->until.value > stretch->last_offset);
}
