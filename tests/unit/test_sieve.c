/* SPDX-License-Identifier: Apache-2.0 */
/*
 * test_sieve.c: the records that the browser skips in a search or filter have no match. Searches the bytes
 * for words from the printed lines of testdata. CORPUS names more logs.
 */
#include <ctype.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <criterion/criterion.h>

#include "../../cmd/browse/model/sieve.h"
#include "core/print/text_strings.h"
#include "values.h"

enum { LONGEST = 40, EVERY = 5 };

/* Does the same as rand_r(), but with the same result on every system. */
static unsigned next_random(void)
{
	static uint64_t state = 1;

	state = state * 6364136223846793005u + 1442695040888963407u;
	return (unsigned)(state >> 33);
}

/* Takes a random part of a line, in lower case if "caseless". */
static void take_part(struct kmeta_bytes line, bool caseless, char *word)
{
	const size_t at = next_random() % line.size, most = 5 + next_random() % (LONGEST - 5);
	size_t size = 0;

	while (size < most && at + size < line.size && line.data[at + size] != '\n') {
		const char c = (char)line.data[at + size];

		word[size++] = (char)(caseless ? tolower((unsigned char)c) : c);
	}
	word[size] = '\0';
}

static size_t made, refused;

static void expect_held(struct kmeta_timeline *timeline, struct kmeta_bytes line,
                        const struct kmeta_record *record, const char *where)
{
	const bool caseless = next_random() % 2;
	struct sieve sieve;
	char word[LONGEST + 1];

	if (!line.size)
		return;
	take_part(line, caseless, word);
	if (!sieve_make(&sieve, word, caseless, timeline))
		return;
	made++;
	cr_expect(sieve_may_hold_record(&sieve, record), "%s: '%s' of %.*s", where, word,
	          (int)line.size, (const char *)line.data);
	refused += !sieve_may_hold(&sieve, (struct kmeta_bytes){ (const uint8_t *)word, 4 });
}

/* ---- the lines of logs ---- */

static void look_at_page(const struct kmeta_page *page, struct kmeta_timeline *timeline,
                         struct kmeta_text *text, const char *path)
{
	struct kmeta_dialect dialect = kmeta_timeline_dialect(timeline);
	struct kmeta_fields fields = { 0 };
	struct kmeta_buffer out = { 0 };
	struct kmeta_finding why;

	for (size_t i = next_random() % EVERY; i < page->rows_count; i += EVERY) {
		const struct kmeta_row *row = &page->rows[i];
		struct kmeta_line line = { .record = &row->record, .fields = &fields };

		if (row->damage >= 0 || !page->batches[row->batch].valid ||
		    kmeta_decode(&dialect, &row->record, &fields, &why) != KMETA_OK)
			continue;
		line.batch = &page->batches[row->batch];
		line.topics = kmeta_timeline_lock_topics(timeline);
		out.size = 0;
		kmeta_text(&out, text, &line, next_random() % 2 ? (unsigned)KMETA_SHOW_SECRETS : 0);
		kmeta_timeline_unlock_topics(timeline);
		expect_held(timeline, kmeta_buffer_bytes(&out), line.record, path);
	}
	kmeta_fields_release(&fields);
	kmeta_buffer_release(&out);
}

static int look_at_log(const char *path, const struct stat *st, int type, struct FTW *at)
{
	struct kmeta_pages *pages = NULL;
	struct kmeta_timeline *timeline = NULL;
	struct kmeta_text *text = kmeta_text_new();
	struct kmeta_page page = { 0 };
	struct kmeta_finding why;

	(void)at;
	if (type == FTW_F && st->st_size < 1 << 18 && strstr(path, ".log") &&
	    kmeta_pages_open(&pages, path, &why) == KMETA_OK &&
	    kmeta_timeline_open(&timeline, pages, NULL, &why) == KMETA_OK &&
	    kmeta_timeline_scan(timeline, NULL, NULL, &why) == KMETA_OK &&
	    kmeta_pages_read(pages, 0, 0, INT64_MAX, &page, &why) == KMETA_OK)
		look_at_page(&page, timeline, text, path);
	kmeta_page_release(&page);
	kmeta_timeline_close(timeline);
	kmeta_pages_close(pages);
	kmeta_text_free(text);
	return 0;
}

Test(sieve, lines_of_logs, .timeout = 300)
{
	const char *corpus = getenv("CORPUS");

	cr_assert_eq(nftw(getenv("TESTDATA"), look_at_log, 20, FTW_PHYS), 0);
	if (corpus && *corpus)
		nftw(corpus, look_at_log, 20, FTW_PHYS);
	cr_expect(made > 500 && refused > made / 2, "%zu made, %zu refused", made, refused);
}

/* ---- strings that are printed with quotes or escapes ---- */

static size_t make_string(uint8_t *at)
{
	static const char *const pieces[] = {
		"\n",       "\x01",     "\x1b",         "\"",
		"\\",       "\xc5\xbf", "\xe2\x84\xaa", "\xe2\x80\xae",
		"\xc3\xa9", "\t",       "orders",       "sky-kite",
		"a",        "beef"
	};
	size_t size = 0;

	for (unsigned left = 1 + next_random() % 6; left; left--) {
		const char *piece = pieces[next_random() % (sizeof(pieces) / sizeof(pieces[0]))];

		memcpy(at + size, piece, strlen(piece));
		size += strlen(piece);
	}
	return size;
}

static struct kmeta_timeline *open_timeline(struct kmeta_pages **pages)
{
	struct kmeta_timeline *timeline = NULL;
	struct kmeta_finding why;
	char path[4096];

