/* SPDX-License-Identifier: Apache-2.0 */
/* states.c: keeps the states of a connection until their files change. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "../common/input/input.h"
#include "cluster/problems/since_load.h"
#include "cluster/state/load.h"
#include "cluster/state/partial.h"
#include "cluster/state/settings.h"
#include "core/base/directory.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/base/port.h"
#include "core/log/logdir.h"
#include "sql.h"

/* The most bytes of memory for states that no cursor uses. */
static const size_t kept_bytes = (size_t)512 << 20;

struct sql_state {
	struct sql_state *next;
	char *path;
	struct kmeta_point point;
	bool salvage;
	uint64_t files;     /* a hash of names, sizes and times of the files */
	uint64_t statement; /* the last that has used it */
	int64_t end_offset;
	struct kmeta_image *image; /* NULL: dropped, while that statement may need it again */
	size_t bytes, users;
	unsigned unreported; /* the kinds with unknown values, until a table has used one */
};

/* ---- files ---- */

static uint64_t mark_of_file(const char *name, const struct stat *st)
{
	const int64_t facts[] = { (int64_t)st->st_size, (int64_t)st->st_mtim.tv_sec,
		                  (int64_t)st->st_mtim.tv_nsec, (int64_t)st->st_ino };

	return sql_hash(sql_hash(0, name, strlen(name)), facts, sizeof(facts));
}

/* Returns a sum, which does not depend on the order of the files. */
static uint64_t mark_of_directory(const char *path)
{
	uint64_t sum = 0;
	struct stat st;

	FOR_EACH_FILE (entry, directory, path, NULL)
		if (fstatat(dirfd(directory), entry->d_name, &st, 0) == 0 && !S_ISDIR(st.st_mode))
			sum += mark_of_file(entry->d_name, &st);
	return sum;
}

static uint64_t mark_of_address(const char *path)
{
	static const char *const below[] = { "__cluster_metadata-0", "@metadata-0" };
	uint64_t sum;
	struct stat st;

	if (stat(path, &st) != 0)
		return 0;
	if (!S_ISDIR(st.st_mode))
		return mark_of_file("", &st);
	sum = mark_of_directory(path);
	for (size_t i = 0; i < sizeof(below) / sizeof(below[0]); i++) {
		char *inside = logdir_join(path, below[i]);

		sum += inside ? mark_of_directory(inside) : 0;
		free(inside);
	}
	return sum;
}

/* ---- addresses ---- */

/* Leads the name of an archive or a host to its copy. The caller frees the result with SQLite. */
static char *real_address(const struct sql_options *options, const char *address)
{
	for (size_t i = 0; i < options->inputs_count; i++) {
		const char *name = options->inputs[i].name;
		const size_t size = strlen(name);

		if (!strncmp(address, name, size) && (!address[size] || address[size] == '@'))
			return sqlite3_mprintf("%s%s", options->inputs[i].address, address + size);
	}
	return sqlite3_mprintf("%s", address);
}

int sql_address_as_is(struct sql_cursor *cursor, const char *address, char **path,
                      struct kmeta_point *point)
{
	struct kmeta_finding why;
	char *real;
	int code;

	if (!address)
		return sql_fail_text(
			cursor->base.pVtab, "missing log path; use kmeta_records('INPUT')%s",
			sqlite3_libversion_number() < 3042000
				? ". This SQLite version may ignore the path after RIGHT JOIN; "
				  "use RIGHT JOIN (SELECT * FROM ...)"
				: "");
	real = real_address(&cursor->sql->options, address);
	code = real ? SQLITE_OK : SQLITE_NOMEM;
	if (real && window_of_address(real, cursor->sql->now, path, point, &why) != KMETA_OK)
		code = sql_fail(cursor->base.pVtab, &why, NULL);
	sqlite3_free(real);
	return code;
}

int sql_address(struct sql_cursor *cursor, const char *address, char **path,
                struct kmeta_point *point)
{
	struct map *points = &cursor->sql->points;
	const int code = sql_address_as_is(cursor, address, path, point);
	struct kmeta_point *kept;

	if (code != SQLITE_OK)
		return code;
	kept = map_find(points, bytes_of(address));
	if (!kept && (kept = map_get(points, bytes_of(address), sizeof(*kept))) != NULL)
		*kept = point->kind == KMETA_POINT_END ? window_present_end(*path) : *point;
	if (kept)
		*point = *kept;
	else
		string_replace(path, NULL);
	return kept ? SQLITE_OK : SQLITE_NOMEM;
}

int sql_begin_reading(struct sql_cursor *cursor, const char *path)
{
	const struct kmeta_bytes name = bytes_of(path);
	struct byte_set *pipes = &cursor->sql->pipes;

	if (!path_is_read_once(path))
		return SQLITE_OK;
	if (byte_set_has(pipes, name))
		return sql_fail_text(cursor->base.pVtab,
		                     "%s can be read only once; save it to a file first",
		                     path_pipe_name(path));
	byte_set_add(pipes, name);
	return pipes->failed ? SQLITE_NOMEM : SQLITE_OK;
}

/* ---- states ---- */

static void free_state(struct sql_state *state)
{
	kmeta_image_free(state->image);
	free(state->path);
	free(state);
}

void sql_states_free(struct sql *sql)
{
	while (sql->states) {
		struct sql_state *next = sql->states->next;

		free_state(sql->states);
		sql->states = next;
	}
}

