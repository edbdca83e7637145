/* SPDX-License-Identifier: Apache-2.0 */
/* absent.h: says that a name does not exist, and suggests similar ones. */
#ifndef COMMON_ABSENT_H
#define COMMON_ABSENT_H

#include "../command.h"
#include "core/base/near.h"

/* Ends the process if a word cannot mean any entity. */
void absent_check_word(const struct common *c, const char *word);

/* Ends the process if a list of fields has a name that no record has; NULL is fine. */
void absent_check_fields(const struct common *c, const char *option, const char *list);

/*
 * Loads the state at a point, for its names. The caller frees it. NULL: it failed, or took more
 * than a second.
 */
struct kmeta_image *absent_state(const char *path, struct kmeta_point point);

/*
 * Says that there is no entity for a word, and suggests similar names in a state, which may be
 * NULL. The exit status becomes EXIT_DIFFERENT.
 */
void absent_say(struct common *c, const struct kmeta_image *state, const char *word);

/* The same for a log with errors, whose unread records may have had the entity. */
void absent_say_unread(struct common *c, const struct kmeta_image *state, const char *word);

/* True if a word is the path of an entity in the state, or a path above one. */
bool absent_is_in_state(const struct kmeta_image *state, const char *word);

/*
 * Names each value in a list for the term "topic" or "broker" that no operand has ever had, with similar
 * names. The exit status then becomes EXIT_DIFFERENT. "used" is the filter that has read the logs and
 * saves a search, or NULL.
 */
void absent_say_values(struct common *c, const char *term, const char *list,
                       const struct kmeta_filter *used);

/* Does so for --topic and --broker. */
void absent_say_terms(struct common *c);

/* Appends the extent of a log, or nothing if it is unknown. */
void absent_put_span(struct kmeta_buffer *out, const struct common *c, struct input *in);

/* Says that nothing matches. The exit status becomes EXIT_DIFFERENT. */
__attribute__((format(printf, 2, 3))) void absent_nothing(struct common *c, const char *format,
                                                          ...);

/* The same for a name that does not exist, which programs recognize by the code bad-argument. */
void absent_name(struct common *c, const char *noun, const char *name, const char *hint);

/* After a topic was not found: notes once that it may be one of the deleted, unnamed ones. */
void absent_note_lost_names(struct common *c);

#endif
