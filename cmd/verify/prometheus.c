/* SPDX-License-Identifier: Apache-2.0 */
/*
 * prometheus.c: prints the result of kmeta-verify as metrics, for the textfile collector of
 * node_exporter.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "core/log/log_walk.h"
#include "core/record/decode.h"
#include "diagnose/check/verify.h"
#include "verify.h"

/* The result for one log. */
struct metered {
	const struct verify *verify;
	const struct input *input; /* NULL: it is repeated, or a further log directory of a node */
	struct kmeta_verify_totals totals;   /* of its own checks */
	bool has_failed;                     /* these checks */
	int64_t severities[KMETA_ERROR + 1]; /* of all its findings, also beside other logs */
	size_t codes[KMETA_CODE_COUNT];
	bool is_unreadable;
	int64_t milliseconds; /* the duration of the check */
	int64_t end_offset, checkpoint_end, checkpoint_time;
};

/* ---- values ---- */

/* A log that lacks its last records fails, even if the run passes because a peer has them. */
static int64_t metered_status(const struct metered *m)
{
	const struct verify *v = m->verify;
	const struct kmeta_verify_totals beside = {
		.errors = m->severities[KMETA_ERROR] - m->totals.errors,
		.warnings = m->severities[KMETA_WARNING] - m->totals.warnings,
		.notes = m->severities[KMETA_NOTE] - m->totals.notes
	};

	if (m->is_unreadable)
		return EXIT_TROUBLE;
	if (m->has_failed)
		return EXIT_DIFFERENT;
	return v->common.different &&
	                       verify_is_failed(
				       v, &(struct verdict){ .options = &v->question.verifying },
				       &beside)
	               ? EXIT_DIFFERENT
	               : EXIT_CLEAN;
}

enum gauge {
	GAUGE_STATUS,
	GAUGE_FINDINGS,
	GAUGE_CODE,
	GAUGE_LOST,
	GAUGE_NOW,
	GAUGE_DURATION,
	GAUGE_BYTES,
	GAUGE_END_OFFSET,
	GAUGE_EPOCH,
	GAUGE_LAST_TIME,
	GAUGE_CHECKPOINT_END,
	GAUGE_CHECKPOINT_TIME,
};

/* Returns a sample of a metric. "labelled" is the number of the label's word. Negative: unknown. */
static double metered_value(const struct metered *m, enum gauge gauge, size_t labelled)
{
	const struct kmeta_verify_totals *t = &m->totals;

	switch (gauge) {
	case GAUGE_STATUS:
		return (double)metered_status(m);
	case GAUGE_FINDINGS:
		return (double)m->severities[labelled];
	case GAUGE_CODE:
		return m->codes[labelled] ? (double)m->codes[labelled] : -1;
	case GAUGE_LOST:
		return (double)t->lost_bytes;
	case GAUGE_NOW:
		return (double)clock_now() / 1000;
	case GAUGE_DURATION:
		return (double)m->milliseconds / 1000;
	case GAUGE_BYTES:
		return t->files > 0 ? (double)t->bytes : -1;
	case GAUGE_END_OFFSET:
		return (double)m->end_offset;
	case GAUGE_EPOCH:
		return (double)t->last_epoch;
	case GAUGE_LAST_TIME:
		return (double)t->last_time / 1000;
	case GAUGE_CHECKPOINT_END:
		return (double)m->checkpoint_end;
	case GAUGE_CHECKPOINT_TIME:
		return (double)m->checkpoint_time / 1000;
	}
	return -1;
}

static const char *severity_label(size_t number)
{
	return number <= KMETA_ERROR ? verify_severities[number].word : NULL;
}

static const char *code_label(size_t number)
{
	return number < KMETA_CODE_COUNT ? kmeta_code_name((enum kmeta_code)number) : NULL;
}

