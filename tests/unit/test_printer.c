/* SPDX-License-Identifier: Apache-2.0 */
/*
 * test_printer.c: the fast path prints the same as the printers of decoded records. Tests every
 * record of testdata, also with damage. CORPUS names more logs.
 */
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <criterion/criterion.h>
#include <kmeta.h>

#include "core/print/printer.h"
#include "core/select/topics.h"
#include "sweep.h"

enum { DAMAGES = 4, LONGEST = 512 };

static const struct form {
	enum kmeta_line_format format;
	unsigned flags;
	bool names;
} forms[] = {
	{ KMETA_LINE_JSON, 0, false },
	{ KMETA_LINE_JSON, KMETA_SHOW_SECRETS, false },
	{ KMETA_LINE_JSON, KMETA_SHOW_BATCH, false },
	{ KMETA_LINE_KAFKA, 0, false },
	{ KMETA_LINE_TEXT, KMETA_SHOW_UTC, false },
	{ KMETA_LINE_TEXT, KMETA_SHOW_UTC, true },
	{ KMETA_LINE_TEXT, KMETA_SHOW_UTC | KMETA_SHOW_COLOR, true },
	{ KMETA_LINE_TEXT, KMETA_SHOW_NARROW, true },
};

enum { FORMS = sizeof(forms) / sizeof(forms[0]), FILTERS = 2 };

/* Prints a log in all formats. */
struct walk {
	struct kmeta_printer *printers[FORMS];
	struct kmeta_text *texts[FORMS];
	struct kmeta_topics *topics;
	struct kmeta_dialect dialect;
	struct kmeta_fields fields;
	struct kmeta_buffer quick, slow;
	struct kmeta_filter *filters[FILTERS];
	uint64_t random;
};

static size_t records, quick[FORMS], passed[FORMS], quick_fields, damaged_quick;

static void print_decoded(struct walk *w, size_t form, const struct kmeta_line *line)
{
	const unsigned flags = forms[form].flags;

	if (forms[form].format == KMETA_LINE_JSON)
		kmeta_json(&w->slow, line, flags);
	else if (forms[form].format == KMETA_LINE_KAFKA)
		kmeta_dumplog_record(&w->slow, line, flags);
	else
		kmeta_text(&w->slow, w->texts[form], line, flags);
}

/* Prints a record on the fast path, with a copy of the dialect. False: it must be decoded. */
static bool compare(struct walk *w, size_t form, const struct kmeta_batch *batch,
                    const struct kmeta_record *record)
{
	const struct kmeta_topics *topics = forms[form].names ? w->topics : NULL;
	struct kmeta_dialect dialect = w->dialect;
	struct kmeta_finding why;
	struct kmeta_line line = {
		.batch = batch, .record = record, .fields = &w->fields, .topics = topics
	};

	w->quick.size = 0;
	if (!kmeta_printer_record(w->printers[form], &w->quick, &w->dialect, batch, record,
	                          topics)) {
		cr_assert_eq(w->quick.size, 0);
		return false;
	}
	cr_assert_eq(kmeta_decode(&dialect, record, &w->fields, &why), KMETA_OK, "%s at %lld: %s",
	             batch->file, (long long)record->offset, why.message);
	cr_assert(!memcmp(&dialect, &w->dialect, sizeof(dialect)), "the dialect learned");
	w->slow.size = 0;
	print_decoded(w, form, &line);
	cr_assert(w->quick.size == w->slow.size && !memcmp(w->quick.at, w->slow.at, w->slow.size),
	          "%s at %lld, form %zu:\n%.*s%.*s", batch->file, (long long)record->offset, form,
	          (int)w->quick.size, w->quick.at, (int)w->slow.size, w->slow.at);
	return true;
}

