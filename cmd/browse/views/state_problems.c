/* SPDX-License-Identifier: Apache-2.0 */
/* state_problems.c: the problems of a state, as a branch of its tree. */
#include <string.h>

#include "../../common/output/cause.h"
#include "cluster/problems/of_input.h"
#include "core/base/buffer.h"
#include "tree.h"

#define GROUP "problems"

/* A state with more partitions is checked only when the user unfolds the branch. */
enum { MANY_PARTITIONS = 100000 };

/* The same for its past, which each step would replay. This counts records and partitions. */
enum { LONG_PAST = 10000 };

/* By severity. */
static const struct {
	unsigned color;
	const char *one, *many;
} severities[] = {
	[KMETA_NOTE] = { 0, "note", "notes" },
	[KMETA_WARNING] = { (unsigned)YELLOW, "warning", "warnings" },
	[KMETA_ERROR] = { (unsigned)RED, "error", "errors" },
};

/* The problems of a tree, one after another. */
struct walk {
	struct tree *t;
	const size_t *counts;
	struct kmeta_buffer key; /* of a line */
	int code;                /* of the last line; -1: none */
	bool open;               /* that line is unfolded */
};

const char *state_problem_path(const char *key)
{
	static const char group[] = GROUP "/";
	const char *path = strncmp(key, group, sizeof(group) - 1)
	                           ? NULL
	                           : strchr(key + sizeof(group) - 1, '/');

	return path ? path + 1 : NULL;
}

/* Users who search for a name want the entity itself, so folded problems are not searched. */
static bool is_unfolded(const struct tree *t, struct kmeta_bytes key)
{
	return key_set_has(&t->view->outline.toggled, key);
}

static void put_code(struct walk *w, const struct kmeta_problem *problem)
{
	const enum kmeta_problem_code code = problem->code;
	struct tree *t = w->t;
	const char *name = kmeta_problem_name(code);

	w->code = (int)code;
	w->key.size = 0;
	kmeta_buffer_format(&w->key, GROUP "/%s", name);
	w->open = is_unfolded(t, kmeta_buffer_bytes(&w->key));
	tree_branch(t, 1, kmeta_buffer_bytes(&w->key), name, strlen(name), true);
	tree_color(t, severities[problem_severity(problem)].color);
	kmeta_buffer_format(&t->content->bytes, " (%zu)  %s", w->counts[code],
	                    kmeta_problem_meaning(code));
	tree_end_line(t);
}

static bool put_problem_line(void *context, const struct kmeta_problem *problem)
{
	struct walk *w = context;
	const char *path = problem->path[0] ? problem->path : "cluster";

	if (w->code != (int)problem->code)
		put_code(w, problem);
	if (w->open) {
		w->key.size = 0;
		kmeta_buffer_format(&w->key, GROUP "/%s/%s", kmeta_problem_name(problem->code),
		                    problem->path);
		tree_branch(w->t, 2, kmeta_buffer_bytes(&w->key), path, strlen(path), false);
		kmeta_buffer_format(&w->t->content->bytes, "  %s", problem->message);
		tree_end_line(w->t);
	}
	return !tree_is_enough(w->t);
}

static bool any_open(const struct tree *t)
{
	struct kmeta_buffer key = { 0 };
	bool open = false;

	for (int code = 0; code < KMETA_PROBLEM_COUNT && !open; code++) {
		key.size = 0;
		kmeta_buffer_format(&key, GROUP "/%s",
		                    kmeta_problem_name((enum kmeta_problem_code)code));
		open = is_unfolded(t, kmeta_buffer_bytes(&key));
	}
	kmeta_buffer_release(&key);
	return open;
}

static void put_failure(struct tree *t, const struct kmeta_finding *why)
{
	content_line(t->content, 0, "", "cannot list the problems: %s", why->message);
	tree_end_line(t);
}

static bool defers_past(const struct tree *t)
{
	const int64_t partitions = (int64_t)kmeta_image_count(t->image, KMETA_PARTITION);

	return !t->view->recalled && !t->model->is_checkpoint && !is_unfolded(t, bytes_of(GROUP)) &&
	       kmeta_image_moment(t->image).end_offset > LONG_PAST - partitions;
}

/* Keeps the state with its past, so that it is replayed only once. */
static enum kmeta_status find_tree_problems(struct tree *t,
                                            const struct kmeta_problem_options *options,
                                            struct kmeta_finding *why)
{
	struct state_state *view = t->view;
	const struct problems_input input = { .path = t->model->index->address,
		                              .dialect = t->model->dialect,
		                              .files = t->model->files,
		                              .progress = job_goes_on,
		                              .context = t->job,
		                              .state = view->recalled ? view->recalled : t->image,
		                              .replayed = &view->recalled };

