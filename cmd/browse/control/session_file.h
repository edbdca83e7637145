/* SPDX-License-Identifier: Apache-2.0 */
/* session_file.h: the content of a session's file. */
#ifndef BROWSE_SESSION_FILE_H
#define BROWSE_SESSION_FILE_H

#include "../model/marks.h"
#include "../views/table_view.h"

enum { SESSION_LINE = 4096, POINTS = MARKS + 1 };

extern const char session_first_line[], session_last_line[];

/* The names of views in the file. */
extern const char *const session_view_names[VIEWS];

/* A record with its time, which shows whether the log is the same. */
struct point {
	int mark; /* number of its letter; -1: the cursor */
	int64_t offset, end_offset, time;
	struct kmeta_place place; /* set when it was found */
};

/* The columns, order and terms of a table. */
struct kept_look {
	enum kmeta_entity_kind kind;
	struct table_look look;
};

struct session {
	struct point points[POINTS];
	size_t points_count, points_lost; /* lost: those in deleted segments */
	char *filter;
	enum view_kind view; /* VIEW_LOG: none */
	struct wish wish;
	bool zoomed, wraps;
	bool is_exact; /* the cursor is at a point inside a batch */
	struct kept_look looks[KMETA_ENTITY_KINDS];
	size_t looks_count;
};

/*
 * Reads a file into an empty session. Returns false on failure, with the reason in "why". Release
 * the session in any case.
 */
bool session_read(struct session *session, const char *path, char *why, size_t why_size);
void session_release(struct session *session);

#endif
