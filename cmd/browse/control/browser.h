/* SPDX-License-Identifier: Apache-2.0 */
/* browser.h: the state of kmeta-browse: the model, the screen with its views, and the terminal. */
#ifndef BROWSE_BROWSER_H
#define BROWSE_BROWSER_H

#include <time.h>

#include "../../common.h"
#include "../model/model.h"
#include "../term/prompt.h"
#include "../term/terminal.h"
#include "../views/way.h"

enum { TYPED_LIMIT = 64 };

struct typed_key {
	int key;
	unsigned paste; /* see terminal_paste() */
};

/* The keys of --command, and keys that the user typed meanwhile. */
struct script {
	const char *keys;
	struct typed_key typed[TYPED_LIMIT];
	size_t typed_count;
};

struct browser {
	struct common common;
	struct model model;
	struct screen screen;
	struct terminal *terminal; /* NULL with --print */
	struct prompt prompt;
	struct script script;
	struct own_keys own_keys;
	bool seeks_damage;    /* the verdict may move the cursor, since no key was pressed yet */
	time_t hosts_said;    /* when kmeta-fetch said something last */
	bool is_behind;       /* the view waits for more keys before it follows the cursor, */
	int64_t behind_until; /* at least until this time in ms */
	unsigned taken_paste; /* the paste of the last key that was pressed; 0: none */
	bool quit;
};

/* Returns the browser that a screen belongs to. */
static inline struct browser *browser_of(struct screen *s)
{
	return (struct browser *)(void *)((char *)s - offsetof(struct browser, screen));
}

/* ---- header.c and tabs.c: the first two rows ---- */

enum { HEADER_ROW, TABS_ROW, TOP_ROWS };

void header_draw(struct browser *b);
void tabs_draw(struct screen *s);

/* Opens the tab in a column of the screen. */
void tabs_click(struct screen *s, int x);

/* ---- key_bar.c ---- */

void key_bar_draw(struct screen *s, struct area area, const char *lead);

/* ---- screen.c ---- */

/* False if the screen is too low for the header and the tabs. */
bool screen_has_top(const struct screen *s);

void browser_draw(struct browser *b);

/* ---- take.c ---- */

/* Writes the part of the screen that has the focus to a new file. */
void take_screen(void *browser, const char *path);

/*
 * Write the selection to a new file, or copy it to the clipboard; without a selection, the record
 * under the cursor as JSON.
 */
void take_record(void *browser, const char *path);
void copy_record(struct screen *s);

/* ---- selects.c: lines of the part that has the focus, up to its cursor ---- */

/* Begins a selection at the line under the cursor, or ends the selection. */
void select_lines(struct screen *s);

bool selection_is_on(struct screen *s);

/* Ends the selection. Returns false if there was none. */
bool selection_end(struct screen *s);

/* True if a new selection could go from the first line to the last, and would not be too long. */
bool selection_can_take_all(struct screen *s);

/*
 * Appends the selected lines: records as JSON, other lines as they are. FAILED: "why" says the
 * reason. END: nothing is selected.
 */
enum kmeta_status selection_print(struct screen *s, struct kmeta_buffer *out,
                                  struct kmeta_finding *why);

/* Appends a record or damage as a line of JSON. */
void selection_print_line(struct model *m, const struct line *line, struct kmeta_buffer *out);

/* ---- moves.c ---- */

/* Moves the part that has the focus, by the number that was typed. */
void browser_move(struct screen *s, enum motion motion);

/* ---- mouse.c ---- */

void mouse_click(struct screen *s);
void mouse_drag(struct screen *s);
void mouse_wheel(struct screen *s);

/* ---- finds.c: by the focus ---- */

/* Return the action of a key, or with a name, in the part that has the focus, or NULL. */
const struct binding *browser_key(const struct screen *s, int key);
const struct binding *browser_action(const struct screen *s, const char *name);
const struct binding *bindings_find(struct bindings bindings, const char *name);

/* Calls "offer" with the name of each action. */
void browser_offer_actions(const struct screen *s, void (*offer)(void *context, const char *name),
                           void *context);

/* ---- session.c ---- */

/* Runs "save NAME" or "load NAME", and shows the result as a message. */
void session_command(struct browser *b, const char *text);

/* Returns a path that the caller frees, or NULL. A name without a slash is in the user's directory. */
char *session_path(const char *name);

/* ---- past.c ---- */

/* Reads the file, if it can be read. */
void past_load(struct prompt *prompt);

/* Appends the last input to the file, if it can be written. */
void past_keep(const struct prompt *prompt);

/* ---- completes.c ---- */

/* Lists the words that Tab may insert. */
void complete_prompt(void *browser, char lead, const char *text, struct kmeta_buffer *words,
                     size_t *start);

/* ---- asks.c: actions that ask for text on the last line ---- */

void ask_search(struct screen *s);
void ask_filter(struct screen *s);
void ask_command(struct screen *s);
/* Opens the prompt that a view asked for. */
void ask_for_view(struct screen *s);
void ask_file_of_screen(struct screen *s);
void ask_file_of_record(struct screen *s);

/* Begins a waiting search as soon as its first line, or the content of the view, is available. */
void search_when_ready(struct screen *s);

/* Goes to the next or the previous match of the last search. */
void search_again(struct screen *s);

/* ---- actions.c ---- */

extern const struct bindings browser_bindings;

/* Opens a view and gives it the focus; VIEW_LOG closes the open one. */
void browser_show(struct browser *b, enum view_kind kind);

void browser_press(struct browser *b, int key);

/* True if the key does not depend on the view, which therefore need not be loaded before it. */
bool browser_can_skip_view(const struct browser *b, int key);

/* Lets the view follow the cursor after such keys. */
void browser_catch_up(struct browser *b);

/* True if the next key of a script has to wait for work. */
bool browser_is_busy(struct browser *b);

/* Updates the views after a key, a task or the files changed something. */
void browser_settle(struct browser *b);

/* ---- browser.c ---- */

/* True if any part of the screen has an action with this name. */
bool browser_has_action(const char *name);

/* Opens the address. FAILED: "why" has the reason. Close the browser in any case. */
enum kmeta_status browser_open(struct browser *b, struct kmeta_finding *why);
void browser_close(struct browser *b);

/* What to show, and how. "keys" may be NULL. */
struct browser_wishes {
	const char *without;         /* see struct model */
	const struct configs *files; /* the same */
	const char *keys_file;       /* the file of own keys; NULL: the default one */
	const char *terms;           /* of the filter; may be NULL */
	const char *keys;            /* of --command */
	bool print;                  /* use no terminal, and print the last screen */
	enum ground ground;
	int width, height; /* the size of the printed screen */
	struct kmeta_point point;
	bool has_point; /* the user has named it */
};

/* Shows the log until the user quits. */
int browser_run(struct browser *b, const struct browser_wishes *wishes);

#endif
