/* SPDX-License-Identifier: Apache-2.0 */
/* diff_view.c: the changes between two states. */
#include <stdlib.h>
#include <string.h>

#include "cluster/alter/alter.h"
#include "cluster/changes/diff.h"
#include "cluster/changes/difference.h"
#include "cluster/changes/summary.h"
#include "cluster/state/partial.h"
#include "core/base/buffer.h"
#include "core/base/port.h"
#include "core/log/logdir.h"
#include "core/print/names.h"
#include "state.h"
#include "way.h"

enum diff_of { OF_MARK, OF_NEWEST_SNAPSHOT, OF_SNAPSHOTS, OF_INPUTS };

struct diff_state {
	enum diff_of of;
	struct moment sides[2];
	int64_t newest_snapshot; /* its end offset, when the sides were chosen */
	uint64_t others_hash;    /* at that time */
	struct outline outline;
	struct content
		made; /* built by the task; "size" is 1 if a line's details match the search */
	struct kmeta_buffer title; /* how many changes there are, and between what */
	struct kmeta_buffer text;  /* scratch for the task */
	struct pattern *pattern;   /* the task's copy of the last search, or NULL */
	enum {
		SEARCH_IDLE,
		SEARCH_FORWARD,
		SEARCH_BACKWARD
	} pending;          /* to continue after the task */
	bool expands_above; /* the search is expanding a line above the cursor */
	bool has_matches;   /* the lines are marked for this pattern */
	size_t changes;
};

static struct diff_state *diff_of(const struct screen *s)
{
	return s->states[VIEW_DIFF];
}

static void diff_close(struct screen *s)
{
	content_release(&diff_of(s)->made);
	kmeta_buffer_release(&diff_of(s)->title);
	kmeta_buffer_release(&diff_of(s)->text);
	pattern_free(diff_of(s)->pattern);
}

/* ---- the task ---- */

/* There may be millions of changes, so only those of expanded lines are kept. */
static bool wants_diff_details(void *context, struct summary_entry *entry,
                               const struct kmeta_change *change)
{
	const struct screen *s = context;
	struct diff_state *diff = diff_of(s);

	if (diff->pattern && !entry->is_marked) {
		diff->text.size = 0;
		kmeta_change_text(&diff->text, NULL, change, NULL, s->model->flags);
		entry->is_marked = pattern_matches(diff->pattern, kmeta_buffer_bytes(&diff->text));
	}
	return key_set_has(&diff->outline.toggled, bytes_of(entry->key));
}

static bool see_difference(void *context, const struct kmeta_change *change)
{
	struct summary *summary = context;
	const struct screen *s = summary->context;

	if (!kmeta_change_shows(change, NULL))
		return true;
	diff_of(s)->changes++;
	return summary_add(summary, change) && !job_should_stop(&s->model->task.job);
}

static void end_diff_line(struct content *content, struct outline_line *line)
{
	const int sign = content->bytes.size > line->text ? content->bytes.at[line->text] : 0;

	line->style = sign == '+'                  ? GREEN
	              : sign == '~'                ? YELLOW
	              : sign == '-' || sign == '!' ? RED
	                                           : 0;
	content_end(content);
}

/* Ends the line of an entry, and lists its details below it. */
static void list_entry_details(struct content *content, struct outline_line *line,
                               const struct summary_entry *entry)
{
	const int depth = line->depth + 1;

	line->foldable = true;
	line->open |= entry->details.count > 0;
	line->size |= entry->is_marked;
	end_diff_line(content, line);
	for (const struct summary_item *c = entry->details.first;
	     c && (line = content_begin(content, depth, bytes_of(c->data))); c = c->next) {
		buffer_text(&content->bytes, c->text);
		end_diff_line(content, line);
		content_cut(content, line, c->value_at, SHOWN_OF_VALUE);
	}
}

static void list_group_members(struct content *content, const struct summary_entry *group)
{
	for (const struct summary_item *m = group->members.first; m; m = m->next) {
		const bool has_details = m->entry->group == group;
		struct outline_line *line =
			content_begin(content, 2, bytes_of(has_details ? m->entry->key : ""));

		if (!line)
			return;
		buffer_text(&content->bytes, m->text);
		if (has_details)
			list_entry_details(content, line, m->entry);
		else
			content_end(content);
	}
}

