/* SPDX-License-Identifier: Apache-2.0 */
/* diff_view.c: the changes between two states. */
#include <stdlib.h>
#include <string.h>

#include "changes/difference.h"
#include "diff_search.h"
#include "state.h"
#include "way.h"

/* Kinds with more than UNFOLDED changes are folded at first. */
enum { UNFOLDED = 50, WHATS = KMETA_CHANGED + 1, SIGN = 2 };

/* Changes are grouped by their kind of entity, except those of change_is_minor(). */
enum { MINOR = KMETA_ENTITY_KINDS, GROUPS };

enum diff_of { OF_MARK, OF_NEWEST_SNAPSHOT, OF_SNAPSHOTS, OF_INPUTS };

struct diff_state {
	enum diff_of of;
	struct moment sides[2];
	struct outline outline;
	struct content made; /* changes, in lines whose "from" is their kind; built by the task */
	int64_t from, to, changes; /* the task finds the end offsets too */
	bool toggled[GROUPS];
	int64_t counts[GROUPS][WHATS];
	struct diff_search search;
	int64_t searched[GROUPS]; /* how many changes of each kind were searched */
	struct kmeta_buffer aim;  /* the key of the line to go to */
};

static struct diff_state *diff_of(const struct screen *s)
{
	return s->states[VIEW_DIFF];
}

static void diff_close(struct screen *s)
{
	outline_release(&diff_of(s)->outline);
	content_release(&diff_of(s)->made);
	diff_search_release(&diff_of(s)->search);
	kmeta_buffer_release(&diff_of(s)->aim);
}

/* ---- the task ---- */

static size_t group_of_change(const struct kmeta_change *change)
{
	return change_is_minor(change, NULL) ? (size_t)MINOR : kmeta_change_entity(change)->kind;
}

static const char *name_of_group(size_t kind)
{
	return kind == MINOR ? "partitions, only in epochs or ISR/ELR order"
	                     : choice_word((enum kmeta_entity_kind)kind);
}

static int64_t changes_of_kind(const struct diff_state *diff, size_t kind)
{
	const int64_t *counts = diff->counts[kind];

	return counts[KMETA_ADDED] + counts[KMETA_REMOVED] + counts[KMETA_CHANGED];
}

static bool diff_unfolds(const struct diff_state *diff, size_t kind)
{
	return (kind != MINOR && changes_of_kind(diff, kind) <= UNFOLDED) != diff->toggled[kind];
}

/*
 * Only counts folded changes, since there may be millions. Their lines are made when they are
 * unfolded.
 */
static bool see_difference(void *context, const struct kmeta_change *change)
{
	static const unsigned colors[] = {
		[KMETA_ADDED] = GREEN, [KMETA_REMOVED] = RED, [KMETA_CHANGED] = YELLOW
	};
	const size_t kind = group_of_change(change);
	struct screen *s = context;
	struct content *content = &diff_of(s)->made;
	const size_t before = content->bytes.size;
	size_t size;
	struct outline_line *line;

	diff_of(s)->changes++;
	diff_of(s)->counts[kind][kmeta_change_kind(change)]++;
	if (changes_of_kind(diff_of(s), kind) > UNFOLDED && !diff_of(s)->toggled[kind])
		return !job_should_stop(&s->model->task.job);
	/* The path is the key, and is in the text after the sign. */
	kmeta_entity_path(&content->bytes, kmeta_change_entity(change), s->model->flags);
	size = content->bytes.size - before;
	content->bytes.size = before;
	line = content_begin(content, 1, (struct kmeta_bytes){ 0 });
	if (!line)
		return false;
	line->key = line->text + SIGN;
	line->key_size = (uint32_t)size;
	line->style = colors[kmeta_change_kind(change)];
	line->from = (int64_t)kind;
	kmeta_change_text(&content->bytes, NULL, change, NULL, s->model->flags);
	content_end(content);
	return !job_should_stop(&s->model->task.job);
}

static enum kmeta_status diff_load(struct screen *s, struct moment side, struct kmeta_image **image)
{
	const struct kmeta_reach_options options = { .progress = screen_progress, .context = s };

	return moment_load(s->model, s->model->task.pages, side, image, options,
	                   &s->model->task.why);
}

/*
 * Replaces the state of the state view by one of the two, since a third one would need more memory.
 */
static enum kmeta_status diff_compare(struct screen *s, kmeta_change_seen *seen)
{
	struct diff_state *diff = diff_of(s);
	struct kmeta_image *from = NULL, **to = state_lend(s);
	enum kmeta_status status = diff_load(s, diff->sides[1], to);

