/* SPDX-License-Identifier: Apache-2.0 */
/* view.h: the interface of views, and the data that they share. */
#ifndef BROWSE_VIEWS_VIEW_H
#define BROWSE_VIEWS_VIEW_H

#include "../model/model.h"
#include "../model/moment.h"
#include "../term/grid.h"
#include "../term/keys.h"
#include "../term/outline.h"
#include "../term/own_keys.h"

/* The log is always on the screen. Each other view shares the screen with it, one at a time. */
enum view_kind {
	VIEW_LOG,
	VIEW_RECORD,
	VIEW_STATE,
	VIEW_TABLE,
	VIEW_HISTORY,
	VIEW_DIFF,
	VIEW_STATISTICS,
	VIEW_EVENTS,
	VIEW_NODES,
	VIEW_SNAPSHOTS,
	VIEW_FINDINGS,
	VIEW_SETTINGS,
	VIEW_ACCESS,
	VIEW_HELP,
	VIEWS
};

/* Only screens wider than any terminal have the date in each line, since it takes room from the record. */
enum { WIDE = 500 };

/* Below so many columns, most lines would be cut. */
enum { CRAMPED = 100 };

enum focus { FOCUS_LOG, FOCUS_VIEW, FOCUS_BYTES };

struct screen;
struct view;

typedef void screen_action(struct screen *s);

/* The arguments of actions that have a direction. */
enum { BACKWARD = -1, FORWARD = 1 };

/*
 * A key and its action. If several keys have the same action, only one has its name. PRESS_NONE
 * begins another part of the help.
 */
struct binding {
	int key;
	const char *keys; /* for help; NULL: see the binding before */
	const char *help;
	screen_action *act;
	int argument;     /* for an action that several keys share */
	const char *name; /* of the action, for ":" and own keys */
};

struct bindings {
	const struct binding *at;
	size_t count;
};

/* What a view should show when it opens. Initialize it with { .table = KMETA_ENTITY_KINDS }. */
struct wish {
	enum kmeta_entity_kind table; /* kind; KMETA_ENTITY_KINDS: keep */
	char *terms;                  /* of the table, or NULL */
	bool are_typed;               /* just now, so that they may get a hint */
	bool is_of_topic;             /* the first of them stays in a new filter */
	char *path;                   /* of the entity; NULL: keep */
	bool unfolded;                /* unfold that entity */
	bool zoomed;                  /* the view fills the screen */
	int64_t from, to;             /* the snapshots to compare; 0: none */
	size_t input;                 /* the log to put beside the first, from 1 on; 0: keep */
	bool finds_difference;        /* between the logs, and goes there */
};

/* A place to go back to. */
struct crumb {
	enum view_kind kind;
	enum focus focus;
	bool zoomed, there; /* the log had a line there: */
	struct spot spot;
	int64_t batch_end; /* see cursor_batch_end() */
	char *name;
	struct wish wish;
};

enum { WAY_LIMIT = 32 };

/* All places, the oldest first. */
struct way {
	struct crumb at[WAY_LIMIT];
	size_t count;
};

/* The selected entity. Release it with choice_release(). */
struct choice {
	enum kmeta_entity_kind kind;
	char *path, *topic;   /* "topic" as in paths, or NULL */
	int64_t node, leader; /* broker id; leader of a partition; or -1 */
};

/* What the help covers. */
struct hidden_view {
	enum focus focus;
	bool zoomed;
	struct task *task;    /* that it waits for; may be NULL */
	struct moment moment; /* that it shows */
};

/* The view that the parked task belongs to, and what it loads. */
struct parked_view {
	enum view_kind kind;
	struct moment moment;
	struct stamp stamp;
};

/* The data for views: the model, the grid to draw on, and the focus. */
struct screen {
	struct model *model;
	struct grid grid;
	const struct view *const *views; /* by kind */
	struct bindings everywhere;      /* the keys of all views */
	const struct own_keys *own;      /* the user's own keys */
	void *states[VIEWS];             /* the private data of each view */

	enum view_kind kind, kind_before_help;
	struct hidden_view below_help;
	struct parked_view parked;
	struct area log_area, view_area; /* where they are drawn */
	int log_rows_lent;               /* to a message; jumps land as if there were none */
	int log_rows_before;             /* its rows with those, at the last drawing */
	enum focus focus;
	bool zoomed; /* the part with the focus fills the screen */
	bool wraps;  /* long lines continue in the next row */

	int key;               /* the key that was pressed */
	int64_t count;         /* the number before it; -1: none */
	int argument;          /* of its binding */
	screen_action *letter; /* an action that waits for a letter */
	enum view_kind wanted; /* a view to open after the action; VIEWS: none */
	char asks;             /* lead of a prompt to open after the action; 0: none */
	struct wish wish;      /* for "wanted" */
	struct way way;

	struct {            /* the record that changed an entity last */
		char *path; /* of the entity */
		int64_t before;
		enum kmeta_status found;
		struct kmeta_step step;
	} sought;

	unsigned blanked; /* bits of the views whose text was erased, and that must open again */

	bool had_message;  /* when the key was pressed */
	bool asked_to_end; /* the last key was q, which asked for confirmation */
	bool was_old;      /* the open view, at the last look */
	bool is_certain;   /* the index will not change the drawn lines */

	bool search_waits; /* a search cannot begin yet: */
	bool search_in_log, search_back;
};

/* A view. If a member is NULL, the view's outline does the work, or nothing happens. */
struct view {
	const char *title;
	const char *hint; /* keys to show on the last line */
	size_t state_size;
	struct bindings bindings;

	/* Called when the view opens, and when the log's cursor has moved. */
	void (*open)(struct screen *s);
	void (*follow)(struct screen *s);

