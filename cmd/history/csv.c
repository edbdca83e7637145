/* SPDX-License-Identifier: Apache-2.0 */
/* csv.c: prints the lines of a history as CSV. Scripts rely on the order of the columns. */
#include "core/base/path.h"
#include "core/base/quote.h"
#include "history.h"

void history_put_csv_head(struct history *h)
{
	buffer_format(&h->common.out.buffer, "offset,time,epoch,%s,input\n",
	              h->leaders ? "before,leader,voters" : "by,change,entity,path,fields,unclean");
}

static unsigned cell_flags(const struct history *h)
{
	return h->common.flags & ~(unsigned)KMETA_SHOW_COLOR;
}

/* Moves the cell to the output, without its first bytes. */
static void end_csv_cell(struct history *h, size_t from, unsigned flags)
{
	struct kmeta_buffer *out = &h->common.out.buffer;

	if (from < h->cell.size)
		quote_csv(out, buffer_slice(&h->cell, from, h->cell.size - from),
		          CSV_BLANKS | flags);
	buffer_char(out, ',');
	out->failed |= h->cell.failed;
	h->cell.size = 0;
}

static void begin_csv_line(struct history *h, const struct kmeta_batch *batch,
                           const struct kmeta_record *record)
{
	struct kmeta_buffer *out = &h->common.out.buffer;

	buffer_format(out, "%lld,", (long long)record->offset);
	kmeta_print_time(out, record->timestamp, cell_flags(h));
	buffer_format(out, ",%d,", batch->epoch);
}

static void end_csv_line(struct history *h)
{
	quote_csv(&h->common.out.buffer, bytes_of(path_for_people(h->input->path)), CSV_BLANKS);
	buffer_char(&h->common.out.buffer, '\n');
}

void history_put_csv_event(struct history *h, const struct kmeta_event *event)
{
	static const char *const unclean[] = { "no,", "yes,", "?," };
	const struct kmeta_change *change = &event->change;
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	size_t lead;

	begin_csv_line(h, event->batch, event->record);
	buffer_format(&h->common.out.buffer, "%s,%s,%s,", event->by ? event->by : "",
	              kmeta_change_kind_name(kmeta_change_kind(change)),
	              kmeta_entity_kind_name(entity->kind));
	kmeta_entity_path(&h->cell, entity, cell_flags(h));
	/* Sign and path have cells of their own. */
	lead = strlen("~ ") + h->cell.size + strlen("  ");
	end_csv_cell(h, 0, 0);
	kmeta_change_text(&h->cell, h->printer, change, h->ignored, cell_flags(h));
	end_csv_cell(h, lead, 0);
	buffer_text(&h->common.out.buffer, unclean[history_election_kind(change)]);
	end_csv_line(h);
}

void history_put_csv_leader(struct history *h, const struct kmeta_batch *batch,
                            const struct kmeta_record *record, const struct kmeta_fields *fields,
                            int32_t leader, const struct kmeta_field *voters)
{
	begin_csv_line(h, batch, record);
	if (h->leader >= 0)
		buffer_integer(&h->common.out.buffer, h->leader);
	buffer_format(&h->common.out.buffer, ",%d,", leader);
	kmeta_field_text(&h->cell, fields, voters, 0);
	/* Without brackets, as the lists of the tables. */
	h->cell.size -= h->cell.size > 0;
	end_csv_cell(h, 1, CSV_LIST);
	end_csv_line(h);
}
