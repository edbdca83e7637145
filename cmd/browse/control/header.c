/* SPDX-License-Identifier: Apache-2.0 */
/* header.c: the first row: the verdict on all inputs, and the counts after the cursor's batch. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "browser.h"
#include "core/base/buffer.h"
#include "core/log/logdir.h"
#include "core/print/names.h"

/* Counts that are older than so many milliseconds are dim. */
enum { COUNTS_LATE = 200 };

/* How much the header says. It is the first of these that fits. */
enum detail { WHOLE_VERDICT, ALL_COUNTS, FEW_COUNTS, VERDICT_WORD, FAULTS_ONLY };

struct header {
	struct grid *grid; /* NULL: only measure */
	enum detail detail;
	bool keeps_verdict; /* it is whole at any detail */
	time_t silence; /* of the running clusters, in seconds; 0: they answer; -1: there is none */
	int x;
};

__attribute__((format(printf, 3, 4))) static void header_add(struct header *h, unsigned style,
                                                             const char *format, ...)
{
	char text[MESSAGE_LIMIT];
	va_list arguments;
	struct area rest = { HEADER_ROW, h->x, 1, h->grid ? h->grid->width - h->x : 0 };

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	if (h->grid)
		grid_format(h->grid, rest, 0, style, " %s ", text);
	h->x += grid_text_width(bytes_of(text)) + 2;
}

/* ---- running clusters ---- */

static time_t time_of_file(const char *path)
{
	struct stat info;

	return path && stat(path, &info) == 0 ? info.st_mtime : 0;
}

/*
 * While a cluster answers, kmeta-fetch appends its records, and writes fetch.json every ten seconds even
 * if there are none. It says at once when it has lost the leader.
 */
static time_t silence_of_host(const struct browser *b, const char *copy)
{
	enum { AFTER_COMPLAINT = 2, WITHOUT_COMPLAINT = 12 };
	char *about = logdir_join(copy, "fetch.json");
	struct logdir dir = { 0 };
	struct kmeta_finding ignored; /* then only fetch.json tells */
	time_t heard = time_of_file(about), silence;

	if (logdir_open(&dir, copy, true, &ignored) == KMETA_OK && dir.segments.count)
		heard = MAX(heard, time_of_file(newest_file(&dir.segments)->path));
	logdir_release(&dir);
	free(about);
	silence = time(NULL) - heard;
	return silence > (b->hosts_said >= heard ? AFTER_COMPLAINT : WITHOUT_COMPLAINT) ? silence
	                                                                                : 0;
}

static time_t longest_silence(const struct browser *b)
{
	const struct model *m = &b->model;
	time_t longest = -1;

	for (size_t i = 0; i <= m->others_count; i++) {
		const char *path = i ? m->others[i - 1].path : m->address;

		if (i ? m->others[i - 1].is_host : m->is_host)
			longest = MAX(longest, b->terminal ? silence_of_host(b, path) : 0);
	}
	return longest;
}

static void header_liveness(struct header *h)
{
	struct kmeta_buffer span = { 0 };

	names_put_span(&span, (int64_t)h->silence * 1000);
	if (h->silence)
		header_add(h, STYLE_BAR | (unsigned)RED, "no response for %.*s", (int)span.size,
		           span.at);
	else
		header_add(h, STYLE_BAR | (unsigned)GREEN, "live");
	kmeta_buffer_release(&span);
}

/* ---- the verdict ---- */

/* Returns the last part of the path of the only input that has errors, or else nothing. */
static const char *name_of_faulty(const struct model *m, const struct findings *findings)
{
	size_t faulty = SIZE_MAX;
	const char *path, *name;

	for (size_t i = 0; m->others_count && i < findings->count; i++) {
		size_t input;

		if (kmeta_code_severity(findings->at[i].code) != KMETA_ERROR)
			continue;
		input = judge_input_of(m, findings->at[i].file);
		if (faulty != SIZE_MAX && input != faulty)
			return "";
		faulty = input;
	}
	if (faulty == SIZE_MAX)
		return "";
	path = path_for_people(faulty ? m->others[faulty - 1].path : m->address);
	name = strrchr(path, '/');
	return name && name[1] && !logdir_is_metadata_name(name + 1) ? name + 1 : path;
}

