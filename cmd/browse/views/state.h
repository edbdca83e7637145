/* SPDX-License-Identifier: Apache-2.0 */
/* state.h: the view of the state: its tree, and the steps through the changes of an entity. */
#ifndef BROWSE_VIEWS_STATE_H
#define BROWSE_VIEWS_STATE_H

#include "view.h"

struct steps {
	char *target; /* path of the entity, or NULL */
	enum kmeta_status found;
	struct kmeta_step step; /* set if "found" is OK */
	bool left;              /* the user has moved in the tree since */
	bool backwards;
};

/* A search through the whole tree, including folded branches. */
struct tree_search {
	struct pattern *pattern; /* the search's own */
	bool backwards;
	char *from; /* key of the line to begin at; NULL: use its number */
	size_t from_number;

	bool was_found, wrapped;
	struct kmeta_buffer found; /* key of the match, or empty */
	size_t found_number;

	size_t number;     /* lines without a key so far; all are above the tree */
	bool passed, over; /* the line where it began; the search is complete */
};

struct state_state {
	struct outline outline;
	struct kmeta_image *image;   /* the task's own while it runs */
	struct content made;         /* built by the task, shown when it is done */
	struct key_set changed;      /* paths that the record under the cursor changed */
	struct kmeta_buffer changes; /* the same changes as lines */
	size_t first_value_at;       /* in the first of them; see change_value_at() */
	struct moment wanted;
	bool is_shown;        /* the image is that of "wanted" */
	int64_t watched;      /* the offset of the record whose changes are listed */
	unsigned shown_flags; /* KMETA_SHOW_ */
	char *aim;            /* path of the line to go to after the task, or NULL */
	bool aim_above;       /* put that line near the top of the view */
	unsigned long number; /* identifies the loaded state */
	/* The same state with its past, for the problems; may be NULL. It is of this "number". */
	struct kmeta_image *recalled;
	unsigned long recalled_number;
	struct steps steps;
	struct tree_search search;
};

static inline struct state_state *state_of(const struct screen *s)
{
	return s->states[VIEW_STATE];
}

/* ---- for other views, which share the state at the log's cursor ---- */

/* Requests the state that the open view shows. Returns false if there is none. */
bool state_want(struct screen *s);

/* In a task: loads that state if necessary. Returns false if it is unknown, or not loaded yet. */
bool state_have(struct screen *s, struct job *job);

/*
 * In a task: lends the view's image to the caller, who may replace it. The view later loads its
 * state again.
 */
struct kmeta_image **state_lend(struct screen *s);

/* ---- for the parts of this view ---- */

/* Builds the tree of an image, without folded branches. With "search", searches all of it instead. */
void state_tree_build(struct state_state *state, const struct model *m, struct tree_search *search,
                      struct job *job);

/* The path of such an entity has only an ID. */
static inline bool has_names_in_fields(enum kmeta_entity_kind kind)
{
	return kind == KMETA_ACL || kind == KMETA_TOKEN;
}

/* Returns the path of the entity that has a problem, by the key of the problem's line, or NULL. */
const char *state_problem_path(const char *key);

/* Goes to the next or previous change of the selected entity. */
void state_step(struct screen *s, bool backwards);

/* Puts the cursor on the entity again after a step, if the state has it. */
void state_steps_stay(struct state_state *state);

/* Returns the path of the entity under the cursor, or NULL. The caller frees it. */
char *state_path(struct screen *s);

#endif