/* Drops the least recently used states that no cursor uses, until the others fit. */
static void forget_states(struct sql *sql)
{
	size_t bytes = 0;

	for (struct sql_state **at = &sql->states; *at;) {
		struct sql_state *state = *at;

		bytes += state->users ? 0 : state->bytes;
		if (!state->users && bytes > kept_bytes && at != &sql->states) {
			image_discard(&state->image);
			state->bytes = 0;
		}
		if (state->image || state->statement == sql->statement) {
			at = &state->next;
			continue;
		}
		*at = state->next;
		free_state(state);
	}
}

/* Finds a state with these files, or for NULL that of this statement, and moves it to the front. */
static struct sql_state *find_kept_state(struct sql *sql, const char *path,
                                         const struct kmeta_point *point, bool salvage,
                                         const uint64_t *files)
{
	for (struct sql_state **at = &sql->states; *at; at = &(*at)->next) {
		struct sql_state *state = *at;

		if (strcmp(state->path, path) != 0 || state->point.kind != point->kind ||
		    state->point.value != point->value || state->salvage != salvage ||
		    (files ? state->files != *files || !state->image
		           : state->statement != sql->statement))
			continue;
		*at = state->next;
		state->next = sql->states;
		sql->states = state;
		return state;
	}
	return NULL;
}

/* Loads a state. Takes ownership of "path". */
static int load_kept_state(struct sql_cursor *cursor, char *path, struct kmeta_point point,
                           uint64_t files, struct sql_state **loaded)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .partial = cursor->salvage,
		                                    .nearest = cursor->salvage,
		                                    .dialect = cursor->sql->options.dialect,
		                                    .report = sql_tolerates,
		                                    .progress = sql_goes_on,
		                                    .context = cursor,
		                                    .flags = KMETA_LOAD_REWIND |
		                                             KMETA_LOAD_REPORT_MISSING |
		                                             LOAD_OUTDATED };
	struct sql_state *state = calloc(1, sizeof(*state));
	struct kmeta_finding why;
	int code = state ? sql_begin_reading(cursor, path) : SQLITE_NOMEM;

	if (code == SQLITE_OK && state_load(&state->image, path, point, &options, &why) != KMETA_OK)
		code = sql_fail(cursor->base.pVtab, &why, path);
	if (code == SQLITE_OK)
		image_take_files(state->image, cursor->sql->options.files);
	if (code == SQLITE_OK && cursor->sql->options.without &&
	    kmeta_image_without(state->image, cursor->sql->options.without, &why) != KMETA_OK)
		code = sql_fail(cursor->base.pVtab, &why, path);
	if (code != SQLITE_OK) {
		kmeta_image_free(state ? state->image : NULL);
		free(state);
		free(path);
		return code;
	}
	state->path = path;
	state->point = point;
	state->salvage = cursor->salvage;
	state->files = files;
	state->unreported = partial_kinds_of_tables(state->image);
	state->bytes = kmeta_image_memory(state->image);
	state->next = cursor->sql->states;
	cursor->sql->states = state;
	*loaded = state;
	return SQLITE_OK;
}

/* Once for each state, since a join takes it for each row. */
static void report_unknown(const struct sql_options *options, struct sql_state *state,
                           unsigned kinds)
{
	struct kmeta_finding finding;

	if (!options->report || !(kinds & state->unreported))
		return;
	if (partial_is_rewound(state->image))
		partial_describe(state->image, "; unknown values are NULL", KMETA_SHOW_UTC,
		                 &finding);
	else
		finding_set(
			&finding, KMETA_MISSING_RECORDS,
			"the state has only what the records from offset %lld on tell: rows may be missing, and unknown values are NULL",
			(long long)state->image->partial_from);
	options->report(options->context, &finding);
	state->unreported = 0;
}

/* Loads what a statement has seen before, although the log may have grown. Takes ownership of "path". */
static int reload_state(struct sql_cursor *cursor, char *path, struct sql_state **state)
{
	const struct sql_state dropped = **state;
	const bool has_grown = mark_of_address(path) != dropped.files;
	const int code = load_kept_state(
		cursor, path, has_grown ? point_at_offset(dropped.end_offset) : dropped.point,
		dropped.files, state);

	if (code == SQLITE_OK)
		(*state)->point = dropped.point;
	return code;
}

int sql_state_take(struct sql_cursor *cursor, const char *address, unsigned kinds,
                   struct sql_state **taken)
{
	struct sql *sql = cursor->sql;
	struct sql_state *state;
	struct kmeta_point point;
	uint64_t files = 0;
	char *path = NULL;
	int code = sql_address(cursor, address, &path, &point);

	if (code != SQLITE_OK)
		return code;
	/* All tables of a statement must show the same moment of a running node. */
	state = find_kept_state(sql, path, &point, cursor->salvage, NULL);
	if (!state) {
		files = mark_of_address(path);
		state = find_kept_state(sql, path, &point, cursor->salvage, &files);
	}
	if (!state)
		code = load_kept_state(cursor, path, point, files, &state);
	else if (!state->image)
		code = reload_state(cursor, path, &state);
	else
		free(path);
	if (code == SQLITE_OK) {
		state->users++;
		state->statement = sql->statement;
		state->end_offset = state->image->moment.end_offset;
		report_unknown(&sql->options, state, kinds);
		*taken = state;
	}
	forget_states(sql);
	return code;
}

const struct kmeta_image *sql_state_image(const struct sql_state *state)
{
	return state->image;
}

void sql_state_give_back(struct sql *sql, struct sql_state *state)
{
	if (!state)
		return;
	state->users--;
	forget_states(sql);
}
