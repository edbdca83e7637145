/* SPDX-License-Identifier: Apache-2.0 */
/* tables.c: makes sheets of the chosen entities, with the columns of the browser. */
#include "cluster/state/partial.h"
#include "cluster/state/settings.h"
#include "sheet.h"

/* The one topic of a description has its settings in a table of their own. */
static const char described_topic[] = "topic id partitions rf wrong";

struct entity_sheet {
	struct sheet sheet;
	struct entity_table table;
	const struct kmeta_bytes *only_of; /* the topic whose partitions are wanted; may be NULL */
};

static enum kmeta_status open_rows(struct entity_sheet *s, struct kmeta_walk **walk,
                                   struct kmeta_finding *why)
{
	const unsigned flags = s->sheet.i->walk_flags | KMETA_WALK_ALL;
	const struct topic *topic =
		s->only_of ? image_topic_named(s->sheet.i->state, *s->only_of) : NULL;

	if (s->table.kind == KMETA_PARTITION && !topic)
		return kmeta_walk_open(walk, s->sheet.i->state, flags, why);
	if (!table_rows_state(&s->table))
		return finding_memory(why);
	return kmeta_walk_open_kind(walk, table_rows_state(&s->table), s->table.kind,
	                            topic ? topic->id : NULL, flags, why);
}

static enum kmeta_status each_entity_row(struct sheet *sheet, struct kmeta_finding *why)
{
	struct entity_sheet *s = (struct entity_sheet *)sheet;
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity entity;
	struct table_place places[TABLE_PLACES] = { 0 };
	struct table_row row = { .places = places, .table = &s->table, .entity = &entity };
	enum kmeta_status status = open_rows(s, &walk, why);

	while (status == KMETA_OK && (status = kmeta_walk_next(walk, &entity, why)) == KMETA_OK &&
	       output_drain(&sheet->i->common.out)) {
		if (entity.kind != s->table.kind)
			continue;
		if (s->only_of || image_wants(sheet->i, &entity))
			sheet_take(sheet, &row);
		row.number++;
	}
	kmeta_walk_close(walk);
	return status == KMETA_END ? KMETA_OK : status;
}

/* "names" NULL: the usual columns. */
static enum kmeta_status print_sheet(struct image *i, enum kmeta_entity_kind kind,
                                     const char *names, const struct kmeta_bytes *only_of,
                                     struct kmeta_finding *why)
{
	const bool is_the_only =
		i->kinds == 1u << kind && !i->words.count && !image_chooses_partitions(i);
	struct entity_sheet s = {
		.sheet = { .i = i, .each_row = each_entity_row, .may_be_empty = is_the_only },
		.table = { .kind = kind,
		           .about = table_kind(kind),
		           .image = i->state,
		           .flags = i->common.flags & ~(unsigned)KMETA_SHOW_COLOR,
		           .count = kmeta_image_count(i->state, kind) },
		.only_of = only_of
	};
	const bool is_counted = !s.table.about->tallies || table_tally(&s.table, NULL, NULL);
	const struct column *const *order = table_usual_order(kind);
	enum kmeta_status status;

	sheet_choose(&s.sheet, s.table.about, names);
	if (order && !i->sort && i->common.flags & SHOW_FORMS) {
		s.sheet.sorted_by = order[0];
		s.sheet.then_by = order[1];
	}
	status = is_counted ? sheet_print(&s.sheet, why) : finding_memory(why);
	table_release_derived(&s.table);
	if (is_the_only && kind == KMETA_VOTER && !image_voters(i->state).size)
		common_note(&i->common,
		            "the voters are unknown: the input lacks the election that lists them");
	else if (is_the_only && kind != KMETA_VOTER && !s.table.count &&
	         i->common.flags & SHOW_FORMS)
		common_note(&i->common, "no %s%s in the state %s",
		            i->state->is_partial ? "known " : "", kmeta_entity_kind_noun(kind, 0),
		            moment_text(i->state->moment).at);
	return status;
}

/* As kafka-topics --describe. */
static enum kmeta_status describe_topic(struct image *i, struct kmeta_bytes name,
                                        struct kmeta_finding *why)
{
	/* An unknown config may hide an inherited one, so the row then shows the topic's own. */
	const bool inherits = !partial_is_rewound(i->state);
	enum kmeta_status status =
		print_sheet(i, KMETA_TOPIC, inherits ? described_topic : NULL, NULL, why);

	if (status == KMETA_OK && inherits)
		status = image_print_topic_settings(i, name, why);
	return status == KMETA_OK ? print_sheet(i, KMETA_PARTITION, NULL, &name, why) : status;
}

enum kmeta_status image_print_tables(struct image *i, struct kmeta_finding *why)
{
	const struct topic *topic = image_named_topic(i);
	enum kmeta_status status = KMETA_OK;

	if (topic && i->format == IMAGE_TABLE && i->kinds == 1u << KMETA_TOPIC &&
	    !image_arranges_table(i))
		return describe_topic(i, topic_name(topic), why);
	for (enum kmeta_entity_kind kind = 0; status == KMETA_OK && kind < KMETA_ENTITY_KINDS;
	     kind++)
		if (i->kinds >> kind & 1)
			status = print_sheet(i, kind, NULL, NULL, why);
	return status;
}
