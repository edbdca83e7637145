/* SPDX-License-Identifier: Apache-2.0 */
/*
 * prometheus.c: prints the result of kmeta-verify as metrics, for the textfile collector of
 * node_exporter.
 */
#include <stdlib.h>
#include <string.h>

#include "core/log/search.h"
#include "core/record/decode.h"
#include "verify.h"

/* The result for one log. */
struct metered {
	const char *address;
	const char *path;
	struct kmeta_point point;
	struct kmeta_verify_totals totals;
	struct verdict verdict;
	size_t codes[KMETA_CODE_COUNT];
	bool is_unreadable;
	int64_t milliseconds; /* the duration of the check */
	int64_t checkpoint_end, checkpoint_time;
	struct verify *verify;
};

/* The results for all logs, and of comparing them. */
struct meter {
	struct verify *verify;
	struct metered *logs;
	size_t count;
};

/* ---- values ---- */

static int64_t metered_status(const struct metered *m)
{
	if (m->is_unreadable || m->totals.unreadable)
		return EXIT_TROUBLE;
	return verify_is_failed(m->verify, &m->verdict, &m->totals) ? EXIT_DIFFERENT : EXIT_CLEAN;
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
	const int64_t findings[] = {
		[KMETA_NOTE] = t->notes, [KMETA_WARNING] = t->warnings, [KMETA_ERROR] = t->errors
	};

	switch (gauge) {
	case GAUGE_STATUS:
		return (double)metered_status(m);
	case GAUGE_FINDINGS:
		return (double)findings[labelled];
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
		return t->last_offset >= 0 ? (double)t->last_offset + 1 : -1;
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
	metric_put_label(out, m->address);
	if (metric->label)
		kmeta_buffer_format(out, "\",%s=\"%s", metric->label, metric->word(labelled));
	kmeta_buffer_format(out, "\"} %.15g\n", value);
}

static void put_metric(struct kmeta_buffer *out, const struct metric *metric,
                       const struct meter *meter)
{
	kmeta_buffer_format(out, "# HELP %s %s\n# TYPE %s gauge\n", metric->name, metric->help,
	                    metric->name);
	for (size_t i = 0; i < meter->count; i++) {
		if (!metric->word)
			put_sample(out, metric, &meter->logs[i], 0);
		for (size_t n = 0; metric->word && metric->word(n); n++)
			put_sample(out, metric, &meter->logs[i], n);
	}
}

/* ---- verifying ---- */

static bool count_finding(void *context, const struct kmeta_finding *finding)
{
	struct metered *m = context;

	m->codes[finding->code]++;
	return true;
}

/* Returns the time in a checkpoint's header. -1: unknown. */
static int64_t checkpoint_time(const char *file)
{
	const struct kmeta_source_options options = { .size = sizeof(options), .regular = true };
	struct kmeta_source *source = NULL;
	struct kmeta_fields fields = { 0 };
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_dialect dialect;
	struct kmeta_record record;
	struct kmeta_batch batch;
	struct kmeta_finding ignored; /* the check itself reports it */
	int64_t time = -1;

	if (kmeta_dialect_init(&dialect, NULL) &&
	    kmeta_source_open(&source, file, &options, &ignored) == KMETA_OK &&
	    kmeta_source_next(source, &batch, &ignored) == KMETA_OK &&
	    kmeta_batch_next(&batch, &cursor, &record, &ignored) == KMETA_OK &&
	    kmeta_decode(&dialect, &record, &fields, &ignored) == KMETA_OK)
		time = fields_integer(&fields, "lastContainedLogTimestamp", -1);
	kmeta_fields_release(&fields);
	kmeta_source_close(source);
	return time;
}

static void look_at_checkpoint(struct metered *m)
{
	const int64_t limit = m->point.kind == KMETA_POINT_OFFSET ? m->point.value : INT64_MAX;
	struct kmeta_finding ignored; /* the check itself reports it */
	char *file = NULL;

	if (kmeta_newest_checkpoint(m->path, limit, &file, &m->checkpoint_end, &ignored) !=
	    KMETA_OK)
		m->checkpoint_end = -1;
	else
		m->checkpoint_time = checkpoint_time(file);
	free(file);
}

static void meter_start(void *context, const struct kmeta_start *start)
{
	struct metered *m = context;

	verdict_take_start(&m->verdict, start);
}

/* Makes all checks of one log. "paths" are its own, and the further log directories of its node. */
static void verify_one(struct metered *m, const char *const *paths, size_t count)
{
	struct verify *v = m->verify;
	struct kmeta_verify_options options = v->library;
	const int64_t began = clock_steady();
	struct kmeta_finding why;

	options.checks &= ~(unsigned)KMETA_CHECK_NODES;
	options.points = count == 1 ? &m->point : NULL;
	options.judged = meter_start;
	if (options.checks &&
	    kmeta_verify(paths, count, &options, count_finding, m, &m->totals, &why) != KMETA_OK) {
		m->is_unreadable = true;
		common_report(&v->common, &why);
	}
	look_at_checkpoint(m);
	m->milliseconds = clock_steady() - began;
}

/* Finds the log that a finding about several nodes belongs to, by the path of its file. */
static struct metered *log_of(const struct meter *meter, const struct kmeta_finding *finding)
{
	struct metered *found = &meter->logs[0];
	size_t longest = 0;

	for (size_t i = 0; finding->file && i < meter->count; i++) {
		const size_t size = strlen(meter->logs[i].path);

		if (size < longest || strncmp(finding->file, meter->logs[i].path, size) != 0)
			continue;
		found = &meter->logs[i];
		longest = size;
	}
	return found;
}

static bool count_between(void *context, const struct kmeta_finding *finding)
{
	struct metered *m = log_of(context, finding);
	const enum kmeta_severity severity = kmeta_code_severity(finding->code);

	/* The check of the single log has counted these. */
	if (finding->code == KMETA_CANNOT_READ || finding->code == KMETA_NOT_A_LOG)
		return true;
	m->codes[finding->code]++;
	m->totals.errors += severity == KMETA_ERROR;
	m->totals.warnings += severity == KMETA_WARNING;
	m->totals.notes += severity == KMETA_NOTE;
	return true;
}

static void verify_between(struct meter *meter)
{
	struct kmeta_verify_options options = meter->verify->library;
	struct kmeta_point *points = calloc(meter->count, sizeof(*points));
	const char **paths = calloc(meter->count, sizeof(*paths));
	struct kmeta_verify_totals ignored_totals = { 0 };
	struct kmeta_finding ignored; /* the checks of the single logs report it */

	options.checks &= KMETA_CHECK_NODES;
	options.points = points;
	for (size_t i = 0; points && paths && i < meter->count; i++) {
		paths[i] = meter->logs[i].path;
		points[i] = meter->logs[i].point;
	}
	if (!points || !paths)
		meter->verify->common.out.buffer.failed = true;
	else if (meter->count > 1 && options.checks &&
	         kmeta_verify(paths, meter->count, &options, count_between, meter, &ignored_totals,
	                      &ignored) != KMETA_OK)
		meter->verify->common.trouble = true;
	free(points);
	free(paths);
}

/* ---- all addresses ---- */

static bool is_repeated(const struct common *c, size_t number)
{
	for (size_t i = 0; i < number; i++)
		if (!strcmp(c->inputs[i].address, c->inputs[number].address))
			return true;
	return false;
}

/* Adds a log. An invalid address gets a status too, so that alarms notice it. */
static void take_log(struct meter *meter, struct disk_list disks, size_t number)
{
	struct input *in = &meter->verify->common.inputs[number];
	const char *paths[SEARCH_FOUND];
	size_t count = 1;
	struct metered *m = &meter->logs[meter->count];
	struct kmeta_finding why;

	*m = (struct metered){ .address = in->address,
		               .path = in->path,
		               .verify = meter->verify,
		               .verdict.options = &meter->verify->library,
		               .totals = { .last_offset = -1, .last_epoch = -1, .last_time = -1 },
		               .checkpoint_end = -1,
		               .checkpoint_time = -1 };
	meter->count++;
	if (input_resolve(&meter->verify->common, in, USE_FILES, &why) == KMETA_OK) {
		m->point = in->window.until;
		paths[0] = m->path;
		for (size_t n = 0; n < disks.count && count < SEARCH_FOUND; n++)
			if (disk_list_main(disks, disks.at[n]) == disks.at[number])
				paths[count++] = disks.at[n]->info.address;
		verify_one(m, paths, count);
		return;
	}
	common_report(&meter->verify->common, &why);
	m->is_unreadable = true;
}

void verify_prometheus(struct verify *v)
{
	struct common *c = &v->common;
	struct meter meter = { .verify = v };
	struct kmeta_finding ignored; /* the check of each log reports it */
	struct disk_list disks;

	meter.logs = common_allocated(c, calloc(c->inputs_count, sizeof(*meter.logs)));
	if (disk_list_open(&disks, c->paths, c->inputs_count, &ignored) != KMETA_OK)
		disk_list_release(&disks);
	for (size_t i = 0; i < c->inputs_count; i++)
		if (!is_repeated(c, i) && !(disks.count && disk_list_main(disks, disks.at[i])))
			take_log(&meter, disks, i);
	disk_list_release(&disks);
	verify_between(&meter);
	progress_hide(&c->progress);
	for (size_t i = 0; i < sizeof(metrics) / sizeof(metrics[0]); i++)
		put_metric(&c->out.buffer, &metrics[i], &meter);
	output_flush(&c->out);
	for (size_t i = 0; i < meter.count; i++) {
		const int64_t status = metered_status(&meter.logs[i]);

		c->trouble |= status == EXIT_TROUBLE;
		c->different |= status == EXIT_DIFFERENT;
		verdict_release(&meter.logs[i].verdict);
	}
	free(meter.logs);
}
