/* SPDX-License-Identifier: Apache-2.0 */
/* tabs.c: the row of tabs, which names the main views and their keys. */
#include <string.h>

#include "../views/table_view.h"
#include "browser.h"
#include "session_file.h"

/* The names of their actions, in the order of the row. Help has its place at the right edge. */
static const char *const tab_names[] = { "log",       "nodes",    "events", "topics", "partitions",
	                                 "brokers",   "configs",  "acls",   "state",  "diff",
	                                 "snapshots", "findings", "help" };

enum { TABS = sizeof(tab_names) / sizeof(tab_names[0]), HELP_TAB = TABS - 1 };

struct tab {
	const struct binding *binding;
	bool is_open;
	int x, width; /* width 0: it is not shown */
};

static const char *name_of_open_tab(const struct screen *s)
{
	if (s->kind == VIEW_TABLE)
		return choice_word(table_of(s)->kind);
	return session_view_names[s->kind == VIEW_RECORD ? VIEW_LOG : s->kind];
}

/* Returns false if the tab does not fit into the room. */
static bool tab_take_room(struct tab *tab, int *room)
{
	const int width = (int)(strlen("[K ]") + strlen(tab->binding->name));

	if (!tab->width && width <= *room) {
		tab->width = width;
		*room -= width;
	}
	return tab->width > 0;
}

/*
 * The help, the open tab, and the findings after a bad verdict get their room first. Returns the column
 * for a mark that more tabs exist, or -1.
 */
static int tabs_arrange(const struct screen *s, struct tab tabs[TABS])
{
	const char *open = name_of_open_tab(s);
	int room = s->grid.width - 1, x = 0;
	bool fit = true;

	for (size_t i = 0; i < TABS; i++)
		tabs[i] = (struct tab){ .binding = bindings_find(s->everywhere, tab_names[i]),
			                .is_open = !strcmp(tab_names[i], open) };
	tab_take_room(&tabs[HELP_TAB], &room);
	for (size_t i = 0; i < TABS; i++)
		if (tabs[i].is_open ||
		    (!strcmp(tab_names[i], "findings") && judge_severity(s->model) > KMETA_NOTE))
			tab_take_room(&tabs[i], &room);
	for (size_t i = 0; i < HELP_TAB; i++) {
		if (fit && (s->model->others_count || strcmp(tab_names[i], "nodes") != 0))
			fit = tab_take_room(&tabs[i], &room);
		tabs[i].x = x;
		x += tabs[i].width;
	}
	tabs[HELP_TAB].x = s->grid.width - tabs[HELP_TAB].width;
	return fit ? -1 : x;
}

void tabs_draw(struct screen *s)
{
	struct tab tabs[TABS];
	const int more = tabs_arrange(s, tabs);

	for (size_t i = 0; i < TABS; i++) {
		const struct tab *tab = &tabs[i];
		const struct area area = { TABS_ROW, tab->x, 1, tab->width };
		const char *label = strcmp(tab_names[i], "acls") ? tab_names[i] : "ACLs";

		if (tab->is_open)
			grid_format(&s->grid, area, 0, STYLE_BAR | (unsigned)BLUE, "[%c %s]",
			            tab->binding->key, label);
		else
			grid_format(&s->grid, area, 0, 0, " \x1b[1;34m%c\x1b[0m %s",
			            tab->binding->key, label);
	}
	if (more >= 0)
		grid_format(&s->grid, (struct area){ TABS_ROW, more, 1, 1 }, 0, STYLE_DIM, "…");
}

/* The help lists the views that have no room. */
void tabs_click(struct screen *s, int x)
{
	struct tab tabs[TABS];

	if (tabs_arrange(s, tabs) == x)
		x = tabs[HELP_TAB].x;
	for (size_t i = 0; i < TABS; i++)
		if (x >= tabs[i].x && x < tabs[i].x + tabs[i].width)
			screen_act(s, tabs[i].binding);
}
