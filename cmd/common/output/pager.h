/* SPDX-License-Identifier: Apache-2.0 */
/* pager.h: runs a pager such as less for long output on a terminal. */
#ifndef COMMON_PAGER_H
#define COMMON_PAGER_H

#include <stdbool.h>
#include <sys/types.h>

struct pager {
	const char *command;   /* NULL: none */
	bool is_named;         /* the user chose it */
	bool is_busybox;       /* it takes bytes for columns, and adds a row after a full one */
	bool scrolls_sideways; /* the output is a table, whose rows must not be broken */
	bool running;          /* standard output goes to it */
	int errors; /* meanwhile, the terminal of standard error; -1: that does not go to it */
	pid_t process;
};

/* Chooses a pager, and sets LESS, LESSCHARSET and LV for it. */
void pager_choose(struct pager *p, bool is_table);

/*
 * Starts the pager, and connects standard output to it, and standard error if that is a terminal
 * too. False: it cannot be started; if the user chose it, "program" has then printed a warning.
 */
bool pager_start(struct pager *p, const char *program);

/* Ends the output, waits until the user quits the pager, and restores standard error. Returns its exit status. */
int pager_finish(struct pager *p);

#endif