static void header_verdict(struct header *h, const struct model *m)
{
	static const unsigned colors[] = { GREEN, YELLOW, RED };
	const struct judgement *j = m->judge.known;
	const char *name;
	char place[40] = "";

	if (!j) {
		header_add(h, STYLE_DIM, m->is_interactive ? "verifying" : "not verified");
		return;
	}
	if (h->detail == WHOLE_VERDICT || h->keeps_verdict) {
		header_add(h, STYLE_BAR | colors[j->severity], "%s", j->verdict);
		return;
	}
	if (h->detail < VERDICT_WORD && j->offset >= 0)
		snprintf(place, sizeof(place), " at offset %lld", (long long)j->offset);
	name = h->detail < FAULTS_ONLY ? name_of_faulty(m, &j->findings) : "";
	header_add(h, STYLE_BAR | colors[j->severity], "%s%s%s%s", name, *name ? ": " : "",
	           headline_word(j->word), place);
}

/* ---- the counts ---- */

static void header_count(struct header *h, unsigned style, struct count count, const char *noun)
{
	header_add(h, style, "%s %s%s", count_text(count).at, noun,
	           count.least == 1 && !count.may_be_more ? "" : "s");
}

static void header_harm(struct header *h, unsigned style, struct count count, const char *harm)
{
	if (count.least)
		header_add(h, style, "%s %s", count_text(count).at, harm);
}

static void header_counts(struct header *h, const struct counts *counts)
{
	const struct counted *c = &counts->shown;
	const bool is_late = counts->begun && clock_steady() - counts->begun > COUNTS_LATE;
	const unsigned plain = is_late ? STYLE_DIM : 0, loud = is_late ? STYLE_DIM : STYLE_BOLD;

	if (c->state == STATE_UNKNOWN)
		header_add(h, plain, "state unknown at this offset");
	if (c->state != STATE_KNOWN)
		return;
	if (c->complete_from)
		header_add(h, plain, "partial until @%lld", (long long)c->complete_from);
	if (h->detail < FAULTS_ONLY)
		header_count(h, plain, c->totals.of[TOTAL_TOPICS], "topic");
	if (h->detail < FEW_COUNTS)
		header_count(h, plain, c->totals.of[TOTAL_PARTITIONS], "partition");
	header_harm(h, loud | RED, totals_unavailable(&c->totals), "leaderless");
	header_harm(h, loud | YELLOW, c->totals.of[TOTAL_UNDER_REPLICATED], "under-replicated");
	if (*c->down)
		header_add(h, loud | RED, "%s down", c->down);
	else if (h->detail < FEW_COUNTS)
		header_count(h, plain, c->totals.of[TOTAL_BROKERS], "broker");
}

/* Returns the width. */
static int header_put(struct header h, const struct model *m)
{
	if (h.silence >= 0)
		header_liveness(&h);
	if (judge_has_work(m))
		header_verdict(&h, m);
	if (moment_exists(m))
		header_counts(&h, &m->counts);
	return h.x - 1;
}

/* What Kafka will do to a damaged log matters more than the lower bounds that the damage leaves. */
static bool verdict_comes_first(struct header h, const struct model *m, int width)
{
	h.detail = FAULTS_ONLY;
	h.keeps_verdict = true;
	return m->judge.known && m->judge.known->severity == KMETA_ERROR &&
	       m->counts.shown.totals.of[TOTAL_PARTITIONS].may_be_more && header_put(h, m) <= width;
}

void header_draw(struct browser *b)
{
	struct header h = { .silence = longest_silence(b) };

	h.keeps_verdict = verdict_comes_first(h, &b->model, b->screen.grid.width);
	while (h.detail < FAULTS_ONLY && header_put(h, &b->model) > b->screen.grid.width)
		h.detail++;
	h.grid = &b->screen.grid;
	header_put(h, &b->model);
}
