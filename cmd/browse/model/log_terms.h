/* SPDX-License-Identifier: Apache-2.0 */
/* log_terms.h: terms that choose records of the log: topic=orders leader!=none offset>100 fenced. */
#ifndef BROWSE_MODEL_LOG_TERMS_H
#define BROWSE_MODEL_LOG_TERMS_H

#include <kmeta.h>
#include <stdatomic.h>

#include "cluster/state/where_states.h"
#include "core/log/extent.h"
#include "index.h"

/* The filters of kmeta-dump, with "=" if they take a value. The last one is NULL. */
extern const char *const filter_names[];

/* What is left to do for a term when a record has passed the filter of kmeta-dump, the cheapest first. */
enum term_step {
	STEP_NONE,   /* the term is a part of that filter */
	STEP_FILTER, /* its own filter */
	STEP_FIELD,
	STEP_NUMBER, /* ~ on an offset, time, epoch, partition or broker */
	STEP_LINE,   /* ~TEXT or !~TEXT */
	STEP_PAIR,   /* NAME=VALUE that only the line has, as for a config */
	STEP_WORD    /* WORD or !WORD; a record needs only one of alternative words */
};

struct log_term {
	enum term_step step;
	bool may_be_pair; /* a line may print the name or the value differently from the field */
	atomic_bool
		has_met; /* a record that passes the other terms has this word, or the name of this pair */
	char *expression; /* of a word that no line has as text; or NULL */
};

/* Several threads may use them at once. */
struct log_terms {
	struct terms list;
	struct log_term *at; /* for each of the list */
	struct kmeta_filter *filter;
	struct kmeta_point until;
	size_t words; /* how many there are, without the negated ones */
	bool has_patterns;
	struct where_states *states; /* NULL: the terms need none */
	atomic_bool awaits_states;   /* a job has yet to read them, or their new part */
};

/*
 * "tried" is NULL, or the same text as it was matched with the whole log: its words that met no line
 * become patterns. NULL: "why" has the reason.
 */
struct log_terms *log_terms_parse(const char *text, const struct log_terms *tried,
                                  struct extent *log, struct index *index,
                                  struct kmeta_finding *why);
void log_terms_free(struct log_terms *terms);

/* Reads where the partitions of broker= are, or the new records about that. False: out of memory. */
bool log_terms_follow_brokers(struct log_terms *terms, const char *path);

/* Replays the log, or its new records, if the terms need states. False: the job was stopped. */
bool log_terms_read_states(struct log_terms *terms, struct job *job);

/* Forgets both, for a log whose records were replaced. */
void log_terms_forget(struct log_terms *terms);

/* After a pass through the whole log: true if parsing again would give another result. */
bool log_terms_need_patterns(const struct log_terms *terms);

/*
 * After such a pass: true if a term such as leeder>3 met no line, and so has a misspelled name.
 * "why" then says what is wrong with it, and "term" is set to the word.
 */
bool log_terms_have_mistake(const struct log_terms *terms, const char **term,
                            struct kmeta_finding *why);

/* True if there are several words, and a record needs only one of them all. */
bool log_terms_mean_either(const struct log_terms *terms);

/* Returns the only word, if a line without that text cannot match. Otherwise NULL. */
const char *log_terms_needed_text(const struct log_terms *terms);

/* True if only lines with one of the words matter, and the filter of kmeta-dump has not taken them. */
bool log_terms_need_own_text(const struct log_terms *terms);

/* Appends the words with a separator between them. */
void log_terms_put_words(const struct log_terms *terms, const char *between,
                         struct kmeta_buffer *out);

/* True if no-ops match only if the terms ask for them, by type or text. */
bool log_terms_choose_content(const struct log_terms *terms);

/* True if a run of no-ops in this stretch cannot match only in part. */
bool log_terms_span(const struct log_terms *terms, const struct kmeta_stretch *stretch);

#endif