/* Does the same for the fields alone. */
static bool compare_fields(struct walk *w, const struct kmeta_record *record)
{
	struct kmeta_dialect dialect = w->dialect;
	struct kmeta_finding why;

	w->quick.size = w->slow.size = 0;
	if (!kmeta_printer_fields(w->printers[0], &w->quick, &w->dialect, record)) {
		cr_assert_eq(w->quick.size, 0);
		return false;
	}
	cr_assert_eq(kmeta_decode(&dialect, record, &w->fields, &why), KMETA_OK);
	kmeta_fields_json(&w->slow, &w->fields, forms[0].flags);
	cr_assert(w->quick.size == w->slow.size && !memcmp(w->quick.at, w->slow.at, w->slow.size),
	          "offset %lld: %.*s instead of %.*s", (long long)record->offset,
	          (int)w->quick.size, w->quick.at, (int)w->slow.size, w->slow.at);
	return true;
}

static uint64_t next_random(struct walk *w)
{
	w->random = w->random * 6364136223846793005u + 1442695040888963407u;
	return w->random >> 33;
}

/* Changes or removes a few bytes, in memory of the exact size for the sanitizer. */
static void compare_damaged(struct walk *w, const struct kmeta_batch *batch,
                            const struct kmeta_record *record)
{
	struct kmeta_record damaged = *record;

	if (record->control || record->value.size <= record->body || record->value.size > LONGEST)
		return;
	for (size_t n = 0; n < DAMAGES; n++) {
		const size_t body = record->value.size - record->body;
		const size_t size = record->value.size - (n & 1 ? next_random(w) % body : 0);
		uint8_t *bytes = malloc(size);

		cr_assert_not_null(bytes);
		memcpy(bytes, record->value.data, size);
		for (size_t i = 0; i <= n / 2 && size > record->body; i++)
			bytes[record->body + next_random(w) % (size - record->body)] =
				(uint8_t)(n == 2 ? next_random(w) % 4 : next_random(w));
		damaged.value = (struct kmeta_bytes){ bytes, size };
		for (size_t form = 0; form < FORMS; form++) {
			struct expected_topics ids;

			printer_find_topics(w->printers[form], &w->dialect, &damaged, 1, &ids);
			topics_expect(w->topics, &ids);
		}
		for (size_t form = 0; form < FORMS; form++)
			damaged_quick += compare(w, form, batch, &damaged);
		compare_fields(w, &damaged);
		free(bytes);
	}
}

/* Decodes and prints the filtered records between two cursors, and returns their number. */
static int64_t print_between(struct walk *w, size_t form, const struct kmeta_filter *filter,
                             const struct kmeta_batch *batch, struct kmeta_cursor from,
                             struct kmeta_cursor to)
{
	struct kmeta_dialect dialect = w->dialect;
	struct kmeta_record record;
	struct kmeta_finding why;
	const struct kmeta_line line = { .batch = batch,
		                         .record = &record,
		                         .fields = &w->fields,
		                         .topics = forms[form].names ? w->topics : NULL };
	int64_t lines = 0;

	w->slow.size = 0;
	while (from.at < to.at) {
		cr_assert_eq(kmeta_batch_next(batch, &from, &record, &why), KMETA_OK);
		if (!kmeta_filter_record(filter, batch, &record))
			continue;
		cr_assert_eq(kmeta_decode(&dialect, &record, &w->fields, &why), KMETA_OK);
		print_decoded(w, form, &line);
		lines++;
	}
	return lines;
}

/* Lets the fast path print as many records as it can, then decodes one, and so on. */
static void compare_passes(struct walk *w, size_t form, const struct kmeta_filter *filter,
                           const struct kmeta_batch *batch)
{
	const struct kmeta_topics *topics = forms[form].names ? w->topics : NULL;
	struct kmeta_cursor cursor = { 0 }, before;
	struct kmeta_record record;
	struct kmeta_finding why;
	int64_t lines;

	do {
		before = cursor;
		w->quick.size = 0;
		lines = kmeta_printer_pass(w->printers[form], &w->quick, filter, &w->dialect, batch,
		                           &cursor, batch->records.size, topics);
		cr_assert_eq(lines, print_between(w, form, filter, batch, before, cursor));
		cr_assert(w->quick.size == w->slow.size &&
		                  (!lines || !memcmp(w->quick.at, w->slow.at, w->slow.size)),
		          "%s at %lld, form %zu", batch->file, (long long)batch->base_offset, form);
		passed[form] += (size_t)lines;
	} while (kmeta_batch_next(batch, &cursor, &record, &why) == KMETA_OK);
}

