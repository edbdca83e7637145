/* SPDX-License-Identifier: Apache-2.0 */
/* summary.c: prints the heading of a diff, and its summary. */
#include "core/base/path.h"
#include "core/print/color.h"
#include "core/print/json_writer.h"
#include "core/select/timestamp.h"
#include "diff.h"

/* Returns the size of the leading directories that two paths share. */
static size_t shared_directories(const char *a, const char *b)
{
	size_t size = 0;

	for (size_t i = 0; a[i] && a[i] == b[i]; i++)
		if (a[i] == '/' && a[i + 1] && b[i + 1])
			size = i + 1;
	return size;
}

/* True if the point is the last moment of a day, which is what --until means by a date. */
static bool ends_day(const struct diff *d, size_t side, struct form_text *day)
{
	const struct kmeta_point point = d->sides[side]->window.until;

	if (point.kind != KMETA_POINT_TIME || point.value == INT64_MAX ||
	    time_is_same_day(point.value, point.value + 1))
		return false;
	*day = form_time(point.value, 0);
	day->at[strcspn(day->at, "T")] = '\0';
	return true;
}

static void put_heading_side(struct diff *d, size_t side)
{
	const struct kmeta_moment moment = kmeta_image_moment(d->images[side]);
	const char *path = path_for_people(d->sides[side]->path);
	struct kmeta_buffer *out = &d->common.out.buffer;
	struct form_text day;
	bool has_name;
	int64_t offset;
	int32_t epoch;

	buffer_text(out, side ? " -> " : "");
	path += shared_directories(path, path_for_people(d->sides[!side]->path));
	/* The file name of a snapshot would only repeat its offset. */
	has_name = !diff_one_log(d) &&
	           (strchr(path, '/') || !logdir_checkpoint_name(path, &offset, &epoch));
	if (has_name)
		names_put_word(out, path);
	if (!has_name || moment.end_offset)
		buffer_text(out, moment_text(moment).at);
	if (ends_day(d, side, &day))
		buffer_format(out, " (end of %s)", day.at);
	else if (moment.timestamp > 0)
		buffer_format(out, " (%s)",
		              form_time(moment.timestamp, d->common.flags | SHOW_FORMS).at);
}

static void put_heading_json(struct diff *d)
{
	struct kmeta_buffer *out = &d->common.out.buffer;

	IN_JSON_LINE (out)
		for (size_t side = 0; side < 2; side++)
			IN_OBJECT (out, side ? "to" : "from") {
				const struct kmeta_moment moment =
					kmeta_image_moment(d->images[side]);

				member_text(out, "input", d->sides[side]->name);
				member_number_or_null(out, "offset", moment_offset(moment));
				member_number(out, "timestamp", moment.timestamp);
			}
}

void diff_heading(struct diff *d)
{
	struct kmeta_buffer *out = &d->common.out.buffer;

	if (!d->needs_heading)
		return;
	d->needs_heading = false;
	if (d->headings++ && d->format == DIFF_TEXT)
		buffer_char(out, '\n');
	if (d->format == DIFF_JSON) {
		put_heading_json(d);
		return;
	}
	put_heading_side(d, 0);
	put_heading_side(d, 1);
	buffer_char(out, '\n');
}

static void put_entry_details(struct diff *d, const struct summary_entry *entry)
{
	struct output *out = &d->common.out;

	for (const struct summary_item *c = entry->details.first; c && output_drain(out);
	     c = c->next)
		buffer_format(&out->buffer, "      %s\n", c->text);
	if (d->verbose && entry->related > entry->details.count)
		buffer_format(&out->buffer, "      and %zu more\n",
		              entry->related - entry->details.count);
}

static void put_group_members(struct diff *d, const struct summary_entry *group)
{
	const struct summary_item *m = group->members.first;
	size_t count = 0;

	for (; m && (d->limit < 0 || (int64_t)count < d->limit); m = m->next, count++) {
		buffer_format(&d->common.out.buffer, "    %s\n", m->text);
		if (m->entry->group == group)
			put_entry_details(d, m->entry);
	}
	if (m)
		buffer_format(&d->common.out.buffer, "    and %zu more\n",
		              group->members.count - count);
}

static void put_entry_line(struct diff *d, size_t index)
{
	const char *heading = summary_heading(d->summary, index);
	struct kmeta_buffer *out = &d->common.out.buffer;
	const size_t start = out->size;

	if (heading) {
		color_put(out, d->common.flags, COLOR_BOLD);
		buffer_text(out, heading);
		color_put(out, d->common.flags, COLOR_PLAIN);
		buffer_char(out, '\n');
	}
	buffer_text(out, "  ");
	summary_entry_text(out, d->summary, d->summary->entries[index]);
	buffer_char(out, '\n');
	output_wrap(&d->common.out, start, strlen("  ~   ") + d->summary->name_width);
	put_entry_details(d, d->summary->entries[index]);
	if (d->verbose)
		put_group_members(d, d->summary->entries[index]);
}

/* The counts share the last line. */
static void put_counted_entries(struct diff *d, size_t first)
{
	const struct summary *s = d->summary;
	struct kmeta_buffer *out = &d->common.out.buffer;

	diff_heading(d);
	buffer_text(out, d->verbose ? "other" : summary_heading(s, first));
	for (size_t i = first; i < s->count; i++) {
		buffer_text(out, i == first ? ": " : ", ");
		summary_entry_text(out, s, s->entries[i]);
	}
	buffer_text(out, d->verbose ? "\n" : " (-v lists everything)\n");
	for (size_t i = first; i < s->count; i++)
		put_entry_details(d, s->entries[i]);
}

/* The ACLs of a principal share one path. */
static bool has_own_path(const struct summary *s, size_t index)
{
	const struct summary_entry *entry = s->entries[index];

	if (entry->acl && !summary_heading(s, index))
		return strcmp(entry->name, s->entries[index - 1]->name) != 0;
	return entry->sign != SIGN_COUNTED && entry->kind != KMETA_PARTITION;
}

enum kmeta_status diff_print_summary(struct diff *d, struct kmeta_finding *why)
{
	struct kmeta_buffer *out = &d->common.out.buffer;

	if (summary_finish(d->summary, why) != KMETA_OK)
		return KMETA_FAILED;
	progress_hide(&d->common.progress);
	for (size_t i = 0;
	     i < d->summary->count && !d->common.quiet && output_drain(&d->common.out); i++) {
		const struct summary_entry *entry = d->summary->entries[i];

		if (d->name_only && !has_own_path(d->summary, i))
			continue;
		if (entry->sign == SIGN_COUNTED && d->format == DIFF_TEXT) {
			put_counted_entries(d, i);
			break;
		}
		if (!d->summary->wants_details && d->limit >= 0 && d->printed++ >= d->limit) {
			d->more++;
			continue;
		}
		diff_heading(d);
		if (d->format == DIFF_JSON) {
			summary_entry_json(out, entry);
			buffer_char(out, '\n');
		} else if (d->name_only) {
			buffer_format(out, "%s%s\n", entry->acl ? "acls/" : "",
			              entry->acl ? entry->name : entry->key);
		} else {
			put_entry_line(d, i);
		}
	}
	if (d->summary->may_lack_partitions && d->format == DIFF_TEXT && !d->name_only &&
	    !d->common.quiet)
		buffer_text(
			out,
			"the numbers of partitions are lower bounds, since some values are unknown\n");
	return KMETA_OK;
}
