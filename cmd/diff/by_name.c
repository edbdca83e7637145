/* SPDX-License-Identifier: Apache-2.0 */
/* by_name.c: prints the differences between the contents of two clusters. */
#include "cluster/changes/factors.h"
#include "cluster/state/masked.h"
#include "cluster/state/setting_values.h"
#include "content.h"
#include "core/base/buffer.h"
#include "core/base/entity_path.h"
#include "core/print/entity.h"
#include "core/print/json_writer.h"

struct difference {
	enum kmeta_change_kind change;
	const struct content_row *before, *after; /* the same unless it is changed */
	unsigned fields;                          /* to print, as bits */
};

static void put_difference_text(struct kmeta_buffer *out, const struct difference *x)
{
	const char *between = "  ";

	buffer_format(out, "%c %s", "+-~"[x->change], x->after->path);
	for (unsigned left = x->fields; left; left &= left - 1) {
		const int i = __builtin_ctz(left);

		if (x->change == KMETA_CHANGED)
			buffer_format(out, "%s%s %s -> %s", between, x->after->fields[i].name,
			              x->before->fields[i].text, x->after->fields[i].text);
		else
			buffer_format(out, "%s%s=%s", between, x->after->fields[i].name,
			              x->after->fields[i].text);
		between = x->change == KMETA_CHANGED ? ", " : " ";
	}
	buffer_char(out, '\n');
}

/* "row" NULL: that side lacks the topic. */
static void put_measure(struct kmeta_buffer *out, const struct content_row *row, int field)
{
	const struct factors factors = row ? factors_of_topic(row->stored) : (struct factors){};

	if (!row)
		member_json(out, NULL, bytes_of("null"));
	else if (field == CONTENT_FACTORS)
		factors_put_counts(out, factors, true);
	else
		member_count(out, NULL,
		             field == CONTENT_PARTITIONS ? factors.partitions : factors.lowest);
}

/* These stand for the partitions of a topic, which are not listed by name. */
static void put_measures(struct kmeta_buffer *out, const struct difference *x)
{
	for (unsigned left = x->fields; left; left &= left - 1) {
		const int i = __builtin_ctz(left);

		IN_ARRAY (out, x->after->fields[i].name) {
			put_measure(out, x->change == KMETA_ADDED ? NULL : x->before, i);
			put_measure(out, x->change == KMETA_REMOVED ? NULL : x->after, i);
		}
	}
}

static void put_named_json(struct diff *d, const struct difference *x,
                           const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	const char *ignored = x->change == KMETA_CHANGED ? "salt,storedKey,serverKey" : NULL;
	struct kmeta_buffer *out = &d->common.out.buffer, key = {}, fields = {};

	if (entity->kind == KMETA_TOPIC || entity->kind == KMETA_ACL)
		content_field_of(entity, entity->kind == KMETA_ACL ? "id" : "topicId")->flags |=
			KMETA_VALUE_NULL;
	if (entity->kind == KMETA_TOPIC)
		put_measures(&fields, x);
	member_text(&key, "path", x->after->path);
	IN_JSON_LINE (out)
		change_put_json(out, change, ignored, d->common.flags,
		                (struct change_extras){ kmeta_buffer_bytes(&key),
		                                        kmeta_buffer_bytes(&fields) });
	out->failed |= !buffer_close(&key);
	out->failed |= !buffer_close(&fields);
}

/* Passes the rows on as an ordinary change, to the summary or to JSON. */
static void pass_as_change(struct diff *d, const struct difference *x)
{
	struct snapshot first = { .image = d->images[0], .flags = KMETA_WALK_NEWEST };
	struct snapshot second = { .image = d->images[1], .flags = KMETA_WALK_NEWEST };
	struct kmeta_entity before, after;
	const struct kmeta_change change = { x->change == KMETA_ADDED ? NULL : &before,
		                             x->change == KMETA_REMOVED ? NULL : &after };

	d->common.different = true;
	if ((change.before && !content_entity(x->before, &first, &before)) ||
	    (change.after && !content_entity(x->after, &second, &after)))
		d->common.out.buffer.failed = true;
	else if (d->summary)
		summary_add(d->summary, &change);
	else
		put_named_json(d, x, &change);
	snapshot_release(&first);
	snapshot_release(&second);
}

