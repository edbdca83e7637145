/* SPDX-License-Identifier: Apache-2.0 */
/* pulled.h: tables whose rows come from one call of the library: history, differences, findings. */
#ifndef SQL_PULLED_H
#define SQL_PULLED_H

#include "pull.h"

enum { PULLED_COLUMNS = 12 + KMETA_ENTITY_KINDS, PULLED_ADDRESSES = 2 };

struct pulled_cursor {
	struct sql_cursor common;
	struct pull pull;
	struct pull_value values[PULLED_COLUMNS];
	int64_t row;

	/* The arguments of the table function, for the thread, which must not call SQLite. */
	const char *arguments[SQL_ARGUMENTS];
	char *path;
	struct kmeta_point point;
	struct sql_state *states[PULLED_ADDRESSES];
	struct kmeta_history_span span;
};

/* A table: its columns, its arguments, and the call that makes its rows. */
struct pulled_kind {
	const char *declaration;
	void (*declare_rest)(struct kmeta_buffer *out); /* appends to it; may be NULL */
	int time; /* the column that has the number before it as a time; -1: none */
	struct sql_arguments arguments; /* they follow the columns */
	/* Loads states, before the thread is started. */
	int (*prepare)(struct pulled_cursor *c);
	pull_run *run;
};

extern const struct pulled_kind pulled_history, pulled_diff, pulled_findings, pulled_state,
	pulled_all_configs, pulled_access;

/* Prepares a table of one state. */
int pulled_take_state(struct pulled_cursor *c);

#endif
