/* SPDX-License-Identifier: Apache-2.0 */
/* log_terms.h: terms that choose records of the log: topic=orders leader!=none fenced. */
#ifndef BROWSE_MODEL_LOG_TERMS_H
#define BROWSE_MODEL_LOG_TERMS_H

#include <kmeta.h>

#include "core/log/extent.h"
#include "terms.h"

/* The filters of kmeta-dump, with "=" if they take a value. The last one is NULL. */
extern const char *const filter_names[];

/* How words without a name are read: as kmeta-dump's --grep, or as a search. */
enum word_syntax { WORDS_AS_TEXT, WORDS_AS_PATTERNS };

/* Several threads may use them at once. */
struct log_terms {
	struct kmeta_filter *filter;
	struct kmeta_point until;
	struct term at[TERMS_LIMIT]; /* what that filter cannot express */
	size_t count;
	enum word_syntax syntax;
	char *expression; /* matches any of the words; NULL: there are none */
};

/* NULL: "why" has the reason. */
struct log_terms *log_terms_parse(const char *text, enum word_syntax syntax, struct extent *log,
                                  struct kmeta_finding *why);
void log_terms_free(struct log_terms *terms);

/* True if no-ops match only if the terms ask for them, by type or text. */
bool log_terms_choose_content(const struct log_terms *terms);

/* True if a run of no-ops in this stretch cannot match only in part. */
bool log_terms_span(const struct log_terms *terms, const struct kmeta_stretch *stretch);

#endif