static const struct metric {
	const char *name, *help;
	enum gauge gauge;
	const char *label;             /* a label in addition to "log"; NULL: none */
	const char *(*word)(size_t n); /* the values of the label; NULL after the last */
} metrics[] = {
	{ "kmeta_verify_status", "0: clean, 1: findings, 2: check incomplete.", GAUGE_STATUS, NULL,
	  NULL },
	{ "kmeta_verify_findings", "Findings by severity.", GAUGE_FINDINGS, "severity",
	  severity_label },
	{ "kmeta_verify_findings_by_code", "Findings by code.", GAUGE_CODE, "code", code_label },
	{ "kmeta_verify_lost_bytes", "Bytes that are not part of a valid batch.", GAUGE_LOST, NULL,
	  NULL },
	{ "kmeta_verify_timestamp_seconds", "When the check ended.", GAUGE_NOW, NULL, NULL },
	{ "kmeta_verify_duration_seconds", "How long the check took.", GAUGE_DURATION, NULL, NULL },
	{ "kmeta_log_bytes", "Segment and snapshot bytes read.", GAUGE_BYTES, NULL, NULL },
	{ "kmeta_log_end_offset", "The log end offset.", GAUGE_END_OFFSET, NULL, NULL },
	{ "kmeta_log_epoch", "The leader epoch of the last batch.", GAUGE_EPOCH, NULL, NULL },
	{ "kmeta_log_last_timestamp_seconds", "The latest batch timestamp.", GAUGE_LAST_TIME, NULL,
	  NULL },
	{ "kmeta_checkpoint_end_offset", "The newest snapshot's end offset, from its file name.",
	  GAUGE_CHECKPOINT_END, NULL, NULL },
	{ "kmeta_checkpoint_timestamp_seconds", "The newest snapshot's header timestamp.",
	  GAUGE_CHECKPOINT_TIME, NULL, NULL },
};

/* ---- printing ---- */

/* Appends the value of a label: UTF-8 with three characters escaped. */
static void metric_put_label(struct kmeta_buffer *out, const char *text)
{
	struct kmeta_bytes left = bytes_of(text);

	while (left.size) {
		const struct kmeta_bytes before = left;
		const wchar_t character = columns_next_character(&left);

		if (character == L'\n')
			kmeta_buffer_add(out, "\\n", 2);
		else if (character == L'\xfffd')
			kmeta_buffer_add(out, "\xef\xbf\xbd", 3);
		else {
			if (character == L'"' || character == L'\\')
				kmeta_buffer_add(out, "\\", 1);
			kmeta_buffer_add(out, before.data, before.size - left.size);
		}
	}
}

static void put_sample(struct kmeta_buffer *out, const struct metric *metric,
                       const struct metered *m, size_t labelled)
{
	const double value = metered_value(m, metric->gauge, labelled);

	if (value < 0)
		return;
	kmeta_buffer_format(out, "%s{log=\"", metric->name);
	metric_put_label(out, m->input->address);
	if (metric->label)
		kmeta_buffer_format(out, "\",%s=\"%s", metric->label, metric->word(labelled));
	kmeta_buffer_format(out, "\"} %.15g\n", value);
}

static void put_metric(struct kmeta_buffer *out, const struct metric *metric,
                       const struct verify *v)
{
	kmeta_buffer_format(out, "# HELP %s %s\n# TYPE %s gauge\n", metric->name, metric->help,
	                    metric->name);
	for (const struct metered *m = v->metered; m < v->metered + v->common.inputs_count; m++) {
		if (m->input && !metric->word)
			put_sample(out, metric, m, 0);
		for (size_t n = 0; m->input && metric->word && metric->word(n); n++)
			put_sample(out, metric, m, n);
	}
}

/* ---- collecting ---- */

/* Returns the time in a checkpoint's header. -1: unknown. */
static int64_t checkpoint_time(struct common *c, const char *file)
{
	struct log_walk w = {
		.path = file, .window.regular = true, .stops_at_damage = true, .wants_control = true
	};
	struct kmeta_finding why;
	int64_t time = -1;

	if (log_walk_batch(&w) && log_walk_decoded(&w, 0))
		time = fields_integer(&w.fields, "lastContainedLogTimestamp", -1);
	if (log_walk_close(&w, &why) != KMETA_OK) {
		why.file = file;
		common_report(c, &why);
	}
	return time;
}

