/* SPDX-License-Identifier: Apache-2.0 */
/* findings_view.c: the verdict and the findings of kmeta-verify, each of which leads to its place. */
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/path.h"
#include "core/log/logdir.h"
#include "way.h"

struct findings_state {
	struct outline outline; /* "from" is the number of a finding, or -1 */
	int64_t listed;         /* when the listed judgement ended */
};

static struct findings_state *findings_of(const struct screen *s)
{
	return s->states[VIEW_FINDINGS];
}

/* ---- the list ---- */

static void put_finding(const struct model *m, struct content *content,
                        const struct kmeta_finding *finding)
{
	const enum kmeta_severity severity = kmeta_code_severity(finding->code);
	struct kmeta_buffer *out = &content->bytes;

	kmeta_buffer_format(out, "%-7s  %s  ", kmeta_severity_name(severity),
	                    kmeta_code_name(finding->code));
	if (finding->offset >= 0)
		kmeta_buffer_format(out, "offset %lld: ", (long long)finding->offset);
	kmeta_buffer_format(out, "%s", finding->message);
	if (finding->file && (judge_input_of(m, finding->file) || !path_is_read_once(m->address)))
		kmeta_buffer_format(out, "  in %s", path_for_people(finding->file));
	if (finding->position >= 0)
		kmeta_buffer_format(out, " at byte %lld", (long long)finding->position);
}

static void list_severity(const struct model *m, struct content *content,
                          enum kmeta_severity severity)
{
	const struct findings *findings = &m->judge.known->findings;

	for (size_t i = 0; i < findings->count; i++) {
		struct outline_line *line;

		if (kmeta_code_severity(findings->at[i].code) != severity)
			continue;
		line = content_begin(content, 0, (struct kmeta_bytes){ 0 });
		if (!line)
			return;
		line->from = (int64_t)i;
		line->style = style_of_severity(severity);
		put_finding(m, content, &findings->at[i]);
		content_end(content);
	}
}

static void list_findings(struct screen *s, const struct judgement *j)
{
	const int64_t *of = j->findings.severities;
	const int64_t more =
		of[KMETA_NOTE] + of[KMETA_WARNING] + of[KMETA_ERROR] - (int64_t)j->findings.count;
	struct content content = { 0 };
	struct outline_line *head = content_line(&content, 0, "", "%s", j->verdict);

	if (head) {
		head->style = STYLE_BOLD;
		head->unfurls = true;
	}
	for (int severity = KMETA_ERROR; severity >= KMETA_NOTE; severity--)
		list_severity(s->model, &content, (enum kmeta_severity)severity);
	if (more)
		content_line(&content, 0, "", "and %lld more; see kmeta verify", (long long)more);
	if (!findings_of(s)->listed && content.count > 1)
		findings_of(s)->outline.cursor = 1;
	outline_take(&findings_of(s)->outline, &content);
	findings_of(s)->listed = j->ended;
}

static void findings_refresh(struct screen *s)
{
	const struct judgement *j = s->model->judge.known;

	if (j && j->ended != findings_of(s)->listed)
		list_findings(s, j);
}

static void findings_draw(struct screen *s, struct area area)
{
	findings_of(s)->outline.unfurls = true;
	if (s->model->judge.known)
		screen_draw_outline(s, area);
	else
		grid_format(&s->grid, area, 0, STYLE_DIM, "  %s",
		            judge_has_work(s->model)
		                    ? "verifying ..."
		                    : "cannot verify a running cluster: open a log directory");
}

/* ---- going to a finding ---- */

/* Returns the number of its file among those of the open log, or SIZE_MAX. */
static size_t file_in_log(const struct model *m, const struct kmeta_finding *finding)
{
	for (size_t i = 0; finding->file && kmeta_pages_file(m->pages, i).name; i++) {
		const struct kmeta_pages_file file = kmeta_pages_file(m->pages, i);

		if (!strcmp(file.name, finding->file) || !strcmp(file.path, finding->file))
			return i;
	}
	return SIZE_MAX;
}

/* Damage has a line at its position. Any other finding is about the record at its offset. */
static void go_into_file(struct model *m, size_t file, const struct kmeta_finding *finding)
{
	const struct kmeta_place place = { file, finding->position > 0 ? finding->position : 0,
		                           -1 };
	struct line line;

	rows_keep(m->rows, (struct kept){ .by = KEPT_PLACE, .place = place });
	if (finding->offset < 0 || (rows_at(m->rows, place, &line) == ROW_FOUND && line.damage))
		cursor_go(m, place);
	else
		cursor_ask_offset(m, finding->offset);
}

/* Returns false if the browser does not show its file. */
static bool go_to_finding(struct screen *s, const struct kmeta_finding *finding)
{
	struct model *m = s->model;
	const size_t input = judge_input_of(m, finding->file), file = file_in_log(m, finding);
	int64_t end;
	int32_t epoch;
	const bool is_snapshot =
		finding->file && logdir_checkpoint_name(finding->file, &end, &epoch);

	if (file != SIZE_MAX) {
		way_open(s, VIEW_LOG);
		go_into_file(m, file, finding);
	} else if (is_snapshot && !input) {
		way_open(s, VIEW_SNAPSHOTS);
		s->wish.path = strdup(finding->file);
	} else if (is_snapshot || finding->offset < 0 || input == SIZE_MAX) {
		return false;
	} else {
		way_open(s, input ? VIEW_NODES : VIEW_LOG);
		s->wish.input = input;
		s->wish.from = finding->offset;
		cursor_go_offset(m, finding->offset);
	}
	return true;
}

static void open_finding(struct screen *s)
{
	const struct outline_line *line = outline_at(screen_outline(s));
	const struct kmeta_finding *finding =
		line && line->from >= 0 ? &s->model->judge.known->findings.at[line->from] : NULL;

	if (finding && !go_to_finding(s, finding))
		model_say(s->model, "this finding has no log position. %s",
		          kmeta_code_meaning(finding->code));
}

/* Errors that follow from damage come later in the log, but may have been found earlier. */
void findings_show_first(struct screen *s)
{
	const struct judgement *j = s->model->judge.known;
	const struct kmeta_finding *first = NULL;
	size_t first_file = SIZE_MAX;

	FOR_EACH_IN (const struct kmeta_finding, finding, &j->findings) {
		const size_t file = file_in_log(s->model, finding);

		if (file == SIZE_MAX || kmeta_code_severity(finding->code) != KMETA_ERROR ||
		    (first && (file != first_file ? file > first_file
		                                  : finding->position >= first->position)))
			continue;
		first = finding;
		first_file = file;
	}
	if (!first) {
		way_open(s, VIEW_FINDINGS);
		return;
	}
	go_to_finding(s, first);
	model_complain(s->model, "%s", j->verdict);
}

static bool findings_are_old(const struct screen *s)
{
	return judge_is_old(s->model);
}

static int64_t findings_rest(const struct screen *s)
{
	return task_long_rest(s->model->judge.known->begun, s->model->judge.known->ended);
}

static const struct binding findings_keys[] = {
	{ '\n', "Enter", "go to the record or snapshot", open_finding, 0, "open" },
};

const struct view findings_view = {
	.title = "findings",
	.hint = "Enter jump  Backspace back  / search  q close",
	STATE_WITH_OUTLINE(struct findings_state),
	.bindings = { findings_keys, sizeof(findings_keys) / sizeof(findings_keys[0]) },
	.log_share = 25,
	.is_old = findings_are_old,
	.rest = findings_rest,
	.draw = findings_draw,
	.refresh = findings_refresh,
};
