/* SPDX-License-Identifier: Apache-2.0 */
/* plan_output.c: prints a plan with its report. */
#include "plan_output.h"

#include <stdlib.h>
#include <unistd.h>

#include "../open_place.h"
#include "cluster/state/settings.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/base/quote.h"
#include "core/print/json_writer.h"

void common_offer_script(const struct common *c, struct plan *p, const char *out)
{
	struct kmeta_buffer *call = &p->script_call;

	if (!c->arguments.size)
		return;
	buffer_format(call, "kmeta %s", c->out.command + strlen("kmeta-"));
	buffer_add(call, c->arguments.at, c->arguments.size);
	buffer_text(call, " -o sh");
	if (!out)
		return;
	quote_after(call, " --out=", path_trim_slashes(bytes_of(out)));
	buffer_text(call, "-again");
}

void output_step(struct output *out, const struct plan *p, size_t number, bool is_whole)
{
	struct kmeta_buffer lines = { 0 };

	plan_put_step(&lines, p, number, is_whole);
	output_steps(out, &lines);
	kmeta_buffer_release(&lines);
}

void output_lines_as_json(struct kmeta_buffer *out, const char *key, struct kmeta_bytes lines)
{
	IN_ARRAY (out, key)
		for (struct kmeta_bytes line; side_text_line(&lines, &line);)
			member_bytes(out, NULL, line);
}

/* The result and the printed script are complete without the copy, so a failure is only a warning. */
static void keep_script(struct common *c, const struct place *result, struct kmeta_bytes script)
{
	char *path = logdir_join(result->path, INSTALL_FILE);
	struct place place = { .path = path, .mode = result->mode };
	struct kmeta_finding why;

	if ((path ? place_open(&place, &why) : finding_memory(&why)) != KMETA_OK ||
	    place_write_file(&place, INSTALL_FILE, script, &why) != KMETA_OK ||
	    place_finish(&place, INSTALL_FILE, &why) != KMETA_OK)
		common_warn(c, why.code, "%s has no copy of the script: %s", result->path,
		            why.message);
	place_close(&place);
	free(path);
}

void common_print_script(struct common *c, const struct plan *p, struct kmeta_bytes report,
                         const struct place *result)
{
	struct kmeta_buffer script = { 0 };

	if ((!c->quiet || p->risks.size) && report.size && !isatty(STDOUT_FILENO))
		output_message(&c->out, report);
	plan_put_script(&script, p, report);
	if (result && !script.failed)
		keep_script(c, result, kmeta_buffer_bytes(&script));
	buffer_append(&c->out.buffer, &script);
	kmeta_buffer_release(&script);
	c->owes_script = false;
}

void common_print_choices(struct common *c, enum plan_format format, const struct plan *p,
                          struct kmeta_buffer *report)
{
	if (!p->count)
		return;
	if (format == PLAN_AS_JSON) {
		IN_JSON_LINE (&c->out.buffer)
			IN_OBJECT (&c->out.buffer, "refusal") {
				output_lines_as_json(&c->out.buffer, "report",
				                     kmeta_buffer_bytes(report));
				plan_put_json(&c->out.buffer, p);
			}
		return;
	}
	plan_put_text(report, p, true);
	output_message(&c->out, kmeta_buffer_bytes(report));
}