static void look_at_checkpoint(struct common *c, struct metered *m)
{
	const struct kmeta_point point = m->input->window.until;
	const int64_t limit = point.kind == KMETA_POINT_OFFSET ? point.value : INT64_MAX;
	struct kmeta_finding ignored; /* the check itself reports it */
	char *file = NULL;

	if (kmeta_newest_checkpoint(m->input->path, limit, &file, &m->checkpoint_end, &ignored) !=
	    KMETA_OK)
		m->checkpoint_end = -1;
	else
		m->checkpoint_time = checkpoint_time(c, file);
	free(file);
}

/* An empty segment has no batch that shows the end, as after a node has fetched a snapshot. */
static int64_t metered_end(struct input *in, const struct kmeta_verify_totals *totals)
{
	const int64_t seen = totals->last_offset < 0 ? -1 : offset_after(totals->last_offset);

	if (in->window.until.kind == KMETA_POINT_END && in->extent.is_directory &&
	    (seen < 0 || (input_end(in) && in->extent.ends_in_empty_segment)))
		return MAX(seen, input_latest(in).offset);
	return seen;
}

/* Returns the result for an input, which has samples from now on. */
static struct metered *metered_of(struct verify *v, const struct input *in)
{
	struct metered *m = &v->metered[in - v->common.inputs];

	if (!m->input) {
		*m = (struct metered){ .verify = v,
			               .input = in,
			               .end_offset = -1,
			               .checkpoint_end = -1,
			               .checkpoint_time = -1 };
		verify_totals_begin(&m->totals);
	}
	return m;
}

static void meter_findings(void *context, size_t number, const struct findings *findings)
{
	struct verify *v = context;
	struct metered *m = metered_of(v, v->logs.inputs[number]);

	FOR_EACH_IN (const struct kmeta_finding, f, findings)
		m->codes[f->code]++;
	for (size_t severity = 0; severity <= KMETA_ERROR; severity++)
		m->severities[severity] += findings->severities[severity];
	m->is_unreadable |= findings->unread > 0;
}

static void meter_checked(void *context, const struct standing *s)
{
	struct verify *v = context;
	struct metered *m = metered_of(v, v->logs.inputs[s->number]);

	m->totals = s->totals;
	m->end_offset = metered_end(v->logs.inputs[s->number], &s->totals);
	m->has_failed = verify_is_failed(v, &s->verdict, &s->totals);
	look_at_checkpoint(&v->common, m);
	m->milliseconds = clock_steady() - v->last_checked;
	v->last_checked += m->milliseconds;
}

struct log_watcher verify_begin_metrics(struct verify *v)
{
	struct common *c = &v->common;

	v->metered = common_allocated(c, calloc(c->inputs_count, sizeof(*v->metered)));
	v->last_checked = clock_steady();
	for (size_t i = 1; i <= v->logs.invalid; i++)
		metered_of(v, v->logs.inputs[c->inputs_count - i])->is_unreadable = true;
	return (struct log_watcher){ meter_findings, meter_checked };
}

/* A failure without a file, such as a lack of memory, concerns all logs. */
void verify_meter_failure(struct verify *v, const struct kmeta_finding *why)
{
	for (size_t n = 0; n < v->logs.count; n++)
		if (!why->file || why->file == v->logs.paths[n])
			metered_of(v, v->logs.inputs[n])->is_unreadable = true;
}

void verify_print_metrics(struct verify *v)
{
	for (size_t i = 0; i < sizeof(metrics) / sizeof(metrics[0]); i++)
		put_metric(&v->common.out.buffer, &metrics[i], v);
	free(v->metered);
	v->metered = NULL;
}