	return defers_past(t) ? kmeta_problems(t->image, options, NULL, why)
	                      : problems_of_input(&input, options, why);
}

/* Adds a line for each code with the number of its problems, and the problems of unfolded codes. */
static void put_problems(struct tree *t, const size_t *counts)
{
	struct walk walk = { .t = t, .counts = counts, .code = -1 };
	size_t again[KMETA_PROBLEM_COUNT];
	const struct kmeta_problem_options options = { .size = sizeof(options),
		                                       .most = any_open(t) ? 0 : 1,
		                                       .seen = put_problem_line,
		                                       .context = &walk,
		                                       .all_counts = again,
		                                       .all_counts_length = KMETA_PROBLEM_COUNT };
	struct kmeta_finding why;

	if (find_tree_problems(t, &options, &why) != KMETA_OK)
		put_failure(t, &why);
	kmeta_buffer_release(&walk.key);
}

static void put_cause_lines(struct tree *t, const struct kmeta_causes *causes)
{
	const struct kmeta_problem_cause *cause;
	struct kmeta_buffer key = { 0 };

	for (size_t n = 0; (cause = kmeta_causes_at(causes, n)) && cause->severity > KMETA_NOTE;
	     n++) {
		if (!(cause = cause_in_text(cause)))
			continue;
		key.size = 0;
		kmeta_buffer_format(&key, GROUP "/cause %zu/", n);
		tree_branch(t, 1, kmeta_buffer_bytes(&key), "cause", strlen("cause"), false);
		tree_color(t, severities[cause->severity].color);
		kmeta_buffer_format(&t->content->bytes, ": ");
		cause_put(&t->content->bytes, cause, t->flags);
		if (*cause->next)
			kmeta_buffer_format(&t->content->bytes, "; next: %s", cause->next);
		content_wrap(t->content);
		tree_end_line(t);
	}
	kmeta_buffer_release(&key);
}

static size_t count_of(const size_t *counts, const struct kmeta_causes *causes,
                       enum kmeta_severity severity)
{
	size_t count = 0;

	for (int code = 0; code < KMETA_PROBLEM_COUNT; code++)
		count += causes->severities[code] == severity ? counts[code] : 0;
	return count;
}

/* "problems: 2 errors, 1 note" */
static void put_sum(struct tree *t, const size_t *counts, const struct kmeta_causes *causes)
{
	const char *between = defers_past(t) ? ": at least " : ": ";
	unsigned color = 0;

	tree_branch(t, 0, bytes_of(GROUP), GROUP, sizeof(GROUP) - 1, true);
	for (int i = KMETA_ERROR; i >= KMETA_NOTE; i--) {
		const size_t count = count_of(counts, causes, (enum kmeta_severity)i);

		if (!count)
			continue;
		kmeta_buffer_format(&t->content->bytes, "%s%zu %s", between, count,
		                    count == 1 ? severities[i].one : severities[i].many);
		between = ", ";
		color = color ? color : severities[i].color;
	}
	tree_color(t, color);
	tree_end_line(t);
}

static void put_bare_sum(struct tree *t, const char *text)
{
	tree_branch(t, 0, bytes_of(GROUP), GROUP, sizeof(GROUP) - 1, true);
	buffer_text(&t->content->bytes, text);
	tree_end_line(t);
}

void tree_problems(struct tree *t)
{
	size_t counts[KMETA_PROBLEM_COUNT];
	struct kmeta_causes *causes = NULL;
	const struct kmeta_problem_options options = { .size = sizeof(options),
		                                       .causes = &causes,
		                                       .all_counts = counts,
		                                       .all_counts_length = KMETA_PROBLEM_COUNT };
	struct kmeta_finding why;
	size_t all = 0;

	if (t->view->recalled_number != t->view->number)
		image_discard(&t->view->recalled);
	t->view->recalled_number = t->view->number;
	if (kmeta_image_count(t->image, KMETA_PARTITION) > MANY_PARTITIONS &&
	    !is_unfolded(t, bytes_of(GROUP))) {
		put_bare_sum(t, ": press Enter to check");
		return;
	}
	if (find_tree_problems(t, &options, &why) == KMETA_FAILED) {
		put_failure(t, &why);
		kmeta_causes_free(causes);
		return;
	}
	for (int code = 0; code < KMETA_PROBLEM_COUNT; code++)
		all += counts[code];
	if (all)
		put_sum(t, counts, causes);
	else if (defers_past(t))
		put_bare_sum(t, ": none in this state; press Enter to check its history");
	else if (is_unfolded(t, bytes_of(GROUP)))
		put_bare_sum(t, ": none");
	if (all && is_unfolded(t, bytes_of(GROUP)) && !tree_is_enough(t)) {
		put_cause_lines(t, causes);
		put_problems(t, counts);
	}
	kmeta_causes_free(causes);
}
