/* SPDX-License-Identifier: Apache-2.0 */
/*
 * test_difference.c: changes are the same with and without a printer, which has plans for
 * partitions.
 */
#include <stdio.h>
#include <string.h>

#include <kmeta.h>

#include "rows.h"

TestSuite(difference, .timeout = 60);

/* Below testdata/real. */
static const char *const logs[] = {
	"kraft-2.8-early-access/node-1", "kraft-3.0/node-1",
	"kraft-4.3-full/node-1",         "kraft-4.4/node-1",
	"upgrade-chain/final/node-1",    "zk-migration-3.6/final/node-3000",
};

struct seen {
	struct kmeta_printer *printer;
	struct kmeta_buffer quick, plain;
	size_t partitions, keyless, kinds[3];
};

static void print_both(struct seen *s, const struct kmeta_change *change, const char *ignored)
{
	s->quick.size = s->plain.size = 0;
	kmeta_change_text(&s->quick, s->printer, change, ignored, 0);
	kmeta_change_text(&s->plain, NULL, change, ignored, 0);
	cr_expect(
		!kmeta_bytes_compare(kmeta_buffer_bytes(&s->quick), kmeta_buffer_bytes(&s->plain)),
		"%.*s\n%.*s", (int)s->quick.size, s->quick.at, (int)s->plain.size, s->plain.at);
}

static bool see_event(void *context, const struct kmeta_event *event)
{
	const enum kmeta_change_kind kind = kmeta_change_kind(&event->change);
	const struct kmeta_entity *entity = kmeta_change_entity(&event->change);
	struct seen *s = context;

	print_both(s, &event->change, "isr,partitionEpoch");
	print_both(s, &event->change, NULL);
	s->partitions += entity->kind == KMETA_PARTITION;
	s->kinds[kind]++;
	return true;
}

ROWS(difference, printed_by_plan, logs)
ParameterizedTest(const size_t *row, difference, printed_by_plan)
{
	static const char *const targets[] = { "topics", "configs", "brokers", "features" };
	struct seen s = { .printer = kmeta_printer_new(KMETA_LINE_TEXT, 0) };
	const struct kmeta_history_options options = {
		.size = sizeof(options),
		.targets = targets,
		.targets_count = COUNT(targets),
		.seen = see_event,
		.context = &s,
	};
	struct kmeta_history_span span;
	struct kmeta_finding why;
	char path[600];

	cr_assert(s.printer);
	snprintf(path, sizeof(path), "%s/real/%s", getenv("TESTDATA"), logs[*row]);
	cr_assert_eq(kmeta_history(path, &options, &span, &why), KMETA_OK, "%s", why.message);
	cr_expect_gt(s.partitions, 0);
	cr_expect_gt(s.kinds[KMETA_ADDED], 0);
	cr_expect_gt(s.kinds[KMETA_CHANGED], 0);
	kmeta_printer_free(s.printer);
	kmeta_buffer_release(&s.quick);
	kmeta_buffer_release(&s.plain);
}

/* ---- changes that are only printed ---- */

static bool print_event(void *context, const struct kmeta_event *event)
{
	static const char *const ignored[] = { NULL, "isr,partitionEpoch", "leader" };
	const struct kmeta_change *change = &event->change;
	struct seen *s = context;
	struct kmeta_buffer *out = &s->plain;

	s->keyless += !kmeta_change_entity(change)->key.size;
	for (size_t i = 0; i < COUNT(ignored); i++) {
		kmeta_buffer_format(out, "%lld %d ", (long long)event->record->offset,
		                    kmeta_change_shows(change, ignored[i]));
		kmeta_change_text(out, s->printer, change, ignored[i], i ? 0 : KMETA_SHOW_COLOR);
		kmeta_buffer_add(out, "\n", 1);
		kmeta_change_json(out, change, ignored[i], 0);
		kmeta_buffer_add(out, "\n", 1);
		kmeta_entity_path(out, kmeta_change_entity(change), 0);
		kmeta_entity_key_json(out, kmeta_change_entity(change), 0);
		kmeta_buffer_add(out, "\n", 1);
	}
	return !out->failed;
}

static void print_history(struct seen *s, const char *log)
{
	static const char *const targets[] = { "topics" };
	const struct kmeta_history_options options = {
		.size = sizeof(options),
		.targets = targets,
		.targets_count = COUNT(targets),
		.seen = print_event,
		.context = s,
	};
	struct kmeta_history_span span;
	struct kmeta_finding why;
	char path[600];

	snprintf(path, sizeof(path), "%s/%s", getenv("TESTDATA"), log);
	s->plain.size = 0;
	cr_assert_eq(kmeta_history(path, &options, &span, &why), KMETA_OK, "%s", why.message);
}

