/* SPDX-License-Identifier: Apache-2.0 */
/* session_file.c: reads the file of a session, and trusts none of its content. */
#include "session_file.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../term/user_files.h"
#include "../views/way.h"
#include "core/base/buffer.h"

enum { FILE_LIMIT = 1 << 20 };

const char session_first_line[] = "kmeta-browse session 1", session_last_line[] = "end";

void session_release(struct session *session)
{
	free(session->filter);
	wish_release(&session->wish);
}

/* ---- views by name ---- */

const char *const session_view_names[VIEWS] = {
	[VIEW_LOG] = "log",
	[VIEW_RECORD] = "record",
	[VIEW_STATE] = "state",
	[VIEW_TABLE] = "table",
	[VIEW_HISTORY] = "history",
	[VIEW_DIFF] = "diff",
	[VIEW_STATISTICS] = "statistics",
	[VIEW_EVENTS] = "events",
	[VIEW_NODES] = "nodes",
	[VIEW_SNAPSHOTS] = "snapshots",
	[VIEW_FINDINGS] = "findings",
	[VIEW_SETTINGS] = "all-configs",
	[VIEW_ACCESS] = "access",
	[VIEW_HELP] = "help",
};

/* ---- reading ---- */

/* Parses a line of a session. Returns false if it is wrong. */
typedef bool take_line(struct session *session, const char *text);

static bool take_point(struct session *session, int mark, const char *text)
{
	struct point *point = &session->points[session->points_count];
	int end = -1;

	if (session->points_count == POINTS ||
	    sscanf(text, "%" SCNd64 " %" SCNd64 " %" SCNd64 "%n", &point->offset,
	           &point->end_offset, &point->time, &end) != 3 ||
	    text[end] || point->offset < 0 || point->end_offset < 0)
		return false;
	point->mark = mark;
	session->points_count++;
	return true;
}

static bool take_place(struct session *session, const char *text)
{
	return take_point(session, -1, text);
}

static bool take_mark(struct session *session, const char *text)
{
	return text[0] >= 'a' && text[0] <= 'z' && text[1] == ' ' &&
	       take_point(session, text[0] - 'a', text + 2);
}

static bool take_copy(char **to, const char *text)
{
	if (*to || !*text)
		return false;
	*to = strdup(text);
	return *to != NULL;
}

static bool take_filter(struct session *session, const char *text)
{
	return take_copy(&session->filter, text);
}

/* Stored sessions may have this line, in which words are alternatives unless "and" separates them. */
static bool take_filter_of_either(struct session *session, const char *text)
{
	if (!take_filter(session, text))
		return false;
	string_replace(&session->filter, terms_join_words(session->filter));
	return session->filter;
}

static bool take_terms(struct session *session, const char *text)
{
	return take_copy(&session->wish.terms, text);
}

static bool take_path(struct session *session, const char *text)
{
	return take_copy(&session->wish.path, text);
}

static bool take_view(struct session *session, const char *text)
{
	for (session->view = 0; session->view < VIEWS; session->view++)
		if (!strcmp(session_view_names[session->view], text))
			return true;
	return false;
}

static bool take_kind(struct session *session, const char *text)
{
	session->wish.table = kmeta_entity_kind_find(text, strlen(text));
	return session->wish.table != KMETA_ENTITY_KINDS;
}

static bool take_column_names(const struct table_kind *about, struct table_look *look,
                              struct kmeta_bytes list)
{
	while (list.size) {
		const struct kmeta_bytes name = bytes_take_until(&list, ',');

		if (look->count == about->count ||
		    !table_column(about, (const char *)name.data, name.size,
		                  &look->columns[look->count]))
			return false;
		for (size_t i = 0; i < look->count; i++)
			if (look->columns[i] == look->columns[look->count])
				return false;
		look->count++;
	}
	return look->count > 0;
}

/* KIND COLUMN,COLUMN... and, if it is sorted, COLUMN< or COLUMN> */
static bool take_look(struct session *session, const char *text)
{
	const size_t word = strcspn(text, " ");
	const enum kmeta_entity_kind kind = kmeta_entity_kind_find(text, word);
	const char *columns = text + word + (text[word] == ' ');
	const size_t size = strcspn(columns, " ");
	const char *by = columns + size + (columns[size] == ' ');
	const size_t name = strcspn(by, "<>");
	struct kept_look *kept = &session->looks[session->looks_count];

	if (kind == KMETA_ENTITY_KINDS || session->looks_count == KMETA_ENTITY_KINDS ||
	    !take_column_names(table_kind(kind), &kept->look, bytes_at(columns, size)))
		return false;
	kept->kind = kind;
	session->looks_count++;
	if (!*by)
		return true;
	kept->look.sorted = true;
	kept->look.down = by[name] == '>';
	return by[name] && !by[name + 1] &&
	       table_column(table_kind(kind), by, name, &kept->look.by);
}

static bool take_zoom(struct session *session, const char *text)
{
	session->zoomed = true;
	return !*text;
}

static bool take_wrap(struct session *session, const char *text)
{
	session->wraps = true;
	return !*text;
}

static bool take_exact(struct session *session, const char *text)
{
	session->is_exact = true;
	return !*text;
}

/* The address of the log is only for people to read. */
static bool take_address(struct session *session, const char *text)
{
	(void)session;
	return *text != '\0';
}

static const struct {
	const char *name;
	take_line *take;
} lines[] = {
	{ "log", take_address },
	{ "at", take_place },
	{ "mark", take_mark },
	{ "select", take_filter },
	{ "filter", take_filter_of_either },
	{ "table", take_look },
	{ "view", take_view },
	{ "of", take_kind },
	{ "terms", take_terms },
	{ "path", take_path },
	{ "zoomed", take_zoom },
	{ "wraps", take_wrap },
	{ "exact", take_exact },
};

static bool take_session_line(struct session *session, const char *line)
{
	const size_t size = strcspn(line, " ");

	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++)
		if (strlen(lines[i].name) == size && !memcmp(lines[i].name, line, size))
			return lines[i].take(session, line + size + (line[size] == ' '));
	return false;
}

/* Returns false on failure, with the reason in "why". */
static bool read_lines(struct session *session, FILE *file, char *why, size_t why_size)
{
	char line[SESSION_LINE];

	for (int number = 1; fgets(line, sizeof(line), file); number++) {
		const size_t size = strcspn(line, "\n");

		if (number == 1 && (size != strlen(session_first_line) ||
		                    memcmp(line, session_first_line, size) != 0)) {
			snprintf(why, why_size, "not a kmeta-browse session");
			return false;
		}
		/* The line is too long or has a NUL in it. */
		if (!line[size]) {
			snprintf(why, why_size, "line %d is corrupt", number);
			return false;
		}
		line[size] = '\0';
		if (!strcmp(line, session_last_line))
			return true;
		if (number > 1 && !take_session_line(session, line)) {
			snprintf(why, why_size, "line %d is corrupt, or from a newer release",
			         number);
			return false;
		}
	}
	snprintf(why, why_size, "the file is truncated");
	return false;
}

bool session_read(struct session *session, const char *path, char *why, size_t why_size)
{
	struct stat info;
	FILE *file = user_file_open(path, &info);
	bool good;

	if (!file) {
		snprintf(why, why_size, "%s",
		         info.st_mode ? "not a regular file" : strerror(errno));
		return false;
	}
	if (info.st_size > FILE_LIMIT) {
		fclose(file);
		snprintf(why, why_size, "not a kmeta-browse session");
		return false;
	}
	good = read_lines(session, file, why, why_size);
	fclose(file);
	return good;
}
