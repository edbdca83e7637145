/* SPDX-License-Identifier: Apache-2.0 */
/*
 * terms.h: the one parser and matcher of terms, for the filters and searches of records and
 * tables. A caller splits its text into terms, and says what the name of each stands for.
 */
#ifndef KMETA_PRINT_TERMS_H
#define KMETA_PRINT_TERMS_H

#include "core/select/window.h"
#include "kmeta/print.h"

/* The value of a cell or a field. A flag is a number: 1 or 0. */
enum value_kind { VALUE_NONE, VALUE_UNKNOWN, VALUE_NUMBER, VALUE_LIST, VALUE_TEXT };

/* In this order, so that all terms together are as true as the least of them. */
enum truth : uint8_t { TRUTH_FALSE, TRUTH_UNKNOWN, TRUTH_TRUE };

static inline enum truth truth_of(bool is_true)
{
	return is_true ? TRUTH_TRUE : TRUTH_FALSE;
}

static inline enum truth truth_and(enum truth a, enum truth b)
{
	return a < b ? a : b;
}

enum term_compare { TERM_HAS, TERM_IS, TERM_BELOW, TERM_ABOVE, TERM_UP_TO, TERM_FROM };

/* What a name may hold, as bits: fields of different records share names. */
enum {
	TYPE_NUMBER = 1, /* also a list of numbers */
	TYPE_TIME = 2,
	TYPE_FLAG = 4,
	TYPE_TEXT = 8,
	TYPE_ID = 16,     /* a text that is never a number */
	TYPE_DIGITS = 32, /* numbers with signs between them, as in 1-3 */
	TYPE_CODE = 64    /* a number that is printed as a word */
};

/* One of the values between commas. */
struct term_value {
	char *glob;
	bool is_range; /* it is also a number, a time or a range of them: */
	long double first, last;
};

/* Several threads may match with a term at once. */
struct term {
	char *typed;      /* all of the term, without the backslashes before blanks */
	char *name;       /* before the operator; NULL: the term is WORD or !WORD */
	const char *text; /* after the operator, or the word */
	enum term_compare compare;
	bool is_negated;
	char *own_text;    /* the memory of "text" if that differs from what was typed */
	char *quoted_list; /* "text" with a backslash before each comma in quotes; NULL: it has none */
	size_t group;      /* how many times "and" comes before the term */
	bool is_alternative; /* of the word before it: after "or", or one grep= after another */

	struct kmeta_filter *filter; /* judges instead of the values; or NULL */
	struct kmeta_filter *named;  /* what the text names in another spelling; or NULL */
	const char *field;           /* whose values the name stands for; or NULL */
	bool is_code;                /* the globs of the values are folded by term_fold_code() */
	bool is_field;               /* the name is a field of records */
	bool has_other;              /* the text names another field or column */
	struct {
		struct term_value *at;
		size_t count, capacity;
	} values;
};

/* Initialize it with { 0 }. */
struct terms {
	struct term *at;
	size_t count, capacity;
	const struct where_entity
		*entity; /* see where_settle(); NULL: each record is judged alone */
};

/* ---- parsing: false comes with the reason in "why" ---- */

/* "kind" is that of a table, or KMETA_ENTITY_KINDS for the log. Release the terms in any case. */
bool terms_split(struct terms *terms, enum kmeta_entity_kind kind, const char *text,
                 struct kmeta_finding *why);
void terms_release(struct terms *terms);

/* Takes over the content of a buffer. False: out of memory. */
bool term_set_text(struct term *term, struct kmeta_buffer *text);

/* True if a search for this text may be meant as terms. */
bool terms_have_operator(const char *text);

typedef bool term_test(void *context, const char *term, struct kmeta_finding *why);

/*
 * Returns the terms that pass a test, as they were typed, and appends the others with their reasons
 * to "dropped". The caller frees the result. NULL: out of memory.
 */
char *terms_keep(enum kmeta_entity_kind kind, const char *text, term_test *is_valid, void *context,
                 struct kmeta_buffer *dropped);

/* Returns the TYPE_ bits of a field in the records about a kind, or 0 if none has the field. */
unsigned term_field_types(enum kmeta_entity_kind kind, const char *name);

/* The same for one type of record. */
unsigned term_types_in_record(bool control, int32_t type, const char *name);

/* Each gives the name of a term its meaning: values of these types, a field, a filter of kmeta-dump. */
bool term_take_values(struct term *term, unsigned types, struct kmeta_finding *why);
bool term_take_field(struct term *term, enum kmeta_entity_kind kind, struct kmeta_finding *why);
bool term_take_filter(struct term *term, const struct window_clock *clock,
                      struct kmeta_finding *why);

/* True for the filters of kmeta-dump that take ranges. */
bool term_is_range_filter(const char *name);

/* Returns false, with a reason that names the term. */
bool term_refuse(const struct term *term, const char *reason, struct kmeta_finding *why);

/* ---- term_match.c ---- */

/* Parses all of a text as a finite number. */
bool term_number(struct kmeta_bytes text, long double *number);

/* Returns 1 for yes and true, 0 for no and false, and otherwise -1. */
int term_flag(const char *word);

/* Makes ALTER_CONFIGS into alterconfigs, or into alter-configs. Returns the new size. */
size_t term_fold_code(char *word, bool keeps_dashes);

/* A word without capitals ignores case. NULL: the text lacks it. */
bool term_has_capitals(const char *word);
const char *term_find_word(const char *text, const char *word);

/* True if the text has the word in any case, also beyond ASCII, and also if the word has capitals. */
bool term_contains(const char *text, const char *word);

/* True for a word such as [13], which is a list as lines print it, and never an expression. */
bool term_is_printed_list(const char *word);

/* Returns the quote that closes the one at "at", or NULL. */
const char *term_closing_quote(const char *at);

/* Sets "value" to what follows NAME= in a printed line. False: the line lacks the name. */
bool term_find_pair(const char *line, const char *name, struct kmeta_buffer *value);

/* As buffer_string(), but the NUL is not counted in the size. */
const char *term_string(struct kmeta_buffer *text);

/* A cell or a field. */
struct operand {
	enum value_kind kind;
	long double number;     /* of a list: its length */
	struct kmeta_bytes ids; /* of a list of nodes, or empty */
	bool is_flag, is_empty, is_of_acl;
	bool is_hidden;            /* a secret: it is known only to be set */
	struct kmeta_buffer *text; /* as printed; matching may change it */
};

/* "other" is needed if the term has one. */
enum truth term_judge(const struct term *term, const struct operand *operand,
                      const struct operand *other);

/* Judges by the field. Without the field the result is "absent", also for a negated term. */
enum truth term_judge_field(const struct term *term, const struct kmeta_fields *fields,
                            enum truth absent, unsigned flags, struct kmeta_buffer scratch[2]);

/* Returns terms of the log with "or" between the words that no "and" separates. The caller frees them. */
char *terms_join_words(const char *text);

#endif