/* A text dump has a mark in place of the secret. */
static bool is_masked_field(const struct diff *d, const struct difference *x, unsigned i)
{
	return x->after->kind == KMETA_CONFIG &&
	       (d->common.flags & KMETA_SHOW_SECRETS ||
	        !strcmp(x->before->fields[i].text, x->after->fields[i].text)) &&
	       !masked_alike(x->before->stored, x->after->stored);
}

static bool is_respelled(const struct difference *x)
{
	struct stored_setting s;

	if (x->after->kind != KMETA_CONFIG)
		return false;
	s = item_setting(x->after->stored);
	return config_values_equal(s.type, s.name, item_setting(x->before->stored).value, s.value);
}

static bool shows_field(struct diff *d, const struct difference *x, unsigned i)
{
	const struct content_field *before = &x->before->fields[i], *after = &x->after->fields[i];

	if (x->change != KMETA_CHANGED)
		return *after->exact;
	if (entity_ignores(d->ignored, strcmp(after->name, FACTORS_KEY) != 0 ? after->name
	                                                                     : "replicationFactor"))
		return false;
	if (!is_masked_field(d, x, i))
		return strcmp(before->exact, after->exact) != 0 && !is_respelled(x);
	d->has_masked = true;
	return false;
}

static void see_rows(struct diff *d, struct difference x)
{
	for (unsigned i = 0; i < CONTENT_FIELDS && x.after->fields[i].name; i++)
		if (shows_field(d, &x, i))
			x.fields |= 1u << i;
	if ((x.change == KMETA_CHANGED && !x.fields) ||
	    (!d->summary && !diff_count(d, x.after->kind, x.change)))
		return;
	if (d->summary || d->format == DIFF_JSON)
		pass_as_change(d, &x);
	else if (d->name_only)
		buffer_format(&d->common.out.buffer, "%s\n", x.after->path);
	else
		put_difference_text(&d->common.out.buffer, &x);
}

static void compare_contents(struct diff *d, const struct content *a, const struct content *b)
{
	for (size_t i = 0, j = 0; (i < a->count || j < b->count) && output_drain(&d->common.out);) {
		const int order = i == a->count   ? 1
		                  : j == b->count ? -1
		                                  : content_order(&a->rows[i], &b->rows[j]);

		see_rows(d, (struct difference){ .change = !order      ? KMETA_CHANGED
		                                           : order < 0 ? KMETA_REMOVED
		                                                       : KMETA_ADDED,
		                                 .before = order <= 0 ? &a->rows[i] : &b->rows[j],
		                                 .after = order < 0 ? &a->rows[i] : &b->rows[j] });
		i += order <= 0;
		j += order >= 0;
	}
}

/* A pattern with wildcards may be meant for what does not exist yet. A plain name is probably mistyped. */
void diff_say_unmatched(struct diff *d)
{
	for (size_t i = 0; i < d->excluded.count; i++)
		if (!d->excluded.at[i].has_matched && !strpbrk(d->excluded.at[i].text, "*?["))
			common_note(&d->common, "--exclude: '%s' matches nothing",
			            d->excluded.at[i].text);
}

enum kmeta_status diff_by_name(struct diff *d, struct kmeta_finding *why)
{
	struct content sides[2] = { 0 };
	enum kmeta_status status = content_list(&sides[0], d, d->images[0], why);

	if (status == KMETA_OK)
		status = content_list(&sides[1], d, d->images[1], why);
	if (status == KMETA_OK)
		compare_contents(d, &sides[0], &sides[1]);
	content_release_rows(&sides[0]);
	content_release_rows(&sides[1]);
	return status;
}
