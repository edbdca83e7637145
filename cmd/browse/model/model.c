/* SPDX-License-Identifier: Apache-2.0 */
/* model.c: the open log, the place of the user in it, and the work on it. */
#include "model.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../common.h"
#include "cluster/timeline/timeline.h"
#include "core/base/table.h"
#include "core/log/pages.h"

/* How often to check the files for changes, in milliseconds. */
enum { REFRESH_EVERY = 500 };

/* ---- files that change ---- */

/* Cut long paths at the beginning, since their ends differ. */
static const char *name_of(const struct model *m, const struct kmeta_finding *why)
{
	const char *path = why->file ? why->file : m->address;
	const char *slash = strrchr(path, '/');

	return slash && slash[1] ? slash + 1 : path;
}

static void model_start_over(struct model *m, const struct kmeta_finding *why)
{
	const struct spot spot = cursor_spot(m);
	struct kmeta_pages *pages;
	struct kmeta_finding now;

	/* The name in the finding is freed with the files: print it first. */
	if (kmeta_pages_open(&pages, m->address, &now) != KMETA_OK) {
		model_complain(m, "%s: %s; showing the records read so far", name_of(m, why),
		               why->message);
		return;
	}
	pages_pin(pages);
	if (!pages_have_expired(m->pages, pages))
		model_complain(m, "%s: %s; reloaded", name_of(m, why), why->message);
	task_stop(m);
	task_end(&m->events);
	search_stop(m);
	search_count_stop(m);
	counts_forget(&m->counts);
	cursor_give_up(m);
	filter_stop(m);
	if (m->search.terms)
		where_states_forget(m->search.terms->states);
	if (m->filter.terms) {
		log_terms_forget(m->filter.terms);
		m->is_lost |= !log_terms_follow_brokers(m->filter.terms, m->index->address);
	}
	kmeta_pages_close(m->pages);
	m->pages = pages;
	m->edition++;
	m->replaced = true;
	m->cursor.selected.is_on = false;
	if (!rows_reload(m->rows, pages) || !index_renew(m->index, pages, true, m->wake[1]))
		m->is_lost = true;
	m->is_checkpoint = m->index->timeline->is_checkpoint;
	filter_start(m);
	if (model_follows(m))
		cursor_move(m, TO_END, 1);
	else if (m->cursor.there)
		cursor_go_spot(m, &spot);
	else
		cursor_refresh(m);
	m->moved = true;
}

static void take_more(struct model *m)
{
	/* Stop the jobs, which still use the old log. */
	search_count_stop(m);
	filter_stop(m);
	if (!rows_grow(m->rows, m->pages) || !index_renew(m->index, m->pages, false, m->wake[1])) {
		model_complain(m, "out of memory");
		return;
	}
	filter_start(m);
	m->has_grown = true;
}

static void settle_growth(struct model *m)
{
	const struct cursor before = m->cursor;
	const bool had_moved = m->moved;

	m->has_grown = false;
	if (model_follows(m)) {
		cursor_follow_growth(m);
		return;
	}
	cursor_refresh(m);
	if (before.there && !before.is_damage && m->cursor.offset == before.offset &&
	    (!cursor_is_inside_batch(m) || m->cursor.batch.last == before.batch.last))
		m->moved = had_moved;
}

static uint64_t hash_of_file_end(uint64_t hash, const char *path)
{
	struct stat st;

	if (stat(path, &st) < 0)
		return hash;
	return table_hash(table_hash(hash, &st.st_size, sizeof(st.st_size)), &st.st_mtim,
	                  sizeof(st.st_mtim));
}

/* Kafka writes only to the newest segment. */
static uint64_t hash_of_input(uint64_t hash, const char *path)
{
	struct kmeta_finding ignored; /* the comparison reports it */
	struct logdir dir;

	if (!path_is_directory(path) || logdir_open(&dir, path, true, &ignored) != KMETA_OK)
		return hash_of_file_end(hash, path);
	FOR_EACH_IN (const struct logdir_file, file, &dir.checkpoints)
		hash = table_hash(hash, &file->offset, sizeof(file->offset));
	hash = table_hash(hash, &dir.segments.count, sizeof(dir.segments.count));
	if (dir.segments.count)
		hash = hash_of_file_end(hash, newest_file(&dir.segments)->path);
	logdir_release(&dir);
	return hash;
}

static void look_at_others(struct model *m)
{
	m->others_hash = 0;
	for (size_t i = 0; i < m->others_count; i++)
		m->others_hash = hash_of_input(m->others_hash, m->others[i].path);
}

static bool look_at_files(struct model *m)
{
	const int64_t now = clock_steady();
	struct kmeta_finding why;

	/* Do not start long work again for each record that arrives. */
	if (now - m->refreshed < REFRESH_EVERY || job_is_running(&m->index->job) ||
	    job_is_working(&m->task.job) || task_awaited(m) ||
	    job_is_running(&m->search.finding.job) ||
	    (job_is_working(&m->filter.job) && m->filter.terms->awaits_states))
		return false;
	m->refreshed = now;
	look_at_others(m);
	switch (kmeta_pages_refresh(m->pages, &why)) {
	case KMETA_OK:
		take_more(m);
		return true;
	case KMETA_DAMAGED:
		model_start_over(m, &why);
		return true;
	default:
		return false;
	}
}