/* Generated logs have odd names, many replicas, and all kinds of changes, unlike real ones. */
static const char *const printed_logs[] = {
	"real/kraft-2.8-early-access/node-1",
	"real/kraft-4.3-full/node-1",
	"real/upgrade-chain/final/node-1",
	"generated/history-3.9.2-11/__cluster_metadata-0",
	"generated/history-4.3.1-12/__cluster_metadata-0",
	"generated/history-4.4.0-13e/__cluster_metadata-0",
	"generated/history-4.4.0-14uv/__cluster_metadata-0",
	"generated/image-4.3.1/__cluster_metadata-0",
};

ROWS(difference, every_change_has_a_key, printed_logs)
ParameterizedTest(const size_t *row, difference, every_change_has_a_key)
{
	struct seen s = { .printer = kmeta_printer_new(KMETA_LINE_TEXT, 0) };

	cr_assert(s.printer);
	print_history(&s, printed_logs[*row]);
	cr_expect(s.plain.size > 0 && s.keyless == 0);
	kmeta_printer_free(s.printer);
	kmeta_buffer_release(&s.plain);
}

static struct kmeta_bytes text_bytes(const char *text)
{
	return (struct kmeta_bytes){ (const uint8_t *)text, strlen(text) };
}

/* Changes of only ignored fields are not printed. */
Test(difference, ignored_fields)
{
	static const struct {
		const char *ignored;
		bool shows;
		const char *json, *text;
	} rows[] = {
		{ NULL, true, "{\"leader\":[1,-1],\"leaderEpoch\":[4,5]}",
		  "~ topics/orders/3  leader 1 -> none, leaderEpoch 4 -> 5" },
		{ "leader", true, "{\"leaderEpoch\":[4,5]}",
		  "~ topics/orders/3  leaderEpoch 4 -> 5" },
		{ "leaderEpoch,leader", false, "{}", "~ topics/orders/3 " },
		{ "leaderEpoc,leade,", true, "{\"leader\":[1,-1],\"leaderEpoch\":[4,5]}",
		  "~ topics/orders/3  leader 1 -> none, leaderEpoch 4 -> 5" },
	};
	const struct kmeta_schema *schema = kmeta_schema_find(false, KMETA_PARTITION_RECORD, 0);
	struct kmeta_field fields[2][3];
	struct kmeta_fields records[2];
	struct kmeta_entity entities[2];
	const struct kmeta_change change = { &entities[0], &entities[1] };
	static const char *const names[] = { "partitionId", "leader", "leaderEpoch" };
	static const int64_t values[2][3] = { { 3, 1, 4 }, { 3, -1, 5 } };

	for (size_t side = 0; side < 2; side++) {
		size_t count = 0;

		for (size_t i = 0; i < schema->count && count < COUNT(names); i++)
			if (!strcmp(schema->fields[i].name, names[count])) {
				fields[side][count] =
					(struct kmeta_field){ .schema = &schema->fields[i],
					                      .span = 1,
					                      .value.integer =
					                              values[side][count] };
				count++;
			}
		cr_assert_eq(count, COUNT(names));
		records[side] = (struct kmeta_fields){ .schema = schema,
			                               .at = fields[side],
			                               .count = count };
		entities[side] = (struct kmeta_entity){ .kind = KMETA_PARTITION,
			                                .topic_name = BYTES("orders"),
			                                .fields = &records[side] };
	}
	for (size_t i = 0; i < COUNT(rows); i++) {
		struct kmeta_buffer json = { 0 }, text = { 0 };

		cr_expect_eq(kmeta_change_shows(&change, rows[i].ignored), rows[i].shows, "%zu", i);
		kmeta_change_fields_json(&json, &change, rows[i].ignored, 0);
		kmeta_change_text(&text, NULL, &change, rows[i].ignored, 0);
		cr_expect(!kmeta_bytes_compare(kmeta_buffer_bytes(&json), text_bytes(rows[i].json)),
		          "%zu", i);
		cr_expect(!kmeta_bytes_compare(kmeta_buffer_bytes(&text), text_bytes(rows[i].text)),
		          "%zu", i);
		kmeta_buffer_release(&json);
		kmeta_buffer_release(&text);
	}
}
