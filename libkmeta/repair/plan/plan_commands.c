/* SPDX-License-Identifier: Apache-2.0 */
/* plan_commands.c: writes changes of files as commands to paste. */
#include "core/base/quote.h"
#include "diagnose/node/small_files.h"
#include "repair/plan/plan.h"

struct change_words {
	struct kmeta_buffer *out;
	const struct plan *p;
	const struct plan_change *c;
	struct plan_place place;
	bool is_short;
};

/*
 * <F> is the file in the log directory, <A> the folder that takes what is moved aside, <O>
 * the other file, <S> its source, <L> its lines, and <U> the user who owns the rest.
 * The commands also run in BusyBox, and overwrite nothing if somebody pastes them twice.
 */
static const char *pattern_of(const struct change_words *w)
{
	const bool exists = w->place.disk && !w->c->is_optional;

	switch (w->c->verb) {
	case PLAN_ASIDE:
		return exists ? "mkdir -p <A> && mv -n <F> <A>/"
		              : "if [ -e <F> ]; then mkdir -p <A> && mv -n <F> <A>/; fi";
	case PLAN_RENAME:
		return "test ! -e <F> && mv <O> <F>";
	case PLAN_INSTALL:
		return "test ! -e <F> && cp -R <S> <F> && chown -R <U> <F>";
	case PLAN_WRITE:
		return "test ! -e <F> && printf '%s\\n'<L> ><F> && chown <U> <F>";
	case PLAN_SUPPLY:
		break;
	}
	return "if [ ! -e <F> ]; then printf '%s\\n'<L> ><F> && chown <U> <F>; fi";
}

static void put_in_place(const struct change_words *w, struct kmeta_bytes name)
{
	if (!w->is_short)
		plan_put_place(w->out, w->place);
	else if (*name.data == '-')
		buffer_char(w->out, '.');
	if (!w->is_short || *name.data == '-')
		buffer_char(w->out, '/');
	quote_shell(w->out, name);
}

static void put_below(struct kmeta_buffer *out, struct kmeta_bytes name)
{
	if (!name.size)
		return;
	quote_after(out, "/", name);
}

static void put_aside_folder(const struct change_words *w)
{
	const char *name = w->c->name, *slash = strrchr(name, '/');

	put_in_place(w, bytes_of(ASIDE_PREFIX));
	buffer_format(w->out, "%d", w->p->aside);
	put_below(w->out, bytes_at(name, slash ? (size_t)(slash - name) : 0));
}

static void put_slot(const struct change_words *w, char slot)
{
	const struct plan_change *c = w->c;
	struct kmeta_bytes lines = bytes_of(c->other), line;

	if (slot == 'F' || slot == 'O') {
		put_in_place(w, bytes_of(slot == 'F' ? c->name : c->other));
	} else if (slot == 'A') {
		put_aside_folder(w);
	} else if (slot == 'S') {
		plan_put_source(w->out, w->p);
		put_below(w->out, bytes_of(c->other));
	} else if (slot == 'U') {
		buffer_text(w->out, "\"$(stat -c %u:%g ");
		put_in_place(
			w, bytes_of(strcmp(c->name, PROPERTIES_FILE) != 0 ? PROPERTIES_FILE : "."));
		buffer_text(w->out, ")\"");
	}
	while (slot == 'L' && side_text_line(&lines, &line))
		quote_after(w->out, " ", line);
}

static void put_change_command(const struct change_words *w)
{
	const char *pattern = pattern_of(w);

	for (const char *slot; (slot = strchr(pattern, '<')); pattern = slot + strlen("<F>")) {
		buffer_add(w->out, pattern, (size_t)(slot - pattern));
		put_slot(w, slot[1]);
	}
	buffer_text(w->out, pattern);
}

/* If the cd fails, nothing else may run. */
static void put_place_head(const struct change_words *w)
{
	const struct disk *disk = w->place.disk;

	if (disk && disk->is_packed) {
		plan_put_archive_comment(w->out, disk);
		buffer_char(w->out, '\n');
	}
	if (!w->is_short)
		return;
	buffer_text(w->out, "cd ");
	if (disk && !disk->is_packed)
		plan_put_place(w->out, w->place);
	else
		buffer_text(w->out, "\"${DIR:?}\"");
	buffer_text(w->out, " &&\n");
}

void plan_put_changes(struct kmeta_buffer *out, const struct plan *p, size_t step, bool is_short)
{
	const struct plan_change *before = NULL;

	for (const struct plan_change *c = p->changes; c && c < p->changes + p->changes_count;
	     c++) {
		const struct change_words w = { out, p, c, p->places[c->place], is_short };
		const bool is_same_place = before && before->place == c->place;

		if (c->step != step)
			continue;
		if (before)
			buffer_text(out, is_short && is_same_place ? " &&\n" : "\n");
		if (!is_same_place)
			put_place_head(&w);
		put_change_command(&w);
		before = c;
	}
}