static void list_summary_entry(struct diff_state *diff, const struct summary *summary, size_t index)
{
	const struct summary_entry *entry = summary->entries[index];
	const char *heading = summary_heading(summary, index);
	const bool is_open = key_set_has(&diff->outline.toggled, bytes_of(entry->key));
	struct content *content = &diff->made;
	struct outline_line *line;

	if (heading && (line = content_line(content, 0, "", "%s",
	                                    entry->sign == SIGN_COUNTED ? "other" : heading)))
		line->style = STYLE_BOLD;
	line = content_begin(content, 1, bytes_of(entry->key));
	if (!line)
		return;
	line->open = is_open;
	for (const struct summary_item *m = entry->members.first; m; m = m->next)
		line->size |= m->entry->group == entry && m->entry->is_marked;
	summary_entry_text(&content->bytes, summary, entry);
	list_entry_details(content, line, entry);
	if (is_open)
		list_group_members(content, entry);
}

/* A renamed snapshot has no offset, so its file name stands for it. */
static void put_diff_title(struct screen *s, const struct summary *summary)
{
	struct diff_state *diff = diff_of(s);
	/* Neither state has an entity that is removed before any other record names it. */
	const struct count changes = { (int64_t)diff->changes,
		                       partial_lacks_base(summary->images[0]) ||
		                               partial_lacks_base(summary->images[1]) };

	if (changes.least)
		count_put(&diff->title, changes, "difference", "differences");
	else
		buffer_text(&diff->title,
		            changes.may_be_more ? "no known differences" : "no differences");
	for (size_t i = 0; i < 2; i++) {
		const long long offset = kmeta_image_moment(summary->images[i]).end_offset;

		buffer_text(&diff->title, i ? " and " : " between ");
		if (offset || diff->of != OF_INPUTS)
			buffer_format(&diff->title, "@%lld", offset);
		else
			buffer_text(&diff->title,
			            port_basename(diff->sides[i].path ? diff->sides[i].path
			                                              : s->model->address));
	}
	for (enum summary_sign sign = SIGN_ADDED; sign <= SIGN_REMOVED; sign++)
		if (summary->with_sign[sign])
			buffer_format(&diff->title, "; %zu %s", summary->with_sign[sign],
			              sign == SIGN_ADDED ? "added" : "removed");
}