	/* For a view of the whole log: true if that has grown since, and loading it again. */
	bool (*is_old)(const struct screen *s);
	void (*renew)(struct screen *s); /* NULL: the model does so by itself */

	/* Returns the milliseconds until an old view may be loaded again. NULL: as its task says. */
	int64_t (*rest)(const struct screen *s);

	void (*draw)(struct screen *s, struct area area);
	void (*move)(struct screen *s, enum motion motion, int64_t count);

	/* Goes to the next match in the view, or shows a message. */
	void (*search)(struct screen *s, bool backwards);

	/* Goes to the next or previous change of the selected entity. */
	void (*step)(struct screen *s, bool backwards);

	/*
	 * Gets the selected entity. Returns false if there is none. NULL: the view has no entities.
	 */
	bool (*choose)(struct screen *s, struct choice *choice);

	/* Saves what the view shows, to go back to it. */
	void (*keep)(struct screen *s, struct wish *wish);

	/* Appends the name of the content to the title, if necessary. */
	void (*name)(const struct screen *s, struct kmeta_buffer *out);

	/* Receives the text of the prompt that the view opened by "asks". */
	void (*enter)(struct screen *s, char lead, const char *text);

	/* Handles a click. NULL: the outline does. */
	void (*click)(struct screen *s, int y, int x);

	/* Return the selected lines, and print them. NULL: those of the outline. */
	struct selected *(*selected)(struct screen *s, size_t *cursor);
	void (*print)(struct screen *s, size_t from, size_t last, struct kmeta_buffer *out);

	/* Counts the lines that can be selected; 0 if that is not known yet. NULL: the outline's. */
	int64_t (*count_lines)(const struct screen *s);

	/* The share of the log above the view, in percent of the screen. 0: the default. */
	int log_share;

	/* True if a short screen has the log above it only while the log has the focus. */
	bool needs_rows;

	/* True if a wide screen shows the view next to the log, not below it. */
	bool is_beside;

	/* True if it shows the state at the end of the cursor's batch, not that after its record. */
	bool shows_batch_end;

	/* True if only "name" says what its lines are about. */
	bool is_of_one_entity;

	/* Whether and where the state has an outline, which the browser releases. */
	bool has_outline;
	size_t outline_offset;
	/* Updates the outline before each use. */
	void (*refresh)(struct screen *s);

	/* Drops the content of the view after the files were replaced. */
	void (*forget)(struct screen *s);

	/* Frees the view's own memory. */
	void (*close)(struct screen *s);
};

#define STATE_WITH_OUTLINE(type) \
	.state_size = sizeof(type), .has_outline = true, .outline_offset = offsetof(type, outline)

/* Returns the open view. */
static inline const struct view *screen_view(const struct screen *s)
{
	return s->views[s->kind];
}

/* Returns the moment of the state that the open view shows. */
static inline struct moment screen_moment(const struct screen *s)
{
	return screen_view(s)->shows_batch_end ? moment_of_batch(s->model)
	                                       : moment_of_cursor(s->model);
}

/* Returns the end offset of that state in the log. */
static inline int64_t screen_end_offset(const struct screen *s)
{
	return screen_view(s)->shows_batch_end ? cursor_batch_end(s->model)
	                                       : s->model->cursor.end_offset;
}

/* True if the open view lacks what was added to the log, and is not being loaded. */
static inline bool screen_is_old(const struct screen *s)
{
	return screen_view(s)->is_old && !task_awaited(s->model) && screen_view(s)->is_old(s);
}

static inline int64_t screen_rest(const struct screen *s)
{
	return screen_view(s)->rest ? screen_view(s)->rest(s) : task_rest(&s->model->task);
}

/* Runs the action of a binding. False: there is none. */
static inline bool screen_act(struct screen *s, const struct binding *binding)
{
	if (!binding || !binding->act)
		return false;
	s->argument = binding->argument;
	binding->act(s);
	return true;
}

static inline struct outline *screen_outline_of(const struct screen *s, size_t kind)
{
	return (void *)((char *)s->states[kind] + s->views[kind]->outline_offset);
}

/* Returns the outline of the open view. */
static inline struct outline *screen_outline(struct screen *s)
{
	if (screen_view(s)->refresh)
		screen_view(s)->refresh(s);
	return screen_outline_of(s, s->kind);
}

static inline void screen_draw_outline(struct screen *s, struct area area)
{
	outline_draw(screen_outline(s), &s->grid, area, s->focus == FOCUS_VIEW,
	             s->model->search.pattern);
}

static inline unsigned style_of_severity(enum kmeta_severity severity)
{
	return severity == KMETA_ERROR     ? STYLE_BOLD | (unsigned)RED
	       : severity == KMETA_WARNING ? (unsigned)YELLOW
	                                   : 0;
}

/* A kmeta_progress for tasks with the screen as their context. */
static inline bool screen_progress(void *context, int64_t done, int64_t total)
{
	const struct screen *s = context;

	return job_goes_on(&s->model->task.job, done, total);
}

/* Moves the cursor of the log to the next or previous state of the view that has the focus. */
void log_step(struct screen *s);

extern const struct view log_view, record_view, state_view, table_view, history_view, diff_view,
	statistics_view, events_view, nodes_view, snapshots_view, findings_view, settings_view,
	access_view, help_view;

/* Moves the log to the next or the previous event at which something went wrong. */
void events_seek_trouble(struct screen *s);

/* Goes to the first error that was found, and says the verdict. */
void findings_show_first(struct screen *s);

/* If the log has no record at its cursor, draws the reason and returns true. */
bool log_draw_nothing(struct screen *s, struct area area);

#endif
