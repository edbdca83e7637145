/* SPDX-License-Identifier: Apache-2.0 */
/* way.h: jumps from an entity to related ones, and back. */
#ifndef BROWSE_VIEWS_WAY_H
#define BROWSE_VIEWS_WAY_H

#include "view.h"

/* ---- wishes ---- */

void wish_release(struct wish *wish);

/* ---- the way ---- */

/* Saves the current place before a jump. */
void way_push(struct screen *s);

/*
 * Removes the last place from the way. Returns false if there is none. The caller releases its wish
 * and name.
 */
bool way_pop(struct screen *s, struct crumb *crumb);
void way_clear(struct way *way);

/*
 * When this view closes, forgets the views that led to it, but not the earlier places in the log.
 * If a table moved the cursor to open this state, and it is still there, moves it back.
 */
void way_leave_views(struct screen *s);

/* Cuts the ID off the path of a token in a text, which may be NULL. False: it has none, or secrets are shown. */
bool way_hide_token(const struct screen *s, char *text);

/* After a tab was chosen, forgets the views since the log, so that tabs do not stack. */
void way_replace_view(struct screen *s);

/* Forgets the last places that differ from this view only in the log's cursor. */
void way_drop_jumps(struct screen *s);

/* Appends the earlier places and the open view: "partitions > history of brokers/1 > state". */
void way_print(const struct screen *s, struct kmeta_buffer *out);

/* Opens another view, and keeps the place before it. */
void way_open(struct screen *s, enum view_kind kind);

/* Opens the table of a kind, and keeps the place before it. */
void way_open_table(struct screen *s, enum kmeta_entity_kind kind, const char *terms);

/* Does the same for VIEW_SETTINGS and VIEW_ACCESS. */
void way_open_topic(struct screen *s, enum view_kind kind, const char *topic);

/* Opens a view at an entity, unfolded. Takes ownership of the path. */
void way_open_path(struct screen *s, enum view_kind kind, char *path);

/* ---- entities ---- */

/* Copies the data of an entity that jumps need. Returns false if memory runs out. */
bool choice_take(struct choice *choice, const struct kmeta_entity *entity, unsigned flags);

/* Finds the entity of a path in a state. False: the state does not have it. */
bool choice_find(struct choice *choice, const struct kmeta_image *image, const char *path,
                 unsigned flags);
void choice_release(struct choice *choice);
/* Releases all but the path, which the caller frees. */
char *choice_into_path(struct choice *choice);

/* Returns the word for entities of a kind, also "partitions", whose paths begin with "topics". */
const char *choice_word(enum kmeta_entity_kind kind);

/* Their keys, in each view that has entities. */
void jump_to_leader(struct screen *s);
void jump_to_partitions(struct screen *s);
void jump_to_change(struct screen *s);
void jump_to_history(struct screen *s);
void jump_from_topic(struct screen *s);

/* clang-format off */
#define WAY_KEYS \
	{ 'b', "b", "go to the partition's leader", jump_to_leader, 0, "go-to-leader" }, \
	{ 'p', "p", "list the broker's or topic's partitions", jump_to_partitions, 0, "go-to-partitions" }, \
	{ 'l', "l", "go to the last change", jump_to_change, 0, "last-change" }, \
	{ 'o', "o", "show the change history", jump_to_history, 0, "history" }, \
	{ 'c', "c", "show effective topic configs and their sources", jump_from_topic, VIEW_SETTINGS, "all-configs" }, \
	{ 'a', "a", "show who can access a topic", jump_from_topic, VIEW_ACCESS, "access" }
/* clang-format on */

#endif