static enum kmeta_status list_changes(struct screen *s, const struct kmeta_image *from,
                                      const struct kmeta_image *to)
{
	struct summary summary = { .images = { from, to },
		                   .flags = s->model->flags,
		                   .may_delete = alter_may_delete,
		                   .wants_details = wants_diff_details,
		                   .context = s };
	enum kmeta_status status =
		diff_states(from, to, see_difference, &summary, &s->model->task.why);

	if (status == KMETA_OK)
		status = summary_finish(&summary, &s->model->task.why);
	for (size_t i = 0; status == KMETA_OK && i < summary.count; i++)
		list_summary_entry(diff_of(s), &summary, i);
	put_diff_title(s, &summary);
	summary_release(&summary);
	return status;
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
static enum kmeta_status diff_compare(struct screen *s)
{
	struct diff_state *diff = diff_of(s);
	struct kmeta_image *from = NULL, **to = state_lend(s);
	enum kmeta_status status = diff_load(s, diff->sides[1], to);

	if (status == KMETA_OK)
		status = diff_load(s, diff->sides[0], &from);
	if (status == KMETA_OK)
		status = list_changes(s, from, *to);
	kmeta_image_free(from);
	/* The state view would replay this log on top of another input. */
	if (diff->of == OF_INPUTS)
		image_discard(to);
	return status;
}

static void diff_work(struct job *job, void *context)
{
	struct screen *s = context;

	(void)job;
	content_clear(&diff_of(s)->made);
	diff_of(s)->changes = 0;
	diff_of(s)->title.size = 0;
	s->model->task.failed = diff_compare(s) != KMETA_OK;
}

/* ---- searching ---- */

static void diff_start(struct screen *s);

static void toggle_diff_line(struct screen *s)
{
	struct outline *o = &diff_of(s)->outline;

	if (!key_set_toggle(&o->toggled, outline_key(o)))
		model_complain(s->model, "out of memory");
	else if (outline_at(o)->open)
		outline_fold(o);
	else
		diff_start(s);
}

/* Goes to the next match from the cursor. A line whose details match is expanded first. */
static void continue_diff_search(struct screen *s)
{
	struct diff_state *diff = diff_of(s);
	struct outline *o = &diff->outline;
	const bool backwards = diff->pending == SEARCH_BACKWARD;
	const size_t count = o->content.count;
	size_t at = o->cursor;
	bool found = false, wrapped = false;

	for (size_t i = 0; i < count && !found; i++) {
		const size_t next = (backwards ? at + count - 1 : at + 1) % count;
		const struct outline_line *passed = &o->content.lines[backwards ? next : at];

		if (passed->size && !passed->open &&
		    !key_set_has(&o->toggled, content_key_of(&o->content, passed)) &&
		    key_set_toggle(&o->toggled, content_key_of(&o->content, passed))) {
			diff->expands_above = passed < outline_at(o);
			diff_start(s);
			return;
		}
		wrapped |= backwards ? next >= at : next <= at;
		at = next;
		found = pattern_matches(diff->pattern,
		                        content_text_of(&o->content, &o->content.lines[at]));
	}
	o->cursor = at;
	o->to_match = found;
	diff->pending = SEARCH_IDLE;
	search_say(s->model, diff->pattern, found, wrapped);
}

/* Folded changes have no lines, so a new pattern needs another comparison. */
static void diff_search(struct screen *s, bool backwards)
{
	const char *text = pattern_text(s->model->search.pattern);
	struct diff_state *diff = diff_of(s);
	char why[64];

	task_stop(s->model);
	if (!diff->pattern || strcmp(text, pattern_text(diff->pattern)) != 0) {
		pattern_free(diff->pattern);
		diff->pattern = pattern_new(text, why, sizeof(why));
		diff->has_matches = false;
	}
	if (!diff->pattern) {
		model_complain(s->model, "%s", why);
		return;
	}
	diff->pending = backwards ? SEARCH_BACKWARD : SEARCH_FORWARD;
	diff->expands_above = false;
	if (diff->has_matches || !diff->changes)
		continue_diff_search(s);
	else
		diff_start(s);
}

/* ---- choosing the states ---- */

static void diff_done(void *context)
{
	struct screen *s = context;
	struct diff_state *diff = diff_of(s);
	struct outline *o = &diff->outline;
	/* Keys are not unique, so a search keeps its place by position. */
	const size_t place =
		o->cursor + (diff->expands_above ? diff->made.count - o->content.count : 0);

	if (s->model->task.failed) {
		content_line(&diff->made, 0, "", "cannot compare: %s", s->model->task.why.message);
		content_style(&diff->made, STYLE_BOLD | (unsigned)RED);
	} else if (!diff->changes) {
		content_line(&diff->made, 0, "", "%.*s", (int)diff->title.size, diff->title.at);
	} else if (!diff->pending) {
		model_say(s->model, "%.*s", (int)diff->title.size, diff->title.at);
	}
	o->has_names = o->has_signs = diff->has_matches = true;
	outline_take(o, &diff->made);
	if (diff->pending && place < o->content.count) {
		o->cursor = place;
		continue_diff_search(s);
	}
}

static void diff_explain(struct screen *s, const char *text)
{
	struct content content = { 0 };

	content_text(&content, bytes_of(text));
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

	diff->newest_snapshot = moment_newest_snapshot(m);
	diff->others_hash = m->others_hash;
	diff->of = OF_MARK;
	if (m->marks.last >= 0 && !m->is_checkpoint) {
		*side = moment_of_offset(m->marks.at[m->marks.last].spot.end_offset);
	} else if (model_compares_states(m)) {
		diff->of = OF_INPUTS;
		/* A shell lists snapshots from the oldest to the newest. */
		*side = (struct moment){ m->others[m->others_count - 1].path,
			                 m->others[m->others_count - 1].point };
	} else if (m->is_checkpoint) {
		diff_explain(s,
		             "A snapshot contains only one state. To compare two, run kmeta browse "
		             "OLD NEW");
		return false;
	} else if (diff->newest_snapshot >= 0) {
		diff->of = OF_NEWEST_SNAPSHOT;
		*side = moment_of_snapshot(m, diff->newest_snapshot);
	} else {
		diff_explain(s, "No mark or snapshot to compare with. In the log, press m and a "
		                "letter to set a mark,\n"
		                "then move the cursor to see what changed since.");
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
	diff->pending = SEARCH_IDLE;
	diff->changes = 0;
	if (!find_other_side(s, &other) || !moment_exists(s->model) || here.point.value < 0)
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

/* The other side may change while the cursor stays. */
static bool diff_is_old(const struct screen *s)
{
	const struct diff_state *diff = diff_of(s);

	if (diff->of == OF_INPUTS)
		return diff->others_hash != s->model->others_hash;
	return diff->of != OF_SNAPSHOTS && s->model->marks.last < 0 &&
	       diff->newest_snapshot != moment_newest_snapshot(s->model);
}

static void diff_begin(struct screen *s)
{
	struct diff_state *diff = diff_of(s);

	if (!s->wish.to) {
		compare_with_cursor(s);
		return;
	}
	diff->of = OF_SNAPSHOTS;
	diff->pending = SEARCH_IDLE;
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

/* The name of a snapshot is too long for a title, and its offset says the same. */
static void put_compared_inputs(const struct model *m, struct kmeta_buffer *out)
{
	const struct other *last = &m->others[m->others_count - 1];
	int64_t first_end, last_end;
	int32_t epoch;

	if (logdir_checkpoint_name(m->address, &first_end, &epoch) &&
	    logdir_checkpoint_name(last->path, &last_end, &epoch) && first_end != last_end)
		kmeta_buffer_format(out, "snapshot @%lld to @%lld", (long long)first_end,
		                    (long long)last_end);
	else
		kmeta_buffer_format(out, "%s to %s", path_for_people(m->address),
		                    path_for_people(last->address));
}

static void diff_name(const struct screen *s, struct kmeta_buffer *out)
{
	const struct diff_state *diff = diff_of(s);

	if (diff->of == OF_INPUTS) {
		kmeta_buffer_format(out, "changes from ");
		put_compared_inputs(s->model, out);
	} else if (diff->of == OF_SNAPSHOTS) {
		kmeta_buffer_format(out, "changes from snapshot @%lld to @%lld",
		                    (long long)diff->sides[0].point.value,
		                    (long long)diff->sides[1].point.value);
	} else {
		kmeta_buffer_format(out, "changes between the %s and the cursor",
		                    diff->of == OF_MARK ? "mark" : "newest snapshot");
	}
}

/* Expands or folds a line, or opens the entity of a change in the state. */
static void diff_open(struct screen *s)
{
	struct outline *o = &diff_of(s)->outline;
	const struct kmeta_bytes key = outline_key(o);

	if (!key.size || job_is_running(&s->model->task.job))
		return;
	if (outline_at(o)->foldable) {
		diff_of(s)->pending = SEARCH_IDLE;
		toggle_diff_line(s);
		return;
	}
	/* The state has neither an old value nor a removed one, so the first Enter shows them here. */
	if (!outline_uncut(o))
		way_open_path(s, VIEW_STATE, strndup((const char *)key.data, key.size));
}

/* ---- the view ---- */

static const struct binding diff_keys[] = {
	{ '\n', "Enter", "fold or unfold, or open the changed entity in the state view", diff_open,
	  0, "open" },
};

const struct view diff_view = {
	.title = "changes",
	.hint = "Enter details  Tab switch to the log  / search  q close",
	STATE_WITH_OUTLINE(struct diff_state),
	.bindings = { diff_keys, sizeof(diff_keys) / sizeof(diff_keys[0]) },
	.is_beside = true,
	.open = diff_begin,
	.keep = diff_keep,
	.name = diff_name,
	.follow = diff_follow,
	.is_old = diff_is_old,
	.renew = compare_with_cursor,
	.draw = screen_draw_outline,
	.search = diff_search,
	.close = diff_close,
};