	if (status == KMETA_OK)
		status = diff_load(s, diff->sides[0], &from);
	if (status == KMETA_OK) {
		diff->from = kmeta_image_moment(from).end_offset;
		diff->to = kmeta_image_moment(*to).end_offset;
		status = kmeta_diff(from, *to, seen, s, &s->model->task.why);
	}
	kmeta_image_free(from);
	/* The state view would replay this log on top of another input. */
	if (diff->of == OF_INPUTS) {
		kmeta_image_free(*to);
		*to = NULL;
	}
	return status;
}

static void diff_work(struct job *job, void *context)
{
	struct screen *s = context;

	(void)job;
	content_clear(&diff_of(s)->made);
	diff_of(s)->changes = 0;
	memset(diff_of(s)->counts, 0, sizeof(diff_of(s)->counts));
	s->model->task.failed = diff_compare(s, see_difference) != KMETA_OK;
}

/* ---- the tree ---- */

static void put_diff_kind(struct kmeta_buffer *out, size_t kind, const int64_t *counts)
{
	const char *between = " (";

	kmeta_buffer_format(out, "%s", name_of_group(kind));
	for (size_t what = 0; what < WHATS; what++) {
		if (!counts[what])
			continue;
		kmeta_buffer_format(out, "%s%lld %s", between, (long long)counts[what],
		                    kmeta_change_kind_name((enum kmeta_change_kind)what));
		between = ", ";
	}
	kmeta_buffer_format(out, ")");
}

static bool put_kind_of_change(struct screen *s, struct content *content, size_t kind)
{
	const char *name = name_of_group(kind);
	const struct kmeta_bytes key = { (const uint8_t *)name, strlen(name) };
	struct outline_line *line = content_begin(content, 0, key);

	if (!line)
		return false;
	line->foldable = true;
	line->open = diff_unfolds(diff_of(s), kind);
	line->from = (int64_t)kind;
	line->style = STYLE_BOLD;
	put_diff_kind(&content->bytes, kind, diff_of(s)->counts[kind]);
	content_end(content);
	return content->lines[content->count - 1].open;
}

/* Lists the changes by kind, each kind below a line with their number. */
static void list_changes(struct screen *s)
{
	struct content *made = &diff_of(s)->made;
	struct content content = { .bytes = made->bytes };

	made->bytes = (struct kmeta_buffer){ 0 };
	for (size_t kind = 0; kind < GROUPS; kind++) {
		if (!changes_of_kind(diff_of(s), kind) || !put_kind_of_change(s, &content, kind))
			continue;
		for (size_t i = 0; i < made->count; i++)
			if (made->lines[i].from == (int64_t)kind &&
			    !content_add(&content, &made->lines[i]))
				break;
	}
	content_release(made);
	outline_take(&diff_of(s)->outline, &content);
}

/*
 * Goes to the line that a search has found. Returns false if there was no search: otherwise the
 * search itself has shown a message.
 */
static bool diff_take_aim(struct diff_state *diff)
{
	const bool aims = diff->aim.size > 0;

	if (aims)
		diff->outline.to_match = outline_go(&diff->outline, kmeta_buffer_bytes(&diff->aim));
	diff->aim.size = 0;
	return aims;
}

static void diff_done(void *context)
{
	struct screen *s = context;
	struct content content = { 0 };
	struct outline_line *head;

	if (!s->model->task.failed && diff_of(s)->changes) {
		list_changes(s);
		if (diff_take_aim(diff_of(s)))
			return;
		model_say(s->model, "%lld differences between @%lld and @%lld",
		          (long long)diff_of(s)->changes, (long long)diff_of(s)->from,
		          (long long)diff_of(s)->to);
		return;
	}
	content_clear(&diff_of(s)->made);
	if (s->model->task.failed)
		head = content_line(&content, 0, "", "they cannot be compared: %s",
		                    s->model->task.why.message);
	else
		head = content_line(&content, 0, "", "no differences between @%lld and @%lld",
		                    (long long)diff_of(s)->from, (long long)diff_of(s)->to);
	if (head && s->model->task.failed)
		head->style = STYLE_BOLD | (unsigned)RED;
	outline_take(&diff_of(s)->outline, &content);
}

static void diff_explain(struct screen *s, const char *text)
{
	struct content content = { 0 };

	content_text(&content, (struct kmeta_bytes){ (const uint8_t *)text, strlen(text) });
	outline_take(&diff_of(s)->outline, &content);
}