static void compare_batch(struct walk *w, const struct kmeta_batch *batch)
{
	const size_t step = (size_t)sweep_step();
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	struct kmeta_finding why;

	for (size_t i = 0; i < FORMS * FILTERS; i++)
		compare_passes(w, i / FILTERS, w->filters[i % FILTERS], batch);
	while (kmeta_batch_next(batch, &cursor, &record, &why) == KMETA_OK) {
		for (size_t form = 0; form < FORMS; form++)
			quick[form] += compare(w, form, batch, &record);
		quick_fields += compare_fields(w, &record);
		if (records % step == 0)
			compare_damaged(w, batch, &record);
		records++;
		if (kmeta_decode(&w->dialect, &record, &w->fields, &why) == KMETA_OK)
			cr_assert(kmeta_topics_learn(w->topics, &record, &w->fields));
	}
}

static void compare_log(const char *path, const char *release)
{
	struct walk w = { .topics = kmeta_topics_new(), .random = 1 };
	struct kmeta_source *source = NULL;
	struct kmeta_batch batch;
	struct kmeta_finding why;
	enum kmeta_status status = KMETA_OK;

	cr_assert(kmeta_dialect_init(&w.dialect, release));
	for (size_t i = 0; i < FILTERS; i++)
		w.filters[i] = kmeta_filter_new();
	cr_assert_eq(kmeta_filter_add(w.filters[1], "type", "partition*", (struct kmeta_clock){ 0 },
	                              &why),
	             KMETA_OK);
	for (size_t form = 0; form < FORMS; form++) {
		w.printers[form] = kmeta_printer_new(forms[form].format, forms[form].flags);
		w.texts[form] = kmeta_text_new();
	}
	if (kmeta_source_open(&source, path, NULL, &why) == KMETA_OK)
		while (status == KMETA_OK || status == KMETA_DAMAGED) {
			status = kmeta_source_next(source, &batch, &why);
			if (status == KMETA_OK)
				compare_batch(&w, &batch);
		}
	kmeta_source_close(source);
	for (size_t form = 0; form < FORMS; form++) {
		kmeta_printer_free(w.printers[form]);
		kmeta_text_free(w.texts[form]);
	}
	for (size_t i = 0; i < FILTERS; i++)
		kmeta_filter_free(w.filters[i]);
	kmeta_topics_free(w.topics);
	kmeta_fields_release(&w.fields);
	kmeta_buffer_release(&w.quick);
	kmeta_buffer_release(&w.slow);
}

static int visit(const char *path, const struct stat *st, int type, struct FTW *at)
{
	const char *ending = strrchr(path, '.');

	(void)st;
	(void)at;
	if (type == FTW_F && ending &&
	    (!strcmp(ending, ".log") || !strcmp(ending, ".checkpoint"))) {
		compare_log(path, NULL);
		compare_log(path, "3.7");
	}
	return 0;
}

Test(printer, same_as_decoded_records)
{
	const char *roots[] = { getenv("TESTDATA"), getenv("CORPUS") };

	for (size_t i = 0; i < sizeof(roots) / sizeof(roots[0]); i++)
		if (roots[i] && *roots[i])
			nftw(roots[i], visit, 16, FTW_PHYS);
	cr_assert_gt(records, 1000);
	for (size_t form = 0; form < FORMS; form++) {
		const bool none = forms[form].flags & (KMETA_SHOW_BATCH | KMETA_SHOW_COLOR);

		cr_assert(none ? !quick[form] : quick[form] > records / 3, "form %zu: %zu of %zu",
		          form, quick[form], records);
		cr_assert(none ? !passed[form] : passed[form] > records / 3);
	}
	cr_assert_geq(quick_fields, quick[0]);
	cr_assert_gt(damaged_quick, 0);
}
