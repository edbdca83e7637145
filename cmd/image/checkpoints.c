/* SPDX-License-Identifier: Apache-2.0 */
/* checkpoints.c: the table of a directory's checkpoints. */
#include <stdlib.h>
#include <sys/stat.h>

#include "cluster/state/load.h"
#include "core/base/buffer.h"
#include "core/log/logdir.h"
#include "sheet.h"

enum { FACT_OFFSET, FACT_EPOCH, FACT_TIME, FACT_SIZE, FACT_RECORDS, FACT_WHOLE, FACTS };

struct checkpoint_row {
	struct table_row row;
	const char *name;
	int64_t facts[FACTS]; /* -1: unknown */
	size_t newer;         /* how many checkpoints are newer */
	unsigned flags;       /* KMETA_SHOW_ */
};

struct checkpoint_sheet {
	struct sheet sheet;
	struct checkpoint_row *rows;
	size_t count;
};

static enum value_kind cell_file(const struct table_cell *c)
{
	buffer_text(c->text, ((const struct checkpoint_row *)c->row)->name);
	return VALUE_TEXT;
}

static enum value_kind cell_fact(const struct table_cell *c)
{
	const struct checkpoint_row *checkpoint = (const struct checkpoint_row *)c->row;
	const int64_t fact = checkpoint->facts[c->column->number];

	c->value->number = (double)fact;
	if (fact < 0)
		return VALUE_UNKNOWN;
	if (c->column->number == FACT_TIME)
		kmeta_print_time(c->text, fact, checkpoint->flags);
	else if (c->column->number == FACT_SIZE && checkpoint->flags & SHOW_FORMS)
		buffer_text(c->text, form_size(fact).at);
	else if (c->column->number == FACT_WHOLE)
		buffer_text(c->text, fact ? "yes" : "no");
	else
		buffer_integer(c->text, fact);
	return VALUE_NUMBER;
}

/* Without its @, which would make it a formula in CSV. */
static enum value_kind cell_point(const struct table_cell *c)
{
	const size_t newer = ((const struct checkpoint_row *)c->row)->newer;

	buffer_text(c->text, "snapshot");
	if (newer)
		buffer_format(c->text, "-%zu", newer);
	return VALUE_TEXT;
}

static const struct column checkpoint_columns[] = {
	{ .name = "file", .put = cell_file },
	{ .name = "offset", .put = cell_fact, .number = FACT_OFFSET, .flags = COLUMN_RIGHT },
	{ .name = "epoch", .put = cell_fact, .number = FACT_EPOCH, .flags = COLUMN_RIGHT },
	{ .name = "time", .put = cell_fact, .number = FACT_TIME, .flags = COLUMN_WHOLE },
	{ .name = "size", .put = cell_fact, .number = FACT_SIZE, .flags = COLUMN_RIGHT },
	{ .name = "records", .put = cell_fact, .number = FACT_RECORDS, .flags = COLUMN_RIGHT },
	{ .name = "whole", .put = cell_fact, .number = FACT_WHOLE, .flags = COLUMN_FLAG },
	{ .name = "point", .put = cell_point },
};

const struct table_kind checkpoint_table = {
	.columns = checkpoint_columns,
	.count = sizeof(checkpoint_columns) / sizeof(checkpoint_columns[0]),
	.brief = "file offset epoch time size records whole",
};

static enum kmeta_status each_checkpoint_row(struct sheet *sheet, struct kmeta_finding *why)
{
	const struct checkpoint_sheet *s = (const struct checkpoint_sheet *)sheet;

	(void)why;
	for (size_t n = 0; n < s->count && output_drain(&sheet->i->common.out); n++)
		sheet_take(sheet, &s->rows[n].row);
	return KMETA_OK;
}

/* Adds the row of a checkpoint that is not after the point, and says why it is not whole. */
static void add_checkpoint_row(struct checkpoint_sheet *s, const struct logdir_file *file,
                               size_t newer, struct kmeta_point until)
{
	struct common *c = &s->sheet.i->common;
	struct checkpoint_survey survey;
	struct kmeta_finding why;
	enum kmeta_status status;
	struct stat st;

	if (until.kind == KMETA_POINT_OFFSET && file->offset > until.value)
		return;
	status = load_survey(&survey, file->path, &s->sheet.i->load, &why);
	if (status == KMETA_END || (until.kind == KMETA_POINT_TIME && survey.time > until.value))
		return;
	if (status != KMETA_OK)
		common_say(c, &why);
	c->different |= status == KMETA_DAMAGED;
	c->trouble |= status == KMETA_FAILED;
	s->rows[s->count++] = (struct checkpoint_row){
		.name = port_basename(file->path),
		.facts = { [FACT_OFFSET] = file->offset,
		           [FACT_EPOCH] = file->epoch,
		           [FACT_TIME] = survey.time,
		           [FACT_SIZE] = stat(file->path, &st) == 0 ? st.st_size : -1,
		           [FACT_RECORDS] = survey.records,
		           [FACT_WHOLE] = status == KMETA_FAILED ? -1 : status == KMETA_OK },
		.newer = newer,
		.flags = c->flags & ~(unsigned)KMETA_SHOW_COLOR
	};
}

static enum kmeta_status print_checkpoint_files(struct image *i, const struct logdir_files *files,
                                                struct kmeta_point until, struct kmeta_finding *why)
{
	struct checkpoint_sheet s = {
		.sheet = { .i = i, .each_row = each_checkpoint_row, .may_be_empty = true },
		.rows = calloc(files->count + 1, sizeof(*s.rows))
	};
	enum kmeta_status status;

	if (!s.rows)
		return finding_memory(why);
	for (size_t n = 0; n < files->count && !(n && until.kind == KMETA_POINT_START); n++)
		add_checkpoint_row(&s, &files->at[n], files->count - 1 - n, until);
	progress_hide(&i->common.progress);
	/* The name of the file repeats offset and epoch. */
	sheet_choose(&s.sheet, &checkpoint_table,
	             i->common.flags & SHOW_FORMS ? "point offset epoch time size records whole"
	                                          : NULL);
	buffer_text(&i->common.out.buffer, i->format == IMAGE_JSON ? "{" : "");
	status = sheet_print(&s.sheet, why);
	free(s.rows);
	return status;
}

enum kmeta_status image_print_checkpoints(struct image *i, struct kmeta_finding *why)
{
	struct logdir dir = { 0 };
	enum kmeta_status status = input_resolve(&i->common, i->input, USE_FILES, why);

	if (status == KMETA_OK)
		status = logdir_open_for_checkpoints(&dir, i->input->path, why);
	if (status == KMETA_OK)
		status = print_checkpoint_files(i, &dir.checkpoints, i->input->window.until, why);
	if (status != KMETA_OK)
		why->file = NULL;
	logdir_release(&dir);
	return status;
}