static void diff_start(struct screen *s)
{
	task_begin(s->model, "comparing", diff_work, diff_done, s);
}

/* Finds what the cursor is compared with. False: nothing, and the view says why. */
static bool find_other_side(struct screen *s, struct moment *side)
{
	const struct model *m = s->model;
	struct diff_state *diff = diff_of(s);
	struct kmeta_finding ignored; /* the log itself says if its directory cannot be read */
	char *path = NULL;
	int64_t end;

	diff->of = OF_MARK;
	if (m->marks.last >= 0 && !m->is_checkpoint) {
		*side = moment_of_offset(m->marks.at[m->marks.last].end_offset);
	} else if (model_compares_states(m)) {
		diff->of = OF_INPUTS;
		/* A shell lists snapshots from the oldest to the newest. */
		*side = (struct moment){ m->others[m->others_count - 1].path,
			                 m->others[m->others_count - 1].point };
	} else if (m->is_checkpoint) {
		diff_explain(s,
		             "A snapshot has only one state: kmeta browse OLD NEW compares two.");
		return false;
	} else if (kmeta_newest_checkpoint(m->index->address, INT64_MAX, &path, &end, &ignored) ==
	           KMETA_OK) {
		diff->of = OF_NEWEST_SNAPSHOT;
		*side = moment_of_snapshot(m, end);
		free(path);
	} else {
		diff_explain(
			s, "There is no mark and no snapshot: mark a place in the log with m and a "
			   "letter,\n"
			   "and go to another one to see the changes between them here.");
		return false;
	}
	return side->point.value >= 0;
}

static void compare_with_cursor(struct screen *s)
{
	const struct moment here = moment_of_cursor(s->model);
	struct diff_state *diff = diff_of(s);
	struct moment other;
	bool is_later;

	task_stop(s->model);
	diff->aim.size = 0;
	diff->changes = 0;
	if (!find_other_side(s, &other) || !s->model->cursor.there || here.point.value < 0)
		return;
	is_later = diff->of == OF_INPUTS || other.point.value > here.point.value;
	diff->sides[is_later] = other;
	diff->sides[!is_later] = here;
	diff_start(s);
}

static void diff_follow(struct screen *s)
{
	if (diff_of(s)->of != OF_SNAPSHOTS)
		compare_with_cursor(s);
}

static void diff_begin(struct screen *s)
{
	struct diff_state *diff = diff_of(s);

	if (!s->wish.to) {
		compare_with_cursor(s);
		return;
	}
	diff->of = OF_SNAPSHOTS;
	diff->sides[0] = moment_of_snapshot(s->model, s->wish.from);
	diff->sides[1] = moment_of_snapshot(s->model, s->wish.to);
	diff_start(s);
}

static void diff_keep(struct screen *s, struct wish *wish)
{
	if (diff_of(s)->of != OF_SNAPSHOTS)
		return;
	wish->from = diff_of(s)->sides[0].point.value;
	wish->to = diff_of(s)->sides[1].point.value;
}

static void diff_name(const struct screen *s, struct kmeta_buffer *out)
{
	const struct diff_state *diff = diff_of(s);

	if (diff->of == OF_INPUTS)
		kmeta_buffer_format(out, "changes from the first input to the %s",
		                    s->model->others_count > 1 ? "last" : "second");
	else if (diff->of == OF_SNAPSHOTS)
		kmeta_buffer_format(out, "changes between two snapshots");
	else
		kmeta_buffer_format(out, "changes between the %s and the cursor",
		                    diff->of == OF_MARK ? "mark" : "newest snapshot");
}

/* Folds a kind, or opens the entity of a change in the state. */
static void diff_open(struct screen *s)
{
	struct outline *o = &diff_of(s)->outline;
	const struct outline_line *line = outline_at(o);
	struct kmeta_bytes key;

	if (!line || !line->key_size || job_is_running(&s->model->task.job))
		return;
	key = content_key_of(&o->content, line);
	if (line->foldable) {
		diff_of(s)->toggled[line->from] = !diff_of(s)->toggled[line->from];
		if (line->open)
			outline_fold(o);
		else
			diff_start(s);
		return;
	}
	way_push(s);
	wish_release(&s->wish);
	s->wish.path = strndup((const char *)key.data, key.size);
	s->wish.unfolded = true;
	s->wanted = VIEW_STATE;
}

/* ---- searching ---- */

