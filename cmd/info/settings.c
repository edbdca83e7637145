/* SPDX-License-Identifier: Apache-2.0 */
/* settings.c: prints whether Kafka takes settings, where no disk is judged with them. */
#include "core/base/path.h"
#include "core/base/quote.h"
#include "core/print/json_writer.h"
#include "diagnose/check/config_verdict.h"
#include "info.h"

struct settings_answer {
	const struct config *config;
	struct findings findings;
	release_set taking;
	struct kmeta_buffer verdict;
	const struct kmeta_finding *obstacle; /* NULL: some release takes them */
	const char *unmounted; /* a log directory whose volume is not there; may be NULL */
};

static void write_settings_verdict(struct settings_answer *a)
{
	const struct release_range range =
		releases_range(a->taking & RELEASES_FROM(KAFKA_PRODUCTION));

	for (size_t n = a->findings.count; n--;)
		if (a->findings.at[n].code == KMETA_BAD_SETTINGS)
			a->obstacle = &a->findings.at[n];
	if (a->obstacle) {
		buffer_format(&a->verdict, "cannot start: %s", a->obstacle->message);
		return;
	}
	if (a->unmounted) {
		buffer_format(
			&a->verdict,
			"not checked: log directory %s was not found, and its parent directory "
			"is empty",
			quoted_name(a->unmounted).at);
		return;
	}
	if (!(a->taking & CONFIG_USUAL)) {
		buffer_text(&a->verdict,
		            "not checked: required variables are missing; the container image "
		            "must set them");
		return;
	}
	buffer_text(&a->verdict, a->findings.count ? "settings accepted, with remarks: "
	                                           : "settings accepted: ");
	verdict_put_releases(&a->verdict, release_series(range.first), release_series(range.last));
	buffer_text(&a->verdict,
	            " can parse them; log directories, keys and credentials were not checked");
}

static void advise_on_settings(struct plan *p, const struct settings_answer *a)
{
	const char *directory = config_next_directory(a->config, NULL);
	const bool is_pipe = path_is_read_once(a->config->name);

	if (a->obstacle) {
		plan_add(p, DO_CORRECT_CONFIG, -1,
		         "fix the configuration; do not modify the log directory");
		return;
	}
	if (a->unmounted) {
		plan_add(p, DO_MAKE_READABLE, -1,
		         "check that the volume is mounted; do not format it unless the node is "
		         "new");
		return;
	}
	plan_add(p, DO_CHECK, -1, "to check the data too, set DIR to the volume or a copy of it");
	if (directory && !is_pipe)
		buffer_format(&plan_last(p)->text, "; %s not found", quoted_name(directory).at);
	buffer_format(plan_command(p), "kmeta --config=%s \"$DIR\"",
	              is_pipe ? "-" : quote_path(a->config->name).at);
}

static void print_settings_text(struct info *i, const struct settings_answer *a)
{
	struct kmeta_buffer *out = &i->common.out.buffer;

	buffer_text(out, i->outputs ? "\n" : "");
	info_put_sentences(i, kmeta_buffer_bytes(&a->verdict));
	for (size_t n = 0; n < a->findings.count; n++)
		if (&a->findings.at[n] != a->obstacle)
			info_put_sentences(i, bytes_of(a->findings.at[n].message));
	buffer_char(out, '\n');
	output_step(&i->common.out, &i->plan, 0, true);
}

static void print_settings_json(struct info *i, const struct settings_answer *a)
{
	struct kmeta_buffer *out = &i->common.out.buffer;

	member_text(out, "file", a->config->name);
	member_bool(out, "accepted", !a->obstacle);
	IN_ARRAY (out, "releases")
		for (int release = KAFKA_PRODUCTION; release < KAFKA_RELEASES; release++)
			if (a->taking & RELEASE_ONLY(release))
				member_text(out, NULL, release_series(release));
	IN_ARRAY (out, "findings")
		for (size_t n = 0; n < a->findings.count; n++)
			IN_OBJECT (out, NULL) {
				member_text(out, "code", kmeta_code_name(a->findings.at[n].code));
				member_text(out, "message", a->findings.at[n].message);
			}
	member_bytes(out, "verdict", kmeta_buffer_bytes(&a->verdict));
	plan_put_json(out, &i->plan);
}

static void print_settings_alone(struct info *i, const struct config *config, bool only_refusal)
{
	struct settings_answer a = { .config = config,
		                     .findings.limit = SIZE_MAX,
		                     .unmounted = config->is_operand ? config_find_unmounted(config)
		                                                     : NULL };

	a.taking = config_verdict(config, CONFIG_USUAL, false, &a.findings);
	if (!a.findings.failed &&
	    (!only_refusal || a.unmounted || a.findings.severities[KMETA_ERROR])) {
		write_settings_verdict(&a);
		advise_on_settings(&i->plan, &a);
		if (i->format == PLAN_AS_JSON)
			IN_JSON_LINE (&i->common.out.buffer)
				IN_OBJECT (&i->common.out.buffer, "settings")
					print_settings_json(i, &a);
		else
			print_settings_text(i, &a);
		i->outputs++;
	}
	i->common.different |= a.obstacle != NULL;
	i->common.trouble |= a.unmounted != NULL;
	i->common.out.buffer.failed |=
		a.findings.failed || a.verdict.failed || plan_has_failed(&i->plan);
	plan_release(&i->plan);
	findings_release(&a.findings);
	kmeta_buffer_release(&a.verdict);
}

void info_print_settings(struct info *i)
{
	const struct configs *configs = &i->common.configs;

	for (size_t c = 0; c < configs->count && i->format != PLAN_AS_SCRIPT; c++) {
		bool has_disk = false, is_judged = false;

		for (size_t n = 0; n < i->q.count; n++)
			if (configs_of_address(configs, i->q.at[n]->address) == &configs->at[c]) {
				has_disk = true;
				is_judged |= i->q.at[n]->kind == KMETA_INFO_METADATA ||
				             i->q.at[n]->kind == KMETA_INFO_FORMATTED;
			}
		/* Beside disks, the option may be for a node that is not among them. */
		if (!is_judged)
			print_settings_alone(i, &configs->at[c],
			                     has_disk ||
			                             (i->q.count && !configs->at[c].is_operand));
	}
}