	snprintf(path, sizeof(path), "%s/real/kraft-4.3-full/node-1", getenv("TESTDATA"));
	cr_assert_eq(kmeta_pages_open(pages, path, &why), KMETA_OK);
	cr_assert_eq(kmeta_timeline_open(&timeline, *pages, NULL, &why), KMETA_OK);
	return timeline;
}

Test(sieve, odd_strings, .timeout = 60)
{
	struct kmeta_pages *pages;
	struct kmeta_timeline *timeline = open_timeline(&pages);
	struct kmeta_buffer out = { 0 };
	uint8_t bytes[1 + 64] = { 0 };

	made = 0;
	for (int i = 0; i < 20000; i++) {
		const struct kmeta_bytes text = { bytes + 1, make_string(bytes + 1) };

		out.size = 0;
		text_string(&out, text);
		expect_held(timeline, kmeta_buffer_bytes(&out),
		            &(struct kmeta_record){ .value = text }, "string");
	}
	cr_expect(made > 1500, "%zu", made);
	kmeta_buffer_release(&out);
	kmeta_timeline_close(timeline);
	kmeta_pages_close(pages);
}

/* Letters that PCRE treats as equal if it ignores case. */
Test(sieve, folded_letters, .timeout = 10)
{
	struct kmeta_pages *pages;
	struct kmeta_timeline *timeline = open_timeline(&pages);
	struct sieve sieve;

	cr_assert(sieve_make(&sieve, "sky-kites", true, timeline));
	cr_expect(sieve_may_hold(&sieve, BYTES("a SKY-kites")));
	cr_expect(sieve_may_hold(&sieve, BYTES("\xc5\xbf"
	                                       "ky-kites")));
	cr_expect(sieve_may_hold(&sieve, BYTES("s\xe2\x84\xaay-\xe2\x84\xaaite\xc5\xbf.")));
	cr_expect(!sieve_may_hold(&sieve, BYTES("\xc5\xbfy-\xe2\x84\xaaite\xc5\xbf.")));
	cr_assert(sieve_make(&sieve, "sky-Kites", false, timeline));
	cr_expect(!sieve_may_hold(&sieve, BYTES("sky-kites")));
	kmeta_timeline_close(timeline);
	kmeta_pages_close(pages);
}

/* ---- names that share a word ---- */

Test(sieve, shared_words, .timeout = 10)
{
	static const struct {
		const char *expression;
		size_t topics;
	} rows[] = { { "after-change-1/0", 1 }, { "after-change.1", 1 }, { "x after-change-1", 1 },
		     { "after-change.x", 0 },   { "xx.er-change-1", 0 }, { "af.er-change-1", 1 } };
	struct kmeta_pages *pages;
	struct kmeta_timeline *timeline = open_timeline(&pages);
	struct kmeta_finding why;
	struct sieve sieve;

	cr_assert_eq(kmeta_timeline_scan(timeline, NULL, NULL, &why), KMETA_OK);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		cr_assert(sieve_make(&sieve, rows[i].expression, true, timeline), "%s",
		          rows[i].expression);
		cr_expect_eq(sieve.ids_count, rows[i].topics, "%s: %zu", rows[i].expression,
		             sieve.ids_count);
	}
	/* Outside ASCII, a byte of the expression is not one of the name. */
	cr_assert(sieve_make(&sieve, "\xc5\xbf.er-change-1", true, timeline));
	cr_expect_eq(sieve.ids_count, 1);
	kmeta_timeline_close(timeline);
	kmeta_pages_close(pages);
}

Test(sieve, keys_and_headers, .timeout = 10)
{
	static const uint8_t bytes[] = "\x0c"
				       "orders";
	const struct kmeta_bytes value = { bytes + 1, 6 };
	struct kmeta_pages *pages;
	struct kmeta_timeline *timeline = open_timeline(&pages);
	struct sieve sieve;

	cr_assert(sieve_make(&sieve, "payments", true, timeline));
	cr_expect(!sieve_may_hold_record(&sieve, &(struct kmeta_record){ .value = value }));
	cr_expect(sieve_may_hold_record(&sieve,
	                                &((struct kmeta_record){ .value = value, .key = value })));
	cr_expect(sieve_may_hold_record(
		&sieve, &((struct kmeta_record){ .value = value, .header_count = 1 })));
	kmeta_timeline_close(timeline);
	kmeta_pages_close(pages);
}

/* clang-format off */
static const struct {
	const char *expression;
	bool made;
} expressions[] = {
	{ "payments", true }, { "payments/3", true }, { "pay.ments-eu", true }, { "my payments", true },
	{ "", false }, { "pay", false }, { "12345678", false }, { "a1b2c3d4", false }, { "leader", false },
	{ "partition", false }, { "pay(ments)?", false }, { "payments|orders", false }, { "payments*", false },
	{ "recovering", false }, { "4.1-iv1", false }, { "hidden", false }, { "orders", true },
};
/* clang-format on */

Test(sieve, expressions, .timeout = 10)
{
	struct kmeta_pages *pages;
	struct kmeta_timeline *timeline = open_timeline(&pages);

	for (size_t i = 0; i < sizeof(expressions) / sizeof(expressions[0]); i++) {
		struct sieve sieve;

		cr_expect_eq(sieve_make(&sieve, expressions[i].expression, true, timeline),
		             expressions[i].made, "%s", expressions[i].expression);
	}
	kmeta_timeline_close(timeline);
	kmeta_pages_close(pages);
}
