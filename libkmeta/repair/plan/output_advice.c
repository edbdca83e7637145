/* SPDX-License-Identifier: Apache-2.0 */
/* output_advice.c: says what the output of a server means, and what to do next. */
#include "repair/plan/advice.h"

#include "core/base/quote.h"
#include "core/base/typed.h"
#include "core/print/forms.h"

static const struct {
	const char *name;
	enum verdict_word word;
	const char *unknown;
} fates[] = {
	[SERVER_WELL] = { "started", VERDICT_STARTED, "no known errors since the last start" },
	[SERVER_SILENT] = { "silent", VERDICT_NO_ERROR,
	                    "this is only part of the server log; the rest may contain errors" },
	[SERVER_UNFINISHED] = { "silent", VERDICT_UNFINISHED,
	                        "the server log does not show that startup completed and a "
	                        "quorum leader was found" },
	[SERVER_WAITS] = { "waits", VERDICT_WAITING, NULL },
	[SERVER_REPORTS] = { "reports", VERDICT_AT_RISK,
	                     "the server log has an error that kmeta does not recognize" },
	[SERVER_CRASHED] = { "crashed", VERDICT_CRASHED, "kmeta does not recognize this error" },
};

const char *server_fate_name(enum server_fate fate)
{
	return fates[fate].name;
}

static const struct failure *failure_of(const struct server_output *o)
{
	return o->decisive ? o->decisive->failure : NULL;
}

static enum failure_area area_of(const struct server_output *o)
{
	return o->decisive ? o->decisive->area : AREA_UNKNOWN;
}

void server_describe(struct headline *h, const struct server_output *o)
{
	const struct failure *failure = failure_of(o);
	struct kmeta_buffer *out = &h->claim;

	h->word = fates[o->fate].word;
	if (o->node >= 0)
		buffer_format(out, "node %d: ", o->node);
	if (o->is_old_harm)
		buffer_text(out, "before the last start, ");
	if (failure)
		buffer_format(out, "%s (%s)", failure->cause, kmeta_code_name(failure->code));
	else if (area_of(o) == AREA_SETTINGS)
		buffer_text(out, "Kafka rejects the configuration");
	else if (area_facts(area_of(o))->place)
		buffer_format(out, "%s; the error relates to %s", fates[o->fate].unknown,
		              area_facts(area_of(o))->place);
	else if (!o->decisive && o->unknown->count && o->fate <= SERVER_SILENT)
		buffer_format(out, "the server log has %lld error%s that kmeta does not recognize",
		              (long long)o->unknown->count, o->unknown->count > 1 ? "s" : "");
	else
		buffer_text(out, fates[o->fate].unknown);
	if (o->old_exits && o->fate == SERVER_WELL)
		buffer_format(out, "; %s before that", form_count(o->old_exits, "fatal exit").at);
}

/* Only an absolute path is sure to be no option, and to mean the same for kmeta. */
static void put_directories_command(struct plan *p, const struct server_output *o)
{
	struct kmeta_buffer *command = plan_command(p);
	struct kmeta_bytes list = kmeta_buffer_bytes(&o->directories), path;
	bool has_one = false;

	buffer_text(command, "kmeta");
	while (list.size && typed_item(&list, &path)) {
		struct kmeta_bytes before = { (const uint8_t *)o->directories.at,
			                      (size_t)(path.data -
			                               (const uint8_t *)o->directories.at) },
				   other;
		bool is_new = *path.data == '/';

		while (is_new && before.size && typed_item(&before, &other))
			is_new = kmeta_bytes_compare(path, other) != 0;
		if (!is_new)
			continue;
		quote_after(command, " ", path);
		has_one = true;
	}
	if (has_one)
		return;
	buffer_text(command, " \"$DIR\"");
	buffer_text(&plan_last(p)->text, "; DIR is the node's volume or log directory");
}

void plan_advise_on_output(struct plan *p, const struct server_output *o)
{
	const struct failure *failure = failure_of(o);
	const enum failure_area area = area_of(o);
	const bool has_harm = o->earlier && o->earlier->failure->kind == FAILURE_HARMS;

	if (o->fate == SERVER_SILENT || o->fate == SERVER_UNFINISHED)
		plan_add(p, DO_NOTE, o->node,
		         "if Kafka was killed (for example, by the OOM killer), check the system "
		         "log. If Kafka was restarted, check the output of the previous run "
		         "(kubectl logs --previous)");
	if (o->decisive && area < AREA_DIRECTORY)
		plan_add(p, DO_BY_HAND, o->node, "%s",
		         failure ? failure->cure : area_facts(area)->step);
	if (area == AREA_SETTINGS) {
		plan_add(p, DO_CHECK, o->node,
		         "run this command to locate the invalid config and see how to fix it "
		         "(CONFIG is server.properties, or a file containing the output of 'env')");
		buffer_text(plan_command(p), "kmeta \"$CONFIG\"");
	}
	if (o->decisive && area < AREA_DIRECTORY && !has_harm)
		return;
	plan_add(p, DO_CHECK, o->node,
	         !o->decisive && !has_harm ? "to check the log directory too, run this on the node"
	         : failure && failure->kind == FAILURE_HARMS
	                 ? "stop the node, back up its log directory, then run"
	                 : "do not change anything yet; run this on the node, or on a copy of "
	                   "its log directory");
	put_directories_command(p, o);
}