static void note_end(struct model *m)
{
	const bool is_first = !m->follow.end;
	const int64_t last = index_is_coming(m->index) ? -1 : index_last_offset(m->index);

	if (last >= 0)
		m->follow.end = last;
	if (is_first || model_follows(m) || !m->follow.is_on)
		m->follow.seen = m->follow.end;
}

bool model_compares_states(const struct model *m)
{
	int64_t offset;
	int32_t epoch;

	return m->others_count &&
	       (m->is_checkpoint || logdir_checkpoint_name(m->others[0].path, &offset, &epoch));
}

bool model_tick(struct model *m, bool wait)
{
	const bool indexing = job_is_running(&m->index->job);
	bool news = model_is_busy(m);

	if (m->is_interactive)
		news |= look_at_files(m);
	if (job_wait(&m->index->job, wait ? -1 : 0)) {
		if (m->has_grown)
			settle_growth(m);
		/* Without the index, the cursor may have been on a line that is now part of another. */
		else if (indexing || !m->cursor.there)
			cursor_refresh(m);
	}
	note_end(m);
	news |= filter_tick(m);
	search_tick(m, wait);
	task_tick(m, wait);
	cursor_tick(m);
	return news;
}

/* ---- what is shown ---- */

void model_toggle_following(struct model *m)
{
	m->follow.is_on = !model_follows(m);
	model_say(m, m->follow.is_on ? "following the log: scroll to pause, G to resume"
	                             : "no longer following");
	if (m->follow.is_on)
		cursor_move(m, TO_END, 1);
}

void model_toggle_secrets(struct model *m)
{
	struct rows_options options = rows_options(m->rows);

	search_count_again(m);
	options.flags ^= KMETA_SHOW_SECRETS;
	m->flags ^= KMETA_SHOW_SECRETS;
	rows_restyle(m->rows, options.flags);
	model_say(m,
	          options.flags & KMETA_SHOW_SECRETS ? "secrets are shown" : "secrets are hidden");
	m->moved = true;
}

void model_toggle_fold(struct model *m)
{
	struct rows_options options = rows_options(m->rows);

	search_count_again(m);
	options.fold = !options.fold;
	rows_set(m->rows, &options);
	model_say(m, options.fold ? "no-ops are folded" : "no-ops are shown");
	cursor_refresh(m);
}

/* ---- beginning and end ---- */

/* False for a file with one of Kafka's names, which is either a checkpoint or a log. */
static bool may_be_both(const struct kmeta_pages_file *file)
{
	int64_t offset = 0;

	if (file->name)
		kmeta_file_named(file->name, &offset);
	return offset < 0;
}

/*
 * Sets "path" to the address for loading states. For a pipe, which cannot be read again,
 * that is a copy. A checkpoint followed by its log is split into two files.
 */
static enum kmeta_status open_pages(struct model *m, const char **path, struct kmeta_finding *why)
{
	const enum kmeta_status status = kmeta_pages_open(&m->pages, m->address, why);
	struct kmeta_pages_file first;

	*path = m->address;
	if (status != KMETA_OK)
		return status;
	first = kmeta_pages_file(m->pages, 0);
	if (path_is_read_once(m->address))
		*path = first.path;
	if (!may_be_both(&first) || !apart_take(&m->apart, first.path))
		return KMETA_OK;
	kmeta_pages_close(m->pages);
	m->pages = NULL;
	*path = m->apart.directory;
	return kmeta_pages_open(&m->pages, *path, why);
}

enum kmeta_status model_open(struct model *m, struct kmeta_finding *why)
{
	struct rows_options options = { .fold = true, .flags = m->flags };
	const char *path;
	enum kmeta_status status = open_pages(m, &path, why);

	m->wake[0] = m->wake[1] = -1;
	if (status != KMETA_OK)
		return status;
	pages_pin(m->pages);
	look_at_others(m);
	m->marks.last = -1;
	m->index = index_new(m->pages, path, m->dialect, why);
	if (!m->index)
		return KMETA_FAILED;
	m->rows = rows_new(m->pages, m->index);
	if (!m->rows || port_pipe(m->wake, O_NONBLOCK) < 0)
		return finding_memory(why);
	rows_set(m->rows, &options);
	rows_serve_screen(m->rows);
	m->is_checkpoint = m->index->timeline->is_checkpoint;
	if (!index_start(m->index, m->wake[1]))
		model_complain(m, "cannot index the log: failed to start a thread");
	return KMETA_OK;
}

void model_close(struct model *m)
{
	task_stop(m);
	task_end(&m->events);
	search_stop(m);
	filter_clear(m);
	counts_forget(&m->counts);
	judge_release(&m->judge);
	pattern_free(m->search.pattern);
	free(m->search.text);
	log_terms_free(m->search.terms);
	rows_free(m->rows);
	index_free(m->index);
	kmeta_pages_close(m->pages);
	apart_release(&m->apart);
	for (int i = 0; i < 2; i++)
		close_if_open(m->wake[i]);
}