static bool search_change(void *context, const struct kmeta_change *change)
{
	const size_t kind = group_of_change(change);
	struct screen *s = context;
	struct diff_state *diff = diff_of(s);
	struct kmeta_buffer path = { 0 }, text = { 0 };

	kmeta_entity_path(&path, kmeta_change_entity(change), s->model->flags);
	kmeta_change_text(&text, NULL, change, NULL, s->model->flags);
	diff_search_line(&diff->search,
	                 (struct diff_place){ (int64_t)kind, ++diff->searched[kind] },
	                 kmeta_buffer_bytes(&path), kmeta_buffer_bytes(&text));
	kmeta_buffer_release(&path);
	kmeta_buffer_release(&text);
	return !job_should_stop(&s->model->task.job);
}

static void search_kinds(struct diff_state *diff)
{
	struct kmeta_buffer text = { 0 };

	for (size_t kind = 0; kind < GROUPS; kind++) {
		const char *name = name_of_group(kind);

		text.size = 0;
		put_diff_kind(&text, kind, diff->counts[kind]);
		if (diff->searched[kind])
			diff_search_line(
				&diff->search, (struct diff_place){ (int64_t)kind, 0 },
				(struct kmeta_bytes){ (const uint8_t *)name, strlen(name) },
				kmeta_buffer_bytes(&text));
	}
	kmeta_buffer_release(&text);
}

static void diff_search_work(struct job *job, void *context)
{
	struct screen *s = context;

	(void)job;
	memset(diff_of(s)->searched, 0, sizeof(diff_of(s)->searched));
	s->model->task.failed = diff_compare(s, search_change) != KMETA_OK;
	search_kinds(diff_of(s));
}

static void go_to_match(struct screen *s, const struct diff_match *match)
{
	struct diff_state *diff = diff_of(s);
	const struct kmeta_bytes key = kmeta_buffer_bytes(&match->key);

	if (!match->place.number || diff_unfolds(diff, (size_t)match->place.kind)) {
		diff->outline.to_match = outline_go(&diff->outline, key);
		return;
	}
	diff->toggled[match->place.kind] = !diff->toggled[match->place.kind];
	diff->aim.size = 0;
	kmeta_buffer_add(&diff->aim, key.data, key.size);
	diff_start(s);
}

static void diff_search_done(void *context)
{
	struct screen *s = context;
	const struct diff_match *match;
	bool wrapped;

	if (s->model->task.failed) {
		model_complain(s->model, "they cannot be compared: %s", s->model->task.why.message);
		return;
	}
	match = diff_search_found(&diff_of(s)->search, &wrapped);
	search_say(s->model, diff_of(s)->search.pattern, match != NULL, wrapped);
	if (match)
		go_to_match(s, match);
}

/* Folded changes have no lines, so compare again to search them. */
static void diff_search(struct screen *s, bool backwards)
{
	const struct pattern *pattern = s->model->search.pattern;
	struct outline *o = &diff_of(s)->outline;

	if (!diff_of(s)->changes)
		search_say(s->model, pattern, outline_search(o, pattern, backwards), false);
	else if (diff_search_in_sight(o, pattern, backwards))
		search_say(s->model, pattern, true, false);
	else if (diff_search_begin(&diff_of(s)->search, o, pattern_text(pattern), backwards))
		task_begin(s->model, "searching", diff_search_work, diff_search_done, s);
	else
		model_complain(s->model, "out of memory");
}

/* ---- the view ---- */

static void diff_draw(struct screen *s, struct area area)
{
	outline_draw(&diff_of(s)->outline, &s->grid, area, s->focus == FOCUS_VIEW,
	             s->model->search.pattern);
}

static struct outline *diff_outline(struct screen *s)
{
	return &diff_of(s)->outline;
}

static const struct binding diff_keys[] = {
	{ '\n', "Enter", "fold or unfold a kind; from a change, to the entity in the state",
	  diff_open, "open" },
};

const struct view diff_view = {
	.title = "changes",
	.hint = "Enter fold, open  Tab to the log, to move its cursor  / search  q close",
	.state_size = sizeof(struct diff_state),
	.bindings = { diff_keys, sizeof(diff_keys) / sizeof(diff_keys[0]) },
	.is_beside = true,
	.open = diff_begin,
	.keep = diff_keep,
	.name = diff_name,
	.follow = diff_follow,
	.draw = diff_draw,
	.search = diff_search,
	.outline = diff_outline,
	.close = diff_close,
};
